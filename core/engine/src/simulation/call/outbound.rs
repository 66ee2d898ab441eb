//! Outbound calls of drivers: forwarded requests and background calls.

use netsplit_base::luck::{DrawKey, Fortune};

use crate::driver::Errand;
use crate::payload::{Payload, PayloadTag, SessionVersions};
use crate::protocols::saga::StepCall;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{CallContext, Caller};
use crate::simulation::state::calls::OutboundResult;
use crate::vocabulary::NO_REQUEST;
use crate::write_values::writer_of;

impl Simulation {
    /// Starts a driver's call to another node, with an optional payload and endpoint.
    pub(in crate::simulation) fn start_outbound_call(
        &mut self,
        process: u32,
        errand: &Errand,
        content: Option<(Payload, u16)>,
    ) {
        let task_context = errand.task.and_then(|task| self.tasks.call_context(task));
        let (attempt, context) =
            task_context.unwrap_or_else(|| (0, self.background_context(process, errand)));
        let caller = Caller::Machine {
            number: errand.number,
            task: errand.task,
        };
        let is_forwarded =
            task_context.is_some() && (errand.verb, errand.value) == (context.verb, context.value);
        let ((tag, value), endpoint) = match content {
            Some((payload, endpoint)) => (payload.split(), endpoint),
            None if is_forwarded => ((context.tag, context.value), context.endpoint),
            None => {
                let callee = self.shape.routes[errand.route as usize].to;
                let callee = self.settings.nodes[callee as usize].machine.as_deref();
                (
                    Payload::decode(errand.verb, errand.value, callee).split(),
                    0,
                )
            }
        };
        let context = CallContext {
            key: errand.key,
            value,
            tag,
            endpoint,
            verb: errand.verb,
            ..context
        };
        // Each retry of the incoming request gets its own random draws downstream.
        let call_site = u64::from(attempt) << 32;
        let id = self.call(caller, process, errand.route, call_site, context);
        if let Some(task) = errand.task.filter(|_| !self.saga_steps.is_empty()) {
            self.propagate_step(task, id);
        }
    }

    /// The tag of a [`Payload::Encoded`] on a route. A callee without a driver forwards it as it is.
    #[cold]
    pub(super) fn decode_at(&self, route: u16, value: u32) -> PayloadTag {
        let callee = self.shape.routes[route as usize].to;
        let callee = self.settings.nodes[callee as usize].machine.as_deref();
        let payload = callee.map_or(Payload::Encoded(value), |settings| {
            settings.decode_write(value)
        });
        payload.split().0
    }

    /// Starts the call of a saga step. Its random draws derive from the saga, whichever replica makes the call.
    pub(in crate::simulation) fn start_step_call(
        &mut self,
        process: u32,
        number: u32,
        call: &StepCall,
    ) {
        let Some(&mut saga) = self.transport.conversation(call.key.saga) else {
            return;
        };
        let earlier = self.saga_steps.count(call);
        let (tag, value) = call.payload().split();
        let context = CallContext {
            fortune: saga.fortune,
            lineage: saga.fortune,
            tag,
            value,
            endpoint: call.target.endpoint,
            original: earlier == 0,
            traced: saga.traced,
            ..self.background_context(process, &call.errand(number))
        };
        let operation = call.key.step * 2 + u32::from(call.compensates);
        let call_site = u64::from(earlier) << 32 | u64::from(operation);
        let caller = Caller::Machine { number, task: None };
        let id = self.call(caller, process, call.target.route, call_site, context);
        self.saga_steps.insert(id, *call);
        self.record_step_transaction(id);
    }

    /// The context of a driver's call that has no task. Its random key comes from the process and the call's number. A rewritten value is
    /// attributed to its original request.
    pub(super) fn background_context(&self, process: u32, errand: &Errand) -> CallContext {
        let writer = writer_of(errand.value);
        let writer = writer.filter(|_| errand.verb.mutates());
        let entity = self.shape.processes[process as usize].entity;
        let fortune = Fortune::of_request(entity, u32::from(errand.route), errand.number);
        CallContext {
            fortune,
            lineage: fortune,
            request: errand.writer.or(writer).unwrap_or(NO_REQUEST),
            key: errand.key,
            value: errand.value,
            tag: PayloadTag::VALUE,
            versions: SessionVersions::NONE,
            endpoint: 0,
            verb: errand.verb,
            original: true,
            traced: self.is_traced(entity, DrawKey::leg(fortune, 0, 0)),
        }
    }

    /// Passes the result of a call to the driver that made it.
    pub(in crate::simulation) fn deliver_outbound_result(&mut self, end: OutboundResult) {
        self.drive(end.process, |driver, run| {
            driver.called(end.number, end.outcome, end.value, run);
        });
    }
}
