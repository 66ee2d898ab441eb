//! Tests that every edit gives a runnable scenario or a clear error.

use netsplit_labs::presets;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Kind;
use serde_json::json;

use super::*;

fn blank_document() -> Document {
    Document::from_value(palette().blank).unwrap()
}

fn add_node(document: &Document, kind: &str, at: Option<&str>) -> Edited {
    let edit = Edit::Add { kind: kind.to_owned(), at: at.map(str::to_owned) };
    super::edit(document, &edit).unwrap_or_else(|issues| panic!("{kind} at {at:?}: {issues}"))
}

fn connect(document: &Document, from: &str, to: &str) -> Result<Document, Issues> {
    let (from, to) = (from.to_owned(), to.to_owned());
    super::edit(document, &Edit::Connect { from, to }).map(|edited| edited.document)
}

/// Every call of a document, as `caller->callee`.
fn call_names(document: &Document) -> Vec<String> {
    let routes = DraftDesign::of(document).unwrap().routes().unwrap().into_iter();
    distinct(routes.map(|(from, to)| format!("{from}->{to}")))
}

#[test]
fn every_kind_can_be_added_to_a_service() {
    for kind in Kind::WORDS {
        let edited = add_node(&blank_document(), kind, Some("service"));
        let new_node = edited.new.unwrap();
        let calls = call_names(&edited.document);
        assert!(calls.iter().any(|call| call.contains(&new_node)), "{kind}: {calls:?}");
        let add_unconnected = Edit::Add { kind: (*kind).to_owned(), at: None };
        if let Err(issues) = edit(&blank_document(), &add_unconnected) {
            assert!(issues.to_string().contains("select"), "{kind}: {issues}");
        }
    }
}

#[test]
fn a_drawn_call_gets_the_timeout_of_its_caller() {
    for kind in Kind::WORDS {
        let edited = add_node(&blank_document(), kind, Some("service"));
        assert_eq!(edited.dropped, [""; 0], "{kind}");
        for call in call_names(&edited.document).iter().filter(|call| call.starts_with("service->"))
        {
            assert_eq!(edited.document.value()["calls"][call]["timeout"], "1s", "{kind}");
        }
    }
    let mut document = add_node(&blank_document(), "store", None).document;
    document.set("calls.users->service.timeout", json!("5s")).unwrap();
    let connected = connect(&document, "service", "store").unwrap();
    assert_eq!(connected.value()["calls"]["service->store"]["timeout"], "5s");
    let mut document = connected;
    document.set("calls.service->store", Value::Null).unwrap();
    let extended = add_node(&document, "service", Some("service")).document;
    assert_eq!(
        extended.get("calls.service->store.timeout"),
        None,
        "an existing call stays as it is"
    );
}

#[test]
fn edits_build_a_complete_architecture() {
    let two_services = add_node(&blank_document(), "service", Some("service"));
    let three_services = add_node(&two_services.document, "service", Some("service"));
    let with_cache = add_node(&three_services.document, "cache", Some("service2"));
    let with_store = add_node(&with_cache.document, "store", Some("cache"));
    let document = connect(&with_store.document, "service3", "cache").unwrap();
    let with_balancer = add_node(&document, "balancer", Some("users->service"));
    let expected = [
        "balancer->service",
        "cache->store",
        "service->service2",
        "service->service3",
        "service2->cache",
        "service3->cache",
        "users->balancer",
    ];
    assert_eq!(call_names(&with_balancer.document), expected);
    let timeout = with_balancer.document.get("calls.users->balancer.timeout");
    assert_eq!(timeout, Some(&Value::from("1s")));
    let summary = runner::summarise(&with_balancer.document, 1).unwrap();
    assert!(summary.notices.is_empty(), "{:?}", summary.notices);
}

