//! Commands, their arguments, and their help.

mod check;
mod completions;
mod guidance;
mod limits;
mod search;
mod seeds;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::error::ErrorKind;
use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use netsplit_core::exports::Format;
use netsplit_core::formats;
use netsplit_core::link::Link;
use netsplit_core::params::{Issue, Issues};
use netsplit_core::scenario;
use netsplit_core::time::Span;

use crate::{REFUSED, output, source};
pub(crate) use check::Check;
pub(crate) use completions::Completions;
pub(crate) use guidance::{Guide, Lint, New};
pub(crate) use limits::{max_events, run_limits};
pub(crate) use search::{Inevitable, Search};
pub(crate) use seeds::{Compare, Output, Sweep, Values};

/// Simulates distributed systems: the cost and the correctness of a design.
///
/// A run depends only on the scenario and the seed: the same two give the same numbers on every machine, in the browser
/// and in the terminal.
#[derive(Parser)]
#[command(name = "netsplit", version, arg_required_else_help = true, after_help = EXAMPLES)]
pub(crate) struct Arguments {
    /// The command.
    #[command(subcommand)]
    pub(crate) command: Command,
}

impl Arguments {
    /// Parses the command line.
    ///
    /// # Errors
    /// If it asks for help, or is wrong.
    pub(crate) fn read() -> Result<Self, clap::Error> {
        let matches = Self::program().try_get_matches()?;
        limits::remember(&matches);
        Self::from_arg_matches(&matches)
    }

    fn program() -> clap::Command {
        limits::declare(Self::command())
    }
}

/// The command.
#[derive(Subcommand)]
pub(crate) enum Command {
    /// Lists the labs: scenarios that come with Netsplit.
    Labs(Labs),
    /// Runs a scenario and prints its metrics and verdicts.
    Run(Run),
    /// Says where the time of slow requests went.
    Why(Why),
    /// Prints a run in a format that other tools read.
    Record(Record),
    /// Compares two designs on the same seeds.
    Compare(Compare),
    /// Runs a design with several values of a setting, on many seeds.
    Sweep(Sweep),
    /// Searches for luck and faults that break a design, and makes them as few and small as possible.
    Search(Search),
    /// Finds the moment from which on a failure could no longer be avoided.
    Inevitable(Inevitable),
    /// Tests the claims of labs over many seeds.
    Claims(Claims),
    /// Prints a link that contains a scenario.
    Link(Address),
    /// Prints the scenario behind a link as JSON.
    Open(Open),
    /// Checks a scenario: what is wrong, what does nothing, and what will hurt, with changes that mend it.
    Lint(Lint),
    /// Asks a few questions, and says what to decide, why, and which lab shows it.
    Guide(Guide),
    /// Prints a sensible, resilient scenario to begin with.
    New(New),
    /// Prints the policies of calls as configuration of Envoy, Istio, gRPC, resilience4j or Polly.
    Export(Export),
    /// Reads configuration of these products as policies of calls.
    Import(Import),
    /// Lists the policies that products have by default.
    Products(Products),
    /// Makes a distribution of latencies that were measured elsewhere.
    Latency(Latency),
    /// Prints the JSON Schema of scenarios, for editors.
    Schema,
    /// Prints digests of runs: equal digests, equal runs.
    Digest(Digest),
    /// Checks if a history, such as one of Jepsen, is linearizable.
    Check(Check),
    /// Compares measurements with the figures of papers and formulas.
    Validate(Validate),
    /// Prints a shell completion script.
    Completions(Completions),
}

const EXAMPLES: &str = "\
Start here:
  netsplit labs --verbose                        which labs there are, and their controls
  netsplit run start                             run one
  netsplit run start --set rate=400/s --seed 7   the same under more load and with other luck
  netsplit why start                             where the time of its slow requests went
  netsplit new web-app > mine.json               begin a design of your own
  netsplit run mine.json                         its objectives decide the exit code
  netsplit lint mine.json                        what will hurt, and what a change is worth
  netsplit compare start --with rate=400/s       whether a change helps, beyond chance
  netsplit search mine.json                      what breaks it
  netsplit link mine.json                        share it
  netsplit export mine.json --as envoy           take its timeouts, retries and limits to a real system
  netsplit import envoy.yaml --as envoy          bring those of a real system here
  netsplit check jepsen.log                      judge what another system did
  netsplit validate                              judge Netsplit itself, by published figures
  netsplit completions bash                      print a shell completion script

Exit codes: 0 if all that was asked for passed, 1 if something failed, 2 if the input is refused,
3 if the result is inconclusive. `run` and `claims` exit with 1 for an inconclusive result too.";

