//! Tests of `node_kinds::database::observer::isolation`.

use netsplit_base::time::Instant;
use netsplit_checker::verdicts::isolation::Anomaly;
use netsplit_machines::transactions::database::{
    Abort, Commit, Database, Execution, Expression, Formula, Isolation, Statement, Stop,
};
use netsplit_scenario::node_kinds::database::observer::fold::EndedTransaction;
use netsplit_scenario::node_kinds::database::observer::isolation::history;

use netsplit_checker::verdicts::isolation::{self};

const COLUMNS: [&str; 3] = ["a", "b", "c"];

/// A generator of small pseudorandom numbers.
struct Rng(u64);

impl Rng {
    fn next_below(&mut self, upper_bound: usize) -> usize {
        let step = self.0.wrapping_mul(6_364_136_223_846_793_005);
        self.0 = step.wrapping_add(1);
        (self.0 >> 33) as usize % upper_bound
    }
}

/// Generates a random statement that reads a column or writes a value computed from a column.
fn random_statement(rng: &mut Rng) -> Statement {
    let column = rng.next_below(3) as u32;
    if rng.next_below(2) == 0 {
        return Statement::Read(vec![column]);
    }
    let sum = Expression::sum(&format!("{} + 1", COLUMNS[rng.next_below(3)])).unwrap();
    Statement::Write(vec![(column, Formula::new(sum, &COLUMNS).unwrap())])
}

/// A running transaction and its remaining statements.
struct OpenTransaction {
    id: u32,
    execution: Execution,
    statements: Vec<Statement>,
    is_blocked: bool,
}

/// Executes a transaction's next statement or its commit. Returns the result if the transaction has ended.
fn step_transaction(
    database: &mut Database,
    transaction: &mut OpenTransaction,
) -> Option<Result<Commit, Abort>> {
    let Some(statement) = transaction.statements.last() else {
        return Some(database.commit(transaction.id));
    };
    match transaction.execution.carry_out(statement, database) {
        Ok(()) => drop(transaction.statements.pop()),
        Err(Stop::Waits) => transaction.is_blocked = true,
        Err(Stop::Aborted(reason)) => {
            database.abort(transaction.id);
            return Some(Err(reason));
        }
    }
    None
}

/// Runs six randomly interleaved transactions on one row, at most four at a time.
fn run_interleaved(isolation: Isolation, rng: &mut Rng) -> Vec<EndedTransaction> {
    let log: [Vec<(u32, i64)>; 0] = [];
    let mut database = Database::recover(isolation, vec![0; 3], &log);
    let mut open = Vec::<OpenTransaction>::new();
    let mut ended = Vec::new();
    let mut started_count = 0;
    while ended.len() < 6 {
        while open.len() < 4 && started_count < 6 {
            started_count += 1;
            database.begin(started_count);
            open.push(OpenTransaction {
                id: started_count,
                execution: Execution::new(started_count, 0, 3),
                statements: (0..4).map(|_| random_statement(rng)).collect(),
                is_blocked: false,
            });
        }
        let index = rng.next_below(open.len());
        if open[index].is_blocked {
            continue;
        }
        let outcome = step_transaction(&mut database, &mut open[index]);
        while let Some(woken) = database.next_woken() {
            let mut open = open.iter_mut();
            open.find(|waiter| waiter.id == woken).unwrap().is_blocked = false;
        }
        if let Some(end) = outcome {
            let commit = end.clone().unwrap_or_default();
            ended.push(EndedTransaction {
                at: Instant::ZERO,
                process: 0,
                request: open.remove(index).id,
                reads: commit.reads,
                writes: commit.writes,
                end: end.map(|commit| commit.number),
                follows: None,
                is_lost: false,
            });
        }
    }
    ended
}

#[test]
fn random_interleavings_show_the_anomalies_that_each_level_allows() {
    use Anomaly::{AntiDependencyCycle, LostUpdate, ReadSkew, WriteSkew};
    let no_anomalies: &[_] = &[];
    let skews: &[_] = &[WriteSkew, AntiDependencyCycle];
    for (isolation, allowed) in [
        (Isolation::ReadCommitted, &[LostUpdate, ReadSkew, WriteSkew, AntiDependencyCycle][..]),
        (Isolation::Snapshot, skews),
        (Isolation::Serializable, no_anomalies),
        (Isolation::SerializableSnapshot, no_anomalies),
    ] {
        let mut rng = Rng(1);
        let mut seen_anomalies = Vec::new();
        for _ in 0..2_000 {
            let ended_transactions = run_interleaved(isolation, &mut rng);
            if let Some(finding) = isolation::check(&history(&ended_transactions)).finding {
                let anomaly = finding.anomaly;
                assert!(allowed.contains(&anomaly), "{isolation:?}: {ended_transactions:?}");
                seen_anomalies.push(anomaly);
            }
        }
        let missing = allowed.iter().filter(|anomaly| !seen_anomalies.contains(anomaly));
        assert_eq!(missing.count(), 0, "{isolation:?}: {seen_anomalies:?}");
    }
}
