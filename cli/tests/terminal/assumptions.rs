//! The CLI marks assumed capacity, SLOs, prices and policies as assumptions. Measured CPU usage replaces an assumed capacity.

use serde_json::{Value, json};

use crate::harness::{CliOutput, run_with_stdin, small_scenario, write_temp_file};

/// Runs a command on a scenario. Arguments are separated by spaces.
fn run_on_scenario(scenario: &Value, command: &str) -> CliOutput {
    let mut arguments: Vec<_> = command.split_whitespace().collect();
    arguments.insert(1, "-");
    run_with_stdin(&arguments, scenario.to_string().as_bytes())
}

#[track_caller]
fn assert_output(output: &CliOutput, code: i32, expected_text: &str) {
    let text = format!("{}{}", output.stdout, output.stderr);
    assert!(
        output.exit_code == code && text.contains(expected_text),
        "expected {code} and {expected_text}, found {}: {text}",
        output.exit_code
    );
}

/// Runs `netsplit model` on traces of 20 requests/s at 20 ms each, a manifest of two pods with these `resources`, and the `kubectl top` output `top`
/// unless it is empty.
fn import_model(name: &str, resources: &Value, top: &str) -> CliOutput {
    let span = |index: u64| {
        json!({
            "traceId": format!("{index:x}"), "id": "1", "name": "get /", "kind": "SERVER",
            "timestamp": index * 50_000, "duration": 20_000, "localEndpoint": { "serviceName": "app" },
        })
    };
    let traces: Value = (1..=200).map(span).collect();
    let pod = json!({ "spec": { "containers": [{ "name": "app", "image": "app", "resources": resources }] } });
    let manifest = json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "app" }, "spec": { "replicas": 2, "template": pod } });
    let manifest =
        write_temp_file(&format!("{name}-manifest.json"), manifest.to_string().as_bytes());
    let usage_file = write_temp_file(&format!("{name}-top.txt"), top.as_bytes());
    let mut arguments = vec!["model", "-", &manifest];
    arguments.extend((!top.is_empty()).then_some(usage_file.as_str()));
    run_with_stdin(&arguments, traces.to_string().as_bytes())
}

fn short_model(import_output: &CliOutput) -> Value {
    let mut model = run_with_stdin(&["open", "-"], import_output.stdout.as_bytes()).json();
    model["duration"] = json!("5s");
    model
}

fn one_core_limit() -> Value {
    json!({ "limits": { "cpu": "1" } })
}

fn kubectl_top_output(millicores: u32) -> String {
    format!(
        "NAME CPU(cores) MEMORY(bytes)\napp-7d9f8b6c5d-x2k4p {millicores}m 9Mi\napp-7d9f8b6c5d-q8z7w {millicores}m 9Mi\n"
    )
}

#[test]
fn a_pass_above_the_recorded_load_needs_a_known_capacity() {
    let mut model = short_model(&import_model("unknown", &json!({}), ""));
    for (settings, should_pass) in [
        ("", true),
        ("--set global.load=1.5", true),
        ("--set global.load=3", false),
        ("--set workload.users.rate=60/s", false),
        ("--set workload.users.spike.at=3s", false),
        ("--set nodes.app.replicas=1", false),
        ("--set global.load=3 --set nodes.app.replicas=6", true),
        ("--set global.load=3 --set nodes.app.threads=200", true),
    ] {
        let output = run_on_scenario(&model, &format!("run {settings}"));
        assert_eq!(
            output.exit_code == 0,
            should_pass,
            "{settings}: {}{}",
            output.stdout,
            output.stderr
        );
        assert_eq!(
            output.stdout.contains("--set nodes.app.concurrency="),
            !should_pass,
            "{settings}"
        );
    }
    let optimize_command =
        "optimize --set global.load=5 --over nodes.app.replicas=1..2 --seeds 1 --confirm 1";
    assert_output(
        &run_on_scenario(&model, optimize_command),
        3,
        "capacity is assumed: nodes.app.concurrency",
    );
    assert_output(
        &run_on_scenario(&model, "sweep --over global.load=1,4 --seeds 1"),
        3,
        "for global.load=4: A pass is inconclusive",
    );
    assert_output(
        &run_on_scenario(&model, "sweep --over global.load=1,4 --seeds 1"),
        3,
        "The SLO is inconclusive at 4.",
    );
    assert_output(
        &run_on_scenario(&model, "run --set global.load=3 --set global.errors=50%"),
        1,
        "failed",
    );
    // Without a recorded rate, the workload's rate is the reference.
    model["recorded"] = json!({});
    assert_output(&run_on_scenario(&model, "run --set workload.users.rate=60/s"), 1, "3.0 times");
    // The first importer wrote no `recorded`.
    model["recorded"] = Value::Null;
    assert_output(&run_on_scenario(&model, "run"), 0, "passed");
}

