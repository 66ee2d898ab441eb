//! Estimates each node's capacity from how its latency grows with load.
//!
//! A node's *local time* is the duration that its caller observes, minus the downstream calls that the node waits for. It includes queueing at the
//! node, whether inside the server span or before it, and excludes queueing further downstream.

use std::collections::BTreeMap;

use super::graph::group_visits;
use super::levels::{self, LoadLevel};
use super::queueing::{Demand, Resource};
use super::replicas::peak_instance_count;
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
pub(crate) struct CapacityLimit {
    pub(crate) resource: Resource,
    /// The fractions of time that are service time rather than queueing: first inside the server span, then before it. The simulation adds the
    /// queueing back.
    service_time_fractions: [f64; 2],
}

impl CapacityLimit {
    /// The service time of a visit, from its time inside and before the server span.
    pub(super) fn service_time(self, time_in_span: u64, time_before_span: u64) -> u64 {
        (time_in_span as f64 * self.service_time_fractions[0]
            + time_before_span as f64 * self.service_time_fractions[1]) as u64
    }
}

/// The capacity limits fitted to recordings at several loads. Empty if there is only one load.
#[derive(Default, Debug)]
pub(crate) struct Capacity {
    /// Requests per second of the lowest level.
    pub(crate) lowest_rate: Option<f64>,
    /// The load levels above the lowest, in ascending order of rate.
    pub(crate) higher_levels: Vec<LoadLevel>,
    /// The number of traces in recordings that are too short to form a load level.
    pub(crate) omitted_trace_count: usize,
    limits: BTreeMap<NodeKey, CapacityLimit>,
}

impl Capacity {
    /// Fits the capacity limits, and reduces `visits` to those of the lowest load level.
    pub(crate) fn fit(visits: &mut Visits, sampling: f64) -> Self {
        let (mut higher, omitted) = levels::split_by_load(visits, sampling);
        if higher.is_empty() {
            return Self::default();
        }
        let lowest_level = higher.remove(0);
        let higher_samples: Vec<_> = higher.iter().map(statistics_by_node).collect();
        let fit_node = |(key, baseline): (NodeKey, NodeStatistics)| {
            let node_samples: Vec<_> =
                higher_samples.iter().filter_map(|level| level.get(&key)).collect();
            Some((key, fit_limit(&baseline, &node_samples, key.1)?))
        };
        let limits = statistics_by_node(&lowest_level).into_iter().filter_map(fit_node).collect();
        *visits = lowest_level.visits;
        Self {
            lowest_rate: Some(lowest_level.rate),
            higher_levels: higher,
            omitted_trace_count: omitted,
            limits,
        }
    }

    pub(super) fn limit(&self, node: NodeKey) -> Option<CapacityLimit> {
        self.limits.get(&node).copied()
    }

    /// The highest recorded rate, as a multiple of the lowest.
    pub(crate) fn peak_load_factor(&self) -> f64 {
        let rates = self.higher_levels.last().zip(self.lowest_rate);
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
        let sum_of_squares: f64 = seconds.iter().map(|time| (time - mean) * (time - mean)).sum();
        Self { count, mean, variance: sum_of_squares / count }
    }
}

/// Statistics of one node's visits at one load level. Times are in seconds.
struct NodeStatistics {
    /// Visits per second.
    rate: f64,
    replicas: f64,
    /// The local time of each operation.
    local_time_by_operation: BTreeMap<Name, Moments>,
    quantiles: SortedSamples,
    local_time: Moments,
    caller_observed_time: Moments,
    /// The mean time by which the caller's span exceeds the server span.
    mean_caller_overhead: f64,
    /// The lower quartile of the per-visit excess, which is treated as network latency.
    network_time: f64,
}

fn statistics_by_node(level: &LoadLevel) -> BTreeMap<NodeKey, NodeStatistics> {
    let visits = &level.visits;
    let rate_per_trace = level.rate / visits.roots().count() as f64;
    let node_statistics = |ids: &[VisitId]| {
        let node_visits = || ids.iter().map(|id| &visits[*id]);
        let local_times: Vec<_> = node_visits().map(|visit| local_time(visit, visits)).collect();
        let operation_moments = |(name, indices): (Name, Vec<usize>)| {
            (name, Moments::of(indices.iter().map(|index| local_times[*index])))
        };
        let operations = group_visits(node_visits().map(|visit| visit.operation).enumerate());
        NodeStatistics {
            rate: rate_per_trace * ids.len() as f64,
            replicas: peak_instance_count(ids, visits).max(1) as f64,
            local_time_by_operation: operations.into_iter().map(operation_moments).collect(),
            local_time: Moments::of(local_times.iter().copied()),
            quantiles: SortedSamples::of(local_times),
            caller_observed_time: Moments::of(
                node_visits().map(|visit| visit.caller_duration.max(visit.duration)),
            ),
            mean_caller_overhead: Moments::of(node_visits().map(Visit::caller_overhead)).mean,
            network_time: SortedSamples::of(node_visits().map(Visit::caller_overhead))
                .quantile(0.25) as f64
                / 1e9,
        }
    };
    let visits_by_node =
        group_visits(visits.iter().map(|(id, visit)| (id, (visit.node, visit.role))));
    (visits_by_node.into_iter())
        .filter(|((_, role), ids)| *role != Role::Broker && ids.len() >= MIN_VISITS)
        .map(|(key, ids)| (key, node_statistics(&ids)))
        .collect()
}

