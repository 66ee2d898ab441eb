//! The output of `run` explains results that differ from a quick estimate.

mod faults;
mod notes;

use crate::harness::run_with_stdin;

const SERVICE: &str = "{ kind: service, handlers: { any: [{ work: 5ms }] } }";
const TWO_TIERS: &str = "app: { kind: service, handlers: { any: [{ call: db }] } }, db: { kind: service, handlers: { any: [{ work: 300ms }] } }";
const TRANSFER_NODES: &str = "app: { kind: orchestrator, steps: [{ debit: a }, { credit: b }] }, a: { kind: participant }, b: { kind: participant }";

/// The report of a run in which `users` sends 20 writes per second to `app` for 20 s.
fn report(nodes: &str, extra_yaml: &str, settings: &[&str]) -> String {
    let text = format!(
        "v: 1\nduration: 20s\nwarm_up: 2s\nnodes: {{ users: {{ kind: client }}, {nodes} }}\n\
         workload: {{ users: {{ loop: open, to: app, rate: 20/s, mix: {{ reads: 0% }} }} }}\n{extra_yaml}\n"
    );
    let mut arguments = vec!["run", "-"];
    arguments.extend(settings.iter().flat_map(|setting| ["--set", *setting]));
    let output = run_with_stdin(&arguments, text.as_bytes());
    assert!(output.stdout.contains("Digest"), "{}", output.stderr);
    output.stdout
}

fn number_after(output: &str, prefix: &str) -> f64 {
    let (_, rest) = output.split_once(prefix).expect(output);
    rest.split_whitespace().next().expect(output).parse().expect(output)
}

#[test]
fn recovery_states_its_resolution_and_the_last_failure() {
    // The circuit breaker stays open for about 0.5 s after the fault.
    let output = report(
        &format!("app: {SERVICE}"),
        "calls: { users->app: { breaker: { open: 2500ms } } }\nfaults: [{ fault: crash, target: app, at: 5s, duration: 2200ms }]",
        &["workload.users.rate=100/s"],
    );
    assert!(output.contains("whole intervals of 1 s or 20 requests"));
    let delay = number_after(&output, "did not succeed started at") - 7.2;
    assert!(
        delay > 0.0 && (number_after(&output, "\n  recovery ") - delay.ceil()).abs() < 0.1,
        "{output}"
    );
}

/// The lines of a section, without its heading.
fn section<'a>(output: &'a str, heading: &str) -> &'a str {
    let (_, rest) = output.split_once(&format!("\n{heading}\n")).expect(output);
    rest.split("\n\n").next().expect(output)
}

fn line_with<'a>(text: &'a str, phrase: &str) -> &'a str {
    text.lines().find(|line| line.contains(phrase)).expect(text)
}

fn numbers(line: &str) -> Vec<f64> {
    line.split_whitespace().filter_map(|word| word.parse().ok()).collect()
}

fn fault(kind: &str, target: &str) -> String {
    format!("faults: [{{ fault: {kind}, target: {target}, at: 5s, duration: 5s }}]\n")
}

#[test]
fn the_attempts_of_a_crashed_caller_are_cancelled() {
    for (target, is_cancelled) in [("app", true), ("db", false)] {
        let output = report(TWO_TIERS, &fault("crash", target), &[]);
        assert_eq!(section(&output, "Routes").contains("cancelled"), is_cancelled, "{output}");
    }
}

#[test]
fn a_vote_to_abort_is_no_timeout_of_the_other_participant() {
    let output =
        report(TRANSFER_NODES, "", &["nodes.app.protocol=two-phase", "nodes.b.refuse=50%"]);
    let routes = section(&output, "Routes");
    assert!(routes.contains("cancelled") && !routes.contains("timeout"), "{output}");
}

#[test]
fn the_parts_of_the_failures_add_up_and_include_small_ones() {
    let yaml = fault("crash", "b") + "calls: { users->app: { timeout: 1s } }";
    // Of 17 s, the crash fails about 4.5 s, and b refuses some of the rest: 2.5 / (4.5 + 2.5) and 0.25 / (4.5 + 0.25).
    for (setting, expected) in
        [("nodes.b.refuse=20%", 26.0..46.0), ("nodes.b.refuse=2%", 1.0..10.0)]
    {
        let output = report(TRANSFER_NODES, &yaml, &[setting]);
        let causes = section(&output, "Main causes");
        assert!(
            expected.contains(&numbers(line_with(causes, "%  get rejected by b"))[0]),
            "{output}"
        );
        let total: f64 =
            causes.lines().filter(|line| line.contains(" %  ")).map(|line| numbers(line)[0]).sum();
        assert!((total - 100.0).abs() <= 2.0, "{output}");
        assert!(causes.contains("`nodes.app.timeout: 1s` (default)"), "{output}");
    }
}

