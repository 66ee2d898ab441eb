//! The slow and obvious checker: tries every order, by the definitions.

use std::collections::BTreeSet;

use super::*;
use crate::sample::{Sample, property_test};

/// Draws that are the same everywhere: splitmix64, Steele, Lea and Flood 2014.
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((z ^ (z >> 31)) % bound as u64) as usize
    }
}

/// Two to eight operations of three clients on two keys. Every write has a value of its own; reads find any of them, or nothing.
fn random(dice: &mut Dice, has_unknown: bool) -> History {
    let count = 2 + dice.below(7);
    let kinds: Vec<(usize, u32)> = (0..count)
        .map(|_| (dice.below(6), dice.below(2) as u32))
        .collect();
    let value = |place: usize| Value::Int((place as u64).cast_signed() + 1);
    // What somebody may have found: a value that is written somewhere, mostly before.
    let find = |dice: &mut Dice, key: u32, place: usize| {
        let end = if dice.below(5) == 0 { count } else { place };
        let written = (0..end).filter(|other| kinds[*other].0 < 4 && kinds[*other].1 == key);
        let written: Vec<usize> = written.filter(|other| *other != place).collect();
        match dice.below(written.len() + 1) {
            0 => Value::Nil,
            chosen => value(written[chosen - 1]),
        }
    };
    let mut operations = Vec::new();
    for (place, (kind, key)) in kinds.iter().copied().enumerate() {
        let (call, outcome) = match kind {
            0..3 => (Call::Write(value(place)), Completion::Done),
            3 => {
                let (expected, new) = (find(dice, key, place), value(place));
                (Call::CompareAndSet { expected, new }, Completion::Done)
            }
            _ => (Call::Read, Completion::Returned(find(dice, key, place))),
        };
        let is_unknown = has_unknown && dice.below(4) == 0;
        let at = 2 * place as u64;
        operations.push(Operation {
            process: dice.below(3) as u32,
            key,
            call,
            invoked: Moment::nanos(at),
            completed: (!is_unknown).then_some(Moment::nanos(at + 1)),
            outcome: if is_unknown {
                Completion::Unknown
            } else {
                outcome
            },
            source: place as u32,
        });
    }
    History {
        processes: ["0", "1", "2"].map(str::to_owned).to_vec(),
        keys: vec![Value::Int(0), Value::Int(1)],
        operations,
        ..History::default()
    }
}

/// The values of both keys after an operation, if these allow what it was told; `looks` is false if that does not matter.
fn after(values: &[Value; 2], operation: &Operation, looks: bool) -> Option<[Value; 2]> {
    let mut next = values.clone();
    let value = &mut next[operation.key as usize];
    match &operation.call {
        Call::Read => {
            let is_told = looks && operation.known().is_some();
            if is_told && operation.outcome != Completion::Returned(value.clone()) {
                return None;
            }
        }
        Call::Write(new) => *value = new.clone(),
        Call::CompareAndSet { expected, new } => {
            if looks && expected != value {
                return None;
            }
            *value = new.clone();
        }
        _ => unreachable!("no such operation is drawn"),
    }
    Some(next)
}

/// True if some order of the operations that are left explains them: `is_before` is to be kept, `looks` says whose findings count.
fn continues(
    all: &[Operation],
    left: &[usize],
    values: &[Value; 2],
    is_before: &impl Fn(usize, usize) -> bool,
    looks: &impl Fn(usize) -> bool,
) -> bool {
    left.iter().all(|index| all[*index].known().is_none())
        || left.iter().any(|index| {
            let rest: Vec<usize> = left
                .iter()
                .copied()
                .filter(|other| other != index)
                .collect();
            !rest.iter().any(|other| is_before(*other, *index))
                && after(values, &all[*index], looks(*index))
                    .is_some_and(|next| continues(all, &rest, &next, is_before, looks))
        })
}

const EMPTY: [Value; 2] = [Value::Nil, Value::Nil];

/// True if one did an operation, and knew its outcome, before another.
fn did_before(all: &[Operation], one: usize, other: usize) -> bool {
    one < other
        && all[one].process == all[other].process
        && all[one]
            .known()
            .is_some_and(|end| end <= all[other].invoked)
}

