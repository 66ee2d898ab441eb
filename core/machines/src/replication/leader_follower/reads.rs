//! Follower reads: served locally if the consistency level allows it, and otherwise redirected to the leader.
//!
//! ```text
//! session     | read, seen 7                  behind, at 5: it waits for 7, or for `wait` at most
//!             | read, seen 7                  at 9: it answers
//! bounded     | Inquiry at 20 ms  ----------> leader
//!             | <---- Latest 20 ms, 12 ------              once 12 is applied here, nothing from before 20 ms is missing
//! ```
//!
//! A follower bounds its staleness with its own clock alone: the leader's response covers every write acknowledged before the inquiry was
//! sent.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::follower::{Replica, Role};
use super::{Message, Output, Position, Reads, Reply, Request, SessionReply, Timer};
use crate::replication::waiting::WaitingReads;

/// A follower's state for serving reads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct FollowerReads<T> {
    /// Reads that wait for a log index to be applied, as `(request, key)` pairs.
    waiting_reads: WaitingReads<u64, (T, u32)>,
    /// Leader positions not yet applied here, each with the time of its inquiry.
    unapplied_positions: VecDeque<(Instant, u64)>,
    /// Every write acknowledged before this time has been applied here.
    fresh_as_of: Option<Instant>,
    /// The commit index announced by the current leader.
    commit_index: u64,
}

impl<T> Default for FollowerReads<T> {
    fn default() -> Self {
        Self {
            waiting_reads: WaitingReads::default(),
            unapplied_positions: VecDeque::new(),
            fresh_as_of: None,
            commit_index: 0,
        }
    }
}

impl<T> FollowerReads<T> {
    /// Discards the positions of the previous leader, whose log may differ from the new leader's.
    pub(super) fn forget_leader(&mut self) {
        self.unapplied_positions.clear();
        self.fresh_as_of = None;
        self.commit_index = 0;
    }

    /// True if staleness is at most `bound`.
    fn meets_staleness_bound(&self, now: Instant, bound: Span) -> bool {
        self.fresh_as_of.is_some_and(|fresh_as_of| now <= fresh_as_of + bound)
    }
}

impl<T: Clone> Replica<T> {
    /// Handles a read at a follower. `seen` is the minimum index that the client's session requires.
    pub(super) fn handle_follower_read(
        &mut self,
        now: Instant,
        request: T,
        (key, seen): (u32, u64),
        out: &mut Vec<Output<T>>,
    ) {
        let can_serve_locally = match self.settings.reads {
            Reads::Leader => false,
            Reads::Any => true,
            Reads::OwnWrites | Reads::Causal => {
                let has_caught_up =
                    seen <= self.readable_index() && !self.has_applied_uncommitted();
                if !has_caught_up && self.settings.wait > Span::ZERO {
                    return self.wait_for_log(now, request, (key, seen), out);
                }
                has_caught_up
            }
            Reads::Bounded => self.follower_reads.meets_staleness_bound(now, self.settings.bound),
        };
        let answer =
            if can_serve_locally { self.applied_value_reply(key) } else { self.redirect_reply() };
        out.push(Output::Reply { request, answer });
    }

    /// The value of a key as of the last applied entry.
    pub(super) fn applied_value_reply(&self, key: u32) -> SessionReply {
        self.version_reply(self.log.applied_version(key))
    }

    /// The value of a key including unapplied entries.
    pub(super) fn newest_value_reply(&self, key: u32) -> SessionReply {
        match self.log.newest_version(key) {
            (_, 0) => self.applied_value_reply(key),
            unapplied_version => self.version_reply(unapplied_version),
        }
    }

    fn version_reply(&self, (value, index): (Option<u32>, u64)) -> SessionReply {
        let session_token = if self.settings.reads == Reads::Causal { index } else { 0 };
        let reply = Reply::Value(value);
        SessionReply { reply, seen: session_token }
    }

    /// A redirect to the leader.
    pub(super) fn redirect_reply(&self) -> SessionReply {
        SessionReply::new(Reply::NotLeader { hint: self.leader })
    }

    fn wait_for_log(
        &mut self,
        now: Instant,
        request: T,
        (key, seen): (u32, u64),
        out: &mut Vec<Output<T>>,
    ) {
        let wait = self.settings.wait;
        if self.follower_reads.waiting_reads.add(now + wait, seen, (request, key)) {
            out.push(Output::timer(Timer::Refer, wait));
        }
    }

