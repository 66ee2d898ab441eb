//! Leader: accepts writes, ships its log, and acknowledges writes once enough followers have persisted them.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::follower::{Replica, Role};

use super::{
    AckMode, Entry, Message, Output, Position, Reads, Reply, Request, SessionReply, Timer,
};

/// Maximum number of entries per message.
const MAX_BATCH: usize = 64;

/// Maximum number of unacknowledged entries per follower.
const MAX_IN_FLIGHT: u64 = 1024;

/// State of a replica that leads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Leader<T> {
    /// The last log index when this replica was promoted.
    term_start_index: u64,
    /// The last index that may be sent.
    sendable_index: u64,
    /// Entries delayed by `lag`, as `(release time, log index)` pairs.
    delayed_entries: VecDeque<(Instant, u64)>,
    /// Progress by replica index. The leader's own slot is unused.
    followers: Vec<Progress>,
    /// The commit index: the last index stored by enough replicas to be acknowledged.
    commit_index: u64,
    /// The uncommitted entries that wait for a follower, as `(start of the wait, log index)` pairs.
    waiting_entries: VecDeque<(Instant, u64)>,
    /// The last index for which semi-synchronous replication has stopped waiting.
    fallback_index: u64,
    /// Replies that wait until an index is confirmed, in order.
    pending_replies: VecDeque<(u64, T, SessionReply)>,
}

/// Replication progress of a follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Progress {
    /// The last index sent to the follower.
    sent_index: u64,
    /// The last index that the follower has persisted; `None` before its first reply.
    match_index: Option<u64>,
    /// True if the follower has advanced since the last retransmission timer.
    has_advanced: bool,
    /// True once the follower has been sent every entry that it missed. Synchronous writes wait for it from then on, or it would never catch up under
    /// steady load.
    is_streaming: bool,
    /// When the follower's permission to serve bounded-staleness reads expires; `None` once it has expired.
    reads_until: Option<Instant>,
}

impl<T> Leader<T> {
    /// Fails all pending requests with `Deposed`, since their outcome is unknown.
    pub(super) fn depose(self, out: &mut Vec<Output<T>>) {
        let replies = self.pending_replies.into_iter().map(|(_, request, _)| {
            let answer = SessionReply::new(Reply::Deposed);
            Output::Reply { request, answer }
        });
        out.extend(replies);
    }

    /// The last index visible to reads, including entries inherited from earlier leaders.
    pub(super) fn visible_index(&self) -> u64 {
        self.commit_index.max(self.term_start_index)
    }

    /// Extends a follower's permission to serve reads to `until`.
    pub(super) fn extend_read_lease(&mut self, follower: u32, until: Instant) {
        let expiry = &mut self.followers[follower as usize].reads_until;
        *expiry = Some(until).max(*expiry);
    }

    /// The last index that this many followers have stored.
    fn index_stored_by(&self, followers: u32) -> u64 {
        let stored_indexes =
            self.followers.iter().map(|progress| progress.match_index.unwrap_or(0));
        let copy_count = |index: u64| {
            stored_indexes.clone().filter(|stored_index| *stored_index >= index).count()
        };
        let replicated_indexes =
            stored_indexes.clone().filter(|index| copy_count(*index) >= followers as usize);
        replicated_indexes.max().unwrap_or(0)
    }

    /// The highest index that keeps every follower that may serve reads within `max_lag` versions of the leader.
    fn version_bound_index(&self, max_lag: u32) -> Option<u64> {
        let readable_followers =
            self.followers.iter().filter(|progress| progress.reads_until.is_some());
        let min_stored_index =
            readable_followers.map(|progress| progress.match_index.unwrap_or(0)).min()?;
        Some(min_stored_index + u64::from(max_lag))
    }
}

