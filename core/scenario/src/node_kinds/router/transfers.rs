//! Data transfers between shards. They share one bandwidth limit, so they run one at a time.

use std::collections::VecDeque;

use netsplit_base::time::Span;
use netsplit_engine::driver::{Runtime, TimerKey};
use netsplit_machines::traffic::Migration;

use super::timer::Timer;

/// Keys that were read at their old shards and have not reached the new ones.
#[derive(Clone, Default)]
pub(super) struct Transfers {
    /// The queued migrations with their values. The migration at the front is in transit.
    queue: VecDeque<(Migration, u32)>,
    /// The number of transfers started, across restarts.
    started_count: u32,
}

impl Transfers {
    pub(super) fn enqueue(
        &mut self,
        data: (Migration, u32),
        duration: Span,
        run: &mut dyn Runtime,
    ) {
        self.queue.push_back(data);
        if self.queue.len() == 1 {
            self.begin(duration, run);
        }
    }

    /// The key whose transfer this timer completes, if any.
    pub(super) fn take_completed(
        &mut self,
        key: TimerKey,
        duration: Span,
        run: &mut dyn Runtime,
    ) -> Option<(Migration, u32)> {
        if key != Timer::Transfer.key(self.started_count) {
            return None;
        }
        let transfer = self.queue.pop_front();
        if !self.queue.is_empty() {
            self.begin(duration, run);
        }
        transfer
    }

    pub(super) fn crash(&mut self) {
        self.queue.clear();
    }

    fn begin(&mut self, duration: Span, run: &mut dyn Runtime) {
        self.started_count += 1;
        run.wake_after(duration, Timer::Transfer.key(self.started_count));
    }
}
