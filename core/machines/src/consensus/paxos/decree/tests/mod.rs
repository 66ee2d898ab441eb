//! One test for each rule of single-decree Paxos.

mod counted;

use super::{Accepted, Ballot, Decree};

const QUORUM: u32 = 2;

fn ballot(round: u64, proposer: u32) -> Ballot {
    Ballot { round, proposer }
}

fn accepted(round: u64, value: char) -> Accepted<char> {
    let ballot = ballot(round, 2);
    Accepted { ballot, value }
}

#[test]
fn ballots_of_two_proposers_are_never_equal() {
    let (first, second) = (Ballot::default().next(0), Ballot::default().next(1));
    assert!(first < second && second < first.next(0));
}

#[test]
fn an_acceptor_promises_only_higher_ballots_and_reports_its_accepted_value() {
    let mut decree = Decree::default();
    assert_eq!(decree.prepare(ballot(2, 0)), Ok(None));
    assert_eq!(decree.prepare(ballot(1, 1)), Err(ballot(2, 0)));
    assert_eq!(decree.accept(ballot(2, 0), 'a'), Ok(()));
    let last_accepted = Accepted { ballot: ballot(2, 0), value: 'a' };
    assert_eq!(decree.prepare(ballot(3, 1)), Ok(Some(last_accepted)));
}

#[test]
fn an_acceptor_accepts_nothing_below_its_promise() {
    let mut decree = Decree::default();
    assert_eq!(decree.prepare(ballot(2, 1)), Ok(None));
    assert_eq!(decree.accept(ballot(2, 0), 'a'), Err(ballot(2, 1)));
    assert_eq!(decree.accepted(), None);
    assert_eq!(decree.accept(ballot(2, 1), 'b'), Ok(()));
}

#[test]
fn a_proposer_takes_over_the_value_of_the_highest_ballot() {
    for (promises, expected) in [
        ([None, None], 'n'),
        ([None, Some(accepted(1, 'a'))], 'a'),
        ([Some(accepted(2, 'b')), Some(accepted(1, 'a'))], 'b'),
    ] {
        let mut decree = Decree::default();
        let current_ballot = decree.stand(0, ballot(7, 1));
        assert_eq!(current_ballot, ballot(8, 0));
        let [first_promise, second_promise] = promises;
        let proposal = decree.count_promise(1, current_ballot, first_promise, QUORUM, || 'n');
        assert_eq!(proposal, None, "one is no quorum");
        let proposal = decree.count_promise(2, current_ballot, second_promise, QUORUM, || 'n');
        assert_eq!(proposal, Some(expected));
    }
}

#[test]
fn a_value_is_chosen_once_by_a_quorum_in_the_current_ballot() {
    let mut decree = Decree::default();
    let old_ballot = decree.stand(0, Ballot::default());
    let current_ballot = decree.stand(0, Ballot::default());
    for from in [1, 2] {
        assert_eq!(decree.count_promise(from, old_ballot, None, QUORUM, || 'o'), None);
    }
    assert_eq!(decree.count_accept(1, current_ballot, QUORUM), None, "not proposed");
    let mut decree = Decree::default();
    let current_ballot = decree.stand(0, Ballot::default());
    for from in [1, 1, 2] {
        decree.count_promise(from, current_ballot, None, QUORUM, || 'n');
    }
    let chosen = [1, 1, 2, 0].map(|from| decree.count_accept(from, current_ballot, QUORUM));
    assert_eq!(chosen, [None, None, Some('n'), None]);
}
