//! Checks that multi-register transactions are linearizable: each transaction must take effect atomically between its invocation and its completion.
//!
//! ```text
//! |-- write x 1, write y 1 --|
//!        |-- read x 1, read y nil --|       each key alone is linearizable, both together are not
//! ```
//!
//! The search processes completions in time order, and orders each transaction as late as possible. Written values need not be unique.
//!
//! Sources: the model `multi-register` of Knossos; Lowe 2017, "Testing for linearizability", section 4 (just-in-time linearization).

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Issue, join_names};
use netsplit_base::sort;

use super::transactions::{KeyInterner, parse_micro_ops};
use super::{WorkloadAnomaly, WorkloadOperation, WorkloadVerdict, invalid_value_error};
use crate::history::Value;
use crate::history::workload::End;
use crate::verdicts::linearizability::{Nil, Options};

/// Trying a transaction costs one step per this many integers of state, so that the step limit also bounds memory.
const WORDS_PER_STEP: usize = 4;

/// A read or a write, with its key and value interned. Value 0 is the initial value.
#[derive(Clone, Copy)]
struct Access {
    is_write: bool,
    key: usize,
    value: u32,
}

/// A committed or indeterminate transaction.
struct Transaction<'a> {
    step: &'a WorkloadOperation,
    accesses: Vec<Access>,
}

/// A prefix of a linearization.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct SearchState {
    /// The number of completions that the prefix explains.
    explained_count: usize,
    /// Number of transactions that were invoked before the next completion.
    invoked_count: usize,
    /// The invoked transactions that are not ordered yet.
    unordered: Vec<u32>,
    values: Vec<u32>,
}

struct Search<'a> {
    transactions: Vec<Transaction<'a>>,
    /// Transactions in the order of their completions.
    completions: Vec<u32>,
}

pub(super) fn check(
    steps: &[WorkloadOperation],
    options: &Options,
) -> Result<WorkloadVerdict, Issue> {
    let search = Search::new(steps, options)?;
    let mut accesses = search.transactions.iter().flat_map(|transaction| &transaction.accesses);
    if accesses.all(|access| access.is_write) {
        return Ok(WorkloadVerdict::inconclusive("No read succeeded."));
    }
    let Some(explained_count) = search.max_explained(options.steps) else {
        let message = format!(
            "The checker reached its limit of {} steps before it found a valid order of the transactions.",
            options.steps
        );
        return Ok(WorkloadVerdict::inconclusive(&message));
    };
    let first_unexplained = search.completions.get(explained_count);
    let transaction_count = steps.len();
    Ok(WorkloadVerdict::pass_or_fail(
        format!(
            "{}: linearizable.",
            netsplit_base::params::counted(transaction_count, "transaction")
        ),
        format!(
            "{}: not linearizable.",
            netsplit_base::params::counted(transaction_count, "transaction")
        ),
        Vec::from_iter(
            first_unexplained
                .map(|index| search.describe_violation(&search.transactions[*index as usize])),
        ),
    ))
}

impl<'a> Transaction<'a> {
    fn parse(
        step: &'a WorkloadOperation,
        [keys, values]: &mut [KeyInterner<'a>; 2],
        nil: Nil,
    ) -> Result<Self, Issue> {
        let mut accesses = Vec::new();
        for (function, key, value) in parse_micro_ops(step)? {
            let (is_write, value) = match (function, value.leaf()) {
                ("write" | "w", Some(value)) => (true, value),
                ("read" | "r", Some(value)) => (false, value),
                _ => {
                    return Err(invalid_value_error(
                        step,
                        "a list of [:write key value] and [:read key value]",
                    ));
                }
            };
            let has_known_result =
                step.end == End::Done && (nil == Nil::Absent || *value != Value::Nil);
            if is_write || has_known_result {
                let key = keys.intern(key) as usize;
                let value = values.intern(value);
                accesses.push(Access { is_write, key, value });
            }
        }
        Ok(Self { step, accesses })
    }

    /// The register values after this transaction; `None` if its reads do not match.
    fn values_after(&self, values: &[u32]) -> Option<Vec<u32>> {
        let mut values = values.to_vec();
        for access in &self.accesses {
            if !access.is_write && values[access.key] != access.value {
                return None;
            }
            values[access.key] = access.value;
        }
        Some(values)
    }

    /// The transaction's write set if `writes` is true, and otherwise its read set.
    fn accessed_keys(&self, writes: bool) -> impl Iterator<Item = usize> {
        let accesses = self.accesses.iter().filter(move |access| access.is_write == writes);
        accesses.map(|access| access.key)
    }
}

impl<'a> Search<'a> {
    fn new(steps: &'a [WorkloadOperation], options: &'a Options) -> Result<Self, Issue> {
        let mut interners = [KeyInterner::default(), KeyInterner::default()];
        interners[1].intern(&options.initial);
        let parse_step = |step| Transaction::parse(step, &mut interners, options.nil);
        let mut transactions = steps.iter().map(parse_step).collect::<Result<Vec<_>, _>>()?;
        transactions.retain(|transaction| {
            transaction.step.end != End::Failed && !transaction.accesses.is_empty()
        });
        let step = |index: &u32| transactions[*index as usize].step;
        let committed_indices =
            (0..transactions.len() as u32).filter(|index| step(index).end == End::Done);
        let mut completions: Vec<_> = committed_indices.collect();
        sort::by_key(&mut completions, |index| step(index).turns.1);
        Ok(Self { transactions, completions })
    }

