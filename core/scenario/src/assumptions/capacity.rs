//! Finds the nodes that get more than their recorded load although their capacity is only assumed.
//!
//! The load comes from the plan, not from a run, so the answer is the same on every seed.

use netsplit_base::params::Field;
use netsplit_base::time::Instant;
use netsplit_engine::plan::{Load, Plan};

use crate::node_kinds;
use crate::scenario::recorded::Recorded;
use crate::scenario::{Document, Scenario};

/// A recording is evidence for up to this multiple of its load. The fraction absorbs the rounding of imported rates.
const MAX_LOAD_FACTOR: f64 = 1.51;

/// The peak rate is the highest mean rate among this many equal parts of a run.
const SLICES: u64 = 100;

/// The maximum number of assumed values that a caveat lists.
const MAX_LISTED: usize = 8;

/// Names the assumed values that the plan's load depends on; `None` if there are none.
pub(super) fn caveat(
    document: &Document,
    scenario: &Scenario,
    recorded: &Recorded,
    plan: &Plan,
) -> Option<String> {
    let load = recorded
        .rate
        .map_or(scenario.global.load, |rate| peak_rate(plan) / rate.0);
    let (mut paths, mut highest) = (Vec::new(), 0.0_f64);
    for (name, node) in &scenario.nodes {
        let replicas = f64::from(
            node_kinds::initial_hosting(scenario, name, node)
                .processes()
                .max(1),
        );
        let then = recorded.replicas.get(name);
        let factor = then.map_or(load, |then| load * f64::from(*then) / replicas);
        if factor > MAX_LOAD_FACTOR
            && let Some(path) = assumed_limit(document, scenario, name)
        {
            highest = highest.max(factor);
            paths.push(path);
        }
    }
    let more = paths.len().saturating_sub(MAX_LISTED);
    paths.truncate(MAX_LISTED);
    paths.extend((more > 0).then(|| format!("and {more} more")));
    let first = paths.first()?;
    Some(format!(
        "A pass is inconclusive, because the load per replica is up to {highest:.1} times the imported load and capacity is assumed: {}. \
         Set the real values, as in `--set {first}=VALUE`, or mark them `declared` in `provenance` if they are right. \
         Or import the traces with manifests and `kubectl top pods` output, or with a recording at a higher load.",
        paths.join(", ")
    ))
}

/// The highest request rate of all clients together, per second. For a closed loop it is an upper bound.
fn peak_rate(plan: &Plan) -> f64 {
    let width = plan.duration.0 / SLICES;
    let mut peak = 0.0_f64;
    for settings in &plan.settings {
        for slice in 0..SLICES {
            let [from, to] = [slice, slice + 1].map(|slice| Instant(slice * width));
            let workloads = settings
                .nodes
                .iter()
                .filter_map(|node| node.workload.as_ref());
            let rates = workloads.map(|workload| match &workload.load {
                Load::Open { curve, .. } => {
                    (curve.expected(to) - curve.expected(from)) / Instant(width).as_secs()
                }
                Load::Closed {
                    users, think_mean, ..
                } => f64::from(*users) / think_mean.max(0.001),
            });
            peak = peak.max(rates.sum());
        }
    }
    peak
}

/// The path of an assumed value that decides a node's capacity. A known number of threads or cores is a capacity, if the work is known too.
fn assumed_limit(document: &Document, scenario: &Scenario, name: &str) -> Option<String> {
    scenario.find(&["nodes", name, "concurrency"])?;
    let path = |key: &str| format!("nodes.{name}.{key}");
    let mut work = document.assumed_values(&path("handlers"));
    work.retain(|(path, _)| path.rsplit('.').next() == Some("work"));
    let has_cpu = document.get(&path("cpu")).is_some();
    if let Some((path, _)) = work.iter().find(|(_, time)| has_cpu || *time != "0s") {
        return Some(path.clone());
    }
    // The stand-in for untraced consumers does no work.
    let is_placeholder = !work.is_empty();
    let is_known = |key: &&str| !document.is_assumed(&path(key));
    if is_placeholder
        || ["concurrency", "cpu.limit", "cpu.cores"]
            .iter()
            .any(is_known)
    {
        return None;
    }
    Some(path(if has_cpu { "cpu.cores" } else { "concurrency" }))
}
