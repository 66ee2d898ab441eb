//! The log figure: the partitions of a broker or an event store, their consumers, and the cause of any consumer lag.

mod drawing;
mod status;

use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_scenario::cause::Cause;

use super::drawing::Drawing;
use super::system::SystemSource;
use super::{Body, FigureFamily, Source, Subject};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::episode::Episode;
use netsplit_base::params::counted;
use netsplit_scenario::node_kinds::log_history::{
    Assignment, LogHistory, PartitionHistory, SubscriptionHistory,
};
use netsplit_scenario::node_kinds::{index_broker, index_event_store};
use status::Health;

pub(super) const FAMILY: FigureFamily = FigureFamily { id_prefix: "log", subjects, build_source };

/// The maximum number of subscriptions in the figure. The same limit applies to each subscription's partitions and consumers.
const MAX_ROWS: usize = 16;

/// The length of the trailing window over which rates are averaged.
const RATE_WINDOW: Span = Span::from_millis(1_000);

/// The minimum lag, in events, that counts as falling behind. A smaller lag is ordinary queueing.
const SIGNIFICANT_LAG: u32 = 5;

/// The data of the event log figure: partitions, offsets and consumer lag at one instant.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Log {
    /// The subscriptions to draw. If there are too many, those with the most severe status are kept.
    pub subscriptions: Vec<Subscription>,
    /// The total number of subscriptions, including any omitted from `subscriptions`.
    pub total: u32,
    /// The drawing scale: the number of events that a full-length partition bar represents. No partition's lag exceeds it.
    pub scale: u32,
}

/// A subscriber's progress through a topic, or a reader's progress through an event store.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Subscription {
    /// The name of the topic or event store.
    pub topic: String,
    /// A short status text that gives the cause of the consumer lag, or says that there is no lag.
    pub status: String,
    /// The severity of the status.
    pub tone: Tone,
    /// The partitions to draw; a plain queue has a single partition. If there are too many to draw, those with the most lag are kept.
    pub partitions: Vec<Partition>,
    /// The total number of partitions, including any omitted from `partitions`.
    pub total_partitions: u32,
    /// The members of the consumer group, or one entry for a subscriber without a group.
    pub consumers: Vec<Consumer>,
    /// The total number of consumers, including any omitted from `consumers`.
    pub total_consumers: u32,
    /// The non-zero running totals as display text, such as `3 dead letters`, each with its severity. The most severe comes first.
    pub counters: Vec<(String, Tone)>,
}

/// A partition, as one subscriber sees it.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Partition {
    /// The partition number, starting at 1.
    pub number: u32,
    /// The committed offset: every earlier event is finished.
    pub offset: u32,
    /// The log end offset: the number of events so far.
    pub end: u32,
    /// The consumer lag: the number of events that the subscriber has not finished processing.
    pub lag: u32,
    /// The number of events that have been delivered but not acknowledged. They are included in `lag`.
    pub in_flight: u32,
    /// The part of `in_flight` that has been delivered more than once.
    pub redelivered: u32,
    /// The number of delivery attempts of the oldest unfinished event.
    pub attempts: u32,
    /// Events produced per second.
    pub produce_rate: f64,
    /// Events consumed per second.
    pub consume_rate: f64,
    /// The index of the consumer that the partition is assigned to; `None` if it is unassigned.
    pub owner: Option<u32>,
}

/// A member of a consumer group, or a subscribing node that has no consumer group.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Consumer {
    /// The name of the consumer's process or node, as used in fault targets.
    pub id: String,
    /// The consumer's display label.
    pub name: String,
    /// The consumer's state, such as `down` or `idle`; empty if it is consuming normally.
    pub state: String,
    /// The severity of the state.
    pub tone: Tone,
    /// Events consumed per second from this consumer's assigned partitions.
    pub consume_rate: f64,
}

impl Log {
    /// The `count` subscriptions with the most severe status, in their original order.
    pub(crate) fn most_serious(&self, count: usize) -> Vec<&Subscription> {
        let ranks = self.subscriptions.iter().map(Subscription::severity);
        let top_indices = highest_ranked(ranks.collect(), count).into_iter();
        top_indices.map(|index| &self.subscriptions[index]).collect()
    }
}

impl Subscription {
    /// The `count` partitions with the most lag and redeliveries, in their original order. Small lags are ignored in the ranking.
    pub fn most_lagging(&self, count: usize) -> Vec<&Partition> {
        let rank = |partition: &Partition| {
            partition.lag / SIGNIFICANT_LAG + partition.attempts.saturating_sub(1)
        };
        let ranks = self.partitions.iter().map(rank);
        let top_indices = highest_ranked(ranks.collect(), count).into_iter();
        top_indices.map(|index| &self.partitions[index]).collect()
    }

    fn severity(&self) -> u32 {
        match self.tone {
            Tone::Bad => 2,
            Tone::Busy => 1,
            Tone::Good | Tone::Plain => 0,
        }
    }
}

