//! Nodes that name a product: what they inherit, what wins over that, and what a managed service survives.

use netsplit_analysis::weak_points::{FailureMode, Part, Survey};
use netsplit_base::params::Field;
use netsplit_formats::input::{scenario, update_source};
use netsplit_scenario::cause::Mechanism;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::products::Product;
use netsplit_scenario::scenario::{Document, value_at};
use netsplit_session::editor::adjustment::Adjustment;
use netsplit_session::editor::form::{FormField, PartForm};
use netsplit_session::editor::{Edit, edit};
use netsplit_tests::labs;
use serde_json::{Value, json};

/// A design in which `front` uses the node `x` in `step`, and `x` may use `app`.
fn text(x: &str, step: &str, rest: &str) -> String {
    format!(
        "v: 1\nduration: 20s\nnodes:\n  users: {{ kind: client }}\n  x: {x}\n  app: {{ kind: service, replicas: 2 }}\n  \
         front: {{ kind: service, threads: 500, handlers: {{ any: [{step}] }} }}\n\
         workload:\n  users: {{ loop: open, to: front, rate: 20/s, mix: {{ reads: 0% }} }}\n{rest}"
    )
}

fn design(x: &str, rest: &str) -> Document {
    scenario(&text(x, "{ call: x }", rest)).unwrap()
}

fn effective(document: &Document, path: &str) -> Value {
    value_at(&document.scenario().unwrap().write(), path).cloned().unwrap_or_default()
}

fn metric(document: &Document, id: &str) -> f64 {
    labs::run(document, 1).summary.metric(id).and_then(|metric| metric.value).unwrap()
}

#[test]
fn every_product_runs_cleanly_in_each_kind_with_and_without_replicas() {
    for (product, kind) in
        Product::all().iter().flat_map(|it| it.kinds.iter().map(move |kind| (it, kind)))
    {
        let (keys, step) = match kind.as_str() {
            "balancer" => (", to: app", "{ call: x }"),
            "service" => (", handlers: [{ call: app }]", "{ call: x }"),
            "broker" => (", topics: { t: { to: [app] } }", "{ publish: t, to: x }"),
            "orchestrator" => (", steps: [{ call: app }]", "{ call: x }"),
            "cache" => ("", "{ call: app }, { cached: x, load: [] }"),
            _ => ("", "{ call: app }, { call: x }"),
        };
        let counts =
            if product.is_managed { &[""][..] } else { &["", ", replicas: 1", ", replicas: 3"] };
        for replicas in counts {
            let x = format!("{{ product: {}, kind: {kind}{keys}{replicas} }}", product.id);
            let run = labs::run(&scenario(&text(&x, step, "")).expect(&x), 1);
            assert_eq!(run.summary.metric("availability").unwrap().value, Some(1.0), "{x}");
            let mut notices = run.plan.notices.iter();
            assert!(notices.all(|it| !it.path.contains('x')), "{x}: {:?}", run.plan.notices);
            let node =
                &run.plan.shape.topology.nodes[usize::from(run.plan.shape.node("x").unwrap())];
            assert!(node.label.contains(&product.name), "{x}");
            assert!(replicas.is_empty() || replicas.ends_with(&node.members().to_string()), "{x}");
        }
    }
}

#[test]
fn every_default_has_a_source_and_remarks_on_known_mechanisms() {
    for default in Product::documented().iter().flat_map(|product| &product.defaults) {
        assert!(!default.source.is_empty() && !default.about.is_empty(), "{default:?}");
        for remark in &default.remarks {
            assert!(
                remark.mechanisms.iter().all(|it| it == "leaderless" || Mechanism::is_name(it)),
                "{remark:?}"
            );
            assert!(
                remark
                    .key
                    .as_ref()
                    .is_none_or(|key| default.value.iter().any(|it| it.get(key).is_some()))
            );
        }
    }
}

