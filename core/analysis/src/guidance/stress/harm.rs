//! Decides whether an experiment did harm, by comparing each endpoint with the baseline.

use netsplit_base::params::counted;
use netsplit_base::summary::{Holds, RouteSummary};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Goal, Plan};
use netsplit_model::scenario::Document;

use crate::guidance::advisor::hidden_harm::retain_writes;
use crate::guidance::effect::is_latency;
use crate::guidance::measurements::{Endpoint, Period, QUANTILES};
use crate::guidance::simulator::{Run, Sample};

/// The ratio and the number of an endpoint's requests that must fail. A crash always loses the few that are in flight.
const MIN_LOST: f64 = 0.01;
const MIN_FAILED: f64 = 3.0;

/// The ratio of the writes on a call that must be lost, if clients do not see them fail.
const MIN_DROPPED: f64 = 0.05;

/// The factor by which an endpoint must slow down.
const MIN_SLOWDOWN: f64 = 2.0;

/// The maximum number of endpoints to name.
const MAX_NAMED: usize = 3;

/// Metrics that count lost data.
const LOSSES: [&str; 3] = ["writes_lost", "events_lost", "dead_letters"];

/// How a run is compared with the baseline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Comparison {
    /// The same requests, during the fault.
    Fault,
    /// As `Fault`, but a whole node is down, so even one failure shows that requests need it.
    Outage,
    /// Different requests, over the whole window.
    Load,
}

/// The harm of one run.
#[derive(Default)]
pub(super) struct Harm {
    /// The SLOs that pass in the baseline and fail here.
    pub(super) broken: Vec<String>,
    /// The SLOs that pass in the baseline and cannot be evaluated here.
    pub(super) undecided: Vec<String>,
    pub(super) evidence: Vec<String>,
    /// The largest availability drop of any endpoint.
    pub(super) lost: f64,
    /// A severity score, which the search for a fix minimizes.
    pub(super) size: f64,
}

impl Comparison {
    fn period(self, run: &Run) -> &Period {
        match self {
            Self::Fault | Self::Outage => &run.measurements.middle,
            Self::Load => &run.measurements.whole,
        }
    }

    fn when(self) -> &'static str {
        match self {
            Self::Fault | Self::Outage => "During the fault",
            Self::Load => "At this load",
        }
    }

    /// The availability that an endpoint lost, if that is harm and not random variation.
    fn lost(self, before: &Endpoint, after: &Endpoint) -> Option<f64> {
        let [old, new] = [before, after].map(|endpoint| f64::from(endpoint.requests));
        let usual = f64::from(before.failed) / old;
        let lost = f64::from(after.failed) / new - usual;
        let noise = if self == Self::Load {
            let pooled = f64::from(before.failed + after.failed) / (old + new);
            3.0 * (pooled * (1.0 - pooled) * (1.0 / old + 1.0 / new)).sqrt()
        } else if after.failed == after.requests {
            0.0
        } else {
            2.0 * (usual * (1.0 - usual) / new).sqrt()
        };
        let is_large = lost >= MIN_LOST && (lost * new).round() >= MIN_FAILED.min(new / 4.0);
        (lost > noise && (is_large || self == Self::Outage)).then_some(lost)
    }
}

