//! Caveats about defaults that decide a result and about behaviour that a passing run did not exercise, in every output format.

use std::fs;

use serde_json::Value;

use crate::harness::{CliOutput, netsplit, run_with_stdin, write_temp_file};

const SERVICE_NODES: &str = "app: { kind: service, handlers: { any: [{ work: 5ms }] } }";
const SAGA_NODES: &str = "app: { kind: orchestrator, steps: [{ debit: a }, { credit: b }] }, a: { kind: participant }, b: { kind: participant }";
const TWO_REGIONS: &str = "app: { kind: service, zones: [eu/a], handlers: { any: [{ async: [audit] }] } }, audit: { kind: service, zones: [us/a] }";
const QUORUM_NODES: &str = "app: { kind: store, zones: [home/a, home/b, home/c, us/a, us/b, us/c], replication: { mode: quorum, replicas: 6, read: 2, write: 2, local: true } }";

/// Builds a scenario in which `users` sends 40 requests per second to `app` for 20 s.
fn scenario_yaml(nodes: &str, extra_yaml: &str) -> String {
    format!(
        "v: 1\nduration: 20s\nnodes: {{ users: {{ kind: client }}, {nodes} }}\nworkload: {{ users: {{ loop: open, to: app, rate: 40 req/s }} }}\n{extra_yaml}\n"
    )
}

fn run(text: &str, flags: &[&str]) -> CliOutput {
    run_with_stdin(&[&["run", "-"], flags].concat(), text.as_bytes())
}

/// The messages of a run's caveats with this code.
fn caveat_messages(run: &Value, code: &str) -> String {
    let caveats = run["caveats"].as_array().expect("a list").iter();
    caveats
        .filter(|caveat| caveat["code"] == code)
        .filter_map(|caveat| caveat["text"].as_str())
        .collect()
}

#[test]
fn the_suggested_setting_fixes_the_slo() {
    for (nodes, extra_yaml, key) in [
        (TWO_REGIONS, "slos: [p99 < 30ms]", "zone"),
        (QUORUM_NODES, "slos: [p99 < 30ms]", "balance"),
        (
            QUORUM_NODES,
            "slos: [availability ≥ 99%, p50 < 1s]\ncalls: { users->app: { timeout: 500ms } }\nfaults: [{ fault: crash, target: \"region:us\", at: 5s, duration: 5s }]",
            "balance",
        ),
        (
            "app: { kind: service, replicas: 2, handlers: { any: [{ work: 5ms }] } }",
            "slos: [availability >= 99%]\ncalls: { users->app: { timeout: 1s, hedge: { after: 20ms } } }\nfaults: [{ fault: pause, target: app/2, at: 4s, duration: 8s }]",
            "budget",
        ),
        (
            "app: { kind: store, replication: { mode: quorum, read: 1, write: 1 } }",
            "slos: [availability >= 99.5%]\ncalls: { users->app: { retry: { attempts: 3 } } }\nfaults: [{ fault: crash, target: app/1, at: 2s }, { fault: crash, target: app/2, at: 2s }]",
            "host",
        ),
    ] {
        let text = scenario_yaml(nodes, extra_yaml);
        let notice = caveat_messages(&run(&text, &["--json"]).json(), "unset-default");
        let (_, advice) = notice.split_once(&format!("Add `{key}: ")).expect(&text);
        let setting = match advice.split('`').collect::<Vec<_>>()[..] {
            [value, _, parent, ..] => format!("{parent}.{key}={value}"),
            ref parts => format!("{key}={}", parts[0]),
        };
        let fixed_run = run(&text, &["--json", "--set", &setting]);
        assert_eq!(
            (fixed_run.exit_code, &*caveat_messages(&fixed_run.json(), "unset-default")),
            (0, ""),
            "{setting}"
        );
    }
}

