//! Delivers events to subscribers and to the members of consumer groups.

use netsplit_base::time::{Instant, Span};
use netsplit_engine::driver::{Driver, Runtime, TaskId};
use netsplit_engine::packet::Request;
use netsplit_engine::payload::Payload;
use netsplit_engine::vocabulary::{EventId, HealthChange, Observed, Outcome, RequestKind};
use netsplit_machines::events::{End, EventChange, Input, Output};

use super::{
    BrokerDriver, RetainedEvent, TimerPurpose, driver_timer, observe_event, observe_published,
};
use crate::node_kinds::broker::consumers::Consumers;
use crate::node_kinds::broker::log::{Log, LogRecord, PublishedEvent, TransactionalEvents};
use crate::node_kinds::broker::members::{DeliveryId, GroupInput};
use crate::node_kinds::broker::plan::SubscriptionPlan;

impl BrokerDriver {
    /// Records a stored event as published and passes it to its subscriptions.
    pub(super) fn publish_stored_event(&mut self, event: &Request, run: &mut dyn Runtime) {
        observe_published(event, run);
        self.dispatch(event, run);
    }

    pub(super) fn dispatch(&mut self, event: &Request, run: &mut dyn Runtime) {
        let id = event.event_id();
        for _ in self.subscription_indices(id.topic()) {
            self.retain_event(event, run);
        }
        self.track_retention(id, run.local_now(), run);
        for index in self.subscription_indices(id.topic()) {
            let input = Input::Published { event: id.number(), key: event.key };
            self.step_subscription(index, input, run);
        }
    }

    /// Retains an event for one subscription. The event counts as load until the subscription has finished with it.
    pub(super) fn retain_event(&mut self, event: &Request, run: &mut dyn Runtime) {
        let id = event.event_id();
        run.sequences().accept(id.topic().0, event.request, id.0);
        let entry = self.events.entry(id.number());
        let new_event = RetainedEvent { request: *event, references: 0, retained_at: run.now() };
        entry.or_insert(new_event).references += 1;
        self.backlog += 1;
        run.entered();
    }

    /// Passes an input to a subscription and executes its outputs.
    pub(super) fn step_subscription(&mut self, index: usize, input: Input, run: &mut dyn Runtime) {
        self.apply_inputs(index, [input], run);
    }

    pub(super) fn apply_inputs(
        &mut self,
        index: usize,
        inputs: impl IntoIterator<Item = Input>,
        run: &mut dyn Runtime,
    ) {
        let is_stale = self.consumers.get(&index).is_some_and(Consumers::is_stale);
        let failures = if is_stale { self.update_consumers(index, run) } else { Vec::new() };
        // A queue delivers only after its other inputs, so that it never spends an outdated credit.
        let room = self.consumers.get(&index).map(Consumers::room);
        let [withdrawal, credit] = [room.and(Some(0)), room].map(|it| it.map(Input::Credit));
        let mut outputs = Vec::new();
        for input in withdrawal.into_iter().chain(failures).chain(inputs).chain(credit) {
            self.subscriptions[index].step(input, &mut outputs);
        }
        for output in outputs {
            self.execute_output(index, output, run);
        }
        self.log.begin_sync(run);
        self.report_backlog(run);
    }

    /// Looks at the consumers of a queue. Returns the failures of the deliveries that a restarted instance held.
    pub(super) fn update_consumers(&mut self, index: usize, run: &dyn Runtime) -> Vec<Input> {
        let SubscriptionPlan { route, prefetch, .. } = self.settings.subscriptions[index];
        let consumers = self.consumers.get_mut(&index);
        let orphans = consumers.map_or_default(|it| it.update(&run.callees(route), prefetch));
        let failure = |(event, delivery): DeliveryId| Input::Ended {
            event,
            delivery: delivery.into(),
            end: End::Failed,
        };
        orphans.into_iter().map(failure).collect()
    }

    /// True if the consumer that has failed a job holds it until its redelivery.
    pub(super) fn stays_with_consumer(
        &self,
        index: usize,
        id: DeliveryId,
        outcome: Outcome,
    ) -> bool {
        !outcome.is_success()
            && outcome != Outcome::Timeout
            && self.subscriptions[index].would_pause(id.0, id.1.into())
    }

