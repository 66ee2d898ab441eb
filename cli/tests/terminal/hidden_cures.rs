//! A run says when it relies on a safeguard of the model, or leaves a part of the design untested.

use serde_json::Value;

use crate::harness::run_with_stdin;

fn run(design: &str, settings: &[&str]) -> Value {
    let flags = settings.iter().flat_map(|setting| ["--set", setting]);
    let arguments: Vec<_> = ["run", "-", "--json"].into_iter().chain(flags).collect();
    run_with_stdin(&arguments, design.as_bytes()).json()
}

fn caveats(design: &str, settings: &[&str], code: &str) -> String {
    let report = run(design, settings);
    let caveats = report["caveats"].as_array().expect("a list").iter();
    caveats.filter(|it| it["code"] == code).filter_map(|it| it["text"].as_str()).collect()
}

const OUTBOX: &str = "
v: 1
duration: 10s
cool_down: 3s
nodes:
  users: { kind: client }
  orders: { kind: service, replicas: 2, handlers: { any: [{ call: db }] } }
  db: { kind: database, outbox: { publish: placed, to: events, poll: 100ms } }
  events: { kind: broker, topics: { placed: { to: [mail] } } }
  mail: { kind: service, handlers: { placed: [{ call: sent }] } }
  sent: { kind: database }
network: { links: { db->events: { latency: 100ms } } }
workload: { users: { loop: open, to: orders, rate: 20/s, mix: { reads: 0% } } }
slos: [exactly-once]";

#[test]
fn one_relay_is_assumed_only_if_the_design_leaves_it_open() {
    let notice = |settings: &[&str]| caveats(OUTBOX, settings, "assumed-safeguard");
    assert!(notice(&[]).contains("Set `nodes.db.outbox.relays` to 2"));
    for setting in
        ["nodes.db.outbox.relays=1", "nodes.db.outbox.cdc=default", "nodes.orders.replicas=1"]
    {
        assert_eq!(notice(&[setting]), "", "{setting}");
    }
}

#[test]
fn two_pollers_need_one_relay_or_an_idempotent_consumer() {
    const TWO: &str = "nodes.db.outbox.relays=2";
    let answer = &run(OUTBOX, &[TWO])["diagnosis"][0];
    assert!(answer["cause"].to_string().contains("relays publish the same row"), "{answer}");
    assert_eq!(answer["fix"]["set"][0], "nodes.db.outbox.relays=1");
    let deduplicated = run(OUTBOX, &[TWO, "nodes.sent.idempotency=default"]);
    assert_eq!(deduplicated["objectives"][0]["holds"], "yes");
}

#[test]
fn a_compensation_that_waits_for_its_step_gets_a_notice() {
    let design = "
v: 1
duration: 20s
cool_down: 12s
nodes:
  users: { kind: client }
  order: { kind: orchestrator, steps: [{ call: stock, endpoint: try, compensate: stock, compensate_endpoint: cancel, idempotent: false }] }
  stock:
    kind: service
    threads: 100
    handlers: { try: [{ wait: 'mix(90%: 10ms, 10%: 3s)' }, { transaction: hold, at: db }], cancel: [{ transaction: free, at: db }] }
  db:
    kind: database
    rows: 100000
    values: { held: 0 }
    transactions: { hold: [{ write: { held: 1 } }], free: [{ require: held >= 1 }, { write: { held: 0 } }] }
workload: { users: { loop: open, to: order, rate: 10/s, mix: { reads: 0%, keys: 100000 } } }";
    let notice = |settings: &[&str]| caveats(design, settings, "assumed-safeguard");
    assert!(notice(&[]).contains("A compensation at stock overtook its step"));
    assert_eq!(notice(&["nodes.order.steps.0.idempotent=true"]), "");
    assert_eq!(notice(&["nodes.stock.handlers.try.0.wait=10ms"]), "");
}

