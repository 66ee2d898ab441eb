//! Tests the checker on Porcupine and Knossos histories with known verdicts.

use std::fs;
use std::path::Path;

use super::*;
use crate::shared_data;
use crate::verdicts::guarantees::{self, Guarantee};

fn check_file(file: &Path, options: &Options) -> CheckOutcome {
    let history = crate::history::read(&fs::read(file).unwrap())
        .unwrap_or_else(|issue| panic!("{}: {issue}", file.display()));
    let finding = check(&history, options).unwrap();
    if let Some(violation) = &finding.violation {
        assert!(violation.minimal, "{}", file.display());
    }
    finding.holds
}

/// Reads each history's file name and expected verdict from an `expected.csv`. `column` is the index of the verdict column.
fn expected_verdicts(csv: &Path, column: usize) -> Vec<(String, CheckOutcome)> {
    let text = fs::read_to_string(csv).unwrap();
    let parse_row = |line: &str| {
        let cells: Vec<&str> = line.split(',').collect();
        let holds = if cells[column] == "true" { CheckOutcome::Yes } else { CheckOutcome::No };
        (cells[0].to_owned(), holds)
    };
    text.lines().skip(1).map(parse_row).collect()
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_etcd_verdicts_match() {
    let folder = shared_data::path("porcupine");
    let rows = expected_verdicts(&folder.join("expected.csv"), 1);
    assert_eq!(rows.len(), 52);
    for (file, expected) in rows {
        assert_eq!(check_file(&folder.join(&file), &Options::default()), expected, "{file}");
    }
}

/// Linearizability implies sequential consistency, so the check may be inconclusive but must never fail.
#[test]
#[ignore = "needs the shared data"]
fn shared_data_linearizable_etcd_histories_are_sequential() {
    let folder = shared_data::path("porcupine");
    let options = Options { steps: 100_000, ..Options::default() };
    let rows = expected_verdicts(&folder.join("expected.csv"), 1);
    let linearizable = rows.iter().filter(|(_, expected)| *expected == CheckOutcome::Yes);
    let verdicts = linearizable.map(|(file, _)| {
        let text = fs::read(folder.join(file)).unwrap();
        let history = crate::history::read(&text).unwrap();
        let finding = guarantees::check(&history, &options, Guarantee::Sequential);
        let holds = finding.unwrap().holds;
        assert_ne!(holds, CheckOutcome::No, "{file}");
        holds
    });
    let pass_count = verdicts.filter(|holds| *holds == CheckOutcome::Yes).count();
    assert!(pass_count > 5, "{pass_count}");
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_key_value_verdicts_match() {
    let folder = shared_data::path("porcupine/kv");
    let options = Options { model: Model::KeyValue, ..Options::default() };
    for file in ["c01-ok.txt", "c01-bad.txt", "c10-ok.txt", "c10-bad.txt"] {
        let expected = if file.ends_with("ok.txt") { CheckOutcome::Yes } else { CheckOutcome::No };
        assert_eq!(check_file(&folder.join(file), &options), expected, "{file}");
    }
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_knossos_verdicts_match() {
    let folder = shared_data::path("knossos");
    let options = Options {
        initial: Value::Int(0),
        nil: Nil::Unknown,
        failed_cas: FailedCas::NoEffect,
        ..Options::default()
    };
    let rows = expected_verdicts(&folder.join("expected.csv"), 3);
    assert!(rows.len() >= 60);
    for (file, expected) in rows {
        assert_eq!(check_file(&folder.join(&file), &options), expected, "{file}");
    }
}
