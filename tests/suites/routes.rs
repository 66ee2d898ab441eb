//! Tests that the verdicts on data see every write, whatever its route, and that the resilience verdicts compare with the run without faults.

use std::collections::BTreeSet;

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::verdicts::checker::{CheckOptions, check};
use netsplit_engine::recording::accesses::accesses as recorded_accesses;
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_formats::run_export::Format;
use netsplit_scenario::runner::Run;
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::sample::{Sample, property_test};

/// Routes that wrap the steps `$` of a write, each with the nodes that it needs. `#` makes the names of each level unique.
const WRAPPERS: [&str; 7] = [
    "[$, {}]",
    r#"[[{ "call": "api#", "endpoint": "save" }], { "api#": { "kind": "service", "handlers": { "save": $ } } }]"#,
    r#"[[{ "call": "lb#" }], { "lb#": { "kind": "balancer", "to": "pool#" }, "pool#": { "kind": "service", "handlers": { "any": $ } } }]"#,
    r#"[[{ "parallel": [$, [{ "work": "1ms" }]] }], {}]"#,
    r#"[[{ "branch": [{ "weight": 1, "do": $ }, { "weight": 2, "do": $ }] }], {}]"#,
    r#"[[{ "locked": "locks#", "do": $ }], { "locks#": { "kind": "locks" } }]"#,
    r#"[[{ "call": "saga#" }], { "saga#": { "kind": "orchestrator", "steps": [{ "call": "step#" }] }, "step#": { "kind": "service", "handlers": { "any": $ } } }]"#,
];

const DATA_SLOS: [&str; 3] = ["linearizable", "read-your-writes", "stale_answers = 0"];

fn database(replication: &Value) -> Value {
    json!({ "kind": "database", "rows": 4, "values": { "n": 0 }, "replication": replication, "transactions": { "add": [{ "write": { "n": "n + 1" } }] } })
}

fn lagging() -> Value {
    json!({ "mode": "leader-follower", "acknowledge": "async", "lag": "1s", "reads": "any" })
}

/// One user reads and writes `app`, whose handlers are `read` and `write`.
fn design(read: &Value, write: &Value, nodes: &Value, slos: &[&str]) -> Value {
    let mut design = json!({
        "v": 1, "duration": "6s", "warm_up": "1s", "cool_down": "1s", "nodes": nodes, "slos": slos,
        "workload": { "users": { "loop": "closed", "to": "app", "users": 1, "think_time": "30ms", "mix": { "reads": "50%", "keys": 4 } } }
    });
    design["nodes"]["users"] = json!({ "kind": "client" });
    design["nodes"]["app"] =
        json!({ "kind": "service", "handlers": { "read": read, "write": write } });
    design
}

fn run(design: &Value) -> Run {
    labs::run(&labs::document(design.clone()), 1)
}

fn results(design: &Value) -> Vec<CheckOutcome> {
    run(design).summary.objectives.iter().map(|slo| slo.holds).collect()
}

/// Three kinds of write, inside two wrappers, to a healthy or a lagging database.
fn nested_design(number: usize) -> (Value, CheckOutcome) {
    let is_lagging = number % 2 == 1;
    let replication = if is_lagging { lagging() } else { json!({ "mode": "raft" }) };
    let mut nodes = json!({ "db": database(&replication), "banner": { "kind": "store" } });
    let commit = json!({ "transaction": "add", "at": "db" });
    let mut steps = match number / 2 % 3 {
        0 => json!([{ "call": "db" }]),
        1 => json!([commit]),
        _ => {
            nodes["books"] = database(&json!({ "mode": "single" }));
            nodes["xa"] = json!({ "kind": "orchestrator", "protocol": "two-phase", "steps": [commit, { "transaction": "add", "at": "books" }] });
            json!([{ "call": "xa" }])
        }
    };
    // Locks cannot be nested, so the outer one is left out.
    let outer = if [number / 42, number / 6 % 7] == [5, 5] { 0 } else { number / 42 };
    for (level, wrapper) in [number / 6 % 7, outer].into_iter().enumerate() {
        let text =
            WRAPPERS[wrapper].replace('#', &level.to_string()).replace('$', &steps.to_string());
        let wrapped: Value = serde_json::from_str(&text).expect("a wrapper is JSON");
        steps = wrapped[0].clone();
        for (name, node) in wrapped[1].as_object().expect("a wrapper has nodes") {
            nodes[name] = node.clone();
        }
    }
    let read = json!([{ "call": "db" }, { "read": "banner" }]);
    (
        design(&read, &steps, &nodes, &DATA_SLOS),
        if is_lagging { CheckOutcome::No } else { CheckOutcome::Yes },
    )
}

