//! The weak points of small designs, which follow from their construction.

use netsplit_analysis::executor::{Serial, block_on};
use netsplit_analysis::weak_points::FailureMode::{Crash, Hang, Slow};
use netsplit_analysis::weak_points::{
    Cell, CellKey, Change, FailureMode, Part, State, Survey, Untested, Weakness, changes,
};
use netsplit_scenario::results::Damage;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

/// A shop that sends 50 requests/s through three `web` replicas to a single `db` (capacity 200/s) and an optional `ads` service.
fn shop_scenario() -> Value {
    json!({
        "v": 1, "duration": "13s",
        "nodes": {
            "users": { "kind": "client" },
            "web": { "kind": "service", "replicas": 3, "concurrency": 500,
                "handlers": { "any": [{ "call": "db" }, { "async": ["ads"] }] } },
            "db": { "kind": "service", "concurrency": 2, "handlers": { "any": [{ "work": "10ms" }] } },
            "ads": { "kind": "service" },
        },
        "calls": { "users->web": { "retry": { "attempts": 3 } } },
        "workload": { "users": { "loop": "open", "to": "web", "rate": "50/s", "arrivals": "constant" } },
        "objectives": [{ "want": "availability >= 99%" }, { "want": "p99 <= 100ms" }],
    })
}

pub(super) fn survey(scenario: Value) -> Survey {
    Survey::new(&Document::from_value(scenario).expect("it is a scenario"), 1).expect("it runs")
}

pub(super) fn cells(survey: &Survey) -> Vec<Cell> {
    survey.incidents().iter().map(|incident| survey.cell(incident)).collect()
}

pub(super) fn proposed(survey: &Survey, cells: &[Cell], count: usize) -> Vec<Change> {
    block_on(changes(survey, cells, &survey.load(), count, &Serial, &|_| {}))
}

fn cell(survey: &Survey, node: &str, failure: FailureMode) -> Cell {
    let key = CellKey { part: Part::Node(node.to_owned()), failure };
    survey.cell(survey.incident(&key).expect("the design has this part"))
}

fn settings(scenario: Value) -> Vec<String> {
    let survey = survey(scenario);
    proposed(&survey, &cells(&survey), 2).into_iter().flat_map(|change| change.set).collect()
}

#[test]
fn only_a_required_single_instance_is_a_single_point_of_failure() {
    let survey = survey(shop_scenario());
    let db = cell(&survey, "db", Crash);
    assert_eq!((db.state, db.weakness), (State::Fails, Some(Weakness::SinglePointOfFailure)));
    assert!(db.share > 0.99, "every request needs db: {db:?}");
    assert_eq!(cell(&survey, "db", Hang).weakness, db.weakness);
    assert_eq!(cell(&survey, "web", Crash).state, State::NoHarm, "a retry finds another replica");
}

#[test]
fn the_load_holds_up_to_the_capacity() {
    // Two threads that take 10 ms serve 4 times the load.
    let load = survey(shop_scenario()).load();
    assert_eq!((load.holds, load.breaks), (Some(4.0), Some(5.0)));
    assert_eq!(load.fills.expect("a bottleneck").clause(), "the thread pool of db");
}

#[test]
fn the_first_resource_to_fill_is_named() {
    let fills = |path: &str, value: Value| {
        let mut scenario = Document::from_value(shop_scenario()).unwrap();
        scenario.set("nodes.db.concurrency", json!(10_000)).unwrap();
        scenario.set(path, value).unwrap();
        survey(scenario.value().clone()).load().fills.expect(path).clause()
    };
    assert_eq!(fills("nodes.db.cpu", json!({ "limit": 0.9 })), "the CPU of db");
    let pool = fills("calls.web->db.connections", json!({ "size": 1, "pause": "10ms" }));
    assert!(pool.starts_with("the connection pool of"), "{pool}");
}

