//! Groups the visits of an endpoint by shape, and estimates how self times correlate within a request.

use std::collections::BTreeMap;

use super::graph::{Endpoint, EndpointId, Graph};
use super::shape::{self, ShapeStep};
use super::statistics::SortedSamples;
use crate::system_import::traces::{Role, VisitId, Visits};

/// The most frequent shapes of an endpoint are kept, up to this number.
const MAX_SHAPES: usize = 12;

/// Visits with rare shapes are divided by duration into at most this many groups (strata). Each group uses the shape of its median visit.
const MAX_STRATA: usize = 8;

/// Maximum total steps of the frequent shapes. The same limit applies to the strata.
const MAX_STEPS: usize = 200;

/// Minimum number of traces for estimating a correlation.
const MIN_CORRELATION_TRACES: usize = 30;

/// Visits of an endpoint that make the same calls.
#[derive(Debug)]
pub(super) struct Variant {
    pub(super) shape: Vec<ShapeStep>,
    /// Each visit with its self time.
    pub(super) visits: Vec<(VisitId, u64)>,
    pub(super) self_times: SortedSamples,
}

impl Variant {
    fn new(shape: Vec<ShapeStep>, visits: Vec<(VisitId, u64)>) -> Self {
        let self_times = SortedSamples::of(visits.iter().map(|visit| visit.1));
        Self { shape, visits, self_times }
    }
}

/// True if a visit failed after one of its awaited calls did.
pub(super) fn inherits_error(id: VisitId, visits: &Visits) -> bool {
    let is_awaited_failure = |callee: VisitId| visits[callee].failed() && !visits[callee].is_async;
    visits[id].is_error && visits[id].callees.clone().any(is_awaited_failure)
}

/// The variants of an endpoint, the most frequent first.
pub(super) fn for_endpoint(endpoint: &Endpoint, visits: &Visits, graph: &Graph) -> Vec<Variant> {
    // The simulation already aborts a request when a call fails, so visits aborted by a failed call must not form their own variant.
    let mut complete_visits = endpoint.visits.clone();
    complete_visits.retain(|id| !inherits_error(*id, visits));
    let visits_to_fit =
        if complete_visits.is_empty() { &endpoint.visits } else { &complete_visits };
    let mut by_shape: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for id in visits_to_fit {
        let (shape, self_time) = shape::shape_and_self_time(*id, visits, graph);
        by_shape.entry(shape).or_default().push((*id, self_time));
    }
    let mut shapes: Vec<_> = by_shape.into_iter().collect();
    shapes.sort_by_key(|(_, members)| usize::MAX - members.len());
    let mut step_count = 0;
    let fits_budget = |(shape, _): &&(Vec<ShapeStep>, _)| {
        step_count += shape::size(shape);
        step_count <= MAX_STEPS
    };
    let kept_count = shapes.iter().take(MAX_SHAPES).take_while(fits_budget).count();
    let rare_shapes = shapes.split_off(kept_count);
    let frequent_variants = shapes.into_iter().map(|(shape, members)| Variant::new(shape, members));
    frequent_variants.chain(stratify_rare_shapes(&rare_shapes, visits)).collect()
}

/// A shape, and its visits with their self times.
type ShapeGroup = (Vec<ShapeStep>, Vec<(VisitId, u64)>);

fn stratify_rare_shapes(rare_shapes: &[ShapeGroup], visits: &Visits) -> Vec<Variant> {
    let members = (rare_shapes.iter())
        .flat_map(|(shape, members)| members.iter().map(move |visit| (shape, *visit)));
    let mut members: Vec<_> = members.collect();
    members.sort_by_key(|(_, (id, _))| visits[*id].duration);
    let max_shape_size = rare_shapes.iter().map(|(shape, _)| shape::size(shape)).max();
    let stratum_count =
        (MAX_STEPS / max_shape_size.unwrap_or_default().max(1)).clamp(1, MAX_STRATA);
    let stratum = |members: &[(&Vec<ShapeStep>, (VisitId, u64))]| {
        let shape = members[members.len() / 2].0.clone();
        Variant::new(shape, members.iter().map(|member| member.1).collect())
    };
    let stratum_size = members.len().div_ceil(stratum_count).max(1);
    members.chunks(stratum_size).map(stratum).collect()
}

/// Running `[sum, sum of squares]` totals over the steps of one request. `spreads` sums each step's spread (p90 minus p10), and `weighted_scores` sums the
/// spread times the step's standardised rank.
#[derive(Clone, Copy, Default)]
struct CorrelationSums {
    spreads: [f64; 2],
    weighted_scores: [f64; 2],
}

impl CorrelationSums {
    fn add(&mut self, spread: f64, score: f64) {
        for (sum, value) in
            [(&mut self.spreads, spread), (&mut self.weighted_scores, spread * score)]
        {
            *sum = [sum[0] + value, sum[1] + value * value];
        }
    }
}

/// The sum of the products of all pairs, from the sum and the sum of squares.
fn pairwise_product_sum([sum, squares]: [f64; 2]) -> f64 {
    sum * sum - squares
}

/// For each entry point, the mean rank correlation between two self times of one request, weighted by their spreads.
pub(super) fn correlations(
    variants: &[Vec<Variant>],
    visits: &Visits,
    graph: &Graph,
) -> BTreeMap<EndpointId, f64> {
    let mut sums_by_request: BTreeMap<VisitId, CorrelationSums> = BTreeMap::new();
    for variant in variants.iter().flatten() {
        let spread = (variant.self_times.quantile(0.9) - variant.self_times.quantile(0.1)) as f64;
        for (id, self_time) in &variant.visits {
            let visit = &visits[*id];
            if visit.role == Role::Service && (!visit.is_async || visit.caller.is_none()) {
                let score =
                    (variant.self_times.percentile_rank(*self_time) - 0.5) * 12.0_f64.sqrt();
                sums_by_request.entry(visit.root).or_default().add(spread, score);
            }
        }
    }
    let mut totals_by_entry_point: BTreeMap<_, (usize, f64, f64)> = BTreeMap::new();
    for (root, sums) in sums_by_request {
        let entry = totals_by_entry_point.entry(graph.endpoint_of[root]).or_default();
        *entry = (
            entry.0 + 1,
            entry.1 + pairwise_product_sum(sums.weighted_scores),
            entry.2 + pairwise_product_sum(sums.spreads),
        );
    }
    totals_by_entry_point
        .retain(|_, (count, _, weight)| *count >= MIN_CORRELATION_TRACES && *weight > 0.0);
    let correlation =
        |(entry, (_, sum, weight)): (_, (_, f64, f64))| (entry, (sum / weight).clamp(0.0, 1.0));
    totals_by_entry_point.into_iter().map(correlation).collect()
}
