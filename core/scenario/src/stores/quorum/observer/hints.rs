//! Hinted handoff metrics: the number and age of the writes that spares or coordinators hold.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::summary::Line;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{Derived, EvaluationContext, quantiles};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;

use crate::censoring::censoring_time;

/// A hinted write that a process holds for an unreachable replica. A newer write of the key may replace it.
struct Hint {
    stored_at: Instant,
    /// When the hint was delivered; [`Instant::NEVER`] if it never was.
    delivered_at: Instant,
}

/// All hints of a run.
struct Hints(Vec<Hint>);

impl Derived for Hints {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut hints = Vec::new();
        let mut pending_hints = SortedMap::new();
        for observation in observations(facts) {
            match observation.what {
                Observed::Hinted { key, home, .. } => {
                    pending_hints.entry((observation.process, home, key)).or_insert(observation.at);
                }
                Observed::HandedOver { key, home } => {
                    if let Some(from) = pending_hints.remove(&(observation.process, home, key)) {
                        hints.push(Hint { stored_at: from, delivered_at: observation.at });
                    }
                }
                _ => {}
            }
        }
        let delivered_at = Instant::NEVER;
        hints
            .extend(pending_hints.into_values().map(|from| Hint { stored_at: from, delivered_at }));
        Self(hints)
    }
}

fn observations<'a>(facts: &EvaluationContext<'a>) -> impl Iterator<Item = &'a Observation> {
    let stores = facts.plan.quorum_stores();
    stores.flat_map(move |(store, _)| facts.observations_of(store))
}

/// The changes in the number of hints, in time order.
fn hint_count_changes(hints: &Hints) -> Vec<(Instant, i64)> {
    let changes = hints.0.iter().flat_map(|hint| [(hint.stored_at, 1), (hint.delivered_at, -1)]);
    let mut changes: Vec<_> = changes.collect();
    sort::ascending(&mut changes);
    changes
}

/// The peak number of hints in the measured window.
pub(super) fn peak_hint_count(facts: &EvaluationContext<'_>) -> i64 {
    let (from, to) = facts.window();
    let mut pending_count = 0;
    let mut peak = 0;
    for (at, change) in hint_count_changes(&facts.get::<Hints>()) {
        if at >= to {
            break;
        }
        // Hints that exist at the start of the window also count.
        if at > from {
            peak = peak.max(pending_count);
        }
        pending_count += change;
    }
    peak.max(pending_count)
}

/// The p99 handoff delay of the hints created in the measured window.
pub(super) fn handoff_delay_p99(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let hints = facts.get::<Hints>();
    let measured_hints = hints.0.iter().filter(|hint| (from..to).contains(&hint.stored_at));
    let end = censoring_time(facts);
    let delays = measured_hints.map(|hint| hint.delivered_at.min(end) - hint.stored_at);
    let [p99] = quantiles(&mut delays.collect::<Vec<_>>(), [0.99]);
    p99.map(Span::as_secs)
}

/// A chart line of the pending hints of each store.
pub(super) fn chart_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let mut hints_by_process: SortedMap<u32, SortedSet<(u8, u32)>> = SortedMap::new();
    let hint_counts = observations(facts).filter_map(|observation| {
        let held_hints = hints_by_process.entry(observation.process).or_default();
        match observation.what {
            Observed::Hinted { key, home, .. } => held_hints.insert((home, key)),
            Observed::HandedOver { key, home } => held_hints.remove(&(home, key)),
            _ => return None,
        };
        Some((observation, i64::from(held_hints.len() as u32)))
    });
    facts.levels(hint_counts)
}
