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
//! compare-and-sets that replaced the same value are a violation. Failed compare-and-sets are checked against only one order, which writes every value
//! as early as possible. If that order does not explain them, the general search decides.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;

use super::options::{FailedCas, Model, Nil, Options};
use super::problem::{NO_INDEX, SearchRole, Timeline};
use crate::history::{Call, Completion, Operation, Value};

/// The positions of an operation's call and return in the event order. An indeterminate operation ends at [`NO_INDEX`].
#[derive(Clone, Copy)]
struct EventSpan {
    start: u32,
    end: u32,
}

/// The writes and reads of one value.
#[derive(Clone, Copy)]
struct ValueInfo {
    /// Number of writes that may have produced the value. `write_index` is one of them.
    writer_count: u32,
    write_index: u32,
    /// The compare-and-set that replaced the value.
    replaced_by: u32,
    /// True if an operation observed the value.
    is_observed: bool,
    /// The earliest return and latest call among the value's reads.
    read_span: EventSpan,
}

/// An operation that writes, or may have written.
struct Write {
    span: EventSpan,
    value: u32,
    /// The value that the write replaced, if known.
    replaced_value: u32,
    /// True if the write is known to have taken effect.
    is_done: bool,
}

/// The zone of a chain of values linked by compare-and-sets.
#[derive(Clone, Copy)]
struct Zone {
    first_end: u32,
    last_start: u32,
    /// The chain's first write, or [`NO_INDEX`] for the initial value.
    first_write: u32,
}

/// The values of one key, with their writes, reads and failed compare-and-sets.
struct ValueTable<'h> {
    options: &'h Options,
    ids: SortedMap<&'h Value, u32>,
    value_info: Vec<ValueInfo>,
    writes: Vec<Write>,
    failed_cas: Vec<(u32, EventSpan)>,
    initial_id: u32,
}

/// The empty string: the value of an absent key in the key-value model.
static EMPTY: Value = Value::Text(String::new());

/// Whether one key's operations are linearizable in the given roles; `None` if the search must decide.
pub(super) fn try_decide<'h>(
    options: &'h Options,
    timeline: &Timeline<'h>,
    role: impl Fn(usize) -> SearchRole,
) -> Option<bool> {
    let mut values = ValueTable {
        options,
        ids: SortedMap::new(),
        value_info: Vec::new(),
        writes: Vec::new(),
        failed_cas: Vec::new(),
        initial_id: 0,
    };
    values.initial_id = values.intern(&options.initial)?;
    for (index, span) in operation_spans(timeline).into_iter().enumerate() {
        let role = role(index);
        if role != SearchRole::Absent {
            let operation = timeline.operations[index];
            let is_known = role == SearchRole::Counts && operation.known().is_some();
            values.add_operation(operation, span, is_known)?;
        }
    }
    let is_possible = values.infer_writes()? && values.check_zones(timeline)?;
    Some(is_possible)
}

/// The spans of all operations.
fn operation_spans(timeline: &Timeline<'_>) -> Vec<EventSpan> {
    let mut spans = vec![EventSpan { start: 0, end: NO_INDEX }; timeline.operations.len()];
    for (event, position) in timeline.events.iter().zip(1..) {
        let span = &mut spans[event.operation as usize];
        let endpoint = if event.is_return { &mut span.end } else { &mut span.start };
        *endpoint = position;
    }
    spans
}

impl<'h> ValueTable<'h> {
    /// Interns a value. Returns `None` if the model may treat it as equal to a different value.
    fn intern(&mut self, value: &'h Value) -> Option<u32> {
        let value = match (self.options.model, value) {
            (Model::KeyValue, Value::Nil) => &EMPTY,
            (Model::KeyValue, Value::Int(_) | Value::Form(_)) => return None,
            (_, value) => value,
        };
        let next_id = self.value_info.len() as u32;
        let value_id = *self.ids.entry(value).or_insert(next_id);
        if value_id == next_id {
            self.value_info.push(ValueInfo {
                writer_count: 0,
                write_index: NO_INDEX,
                replaced_by: NO_INDEX,
                is_observed: false,
                read_span: EventSpan { start: 0, end: NO_INDEX },
            });
        }
        Some(value_id)
    }

    /// Adds an operation. Returns `None` for an unsupported one, such as an append or a lock operation.
    fn add_operation(
        &mut self,
        operation: &'h Operation,
        span: EventSpan,
        is_known: bool,
    ) -> Option<()> {
        let span = if is_known { span } else { EventSpan { end: NO_INDEX, ..span } };
        match (&operation.call, &operation.outcome) {
            (Call::Read, Completion::Returned(value)) if is_known => {
                if *value != Value::Nil || self.options.nil == Nil::Absent {
                    let value = self.intern(value)?;
                    self.add_read(value, span);
                }
            }
            (Call::CompareAndSet { expected, .. }, Completion::Mismatch) => {
                if is_known && self.options.failed_cas == FailedCas::Observed {
                    let expected = self.intern(expected)?;
                    self.failed_cas.push((expected, span));
                }
            }
            (_, Completion::Failed | Completion::Mismatch) | (Call::Read, _) => {}
            (Call::Write(value), _) => {
                let value = self.intern(value)?;
                self.add_write(value, NO_INDEX, span, is_known);
            }
            (Call::CompareAndSet { expected, new }, _) => {
                let old_value = self.intern(expected)?;
                let value = self.intern(new)?;
                if old_value != value {
                    self.add_write(value, old_value, span, is_known);
                } else if is_known {
                    self.add_read(value, span);
                }
            }
            (Call::Append(_) | Call::Acquire | Call::Release, _) => return None,
        }
        Some(())
    }

