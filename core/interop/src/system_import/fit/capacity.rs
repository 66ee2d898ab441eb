//! Fits the capacity of each node to the growth of its time with load.
//!
//! A node's *local time* is the duration that its caller observes, less the node's awaited calls. It includes queueing, whether that
//! happens inside the server span or before it, and excludes queueing further downstream.

use std::collections::BTreeMap;

use super::graph::group;
use super::levels::{self, Level};
use super::queueing::{Demand, Resource};
use super::replicas::instances;
use super::statistics::Sorted;
use crate::system_import::traces::{Name, Role, Visit, VisitId, Visits};

/// Minimum number of visits of a node that a level needs.
const MIN_VISITS: usize = 30;

/// Growth must exceed this many standard errors. That is more than usual, because successive waits are correlated.
const SIGNIFICANCE: f64 = 4.0;

/// Growth must also exceed this fraction of the time for which the resource is held.
const MIN_GROWTH: f64 = 0.05;

/// A queue for threads leaves the fastest requests alone. If they are slower than expected by this factor, growth is gradual.
const GRADUAL_SLOWDOWN: f64 = 1.1;

/// The quantile that stands for the fastest requests.
const FAST_QUANTILE: f64 = 0.1;

type NodeKey = ((Name, Name), Role);

/// The fitted limit of a node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limit {
    pub(crate) resource: Resource,
    /// The fractions of the time inside and before the server span that are service time. The model adds the waiting itself.
    kept: [f64; 2],
}

impl Limit {
    /// The service time of a visit, from its time inside and before the server span.
    pub(super) fn service_time(self, inside: u64, before: u64) -> u64 {
        (inside as f64 * self.kept[0] + before as f64 * self.kept[1]) as u64
    }
}

/// The capacity limits fitted to recordings at several loads. Empty if there is only one load.
#[derive(Default, Debug)]
pub(crate) struct Capacity {
    /// Requests per second of the lowest level.
    pub(crate) lowest_rate: Option<f64>,
    /// The other levels, in ascending order.
    pub(crate) higher: Vec<Level>,
    /// The number of traces in recordings that are too short to be a level.
    pub(crate) omitted: usize,
    limits: BTreeMap<NodeKey, Limit>,
}

