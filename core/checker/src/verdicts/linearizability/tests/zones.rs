//! Tests of the zone check, which decides histories with unique written values without a search.

use super::*;
use crate::verdicts::linearizability::zones::try_decide;

/// The verdict of the zone check; `None` if it cannot decide.
fn zone_verdict(history: &History, options: &Options) -> Option<bool> {
    let operations: Vec<&Operation> = history.operations.iter().collect();
    try_decide(options, &Timeline::new(&operations), |_| SearchRole::Counts)
}

/// Makes the written values unique, and draws the observed values from them.
fn make_values_unique(rng: &mut Rng, history: &mut History) {
    let operations = &mut history.operations;
    let random_value = |rng: &mut Rng| match rng.next_below(8) {
        0 => Value::Nil,
        value => Value::Int(value.cast_signed()),
    };
    for (operation, unique_value) in operations.iter_mut().zip(1..) {
        match &mut operation.call {
            Call::Write(value) => *value = Value::Int(unique_value),
            Call::CompareAndSet { expected, new } => {
                (*expected, *new) = (random_value(rng), Value::Int(unique_value));
            }
            _ => {}
        }
        if let Completion::Returned(value) = &mut operation.outcome {
            *value = random_value(rng);
        }
    }
}

#[test]
fn zone_check_matches_brute_force() {
    let mut outcome_counts = [0, 0];
    let mut undecided_count = 0;
    for seed in 0..8000 {
        let mut rng = Rng::new(seed);
        let options = Options {
            initial: Value::Nil,
            model: if seed % 2 == 0 { Model::Register } else { Model::CasRegister },
            ..random::options(&mut rng)
        };
        let mut history = random::history(&mut rng, &options);
        make_values_unique(&mut rng, &mut history);
        let expected = brute::is_linearizable(&history.operations, &options);
        match zone_verdict(&history, &options) {
            None => undecided_count += 1,
            Some(actual) => {
                assert_eq!(actual, expected, "seed {seed}: {options:?} {history:#?}");
                outcome_counts[usize::from(expected)] += 1;
            }
        }
        let holds = check(&history, &options).unwrap().holds;
        assert_eq!(holds == CheckOutcome::Yes, expected, "seed {seed}");
    }
    assert!(outcome_counts.iter().all(|count| *count > 500), "{outcome_counts:?}");
    assert!(undecided_count < 3000, "{undecided_count}");
}

fn write(process: u32, value: i64, from: u64, to: u64) -> Operation {
    let call = Call::Write(Value::Int(value));
    operation(process, call, from, to, Completion::Done)
}

fn read(process: u32, value: i64, from: u64, to: u64) -> Operation {
    let returned = Completion::Returned(Value::Int(value));
    operation(process, Call::Read, from, to, returned)
}

fn cas_operation(process: u32, pair: (i64, i64), from: u64, outcome: Completion) -> Operation {
    let expected = Value::Int(pair.0);
    let new = Value::Int(pair.1);
    let call = Call::CompareAndSet { expected, new };
    operation(process, call, from, from + 1, outcome)
}

fn check_zones(operations: Vec<Operation>) -> Option<bool> {
    zone_verdict(&single_key_history(operations), &Options::default())
}

#[test]
fn reading_an_overwritten_value_is_a_violation() {
    let mut operations = vec![write(0, 1, 1, 2), write(1, 2, 3, 6), read(2, 2, 4, 5)];
    assert_eq!(check_zones(operations.clone()), Some(true));
    operations.push(read(3, 1, 6, 7));
    assert_eq!(check_zones(operations), Some(false));
}

#[test]
fn two_successful_cas_of_the_same_value_are_a_violation() {
    let cas_to = |process, new| cas_operation(process, (1, new), 3, Completion::Done);
    assert_eq!(check_zones(vec![write(0, 1, 1, 2), cas_to(1, 2)]), Some(true));
    let competing_cas = vec![write(0, 1, 1, 2), cas_to(1, 2), cas_to(2, 3)];
    assert_eq!(check_zones(competing_cas), Some(false));
}

/// The zone check accepts a failed compare-and-set whose expected value was overwritten. If the expected value was still current, it defers to the
/// search.
#[test]
fn failed_cas_requires_an_overwritten_value() {
    let failed_cas = |expected| cas_operation(3, (expected, 9), 7, Completion::Mismatch);
    let writes = [write(0, 1, 1, 2), write(1, 2, 3, 4)];
    let after_writes = |cas| [&writes[..], &[cas]].concat();
    assert_eq!(check_zones(after_writes(failed_cas(1))), Some(true));
    assert_eq!(check_zones(after_writes(failed_cas(2))), None);
}

#[test]
fn ambiguous_histories_are_left_to_the_search() {
    let duplicate_writes = vec![write(0, 1, 1, 3), write(1, 1, 2, 4), read(2, 1, 5, 6)];
    assert_eq!(check_zones(duplicate_writes), None);
    let append = Call::Append(Value::Int(1));
    let append = operation(0, append, 1, 2, Completion::Done);
    assert_eq!(check_zones(vec![append]), None);
}

/// A thousand concurrent writes exhaust the search, but the zone check decides them, whether or not the readers agree on their order.
#[test]
fn many_concurrent_writes_need_no_search_steps() {
    let count = 1000;
    let mut operations: Vec<Operation> =
        (0..count).map(|value| write(value as u32, value, 0, 1_000_000)).collect();
    let reads = (0..count).map(|index| {
        let at = 10 * index.cast_unsigned() + 10;
        read(2000, count - 1 - index, at, at + 1)
    });
    operations.extend(reads);
    let options = Options { steps: 0, ..Options::default() };
    let holds = |operations| check(&single_key_history(operations), &options).unwrap().holds;
    assert_eq!(holds(operations.clone()), CheckOutcome::Yes);
    operations.push(read(2001, 500, 900_000, 900_001));
    assert_eq!(holds(operations), CheckOutcome::No);
}
