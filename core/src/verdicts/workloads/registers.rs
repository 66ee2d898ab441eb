//! Transactions that write and read registers: a transaction that read a value and wrote another tells which came first.
//!
//! ```text
//! T1: write x 1       T2: read x -> 1, write x 2        T2 wrote x after T1
//!                     T3: read x -> 1, write x 3        so did T3: one of the two updates is lost
//! ```
//!
//! Of a write without such a read it is only known that it came after the start, so less is found than with lists. That is enough for a long
//! fork, where two readers see two writes in opposite orders. Source: Alvaro and Kingsbury 2020, "Elle", section 5.

use std::collections::BTreeMap;

use super::transactions::{Form, Keys, UNORDERED, begun, internal, judged, parts, writes};
use super::{Fault, Judgement, Step, Tree, unfit};
use crate::history::Value;
use crate::history::workload::End;
use crate::params::Issue;
use crate::verdicts::isolation::{History, Level, Read, Update};

/// Writes of registers.
const WRITES: Form = Form {
    word: "w",
    shape: "transactions of [:w key value] and [:r key nil]",
    once: "a value of its own for every write of a key",
};

pub(super) fn check(steps: &[Step], level: Level) -> Result<Judgement, Issue> {
    let mut keys = Keys::default();
    let writes = writes(steps, &mut keys, &WRITES)?;
    let mut history = History {
        transactions: begun(steps),
        ..History::default()
    };
    let mut blind: BTreeMap<u32, usize> = BTreeMap::new();
    let mut evidence = Vec::new();
    for (step, number) in steps
        .iter()
        .zip(0_u32..)
        .filter(|(step, _)| step.end == End::Done)
    {
        let faults = evidence.len();
        let mut own: BTreeMap<u32, &Tree> = BTreeMap::new();
        let mut seen: BTreeMap<u32, Option<u32>> = BTreeMap::new();
        for (word, key, value) in parts(step)? {
            let item = keys.number(key);
            if word == "w" {
                if own.insert(item, value).is_none() {
                    let before = seen.get(&item).copied().or_else(|| {
                        let count = blind.entry(item).or_default();
                        *count += 1;
                        (*count <= UNORDERED).then_some(None)
                    });
                    let by = number;
                    history
                        .updates
                        .extend(before.map(|before| Update { item, before, by }));
                }
                continue;
            }
            if let Some(mine) = own.get(&item) {
                if *mine != value {
                    let says = format!("Line {} does not read its own write.", step.line);
                    evidence.push(Fault::shown_by(&[step], says));
                }
                continue;
            }
            let found = value
                .leaf()
                .ok_or_else(|| unfit(step, "one value of a register"))?;
            let write = writes.get(&(item, found));
            if *found != Value::Nil && write.is_none() {
                let says = format!("Line {} reads {found}, which nobody wrote.", step.line);
                evidence.push(Fault::shown_by(&[step], says));
                continue;
            }
            let writer = write.map(|write| write.by);
            seen.insert(item, writer);
            history.transactions[number as usize].reads.push(Read {
                item,
                writer,
                intermediate: write.is_some_and(|write| !write.is_last),
            });
        }
        if level != Level::ReadCommitted && evidence.len() == faults {
            evidence.extend(internal(step));
        }
    }
    Ok(judged(steps, &keys, &history, evidence, level))
}
