//! Interleavings of two transactions that show the anomalies that each isolation level allows.

use super::*;

const LEVELS: [Isolation; 4] = [
    Isolation::ReadCommitted,
    Isolation::Snapshot,
    Isolation::Serializable,
    Isolation::SerializableSnapshot,
];

/// Two accounts of one customer, each with a balance of 100.
fn bank(isolation: Isolation) -> Database {
    Database::recover(isolation, vec![100, 100], &[])
}

fn formula(text: &str) -> Formula {
    let expression = Expression::sum(text).or_else(|_| Expression::condition(text));
    Formula::new(expression.unwrap(), &["a", "b"]).unwrap()
}

fn write(column: u32, text: &str) -> Statement {
    Statement::Write(vec![(column, formula(text))])
}

fn require(text: &str) -> Statement {
    Statement::Require(formula(text))
}

fn read(column: u32) -> Statement {
    Statement::Read(vec![column])
}

/// The result of a transaction, or the reason why it has stopped.
type Outcome = Result<Commit, Stop>;

/// Interleaves the statements of transactions 1 and 2, then runs those that were blocked.
fn interleave(database: &mut Database, first: &[Statement], second: &[Statement]) -> [Outcome; 2] {
    let mut executions = [1, 2].map(|transaction| {
        database.begin(transaction);
        Execution::new(transaction, 0, 2)
    });
    let statements = [first, second];
    let mut positions = [0; 2];
    let mut outcomes = [const { Err(Stop::Waits) }; 2];
    let mut is_blocked = [false; 2];
    for turn in [0, 1].into_iter().cycle().take(100) {
        while let Some(woken) = database.next_woken() {
            is_blocked[woken as usize - 1] = false;
        }
        if is_blocked[turn] || outcomes[turn] != Err(Stop::Waits) {
            continue;
        }
        let transaction = turn as u32 + 1;
        let Some(statement) = statements[turn].get(positions[turn]) else {
            outcomes[turn] = database.commit(transaction).map_err(Stop::Aborted);
            continue;
        };
        match executions[turn].carry_out(statement, database) {
            Ok(()) => positions[turn] += 1,
            Err(Stop::Waits) => is_blocked[turn] = true,
            Err(stop) => {
                database.abort(transaction);
                outcomes[turn] = Err(stop);
            }
        }
    }
    outcomes
}

/// Balances of both accounts at the end.
fn balances(database: &Database) -> [i64; 2] {
    [0, 1].map(|item| database.versions.latest_version(item).value)
}

#[test]
fn an_update_is_lost_between_a_read_and_its_write() {
    let withdraw = [read(0), write(0, "a - 10")];
    for (isolation, final_balance, expected_abort) in [
        (Isolation::ReadCommitted, 90, None),
        (Isolation::Snapshot, 90, Some(Abort::Conflict)),
        (Isolation::Serializable, 90, Some(Abort::Deadlock)),
    ] {
        let mut database = bank(isolation);
        let outcomes = interleave(&mut database, &withdraw, &withdraw);
        let actual_stop = outcomes.iter().find_map(|outcome| outcome.as_ref().err().copied());
        assert_eq!(actual_stop, expected_abort.map(Stop::Aborted), "{isolation:?}");
        assert_eq!(balances(&database)[0], final_balance, "{isolation:?}");
    }
}

#[test]
fn an_atomic_update_is_never_lost() {
    let withdraw = [write(0, "a - 10")];
    for isolation in [Isolation::ReadCommitted, Isolation::Serializable] {
        let mut database = bank(isolation);
        let outcomes = interleave(&mut database, &withdraw, &withdraw);
        assert!(outcomes.iter().all(Result::is_ok), "{isolation:?}: {outcomes:?}");
        assert_eq!(balances(&database), [80, 100], "{isolation:?}");
    }
}

#[test]
fn snapshot_isolation_allows_write_skew_and_locking_does_not() {
    let withdraw =
        |column, new_balance: &str| [require("a + b >= 200"), write(column, new_balance)];
    for (isolation, has_write_skew) in [
        (Isolation::ReadCommitted, true),
        (Isolation::Snapshot, true),
        (Isolation::Serializable, false),
        (Isolation::SerializableSnapshot, false),
    ] {
        let mut database = bank(isolation);
        let outcomes = interleave(&mut database, &withdraw(0, "a - 200"), &withdraw(1, "b - 200"));
        let [a, b] = balances(&database);
        assert_eq!(a + b < 0, has_write_skew, "{isolation:?}: {outcomes:?}");
    }
}

