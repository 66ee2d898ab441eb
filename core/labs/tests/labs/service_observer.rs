//! Tests of `node_kinds::service::observer`.

use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::StartupChange;
use netsplit_scenario::node_kinds::service::observer::{Start, starts};

#[test]
fn startup_lasts_until_the_process_serves_despite_probe_failures() {
    use StartupChange::{Begun, Done, GivenUp, Stopped};
    let raw_events = [
        (0, 0, Done),
        (1, 0, Done),
        (1, 2, Stopped),
        (1, 3, Begun),
        (2, 4, Begun),
        (1, 5, GivenUp),
        (1, 5, Stopped),
        (1, 6, Begun),
        (2, 7, Stopped),
        (1, 9, Done),
    ];
    let events = raw_events.map(|(process, at, change)| (process, Instant(at), change));
    let actual = starts(3, events.into_iter());
    let completed_start = Start {
        process: 1,
        begun: Instant(3),
        given_up: vec![Instant(5)],
        ready: Some(Instant(9)),
        is_broken_off: false,
    };
    let aborted_start = Start {
        process: 2,
        begun: Instant(4),
        given_up: Vec::new(),
        ready: None,
        is_broken_off: true,
    };
    assert_eq!((actual.all, actual.serving), (vec![completed_start, aborted_start], 2));
}