#[test]
fn use_decides_the_kind() {
    for (x, step, kind) in [
        ("{ product: redis }", "{ call: x }", "store"),
        ("{ product: redis }", "{ try: [{ cached: x, load: [] }] }", "cache"),
        ("{ product: Redis, topics: { t: { to: app } } }", "{ publish: t, to: x }", "broker"),
        ("{ product: nginx, handlers: [{ call: app }] }", "{ call: x }", "service"),
    ] {
        assert_eq!(effective(&scenario(&text(x, step, "")).unwrap(), "nodes.x.kind"), kind);
    }
}

#[test]
fn what_the_file_writes_wins_key_by_key() {
    let proxy = design(
        "{ product: nginx, to: app }",
        "calls: { x->app: { retry: { attempts: 2 }, outlier_detection: false } }",
    );
    for (key, value) in [
        ("retry.attempts", json!(2)),
        ("retry.host", json!("untried")),
        ("timeout", json!("60s")),
        ("eject", Value::Null),
    ] {
        assert_eq!(effective(&proxy, &format!("calls.x->app.{key}")), value, "{key}");
    }
    let store = design("{ product: cassandra, replicas: 5, replication: { read_quorum: 3 } }", "");
    let quorums = ["replicas", "read", "write"]
        .map(|key| effective(&store, &format!("nodes.x.replication.{key}")));
    assert_eq!(quorums, [5, 3, 1]);
    let other_mode = design("{ product: postgresql, replication: { mode: raft } }", "");
    assert_eq!(effective(&other_mode, "nodes.x.replication.election_timeout"), "150ms");
    assert_eq!(
        effective(&design("{ kind: balancer, label: nginx, to: app }", ""), "calls"),
        json!({})
    );
}

#[test]
fn a_default_that_is_off_stays_off_after_a_set_fault() {
    let rest = "calls: { x->app: { timeout: null } }\nfaults: [{ fault: set, at: 5s, path: nodes.app.threads, value: 8 }]";
    let plan = runner::plan(&design("{ product: nginx, to: app }", rest)).unwrap();
    assert_eq!(plan.settings.len(), 2);
    assert!(plan.settings.iter().flat_map(|it| &it.routes).all(|route| route.timeout.is_none()));
}

#[test]
fn an_edit_writes_only_what_it_changes() {
    for (x, path, value, expected) in [
        (
            "{ product: postgresql, replicas: 2 }",
            "nodes.x.replicas",
            "3",
            "x: { product: postgresql, replicas: 3 }",
        ),
        (
            "{ product: postgresql }",
            "nodes.x.replicas",
            "2",
            "x: { product: postgresql, replicas: 2 }",
        ),
        (
            "{ product: mysql, replicas: 2 }",
            "nodes.x.threads",
            "9",
            "x: { product: mysql, replicas: 2, concurrency: 9 }",
        ),
        ("{ product: nginx, to: app }", "calls.x->app.timeout", "1s", "x->app: { timeout: 1s }"),
        (
            "{ product: nginx, to: app }",
            "calls.x->app.outlier_detection",
            "none",
            "x->app: { outlier_detection: null }",
        ),
    ] {
        let source = text(x, "{ call: x }", "");
        let mut document = scenario(&source).unwrap();
        apply(&mut document, path, value).unwrap();
        let edited = update_source(&source, &document).unwrap();
        assert!(edited.contains(expected) && edited.len() < source.len() + 50, "{edited}");
    }
}

#[test]
fn a_wrong_product_gets_a_clear_error() {
    for (x, rest, message) in [
        ("{ product: ngnix, to: app }", "", "did you mean `nginx`"),
        ("{ product: postgres }", "", "did you mean `postgresql`"),
        (
            "{ product: kafka, kind: store }",
            "",
            "expected a node of kind broker for Kafka, found store",
        ),
        (
            "{ product: s3 }",
            "faults: [{ fault: crash, target: x/1, at: 1s }]",
            "which its provider runs",
        ),
    ] {
        let error =
            scenario(&text(x, "{ call: x }", rest)).and_then(|it| runner::plan(&it)).unwrap_err();
        assert!(error.to_string().contains(message), "{error}");
    }
}

