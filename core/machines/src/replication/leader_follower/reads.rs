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
use super::{Answer, Message, Output, Position, Reads, Reply, Request, Timer};
use crate::replication::waiting::Waiting;

/// A follower's state for serving reads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct FollowerReads<T> {
    /// Reads that wait for a log index to be applied, as `(request, key)` pairs.
    waiting: Waiting<u64, (T, u32)>,
    /// Leader positions not yet applied here, each with the time of its inquiry.
    ahead: VecDeque<(Instant, u64)>,
    /// Every write acknowledged before this time has been applied here.
    complete: Option<Instant>,
    /// The commit index announced by the current leader.
    confirmed: u64,
}

impl<T> Default for FollowerReads<T> {
    fn default() -> Self {
        Self {
            waiting: Waiting::default(),
            ahead: VecDeque::new(),
            complete: None,
            confirmed: 0,
        }
    }
}

impl<T> FollowerReads<T> {
    /// Discards the positions of the previous leader, whose log may differ from the new leader's.
    pub(super) fn forget_leader(&mut self) {
        self.ahead.clear();
        self.complete = None;
        self.confirmed = 0;
    }

    /// True if staleness is at most `bound`.
    fn is_within(&self, now: Instant, bound: Span) -> bool {
        self.complete
            .is_some_and(|fresh_as_of| now <= fresh_as_of + bound)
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
                    seen <= self.readable_index() && !self.has_applied_unconfirmed();
                if !has_caught_up && self.settings.wait > Span::ZERO {
                    return self.wait_for_log(now, request, (key, seen), out);
                }
                has_caught_up
            }
            Reads::Bounded => self.follows.is_within(now, self.settings.bound),
        };
        let answer = if can_serve_locally {
            self.value_of(key)
        } else {
            self.redirect()
        };
        out.push(Output::Reply { request, answer });
    }

    /// The value of a key as of the last applied entry.
    pub(super) fn value_of(&self, key: u32) -> Answer {
        self.answer_of(self.log.version(key))
    }

    /// The value of a key including unapplied entries.
    pub(super) fn pending_value(&self, key: u32) -> Answer {
        match self.log.newest(key) {
            (_, 0) => self.value_of(key),
            unapplied_version => self.answer_of(unapplied_version),
        }
    }

    fn answer_of(&self, (value, index): (Option<u32>, u64)) -> Answer {
        let seen = if self.settings.reads == Reads::Causal {
            index
        } else {
            0
        };
        let reply = Reply::Value(value);
        Answer { reply, seen }
    }

    /// A redirect to the leader.
    pub(super) fn redirect(&self) -> Answer {
        Answer::new(Reply::NotLeader { hint: self.leader })
    }

    fn wait_for_log(
        &mut self,
        now: Instant,
        request: T,
        (key, seen): (u32, u64),
        out: &mut Vec<Output<T>>,
    ) {
        let wait = self.settings.wait;
        if self.follows.waiting.add(now + wait, seen, (request, key)) {
            out.push(Output::timer(Timer::Refer, wait));
        }
    }

    /// The last applied index that is known to match the current leader's log.
    fn readable_index(&self) -> u64 {
        self.log.applied().min(self.matched)
    }

    /// The last index that may be applied.
    fn applicable_index(&self) -> u64 {
        if self.settings.shows_only_confirmed() {
            self.matched.min(self.follows.confirmed)
        } else {
            self.matched
        }
    }

    /// True if this follower has applied entries that reads must not see yet, for example after a restart or a leader change.
    fn has_applied_unconfirmed(&self) -> bool {
        self.settings.shows_only_confirmed() && self.log.applied() > self.applicable_index()
    }

    pub(super) fn apply_entries(&mut self) {
        let ready_index = self.log.durable().min(self.applicable_index());
        self.log.apply(ready_index.min(self.apply_limit));
    }

    /// Handles the leader's commit announcement.
    pub(super) fn learn_confirmed(&mut self, last: Position, out: &mut Vec<Output<T>>) {
        self.advance_match_index(last);
        self.follows.confirmed = self.follows.confirmed.max(last.index);
        self.apply_entries();
        self.catch_up(out);
    }

    /// Advances the match index if the log contains the leader's `entry`.
    fn advance_match_index(&mut self, entry: Position) {
        if self.log.at(entry.index) == entry {
            self.matched = self.matched.max(entry.index);
        }
    }

    /// Updates the staleness bound and serves waiting reads, after entries were applied.
    pub(super) fn catch_up(&mut self, out: &mut Vec<Output<T>>) {
        let last_readable = self.readable_index();
        while let Some((inquiry_time, index)) = self.follows.ahead.front()
            && *index <= last_readable
        {
            self.follows.complete = Some(*inquiry_time);
            self.follows.ahead.pop_front();
        }
        while !self.has_applied_unconfirmed()
            && let Some((request, key)) = self.follows.waiting.take(0..=last_readable)
        {
            let answer = self.value_of(key);
            out.push(Output::Reply { request, answer });
        }
    }

    /// Redirects timed-out reads to the leader.
    pub(super) fn redirect_timed_out(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let (timed_out, next_timeout) = self.follows.waiting.take_timed_out(now);
        out.extend(timed_out.into_iter().map(|(request, _)| {
            let answer = self.redirect();
            Output::Reply { request, answer }
        }));
        out.extend(next_timeout.map(|span| Output::timer(Timer::Refer, span)));
    }

    /// Serves all waiting reads after a promotion to leader.
    pub(super) fn answer_waiting(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        for (seen, (request, key)) in self.follows.waiting.take_all() {
            self.handle_as_leader(now, request, Request::Read { key, seen }, out);
        }
    }

    /// Requests the leader's position, if reads have a staleness bound.
    pub(super) fn inquire(&self, now: Instant, out: &mut Vec<Output<T>>) {
        if self.settings.reads == Reads::Bounded
            && let Some(to) = self.leader
        {
            let message = Message::Inquiry { at: now };
            out.push(Output::Send { to, message });
        }
    }

    /// Responds to a follower's inquiry with the leader's position.
    pub(super) fn answer_inquiry(
        &mut self,
        now: Instant,
        from: u32,
        at: Instant,
        out: &mut Vec<Output<T>>,
    ) {
        if let Role::Leader(leader_state) = &mut self.role {
            leader_state.extend_read_lease(from, now + self.settings.bound);
            let (term, last) = (self.term, self.log.at(leader_state.visible_index()));
            let message = Message::Latest { term, at, last };
            out.push(Output::Send { to: from, message });
        }
    }

    /// Handles the leader's response to the inquiry sent at `at`.
    pub(super) fn learn_latest(&mut self, at: Instant, last: Position, out: &mut Vec<Output<T>>) {
        self.advance_match_index(last);
        self.follows.ahead.push_back((at, last.index));
        self.catch_up(out);
    }
}
