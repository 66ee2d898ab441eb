//! Tests that a search finds deliberately planted failures, and finds none in a sound design.

use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::PlannedFault;
use serde_json::json;

use super::*;

/// A scenario with three app servers, one database and the given faults.
fn scenario_with_faults(faults: &Value) -> Document {
    let scenario_json = json!({
        "v": 1,
        "title": "Planted",
        "duration": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 3, "handlers": { "any": [{ "work": "exp(2ms)" }, { "call": "db" }] } },
            "db": { "kind": "store" }
        },
        "calls": { "users->app": { "timeout": "1s", "retry": { "attempts": 3 } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "40/s" } },
        "faults": faults,
        "objectives": [{ "want": "availability >= 97%" }]
    });
    Document::from_value(scenario_json).unwrap()
}

fn search_bounds(runs: u32, faults: (u32, u32), want: Option<&str>) -> SearchOptions {
    SearchOptions { runs, faults, want: want.map(str::to_owned) }
}

/// Runs a search with `max_in_flight` trials in flight, and records their results in reverse order.
fn run_search(document: &Document, bounds: SearchOptions, max_in_flight: usize) -> Search {
    let mut search = Search::new(Link::to(document.clone()), bounds).unwrap();
    let mut in_flight = Vec::new();
    while !search.is_over() {
        while in_flight.len() < max_in_flight
            && let Some(trial) = search.next_trial()
        {
            in_flight.push(trial);
        }
        let (number, trial) = in_flight.pop().expect("an unfinished search has a run in progress");
        search.record(number, trial.evaluate());
    }
    search
}

#[test]
fn shrinking_keeps_only_the_necessary_fault() {
    let planted_faults = json!([
        { "fault": "latency", "at": "1s", "lasts": "2s", "add": "5ms" },
        { "fault": "crash", "at": "2s", "lasts": "3s", "target": "app/1" },
        { "fault": "crash", "at": "3s", "lasts": "4s", "target": "db" },
        { "fault": "pause", "at": "5s", "lasts": "100ms", "target": "app/2" },
        { "fault": "slow", "at": "6s", "lasts": "1s", "target": "app/3", "factor": 2 }
    ]);
    let slo = "availability >= 97%";
    let search =
        run_search(&scenario_with_faults(&planted_faults), search_bounds(1, (0, 0), Some(slo)), 1);
    let finding = search.finding().expect("it breaks as it is");
    let remaining_faults = document_faults(&finding.link.document);
    assert_eq!(remaining_faults.len(), 1, "{remaining_faults:?}");
    assert_eq!(
        (&remaining_faults[0]["fault"], &remaining_faults[0]["target"]),
        (&json!("crash"), &json!("db"))
    );
    let duration = space::time_field(&remaining_faults[0], "lasts").unwrap();
    assert!(duration <= Span::from_millis(1000), "shorter is enough: {duration}");
    let report = finding.tell().unwrap();
    assert!(report.says.starts_with("Availability is 9"), "{}", report.says);
    assert!(report.faults[0].contains("db crashes and refuses connections for"), "{report:?}");
}

#[test]
fn shrinking_leaves_the_sliders_of_parts_alone() {
    let slider =
        json!({ "fault": "latency", "at": "0s", "from": ["db"], "add": "5ms", "slider": true });
    let crash = json!({ "fault": "crash", "at": "3s", "lasts": "4s", "target": "db" });
    let bounds = search_bounds(1, (0, 0), Some("availability >= 97%"));
    let search = run_search(&scenario_with_faults(&json!([slider, crash])), bounds, 1);
    let finding = search.finding().expect("it breaks as it is");
    assert_eq!(finding.link.document.get("faults.1"), Some(&slider));
    assert_eq!(finding.faults().len(), 1);
}

