//! Calls: attempts, timeouts and retries, until the caller gets a result.
//!
//! ```text
//! call -> attempt -> deadline? -> gates?   -> send -> response or timeout
//!            ^                       |                     |
//!            |                       +--- rejected ----+   v
//!            +- backoff <- budget? <- retry? <- failed <---+-> result: success, fallback or failure
//! ```

pub mod accesses;
mod cancel;
mod connect;
mod deadline;
mod discovery;
mod dns;
mod eject;
mod failover;
mod gates;
mod health_check;
mod hedge;
mod held;
mod hosts;
mod listing;
mod outbound;
mod pooled;
mod retry;
mod session;
mod timers;

use super::event::AttemptTimer;
use super::run::Simulation;
use super::state::call::{Attempt, Call, CallContext, Caller, Permits};
use super::state::calls::OutboundResult;
use crate::packet::{CallId, RemainingDeadline, Request};
use crate::plan::{FirstAttempt, RetryHost};
use crate::recording::StepEvent;
use crate::vocabulary::{Outcome, Verb};

/// The maximum number of leader redirects that one call follows.
const MAX_REDIRECTS: u16 = 3;

impl Simulation {
    /// Starts a call on a route. `call_site` distinguishes the calls of one handler.
    pub(super) fn start_call(
        &mut self,
        caller: Caller,
        process: u32,
        route: u16,
        call_site: u64,
        mut context: CallContext,
    ) -> CallId {
        let stream_key =
            context.stream_key.call(self.shape.routes[route as usize].entity, call_site);
        // The upper 32 bits of `call_site` hold the attempt number.
        let lineage = if self.calls.may_repeat() {
            let entity = self.shape.routes[route as usize].entity;
            context.lineage.call(entity, call_site & u64::from(u32::MAX))
        } else {
            stream_key
        };
        let callee = self.shape.routes[route as usize].endpoints.0;
        if context.tag.is_encoded() {
            context.tag = self.decode_payload_tag(route, context.value);
        }
        let access = self.record_access(caller, route, call_site, &mut context);
        (context.stream_key, context.lineage) = (stream_key, lineage);
        let mut call = Call::new(caller, process, route, callee, context);
        call.access = access;
        call.deadline = self.deadline_of_call(caller, process, route);
        let id = self.calls.insert(call);
        if let Some(task) = caller.task()
            && self.propagates_cancellation(route)
        {
            self.calls.track_cancellable(task, id);
        }
        let trace_step = StepEvent::Called { call: id, by: caller.task(), route };
        self.recorder.step(self.now, context.request, trace_step);
        if self.settings.routes[route as usize].retry_limits.is_some() {
            let now = self.local_now(process);
            if let Some(limits) = self.policies.retry_limits(&self.settings, process, route) {
                limits.call_begins(now);
            }
        }
        self.start_attempt(id);
        id
    }

    /// Starts the next attempt of a call, subject to admission control.
    pub(super) fn start_attempt(&mut self, id: CallId) {
        let Some(call) = self.calls.get(id) else {
            return;
        };
        let (process, route, request) = call.origin();
        let is_past_deadline = self.is_past_deadline(process, call.deadline);
        self.recorder.step(self.now, request, StepEvent::Due { call: id });
        // The deadline can have passed only during a backoff or a queue wait, because no call starts after its deadline.
        if is_past_deadline {
            return self.finish_call(id, Outcome::Timeout, 0);
        }
        let settings = &self.settings.routes[route as usize];
        match settings.first_attempt {
            FirstAttempt::Direct if call.attempt == 0 && !self.listings.any_unlisted() => {
                let callee = self.policies.pick_instance(call, settings, self.rng, &[]);
                self.send_attempt(id, callee, Permits::default());
            }
            FirstAttempt::Restricted if call.attempt == 0 => {
                self.choose_and_send(id, Permits::default());
            }
            _ => self.admit_attempt(id, route),
        }
    }

