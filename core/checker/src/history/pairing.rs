//! Builds operations by pairing each invocation with the next completion of its process.

use std::collections::VecDeque;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::params::{Issue, shorten};
use netsplit_base::sort;

use super::completion::{can_complete, check_matches_invocation, operation_outcome};
use super::error::error_at_line;
use super::event::{EventKind, Function, HistoryEvent, invalid_field_error};
use super::form::Form;
use super::operation::{Call, Clock, Completion, History, Operation, Timestamp, Value};
use super::order::{self, EventOrder};
use super::record::OperationRecord;

/// Builds a history from invocation and completion events.
pub(super) fn history_of_events(mut events: Vec<HistoryEvent>) -> Result<History, Issue> {
    let order = order::sort_events(&mut events)?;
    let mut pairing = HistoryBuilder::default();
    let mut events = events.into_iter().zip(0..).peekable();
    while let Some((event, position)) = events.next() {
        let at = order.timestamp_of(&event, position);
        let is_simultaneous =
            |(next, position): &(HistoryEvent, u32)| order.timestamp_of(next, *position) == at;
        if !events.peek().is_some_and(is_simultaneous) {
            pairing.add_event(at, event)?;
            continue;
        }
        let mut simultaneous_events = vec![event];
        while let Some((event, _)) = events.next_if(is_simultaneous) {
            simultaneous_events.push(event);
        }
        pairing.add_simultaneous(at, simultaneous_events)?;
    }
    Ok(pairing.finish(order.clock()))
}

/// Builds a history from records of whole operations.
pub(super) fn history_of_records(mut records: Vec<OperationRecord>) -> Result<History, Issue> {
    let time_range = |record: &OperationRecord| {
        let completion = record.completion.as_ref();
        (
            record.invocation.time,
            completion.map_or(u64::MAX, |event| event.time.unwrap_or_default()),
        )
    };
    records.sort_by_key(time_range);
    let overlapping = overlapping_clients(&records);
    let mut pairing = HistoryBuilder::default();
    for record in records {
        let invocation = record.invocation;
        let has_client = record.has_client;
        // If a client's operations overlap, each of them gets a separate process.
        let process = if !has_client || overlapping.contains(&invocation.process) {
            pairing.new_process(invocation.process.clone())
        } else {
            pairing.intern_process(&invocation)
        };
        pairing.invoke(process, EventOrder::Time.timestamp_of(&invocation, 0), invocation)?;
        if let Some(event) = record.completion {
            pairing.complete(process, EventOrder::Time.timestamp_of(&event, 0), &event)?;
        }
    }
    Ok(pairing.finish(Clock::Nanoseconds))
}

/// The clients that have overlapping operations. `records` must be sorted by invocation time.
fn overlapping_clients(records: &[OperationRecord]) -> SortedSet<String> {
    let mut busy_until: SortedMap<&str, Option<u64>> = SortedMap::new();
    let mut overlapping = SortedSet::new();
    for record in records {
        let name = record.invocation.process.as_str();
        let return_time = record.completion.as_ref().and_then(|event| event.time);
        let previous_return = busy_until.get(name).copied().flatten();
        if previous_return > record.invocation.time {
            overlapping.insert(name.to_owned());
        }
        busy_until.insert(name, previous_return.max(return_time));
    }
    overlapping
}

/// A history under construction.
#[derive(Default)]
struct HistoryBuilder {
    process_indices: SortedMap<String, u32>,
    /// Names of the processes, by index.
    process_names: Vec<String>,
    key_indices: SortedMap<Value, u32>,
    operations: Vec<Operation>,
    /// For each process, the index and invocation event of its operation in flight.
    in_flight: Vec<Option<(usize, HistoryEvent)>>,
}

impl HistoryBuilder {
    fn add_event(&mut self, at: Timestamp, event: HistoryEvent) -> Result<(), Issue> {
        let process = self.intern_process(&event);
        match event.kind {
            EventKind::Invoke => self.invoke(process, at, event),
            EventKind::Ok | EventKind::Fail | EventKind::Info => self.complete(process, at, &event),
        }
    }

    /// Adds simultaneous events, in an order that is valid for each process.
    fn add_simultaneous(&mut self, at: Timestamp, events: Vec<HistoryEvent>) -> Result<(), Issue> {
        let mut events_by_process: Vec<SimultaneousEvents> = Vec::new();
        let mut process_positions = SortedMap::new();
        for event in events {
            let process = self.intern_process(&event);
            let index = *process_positions.entry(process).or_insert(events_by_process.len());
            if index == events_by_process.len() {
                events_by_process.push(SimultaneousEvents::default());
            }
            match event.kind {
                EventKind::Invoke => events_by_process[index].invocations.push_back(event),
                EventKind::Ok | EventKind::Fail | EventKind::Info => {
                    events_by_process[index].completions.push_back(event);
                }
            }
        }
        let mut processes: Vec<(u32, usize)> = process_positions.into_iter().collect();
        sort::by_key(&mut processes, |(_, index)| *index);
        for (process, index) in processes {
            while let Some(event) =
                events_by_process[index].take_next(self.in_flight[process as usize].as_ref())
            {
                self.add_event(at, event)?;
            }
        }
        Ok(())
    }

