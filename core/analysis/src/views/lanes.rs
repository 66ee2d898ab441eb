//! The rows of overlapping operations.

pub use netsplit_base::internal::Lanes;

/// Operations with their rows, in order of start time.
#[derive(Clone, Debug, Default)]
pub(super) struct LaneAssignment {
    /// Each operation's index in its source, and its row.
    pub(super) operations: Vec<(u32, Row)>,
}

/// A row: a group, and a lane in it.
pub(super) type Row = (u16, u32);
