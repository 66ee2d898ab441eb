//! Tells from a finished run whether a changed policy could act in it. If none could, the changed design has the same run.
//!
//! | policy | cannot act if |
//! |---|---|
//! | a timeout | every attempt ends sooner |
//! | a bulkhead, or the queue limit of a service | it never fills |
//! | retries, outlier detection, a circuit breaker | no attempt fails, or counts as slow |
//! | a deadline | no attempt fails or waits, and every one ends sooner |
//!
//! Two designs have the same run if they are equal without such policies. Any other difference needs a simulation.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, RouteSeries};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::assumptions::custom_document;
use netsplit_scenario::evaluation::{metrics, verdicts};
use netsplit_scenario::scenario::{Call, FaultKind, Kind, Scenario};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// How close some runs of one design have come to its limits. The default knows nothing.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Activity {
    /// By route.
    calls: Vec<CallActivity>,
    /// The longest queue of one process, by node.
    queues: Vec<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct CallActivity {
    longest_attempt_nanos: u64,
    /// The most attempts that one caller had in flight.
    peak_attempts: u32,
    has_failures: bool,
}

impl Activity {
    /// The activity of a run.
    pub fn of(plan: &Plan, recording: &Recording) -> Self {
        // That check reads the record of each breaker, even of one that never opens.
        if recording.truncated.is_some() || plan.wants("breaker-legal") || !has_fixed_timers(plan) {
            return Self::default();
        }
        let queues = plan.shape.topology.nodes.iter().map(|node| {
            let peaks = node.processes().map(|it| recording.processes[it as usize].peak_queue);
            peaks.max().unwrap_or(0)
        });
        Self {
            calls: recording.routes.iter().map(CallActivity::of).collect(),
            queues: queues.collect(),
        }
    }

    /// Adds another run of the same design.
    pub(crate) fn add(&mut self, other: &Self) {
        if (self.calls.len(), self.queues.len()) != (other.calls.len(), other.queues.len()) {
            *self = Self::default();
        }
        for (call, other) in self.calls.iter_mut().zip(&other.calls) {
            call.longest_attempt_nanos =
                call.longest_attempt_nanos.max(other.longest_attempt_nanos);
            call.peak_attempts = call.peak_attempts.max(other.peak_attempts);
            call.has_failures |= other.has_failures;
        }
        for (queue, other) in self.queues.iter_mut().zip(&other.queues) {
            *queue = (*queue).max(*other);
        }
    }

    /// True if these runs of the design of `old` are certain to be the same with the design of `new`.
    pub fn is_unaffected(&self, old: &Plan, new: &Plan) -> bool {
        !self.queues.is_empty() && self.compare([old, new]) == Some(true)
    }

    fn compare(&self, plans: [&Plan; 2]) -> Option<bool> {
        let [old, new] = [custom_document(plans[0])?, custom_document(plans[1])?];
        let (old_nodes, new_nodes) = (&old.value()["nodes"], &new.value()["nodes"]);
        let topology = &plans[0].shape.topology;
        if !are_equal_except([old.value(), new.value()], &["calls", "nodes"])
            || *topology != plans[1].shape.topology
        {
            return Some(false);
        }
        let scenarios = [old.scenario().ok()?, new.scenario().ok()?];
        let kind = |node: usize| &scenarios[0].nodes[&topology.nodes[node].name].kind;
        let mut nodes = topology.nodes.iter().zip(&self.queues).enumerate();
        let has_same_nodes = nodes.all(|(index, (node, peak))| {
            let has_room = |plan: &&Plan| {
                plan.settings[0].nodes[index].pool.queue.is_none_or(|limit| *peak < limit)
            };
            let is_idle = matches!(kind(index), Kind::Service(_)) && plans.iter().all(has_room);
            let values = [&old_nodes[&node.name], &new_nodes[&node.name]];
            are_equal_except(values, if is_idle { &["queue"] } else { &[] })
        });
        let mut routes = topology.routes.iter().zip(&self.calls);
        let mut has_same_calls = || {
            routes.all(|(route, activity)| {
                let [old, new] = scenarios.each_ref().map(|it| it.call(&route.name));
                // The driver of any other caller may read the policies of its calls.
                let is_plain_caller = matches!(
                    kind(route.from as usize),
                    Kind::Client(_) | Kind::Balancer(_) | Kind::Service(_)
                );
                old == new || is_plain_caller && activity.active(old) == activity.active(new)
            })
        };
        Some(has_same_nodes && has_same_calls() && measure_same_slos(plans))
    }
}

impl CallActivity {
    fn of(series: &RouteSeries) -> Self {
        let mut outcomes = Outcome::ALL.iter().zip(series.outcomes);
        Self {
            longest_attempt_nanos: series.longest_attempt.0,
            peak_attempts: series.peak_attempts,
            has_failures: outcomes.any(|(outcome, count)| count > 0 && !outcome.is_settled()),
        }
    }

    /// The call without the policies that cannot act.
    fn active(self, mut call: Call) -> Call {
        if has_indirect_effects(&call) {
            return call;
        }
        let is_ample = |limit: &mut Span| self.longest_attempt_nanos < limit.0;
        call.timeout.take_if(is_ample);
        call.bulkhead.take_if(|bulkhead| {
            self.peak_attempts < bulkhead.permits
                && !bulkhead.is_per_instance()
                && !(self.has_failures && bulkhead.counts_calls())
        });
        if !self.has_failures {
            call.retry = Call::default().retry;
            call.eject = None;
            call.breaker.take_if(|breaker| breaker.slow.as_mut().is_none_or(is_ample));
            if call.bulkhead.is_none() && call.failover_wait.is_none() {
                call.deadline.take_if(is_ample);
            }
        }
        call
    }
}

/// True if a call's time limits also govern its connections or its callee, or if an attempt may wait before it is sent.
fn has_indirect_effects(call: &Call) -> bool {
    call.propagate
        || call.connections.is_some()
        || call.reconnect.is_some()
        || call.dns.is_some()
        || call.discovery.is_some()
        || call.hedge.is_some()
        || call.limit.is_some()
}

/// False if a fault changes a setting, or the speed of a clock.
fn has_fixed_timers(plan: &Plan) -> bool {
    let has_true_clocks = |scenario: &Scenario| {
        scenario.faults.iter().all(|fault| !matches!(fault.kind, FaultKind::Clock(_)))
    };
    let scenario = custom_document(plan).and_then(|document| document.scenario().ok());
    plan.settings.len() == 1 && scenario.is_some_and(|it| has_true_clocks(&it))
}

/// False if an SLO is about a result that only one design has, such as the duplicates of a retry.
fn measure_same_slos([old, new]: [&Plan; 2]) -> bool {
    let results = metrics().map(|it| (it.id, it.applies));
    let results = results.chain(verdicts().map(|it| (it.id, it.applies)));
    let is_wanted = |id: &str| old.goals.iter().any(|(_, it)| split_metric_id(it.id()).0 == id);
    results.filter(|(id, _)| is_wanted(id)).all(|(_, applies)| applies(old) == applies(new))
}

/// True if two objects differ in no other keys than `ignored`.
fn are_equal_except([left, right]: [&Value; 2], ignored: &[&str]) -> bool {
    let is_within = |object: &Map<String, Value>, other: &Value| {
        object.iter().all(|(key, value)| ignored.contains(&key.as_str()) || other[key] == *value)
    };
    left.as_object().is_some_and(|object| is_within(object, right))
        && right.as_object().is_some_and(|object| is_within(object, left))
}
