//! The counter workload: a read must include every add acknowledged before it began, and no add invoked after it ended.
//!
//! ```text
//! add 1 |----|      add 2 |------?           read |-----|      at least 1, at most 3
//! ```
//!
//! An indeterminate add may or may not count, as in Jepsen's counter checker. Subtractions, which Jepsen does not support, move the bounds
//! the opposite way.

use netsplit_base::params::Issue;

use super::{
    WorkloadAnomaly, WorkloadOperation, WorkloadVerdict, invalid_value_error, unsupported_error,
};
use crate::history::workload::End;

/// An event that moves the counter's bounds, or is checked against them.
enum CounterEvent<'a> {
    /// An add is invoked, so later reads may include it.
    AddBegins(i64),
    /// An add is acknowledged, so later reads must include it.
    AddEnds(i64),
    ReadBegins(&'a WorkloadOperation),
    ReadEnds(&'a WorkloadOperation),
}

pub(super) fn check(steps: &[WorkloadOperation], initial: i64) -> Result<WorkloadVerdict, Issue> {
    let mut events = Vec::new();
    for step in steps {
        let (invoked_at, completed_at) = step.turns;
        match step.function.as_str() {
            "add" => {
                let delta = step.asked.number();
                let delta = delta.ok_or_else(|| invalid_value_error(step, "an integer"))?;
                if step.end != End::Failed {
                    events.push((invoked_at, CounterEvent::AddBegins(delta)));
                }
                if step.end == End::Done {
                    events.push((completed_at, CounterEvent::AddEnds(delta)));
                }
            }
            "read" if step.end == End::Done => {
                events.push((invoked_at, CounterEvent::ReadBegins(step)));
                events.push((completed_at, CounterEvent::ReadEnds(step)));
            }
            "read" => {}
            _ => return Err(unsupported_error(step, "add or read")),
        }
    }
    events.sort_by_key(|(position, _)| *position);
    check_bounds(events, initial)
}

/// Separate running totals of the negative and the positive increments.
#[derive(Clone, Copy, Default)]
struct DeltaSums {
    negative: i128,
    positive: i128,
}

impl DeltaSums {
    fn add(&mut self, delta: i64) {
        self.negative += i128::from(delta.min(0));
        self.positive += i128::from(delta.max(0));
    }
}

fn check_bounds(
    events: Vec<(u32, CounterEvent<'_>)>,
    initial: i64,
) -> Result<WorkloadVerdict, Issue> {
    let mut invoked_sums = DeltaSums::default();
    let mut acked_sums = DeltaSums::default();
    invoked_sums.add(initial);
    acked_sums.add(initial);
    let mut in_flight_reads = netsplit_base::collections::SortedMap::new();
    let mut read_count = 0;
    let mut evidence = Vec::new();
    for (_, event) in events {
        match event {
            CounterEvent::AddBegins(delta) => invoked_sums.add(delta),
            CounterEvent::AddEnds(delta) => acked_sums.add(delta),
            CounterEvent::ReadBegins(step) => {
                in_flight_reads.insert(step.turns, acked_sums);
            }
            CounterEvent::ReadEnds(step) => {
                let value = step.told.number().map(i128::from);
                let value = value.ok_or_else(|| invalid_value_error(step, "an integer"))?;
                let acked_at_start = in_flight_reads.remove(&step.turns).unwrap_or(acked_sums);
                let (min, max) = (
                    acked_at_start.positive + invoked_sums.negative,
                    acked_at_start.negative + invoked_sums.positive,
                );
                read_count += 1;
                if !(min..=max).contains(&value) {
                    let line = step.line;
                    let message = format!(
                        "The read on line {line} returns {value}, but the counter must have been between {min} and {max}."
                    );
                    evidence.push(WorkloadAnomaly::involving(&[step], message));
                }
            }
        }
    }
    if read_count == 0 {
        return Ok(WorkloadVerdict::inconclusive("No read succeeded."));
    }
    Ok(WorkloadVerdict::pass_or_fail(
        format!(
            "Every read of the counter is within the lower and upper bounds implied by the increments ({} checked).",
            netsplit_base::params::counted(read_count, "read")
        ),
        format!(
            "{} of {read_count} reads of the counter are outside the bounds set by the increments.",
            evidence.len()
        ),
        evidence,
    ))
}
