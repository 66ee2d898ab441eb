//! Estimates each node's capacity from how its latency grows with load.
//!
//! A node's *local time* is the duration that its caller observes, minus the downstream calls that the node waits for. It includes queueing at the
//! node, whether inside the server span or before it, and excludes queueing further downstream.

use std::collections::BTreeMap;

use super::graph::group;
use super::levels::{self, Level};
use super::queueing::{Demand, Resource};
use super::replicas::instances;
use super::statistics::SortedSamples;
use crate::system_import::traces::{Name, Role, Visit, VisitId, Visits};

/// The minimum number of visits (requests handled) that a node needs at a load level to be fitted.
const MIN_VISITS: usize = 30;

/// Latency growth is significant if it exceeds this many standard errors. The threshold is high because successive waiting times are correlated.
const MIN_Z_SCORE: f64 = 4.0;

/// Latency growth must also exceed this fraction of the time that a request holds the thread or CPU.
const MIN_GROWTH: f64 = 0.05;

/// Queueing for threads does not delay the fastest requests. If even those are slower than expected by this factor, the slowdown is attributed to CPU
/// sharing.
const GRADUAL_SLOWDOWN: f64 = 1.1;

/// The quantile that stands for the fastest requests.
const FAST_QUANTILE: f64 = 0.1;

type NodeKey = ((Name, Name), Role);

/// The fitted capacity limit of a node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limit {
    pub(crate) resource: Resource,
    /// The fractions of time that are service time rather than queueing: first inside the server span, then before it. The simulation adds the
    /// queueing back.
    kept: [f64; 2],
}

impl Limit {
    /// The service time of a visit, from its time inside and before the server span.
    pub(super) fn service_time(self, time_in_span: u64, time_before_span: u64) -> u64 {
        (time_in_span as f64 * self.kept[0] + time_before_span as f64 * self.kept[1]) as u64
    }
}

/// The capacity limits fitted to recordings at several loads. Empty if there is only one load.
#[derive(Default, Debug)]
pub(crate) struct Capacity {
    /// Requests per second of the lowest level.
    pub(crate) lowest_rate: Option<f64>,
    /// The load levels above the lowest, in ascending order of rate.
    pub(crate) higher: Vec<Level>,
    /// The number of traces in recordings that are too short to form a load level.
    pub(crate) omitted: usize,
    limits: BTreeMap<NodeKey, Limit>,
}

impl Capacity {
    /// Fits the capacity limits, and reduces `visits` to those of the lowest load level.
    pub(crate) fn fit(visits: &mut Visits, sampling: f64) -> Self {
        let (mut higher, omitted) = levels::of(visits, sampling);
        if higher.is_empty() {
            return Self::default();
        }
        let lowest_level = higher.remove(0);
        let higher_samples: Vec<_> = higher.iter().map(samples).collect();
        let fit_node = |(key, baseline): (NodeKey, Sample)| {
            let node_samples: Vec<_> = higher_samples
                .iter()
                .filter_map(|level| level.get(&key))
                .collect();
            Some((key, limit(&baseline, &node_samples, key.1)?))
        };
        let limits = samples(&lowest_level)
            .into_iter()
            .filter_map(fit_node)
            .collect();
        *visits = lowest_level.visits;
        Self {
            lowest_rate: Some(lowest_level.rate),
            higher,
            omitted,
            limits,
        }
    }

    pub(super) fn limit(&self, node: NodeKey) -> Option<Limit> {
        self.limits.get(&node).copied()
    }

    /// The highest recorded rate, as a multiple of the lowest.
    pub(crate) fn peak(&self) -> f64 {
        let rates = self.higher.last().zip(self.lowest_rate);
        rates.map_or(1.0, |(highest, lowest)| highest.rate / lowest)
    }
}

/// The mean and variance of times, in seconds.
#[derive(Clone, Copy)]
struct Moments {
    count: f64,
    mean: f64,
    variance: f64,
}

impl Moments {
    fn of(nanos: impl Iterator<Item = u64>) -> Self {
        let seconds: Vec<_> = nanos.map(|nanos| nanos as f64 / 1e9).collect();
        let count = seconds.len() as f64;
        let mean = seconds.iter().sum::<f64>() / count;
        let sum_of_squares: f64 = seconds
            .iter()
            .map(|time| (time - mean) * (time - mean))
            .sum();
        Self {
            count,
            mean,
            variance: sum_of_squares / count,
        }
    }
}

/// Statistics of one node's visits at one load level. Times are in seconds.
struct Sample {
    /// Visits per second.
    rate: f64,
    replicas: f64,
    /// The local time of each operation.
    operations: BTreeMap<Name, Moments>,
    quantiles: SortedSamples,
    local: Moments,
    observed: Moments,
    /// The mean time by which the caller's span exceeds the server span.
    excess: f64,
    /// The lower quartile of the per-visit excess, which is treated as network latency.
    network: f64,
}

