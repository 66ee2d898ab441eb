//! One limit for all processes of a service.

use crate::measured::Counts;
use netsplit_engine::vocabulary::Outcome;
use serde_json::{Value, json};

use netsplit_model::runner::{plan, run};
use netsplit_model::scenario::Document;

/// Three processes that ask the limiter before each request; 100 requests a second for 10 s.
fn rate_limited(limiter: &Value, calls: &Value) -> Document {
    let mut value = json!({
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
    if let (Some(settings), Some(more)) = (
        value["nodes"]["limiter"].as_object_mut(),
        limiter.as_object(),
    ) {
        settings.extend(more.clone());
    }
    Document::from_value(value).unwrap()
}

#[test]
fn all_processes_share_one_limit() {
    let limit = json!({ "limit": { "by": "token-bucket", "rate": "20/s", "burst": 10 } });
    let run = run(&rate_limited(&limit, &json!({})), 1).unwrap();
    let (passed, refused) = (
        run.ended(Outcome::Success),
        run.ended(Outcome::TooManyRequests),
    );
    assert!((205..=211).contains(&passed), "{passed}");
    assert!(passed + refused >= 998, "{passed} + {refused}");
}

#[test]
fn each_key_may_have_a_limit_of_its_own() {
    let limit =
        json!({ "per_key": true, "limit": { "by": "fixed-window", "limit": 5, "window": "10s" } });
    let run = run(&rate_limited(&limit, &json!({})), 1).unwrap();
    assert_eq!(run.ended(Outcome::Success), 50);
}

#[test]
fn a_leaky_bucket_releases_requests_evenly() {
    let limit = json!({ "limit": { "by": "leaky-bucket", "rate": "50/s", "queue": 10 } });
    let run = run(&rate_limited(&limit, &json!({})), 1).unwrap();
    let passed = run.ended(Outcome::Success);
    assert!((495..=502).contains(&passed), "{passed}");
    let p99 = run.summary.metric("p99_success").unwrap().value.unwrap();
    assert!((0.18..0.21).contains(&p99), "{p99}");
}

#[test]
fn callers_honour_retry_after() {
    let limit = json!({ "limit": { "by": "token-bucket", "rate": "80/s", "burst": 1 } });
    let retry = |heeds: bool| {
        let retry = json!({ "attempts": 2, "retry_after": heeds });
        let calls = json!({ "app->limiter": { "retry": retry } });
        let run = run(&rate_limited(&limit, &calls), 1).unwrap();
        run.ended(Outcome::Success)
    };
    let (heeding, hasty) = (retry(true), retry(false));
    assert!(heeding > 750 && hasty < 600, "{heeding} {hasty}");
}

#[test]
fn a_limiter_node_rejects_a_client_side_limit() {
    let limit = json!({ "limit": { "by": "aimd" } });
    let issues = plan(&rate_limited(&limit, &json!({})))
        .unwrap_err()
        .to_string();
    assert!(
        issues.contains("nodes.limiter.limit.by") && issues.contains("found aimd"),
        "{issues}"
    );
}
