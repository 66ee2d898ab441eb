//! Explains a change of latency by the component that has grown or shrunk most.

use netsplit_base::sort;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Witness, is_latency};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};

use super::harms::{describe_time, located_activity, main_growth, qualifier};
use super::network::is_degraded;
use super::profile::{Profile, Trace};
use super::tally::{CauseGrowth, CauseTotals};
use super::{Clause, RunPair};

/// The number of traces around a percentile that are averaged.
pub(super) const TRACES_PER_PERCENTILE: usize = 24;

/// The smallest factor by which the mean time of an activity must grow to explain a median.
const MIN_FACTOR: f64 = 1.08;

/// A route is not named if the growth over all routes exceeds its own by this factor.
const SPREAD_FACTOR: f64 = 1.5;

/// The smallest factor of the mean transit time that explains timeouts.
const MIN_TRANSIT_FACTOR: f64 = 2.0;

/// The requests that a latency metric describes.
#[derive(Clone, Copy)]
pub(super) struct LatencyBand<'a> {
    /// `p50`, `p99` or the like, or `mean`.
    pub(super) statistic: &'a str,
    pub(super) only_successes: bool,
    request_type: Option<&'a str>,
}

impl<'a> LatencyBand<'a> {
    /// The band of a metric, if it is a latency of client requests.
    pub(super) fn of(id: &'a str, kind: Option<&'a str>) -> Option<Self> {
        let statistic = id.trim_end_matches("_success");
        let only_successes = statistic != id;
        is_latency(id).then_some(Self { statistic, only_successes, request_type: kind })
    }

    /// The noun phrase for the requests in this band.
    pub(super) fn requests_phrase(self, runs: &[&Profile]) -> Sentence {
        let has_failures = runs.iter().any(|run| run.metric_value("availability") < Some(1.0));
        let success = (self.only_successes && has_failures).then_some("successful");
        let rank = match self.statistic {
            "mean" => "",
            // "Typical successful requests" is a mouthful, and most requests are typical.
            "p50" if success.is_some() => "",
            "p50" => "typical",
            "p90" | "p95" => "the slower",
            _ => "the slowest",
        };
        sentence![rank, success, Sentence::of_request_type("requests", self.request_type)]
    }

    fn with_mean_statistic(self) -> Self {
        Self { statistic: "mean", ..self }
    }

    /// The traces that stand for the metric, whose value is `latency`.
    pub(super) fn representative_traces(self, run: &Profile, latency: f64) -> Vec<&Trace> {
        let is_mean = self.statistic == "mean";
        let mut traces: Vec<_> = run.traces.iter().collect();
        traces.retain(|trace| {
            run.has_request_type(trace.request, self.request_type)
                && (trace.is_success || !self.only_successes)
                && (trace.is_uniform || !is_mean)
        });
        if !is_mean {
            let distance = |trace: &Trace| (trace.latency - latency).abs();
            sort::by(&mut traces, |left, right| distance(left).total_cmp(&distance(right)));
            // Requests with a different outcome can have a very different latency.
            let similar_count =
                traces.iter().take_while(|trace| distance(trace) < latency / 4.0).count();
            let count = similar_count.clamp(1, TRACES_PER_PERCENTILE);
            // Ties are in time order, so the first of them would represent only the first fault.
            if let Some(limit) = traces.get(count - 1).map(|trace| distance(trace)) {
                let tied_count = traces.partition_point(|trace| distance(trace) <= limit);
                traces = (0..count).map(|index| traces[index * tied_count / count]).collect();
            }
        }
        traces
    }
}

pub(super) fn mean_time_by_cause(run: &Profile, traces: &[&Trace]) -> CauseTotals {
    CauseTotals::from_segments(
        traces.iter().flat_map(|trace| &trace.segments),
        traces.len(),
        &run.plan.shape,
    )
}

