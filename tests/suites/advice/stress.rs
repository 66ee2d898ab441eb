//! Stress tests of small designs whose weaknesses follow from their construction.

use netsplit_analysis::guidance::{Finding, Job, Simulator, StressReport, Weakness, stress_test};
use netsplit_base::summary::CheckOutcome;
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

pub(super) fn with_report<T>(
    scenario: Value,
    check: impl FnOnce(StressReport, &Simulator<'_>) -> T,
) -> T {
    let run_jobs = |jobs: &[Job]| jobs.iter().map(Job::run).collect();
    let simulator = Simulator::new(1, 3e5, &run_jobs);
    let document = Document::from_value(scenario).expect("it is a scenario");
    check(stress_test(&document, &simulator, &|_| {}).expect("it runs"), &simulator)
}

fn findings_of_kind(report: &StressReport, weakness: Weakness) -> Vec<&Finding> {
    report.findings.iter().filter(|finding| finding.weakness == weakness).collect()
}

#[test]
fn only_a_required_single_instance_is_a_single_point_of_failure() {
    with_report(shop_scenario(), |report, simulator| {
        let [db_finding] = findings_of_kind(&report, Weakness::SinglePointOfFailure)[..] else {
            panic!("{report:?}");
        };
        assert_eq!(db_finding.target, "db");
        // `db` is down for 4 of the 12 measured seconds. Amplification covers all 13 seconds, and calls make three attempts during 4 of them.
        assert!((db_finding.harm - 1.0 / 3.0).abs() < 0.03, "{db_finding:?}");
        assert!((db_finding.amplification.unwrap() - 21.0 / 13.0).abs() < 0.05, "{db_finding:?}");
        assert!(report.survived.contains(&"ads crashes".to_owned()));
        assert!(db_finding.fix(simulator).is_some_and(|(_, passes)| passes));
    });
}

#[test]
fn the_bottleneck_is_found_just_above_its_capacity() {
    with_report(shop_scenario(), |report, _| {
        // The capacity is 4 times the load. Bisecting the range 4 to 8 three times gives 4.5.
        let bottleneck = findings_of_kind(&report, Weakness::Bottleneck)[0];
        assert_eq!(
            (&*bottleneck.target, &*bottleneck.title),
            ("db", "The load is 4.5 times higher")
        );
    });
}

#[test]
fn assumed_capacity_and_unreached_nodes_are_not_tested() {
    let mut scenario = shop_scenario();
    scenario["provenance"] = json!({ "nodes.db.concurrency": "assumed" });
    scenario["recorded"] = json!({});
    scenario["nodes"]["idle"] = json!({ "kind": "service" });
    with_report(scenario, |report, _| {
        assert!(findings_of_kind(&report, Weakness::Bottleneck).is_empty());
        let untested = report.not_tested_by_reason().concat();
        for expected_text in [
            "`nodes.db.concurrency` was assumed",
            "idle crashes; idle is 10 times slower. No simulated request",
        ] {
            assert!(untested.contains(expected_text), "{untested}");
        }
        let harmless_titles = report.survived.concat();
        assert!(
            !harmless_titles.contains("idle") && !harmless_titles.contains("load"),
            "{harmless_titles}"
        );
    });
}

#[test]
fn a_write_gets_no_fallback_hedge_or_blind_retry() {
    let mut scenario = shop_scenario();
    (scenario["duration"], scenario["calls"]) = (json!("4s"), json!({}));
    scenario["workload"]["users"]["mix"] = json!({ "reads": "0%" });
    with_report(scenario, |report, simulator| {
        let findings = report.findings.iter().filter(|finding| finding.target == "db");
        let fixes = findings.filter_map(|finding| finding.fix(simulator));
        let changes: Vec<_> = fixes.flat_map(|(fix, _)| fix.advice.fix).collect();
        assert!(changes.iter().any(|(path, _)| path.contains(".retry")), "{changes:?}");
        for (path, _) in &changes {
            assert!(!path.contains("fallback") && !path.contains("hedge"), "{path}");
            if let Some(retry) = path.strip_suffix(".attempts") {
                let has = |key: &str, value| changes.contains(&(format!("{retry}.{key}"), value));
                let is_unsent = has("on", json!(["refused"])) && has("after_reset", json!(false));
                assert!(is_unsent || has("idempotent_only", json!(true)), "{changes:?}");
            }
        }
    });
}

#[test]
fn scenario_faults_are_removed_and_missing_slos_are_assumed() {
    let mut scenario = shop_scenario();
    scenario["objectives"] = json!([]);
    scenario["faults"] = json!([{ "fault": "crash", "at": "1s", "target": "db" }]);
    with_report(scenario, |report, _| {
        assert!(
            report.notes[0].contains("1 fault") && report.notes[1].contains("availability >= 99%")
        );
        let zone = findings_of_kind(&report, Weakness::Zone)[0];
        assert_eq!(zone.target, "home/a");
        assert!(zone.evidence.concat().contains("only this zone"));
    });
}

#[test]
fn replicas_that_an_autoscaler_may_add_do_not_count() {
    let mut scenario = shop_scenario();
    let db = &mut scenario["nodes"]["db"];
    db["cpu"] = json!({ "request": 1 });
    db["autoscale"] = json!({ "min": 1, "max": 4 });
    (db["replicas"], db["zones"]) = (json!(1), json!(["home/a", "home/b"]));
    with_report(scenario, |report, _| {
        let findings = findings_of_kind(&report, Weakness::SinglePointOfFailure);
        assert_eq!(findings[0].title, "db crashes");
        let report_json = json!(report).to_string();
        assert!(
            !report_json.contains("of db crash") && !report_json.contains("home/b"),
            "{report_json}"
        );
    });
}

#[test]
fn a_cpu_limit_is_a_bottleneck_although_threads_are_free() {
    let mut scenario = shop_scenario();
    scenario["nodes"]["db"]["concurrency"] = json!(10_000);
    scenario["nodes"]["db"]["cpu"] = json!({ "limit": 0.9 });
    with_report(scenario, |report, _| {
        let bottleneck = findings_of_kind(&report, Weakness::Bottleneck)[0];
        assert_eq!(bottleneck.target, "db");
        assert!(bottleneck.evidence.concat().contains("the CPU of db"), "{bottleneck:?}");
    });
}

#[test]
fn a_fix_passes_only_if_every_broken_slo_does() {
    // When `app` is ten times slower, more replicas restore its availability but not its latency.
    let scenario = json!({
        "v": 1, "duration": "5s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 2, "concurrency": 2, "handlers": { "any": [{ "work": "exp(20ms)" }] } },
        },
        "calls": { "users->app": { "timeout": "1s" } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s" } },
        "objectives": [{ "want": "availability >= 99%" }, { "want": "p99 <= 200ms" }],
    });
    let mut outcomes = std::collections::BTreeSet::new();
    with_report(scenario, |report, simulator| {
        for finding in &report.findings {
            let Some((fix, passes)) = finding.fix(simulator) else {
                continue;
            };
            let fixed_document = fix.advice.mend(&finding.document).unwrap();
            let summary = netsplit_scenario::runner::run(&fixed_document, 1).unwrap().summary;
            let failing_slos =
                summary.objectives.iter().filter(|slo| slo.holds != CheckOutcome::Yes);
            let failing_slos: Vec<_> =
                failing_slos.filter(|slo| finding.broken.contains(&slo.want)).collect();
            let warning = fix.warning.unwrap_or_default();
            let is_harmless = failing_slos.is_empty() && !warning.contains("some harm remains");
            assert_eq!(passes, is_harmless, "{finding:?}");
            assert!(failing_slos.iter().all(|slo| warning.contains(&slo.want)), "{warning}");
            outcomes.insert(passes);
        }
    });
    assert_eq!(outcomes.len(), 2, "some fixes are complete, and some partial");
}

#[test]
fn a_traced_operation_gets_a_fallback_only_if_its_name_says_that_it_reads() {
    for (operation, is_read) in [("shop-cart-getcart", true), ("shop-cart-emptycart", false)] {
        let mut scenario = shop_scenario();
        scenario["duration"] = json!("4s");
        scenario["provenance"] = json!({ "nodes.tips": "measured" });
        scenario["recorded"] = json!({});
        scenario["workload"]["users"]["mix"] = json!({ "reads": "100%" });
        scenario["nodes"]["web"]["handlers"] =
            json!({ "any": [{ "work": "1ms" }, { "call": "tips", "endpoint": operation }] });
        scenario["nodes"]["tips"] = json!({ "kind": "service", "replicas": 2, "handlers": { operation: [{ "work": "10ms" }] } });
        with_report(scenario, |report, simulator| {
            let outages = findings_of_kind(&report, Weakness::HardDependency);
            let outage =
                outages.iter().find(|finding| finding.target == "tips").expect("tips is required");
            let changes = outage.fix(simulator).map(|(fix, _)| fix.advice.fix);
            assert_eq!(format!("{changes:?}").contains("fallback"), is_read, "{changes:?}");
        });
    }
}

#[test]
fn an_overload_behind_a_bounded_queue_ranks_first() {
    let mut scenario = shop_scenario();
    scenario["nodes"]["db"]["handlers"]["any"] = json!([{ "work": "80ms" }]);
    scenario["nodes"]["db"]["queue"] = json!(1);
    with_report(scenario, |report, _| {
        assert_eq!(report.findings[0].title, "The present load is too high");
    });
}

#[test]
fn dropped_asynchronous_writes_are_reported() {
    for async_callee in ["audit", "ads"] {
        let mut scenario = shop_scenario();
        scenario["nodes"]["audit"] = json!({ "kind": "store" });
        scenario["nodes"]["ads"]["handlers"] = json!({ "any": [{ "call": "audit" }] });
        scenario["nodes"]["web"]["handlers"]["any"][1] = json!({ "async": [async_callee] });
        with_report(scenario, |report, _| {
            let findings = findings_of_kind(&report, Weakness::SinglePointOfFailure);
            let audit_finding =
                findings.iter().find(|finding| finding.target == "audit").expect(async_callee);
            // The outage loses 4 of the 13 seconds of writes, at 50 requests/s.
            let words: Vec<_> = audit_finding.evidence[0].split(' ').collect();
            let completed_writes: f64 = words[1].parse().expect(&audit_finding.evidence[0]);
            assert!((completed_writes - 450.0).abs() <= 3.0, "{audit_finding:?}");
        });
    }
}

#[test]
fn a_fallback_excuses_failed_reads_but_not_failed_writes() {
    for (verb, is_harm) in [("write", true), ("read", false)] {
        let mut scenario = shop_scenario();
        scenario["requests"] = json!({ "order": { "does": verb } });
        scenario["workload"]["users"]["mix"] = json!({ "requests": ["order"] });
        scenario["calls"]["web->db"] = json!({ "fallback": "static" });
        with_report(scenario, |report, _| {
            let is_harmless = report.survived.contains(&"db crashes".to_owned());
            assert_eq!(is_harmless, !is_harm, "{report:?}");
        });
    }
}

#[test]
fn asynchronous_work_that_overflows_its_queue_is_an_overload() {
    let mut scenario = shop_scenario();
    // `ads` serves 20 of 50 calls/s.
    scenario["nodes"]["ads"] = json!({
        "kind": "service", "concurrency": 1, "queue": 5, "handlers": { "any": [{ "work": "50ms" }] },
    });
    with_report(scenario, |report, _| {
        let top_finding = &report.findings[0];
        assert_eq!((&*top_finding.target, top_finding.load), ("ads", Some(1.0)), "{report:?}");
    });
}

#[test]
fn an_outage_that_ends_before_a_deep_probe_fails_is_not_harmless() {
    for (period, is_tested) in [("10s", false), ("500ms", true)] {
        let mut scenario = shop_scenario();
        scenario["nodes"]["web"]["handlers"]["deep"] = json!([{ "call": "ads" }]);
        scenario["nodes"]["web"]["readiness"] = json!({ "endpoint": "deep", "period": period });
        with_report(scenario, |report, _| {
            let title = "ads crashes";
            let did_harm = report.findings.iter().any(|finding| finding.title == title);
            let is_untested = report.not_tested.iter().any(|untested| untested.title == title);
            assert_eq!((did_harm, is_untested), (is_tested, !is_tested), "{report:?}");
        });
    }
}
