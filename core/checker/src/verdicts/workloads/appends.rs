//! Transactions that append to lists. Every element of a list is unique, so a read shows the order of all writes before it.
//!
//! ```text
//! T1: append x 1      T2: append x 2, read y -> []      T3: read x -> [1 2]      so T1 wrote x before T2
//! ```
//!
//! Every element of every read is validated. Appends that no read shows follow the longest list, in an unknown order.
//! Source: Kingsbury and Alvaro 2020, "Elle", section 4.

use netsplit_base::params::Issue;

use super::analysis::{Analysis, Read, Syntax, WriteId};
use super::anomalies::{Anomaly, Kind};
use super::{Judgement, Step, Tree, invalid_value_error};
use crate::history::workload::End;
use crate::verdicts::isolation::IsolationLevel;
use crate::verdicts::linearizability::Options;

const SYNTAX: Syntax = Syntax {
    write: "append",
    shape: "transactions of [:append key element] and [:r key nil]",
    unique: "a unique element for each append to a list",
};

/// The longest valid read of a key so far.
#[derive(Clone, Default)]
struct Longest {
    reader: u32,
    appends: Vec<WriteId>,
}

struct Lists<'a> {
    analysis: Analysis<'a>,
    longest: Vec<Longest>,
    /// For each append, the number of the latest read that contains it.
    last_seen: Vec<usize>,
}

pub(super) fn check(
    steps: &[Step],
    level: IsolationLevel,
    options: &Options,
) -> Result<(Judgement, Vec<String>), Issue> {
    let (analysis, mut reads) = Analysis::new(steps, level, &SYNTAX)?;
    reads.retain(|read| !options.ignores(read.value.leaf()));
    let mut lists = Lists {
        longest: vec![Longest::default(); analysis.versions.len()],
        last_seen: vec![0; analysis.writes.len()],
        analysis,
    };
    let mut damaged_keys = Vec::new();
    for (number, read) in (1..).zip(&reads) {
        let step = lists.analysis.step(read.reader);
        let list = read.value.list();
        let list =
            list.ok_or_else(|| invalid_value_error(step, "a list as the value of a read"))?;
        if let Err(anomaly) = lists.check_read(read, list, number) {
            damaged_keys.push(read.key as usize);
            lists.analysis.anomalies.add(anomaly);
        }
    }
    let mut analysis = lists.analysis;
    for (key, longest) in lists.longest.iter().enumerate() {
        let appends = longest.appends.iter();
        let mut writers: Vec<u32> = appends.map(|id| analysis.write(*id).writer).collect();
        writers.dedup();
        analysis.versions[key].ordered = writers;
    }
    // A key with an invalid read has no reliable version order, and would only add misleading cycles.
    for key in damaged_keys {
        analysis.versions[key].ordered.clear();
        analysis.versions[key].reads.clear();
    }
    Ok(analysis.finish(!reads.is_empty(), options.steps))
}

impl<'a> Lists<'a> {
    fn check_read(
        &mut self,
        read: &Read<'a>,
        list: &'a [Tree],
        number: usize,
    ) -> Result<(), Anomaly> {
        let mut appends = self.resolve(read, list, number)?;
        let analysis = &self.analysis;
        if let Some(prior_write) = read.own_write.filter(|id| appends.last() != Some(id)) {
            let appended = analysis.write(prior_write).value;
            let text = format!("which does not end with its own append of {appended}");
            return Err(read.anomaly(Kind::Internal, &text));
        }
        if analysis.allows_dirty_reads() {
            // The other elements may have been rolled back since.
            appends.retain(|id| analysis.step(analysis.write(*id).writer).end == End::Done);
        }
        self.check_atomic(read, &appends)?;
        let mut latest_first = appends.iter().rev().copied();
        let foreign = latest_first.find(|id| analysis.write(*id).writer != read.reader);
        self.check_prefix(read, appends)?;
        self.analysis.observe(read, foreign)
    }

    /// The append of each element, if all are distinct and could be visible.
    fn resolve(
        &mut self,
        read: &Read<'a>,
        list: &'a [Tree],
        number: usize,
    ) -> Result<Vec<WriteId>, Anomaly> {
        let mut expected = self.longest[read.key as usize].appends.iter().copied();
        let mut appends = Vec::with_capacity(list.len());
        for element in list {
            let id = element.leaf().and_then(|value| {
                // Most elements repeat the longest list, which saves the look-up.
                let same = (expected.next()).filter(|id| self.analysis.write(*id).value == value);
                same.or_else(|| self.analysis.write_of(read.key, value))
            });
            let Some(id) = id else {
                let text = format!("but no transaction appended {element}");
                return Err(read.anomaly(Kind::GarbageRead, &text));
            };
            if std::mem::replace(&mut self.last_seen[id as usize], number) == number {
                let text = format!("but {element} was appended only once");
                return Err(read.anomaly(Kind::DuplicateElements, &text));
            }
            self.analysis.check_visible(read, id)?;
            appends.push(id);
        }
        Ok(appends)
    }

    /// Checks that the appends of each transaction are adjacent, in its order, and complete unless the list ends with them.
    fn check_atomic(&self, read: &Read<'_>, appends: &[WriteId]) -> Result<(), Anomaly> {
        let mut before = None;
        for &id in appends {
            let append = self.analysis.write(id);
            let unfinished = before.map(|before| self.analysis.write(before));
            let unfinished =
                unfinished.filter(|write| !write.is_final && write.writer != append.writer);
            if let Some(unfinished) = unfinished {
                let line = self.analysis.step(unfinished.writer).line;
                let text = format!(
                    "where {} interrupts the elements appended by the transaction on line {line}",
                    append.value
                );
                return Err(read.anomaly_with(Kind::DirtyWrite, unfinished.writer, &text));
            }
            if let Some(previous) = append.previous.filter(|id| Some(*id) != before) {
                let line = self.analysis.step(append.writer).line;
                let (previous, value) = (self.analysis.write(previous).value, append.value);
                let text = format!("but line {line} appended {previous} directly before {value}");
                return Err(read.anomaly_with(Kind::IncompatibleOrder, append.writer, &text));
            }
            before = Some(id);
        }
        Ok(())
    }

    /// Checks that one of this list and the longest list is a prefix of the other, and keeps the longer.
    fn check_prefix(&mut self, read: &Read<'_>, appends: Vec<WriteId>) -> Result<(), Anomaly> {
        let longest = &mut self.longest[read.key as usize];
        let mut pairs = appends.iter().zip(&longest.appends);
        if let Some((actual, expected)) = pairs.find(|(actual, expected)| actual != expected) {
            let [actual, expected] = [actual, expected].map(|id| self.analysis.write(*id).value);
            let line = self.analysis.step(longest.reader).line;
            let text = format!(
                "with {actual} at the list position where the transaction on line {line} read {expected}"
            );
            return Err(read.anomaly_with(Kind::IncompatibleOrder, longest.reader, &text));
        }
        if appends.len() > longest.appends.len() {
            let reader = read.reader;
            *longest = Longest { reader, appends };
        }
        Ok(())
    }
}
