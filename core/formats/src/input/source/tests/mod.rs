//! Tests the exact results of single edits. The `property` module tests random edits.

mod property;

use netsplit_labs::presets;

use super::*;

fn document(text: &str) -> Document {
    Document::from_value(parse_raw(text).unwrap()).unwrap()
}

/// For each `(before, after)` pair, asserts that updating `before` to the value of `after` produces exactly the text `after`.
fn assert_edits(prefix: &str, cases: &[(&str, &str)]) {
    for (before, after) in cases {
        for (newline, final_newline) in [("\n", "\n"), ("\n", ""), ("\r\n", "\n")] {
            let [before, after] = [before, after]
                .map(|text| format!("{prefix}{text}{final_newline}").replace('\n', newline));
            assert_eq!(update_source(&before, &document(&after)), Ok(after), "{before}");
        }
    }
}

#[test]
fn a_new_value_keeps_quotes_and_comments() {
    assert_edits(
        "v: 1\n",
        &[
            ("a:   1   # é", "a:   22   # é"),
            ("a: 'x'\nb: \"x\"", "a: 'it''s'\nb: \"z\""),
            ("a: x\nb: [x]", "a: \"5\"\nb: [\"x, z\"]"),
            ("a: # c\nb: .5", "a: 1 # c\nb: .5"),
            ("a: !!str 5", "a: 6"),
            ("a: | # c\n   x\nb: 1", "a: | # c\n   x\n\n   z\nb: 1"),
            ("a: >-\n  x\n  z\nb: 1", "a: >-\n  w\nb: 1"),
            ("a: # c\n  b: 1", "a: {} # c"),
            ("a:\n  b: 1\nc: {} # c", "a:\n  b: 1\nc: # c\n  d: 2"),
            ("a:\n  b: 1\nc:\n- 1", "a:\n  b: 1\nc:\n- d: 2\n  e: 3"),
        ],
    );
}

#[test]
fn inserts_and_removals_follow_the_surrounding_style() {
    let yaml_cases = [
        ("a: {b: 1} # c", "a: {b: 1, c: {d: 2}} # c"),
        ("a: [2]", "a: [1, 2, 3]"),
        (
            "a:\n    b:\n        c: 1 # c",
            "a:\n    b:\n        c: 1 # c\n    d:\n        kind: x\n        e: 2",
        ),
        ("a:\n# two\n- { b: 2 }", "a:\n- { b: 1 }\n# two\n- { b: 2 }"),
        ("a:\n- b: 1 # one\n- b: 3 # three", "a:\n- b: 1 # one\n- b: 2\n- b: 3 # three"),
        ("\nnodes: {}\n\n# load\nworkload: {}", "\nnodes: {}\n\ncalls: {}\n\n# load\nworkload: {}"),
        ("nodes: {}", "nodes: {}\ncalls:\n  a->b: { timeout: 1s }"),
    ];
    let json_cases = [
        ("\"v\":1}", "\"v\":1,\"a\":{\"b\":[1,2]}}"),
        ("\n\t\"v\": 1 // c\n}", "\n\t\"v\": 1, // c\n\t\"a\": 2\n}"),
        ("\n \"v\": 1, /* c\n */\n}", "\n \"v\": 1, /* c\n */\n \"a\": 2,\n}"),
    ];
    let lists =
        ["[\n  // c\n]}", "[\n  // c\n  1\n]}", "[\n]}"].map(|it| format!("\"v\": 1, \"a\": {it}"));
    assert_edits("{", &[(&lists[0], &lists[1]), (&lists[1], &lists[2])]);
    for (prefix, cases) in [("v: 1\n", &yaml_cases[..]), ("{", &json_cases)] {
        for (without_entry, with_entry) in cases {
            assert_edits(prefix, &[(without_entry, with_entry), (with_entry, without_entry)]);
        }
    }
    assert_edits("v: 1\n", &[("a:\n- b: 1 # b\n  c: 2 # c", "a:\n- c: 2 # c")]);
}

