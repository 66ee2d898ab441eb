//! Tests that input accepts standard industry terms, and that values are displayed with meaningful labels.

use netsplit_analysis::experiment::validate_tries;
use netsplit_base::params::{OPTION_TERMS, STANDARD_TERMS};
use netsplit_labs::link::Link;
use netsplit_labs::presets::{self, GalleryEntry};
use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::{
    self, Document, Widget, controls, located, none_label, parameters,
};
use serde_json::{Value, json};

/// Appends the path and schema of every key under `schema` to `output`. In a path, `*` stands for a name or an index.
fn collect_keys<'a>(schema: &'a Value, path: &str, output: &mut Vec<(String, &'a Value)>) {
    for (key, property) in schema["properties"].as_object().into_iter().flatten() {
        output.push((format!("{path}{key}"), property));
        collect_keys(property, &format!("{path}{key}."), output);
    }
    for subschema in
        ["anyOf", "oneOf"].iter().filter_map(|keyword| schema[keyword].as_array()).flatten()
    {
        collect_keys(subschema, path, output);
    }
    for subschema in
        ["items", "additionalProperties"].iter().filter_map(|keyword| schema.get(keyword))
    {
        collect_keys(subschema, &format!("{path}*."), output);
    }
}

pub(crate) fn all_keys(schema: &Value) -> Vec<(String, &Value)> {
    let mut collected = Vec::new();
    collect_keys(schema, "", &mut collected);
    collect_keys(&schema["$defs"]["step"], "nodes.*.handlers.*.*.", &mut collected);
    collected
}

#[test]
fn every_optional_parameter_says_what_none_means() {
    let schema = scenario::annotated_schema();
    let mut optional_keys = all_keys(&schema);
    optional_keys.retain(|(_, property)| property["anyOf"][1]["type"] == "null");
    assert!(optional_keys.len() > 100, "{}", optional_keys.len());
    let paths = optional_keys.iter().map(|(path, _)| path);
    let unlabelled: Vec<_> = paths.filter(|path| none_label(path).is_none()).collect();
    assert!(unlabelled.is_empty(), "{unlabelled:?}");
}

#[test]
fn every_term_stands_for_a_key_or_a_value_of_the_schema() {
    let schema = scenario::annotated_schema();
    let schema_keys = all_keys(&schema);
    let keys_named = |key: &'static str| {
        schema_keys.iter().filter(move |(path, _)| path.rsplit('.').next() == Some(key))
    };
    for (key, term) in STANDARD_TERMS {
        assert!(keys_named(key).next().is_some(), "{term}: {key}");
    }
    for (key, value, term) in OPTION_TERMS {
        let value = format!("\"const\":\"{value}\"");
        assert!(
            keys_named(key).any(|(_, property)| property.to_string().contains(&value)),
            "{term}"
        );
    }
}

fn lab_document(id: &str) -> Document {
    presets::find(id).expect("it is a lab").document()
}

#[test]
fn an_unknown_key_gets_the_nearest_key_or_alias() {
    for (path, key) in [
        ("slo", "slos"),
        ("nodes.app.treads", "threads"),
        ("nodes.app.replcias", "replicas"),
        ("calls.users->lb.retyr", "retry"),
        ("calls.users->lb.outlierDetection", "outlier_detection"),
    ] {
        let suggestion = format!("did you mean `{key}`?");
        let mut document = lab_document("start");
        if path.contains('.') {
            let error = apply(&mut document, path, "1").expect_err("it is no key");
            assert!(error.problem.ends_with(&suggestion), "{error}");
        }
        document.set(path, json!(1)).expect("the path is there");
        let error = document.scenario().expect_err("it is no key").to_string();
        assert!(error.ends_with(&suggestion), "{error}");
    }
}

#[test]
fn an_error_in_a_file_has_its_line_and_column() {
    let text = "{ \"v\": 1, \"workload\": {},\n  \"nodes\": { \"r\": { \"kind\": \"router\", \"shards\": [], \"virtual_node\": 8 } } }";
    let issues = Document::parse(text).and_then(|document| document.scenario());
    let message = located(text, issues.expect_err("it is no key")).to_string();
    assert!(message.ends_with("did you mean `virtual_nodes`? (line 2, column 53)"), "{message}");
}

