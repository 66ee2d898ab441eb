//! Arguments of what looks for failures.

use std::path::PathBuf;

use clap::Args;
use netsplit_core::experiment::search::MOST_FAULTS;

use super::{Selection, seeds};

/// Looks for a failure.
#[derive(Args)]
#[command(after_help = "\
Each run has another seed, and random faults: crashes, pauses, cuts, slow work, lost or late messages, errors and wrong clocks, of one
process or one call each. Some outages outlast the design's timeouts, some take a whole zone, and a replica may be lost permanently.
The first run that violates what held before is made as small as it can be and still fail: without the faults that do not matter, and
the others milder, shorter and later. The same search finds the same.

If nothing is found, the report gives a confidence bound and the fault space that it covers. A run that is truncated or leaves an
objective undecided is inconclusive, and does not count toward the bound.

Examples:
  netsplit search start
  netsplit search raft-replication --for linearizable --runs 5000
  netsplit search quorum --faults 0              other luck alone
  netsplit search mine.json --for 'availability >= 99.9%' --save broken.json

Exit codes: 0 if nothing was found, 1 if something was or if the scenario violates an objective as it is, 2 if the input is refused,
3 if nothing was found but runs were inconclusive.")]
pub(crate) struct Search {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// An objective ("p99 <= 250ms") or a verdict ("linearizable"). Without it: all that the scenario keeps as it is.
    #[arg(long = "for", value_name = "OBJECTIVE|VERDICT")]
    pub(crate) want: Option<String>,
    /// The most runs until something is found, each with a seed of its own.
    #[arg(long, alias = "seeds", value_name = "N", value_parser = seeds, default_value = "1000", allow_negative_numbers = true)]
    pub(crate) runs: u32,
    /// Faults that are added to a run: a number, or the fewest and the most.
    #[arg(long, value_name = "N|FROM..TO", value_parser = faults, default_value = "0..3", allow_negative_numbers = true)]
    pub(crate) faults: (u32, u32),
    /// Runs at the same time; without it, one on each core.
    #[arg(long, value_name = "N", value_parser = jobs, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// Writes the scenario that fails to a file.
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Finds the moment at which a failure became inevitable.
#[derive(Args)]
#[command(after_help = "\
The run is made again with the same past up to some moment, and with other luck from then on. Where the failure comes back under any luck, it
was inevitable by then. What was drawn before that moment stays as it was, even if it shows later, such as a message under way.

Examples:
  netsplit inevitable quorum --seed 4
  netsplit inevitable mine.json --for linearizable
  netsplit inevitable mine.json --for 'request 42 <= 80ms'
  netsplit inevitable '?lab=start&seed=7' --lucks 100 --json

Exit codes: 0 if the question has an answer, 2 if the input is refused, such as a run that does not fail, 3 if runs were
inconclusive.")]
pub(crate) struct Inevitable {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// The objective or the verdict that is violated, or a request that fails or is slow; without it, the first that is violated.
    #[arg(long = "for", value_name = "OBJECTIVE|VERDICT")]
    pub(crate) want: Option<String>,
    /// The most moments that are looked at.
    #[arg(long, value_name = "N", value_parser = moments, default_value = "12", allow_negative_numbers = true)]
    pub(crate) moments: u32,
    /// Runs with other luck for each moment.
    #[arg(long, value_name = "N", value_parser = seeds, default_value = "20", allow_negative_numbers = true)]
    pub(crate) lucks: u32,
    /// Runs at the same time; without it, one on each core.
    #[arg(long, value_name = "N", value_parser = jobs, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

fn faults(text: &str) -> Result<(u32, u32), String> {
    let (from, to) = text.split_once("..").unwrap_or((text, text));
    let range = from.parse().ok().zip(to.parse().ok());
    let range = range.filter(|(from, to)| from <= to && *to <= MOST_FAULTS);
    range.ok_or_else(|| {
        format!("allowed is a number up to {MOST_FAULTS}, or two with the smaller one first, such as 0..3")
    })
}

pub(super) fn jobs(text: &str) -> Result<usize, String> {
    const MOST: usize = 1000;
    let number = text.parse().ok();
    let number = number.filter(|number| (1..=MOST).contains(number));
    number.ok_or_else(|| format!("allowed is a whole number from 1 to {MOST}"))
}

fn moments(text: &str) -> Result<u32, String> {
    const MOST: u32 = 1000;
    let number = text.parse().ok();
    let number = number.filter(|number| (2..=MOST).contains(number));
    number.ok_or_else(|| format!("allowed is a whole number from 2 to {MOST}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn faults_are_a_number_or_a_range() {
        assert_eq!(faults("2"), Ok((2, 2)));
        assert_eq!(faults("0..3"), Ok((0, 3)));
        for wrong in ["3..1", "0..21", "-1", "a..b", "..", ""] {
            assert!(
                faults(wrong).unwrap_err().starts_with("allowed "),
                "{wrong}"
            );
        }
    }
}