#[test]
fn an_import_of_manifests_alone_is_recorded() {
    let model = run_with_stdin(&["model", "-"], b"services:\n  web: { image: shop/web }\n").json();
    assert!(model["recorded"].is_object(), "{model}");
}

#[test]
fn the_guess_of_an_author_counts_as_written() {
    let mut written = small_scenario();
    written["calls"] = json!({ "users->app": { "timeout": "7s", "label": "order" } });
    let mut guessed = written.clone();
    guessed["provenance"] = json!({ "nodes": "assumed", "calls": "assumed", "workload": "assumed", "objectives": "assumed" });
    for command in [
        "run --no-diagnosis --set global.load=2",
        "run --no-diagnosis --set workload.users.rate=150/s",
        "lint --seeds 1",
    ] {
        let [expected, found] = [&written, &guessed].map(|it| run_on_scenario(it, command));
        assert_eq!((found.stdout, found.stderr), (expected.stdout, expected.stderr), "{command}");
    }
    let report = run_on_scenario(&guessed, "report").stdout;
    assert!(!report.to_lowercase().contains("import"), "{report}");
    for product in ["envoy", "istio", "grpc"] {
        let output = run_on_scenario(&guessed, &format!("export --as {product}"));
        assert_output(&output, 0, "7s");
        assert_output(&output, 0, "- timeout: assumed (users->app)");
    }
}

#[test]
fn assumed_slos_and_a_failed_fit_are_reported() {
    let mut model = small_scenario();
    model["provenance"] = json!({ "objectives": "assumed" });
    model["recorded"] = json!({ "fit": "failed" });
    for (command, exit_code) in [
        ("run", 1),
        ("compare --with replicas=3 --seeds 2", 3),
        ("optimize --over replicas=2 --seeds 1 --confirm 1", 3),
    ] {
        let output = run_on_scenario(&model, command);
        assert_output(&output, exit_code, "failed its fit");
        assert_output(&output, exit_code, "assumed");
    }
    model["recorded"] = json!({});
    let explicit_slo_run = run_on_scenario(&model, "run --set objectives.0.want=p99<=1s");
    assert!(
        explicit_slo_run.exit_code == 0 && !explicit_slo_run.stdout.contains("assumed"),
        "{}",
        explicit_slo_run.stdout
    );
    model["recorded"] = json!({ "rate": "fast" });
    assert_output(&run_on_scenario(&model, "run"), 2, "recorded.rate");
}

#[test]
fn placeholder_prices_are_marked_until_they_are_set() {
    for command in [
        "run --verbose",
        "compare --with replicas=3 --seeds 2",
        "sweep --over replicas=2,3 --seeds 1 --metric cost",
        "optimize --over replicas=2 --seeds 1 --confirm 1 --json",
    ] {
        assert_output(&run_on_scenario(&small_scenario(), command), 0, "placeholder prices");
        let priced_run =
            run_on_scenario(&small_scenario(), &format!("{command} --set nodes.app.price=$50"));
        assert!(
            priced_run.exit_code == 0
                && !(priced_run.stdout + &priced_run.stderr).contains("placeholder"),
            "{command}"
        );
    }
}

#[test]
fn an_export_has_no_assumed_policy() {
    let mut model = small_scenario();
    model["calls"] =
        json!({ "users->app": { "timeout": "7s", "connections": { "size": 9876, "idle": "1s" } } });
    model["provenance"] = json!({ "calls.users->app.connections.size": "assumed" });
    model["recorded"] = json!({});
    for product in ["envoy", "istio", "grpc"] {
        let output = run_on_scenario(&model, &format!("export --as {product}"));
        assert_output(&output, 0, "assumed connections.size");
        assert_output(&output, 0, "7s");
        for assumed_value in ["9876", "attempts", "round_robin", "no limit"] {
            assert!(
                !output.stdout.to_lowercase().contains(assumed_value),
                "{assumed_value}: {}",
                output.stdout
            );
        }
    }
    model["calls"]["users->app"]["retry"] = json!({ "attempts": 1 });
    assert_eq!(
        run_on_scenario(&model, "export --as istio").stdout.matches("attempts: 0").count(),
        1
    );
}

