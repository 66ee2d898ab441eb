//! Tests that every setting either takes effect or produces a notice, and that common spellings are accepted.

mod directions;
mod search;

use netsplit_base::result_names::result_id;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::plan::Slo;
use netsplit_formats::input::{self, print_source, update_source};
use netsplit_labs::presets;
use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::needs::inactive_parameters;
use netsplit_scenario::scenario::{Document, parameters, with_units};
use netsplit_scenario::{evaluation, runner, scenario};
use serde_json::{Value, json};

const BASE_SCENARIO: &str = "v: 1
duration: 20s
warm_up: 5s
nodes:
  users: { kind: client }
  lb: { kind: balancer }
  app: { kind: service, handlers: { any: [{ cached: redis, load: [{ call: db }] }] } }
  redis: { kind: cache }
  db: { kind: store, replication: { mode: leader-follower } }
calls:
  lb->app:
workload:
  users: { loop: open, to: lb, rate: 400 }
slos: [p99 < 200ms]
";

/// Returns the base scenario with `changes`, a map from path to value, applied.
fn with_changes(changes: &Value) -> Document {
    let mut document = input::scenario(BASE_SCENARIO).expect("it is valid");
    for (path, value) in changes.as_object().expect("values by path") {
        document.set(path, value.clone()).expect("the path is there");
    }
    document
}

fn run_with_changes(changes: &Value) -> Summary {
    runner::summarise(&with_changes(changes), 1)
        .unwrap_or_else(|issues| panic!("{changes}: {issues}"))
}

fn metric(summary: &Summary, id: &str) -> f64 {
    summary.metric(id).and_then(|metric| metric.value).expect("it is measured")
}