    fn add_read(&mut self, value: u32, span: EventSpan) {
        let value_info = &mut self.value_info[value as usize];
        value_info.is_observed = true;
        value_info.read_span.end = value_info.read_span.end.min(span.end);
        value_info.read_span.start = value_info.read_span.start.max(span.start);
    }

    fn add_write(&mut self, value: u32, old_value: u32, span: EventSpan, took_effect: bool) {
        let value_info = &mut self.value_info[value as usize];
        value_info.writer_count += 1;
        value_info.write_index = self.writes.len() as u32;
        if took_effect && old_value != NO_INDEX {
            self.value_info[old_value as usize].is_observed = true;
        }
        self.writes.push(Write { span, value, replaced_value: old_value, is_done: took_effect });
    }

    /// Infers which writes took effect and what each replaced. Returns false if an observed value has no writer or was replaced twice, and
    /// `None` if it has several possible writers.
    fn infer_writes(&mut self) -> Option<bool> {
        let value_ids = 0..self.value_info.len() as u32;
        let mut worklist: Vec<u32> =
            value_ids.filter(|value| self.value_info[*value as usize].is_observed).collect();
        while let Some(value) = worklist.pop() {
            let value_info = self.value_info[value as usize];
            match value_info.writer_count + u32::from(value == self.initial_id) {
                0 => return Some(false),
                1 => {}
                _ => return None,
            }
            if value_info.writer_count == 0 {
                continue;
            }
            let write = &mut self.writes[value_info.write_index as usize];
            write.is_done = true;
            if write.replaced_value != NO_INDEX
                && !self.value_info[write.replaced_value as usize].is_observed
            {
                self.value_info[write.replaced_value as usize].is_observed = true;
                worklist.push(write.replaced_value);
            }
        }
        for (write, index) in self.writes.iter().zip(0..) {
            if write.is_done && write.replaced_value != NO_INDEX {
                let replaced_by = &mut self.value_info[write.replaced_value as usize].replaced_by;
                if *replaced_by != NO_INDEX {
                    return Some(false);
                }
                *replaced_by = index;
            }
        }
        Some(true)
    }

    /// True if the zones have a valid order; `None` if a failed compare-and-set may need another order.
    fn check_zones(&self, timeline: &Timeline<'_>) -> Option<bool> {
        let is_root = |write: &Write| write.is_done && write.replaced_value == NO_INDEX;
        let roots = (0..self.writes.len()).filter(|index| is_root(&self.writes[*index]));
        let roots = [NO_INDEX].into_iter().chain(roots.map(|index| index as u32));
        let mut zones = Vec::new();
        let mut visited_writes = 0;
        for root in roots {
            let mut zone = Zone {
                first_end: if root == NO_INDEX { 0 } else { NO_INDEX },
                last_start: 0,
                first_write: root,
            };
            let is_ordered = self.visit_chain(root, |span, write| {
                visited_writes += usize::from(write.is_some());
                let respects_real_time = span.end >= zone.last_start;
                zone.first_end = zone.first_end.min(span.end);
                zone.last_start = zone.last_start.max(span.start);
                respects_real_time
            });
            if !is_ordered {
                return Some(false);
            }
            zones.push(zone);
        }
        // A cycle of compare-and-sets is unreachable from any write or initial value.
        if visited_writes < self.writes.iter().filter(|write| write.is_done).count() {
            return Some(false);
        }
        sort::by_key(&mut zones, |zone| zone.first_end.min(zone.last_start));
        if has_overlap(&zones) {
            return Some(false);
        }
        let is_conclusive = !timeline.has_ties && self.explains_failed_cas(&zones);
        is_conclusive.then_some(true)
    }

    /// Calls `visit` for each write in a chain, and then once for the combined span of that write's reads. Stops and returns false if `visit` returns
    /// false.
    fn visit_chain(
        &self,
        root: u32,
        mut visit: impl FnMut(EventSpan, Option<u32>) -> bool,
    ) -> bool {
        let mut write_index = root;
        loop {
            let value = if write_index == NO_INDEX {
                self.initial_id
            } else {
                let write = &self.writes[write_index as usize];
                if !visit(write.span, Some(write.value)) {
                    return false;
                }
                write.value
            };
            let value_info = &self.value_info[value as usize];
            if !value_info.is_observed {
                return true;
            }
            if value_info.read_span.end != NO_INDEX && !visit(value_info.read_span, None) {
                return false;
            }
            if value_info.replaced_by == NO_INDEX {
                return true;
            }
            write_index = value_info.replaced_by;
        }
    }

    /// True if, with writes ordered as in `zones`, the key differs from each failed compare-and-set's expected value just before that operation
    /// returns.
    fn explains_failed_cas(&self, zones: &[Zone]) -> bool {
        if self.failed_cas.is_empty() {
            return true;
        }
        // The earliest position at which each value can be written.
        let mut earliest_writes = vec![(0, self.initial_id)];
        let mut position = 0;
        for zone in zones {
            self.visit_chain(zone.first_write, |span, value| {
                position = span.start.max(position);
                earliest_writes.extend(value.map(|value| (position, value)));
                true
            });
        }
        self.failed_cas.iter().all(|(expected, span)| {
            let next_write = earliest_writes.partition_point(|(at, _)| *at <= span.end);
            earliest_writes[next_write - 1].1 != *expected
        })
    }
}

/// True if a zone overlaps an earlier forward zone. Only the earlier zone that ends last needs checking.
fn has_overlap(zones: &[Zone]) -> bool {
    let mut forward_zone_end = 0;
    zones.iter().any(|zone| {
        let overlaps = zone.first_end < forward_zone_end;
        if zone.first_end < zone.last_start {
            forward_zone_end = forward_zone_end.max(zone.last_start);
        }
        overlaps
    })
}
