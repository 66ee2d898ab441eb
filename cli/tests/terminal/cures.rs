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
                faults: [{ fault: slow, target: app, at: 2s, duration: 2s, factor: 100 }]";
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
