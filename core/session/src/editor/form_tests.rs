//! Tests of the dock's forms and their buttons.

use netsplit_labs::presets;
use netsplit_scenario::scenario::Kind;

use super::adjustment::Adjustment;
use super::form::{FormButton, FormField, PartForm};
use super::*;

/// The blank design after clicks on these entries of the palette.
fn drawn(kinds: &[&str]) -> Document {
    let (mut document, mut previous) = (Document::from_value(palette().blank).unwrap(), None);
    for kind in kinds {
        let edit = Edit::AddNear { kind: (*kind).to_owned(), previous };
        Edited { document, new: previous, .. } = edit_and_plan(&document, &edit).unwrap().edited;
    }
    document
}

fn buttons(document: &Document, part: &str) -> Vec<FormButton> {
    let of_field = |field| match field {
        FormField::Control(_) | FormField::Endpoint { .. } | FormField::NewRequestType => {
            Vec::new()
        }
        FormField::Stepper(_, _, buttons) => buttons.into(),
        FormField::Switch(button) => vec![button],
        FormField::Buttons(_, buttons) => buttons,
    };
    let fields = PartForm::of(document, part).unwrap().fields.into_iter();
    fields.flat_map(of_field).filter(|button| button.adjustment.is_some()).collect()
}

fn click(document: &Document, button: FormButton) -> Result<Document, Issues> {
    let edit = Edit::Adjust { part: button.part, adjustment: button.adjustment.unwrap() };
    Ok(edit_and_plan(document, &edit)?.edited.document)
}

