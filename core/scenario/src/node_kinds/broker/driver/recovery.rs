//! Recovers a broker's log after a restart or an election, and records lost events.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::driver::{Driver, Runtime};
use netsplit_engine::packet::Request;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::{EventChange, Input};

use super::{BrokerDriver, groups, observe, observe_published, subscriptions};
use crate::node_kinds::broker::log::{Log, Record};
use crate::node_kinds::broker::members::Members;
use crate::node_kinds::broker::replicated::LogEvent;

impl BrokerDriver {
    /// Resumes from a log by delivering every event whose consumption is not committed. Some events may be delivered a second time.
    pub(super) fn resume_from_log(
        &mut self,
        records: &[Record],
        is_first_start: bool,
        run: &mut dyn Runtime,
    ) {
        self.start_groups(is_first_start, run);
        if self.settings.idempotent {
            self.known = records.iter().filter_map(Record::call).collect();
        }
        let unfinished_events = self.open(records);
        for (event, _) in unfinished_events.values() {
            self.retain_event(event, run);
        }
        let mut previous_event = None;
        for ((event, index), (request, arrived_at)) in unfinished_events {
            let id = request.event_id();
            if self.ages.is_expired(id, arrived_at, run.local_now()) {
                self.log.forget(index, event, run);
                let to = self.settings.subscriptions[index].route;
                self.release_event(event, EventChange::Expired { to }, run);
                continue;
            }
            if previous_event.replace(event) != Some(event) {
                self.track_retention(id, arrived_at, run);
            }
            let key = request.key;
            self.step(index, Input::Published { event, key }, run);
        }
        self.log.begin_sync(run);
        self.report(run);
    }

    /// The unfinished events of a log by subscription, each with its arrival time.
    pub(super) fn open(&self, records: &[Record]) -> SortedMap<(u32, usize), (Request, Instant)> {
        let mut unfinished_events = SortedMap::new();
        for record in records {
            for event in record.published() {
                let id = event.event_id();
                let arrived_at = record.since().unwrap_or_default();
                for index in self.subscription_indices(id.topic()) {
                    unfinished_events.insert((id.number(), index), (event, arrived_at));
                }
            }
            if let Some((index, event)) = record.committed() {
                unfinished_events.remove(&(event, index));
            }
        }
        unfinished_events
    }

    /// Handles the changes of the replicated log until there are no more.
    pub(super) fn drain_log_events(&mut self, run: &mut dyn Runtime) {
        while let Log::Replicated(log) = &mut self.log {
            let log_events = log.log_events();
            if log_events.is_empty() {
                return;
            }
            for log_event in log_events {
                self.handle_log_event(log_event, run);
            }
        }
    }

    fn handle_log_event(&mut self, log_event: LogEvent, run: &mut dyn Runtime) {
        match log_event {
            LogEvent::Deposed => self.clear(run),
            LogEvent::Elected { last, open } => {
                let change = EventChange::Led;
                run.observe(Observed::Event {
                    event: last,
                    change,
                });
                for event in open {
                    observe_published(&event, run);
                }
            }
            LogEvent::Acknowledged(event) => observe_published(&event, run),
            LogEvent::Recovered(records) => {
                // Group membership must be learned again from heartbeats.
                self.groups = groups(&self.settings.subscriptions);
                self.groups.values_mut().for_each(Members::forget_consumers);
                self.resume_from_log(&records, true, run);
            }
            LogEvent::Committed(event) => self.dispatch(&event, run),
        }
    }

    /// Records the events lost in a crash: those held only in memory, and at-most-once deliveries in flight.
    pub(super) fn record_lost_events(&mut self, run: &mut dyn Runtime) {
        let records = match &self.log {
            Log::Memory => None,
            Log::Disk(log) => Some(log.disk.durable()),
            // The next leader reports which events survived.
            Log::Replicated(_) => return,
        };
        let committed = records.map(|records| {
            let committed = records.iter().filter_map(Record::committed);
            committed.collect::<SortedSet<_>>()
        });
        let is_lost = |index, event| {
            let committed = committed.as_ref();
            committed.is_none_or(|committed| committed.contains(&(index, event)))
        };
        let plans = self.settings.subscriptions.iter();
        for (index, (plan, subscription)) in plans.zip(&self.subscriptions).enumerate() {
            let lost_events = subscription.open().filter(|event| is_lost(index, *event));
            for retained_event in lost_events.filter_map(|event| self.events.get(&event)) {
                let to = plan.route;
                observe(&retained_event.request, EventChange::Dropped { to }, run);
            }
        }
    }

    /// Drops all volatile delivery state.
    pub(super) fn clear(&mut self, run: &mut dyn Runtime) {
        self.subscriptions = subscriptions(&self.settings.subscriptions);
        for arrived_at in self.under_way() {
            run.left(arrived_at);
        }
        self.events.clear();
        self.timer_purposes.clear();
        self.groups.values_mut().for_each(Members::forget_consumers);
        self.ages.clear();
        self.backlog = 0;
        self.report(run);
    }
}