/// Each worker handles 40 of the 100 events per second, so three workers are needed.
#[test]
fn the_optimizer_rejects_a_growing_backlog() {
    for step in
        [json!({ "publish": "jobs", "to": "bus" }), json!({ "async": [[{ "call": "worker" }]] })]
    {
        let mut model = small_scenario();
        model["duration"] = json!("10s");
        model["workload"]["users"]["rate"] = json!("100/s");
        model["nodes"]["app"]["handlers"]["any"] = json!([step]);
        if step.get("publish").is_some() {
            model["nodes"]["bus"] = json!({ "kind": "broker", "topics": { "jobs": { "to": ["worker"], "parallel": 32 } } });
        }
        model["nodes"]["worker"] = json!({ "kind": "service", "concurrency": 2, "handlers": { "any": [{ "work": "exp(50ms)" }] } });
        let result = run_on_scenario(
            &model,
            "optimize --over nodes.worker.replicas=1..4 --seeds 3 --confirm 3 --json",
        )
        .json();
        assert_eq!(result["winner"]["settings"]["nodes.worker.replicas"], "3", "{result}");
        assert!(result["designs"][1]["reason"].to_string().contains("keeps growing"));
    }
}

/// By the utilisation law, the capacity is the traced 20 requests/s divided by the utilisation of the two cores.
#[test]
fn cpu_usage_gives_the_capacity_of_the_utilisation_law() {
    for (millicores, capacity) in [(50, 400.0), (200, 100.0)] {
        let mut model =
            short_model(&import_model("law", &one_core_limit(), &kubectl_top_output(millicores)));
        model["objectives"] = json!([{ "want": "availability >= 99%" }]);
        assert_output(&run_on_scenario(&model, "run --set global.load=3"), 0, "passed");
        model["workload"]["users"] = json!({ "loop": "closed", "to": "app", "users": 24, "think": "0s", "mix": model["workload"]["users"]["mix"] });
        let throughput =
            run_on_scenario(&model, "run --json").json()["summary"]["throughput"].as_f64().unwrap();
        assert!((throughput / capacity - 1.0).abs() < 0.08, "{throughput} instead of {capacity}");
    }
}

/// Each request takes 40 ms of CPU time, half of it outside its span, so the pods saturate at 2.5 times the load.
#[test]
fn cpu_time_outside_spans_counts_against_capacity() {
    let mut model =
        short_model(&import_model("background", &one_core_limit(), &kubectl_top_output(400)));
    model["objectives"] = json!([{ "want": "p99 <= 400ms" }]);
    // The made-up traces lack the contention that this CPU usage implies.
    model["recorded"].as_object_mut().unwrap().remove("fit");
    assert_output(&run_on_scenario(&model, "run --set global.load=1.6"), 0, "passed");
    assert_output(&run_on_scenario(&model, "run --set global.load=4"), 1, "failed");
}

#[test]
fn capacity_needs_both_cpu_usage_and_a_limit() {
    for (resources, top, path) in [
        (json!({}), kubectl_top_output(50), "cpu.cores"),
        (one_core_limit(), String::new(), ".work"),
        (one_core_limit(), kubectl_top_output(1500), ".work"),
    ] {
        let model = short_model(&import_model("partial", &resources, &top));
        assert_output(
            &run_on_scenario(&model, "run --set global.load=2"),
            1,
            &format!("{path}=VALUE"),
        );
    }
}

const DATE_LINE: &str = "Tue Mar  3 10:15:00 UTC 2026\n";

#[test]
fn kubectl_top_output_is_found_in_a_folder_in_any_encoding() {
    let folder = tempfile::tempdir().unwrap();
    let text = format!("\u{feff}{DATE_LINE}{}", kubectl_top_output(50));
    let bytes: Vec<_> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    std::fs::write(folder.path().join("top.txt"), bytes).unwrap();
    let output = crate::harness::netsplit(&["model", folder.path().to_str().unwrap()]);
    assert_output(&output, 2, "with the `kubectl top` output");
}

