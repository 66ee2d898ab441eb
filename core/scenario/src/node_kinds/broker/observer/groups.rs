//! Consumer group metrics: partition assignment, time without an owner, and lag per partition.

use netsplit_base::collections::SortedMap;
use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, Derived, DisplayPriority, EvaluationContext, MetricDefinition,
    TimelineDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, RequestKind};
use netsplit_machines::detection::MemberStatus;
use netsplit_machines::events::GroupChange;

use super::histories::{DeliveryHistories, DeliveryHistory};
use super::{backlog_series, longest_backlog};
use crate::censoring::overrun;
use crate::node_kinds::broker::plan::{Settings, SubscriptionPlan};

/// The maximum number of partitions of one subscriber that are drawn.
const MAX_DRAWN_PARTITIONS: u32 = 12;

pub(super) const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "rebalances",
        name: "Rebalances",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of consumer group rebalances over the whole run. A rebalance starts when a consumer's session times out or a consumer rejoins.",
        applies: has_groups,
        measure: |facts| Some(f64::from(facts.get::<PartitionOwners>().rebalances)),
        note: no_note,
    },
    MetricDefinition {
        id: "ownerless",
        name: "Time without a consumer",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "The longest time that a partition was unassigned or assigned to a crashed consumer.",
        applies: has_groups,
        measure: |facts| {
            let owners = facts.get::<PartitionOwners>();
            let gaps =
                owners.partitions.values().map(|history| history.longest_unowned_time(facts));
            Some(gaps.max().unwrap_or(Span::ZERO).as_secs())
        },
        note: no_note,
    },
    MetricDefinition {
        id: "partition_lag",
        name: "Peak partition lag",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Peak consumer lag on a single partition: the largest number of published events that were waiting to be processed.",
        applies: has_groups,
        measure: |facts| {
            let partition_histories = deliveries_by_partition(facts);
            let lags = partition_histories.values().map(|histories| longest_backlog(histories).0);
            Some(lags.max().unwrap_or(0) as f64)
        },
        note: no_note,
    },
];

pub(super) const CHART: ChartDefinition = ChartDefinition {
    id: "partition-lag",
    title: "Consumer lag by partition",
    unit: Unit::Count,
    applies: |plan| {
        has_groups(plan)
            && group_subscriptions(plan)
                .all(|subscription| subscription.settings.parallel <= MAX_DRAWN_PARTITIONS)
    },
    lines: |facts| {
        let partitions = deliveries_by_partition(facts);
        let lines = partitions.iter();
        let lines = lines.map(|(partition_id, histories)| {
            Line::new(name(facts.plan, *partition_id), backlog_series(facts, histories))
        });
        lines.collect()
    },
};

pub(super) const TIMELINE: TimelineDefinition =
    TimelineDefinition { applies: has_groups, find: timelines };

fn group_subscriptions(plan: &Plan) -> impl Iterator<Item = &SubscriptionPlan> {
    let brokers = plan.nodes_with::<Settings>();
    let subscriptions = brokers.flat_map(|(_, settings)| &settings.subscriptions);
    subscriptions.filter(|subscription| subscription.group.is_some())
}

pub(super) fn has_groups(plan: &Plan) -> bool {
    group_subscriptions(plan).next().is_some()
}

/// Identifies a partition: its topic, the route to the subscriber, and its number.
type PartitionId = (RequestKind, u16, u16);

/// A partition's display name, such as `orders 3`. Displayed numbers start at 1.
fn name(plan: &Plan, (topic, _, partition): PartitionId) -> String {
    format!("{} {}", plan.shape.topic_name(topic), partition + 1)
}

/// The deliveries in each partition of a consumer group.
fn deliveries_by_partition(
    facts: &EvaluationContext<'_>,
) -> SortedMap<PartitionId, Vec<DeliveryHistory>> {
    let partition_counts = group_subscriptions(facts.plan).map(|subscription| {
        ((subscription.topic, subscription.route), subscription.settings.parallel)
    });
    let partition_counts: SortedMap<_, _> = partition_counts.collect();
    let mut partitions: SortedMap<_, Vec<DeliveryHistory>> = SortedMap::new();
    for history in &facts.get::<DeliveryHistories>().0 {
        if let Some(partition_count) = partition_counts.get(&(history.event.topic(), history.route))
        {
            let partition_id =
                (history.event.topic(), history.route, (history.key % partition_count) as u16);
            partitions.entry(partition_id).or_default().push(*history);
        }
    }
    partitions
}

/// The owners of each partition over the run.
#[derive(Default)]
struct PartitionOwners {
    rebalances: u32,
    partitions: SortedMap<PartitionId, OwnershipHistory>,
}

#[derive(Default)]
struct OwnershipHistory {
    state: Ownership,
    since: Instant,
    periods: Vec<OwnershipPeriod>,
}

/// The ownership state of a partition.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
struct Ownership {
    owner: Option<u32>,
    is_down: bool,
}

impl Ownership {
    /// The owner, if it is up.
    fn running_owner(self) -> Option<u32> {
        self.owner.filter(|_| !self.is_down)
    }
}

struct OwnershipPeriod {
    from: Instant,
    to: Instant,
    state: Ownership,
}

impl OwnershipHistory {
    /// The longest continuous time without a running owner.
    fn longest_unowned_time(&self, facts: &EvaluationContext<'_>) -> Span {
        let mut gap_start = None;
        let mut longest = Span::ZERO;
        for span in &self.periods {
            if span.state.running_owner().is_some() {
                gap_start = None;
            } else {
                let from = *gap_start.get_or_insert(span.from);
                longest = longest.max(span.to - from);
            }
        }
        longest + overrun(facts, gap_start.is_some())
    }