#[test]
fn a_label_is_accepted_as_its_value() {
    let mut document = lab_document("start");
    apply(&mut document, "nodes.app.queue", "5").expect("it is allowed");
    apply(&mut document, "nodes.app.queue", "Unbounded").expect("it is the label");
    let states = parameters(&document, &document, "nodes.app");
    let queue = states.iter().find(|state| state.name == "nodes.app.queue");
    assert_eq!(queue.map(|state| state.label_of(&state.text)), Some("unbounded"));
    let queue_control = json!({ "name": "q", "label": "Queue", "path": "nodes.app.queue", "labels": { "none": "endless" } });
    document.set("controls", json!([queue_control])).expect("the path is there");
    apply(&mut document, "q", "5").expect("it is allowed");
    apply(&mut document, "q", "endless").expect("it is the label");
    assert_eq!(controls(&document, &document)[0].label_of("none"), "endless");
    assert_eq!(document.get("nodes.app.queue"), None);
}

#[test]
fn a_typed_value_widens_its_slider() {
    for (name, text, expected_max) in [("rate", "2000/s", 2000.0), ("latency", "3s", 3.0)] {
        let link = Link::follow(&format!("?lab=start&{name}={text}")).expect("it opens");
        let mut states = controls(&link.document, &link.original).into_iter();
        let editor = states.find(|state| state.name == name).map(|state| state.editor);
        assert!(
            matches!(editor, Some(Widget::Slider { max, .. }) if max == expected_max),
            "{editor:?}"
        );
    }
    assert!(Link::follow("?lab=quorum&w=9").is_err(), "the replicas bound it");
}

#[test]
fn an_slo_is_set_by_its_path_and_checked() {
    let mut document = lab_document("start");
    apply(&mut document, "objectives.0.want", "p99 <= 80ms").expect("it is an SLO");
    for (want, words) in [
        ("p99 = 80ms", "a comparison with <, <=, > or >="),
        ("p99 <= soon", "a threshold for p99 such as 250ms, found \"soon\""),
        ("speed >= 3", "found the unknown metric \"speed\""),
    ] {
        let error = apply(&mut document, "objectives.0.want", want).expect_err("it is no SLO");
        assert!(error.problem.contains(words), "{error}");
    }
    assert_eq!(document.get("objectives.0.want"), Some(&json!("p99 <= 80ms")));
}

#[test]
fn a_story_with_an_unknown_reference_is_refused() {
    let loss_control = |name: &str| json!({ "name": name, "label": name, "path": "network.loss", "replaces": "loss" });
    for (path, value, expected_path) in [
        ("story.figure", json!("consensus"), "story.figure"),
        ("story.tries", json!([{ "says": "Try.", "figure": "ring" }]), "story.tries.0.figure"),
        ("default_sliders", json!(["rate", "joy"]), "default_sliders"),
        ("default_sliders", json!(["rate", "work", "latency"]), "default_sliders"),
        ("immune_to", json!(["joy"]), "immune_to"),
        ("story.tiles", json!(["p99", "joy"]), "story.tiles"),
        ("story.embed_controls", json!(["global.load", "joy"]), "story.embed_controls"),
        ("controls.0.labels", json!({ "none": "off" }), "controls.0.labels.none"),
        ("controls", json!([loss_control("a"), loss_control("b")]), "controls.1.replaces"),
    ] {
        let mut document = lab_document("start");
        document.set("story", json!({})).expect("the path is there");
        document.set(path, value).expect("the path is there");
        let issues = validate_tries(&document).expect_err("it names nothing");
        let error_paths: Vec<_> = issues.0.iter().map(|issue| issue.path.as_str()).collect();
        assert_eq!(error_paths, [expected_path]);
    }
    assert!(Link::follow("?lab=start&figure=diagram").is_ok());
    assert!(Link::follow("?lab=start&figure=consensus").is_err());
}