#[test]
fn search_finds_a_fault_that_the_failure_requires() {
    let document = scenario_with_faults(&json!([]));
    let search = run_search(&document, search_bounds(200, (1, 3), None), 1);
    let finding = search.finding().expect("one database is not enough");
    assert_eq!(finding.want, "availability >= 97%");
    let remaining_faults = document_faults(&finding.link.document);
    assert_eq!(remaining_faults.len(), 1, "{remaining_faults:?}");
    let violations = |document: &Document| {
        let document = document.clone();
        let seed = finding.link.seed;
        let checks = vec![finding.want.clone()];
        Trial { other_luck: None, document, seed, wants: checks }.evaluate().violated
    };
    assert_eq!(violations(&finding.link.document), [finding.want.as_str()]);
    assert!(violations(&document).is_empty(), "without the fault it holds");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn result_order_does_not_affect_the_finding() {
    let document = scenario_with_faults(&json!([]));
    let search_outcome = |max_in_flight| {
        let search = run_search(&document, search_bounds(200, (1, 3), None), max_in_flight);
        (search.tried(), search.finding().cloned())
    };
    let serial_result = search_outcome(1);
    assert!(serial_result.1.is_some());
    assert_eq!(serial_result, search_outcome(7));
}

#[test]
fn a_search_without_a_failure_uses_all_its_runs() {
    let search = run_search(
        &scenario_with_faults(&json!([])),
        search_bounds(25, (0, 2), Some("conservation")),
        4,
    );
    assert_eq!((search.tried(), search.finding()), (25, None));
}

#[test]
fn checks_that_already_fail_are_ignored() {
    let crash = json!([{ "fault": "crash", "at": "1s", "target": "db" }]);
    let search = run_search(&scenario_with_faults(&crash), search_bounds(3, (0, 0), None), 2);
    assert!(search.violated_before().contains(&"availability >= 97%".to_owned()));
    assert!(search.wants().contains(&"conservation".to_owned()));
    assert_eq!(search.finding(), None);
}

#[test]
fn an_inapplicable_check_is_refused() {
    for (want, expected_text) in [
        ("linearisable", "did you mean `linearizable`?"),
        ("one-majority", "applies to this scenario"),
    ] {
        let link = Link::to(scenario_with_faults(&json!([])));
        let issues = Search::new(link, search_bounds(1, (0, 0), Some(want))).unwrap_err();
        assert!(issues.to_string().contains(expected_text), "{issues}");
    }
}

#[test]
fn every_drawn_fault_is_allowed_and_ends_in_time_unless_permanent() {
    for lab in ["start", "raft-replication", "caching", "saga-orchestration"] {
        let document = netsplit_labs::presets::find(lab).unwrap().document();
        let space =
            FaultSpace::new(&document, &document.scenario().unwrap(), &plan(&document).unwrap());
        let drawn_faults: Vec<_> = (0..40).flat_map(|run| space.draw_faults(run, 5)).collect();
        assert_eq!(drawn_faults.len(), 200, "{lab}");
        let mut with_faults = document.clone();
        for fault in &drawn_faults {
            with_faults.intervene(fault.clone());
            let duration = space::time_field(fault, "lasts").unwrap_or(Span::ZERO);
            assert!(fault["fault"] != "loss" || duration >= Span::from_millis(1000), "{fault}");
        }
        let plan = plan(&with_faults).unwrap();
        assert_eq!(plan.notices, [], "{lab}");
        let original_count = document.scenario().unwrap().faults.len();
        let end = Instant::ZERO + plan.duration;
        let mut added_faults =
            plan.faults.iter().filter(|fault| fault.origin as usize >= original_count);
        let is_permanent = |fault: &PlannedFault| {
            let target = &drawn_faults[fault.origin as usize - original_count]["target"];
            let mut permanent_targets = space.coverage().permanent.into_iter();
            fault.to == Instant::NEVER && permanent_targets.any(|allowed| *target == allowed)
        };
        assert!(added_faults.all(|fault| fault.to < end || is_permanent(fault)), "{lab}");
    }
}