fn assert_notices(cases: &[(Value, &str)]) {
    for (changes, prefix) in cases {
        let notices = run_with_changes(changes).notices;
        assert!(notices.iter().any(|notice| notice.starts_with(prefix)), "{prefix}: {notices:?}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_setting_without_effect_has_a_notice() {
    assert_notices(&[
        (
            json!({ "calls.lb->app.retry": { "attempts": 3, "base": "100ms" } }),
            "calls.lb->app.retry.base: has no effect without `backoff",
        ),
        (
            json!({ "calls.lb->app.retry": { "attempts": 3, "max_backoff": "1s" } }),
            "calls.lb->app.retry.max_backoff: has no",
        ),
        (
            json!({ "calls.lb->app.retry.budget": {} }),
            "calls.lb->app.retry.budget: has no effect unless `attempts`",
        ),
        (json!({ "nodes.db.connections.max": 5 }), "nodes.db.connections: has no"),
        (json!({ "nodes.db.replication.bound": "1s" }), "nodes.db.replication.bound: has no"),
        (json!({ "nodes.redis.write": "behind" }), "nodes.redis.write: has no"),
        (
            json!({ "nodes.redis.hit_ratio": "90%", "nodes.redis.ttl": "1s" }),
            "nodes.redis.ttl: has no",
        ),
        (json!({ "network.inter_region": "80ms" }), "network.inter_region: has no"),
        (
            json!({ "faults": [{ "fault": "slow", "at": "1s", "target": "lb" }] }),
            "faults.0: a load balancer has no service time",
        ),
    ]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn traffic_without_effect_has_a_notice() {
    let request_types = json!({ "view": {}, "post": { "operation": "write" } });
    let both_types = json!({ "requests": ["view", "post"] });
    let bus = json!({ "kind": "broker", "topics": { "posted": { "to": ["fanout"] } } });
    let fanout = json!({ "kind": "service", "handlers": { "post": [{ "work": "1s" }] } });
    let event_settings = json!({
        "requests": request_types, "workload.users.mix": both_types, "nodes.bus": bus, "nodes.fanout": fanout,
        "nodes.app.handlers.post": [{ "publish": "posted", "to": "bus" }],
    });
    assert_notices(&[
        (json!({ "requests": request_types }), "requests.view: no client sends"),
        (
            json!({ "requests": request_types, "workload.users.mix": both_types, "workload.users.mix.reads": "9%" }),
            "workload.users.mix.reads: has no",
        ),
        (
            json!({ "requests.view.priority": 3, "workload.users.mix.requests": ["view"] }),
            "requests.view.priority: has no",
        ),
        (
            json!({ "requests.view.keys": 5, "workload.users.mix": { "requests": ["view"], "keys": 9 } }),
            "workload.users.mix.keys: has no",
        ),
        (
            json!({ "requests.view.skew": 0, "workload.users.mix": { "requests": ["view"], "skew": 1 } }),
            "requests.view.skew: has no",
        ),
        (
            json!({ "nodes.app.handlers": { "read": [{ "call": "db" }] } }),
            "nodes.app.handlers: no handler matches write requests",
        ),
        (event_settings.clone(), "nodes.fanout.handlers: no handler matches posted events"),
        (event_settings, "nodes.fanout.handlers.post: no request of this type"),
    ]);
}

#[test]
fn a_satisfiable_prerequisite_has_no_notice() {
    let fault =
        json!([{ "fault": "set", "at": "1s", "path": "calls.lb->app.retry.attempts", "value": 3 }]);
    let mut by_path = with_changes(&json!({}));
    apply(&mut by_path, "calls.lb->app.retry.attempts", "3").expect("it is allowed");
    for document in [
        by_path,
        with_changes(
            &json!({ "calls.lb->app.retry": { "attempts": 3, "backoff": "exponential", "base": "1s" } }),
        ),
        with_changes(&json!({ "calls.lb->app.retry": { "jitter": "none" } })),
        with_changes(&json!({ "calls.lb->app.retry.budget": {}, "faults": fault })),
        with_changes(&json!({ "nodes.db.connections.max": 5, "calls.app->db.connections": {} })),
    ] {
        assert_eq!(runner::plan(&document).expect("it is valid").notices, []);
    }
}

#[test]
fn a_prerequisite_appears_in_the_reference_and_the_inspector() {
    let schema = scenario::schema();
    let help = &schema["properties"]["calls"]["additionalProperties"]["properties"]["retry"]["properties"]
        ["base"]["description"];
    assert!(help.to_string().contains("no effect without `backoff: exponential`"), "{help}");
    let inactive_settings = inactive_parameters(&with_changes(&json!({})), "calls.app->db");
    let reason = |path: &str| {
        inactive_settings
            .iter()
            .find(|(setting, _)| setting == path)
            .map(|(_, reason)| reason.as_str())
    };
    assert_eq!(reason("calls.app->db.retry.base"), Some("No effect unless `attempts` is above 1."));
    assert_eq!(reason("calls.app->db.retry.attempts"), None);
}

#[test]
fn request_types_take_the_keys_of_the_mix() {
    // With uniformly popular keys, a full LRU cache has a hit ratio of `capacity / keys`.
    for (request_type, expected) in [(json!({}), 0.1), (json!({ "keys": 2000 }), 0.5)] {
        let mix = json!({ "requests": ["view"], "keys": 10_000 });
        let summary = run_with_changes(
            &json!({ "requests.view": request_type, "workload.users.mix": mix, "nodes.redis.capacity": 1000 }),
        );
        assert!((metric(&summary, "hit_ratio") - expected).abs() < 0.025, "{request_type}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_cache_has_its_stated_hit_ratio_whatever_the_keys() {
    for (keys, percent) in [(10, 30), (1_000_000, 95), (1000, 100), (1000, 0)] {
        let summary = run_with_changes(
            &json!({ "nodes.redis.hit_ratio": format!("{percent}%"), "workload.users.mix.keys": keys }),
        );
        // 4,500 lookups have a standard error of at most 0.75 points.
        let hit_ratio = metric(&summary, "hit_ratio");
        assert!((hit_ratio - f64::from(percent) / 100.0).abs() < 0.025, "{percent}: {hit_ratio}");
        // A hit returns the last written value. Only a read that overlaps a write can be stale.
        assert!(keys < 1000 || metric(&summary, "stale_answers") < 0.005, "{keys}");
    }
    let flush = json!([{ "fault": "flush", "at": "4s", "target": "redis" }]);
    let after_flush = run_with_changes(
        &json!({ "nodes.redis.hit_ratio": "95%", "workload.users.mix.keys": 1_000_000, "faults": flush }),
    );
    assert!(metric(&after_flush, "hit_ratio") < 0.02);
}

#[test]
fn bare_quantities_get_their_units() {
    let bare_numbers = with_changes(&json!({
        "workload.users.rate": 1_234.567_891, "network.loss": 0, "nodes.app.queue": 0,
        "nodes.app.endpoint_delay": 0, "nodes.app.handlers.any": [{ "work": 0 }],
    }));
    let explicit_units = with_changes(&json!({
        "workload.users.rate": "1234.567891/s", "network.loss": "0%", "nodes.app.queue": 0,
        "nodes.app.endpoint_delay": "0s", "nodes.app.handlers.any": [{ "work": "0s" }],
    }));
    assert_ne!(bare_numbers.value(), explicit_units.value());
    assert_eq!(&with_units(&bare_numbers), explicit_units.value());
    for preset in presets::all() {
        let document = preset.document();
        assert_eq!(&with_units(&document), document.value(), "{}", preset.id);
    }
}

#[test]
fn shorthands_mean_their_long_forms() {
    let crash =
        |target: &str| json!({ "faults": [{ "fault": "crash", "at": "9s", "target": target }] });
    let validator = jsonschema::validator_for(&scenario::schema()).expect("the schema compiles");
    for (shorthand, long_form) in [
        (json!({ "workload.users.rate": 2.5 }), json!({ "workload.users.rate": "2.5/s" })),
        (
            json!({ "warm_up": 0, "network": { "latency": 0, "loss": 0 } }),
            json!({ "warm_up": "0s", "network.latency": "0s" }),
        ),
        (json!({ "calls.lb->app": { "timeout": 0, "deadline": "0s" } }), json!({})),
        (json!({ "calls": { "lb->app": null } }), json!({ "calls.lb->app": {} })),
        (json!({ "slos": ["cost < $9"] }), json!({ "objectives": [{ "want": "cost < $9" }] })),
        (
            json!({ "claims": [{ "text": "A.", "holds": "converges" }] }),
            json!({ "claims": [{ "says": "A.", "holds": "converges" }] }),
        ),
        (crash("db/primary"), crash("leader:db")),
    ] {
        assert_eq!(
            with_changes(&shorthand).scenario().expect("it is valid"),
            with_changes(&long_form).scenario().expect("it is valid"),
            "{shorthand}"
        );
        let mut file = with_changes(&json!({})).value().clone();
        for (key, value) in
            shorthand.as_object().expect("a map").iter().filter(|(key, _)| !key.contains('.'))
        {
            file[scenario::canonical_key(&Value::Null, &[], key)] = value.clone();
        }
        assert!(validator.is_valid(&file), "{shorthand}");
    }
    assert!(
        with_changes(&json!({ "calls.lb->app.timeout": 5 })).scenario().is_err(),
        "5 has no unit"
    );
}

#[test]
fn a_strict_bound_excludes_its_value() {
    let slos = [
        ("availability >= 100%", CheckOutcome::Yes),
        ("availability > 100%", CheckOutcome::No),
        ("availability = 100%", CheckOutcome::Yes),
        ("Lost writes <= 0", CheckOutcome::Yes),
        ("lost_writes < 0", CheckOutcome::No),
        ("lost_writes == 0", CheckOutcome::Yes),
        ("error_rate < 1%", CheckOutcome::Yes),
        ("error_rate > 0%", CheckOutcome::No),
        ("p99 latency < 1ms", CheckOutcome::No),
        ("Durability of acknowledged writes", CheckOutcome::Yes),
    ];
    let summary = run_with_changes(&json!({ "slos": slos.map(|(want, _)| want) }));
    let outcomes: Vec<_> =
        summary.objectives.iter().map(|slo| (slo.want.as_str(), slo.holds)).collect();
    assert_eq!(outcomes, slos);
}

#[test]
fn every_title_names_its_metric_or_verdict() {
    let catalogue = runner::catalogue();
    for metric in evaluation::metrics() {
        let goal = Slo::parse(&format!("{} <= 0", metric.name), &catalogue);
        assert!(
            matches!(&goal, Ok(Slo::Metric { id, .. }) if id == metric.id),
            "{}: {goal:?}",
            metric.name
        );
        assert_eq!(
            result_id(metric.id, catalogue.metrics.iter().map(|metric| metric.0)),
            Some(metric.id)
        );
    }
    for verdict in evaluation::verdicts() {
        assert_eq!(Slo::parse(verdict.name, &catalogue), Ok(Slo::Verdict(verdict.id.to_owned())));
    }
}

#[test]
fn a_hint_is_right_or_absent() {
    let crash = |target: &str| json!([{ "fault": "crash", "at": "1s", "target": target }]);
    for (changes, expected_hint) in [
        (json!({ "nodes.app.timeout": "1s" }), "it is a key of an entry of `calls`"),
        (json!({ "nodes.db.replicas": 3 }), "it is a key of the `replication`"),
        (json!({ "calls.lb->app.retry.min_backoff": "1s" }), "\"min_backoff\"; expected attempts"),
        (json!({ "calls.lb->app.retry.max_bakoff": "1s" }), "did you mean `max_backoff`?"),
        (json!({ "calls.lb->app.ejct": {} }), "did you mean `outlier_detection`?"),
        (json!({ "nodes.app.colour": 1 }), "handlers, registers, concurrency"),
        (json!({ "faults": crash("home/a") }), "did you mean `zone:home/a`?"),
        (json!({ "faults": crash("app/first") }), "\"app/first\" (a target is"),
        (json!({ "slos": ["max_stalenes < 1s"] }), "did you mean `max_staleness`?"),
    ] {
        let error = runner::plan(&with_changes(&changes)).expect_err("it is invalid").to_string();
        assert!(error.contains(expected_hint), "{changes}: {error}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn text_and_labels_use_standard_terms_unless_the_file_does_not() {
    let fault = json!([{ "fault": "crash", "at": "1s", "lasts": "2s", "target": "app" }]);
    let edited_document =
        with_changes(&json!({ "faults": fault, "slos": ["p99 < 1s", "converges"] }));
    let edited_source = update_source(BASE_SCENARIO, &edited_document).expect("it is edited");
    assert!(
        edited_source.contains("duration: 2s")
            && edited_source.contains("slos: [p99 < 1s, converges]"),
        "{edited_source}"
    );
    let legacy_source = BASE_SCENARIO
        .replace("slos: [p99 < 200ms]", "objectives: []")
        .replace("lb->app:", "lb->app: {}");
    assert!(
        update_source(&legacy_source, &edited_document)
            .expect("it is edited")
            .contains("lasts: 2s")
    );
    let labels: Vec<_> = parameters(&edited_document, &edited_document, "faults.0")
        .into_iter()
        .map(|parameter| parameter.label)
        .collect();
    assert!(
        ["Start time", "Duration"]
            .iter()
            .all(|expected| labels.iter().any(|label| label == expected)),
        "{labels:?}"
    );
    for lab in presets::all() {
        let text = print_source(&lab.document());
        assert!(text.contains("\nslos:") && text.contains("text: "), "{}", lab.id);
    }
}
