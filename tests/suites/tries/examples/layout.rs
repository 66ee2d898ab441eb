//! A switch or a slider that needs more room moves no node.

use std::cell::RefCell;
use std::sync::Arc;

use netsplit_base::time::Instant;
use netsplit_picture::diagram::{Diagram, Marks};
use netsplit_picture::layout::Sheet;
use netsplit_replay::figures::Figure;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::continuity::{Continuity, Gesture};
use netsplit_replay::figures::drawing::Drawing;
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::built_in::as_lab;
use netsplit_scenario::scenario::phrase::Phrase;
use netsplit_session::finding::FindingOptions;
use netsplit_tests::labs;
use serde_json::json;

use super::Opening;
use super::screens::{STAGE, Screen};

/// A chain of services, each with two replicas. The first has few threads, and the second is slow.
fn chain(length: usize) -> Opening {
    let mut design = json!({
        "v": 1, "duration": "3s", "nodes": { "users": { "kind": "client" } },
        "workload": { "users": { "loop": "open", "to": "s0", "rate": "100/s" } },
        "faults": [{ "fault": "slow", "target": "s1", "at": "0s", "factor": 400 }],
    });
    for index in 0..length {
        let mut steps = vec![json!({ "work": "1ms" })];
        steps.extend((index + 1 < length).then(|| json!({ "call": format!("s{}", index + 1) })));
        design["nodes"][format!("s{index}")] =
            json!({ "kind": "service", "replicas": 2, "handlers": { "any": steps } });
    }
    design["nodes"]["s0"]["concurrency"] = json!(10);
    let options = FindingOptions { figure: Some("system".to_owned()), ..FindingOptions::default() };
    Opening::of_design(as_lab(labs::document(design)), &options)
}

fn before_and_after(opening: &Opening, control: &str, value: &str) -> [Screen; 2] {
    let steady = opening.steady(&opening.drag(control, value), false);
    [&*opening.still.figure, &steady].map(Screen::of)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_new_breaker_takes_its_room_from_the_cards_beside_it() {
    let off = Opening::of("circuit-breaker").with("breaker", "false");
    let opening = Opening::of_design(off, &FindingOptions::default());
    let [before, after] = before_and_after(&opening, "breaker", "true");
    assert!(after.labels.contains(&"half-open".to_owned()), "{:?}", after.labels);
    for ((id, old), (_, new)) in before.boxes.iter().zip(&after.boxes) {
        let bounds = old.united(*new);
        assert!(
            bounds.width + bounds.height < old.width + old.height + 1.0,
            "{id}: {old:?}, {new:?}"
        );
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn bulkheads_resize_only_their_own_card() {
    let [before, after] = before_and_after(&Opening::of("bulkhead"), "pools", "40, 30, 30");
    assert!(after.labels.iter().any(|label| label.ends_with("of 40")), "{:?}", after.labels);
    assert_eq!(before.moved_nodes(&after), ["gateway"]);
}

#[test]
fn a_card_splits_in_its_place() {
    let [before, after] = before_and_after(&chain(4), "errors@s2/1", "50%");
    // The chips of the replicas have become cards.
    assert_eq!(before.moved_nodes(&after), ["s2/1", "s2/2"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_kept_layout_draws_more_or_fewer_replicas() {
    let six = Opening::of("layered-architecture").with("apps", "6");
    let opening = Opening::of_design(six, &FindingOptions::default());
    for count in 2..=7 {
        let [_, after] = before_and_after(&opening, "apps", &count.to_string());
        assert_eq!(after.boxes.iter().filter(|(id, _)| id.starts_with("app/")).count(), count);
    }
}

#[test]
fn the_diagram_keeps_its_cards_while_a_drag_relieves_one_and_lengthens_a_label() {
    let opening = chain(8);
    let relieved = labs::run(&opening.with("faults.0.factor", "1"), 1);
    let continuity = RefCell::new(Continuity::<Arc<Figure>>::default());
    let [before, after] = [(&opening.still.run, 0), (&relieved, 1)].map(|(run, count)| {
        let frame =
            Replay::new(run.plan.clone(), run.recording.clone()).frame(Instant::from_secs(2.0));
        let keep_cards = |drawing: &mut Drawing| {
            assert_eq!(drawing.cards[1].notes.is_empty(), count == 1);
            drawing.wires[0].design.policies =
                vec![Phrase::new("outlier detection"); 3 * count as usize];
            continuity
                .borrow_mut()
                .steady_diagram(drawing, Gesture { count, is_active: true, ..Gesture::default() });
        };
        let diagram = Diagram::new(run.summary.topology.clone(), Vec::new());
        diagram
            .draw_highlighted(
                &Sheet::fixed(STAGE, &[]),
                &frame,
                &Marks::default(),
                Highlight::NONE,
                &keep_cards,
            )
            .nodes
    });
    assert_eq!(before, after);
}
