//! Finds the cause of a subscription's lag and puts it into words.

use netsplit_base::panel::Tone;
use netsplit_base::params::counted;
use netsplit_base::time::Span;
use netsplit_engine::observer::Moment;

use super::{Consumer, Partition, SIGNIFICANT_LAG};
use netsplit_scenario::internal::log_history::{Assignment, LogHistory, SubscriptionHistory};

/// The number of deliveries at which an event counts as a poison message.
const POISON_ATTEMPTS: u32 = 3;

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
    pub(super) fn of(moment: &Moment<'_>, log: u32, route: Option<u16>, process: u32) -> Self {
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

    fn word(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Down => "down",
            Self::Paused => "paused",
            Self::Unreachable => "unreachable",
        }
    }
}

/// The cause of a lag.
pub(super) struct LagCause {
    pub(super) label: String,
    pub(super) tone: Tone,
    /// The consequence, as a clause to append to the label.
    consequence: &'static str,
}

fn new_cause(tone: Tone, label: impl Into<String>, detail: &'static str) -> LagCause {
    let label = label.into();
    LagCause {
        label,
        tone,
        consequence: detail,
    }
}

/// The total lag, produce rate and consume rate.
fn total_lag_and_rates(partitions: &[Partition]) -> (u32, f64, f64) {
    partitions.iter().fold((0, 0.0, 0.0), |sum, partition| {
        let (produced, consumed) = (
            sum.1 + partition.produce_rate,
            sum.2 + partition.consume_rate,
        );
        (sum.0 + partition.lag, produced, consumed)
    })
}

/// Finds the cause of a subscription's lag. Checks for outages first, then for blocked partitions, then for a lack of capacity.
pub(super) fn lag_cause(
    log: &LogHistory,
    history: &SubscriptionHistory,
    partitions: &[Partition],
    health: &[Health],
    moment: &Moment<'_>,
) -> LagCause {
    if history.assignment == Assignment::Snapshot {
        let events = counted(total_lag_and_rates(partitions).0, "event");
        return new_cause(Tone::Plain, format!("{events} since the snapshot"), "");
    }
    let leader = log.leader(moment.at);
    let leader_health = Health::of(moment, leader, None, leader);
    if leader_health != Health::Up {
        let label = format!("{} is {}", moment.name(leader), leader_health.word());
        return new_cause(Tone::Bad, label, ", so no event is accepted or delivered");
    }
    if let Some(consumer_health) = health.first().filter(|_| !health.contains(&Health::Up)) {
        return new_cause(
            Tone::Bad,
            format!("consumer {}", consumer_health.word()),
            "",
        );
    }
    if history.replaying.at(moment.at) > 0 {
        let detail = ", and no request is served until the replay ends";
        return new_cause(Tone::Busy, "replaying the log", detail);
    }
    blocking_cause(history, partitions, health)
        .unwrap_or_else(|| capacity_cause(history, partitions, moment))
}

fn blocking_cause(
    history: &SubscriptionHistory,
    partitions: &[Partition],
    health: &[Health],
) -> Option<LagCause> {
    if history.assignment == Assignment::Group {
        if partitions.iter().any(|partition| partition.owner.is_none()) {
            let detail = ", and unassigned partitions wait until every consumer has rejoined";
            return Some(new_cause(Tone::Busy, "rebalancing", detail));
        }
        let mut owners = partitions.iter().filter_map(|partition| partition.owner);
        let owner_failure =
            owners.find_map(|owner| health.get(owner as usize).filter(|h| **h != Health::Up));
        if let Some(health) = owner_failure {
            let label = format!("partition owner {}", health.word());
            let detail = ", and its partitions are reassigned only after the session timeout";
            return Some(new_cause(Tone::Bad, label, detail));
        }
    }
    let most_retried = partitions
        .iter()
        .max_by_key(|partition| partition.attempts)?;
    (history.is_ordered && most_retried.attempts >= POISON_ATTEMPTS).then(|| {
        let (number, attempts) = (most_retried.number, most_retried.attempts);
        let label = format!("P{number} stuck on a likely poison message ({attempts} deliveries)");
        let detail = ", and the events behind it wait until it is acknowledged or dead-lettered";
        new_cause(Tone::Bad, label, detail)
    })
}