impl Capacity {
    /// Fits the limits, and leaves only the lowest level in `visits`.
    pub(crate) fn fit(visits: &mut Visits, sampling: f64) -> Self {
        let (mut higher, omitted) = levels::of(visits, sampling);
        if higher.is_empty() {
            return Self::default();
        }
        let lowest = higher.remove(0);
        let others: Vec<_> = higher.iter().map(samples).collect();
        let fit = |(key, base): (NodeKey, Sample)| {
            let others: Vec<_> = others.iter().filter_map(|level| level.get(&key)).collect();
            Some((key, limit(&base, &others, key.1)?))
        };
        let limits = samples(&lowest).into_iter().filter_map(fit).collect();
        *visits = lowest.visits;
        Self {
            lowest_rate: Some(lowest.rate),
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
        let squares: f64 = seconds
            .iter()
            .map(|time| (time - mean) * (time - mean))
            .sum();
        Self {
            count,
            mean,
            variance: squares / count,
        }
    }
}

/// The visits of a node at one level. Times are seconds.
struct Sample {
    /// Visits per second.
    rate: f64,
    replicas: f64,
    /// The local time of each operation.
    operations: BTreeMap<Name, Moments>,
    quantiles: Sorted,
    local: Moments,
    observed: Moments,
    /// The mean time by which the caller's span exceeds the server span.
    excess: f64,
    /// The lower quartile of that time, which counts as network latency.
    network: f64,
}

fn samples(level: &Level) -> BTreeMap<NodeKey, Sample> {
    let visits = &level.visits;
    let per_trace = level.rate / visits.roots().count() as f64;
    let sample = |ids: &[VisitId]| {
        let node_visits = || ids.iter().map(|id| &visits[*id]);
        let times: Vec<_> = node_visits()
            .map(|visit| local_time(visit, visits))
            .collect();
        let operation = |(name, places): (Name, Vec<usize>)| {
            (name, Moments::of(places.iter().map(|index| times[*index])))
        };
        let operations = group(node_visits().map(|visit| visit.operation).enumerate());
        Sample {
            rate: per_trace * ids.len() as f64,
            replicas: instances(ids, visits).max(1) as f64,
            operations: operations.into_iter().map(operation).collect(),
            local: Moments::of(times.iter().copied()),
            quantiles: Sorted::of(times),
            observed: Moments::of(node_visits().map(|visit| visit.observed.max(visit.duration))),
            excess: Moments::of(node_visits().map(Visit::excess)).mean,
            network: Sorted::of(node_visits().map(Visit::excess)).quantile(0.25) as f64 / 1e9,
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
    let (mut awaited, mut covered) = (0_u64, 0);
    let callees = visits.0[visit.callees.clone()].iter();
    for callee in callees.filter(|callee| !callee.is_async) {
        let end = callee.start.saturating_add(callee.observed);
        awaited = awaited.saturating_add(end.saturating_sub(callee.start.max(covered)));
        covered = covered.max(end);
    }
    visit.duration.saturating_sub(awaited) + visit.excess()
}

/// The demand at a level. Operations are compared one by one, so that the mix may differ.
fn demand(sample: &Sample, base: &Sample) -> Demand {
    let (mut growth, mut variance) = (0.0, 0.0);
    for (name, now) in &sample.operations {
        if let Some(then) = base.operations.get(name) {
            let share = now.count / sample.local.count;
            growth += share * (now.mean - then.mean);
            variance += share * share * (now.variance / now.count + then.variance / then.count);
        }
    }
    let base_total = (base.observed.mean - base.network).max(1e-9);
    Demand {
        rate: sample.rate / sample.replicas,
        replicas: sample.replicas,
        total: (sample.observed.mean - base.network).max(1e-9),
        variability: base.observed.variance / (base_total * base_total),
        self_time: (sample.local.mean - base.network).max(1e-9),
        growth,
        noise: f64::sqrt(variance),
    }
}

/// `None` if no limit is visible.
fn limit(base: &Sample, others: &[&Sample], role: Role) -> Option<Limit> {
    let lowest = demand(base, base);
    let higher: Vec<_> = others.iter().map(|sample| demand(sample, base)).collect();
    let levels = higher.iter().zip(others);
    let (highest, busiest) =
        levels.max_by(|(left, _), (right, _)| left.rate.total_cmp(&right.rate))?;
    // A heavy tail makes the mean noisy, and can hide growth that the median shows.
    let is_significant = highest.growth > SIGNIFICANCE * highest.noise
        || busiest.quantiles.interval(0.5)[0] > base.quantiles.interval(0.5)[1];
    let best = |candidates: Vec<Resource>, held: f64| {
        let is_visible = is_significant && highest.growth > MIN_GROWTH * held;
        is_visible.then(|| Resource::best(candidates, &lowest, &higher))?
    };
    let threads = best(Resource::thread_counts(highest), lowest.total);
    let immediate = threads.map_or(1.0, |threads| 1.0 - threads.wait_probability(highest));
    let expected = base
        .quantiles
        .quantile(FAST_QUANTILE / immediate.max(FAST_QUANTILE)) as f64;
    let is_gradual = busiest.quantiles.quantile(FAST_QUANTILE) as f64 > GRADUAL_SLOWDOWN * expected;
    let resource = if is_gradual && role == Role::Service {
        best(Resource::cpu_shares(), lowest.self_time)?
    } else {
        threads?
    };
    // The wait is taken from the time before the server span first.
    let wait = resource.included_wait(&lowest);
    let before = (base.excess - base.network).max(0.0);
    let kept = |time: f64, wait: f64| (1.0 - wait / time.max(1e-9)).clamp(0.0, 1.0);
    Some(Limit {
        resource,
        kept: [
            kept(lowest.self_time - before, wait - before),
            kept(before, wait),
        ],
    })
}