fn with_island(mut design: Value) -> Value {
    design["nodes"]["staff"] = json!({ "kind": "client" });
    design["nodes"]["desk"] =
        json!({ "kind": "service", "handlers": { "any": [{ "call": "annex" }] } });
    design["nodes"]["annex"] = json!({ "kind": "store" });
    design["workload"]["staff"] = json!({ "loop": "closed", "to": "desk", "users": 2, "think_time": "40ms", "mix": { "reads": "50%", "keys": 4 } });
    design
}

fn nested_routes_an_island_and_the_export_change_no_verdict(sample: Sample) {
    sample.select(0..294).into_par_iter().for_each(|number| {
        let (mut design, expected) = nested_design(number);
        if number % 5 < 2 {
            design = with_island(design);
        }
        let run = run(&design);
        for slo in &run.summary.objectives {
            assert_eq!(slo.holds, expected, "{}: {}\n{design}", slo.want, slo.says);
        }
        let history = Format::Jsonl.write(&run).expect("a history");
        for model in &DATA_SLOS[..2] {
            let report =
                check(history.as_bytes(), &CheckOptions::default(), model.parse().ok(), |_| {});
            assert_eq!(
                report.expect("a valid history").judged.holds(),
                expected,
                "{model}\n{design}"
            );
        }
    });
}
property_test!(nested_routes_an_island_and_the_export_change_no_verdict);

fn every_commit_of_a_client_has_an_access(sample: Sample) {
    let count_commits = |number: usize| {
        let document = match number % 2 {
            0 => architecture(number as u64),
            _ => labs::document(nested_design(number * 37 % 294).0),
        };
        let recording = labs::record(&document, 1);
        let plan = labs::plan(&document).expect("a valid design");
        let writes = recorded_accesses(&recording).filter(|access| access.call.kind.mutates());
        let writes: BTreeSet<_> =
            writes.map(|access| (access.call.store, access.call.request)).collect();
        let commits = recording.observations.iter().filter_map(|seen| {
            let node = plan.shape.processes[seen.process as usize].node;
            let request = match seen.what {
                Observed::Transaction {
                    request,
                    change: TransactionChange::Committed { commit: 1.. },
                } => request,
                Observed::Stored { value, .. }
                | Observed::Merged { value, .. }
                | Observed::Appended { value, .. }
                    if plan.shape.traits[usize::from(node)].keeps_writes
                        && plan.shape.traits[usize::from(node)].is_store =>
                {
                    value.checked_sub(1)? % 100_000_000
                }
                _ => return None,
            };
            ((request as usize) < recording.operations.len()).then_some((node, request))
        });
        commits
            .inspect(|commit| assert!(writes.contains(commit), "design {number}: {commit:?}"))
            .count()
    };
    let commits: usize = sample.campaign(0..80).into_par_iter().map(count_commits).sum();
    assert!(commits > 100, "{commits}");
}
property_test!(every_commit_of_a_client_has_an_access);

fn two_phase_design(replication: &Value, slos: &[&str]) -> Value {
    let steps =
        json!([{ "transaction": "add", "at": "db" }, { "transaction": "add", "at": "books" }]);
    let nodes = json!({
        "db": database(replication), "books": database(&json!({ "mode": "single" })),
        "xa": { "kind": "orchestrator", "protocol": "two-phase", "steps": steps }
    });
    design(&json!([{ "call": "db" }]), &json!([{ "call": "xa" }]), &nodes, slos)
}

#[test]
fn a_failover_loses_the_commits_of_two_phase_commit_unless_replication_is_synchronous() {
    for (acknowledge, expected) in [("async", CheckOutcome::No), ("sync", CheckOutcome::Yes)] {
        let lag = if acknowledge == "async" { "2s" } else { "0s" };
        let replication =
            json!({ "mode": "leader-follower", "acknowledge": acknowledge, "lag": lag });
        let mut design = two_phase_design(&replication, &["nothing-lost"]);
        design["duration"] = json!("14s");
        design["faults"] = json!([{ "fault": "crash", "target": "leader:db", "at": "4s" }]);
        assert_eq!(results(&design), [expected], "{acknowledge}");
    }
}

