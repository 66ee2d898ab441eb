//! Leader: appends entries, replicates them, and maintains the ISR.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::replica::{Replica, Role};
use super::{Acknowledge, Election, Message, Output, Position, Reply, Timer};

/// Maximum number of entries per message.
const MAX_BATCH: u64 = 256;

/// State of a replica that leads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Leader<T> {
    /// The last log index when this replica became leader.
    start: u64,
    /// Progress by replica index. The leader's own slot is unused.
    followers: Vec<Progress>,
    /// The ISR proposed to the controller, until the controller responds.
    proposed_isr: Option<u32>,
    /// The high watermark: the last index stored by the whole ISR.
    committed: u64,
    /// Requests awaiting acknowledgement, in index order.
    waiting: VecDeque<(u64, T)>,
}

/// Progress of a follower along the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Progress {
    /// The last index sent to the follower.
    sent: u64,
    /// The last index that the follower has persisted; `None` before its first reply.
    stored: Option<u64>,
    /// True if the follower has advanced since the last retransmission timer.
    has_advanced: bool,
    /// The last time at which the follower is known to have been caught up.
    caught_up_at: Instant,
    /// A timestamp and the leader's durable index at that time. When the follower reaches that index, the timestamp becomes `caught_up_at`.
    mark: Option<(Instant, u64)>,
}

impl<T> Leader<T> {
    /// Fails all pending requests with `Deposed`, since their outcome is unknown.
    pub(super) fn depose<R>(self, out: &mut Vec<Output<T, R>>) {
        let replies = self.waiting.into_iter().map(|(_, request)| {
            let answer = Reply::Deposed;
            Output::Reply { request, answer }
        });
        out.extend(replies);
    }
}

impl<T: Clone, R: Copy> Replica<T, R> {
    /// Becomes leader, and probes each follower for its match index.
    pub(super) fn become_leader(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        let start = self.log.last().index;
        let progress = Progress {
            sent: self.log.durable(),
            stored: None,
            has_advanced: false,
            caught_up_at: now,
            mark: None,
        };
        self.role = Role::Leader(Leader {
            start,
            followers: vec![progress; self.settings.replicas as usize],
            proposed_isr: None,
            committed: 0,
            waiting: VecDeque::new(),
        });
        self.retransmit(now, out);
        out.push(Output::timer(Timer::Check, self.lag_check_interval()));
        self.confirm(out);
    }

    fn lag_check_interval(&self) -> Span {
        Span(self.settings.lag.0 / 2)
    }

    fn others(&self) -> impl Iterator<Item = u32> + use<T, R> {
        let me = self.me;
        (0..self.settings.replicas).filter(move |replica| *replica != me)
    }

    /// True if `Acknowledge::All` is set and the ISR is smaller than its minimum.
    #[doc(hidden)]
    pub fn lacks_copies(&self) -> bool {
        let minimum = self.settings.minimum;
        self.settings.acknowledge == Acknowledge::All
            && self.election.in_sync.count_ones() < minimum
    }

    /// Queues a request until the last entry is sufficiently replicated.
    pub(super) fn await_replication(&mut self, request: Option<T>, out: &mut Vec<Output<T, R>>) {
        let last_index = self.log.last().index;
        let Some(request) = request else {
            return;
        };
        if self.settings.acknowledge == Acknowledge::None {
            let answer = Reply::Kept;
            out.push(Output::Reply { request, answer });
        } else if let Role::Leader(leader_state) = &mut self.role {
            leader_state.waiting.push_back((last_index, request));
        }
    }

    /// Acknowledges `request` once the current log is sufficiently replicated, which may be immediately.
    pub(super) fn acknowledge_when_replicated(&mut self, request: T, out: &mut Vec<Output<T, R>>) {
        self.await_replication(Some(request), out);
        self.confirm(out);
    }

    /// Replicates the entries that have just become durable.
    pub(super) fn replicate_durable(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        for to in self.others() {
            self.send_next_batch(now, to, out);
        }
        self.confirm(out);
    }

    /// Sends a follower its next batch. Only one batch is in flight, as with Kafka's fetch requests.
    fn send_next_batch(&mut self, now: Instant, to: u32, out: &mut Vec<Output<T, R>>) {
        let durable_index = self.log.durable();
        let Role::Leader(leader_state) = &self.role else {
            return;
        };
        let follower = leader_state.followers[to as usize];
        let is_idle = follower.stored.is_none_or(|stored| stored == follower.sent);
        if follower.sent < durable_index && is_idle {
            self.send(now, to, durable_index.min(follower.sent + MAX_BATCH), out);
        }
    }

    /// Sends a follower its unsent entries up to `last`. An empty message serves as a heartbeat.
    fn send(&mut self, now: Instant, to: u32, last: u64, out: &mut Vec<Output<T, R>>) {
        let durable_index = self.log.durable();
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        let follower = &mut leader_state.followers[to as usize];
        let entries = self.log.between(follower.sent, last).to_vec();
        let message = Message::Entries {
            term: self.election.term,
            start: leader_state.start,
            after: self.log.at(follower.sent),
            entries,
        };
        follower.sent = follower.sent.max(last);
        follower.mark.get_or_insert((now, durable_index));
        out.push(Output::Send { to, message });
    }

