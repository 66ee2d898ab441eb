//! Tests that invalid scenarios are rejected with the expected error path and message.

use netsplit_base::params::Issue;
use netsplit_labs::presets;
use netsplit_scenario::scenario::Document;
use serde_json::{Map, Value, json};
#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::wasm_bindgen_test as test;

use super::watchdog::with_timeout;
use super::{check_sentence, parse_and_plan, scenario_with, valid_scenario};

fn expect_errors(name: &str, document: &Document) -> Vec<Issue> {
    let text = document.text();
    let issues = with_timeout(name, move || parse_and_plan(&text).err());
    let Some(issues) = issues else {
        panic!("accepted: {name}");
    };
    issues.0.iter().for_each(check_sentence);
    issues.0
}

/// Applies the changes in the row's `set`, and asserts that an error at the path `at` contains every phrase in `says`.
fn assert_refused(row: &Value) {
    let settings = row["set"].as_object().into_iter().flatten();
    let changes: Vec<_> = settings.map(|(path, value)| (path.as_str(), value.clone())).collect();
    let name: String = row["set"].to_string().chars().take(200).collect();
    let issues = expect_errors(&name, &scenario_with(&changes));
    let phrases: Vec<_> =
        row["says"].as_array().expect("words").iter().filter_map(Value::as_str).collect();
    let is_expected = |issue: &Issue| {
        row["at"] == *issue.path && phrases.iter().all(|word| issue.problem.contains(word))
    };
    let messages: Vec<_> = issues.iter().map(ToString::to_string).collect();
    assert!(
        issues.iter().any(is_expected),
        "{name}\nwanted {}: {phrases:?}\nfound {}",
        row["at"],
        messages.join("\n")
    );
}

/// Each row of `refused.json` lists changes to the valid scenario and the error they must cause.
#[test]
fn every_listed_invalid_scenario_is_refused() {
    let table: Value =
        serde_json::from_str(include_str!("refused.json")).expect("the table is JSON");
    let groups = table.as_object().expect("groups of rows");
    let rows: Vec<_> = groups.values().filter_map(Value::as_array).flatten().collect();
    assert!(rows.len() > 80, "the table is there");
    rows.into_iter().for_each(assert_refused);
}

#[test]
fn invalid_names_are_refused() {
    let markup = "<script>alert(1)</script>";
    let long_name = "a".repeat(5000);
    for name in
        [markup, "a\u{7}b", "a\nb", "", &long_name, "App", "ap p", "\u{202e}app", "app\u{0}"]
    {
        let mut scenario = valid_scenario();
        scenario["nodes"][name] = json!({ "kind": "store" });
        let issues = expect_errors(name, &Document::from_value(scenario).expect("an object"));
        assert!(issues[0].path.starts_with("nodes"), "{:?}", issues[0]);
        assert!(issues[0].problem.contains("1 to 40 characters from a-z"), "{:?}", issues[0]);
    }
}

#[test]
fn control_characters_and_huge_values_are_refused() {
    let invalid_values = [
        "\u{7}\u{1b}[31m",
        &"9".repeat(100_000),
        &"(".repeat(100_000),
        &"mix(".repeat(100_000),
        "\n\n",
    ];
    for path in [
        "network.latency",
        "calls.users->app.timeout",
        "workload.users.rate",
        "network.loss",
        "network.bandwidth",
        "nodes.app.price",
        "workload.users.to",
        "nodes.app.kind",
        "calls.users->app.balance",
        "nodes.app.label",
        "nodes.app.queue",
        "network.duplicate",
    ] {
        for text in invalid_values {
            // A label may be any short text, and every output escapes it.
            if path != "nodes.app.label" || text.len() > 4000 {
                expect_errors(path, &scenario_with(&[(path, json!(text))]));
            }
        }
    }
}

