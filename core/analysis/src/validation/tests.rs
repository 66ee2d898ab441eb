//! Tests the parser for reference files, and validates every built-in reference file.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::{Measure, TOPICS, Tolerance, Topic};

/// The web app fetches the topic files listed in `index.json`.
#[test]
fn the_index_names_every_topic_in_order() {
    let index = include_str!("../../references/index.json");
    let index: Vec<String> = serde_json::from_str(index).unwrap();
    let ids: Vec<_> = TOPICS.iter().map(|source| source.id).collect();
    assert_eq!(index, ids);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_reference_can_be_run_and_opened_from_a_link() {
    let mut names = BTreeSet::new();
    for source in TOPICS {
        let topic = Topic::parse(source.text).unwrap_or_else(|issues| panic!("{issues}"));
        for reference in &topic.references {
            let name = &reference.name;
            assert!(names.insert(name.clone()), "{name} stands there twice");
            for run in [1, reference.runs] {
                let document = topic.document(reference, run).unwrap();
                let plan = netsplit_scenario::runner::plan(&document);
                assert!(plan.is_ok(), "{name}: {}", plan.err().unwrap_or_default());
            }
            let link = topic.link(reference).unwrap();
            let linked_document = netsplit_labs::link::Link::follow(&link).unwrap().document;
            assert_eq!(linked_document, topic.document(reference, 1).unwrap(), "{name}");
        }
    }
}

/// A topic with one reference, which uses a short deterministic scenario.
fn topic() -> Value {
    json!({
        "title": "Small",
        "scenarios": { "one": {
            "v": 1,
            "duration": "2s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "handlers": { "any": [{ "work": "10ms" }] } },
            },
            "network": { "latency": "0s" },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "arrivals": "constant" } },
        } },
        "references": [{
            "name": "Constant",
            "source": "none",
            "scenario": "one",
            "runs": 4,
            "figures": [
                { "name": "mean", "measure": "mean", "expected": "10ms" },
                { "name": "attempts", "measure": "routes.users->app.attempts / 20", "expected": 1 },
                { "name": "slow", "measure": "latency.over.9ms", "expected": "100%" },
                { "name": "failed", "measure": "1 - availability", "expected": 0 },
                { "name": "p99.9", "measure": "latency.p99.9 > 10ms", "expected": 0 },
                { "name": "busy", "measure": "nodes.app.queue_max", "expected": 3, "tolerance": { "absolute": 2 } },
            ],
        }],
    })
}

fn parse_topic(topic: &Value) -> Topic {
    Topic::parse(&topic.to_string()).unwrap_or_else(|issues| panic!("{issues}"))
}

#[test]
fn figures_are_measured_and_compared_with_expected_values() {
    let topic = parse_topic(&topic());
    let reference = &topic.references[0];
    let samples: Vec<_> = (1..=4).map(|run| topic.sample(reference, run).unwrap()).collect();
    assert_eq!(samples[0], [0.01, 1.0, 1.0, 0.0, 0.0, 0.0]);
    let rows = reference.rows(&samples);
    let results: Vec<_> = rows.iter().map(|row| (row.measured, row.holds)).collect();
    assert_eq!(
        results,
        [(0.01, true), (1.0, true), (1.0, true), (0.0, true), (0.0, true), (0.0, false)]
    );
    assert_eq!(rows[0].name, "Constant: mean");
    assert_eq!((rows[0].samples, rows[0].standard_error), (4, Some(0.0)));
    let names: Vec<_> =
        serde_json::to_value(&rows[0]).unwrap().as_object().unwrap().keys().cloned().collect();
    assert_eq!(
        names,
        [
            "expected",
            "holds",
            "measured",
            "name",
            "samples",
            "source",
            "standard_error",
            "tolerance"
        ]
    );
}

#[test]
fn a_sweep_covers_its_range() {
    let mut value = topic();
    value["references"][0]["sweep"] =
        json!({ "path": "nodes.app.handlers.any.0.work", "from": "1ms", "to": "2ms" });
    let invalid_topic = parse_topic(&value);
    let problem = invalid_topic.sample(&invalid_topic.references[0], 1).unwrap_err();
    assert!(problem.to_string().contains("must name a numeric parameter"), "{problem}");
    value["references"][0]["sweep"] =
        json!({ "path": "workload.users.rate", "from": "10/s", "to": "18/s" });
    let topic = parse_topic(&value);
    let rates = (1..=4).map(|run| {
        let document = topic.document(&topic.references[0], run).unwrap();
        document.get("workload.users.rate").cloned().unwrap()
    });
    assert_eq!(rates.collect::<Vec<_>>(), ["11/s", "13/s", "15/s", "17/s"]);
}

