//! The data from which the log figure is drawn. Brokers and event stores fill it from their observations.

use std::ops::Range;

use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;

/// A step function of time that starts at zero.
#[derive(Clone, Debug, Default)]
pub struct Series(Vec<(Instant, u32)>);

impl Series {
    /// The running sum of changes that are given in any order.
    pub fn sum(mut changes: Vec<(Instant, i64)>) -> Self {
        // Increments come first at an instant, so the sum is never negative.
        sort::by_key(&mut changes, |(at, delta)| (*at, -delta));
        let mut series = Self::default();
        let mut sum = 0;
        for (at, delta) in changes {
            sum += delta;
            series.set(at, sum.max(0) as u32);
        }
        series
    }

    /// Sets the value from time `at` onwards. If `at` is not after the last step, overwrites that step.
    pub fn set(&mut self, at: Instant, value: u32) {
        match self.0.last_mut() {
            Some(last) if last.0 >= at => last.1 = value,
            _ => self.0.push((at, value)),
        }
    }

    /// The value at an instant; 0 before the first step.
    pub fn at(&self, at: Instant) -> u32 {
        let steps = self.0.partition_point(|(step, _)| *step <= at);
        steps.checked_sub(1).map_or(0, |last| self.0[last].1)
    }
}

/// A broker or an event store over the whole run.
#[derive(Debug)]
pub struct LogHistory {
    first_process: u32,
    /// The number of the leader replica, relative to the node's first process.
    pub leader: Series,
    /// The indexed subscriptions.
    pub subscriptions: Vec<SubscriptionHistory>,
    /// The number of subscriptions that are not indexed.
    pub omitted: u32,
    /// The largest lag of any partition in the whole run.
    peak_lag: u32,
    /// The first time that any partition's lag exceeded each scale level: 16, 64, 256 and so on.
    scale_exceeded_at: Vec<Instant>,
}

impl LogHistory {
    /// An empty history of a node.
    pub fn new(node: &NodeShape) -> Self {
        Self {
            first_process: node.first,
            leader: Series::default(),
            subscriptions: Vec::new(),
            omitted: 0,
            peak_lag: 0,
            scale_exceeded_at: Vec::new(),
        }
    }

    /// Adds a subscription, and measures its peak lag.
    pub fn add(&mut self, mut subscription: SubscriptionHistory) {
        let peak = |partition: &PartitionHistory| partition.lag.0.iter().map(|(_, lag)| *lag).max();
        subscription.peak_lag = subscription.partitions.iter().filter_map(peak).sum();
        for &(at, lag) in subscription.partitions.iter().flat_map(|partition| &partition.lag.0) {
            self.peak_lag = self.peak_lag.max(lag);
            for level in (0..).take_while(|level| u64::from(lag) > scale_at_level(*level)) {
                match self.scale_exceeded_at.get_mut(level) {
                    Some(exceeded_at) => *exceeded_at = at.min(*exceeded_at),
                    None => self.scale_exceeded_at.push(at),
                }
            }
        }
        self.subscriptions.push(subscription);
    }

    /// An upper bound on every partition's lag up to time `at`, used as the figure's scale. It changes rarely, so that a growing lag is visible.
    pub fn scale(&self, at: Instant) -> u32 {
        let level = self.scale_exceeded_at.partition_point(|exceeded_at| *exceeded_at <= at);
        scale_at_level(level).min(u64::from(self.peak_lag)) as u32
    }

    /// The process that serves the log.
    pub fn leader(&self, at: Instant) -> u32 {
        self.first_process + self.leader.at(at)
    }
}

fn scale_at_level(level: usize) -> u64 {
    16 << (2 * level)
}

/// How events are assigned to the processes of a subscriber.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Assignment {
    /// Any process may receive any event.
    #[default]
    Any,
    /// Each partition belongs to one member of a consumer group.
    Group,
    /// The reader is an event store's snapshot. Its lag is the number of events that the next restart must replay.
    Snapshot,
}

/// One reader of a log over the whole run.
#[derive(Debug, Default)]
pub struct SubscriptionHistory {
    /// The name of the topic.
    pub topic: String,
    /// The name of the subscriber.
    pub subscriber: String,
    /// The indices of the subscriber's processes.
    pub processes: Range<u32>,
    /// The route between the log and the subscriber, unless they are one process.
    pub route: Option<u16>,
    /// How events are divided among those processes.
    pub assignment: Assignment,
    /// True if an unfinished event blocks later events (head-of-line blocking).
    pub is_ordered: bool,
    /// The polling interval of a projection.
    pub poll: Option<Span>,
    /// 1 while the subscriber rebuilds its state from the log.
    pub replaying: Series,
    /// The history of each partition.
    pub partitions: Vec<PartitionHistory>,
    /// The totals that are shown beside the subscription.
    pub counters: Vec<Counter>,
    /// The sum of the largest lags of the partitions, once the subscription is in a [`LogHistory`].
    pub peak_lag: u32,
}

/// A total that is shown beside a subscription.
#[derive(Debug)]
pub struct Counter {
    /// The name of the counted item, in the singular.
    pub noun: &'static str,
    /// The colour in which the total is shown.
    pub tone: Tone,
    /// The total over time.
    pub series: Series,
}

impl Counter {
    /// Sums a list of changes.
    pub fn new((noun, tone, changes): (&'static str, Tone, Vec<(Instant, i64)>)) -> Self {
        let series = Series::sum(changes);
        Self { noun, tone, series }
    }
}

/// One partition over the whole run. The series are those of the figure's `Partition`.
#[derive(Clone, Debug, Default)]
pub struct PartitionHistory {
    /// The time of each event, by offset.
    pub published: Vec<Instant>,
    /// The subscriber's offset.
    pub offset: Series,
    /// The consumer lag, in events.
    pub lag: Series,
    /// The number of events in flight.
    pub in_flight: Series,
    /// The number of redeliveries.
    pub redelivered: Series,
    /// The number of consumed events.
    pub consumed: Series,
    /// The offset and time of every delivery, ascending.
    pub deliveries: Vec<(u32, Instant)>,
    /// The owner's 1-based member number, or 0 while the partition is unassigned.
    pub owner: Series,
}

impl PartitionHistory {
    /// Builds the history of a log with one reader that moves to each of `offsets` in turn. The reader may move backwards.
    pub fn read(published: &[Instant], offsets: &[(Instant, u32)]) -> Self {
        let mut lag: Vec<_> = published.iter().map(|at| (*at, 1)).collect();
        let mut offset = Series::default();
        let mut consumed = Vec::new();
        let mut previous_offset = 0;
        for &(at, next_offset) in offsets {
            let advance = i64::from(next_offset)
                - std::mem::replace(&mut previous_offset, i64::from(next_offset));
            lag.push((at, -advance));
            consumed.push((at, advance.max(0)));
            offset.set(at, next_offset);
        }
        Self {
            published: published.to_vec(),
            offset,
            lag: Series::sum(lag),
            consumed: Series::sum(consumed),
            ..Self::default()
        }
    }

    /// The number of events that were published by time `at`.
    pub fn end(&self, at: Instant) -> u32 {
        self.published.partition_point(|event| *event <= at) as u32
    }

    /// The number of times that the event at `offset` has been delivered by time `at`.
    pub fn attempts(&self, offset: u32, at: Instant) -> u32 {
        let deliveries = &self.deliveries;
        let end = deliveries.partition_point(|delivery| *delivery <= (offset, at));
        (end - deliveries.partition_point(|&(event_offset, _)| event_offset < offset)) as u32
    }
}