#[test]
fn a_latency_is_split_into_its_parts_and_names_a_slowdown() {
    let yaml = fault("slow, factor: 2", "db") + "network: { latency: 20ms }";
    let output = report(TWO_TIERS, &yaml, &["workload.users.rate=5/s"]);
    for part in [
        "600 ms  being processed at db (fault: ",
        "40.0 ms  on the network between app and db",
        "40.0 ms  on the network between users and app",
    ] {
        assert!(output.contains(part), "{part}: {output}");
    }
}

#[test]
fn a_health_check_shows_its_detection_time_and_its_default_threshold() {
    let output = report(
        &format!("app: {{ kind: load-balancer, to: web }}, web: {SERVICE}"),
        &(fault("crash", "web/1") + "calls: { app->web: { health_check: { interval: 1s } } }"),
        &["nodes.web.replicas=2"],
    );
    let periods = section(&output, "Requests by start time");
    let rows: Vec<_> = periods.lines().skip(1).map(numbers).collect();
    assert_eq!(rows.iter().map(|row| row[2]).sum::<f64>(), number_after(&output, "19.0 s, with"));
    // The third failed probe comes 2 to 3 s after the crash.
    assert!((6.8..8.0).contains(&rows[1][7]) && rows[2][3] == 0.0, "{output}");
    assert!(
        output.contains("Add `fall: 1` to `calls.app->web.health_check`. With that line"),
        "{output}"
    );
    let defaults = line_with(section(&output, "Defaults in effect"), "health_check");
    assert!(defaults.contains("fall: 3") && !defaults.contains("interval"), "{output}");
}

#[test]
fn a_full_connection_pool_is_not_blamed_on_threads() {
    let output = report(
        TWO_TIERS,
        "calls: { users->app: { timeout: 1s }, app->db: { connection_pool: { size: 2 } } }",
        &[],
    );
    assert!(
        output.contains("`calls.app->db.connections.size: 2`") && !output.contains("unset-default"),
        "{output}"
    );
}

#[test]
fn the_deciding_setting_of_a_store_is_named() {
    for (replication, target, expected) in [
        ("quorum, read_all_replicas: false", "app/2", "Add `speculate_after: 10ms`"),
        (
            "multi-paxos, commit_quorum: 1, election_quorum: 3",
            "leader:app",
            "`nodes.app.replication.election_quorum: 3`",
        ),
        ("raft, heartbeat: 400ms", "app/2", "`heartbeat: 400ms` exceeds `election_timeout: 150ms`"),
    ] {
        let output = report(
            &format!("app: {{ kind: store, replication: {{ mode: {replication} }} }}"),
            &(fault("crash", target)
                + "calls: { users->app: { timeout: 500ms, retry: { attempts: 2 } } }"),
            &["workload.users.mix.reads=80%"],
        );
        assert!(output.contains(expected), "{output}");
    }
}

#[test]
fn an_orchestrator_says_that_it_deduplicates_retries() {
    for attempts in [1, 3] {
        let calls = format!(
            "calls: {{ users->app: {{ timeout: 1s, retry: {{ attempts: {attempts} }} }} }}"
        );
        let output = report(TRANSFER_NODES, &(fault("pause", "b") + &calls), &[]);
        assert_eq!(output.contains("app deduplicates retries"), attempts > 1, "{output}");
    }
}

#[test]
fn a_step_that_stays_applied_has_its_reason() {
    for (steps, reason) in [
        ("{ call: pay }, { call: ship }", "because it has no `compensate`"),
        (
            "{ call: pay, compensate: pay }, { call: ship, compensate: ship }",
            "not even for earlier steps",
        ),
    ] {
        let nodes = format!(
            "app: {{ kind: orchestrator, timeout: 100ms, max_compensation_attempts: 2, steps: [{steps}] }}, pay: {SERVICE}, ship: {SERVICE}"
        );
        let output = report(&nodes, &fault("crash", "ship"), &[]);
        assert!(
            output.contains(reason)
                && output.contains("availability: requests get refused by ship"),
            "{output}"
        );
    }
}

