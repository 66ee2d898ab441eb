//! The O(n log n) check for histories in which every read identifies its write.
//!
//! ```text
//!   value 1   |-write-|      |-read-|             held for certain from the first end to the last start
//!                     ^------^
//!   value 2        |---write---|                  may have been there and gone before or after that
//! ```
//!
//! If a value is written once, its write and its reads are contiguous in any valid order. Their earliest return and latest call span the
//! value's zone, which is forward if the return comes first, and backward otherwise. An order exists if and only if no two forward zones
//! overlap and no backward zone lies within a forward one. Source: Gibbons and Korach 1997, "Testing shared memories", section 4.
//!
//! A compare-and-set directly follows the reads of the value that it replaced, so both values form one ordered chain with one zone. Two
//! that replaced the same value are a violation. Failed compare-and-sets are checked only against the order that writes every value as
//! early as possible; if that fails, the search decides.

use netsplit_base::internal::SortedMap;
use netsplit_base::sort;

use super::options::{FailedCas, Model, Nil, Options};
use super::problem::{NONE, Role, Timeline};
use crate::history::{Call, Completion, Operation, Value};

/// An operation from its call to its return, as places in the order of events; without return it ends at [`NONE`].
#[derive(Clone, Copy)]
struct Span {
    start: u32,
    end: u32,
}

/// Facts about a value.
#[derive(Clone, Copy)]
struct Held {
    /// Number of writes that may have produced the value. `write` is one of them.
    writers: u32,
    write: u32,
    /// The compare-and-set that replaced it.
    heir: u32,
    /// True if an operation observed the value.
    is_found: bool,
    /// The earliest return and latest call among the value's reads.
    found: Span,
}

/// An operation that writes, or may have written.
struct Write {
    span: Span,
    value: u32,
    /// The value that it replaced, if that is known.
    after: u32,
    /// True if it took effect.
    is_done: bool,
}

/// The zone of a chain of values linked by compare-and-sets.
#[derive(Clone, Copy)]
struct Stretch {
    first_end: u32,
    last_start: u32,
    /// Its first write, or [`NONE`] for the value from before all operations.
    write: u32,
}

/// The values of one key, with their writes, reads and failed compare-and-sets.
struct Values<'h> {
    options: &'h Options,
    numbers: SortedMap<&'h Value, u32>,
    held: Vec<Held>,
    writes: Vec<Write>,
    missed: Vec<(u32, Span)>,
    initial: u32,
}

/// The empty text, which an absent key of a key-value store holds.
static EMPTY: Value = Value::Text(String::new());

/// Whether one key's operations are linearizable in the given roles; `None` if the search must decide.
pub(super) fn judge<'h>(
    options: &'h Options,
    timeline: &Timeline<'h>,
    role: impl Fn(usize) -> Role,
) -> Option<bool> {
    let mut values = Values {
        options,
        numbers: SortedMap::new(),
        held: Vec::new(),
        writes: Vec::new(),
        missed: Vec::new(),
        initial: 0,
    };
    values.initial = values.number(&options.initial)?;
    for (index, span) in spans(timeline).into_iter().enumerate() {
        let role = role(index);
        if role != Role::Absent {
            let operation = timeline.operations[index];
            let is_known = role == Role::Counts && operation.known().is_some();
            values.add(operation, span, is_known)?;
        }
    }
    let is_possible = values.settle()? && values.follow(timeline)?;
    Some(is_possible)
}

/// The spans of all operations.
fn spans(timeline: &Timeline<'_>) -> Vec<Span> {
    let mut spans = vec![
        Span {
            start: 0,
            end: NONE,
        };
        timeline.operations.len()
    ];
    for (event, place) in timeline.events.iter().zip(1..) {
        let span = &mut spans[event.operation as usize];
        let end = if event.is_return {
            &mut span.end
        } else {
            &mut span.start
        };
        *end = place;
    }
    spans
}

impl<'h> Values<'h> {
    /// The number of a value; `None` if it may be equal to one that looks different.
    fn number(&mut self, value: &'h Value) -> Option<u32> {
        let value = match (self.options.model, value) {
            (Model::KeyValue, Value::Nil) => &EMPTY,
            (Model::KeyValue, Value::Int(_) | Value::Form(_)) => return None,
            (_, value) => value,
        };
        let next = self.held.len() as u32;
        let number = *self.numbers.entry(value).or_insert(next);
        if number == next {
            self.held.push(Held {
                writers: 0,
                write: NONE,
                heir: NONE,
                is_found: false,
                found: Span {
                    start: 0,
                    end: NONE,
                },
            });
        }
        Some(number)
    }

    /// Adds an operation. Returns `None` for an unsupported one, such as an append or a lock operation.
    fn add(&mut self, operation: &'h Operation, span: Span, is_known: bool) -> Option<()> {
        let span = if is_known {
            span
        } else {
            Span { end: NONE, ..span }
        };
        match (&operation.call, &operation.outcome) {
            (Call::Read, Completion::Returned(value)) if is_known => {
                if *value != Value::Nil || self.options.nil == Nil::Absent {
                    let value = self.number(value)?;
                    self.find(value, span);
                }
            }
            (Call::CompareAndSet { expected, .. }, Completion::Mismatch) => {
                if is_known && self.options.failed_cas == FailedCas::Observed {
                    let expected = self.number(expected)?;
                    self.missed.push((expected, span));
                }
            }
            (_, Completion::Failed | Completion::Mismatch) | (Call::Read, _) => {}
            (Call::Write(value), _) => {
                let value = self.number(value)?;
                self.write(value, NONE, span, is_known);
            }
            (Call::CompareAndSet { expected, new }, _) => {
                let (after, value) = (self.number(expected)?, self.number(new)?);
                if after != value {
                    self.write(value, after, span, is_known);
                } else if is_known {
                    self.find(value, span);
                }
            }
            (Call::Append(_) | Call::Acquire | Call::Release, _) => return None,
        }
        Some(())
    }

