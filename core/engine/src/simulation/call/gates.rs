//! Client-side admission control. An attempt passes a series of policies called gates, such as a bulkhead and a circuit breaker. Each gate admits,
//! queues or rejects the attempt.

use std::ops::Range;
use std::sync::Arc;

use netsplit_base::random::{Draw, DrawKey, Purpose};
use netsplit_base::time::{Instant, Span};

use super::held::POOL_GATE;
use crate::gate::{Admission, Assignment, BREAKER_GATE, BULKHEAD, Caller, Connection, GATES, Gate};
use crate::packet::CallId;
use crate::plan::Load;
use crate::recording::BreakerAdmission;
use crate::recording::failures::FailureSource;
use crate::simulation::event::Event;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{Call, Permits, QueuedAttempt};
use crate::vocabulary::{
    BreakerState, Cause, EndpointChange, Feedback, NO_REQUEST, Observed, Outcome,
};

/// The [`Caller`] implementation that an admission policy (gate) receives. It is bound to one calling process and one route.
pub(super) struct GateContext<'a> {
    simulation: &'a mut Simulation,
    process: u32,
    route: u16,
    /// The index of the policy among the route's admission policies.
    gate: u8,
    /// The id of the client request that caused the attempt.
    request: u32,
    /// The call that is requesting admission, if any.
    pub(super) call: CallId,
    /// The callee instance for which the attempt holds a bulkhead permit, if any.
    assigned_instance: Option<u32>,
}

impl Caller for GateContext<'_> {
    fn local_now(&self) -> Instant {
        self.simulation.local_now(self.process)
    }

    fn time_left(&self) -> Span {
        let call = self.simulation.calls.get(self.call);
        let remaining = call.and_then(|call| call.deadline.left(self.local_now()));
        remaining.unwrap_or(Span(u64::MAX))
    }

    fn draw(&self) -> Draw {
        let call = self.simulation.calls.get(self.call);
        let key = call.map_or(DrawKey::ordinal(0), |call| {
            DrawKey::leg(call.context.stream_key, call.attempt, 0)
        });
        let entity = self.simulation.shape.routes[self.route as usize].entity;
        self.simulation.rng.draw(entity, Purpose::Limit, key)
    }

    fn asked(&mut self, passed: bool) -> u32 {
        let decision = BreakerAdmission {
            process: self.process,
            route: self.route,
            request: self.request,
            at: self.simulation.now,
            local: self.local_now(),
            passed,
        };
        self.simulation.recorder.asked(decision)
    }

    fn told(&mut self, record_index: u32, feedback: Feedback) {
        let local_time = self.local_now();
        self.simulation.recorder.told(record_index, self.simulation.now, local_time, feedback);
    }

    fn connect(&mut self, instance: Option<u32>) -> CallId {
        self.simulation.connect((self.process, self.route), self.gate, instance)
    }

    fn connected_before(&mut self, instance: Option<u32>) -> Option<Connection> {
        self.simulation.prewarm_connection((self.process, self.route), self.gate, instance)
    }

    fn disconnect(&mut self, connection: Connection) {
        self.simulation.disconnect(self.process, self.route, connection);
    }

    fn wake_after(&mut self, span: Span, number: u32) {
        let event =
            Event::WakeGate { process: self.process, route: self.route, gate: self.gate, number };
        self.simulation.schedule_on_local_clock(self.process, span, event);
    }

    fn breaker_changed(&mut self, to: BreakerState, at: Instant, cause: Cause) {
        let now = self.simulation.now;
        let process = self.process;
        let route = self.route;
        let turn = self.simulation.recorder.next_turn();
        let observation = Observed::Breaker { route, to, cause, local: at, turn };
        self.simulation.recorder.observe(now, process, observation);
        self.simulation.recorder.breaker(now, process, route, to);
    }

    fn instances(&self) -> Range<u32> {
        let (first, end) = self.simulation.shape.routes[self.route as usize].endpoints;
        first..end
    }

    fn excluded(&mut self) -> Vec<u32> {
        if self.simulation.calls.get(self.call).is_some() {
            self.simulation.refresh_endpoints(self.process, self.route);
        }
        let excluded = self.simulation.excluded_replicas(self.process, self.route);
        excluded.unwrap_or_else(|| self.instances().collect())
    }

    fn choose(&mut self, broken: &[u32]) -> Option<u32> {
        self.assigned_instance.or_else(|| self.simulation.choose_for_pool(self.call, broken))
    }

    fn assign(&mut self, call: CallId, saturated: &[u32], may_wait: bool) -> Assignment {
        let caller = (self.process, self.route, self.request);
        let broken_instances =
            self.simulation.with_gate(caller, POOL_GATE, |pool, _| pool.broken());
        self.simulation
            .assign_host(call, saturated, &broken_instances.unwrap_or_default(), may_wait)
            .unwrap_or(Assignment::Unavailable)
    }

    fn returning_user(&self) -> Option<(u16, u32)> {
        let request = Some(self.request).filter(|request| *request != NO_REQUEST)?;
        let (client, user, _) = self.simulation.recorder.sender_of(request);
        let workload = self.simulation.settings.nodes[client as usize].workload.as_ref()?;
        (!matches!(workload.load, Load::Open { users: 0, .. })).then_some((client, user))
    }

    fn is_repeat(&self) -> bool {
        let call = self.simulation.calls.get(self.call);
        call.is_some_and(|call| call.attempt > 0)
    }

    fn primary(&mut self) -> Option<u32> {
        self.simulation.resolve_name(self.process, self.route);
        self.simulation.resolved_primary(self.process, self.route)
    }

    fn needs_primary(&self) -> bool {
        let settings = &self.simulation.settings.routes[self.route as usize];
        let call = self.simulation.calls.get(self.call);
        call.is_none_or(|call| settings.needs_leader(call.context.verb))
    }

    fn jitter(&mut self) -> Draw {
        let sequence = self.simulation.processes[self.process].connections.next_sequence();
        let entity = self.simulation.shape.processes[self.process as usize].entity;
        let key = DrawKey::ordinal(u64::from(sequence));
        self.simulation.rng.draw(entity, Purpose::Jitter, key)
    }

    fn endpoint_changed(&mut self, instance: u32, change: EndpointChange) {
        self.simulation.record_endpoint_change(self.process, self.route, instance, change);
    }
}

