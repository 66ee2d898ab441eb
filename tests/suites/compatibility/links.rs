//! Released link formats and parameters, and links from other engines.
//!
//! Each line of `links.jsonl` has a link, and the seed, moment, view settings and scenario values that it must open with. Add a
//! line for each new link parameter; never change a line.

use netsplit_engine::ENGINE;
use netsplit_labs::link::{Link, UNRESERVED_VIEW_NAMES};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::reserved::{RESERVED_NAMES, RESERVED_VIEW_NAMES};
use netsplit_session::session::OpenedLink;
use serde_json::{Map, Value, json};

use super::release;

pub(super) fn frozen_link_rows() -> Vec<Value> {
    let lines = include_str!("links.jsonl").lines();
    lines.map(|line| serde_json::from_str(line).expect("a line is JSON")).collect()
}

fn address(row: &Value) -> &str {
    row["link"].as_str().expect("a link")
}

/// The frozen link with this name.
pub(super) fn frozen_link(name: &str) -> String {
    let row = frozen_link_rows().into_iter().find(|row| row["name"] == name);
    address(&row.expect("a link of this name")).to_owned()
}

#[test]
fn released_links_open_with_all_their_settings() {
    for row in frozen_link_rows() {
        let name = &row["name"];
        let link = Link::follow(address(&row)).unwrap_or_else(|issues| panic!("{name}: {issues}"));
        runner::plan(&link.document).unwrap_or_else(|issues| panic!("{name}: {issues}"));
        let view = link.view.iter().map(|(name, value)| (name.clone(), json!(value)));
        assert_eq!(Value::from(view.collect::<Map<_, _>>()), row["view"], "{name}");
        assert_eq!(
            json!([link.lab, link.seed, link.at]),
            json!([row["lab"], row["seed"], row["at"]]),
            "{name}"
        );
        for (path, value) in row["values"].as_object().expect("values by path") {
            assert_eq!(link.document.get(path), Some(value), "{name}: {path}");
        }
        let reopened_link = Link::follow(&link.address()).expect("its own address opens");
        assert_eq!(reopened_link.document.scenario(), link.document.scenario(), "{name}");
        assert_eq!(reopened_link.baseline(), link.baseline(), "{name}");
    }
}

#[test]
fn every_link_parameter_is_in_a_frozen_link() {
    let rows = frozen_link_rows();
    for name in RESERVED_NAMES.iter().chain(&RESERVED_VIEW_NAMES).chain(&UNRESERVED_VIEW_NAMES) {
        let has_parameter = |row: &Value| {
            let (query, _) = Link::parts(address(row));
            query.split('&').any(|pair| pair.starts_with(&format!("{name}=")))
        };
        assert!(rows.iter().any(has_parameter), "add a link with {name}= to links.jsonl");
    }
}

#[test]
fn a_released_baseline_opens() {
    let link = Link::follow(&frozen_link("comparison of 9019ed6")).expect("it opens");
    let (document, seed) = link.baseline().expect("it has a baseline");
    assert_eq!((document.get("workload.users.rate"), seed), (Some(&json!("50/s")), 9));
}

#[test]
fn a_released_packed_lab_is_still_a_lab() {
    let link = Link::follow(&frozen_link("a packed lab of 638769a")).expect("it opens");
    assert!(netsplit_scenario::scenario::built_in::is_lab(&link.document));
}

/// The first release allowed these control names; later ones use them for view settings too.
#[test]
fn a_control_may_have_the_name_of_a_later_view_setting() {
    for name in UNRESERVED_VIEW_NAMES {
        let mut document = super::revisions::released_start_lab();
        document.set("controls.0.name", json!(name)).expect("it has a control");
        runner::plan(&document).unwrap_or_else(|issues| panic!("{name}: {issues}"));
        let packed_url = Link::to(document).address();
        let link = Link::follow(&packed_url.replacen('?', &format!("?{name}=50/s&"), 1))
            .expect("it opens");
        assert_eq!(link.document.get("workload.users.rate"), Some(&json!("50/s")), "{name}");
        assert_eq!(link.view, [], "{name}");
    }
}

#[test]
fn a_link_from_an_older_engine_opens_with_a_notice() {
    for text in ["?lab=quorum&seed=7&e=1".to_owned(), frozen_link("packed start of 9019ed6")] {
        let link = Link::follow(&text).expect("it opens");
        assert_eq!((link.older_engine(), &link.problems[..]), (Some(1), &[][..]));
        let notices = link.notices();
        assert!(notices[0].contains(&format!("engine version 1 but now runs on version {ENGINE}")));
        assert_eq!(OpenedLink::of(&link).expect("the page opens it").problems, notices);
    }
}

#[test]
fn a_link_from_this_engine_or_without_one_has_no_notice() {
    for text in [format!("?lab=quorum&e={ENGINE}"), "?lab=quorum".to_owned()] {
        assert_eq!(Link::follow(&text).expect("it opens").notices(), [""; 0], "{text}");
    }
}

#[test]
fn a_link_from_a_newer_or_unreadable_engine_is_shown_but_not_followed() {
    let newer_engine = (release::current_engine() + 1).to_string();
    for (engine, words) in [
        (newer_engine.as_str(), "a newer Netsplit"),
        ("two", "an engine version"),
        ("", "an engine version"),
    ] {
        let query = format!("?lab=quorum&seed=7&e={engine}");
        let refusal = Link::follow(&query).expect_err("it is refused");
        assert!(refusal.to_string().contains(words), "{refusal}");
        let opened_link = Link::open(&query, "");
        assert_eq!(
            (opened_link.lab.as_deref(), opened_link.seed, opened_link.problems),
            (Some("quorum"), 7, refusal.0)
        );
    }
}
