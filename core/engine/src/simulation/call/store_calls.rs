//! Records the history of calls to stores, and gives each write a unique value.

use netsplit_base::time::Instant;

use crate::payload::PayloadTag;
use crate::recording::StoreCall;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{CallContext, Caller};
use crate::vocabulary::{NO_REQUEST, Verb, written_by};
use crate::write_values::write_value;

/// The bits of a call site that identify the handler step.
const STEP_MASK: u64 = 0xffff_0000;

impl Simulation {
    /// Records a call to a store and assigns a unique value if it writes. Returns the record's index, or `None` if the call is not recorded.
    #[inline(always)]
    pub(super) fn record_store_call(
        &mut self,
        caller: Caller,
        route: u16,
        call_site: u64,
        context: &mut CallContext,
    ) -> Option<u32> {
        let store = self.shape.routes[route as usize].to;
        // A driver's internal reads are not part of the client-visible history.
        if !self.shape.traits[store as usize].is_store || context.request == NO_REQUEST {
            return None;
        }
        let verb = context.verb;
        // Only handlers can write several times per request. A client makes one call, and a driver forwards its caller's write.
        if verb.mutates()
            && matches!(caller, Caller::Task { .. } | Caller::Detached)
            && self.recorder.keeps_all()
        {
            // The parallel calls of one step have no order, so they count as one write.
            let step_id = context.lineage.as_u64() ^ (call_site & STEP_MASK);
            let ordinal = self.calls.write_ordinals.assign_ordinal(context.request, store, step_id);
            if ordinal > 0 {
                set_write_ordinal(context, ordinal);
            }
        }
        let (value, expected) = match verb {
            Verb::Read => (0, 0),
            // A transaction writes a new version of its key.
            Verb::Write if context.tag.is_transaction() => (written_by(context.request), 0),
            Verb::Write | Verb::Event => (context.value, 0),
            Verb::CompareAndSet => {
                (write_value(context.request, context.tag.cas_ordinal()), context.value)
            }
        };
        self.recorder.call_store(StoreCall {
            store,
            attempts: 0,
            request: context.request,
            kind: verb,
            key: context.key,
            value,
            expected,
            invoked: self.now,
            completed: Instant::NEVER,
            outcome: None,
        })
    }
}

/// Marks a write as the request's write number `ordinal`. Transactions are left unchanged, because their commits distinguish them.
#[inline(always)]
fn set_write_ordinal(context: &mut CallContext, ordinal: u8) {
    if context.verb == Verb::CompareAndSet {
        context.tag = PayloadTag::compare_and_set(ordinal);
    } else if (context.tag, context.value) == (PayloadTag::VALUE, written_by(context.request)) {
        context.value = write_value(context.request, ordinal);
    }
}
