//! `lint`: settings that are valid but have no effect, or an unintended effect.

use serde_json::{Value, json};

use crate::harness::{CliOutput, changed, file, netsplit, scenario, with_input};

/// The small scenario with these faults, objectives or calls.
fn scenario_with(name: &str, value: Value) -> String {
    let mut scenario = scenario();
    scenario[name] = value;
    scenario.to_string()
}

fn lint(text: &str) -> CliOutput {
    with_input(&["lint", "-"], text.as_bytes())
}

fn crash(at: &str, target: &str) -> Value {
    json!({ "fault": "crash", "at": at, "target": target })
}

/// A scenario, and the path, problem and remedy of its only notice.
type NoticeCase = (String, &'static str, &'static str, &'static str);

/// Faults that have no effect.
fn ineffective_faults() -> Vec<NoticeCase> {
    let partition = |from: Value, to: Value| json!({ "name": "split", "fault": "cut", "at": "1s", "from": from, "to": to });
    let rollout = json!({ "fault": "rollout", "at": "1s", "target": "app", "serve": 2 });
    vec![
        (
            scenario_with("faults", json!([crash("3s", "app")])),
            "faults.0",
            "the run ends at 3s",
            "earlier",
        ),
        (
            scenario_with("faults", json!([crash("1h", "app")])),
            "faults.0",
            "starts at 3600s",
            "earlier",
        ),
        (
            scenario_with("faults", json!([crash("1s", "app/7")])),
            "faults.0",
            "targets app/7, but the node has no such instance",
            "target an existing instance",
        ),
        (
            scenario_with("faults", json!([partition(json!([]), Value::Null)])),
            "faults.split",
            "no link connects the two sides",
            "processes that exchange messages",
        ),
        (
            scenario_with("faults", json!([partition(json!(["app"]), json!(["app"]))])),
            "faults.split",
            "no link connects the two sides",
            "opposite sides",
        ),
        (
            scenario_with("faults", json!([rollout])),
            "faults.0",
            "the rollout cannot replace any",
            "add a replica",
        ),
    ]
}

/// Vacuous SLOs, and a circuit breaker without a timeout.
fn ineffective_policies() -> Vec<NoticeCase> {
    vec![
        (
            scenario_with("objectives", json!([{ "want": "availability >= 101%" }])),
            "slos.0",
            "always fails",
            "choose a threshold",
        ),
        (
            scenario_with("objectives", json!([{ "want": "p99 <= -1ms" }])),
            "slos.0",
            "always fails",
            "choose a threshold",
        ),
        (
            scenario_with("objectives", json!([{ "want": "availability >= 0%" }])),
            "slos.0",
            "always passes",
            "choose a threshold",
        ),
        (
            changed("/claims/0/holds", json!("goodput >= -1/s")),
            "claims.0",
            "always passes",
            "choose a threshold",
        ),
        (
            scenario_with(
                "calls",
                json!({ "users->app": { "breaker": { "failures": 5 } } }),
            ),
            "calls.users->app",
            "a circuit breaker but no timeout",
            "add a timeout",
        ),
    ]
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn ineffective_settings_are_reported_with_path_reason_and_advice() {
    for (text, path, reason, advice) in ineffective_faults()
        .into_iter()
        .chain(ineffective_policies())
    {
        let output = lint(&text);
        assert_eq!((output.code, output.err.as_str()), (1, ""), "{text}");
        // Policy advice follows the notices after a blank line.
        let notices = output.out.split("\n\n").next().unwrap_or_default();
        assert_eq!(notices.lines().count(), 1, "{}", output.out);
        assert!(
            output.out.starts_with(&format!("{path}: ")),
            "{}",
            output.out
        );
        assert!(
            output.out.contains(reason) && output.out.contains(advice),
            "{}",
            output.out
        );
    }
}

#[test]
fn notices_appear_in_run_output_and_json() {
    let late_fault = scenario_with("faults", json!([crash("4s", "app")]));
    let run = with_input(&["run", "-", "--json"], late_fault.as_bytes()).json();
    let notice = run["notices"][0].as_str().expect("a sentence");
    assert!(
        notice.starts_with("faults.0: the fault starts at 4s"),
        "{notice}"
    );
    let json = with_input(&["lint", "-", "--json"], late_fault.as_bytes());
    assert_eq!(
        (json.code, json.json()[0]["path"].as_str()),
        (1, Some("faults.0"))
    );
    let clean_output = with_input(&["lint", "-", "--json"], scenario().to_string().as_bytes());
    let listing = clean_output.json();
    let findings = listing.as_array().expect("a list");
    assert_eq!(clean_output.code, 0);
    assert!(
        findings.iter().all(|finding| finding["rule"].is_string()),
        "{listing}"
    );
}

#[test]
fn a_timeout_or_a_deadline_is_enough_for_a_breaker() {
    for field in ["timeout", "deadline"] {
        let calls = json!({ "users->app": { "breaker": { "failures": 5 }, field: "1s" } });
        assert_eq!(lint(&scenario_with("calls", calls)).code, 0, "{field}");
    }
}

#[test]
fn a_duplicate_key_is_refused() {
    let duplicate_key =
        scenario()
            .to_string()
            .replacen(r#""rate":"50/s""#, r#""rate":"50/s","rate":"5/s""#, 1);
    for command in ["run", "lint", "open", "link"] {
        let output = with_input(&[command, "-"], duplicate_key.as_bytes());
        assert_eq!((output.code, output.out.as_str()), (2, ""));
        assert!(
            output
                .err
                .starts_with("workload.users.rate: expected each key once, found this key twice"),
            "{}",
            output.err
        );
    }
    let path = file("twice.json", br#"{"v": 1, "v": 1}"#);
    assert!(
        netsplit(&["lint", &path])
            .err
            .starts_with("v: expected each key once")
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_failed_slo_comes_first_with_its_cause_and_fix() {
    let output = netsplit(&["lint", "start", "--seeds", "2"]);
    assert_eq!(output.code, 0, "{}", output.err);
    assert!(
        output.out.contains("), but does not pass 1 check."),
        "{}",
        output.out
    );
    for part in [
        "slos.0 [slo-failed]: \"availability >= 95%\" failed on 2 of 2 seeds",
        "Cause: the fault faults.crash (App 2 crashes",
        "on lb->app ended as \"refused\", and the call has no retries",
        "Fix: Retry lb->app",
        "passes on 2 of 2 seeds instead of 0",
    ] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    let json = netsplit(&["lint", "start", "--seeds", "2", "--json"]).json();
    assert_eq!(
        (&json[0]["rule"], &json[0]["holds"]),
        (&json!("slo-failed"), &json!("no"))
    );
    for entry in json.as_array().expect("a list") {
        for field in [
            "rule",
            "path",
            "problem",
            "remedy",
            "fix",
            "lab",
            "source",
            "differences",
        ] {
            assert!(!entry[field].is_null(), "{field}: {entry}");
        }
    }
}

#[test]
fn zero_seeds_skips_checks_and_fixes() {
    let text = scenario().to_string();
    let output = with_input(&["lint", "-", "--seeds", "0"], text.as_bytes());
    assert!(
        output.out.starts_with("This scenario is valid") && output.out.contains("not checked"),
        "{}",
        output.out
    );
    let fix_output = with_input(&["lint", "-", "--fix", "--seeds", "0"], text.as_bytes());
    assert_eq!((fix_output.code, fix_output.json()), (0, scenario()));
    assert!(
        fix_output
            .err
            .contains("Skipped calls.users->app [no-timeout]"),
        "{}",
        fix_output.err
    );
    assert!(
        fix_output.err.contains("Reason: it was not measured."),
        "{}",
        fix_output.err
    );
}

#[test]
fn durations_in_advice_are_rounded() {
    let mut design = scenario();
    design["duration"] = json!("7666666667ns");
    let output = lint(&design.to_string()).out;
    assert!(output.contains(" for 1.67 s: "), "{output}");
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_field_scenarios_get_the_expected_diagnostics() {
    let folder = crate::shared_data::path("field/scenarios");
    for (name, code, message) in [
        (
            "duplicate-keys",
            2,
            "workload.users.rate: expected each key once, found this key twice",
        ),
        ("fault-after-end", 1, "faults.0: the fault starts at 3600s"),
        (
            "fault-after-end",
            1,
            "faults.1: the fault targets s/7, but the node has no such instance",
        ),
        (
            "fault-after-end",
            1,
            "faults.2: no link connects the two sides",
        ),
        (
            "breaker-without-timeout",
            1,
            "calls.gw->p: this call has a circuit breaker but no timeout",
        ),
    ] {
        let path = folder.join(format!("{name}.json"));
        let output = netsplit(&["lint", path.to_str().expect("the path is UTF-8")]);
        assert_eq!(output.code, code, "{name}");
        assert!(
            (output.out.clone() + &output.err).contains(message),
            "{name}: {}{}",
            output.out,
            output.err
        );
    }
}

#[test]
fn a_rollout_counts_against_the_connection_limit() {
    let text = json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 4, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "database", "connections": { "most": 50 } },
        },
        "calls": { "app->db": { "connections": { "size": 10 } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "5/s" } },
    });
    for (rollout, connections) in [
        ("{}", None),
        (r#"{"max_surge":"50%"}"#, Some("60")),
        (r#"{"max_surge":3}"#, Some("70")),
        (r#"{"strategy":"blue-green"}"#, Some("80")),
    ] {
        let setting = format!("nodes.app.rollout={rollout}");
        let output = with_input(
            &["lint", "-", "--seeds", "0", "--set", &setting],
            text.to_string().as_bytes(),
        );
        let actual = output
            .out
            .split_once("db can get ")
            .map(|(_, rest)| &rest[..2]);
        assert_eq!((actual, &*output.err), (connections, ""), "{rollout}");
    }
}

#[test]
fn findings_of_one_rule_are_grouped_and_assumptions_are_not_findings() {
    let mut scenario = scenario();
    scenario["nodes"]["app"]["handlers"] = json!({ "any": [{ "parallel": ["a", "b"] }] });
    for name in ["a", "b"] {
        scenario["nodes"][name] = json!({ "kind": "service" });
    }
    let lint_output = |scenario: &Value, flags: &[&str]| {
        let arguments = [&["lint", "-", "--seeds", "1"], flags].concat();
        with_input(&arguments, scenario.to_string().as_bytes()).out
    };
    let counts = [&[][..], &["--all"], &["--json"]].map(|flags| {
        lint_output(&scenario, flags)
            .matches("has no timeout")
            .count()
    });
    assert_eq!(counts, [1, 3, 3]);
    scenario["provenance"] = json!({ "nodes.users": "measured", "nodes.app": "measured" });
    let imported_output = lint_output(&scenario, &[]);
    assert!(
        !imported_output.contains("has no timeout") && imported_output.contains("were not checked"),
        "{imported_output}"
    );
}
