//! The index behind the log figure. Brokers and event stores fill it from their observations.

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
        sort::by_key(&mut changes, |(at, by)| (*at, -by));
        let (mut series, mut sum) = (Self::default(), 0);
        for (at, by) in changes {
            sum += by;
            series.set(at, sum.max(0) as u32);
        }
        series
    }

    /// Sets the value from `at` on. An instant before the last step counts as that step's.
    pub fn set(&mut self, at: Instant, value: u32) {
        match self.0.last_mut() {
            Some(last) if last.0 >= at => last.1 = value,
            _ => self.0.push((at, value)),
        }
    }

    pub fn at(&self, at: Instant) -> u32 {
        let steps = self.0.partition_point(|(step, _)| *step <= at);
        steps.checked_sub(1).map_or(0, |last| self.0[last].1)
    }
}

/// A broker or an event store over the whole run.
#[derive(Debug)]
pub struct LogHistory {
    first: u32,
    /// The replica that serves, counted from the node's first process.
    pub leader: Series,
    pub subscriptions: Vec<SubscriptionHistory>,
    /// Subscriptions that are not indexed.
    pub omitted: u32,
    /// The largest lag of any partition in the whole run.
    peak_lag: u32,
    /// For 16, 64, 256 and so on: the first time that the lag of a partition exceeded that number.
    outgrown: Vec<Instant>,
}

impl LogHistory {
    pub fn new(node: &NodeShape) -> Self {
        Self {
            first: node.first,
            leader: Series::default(),
            subscriptions: Vec::new(),
            omitted: 0,
            peak_lag: 0,
            outgrown: Vec::new(),
        }
    }

    pub fn add(&mut self, subscription: SubscriptionHistory) {
        for &(at, lag) in subscription
            .partitions
            .iter()
            .flat_map(|partition| &partition.lag.0)
        {
            self.peak_lag = self.peak_lag.max(lag);
            for level in (0..).take_while(|level| u64::from(lag) > scale(*level)) {
                match self.outgrown.get_mut(level) {
                    Some(first) => *first = at.min(*first),
                    None => self.outgrown.push(at),
                }
            }
        }
        self.subscriptions.push(subscription);
    }

    /// A bound on the lag of every partition up to `at`. It changes rarely, so that a growing lag is seen to grow.
    pub fn scale(&self, at: Instant) -> u32 {
        let level = self.outgrown.partition_point(|first| *first <= at);
        scale(level).min(u64::from(self.peak_lag)) as u32
    }

    /// The process that serves the log.
    pub fn leader(&self, at: Instant) -> u32 {
        self.first + self.leader.at(at)
    }
}

fn scale(level: usize) -> u64 {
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
    /// The reader is an event store's snapshot, whose lag is the work of the next restart.
    Snapshot,
}

/// One reader of a log over the whole run.
#[derive(Debug, Default)]
pub struct SubscriptionHistory {
    pub topic: String,
    pub subscriber: String,
    pub processes: Range<u32>,
    /// The route between the log and the subscriber, unless they are one process.
    pub route: Option<u16>,
    pub assignment: Assignment,
    /// True if an unfinished event blocks later events (head-of-line blocking).
    pub is_ordered: bool,
    /// The polling interval of a projection.
    pub poll: Option<Span>,
    /// 1 while the subscriber rebuilds its state from the log.
    pub replaying: Series,
    pub partitions: Vec<PartitionHistory>,
    pub counters: Vec<Counter>,
}

/// A total that is shown beside a subscription.
#[derive(Debug)]
pub struct Counter {
    /// The singular noun.
    pub noun: &'static str,
    pub tone: Tone,
    pub series: Series,
}

impl Counter {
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
    pub offset: Series,
    pub lag: Series,
    pub in_flight: Series,
    pub redelivered: Series,
    pub consumed: Series,
    /// The offset and time of every delivery, ascending.
    pub deliveries: Vec<(u32, Instant)>,
    /// The owner's number from 1, or 0 while the partition is unassigned.
    pub owner: Series,
}

impl PartitionHistory {
    /// A log with one reader that moves to each of these offsets in turn. It may move back.
    pub fn read(published: &[Instant], offsets: &[(Instant, u32)]) -> Self {
        let mut lag: Vec<_> = published.iter().map(|at| (*at, 1)).collect();
        let (mut offset, mut consumed, mut last) = (Series::default(), Vec::new(), 0);
        for &(at, next) in offsets {
            let moved = i64::from(next) - std::mem::replace(&mut last, i64::from(next));
            lag.push((at, -moved));
            consumed.push((at, moved.max(0)));
            offset.set(at, next);
        }
        Self {
            published: published.to_vec(),
            offset,
            lag: Series::sum(lag),
            consumed: Series::sum(consumed),
            ..Self::default()
        }
    }

    pub fn end(&self, at: Instant) -> u32 {
        self.published.partition_point(|event| *event <= at) as u32
    }

    /// Deliveries so far of the event at an offset.
    pub fn attempts(&self, offset: u32, at: Instant) -> u32 {
        let deliveries = &self.deliveries;
        let until = deliveries.partition_point(|delivery| *delivery <= (offset, at));
        (until - deliveries.partition_point(|&(delivered, _)| delivered < offset)) as u32
    }
}