fn press(mut document: Document, part: &str, labels: &[&str]) -> Document {
    for label in labels {
        let button = buttons(&document, part).into_iter().find(|button| button.label == *label);
        document = click(&document, button.expect(label)).unwrap();
    }
    document
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_button_of_every_new_node_and_call_changes_the_design() {
    let mut failures = Vec::new();
    for kind in Kind::WORDS {
        let document = drawn(&[kind]);
        for (from, to) in DraftDesign::of(&document).unwrap().routes().unwrap() {
            for part in [format!("{from}->{to}"), to] {
                for button in buttons(&document, &part) {
                    let name = format!("{kind}, {part}, {}", button.label);
                    match click(&document, button) {
                        Ok(new) => assert_ne!(new.scenario(), document.scenario(), "{name}"),
                        Err(issues) => failures.push(format!("{name}: {issues}")),
                    }
                }
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn services_that_follow_a_new_saga_are_its_steps() {
    let saga = press(
        drawn(&["orchestrator", "service", "service"]),
        "service3",
        &["Move up", "Undo if a later step fails"],
    );
    let step = |name| json!({ "call": name, "compensate": name });
    let steps = json!([step("orchestrator-a"), step("orchestrator-b"), { "call": "service3" }, step("service2")]);
    assert_eq!(saga.get("nodes.orchestrator.steps"), Some(&steps));
    assert_eq!(PartForm::of(&saga, "service3").unwrap().step, Some(3));
}

#[test]
fn regions_add_replicas_and_fewer_replicas_drop_regions_and_shrink_quorums() {
    let mut store = press(drawn(&["store"]), "store", &["US", "Europe", "Asia"]);
    assert_eq!(store.value()["nodes"]["store"]["replication"]["replicas"], 3);
    assert_eq!(store.value()["network"]["regions"]["eu~asia"], "120ms");
    store.set("nodes.store.replication.mode", json!("quorum")).unwrap();
    let store = press(store, "store", &["Increase Read quorum (R)", "Decrease Replicas (N)"]);
    assert_eq!(store.value()["nodes"]["store"]["replication"]["read"], 2);
    assert_eq!(store.value()["nodes"]["store"]["zones"], json!(["us/a", "eu/a"]));
    assert_eq!(store.value()["network"]["regions"], json!({ "us~eu": "40ms" }));
    assert!(
        buttons(&store, "store").iter().all(|button| button.label != "Increase Read quorum (R)")
    );
}

#[test]
fn a_raft_store_in_three_regions_survives_the_loss_of_one() {
    let regions = ["US", "Europe", "Asia"];
    let raft = |document| {
        let mode = Adjustment::Set("replication.mode".to_owned(), "raft".to_owned());
        adjusted(&document, "store", mode).unwrap()
    };
    let local = raft(drawn(&["store"]));
    assert!(local.get("nodes.store.replication.election_timeout").is_none());
    for mut store in
        [press(local, "store", &regions), raft(press(drawn(&["store"]), "store", &regions))]
    {
        assert_eq!(store.value()["nodes"]["store"]["replication"]["election_timeout"], "1s");
        store.intervene(json!({ "fault": "crash", "target": "region:us", "at": "10s" }));
        let summary = netsplit_scenario::runner::run(&store, 1).unwrap().summary;
        let leaderless = summary.metric("leaderless").unwrap().value.unwrap();
        assert!(leaderless < 5.0, "no leader for {leaderless} s");
    }
}

#[test]
fn a_challenge_offers_no_locked_setting() {
    let challenge = presets::find("challenge-region-outage").unwrap().document();
    assert_eq!(PartForm::of(&challenge, "east").unwrap().fields, []);
    assert!(
        buttons(&challenge, "db")
            .iter()
            .any(|button| button.label.starts_with("Increase Replicas"))
    );
}

#[test]
fn a_cache_keeps_its_timeout_when_it_gets_a_database() {
    assert_eq!(drawn(&["cache", "store"]).value()["calls"]["service->cache"]["timeout"], "1s");
}

#[test]
fn a_service_gets_a_handler_for_each_endpoint_of_its_step() {
    let adjustment =
        adjustment::Adjustment::NameEndpoint(0, steps::StepCall::Action, " book seat".to_owned());
    let edit = Edit::Adjust { part: "orchestrator".to_owned(), adjustment };
    let named = edit_and_plan(&drawn(&["orchestrator"]), &edit).unwrap().edited.document;
    let saga = press(named, "orchestrator-a", &["Undo if a later step fails"; 2]);
    let handlers = saga.get("nodes.orchestrator-a.handlers").unwrap();
    assert_eq!([&handlers["book-seat"], &handlers["cancel-book-seat"]], [&handlers["any"]; 2]);
}

#[test]
fn a_fault_of_an_only_instance_hits_one_of_its_new_replicas() {
    for (kind, key, target, words) in [
        ("service", "replicas", "node/1", "one replica"),
        ("store", "replication.replicas", "leader:node", "the leader"),
    ] {
        let faults = [("crash", "1s"), ("errors", "3s")]
            .map(|(fault, at)| serde_json::json!({ "fault": fault, "target": "node", "at": at }));
        let document = Document::from_value(serde_json::json!({
            "v": 1, "faults": faults,
            "nodes": { "users": { "kind": "client" }, "node": { "kind": kind, "label": "Stock" } },
            "workload": { "users": { "loop": "open", "to": "node", "rate": "5/s" } },
        }));
        let adjustment = adjustment::Adjustment::Count(key.to_owned(), 1);
        let edit = Edit::Adjust { part: "node".to_owned(), adjustment };
        let outcome = edit_and_plan(&document.unwrap(), &edit).unwrap();
        let faults = &outcome.edited.document.value()["faults"];
        assert_eq!([&faults[0]["target"], &faults[1]["target"]], [target, "node"]);
        assert!(
            outcome.side_effects.contains(&format!("The fault now hits only {words} of Stock."))
        );
    }
}

fn adjusted(document: &Document, part: &str, adjustment: Adjustment) -> Result<Document, Issues> {
    let edit = Edit::Adjust { part: part.to_owned(), adjustment };
    Ok(edit_and_plan(document, &edit)?.edited.document)
}

fn control_names(document: &Document, part: &str) -> Vec<String> {
    let name =
        |field| if let FormField::Control(control) = field { Some(control.name) } else { None };
    PartForm::of(document, part).unwrap().fields.into_iter().filter_map(name).collect()
}

#[test]
fn request_types_are_named_weighted_and_routed_by_buttons() {
    let add = |document: Document, name: &str| {
        adjusted(&document, "users", Adjustment::AddRequestType(name.to_owned()))
    };
    let shop = add(add(drawn(&["store"]), "Browse").unwrap(), "Check out").unwrap();
    assert_eq!(
        shop.value()["workload"]["users"]["mix"]["requests"],
        json!(["browse", "check-out"])
    );
    assert!(control_names(&shop, "users").contains(&"requests.check-out.share".to_owned()));
    for refused in ["browse", "write", "", "a.b"] {
        assert!(add(shop.clone(), refused).is_err(), "{refused}");
    }
    let routed = press(shop.clone(), "service->store", &["Browse"]);
    let summary = netsplit_scenario::runner::run(&routed, 1).unwrap().summary;
    let [requests, calls] = [0, 1].map(|route| summary.routes[route].attempts as f64);
    let ratio = requests.min(calls) / requests.max(calls);
    assert!((0.45..0.55).contains(&ratio), "{ratio}");
    assert!(buttons(&routed, "service->store").iter().all(|button| button.label != "Check-out"));
    assert_eq!(
        press(routed.clone(), "service->store", &["Browse"]).get("nodes"),
        shop.get("nodes")
    );
    let removed = adjusted(&routed, "users", Adjustment::RemoveRequestType("browse".to_owned()));
    assert_eq!(removed.unwrap().get("nodes"), shop.get("nodes"));
}

#[test]
fn a_cache_in_front_of_a_service_is_a_cdn_that_spares_it_reads() {
    let add = Edit::Add { kind: "cache".to_owned(), at: Some("users->service".to_owned()) };
    let document = edit(&drawn(&[]), &add).unwrap().document;
    let summary = netsplit_scenario::runner::run(&document, 1).unwrap().summary;
    let attempts = |name| summary.routes.iter().find(|route| route.route == name).unwrap().attempts;
    assert_eq!(document.value()["nodes"]["cdn"]["label"], "CDN");
    assert!(attempts("cdn->service") < attempts("users->cdn"));
}

#[test]
fn a_store_with_a_standby_offers_sync_and_async() {
    let path = "nodes.store.replication.acknowledge".to_owned();
    let single = drawn(&["store"]);
    assert!(!control_names(&single, "store").contains(&path));
    assert!(
        control_names(&press(single, "store", &["Increase Replicas"]), "store").contains(&path)
    );
}

#[test]
fn a_service_becomes_a_third_party_by_a_switch() {
    let document = press(drawn(&[]), "service", &["Third party"]);
    assert_eq!(document.value()["nodes"]["service"]["external"], true);
}
