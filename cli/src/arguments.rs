//! Commands, their arguments, and their help.

mod check;
mod completions;
mod groups;
mod guidance;
mod import;
mod latency;
mod limits;
mod model;
mod optimize;
mod render;
mod report;
mod search;
mod seeds;

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::error::ErrorKind;
use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use netsplit_analysis::experiment::space::Axis;
use netsplit_base::params::{Issue, Issues};
use netsplit_formats::run_export;
use netsplit_interop::config_export::Format;
use netsplit_interop::products;
use netsplit_labs::link::Link;
use netsplit_scenario::editing::typed_slos;

use crate::{EXIT_INVALID, embedded, output, source};
pub(crate) use check::Check;
pub(crate) use completions::Completions;
pub(crate) use guidance::{Guide, Lint, New};
pub(crate) use import::Import;
pub(crate) use latency::Latency;
pub(crate) use limits::{max_events, run_limits};
pub(crate) use model::Model;
pub(crate) use optimize::Optimize;
pub(crate) use render::Render;
pub(crate) use report::Report;
pub(crate) use search::{Inevitable, Search};
pub(crate) use seeds::{Compare, OutputFormat, Sweep};

/// Simulates distributed systems to measure a design's performance, cost and correctness.
///
/// Runs are deterministic: the same scenario and seed give the same results on every machine, in the browser and in the terminal.
#[derive(Parser)]
#[command(name = "netsplit", version, arg_required_else_help = true, after_help = EXAMPLES_HELP)]
pub(crate) struct Arguments {
    /// The command.
    #[command(subcommand)]
    pub(crate) command: Command,
}

impl Arguments {
    /// Parses a command line, which starts with the program name.
    ///
    /// # Errors
    /// If the command line is invalid, or requests help or the version.
    pub(crate) fn parse_command_line(
        command_line: impl Iterator<Item = impl Into<OsString> + Clone>,
    ) -> Result<Self, clap::Error> {
        let matches = Self::clap_command().try_get_matches_from(command_line)?;
        limits::store_limit_flags(&matches);
        Self::from_arg_matches(&matches)
    }

    fn clap_command() -> clap::Command {
        groups::with_grouped_help(limits::with_limit_flags(Self::command()))
    }
}

/// The command.
#[derive(Subcommand)]
pub(crate) enum Command {
    /// Lists the labs (built-in scenarios).
    Labs(Labs),
    /// Runs a scenario and prints its SLOs, metrics and verdicts.
    Run(Run),
    /// Explains tail latency and the causes of failed requests.
    Why(Why),
    /// Exports a run as a history, CSV, trace or diagram.
    Record(Record),
    /// Draws the diagram, a figure or a chart as SVG, still or animated.
    Render(Render),
    /// Compares two designs on the same seeds.
    Compare(Compare),
    /// Runs a design over ranges of parameter values.
    Sweep(Sweep),
    /// Finds the cheapest design that meets the SLOs.
    Optimize(Optimize),
    /// Searches seeds and faults for a failure, then shrinks it.
    Search(Search),
    /// Finds when a failure became inevitable.
    Inevitable(Inevitable),
    /// Tests the claims of a lab, or of the blocks in Markdown files, over many seeds.
    Claims(Claims),
    /// Prints a link that contains a scenario.
    Link(Address),
    /// Prints the scenario in a link as JSON.
    Open(Open),
    /// Finds errors, ineffective settings and design risks, and suggests fixes.
    Lint(Lint),
    /// Crashes and slows down each dependency, raises the load, and ranks the failures.
    Report(Report),
    /// Recommends design decisions from your answers to a few questions.
    Guide(Guide),
    /// Prints a starter scenario with resilient defaults.
    New(New),
    /// Exports call policies as Envoy, Istio, gRPC, resilience4j or Polly configuration.
    Export(Export),
    /// Imports call policies from Envoy, Istio, gRPC, nginx, HAProxy, resilience4j or Polly.
    Import(Import),
    /// Lists the products that a node can be, and their defaults.
    Products(Products),
    /// Builds a scenario from your traces and manifests.
    Model(Model),
    /// Builds a latency distribution from your measurements.
    Latency(Latency),
    /// Prints the JSON Schema for scenario files.
    Schema,
    /// Prints a hash of each run; identical runs have identical digests.
    Digest(Digest),
    /// Checks a history, such as a Jepsen log, for linearizability or another model.
    Check(Check),
    /// Compares simulation results with published figures and formulas.
    Validate(Validate),
    /// Prints a shell completion script.
    Completions(Completions),
}

const EXAMPLES_HELP: &str = "\
Getting started:
  netsplit run start                               run a lab
  netsplit new web-app --yaml > mine.yaml          create your own design
  netsplit run mine.yaml                           check its SLOs, and read why one fails
  netsplit compare mine.yaml --with global.load=2  measure a change over many seeds
  netsplit render mine.yaml > mine.svg             draw it for a README
  netsplit claims post.md                          check the numbers in a post

