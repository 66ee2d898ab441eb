//! Protocol-independent display data: badges, state tables, state timelines and the event log.

use serde::{Deserialize, Serialize};

/// The status category that determines how a UI element is styled. It is shown by shape or letter too, never by colour alone.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Tone {
    /// Neutral: no highlighting.
    #[default]
    Plain,
    /// Healthy, such as a leader, a committed entry or a closed breaker.
    Good,
    /// In transition, such as a candidate, an uncommitted entry or a half-open breaker.
    Busy,
    /// Degraded or failed, such as an open breaker, a stale replica or a failed step.
    Bad,
}

/// A state that a frame marks on a process or a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Badge {
    /// The process leads its replicas.
    Leader,
    /// The process runs a new version.
    NewVersion,
    /// The process stores no data, such as a failover monitor.
    Auxiliary,
    /// The call's circuit breaker is open.
    BreakerOpen,
    /// The call's circuit breaker admits only probes.
    BreakerHalfOpen,
    /// The call retries failed attempts.
    Retrying,
}

/// A status badge on a process or an edge of the diagram, such as for a leader or an open breaker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Mark {
    /// The states that the mark stands for.
    pub badges: Vec<Badge>,
    /// Short description of the badge, such as `leader of term 3`.
    pub says: String,
    /// Status category, which determines the badge's style.
    pub tone: Tone,
}

impl Mark {
    /// True if the mark stands for this state, among any others.
    pub fn has(&self, badge: Badge) -> bool {
        self.badges.contains(&badge)
    }
}

/// A table of protocol state at one instant, such as replica logs, stored versions or saga steps.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTable {
    /// Title of the table, such as `Logs`.
    pub title: String,
    /// One sentence that explains how to read the table.
    pub help: String,
    /// The table's rows, from top to bottom.
    pub rows: Vec<StateTableRow>,
}

/// One row of a state table.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTableRow {
    /// Row heading that names the process or object described, such as `db/2` or `saga 17`.
    pub label: String,
    /// The cells, from left to right. Cells with the same index in different rows form a column.
    pub cells: Vec<Cell>,
}

/// One cell of a state table.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Cell {
    /// Short label shown in the cell; empty for a blank cell.
    pub text: String,
    /// One-sentence description of the cell's contents.
    pub says: String,
    /// Style group: cells with the same number look alike, such as log entries of the same term.
    pub group: u32,
    /// Status category, which determines the cell's style.
    pub tone: Tone,
}

/// A Gantt-style chart of states over time, such as when each replica was leader or a breaker was open.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTimeline {
    /// Identifier of the timeline, such as `breakers`.
    pub id: String,
    /// Title as displayed.
    pub title: String,
    /// One sentence that defines what the timeline shows.
    pub definition: String,
    /// One row for each component whose state is tracked.
    pub rows: Vec<StateTimelineRow>,
}

/// The state history of one component in a [`StateTimeline`].
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTimelineRow {
    /// Name of the component whose states the row shows.
    pub label: String,
    /// The state intervals, in chronological order. There may be gaps between them.
    pub spans: Vec<StateTimelineSpan>,
}

/// A time interval that a component spent in one state.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTimelineSpan {
    /// Start, in seconds.
    pub from: f64,
    /// End, in seconds.
    pub to: f64,
    /// Label of the state, such as `open` or `leader of term 3`.
    pub says: String,
    /// Status category, which determines the interval's style.
    pub tone: Tone,
}

/// A filter for a run's event log.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
pub struct LogFilter {
    /// Whitespace-separated search terms. Each must occur in the line's location or description, ignoring case.
    pub text: String,
    /// Index of the node whose events to keep; `None` keeps those of all nodes.
    pub node: Option<u32>,
    /// The category of events to keep.
    pub kind: EventKind,
}

/// An event category by which the log can be filtered.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EventKind {
    /// Every event.
    #[default]
    All,
    /// Failures and state changes. Excludes delivered messages and successful requests.
    Notable,
    /// Network message events.
    Message,
    /// Request starts and completions.
    Request,
    /// Injected faults and process status changes.
    Fault,
    /// Protocol state machine transitions, such as a vote or a rebalance.
    Step,
}

impl EventKind {
    /// Every event category with its display label, in menu order.
    pub const ALL: [(Self, &'static str); 6] = [
        (Self::All, "all events"),
        (Self::Notable, "failures and changes"),
        (Self::Message, "messages"),
        (Self::Request, "requests"),
        (Self::Fault, "faults and status changes"),
        (Self::Step, "protocol steps"),
    ];
}

impl LogFilter {
    /// True if `line` contains every search term in `text`, ignoring case. Does not apply the `node` and `kind` filters.
    pub fn has(&self, line: &LogLine) -> bool {
        let mut words = self.text.split_whitespace().peekable();
        if words.peek().is_none() {
            return true;
        }
        let text = format!("{} {}", line.place, line.says).to_lowercase();
        words.all(|word| text.contains(&word.to_lowercase()))
    }
}

/// One entry of a run's event log, formatted for display.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct LogLine {
    /// Time of the event, in seconds since the start of the run.
    pub at: f64,
    /// Where the event occurred: the name of a process, route (caller-to-callee edge) or client.
    pub place: String,
    /// Short description of the event.
    pub says: String,
    /// True if the event is a failure.
    pub bad: bool,
    /// ID of the client request that the event belongs to, if any.
    pub request: Option<u32>,
}