impl<T: Clone> Replica<T> {
    /// Becomes leader, and probes each follower for its match index.
    pub(super) fn become_leader(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let term_start_index = self.log.last_position().index;
        if self.settings.exposes_only_committed() {
            // The old leader may have confirmed more than it announced. Reads wait until the whole log is confirmed again.
            self.log.apply_through(term_start_index);
        }
        let initial_progress = |replica| Progress {
            sent_index: term_start_index,
            match_index: None,
            has_advanced: false,
            is_streaming: false,
            // The previous leader may have granted read permissions that are still valid.
            reads_until: (replica != self.id).then_some(now + self.settings.bound),
        };
        self.role = Role::Leader(Leader {
            term_start_index,
            sendable_index: term_start_index,
            delayed_entries: VecDeque::new(),
            followers: (0..self.settings.replicas).map(initial_progress).collect(),
            commit_index: 0,
            waiting_entries: VecDeque::from([(now, term_start_index)]),
            fallback_index: 0,
            pending_replies: VecDeque::new(),
        });
        self.retransmit(out);
        self.advance_commit_index(out);
    }

    /// The reply that acknowledges the last entry.
    fn last_write_ack(&self) -> SessionReply {
        let has_session_token = matches!(self.settings.reads, Reads::OwnWrites | Reads::Causal);
        let session_token = if has_session_token { self.log.last_position().index } else { 0 };
        let reply = Reply::Written;
        SessionReply { reply, seen: session_token }
    }

    fn peers(&self) -> impl Iterator<Item = u32> + use<T> {
        let me = self.id;
        (0..self.settings.replicas).filter(move |replica| *replica != me)
    }

    pub(super) fn handle_as_leader(
        &mut self,
        now: Instant,
        request: T,
        operation: Request,
        out: &mut Vec<Output<T>>,
    ) {
        let (key, expected, value) = match operation {
            // The client may have read an entry on a faster follower before the leader's own disk has it.
            Request::Read { key, seen } if self.is_pending(seen) => {
                let answer = self.newest_value_reply(key);
                return self.reply_when_committed(request, answer, out);
            }
            Request::Read { key, .. } => {
                let answer = self.applied_value_reply(key);
                return self.reply_to_read(request, answer, out);
            }
            Request::Write { key, value } => (key, None, value),
            Request::CompareAndSet { key, expected, value } => (key, Some(expected), value),
        };
        if expected.is_some_and(|expected| self.log.newest_version(key).0 != expected) {
            return self.reply_when_committed(request, SessionReply::new(Reply::Other), out);
        }
        let term = self.term;
        let entry = Entry { term, key, value };
        // Replicate in parallel with the disk write. This is safe because a crashed leader restarts as a follower.
        let record = self.log.append(entry);
        self.delay_replication(now, out);
        out.push(Output::Persist(record));
        let answer = self.last_write_ack();
        self.reply_when_committed(request, answer, out);
    }

    fn is_pending(&self, index: u64) -> bool {
        self.log.applied_index() < index && index <= self.log.last_position().index
    }

    /// Starts the wait for the last entry, and delays its replication by `lag`.
    fn delay_replication(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let lag = self.settings.lag;
        let last_index = self.log.last_position().index;
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        leader_state.waiting_entries.push_back((now, last_index));
        leader_state.delayed_entries.push_back((now + lag, last_index));
        if lag == Span::ZERO {
            self.send_delayed_entries(now, out);
        } else if leader_state.delayed_entries.len() == 1 {
            out.push(Output::timer(Timer::Release, lag));
        }
    }

    /// Sends the entries whose delay has elapsed.
    pub(super) fn send_delayed_entries(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        while let Some((release_time, index)) = leader_state.delayed_entries.front().copied()
            && release_time <= now
        {
            leader_state.sendable_index = index;
            leader_state.delayed_entries.pop_front();
        }
        if let Some((release_time, _)) = leader_state.delayed_entries.front() {
            out.push(Output::timer(Timer::Release, *release_time - now));
        }
        for follower in self.peers() {
            self.send_batches(follower, out);
        }
    }

    /// Replies to a read. Entries of earlier leaders become visible only once a failover cannot lose them.
    fn reply_to_read(&mut self, request: T, answer: SessionReply, out: &mut Vec<Output<T>>) {
        if let Role::Leader(leader_state) = &self.role
            && leader_state.commit_index < leader_state.term_start_index
        {
            self.reply_when_committed(request, answer, out);
        } else {
            out.push(Output::Reply { request, answer });
        }
    }

    /// Replies once every entry currently in the log is confirmed.
    fn reply_when_committed(&mut self, request: T, answer: SessionReply, out: &mut Vec<Output<T>>) {
        let last_index = self.log.last_position().index;
        if let Role::Leader(leader_state) = &mut self.role {
            leader_state.pending_replies.push_back((last_index, request, answer));
        }
        self.advance_commit_index(out);
    }

