//! A replica's input handling and its follower role.

use netsplit_base::time::Instant;

use super::leader::Leader;
use super::log::{Entry, Log, Position};
use super::{InSyncSettings, Input, LeaderAndIsr, Message, Output, Record, Reply, Timer};

/// A replica of the log, in the leader or follower role.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replica<T, R> {
    pub(super) settings: InSyncSettings,
    pub(super) id: u32,
    pub(super) log: Log<R>,
    /// The latest known leader and ISR.
    pub(super) election: LeaderAndIsr,
    pub(super) role: Role<T>,
    /// True during a controlled shutdown.
    is_leaving: bool,
}

/// Role of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Role<T> {
    /// A follower, with the last index known to match the leader's log.
    Follower(u64),
    Leader(Leader<T>),
}

impl<T: Clone, R: Copy> Replica<T, R> {
    pub(super) fn recover(settings: InSyncSettings, me: u32, log: &[Record<R>]) -> Self {
        Self {
            settings,
            id: me,
            log: Log::recover(log),
            election: LeaderAndIsr::default(),
            role: Role::Follower(0),
            is_leaving: false,
        }
    }

    pub(super) fn configure(&mut self, settings: InSyncSettings) {
        self.settings = settings;
    }

    pub(super) fn step(&mut self, now: Instant, input: Input<T, R>, out: &mut Vec<Output<T, R>>) {
        match input {
            Input::Append { request, what } => self.append(request, what, out),
            Input::Confirm { request } => match self.rejection_reason(true) {
                Some(answer) => out.push(Output::Reply { request, answer }),
                None => self.acknowledge_when_replicated(request, out),
            },
            Input::Received { from, message } => self.receive(now, from, message, out),
            Input::Timer(Timer::Repeat) => self.retransmit(now, out),
            Input::Timer(Timer::Check) => self.check_lag(now, out),
            Input::Timer(Timer::Ask) => {}
            Input::Synced { records } => {
                self.log.note_synced(records);
                match self.role {
                    Role::Follower(matched) if matched > 0 => self.acknowledge(matched, out),
                    Role::Follower(_) => {}
                    Role::Leader(_) => self.replicate_durable(now, out),
                }
            }
        }
    }

    fn receive(
        &mut self,
        now: Instant,
        from: u32,
        message: Message<R>,
        out: &mut Vec<Output<T, R>>,
    ) {
        match message {
            Message::Ping(election) => {
                self.handle_election(now, election, out);
                self.report_to_controller(out);
            }
            // A replica that is shutting down must not catch up, or it would rejoin the ISR.
            Message::Entries { .. } if self.is_leaving && !self.is_in_sync() => {}
            Message::Entries { term, start, after, entries } => {
                self.handle_entries(from, (term, start), after, &entries, out);
            }
            Message::Stored { term, index } if term == self.election.term => {
                self.handle_ack(now, from, index, out);
            }
            Message::Differs { term, last } if term == self.election.term => {
                self.handle_mismatch(now, from, last, out);
            }
            Message::Differs { term, .. } if term > self.election.term => {
                let unknown_election = LeaderAndIsr::default();
                self.become_follower(LeaderAndIsr { term, ..unknown_election }, out);
            }
            Message::Stored { .. }
            | Message::Differs { .. }
            | Message::Pong
            | Message::Alter(_) => {}
        }
    }

    /// Starts a controlled shutdown. It is complete once the replica is no longer [in sync](Self::is_in_sync).
    pub fn leave(&mut self, out: &mut Vec<Output<T, R>>) {
        if !std::mem::replace(&mut self.is_leaving, true) {
            self.report_to_controller(out);
        }
    }

    /// Tells the controller that this replica is up, or that it wants to leave.
    pub fn report_to_controller(&self, out: &mut Vec<Output<T, R>>) {
        let message =
            if self.is_leaving { Message::Alter(LeaderAndIsr::default()) } else { Message::Pong };
        let controller = self.settings.replicas;
        out.push(Output::Send { to: controller, message });
    }

    /// True if this replica is in the latest ISR that it knows.
    pub fn is_in_sync(&self) -> bool {
        self.election.in_sync & 1 << self.id != 0
    }

