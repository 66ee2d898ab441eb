//! Matches the rows of each request with its events.
//!
//! Every row of a table or an outbox needs an event. A row of another database needs one if the [flow](super::flows) that writes it also publishes.

use std::rc::Rc;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::vocabulary::{Observed, RequestKind};
use netsplit_machines::events::EventChange;

use super::event_counts::EventCounts;
use super::flows::{Flow, Flows, Output};
use super::rows::{Row, surviving_rows, tables};
use crate::node_kinds::broker::pending_predicate;

/// The result of matching a row or an event, from best to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Match {
    Found,
    /// The counterpart is missing, but may not be due.
    Unknown,
    /// A row has no event.
    Unpublished,
    /// An event has no row.
    Phantom,
}

/// The worst match among the rows and events of a request.
#[derive(Clone, Copy, Debug)]
pub(super) struct DualWrite {
    pub(super) result: Match,
    /// The time of the row or event.
    pub(super) at: Instant,
    /// The node of the row, or of the missing row.
    pub(super) database: u16,
    /// True if one of the request's events was published more than once.
    pub(super) is_repeated: bool,
    /// True if the request arrived during the warm-up. The verdict includes such requests, but metrics do not.
    pub(super) is_in_warm_up: bool,
}

impl DualWrite {
    pub(super) fn is_unpublished(&self) -> bool {
        self.result == Match::Unpublished
    }

    pub(super) fn is_phantom(&self) -> bool {
        self.result == Match::Phantom
    }
}

/// The rows and events of the requests that arrived before the cool-down, keyed by request. The second field counts the requests that are omitted
/// because their row or event is still pending.
pub(super) struct DualWrites(pub(super) SortedMap<u32, DualWrite>, pub(super) usize);

impl DualWrites {
    pub(super) fn count_measured(&self, predicate: impl Fn(&DualWrite) -> bool) -> usize {
        self.0.values().filter(|write| !write.is_in_warm_up && predicate(write)).count()
    }
}

impl Derived for DualWrites {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let (from, to) = facts.window();
        let counts = facts.get::<EventCounts>();
        let tables = tables(facts.plan);
        let has_pending_events = pending_predicate(facts);
        let mut flows = Flows::new(facts.plan);
        let mut writes = Self(SortedMap::new(), 0);
        for (&request, outputs) in &outputs_by_request(facts) {
            let operation = facts.recording.operations.get(request as usize);
            let Some(operation) = operation.filter(|operation| operation.arrived < to) else {
                continue;
            };
            let topics: Vec<_> = outputs.events.keys().copied().collect();
            let matcher = Matcher {
                outputs,
                flows: flows.of_request(facts, request, &topics),
                tables: &tables,
                is_write: operation.kind.mutates(),
                has_lost_row: counts.phantom.contains(&request),
            };
            let Some((result, at, database)) = matcher.worst_match() else {
                continue;
            };
            let is_complete = result == Match::Found && !counts.unpublished.contains(&request);
            // A subscriber that has done half of its work gets the event again.
            let may_be_redelivered = has_pending_events(request)
                && matcher.flows[1..].iter().any(|flow| flow.can_produce(Output::Row(database)));
            if !is_complete && (facts.recording.unfinished.has(request) || may_be_redelivered) {
                writes.1 += 1;
                continue;
            }
            let is_repeated = counts.duplicated.contains(&request);
            let is_in_warm_up = operation.arrived < from;
            writes
                .0
                .insert(request, DualWrite { result, at, database, is_repeated, is_in_warm_up });
        }
        writes
    }
}

/// The surviving rows of a request by node, and the time of its first event in each topic.
#[derive(Default)]
struct Outputs {
    rows: SortedMap<u16, Row>,
    events: SortedMap<RequestKind, Instant>,
}

fn outputs_by_request(facts: &EvaluationContext<'_>) -> SortedMap<u32, Outputs> {
    let mut outputs: SortedMap<_, Outputs> = SortedMap::new();
    for ((request, node), row) in surviving_rows(facts) {
        outputs.entry(request).or_default().rows.insert(node, row);
    }
    for observation in &facts.recording.observations {
        if let Observed::Event { event, change: EventChange::Published { request } } =
            observation.what
        {
            outputs
                .entry(request)
                .or_default()
                .events
                .entry(event.topic())
                .or_insert(observation.at);
        }
    }
    outputs
}

/// Matches the outputs of one request.
struct Matcher<'a> {
    outputs: &'a Outputs,
    /// The flows that the request has started. The client's flow comes first.
    flows: Vec<Rc<Flow>>,
    tables: &'a SortedSet<u16>,
    is_write: bool,
    /// True if an outbox has published an event of the request, and then lost its row.
    has_lost_row: bool,
}

impl Matcher<'_> {
    /// The worst result with its time and database; `None` if no output needs a counterpart.
    fn worst_match(&self) -> Option<(Match, Instant, u16)> {
        let rows = self.outputs.rows.iter();
        let rows =
            rows.filter_map(|(&node, row)| Some((self.match_row(node, *row)?, row.at, node)));
        let events = self.outputs.events.iter().filter_map(|(topic, at)| {
            let (result, node) = self.match_event(*topic)?;
            Some((result, *at, node))
        });
        rows.chain(events).max()
    }

    fn producers(&self, output: Output) -> impl Iterator<Item = &Rc<Flow>> + Clone {
        self.flows.iter().filter(move |flow| flow.can_produce(output))
    }

    fn match_row(&self, node: u16, row: Row) -> Option<Match> {
        let events = &self.outputs.events;
        let writers = self.producers(Output::Row(node));
        let is_table = self.tables.contains(&node);
        if !is_table && writers.clone().all(|flow| flow.topics().next().is_none()) {
            return None;
        }
        // An event in another topic does not make up for a missing event.
        let lacks_event = |flow: &&Rc<Flow>| {
            flow.topics().any(|(topic, is_due)| is_due && !events.contains_key(&topic))
        };
        let lacking = writers.clone().filter(lacks_event).count();
        let satisfied = writers.count() - lacking;
        Some(if lacking > 0 && satisfied == 0 || is_table && events.is_empty() {
            Match::Unpublished
        } else if lacking > 0 && row.commits > satisfied || events.is_empty() {
            Match::Unknown
        } else {
            Match::Found
        })
    }

    fn match_event(&self, topic: RequestKind) -> Option<(Match, u16)> {
        let rows = &self.outputs.rows;
        let table = self.tables.first().copied();
        if self.has_lost_row {
            return Some((Match::Phantom, table?));
        }
        let match_flow = |flow: &Rc<Flow>| {
            let (first, _) = flow.rows().next()?;
            let missing = flow.rows().find(|(node, is_due)| *is_due && !rows.contains_key(node));
            let has_row = flow.rows().any(|(node, _)| rows.contains_key(&node));
            Some(match (missing, has_row) {
                (None, true) => (Match::Found, first),
                (Some((node, _)), true) if !self.tables.contains(&node) => (Match::Unknown, node),
                (Some((node, _)), _) => (Match::Phantom, node),
                (None, false) if flow.always_writes => (Match::Phantom, first),
                (None, false) => (Match::Unknown, first),
            })
        };
        let in_flow = self.producers(Output::Event(topic)).map(match_flow).min().flatten();
        // With a table, every event of a write needs some row. An event of a read, such as a page view, needs none.
        let without_row = table.filter(|_| self.is_write && rows.is_empty());
        in_flow.max(without_row.map(|table| (Match::Phantom, table)))
    }
}
