//! The causes that `run` names, and the parts of a latency that `why` measures.

use super::{SERVICE, TRANSFER_NODES, TWO_TIERS, fault, line_with, output_of, report, store};

fn cause(nodes: &str, extra_yaml: &str, settings: &[&str]) -> String {
    line_with(&report(nodes, extra_yaml, settings), "    Cause").to_owned()
}

/// The milliseconds that the slowest requests spend in the parts whose description has `phrase`.
fn slow_millis(nodes: &str, extra_yaml: &str, settings: &[&str], phrase: &str) -> f64 {
    let breakdown = output_of(&["why", "-", "--json"], nodes, extra_yaml, settings).json();
    let parts = breakdown["parts"].as_array().expect("a list").iter();
    let parts = parts.filter(|part| part["says"].as_str().expect("text").contains(phrase));
    parts.map(|part| 1000.0 * part["slow"].as_f64().expect("seconds")).sum()
}

#[test]
fn a_replica_is_not_blamed_during_a_downstream_outage() {
    let cause = cause(
        "app: { kind: service, replicas: 2, handlers: { any: [{ call: db }] } }, db: { kind: store }",
        "calls: { users->app: { retry: { attempts: 3 } } }\n\
         faults: [{ fault: crash, target: db, at: 5s, duration: 6s }, { fault: crash, target: app/1, at: 6s, duration: 10s }]",
        &[],
    );
    assert!(cause.contains("db is down") && !cause.contains("app"), "{cause}");
}

#[test]
fn a_lost_quorum_outranks_refusals_and_slow_replicas() {
    for timeout in ["200ms", "500ms"] {
        let calls =
            format!("calls: {{ users->app: {{ timeout: {timeout}, retry: {{ attempts: 3 }} }} }}");
        let cause = cause(&store("quorum, write: 3"), &(fault("crash", "app/1") + &calls), &[]);
        assert!(cause.contains("no quorum: 1 of its 3 replicas is down"), "{cause}");
    }
}

#[test]
fn a_queue_is_followed_to_what_holds_its_threads() {
    let pause = "faults: [{ fault: pause, target: db, at: 10s }]";
    let pool = "calls: { users->app: { timeout: 1s }, app->db: { connection_pool: { size: 2 } } }";
    for (nodes, yaml, root) in [
        (TWO_TIERS.replace("300ms", "3ms"), pause, "db is paused"),
        (TWO_TIERS.to_owned(), pool, "connection"),
    ] {
        let cause = cause(&nodes, yaml, &[]);
        assert_eq!(cause.matches(root).count(), 1, "{cause}");
        assert!(cause.find(root) < cause.find("hold all 16 threads of app"), "{cause}");
    }
}

#[test]
fn packet_loss_is_blamed_under_a_short_timeout() {
    for transport in ["stream", "datagram"] {
        let yaml = format!(
            "network: {{ links: {{ users->app: {{ loss: 10%, transport: {transport} }} }} }}\ncalls: {{ users->app: {{ timeout: 20ms }} }}"
        );
        let cause = cause(&format!("app: {SERVICE}"), &yaml, &[]);
        assert!(cause.contains("loses packets") && cause.contains("users and app"), "{cause}");
    }
}

#[test]
fn a_store_without_progress_names_its_mechanism() {
    let slow_votes =
        cause("app: { kind: store, fsync: 350ms, replication: { mode: raft } }", "", &[]);
    assert!(
        slow_votes.contains("Votes for the leader of app take longer than the election timeout"),
        "{slow_votes}"
    );
    let yaml = "network: { links: { app->app: { latency: 40ms } } }\ncalls: { users->app: { timeout: 500ms, retry: { attempts: 3 } } }";
    let duel =
        cause(&store("paxos, proposers: 3, backoff: 0s"), yaml, &["workload.users.rate=30/s"]);
    assert!(duel.contains("Rival proposers"), "{duel}");
}