impl Harm {
    pub(super) fn of(comparison: Comparison, baseline: &Sample, after: &Run) -> Self {
        let (plan, before) = (&baseline.plan, &*baseline.runs[after.seed as usize - 1]);
        let mut harm = Self::default();
        for ((_, old), (want, new)) in before.slos().zip(after.slos()) {
            match (old, new) {
                (Holds::Yes, Holds::No) => harm.broken.push(want.to_owned()),
                (Holds::Yes, Holds::Undecided) => harm.undecided.push(want.to_owned()),
                (Holds::No | Holds::Undecided, _) | (_, Holds::Yes) => {}
            }
        }
        harm.size = 0.01 * harm.broken.len() as f64;
        let [old, new] = [before, after].map(|run| comparison.period(run));
        harm.add_endpoints(comparison, old, new, acceptable_latency(plan, before));
        let usual = old.backlog.as_ref().map_or(0.0, |backlog| backlog.growth);
        if let Some(backlog) = new
            .backlog
            .as_ref()
            .filter(|backlog| backlog.growth > 1.5 * usual)
        {
            harm.size += 0.1;
            let when = if backlog.is_overflow() && comparison != Comparison::Load {
                "Over the whole run"
            } else {
                comparison.when()
            };
            harm.evidence.push(format!("{when}, {backlog}."));
        }
        for metric in LOSSES.iter().filter_map(|id| after.metric(id)) {
            let value = metric.value.unwrap_or(0.0);
            // Under more load, a rare loss occurs just because there are more requests.
            if comparison != Comparison::Load && value > 2.0 * before.value(&metric.id) {
                let [new, old] =
                    [value, before.value(&metric.id)].map(|value| metric.unit.print(value));
                harm.size += 0.1;
                harm.evidence
                    .push(format!("{}: {new} (baseline: {old}).", metric.name));
            }
        }
        if comparison != Comparison::Load && harm.lost == 0.0 {
            harm.add_lost_writes(&baseline.document, before, after);
        }
        harm
    }

    pub(super) fn is_some(&self) -> bool {
        self.size > 0.0
    }

    fn add_lost_writes(&mut self, document: &Document, before: &Run, after: &Run) {
        // A fix may add routes, so they are matched by name.
        let totals = |route: u16| {
            let old = &before.routes[usize::from(route)];
            let new = after.routes.iter().find(|route| route.route == old.route)?;
            Some((old, new))
        };
        let mut routes: Vec<_> = (0..before.routes.len() as u16)
            .filter(|route| totals(*route).is_some_and(|(old, new)| loses_calls(old, new)))
            .collect();
        if !routes.is_empty() {
            retain_writes(document, &mut routes);
        }
        self.size += 0.1 * routes.len() as f64;
        for (old, new) in routes.into_iter().filter_map(totals).take(MAX_NAMED) {
            let (name, old, new) = (&old.route, successes(old), successes(new));
            self.evidence.push(format!(
                "Only {new} calls on {name} succeed (baseline: {old}), and clients do not see the others fail."
            ));
        }
    }

    fn add_endpoints(
        &mut self,
        comparison: Comparison,
        old: &Period,
        new: &Period,
        acceptable: f64,
    ) {
        let mut harmed = Vec::new();
        for before in &old.endpoints {
            let name = &before.name;
            let Some(after) = new.endpoints.iter().find(|endpoint| endpoint.name == *name) else {
                // Closed-loop clients send nothing while they wait for a response.
                if new.endpoints.is_empty() {
                    self.lost = 1.0;
                    harmed.push((1.0, format!("clients are blocked and send no {name}")));
                }
                continue;
            };
            if let Some(lost) = comparison.lost(before, after) {
                self.lost = self.lost.max(lost);
                let text = format!(
                    "{} of {} {name} fail or get no response (baseline: {} of {})",
                    after.failed, after.requests, before.failed, before.requests
                );
                harmed.push((lost, text));
            } else {
                harmed.extend(slowdown(before, after, acceptable));
            }
        }
        harmed.sort_by(|(left, ..), (right, ..)| right.total_cmp(left));
        self.size += harmed.iter().map(|(size, _)| size).sum::<f64>();
        let named = harmed.iter().take(MAX_NAMED);
        self.evidence
            .extend(named.map(|(_, text)| format!("{}, {text}.", comparison.when())));
        if harmed.len() > MAX_NAMED {
            let omitted = counted(harmed.len() - MAX_NAMED, "more endpoint");
            self.evidence.push(format!("It also harms {omitted}."));
        }
    }
}

fn successes(route: &RouteSummary) -> f64 {
    route.outcomes.first().map_or(0.0, |count| *count as f64)
}

/// True if clearly fewer calls succeed because they fail, and not because closed-loop clients send fewer.
fn loses_calls(before: &RouteSummary, after: &RouteSummary) -> bool {
    let failures = |route: &RouteSummary| route.outcomes.iter().skip(1).sum::<u64>() as f64;
    let lost = (successes(before) - successes(after)).min(failures(after) - failures(before));
    lost >= MIN_FAILED.max(MIN_DROPPED * successes(before))
}

