//! Records the accesses of calls and of two-phase commits, and gives each write a unique value.

use netsplit_base::random::{Entity, RandomKey};
use netsplit_base::time::Instant;
use netsplit_machines::transactions::two_phase;

use crate::packet::{CallId, Request, TransactionCall};
use crate::payload::{Payload, PayloadTag};
use crate::plan::Plan;
use crate::recording::StoreCall;
use crate::recording::accesses::{AccessId, AccessOrigin, AccessSource, BranchAccess, StepWrite};
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{CallContext, Caller};
use crate::vocabulary::{NO_REQUEST, Outcome, Verb, written_by};
use crate::write_values::write_value;

/// The bits of a call site that identify the handler step.
const STEP_MASK: u64 = 0xffff_0000;

impl Simulation {
    /// Opens the access of a call to a node with data. A write to a store gets a unique value.
    #[inline(always)]
    pub(super) fn record_access(
        &mut self,
        caller: Caller,
        route: u16,
        call_site: u64,
        context: &mut CallContext,
    ) -> Option<AccessId> {
        let node = self.shape.routes[route as usize].to;
        let traits = &self.shape.traits[node as usize];
        // A driver's internal reads are not part of the client-visible history.
        if !(traits.keeps_writes || traits.is_cache) || context.request == NO_REQUEST {
            return None;
        }
        let verb = if traits.is_store { context.verb } else { self.access_verb(node, context)? };
        // Only handlers can write several times per request. A client makes one call, and a driver forwards its caller's write.
        if traits.is_store
            && context.verb.mutates()
            && matches!(caller, Caller::Task { .. } | Caller::Detached)
            && self.recorder.keeps_all()
        {
            // The parallel calls of one step have no order, so they count as one write.
            let step_id = context.lineage.as_u64() ^ (call_site & STEP_MASK);
            let ordinal = self.calls.write_ordinals.assign_ordinal(context.request, node, step_id);
            if ordinal > 0 {
                set_write_ordinal(context, ordinal);
            }
        }
        let is_store = traits.is_store;
        let id = self.open_call_access(node, verb, context)?;
        if is_store {
            let has_topics = !self.shape.topics.is_empty();
            let source = AccessSource {
                caller: Some(self.shape.routes[route as usize].from),
                overwrites: verb == Verb::Write && !context.tag.is_transaction(),
                origin: if has_topics { self.origin_of(caller) } else { AccessOrigin::Client },
            };
            self.recorder.record_source(id, source);
        }
        if verb == Verb::Read && self.calls.has_async_steps && self.is_detached(caller) {
            self.recorder.access_details(id).is_detached = true;
        }
        Some(id)
    }

    /// The operation of a call to a node that is no key-value store; `None` if the call uses no data. A read-only transaction is a read, even
    /// if it is sent as a write.
    fn access_verb(&self, node: u16, context: &CallContext) -> Option<Verb> {
        let traits = &self.shape.traits[node as usize];
        match Payload::unpack(context.tag, context.value) {
            Payload::Transaction(order)
                if transaction_writes(&self.plan, node, order.transaction) =>
            {
                Some(Verb::Write)
            }
            Payload::Transaction(_) | Payload::ReadOnly { .. } => Some(Verb::Read),
            _ => (traits.is_cache || traits.returns_values).then_some(context.verb),
        }
    }

    /// Follows a call back through the tasks that wait for it.
    fn origin_of(&self, mut caller: Caller) -> AccessOrigin {
        while let Some(task) = caller.task().and_then(|task| self.tasks.get(task)) {
            if task.request.verb == Verb::Event {
                let node = self.processes[task.process].node;
                return AccessOrigin::Consumer { node, topic: task.kind };
            }
            caller = self.calls.get(task.request.call).map_or(Caller::Detached, |call| call.caller);
        }
        if matches!(caller, Caller::Client) { AccessOrigin::Client } else { AccessOrigin::Unknown }
    }