fn is_sequential(all: &[Operation]) -> bool {
    let left: Vec<usize> = (0..all.len()).collect();
    continues(
        all,
        &left,
        &EMPTY,
        &|one, other| did_before(all, one, other),
        &|_| true,
    )
}

fn written(operation: &Operation) -> Option<&Value> {
    match &operation.call {
        Call::Write(value) | Call::CompareAndSet { new: value, .. } => Some(value),
        _ => None,
    }
}

fn found(operation: &Operation) -> Option<&Value> {
    match (&operation.call, &operation.outcome) {
        (_, Completion::Returned(value)) => Some(value),
        (Call::CompareAndSet { expected, .. }, _) => Some(expected),
        _ => None,
    }
}

fn is_source(all: &[Operation], write: usize, read: usize) -> bool {
    written(&all[write]).is_some() && written(&all[write]) == found(&all[read])
}

type Relation = BTreeSet<(usize, usize)>;

/// The transitive closure of a relation.
fn closure(count: usize, relates: impl Fn(usize, usize) -> bool) -> Relation {
    let pairs = || (0..count).flat_map(|one| (0..count).map(move |other| (one, other)));
    let causes = pairs().filter(|(one, other)| relates(*one, *other));
    let mut before: BTreeSet<(usize, usize)> = causes.collect();
    for middle in 0..count {
        let through = pairs().filter(|(one, other)| {
            before.contains(&(*one, middle)) && before.contains(&(middle, *other))
        });
        let through: Vec<_> = through.collect();
        before.extend(through);
    }
    before
}

fn is_acyclic(order: &Relation) -> bool {
    order.iter().all(|(one, other)| one != other)
}

fn causal_order(all: &[Operation]) -> Relation {
    closure(all.len(), |one, other| {
        did_before(all, one, other) || is_source(all, one, other)
    })
}

/// Causal convergence: in one order that extends the causal order, each read returns the last write of its key in its causal past.
fn is_convergent(all: &[Operation]) -> bool {
    let (before, any) = (causal_order(all), |test: &dyn Fn(usize) -> bool| {
        (0..all.len()).any(test)
    });
    let sees = |read: usize, write: usize| {
        written(&all[write]).is_some()
            && all[write].key == all[read].key
            && before.contains(&(write, read))
    };
    let order = closure(all.len(), |one, other| {
        before.contains(&(one, other))
            || one != other && any(&|read| sees(read, one) && is_source(all, other, read))
    });
    is_acyclic(&order)
        && !any(&|read| found(&all[read]) == Some(&Value::Nil) && any(&|write| sees(read, write)))
}

/// A session guarantee, by its definition.
fn keeps_session(all: &[Operation], guarantee: Guarantee, order: WriteOrder) -> bool {
    let (before, any) = (causal_order(all), |test: &dyn Fn(usize) -> bool| {
        (0..all.len()).any(test)
    });
    let had_read =
        |write, later| any(&|read| is_source(all, write, read) && did_before(all, read, later));
    let needs = closure(all.len(), |cause, write| match guarantee {
        Guarantee::MonotonicWrites => did_before(all, cause, write),
        Guarantee::WritesFollowReads => had_read(cause, write) || is_source(all, cause, write),
        _ => false,
    });
    let misses = |read: usize, write: usize| {
        let precedes = |order: &Relation| {
            any(&|source| is_source(all, source, read) && order.contains(&(source, write)))
        };
        let is_required = match guarantee {
            Guarantee::ReadYourWrites => did_before(all, write, read),
            Guarantee::MonotonicReads => had_read(write, read),
            _ => any(&|seen| had_read(seen, read) && needs.contains(&(write, seen))),
        };
        let is_replaced = |source| {
            is_source(all, source, read) && all[source].completed <= Some(all[write].invoked)
        };
        let is_older = found(&all[read]) == Some(&Value::Nil)
            || precedes(&before)
            || order == WriteOrder::RealTime && any(&is_replaced);
        written(&all[write]).is_some()
            && (is_required && is_older || had_read(write, read) && precedes(&needs))
    };
    let returns = |read: usize, between: usize| {
        guarantee == Guarantee::MonotonicReads
            && did_before(all, between, read)
            && found(&all[between]).is_some_and(|other| Some(other) != found(&all[read]))
            && any(&|source| is_source(all, source, read) && had_read(source, between))
    };
    is_acyclic(&before)
        && !any(&|read| {
            any(&|other| {
                all[other].key == all[read].key && (misses(read, other) || returns(read, other))
            })
        })
}

