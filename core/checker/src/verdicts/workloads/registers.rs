//! Checks transactions that write and read registers. Every write to a key has a unique value, so each read identifies its writer.
//!
//! ```text
//! T1: write x 1       T2: read x -> 1, write x 2        T2 wrote x after T1
//!                     T3: write x 3                     a blind write: its position must be searched
//! ```
//!
//! Source: Kingsbury and Alvaro 2020, "Elle", section 5.

use netsplit_base::params::Issue;

use super::analysis::{Analysis, Read, WorkloadSyntax};
use super::anomalies::{Anomaly, AnomalyKind};
use super::{WorkloadOperation, WorkloadVerdict, invalid_value_error};
use crate::history::Value;
use crate::history::workload::End;
use crate::verdicts::isolation::IsolationLevel;
use crate::verdicts::linearizability::Options;

const SYNTAX: WorkloadSyntax = WorkloadSyntax {
    write_name: "w",
    expected_format: "transactions of [:w key value] and [:r key nil]",
    uniqueness_rule: "a unique value for each write to a key",
};

pub(super) fn check(
    steps: &[WorkloadOperation],
    level: IsolationLevel,
    options: &Options,
) -> Result<(WorkloadVerdict, Vec<String>), Issue> {
    let (mut analysis, mut reads) = Analysis::new(steps, level, &SYNTAX)?;
    reads.retain(|read| !options.ignores_read_of(read.value.leaf()));
    for read in &reads {
        let value = read.value.leaf();
        let value = value.ok_or_else(|| {
            invalid_value_error(analysis.step(read.reader), "a single register value")
        })?;
        // If the initial value is also written, a read of that value is ambiguous.
        if *value == options.initial
            && read.own_write.is_none()
            && let Some(id) = analysis.find_write(read.key, value)
            && let writer = analysis.write_by_id(id).writer
            && writer != read.reader
            && analysis.step(writer).end != End::Failed
        {
            let line = analysis.step(read.reader).line;
            let expected =
                format!("a value other than the initial {value}, which line {line} reads");
            return Err(invalid_value_error(analysis.step(writer), &expected));
        }
        if let Err(anomaly) = check_read(&mut analysis, read, value, &options.initial) {
            analysis.anomalies.add(anomaly);
        }
    }
    Ok(analysis.finish(!reads.is_empty(), options.steps))
}

fn check_read<'a>(
    analysis: &mut Analysis<'a>,
    read: &Read<'a>,
    value: &'a Value,
    initial: &Value,
) -> Result<(), Anomaly> {
    if let Some(own_value) = read.own_write.map(|id| analysis.write_by_id(id).value) {
        return if own_value == value {
            Ok(())
        } else {
            Err(read.anomaly(AnomalyKind::Internal, &format!("after writing {own_value}")))
        };
    }
    if value == initial {
        return analysis.record_read_version(read, None);
    }
    let id = analysis.find_write(read.key, value);
    let id =
        id.ok_or_else(|| read.anomaly(AnomalyKind::GarbageRead, "which no transaction wrote"))?;
    analysis.check_visible(read, id)?;
    analysis.record_read_version(read, Some(id))
}
