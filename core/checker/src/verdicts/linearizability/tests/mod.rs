//! Tests of the linearizability checker: known verdicts, a brute-force oracle, counterexamples and worst-case histories.

mod brute;
mod data;
mod evidence;
mod mutex;
mod random;
mod zones;

use super::*;
use crate::history::{Call, Completion, Operation, Timestamp, Value};
use random::Rng;

/// A single-key history of these operations.
fn single_key_history(operations: Vec<Operation>) -> History {
    let max_process = operations.iter().map(|operation| operation.process).max();
    History {
        clock: Clock::Nanoseconds,
        processes: (0..=max_process.unwrap_or(0)).map(|p| p.to_string()).collect(),
        keys: vec![Value::Nil],
        operations,
    }
}

fn operation(process: u32, call: Call, from: u64, to: u64, outcome: Completion) -> Operation {
    Operation {
        process,
        key: 0,
        call,
        invoked: Timestamp::nanos(from),
        completed: (outcome != Completion::Unknown).then_some(Timestamp::nanos(to)),
        outcome,
        source: 0,
    }
}

/// The verdict of the search on a register within `steps` steps, bypassing the zone check.
fn search_within(mut steps: u64, operations: &[Operation]) -> CheckOutcome {
    let options = Options::default();
    let operations: Vec<&Operation> = operations.iter().collect();
    let timeline = Timeline::new(&operations);
    let problem = SearchProblem::new(&options, &timeline, |_| SearchRole::Counts);
    match search(&problem, &mut steps) {
        SearchResult::Ordered => CheckOutcome::Yes,
        SearchResult::Stuck(_) => CheckOutcome::No,
        SearchResult::Undecided => CheckOutcome::Undecided,
    }
}

/// Sequential reads by one process that return `values`, starting at time 200.
fn final_reads(values: [i64; 3]) -> impl Iterator<Item = Operation> {
    let start_times = (200..).step_by(10);
    let read = |(value, from)| {
        let returned = Completion::Returned(Value::Int(value));
        operation(50, Call::Read, from, from + 5, returned)
    };
    values.into_iter().zip(start_times).map(read)
}

/// Covers thousands of small histories, with all models and options, indeterminate outcomes and equal timestamps.
#[test]
fn linearizability_matches_brute_force() {
    let mut outcome_counts = [0, 0];
    for seed in 0..12_000 {
        let mut rng = Rng::new(seed);
        let options = random::options(&mut rng);
        let history = random::history(&mut rng, &options);
        let expected = brute::is_linearizable(&history.operations, &options);
        let finding = check(&history, &options).unwrap();
        let expected_verdict = if expected { CheckOutcome::Yes } else { CheckOutcome::No };
        assert_eq!(finding.holds, expected_verdict, "seed {seed}: {options:?} {history:#?}");
        outcome_counts[usize::from(expected)] += 1;
    }
    assert!(outcome_counts.iter().all(|count| *count > 2000), "{outcome_counts:?}");
}

/// The linear scan leaves overlapping or inconsistent operations to the other checks.
#[test]
fn fast_path_accepts_only_valid_non_overlapping_operations() {
    let write = |from, to| operation(0, Call::Write(Value::Int(1)), from, to, Completion::Done);
    let read = |from, value| {
        let returned = Completion::Returned(Value::Int(value));
        operation(1, Call::Read, from, from + 1, returned)
    };
    let is_valid_sequence = |operations: &[Operation], options: &Options| {
        let operations: Vec<&Operation> = operations.iter().collect();
        sequence::is_valid_sequence(&operations, options)
    };
    let defaults = Options::default();
    assert!(is_valid_sequence(&[write(1, 2), read(3, 1)], &defaults));
    let cas = |from, expected, outcome| {
        let expected = Value::Int(expected);
        let new = Value::Int(2);
        let call = Call::CompareAndSet { expected, new };
        operation(2, call, from, from + 1, outcome)
    };
    let with_cas = [
        write(1, 2),
        cas(3, 7, Completion::Mismatch),
        cas(5, 1, Completion::Done),
        cas(7, 2, Completion::Failed),
        read(9, 2),
    ];
    assert!(is_valid_sequence(&with_cas, &defaults));
    assert!(!is_valid_sequence(&[write(1, 3), read(3, 1)], &defaults));
    assert!(!is_valid_sequence(&[write(1, 2), read(3, 2)], &defaults));
    let nil_read = operation(1, Call::Read, 3, 4, Completion::Returned(Value::Nil));
    let options = Options { nil: Nil::Unknown, ..Options::default() };
    assert!(is_valid_sequence(&[write(1, 2), nil_read], &options));
}

#[test]
fn a_small_step_budget_never_gives_a_wrong_verdict() {
    let mut undecided_count = 0;
    for seed in 0..2000 {
        let mut rng = Rng::new(seed);
        let mut options = random::options(&mut rng);
        let history = random::history(&mut rng, &options);
        let expected = check(&history, &options).unwrap().holds;
        options.steps = rng.next_below(12);
        let actual = check(&history, &options).unwrap().holds;
        assert!(actual == expected || actual == CheckOutcome::Undecided, "seed {seed}");
        undecided_count += u32::from(actual == CheckOutcome::Undecided);
    }
    assert!(undecided_count > 500, "{undecided_count}");
}

