//! Leader: appends entries, replicates them, and maintains the ISR.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::replica::{Replica, Role};
use super::{Acks, LeaderAndIsr, Message, Output, Position, Reply, Timer};

/// Maximum number of entries per message.
const MAX_BATCH: u64 = 256;

/// State of a replica that leads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Leader<T> {
    /// The last log index when this replica became leader.
    term_start_index: u64,
    /// Progress by replica index. The leader's own slot is unused.
    followers: Vec<Progress>,
    /// The ISR proposed to the controller, until the controller responds.
    proposed_isr: Option<u32>,
    /// The high watermark: the last index stored by the whole ISR.
    high_watermark: u64,
    /// Requests awaiting acknowledgement, in index order.
    pending_requests: VecDeque<(u64, T)>,
}

/// Progress of a follower along the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Progress {
    /// The last index sent to the follower.
    sent_index: u64,
    /// The last index that the follower has persisted; `None` before its first reply.
    match_index: Option<u64>,
    /// True if the follower has advanced since the last retransmission timer.
    has_advanced: bool,
    /// The last time at which the follower is known to have been caught up.
    caught_up_at: Instant,
    /// A timestamp and the leader's durable index at that time. When the follower reaches that index, the timestamp becomes `caught_up_at`.
    catch_up_target: Option<(Instant, u64)>,
}

impl<T> Leader<T> {
    /// Fails all pending requests with `Deposed`, since their outcome is unknown.
    pub(super) fn depose<R>(self, out: &mut Vec<Output<T, R>>) {
        let replies = self.pending_requests.into_iter().map(|(_, request)| {
            let answer = Reply::Deposed;
            Output::Reply { request, answer }
        });
        out.extend(replies);
    }
}

impl<T: Clone, R: Copy> Replica<T, R> {
    /// Becomes leader, and probes each follower for its match index.
    pub(super) fn become_leader(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        let term_start_index = self.log.last_position().index;
        let progress = Progress {
            sent_index: self.log.durable_index(),
            match_index: None,
            has_advanced: false,
            caught_up_at: now,
            catch_up_target: None,
        };
        self.role = Role::Leader(Leader {
            term_start_index,
            followers: vec![progress; self.settings.replicas as usize],
            proposed_isr: None,
            high_watermark: 0,
            pending_requests: VecDeque::new(),
        });
        self.retransmit(now, out);
        out.push(Output::timer(Timer::Check, self.lag_check_interval()));
        self.advance_high_watermark(out);
    }

    fn lag_check_interval(&self) -> Span {
        Span(self.settings.lag.0 / 2)
    }

    fn peers(&self) -> impl Iterator<Item = u32> + use<T, R> {
        let me = self.id;
        (0..self.settings.replicas).filter(move |replica| *replica != me)
    }

    /// True if `Acks::All` is set and the ISR is smaller than its minimum.
    pub fn lacks_copies(&self) -> bool {
        let minimum = self.settings.minimum;
        self.settings.acknowledge == Acks::All && self.election.in_sync.count_ones() < minimum
    }

    /// Queues a request until the last entry is sufficiently replicated.
    pub(super) fn await_replication(&mut self, request: Option<T>, out: &mut Vec<Output<T, R>>) {
        let last_index = self.log.last_position().index;
        let Some(request) = request else {
            return;
        };
        if self.settings.acknowledge == Acks::None {
            let answer = Reply::Kept;
            out.push(Output::Reply { request, answer });
        } else if let Role::Leader(leader_state) = &mut self.role {
            leader_state.pending_requests.push_back((last_index, request));
        }
    }

    /// Acknowledges `request` once the current log is sufficiently replicated, which may be immediately.
    pub(super) fn acknowledge_when_replicated(&mut self, request: T, out: &mut Vec<Output<T, R>>) {
        self.await_replication(Some(request), out);
        self.advance_high_watermark(out);
    }

    /// Replicates the entries that have just become durable.
    pub(super) fn replicate_durable(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        for to in self.peers() {
            self.send_next_batch(now, to, out);
        }
        self.advance_high_watermark(out);
    }

    /// Sends a follower its next batch. Only one batch is in flight, as with Kafka's fetch requests.
    fn send_next_batch(&mut self, now: Instant, to: u32, out: &mut Vec<Output<T, R>>) {
        let durable_index = self.log.durable_index();
        let Role::Leader(leader_state) = &self.role else {
            return;
        };
        let follower = leader_state.followers[to as usize];
        let is_idle = follower.match_index.is_none_or(|stored| stored == follower.sent_index);
        if follower.sent_index < durable_index && is_idle {
            self.send_entries(now, to, durable_index.min(follower.sent_index + MAX_BATCH), out);
        }
    }

    /// Sends a follower its unsent entries up to `last`. An empty message serves as a heartbeat.
    fn send_entries(&mut self, now: Instant, to: u32, last: u64, out: &mut Vec<Output<T, R>>) {
        let durable_index = self.log.durable_index();
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        let follower = &mut leader_state.followers[to as usize];
        let entries = self.log.entries_between(follower.sent_index, last).to_vec();
        let message = Message::Entries {
            term: self.election.term,
            start: leader_state.term_start_index,
            after: self.log.position_at(follower.sent_index),
            entries,
        };
        follower.sent_index = follower.sent_index.max(last);
        follower.catch_up_target.get_or_insert((now, durable_index));
        out.push(Output::Send { to, message });
    }