    /// Returns the index of the event's process, registering the process if it is new. A new process is named after the event's session, if any.
    fn intern_process(&mut self, event: &HistoryEvent) -> u32 {
        let name = &event.process;
        if let Some(index) = self.process_indices.get(name) {
            return *index;
        }
        let index = self.new_process(event.session.as_ref().unwrap_or(name).clone());
        self.process_indices.insert(name.clone(), index);
        index
    }

    fn new_process(&mut self, name: String) -> u32 {
        self.process_names.push(name);
        self.in_flight.push(None);
        self.in_flight.len() as u32 - 1
    }

    /// Starts an operation. If the process already has an operation in flight, that operation stays indeterminate.
    fn invoke(&mut self, process: u32, at: Timestamp, event: HistoryEvent) -> Result<(), Issue> {
        let call = parse_call(&event)?;
        let next_key_index = self.key_indices.len() as u32;
        let key = event.key.clone().map_or(Value::Nil, Value::from);
        let key = *self.key_indices.entry(key).or_insert(next_key_index);
        let source_line = event.line;
        self.in_flight[process as usize] = Some((self.operations.len(), event));
        self.operations.push(Operation {
            process,
            key,
            call,
            invoked: at,
            completed: None,
            outcome: Completion::Unknown,
            source: source_line,
        });
        Ok(())
    }

    fn complete(&mut self, process: u32, at: Timestamp, event: &HistoryEvent) -> Result<(), Issue> {
        let in_flight = self.in_flight[process as usize].take();
        let Some((index, invocation)) = in_flight else {
            return Err(unmatched_error(event, "which has no operation in flight"));
        };
        if invocation.function != event.function {
            return Err(unmatched_error(event, "which has a different operation in flight"));
        }
        check_matches_invocation(&invocation, event)?;
        let operation = &mut self.operations[index];
        operation.outcome = operation_outcome(event);
        if operation.outcome != Completion::Unknown {
            operation.completed = Some(at);
        }
        Ok(())
    }

    fn finish(self, clock: Clock) -> History {
        let mut keys: Vec<_> = self.key_indices.into_iter().collect();
        sort::by_key(&mut keys, |(_, index)| *index);
        History {
            clock,
            processes: self.process_names,
            keys: keys.into_iter().map(|(name, _)| name).collect(),
            operations: self.operations,
        }
    }
}

/// The simultaneous events of one process.
#[derive(Default)]
struct SimultaneousEvents {
    invocations: VecDeque<HistoryEvent>,
    completions: VecDeque<HistoryEvent>,
}

/// The maximum number of a process's simultaneous events to search for a match. Events beyond this limit are taken in line order.
const LOOK_AHEAD: usize = 16;

impl SimultaneousEvents {
    /// Takes the next event. This is the completion of the in-flight operation if present. Otherwise it is an invocation, preferably one whose
    /// completion has the same timestamp.
    fn take_next(&mut self, in_flight: Option<&(usize, HistoryEvent)>) -> Option<HistoryEvent> {
        if let Some(index) = in_flight.and_then(|(_, invocation)| self.completion_index(invocation))
        {
            return self.completions.remove(index);
        }
        let mut invocations = self.invocations.iter().take(LOOK_AHEAD);
        let index = invocations.position(|invocation| self.completion_index(invocation).is_some());
        let invocation = self.invocations.remove(index.unwrap_or(0));
        invocation.or_else(|| self.completions.pop_front())
    }

    fn completion_index(&self, invocation: &HistoryEvent) -> Option<usize> {
        let mut completions = self.completions.iter().take(LOOK_AHEAD);
        completions.position(|completion| can_complete(invocation, completion))
    }
}

fn parse_call(event: &HistoryEvent) -> Result<Call, Issue> {
    let form = event.value.as_ref().unwrap_or(&Form::Nil);
    let value = || Value::from(form.clone());
    match (event.function, form) {
        (Function::Read, _) => Ok(Call::Read),
        (Function::Acquire, _) => Ok(Call::Acquire),
        (Function::Release, _) => Ok(Call::Release),
        (Function::Write, _) => Ok(Call::Write(value())),
        (Function::Append, Form::List(_) | Form::Set(_) | Form::Map(_) | Form::Nil) => {
            Err(invalid_field_error(event.line, "append value", form, "a string or a number"))
        }
        (Function::Append, _) => Ok(Call::Append(value())),
        (Function::CompareAndSet, Form::List(pair)) if pair.len() == 2 => Ok(Call::CompareAndSet {
            expected: pair[0].clone().into(),
            new: pair[1].clone().into(),
        }),
        (Function::CompareAndSet, other) => {
            Err(invalid_field_error(event.line, "cas value", other, "a pair [expected new]"))
        }
    }
}

fn unmatched_error(event: &HistoryEvent, reason: &str) -> Issue {
    let process = shorten(&event.process);
    error_at_line(
        event.line,
        format!("no invocation matches this completion for process {process}, {reason}"),
    )
}
