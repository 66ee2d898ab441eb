//! Tests of `node_kinds::two_phase::observer::guarantees`.

use netsplit_base::time::Instant;
use netsplit_machines::transactions::two_phase::{BranchState, Decision};
use netsplit_scenario::node_kinds::two_phase::observer::fold::{BranchSnapshot, Transaction};
use netsplit_scenario::node_kinds::two_phase::observer::guarantees::is_torn;

fn branch(is_prepared: bool, end: Option<BranchState>) -> BranchSnapshot {
    BranchSnapshot {
        participant: 0,
        promised: is_prepared.then_some(Instant(1)),
        ready: None,
        lost: None,
        end: end.map(|turn| (turn, Instant(2))),
    }
}

fn transaction(decision: Option<Decision>, parts: [BranchSnapshot; 2]) -> Transaction {
    Transaction {
        number: 7,
        process: 2,
        begun: Instant(0),
        decision,
        parts: parts.to_vec(),
        earlier: Vec::new(),
    }
}

#[test]
fn a_commit_requires_every_other_participant_to_be_prepared() {
    use BranchState::{Aborted, Committed};
    let commit = Some(Decision::Committed);
    let abort = Some(Decision::Aborted);
    let [committed, aborted] = [Committed, Aborted].map(|turn| branch(true, Some(turn)));
    let prepared = branch(true, None);
    let unprepared = branch(false, None);
    for (decision, parts, violates_atomicity) in [
        (commit, [committed, committed], false),
        (commit, [committed, prepared], false),
        (commit, [committed, aborted], true),
        (commit, [committed, unprepared], true),
        (commit, [prepared, unprepared], true),
        (abort, [aborted, unprepared], false),
        (abort, [prepared, unprepared], false),
        (abort, [committed, prepared], true),
        (None, [prepared, prepared], false),
    ] {
        let record = transaction(decision, parts);
        assert_eq!(is_torn(&record), violates_atomicity, "{record:?}");
    }
}
