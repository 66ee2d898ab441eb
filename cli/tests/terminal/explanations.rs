//! The output of `run` explains results that differ from a quick estimate.

use crate::harness::run_with_stdin;

const SERVICE: &str = "{ kind: service, handlers: { any: [{ work: 5ms }] } }";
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
    rest.split_whitespace()
        .next()
        .expect(output)
        .parse()
        .expect(output)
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

#[test]
fn refused_attempts_of_a_crashed_caller_get_a_note() {
    let nodes = "app: { kind: service, handlers: { any: [{ call: db }] } }, db: { kind: service, handlers: { any: [{ work: 300ms }] } }";
    for (target, has_note) in [("app", true), ("db", false)] {
        let output = report(
            nodes,
            &format!("faults: [{{ fault: crash, target: {target}, at: 5s }}]"),
            &[],
        );
        assert_eq!(
            output.contains("On app->db, `refused` includes"),
            has_note,
            "{output}"
        );
    }
}

#[test]
fn a_second_large_cause_is_listed_with_its_percentage() {
    let faults = "calls: { users->app: { timeout: 1s } }\nfaults: [{ fault: crash, target: b, at: 5s, duration: 5s }]";
    let output = report(TRANSFER_NODES, faults, &["nodes.b.refuse=20%"]);
    // Of 17 s, the crash fails about 4.5 s, and b refuses a fifth of the rest: 2.5 / (4.5 + 2.5) = 36 %.
    assert!(
        (number_after(&output, "(about") - 36.0).abs() < 10.0,
        "{output}"
    );
    assert_eq!(output.matches("\n  availability: ").count(), 2, "{output}");
    let output = report(TRANSFER_NODES, faults, &[]);
    assert_eq!(output.matches("\n  availability: ").count(), 1, "{output}");
}

#[test]
fn a_crash_after_the_decision_is_sent_gets_a_time_that_blocks() {
    let nodes = TRANSFER_NODES.replace("steps", "protocol: two-phase, steps");
    let faults = "slos: [nobody-in-doubt]\nnetwork: { links: { app->a: { latency: 50ms } } }\nfaults: [{ fault: crash, target: app, at: 5s }]";
    let output = report(&nodes, faults, &[]);
    assert!(
        output.contains("passed  nobody-in-doubt")
            && output.contains("On app->a, `refused` includes"),
        "{output}"
    );
    let time = output
        .split('`')
        .find_map(|part| part.strip_prefix("at: "))
        .expect(&output);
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
        output.contains("spend time in backoff until app retries a failed compensation"),
        "{output}"
    );
}