    /// Sends an attempt once its callee has a leader, and admission control lets it pass.
    fn admit_attempt(&mut self, id: CallId, route: u16) {
        if let Some(limit) = self.settings.routes[route as usize].failover_wait
            && self.waits_for_leader(id, limit)
        {
            return;
        }
        if let Some(call) = self.calls.get(id).filter(|call| call.attempt > 0)
            && let Some(tickets) = self.policies.release_slot(id, call)
        {
            return self.pass_gates(id, tickets, 0);
        }
        if self.settings.routes[route as usize].has_gates() {
            self.pass_gates(id, Permits::default(), 0);
        } else {
            self.choose_and_send(id, Permits::default());
        }
    }

    /// Sends the next attempt to the instance that it is pinned to, or else to an instance chosen by load balancing.
    fn choose_and_send(&mut self, id: CallId, tickets: Permits) {
        let Some(call) = self.calls.get(id) else {
            return;
        };
        let settings = &self.settings.routes[call.route as usize];
        if call.attempt == 0
            && settings.has_unrestricted_balancing()
            && !self.listings.any_unlisted()
        {
            let callee = self.policies.pick_instance(call, settings, self.rng, &[]);
            return self.send_attempt(id, callee, tickets);
        }
        if settings.binds && self.send_if_pinned(id, tickets) {
            return;
        }
        match self.choose_instance(id, &[]) {
            Some(callee) => self.send_attempt(id, callee, tickets),
            None => self.fail_unavailable(id, tickets),
        }
    }

    /// Picks the instance for the next attempt and increments its request count. Avoids the previous instance and those in `broken` if possible.
    /// Returns `None` if no instance is available.
    #[inline(never)]
    fn choose_instance(&mut self, id: CallId, broken: &[u32]) -> Option<u32> {
        let call = self.calls.get(id)?;
        let previous_callee = (call.attempt > 0).then_some(call.callee);
        let process = call.process;
        let route = call.route;
        let verb = call.context.verb;
        let rules = self.settings.routes[route as usize].hosts;
        if let Some(same_host) = rules.and_then(|rules| self.choose_same_host(id, rules)) {
            return Some(same_host);
        }
        let previous_callee =
            previous_callee.filter(|_| rules.is_none_or(|rules| rules.retry == RetryHost::Other));
        let policy_exclusions;
        let avoid = if self.settings.routes[route as usize].leaves_out() {
            self.refresh_endpoints(process, route);
            let now = self.local_now(process);
            policy_exclusions = self.policies.excluded_replicas(
                (&self.settings, &self.listings),
                (process, route),
                previous_callee,
                now,
            );
            &policy_exclusions[..]
        } else {
            previous_callee.as_slice()
        };
        let with_unlisted;
        let uses_dns = self.settings.routes[route as usize].dns_ttl.is_some();
        let avoid = if self.may_have_unlisted(route) || !broken.is_empty() {
            with_unlisted =
                self.avoid_unlisted((process, route), avoid, broken, previous_callee)?;
            &with_unlisted[..]
        } else {
            avoid
        };
        let mut with_host_rules;
        let avoid = if let Some(rules) = rules {
            let avoid = avoid.to_vec();
            with_host_rules = self.apply_host_rules(id, rules, avoid)?;
            if rules.reselect > 0 {
                self.avoid_tried_hosts(id, rules, &mut with_host_rules);
            }
            &with_host_rules[..]
        } else {
            avoid
        };
        let primary = uses_dns.then(|| self.resolved_primary(process, route));
        let settings = &self.settings.routes[route as usize];
        let callee = match primary.flatten() {
            Some(primary) if settings.needs_leader(verb) => {
                self.policies.load_balancer(process, route).bind(primary);
                primary
            }
            _ => self.policies.pick_instance(self.calls.get(id)?, settings, self.rng, avoid),
        };
        if let Some(rules) = rules {
            self.record_chosen_host(id, rules, callee);
        }
        self.record_misdirected(process, route, callee);
        Some(callee)
    }

