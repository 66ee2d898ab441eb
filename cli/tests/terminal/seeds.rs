//! `compare` and `sweep`.

use std::collections::BTreeSet;

use crate::harness::{netsplit, run_with_stdin, small_scenario};

fn run_on_scenario(arguments: &[&str]) -> crate::harness::CliOutput {
    run_with_stdin(arguments, small_scenario().to_string().as_bytes())
}

#[test]
fn compare_prints_what_matters_and_the_rest_on_request() {
    let arguments = ["compare", "-", "--with", "global.errors=30%", "--seeds", "4", "--verbose"];
    let short = run_on_scenario(&arguments[..6]).stdout;
    assert!(short.lines().count() <= 18 && !short.contains("goodput"), "{short}");
    assert!(short.contains(" = 0% wins on availability") && short.contains("\nWhy: "));
    assert!(run_on_scenario(&arguments).stdout.contains("goodput"));
}

#[test]
fn compare_separates_real_differences_from_noise() {
    let output =
        run_on_scenario(&["compare", "-", "--with", "rate=100/s", "--seeds", "5", "--json"]);
    assert_eq!(output.exit_code, 2, "there is no such control: {}", output.stdout);
    let change = "workload.users.rate=100/s";
    let output = run_on_scenario(&["compare", "-", "--with", change, "--seeds", "5", "--json"]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    let rows = output.json();
    let row = |name: &str| {
        let mut rows = rows.as_array().unwrap().iter();
        rows.find(|row| row["metric"] == name).unwrap().clone()
    };
    assert_eq!(row("offered")["differs"], true);
    assert!(row("offered")["difference"]["mean"].as_f64().unwrap() > 30.0);
    assert_eq!(row("availability")["differs"], false);
    assert_eq!(run_on_scenario(&["compare", "-"]).exit_code, 2, "there is nothing to compare with");
}

#[test]
fn a_sweep_shows_each_value() {
    let output = run_on_scenario(&[
        "sweep",
        "-",
        "--over",
        "replicas=2..4",
        "--seeds",
        "3",
        "--metric",
        "p99",
    ]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    let lines: Vec<_> = output.stdout.lines().collect();
    assert_eq!(lines.len(), 4, "{}", output.stdout);
    assert!(lines[0].contains("p99") && lines[3].ends_with("of 3"), "{}", output.stdout);
}

#[test]
fn a_sweep_reports_the_tipping_point_of_an_slo() {
    let output = run_on_scenario(&[
        "sweep",
        "-",
        "--over",
        "nodes.app.handlers.any.0.work=5ms,2s",
        "--seeds",
        "2",
    ]);
    let tipping_point = "On average, availability >= 99% passes at 5ms but fails at 2s.";
    assert!(output.stdout.contains(tipping_point), "{}{}", output.stdout, output.stderr);
}

#[test]
fn shard_outputs_combine_into_the_full_sweep() {
    let run = |shard| {
        let arguments = [
            "sweep",
            "-",
            "--over",
            "slots=1,2",
            "--seeds",
            "3",
            "--output",
            "json",
            "--shard",
            shard,
        ];
        let lines = run_on_scenario(&arguments).stdout;
        lines.lines().map(str::to_owned).collect::<BTreeSet<_>>()
    };
    let shards = [run("1/2"), run("2/2")];
    assert_eq!(shards.each_ref().map(BTreeSet::len), [3, 3]);
    assert_eq!(&shards[0] | &shards[1], run("1/1"));
}

#[test]
fn a_sweep_of_two_parameters_runs_every_combination() {
    let sweep = |flags: &str| {
        let line = format!("sweep - --seeds 2 --metric p99 {flags}");
        run_on_scenario(&line.split(' ').collect::<Vec<_>>()).stdout
    };
    let both_axes = "--over replicas=4,5 --over slots=1..3";
    let csv = sweep(&format!("{both_axes} --output csv"));
    let rows: Vec<_> = csv.lines().collect();
    assert_eq!(rows[0], "replicas,slots,seed,p99,violated,undecided");
    let one_axis_csv = sweep("--set replicas=5 --over slots=1..3 --output csv");
    let one_axis_rows: Vec<_> = one_axis_csv.lines().map(|row| format!("5,{row}")).collect();
    assert_eq!(rows[7..], one_axis_rows[1..]);
    let run_shard = |part: &str| {
        let lines = sweep(&format!("{both_axes} --output json --shard {part}"));
        lines.lines().map(str::to_owned).collect::<BTreeSet<_>>()
    };
    assert_eq!(run_shard("1/1").len(), 12);
    assert_eq!(&run_shard("1/2") | &run_shard("2/2"), run_shard("1/1"));
    let text = sweep(&format!("{both_axes} --metric availability"));
    assert!(text.contains("replicas=5: On average"), "{text}");
}

#[test]
fn the_interval_of_a_ratio_ends_at_100_percent() {
    let error_rate = "global.errors=2%";
    let sweep = run_on_scenario(&["sweep", "-", "--over", error_rate, "--seeds", "2"]).stdout;
    assert!(sweep.contains(" to 100 %)"), "{sweep}");
    let rows =
        run_on_scenario(&["compare", "-", "--with", error_rate, "--seeds", "2", "--json"]).json();
    assert_eq!(rows[0]["metric"], "availability");
    assert_eq!(rows[0]["b"]["interval"][1], 1.0);
}

#[test]
fn invalid_sweeps_are_refused() {
    for (arguments, message) in [
        (["--over", "nope=1..3"], "nope"),
        (["--over", "slots=3..1"], "an ascending range"),
        (["--over", "slots=0..3"], "slots"),
    ] {
        let output = netsplit(&[&["sweep", "start"], &arguments[..]].concat());
        assert_eq!(output.exit_code, 2, "{}", output.stdout);
        assert!(output.stderr.contains(message), "{}", output.stderr);
    }
    let unknown_metric = run_on_scenario(&["sweep", "-", "--over", "slots=1", "--metric", "nope"]);
    assert!(
        unknown_metric.exit_code == 2 && unknown_metric.stderr.contains("availability"),
        "{}",
        unknown_metric.stderr
    );
}
