//! The delay of events, from the publish call to the end of the subscriber's handler.
//!
//! ```text
//! publish --broker--> stored --backlog--> first delivery --redelivery--> last delivery --handler--> handled
//! ```
//!
//! The metrics `event_p99` and `event_mean` start at "stored". An event counts once for each subscriber.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Plan, Shape};
use netsplit_engine::recording::Recording;
use netsplit_scenario::cause;
use netsplit_scenario::censoring::bound_prefix;
use serde::{Deserialize, Serialize};

use super::call_tree::{Attempt, Call, CallTree};
use super::critical_path::TracedRun;
use super::deliveries::Delivery;
use super::groups::stratified_sample;
use super::{breakdown, deliveries};
use netsplit_scenario::cause::Place;

/// The maximum number of deliveries to rank. Beyond it, they are sampled.
const MAX_RANKED: usize = 40_000;

/// The maximum number of typical deliveries to trace.
const MAX_TYPICAL: usize = 400;

/// A breakdown of event delay in the measurement window, from the publish call to the end of the subscriber's handler.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EventDelays {
    /// Number of events that a subscriber finished handling.
    pub handled: u32,
    /// Number of events still unhandled at the end of the run. Their delay up to that time is included in the statistics.
    pub pending: u32,
    /// Number of events that were lost, expired or dead-lettered. They are excluded from the delay statistics.
    pub dropped: u32,
    /// Mean delay of the slowest 1 % of events, in seconds.
    pub slow: f64,
    /// Mean delay of typical events (those around the median), in seconds.
    pub usual: f64,
    /// The breakdown of the `slow` and `usual` delays, in order of delivery stage.
    pub parts: Vec<EventPart>,
    /// A text summary of the counts, the delays and the largest delay component.
    pub says: String,
}

/// A component of event delay.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EventPart {
    /// The delivery stage in which this delay occurs.
    pub stage: EventStage,
    /// A short label, such as `backlog of mail` for the subscriber `mail`.
    pub says: String,
    /// Mean time that the slowest 1 % of events spent in this component, in seconds.
    pub slow: f64,
    /// Mean time that events around the median spent in this component, in seconds.
    pub usual: f64,
}

/// A stage in the delivery of an event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum EventStage {
    /// Time from the publish call until the broker has stored the event, plus any later downtime of an unreplicated broker.
    Broker,
    /// Time that the stored event waits for its first delivery (consumer lag).
    Backlog,
    /// Time spent on failed deliveries and on waiting to redeliver.
    Redelivery,
    /// Time spent on the successful delivery: network transit, queueing, and the handler's processing and calls.
    Handler,
}

/// The key of a delay component. A node is identified by its first process.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum DelayComponent {
    Publish(Place),
    BrokerDown(Place),
    Backlog(Place),
    Redelivery(Place),
    Handler(cause::Delay, Place),
}

impl DelayComponent {
    fn describe(self, shape: &Shape) -> (EventStage, String) {
        match self {
            Self::Publish(broker) => {
                (EventStage::Broker, format!("broker: publishing to {}", broker.name(shape)))
            }
            Self::BrokerDown(broker) => {
                (EventStage::Broker, format!("broker: {} down or paused", broker.name(shape)))
            }
            Self::Backlog(subscriber) => {
                (EventStage::Backlog, format!("consumer lag of {}", subscriber.name(shape)))
            }
            Self::Redelivery(subscriber) => {
                (EventStage::Redelivery, format!("redelivery to {}", subscriber.name(shape)))
            }
            Self::Handler(delay, place) => {
                (EventStage::Handler, format!("handler: {}", breakdown::label(delay, place, shape)))
            }
        }
    }
}

/// The deliveries whose requests are traced.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct EventSample {
    handled_count: u32,
    pending_count: u32,
    dropped_count: u32,
    /// Candidates for the slowest 1 %. The time to publish is known only after their requests have been traced.
    slow_candidates: Vec<Delivery>,
    /// Size of the slowest 1 %.
    slow_count: usize,
    typical_deliveries: Vec<Delivery>,
}

