//! The timers of a router.

use netsplit_engine::driver::TimerKey;

/// Purpose of a timer.
#[derive(Clone, Copy)]
pub(super) enum Timer {
    /// The next key begins to move.
    Pace,
    /// The data of a key reaches its new shard.
    Transfer,
    /// A write of a transaction is made again.
    Again,
}

impl Timer {
    pub(super) fn key(self, setting: u32) -> TimerKey {
        let timer = self as u32;
        TimerKey { timer, setting }
    }
}
