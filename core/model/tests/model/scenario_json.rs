//! Tests of `scenario::json`.

use netsplit_model::scenario::read_json;
use serde_json::Value;

#[test]
fn keys_that_stand_twice_are_refused_at_any_depth() {
    let paths = |text: &str| {
        let issues = read_json(text.as_bytes()).unwrap_err();
        let paths = issues.0.into_iter().map(|issue| issue.path);
        paths.collect::<Vec<_>>()
    };
    assert_eq!(paths(r#"{"v":1,"v":1}"#), ["v"]);
    assert_eq!(
        paths(r#"{"a":[{"b":1},{"b":1,"c":{"d":1,"d":2}}],"a":1}"#),
        ["a.1.c.d", "a"]
    );
}

#[test]
fn all_else_is_read_as_ever() {
    for preset in netsplit_model::presets::all() {
        let plain: Value = serde_json::from_str(preset.text).unwrap();
        assert_eq!(read_json(preset.text.as_bytes()).unwrap(), plain);
    }
    let text = r#"[0, -0, -1, 18446744073709551615, 1e400, 0.1, "\u00e9", null, true, {}, []]"#;
    let plain = serde_json::from_str::<Value>(text).map_err(|error| error.to_string());
    let ours = read_json(text.as_bytes()).map_err(|issues| issues.to_string());
    assert_eq!(ours.is_err(), plain.is_err());
    let text = r#"[0, -0, -1, 18446744073709551615, 0.1, "\u00e9", null, true, {}, []]"#;
    assert_eq!(
        read_json(text.as_bytes()).unwrap(),
        serde_json::from_str::<Value>(text).unwrap()
    );
    for text in ["", "{", "[1,]", "{} x", "\u{feff}{}"] {
        let said = read_json(text.as_bytes()).unwrap_err().to_string();
        assert!(said.contains("invalid JSON"), "{text}: {said}");
    }
}
