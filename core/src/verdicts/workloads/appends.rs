//! Transactions that append to lists: the longest list that was read tells the order of all writes of a key.
//!
//! ```text
//! T1: append x 1      T2: append x 2, read y -> []      T3: read x -> [1 2]      so T1 wrote x before T2
//! ```
//!
//! Appends that nobody read have come after those, in some order. Source: Alvaro and Kingsbury 2020, "Elle",
//! section 4.

use std::collections::{BTreeMap, BTreeSet};

use super::transactions::{Form, Keys, UNORDERED, Writes, begun, judged, parts, writes};
use super::{Fault, Judgement, Step, Tree, unfit};
use crate::history::Value;
use crate::history::workload::End;
use crate::params::Issue;
use crate::verdicts::isolation::{History, Level, Read, Update};

/// Appends to lists.
const APPENDS: Form = Form {
    word: "append",
    shape: "transactions of [:append key element] and [:r key nil]",
    once: "each element of a list once",
};

pub(super) fn check(steps: &[Step], level: Level) -> Result<Judgement, Issue> {
    let mut keys = Keys::default();
    let appends = writes(steps, &mut keys, &APPENDS)?;
    let mut history = History {
        transactions: begun(steps),
        ..History::default()
    };
    let mut evidence = Vec::new();
    let mut longest: BTreeMap<u32, (&Step, &[Tree])> = BTreeMap::new();
    for (step, number) in steps
        .iter()
        .zip(0..)
        .filter(|(step, _)| step.end == End::Done)
    {
        // Elements that the transaction has appended itself, by key.
        let mut own: BTreeMap<u32, usize> = BTreeMap::new();
        for (word, key, value) in parts(step)? {
            let key = keys.number(key);
            if word == "append" {
                *own.entry(key).or_default() += 1;
                continue;
            }
            let list = value
                .list()
                .ok_or_else(|| unfit(step, "a list as the value of a read"))?;
            let known = longest.entry(key).or_insert((step, list));
            if !agree(known.1, list) {
                let other = known.0;
                let says = format!(
                    "Lines {} and {} read lists of a key of which neither is the beginning of the other.",
                    other.line, step.line
                );
                evidence.push(Fault::shown_by(&[other, step], says));
            }
            if list.len() > known.1.len() {
                *known = (step, list);
            }
            let mine = own.get(&key).copied().unwrap_or_default();
            let Some(before) = list.len().checked_sub(mine) else {
                let says = format!("Line {} does not read its own appends.", step.line);
                evidence.push(Fault::shown_by(&[step], says));
                continue;
            };
            match read(&appends, key, &list[..before]) {
                Ok(read) => history.transactions[number as usize].reads.push(read),
                Err(element) => {
                    let line = step.line;
                    let says = format!("Line {line} reads {element}, which nobody appended.");
                    evidence.push(Fault::shown_by(&[step], says));
                }
            }
        }
    }
    for (key, (_, list)) in longest {
        let (writers, unread) = order(&appends, key, list, steps);
        let (item, before) = (key, writers.last().copied());
        let later = unread.into_iter().take(UNORDERED);
        history
            .updates
            .extend(later.map(|by| Update { item, before, by }));
        history.versions.insert(key, writers);
    }
    Ok(judged(steps, &keys, &history, evidence, level))
}

/// True if one of two lists is the beginning of the other.
fn agree(one: &[Tree], other: &[Tree]) -> bool {
    one.iter().zip(other).all(|(one, other)| one == other)
}

/// A transaction's read of others, from the last element that is not its own; an error is an element that nobody appended.
fn read(appends: &Writes<'_>, item: u32, list: &[Tree]) -> Result<Read, String> {
    let Some(last) = list.last() else {
        return Ok(Read {
            item,
            writer: None,
            intermediate: false,
        });
    };
    let append = last
        .leaf()
        .and_then(|element| appends.get(&(item, element)));
    let append = append.ok_or_else(|| last.leaf().map_or_else(String::new, Value::to_string))?;
    Ok(Read {
        item,
        writer: Some(append.by),
        intermediate: !append.is_last,
    })
}

/// The transactions that wrote a key: those that were read, in their order, and the others.
fn order(
    appends: &Writes<'_>,
    key: u32,
    list: &[Tree],
    steps: &[Step],
) -> (Vec<u32>, BTreeSet<u32>) {
    let elements = list
        .iter()
        .filter_map(|element| Some((key, element.leaf()?)));
    let mut writers: Vec<u32> = elements
        .filter_map(|place| appends.get(&place))
        .map(|append| append.by)
        .collect();
    writers.dedup();
    let read: BTreeSet<u32> = writers.iter().copied().collect();
    let own = appends
        .range((key, &Value::Nil)..)
        .take_while(|((other, _), _)| *other == key);
    let unread: BTreeSet<u32> = own
        .map(|(_, append)| append.by)
        .filter(|by| !read.contains(by) && steps[*by as usize].end == End::Done)
        .collect();
    (writers, unread)
}
