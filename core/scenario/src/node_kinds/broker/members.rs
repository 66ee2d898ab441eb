//! A broker's view of the membership of a consumer group.
//!
//! ```text
//! worker/2 -- heartbeat --> listener --> group --> lanes of the subscription open and close
//!                 silence --> failed --+
//! ```
//!
//! A restart and a missed poll interval also cause a rebalance. In Kafka the consumer enforces the poll interval and sends `LeaveGroup`;
//! here the broker times each delivery, which differs by one network delay.

use std::convert::Infallible;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::{Instant, Span};
use netsplit_machines::detection::{FixedTimeout, HeartbeatMonitor, MemberStatus, Output, TimerId};
use netsplit_machines::events::{ConsumerGroup, GroupChange, Input};

use super::plan::GroupPlan;

/// The members of a group.
#[derive(Clone)]
pub(super) struct GroupMembership {
    plan: GroupPlan,
    session_detector: HeartbeatMonitor<FixedTimeout>,
    group: ConsumerGroup,
    consumers: Vec<Consumer>,
    /// The member that processes each delivery, if the poll interval is limited.
    in_flight: SortedMap<DeliveryId, u16>,
}

/// An event and the number of its delivery.
pub(super) type DeliveryId = (u32, u16);

#[derive(Clone, Copy)]
struct Consumer {
    /// The restart count from the consumer's heartbeats, or `None` if the broker has just taken over.
    restarts: Option<u32>,
    /// True if the consumer has restarted and its previous session has not yet expired.
    awaits_expiry: bool,
    /// True if the consumer has missed a poll interval and is still processing its events.
    is_stalled: bool,
    /// The number of this consumer's entries in [`GroupMembership::in_flight`].
    in_flight: u32,
}

/// An input of a consumer group.
#[derive(Clone, Copy, Debug)]
pub(super) enum GroupInput {
    /// The broker has started or restarted.
    Up { first: bool },
    /// A heartbeat from a process, with its restart count.
    Heard { process: u32, restarts: u32 },
    /// The poll interval of a delivery is over.
    PollDue(DeliveryId),
    /// The process with this index leaves the group.
    Left(u32),
    /// A session timer has expired.
    Woken(TimerId),
}

/// The outputs of one step of a consumer group.
#[derive(Debug, Default)]
pub(super) struct GroupOutputs {
    /// The session timers to start.
    pub(super) session_timers: Vec<(TimerId, Span)>,
    pub(super) changes: Vec<GroupChange>,
    /// The process that has missed its poll interval.
    pub(super) stalled_process: Option<u32>,
}

impl GroupMembership {
    pub(super) fn new(plan: GroupPlan, partitions: u32) -> Self {
        let partitions = partitions as u16;
        let members = plan.member_count;
        let mut session_detector =
            HeartbeatMonitor::new(Span::ZERO, plan.session_timeout, u32::from(members));
        for absent_member in plan.initial_members..members {
            session_detector.left::<Infallible>(absent_member.into(), &mut Vec::new());
        }
        let consumer =
            Consumer { restarts: Some(0), awaits_expiry: false, is_stalled: false, in_flight: 0 };
        Self {
            consumers: vec![consumer; usize::from(members)],
            in_flight: SortedMap::new(),
            session_detector,
            group: ConsumerGroup::new(plan.rebalance, partitions, members)
                .with_initial(plan.initial_members),
            plan,
        }
    }

    pub(super) fn configure(&mut self, plan: GroupPlan) {
        self.plan = plan;
        self.session_detector.configure(Span::ZERO, plan.session_timeout);
    }

    /// The replica number of the consumer that owns a partition.
    pub(super) fn owner(&self, partition: u32) -> Option<u32> {
        self.group.owner(partition).map(u32::from)
    }

    pub(super) fn step(&mut self, now: Instant, input: GroupInput) -> GroupOutputs {
        let mut outputs = Vec::<Output<Infallible>>::new();
        let mut changes = Vec::new();
        let mut stalled_process = None;
        match input {
            GroupInput::Up { first } => {
                let members = 0..u32::from(self.plan.member_count);
                self.session_detector.go_on(now, members, &mut outputs);
                if first {
                    self.group.start(&mut changes);
                }
            }
            GroupInput::Heard { process, restarts } => {
                if let Some(member) = self.member_index(process) {
                    self.rebalance_if_restarted(member, restarts, &mut changes);
                    self.renew_session(now, member, &mut outputs, &mut changes);
                }
            }
            GroupInput::PollDue(delivery) => {
                stalled_process = self.evict_if_stalled(delivery, &mut changes);
            }
            GroupInput::Left(process) => {
                if let Some(member) = self.member_index(process) {
                    self.consumers[usize::from(member)].awaits_expiry = false;
                    self.session_detector.left(u32::from(member), &mut outputs);
                }
            }
            GroupInput::Woken(wake) => self.session_detector.woken(now, wake, &mut outputs),
        }
        let expired_members = outputs.iter().filter_map(|output| match output {
            Output::Thinks { of, opinion } => {
                (*opinion == MemberStatus::Failed).then_some(*of as u16)
            }
            Output::Wake { .. } | Output::Send { .. } => None,
        });
        for member in expired_members.collect::<Vec<_>>() {
            self.forget_deliveries(member);
            if std::mem::take(&mut self.consumers[usize::from(member)].awaits_expiry) {
                self.renew_session(now, member, &mut outputs, &mut changes);
            } else {
                self.group.failed(member, &mut changes);
            }
        }
        let session_timers = outputs.into_iter().filter_map(|output| match output {
            Output::Wake { wake, min, .. } => Some((wake, min)),
            Output::Thinks { .. } | Output::Send { .. } => None,
        });
        GroupOutputs { session_timers: session_timers.collect(), changes, stalled_process }
    }

