//! Majority quorums: the highest index that a majority has reached, and vote counting.
//!
//! ```text
//! reached      5  12  4   ->  5: two of three have at least 5
//! votes        yes no ?   ->  pending: the third decides
//! ```
//!
//! Any two majorities share a replica, and the safety of consensus rests on that. Joint consensus needs majorities of both the old and the
//! new members: the lower of their two indices, and a vote won in both (Ongaro and Ousterhout 2014, section 6; see
//! [`Configuration`](super::raft::Configuration)).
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

/// The size of a majority quorum: `replicas / 2 + 1`.
pub const fn majority(replicas: u64) -> u64 {
    replicas / 2 + 1
}

/// The highest value that a majority has reached. `marks` has one value per replica, such as its match index, or 0 if unknown.
///
/// Returns `u64::MAX` if there are no replicas.
pub fn majority_index(marks: &(impl Iterator<Item = u64> + Clone)) -> u64 {
    quorum_index(majority(marks.clone().count() as u64), marks)
}

/// The highest value that at least `needed` replicas have reached. `marks` has one value per replica, such as its match index.
///
/// Returns `u64::MAX` if there are too few replicas.
pub fn quorum_index(needed: u64, marks: &(impl Iterator<Item = u64> + Clone)) -> u64 {
    let count_at_least = |mark: u64| marks.clone().filter(|other| *other >= mark).count() as u64;
    let highest = marks.clone().fold(None, |best, mark| {
        if Some(mark) > best && count_at_least(mark) >= needed { Some(mark) } else { best }
    });
    highest.unwrap_or(u64::MAX)
}

/// Tallies a majority vote. `answers` has one item per replica, `None` if it has not voted yet. An empty set of voters counts as won.
pub fn vote(answers: &(impl Iterator<Item = Option<bool>> + Clone)) -> Vote {
    let count = |answer| answers.clone().filter(|vote| *vote == answer).count() as u64;
    let yes_votes = count(Some(true));
    let no_votes = count(Some(false));
    let pending_votes = count(None);
    let replicas = yes_votes + no_votes + pending_votes;
    if replicas == 0 || yes_votes >= majority(replicas) {
        Vote::Won
    } else if yes_votes + pending_votes >= majority(replicas) {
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
    fn an_index_counts_once_a_majority_has_reached_it() {
        assert_eq!(majority_index(&[5, 12, 4].into_iter()), 5);
        assert_eq!(majority_index(&[5, 0].into_iter()), 0);
        assert_eq!(majority_index(&[1, 2, 3, 4].into_iter()), 2);
    }

    #[test]
    fn a_vote_is_pending_until_a_majority_is_reached_or_impossible() {
        let vote = |answers: &[Option<bool>]| vote(&answers.iter().copied());
        assert_eq!(vote(&[Some(true), Some(false), None]), Vote::Pending);
        assert_eq!(vote(&[Some(true), None]), Vote::Pending);
        assert_eq!(vote(&[Some(false), None]), Vote::Lost);
        assert_eq!(vote(&[Some(true), Some(true), None]), Vote::Won);
    }
}