impl Simulation {
    /// Runs `action` on one of a caller's admission policies (gates), creating it on first use. Returns `None` if the policy neither exists nor is
    /// configured.
    pub(super) fn with_gate<R>(
        &mut self,
        (process, route, request): (u32, u16, u32),
        gate: usize,
        action: impl FnOnce(&mut dyn Gate, &mut GateContext<'_>) -> R,
    ) -> Option<R> {
        let existing_policy = self.policies.take_gate(process, route, gate);
        let settings = self.settings.routes[route as usize].gates[gate].as_deref();
        let (mut policy, is_configured) = match (existing_policy, settings) {
            (None, None) => return None,
            (Some(existing), _) => existing,
            (None, Some(settings)) => (settings.gate(self.local_now(process)), false),
        };
        if !is_configured && let Some(settings) = settings {
            policy.configure(settings);
        }
        let run = self;
        let result = action(
            &mut *policy,
            &mut GateContext {
                simulation: run,
                process,
                route,
                gate: gate as u8,
                request,
                call: CallId::default(),
                assigned_instance: None,
            },
        );
        run.policies.put_gate(process, route, gate, policy);
        Some(result)
    }

    /// Runs `action` on each connection pool of a process.
    pub(super) fn for_each_pool(
        &mut self,
        process: u32,
        mut action: impl FnMut(&mut dyn Gate, &mut GateContext<'_>),
    ) {
        let shape = Arc::clone(&self.shape);
        let node = self.processes[process].node;
        for &route in &shape.routes_of[node as usize] {
            for gate in 0..GATES {
                let settings = self.settings.routes[route as usize].gates[gate].as_ref();
                if settings.is_some_and(|settings| settings.holds_connections()) {
                    let caller = (process, route, NO_REQUEST);
                    self.with_gate(caller, gate, &mut action);
                }
            }
        }
    }

    /// Delivers an expired timer to an admission policy, if that policy still exists.
    pub(in crate::simulation) fn wake_gate(
        &mut self,
        (process, route): (u32, u16),
        gate: u8,
        timer_id: u32,
    ) {
        let gate = usize::from(gate);
        if self.policies.has_gate(process, route, gate) {
            let caller = (process, route, NO_REQUEST);
            self.with_gate(caller, gate, |policy, run| policy.woken(timer_id, run));
        }
    }

    /// Runs an attempt through the admission policies (gates), starting at index `first_gate`, and sends it if all admit it.
    pub(super) fn pass_gates(&mut self, id: CallId, mut tickets: Permits, first_gate: usize) {
        let Some(call) = self.calls.get(id) else {
            return;
        };
        let caller = (call.process, call.route, call.request());
        let call_tickets = call.tickets.permits();
        for gate in first_gate..GATES {
            let route_settings = &self.settings.routes[caller.1 as usize];
            if route_settings.gates[gate].is_none()
                || call_tickets.get(gate).is_some()
                || tickets.get(gate).is_some()
            {
                continue;
            }
            let assigned =
                if gate == POOL_GATE { self.assigned_instance(caller, tickets) } else { None };
            if let Some(ticket) = self.reuse_connection(id, gate, assigned) {
                tickets.set(gate, ticket);
                continue;
            }
            let admission = self.with_gate(caller, gate, |policy, run| {
                (run.call, run.assigned_instance) = (id, assigned);
                policy.admit(id, run)
            });
            match admission {
                None => {}
                Some(Admission::Passes(ticket)) => {
                    tickets.set(gate, ticket);
                    self.keep_for_call((id, caller.1), gate, &mut tickets);
                }
                Some(Admission::PassesAfter(wait, ticket)) => {
                    tickets.set(gate, ticket);
                    return self.delay_admission(id, gate, tickets, wait);
                }
                Some(Admission::Waits(wait)) => return self.queue_at_gate(id, gate, tickets, wait),
                Some(Admission::Refused(outcome)) => {
                    self.return_tickets(caller, tickets, outcome);
                    return self.fail_fast(id, outcome);
                }
            }
        }
        self.choose_and_send(id, tickets);
    }

    /// Moves an attempt's permit to its call, if the policy counts whole calls.
    fn keep_for_call(&mut self, (id, route): (CallId, u16), gate: usize, tickets: &mut Permits) {
        let settings = &self.settings.routes[usize::from(route)];
        let counts_calls = match gate {
            BULKHEAD => settings.bulkhead_counts_calls,
            BREAKER_GATE => settings.breaker_counts_calls,
            _ => false,
        };
        if counts_calls && let Some(call) = self.calls.get_mut(id) {
            call.tickets.add(tickets.take(gate));
        }
    }

    /// Delays an admitted attempt by `wait`.
    fn delay_admission(&mut self, id: CallId, gate: usize, tickets: Permits, wait: Span) {
        if let Some(call) = self.calls.wait_at_gate(id, gate, tickets) {
            let process = call.process;
            self.schedule_on_local_clock(process, wait, Event::Admitted { call: id });
        }
    }

    fn queue_at_gate(&mut self, id: CallId, gate: usize, tickets: Permits, max_wait: Span) {
        let Some(call) = self.calls.wait_at_gate(id, gate, tickets) else {
            return;
        };
        let process = call.process;
        let attempt = call.attempt;
        let deadline = call.deadline;
        let wait = deadline.limit(self.local_now(process), Some(max_wait));
        if let Some(wait) = wait {
            self.schedule_on_local_clock(process, wait, Event::WaitedEnough { call: id, attempt });
        }
    }

    /// Resumes an attempt that an admission policy had queued or delayed.
    pub(in crate::simulation) fn resume_admitted(&mut self, id: CallId) {
        if let Some(call) = self.calls.get_mut(id)
            && let Some(QueuedAttempt { gate, mut tickets }) = call.at_gate.take()
        {
            let route = call.route;
            self.keep_for_call((id, route), gate.into(), &mut tickets);
            self.pass_gates(id, tickets, usize::from(gate) + 1);
        }
    }

    /// Times out an attempt that is still waiting in an admission policy's queue.
    pub(in crate::simulation) fn admission_timed_out(&mut self, id: CallId, attempt: u16) {
        let Some(call) = self.calls.get(id) else {
            return;
        };
        let (Some(gate_wait), true) = (call.at_gate, call.attempt == attempt) else {
            return;
        };
        let caller = (call.process, call.route, call.request());
        let deadline = call.deadline;
        let gate = usize::from(gate_wait.gate);
        // An attempt that was admitted at this same instant proceeds.
        let Some(Some(rejection)) = self.with_gate(caller, gate, |policy, _| policy.give_up(id))
        else {
            return;
        };
        if let Some(call) = self.calls.get_mut(id) {
            call.at_gate = None;
        }
        let outcome =
            if self.is_past_deadline(caller.0, deadline) { Outcome::Timeout } else { rejection };
        self.return_tickets(caller, gate_wait.tickets, outcome);
        self.fail_fast(id, outcome);
    }

    /// Returns an attempt's permits to the admission policies that issued them, and admits queued attempts.
    pub(super) fn return_tickets(
        &mut self,
        caller: (u32, u16, u32),
        tickets: Permits,
        outcome: Outcome,
    ) {
        for (gate, ticket) in tickets.by_gate() {
            self.with_gate(caller, gate, |policy, run| {
                policy.ended(ticket, outcome, run);
            });
            self.admit_waiting(caller, gate);
        }
    }

    /// Resumes the queued attempts that an admission policy now has capacity for.
    pub(super) fn admit_waiting(&mut self, caller: (u32, u16, u32), gate: usize) {
        while let Some(Some((next_call, ticket))) =
            self.with_gate(caller, gate, |policy, _| policy.next())
        {
            // Resume through an event. A direct call would recurse if a later policy rejected the attempt.
            if self.calls.grant_ticket(next_call, gate, ticket) {
                self.schedule(self.now, Event::Admitted { call: next_call });
            }
        }
    }

    /// Fails an attempt that admission control rejected, without sending it.
    pub(super) fn fail_fast(&mut self, id: CallId, outcome: Outcome) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        call.attempt += 1;
        let route = call.route;
        let original = call.is_original();
        let request = call.request();
        let attempt = call.attempt;
        if call.context.traced {
            self.recorder.record_failure(self.now, request, FailureSource::Policy(route), outcome);
        }
        self.record_attempt_end(id, request, attempt, outcome);
        self.recorder.refused(self.now, route, original);
        self.recorder.attempt_ended(self.now, route, outcome);
        // Deferred to an event, because the caller may still be starting the other calls of its step.
        self.schedule(self.now, Event::FailedFast { call: id, outcome });
    }

    /// Retries or finishes a call after admission control rejected its attempt.
    pub(in crate::simulation) fn on_fast_failure(&mut self, id: CallId, outcome: Outcome) {
        if let Some(call) = self.calls.get(id)
            && let crate::simulation::state::call::Caller::Gate(_) = call.caller
        {
            return self.finish_attempt(id, call.attempt, outcome, 0);
        }
        self.update_retry_budgets(id, outcome);
        self.retry_or_finish(id, outcome, 0);
    }

    /// Removes the queued attempt of a call that has ended.
    pub(super) fn leave_gate(&mut self, id: CallId, call: &Call) {
        let Some(gate_wait) = call.at_gate else {
            return;
        };
        let gate = usize::from(gate_wait.gate);
        if gate_wait.tickets.get(gate).is_none() {
            self.with_gate(call.origin(), gate, |policy, _| policy.give_up(id));
        }
        self.return_tickets(call.origin(), gate_wait.tickets, Outcome::Cancelled);
    }

    /// Resets the admission policies and retry budgets of a crashed process. Only its endpoint lists survive.
    pub(in crate::simulation) fn reset_policies_of(&mut self, process: u32) {
        let shape = Arc::clone(&self.shape);
        let node = self.processes[process].node;
        for &route in &shape.routes_of[node as usize] {
            let now = self.local_now(process);
            let gates = self.policies.reset_after_crash(process, route, now).into_iter();
            for (index, mut gate) in
                gates.enumerate().filter_map(|(index, gate)| Some((index, gate?)))
            {
                gate.crash(&mut GateContext {
                    simulation: self,
                    process,
                    route,
                    gate: index as u8,
                    request: NO_REQUEST,
                    call: CallId::default(),
                    assigned_instance: None,
                });
            }
        }
    }
}
