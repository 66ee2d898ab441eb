//! Tests of `scenario::json`.

use netsplit_scenario::scenario::read_json;
use serde_json::Value;

#[test]
fn duplicate_keys_are_rejected_at_any_depth() {
    let error_paths = |text: &str| {
        let issues = read_json(text.as_bytes()).unwrap_err();
        let paths = issues.0.into_iter().map(|issue| issue.path);
        paths.collect::<Vec<_>>()
    };
    assert_eq!(error_paths(r#"{"v":1,"v":1}"#), ["v"]);
    assert_eq!(error_paths(r#"{"a":[{"b":1},{"b":1,"c":{"d":1,"d":2}}],"a":1}"#), ["a.1.c.d", "a"]);
}

#[test]
fn other_input_parses_as_in_serde_json() {
    for preset in netsplit_labs::presets::all() {
        let expected: Value = serde_json::from_str(preset.text).unwrap();
        assert_eq!(read_json(preset.text.as_bytes()).unwrap(), expected);
    }
    let text = r#"[0, -0, -1, 18446744073709551615, 1e400, 0.1, "\u00e9", null, true, {}, []]"#;
    let expected = serde_json::from_str::<Value>(text).map_err(|error| error.to_string());
    let actual = read_json(text.as_bytes()).map_err(|issues| issues.to_string());
    assert_eq!(actual.is_err(), expected.is_err());
    let text = r#"[0, -0, -1, 18446744073709551615, 0.1, "\u00e9", null, true, {}, []]"#;
    assert_eq!(read_json(text.as_bytes()).unwrap(), serde_json::from_str::<Value>(text).unwrap());
    for text in ["", "{", "[1,]", "{} x", "\u{feff}{}"] {
        let error = read_json(text.as_bytes()).unwrap_err().to_string();
        assert!(error.contains("invalid JSON"), "{text}: {error}");
    }
}
