//! Monitor: pings all replicas, and promotes a new leader when the current one times out or steps down.
//!
//! With synchronous replication it promotes only an in-sync replica, which has every acknowledged write. As in Patroni's synchronous
//! mode, a follower leaves that set durably before the leader stops waiting for it, and rejoins after the leader waits for it again.

use std::cmp::Reverse;

use netsplit_base::time::{Instant, Span};

use super::{Acknowledge, Entry, LeaderFollowerSettings, Message, Output, Position, Record, Timer};
use crate::detection::{FixedTimeout, Silence};

/// The failover monitor. It pings the replicas, and promotes the most up-to-date one when the leader times out or steps down.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Monitor {
    settings: LeaderFollowerSettings,
    /// Durable: the current term.
    term: u64,
    /// Durable: the leader of that term.
    leader: u32,
    /// Durable: the in-sync replicas, as a bit mask; 0 unless replication is synchronous.
    in_sync: u32,
    /// The minimum size of the in-sync set.
    pub(super) min_in_sync: u32,
    /// The last response of each replica.
    replicas: Vec<LastResponse>,
}

/// The last response of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct LastResponse {
    /// Its failure detector, on the monitor's clock.
    detector: FixedTimeout,
    /// The time of the response, by the replica's clock.
    stamp: Option<Instant>,
    /// Last entry of its log.
    last: Position,
    /// False if it has reported that it is not leading the term for which it was appointed.
    leads: bool,
    /// The last time at which the leader may have been told to exclude it from acknowledgements.
    excluded_at: Instant,
}

impl LastResponse {
    /// The state before a replica's first response. Its timeout starts at `at`.
    fn at(at: Instant, timeout: Span) -> Self {
        Self {
            detector: FixedTimeout::new(timeout, at),
            stamp: None,
            last: Position::default(),
            leads: true,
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
        let appointed = log.iter().rev().find_map(|record| match record {
            Record::Appointed { term, leader } => Some((*term, *leader)),
            Record::Appended(_) | Record::Truncated(_) => None,
        });
        let (term, leader) = appointed.unwrap_or_default();
        out.push(Output::timer(Timer::Ask, Span::ZERO));
        Self {
            settings,
            term,
            leader,
            in_sync: match log.last() {
                Some(Record::Appended(entry)) => entry.value,
                Some(Record::Appointed { .. } | Record::Truncated(_)) | None => 0,
            },
            min_in_sync: 1,
            replicas: Vec::new(),
        }
    }

    /// Replaces a failed leader, then pings every replica.
    pub(super) fn ping_replicas<T>(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        // After a start, give every replica a full timeout to respond.
        let unheard = || LastResponse::at(now, self.settings.timeout);
        self.replicas
            .resize_with(self.settings.replicas as usize, unheard);
        let term = self.term;
        if !self.has_live_leader(now)
            && let Some(next) = self.most_recent(now)
        {
            self.appoint(next, out);
        }
        let numbers = 0..self.settings.replicas;
        let present = numbers
            .clone()
            .filter(|replica| self.is_present(now, *replica));
        let present = present.fold(0, |bits, replica| bits | 1 << replica);
        let in_sync = self.remaining_in_sync(present, term == 0);
        if in_sync != self.in_sync || in_sync != 0 && term != self.term {
            self.set_in_sync(in_sync, out);
        }
        let present = present | in_sync;
        for to in numbers {
            if present & 1 << to == 0 {
                self.replicas[to as usize].excluded_at = now;
            }
            let message = Message::Ping {
                term: self.term,
                leader: self.leader,
                present,
                heard: self.replicas[to as usize].stamp,
            };
            out.push(Output::Send { to, message });
        }
        if in_sync != 0 && in_sync != present {
            let (to, message) = (self.leader, Message::Inquiry { at: now });
            out.push(Output::Send { to, message });
        }
        let heartbeat = self.settings.heartbeat;
        out.push(Output::timer(Timer::Ask, heartbeat));
    }

    /// The in-sync replicas without the unresponsive ones. The set is unchanged while the leader is unresponsive too.
    fn remaining_in_sync(&self, present: u32, is_first_term: bool) -> u32 {
        let leader = 1 << self.leader;
        let in_sync = self.in_sync | leader;
        let remaining = in_sync & present;
        if self.settings.acknowledge != Acknowledge::Sync {
            0
        } else if is_first_term {
            present
        } else if present & leader != 0 && remaining.count_ones() >= self.min_in_sync {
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
    fn readmit<T>(&mut self, caught_up: u32, asked: Instant, out: &mut Vec<Output<T>>) {
        let replicas = self.replicas.iter().enumerate();
        let awaited = replicas.filter(|(_, heard)| heard.excluded_at < asked);
        let joined = caught_up & awaited.fold(0, |bits, (replica, _)| bits | 1 << replica);
        if self.in_sync != 0 && joined & !self.in_sync != 0 {
            self.set_in_sync(self.in_sync | joined, out);
        }
    }

    pub(super) fn receive<T>(
        &mut self,
        now: Instant,
        from: u32,
        message: &Message,
        out: &mut Vec<Output<T>>,
    ) {
        if let Message::Ping {
            term,
            present,
            heard: Some(asked),
            ..
        } = *message
            && term == self.term
        {
            return self.readmit(present, asked, out);
        }
        let Message::Pong {
            term,
            leads,
            last,
            at,
        } = *message
        else {
            return;
        };
        let is_appointed = (from, term) == (self.leader, self.term);
        let Some(heard) = self.replicas.get_mut(from as usize) else {
            return;
        };
        heard.detector.heard(now);
        (heard.stamp, heard.last) = (Some(at), last);
        if is_appointed {
            heard.leads = leads;
        }
    }

    pub(super) fn configure(&mut self, settings: LeaderFollowerSettings) {
        self.settings = settings;
        for heard in &mut self.replicas {
            heard.detector.configure(settings.timeout);
        }
    }

    /// The current term (leader epoch).
    pub fn term(&self) -> u64 {
        self.term
    }

    fn has_live_leader(&self, now: Instant) -> bool {
        let leads = self.replicas[self.leader as usize].leads;
        self.term > 0 && leads && self.is_present(now, self.leader)
    }

    fn is_present(&self, now: Instant, replica: u32) -> bool {
        self.replicas[replica as usize].detector.is_up(now)
    }

    fn may_lead(&self, replica: u32) -> bool {
        self.settings.acknowledge != Acknowledge::Sync
            || replica == self.leader
            || self.in_sync & 1 << replica != 0
    }

    /// The responsive, eligible replica with the most up-to-date log.
    fn most_recent(&self, now: Instant) -> Option<u32> {
        let present = (0..self.settings.replicas).filter(|replica| self.is_present(now, *replica));
        present
            .filter(|replica| self.may_lead(*replica))
            .max_by_key(|replica| (self.replicas[*replica as usize].last, Reverse(*replica)))
    }

    /// Starts a new term. It is persisted before it is announced, so that it cannot be reused after a crash.
    fn appoint<T>(&mut self, leader: u32, out: &mut Vec<Output<T>>) {
        self.term += 1;
        self.leader = leader;
        self.replicas[leader as usize].leads = true;
        out.push(Output::Persist(Record::Appointed {
            term: self.term,
            leader,
        }));
    }
}