    fn send_attempt(&mut self, id: CallId, callee: u32, tickets: Permits) {
        let now = self.now;
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        call.start_attempt(callee, tickets, now);
        let Call { process, route, attempt, context, deadline, .. } = *call;
        let original = call.is_original();
        self.recorder.attempt(self.now, route, original);
        self.recorder.open_attempt(route, self.shape.load_balancer(process, route));
        let trace_step = StepEvent::Sent { call: id, attempt, callee };
        self.recorder.step(self.now, context.request, trace_step);
        let settings = &self.settings.routes[route as usize];
        let timeout = deadline.limit(self.local_now(process), settings.timeout);
        let caller_replica = self.shape.processes[process as usize].replica;
        let request = Request {
            random_key: context.stream_key,
            call: id,
            link: self.shape.routes[route as usize].link(caller_replica, callee),
            request: context.request,
            key: context.key,
            value: context.value,
            tag: context.tag,
            versions: context.versions,
            endpoint: context.endpoint,
            attempt,
            left: RemainingDeadline::new(timeout.filter(|_| settings.propagate)),
            verb: context.verb,
            original,
            traced: context.traced,
        };
        let mut packet = request.packet();
        if context.versions.is_some() {
            self.clients.versions.pack(&mut packet, context.versions);
        }
        self.send(packet);
        if let Some(timeout) = timeout {
            let timeouts = AttemptTimer::Timeout.for_route(route);
            self.start_attempt_timer(process, timeouts, timeout, (id, attempt));
        }
        if self.settings.routes[route as usize].hedge.is_some() {
            self.schedule_hedge(id);
        }
    }

    /// Records the end of an attempt, if its request is selected for detailed tracing.
    #[inline]
    fn record_attempt_end(&mut self, call: CallId, request: u32, attempt: u16, outcome: Outcome) {
        let step = StepEvent::Over { call, attempt, outcome };
        self.recorder.step(self.now, request, step);
    }

    /// Times out an attempt, unless it has already ended.
    pub(super) fn time_out_attempt(&mut self, id: CallId, attempt: u16) {
        if self.postpone_timeout(id, attempt) {
            return;
        }
        if let Some(call) = self.calls.get(id)
            && self.propagates_cancellation(call.route)
            && let Some(&attempt) = call.in_flight.get(attempt)
        {
            let call = *call;
            self.send_cancellation(id, &call, &attempt);
        }
        self.finish_attempt(id, attempt, Outcome::Timeout, 0);
    }

