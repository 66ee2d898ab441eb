//! The `outbox` option, under which every commit record is also an event. The primary publishes acknowledged events in order per key. It logs its
//! progress, so that the next primary can resume from there.

use std::sync::Arc;

use netsplit_base::time::Span;
use netsplit_engine::driver::{Outgoing, Runtime, TimerKey};
use netsplit_engine::packet::Request;
use netsplit_engine::vocabulary::Outcome;

use super::DatabaseDriver;
use super::wal::{Lsn, Record};

impl DatabaseDriver {
    pub(super) fn relay_event(&mut self, lsn: Lsn, request: Request, run: &mut dyn Runtime) {
        if let Some(outbox) = self.settings.outbox {
            let event = Outgoing { program: 0, request };
            let delay = outbox.events_per_checkpoint.map_or(outbox.poll_interval, |_| Span::ZERO);
            self.relay.add(lsn.0, event, delay, run);
        }
    }

    pub(super) fn poll_outbox(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if let Some(outbox) = self.settings.outbox {
            self.relay.timer(key, outbox.poll_interval, run);
        }
    }

    /// Handles the broker's response to a publish. A publish that began before a demotion is ignored.
    pub(super) fn handle_publish_response(
        &mut self,
        request: &Request,
        outcome: Outcome,
        run: &mut dyn Runtime,
    ) {
        let Some(outbox) = self.settings.outbox else {
            return;
        };
        let Some(event) = self.relay.attempt_ended(request, outcome, outbox.poll_interval, run)
        else {
            return;
        };
        self.log.mark_published(Lsn(event));
        self.since_checkpoint += 1;
        self.last_published = self.last_published.max(Lsn(event));
        // The logged position must not pass an event that is still in flight.
        let oldest_pending = self.relay.oldest();
        let has_advanced = oldest_pending.is_none_or(|oldest| event < oldest);
        if has_advanced && self.since_checkpoint >= outbox.events_per_checkpoint.unwrap_or(1) {
            self.since_checkpoint = 0;
            let position = oldest_pending.map_or(self.last_published, |oldest| Lsn(oldest - 1));
            let record = Arc::new(Record::Relayed(position));
            self.log.append(record, Vec::new(), run);
        }
    }

    /// The client requests whose events are still to be published.
    pub(super) fn unpublished_requests(&self) -> Vec<u32> {
        if self.settings.outbox.is_none() {
            return Vec::new();
        }
        let wal = self.log.wal();
        let mut events = wal.unpublished_events(self.log.surviving_head());
        events.retain(|(lsn, _)| !wal.is_published(*lsn));
        events.iter().map(|(_, request)| request.request).collect()
    }
}
