//! The time range in which the value of a `set` fault applies, for timelines and charts.

use netsplit_base::internal::SortedMap;
use netsplit_base::params::Field;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::PlannedFault;
use serde_json::Value;

use crate::scenario::{Document, FaultKind, Scenario, Set};

/// Ends each `set` at the next one of the same parameter. A later one that restores the initial value gets an empty range.
pub(super) fn end_replaced(scenario: &Scenario, faults: &mut [PlannedFault]) {
    let sets = faults.iter().enumerate().filter_map(|(index, fault)| {
        match &scenario.faults[fault.origin as usize].kind {
            FaultKind::Set(set) if fault.from != Instant::NEVER => Some((fault.from, index, set)),
            _ => None,
        }
    });
    let mut sets: Vec<_> = sets.collect();
    sort::by_key(&mut sets, |(from, index, _)| (*from, *index));
    let (mut latest, mut initial) = (SortedMap::new(), None);
    for (from, index, set) in sets {
        if let Some(earlier) = latest.insert(&set.path, index) {
            faults[earlier].replaced = faults[earlier].replaced.min(from);
            if restores(
                initial.get_or_insert_with(|| Document::of(scenario.clone())),
                scenario,
                set,
            ) {
                faults[index].replaced = from;
            }
        }
    }
}

/// True if a `set` gives the value that `initial` has, perhaps in another unit.
fn restores(initial: &Document, scenario: &Scenario, set: &Set) -> bool {
    let before = initial.get(&set.path).unwrap_or(&Value::Null);
    let param = scenario.find(&set.path.split('.').collect::<Vec<_>>());
    let magnitude = |value: &Value| {
        let parsed = || param.as_ref()?.kind.parse(value.as_str()?).ok();
        value.as_f64().or_else(parsed)
    };
    *before == set.value
        || magnitude(before).is_some_and(|initial| Some(initial) == magnitude(&set.value))
}