    /// Ends an attempt that is in flight, then retries or completes the call.
    pub(super) fn finish_attempt(
        &mut self,
        id: CallId,
        attempt: u16,
        outcome: Outcome,
        value: u32,
    ) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        let Some(mut ended) = call.in_flight.take(attempt) else {
            return;
        };
        match call.caller {
            Caller::Gate(_) => return self.continue_handshake(id, outcome),
            Caller::HealthCheck(number) => return self.finish_health_check(id, number, outcome),
            _ => {}
        }
        let caller = call.origin();
        let may_redirect = call.redirections < MAX_REDIRECTS;
        let verb = call.context.verb;
        self.record_attempt_end(id, caller.2, attempt, outcome);
        if !self.deployments.is_empty() {
            self.record_rollout_outcome(caller.1, ended.callee, outcome);
        }
        if !ended.tickets.is_empty() {
            self.hold_connection(id, &mut ended.tickets, outcome);
        }
        if outcome == Outcome::NotLeader
            && value > 0
            && may_redirect
            && self.resolved_primary(caller.0, caller.1).is_none()
        {
            // The redirected attempt inherits the admission permits and returns them when it ends.
            let tickets = Permits::default();
            self.release_attempt(caller, Attempt { tickets, ..ended }, outcome);
            return self.follow_redirect(id, value - 1, ended.tickets);
        }
        let rules = self.settings.routes[caller.1 as usize].hosts;
        let health = match rules.filter(|_| outcome != Outcome::Success) {
            Some(rules) => self.prepare_retry(id, rules, &mut ended, (outcome, value)),
            None => outcome,
        };
        self.release_attempt_as(caller, ended, outcome, health);
        let settings = &self.settings.routes[caller.1 as usize];
        let hedges = settings.hedge.is_some();
        let limits = settings.retry_limits.is_some();
        if settings.has_primary {
            let (balancer, contact) = self.policies.leader_contact(caller.0, caller.1);
            contact.record_outcome(
                balancer,
                (verb, settings.needs_leader(verb)),
                &ended,
                outcome,
                self.now,
            );
        }
        if hedges && outcome.is_sound() && !ended.is_hedge {
            self.record_hedge_latency(caller, self.now - ended.sent_at);
        }
        if limits {
            self.update_retry_budgets(id, outcome);
        }
        self.retry_or_finish(id, outcome, value);
    }

    /// Retries or ends the call after an attempt, unless another attempt may still succeed.
    #[inline(always)]
    fn retry_or_finish(&mut self, id: CallId, outcome: Outcome, value: u32) {
        if outcome.is_settled() {
            return self.finish_call(id, outcome, value);
        }
        if !self.saga_steps.is_empty() {
            self.saga_steps.note_outcome(id, outcome);
        }
        let has_other_attempts = self.calls.get(id).is_some_and(Call::is_pending);
        if !has_other_attempts && !self.try_retry(id, outcome, value) {
            // Clear the connection reset flag, which is meant only for the retry rules.
            let value = if outcome == Outcome::Refused { 0 } else { value };
            self.finish_call(id, outcome, value);
        }
    }

    /// Reports an attempt's outcome to the caller's retry budgets.
    fn update_retry_budgets(&mut self, id: CallId, outcome: Outcome) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        let was_retry = call.take_retry_flag();
        let process = call.process;
        let route = call.route;
        if let Some(limits) = self.policies.retry_limits(&self.settings, process, route) {
            limits.attempt_ended(outcome.is_sound(), was_retry);
        }
    }

    /// Removes a call but keeps its lineage (retry identity), so that requests still in flight are recognised as attempts of the same operation.
    #[inline(always)]
    fn remove_call(&mut self, id: CallId, outcome: Outcome) -> Option<Call> {
        let call = self.calls.remove(id)?;
        if !self.calls.extended_lookups.is_empty() {
            self.calls.extended_lookups.remove(&id);
        }
        // A sampled run does not count duplicate writes. It needs the lineage only for saga steps and for the random failures of events.
        if self.calls.may_repeat()
            && (self.recorder.keeps_all()
                || call.context.verb == Verb::Event
                || !self.saga_steps.is_empty())
        {
            self.calls.keep_lineage(id, &call, outcome);
        }
        Some(call)
    }

    /// Ends a call and passes its result, or a fallback, to the caller.
    fn finish_call(&mut self, id: CallId, outcome: Outcome, value: u32) {
        let may_finish_late = outcome == Outcome::Timeout
            && self.calls.has_async_steps
            && self.recorder.keeps_all()
            && self.calls.is_detached(id, &self.tasks);
        let Some(call) = self.remove_call(id, outcome) else {
            return;
        };
        if may_finish_late {
            self.calls.timed_out.insert(id, call.route);
        }
        if !self.saga_steps.is_empty() {
            self.saga_steps.note_outcome(id, outcome);
        }
        if let Some(tickets) = self.policies.forget_tried(id, &call) {
            self.return_tickets(call.origin(), tickets, outcome);
        }
        if call.is_pending() {
            self.abandon_remaining_attempts(id, &call);
        }
        let call_tickets = call.tickets.permits();
        if !call_tickets.is_empty() {
            self.return_tickets(call.origin(), call_tickets, outcome);
        }
        self.recorder.step(self.now, call.request(), StepEvent::Ended { call: id });
        if let Some(limits) = self.policies.retry_limits(&self.settings, call.process, call.route) {
            limits.call_ends();
            if call.is_retry() {
                limits.retry_abandoned();
            }
        }
        if let Some(access) = call.access {
            self.recorder.close_access(self.now, access, (outcome, value), call.attempts_made());
        }
        let has_fallback = self.settings.routes[call.route as usize].fallback;
        let (outcome, value) = if has_fallback && !outcome.is_settled() {
            (Outcome::Fallback, 0)
        } else {
            (outcome, value)
        };
        match call.caller {
            Caller::Client => self.complete_client_request(call.context, outcome, value),
            Caller::Detached | Caller::Gate(_) | Caller::HealthCheck(_) => {}
            Caller::Lookup { route } => self.finish_endpoint_lookup(&call, route, outcome, value),
            Caller::Task { task, place } => self.on_call_result(task, place, outcome, value),
            Caller::Machine { number, .. } => self.calls.push_result(OutboundResult {
                process: call.process,
                correlation_id: number,
                outcome,
                value,
            }),
        }
    }

    /// Abandons a call's attempts that are in flight or queued in admission control.
    fn abandon_remaining_attempts(&mut self, id: CallId, call: &Call) {
        for attempt in call.in_flight.attempts() {
            self.abandon_attempt(id, call, attempt);
        }
        self.leave_gate(id, call);
    }

    /// Abandons an attempt in flight.
    fn abandon_attempt(&mut self, id: CallId, call: &Call, attempt: Attempt) {
        self.record_attempt_end(id, call.request(), attempt.number, Outcome::Cancelled);
        self.send_cancellation(id, call, &attempt);
        if !attempt.is_hedge {
            // The true latency is unknown, but this lower bound already exceeds the hedge delay.
            self.record_hedge_latency(call.origin(), self.now - attempt.sent_at);
        }
        self.release_attempt(call.origin(), attempt, Outcome::Cancelled);
    }

    /// Follows a redirect to the leader. It does not count as a retry, because no work was done.
    fn follow_redirect(&mut self, id: CallId, leader: u32, tickets: Permits) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        let process = call.process;
        let route = call.route;
        if self.settings.routes[route as usize].has_pool {
            return self.redirect_pooled(id, leader, tickets);
        }
        call.plan_redirect();
        self.policies.load_balancer(process, route).prefer(leader);
        self.send_attempt(id, leader, tickets);
    }

    #[inline(always)]
    fn release_attempt(&mut self, caller: (u32, u16, u32), attempt: Attempt, outcome: Outcome) {
        self.release_attempt_as(caller, attempt, outcome, outcome);
    }

    /// `health` is the outcome that outlier detection counts.
    #[inline(always)]
    fn release_attempt_as(
        &mut self,
        caller: (u32, u16, u32),
        attempt: Attempt,
        outcome: Outcome,
        health: Outcome,
    ) {
        let (process, route, _) = caller;
        // If the callee has a leader, `LeaderContact` decides which failures count against it.
        let is_healthy = outcome.is_sound() || self.settings.routes[route as usize].has_primary;
        self.policies.load_balancer(process, route).done(attempt.callee, is_healthy);
        if self.settings.routes[route as usize].eject.is_some() {
            self.record_health(caller, attempt.callee, health);
        }
        if !attempt.tickets.is_empty() {
            self.return_tickets(caller, attempt.tickets, outcome);
        }
        let caller_index = self.shape.load_balancer(process, route);
        self.recorder.close_attempt(route, caller_index, self.now - attempt.sent_at);
        self.recorder.attempt_ended(self.now, route, outcome);
    }

    /// Drops the calls of a crashed process.
    pub(super) fn drop_calls_of(&mut self, process: u32) {
        for id in self.calls.take_ids_of(process) {
            let Some(call) = self.remove_call(id, Outcome::Refused) else {
                continue;
            };
            self.policies.forget_tried(id, &call);
            if let Caller::Gate(_) = call.caller {
                self.abort_handshake(id, &call);
                continue;
            }
            if let Caller::HealthCheck(_) = call.caller {
                continue;
            }
            for attempt in call.in_flight.attempts() {
                // The crash destroyed the admission policies, so there are no permits to return.
                let tickets = Permits::default();
                let attempt = Attempt { tickets, ..attempt };
                self.release_attempt(call.origin(), attempt, Outcome::Cancelled);
            }
        }
        self.reset_policies_of(process);
    }
}
