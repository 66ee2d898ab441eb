//! Builds operation timelines, which draw each client request or store call as a bar from invocation to completion.

use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Load;
use netsplit_engine::recording::{ClientRequest, StoreCall};
use netsplit_engine::vocabulary::{Outcome, Verb};
use serde::{Deserialize, Serialize};

use super::lanes::{LaneAssignment, Row};
use super::time_range::{self, ResolvedRange};
use super::{TimeRange, Viewer};
use netsplit_base::lanes::Lanes;

/// A query for an operation timeline.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct OperationsQuery {
    /// The time range.
    pub stretch: TimeRange,
    /// The node index of the store whose calls to show; `None` for client requests.
    pub store: Option<u32>,
    /// Only operations on this key.
    pub key: Option<u32>,
    /// Shows only operations on the key that this request accessed. Ignored if [`OperationsQuery::key`] is set.
    pub key_of: Option<u32>,
    /// Ids of requests whose operations take priority when the `bars` or `rows` limit is reached.
    pub marked: Vec<u32>,
    /// The maximum number of operations (one bar each) to return.
    pub bars: u32,
    /// The maximum number of rows.
    pub rows: u32,
}

/// An operation timeline: the operations in a time range, as bars from invocation to completion.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Operations {
    /// Start of the time range, in seconds.
    pub from: f64,
    /// End of the time range, in seconds.
    pub to: f64,
    /// The rows of the timeline, each with operations that do not overlap in time.
    pub lanes: Vec<Lane>,
    /// The key that the operations are filtered by, if any.
    pub key: Option<u32>,
    /// The node index of the called store; `None` for client requests.
    pub store: Option<u32>,
    /// The sets of operations that can be shown for this run: the client requests, and the calls to each store.
    pub sources: Vec<Source>,
    /// The number of operations in the time range, including those not shown.
    pub total: u64,
    /// A note on the omitted operations, if any.
    pub note: Option<String>,
}

/// Source of operations: the requests of all clients, or the calls to one store.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Source {
    /// The node index of the store; `None` for client requests.
    pub store: Option<u32>,
    /// The display label, such as `Requests` or `Calls to db`.
    pub label: String,
}

/// One row of an operation timeline. Its operations do not overlap in time.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Lane {
    /// The display label of the node that issued the operations.
    pub node: String,
    /// The number of the closed-loop user, starting at 1; `None` for open-loop requests and for calls to a store.
    pub user: Option<u32>,
    /// The row's operations, in order of invocation.
    pub bars: Vec<Bar>,
}

/// One operation, such as a read or a write, drawn as a bar from invocation to completion.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Bar {
    /// The id of the client request that the operation belongs to. In an excerpt of a checked history, the operation's index in that history.
    pub request: u32,
    /// The key that the operation reads or writes.
    pub key: u32,
    /// The invocation time, in seconds.
    pub from: f64,
    /// The completion time, in seconds; `None` if the operation did not complete.
    pub to: Option<f64>,
    /// True if the outcome is indeterminate: the operation may or may not take effect.
    pub open: bool,
    /// A short label, such as `w k3=41` or `r k3: 40`.
    pub label: String,
    /// A one-sentence description of the operation and its outcome.
    pub says: String,
    /// The display style: `Plain` for a successful read, `Good` for any other success, `Bad` if the operation failed, `Busy` if it was still in flight when the run ended.
    pub tone: Tone,
}

/// A client request or a call to a store.
#[derive(Clone, Copy)]
struct TimelineOperation {
    request: u32,
    kind: Verb,
    key: u32,
    value: u32,
    /// Value that a compare-and-set expects.
    expected_value: u32,
    from: Instant,
    to: Instant,
    outcome: Option<Outcome>,
    /// True if the operation was rejected without any effect.
    had_no_effect: bool,
}

/// Formats a value that may be absent.
fn format_optional(value: u32) -> String {
    match value {
        0 => "none".to_owned(),
        value => value.to_string(),
    }
}

impl TimelineOperation {
    fn from_request(number: u32, operation: &ClientRequest) -> Self {
        Self {
            request: number,
            kind: operation.kind,
            key: operation.key,
            value: operation.value,
            expected_value: 0,
            from: operation.arrived,
            to: operation.completed,
            outcome: operation.outcome,
            had_no_effect: false,
        }
    }