    /// The largest number of completions that any order explains; `None` if the step budget runs out.
    fn max_explained(&self, mut steps: u64) -> Option<usize> {
        let mut stack = vec![self.initial_state()];
        let mut visited_states = SortedSet::new();
        let mut furthest = 0;
        while let Some(state) = stack.pop() {
            furthest = state.explained_count.max(furthest);
            if furthest == self.completions.len() {
                break;
            }
            if visited_states.contains(&state) {
                continue;
            }
            let step_cost = 1 + (state.unordered.len() + state.values.len()) / WORDS_PER_STEP;
            steps = steps.checked_sub(step_cost as u64 * state.unordered.len() as u64)?;
            stack.extend(self.successors(&state));
            visited_states.insert(state);
        }
        Some(furthest)
    }

    fn initial_state(&self) -> SearchState {
        let accesses = self.transactions.iter().flat_map(|transaction| &transaction.accesses);
        let key_count = accesses.map(|access| access.key + 1).max().unwrap_or(0);
        self.advance(SearchState {
            explained_count: 0,
            invoked_count: 0,
            unordered: Vec::new(),
            values: vec![0; key_count],
        })
    }

    /// The states reachable by ordering one more transaction. The earliest-completing transaction comes last, so the search tries it first.
    fn successors(&self, state: &SearchState) -> Vec<SearchState> {
        let mut successors = Vec::new();
        let mut candidates = state.unordered.clone();
        sort::by_key(&mut candidates, |index| self.transactions[*index as usize].step.turns.1);
        for index in candidates.into_iter().rev() {
            let transaction = &self.transactions[index as usize];
            let Some(values) = transaction.values_after(&state.values) else {
                continue;
            };
            let unordered =
                state.unordered.iter().copied().filter(|other| *other != index).collect();
            let successor = self.advance(SearchState { unordered, values, ..*state });
            // A read-only transaction cannot block another transaction, so there is no need to try alternatives.
            if transaction.accessed_keys(true).next().is_none() {
                return vec![successor];
            }
            successors.push(successor);
        }
        successors
    }

    /// Advances to the first completion of an unordered transaction.
    fn advance(&self, mut state: SearchState) -> SearchState {
        while let Some(next) = self.completions.get(state.explained_count) {
            let completed_at = self.transactions[*next as usize].step.turns.1;
            let invoked = self
                .transactions
                .partition_point(|transaction| transaction.step.turns.0 < completed_at);
            state.unordered.extend(state.invoked_count as u32..invoked as u32);
            state.invoked_count = invoked;
            if state.unordered.binary_search(next).is_ok() {
                break;
            }
            state.explained_count += 1;
        }
        state
    }

    /// Describes the first transaction that no order explains, and lists the writes that it may have read.
    fn describe_violation(&self, transaction: &Transaction<'_>) -> WorkloadAnomaly {
        let keys: SortedSet<usize> = transaction.accessed_keys(false).collect();
        let writers = keys.into_iter().flat_map(|key| self.visible_writers(key, transaction.step));
        let mut involved_steps: Vec<&WorkloadOperation> = writers.collect();
        sort::by_key(&mut involved_steps, |step| step.turns.0);
        involved_steps.dedup();
        let lines: Vec<_> =
            involved_steps.iter().map(|step| format!("line {}", step.line)).collect();
        let writers_sentence = if lines.is_empty() {
            "No other transaction wrote the values that this transaction read".to_owned()
        } else {
            format!(
                "The most recent writes to the keys read by this transaction are on {}",
                join_names(lines.iter().map(String::as_str))
            )
        };
        let WorkloadOperation { line, told, .. } = transaction.step;
        involved_steps.push(transaction.step);
        WorkloadAnomaly::involving(
            &involved_steps,
            format!(
                "The transaction on line {line}, {told}, read values that are impossible in any valid order of the transactions. {writers_sentence}."
            ),
        )
    }

    /// The writers of `key` that `reader` could have observed: they began before `reader` ended, and were not definitely overwritten before it began.
    fn visible_writers(
        &self,
        key: usize,
        reader: &WorkloadOperation,
    ) -> Vec<&'a WorkloadOperation> {
        let (from, to) = reader.turns;
        let writers = self.transactions.iter().filter(|transaction| {
            transaction.accessed_keys(true).any(|written_key| written_key == key)
        });
        let writers = writers
            .map(|transaction| transaction.step)
            .filter(|step| step.turns.0 < to && step.turns.0 != from);
        let completed_writers = writers.clone().filter(|step| step.turns.1 < from);
        let latest_start = completed_writers.map(|step| step.turns.0).max().unwrap_or(0);
        writers.filter(|step| step.turns.1 > latest_start).collect()
    }
}
