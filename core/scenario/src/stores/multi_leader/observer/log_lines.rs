//! Log lines for writes that lose a conflict.

use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;

use super::writes::AllWrites;

/// The log line for a replicated write that loses to the existing value.
pub(super) fn log_line(
    facts: &EvaluationContext<'_>,
    observation: &Observation,
) -> Option<(String, bool)> {
    let Observed::Merged { key, value, counts: false, .. } = observation.what else {
        return None;
    };
    let writes = facts.get::<AllWrites>();
    let mut stores = writes.0.iter();
    let is_lost = stores.any(|store| store.is_value_lost(value));
    Some((
        format!("discards the write of {value} to key {key} in favour of another write"),
        is_lost,
    ))
}
