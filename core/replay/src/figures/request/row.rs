//! A waterfall row with a typed role and ending, so that the drawing code never has to parse the row's text.

use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_engine::vocabulary::Outcome;

use super::Lane;

/// What a row stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RowKind {
    Retry,
    Hedge,
    Backoff,
    Throttling,
    Other,
}

/// How a row ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum RowEnding {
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
    pub(super) ending: RowEnding,
    /// The full text.
    pub(super) text: String,
    /// The short text for the row's marker.
    pub(super) short_text: String,
    pub(super) tone: Tone,
}

impl RowEnding {
    pub(super) fn remark(self, text: &str, tone: Tone) -> Remark {
        Remark { ending: self, text: text.to_owned(), short_text: text.to_owned(), tone }
    }
}

impl Remark {
    /// Prefixes the full text.
    pub(super) fn with_heading(self, heading: &str) -> Self {
        Self { text: format!("{heading}: {}", self.text), ..self }
    }
}

pub(super) struct Row {
    pub(super) lane: Lane,
    /// The name of the row's lane in the drawing.
    pub(super) name: String,
    /// The fault target name of the row's process. Set only for a row that is not an attempt.
    pub(super) process_name: String,
    /// True if the row above is not this row's caller.
    pub(super) is_detached: bool,
    pub(super) kind: RowKind,
    /// True if the row's process crashed or lost its host during the row.
    pub(super) is_down: bool,
    /// True if the row's process is a lock service.
    pub(super) grants_locks: bool,
    pub(super) ending: RowEnding,
    pub(super) short_text: String,
}

impl Row {
    pub(super) fn new(lane: Lane, remark: Remark) -> Self {
        Self {
            name: lane.label.clone(),
            lane: Lane { text: remark.text, tone: remark.tone, ..lane },
            kind: RowKind::Other,
            is_down: false,
            grants_locks: false,
            process_name: String::new(),
            is_detached: false,
            ending: remark.ending,
            short_text: remark.short_text,
        }
    }

    pub(super) fn end_with(&mut self, remark: Remark) {
        (self.lane.text, self.lane.tone) = (remark.text, remark.tone);
        (self.ending, self.short_text) = (remark.ending, remark.short_text);
    }
}

/// Ranks the rows: failures first, then side effects and long rows. A row never ranks before its parent.
pub(super) fn rank_rows(rows: &mut [Row], scale: f64) {
    let mut weights = vec![0.0; rows.len()];
    let mut path = Vec::new();
    for (index, Row { lane, .. }) in rows.iter().enumerate() {
        let bonus = match lane.tone {
            _ if lane.depth == 0 => 9.0,
            Tone::Bad if lane.from == lane.to => 2.0,
            Tone::Bad => 0.7,
            Tone::Good => 0.6,
            Tone::Busy => 0.5,
            Tone::Plain => 0.0,
        };
        let weight = bonus + ((lane.to - lane.from) / scale).min(1.0);
        path.truncate(lane.depth as usize);
        path.push(index);
        for &row in &path {
            weights[row] = weight.max(weights[row]);
        }
    }
    let mut order: Vec<_> = (0..rows.len()).collect();
    sort::by(&mut order, |left, right| weights[*right].total_cmp(&weights[*left]));
    for (index, rank) in order.into_iter().zip(0..) {
        rows[index].lane.rank = rank;
    }
}
