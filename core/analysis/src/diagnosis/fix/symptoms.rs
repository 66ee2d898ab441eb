//! Extracts symptoms from a run: failed attempts and saturated resources. They only suggest fixes to try, and are never reported.

use netsplit_base::summary::{NodeSummary, Summary};
use netsplit_engine::vocabulary::Outcome;

use crate::guidance::advisor::resources::{Resource, ResourceUsage, resource_usages};
use crate::guidance::advisor::system::{Call, System};
use crate::guidance::simulator::Run;

/// A node counts as saturated at or above this utilisation.
const SATURATION_THRESHOLD: f64 = 0.9;

/// A node also counts as saturated if requests spend at least this fraction of their time there in its queue.
const QUEUE_TIME_THRESHOLD: f64 = 0.3;

/// The attempts of one call that failed with the same outcome.
pub(crate) struct FailedAttempts {
    pub(crate) route: u16,
    /// `None` for attempts that were never answered.
    pub(crate) outcome: Option<Outcome>,
    count: u64,
    /// True if the callee only propagates the failures of its own downstream calls.
    is_propagated: bool,
}

/// The symptoms of one run.
pub(crate) struct Symptoms {
    /// Failed attempts, with root causes before propagated failures, then by descending count.
    pub(crate) failed_attempts: Vec<FailedAttempts>,
    /// Saturated connection pools whose callee is not saturated.
    pub(crate) saturated_pools: Vec<ResourceUsage>,
    /// Saturated nodes, the busiest first, but callees before the callers that wait for them.
    pub(crate) saturated_nodes: Vec<u16>,
}

impl Symptoms {
    pub(crate) fn of(system: &System<'_>, run: &Run) -> Self {
        let failed = failed_attempts(system, run);
        let rejects_requests = |node: u16| {
            let mut rejections =
                failed.iter().filter(|attempts| attempts.outcome == Some(Outcome::Rejected));
            rejections.any(|attempts| system.call(attempts.route).to == node)
        };
        let nodes = || (0u16..).zip(&run.nodes);
        let saturated = nodes().filter(|(node, load)| {
            let has_long_queue = load.time_in_node.is_some_and(|time| {
                time > 0.0 && queueing_time(load) >= QUEUE_TIME_THRESHOLD * time
            });
            load.utilisation.is_some_and(|ratio| {
                ratio >= SATURATION_THRESHOLD || has_long_queue || rejects_requests(*node)
            })
        });
        let mut saturated_nodes: Vec<_> = saturated.map(|(node, _)| node).collect();
        let utilisation = |node: &u16| run.nodes[*node as usize].utilisation.unwrap_or(0.0);
        let has_busy_callee = |node: &u16| {
            let mut calls = system.calls().filter(|call| call.from == *node);
            calls.any(|call| {
                system
                    .call_tree(&call)
                    .any(|downstream| utilisation(&downstream.to) >= SATURATION_THRESHOLD)
            })
        };
        saturated_nodes.sort_by(|left, right| {
            has_busy_callee(left)
                .cmp(&has_busy_callee(right))
                .then(utilisation(right).total_cmp(&utilisation(left)))
        });
        let mut pools = resource_usages(system, run);
        pools.retain(|usage| match usage.resource {
            Resource::Connections(route) => {
                usage.mean >= SATURATION_THRESHOLD
                    && !saturated_nodes.contains(&system.call(route).to)
            }
            _ => false,
        });
        Self { failed_attempts: failed, saturated_pools: pools, saturated_nodes }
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
    // A few attempts are in flight at the end of any run, so a call counts as stuck only if over 1 % got no response.
    let is_stuck = |call: &Call<'_>| {
        100 * unanswered_count(run, call) > run.routes[call.route as usize].attempts
            && !system.has_time_limit(call)
    };
    let mut failed = Vec::new();
    for call in system.calls() {
        let downstream_failures =
            system.nested_calls(&call).flat_map(|below| failures(below.route));
        let downstream_count: u64 = downstream_failures.map(|(_, count)| count).sum();
        failed.extend(failures(call.route).map(|(outcome, count)| FailedAttempts {
            route: call.route,
            outcome: Some(outcome),
            count,
            is_propagated: (outcome == Outcome::Error || outcome.is_of_asker())
                && 2 * downstream_count >= count,
        }));
        let count = unanswered_count(run, &call);
        if is_stuck(&call) && availability.is_some_and(|value| value < 1.0) {
            failed.push(FailedAttempts {
                route: call.route,
                outcome: None,
                count,
                is_propagated: system.nested_calls(&call).any(|below| is_stuck(&below)),
            });
        }
    }
    let max_count = failed.iter().map(|attempts| attempts.count).max().unwrap_or(0);
    failed.retain(|attempts| 50 * attempts.count >= max_count);
    failed.sort_by_key(|attempts| (attempts.is_propagated, std::cmp::Reverse(attempts.count)));
    failed
}

fn unanswered_count(run: &Summary, call: &Call<'_>) -> u64 {
    let route = &run.routes[call.route as usize];
    route.attempts.saturating_sub(route.outcomes.iter().sum())
}

/// Mean time in the queue, by Little's law.
fn queueing_time(load: &NodeSummary) -> f64 {
    if load.throughput > 0.0 { load.queue_mean / load.throughput } else { 0.0 }
}
