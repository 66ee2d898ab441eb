//! Follows the cause of one request's harm to its root. Each rule sees one cause, its place, and the requests that were there at the time.

use netsplit_base::time::Instant;
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::plan::{Plan, PlannedFault};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Delay, Harm, Mechanism, Place, Witness};

use super::attribution::awaited_calls;
use super::call_tree::{Attempt, Call, CallTree};
use super::change::most_common;
use super::conditions::node_of;
use super::critical_path::TracedRun;

/// The number of times that a cause is followed to another request or attempt.
pub(super) const MAX_DEPTH: u32 = 8;

/// A node is out of CPU if it uses this ratio of its capacity.
const CPU_SATURATION: f64 = 0.9;

impl TracedRun<'_> {
    /// The causes behind one occurrence of a cause, the nearest first; `None` if that needs a trace which is missing.
    pub(super) fn roots_of(&self, cause: Cause, witness: Witness) -> Option<Vec<Cause>> {
        if let (Mechanism::Overwritten | Mechanism::Merged, Place::Process(process)) =
            (cause.mechanism, cause.place)
        {
            let shape = &self.plan.shape;
            let route = shape.peer_routes[usize::from(cause.place.node(shape))];
            let (cut, _) = self.conditions.unreachable_peer_counts(process, None, witness.at);
            let partition = route.map(|route| Mechanism::Spent(Delay::Partition).on(route));
            return Some(Vec::from_iter(partition.filter(|_| cut > 0)));
        }
        Some(self.roots(self.request_trace(witness.request?)?, cause, 0).unwrap_or_default())
    }

    fn roots(&self, journey: &CallTree, cause: Cause, depth: u32) -> Option<Vec<Cause>> {
        let mechanism = (depth < MAX_DEPTH).then_some(cause.mechanism)?;
        let node = cause.place.node(&self.plan.shape);
        match (mechanism, mechanism.delay(), cause.place) {
            (.., Place::Process(process)) if mechanism.is_queueing() => {
                self.thread_holder(journey, process, depth)
            }
            (_, Some(Delay::Work), Place::Process(process)) => self.cpu_shortage(journey, process),
            (_, Some(delay @ (Delay::Network | Delay::Replication)), Place::Call(route)) => {
                Some(vec![self.moved_leader(journey, route, delay)?])
            }
            (Mechanism::Failed(Outcome::NotLeader) | Mechanism::UnreplicatedTail, ..) => {
                Some(vec![self.former_leader(journey, node)?])
            }
            (Mechanism::Failed(Outcome::BreakerOpen), _, Place::Call(route)) => {
                let at = journey.calls.iter().rfind(|call| call.route == route)?.from;
                let failures = self.sent_attempts(route).filter(|(.., attempt)| {
                    attempt.over <= at && attempt.outcome.is_some_and(Outcome::is_failure)
                });
                let (other, call, attempt) = failures.max_by_key(|(.., attempt)| attempt.over)?;
                Some(self.failure_chain(other, call, attempt, depth))
            }
            (
                Mechanism::Failed(Outcome::BulkheadFull | Outcome::NoConnection),
                _,
                Place::Call(route),
            )
            | (_, Some(Delay::Connection), Place::Call(route)) => {
                let at = journey.calls.iter().rfind(|call| call.route == route)?.from;
                self.connection_holder(route, at, depth)
            }
            (Mechanism::Failed(Outcome::TooManyRequests), _, place) => self
                .is_below_rate_limit(place, journey.calls.first()?.from)?
                .then(|| vec![Cause { mechanism: Mechanism::SmallBurst, place }]),
            // Most waiting events have not failed themselves, but queue behind those that have.
            (Mechanism::Spent(Delay::Redelivery), _, Place::Call(route)) => {
                let at = journey.calls.first()?.from;
                let failures = self
                    .sent_attempts(route)
                    .filter(|(.., attempt)| attempt.outcome.is_some_and(Outcome::is_failure));
                let (other, call, attempt) =
                    failures.min_by_key(|(.., attempt)| attempt.sent.0.abs_diff(at.0))?;
                Some(self.failure_chain(other, call, attempt, depth))
            }
            (Mechanism::UncompensatedStep, _, Place::Call(route)) => {
                let cause =
                    self.rollback_cause(journey.request, journey, self.first_caller(route))?;
                Some(self.chain(journey, cause, depth))
            }
            _ if mechanism.follows_failed_attempt() => {
                let routes = &self.plan.shape.routes;
                let mut calls = journey.calls.iter();
                calls.find_map(|call| {
                    let attempt = call.attempts.first().filter(|attempt| {
                        routes[usize::from(call.route)].to == node
                            && attempt.outcome.is_some_and(Outcome::is_failure)
                    })?;
                    Some(self.failure_chain(journey, call, attempt, depth))
                })
            }
            _ => None,
        }
    }

    /// The root of a request's work at a process, if its node is out of CPU then.
    fn cpu_shortage(&self, journey: &CallTree, process: u32) -> Option<Vec<Cause>> {
        let node = self.plan.shape.processes[process as usize].node;
        let tasks = journey.tasks.iter().filter(|task| task.process == process);
        let (at, _) = tasks.flat_map(|task| &task.works).next_back()?;
        let bin = (at.0 / self.recording.bin.0) as usize;
        let usage = self.recording.cpus.get(&node)?.bins.get(bin)?;
        // A replica that is still starting has a CPU, but gets no requests.
        let replicas = node_of(self.plan, process).processes();
        let serving = replicas.filter(|replica| {
            let load = self.recording.processes[*replica as usize].bins.get(bin);
            load.is_some_and(|load| load.slot_area > 0)
        });
        let cpu = settings_at(self.plan, *at).nodes[usize::from(node)].cpu?;
        let capacity = self.recording.bin.scaled(cpu.capacity() * serving.count() as f64);
        (usage.used > capacity.min(usage.available).scaled(CPU_SATURATION))
            .then(|| vec![Mechanism::CpuSaturated.at(process)])
    }

    /// The route on which most of these requests call a node.
    pub(super) fn route_into(&self, node: u16, witnesses: &[Witness]) -> Option<u16> {
        let journeys = witnesses.iter().filter_map(|witness| self.request_trace(witness.request?));
        let routes = journeys.flat_map(|journey| &journey.calls).map(|call| call.route);
        let inbound = routes.filter(|route| self.plan.shape.routes[usize::from(*route)].to == node);
        Some(most_common(inbound)?.0)
    }

    /// The traced attempts that were sent on a route.
    pub(super) fn sent_attempts(
        &self,
        route: u16,
    ) -> impl Iterator<Item = (&CallTree, &Call, &Attempt)> {
        self.request_traces.values().flat_map(move |journey| {
            let calls = journey.calls.iter().filter(move |call| call.route == route);
            calls.flat_map(move |call| {
                let sent = call.attempts.iter().filter(|attempt| attempt.to.is_some());
                sent.map(move |attempt| (journey, call, attempt))
            })
        })
    }

    /// A cause, followed by its roots.
    pub(super) fn chain(&self, journey: &CallTree, cause: Cause, depth: u32) -> Vec<Cause> {
        [vec![cause], self.roots(journey, cause, depth + 1).unwrap_or_default()].concat()
    }

    /// The reasons why an attempt failed, the nearest first.
    fn failure_chain(
        &self,
        journey: &CallTree,
        call: &Call,
        attempt: &Attempt,
        depth: u32,
    ) -> Vec<Cause> {
        let cause = self.attempt_root_cause(journey.request, journey, call, attempt).cause;
        let timeout =
            self.is_timed_out(call, attempt).then(|| Mechanism::CallTimeout.on(call.route));
        timeout.into_iter().chain(self.chain(journey, cause, depth)).collect()
    }

    /// True if an attempt lasted exactly as long as the timeout of its route. A deadline can end it sooner.
    fn is_timed_out(&self, call: &Call, attempt: &Attempt) -> bool {
        let timeout = settings_at(self.plan, attempt.sent).routes[usize::from(call.route)].timeout;
        attempt.outcome == Some(Outcome::Timeout) && timeout == Some(attempt.over - attempt.sent)
    }

    /// The policies that turn one occurrence of a cause into a harm, which shows at `origin`; `None` if its request is not traced.
    pub(super) fn policies_after(
        &self,
        cause: Cause,
        (harm, origin): (Harm, Place),
        witness: Witness,
    ) -> Option<Vec<Cause>> {
        let journey = self.request_trace(witness.request?)?;
        let timed_out = journey.calls.iter().find(|call| {
            call.attempts.iter().any(|attempt| {
                self.is_timed_out(call, attempt)
                    && self.attempt_root_cause(journey.request, journey, call, attempt).cause
                        == cause
            })
        });
        let is_revisited = |call: &&Call| {
            self.plan.shape.routes[usize::from(call.route)].to == cause.place.node(&self.plan.shape)
                && self.revisits_host(call)
        };
        // No retry gets past a lasting outage, and it would add to an overload.
        let is_transient = match cause.mechanism {
            Mechanism::Failed(_) | Mechanism::TimedOut(Delay::Work | Delay::Retransmission) => {
                !cause.mechanism.is_queueing()
            }
            _ => false,
        };
        let denied = journey.calls.iter().find(|call| {
            is_transient && self.denied_retries.contains(&(journey.request, call.route))
        });
        let repeated = self
            .repeated_call(journey, origin)
            .filter(|(_, [first, next])| harm == Harm::Duplicates && first.over <= next.sent);
        let policies = [
            (Mechanism::CallTimeout, timed_out),
            (Mechanism::RevisitedHost, awaited_calls(journey).find(is_revisited)),
            (Mechanism::RetryDenied, denied),
            (Mechanism::RepeatedWrite, repeated.map(|(call, _)| call)),
        ];
        let policies = policies.iter().filter_map(|(policy, call)| Some(policy.on((*call)?.route)));
        let is_cut_off = cause.mechanism.is_stall()
            || matches!(cause.mechanism, Mechanism::Down | Mechanism::Minority);
        let former_leader = self.former_leader(journey, cause.place.node(&self.plan.shape));
        let is_torn = matches!(harm, Harm::UnpublishedRows | Harm::PhantomEvents);
        let dual_write = self.dual_writer(journey, origin).filter(|_| is_torn);
        let policies = former_leader.filter(|_| is_cut_off).into_iter().chain(policies);
        Some(policies.chain(dual_write).collect())
    }

    /// The service of a request that calls both a database and a broker, unless that database has an outbox.
    fn dual_writer(&self, journey: &CallTree, database: Place) -> Option<Cause> {
        let shape = &self.plan.shape;
        let callees = |place: Place| {
            let routes = shape.routes_of[usize::from(place.node(shape))].iter();
            routes.map(|route| shape.routes[usize::from(*route)].to)
        };
        let publishes =
            |place| callees(place).any(|to| shape.topology.nodes[usize::from(to)].kind == "broker");
        let writer =
            journey.tasks.iter().map(|task| Place::Process(task.process)).find(|place| {
                publishes(*place) && callees(*place).any(|to| to == database.node(shape))
            })?;
        (!publishes(database))
            .then_some(Cause { mechanism: Mechanism::SeparateWrites, place: writer })
    }

    /// True if a failed call went back to a replica that was down or paused, and left a running replica untried.
    fn revisits_host(&self, call: &Call) -> bool {
        let shape = &self.plan.shape;
        let route = &shape.routes[usize::from(call.route)];
        let callee = &shape.topology.nodes[usize::from(route.to)];
        let is_up = |process| self.downtime(process, call.from, call.to).0 == 0;
        let mut tried: Vec<_> = call.attempts.iter().filter_map(|attempt| attempt.to).collect();
        tried.dedup();
        let mut replicas = callee.first + route.endpoints.0..callee.first + route.endpoints.1;
        call.has_failed()
            && (1..tried.len())
                .any(|index| tried[..index].contains(&tried[index]) && !is_up(tried[index]))
            && replicas.any(|process| !tried.contains(&process) && is_up(process))
            && !shape.traits[usize::from(route.to)].is_led
            && self.plan.led_stores().all(|(store, _)| store.name != callee.name)
    }
}