    /// Retransmits unacknowledged entries or sends heartbeats, and repeats a pending ISR change.
    pub(super) fn retransmit(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        for to in self.others() {
            let Role::Leader(leader_state) = &mut self.role else {
                return;
            };
            let follower = &mut leader_state.followers[to as usize];
            if !std::mem::replace(&mut follower.has_advanced, false)
                && let Some(stored) = follower.stored
            {
                follower.sent = stored;
            }
            let last_index = match follower.stored {
                Some(_) => self.log.durable().min(follower.sent + MAX_BATCH),
                None => follower.sent,
            };
            self.send(now, to, last_index, out);
        }
        if let Role::Leader(leader_state) = &self.role
            && let Some(proposed_isr) = leader_state.proposed_isr
        {
            self.propose_isr(proposed_isr, out);
        }
        out.push(Output::timer(Timer::Repeat, self.settings.heartbeat));
    }

    /// Records that a follower has persisted the log up to `index`.
    pub(super) fn handle_ack(
        &mut self,
        now: Instant,
        from: u32,
        index: u64,
        out: &mut Vec<Output<T, R>>,
    ) {
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        let follower = &mut leader_state.followers[from as usize];
        let previous_index = follower.stored;
        follower.stored = previous_index.max(Some(index));
        follower.has_advanced |= previous_index != follower.stored;
        follower.sent = follower.sent.max(index);
        if let Some((marked_at, _)) = follower.mark.take_if(|(_, end)| index >= *end) {
            follower.caught_up_at = marked_at;
        }
        let can_rejoin_isr = index >= leader_state.committed.max(leader_state.start)
            && leader_state.proposed_isr.is_none();
        if can_rejoin_isr && self.election.in_sync & 1 << from == 0 {
            self.propose_isr(self.election.in_sync | 1 << from, out);
        }
        self.confirm(out);
        self.send_next_batch(now, from, out);
    }

    /// Handles a log mismatch by rewinding to the last entry that may match.
    pub(super) fn handle_mismatch(
        &mut self,
        now: Instant,
        from: u32,
        last: Position,
        out: &mut Vec<Output<T, R>>,
    ) {
        let common_index = last.index.min(self.log.up_to_term(last.term));
        if let Role::Leader(leader_state) = &mut self.role {
            let follower = &mut leader_state.followers[from as usize];
            follower.sent = common_index.max(follower.stored.unwrap_or(0));
            let sent = follower.sent;
            self.send(now, from, sent, out);
        }
    }

    /// Proposes removing followers from the ISR that have lagged for longer than `lag`.
    pub(super) fn check_lag(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        let Role::Leader(leader_state) = &self.role else {
            return;
        };
        let lag = self.settings.lag;
        let lagging_replicas = self.others().filter(|replica| {
            let follower = &leader_state.followers[*replica as usize];
            now > follower.caught_up_at + lag
        });
        let lagging_mask = lagging_replicas.fold(0, |bits, replica| bits | 1 << replica);
        if leader_state.proposed_isr.is_none() && self.election.in_sync & lagging_mask != 0 {
            self.propose_isr(self.election.in_sync & !lagging_mask, out);
        }
        out.push(Output::timer(Timer::Check, self.lag_check_interval()));
    }

    /// Proposes a new ISR to the controller.
    fn propose_isr(&mut self, proposed_isr: u32, out: &mut Vec<Output<T, R>>) {
        if let Role::Leader(leader_state) = &mut self.role {
            leader_state.proposed_isr = Some(proposed_isr);
        }
        let message = Message::Alter(Election {
            in_sync: proposed_isr,
            ..self.election
        });
        let to = self.settings.replicas;
        out.push(Output::Send { to, message });
    }

    /// Handles an ISR change that the controller has applied.
    pub(super) fn handle_isr_change(&mut self, out: &mut Vec<Output<T, R>>) {
        if let Role::Leader(leader_state) = &mut self.role {
            leader_state.proposed_isr = None;
        }
        self.confirm(out);
    }

    /// Advances the high watermark and acknowledges pending requests. During an ISR change, both the old and the proposed members count.
    fn confirm(&mut self, out: &mut Vec<Output<T, R>>) {
        let (durable_index, is_below_min_isr) = (self.log.durable(), self.lacks_copies());
        let others = self.others();
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        let in_sync = self.election.in_sync | leader_state.proposed_isr.unwrap_or(0);
        let others = others.filter(|replica| in_sync & 1 << replica != 0);
        let stored_indexes =
            others.map(|replica| leader_state.followers[replica as usize].stored.unwrap_or(0));
        leader_state.committed = leader_state
            .committed
            .max(stored_indexes.fold(durable_index, u64::min));
        let (confirmed_index, answer) = match self.settings.acknowledge {
            Acknowledge::None | Acknowledge::Leader => (durable_index, Reply::Kept),
            Acknowledge::All if is_below_min_isr => (leader_state.committed, Reply::TooFew),
            Acknowledge::All => (leader_state.committed, Reply::Kept),
        };
        while let Some((index, _)) = leader_state.waiting.front()
            && *index <= confirmed_index
            && let Some((_, request)) = leader_state.waiting.pop_front()
        {
            out.push(Output::Reply { request, answer });
        }
    }

    /// The high watermark, once this leader has established it. `None` on a follower.
    #[doc(alias = "high_watermark")]
    pub fn committed(&self) -> Option<u64> {
        match &self.role {
            Role::Leader(leader_state) => {
                Some(leader_state.committed).filter(|committed| *committed >= leader_state.start)
            }
            Role::Follower(_) => None,
        }
    }

    /// The highest log index that is replicated far enough to be acknowledged under the [`Acknowledge`] setting. `None` on a follower.
    pub fn confirmed(&self) -> Option<u64> {
        match (&self.role, self.settings.acknowledge) {
            (Role::Follower(_), _) => None,
            (Role::Leader(_), Acknowledge::None) => Some(self.log.last().index),
            (Role::Leader(_), Acknowledge::Leader) => Some(self.log.durable()),
            (Role::Leader(leader_state), Acknowledge::All) => Some(leader_state.committed),
        }
    }
}
