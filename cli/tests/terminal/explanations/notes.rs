//! The notes and factors that `run` adds to a cause, checked against arithmetic.

use super::{
    SERVICE, TRANSFER_NODES, TWO_TIERS, fault, line_with, number_after, numbers, report, section,
};

#[test]
fn stacked_retries_are_not_blamed_on_the_measurement_window() {
    let note = "only in the measurement window";
    let outage = "calls: { users->app: { retry: { attempts: 2, backoff: exponential, base: 1s, jitter: none } }, app->db: { retry: { attempts: 2 } } }\n\
        faults: [{ fault: crash, target: db, at: 0s, duration: 20s }]";
    // The load falls, so more retries enter the window than leave it.
    let settings =
        ["nodes.app.concurrency=1000", r#"workload.users.ramp={"to":"1/s","duration":"10s"}"#];
    assert!(line_with(&report(TWO_TIERS, outage, &settings), note).contains("users->app"));
    // Four attempts for 4 s exceed two per request in a window of 8 s, but not in the run of 20 s.
    let late_outage = ["warm_up=11s", "faults.0.at=12s", "faults.0.duration=4s"];
    let output = report(TWO_TIERS, outage, &late_outage);
    assert!(
        number_after(&output, "\n  amplification ") > 2.0 && !output.contains(note),
        "{output}"
    );
}

#[test]
fn a_backlog_states_its_peak_its_end_and_the_wasted_work() {
    // 100 requests arrive during the pause. A capacity of 40/s under a load of 20/s drains them in 5 s.
    let output = report(
        "app: { kind: service, concurrency: 1, handlers: { any: [{ work: 25ms }] } }",
        "calls: { users->app: { timeout: 1s } }\nfaults: [{ fault: pause, target: app, at: 5s, duration: 5s }]",
        &["workload.users.arrivals=constant"],
    );
    assert!((98.0..=101.0).contains(&number_after(&output, "peaks at")), "{output}");
    assert!((14.6..=15.0).contains(&number_after(&output, "ends between")), "{output}");
    assert!((number_after(&output, "can serve up to") - 40.0).abs() < 0.2, "{output}");
    assert!(output.contains("While it drains, callers attempt 20.0 /s"), "{output}");
    // The requests from 5 s to 13 s wait for over 1 s: 160 of 400.
    assert!((39.0..=41.5).contains(&number_after(&output, "app spends")), "{output}");
}

#[test]
fn a_healed_partition_states_the_wait_for_retransmission() {
    // The only thread blocks just after 5 s, and the fifth retransmission follows 31 timeouts later.
    for (timeout, delay) in [("200ms", 1.2), ("300ms", 4.3)] {
        let output = report(
            "app: { kind: service, concurrency: 1, handlers: { any: [{ call: db }] } }, db: { kind: store }",
            "faults: [{ fault: network-partition, from: [app], to: [db], at: 5s, duration: 5s }]",
            &["workload.users.arrivals=constant", &format!("network.retransmit={timeout}")],
        );
        assert!((number_after(&output, "arrive up to") - delay).abs() < 0.06, "{output}");
        assert!(
            section(&output, "Main causes").contains(&format!("`network.retransmit: {timeout}`")),
            "{output}"
        );
    }
}

#[test]
fn related_settings_include_service_times_links_and_retries() {
    for (extra_yaml, change, setting) in [
        (
            "calls: { app->db: { timeout: 200ms } }",
            "nodes.db.concurrency=16",
            "`nodes.db.handlers.any.0.work: 300ms`",
        ),
        (
            "network: { links: { app->db: { latency: 200ms } } }",
            "nodes.app.concurrency=100",
            "`network.links.app->db.latency: 200ms`",
        ),
        ("network: { loss: 10% }", "nodes.app.concurrency=100", "`network.loss: 10%`"),
        (
            "calls: { users->app: { timeout: 1s, retry: { attempts: 4 } } }",
            "nodes.app.concurrency=4",
            "`calls.users->app.retry.attempts: 4`",
        ),
    ] {
        let output = report(TWO_TIERS, &format!("{extra_yaml}\nslos: [p99 <= 100ms]"), &[change]);
        assert!(section(&output, "Main causes").contains(setting), "{setting}: {output}");
    }
}

#[test]
fn transactions_left_in_doubt_name_the_crashed_coordinator() {
    let output = report(
        &TRANSFER_NODES.replace("steps:", "protocol: two-phase, steps:"),
        "faults: [{ fault: crash, target: app, at: 5s, duration: 20s }]\nslos: [nobody-in-doubt]",
        &["network.latency=100ms"],
    );
    let cause = line_with(section(&output, "Main causes"), "nobody-in-doubt:");
    assert!(cause.contains("app while it is down"), "{output}");
}

#[test]
fn replica_notes_cover_a_node_that_is_not_the_first() {
    let output = report(
        TWO_TIERS,
        "calls: { app->db: { timeout: 1s } }\nfaults: [{ fault: slow, target: db/2, factor: 20, at: 2s, duration: 18s }]",
        &["nodes.db.replicas=2", "nodes.app.concurrency=100"],
    );
    let rows = section(&output, "Uneven replicas (whole run)").lines().skip(1);
    let names: Vec<_> = rows.filter_map(|row| row.split_whitespace().next()).collect();
    assert_eq!(names, ["db/2", "db/1"]);
    assert_eq!(output.matches("The queue of").count(), 1, "{output}");
    assert!(
        output.contains("The queue of db/2") && output.contains("On app->db, round robin"),
        "{output}"
    );
}

#[test]
fn fresh_reads_from_disjoint_quorums_state_their_margin() {
    let nodes = "app: { kind: store, replication: { mode: quorum, read: 1, write: 1 } }";
    let mix = ["workload.users.mix.reads=50%", "workload.users.mix.keys=1"];
    let run = |latency: &str| {
        report(
            nodes,
            &format!(
                "network: {{ latency: 2ms, links: {{ app->app: {{ latency: {latency} }} }} }}"
            ),
            &mix,
        )
    };
    assert_eq!(numbers(line_with(&run("3ms"), "overtakes")), [3.0, 4.0]);
    assert!(!run("50ms").contains("overtakes"));
}

#[test]
fn similar_causes_have_the_shares_of_their_routes() {
    let output =
        report(TRANSFER_NODES, "", &["nodes.a.refuse=40%", "nodes.b.refuse=60%", "warm_up=0s"]);
    let errors = |route| numbers(line_with(section(&output, "Routes"), route))[2];
    let expected = 100.0 * errors("app->a") / (errors("app->a") + errors("app->b"));
    let share = numbers(line_with(&output, "%  get rejected by a"))[0];
    assert!((share - expected).abs() < 2.0, "{output}");
}

#[test]
fn a_misshapen_backoff_or_parallel_step_gets_an_example() {
    let text = "v: 1\nnodes: { users: { kind: client }, app: { kind: service, handlers: { any: [{ parallel: [{ call: db }] }] } } }\n\
        calls: { users->app: { retry: { backoff: 300ms } } }";
    let errors = crate::harness::run_with_stdin(&["run", "-"], text.as_bytes()).stderr;
    assert!(
        errors.contains("`backoff: exponential, base: 100ms`")
            && errors.contains("`parallel: [db, cache]`"),
        "{errors}"
    );
}

#[test]
fn failures_during_the_failover_of_an_orchestrator_name_the_election() {
    for protocol in ["saga", "two-phase"] {
        let output = report(
            &TRANSFER_NODES
                .replace("steps:", &format!("protocol: {protocol}, replicas: 3, steps:")),
            "calls: { users->app: { retry: { attempts: 3 } } }\nfaults: [{ fault: crash, target: leader:app, at: 5s }]\nslos: [availability >= 99.9%]",
            &["workload.users.rate=100/s"],
        );
        assert!(
            line_with(&output, "availability:").contains("for lack of a leader at app"),
            "{output}"
        );
    }
}

#[test]
fn a_compensated_saga_is_reported_as_not_retried() {
    let (retry, note) = (
        "calls: { users->app: { retry: { attempts: 3 } } }",
        "`compensated`, which is not retried",
    );
    let output = report(TRANSFER_NODES, retry, &["nodes.b.refuse=20%"]);
    let counts = numbers(line_with(section(&output, "Routes"), "users->app"));
    assert_eq!(numbers(line_with(&output, note)).first(), counts.last());
    assert!(!report(TRANSFER_NODES, "", &["nodes.b.refuse=20%"]).contains(note));
}

#[test]
fn failures_within_the_slo_have_a_cause() {
    let output = report(TWO_TIERS, &(fault("crash", "db") + "slos: [availability >= 50%]"), &[]);
    assert!(
        section(&output, "Main causes").contains("availability: requests get refused by db"),
        "{output}"
    );
}

#[test]
fn a_late_saga_step_states_the_range_of_its_timeout() {
    let output = report(
        "app: { kind: orchestrator, timeout: 200ms, steps: [{ call: pay, compensate: pay }] }, pay: { kind: service, handlers: { any: [{ work: 249ms }] } }",
        "",
        &["workload.users.arrivals=constant"],
    );
    // Every step is late, and ends in the middle of the jitter's range.
    let note = line_with(&output, "waits between 200ms and 300ms");
    assert!((390.0..=400.0).contains(&numbers(note)[0]), "{note}");
    assert!((42.0..58.0).contains(&number_after(&output, "\n  sagas_compensated ")), "{output}");
}

#[test]
fn backoff_is_suggested_only_if_no_replica_is_up() {
    for (target, is_suggested) in [("app", true), ("app/1", false)] {
        let output = report(
            &format!("app: {SERVICE}"),
            &format!(
                "calls: {{ users->app: {{ retry: {{ attempts: 2 }} }} }}\n\
                faults: [{{ fault: crash, target: {target}, at: 5s }}, {{ fault: crash, target: app/2, at: 5s }}]"
            ),
            &["nodes.app.replicas=3"],
        );
        assert!(output.contains("availability: requests get refused"), "{output}");
        assert_eq!(output.contains("To wait, add"), is_suggested, "{output}");
    }
}

#[test]
fn threads_that_wait_for_a_callee_in_several_ways_name_it() {
    // Each request holds a thread for 200 ms at app, 200 ms on the network and 300 ms at db.
    let output = report(
        &TWO_TIERS.replace("[{ call", "[{ work: 200ms }, { call"),
        "network: { links: { app->db: { latency: 100ms } } }\nslos: [p99 <= 1s]",
        &["nodes.app.concurrency=10"],
    );
    assert!(output.contains("its threads spend their time waiting for db"), "{output}");
    assert!(
        (number_after(&output, "thread of app for a mean of") - 700.0).abs() < 30.0,
        "{output}"
    );
    assert!(output.contains("10.0 of 10 threads"), "{output}");
}

#[test]
fn stale_reads_after_a_pause_name_the_duplicate_write() {
    let output = report(
        "app: { kind: store, replication: { mode: quorum } }",
        &(fault("pause", "app/1")
            + "calls: { users->app: { timeout: 200ms, retry: { attempts: 3 } } }"),
        &[
            "workload.users.mix.reads=50%",
            "workload.users.mix.keys=20",
            "workload.users.rate=100/s",
        ],
    );
    assert!(
        (10.0..11.0).contains(&numbers(line_with(&output, "a write that ran twice"))[0]),
        "{output}"
    );
}

#[test]
fn the_slots_of_an_overloaded_paxos_fill_the_run() {
    let output = report(
        "app: { kind: store, replication: { mode: paxos } }",
        "network: { links: { app->app: { latency: 25ms } } }",
        &[],
    );
    let seconds = number_after(&output, "ballots to complete")
        * number_after(&output, "A slot takes a mean of")
        / 1000.0;
    assert!((17.0..=20.1).contains(&seconds), "{output}");
}

#[test]
fn a_sloppy_quorum_is_stale_between_the_restart_and_the_handoff() {
    let output = report(
        "app: { kind: store, replication: { mode: quorum, spares: 2, hinted_handoff: 2s } }",
        "faults: [{ fault: crash, target: app/1, at: 5s, duration: 5s }, { fault: crash, target: app/2, at: 5s, duration: 5s }]\nslos: [stale_reads = 0]",
        &[
            "workload.users.mix.reads=50%",
            "workload.users.mix.keys=50",
            "workload.users.rate=200/s",
        ],
    );
    assert!(
        (10.0..=12.1).contains(&numbers(line_with(&output, "missed a hinted write"))[1]),
        "{output}"
    );
    assert!(output.contains("`nodes.app.replication.hinted_handoff: 2s`"), "{output}");
}

#[test]
fn finished_sagas_are_not_called_a_lower_bound() {
    for (outage, is_bound) in [("faults.0.duration=2s", false), ("faults.0.at=14s", true)] {
        let output = report(TRANSFER_NODES, &fault("crash", "b"), &[outage]);
        assert_eq!(output.contains("lower bounds: saga_p99"), is_bound, "{output}");
    }
}

#[test]
fn a_raft_read_waits_for_a_heartbeat_and_not_for_a_follower() {
    for millis in [20.0, 40.0] {
        let output = report(
            &format!(
                "app: {{ kind: store, replication: {{ mode: raft, heartbeat: {millis}ms }} }}"
            ),
            "network: { links: { app->app: { latency: 30ms } } }\nslos: [p99 <= 50ms]",
            &["workload.users.mix.reads=100%", "workload.users.rate=200/s"],
        );
        let wait = numbers(line_with(&output, "ms  waiting for the next heartbeat"))[0];
        assert!((wait - millis).abs() < 2.0 && !output.contains("lagging"), "{output}");
    }
}

#[test]
fn a_retry_that_meets_the_next_fault_is_reported() {
    let run = |start| {
        report(
            "app: { kind: service, replicas: 2, handlers: { any: [{ work: 300ms }] } }",
            &format!(
                "calls: {{ users->app: {{ retry: {{ attempts: 2 }} }} }}\n\
            faults: [{{ fault: crash, target: app/1, at: 5s, duration: 5s }}, {{ fault: crash, target: app/2, at: {start}s, duration: 5s }}]"
            ),
            &["workload.users.arrivals=constant"],
        )
    };
    // 300 ms of requests at 20/s are on their second attempt.
    assert!((5.0..=7.0).contains(&numbers(line_with(&run(10), "into the next"))[0]));
    assert!(!run(11).contains("into the next"));
}

#[test]
fn failures_without_a_fault_are_split_by_time() {
    let output = report("app: { kind: store, replication: { mode: raft } }", "", &["warm_up=0s"]);
    let rows = section(&output, "Requests by start time").lines().skip(1);
    assert_eq!(rows.map(|row| numbers(row)[3] > 0.0).collect::<Vec<_>>(), [true, false, false]);
}

#[test]
fn a_breaker_that_stays_closed_states_its_longest_streak() {
    // Round robin alternates between the replicas.
    let settings = ["nodes.app.replicas=2", "workload.users.arrivals=constant"];
    let run = |target| {
        report(
            &format!("app: {SERVICE}"),
            &(fault("crash", target) + "calls: { users->app: { breaker: { failures: 3 } } }"),
            &settings,
        )
    };
    assert!(run("app/1").contains("needs 3 consecutive failures, and sees at most 1."));
    assert!(!run("app").contains("stays closed"));
}

#[test]
fn only_an_open_period_in_doubt_is_a_lower_bound() {
    for (outage, is_open) in [("faults.0.duration=3s", false), ("faults.0.duration=20s", true)] {
        let output = report(
            TRANSFER_NODES,
            &fault("crash", "app"),
            &["nodes.app.protocol=two-phase", "network.latency=50ms", outage],
        );
        assert!(number_after(&output, "\n  left_in_doubt ") > 0.0, "{output}");
        assert_eq!(output.contains("in doubt (at least)"), is_open, "{output}");
    }
}