    pub(super) fn release_failed_job(&mut self, index: usize, event: u32) {
        if let Some(consumers) = self.consumers.get_mut(&index) {
            consumers.release_latest(event);
        }
    }

    fn execute_output(&mut self, index: usize, output: Output, run: &mut dyn Runtime) {
        let route = self.settings.subscriptions[index].route;
        match output {
            Output::Deliver { event, delivery } => self.deliver(index, event, delivery, run),
            Output::Pause { event, pause } => {
                let generation = self.register_timer(TimerPurpose::Redelivery(index, event));
                run.wake_after(pause, driver_timer(generation));
            }
            Output::Commit(event) => self.log.commit_consumption(index, event, run),
            Output::Done(event) => {
                self.release_event(event, EventChange::Acknowledged { to: route }, run);
            }
            Output::Dead(event) => self.release_event(event, EventChange::Dead { to: route }, run),
            Output::Lost(event) => {
                self.release_event(event, EventChange::Dropped { to: route }, run);
            }
            Output::Expired(event) => {
                self.release_failed_job(index, event);
                self.release_event(event, EventChange::Expired { to: route }, run);
            }
        }
    }

    fn deliver(&mut self, index: usize, event: u32, delivery: u32, run: &mut dyn Runtime) {
        let Some(event) = self.events.get(&event).map(|retained_event| retained_event.request)
        else {
            return;
        };
        let route = self.settings.subscriptions[index].route;
        observe_event(&event, EventChange::Delivered { to: route }, run);
        let request = Request {
            attempt: delivery.min(u32::from(u16::MAX)) as u16,
            original: event.original && delivery == 1,
            ..event
        };
        run.start(index as u16, &request.retagged());
        let delivery_id = (event.event_id().number(), request.attempt);
        if let Some(consumers) = self.consumers.get_mut(&index) {
            consumers.assign(delivery_id, run.balance(route, &request, &consumers.full()));
        }
        if let Some(timeout) = self.settings.subscriptions[index].settings.visibility_timeout {
            let generation = self.register_timer(TimerPurpose::Visibility(index, delivery_id));
            run.wake_after(timeout, driver_timer(generation));
        }
        if let Some(group) = self.groups.get_mut(&index)
            && let Some(interval) =
                group.begin_delivery(delivery_id, self.subscriptions[index].lane(event.key))
        {
            let generation = self.register_timer(TimerPurpose::PollDue(index, delivery_id));
            run.set_timer(driver_timer(generation), interval, interval);
        }
    }

    /// Releases one subscription's reference to an event.
    pub(super) fn release_event(&mut self, event: u32, change: EventChange, run: &mut dyn Runtime) {
        let Some(retained_event) = self.events.get_mut(&event) else {
            return;
        };
        observe_event(&retained_event.request, change, run);
        run.left(retained_event.retained_at);
        self.backlog -= 1;
        retained_event.references -= 1;
        if retained_event.references == 0 {
            self.events.remove(&event);
        }
    }

    /// Tracks an event's age if its topic has a retention period.
    pub(super) fn track_retention(
        &mut self,
        event: EventId,
        arrived_at: Instant,
        run: &mut dyn Runtime,
    ) {
        let events = &self.events;
        let now = run.local_now();
        let is_open = |event| events.contains_key(&event);
        if let Some(delay) = self.retention.track(event, (arrived_at, now), is_open) {
            self.schedule_retention_check(event.topic(), delay, run);
        }
    }

    fn schedule_retention_check(&mut self, topic: RequestKind, delay: Span, run: &mut dyn Runtime) {
        let generation = self.register_timer(TimerPurpose::Retention(topic));
        run.set_timer(driver_timer(generation), delay, delay);
    }

    /// Drops the events of a topic that are too old.
    pub(super) fn drop_expired(&mut self, topic: RequestKind, run: &mut dyn Runtime) {
        let (expired_events, next_check) = self.retention.take_expired(topic, run.local_now());
        for index in self.subscription_indices(topic) {
            let inputs: Vec<_> = expired_events.iter().copied().map(Input::Expired).collect();
            self.apply_inputs(index, inputs, run);
        }
        if let Some(delay) = next_check {
            self.schedule_retention_check(topic, delay, run);
        }
    }
}

