//! Cache metrics: the hit ratio, and writes lost in a crash.

use netsplit_base::collections::SortedSet;
use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, Derived, DisplayPriority, EvaluationContext, IN_TRANSIT, Loss, LossDefinition,
    MetricDefinition, Observer, TimeAxis, checked_ratio, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::recording::accesses::accesses;
use netsplit_engine::vocabulary::{Observed, Outcome, Verb};

use super::plan::Settings;

/// The observer of caches.
pub(in crate::node_kinds) const CACHES: Observer = Observer {
    metrics: &[MetricDefinition {
        id: "hit_ratio",
        name: "Hit ratio",
        unit: Unit::Share,
        better: Polarity::Higher,
        shown: DisplayPriority::First,
        line: Some(("hits", "hits")),
        text: "Cache hit ratio: the percentage of cache lookups in the measurement window that found an unexpired entry. A lookup that fails, for example because the cache is down, counts as a miss; a lab counts only the lookups that reach its cache. A lookup that waits for another request to load the value (request coalescing) counts as a cache miss.",
        applies: has_caches,
        measure: hit_ratio,
        note: no_note,
    }],
    charts: &[ChartDefinition {
        id: "hits",
        title: "Hit ratio",
        unit: Unit::Share,
        applies: has_caches,
        lines: |facts| {
            let time_axis = TimeAxis::of(facts.recording);
            let lookups = facts.get::<Lookups>();
            let count = |only_hits: bool| {
                let matching_lookups = lookups.0.iter().filter(|(_, hit)| *hit || !only_hits);
                time_axis.count(matching_lookups.map(|(at, _)| *at))
            };
            vec![Line::new("hits", time_axis.shares(&count(true), &count(false)))]
        },
    }],
    losses: &[LossDefinition { applies: writes_behind, find: losses }],
    ..Observer::NONE
};

fn has_caches(plan: &Plan) -> bool {
    plan.nodes_with::<Settings>().next().is_some()
}

fn writes_behind(plan: &Plan) -> bool {
    let mut caches = plan.nodes_with::<Settings>();
    caches.any(|(_, settings)| settings.delay.is_some())
}

/// The time of every lookup, and whether it hit.
struct Lookups(Vec<(Instant, bool)>);

impl Derived for Lookups {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(if facts.plan.source.is_lab {
            lookups_at_caches(facts)
        } else {
            lookups_of_callers(facts)
        })
    }
}

/// The lookups that reached a cache. A lab teaches how well a cache holds its keys.
fn lookups_at_caches(facts: &EvaluationContext<'_>) -> Vec<(Instant, bool)> {
    let observations = facts.recording.observations.iter();
    let lookups = observations.filter_map(|observation| match observation.what {
        Observed::Lookup { hit } => Some((observation.at, hit)),
        _ => None,
    });
    lookups.collect()
}

/// The lookups as their callers saw them. A lookup that fails or hangs is a miss, even if the cache had the entry.
fn lookups_of_callers(facts: &EvaluationContext<'_>) -> Vec<(Instant, bool)> {
    let lookups = accesses(facts.recording).filter_map(|access| {
        let call = access.call;
        let is_lookup =
            call.kind == Verb::Read && facts.plan.shape.traits[usize::from(call.store)].is_cache;
        let is_in_transit =
            call.outcome.is_none() && call.invoked + IN_TRANSIT >= facts.recording.end;
        let hit = call.outcome == Some(Outcome::Success) && !access.is_miss;
        (is_lookup && !is_in_transit).then_some((call.invoked, hit))
    });
    lookups.collect()
}

fn hit_ratio(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let all_lookups = facts.get::<Lookups>();
    let measured_lookups = all_lookups.0.iter().filter(|(at, _)| (from..to).contains(at));
    let (hits, lookups) = measured_lookups
        .fold((0, 0), |(hits, lookups), (_, hit)| (hits + u64::from(*hit), lookups + 1));
    checked_ratio(hits, lookups)
}

/// Counts the write-behind flushes that may never reach the store, because a crash interrupted them or they failed without a successful retry.
pub(crate) fn unconfirmed_flushes(facts: &EvaluationContext<'_>) -> usize {
    let shape = &facts.plan.shape;
    let caches = facts.plan.nodes_with::<Settings>();
    let caches = caches.filter(|(_, settings)| settings.delay.is_some());
    let routes = caches
        .flat_map(|(node, _)| &shape.routes_of[shape.processes[node.first as usize].node as usize]);
    let calls = routes.flat_map(|route| facts.calls_of(shape.routes[*route as usize].to.into()));
    let mut interrupted_count = 0;
    let mut failed_keys = SortedSet::new();
    for call in calls.filter(|call| call.kind.mutates()) {
        match call.outcome {
            None => {
                interrupted_count += usize::from(call.invoked + IN_TRANSIT < facts.recording.end);
            }
            Some(outcome) if outcome.is_success() => {
                failed_keys.remove(&(call.store, call.key));
            }
            Some(_) => {
                failed_keys
                    .extend((call.invoked < facts.window().1).then_some((call.store, call.key)));
            }
        }
    }
    interrupted_count + failed_keys.len()
}

fn losses(facts: &EvaluationContext<'_>) -> Vec<Loss> {
    let caches = facts.plan.nodes_with::<Settings>();
    let observations = caches.flat_map(|(node, _)| facts.observations_of(node));
    let loss = |observation: &Observation| match observation.what {
        Observed::Lost { key, value } => {
            Some(Loss { at: observation.at, process: observation.process, key, value })
        }
        _ => None,
    };
    observations.filter_map(loss).collect()
}
