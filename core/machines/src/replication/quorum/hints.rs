//! Hinted handoff: a spare or a coordinator stores writes for unreachable replicas, and delivers them later.
//!
//! ```text
//! spare --- Write, one for each replica ---> away: no answer, and again after a while
//! spare <--- Written --- back: the hint is dropped, and two more are sent, until none is left
//! ```

use netsplit_base::collections::SortedMap;

use super::coordinator::MissedWrite;
use super::copies::VersionStore;
use super::{Output, QuorumMessage, Record, Round, Versioned};

/// Identifies a hint as `(destination replica, key)`.
type HintKey = (u32, u32);

/// Hints sent per acknowledgement, so the handoff rate doubles with every round trip.
const HINTS_PER_ACK: usize = 2;

/// A bit set in the incarnation number of a coordinator's handoff rounds, so that handoff acknowledgements cannot be mistaken for those of its client
/// operations.
const HANDOFF_BIT: u32 = 1 << 31;

/// Hints of a spare or a coordinator.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Hints {
    versions: VersionStore<HintKey>,
    /// Volatile: the operation ID (round) for the next hint that is sent.
    next_round: Round,
    /// Volatile: unacknowledged hints of the current handoff attempt.
    in_flight: SortedMap<Round, (HintKey, Versioned)>,
    /// Volatile: the next key to send to each replica in this attempt.
    next_key_by_replica: SortedMap<u32, u32>,
}

impl Hints {
    pub(super) fn recover(incarnation: u32, log: &[Record]) -> Self {
        let mut copies = VersionStore::default();
        for record in log {
            match *record {
                Record::Copy { .. } => {}
                Record::Hint { home, key, copy } => {
                    copies.store_if_newer((home, key), copy);
                }
                Record::HandedOver { home, key } => copies.remove((home, key)),
            }
        }
        let number = 0;
        Self {
            versions: copies,
            next_round: Round { incarnation, number },
            in_flight: SortedMap::new(),
            next_key_by_replica: SortedMap::new(),
        }
    }

    pub(super) fn use_separate_rounds(&mut self) {
        self.next_round.incarnation |= HANDOFF_BIT;
    }

    /// Stores a hint for each replica that has missed a write.
    pub(super) fn store_missed_write<T>(&mut self, write: &MissedWrite, out: &mut Vec<Output<T>>) {
        for &home in &write.replicas {
            if self.versions.store_if_newer((home, write.key), write.versioned_value) {
                self.persist((home, write.key), write.versioned_value, out);
            }
        }
    }

    pub(super) fn count(&self) -> u64 {
        self.versions.len()
    }

    pub(super) fn note_synced(&mut self, records: u64) {
        self.versions.note_synced(records);
    }

    /// Stores a write as a hint for a replica, and acknowledges it once it is durable.
    pub(super) fn write<T>(
        &mut self,
        from: u32,
        round: Round,
        (home, key): HintKey,
        copy: Versioned,
        out: &mut Vec<Output<T>>,
    ) {
        if self.versions.store_if_newer((home, key), copy) {
            self.persist((home, key), copy, out);
        } else {
            self.await_durability((home, key), out);
        }
        let message = QuorumMessage::Written { round };
        out.push(Output::Send { to: from, message });
    }

    /// Serves a read from the newest hint for the key.
    pub(super) fn read<T>(
        &mut self,
        from: u32,
        (round, key): (Round, u32),
        replicas: u32,
        out: &mut Vec<Output<T>>,
    ) {
        let hints = (0..replicas).filter_map(|home| Some((self.versions.get((home, key))?, home)));
        let newest = hints.max();
        if let Some((_, home)) = newest {
            self.await_durability((home, key), out);
        }
        let copy = newest.map(|(copy, _)| copy);
        let message = QuorumMessage::Value { round, copy };
        out.push(Output::Send { to: from, message });
    }

    /// Starts a handoff attempt by sending one hint to each replica. Each acknowledgement triggers more hints.
    pub(super) fn start_handoff<T>(&mut self, replicas: u32, out: &mut Vec<Output<T>>) {
        self.in_flight.clear();
        self.next_key_by_replica.clear();
        for home in 0..replicas {
            self.send_next(home, 1, out);
        }
    }

    /// Drops a hint that its replica has acknowledged, and sends more.
    pub(super) fn handle_handoff_ack<T>(&mut self, round: Round, out: &mut Vec<Output<T>>) {
        let Some(((home, key), copy)) = self.in_flight.remove(&round) else {
            return;
        };
        // Keep the hint if a newer version has replaced it in the meantime.
        if self.versions.get((home, key)) == Some(copy) {
            self.versions.remove((home, key));
            self.versions.count_record();
            out.push(Output::Persist(Record::HandedOver { home, key }));
        }
        self.send_next(home, HINTS_PER_ACK, out);
    }

    fn send_next<T>(&mut self, home: u32, count: usize, out: &mut Vec<Output<T>>) {
        let next_key = self.next_key_by_replica.get(&home).copied().unwrap_or_default();
        let key_range = (home, next_key)..=(home, u32::MAX);
        let hints: Vec<_> = self.versions.range(key_range).take(count).collect();
        for ((home, key), copy) in hints {
            let round = self.next_round;
            self.next_round.number += 1;
            self.in_flight.insert(round, ((home, key), copy));
            self.next_key_by_replica.insert(home, key.saturating_add(1));
            let message = QuorumMessage::Write { round, key, copy };
            out.push(Output::Send { to: home, message });
        }
    }

    fn persist<T>(&mut self, (home, key): HintKey, copy: Versioned, out: &mut Vec<Output<T>>) {
        self.versions.mark_unsynced((home, key));
        out.push(Output::Persist(Record::Hint { home, key, copy }));
    }

    /// Makes the next message wait until a hint is durable.
    fn await_durability<T>(&mut self, hint_key: HintKey, out: &mut Vec<Output<T>>) {
        if !self.versions.is_durable(hint_key)
            && let Some(copy) = self.versions.get(hint_key)
        {
            self.persist(hint_key, copy, out);
        }
    }
}
