//! Verdicts on collections of histories with known results.

use super::*;

/// Histories modelled on public bug reports, each with its expected exit code.
const BUG_REPORT_HISTORIES: [(&str, i32); 17] = [
    ("call-and-return.json", 0),
    ("completion-contradicts.jsonl", 2),
    ("equal-times-other-order.jsonl", 0),
    ("equal-times.jsonl", 0),
    ("failed-cas-with-error.edn", 0),
    ("failed-cas-with-error.jsonl", 0),
    ("independent-cas.edn", 0),
    ("independent-failed-cas.edn", 1),
    ("independent-tuples.edn", 0),
    ("integers-beyond-64-bits.jsonl", 1),
    ("json-array.json", 0),
    ("map-order.edn", 0),
    // This history has one write and no reads, so it is inconclusive.
    ("metadata.edn", 3),
    ("read-without-value.jsonl", 2),
    ("set-order.edn", 0),
    ("time-behind-index.edn", 1),
    ("two-infinities.edn", 0),
];

#[test]
#[ignore = "needs the shared data"]
fn shared_data_field_history_verdicts_match() {
    let folder = crate::shared_data::path("field/histories");
    let path = |name: &str| folder.join(name).display().to_string();
    for (name, code) in BUG_REPORT_HISTORIES {
        let output = netsplit(&["check", &path(name)]);
        assert_eq!(output.exit_code, code, "{name}\n{}{}", output.stdout, output.stderr);
    }
    let file_count = fs::read_dir(&folder).expect("it can be listed").count();
    assert_eq!(file_count, BUG_REPORT_HISTORIES.len(), "each file has its answer");
    let output = netsplit(&["check", &path("read-without-value.jsonl"), "--read-value", "result"]);
    assert_eq!(output.exit_code, 0, "{}{}", output.stdout, output.stderr);
    let set_output =
        netsplit(&["check", &path("set-order.edn"), "--initial", "#{3 2 1}", "--json"]);
    assert_eq!(set_output.json()["initial"], "#{1 2 3}");
}

/// Histories in which every operation failed. Knossos calls them linearizable; they are inconclusive here.
const ALL_FAILED_HISTORIES: [&str; 2] = [
    "cas-register/good/mongodb-v0-ack-rollback-9.edn",
    "cas-register/good/mongodb-v0-ack-rollback-10.edn",
];

/// Checks every row of the expected.csv of a folder; `column` has the expected verdict.
fn assert_verdicts(folder: &Path, column: usize, options: &[&str]) {
    let rows = fs::read_to_string(folder.join("expected.csv")).expect("a list of answers");
    assert!(rows.lines().count() > 50, "{}", folder.display());
    for row in rows.lines().skip(1) {
        let cells: Vec<&str> = row.split(',').collect();
        let path = folder.join(cells[0]);
        let expected_code = if ALL_FAILED_HISTORIES.contains(&cells[0]) {
            3
        } else {
            i32::from(cells[column] != "true")
        };
        let path = path.to_str().expect("the path is UTF-8");
        let output = netsplit(&[&["check", path], options].concat());
        assert_eq!(output.exit_code, expected_code, "{row}\n{}{}", output.stdout, output.stderr);
    }
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_etcd_verdicts_match() {
    assert_verdicts(&crate::shared_data::path("porcupine"), 1, &[]);
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_key_value_verdicts_match() {
    let folder = crate::shared_data::path("porcupine/kv");
    let mut verdict_counts = [0, 0];
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let path = path.to_str().unwrap();
        let is_bad = path.ends_with("bad.txt");
        let output = netsplit(&["check", path, "--model", "kv"]);
        assert_eq!(output.exit_code, i32::from(is_bad), "{path}\n{}", output.stderr);
        verdict_counts[usize::from(is_bad)] += 1;
    }
    assert!(!verdict_counts.contains(&0), "good and bad histories: {verdict_counts:?}");
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_knossos_verdicts_match() {
    assert_verdicts(&crate::shared_data::path("knossos"), 3, &KNOSSOS_FLAGS);
}
