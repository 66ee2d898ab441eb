//! Broken links load their valid parts and report the problems of the rest.

use netsplit_labs::link::{DEFAULT_LAB, Link, pack, unpack};
use netsplit_labs::presets;
use netsplit_tests::dice::Dice;
use serde_json::{Value, json};
#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::wasm_bindgen_test as test;

use super::check_sentence;
use super::watchdog::with_timeout;

/// Opens a link and asserts that it yields a valid scenario, whatever the link contains.
fn open_link(query: &str, fragment: &str) -> Link {
    let owned_query = query.to_owned();
    let owned_fragment = fragment.to_owned();
    let name = format!("{query}#{fragment}").chars().take(100).collect::<String>();
    let link = with_timeout(&name, move || Link::open(&owned_query, &owned_fragment));
    link.problems.iter().for_each(check_sentence);
    assert!(link.document.scenario().is_ok(), "{name}: what is loaded does not run");
    link
}

/// Links with one invalid parameter. Each entry has the query, the expected error path, and phrases that the message must contain.
const BROKEN_LINKS: &[(&str, &str, &[&str])] = &[
    ("lab=nowhere", "lab", &["unknown lab \"nowhere\"", "expected start"]),
    ("lab=%3Cscript%3E", "lab", &["expected start"]),
    ("lab=start&rate=fast", "rate", &["found \"fast\"", "a rate such as"]),
    ("lab=start&rate=1e400/s", "rate", &["a rate such as"]),
    ("lab=start&rate=9999999/s", "rate", &["found 9999999/s", "0.001/s to 1000000/s"]),
    ("lab=start&replicas=1000000", "replicas", &["found 1000000", "1 to 1000"]),
    ("lab=start&replicas=-1", "replicas", &["found \"-1\"", "a whole number"]),
    ("lab=start&replicas=NaN", "replicas", &["a whole number"]),
    ("lab=start&latency=5", "latency", &["found \"5\"", "a time"]),
    ("lab=start&attempts=%07%1B%5B31m", "attempts", &["a whole number"]),
    ("lab=start&latency=%07%1B%5B31m", "latency", &["a time"]),
    ("lab=start&nodes.app.wings=2", "nodes.app.wings", &["unknown key"]),
    ("lab=start&nodes.app=2", "nodes.app", &["a group of parameters; nodes.app has"]),
    ("lab=start&seed=-1", "seed", &["found \"-1\"", "a whole number"]),
    ("lab=start&seed=99999999999", "seed", &["a whole number"]),
    ("lab=start&t=soon", "t", &["found \"soon\"", "a time such as"]),
    ("lab=start&e=999", "e", &["a newer Netsplit"]),
    ("lab=start&x=AAAA", "x", &["damaged"]),
    ("lab=start&rate=100/s&rate=200/s", "rate", &["twice", "first"]),
    ("lab=start&view=map", "view", &["found \"map\"", "diagram"]),
    ("lab=start&tab=chart", "tab", &["found \"chart\"", "charts"]),
    ("lab=start&select=moon", "select", &["found \"moon\"", "a node"]),
    ("lab=start&from=soon", "from", &["found \"soon\"", "a time"]),
    (
        "lab=load-balancing&balance=fair",
        "balance",
        &["unknown option \"fair\"", "random, round-robin"],
    ),
];

#[test]
fn each_invalid_link_parameter_is_reported() {
    for (query, path, words) in BROKEN_LINKS {
        expect_problem(query, path, words);
    }
}

#[test]
fn huge_values_are_refused_with_a_short_message() {
    let huge_number = "9".repeat(100_000);
    for (name, words) in [
        ("rate", "a rate such as"),
        ("latency", "a time"),
        ("attempts", "a whole number"),
        ("t", "a time"),
    ] {
        expect_problem(&format!("lab=start&{name}={huge_number}"), name, &[words]);
    }
}

fn expect_problem(query: &str, path: &str, words: &[&str]) {
    let link = open_link(query, "");
    let [problem] = link.problems.as_slice() else {
        panic!("{query}: {:?}", link.problems);
    };
    assert_eq!(problem.path, path, "{problem}");
    assert!(words.iter().all(|word| problem.problem.contains(word)), "{problem}");
}

#[test]
fn malformed_interventions_are_reported() {
    for intervention in [
        json!("crash"),
        json!({ "fault": "crash" }),
        json!([1]),
        json!([{ "fault": "crash" }]),
        json!([{ "fault": "earthquake", "at": "1s" }]),
        json!(vec![Value::Null; 1000]),
    ] {
        let link = open_link(&format!("lab=start&x={}", pack(&intervention)), "");
        assert!(!link.problems.is_empty(), "accepted: {intervention}");
        assert_eq!(link.problems[0].path, "x");
        assert_eq!(link.document, link.original);
    }
}

#[test]
fn a_truncated_or_corrupt_packed_scenario_is_handled() {
    let packed = pack(presets::first().document().value());
    for end in (0..packed.len()).step_by(11) {
        let link = open_link("", &format!("s1={}", &packed[..end]));
        assert!(!link.problems.is_empty(), "the first {end} of {} letters", packed.len());
        assert_eq!(link.lab.as_deref(), Some(DEFAULT_LAB));
    }
    let mut rng = Dice::new(7);
    for _ in 0..200 {
        let mut chars: Vec<_> = packed.chars().collect();
        let index = rng.between(0, chars.len() as u32 - 1) as usize;
        chars[index] = rng.pick(&['A', 'z', '_', '%', '\u{0}', 'é']);
        open_link("", &format!("s1={}", chars.into_iter().collect::<String>()));
    }
}

#[test]
fn random_links_open_without_panic() {
    let mut rng = Dice::new(1);
    let parts = [
        "lab=",
        "start",
        "&",
        "=",
        "x=",
        "%",
        "%00",
        "seed",
        "t=",
        "1s",
        "é",
        "\u{7}",
        "#",
        "s1=",
        "..",
        "nodes.app.label=",
        "v=",
    ];
    for _ in 0..500 {
        let random_text: String = (0..rng.between(0, 12)).map(|_| rng.pick(&parts)).collect();
        open_link(&random_text, "");
        open_link("", &random_text);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn decompression_bombs_and_deep_nesting_are_refused() {
    let bomb = pack(&json!("a".repeat(20_000_000)));
    assert!(unpack(&bomb).expect_err("a bomb").to_string().contains("decompresses to at most"));
    open_link("", &format!("s1={bomb}"));
    open_link(&format!("lab=start&x={bomb}"), "");
    let keys: serde_json::Map<_, _> =
        (0..30_000).map(|key| (format!("k{key}"), json!(1))).collect();
    open_link("", &format!("s1={}", pack(&json!({ "v": 1, "nodes": keys }))));
}
