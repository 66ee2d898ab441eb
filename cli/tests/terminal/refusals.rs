//! Invalid input gives exit code 2, a one-sentence error, and nothing on standard output.

use netsplit_labs::link::pack;
use serde_json::{Value, json};

use crate::harness::{
    CliOutput, netsplit, run_with_stdin, scenario_with_value, small_scenario, write_temp_file,
};

fn assert_refused(output: &CliOutput, message: &str) {
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{}", output.stderr);
    assert_eq!(output.stderr.lines().count(), 1, "{}", output.stderr);
    assert!(output.stderr.contains(message), "{message}: {}", output.stderr);
    assert!(!output.stderr.contains("panicked"), "{}", output.stderr);
}

#[test]
fn invalid_arguments_are_refused() {
    for (arguments, message) in [
        (&["run", "nowhere"][..], "no lab or file with this name exists"),
        (&["run", "no/such/file.json"], "no lab or file with this name exists"),
        (&["run", ""], "no lab or file with this name exists"),
        (&["claims", "nowhere"], "no lab or file with this name exists"),
        (&["digest", "nowhere"], "no lab or file with this name exists"),
        (&["run", env!("CARGO_MANIFEST_DIR")], "directory"),
        (&["run"], "LAB"),
        (&["run", "start", "start"], "unexpected argument"),
        (&["runn", "start"], "run"),
        (&["run", "start", "--sed", "1"], "--seed"),
        (&["run", "start", "--seed", "-1"], "whole number from 0"),
        (&["run", "start", "--seed", "4294967296"], "whole number from 0"),
        (&["run", "start", "--seed", "1.5"], "whole number from 0"),
        (&["run", "start", "--max-seconds", "0"], "seconds, at least 1"),
        (&["claims", "start", "--seeds", "0"], "1 to 10000"),
        (&["digest", "start", "--seeds", "-5"], "1 to 10000"),
        (&["link", "start", "--base", "https://example.org/?a=b"], "without ? or #"),
    ] {
        assert_refused(&netsplit(arguments), message);
    }
}

