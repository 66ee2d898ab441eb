//! Client request metrics: counts, outcomes and latency.
//!
//! A request is dated by its intended send time, and measured if that lies between warm-up and cool-down. Latency starts at that time, so
//! it includes any wait before sending, and an open loop has no coordinated omission (Tene 2013, "How not to measure latency").
//!
//! `p99` covers all requests, because that is what users experience: a failed request counts with its time to failure. `p99_success`
//! excludes failures, and an objective on it says so if there are many.
//!
//! A fallback is a separate outcome. Callers treat it as a success, and it counts towards availability but not goodput.

mod budget;
mod charts;
mod counts;
mod finish;
mod in_flight;
mod latency;
mod of_types;

pub(super) use budget::{ERROR_BUDGET, allowed_failure_ratio};
pub(super) use charts::{CompletionCounts, is_between_replicas};
pub(super) use counts::{MeasuredRequests, Totals};
pub(super) use in_flight::{GracePeriods, UsualLatency};
pub(crate) use latency::Latencies;
pub(super) use latency::PERCENTILES;
pub use latency::of_successes;
pub(super) use of_types::resolve_metric_id;
pub use of_types::{measured as measured_of_types, metrics as metrics_of_types};

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, always, checked_ratio, no_note,
};
use netsplit_engine::recording::totals::second_of;

use super::totals;

/// The observer (metric, check and chart definitions) for client requests.
pub(crate) const REQUESTS: Observer =
    Observer { metrics: &METRICS, charts: &charts::CHARTS, ..Observer::NONE };

const P95: MetricDefinition = MetricDefinition {
    id: "p95",
    name: "p95 latency",
    unit: Unit::Seconds,
    better: Polarity::Lower,
    shown: DisplayPriority::Later,
    line: None,
    text: "95th percentile latency of all requests in the measurement window, including failures.",
    applies: always,
    measure: |facts| facts.get::<MeasuredRequests>().latency_stats().quantile(2),
    note: latency::failures_included_note,
};

