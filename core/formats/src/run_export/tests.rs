//! Tests that each export is valid in its target format.

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::history;
use netsplit_checker::verdicts::linearizability::{self, Options};
use netsplit_labs::presets;
use netsplit_scenario::runner;

use super::*;

fn run_lab(id: &str, seed: u32) -> Run {
    runner::run(&presets::find(id).unwrap().document(), seed).unwrap()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_exported_history_gets_the_same_verdict_as_its_run() {
    let mut verdicts = Vec::new();
    for (id, seed) in [
        ("start", 1),
        ("quorum", 1),
        ("quorum", 2),
        ("raft-partition", 1),
        ("leader-follower", 1),
        ("backoff-contention", 1),
    ] {
        let run = run_lab(id, seed);
        let verdict = run.summary.verdict("linearizable").unwrap().holds;
        let histories = [Format::Edn, Format::Jsonl]
            .map(|format| history::read(format.write(&run).unwrap().as_bytes()).unwrap());
        assert_eq!(histories[0], histories[1], "{id}");
        let check_result = linearizability::check(&histories[0], &Options::default()).unwrap();
        assert_eq!(check_result.holds, verdict, "{id} on seed {seed}");
        verdicts.push(verdict);
    }
    assert!(
        verdicts.contains(&CheckOutcome::Yes) && verdicts.contains(&CheckOutcome::No),
        "{verdicts:?}"
    );
}

#[test]
fn charts_export_as_csv_rows() {
    let csv = Format::Csv.write(&run_lab("start", 1)).unwrap();
    let mut rows = csv.lines();
    assert_eq!(rows.next(), Some("seconds,chart,line,value"));
    assert!(rows.clone().count() > 100);
    assert!(rows.all(|row| row.rsplit(',').next().unwrap().parse::<f64>().is_ok()));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_perfetto_span_has_an_end_event() {
    let run = run_lab("start", 1);
    let trace: serde_json::Value =
        serde_json::from_str(&Format::Perfetto.write(&run).unwrap()).unwrap();
    let events = trace["traceEvents"].as_array().unwrap();
    let count = |phase: &str| events.iter().filter(|event| event["ph"] == phase).count();
    assert_eq!(count("b"), run.recording.operations.len() + run.recording.store_calls.len());
    assert_eq!(count("b"), count("e"));
    assert!(count("C") > 0 && count("X") > 0);
}

#[test]
fn topology_exports_as_a_mermaid_flowchart() {
    let text = Format::Mermaid.write(&run_lab("start", 1)).unwrap();
    assert!(text.starts_with("flowchart LR\n"));
    assert_eq!(text.matches(" --> ").count(), 3);
    assert!(text.contains("[(\""), "{text}");
}

#[test]
fn csv_cells_cannot_inject_formulas() {
    for (text, expected) in [
        ("=SUM(A1)", "'=SUM(A1)"),
        (" @x", "' @x"),
        ("-1+A1", "'-1+A1"),
        ("+a,b", "\"'+a,b\""),
        ("a;=b", "\"a;=b\""),
        ("-1.5", "-1.5"),
        ("shop->db", "shop->db"),
    ] {
        assert_eq!(cell(text), expected);
    }
}

#[test]
fn markdown_markup_is_escaped() {
    let escaped = markdown_text("~~a~~ &copy; $x$\n[b](c)");
    assert_eq!(escaped, r"\~\~a\~\~ \&copy; \$x\$ \[b\](c)");
}
