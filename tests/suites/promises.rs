//! Tests a table of the guarantees that each store mode gives under each kind of fault, over random seeds.
//!
//! A guarantee must hold on every seed, and a `Broken` cell must fail on some seed. `NETSPLIT_SEEDS=100` tries more seeds, and
//! `NETSPLIT_MODE=quorum` selects one mode. A new store mode needs an entry in `MODES` and a column in `GUARANTEE_TABLE`.

use netsplit_base::summary::{CheckOutcome, Verdict};
use netsplit_checker::history;
use netsplit_checker::verdicts::linearizability::{self, Options};
use netsplit_formats::run_export::Format;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use serde_json::{Value, json};

/// The default number of seeds on which every guarantee must hold.
const SEED_COUNT: u32 = 12;

/// The number of seeds within which a `Broken` cell must show a violation.
const VIOLATION_SEEDS: u32 = 60;

/// The guarantee of a store mode under a kind of fault.
#[derive(Clone, Copy, Debug)]
enum Guarantee {
    /// Every history is linearizable.
    Linearizable,
    /// Every history passes these verdicts.
    Keeps(&'static [&'static str]),
    /// Some histories are not linearizable.
    Broken,
    /// No guarantee, but violations in short histories are too rare to require.
    Unspecified,
}

use Guarantee::{Broken, Keeps, Linearizable, Unspecified};

use crate::sample::{Sample, property_test};

/// Sequential consistency, causal reads and all four session guarantees.
const CAUSAL: Guarantee = Keeps(&[
    "sequential",
    "causal-reads",
    "monotonic-reads",
    "read-your-writes",
    "monotonic-writes",
    "writes-follow-reads",
]);

/// No read misses a write that is older than the bound.
const BOUNDED_STALENESS: Guarantee = Keeps(&["bounded-staleness"]);

/// Read-your-writes and monotonic reads.
const SESSION: Guarantee = Keeps(&["read-your-writes", "monotonic-reads"]);

/// Causal reads and all four session guarantees.
const CAUSAL_SESSION: Guarantee = Keeps(&[
    "causal-reads",
    "read-your-writes",
    "monotonic-reads",
    "monotonic-writes",
    "writes-follow-reads",
]);

/// Counters and sets lose no update.
const CRDT: Guarantee = Keeps(&["updates-kept"]);

