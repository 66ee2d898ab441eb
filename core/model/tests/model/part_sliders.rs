//! Tests of the sliders of single nodes, instances and links.

use netsplit_model::internal::path_control;
use netsplit_model::link::Link;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner::{plan, run};
use netsplit_scenario::scenario::Document;
use serde_json::json;

use crate::measured::metric_value;

/// 2,000 requests alternate between two replicas of `app`, which call `db`. Each takes four hops of 1 ms and 1 ms of work. Nothing is resent.
fn chain(settings: &[(&str, &str)]) -> Document {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "11s",
        "nodes": {
            "users": { "kind": "client", "label": "Users" },
            "app": { "kind": "service", "label": "App", "replicas": 2, "concurrency": 500, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "service", "concurrency": 500, "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "calls": { "users->app": { "timeout": "500ms", "balance": "round-robin" }, "app->db": { "timeout": "200ms" } },
        "network": { "latency": "1ms", "links": { "app->db": { "transport": "datagram" } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "200/s", "arrivals": "constant" } }
    }))
    .unwrap();
    for (name, text) in settings {
        apply(&mut document, name, text).unwrap();
    }
    document
}

#[test]
fn latency_is_added_to_each_crossing_of_the_part() {
    for (part, crossings) in
        [("app->db", 2.0), ("db->app/1", 1.0), ("app", 4.0), ("app/2", 2.0), ("users", 2.0)]
    {
        let document = chain(&[(&format!("latency@{part}"), "27ms")]);
        let mean = metric_value(&run(&document, 1).unwrap(), "mean");
        assert!((mean - (0.005 + crossings * 0.027)).abs() < 1e-4, "{part}: {mean}");
    }
}

#[test]
fn failure_rates_apply_to_the_requests_of_the_part() {
    for (name, expected) in [
        ("errors@db", 0.7),
        ("errors@app/2", f64::midpoint(1.0, 0.7)),
        ("loss@app->db", 0.7 * 0.7),
        ("loss@app/1->db", f64::midpoint(1.0, 0.7 * 0.7)),
    ] {
        let availability = metric_value(&run(&chain(&[(name, "30%")]), 1).unwrap(), "availability");
        // Three standard deviations.
        assert!((availability - expected).abs() < 0.034, "{name}: {availability}");
    }
}

#[test]
fn both_orders_of_a_link_are_one_slider_and_zero_leaves_no_trace() {
    let slow = ("latency@users->app/1", "5ms");
    let slower = ("latency@app/1->users", "9ms");
    assert_eq!(chain(&[slow, slower]), chain(&[slower]));
    assert_eq!(chain(&[slow, (slower.0, "0")]), chain(&[]));
    let control = path_control(&chain(&[slower]), &chain(&[]), slow.0).unwrap();
    assert_eq!(
        [control.name, control.label, control.text, control.original],
        [slower.0, "Users \u{2194} App 1 latency", "9ms", "0s"]
    );
}

#[test]
fn a_fault_that_no_longer_lasts_the_whole_run_leaves_its_slider() {
    let slider = ("latency@db", "5ms");
    let document = chain(&[slider, ("faults.added-latency-db.at", "3s"), slider]);
    assert_eq!(plan(&document).unwrap().faults.len(), 2);
}

#[test]
fn long_names_give_valid_and_distinct_faults() {
    let names = ["eu", "us"].map(|region| format!("the-payment-gateway-of-the-shop-in-{region}"));
    let mut document = chain(&[]);
    for name in names {
        let node = document.get("nodes.db").unwrap().clone();
        document.set(&format!("nodes.{name}"), node).unwrap();
        apply(&mut document, &format!("errors@{name}"), "1%").unwrap();
    }
    assert_eq!(plan(&document).unwrap().faults.len(), 2);
}

#[test]
fn a_wrong_slider_part_or_value_is_refused() {
    for (name, text, expected) in [
        ("latncy@app", "5ms", "latency"),
        ("latency@apq", "0s", "unknown node"),
        ("latency@", "5ms", "unknown node"),
        ("latency@app/3", "5ms", "an instance of app (app/1, app/2), found app/3"),
        ("latency@users->db", "5ms", "expected a network link"),
        ("loss@app/1->app/2", "5%", "expected a network link"),
        ("errors@app->db", "5%", "use loss@app->db"),
        ("errors@users", "5%", "found the client users"),
        ("errors@app", "150%", "150%"),
        ("latency@app", "5%", "5%"),
    ] {
        let issue = apply(&mut chain(&[]), name, text).unwrap_err();
        assert!(issue.path == name && issue.problem.contains(expected), "{issue}");
    }
}

#[test]
fn a_link_sets_and_lists_sliders_by_name() {
    let link =
        Link::follow("?lab=raft-election&loss@db/3->db/1=5%25&controls=errors@db/2").unwrap();
    let address = link.address();
    assert!(address.contains("db/1-%3Edb/3=5%25") && !address.contains("x="), "{address}");
    assert_eq!(Link::follow(&address).unwrap().document, link.document);
    assert!(Link::follow("?lab=raft-election&controls=errors@db/9").is_err());
}
