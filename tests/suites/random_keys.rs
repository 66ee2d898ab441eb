//! An operation keeps its random numbers when a setting changes, so less latency slows no operation of an idle system.

use netsplit_base::time::Span;
use netsplit_engine::observer::EvaluationContext;
use netsplit_labs::presets;
use netsplit_scenario::editing::changed;
use netsplit_scenario::evaluation::stores::stale_causes::stale_reads;
use netsplit_session::finding::{Finding, FindingOptions};
use netsplit_tests::labs;
use serde_json::{Value, json};

/// The time after a response in which its operation may still use a disk or hold a lock.
const AFTERMATH: Span = Span::from_millis(200);

/// Asserts that a tenth less latency speeds up each request to the node `entry`. Unless `may_overlap`, requests near another one are left out.
fn assert_faster(nodes: &Value, reads: &str, may_overlap: bool) {
    // On a stream between replicas, a message would wait for those of other operations.
    let links = if nodes["entry"]["kind"] == "store" {
        json!({ "entry->entry": { "transport": "datagram" } })
    } else {
        json!({})
    };
    let [slow, fast] = [20, 18].map(|longest| {
        let latency = format!("uniform(1ms, {longest}ms)");
        let (rate, duration) = if may_overlap { ("100/s", "3s") } else { ("2/s", "300s") };
        let design = json!({
            "v": 1, "duration": duration, "warm_up": "0s", "cool_down": "1s", "nodes": nodes,
            "calls": { "users->entry": { "balance": "random" } },
            "network": { "latency": latency, "links": links },
            "workload": { "users": { "loop": "open", "to": "entry", "rate": rate, "mix": { "reads": reads, "keys": 100 } } },
        });
        labs::record(&labs::document(design), 1).operations
    });
    let mut compared = 0;
    for (neighbours, after) in slow.windows(3).zip(&fast[1..]) {
        let before = &neighbours[1];
        let is_alone =
            neighbours.windows(2).all(|pair| pair[0].completed + AFTERMATH < pair[1].arrived);
        if before.outcome.is_some() && (may_overlap || is_alone) {
            assert_eq!((after.arrived, after.outcome), (before.arrived, before.outcome), "{nodes}");
            assert!(after.completed < before.completed, "{before:?} became {after:?} in {nodes}");
            compared += 1;
        }
    }
    assert!(compared > 50, "only {compared} requests were compared in {nodes}");
}

fn quorum(fsync: &str, read_all_replicas: bool, read_before_write: bool) -> Value {
    json!({
        "users": { "kind": "client" },
        "entry": {
            "kind": "store", "concurrency": 100, "read": "exp(5ms)", "write": "exp(5ms)", "fsync": fsync,
            "replication": {
                "mode": "quorum", "replicas": 5, "write": 3, "read": 3,
                "read_all_replicas": read_all_replicas, "read_before_write": read_before_write,
            },
        },
    })
}

fn transfer(protocol: &str, fsync: &str, refuse: &str) -> Value {
    let participant = |refuse| json!({ "kind": "participant", "accounts": 100, "balance": 1_000_000, "work": "exp(5ms)", "fsync": fsync, "refuse": refuse });
    json!({
        "users": { "kind": "client" },
        "entry": {
            "kind": "orchestrator", "protocol": protocol, "steps": [{ "debit": "a" }, { "credit": "b" }],
            "timeout": "1s", "work": "exp(1ms)", "fsync": fsync,
        },
        "a": participant("0%"),
        "b": participant(refuse),
    })
}

#[test]
fn less_latency_slows_no_quorum_operation() {
    for (read_all_replicas, read_before_write) in [(true, false), (true, true), (false, false)] {
        assert_faster(&quorum("0ms", read_all_replicas, read_before_write), "50%", true);
        assert_faster(&quorum("exp(10ms)", read_all_replicas, read_before_write), "50%", false);
    }
}

#[test]
fn less_latency_slows_no_saga() {
    assert_faster(&transfer("saga", "exp(10ms)", "20%"), "0%", false);
    let mut parallel = transfer("saga", "0ms", "0%");
    parallel["entry"]["parallel_steps"] = true.into();
    assert_faster(&parallel, "0%", true);
}

#[test]
fn less_latency_slows_no_atomic_commit() {
    for protocol in ["two-phase", "three-phase"] {
        assert_faster(&transfer(protocol, "exp(10ms)", "20%"), "0%", false);
    }
}

#[test]
fn less_latency_slows_no_transaction_with_its_log_in_a_store() {
    for protocol in ["saga", "two-phase"] {
        let mut nodes = transfer(protocol, "exp(10ms)", "0%");
        nodes["a"]["store"] = "log".into();
        nodes["log"] = json!({ "kind": "store", "write": "exp(5ms)", "fsync": "exp(10ms)" });
        assert_faster(&nodes, "0%", false);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_opening_read_of_the_quorum_lab_turns_stale_once() {
    let lab = presets::find("quorum").expect("a lab").document();
    let finding =
        Finding::of(&lab, &labs::run(&lab, 1), &FindingOptions::default()).expect("valid");
    let read = finding.clip.focus.and_then(|focus| focus.request).expect("a request");
    let is_stale = |millis: u32| {
        let settings = [("latency".to_owned(), json!(format!("{millis}ms")))].into();
        let design = changed(&lab, &settings).expect("on the slider");
        let plan = labs::plan(&design).expect("valid");
        let recording = labs::record(&design, 1);
        let store = plan.shape.topology.nodes.iter().position(|node| node.name == "db");
        let stale =
            stale_reads(&EvaluationContext::new(&plan, &recording), store.expect("the store"));
        stale.iter().any(|(request, _)| *request == read)
    };
    let mut states: Vec<_> =
        [1, 2, 5].into_iter().chain((10..=240).step_by(10)).map(is_stale).collect();
    states.dedup();
    assert_eq!(states, [false, true], "request {read}");
}
