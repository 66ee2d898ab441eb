//! A replica's input handling and its follower role.

use std::ops::Range;

use netsplit_base::time::Instant;

use super::leader::Leader;
use super::log::Log;
use super::reads::FollowerReads;
use super::{
    Entry, Input, LeaderFollowerSettings, Message, Output, Position, Record, Request, Timer,
};

/// A replica of a leader-follower store, in either role.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replica<T> {
    pub(super) settings: LeaderFollowerSettings,
    pub(super) id: u32,
    pub(super) log: Log,
    /// Durable: the latest term in which this replica was appointed leader.
    appointed_term: u64,
    /// The highest term seen.
    pub(super) term: u64,
    /// The leader of `term`, if known.
    pub(super) leader: Option<u32>,
    pub(super) role: Role<T>,
    /// Bit mask of the replicas that the monitor can reach.
    pub(super) reachable_mask: u32,
    /// When this replica's leader lease expires. It matters only if fencing is enabled.
    lease_expiry: Instant,
    /// The last index known to match the leader's log.
    pub(super) match_index: u64,
    /// Volatile: state for follower reads.
    pub(super) follower_reads: FollowerReads<T>,
    /// The last log index that this replica may apply as a follower.
    pub(super) apply_limit: u64,
    /// True from a start after a disk loss until the monitor's first ping.
    has_lost_disk: bool,
    /// True from a start after a disk loss until a leader's entries match the log.
    needs_whole_log: bool,
    /// The term that this replica may have led before it lost its disk. It asks the monitor for the next term instead.
    forgotten_term: Option<u64>,
}

/// Role of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Role<T> {
    Follower,
    /// The replica has been promoted, and becomes leader once the record with this sequence number is durable.
    Appointed(u64),
    Leader(Leader<T>),
}

impl<T: Clone> Replica<T> {
    /// Recovers a replica from its records. It always starts as a follower, because a former leader may have sent entries that never reached its own
    /// disk.
    pub(super) fn recover(settings: LeaderFollowerSettings, me: u32, log: &[Record]) -> Self {
        let mut recovered_log = Log::default();
        recovered_log.recover(log);
        Self::with_log(settings, me, recovered_log)
    }

    /// Recovers in place from a disk that has only grown, and reads only its new records. Returns the last unchanged index of the log.
    pub fn restart(&mut self, records: &[Record]) -> u64 {
        let last_unchanged = self.log.recover(records);
        *self = Self::with_log(self.settings, self.id, std::mem::take(&mut self.log));
        last_unchanged
    }

    /// Tells a restarted replica that it has lost its disk, or its last acknowledged records, at some time.
    ///
    /// If the monitor has not replaced it as the leader, it leads again, and its followers discard their data, as in Redis.
    pub fn note_disk_loss(&mut self) {
        self.has_lost_disk = true;
        self.needs_whole_log = true;
    }

    fn with_log(settings: LeaderFollowerSettings, me: u32, log: Log) -> Self {
        let appointed_term = log.recovered_term();
        Self {
            settings,
            id: me,
            log,
            appointed_term,
            term: appointed_term,
            leader: None,
            role: Role::Follower,
            reachable_mask: 0,
            lease_expiry: Instant::ZERO,
            match_index: 0,
            follower_reads: FollowerReads::default(),
            apply_limit: u64::MAX,
            has_lost_disk: false,
            needs_whole_log: false,
            forgotten_term: None,
        }
    }

    pub(super) fn configure(&mut self, settings: LeaderFollowerSettings) {
        if std::mem::replace(&mut self.settings, settings).exposes_only_committed() {
            self.apply_entries();
        }
    }

    pub(super) fn step(&mut self, now: Instant, input: Input<T>, out: &mut Vec<Output<T>>) {
        if self.settings.fencing && self.leads() && now >= self.lease_expiry {
            self.become_follower(self.term, None, out);
        }
        self.expire_semi_sync_wait(now, out);
        match input {
            Input::Request { request, what } => self.handle_request(now, request, what, out),
            Input::Received { from, message } => self.receive(now, from, message, out),
            Input::Timer(Timer::Repeat) => {
                self.expire_read_leases(now, out);
                self.retransmit(out);
            }
            Input::Timer(Timer::Release) => self.send_delayed_entries(now, out),
            Input::Timer(Timer::Refer) => self.redirect_timed_out(now, out),
            Input::Timer(Timer::Ask) => {}
            Input::Synced { records } => self.handle_synced(now, records, out),
        }
    }

