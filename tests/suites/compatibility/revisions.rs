//! Which revision of a lab a link opens.

use std::collections::BTreeSet;
use std::fs;

use netsplit_engine::ENGINE;
use netsplit_labs::link::Link;
use netsplit_labs::presets::{self, Revision};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_session::session::message::LinkedDesigns;
use netsplit_session::session::{Documents, Source};
use serde_json::json;

use super::release;

/// The lab `start` of the second release, whole.
pub(super) fn released_start_lab() -> Document {
    let link = super::links::frozen_link("packed start of 9019ed6");
    Link::follow(&link).expect("it opens").document
}

/// A lab whose first control, the request rate, has this name.
fn lab_with_control(control: &str) -> Document {
    let mut document = released_start_lab();
    document.set("controls.0.name", json!(control)).expect("it has a control");
    document.set("title", json!(control)).expect("it has a title");
    document
}

/// Opens a link to a lab whose control is called `oldest` up to engine 0, `older` in engine 1, and `current` since.
fn open_revised_lab(settings: &str) -> Link {
    let revisions = [(0, lab_with_control("oldest")), (1, lab_with_control("older"))];
    let query = format!("lab=start&{settings}");
    Link::open_with(&query, "", |_| Ok(lab_with_control("current")), &revisions)
}

#[test]
fn the_engine_of_a_link_selects_the_revision() {
    let current_query = format!("current=50/s&e={ENGINE}");
    for (settings, title, revision, notices) in [
        ("oldest=50/s&e=0", "oldest", Some(0), 2),
        ("older=50/s&e=1", "older", Some(1), 2),
        ("workload.users.rate=50/s&e=1", "older", Some(1), 2),
        (current_query.as_str(), "current", None, 0),
        ("workload.users.rate=50/s", "current", None, 0),
        ("older=50/s", "older", Some(1), 1),
        ("oldest=50/s", "oldest", Some(0), 1),
    ] {
        let link = open_revised_lab(settings);
        assert_eq!(link.problems, [], "{settings}");
        assert_eq!(link.original, lab_with_control(title), "{settings}");
        assert_eq!(link.document.get("workload.users.rate"), Some(&json!("50/s")));
        assert_eq!(link.lab.as_deref(), Some("start"));
        assert_eq!(link.revision(), revision, "{settings}");
        assert_eq!(link.notices().len(), notices, "{settings}");
    }
}

#[test]
fn a_revision_serves_every_earlier_engine() {
    let link = Link::open_with(
        "lab=start&e=0",
        "",
        |_| Ok(lab_with_control("current")),
        &[(1, lab_with_control("older"))],
    );
    assert_eq!(link.document, lab_with_control("older"));
}

#[test]
fn a_link_that_fits_no_revision_reports_the_current_lab() {
    for settings in ["unknown=50/s".to_owned(), format!("older=50/s&e={ENGINE}")] {
        let link = open_revised_lab(&settings);
        assert_eq!((&link.document, link.revision()), (&lab_with_control("current"), None));
        assert!(link.problems[0].problem.contains("expected current, "), "{settings}");
    }
}

#[test]
fn a_packed_scenario_ignores_revisions() {
    let address = Link::to(lab_with_control("own")).address();
    let (_, fragment) = Link::parts(&address);
    let link = Link::open_with(
        "e=1",
        fragment,
        |_| Ok(lab_with_control("current")),
        &[(1, lab_with_control("older"))],
    );
    assert_eq!((link.revision(), link.document), (None, lab_with_control("own")));
}

#[test]
fn a_link_to_a_revision_is_shared_with_its_engine() {
    assert_eq!(open_revised_lab("older=50/s").address(), "?lab=start&v=2&older=50/s&e=1&end");
}

#[test]
fn the_page_opens_a_revision_and_shares_it_whole() {
    let source = Source::Link {
        query: "?lab=start&older=50/s&e=1".to_owned(),
        fragment: String::new(),
        lab: Some(Ok(lab_with_control("current").text())),
        revisions: vec![(1, lab_with_control("older").text())],
    };
    let opened = source.open().expect("it opens");
    let expected = open_revised_lab("older=50/s&e=1");
    assert_eq!(opened.problems, expected.notices());
    let link_request = LinkedDesigns {
        lab: opened.lab,
        original: (&*opened.original).into(),
        scenario: (&*opened.first.0).into(),
        baseline: None,
    };
    let shared_url = link_request.link(&Documents::default()).expect("a link").address();
    assert_eq!(Link::follow(&shared_url).expect("it opens").document, expected.document);
}

#[test]
fn every_revision_is_listed_once_and_runs() {
    let files = fs::read_dir(release::repository_root().join("core/labs/revisions"));
    let names = files.into_iter().flatten().flatten().map(|file| file.file_name());
    let files: BTreeSet<_> = names.map(|name| name.to_string_lossy().into_owned()).collect();
    let mut listed_files: Vec<_> = presets::revisions().iter().map(Revision::file_name).collect();
    listed_files.sort();
    assert_eq!(
        listed_files,
        Vec::from_iter(files),
        "REVISIONS, then the files in core/labs/revisions"
    );
    for revision in presets::revisions() {
        let file = revision.file_name();
        let engine = revision.engine;
        assert!(engine < release::current_engine(), "{file}: ENGINE must be higher than {engine}");
        let link = Link::follow(&format!("?lab={}&e={engine}", revision.lab));
        let link = link.unwrap_or_else(|issues| panic!("{file}: {issues}"));
        assert_eq!(link.revision(), Some(engine), "{file}");
        assert_eq!(link.document.get("id"), Some(&json!(revision.lab)), "{file}");
        runner::plan(&link.document).unwrap_or_else(|issues| panic!("{file}: {issues}"));
    }
}