#[test]
fn assumed_capacity_and_unreached_nodes_are_not_tested() {
    let mut scenario = shop_scenario();
    scenario["provenance"] = json!({ "nodes.db.concurrency": "assumed" });
    scenario["recorded"] = json!({});
    scenario["nodes"]["idle"] = json!({ "kind": "service" });
    let survey = survey(scenario);
    let load = survey.load();
    assert_eq!(load.holds, None);
    assert!(load.untested.expect("a reason").contains("`nodes.db.concurrency` was assumed"));
    for failure in [Crash, Hang, Slow] {
        assert_eq!(cell(&survey, "idle", failure).untested, Some(Untested::Idle));
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_write_gets_no_fallback_or_hedge_and_each_setting_one_value() {
    let mut scenario = shop_scenario();
    (scenario["duration"], scenario["calls"]) = (json!("6s"), json!({}));
    scenario["workload"]["users"]["mix"] = json!({ "reads": "0%" });
    let settings = settings(scenario);
    let paths: std::collections::BTreeSet<_> =
        settings.iter().map(|it| it.split('=').next()).collect();
    assert!(!settings.is_empty() && paths.len() == settings.len(), "{settings:?}");
    assert!(
        !settings.iter().any(|it| it.contains("fallback") || it.contains("hedge")),
        "{settings:?}"
    );
}

#[test]
fn own_faults_are_removed_and_missing_slos_are_assumed() {
    let mut scenario = shop_scenario();
    scenario["objectives"] = json!([]);
    scenario["faults"] = json!([{ "fault": "crash", "at": "1s", "target": "db" }]);
    let survey = survey(scenario);
    assert_eq!(survey.calm().metric("availability").unwrap().value, Some(1.0));
    assert!(survey.load().text.to_string().contains("assumes availability >= 99%"));
}

#[test]
fn replicas_that_an_autoscaler_may_add_do_not_count() {
    let mut scenario = shop_scenario();
    let db = &mut scenario["nodes"]["db"];
    db["cpu"] = json!({ "request": 1 });
    db["autoscale"] = json!({ "min": 1, "max": 4 });
    (db["replicas"], db["zones"]) = (json!(1), json!(["home/a", "home/b"]));
    let survey = survey(scenario);
    assert!(cell(&survey, "db", Crash).statement.to_string().starts_with("If db crashes"));
    assert!(survey.incidents().iter().all(|it| matches!(it.key.part, Part::Node(_))));
}

#[test]
fn an_overload_behind_a_bounded_queue_is_too_high_a_load() {
    let mut scenario = shop_scenario();
    scenario["nodes"]["db"]["handlers"]["any"] = json!([{ "work": "80ms" }]);
    scenario["nodes"]["db"]["queue"] = json!(1);
    let load = survey(scenario).load();
    assert!(load.breaks.is_some_and(|breaks| breaks <= 1.0), "{load:?}");
}

#[test]
fn dropped_asynchronous_writes_harm_data() {
    for async_callee in ["audit", "ads"] {
        let mut scenario = shop_scenario();
        scenario["nodes"]["audit"] = json!({ "kind": "store" });
        scenario["nodes"]["ads"]["handlers"] = json!({ "any": [{ "call": "audit" }] });
        scenario["nodes"]["web"]["handlers"]["any"][1] = json!({ "async": [async_callee] });
        let cell = cell(&survey(scenario), "audit", Crash);
        let lost = cell.harms.iter().find(|it| it.harm.damage == Damage::Lost).expect(async_callee);
        // The outage takes 4 s, at 50 requests/s.
        assert!(lost.harm.count.abs_diff(200) <= 3 && cell.state > State::Fails, "{cell:?}");
    }
}

#[test]
fn a_fallback_is_never_harmless() {
    let mut scenario = shop_scenario();
    scenario["calls"]["web->db"] = json!({ "fallback": "static" });
    let cell = cell(&survey(scenario), "db", Crash);
    assert!(cell.is_harmful() && cell.words.contains("fall back"), "{cell:?}");
}

#[test]
fn an_incident_outlasts_a_deep_probe() {
    let mut scenario = shop_scenario();
    scenario["nodes"]["web"]["handlers"]["deep"] = json!([{ "call": "ads" }]);
    scenario["nodes"]["web"]["readiness"] = json!({ "endpoint": "deep", "period": "5s" });
    let cell = cell(&survey(scenario), "ads", Crash);
    // Three probes have to fail.
    assert!(cell.incident.timing.length.as_secs() > 15.0 && cell.share > 0.0, "{cell:?}");
}

#[test]
fn a_rare_request_type_counts_and_a_harm_spreads_only_through_shared_threads() {
    let mut scenario = shop_scenario();
    scenario["requests"] = json!({ "browse": { "share": 96 }, "pay": { "share": 4 } });
    scenario["workload"]["users"]["mix"] = json!({ "requests": ["browse", "pay"] });
    scenario["nodes"]["web"]["handlers"] =
        json!({ "browse": [{ "work": "1ms" }], "pay": [{ "call": "db" }] });
    let crash = cell(&survey(scenario.clone()), "db", Crash);
    assert!(crash.state == State::Fails && !crash.spreads(), "{crash:?}");
    assert!(!cell(&survey(scenario.clone()), "db", Hang).spreads());
    scenario["nodes"]["web"]["concurrency"] = json!(1);
    assert_eq!(cell(&survey(scenario), "db", Hang).state, State::Spreads);
}

#[test]
fn the_hosts_of_a_lost_zone_do_not_respond() {
    let mut scenario = shop_scenario();
    scenario["nodes"]["web"]["zones"] = json!(["home/a", "home/b"]);
    let survey = survey(scenario);
    let key = CellKey { part: Part::Zone("home/b".to_owned()), failure: Crash };
    // Retries would survive refused connections, but there is no timeout.
    assert_eq!(survey.cell(survey.incident(&key).unwrap()).weakness, Some(Weakness::Zone));
}
