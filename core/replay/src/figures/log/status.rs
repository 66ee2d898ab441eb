//! The status of a subscription: the cause of its lag at the cursor, or else its state.

use netsplit_base::panel::Tone;
use netsplit_base::params::counted;
use netsplit_base::time::Span;
use netsplit_engine::observer::RunSnapshot;
use netsplit_scenario::sentence::Names;

use super::{Consumer, Partition, SIGNIFICANT_LAG};
use crate::figures::causes::effect_with_cause;
use crate::figures::cursor::Cursor;
use netsplit_engine::plan::Plan;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, words};
use netsplit_scenario::node_kinds::log_history::{Assignment, LogHistory, SubscriptionHistory};

/// The number of deliveries at which an event counts as blocking its partition.
const BLOCKING_ATTEMPTS: u32 = 3;

/// Whether a process can receive events.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Health {
    Up,
    Down,
    Paused,
    Unreachable,
}

impl Health {
    /// The health of `process`, which reads from the process `log` over `route`.
    pub(super) fn of(moment: &RunSnapshot<'_>, log: u32, route: Option<u16>, process: u32) -> Self {
        let shape = &moment.plan.shape;
        let is_partitioned = |route: u16| {
            let route = &shape.routes[route as usize];
            let [log, reader] = [log, process].map(|index| &shape.processes[index as usize]);
            let link = if route.from == log.node {
                route.link(log.replica, reader.replica)
            } else {
                route.link(reader.replica, log.replica)
            };
            let mut link_pair = moment.conditions.links.iter().skip(link as usize).take(2);
            link_pair.any(|link| link.cut)
        };
        match moment.condition(process) {
            condition if !condition.is_running() => Self::Down,
            condition if condition.paused => Self::Paused,
            _ if route.is_some_and(is_partitioned) => Self::Unreachable,
            _ => Self::Up,
        }
    }

    /// The cause of a wait for a process in this state.
    fn cause(self, process: u32) -> Option<Cause> {
        let delay = match self {
            Self::Up => return None,
            Self::Down => Delay::Downtime,
            Self::Paused => Delay::Pause,
            Self::Unreachable => Delay::Partition,
        };
        Some(Mechanism::Spent(delay).at(process))
    }

    fn word(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Down => "down",
            Self::Paused => "paused",
            Self::Unreachable => "unreachable",
        }
    }
}

/// The consumer lag status of a subscription, with its cause if that is known.
pub(super) struct LagStatus {
    pub(super) tone: Tone,
    /// The recorded state; empty if the cause says it all.
    state: String,
    pub(super) cause: Option<Cause>,
}

impl LagStatus {
    fn new(tone: Tone, state: &str, cause: Option<Cause>) -> Self {
        Self { tone, state: state.to_owned(), cause }
    }

    pub(super) fn label(&self, plan: &Plan) -> String {
        if self.state.is_empty()
            && let Some(cause) = self.cause
            && let Some(phrase) = words::callouts::condition(
                cause.mechanism,
                words::Site::new(&plan.shape, cause.place, true),
            )
        {
            return phrase.clause();
        }
        effect_with_cause(plan, &self.state, self.cause)
    }
}

/// The total lag, produce rate and consume rate.
fn total_lag_and_rates(partitions: &[Partition]) -> (u32, f64, f64) {
    partitions.iter().fold((0, 0.0, 0.0), |sum, partition| {
        let produced = sum.1 + partition.produce_rate;
        let consumed = sum.2 + partition.consume_rate;
        (sum.0 + partition.lag, produced, consumed)
    })
}

/// Finds the cause of a subscription's lag. Checks for outages first, then for blocked partitions, then for a lack of capacity.
pub(super) fn lag_status(
    log: &LogHistory,
    history: &SubscriptionHistory,
    partitions: &[Partition],
    health: &[Health],
    moment: &Cursor<'_>,
) -> LagStatus {
    if history.assignment == Assignment::Snapshot {
        let events = counted(total_lag_and_rates(partitions).0, "event");
        return LagStatus::new(Tone::Plain, &format!("{events} since the snapshot"), None);
    }
    let leader = log.leader(moment.at);
    let consumer = history.processes.start;
    if let outage @ Some(_) = Health::of(moment, leader, None, leader).cause(leader) {
        return LagStatus::new(Tone::Bad, "", outage);
    }
    if let Some(first) = health.first().filter(|_| !health.contains(&Health::Up)) {
        let state = if health.len() > 1 { "no consumer is available" } else { "" };
        return LagStatus::new(Tone::Bad, state, first.cause(consumer));
    }
    if history.replaying.at(moment.at) > 0 {
        return LagStatus::new(Tone::Busy, "", Some(Mechanism::Replaying.at(consumer)));
    }
    blocked_status(history, partitions, health)
        .unwrap_or_else(|| capacity_status(history, partitions, moment))
}