    fn handle_request(
        &mut self,
        now: Instant,
        request: T,
        operation: Request,
        out: &mut Vec<Output<T>>,
    ) {
        if self.leads() {
            return self.handle_as_leader(now, request, operation, out);
        }
        if let Request::Read { key, seen } = operation {
            return self.handle_follower_read(now, request, (key, seen), out);
        }
        let answer = self.redirect_reply();
        out.push(Output::Reply { request, answer });
    }

    fn receive(&mut self, now: Instant, from: u32, message: Message, out: &mut Vec<Output<T>>) {
        match message {
            Message::Ping { term, leader, present, heard } => {
                if term >= self.term {
                    self.set_reachable_mask(present);
                    self.lease_expiry = heard.unwrap_or(now) + self.settings.timeout;
                    if std::mem::take(&mut self.has_lost_disk) {
                        self.rejoin(term, leader, out);
                    }
                    self.observe_leader(term, leader, out);
                    // A follower that held up acknowledgements may have become unreachable.
                    self.advance_commit_index(out);
                }
                self.send_pong(now, from, out);
                self.request_leader_position(now, out);
            }
            Message::Entries { term, start, after, entries } => {
                self.handle_entries(from, (term, start), after, &entries, out);
            }
            Message::Stored { term, index } if term == self.term => {
                self.handle_ack(from, index, out);
            }
            Message::Differs { term, last } if term == self.term => {
                self.handle_mismatch(from, last, out);
            }
            Message::Differs { term, .. } if term > self.term => {
                self.become_follower(term, None, out);
            }
            Message::Inquiry { at } if from == self.settings.replicas => {
                self.report_in_sync(at, out);
            }
            Message::Inquiry { at } => self.send_leader_position(now, from, at, out),
            Message::Latest { term, at, last } if term == self.term => {
                self.handle_leader_position(at, last, out);
            }
            Message::Confirmed { term, last } if term == self.term => {
                self.handle_commit_index(last, out);
            }
            Message::Stored { .. }
            | Message::Confirmed { .. }
            | Message::Differs { .. }
            | Message::Latest { .. }
            | Message::Pong { .. } => {}
        }
    }

    fn send_pong(&self, now: Instant, monitor: u32, out: &mut Vec<Output<T>>) {
        let needs_new_term = self.forgotten_term == Some(self.term);
        let message = Message::Pong {
            term: self.term + u64::from(needs_new_term),
            leads: !matches!(self.role, Role::Follower),
            last: self.log.position_at(self.log.durable_index()),
            at: now,
        };
        out.push(Output::Send { to: monitor, message });
    }

    /// Handles the first ping after a disk loss. A follower asks for the log.
    fn rejoin(&mut self, term: u64, leader: u32, out: &mut Vec<Output<T>>) {
        if leader != self.id {
            let message = Message::Differs { term, last: self.rewind_position() };
            out.push(Output::Send { to: leader, message });
        } else if term > self.appointed_term {
            self.appointed_term = term;
            self.forgotten_term = Some(term);
        }
    }

    fn observe_leader(&mut self, term: u64, leader: u32, out: &mut Vec<Output<T>>) {
        if term > self.term || matches!(self.role, Role::Follower) {
            self.become_follower(term, Some(leader), out);
        }
        if leader == self.id && term > self.appointed_term {
            self.appointed_term = term;
            self.role = Role::Appointed(self.log.count_record());
            out.push(Output::Persist(Record::Appointed { term, leader }));
        }
    }

    /// Becomes a follower in `term`. A former leader fails its pending requests with an unknown outcome.
    pub(super) fn become_follower(
        &mut self,
        term: u64,
        leader: Option<u32>,
        out: &mut Vec<Output<T>>,
    ) {
        if let Role::Leader(leader_state) = std::mem::replace(&mut self.role, Role::Follower) {
            leader_state.depose(out);
            out.extend([Timer::Repeat, Timer::Release].map(Output::CancelTimer));
        }
        if term > self.term {
            (self.term, self.match_index) = (term, 0);
            self.follower_reads.forget_leader();
        }
        self.leader = leader.filter(|leader| *leader != self.id);
    }

