//! Tests for merging imported policies into a call.

use serde_json::{Value, json};

use super::{detect, detect_and_import, document_with_call, first_call};
use netsplit_scenario::editing::change;

/// Checks the call after a merge, and returns the notes.
#[track_caller]
fn assert_merged(text: &str, before: &Value, after: &Value) -> Vec<String> {
    let mut document = document_with_call(before);
    let format = detect(text).unwrap();
    let existing = first_call(&document);
    let merge = detect_and_import(text).merge(format, "web->shop", &existing).unwrap();
    change(&mut document, &merge.settings).unwrap();
    assert_eq!(first_call(&document), first_call(&document_with_call(after)), "{text}");
    merge.notes
}

#[test]
fn a_timeout_for_the_whole_call_is_the_deadline_of_a_call_with_retries() {
    let call_with_retries =
        |deadline| json!({ "timeout": "200ms", "deadline": deadline, "retry": { "attempts": 3 } });
    for text in [
        "methodConfig: [{ name: [{}], timeout: 5s }]",
        "route: { cluster: shop, timeout: 5s }",
        "{ kind: VirtualService, spec: { http: [{ timeout: 5s }] } }",
    ] {
        let mut after = call_with_retries("5s");
        let mut without_retries = json!({ "timeout": "5s" });
        if text.starts_with("methodConfig") {
            // Every gRPC channel reconnects with backoff.
            (after["reconnect"], without_retries["reconnect"]) = (json!({}), json!({}));
        }
        let notes = assert_merged(text, &call_with_retries("900ms"), &after);
        let kept_settings_note = &notes[1];
        assert!(
            kept_settings_note.contains("timeout") && !kept_settings_note.contains("deadline"),
            "{kept_settings_note}"
        );
        assert_merged(text, &json!({ "timeout": "1s" }), &without_retries);
    }
}

#[test]
fn a_concurrency_limit_sets_the_size_of_a_connection_pool() {
    let text = "circuit_breakers: { thresholds: [{ max_connections: 7, max_retries: 1000000 }] }";
    let pool = |size| json!({ "connections": { "size": size } });
    let notes = assert_merged(text, &pool(4), &pool(7));
    assert!(notes[0].contains("sets the pool size (connections.size)"), "{notes:?}");
}

#[test]
fn an_existing_pool_or_channel_takes_only_the_connect_timeout() {
    let text = "name: shop\nconnect_timeout: 2s\ncircuit_breakers: { thresholds: [{ max_connections: 7 }] }";
    let merge_twice = |before: Value| {
        let mut document = document_with_call(&before);
        for _ in 0..2 {
            let merge = detect_and_import(text).merge(
                detect(text).unwrap(),
                "web->shop",
                &first_call(&document),
            );
            change(&mut document, &merge.unwrap().settings).unwrap();
        }
        document.get("calls.web->shop").unwrap().clone()
    };
    let pool = json!({ "size": 7, "connect_timeout": "2s" });
    assert_eq!(merge_twice(json!({ "connections": { "size": 4 } }))["connections"], pool);
    let channel = merge_twice(json!({ "reconnect": {} }));
    assert!(channel["reconnect"]["timeout"] == "2s" && channel["connections"].is_null());
    let default_call = merge_twice(json!({}));
    assert_eq!(
        [&default_call["bulkhead"]["permits"], &default_call["connections"]["size"]],
        [7, 10_000]
    );
}
