//! Tests that metrics treat the measurement window, failed requests and unfinished requests as documented.

use netsplit_base::panel::Badge;
use netsplit_base::summary::{Chart, NodeSummary};
use netsplit_base::time::Instant;
use netsplit_replay::replay::Replay;
use serde_json::{Value, json};

use super::*;

/// Open-loop users that call one service at `rate`.
fn scenario(rate: &str, service: &Value, changes: &[(&str, Value)]) -> Document {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "20s", "warm_up": "5s", "cool_down": "2s",
        "nodes": { "users": { "kind": "client" }, "app": service },
        "network": { "latency": "0.1ms" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": rate, "arrivals": "constant" } }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

fn service(work: &str, concurrency: u32, replicas: u32) -> Value {
    json!({ "kind": "service", "replicas": replicas, "concurrency": concurrency, "handlers": { "any": [{ "work": work }] } })
}

fn metric_value(summary: &Summary, id: &str) -> f64 {
    summary.metric(id).unwrap().value.unwrap()
}

fn node_summary<'a>(summary: &'a Summary, name: &str) -> &'a NodeSummary {
    summary.nodes.iter().find(|node| node.node == name).unwrap()
}

fn chart<'a>(summary: &'a Summary, id: &str) -> &'a Chart {
    summary.charts.iter().find(|chart| chart.id == id).unwrap()
}

fn assert_near(actual: f64, expected: f64, tolerance: f64) {
    assert!((actual / expected - 1.0).abs() < tolerance, "{actual}, not {expected}");
}

#[test]
fn amplification_covers_only_the_measurement_window() {
    let error_faults =
        json!([{ "fault": "errors", "at": "5s", "lasts": "5s", "target": "app", "share": "30%" }]);
    let document = scenario(
        "1000/s",
        &service("1ms", 50, 1),
        &[
            ("cool_down", json!("10s")),
            ("calls", json!({ "users->app": { "retry": { "attempts": 4 } } })),
            ("faults", error_faults),
        ],
    );
    // With up to four attempts that each fail 30 % of the time, the mean is (1 - 0.3^4) / 0.7 attempts.
    assert_near(metric_value(&run(&document, 1).unwrap().summary, "amplification"), 1.417, 0.02);
}

#[test]
fn mean_queue_length_never_exceeds_the_maximum() {
    let summary = run(&scenario("100/s", &service("100ms", 1, 2), &[]), 1).unwrap().summary;
    let app = node_summary(&summary, "app");
    assert!(app.queue_mean > 700.0, "{}", app.queue_mean);
    assert!(app.queue_mean <= f64::from(app.queue_max));
    // An excess of 80 requests/s for 18 s is still queued at the end of the window.
    assert_near(f64::from(app.queue_max), 80.0 * 18.0, 0.02);
}

#[test]
fn node_statistics_cover_only_the_measurement_window() {
    let slowdown =
        json!([{ "fault": "slow", "at": "1s", "lasts": "1s", "target": "app", "factor": 10 }]);
    let document = scenario(
        "100/s",
        &service("100ms", 30, 1),
        &[("warm_up", json!("10s")), ("faults", slowdown)],
    );
    let summary = run(&document, 1).unwrap().summary;
    let app = node_summary(&summary, "app");
    assert_near(app.throughput, 100.0, 0.002);
    assert_near(app.time_in_node.unwrap(), 0.1, 1e-9);
    assert_near(app.utilisation.unwrap(), 1.0 / 3.0, 0.002);
    assert_eq!((app.queue_mean, app.queue_max), (0.0, 0));
}

#[test]
fn unfinished_requests_do_not_lower_mean_residence_time() {
    let document = scenario(
        "5/s",
        &service("700ms", 10, 1),
        &[("warm_up", json!("0s")), ("cool_down", json!("0s"))],
    );
    let summary = run(&document, 1).unwrap().summary;
    assert_near(node_summary(&summary, "app").time_in_node.unwrap(), 0.7, 1e-9);
    // An unfinished request that is already slower than the rest raises the mean.
    let stall = json!([{ "fault": "slow", "at": "10s", "target": "app", "factor": 1000 }]);
    let document = scenario("5/s", &service("700ms", 1000, 1), &[("faults", stall)]);
    let summary = run(&document, 1).unwrap().summary;
    assert!(node_summary(&summary, "app").time_in_node > Some(3.0));
}