/// Consumer groups.
impl BrokerDriver {
    /// Handles a heartbeat, a timeout or another input of a consumer group.
    pub(super) fn step_group(&mut self, index: usize, input: GroupInput, run: &mut dyn Runtime) {
        let Some(group) = self.groups.get_mut(&index) else {
            return;
        };
        let outputs = group.step(run.monotonic_now(), input);
        let SubscriptionPlan { topic, route, .. } = self.settings.subscriptions[index];
        if let Some(process) = outputs.stalled_process {
            let change = HealthChange::MissedPoll;
            run.observe(Observed::Health { of: process, change });
        }
        for change in outputs.changes.iter().copied() {
            run.observe(Observed::Group { topic, route, change });
        }
        let inputs = outputs.changes.iter();
        let mut inputs: Vec<_> =
            inputs.filter_map(|change| group.subscription_input(*change)).collect();
        if let GroupInput::Heard { process, .. } = input {
            inputs.extend(group.heartbeat_inputs(process));
        }
        for (wake, delay) in outputs.session_timers {
            let generation = self.register_timer(TimerPurpose::SessionTimeout(index, wake));
            run.set_timer(driver_timer(generation), delay, delay);
        }
        self.apply_inputs(index, inputs, run);
    }

    /// Starts the consumer groups. Only assigned partitions may deliver.
    pub(super) fn start_groups(&mut self, is_first_start: bool, run: &mut dyn Runtime) {
        let indices: Vec<_> = self.groups.keys().copied().collect();
        for index in indices {
            let partitions = self.settings.subscriptions[index].settings.parallel;
            let close_inputs = self.groups[&index].initial_close_inputs(partitions);
            self.apply_inputs(index, close_inputs, run);
            self.step_group(index, GroupInput::Up { first: is_first_start }, run);
        }
    }

    /// Handles a consumer's heartbeat, or its request to leave its groups.
    pub(super) fn handle_heartbeat(
        &mut self,
        task: TaskId,
        request: &Request,
        run: &mut dyn Runtime,
    ) {
        if let Log::Replicated(log) = &self.log
            && log.replica.leads().is_none()
        {
            return run.reply(task, Outcome::NotLeader, log.leader_hint());
        }
        run.reply(task, Outcome::Success, 0);
        // A new leader assigns partitions only once it can deliver. Until then it assumes that all consumers are up.
        if matches!(&self.log, Log::Replicated(log) if !log.can_deliver()) {
            return;
        }
        let indices: Vec<_> = self.groups.keys().copied().collect();
        let process = request.key;
        let input = match request.payload() {
            Payload::Heartbeat(restarts) => GroupInput::Heard { process, restarts },
            Payload::Leave => GroupInput::Left(process),
            _ => GroupInput::Heard { process, restarts: 0 },
        };
        for index in indices {
            self.step_group(index, input, run);
        }
        self.drain_log_events(run);
    }
}

/// Transactional consume-and-produce.
impl BrokerDriver {
    /// Atomically stores the events that a subscriber published together with an acknowledgement. They go into one fsync on a local disk, or one entry
    /// of a replicated log.
    pub(super) fn store_transactional_events(
        &mut self,
        subscription: usize,
        cause: &Request,
        topics: u32,
        run: &mut dyn Runtime,
    ) {
        let mut transactional_events = TransactionalEvents {
            consumed_event: *cause,
            packed_topics: topics,
            numbering: (0, 1),
        };
        if topics == 0 {
            return;
        }
        if let Log::Replicated(log) = &mut self.log {
            let since = Instant::ZERO;
            let record = LogRecord::Handled { subscription, enclosed: transactional_events, since };
            return log.append(record, run);
        }
        transactional_events.numbering.0 = self.last_event_number + 1;
        for event in transactional_events.events() {
            self.last_event_number += 1;
            if let Log::Disk(log) = &mut self.log {
                // No publisher waits for an acknowledgement.
                let published =
                    PublishedEvent { event, call: event.call, arrived_at: run.local_now() };
                log.publish(TaskId::default(), published);
            } else {
                self.publish_stored_event(&event, run);
            }
        }
    }
}
