//! Monitor: pings all replicas, and promotes a new leader when the current one times out or steps down.
//!
//! With synchronous replication, the monitor promotes only an in-sync replica, which has every acknowledged write. As in Patroni's synchronous mode, a
//! follower's removal from the in-sync set is persisted before the leader stops waiting for that follower. The follower rejoins the set only after the
//! leader waits for it again.

use std::cmp::Reverse;

use netsplit_base::time::{Instant, Span};

use super::{AckMode, Entry, LeaderFollowerSettings, Message, Output, Position, Record, Timer};
use crate::detection::{FixedTimeout, TimeoutPolicy};

/// The failover monitor. It pings the replicas, and promotes the most up-to-date one when the leader times out or steps down.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Monitor {
    settings: LeaderFollowerSettings,
    /// Durable: the current term.
    term: u64,
    /// Durable: the leader of the current term.
    leader: u32,
    /// Durable: the in-sync replicas, as a bit mask; 0 unless replication is synchronous.
    in_sync: u32,
    /// The last response of each replica.
    last_responses: Vec<LastResponse>,
}

/// The last response of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct LastResponse {
    /// The replica's failure detector, which uses the monitor's clock.
    detector: FixedTimeout,
    /// The time of the response, by the replica's clock.
    replica_time: Option<Instant>,
    /// Position of the replica's last durable log entry.
    durable_position: Position,
    /// False if the replica has reported that it does not lead the term for which it was appointed.
    may_be_leading: bool,
    /// The term in the response. It is ahead of the monitor's if the leader has lost its disk.
    term: u64,
    /// The last time at which the leader may have been told not to wait for this replica.
    excluded_at: Instant,
}

impl LastResponse {
    /// The state before a replica's first response. Its timeout starts at `at`.
    fn initial(at: Instant, timeout: Span) -> Self {
        Self {
            detector: FixedTimeout::new(timeout, at),
            replica_time: None,
            durable_position: Position::default(),
            may_be_leading: true,
            term: 0,
            excluded_at: at,
        }
    }
}

impl Monitor {
    pub(super) fn recover<T>(
        settings: LeaderFollowerSettings,
        log: &[Record],
        out: &mut Vec<Output<T>>,
    ) -> Self {
        let last_appointment = log.iter().rev().find_map(|record| match record {
            Record::Appointed { term, leader } => Some((*term, *leader)),
            Record::Appended(_) | Record::Truncated(_) => None,
        });
        let (term, leader) = last_appointment.unwrap_or_default();
        out.push(Output::timer(Timer::Ask, Span::ZERO));
        Self {
            settings,
            term,
            leader,
            in_sync: match log.last() {
                Some(Record::Appended(entry)) => entry.value,
                Some(Record::Appointed { .. } | Record::Truncated(_)) | None => 0,
            },
            last_responses: Vec::new(),
        }
    }

    /// Replaces a failed leader, then pings every replica.
    pub(super) fn ping_replicas<T>(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        // After a start, give every replica a full timeout to respond.
        let initial_response = || LastResponse::initial(now, self.settings.timeout);
        self.last_responses.resize_with(self.settings.replicas as usize, initial_response);
        let previous_term = self.term;
        if !self.has_live_leader(now)
            && let Some(new_leader) = self.best_candidate(now)
        {
            self.appoint_leader(new_leader, out);
        } else if self.last_responses[self.leader as usize].term > self.term {
            self.appoint_leader(self.leader, out);
        }
        let replica_ids = 0..self.settings.replicas;
        let live_replicas = replica_ids.clone().filter(|replica| self.is_live(now, *replica));
        let live_mask = live_replicas.fold(0, |bits, replica| bits | 1 << replica);
        let in_sync = self.remaining_in_sync(live_mask, previous_term == 0);
        if in_sync != self.in_sync || in_sync != 0 && previous_term != self.term {
            self.set_in_sync(in_sync, out);
        }
        let reachable_mask = live_mask | in_sync;
        for to in replica_ids {
            if reachable_mask & 1 << to == 0 {
                self.last_responses[to as usize].excluded_at = now;
            }
            let message = Message::Ping {
                term: self.term,
                leader: self.leader,
                present: reachable_mask,
                heard: self.last_responses[to as usize].replica_time,
            };
            out.push(Output::Send { to, message });
        }
        if in_sync != 0 && in_sync != reachable_mask {
            let to = self.leader;
            let message = Message::Inquiry { at: now };
            out.push(Output::Send { to, message });
        }
        let heartbeat = self.settings.heartbeat;
        out.push(Output::timer(Timer::Ask, heartbeat));
    }

