//! `lint`: settings that are valid but have no effect, or an unintended effect.

use serde_json::{Value, json};

use crate::harness::{
    CliOutput, netsplit, run_with_stdin, scenario_with_value, small_scenario, write_temp_file,
};

/// The small scenario with these faults, objectives or calls.
fn scenario_with(name: &str, value: Value) -> String {
    let mut scenario = small_scenario();
    scenario[name] = value;
    scenario.to_string()
}

fn run_lint(text: &str) -> CliOutput {
    run_with_stdin(&["lint", "-"], text.as_bytes())
}

fn crash_fault(at: &str, target: &str) -> Value {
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
            scenario_with("faults", json!([crash_fault("3s", "app")])),
            "faults.0",
            "the run ends at 3s",
            "earlier",
        ),
        (
            scenario_with("faults", json!([crash_fault("1h", "app")])),
            "faults.0",
            "starts at 3600s",
            "earlier",
        ),
        (
            scenario_with("faults", json!([crash_fault("1s", "app/7")])),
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
            scenario_with_value("/claims/0/holds", json!("goodput >= -1/s")),
            "claims.0",
            "always passes",
            "choose a threshold",
        ),
        (
            scenario_with("calls", json!({ "users->app": { "breaker": { "failures": 5 } } })),
            "calls.users->app",
            "a circuit breaker but no timeout",
            "add a timeout",
        ),
    ]
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn ineffective_settings_are_reported_with_path_reason_and_advice() {
    for (text, path, reason, advice) in
        ineffective_faults().into_iter().chain(ineffective_policies())
    {
        let output = run_lint(&text);
        assert_eq!((output.exit_code, output.stderr.as_str()), (1, ""), "{text}");
        // Policy advice follows the notices after a blank line.
        let notices = output.stdout.split("\n\n").next().unwrap_or_default();
        assert_eq!(notices.lines().count(), 1, "{}", output.stdout);
        assert!(output.stdout.starts_with(&format!("{path}: ")), "{}", output.stdout);
        assert!(
            output.stdout.contains(reason) && output.stdout.contains(advice),
            "{}",
            output.stdout
        );
    }
}

#[test]
fn notices_appear_in_run_output_and_json() {
    let late_fault = scenario_with("faults", json!([crash_fault("4s", "app")]));
    let run = run_with_stdin(&["run", "-", "--json"], late_fault.as_bytes()).json();
    let notice = run["notices"][0].as_str().expect("a sentence");
    assert!(notice.contains("was not tested: the fault starts at 4s"), "{notice}");
    let json = run_with_stdin(&["lint", "-", "--json"], late_fault.as_bytes());
    assert_eq!((json.exit_code, json.json()[0]["path"].as_str()), (1, Some("faults.0")));
    let clean_output =
        run_with_stdin(&["lint", "-", "--json"], small_scenario().to_string().as_bytes());
    let listing = clean_output.json();
    let findings = listing.as_array().expect("a list");
    assert_eq!(clean_output.exit_code, 0);
    assert!(findings.iter().all(|finding| finding["rule"].is_string()), "{listing}");
}

#[test]
fn a_timeout_or_a_deadline_is_enough_for_a_breaker() {
    for field in ["timeout", "deadline"] {
        let calls = json!({ "users->app": { "breaker": { "failures": 5 }, field: "1s" } });
        assert_eq!(run_lint(&scenario_with("calls", calls)).exit_code, 0, "{field}");
    }
}