#[test]
fn a_new_model_uses_the_standard_terms() {
    let model = import_model("terms", &one_core_limit(), "").json();
    assert!(model["slos"].is_array() && model["objectives"].is_null());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_layouts_of_kubectl_top_are_read_or_refused() {
    let per_container_output = "NAMESPACE POD NAME CPU(cores) MEMORY(bytes)\r\nshop app-0 app 100m 9Mi\r\nshop app-0 istio-proxy 70m 9Mi\r\n";
    let usage_note = "app uses 100m of CPU, which is 5.00 ms per request";
    let second_sample = kubectl_top_output(80);
    let (_, rows) = second_sample.split_once('\n').unwrap();
    for (text, code, message) in [
        (kubectl_top_output(20) + &kubectl_top_output(80), 0, usage_note),
        (
            kubectl_top_output(50) + "app-db-0 900m 9Mi\n ________ ________\n 1000m 27Mi\n",
            0,
            usage_note,
        ),
        (kubectl_top_output(50) + "app-backup-q8z2m 9m 9Mi\n", 0, usage_note),
        (kubectl_top_output(50) + "app-debug 9m 9Mi\n", 0, usage_note),
        (kubectl_top_output(20) + rows, 0, usage_note),
        (kubectl_top_output(20) + " ____ ____\n 40m 18Mi\n" + rows, 0, usage_note),
        (
            format!("{DATE_LINE}$ kubectl top pods\n{}{DATE_LINE}{rows}", kubectl_top_output(20)),
            0,
            usage_note,
        ),
        (format!("{DATE_LINE}{rows}"), 2, "line 2: expected the header"),
        (kubectl_top_output(50) + "app-1 50m\n", 2, "line 4: expected"),
        (per_container_output.to_owned(), 0, usage_note),
        (format!("{per_container_output}test app-0 app 1m 9Mi\n"), 0, "several namespaces"),
        (kubectl_top_output(50) + "app-1 -5m 9Mi\n", 2, "line 4: expected"),
        ("app-0 50m 9Mi\n".to_owned(), 2, "--no-headers"),
        ("NAME CPU(cores) CPU% MEMORY(bytes)\n".to_owned(), 2, "top nodes"),
    ] {
        let output = import_model("layouts", &one_core_limit(), &text);
        assert_output(&output, code, message);
    }
}

#[test]
fn kubectl_top_output_alone_is_refused() {
    assert_output(
        &run_with_stdin(&["model", "-"], kubectl_top_output(50).as_bytes()),
        2,
        "expected traces and manifests",
    );
}

#[test]
fn editing_an_assumed_value_clears_the_assumption() {
    let mut model = short_model(&import_model("edited", &json!({}), ""));
    model["nodes"]["app"]["concurrency"] = json!(16);
    model["objectives"] = json!([{ "want": "p50 <= 1s" }, { "want": "availability >= 99%" }]);
    let output = run_on_scenario(&model, "run --set global.load=3");
    assert_output(&output, 0, "This SLO is assumed");
    let mut slo_lines = output.stdout.lines().filter(|line| line.contains("p50 <= 1s"));
    assert!(slo_lines.all(|line| !line.contains("assumed")), "{}", output.stdout);
}

#[test]
fn the_optimizer_rejects_capacity_just_below_the_load() {
    // Four workers handle 4 / 105 ms = 38.1 jobs/s.
    let design = json!({
        "v": 1, "duration": "18s",
        "nodes": {
            "u": { "kind": "client" },
            "api": { "kind": "service", "handlers": { "any": [{ "publish": "j", "to": "mq" }] } },
            "mq": { "kind": "broker", "topics": { "j": { "to": ["ocr"], "parallel": 16 } } },
            "ocr": { "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "105ms" }] } },
        },
        "workload": { "u": { "loop": "open", "to": "api", "rate": "40/s" } },
        "objectives": [{ "want": "availability >= 99%" }],
    });
    let output =
        run_on_scenario(&design, "optimize --over nodes.ocr.replicas=3..6 --seeds 3 --confirm 3");
    assert_output(&output, 0, "design: nodes.ocr.replicas=5");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_declared_retry_of_a_traced_insert_may_write_twice() {
    for (verb, is_flagged) in [("INSERT", true), ("SELECT", false)] {
        let trace = |index: u64| {
            let span = |id: &str, name: &str, kind: &str| {
                json!({
                    "traceId": format!("{index:x}"), "id": id, "name": name, "kind": kind,
                    "timestamp": index * 50_000, "duration": 20_000, "localEndpoint": { "serviceName": "app" },
                })
            };
            let mut query = span("2", verb, "CLIENT");
            query["parentId"] = json!("1");
            query["tags"] = json!({ "db.system": "postgresql" });
            [span("1", "get /", "SERVER"), query]
        };
        let traces: Value = (1..=50).flat_map(trace).collect();
        let model = run_with_stdin(&["model", "-"], traces.to_string().as_bytes()).json();
        let retry = "--set calls.app->postgresql.retry.attempts=3";
        let report = run_on_scenario(&model, "report --set duration=6s").stdout;
        assert!(!is_flagged || !report.contains("app->postgresql.retry"), "{report}");
        let output = run_on_scenario(&model, &format!("lint --seeds 0 {retry}"));
        assert_eq!(output.stdout.contains("[retry-twice]"), is_flagged, "{}", output.stdout);
    }
}

#[test]
fn optimize_confirms_no_design_that_is_fast_because_it_fails() {
    let mut design = small_scenario();
    design["objectives"] = json!([{ "want": "p99 <= 1s" }]);
    let optimize_command = "optimize --over replicas=1,2 --seeds 1 --confirm 1";
    assert_eq!(run_on_scenario(&design, optimize_command).exit_code, 0);
    let failing_run =
        run_on_scenario(&design, &format!("{optimize_command} --set global.errors=50%"));
    assert_output(&failing_run, 3, "counted as too slow");
}
