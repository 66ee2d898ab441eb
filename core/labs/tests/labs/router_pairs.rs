//! Tests of `node_kinds::router::observer::pairs`.

use netsplit_base::time::Instant;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, written_by};
use netsplit_scenario::node_kinds::router::observer::cross_shard::History;

fn violations(events: &[Observed], repeated: &[u32]) -> Vec<Vec<u32>> {
    let mut history = History::default();
    let repeated = repeated.iter().copied().collect();
    for (at, &what) in (0..).map(Instant).zip(events) {
        history.observe(&Observation { at, process: 0, what });
    }
    let violations = history.reads.iter().filter_map(|read| history.fault(read, &repeated));
    violations.map(|fault| fault.requests).collect()
}

#[test]
fn a_value_becomes_visible_exactly_at_its_commit() {
    let read_event = |request, value| Observed::Found { request, key: 2, value };
    let commit = Observed::Paired { request: 7, keys: [1, 2], apart: true };
    let initial_read = read_event(7, 3);
    let old_read = read_event(9, 3);
    let new_read = read_event(9, written_by(7));
    assert_eq!(
        violations(&[initial_read, commit, new_read, read_event(10, 4)], &[]),
        [] as [std::vec::Vec<u32>; 0]
    );
    assert_eq!(violations(&[initial_read, old_read], &[]), [] as [std::vec::Vec<u32>; 0]);
    assert_eq!(violations(&[initial_read, commit, old_read], &[]), [[7, 9]]);
    assert_eq!(violations(&[initial_read, commit, old_read], &[3]), [] as [std::vec::Vec<u32>; 0]);
    assert_eq!(violations(&[initial_read, commit, read_event(9, 0)], &[]), [[7, 9]]);
    assert_eq!(violations(&[initial_read, new_read], &[]), [[7, 9]]);
}
