//! The safety properties of the Raft paper's figure 3, checked through the replicas' read-only accessors.

use super::super::{Entry, Index, Role, Term};
use super::Replica;
use std::collections::BTreeMap;

/// The leaders and committed entries observed so far, against which each new state is checked.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct InvariantChecker {
    /// Leader of each term.
    leaders: BTreeMap<Term, u32>,
    /// Committed entries, each with the term in which it was first seen committed.
    committed: Vec<(Entry<u32>, Term)>,
}

impl InvariantChecker {
    /// Checks a replica against all running replicas after a step. Returns an error if an invariant is violated.
    pub(super) fn check<'a>(
        &mut self,
        replica: &Replica,
        running_replicas: impl Iterator<Item = &'a Replica>,
    ) -> Result<(), String> {
        self.check_election_safety(replica)?;
        self.check_state_machine_safety(replica)?;
        self.check_leader_completeness(replica)?;
        running_replicas
            .filter(|other| other.me() != replica.me())
            .try_for_each(|other| check_log_matching(replica, other))
    }

    /// Committed entries, first to last.
    pub(super) fn committed(&self) -> impl Iterator<Item = &Entry<u32>> {
        self.committed.iter().map(|(entry, _)| entry)
    }

    /// Number of terms with a leader.
    pub(super) fn terms_with_leader(&self) -> u64 {
        self.leaders.len() as u64
    }

    fn check_election_safety(&mut self, replica: &Replica) -> Result<(), String> {
        if replica.role() != Role::Leader {
            return Ok(());
        }
        let me = replica.me();
        let term = replica.term();
        let first_leader = *self.leaders.entry(term).or_insert(me);
        let violation = || format!("election safety: {first_leader} and {me} lead term {term}");
        (first_leader == me).then_some(()).ok_or_else(violation)
    }

    fn check_state_machine_safety(&mut self, replica: &Replica) -> Result<(), String> {
        let is_committed = |(index, _): &(Index, _)| *index <= replica.commit_index();
        for (index, entry) in replica.log().iter().take_while(is_committed) {
            match self.committed.get(index as usize - 1) {
                None => self.committed.push((entry.clone(), replica.term())),
                Some((committed_entry, _)) if committed_entry == entry => {}
                Some((committed_entry, _)) => {
                    let me = replica.me();
                    return Err(format!(
                        "state machine safety: {me} commits {entry:?} at {index}, before {committed_entry:?}"
                    ));
                }
            }
        }
        Ok(())
    }

    fn check_leader_completeness(&self, replica: &Replica) -> Result<(), String> {
        if replica.role() != Role::Leader {
            return Ok(());
        }
        let me = replica.me();
        let term = replica.term();
        let committed = (1..).zip(&self.committed);
        for (index, (entry, commit_term)) in committed.skip(replica.log().start().index as usize) {
            if *commit_term < term && replica.log().get(index) != Some(entry) {
                return Err(format!(
                    "leader completeness: {me} leads term {term} without {entry:?} at {index}"
                ));
            }
        }
        Ok(())
    }
}

/// Checks that two logs with the same term at an index agree on all entries up to that index.
fn check_log_matching<'a>(left: &'a Replica, right: &'a Replica) -> Result<(), String> {
    let start = left.log().start().index.max(right.log().start().index);
    let uncompacted_entries =
        |replica: &'a Replica| replica.log().iter().skip_while(move |(index, _)| *index <= start);
    let pairs: Vec<_> = uncompacted_entries(left).zip(uncompacted_entries(right)).collect();
    let has_same_term = |((_, a), (_, b)): &(_, (_, &Entry<u32>))| {
        let (a, b): (&&Entry<u32>, &&Entry<u32>) = (a, b);
        a.term == b.term
    };
    let common_len = pairs.iter().rposition(has_same_term).map_or(0, |last| last + 1);
    let mismatch = pairs[..common_len].iter().find(|((_, a), (_, b))| a != b);
    mismatch.map_or(Ok(()), |((index, _), _)| {
        let (left, right) = (left.me(), right.me());
        Err(format!("log matching: {left} and {right} differ at {index} and agree later"))
    })
}