    /// Sends a follower its unsent entries, in batches.
    fn send_batches(&mut self, to: u32, out: &mut Vec<Output<T>>) {
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        let follower = &mut leader_state.followers[to as usize];
        let in_flight = follower.sent_index - follower.match_index.unwrap_or(follower.sent_index);
        let unsent_count = leader_state.sendable_index.saturating_sub(follower.sent_index) as usize;
        let entries = self.log.entries_after(follower.sent_index, MAX_BATCH.min(unsent_count));
        if entries.is_empty() || in_flight >= MAX_IN_FLIGHT {
            return;
        }
        let message = Message::Entries {
            term: self.term,
            start: leader_state.term_start_index,
            after: self.log.position_at(follower.sent_index),
            entries: entries.to_vec(),
        };
        follower.sent_index += entries.len() as u64;
        out.push(Output::Send { to, message });
    }

    /// Retransmits unacknowledged entries, and probes followers whose match index is unknown.
    pub(super) fn retransmit(&mut self, out: &mut Vec<Output<T>>) {
        for to in self.peers() {
            let Role::Leader(leader_state) = &mut self.role else {
                return;
            };
            let follower = &mut leader_state.followers[to as usize];
            match follower.match_index {
                None => self.probe_match_index(to, out),
                Some(stored) if !follower.has_advanced => {
                    follower.sent_index = stored;
                    self.send_batches(to, out);
                }
                Some(_) => follower.has_advanced = false,
            }
        }
        self.announce_commit_index(out);
        out.push(Output::timer(Timer::Repeat, self.settings.heartbeat));
    }

    /// Announces the commit index to the followers, if their reads depend on it.
    fn announce_commit_index(&self, out: &mut Vec<Output<T>>) {
        if let Role::Leader(leader_state) = &self.role
            && self.settings.exposes_only_committed()
        {
            let term = self.term;
            let last = self.log.position_at(leader_state.commit_index);
            for to in self.peers() {
                let message = Message::Confirmed { term, last };
                out.push(Output::Send { to, message });
            }
        }
    }

    /// Expires the read permission of followers that sent no inquiry within `bound`, so that they no longer block writes.
    pub(super) fn expire_read_leases(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        if let Role::Leader(leader_state) = &mut self.role
            && self.settings.versions.is_some()
        {
            for follower in &mut leader_state.followers {
                follower.reads_until.take_if(|until| *until < now);
            }
            self.advance_commit_index(out);
        }
    }

    /// Falls back from semi-synchronous to asynchronous replication once an entry has waited for `timeout`, as `MySQL` does.
    /// All followers are then behind the commit index, so no write waits until one of them has caught up.
    pub(super) fn expire_semi_sync_wait(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        if self.settings.acknowledge == AckMode::SemiSync
            && let Role::Leader(leader_state) = &mut self.role
            && let Some(&(since, _)) = leader_state.waiting_entries.front()
            && now.since(since) >= self.settings.timeout
        {
            leader_state.waiting_entries.clear();
            leader_state.fallback_index = self.log.last_position().index;
            self.advance_commit_index(out);
        }
    }

    /// Probes whether a follower's log matches at the last index sent.
    fn probe_match_index(&self, to: u32, out: &mut Vec<Output<T>>) {
        if let Role::Leader(leader_state) = &self.role {
            let message = Message::Entries {
                term: self.term,
                start: leader_state.term_start_index,
                after: self.log.position_at(leader_state.followers[to as usize].sent_index),
                entries: Vec::new(),
            };
            out.push(Output::Send { to, message });
        }
    }

    /// Records that a follower has persisted the log up to `index`.
    pub(super) fn handle_ack(&mut self, from: u32, index: u64, out: &mut Vec<Output<T>>) {
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        let follower = &mut leader_state.followers[from as usize];
        let previous_index =
            follower.match_index.replace(index.max(follower.match_index.unwrap_or(0)));
        follower.has_advanced = previous_index != follower.match_index;
        follower.sent_index = follower.sent_index.max(index);
        follower.is_streaming |= follower.sent_index >= leader_state.sendable_index
            && self.reachable_mask & 1 << from != 0;
        self.advance_commit_index(out);
        self.send_batches(from, out);
    }

