//! Tracks the longest disk stall of each node. Stalls are excluded from the recording's digest (hash).

use netsplit_base::time::Span;

use super::{Recorder, Recording};

/// The minimum fsync duration that counts as a disk stall.
const STALL_THRESHOLD: Span = Span::from_millis(50);

impl Recorder {
    #[inline]
    pub(crate) fn record_if_stalled(&mut self, node: u16, duration: Span) {
        if duration >= STALL_THRESHOLD {
            let stalls = &mut self.recording.disk_stalls;
            let node = usize::from(node);
            stalls.resize(stalls.len().max(node + 1), Span::ZERO);
            stalls[node] = stalls[node].max(duration);
        }
    }
}

/// The longest fsync of a node; zero if its disks never stalled.
pub fn longest_disk_stall(recording: &Recording, node: usize) -> Span {
    *recording.disk_stalls.get(node).unwrap_or(&Span::ZERO)
}