#[test]
fn only_an_implicit_default_is_named_as_a_cause() {
    let slow_service = "app: { kind: service, handlers: { any: [{ work: 4s }] } }";
    let raft_nodes = "app: { kind: store, zones: [home/a, us/a, asia/a], replication: { mode: raft, election_timeout: 1s } }";
    for (nodes, extra_yaml, setting, hint) in [
        (slow_service, "slos: [p99 < 5s]", "nodes.app.concurrency=8", "`concurrency: "),
        (
            raft_nodes,
            "slos: [leaderless < 100ms]\nwarm_up: 0s\nnetwork: { inter_region: 200ms }",
            "nodes.app.replication.election_spread=150ms",
            "`election_spread: 1s`",
        ),
        (
            "app: { kind: service, threads: 99, handlers: { any: [{ work: 1s }] } }",
            "calls: { users->app: { bulkhead: {} } }",
            "calls.users->app.bulkhead.permits=10",
            "`permits: 10`",
        ),
        (
            "app: { kind: service, threads: 99, handlers: { any: [{ work: 400ms }] } }",
            "calls: { users->app: { connections: {} } }",
            "calls.users->app.connections.size=10",
            "`size: 10`",
        ),
        (
            "app: { kind: service, threads: 1, handlers: { any: [{ call: db }] } }, db: { kind: store }",
            "calls: { users->app: { timeout: 200ms } }\nfaults: [{ fault: network-partition, from: [db], at: 5s, duration: 1s }]",
            "calls.app->db.timeout=10s",
            "and `timeout` is not set. Add `timeout: 200ms` to `calls.app->db`",
        ),
    ] {
        let text = scenario_yaml(nodes, extra_yaml);
        assert!(run(&text, &[]).stdout.contains(hint), "{text}");
        assert!(!run(&text, &["--set", setting]).stdout.contains(hint), "{text}");
    }
    // Calls always go to the leader, so the load balancing default is irrelevant.
    assert!(!run(&scenario_yaml(raft_nodes, "warm_up: 10s"), &[]).stdout.contains("`balance"));
    let outage = "slos: [availability >= 99%]\nfaults: [{ fault: crash, target: app, at: 5s, duration: 5s }]";
    let text = scenario_yaml("app: { kind: store, replication: { mode: raft } }", outage);
    assert_eq!(caveat_messages(&run(&text, &["--json"]).json(), "unset-default"), "");
}

#[test]
fn a_counterexample_reports_its_duplicate_write() {
    let text = scenario_yaml("app: { kind: store, replication: { mode: quorum, write_back: true, read_before_write: true } }",
    "slos: [linearizable]\ncalls: { users->app: { timeout: 500ms, retry: { attempts: 3 } } }\nfaults: [{ fault: pause, target: app/1, at: 5s, duration: 10s }]").replace("loop:", "mix: { reads: 50%, keys: 3 }, loop:");
    let output = run(&text, &[]).stdout;
    for words in ["A delayed write overwrites a newer value", "Add `idempotent_only: true`"] {
        assert!(output.contains(words), "{output}");
    }
    let fixed_output = run(&text, &["--set", "calls.users->app.retry.idempotent_only=true"]);
    assert_eq!(fixed_output.exit_code, 0);
}

