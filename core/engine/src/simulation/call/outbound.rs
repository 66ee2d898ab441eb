//! Outbound calls of drivers: forwarded requests and background calls.

use netsplit_base::random::{DrawKey, RandomKey};

use crate::driver::OutboundCall;
use crate::payload::{Payload, PayloadTag, SessionVersions};
use crate::protocols::saga::StepCall;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{CallContext, Caller};
use crate::simulation::state::calls::OutboundResult;
use crate::vocabulary::NO_REQUEST;
use crate::write_values::writer_of;

impl Simulation {
    /// Starts a driver's call to another node, with an optional payload.
    pub(in crate::simulation) fn start_outbound_call(
        &mut self,
        process: u32,
        outbound_call: &OutboundCall,
        payload: Option<Payload>,
        random_key: Option<RandomKey>,
    ) {
        let task_context = outbound_call.task.and_then(|task| self.tasks.call_context(task));
        let (attempt, context) = task_context
            .unwrap_or_else(|| (0, self.background_context(process, outbound_call, random_key)));
        let caller = Caller::Machine { number: outbound_call.number, task: outbound_call.task };
        let is_forwarded = task_context.is_some()
            && (outbound_call.verb, outbound_call.value) == (context.verb, context.value);
        let ((tag, value), endpoint) = match payload {
            Some(payload) => (payload.pack(), 0),
            None if is_forwarded => ((context.tag, context.value), context.endpoint),
            None => {
                let callee = self.shape.routes[outbound_call.route as usize].to;
                let callee_settings = self.settings.nodes[callee as usize].machine.as_deref();
                (
                    Payload::decode_untagged(
                        outbound_call.verb,
                        outbound_call.value,
                        callee_settings,
                    )
                    .pack(),
                    0,
                )
            }
        };
        let context = CallContext {
            key: outbound_call.key,
            value,
            tag,
            endpoint,
            verb: outbound_call.verb,
            ..context
        };
        // Each retry of the incoming request gets its own random draws downstream.
        let call_site = u64::from(attempt) << 32;
        let id = self.start_call(caller, process, outbound_call.route, call_site, context);
        if let Some(task) = outbound_call.task.filter(|_| !self.saga_steps.is_empty()) {
            self.propagate_step(task, id);
        }
    }

    /// Determines the tag of a [`Payload::Encoded`] value from the route's callee. The value stays encoded if the callee has no driver.
    #[cold]
    pub(super) fn decode_payload_tag(&self, route: u16, value: u32) -> PayloadTag {
        let callee = self.shape.routes[route as usize].to;
        let callee_settings = self.settings.nodes[callee as usize].machine.as_deref();
        let payload = callee_settings
            .map_or(Payload::Encoded(value), |settings| settings.decode_write(value));
        payload.pack().0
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
        let step = self.saga_steps.register(call.key);
        let previous_calls = self.saga_steps.count_call(step, call);
        let (tag, value) = call.payload().pack();
        let context = CallContext {
            tag,
            value,
            endpoint: call.target.endpoint,
            is_original: previous_calls == 0,
            traced: saga.traced,
            ..self.background_context(process, &call.outbound_call(number), Some(saga.random_key))
        };
        let operation = call.key.step * 2 + u32::from(call.compensates);
        let call_site = u64::from(previous_calls) << 32 | u64::from(operation);
        let caller = Caller::Machine { number, task: None };
        let id = self.start_call(caller, process, call.target.route, call_site, context);
        self.saga_steps.insert(id, step, *call);
        self.record_step_call(id);
    }

    /// Builds the context of a driver's call that belongs to no task. Its random numbers derive from `random_key`, or else from the process and the call id.
    /// A write of an existing value is attributed to the request that first wrote that value.
    pub(super) fn background_context(
        &self,
        process: u32,
        outbound_call: &OutboundCall,
        random_key: Option<RandomKey>,
    ) -> CallContext {
        let writer = writer_of(outbound_call.value);
        let writer = writer.filter(|_| outbound_call.verb.mutates());
        let entity = self.shape.processes[process as usize].entity;
        let stream_key = random_key.unwrap_or_else(|| {
            RandomKey::of_request(entity, u32::from(outbound_call.route), outbound_call.number)
        });
        CallContext {
            stream_key,
            lineage: stream_key,
            request: outbound_call.writer.or(writer).unwrap_or(NO_REQUEST),
            key: outbound_call.key,
            value: outbound_call.value,
            tag: PayloadTag::VALUE,
            versions: SessionVersions::NONE,
            endpoint: 0,
            verb: outbound_call.verb,
            is_original: true,
            traced: self.is_traced(entity, DrawKey::leg(stream_key, 0, 0)),
        }
    }

    /// Passes the result of a call to the driver that made it.
    pub(in crate::simulation) fn deliver_outbound_result(&mut self, result: OutboundResult) {
        self.with_driver(result.process, |driver, run| {
            driver.called(result.correlation_id, result.outcome, result.value, run);
        });
    }
}
