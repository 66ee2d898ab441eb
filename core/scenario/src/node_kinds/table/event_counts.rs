//! Compares each request's event count with its write count. A request that writes to several outboxes is expected to have several events.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::vocabulary::{Observed, RequestKind};
use netsplit_engine::write_values::writer_of;
use netsplit_machines::events::EventChange;

use super::rows::lost_commit_counts;
use crate::node_kinds::broker::observer::expected_events;
use crate::node_kinds::database::outboxes;

/// The requests whose number of events in some topic differs from their number of writes.
#[derive(Default)]
pub(super) struct EventCounts {
    /// Requests with an event that was published more than once.
    pub(super) duplicated: SortedSet<u32>,
    /// Requests with an event that has not left its outbox.
    pub(super) unpublished: SortedSet<u32>,
    /// Requests that published an event, although all their commits at the outbox were lost.
    pub(super) phantom: SortedSet<u32>,
    /// Requests that lost some commits and have surplus events, which may be phantoms or duplicates.
    pub(super) ambiguous: SortedSet<u32>,
}

/// The write and event counts of one request in one topic.
#[derive(Default)]
struct TopicCounts {
    /// Commits at the topic's outboxes, without lost commits and re-executions.
    writes: i64,
    /// The surviving commits at the topic's outboxes, including re-executions.
    commits: i64,
    has_lost: bool,
    events: i64,
}

impl Derived for EventCounts {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let outboxes: Vec<_> = outboxes(facts.plan).collect();
        let mut counts: SortedMap<(u32, RequestKind), TopicCounts> = SortedMap::new();
        for observation in &facts.recording.observations {
            if let Observed::Event { event, change: EventChange::Published { request } } =
                observation.what
            {
                counts.entry((request, event.topic())).or_default().events += 1;
            } else if let Some((request, delta)) = change_in_writes(observation.what)
                && let Some((_, topic)) = outboxes
                    .iter()
                    .find(|(node, _)| node.processes().contains(&observation.process))
            {
                let count = counts.entry((request, *topic)).or_default();
                count.writes += delta;
                if !matches!(observation.what, Observed::Repeated { .. }) {
                    count.commits += delta;
                }
            }
        }
        for (outbox, topic) in outboxes {
            for (&request, &lost) in &lost_commit_counts(facts, outbox) {
                let count = counts.entry((request, topic)).or_default();
                count.writes -= i64::from(lost);
                count.commits -= i64::from(lost);
                count.has_lost = true;
            }
        }
        let mut totals = Self::default();
        for (&(request, topic), count) in &counts {
            let TopicCounts { writes, events, .. } = *count;
            if count.has_lost && events > count.commits {
                match count.commits {
                    0 => totals.phantom.insert(request),
                    _ => totals.ambiguous.insert(request),
                };
            }
            let handler_events = || i64::from(expected_events(facts, request, topic) as u32);
            if events > writes.max(1) && events > writes + handler_events() {
                totals.duplicated.insert(request);
            } else if events < writes {
                totals.unpublished.insert(request);
            }
        }
        totals
    }
}

/// If the observation changes a request's write count, returns the request and the change.
fn change_in_writes(observed: Observed) -> Option<(u32, i64)> {
    match observed {
        Observed::Stored { value, .. } => Some((writer_of(value)?, 1)),
        Observed::Repeated { request } => Some((request, -1)),
        _ => None,
    }
}