#[test]
fn a_crash_after_the_decision_is_sent_gets_a_time_that_blocks() {
    let nodes = TRANSFER_NODES.replace("steps", "protocol: two-phase, steps");
    let faults = "slos: [nobody-in-doubt]\nnetwork: { links: { app->a: { latency: 50ms } } }\nfaults: [{ fault: crash, target: app, at: 5s }]";
    let output = report(&nodes, faults, &[]);
    assert!(
        output.contains("passed  nobody-in-doubt")
            && section(&output, "Routes").contains("cancelled"),
        "{output}"
    );
    let time = output.split('`').find_map(|part| part.strip_prefix("at: ")).expect(&output);
    let output = report(&nodes, faults, &[&format!("faults.0.at={time}")]);
    assert!(
        output.contains("failed  nobody-in-doubt") && !output.contains("not-exercised"),
        "{output}"
    );
}

#[test]
fn the_backoff_of_a_compensation_is_named() {
    let output = report(
        &format!(
            "app: {{ kind: orchestrator, steps: [{{ call: ship, compensate: ship }}] }}, ship: {SERVICE}"
        ),
        "faults: [{ fault: errors, target: ship, share: 100%, at: 5s, duration: 5s }]",
        &[],
    );
    assert!(
        output.contains("spend time in backoff at app after a failed compensation"),
        "{output}"
    );
}

#[test]
fn a_behaviour_is_noted_only_where_it_occurs() {
    let timeout = "calls: { users->app: { timeout: 200ms } }";
    let service = format!("app: {SERVICE}");
    for (nodes, yaml, note, remedy) in [
        (
            service.as_str(),
            fault("slow, factor: 60", "app") + timeout,
            "a mean of 300 ms. That exceeds `timeout: 200ms`",
            "faults.0.factor=30",
        ),
        (
            "app: { kind: service, concurrency: 1, handlers: { any: [{ work: 100ms }] } }",
            timeout.to_owned(),
            "its throughput is 10.0 /s",
            "nodes.app.concurrency=4",
        ),
        (
            "app: { kind: store, replication: { mode: quorum } }",
            fault("crash", "app/2"),
            "keeps sending a faulty replica",
            "calls.users->app.health_check.interval=1s",
        ),
        (
            "app: { kind: store, replication: { mode: multi-leader } }",
            String::new(),
            "To test conflict resolution",
            "nodes.app.replication.lag=5s",
        ),
        (
            service.as_str(),
            fault("crash", "app") + "calls: { users->app: { retry: { attempts: 2 } } }",
            "Without `backoff`",
            "calls.users->app.retry.backoff=exponential",
        ),
        (service.as_str(), String::new(), "unbounded queue", "nodes.app.queue=5"),
        (
            service.as_str(),
            "calls: { users->app: {} }".to_owned(),
            "no timeout",
            "calls.users->app.timeout=1s",
        ),
    ] {
        let output = report(nodes, &yaml, &[]);
        assert!(output.contains(note), "{note}: {output}");
        assert!(!report(nodes, &yaml, &[remedy]).contains(note), "{note}");
    }
}

fn store(replication: &str) -> String {
    format!("app: {{ kind: store, replication: {{ mode: {replication} }} }}")
}

#[test]
fn starved_proposers_are_visible() {
    let yaml = "network: { links: { app->app: { latency: 40ms } } }\ncalls: { users->app: { timeout: 500ms, retry: { attempts: 3 } } }";
    let nodes = store("paxos, proposers: 3, backoff: 0s");
    let [rivals, single] = [3, 1].map(|count| {
        report(
            &nodes,
            yaml,
            &["workload.users.rate=30/s", &format!("nodes.app.replication.proposers={count}")],
        )
    });
    for phrase in ["Uneven replicas", "rivals starve", "settings: `nodes.app.replication.proposers"]
    {
        assert!(rivals.contains(phrase) && !single.contains(phrase), "{phrase}: {rivals}");
    }
}

#[test]
fn a_compensation_that_overtakes_its_step_is_explained() {
    let nodes = "app: { kind: orchestrator, steps: [{ call: pay, endpoint: charge, compensate: pay, compensate_endpoint: refund }] }, pay: { kind: service, handlers: { charge: [{ work: exp(100ms) }], refund: [{ work: 5ms }] } }";
    let output = report(nodes, "calls: { app->pay: { timeout: 200ms } }", &[]);
    assert!(section(&output, "Routes").contains("`conflict`: "));
    assert!(output.contains("keeps running at pay"), "{output}");
    assert!(
        !output.contains("waiting for app\n") && !output.contains("nodes.pay.concurrency"),
        "{output}"
    );
}