#[test]
fn transactions_left_in_doubt_name_the_crashed_coordinator() {
    let cause = cause(
        &TRANSFER_NODES.replace("steps:", "protocol: two-phase, steps:"),
        "faults: [{ fault: crash, target: app, at: 5s, duration: 20s }]\nslos: [nobody-in-doubt]",
        &["network.latency=100ms"],
    );
    assert!(cause.contains("app") && cause.contains("is down"), "{cause}");
}

#[test]
fn failures_during_the_failover_of_an_orchestrator_name_the_election() {
    for protocol in ["saga", "two-phase"] {
        let cause = cause(
            &TRANSFER_NODES
                .replace("steps:", &format!("protocol: {protocol}, replicas: 3, steps:")),
            "calls: { users->app: { retry: { attempts: 3 } } }\nfaults: [{ fault: crash, target: leader:app, at: 5s }]\nslos: [availability >= 99.9%]",
            &["workload.users.rate=100/s"],
        );
        assert!(cause.contains("app has no leader until an election timeout"), "{cause}");
    }
}

#[test]
fn the_backoff_of_a_compensation_is_named() {
    let cause = cause(
        &format!(
            "app: {{ kind: orchestrator, steps: [{{ call: ship, compensate: ship }}] }}, ship: {SERVICE}"
        ),
        "faults: [{ fault: errors, target: ship, share: 100%, at: 5s, duration: 5s }]\nslos: [p99 < 100ms]",
        &[],
    );
    assert!(cause.contains("in backoff at app after a failed compensation"), "{cause}");
}

#[test]
fn stale_reads_after_a_pause_name_the_delayed_write() {
    let yaml = "calls: { users->app: { timeout: 200ms, retry: { attempts: 3 } } }\nslos: [stale_reads = 0]";
    let cause = cause(
        &store("quorum"),
        &(fault("pause", "app/1") + yaml),
        &[
            "workload.users.mix.reads=50%",
            "workload.users.mix.keys=20",
            "workload.users.rate=100/s",
        ],
    );
    assert!(cause.contains("A delayed write overwrites a newer value"), "{cause}");
}

#[test]
fn a_latency_is_split_into_its_parts() {
    let yaml = fault("slow, factor: 2", "db") + "network: { latency: 20ms }";
    for (phrase, expected) in
        [("processing at db", 600.0), ("from app to db", 40.0), ("from users to app", 40.0)]
    {
        let millis = slow_millis(TWO_TIERS, &yaml, &["workload.users.rate=5/s"], phrase);
        assert!((millis - expected).abs() < 1.0, "{phrase}: {millis}");
    }
}

#[test]
fn a_lock_holders_round_trip_is_not_the_waiters_network_time() {
    let yaml = "network: { links: { app->a: { latency: 100ms }, app->b: { latency: 100ms } } }";
    for shards in ["[]", "[a, b]"] {
        let nodes = TRANSFER_NODES
            .replace("steps", &format!("protocol: two-phase, shards: {shards}, steps"));
        let [network, lock] =
            ["transit from app", "a lock"].map(|phrase| slow_millis(&nodes, yaml, &[], phrase));
        assert!((network - 200.0).abs() < 2.0 && lock > 0.0, "{network}, {lock}");
    }
}

#[test]
fn a_saga_behind_another_sagas_fsync_keeps_its_round_trips() {
    let yaml = "network: { links: { app->a: { latency: 20ms }, app->b: { latency: 50ms } } }";
    for (phrase, expected) in [("from app to a", 40.0), ("from app to b", 100.0)] {
        let millis = slow_millis(TRANSFER_NODES, yaml, &["nodes.app.fsync=5ms"], phrase);
        assert!((millis - expected).abs() < 1.0, "{phrase}: {millis}");
    }
}

#[test]
fn a_raft_read_waits_for_a_heartbeat_and_not_for_a_follower() {
    for interval in [20.0, 40.0] {
        let millis = slow_millis(
            &store(&format!("raft, heartbeat: {interval}ms")),
            "network: { links: { app->app: { latency: 30ms } } }",
            &["workload.users.mix.reads=100%", "workload.users.rate=200/s"],
            "the next heartbeat",
        );
        assert!((millis - interval).abs() < 2.0, "{millis}");
    }
}
