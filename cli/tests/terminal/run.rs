//! `run` and `lint`.

mod json_fields;
mod pasting;
mod readme;

use serde_json::{Value, json};

use crate::harness::{
    netsplit, netsplit_command, run_with_stdin, scenario_with_value, small_scenario,
    write_temp_file,
};

fn run(scenario: &str, flags: &[&str]) -> crate::harness::CliOutput {
    run_with_stdin(&[&["run", "-"], flags].concat(), scenario.as_bytes())
}

#[test]
fn objectives_decide_the_exit_code() {
    let passing_run = run(&small_scenario().to_string(), &[]);
    assert_eq!(passing_run.exit_code, 0, "{}{}", passing_run.stdout, passing_run.stderr);
    assert!(passing_run.stdout.contains("passed  availability >= 99%"), "{}", passing_run.stdout);

    let failing_design = scenario_with_value("/objectives", json!([{ "want": "p50 <= 1us" }]));
    let failing_run = run(&failing_design, &[]);
    assert_eq!(failing_run.exit_code, 1);
    assert!(failing_run.stdout.contains("failed  p50 <= 1us"), "{}", failing_run.stdout);

    let without_slos = scenario_with_value("/objectives", json!([]));
    assert_eq!(run(&without_slos, &[]).exit_code, 0);
}

#[test]
fn an_inconclusive_slo_does_not_pass() {
    let mut crashed_design = small_scenario();
    crashed_design["faults"] = json!([
        { "fault": "crash", "at": "0s", "target": "app/1" },
        { "fault": "crash", "at": "0s", "target": "app/2" }
    ]);
    crashed_design["objectives"] = json!([{ "want": "p99_success <= 1s" }]);
    let output = run(&crashed_design.to_string(), &[]);
    assert!(
        output.stdout.contains("inconclusive  p99_success <= 1s"),
        "{}{}",
        output.stdout,
        output.stderr
    );
    assert_eq!(output.exit_code, 1);
}

#[test]
fn text_output_is_short_unless_verbose_and_ends_with_the_result() {
    let [short, verbose] =
        [&[][..], &["--verbose"]].map(|flags| run(&small_scenario().to_string(), flags).stdout);
    for part in [
        "\nMetrics, measured from",
        "\nNodes\n",
        "\nRoutes\n",
        "\nVerdicts\n",
        "users->app",
        "Percentage of requests",
    ] {
        assert!(verbose.contains(part) && !short.contains(part), "{part}: {verbose}");
    }
    assert!(short.lines().count() <= 10, "{short}");
    for output in [short, verbose] {
        assert!(output.starts_with("Small\n") && output.contains("seed 1, engine "), "{output}");
        assert!(output.lines().last().unwrap().starts_with("1 of 1 SLO passed."), "{output}");
    }
}