#[test]
fn snapshot_reads_see_one_point_in_time() {
    let read_both = [read(0), read(1)];
    let transfer = [Statement::Write(vec![(0, formula("a - 50")), (1, formula("b + 50"))])];
    for (isolation, versions_read) in [
        (Isolation::ReadCommitted, [0, 1]),
        (Isolation::Snapshot, [0, 0]),
        (Isolation::Serializable, [0, 0]),
    ] {
        let mut database = bank(isolation);
        let statements = [read_both[0].clone(), Statement::Work, read_both[1].clone()];
        let [reader_outcome, _] = interleave(&mut database, &statements, &transfer);
        let reads = reader_outcome.unwrap().reads;
        assert_eq!(reads, [(0, versions_read[0]), (1, versions_read[1])], "{isolation:?}");
    }
}

#[test]
fn a_declined_or_overflowing_transaction_rolls_back() {
    for isolation in LEVELS {
        let mut database = bank(isolation);
        let statements = [write(0, "0"), require("b >= 101")];
        let overflowing_write = [write(1, "9223372036854775807 + b")];
        let outcomes = interleave(&mut database, &statements, &overflowing_write);
        let aborted = |reason| Err(Stop::Aborted(reason));
        assert_eq!(outcomes, [aborted(Abort::Declined), aborted(Abort::Overflow)]);
        assert_eq!(balances(&database), [100, 100], "{isolation:?}");
        assert_eq!((database.waiting(), database.open_transactions.len()), (0, 0));
    }
}

#[test]
fn a_transaction_reads_what_it_wrote() {
    for isolation in LEVELS {
        let mut database = bank(isolation);
        let statements = [write(0, "a - 10"), read(0), write(1, "a")];
        let [outcome, _] = interleave(&mut database, &statements, &[]);
        let commit = outcome.unwrap();
        assert_eq!(commit.writes, [(0, 90), (1, 90)]);
        assert_eq!(commit.reads, [(0, 0)], "of others");
    }
}

#[test]
fn a_second_writer_waits_for_the_first_under_a_snapshot() {
    for isolation in [Isolation::Snapshot, Isolation::SerializableSnapshot] {
        for (first_commits, second_result) in
            [(true, Err(Stop::Aborted(Abort::Conflict))), (false, Ok(()))]
        {
            let mut database = bank(isolation);
            database.begin(1);
            database.begin(2);
            assert_eq!(database.prepare(1, 0), Ok(()));
            database.write(1, 0, 7);
            assert_eq!(database.prepare(2, 0), Err(Stop::Waits));
            if first_commits {
                database.commit(1).unwrap();
            } else {
                database.abort(1);
            }
            assert_eq!(database.next_woken(), Some(2));
            assert_eq!(database.prepare(2, 0), second_result, "{isolation:?}");
        }
    }
}

#[test]
fn a_prepared_transaction_keeps_its_locks_and_always_commits() {
    for isolation in LEVELS {
        let mut database = bank(isolation);
        database.begin(1);
        let mut execution = Execution::new(1, 0, 2);
        execution.carry_out(&write(0, "b - 10"), &mut database).unwrap();
        let vote = database.vote(1).unwrap();
        let mut recovered = bank(isolation);
        recovered.restore_prepared(1, &vote);
        for database in [&mut database, &mut recovered] {
            database.begin(2);
            assert_eq!(database.prepare(2, 0), Err(Stop::Waits), "{isolation:?}");
            assert_eq!(balances(database), [100, 100]);
            assert_eq!(database.commit(1).unwrap().writes, [(0, 90)]);
            assert_eq!(database.next_woken(), Some(2));
        }
    }
}

#[test]
fn write_skew_with_a_prepared_transaction_aborts_the_other_one() {
    let mut database = bank(Isolation::SerializableSnapshot);
    let mut run = |transaction, statement: Statement| {
        database.begin(transaction);
        let mut execution = Execution::new(transaction, 0, 2);
        execution.carry_out(&statement, &mut database).unwrap();
        database.vote(transaction).map(drop)
    };
    assert_eq!(run(1, write(0, "b")), Ok(()));
    assert_eq!(run(2, write(1, "a")), Err(Abort::Conflict));
}

#[test]
fn recovery_replays_the_log() {
    let mut database = bank(Isolation::Snapshot);
    let mut log = Vec::new();
    for _ in 0..3 {
        let [outcome, _] = interleave(&mut database, &[write(0, "a - 10")], &[]);
        log.push(outcome.unwrap().writes);
    }
    let recovered = Database::recover(Isolation::Snapshot, vec![100, 100], &log);
    assert_eq!(balances(&recovered), [70, 100]);
    assert_eq!(recovered.commit_count, 3);
}

#[test]
fn an_unknown_column_is_reported() {
    let result = Formula::new(Expression::sum("a + c").unwrap(), &["a", "b"]);
    assert_eq!(result, Err("c".to_owned()));
}
