//! Checks transactions that append to lists. List elements are unique, so a read reveals the order of all earlier appends.
//!
//! ```text
//! T1: append x 1      T2: append x 2, read y -> []      T3: read x -> [1 2]      so T1 wrote x before T2
//! ```
//!
//! Every element of every read is validated. Appends that appear in no read are placed after the longest observed list, in an unknown order. Source:
//! Kingsbury and Alvaro 2020, "Elle", section 4.

use netsplit_base::params::Issue;

use super::analysis::{Analysis, Read, WorkloadSyntax, WriteId};
use super::anomalies::{Anomaly, AnomalyKind};
use super::{Tree, WorkloadOperation, WorkloadVerdict, invalid_value_error};
use crate::history::workload::End;
use crate::verdicts::isolation::IsolationLevel;
use crate::verdicts::linearizability::Options;

const SYNTAX: WorkloadSyntax = WorkloadSyntax {
    write_name: "append",
    expected_format: "transactions of [:append key element] and [:r key nil]",
    uniqueness_rule: "a unique element for each append to a list",
};

/// The longest valid read of a key so far.
#[derive(Clone, Default)]
struct LongestRead {
    reader: u32,
    appends: Vec<WriteId>,
}

struct ListChecker<'a> {
    analysis: Analysis<'a>,
    longest_reads: Vec<LongestRead>,
    /// For each append, the number of the latest read that contains it.
    last_seen: Vec<usize>,
}

pub(super) fn check(
    steps: &[WorkloadOperation],
    level: IsolationLevel,
    options: &Options,
) -> Result<(WorkloadVerdict, Vec<String>), Issue> {
    let (analysis, mut reads) = Analysis::new(steps, level, &SYNTAX)?;
    reads.retain(|read| !options.ignores_read_of(read.value.leaf()));
    let mut checker = ListChecker {
        longest_reads: vec![LongestRead::default(); analysis.versions.len()],
        last_seen: vec![0; analysis.writes.len()],
        analysis,
    };
    let mut anomalous_keys = Vec::new();
    for (read_number, read) in (1..).zip(&reads) {
        let step = checker.analysis.step(read.reader);
        let list = read.value.list();
        let list =
            list.ok_or_else(|| invalid_value_error(step, "a list as the value of a read"))?;
        if let Err(anomaly) = checker.check_read(read, list, read_number) {
            anomalous_keys.push(read.key as usize);
            checker.analysis.anomalies.add(anomaly);
        }
    }
    let mut analysis = checker.analysis;
    for (key, longest) in checker.longest_reads.iter().enumerate() {
        let appends = longest.appends.iter();
        let mut writers: Vec<u32> = appends.map(|id| analysis.write_by_id(*id).writer).collect();
        writers.dedup();
        analysis.versions[key].ordered = writers;
    }
    // A key with an invalid read has no reliable version order, and would only add misleading cycles.
    for key in anomalous_keys {
        analysis.versions[key].ordered.clear();
        analysis.versions[key].reads.clear();
    }
    Ok(analysis.finish(!reads.is_empty(), options.steps))
}

impl<'a> ListChecker<'a> {
    fn check_read(
        &mut self,
        read: &Read<'a>,
        list: &'a [Tree],
        read_number: usize,
    ) -> Result<(), Anomaly> {
        let mut appends = self.resolve_appends(read, list, read_number)?;
        let analysis = &self.analysis;
        if let Some(prior_write) = read.own_write.filter(|id| appends.last() != Some(id)) {
            let own_element = analysis.write_by_id(prior_write).value;
            let text = format!("which does not end with its own append of {own_element}");
            return Err(read.anomaly(AnomalyKind::Internal, &text));
        }
        if analysis.allows_dirty_reads() {
            // Keep only acknowledged appends, because the others may have been rolled back after this read.
            appends.retain(|id| analysis.step(analysis.write_by_id(*id).writer).end == End::Done);
        }
        self.check_atomic(read, &appends)?;
        let mut latest_first = appends.iter().rev().copied();
        let last_external_append =
            latest_first.find(|id| analysis.write_by_id(*id).writer != read.reader);
        self.check_prefix(read, appends)?;
        self.analysis.record_read_version(read, last_external_append)
    }