#[test]
fn a_passing_tail_shows_its_retransmission() {
    let (nodes, yaml) = (format!("app: {SERVICE}"), "slos: [p99 <= 2s]");
    let output = report(&nodes, yaml, &["network.links.users->app.loss=2%"]);
    assert!(
        (200.0..=201.0).contains(
            &numbers(line_with(section(&output, "Tail latency"), "ms  waiting for lost packets"))
                [0]
        ),
        "{output}"
    );
    assert!(!report(&nodes, yaml, &[]).contains("Tail latency"));
}

#[test]
fn a_stall_in_a_closed_loop_has_no_cost_and_needs_no_longer_run() {
    let yaml = format!(
        "v: 1\nduration: 20s\nwarm_up: 2s\nnodes: {{ users: {{ kind: client }}, app: {SERVICE} }}\nworkload: {{ users: {{ loop: closed, to: app, users: 2, think_time: 100ms }} }}\nslos: [availability >= 99.9%]\n{}",
        fault("pause", "app")
    );
    let output = run_with_stdin(&["run", "-"], yaml.as_bytes()).stdout;
    assert!(
        output.contains("cost is unknown")
            && output.contains("seeds, because")
            && !output.contains("raise `duration`"),
        "{output}"
    );
}

#[test]
fn the_wait_for_a_leader_that_never_comes_is_a_lower_bound() {
    for (latency, is_censored) in [("200ms", true), ("1ms", false)] {
        let output = report(
            &store("raft"),
            &format!("network: {{ links: {{ app->app: {{ latency: {latency} }} }} }}"),
            &[],
        );
        assert_eq!(output.contains("Time to first leader (at least)"), is_censored, "{output}");
    }
}

#[test]
fn a_replica_that_was_down_for_a_write_is_not_called_slow() {
    let yaml = fault("crash", "app/2")
        + "calls: { users->app: { timeout: 500ms, retry: { attempts: 3 } } }";
    let output = report(&store("quorum, read: 1, write: 3"), &yaml, &[]);
    assert!(
        output.contains("while a replica is down") && !output.contains("slowest replica"),
        "{output}"
    );
}

#[test]
fn stale_reads_are_placed_in_their_partition() {
    let yaml = "slos: [stale_reads = 0]\nfaults: [{ fault: network-partition, from: [app/1], to: [app], at: 5s, duration: 5s }]";
    let output = report(
        &store("quorum, read: 1, write: 1"),
        yaml,
        &["workload.users.mix.reads=50%", "workload.users.mix.keys=5"],
    );
    let rows = section(&output, "Requests by start time").lines().skip(1);
    let stale: Vec<_> = rows.map(|row| numbers(row)[4]).collect();
    // Of about 50 reads, 4 in 9 are on the other side from the last write.
    assert!(stale[0] == 0.0 && (12.0..35.0).contains(&stale[1]), "{output}");
    assert!(output.contains("during a fault: app/1 partitioned"), "{output}");
}

#[test]
fn a_stalled_call_names_the_setting_that_prolongs_it() {
    let yaml = fault("pause", "db") + "calls: { users->app: { timeout: 1s } }";
    let output = report(&TWO_TIERS.replace("300ms", "3ms"), &yaml, &[]);
    assert!(output.contains("settings: `calls.app->db.timeout` (not set)"), "{output}");
    let output = report(TRANSFER_NODES, &fault("crash", "b"), &["nodes.app.protocol=two-phase"]);
    assert!(output.contains("only after `attempts: 5`"), "{output}");
}

#[test]
fn a_harmless_short_slowdown_has_its_period_and_no_blame() {
    let yaml = "calls: { users->app: { timeout: 200ms } }\nfaults: [{ fault: slow, factor: 3, target: app, at: 5s, duration: 2ms }, { fault: pause, target: app, at: 10s, duration: 2s }]";
    let output = report("app: { kind: store, read: 100ms, write: 5ms }", yaml, &[]);
    assert!(
        output.contains("5.000 to 5.002 s") && !output.contains("While app is slowed"),
        "{output}"
    );
}
