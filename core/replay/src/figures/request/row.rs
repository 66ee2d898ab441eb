//! A waterfall row with a typed role and ending, so that the drawing code never has to parse the row's text.

use netsplit_base::panel::Tone;
use netsplit_engine::vocabulary::Outcome;

use super::Lane;

/// What a row stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Retry,
    Hedge,
    Backoff,
    Throttling,
    Other,
}

/// How a row ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Ending {
    Outcome(Outcome),
    Read,
    Released,
    PacketLost,
    Retransmitted,
    WriteLost,
    EventHandled,
    DuplicateWrite,
    DuplicateEvent,
    Other,
}

/// The annotation at the end of a row.
pub(super) struct Remark {
    pub(super) ending: Ending,
    /// The full text.
    pub(super) text: String,
    /// The short text for the row's marker.
    pub(super) brief: String,
    pub(super) tone: Tone,
}

impl Ending {
    pub(super) fn says(self, text: &str, tone: Tone) -> Remark {
        Remark {
            ending: self,
            text: text.to_owned(),
            brief: text.to_owned(),
            tone,
        }
    }
}

impl Remark {
    /// Prefixes the full text.
    pub(super) fn under(self, heading: &str) -> Self {
        Self {
            text: format!("{heading}: {}", self.text),
            ..self
        }
    }
}

pub(super) struct Row {
    pub(super) lane: Lane,
    /// The name of the row's lane in the drawing.
    pub(super) name: String,
    /// The fault target name of the row's process. Set only for a row that is not an attempt.
    pub(super) process: String,
    /// True if the row above is not this row's caller.
    pub(super) is_detached: bool,
    pub(super) role: Role,
    /// True if the row's process crashed or lost its host during the row.
    pub(super) is_down: bool,
    pub(super) ending: Ending,
    pub(super) brief: String,
}

impl Row {
    pub(super) fn new(lane: Lane, remark: Remark) -> Self {
        Self {
            name: lane.label.clone(),
            lane: Lane {
                text: remark.text,
                tone: remark.tone,
                ..lane
            },
            role: Role::Other,
            is_down: false,
            process: String::new(),
            is_detached: false,
            ending: remark.ending,
            brief: remark.brief,
        }
    }

    pub(super) fn end_with(&mut self, remark: Remark) {
        (self.lane.text, self.lane.tone) = (remark.text, remark.tone);
        (self.ending, self.brief) = (remark.ending, remark.brief);
    }
}