#[test]
fn overall_latency_includes_failed_requests() {
    let host_crash = json!([{ "fault": "crash", "at": "10s", "target": "app/1", "scope": "host" }]);
    let changes = [("calls", json!({ "users->app": { "timeout": "1s" } })), ("faults", host_crash)];
    let document = scenario("100/s", &service("10ms", 50, 3), &changes);
    let mut document = document;
    document
        .set("objectives", json!([{ "want": "p99 <= 500ms" }, { "want": "p99_success <= 500ms" }]))
        .unwrap();
    let summary = run(&document, 1).unwrap().summary;
    assert_near(metric_value(&summary, "p99"), 1.0, 1e-6);
    assert!(metric_value(&summary, "p99_success") < 0.02);
    let [overall, successes] = &summary.objectives[..] else {
        panic!("there are two objectives");
    };
    assert_eq!((overall.holds, successes.holds), (CheckOutcome::No, CheckOutcome::Undecided));
    assert!(overall.says.starts_with("p99 latency is 1.00 s."), "{}", overall.says);
    assert!(successes.says.contains("This latency excludes the"), "{}", successes.says);
}

#[test]
fn a_truncated_run_is_checked_only_on_observed_data() {
    let document = scenario("1000/s", &service("exp(50ms)", 200, 1), &[("cool_down", json!("0s"))]);
    let plan = Arc::new(plan(&document).unwrap());
    let run_with_budget = |events| {
        let simulation = Simulation::new(Arc::clone(&plan), Seed(1)).with_budget(events);
        evaluate_recording(&plan, &simulation.run())
    };
    let full_run = run_with_budget(u64::MAX);
    let truncated_run = run_with_budget(30_000);
    assert!(truncated_run.truncated.is_some() && truncated_run.duration > truncated_run.window.1);
    assert_eq!(metric_value(&truncated_run, "availability"), 1.0);
    assert_near(metric_value(&truncated_run, "mean"), metric_value(&full_run, "mean"), 0.1);
    assert_near(metric_value(&truncated_run, "p99"), metric_value(&full_run, "p99"), 0.25);
}

#[test]
fn views_agree_and_show_no_future_events() {
    let crash = json!([{ "fault": "crash", "at": "10s", "lasts": "3s", "target": "app/1" }]);
    let document = scenario("200/s", &service("10ms", 10, 2), &[("faults", crash)]);
    let run = run(&document, 1).unwrap();
    let summary = run.summary.clone();
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    for seconds in [0.0, 0.3, 4.0, 9.9, 10.0, 10.05, 10.5, 12.0, 13.3, 20.0] {
        let frame = replay.frame(Instant::from_secs(seconds));
        let chart_value = |id: &str, line: usize| {
            let chart = chart(&summary, id);
            chart.lines[line].values[chart.place(seconds).unwrap()]
        };
        let nan_to_zero = |value: f64| if value.is_nan() { 0.0 } else { value };
        assert_eq!(frame.routes[0].rate, nan_to_zero(chart_value("attempts", 1)), "at {seconds}");
        let utilisation =
            f64::midpoint(frame.processes[0].utilisation, frame.processes[1].utilisation);
        assert!(
            (utilisation - nan_to_zero(chart_value("utilisation", 0))).abs() < 1e-9,
            "at {seconds}"
        );
        if seconds <= 10.0 {
            assert_eq!(frame.routes[0].failed, 0.0, "at {seconds}");
        }
    }
    let failure_ratio = |seconds| replay.frame(Instant::from_secs(seconds)).routes[0].failed;
    assert_near(failure_ratio(11.0), 0.5, 0.1);
    assert_eq!(failure_ratio(14.5), 0.0);
}

#[test]
fn unknown_outcomes_do_not_lower_availability() {
    let document = scenario("100/s", &service("1500ms", 500, 1), &[]);
    let summary = run(&document, 1).unwrap().summary;
    let [line] = &chart(&summary, "availability").lines[..] else {
        panic!("there is one line");
    };
    let known_values: Vec<_> = line.values.iter().filter(|value| !value.is_nan()).collect();
    assert!(known_values.len() > 50 && known_values.iter().all(|value| **value == 1.0));
    assert!(line.values[..10].contains(&1.0), "a request counts when it is sent");
}

