//! Tests which faults `search` generates, and how `search` and `inevitable` treat inconclusive runs.

use netsplit_analysis::experiment::causality::{CausalityAnalysis, CausalityOptions};
use netsplit_analysis::experiment::search::{Counterexample, Search, SearchOptions};
use netsplit_analysis::experiment::{Experiment, InconclusiveCause, Trial};
use netsplit_base::summary::CheckOutcome;
use netsplit_labs::link::Link;
use serde_json::{Value, json};

use super::{design, document, one_design_per_step, service};

fn start_search(scenario: &Value, runs: u32, faults: (u32, u32), want: Option<&str>) -> Search {
    let want = want.map(str::to_owned);
    Search::new(Link::to(document(scenario)), SearchOptions { runs, faults, want })
        .expect("the test sets it up")
}

fn run_search(scenario: &Value, runs: u32, faults: (u32, u32), want: Option<&str>) -> Search {
    let mut search = start_search(scenario, runs, faults, want);
    while let Some((number, trial)) = search.next_trial() {
        search.record(number, trial.evaluate());
    }
    assert!(search.is_over());
    search
}

/// Returns the faults that a search generates for each trial, without running the trials.
fn generated_faults(scenario: &Value, runs: u32) -> Vec<Vec<Value>> {
    let mut search = start_search(scenario, runs, (3, 3), None);
    let trials = std::iter::from_fn(|| search.next_trial());
    let faults = trials.filter_map(|(_, trial)| trial.document.get("faults")?.as_array().cloned());
    faults.collect()
}

fn store_scenario(replication: &Value) -> Value {
    json!({
        "v": 1, "duration": "60s",
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": replication } },
        "calls": { "users->db": { "timeout": "1s" } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "5/s", "mix": { "reads": "0%" } } }
    })
}

fn failover_scenario(timeout: &str) -> Value {
    store_scenario(
        &json!({ "mode": "leader-follower", "replicas": 2, "lag": "1s", "timeout": timeout, "heartbeat": "1s" }),
    )
}

#[test]
fn an_outage_that_outlasts_the_failover_timeout_loses_writes() {
    for timeout in ["30s", "50s"] {
        let search = run_search(&failover_scenario(timeout), 1000, (0, 3), Some("nothing-lost"));
        let finding = search.finding().expect("asynchronous replication loses writes");
        assert_eq!(finding.faults().len(), 1, "{:?}", finding.faults());
        assert_eq!((search.outcome(), search.bound()), (CheckOutcome::No, None));
    }
}

#[test]
fn the_coverage_names_the_timeouts_that_no_fault_outlasts() {
    let coverage = start_search(&failover_scenario("90s"), 1, (0, 3), None).coverage();
    assert_eq!(coverage.timeouts_not_reached[0].path, "nodes.db.replication.timeout");
    assert!(coverage.timeouts.iter().any(|timeout| timeout.path == "calls.users->db.timeout"));
    assert_eq!(coverage.permanent, ["db/1", "db/2"]);
    let lines = coverage.lines().join("\n");
    assert!(
        lines.contains(
            "not tested (longer than every injected fault): nodes.db.replication.timeout (90.0 s)"
        ),
        "{lines}"
    );
}

#[test]
fn generated_faults_include_zone_outages_and_spare_one_replica_per_node() {
    let mut scenario =
        design(&json!([{ "call": "target" }]), &service(&json!([{ "work": "1ms" }])));
    scenario["nodes"]["app"]["replicas"] = json!(3);
    scenario["nodes"]["app"]["zones"] = json!(["home/a", "home/b", "home/c"]);
    let mut zones = Vec::new();
    let mut permanent = Vec::new();
    for faults in generated_faults(&scenario, 300) {
        let crashes = faults.iter().filter(|fault| fault["fault"] == "crash");
        let target = |fault: &Value| fault["target"].as_str().unwrap().to_owned();
        let permanent_targets: Vec<_> =
            crashes.clone().filter(|fault| fault.get("lasts").is_none()).map(target).collect();
        assert!(permanent_targets.len() <= 1, "{faults:?}");
        permanent.extend(permanent_targets);
        zones.extend(crashes.map(target).filter(|target| target.contains(':')));
    }
    for targets in [&mut zones, &mut permanent] {
        targets.sort();
        targets.dedup();
    }
    assert_eq!(zones, ["zone:home/a", "zone:home/b", "zone:home/c"]);
    // The only replica of `target` is in the first zone.
    assert_eq!(permanent, ["app/1", "app/2", "app/3", "zone:home/b", "zone:home/c"]);
}

