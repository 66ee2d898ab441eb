//! Old links still open the same scenarios after names have changed.

use netsplit_labs::link::Link;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;
use serde_json::{Value, json};

fn open_link(address: &str) -> Link {
    Link::follow(address).unwrap_or_else(|issues| panic!("{address}: {issues}"))
}

/// The faults of a document, without their names.
fn faults_without_names(link: &Link) -> Value {
    let mut faults = link.document.get("faults").cloned().unwrap_or_default();
    for fault in faults.as_array_mut().into_iter().flatten() {
        fault.as_object_mut().expect("a fault is an object").remove("name");
    }
    faults
}

/// The frozen links predate fault names. They address faults by controls, paths, interventions and packed scenarios, and must
/// still open with the same faults.
#[test]
fn links_that_address_faults_by_index_still_open() {
    let frozen_links: Value =
        serde_json::from_str(include_str!("links/before_names.json")).expect("it is JSON");
    let rows = frozen_links.as_array().expect("a list");
    assert_eq!(rows.len(), 32, "four links for each of eight labs");
    for row in rows {
        let address = row["link"].as_str().expect("a link");
        let link = open_link(address);
        assert_eq!(faults_without_names(&link), row["faults"], "{address}");
        runner::plan(&link.document).unwrap_or_else(|issues| panic!("{address}: {issues}"));
        let reopened = open_link(&link.address());
        assert_eq!(reopened.document.scenario(), link.document.scenario());
    }
}

#[test]
fn a_fault_is_set_by_its_name_and_by_its_number() {
    let by_name = open_link("?lab=quorum&faults.clock.offset=50ms");
    let by_number = open_link("?lab=quorum&faults.1.offset=50ms");
    let by_control = open_link("?lab=quorum&clock=50ms");
    assert_eq!(by_name.document.get("faults.1.offset"), Some(&json!("50ms")));
    assert_eq!(by_name.document.scenario(), by_number.document.scenario());
    assert_eq!(by_name.document.scenario(), by_control.document.scenario());
    assert!(by_number.address().starts_with("?lab=quorum&v=2&clock=50ms"));
}

/// Changing a fault's kind removes the fields of the old kind, even if the fault is named after that kind.
#[test]
fn a_fault_changes_kind_by_name_or_by_index() {
    for fault in ["faults.crash", "faults.0"] {
        let mut link = open_link("?lab=start");
        apply(&mut link.document, &format!("{fault}.fault"), "pause").expect("it may");
        assert_eq!(link.document.get("faults.crash.scope"), None, "{fault}");
        runner::plan(&link.document).unwrap_or_else(|issues| panic!("{fault}: {issues}"));
    }
}