    fn from_store_call(call: &StoreCall) -> Self {
        Self {
            request: call.request,
            kind: call.kind,
            key: call.key,
            value: call.value,
            expected_value: call.expected,
            from: call.invoked,
            to: call.completed,
            outcome: call.outcome,
            had_no_effect: call.is_untouched(),
        }
    }

    fn overlaps(&self, (from, to): ResolvedRange) -> bool {
        self.from <= to && self.to >= from
    }

    fn is_indeterminate(&self) -> bool {
        match (self.outcome, self.kind) {
            (None, _) => true,
            (Some(outcome), Verb::Write | Verb::CompareAndSet | Verb::Event) => {
                !outcome.is_success() && !self.had_no_effect
            }
            (Some(_), Verb::Read) => false,
        }
    }

    fn tone(&self) -> Tone {
        match self.outcome {
            None => Tone::Busy,
            Some(Outcome::Success) if self.kind == Verb::Read => Tone::Plain,
            Some(Outcome::Success) => Tone::Good,
            Some(_) => Tone::Bad,
        }
    }

    fn label(&self) -> String {
        let Self { key, value, .. } = self;
        let succeeded = self.outcome.is_some_and(Outcome::is_success);
        match (self.kind, succeeded, value) {
            (Verb::Write | Verb::Event, ..) => format!("w k{key}={value}"),
            (Verb::CompareAndSet, ..) => {
                format!("c k{key}: {}>{value}", format_optional(self.expected_value))
            }
            (Verb::Read, true, 0) => format!("r k{key}: none"),
            (Verb::Read, true, _) => format!("r k{key}: {value}"),
            (Verb::Read, false, _) => format!("r k{key}"),
        }
    }

    fn describe(&self, caller: &str) -> String {
        let Self { key, value, from, .. } = self;
        let action = match self.kind {
            Verb::Write | Verb::Event => format!("writes value {value} to key {key}"),
            Verb::CompareAndSet => {
                format!(
                    "writes value {value} to key {key} if the key holds {}",
                    match self.expected_value {
                        0 => "no value".to_owned(),
                        expected => format!("value {expected}"),
                    }
                )
            }
            Verb::Read => format!("reads key {key}"),
        };
        let result = match (self.kind, self.outcome, value) {
            (Verb::Read, Some(Outcome::Success), 0) => ", found no value".to_owned(),
            (Verb::Read, Some(Outcome::Success), _) => format!(", returned value {value}"),
            _ => String::new(),
        };
        let outcome_text = match self.outcome {
            None => "still in flight at the end of the run".to_owned(),
            Some(outcome) => {
                let latency = Unit::Seconds.print((self.to - *from).as_secs());
                format!("{}{result}, after {latency}", outcome.word())
            }
        };
        let indeterminate_note =
            if self.is_indeterminate() && self.outcome != Some(Outcome::Compensated) {
                "; it may or may not have taken effect"
            } else {
                ""
            };
        format!("{caller} {action} at {:.6} s: {outcome_text}{indeterminate_note}.", from.as_secs())
    }
}

impl Viewer {
    /// Builds the operation timeline for a query.
    pub fn operations(&mut self, wanted: &OperationsQuery) -> Operations {
        let traits = &self.plan.shape.traits;
        let is_store = |node: &u32| {
            let node_traits = traits.get(*node as usize);
            node_traits.is_some_and(|traits| traits.is_store)
        };
        let store = wanted.store.filter(is_store);
        let key = wanted.key.or_else(|| self.key_of(wanted.key_of?));
        let cache_key = (store, key);
        if !self.lanes.contains_key(&cache_key) {
            let assignment = self.assign_lanes(store, key);
            self.lanes.insert(cache_key, assignment);
        }
        let operations = &self.lanes[&cache_key].operations;
        let range = self.operations_time_range(&wanted.stretch, store, operations);
        let mut visible_operations: Vec<(u32, Row)> = operations
            .iter()
            .filter(|(number, _)| self.operation(store, *number).overlaps(range))
            .copied()
            .collect();
        let total = visible_operations.len();
        let is_marked = |number: u32| {
            let request = self.operation(store, number).request;
            wanted.marked.contains(&request)
        };
        keep_marked_and_earliest(&mut visible_operations, wanted.bars as usize, &is_marked);
        let rows = visible_rows(&visible_operations, wanted.rows as usize, &is_marked);
        visible_operations.retain(|(_, row)| rows.contains(row));
        Operations {
            from: range.0.as_secs(),
            to: range.1.as_secs(),
            lanes: self.build_lanes(store, &rows, &visible_operations),
            key,
            store,
            sources: self.history_sources(),
            total: total as u64,
            note: (visible_operations.len() < total).then(|| {
                let [shown, total] =
                    [visible_operations.len(), total].map(|n| Unit::Count.print(n as f64));
                format!("Showing {shown} of {total} operations. Zoom in to see every operation.")
            }),
        }
    }

