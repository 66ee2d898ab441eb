//! Where the user's own setting is the bug, the cause names it and the fix changes it.

use serde_json::{Value, json};

use crate::harness::run_with_stdin;

/// The answer for a design in which users read from `app`, which calls `dep`.
fn answer(dep: &str, call: &str, rest: &str) -> Value {
    let design = format!(
        "v: 1\nduration: 30s\ncool_down: 5s\nnodes:\n  users: {{ kind: client }}\n\
         \x20 app: {{ kind: service, threads: 200, handlers: {{ any: [{{ call: dep }}] }} }}\n\
         \x20 dep: {{ kind: service, {dep} }}\ncalls: {{ app->dep: {{ {call} }} }}\n\
         workload: {{ users: {{ loop: open, to: app, rate: 50/s, users: 1, mix: {{ reads: 100% }} }} }}\n\
         slos: [availability >= 97%]\n{rest}"
    );
    run_with_stdin(&["run", "-", "--json"], design.as_bytes()).json()["diagnosis"][0].take()
}

const HANGS: &str = "threads: 400, handlers: { any: [{ wait: 'mix(90%: 30ms, 10%: 3s)' }] }";
const FAST: &str = "handlers: { any: [{ work: 2ms }] }";
const FLAKY: &str = "handlers: { any: [{ work: 2ms }, { fail: { '500': 2% } }] }";

#[test]
fn the_cause_names_the_setting_that_the_fix_changes() {
    let scarce = "replicas: 4, threads: 1, handlers: { any: [{ work: exp(30ms) }] }";
    for (dep, call, blame, fix) in [
        (
            HANGS,
            "timeout: 2s, deadline: 2s, retry: { attempts: 3 }",
            "The deadline of calls from app to dep leaves no time for a retry",
            &["timeout=500ms"][..],
        ),
        (
            HANGS,
            "timeout: 500ms, retry: { attempts: 3, on: [error] }",
            "The retry policy on calls from app to dep omits \u{201c}timeout\u{201d}",
            &[r#"retry.on=["error","timeout"]"#],
        ),
        (
            FLAKY,
            "breaker: { rate: { failures: 2% }, open_duration: 5s }",
            "The breaker's failure-rate threshold on calls from app to dep is too low (2 %)",
            &["breaker.rate.failures=50%"],
        ),
        (
            FAST,
            "limit: { by: fixed-window, limit: 1, window: 10ms }",
            "The rate limiter's window on calls from app to dep is too short (10 ms)",
            &["limit.window=1s", "limit.limit=100"],
        ),
        (scarce, "timeout: 1s, backups: 3", "is too high (3)", &["backups=1"]),
    ] {
        let answer = answer(dep, call, "");
        assert!(answer["cause"].as_str().is_some_and(|cause| cause.contains(blame)), "{answer}");
        let settings: Vec<_> = fix.iter().map(|it| format!("calls.app->dep.{it}")).collect();
        assert_eq!(answer["fix"]["set"], json!(settings));
    }
}

#[test]
fn a_setting_that_outlasts_its_fault_is_retuned() {
    let crash = "faults: [{ fault: crash, target: dep, at: 2s, duration: 100ms }]";
    let answer = answer(FAST, "breaker: { failures: 2, open_duration: 2s }", crash);
    assert_eq!(answer["fix"]["set"], json!(["calls.app->dep.breaker.open_duration=500ms"]));
}

#[test]
fn a_rate_limit_is_the_cause_but_its_mean_rate_is_no_suspect() {
    let answer = answer(FAST, "limit: { by: token-bucket, rate: 2/s, burst: 2 }", "");
    assert_eq!(
        answer["cause"],
        "The load exceeds the rate limit for calls to dep, so requests fail."
    );
    assert_eq!(answer["fix"], Value::Null);
}

#[test]
fn a_permit_that_is_held_in_backoff_is_released() {
    let errors = "handlers: { any: [{ work: 2ms }, { fail: { '500': 10% } }] }";
    let call = "bulkhead: { permits: 2, counts: calls }, retry: { attempts: 3, backoff: exponential, base: 1s }";
    let answer = answer(errors, call, "");
    assert!(answer["cause"].to_string().contains("keep their bulkhead permits"), "{answer}");
    assert!(answer["fix"]["set"][0].to_string().contains("bulkhead"), "{answer}");
}