    /// Appends the leader's entries if the logs match at `after`.
    fn handle_entries(
        &mut self,
        from: u32,
        (term, start): (u64, u64),
        after: Position,
        entries: &[Entry],
        out: &mut Vec<Output<T>>,
    ) {
        if term > self.term {
            self.become_follower(term, Some(from), out);
        }
        if term == self.term {
            self.leader = Some(from);
            // Entries of earlier terms beyond `start` are not in the new leader's log.
            if self.log.position_at(start + 1).term < term {
                self.truncate_log(start, out);
            }
            if self.log.position_at(after.index) == after {
                self.needs_whole_log = false;
                return self.extend_log(after.index, entries, out);
            }
            self.truncate_log(after.index.saturating_sub(1), out);
        }
        let term = self.term;
        let last = self.rewind_position();
        let message = Message::Differs { term, last };
        out.push(Output::Send { to: from, message });
    }

    /// The position that a rejection reports. Only an empty log makes the leader forget what this replica has acknowledged.
    fn rewind_position(&self) -> Position {
        if self.needs_whole_log { Position::default() } else { self.log.last_position() }
    }

    fn truncate_log(&mut self, index: u64, out: &mut Vec<Output<T>>) {
        out.extend(self.log.truncate(index).map(Output::Persist));
    }

    fn extend_log(&mut self, previous_index: u64, entries: &[Entry], out: &mut Vec<Output<T>>) {
        for (index, entry) in (previous_index + 1..).zip(entries) {
            if self.log.position_at(index).term == entry.term {
                continue;
            }
            self.truncate_log(index - 1, out);
            out.push(Output::Persist(self.log.append(*entry)));
        }
        self.match_index = self.match_index.max(previous_index + entries.len() as u64);
        // Unsynced entries are acknowledged once they are durable.
        if self.log.durable_index() >= self.match_index {
            self.acknowledge(out);
        }
    }

    fn handle_synced(&mut self, now: Instant, records: u64, out: &mut Vec<Output<T>>) {
        self.log.note_synced(records);
        match self.role {
            Role::Follower if self.match_index > 0 => self.acknowledge(out),
            Role::Appointed(record) if record <= records => {
                self.become_leader(now, out);
                self.serve_waiting_reads(now, out);
            }
            Role::Leader(_) => self.advance_commit_index(out),
            Role::Follower | Role::Appointed(_) => {}
        }
    }

    /// Applies the durable entries and acknowledges them to the leader.
    fn acknowledge(&mut self, out: &mut Vec<Output<T>>) {
        let mut index = self.log.durable_index().min(self.match_index);
        self.apply_entries();
        // With a staleness bound in versions, acknowledge only entries that reads can see, so that the leader can enforce the bound.
        if self.settings.versions.is_some() {
            index = index.min(self.apply_limit.max(self.log.applied_index()));
        }
        self.handle_applied_entries(out);
        if let Some(to) = self.leader {
            let term = self.term;
            let message = Message::Stored { term, index };
            out.push(Output::Send { to, message });
        }
    }

    /// Stops a follower from applying entries beyond `index`, so that the caller can model apply lag.
    ///
    /// The follower still stores and acknowledges later entries. A leader ignores the limit. There is no limit until the first call.
    pub fn limit_apply(&mut self, index: u64, out: &mut Vec<Output<T>>) {
        self.apply_limit = index;
        if !matches!(self.role, Role::Follower) || self.match_index == 0 {
            return;
        }
        self.apply_entries();
        self.handle_applied_entries(out);
        if self.settings.versions.is_some() {
            self.acknowledge(out);
        }
    }

    /// The zero-based range of [`Self::entries`] that this follower has persisted but not yet applied. Empty on a leader.
    pub fn unapplied(&self) -> Range<u64> {
        match self.role {
            Role::Follower => {
                self.log.applied_index()..self.log.durable_index().min(self.match_index)
            }
            Role::Appointed(_) | Role::Leader(_) => 0..0,
        }
    }

    /// True if this replica is the leader.
    pub fn leads(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    /// The latest term known to this replica.
    pub fn term(&self) -> u64 {
        self.term
    }

    /// All entries in this replica's log, oldest first.
    pub fn entries(&self) -> &[Entry] {
        self.log.entries()
    }

    /// Log index of the last entry applied to this replica's key-value state.
    pub fn applied(&self) -> u64 {
        self.log.applied_index()
    }

    /// Number of keys that have a value.
    pub fn keys(&self) -> u64 {
        self.log.key_count()
    }

    /// The value of a key as of the last applied entry.
    pub fn value(&self, key: u32) -> Option<u32> {
        self.log.applied_value(key)
    }
}
