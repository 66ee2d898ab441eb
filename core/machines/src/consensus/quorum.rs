//! Majorities: the mark that more than half of the replicas have reached, and the result of a vote.
//!
//! ```text
//! reached      5  12  4   ->  5: two of three have at least 5
//! votes        yes no ?   ->  pending: the third decides
//! ```
//!
//! Any two majorities share a replica; every promise of a consensus protocol rests on that. A change of membership needs
//! majorities of both memberships: the smaller mark, and a vote that both have won (Ongaro and Ousterhout 2014, section
//! 6; see [`Configuration`](super::raft::Configuration)).
//!
//! Source: Thomas 1979, "A majority consensus approach to concurrency control".

/// Result of a vote so far.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Vote {
    /// A majority said yes.
    Won,
    /// A majority can no longer say yes.
    Lost,
    /// The result depends on replicas that have not answered.
    Pending,
}

/// Smallest number of replicas that is more than half.
pub const fn majority(replicas: u64) -> u64 {
    replicas / 2 + 1
}

/// Highest mark that a majority has reached, given one mark per replica, zero for none.
///
/// Without replicas it is the largest number.
pub fn reached(marks: &(impl Iterator<Item = u64> + Clone)) -> u64 {
    reached_by(majority(marks.clone().count() as u64), marks)
}

/// Highest mark that so many have reached, given one mark per replica, zero for none.
pub fn reached_by(needed: u64, marks: &(impl Iterator<Item = u64> + Clone)) -> u64 {
    let at_least = |mark: u64| marks.clone().filter(|other| *other >= mark).count() as u64;
    let reached = marks.clone().filter(|mark| at_least(*mark) >= needed);
    reached.max().unwrap_or(u64::MAX)
}

/// Result of a vote, given one answer per replica, `None` for one that has not answered. Without replicas it is won.
pub fn vote(answers: &(impl Iterator<Item = Option<bool>> + Clone)) -> Vote {
    let count = |answer| answers.clone().filter(|given| *given == answer).count() as u64;
    let (yes, no, open) = (count(Some(true)), count(Some(false)), count(None));
    let replicas = yes + no + open;
    if replicas == 0 || yes >= majority(replicas) {
        Vote::Won
    } else if yes + open >= majority(replicas) {
        Vote::Pending
    } else {
        Vote::Lost
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_majorities_share_a_replica() {
        for replicas in 1..100 {
            assert!(2 * majority(replicas) > replicas);
            assert!(2 * (majority(replicas) - 1) <= replicas);
        }
    }

    #[test]
    fn a_mark_counts_when_more_than_half_have_it() {
        assert_eq!(reached(&[5, 12, 4].into_iter()), 5);
        assert_eq!(reached(&[5, 0].into_iter()), 0);
        assert_eq!(reached(&[1, 2, 3, 4].into_iter()), 2);
    }

    #[test]
    fn a_vote_is_open_until_the_rest_cannot_change_it() {
        let vote = |answers: &[Option<bool>]| vote(&answers.iter().copied());
        assert_eq!(vote(&[Some(true), Some(false), None]), Vote::Pending);
        assert_eq!(vote(&[Some(true), None]), Vote::Pending);
        assert_eq!(vote(&[Some(false), None]), Vote::Lost);
        assert_eq!(vote(&[Some(true), Some(true), None]), Vote::Won);
    }
}
