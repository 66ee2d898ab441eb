//! The timers of a router.

use netsplit_engine::driver::TimerKey;

/// Purpose of a timer.
#[derive(Clone, Copy)]
pub(super) enum Timer {
    /// The next key migration starts.
    NextMigration,
    /// The data of a key reaches its new shard.
    Transfer,
    /// A failed transaction write is retried.
    Retry,
    /// The timeout for draining a key has expired. The timer's `setting` is the handover number.
    Drain,
    /// A replica asks the coordinator about a frozen key. The timer's `setting` is the key.
    Poll,
}

impl Timer {
    pub(super) fn key(self, setting: u32) -> TimerKey {
        let timer = self as u32;
        TimerKey { timer, setting }
    }
}