#[test]
fn a_copy_that_never_arrives_makes_responses_stale() {
    let nodes = json!({
        "origin": { "kind": "store", "replication": { "mode": "raft" } }, "copy": { "kind": "store" },
        "bus": { "kind": "broker", "topics": { "saved": { "to": ["sink"] } } },
        "sink": { "kind": "service", "handlers": { "saved": [{ "call": "copy" }] } }
    });
    let write = json!([{ "call": "origin" }, { "publish": "saved", "to": "bus" }]);
    let mut design = design(&json!([{ "call": "copy" }]), &write, &nodes, &DATA_SLOS);
    design["faults"] = json!([{ "fault": "crash", "target": "sink", "at": "0s" }]);
    assert_eq!(results(&design), [CheckOutcome::No; 3]);
}

#[test]
fn a_lost_asynchronous_write_fails_durability() {
    let nodes =
        json!({ "db": { "kind": "store", "replication": { "mode": "raft", "first_leader": 1 } } });
    let call = json!([{ "call": "db" }]);
    let mut design = design(&call, &json!([{ "async": [call] }]), &nodes, &["nothing-lost"]);
    design["calls"] = json!({ "app->db": { "timeout": "200ms" } });
    design["faults"] = json!([{ "fault": "errors", "target": "db", "at": "2s", "duration": "1s", "ratio": "50%" }]);
    assert_eq!(results(&design), [CheckOutcome::No]);
    design["nodes"]["app"]["handlers"]["write"] = call;
    assert_eq!(results(&design), [CheckOutcome::Yes]);
}

#[test]
fn a_fallback_to_another_store_is_compared_with_the_store_that_it_replaces() {
    let nodes = json!({ "db": { "kind": "store" }, "backup": { "kind": "store" } });
    let read =
        json!([{ "try": [{ "call": "db" }], "else": [{ "call": "backup" }], "degraded": false }]);
    let faults = json!([{ "fault": "crash", "target": "db", "at": "3s", "duration": "1s" }]);
    for (write, faults, expected) in [
        (json!([{ "call": "db" }]), json!([]), CheckOutcome::Yes),
        (json!([{ "call": "db" }]), faults.clone(), CheckOutcome::No),
        (json!([{ "call": "db" }, { "call": "backup" }]), faults, CheckOutcome::Yes),
    ] {
        let mut design = design(&read, &write, &nodes, &DATA_SLOS[1..]);
        design["faults"] = faults;
        assert_eq!(results(&design), [expected; 2], "{design}");
    }
}

#[test]
fn a_cache_hit_reads_every_store_of_its_load() {
    let nodes = json!({ "db": { "kind": "store" }, "banner": { "kind": "store" }, "cache": { "kind": "cache" } });
    let read = json!([{ "cached": "cache", "load": [{ "call": "db" }, { "read": "banner" }] }]);
    for (on_write, expected) in [("invalidate", CheckOutcome::Yes), ("nothing", CheckOutcome::No)] {
        let write =
            json!([{ "cached": "cache", "load": [{ "call": "db" }], "on_write": on_write }]);
        assert_eq!(
            results(&design(&read, &write, &nodes, &DATA_SLOS[1..])),
            [expected; 2],
            "{on_write}"
        );
    }
}

/// A saga whose first step writes to `db` through a service, and whose second step rejects some orders.
fn saga_design(db: &Value, policy: &Value, faults: &Value) -> Value {
    let writer = json!({ "kind": "service", "handlers": { "any": [{ "call": "db" }] } });
    json!({
        "v": 1, "duration": "8s", "cool_down": "3s", "faults": faults, "calls": { "pay->db": policy }, "slos": ["all-or-compensated"],
        "nodes": {
            "users": { "kind": "client" }, "pay": writer, "refund": writer, "db": db,
            "order": { "kind": "orchestrator", "steps": [{ "call": "pay", "compensate": "refund" }, { "call": "last" }] },
            "last": { "kind": "service", "handlers": { "any": [{ "fail": { "403": "30%" } }] } }
        },
        "workload": { "users": { "loop": "open", "to": "order", "rate": "20/s", "mix": { "reads": "0%", "keys": 200 } } }
    })
}

