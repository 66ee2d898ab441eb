//! The causes and settings that `run` names for elections, outages and retries.

use super::{
    SERVICE, TRANSFER_NODES, TWO_TIERS, line_with, number_after, numbers, report, section,
};

#[test]
fn a_disruptive_election_points_to_pre_vote() {
    let nodes = "app: { kind: store, replication: { mode: raft, check_quorum: true } }";
    let partition = "calls: { users->app: { timeout: 500ms, retry: { attempts: 3 } } }\n\
        faults: [{ fault: network-partition, from: [leader:app], to: [app], at: 5s, duration: 6s }]";
    let note = "deposes a working leader of app at";
    let output = report(nodes, partition, &[]);
    assert!((11.0..11.5).contains(&number_after(&output, note)), "{output}");
    assert!(!report(nodes, partition, &["nodes.app.replication.pre_vote=true"]).contains(note));
}

#[test]
fn a_replica_is_not_blamed_during_a_downstream_outage() {
    let output = report(
        "app: { kind: service, replicas: 2, handlers: { any: [{ call: db }] } }, db: { kind: store }",
        "calls: { users->app: { retry: { attempts: 3 } } }\n\
         faults: [{ fault: crash, target: db, at: 5s, duration: 6s }, { fault: crash, target: app/1, at: 6s, duration: 10s }]",
        &[],
    );
    let causes = section(&output, "Main causes");
    assert!(causes.contains("refused by db") && !causes.contains("refused by app"), "{causes}");
}

#[test]
fn a_replicated_orchestrator_reports_its_election_and_no_default_size() {
    let output = report(
        &TRANSFER_NODES.replace("steps:", "replicas: 3, steps:"),
        "faults: [{ fault: crash, target: leader:app, at: 5s, duration: 6s }]",
        &[],
    );
    assert!((5.0..6.0).contains(&number_after(&output, "working leader again at")), "{output}");
    let [again, gap] =
        ["working leader again at", " s, after"].map(|prefix| number_after(&output, prefix));
    assert!(
        (again - 5.0 - gap / 1000.0).abs() < 0.01 && output.contains("between 300ms and 600ms"),
        "{output}"
    );
    assert!(!output.contains("copies: 1"), "{output}");
}

#[test]
fn a_stall_names_the_missing_timeout() {
    let output = report(
        TWO_TIERS,
        "faults: [{ fault: pause, target: db, at: 5s, duration: 6s }]\nslos: [p99 <= 1s]",
        &["nodes.app.concurrency=1000"],
    );
    assert!(output.contains("`calls.app->db.timeout` (not set)"), "{output}");
}

#[test]
fn neither_of_two_equal_parts_is_the_only_cause() {
    let nodes = TWO_TIERS.replace("[{ call", "[{ work: 300ms }, { call");
    let has_qualifier = |nodes: &str| {
        let output = report(nodes, "slos: [p50 <= 100ms]", &["workload.users.rate=5/s"]);
        section(&output, "Main causes").contains("among other causes")
    };
    assert!(has_qualifier(&nodes) && !has_qualifier(TWO_TIERS));
}

#[test]
fn slow_votes_name_the_disk() {
    let output = report("app: { kind: store, fsync: 350ms, replication: { mode: raft } }", "", &[]);
    assert!(section(&output, "Behaviour").contains("`fsync: 350ms`"), "{output}");
}

#[test]
fn a_blocked_commit_names_its_locks_and_no_peer_timeout() {
    let output = report(
        &TRANSFER_NODES.replace("steps:", "protocol: three-phase, steps:"),
        "calls: { users->app: { timeout: 1s } }\nfaults: [{ fault: network-partition, from: [b], at: 5s, duration: 6s }]",
        &[],
    );
    assert!(output.contains("holds its locks") && !output.contains("calls.a->b"), "{output}");
}

#[test]
fn a_lost_quorum_outranks_the_refusal_of_the_last_retry() {
    let output = report(
        "app: { kind: store, replication: { mode: quorum, write: 3 } }",
        "calls: { users->app: { timeout: 200ms, retry: { attempts: 3 } } }\nfaults: [{ fault: crash, target: app/1, at: 5s, duration: 6s }]",
        &[],
    );
    let causes = section(&output, "Main causes");
    assert!(causes.contains("quorum") && !causes.contains("refused"), "{causes}");
}

#[test]
fn symmetric_crashes_blame_neither_replica_for_the_tail() {
    let output = report(
        &format!("app: {}", SERVICE.replace("handlers", "replicas: 2, handlers")),
        "calls: { users->app: { retry: { attempts: 2 } } }\n\
         faults: [{ fault: crash, target: app/1, at: 5s, duration: 3s }, { fault: crash, target: app/2, at: 9s, duration: 3s }]",
        &["workload.users.rate=40/s"],
    );
    assert!(!section(&output, "Tail latency").contains("app/"), "{output}");
}