    /// Handles a log mismatch by rewinding to the last entry that may match.
    pub(super) fn handle_mismatch(&mut self, from: u32, last: Position, out: &mut Vec<Output<T>>) {
        let common_index = last.index.min(self.log.count_through_term(last.term));
        if let Role::Leader(leader_state) = &mut self.role {
            let follower = &mut leader_state.followers[from as usize];
            // A follower with an empty log may have lost its disk.
            if last.index == 0 && follower.match_index > Some(0) {
                follower.match_index = None;
                follower.is_streaming = false;
            }
            follower.sent_index = common_index.max(follower.match_index.unwrap_or(0));
            self.probe_match_index(from, out);
        }
    }

    /// Sets the replicas that writes wait for, as announced by the monitor.
    pub(super) fn set_reachable_mask(&mut self, present: u32) {
        if std::mem::replace(&mut self.reachable_mask, present) != present
            && let Role::Leader(leader_state) = &mut self.role
        {
            for (replica, follower) in leader_state.followers.iter_mut().enumerate() {
                follower.is_streaming &= present & 1 << replica != 0;
            }
        }
    }

    /// Tells the monitor which followers have every acknowledged write. Later writes wait for these followers.
    pub(super) fn report_in_sync(&self, inquiry_time: Instant, out: &mut Vec<Output<T>>) {
        let Role::Leader(leader_state) = &self.role else {
            return;
        };
        let has_caught_up = |replica: &u32| {
            leader_state.followers[*replica as usize].match_index
                >= Some(leader_state.visible_index())
        };
        let caught_up = self.peers().filter(has_caught_up);
        let message = Message::Ping {
            term: self.term,
            leader: self.id,
            present: self.reachable_mask & caught_up.fold(0, |bits, replica| bits | 1 << replica),
            heard: Some(inquiry_time),
        };
        let monitor = self.settings.replicas;
        out.push(Output::Send { to: monitor, message });
    }

    /// Confirms the entries that enough replicas have persisted.
    pub(super) fn advance_commit_index(&mut self, out: &mut Vec<Output<T>>) {
        let mut local_index = self.log.durable_index();
        let Role::Leader(leader_state) = &mut self.role else {
            return;
        };
        let live_followers = leader_state.followers.iter().enumerate().filter(|(replica, _)| {
            *replica != self.id as usize && self.reachable_mask & 1 << replica != 0
        });
        // A returning follower must catch up before writes wait for it again.
        let is_sync = self.settings.acknowledge == AckMode::Sync;
        let stored_indexes = live_followers.filter_map(|(_, follower)| {
            let stored = follower.match_index.unwrap_or(0);
            (stored >= leader_state.commit_index || is_sync && follower.is_streaming)
                .then_some(stored)
        });
        let replicated_index = match self.settings.acknowledge {
            AckMode::Async => None,
            AckMode::SemiSync => {
                stored_indexes.max().map(|index| index.max(leader_state.fallback_index))
            }
            AckMode::Sync => stored_indexes.min(),
        };
        let version_bound =
            self.settings.versions.and_then(|max_lag| leader_state.version_bound_index(max_lag));
        let commit_limits = replicated_index.into_iter().chain(version_bound);
        if self.settings.min_in_sync > 1 {
            local_index =
                local_index.min(leader_state.index_stored_by(self.settings.min_in_sync - 1));
        }
        let old_confirmed = leader_state.commit_index;
        leader_state.commit_index = old_confirmed.max(commit_limits.fold(local_index, u64::min));
        self.log.apply_through(leader_state.commit_index);
        while leader_state
            .waiting_entries
            .front()
            .is_some_and(|(_, index)| *index <= leader_state.commit_index)
        {
            leader_state.waiting_entries.pop_front();
        }
        while let Some((index, ..)) = leader_state.pending_replies.front()
            && *index <= leader_state.commit_index
            && let Some((_, request, answer)) = leader_state.pending_replies.pop_front()
        {
            out.push(Output::Reply { request, answer });
        }
        if leader_state.commit_index > old_confirmed {
            self.announce_commit_index(out);
        }
    }
}
