//! Failed requests by root cause.
//!
//! A handler that fails because of a call reports a plain error, so the client's outcome says little. Each failure is followed down
//! the calls to the place where it began. A timeout is attributed to the largest part of the attempt's critical path.

use std::ops::Range;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Shape;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{Observed, Outcome, SagaChange};
use netsplit_machines::transactions::saga::Phase;
use netsplit_replay::figures::causes::was_killed;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place, words};
use serde::{Deserialize, Serialize};

use super::breakdown;
use super::call_tree::{Attempt, Call, CallTree};
use super::critical_path::TracedRun;
use super::groups::stratified_sample;

/// The maximum number of failed requests to trace.
const MAX_TRACED: usize = 1000;

/// A root-cause breakdown of the requests that failed or never completed in the measurement window.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Failures {
    /// Total number of requests in the measurement window.
    pub requests: u32,
    /// The number of failed requests.
    pub failed: u32,
    /// The number of failed requests that were traced to a cause. If it is below `failed`, each cause's `share` is an estimate.
    pub followed: u32,
    /// The causes, the most frequent first.
    pub causes: Vec<FailureCause>,
    /// The number of failures and the main cause, in words.
    pub says: String,
}

/// One root cause of failed requests.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FailureCause {
    /// Name of the node where the failure began, or of the call (`app->db`) that timed out or was stopped by a policy.
    pub at: String,
    /// The outcome at the failing node or call, such as `timeout` or `rejected`; `unfinished` if the run ended first.
    pub outcome: String,
    /// The fraction of failed requests that have this cause, from 0 to 1.
    pub share: f64,
    /// Description in a few words: `rejected at db`.
    pub says: String,
    /// The id of one request that failed with this cause.
    pub example: u32,
}

/// The failed requests that are traced.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct FailureSample {
    request_count: u32,
    failure_count: u32,
    traced_requests: Vec<u32>,
}

/// Where and how a failure began.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct RootCause {
    pub(super) place: Place,
    /// `None` if the run ended first.
    pub(super) outcome: Option<Outcome>,
    pub(super) cause: Cause,
}

impl FailureSample {
    /// A sample of the failures among these requests.
    pub(super) fn of(recording: &Recording, measured: Range<u32>) -> Self {
        let request_count = measured.len() as u32;
        let failed = measured.filter(|number| !recording.operations[*number as usize].is_success());
        let failed: Vec<_> = failed.collect();
        Self {
            request_count,
            failure_count: failed.len() as u32,
            traced_requests: stratified_sample(&failed, MAX_TRACED),
        }
    }

    pub(super) fn traced_requests(&self) -> &[u32] {
        &self.traced_requests
    }

    /// Groups the failures by root cause.
    pub(super) fn explain(&self, traced_run: &TracedRun<'_>) -> Failures {
        let shape = &traced_run.plan.shape;
        let mut by_cause: SortedMap<RootCause, Vec<(u32, Place)>> = SortedMap::new();
        for request in &self.traced_requests {
            let root = traced_run.root_cause(*request);
            let place = root.place.of_node(shape);
            let cause = Cause {
                place: root.cause.place.of_node(shape),
                // Requests that a crash aborts share a row with those refused during the outage.
                mechanism: match root.cause.mechanism {
                    Mechanism::Down | Mechanism::Crashed if root.cause.place == root.place => {
                        Mechanism::Failed(Outcome::Refused)
                    }
                    mechanism => mechanism,
                },
            };
            by_cause
                .entry(RootCause { place, cause, ..root })
                .or_default()
                .push((*request, root.place));
        }
        let cause = |(root, requests): (RootCause, Vec<(u32, Place)>)| FailureCause {
            at: match root.place {
                Place::Process(process) => {
                    let node = shape.processes[process as usize].node;
                    shape.topology.nodes[node as usize].name.clone()
                }
                Place::Call(route) => shape.topology.routes[route as usize].name.clone(),
            },
            outcome: root.outcome_word().to_owned(),
            share: requests.len() as f64 / self.traced_requests.len() as f64,
            says: root.describe(&requests.iter().map(|(_, place)| *place).collect(), shape),
            example: requests[0].0,
        };
        let mut causes: Vec<_> = by_cause.into_iter().map(cause).collect();
        sort::by(&mut causes, |left, right| right.share.total_cmp(&left.share));
        Failures {
            requests: self.request_count,
            failed: self.failure_count,
            followed: self.traced_requests.len() as u32,
            says: self.describe(causes.first()),
            causes,
        }
    }

