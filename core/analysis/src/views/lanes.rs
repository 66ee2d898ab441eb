//! Assigns overlapping operations to separate timeline rows (lanes).

/// Operations with their rows, in order of start time.
#[derive(Clone, Debug, Default)]
pub(super) struct LaneAssignment {
    /// Each operation's index in the recording's client requests or store calls, paired with its row.
    pub(super) operations: Vec<(u32, Row)>,
}

/// A timeline row, identified by a client or store node and a lane number within that node.
pub(super) type Row = (u16, u32);