    fn key_of(&self, request: u32) -> Option<u32> {
        let operation = self.recording.operations.get(request as usize)?;
        Some(operation.key)
    }

    /// Looks up an operation by its index among a store's calls, or among the client requests.
    fn operation(&self, store: Option<u32>, number: u32) -> TimelineOperation {
        let index = number as usize;
        match store {
            None => TimelineOperation::from_request(number, &self.recording.operations[index]),
            Some(_) => TimelineOperation::from_store_call(&self.recording.store_calls[index]),
        }
    }

    /// Assigns a row to each call to `store`, or to each client request if `store` is `None`. A `key` restricts the result to operations on that key.
    fn assign_lanes(&self, store: Option<u32>, key: Option<u32>) -> LaneAssignment {
        let recording = &self.recording;
        let count = match store {
            None => recording.operations.len(),
            Some(_) => recording.store_calls.len(),
        } as u32;
        let mut lanes = Lanes::default();
        let mut operations = Vec::new();
        for number in 0..count {
            let operation = self.operation(store, number);
            let group = match store {
                None => recording.operations[number as usize].client,
                Some(_) => recording.store_calls[number as usize].store,
            };
            let is_other_store = store.is_some_and(|store| u32::from(group) != store);
            if is_other_store || key.is_some_and(|key| key != operation.key) {
                continue;
            }
            let lane = if store.is_none() && self.is_closed_loop(group) {
                recording.operations[number as usize].user
            } else {
                lanes.give(group, operation.from, operation.to)
            };
            operations.push((number, (group, lane)));
        }
        LaneAssignment { operations }
    }

    /// True if the client's users wait for each response. Such users each get their own row.
    fn is_closed_loop(&self, client: u16) -> bool {
        let workload = &self.plan.settings[0].nodes[client as usize].workload;
        let load = workload.as_ref().map(|workload| &workload.load);
        matches!(load, Some(Load::Closed { .. }))
    }

    fn operations_time_range(
        &self,
        range: &TimeRange,
        store: Option<u32>,
        operations: &[(u32, Row)],
    ) -> ResolvedRange {
        let end = self.recording.end;
        let lookup = |number: u32| self.operation(store, number);
        match range {
            TimeRange::Between { from, to } => {
                time_range::clamp_to_run(Instant::from_secs(*from), Instant::from_secs(*to), end)
            }
            TimeRange::Around { at, about } => {
                let starts: Vec<_> =
                    operations.iter().map(|(number, _)| lookup(*number).from).collect();
                time_range::around(&starts, *at, *about, end)
            }
            TimeRange::Of { requests } => {
                let operations = operations.iter().map(|(number, _)| lookup(*number));
                let operations =
                    operations.filter(|operation| requests.contains(&operation.request));
                let spans = operations.map(|operation| (operation.from, operation.to));
                time_range::enclosing(spans, end).unwrap_or((Instant::ZERO, end))
            }
        }
    }

