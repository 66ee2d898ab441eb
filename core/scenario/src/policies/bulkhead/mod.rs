//! Bulkheads limit a caller's in-flight attempts to one callee, see [`netsplit_machines::resilience::Bulkhead`].

pub mod params;
mod per_instance;

use std::any::Any;
use std::sync::Arc;

use netsplit_base::time::Instant;
use netsplit_engine::gate::{Admission, Caller, Gate, GatePermit, GateSettings};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::{Bulkhead, BulkheadAdmission, BulkheadSettings};

pub(crate) use super::resolved::ResolvedBulkhead as Settings;
use crate::scenario::Call;
use per_instance::Limits;

/// The bulkhead of a call, if it has one.
pub(super) fn gate(call: &Call) -> Option<Arc<dyn GateSettings>> {
    let bulkhead = call.bulkhead.as_ref()?;
    let total = Settings(BulkheadSettings {
        permits: bulkhead.permits,
        queue: bulkhead.queue,
        wait: bulkhead.wait,
    });
    Some(if bulkhead.is_per_instance() {
        Arc::new(Limits {
            total,
            instance_permits: bulkhead.instance_permits.clone(),
            sticky: bulkhead.sticky,
        })
    } else {
        Arc::new(total)
    })
}

impl GateSettings for Settings {
    fn gate(&self, _: Instant) -> Box<dyn Gate> {
        Box::new(BulkheadGate(Bulkhead::new(self.0)))
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}

/// Permits are interchangeable, so all tickets are the same.
const PERMIT: GatePermit = GatePermit(0);

struct BulkheadGate(Bulkhead<CallId>);

impl Gate for BulkheadGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        if let Some(Settings(limits)) = settings.as_any().downcast_ref() {
            self.0.configure(*limits);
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
