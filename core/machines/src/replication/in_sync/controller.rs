//! The controller: failure detection and leader election.

use netsplit_base::time::{Instant, Span};

use super::{InSyncSettings, LeaderAndIsr, Message, Output, Record, Timer};
use crate::detection::{FixedTimeout, TimeoutPolicy};

/// The controller of a replicated log. It pings the replicas, stores the ISR, and elects a new leader when the current one times out.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Controller {
    settings: InSyncSettings,
    /// Durable: the current leader and ISR.
    election: LeaderAndIsr,
    /// The failure detector of each replica.
    detectors: Vec<FixedTimeout>,
    /// The replicas in a controlled shutdown, as a bit mask.
    leaving_mask: u32,
}

impl Controller {
    pub(super) fn recover<T, R>(
        settings: InSyncSettings,
        log: &[Record<R>],
        out: &mut Vec<Output<T, R>>,
    ) -> Self {
        let last_election = log.iter().rev().find_map(|record| match record {
            Record::Decided(election) => Some(*election),
            Record::Appended(_) | Record::Truncated(_) => None,
        });
        out.push(Output::timer(Timer::Ask, Span::ZERO));
        Self {
            settings,
            election: last_election.unwrap_or_default(),
            detectors: Vec::new(),
            leaving_mask: 0,
        }
    }

    pub(super) fn configure(&mut self, settings: InSyncSettings) {
        self.settings = settings;
        for detector in &mut self.detectors {
            detector.configure(settings.timeout);
        }
    }

    /// The current leader and in-sync replica set (ISR).
    pub fn election(&self) -> LeaderAndIsr {
        self.election
    }

    /// Replaces an unresponsive leader, removes unresponsive followers from the ISR, and announces the result to every replica.
    pub(super) fn ping_replicas<T, R>(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        // After a start, give every replica a full timeout to respond.
        let detector = FixedTimeout::new(self.settings.timeout, now);
        self.detectors.resize(self.settings.replicas as usize, detector);
        if self.election.term == 0 {
            self.start_term(0, (1 << self.settings.replicas) - 1, out);
        } else if !self.is_live(now, self.election.leader) {
            self.replace_leader(now, out);
        }
        let in_sync = self.election.in_sync & self.live_mask(now);
        if in_sync != self.election.in_sync && self.is_live(now, self.election.leader) {
            self.set_in_sync(in_sync, out);
        }
        self.remove_leaving_from_isr(now, out);
        for to in 0..self.settings.replicas {
            let message = Message::Ping(self.election);
            out.push(Output::Send { to, message });
        }
        out.push(Output::timer(Timer::Ask, self.settings.heartbeat));
    }

    /// Removes the replicas that are shutting down from the ISR, unless the ISR would be too small until another live replica catches up.
    fn remove_leaving_from_isr<T, R>(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        let LeaderAndIsr { leader, in_sync, .. } = self.election;
        let staying_mask = self.live_mask(now) & !self.leaving_mask;
        let min_isr_size = self.settings.minimum.min(staying_mask.count_ones()).max(1);
        let remaining_isr = in_sync & staying_mask;
        if in_sync & self.leaving_mask == 0 || remaining_isr.count_ones() < min_isr_size {
            return;
        }
        if remaining_isr & 1 << leader == 0 {
            self.start_term(remaining_isr.trailing_zeros(), remaining_isr, out);
        } else {
            self.set_in_sync(remaining_isr, out);
        }
    }

    fn is_live(&self, now: Instant, replica: u32) -> bool {
        let detector = self.detectors.get(replica as usize);
        detector.is_none_or(|detector| detector.is_up(now))
    }

    /// The replicas whose session has not timed out, as a bit mask. Only these may be in the ISR.
    fn live_mask(&self, now: Instant) -> u32 {
        let live_replicas =
            (0..self.settings.replicas).filter(|replica| self.is_live(now, *replica));
        live_replicas.fold(0, |bits, replica| bits | 1 << replica)
    }

    fn set_in_sync<T, R>(&mut self, in_sync: u32, out: &mut Vec<Output<T, R>>) {
        self.election.in_sync = in_sync;
        self.election.version += 1;
        out.push(Output::Persist(Record::Decided(self.election)));
    }

    /// Elects the first live replica in the ISR. If there is none, an unclean election takes any live replica.
    fn replace_leader<T, R>(&mut self, now: Instant, out: &mut Vec<Output<T, R>>) {
        let in_sync = self.election.in_sync & !(1 << self.election.leader);
        let mut live_replicas =
            (0..self.settings.replicas).filter(|replica| self.is_live(now, *replica));
        if let Some(new_leader) = live_replicas.clone().find(|replica| in_sync & 1 << replica != 0)
        {
            self.start_term(new_leader, in_sync, out);
        } else if self.settings.unclean
            && let Some(new_leader) = live_replicas.next()
        {
            self.start_term(new_leader, 1 << new_leader, out);
        }
    }

    /// Starts a new term. It is persisted before it is announced, so that it cannot be reused after a crash.
    fn start_term<T, R>(&mut self, leader: u32, in_sync: u32, out: &mut Vec<Output<T, R>>) {
        self.election = LeaderAndIsr { term: self.election.term + 1, version: 0, leader, in_sync };
        out.push(Output::Persist(Record::Decided(self.election)));
    }

    pub(super) fn receive<T, R>(
        &mut self,
        now: Instant,
        from: u32,
        message: &Message<R>,
        out: &mut Vec<Output<T, R>>,
    ) {
        if let Some(detector) = self.detectors.get_mut(from as usize) {
            detector.heard(now);
        }
        if matches!(message, Message::Pong) {
            self.leaving_mask &= !(1 << from);
        } else if matches!(message, Message::Alter(LeaderAndIsr { term: 0, .. })) {
            self.leaving_mask |= 1 << from;
        } else if let Message::Alter(proposed_isr) = message
            && (proposed_isr.term, proposed_isr.version)
                == (self.election.term, self.election.version)
        {
            self.set_in_sync(proposed_isr.in_sync & self.live_mask(now), out);
            let message = Message::Ping(self.election);
            out.push(Output::Send { to: from, message });
        }
    }
}