#[test]
fn a_managed_service_survives_its_zone_but_not_its_region() {
    let under = |x: &str, area: &str| {
        let mut document =
            design(x, &format!("faults: [{{ fault: crash, target: '{area}', at: 5s }}]"));
        for node in ["users", "front"] {
            document.set(&format!("nodes.{node}.zone"), "us/a".into()).unwrap();
        }
        document.set("nodes.app.zone", "eu/a".into()).unwrap();
        metric(&document, "availability")
    };
    assert!(under("{ product: s3, zone: eu/a }", "zone:eu/a") > 0.999);
    assert!(under("{ product: s3, zone: eu/a }", "region:eu") < 0.4);
    assert!(under("{ product: rds, zone: eu/a }", "zone:eu/a") < 0.4);
}

#[test]
fn a_managed_service_has_no_crash_in_the_table() {
    let survey = Survey::new(&design("{ product: dynamodb }", ""), 1).unwrap();
    let of_x = survey.incidents().iter().filter(|it| it.key.part == Part::Node("x".to_owned()));
    let failures: Vec<_> = of_x.map(|it| it.key.failure).collect();
    assert_eq!(failures, [FailureMode::Hang, FailureMode::Slow, FailureMode::Errors]);
}

#[test]
fn a_release_of_a_function_fails_no_request() {
    let rollout = "faults: [{ fault: rollout, target: x, at: 5s }]";
    assert!(
        metric(
            &design("{ product: lambda, handlers: [{ wait: 500ms }] }", rollout),
            "availability"
        ) > 0.999
    );
}

#[test]
fn a_request_waits_for_a_primary_only_up_to_its_limit() {
    let crash = |lasts| {
        format!(
            "calls: {{ front->x: {{ failover_wait: 4s }} }}\nfaults: [{{ fault: crash, target: x, at: 5s, duration: {lasts} }}]"
        )
    };
    for kind in ["store", "database"] {
        let x = format!("{{ kind: {kind} }}");
        assert!(metric(&design(&x, &crash("3s")), "availability") > 0.99, "{kind}");
        // The requests of the first 6 s fail, of 19 s.
        let availability = metric(&design(&x, &crash("10s")), "availability");
        assert!((availability - 13.0 / 19.0).abs() < 0.06, "{kind}: {availability}");
    }
}

#[test]
fn a_crash_loses_the_writes_since_the_last_flush() {
    for replication in ["", ", replicas: 2"] {
        let x = format!("{{ product: redis, flush_interval: 4s{replication} }}");
        let mut document =
            design(&x, "faults: [{ fault: crash, target: x, at: 10s, duration: 1s }]");
        document.set("workload.users.arrivals", "constant".into()).unwrap();
        document.set("workload.users.mix.keys", 100_000.into()).unwrap();
        let lost = metric(&document, "writes_lost");
        assert!((38.0..=42.0).contains(&lost), "2 s at 20/s, found {lost} for {x}");
    }
}

#[test]
fn the_editor_offers_a_product_by_name_and_marks_its_defaults() {
    let generic = design("{ kind: store, label: Orders Mongo }", "");
    let offer = |field| match field {
        FormField::Buttons(label, mut buttons) if label == "Suggested" => buttons.pop()?.adjustment,
        _ => None,
    };
    let adjustment =
        PartForm::of(&generic, "x").unwrap().fields.into_iter().find_map(offer).unwrap();
    assert_eq!(adjustment, Adjustment::Set("product".to_owned(), "mongodb".to_owned()));
    let named =
        edit(&generic, &Edit::Adjust { part: "x".to_owned(), adjustment }).unwrap().document;
    assert_eq!(
        named.value()["nodes"]["x"],
        json!({ "kind": "store", "label": "Orders Mongo", "product": "mongodb" })
    );
    let is_marked = |field: &FormField| matches!(field, FormField::Control(it) if it.label == "Timeout (MongoDB default)");
    assert!(PartForm::of(&named, "front->x").unwrap().fields.iter().any(is_marked));
}

#[test]
fn the_editor_offers_a_product_for_a_node_that_serves_a_saga_step() {
    let document = design("{ product: temporal, steps: [{ call: app }] }", "");
    let is_choice =
        |field: &FormField| matches!(field, FormField::Control(it) if it.label == "Product");
    assert!(PartForm::of(&document, "app").unwrap().fields.iter().any(is_choice));
}
