//! Generic forms of a state machine's state: marks, tables and timelines. Views draw these, and so need not know any pattern.

use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use crate::deprecated::panel::*;

/// Tone of a part of a picture. It is shown by shape or letter too, never by colour alone.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Tone {
    /// Nothing special.
    #[default]
    Plain,
    /// As it should be: a leader, a confirmed entry, a closed breaker.
    Good,
    /// On its way: a candidate, an entry that is not committed, a half-open breaker.
    Busy,
    /// Costly or wrong: an open breaker, a stale copy, a failed step.
    Bad,
}

/// A mark on a process or on a route: a leader, an open breaker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Mark {
    /// One or two letters.
    pub letter: String,
    /// Meaning in a few words: `leader of term 3`.
    pub says: String,
    /// Its tone.
    pub tone: Tone,
}

/// Rows of cells under each other, as they are at one moment: the logs of replicas, the versions that they
/// hold, the steps of sagas.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTable {
    /// Title: `Logs`.
    pub title: String,
    /// How to read it, in one sentence.
    pub help: String,
    /// The rows.
    pub rows: Vec<StateTableRow>,
}

/// One row of a state table.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTableRow {
    /// Name of its owner: `db/2`, `saga 17`.
    pub label: String,
    /// The cells, from left to right; cells of one column belong together.
    pub cells: Vec<Cell>,
}

/// One cell of a state table.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Cell {
    /// A few letters; empty where there is nothing.
    pub text: String,
    /// Full description in one sentence.
    pub says: String,
    /// Cells of one group look alike: entries of one term, copies of one version.
    pub group: u32,
    /// Its tone.
    pub tone: Tone,
}

/// States over time, as spans in rows: who led when, when a breaker was open.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTimeline {
    /// Name: `breakers`.
    pub id: String,
    /// Title as displayed.
    pub title: String,
    /// Exact definition in one sentence.
    pub definition: String,
    /// The rows.
    pub rows: Vec<StateTimelineRow>,
}

/// One row of state timelines.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTimelineRow {
    /// Name of the owner of the states.
    pub label: String,
    /// The states, one after the other; gaps are allowed.
    pub spans: Vec<StateTimelineSpan>,
}

/// A state and the time during which it lasted.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StateTimelineSpan {
    /// Start, in seconds.
    pub from: f64,
    /// End, in seconds.
    pub to: f64,
    /// The state: `open`, `leader of term 3`.
    pub says: String,
    /// Its tone.
    pub tone: Tone,
}

/// Selection of lines of the log.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
pub struct Sought {
    /// Words that all stand in the line, in the place or in what it says; case does not matter.
    pub text: String,
    /// Node that they are about, by its index; none for all.
    pub node: Option<u32>,
    /// Kind of event.
    pub kind: EventKind,
}

/// Kinds of events that the log is searched for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EventKind {
    /// All of them.
    #[default]
    All,
    /// Those that went wrong or changed something: no message that arrives, and no request that succeeds.
    Notable,
    /// Messages.
    Message,
    /// Beginnings and ends of requests.
    Request,
    /// Faults, and states of processes.
    Fault,
    /// Steps of machines, such as a vote or a rebalance.
    Step,
}

impl EventKind {
    /// All kinds with their words, in the order of a list.
    pub const ALL: [(Self, &'static str); 6] = [
        (Self::All, "all events"),
        (Self::Notable, "failures and changes"),
        (Self::Message, "messages"),
        (Self::Request, "requests"),
        (Self::Fault, "faults and status changes"),
        (Self::Step, "protocol steps"),
    ];
}

impl Sought {
    /// True for a line that has all the words.
    pub fn has(&self, line: &LogLine) -> bool {
        let mut words = self.text.split_whitespace().peekable();
        if words.peek().is_none() {
            return true;
        }
        let text = format!("{} {}", line.place, line.says).to_lowercase();
        words.all(|word| text.contains(&word.to_lowercase()))
    }
}

/// One line of the log.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct LogLine {
    /// Moment, in seconds.
    pub at: f64,
    /// Place: the name of a process, of a route, or of a client.
    pub place: String,
    /// Event in a few words.
    pub says: String,
    /// True if something went wrong.
    pub bad: bool,
    /// Number of the request that it belongs to, if it belongs to one.
    pub request: Option<u32>,
}
