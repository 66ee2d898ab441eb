//! Decides whether an experiment did harm, by comparing each endpoint with the baseline.

use netsplit_base::params::counted;
use netsplit_base::summary::{CheckOutcome, RouteSummary};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Plan, Slo};
use netsplit_scenario::cause::Family;
use netsplit_scenario::scenario::Document;

use crate::guidance::advisor::hidden_harm::retain_data_loss_routes;
use crate::guidance::measurements::{EndpointStats, PeriodStats, QUANTILES};
use crate::guidance::simulator::{Run, Sample};

/// An endpoint counts as degraded only if at least this ratio and this number of its requests fail, because any crash loses a few in-flight requests.
const MIN_FAILURE_RATIO: f64 = 0.01;
const MIN_FAILURE_COUNT: f64 = 3.0;

/// Writes that fail without clients noticing are reported only if they are at least this fraction of a call's writes.
const MIN_LOST_WRITE_RATIO: f64 = 0.05;

/// An endpoint counts as degraded only if its latency rises by more than this factor.
const MIN_SLOWDOWN: f64 = 2.0;

/// The fraction of the harm that a failover may leave after a complete fix.
const MAX_REMNANT_RATIO: f64 = 0.1;

/// The maximum number of endpoints or calls listed in the evidence.
const MAX_LISTED: usize = 3;

/// How a run is compared with the baseline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ComparisonMode {
    /// Both runs have the same requests, and are compared during the fault.
    Fault,
    /// Like `Fault`, but a whole node is down, so even one failed request proves a dependency on it.
    Outage,
    /// The runs have different loads, and are compared over the whole measurement window.
    Load,
}

/// The degradation of one run, compared with the baseline.
#[derive(Default)]
pub(super) struct Degradation {
    /// The SLOs that pass in the baseline and fail here.
    pub(super) violated_slos: Vec<String>,
    /// The SLOs that pass in the baseline and cannot be evaluated here.
    pub(super) inconclusive_slos: Vec<String>,
    pub(super) evidence: Vec<String>,
    /// The largest availability drop of any endpoint.
    pub(super) max_availability_drop: f64,
    /// A severity score, which the search for a fix minimizes.
    pub(super) severity: f64,
    /// The part of that score for failed and slow requests.
    request_severity: f64,
}

impl ComparisonMode {
    fn period(self, run: &Run) -> &PeriodStats {
        match self {
            Self::Fault | Self::Outage => &run.measurements.middle_third,
            Self::Load => &run.measurements.whole_window,
        }
    }

    fn period_phrase(self) -> &'static str {
        match self {
            Self::Fault | Self::Outage => "During the fault",
            Self::Load => "At this load",
        }
    }

    /// The increase in an endpoint's error rate, if it is large enough to matter and exceeds random variation.
    fn error_rate_increase(self, before: &EndpointStats, after: &EndpointStats) -> Option<f64> {
        let [old_count, new_count] =
            [before, after].map(|endpoint| f64::from(endpoint.request_count));
        let baseline_rate = f64::from(before.failure_count) / old_count;
        let increase = f64::from(after.failure_count) / new_count - baseline_rate;
        let noise_threshold = if self == Self::Load {
            let pooled_rate =
                f64::from(before.failure_count + after.failure_count) / (old_count + new_count);
            3.0 * (pooled_rate * (1.0 - pooled_rate) * (1.0 / old_count + 1.0 / new_count)).sqrt()
        } else if after.failure_count == after.request_count {
            0.0
        } else {
            2.0 * (baseline_rate * (1.0 - baseline_rate) / new_count).sqrt()
        };
        let is_large = increase >= MIN_FAILURE_RATIO
            && (increase * new_count).round() >= MIN_FAILURE_COUNT.min(new_count / 4.0);
        (increase > noise_threshold && (is_large || self == Self::Outage)).then_some(increase)
    }
}