const SOURCES: &str = "\
A lab (\"start\"), a file (\"mine.json\", or \"./start\" if it is called like a lab), \
a link (\"https://...?lab=start\", \"?lab=start&rate=400/s\", \"#s1=...\"), or - for JSON on the standard input";

/// Lists the labs.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit labs
  netsplit labs --verbose                        with their controls: names for --set, and allowed values
  netsplit labs --json | jq -r '.[].id'")]
pub(crate) struct Labs {
    /// Shows the controls of each lab, with their values and limits.
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Runs a scenario.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit run start
  netsplit run start --set rate=400/s --set nodes.app.replicas=4
  netsplit run '?lab=load-balancing&balance=random' --seed 3
  netsplit run mine.json --json | jq .summary.p99
  netsplit run large.json --sample 1000          100,000 requests a second for a minute
  netsplit open start | jq '.objectives += [{want: \"p99 <= 90ms\"}]' | netsplit run -

Exit codes: 0 if the objectives hold, 1 if one does not or cannot be decided or if the run was cut short, 2 if the
input is refused.")]
pub(crate) struct Run {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Ends the run after N seconds of computing, and judges it up to there.
    #[arg(long, value_name = "N", value_parser = patience, allow_negative_numbers = true)]
    pub(crate) max_seconds: Option<u64>,
    /// Keeps one request in N, so that a system of 100,000 requests a second fits into memory; verdicts, which need all, are not given.
    #[arg(long, value_name = "N", value_parser = sample, allow_negative_numbers = true)]
    pub(crate) sample: Option<u32>,
    /// Prints the definition of each metric.
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// Prints JSON; numbers are in seconds, shares of 1, dollars and plain counts.
    #[arg(long)]
    pub(crate) json: bool,
    /// Writes the objectives and verdicts to a file as `JUnit` XML too.
    #[arg(long, value_name = "FILE")]
    pub(crate) junit: Option<PathBuf>,
    /// Writes a summary to a file as Markdown too.
    #[arg(long, value_name = "FILE")]
    pub(crate) markdown: Option<PathBuf>,
}

/// Says where time went.
#[derive(Args)]
#[command(after_help = "\
The mean latency of the slowest hundredth, and of the requests around the median, in parts that add up to it: queues, work, links,
permits, waits before retries, attempts in vain. Where calls ran at once, the one that was waited for counts.
Failed requests are grouped by where the failure began. Event delay is split into broker, backlog, redelivery and handler.

Examples:
  netsplit why load-balancing
  netsplit why start --set rate=400/s --seed 7
  netsplit why start --request 1234              one request, step by step
  netsplit why mine.json --json | jq .parts")]
pub(crate) struct Why {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Shows one request by its number, as the page and `run` tell it.
    #[arg(long, value_name = "ID", value_parser = request, allow_negative_numbers = true)]
    pub(crate) request: Option<u32>,
    /// Prints JSON; numbers are in seconds.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Prints a run.
#[derive(Args)]
#[command(after_help = "\
Formats:
  edn, jsonl   the Jepsen history of the store that decides `linearizable`, for Knossos and `netsplit check`
  csv          every line of every chart, a row for each value
  perfetto     requests, calls, load and faults over time, for ui.perfetto.dev and chrome://tracing
  mermaid      the architecture as a flowchart, for Markdown

Examples:
  netsplit record quorum --as edn > history.edn
  netsplit record start --seed 7 --as perfetto > trace.json")]
pub(crate) struct Record {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// The format: edn, jsonl, csv, perfetto or mermaid.
    #[arg(long = "as", value_name = "FORMAT")]
    pub(crate) format: formats::Format,
}

/// A scenario with changes.
#[derive(Args)]
pub(crate) struct Selection {
    #[arg(value_name = "LAB|FILE|LINK|-", help = SOURCES)]
    source: String,
    /// Sets a control ("rate=400/s") or any parameter by its path ("nodes.app.replicas=4"); may be repeated.
    #[arg(long, value_name = "NAME=VALUE", value_parser = setting)]
    set: Vec<(String, String)>,
    /// Seed of the run; without it, the seed of the link, or 1.
    #[arg(long, value_name = "N", value_parser = seed, allow_negative_numbers = true)]
    seed: Option<u32>,
}

/// Tests claims.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit claims                                every claim of every lab
  netsplit claims load-balancing --seeds 20
  netsplit claims mine.json --json

Exit codes: 0 if all claims hold, 1 if one fails or is inconclusive, 2 if the input is refused.")]
pub(crate) struct Claims {
    /// Source of the claims: a lab, a file, a link or -; without it, every lab.
    #[arg(value_name = "LAB")]
    pub(crate) source: Option<String>,
    /// Tests the seeds 1 to N; without it, the number that each claim sets.
    #[arg(long, value_name = "N", value_parser = seeds, allow_negative_numbers = true)]
    pub(crate) seeds: Option<u32>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Prints the link of a scenario.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit link start --set rate=400/s
  netsplit link mine.json --base https://example.org/netsplit/")]
pub(crate) struct Address {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Address of a page with Netsplit; without it, the link is relative.
    #[arg(long, value_name = "URL", value_parser = base, default_value = "")]
    pub(crate) base: String,
}

/// Prints the scenario behind a link.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit open 'https://example.org/netsplit/?lab=start&rate=400/s' > mine.json
  netsplit open start                            a lab is a beginning for a scenario of your own")]
pub(crate) struct Open {
    #[arg(value_name = "LINK", help = SOURCES)]
    pub(crate) source: String,
}

/// Prints the policies of calls as configuration of a product.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit export own-architecture --as envoy > envoy.yaml
  netsplit export '?lab=start&attempts=3' --as istio | kubectl apply --dry-run=server -f -
  netsplit export mine.json --as grpc | jq '.\"shop->db\"'
  netsplit export mine.json --as resilience4j >> application.yaml
  netsplit export mine.json --as polly > Pipelines.cs

Each value says which policy it comes from, and the beginning lists what the product does otherwise or not at all. JSON has no
comments: for gRPC all this goes to the standard error.")]
pub(crate) struct Export {
    #[arg(value_name = "LAB|FILE|LINK|-", help = SOURCES)]
    pub(crate) source: String,
    /// The product: envoy, istio, grpc, resilience4j or polly.
    #[arg(long = "as", value_name = "PRODUCT")]
    pub(crate) product: Format,
}

/// Reads configuration of a product as policies of calls.
#[derive(Args)]
#[command(after_help = "\
Whole files are read, and parts of them. What is not understood is told.

Examples:
  netsplit import envoy.yaml --as envoy
  netsplit import application.yaml --as resilience4j --into mine.json --call 'shop->carts' > tuned.json")]
pub(crate) struct Import {
    /// A file, or - for the standard input.
    #[arg(value_name = "FILE|-")]
    pub(crate) file: String,
    /// The product: envoy, istio, grpc, resilience4j or polly.
    #[arg(long = "as", value_name = "PRODUCT")]
    pub(crate) product: Format,
    /// A scenario that gets the policies, and is printed: a lab, a file, or a link.
    #[arg(long, value_name = "LAB|FILE|LINK", requires = "call")]
    pub(crate) into: Option<String>,
    /// The call that gets them.
    #[arg(long, value_name = "CALLER->CALLEE", requires = "into")]
    pub(crate) call: Option<String>,
}

/// Lists the policies that products have by default.
#[derive(Args)]
#[command(after_help = "\
Each value can be set as it stands: netsplit run start --set 'calls.lb->app.breaker={...}'")]
pub(crate) struct Products {
    /// Part of the name of a product.
    pub(crate) product: Option<String>,
}

/// Makes a distribution of latencies that were measured elsewhere.
#[derive(Args)]
#[command(after_help = "\
Reads percentiles as people write them (p50=20ms p99=180ms), the summaries of wrk2, k6, oha and vegeta, percentiles of an
HdrHistogram, buckets of a Prometheus histogram, or single latencies, one a line.

Examples:
  echo 'p50=20ms p90=45ms p99=180ms' | netsplit latency -
  vegeta report results.bin | netsplit latency - --verbose
  netsplit run mine.json --set \"nodes.db.read=$(netsplit latency db.csv)\"")]
pub(crate) struct Latency {
    /// A file, or - for the standard input.
    #[arg(value_name = "FILE|-")]
    pub(crate) source: String,
    /// Unit of numbers that have none.
    #[arg(long, value_name = "TIME", default_value = "1ms")]
    pub(crate) unit: Span,
    /// Compares the distribution with the data.
    #[arg(long, short)]
    pub(crate) verbose: bool,
}

/// Compares measurements with published figures.
#[derive(Args)]
#[command(after_help = "\
Each row is a figure of a paper, or a closed form, and what ordinary scenarios give: docs/validation.md says how to read it.
Nothing is fitted; what does not hold is told as that.

Examples:
  netsplit validate                              every row
  netsplit validate --only M/M/1                 those whose topic, name or source has this text
  netsplit validate --json | jq '.[] | select(.holds | not)'
  netsplit validate --rows mine.json             rows of your own, in the same form: docs/validation.md

Exit codes: 0 if every row holds, 1 if one does not, 2 if the input is refused.")]
pub(crate) struct Validate {
    /// Only rows with this text in topic, name or source; case does not matter.
    #[arg(long, value_name = "TEXT", default_value = "")]
    pub(crate) only: String,
    /// Rows of this file instead of those that come with Netsplit.
    #[arg(long, value_name = "FILE")]
    pub(crate) rows: Option<String>,
    /// Prints JSON; numbers are in seconds, shares of 1 and plain counts.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Prints digests of runs.
#[derive(Args)]
#[command(after_help = "\
Each line is the lab, the seed and the digest of everything that was recorded.

Examples:
  netsplit digest                                every lab on seed 1
  netsplit digest start --seeds 20")]
pub(crate) struct Digest {
    /// The scenario: a lab, a file, a link or -; without it, every lab.
    #[arg(value_name = "LAB")]
    pub(crate) source: Option<String>,
    /// Runs the seeds 1 to N.
    #[arg(long, value_name = "N", value_parser = seeds, allow_negative_numbers = true, default_value = "1")]
    pub(crate) seeds: u32,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

impl Selection {
    /// Reads the scenario and applies the changes.
    ///
    /// # Errors
    /// Everything that is wrong with the scenario or with a setting.
    pub(crate) fn load(&self) -> Result<Link, Issues> {
        let mut link = source::open(&self.source)?;
        scenario::change(&mut link.document, &self.set)?;
        link.seed = self.seed.unwrap_or(link.seed);
        Ok(link)
    }
}

fn setting(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((name, value)) if !name.trim().is_empty() => {
            Ok((name.trim().to_owned(), value.to_owned()))
        }
        _ => Err("allowed is NAME=VALUE such as rate=400/s".to_owned()),
    }
}

fn seed(text: &str) -> Result<u32, String> {
    text.parse()
        .map_err(|_| format!("allowed is a whole number from 0 to {}", u32::MAX))
}

fn request(text: &str) -> Result<u32, String> {
    text.parse()
        .map_err(|_| "allowed is the number of a request, from 0".to_owned())
}

fn seeds(text: &str) -> Result<u32, String> {
    const MOST: u32 = 10_000;
    let number = text
        .parse()
        .ok()
        .filter(|number| (1..=MOST).contains(number));
    number.ok_or_else(|| format!("allowed is a whole number from 1 to {MOST}"))
}

fn patience(text: &str) -> Result<u64, String> {
    let number = text.parse().ok().filter(|number| *number > 0);
    number.ok_or_else(|| "allowed is a whole number of seconds from 1".to_owned())
}

fn sample(text: &str) -> Result<u32, String> {
    let number = text.parse().ok().filter(|number| *number > 0);
    number.ok_or_else(|| format!("allowed is a whole number from 1 to {}", u32::MAX))
}

fn base(text: &str) -> Result<String, String> {
    if text.contains(['?', '#']) {
        return Err("allowed is an address without ? and #".to_owned());
    }
    Ok(text.to_owned())
}

/// Handles arguments that are no command: prints help, or one sentence of refusal.
pub(crate) fn answer(error: &clap::Error) -> ExitCode {
    if !error.use_stderr() || error.kind() == ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand {
        // If standard output is closed, nobody reads the help.
        let _ = error.print();
        return ExitCode::from(if error.use_stderr() { REFUSED } else { 0 });
    }
    output::complain(&Issue::whole(sentence(&error.to_string())).into());
    ExitCode::from(REFUSED)
}

/// The message of clap as one sentence without the usage.
fn sentence(text: &str) -> String {
    let lines = text
        .lines()
        .map(str::trim)
        .take_while(|line| !line.starts_with("Usage:") && !line.starts_with("For more"))
        .filter(|line| !line.is_empty());
    let joined = lines.collect::<Vec<_>>().join(" ");
    joined
        .trim_start_matches("error: ")
        .replace(" tip: ", "; tip: ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_commands_are_declared_well() {
        Arguments::program().debug_assert();
    }

    #[test]
    fn refusals_are_one_sentence() {
        let error = Arguments::try_parse_from(["netsplit", "run", "start", "--seed", "-1"]);
        let said = sentence(&error.err().unwrap().to_string());
        assert_eq!(
            said,
            "invalid value '-1' for '--seed <N>': allowed is a whole number from 0 to 4294967295"
        );
    }
}
