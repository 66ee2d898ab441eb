//! Tests of `scenario::jsonc`.

use netsplit_scenario::scenario::*;

#[test]
fn only_comments_and_trailing_commas_become_spaces() {
    for (text, expected) in [
        ("[1,/* é\n*/] // \"", "[1      \n  ]     "),
        (r#"{"a\"//":",]\\",}"#, r#"{"a\"//":",]\\" }"#),
        ("[,]", "[,]"),
        ("[1,,]", "[1,,]"),
        ("[1 /*/ 2]", "[1       "),
    ] {
        assert_eq!(strict_json(text), expected);
    }
}

#[test]
fn the_start_of_a_text_tells_yaml_from_json() {
    for yaml in ["v: 1", "# {\nv: 1", "---\n{}", "{ v: 1 }", "\"v\": 1"] {
        assert!(is_yaml(yaml), "{yaml}");
    }
    for json in ["", "{", "\u{feff} {\"v\": 1}", "// v: 1\n{}", "{/**/}", "[]"] {
        assert!(!is_yaml(json), "{json}");
    }
}