    /// Handles the leader and ISR announced in a controller ping.
    fn handle_election(
        &mut self,
        now: Instant,
        election: LeaderAndIsr,
        out: &mut Vec<Output<T, R>>,
    ) {
        if election.term > self.election.term {
            self.become_follower(election, out);
        }
        if election < self.election {
            return;
        }
        let is_new = election != self.election;
        self.election = election;
        match self.role {
            Role::Follower(_) if election.leader == self.id => self.become_leader(now, out),
            Role::Leader(_) if is_new => self.handle_isr_change(out),
            Role::Follower(_) | Role::Leader(_) => {}
        }
    }

    /// Becomes a follower in a new term. A former leader fails its pending requests with `Deposed`.
    fn become_follower(&mut self, election: LeaderAndIsr, out: &mut Vec<Output<T, R>>) {
        if let Role::Leader(leader_state) = std::mem::replace(&mut self.role, Role::Follower(0)) {
            leader_state.depose(out);
            out.extend([Timer::Repeat, Timer::Check].map(Output::CancelTimer));
        }
        self.election = election;
    }

    /// Appends the leader's entries if the logs match at `after`.
    fn handle_entries(
        &mut self,
        from: u32,
        (term, start): (u64, u64),
        after: Position,
        entries: &[Entry<R>],
        out: &mut Vec<Output<T, R>>,
    ) {
        if term > self.election.term {
            let election = LeaderAndIsr { term, leader: from, ..LeaderAndIsr::default() };
            self.become_follower(election, out);
        }
        if term == self.election.term {
            // Entries of earlier terms beyond `start` are not in the new leader's log.
            if self.log.position_at(start + 1).term < term {
                out.extend(self.log.truncate(start).map(Output::Persist));
            }
            if self.log.position_at(after.index) == after {
                return self.extend_log(after.index, entries, out);
            }
            let previous_index = after.index.saturating_sub(1);
            out.extend(self.log.truncate(previous_index).map(Output::Persist));
        }
        let term = self.election.term;
        let last = self.log.last_position();
        let message = Message::Differs { term, last };
        out.push(Output::Send { to: from, message });
    }

    fn extend_log(
        &mut self,
        previous_index: u64,
        entries: &[Entry<R>],
        out: &mut Vec<Output<T, R>>,
    ) {
        for (index, entry) in (previous_index + 1..).zip(entries) {
            if self.log.position_at(index).term != entry.term {
                out.extend(self.log.truncate(index - 1).map(Output::Persist));
                out.push(Output::Persist(self.log.append(*entry)));
            }
        }
        let Role::Follower(matched) = &mut self.role else {
            return;
        };
        *matched = (*matched).max(previous_index + entries.len() as u64);
        let matched = *matched;
        // Unsynced entries are acknowledged once they are durable.
        if self.log.durable_index() >= matched {
            self.acknowledge(matched, out);
        }
    }

    fn acknowledge(&self, match_index: u64, out: &mut Vec<Output<T, R>>) {
        let message = Message::Stored {
            term: self.election.term,
            index: self.log.durable_index().min(match_index),
        };
        out.push(Output::Send { to: self.election.leader, message });
    }

    /// The reason to reject a request, if any. The minimum ISR size applies only if the client awaits an acknowledgement.
    fn rejection_reason(&self, awaits_ack: bool) -> Option<Reply> {
        match self.role {
            Role::Follower(_) => Some(Reply::NotLeader {
                hint: Some(self.election.leader).filter(|leader| *leader != self.id),
            }),
            Role::Leader(_) => (awaits_ack && self.lacks_copies()).then_some(Reply::TooFew),
        }
    }

    fn append(&mut self, request: Option<T>, payload: R, out: &mut Vec<Output<T, R>>) {
        if let Some(answer) = self.rejection_reason(request.is_some()) {
            out.extend(request.map(|request| Output::Reply { request, answer }));
            return;
        }
        let term = self.election.term;
        let record = self.log.append(Entry { term, what: payload });
        self.await_replication(request, out);
        out.push(Output::Persist(record));
    }

    /// True if this replica is the leader.
    pub fn leads(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    /// The latest leader and ISR known to this replica.
    pub fn election(&self) -> LeaderAndIsr {
        self.election
    }

    /// Number of entries in this replica's log.
    pub fn length(&self) -> u64 {
        self.log.last_position().index
    }

    /// The entries with an index in `after + 1..=last`.
    pub fn entries(&self, after: u64, last: u64) -> &[Entry<R>] {
        self.log.entries_between(after, last)
    }
}
