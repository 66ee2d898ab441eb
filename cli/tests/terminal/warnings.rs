//! Every output format shows the warnings on passed SLOs and the cost of incidents.

use std::fs;

use serde_json::json;

use crate::doc_pages::pages;
use crate::harness::{
    CliOutput, netsplit, run_with_stdin, scenario_with_value, small_scenario, write_temp_file,
};

const SAMPLE_WARNING: &str = "The sample is too small to confirm this SLO.";

/// Runs a command on the small scenario, whose 100 requests cannot confirm 99 %.
fn run_small_sample(arguments: &[&str]) -> CliOutput {
    run_with_stdin(arguments, small_scenario().to_string().as_bytes())
}

#[test]
fn a_warning_follows_its_slo_and_does_not_change_the_exit_code() {
    let [junit, markdown] = ["warning.xml", "warning.md"].map(|name| write_temp_file(name, b""));
    // Further seeds would confirm the pass.
    assert!(!run_small_sample(&["run", "-"]).stdout.contains("warning:"));
    let run = |flags: &[&str]| run_small_sample(&[&["run", "-", "--no-diagnosis"], flags].concat());
    let text = run(&["--junit", &junit, "--markdown", &markdown]);
    assert_eq!(text.exit_code, 0, "{}", text.stderr);
    let mut lines = text.stdout.lines();
    lines.find(|line| line.contains("passed  availability >= 99%"));
    let next_line = lines.next().expect("a line follows").trim_start();
    assert!(next_line.starts_with(&format!("warning: {SAMPLE_WARNING}")), "{}", text.stdout);

    let slo = &run(&["--json"]).json()["objectives"][0];
    assert_eq!(slo["holds"], "yes");
    assert!(slo["warnings"][0].as_str().unwrap().starts_with(SAMPLE_WARNING));

    let junit = fs::read_to_string(junit).unwrap();
    assert!(junit.contains(&format!("<system-out>Warning: {SAMPLE_WARNING}")), "{junit}");
    assert!(!junit.contains("<failure") && !junit.contains("<error"));

    let markdown = fs::read_to_string(markdown).unwrap();
    let mut rows = markdown.lines();
    let row = rows.find(|row| row.starts_with("| passed, with a **warning** | availability"));
    assert!(row.is_some_and(|row| row.contains("too small")), "{markdown}");
}

#[test]
fn claims_pool_their_seeds() {
    // Confirming 99 % takes 299 requests without a failure.
    let warnings = |seeds| {
        run_small_sample(&["claims", "-", "--json", "--seeds", seeds]).json()[0]["warnings"].clone()
    };
    assert!(warnings("2")[0].as_str().unwrap().ends_with(" seeds."));
    assert_eq!(warnings("5"), json!([]));
}

#[test]
fn report_gives_the_cost_of_each_finding() {
    let scenario = scenario_with_value("/duration", json!("10s"));
    let report = |flags: &[&str]| {
        run_with_stdin(&[&["report", "-", "--fixes", "0"], flags].concat(), scenario.as_bytes())
    };
    let json = report(&["--json"]).json();
    let findings = json["findings"].as_array().unwrap();
    assert!(!findings.is_empty());
    for finding in findings {
        assert_eq!(finding["incident"]["slo"], "availability >= 99%");
    }
    // One of two replicas is down for a third of the 9 s that are measured.
    let outage_seconds = findings[0]["incident"]["outage_seconds"].as_f64().unwrap();
    assert!((1.2..1.8).contains(&outage_seconds), "{outage_seconds}");
    let text = report(&[]).stdout;
    assert!(text.contains("such incidents a year"), "{text}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_scenarios_of_the_manual_get_no_warning() {
    for page in pages() {
        for (_, text) in page.blocks.iter().filter(|block| block.0 == "json") {
            let output = run_with_stdin(&["run", "-"], text.as_bytes());
            assert!(!output.stdout.contains("warning:"), "{}: {}", page.path, output.stdout);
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