impl EventSample {
    /// Slow and typical deliveries of the events that were published in a time range.
    pub(super) fn of(plan: &Plan, recording: &Recording, (from, to): (Instant, Instant)) -> Self {
        let mut published = deliveries::collect_deliveries(&plan.shape, recording);
        published.retain(|delivery| (from..to).contains(&delivery.published_at));
        let total = published.len();
        published.retain(|delivery| delivery.handled_at.is_some() || !delivery.is_closed);
        let handled_count =
            published.iter().filter(|delivery| delivery.handled_at.is_some()).count();
        let mut ranked = stratified_sample(&published, MAX_RANKED);
        let count = ranked.len();
        let slow = (count / 100 + 1).min(count);
        let typical_count = count.div_ceil(10);
        let end = |delivery: &Delivery| delivery.handled_at.unwrap_or(recording.end);
        sort::by_key(&mut ranked, |delivery| end(delivery) - delivery.published_at);
        let typical_deliveries =
            stratified_sample(&ranked[(count - typical_count) / 2..][..typical_count], MAX_TYPICAL);
        let mut candidates = ranked.split_off(count - slow);
        // The age of its request bounds the time that an event took to publish.
        let arrival_time = |delivery: &Delivery| {
            recording
                .operations
                .get(delivery.request as usize)
                .map_or(delivery.published_at, |request| request.arrived)
        };
        sort::by_key(&mut ranked, |delivery| end(delivery) - arrival_time(delivery));
        candidates.extend(ranked.iter().rev().take(slow));
        Self {
            handled_count: handled_count as u32,
            pending_count: (published.len() - handled_count) as u32,
            dropped_count: (total - published.len()) as u32,
            slow_candidates: candidates,
            slow_count: slow,
            typical_deliveries,
        }
    }

    /// The client requests that caused the sampled events.
    pub(super) fn requests(&self) -> Vec<u32> {
        self.slow_candidates
            .iter()
            .chain(&self.typical_deliveries)
            .map(|delivery| delivery.request)
            .collect()
    }

    /// Breaks down the delays of the sampled events; `None` if there are no events.
    pub(super) fn explain(&self, traced_run: &TracedRun<'_>) -> Option<EventDelays> {
        if self.handled_count + self.pending_count + self.dropped_count == 0 {
            return None;
        }
        let [mut slow, usual] = [&self.slow_candidates, &self.typical_deliveries].map(|group| {
            group.iter().map(|delivery| traced_run.delivery_delays(delivery)).collect::<Vec<_>>()
        });
        sort::by_key(&mut slow, |delays| delays.iter().map(|(_, time)| time.0).sum::<u64>());
        let slow = &slow[slow.len() - self.slow_count..];
        let mut means: SortedMap<DelayComponent, [f64; 2]> = SortedMap::new();
        for (column, group) in [slow, &usual].into_iter().enumerate() {
            for (delay, time) in group.iter().flatten().filter(|(_, time)| *time > Span::ZERO) {
                means.entry(*delay).or_default()[column] += time.as_secs() / group.len() as f64;
            }
        }
        let part = |(delay, [slow, usual]): (DelayComponent, [f64; 2])| {
            let (stage, says) = delay.describe(&traced_run.plan.shape);
            EventPart { stage, says, slow, usual }
        };
        let parts: Vec<_> = means.into_iter().map(part).collect();
        let mut delays = EventDelays {
            handled: self.handled_count,
            pending: self.pending_count,
            dropped: self.dropped_count,
            slow: parts.iter().fold(0.0, |sum, part| sum + part.slow),
            usual: parts.iter().fold(0.0, |sum, part| sum + part.usual),
            parts,
            says: String::new(),
        };
        delays.says = delays.describe();
        Some(delays)
    }
}

impl EventDelays {
    fn describe(&self) -> String {
        let [handled, pending, dropped] = [self.handled, self.pending, self.dropped]
            .map(|count| Unit::Count.print(f64::from(count)));
        let counts = format!(
            "Event deliveries: {handled} handled, {pending} still pending at the end of the run, {dropped} lost or dead-lettered."
        );
        let Some(largest) =
            self.parts.iter().max_by(|left, right| left.slow.total_cmp(&right.slow))
        else {
            return counts;
        };
        let [slow, usual, part] =
            [self.slow, self.usual, largest.slow].map(|seconds| Unit::Seconds.print(seconds));
        let pending_ratio = f64::from(self.pending) / f64::from(self.pending + self.handled);
        let [slow, usual] = [(slow, 0.01), (usual, 0.5)]
            .map(|(time, tail)| bound_prefix(pending_ratio > tail).to_owned() + &time);
        format!(
            "From publication to processing, the slowest 1 % of events take {slow} and typical events take {usual}. The slowest events spend the most time in this stage: {} ({part}). {counts}",
            largest.says
        )
    }
}

