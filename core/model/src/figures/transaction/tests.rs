use super::*;
use crate::replay::Replay;
use crate::{presets, runner};

fn figures<const N: usize>(lab: &str, id: &str, instants: [f64; N]) -> [Transaction; N] {
    let run = runner::run(&presets::find(lab).unwrap().document(), 1).unwrap();
    let replay = Replay::new(run.plan, run.recording);
    instants.map(
        |at| match replay.figure(id, Instant::from_secs(at)).unwrap().body {
            Body::Transaction(state) => state,
            other => panic!("{other:?}"),
        },
    )
}

#[test]
fn participants_block_while_the_coordinator_is_down() {
    let [start, blocked, end] = figures(
        "two-phase-commit",
        "transaction:transfer",
        [0.0, 10.0, 24.0],
    );
    assert!(start.lanes.is_empty());
    assert!(blocked.caption.headline.starts_with("Blocked"));
    assert_eq!(blocked.lanes[0].fault, "down");
    for lane in &blocked.lanes[1..] {
        assert!(lane.locks > 0);
        assert_eq!(lane.states.last().unwrap().label, "in doubt, locked");
    }
    assert_eq!(
        blocked
            .arrows
            .iter()
            .filter(|one| one.label == "yes")
            .count(),
        2
    );
    assert!(!end.caption.headline.starts_with("Blocked"));
}

#[test]
fn a_saga_compensates_while_a_participant_is_down() {
    let [state] = figures("saga-orchestration", "transaction", [19.0]);
    assert_eq!(state.caption.headline, "Saga compensating");
    assert_eq!(state.lanes[2].fault, "down");
    assert!(state.lanes.iter().all(|lane| lane.locks == 0));
}

#[test]
fn an_order_stays_open_when_its_event_is_lost() {
    let [state] = figures("saga-choreography", "transaction", [14.0]);
    let inventory = state.lanes.iter().find(|lane| lane.name == "Inventory");
    assert!(inventory.unwrap().states.is_empty());
    assert!(state.now.is_some());
}
