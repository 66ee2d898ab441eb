//! The transactions of other coordinators that wait for a transaction's locks.

use std::ops::Range;

use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::MessageKind;

use super::Protocol;
use super::index::TransactionIndex;
use super::record::{Message, StateChange, TransactionRecord};
use super::state::State;
use crate::figures::axis::Axis;
use crate::figures::drawing::{self, Arrow, Bar, Style};

/// The maximum number of other coordinators that get a lane.
const MAX_PEERS: usize = 2;

/// A transaction whose prepare request finds its account locked.
pub(super) struct LockWaiter<'a> {
    pub record: &'a TransactionRecord,
    pub prepare: Message,
    /// The decision of its coordinator.
    decision: Option<StateChange>,
}

impl TransactionIndex {
    /// Indexes a node's transactions, and also indexes the other unsharded coordinators that share a participant with the node.
    pub(super) fn with_peers(plan: &Plan, recording: &Recording, node: u32) -> Self {
        let mut index = Self::new(plan, recording, node);
        if index.protocol == Protocol::Choreography || index.is_sharded() {
            return index;
        }
        let other_coordinators = (0..plan.shape.topology.nodes.len() as u32)
            .filter(|other| *other != node && Protocol::of(plan, *other).is_some());
        let peers =
            other_coordinators.map(|other| Self::new(plan, recording, other)).filter(|peer| {
                let shares_participant =
                    peer.participants.iter().any(|process| index.participants.contains(process));
                shares_participant && !peer.records.is_empty() && !peer.is_sharded()
            });
        index.peer_coordinators = peers.take(MAX_PEERS).collect();
        index
    }

    fn is_sharded(&self) -> bool {
        self.records.iter().any(|record| record.participants != self.participants)
    }

    /// For each peer, a transaction that waits for a lock of `holder`: the `preferred` request if it waits, or else the earliest waiter.
    pub(super) fn lock_waiters(
        &self,
        holder: &TransactionRecord,
        preferred: Option<u32>,
    ) -> Vec<Option<LockWaiter<'_>>> {
        let waiters = self.peer_coordinators.iter().map(|peer| {
            let later = peer.records
                [peer.records.partition_point(|record| record.started < holder.started)..]
                .iter();
            let concurrent = later.take_while(|record| record.started < holder.ended);
            concurrent
                .filter_map(|record| LockWaiter::new(record, holder))
                .min_by_key(|waiter| Some(waiter.record.request) != preferred)
        });
        waiters.collect()
    }

    /// A transaction's own wait for a lock that another transaction holds.
    pub(super) fn lock_wait_of<'a>(&self, record: &'a TransactionRecord) -> Option<LockWaiter<'a>> {
        let coordinators = self.peer_coordinators.iter().chain([self]);
        let mut holders = coordinators.flat_map(|coordinator| &coordinator.records);
        holders.find_map(|holder| LockWaiter::new(record, holder))
    }

    /// The transaction for whose lock a request at another coordinator waits.
    pub(super) fn blocker_of(&self, request: u32) -> Option<&TransactionRecord> {
        let waiting_record = self
            .peer_coordinators
            .iter()
            .flat_map(|peer| &peer.records)
            .find(|record| record.request == request)?;
        self.records.iter().find(|holder| {
            holder.started <= waiting_record.started
                && LockWaiter::new(waiting_record, holder).is_some()
        })
    }
}

impl<'a> LockWaiter<'a> {
    fn new(record: &'a TransactionRecord, holder: &TransactionRecord) -> Option<Self> {
        record.key.filter(|key| holder.key == Some(*key))?;
        let is_locked = |process, at| holder.state_at(process, at).is_some_and(State::holds_lock);
        let prepare = *record.messages.iter().rfind(|message| {
            message.kind == MessageKind::Prepare
                && !message.is_lost
                && is_locked(message.to, message.arrives)
        })?;
        // Transactions of a database can share a key without sharing a lock.
        let mut changes = record.changes.iter();
        let acquires_lock = changes.clone().any(|change| {
            change.process == prepare.to
                && change.state.holds_lock()
                && is_locked(prepare.to, change.at)
        });
        let decision = changes
            .find(|change| matches!(change.state, State::DecidedCommit | State::DecidedAbort));
        (!acquires_lock).then_some(Self { record, prepare, decision: decision.copied() })
    }

    /// The time range in which the participant queues the prepare request: until it votes, or learns of the abort.
    pub(super) fn time_queued(&self) -> Range<Instant> {
        let Message { to, arrives, .. } = self.prepare;
        let changes = self.record.changes.iter().filter(|change| change.process == to);
        let aborts = self.record.messages.iter().filter(|message| {
            message.to == to && message.kind == MessageKind::Abort && !message.is_lost
        });
        let ends = changes.map(|change| change.at).chain(aborts.map(|abort| abort.arrives));
        arrives..ends.filter(|end| arrives <= *end).min().unwrap_or(Instant::NEVER)
    }

    /// The wait, in the lane of the participant.
    pub(super) fn participant_bar(&self, axis: &Axis) -> Bar {
        let Range { start, end } = self.time_queued();
        wait_bar("waits for a lock", axis.x_at(start), axis.x_at(end))
    }

    /// The wait and the decision, in the lane of the coordinator.
    pub(super) fn bars(&self, axis: &Axis) -> Vec<Bar> {
        let end = self.decision.map_or(1.0, |decision| axis.x_at(decision.at));
        let mut bars = vec![wait_bar("waits for the lock", axis.x_at(self.prepare.sent), end)];
        bars.extend(self.decision.map(|decision| match decision.state {
            State::DecidedCommit => Style::Good.label("commits").marker_at(end),
            _ => Style::Bad.label("aborts").marker_at(end),
        }));
        bars
    }

    pub(super) fn arrow(&self, plan: &Plan, axis: &Axis, lanes: [u32; 2]) -> Arrow {
        let Message { from, to, sent, arrives, kind, .. } = self.prepare;
        let message = drawing::Message::new(plan, kind.word(), [from, to], (sent, arrives));
        let bar = Style::Network.label(kind.word()).bar_over(axis.x_at(sent), axis.x_at(arrives));
        bar.arrow_between(lanes[0], lanes[1])
            .carrying(message.meaning("This other transaction needs the locked account."))
    }
}

fn wait_bar(text: &str, from: f64, to: f64) -> Bar {
    Bar { short: "waits".to_owned(), ..Style::Waiting.label(text).bar_over(from, to) }
}

/// The time axis that covers a whole transaction and its waiters.
pub(super) fn axis(record: &TransactionRecord, waiters: &[Option<LockWaiter<'_>>]) -> Axis {
    let mut times = Vec::new();
    for waiter in waiters.iter().flatten() {
        times.extend([waiter.prepare.sent, waiter.prepare.arrives]);
        times.extend(waiter.decision.map(|decision| decision.at));
    }
    record.axis(Instant::NEVER, times).with_room()
}
