//! Tests of the equality and display of EDN and JSON values.

use super::*;

/// Parses an EDN value as the argument of a write.
fn edn_value(value: &str) -> Value {
    written_value(&format!("{{:process 0 :type :invoke :f :write :value {value}}}"))
}

/// Parses a JSON value as the argument of a write.
fn json_value(value: &str) -> Value {
    written_value(&format!(r#"{{"process":0,"type":"invoke","f":"write","value":{value}}}"#))
}

fn written_value(text: &str) -> Value {
    match &read_text(text).operations[0].call {
        Call::Write(value) => value.clone(),
        other => panic!("{other}"),
    }
}

#[test]
fn equivalent_edn_spellings_compare_equal() {
    for (values, expected_display) in [
        (
            &["{:qty 2, :sku \"a\"}", "{:sku \"a\" :qty 2}", "^:m {:qty 2 #_x :sku \"a\"}"][..],
            "{:qty 2, :sku \"a\"}",
        ),
        (&["#{1 2 3}", "#{3 1 2}", "#{3,#_4 1 2N}"], "#{1 2 3}"),
        (
            &["[{:a #{1 2}} {:b {:c 1 :d 2}}]", "({:a #{2 1}} {:b {:d 2 :c 1}})"],
            "[{:a #{1 2}} {:b {:c 1, :d 2}}]",
        ),
        (&["[1 2]", "(1 2)", "[1, ; one\n 2]", "^{:a 1} [^:b 1 2]", "#^{:a 1} [1 2]"], "[1 2]"),
        (&["3", "+3", "3N", "0x3", "2r11", "6/2"], "3"),
        (&["-0", "0", "0N"], "0"),
        (
            &["18446744073709551616", "18446744073709551616N", "0x10000000000000000"],
            "18446744073709551616",
        ),
        (&["1.0", "1e0", "10E-1"], "1.0"),
        (&["1.5", "1.50", "15e-1"], "1.5"),
        (&["1.0M", "1M", "1.00M"], "1M"),
        (&["1/2", "2/4"], "1/2"),
        (&["-1/2", "-2/4"], "-1/2"),
        (&["\\a", "\\u0061", "\\o141"], "\\a"),
        (&["\\newline", "\\u000a"], "\\newline"),
        (&["\"\u{1f600}\"", "\"\\ud83d\\ude00\""], "\"\u{1f600}\""),
        (&["\"a\\\"b\"", "\"a\\u0022b\"", "\"a\\42b\""], "\"a\"b\""),
        (
            &["#:a{:b 1 :_/c 2 :d/e 3 4 5}", "{:a/b 1 :c 2 :d/e 3 4 5}"],
            "{4 5, :a/b 1, :c 2, :d/e 3}",
        ),
        (&["#inst \"2020-01-01\"", "#inst #_#inst nil \"2020-01-01\""], "#inst \"2020-01-01\""),
        (&["#_ #_ 1 2 3", "#_[1 #_2 {:a}] 3"][..1], "3"),
        (&["##Inf"], "##Inf"),
        (&["##-Inf"], "##-Inf"),
        (&["##NaN"], "##NaN"),
        (&["true"], "true"),
        (&["a/b"], "a/b"),
        (&["#\"a\\d\\\"]\""], "#\"a\\d\\\"]\""),
    ] {
        for value in values {
            assert_eq!(edn_value(value), edn_value(values[0]), "{value}");
            assert_eq!(edn_value(value).to_string(), expected_display, "{value}");
        }
    }
}

#[test]
fn distinct_edn_values_compare_unequal() {
    let values = [
        "[1 2]",
        "#{1 2}",
        "{1 2}",
        "[2 1]",
        "[[1] 2]",
        "[1 2 3]",
        "1",
        "1.0",
        "1M",
        "1.5",
        "1.5M",
        "3/2",
        "\"1\"",
        ":1",
        "\\1",
        "nil",
        "false",
        "##Inf",
        "##-Inf",
        "##NaN",
        "a",
        ":a",
        "\"a\"",
        "\\a",
        "#a 1",
        "#b 1",
        "#inst \"a\"",
        "[]",
        "#{}",
        "{}",
        "\"\"",
        "18446744073709551616",
        "18446744073709551617",
        "36893488147419103232",
        "0.1",
        "0.1000000000000000055",
        "1e400",
        "1e401",
        "{:a nil}",
        "{:a false}",
        "9007199254740993.0",
        "9007199254740992.0",
    ];
    for (index, value) in values.iter().enumerate() {
        for other_value in &values[index + 1..] {
            assert_ne!(edn_value(value), edn_value(other_value), "{value} {other_value}");
        }
    }
}

#[test]
fn json_compares_numbers_exactly_and_objects_by_content() {
    for (left, right) in [
        ("1", "1.0"),
        ("100", "1e2"),
        ("-0", "0"),
        ("0.50", "5e-1"),
        ("18446744073709551616", "18446744073709551616.0"),
        (r#"{"a":1,"b":[{"c":2,"d":3}]}"#, r#"{"b":[{"d":3,"c":2}],"a":1}"#),
        (r#""\u0061""#, r#""a""#),
    ] {
        assert_eq!(json_value(left), json_value(right), "{left} {right}");
    }
    for (left, right) in [
        ("18446744073709551616", "18446744073709551617"),
        ("9223372036854775808", "9223372036854775809"),
        ("1e400", "1e401"),
        ("0.1", "0.1000000000000000055"),
        ("9007199254740993.0", "9007199254740992.0"),
        ("[18446744073709551616]", "[18446744073709551617]"),
        ("1", "\"1\""),
        ("[1,2]", "[2,1]"),
        ("null", "false"),
    ] {
        assert_ne!(json_value(left), json_value(right), "{left} {right}");
    }
    let edn_text = r#"[1 [] {} {"a" "],\"}\\", "b" [nil true]}]"#;
    for json_text in [
        r#"[1,[],{},{"a":"],\"}\\","b":[null,true]}]"#,
        "[ 1 ,[ ], {\n} , { \"a\" : \"],\\\"}\\\\\" ,\"b\": [ null, true ] } ]",
    ] {
        assert_eq!(json_value(json_text), edn_value(edn_text), "{json_text}");
    }
    assert_eq!(json_value("18446744073709551616"), edn_value("18446744073709551616"));
    assert_eq!(json_value("9223372036854775807"), Value::Int(i64::MAX));
    let long_number = "9".repeat(5000);
    assert_ne!(json_value(&long_number), json_value(&long_number.replace("99", "98")));
}

/// Asserts that parsing each EDN value fails with the paired error message.
fn assert_edn_is_refused(cases: &[(&str, &str)]) {
    for (value, expected_error) in cases {
        let text = format!("{{:process 0 :type :invoke :f :write :value {value}}}");
        let issue = parse_error(&text);
        assert!(issue.starts_with(&format!("line 1: {expected_error}")), "{value}: {issue}");
    }
}

#[test]
fn invalid_edn_values_are_rejected() {
    assert_edn_is_refused(&[
        ("##Foo", "expected ##Inf, ##-Inf or ##NaN, found \"##Foo\""),
        ("^{:a 1}", "expected a value after the metadata, found metadata"),
        ("^3 4", "expected metadata such as ^{:a 1} or ^:a, found \"^3\""),
        ("{:a 1 :a 2}", "expected unique map keys and set elements, found :a twice"),
        ("#{1 1N}", "expected unique map keys and set elements, found 1 twice"),
        ("#:a[1]", "expected a namespaced map such as #:a{:b 1}, found \"#:a\""),
        ("#:a{:b 1 :a/b 2}", "expected unique map keys and set elements, found :a/b twice"),
        ("{:a}", "expected a value, found \"}\""),
    ]);
}

#[test]
fn malformed_edn_tokens_are_refused() {
    assert_edn_is_refused(&[
        ("12abc", "expected a number such as 3, -7N, 2.5, 1e9, 0.1M, 2/3 or 0xff, found \"12abc\""),
        ("010", "expected a number such as 3, -7N, 2.5, 1e9, 0.1M, 2/3 or 0xff, found \"010\""),
        ("1/0", "expected a number such as 3, -7N, 2.5, 1e9, 0.1M, 2/3 or 0xff, found \"1/0\""),
        ("1.5N", "expected a number such as 3, -7N, 2.5, 1e9, 0.1M, 2/3 or 0xff, found \"1.5N\""),
        (":", "expected a keyword such as :a or :b/c, found \":\""),
        ("::a", "expected a keyword such as :a or :b/c, found \"::a\""),
        ("@a", "expected a value, found \"@a\""),
        ("\\abc", "expected a character such as \\a, \\newline or \\u03bb, found \"\\abc\""),
        ("\\ud800", "expected a character such as \\a, \\newline or \\u03bb, found \"\\ud800\""),
        (
            "\"\\q\"",
            "expected an escape sequence (\\n, \\t, \\r, \\b, \\f, \\\\, \\\" or \\u03bb), found \"\\q\"",
        ),
        (
            "\"\\ud800\"",
            "expected an escape sequence (\\n, \\t, \\r, \\b, \\f, \\\\, \\\" or \\u03bb), found \"\\u\"",
        ),
        (
            "\"\\u12\"",
            "expected an escape sequence (\\n, \\t, \\r, \\b, \\f, \\\\, \\\" or \\u03bb), found \"\\u\"",
        ),
        ("#<Foo>", "expected a set #{...}, a tag such as #inst, #_ or ##Inf, found \"#<\""),
    ]);
}

#[test]
fn malformed_json_values_are_refused() {
    for (value, expected_error) in [
        (r#"{"a":1,"a":2}"#, "the key \"a\" appears twice in one JSON object; remove one"),
        ("1e9999999999999999999", "the exponent of the number 1e9999999999999999999 is too large"),
        (r#""\ud800""#, "expected a JSON value, found \"\"\\ud800\"\""),
    ] {
        let text = format!(r#"{{"process":0,"type":"invoke","f":"write","value":{value}}}"#);
        let issue = parse_error(&text);
        assert!(issue.starts_with(&format!("line 1: {expected_error}")), "{value}: {issue}");
    }
    let deep_array = format!("{}{}", "[".repeat(70), "]".repeat(70));
    let text = format!(r#"{{"process":0,"type":"invoke","f":"write","value":{deep_array}}}"#);
    assert_eq!(parse_error(&text), "line 1: the JSON is nested more than 64 levels deep");
}

#[test]
fn keys_and_processes_may_be_long_numbers() {
    let line = |process: &str| {
        format!("{{\"process\":{process},\"type\":\"invoke\",\"f\":\"read\",\"key\":{process}}}\n")
    };
    let history = read_text(&(line("18446744073709551616") + &line("18446744073709551617")));
    assert_eq!(history.processes, ["18446744073709551616", "18446744073709551617"]);
    assert_eq!(history.keys.len(), 2);
    assert!(
        parse_error(&line("1.5"))
            .starts_with("line 1: expected a number or a name, found process 1.5")
    );
}

/// An ignored field may hold any form, and must not swallow the fields after it.
#[test]
fn unknown_fields_are_skipped_exactly() {
    for (extra_fields, is_valid) in [
        (":lo ##Inf", true),
        (":at #inst \"2020-01-01T00:00:00.000-00:00\"", true),
        (":via [#object[java.lang.Foo 0x5d2a \"java.lang.Foo@5d2a\"]]", true),
        (":letter \\( :other \\)", true),
        (":none #_ #_ :a :b nil", true),
        (":pattern #\"[\"", true),
        (":meta ^{:line 3} x", true),
        (":lo ##", false),
    ] {
        let text = format!("{{:process 0 :type :invoke :f :write {extra_fields} :value 3}}");
        match read(text.as_bytes()) {
            Ok(history) if is_valid => {
                assert_eq!(
                    history.operations[0].call,
                    Call::Write(Value::Int(3)),
                    "{extra_fields}"
                );
            }
            Err(_) if !is_valid => {}
            other => panic!("{extra_fields}: {other:?}"),
        }
    }
}

#[test]
fn metadata_tags_and_comments_may_precede_a_history() {
    let operations = "{:process 0 :type :invoke :f :write :value 1} #a.b.Op{:process 0 :type :ok :f :write :value 1}";
    for text in [
        format!("^{{:name \"run 12\"}} [{operations}]"),
        format!("; run 12\n^:a ^{{:b 1}} ({operations})"),
        format!("#_ {{:process 7}} [{operations} #_ 3] ; end"),
        format!("^:a {operations}"),
    ] {
        let history = read_text(&text);
        assert_eq!(history.operations.len(), 1, "{text}");
        assert_eq!(history.operations[0].outcome, Completion::Done, "{text}");
    }
}

#[test]
fn command_line_values_parse_as_edn_json_or_text() {
    let value = |text: &str| text.parse::<Value>().unwrap();
    assert_eq!(value("nil"), Value::Nil);
    assert_eq!(value("-3"), Value::Int(-3));
    assert_eq!(value("\"3\""), Value::Text("3".to_owned()));
    assert_eq!(value("abc"), Value::Text("abc".to_owned()));
    assert_eq!(value("two words"), Value::Text("two words".to_owned()));
    assert_eq!(value("what's [this"), Value::Text("what's [this".to_owned()));
    assert_eq!(value(""), Value::Text(String::new()));
    assert_eq!(value("null"), Value::Nil);
    for text in [":a", "true", "3.5", "[1 2]", "{:a 1}", "#{2 1}", "##Inf", "1N"] {
        assert_eq!(value(text), edn_value(text), "{text}");
    }
    for text in ["18446744073709551617", r#"{"a": [1, 2.5], "b": null}"#] {
        assert_eq!(value(text), json_value(text), "{text}");
    }
}

/// Malformed EDN is an error, and does not fall back to a plain string.
#[test]
fn broken_values_on_a_command_line_are_refused() {
    for text in [
        "{:a",
        "[1",
        "\"a",
        "#{",
        ":",
        ":a :b",
        "{:a}",
        "3 4",
        "12abc",
        "-1x",
        "##In",
        "]",
        "{\"a\": 1",
    ] {
        let error = text.parse::<Value>().unwrap_err();
        assert!(error.contains("quote a string that looks like EDN"), "{text}: {error}");
    }
}