#[test]
fn reads_of_two_databases_get_a_notice_if_one_request_writes_both() {
    let design = "
v: 1
duration: 5s
nodes:
  users: { kind: client }
  app:
    kind: service
    handlers:
      read: [{ transaction: look, at: east }, { transaction: look, at: west }]
      write: [{ transaction: add, at: east }, { transaction: add, at: west }]
  east: &db { kind: database, values: { n: 0 }, transactions: { add: [{ write: { n: n + 1 } }], look: [{ read: [n] }] } }
  west: *db
workload: { users: { loop: open, to: app, rate: 20/s } }
slos: [serializable]";
    let notice = |settings: &[&str]| caveats(design, settings, "assumed-safeguard");
    assert!(notice(&[]).contains("reads of east and west as unrelated transactions"));
    assert_eq!(notice(&["nodes.app.handlers.read=[{ transaction: look, at: east }]"]), "");
    assert_eq!(notice(&["nodes.app.handlers.write=[{ transaction: add, at: east }]"]), "");
}

#[test]
fn a_pass_names_the_nodes_and_faults_that_it_did_not_reach() {
    let design = "
v: 1
duration: 5s
nodes:
  users: { kind: client }
  app: { kind: service, handlers: { any: [{ try: [{ call: main }], else: [{ call: spare }] }] } }
  main: { kind: service }
  spare: { kind: service }
workload: { users: { loop: open, to: app, rate: 50/s } }
faults: [{ name: outage, fault: crash, target: main, at: 2s }]
slos: [availability >= 90%]";
    let warning = |settings: &[&str]| caveats(design, settings, "not-exercised");
    assert_eq!(warning(&[]), "");
    assert_eq!(warning(&["faults.outage.enabled=false"]), "");
    assert!(
        warning(&["faults.outage.target=spare"]).starts_with("The fault “outage” hits only spare,")
    );
    let unconnected = warning(&["nodes.app.handlers.any=[{ call: spare }]"]);
    assert!(unconnected.starts_with("No call leads from a client to main,"), "{unconnected}");
    assert!(!unconnected.contains("hits only"), "{unconnected}");
}

const RAFT: &str = "
v: 1
duration: 30s
warm_up: 3s
nodes:
  users: { kind: client }
  api: { kind: service, threads: 200, handlers: { any: [{ call: db }] } }
  db: { kind: store, replication: { mode: raft, first_leader: 1, election_timeout: 1s, election_spread: 900ms } }
calls: { api->db: { timeout: 300ms, retry: { attempts: 2 } } }
workload: { users: { loop: open, to: api, rate: 20/s } }
slos: [availability >= 90%]";

#[test]
fn a_cause_awaits_no_election_that_does_not_happen() {
    for (settings, words) in [
        (
            &[
                "faults=[{ fault: network-partition, from: [db/2, db/3], to: [db/1], one_way: true, at: 10s, duration: 10s }]",
            ][..],
            "The leader of db hears from no quorum",
        ),
        (
            &[
                "faults=[{ fault: network-partition, from: [db/1], to: [db/2, db/3], at: 10s, duration: 8s }]",
                "nodes.db.replication.election_timeout=15s",
            ],
            "The leader of db is out of reach",
        ),
    ] {
        let report = run(RAFT, settings);
        assert!(
            report["diagnosis"][0]["cause"].to_string().contains(words),
            "{}",
            report["diagnosis"]
        );
        assert!(!report["caveats"].to_string().contains("Waiting for an election"));
    }
}

#[test]
fn a_store_that_fails_over_is_no_single_point_of_failure() {
    let report = run_with_stdin(&["report", "-", "--fixes", "0"], RAFT.as_bytes()).stdout;
    assert!(report.contains("Degradation: The leader of db crashes"), "{report}");
    let mut single_points = report.lines().filter(|line| line.contains("Single point of failure"));
    assert!(single_points.next().is_some_and(|line| line.ends_with("api crashes")), "{report}");
    assert_eq!(single_points.next(), None);
}