/// The store modes, in column order. Each has a name, replication settings, and the caller's maximum number of attempts.
const MODES: [(&str, &str, u32); 30] = [
    ("fsync", r#"{ "mode": "single", "durability": "fsync" }"#, 1),
    ("fsync, retried", r#"{ "mode": "single", "durability": "fsync" }"#, 3),
    ("memory", r#"{ "mode": "single", "durability": "memory" }"#, 1),
    ("read-index", r#"{ "mode": "raft", "replicas": 3, "reads": "read-index" }"#, 3),
    (
        "read-index, checks",
        r#"{ "mode": "raft", "replicas": 5, "reads": "read-index", "pre_vote": true, "check_quorum": true }"#,
        3,
    ),
    ("leader-local", r#"{ "mode": "raft", "replicas": 3, "reads": "leader-local" }"#, 3),
    ("quorum", r#"{ "mode": "quorum", "replicas": 3, "write": 2, "read": 2 }"#, 1),
    (
        "quorum, atomic",
        r#"{ "mode": "quorum", "replicas": 3, "write": 2, "read": 2, "write_back": true, "read_before_write": true }"#,
        1,
    ),
    (
        "followers, async",
        r#"{ "mode": "leader-follower", "replicas": 3, "lag": "100ms", "heartbeat": "20ms", "timeout": "100ms" }"#,
        1,
    ),
    (
        "followers, sync",
        r#"{ "mode": "leader-follower", "replicas": 3, "acknowledge": "sync", "fencing": true, "heartbeat": "20ms", "timeout": "100ms" }"#,
        1,
    ),
    ("leaders, last write wins", r#"{ "mode": "multi-leader", "lag": "0s", "replicas": 3 }"#, 1),
    (
        "leaders, siblings",
        r#"{ "mode": "multi-leader", "lag": "0s", "replicas": 3, "conflicts": "siblings", "causal": true }"#,
        1,
    ),
    ("paxos", r#"{ "mode": "paxos", "replicas": 3 }"#, 3),
    ("multi-paxos", r#"{ "mode": "multi-paxos", "replicas": 5, "commit_quorum": 2 }"#, 3),
    (
        "quorum, sloppy",
        r#"{ "mode": "quorum", "replicas": 3, "write": 2, "read": 2, "write_back": true, "read_before_write": true, "spares": 2, "handoff": "200ms" }"#,
        1,
    ),
    (
        "quorum, compared",
        r#"{ "mode": "quorum", "replicas": 3, "write": 2, "read": 2, "write_back": true, "read_before_write": true, "anti_entropy": "100ms" }"#,
        1,
    ),
    (
        "followers, causal",
        r#"{ "mode": "leader-follower", "replicas": 3, "acknowledge": "sync", "fencing": true, "reads": "causal", "heartbeat": "20ms", "timeout": "100ms" }"#,
        1,
    ),
    (
        "followers, bounded",
        r#"{ "mode": "leader-follower", "replicas": 3, "acknowledge": "sync", "fencing": true, "reads": "bounded", "bound": "100ms", "heartbeat": "20ms", "timeout": "100ms" }"#,
        1,
    ),
    ("raft, causal", r#"{ "mode": "raft", "replicas": 3, "reads": "causal" }"#, 3),
    (
        "quorum, sessions",
        r#"{ "mode": "quorum", "replicas": 3, "write": 1, "read": 1, "sessions": true, "timeout": "250ms" }"#,
        1,
    ),
    (
        "leaders, sessions",
        r#"{ "mode": "multi-leader", "lag": "0s", "replicas": 3, "sessions": true, "wait": "250ms", "exchange": "100ms" }"#,
        1,
    ),
    ("multi-paxos, causal", r#"{ "mode": "multi-paxos", "replicas": 3, "reads": "causal" }"#, 3),
    (
        "followers, versions",
        r#"{ "mode": "leader-follower", "replicas": 3, "acknowledge": "semi-sync", "fencing": true, "reads": "bounded", "bound": "400ms", "versions": 1, "heartbeat": "20ms", "timeout": "2s" }"#,
        1,
    ),
    (
        "leaders, counters",
        r#"{ "mode": "multi-leader", "lag": "0s", "replicas": 3, "data": "counter", "conflicts": "crdt", "exchange": "100ms" }"#,
        1,
    ),
    (
        "leaders, sets",
        r#"{ "mode": "multi-leader", "lag": "0s", "replicas": 3, "data": "set", "conflicts": "crdt", "exchange": "100ms" }"#,
        1,
    ),
    ("fsync, keys", r#"{ "mode": "single", "idempotency": {} }"#, 3),
    (
        "quorum, dependencies",
        r#"{ "mode": "quorum", "replicas": 3, "write": 1, "read": 1, "dependencies": true, "timeout": "250ms" }"#,
        1,
    ),
    (
        "leaders, dependencies",
        r#"{ "mode": "multi-leader", "lag": "0s", "replicas": 3, "dependencies": true, "wait": "250ms", "exchange": "100ms" }"#,
        1,
    ),
    (
        "ring, atomic",
        r#"{ "mode": "quorum", "replicas": 3, "nodes": 5, "write_back": true, "read_before_write": true, "read_all_replicas": false, "speculate_after": "20ms", "coordinator_hints": true, "timeout": "250ms" }"#,
        1,
    ),
    (
        "ring, dependencies",
        r#"{ "mode": "quorum", "replicas": 3, "nodes": 4, "write": 1, "read": 1, "dependencies": true, "read_all_replicas": false, "down_after": "100ms", "coordinator_hints": true, "timeout": "250ms" }"#,
        1,
    ),
];

/// Guarantees by kind of fault (row) and mode (column).
///
/// - A single process may apply a retried write twice. Raft deduplicates by client.
/// - With local reads, a new leader may lag behind its predecessor's commits, and a deposed leader may serve stale data.
/// - Plain quorums order writes by coordinator clocks, and a read may miss a write that an earlier read returned.
/// - A promoted follower has every acknowledged write only under synchronous replication.
/// - Multi-leader replication is asynchronous, so reads are stale even without faults.
/// - Sloppy quorums need not overlap: each side of a partition can find enough spares.
/// - Follower reads and sessions keep their weaker guarantees, unless clock skew orders a write before the value it replaces.
#[rustfmt::skip]
const GUARANTEE_TABLE: [(FaultKind, [Guarantee; MODES.len()]); 8] = [
    //                  fsync         retried       memory        read-index    with checks   leader-local  quorum        atomic        async         sync          leaders       siblings      paxos         multi-paxos   sloppy        compared      causal        bounded  raft causal   quorum ses.  leaders ses.   paxos causal  versions  counters  sets  keys  dependencies  rings
    (FaultKind::None,      [Linearizable, Linearizable, Linearizable, Linearizable, Linearizable, Linearizable, Unspecified,       Linearizable, Linearizable, Linearizable, Broken,       Broken,       Linearizable, Linearizable, Unspecified,       Linearizable, CAUSAL,       BOUNDED_STALENESS,  CAUSAL,       SESSION,       SESSION,        CAUSAL,       BOUNDED_STALENESS,  CRDT,     CRDT, Linearizable, CAUSAL_SESSION, CAUSAL_SESSION, Linearizable, CAUSAL_SESSION]),
    (FaultKind::Clock,     [Linearizable, Linearizable, Linearizable, Linearizable, Linearizable, Linearizable, Broken,       Linearizable, Unspecified,       Unspecified,       Broken,       Broken,       Linearizable, Linearizable, Unspecified,       Linearizable, Unspecified,       Unspecified,  CAUSAL,       Unspecified,       Unspecified,        CAUSAL,       Unspecified,   CRDT,     CRDT, Linearizable, Unspecified, Unspecified, Linearizable, Unspecified]),
    (FaultKind::Loss,      [Linearizable, Unspecified,       Linearizable, Linearizable, Linearizable, Unspecified,       Unspecified,       Linearizable, Unspecified,       Unspecified,       Broken,       Broken,       Linearizable, Linearizable, Unspecified,       Linearizable, CAUSAL,       BOUNDED_STALENESS,  CAUSAL,       SESSION,       SESSION,        CAUSAL,       BOUNDED_STALENESS,  CRDT,     CRDT, Linearizable, CAUSAL_SESSION, CAUSAL_SESSION, Linearizable, CAUSAL_SESSION]),
    (FaultKind::Errors,    [Linearizable, Unspecified,       Linearizable, Linearizable, Linearizable, Unspecified,       Unspecified,       Linearizable, Unspecified,       Unspecified,       Broken,       Broken,       Linearizable, Linearizable, Unspecified,       Linearizable, CAUSAL,       BOUNDED_STALENESS,  CAUSAL,       SESSION,       SESSION,        CAUSAL,       BOUNDED_STALENESS,  CRDT,     CRDT, Linearizable, CAUSAL_SESSION, CAUSAL_SESSION, Linearizable, CAUSAL_SESSION]),
    (FaultKind::Process,   [Linearizable, Linearizable, Broken,       Linearizable, Linearizable, Broken,       Unspecified,       Linearizable, Broken,       Linearizable, Broken,       Broken,       Linearizable, Linearizable, Unspecified,       Linearizable, CAUSAL,       BOUNDED_STALENESS,  CAUSAL,       SESSION,       SESSION,        CAUSAL,       BOUNDED_STALENESS,  CRDT,     CRDT, Linearizable, CAUSAL_SESSION, CAUSAL_SESSION, Linearizable, CAUSAL_SESSION]),
    (FaultKind::Host,      [Linearizable, Linearizable, Broken,       Linearizable, Linearizable, Broken,       Unspecified,       Linearizable, Broken,       Linearizable, Broken,       Broken,       Linearizable, Linearizable, Unspecified,       Linearizable, CAUSAL,       BOUNDED_STALENESS,  CAUSAL,       SESSION,       SESSION,        CAUSAL,       BOUNDED_STALENESS,  CRDT,     CRDT, Linearizable, CAUSAL_SESSION, CAUSAL_SESSION, Linearizable, CAUSAL_SESSION]),
    (FaultKind::Pause,     [Linearizable, Unspecified,       Linearizable, Linearizable, Linearizable, Broken,       Unspecified,       Linearizable, Broken,       Linearizable, Broken,       Broken,       Linearizable, Linearizable, Unspecified,       Linearizable, CAUSAL,       BOUNDED_STALENESS,  CAUSAL,       SESSION,       SESSION,        CAUSAL,       BOUNDED_STALENESS,  CRDT,     CRDT, Linearizable, CAUSAL_SESSION, CAUSAL_SESSION, Linearizable, CAUSAL_SESSION]),
    (FaultKind::Partition, [Linearizable, Broken,       Linearizable, Linearizable, Linearizable, Broken,       Unspecified,       Linearizable, Broken,       Linearizable, Broken,       Broken,       Linearizable, Linearizable, Broken,       Linearizable, CAUSAL,       BOUNDED_STALENESS,  CAUSAL,       SESSION,       SESSION,        CAUSAL,       BOUNDED_STALENESS,  CRDT,     CRDT, Linearizable, CAUSAL_SESSION, CAUSAL_SESSION, Linearizable, CAUSAL_SESSION]),
];

/// Kinds of faults.
#[derive(Clone, Copy, Debug)]
enum FaultKind {
    None,
    /// Messages are lost, also between replicas, without retransmission.
    Loss,
    /// A replica fails the requests of callers and of its peers.
    Errors,
    /// A clock jumps and runs at another rate.
    Clock,
    /// A process crashes and restarts.
    Process,
    /// A host goes down and comes back.
    Host,
    /// A process is paused.
    Pause,
    /// A replica is cut off from the others, and clients still reach it.
    Partition,
}

impl FaultKind {
    /// Generates consecutive faults of this kind at random times.
    fn generate(self, rng: &mut Dice, processes: &[String]) -> Vec<Value> {
        let starts = [500, 1500, 2500].map(|start| start + rng.between(0, 400));
        let fault_at = |start: u32| {
            let at = format!("{start}ms");
            let duration = format!("{}ms", rng.between(100, 700));
            let target = rng.pick(processes);
            let fault = match self {
                Self::None => return None,
                Self::Loss => {
                    json!({ "fault": "loss", "share": format!("{}%", rng.between(5, 60)) })
                }
                Self::Errors => {
                    json!({ "fault": "errors", "target": target, "share": rng.pick(&["30%", "60%", "100%"]) })
                }
                Self::Clock => {
                    let offset_ms = rng.between(0, 2000);
                    let rate_tenths = rng.between(5, 20);
                    json!({ "fault": "clock", "target": target, "offset": format!("{offset_ms}ms"), "rate": f64::from(rate_tenths) / 10.0 })
                }
                Self::Process => json!({ "fault": "crash", "target": target, "scope": "process" }),
                Self::Host => json!({ "fault": "crash", "target": target, "scope": "host" }),
                Self::Pause => json!({ "fault": "pause", "target": target }),
                Self::Partition => {
                    let others: Vec<_> =
                        processes.iter().filter(|other| **other != target).collect();
                    if others.is_empty() {
                        json!({ "fault": "cut", "from": [target] })
                    } else {
                        json!({ "fault": "cut", "from": [target], "to": others })
                    }
                }
            };
            let mut fault = fault;
            (fault["at"], fault["lasts"]) = (json!(at), json!(duration));
            Some(fault)
        };
        starts.into_iter().filter_map(fault_at).collect()
    }
}

/// Builds a scenario with one store, a low load on two keys, and random faults of the given kind.
fn store_scenario(mode: &Value, attempts: u32, faults: FaultKind, seed: u32) -> Document {
    let replicas = mode["replicas"].as_u64().unwrap_or(1);
    let mut processes: Vec<_> = match replicas {
        1 => vec!["db".to_owned()],
        _ => (1..=replicas).map(|replica| format!("db/{replica}")).collect(),
    };
    if mode["mode"] == "leader-follower" {
        processes.push("db/m1".to_owned());
    }
    let faults = faults.generate(&mut Dice::new(u64::from(seed)), &processes);
    let policies = json!({ "timeout": "300ms", "retry": { "attempts": attempts } });
    // Quorum and multi-leader stores do not support compare-and-set.
    let edit_steps = match mode["mode"].as_str() {
        Some("quorum" | "multi-leader") => json!([{ "call": "db" }]),
        _ => json!([{ "read": "db" }, { "compare_and_set": "db" }]),
    };
    // Replicas use datagrams, because a stream transport would hide the lost and reordered messages that the protocols must survive.
    let links = match replicas {
        1 => json!({}),
        _ => json!({ "db->db": { "transport": "datagram" } }),
    };
    labs::document(json!({
        "v": 1,
        "duration": "4s",
        "nodes": {
            "users": { "kind": "client" },
            "editors": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": edit_steps } },
            "db": { "kind": "store", "replication": mode, "fsync": "exp(20ms)" },
        },
        "calls": { "users->db": policies, "app->db": policies },
        "network": { "latency": "exp(3ms)", "links": links },
        "workload": {
            "users": { "loop": "open", "to": "db", "rate": "150/s", "users": 5, "mix": { "reads": "60%", "keys": 2 } },
            "editors": { "loop": "open", "to": "app", "rate": "20/s", "mix": { "reads": "0%", "keys": 2 } },
        },
        "faults": faults,
    }))
}

type StoreMode = (&'static str, &'static str, u32);

fn run_mode((_, mode, attempts): StoreMode, faults: FaultKind, seed: u32) -> Run {
    let mode = serde_json::from_str(mode).expect("a mode is JSON");
    labs::run(&store_scenario(&mode, attempts, faults, seed), seed)
}

fn verdict_of(run: &Run, id: &str) -> Verdict {
    let verdict = run.summary.verdict(id);
    verdict.expect("a store is judged by its promise").clone()
}

/// Returns the linearizability verdict of a run. An inconclusive check may have hit the step limit, so it is repeated with ten times the limit.
fn check_linearizability(mode: StoreMode, faults: FaultKind, seed: u32) -> Verdict {
    let run = run_mode(mode, faults, seed);
    let verdict = verdict_of(&run, "linearizable");
    if verdict.holds != CheckOutcome::Undecided {
        return verdict;
    }
    let text = Format::Edn.write(&run).expect("a store has a history");
    let history = history::read(text.as_bytes()).expect("an exported history is valid");
    let mut options = Options::default();
    options.steps *= 10;
    let finding = linearizability::check(&history, &options).expect("a register's operations");
    linearizability::verdict(&history, &finding)
}

/// Tests one cell of the table and describes the mismatch, if any.
fn cell_problem(mode: StoreMode, faults: FaultKind, guarantee: Guarantee) -> Option<String> {
    let name = mode.0;
    let verdicts = |seeds| (1..=seeds).map(move |seed| check_linearizability(mode, faults, seed));
    match guarantee {
        Keeps(ids) => (1..=netsplit_tests::seeds(SEED_COUNT))
            .map(|seed| run_mode(mode, faults, seed))
            .flat_map(|run| ids.iter().map(move |id| verdict_of(&run, id)))
            .find(|verdict| verdict.holds != CheckOutcome::Yes)
            .map(|verdict| format!("{name} under {faults:?}: {}", verdict.says)),
        Linearizable => verdicts(netsplit_tests::seeds(SEED_COUNT))
            .zip(1..)
            .find(|(verdict, _)| verdict.holds != CheckOutcome::Yes)
            .map(|(verdict, seed)| {
                format!("{name} under {faults:?}, seed {seed}: {}", verdict.says)
            }),
        Unspecified => None,
        Broken => verdicts(VIOLATION_SEEDS)
            .all(|verdict| verdict.holds != CheckOutcome::No)
            .then(|| format!("{name} under {faults:?}: nothing shows that it promises nothing")),
    }
}

/// Whether `NETSPLIT_MODE` is unset or names this mode.
fn is_selected(mode: StoreMode) -> bool {
    std::env::var("NETSPLIT_MODE").map_or(true, |selected_name| selected_name == mode.0)
}

fn every_store_mode_keeps_its_guarantees(sample: Sample) {
    assert!(MODES.into_iter().any(is_selected), "there is no such mode");
    let cells = GUARANTEE_TABLE.into_iter().flat_map(|(faults, guarantees)| {
        let cells = MODES.into_iter().zip(guarantees);
        cells
            .filter(|(mode, _)| is_selected(*mode))
            .map(move |(mode, guarantee)| (mode, faults, guarantee))
    });
    let check = |(mode, faults, guarantee)| cell_problem(mode, faults, guarantee);
    let mismatches: Vec<_> = sample.select(cells).into_iter().filter_map(check).collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}
property_test!(every_store_mode_keeps_its_guarantees);

#[test]
#[ignore = "slow: cargo xtask test"]
fn session_modes_violate_stronger_guarantees() {
    let cross_key_verdicts = ["monotonic-writes", "writes-follow-reads", "sequential"];
    for (kind, ids) in [("sessions", &cross_key_verdicts[..]), ("dependencies", &["sequential"])] {
        for mode in MODES.into_iter().filter(|mode| mode.0.ends_with(kind)) {
            for id in ids {
                let is_violated = |seed| {
                    verdict_of(&run_mode(mode, FaultKind::Partition, seed), id).holds
                        == CheckOutcome::No
                };
                assert!((1..=VIOLATION_SEEDS).any(is_violated), "{}: {id}", mode.0);
            }
        }
    }
}

/// While the monitor is paused, a write reaches a follower's disk but not the next leader's.
#[test]
fn no_causal_read_shows_a_write_that_a_failover_drops() {
    let mode = MODES.into_iter().find(|mode| mode.0 == "followers, causal");
    let run = run_mode(mode.expect("it is in the table"), FaultKind::Pause, 69);
    for id in ["monotonic-reads", "sequential"] {
        let verdict = verdict_of(&run, id);
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    }
}
