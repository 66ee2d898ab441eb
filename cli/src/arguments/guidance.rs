//! Arguments of the commands that give advice.

use clap::Args;
use netsplit_analysis::guidance::guide::Need;

use super::{SOURCE_HELP, parse_setting};

/// Checks a scenario.
#[derive(Args)]
#[command(after_help = "Examples:
  netsplit lint mine.json
  netsplit lint mine.json --set nodes.app.replicas=5
  netsplit lint mine.json --json | jq '.[].path'
  netsplit lint mine.json --fix > fixed.json     apply the fixes that cause no regression

Lint runs the scenario. For each SLO or verdict that fails or is inconclusive, lint names the causes and searches for a fix that passes
on every seed.

Lint also finds common mistakes: calls without a timeout, a bulkhead or a circuit breaker, timeouts that outlive the caller, retries in every
layer, without jitter, without a budget, of client errors (4xx) or of writes that are not idempotent,
unbounded queues, an even number of voting replicas, stale reads where
fresh reads are required, payments on an eventually consistent store, a shared database, and call chains. Lint measures each fix on the same seeds as the
original design, and lists the most beneficial fixes first.

Exit codes: 0 if every setting has an effect, 1 if a setting has no effect, 2 if the scenario is invalid. A failed SLO does not change the exit code:
use `netsplit run` to gate a build on SLOs.")]
#[expect(clippy::struct_excessive_bools, reason = "each is an independent flag")]
pub(crate) struct Lint {
    #[arg(value_name = "FILE|-", help = SOURCE_HELP)]
    pub(crate) source: String,
    /// Sets a control ("rate=400/s") or a parameter by path ("nodes.app.replicas=4"); may be repeated.
    #[arg(long, value_name = "NAME=VALUE", value_parser = parse_setting)]
    pub(crate) set: Vec<(String, String)>,
    /// Prints every finding. By default, one finding stands for three or more of the same rule, and advice that does not help in its trials is left out.
    #[arg(long)]
    pub(crate) all: bool,
    /// Also exits with 1 if a common design mistake is found.
    #[arg(long)]
    pub(crate) strict: bool,
    /// Prints the scenario with the fixes that cause no measured regression, and lists applied and omitted fixes on standard error.
    /// A file keeps its comments and its format, unless `--json` is given.
    /// With `--seeds 0` nothing is measured, so nothing is applied.
    #[arg(long)]
    pub(crate) fix: bool,
    /// Number of seeds for measuring the scenario and each fix; 0 skips measuring. Defaults to 10, or fewer for long runs.
    #[arg(long, value_name = "N", value_parser = seed_count, allow_negative_numbers = true)]
    pub(crate) seeds: Option<u32>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Says what to decide.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit guide                                 list the questions and the default recommendations
  netsplit guide --need latency                  list the patterns for a need, each with its lab
  netsplit guide data=money place=several
  netsplit new data=money place=several --yaml > mine.yaml")]
pub(crate) struct Guide {
    /// Answers to the guide's questions. An unanswered question uses its first option.
    #[arg(value_name = "QUESTION=ANSWER", value_parser = parse_setting)]
    pub(crate) answers: Vec<(String, String)>,
    /// Lists the patterns for a need: availability, latency, throughput, consistency or fault-tolerance.
    #[arg(long, value_parser = Need::find, conflicts_with = "answers")]
    pub(crate) need: Option<Need>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Prints a scenario to begin with.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit new                                   list the templates
  netsplit new payments --yaml > mine.yaml
  netsplit new payments place=several --yaml > mine.yaml
  netsplit new data=content load=reads --yaml > mine.yaml
  netsplit new payments --json | jq .objectives

`netsplit guide` lists the questions.")]
pub(crate) struct New {
    /// A template name, answers to the questions in `netsplit guide`, or both.
    #[arg(value_name = "NAME|QUESTION=ANSWER")]
    pub(crate) wanted: Vec<String>,
    /// Prints the scenario as short YAML in reading order, instead of JSON.
    #[arg(long, requires = "wanted", conflicts_with = "json")]
    pub(crate) yaml: bool,
    /// Prints the scenario with the stable keys that scripts read, such as `objectives` for `slos`.
    #[arg(long, requires = "wanted")]
    pub(crate) json: bool,
}

fn seed_count(text: &str) -> Result<u32, String> {
    const MAX: u32 = 1000;
    let number = text.parse().ok().filter(|number| *number <= MAX);
    number.ok_or_else(|| format!("expected a whole number from 0 to {MAX}"))
}
