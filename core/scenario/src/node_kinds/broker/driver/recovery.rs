//! Recovers a broker's log after a restart or an election, and records lost events.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::driver::{Driver, Runtime};
use netsplit_engine::packet::Request;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::{EventChange, Input};

use super::{
    BrokerDriver, new_consumer_groups, new_consumers, new_subscriptions, observe_event,
    observe_published,
};
use crate::node_kinds::broker::log::{Log, LogRecord};
use crate::node_kinds::broker::members::GroupMembership;
use crate::node_kinds::broker::replicated::LogEvent;

impl BrokerDriver {
    /// Resumes from a log by delivering every event whose consumption is not committed. Some events may be delivered a second time.
    pub(super) fn resume_from_log(
        &mut self,
        records: &[LogRecord],
        is_first_start: bool,
        run: &mut dyn Runtime,
    ) {
        self.start_groups(is_first_start, run);
        if self.settings.idempotent {
            self.seen_publish_calls = records.iter().filter_map(LogRecord::publish_call).collect();
        }
        let unfinished_events = self.unfinished_events(records);
        for (event, _) in unfinished_events.values() {
            self.retain_event(event, run);
        }
        let mut previous_event = None;
        for ((event, index), (request, arrived_at)) in unfinished_events {
            let id = request.event_id();
            if self.retention.is_expired(id, arrived_at, run.local_now()) {
                self.log.commit_consumption(index, event, run);
                let route = self.settings.subscriptions[index].route;
                self.release_event(event, EventChange::Expired { to: route }, run);
                continue;
            }
            if previous_event.replace(event) != Some(event) {
                self.track_retention(id, arrived_at, run);
            }
            let key = request.key;
            self.step_subscription(index, Input::Published { event, key }, run);
        }
        self.log.begin_sync(run);
        self.report_backlog(run);
    }

    /// The unfinished events of a log by subscription, each with its arrival time.
    pub(super) fn unfinished_events(
        &self,
        records: &[LogRecord],
    ) -> SortedMap<(u32, usize), (Request, Instant)> {
        let mut unfinished_events = SortedMap::new();
        for record in records {
            for event in record.published_events() {
                let id = event.event_id();
                let arrived_at = record.arrived_at().unwrap_or_default();
                for index in self.subscription_indices(id.topic()) {
                    unfinished_events.insert((id.number(), index), (event, arrived_at));
                }
            }
            if let Some((index, event)) = record.committed_delivery() {
                unfinished_events.remove(&(event, index));
            }
        }
        unfinished_events
    }

    /// Handles the changes of the replicated log until there are no more.
    pub(super) fn drain_log_events(&mut self, run: &mut dyn Runtime) {
        while let Log::Replicated(log) = &mut self.log {
            let log_events = log.take_log_events();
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
            LogEvent::Deposed => self.clear_volatile_state(run),
            LogEvent::Elected { last, open } => {
                let change = EventChange::Led;
                run.observe(Observed::Event { event: last, change });
                for event in open {
                    observe_published(&event, run);
                }
            }
            LogEvent::Acknowledged(event) => observe_published(&event, run),
            LogEvent::Recovered(records) => {
                // Group membership must be learned again from heartbeats.
                self.groups = new_consumer_groups(&self.settings.subscriptions);
                self.groups.values_mut().for_each(GroupMembership::forget_consumers);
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
            let committed = records.iter().filter_map(LogRecord::committed_delivery);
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
                let route = plan.route;
                observe_event(&retained_event.request, EventChange::Dropped { to: route }, run);
            }
        }
    }

    /// Drops all volatile delivery state.
    pub(super) fn clear_volatile_state(&mut self, run: &mut dyn Runtime) {
        self.subscriptions = new_subscriptions(&self.settings.subscriptions);
        self.consumers = new_consumers(&self.settings.subscriptions);
        for arrived_at in self.under_way() {
            run.left(arrived_at);
        }
        self.events.clear();
        self.timer_purposes.clear();
        self.groups.values_mut().for_each(GroupMembership::forget_consumers);
        self.retention.clear();
        self.backlog = 0;
        self.report_backlog(run);
    }
}
