//! Tests that import small configurations. The expected policies are derived from each product's documentation.

mod envoy;
mod grpc;
mod haproxy;
mod istio;
mod merge;
mod nginx;
mod notes;

use netsplit_labs::presets;
use netsplit_scenario::editing::change;
use netsplit_scenario::scenario::{Call, Document};
use serde_json::{Value, json};

use super::{Import, ImportOptions, detect, import, import_with};
use crate::config_export::{Format, export, export_call};

/// Imports the text, detecting its format automatically.
fn detect_and_import(text: &str) -> Import {
    import_with(text, &ImportOptions::default()).unwrap()
}

fn route_options(name: &str) -> ImportOptions {
    ImportOptions { route: Some(name.to_owned()), ..ImportOptions::default() }
}

fn policy_names(import: &Import) -> Vec<&str> {
    import.policies.keys().map(String::as_str).collect()
}

#[track_caller]
fn assert_note(import: &Import, substring: &str) {
    let is_reported = import.notes.iter().any(|note| note.contains(substring));
    assert!(is_reported, "{substring}: {:#?}", import.notes);
}

fn document_with_call(call: &Value) -> Document {
    let value = json!({
        "v": 1,
        "nodes": {
            "web": { "kind": "client" },
            "shop": { "kind": "service", "replicas": 3 }
        },
        "calls": { "web->shop": call },
        "workload": { "web": { "loop": "open", "to": "shop", "rate": "1/s" } }
    });
    Document::from_value(value).unwrap()
}

fn first_call(document: &Document) -> Call {
    let scenario = document.scenario().unwrap();
    scenario.calls.values().next().unwrap().clone()
}

/// The call after merging an import into it.
fn merged_call(call: &Value, import: &Import) -> Call {
    let mut document = document_with_call(call);
    change(&mut document, &import.settings_for("web->shop").unwrap()).unwrap();
    first_call(&document)
}