    /// Records that the broker revoked the partition. An owner that restarted within the last session timeout never resumed consuming, so the outage
    /// continues.
    fn revoke(&mut self, at: Instant, session: Span) {
        let owner = self.state.owner;
        let is_recent = at - self.since < session;
        let was_down = |last: &mut OwnershipPeriod| last.state.is_down && last.state.owner == owner;
        if is_recent && let Some(outage) = self.periods.pop_if(was_down) {
            (self.since, self.state) = (outage.from, outage.state);
        }
    }

    fn set_ownership(&mut self, at: Instant, state: Ownership) {
        if state != self.state && self.since < at {
            self.periods.push(OwnershipPeriod { from: self.since, to: at, state: self.state });
            self.since = at;
        }
        self.state = state;
    }
}

impl Derived for PartitionOwners {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut owners = Self::default();
        let mut is_process_down = SortedMap::new();
        for observation in &facts.recording.observations {
            owners.observe(facts.plan, observation, &mut is_process_down);
        }
        let end = facts.recording.end;
        for partition in owners.partitions.values_mut() {
            let from = partition.since;
            let state = partition.state;
            partition.periods.push(OwnershipPeriod { from, to: end, state });
        }
        owners
    }
}

impl PartitionOwners {
    fn observe(
        &mut self,
        plan: &Plan,
        observation: &Observation,
        is_process_down: &mut SortedMap<u32, bool>,
    ) {
        match observation.what {
            // A process's report about itself is its actual state.
            Observed::Thinks { of, opinion } if of == observation.process => {
                let is_down = opinion == MemberStatus::Failed;
                is_process_down.insert(of, is_down);
                let partitions = self.partitions.values_mut();
                for partition in partitions.filter(|partition| partition.state.owner == Some(of)) {
                    let owner = Some(of);
                    partition.set_ownership(observation.at, Ownership { owner, is_down });
                }
            }
            Observed::Group { topic, route, change } => {
                let (partition, member) = match change {
                    GroupChange::Rebalances => return self.rebalances += 1,
                    GroupChange::Owned { partition, by } => (partition, Some(by)),
                    GroupChange::GivenUp { partition } | GroupChange::Orphaned { partition } => {
                        (partition, None)
                    }
                };
                let node = plan.shape.routes[route as usize].to;
                let first_process = plan.shape.topology.nodes[node as usize].first;
                let owner = member.map(|member| first_process + u32::from(member));
                let is_down =
                    owner.is_some_and(|process| is_process_down.get(&process) == Some(&true));
                let ownership = self.partitions.entry((topic, route, partition)).or_default();
                if matches!(change, GroupChange::Orphaned { .. })
                    && let Some(group) = group_subscriptions(plan)
                        .find(|subscription| {
                            (subscription.topic, subscription.route) == (topic, route)
                        })
                        .and_then(|subscription| subscription.group)
                    && !group.is_static
                {
                    ownership.revoke(observation.at, group.session_timeout);
                }
                ownership.set_ownership(observation.at, Ownership { owner, is_down });
            }
            _ => {}
        }
    }
}

/// Builds one timeline per consumer group, which shows the owner of each partition.
fn timelines(facts: &EvaluationContext<'_>) -> Vec<StateTimeline> {
    let owners = facts.get::<PartitionOwners>();
    let plan = facts.plan;
    let group_timeline = |group: &SubscriptionPlan| {
        let node = plan.shape.routes[group.route as usize].to;
        let node = &plan.shape.topology.nodes[node as usize];
        let partitions = 0..group.settings.parallel.min(MAX_DRAWN_PARTITIONS) as u16;
        let row = |partition| StateTimelineRow {
            label: name(plan, (group.topic, group.route, partition)),
            spans: owners
                .partitions
                .get(&(group.topic, group.route, partition))
                .into_iter()
                .flat_map(|ownership| &ownership.periods)
                .map(|span| timeline_span(plan, span))
                .collect(),
        };
        StateTimeline {
            id: format!("owners-{}-{}", plan.shape.topic_name(group.topic), node.name),
            title: format!("Partition assignment of {}", plan.shape.topic_name(group.topic)),
            definition: format!(
                "Shows which instance of {} consumes each partition. A partition is not consumed while it is unassigned or its consumer is down.",
                node.label
            ),
            rows: partitions.map(row).collect(),
        }
    };
    group_subscriptions(plan).map(group_timeline).collect()
}

fn timeline_span(plan: &Plan, span: &OwnershipPeriod) -> StateTimelineSpan {
    let name = |process: u32| plan.process_label(process).to_owned();
    let (label, tone) = match (span.state.owner, span.state.is_down) {
        (None, _) => ("unassigned".to_owned(), Tone::Bad),
        (Some(owner), true) => (format!("{} (down)", name(owner)), Tone::Bad),
        (Some(owner), false) => (name(owner), Tone::Good),
    };
    StateTimelineSpan { from: span.from.as_secs(), to: span.to.as_secs(), says: label, tone }
}

/// The log line for a rebalance.
pub(super) fn log_line(
    facts: &EvaluationContext<'_>,
    observation: &Observation,
) -> Option<(String, bool)> {
    let Observed::Group { topic, route, change } = observation.what else {
        return None;
    };
    let partition_name = |partition: u16| name(facts.plan, (topic, route, partition));
    match change {
        GroupChange::Rebalances => Some(("starts a consumer group rebalance".to_owned(), true)),
        GroupChange::Orphaned { partition } => Some((
            format!(
                "revokes partition {} because its consumer's session timed out",
                partition_name(partition)
            ),
            true,
        )),
        GroupChange::Owned { .. } | GroupChange::GivenUp { .. } => None,
    }
}