const METRICS: [MetricDefinition; 21] = [
    MetricDefinition {
        id: "availability",
        name: "Availability",
        unit: Unit::Share,
        better: Polarity::Higher,
        shown: DisplayPriority::First,
        line: Some(("availability", "availability")),
        text: "Percentage of requests in the measurement window that succeeded. Fallback responses and declined transactions, such as a payment with insufficient funds, count as successful requests. A request that is still in flight at the end of the run counts as failed, unless the request is no slower than usual or the run was truncated. Such a request is excluded because its outcome is unknown.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().availability(),
        note: |facts| facts.get::<MeasuredRequests>().pending_excluded_note(),
    },
    MetricDefinition {
        id: "goodput",
        name: "Goodput",
        unit: Unit::PerSecond,
        better: Polarity::Higher,
        shown: DisplayPriority::First,
        line: Some(("answers", "success")),
        text: "Requests per second that succeeded without a fallback, in the measurement window. Goodput includes correctly declined transactions, such as a payment with insufficient funds.",
        applies: always,
        measure: goodput,
        note: no_note,
    },
    MetricDefinition {
        id: "p50",
        name: "p50 latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("latency", "p50")),
        text: "Median latency of all requests in the measurement window, including failures. Latency is measured from the time at which each request was scheduled to be sent. If a request is still in flight when the run ends, its latency is the time that it has waited so far.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().latency_stats().quantile(0),
        note: latency::failures_included_note,
    },
    MetricDefinition {
        id: "p99",
        name: "p99 latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("latency", "p99")),
        text: "Tail latency: the 99th percentile latency of all requests in the measurement window, including failures. Latency is measured from the time at which each request was scheduled to be sent. If a request is still in flight when the run ends, its latency is the time that it has waited so far.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().latency_stats().quantile(3),
        note: latency::failures_included_note,
    },
    MetricDefinition {
        id: "amplification",
        name: "Retry amplification",
        unit: Unit::Times,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("attempts", "all")),
        text: "Retry amplification: the total number of attempts divided by the number of original attempts, in the measurement window. An original attempt is neither a retry nor the result of a retry earlier in the call chain. The reported value is the highest retry amplification of any caller-callee pair. A retry amplification of 1 means that there were no retries.",
        applies: always,
        measure: totals::retry_amplification,
        note: no_note,
    },
    MetricDefinition {
        id: "offered",
        name: "Offered load",
        unit: Unit::PerSecond,
        better: Polarity::Neither,
        shown: DisplayPriority::Later,
        line: Some(("answers", "offered")),
        text: "Requests per second that clients were scheduled to send in the measurement window.",
        applies: always,
        measure: |facts| facts.rate(facts.get::<MeasuredRequests>().total),
        note: no_note,
    },
    MetricDefinition {
        id: "throughput",
        name: "Throughput",
        unit: Unit::PerSecond,
        better: Polarity::Neither,
        shown: DisplayPriority::Later,
        line: None,
        text: "Requests of the measurement window that completed by the end of the run, per second, including failures. Under overload, those that complete in the cool-down can lift it, and goodput, above the capacity.",
        applies: always,
        measure: |facts| facts.rate(facts.get::<MeasuredRequests>().ended),
        note: no_note,
    },
    MetricDefinition {
        id: "worst_second",
        name: "Worst 1 s availability",
        unit: Unit::Share,
        better: Polarity::Higher,
        shown: DisplayPriority::Later,
        line: Some(("availability", "availability")),
        text: "Lowest availability in any one-second interval. Availability is computed over non-overlapping one-second intervals, each starting at a request's arrival.",
        applies: always,
        measure: worst_second_availability,
        note: no_note,
    },
    MetricDefinition {
        id: "mean",
        name: "Mean latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Mean latency of all requests in the measurement window, including failures.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().latency_stats().mean,
        note: latency::failures_included_note,
    },
    MetricDefinition {
        id: "p90",
        name: "p90 latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "90th percentile latency of all requests in the measurement window, including failures.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().latency_stats().quantile(1),
        note: latency::failures_included_note,
    },
    P95,
    MetricDefinition {
        id: "p999",
        name: "p99.9 latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "99.9th percentile latency of all requests in the measurement window, including failures.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().latency_stats().quantile(4),
        note: latency::failures_included_note,
    },
    MetricDefinition {
        id: "mean_success",
        name: "Mean latency (successes)",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Mean latency of successful requests in the measurement window, measured from each request's scheduled send time.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().success_latency_stats().mean,
        note: latency::failures_excluded_note,
    },
    MetricDefinition {
        id: "p50_success",
        name: "p50 latency (successes)",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Median latency of successful requests in the measurement window.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().success_latency_stats().quantile(0),
        note: latency::failures_excluded_note,
    },
    MetricDefinition {
        id: "p99_success",
        name: "p99 latency (successes)",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "99th percentile latency of successful requests in the measurement window.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().success_latency_stats().quantile(3),
        note: latency::failures_excluded_note,
    },
    MetricDefinition {
        id: "fallbacks",
        name: "Fallback rate",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Percentage of requests in the measurement window whose response used a fallback. A request answered with a fallback counts as a success for availability, but is excluded from goodput because its response is degraded.",
        applies: always,
        measure: |facts| facts.get::<MeasuredRequests>().fallback_ratio(),
        note: no_note,
    },
    MetricDefinition {
        id: "peak",
        name: "Peak attempt rate",
        unit: Unit::PerSecond,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: Some(("attempts", "peak")),
        text: "Highest rate of attempts, including retries, between any single caller-callee pair, over the whole run. The peak attempt rate is averaged over one chart interval, so bursts shorter than that interval are smoothed out.",
        applies: always,
        measure: totals::peak_attempt_rate,
        note: no_note,
    },
    MetricDefinition {
        id: "messages",
        name: "Messages per request",
        unit: Unit::Times,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of internal messages, such as replication messages between a store's replicas, per client request in the measurement window.",
        applies: |plan| plan.wants("messages") && charts::has_peers(plan),
        measure: |facts| {
            let requests = facts.get::<MeasuredRequests>().total;
            (requests > 0).then(|| totals::peer_message_count(facts) as f64 / requests as f64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "wasted",
        name: "Wasted work",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Wasted work: the percentage of all processing time spent on requests that finished after their caller had timed out or cancelled, over the whole run. Work in a `participant` node, or in a branch of a two-phase commit, is not counted, nor is a saga that outlasts its caller.",
        applies: always,
        measure: totals::wasted_work_ratio,
        note: no_note,
    },
    MetricDefinition {
        id: "unfinished",
        name: "Unfinished requests",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Number of requests that were sent in the measurement window and were still in flight at the end of the run.",
        applies: always,
        measure: |facts| Some(facts.get::<MeasuredRequests>().unfinished() as f64),
        note: no_note,
    },
    MetricDefinition {
        id: "finished",
        name: "Completion time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Time at which the last request completed, for workloads in which each user sends a fixed number of requests. Completion time is not reported if a user was still waiting for a response at the end of the run.",
        applies: finish::has_finite_workload,
        measure: finish::completion_time,
        note: no_note,
    },
];

/// Requests per second that got a complete response.
pub(super) fn goodput(facts: &EvaluationContext<'_>) -> Option<f64> {
    facts.get::<MeasuredRequests>().goodput(facts)
}

fn worst_second_availability(facts: &EvaluationContext<'_>) -> Option<f64> {
    let totals = &facts.get::<Totals>().0;
    let mut seconds = totals.seconds.clone();
    for request in totals.types.iter().flat_map(|request_type| &request_type.unfinished) {
        let age = facts.recording.end - request.arrived;
        if facts.get::<GracePeriods>().covers(age) {
            second_of(&mut seconds, request.arrived).requests -= 1;
        }
    }
    let success_ratios =
        seconds.iter().map(|second| checked_ratio(second.successes, second.requests));
    success_ratios.flatten().reduce(f64::min)
}