impl Degradation {
    pub(super) fn of(comparison: ComparisonMode, baseline: &Sample, after: &Run) -> Self {
        let plan = &baseline.plan;
        let before = &*baseline.runs[after.seed as usize - 1];
        let mut degradation = Self::default();
        for ((_, old), (slo, new)) in before.slo_outcomes().zip(after.slo_outcomes()) {
            match (old, new) {
                (CheckOutcome::Yes, CheckOutcome::No) => {
                    degradation.violated_slos.push(slo.to_owned());
                }
                (CheckOutcome::Yes, CheckOutcome::Undecided) => {
                    degradation.inconclusive_slos.push(slo.to_owned());
                }
                (CheckOutcome::No | CheckOutcome::Undecided, _) | (_, CheckOutcome::Yes) => {}
            }
        }
        degradation.severity = 0.01 * degradation.violated_slos.len() as f64;
        let [old, new] = [before, after].map(|run| comparison.period(run));
        degradation.add_degraded_endpoints(comparison, old, new, acceptable_latency(plan, before));
        let baseline_growth = old.backlog.as_ref().map_or(0.0, |backlog| backlog.growth);
        if let Some(backlog) =
            new.backlog.as_ref().filter(|backlog| backlog.growth > 1.5 * baseline_growth)
        {
            degradation.severity += 0.1;
            let period_text = if backlog.is_overflow() && comparison != ComparisonMode::Load {
                "Over the whole run"
            } else {
                comparison.period_phrase()
            };
            degradation.evidence.push(format!("{period_text}, {backlog}."));
        }
        for metric in
            after.metrics.iter().filter(|metric| Family::of(&metric.id) == Family::DataLoss)
        {
            let value = metric.value.unwrap_or(0.0);
            // Skip load experiments, in which a rare loss can appear simply because there are more requests.
            if comparison != ComparisonMode::Load && value > 2.0 * before.metric_or_zero(&metric.id)
            {
                let [new, old] = [value, before.metric_or_zero(&metric.id)]
                    .map(|value| metric.unit.print(value));
                degradation.severity += 0.1;
                degradation.evidence.push(format!("{}: {new} (baseline: {old}).", metric.name));
            }
        }
        if comparison != ComparisonMode::Load && degradation.max_availability_drop == 0.0 {
            degradation.add_lost_writes(&baseline.document, before, after);
        }
        degradation
    }

    pub(super) fn is_degraded(&self) -> bool {
        self.severity > 0.0
    }

    /// True if an SLO, a backlog or data is harmed, and not only some requests.
    pub(super) fn exceeds_requests(&self) -> bool {
        self.severity > self.request_severity
    }

    /// True if every SLO and all data are intact, and only a small part of the harm to requests in `unfixed` remains.
    pub(super) fn is_remnant_of(&self, unfixed: &Self) -> bool {
        self.inconclusive_slos.is_empty()
            && self.severity
                <= self.request_severity.min(MAX_REMNANT_RATIO * unfixed.request_severity)
    }

    fn add_lost_writes(&mut self, document: &Document, before: &Run, after: &Run) {
        // Match routes by name, because a fix may add routes and shift their indices.
        let route_pair = |route: u16| {
            let old = &before.routes[usize::from(route)];
            let new = after.routes.iter().find(|route| route.route == old.route)?;
            Some((old, new))
        };
        let mut routes: Vec<_> = (0..before.routes.len() as u16)
            .filter(|route| route_pair(*route).is_some_and(|(old, new)| loses_calls(old, new)))
            .collect();
        if !routes.is_empty() {
            retain_data_loss_routes(document, &mut routes);
        }
        self.severity += 0.1 * routes.len() as f64;
        for (old, new) in routes.into_iter().filter_map(route_pair).take(MAX_LISTED) {
            let name = &old.route;
            let old = success_count(old);
            let new = success_count(new);
            self.evidence.push(format!(
                "Only {new} calls on {name} succeed (baseline: {old}), and clients do not see the others fail."
            ));
        }
    }

    fn add_degraded_endpoints(
        &mut self,
        comparison: ComparisonMode,
        old: &PeriodStats,
        new: &PeriodStats,
        max_latency: f64,
    ) {
        let mut degradations = Vec::new();
        for before in &old.endpoints {
            let name = &before.name;
            let Some(after) = new.endpoints.iter().find(|endpoint| endpoint.name == *name) else {
                // Closed-loop clients send nothing while they wait for a response.
                if new.endpoints.is_empty() {
                    self.max_availability_drop = 1.0;
                    degradations.push((1.0, format!("clients are blocked and send no {name}")));
                }
                continue;
            };
            if let Some(increase) = comparison.error_rate_increase(before, after) {
                self.max_availability_drop = self.max_availability_drop.max(increase);
                let text = format!(
                    "{} of {} {name} fail or get no response (baseline: {} of {})",
                    after.failure_count,
                    after.request_count,
                    before.failure_count,
                    before.request_count
                );
                degradations.push((increase, text));
            } else {
                degradations.extend(significant_slowdown(before, after, max_latency));
            }
        }
        degradations.sort_by(|(left, ..), (right, ..)| right.total_cmp(left));
        self.request_severity = degradations.iter().map(|(size, _)| size).sum();
        self.severity += self.request_severity;
        let worst_cases = degradations.iter().take(MAX_LISTED);
        self.evidence.extend(
            worst_cases.map(|(_, text)| format!("{}, {text}.", comparison.period_phrase())),
        );
        if degradations.len() > MAX_LISTED {
            let omitted = counted(degradations.len() - MAX_LISTED, "more endpoint");
            self.evidence.push(format!("It also harms {omitted}."));
        }
    }
}