    /// Maps each list element to the append that wrote it. Fails if an element was never appended, is duplicated, or should not be visible.
    fn resolve_appends(
        &mut self,
        read: &Read<'a>,
        list: &'a [Tree],
        read_number: usize,
    ) -> Result<Vec<WriteId>, Anomaly> {
        let mut expected = self.longest_reads[read.key as usize].appends.iter().copied();
        let mut appends = Vec::with_capacity(list.len());
        for element in list {
            let id = element.leaf().and_then(|value| {
                // Most reads share a prefix with the longest list, so try its next element before searching the index.
                let prefix_match =
                    (expected.next()).filter(|id| self.analysis.write_by_id(*id).value == value);
                prefix_match.or_else(|| self.analysis.find_write(read.key, value))
            });
            let Some(id) = id else {
                let text = format!("but no transaction appended {element}");
                return Err(read.anomaly(AnomalyKind::GarbageRead, &text));
            };
            if std::mem::replace(&mut self.last_seen[id as usize], read_number) == read_number {
                let text = format!("but {element} was appended only once");
                return Err(read.anomaly(AnomalyKind::DuplicateElements, &text));
            }
            self.analysis.check_visible(read, id)?;
            appends.push(id);
        }
        Ok(appends)
    }

    /// Checks that each transaction's appends are adjacent and in program order. Only the list's last transaction may be incomplete.
    fn check_atomic(&self, read: &Read<'_>, appends: &[WriteId]) -> Result<(), Anomaly> {
        let mut preceding_id = None;
        for &id in appends {
            let append = self.analysis.write_by_id(id);
            let preceding_append = preceding_id.map(|write_id| self.analysis.write_by_id(write_id));
            let interrupted_append =
                preceding_append.filter(|write| !write.is_final && write.writer != append.writer);
            if let Some(interrupted_append) = interrupted_append {
                let line = self.analysis.step(interrupted_append.writer).line;
                let text = format!(
                    "where {} interrupts the elements appended by the transaction on line {line}",
                    append.value
                );
                return Err(read.anomaly_involving(
                    AnomalyKind::DirtyWrite,
                    interrupted_append.writer,
                    &text,
                ));
            }
            if let Some(previous) = append.previous.filter(|id| Some(*id) != preceding_id) {
                let line = self.analysis.step(append.writer).line;
                let previous = self.analysis.write_by_id(previous).value;
                let value = append.value;
                let text = format!("but line {line} appended {previous} directly before {value}");
                return Err(read.anomaly_involving(
                    AnomalyKind::IncompatibleOrder,
                    append.writer,
                    &text,
                ));
            }
            preceding_id = Some(id);
        }
        Ok(())
    }

    /// Checks that `appends` and the key's longest list so far agree on their common prefix, and keeps the longer list.
    fn check_prefix(&mut self, read: &Read<'_>, appends: Vec<WriteId>) -> Result<(), Anomaly> {
        let longest = &mut self.longest_reads[read.key as usize];
        let mut pairs = appends.iter().zip(&longest.appends);
        if let Some((actual, expected)) = pairs.find(|(actual, expected)| actual != expected) {
            let [actual, expected] =
                [actual, expected].map(|id| self.analysis.write_by_id(*id).value);
            let line = self.analysis.step(longest.reader).line;
            let text = format!(
                "with {actual} at the list position where the transaction on line {line} read {expected}"
            );
            return Err(read.anomaly_involving(
                AnomalyKind::IncompatibleOrder,
                longest.reader,
                &text,
            ));
        }
        if appends.len() > longest.appends.len() {
            let reader = read.reader;
            *longest = LongestRead { reader, appends };
        }
        Ok(())
    }
}