#[test]
fn a_duplicate_key_is_refused() {
    let duplicate_key = small_scenario().to_string().replacen(
        r#""rate":"50/s""#,
        r#""rate":"50/s","rate":"5/s""#,
        1,
    );
    for command in ["run", "lint", "open", "link"] {
        let output = run_with_stdin(&[command, "-"], duplicate_key.as_bytes());
        assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""));
        assert!(
            output
                .stderr
                .starts_with("workload.users.rate: expected each key once, found this key twice"),
            "{}",
            output.stderr
        );
    }
    let path = write_temp_file("twice.json", br#"{"v": 1, "v": 1}"#);
    assert!(netsplit(&["lint", &path]).stderr.starts_with("v: expected each key once"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_failed_slo_comes_first_with_its_cause_and_fix() {
    let output = netsplit(&["lint", "start", "--seeds", "2"]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    assert!(output.stdout.contains("), but does not pass 2 checks."), "{}", output.stdout);
    for part in [
        "  failed  \"availability >= 95%\" failed on 2 of 2 seeds",
        "Trigger: App 2 is down",
        "Calls from Load balancer to App are not retried, so requests fail.",
        "Fix:     Retry calls from Load balancer to App",
        "passes on 2 of 2 seeds",
    ] {
        assert!(output.stdout.contains(part), "{part}: {}", output.stdout);
    }
    let json = netsplit(&["lint", "start", "--seeds", "2", "--json"]).json();
    assert_eq!((&json[0]["rule"], &json[0]["holds"]), (&json!("slo-failed"), &json!("no")));
    for entry in json.as_array().expect("a list") {
        for field in ["rule", "path", "problem", "remedy", "fix", "lab", "source", "differences"] {
            assert!(!entry[field].is_null(), "{field}: {entry}");
        }
    }
}

#[test]
fn zero_seeds_skips_checks_and_fixes() {
    let text = small_scenario().to_string();
    let output = run_with_stdin(&["lint", "-", "--seeds", "0"], text.as_bytes());
    assert!(
        output.stdout.starts_with("This scenario is valid")
            && output.stdout.contains("not checked"),
        "{}",
        output.stdout
    );
    let fix_output = run_with_stdin(&["lint", "-", "--fix", "--seeds", "0"], text.as_bytes());
    assert_eq!((fix_output.exit_code, fix_output.json()), (0, small_scenario()));
    assert!(
        fix_output.stderr.contains("Skipped calls.users->app [no-timeout]"),
        "{}",
        fix_output.stderr
    );
    assert!(fix_output.stderr.contains("Reason: it was not measured."), "{}", fix_output.stderr);
}

#[test]
fn durations_in_advice_are_rounded() {
    let mut design = small_scenario();
    design["duration"] = json!("7666666667ns");
    let output = run_lint(&design.to_string()).stdout;
    assert!(output.contains(" hangs for 3 s: "), "{output}");
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_field_scenarios_get_the_expected_diagnostics() {
    let folder = crate::shared_data::path("field/scenarios");
    for (name, code, message) in [
        ("duplicate-keys", 2, "workload.users.rate: expected each key once, found this key twice"),
        ("fault-after-end", 1, "faults.0: the fault starts at 3600s"),
        (
            "fault-after-end",
            1,
            "faults.1: the fault targets s/7, but the node has no such instance",
        ),
        ("fault-after-end", 1, "faults.2: no link connects the two sides"),
        (
            "breaker-without-timeout",
            1,
            "calls.gw->p: this call has a circuit breaker but no timeout",
        ),
    ] {
        let path = folder.join(format!("{name}.json"));
        let output = netsplit(&["lint", path.to_str().expect("the path is UTF-8")]);
        assert_eq!(output.exit_code, code, "{name}");
        assert!(
            (output.stdout.clone() + &output.stderr).contains(message),
            "{name}: {}{}",
            output.stdout,
            output.stderr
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
        let output = run_with_stdin(
            &["lint", "-", "--seeds", "0", "--set", &setting],
            text.to_string().as_bytes(),
        );
        let actual = output.stdout.split_once("db can get ").map(|(_, rest)| &rest[..2]);
        assert_eq!((actual, &*output.stderr), (connections, ""), "{rollout}");
    }
}

#[test]
fn findings_of_one_rule_are_grouped_and_assumptions_are_not_findings() {
    let mut scenario = small_scenario();
    scenario["nodes"]["app"]["handlers"] = json!({ "any": [{ "parallel": ["a", "b"] }] });
    for name in ["a", "b"] {
        scenario["nodes"][name] = json!({ "kind": "service" });
    }
    let lint_output = |scenario: &Value, flags: &[&str]| {
        let arguments = [&["lint", "-", "--seeds", "1"], flags].concat();
        run_with_stdin(&arguments, scenario.to_string().as_bytes()).stdout
    };
    let finding_counts = [&[][..], &["--all"], &["--json"]]
        .map(|flags| lint_output(&scenario, flags).matches("has no timeout").count());
    assert_eq!(finding_counts, [1, 3, 3]);
    scenario["provenance"] = json!({ "nodes.users": "measured", "nodes.app": "measured" });
    assert!(lint_output(&scenario, &[]).contains("has no timeout"));
    scenario["recorded"] = json!({});
    let imported_output = lint_output(&scenario, &[]);
    assert!(
        !imported_output.contains("has no timeout") && imported_output.contains("were not checked"),
        "{imported_output}"
    );
}

#[test]
fn advice_that_fails_its_trials_is_printed_only_on_request() {
    // Every request takes 400 s, so any timeout that lint tries fails them all.
    let text = "v: 1\nduration: 900s\ncool_down: 500s\n\
        nodes: { users: { kind: client }, app: { kind: service, threads: 100, queue: 10, handlers: { any: [{ work: 400s }] } } }\n\
        workload: { users: { loop: open, to: app, rate: 0.1/s } }";
    let [short, all] = [&[][..], &["--all"]].map(|flags| {
        run_with_stdin(&[&["lint", "-", "--seeds", "2"], flags].concat(), text.as_bytes()).stdout
    });
    assert!(
        !short.contains("Set a timeout") && short.contains("--all prints 1 suggestion"),
        "{short}"
    );
    assert!(all.contains("Set a timeout") && all.contains("Not recommended"), "{all}");
}
