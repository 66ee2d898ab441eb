//! Explains a change of latency by the component that has grown or shrunk most.

use netsplit_base::sort;

use super::profile::{Parts, Profile, Trace, largest_growth};
use super::{Pair, Spent, because, causes, inflect};

/// The number of traces around a percentile that are averaged.
const NEAREST: usize = 24;

/// The requests that a latency metric describes.
#[derive(Clone, Copy)]
pub(super) struct Band<'a> {
    /// `p50`, `p99` or the like, or `mean`.
    statistic: &'a str,
    only_successes: bool,
    kind: Option<&'a str>,
}

impl<'a> Band<'a> {
    /// The band of a metric, if it is a latency of client requests.
    pub(super) fn of(id: &'a str, kind: Option<&'a str>) -> Option<Self> {
        let statistic = id.trim_end_matches("_success");
        let only_successes = statistic != id;
        let is_latency = ["mean", "p50", "p90", "p95", "p99", "p999"].contains(&statistic);
        is_latency.then_some(Self {
            statistic,
            only_successes,
            kind,
        })
    }

    fn mean(self) -> Self {
        Self {
            statistic: "mean",
            ..self
        }
    }

    /// The traces that stand for the metric, whose value is `latency`.
    fn traces(self, run: &Profile, latency: f64) -> Vec<&Trace> {
        let is_mean = self.statistic == "mean";
        let mut all: Vec<_> = run.traces.iter().collect();
        all.retain(|trace| {
            self.kind.is_none_or(|kind| trace.kind == kind)
                && (trace.is_success || !self.only_successes)
                && (trace.is_uniform || !is_mean)
        });
        if !is_mean {
            let distance = |trace: &Trace| (trace.latency - latency).abs();
            sort::by(&mut all, |one, other| {
                distance(one).total_cmp(&distance(other))
            });
            // Requests with another fate have a quite different latency.
            let similar = all
                .iter()
                .take_while(|trace| distance(trace) < latency / 4.0)
                .count();
            all.truncate(similar.clamp(1, NEAREST));
        }
        all
    }
}

fn mean_parts(traces: &[&Trace]) -> Parts {
    let mut parts = Parts::new();
    for (key, time) in traces.iter().flat_map(|trace| &trace.parts) {
        *parts.entry(key.clone()).or_default() += time / traces.len() as f64;
    }
    parts
}

/// The mean number of calls on a route.
fn calls(run: &Profile, traces: &[&Trace], route: &str) -> f64 {
    let route = run.route(route);
    let calls = traces.iter().flat_map(|trace| &trace.calls);
    calls
        .filter(|own| Some(usize::from(**own)) == route)
        .count() as f64
        / traces.len().max(1) as f64
}

/// True if the slower run's average request spends more time being processed at a node.
fn has_more_work(pair: Pair<'_>, band: Band<'_>, at: &str, is_worse: bool) -> bool {
    let work = |run| {
        let parts = mean_parts(&band.mean().traces(run, 0.0));
        parts
            .get(&(Spent::Work, at.to_owned()))
            .copied()
            .unwrap_or_default()
    };
    let (good, bad) = pair.ordered(is_worse);
    work(bad) > work(good) * causes::FACTOR
}

/// The sentence for the mean latency, if it has moved in this direction.
fn of_mean(pair: Pair<'_>, band: Band<'_>, is_worse: bool) -> Option<String> {
    let [before, after] = [pair.before, pair.after].map(|run| {
        mean_parts(&band.mean().traces(run, 0.0))
            .values()
            .sum::<f64>()
    });
    ((after > before) == is_worse).then(|| sentence(pair, band.mean(), (before, after)))?
}

pub(super) fn sentence(pair: Pair<'_>, band: Band<'_>, values: (f64, f64)) -> Option<String> {
    let is_worse = values.1 > values.0;
    let (good, bad) = pair.ordered(is_worse);
    let (fast, slow) = (
        band.traces(good, values.0.min(values.1)),
        band.traces(bad, values.0.max(values.1)),
    );
    let (low, high) = (mean_parts(&fast), mean_parts(&slow));
    let ((spent, at), less, more) = largest_growth(&low, &high)?;
    let travel = |parts: &Parts| {
        parts
            .iter()
            .filter(|(key, _)| key.0 == Spent::Travel)
            .map(|(_, time)| time)
            .sum::<f64>()
    };
    let (growth, on_network, total) = (
        more - less,
        travel(&high) - travel(&low),
        (values.1 - values.0).abs(),
    );
    let is_loss = causes::loses_packets(pair, is_worse);
    let resent = is_loss.then(|| {
        inflect(
            "{lost packets must be sent again|fewer packets must be sent again}",
            values,
        )
    });
    let phrase = activity(*spent).to_owned();
    let (cause, effect) = match spent {
        _ if on_network > 2.1 * growth || *spent != Spent::Travel && on_network > growth => (
            resent,
            "spend {longer|less time} on the network, on each call that they make".to_owned(),
        ),
        _ if growth < total / 4.0 => return None,
        // When other requests move into the tail, the median falls on one with more work, although no work has changed.
        Spent::Work if band.statistic == "p50" && !has_more_work(pair, band, at, is_worse) => {
            return of_mean(pair, band, is_worse);
        }
        Spent::Queue => (causes::saturation(pair, at, is_worse), phrase),
        Spent::Inside => match causes::network(pair, is_worse) {
            Some(cause) if causes::is_replicated(bad, at) => (
                Some(cause),
                "wait {longer|less} for the replicas of @ to answer each other".to_owned(),
            ),
            Some(cause) => (
                Some(cause),
                "wait {longer|less} while @ exchanges messages".to_owned(),
            ),
            None => (None, phrase),
        },
        Spent::Travel => {
            let [few, many] = [calls(good, &fast, at), calls(bad, &slow, at)].map(f64::round);
            let (old, new) = if is_worse { (few, many) } else { (many, few) };
            let detail = match (many > few, many > 1.0) {
                (true, true) => format!(", in {new} calls instead of {old}"),
                (false, true) => format!(", which each crosses in {new} calls"),
                _ => String::new(),
            };
            (resent, phrase + &detail)
        }
        Spent::InVain => (resent, phrase),
        _ => (None, phrase),
    };
    Some(join(cause, &inflect(&effect, values), band, (bad, at)))
}

/// Completes a sentence about a place.
fn join(
    cause: Option<String>,
    effect: &str,
    band: Band<'_>,
    (run, at): (&Profile, &str),
) -> String {
    let is_named = cause
        .as_ref()
        .is_some_and(|cause| cause.contains(run.label(at)));
    let effect = effect.replace("@'s", if is_named { "its" } else { "@'s" });
    let subject = if matches!(band.statistic, "mean" | "p50") {
        "requests"
    } else {
        "the slowest requests"
    };
    because(cause, format!("{subject} {}", run.locate(&effect, at)))
}

/// What requests do during a part of their latency.
fn activity(spent: Spent) -> &'static str {
    match spent {
        Spent::Queue => "wait {longer|less} in @'s queue",
        Spent::Work => "spend {longer|less time} being processed at @",
        Spent::Inside => "wait {longer|less} for disks, replicas or locks at @",
        Spent::Travel => "spend {longer|less time} on the network between ^ and @",
        Spent::Gate => "wait {longer|less} for a permit or a connection to call @",
        Spent::Backoff => "wait {longer|less} between retries of calls to @",
        Spent::InVain => "lose {more|less} time on attempts that @ fails or does not answer",
        Spent::Standstill | Spent::Rest => "wait {longer|less} for @ while it is down or paused",
    }
}
