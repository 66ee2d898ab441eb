//! A brute-force oracle that applies each guarantee's definition to every order.

use std::collections::BTreeSet;

use super::*;
use crate::sample::{Sample, property_test};

/// A portable random number generator: splitmix64 (Steele, Lea and Flood 2014).
struct Rng(u64);

impl Rng {
    fn next_below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((z ^ (z >> 31)) % bound as u64) as usize
    }
}

/// Generates two to eight operations by three clients on two keys. Written values are unique, and a read returns a written value or nil.
fn random_history(rng: &mut Rng, has_unknown: bool) -> History {
    let operation_count = 2 + rng.next_below(7);
    let kinds: Vec<(usize, u32)> =
        (0..operation_count).map(|_| (rng.next_below(6), rng.next_below(2) as u32)).collect();
    let value = |index: usize| Value::Int((index as u64).cast_signed() + 1);
    // Picks a read's result: a value written to its key, usually by an earlier operation.
    let pick_read_value = |rng: &mut Rng, key: u32, index: usize| {
        let end = if rng.next_below(5) == 0 { operation_count } else { index };
        let writers = (0..end).filter(|writer| kinds[*writer].0 < 4 && kinds[*writer].1 == key);
        let writers: Vec<usize> = writers.filter(|writer| *writer != index).collect();
        match rng.next_below(writers.len() + 1) {
            0 => Value::Nil,
            chosen => value(writers[chosen - 1]),
        }
    };
    let mut operations = Vec::new();
    for (index, (kind, key)) in kinds.iter().copied().enumerate() {
        let (call, outcome) = match kind {
            0..3 => (Call::Write(value(index)), Completion::Done),
            3 => {
                let expected = pick_read_value(rng, key, index);
                let new = value(index);
                (Call::CompareAndSet { expected, new }, Completion::Done)
            }
            _ => (Call::Read, Completion::Returned(pick_read_value(rng, key, index))),
        };
        let is_unknown = has_unknown && rng.next_below(4) == 0;
        let at = 2 * index as u64;
        operations.push(Operation {
            process: rng.next_below(3) as u32,
            key,
            call,
            invoked: Timestamp::nanos(at),
            completed: (!is_unknown).then_some(Timestamp::nanos(at + 1)),
            outcome: if is_unknown { Completion::Unknown } else { outcome },
            source: index as u32,
        });
    }
    History {
        processes: ["0", "1", "2"].map(str::to_owned).to_vec(),
        keys: vec![Value::Int(0), Value::Int(1)],
        operations,
        ..History::default()
    }
}

/// The values of both keys after an operation; `None` if they contradict its result. The result is ignored unless `checks_result` is true.
fn state_after(
    values: &[Value; 2],
    operation: &Operation,
    checks_result: bool,
) -> Option<[Value; 2]> {
    let mut next = values.clone();
    let value = &mut next[operation.key as usize];
    match &operation.call {
        Call::Read => {
            let must_match = checks_result && operation.known().is_some();
            if must_match && operation.outcome != Completion::Returned(value.clone()) {
                return None;
            }
        }
        Call::Write(new) => *value = new.clone(),
        Call::CompareAndSet { expected, new } => {
            if checks_result && expected != value {
                return None;
            }
            *value = new.clone();
        }
        _ => unreachable!("no such operation is drawn"),
    }
    Some(next)
}

/// True if the remaining operations have a valid order that respects `is_before`. `checks_result` selects the results to check.
fn has_valid_order(
    operations: &[Operation],
    remaining_indices: &[usize],
    values: &[Value; 2],
    is_before: &impl Fn(usize, usize) -> bool,
    checks_result: &impl Fn(usize) -> bool,
) -> bool {
    remaining_indices.iter().all(|index| operations[*index].known().is_none())
        || remaining_indices.iter().any(|index| {
            let rest: Vec<usize> =
                remaining_indices.iter().copied().filter(|other| other != index).collect();
            !rest.iter().any(|other| is_before(*other, *index))
                && state_after(values, &operations[*index], checks_result(*index)).is_some_and(
                    |next| has_valid_order(operations, &rest, &next, is_before, checks_result),
                )
        })
}

const INITIAL_VALUES: [Value; 2] = [Value::Nil, Value::Nil];

/// True if `earlier` completed before `later` in the same session.
fn precedes_in_session(operations: &[Operation], earlier: usize, later: usize) -> bool {
    earlier < later
        && operations[earlier].process == operations[later].process
        && operations[earlier].known().is_some_and(|end| end <= operations[later].invoked)
}

fn is_sequential(operations: &[Operation]) -> bool {
    let indices: Vec<usize> = (0..operations.len()).collect();
    has_valid_order(
        operations,
        &indices,
        &INITIAL_VALUES,
        &|earlier, later| precedes_in_session(operations, earlier, later),
        &|_| true,
    )
}

