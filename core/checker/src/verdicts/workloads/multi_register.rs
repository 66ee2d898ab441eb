//! Linearizability of transactions on several registers: each reads and writes its keys at one moment between its invocation and its completion.
//!
//! ```text
//! |-- write x 1, write y 1 --|
//!        |-- read x 1, read y nil --|       each key alone is linearizable, both together are not
//! ```
//!
//! The search goes from completion to completion, and orders a transaction no sooner than it must. Values may repeat.
//!
//! Sources: the model `multi-register` of Knossos; Lowe 2017, "Testing for linearizability", section 4 (just-in-time linearization).

use netsplit_base::internal::SortedSet;
use netsplit_base::params::{Issue, listed};
use netsplit_base::sort;

use super::transactions::{Keys, parts};
use super::{Fault, Judgement, Step, invalid_value_error};
use crate::history::Value;
use crate::history::workload::End;
use crate::verdicts::linearizability::{Nil, Options};

/// Trying a transaction costs one step per this many integers of state, so that the step limit also bounds memory.
const WORDS_PER_STEP: usize = 4;

/// A read or a write, with its key and value interned. Value 0 is the initial value.
#[derive(Clone, Copy)]
struct Access {
    writes: bool,
    key: usize,
    value: u32,
}

/// A committed or indeterminate transaction.
struct Transaction<'a> {
    step: &'a Step,
    accesses: Vec<Access>,
}

/// A prefix of a linearization.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    /// The number of completions that the prefix explains.
    explained: usize,
    /// Number of transactions that were invoked before the next completion.
    invoked: usize,
    /// The invoked transactions that are not ordered yet.
    open: Vec<u32>,
    values: Vec<u32>,
}

struct Search<'a> {
    all: Vec<Transaction<'a>>,
    /// Transactions in the order of their completions.
    completions: Vec<u32>,
}

pub(super) fn check(steps: &[Step], options: &Options) -> Result<Judgement, Issue> {
    let search = Search::new(steps, options)?;
    let mut accesses = search
        .all
        .iter()
        .flat_map(|transaction| &transaction.accesses);
    if accesses.all(|access| access.writes) {
        return Ok(Judgement::undecided("No read succeeded."));
    }
    let Some(explained) = search.furthest(options.steps) else {
        let says = format!(
            "The checker reached its limit of {} steps before it found a valid order of the transactions.",
            options.steps
        );
        return Ok(Judgement::undecided(&says));
    };
    let stuck = search.completions.get(explained);
    let count = steps.len();
    Ok(Judgement::of(
        format!(
            "{}: linearizable.",
            crate::verdicts::counted(count, "transaction")
        ),
        format!(
            "{}: not linearizable.",
            crate::verdicts::counted(count, "transaction")
        ),
        Vec::from_iter(stuck.map(|stuck| search.fault(&search.all[*stuck as usize]))),
    ))
}

impl<'a> Transaction<'a> {
    fn read(step: &'a Step, [keys, values]: &mut [Keys<'a>; 2], nil: Nil) -> Result<Self, Issue> {
        let mut accesses = Vec::new();
        for (word, key, value) in parts(step)? {
            let (writes, value) = match (word, value.leaf()) {
                ("write" | "w", Some(value)) => (true, value),
                ("read" | "r", Some(value)) => (false, value),
                _ => {
                    return Err(invalid_value_error(
                        step,
                        "a list of [:write key value] and [:read key value]",
                    ));
                }
            };
            let tells = step.end == End::Done && (nil == Nil::Absent || *value != Value::Nil);
            if writes || tells {
                let (key, value) = (keys.number(key) as usize, values.number(value));
                accesses.push(Access { writes, key, value });
            }
        }
        Ok(Self { step, accesses })
    }

    /// The register values after this transaction; `None` if its reads do not match.
    fn after(&self, values: &[u32]) -> Option<Vec<u32>> {
        let mut values = values.to_vec();
        for access in &self.accesses {
            if !access.writes && values[access.key] != access.value {
                return None;
            }
            values[access.key] = access.value;
        }
        Some(values)
    }

    /// The transaction's write set if `writes` is true, and otherwise its read set.
    fn keys(&self, writes: bool) -> impl Iterator<Item = usize> {
        let accesses = self
            .accesses
            .iter()
            .filter(move |access| access.writes == writes);
        accesses.map(|access| access.key)
    }
}

