//! Tests a rate limiter that all processes of a service share.

use crate::measured::Counts;
use serde_json::{Value, json};

use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::runner::{plan, run};
use netsplit_scenario::scenario::Document;

/// Builds a service whose three processes call the limiter before each request. The load is 100 requests per second for 10 s.
fn limiter_scenario(limiter: &Value, calls: &Value) -> Document {
    let mut scenario_json = json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 3, "handlers": { "any": [{ "call": "limiter" }, { "work": "1ms" }] } },
            "limiter": { "kind": "limiter" }
        },
        "calls": calls,
        "network": { "latency": "100us" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s", "arrivals": "constant", "mix": { "keys": 10 } } }
    });
    if let (Some(settings), Some(overrides)) =
        (scenario_json["nodes"]["limiter"].as_object_mut(), limiter.as_object())
    {
        settings.extend(overrides.clone());
    }
    Document::from_value(scenario_json).unwrap()
}

#[test]
fn all_processes_share_one_limit() {
    let limit = json!({ "limit": { "by": "token-bucket", "rate": "20/s", "burst": 10 } });
    let run = run(&limiter_scenario(&limit, &json!({})), 1).unwrap();
    let success_count = run.ended(Outcome::Success);
    let rejected_count = run.ended(Outcome::TooManyRequests);
    assert!((205..=211).contains(&success_count), "{success_count}");
    assert!(success_count + rejected_count >= 998, "{success_count} + {rejected_count}");
}

#[test]
fn each_key_may_have_a_limit_of_its_own() {
    let limit =
        json!({ "per_key": true, "limit": { "by": "fixed-window", "limit": 5, "window": "10s" } });
    let run = run(&limiter_scenario(&limit, &json!({})), 1).unwrap();
    assert_eq!(run.ended(Outcome::Success), 50);
}

#[test]
fn a_leaky_bucket_releases_requests_evenly() {
    let limit = json!({ "limit": { "by": "leaky-bucket", "rate": "50/s", "queue": 10 } });
    let run = run(&limiter_scenario(&limit, &json!({})), 1).unwrap();
    let success_count = run.ended(Outcome::Success);
    assert!((495..=502).contains(&success_count), "{success_count}");
    let p99 = run.summary.metric("p99_success").unwrap().value.unwrap();
    assert!((0.18..0.21).contains(&p99), "{p99}");
}

#[test]
fn callers_honour_retry_after() {
    let limit = json!({ "limit": { "by": "token-bucket", "rate": "80/s", "burst": 1 } });
    let count_successes = |honours_retry_after: bool| {
        let retry = json!({ "attempts": 2, "retry_after": honours_retry_after });
        let calls = json!({ "app->limiter": { "retry": retry } });
        let run = run(&limiter_scenario(&limit, &calls), 1).unwrap();
        run.ended(Outcome::Success)
    };
    let with_retry_after = count_successes(true);
    let without_retry_after = count_successes(false);
    assert!(
        with_retry_after > 750 && without_retry_after < 600,
        "{with_retry_after} {without_retry_after}"
    );
}

#[test]
fn a_limiter_node_rejects_a_client_side_limit() {
    let limit = json!({ "limit": { "by": "aimd" } });
    let issues = plan(&limiter_scenario(&limit, &json!({}))).unwrap_err().to_string();
    assert!(issues.contains("nodes.limiter.limit.by") && issues.contains("found aimd"), "{issues}");
}