/// The size and description of a harmful slowdown, at the highest quantile that the requests can estimate.
fn slowdown(before: &Endpoint, after: &Endpoint, acceptable: f64) -> Option<(f64, String)> {
    let requests = before.requests.min(after.requests);
    let index = QUANTILES.iter().position(|(.., min)| requests >= *min)?;
    let [old, new] = [before, after].map(|endpoint| endpoint.latencies[index]);
    let excess = new / acceptable.max(MIN_SLOWDOWN * old).max(1e-9);
    (excess > 1.0).then(|| {
        let [old, new] = [old, new].map(|value| Unit::Seconds.print(value));
        let (quantile, name) = (QUANTILES[index].0, &before.name);
        let text = format!("the {quantile} latency of {name} is {new} (baseline: {old})");
        (0.02 * libm::log2(excess), text)
    })
}

/// The latency in seconds up to which a slowdown is no harm: the loosest latency SLO, or else twice the baseline's p99.
fn acceptable_latency(plan: &Plan, baseline: &Run) -> f64 {
    let bounds = plan.goals.iter().filter_map(|(_, goal)| match goal {
        Goal::Metric { id, bound, .. } if is_latency(id) => Some(*bound),
        Goal::Metric { .. } | Goal::Verdict(_) => None,
    });
    bounds
        .reduce(f64::max)
        .unwrap_or(MIN_SLOWDOWN * baseline.value("p99"))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::guidance::simulator::{Job, Simulator};

    /// 50 requests/s for 12 s. `web` makes the `calls`, then writes to `log` asynchronously.
    fn design(calls: &[&str], log: &Value, faults: &Value) -> Sample {
        let mut steps: Vec<_> = calls.iter().map(|to| json!({ "call": to })).collect();
        steps.push(json!({ "async": ["log"] }));
        let scenario = json!({
            "v": 1, "duration": "12s", "warmup": "0s", "faults": faults,
            "nodes": {
                "users": { "kind": "client" }, "cache": { "kind": "service" }, "log": log,
                "web": { "kind": "service", "concurrency": 500, "handlers": { "any": steps } },
            },
            "workload": { "users": { "loop": "open", "to": "web", "rate": "50/s", "arrivals": "constant" } },
        });
        let run = |jobs: &[Job]| jobs.iter().map(Job::run).collect();
        let document = Document::from_value(scenario).unwrap();
        Simulator::new(1, 3e5, &run).sample(&document).unwrap()
    }

    #[test]
    fn lost_writes_are_found_although_a_fix_adds_a_route() {
        let log = json!({ "kind": "store" });
        let crash = json!([{ "fault": "crash", "target": "log", "at": "4s", "duration": "4s" }]);
        let (before, after) = (
            design(&[], &log, &json!([])),
            design(&["cache"], &log, &crash),
        );
        let index = |sample: &Sample| {
            let mut routes = sample.runs[0].routes.iter();
            routes.position(|route| route.route == "web->log").unwrap()
        };
        assert_ne!(index(&before), index(&after));
        let evidence = Harm::of(Comparison::Fault, &before, &after.runs[0]).evidence;
        // The 200 writes of the 4 s outage are lost.
        let lost = "Only 399 calls on web->log succeed (baseline: 599)";
        assert!(
            evidence.iter().any(|sentence| sentence.starts_with(lost)),
            "{evidence:?}"
        );
    }

    #[test]
    fn an_overflow_is_not_attributed_to_the_time_of_the_fault() {
        let log = |work: &str| {
            let log = json!({ "kind": "service", "concurrency": 1, "queue": 5, "handlers": { "any": [{ "work": work }] } });
            design(&[], &log, &json!([]))
        };
        let evidence = Harm::of(Comparison::Fault, &log("1ms"), &log("50ms").runs[0]).evidence;
        // 30 of 50 calls/s are rejected for 12 s, less the 6 that the queue and the thread hold.
        let count = evidence[0]
            .strip_prefix("Over the whole run, ")
            .expect(&evidence[0]);
        let count: u32 = count.split(' ').next().unwrap().parse().unwrap();
        assert!(count.abs_diff(354) <= 3, "{evidence:?}");
    }
}