impl TracedRun<'_> {
    /// The parts of one delivery's delay, which add up to it.
    fn delivery_delays(&self, delivery: &Delivery) -> Vec<(DelayComponent, Span)> {
        let shape = &self.plan.shape;
        let route = &shape.routes[delivery.route as usize];
        let [broker, subscriber] =
            [route.from, route.to].map(|node| &shape.topology.nodes[node as usize]);
        let [at_broker, at_subscriber] =
            [broker, subscriber].map(|node| Place::Process(node.first));
        let published = delivery.published_at;
        let end = delivery.handled_at.unwrap_or(self.recording.end);
        let (first_sent, last_sent) = delivery.attempt_times.unwrap_or((end, end));
        let journey = self.request_trace(delivery.request);
        let publish_start =
            journey.and_then(|journey| publish_start_time(shape, journey, route.from, published));
        let mut delays = vec![(
            DelayComponent::Publish(at_broker),
            published - publish_start.unwrap_or(published),
        )];
        let handling =
            journey.and_then(|journey| Some((journey, handling_attempt(journey, delivery)?)));
        let handler_began = if let Some((journey, (call, attempt))) = handling {
            let segments = self.attempt_segments(journey, call, attempt, end).into_iter();
            delays.extend(segments.map(|segment| {
                (
                    DelayComponent::Handler(segment.delay, segment.place.of_node(shape)),
                    segment.duration,
                )
            }));
            attempt.sent
        } else if delivery.handled_at.is_some() {
            delays.push((
                DelayComponent::Handler(cause::Delay::Unknown, at_subscriber),
                end - last_sent,
            ));
            last_sent
        } else {
            end
        };
        for (delay, from, to) in [
            (DelayComponent::Backlog(at_subscriber), published, first_sent),
            (DelayComponent::Redelivery(at_subscriber), first_sent, handler_began),
        ] {
            let downtime = if broker.replicas == 1 {
                self.downtime(broker.first, from, to)
            } else {
                Span::ZERO
            };
            delays.extend([
                (DelayComponent::BrokerDown(at_broker), downtime),
                (delay, to - from - downtime),
            ]);
        }
        delays
    }
}

/// The attempt whose handler completed an event, or that is in flight at the end of the run.
fn handling_attempt<'a>(
    journey: &'a CallTree,
    delivery: &Delivery,
) -> Option<(&'a Call, &'a Attempt)> {
    let (first, last) = delivery.attempt_times?;
    let calls = journey
        .background()
        .filter(|call| call.route == delivery.route && (first..=last).contains(&call.from));
    let mut attempts =
        calls.flat_map(|call| call.attempts.iter().map(move |attempt| (call, attempt)));
    attempts.find(|(call, attempt)| match delivery.handled_at {
        Some(at) => attempt.task.is_some_and(|task| journey.tasks[task].left == at),
        None => call.from == last && attempt.over == Instant::NEVER,
    })
}

/// When a request began to publish the event that a broker stored at a moment.
///
/// Publishing starts with the call that the broker answered at `stored`. No such call exists if the event was acknowledged early or came with another
/// event's acknowledgement. The start is then the last call to the broker or the last handler completion, whichever is later.
fn publish_start_time(
    shape: &Shape,
    journey: &CallTree,
    broker: u16,
    stored: Instant,
) -> Option<Instant> {
    let tasks = journey.calls.iter().flat_map(|call| {
        let tasks = call.attempts.iter().filter_map(|attempt| attempt.task);
        tasks.map(move |task| (call, &shape.routes[call.route as usize], &journey.tasks[task]))
    });
    let publishes =
        tasks.clone().filter(|(_, route, task)| route.to == broker && task.entered <= stored);
    let acknowledged_publish = publishes.clone().find(|(.., task)| task.left == stored);
    acknowledged_publish.map(|(call, ..)| call.from).or_else(|| {
        let handlers = tasks.filter(|(_, route, task)| route.from == broker && task.left <= stored);
        publishes.map(|(call, ..)| call.from).chain(handlers.map(|(.., task)| task.left)).max()
    })
}