/// Entries of the form `term=lab lab`. A search for the term must rank one of the listed labs in its top three.
const SEARCHES: &str = "2PC=two-phase-commit; two phase commit=two-phase-commit; saga=saga-orchestration; \
    choreography=saga-choreography; consistent hashing=sharding partitioning; virtual nodes=sharding partitioning; \
    split brain=raft-partition leader-follower; network partition=raft-partition cap; leader election=raft-election; \
    etcd=raft-election raft-replication raft-partition; log replication=raft-replication; joint consensus=raft-membership; \
    Paxos=paxos; Multi-Paxos=multi-paxos; Cassandra=quorum; read repair=quorum; CAP theorem=cap; PACELC=pacelc; \
    failover=leader-follower; replication lag=read-replicas leader-follower; CRDT=multi-leader shopping-cart; \
    vector clock=vector-clocks; isolation level=serializable-transfer; fencing token=double-spend shard-coordinator; \
    Kafka=exactly-once homemade-queue sync-or-events out-of-order-events; exactly once=exactly-once; \
    consumer group=exactly-once homemade-queue sync-or-events out-of-order-events; outbox=outbox; dual write=outbox; CDC=outbox; \
    CQRS=cqrs; event sourcing=event-sourcing; idempotency key=idempotency-keys; circuit breaker=circuit-breaker; \
    bulkhead=bulkhead; retry storm=metastable-retry; jitter=retry-jitter; exponential backoff=retry-jitter backoff-contention; \
    thundering herd=cache-stampede retry-jitter; tail latency=hedged-requests; token bucket=rate-limiting; \
    load shedding=backpressure; deadline propagation=timeouts-and-deadlines; Redis=caching cache-stampede; \
    cache-aside=caching; Kubernetes=rolling-deployment connection-stampede service-discovery; connection pool=connection-stampede; \
    service discovery=service-discovery; gossip=failure-detection; SLO=nines latency-budget; round robin=load-balancing; \
    DynamoDB=partitioning; Bigtable=sharding; Istio=service-discovery; Linkerd=service-discovery; \
    two leaders=raft-partition; stale read=quorum; lost writes=leader-follower; stuck refund=saga-orchestration; \
    chaos engineering=chaos; fan-out=timeline-fanout hedged-requests; multi-region=multi-region; fallback=graceful-degradation; \
    100,000 requests per second=multi-region";

#[test]
#[ignore = "slow: cargo xtask test"]
fn search_finds_labs_by_standard_terms() {
    let to_listing = |preset: &presets::Preset| {
        let scenario = preset.document().scenario().expect("a lab");
        let listing = GalleryEntry {
            id: preset.id.to_owned(),
            family: scenario.family.clone(),
            title: scenario.title.clone(),
            claim: scenario.story.claim.clone(),
            ..GalleryEntry::default()
        };
        (listing, scenario.story.keywords.clone())
    };
    let (listings, keywords): (Vec<_>, Vec<_>) = presets::all().iter().map(to_listing).unzip();
    let searches: Vec<_> =
        SEARCHES.split("; ").filter_map(|search| search.split_once('=')).collect();
    assert!(searches.len() >= 50);
    let mut failed_searches = Vec::new();
    for (term, labs) in searches {
        let hits = presets::search_with_keywords(&listings, &keywords, term).0;
        let top_hits: Vec<_> = hits.iter().take(3).map(|lab| lab.id.as_str()).collect();
        if !labs.split(' ').any(|lab| top_hits.contains(&lab)) {
            failed_searches.push(format!("{term}: {top_hits:?}"));
        }
    }
    assert!(failed_searches.is_empty(), "{}", failed_searches.join("\n"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_tile_of_a_lab_has_a_value() {
    for preset in crate::claims::selected_labs() {
        let document = preset.document();
        let summary = netsplit_tests::labs::run(&document, 1).summary;
        for id in &document.scenario().expect("a lab").story.tiles {
            let value = summary.metric(id).and_then(|metric| metric.value);
            assert!(value.is_some(), "{}: {id}", preset.id);
        }
    }
}