fn value_written(operation: &Operation) -> Option<&Value> {
    match &operation.call {
        Call::Write(value) | Call::CompareAndSet { new: value, .. } => Some(value),
        _ => None,
    }
}

fn value_read(operation: &Operation) -> Option<&Value> {
    match (&operation.call, &operation.outcome) {
        (_, Completion::Returned(value)) => Some(value),
        (Call::CompareAndSet { expected, .. }, _) => Some(expected),
        _ => None,
    }
}

fn is_source(operations: &[Operation], write: usize, read: usize) -> bool {
    value_written(&operations[write]).is_some()
        && value_written(&operations[write]) == value_read(&operations[read])
}

type Relation = BTreeSet<(usize, usize)>;

/// The transitive closure of a relation.
fn transitive_closure(count: usize, relates: impl Fn(usize, usize) -> bool) -> Relation {
    let pairs = || (0..count).flat_map(|earlier| (0..count).map(move |later| (earlier, later)));
    let direct_pairs = pairs().filter(|(earlier, later)| relates(*earlier, *later));
    let mut relation: BTreeSet<(usize, usize)> = direct_pairs.collect();
    for middle in 0..count {
        let transitive_pairs = pairs().filter(|(earlier, later)| {
            relation.contains(&(*earlier, middle)) && relation.contains(&(middle, *later))
        });
        let transitive_pairs: Vec<_> = transitive_pairs.collect();
        relation.extend(transitive_pairs);
    }
    relation
}

fn is_acyclic(order: &Relation) -> bool {
    order.iter().all(|(earlier, later)| earlier != later)
}

fn causal_order(operations: &[Operation]) -> Relation {
    transitive_closure(operations.len(), |earlier, later| {
        precedes_in_session(operations, earlier, later) || is_source(operations, earlier, later)
    })
}

/// True if the history satisfies causal convergence: in some order that extends the causal order, each read returns the last write to its key in its
/// causal past.
fn is_convergent(operations: &[Operation]) -> bool {
    let happens_before = causal_order(operations);
    let any_operation = |test: &dyn Fn(usize) -> bool| (0..operations.len()).any(test);
    let sees = |read: usize, write: usize| {
        value_written(&operations[write]).is_some()
            && operations[write].key == operations[read].key
            && happens_before.contains(&(write, read))
    };
    let order = transitive_closure(operations.len(), |earlier, later| {
        happens_before.contains(&(earlier, later))
            || earlier != later
                && any_operation(&|read| sees(read, earlier) && is_source(operations, later, read))
    });
    is_acyclic(&order)
        && !any_operation(&|read| {
            value_read(&operations[read]) == Some(&Value::Nil)
                && any_operation(&|write| sees(read, write))
        })
}

/// Checks a session guarantee directly from its definition.
fn satisfies_session_guarantee(
    operations: &[Operation],
    guarantee: Guarantee,
    order: WriteOrder,
) -> bool {
    let happens_before = causal_order(operations);
    let exists = |test: &dyn Fn(usize) -> bool| (0..operations.len()).any(test);
    let had_read = |write, later| {
        exists(&|read| {
            is_source(operations, write, read) && precedes_in_session(operations, read, later)
        })
    };
    let dependencies = transitive_closure(operations.len(), |cause, write| match guarantee {
        Guarantee::MonotonicWrites => precedes_in_session(operations, cause, write),
        Guarantee::WritesFollowReads => {
            had_read(cause, write) || is_source(operations, cause, write)
        }
        _ => false,
    });
    let misses_write = |read: usize, write: usize| {
        let precedes = |order: &Relation| {
            exists(&|source| {
                is_source(operations, source, read) && order.contains(&(source, write))
            })
        };
        let is_required = match guarantee {
            Guarantee::ReadYourWrites => precedes_in_session(operations, write, read),
            Guarantee::MonotonicReads => had_read(write, read),
            _ => exists(&|seen| had_read(seen, read) && dependencies.contains(&(write, seen))),
        };
        let is_replaced = |source| {
            is_source(operations, source, read)
                && operations[source].completed <= Some(operations[write].invoked)
        };
        let is_older = value_read(&operations[read]) == Some(&Value::Nil)
            || precedes(&happens_before)
            || order == WriteOrder::RealTime && exists(&is_replaced);
        value_written(&operations[write]).is_some()
            && (is_required && is_older || had_read(write, read) && precedes(&dependencies))
    };
    let reverts_value = |read: usize, between: usize| {
        guarantee == Guarantee::MonotonicReads
            && precedes_in_session(operations, between, read)
            && value_read(&operations[between])
                .is_some_and(|value| Some(value) != value_read(&operations[read]))
            && exists(&|source| is_source(operations, source, read) && had_read(source, between))
    };
    is_acyclic(&happens_before)
        && !exists(&|read| {
            exists(&|other| {
                operations[other].key == operations[read].key
                    && (misses_write(read, other) || reverts_value(read, other))
            })
        })
}