/// True if requests still fail, or clients are still blocked, near the end of the fault.
pub(super) fn fails_until_repair(before: &Run, after: &Run) -> bool {
    let [old, new] = [before, after].map(|run| &run.measurements.late_in_fault);
    old.iter().any(|old| match new.iter().find(|endpoint| endpoint.name == old.name) {
        Some(new) => ComparisonMode::Fault.error_rate_increase(old, new).is_some(),
        None => new.is_empty(),
    })
}

fn success_count(route: &RouteSummary) -> f64 {
    route.outcomes.first().map_or(0.0, |count| *count as f64)
}

/// True if significantly fewer calls succeed because of failures, rather than because closed-loop clients send fewer requests.
fn loses_calls(before: &RouteSummary, after: &RouteSummary) -> bool {
    let failures = |route: &RouteSummary| route.outcomes.iter().skip(1).sum::<u64>() as f64;
    let lost_calls =
        (success_count(before) - success_count(after)).min(failures(after) - failures(before));
    lost_calls >= MIN_FAILURE_COUNT.max(MIN_LOST_WRITE_RATIO * success_count(before))
}

/// Returns the severity and description of a significant slowdown, at the highest quantile that has enough requests.
fn significant_slowdown(
    before: &EndpointStats,
    after: &EndpointStats,
    max_latency: f64,
) -> Option<(f64, String)> {
    let requests = before.request_count.min(after.request_count);
    let index = QUANTILES.iter().position(|(.., min_requests)| requests >= *min_requests)?;
    let [old, new] = [before, after].map(|endpoint| endpoint.latency_quantiles[index]);
    let excess_factor = new / max_latency.max(MIN_SLOWDOWN * old).max(1e-9);
    (excess_factor > 1.0).then(|| {
        let [old, new] = [old, new].map(|value| Unit::Seconds.print(value));
        let quantile = QUANTILES[index].0;
        let name = &before.name;
        let text = format!("the {quantile} latency of {name} is {new} (baseline: {old})");
        (0.02 * libm::log2(excess_factor), text)
    })
}

/// The highest acceptable latency, in seconds: the loosest latency SLO, or twice the baseline's p99 if there is no such SLO.
fn acceptable_latency(plan: &Plan, baseline: &Run) -> f64 {
    let bounds = plan.goals.iter().filter_map(|(_, goal)| match goal {
        Slo::Metric { id, bound, .. } if Family::of(id) == Family::Latency => Some(*bound),
        Slo::Metric { .. } | Slo::Verdict(_) => None,
    });
    bounds.reduce(f64::max).unwrap_or(MIN_SLOWDOWN * baseline.metric_or_zero("p99"))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::guidance::simulator::{Job, Simulator};

    /// Simulates 50 requests/s for 12 s, in which `web` makes the `calls` and then writes to `log` asynchronously.
    fn simulate_design(calls: &[&str], log: &Value, faults: &Value) -> Sample {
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
        Simulator::new(1, 3e5, &run).run_all_seeds(&document).unwrap()
    }

    #[test]
    fn lost_writes_are_found_although_a_fix_adds_a_route() {
        let log = json!({ "kind": "store" });
        let crash = json!([{ "fault": "crash", "target": "log", "at": "4s", "duration": "4s" }]);
        let (before, after) =
            (simulate_design(&[], &log, &json!([])), simulate_design(&["cache"], &log, &crash));
        let log_route_index = |sample: &Sample| {
            let mut routes = sample.runs[0].routes.iter();
            routes.position(|route| route.route == "web->log").unwrap()
        };
        assert_ne!(log_route_index(&before), log_route_index(&after));
        let evidence = Degradation::of(ComparisonMode::Fault, &before, &after.runs[0]).evidence;
        // The 200 writes of the 4 s outage are lost.
        let expected = "Only 399 calls on web->log succeed (baseline: 599)";
        assert!(evidence.iter().any(|sentence| sentence.starts_with(expected)), "{evidence:?}");
    }

    #[test]
    fn an_overflow_is_not_attributed_to_the_time_of_the_fault() {
        let with_log_work = |work: &str| {
            let log = json!({ "kind": "service", "concurrency": 1, "queue": 5, "handlers": { "any": [{ "work": work }] } });
            simulate_design(&[], &log, &json!([]))
        };
        let evidence = Degradation::of(
            ComparisonMode::Fault,
            &with_log_work("1ms"),
            &with_log_work("50ms").runs[0],
        )
        .evidence;
        // 30 of the 50 calls/s are rejected for 12 s, minus the 6 calls that fit in the queue and the thread.
        let count = evidence[0].strip_prefix("Over the whole run, ").expect(&evidence[0]);
        let count: u32 = count.split(' ').next().unwrap().parse().unwrap();
        assert!(count.abs_diff(354) <= 3, "{evidence:?}");
    }
}
