//! Splits traced self time into CPU work and waiting, for a service whose CPU is declared.
//!
//! Self time includes the queueing and throttling that occurred. As `work` on a limited CPU, it would be delayed a second time. So each step
//! keeps a constant amount of work that the CPU serves without delay at the recorded load, and waits for the rest.

use netsplit_base::params::Ratio;
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_scenario::scenario::Provenance;
use serde_json::{Value, json};

use crate::system_import::draft::ScenarioDraft;
use crate::system_import::fit::graph::NodeId;
use crate::system_import::fit::scenario::TraceFit;

pub(super) const ASSUMED_SPLIT_NOTE: &str = "Traces do not show how much of a service's self time is CPU work. Each service's self time is split into CPU time (`work`) and idle time (`wait`), in a ratio chosen to avoid CPU throttling and autoscaling at the recorded load. To measure it, add the output of `kubectl top pods`. Results above the recorded load depend on the assumed CPU usage of these services";

/// The length of a CFS period in seconds.
const CFS_PERIOD: f64 = 0.1;

/// The quantile of self time that serves as an upper bound on CPU work, because the fastest visits waited least.
const FAST_QUANTILE: f64 = 0.1;

/// A service of the scenario that receives a share of the visits of a traced node.
pub(super) struct ServicePool {
    pub(super) name: String,
    pub(super) traced_node: NodeId,
    pub(super) traffic_ratio: f64,
}

impl ServicePool {
    /// The pool's visits per second at the scenario's load.
    pub(super) fn rate(&self, fit: TraceFit<'_>) -> f64 {
        let endpoints =
            fit.graph.endpoints.iter().filter(|endpoint| endpoint.node == self.traced_node);
        let visit_count: usize = endpoints.map(|endpoint| endpoint.visits.len()).sum();
        self.traffic_ratio * fit.load.total_rate() * visit_count as f64
            / fit.visits.roots().count() as f64
    }
}

/// A function that splits a step's duration into CPU work and waiting.
type TimeSplitter<'a> = &'a dyn Fn(&Distribution) -> Option<(Distribution, Distribution)>;

/// Splits the `work` steps of a service. Returns true if it changed any.
pub(super) fn split_by_assumption(
    draft: &mut ScenarioDraft,
    fit: TraceFit<'_>,
    pool: &ServicePool,
) -> bool {
    let name = &pool.name;
    let id = pool.traced_node;
    let endpoints = fit.graph.endpoints.iter().filter(|endpoint| endpoint.node == id);
    let visits: Vec<_> = endpoints.flat_map(|endpoint| &endpoint.visits).collect();
    let mut roots: Vec<_> = visits.iter().map(|visit| fit.visits[**visit].root).collect();
    roots.sort_unstable();
    let max_visits_per_request = roots.chunk_by(|a, b| a == b).map(<[_]>::len).max().unwrap_or(1);
    let rate = pool.rate(fit) * fit.capacity.peak_load_factor();
    let node = &draft.scenario["nodes"][name];
    let max_work_nanos = (max_work(node, rate, max_visits_per_request as f64) * 1e6) as u64 * 1000;
    split_service_work(draft, name, Provenance::Assumed, &|self_time| {
        let work = self_time.quantile(FAST_QUANTILE).0.min(max_work_nanos) / 1000 * 1000;
        let wait = map_times(self_time, &|time| Span(time.0.saturating_sub(work)))?;
        Some((Distribution::Constant(Span(work)), wait))
    })
}

/// Splits each `work` step of a service with `splitter`, and records the provenance of the new steps. Returns true if any step changed.
pub(super) fn split_service_work(
    draft: &mut ScenarioDraft,
    name: &str,
    provenance: Provenance,
    splitter: TimeSplitter<'_>,
) -> bool {
    let mut changed_paths = Vec::new();
    let handlers = &mut draft.scenario["nodes"][name]["handlers"];
    split_steps(handlers, &format!("nodes.{name}.handlers"), splitter, &mut changed_paths);
    for path in &changed_paths {
        draft.record_provenance(path, provenance);
    }
    !changed_paths.is_empty()
}

