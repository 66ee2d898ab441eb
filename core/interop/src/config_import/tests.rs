//! Configuration as people have it, what becomes of exports, and what nobody should paste.

use netsplit_base::params::{Field, Issues, Path};
use netsplit_model::scenario::Call;
use serde_json::{Value, json};

use super::{Import, import};
use crate::config_export::{Format, export_call};

fn policies(text: &str, format: Format) -> (Value, Vec<String>) {
    let Import { policies, notes } = import(text, format).unwrap();
    assert_eq!(policies.len(), 1, "{policies:?}");
    (policies.into_values().next().unwrap(), notes)
}

fn call(value: &Value) -> Call {
    let mut issues = Issues::default();
    let read = Call::read(value, &Path::root(), &mut issues);
    read.unwrap_or_else(|| panic!("{issues}"))
}

#[test]
fn parts_of_files_are_read_and_the_rest_is_told() {
    let (found, notes) = policies(
        "retry_policy:\n  retry_on: 5xx,unheard-of\n  num_retries: 3\n  per_try_timeout: 0.25s\n  priority: 1\ntimeout: 2s\n",
        Format::Envoy,
    );
    assert_eq!(found["retry"]["attempts"], 4);
    assert_eq!(
        (&found["timeout"], &found["deadline"]),
        (&json!("250ms"), &json!("2s"))
    );
    assert_eq!(
        notes,
        [
            "retry_policy.retry_on: unheard-of not understood",
            "retry_policy.priority: not understood"
        ]
    );
    let (found, notes) = policies(
        "resilience4j.circuitbreaker:\n  instances:\n    shop:\n      failure-rate-threshold: 40\n      wait-duration-in-open-state: 10s\n      eventConsumerBufferSize: 10\n",
        Format::Resilience4j,
    );
    assert_eq!(found["breaker"]["rate"]["failures"], "40%");
    assert_eq!(found["breaker"]["open"], "10s");
    assert_eq!(notes.len(), 1, "{notes:?}");
    let (found, _) = policies(
        r#"{ "methodConfig": [{ "name": [{ "service": "shop.Shop" }], "timeout": "1s",
            "retryPolicy": { "maxAttempts": 4, "initialBackoff": "0.1s", "maxBackoff": "1s", "backoffMultiplier": 2, "retryableStatusCodes": ["UNAVAILABLE"] } }] }"#,
        Format::Grpc,
    );
    assert_eq!(
        (&found["deadline"], &found["retry"]["cap"]),
        (&json!("1s"), &json!("1s"))
    );
    let (found, _) = policies(
        "kind: DestinationRule\nspec:\n  host: reviews.prod.svc.cluster.local\n  trafficPolicy:\n    connectionPool:\n      http:\n        http2MaxRequests: 50\n    outlierDetection:\n      consecutive5xxErrors: 7\n      baseEjectionTime: 5m\n",
        Format::Istio,
    );
    assert_eq!(
        (&found["bulkhead"]["permits"], &found["eject"]["failures"]),
        (&json!(50), &json!(7))
    );
    let (found, _) = policies(
        "new ResiliencePipelineBuilder()\n  .AddRetry(new RetryStrategyOptions { MaxRetryAttempts = 2, Delay = TimeSpan.FromSeconds(1) })\n  .AddTimeout(TimeSpan.FromSeconds(10));",
        Format::Polly,
    );
    assert_eq!(
        (&found["retry"]["attempts"], &found["timeout"]),
        (&json!(3), &json!("10s"))
    );
}

/// Exports and imports the settings that every product can express in the same sense.
#[test]
fn what_was_exported_comes_back() {
    let own = json!({
        "timeout": "250ms", "balance": "round-robin", "bulkhead": { "permits": 20, "queue": 0 },
        "retry": {
            "attempts": 3, "backoff": "exponential", "base": "50ms", "cap": "500ms", "jitter": "full",
            "on": ["refused", "service unavailable"]
        }
    });
    let own = call(&own);
    for (name, format) in Format::ALL {
        let made = export_call("web->shop", &own, format);
        let back = import(&made.text, format).unwrap();
        let settings = back.settings("web->shop").unwrap();
        assert!(
            settings
                .iter()
                .any(|(path, _)| path == "calls.web->shop.retry"),
            "{name}"
        );
        let found = call(back.policies.values().next().unwrap());
        assert_eq!(found.retry.attempts, 3, "{name}");
        assert_eq!(found.retry.base, own.retry.base, "{name}");
        let timeout = found.timeout.or(found.deadline);
        assert!(
            timeout == own.timeout || format == Format::Grpc,
            "{name} {timeout:?}"
        );
        let permits = found.bulkhead.map(|own| own.permits);
        assert!(
            permits == Some(20) || format == Format::Grpc,
            "{name} {permits:?}"
        );
    }
}

#[test]
fn what_is_no_configuration_is_a_sentence() {
    let deep = "[".repeat(100_000);
    let aliases = "a: &a [x, x]\nb: &b [*a, *a]\nc: [*b, *b]\n";
    for (text, part) in [
        ("", "found no policies"),
        ("hello", "found no policies"),
        ("a: [", "invalid YAML"),
        ("a: 1\na: 2\n", "duplicate key `a` at line 2, column 1"),
        (aliases, "found no policies"),
        (deep.as_str(), "limit exceeded"),
        ("{}}{", "YAML"),
        ("\u{0}\u{7}", ""),
    ] {
        for (_, format) in Format::ALL {
            let said = import(text, format).unwrap_err();
            assert!(
                said.contains(part) || format == Format::Polly,
                "{text:.20}: {said}"
            );
            assert!(said.len() < 300, "{said}");
        }
    }
    assert!(import(&" ".repeat(2_000_000), Format::Polly).is_err());
}

#[test]
fn values_that_a_call_cannot_have_are_left_out_and_told() {
    let text = "retry_policy:\n  num_retries: 4000000000\n  per_try_timeout: 0s\n  retry_back_off: { base_interval: 9999999s }\n";
    let (found, notes) = policies(text, Format::Envoy);
    assert!(found["retry"].get("attempts").is_none() && found.get("timeout").is_none());
    assert!(
        notes
            .iter()
            .any(|note| note.starts_with("retry.attempts: expected")),
        "{notes:?}"
    );
    let error = import("a->b: { timeout: 1s }\nc->d: { timeout: 1s }", Format::Grpc);
    let error = error.unwrap().settings("x->y").unwrap_err();
    assert!(error.contains("found policies for a->b, c->d"), "{error}");
}