fn blocked_status(
    history: &SubscriptionHistory,
    partitions: &[Partition],
    health: &[Health],
) -> Option<LagStatus> {
    let consumer = history.processes.start;
    if history.assignment == Assignment::Group {
        if partitions.iter().any(|partition| partition.owner.is_none()) {
            return Some(LagStatus::new(Tone::Busy, "", Some(Mechanism::Rebalancing.at(consumer))));
        }
        let mut owners = partitions.iter().filter_map(|partition| partition.owner);
        if let outage @ Some(_) =
            owners.find_map(|owner| health.get(owner as usize)?.cause(consumer + owner))
        {
            return Some(LagStatus::new(Tone::Bad, "partitions await reassignment", outage));
        }
    }
    let Partition { number, attempts, .. } =
        partitions.iter().max_by_key(|partition| partition.attempts)?;
    (history.is_ordered && *attempts >= BLOCKING_ATTEMPTS).then(|| {
        let state = format!("P{number} is stuck after {attempts} deliveries");
        LagStatus::new(Tone::Bad, &state, Some(Mechanism::FailingEvent.at(consumer)))
    })
}

/// The subscriber as the subject of a singular verb.
pub(super) fn subscriber_subject(history: &SubscriptionHistory, plan: &Plan) -> String {
    let node = plan.shape.processes[history.processes.start as usize].node;
    Names(&plan.shape.topology).node(node.into()).subject()
}

fn capacity_status(
    history: &SubscriptionHistory,
    partitions: &[Partition],
    moment: &Cursor<'_>,
) -> LagStatus {
    let consumer = history.processes.start;
    let name = subscriber_subject(history, moment.plan);
    let (lag, total_produce_rate, total_consume_rate) = total_lag_and_rates(partitions);
    let backlog = |partition: &Partition| partition.lag.saturating_sub(partition.in_flight);
    let Some(worst_partition) = partitions.iter().max_by_key(|partition| backlog(partition)) else {
        return LagStatus::new(Tone::Plain, "no partitions", None);
    };
    let publish_times = &history.partitions[worst_partition.number as usize - 1].published;
    let oldest_publish_time = publish_times.get(worst_partition.offset as usize);
    let age = oldest_publish_time.map_or(Span::ZERO, |at| moment.at.max(*at) - *at);
    // The margin covers the round trip and the time to apply a batch.
    let is_recent = history.poll.is_some_and(|poll| age <= poll.scaled(1.25));
    let in_flight: u32 = partitions.iter().map(|partition| partition.in_flight).sum();
    let redelivered: u32 = partitions.iter().map(|partition| partition.redelivered).sum();
    let is_behind = backlog(worst_partition) >= SIGNIFICANT_LAG;
    let is_idle = history.assignment == Assignment::Group && in_flight == 0;
    if lag > 0 && (is_recent || is_idle) {
        return LagStatus::new(Tone::Busy, "", Some(Mechanism::PollInterval.at(consumer)));
    }
    if redelivered > 0 && (!is_behind || 2 * redelivered >= in_flight) {
        let label = format!("redelivering {} to {name}", counted(redelivered, "event"));
        return LagStatus::new(Tone::Busy, &label, None);
    }
    if partitions.iter().all(|partition| partition.end == 0) {
        return LagStatus::new(Tone::Plain, "no events yet", None);
    }
    if !is_behind {
        return LagStatus::new(Tone::Good, "keeping up", None);
    }
    // The arrivals of one second vary by about the square root of their number.
    if total_consume_rate > total_produce_rate + 2.0 * total_produce_rate.sqrt() {
        return LagStatus::new(Tone::Busy, &format!("{name} is catching up"), None);
    }
    let idle_count = history.processes.len().saturating_sub(partitions.len());
    let state = if is_hot(worst_partition, partitions) {
        let percent = 100.0 * worst_partition.produce_rate / total_produce_rate;
        format!("hot partition P{} gets {percent:.0} % of events and lags", worst_partition.number)
    } else if history.assignment == Assignment::Group && idle_count > 0 {
        format!("{name} lags with {}", counted(idle_count, "unassigned consumer"))
    } else if total_consume_rate >= total_produce_rate || has_just_recovered(moment) {
        return LagStatus::new(Tone::Busy, &format!("{name} has a backlog"), None);
    } else {
        format!("{name} is slower than its producer")
    };
    LagStatus::new(Tone::Bad, &state, downstream_cause(history, moment))
}