#[test]
fn pass_through_nodes_can_be_inserted_and_removed() {
    let with_store = add_node(&blank_document(), "store", Some("service")).document;
    for (kind, at) in [("balancer", "service"), ("cache", "store"), ("balancer", "users")] {
        let with_node = add_node(&with_store, kind, Some(at));
        assert_ne!(call_names(&with_node.document), call_names(&with_store));
        let without_node =
            edit(&with_node.document, &Edit::Remove(with_node.new.unwrap())).unwrap();
        assert_eq!(call_names(&without_node.document), call_names(&with_store), "{kind} at {at}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn removing_any_lab_node_or_call_succeeds_or_reports_an_error() {
    for lab in presets::all() {
        let document = lab.document();
        let scenario = document.scenario().unwrap();
        let nodes_and_calls = scenario.nodes.keys().cloned().chain(call_names(&document));
        for part in nodes_and_calls {
            match edit(&document, &Edit::Remove(part.clone())) {
                Ok(edited) => {
                    let remaining_calls = call_names(&edited.document);
                    assert!(
                        !remaining_calls.contains(&part),
                        "{}: {part}: {remaining_calls:?}",
                        lab.id
                    );
                }
                Err(issues) => assert_ne!(issues.to_string(), ""),
            }
        }
    }
}

#[test]
fn nodes_are_duplicated_with_their_callers() {
    let two_clients = edit(&blank_document(), &Edit::Duplicate("users".to_owned())).unwrap();
    assert_eq!(call_names(&two_clients.document), ["users->service", "users2->service"]);
    let with_store = add_node(&blank_document(), "store", Some("service")).document;
    let two_stores = edit(&with_store, &Edit::Duplicate("store".to_owned())).unwrap();
    let expected = ["service->store", "service->store2", "users->service"];
    assert_eq!(call_names(&two_stores.document), expected);
    assert_eq!(two_stores.document.get("nodes.store2.label"), Some(&"Database 2".into()));
}

#[test]
fn a_duplicate_serves_the_request_types_of_its_original() {
    let charge = |node: &str| json!({ "call": node, "endpoint": "charge" });
    let design = |handlers: Value| {
        json!({
            "v": 1,
            "requests": { "browse": {}, "buy": { "does": "write" }, "search": {} },
            "nodes": {
                "users": { "kind": "client" },
                "shop": { "kind": "service", "handlers": handlers },
                "pay": { "kind": "service", "handlers": { "charge": [{ "work": "1ms" }], "any": [{ "work": "2ms" }] } },
                "stock": { "kind": "service" },
            },
            "workload": { "users": { "loop": "open", "to": "shop", "rate": "9/s", "mix": { "requests": ["browse", "buy", "search"] } } },
        })
    };
    let (stock, pay, copy) =
        (json!({ "call": "stock" }), json!({ "call": "pay" }), json!({ "call": "pay2" }));
    let before = json!({ "any": [stock], "buy": [charge("pay"), stock], "search": [{ "parallel": [[pay], [stock]] }] });
    let after = json!({ "any": [stock], "buy": [charge("pay"), charge("pay2"), stock], "search": [{ "parallel": [[pay, copy], [stock]] }] });
    let document = Document::from_value(design(before)).unwrap();
    let edited = edit(&document, &Edit::Duplicate("pay".to_owned())).unwrap().document;
    assert_eq!(edited.get("nodes.shop.handlers"), Some(&after));
}

#[test]
fn invalid_edits_report_their_cause() {
    let with_store = add_node(&blank_document(), "store", Some("service")).document;
    let cases = [
        (connect(&with_store, "store", "service").unwrap_err(), "Database cannot call other nodes"),
        (connect(&with_store, "service", "store").unwrap_err(), "Service already calls Database"),
        (connect(&with_store, "service", "users").unwrap_err(), "clients cannot receive calls"),
        (connect(&with_store, "nobody", "store").unwrap_err(), "found \"nobody\""),
        (
            edit(&with_store, &Edit::Remove("users->service".into())).unwrap_err(),
            "connect it to another node",
        ),
        (
            edit(&blank_document(), &Edit::Remove("service".into())).unwrap_err(),
            "Service is the only node that",
        ),
    ];
    for (issues, expected_text) in cases {
        assert!(issues.to_string().contains(expected_text), "{issues}");
    }
}

#[test]
fn removing_a_node_drops_the_items_that_refer_to_it() {
    let document = presets::find("own-architecture").unwrap().document();
    let edited = edit(&document, &Edit::Remove("orders".into())).unwrap();
    assert!(
        edited
            .dropped
            .iter()
            .any(|description| description.starts_with("the network partition fault of ")),
        "{:?}",
        edited.dropped
    );
}

#[test]
fn a_control_is_removed_with_its_node() {
    let lab = netsplit_labs::presets::first().document();
    let with_control = edit(&lab, &Edit::Control("nodes.db.concurrency".into())).unwrap().document;
    assert!(with_control.text().contains("nodes.db.concurrency"));
    let without_node = edit(&with_control, &Edit::Remove("db".into())).unwrap().document;
    assert!(!without_node.text().contains("nodes.db.concurrency"));
}

#[test]
fn any_parameter_can_be_a_control() {
    let path = "nodes.service.concurrency";
    let toggle =
        |document: &Document| edit(document, &Edit::Control(path.to_owned())).unwrap().document;
    let with_control = toggle(&blank_document());
    let control_states = netsplit_scenario::scenario::controls(&with_control, &with_control);
    assert_eq!(control_states.len(), 1);
    assert_eq!(
        (control_states[0].label.as_str(), control_states[0].text.as_str()),
        ("Service: concurrency", "16")
    );
    assert_eq!(with_control.get("controls.0.to"), Some(&160.into()));
    assert_eq!(with_control.get("controls.0.name"), Some(&"concurrency".into()));
    assert_eq!(netsplit_scenario::scenario::controls(&toggle(&with_control), &with_control), []);
    assert!(edit(&blank_document(), &Edit::Control("nodes.service.colour".into())).is_err());
}

#[test]
fn toggling_a_zone_spreads_or_moves_a_node() {
    let toggle_zone = |document: &Document, node: &str, zone: &str| {
        let node = node.to_owned();
        let zone = zone.to_owned();
        edit(document, &Edit::Zone { node, zone }).map(|edited| edited.document)
    };
    let zone_names = |document: &Document, node| {
        let zones = Zones::of(document, node).unwrap().all.into_iter();
        let occupied = zones.filter(|(_, is_occupied)| *is_occupied).map(|(name, _)| name);
        occupied.collect::<Vec<_>>().join(" ")
    };
    let mut document = add_node(&blank_document(), "store", Some("service")).document;
    document.set("nodes.service.replicas", json!(2)).unwrap();
    assert_eq!(Zones::of(&document, "service").unwrap().next, "home/b");
    // Two instances span at most two zones, so a third zone replaces the second.
    document = toggle_zone(&document, "service", "home/b").unwrap();
    assert_eq!(zone_names(&document, "service"), "home/a home/b");
    document = toggle_zone(&document, "service", "eu/a").unwrap();
    assert_eq!(zone_names(&document, "service"), "eu/a home/a");
    document = toggle_zone(&document, "service", "home/a").unwrap();
    assert_eq!(zone_names(&document, "service"), "eu/a");
    // A node with only one process moves to the new zone.
    document = toggle_zone(&document, "store", "eu/a").unwrap();
    assert_eq!(zone_names(&document, "store"), "eu/a");
    document = toggle_zone(&document, "users", "eu/a").unwrap();
    assert_eq!(zone_names(&document, "users"), "eu/a");
    let no_zone_error = toggle_zone(&document, "store", "eu/a").unwrap_err().to_string();
    assert!(no_zone_error.contains("needs at least one zone"), "{no_zone_error}");
    let format_error = toggle_zone(&document, "store", "eu").unwrap_err().to_string();
    assert!(format_error.contains("expected region/zone"), "{format_error}");
}

#[test]
fn every_kind_of_node_moves_to_another_zone() {
    for kind in Kind::WORDS {
        let Edited { document, new, .. } = add_node(&blank_document(), kind, Some("service"));
        let node = new.unwrap();
        let zone = "eu/b".to_owned();
        let moved = edit(&document, &Edit::Zone { node: node.clone(), zone });
        let moved = moved.unwrap_or_else(|issues| panic!("{kind}: {issues}"));
        let zones = Zones::of(&moved.document, &node).unwrap();
        assert!(zones.all.contains(&("eu/b".to_owned(), true)), "{kind}: {zones:?}");
    }
}

#[test]
fn tidying_clears_positions_and_keeps_calls() {
    let manual_layout = presets::named("sharding").unwrap().document();
    let auto_layout = super::edit(&manual_layout, &Edit::Tidy).unwrap().document;
    assert_eq!(
        [&manual_layout, &auto_layout].map(|version| version.text().contains("\"place\"")),
        [true, false]
    );
    assert_eq!(call_names(&auto_layout), call_names(&manual_layout));
}

#[test]
fn a_backend_replaces_the_placeholder_of_a_cache_or_a_lock() {
    let handlers_of = |document: &Document| document.get("nodes.service.handlers").cloned();
    let design_with = |kinds: &[&str]| {
        let add_kind = |document, kind: &&str| add_node(&document, kind, Some("service")).document;
        kinds.iter().fold(blank_document(), add_kind)
    };
    for wrapper in ["cache", "locks"] {
        for backend in ["store", "database", "table", "service"] {
            let [wrapper_first, backend_first] =
                [[wrapper, backend], [backend, wrapper]].map(|kinds| design_with(&kinds));
            assert_eq!(
                handlers_of(&wrapper_first),
                handlers_of(&backend_first),
                "{wrapper}, {backend}"
            );
        }
        let removed =
            super::edit(&design_with(&[wrapper]), &Edit::Remove(wrapper.to_owned())).unwrap();
        assert_eq!(handlers_of(&removed.document), handlers_of(&blank_document()), "{wrapper}");
    }
}

/// The blank design with two more services, a database and these changes.
fn extended_design(changes: &[(&str, Value)]) -> Document {
    let mut document = blank_document();
    let nodes = [
        ("nodes.a", json!({ "kind": "service" })),
        ("nodes.b", json!({ "kind": "service" })),
        ("nodes.db", json!({ "kind": "database" })),
    ];
    for (path, value) in nodes.iter().chain(changes) {
        document.set(path, value.clone()).unwrap();
    }
    document
}

fn remove(document: &Document, part: &str) -> Document {
    edit(document, &Edit::Remove(part.to_owned())).unwrap().document
}

#[test]
fn a_database_without_transactions_gets_a_plain_call() {
    let document = connect(&extended_design(&[]), "service", "db").unwrap();
    let step = document.get("nodes.service.handlers.any.1");
    assert_eq!(step, Some(&json!({ "call": "db" })));
}

#[test]
fn a_weighted_balancer_gains_and_loses_pools() {
    let balancer = json!({ "kind": "balancer", "to": { "a": 9, "b": 1 } });
    let three_pools =
        connect(&extended_design(&[("nodes.lb", balancer)]), "lb", "service").unwrap();
    assert_eq!(three_pools.get("nodes.lb.to"), Some(&json!({ "a": 9, "b": 1, "service": 9 })));
    let single_pool = remove(&remove(&three_pools, "a"), "lb->b");
    assert_eq!(single_pool.get("nodes.lb.to"), Some(&json!({ "service": 9 })));
    assert!(edit(&single_pool, &Edit::Remove("lb->service".to_owned())).is_err());
}

#[test]
fn a_saga_gains_and_loses_steps_and_compensations() {
    let step = json!({ "call": "a", "compensate": "b", "compensate_endpoint": "any" });
    let document = extended_design(&[
        ("nodes.saga", json!({ "kind": "orchestrator", "steps": [step] })),
        ("nodes.db.values", json!({ "n": 0 })),
        ("nodes.db.transactions", json!({ "add": [{ "write": { "n": "n + 1" } }] })),
    ]);
    let document = connect(&remove(&document, "b"), "saga", "db").unwrap();
    let document = connect(&document, "saga", "service").unwrap();
    let steps = json!([{ "call": "a" }, { "transaction": "add", "at": "db" }, { "call": "service", "compensate": "service" }]);
    assert_eq!(document.get("nodes.saga.steps"), Some(&steps));
    assert!(!call_names(&remove(&document, "db")).contains(&"saga->db".to_owned()));
}

#[test]
fn removing_a_node_removes_the_step_lists_that_only_called_it() {
    let call_a = json!([{ "call": "a", "endpoint": "any" }]);
    let call_b = json!([{ "call": "b" }]);
    let steps = json!([{ "repeat": 3, "do": call_a }, { "async": [call_a] }, { "parallel": [call_a, call_b] }]);
    let document = remove(&extended_design(&[("nodes.service.handlers.any", steps)]), "a");
    let remaining_steps = document.get("nodes.service.handlers.any");
    assert_eq!(remaining_steps, Some(&json!([{ "parallel": [call_b] }])));
}

/// The design after `call` is restricted with the choice that has this label, such as "Reads only".
fn restrict_call(document: &Document, call: &str, label: &str) -> Document {
    let mut choices = operations::operation_choices(document, call).into_iter();
    let (path, text) = choices.find(|choice| choice.label == label).unwrap().setting;
    let mut document = document.clone();
    netsplit_scenario::editing::apply(&mut document, &path, &text).unwrap();
    document
}

#[test]
fn reads_and_writes_take_separate_paths() {
    let with_store = add_node(&blank_document(), "store", Some("service")).document;
    let unrestricted = add_node(&with_store, "broker", Some("service")).document;
    let read_only_store = restrict_call(&unrestricted, "service->store", "Reads only");
    let split_design = restrict_call(&read_only_store, "service->broker", "Writes only");
    let summary = runner::summarise(&split_design, 1).unwrap();
    let attempts = |call: &str| {
        summary.routes.iter().find(|route| route.route == call).unwrap().attempts as f64
    };
    // The workload has 80 % reads.
    assert!((attempts("service->store") / attempts("users->service") - 0.8).abs() < 0.04);
    assert!((attempts("service->broker") / attempts("users->service") - 0.2).abs() < 0.04);
    let partly_restored = restrict_call(&split_design, "service->store", "Reads and writes");
    let restored = restrict_call(&partly_restored, "service->broker", "Reads and writes");
    assert_eq!(restored.get("nodes.service.handlers.any").unwrap().as_array().unwrap().len(), 3);
    assert_eq!(restrict_call(&read_only_store, "service->store", "Reads and writes"), unrestricted);
    assert_eq!(operations::operation_choices(&split_design, "users->service"), []);
}

#[test]
fn only_the_first_label_renames_a_node_key() {
    let mut document = add_node(&blank_document(), "store", Some("service")).document;
    document.intervene(json!({ "fault": "crash", "at": "1s", "target": "service/1" }));
    document.set("nodes.service.label", "Chat API".into()).unwrap();
    assert_eq!(naming::rename_to_match_label(&document, "service", "Gateway"), None);
    let (renamed_document, key) =
        naming::rename_to_match_label(&document, "service", "Service").unwrap();
    assert_eq!(key, "chat-api");
    assert_eq!(call_names(&renamed_document), ["chat-api->store", "users->chat-api"]);
    assert_eq!(renamed_document.get("faults.0.target"), Some(&json!("chat-api/1")));
    assert_eq!(
        renamed_document.get("calls"),
        Some(
            &json!({ "users->chat-api": { "timeout": "1s" }, "chat-api->store": { "timeout": "1s" } })
        )
    );
    for label in ["Store", "\u{65e5}\u{672c}", "7"] {
        document.set("nodes.service.label", label.into()).unwrap();
        assert_eq!(naming::rename_to_match_label(&document, "service", "Service"), None, "{label}");
    }
}

#[test]
fn clients_keep_sending_during_a_region_outage() {
    let mut document = blank_document();
    assert_eq!(zones::fault_domains(&document), [""; 0]);
    for (path, value) in [
        ("nodes.service.replicas", json!(2)),
        ("nodes.service.zones", json!(["home/a", "us/a"])),
        ("calls.users->service", json!({ "timeout": "300ms", "retry": { "attempts": 2 } })),
    ] {
        document.set(path, value).unwrap();
    }
    let targets = zones::fault_domains(&document);
    assert_eq!(targets, ["region:home", "region:us", "zone:home/a", "zone:us/a"]);
    document
        .intervene(json!({ "fault": "crash", "scope": "host", "at": "0s", "target": targets[0] }));
    let summary = runner::summarise(&document, 1).unwrap();
    assert!(summary.metric("goodput").unwrap().value > Some(45.0));
}

#[test]
fn naming_a_first_region_moves_no_other_node() {
    let to_europe = Edit::Zone { node: "service".to_owned(), zone: "eu/a".to_owned() };
    let moved = edit(&blank_document(), &to_europe).unwrap().document;
    assert_eq!(moved.get("nodes.users.zone"), Some(&json!("home/a")));
}

#[test]
fn new_nodes_join_the_region_of_the_design() {
    let mut document = blank_document();
    for node in ["users", "service"] {
        document.set(&format!("nodes.{node}.zone"), json!("eu/a")).unwrap();
    }
    for kind in Kind::WORDS {
        let plan = runner::plan(&add_node(&document, kind, Some("service")).document).unwrap();
        assert!(
            plan.shape.topology.processes.iter().all(|process| process.zone == "eu/a"),
            "{kind}"
        );
    }
}

#[test]
fn a_saga_gets_writes_and_its_form_sets_compensations_and_order() {
    use netsplit_base::params::Field;
    use netsplit_scenario::editing::apply;
    use netsplit_scenario::scenario::parameters;
    const STEPS: &str = "nodes.orchestrator.steps";
    let saga = add_node(&blank_document(), "orchestrator", Some("service")).document;
    assert_eq!(saga.scenario().unwrap().workload["users"].mix().reads.write(), json!("0%"));
    let mut saga = add_node(&saga, "service", Some("orchestrator")).document;
    for (key, text) in
        [("2.compensate", "service2"), ("order", "service2, orchestrator-a, orchestrator-b")]
    {
        let path = format!("{STEPS}.{key}");
        apply(&mut saga, &path, text).unwrap();
        let fields = parameters(&saga, &saga, "nodes.orchestrator");
        assert!(fields.iter().any(|field| field.name == path && field.text == text));
    }
    assert_eq!(
        saga.get(STEPS).unwrap()[0],
        json!({ "call": "service2", "compensate": "service2" })
    );
    assert!(runner::plan(&saga).is_ok());
    assert!(apply(&mut saga, &format!("{STEPS}.order"), "service2").is_err());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_refusal_between_two_kinds_has_a_true_reason_in_the_words_of_the_diagram() {
    for (a, b) in Kind::WORDS.iter().flat_map(|a| Kind::WORDS.iter().map(move |b| (a, b))) {
        let Edited { document: one, new, .. } = add_node(&blank_document(), a, Some("service"));
        let from = new.unwrap();
        let add = |at: &str| Edit::Add { kind: (*b).to_owned(), at: Some(at.to_owned()) };
        let mut edits = vec![add(&from), Edit::Duplicate(from.clone())];
        for part in
            call_names(&one).into_iter().chain(one.scenario().unwrap().nodes.keys().cloned())
        {
            edits.push(if a == b { Edit::Remove(part) } else { add(&part) });
        }
        let mut results: Vec<_> = edits.iter().map(|change| edit(&one, change)).collect();
        if let Ok(Edited { document, new: Some(to), .. }) = edit(&one, &add("service")) {
            let connected = edit(&document, &Edit::Connect { from, to });
            let rule = DraftDesign::of(&document).unwrap().broken_rule(a, b);
            assert!(connected.is_err() || rule.is_none(), "{a} calls {b}, although {rule:?}");
            results.push(connected);
        }
        for text in results.into_iter().filter_map(Result::err).map(|issues| issues.to_string()) {
            let is_plain = !text.contains(['`', '{', '"']) && !text.contains("expected");
            assert!(is_plain && text.starts_with(char::is_uppercase), "{a}, {b}: {text}");
        }
    }
}

#[test]
fn an_edit_says_what_else_it_did() {
    let chain = add_node(&blank_document(), "store", Some("service")).document;
    let add = |kind: &str, at: &str| Edit::Add { kind: kind.to_owned(), at: Some(at.to_owned()) };
    for (change, expected) in [
        (
            Edit::Remove("service".to_owned()),
            "The call Users \u{2192} Service now goes to Database. It does not take over the policies of Service \u{2192} Database.",
        ),
        (Edit::Remove("service->store".to_owned()), "No node calls Database now."),
        (Edit::Duplicate("store".to_owned()), "Also added: the call Service \u{2192} Database 2."),
        (add("broker", "service"), "Also added: Subscriber."),
        (add("balancer", "users->service"), ""),
        (add("store", "service"), ""),
        (add("orchestrator", "service"), "Also added: Service A, Service B."),
    ] {
        assert_eq!(edit_and_plan(&chain, &change).unwrap().side_effects.join(" "), expected);
    }
}
