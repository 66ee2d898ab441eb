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
    /// The replicas have had enough time to drain a key. The setting is the number of the handover.
    Drain,
    /// A replica asks about a frozen key. The setting is the key.
    Poll,
}

impl Timer {
    pub(super) fn key(self, setting: u32) -> TimerKey {
        let timer = self as u32;
        TimerKey { timer, setting }
    }
}