#[test]
fn a_pause_that_never_ends_is_blamed_for_the_callers_queue() {
    let yaml = "faults: [{ fault: pause, target: db, at: 10s }]";
    let output = report(&TWO_TIERS.replace("300ms", "3ms"), yaml, &[]);
    assert!(
        output.contains("its threads spend their time waiting for db while it is paused"),
        "{output}"
    );
}

#[test]
fn a_lock_holders_round_trip_is_not_the_waiters_network_time() {
    let yaml = "network: { links: { app->a: { latency: 100ms }, app->b: { latency: 100ms } } }\nslos: [p99 < 100ms]";
    for shards in ["[]", "[a, b]"] {
        let settings = format!("protocol: two-phase, shards: {shards}, steps");
        let output = report(&TRANSFER_NODES.replace("steps", &settings), yaml, &[]);
        let rows = section(&output, "Main causes")
            .lines()
            .filter(|row| row.contains("ms  on the network between app"));
        let network_ms: f64 = rows.map(|row| numbers(row)[0]).sum();
        assert!(
            (network_ms - 200.0).abs() < 2.0 && output.contains("waiting for a lock"),
            "{output}"
        );
    }
}

#[test]
fn only_a_stream_names_the_retransmission_timeout() {
    for transport in ["stream", "datagram"] {
        let yaml = format!(
            "network: {{ links: {{ users->app: {{ loss: 10%, transport: {transport} }} }} }}\ncalls: {{ users->app: {{ timeout: 100ms }} }}"
        );
        let output = report("app: { kind: store }", &yaml, &[]);
        let causes = section(&output, "Main causes");
        assert_eq!(causes.contains("network.retransmit"), transport == "stream", "{causes}");
    }
}

#[test]
fn a_missing_target_points_to_the_spares() {
    let nodes = "app: { kind: store, replication: { mode: quorum, spares: 2 } }";
    let yaml = "faults: [{ fault: network-partition, from: [app/1, app/4], at: 5s }]";
    let output = report(nodes, yaml, &[]);
    assert!(
        output.contains("after app/3 is named app/s1")
            && output.contains("so this target has no effect"),
        "{output}"
    );
    assert!(!report(nodes, &yaml.replace("app/4", "app/s1"), &[]).contains("no such instance"));
}

#[test]
fn packet_loss_is_blamed_under_a_short_timeout() {
    for transport in ["stream", "datagram"] {
        let yaml = format!(
            "network: {{ links: {{ users->app: {{ loss: 10%, transport: {transport} }} }} }}\ncalls: {{ users->app: {{ timeout: 20ms }} }}"
        );
        let output = report(&format!("app: {SERVICE}"), &yaml, &[]);
        let causes = section(&output, "Main causes");
        assert!(
            causes.contains("time out waiting for lost packets between users and app.")
                && !causes.contains("network latency"),
            "{causes}"
        );
    }
}

#[test]
fn a_verdict_lists_every_cause_of_its_violations() {
    let nodes = "app: { kind: store, replication: { mode: raft, reads: any } }";
    let yaml = "faults: [{ fault: network-partition, from: [app/2], to: [app], at: 5s, duration: 6s }]\nslos: [linearizable]";
    let output =
        report(nodes, yaml, &["workload.users.mix.reads=50%", "workload.users.mix.keys=3"]);
    let causes = section(&output, "Main causes");
    assert!(line_with(causes, "linearizable:").ends_with("among other causes."), "{causes}");
    assert!(causes.contains("has not applied") && causes.contains("reads: any"), "{causes}");
}

#[test]
fn a_single_retry_can_make_a_storm() {
    let nodes = "app: { kind: service, threads: 1, handlers: { any: [{ work: 35ms }] } }";
    let yaml = "calls: { users->app: { timeout: 500ms, retry: { attempts: 2 } } }\nfaults: [{ fault: pause, target: app, at: 3s, duration: 2s }]";
    let output = report(nodes, yaml, &[]);
    assert!(output.contains("a retry storm"), "{output}");
}

#[test]
fn failures_before_the_first_election_are_accounted_for() {
    let output = report("app: { kind: store, replication: { mode: raft } }", "", &[]);
    // The first election takes 150 to 300 ms, at 20 requests per second.
    assert!((1.0..12.0).contains(&number_after(&output, "Availability excludes")), "{output}");
}

#[test]
fn a_saga_behind_another_sagas_fsync_keeps_its_round_trips() {
    let yaml = "network: { links: { app->a: { latency: 20ms }, app->b: { latency: 50ms } } }\nslos: [p99 < 100ms]";
    let output = report(TRANSFER_NODES, yaml, &["nodes.app.fsync=5ms"]);
    let causes = section(&output, "Main causes");
    assert!(
        causes.contains("40.0 ms  on the network between app and a")
            && causes.contains("100 ms  on the network between app and b"),
        "{causes}"
    );
}