/// The cost must not grow exponentially with the number of indeterminate operations.
#[test]
fn many_indeterminate_operations_fit_the_step_budget() {
    let mut operations = Vec::new();
    for n in 0..400 {
        let write = Call::Write(Value::Int(n));
        operations.push(operation(n as u32, write, n as u64, 0, Completion::Unknown));
    }
    for n in 0..400 {
        let read_result = Completion::Returned(Value::Int(399 - n));
        let at = 1000 + 10 * n as u64;
        operations.push(operation(500, Call::Read, at, at + 5, read_result));
    }
    assert_eq!(search_within(2_000_000, &operations), CheckOutcome::Yes);
    let repeated_read = Completion::Returned(Value::Int(7));
    operations.push(operation(500, Call::Read, 9000, 9001, repeated_read));
    assert_eq!(search_within(2_000_000, &operations), CheckOutcome::No);
}

/// Seven concurrent writes, each with a concurrent read. A client then alternates between reading two of the values.
fn alternating_reads() -> Vec<Operation> {
    let value = |n: u32| Value::Int(i64::from(n));
    let mut operations = Vec::new();
    for n in 0..7 {
        let write = Call::Write(value(n));
        operations.push(operation(2 * n, write, 0, 100, Completion::Done));
        let read_result = Completion::Returned(value(n));
        operations.push(operation(2 * n + 1, Call::Read, 0, 100, read_result));
    }
    operations.extend(final_reads([3, 4, 3]));
    operations
}

/// Overwriting a value that a pending read needs is a dead end. Without this pruning, the search takes three times the steps.
#[test]
fn overwriting_a_needed_value_is_pruned() {
    assert_eq!(search_within(8_000, &alternating_reads()), CheckOutcome::No);
}

/// Only one of the exponentially many append orders gives the string that was read.
#[test]
fn unobserved_append_orders_are_pruned() {
    let text = |text: &str| Value::Text(text.to_owned());
    let pieces = ["a", "b", "c", "d", "e", "f", "g", "h", "i"];
    // The appends are reversed so that the search tries the wrong order first.
    let appends = (0..).zip(pieces.iter().rev());
    let mut operations: Vec<_> = appends
        .map(|(process, piece)| {
            let append = Call::Append(text(piece));
            operation(process, append, 0, 100, Completion::Done)
        })
        .collect();
    let returned = Completion::Returned(text(&pieces.concat()));
    operations.push(operation(50, Call::Read, 200, 201, returned));
    let options = Options { model: Model::KeyValue, steps: 200, ..Options::default() };
    let finding = check(&single_key_history(operations), &options).unwrap();
    assert_eq!(finding.holds, CheckOutcome::Yes);
}

/// The search tracks only how many operations of a class took effect.
#[test]
fn identical_indeterminate_operations_are_interchangeable() {
    let cas = |process, expected, new| {
        let expected = Value::Int(expected);
        let new = Value::Int(new);
        let call = Call::CompareAndSet { expected, new };
        operation(process, call, 1, 0, Completion::Unknown)
    };
    let forward = (0..9).map(|process| cas(process, 1, 2));
    let backward = (20..29).map(|process| cas(process, 2, 1));
    let write = Call::Write(Value::Int(1));
    let initial_write = operation(40, write, 0, 1, Completion::Done);
    let mut operations: Vec<_> =
        [initial_write].into_iter().chain(forward).chain(backward).collect();
    // The value alternates more often than the compare-and-sets allow.
    for round in 0..20 {
        let returned = Completion::Returned(Value::Int(1 + round % 2));
        let at = 10 * (round.cast_unsigned() + 1);
        operations.push(operation(50, Call::Read, at, at + 5, returned));
    }
    assert_eq!(search_within(2_000, &operations), CheckOutcome::No);
}

/// Enabled reads are ordered greedily. Trying their subsets would take exponential time.
#[test]
fn many_concurrent_reads_fit_the_step_budget() {
    let write = Call::Write(Value::Int(1));
    let mut operations = vec![operation(0, write, 0, 100, Completion::Done)];
    for process in 1..60 {
        let value = if process % 2 == 0 { Value::Nil } else { Value::Int(1) };
        let read_result = Completion::Returned(value);
        operations.push(operation(process, Call::Read, 0, 100, read_result));
    }
    let unwritten_value = Completion::Returned(Value::Int(2));
    operations.push(operation(0, Call::Read, 200, 201, unwritten_value));
    assert_eq!(search_within(20_000, &operations), CheckOutcome::No);
}