/// Causal memory by its definition: for each client, all writes and that client's reads have a valid order that respects causality.
fn is_causal_memory(operations: &[Operation]) -> bool {
    let count = operations.len();
    let happens_before = causal_order(operations);
    is_acyclic(&happens_before)
        && (0..3).all(|client| {
            let is_in_view = |index: &usize| {
                value_written(&operations[*index]).is_some() || operations[*index].process == client
            };
            let indices: Vec<usize> = (0..count).filter(is_in_view).collect();
            let checks_result = |index: usize| operations[index].process == client;
            has_valid_order(
                operations,
                &indices,
                &INITIAL_VALUES,
                &|earlier, later| happens_before.contains(&(earlier, later)),
                &checks_result,
            )
        })
}

fn satisfies(history: &History, guarantee: Guarantee) -> bool {
    let finding = check(history, &Options::default(), guarantee).unwrap();
    assert_eq!(finding.violation.is_some(), finding.holds == CheckOutcome::No);
    assert!(finding.violation.is_none_or(|violation| violation.minimal));
    finding.holds == CheckOutcome::Yes
}

#[test]
fn sequential_consistency_matches_brute_force() {
    let mut outcome_counts = [0, 0];
    for seed in 0..3000 {
        let history = random_history(&mut Rng(seed), seed % 2 == 0);
        let expected = is_sequential(&history.operations);
        let actual = satisfies(&history, Guarantee::Sequential);
        assert_eq!(actual, expected, "seed {seed}: {history:#?}");
        outcome_counts[usize::from(expected)] += 1;
    }
    assert!(outcome_counts.iter().all(|count| *count > 300), "{outcome_counts:?}");
}

#[test]
fn causal_consistency_is_causal_memory_or_convergence() {
    let mut outcome_counts = [0, 0];
    for seed in 0..3000 {
        let history = random_history(&mut Rng(seed), false);
        let expected = is_causal_memory(&history.operations) || is_convergent(&history.operations);
        let actual = satisfies(&history, Guarantee::Causal);
        assert_eq!(actual, expected, "seed {seed}: {history:#?}");
        outcome_counts[usize::from(expected)] += 1;
    }
    assert!(outcome_counts.iter().all(|count| *count > 300), "{outcome_counts:?}");
}

fn sessions_with_overlapping_operations_match_the_definitions(sample: Sample) {
    let mut violations = [0; 4];
    for seed in sample.campaign(0..6000) {
        let rng = &mut Rng(seed);
        let mut history = random_history(rng, false);
        for operation in &mut history.operations {
            let duration = [1, 1, 2, 5][rng.next_below(4)];
            operation.completed = Some(Timestamp::nanos(operation.invoked.at + duration));
            operation.process %= 1 + seed as u32 % 3;
        }
        let operations = &history.operations;
        assert_eq!(
            satisfies(&history, Guarantee::Sequential),
            is_sequential(operations),
            "seed {seed}"
        );
        assert_eq!(
            satisfies(&history, Guarantee::Causal),
            is_causal_memory(operations) || is_convergent(operations),
            "seed {seed}"
        );
        for ((guarantee, name), count) in GUARANTEES[3..].iter().zip(&mut violations) {
            let order = [WriteOrder::Causal, WriteOrder::RealTime][seed as usize % 2];
            let expected = satisfies_session_guarantee(operations, *guarantee, order);
            let finding =
                check_with_write_order(&history, &Options::default(), *guarantee, order).unwrap();
            assert_eq!(finding.holds == CheckOutcome::Yes, expected, "{name}, seed {seed}");
            *count += u32::from(!expected && is_acyclic(&causal_order(operations)));
        }
    }
    if !sample.is_whole_campaign() {
        return;
    }
    assert!(violations.iter().all(|count| *count > 20), "{violations:?}");
}
property_test!(sessions_with_overlapping_operations_match_the_definitions);

#[test]
fn stronger_guarantees_imply_weaker_guarantees() {
    for seed in 0..2000 {
        let history = random_history(&mut Rng(seed), seed % 2 == 0);
        let results = GUARANTEES.map(|(guarantee, _)| satisfies(&history, guarantee));
        let [linearizable, sequential, causal, sessions @ ..] = results;
        let implies = |premise: bool, conclusion: bool| !premise || conclusion;
        let respects_hierarchy = implies(linearizable, sequential)
            && implies(sequential, causal)
            && sessions.iter().all(|session| implies(causal, *session));
        assert!(respects_hierarchy, "seed {seed}: {results:?} {history:#?}");
    }
}