/// The mean number of calls on a route, rounded.
fn mean_call_count(run: &Profile, traces: &[&Trace], route: &str) -> f64 {
    let routes = run.routes_to(route);
    let calls = traces
        .iter()
        .flat_map(|trace| &trace.call_routes)
        .filter(|call| routes.contains(&usize::from(**call)));
    (calls.count() as f64 / traces.len().max(1) as f64).round()
}

/// The clause for the latency metric `id`.
pub(super) fn clause(pair: RunPair<'_>, band: LatencyBand<'_>, id: &str) -> Option<Clause> {
    if band.request_type.is_none()
        && let Some(text) = super::mix::mix_shift_clause(pair, band)
    {
        return Some(Clause { text, remarks: Sentence::default(), cause: None });
    }
    let good = pair.good;
    let bad = pair.bad;
    let fast = band.representative_traces(good, good.metric_value(id)?);
    let slow = band.representative_traces(bad, bad.metric_value(id)?);
    let [low, high] = pair.pooled(&|run| {
        mean_time_by_cause(
            run,
            &band.representative_traces(run, run.metric_value(id).unwrap_or(0.0)),
        )
    });
    let growth = main_growth(&low, &high).filter(|_| !fast.is_empty())?;
    let mechanism @ Mechanism::Spent(delay) = growth.cause.mechanism else {
        return None;
    };
    if band.statistic == "p50" && !grows_on_average(pair, band, &growth) {
        // The cause of the mean stands in, if it also delays most requests near the median.
        return clause(pair, band.with_mean_statistic(), id).filter(|clause| {
            clause
                .cause
                .as_ref()
                .is_none_or(|(cause, _)| 2 * witnesses(&slow, *cause).len() > slow.len())
        });
    }
    let everywhere = high.mechanism_total(mechanism) - low.mechanism_total(mechanism);
    let is_spread = everywhere > SPREAD_FACTOR * growth.amount();
    let [good_calls, bad_calls] = [
        mean_call_count(good, &fast, &growth.place_name),
        mean_call_count(bad, &slow, &growth.place_name),
    ];
    let calls = [good_calls, bad_calls];
    let is_spread = match delay {
        Delay::Network => is_spread && bad_calls <= 2.0 || was_parallel_hop(good, &low, &growth),
        Delay::Retransmission => is_spread,
        _ => false,
    };
    let explained = if is_spread { everywhere } else { growth.amount() };
    let (reason, activity) = match delay {
        Delay::Network if is_spread => (None, "on the network, over several hops".into()),
        Delay::Retransmission if is_spread => (None, "waiting for lost packets".into()),
        Delay::Network => {
            (call_count_phrase(pair, &growth, calls), located_activity(pair, &growth, delay))
        }
        Delay::Work if band.statistic == "mean" && is_explained_by_call_count(pair, &growth) => {
            (Some(traffic_phrase(pair, &growth)), "there".into())
        }
        _ => (None, located_activity(pair, &growth, delay)),
    };
    let reason = reason.map(|reason| sentence![reason, ", so"]);
    let longer = pair.pick_by_direction("longer", "less time");
    let effect = if delay == Delay::Network && is_spread && is_degraded(&good.plan, &bad.plan) {
        let sum = pair.pick_by_direction("the delays add up", "the savings add up");
        sentence!["each request crosses the network several times, so", sum]
    } else {
        sentence![reason, band.requests_phrase(&[good, bad]), "spend", longer, activity]
    };
    Some(Clause {
        text: describe_time(pair, &growth, &effect),
        remarks: qualifier(pair, explained, &low, &high),
        cause: Some((growth.cause, witnesses(&slow, growth.cause))),
    })
}

/// The clause for the number of calls that a request makes on a route, if there are several.
fn call_count_phrase(
    pair: RunPair<'_>,
    growth: &CauseGrowth,
    [good, bad]: [f64; 2],
) -> Option<Sentence> {
    let [before, after] = pair.pick_by_direction([good, bad], [bad, good]);
    let calls = sentence![
        "each request makes",
        Quantity::count(after as u64, "call"),
        "to",
        growth.site(pair.bad).node()
    ];
    if bad > good.max(1.0) {
        Some(sentence![calls, "instead of", Quantity::number(before)])
    } else {
        // The same number of calls explains only why a slower network counts so often.
        (bad > 1.0 && bad == good && is_degraded(&pair.good.plan, &pair.bad.plan)).then_some(calls)
    }
}

