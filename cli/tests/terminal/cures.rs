//! A fix removes the mechanism of a failure, instead of outlasting its one fault.

use serde_json::{Value, json};

use crate::harness::run_with_stdin;

const LEDGER: &str = "ledger: { kind: database, rows: 100, values: { n: 0 }, transactions: { add: [{ write: { n: n + 1 } }] } }";

/// A design whose users send 30 requests per second to `app`.
fn design(nodes: &str, mix: &str, rest: &str) -> String {
    format!(
        "v: 1\nduration: 10s\ncool_down: 3s\nnodes: {{ users: {{ kind: client }}, {nodes} }}\n\
         workload: {{ users: {{ loop: open, to: app, rate: 30/s, mix: {{ {mix} }} }} }}\n{rest}"
    )
}

fn app(keys: &str, steps: &str) -> String {
    format!("app: {{ kind: service, {keys}, handlers: {{ any: [{steps}] }} }}")
}

/// The fix of each failed SLO.
fn fixes(design: &str) -> Vec<Value> {
    let report = run_with_stdin(&["run", "-", "--json"], design.as_bytes()).json();
    report["diagnosis"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|answer| answer["fix"].clone())
        .collect()
}

#[test]
fn a_check_of_correctness_gets_a_guarantee() {
    let write = "{ transaction: add, at: ledger }";
    let locked =
        app("replicas: 2", &format!("{{ locked: locks, do: [{{ work: 150ms }}, {write}] }}"));
    let double_write = (
        app("threads: 100", write),
        "calls: { app->ledger: { timeout: 500ms, retry: { attempts: 5 } } }\nslos: [duplicates = 0]",
        "ledger",
        "nodes.ledger.idempotency={}",
    );
    let stale_holder = (
        locked + ", locks: { kind: locks, lease: 1s }",
        "slos: [mutual-exclusion]",
        "app/1",
        "nodes.ledger.fencing=true",
    );
    for (nodes, rest, paused, cure) in [double_write, stale_holder] {
        let rest =
            format!("{rest}\nfaults: [{{ fault: pause, target: {paused}, at: 4s, duration: 2s }}]");
        let text = design(&format!("{nodes}, {LEDGER}"), "reads: 0%, keys: 12", &rest);
        assert_eq!(fixes(&text)[0]["set"], json!([cure]));
    }
}

#[test]
fn a_policy_comes_before_capacity() {
    let rest = "calls: { users->app: { timeout: 1s } }\nslos: [availability >= 97%]\n\
                faults: [{ fault: slow, target: app/2, at: 0s, factor: 12 }]";
    let text = design(&app("replicas: 3, threads: 1", "{ work: 20ms }"), "reads: 0%", rest);
    assert_eq!(fixes(&text)[0]["set"], json!(["calls.users->app.balance=least-outstanding"]));
}

#[test]
fn all_slos_share_one_value_of_a_setting() {
    // The load keeps 3.3 threads busy, so four serve every request, but with a queue.
    let rest = "calls: { users->app: { timeout: 2s } }\nslos: [availability >= 99%, p99 <= 200ms]";
    let fixes = fixes(&design(&app("threads: 2", "{ work: 110ms }"), "reads: 0%", rest));
    assert_eq!([&fixes[0]["set"], &fixes[1]["set"]], [&json!(["nodes.app.concurrency=8"]); 2]);
}

#[test]
fn a_fix_says_if_it_only_outlasts_this_fault() {
    let rest = "calls: { users->app: { timeout: 100ms } }\nslos: [availability >= 99%]\n\
                faults: [{ fault: slow, target: app, at: 2s, duration: 2s, factor: 25 }]";
    let fix = &fixes(&design(&app("threads: 500", "{ work: 10ms }"), "reads: 0%", rest))[0];
    assert!(
        fix["text"].to_string().contains("but not if the trigger is three times as strong"),
        "{fix}"
    );
}

#[test]
fn a_handler_with_a_dot_in_its_name_gets_a_fix() {
    let nodes = "app: { kind: service, handlers: { a.b: [{ repeat: 10, do: [{ call: db }] }] } }, db: { kind: store }";
    let text = design(nodes, "requests: [a.b]", "requests: { a.b: {} }\nslos: [p99 <= 12ms]");
    let fix = &fixes(&text)[0];
    let arguments = ["run", "-", "--set", fix["set"][0].as_str().expect("a setting")];
    assert_eq!(run_with_stdin(&arguments, text.as_bytes()).exit_code, 0, "{fix}");
}

#[test]
fn one_request_type_is_not_saved_by_failing_another_all_the_time() {
    let nodes = "app: { kind: service, threads: 10, handlers: { a: [{ call: back }], b: [{ work: 5ms }] } }, \
                 back: { kind: service, threads: 500, handlers: { any: [{ wait: 20ms }] } }";
    let rest = "requests: { a: {}, b: {} }\nslos: [p99 of b <= 100ms]\nfaults: [{ fault: pause, target: back, at: 3s, duration: 2s }]";
    let fix = &fixes(&design(nodes, "requests: [a, b]", rest))[0];
    assert_eq!(fix["set"], json!(["calls.app->back.bulkhead.permits=5"]));
}

#[track_caller]
fn assert_sets(design: &str, setting: &str) {
    let fix = &fixes(design)[0];
    assert!(fix["set"].to_string().contains(setting), "{fix}");
}

