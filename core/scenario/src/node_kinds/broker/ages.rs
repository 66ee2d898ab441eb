//! Tracks event ages for topics with a retention period.

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::vocabulary::{EventId, RequestKind};

use super::plan::SubscriptionPlan;

/// The minimum delay of a retention check, because a drifting clock may fire slightly early.
const MIN_CHECK_DELAY: Span = Span(1_000);

/// The events that are subject to retention, by topic.
#[derive(Clone)]
pub(super) struct RetentionTracker(SortedMap<RequestKind, TopicRetention>);

/// The events of a topic.
#[derive(Clone)]
struct TopicRetention {
    /// The retention period.
    period: Span,
    /// The arrival time and number of each event, oldest first. The queue may still contain finished events.
    events: VecDeque<(Instant, u32)>,
    /// True if a retention check is scheduled.
    is_check_scheduled: bool,
}

impl TopicRetention {
    /// Removes and returns the oldest events for as long as `should_remove` is true.
    fn pop_oldest_while(&mut self, should_remove: impl Fn(&(Instant, u32)) -> bool) -> Vec<u32> {
        let count = self.events.iter().take_while(|event| should_remove(event)).count();
        self.events.drain(..count).map(|(_, event)| event).collect()
    }

    /// The time until the oldest event expires.
    fn time_to_expiry(&self, now: Instant) -> Option<Span> {
        let (arrived_at, _) = self.events.front()?;
        let remaining = self.period.0.saturating_sub((now - *arrived_at).0);
        Some(Span(remaining).max(MIN_CHECK_DELAY))
    }
}

impl RetentionTracker {
    pub(super) fn new(plans: &[SubscriptionPlan]) -> Self {
        let topics = plans.iter().filter_map(|plan| {
            let period = plan.retention?;
            let topic =
                TopicRetention { period, events: VecDeque::new(), is_check_scheduled: false };
            Some((plan.topic, topic))
        });
        Self(topics.collect())
    }

    /// True if an event has outlived its retention period.
    pub(super) fn is_expired(&self, event: EventId, arrived_at: Instant, now: Instant) -> bool {
        let topic = self.0.get(&event.topic());
        topic.is_some_and(|topic| now - arrived_at >= topic.period)
    }

    /// Tracks an event. Returns the delay of a retention check to schedule, unless one is pending. `is_open` tests whether an event is
    /// unfinished.
    pub(super) fn track(
        &mut self,
        event: EventId,
        (arrived_at, now): (Instant, Instant),
        is_open: impl Fn(u32) -> bool,
    ) -> Option<Span> {
        let topic = self.0.get_mut(&event.topic())?;
        topic.pop_oldest_while(|(_, event)| !is_open(*event));
        topic.events.push_back((arrived_at, event.number()));
        let is_check_scheduled = std::mem::replace(&mut topic.is_check_scheduled, true);
        topic.time_to_expiry(now).filter(|_| !is_check_scheduled)
    }

    /// Removes and returns a topic's expired events, with the delay until the next check, if any.
    pub(super) fn take_expired(
        &mut self,
        topic: RequestKind,
        now: Instant,
    ) -> (Vec<u32>, Option<Span>) {
        let Some(topic) = self.0.get_mut(&topic) else {
            return (Vec::new(), None);
        };
        let period = topic.period;
        let expired_events = topic.pop_oldest_while(|(arrived_at, _)| now - *arrived_at >= period);
        let next_check = topic.time_to_expiry(now);
        topic.is_check_scheduled = next_check.is_some();
        (expired_events, next_check)
    }

    /// Forgets all events.
    pub(super) fn clear(&mut self) {
        for topic in self.0.values_mut() {
            topic.events.clear();
            topic.is_check_scheduled = false;
        }
    }
}
