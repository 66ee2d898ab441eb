//! The tables and notices of `run --verbose`, checked against arithmetic.

mod causes;

use crate::harness::{CliOutput, run_with_stdin};

const SERVICE: &str = "{ kind: service, handlers: { any: [{ work: 5ms }] } }";
const TWO_TIERS: &str = "app: { kind: service, handlers: { any: [{ call: db }] } }, db: { kind: service, handlers: { any: [{ work: 300ms }] } }";
const TRANSFER_NODES: &str = "app: { kind: orchestrator, steps: [{ debit: a }, { credit: b }] }, a: { kind: participant }, b: { kind: participant }";

/// Runs a command on a design in which `users` sends 20 writes per second to `app` for 20 s.
fn output_of(command: &[&str], nodes: &str, extra_yaml: &str, settings: &[&str]) -> CliOutput {
    let text = format!(
        "v: 1\nduration: 20s\nwarm_up: 2s\nnodes: {{ users: {{ kind: client }}, {nodes} }}\n\
         workload: {{ users: {{ loop: open, to: app, rate: 20/s, mix: {{ reads: 0% }} }} }}\n{extra_yaml}\n"
    );
    let mut arguments = command.to_vec();
    arguments.extend(settings.iter().flat_map(|setting| ["--set", *setting]));
    run_with_stdin(&arguments, text.as_bytes())
}

fn report(nodes: &str, extra_yaml: &str, settings: &[&str]) -> String {
    let output = output_of(&["run", "-", "--verbose"], nodes, extra_yaml, settings);
    assert!(output.stdout.contains("Digest"), "{}", output.stderr);
    output.stdout
}

fn number_after(output: &str, prefix: &str) -> f64 {
    let (_, rest) = output.split_once(prefix).expect(output);
    rest.split_whitespace().next().expect(output).parse().expect(output)
}

/// The lines of a section, without its heading.
fn section<'a>(output: &'a str, heading: &str) -> &'a str {
    let (_, rest) = output.split_once(&format!("\n{heading}\n")).expect(output);
    rest.split("\n\n").next().expect(output)
}

fn line_with<'a>(text: &'a str, phrase: &str) -> &'a str {
    text.lines().find(|line| line.contains(phrase)).expect(text)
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
fn a_slow_health_check_names_its_default_threshold() {
    let output = report(
        &format!("app: {{ kind: load-balancer, to: web }}, web: {SERVICE}"),
        &(fault("crash", "web/1") + "calls: { app->web: { health_check: { interval: 1s } } }"),
        &["nodes.web.replicas=2"],
    );
    assert!(
        output.contains("Add `fall: 1` to `calls.app->web.health_check`. With that line"),
        "{output}"
    );
}

#[test]
fn a_full_connection_pool_is_not_blamed_on_threads() {
    let output = report(
        TWO_TIERS,
        "calls: { users->app: { timeout: 1s }, app->db: { connection_pool: { size: 2 } } }",
        &[],
    );
    assert!(!output.contains("unset-default"), "{output}");
}

#[test]
fn quorum_reads_that_wait_for_a_dead_replica_get_a_notice() {
    let calls = "calls: { users->app: { timeout: 500ms, retry: { attempts: 2 } } }";
    let output = report(
        &store("quorum, read_all_replicas: false"),
        &(fault("crash", "app/2") + calls),
        &["workload.users.mix.reads=80%"],
    );
    assert!(output.contains("Add `speculate_after: 10ms`"), "{output}");
}

#[test]
fn a_crash_after_the_decision_is_sent_gets_a_time_that_blocks() {
    let nodes = TRANSFER_NODES.replace("steps", "protocol: two-phase, steps");
    let faults = "slos: [nobody-in-doubt]\nnetwork: { links: { app->a: { latency: 50ms } } }\nfaults: [{ fault: crash, target: app, at: 5s }]";
    let output = report(&nodes, faults, &[]);
    assert!(
        output.contains("nobody-in-doubt  It fails on seed")
            && section(&output, "Routes").contains("cancelled"),
        "{output}"
    );
    // Without the SLO on it, the check still needs a crash at the right time.
    let output = report(&nodes, &faults.replace("nobody-in-doubt", "p50 <= 1s"), &[]);
    let time = output.split('`').find_map(|part| part.strip_prefix("at: ")).expect(&output);
    let output = report(&nodes, faults, &[&format!("faults.0.at={time}")]);
    assert!(
        output.contains("failed  nobody-in-doubt") && !output.contains("not-exercised"),
        "{output}"
    );
}

fn store(replication: &str) -> String {
    format!("app: {{ kind: store, replication: {{ mode: {replication} }} }}")
}

#[test]
fn a_stall_in_a_closed_loop_has_no_cost_and_needs_no_longer_run() {
    let yaml = format!(
        "v: 1\nduration: 20s\nwarm_up: 2s\nnodes: {{ users: {{ kind: client }}, app: {SERVICE} }}\nworkload: {{ users: {{ loop: closed, to: app, users: 2, think_time: 100ms }} }}\nslos: [availability >= 99.9%]\n{}",
        fault("pause", "app")
    );
    let output =
        run_with_stdin(&["run", "-", "--verbose", "--no-diagnosis"], yaml.as_bytes()).stdout;
    assert!(
        output.contains("cost is unknown")
            && output.contains("[coordinated-omission]")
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
fn a_misshapen_backoff_or_async_step_gets_an_example() {
    let text = "v: 1\nnodes: { users: { kind: client }, app: { kind: service, handlers: { any: [{ async: [{ call: db }, { work: 1ms }] }] } } }\n\
        calls: { users->app: { retry: { backoff: 300ms } } }";
    let errors = run_with_stdin(&["run", "-"], text.as_bytes()).stderr;
    assert!(
        errors.contains("`backoff: exponential, base: 100ms`")
            && errors.contains("`async: [mail, audit]`"),
        "{errors}"
    );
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
