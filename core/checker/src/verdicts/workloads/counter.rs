//! The counter workload: a read must include every add acknowledged before it began, and no add invoked after it ended.
//!
//! ```text
//! add 1 |----|      add 2 |------?           read |-----|      at least 1, at most 3
//! ```
//!
//! An indeterminate add may or may not count, as in Jepsen's counter checker. Subtractions, which Jepsen does not support, move the bounds
//! the opposite way.

use netsplit_base::params::Issue;

use super::{Fault, Judgement, Step, invalid_value_error, unsupported_error};
use crate::history::workload::End;

/// An event that moves the counter's bounds, or is checked against them.
enum CounterEvent<'a> {
    /// An add is invoked, so later reads may include it.
    AddBegins(i64),
    /// An add is acknowledged, so later reads must include it.
    AddEnds(i64),
    ReadBegins(&'a Step),
    ReadEnds(&'a Step),
}

pub(super) fn check(steps: &[Step], initial: i64) -> Result<Judgement, Issue> {
    let mut turns = Vec::new();
    for step in steps {
        let (begins, ends) = step.turns;
        match step.function.as_str() {
            "add" => {
                let number = step.asked.number();
                let number = number.ok_or_else(|| invalid_value_error(step, "an integer"))?;
                if step.end != End::Failed {
                    turns.push((begins, CounterEvent::AddBegins(number)));
                }
                if step.end == End::Done {
                    turns.push((ends, CounterEvent::AddEnds(number)));
                }
            }
            "read" if step.end == End::Done => {
                turns.push((begins, CounterEvent::ReadBegins(step)));
                turns.push((ends, CounterEvent::ReadEnds(step)));
            }
            "read" => {}
            _ => return Err(unsupported_error(step, "add or read")),
        }
    }
    turns.sort_by_key(|(turn, _)| *turn);
    judge(turns, initial)
}

/// Sums of the subtractions, and of the additions.
#[derive(Clone, Copy, Default)]
struct Sums {
    down: i128,
    up: i128,
}

impl Sums {
    fn add(&mut self, number: i64) {
        self.down += i128::from(number.min(0));
        self.up += i128::from(number.max(0));
    }
}

fn judge(turns: Vec<(u32, CounterEvent<'_>)>, initial: i64) -> Result<Judgement, Issue> {
    let (mut begun, mut ended) = (Sums::default(), Sums::default());
    begun.add(initial);
    ended.add(initial);
    let mut open = netsplit_base::internal::SortedMap::new();
    let (mut reads, mut evidence) = (0, Vec::new());
    for (_, turn) in turns {
        match turn {
            CounterEvent::AddBegins(number) => begun.add(number),
            CounterEvent::AddEnds(number) => ended.add(number),
            CounterEvent::ReadBegins(step) => {
                open.insert(step.turns, ended);
            }
            CounterEvent::ReadEnds(step) => {
                let value = step.told.number().map(i128::from);
                let value = value.ok_or_else(|| invalid_value_error(step, "an integer"))?;
                let sure = open.remove(&step.turns).unwrap_or(ended);
                let (least, most) = (sure.up + begun.down, sure.down + begun.up);
                reads += 1;
                if !(least..=most).contains(&value) {
                    let line = step.line;
                    let says = format!(
                        "The read on line {line} returns {value}, but the counter must have been between {least} and {most}."
                    );
                    evidence.push(Fault::involving(&[step], says));
                }
            }
        }
    }
    if reads == 0 {
        return Ok(Judgement::undecided("No read succeeded."));
    }
    Ok(Judgement::of(
        format!(
            "Every read of the counter is within the lower and upper bounds implied by the increments ({} checked).",
            crate::verdicts::counted(reads, "read")
        ),
        format!(
            "{} of {reads} reads of the counter are outside the bounds set by the increments.",
            evidence.len()
        ),
        evidence,
    ))
}