/// Unobserved writes go first, in a fixed order. Trying their subsets would take exponential time.
#[test]
fn many_unobserved_writes_fit_the_step_budget() {
    let mut operations = Vec::new();
    for n in 0..24 {
        let write = Call::Write(Value::Int(100 + n));
        operations.push(operation(n as u32, write, 0, 100, Completion::Done));
    }
    for n in 0..4 {
        let write = Call::Write(Value::Int(n));
        operations.push(operation(30 + n as u32, write, 0, 100, Completion::Done));
        let read_result = Completion::Returned(Value::Int(n));
        operations.push(operation(40 + n as u32, Call::Read, 0, 100, read_result));
    }
    operations.extend(final_reads([1, 2, 1]));
    assert_eq!(search_within(20_000, &operations), CheckOutcome::No);
}

/// Identical rounds must have different memo keys.
#[test]
fn memo_distinguishes_repeated_rounds() {
    let write = |n| Call::Write(Value::Int(n));
    let mut operations = Vec::new();
    for round in 0..64 {
        let at = 100 * round;
        operations.push(operation(0, write(1), at, at + 20, Completion::Done));
        operations.push(operation(1, write(2), at + 10, at + 30, Completion::Done));
        for (process, from) in [(2, at + 40), (3, at + 50)] {
            let read_result = Completion::Returned(Value::Int(1));
            operations.push(operation(process, Call::Read, from, from + 20, read_result));
        }
    }
    let options = Options::default();
    let holds = |operations| check(&single_key_history(operations), &options).unwrap().holds;
    assert_eq!(holds(operations.clone()), CheckOutcome::Yes);
    operations[255].outcome = Completion::Returned(Value::Int(2));
    assert_eq!(holds(operations), CheckOutcome::No);
}

/// Two indeterminate operations write the same value, but only the plain write can explain the second read, so it must stay unused until then. A third
/// indeterminate operation can never take effect.
#[test]
fn memo_distinguishes_which_indeterminate_operations_remain() {
    let read = |process, from| {
        let outcome = Completion::Returned(Value::Int(1));
        operation(process, Call::Read, from, from + 1, outcome)
    };
    let cas = |process, expected| {
        let expected = Value::Int(expected);
        let new = Value::Int(1);
        let call = Call::CompareAndSet { expected, new };
        operation(process, call, 1, 0, Completion::Unknown)
    };
    let operations = vec![
        cas(4, 9),
        operation(0, Call::Write(Value::Int(1)), 1, 0, Completion::Unknown),
        cas(1, 0),
        read(2, 10),
        operation(3, Call::Write(Value::Int(5)), 20, 21, Completion::Done),
        read(2, 30),
    ];
    let options = Options { initial: Value::Int(0), ..Options::default() };
    let finding = check(&single_key_history(operations), &options).unwrap();
    assert_eq!(finding.holds, CheckOutcome::Yes);
}

/// Two configurations differ only in whether one of two indeterminate writes is still unused.
#[test]
fn memo_distinguishes_how_many_indeterminate_operations_remain() {
    let write = |value| Call::Write(Value::Int(value));
    let cas = |new| Call::CompareAndSet { expected: Value::Int(0), new: Value::Int(new) };
    let returned = |value| Completion::Returned(Value::Int(value));
    let operations = vec![
        // This operation changes nothing, so an indeterminate operation always remains unused.
        operation(9, cas(0), 0, 0, Completion::Unknown),
        operation(0, write(0), 0, 0, Completion::Unknown),
        operation(1, cas(1), 1, 0, Completion::Unknown),
        operation(2, write(0), 1, 0, Completion::Unknown),
        operation(3, Call::Read, 2, 6, returned(1)),
        operation(4, write(1), 6, 6, Completion::Done),
        operation(5, cas(1), 6, 6, Completion::Done),
        operation(6, cas(1), 7, 10, Completion::Done),
        operation(7, Call::Read, 8, 8, returned(0)),
        operation(8, Call::Read, 13, 16, returned(0)),
    ];
    let options = Options { initial: Value::Int(0), ..Options::default() };
    assert!(brute::is_linearizable(&operations, &options));
    let finding = check(&single_key_history(operations), &options).unwrap();
    assert_eq!(finding.holds, CheckOutcome::Yes);
}

#[test]
fn program_order_holds_at_equal_timestamps() {
    let write = |n| Call::Write(Value::Int(n));
    let read_result = |n| Completion::Returned(Value::Int(n));
    let history_of = |reader| {
        single_key_history(vec![
            operation(0, write(1), 0, 1, Completion::Done),
            operation(0, write(2), 1, 2, Completion::Done),
            operation(reader, Call::Read, 2, 3, read_result(1)),
        ])
    };
    let holds = |reader| check(&history_of(reader), &Options::default()).unwrap().holds;
    assert_eq!(holds(0), CheckOutcome::No);
    assert_eq!(holds(1), CheckOutcome::Yes);
}

#[test]
fn operations_outside_the_model_are_rejected() {
    let operations = vec![operation(0, Call::Append(Value::Int(1)), 0, 1, Completion::Done)];
    let issue = check(&single_key_history(operations), &Options::default()).unwrap_err();
    assert_eq!(
        issue.to_string(),
        "operation 0: expected read, write or compare-and-set for model cas-register, found append of 1"
    );
    assert!("sequential".parse::<Model>().unwrap_err().contains("register or cas-register or kv"));
}