    /// The in-sync replicas without the unresponsive ones. The set is unchanged while the leader is unresponsive too.
    fn remaining_in_sync(&self, live_mask: u32, is_first_term: bool) -> u32 {
        let leader_bit = 1 << self.leader;
        let in_sync = self.in_sync | leader_bit;
        let remaining = in_sync & live_mask;
        if self.settings.acknowledge != AckMode::Sync {
            0
        } else if is_first_term {
            live_mask
        } else if live_mask & leader_bit != 0 && remaining.count_ones() >= self.settings.min_in_sync
        {
            remaining
        } else {
            in_sync
        }
    }

    fn set_in_sync<T>(&mut self, in_sync: u32, out: &mut Vec<Output<T>>) {
        self.in_sync = in_sync;
        out.push(Output::Persist(Record::Appended(Entry {
            term: self.term,
            key: 0,
            value: in_sync,
        })));
    }

    /// Adds the followers that the leader reports as caught up, unless they were excluded since the inquiry.
    fn readmit_caught_up<T>(
        &mut self,
        caught_up: u32,
        inquiry_time: Instant,
        out: &mut Vec<Output<T>>,
    ) {
        let replicas = self.last_responses.iter().enumerate();
        let not_excluded = replicas.filter(|(_, response)| response.excluded_at < inquiry_time);
        let rejoined_mask =
            caught_up & not_excluded.fold(0, |bits, (replica, _)| bits | 1 << replica);
        if self.in_sync != 0 && rejoined_mask & !self.in_sync != 0 {
            self.set_in_sync(self.in_sync | rejoined_mask, out);
        }
    }

    pub(super) fn receive<T>(
        &mut self,
        now: Instant,
        from: u32,
        message: &Message,
        out: &mut Vec<Output<T>>,
    ) {
        if let Message::Ping { term, present, heard: Some(inquiry_time), .. } = *message
            && term == self.term
        {
            return self.readmit_caught_up(present, inquiry_time, out);
        }
        let Message::Pong { term, leads, last, at } = *message else {
            return;
        };
        let is_appointed = (from, term) == (self.leader, self.term);
        let Some(response) = self.last_responses.get_mut(from as usize) else {
            return;
        };
        response.detector.heard(now);
        response.term = term;
        (response.replica_time, response.durable_position) = (Some(at), last);
        if is_appointed {
            response.may_be_leading = leads;
        }
    }

    pub(super) fn configure(&mut self, settings: LeaderFollowerSettings) {
        self.settings = settings;
        for response in &mut self.last_responses {
            response.detector.configure(settings.timeout);
        }
    }

    /// The current term (leader epoch).
    pub fn term(&self) -> u64 {
        self.term
    }

    fn has_live_leader(&self, now: Instant) -> bool {
        let is_leading = self.last_responses[self.leader as usize].may_be_leading;
        self.term > 0 && is_leading && self.is_live(now, self.leader)
    }

    fn is_live(&self, now: Instant, replica: u32) -> bool {
        self.last_responses[replica as usize].detector.is_up(now)
    }

    fn may_lead(&self, replica: u32) -> bool {
        self.settings.acknowledge != AckMode::Sync
            || replica == self.leader
            || self.in_sync & 1 << replica != 0
    }

    /// The responsive, eligible replica with the most up-to-date log.
    fn best_candidate(&self, now: Instant) -> Option<u32> {
        let live_replicas =
            (0..self.settings.replicas).filter(|replica| self.is_live(now, *replica));
        live_replicas.filter(|replica| self.may_lead(*replica)).max_by_key(|replica| {
            (self.last_responses[*replica as usize].durable_position, Reverse(*replica))
        })
    }

    /// Starts a new term. It is persisted before it is announced, so that it cannot be reused after a crash.
    fn appoint_leader<T>(&mut self, leader: u32, out: &mut Vec<Output<T>>) {
        self.term += 1;
        self.leader = leader;
        self.last_responses[leader as usize].may_be_leading = true;
        out.push(Output::Persist(Record::Appointed { term: self.term, leader }));
    }
}