    fn is_detached(&self, caller: Caller) -> bool {
        match caller.task().and_then(|task| self.tasks.get(task)) {
            Some(task) => {
                task.is_detached() || self.calls.is_detached(task.request.call, &self.tasks)
            }
            None => !matches!(caller, Caller::Client),
        }
    }

    #[inline(always)]
    fn open_call_access(
        &mut self,
        node: u16,
        verb: Verb,
        context: &CallContext,
    ) -> Option<AccessId> {
        let (value, expected) = match verb {
            Verb::Read => (0, 0),
            // A transaction writes a new version of its key.
            Verb::Write if context.tag.is_transaction() => (written_by(context.request), 0),
            Verb::Write | Verb::Event => (context.value, 0),
            Verb::CompareAndSet => {
                (write_value(context.request, context.tag.cas_ordinal()), context.value)
            }
        };
        let write = self.new_write(node, context.request, context.key);
        let call = StoreCall { kind: verb, value, expected, ..write };
        self.recorder.open_access(call, self.shape.traits[node as usize].is_store)
    }

    #[inline(always)]
    fn new_write(&self, store: u16, request: u32, key: u32) -> StoreCall {
        StoreCall {
            store,
            attempts: 0,
            request,
            kind: Verb::Write,
            key,
            value: written_by(request),
            expected: 0,
            invoked: self.now,
            completed: Instant::NEVER,
            outcome: None,
        }
    }

    /// Attributes a call to its saga step, if it is a plain write.
    pub(in crate::simulation) fn record_step_write(&mut self, id: CallId) {
        let (Some(&call), Some(step)) = (self.calls.get(id), self.saga_steps.step_of(id)) else {
            return;
        };
        let node = self.shape.routes[call.route as usize].to;
        let traits = self.shape.traits[node as usize];
        if !call.context.verb.mutates() || call.context.tag.is_transaction() || traits.is_cache {
            return;
        }
        let is_downstream_service = traits.takes_events && call.route != step.target.route;
        let access = match call.access {
            None if is_downstream_service => {
                self.open_call_access(node, call.context.verb, &call.context)
            }
            access => access,
        };
        if let (Some(access), Some(call)) = (access, self.calls.get_mut(id)) {
            call.access = Some(access);
            let write = StepWrite { key: step.key, compensates: step.compensates, committed: None };
            self.recorder.access_details(access).step = Some(write);
            self.saga_steps.set_access(id, access);
        }
    }

    /// Opens or closes the accesses of a database branch. They outlive their coordinator, because its successor may finish the branch.
    pub(in crate::simulation) fn record_branch(
        &mut self,
        branch: two_phase::BranchId,
        change: BranchAccess,
    ) {
        let outcome = match change {
            BranchAccess::Prepared { route, key, transaction } => {
                let node = self.shape.routes[route as usize].to;
                let is_open = self.calls.open_branches.contains_key(&(branch, node));
                if !is_open && transaction_writes(&self.plan, node, transaction) {
                    let write = self.new_write(node, branch.transaction as u32, key);
                    let is_store = self.shape.traits[node as usize].is_store;
                    let access = self.recorder.open_access(write, is_store);
                    self.calls.open_branches.extend(access.map(|id| ((branch, node), id)));
                }
                return;
            }
            BranchAccess::Committed => Outcome::Success,
            BranchAccess::Aborted => Outcome::Declined,
        };
        let nodes = (branch, 0)..=(branch, u16::MAX);
        while let Some((&entry, &id)) = self.calls.open_branches.range(nodes.clone()).next() {
            self.calls.open_branches.remove(&entry);
            self.recorder.close_access(self.now, id, (outcome, 0), 1);
        }
    }
}

/// True if a named transaction of a database, or of the shards of a router, has a `write` statement.
pub fn transaction_writes(plan: &Plan, node: u16, transaction: u32) -> bool {
    let payload = Payload::Transaction(TransactionCall { transaction, token: 0 });
    let request = Request::synthetic(RandomKey::of_request(Entity::named(""), 0, 0));
    let database = plan.settings[0].database_settings(&plan.shape, node);
    database.is_some_and(|database| database.changes_data(&request.with_payload(payload)))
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