#[test]
fn a_renamed_node_keeps_its_place_and_comments() {
    let text = "nodes:\n  # busy\n  'app': # 1\n    kind: service # 2\n  db: {kind: store}\n\
        calls:\n  lb->app: {timeout: 1s} # in\n  app->db: {timeout: 1s} # out";
    assert_edits("v: 1\n", &[(text, &text.replace("app", "web"))]);
}

#[test]
fn an_edit_does_not_leak_through_anchors() {
    let alias = "a: &s { p: 1, q: 2 }\nb: *s # c";
    let merge = "a: &s\n  p: 1\n  q: 2\nb:\n  <<: *s\n  r: 3 # c";
    assert_edits(
        "v: 1\n",
        &[
            (alias, "a: &s { p: 5, q: 2 }\nb: *s # c"),
            (alias, "a: &s { p: 5, q: 2 }\nb: { <<: *s, p: 1 } # c"),
            (alias, "a: &s { p: 1, q: 2 }\nb: { <<: *s, q: 5 } # c"),
            (alias, "b: { p: 1, q: 2 } # c"),
            (merge, &format!("{merge}\n  p: 5")),
            (merge, "a: &s\n  p: 1\n  q: 2\nb:\n  r: 3 # c\n  q: 2"),
            (merge, "b:\n  r: 3 # c\n  p: 1\n  q: 2"),
            (merge, "a: &s 1\nb:\n  r: 3 # c\n  p: 1\n  q: 2"),
            ("a: &s 1\nb: *s", "a: &s 2\nb: 1"),
        ],
    );
}

#[test]
fn expanding_a_merge_key_keeps_its_comments() {
    assert_edits(
        "v: 1\na: &s { p: 1, q: 2 }\nb:",
        &[
            ("\n  <<: *s # c\n  r: 3", "\n  # c\n  r: 3\n  q: 2"),
            ("\n  <<: *s # c", "\n  # c\n  q: 2"),
            ("\n  <<: # c\n    - *s # d\n  r: 3", "\n  # c\n  # d\n  r: 3\n  q: 2"),
            (" {\n  <<: *s, # c\n  r: 3\n }", " {\n  # c\n  r: 3,\n  q: 2\n }"),
        ],
    );
}

#[test]
fn comments_follow_their_list_items() {
    assert_edits(
        "v: 1\na:",
        &[
            ("\n- t # c\n- r\n- e", "\n- e\n- j\n- r\n- t # c\n- u"),
            ("\n# one\n- b: 1 # c\n  d: 1\n- b: 2 # e", "\n- b: 2 # e\n# one\n- b: 1 # c\n  d: 1"),
            (" [\n  t, # c\n  r # d\n ]", " [\n  r, # d\n  t # c\n ]"),
            ("\n- t # c\n- r # d", "\n- e\n- j\n- r # d"),
            ("\n- 1s # c", "\n- 2s # c\n- { x: 1 }"),
        ],
    );
}

/// Each pass parses the whole text, so a pass for each alias would take quadratic time.
#[test]
fn one_pass_edits_every_alias() {
    for alias in ["*s", "{ <<: *s }", "&t { <<: *s }"] {
        let entries: Vec<_> = (0..300).map(|index| format!("b{index}: {alias}\n")).collect();
        let text = format!("v: 1\na: &s {{ p: 1, q: 2 }}\n{}", entries.concat());
        let mut target = parse_raw(&text.replace("p: 1", "p: 5")).unwrap();
        target["a"]["p"] = 1.into();
        let source = Source::parse(&text).unwrap();
        let splices =
            diff::next_pass(&source, Style::infer(&source), &parse_raw(&text).unwrap(), &target);
        assert_eq!(splices.len(), 300, "{alias}");
    }
}

