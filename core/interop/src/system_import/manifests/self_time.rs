//! Splits traced self time into CPU work and waiting, for a service whose CPU is declared.
//!
//! Self time includes the queueing and throttling that occurred. As `work` on a limited CPU, it would be delayed a second time. So each step
//! keeps a constant amount of work that the CPU serves without delay at the recorded load, and waits for the rest.

use netsplit_base::luck::Distribution;
use netsplit_base::params::Share;
use netsplit_base::time::Span;
use netsplit_model::scenario::Provenance;
use serde_json::{Value, json};

use crate::system_import::draft::Draft;
use crate::system_import::fit::graph::NodeId;
use crate::system_import::fit::scenario::Fit;

pub(super) const ASSUMPTION: &str = "Traces do not show how much of a service's self time is CPU work. Each service's self time is split into CPU time (`work`) and idle time (`wait`), in a ratio chosen to avoid CPU throttling and autoscaling at the recorded load. To measure it, add the output of `kubectl top pods`. Results above the recorded load depend on the assumed CPU usage of these services";

/// The length of a CFS period in seconds.
const CFS_PERIOD: f64 = 0.1;

/// The fastest visits waited least, so this quantile of self time bounds the work.
const FAST_QUANTILE: f64 = 0.1;

/// A service of the scenario that receives a share of the visits of a traced node.
pub(super) struct Pool {
    pub(super) name: String,
    pub(super) traced: NodeId,
    pub(super) share: f64,
}

impl Pool {
    /// Its visits per second at the scenario's load.
    pub(super) fn rate(&self, fit: Fit<'_>) -> f64 {
        let endpoints = fit
            .graph
            .endpoints
            .iter()
            .filter(|endpoint| endpoint.node == self.traced);
        let visits: usize = endpoints.map(|endpoint| endpoint.visits.len()).sum();
        self.share * fit.load.rate() * visits as f64 / fit.visits.roots().count() as f64
    }
}

/// Divides the time of a step into work and waiting.
type Parts<'a> = &'a dyn Fn(&Distribution) -> Option<(Distribution, Distribution)>;

/// Splits the `work` steps of a service. Returns true if it changed any.
pub(super) fn split(draft: &mut Draft, fit: Fit<'_>, pool: &Pool) -> bool {
    let (name, id) = (&pool.name, pool.traced);
    let endpoints = fit
        .graph
        .endpoints
        .iter()
        .filter(|endpoint| endpoint.node == id);
    let visits: Vec<_> = endpoints.flat_map(|endpoint| &endpoint.visits).collect();
    let mut roots: Vec<_> = visits
        .iter()
        .map(|visit| fit.visits[**visit].root)
        .collect();
    roots.sort_unstable();
    let burst = roots
        .chunk_by(|a, b| a == b)
        .map(<[_]>::len)
        .max()
        .unwrap_or(1);
    let rate = pool.rate(fit) * fit.capacity.peak();
    let node = &draft.scenario["nodes"][name];
    let max = (max_work(node, rate, burst as f64) * 1e6) as u64 * 1000;
    rewrite(draft, name, Provenance::Assumed, &|self_time| {
        let work = self_time.quantile(FAST_QUANTILE).0.min(max) / 1000 * 1000;
        let wait = mapped(self_time, &|time| Span(time.0.saturating_sub(work)))?;
        Some((Distribution::Constant(Span(work)), wait))
    })
}

/// Replaces the `work` steps of a service by their parts, and marks the new work. Returns true if it changed any.
pub(super) fn rewrite(
    draft: &mut Draft,
    name: &str,
    provenance: Provenance,
    parts: Parts<'_>,
) -> bool {
    let mut changed = Vec::new();
    let handlers = &mut draft.scenario["nodes"][name]["handlers"];
    split_steps(
        handlers,
        &format!("nodes.{name}.handlers"),
        parts,
        &mut changed,
    );
    for path in &changed {
        draft.mark(path, provenance);
    }
    !changed.is_empty()
}

/// The most seconds of work per visit, for `rate` visits per second of which one request makes up to `burst`.
fn max_work(node: &Value, rate: f64, burst: f64) -> f64 {
    let (cpu, autoscale) = (&node["cpu"], &node["autoscale"]);
    let replicas = autoscale["min"]
        .as_f64()
        .or(node["replicas"].as_f64())
        .unwrap_or(1.0);
    let (rate, limit) = ((rate / replicas).max(1e-9), cpu["limit"].as_f64());
    // The quota covers a busy period: three standard deviations above the mean number of visits, and one more request.
    let mean = rate * CFS_PERIOD;
    let busy = mean + 3.0 * (mean * burst).sqrt() + burst + 1.0;
    let unthrottled = limit.unwrap_or(4.0) * CFS_PERIOD / busy;
    // Visits rarely share a core if two cores would be half idle.
    let unshared = limit.map_or(1.0, |limit| (limit / 2.0).max(1.0)) / rate;
    let target = autoscale["target"]
        .as_str()
        .and_then(|text| text.parse::<Share>().ok());
    let request = cpu["request"].as_f64().or(limit).unwrap_or(1.0);
    let unscaled = target.map_or(f64::MAX, |Share(share)| 0.7 * share * request / rate);
    unthrottled.min(unshared).min(unscaled)
}

/// Splits every `work` step below a value, and collects the paths of the new steps.
fn split_steps(value: &mut Value, path: &str, parts: Parts<'_>, changed: &mut Vec<String>) {
    match value {
        Value::Object(map) => {
            for (key, inner) in map {
                split_steps(inner, &format!("{path}.{key}"), parts, changed);
            }
        }
        Value::Array(steps) => {
            for mut step in std::mem::take(steps) {
                let step_path = format!("{path}.{}", steps.len());
                let Some((work, wait)) = work_of(&step).as_ref().and_then(parts) else {
                    split_steps(&mut step, &step_path, parts, changed);
                    steps.push(step);
                    continue;
                };
                changed.push(step_path);
                steps.push(timed("work", &work, &step));
                if wait != Distribution::Constant(Span::ZERO) {
                    steps.push(timed("wait", &wait, &step));
                }
            }
        }
        _ => {}
    }
}

/// A part of a step. It keeps the step's correlation if its time varies.
fn timed(kind: &str, time: &Distribution, whole: &Value) -> Value {
    let mut part = json!({ kind: time.to_string() });
    if let (Distribution::Quantiles(_), Some(correlation)) = (time, whole.get("correlation")) {
        part["correlation"] = correlation.clone();
    }
    part
}

/// The time of a `work` step.
pub(super) fn work_of(step: &Value) -> Option<Distribution> {
    step.get("work")?.as_str()?.parse().ok()
}

/// A fitted distribution with a monotonic function applied to its times.
pub(super) fn mapped(
    distribution: &Distribution,
    map: &dyn Fn(Span) -> Span,
) -> Option<Distribution> {
    match distribution {
        Distribution::Constant(time) => Some(Distribution::Constant(map(*time))),
        Distribution::Quantiles(points) => {
            let points: Vec<_> = points.iter().map(|(at, time)| (*at, map(*time))).collect();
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
