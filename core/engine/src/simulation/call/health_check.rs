//! Active health checks: each calling process checks each process of the callee over the route's links.
//!
//! ```text
//! due --> ping --> TCP: the host answers           --> response or timeout --> interval --> due
//!                  HTTP: a task, queued like others
//! ```
//!
//! A health check is a call that bypasses admission control and is not recorded as an attempt. As in `HAProxy` and Envoy, the interval starts when the
//! previous check has ended.

use std::sync::Arc;

use netsplit_base::random::{DrawKey, Purpose, RandomKey};

use crate::packet::{Body, CONNECTION_RESET, CallId, Packet, Request};
use crate::plan::CheckSettings;
use crate::simulation::event::{Event, HealthCheck};
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{Call, CallContext, Caller, Permits};
use crate::simulation::state::listings::Unlisted;
use crate::vocabulary::{HealthChange, MessageKind, Observed, Outcome};

impl Simulation {
    fn health_check_settings(&self, route: u16) -> Option<CheckSettings> {
        Some(self.settings.routes[route as usize].health_check?.check)
    }

    /// True if the caller checks the callee's health, and no listed instance passes.
    pub(in crate::simulation) fn fails_all_health_checks(&self, process: u32, route: u16) -> bool {
        let Some((checks, _)) = self.policies.health_and_threshold(&self.settings, process, route)
        else {
            return false;
        };
        let (first, end) = self.shape.routes[route as usize].endpoints;
        let unlisted = self.listings.unlisted(&self.shape, route);
        (first..end).all(|callee| {
            checks.down().binary_search(&callee).is_ok() || unlisted.binary_search(&callee).is_ok()
        })
    }

    /// Schedules a starting process's first health check of each callee instance, at a random offset within the interval.
    pub(in crate::simulation) fn start_health_checks(&mut self, process: u32) {
        let shape = Arc::clone(&self.shape);
        let starts = self.processes.replica(process).start_stop_count();
        for &route in &shape.routes_of[self.processes[process].node as usize] {
            let Some(settings) = self.health_check_settings(route) else {
                continue;
            };
            let route_plan = &shape.routes[route as usize];
            for callee in route_plan.endpoints.0..route_plan.endpoints.1 {
                let check = HealthCheck { process, route, callee, start_stop_count: starts };
                let key = DrawKey::leg(self.health_check_stream_key(check, 0), 0, 0);
                let interval_fraction =
                    self.rng.draw(route_plan.entity, Purpose::Probe, key).uniform();
                let initial_delay = settings.interval.scaled(interval_fraction);
                self.schedule_on_local_clock(process, initial_delay, Event::HealthCheck(check, 0));
            }
        }
    }

    fn health_check_stream_key(&self, check: HealthCheck, sequence: u32) -> RandomKey {
        let caller = self.shape.processes[check.process as usize].entity;
        let route = self.shape.routes[check.route as usize].entity;
        RandomKey::of_request(caller, check.callee, sequence)
            .call(route, u64::MAX - 1 - u64::from(check.start_stop_count))
    }

    /// Sends a scheduled health check, unless the caller has stopped in the meantime. Callee replicas that do not exist are skipped.
    pub(in crate::simulation) fn send_health_check(&mut self, check: HealthCheck, sequence: u32) {
        let HealthCheck { process, route, callee, start_stop_count: starts } = check;
        let is_same_incarnation = self.processes.replica(process).start_stop_count() == starts;
        let Some(settings) = self.health_check_settings(route).filter(|_| is_same_incarnation)
        else {
            return;
        };
        let route_plan = self.shape.routes[route as usize];
        let target = self.shape.topology.nodes[route_plan.to as usize].first + callee;
        if self.listings.is_unlisted_for(target, Unlisted::Absent)
            || !self.processes.replica(target).is_launched()
        {
            self.policies.health_checks(process, route).reset(callee);
            let next_check = Event::HealthCheck(check, sequence + 1);
            return self.schedule_on_local_clock(process, settings.interval, next_check);
        }
        let stream_key = self.health_check_stream_key(check, sequence);
        let traced = self.is_traced(route_plan.entity, DrawKey::leg(stream_key, 0, 0));
        let context =
            CallContext { is_original: true, ..CallContext::without_request(stream_key, traced) };
        let mut call = Call::new(Caller::HealthCheck(sequence), process, route, callee, context);
        call.start_attempt(callee, Permits::default(), self.now);
        let id = self.calls.insert(call);
        let attempt = call.attempt;
        let link = route_plan.link(self.shape.processes[process as usize].replica, callee);
        let request = Request { call: id, traced, link, attempt, ..Request::synthetic(stream_key) };
        self.send(Packet { kind: MessageKind::Ping, ..request.packet() });
        let timeout = Event::TimedOut { call: id, attempt };
        self.schedule_on_local_clock(process, settings.probe.timeout, timeout);
    }

    /// True for a TCP check, which the host answers even while the process is paused.
    pub(in crate::simulation) fn is_tcp_check(&self, packet: &Packet) -> bool {
        packet.kind == MessageKind::Ping
            && matches!(packet.body, Body::Request { .. })
            && self
                .health_check_settings(self.route_of(packet.link))
                .is_some_and(|check| check.endpoint.is_none())
    }

    /// Handles a health check at a listening process.
    pub(in crate::simulation) fn receive_health_check(&mut self, process: u32, request: Request) {
        let check = self.health_check_settings(self.route_of(request.link));
        match check.and_then(|check| check.endpoint) {
            Some(endpoint) => self.accept_health_check(process, request, endpoint),
            None => self.send(request.response(Outcome::Success, 0)),
        }
    }

    /// Counts the result of a check and schedules the next check.
    pub(super) fn finish_health_check(&mut self, id: CallId, sequence: u32, outcome: Outcome) {
        let Some(call) = self.calls.remove(id) else {
            return;
        };
        let process = call.process;
        let route = call.route;
        let callee = call.callee;
        let Some(settings) = self.health_check_settings(route) else {
            return;
        };
        let node = self.shape.routes[route as usize].to;
        let checked_process = self.shape.topology.nodes[node as usize].first + callee;
        let passed = outcome.is_success();
        let checks = self.policies.health_checks(process, route);
        if checks.report(settings.probe, callee, passed) {
            let change = if passed { HealthChange::MarkedUp } else { HealthChange::MarkedDown };
            self.recorder.observe(
                self.now,
                process,
                Observed::Health { of: checked_process, change },
            );
            if !passed && self.settings.routes[usize::from(route)].shuts_down_sessions {
                for (id, attempt) in self.calls.attempts_to(process, route, callee) {
                    self.finish_attempt(id, attempt, Outcome::Refused, CONNECTION_RESET);
                }
            }
        }
        let check = HealthCheck {
            process,
            route,
            callee,
            start_stop_count: self.processes.replica(process).start_stop_count(),
        };
        let next_check = Event::HealthCheck(check, sequence + 1);
        self.schedule_on_local_clock(process, settings.interval, next_check);
    }
}
