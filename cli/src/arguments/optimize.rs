//! Arguments of `optimize`.

use std::path::PathBuf;

use clap::Args;
use netsplit_analysis::experiment::optimize::Options;
use netsplit_analysis::experiment::space::Axis;

use super::search::parse_job_count;
use super::{Selection, parse_seed_count};

/// Finds the cheapest design that meets the SLOs.
#[derive(Args)]
#[command(
    after_help = "Each combination of values runs once, to find the Pareto frontier of cost and latency. Designs then run on shared seeds, cheapest
first, and are dropped as soon as they fail. The cheapest remaining design must also pass on new seeds, or the search continues.
A run passes if `netsplit run` would exit with 0 and no backlog keeps growing.
Among designs of equal cost, the first in the order of --over wins.

Examples:
  netsplit optimize mine.json --over nodes.app.replicas=1..40
  netsplit optimize mine.json --over nodes.app.replicas=1..40 --over 'calls.lb->app.retry.attempts=1..3'
  netsplit optimize mine.json --over nodes.app.autoscale.target=40%..90%:10% --pass-rate 90%
  netsplit optimize mine.json --over nodes.app.replicas=1..40 --json | jq .winner.settings

Exit codes: 0 if a design was confirmed, 1 if every design failed, 2 if the input is invalid, 3 if an inconclusive design might be the
cheapest."
)]
pub(crate) struct Optimize {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// A parameter to vary and its values: a list (a=1,2,5), a range (a=1..40) or a range with a step (a=100ms..900ms:200ms); may be
    /// repeated. A long range with a unit or fractions and no step is sampled at ten points.
    #[arg(long, value_name = "NAME=VALUES", value_parser = Axis::parse, required = true)]
    pub(crate) over: Vec<Axis>,
    /// Screens designs on N shared seeds, starting at --seed.
    #[arg(long, value_name = "N", value_parser = parse_seed_count, default_value_t = Options::default().seeds, allow_negative_numbers = true)]
    seeds: u32,
    /// Confirms the winner on N fresh seeds.
    #[arg(long, value_name = "N", value_parser = parse_seed_count, default_value_t = Options::default().confirmation_seeds, allow_negative_numbers = true)]
    confirm: u32,
    /// Percentage of runs that must pass, on the shared seeds and again on the fresh seeds.
    #[arg(long, value_name = "PERCENT", value_parser = percentage, default_value = "100%")]
    pass_rate: f64,
    /// The metric to minimize.
    #[arg(long, value_name = "METRIC", default_value_t = Options::default().minimize)]
    minimize: String,
    /// The latency metric of the Pareto frontier. Defaults to the first latency metric with an SLO, or else p99.
    #[arg(long, value_name = "METRIC")]
    latency: Option<String>,
    /// Number of parallel runs. Defaults to one per core.
    #[arg(long, value_name = "N", value_parser = parse_job_count, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// Also writes the frontier chart to a file as SVG.
    #[arg(long, value_name = "FILE")]
    pub(crate) svg: Option<PathBuf>,
    /// Prints JSON. Values are in seconds, ratios from 0 to 1, dollars and counts.
    #[arg(long)]
    pub(crate) json: bool,
}

impl Optimize {
    /// The optimizer's options.
    pub(crate) fn options(&self, first_seed: u32) -> Options {
        let mut options = Options::default();
        options.first_seed = first_seed;
        options.seeds = self.seeds;
        options.confirmation_seeds = self.confirm;
        options.pass_rate = self.pass_rate;
        options.minimize.clone_from(&self.minimize);
        options.latency.clone_from(&self.latency);
        options
    }

    /// The shell command that runs the scenario with further settings. `None` if an argument cannot be quoted.
    pub(crate) fn shell_command(&self, settings: &[(String, String)]) -> Option<String> {
        let Selection { source, set, seed } = &self.selection;
        let mut words = vec!["netsplit".to_owned(), "run".to_owned(), source.clone()];
        for (name, value) in set.iter().chain(settings) {
            words.extend(["--set".to_owned(), format!("{name}={value}")]);
        }
        if let Some(seed) = seed {
            words.extend(["--seed".to_owned(), seed.to_string()]);
        }
        shlex::try_join(words.iter().map(String::as_str)).ok()
    }
}

/// Parses a percentage such as `90%`, or a ratio such as `0.9`.
fn percentage(text: &str) -> Result<f64, String> {
    let ratio = match text.strip_suffix('%') {
        Some(number) => number.trim().parse().map(|percent: f64| percent / 100.0),
        None => text.parse(),
    };
    let ratio = ratio.ok().filter(|ratio| Options::PASS_RATES.contains(ratio));
    ratio.ok_or_else(|| "expected a percentage from 1% to 100%, such as 90%".to_owned())
}