fn capacity_cause(
    history: &SubscriptionHistory,
    partitions: &[Partition],
    moment: &Moment<'_>,
) -> LagCause {
    let (lag, total_produce_rate, total_consume_rate) = total_lag_and_rates(partitions);
    let backlog = |partition: &Partition| partition.lag.saturating_sub(partition.in_flight);
    let Some(worst_partition) = partitions.iter().max_by_key(|partition| backlog(partition)) else {
        return new_cause(Tone::Plain, "no partitions", "");
    };
    let publish_times = &history.partitions[worst_partition.number as usize - 1].published;
    let oldest_publish_time = publish_times.get(worst_partition.offset as usize);
    let age = oldest_publish_time.map_or(Span::ZERO, |at| moment.at.max(*at) - *at);
    // The margin covers the round trip and the time to apply a batch.
    let is_recent = history.poll.is_some_and(|poll| age <= poll.scaled(1.25));
    let in_flight: u32 = partitions.iter().map(|partition| partition.in_flight).sum();
    let redelivered: u32 = partitions
        .iter()
        .map(|partition| partition.redelivered)
        .sum();
    let is_behind = backlog(worst_partition) >= SIGNIFICANT_LAG;
    let is_idle = history.assignment == Assignment::Group && in_flight == 0;
    if lag > 0 && (is_recent || is_idle) {
        return new_cause(Tone::Busy, "waiting for the next poll", "");
    }
    if redelivered > 0 && (!is_behind || 2 * redelivered >= in_flight) {
        let label = format!("redelivering {}", counted(redelivered, "event"));
        return new_cause(Tone::Busy, label, " after a failure or a timeout");
    }
    if partitions.iter().all(|partition| partition.end == 0) {
        return new_cause(Tone::Plain, "no events yet", "");
    }
    if !is_behind {
        return new_cause(Tone::Good, "keeping up", "");
    }
    let mean_other_rate =
        (total_produce_rate - worst_partition.produce_rate) / (partitions.len() - 1).max(1) as f64;
    let is_hot = partitions.len() > 1
        && worst_partition.produce_rate > 2.0 * mean_other_rate
        && 2 * worst_partition.lag > lag;
    let has_idle_consumers =
        history.assignment == Assignment::Group && history.processes.len() > partitions.len();
    if total_consume_rate > total_produce_rate {
        new_cause(Tone::Busy, "catching up", "")
    } else if is_hot {
        let detail = ", which receives the most events and is consumed one event at a time";
        new_cause(
            Tone::Bad,
            format!("hot partition P{}", worst_partition.number),
            detail,
        )
    } else if has_idle_consumers {
        let detail = ", so the extra consumers are idle and add no throughput";
        new_cause(Tone::Bad, "more consumers than partitions", detail)
    } else {
        new_cause(Tone::Bad, "consumer slower than producer", "")
    }
}

pub(super) fn consumer_states(
    history: &SubscriptionHistory,
    partitions: &[Partition],
    health: &[Health],
    moment: &Moment<'_>,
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
        let (count, total) = (failures.clone().count(), health.len());
        let state = match failures.next() {
            None => (String::new(), Tone::Good),
            Some(failure) if count == total => (failure.word().to_owned(), Tone::Bad),
            Some(failure) => (format!("{count} of {total} {}", failure.word()), Tone::Busy),
        };
        return vec![consumer(
            &history.subscriber,
            state,
            total_lag_and_rates(partitions).2,
        )];
    }
    // A member without a partition has no rate.
    let mut rates = vec![None; health.len()];
    for partition in partitions {
        if let Some(rate) = partition
            .owner
            .and_then(|owner| rates.get_mut(owner as usize))
        {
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
    cause: &LagCause,
    counters: &[(String, Tone)],
) -> String {
    let (lag, produced, consumed) = total_lag_and_rates(partitions);
    let (events, topic) = (counted(lag, "event"), &history.topic);
    if history.assignment == Assignment::Snapshot {
        return format!("The snapshot of {topic} is {events} behind the end of the log.");
    }
    let counters: Vec<_> = counters.iter().map(|(text, _)| text.as_str()).collect();
    let separator = if counters.is_empty() { "" } else { "; " };
    format!(
        "{} has a lag of {events} on {topic} ({produced:.0}/s produced, {consumed:.0}/s consumed{separator}{}): {}{}.",
        history.subscriber,
        counters.join(", "),
        cause.label,
        cause.consequence
    )
}