#[test]
fn saga_atomicity_follows_plain_writes_further_down() {
    let slow = |from: &str, to: &str| json!([{ "fault": "latency", "from": [from], "to": [to], "at": "2s", "duration": "1s", "add": "500ms" }]);
    let store = json!({ "kind": "store" });
    let service = json!({ "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } });
    let retries = json!({ "timeout": "100ms", "retry": { "attempts": 3 } });
    for (db, faults, expected) in [
        (&store, json!([]), CheckOutcome::Yes),
        (&service, json!([]), CheckOutcome::Yes),
        (&store, slow("pay", "db"), CheckOutcome::No),
        (&service, slow("pay", "db"), CheckOutcome::Undecided),
    ] {
        let design = saga_design(db, &retries, &faults);
        assert_eq!(results(&design), [expected], "{design}");
    }
}

#[test]
fn a_failed_check_has_the_size_that_its_message_gives() {
    let run =
        labs::run(&netsplit_labs::presets::named("double-spend").expect("a lab").document(), 1);
    for (verdict, metric) in
        [("rules-hold", "invariant_violations"), ("mutual-exclusion", "lock_violations")]
    {
        let count = run.summary.metric(metric).and_then(|metric| metric.value).expect("a count");
        let says = &run.summary.verdict(verdict).expect("a verdict").says;
        assert!(count > 0.0 && says.contains(&format!(": {count}")), "{count}: {says}");
    }
}

fn chain_design(faults: &Value, slo: &str) -> Value {
    json!({
        "v": 1, "duration": "14s", "warm_up": "1s", "cool_down": "1s", "faults": faults, "slos": [slo],
        "requests": { "browse": { "weight": 30 }, "search": { "weight": 1 } },
        "nodes": {
            "users": { "kind": "client" }, "db": { "kind": "store" }, "index": { "kind": "store" },
            "app": { "kind": "service", "threads": 8, "replicas": 2, "handlers": { "browse": [{ "call": "db" }], "search": [{ "call": "index" }] } }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s", "mix": { "requests": ["browse", "search"] } } }
    })
}

#[test]
fn no_other_fault_erases_a_cascade_of_any_kind() {
    let cascades = [
        json!({ "fault": "pause", "target": "db", "at": "5s", "duration": "3s" }),
        json!({ "fault": "latency", "from": ["app"], "to": ["db"], "add": "1s", "at": "5s", "duration": "3s" }),
        json!({ "fault": "set", "path": "nodes.db.read", "value": "2s", "at": "5s" }),
    ];
    let blip =
        |at: &str| json!({ "fault": "crash", "target": "app/1", "at": at, "duration": "100ms" });
    for cascade in cascades {
        for faults in
            [json!([cascade]), json!([cascade, blip("11s")]), json!([blip("2s"), cascade])]
        {
            assert_eq!(
                results(&chain_design(&faults, "contained")),
                [CheckOutcome::No],
                "{faults}"
            );
        }
    }
    let own_fault = json!([
        { "fault": "set", "path": "nodes.app.threads", "value": 1, "at": "3s" },
        { "fault": "slow", "target": "index", "factor": 2, "at": "5s", "duration": "1s" }
    ]);
    assert_eq!(results(&chain_design(&own_fault, "contained")), [CheckOutcome::Yes]);
}

fn a_later_fault_never_erases_a_violation_of_a_history(sample: Sample) {
    sample.select((1..294).step_by(6)).into_par_iter().for_each(|number| {
        let (mut design, _) = nested_design(number);
        let target = ["db/1", "db/2", "app"][number / 6 % 3];
        design["faults"] = json!([{ "fault": (["crash", "pause"][number / 18 % 2]), "target": target, "at": "4s", "duration": "300ms" }]);
        assert_eq!(results(&design), [CheckOutcome::No; 3], "{design}");
    });
}
property_test!(a_later_fault_never_erases_a_violation_of_a_history);

#[test]
fn recovery_needs_complete_responses_to_every_request_type() {
    let crash = |target: &str, duration: Option<&str>| {
        let mut fault = json!({ "fault": "crash", "target": target, "at": "3s" });
        if let Some(duration) = duration {
            fault["duration"] = json!(duration);
        }
        json!([fault])
    };
    assert_eq!(results(&chain_design(&crash("index", None), "recovers")), [CheckOutcome::No]);
    assert_eq!(
        results(&chain_design(&crash("index", Some("2s")), "recovers")),
        [CheckOutcome::Yes]
    );
    for (duration, expected) in [(None, CheckOutcome::No), (Some("2s"), CheckOutcome::Yes)] {
        let mut design = chain_design(&crash("db", duration), "recovers");
        design["calls"] = json!({ "app->db": { "fallback": "static" } });
        assert_eq!(results(&design), [expected], "{duration:?}");
    }
}