/// True if a route of both runs joins the critical path without outweighing the other hops. Which of two parallel calls was critical is arbitrary.
fn was_parallel_hop(good: &Profile, low: &CauseTotals, growth: &CauseGrowth) -> bool {
    growth.low_amount * 10.0 < growth.high_amount
        && growth.amount() < SPREAD_FACTOR * low.mechanism_total(growth.cause.mechanism)
        && !good.routes_to(&growth.place_name).is_empty()
}

/// True if the mean request spends longer on a cause. A percentile may fall on other requests, although none has become slower.
fn grows_on_average(pair: RunPair<'_>, band: LatencyBand<'_>, growth: &CauseGrowth) -> bool {
    let band = band.with_mean_statistic();
    let [good_time, bad_time] = pair
        .pooled(&|run| mean_time_by_cause(run, &band.representative_traces(run, 0.0)))
        .map(|times| match growth.cause.mechanism {
            Mechanism::Spent(Delay::Work) => times.amount_of(growth),
            mechanism => times.mechanism_total(mechanism),
        });
    bad_time >= good_time * MIN_FACTOR
}

/// The clause for a change in the number of calls to a node.
fn traffic_phrase(pair: RunPair<'_>, growth: &CauseGrowth) -> Sentence {
    let misses = |run: &Profile| 1.0 - run.metric_value("hit_ratio").unwrap_or(f64::NAN);
    let more = pair.pick_by_direction("more", "fewer");
    if misses(pair.bad) > misses(pair.good) * MIN_FACTOR {
        sentence![more, "reads miss the cache and reach", growth.site(pair.bad).node()]
    } else {
        sentence![more, "calls reach", growth.site(pair.bad).node()]
    }
}

/// True if the number of calls per request, more than their length, explains the growth of the time at a node.
fn is_explained_by_call_count(pair: RunPair<'_>, growth: &CauseGrowth) -> bool {
    let [good_calls, bad_calls] = [pair.good, pair.bad].map(|run| {
        let calls: f64 =
            run.routes_to(&growth.place_name).iter().map(|route| run.attempt_rates[*route].1).sum();
        calls / run.metric_value("offered").unwrap_or(f64::NAN)
    });
    bad_calls / good_calls > (growth.high_amount / growth.low_amount).sqrt().max(MIN_FACTOR)
}

/// The reason for timeouts during processing that takes as long as before: the network has used up the rest of the time.
pub(super) fn slow_network_reason(pair: RunPair<'_>, growth: &CauseGrowth) -> Option<Sentence> {
    let factor = |delay: Delay| {
        let [short, long] = [pair.good, pair.bad].map(|run| {
            let traces = run.traces.iter().filter(|trace| trace.is_uniform);
            let segments =
                traces.flat_map(|trace| &trace.segments).filter(|segment| segment.delay == delay);
            let (total, count) = segments.fold((0.0, 0.0), |(total, count), segment| {
                (total + segment.duration.as_secs(), count + 1.0)
            });
            total / count
        });
        long / short
    };
    let applies = pair.is_single
        && growth.cause.mechanism == Mechanism::TimedOut(Delay::Work)
        && factor(Delay::Network) > MIN_TRANSIT_FACTOR
        && factor(Delay::Work) < MIN_FACTOR;
    applies.then(|| {
        sentence!["the network uses up", pair.pick_by_direction("more", "less"), "of the timeout"]
    })
}

pub(super) fn witnesses(traces: &[&Trace], cause: Cause) -> Vec<Witness> {
    let delayed = traces.iter().filter(|trace| {
        trace.segments.iter().any(|segment| {
            (Mechanism::Spent(segment.delay), segment.place) == (cause.mechanism, cause.place)
        })
    });
    delayed.map(|trace| cause.hits(trace.request, trace.arrived_at).witness).collect()
}