/// Round-trips only the settings that have the same meaning in every product.
#[test]
fn export_and_import_round_trip() {
    let original = first_call(&document_with_call(&json!({
        "timeout": "250ms", "balance": "round-robin", "bulkhead": { "permits": 20, "queue": 0 },
        "retry": {
            "attempts": 3, "backoff": "exponential", "base": "50ms", "cap": "500ms", "jitter": "full",
            "on": ["refused", "service unavailable"]
        }
    })));
    for (name, format) in Format::ALL {
        let exported = export_call("web->shop", &original, format);
        assert_eq!(detect(&exported.text), Ok(format.into()));
        let reimported = import(&exported.text, format).unwrap();
        let settings = reimported.settings("web->shop").unwrap();
        let mut paths = settings.iter().map(|(path, _)| path);
        assert!(paths.any(|path| path == "calls.web->shop.retry"), "{name}");
        let imported = merged_call(&json!({}), &reimported);
        assert_eq!(imported.retry.attempts, 3, "{name}");
        assert_eq!(imported.retry.base, original.retry.base, "{name}");
        if format != Format::Grpc {
            assert_eq!(imported.timeout.or(imported.deadline), original.timeout, "{name}");
            assert_eq!(imported.bulkhead.map(|bulkhead| bulkhead.permits), Some(20), "{name}");
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn exports_import_without_notes() {
    let calls = [
        json!({ "eject": { "failures": 2, "lasts": "50ms" }, "connections": { "size": 4 } }),
        json!({ "breaker": { "rate": { "calls": 30 } }, "hedge": {}, "timeout": "1s" }),
        json!({ "breaker": {}, "hedge": {}, "timeout": "1s", "deadline": "3s", "retry": { "attempts": 3, "tokens": {} } }),
        json!({ "limit": { "by": "token-bucket" }, "retry": { "attempts": 9, "idempotent_only": true, "budget": {} } }),
    ];
    let labs = presets::all().iter().map(netsplit_labs::presets::Preset::document);
    for document in labs.chain(calls.iter().map(document_with_call)) {
        for format in [Format::Envoy, Format::Istio, Format::Grpc] {
            let text = export(&document, format).unwrap().text;
            if text != "{}\n" && !text.starts_with("# This scenario has no policies") {
                let mut reimported = detect_and_import(&text);
                // A route without a time limit uses the product's default connect timeout, which adds a note.
                reimported
                    .notes
                    .retain(|note| !note.starts_with("default: the connect timeout is"));
                assert!(reimported.notes.is_empty(), "{:#?}\n{text}", reimported.notes);
            }
        }
    }
}

#[test]
fn exports_eject_one_of_three_hosts() {
    let document =
        document_with_call(&json!({ "eject": { "lasts": "20s" }, "retry": { "attempts": 2 } }));
    let envoy = export(&document, Format::Envoy).unwrap().text;
    for line in [
        "always_eject_one_host: true",
        " interval: 2s",
        "update_merge_window: 0s",
        "envoy.retry_host_predicates.previous_hosts",
    ] {
        assert!(envoy.contains(line), "{line}: {envoy}");
    }
    let istio = detect_and_import(&export(&document, Format::Istio).unwrap().text);
    assert_eq!(istio.policies["web-to-shop"]["eject"]["most"], "34%");
}

#[test]
fn previous_hosts_keeps_its_reselections() {
    let document = document_with_call(&json!({ "retry": { "attempts": 3, "reselect": 2 } }));
    for (format, reselect) in [(Format::Envoy, 2), (Format::Istio, 5)] {
        let import = detect_and_import(&export(&document, format).unwrap().text);
        assert_eq!(import.policies["web-to-shop"]["retry"]["reselect"], reselect);
    }
}

#[test]
fn retry_hosts_ejection_rules_and_health_checks_round_trip() {
    let original = first_call(&document_with_call(&json!({
        "retry": { "attempts": 2, "host": "any" },
        "health_check": { "check": "http", "check_timeout": "1s", "rise": 1, "panic": "40%" },
        "eject": {
            "always_one": false, "panic": "40%", "interval": "7s", "most": "50%",
            "on": ["rejected", "refused", "timeout", "deposed", "unavailable", "bad gateway", "service unavailable", "gateway timeout"]
        }
    })));
    for format in [Format::Envoy, Format::Istio] {
        let exported = export_call("web->shop", &original, format).text;
        let imported = merged_call(&json!({}), &detect_and_import(&exported));
        assert_eq!((&imported.eject, imported.retry.host), (&original.eject, original.retry.host));
        let is_reported = exported.contains("health_check: no equivalent");
        assert_eq!(imported.health_check == original.health_check, !is_reported);
    }
}

#[test]
fn grpc_exports_warn_of_grpcio() {
    let has_warning = |call: Value, substring: &str| {
        let notes = export(&document_with_call(&call), Format::Grpc).unwrap().notes;
        notes.iter().any(|note| note.contains(substring))
    };
    assert!(has_warning(json!({ "timeout": "1s" }), "fails every call"));
    assert!(!has_warning(json!({ "timeout": "1001ms" }), "fails every call"));
    assert!(has_warning(json!({ "balance": "two-choices" }), "fall back to round robin"));
}

#[test]
fn merging_keeps_the_values_that_the_file_does_not_set() {
    let before = json!({ "timeout": "2s", "retry": { "attempts": 4 }, "eject": {} });
    let rule = "connectionPool: { http: { maxRetries: 7 } }\noutlierDetection: { consecutive5xxErrors: 0 }";
    let after = merged_call(&before, &detect_and_import(rule));
    assert_eq!(after.retry.attempts, 4);
    assert_eq!(after.retry.active.map(|active| active.minimum), Some(7));
    assert!(after.timeout.is_some() && after.eject.is_none());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn text_without_policies_is_refused_with_the_cause() {
    let deeply_nested = "[".repeat(100_000);
    for (text, expected_error) in [
        ("", "found no policies"),
        ("hello", "found no policies"),
        ("a: [", "invalid YAML"),
        ("a: 1\na: 2\n", "duplicate key"),
        ("timeout: soon", "timeout: expected a duration"),
        (deeply_nested.as_str(), ""),
        ("\u{0}\u{7}", ""),
    ] {
        for format in [Format::Envoy, Format::Istio] {
            let error = import(text, format).unwrap_err();
            assert!(error.contains(expected_error) && error.len() < 300, "{text:.20}: {error}");
        }
        assert_eq!(detect(text).unwrap_err().choice.unwrap().option, "as");
    }
    let error = import(&" ".repeat(2_000_001), Format::Polly).unwrap_err();
    assert!(error.contains("at most 2000000 bytes"), "{error}");
    let routes = "- route: { cluster: a }\n".repeat(10_001);
    let error = import(&routes, Format::Envoy).unwrap_err();
    assert!(error.contains("at most 10000 routes"), "{error}");
}

#[test]
fn options_of_other_products_are_refused() {
    let options = ImportOptions { method: Some("Buy".to_owned()), ..ImportOptions::default() };
    let refusal = import_with("lb_policy: RANDOM", &options).unwrap_err();
    assert_eq!(refusal.problem, "--method needs gRPC configuration, found Envoy");
}

#[test]
fn invalid_values_are_omitted_and_reported() {
    let imported = detect_and_import("retry_policy: { retry_on: 5xx, num_retries: 4000000000 }");
    assert!(imported.policies[""]["retry"].get("attempts").is_none());
    assert_note(&imported, "retry.attempts: expected");
    let imported = import("a->b: { timeout: 1s }\nc->d: { timeout: 2s }", Format::Grpc);
    let error = imported.unwrap().settings("x->y").unwrap_err();
    assert!(error.contains("has policies for a->b, c->d"), "{error}");
}
