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
    assert_eq!(warning(&["faults.outage.target=spare"]), "");
    let unused = warning(&[
        "nodes.app.handlers.any=[{ call: spare }]",
        "nodes.app.handlers.unsent=[{ call: main }]",
        "requests.unsent={}",
    ]);
    assert!(unused.contains("main"), "{unused}");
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
    let report = run_with_stdin(&["report", "-", "--fixes", "0", "--json"], RAFT.as_bytes()).json();
    let crashes = report["cells"].as_array().unwrap().iter().filter(|it| it["failure"] == "crash");
    let kinds: Vec<_> = crashes.map(|it| [&it["part"], &it["weakness"]]).collect();
    assert_eq!(kinds, [["api", "single-point-of-failure"], ["db", "degradation"]]);
}

const CACHED: &str = "
v: 1
duration: 12s
warm_up: 1s
cool_down: 1s
nodes:
  users: { kind: client }
  web: { kind: service, handlers: { any: [{ cached: memo, load: [{ call: db }] }] } }
  memo: { kind: cache, label: Page cache }
  db: { kind: store }
workload: { users: { loop: open, to: web, rate: 20/s, arrivals: constant, mix: { reads: 100% } } }
faults: [{ fault: errors, target: memo, ratio: 100%, at: 3s, duration: 4s }]
slos: [availability >= 90%]";

/// The cache fails for 4 of the 10 measured seconds.
#[test]
fn a_pass_that_needs_a_failed_lookup_to_be_a_miss_says_so() {
    let notice = |settings: &[&str]| caveats(CACHED, settings, "assumed-safeguard");
    let text = notice(&[]);
    for part in
        ["in Page cache counts as a miss", "is 60.0 %", "`nodes.web.handlers.any.0.on_error`"]
    {
        assert!(text.contains(part), "{text}");
    }
    for settings in [
        &["nodes.web.handlers.any.0.on_error=load"][..],
        &["faults=[]"],
        &["slos=[availability >= 50%]"],
        &["faults.0.ratio=30%", "calls.users->web.retry.attempts=5"],
        &["nodes.web.handlers.any=[{ try: [{ cached: memo, load: [] }], else: [{ call: db }] }]"],
    ] {
        assert_eq!(notice(settings), "", "{settings:?}");
    }
}

const CARTS: &str = "
v: 1
duration: 5s
nodes:
  users: { kind: client }
  carts: { kind: service, handlers: { any: [{ read: db }, { wait: 150ms }, { call: db }] } }
  db: { kind: store, label: Cart store }
workload: { users: { loop: open, to: carts, rate: 10/s, arrivals: constant, mix: { reads: 0%, keys: 1 } } }
slos: [linearizable, availability >= 50%]";

/// A request arrives every 100 ms and writes 150 ms after its read, so 48 write within the run, and each but the first overwrites the one before.
#[test]
fn a_pass_on_data_names_the_lost_updates() {
    let warning = |settings: &[&str]| caveats(CARTS, settings, "outside-scope");
    let report = run(CARTS, &[]);
    let mut slos = report["caveats"].as_array().expect("a list").iter();
    assert!(slos.all(|it| it["code"] != "outside-scope" || it["slo"] == "linearizable"));
    let text = warning(&[]);
    assert!(text.contains("47 requests read a value from Cart store"), "{text}");
    for settings in [
        &["nodes.db.replication={ mode: raft, first_leader: 1 }"][..],
        &["nodes.db={ kind: database }"],
        &["nodes.shard={ kind: store }", "nodes.db={ kind: router, shards: [shard] }"],
        &["nodes.carts.handlers.any=[{ read: db }, { call: db }]", "workload.users.rate=500/s"],
    ] {
        assert!(warning(settings).contains("lost updates"), "{settings:?}");
    }
    for settings in [
        &["workload.users.rate=5/s"][..],
        &[
            "nodes.login={ kind: service, handlers: { any: [{ read: db }] } }",
            "nodes.carts.handlers.any=[{ call: login }, { wait: 150ms }, { call: db }]",
        ],
        &[
            "nodes.carts.handlers.any=[{ wait: 150ms }, { call: db }]",
            "workload.users.mix.reads=50%",
        ],
        &["nodes.carts.handlers.any=[{ call: db }, { wait: 150ms }, { read: db }]"],
        &["nodes.carts.handlers.any=[{ read: db }, { wait: 150ms }, { compare_and_set: db }]"],
        &[
            "nodes.locks={ kind: locks }",
            "nodes.carts.handlers.any=[{ locked: locks, do: [{ read: db }, { wait: 150ms }, { call: db }] }]",
        ],
        &[
            "nodes.db={ kind: database, values: { n: 0 }, transactions: { add: [{ write: { n: n + 1 } }] } }",
            "nodes.carts.handlers.any=[{ read: db }, { wait: 150ms }, { transaction: add, at: db }]",
            "slos=[serializable]",
        ],
    ] {
        assert_eq!(run(CARTS, settings)["objectives"][0]["holds"], "yes", "{settings:?}");
        assert_eq!(warning(settings), "", "{settings:?}");
    }
}

const SIGNUP: &str = "
v: 1
duration: 5s
cool_down: 2s
nodes:
  users: { kind: client }
  signup: { kind: service, handlers: { any: [{ publish: joined, to: bus }, { wait: 40ms }, { call: db }] } }
  bus: { kind: broker, topics: { joined: { to: [welcome] } } }
  welcome: { kind: service, label: Welcome mail, handlers: { any: [{ read: db }] } }
  db: { kind: store }
workload: { users: { loop: open, to: signup, rate: 10/s, arrivals: constant, mix: { reads: 0%, keys: 1000 } } }
slos: [no-event-lost]";

#[test]
fn a_pass_on_data_names_the_events_that_overtake_their_rows() {
    const PUBLISH: &str = "{ publish: joined, to: bus }";
    let warning = |settings: &[&str]| caveats(SIGNUP, settings, "outside-scope");
    let text = warning(&[]);
    assert!(text.contains("for 49 events, Welcome mail read the row from db"), "{text}");
    let signup =
        |steps: &str| format!("nodes.signup.handlers.any=[{}]", steps.replace('P', PUBLISH));
    for settings in [
        &[&signup("P, { call: db }"), "nodes.db.write=40ms"][..],
        &[
            "nodes.rows={ kind: service, handlers: { any: [{ read: db }] } }",
            "nodes.welcome.handlers.any=[{ call: rows }]",
        ],
    ] {
        assert!(warning(settings).contains("Welcome mail read the row"), "{settings:?}");
    }
    for settings in [
        &[signup("{ call: db }, P").as_str()][..],
        &[&signup("{ call: db }, P, { wait: 40ms }, { call: db }")],
        &[&signup("{ read: db }, P, { call: db }"), "nodes.welcome.handlers.any=[{ work: 1ms }]"],
        &[&signup("P"), "nodes.welcome.handlers.any=[{ read: db }, { call: db }]"],
        &[&signup("P"), "nodes.welcome.handlers.any=[{ read: db }, { async: [db] }]"],
        &[
            &signup("{ call: db }"),
            "nodes.db={ kind: database, outbox: { publish: joined, to: bus } }",
        ],
    ] {
        assert_eq!(run(SIGNUP, settings)["objectives"][0]["holds"], "yes", "{settings:?}");
        assert_eq!(warning(settings), "", "{settings:?}");
    }
}