Exit codes: 0 if all checks passed, 1 if a check failed, 2 if the input is invalid,
3 if the result is inconclusive. `run` and `claims` exit with 1 for an inconclusive result too.
`run` checks the scenario's `slos`; a failed verdict counts only if they list it.";

const SOURCE_HELP: &str = "\
A lab (\"start\"), a JSON or YAML file (\"mine.json\", or \"./start\" if it has a lab's name), an SVG or PNG that holds its link, \
a link (\"https://...?lab=start\", \"?lab=start&rate=400/s\", \"#s1=...\"), or - for standard input";

/// Lists the labs.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit labs
  netsplit labs --verbose                        include control names for --set, and their ranges
  netsplit labs --json | jq -r '.[].id'")]
pub(crate) struct Labs {
    /// Shows each lab's controls with their ranges, and its suggested experiments with their answers.
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Runs a scenario.
#[derive(Args)]
#[command(after_help = "Examples:
  netsplit run start
  netsplit run start --set rate=400/s --set nodes.app.replicas=4
  netsplit run '?lab=load-balancing&balance=random' --seed 3
  netsplit run mine.json --json | jq .summary.p99
  netsplit run large.json --sample 1000          record 1 request in 1,000, for very high loads
  netsplit open start | jq '.objectives += [{want: \"p99 <= 90ms\"}]' | netsplit run -

Exit codes: 0 if all SLOs passed, 1 if an SLO failed or is inconclusive or the run was truncated, 2 if the input is invalid.")]
pub(crate) struct Run {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Stops after N seconds of wall-clock time and evaluates the run up to that point. The limit covers the diagnosis too.
    #[arg(long, value_name = "N", value_parser = max_seconds, allow_negative_numbers = true)]
    pub(crate) max_seconds: Option<u64>,
    /// Records one request in N, so that 100,000 requests per second fit in memory. A sampled run has no verdicts, because they need every request.
    #[arg(long, value_name = "N", value_parser = sample, allow_negative_numbers = true)]
    pub(crate) sample: Option<u32>,
    /// Also prints every verdict, metric, node, route and notice.
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// Skips the reruns that find the trigger and a fix of each failed SLO. The Impact and the further seeds stay.
    #[arg(long)]
    pub(crate) no_diagnosis: bool,
    /// Prints JSON. Values are in seconds, ratios from 0 to 1, dollars and counts.
    #[arg(long)]
    pub(crate) json: bool,
    /// Also writes the SLO results and verdicts to a file as `JUnit` XML.
    #[arg(long, value_name = "FILE")]
    pub(crate) junit: Option<PathBuf>,
    /// Also writes a Markdown summary to a file.
    #[arg(long, value_name = "FILE")]
    pub(crate) markdown: Option<PathBuf>,
}

/// Says where time went.
#[derive(Args)]
#[command(
    after_help = "Breaks down the mean latency of the slowest 1 % of requests, and of requests around the median, into queueing, processing, network,
permit waits, retry backoff and failed attempts. For parallel calls, only the critical path is counted.
Failed requests are grouped by root cause. Event delay is split into time in the broker, in the backlog, in redelivery and in the handler.

Examples:
  netsplit why load-balancing
  netsplit why start --set rate=400/s --seed 7
  netsplit why start --request 1234              trace one request
  netsplit why mine.json --json | jq .parts"
)]
pub(crate) struct Why {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Traces one request, identified by the number shown in the playground or by `run`.
    #[arg(long, value_name = "ID", value_parser = request, allow_negative_numbers = true)]
    pub(crate) request: Option<u32>,
    /// Prints JSON. Times are in seconds.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Prints a run.
#[derive(Args)]
#[command(after_help = "\
Formats:
  edn, jsonl   the Jepsen history of the store that the `linearizable` verdict checks, for Knossos and `netsplit check`
  csv          all chart series, one row per value
  perfetto     requests, calls, load and faults over time, for ui.perfetto.dev and chrome://tracing
  mermaid      the architecture as a flowchart, for Markdown

Examples:
  netsplit record quorum --as edn > history.edn
  netsplit record start --seed 7 --as perfetto > trace.json")]
pub(crate) struct Record {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Output format: edn, jsonl, csv, perfetto or mermaid.
    #[arg(long = "as", value_name = "FORMAT")]
    pub(crate) format: run_export::Format,
}

/// A scenario with changes.
#[derive(Args)]
pub(crate) struct Selection {
    #[arg(value_name = "LAB|FILE|LINK|-", help = SOURCE_HELP)]
    pub(crate) source: String,
    /// Sets a control ("rate=400/s") or a parameter by path ("nodes.app.replicas=4"); may be repeated. Every scenario also accepts
    /// "global.latency=50ms" (one-way latency added to every link), "global.loss=1%" (packet loss), "global.errors=5%" (error
    /// rate) and "global.load=2" (load multiplier). For one node, instance or link, write "errors@app/2=5%", "latency@db=20ms" or
    /// "loss@app/1->db=1%".
    #[arg(long, value_name = "NAME=VALUE", value_parser = parse_setting)]
    set: Vec<(String, String)>,
    /// Random seed. Defaults to the link's seed, or 1.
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
  netsplit claims README.md docs/*.md            every ```netsplit block and each of its steps

In a block, each `expect` must hold on every seed. Results and errors start with FILE:LINE.

Exit codes: 0 if all claims passed, 1 if a claim failed or is inconclusive, 2 if the input is invalid.")]
pub(crate) struct Claims {
    /// A lab, a file, a link or - for standard input; or Markdown and HTML documents, whatever their names. Defaults to all labs.
    #[arg(value_name = "LAB")]
    pub(crate) sources: Vec<String>,
    /// Tests seeds 1 to N. Defaults to each claim's own seed count. A block starts at its own `seed`, and defaults to 5 seeds.
    #[arg(long, value_name = "N", value_parser = parse_seed_count, allow_negative_numbers = true)]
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
    /// URL of a Netsplit site. By default the link is relative.
    #[arg(long, value_name = "URL", value_parser = base, default_value = "")]
    pub(crate) base: String,
}

/// Prints the scenario behind a link.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit open 'https://example.org/netsplit/?lab=start&rate=400/s' > mine.json
  netsplit open start                            use a lab as a template for your own scenario")]
pub(crate) struct Open {
    #[arg(value_name = "LINK", help = SOURCE_HELP)]
    pub(crate) source: String,
}

/// Prints the policies of calls as configuration of a product.
#[derive(Args)]
#[command(after_help = "Examples:
  netsplit export own-architecture --as envoy > envoy.yaml
  netsplit export '?lab=start&attempts=3' --as istio | kubectl apply --dry-run=server -f -
  netsplit export mine.json --as grpc | jq '.\"shop->db\"'
  netsplit export mine.json --as resilience4j >> application.yaml
  netsplit export mine.json --as polly > Pipelines.cs

A comment beside each exported value names the call policy that it comes from. A header lists the differences between the product and the simulation.
For gRPC, the comments and the header go to standard error, because JSON has no comments.")]
pub(crate) struct Export {
    #[arg(value_name = "LAB|FILE|LINK|-", help = SOURCE_HELP)]
    pub(crate) source: String,
    /// Target product: envoy, istio, grpc, resilience4j or polly.
    #[arg(long = "as", value_name = "PRODUCT")]
    pub(crate) product: Format,
}

/// Lists what a product brings: the defaults of its node, and of the calls into it and out of it.
#[derive(Args)]
#[command(
    after_help = "A node gets all defaults of a product with one key: db: { product: postgresql, replicas: 2 }
Or pass a listed value directly to --set: netsplit run start --set 'calls.lb->app.breaker={...}'
To apply a node default, put the name of your node in the path: --set 'nodes.app.readiness={...}'
A node default keeps the fields that it does not list, such as `replicas` and `max`."
)]
pub(crate) struct Products {
    /// Lists only products whose name contains this text.
    pub(crate) product: Option<String>,
}

/// Compares measurements with published figures.
#[derive(Args)]
#[command(after_help = "\
Each row compares a published figure or a closed-form result with a simulation, and reports any mismatch.
docs/validation.md describes the method.

Examples:
  netsplit validate                              every row
  netsplit validate --only M/M/1                 rows whose topic, name or source contains this text
  netsplit validate --json | jq '.[] | select(.holds | not)'
  netsplit validate --rows mine.json             your own rows, in the format given in docs/validation.md

Exit codes: 0 if every row passed, 1 if a row failed, 2 if the input is invalid.")]
pub(crate) struct Validate {
    /// Checks only rows whose topic, name or source contains this text (case-insensitive).
    #[arg(long, value_name = "TEXT", default_value = "")]
    pub(crate) only: String,
    /// Reads the rows from this file instead of using the built-in rows.
    #[arg(long, value_name = "FILE")]
    pub(crate) rows: Option<String>,
    /// Prints JSON. Values are in seconds, ratios from 0 to 1 and counts.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Prints digests of runs.
#[derive(Args)]
#[command(after_help = "\
Each line gives the lab, the seed and a hash of the whole recording.

Examples:
  netsplit digest                                every lab on seed 1
  netsplit digest start --seeds 20")]
pub(crate) struct Digest {
    /// A lab, a file, a link or - for standard input. Defaults to all labs.
    #[arg(value_name = "LAB")]
    pub(crate) source: Option<String>,
    /// Runs seeds 1 to N.
    #[arg(long, value_name = "N", value_parser = parse_seed_count, allow_negative_numbers = true, default_value = "1")]
    pub(crate) seeds: u32,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

impl Selection {
    /// Reads the scenario, and applies `--set`.
    ///
    /// # Errors
    /// If the scenario or a setting is invalid.
    pub(crate) fn load(&self) -> Result<Link, Issues> {
        let mut link = source::open(&self.source)?;
        apply_step_view(&mut link);
        products::apply_settings(&mut link.document, &self.set)?;
        link.seed = self.seed.unwrap_or(link.seed);
        embedded::with_streams(|streams| streams.captured_output.selected = Some(link.clone()));
        Ok(link)
    }

    /// Like [`Self::load`], and checks the SLOs among the values of `--over`.
    ///
    /// # Errors
    /// Those of [`Self::load`], and an SLO with an ambiguous bound.
    pub(crate) fn load_to_vary(&self, axes: &[Axis]) -> Result<Link, Issues> {
        let link = self.load()?;
        for Axis { name, values, .. } in axes {
            for value in values {
                typed_slos::check_setting(&link.document, name, value)?;
            }
        }
        Ok(link)
    }
}

/// Takes the figure from the link's walkthrough step, as the web page does, unless the link sets it itself.
fn apply_step_view(link: &mut Link) {
    if let Some((_, step)) = netsplit_labs::link::step::linked_step(link) {
        let figure = step.figure.filter(|_| link.shown("figure").is_none());
        link.view.extend(figure.map(|id| ("figure".to_owned(), id)));
    }
}

fn parse_setting(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((name, value)) if !name.trim().is_empty() => {
            Ok((name.trim().to_owned(), value.to_owned()))
        }
        _ => Err("expected NAME=VALUE, such as rate=400/s".to_owned()),
    }
}

fn seed(text: &str) -> Result<u32, String> {
    text.parse().map_err(|_| format!("expected a whole number from 0 to {}", u32::MAX))
}

fn request(text: &str) -> Result<u32, String> {
    text.parse().map_err(|_| "expected a request number, starting at 0".to_owned())
}

fn parse_seed_count(text: &str) -> Result<u32, String> {
    const MAX: u32 = 10_000;
    let number = text.parse().ok().filter(|number| (1..=MAX).contains(number));
    number.ok_or_else(|| format!("expected a whole number from 1 to {MAX}"))
}

fn max_seconds(text: &str) -> Result<u64, String> {
    let number = text.parse().ok().filter(|number| *number > 0);
    number.ok_or_else(|| "expected a whole number of seconds, at least 1".to_owned())
}

fn sample(text: &str) -> Result<u32, String> {
    let number = text.parse().ok().filter(|number| *number > 0);
    number.ok_or_else(|| format!("expected a whole number from 1 to {}", u32::MAX))
}

fn base(text: &str) -> Result<String, String> {
    if text.contains(['?', '#']) {
        return Err("expected a URL without ? or #".to_owned());
    }
    Ok(text.to_owned())
}

/// Handles a clap error: prints the requested help, or a one-sentence usage error.
pub(crate) fn handle_parse_error(error: &clap::Error) -> ExitCode {
    if !error.use_stderr() || error.kind() == ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand {
        // Ignore write errors, because standard output may be closed.
        let _ = error.print();
        return ExitCode::from(if error.use_stderr() { EXIT_INVALID } else { 0 });
    }
    output::print_issues(&usage_error(error));
    ExitCode::from(EXIT_INVALID)
}

/// Converts a clap error to an issue.
pub(crate) fn usage_error(error: &clap::Error) -> Issues {
    Issue::whole(to_one_sentence(&error.to_string())).into()
}

/// Reduces a clap error message to one sentence, without the usage text.
fn to_one_sentence(text: &str) -> String {
    let lines = text
        .lines()
        .map(str::trim)
        .take_while(|line| !line.starts_with("Usage:") && !line.starts_with("For more"))
        .filter(|line| !line.is_empty());
    let joined = lines.collect::<Vec<_>>().join(" ");
    joined.trim_start_matches("error: ").replace(" tip: ", "; tip: ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clap_definition_is_valid() {
        Arguments::clap_command().debug_assert();
    }

    #[test]
    fn usage_errors_are_one_sentence() {
        let error = Arguments::try_parse_from(["netsplit", "run", "start", "--seed", "-1"]);
        let message = to_one_sentence(&error.err().unwrap().to_string());
        assert_eq!(
            message,
            "invalid value '-1' for '--seed <N>': expected a whole number from 0 to 4294967295"
        );
    }
}
