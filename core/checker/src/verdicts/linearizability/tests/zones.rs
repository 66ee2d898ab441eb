//! Histories whose values tell who wrote them: no search is needed, and the answer is that of trying every order.

use super::*;
use crate::verdicts::linearizability::zones::judge;

/// The answer by the values of a history alone.
fn by_values(history: &History, options: &Options) -> Option<bool> {
    let operations: Vec<&Operation> = history.operations.iter().collect();
    judge(options, &Timeline::new(&operations), |_| Role::Counts)
}

/// Gives every write a value of its own, and lets everybody find some of them.
fn tell_apart(dice: &mut Dice, history: &mut History) {
    let operations = &mut history.operations;
    let any = |dice: &mut Dice| match dice.below(8) {
        0 => Value::Nil,
        value => Value::Int(value.cast_signed()),
    };
    for (operation, own) in operations.iter_mut().zip(1..) {
        match &mut operation.call {
            Call::Write(value) => *value = Value::Int(own),
            Call::CompareAndSet { expected, new } => {
                (*expected, *new) = (any(dice), Value::Int(own));
            }
            _ => {}
        }
        if let Completion::Returned(value) = &mut operation.outcome {
            *value = any(dice);
        }
    }
}

#[test]
fn values_decide_as_trying_every_order_does() {
    let (mut answers, mut open) = ([0, 0], 0);
    for seed in 0..8000 {
        let mut dice = Dice::new(seed);
        let options = Options {
            initial: Value::Nil,
            model: if seed % 2 == 0 {
                Model::Register
            } else {
                Model::CasRegister
            },
            ..random::options(&mut dice)
        };
        let mut history = random::history(&mut dice, &options);
        tell_apart(&mut dice, &mut history);
        let expected = brute::is_linearizable(&history.operations, &options);
        match by_values(&history, &options) {
            None => open += 1,
            Some(found) => {
                assert_eq!(found, expected, "seed {seed}: {options:?} {history:#?}");
                answers[usize::from(expected)] += 1;
            }
        }
        let holds = check(&history, &options).unwrap().holds;
        assert_eq!(holds == Holds::Yes, expected, "seed {seed}");
    }
    assert!(answers.iter().all(|count| *count > 500), "{answers:?}");
    assert!(open < 3000, "{open}");
}

fn write(process: u32, value: i64, from: u64, to: u64) -> Operation {
    let call = Call::Write(Value::Int(value));
    operation(process, call, from, to, Completion::Done)
}

fn read(process: u32, value: i64, from: u64, to: u64) -> Operation {
    let returned = Completion::Returned(Value::Int(value));
    operation(process, Call::Read, from, to, returned)
}

fn swap(process: u32, pair: (i64, i64), from: u64, outcome: Completion) -> Operation {
    let (expected, new) = (Value::Int(pair.0), Value::Int(pair.1));
    let call = Call::CompareAndSet { expected, new };
    operation(process, call, from, from + 1, outcome)
}

fn found(operations: Vec<Operation>) -> Option<bool> {
    by_values(&history(operations), &Options::default())
}

#[test]
fn a_value_that_comes_back_does_not_follow() {
    let mut operations = vec![write(0, 1, 1, 2), write(1, 2, 3, 6), read(2, 2, 4, 5)];
    assert_eq!(found(operations.clone()), Some(true));
    operations.push(read(3, 1, 6, 7));
    assert_eq!(found(operations), Some(false));
}

#[test]
fn two_cannot_replace_the_same_value() {
    let swap = |process, new| swap(process, (1, new), 3, Completion::Done);
    assert_eq!(found(vec![write(0, 1, 1, 2), swap(1, 2)]), Some(true));
    let both = vec![write(0, 1, 1, 2), swap(1, 2), swap(2, 3)];
    assert_eq!(found(both), Some(false));
}

/// A failed compare-and-set that saw a newer value is explained; one that can only have seen the expected value is left to the search.
#[test]
fn what_was_missed_must_have_been_replaced() {
    let miss = |expected| swap(3, (expected, 9), 7, Completion::Mismatch);
    let writes = [write(0, 1, 1, 2), write(1, 2, 3, 4)];
    let with = |miss| [&writes[..], &[miss]].concat();
    assert_eq!(found(with(miss(1))), Some(true));
    assert_eq!(found(with(miss(2))), None);
}

#[test]
fn what_values_do_not_tell_is_left_open() {
    let twice = vec![write(0, 1, 1, 3), write(1, 1, 2, 4), read(2, 1, 5, 6)];
    assert_eq!(found(twice), None);
    let append = Call::Append(Value::Int(1));
    let append = operation(0, append, 1, 2, Completion::Done);
    assert_eq!(found(vec![append]), None);
}

/// A thousand writes at once, and readers who agree on their order, and then do not: the search gives up, values do not.
#[test]
fn many_at_once_are_decided_without_a_step() {
    let count = 1000;
    let mut operations: Vec<Operation> = (0..count)
        .map(|value| write(value as u32, value, 0, 1_000_000))
        .collect();
    let reads = (0..count).map(|turn| {
        let at = 10 * turn.cast_unsigned() + 10;
        read(2000, count - 1 - turn, at, at + 1)
    });
    operations.extend(reads);
    let options = Options {
        steps: 0,
        ..Options::default()
    };
    let holds = |operations| check(&history(operations), &options).unwrap().holds;
    assert_eq!(holds(operations.clone()), Holds::Yes);
    operations.push(read(2001, 500, 900_000, 900_001));
    assert_eq!(holds(operations), Holds::No);
}