    /// Retransmits unacknowledged entries or sends heartbeats, and repeats a pending ISR change.
    pub(super) fn retransmit(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        for to in self.peers() {
            let Role::Leader(leader_state) = &mut self.role else {
                return;
            };
            let follower = &mut leader_state.followers[to as usize];
            if !std::mem::replace(&mut follower.has_advanced, false)
                && let Some(stored) = follower.match_index
            {
                follower.sent_index = stored;
            }
            let last_index = match follower.match_index {
                Some(_) => self.log.durable_index().min(follower.sent_index + MAX_BATCH),
                None => follower.sent_index,
            };
            self.send_entries(now, to, last_index, out);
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
        let previous_index = follower.match_index;
        follower.match_index = previous_index.max(Some(index));
        follower.has_advanced |= previous_index != follower.match_index;
        follower.sent_index = follower.sent_index.max(index);
        if let Some((marked_at, _)) = follower.catch_up_target.take_if(|(_, end)| index >= *end) {
            follower.caught_up_at = marked_at;
        }
        let can_rejoin_isr = index
            >= leader_state.high_watermark.max(leader_state.term_start_index)
            && leader_state.proposed_isr.is_none();
        if can_rejoin_isr && self.election.in_sync & 1 << from == 0 {
            self.propose_isr(self.election.in_sync | 1 << from, out);
        }
        self.advance_high_watermark(out);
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
        let common_index = last.index.min(self.log.count_through_term(last.term));
        if let Role::Leader(leader_state) = &mut self.role {
            let follower = &mut leader_state.followers[from as usize];
            follower.sent_index = common_index.max(follower.match_index.unwrap_or(0));
            let sent = follower.sent_index;
            self.send_entries(now, from, sent, out);
        }
    }

    /// Proposes removing followers from the ISR that have lagged for longer than `lag`.
    pub(super) fn check_lag(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        let Role::Leader(leader_state) = &self.role else {
            return;
        };
        let lag = self.settings.lag;
        let lagging_replicas = self.peers().filter(|replica| {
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
        let message = Message::Alter(LeaderAndIsr { in_sync: proposed_isr, ..self.election });
        let controller = self.settings.replicas;
        out.push(Output::Send { to: controller, message });
    }

    /// Handles an ISR change that the controller has applied.
    pub(super) fn handle_isr_change(&mut self, out: &mut Vec<Output<T, R>>) {
        if let Role::Leader(leader_state) = &mut self.role {
            leader_state.proposed_isr = None;
        }
        self.advance_high_watermark(out);
    }

    /// Advances the high watermark and acknowledges pending requests. During an ISR change, both the old and the proposed members count.
    fn advance_high_watermark(&mut self, out: &mut Vec<Output<T, R>>) {
        let durable_index = self.log.durable_index();
        let is_below_min_isr = self.lacks_copies();
        let others = self.peers();
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        let in_sync = self.election.in_sync | leader_state.proposed_isr.unwrap_or(0);
        let in_sync_peers = others.filter(|replica| in_sync & 1 << replica != 0);
        let stored_indexes = in_sync_peers
            .map(|replica| leader_state.followers[replica as usize].match_index.unwrap_or(0));
        leader_state.high_watermark =
            leader_state.high_watermark.max(stored_indexes.fold(durable_index, u64::min));
        let (confirmed_index, answer) = match self.settings.acknowledge {
            Acks::None | Acks::Leader => (durable_index, Reply::Kept),
            Acks::All if is_below_min_isr => (leader_state.high_watermark, Reply::TooFew),
            Acks::All => (leader_state.high_watermark, Reply::Kept),
        };
        while let Some((index, _)) = leader_state.pending_requests.front()
            && *index <= confirmed_index
            && let Some((_, request)) = leader_state.pending_requests.pop_front()
        {
            out.push(Output::Reply { request, answer });
        }
    }

    /// The high watermark, once this leader has established it. `None` on a follower.
    #[doc(alias = "high_watermark")]
    pub fn committed(&self) -> Option<u64> {
        match &self.role {
            Role::Leader(leader_state) => Some(leader_state.high_watermark)
                .filter(|committed| *committed >= leader_state.term_start_index),
            Role::Follower(_) => None,
        }
    }

    /// The highest log index that is replicated far enough to be acknowledged under the [`Acks`] setting. `None` on a follower.
    pub fn confirmed(&self) -> Option<u64> {
        match (&self.role, self.settings.acknowledge) {
            (Role::Follower(_), _) => None,
            (Role::Leader(_), Acks::None) => Some(self.log.last_position().index),
            (Role::Leader(_), Acks::Leader) => Some(self.log.durable_index()),
            (Role::Leader(leader_state), Acks::All) => Some(leader_state.high_watermark),
        }
    }
}