#[test]
fn a_slow_process_shows_both_its_impairment_and_its_role_badge() {
    let slowdown = json!([{ "fault": "slow", "at": "5s", "target": "leader:app", "factor": 8 }]);
    let store = json!({ "kind": "store", "replication": { "mode": "raft", "replicas": 3 } });
    let run = run(&scenario("10/s", &store, &[("faults", slowdown)]), 1).unwrap();
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    let impaired_processes = |seconds| {
        let processes = replay.frame(Instant::from_secs(seconds)).processes;
        let impaired = processes.into_iter().filter(|process| !process.impairments.is_empty());
        impaired.collect::<Vec<_>>()
    };
    assert_eq!(impaired_processes(4.9), []);
    let [slow_process] = &impaired_processes(5.1)[..] else {
        panic!("one process is slow");
    };
    assert_eq!(slow_process.mark.as_ref().map(|mark| &*mark.badges), Some(&[Badge::Leader][..]));
    assert!(
        slow_process.impairments[0].says.contains("8x as long"),
        "{:?}",
        slow_process.impairments
    );
}

#[test]
fn protocol_messages_do_not_count_as_attempts() {
    let store = json!({ "kind": "store", "replication": { "mode": "raft", "replicas": 3 } });
    let summary = run(&scenario("10/s", &store, &[]), 1).unwrap().summary;
    let (peer_routes, call_routes): (Vec<_>, Vec<_>) =
        summary.routes.iter().partition(|route| route.messages.is_some());
    let [peer_route] = peer_routes[..] else {
        panic!("one route between replicas");
    };
    assert!(peer_route.messages > Some(1000));
    assert_eq!((peer_route.attempts, peer_route.originals), (0, 0));
    assert!(call_routes[0].attempts > 100);
    let line_names = |id: &str| {
        let lines = chart(&summary, id).lines.iter();
        lines.map(|line| line.name.clone()).collect::<Vec<_>>()
    };
    assert_eq!(line_names("attempts"), ["all", "users->app", "peak"]);
    assert_eq!(line_names("messages"), ["app->app"]);
}

fn line_values<'a>(summary: &'a Summary, id: &str) -> &'a [f64] {
    &summary.line_of(summary.metric(id).unwrap()).unwrap().1.values
}

#[test]
fn the_goodput_line_excludes_fallbacks() {
    let app = json!({ "kind": "service", "handlers": { "any": [{ "try": [{ "call": "extra" }], "else": [{ "work": "1ms" }] }] } });
    let crash = json!([{ "fault": "crash", "at": "10s", "target": "extra" }]);
    let document =
        scenario("50/s", &app, &[("nodes.extra", service("1ms", 5, 1)), ("faults", crash)]);
    let summary = run(&document, 1).unwrap().summary;
    let goodput = line_values(&summary, "goodput");
    let requests = chart(&summary, "answers");
    let [before, after] = [8.0, 15.0].map(|seconds| requests.place(seconds).unwrap());
    assert_near(goodput[before], 50.0, 0.01);
    assert_eq!(goodput[after], 0.0);
    assert_eq!(requests.lines[3].name, "fallback");
    assert_near(requests.lines[3].values[after], 50.0, 0.01);
}

#[test]
fn the_line_of_the_peak_reaches_the_peak() {
    let errors = json!([{ "fault": "errors", "at": "9.995s", "lasts": "200ms", "target": "app", "share": "100%" }]);
    let calls = json!({ "users->app": { "retry": { "attempts": 4 } } });
    let document =
        scenario("100/s", &service("0.1ms", 5, 1), &[("calls", calls), ("faults", errors)]);
    let summary = run(&document, 1).unwrap().summary;
    let highest = line_values(&summary, "peak").iter().copied().fold(0.0, f64::max);
    assert_near(highest, metric_value(&summary, "peak"), 1e-9);
    // For one chart interval, each request makes four attempts.
    assert_near(highest, 400.0, 0.01);
}
