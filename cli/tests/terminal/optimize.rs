//! `optimize`, checked against queueing theory and exhaustive search.

use serde_json::{Value, json};

use crate::harness::{CliOutput, netsplit, run_with_stdin, write_temp_file};

/// Runs a command on a scenario. `flags` is split at spaces.
fn run_on_scenario(command: &str, scenario: &Value, flags: &str) -> CliOutput {
    let arguments: Vec<_> = [command, "-"].into_iter().chain(flags.split(' ')).collect();
    run_with_stdin(&arguments, scenario.to_string().as_bytes())
}

/// Builds a scenario with single-threaded replicas whose mean service time is 20 ms.
fn service_scenario(rate: u32, objectives: &[&str]) -> Value {
    let objectives: Vec<_> = objectives.iter().map(|want| json!({ "want": want })).collect();
    json!({
        "v": 1,
        "duration": "4s",
        "network": { "latency": "0s" },
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "exp(20ms)" }] } }
        },
        "calls": { "users->app": { "timeout": "1s", "retry": { "attempts": 1 } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": format!("{rate}/s") } },
        "objectives": objectives
    })
}

/// The mean response time of an M/M/c queue, in service times, by the Erlang C formula.
fn erlang_response_time(servers: u32, load: f64) -> f64 {
    let idle_servers = f64::from(servers) - load;
    if idle_servers <= 0.0 {
        return f64::INFINITY;
    }
    let mut term = 1.0;
    let mut sum = 0.0;
    for busy in 1..=servers {
        sum += term;
        term *= load / f64::from(busy);
    }
    let queueing_term = term * f64::from(servers) / idle_servers;
    1.0 + queueing_term / (sum + queueing_term) / idle_servers
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn optimal_thread_count_matches_erlang_c() {
    for rate in [110, 250, 400, 600] {
        let offered_load = f64::from(rate) * 0.02;
        let expected = (1..16).find(|servers| erlang_response_time(*servers, offered_load) <= 1.4);
        let mut scenario = service_scenario(rate, &["mean <= 28ms"]);
        scenario["duration"] = json!("60s");
        let flags = "--over nodes.app.concurrency=1..16 --seeds 3 --confirm 3 --json";
        let result = run_on_scenario("optimize", &scenario, flags).json();
        let winning_threads = &result["winner"]["settings"]["nodes.app.concurrency"];
        assert_eq!(*winning_threads, expected.unwrap().to_string(), "{rate}/s");
        assert_eq!(result["equal_costs"], true);
    }
}

/// Compares the optimizer with a sweep of every design on its 20 shared and 20 fresh seeds. Returns which designs pass.
fn assert_matches_exhaustive_search(scenario: &Value, over: &str) -> Vec<bool> {
    let flags = format!("{over} --seeds 40 --metric cost --output json");
    let sweep = run_on_scenario("sweep", scenario, &flags).stdout;
    let rows: Result<Vec<Value>, _> = sweep.lines().map(serde_json::from_str).collect();
    let rows = rows.expect("every row is JSON");
    let all_pass = |runs: &[Value]| {
        runs.iter().all(|run| run["violated"] == false && run["undecided"] == false)
    };
    let cost = |runs: &[Value]| -> f64 {
        let shared_seed_runs = runs[..20].iter();
        shared_seed_runs.map(|run| run["cost"].as_f64().expect("every run has a cost")).sum()
    };
    let passing_designs = rows.chunks(40).filter(|runs| all_pass(runs));
    let expected =
        passing_designs.min_by(|a, b| cost(a).total_cmp(&cost(b))).expect("a design passes");

    let result = run_on_scenario("optimize", scenario, &format!("{over} --json")).json();
    assert_eq!(result["holds"], "yes");
    let frontier = result["frontier"].as_array().expect("the frontier is a list");
    assert!(frontier.len() > 1);
    for pair in frontier.windows(2) {
        let [cost, latency] =
            ["cost", "latency"].map(|key| (pair[0][key].as_f64(), pair[1][key].as_f64()));
        assert!(cost.0 < cost.1, "{pair:?}");
        assert!(latency.0 > latency.1 || pair[0]["status"] == "failed", "{pair:?}");
    }
    for (name, value) in result["winner"]["settings"].as_object().expect("there is a winner") {
        assert_eq!(expected[0][name], *value, "{name}");
    }
    // An exhaustive search needs only the shared seeds: half of the sweep.
    let runs = result["runs"]["total"].as_u64().expect("runs are counted");
    let exhaustive_runs = rows.len() as u64 / 2;
    assert_eq!(result["runs"]["exhaustive"], exhaustive_runs);
    assert!(runs * 5 <= exhaustive_runs, "{runs} of {exhaustive_runs}");
    rows.chunks(40).map(all_pass).collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn replicas_and_retries_under_a_crash_match_exhaustive_search() {
    let mut scenario = service_scenario(60, &["availability >= 99%", "p90 <= 150ms"]);
    scenario["faults"] =
        json!([{ "fault": "crash", "at": "1s", "lasts": "2s", "target": "app/1" }]);
    let over_flags = "--over nodes.app.replicas=1..12 --over calls.users->app.retry.attempts=1..3";
    assert_matches_exhaustive_search(&scenario, over_flags);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn two_tiers_with_different_prices_match_exhaustive_search() {
    let mut scenario = service_scenario(80, &["mean <= 80ms"]);
    scenario["nodes"]["back"] = scenario["nodes"]["app"].clone();
    scenario["nodes"]["back"]["price"] = json!("$130");
    scenario["nodes"]["app"]["handlers"]["any"] = json!([{ "work": "5ms" }, { "call": "back" }]);
    let over_flags = "--over nodes.app.replicas=2..8 --over nodes.back.replicas=1..6";
    assert_matches_exhaustive_search(&scenario, over_flags);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_non_monotonic_space_matches_exhaustive_search() {
    // Too few replicas queue requests. Too many overload the backend, which has no queue.
    let mut scenario = service_scenario(80, &["availability >= 99.9%", "mean <= 100ms"]);
    scenario["nodes"]["back"] = scenario["nodes"]["app"].clone();
    scenario["nodes"]["back"]["queue"] = json!(0);
    scenario["nodes"]["app"]["handlers"]["any"] = json!([{ "call": "back" }]);
    let over_flags = "--over nodes.back.concurrency=3,4 --over nodes.app.replicas=1..16";
    let passes = assert_matches_exhaustive_search(&scenario, over_flags);
    assert!(!passes[16] && passes[19] && !passes[31], "{passes:?}");
}

#[test]
fn a_measured_cost_decides_between_autoscalers() {
    let mut scenario = service_scenario(100, &["availability >= 50%"]);
    scenario["duration"] = json!("40s");
    scenario["nodes"]["app"]["replicas"] = json!(4);
    scenario["nodes"]["app"]["autoscale"] = json!({ "min": 2, "max": 12, "period": "2s" });
    let flags = "--over nodes.app.autoscale.target=20%,30%,60% --seeds 8 --confirm 2 --json";
    let result = run_on_scenario("optimize", &scenario, flags).json();
    assert_eq!(result["winner"]["settings"]["nodes.app.autoscale.target"], "60%");
    let costly_design = &result["designs"][0];
    assert!(costly_design["cost"].as_f64() > result["winner"]["cost"].as_f64());
    assert_eq!(costly_design["runs"], 3, "it is dropped after the fewest paired runs");
}

#[test]
fn a_failed_confirmation_tries_the_next_design_and_widens_the_bound() {
    let scenario = service_scenario(100, &["p99 <= 200ms"]);
    let flags = "--over nodes.app.replicas=1..12 --seeds 1 --confirm 30";
    let [serial, parallel] = [1, 3].map(|jobs| {
        run_on_scenario("optimize", &scenario, &format!("{flags} --json --jobs {jobs}"))
    });
    assert_eq!((serial.exit_code, &serial.stdout), (0, &parallel.stdout));
    let confirmation = &serial.json()["confirmation"];
    let attempts = confirmation["attempts"].as_f64().unwrap();
    assert!(attempts > 1.0 && confirmation["first_seed"] == 2, "{confirmation}");
    // If the true pass rate equals the bound, the probability of 30 passes is this attempt's significance level.
    let min_pass_rate = confirmation["min_pass_rate"].as_f64().unwrap();
    let alpha: f64 = [min_pass_rate; 30].iter().product();
    assert!((alpha * attempts * (attempts + 1.0) - 0.05).abs() < 1e-6);

    let lenient_run =
        run_on_scenario("optimize", &scenario, &format!("{flags} --json --pass-rate 50%"));
    assert!(
        lenient_run.json()["winner"]["cost"].as_f64() < serial.json()["winner"]["cost"].as_f64()
    );
}

#[test]
fn the_printed_command_and_the_link_run_the_winner() {
    let path = write_temp_file(
        "optimize it.json",
        service_scenario(100, &["p90 <= 100ms"]).to_string().as_bytes(),
    );
    let base_args =
        ["optimize", &path, "--over", "nodes.app.replicas=1..8", "--set", "global.load=1.2"];
    let svg = write_temp_file("frontier.svg", b"");
    let text = netsplit(&[&base_args[..], &["--svg", &svg]].concat()).stdout;
    let chart = std::fs::read_to_string(svg).unwrap();
    assert!(chart.contains("Frontier of p90"), "{chart}");
    assert!(text.contains("20 of 20 fresh seeds") && text.contains("* winner"), "{text}");
    let result = netsplit(&[&base_args[..], &["--json"]].concat()).json();
    let command = result["command"].as_str().unwrap();
    assert!(text.contains(command), "{text}");
    let words = shlex::split(command).unwrap();
    let words: Vec<_> = words[1..].iter().map(String::as_str).collect();
    let run = netsplit(&[&words[..], &["--json"]].concat());
    assert_eq!((run.exit_code, &run.json()["summary"]["cost"]), (0, &result["winner"]["cost"]));
    let link_run = netsplit(&["run", result["link"].as_str().unwrap(), "--json"]);
    assert_eq!(link_run.json()["summary"], run.json()["summary"]);
}

#[test]
fn the_closest_design_is_reported_if_no_design_passes() {
    let output = run_on_scenario(
        "optimize",
        &service_scenario(100, &["p99 <= 1ms"]),
        "--over nodes.app.replicas=1,9,2",
    );
    assert_eq!(output.exit_code, 1, "{}", output.stderr);
    for part in
        ["No design meets", "Closest design: nodes.app.replicas=9", "p99 <= 1ms failed with"]
    {
        assert!(output.stdout.contains(part), "{}", output.stdout);
    }
}

#[test]
fn invalid_combinations_are_skipped_and_reported() {
    let over_flags = "--over slots=1,3 --over replicas=2,4 --seeds 2 --confirm 2";
    let output = run_on_scenario("optimize", &crate::harness::small_scenario(), over_flags);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    assert!(output.stdout.contains("Skipped 1 invalid combination"), "{}", output.stdout);
}

#[test]
fn invalid_searches_are_refused() {
    let scenario = service_scenario(10, &["p99 <= 1s"]);
    for (flags, message) in [
        ("--set objectives=[]", "at least one SLO"),
        ("--set nodes.app.price=$0", "every design is free"),
        ("--over nodes.app.replica=1..3", "nodes.app.replica"),
        ("--over nodes.app.concurrency=0..3", "nodes.app.concurrency"),
        ("--over nodes.app.queue=1..9000", "found 3 x 9000"),
        ("--over nodes.app.replicas=4", "twice"),
        ("--minimize price", "expected a metric"),
        ("--pass-rate 120%", "1% to 100%"),
        ("--pass-rate 0%", "--pass-rate"),
        (
            "--over nodes.app.queue=1..9000 --over nodes.app.threads=1..90",
            "at most 10000 combinations",
        ),
    ] {
        let output = run_on_scenario(
            "optimize",
            &scenario,
            &format!("--over nodes.app.replicas=1..3 {flags}"),
        );
        assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{flags}");
        assert!(output.stderr.contains(message), "{flags}: {}", output.stderr);
    }
}

#[test]
fn a_design_cannot_win_by_lacking_the_target_of_a_fault() {
    // The base scenario has one replica, so the fault on `app/2` has no target there either.
    let mut scenario = service_scenario(5, &["availability >= 10%"]);
    scenario["faults"] = json!([{ "fault": "crash", "at": "1s", "target": "app/2" }]);
    let flags = "--over nodes.app.replicas=1,2,2,3 --seeds 2 --confirm 2 --json";
    let result = run_on_scenario("optimize", &scenario, flags).json();
    assert_eq!(result["winner"]["settings"]["nodes.app.replicas"], "2");
    assert_eq!(result["designs"].as_array().unwrap().len(), 3);
    for (flags, problem) in [
        ("--over nodes.app.replicas=1..1", "no such instance"),
        (
            "--over nodes.app.replicas=2..3 --minimize goodput",
            "lower values of this metric are not better",
        ),
    ] {
        let output = run_on_scenario("optimize", &scenario, flags);
        assert!(output.stderr.contains(problem), "{}", output.stderr);
    }
}

#[test]
fn the_closest_design_has_the_smallest_gap_to_a_bound_of_100_percent() {
    let mut scenario = service_scenario(150, &["availability >= 100%"]);
    scenario["faults"] =
        json!([{ "fault": "crash", "at": "2s", "lasts": "100ms", "target": "app" }]);
    let result =
        run_on_scenario("optimize", &scenario, "--over nodes.app.replicas=1,8 --json").json();
    assert_eq!(result["closest"]["cost"], 400.0);
}

#[test]
fn the_frontier_refuses_a_metric_for_which_higher_is_better() {
    let scenario = service_scenario(50, &["p99 <= 1s"]);
    let result =
        run_on_scenario("optimize", &scenario, "--over nodes.app.replicas=1,2 --latency goodput");
    assert_eq!(result.exit_code, 2);
    assert!(result.stderr.contains("lower values are better"), "{}", result.stderr);
}
