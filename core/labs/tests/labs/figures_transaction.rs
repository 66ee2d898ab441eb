use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_replay::figures::Body;
use netsplit_replay::figures::transaction::*;
use netsplit_replay::replay::Replay;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;

fn figures_at<const N: usize>(lab: &str, id: &str, instants: [f64; N]) -> [Transaction; N] {
    figures_with(lab, &[], id, instants)
}

fn figures_with<const N: usize>(
    lab: &str,
    settings: &[(&str, &str)],
    id: &str,
    instants: [f64; N],
) -> [Transaction; N] {
    let mut document = presets::find(lab).unwrap().document();
    for (name, value) in settings {
        apply(&mut document, name, value).unwrap();
    }
    let run = runner::run(&document, 1).unwrap();
    let replay = Replay::new(run.plan, run.recording);
    instants.map(|at| match replay.figure_body(id, Instant::from_secs(at)).unwrap() {
        Body::Transaction(state) => state,
        other => panic!("{other:?}"),
    })
}

#[test]
fn participants_block_while_the_coordinator_is_down() {
    let [start, blocked, end] =
        figures_at("two-phase-commit", "transaction:transfer", [0.0, 10.0, 24.0]);
    assert_eq!(start.lanes, [] as [netsplit_replay::figures::transaction::Lane; 0]);
    assert!(blocked.caption.headline.starts_with("Blocked"));
    assert_eq!(blocked.lanes[0].fault, "down");
    for lane in &blocked.lanes[1..] {
        assert!(lane.locks > 0);
        assert_eq!(lane.states.last().unwrap().label, "in doubt, locked");
    }
    assert_eq!(blocked.arrows.iter().filter(|arrow| arrow.label == "yes").count(), 2);
    assert!(!end.caption.headline.starts_with("Blocked"));
}

#[test]
fn a_saga_compensates_while_a_participant_is_down() {
    let [state] = figures_at("saga-orchestration", "transaction", [19.0]);
    assert_eq!(state.caption.headline, "Saga compensating");
    assert_eq!(state.lanes[2].fault, "down");
    assert!(state.lanes.iter().all(|lane| lane.locks == 0));
}

#[test]
fn an_order_stays_open_when_its_event_is_lost() {
    let [state] = figures_at("saga-choreography", "transaction", [14.0]);
    let inventory = state.lanes.iter().find(|lane| lane.name == "Inventory");
    assert_eq!(inventory.unwrap().states, [] as [netsplit_replay::figures::transaction::Period; 0]);
    assert!(state.now.is_some());
}

/// Inventory rejects the third step, so the second step is compensated and then the first.
#[test]
fn an_order_saga_compensates_in_reverse_order() {
    let settings = [("saga", "order"), ("nodes.b.refuse", "100%")];
    let [state] = figures_with("saga-orchestration", &settings, "transaction", [5.99]);
    let receivers = |label: &str| -> Vec<&str> {
        let arrows = state.arrows.iter().filter(|arrow| arrow.label == label);
        let lanes = arrows.map(|arrow| &state.lanes[arrow.to.0 as usize]);
        lanes.map(|lane| lane.name.as_str()).collect()
    };
    let steps = ["Order", "Payment (A)", "Inventory (B)"];
    assert_eq!(receivers("execute"), steps);
    assert_eq!(receivers("compensate"), ["Payment (A)", "Order"]);
}

/// Payment declines each order after 100 ms. Inventory has reserved the item by then, and releases it.
#[test]
fn inventory_publishes_its_reservation_and_its_release() {
    let settings = [
        ("declined", "100%"),
        ("refused", "0%"),
        ("rate", "5/s"),
        ("workload.users.arrivals", "constant"),
        ("nodes.payment.work", "100ms"),
        ("nodes.inventory.work", "1ms"),
    ];
    let [state] = figures_with("saga-choreography", &settings, "transaction", [5.99]);
    let arrows = state.arrows.iter();
    let inventory_arrows =
        arrows.filter(|arrow| state.lanes[arrow.from.0 as usize].name == "Inventory");
    let topics: Vec<_> = inventory_arrows.map(|arrow| arrow.label.as_str()).collect();
    assert_eq!(topics, ["inventory-reserved", "inventory-released"]);
}
