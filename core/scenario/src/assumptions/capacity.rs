//! Finds nodes whose capacity is assumed and whose planned load exceeds their recorded load.
//!
//! The load comes from the plan, not from a run, so the answer is the same on every seed.

use netsplit_base::params::Field;
use netsplit_base::time::Instant;
use netsplit_engine::plan::{Load, Plan};

use crate::node_kinds;
use crate::scenario::recorded::Recorded;
use crate::scenario::{Document, Scenario};

/// The multiple of the recorded load up to which the recording is trusted. The extra 0.01 allows for rounding in imported rates.
const MAX_LOAD_FACTOR: f64 = 1.51;

/// The number of equal time slices into which a run is divided to find its peak rate.
const TIME_SLICES: u64 = 100;

/// The maximum number of assumed values that a caveat lists.
const MAX_LISTED: usize = 8;

/// Returns a caveat that lists the assumed capacities on which the planned load depends, or `None` if there are none.
pub(super) fn caveat(
    document: &Document,
    scenario: &Scenario,
    recorded: &Recorded,
    plan: &Plan,
) -> Option<String> {
    let load_factor = recorded.rate.map_or(scenario.global.load, |rate| peak_rate(plan) / rate.0);
    let mut paths = Vec::new();
    let mut max_factor = 0.0_f64;
    for (name, node) in &scenario.nodes {
        let replicas = f64::from(node_kinds::of(node).hosting().processes().max(1));
        let recorded_replicas = recorded.replicas.get(name);
        let load_per_replica = recorded_replicas
            .map_or(load_factor, |count| load_factor * f64::from(*count) / replicas);
        if load_per_replica > MAX_LOAD_FACTOR
            && let Some(path) = assumed_capacity_path(document, scenario, name)
        {
            max_factor = max_factor.max(load_per_replica);
            paths.push(path);
        }
    }
    let omitted_count = paths.len().saturating_sub(MAX_LISTED);
    paths.truncate(MAX_LISTED);
    paths.extend((omitted_count > 0).then(|| format!("and {omitted_count} more")));
    let first_path = paths.first()?;
    Some(format!(
        "A pass is inconclusive, because the load per replica is up to {max_factor:.1} times the imported load and capacity is assumed: {}. \
         Set the real values, as in `--set {first_path}=VALUE`, or mark them `declared` in `provenance` if they are right. \
         Or import the traces with manifests and `kubectl top pods` output, or with a recording at a higher load.",
        paths.join(", ")
    ))
}

/// The highest request rate of all clients together, per second. For a closed loop it is an upper bound.
fn peak_rate(plan: &Plan) -> f64 {
    let slice_nanos = plan.duration.0 / TIME_SLICES;
    let mut peak = 0.0_f64;
    for settings in &plan.settings {
        for slice in 0..TIME_SLICES {
            let [from, to] = [slice, slice + 1].map(|slice| Instant(slice * slice_nanos));
            let workloads = settings.nodes.iter().filter_map(|node| node.workload.as_ref());
            let rates = workloads.map(|workload| match &workload.load {
                Load::Open { curve, .. } => {
                    (curve.expected(to) - curve.expected(from)) / Instant(slice_nanos).as_secs()
                }
                Load::Closed { users, think_mean, .. } => f64::from(*users) / think_mean.max(0.001),
            });
            peak = peak.max(rates.sum());
        }
    }
    peak
}

/// Returns the path of an assumed value that determines the node's capacity. The capacity counts as known if the work time and either the thread count
/// or the core count are known.
fn assumed_capacity_path(document: &Document, scenario: &Scenario, name: &str) -> Option<String> {
    scenario.find(&["nodes", name, "concurrency"])?;
    let path = |key: &str| format!("nodes.{name}.{key}");
    let mut assumed_work = document.assumed_values(&path("handlers"));
    assumed_work.retain(|(path, _)| path.rsplit('.').next() == Some("work"));
    let has_cpu = document.get(&path("cpu")).is_some();
    if let Some((path, _)) = assumed_work.iter().find(|(_, time)| has_cpu || *time != "0s") {
        return Some(path.clone());
    }
    // A node whose assumed work is all zero is a placeholder for untraced consumers.
    let is_placeholder = !assumed_work.is_empty();
    let is_known = |key: &&str| !document.is_assumed(&path(key));
    if is_placeholder || ["concurrency", "cpu.limit", "cpu.cores"].iter().any(is_known) {
        return None;
    }
    Some(path(if has_cpu { "cpu.cores" } else { "concurrency" }))
}