#[test]
fn the_unset_default_notice_follows_the_main_cause() {
    let store =
        |replication: &str| format!("app: {{ kind: store, replication: {{ {replication} }} }}");
    for (nodes, extra_yaml, setting) in [
        (
            store("mode: leader-follower, lag: 1s"),
            "slos: [nothing-lost]\nfaults: [{ fault: crash, target: leader:app, at: 5s }]",
            "nodes.app.replication.acknowledge=async",
        ),
        (
            store("mode: multi-leader, lag: 8s"),
            "slos: [writes_lost = 0]",
            "nodes.app.replication.conflicts=last-write-wins",
        ),
        (SERVICE_NODES.replace("5ms", "10us"), "slos: [p50 < 100us]", "network.latency=1ms"),
        (
            SERVICE_NODES.to_owned(),
            "slos: [p99 < 20ms]\nglobal: { errors: 20% }\ncalls: { users->app: { retry: { attempts: 5, backoff: exponential } } }",
            "calls.users->app.retry.base=100ms",
        ),
    ] {
        let text = scenario_yaml(&nodes, extra_yaml);
        let (path, _) = setting.split_once('=').unwrap();
        let (parent_path, key) = path.rsplit_once('.').unwrap();
        let notice = caveat_messages(&run(&text, &["--json"]).json(), "unset-default");
        assert!(
            notice.contains(&format!("`{parent_path}`; the default is `{key}: ")),
            "{text}{notice}"
        );
        let explicit_output = run(&text, &["--set", setting]).stdout;
        assert!(
            explicit_output.contains("Cause:") && !explicit_output.contains("unset-default"),
            "{explicit_output}"
        );
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_study_prints_the_caveats_that_need_a_run() {
    let nodes = SAGA_NODES
        .replace("steps", "zone: eu/a, steps")
        .replace("b: { kind: participant", "b: { zone: us/a, kind: participant");
    let text =
        scenario_yaml(&nodes, "slos: [p50 < 30ms]").replace("loop:", "mix: { reads: 100% }, loop:");
    for command in [
        "compare - --with global.load=2 --seeds 2",
        "sweep - --over global.load=1,2 --seeds 1",
        "lint - --seeds 1",
        "report - --fixes 0",
        "report - --fixes 0 --json",
        "why -",
    ] {
        let output = run_with_stdin(&command.split(' ').collect::<Vec<_>>(), text.as_bytes());
        let all_output = output.stdout + &output.stderr;
        for code in ["unset-default", "not-exercised"] {
            assert!(all_output.contains(code), "{command}: {code}: {all_output}");
        }
    }
}

#[test]
fn a_run_without_slos_names_the_cause_of_its_failures_and_its_window() {
    let faults = "warm_up: 5s\nfaults: [{ fault: crash, target: leader:app+1, at: 2s }]";
    let text =
        scenario_yaml("app: { kind: store, replication: { mode: raft, replicas: 4 } }", faults);
    let output = run(&text, &["--verbose"]).stdout;
    for expected_text in
        ["no majority: 2 of its 4 replicas are down", "measured from 5.00 s to 19.0 s"]
    {
        assert!(output.contains(expected_text), "{output}");
    }
}

#[test]
fn an_slo_is_inconclusive_until_its_test_has_run() {
    let with_reads = scenario_yaml(SAGA_NODES, "").replace("loop:", "mix: { reads: 100% }, loop:");
    let scenario_with_fault = |keys: &str| {
        scenario_yaml(SERVICE_NODES, &format!("warm_up: 3s\nfaults: [{{ target: app, {keys} }}]"))
    };
    for (text, warning, fix) in [
        (with_reads, "No request ran the steps", "workload.users.mix.reads=0%"),
        (
            scenario_with_fault("fault: outages, at: 0s, mttf: 1h, mttr: 1s"),
            "drew no outage",
            "faults.0.mttf=2s",
        ),
        (scenario_with_fault("fault: crash, at: 19.5s"), "in the cool-down", "faults.0.at=18s"),
        (
            scenario_with_fault("fault: crash, at: 1s, duration: 1s"),
            "in the warm-up",
            "faults.0.at=3s",
        ),
    ] {
        let text = text + "slos: [availability >= 99%]";
        let slo = &run(&text, &["--json"]).json()["objectives"][0];
        assert_eq!(slo["holds"], "undecided");
        assert!(slo["warnings"].to_string().contains(warning), "{text}: {slo}");
        assert_eq!(
            caveat_messages(&run(&text, &["--json", "--set", fix]).json(), "not-exercised"),
            ""
        );
    }
}

#[test]
fn every_output_prints_notices_and_warnings_with_their_codes() {
    let text = scenario_yaml(
        SERVICE_NODES,
        "title: \"a\\eb\"\nslos: [error_rate < 1]\nfaults: [{ fault: crash, target: app, at: 30s }]",
    );
    let [junit, markdown] = ["caveats.xml", "caveats.md"].map(|name| write_temp_file(name, b""));
    let post_path = write_temp_file(
        "caveats-post.md",
        format!("```netsplit\n{text}expect: [error_rate < 1]\n```\n").as_bytes(),
    );
    let lab = format!("{text}claims: [{{ text: Few fail., holds: error_rate < 1 }}]");
    for output in [
        run(&text, &["--junit", &junit, "--markdown", &markdown]).stdout,
        run(&text, &["--json"]).stdout,
        run(&text, &["--sample", "10"]).stdout,
        fs::read_to_string(junit).unwrap(),
        fs::read_to_string(markdown).unwrap(),
        netsplit(&["claims", &post_path]).stdout,
        run_with_stdin(&["claims", "-", "--seeds", "2"], lab.as_bytes()).stdout,
        run_with_stdin(&["why", "-"], text.as_bytes()).stderr,
    ] {
        for expected_text in ["has no unit", "starts at 30s", "not-exercised"] {
            assert!(
                output.contains(expected_text) && !output.contains('\x1b'),
                "{expected_text}: {output}"
            );
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn claims_says_that_a_page_would_truncate_a_block() {
    let text =
        scenario_yaml("app: { kind: service, threads: 1, handlers: { any: [{ work: 1s }] } }", "")
            .replace("40 req/s", "20000/s");
    let post_path =
        write_temp_file("large-post.md", format!("```netsplit\n{text}```\n").as_bytes());
    let output = netsplit(&["claims", &post_path]);
    assert!(output.exit_code == 0 && output.stdout.contains("[page-limit]"), "{}", output.stdout);
}

#[test]
fn an_error_shows_the_correct_syntax() {
    for (nodes, extra_yaml, expected_text) in [
        (
            SERVICE_NODES,
            "calls: { users->app: { breaker: { rate: 50% } } }",
            "such as { failures: 50%,",
        ),
        ("app: { kind: load-balancer, to: web }", "", "unknown node \"web\""),
        ("app: { kind: cache, to: db }", "", "`store: db`"),
        ("app: { kind: cache, colour: red }", "", " ttl, "),
        ("app: service", "", "such as { kind: service }"),
        ("app: { kind: limiter, rate: 5/s }", "", "a key of its `limit`"),
        (
            "app: { kind: limiter, limit: { by: fixed-window, rate: 5/s } }",
            "",
            "`by: token-bucket`",
        ),
        (
            "app: { kind: service, handlers: { any: [{ fail: { 302: 1% } }] } }",
            "",
            "from 400 to 599",
        ),
        (SERVICE_NODES, "title: **One** replica", "expected quotes"),
        (SERVICE_NODES, "title: # One", "quote text"),
        (SERVICE_NODES, "title: `db` fails", "expected quotes"),
        (SERVICE_NODES, "title: [Raft](https://example.org) elects", "expected quotes"),
    ] {
        let error = run(&scenario_yaml(nodes, extra_yaml), &[]).stderr;
        assert!(error.contains(expected_text), "{error}");
    }
}

#[test]
fn any_http_error_status_counts_as_its_class() {
    for (status, outcome) in [(402, "bad request"), (408, "gateway timeout"), (507, "error")] {
        let nodes = SERVICE_NODES.replace("work: 5ms", &format!("fail: {{ {status}: 100% }}"));
        let json = run(&scenario_yaml(&nodes, ""), &["--json"]).json();
        assert!(json["routes"][0]["outcomes"][outcome].as_u64() > Some(700), "{status}");
    }
}

#[test]
fn a_line_that_changes_nothing_is_not_recommended() {
    let text = scenario_yaml(
        "app: { kind: service, handlers: { any: [{ call: db }] } }, db: { kind: store }",
        "calls: { users->app: { timeout: 1s } }\nfaults: [{ fault: pause, target: db, at: 5s, duration: 8s }]",
    );
    let output = run(&text, &["--verbose"]).stdout;
    assert!(
        output.contains("hold all 16 threads of app") && !output.contains("unset-default"),
        "{output}"
    );
}

#[test]
fn a_crash_between_transactions_gets_a_time_that_interrupts_one() {
    for (protocol, verdict) in [("two-phase", "nobody-in-doubt"), ("saga", "nothing-stuck")] {
        let text = scenario_yaml(
            &SAGA_NODES.replace("steps", &format!("protocol: {protocol}, steps")),
            &format!("slos: [{verdict}]\nfaults: [{{ fault: crash, target: app, at: 3s }}]"),
        )
        .replace("40 req/s", "5/s, mix: { reads: 0% }");
        let warning = caveat_messages(&run(&text, &["--json"]).json(), "not-exercised");
        let time = warning.split('`').find_map(|part| part.strip_prefix("at: ")).expect(&text);
        let output = run(&text, &["--set", &format!("faults.0.at={time}")]);
        assert!(
            output.exit_code == 1 && !output.stdout.contains("not-exercised"),
            "{}",
            output.stdout
        );
    }
}

#[test]
fn round_robin_retries_over_dead_replicas_match_arithmetic() {
    let text = scenario_yaml(
        &SERVICE_NODES.replace("handlers", "replicas: 3, handlers"),
        "calls: { users->app: { retry: { attempts: 2 } } }\nfaults: [{ fault: crash, target: app/1, at: 0s }, { fault: crash, target: app/2, at: 0s }]",
    );
    let metric = |id: &str, setting: &str| {
        run(&text, &["--json", "--set", setting]).json()["summary"][id].as_f64().unwrap()
    };
    assert!((metric("availability", "warm_up=0s") - 0.5).abs() < 0.03);
    assert!((metric("amplification", "faults.1.enabled=false") - 1.5).abs() < 0.03);
    assert_eq!(metric("peak", "warm_up=0s"), metric("peak", "warm_up=18.9s"));
}

#[test]
fn designs_of_equal_cost_get_no_notice_about_prices() {
    let arguments = ["compare", "-", "--with=duration=4s", "--seeds=2", "--json"];
    let output = run_with_stdin(&arguments, scenario_yaml(SERVICE_NODES, "").as_bytes());
    assert_eq!((output.exit_code, &*output.stderr), (0, ""));
}