#[test]
fn generated_faults_target_the_callee_and_call_of_every_step_kind() {
    for (step, scenario) in one_design_per_step() {
        let faults = generated_faults(&scenario, 60).concat();
        assert!(
            faults.iter().any(|fault| fault["fault"] == "crash" && fault["target"] == "target"),
            "{step}"
        );
        assert!(
            faults
                .iter()
                .any(|fault| fault["from"] == json!(["app"]) && fault["to"] == json!(["target"])),
            "{step}"
        );
    }
}

#[test]
fn a_replica_that_is_down_at_the_end_does_not_fail_convergence() {
    let mut scenario =
        store_scenario(&json!({ "mode": "multi-leader", "lag": "0s", "replicas": 3 }));
    scenario["duration"] = json!("30s");
    let search = run_search(&scenario, 60, (1, 1), Some("converges"));
    assert_eq!(
        search.outcome(),
        CheckOutcome::Yes,
        "{:?}",
        search.finding().map(Counterexample::faults)
    );
    assert!((20..60).contains(&search.passed()), "{}", search.passed());
    assert_eq!(search.coverage().after_recovery, ["converges"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_truncated_run_does_not_pass() {
    let scenario = json!({
        "v": 1, "duration": "600s",
        "nodes": { "buyers": { "kind": "client" }, "till": service(&json!([{ "work": "2ms" }])) },
        "workload": { "buyers": { "loop": "open", "to": "till", "rate": "5000/s" } },
        "faults": [{ "fault": "crash", "at": "300s", "target": "till" }],
        "objectives": [{ "want": "availability >= 99%" }]
    });
    let search = run_search(&scenario, 1, (0, 0), None);
    assert_eq!((search.outcome(), search.bound()), (CheckOutcome::Undecided, None));
    assert_eq!(search.inconclusive().reasons[0].first.cause, InconclusiveCause::Truncated);
    assert_eq!(search.passed_for("availability >= 99%"), 0);
}

fn healthy_design() -> Value {
    design(&json!([{ "call": "target" }]), &service(&json!([{ "work": "1ms" }])))
}

/// Makes the trial's scenario invalid by adding a fault on a missing node.
fn make_invalid(mut trial: Trial) -> Trial {
    trial.document.intervene(json!({ "fault": "crash", "at": "1s", "target": "missing" }));
    trial
}

#[test]
fn inconclusive_runs_do_not_tighten_the_confidence_bound() {
    let mut search = start_search(&healthy_design(), 10, (0, 0), Some("availability >= 99%"));
    while let Some((number, trial)) = search.next_trial() {
        let trial = if number.place < 3 { make_invalid(trial) } else { trial };
        search.record(number, trial.evaluate());
    }
    assert_eq!((search.outcome(), search.inconclusive().runs), (CheckOutcome::Undecided, 3));
    assert_eq!(search.bound().unwrap().runs, 7);
    assert_eq!(search.inconclusive().reasons[0].first.cause, InconclusiveCause::Invalid);
}

#[test]
fn an_undecided_verdict_matters_only_if_it_was_asked_for() {
    let scenario = store_scenario(&json!({ "mode": "raft" }));
    for (want, outcome) in
        [(None, CheckOutcome::Yes), (Some("linearizable"), CheckOutcome::Undecided)]
    {
        let mut search = start_search(&scenario, 2, (0, 0), want);
        let undecided = json!({ "violated": [], "inconclusive": [{ "cause": "undecided", "want": "linearizable", "says": "" }] });
        while let Some((number, _)) = search.next_trial() {
            search.record(number, serde_json::from_value(undecided.clone()).unwrap());
        }
        assert_eq!((search.outcome(), search.passed_for("linearizable")), (outcome, 0));
    }
}

#[test]
fn inconclusive_runs_do_not_lower_the_chance_of_a_failure() {
    let scenario =
        design(&json!([{ "call": "target" }]), &service(&json!([{ "fail": { "500": "100%" } }])));
    for (invalid_interval, expected_text) in
        [(2, "100 % of runs with other seeds fail"), (1, "The analysis is inconclusive: 8 of 8")]
    {
        let want = Some("availability >= 99%".to_owned());
        let analysis_bounds = CausalityOptions { moments: 2, lucks: 4, want };
        let mut failure_analysis =
            CausalityAnalysis::new(&document(&scenario), 1, analysis_bounds).unwrap();
        while let Some((number, trial)) = failure_analysis.next_trial() {
            let trial =
                if number.place % invalid_interval == 0 { make_invalid(trial) } else { trial };
            failure_analysis.record(number, trial.evaluate());
        }
        assert_eq!(failure_analysis.inconclusive().runs, 8 / invalid_interval);
        assert!(failure_analysis.says().contains(expected_text), "{}", failure_analysis.says());
    }
}