fn local_time(visit: &Visit, visits: &Visits) -> u64 {
    let mut awaited_time = 0_u64;
    let mut covered_until = 0;
    let callees = visits.0[visit.callees.clone()].iter();
    for callee in callees.filter(|callee| !callee.is_async) {
        let end = callee.start.saturating_add(callee.caller_duration);
        awaited_time =
            awaited_time.saturating_add(end.saturating_sub(callee.start.max(covered_until)));
        covered_until = covered_until.max(end);
    }
    visit.duration.saturating_sub(awaited_time) + visit.caller_overhead()
}

/// Computes a node's demand at one load level. Each operation is compared with its own baseline, so the request mix may differ between levels.
fn estimate_demand(sample: &NodeStatistics, baseline: &NodeStatistics) -> Demand {
    let mut growth = 0.0;
    let mut variance = 0.0;
    for (name, current) in &sample.local_time_by_operation {
        if let Some(reference) = baseline.local_time_by_operation.get(name) {
            let share = current.count / sample.local_time.count;
            growth += share * (current.mean - reference.mean);
            variance += share
                * share
                * (current.variance / current.count + reference.variance / reference.count);
        }
    }
    let base_total = (baseline.caller_observed_time.mean - baseline.network_time).max(1e-9);
    Demand {
        rate_per_replica: sample.rate / sample.replicas,
        replicas: sample.replicas,
        total_time: (sample.caller_observed_time.mean - baseline.network_time).max(1e-9),
        variability: baseline.caller_observed_time.variance / (base_total * base_total),
        self_time: (sample.local_time.mean - baseline.network_time).max(1e-9),
        self_time_growth: growth,
        growth_standard_error: f64::sqrt(variance),
    }
}

/// Fits a node's capacity limit. Returns `None` if the recordings show no limit.
fn fit_limit(
    baseline: &NodeStatistics,
    higher_samples: &[&NodeStatistics],
    role: Role,
) -> Option<CapacityLimit> {
    let lowest_demand = estimate_demand(baseline, baseline);
    let higher_demands: Vec<_> =
        higher_samples.iter().map(|sample| estimate_demand(sample, baseline)).collect();
    let levels = higher_demands.iter().zip(higher_samples);
    let (peak_demand, peak_sample) = levels
        .max_by(|(left, _), (right, _)| left.rate_per_replica.total_cmp(&right.rate_per_replica))?;
    // A heavy tail makes the mean noisy, and can hide growth that the median shows.
    let is_significant = peak_demand.self_time_growth
        > MIN_Z_SCORE * peak_demand.growth_standard_error
        || peak_sample.quantiles.confidence_interval(0.5)[0]
            > baseline.quantiles.confidence_interval(0.5)[1];
    let best_fit = |candidates: Vec<Resource>, holding_time: f64| {
        let is_visible = is_significant && peak_demand.self_time_growth > MIN_GROWTH * holding_time;
        is_visible.then(|| Resource::best_fit(candidates, &lowest_demand, &higher_demands))?
    };
    let threads = best_fit(Resource::thread_candidates(peak_demand), lowest_demand.total_time);
    let no_wait_probability =
        threads.map_or(1.0, |threads| 1.0 - threads.wait_probability(peak_demand));
    let expected_fast_time =
        baseline.quantiles.quantile(FAST_QUANTILE / no_wait_probability.max(FAST_QUANTILE)) as f64;
    let is_gradual = peak_sample.quantiles.quantile(FAST_QUANTILE) as f64
        > GRADUAL_SLOWDOWN * expected_fast_time;
    let resource = if is_gradual && role == Role::Service {
        best_fit(Resource::cpu_candidates(), lowest_demand.self_time)?
    } else {
        threads?
    };
    // Subtract the queueing time from the time before the server span first, and any remainder from the time inside it.
    let wait = resource.baseline_queue_time(&lowest_demand);
    let time_before_span = (baseline.mean_caller_overhead - baseline.network_time).max(0.0);
    let service_fraction = |time: f64, wait: f64| (1.0 - wait / time.max(1e-9)).clamp(0.0, 1.0);
    Some(CapacityLimit {
        resource,
        service_time_fractions: [
            service_fraction(lowest_demand.self_time - time_before_span, wait - time_before_span),
            service_fraction(time_before_span, wait),
        ],
    })
}