    fn find(&mut self, value: u32, span: Span) {
        let held = &mut self.held[value as usize];
        held.is_found = true;
        held.found.end = held.found.end.min(span.end);
        held.found.start = held.found.start.max(span.start);
    }

    fn write(&mut self, value: u32, after: u32, span: Span, is_done: bool) {
        let held = &mut self.held[value as usize];
        held.writers += 1;
        held.write = self.writes.len() as u32;
        if is_done && after != NONE {
            self.held[after as usize].is_found = true;
        }
        self.writes.push(Write {
            span,
            value,
            after,
            is_done,
        });
    }

    /// Infers which writes took effect and what each replaced. Returns false if an observed value has no writer or was replaced twice, and
    /// `None` if it has several possible writers.
    fn settle(&mut self) -> Option<bool> {
        let all = 0..self.held.len() as u32;
        let mut found: Vec<u32> = all
            .filter(|value| self.held[*value as usize].is_found)
            .collect();
        while let Some(value) = found.pop() {
            let held = self.held[value as usize];
            match held.writers + u32::from(value == self.initial) {
                0 => return Some(false),
                1 => {}
                _ => return None,
            }
            if held.writers == 0 {
                continue;
            }
            let write = &mut self.writes[held.write as usize];
            write.is_done = true;
            if write.after != NONE && !self.held[write.after as usize].is_found {
                self.held[write.after as usize].is_found = true;
                found.push(write.after);
            }
        }
        for (write, index) in self.writes.iter().zip(0..) {
            if write.is_done && write.after != NONE {
                let heir = &mut self.held[write.after as usize].heir;
                if *heir != NONE {
                    return Some(false);
                }
                *heir = index;
            }
        }
        Some(true)
    }

    /// True if all zones can follow one another; `None` if a failed compare-and-set may need another order.
    fn follow(&self, timeline: &Timeline<'_>) -> Option<bool> {
        let is_root = |write: &Write| write.is_done && write.after == NONE;
        let roots = (0..self.writes.len()).filter(|index| is_root(&self.writes[*index]));
        let roots = [NONE].into_iter().chain(roots.map(|index| index as u32));
        let mut stretches = Vec::new();
        let mut reached = 0;
        for root in roots {
            let mut stretch = Stretch {
                first_end: if root == NONE { 0 } else { NONE },
                last_start: 0,
                write: root,
            };
            let is_ordered = self.each(root, |span, write| {
                reached += usize::from(write.is_some());
                let is_late = span.end >= stretch.last_start;
                stretch.first_end = stretch.first_end.min(span.end);
                stretch.last_start = stretch.last_start.max(span.start);
                is_late
            });
            if !is_ordered {
                return Some(false);
            }
            stretches.push(stretch);
        }
        // Compare-and-sets that only replace each other's values have no beginning.
        if reached < self.writes.iter().filter(|write| write.is_done).count() {
            return Some(false);
        }
        sort::by_key(&mut stretches, |stretch| {
            stretch.first_end.min(stretch.last_start)
        });
        if overlap(&stretches) {
            return Some(false);
        }
        let is_certain = !timeline.has_ties && self.explains_misses(&stretches);
        is_certain.then_some(true)
    }

    /// Visits a chain: each write with its value, then that value's reads as one span. Returns false as soon as `visit` does.
    fn each(&self, root: u32, mut visit: impl FnMut(Span, Option<u32>) -> bool) -> bool {
        let mut next = root;
        loop {
            let value = if next == NONE {
                self.initial
            } else {
                let write = &self.writes[next as usize];
                if !visit(write.span, Some(write.value)) {
                    return false;
                }
                write.value
            };
            let held = &self.held[value as usize];
            if !held.is_found {
                return true;
            }
            if held.found.end != NONE && !visit(held.found, None) {
                return false;
            }
            if held.heir == NONE {
                return true;
            }
            next = held.heir;
        }
    }

    /// True if every failed compare-and-set finds another value than the expected one just before it returns, in the order of these zones.
    fn explains_misses(&self, stretches: &[Stretch]) -> bool {
        if self.missed.is_empty() {
            return true;
        }
        // When each value comes, at the earliest.
        let mut comes = vec![(0, self.initial)];
        let mut now = 0;
        for stretch in stretches {
            self.each(stretch.write, |span, value| {
                now = span.start.max(now);
                comes.extend(value.map(|value| (now, value)));
                true
            });
        }
        self.missed.iter().all(|(missed, span)| {
            let behind = comes.partition_point(|(at, _)| *at <= span.end);
            comes[behind - 1].1 != *missed
        })
    }
}

/// True if a zone overlaps a forward one before it: of all that begin earlier, the one that lasts longest decides.
fn overlap(stretches: &[Stretch]) -> bool {
    let mut held_until = 0;
    stretches.iter().any(|stretch| {
        let is_over = stretch.first_end < held_until;
        if stretch.first_end < stretch.last_start {
            held_until = held_until.max(stretch.last_start);
        }
        is_over
    })
}