    fn build_lanes(
        &self,
        store: Option<u32>,
        rows: &[Row],
        operations: &[(u32, Row)],
    ) -> Vec<Lane> {
        let nodes = &self.plan.shape.topology.nodes;
        let mut lanes: Vec<Lane> = rows
            .iter()
            .map(|(group, lane)| Lane {
                node: nodes[*group as usize].label.clone(),
                user: (store.is_none() && self.is_closed_loop(*group)).then_some(lane + 1),
                bars: Vec::new(),
            })
            .collect();
        for (number, row) in operations {
            if let Ok(row_index) = rows.binary_search(row) {
                lanes[row_index].bars.push(self.operation_bar(store, *number));
            }
        }
        lanes
    }

    pub(crate) fn operation_bar(&self, store: Option<u32>, number: u32) -> Bar {
        let operation = self.operation(store, number);
        let caller = self.caller_label(operation.request);
        Bar {
            request: operation.request,
            key: operation.key,
            from: operation.from.as_secs(),
            to: (operation.to != Instant::NEVER).then(|| operation.to.as_secs()),
            open: operation.is_indeterminate(),
            label: operation.label(),
            says: operation.describe(&caller),
            tone: operation.tone(),
        }
    }

    /// Names the caller of an operation for display: a request and its client, or a background task.
    fn caller_label(&self, request: u32) -> String {
        let Some(operation) = self.recording.operations.get(request as usize) else {
            return "A background task".to_owned();
        };
        let client = &self.plan.shape.topology.nodes[operation.client as usize].label;
        if self.is_closed_loop(operation.client) {
            format!("Request #{request} from {client} (user {})", operation.user + 1)
        } else {
            format!("Request #{request} from {client}")
        }
    }

    fn history_sources(&self) -> Vec<Source> {
        let shape = &self.plan.shape;
        let stores = shape.traits.iter().enumerate();
        let stores = stores.filter(|(_, traits)| traits.is_store);
        let requests = Source { store: None, label: "Requests".to_owned() };
        let calls = stores.map(|(node, _)| Source {
            store: Some(node as u32),
            label: format!("Calls to {}", shape.topology.nodes[node].label),
        });
        [requests].into_iter().chain(calls).collect()
    }
}

/// Keeps the marked operations and the earliest others, up to `max` in total.
fn keep_marked_and_earliest(
    operations: &mut Vec<(u32, Row)>,
    max: usize,
    is_marked: &impl Fn(u32) -> bool,
) {
    if operations.len() <= max {
        return;
    }
    let marked_count = operations.iter().filter(|(number, _)| is_marked(*number)).count();
    let mut remaining_quota = max.saturating_sub(marked_count);
    operations.retain(|(number, _)| {
        let is_kept = is_marked(*number) || remaining_quota > 0;
        remaining_quota =
            remaining_quota.saturating_sub(usize::from(is_kept && !is_marked(*number)));
        is_kept
    });
}

/// The rows to draw, in order. Empty rows between used rows are included only if they fit.
fn visible_rows(
    operations: &[(u32, Row)],
    max: usize,
    is_marked: &impl Fn(u32) -> bool,
) -> Vec<Row> {
    let mut used_rows: Vec<Row> = operations.iter().map(|(_, row)| *row).collect();
    sort::ascending(&mut used_rows);
    used_rows.dedup();
    let last_lane =
        |group: u16| used_rows.iter().rfind(|row| row.0 == group).map_or(0, |row| row.1);
    let mut groups: Vec<u16> = used_rows.iter().map(|row| row.0).collect();
    groups.dedup();
    let row_count: usize = groups.iter().map(|group| last_lane(*group) as usize + 1).sum();
    if row_count <= max {
        let rows = groups.iter().map(|group| (*group, last_lane(*group)));
        return rows.flat_map(|(group, last)| (0..=last).map(move |lane| (group, lane))).collect();
    }
    let has_marked = |row: &Row| {
        let mut in_row = operations.iter().filter(|(_, other)| other == row);
        in_row.any(|(number, _)| is_marked(*number))
    };
    let marked_row_count = used_rows.iter().filter(|row| has_marked(row)).count();
    let mut remaining_quota = max.saturating_sub(marked_row_count);
    used_rows.retain(|row| {
        let is_kept = has_marked(row) || remaining_quota > 0;
        remaining_quota = remaining_quota.saturating_sub(usize::from(is_kept && !has_marked(row)));
        is_kept
    });
    used_rows
}
