//! Tests of `node_kinds::router::observer::pairs`.

use netsplit_base::time::Instant;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, written_by};
use netsplit_scenario::internal::tested::pairs::History;

fn faults(observed: &[Observed], repeated: &[u32]) -> Vec<Vec<u32>> {
    let (mut history, repeated) = (History::default(), repeated.iter().copied().collect());
    for (at, &what) in (0..).map(Instant).zip(observed) {
        history.observe(&Observation {
            at,
            process: 0,
            what,
        });
    }
    let faults = history
        .reads
        .iter()
        .filter_map(|read| history.fault(read, &repeated));
    faults.map(|fault| fault.requests).collect()
}

#[test]
fn a_value_is_found_after_its_commit_and_only_then() {
    let found = |request, value| Observed::Found {
        request,
        key: 2,
        value,
    };
    let commit = Observed::Paired {
        request: 7,
        keys: [1, 2],
        apart: true,
    };
    let (begun, old, new) = (found(7, 3), found(9, 3), found(9, written_by(7)));
    assert!(faults(&[begun, commit, new, found(10, 4)], &[]).is_empty());
    assert!(faults(&[begun, old], &[]).is_empty());
    assert_eq!(faults(&[begun, commit, old], &[]), [[7, 9]]);
    assert!(faults(&[begun, commit, old], &[3]).is_empty());
    assert_eq!(faults(&[begun, commit, found(9, 0)], &[]), [[7, 9]]);
    assert_eq!(faults(&[begun, new], &[]), [[7, 9]]);
}
