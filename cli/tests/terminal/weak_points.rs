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
    // The first Quote requests still find a thread.
    let opening = "If Redis hangs, 79 % of Quote requests stall too, although only Track";
    assert!(text.starts_with(opening), "{text}");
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

/// An API on a Raft group, whose `replication` has these further keys.
fn raft_design(keys: &str) -> String {
    format!(
        "v: 1\nduration: 30s\nnodes:\n  users: {{ kind: client }}\n  \
         db: {{ kind: store, replication: {{ mode: raft, {keys} }} }}\n\
         calls: {{ users->db: {{ timeout: 500ms }} }}\n\
         workload: {{ users: {{ loop: open, to: db, rate: 30/s }} }}\nslos: [availability >= 97%]\n"
    )
}

fn report_of(design: &str, flags: &[&str]) -> CliOutput {
    run_with_stdin(&[&["report", "-"], flags].concat(), design.as_bytes())
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_cluster_gets_a_third_voter_or_a_shorter_election() {
    let slow = "election_timeout: 5s, election_spread: 1s, heartbeat: 500ms, first_leader: 1";
    for (keys, cure) in [("replicas: 2", "replication.replicas=3"), (slow, "election_timeout=")] {
        let changes = &report_of(&raft_design(keys), &["--json"]).json()["changes"];
        assert!(changes.to_string().contains(cure), "{keys}: {changes}");
    }
}

#[test]
fn a_quick_failover_is_no_single_point_of_failure() {
    let flags = ["--fixes", "0", "--fail-on-harm=single-point-of-failure", "--max-events=5000000"];
    let exit_code = |keys| report_of(&raft_design(keys), &flags).exit_code;
    assert_eq!([exit_code("replicas: 3"), exit_code("replicas: 2")], [0, 1]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_tight_load_gets_capacity_at_the_saturated_callee() {
    let design = "
v: 1
duration: 12s
nodes:
  users: { kind: client }
  api: { kind: service, replicas: 3, threads: 200, handlers: { any: [{ call: payments }] } }
  payments: { kind: service, replicas: 2, threads: 2, handlers: { any: [{ work: exp(20ms) }] } }
calls: { users->api: { timeout: 1s } }
workload: { users: { loop: open, to: api, rate: 130/s } }
slos: [availability >= 99%, p99 <= 500ms]
";
    let result = report_of(design, &["--json"]).json();
    assert_eq!(result["load"]["fills"], "the thread pool of payments");
    let changes = result["changes"].to_string();
    assert!(changes.contains("nodes.payments.") && !changes.contains("nodes.api."), "{changes}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn many_zones_still_fit_the_screen() {
    let zones: Vec<_> = (1..=12).map(|zone| format!("r{}/z{zone}", zone % 4)).collect();
    let design = format!(
        "v: 1\nduration: 9s\nnodes:\n  users: {{ kind: client }}\n  \
         app: {{ kind: service, replicas: 36, zones: [{}] }}\n\
         calls: {{ users->app: {{ timeout: 1s }} }}\n\
         workload: {{ users: {{ loop: open, to: app, rate: 100/s }} }}\n",
        zones.join(", ")
    );
    let text = report_of(&design, &[]).stdout;
    assert!(text.lines().count() <= 32 && !text.contains("\n\n"), "{text}");
    assert!(zones.iter().all(|zone| text.contains(zone)), "{text}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_earlier_failover_comes_with_replicated_acknowledgements() {
    let design = "
v: 1
duration: 40s
nodes:
  users: { kind: client }
  db: { kind: store, replication: { mode: leader-follower, replicas: 3, acknowledge: async, lag: 20ms, timeout: 10s } }
calls: { users->db: { timeout: 300ms } }
workload: { users: { loop: open, to: db, rate: 100/s, mix: { reads: 50% } } }
faults: [{ fault: crash, target: 'leader:db', at: 10s }]
slos: [availability >= 99.99%]
";
    let answer = &run_with_stdin(&["run", "-", "--json"], design.as_bytes()).json()["diagnosis"][0];
    let advice = answer["mitigation"].to_string();
    let is_safe = advice.contains("replication.timeout") && advice.contains("semi-sync");
    assert!(is_safe && !advice.contains("lost"), "{answer}");
}

#[test]
fn ending_the_usual_failures_does_not_make_a_crash_worse() {
    let design = "
v: 1
duration: 15s
nodes: { users: { kind: client }, db: { kind: store } }
calls: { users->db: { timeout: 1s } }
workload: { users: { loop: open, to: db, rate: 50/s, mix: { reads: 100% } } }
faults: [{ fault: errors, target: db, at: 0s, share: 20% }]
slos: [availability >= 99%]
";
    let result = run_with_stdin(&["run", "-", "--json"], design.as_bytes()).json();
    let fix = &result["diagnosis"][0]["fix"];
    assert!(fix["set"].to_string().contains("retry"), "{fix}");
    assert!(!fix["cost"].to_string().contains("crashes"), "all requests failed before too: {fix}");
}

/// The words of one cell.
fn words_of(result: &Value, part: &str, failure: &str) -> String {
    let mut cells = result["cells"].as_array().into_iter().flatten();
    let cell = cells.find(|cell| cell["part"] == part && cell["failure"] == failure);
    cell.and_then(|cell| cell["words"].as_str()).expect("the table has the cell").to_owned()
}

#[test]
fn a_cell_hides_no_outage_and_overstates_no_stall() {
    let design = "
v: 1
duration: 30s
requests: { look: { weight: 3 }, buy: { operation: write } }
nodes:
  users: { kind: client }
  api: { kind: service, threads: 2000, handlers: { look: [{ branch: [{ weight: 6, do: [{ call: stock }] }, { weight: 4, do: [] }] }], buy: [{ call: bank }] } }
  stock: { kind: service, threads: 2000 }
  bank: { kind: store }
calls: { users->api: { timeout: 20s }, api->bank: { timeout: 200ms, retry: { attempts: 2 } } }
workload: { users: { loop: open, to: api, rate: 100/s, mix: { requests: [look, buy] } } }
";
    let result = report_of(design, &["--fixes", "0", "--json"]).json();
    let words = words_of(&result, "stock", "hang");
    let (share, rest) = words.split_once(' ').unwrap();
    assert!((55..=65).contains(&share.parse().unwrap()) && rest == "% of Look stall", "{words}");
    let words = words_of(&result, "bank", "hang");
    assert!(words.contains("executed twice; Buy fails"), "{words}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_change_states_its_cost_under_the_own_incident() {
    let design = "
v: 1
duration: 30s
requests: { quote: {}, track: {} }
nodes:
  users: { kind: client }
  api: { kind: service, threads: 16, handlers: { quote: [{ call: prices }], track: [{ call: maps }] } }
  prices: { kind: service, threads: 100, handlers: { any: [{ work: 20ms }] } }
  maps: { kind: service, threads: 100, handlers: { any: [{ work: 20ms }] } }
calls: { users->api: { timeout: 3s } }
workload: { users: { loop: open, to: api, rate: 100/s, mix: { requests: [quote, track] } } }
faults: [{ fault: slow, target: maps, factor: 10, at: 10s, duration: 10s }]
slos: [availability >= 99%]
";
    let change = &report_of(design, &["--fixes", "1", "--json"]).json()["changes"][0];
    let cost = "With the design's own incident, the SLO \"availability >= 99%\" then fails.";
    assert!(change["cost"].as_str().unwrap().starts_with(cost), "{change}");
    // The slow calls need 10 of the 16 threads, which the bulkhead denies them.
    let settings = change["set"].as_array().unwrap().iter();
    let flags: Vec<_> = settings.flat_map(|it| ["--set", it.as_str().unwrap()]).collect();
    let exit_code = |flags: &[&str]| {
        run_with_stdin(&[&["run", "-", "--no-diagnosis"], flags].concat(), design.as_bytes())
            .exit_code
    };
    assert_eq!([exit_code(&[]), exit_code(&flags)], [0, 1]);
}

#[test]
fn a_share_of_failures_leaves_out_the_stalls() {
    let design = "
v: 1
duration: 30s
requests: { checkout: { weight: 3 }, recommendations: { weight: 3 }, inventory: {}, other: { weight: 3 } }
nodes:
  users: { kind: client }
  api:
    kind: service
    threads: 2000
    handlers: { checkout: [{ call: hub }], recommendations: [{ call: hub }], inventory: [{ call: sync }], other: [] }
  sync: { kind: service, threads: 2000, handlers: { any: [{ call: hub }] } }
  hub: { kind: service, threads: 2000 }
calls: { api->hub: { timeout: 50ms } }
workload: { users: { loop: open, to: api, rate: 200/s, mix: { requests: [checkout, recommendations, inventory, other] } } }
";
    // 60 % of the requests time out, and 10 % stall.
    let text = report_of(design, &["--fixes", "0"]).stdout;
    let row = text.lines().find(|line| line.starts_with("  hub ") && line.contains("   ")).unwrap();
    let shares =
        row.split(" % of requests fail").filter_map(|it| it.rsplit(' ').next()?.parse().ok());
    let [crash, hang, _]: [u32; 3] = shares.collect::<Vec<_>>().try_into().expect(row);
    assert!(crash.abs_diff(70) <= 3 && hang.abs_diff(60) <= 3, "{row}");
}

#[test]
fn a_released_report_is_a_baseline() {
    let file =
        |name| format!("{}/../tests/e2e/released/3ba8683/{name}", env!("CARGO_MANIFEST_DIR"));
    let (design, baseline) = (file("design.yaml"), file("report.json"));
    let gate =
        |set| netsplit(&["report", &design, "--fixes", "0", "--baseline", &baseline, "--set", set]);
    let same = gate("nodes.api.replicas=2");
    assert_eq!(same.exit_code, 0, "{}", same.stdout);
    assert_eq!(gate("nodes.api.replicas=1").exit_code, 1);
}
