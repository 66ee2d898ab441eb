//! Random transactional histories: 2 to 6 transactions on 1 to 3 keys, from correct and faulty databases.

use netsplit_tests::dice::Dice;

use super::schedule;
use super::transactions::{History, KEYS, Model, Op, Transaction, writes};

/// Whether a value can be written to a key more than once.
#[derive(Clone, Copy)]
pub(super) enum Values {
    Unique,
    Repeated,
}

/// The commit order of the database.
#[derive(Clone, Copy)]
pub(super) enum Clock {
    RealTime,
    /// Keeps the order of each process only.
    Skewed,
    Arbitrary,
}

/// The state that reads observe.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reads {
    Latest,
    /// An old snapshot that has all conflicting writes: write skew.
    Snapshot,
    /// Any old snapshot: lost updates.
    StaleSnapshot,
    /// Another snapshot for each read: fractured and non-repeatable reads.
    StalePerRead,
}

/// A valid, stale or damaged history.
pub(super) fn any(dice: &mut Dice, model: Model, values: Values) -> History {
    use Reads::{Latest, Snapshot, StalePerRead, StaleSnapshot};
    let clock = dice.pick(&[
        Clock::RealTime,
        Clock::RealTime,
        Clock::Skewed,
        Clock::Arbitrary,
    ]);
    let reads = dice.pick(&[Latest, Snapshot, Snapshot, StaleSnapshot, StalePerRead]);
    let mut history = workload(dice, model, values);
    if dice.chance(0.15) {
        interleave(dice, &mut history);
    } else {
        execute(dice, &mut history, clock, reads);
    }
    for _ in 0..dice.pick(&[0, 0, 0, 1, 1, 2]) {
        damage(dice, &mut history);
    }
    history
}

fn index(dice: &mut Dice, len: usize) -> usize {
    dice.between(0, len as u32 - 1) as usize
}

/// Transactions whose reads have no results yet.
pub(super) fn workload(dice: &mut Dice, model: Model, values: Values) -> History {
    let (count, keys) = (dice.between(2, 6), dice.pick(&[1, 2, 2, KEYS]));
    let mut counters = [0; KEYS];
    let mut transactions = Vec::new();
    for timing in schedule::random(dice, count) {
        // Each operation is a key and whether it writes.
        let read_all = (0..keys).map(|key| (key, false));
        let shape: Vec<(usize, bool)> = match dice.between(0, 7) {
            0 => read_all.collect(),
            1 | 2 => read_all.chain([(index(dice, keys), true)]).collect(),
            3 => (0..keys).map(|key| (key, true)).collect(),
            _ => (0..dice.between(1, 4))
                .map(|_| (index(dice, keys), dice.chance(0.5)))
                .collect(),
        };
        let op = |(key, is_write): (usize, bool)| match values {
            _ if !is_write => Op::Read(key, Vec::new()),
            Values::Repeated => Op::Write(key, dice.between(1, 3)),
            Values::Unique => {
                counters[key] += 1;
                Op::Write(key, counters[key])
            }
        };
        let ops = shape.into_iter().map(op).collect();
        transactions.push(Transaction { timing, ops });
    }
    History {
        model,
        transactions,
    }
}

/// Commits the transactions atomically, one after another, and fills in their reads.
pub(super) fn execute(dice: &mut Dice, history: &mut History, clock: Clock, reads: Reads) {
    let model = history.model;
    let skews: Vec<u32> = (0..4).map(|_| dice.between(0, 200)).collect();
    history
        .transactions
        .sort_by_cached_key(|transaction| match clock {
            Clock::RealTime => transaction.timing.point(dice),
            Clock::Skewed => {
                transaction.timing.point(dice)
                    + skews[transaction.timing.process as usize % skews.len()]
            }
            Clock::Arbitrary => dice.between(0, 1000),
        });
    let mut states = vec![model.initial_state()];
    let mut committed: Vec<Transaction> = Vec::new();
    for transaction in &mut history.transactions {
        let conflict = committed
            .iter()
            .rposition(|earlier| earlier.conflicts_with(transaction));
        let oldest = match reads {
            Reads::Latest => committed.len(),
            Reads::Snapshot => conflict.map_or(0, |position| position + 1),
            Reads::StaleSnapshot | Reads::StalePerRead => 0,
        };
        let mut snapshot = dice.pick(&states[oldest..]);
        for position in 0..transaction.ops.len() {
            let (before, rest) = transaction.ops.split_at_mut(position);
            if let Op::Read(key, version) = &mut rest[0] {
                if reads == Reads::StalePerRead {
                    snapshot = dice.pick(&states);
                }
                version.clone_from(&snapshot[*key]);
                writes(before, *key).for_each(|value| model.write(version, value));
            }
        }
        if transaction.timing.takes_effect(dice) {
            let mut state = states[committed.len()].clone();
            model.commit(&mut state, transaction);
            states.push(state);
            committed.push(transaction.clone());
        }
    }
}

/// Runs the operations with no isolation and no rollback: dirty writes, dirty reads and intermediate reads.
fn interleave(dice: &mut Dice, history: &mut History) {
    let mut steps = Vec::new();
    for (owner, transaction) in history.transactions.iter().enumerate() {
        let ops = transaction.ops.iter();
        let mut times: Vec<u32> = ops.map(|_| transaction.timing.point(dice)).collect();
        times.sort_unstable();
        steps.extend(
            times
                .into_iter()
                .enumerate()
                .map(|(op, time)| (time, owner, op)),
        );
    }
    steps.sort_unstable();
    let mut state = history.model.initial_state();
    for (_, owner, op) in steps {
        match &mut history.transactions[owner].ops[op] {
            Op::Write(key, value) => history.model.write(&mut state[*key], *value),
            Op::Read(key, version) => version.clone_from(&state[*key]),
        }
    }
}

/// Corrupts one read.
fn damage(dice: &mut Dice, history: &mut History) {
    let original = history.clone();
    let ok = history
        .transactions
        .iter_mut()
        .filter(|transaction| transaction.timing.is_ok());
    let mut reads: Vec<_> = ok
        .flat_map(|transaction| &mut transaction.ops)
        .filter_map(|op| match op {
            Op::Read(key, version) => Some((*key, version)),
            Op::Write(..) => None,
        })
        .collect();
    if reads.is_empty() {
        return;
    }
    let (key, version) = reads.swap_remove(index(dice, reads.len()));
    // Includes aborted, intermediate and future writes, and elements that the list has already.
    let transactions = original.transactions.iter();
    let written: Vec<u32> = transactions
        .flat_map(|transaction| writes(&transaction.ops, key))
        .collect();
    let value = if written.is_empty() || dice.chance(0.2) {
        dice.pick(&[0, 99])
    } else {
        dice.pick(&written)
    };
    let len = version.len();
    match dice.between(0, 6) {
        0 if len > 0 => drop(version.remove(index(dice, len))),
        1 | 2 if len > 1 => version.swap(index(dice, len - 1), len - 1),
        3 if len > 0 => version[index(dice, len)] = value,
        4 | 5 if original.model == Model::ListAppend => version.insert(index(dice, len + 1), value),
        _ => original.model.write(version, value),
    }
}