#[test]
fn invalid_settings_are_refused() {
    for (setting, message) in [
        ("rate", "NAME=VALUE"),
        ("=5", "NAME=VALUE"),
        ("colour=red", "colour: found the unknown control or path \"colour\"; expected rate, "),
        ("rate=9999999/s", "rate: expected 0.001/s to 1000000/s, found 9999999/s"),
        ("rate=-5/s", "rate: expected a rate such as 100/s, 6/min or 3600/h, found \"-5/s\""),
        ("rate=5ms", "a rate such as"),
        ("rate=", "a rate such as"),
        ("rate=NaN/s", "a rate such as"),
        ("nodes.app.concurrency=many", "whole number"),
        ("nodes.nobody.concurrency=5", "nodes.nobody.concurrency: "),
        ("..=5", "..: "),
    ] {
        assert_refused(&netsplit(&["run", "start", "--set", setting]), message);
    }
    let output = netsplit(&["run", "start", "--set", "rate=1ms", "--set", "colour=red"]);
    assert_eq!((output.exit_code, output.stderr.lines().count()), (2, 2), "{}", output.stderr);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn non_scenario_files_are_refused() {
    let deep_nesting = "[".repeat(100_000);
    for (name, bytes, message) in [
        ("empty.json", &b""[..], "found empty input"),
        ("half.json", br#"{"v": 1, "#, "invalid JSON"),
        ("list.json", b"[]", "not an object"),
        ("new.json", br#"{"v": 99}"#, "newer"),
        (
            "bytes.json",
            b"{\"v\": 1, \x81}",
            "expected UTF-8 or UTF-16 text at line 1, column 10, found the byte 0x81",
        ),
        ("deep.json", deep_nesting.as_bytes(), "invalid JSON"),
    ] {
        let path = write_temp_file(name, bytes);
        for command in ["run", "lint", "link", "open", "digest", "claims"] {
            assert_refused(&netsplit(&[command, &path]), message);
        }
        assert_refused(&run_with_stdin(&["run", "-"], bytes), message);
    }
}

/// Returns the small scenario with the key `name` added to the object at `pointer`.
fn scenario_with(pointer: &str, name: &str, value: Value) -> String {
    let mut scenario = small_scenario();
    scenario.pointer_mut(pointer).expect("there is such a place")[name] = value;
    scenario.to_string()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invalid_scenarios_are_refused() {
    let caller_of =
        |callee: &str| json!({ "kind": "service", "handlers": { "any": [{ "call": callee }] } });
    let store = json!({ "kind": "store" });
    let quorum = json!({ "kind": "store", "replication": { "mode": "quorum", "replicas": 3, "write": 5, "read": 1 } });
    let many_nodes: serde_json::Map<_, _> =
        (0..30_000).map(|index| (format!("n{index}"), store.clone())).collect();
    let cycle =
        json!({ "users": { "kind": "client" }, "app": caller_of("b"), "b": caller_of("app") });
    for (text, part) in [
        (scenario_with("", "colour", json!("red")), "found the unknown key \"colour\""),
        (
            scenario_with_value("/nodes/app/concurrency", json!("5ms")),
            "nodes.app.concurrency: expected a whole number, found \"5ms\"",
        ),
        (
            scenario_with_value("/workload/users/rate", json!("50ms")),
            "workload.users.rate: expected a rate such as 100/s, 6/min or 3600/h, found \"50ms\"",
        ),
        (
            scenario_with_value("/nodes/app/replicas", json!(1_000_000)),
            "nodes.app.replicas: expected 1 to 1000, found 1000000",
        ),
        (
            scenario_with_value("/nodes", Value::Object(many_nodes)),
            "nodes: expected 1 to 200 nodes, found 30000",
        ),
        (
            scenario_with_value("/nodes", cycle),
            "acyclic call graph, found the cycle app -> b -> app",
        ),
        (
            scenario_with_value("/nodes/app", caller_of("nowhere")),
            "found the unknown node \"nowhere\"",
        ),
        (
            scenario_with("/nodes", "kv", quorum),
            "nodes.kv.replication.write: expected a value from 1 to 3 (the number of replicas), found 5",
        ),
        (scenario_with("/nodes", "<b>\u{1b}[2J", store.clone()), "1 to 40 characters from a-z"),
        (
            scenario_with(
                "",
                "faults",
                json!([{ "fault": "crash", "at": "1s", "target": "moon" }]),
            ),
            "faults.0.target: found the unknown target \"moon\"; expected one of app, users (a target is a node, an instance such as app/1, zone:REGION/ZONE, region:REGION, leader:STORE or leader:STORE+1)",
        ),
    ] {
        assert_lint_refuses(&text, part);
    }
}

/// Asserts that `lint` refuses a scenario with an error that contains `part` and no terminal escapes.
fn assert_lint_refuses(text: &str, part: &str) {
    let output = run_with_stdin(&["lint", "-"], text.as_bytes());
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{}", output.stderr);
    assert!(output.stderr.contains(part), "{part}: {}", output.stderr);
    assert!(!output.stderr.contains(['\u{1b}', '\u{7}']), "{}", output.stderr);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn damaged_links_are_refused() {
    let payload = pack(&small_scenario());
    let compression_bomb = pack(&json!("a".repeat(20_000_000)));
    for (link, message) in [
        (format!("#s1={}", &payload[..payload.len() / 2]), "damaged or truncated"),
        (format!("#s1={compression_bomb}"), "a link that decompresses to at most"),
        (format!("#s1={}", pack(&json!({ "v": 99 }))), "needs a newer Netsplit"),
        ("#s1=%%%".to_owned(), "damaged or truncated"),
        ("?lab=start&e=999".to_owned(), "a newer Netsplit"),
        ("?lab=start&x=AAAA".to_owned(), "damaged or truncated"),
        ("?lab=nowhere".to_owned(), "lab: found the unknown lab \"nowhere\"; expected start, "),
    ] {
        assert_refused(&netsplit(&["run", &link]), message);
    }
}

/// Simultaneous faults, handlers that take no time, and escape sequences in labels are all valid.
#[test]
fn unusual_but_valid_input_runs() {
    let simultaneous_faults = json!([
        { "fault": "crash", "at": "1s", "lasts": "300ms", "target": "app" },
        { "fault": "pause", "at": "1s", "lasts": "200ms", "target": "app" },
        { "fault": "cut", "at": "1s", "from": ["app"], "to": ["app"] },
    ]);
    let no_work = json!({ "any": [{ "work": "0s" }] });
    for text in [
        scenario_with("", "faults", simultaneous_faults),
        scenario_with_value("/nodes/app/handlers", no_work),
        scenario_with("/nodes/app", "label", json!("<b>\u{1b}[2J")),
    ] {
        let output = run_with_stdin(&["run", "-"], text.as_bytes());
        assert!(matches!(output.exit_code, 0 | 1) && output.stderr.is_empty(), "{}", output.stderr);
        assert!(!output.stdout.contains('\u{1b}'), "{}", output.stdout);
    }
}

/// A run that exceeds its memory limit is reported as truncated, and does not pass.
#[test]
fn a_run_beyond_its_limits_is_truncated() {
    let overloaded_scenario = scenario_with_value("/workload/users/rate", json!("1000000/s"));
    let output = run_with_stdin(
        &["run", "-", "--json", "--max-memory", "64MB"],
        overloaded_scenario.as_bytes(),
    );
    let reason = output.json()["truncated"].as_str().expect("it is cut short").to_owned();
    assert!(reason.contains("64 MB of memory"), "{reason}");
    assert_eq!(output.exit_code, 1);
}

#[test]
fn an_oversized_scenario_is_refused_early() {
    let oversized_input = vec![b' '; 3_000_000];
    let path = write_temp_file("large.json", &oversized_input);
    assert_refused(&netsplit(&["run", &path]), "expected a file of at most 2000000 bytes");
    assert_refused(
        &run_with_stdin(&["run", "-"], &oversized_input),
        "expected a file of at most 2000000 bytes",
    );
    if cfg!(target_os = "linux") {
        assert_refused(&netsplit(&["run", "/dev/zero"]), "at most 2000000 bytes, found more");
    }
}

#[cfg(unix)]
#[test]
fn non_utf8_arguments_are_refused() {
    use std::os::unix::ffi::OsStrExt as _;
    let name = std::ffi::OsStr::from_bytes(b"\xff.json");
    let output = crate::harness::netsplit_command(&["run"]).arg(name).output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(output.stdout, [] as [u8; 0]);
}

#[test]
fn errors_cannot_inject_terminal_escapes() {
    let output = netsplit(&["run", "\x1b[2J"]);
    assert_refused(&output, "no lab or file with this name exists");
    assert!(!output.stderr.contains('\x1b'));
}

#[test]
fn a_typed_slo_needs_its_unit_and_a_stored_one_opens() {
    let mut scenario = small_scenario();
    scenario["objectives"] = json!(["p99 < 200", "availability >= 99%"]);
    let run = |command: &str| {
        let mut arguments: Vec<_> = command.split(' ').collect();
        arguments.insert(1, "-");
        run_with_stdin(&arguments, scenario.to_string().as_bytes())
    };
    for command in [
        "run --set slos=[p99<200]",
        "run --set objectives.1.want=p99<200",
        "lint --set slos.1.want=p99<200",
        "compare --with slos=[p99<200]",
        "sweep --over slos.1.want=p99<1s,p99<200",
        "optimize --over slos.1.want=p99<1s,p99<200",
        "search --for p99<200",
        "inevitable --for p99<200",
    ] {
        let output = run(command);
        let is_explained = output.stderr.contains("write `p99<200ms` or `p99<200s`");
        assert!(output.exit_code == 2 && is_explained, "{command}: {}", output.stderr);
    }
    assert_eq!(run("link --set slos.1.want=p99<200ms").exit_code, 0);
    assert_eq!(netsplit(&["link", "?lab=start&objectives=[\"p99<200\"]"]).stderr, "");
}

#[test]
fn an_event_loop_is_refused_with_its_name_unless_it_can_end() {
    let again = "{ publish: jobs, to: mq }";
    for (steps, expected_loop) in [
        (again.to_owned(), Some("topic jobs -> worker -> topic jobs")),
        ("{ call: web }".to_owned(), Some("topic jobs -> worker -> topic jobs")),
        (
            "{ publish: mails, to: mq }".to_owned(),
            Some("topic jobs -> worker -> topic mails -> web -> topic jobs"),
        ),
        (
            format!("{{ branch: [{{ do: [{again}] }}, {{ weight: 9, do: [{{ work: 1ms }}] }}] }}"),
            None,
        ),
        (format!("{{ fail: {{ 500: 50% }} }}, {again}"), Some("triggers another")),
        (format!("{{ fail: {{ 400: 50% }} }}, {again}"), None),
        (format!("{{ try: [{{ work: 1ms }}], else: [{again}] }}"), None),
    ] {
        let scenario = format!(
            "v: 1
duration: 3s
nodes:
  users: {{ kind: client }}
  web: {{ kind: service, handlers: {{ any: [{again}] }} }}
  worker: {{ kind: service, handlers: {{ any: [{steps}] }} }}
  mq: {{ kind: broker, topics: {{ jobs: {{ to: [worker] }}, mails: {{ to: [web] }} }} }}
workload: {{ users: {{ loop: open, to: web, rate: 5/s }} }}"
        );
        let output = run_with_stdin(&["run", "-"], scenario.as_bytes());
        assert_eq!(output.exit_code == 2, expected_loop.is_some(), "{steps}: {}", output.stderr);
        assert!(output.stderr.contains(expected_loop.unwrap_or_default()), "{}", output.stderr);
    }
}