/// True if the recording shows a mechanism, but only a trace shows the failure behind it.
pub(super) fn has_traced_root(mechanism: Mechanism) -> bool {
    mechanism.follows_failed_attempt()
        || matches!(mechanism, Mechanism::UncompensatedStep | Mechanism::UnreplicatedTail)
}

/// True for time that every request spends.
pub(super) fn is_ordinary(cause: Cause) -> bool {
    matches!(cause.mechanism, Mechanism::Spent(Delay::Work | Delay::Network))
}

/// The fault that slows down the work or the network of an ordinary cause. It has begun by `at`.
pub(super) fn slowdown(plan: &Plan, cause: Cause, at: Instant) -> Option<&PlannedFault> {
    let shape = &plan.shape;
    plan.faults.iter().filter(|fault| fault.from < fault.to && fault.from <= at).rfind(|fault| {
        match (cause.mechanism.delay(), fault.effect, cause.place) {
            (Some(Delay::Work), Some(Effect::Slow(factor)), place) => {
                let is_here =
                    |process: &u32| shape.processes[*process as usize].node == place.node(shape);
                factor > 1.0 && fault.processes.iter().any(is_here)
            }
            (Some(Delay::Network), Some(Effect::Latency(_)), Place::Call(route)) => {
                let mut links =
                    fault.links.iter().map(|link| &shape.topology.links[*link as usize]);
                links.any(|link| link.route == u32::from(route))
            }
            _ => false,
        }
    })
}
