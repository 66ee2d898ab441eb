//! Histories too large for brute force, whose verdict is known from the database that produced them.

use std::collections::BTreeMap;
use std::fmt::Write;

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::verdicts::checker::{CheckOptions, CheckedHistory, Report, check};
use netsplit_tests::dice::Dice;

/// A multi-version database under a random workload of transactions with 1 to 4 operations, half of them blind writes.
#[derive(Clone, Copy, Debug)]
struct Database {
    is_list: bool,
    transaction_count: u32,
    process_count: u32,
    key_count: u32,
    /// Read-only transactions miss up to this many commits.
    max_missed_commits: u32,
    /// True if transactions read at their invocation and the first committer wins; otherwise they run at one instant.
    uses_snapshots: bool,
}

const REGISTER_DATABASE: Database = Database {
    is_list: false,
    transaction_count: 3_000,
    process_count: 10,
    key_count: 10,
    max_missed_commits: 0,
    uses_snapshots: false,
};

/// A key and, for a write, its value.
type Operation = (u32, Option<u32>);

enum ClientState {
    Idle,
    /// A transaction in flight, with its operations and the number of commits before its invocation.
    Invoked(Vec<Operation>, u32),
    /// An executed transaction, with the type and value of the completion still to be logged.
    Executed(&'static str, String),
}

/// The writes to each key, as `(commit number, value)` pairs.
type VersionsByKey = BTreeMap<u32, Vec<(u32, u32)>>;

impl Database {
    fn generate_history(self, seed: u64) -> String {
        let mut rng = Dice::new(seed);
        let mut text = String::new();
        let mut clients: Vec<_> = (0..self.process_count).map(|_| ClientState::Idle).collect();
        let mut versions = VersionsByKey::new();
        let mut commits = 0;
        let mut last_value = 0;
        let mut completed = 0;
        while completed < self.transaction_count {
            let process = rng.between(0, self.process_count - 1) as usize;
            let mut log_event = |kind: &str, value: &str| {
                let event = format!(":process {process}, :type :{kind}, :f :txn, :value [{value}]");
                writeln!(text, "{{{event}}}").expect("a string");
            };
            clients[process] = match &clients[process] {
                ClientState::Idle => {
                    // Lists are retired as they grow, which leaves their last appends unread.
                    let first_key = if self.is_list { last_value / 16 } else { 0 };
                    let operations = (0..rng.between(1, 4)).map(|_| {
                        let is_write = rng.chance(0.5);
                        last_value += u32::from(is_write);
                        let key = first_key + rng.between(0, self.key_count - 1);
                        (key, is_write.then_some(last_value))
                    });
                    let operations: Vec<_> = operations.collect();
                    log_event(
                        "invoke",
                        &self.results_as_edn(&operations, &VersionsByKey::new(), 0),
                    );
                    ClientState::Invoked(operations, commits)
                }
                ClientState::Invoked(operations, start) => {
                    let writes =
                        operations.iter().filter_map(|(key, value)| Some((*key, (*value)?)));
                    let mut snapshot = if self.uses_snapshots { *start } else { commits };
                    if writes.clone().next().is_none() {
                        snapshot = snapshot.saturating_sub(rng.between(0, self.max_missed_commits));
                    }
                    let result = self.results_as_edn(operations, &versions, snapshot);
                    let mut latest_versions =
                        writes.clone().filter_map(|(key, _)| versions.get(&key)?.last());
                    let completion_type = if latest_versions.any(|(commit, _)| *commit > snapshot) {
                        "fail"
                    } else {
                        commits += 1;
                        for (key, value) in writes {
                            versions.entry(key).or_default().push((commits, value));
                        }
                        if rng.chance(0.02) { "info" } else { "ok" }
                    };
                    ClientState::Executed(completion_type, result)
                }
                ClientState::Executed(kind, result) => {
                    log_event(kind, result);
                    completed += 1;
                    ClientState::Idle
                }
            };
        }
        text
    }

