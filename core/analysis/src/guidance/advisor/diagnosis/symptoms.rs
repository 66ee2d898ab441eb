//! What a run shows about its calls and nodes: failed attempts, saturation, and where the time goes.

use netsplit_base::summary::{NodeSummary, Summary};
use netsplit_engine::vocabulary::Outcome;

use crate::guidance::advisor::resources::{Resource, Usage, usages};
use crate::guidance::advisor::system::{Call, System};
use crate::guidance::simulator::Run;

/// Utilisation from which a node counts as saturated.
const SATURATED: f64 = 0.9;

/// Part of its time in a node that a request must spend in the queue for the node to count as saturated.
const QUEUEING: f64 = 0.3;

/// Attempts on one call that failed in one way.
pub(super) struct FailedAttempts {
    pub(super) route: u16,
    /// `None` for attempts that were never answered.
    pub(super) outcome: Option<Outcome>,
    pub(super) count: u64,
    /// True if the callee only passes on failures of its own calls.
    pub(super) is_propagated: bool,
}

/// The symptoms of one run.
pub(super) struct Symptoms {
    /// Root failures first, then by descending count.
    pub(super) failed: Vec<FailedAttempts>,
    /// Saturated connection pools whose callee is not saturated.
    pub(super) pools: Vec<Usage>,
    /// Saturated nodes, the busiest first, but callees before the callers that wait for them.
    pub(super) saturated: Vec<u16>,
    /// The node in which a request spends the most time outside queues and callees, with that time in seconds. For a client it is the time
    /// on the network and between attempts.
    pub(super) slowest: Option<(u16, f64)>,
}

impl Symptoms {
    pub(super) fn of(system: &System<'_>, run: &Run) -> Self {
        let failed = failed_attempts(system, run);
        let rejects = |node: u16| {
            let mut rejected = failed
                .iter()
                .filter(|attempts| attempts.outcome == Some(Outcome::Rejected));
            rejected.any(|attempts| system.call(attempts.route).to == node)
        };
        let nodes = || (0u16..).zip(&run.nodes);
        let saturated = nodes().filter(|(node, load)| {
            let queues = load
                .time_in_node
                .is_some_and(|time| time > 0.0 && queueing_time(load) >= QUEUEING * time);
            load.utilisation
                .is_some_and(|busy| busy >= SATURATED || queues || rejects(*node))
        });
        let mut saturated: Vec<_> = saturated.map(|(node, _)| node).collect();
        let busy = |node: &u16| run.nodes[*node as usize].utilisation.unwrap_or(0.0);
        let waits = |node: &u16| {
            let mut calls = system.calls().filter(|call| call.from == *node);
            calls.any(|call| {
                system
                    .downstream(&call)
                    .any(|downstream| busy(&downstream.to) >= SATURATED)
            })
        };
        saturated.sort_by(|left, right| {
            waits(left)
                .cmp(&waits(right))
                .then(busy(right).total_cmp(&busy(left)))
        });
        let mut pools = usages(system, run);
        pools.retain(|usage| match usage.resource {
            Resource::Connections(route) => {
                usage.mean >= SATURATED && !saturated.contains(&system.call(route).to)
            }
            _ => false,
        });
        let times = nodes().filter_map(|(node, _)| Some((node, self_time(system, run, node)?)));
        Self {
            slowest: times.max_by(|(_, left), (_, right)| left.total_cmp(right)),
            failed,
            pools,
            saturated,
        }
    }
}

fn failed_attempts(system: &System<'_>, run: &Summary) -> Vec<FailedAttempts> {
    let is_failure = |outcome: Outcome| outcome.is_failure() || outcome == Outcome::Declined;
    let failures = |route: u16| {
        let counts = run.routes[route as usize].outcomes.iter().copied();
        let by_outcome = Outcome::ALL.into_iter().zip(counts);
        by_outcome.filter(move |(outcome, count)| is_failure(*outcome) && *count > 0)
    };
    let availability = run.metric("availability").and_then(|metric| metric.value);
    // Some attempts are in flight at the end of any run.
    let is_stuck = |call: &Call<'_>| {
        100 * unanswered(run, call) > run.routes[call.route as usize].attempts
            && !system.has_time_limit(call)
    };
    let mut failed = Vec::new();
    for call in system.calls() {
        let below = system.below(&call).flat_map(|below| failures(below.route));
        let below: u64 = below.map(|(_, count)| count).sum();
        failed.extend(failures(call.route).map(|(outcome, count)| FailedAttempts {
            route: call.route,
            outcome: Some(outcome),
            count,
            is_propagated: (outcome == Outcome::Error || outcome.is_of_asker())
                && 2 * below >= count,
        }));
        let count = unanswered(run, &call);
        if is_stuck(&call) && availability.is_some_and(|value| value < 1.0) {
            failed.push(FailedAttempts {
                route: call.route,
                outcome: None,
                count,
                is_propagated: system.below(&call).any(|below| is_stuck(&below)),
            });
        }
    }
    let max = failed
        .iter()
        .map(|attempts| attempts.count)
        .max()
        .unwrap_or(0);
    failed.retain(|attempts| 50 * attempts.count >= max);
    failed.sort_by_key(|attempts| (attempts.is_propagated, std::cmp::Reverse(attempts.count)));
    failed
}

fn unanswered(run: &Summary, call: &Call<'_>) -> u64 {
    let route = &run.routes[call.route as usize];
    route.attempts.saturating_sub(route.outcomes.iter().sum())
}

/// Mean time in the queue, by Little's law.
pub(super) fn queueing_time(load: &NodeSummary) -> f64 {
    if load.throughput > 0.0 {
        load.queue_mean / load.throughput
    } else {
        0.0
    }
}

/// An estimate from means: parallel calls count as if they were made in sequence.
fn self_time(system: &System<'_>, run: &Summary, node: u16) -> Option<f64> {
    let load = &run.nodes[node as usize];
    // The time in a broker includes its deliveries, which no request waits for.
    if system.traits(node).calls_later {
        return None;
    }
    let is_client = system.traits(node).sends;
    let total = if is_client {
        run.metric("mean")?.value?
    } else {
        load.time_in_node? - queueing_time(load)
    };
    let attempts = |call: &Call<'_>| run.routes[call.route as usize].attempts as f64;
    let received = system.calls().filter(|call| call.to == node);
    let received: f64 = received.map(|call| attempts(&call)).sum();
    let calls = system
        .calls()
        .filter(|call| call.from == node && system.is_waited_for(call.route));
    let in_callees = calls.map(|call| {
        let per_request = if is_client {
            1.0
        } else {
            attempts(&call) / received.max(1.0)
        };
        per_request * run.nodes[call.to as usize].time_in_node.unwrap_or(0.0)
    });
    let min = if is_client { total / 2.0 } else { 0.0 };
    Some(total - in_callees.sum::<f64>()).filter(|time| *time > min)
}