impl<'a> Search<'a> {
    fn new(steps: &'a [Step], options: &'a Options) -> Result<Self, Issue> {
        let mut numbers = [Keys::default(), Keys::default()];
        numbers[1].number(&options.initial);
        let read = |step| Transaction::read(step, &mut numbers, options.nil);
        let mut all = steps.iter().map(read).collect::<Result<Vec<_>, _>>()?;
        all.retain(|transaction| {
            transaction.step.end != End::Failed && !transaction.accesses.is_empty()
        });
        let step = |index: &u32| all[*index as usize].step;
        let done = (0..all.len() as u32).filter(|index| step(index).end == End::Done);
        let mut completions: Vec<_> = done.collect();
        sort::by_key(&mut completions, |index| step(index).turns.1);
        Ok(Self { all, completions })
    }

    /// The largest number of completions that any order explains; `None` if the step budget runs out.
    fn furthest(&self, mut steps: u64) -> Option<usize> {
        let (mut next, mut seen, mut furthest) = (vec![self.start()], SortedSet::new(), 0);
        while let Some(state) = next.pop() {
            furthest = state.explained.max(furthest);
            if furthest == self.completions.len() {
                break;
            }
            if seen.contains(&state) {
                continue;
            }
            let step_cost = 1 + (state.open.len() + state.values.len()) / WORDS_PER_STEP;
            steps = steps.checked_sub(step_cost as u64 * state.open.len() as u64)?;
            next.extend(self.successors(&state));
            seen.insert(state);
        }
        Some(furthest)
    }

    fn start(&self) -> State {
        let accesses = self
            .all
            .iter()
            .flat_map(|transaction| &transaction.accesses);
        let keys = accesses.map(|access| access.key + 1).max().unwrap_or(0);
        self.advanced(State {
            explained: 0,
            invoked: 0,
            open: Vec::new(),
            values: vec![0; keys],
        })
    }

    /// The states that order one more transaction, with the earliest-completing transaction last.
    fn successors(&self, state: &State) -> Vec<State> {
        let mut successors = Vec::new();
        let mut open = state.open.clone();
        sort::by_key(&mut open, |index| self.all[*index as usize].step.turns.1);
        for index in open.into_iter().rev() {
            let transaction = &self.all[index as usize];
            let Some(values) = transaction.after(&state.values) else {
                continue;
            };
            let open = state
                .open
                .iter()
                .copied()
                .filter(|other| *other != index)
                .collect();
            let next = self.advanced(State {
                open,
                values,
                ..*state
            });
            // A read-only transaction disables no other, so no alternative needs trying.
            if transaction.keys(true).next().is_none() {
                return vec![next];
            }
            successors.push(next);
        }
        successors
    }

    /// Advances to the first completion of an unordered transaction.
    fn advanced(&self, mut state: State) -> State {
        while let Some(next) = self.completions.get(state.explained) {
            let turn = self.all[*next as usize].step.turns.1;
            let invoked = self
                .all
                .partition_point(|transaction| transaction.step.turns.0 < turn);
            state.open.extend(state.invoked as u32..invoked as u32);
            state.invoked = invoked;
            if state.open.binary_search(next).is_ok() {
                break;
            }
            state.explained += 1;
        }
        state
    }

    /// The first transaction that no order explains, with the writes that it may have read.
    fn fault(&self, stuck: &Transaction<'_>) -> Fault {
        let keys: SortedSet<usize> = stuck.keys(false).collect();
        let writers = keys
            .into_iter()
            .flat_map(|key| self.writers(key, stuck.step));
        let mut shown: Vec<&Step> = writers.collect();
        sort::by_key(&mut shown, |step| step.turns.0);
        shown.dedup();
        let lines: Vec<_> = shown
            .iter()
            .map(|step| format!("line {}", step.line))
            .collect();
        let sources = if lines.is_empty() {
            "No other transaction wrote the values that this transaction read".to_owned()
        } else {
            format!(
                "The most recent writes to the keys read by this transaction are on {}",
                listed(lines.iter().map(String::as_str))
            )
        };
        let Step { line, told, .. } = stuck.step;
        shown.push(stuck.step);
        Fault::involving(
            &shown,
            format!(
                "The transaction on line {line}, {told}, read values that are impossible in any valid order of the transactions. {sources}."
            ),
        )
    }

    /// Writers of a key that began before a reader ended, and were not surely overwritten before it began.
    fn writers(&self, key: usize, reader: &Step) -> Vec<&'a Step> {
        let (from, to) = reader.turns;
        let writers = self
            .all
            .iter()
            .filter(|transaction| transaction.keys(true).any(|written| written == key));
        let writers = writers
            .map(|transaction| transaction.step)
            .filter(|step| step.turns.0 < to && step.turns.0 != from);
        let before = writers.clone().filter(|step| step.turns.1 < from);
        let last = before.map(|step| step.turns.0).max().unwrap_or(0);
        writers.filter(|step| step.turns.1 > last).collect()
    }
}
