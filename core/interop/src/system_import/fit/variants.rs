//! Groups the visits of an endpoint by shape, and estimates how self times correlate within a request.

use std::collections::BTreeMap;

use super::graph::{Endpoint, EndpointId, Graph};
use super::shape::{self, Part};
use super::statistics::Sorted;
use crate::system_import::traces::{Role, VisitId, Visits};

/// The most frequent shapes of an endpoint are kept, up to this number.
const MAX_SHAPES: usize = 12;

/// The other visits are divided into this many groups by duration, each represented by its median visit.
const STRATA: usize = 8;

/// Maximum total steps of the frequent shapes. The same limit applies to the strata.
const MAX_STEPS: usize = 200;

/// Minimum number of traces for estimating a correlation.
const MIN_CORRELATION_TRACES: usize = 30;

/// Visits of an endpoint that make the same calls.
#[derive(Debug)]
pub(super) struct Variant {
    pub(super) shape: Vec<Part>,
    /// Each visit with its self time.
    pub(super) visits: Vec<(VisitId, u64)>,
    pub(super) self_times: Sorted,
}

impl Variant {
    fn new(shape: Vec<Part>, visits: Vec<(VisitId, u64)>) -> Self {
        let self_times = Sorted::of(visits.iter().map(|visit| visit.1));
        Self {
            shape,
            visits,
            self_times,
        }
    }
}

/// True if a visit failed after one of its awaited calls did.
pub(super) fn inherits_error(id: VisitId, visits: &Visits) -> bool {
    let failed = |callee: VisitId| visits[callee].failed() && !visits[callee].is_async;
    visits[id].is_error && visits[id].callees.clone().any(failed)
}

/// The variants of an endpoint, the most frequent first.
pub(super) fn of(endpoint: &Endpoint, visits: &Visits, graph: &Graph) -> Vec<Variant> {
    // The model cuts a request short when a call fails, so visits that were cut short must not be a variant too.
    let mut complete = endpoint.visits.clone();
    complete.retain(|id| !inherits_error(*id, visits));
    let fitted = if complete.is_empty() {
        &endpoint.visits
    } else {
        &complete
    };
    let mut by_shape: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for id in fitted {
        let (shape, self_time) = shape::of(*id, visits, graph);
        by_shape.entry(shape).or_default().push((*id, self_time));
    }
    let mut shapes: Vec<_> = by_shape.into_iter().collect();
    shapes.sort_by_key(|(_, members)| usize::MAX - members.len());
    let mut steps = 0;
    let fits = |(shape, _): &&(Vec<Part>, _)| {
        steps += shape::size(shape);
        steps <= MAX_STEPS
    };
    let kept = shapes.iter().take(MAX_SHAPES).take_while(fits).count();
    let rare = shapes.split_off(kept);
    let frequent = shapes
        .into_iter()
        .map(|(shape, members)| Variant::new(shape, members));
    frequent.chain(strata(&rare, visits)).collect()
}

/// A shape, and its visits with their self times.
type Group = (Vec<Part>, Vec<(VisitId, u64)>);

fn strata(rare: &[Group], visits: &Visits) -> Vec<Variant> {
    let members =
        (rare.iter()).flat_map(|(shape, members)| members.iter().map(move |visit| (shape, *visit)));
    let mut members: Vec<_> = members.collect();
    members.sort_by_key(|(_, (id, _))| visits[*id].duration);
    let largest = rare.iter().map(|(shape, _)| shape::size(shape)).max();
    let count = (MAX_STEPS / largest.unwrap_or_default().max(1)).clamp(1, STRATA);
    let stratum = |members: &[(&Vec<Part>, (VisitId, u64))]| {
        let shape = members[members.len() / 2].0.clone();
        Variant::new(shape, members.iter().map(|member| member.1).collect())
    };
    let size = members.len().div_ceil(count).max(1);
    members.chunks(size).map(stratum).collect()
}

/// Sums over the steps of one request: of each step's spread, and of its spread times its standardised rank.
#[derive(Clone, Copy, Default)]
struct Sums {
    spreads: [f64; 2],
    scores: [f64; 2],
}

impl Sums {
    fn add(&mut self, spread: f64, score: f64) {
        for (sum, value) in [
            (&mut self.spreads, spread),
            (&mut self.scores, spread * score),
        ] {
            *sum = [sum[0] + value, sum[1] + value * value];
        }
    }
}

/// The sum of the products of all pairs, from the sum and the sum of squares.
fn pairs([sum, squares]: [f64; 2]) -> f64 {
    sum * sum - squares
}

/// For each entry point, the mean rank correlation between two self times of one request, weighted by their spreads.
pub(super) fn correlations(
    variants: &[Vec<Variant>],
    visits: &Visits,
    graph: &Graph,
) -> BTreeMap<EndpointId, f64> {
    let mut requests: BTreeMap<VisitId, Sums> = BTreeMap::new();
    for variant in variants.iter().flatten() {
        let spread = (variant.self_times.quantile(0.9) - variant.self_times.quantile(0.1)) as f64;
        for (id, self_time) in &variant.visits {
            let visit = &visits[*id];
            if visit.role == Role::Service && (!visit.is_async || visit.caller.is_none()) {
                let score = (variant.self_times.rank(*self_time) - 0.5) * 12.0_f64.sqrt();
                requests.entry(visit.root).or_default().add(spread, score);
            }
        }
    }
    let mut entries: BTreeMap<_, (usize, f64, f64)> = BTreeMap::new();
    for (root, sums) in requests {
        let entry = entries.entry(graph.endpoint_of[root]).or_default();
        *entry = (
            entry.0 + 1,
            entry.1 + pairs(sums.scores),
            entry.2 + pairs(sums.spreads),
        );
    }
    entries.retain(|_, (count, _, weight)| *count >= MIN_CORRELATION_TRACES && *weight > 0.0);
    let correlation =
        |(entry, (_, sum, weight)): (_, (_, f64, f64))| (entry, (sum / weight).clamp(0.0, 1.0));
    entries.into_iter().map(correlation).collect()
}
