//! Caches: how often they have what is asked for, and what a crash of theirs loses.

use netsplit_base::summary::{Better, Line};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, Course, Facts, Loss, LossDefinition, MetricDefinition, Observer, Shown,
    no_note, share,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;

use super::plan::Settings;

/// Caches.
pub(in crate::node_kinds) const CACHES: Observer = Observer {
    metrics: &[MetricDefinition {
        id: "hit_ratio",
        name: "Hit ratio",
        unit: Unit::Share,
        better: Better::Higher,
        shown: Shown::First,
        line: Some(("hits", "hits")),
        text: "Cache hit ratio: the percentage of cache lookups in the measurement window that found an unexpired entry. A lookup that fails, for example because the cache is down, counts as neither a hit nor a miss. A lookup that waits for another request to load the value (request coalescing) counts as a cache miss.",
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
            let course = Course::of(facts.recording);
            let count = |only_hits: bool| {
                let wanted = look_ups(facts).filter(|(_, hit)| *hit || !only_hits);
                course.count(wanted.map(|(seen, _)| seen.at))
            };
            vec![Line::new(
                "hits",
                course.shares(&count(true), &count(false)),
            )]
        },
    }],
    losses: &[LossDefinition {
        applies: writes_behind,
        find: losses,
    }],
    ..Observer::NONE
};

fn has_caches(plan: &Plan) -> bool {
    plan.nodes_with::<Settings>().next().is_some()
}

fn writes_behind(plan: &Plan) -> bool {
    let mut caches = plan.nodes_with::<Settings>();
    caches.any(|(_, settings)| settings.delay.is_some())
}

/// Every look-up, and whether it hit.
fn look_ups<'a>(facts: &Facts<'a>) -> impl Iterator<Item = (&'a Observation, bool)> {
    let all = facts.recording.observations.iter();
    all.filter_map(|seen| match seen.what {
        Observed::Lookup { hit } => Some((seen, hit)),
        _ => None,
    })
}

fn hit_ratio(facts: &Facts<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let measured = look_ups(facts).filter(|(seen, _)| (from..to).contains(&seen.at));
    let (hits, all) = measured.fold((0, 0), |(hits, all), (_, hit)| {
        (hits + u64::from(hit), all + 1)
    });
    share(hits, all)
}

fn losses(facts: &Facts<'_>) -> Vec<Loss> {
    let all = facts.recording.observations.iter();
    let loss = |seen: &Observation| match seen.what {
        Observed::Lost { key, value } => Some(Loss {
            at: seen.at,
            process: seen.process,
            key,
            value,
        }),
        _ => None,
    };
    all.filter_map(loss).collect()
}
