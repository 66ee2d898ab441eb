//! Every output format shows the one outcome of an SLO, and the cost of incidents.

use std::fs;

use serde_json::json;

use crate::doc_pages::pages;
use crate::harness::{netsplit, run_with_stdin, write_temp_file};

#[test]
fn every_format_reads_the_outcome_of_the_further_seeds() {
    let store = "{ kind: store, replication: { mode: leader-follower, replicas: 2, lag: 200ms } }";
    let text = format!(
        "v: 1\nduration: 8s\nnodes: {{ users: {{ kind: client }}, db: {store} }}\nworkload: {{ users: {{ loop: open, to: db, rate: 20/s, mix: {{ reads: 50% }} }} }}\n\
        faults: [{{ fault: crash, target: \"leader:db\", at: 4.6s }}]\nslos: [nothing-lost]"
    );
    let run = |arguments: &[&str]| run_with_stdin(arguments, text.as_bytes());
    let json = run(&["run", "-", "--json"]).json();
    assert_eq!(
        (&json["summary"]["writes_lost"], &json["objectives"][0]["holds"]),
        (&json!(0.0), &json!("no"))
    );
    assert_eq!(json["diagnosis"][0]["slo"], "nothing-lost");
    let seed = json["objectives"][0]["failing_seed"].to_string();
    assert!(
        run(&["run", "-", "--json", "--seed", &seed]).json()["summary"]["writes_lost"].as_f64()
            > Some(0.0)
    );

    let [junit, markdown] = ["warning.xml", "warning.md"].map(|name| write_temp_file(name, b""));
    let output = run(&["run", "-", "--no-diagnosis", "--junit", &junit, "--markdown", &markdown]);
    assert_eq!(output.exit_code, 1);
    let [junit, markdown] = [junit, markdown].map(|file| fs::read_to_string(file).unwrap());
    assert!(junit.contains("<failure") && markdown.contains("failed"), "{junit}{markdown}");
    let picture = run(&["render", "-", "--stage"]).stdout;
    for text in [output.stdout, junit, markdown, picture] {
        assert!(text.contains(&format!("fails on seed {seed}")), "{text}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_scenarios_of_the_manual_get_no_warning() {
    for page in pages() {
        for (_, text) in page.blocks.iter().filter(|block| block.0 == "json") {
            let output = run_with_stdin(&["run", "-"], text.as_bytes());
            assert!(
                !output.stdout.contains("  inconclusive  "),
                "{}: {}",
                page.path,
                output.stdout
            );
        }
    }
}

/// The design takes 20 million events, so only `--full` runs it at its full load.
#[test]
fn the_full_size_design_gives_the_documented_counts() {
    let pages = pages();
    let page = pages.iter().find(|page| page.path == "docs/limits.md");
    let mut blocks = page.unwrap().blocks.iter();
    let design = blocks.find(|block| block.1.contains("rate: 50000/s")).unwrap();
    let path = write_temp_file("full-size.yaml", design.1.as_bytes());
    let mut arguments = vec!["run", &path, "--sample", "1000"];
    let is_full = std::env::var_os("NETSPLIT_FULL").is_some();
    if !is_full {
        arguments.extend(["--set", "global.load=0.01"]);
    }
    let output = netsplit(&arguments);
    assert_eq!(output.exit_code, 0, "{}{}", output.stdout, output.stderr);
    assert_eq!(output.stderr.contains("Still simulating"), is_full);
    for line in blocks.next().unwrap().1.lines().filter(|_| is_full) {
        assert!(output.stdout.contains(line), "{line}\n{}", output.stdout);
    }
}
