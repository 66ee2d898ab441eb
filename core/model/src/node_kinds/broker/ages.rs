//! Events of topics that are kept for a time only, by their age.

use std::collections::{BTreeMap, VecDeque};

use netsplit_base::time::{Instant, Span};
use netsplit_engine::vocabulary::{EventId, RequestKind};

use super::plan::SubscriptionPlan;

/// The least time until a look: a clock that runs at another rate may be a moment off.
const SOON: Span = Span(1_000);

/// Events that will be too old one day.
pub(super) struct Ages(BTreeMap<RequestKind, Topic>);

/// The events of a topic.
struct Topic {
    /// Time for which they are kept.
    keeps: Span,
    /// The number of each with the moment since which it is there, oldest first. Some are done.
    events: VecDeque<(Instant, u32)>,
    /// True if somebody will look at it.
    is_watched: bool,
}

impl Topic {
    /// Takes the oldest events, as long as they are of that sort.
    fn take(&mut self, is_due: impl Fn(&(Instant, u32)) -> bool) -> Vec<u32> {
        let due = self.events.iter().take_while(|event| is_due(event)).count();
        self.events.drain(..due).map(|(_, event)| event).collect()
    }

    /// Time until the oldest event is too old.
    fn next(&self, now: Instant) -> Option<Span> {
        let (since, _) = self.events.front()?;
        let left = self.keeps.0.saturating_sub((now - *since).0);
        Some(Span(left).max(SOON))
    }
}

impl Ages {
    pub(super) fn new(plans: &[SubscriptionPlan]) -> Self {
        let kept = plans.iter().filter_map(|plan| {
            let keeps = plan.retention?;
            let topic = Topic {
                keeps,
                events: VecDeque::new(),
                is_watched: false,
            };
            Some((plan.topic, topic))
        });
        Self(kept.collect())
    }

    /// True if an event is too old.
    pub(super) fn is_old(&self, event: EventId, since: Instant, now: Instant) -> bool {
        let topic = self.0.get(&event.topic());
        topic.is_some_and(|topic| now - since >= topic.keeps)
    }

    /// An event is there. Returns the time until its topic is to be looked at, if nobody will. `is_open` tells of an event if it is not done.
    pub(super) fn add(
        &mut self,
        event: EventId,
        (since, now): (Instant, Instant),
        is_open: impl Fn(u32) -> bool,
    ) -> Option<Span> {
        let topic = self.0.get_mut(&event.topic())?;
        topic.take(|(_, event)| !is_open(*event));
        topic.events.push_back((since, event.number()));
        let is_watched = std::mem::replace(&mut topic.is_watched, true);
        topic.next(now).filter(|_| !is_watched)
    }

    /// Takes the events of a topic that are too old. Returns them, and the time until the next look, if there is to be one.
    pub(super) fn take_old(
        &mut self,
        topic: RequestKind,
        now: Instant,
    ) -> (Vec<u32>, Option<Span>) {
        let Some(topic) = self.0.get_mut(&topic) else {
            return (Vec::new(), None);
        };
        let keeps = topic.keeps;
        let old = topic.take(|(since, _)| now - *since >= keeps);
        let next = topic.next(now);
        topic.is_watched = next.is_some();
        (old, next)
    }

    /// Forgets all events.
    pub(super) fn clear(&mut self) {
        for topic in self.0.values_mut() {
            topic.events.clear();
            topic.is_watched = false;
        }
    }
}