    fn describe(&self, main: Option<&FailureCause>) -> String {
        let format_count = |number: usize| Unit::Count.print(number as f64);
        let total = format_count(self.request_count as usize);
        let failed = format_count(self.failure_count as usize);
        let Some(main) = main else {
            return format!("No request failed ({total} in total).");
        };
        let ratio =
            Unit::Share.print(f64::from(self.failure_count) / f64::from(self.request_count));
        let mut says = vec![format!(
            "{failed} of {total} requests failed ({ratio}). Main cause: {}.",
            main.says
        )];
        if self.traced_requests.len() < self.failure_count as usize {
            says.push(format!(
                "The percentage for each cause is estimated from a sample of {} failed requests.",
                format_count(self.traced_requests.len())
            ));
        }
        says.join(" ")
    }
}

impl RootCause {
    /// A call that timed out or never ended, mostly during one activity.
    fn from_wait(call: &Call, outcome: Option<Outcome>, (delay, place): (Delay, Place)) -> Self {
        let mechanism =
            outcome.map_or(Mechanism::Unfinished(delay), |_| Mechanism::TimedOut(delay));
        Self { place: Place::Call(call.route), outcome, cause: Cause { mechanism, place } }
    }

    fn outcome_word(self) -> &'static str {
        self.outcome.map_or("unfinished", Outcome::word)
    }

    /// The cause in words. A process is named if it is the only one of `places`.
    fn describe(self, places: &SortedSet<Place>, shape: &Shape) -> String {
        let outcome = self.outcome_word();
        let name = self.place.name(shape);
        let description = match places.first() {
            Some(Place::Process(process)) if places.len() == 1 => {
                format!("{outcome} at {}", shape.topology.processes[*process as usize].label)
            }
            Some(Place::Process(_)) | None => format!("{outcome} at {name}"),
            Some(Place::Call(_)) => format!("{outcome} on the call from {name}"),
        };
        let Cause { mechanism, place } = self.cause;
        match (mechanism, words::state(mechanism, words::Site::new(shape, place, false))) {
            (
                Mechanism::TimedOut(Delay::FailedAttempt)
                | Mechanism::Unfinished(Delay::FailedAttempt),
                _,
            ) => format!("{description}, with no usable response from {}", place.name(shape)),
            (Mechanism::TimedOut(delay) | Mechanism::Unfinished(delay), _)
                if matches!(self.place, Place::Call(_)) =>
            {
                format!("{description}, mostly {}", breakdown::label(delay, place, shape))
            }
            (Mechanism::Failed(_), _) if place == self.place => description,
            (_, None) => description,
            (_, Some(state)) => {
                format!("{description}, because {}", state.clause())
            }
        }
    }
}

