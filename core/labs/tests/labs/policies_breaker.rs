//! Tests how a circuit breaker interacts with retries.

use crate::measured::Counts;
use netsplit_engine::vocabulary::{BreakerState, Observed, Outcome};
use serde_json::json;

use crate::measured::verdict_passed;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;

/// One user makes three calls, 100 ms apart, to a service that is down for the first 2 s. An attempt is refused after 2 ms.
fn run_with_breaker(counting_mode: &str, failures: u32, open_duration: &str) -> Run {
    let scenario = json!({
        "v": 1, "duration": "6s",
        "nodes": { "users": { "kind": "client" }, "app": { "kind": "service" } },
        "calls": { "users->app": {
            "retry": { "attempts": 5, "backoff": "exponential", "base": "100ms" },
            "breaker": { "failures": failures, "open": open_duration, "counts": counting_mode }
        } },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "closed", "to": "app", "users": 1, "requests": 3, "think": "100ms" } },
        "faults": [{ "fault": "crash", "at": "0s", "lasts": "2s", "target": "app" }]
    });
    let run = runner::run(&Document::from_value(scenario).unwrap(), 1).unwrap();
    assert!(verdict_passed(&run, "breaker-legal"));
    run
}

/// Returns the breaker's state transitions, timed in milliseconds since the first request.
fn transitions(run: &Run) -> Vec<(BreakerState, u64)> {
    let start = run.recording.operations[0].arrived;
    let observations = run.recording.observations.iter();
    observations
        .filter_map(|observation| match observation.what {
            Observed::Breaker { to, .. } => {
                Some((to, ((observation.at - start).0 + 500_000) / 1_000_000))
            }
            _ => None,
        })
        .collect()
}

#[test]
fn a_breaker_that_counts_attempts_cuts_retries_short() {
    // The breaker opens after two attempts and one backoff: 2 + 100 + 2 ms.
    let run = run_with_breaker("attempts", 2, "30s");
    assert_eq!(transitions(&run), [(BreakerState::Open, 104)]);
    assert_eq!(run.attempts("users->app", Outcome::Refused), 2);
}

#[test]
fn a_breaker_that_counts_calls_opens_after_the_last_attempt() {
    // The breaker opens after five attempts and four backoffs: 5 x 2 + 100 + 200 + 400 + 800 ms.
    let run = run_with_breaker("calls", 1, "30s");
    assert_eq!(transitions(&run), [(BreakerState::Open, 1510)]);
    assert_eq!(run.attempts("users->app", Outcome::Refused), 5);
    assert_eq!(run.ended(Outcome::BreakerOpen), 2);
}

#[test]
fn a_probe_keeps_its_retries_if_the_breaker_counts_calls() {
    // The second call starts at 1.61 s as a probe. Its fourth attempt, 0.7 s later, finds the service up.
    let run = run_with_breaker("calls", 1, "50ms");
    let states: Vec<_> = transitions(&run).into_iter().map(|(to, _)| to).collect();
    let expected = [BreakerState::Open, BreakerState::HalfOpen, BreakerState::Closed];
    assert_eq!(states, expected);
    assert_eq!(run.ended(Outcome::Success), 2);
}
