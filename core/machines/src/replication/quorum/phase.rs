//! The phases of a quorum read or write.

use super::Versioned;

/// The phase of an operation, which determines the responses that its coordinator waits for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Phase {
    /// A read waits for R values.
    Reading,
    /// A read waits for W replicas to store the version that it found.
    WritingBack(Versioned),
    /// A completed read waits for the remaining values, for read repair.
    Repairing,
    /// A write waits for R values, to find the version that it must exceed.
    Asking {
        /// Value to write.
        value: u32,
    },
    /// A write waits for W acknowledgements.
    Writing(Versioned),
    /// A completed write waits for the remaining replicas, so that hints can be stored for replicas that never respond.
    Spreading(Versioned),
}

impl Phase {
    /// The version being written, or `None` in a phase that reads.
    pub(super) fn version_to_write(self) -> Option<Versioned> {
        match self {
            Self::Reading | Self::Repairing | Self::Asking { .. } => None,
            Self::WritingBack(copy) | Self::Writing(copy) | Self::Spreading(copy) => Some(copy),
        }
    }
}
