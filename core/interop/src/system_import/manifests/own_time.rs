//! Splits traced own time into CPU work and waiting, for a service whose CPU is declared.
//!
//! Own time includes the queueing and throttling that occurred. As `work` on a limited CPU, it would be delayed a second time. So each step
//! keeps a constant amount of work that the CPU serves without delay at the recorded load, and waits for the rest.

use netsplit_base::luck::Distribution;
use netsplit_base::params::Share;
use netsplit_base::time::Span;
use netsplit_model::scenario::Provenance::Assumed;
use serde_json::{Value, json};

use crate::system_import::draft::Draft;
use crate::system_import::fit::graph::NodeId;
use crate::system_import::fit::scenario::Fit;

pub(super) const ASSUMPTION: &str = "Traces do not show how much of a service's self time is CPU work. Each service's self time is split into CPU time (`work`) and idle time (`wait`), in a ratio chosen to avoid CPU throttling and autoscaling at the recorded load. Results above the recorded load depend on the assumed CPU usage of these services";

/// The length of a CFS period in seconds.
const PERIOD: f64 = 0.1;

/// The fastest visits waited least, so this quantile of own time bounds the work.
const FAST: f64 = 0.1;

/// A service of the scenario that receives a share of the visits of a traced node.
pub(super) struct Pool {
    pub(super) name: String,
    pub(super) traced: NodeId,
    pub(super) share: f64,
}

/// Splits the `work` steps of a service. Returns true if it changed any.
pub(super) fn split(draft: &mut Draft, fit: Fit<'_>, pool: &Pool) -> bool {
    let (name, id) = (&pool.name, pool.traced);
    let endpoints = fit.graph.endpoints.iter().filter(|one| one.node == id);
    let visits: Vec<_> = endpoints.flat_map(|one| &one.visits).collect();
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
    let rate = pool.share * fit.load.rate() * fit.capacity.peak() * visits.len() as f64
        / fit.visits.roots().count() as f64;
    let node = &mut draft.scenario["nodes"][name];
    let max = Span((max_work(node, rate, burst as f64) * 1e6) as u64 * 1000);
    let mut changed = Vec::new();
    split_steps(
        &mut node["handlers"],
        &format!("nodes.{name}.handlers"),
        max,
        &mut changed,
    );
    for path in &changed {
        draft.mark(path, Assumed);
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
    let mean = rate * PERIOD;
    let busy = mean + 3.0 * (mean * burst).sqrt() + burst + 1.0;
    let unthrottled = limit.unwrap_or(4.0) * PERIOD / busy;
    // Visits rarely share a core if two cores would be half idle.
    let unshared = limit.map_or(1.0, |limit| (limit / 2.0).max(1.0)) / rate;
    let target = autoscale["target"]
        .as_str()
        .and_then(|own| own.parse::<Share>().ok());
    let request = cpu["request"].as_f64().or(limit).unwrap_or(1.0);
    let unscaled = target.map_or(f64::MAX, |Share(share)| 0.7 * share * request / rate);
    unthrottled.min(unshared).min(unscaled)
}

/// Splits every `work` step below a value, and collects the paths of the new steps.
fn split_steps(value: &mut Value, path: &str, max: Span, changed: &mut Vec<String>) {
    match value {
        Value::Object(map) => {
            for (key, inner) in map {
                split_steps(inner, &format!("{path}.{key}"), max, changed);
            }
        }
        Value::Array(steps) => {
            for mut step in std::mem::take(steps) {
                let own = format!("{path}.{}", steps.len());
                let Some((work, wait)) = parts(&step, max) else {
                    split_steps(&mut step, &own, max, changed);
                    steps.push(step);
                    continue;
                };
                changed.push(own);
                steps.push(json!({ "work": work.to_string() }));
                if wait != Distribution::Constant(Span::ZERO) {
                    let mut rest = json!({ "wait": wait.to_string() });
                    if let Some(correlation) = step.get("correlation") {
                        rest["correlation"] = correlation.clone();
                    }
                    steps.push(rest);
                }
            }
        }
        _ => {}
    }
}

/// The constant work and the remaining wait of a `work` step.
fn parts(step: &Value, max: Span) -> Option<(Span, Distribution)> {
    let own: Distribution = step.get("work")?.as_str()?.parse().ok()?;
    let work = Span(own.quantile(FAST).0.min(max.0) / 1000 * 1000);
    let rest = |time: Span| Span(time.0.saturating_sub(work.0));
    let wait = match own {
        Distribution::Constant(time) => Distribution::Constant(rest(time)),
        Distribution::Quantiles(points) => {
            let points = points.into_iter().map(|(at, time)| (at, rest(time)));
            Distribution::Quantiles(points.collect())
        }
        _ => return None,
    };
    Some((work, wait))
}
