//! The format on one page is right, and the forms of first drafts mean their regular forms.

use netsplit_formats::input::{scenario, scenario_json, update_source};
use netsplit_scenario::scenario::{read_json, schema, strict_json};
use serde_json::Value;

use crate::harness::run_with_stdin;

const PAGE: &str = include_str!("../../../docs/one-page.md");

fn examples() -> Vec<&'static str> {
    PAGE.split("```").filter_map(|block| block.strip_prefix("yaml\n")).collect()
}

/// The code spans in the table of a section.
fn table_spans(heading: &str) -> Vec<&'static str> {
    let section = PAGE.split("\n## ").find(|section| section.starts_with(heading)).expect(heading);
    let rows = section.lines().filter(|line| line.starts_with('|'));
    rows.flat_map(|row| row.split('`').skip(1).step_by(2)).collect()
}

/// A scenario with `text` in place of the `?` in `place`.
fn around(place: &str, text: &str) -> String {
    let required = ["nodes", "workload"].into_iter().filter(|key| !place.starts_with(key));
    required.fold(format!("v: 1\n{}\n", place.replace('?', text)), |all, key| all + key + ": {}\n")
}

const NODE: &str = "nodes: { x: ? }";
const STEP: &str = "nodes: { x: { kind: service, handlers: { any: [?] } } }";
const CALL: &str = "calls: { a->b: ? }";
const WORKLOAD: &str = "workload: { x: ? }";
const MIX: &str = "workload: { x: { loop: open, to: a, mix: ? } }";
const FAULT: &str = "faults: [?]";

#[test]
fn the_page_is_short_and_has_only_keys_of_the_schema() {
    assert!(PAGE.split_whitespace().count() <= 2500);
    let validator = jsonschema::validator_for(&schema()).expect("the schema compiles");
    let mut texts: Vec<_> = examples().into_iter().map(str::to_owned).collect();
    assert_eq!(texts.len(), 3);
    for (heading, place) in [
        ("Products", NODE),
        ("Handler steps", STEP),
        ("Call policies", CALL),
        ("Workloads", WORKLOAD),
        ("Faults", FAULT),
    ] {
        let mut spans = table_spans(heading);
        spans.retain(|span| span.starts_with('{'));
        assert!(spans.len() >= 3, "{heading}");
        texts.extend(spans.iter().map(|span| around(place, span)));
    }
    for text in texts {
        scenario(&text).expect(&text);
        let json = strict_json(&scenario_json(&text).expect(&text));
        assert!(validator.is_valid(&read_json(json.as_bytes()).expect(&text)), "{text}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_examples_pass_and_each_listed_slo_applies_to_one() {
    for example in examples() {
        let output = run_with_stdin(&["run", "-"], example.as_bytes());
        assert_eq!(output.exit_code, 0, "{}{}", output.stdout, output.stderr);
    }
    for slo in table_spans("SLOs") {
        let is_decided = |example: &&str| {
            let mut document = scenario(example).expect(example);
            document.set("slos", Value::from([slo])).expect(slo);
            netsplit_scenario::runner::run(&document, 1).is_ok_and(|run| {
                run.summary.outcome() != netsplit_base::summary::CheckOutcome::Undecided
            })
        };
        assert!(examples().iter().any(is_decided), "{slo}");
    }
}

#[rustfmt::skip]
const DRAFTS: &[(&str, &str, &str)] = &[
    (MIX, "{ reads: 70%, writes: 30% }", "{ reads: 70% }"),
    (MIX, "{ writes: 0.1% }", "{ reads: 99.9% }"),
    (MIX, "{ read: 70, write: 30 }", "{ reads: 70% }"),
    (MIX, "{ read_ratio: 0.7, writes: 0.3 }", "{ reads: 70% }"),
    (WORKLOAD, "{ to: a, rate: 5/s }", "{ loop: open, to: a, rate: 5/s }"),
    (WORKLOAD, "{ to: a, think_time: 1s }", "{ loop: closed, to: a, think: 1s }"),
    ("calls: { ?: { timeout: 1s } }", "a -> b", "a->b"),
    (CALL, "{ retries: 2, circuit_breaker: true, health_check: false }", "{ retry: { attempts: 3 }, breaker: {}, health_check: null }"),
    (NODE, "{ type: service, threads: 2, handlers: [{ call: a }] }", "{ kind: service, threads: 2, handlers: { any: [{ call: a }] } }"),
    (NODE, "{ kind: store, replicas: 5, replication: { mode: raft } }", "{ kind: store, replication: { mode: raft, replicas: 5 } }"),
    (NODE, "{ kind: load-balancer, to: [a, b] }", "{ kind: balancer, to: { a: 1, b: 1 } }"),
    (NODE, "{ kind: broker, topics: { t: { to: a, consumer_group: true } } }", "{ kind: broker, topics: { t: { to: [a], group: {} } } }"),
    (STEP, "{ parallel: [a, { call: b }] }", "{ parallel: [[{ call: a }], [{ call: b }]] }"),
    (STEP, "{ cached: a, load: { async: b } }", "{ cached: a, load: [{ async: [b] }] }"),
    (STEP, "{ work: lognormal(p50=1ms, p99=5ms) }", "{ work: 'lognormal(p50=1ms, p99=5ms)' }"),
    (FAULT, "{ type: partition, at: 1s, from: a, to: b/leader }", "{ fault: cut, at: 1s, from: [a], to: ['leader:b'] }"),
];

#[test]
fn a_draft_means_its_regular_form_and_survives_an_edit_elsewhere() {
    for (place, draft, regular) in DRAFTS {
        let text = around(place, draft);
        let mut document = scenario(&text).expect(draft);
        assert_eq!(document, scenario(&around(place, regular)).expect(regular));
        document.set("duration", "9s".into()).expect("it is a key");
        assert!(update_source(&text, &document).expect(draft).contains(draft), "{draft}");
    }
}

#[test]
fn an_edit_of_the_reads_leaves_no_stale_writes() {
    let text = around(MIX, "{ reads: 70%, writes: 30% }");
    let mut document = scenario(&text).expect(&text);
    document.set("workload.x.mix.reads", "50%".into()).expect("it is a key");
    assert_eq!(update_source(&text, &document).expect(&text), around(MIX, "{ reads: 50% }"));
}

#[test]
fn an_ambiguous_draft_is_refused() {
    for (place, draft, message) in [
        (MIX, "{ reads: 80%, writes: 30% }", "adds up to 100% with `reads`, found 30%"),
        (CALL, "{ retry: 3 }", "`retry: { attempts: 3 }`"),
        (CALL, "{ retries: 1, retry: { attempts: 5 } }", "retries"),
        (WORKLOAD, "{ to: a, users: 5 }", "loop"),
        (NODE, "{ kind: store, replicas: 3 }", "replication"),
    ] {
        let error = scenario(&around(place, draft)).expect_err(draft).to_string();
        assert!(error.contains(message), "{error}");
    }
}