    /// The last applied index that is known to match the current leader's log.
    fn readable_index(&self) -> u64 {
        self.log.applied_index().min(self.match_index)
    }

    /// The last index that may be applied.
    fn applicable_index(&self) -> u64 {
        if self.settings.exposes_only_committed() {
            self.match_index.min(self.follower_reads.commit_index)
        } else {
            self.match_index
        }
    }

    /// True if this follower has applied entries that reads must not see yet, for example after a restart or a leader change.
    fn has_applied_uncommitted(&self) -> bool {
        self.settings.exposes_only_committed() && self.log.applied_index() > self.applicable_index()
    }

    pub(super) fn apply_entries(&mut self) {
        let ready_index = self.log.durable_index().min(self.applicable_index());
        self.log.apply_through(ready_index.min(self.apply_limit));
    }

    /// Handles the leader's commit announcement.
    pub(super) fn handle_commit_index(&mut self, last: Position, out: &mut Vec<Output<T>>) {
        self.advance_match_index(last);
        self.follower_reads.commit_index = self.follower_reads.commit_index.max(last.index);
        self.apply_entries();
        self.handle_applied_entries(out);
    }

    /// Advances the match index if the log contains the leader's `entry`.
    fn advance_match_index(&mut self, entry: Position) {
        if self.log.position_at(entry.index) == entry {
            self.match_index = self.match_index.max(entry.index);
        }
    }

    /// Updates the staleness bound and serves waiting reads, after entries were applied.
    pub(super) fn handle_applied_entries(&mut self, out: &mut Vec<Output<T>>) {
        let last_readable = self.readable_index();
        while let Some((inquiry_time, index)) = self.follower_reads.unapplied_positions.front()
            && *index <= last_readable
        {
            self.follower_reads.fresh_as_of = Some(*inquiry_time);
            self.follower_reads.unapplied_positions.pop_front();
        }
        while !self.has_applied_uncommitted()
            && let Some((request, key)) =
                self.follower_reads.waiting_reads.take_first_in(0..=last_readable)
        {
            let answer = self.applied_value_reply(key);
            out.push(Output::Reply { request, answer });
        }
    }

    /// Redirects timed-out reads to the leader.
    pub(super) fn redirect_timed_out(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let (timed_out, next_timeout) = self.follower_reads.waiting_reads.take_timed_out(now);
        out.extend(timed_out.into_iter().map(|(request, _)| {
            let answer = self.redirect_reply();
            Output::Reply { request, answer }
        }));
        out.extend(next_timeout.map(|span| Output::timer(Timer::Refer, span)));
    }

    /// Serves all waiting reads after a promotion to leader.
    pub(super) fn serve_waiting_reads(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        for (seen, (request, key)) in self.follower_reads.waiting_reads.take_all() {
            self.handle_as_leader(now, request, Request::Read { key, seen }, out);
        }
    }

    /// Requests the leader's position, if reads have a staleness bound.
    pub(super) fn request_leader_position(&self, now: Instant, out: &mut Vec<Output<T>>) {
        if self.settings.reads == Reads::Bounded
            && let Some(to) = self.leader
        {
            let message = Message::Inquiry { at: now };
            out.push(Output::Send { to, message });
        }
    }

    /// Responds to a follower's inquiry with the leader's position.
    pub(super) fn send_leader_position(
        &mut self,
        now: Instant,
        from: u32,
        at: Instant,
        out: &mut Vec<Output<T>>,
    ) {
        if let Role::Leader(leader_state) = &mut self.role {
            leader_state.extend_read_lease(from, now + self.settings.bound);
            let term = self.term;
            let last = self.log.position_at(leader_state.visible_index());
            let message = Message::Latest { term, at, last };
            out.push(Output::Send { to: from, message });
        }
    }

    /// Handles the leader's response to the inquiry sent at `at`.
    pub(super) fn handle_leader_position(
        &mut self,
        at: Instant,
        last: Position,
        out: &mut Vec<Output<T>>,
    ) {
        self.advance_match_index(last);
        self.follower_reads.unapplied_positions.push_back((at, last.index));
        self.handle_applied_entries(out);
    }
}