#[test]
fn a_replica_that_is_killed_gets_the_cure_of_its_killer() {
    let startup =
        |boot: &str| format!("startup: {{ boot_time: {boot}, period: 200ms, backoff: 200ms }}");
    let crash = |target: &str| {
        format!(
            "faults: [{{ fault: crash, target: {target}, at: 1s, duration: 2s }}]\nslos: [no-crash-loop]"
        )
    };
    assert_sets(
        &design(&app(&startup("1s"), "{ work: 1ms }"), "", &crash("app")),
        "startup.failures=15",
    );
    let small = format!("threads: 1, out_of_memory: {{ requests: 15 }}, {}", startup("100ms"));
    assert_sets(
        &design(&app(&small, "{ work: 50ms }"), "", "slos: [no-crash-loop]"),
        "app.queue=5",
    );
    let probed = format!(
        "db: {{ kind: store }}, app: {{ kind: service, {}, liveness: {{ endpoint: a.b, period: 200ms, timeout: 100ms, failures: 1 }}, \
         handlers: {{ any: [{{ work: 1ms }}], a.b: [{{ call: db }}] }} }}",
        startup("100ms")
    );
    assert_sets(&design(&probed, "", &crash("db")), "liveness.check=tcp");
}

#[test]
fn a_pinned_connection_gets_balancing_instead_of_capacity() {
    let rest =
        "calls: { users->app: { connections: { size: 1, streams: 500 } } }\nslos: [p99 <= 200ms]";
    assert_sets(
        &design(&app("replicas: 4, threads: 1", "{ work: 40ms }"), "", rest),
        "per_instance=true",
    );
}

#[test]
fn a_noisy_neighbour_gets_isolation_or_no_fix() {
    let slo = "requests: { a: { weight: 29 }, b: {} }\nslos: [p95 of a <= 50ms]";
    let flood = "app: { kind: service, threads: 100, handlers: { a: [{ call: db }], b: [{ async: [job] }] } }, \
                 job: { kind: service, handlers: { any: [{ fan_out: db, calls: 60 }] } }, db: { kind: store, threads: 1, read: 5ms }";
    let flood = design(flood, "requests: [a, b]", slo);
    assert_eq!(fixes(&flood), [Value::Null]);
    assert_sets(&flood.replace("weight: 29", "weight: 29, priority: 1"), "db.queueing.order");
    let shared =
        "app: { kind: service, threads: 1, handlers: { a: [{ work: 5ms }], b: [{ work: 5ms }] } }";
    let rest = format!(
        "{slo}\nfaults: [{{ fault: set, at: 1s, path: nodes.app.handlers.b.0.work, value: 600ms }}]"
    );
    assert_eq!(fixes(&design(shared, "requests: [a, b]", &rest)), [Value::Null]);
}

#[test]
fn lint_extends_the_fix_of_the_slos_to_the_other_verdicts() {
    let nodes = app("threads: 1", "{ work: 50ms }, { call: db }")
        + ", db: { kind: store, replication: { mode: leader-follower, reads: any, lag: 300ms } }";
    let text = design(&nodes, "keys: 3", "slos: [p99 <= 200ms]");
    let report = run_with_stdin(&["lint", "-", "--seeds", "1"], text.as_bytes()).stdout;
    let fixes: Vec<_> = report.lines().filter(|line| line.starts_with("    Fix: ")).collect();
    assert!(fixes[0].contains("threads") && !fixes[0].contains("leader"), "{report}");
    assert!(
        fixes[1].contains("threads") && fixes[1].contains("read from the leader of db"),
        "{report}"
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_third_voter_is_the_first_change_although_an_election_remains() {
    let nodes = "app: { kind: store, replication: { mode: raft, replicas: 2 } }";
    let rest = "calls: { users->app: { timeout: 500ms, retry: { attempts: 3 } } }\nslos: [availability >= 95%]";
    let text = design(nodes, "", rest).replace("duration: 10s", "duration: 30s");
    let report = run_with_stdin(&["report", "-", "--fixes", "1"], text.as_bytes()).stdout;
    assert!(report.contains("Fix 1: Run 3 replicas of app."), "{report}");
}

#[test]
fn a_report_names_every_slo_within_thirty_lines() {
    for count in [4, 7, 16] {
        let list =
            |item: &dyn Fn(u32) -> String| (0..count).map(item).collect::<Vec<_>>().join(", ");
        let nodes = format!(
            "app: {{ kind: service, handlers: {{ {} }} }}, {}",
            list(&|index| format!("r{index}: [{{ call: s{index} }}]")),
            list(&|index| format!("s{index}: {{ kind: store, read: 20ms }}")),
        );
        let slos = list(&|index| format!("p50 of r{index} <= 9ms, p50 of r{index} <= 1s"));
        let rest =
            format!("requests: {{ {} }}\nslos: [{slos}]", list(&|index| format!("r{index}: {{}}")));
        let text =
            design(&nodes, &format!("requests: [{}]", list(&|index| format!("r{index}"))), &rest);
        let report = run_with_stdin(&["run", "-"], text.as_bytes()).stdout;
        assert!(report.lines().count() <= 30, "{report}");
        assert!(slos.split(", ").all(|slo| report.contains(slo)), "{report}");
        assert!(report.matches("Cause:").count() >= count.min(8) as usize, "{report}");
    }
}
