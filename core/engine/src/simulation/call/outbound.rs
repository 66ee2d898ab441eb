//! Calls that machines make themselves, for a request that they pass on or for no client's at all.

use netsplit_base::luck::{DrawKey, Fortune};

use crate::driver::Errand;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{CallContext, Caller};
use crate::simulation::state::calls::OutboundResult;
use crate::vocabulary::{NO_REQUEST, written_by};

impl Simulation {
    /// The machine of a process calls another node.
    pub(in crate::simulation) fn start_outbound_call(&mut self, process: u32, errand: &Errand) {
        let asked = errand.task.and_then(|task| self.tasks.call_context(task));
        let (attempt, context) =
            asked.unwrap_or_else(|| (0, self.context_of_none(process, errand)));
        let caller = Caller::Machine {
            number: errand.number,
            task: errand.task,
        };
        let context = CallContext {
            key: errand.key,
            value: errand.value,
            verb: errand.verb,
            ..context
        };
        // Another attempt to get here has other luck further on.
        let place = u64::from(attempt) << 32;
        self.call(caller, process, errand.route, place, context);
    }

    /// No client waits for it: its luck is that of the process, by its number. A value that is written once more is that of the request
    /// that wrote it first.
    pub(super) fn context_of_none(&self, process: u32, errand: &Errand) -> CallContext {
        let writer = errand.value.checked_sub(written_by(0));
        let writer = writer.filter(|_| errand.verb.mutates());
        let entity = self.shape.processes[process as usize].entity;
        let fortune = Fortune::of_request(entity, u32::from(errand.route), errand.number);
        CallContext {
            fortune,
            lineage: fortune,
            request: errand.writer.or(writer).unwrap_or(NO_REQUEST),
            key: errand.key,
            value: errand.value,
            verb: errand.verb,
            original: true,
            traced: self.is_traced(entity, DrawKey::leg(fortune, 0, 0)),
        }
    }

    /// Tells a machine how its call has ended.
    pub(in crate::simulation) fn deliver_outbound_result(&mut self, end: OutboundResult) {
        self.drive(end.process, |driver, run| {
            driver.called(end.number, end.outcome, end.value, run);
        });
    }
}
