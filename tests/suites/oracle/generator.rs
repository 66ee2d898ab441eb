//! Random transactional histories: 2 to 6 transactions on 1 to 3 keys, from correct and faulty databases.

use netsplit_tests::dice::Dice;

use super::schedule;
use super::transactions::{History, MAX_KEYS, Model, Op, Transaction, values_written_to};

/// Whether a value can be written to a key more than once.
#[derive(Clone, Copy)]
pub(super) enum ValueUniqueness {
    Unique,
    Repeated,
}

/// The commit order of the database.
#[derive(Clone, Copy)]
pub(super) enum CommitOrder {
    RealTime,
    /// Commits preserve the order within each process, but not across processes.
    Skewed,
    Arbitrary,
}

/// The state that reads observe.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReadVisibility {
    Latest,
    /// Reads use an old snapshot that includes all conflicting writes, which allows write skew.
    Snapshot,
    /// Reads use any old snapshot, which allows lost updates.
    StaleSnapshot,
    /// Each read uses its own snapshot, which allows fractured and non-repeatable reads.
    StalePerRead,
}

/// Generates a history that may be valid, have stale reads, or have corrupted reads.
pub(super) fn random_history(rng: &mut Dice, model: Model, values: ValueUniqueness) -> History {
    use ReadVisibility::{Latest, Snapshot, StalePerRead, StaleSnapshot};
    let clock = rng.pick(&[
        CommitOrder::RealTime,
        CommitOrder::RealTime,
        CommitOrder::Skewed,
        CommitOrder::Arbitrary,
    ]);
    let reads = rng.pick(&[Latest, Snapshot, Snapshot, StaleSnapshot, StalePerRead]);
    let mut history = random_workload(rng, model, values);
    if rng.chance(0.15) {
        execute_interleaved(rng, &mut history);
    } else {
        execute_serially(rng, &mut history, clock, reads);
    }
    for _ in 0..rng.pick(&[0, 0, 0, 1, 1, 2]) {
        corrupt_read(rng, &mut history);
    }
    history
}

fn random_index(rng: &mut Dice, len: usize) -> usize {
    rng.between(0, len as u32 - 1) as usize
}

/// Generates transactions without read results; [`execute_serially`] fills those in.
pub(super) fn random_workload(rng: &mut Dice, model: Model, values: ValueUniqueness) -> History {
    let count = rng.between(2, 6);
    let key_count = rng.pick(&[1, 2, 2, MAX_KEYS]);
    let mut counters = [0; MAX_KEYS];
    let mut transactions = Vec::new();
    for timing in schedule::random_timings(rng, count) {
        // Each operation is a key and whether it writes.
        let read_all = (0..key_count).map(|key| (key, false));
        let accesses: Vec<(usize, bool)> = match rng.between(0, 7) {
            0 => read_all.collect(),
            1 | 2 => read_all.chain([(random_index(rng, key_count), true)]).collect(),
            3 => (0..key_count).map(|key| (key, true)).collect(),
            _ => (0..rng.between(1, 4))
                .map(|_| (random_index(rng, key_count), rng.chance(0.5)))
                .collect(),
        };
        let to_op = |(key, is_write): (usize, bool)| match values {
            _ if !is_write => Op::Read(key, Vec::new()),
            ValueUniqueness::Repeated => Op::Write(key, rng.between(1, 3)),
            ValueUniqueness::Unique => {
                counters[key] += 1;
                Op::Write(key, counters[key])
            }
        };
        let ops = accesses.into_iter().map(to_op).collect();
        transactions.push(Transaction { timing, ops });
    }
    History { model, transactions }
}

/// Commits the transactions atomically, one after another, and fills in their reads.
pub(super) fn execute_serially(
    rng: &mut Dice,
    history: &mut History,
    clock: CommitOrder,
    reads: ReadVisibility,
) {
    let model = history.model;
    let skews: Vec<u32> = (0..4).map(|_| rng.between(0, 200)).collect();
    history.transactions.sort_by_cached_key(|transaction| match clock {
        CommitOrder::RealTime => transaction.timing.pick_linearization_point(rng),
        CommitOrder::Skewed => {
            transaction.timing.pick_linearization_point(rng)
                + skews[transaction.timing.process as usize % skews.len()]
        }
        CommitOrder::Arbitrary => rng.between(0, 1000),
    });
    let mut states = vec![model.initial_state()];
    let mut committed: Vec<Transaction> = Vec::new();
    for transaction in &mut history.transactions {
        let last_conflict =
            committed.iter().rposition(|earlier| earlier.conflicts_with(transaction));
        let oldest_snapshot = match reads {
            ReadVisibility::Latest => committed.len(),
            ReadVisibility::Snapshot => last_conflict.map_or(0, |position| position + 1),
            ReadVisibility::StaleSnapshot | ReadVisibility::StalePerRead => 0,
        };
        let mut snapshot = rng.pick(&states[oldest_snapshot..]);
        for position in 0..transaction.ops.len() {
            let (before, rest) = transaction.ops.split_at_mut(position);
            if let Op::Read(key, version) = &mut rest[0] {
                if reads == ReadVisibility::StalePerRead {
                    snapshot = rng.pick(&states);
                }
                version.clone_from(&snapshot[*key]);
                values_written_to(before, *key).for_each(|value| model.write(version, value));
            }
        }
        if transaction.timing.takes_effect(rng) {
            let mut state = states[committed.len()].clone();
            model.commit(&mut state, transaction);
            states.push(state);
            committed.push(transaction.clone());
        }
    }
}

/// Runs the operations with no isolation and no rollback: dirty writes, dirty reads and intermediate reads.
fn execute_interleaved(rng: &mut Dice, history: &mut History) {
    let mut steps = Vec::new();
    for (owner, transaction) in history.transactions.iter().enumerate() {
        let ops = transaction.ops.iter();
        let mut times: Vec<u32> =
            ops.map(|_| transaction.timing.pick_linearization_point(rng)).collect();
        times.sort_unstable();
        steps.extend(times.into_iter().enumerate().map(|(op, time)| (time, owner, op)));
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
fn corrupt_read(rng: &mut Dice, history: &mut History) {
    let original = history.clone();
    let ok_transactions =
        history.transactions.iter_mut().filter(|transaction| transaction.timing.is_ok());
    let mut reads: Vec<_> = ok_transactions
        .flat_map(|transaction| &mut transaction.ops)
        .filter_map(|op| match op {
            Op::Read(key, version) => Some((*key, version)),
            Op::Write(..) => None,
        })
        .collect();
    if reads.is_empty() {
        return;
    }
    let (key, version) = reads.swap_remove(random_index(rng, reads.len()));
    // The candidate values include aborted, intermediate and future writes, and elements already in the list.
    let transactions = original.transactions.iter();
    let written_values: Vec<u32> =
        transactions.flat_map(|transaction| values_written_to(&transaction.ops, key)).collect();
    let value = if written_values.is_empty() || rng.chance(0.2) {
        rng.pick(&[0, 99])
    } else {
        rng.pick(&written_values)
    };
    let len = version.len();
    match rng.between(0, 6) {
        0 if len > 0 => drop(version.remove(random_index(rng, len))),
        1 | 2 if len > 1 => version.swap(random_index(rng, len - 1), len - 1),
        3 if len > 0 => version[random_index(rng, len)] = value,
        4 | 5 if original.model == Model::ListAppend => {
            version.insert(random_index(rng, len + 1), value);
        }
        _ => original.model.write(version, value),
    }
}