fn samples(level: &Level) -> BTreeMap<NodeKey, Sample> {
    let visits = &level.visits;
    let rate_per_trace = level.rate / visits.roots().count() as f64;
    let sample = |ids: &[VisitId]| {
        let node_visits = || ids.iter().map(|id| &visits[*id]);
        let times: Vec<_> = node_visits()
            .map(|visit| local_time(visit, visits))
            .collect();
        let operation_moments = |(name, indices): (Name, Vec<usize>)| {
            (name, Moments::of(indices.iter().map(|index| times[*index])))
        };
        let operations = group(node_visits().map(|visit| visit.operation).enumerate());
        Sample {
            rate: rate_per_trace * ids.len() as f64,
            replicas: instances(ids, visits).max(1) as f64,
            operations: operations.into_iter().map(operation_moments).collect(),
            local: Moments::of(times.iter().copied()),
            quantiles: SortedSamples::of(times),
            observed: Moments::of(node_visits().map(|visit| visit.observed.max(visit.duration))),
            excess: Moments::of(node_visits().map(Visit::excess)).mean,
            network: SortedSamples::of(node_visits().map(Visit::excess)).quantile(0.25) as f64
                / 1e9,
        }
    };
    let nodes = group(
        visits
            .iter()
            .map(|(id, visit)| (id, (visit.node, visit.role))),
    );
    (nodes.into_iter())
        .filter(|((_, role), ids)| *role != Role::Broker && ids.len() >= MIN_VISITS)
        .map(|(key, ids)| (key, sample(&ids)))
        .collect()
}

fn local_time(visit: &Visit, visits: &Visits) -> u64 {
    let (mut awaited_time, mut covered_until) = (0_u64, 0);
    let callees = visits.0[visit.callees.clone()].iter();
    for callee in callees.filter(|callee| !callee.is_async) {
        let end = callee.start.saturating_add(callee.observed);
        awaited_time =
            awaited_time.saturating_add(end.saturating_sub(callee.start.max(covered_until)));
        covered_until = covered_until.max(end);
    }
    visit.duration.saturating_sub(awaited_time) + visit.excess()
}

/// Computes a node's demand at one load level. Each operation is compared with its own baseline, so the request mix may differ between levels.
fn demand(sample: &Sample, baseline: &Sample) -> Demand {
    let (mut growth, mut variance) = (0.0, 0.0);
    for (name, current) in &sample.operations {
        if let Some(reference) = baseline.operations.get(name) {
            let share = current.count / sample.local.count;
            growth += share * (current.mean - reference.mean);
            variance += share
                * share
                * (current.variance / current.count + reference.variance / reference.count);
        }
    }
    let base_total = (baseline.observed.mean - baseline.network).max(1e-9);
    Demand {
        rate: sample.rate / sample.replicas,
        replicas: sample.replicas,
        total: (sample.observed.mean - baseline.network).max(1e-9),
        variability: baseline.observed.variance / (base_total * base_total),
        self_time: (sample.local.mean - baseline.network).max(1e-9),
        growth,
        noise: f64::sqrt(variance),
    }
}

/// Fits a node's capacity limit. Returns `None` if the recordings show no limit.
fn limit(baseline: &Sample, higher_samples: &[&Sample], role: Role) -> Option<Limit> {
    let lowest_demand = demand(baseline, baseline);
    let higher_demands: Vec<_> = higher_samples
        .iter()
        .map(|sample| demand(sample, baseline))
        .collect();
    let levels = higher_demands.iter().zip(higher_samples);
    let (peak_demand, peak_sample) =
        levels.max_by(|(left, _), (right, _)| left.rate.total_cmp(&right.rate))?;
    // A heavy tail makes the mean noisy, and can hide growth that the median shows.
    let is_significant = peak_demand.growth > MIN_Z_SCORE * peak_demand.noise
        || peak_sample.quantiles.interval(0.5)[0] > baseline.quantiles.interval(0.5)[1];
    let best_fit = |candidates: Vec<Resource>, holding_time: f64| {
        let is_visible = is_significant && peak_demand.growth > MIN_GROWTH * holding_time;
        is_visible.then(|| Resource::best(candidates, &lowest_demand, &higher_demands))?
    };
    let threads = best_fit(Resource::thread_counts(peak_demand), lowest_demand.total);
    let no_wait_probability =
        threads.map_or(1.0, |threads| 1.0 - threads.wait_probability(peak_demand));
    let expected_fast_time = baseline
        .quantiles
        .quantile(FAST_QUANTILE / no_wait_probability.max(FAST_QUANTILE))
        as f64;
    let is_gradual = peak_sample.quantiles.quantile(FAST_QUANTILE) as f64
        > GRADUAL_SLOWDOWN * expected_fast_time;
    let resource = if is_gradual && role == Role::Service {
        best_fit(Resource::cpu_shares(), lowest_demand.self_time)?
    } else {
        threads?
    };
    // Subtract the queueing time from the time before the server span first, and any remainder from the time inside it.
    let wait = resource.included_wait(&lowest_demand);
    let time_before_span = (baseline.excess - baseline.network).max(0.0);
    let service_fraction = |time: f64, wait: f64| (1.0 - wait / time.max(1e-9)).clamp(0.0, 1.0);
    Some(Limit {
        resource,
        kept: [
            service_fraction(
                lowest_demand.self_time - time_before_span,
                wait - time_before_span,
            ),
            service_fraction(time_before_span, wait),
        ],
    })
}
