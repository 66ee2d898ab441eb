//! Tracks event ages for topics with a retention period.

use std::collections::VecDeque;

use netsplit_base::internal::SortedMap;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::vocabulary::{EventId, RequestKind};

use super::plan::SubscriptionPlan;

/// The minimum delay of a retention check, because a drifting clock may fire slightly early.
const MIN_CHECK_DELAY: Span = Span(1_000);

/// The events that are subject to retention, by topic.
pub(super) struct RetentionTracker(SortedMap<RequestKind, Topic>);

/// The events of a topic.
struct Topic {
    /// The retention period.
    period: Span,
    /// The arrival time and number of each event, oldest first. Some may be finished.
    events: VecDeque<(Instant, u32)>,
    /// True if a retention check is scheduled.
    is_check_scheduled: bool,
}

impl Topic {
    /// Removes the oldest events while `is_due` holds.
    fn take(&mut self, is_due: impl Fn(&(Instant, u32)) -> bool) -> Vec<u32> {
        let due = self.events.iter().take_while(|event| is_due(event)).count();
        self.events.drain(..due).map(|(_, event)| event).collect()
    }

    /// The time until the oldest event expires.
    fn next(&self, now: Instant) -> Option<Span> {
        let (since, _) = self.events.front()?;
        let left = self.period.0.saturating_sub((now - *since).0);
        Some(Span(left).max(MIN_CHECK_DELAY))
    }
}

impl RetentionTracker {
    pub(super) fn new(plans: &[SubscriptionPlan]) -> Self {
        let kept = plans.iter().filter_map(|plan| {
            let period = plan.retention?;
            let topic = Topic {
                period,
                events: VecDeque::new(),
                is_check_scheduled: false,
            };
            Some((plan.topic, topic))
        });
        Self(kept.collect())
    }

    /// True if an event has outlived its retention period.
    pub(super) fn is_expired(&self, event: EventId, since: Instant, now: Instant) -> bool {
        let topic = self.0.get(&event.topic());
        topic.is_some_and(|topic| now - since >= topic.period)
    }

    /// Tracks an event. Returns the delay of a retention check to schedule, unless one is pending. `is_open` tests whether an event is
    /// unfinished.
    pub(super) fn add(
        &mut self,
        event: EventId,
        (since, now): (Instant, Instant),
        is_open: impl Fn(u32) -> bool,
    ) -> Option<Span> {
        let topic = self.0.get_mut(&event.topic())?;
        topic.take(|(_, event)| !is_open(*event));
        topic.events.push_back((since, event.number()));
        let is_check_scheduled = std::mem::replace(&mut topic.is_check_scheduled, true);
        topic.next(now).filter(|_| !is_check_scheduled)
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
        let old = topic.take(|(since, _)| now - *since >= period);
        let next = topic.next(now);
        topic.is_check_scheduled = next.is_some();
        (old, next)
    }

    /// Forgets all events.
    pub(super) fn clear(&mut self) {
        for topic in self.0.values_mut() {
            topic.events.clear();
            topic.is_check_scheduled = false;
        }
    }
}
