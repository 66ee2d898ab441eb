//! The time range in which the value of a `set` fault applies, for timelines and charts.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::Field;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::PlannedFault;
use serde_json::Value;

use crate::scenario::{Document, FaultKind, Scenario, Set};

/// Ends each `set` fault when the next `set` changes the same parameter. A `set` that restores the initial value gets an empty time range.
pub(super) fn end_superseded_sets(scenario: &Scenario, faults: &mut [PlannedFault]) {
    let sets = faults.iter().enumerate().filter_map(|(index, fault)| {
        match &scenario.faults[fault.origin as usize].kind {
            FaultKind::Set(set) if fault.from != Instant::NEVER => Some((fault.from, index, set)),
            _ => None,
        }
    });
    let mut sets: Vec<_> = sets.collect();
    sort::by_key(&mut sets, |(from, index, _)| (*from, *index));
    let mut last_set_by_path = SortedMap::new();
    let mut initial_document = None;
    for (from, index, set) in sets {
        if let Some(previous_index) = last_set_by_path.insert(&set.path, index) {
            faults[previous_index].replaced = faults[previous_index].replaced.min(from);
            if restores_initial_value(
                initial_document
                    .get_or_insert_with(|| Document::with_all_defaults(scenario.clone())),
                scenario,
                set,
            ) {
                faults[index].replaced = from;
            }
        }
    }
}

/// True if a `set` assigns the value that `initial` has, possibly written in another unit.
fn restores_initial_value(initial: &Document, scenario: &Scenario, set: &Set) -> bool {
    let initial_value = initial.get(&set.path).unwrap_or(&Value::Null);
    let param = scenario.find(&set.path.split('.').collect::<Vec<_>>());
    let magnitude = |value: &Value| {
        let parse = || param.as_ref()?.kind.parse(value.as_str()?).ok();
        value.as_f64().or_else(parse)
    };
    *initial_value == set.value
        || magnitude(initial_value).is_some_and(|initial| Some(initial) == magnitude(&set.value))
}