    /// The operations in EDN, with the results of reads from a snapshot.
    fn results_as_edn(
        self,
        operations: &[Operation],
        versions: &VersionsByKey,
        snapshot: u32,
    ) -> String {
        let formatted_ops = operations.iter().enumerate().map(|(index, (key, value))| {
            let key_versions = versions.get(key).map_or(&[][..], Vec::as_slice);
            let visible_versions =
                &key_versions[..key_versions.partition_point(|(commit, _)| *commit <= snapshot)];
            let earlier_ops = operations[..index].iter().filter(|(other, _)| other == key);
            let read_values = visible_versions.iter().map(|(_, value)| *value);
            let mut read_values = read_values.chain(earlier_ops.filter_map(|(_, value)| *value));
            match (value, self.is_list) {
                (Some(value), true) => format!("[:append {key} {value}]"),
                (Some(value), false) => format!("[:w {key} {value}]"),
                (None, true) => format!("[:r {key} {:?}]", read_values.collect::<Vec<_>>()),
                (None, false) => match read_values.next_back() {
                    Some(value) => format!("[:r {key} {value}]"),
                    None => format!("[:r {key} nil]"),
                },
            }
        });
        formatted_ops.collect()
    }
}

fn check_history(history: &str, level: &str, question: &CheckOptions) -> Report {
    let level = level.parse().expect("a known level");
    check(history.as_bytes(), question, Some(level), |_| {}).expect("a well-formed history")
}

fn assert_verdicts(database: Database, verdicts: &[(&str, CheckOutcome)]) {
    let history = database.generate_history(1);
    for (level, expected) in verdicts {
        let report = check_history(&history, level, &CheckOptions::default());
        assert_eq!(report.judged.holds(), *expected, "{level}: {database:?}");
    }
}

/// Lists and registers, with high and low contention.
fn database_variants() -> [Database; 4] {
    [(false, 10), (false, 300), (true, 3), (true, 30)].map(|(is_list, keys)| Database {
        is_list,
        key_count: keys,
        ..REGISTER_DATABASE
    })
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_strictly_serializable_database_passes() {
    let levels = ["strict-serializable", "serializable", "snapshot-isolation"];
    for database in database_variants() {
        assert_verdicts(database, &levels.map(|level| (level, CheckOutcome::Yes)));
    }
}

#[test]
fn blind_writes_of_fifty_concurrent_processes_are_ordered() {
    let database = Database { process_count: 50, ..REGISTER_DATABASE };
    assert_verdicts(database, &[("serializable", CheckOutcome::Yes)]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn stale_reads_are_serializable_but_not_strictly() {
    for database in database_variants() {
        let stale_database = Database { max_missed_commits: 50, ..database };
        let verdicts = [
            ("serializable", CheckOutcome::Yes),
            ("strong-session-serializable", CheckOutcome::No),
            ("strict-serializable", CheckOutcome::No),
        ];
        assert_verdicts(stale_database, &verdicts);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn snapshots_pass_snapshot_isolation_and_show_write_skew() {
    for (is_list, keys) in [(false, 10), (true, 10)] {
        let database =
            Database { is_list, key_count: keys, uses_snapshots: true, ..REGISTER_DATABASE };
        let verdicts = [
            ("strong-snapshot-isolation", CheckOutcome::Yes),
            ("snapshot-isolation", CheckOutcome::Yes),
            ("serializable", CheckOutcome::No),
        ];
        assert_verdicts(database, &verdicts);
    }
}

/// Builds a history in which one process runs `transactions` in sequence, all successfully.
fn sequential_history(transactions: impl Iterator<Item = String>) -> String {
    let events = transactions.flat_map(|operations| {
        let event = |kind| format!("{{:process 99, :type :{kind}, :value [{operations}]}}\n");
        ["invoke", "ok"].map(event)
    });
    events.collect()
}

/// The number of bytes of evidence.
fn evidence_size(report: &Report) -> usize {
    let CheckedHistory::Workload(judged) = &report.judged else {
        panic!("transactions are a workload");
    };
    let evidence = judged.judgement.evidence.iter();
    evidence.map(|anomaly| anomaly.says.len()).sum()
}

#[test]
fn one_fractured_read_is_found_after_thousands_of_blind_writes() {
    let fractured_read = ["[:w a 1] [:w b 1]", "[:w a 2] [:w b 2]", "[:r a 1] [:r b 2]"];
    let history = REGISTER_DATABASE.generate_history(1)
        + &sequential_history(fractured_read.map(String::from).into_iter());
    let report = check_history(&history, "serializable", &CheckOptions::default());
    assert_eq!(report.anomalies, ["G-single"]);
}

#[test]
fn an_exhausted_budget_is_inconclusive() {
    let mut question = CheckOptions::default();
    question.options.steps = 100;
    let report = check_history(&REGISTER_DATABASE.generate_history(1), "serializable", &question);
    assert_eq!(report.judged.holds(), CheckOutcome::Undecided);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn lost_updates_have_bounded_evidence() {
    for write in ["w", "append"] {
        let updates = (0..10_000).map(|value| format!("[:r 1 nil] [:{write} 1 {value}]"));
        let report =
            check_history(&sequential_history(updates), "serializable", &CheckOptions::default());
        assert_eq!(report.anomalies, ["lost-update"]);
        assert!(evidence_size(&report) < 1_000);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_long_cycle_has_bounded_evidence() {
    let cycle = (0..10_000).map(|key| format!("[:r {key} nil] [:w {} 1]", (key + 1) % 10_000));
    let report =
        check_history(&sequential_history(cycle), "serializable", &CheckOptions::default());
    assert_eq!(report.anomalies, ["G2-item"]);
    assert!(evidence_size(&report) < 1_000);
}