    /// Renews a member's session, and adds the member to the group unless it is stalled.
    fn renew_session(
        &mut self,
        now: Instant,
        member: u16,
        outputs: &mut Vec<Output<Infallible>>,
        changes: &mut Vec<GroupChange>,
    ) {
        let consumer = self.consumers[usize::from(member)];
        if consumer.awaits_expiry {
            return;
        }
        self.session_detector.heard(now, u32::from(member), outputs);
        if !consumer.is_stalled {
            self.group.heard(member, changes);
        }
    }

    /// Starts a rebalance if a heartbeat shows that a member restarted while its session was open.
    fn rebalance_if_restarted(
        &mut self,
        member: u16,
        restarts: u32,
        changes: &mut Vec<GroupChange>,
    ) {
        let known_restarts = self.consumers[usize::from(member)].restarts.get_or_insert(restarts);
        if restarts <= *known_restarts {
            return;
        }
        *known_restarts = restarts;
        let has_left = self.consumers[usize::from(member)].is_stalled
            || self.session_detector.opinion(u32::from(member)) == MemberStatus::Failed;
        self.forget_deliveries(member);
        if !self.plan.is_static && !has_left {
            self.consumers[usize::from(member)].awaits_expiry = true;
            self.group.restarted(member, changes);
        }
    }

    /// If a member is still processing `delivery`, removes the member from the group and returns its process index.
    fn evict_if_stalled(
        &mut self,
        delivery: DeliveryId,
        changes: &mut Vec<GroupChange>,
    ) -> Option<u32> {
        let member = *self.in_flight.get(&delivery)?;
        if std::mem::replace(&mut self.consumers[usize::from(member)].is_stalled, true) {
            return None;
        }
        self.group.failed(member, changes);
        Some(self.plan.first_process + u32::from(member))
    }

    /// Records that a partition's owner has started to process a delivery. Returns the maximum poll interval, if any.
    pub(super) fn begin_delivery(&mut self, delivery: DeliveryId, partition: u32) -> Option<Span> {
        let interval = self.plan.max_poll_interval?;
        let member = self.group.owner(partition)?;
        self.end_delivery(delivery);
        self.in_flight.insert(delivery, member);
        self.consumers[usize::from(member)].in_flight += 1;
        Some(interval)
    }

    /// Records the end of a delivery. A stalled member rejoins with the first heartbeat after its last delivery.
    pub(super) fn end_delivery(&mut self, delivery: DeliveryId) {
        if let Some(member) = self.in_flight.remove(&delivery) {
            let consumer = &mut self.consumers[usize::from(member)];
            consumer.in_flight -= 1;
            consumer.is_stalled &= consumer.in_flight > 0;
        }
    }

    fn forget_deliveries(&mut self, member: u16) {
        let consumer = &mut self.consumers[usize::from(member)];
        consumer.is_stalled = false;
        if std::mem::take(&mut consumer.in_flight) > 0 {
            self.in_flight.retain(|_, owner| *owner != member);
        }
    }

    /// Clears the in-flight deliveries and restart counts after a broker crash or failover.
    pub(super) fn forget_consumers(&mut self) {
        self.in_flight.clear();
        for consumer in &mut self.consumers {
            (consumer.restarts, consumer.in_flight) = (None, 0);
            consumer.is_stalled = false;
        }
    }

    fn member_index(&self, process: u32) -> Option<u16> {
        let index = process.checked_sub(self.plan.first_process)?;
        (index < u32::from(self.plan.member_count)).then_some(index as u16)
    }

    /// Converts a group change to an input for the group's subscription.
    pub(super) fn subscription_input(&self, change: GroupChange) -> Option<Input> {
        match change {
            GroupChange::Rebalances => None,
            GroupChange::Owned { partition, .. } => {
                (!self.plan.short_polls).then_some(Input::Opened(partition.into()))
            }
            GroupChange::GivenUp { partition } => Some(Input::Closed(partition.into())),
            GroupChange::Orphaned { partition } => Some(Input::TakenBack(partition.into())),
        }
    }

    /// The subscription inputs for a consumer's heartbeat: a poll, or a retry of deliveries that did not reach it.
    pub(super) fn heartbeat_inputs(&self, process: u32) -> Vec<Input> {
        let member = self.member_index(process).into_iter();
        let partitions = member.flat_map(|member| self.group.partitions_of(member));
        let input = if self.plan.short_polls { Input::Asked } else { Input::Opened };
        let to_input = |partition: u16| input(partition.into());
        partitions.map(to_input).collect()
    }

    /// The inputs that close unassigned and short-polled partitions when a broker starts.
    pub(super) fn initial_close_inputs(&self, partitions: u32) -> Vec<Input> {
        let is_closed = |lane: &u32| self.plan.short_polls || self.owner(*lane).is_none();
        let closed = (0..partitions).filter(is_closed);
        closed.map(Input::Closed).collect()
    }
}