#[test]
fn aliases_and_shorthands_keep_their_spelling() {
    let text = "nodes:\n  app: { kind: service, threads: 4, instances: 4, zone: east }\n  lb: { kind: load-balancer }\n\
        calls:\n  lb->app: { outlier_detection: { max: 10% } }\nslos:\n  - want: p99 <= 1s";
    for (old, new) in [
        ("threads: 4", "threads: 8"),
        ("threads: 4, ", ""),
        ("east", "west"),
        ("east", "[east, west]"),
        ("10%", "20%, failures: 3"),
        ("app", "web"),
        ("1s", "1s\n  - want: p50 <= 9ms"),
        ("service, threads", "balancer, concurrency"),
    ] {
        assert_edits("v: 1\n", &[(text, &text.replace(old, new))]);
    }
}

#[test]
fn unusual_layouts_can_be_edited() {
    let deep_indent = " ".repeat(70);
    for text in [
        "%YAML 1.2\n---\nv: 1\na: OLD\n...\n",
        "v: 1\na: OLD\n---\n",
        "# c\n  v: 1\n  a: OLD",
        "# c\n{ v: 1, a: OLD }",
        "v: 1\nb: {\n  c: 1\n }\na: OLD",
        "v: 1\nb:\n  c:\n  d:\n# c\na: OLD",
        "v: 1\nb:\n  two\n  lines\na:\n  OLD",
        "v: 1\nb: two\n  lines\na : OLD  \n  \n",
        "v: 1\nb:\n  - c:\n    d: >\n      x\n\n    e: |+\n      x\n\n  -   a: OLD",
        "v: 1\nb:\n- c:\n  - d:\n    - x\n  e: OLD",
        "v: 1\nb: [a@b, x#z, \"\\\n  q\"]\na: OLD",
        "v: 1\n? b\n: OLD",
        &format!("v: 1\nb: # c\n{deep_indent}# c\n  c: 1\n{deep_indent}# c\na: OLD"),
    ] {
        assert_edits("", &[(text, &text.replace("OLD", "new"))]);
    }
}

/// `yaml_parser` misreads the lines after an empty list item as that item's value.
#[test]
fn an_edit_that_cannot_be_verified_is_refused() {
    let refusal = update_source("v: 1\na:\n-\nb: 1", &document("v: 1\na:\n-\nb: 2")).unwrap_err();
    assert!(refusal.problem.contains("cannot apply"), "{refusal}");
}

#[test]
fn invalid_text_is_refused_with_its_line() {
    for text in ["v: 1\na: b: c", "{\"v\": 1,\n?}", "# c\nhello"] {
        let refusal = update_source(text, &document("v: 1")).unwrap_err();
        assert!(refusal.problem.contains("line 2"), "{refusal}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn printing_is_compact_and_keeps_the_value() {
    let text = "v: 1\ntitle: \"Shop: v2\"\nnodes:\n  app: { kind: service, replicas: 2, handlers: { any: [{ work: exp(5ms) }] } }\n\
        calls:\n  users->app: { timeout: 1s }\nslos:\n  - { want: p99 <= 1s }\n";
    assert_eq!(print_source(&document(text)), text);
    for preset in presets::all() {
        let printed = print_source(&preset.document());
        assert_eq!(document(&printed), preset.document(), "{}", preset.id);
        assert!(Source::parse(&printed).is_some(), "{}", preset.id);
    }
}

#[test]
fn paths_lead_to_their_entry_or_its_nearest_ancestor() {
    let yaml = "# é\nv: 1\nnodes:\n  app: { kind: service, threads: 0 }\nfaults:\n- name: down # c\n  at: soon\nprovenance: { a: x, a.b: z }";
    let json = "// c\n{\"v\": 1, \"faults\": [{\"at\": 5}]}";
    for (text, path, expected) in [
        (yaml, "nodes.app.queue.size", "app"),
        (yaml, "faults.down.at", "at: soon"),
        (yaml, "faults.0.target", "- name: down"),
        (yaml, "provenance.a.b", "a.b: z"),
        (yaml, "workload", "v: 1"),
        (json, "faults.0.at", "\"at\": 5"),
        ("a: b: c", "a", ""),
        (yaml, "nodes.app.concurrency", "threads: 0"),
    ] {
        assert_eq!(&text[locate_paths(text, &[path]).remove(0)], expected);
    }
}
