//! Tests that node positions, free text and other edits change only their own part of the document.

use netsplit_labs::link::Link;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::*;
use crate::editor::Edit;

fn minimal_scenario() -> Value {
    json!({
        "v": 1, "duration": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "call": "db" }, { "call": "mail" }] } },
            "mail": { "kind": "service" },
            "db": { "kind": "store" },
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "20/s" } },
    })
}

fn document(value: &Value) -> Document {
    Document::from_value(value.clone()).unwrap()
}

fn scenario_with(path: &str, value: Value) -> Value {
    let mut document = document(&minimal_scenario());
    document.set(path, value).unwrap();
    document.value().clone()
}

fn edited_design(before: &Value, intention: &EditCommand) -> Result<Design, Issues> {
    let text = ScenarioText { json: before.to_string().into(), is_lab: false };
    let command = intention.clone();
    let amended = EditRequest { command, scenario: text.clone(), original: text, seed: 1 }
        .execute(&Documents::default(), &RunStore::default())?;
    Ok(amended.next_run().unwrap().0.clone())
}

fn apply_edit(before: &Value, intention: &EditCommand) -> Value {
    edited_design(before, intention).unwrap().text().parse().unwrap()
}

fn set(name: &str, text: &str) -> EditCommand {
    EditCommand::Set(name.to_owned(), text.to_owned())
}

#[test]
fn positions_merge_and_get_no_provenance_mark() {
    let mut expected = scenario_with("provenance", json!({ "nodes.app": "measured" }));
    let after_first_move =
        apply_edit(&expected, &set("positions", r#"{"app":[1,2],"db":[3,4],"mail":[0,0]}"#));
    let second_move = set("positions", r#"{"app":[-5.0,6],"mail":null}"#);
    expected["positions"] = json!({ "app": [-5, 6], "db": [3, 4] });
    assert_eq!(apply_edit(&after_first_move, &second_move), expected);
    let design = edited_design(&after_first_move, &second_move).unwrap();
    assert!(design.has_places);
    assert_eq!(design.positions()[0], ("app".to_owned(), [-5.0, 6.0]));
}

#[test]
fn invalid_positions_are_refused_at_their_path() {
    for (positions, path) in [
        (json!([1, 2]), "positions"),
        (json!({ "ap": [1, 2] }), "positions.ap"),
        (json!({ "app": [1] }), "positions.app"),
        (json!({ "app": [0.5, 2] }), "positions.app.0"),
        (json!({ "app": [0, -100_001] }), "positions.app.1"),
    ] {
        let edit_result =
            edited_design(&minimal_scenario(), &set("positions", &positions.to_string()));
        assert_eq!(edit_result.unwrap_err().0[0].path, path);
        let parse_result = document(&scenario_with("positions", positions)).scenario();
        assert_eq!(parse_result.unwrap_err().0[0].path, path);
    }
}

#[test]
fn positions_change_no_result_and_need_no_simulation() {
    let with_moved_node = scenario_with("positions.app", json!([7, -7]));
    let summary = |value| format!("{:?}", runner::run(&document(value), 1).unwrap().summary);
    assert_eq!(summary(&with_moved_node), summary(&minimal_scenario()));
    let mut session = Session::new();
    let invalid = scenario_with("positions.nowhere", json!([0, 0]));
    for (run, value, at) in [
        (1, &minimal_scenario(), 1.0),
        (2, &with_moved_node, 1.0),
        (3, &with_moved_node, 0.5),
        (4, &invalid, 0.5),
    ] {
        let scenario = value.to_string();
        session.receive(run_request(run, &scenario, 1, at));
        assert_eq!(matches!(next_response(&mut session), Response::Ran { .. }), run < 4);
        run_until_idle(&mut session);
    }
    assert_eq!(session.counters().hits, 1);
    assert_eq!(session.store.effort().simulations, 1);
}

#[test]
fn links_carry_positions() {
    let mut link = Link::open("lab=start", "");
    apply(&mut link.document, "positions", r#"{"app":[-3,4]}"#).unwrap();
    assert!(link.address().starts_with("?lab=start&v=2&positions="));
    for address in [link.address(), Link::to(link.document.clone()).address()] {
        assert_eq!(Link::follow(&address).unwrap().document, link.document);
    }
    std::mem::swap(&mut link.original, &mut link.document);
    let tidied_link = Link::follow_with(&link.address(), |_| Ok(link.original.clone()), &[]);
    assert_eq!(tidied_link.unwrap().document, link.document);
}

#[test]
fn tidying_and_removing_drop_positions() {
    let before = scenario_with("positions", json!({ "app": [1, 2], "db": [3, 4] }));
    assert_eq!(apply_edit(&before, &EditCommand::Edit(Edit::Tidy)), minimal_scenario());
    let without_db = apply_edit(&before, &EditCommand::Edit(Edit::Remove("db".to_owned())));
    assert_eq!(without_db["positions"], json!({ "app": [1, 2] }));
}

#[test]
fn free_text_is_stored_literally() {
    for path in ["title", "story.claim", "nodes.app.label"] {
        for text in ["none", "default", "12", "{a}", " a\nb ", ""] {
            assert_eq!(
                apply_edit(&minimal_scenario(), &set(path, text)),
                scenario_with(path, text.into())
            );
        }
    }
    assert!(edited_design(&minimal_scenario(), &set("nodes.nowhere.label", "a")).is_err());
}

#[test]
fn a_setting_writes_no_defaults() {
    for (path, text) in [
        ("network.latency", "7ms"),
        ("calls.app->db.timeout", "2s"),
        ("calls.app->db.retry.budget.ratio", "30%"),
        ("calls.app->db.breaker.open", "2s"),
        ("nodes.db.replication.mode", "raft"),
        ("story.watch", "The queue."),
    ] {
        assert_eq!(
            apply_edit(&minimal_scenario(), &set(path, text)),
            scenario_with(path, text.into())
        );
    }
}

#[test]
fn an_edit_and_its_inverse_leave_no_trace() {
    let add = |kind: &str, at: &str| Edit::Add { kind: kind.to_owned(), at: Some(at.to_owned()) };
    let remove = |name: &str| Edit::Remove(name.to_owned());
    let control = Edit::Control("nodes.mail.replicas".to_owned());
    for edits in [
        [add("service", "app"), remove("service")],
        [add("balancer", "app->mail"), remove("balancer")],
        [Edit::Duplicate("mail".to_owned()), remove("mail2")],
        [control.clone(), control],
    ] {
        let [edit, inverse] = edits.map(EditCommand::Edit);
        assert_eq!(
            apply_edit(&apply_edit(&minimal_scenario(), &edit), &inverse),
            minimal_scenario(),
            "{edit:?}"
        );
    }
}

#[test]
fn an_edit_drops_only_the_parts_that_it_invalidates() {
    let insert = EditCommand::Edit(Edit::Add {
        kind: "balancer".to_owned(),
        at: Some("app->mail".to_owned()),
    });
    let with_bad_target =
        scenario_with("faults", json!([{ "fault": "crash", "at": "1s", "target": "bd" }]));
    assert!(
        edited_design(&with_bad_target, &insert).unwrap_err().0[0].path.starts_with("faults.0")
    );
    let mut before = scenario_with(
        "calls.app->mail",
        json!({ "timeout": "1s", "discovery": { "registry": "names" } }),
    );
    before["nodes"]["mail"]["registers"] = json!({ "at": "names" });
    before["nodes"]["names"] = json!({ "kind": "registry" });
    assert_eq!(apply_edit(&before, &insert)["calls"]["app->balancer"], json!({ "timeout": "1s" }));
}