#[test]
fn json_output_has_named_fields() {
    let json = run(&small_scenario().to_string(), &["--json", "--seed", "3"]).json();
    let names: Vec<_> = json.as_object().unwrap().keys().collect();
    assert_eq!(
        names,
        [
            "at_least",
            "caveats",
            "curves",
            "diagnosis",
            "digest",
            "engine",
            "events",
            "impact",
            "nodes",
            "notices",
            "objectives",
            "routes",
            "seed",
            "summary",
            "truncated",
            "verdicts"
        ]
    );
    assert_eq!(json["seed"], 3);
    assert_eq!(json["truncated"], Value::Null);
    assert!(json["summary"]["availability"].as_f64().unwrap() > 0.99);
    assert!(json["summary"]["p99"].as_f64().unwrap() > 0.0);
    assert!(json["events"].as_u64().unwrap() > 100);
    assert_eq!(json["nodes"][0]["node"], "app");
    assert_eq!(json["routes"][0]["route"], "users->app");
    assert!(json["routes"][0]["outcomes"]["success"].as_u64().unwrap() > 100);
    let verdict = &json["verdicts"][0];
    assert_eq!((&verdict["id"], &verdict["holds"]), (&"conservation".into(), &"yes".into()));
    assert!(verdict.as_object().unwrap().contains_key("evidence"));
    assert_eq!(json["objectives"][0]["holds"], "yes");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_scenario_source_gives_the_same_run() {
    let digest = |arguments: &[&str]| {
        let json = netsplit(&[&["run"], arguments, &["--json"]].concat()).json();
        json["digest"].as_str().unwrap().to_owned()
    };
    let lab_digest = digest(&["start", "--set", "rate=300/s", "--seed", "7"]);
    assert_eq!(lab_digest, digest(&["?lab=start&rate=300/s&seed=7"]));
    assert_eq!(lab_digest, digest(&["https://example.org/a/?lab=start&rate=300/s&seed=7"]));
    let open_output = netsplit(&["open", "?lab=start&rate=300/s&seed=7"]);
    assert!(open_output.stderr.contains("--seed 7"), "{}", open_output.stderr);
    let path = write_temp_file("opened.json", open_output.stdout.as_bytes());
    assert_eq!(lab_digest, digest(&[&path, "--seed", "7"]));
    assert_ne!(lab_digest, digest(&["?lab=start&rate=300/s&seed=7", "--seed", "8"]));
}

#[test]
fn settings_are_controls_or_paths() {
    let summary = |flags: &[&str]| {
        let output = run(&small_scenario().to_string(), &[flags, &["--json"]].concat());
        output.json()["summary"].clone()
    };
    let by_path = summary(&["--set", "nodes.app.replicas=1", "--set", "nodes.app.concurrency=1"]);
    assert_eq!(by_path, summary(&["--set", "slots=1", "--set", "replicas=1"]));
    assert_ne!(by_path, summary(&[]));
}

#[test]
fn dependent_settings_apply_in_any_order() {
    let scenario = scenario_with_value("/nodes/app/concurrency", json!(1));
    let output = run(&scenario, &["--set", "slots=5", "--set", "replicas=6", "--json"]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    let invalid_run = run(&scenario, &["--set", "slots=5"]);
    assert_eq!(
        (invalid_run.exit_code, invalid_run.stderr.lines().count()),
        (2, 1),
        "{}",
        invalid_run.stderr
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_closed_pipe_does_not_panic() {
    for arguments in [
        &["run", "start"][..],
        &["labs", "--json"],
        &["digest", "start", "--seeds", "5"],
        &["schema"],
        &["run", "--help"],
    ] {
        let mut child = netsplit_command(arguments).spawn().unwrap();
        drop(child.stdout.take());
        let output = child.wait_with_output().unwrap();
        let err = String::from_utf8(output.stderr).unwrap();
        assert_eq!(err, "", "{arguments:?}");
        assert!(matches!(output.status.code(), Some(0 | 1)), "{arguments:?}");
    }
}

#[test]
fn lint_reports_whether_a_scenario_is_valid() {
    let valid_lint = run_with_stdin(&["lint", "-"], small_scenario().to_string().as_bytes());
    assert_eq!(valid_lint.exit_code, 0, "{}", valid_lint.stderr);
    let (headline, advice) = valid_lint.stdout.split_once('\n').unwrap();
    assert_eq!(
        headline,
        "This scenario is valid and passes its checks: 2 nodes, 1 call, 0 faults."
    );
    assert!(advice.contains("calls.users->app [no-timeout]: "), "{advice}");
    let strict_lint =
        run_with_stdin(&["lint", "-", "--strict"], small_scenario().to_string().as_bytes());
    assert_eq!((strict_lint.exit_code, strict_lint.stdout), (1, valid_lint.stdout.clone()));
    let fix_output =
        run_with_stdin(&["lint", "-", "--fix"], small_scenario().to_string().as_bytes());
    let lint_after_fix = run_with_stdin(&["lint", "-", "--strict"], fix_output.stdout.as_bytes());
    assert_eq!(
        (lint_after_fix.exit_code, lint_after_fix.stdout.as_str()),
        (0, &*format!("{headline}\n"))
    );
    let mut invalid_design = small_scenario();
    invalid_design["nodes"]["app"]["concurrency"] = json!("many");
    invalid_design["workload"]["users"]["rate"] = json!("50ms");
    invalid_design["colour"] = json!("red");
    let output = run_with_stdin(&["lint", "-"], invalid_design.to_string().as_bytes());
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""));
    for path in ["nodes.app.concurrency: ", "workload.users.rate: ", "colour: "] {
        assert!(output.stderr.lines().any(|line| line.starts_with(path)), "{}", output.stderr);
    }
    let unknown_target = scenario_with_value("/workload/users/to", json!("nobody"));
    assert_eq!(run_with_stdin(&["lint", "-"], unknown_target.as_bytes()).exit_code, 2);
}

#[test]
fn run_writes_junit_and_markdown_reports() {
    let folder = std::env::temp_dir().join(format!("netsplit-reports-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder");
    let junit = folder.join("a.xml");
    let markdown = folder.join("a.md");
    let mut failing_design = small_scenario();
    failing_design["title"] = json!("Shop | <b>");
    failing_design["objectives"] =
        json!([{ "want": "availability >= 99%" }, { "want": "p99 <= 1us" }]);
    let files = [&junit, &markdown].map(|file| file.to_str().expect("a name"));
    let output = run_with_stdin(
        &["run", "-", "--junit", files[0], "--markdown", files[1]],
        failing_design.to_string().as_bytes(),
    );
    assert_eq!(output.exit_code, 1, "{}", output.stderr);
    let read = |file| std::fs::read_to_string(file).expect("it is written");
    let xml = read(&junit);
    let text = read(&markdown);
    assert!(xml.contains(r#"<testsuite name="Shop | &lt;b&gt;: objectives" tests="2""#), "{xml}");
    for line in xml.lines().filter(|line| line.trim_start().starts_with("<test")) {
        assert!(line.contains(" time=\"0"), "{line}");
        assert_eq!(line.contains("<testcase"), line.contains(" classname=\"Shop"), "{line}");
    }
    assert!(xml.contains("failures=\"1\"") && xml.contains("p99 latency is"), "{xml}");
    assert!(text.starts_with("## Shop \\| \\<b>\n"), "{text}");
    assert!(text.contains("| **failed** | p99 \\<= 1us |"), "{text}");
    std::fs::remove_dir_all(&folder).expect("it is ours");
    let bad_path_run = run_with_stdin(
        &["run", "-", "--junit", "/nowhere/a.xml"],
        failing_design.to_string().as_bytes(),
    );
    assert_eq!(bad_path_run.exit_code, 2, "{}", bad_path_run.stdout);
}

#[test]
fn imported_latencies_are_a_valid_scenario_distribution() {
    let output = run_with_stdin(&["latency", "-"], b"p50=20ms p90=45ms p99=180ms");
    let expected = "quantiles(0%: 10ms, 50%: 20ms, 90%: 45ms, 99%: 180ms, 100%: 315ms)\n";
    assert_eq!((output.exit_code, output.stdout.as_str()), (0, expected));
    assert!(
        output.stderr.contains("The highest percentile in the data is 99 %"),
        "{}",
        output.stderr
    );
    let work_setting = format!("nodes.app.handlers.any.0.work={}", output.stdout.trim());
    let run = run_with_stdin(
        &["run", "-", "--set", &work_setting],
        small_scenario().to_string().as_bytes(),
    );
    assert!(run.stdout.contains("p50"), "{}", run.stderr);
    let bad_input_run = run_with_stdin(&["latency", "-"], b"hello");
    assert_eq!(bad_input_run.exit_code, 2);
}

#[test]
fn why_breaks_down_the_latency_of_slow_requests() {
    let text = small_scenario().to_string();
    let run_why =
        |flags: &[&str]| run_with_stdin(&[&["why", "-"], flags].concat(), text.as_bytes());
    let output = run_why(&[]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    for part in ["slow requests take", "processing at app", "\nSlowest request\n"] {
        assert!(
            output.stdout.to_lowercase().contains(&part.to_lowercase()),
            "{part}: {}",
            output.stdout
        );
    }
    let overview = run_why(&["--json"]).json();
    let request = overview["shown"][0]["request"].to_string();
    let single_trace = run_why(&["--request", &request, "--json"]).json();
    assert_eq!(single_trace, overview["shown"][0], "a request is followed the same way alone");
    let unknown_request = run_why(&["--request", "4000000000"]);
    assert_eq!(unknown_request.exit_code, 2);
    assert!(
        unknown_request
            .stderr
            .contains("--request: expected a request number from 0 to 140, found 4000000000"),
        "{}",
        unknown_request.stderr
    );
}

#[test]
fn a_recorded_history_gets_the_same_verdict_as_its_run() {
    let history =
        netsplit(&["record", "quorum", "--set", "w=1", "--set", "r=1", "--as", "edn"]).stdout;
    let check_output = run_with_stdin(&["check", "-"], history.as_bytes());
    assert_eq!(check_output.exit_code, 1);
    assert!(check_output.stdout.contains("ot linearizable"));
    let unknown_format = netsplit(&["record", "quorum", "--as", "pdf"]);
    assert_eq!(unknown_format.exit_code, 2);
}

#[test]
fn the_step_of_a_link_applies_its_settings() {
    let run_output = |arguments: &[&str]| netsplit(&[&["run"], arguments].concat()).stdout;
    let step_output = run_output(&["?lab=timeouts-and-deadlines&step=3"]);
    let setting = "timeouts=shorter, with a fallback";
    assert_eq!(step_output, run_output(&["timeouts-and-deadlines", "--set", setting]));
    assert!(step_output.contains("Recovery time is 11."), "{step_output}");
}
