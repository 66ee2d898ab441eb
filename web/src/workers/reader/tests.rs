use netsplit_labs::presets;
use netsplit_scenario::editing::apply;

use super::queries::{FaultOptions, Parameters};
use super::*;

/// Evaluates a query, serializing both the request and the response.
fn run_query<Q: Query>(query: Q) -> Q::Answer {
    let query: AnyQuery = Packed::of(&query.into()).unpack().unwrap();
    query.answer(&Documents::default()).unpack().unwrap()
}

fn with_replicas(count: &str) -> String {
    let mut document = presets::first().document();
    apply(&mut document, "nodes.app.replicas", count).unwrap();
    document.text()
}

#[test]
fn parameters_include_their_original_values() {
    let listing = run_query(Parameters {
        paths: vec!["nodes.nobody".to_owned(), "nodes.app".to_owned()],
        calls: vec![("lb->app".to_owned(), "A->B".to_owned())],
        scenario: with_replicas("7"),
        original: with_replicas("5"),
    });
    let changed =
        listing.primary.iter().chain(&listing.groups[0]).filter(|control| control.is_changed());
    let changed: Vec<_> = changed.map(|control| [&control.original, &control.text]).collect();
    assert_eq!(changed, [["5", "7"]]);
    let primary_labels: Vec<_> = listing.primary.iter().map(|control| &control.label).collect();
    assert_eq!(primary_labels, ["Product", "Replicas", "Service time", "Timeout (A \u{2192} B)"]);
}

#[test]
fn fault_options_need_a_valid_scenario() {
    let query_for = |scenario| FaultOptions { part: "app".to_owned(), scenario };
    let options = run_query(query_for(with_replicas("3")));
    let crash = options.iter().find(|fault| fault.name == "Crash").unwrap();
    assert!(crash.fault.contains(r#""target":"app""#) && crash.fault.contains(r#""lasts""#));
    assert_eq!(run_query(query_for("{".to_owned())), []);
}

#[test]
fn only_a_store_can_restart_with_an_empty_disk() {
    let scenario = r#"{"v": 1, "nodes": {"users": {"kind": "client"}, "db": {"kind": "store", "replication": {"mode": "leader-follower"}},
        "app": {"kind": "service", "handlers": {"any": [{"call": "db"}]}}}, "workload": {"users": {"loop": "open", "to": "app", "rate": "1/s"}}}"#;
    for (part, is_offered) in [("db/2", true), ("app", false)] {
        let query = FaultOptions { part: part.to_owned(), scenario: scenario.to_owned() };
        assert_eq!(
            run_query(query).iter().any(|option| option.name == "Restart with an empty disk"),
            is_offered
        );
    }
}