/// The maximum CPU seconds per visit that cause no throttling, core sharing or autoscaling. `rate` is visits per second, and `burst` is the highest
/// number of visits that one request makes.
fn max_work(node: &Value, rate: f64, burst: f64) -> f64 {
    let cpu = &node["cpu"];
    let autoscale = &node["autoscale"];
    let replicas = autoscale["min"].as_f64().or(node["replicas"].as_f64()).unwrap_or(1.0);
    let rate = (rate / replicas).max(1e-9);
    let limit = cpu["limit"].as_f64();
    // The CFS quota must cover a busy period: the mean number of visits, plus three standard deviations, plus one more request.
    let mean_visits = rate * CFS_PERIOD;
    let peak_visits = mean_visits + 3.0 * (mean_visits * burst).sqrt() + burst + 1.0;
    let throttling_bound = limit.unwrap_or(4.0) * CFS_PERIOD / peak_visits;
    // Keep the usage at one core or half the CPU limit, whichever is higher, so that visits rarely share a core.
    let sharing_bound = limit.map_or(1.0, |limit| (limit / 2.0).max(1.0)) / rate;
    let target = autoscale["target"].as_str().and_then(|text| text.parse::<Ratio>().ok());
    let request = cpu["request"].as_f64().or(limit).unwrap_or(1.0);
    let autoscaling_bound = target.map_or(f64::MAX, |Ratio(share)| 0.7 * share * request / rate);
    throttling_bound.min(sharing_bound).min(autoscaling_bound)
}

/// Splits every `work` step below a value, and collects the paths of the new steps.
fn split_steps(
    value: &mut Value,
    path: &str,
    splitter: TimeSplitter<'_>,
    changed_paths: &mut Vec<String>,
) {
    match value {
        Value::Object(map) => {
            for (key, child) in map {
                split_steps(child, &format!("{path}.{key}"), splitter, changed_paths);
            }
        }
        Value::Array(steps) => {
            for mut step in std::mem::take(steps) {
                let step_path = format!("{path}.{}", steps.len());
                let Some((work, wait)) = work_of(&step).as_ref().and_then(splitter) else {
                    split_steps(&mut step, &step_path, splitter, changed_paths);
                    steps.push(step);
                    continue;
                };
                changed_paths.push(step_path);
                steps.push(step_part("work", &work, &step));
                if wait != Distribution::Constant(Span::ZERO) {
                    steps.push(step_part("wait", &wait, &step));
                }
            }
        }
        _ => {}
    }
}

/// Builds the `work` or `wait` part of `original_step`. A part with a variable duration keeps the step's correlation.
fn step_part(kind: &str, time: &Distribution, original_step: &Value) -> Value {
    let mut part = json!({ kind: time.to_string() });
    if let (Distribution::Quantiles(_), Some(correlation)) =
        (time, original_step.get("correlation"))
    {
        part["correlation"] = correlation.clone();
    }
    part
}

/// The time of a `work` step.
pub(super) fn work_of(step: &Value) -> Option<Distribution> {
    step.get("work")?.as_str()?.parse().ok()
}

/// A fitted distribution with a monotonic function applied to its times.
pub(super) fn map_times(
    distribution: &Distribution,
    map: &dyn Fn(Span) -> Span,
) -> Option<Distribution> {
    match distribution {
        Distribution::Constant(time) => Some(Distribution::Constant(map(*time))),
        Distribution::Quantiles(points) => {
            let points: Vec<_> =
                points.iter().map(|(probability, time)| (*probability, map(*time))).collect();
            let (min, max) = (points.first()?.1, points.last()?.1);
            Some(if min == max {
                Distribution::Constant(min)
            } else {
                Distribution::Quantiles(points)
            })
        }
        _ => None,
    }
}
