//! The driver of a broker process: it accepts events, delivers them, and persists both.

mod deliveries;
mod recovery;

use std::ops::Range;

use netsplit_base::collections::{IdMap, SortedMap, UnorderedSet};
use netsplit_base::time::Instant;
use netsplit_engine::driver::{Driver, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{CallId, Packet, Request};
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{EventId, Observed, Outcome, ReportName, RequestKind, Verb};
use netsplit_machines::detection::TimerId;
use netsplit_machines::events::{DeliveryOrder, End, EventChange, Input, Subscription};

use super::ages::RetentionTracker;
use super::consumers::Consumers;
use super::log::{self, Log, PublishedEvent};
use super::members::{DeliveryId, GroupInput, GroupMembership};
use super::plan::{Settings, SubscriptionPlan};

/// A broker's subscriptions and the events that they still need.
#[derive(Clone)]
pub(super) struct BrokerDriver {
    settings: Settings,
    subscriptions: Vec<Subscription>,
    /// The consumer group of each subscription that has one.
    groups: SortedMap<usize, GroupMembership>,
    /// The consumers of each subscription to a queue.
    consumers: SortedMap<usize, Consumers>,
    /// The index range of each topic's subscriptions.
    subscriptions_by_topic: Vec<Range<usize>>,
    /// Events by number, as long as any subscription needs them.
    events: SortedMap<u32, RetainedEvent>,
    /// The events that are subject to retention.
    retention: RetentionTracker,
    log: Log,
    /// The publish calls seen so far, for the idempotent producer. A replicated log keeps its own set.
    seen_publish_calls: UnorderedSet<CallId>,
    /// The purpose of each running timer, by generation.
    timer_purposes: IdMap<TimerPurpose>,
    timer_generation: u32,
    /// The last event number. It survives restarts, so numbers are never reused.
    last_event_number: u32,
    /// Number of unfinished events, counted once per subscription.
    backlog: u64,
}

/// The number of the driver's own timer. Lower numbers belong to the replicated log.
const DRIVER_TIMER: u32 = 3;

/// The purpose of a timer. A `usize` is the index of a subscription.
#[derive(Clone, Copy)]
enum TimerPurpose {
    /// The redelivery delay of an event has passed.
    Redelivery(usize, u32),
    /// The visibility timeout of a delivery has passed.
    Visibility(usize, DeliveryId),
    /// A consumer's session may have timed out.
    SessionTimeout(usize, TimerId),
    /// The poll interval of a delivery is over.
    PollDue(usize, DeliveryId),
    /// A topic's retention check is due.
    Retention(RequestKind),
}

/// An event that some subscriptions need.
#[derive(Clone, Copy)]
struct RetainedEvent {
    request: Request,
    /// The number of subscriptions that still need the event.
    references: u32,
    /// When the event entered memory.
    retained_at: Instant,
}

impl BrokerDriver {
    /// Creates the driver of process `number`.
    pub(super) fn new(settings: Settings, number: u32) -> Self {
        let mut subscriptions_by_topic = Vec::new();
        for (index, subscription) in settings.subscriptions.iter().enumerate() {
            let topic = usize::from(subscription.topic.0);
            subscriptions_by_topic.resize(subscriptions_by_topic.len().max(topic + 1), 0..0);
            let range = &mut subscriptions_by_topic[topic];
            *range = if range.end == 0 { index } else { range.start }..index + 1;
        }
        Self {
            subscriptions: new_subscriptions(&settings.subscriptions),
            groups: new_consumer_groups(&settings.subscriptions),
            consumers: new_consumers(&settings.subscriptions),
            retention: RetentionTracker::new(&settings.subscriptions),
            log: Log::new(&settings, number),
            settings,
            subscriptions_by_topic,
            events: SortedMap::new(),
            seen_publish_calls: UnorderedSet::default(),
            timer_purposes: IdMap::default(),
            timer_generation: 0,
            last_event_number: 0,
            backlog: 0,
        }
    }

    /// Handles a publish request at an unreplicated broker.
    fn handle_publish(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if self.settings.idempotent && !self.seen_publish_calls.insert(request.call) {
            return self.acknowledge_duplicate(task, run);
        }
        self.last_event_number += 1;
        let topic = request.event_id().topic();
        let event = log::delivery_request(request, topic, self.last_event_number);
        if let Log::Disk(log) = &mut self.log {
            let published =
                PublishedEvent { event, call: request.call, arrived_at: run.local_now() };
            log.publish(task, published);
            self.log.begin_sync(run);
        } else {
            run.reply(task, Outcome::Success, 0);
            self.publish_stored_event(&event, run);
        }
    }

    /// Acknowledges a duplicate publish once the original is durable.
    fn acknowledge_duplicate(&mut self, task: TaskId, run: &mut dyn Runtime) {
        let is_durable = match &mut self.log {
            Log::Disk(log) => log.disk.wait((task, None)).is_some(),
            Log::Memory | Log::Replicated(_) => true,
        };
        if is_durable {
            run.reply(task, Outcome::Success, 0);
        }
    }

    /// Acknowledges and delivers the events that a sync has made durable.
    fn end_sync(&mut self, run: &mut dyn Runtime) {
        let Log::Disk(log) = &mut self.log else {
            return;
        };
        log.disk.end_sync();
        let durable_publishes: Vec<_> = std::iter::from_fn(|| log.disk.next_ready()).collect();
        for (task, event) in durable_publishes {
            run.reply(task, Outcome::Success, 0);
            if let Some(event) = event {
                self.publish_stored_event(&event, run);
            }
        }
        self.log.begin_sync(run);
        if let Log::Disk(log) = &mut self.log
            && !self.settings.idempotent
        {
            log.compact(|event| self.events.contains_key(&event));
        }
    }

    fn subscription_indices(&self, topic: RequestKind) -> Range<usize> {
        self.subscriptions_by_topic.get(usize::from(topic.0)).cloned().unwrap_or_default()
    }

    /// The subscription that delivers an event on a route.
    fn subscription_on(&self, route: u16, event: EventId) -> Option<usize> {
        let mut indices = self.subscription_indices(event.topic());
        indices.find(|index| self.settings.subscriptions[*index].route == route)
    }

    /// Registers the purpose of a timer and returns its generation.
    fn register_timer(&mut self, purpose: TimerPurpose) -> u32 {
        self.timer_generation += 1;
        self.timer_purposes.push(self.timer_generation, purpose);
        self.timer_generation
    }

    fn report_backlog(&self, run: &mut dyn Runtime) {
        run.note_load();
        run.report(&[(ReportName::Backlog, self.backlog)]);
    }
}

/// The key of one of the driver's own timers.
fn driver_timer(generation: u32) -> TimerKey {
    TimerKey { timer: DRIVER_TIMER, setting: generation }
}

fn observe_published(event: &Request, run: &mut dyn Runtime) {
    let request = event.request;
    observe_event(event, EventChange::Published { request }, run);
}

fn new_subscriptions(plans: &[SubscriptionPlan]) -> Vec<Subscription> {
    let settings = plans.iter().map(|plan| plan.settings);
    settings.map(Subscription::new).collect()
}

/// Creates the consumers of the queues, keyed by subscription index.
fn new_consumers(plans: &[SubscriptionPlan]) -> SortedMap<usize, Consumers> {
    let queues =
        (0..plans.len()).filter(|index| plans[*index].settings.order == DeliveryOrder::Free);
    queues.map(|index| (index, Consumers::default())).collect()
}

/// Creates the consumer groups, keyed by subscription index.
fn new_consumer_groups(plans: &[SubscriptionPlan]) -> SortedMap<usize, GroupMembership> {
    let indexed_plans = plans.iter().enumerate();
    let groups = indexed_plans.filter_map(|(index, plan)| {
        let members = GroupMembership::new(plan.group?, plan.settings.parallel);
        Some((index, members))
    });
    groups.collect()
}

fn observe_event(event: &Request, change: EventChange, run: &mut dyn Runtime) {
    let event = event.event_id();
    run.observe(Observed::Event { event, change });
}

impl Driver for BrokerDriver {
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        match &mut self.log {
            Log::Memory => self.resume_from_log(&[], incarnation == 0, run),
            Log::Disk(log) => {
                let records = log.disk.durable().to_vec();
                self.resume_from_log(&records, incarnation == 0, run);
            }
            Log::Replicated(log) => {
                log.replica.recover(incarnation, run);
                self.drain_log_events(run);
            }
        }
    }

    /// Handles a publish request, or a heartbeat whose key identifies the consumer.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if request.verb != Verb::Event {
            return self.handle_heartbeat(task, request, run);
        }
        if let Log::Replicated(log) = &mut self.log {
            log.replica.act(task, request, run);
            return self.drain_log_events(run);
        }
        self.handle_publish(task, request, run);
    }

    /// Handles the result of a delivery.
    fn finished(
        &mut self,
        program: u16,
        event: &Request,
        outcome: Outcome,
        output_topics: u32,
        run: &mut dyn Runtime,
    ) {
        let subscription_index = program as usize;
        let end = match outcome {
            _ if outcome.is_success() => End::Acknowledged,
            // The partition's owner is down, and no other member may get the event before a rebalance.
            Outcome::Refused if self.groups.contains_key(&subscription_index) => End::Unreached,
            _ => End::Failed,
        };
        let number = event.event_id().number();
        let delivery = event.attempt.into();
        if let Some(group) = self.groups.get_mut(&subscription_index) {
            group.end_delivery((number, event.attempt));
        }
        if !self.stays_with_consumer(subscription_index, (number, event.attempt), outcome)
            && let Some(consumers) = self.consumers.get_mut(&subscription_index)
        {
            consumers.release((number, event.attempt), outcome);
        }
        // Discard the output events of a delivery that the broker has abandoned.
        if end == End::Acknowledged
            && self.subscriptions[subscription_index].accepts(number, delivery)
        {
            self.store_transactional_events(subscription_index, event, output_topics, run);
        }
        let input = Input::Ended { event: number, delivery, end };
        self.step_subscription(subscription_index, input, run);
        self.drain_log_events(run);
    }

    fn receive(
        &mut self,
        from: u32,
        packet: &Packet,
        payload: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        if let Log::Replicated(log) = &mut self.log {
            log.replica.receive(from, packet, payload, run);
            self.drain_log_events(run);
        }
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if key.timer != DRIVER_TIMER {
            if let Log::Replicated(log) = &mut self.log {
                log.replica.timer(key, run);
            }
            return self.drain_log_events(run);
        }
        match self.timer_purposes.remove(key.setting) {
            Some(TimerPurpose::Redelivery(index, event)) => {
                self.release_failed_job(index, event);
                self.step_subscription(index, Input::Waited(event), run);
            }
            Some(TimerPurpose::Visibility(index, (event, delivery))) => {
                let input = Input::TimedOut { event, delivery: delivery.into() };
                self.step_subscription(index, input, run);
            }
            Some(TimerPurpose::SessionTimeout(index, wake)) => {
                self.step_group(index, GroupInput::Woken(wake), run);
            }
            Some(TimerPurpose::PollDue(index, delivery)) => {
                self.step_group(index, GroupInput::PollDue(delivery), run);
            }
            Some(TimerPurpose::Retention(topic)) => self.drop_expired(topic, run),
            None => {}
        }
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        match &mut self.log {
            Log::Memory => {}
            Log::Disk(_) => self.end_sync(run),
            Log::Replicated(log) => {
                log.replica.synced(run);
                self.drain_log_events(run);
            }
        }
    }

    /// Drops all state that is not on disk.
    fn crash(&mut self, run: &mut dyn Runtime) {
        match &mut self.log {
            Log::Memory => {}
            Log::Disk(log) => log.disk.crash(),
            Log::Replicated(log) => log.crash(run),
        }
        self.record_lost_events(run);
        self.clear_volatile_state(run);
    }

    fn lose_disk(&mut self) {
        self.log.lose_disk();
    }

    fn records(&self) -> u64 {
        self.log.record_count() + self.events.len() as u64
    }

    fn stored_events(&self) -> Vec<(u16, u32)> {
        let unfinished_events: Vec<_> = match &self.log {
            Log::Memory => {
                let subscriptions = self.subscriptions.iter().enumerate();
                subscriptions
                    .flat_map(|(index, subscription)| {
                        subscription.open().map(move |event| (event, index))
                    })
                    .collect()
            }
            Log::Disk(log) => self.unfinished_events(log.disk.durable()).into_keys().collect(),
            Log::Replicated(log) => self.unfinished_events(&log.records()).into_keys().collect(),
        };
        let plans = &self.settings.subscriptions;
        unfinished_events.into_iter().map(|(event, index)| (plans[index].route, event)).collect()
    }

    fn batch_neighbours(&self, route: u16, key: u32, value: u32) -> (bool, bool) {
        let event = EventId(value);
        self.subscription_on(route, event).map_or((false, false), |index| {
            self.subscriptions[index].batch_neighbours(event.number(), key)
        })
    }

    fn callee(&self, route: u16, key: u32, value: u32) -> Option<u32> {
        let index = self.subscription_on(route, EventId(value))?;
        match self.consumers.get(&index) {
            Some(consumers) => consumers.holder(EventId(value).number()),
            None => self.groups.get(&index)?.owner(self.subscriptions[index].lane(key)),
        }
    }

    fn callees_changed(&mut self, run: &mut dyn Runtime) {
        for index in self.consumers.keys().copied().collect::<Vec<_>>() {
            let failures = self.update_consumers(index, run);
            if self.subscriptions[index].backlog() > 0 {
                self.apply_inputs(index, failures, run);
            }
        }
        self.drain_log_events(run);
    }

    fn consumer_lag(&self, route: u16) -> Option<u64> {
        let subscriptions = self.subscriptions.iter().zip(&self.settings.subscriptions);
        let on_route = subscriptions.filter(|(_, plan)| plan.route == route);
        Some(on_route.map(|(subscription, _)| subscription.backlog() as u64).sum())
    }

    fn deregister(&mut self, run: &mut dyn Runtime) {
        if let Log::Replicated(log) = &mut self.log {
            log.replica.deregister(run);
        }
    }

    fn must_hand_over(&self) -> Option<bool> {
        match &self.log {
            Log::Memory | Log::Disk(_) => None,
            Log::Replicated(log) => log.replica.must_hand_over(),
        }
    }

    fn leads(&self) -> Option<u64> {
        match &self.log {
            Log::Memory | Log::Disk(_) => Some(0),
            Log::Replicated(log) => log.replica.leads(),
        }
    }

    fn under_way(&self) -> Vec<Instant> {
        let events = self.events.values();
        let arrival_times =
            events.map(|event| std::iter::repeat_n(event.retained_at, event.references as usize));
        arrival_times.flatten().collect()
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<Settings>() {
            self.settings = settings.clone();
            if let Log::Replicated(log) = &mut self.log {
                log.replica.configure(settings);
            }
            let plans = settings.subscriptions.iter();
            for (index, (subscription, plan)) in
                self.subscriptions.iter_mut().zip(plans).enumerate()
            {
                subscription.configure(plan.settings);
                if let (Some(group), Some(plan)) = (self.groups.get_mut(&index), plan.group) {
                    group.configure(plan);
                }
            }
        }
    }
}