/// The indices of the `count` highest ranks, in ascending order. Ties go to the lower index.
fn highest_ranked(ranks: Vec<u32>, count: usize) -> Vec<usize> {
    let mut ranked: Vec<_> = ranks.into_iter().map(|rank| !rank).zip(0..).collect();
    sort::ascending(&mut ranked);
    let mut top_indices: Vec<usize> = ranked.iter().take(count).map(|(_, index)| *index).collect();
    sort::ascending(&mut top_indices);
    top_indices
}

fn subjects(plan: &Plan) -> Vec<Subject> {
    Subject::of_nodes(plan, &|node| match plan.shape.topology.nodes[node as usize].kind.as_str() {
        "broker" => Some("Consumer lag"),
        "event-store" => Some("Event log"),
        _ => None,
    })
}

fn build_source(plan: &Plan, recording: &Recording, subject: &Subject) -> Box<dyn Source> {
    let facts = EvaluationContext::new(plan, recording);
    let node = subject.index as usize;
    let mut log = LogHistory::new(&plan.shape.topology.nodes[node]);
    index_broker(&facts, node, &mut log);
    index_event_store(&facts, node, &mut log);
    let system = SystemSource::new(plan, recording, Some(node), &[]);
    Box::new(LogSource { log, system })
}

#[derive(Debug)]
struct LogSource {
    log: LogHistory,
    system: SystemSource,
}

impl Source for LogSource {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let histories = self.log.subscriptions.iter();
        let (subscriptions, sentences): (Vec<_>, Vec<_>) = histories
            .map(|history| describe_subscription(&self.log, history, moment))
            .map(|(state, sentence, _)| (state, sentence))
            .unzip();
        let ranks = subscriptions.iter().map(Subscription::severity);
        let most_severe = highest_ranked(ranks.collect(), 2).into_iter();
        let top_sentences: Vec<_> = most_severe.map(|index| sentences[index].as_str()).collect();
        let mut log = Log {
            total: subscriptions.len() as u32 + self.log.omitted,
            subscriptions,
            scale: self.log.scale(moment.at),
        };
        log.subscriptions = log.most_serious(MAX_ROWS).into_iter().cloned().collect();
        (Body::Log(log), top_sentences.join(" "))
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.system.episode_of(run, focus)
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        drawing::of(self, moment)
    }
}

/// The state of a subscription, and a sentence about it.
fn describe_subscription(
    log: &LogHistory,
    history: &SubscriptionHistory,
    moment: &Cursor<'_>,
) -> (Subscription, String, Option<Cause>) {
    let at = moment.at.min(moment.recording.end);
    let partitions = (1..).zip(&history.partitions);
    let partitions = partitions
        .map(|(number, partition_history)| partition_at(number, partition_history, history, at));
    let partitions: Vec<_> = partitions.collect();
    let processes = history.processes.clone();
    let health: Vec<_> = processes
        .map(|process| Health::of(moment, log.leader(at), history.route, process))
        .collect();
    let status = status::lag_status(log, history, &partitions, &health, moment);
    let mut consumers = status::consumer_states(history, &partitions, &health, moment);
    let total_consumers = consumers.len() as u32;
    consumers.truncate(MAX_ROWS);
    let counters = history.counters.iter().filter_map(|counter| {
        let count = counter.series.at(at);
        (count > 0).then(|| (counted(count, counter.noun), counter.tone))
    });
    let counters: Vec<_> = counters.collect();
    let sentence =
        status::text_alternative(history, &partitions, (&status, moment.plan), &counters);
    let mut state = Subscription {
        topic: history.topic.clone(),
        status: status.label(moment.plan),
        tone: status.tone,
        total_partitions: partitions.len() as u32,
        partitions,
        consumers,
        total_consumers,
        counters,
    };
    state.partitions = state.most_lagging(MAX_ROWS).into_iter().cloned().collect();
    (state, sentence, status.cause)
}

fn partition_at(
    number: u32,
    history: &PartitionHistory,
    subscription: &SubscriptionHistory,
    at: Instant,
) -> Partition {
    let window_start = Instant(at.0.saturating_sub(RATE_WINDOW.0));
    let rate = |count: u32| f64::from(count) / (at - window_start).as_secs().max(0.1);
    let offset = history.offset.at(at);
    let end = history.end(at);
    Partition {
        number,
        offset,
        end,
        lag: history.lag.at(at),
        in_flight: history.in_flight.at(at),
        redelivered: history.redelivered.at(at),
        attempts: history.attempts(offset, at),
        produce_rate: rate(end - history.end(window_start)),
        consume_rate: rate(history.consumed.at(at) - history.consumed.at(window_start)),
        owner: match subscription.assignment {
            Assignment::Group => history.owner.at(at).checked_sub(1),
            Assignment::Any | Assignment::Snapshot => Some(0),
        },
    }
}