/// Causal memory, by its definition: for each client one order of all writes and of what it found, which keeps causes before effects.
fn is_causal_memory(all: &[Operation]) -> bool {
    let (count, before) = (all.len(), causal_order(all));
    is_acyclic(&before)
        && (0..3).all(|client| {
            let is_seen =
                |index: &usize| written(&all[*index]).is_some() || all[*index].process == client;
            let left: Vec<usize> = (0..count).filter(is_seen).collect();
            let looks = |index: usize| all[index].process == client;
            continues(
                all,
                &left,
                &EMPTY,
                &|one, other| before.contains(&(one, other)),
                &looks,
            )
        })
}

fn holds(history: &History, guarantee: Guarantee) -> bool {
    let found = check(history, &Options::default(), guarantee).unwrap();
    assert_eq!(found.violation.is_some(), found.holds == Holds::No);
    assert!(found.violation.is_none_or(|violation| violation.minimal));
    found.holds == Holds::Yes
}

#[test]
fn one_order_is_found_where_trying_all_finds_one() {
    let mut answers = [0, 0];
    for seed in 0..3000 {
        let history = random(&mut Dice(seed), seed % 2 == 0);
        let expected = is_sequential(&history.operations);
        let found = holds(&history, Guarantee::Sequential);
        assert_eq!(found, expected, "seed {seed}: {history:#?}");
        answers[usize::from(expected)] += 1;
    }
    assert!(answers.iter().all(|count| *count > 300), "{answers:?}");
}

#[test]
fn causal_consistency_is_causal_memory_or_convergence() {
    let mut answers = [0, 0];
    for seed in 0..3000 {
        let history = random(&mut Dice(seed), false);
        let expected = is_causal_memory(&history.operations) || is_convergent(&history.operations);
        let found = holds(&history, Guarantee::Causal);
        assert_eq!(found, expected, "seed {seed}: {history:#?}");
        answers[usize::from(expected)] += 1;
    }
    assert!(answers.iter().all(|count| *count > 300), "{answers:?}");
}

fn sessions_with_overlapping_operations_match_the_definitions(sample: Sample) {
    let mut violations = [0; 4];
    for seed in sample.of(0..6000) {
        let dice = &mut Dice(seed);
        let mut history = random(dice, false);
        for operation in &mut history.operations {
            let duration = [1, 1, 2, 5][dice.below(4)];
            operation.completed = Some(Moment::nanos(operation.invoked.at + duration));
            operation.process %= 1 + seed as u32 % 3;
        }
        let all = &history.operations;
        assert_eq!(
            holds(&history, Guarantee::Sequential),
            is_sequential(all),
            "seed {seed}"
        );
        assert_eq!(
            holds(&history, Guarantee::Causal),
            is_causal_memory(all) || is_convergent(all),
            "seed {seed}"
        );
        for ((guarantee, name), count) in GUARANTEES[3..].iter().zip(&mut violations) {
            let order = [WriteOrder::Causal, WriteOrder::RealTime][seed as usize % 2];
            let expected = keeps_session(all, *guarantee, order);
            let found = check_in_order(&history, &Options::default(), *guarantee, order).unwrap();
            assert_eq!(found.holds == Holds::Yes, expected, "{name}, seed {seed}");
            *count += u32::from(!expected && is_acyclic(&causal_order(all)));
        }
    }
    if !sample.is_whole {
        return;
    }
    assert!(violations.iter().all(|count| *count > 20), "{violations:?}");
}
property_test!(sessions_with_overlapping_operations_match_the_definitions);

#[test]
fn each_promise_keeps_those_that_it_implies() {
    for seed in 0..2000 {
        let history = random(&mut Dice(seed), seed % 2 == 0);
        let kept = GUARANTEES.map(|(guarantee, _)| holds(&history, guarantee));
        let [linearizable, sequential, causal, sessions @ ..] = kept;
        let implies = |one: bool, other: bool| !one || other;
        let is_right = implies(linearizable, sequential)
            && implies(sequential, causal)
            && sessions.iter().all(|session| implies(causal, *session));
        assert!(is_right, "seed {seed}: {kept:?} {history:#?}");
    }
}