#[test]
fn an_invalid_topic_is_refused_with_path_and_message() {
    for (path, value, expected_text) in [
        ("/title", json!(5), "title: expected a string of at most 4000 bytes, found 5"),
        ("/references/0/runs", json!(0), "references.0.runs: expected 1 to 10000, found 0"),
        (
            "/references/0/figures/0/measure",
            json!("maen"),
            "references.0.figures.0.measure: expected a metric (availability",
        ),
        (
            "/references/0/figures/0/measure",
            json!("nodes.app.colour"),
            "expected one of utilisation",
        ),
        (
            "/references/0/figures/0/measure",
            json!("routes.a->b.lost / 5"),
            "expected one of attempts",
        ),
        ("/references/0/figures/0/measure", json!("latency.p101"), "expected a percentile"),
        (
            "/references/0/figures/0/measure",
            json!("verdicts.right"),
            "expected one of linearizable",
        ),
        (
            "/references/0/figures/0/expected",
            json!("soon"),
            "figures.0.expected: expected a number",
        ),
        (
            "/references/0/figures/0/tolerance",
            json!({ "nearly": 1 }),
            "tolerance: found the unknown key \"nearly\"; expected one of errors",
        ),
        (
            "/references/0/figures/0/statistic",
            json!("mode"),
            "found the unknown option \"mode\"; expected one of mean, median, least, most",
        ),
        ("/references/0/seeds", json!(4), "found the unknown key \"seeds\""),
    ] {
        let mut topic = topic();
        let (parent, name) = path.rsplit_once('/').unwrap();
        topic.pointer_mut(parent).unwrap()[name] = value;
        let issues = Topic::parse(&topic.to_string()).unwrap_err().to_string();
        assert!(issues.contains(expected_text), "{expected_text}: {issues}");
    }
}

#[test]
fn invalid_json_is_refused() {
    assert!(Topic::parse("{").unwrap_err().to_string().contains("invalid JSON"));
}

#[test]
fn a_curve_is_read_at_an_x_value() {
    assert!(Measure::parse("curves.freshness.52.6ms").is_ok());
    let problem = Measure::parse("curves.freshness.soon").unwrap_err();
    assert!(problem.contains("expected a number"));
}

#[test]
fn a_missing_measurement_is_reported() {
    for (path, value, expected_text) in [
        (
            "/references/0/scenario",
            json!("two"),
            "Constant: scenario: expected one of one, found \"two\"",
        ),
        (
            "/references/0/figures/0/measure",
            json!("stale_reads"),
            "Constant: mean: stale_reads has no value in this run",
        ),
        (
            "/references/0/figures/0/measure",
            json!("nodes.db.queue_max"),
            "this run has no node \"db\"",
        ),
        (
            "/references/0/figures/0/measure",
            json!("curves.freshness.10ms"),
            "this run has no curve \"freshness\"",
        ),
        ("/references/0/figures/0/measure", json!("mean / 0"), "mean / 0 divides by zero"),
        (
            "/scenarios/one/duration",
            json!("2 parsecs"),
            "duration: expected a time such as 250ms, 1.5s, 2min or 1h, found \"2 parsecs\"",
        ),
    ] {
        let mut topic_json = topic();
        *topic_json.pointer_mut(path).unwrap() = value;
        let topic = parse_topic(&topic_json);
        let issues = topic.sample(&topic.references[0], 1).unwrap_err().to_string();
        assert!(issues.contains(expected_text), "{expected_text}: {issues}");
    }
}

#[test]
fn tolerances_match_their_definitions() {
    let parse_tolerance = |tolerance: Value| {
        let mut topic = topic();
        topic["references"][0]["figures"][0]["tolerance"] = tolerance;
        parse_topic(&topic).references[0].figures[0].tolerance
    };
    let errors = parse_tolerance(json!({ "errors": 4 }));
    assert_eq!(errors, Tolerance::Errors(4.0));
    assert_eq!(errors.distance(5.0, Some(0.5)), 2.0);
    assert_eq!(errors.says(), "4 standard errors");
    let relative = parse_tolerance(json!({ "relative": "5%" }));
    assert_eq!((relative.distance(200.0, None), relative.says().as_str()), (10.0, "5%"));
    let absolute = parse_tolerance(json!({ "absolute": "2ms" }));
    assert_eq!((absolute.distance(200.0, None), absolute.says().as_str()), (0.002, "2ms"));
}
