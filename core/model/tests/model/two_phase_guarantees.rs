//! Tests of `node_kinds::two_phase::observer::guarantees`.

use netsplit_base::time::Instant;
use netsplit_machines::transactions::two_phase::{Decision, Turn};
use netsplit_scenario::internal::tested::two_phase_fold::{Part, Transaction};
use netsplit_scenario::internal::tested::two_phase_guarantees::is_torn;

fn part(promised: bool, end: Option<Turn>) -> Part {
    Part {
        participant: 0,
        promised: promised.then_some(Instant(1)),
        ready: None,
        lost: None,
        end: end.map(|turn| (turn, Instant(2))),
    }
}

fn transaction(decision: Option<Decision>, parts: [Part; 2]) -> Transaction {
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
    use Turn::{Aborted, Committed};
    let (yes, no) = (Some(Decision::Committed), Some(Decision::Aborted));
    let [done, forgotten] = [Committed, Aborted].map(|turn| part(true, Some(turn)));
    let (promised, refused) = (part(true, None), part(false, None));
    for (decision, parts, torn) in [
        (yes, [done, done], false),
        (yes, [done, promised], false),
        (yes, [done, forgotten], true),
        (yes, [done, refused], true),
        (yes, [promised, refused], true),
        (no, [forgotten, refused], false),
        (no, [promised, refused], false),
        (no, [done, promised], true),
        (None, [promised, promised], false),
    ] {
        let record = transaction(decision, parts);
        assert_eq!(is_torn(&record), torn, "{record:?}");
    }
}