/// True if a fault has ended so recently that it still lowers the averaged rates.
fn has_just_recovered(moment: &RunSnapshot<'_>) -> bool {
    let mut faults = moment.plan.faults.iter();
    faults.any(|fault| {
        fault.from < fault.to && fault.to <= moment.at && moment.at - fault.to < super::RATE_WINDOW
    })
}

/// True if a partition has most of the lag, and gets over twice as many events as the others on average.
fn is_hot(partition: &Partition, partitions: &[Partition]) -> bool {
    let (lag, produce_rate, _) = total_lag_and_rates(partitions);
    let others = (partitions.len() - 1) as f64;
    partition.produce_rate * others > 2.0 * (produce_rate - partition.produce_rate)
        && 2 * partition.lag > lag
}

/// The traced cause of a backlog, unless it only repeats that the subscriber is slow.
fn downstream_cause(history: &SubscriptionHistory, cursor: &Cursor<'_>) -> Option<Cause> {
    let cause = cursor.backlog_cause(history.route?)?;
    let shape = &cursor.plan.shape;
    let is_local = matches!(cause.mechanism.delay(), Some(Delay::Work | Delay::Queue))
        && cause.place.node(shape) == shape.processes[history.processes.start as usize].node;
    (!is_local).then_some(cause)
}

pub(super) fn consumer_states(
    history: &SubscriptionHistory,
    partitions: &[Partition],
    health: &[Health],
    moment: &RunSnapshot<'_>,
) -> Vec<Consumer> {
    let topology = &moment.plan.shape.topology;
    let node = topology.processes[history.processes.start as usize].node;
    let consumer = |name: &str, (state, tone): (String, Tone), consume_rate| Consumer {
        id: topology.nodes[node as usize].name.clone(),
        name: name.to_owned(),
        state,
        tone,
        consume_rate,
    };
    if history.assignment == Assignment::Snapshot {
        let offset = partitions.first().map_or(0, |partition| partition.offset);
        return vec![consumer(
            &history.subscriber,
            (format!("at offset {offset}"), Tone::Good),
            0.0,
        )];
    }
    if history.assignment == Assignment::Any {
        let mut failures = health.iter().filter(|state| **state != Health::Up);
        let count = failures.clone().count();
        let total = health.len();
        let state = match failures.next() {
            None => (String::new(), Tone::Good),
            Some(failure) if count == total => (failure.word().to_owned(), Tone::Bad),
            Some(failure) => (format!("{count} of {total} {}", failure.word()), Tone::Busy),
        };
        return vec![consumer(&history.subscriber, state, total_lag_and_rates(partitions).2)];
    }
    // A member without a partition has no rate.
    let mut rates = vec![None; health.len()];
    for partition in partitions {
        if let Some(rate) = partition.owner.and_then(|owner| rates.get_mut(owner as usize)) {
            *rate.get_or_insert(0.0) += partition.consume_rate;
        }
    }
    let members = history.processes.clone().zip(health).zip(rates);
    let members = members.map(|((process, health), rate)| {
        let (state, tone) = match health {
            Health::Up if rate.is_some() => ("", Tone::Good),
            Health::Up => ("idle", Tone::Plain),
            failed => (failed.word(), Tone::Bad),
        };
        let state = (state.to_owned(), tone);
        Consumer {
            id: crate::figures::process_id(moment, process),
            ..consumer(moment.name(process), state, rate.unwrap_or(0.0))
        }
    });
    members.collect()
}

/// The text alternative of a subscription.
pub(super) fn text_alternative(
    history: &SubscriptionHistory,
    partitions: &[Partition],
    (status, plan): (&LagStatus, &Plan),
    counters: &[(String, Tone)],
) -> String {
    let (lag, produced, consumed) = total_lag_and_rates(partitions);
    let events = counted(lag, "event");
    let topic = &history.topic;
    if history.assignment == Assignment::Snapshot {
        return format!("The snapshot of {topic} is {events} behind the end of the log.");
    }
    let counters: Vec<_> = counters.iter().map(|(text, _)| text.as_str()).collect();
    let separator = if counters.is_empty() { "" } else { "; " };
    format!(
        "{} has a lag of {events} on {topic} ({produced:.0}/s produced, {consumed:.0}/s consumed{separator}{}): {}.",
        subscriber_subject(history, plan),
        counters.join(", "),
        status.label(plan),
    )
}
