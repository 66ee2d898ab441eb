use netsplit_core::presets;
use netsplit_core::scenario::apply;

use super::queries::{Differences, Mishaps, Parameters};
use super::*;

/// The answer to a query, both having travelled.
fn answer<Q: Query>(query: Q) -> Q::Answer {
    let query: AnyQuery = Packed::of(&query.into()).unpack().unwrap();
    query.answer(&Documents::default()).unpack().unwrap()
}

fn with_replicas(count: &str) -> String {
    let mut document = presets::first().document();
    apply(&mut document, "nodes.app.replicas", count).unwrap();
    document.text()
}

#[test]
fn parameters_stand_beside_those_of_the_original() {
    let listing = answer(Parameters {
        paths: vec!["nodes.nobody".to_owned(), "nodes.app".to_owned()],
        calls: vec![("lb->app".to_owned(), "A->B".to_owned())],
        scenario: with_replicas("7"),
        original: with_replicas("5"),
    });
    let changed = listing
        .primary
        .iter()
        .chain(&listing.groups[0])
        .filter(|one| one.is_changed());
    let changed: Vec<_> = changed.map(|one| [&one.original, &one.text]).collect();
    assert_eq!(changed, [["5", "7"]]);
    let first: Vec<_> = listing.primary.iter().map(|one| &one.label).collect();
    assert_eq!(
        first,
        ["Replicas", "Service time", "Timeout (A \u{2192} B)"]
    );
}

#[test]
fn differences_have_both_values() {
    let scenarios = ["5", "7"].map(with_replicas);
    let expected = (
        "nodes.app.replicas".to_owned(),
        ["5", "7"].map(str::to_owned),
    );
    assert_eq!(answer(Differences { scenarios }), [expected]);
}

#[test]
fn a_mishap_has_each_duration_and_an_unreadable_scenario_has_none() {
    let of = |scenario| Mishaps {
        part: "app".to_owned(),
        durations: vec![Some("9s".to_owned()), None],
        scenario,
    };
    let all = answer(of(with_replicas("3")));
    let crash = all.iter().find(|one| one.name == "Crash").unwrap();
    assert!(crash.faults[0].contains(r#""lasts":"9s""#));
    assert!(crash.faults[1].contains(r#""lasts":null"#));
    assert!(answer(of("{".to_owned())).is_empty());
}
