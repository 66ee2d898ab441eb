//! Arguments of `search` and `inevitable`.

use std::path::PathBuf;

use clap::Args;
use netsplit_analysis::experiment::search::MAX_FAULTS;
use netsplit_scenario::editing::typed_slos;

use super::{Selection, parse_seed_count};

/// Looks for a failure.
#[derive(Args)]
#[command(
    after_help = "Each run uses a new seed and random faults: crashes, pauses, network partitions, slowdowns, packet loss, added latency, errors and clock
skew, each on one process or call. Some injected outages last longer than the design's timeouts, some affect a whole zone, and a replica may be lost
permanently. The first run that fails a previously passing check is shrunk: irrelevant faults are removed, and the remaining faults are
made milder, shorter and later. The search is deterministic.

If no failure is found, the report gives an upper bound on the failure rate and lists the faults tested. A run that is truncated or cannot decide
an SLO is inconclusive, and does not count as passing.

Examples:
  netsplit search start
  netsplit search raft-replication --for linearizable --runs 5000
  netsplit search quorum --faults 0              vary only the seed
  netsplit search mine.json --for 'availability >= 99.9%' --save broken.json

Exit codes: 0 if no failure was found, 1 if a failure was found or the unchanged scenario fails an SLO, 2 if the input is invalid,
3 if no failure was found but some runs were inconclusive."
)]
pub(crate) struct Search {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// The SLO ("p99 <= 250ms") or verdict ("linearizable") to break. Defaults to every check that the unchanged scenario passes.
    #[arg(long = "for", value_name = "OBJECTIVE|VERDICT", value_parser = parse_check)]
    pub(crate) want: Option<String>,
    /// Maximum number of runs, each with its own seed.
    #[arg(long, value_name = "N", value_parser = parse_seed_count, default_value = "1000", allow_negative_numbers = true)]
    pub(crate) runs: u32,
    /// Number of faults to inject into each run, or a range such as 0..3.
    #[arg(long, value_name = "N|FROM..TO", value_parser = parse_fault_range, default_value = "0..3", allow_negative_numbers = true)]
    pub(crate) faults: (u32, u32),
    /// Number of parallel runs. Defaults to one per core.
    #[arg(long, value_name = "N", value_parser = parse_job_count, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// Writes the failing scenario to a file.
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Finds the moment at which a failure became inevitable.
#[derive(Args)]
#[command(
    after_help = "Replays the run up to a branch point, then continues it with different seeds. If the failure recurs under every seed, it was already
inevitable at the branch point. Random values drawn before the branch point are kept, such as the delay of a message in flight.

Examples:
  netsplit inevitable quorum --seed 4
  netsplit inevitable mine.json --for linearizable
  netsplit inevitable mine.json --for 'request 42 <= 80ms'
  netsplit inevitable '?lab=start&seed=7' --lucks 100 --json

Exit codes: 0 if the analysis completed, 2 if the input is invalid (for example, the run does not fail), 3 if runs were inconclusive."
)]
pub(crate) struct Inevitable {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// The failed SLO or verdict, or a failed or slow request. Defaults to the first failed check.
    #[arg(long = "for", value_name = "OBJECTIVE|VERDICT", value_parser = parse_check)]
    pub(crate) want: Option<String>,
    /// Maximum number of branch points to test.
    #[arg(long, value_name = "N", value_parser = moments, default_value = "12", allow_negative_numbers = true)]
    pub(crate) moments: u32,
    /// Number of seeds to run from each branch point.
    #[arg(long, value_name = "N", value_parser = parse_seed_count, default_value = "20", allow_negative_numbers = true)]
    pub(crate) lucks: u32,
    /// Number of parallel runs. Defaults to one per core.
    #[arg(long, value_name = "N", value_parser = parse_job_count, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

fn parse_fault_range(text: &str) -> Result<(u32, u32), String> {
    let (from, to) = text.split_once("..").unwrap_or((text, text));
    let range = from.parse().ok().zip(to.parse().ok());
    let range = range.filter(|(from, to)| from <= to && *to <= MAX_FAULTS);
    range.ok_or_else(|| {
        format!("expected a number up to {MAX_FAULTS}, or an ascending range such as 0..3")
    })
}

pub(super) fn parse_job_count(text: &str) -> Result<usize, String> {
    const MAX: usize = 1000;
    let number = text.parse().ok();
    let number = number.filter(|number| (1..=MAX).contains(number));
    number.ok_or_else(|| format!("expected a whole number from 1 to {MAX}"))
}

fn moments(text: &str) -> Result<u32, String> {
    const MAX: u32 = 1000;
    let number = text.parse().ok();
    let number = number.filter(|number| (2..=MAX).contains(number));
    number.ok_or_else(|| format!("expected a whole number from 2 to {MAX}"))
}

fn parse_check(text: &str) -> Result<String, String> {
    typed_slos::check_slo(text).map(|()| text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn faults_are_a_number_or_a_range() {
        assert_eq!(parse_fault_range("2"), Ok((2, 2)));
        assert_eq!(parse_fault_range("0..3"), Ok((0, 3)));
        for invalid_input in ["3..1", "0..21", "-1", "a..b", "..", ""] {
            assert!(
                parse_fault_range(invalid_input).unwrap_err().starts_with("expected "),
                "{invalid_input}"
            );
        }
    }
}
