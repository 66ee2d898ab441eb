//! End-to-end membership change tests: all members end with the same configuration, despite faults.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_labs::presets;
use netsplit_scenario::editing::changed;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

/// Returns the `raft-membership` lab with the given control values.
fn membership_lab(controls: &[(&str, &str)]) -> Document {
    let document = presets::named("raft-membership").unwrap().document();
    let controls = controls.iter();
    let settings = controls.map(|(name, value)| ((*name).to_owned(), json!(value)));
    changed(&document, &settings.collect()).unwrap()
}

/// A server's view of the membership at the end.
fn final_membership(summary: &Summary, server: usize) -> &str {
    let mut timelines = summary.state_timelines.iter();
    let members = timelines.find(|timeline| timeline.id == "members-db");
    &members.unwrap().rows[server - 1].spans.last().unwrap().says
}

fn verdict_passed(summary: &Summary, id: &str) -> bool {
    let mut verdicts = summary.verdicts.iter();
    verdicts.any(|verdict| verdict.id == id && verdict.holds == CheckOutcome::Yes)
}

/// Runs the lab with these controls, and checks that the live members agree on the membership and never formed two majorities.
fn assert_change_completes(controls: &[(&str, &str)], seed: u32, members: &str) {
    let document = membership_lab(controls);
    let summary = runner::run(&document, seed).unwrap().summary;
    let is_server_3_dead = controls.contains(&("trouble", "server 3 is dead"));
    for server in members.split(' ').map(|number| number.parse().unwrap()) {
        let server_view = final_membership(&summary, server);
        let is_up = !(is_server_3_dead && server == 3);
        assert!(
            !is_up || server_view == members,
            "{controls:?}, seed {seed}: {server} goes by {server_view}"
        );
    }
    for guarantee in ["one-majority", "nothing-lost", "linearizable"] {
        assert!(verdict_passed(&summary, guarantee), "{controls:?}, seed {seed}: {guarantee}");
    }
}

#[test]
fn every_membership_change_completes_under_faults() {
    let membership_changes = [
        ("add two", "1 2 3 4 5"),
        ("add one", "1 2 3 4"),
        ("replace 3 by 4", "1 2 4"),
        ("remove two", "1 2 3"),
    ];
    let faults = ["the network splits", "the leader crashes", "server 3 is dead", "nothing"];
    for transition in ["joint", "one-by-one"] {
        for (change, members) in membership_changes {
            for fault in faults {
                let controls = [
                    ("transition", transition),
                    ("members", change),
                    ("trouble", fault),
                    ("pre-vote", "true"),
                ];
                (1..=5).for_each(|seed| assert_change_completes(&controls, seed, members));
            }
        }
    }
}

/// The learners catch up about 0.4 s after the change is requested, and it completes two commits later.
#[test]
fn a_leader_may_crash_at_any_moment_of_a_change() {
    for millisecond in 0..60 {
        let crash_time = format!("{}ms", 3_970 + millisecond);
        let controls =
            [("transition", "joint"), ("trouble", "the leader crashes"), ("at", &*crash_time)];
        assert_change_completes(&controls, 1, "1 2 3 4 5");
    }
}

#[test]
fn members_must_be_unique_and_exist() {
    let mut document = membership_lab(&[]);
    for (members, problem) in [
        (json!(["1", "2", "2"]), "expected each replica number only once, found 2"),
        (json!(["1", "6"]), "expected a replica number from 1 to 5, found 6"),
    ] {
        document.set("faults.change.value", members.clone()).unwrap();
        let error = runner::run(&document, 1).unwrap_err().to_string();
        assert!(error.contains(problem), "{error}");
        assert!(error.contains("faults.change"), "{error}");
    }
}
