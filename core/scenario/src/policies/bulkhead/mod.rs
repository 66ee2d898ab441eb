//! Bulkheads limit a caller's in-flight attempts to one callee, see [`netsplit_machines::resilience::Bulkhead`].

pub mod params;
mod per_instance;

use std::sync::Arc;

use netsplit_base::time::Instant;
use netsplit_engine::gate::{Admission, Caller, Gate, GatePermit, GateSettings};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::{Bulkhead, BulkheadAdmission, BulkheadSettings};

pub(crate) use super::resolved::ResolvedBulkhead as Settings;
use crate::scenario::Call;
use per_instance::InstanceGate;

/// The bulkhead of a call, if it has one.
pub(super) fn gate(call: &Call) -> Option<Arc<dyn GateSettings>> {
    let bulkhead = call.bulkhead.as_ref()?;
    Some(Arc::new(Settings {
        total: BulkheadSettings {
            permits: bulkhead.permits,
            queue: bulkhead.queue,
            wait: bulkhead.wait,
        },
        instance_permits: if bulkhead.is_per_instance() {
            bulkhead.instance_permits.clone()
        } else {
            Vec::new()
        },
        sticky: bulkhead.sticky,
    }))
}

impl GateSettings for Settings {
    fn gate(&self, _: Instant) -> Box<dyn Gate> {
        if self.instance_permits.is_empty() {
            Box::new(BulkheadGate(Bulkhead::new(self.total)))
        } else {
            Box::new(InstanceGate::new(self))
        }
    }
}

/// Permits are interchangeable, so all tickets are the same.
const PERMIT: GatePermit = GatePermit(0);

#[derive(Clone)]
struct BulkheadGate(Bulkhead<CallId>);

impl Gate for BulkheadGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        if let Some(Settings { total, .. }) = settings.downcast() {
            self.0.configure(*total);
        }
    }

    fn admit(&mut self, call: CallId, _: &mut dyn Caller) -> Admission {
        match self.0.enter(call) {
            BulkheadAdmission::Entered => Admission::Passes(PERMIT),
            BulkheadAdmission::Queued(wait) => Admission::Waits(wait),
            BulkheadAdmission::Full => Admission::Refused(Outcome::BulkheadFull),
        }
    }

    fn ended(&mut self, _: GatePermit, _: Outcome, _: &mut dyn Caller) {
        self.0.leave();
    }

    fn next(&mut self) -> Option<(CallId, GatePermit)> {
        self.0.enter_next().map(|call| (call, PERMIT))
    }

    fn give_up(&mut self, call: CallId) -> Option<Outcome> {
        self.0.give_up(&call).then_some(Outcome::BulkheadFull)
    }
}
