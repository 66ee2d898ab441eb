//! The candidate role, which runs phase one once for all future entries.

use std::sync::Arc;

use netsplit_base::machine::Output;

use super::super::paxos::{Ballot, highest};
use super::super::{Payload, StateMachine};
use super::{Effects, Entry, Index, MultiPaxos, MultiPaxosMessage, Record, Role, Slot};

impl<C: Clone, S: StateMachine<C>, R> MultiPaxos<C, S, R> {
    /// Phase 1a. The ballot is persisted before it is sent, so that it cannot be reused after a crash.
    pub(super) fn start_election(&mut self, out: &mut Effects<C, S::Reply, R>) {
        if self.role == Role::Leader {
            return;
        }
        let ballot = self.promised().max(self.highest_seen).next(self.me);
        self.become_follower(ballot, out);
        self.role = Role::Candidate;
        self.set_election_timer(out);
        self.update_and_persist(Record::Promised(ballot), out);
        let after = self.applied_to;
        out.extend(
            self.peers().map(|to| Output::Send {
                to,
                message: MultiPaxosMessage::Prepare { ballot, after },
            }),
        );
        out.push(Output::Send {
            to: self.me,
            message: MultiPaxosMessage::Promise { ballot, accepted: self.accepted_after(after) },
        });
    }

    pub(super) fn accepted_after(&self, after: Index) -> Arc<[Slot<C>]> {
        self.log().get(after as usize..).unwrap_or_default().into()
    }

    /// Handles a rejection. The next ballot of this replica will exceed `promised`.
    pub(super) fn handle_rejection(&mut self, promised: Ballot, out: &mut Effects<C, S::Reply, R>) {
        self.highest_seen = self.highest_seen.max(promised);
        if promised > self.promised() && self.role != Role::Follower {
            self.become_follower(promised, out);
        }
    }

    pub(super) fn count_promise(
        &mut self,
        from: u32,
        ballot: Ballot,
        accepted: Arc<[Slot<C>]>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        // Ignore promises for a ballot from before a restart: this replica may already have led in that ballot.
        if self.role != Role::Candidate || ballot != self.promised() {
            return;
        }
        self.promises.insert(from, accepted);
        if self.promises.len() as u32 == self.parameters.election_quorum {
            let entries = self.take_inherited_entries();
            self.become_leader(entries, out);
        }
    }

    /// The entries to propose again: for each index after the chosen prefix, the value accepted in the highest ballot.
    ///
    /// An entry becomes a no-op if it follows an entry proposed by a later leader. The later leader's election quorum did not have the entry, so it
    /// was never chosen, and applying it would put a deposed leader's command after its successor's.
    fn take_inherited_entries(&mut self) -> Arc<[Entry<C>]> {
        let mut promises = std::mem::take(&mut self.promises);
        // Include the local log even if the quorum was reached without this replica's promise.
        let local_slots = self.accepted_after(self.applied_to);
        promises.insert(self.me, local_slots);
        let max_length = promises.values().map(|accepted| accepted.len()).max();
        let highest_entry_at = |index: usize| {
            let accepted = promises.values().filter_map(move |slots| slots.get(index));
            highest(accepted).cloned()
        };
        let ballot = self.promised();
        let last_applied_slot = self.log()[..self.applied_to as usize].last();
        let mut newest_ballot = last_applied_slot.map(|slot| slot.value.proposed);
        let enforce_primary_order = |mut entry: Entry<C>| {
            if Some(entry.proposed) < newest_ballot {
                (entry.proposed, entry.payload) = (ballot, Payload::Noop);
            }
            newest_ballot = Some(entry.proposed);
            entry
        };
        let adopted_entries = (0..max_length.unwrap_or(0)).filter_map(highest_entry_at);
        adopted_entries.map(enforce_primary_order).collect()
    }
}