#[test]
fn oversized_scenarios_are_refused() {
    let repeated_nodes = |count: usize, node: &Value| -> Map<String, Value> {
        (0..count).map(|index| (format!("n{index}"), node.clone())).collect()
    };
    let store = json!({ "kind": "store" });
    let large_service = json!({ "kind": "service", "replicas": 200 });
    let fault = json!({ "fault": "pause", "at": "1s", "target": "db" });
    let mut nodes = repeated_nodes(11, &large_service);
    nodes.extend(valid_scenario()["nodes"].as_object().expect("nodes").clone());
    let too_many_links = json!({
        "nodes.app": { "kind": "service", "replicas": 200, "handlers": { "any": [{ "parallel": ["b", "c"] }] } },
        "nodes.b": large_service, "nodes.c": { "kind": "service", "replicas": 60 },
    });
    for (changes, path, phrase) in [
        (json!({ "nodes": repeated_nodes(201, &store) }), "nodes", "nodes, found 201"),
        (json!({ "nodes": nodes }), "nodes", "found 2203"),
        (json!({ "faults": vec![fault; 1001] }), "faults", "found 1001"),
        (json!({ "objectives": vec!["p99 <= 1s"; 501] }), "objectives", "500 SLOs, found 501"),
        (too_many_links, "calls.app->c", "at most 100000 links"),
    ] {
        assert_refused(&json!({ "set": changes, "at": path, "says": [phrase, "expected"] }));
    }
}

/// Short inputs that are not scenarios, each with a phrase of the expected error.
const MALFORMED_INPUTS: [(&str, &str); 14] = [
    ("", "invalid JSON"),
    ("\u{0}\u{1}\u{2}", "invalid JSON"),
    ("null", "not an object"),
    ("[]", "not an object"),
    ("{}", "found no version"),
    ("{\"v\":2}", "expected version 1, found version 2"),
    ("{\"v\":18446744073709551615}", "newer"),
    ("{\"v\":-1}", "not a version"),
    ("{\"v\":1.0}", "not a version"),
    ("{\"v\":\"1\"}", "not a version"),
    ("{\"v\":1e400}", "invalid JSON"),
    ("{\"v\":NaN}", "invalid JSON"),
    ("{\"v\":1}", "nodes: expected a value for this required key, found nothing"),
    ("{\"v\":1,\"nodes\":{},\"workload\":1e400}", "invalid JSON"),
];

#[test]
fn malformed_text_is_refused() {
    let nested_arrays = "[".repeat(10_000);
    let nested_objects = "{\"v\":".repeat(10_000);
    let nested_story = format!("{{\"v\":1,\"story\":{}", "{\"claim\":".repeat(10_000));
    let ten_megabytes = format!("{{\"v\":1,\"title\":\"{}\"}}", "a".repeat(10_000_000));
    let large_inputs = [
        (nested_arrays, "invalid JSON"),
        (nested_objects, "invalid JSON"),
        (nested_story, "invalid JSON"),
        (ten_megabytes, "at most 2000000 bytes, found 10000018"),
    ];
    let small_inputs = MALFORMED_INPUTS.map(|(text, words)| (text.to_owned(), words));
    for (text, words) in small_inputs.into_iter().chain(large_inputs) {
        let name: String = text.chars().take(40).collect();
        let issues = with_timeout(&name, move || parse_and_plan(&text).err());
        let issues = issues.unwrap_or_else(|| panic!("accepted: {name}"));
        issues.0.iter().for_each(check_sentence);
        assert!(issues.to_string().contains(words), "{issues}");
    }
}

#[test]
fn a_truncated_preset_is_refused() {
    let text = presets::first().text.trim_end();
    for end in (0..text.len()).step_by(7).filter(|end| text.is_char_boundary(*end)) {
        let issues = parse_and_plan(&text[..end])
            .err()
            .unwrap_or_else(|| panic!("accepted: the first {end} bytes"));
        issues.0.iter().for_each(check_sentence);
    }
}