impl TracedRun<'_> {
    /// The root cause of a failed request.
    pub(super) fn root_cause(&self, request: u32) -> RootCause {
        if let Some(journey) = self.request_trace(request)
            && let Some(call) = journey.calls.first()
        {
            let mut root = self.call_root_cause(request, journey, call);
            if let Some(delay) = root.cause.mechanism.delay()
                && (root.outcome.is_none()
                    || root.outcome == Some(Outcome::Timeout) && root.cause.mechanism.is_stall())
                && self.is_compensating(request)
            {
                root.cause.mechanism = Mechanism::Compensating(delay);
            }
            return root;
        }
        let operation = &self.recording.operations[request as usize];
        let cause = Mechanism::Unknown
            .at(self.plan.shape.topology.nodes[usize::from(operation.client)].first);
        RootCause { place: cause.place, outcome: operation.outcome, cause }
    }

    /// True if a request's saga compensates throughout the second half of the request.
    fn is_compensating(&self, request: u32) -> bool {
        let (from, to) = self.request_time_range(request);
        self.is_compensating_at(request, from + (to - from).scaled(0.5))
            && self.is_compensating_at(request, to)
    }

    pub(super) fn is_compensating_at(&self, request: u32, at: Instant) -> bool {
        let progress = self.observation_index.progress.get(&request);
        let latest = progress.into_iter().flatten().rev().find_map(|seen| match seen.what {
            Observed::Saga { change: SagaChange::Phase(phase), .. } if seen.at <= at => Some(phase),
            _ => None,
        });
        matches!(latest, Some(Phase::Compensating { .. }))
    }

    /// True if a coordinator rolled an attempt back. A saga that is abandoned during its rollback responds with an error.
    fn is_rollback(&self, request: u32, attempt: &Attempt) -> bool {
        match (attempt.outcome, attempt.to) {
            (Some(Outcome::Error), Some(process)) => {
                self.plan.orchestrator(process).is_some()
                    && self.is_compensating_at(request, attempt.over)
            }
            (outcome, _) => matches!(outcome, Some(Outcome::Compensated | Outcome::Aborted)),
        }
    }

    pub(super) fn call_root_cause(
        &self,
        request: u32,
        journey: &CallTree,
        call: &Call,
    ) -> RootCause {
        if let Some(attempt) = call.decisive() {
            let root = self.attempt_root_cause(request, journey, call, attempt);
            // A refusal by one replica costs nothing if its live peers fail anyway.
            return (root.cause.mechanism == Mechanism::Down && attempt.task.is_none())
                .then(|| self.shared_outage(request, journey, call, attempt.sent))
                .flatten()
                .unwrap_or(root);
        }
        // The call timed out while waiting for a permit, or never ended.
        let outcome = (call.to != Instant::NEVER).then_some(Outcome::Timeout);
        let delay = Delay::before_attempt(self.plan, call.route, call.from);
        RootCause::from_wait(call, outcome, (delay, Place::Call(call.route)))
    }

    /// The cause of the last attempt at a live replica, if any replica would share it: a lost quorum, or a node that is still wholly down at `at`.
    fn shared_outage(
        &self,
        request: u32,
        journey: &CallTree,
        call: &Call,
        at: Instant,
    ) -> Option<RootCause> {
        let shape = &self.plan.shape;
        let served = call.attempts.iter().rfind(|attempt| attempt.task.is_some())?;
        let root = self.attempt_root_cause(request, journey, call, served);
        let Cause { mechanism, place } = root.cause;
        let lacks_quorum =
            mechanism == Mechanism::ReplicaDown || mechanism.delay() == Some(Delay::NoQuorum);
        let node = place.node(shape);
        let is_downstream_outage = node != shape.routes[usize::from(call.route)].to
            && shape.topology.nodes[usize::from(node)]
                .processes()
                .all(|process| self.conditions.outage_at(process, at).is_some());
        (lacks_quorum || is_downstream_outage).then_some(root)
    }

    /// The state of a callee that explains its response to an attempt.
    fn callee_state(&self, request: u32, journey: &CallTree, attempt: &Attempt) -> Option<Cause> {
        let process = attempt.to?;
        let circumstances = &self.conditions;
        let is_down = [attempt.sent, attempt.over]
            .iter()
            .any(|at| circumstances.outage_at(process, *at) == Some(Delay::Downtime));
        let key = circumstances.ring_key(journey, process, attempt.sent);
        let outages = &circumstances.outages[process as usize];
        let mechanism = match attempt.outcome? {
            Outcome::Refused
                if is_down && was_killed(self.recording, outages, process, attempt.over) =>
            {
                Mechanism::Killed
            }
            Outcome::Refused if is_down && attempt.task.is_some() => Mechanism::Crashed,
            Outcome::Refused if is_down => Mechanism::Down,
            Outcome::Unavailable
                if circumstances.unreachable_peer_counts(process, key, attempt.sent).1 > 0
                    && !circumstances.has_spare_replicas(process, key, attempt.sent) =>
            {
                Mechanism::ReplicaDown
            }
            Outcome::Conflict if self.observation_index.fenced_requests.contains(&request) => {
                Mechanism::Fenced
            }
            Outcome::Conflict if self.meets_own_attempt(journey, attempt) => {
                Mechanism::StepInProgress
            }
            Outcome::ServiceUnavailable
                if self.observation_index.is_replaying(process, attempt.sent, attempt.over) =>
            {
                Mechanism::Replaying
            }
            _ => return None,
        };
        Some(mechanism.at(process))
    }

    /// True if an orchestrator's attempt finds an earlier attempt of the same step still running.
    fn meets_own_attempt(&self, journey: &CallTree, attempt: &Attempt) -> bool {
        let shape = &self.plan.shape;
        let node = attempt.to.map(|process| shape.processes[process as usize].node);
        let steps = journey.calls.iter().filter(|call| {
            Some(shape.routes[usize::from(call.route)].to) == node
                && self.plan.orchestrator(self.first_caller(call.route)).is_some()
        });
        let mut tasks = steps.flat_map(|call| &call.attempts).filter_map(|other| other.task);
        tasks.any(|task| {
            journey.tasks[task].entered < attempt.sent && attempt.sent < journey.tasks[task].left
        })
    }

    pub(super) fn attempt_root_cause(
        &self,
        request: u32,
        journey: &CallTree,
        call: &Call,
        attempt: &Attempt,
    ) -> RootCause {
        let place = attempt.to.map_or(Place::Call(call.route), Place::Process);
        let Some(outcome) =
            attempt.outcome.filter(|outcome| *outcome != Outcome::Timeout || attempt.to.is_none())
        else {
            let segments =
                self.attempt_segments(journey, call, attempt, attempt.over.min(self.recording.end));
            return RootCause::from_wait(
                call,
                attempt.outcome,
                self.dominant_delay(&segments).unwrap_or((Delay::Unknown, place)),
            );
        };
        if let Some(inner) = attempt.task.and_then(|task| journey.tasks[task].failed_call(journey))
        {
            return self.call_root_cause(request, journey, inner);
        }
        let key = |process| self.conditions.ring_key(journey, process, attempt.sent);
        let underlying_cause = attempt.to.and_then(|process| match outcome {
            _ if self.is_rollback(request, attempt) => {
                self.rollback_cause(request, journey, process)
            }
            Outcome::NotLeader | Outcome::Deposed | Outcome::Unavailable
                if self.conditions.is_isolated(process, key(process), attempt.sent) =>
            {
                Some(Mechanism::Minority.at(process))
            }
            Outcome::NotLeader | Outcome::Deposed | Outcome::Unavailable | Outcome::Refused => {
                let stalls = self.conditions.stalls_between(process, attempt.sent, attempt.over);
                match stalls.max_by_key(|(from, to, _)| *to - *from)? {
                    (.., Delay::Leaderless(reason)) => {
                        Some(Mechanism::NoLeader(reason).at(process))
                    }
                    (.., delay) => (outcome == Outcome::Unavailable)
                        .then(|| Mechanism::TimedOut(delay).at(process)),
                }
            }
            _ => None,
        });
        let underlying_cause =
            underlying_cause.or_else(|| self.callee_state(request, journey, attempt));
        RootCause {
            place,
            outcome: Some(outcome),
            cause: underlying_cause.unwrap_or(Cause {
                mechanism: match (outcome, attempt.to) {
                    (Outcome::ServiceUnavailable, None) => Mechanism::NoInstance,
                    _ => Mechanism::Failed(outcome),
                },
                place,
            }),
        }
    }
}
