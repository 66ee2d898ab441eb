//! Arguments of the commands that give advice.

use clap::Args;

use super::{SOURCES, setting};

/// Checks a scenario.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit lint mine.json
  jq '.nodes.app.replicas = 5' mine.json | netsplit lint -
  netsplit lint mine.json --json | jq '.[].path'
  netsplit lint mine.json --fix > mended.json    with the fixes that measure no worse

Lint runs the scenario. For each SLO or verdict that fails or is inconclusive, it names the causes and searches for a cure that passes
on every seed.

It also finds classic mistakes: calls without a timeout or a bulkhead, timeouts that outlive the caller, retries in every layer, without
jitter, without a budget or of writes that are not idempotent, unbounded queues, an even number of voting replicas, stale reads where
fresh ones are wanted, money on eventual consistency, a shared database, and call chains. It measures each fix on the same seeds as the
original, and lists the advice by benefit.

Exit codes: 0 if every part has an effect, 1 if one has none, 2 if the scenario is refused. A failed SLO does not change the exit code:
use `netsplit run` to gate a build on SLOs.")]
pub(crate) struct Lint {
    #[arg(value_name = "FILE|-", help = SOURCES)]
    pub(crate) source: String,
    /// Exits with 1 for a classic mistake too.
    #[arg(long)]
    pub(crate) strict: bool,
    /// Prints the scenario with the fixes that measure no worse, and lists applied and omitted fixes on standard error.
    /// With `--seeds 0` nothing is measured, so nothing is applied.
    #[arg(long)]
    pub(crate) fix: bool,
    /// Seeds on which the scenario and each change are measured, 0 for none; without it 10, or fewer where runs are long.
    #[arg(long, value_name = "N", value_parser = measured, allow_negative_numbers = true)]
    pub(crate) seeds: Option<u32>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Says what to decide.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit guide                                 the questions, and where the first answers lead
  netsplit guide data=money place=several
  netsplit new data=money place=several > mine.json")]
pub(crate) struct Guide {
    /// Answers to the questions that it lists; the first answer holds for the others.
    #[arg(value_name = "QUESTION=ANSWER", value_parser = setting)]
    pub(crate) answers: Vec<(String, String)>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Prints a scenario to begin with.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit new                                   where one can begin
  netsplit new payments > mine.json
  netsplit new payments place=several > mine.json
  netsplit new data=content load=reads > mine.json

`netsplit guide` lists the questions.")]
pub(crate) struct New {
    /// A place to begin, answers to the questions of `netsplit guide`, or both.
    #[arg(value_name = "NAME|QUESTION=ANSWER")]
    pub(crate) wanted: Vec<String>,
}

fn measured(text: &str) -> Result<u32, String> {
    const MOST: u32 = 1000;
    let number = text.parse().ok().filter(|number| *number <= MOST);
    number.ok_or_else(|| format!("allowed is a whole number from 0 to {MOST}"))
}
