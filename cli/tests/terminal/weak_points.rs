//! Tests of `report`: its formats, its gates, and its agreement with `run`.

use serde_json::Value;

use crate::harness::{CliOutput, netsplit, run_with_stdin, write_temp_file};

/// Only Track uses the cache, but both request types share the threads of the API.
const SHOP: &str = "
v: 1
duration: 18s
requests: { track: { weight: 3 }, quote: { weight: 1 } }
nodes:
  users: { kind: client }
  api: { kind: service, label: 'API|*x*', threads: 4, handlers: { track: [{ call: cache }], quote: [{ work: 1ms }] } }
  cache: { kind: service, label: Redis, handlers: { any: [{ work: 1ms }] } }
workload:
  users: { loop: open, to: api, rate: 20/s, mix: { requests: [track, quote] } }
slos: [p99 <= 1s]
";

const TIMEOUT: [&str; 2] = ["--set", "calls.api->cache.timeout=20ms"];

fn report(flags: &[&str]) -> CliOutput {
    run_with_stdin(&[&["report", "-", "--fixes", "0"], flags].concat(), SHOP.as_bytes())
}

#[test]
fn the_text_starts_with_the_worst_finding_and_fits_the_screen() {
    let output = report(&[]);
    let text = output.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        text.starts_with("If Redis hangs, Quote requests stall too, although only Track"),
        "{text}"
    );
    assert!(output.stdout.lines().all(|line| line.chars().count() <= 120), "{}", output.stdout);
    assert_eq!((output.exit_code, text.contains("#s1=")), (0, false));
    assert!(report(&["--verbose"]).stdout.contains("#s1="));
}

#[test]
fn the_link_of_a_cell_runs_with_the_same_harms() {
    let result = report(&["--json"]).json();
    let cell = &result["cells"][0];
    let run = netsplit(&["run", cell["link"].as_str().unwrap(), "--json", "--no-diagnosis"]).json();
    let values = |harms: &Value| -> Vec<_> {
        harms.as_array().unwrap().iter().map(|harm| harm["value"].clone()).collect()
    };
    assert_eq!(values(&cell["harms"]).len(), 2);
    assert_eq!(values(&run["impact"]["harms"]), values(&cell["harms"]));
}

#[test]
fn markdown_links_each_cell_and_keeps_a_label_as_text() {
    let text = report(&["--markdown", "--base", "https://example.org/"]).stdout;
    assert_eq!(text.matches("](<https://example.org/").count(), 6, "{text}");
    assert!(text.contains(r"| API\|\*x\* |"), "{text}");
}

#[test]
fn a_gate_fails_only_on_the_selected_harm() {
    let gates = [
        "--fail-on-harm",
        "--fail-on-harm=spreads",
        "--fail-on-harm=zone",
        "--fail-on-harm=slow-dependency,bottleneck",
        "--fail-on-harm=all",
    ];
    assert_eq!(gates.map(|gate| report(&[gate]).exit_code), [1, 1, 1, 0, 2]);
    assert_eq!(report(&[gates[1], TIMEOUT[0], TIMEOUT[1]]).exit_code, 0);
    assert_eq!(report(&[gates[3], "--set", "nodes.idle={ kind: service }"]).exit_code, 3);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_baseline_fails_only_on_what_is_worse() {
    let stored = |name, flags: &[&str]| {
        write_temp_file(name, report(&[&["--json"], flags].concat()).stdout.as_bytes())
    };
    let (weak, sound) = (stored("weak.json", &[]), stored("sound.json", &TIMEOUT));
    assert_eq!(report(&["--baseline", &weak]).exit_code, 0);
    assert_eq!(report(&["--baseline", &weak, TIMEOUT[0], TIMEOUT[1]]).exit_code, 0);
    let worse = report(&["--baseline", &sound]);
    assert!(
        worse.exit_code == 1 && worse.stdout.contains("Worse: If Redis hangs"),
        "{}",
        worse.stdout
    );
    let smaller = report(&["--baseline", &weak, "--set", "nodes.api.threads=1"]).stdout;
    assert!(smaller.contains("the load instead of"), "{smaller}");
    let older =
        std::fs::read_to_string(&weak).unwrap().replace(r#""engine": ""#, r#""engine": "0."#);
    let older = report(&["--baseline", &write_temp_file("older.json", older.as_bytes())]);
    assert!(older.exit_code == 0 && older.stdout.contains("is of engine 0."), "{}", older.stdout);
    let other = report(&["--baseline", &write_temp_file("other.json", b"{}")]);
    assert!(other.exit_code == 2 && other.stderr.contains("missing field"), "{}", other.stderr);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_cost_of_a_hasty_failover_is_the_data_that_a_brief_hang_loses() {
    let design = "
v: 1
duration: 40s
nodes:
  users: { kind: client }
  db: { kind: store, replication: { mode: leader-follower, replicas: 2, acknowledge: async, lag: 5ms, timeout: 10s } }
calls: { users->db: { timeout: 1s } }
workload: { users: { loop: open, to: db, rate: 100/s, mix: { reads: 50% } } }
faults: [{ fault: crash, target: 'leader:db', at: 10s }]
slos: [availability >= 95%]
";
    let result = run_with_stdin(&["run", "-", "--json"], design.as_bytes()).json();
    let fix = &result["diagnosis"][0]["fix"];
    let cost = fix["cost"].as_str().unwrap_or_default();
    assert!(fix["set"].to_string().contains("replication.timeout"), "{fix}");
    assert!(cost.starts_with("If the leader of db hangs for") && cost.contains("lost"), "{fix}");
}
