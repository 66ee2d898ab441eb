//! Arguments of `compare` and `sweep`, which run on many seeds.

use std::ops::Range;

use clap::{Args, ValueEnum};
use netsplit_analysis::experiment::space::Axis;

use super::search::parse_job_count;
use super::{SOURCE_HELP, Selection, parse_seed_count, parse_setting};

/// Compares two designs.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit compare metastable-retry --with attempts=1
  netsplit compare start --set rate=300/s --with nodes.app.replicas=4 --seeds 100
  netsplit compare before.json after.json --json

Both designs run on the same seeds, so small differences are detectable. A design counts as better or worse only if the
95 % confidence interval of the difference excludes zero.

Exit codes: 0 after a comparison, 2 if the input is invalid, 3 if a run was truncated or an SLO is inconclusive.")]
pub(crate) struct Compare {
    /// Design A.
    #[command(flatten)]
    pub(crate) selection: Selection,
    #[arg(value_name = "OTHER", help = format!("Design B, if it is another scenario. {SOURCE_HELP}"))]
    pub(crate) other: Option<String>,
    /// Changes a control or parameter in design B only, with the syntax of --set; may be repeated.
    #[arg(long, value_name = "NAME=VALUE", value_parser = parse_setting)]
    pub(crate) with: Vec<(String, String)>,
    /// Runs seeds 1 to N.
    #[arg(long, value_name = "N", value_parser = parse_seed_count, default_value = "30", allow_negative_numbers = true)]
    pub(crate) seeds: u32,
    /// Number of parallel runs. Defaults to one per core.
    #[arg(long, value_name = "N", value_parser = parse_job_count, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Prints every metric and verdict.
    #[arg(long)]
    pub(crate) verbose: bool,
}

/// Runs a design with several values of a setting.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit sweep start --over rate=100/s..500/s
  netsplit sweep hedged-requests --over after=5ms,20ms,100ms,1s --metric p99 --metric amplification
  netsplit sweep start --over rate=200/s,400/s --over nodes.app.replicas=2..4
  netsplit sweep mine.json --over nodes.app.replicas=1..8 --seeds 100 --output csv > replicas.csv
  netsplit sweep mine.json --over rate=10/s..900/s --output json --shard 2/4   part 2 of 4; JSON parts can be concatenated

Exit codes: 0 after a sweep, 2 if the input is invalid, 3 if a run was truncated or an SLO is inconclusive.")]
pub(crate) struct Sweep {
    /// The design.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// A parameter to vary and its values: a list (a=1,2,5), a range (a=1..5) or a range with a step (a=10..90:20). A long range
    /// without a step is sampled at ten points. Repeat it to run every combination.
    #[arg(long, value_name = "NAME=VALUES", value_parser = Axis::parse_sampled, required = true)]
    pub(crate) over: Vec<Axis>,
    /// Runs each value on seeds 1 to N.
    #[arg(long, value_name = "N", value_parser = parse_seed_count, default_value = "10", allow_negative_numbers = true)]
    pub(crate) seeds: u32,
    /// Number of parallel runs. Defaults to one per core.
    #[arg(long, value_name = "N", value_parser = parse_job_count, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// A metric to show; may be repeated. Defaults to availability, goodput and p99.
    #[arg(long = "metric", value_name = "NAME")]
    pub(crate) metrics: Vec<String>,
    /// Output format: a table of means, or one line per run.
    #[arg(long, value_enum, default_value = "text")]
    pub(crate) output: OutputFormat,
    /// Runs only part I of N, to split a sweep across machines.
    #[arg(long, value_name = "I/N", value_parser = parse_shard, default_value = "1/1")]
    pub(crate) shard: Shard,
    /// For the Python package: validates the sweep and prints its axes, seeds and metrics. Only the first run is simulated.
    #[arg(long, hide = true, conflicts_with_all = ["shard", "output"])]
    pub(crate) describe: bool,
    /// For the Python package: prints the JSON lines of these runs, counted from 0, with exactly the metrics of --metric.
    #[arg(long, hide = true, value_parser = batch, conflicts_with_all = ["shard", "output", "describe"])]
    pub(crate) batch: Option<Range<u32>>,
}

/// Form of results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum OutputFormat {
    /// A table of means.
    Text,
    /// Comma-separated values, one line per run.
    Csv,
    /// JSON, one line per run.
    Json,
}

/// The part of a sweep that `--shard I/N` selects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shard {
    number: usize,
    total: usize,
}

impl Shard {
    /// True if the run with this index belongs to the shard.
    pub(crate) fn contains_run(self, index: usize) -> bool {
        index % self.total + 1 == self.number
    }
}

fn batch(text: &str) -> Result<Range<u32>, String> {
    let bounds = text.split_once("..");
    let range = bounds.and_then(|(start, end)| Some(start.parse().ok()?..end.parse().ok()?));
    range.ok_or_else(|| "expected START..END, such as 0..100".to_owned())
}

fn parse_shard(text: &str) -> Result<Shard, String> {
    let numbers = text.split_once('/');
    let numbers = numbers.and_then(|(part, of)| Some((part.parse().ok()?, of.parse().ok()?)));
    let shard = numbers.map(|(part, of)| Shard { number: part, total: of });
    let shard = shard.filter(|shard| (1..=shard.total).contains(&shard.number));
    shard.ok_or_else(|| "expected I/N (shard I of N) with I from 1 to N, such as 2/4".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shards_partition_the_runs() {
        let shards = ["1/3", "2/3", "3/3"].map(|text| parse_shard(text).unwrap());
        assert!(
            (0..10).all(|index| {
                shards.iter().filter(|part| part.contains_run(index)).count() == 1
            })
        );
        for invalid_input in ["0/3", "4/3", "1/0", "1", "a/b", "-1/2"] {
            assert!(parse_shard(invalid_input).is_err(), "{invalid_input}");
        }
    }
}
