//! `digest`: prints a hash of each run. Identical runs have identical digests.

use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_base::random::Seed;
use netsplit_engine::plan::Plan;
use netsplit_engine::simulation::Simulation;
use netsplit_scenario::runner;
use serde::Serialize;

use crate::arguments::Digest;
use crate::progress::Progress;
use crate::{output, source};

/// The digest of one run.
#[derive(Serialize)]
struct RunDigest {
    lab: String,
    seed: u32,
    digest: String,
}

/// Prints the digests of runs.
///
/// # Errors
/// If a scenario is invalid.
pub(super) fn print_digests(digest: &Digest) -> Result<bool, Issues> {
    let mut digests = Vec::new();
    let labs = source::open_or_all_labs(digest.source.as_deref())?;
    let progress = Progress::bar("simulating", labs.len() * digest.seeds as usize, "runs");
    for (lab, link) in labs {
        let plan = Arc::new(runner::plan(&link.document)?);
        for seed in 1..=digest.seeds {
            let run_digest = progress.run_step(|| compute_digest(&lab, &plan, seed));
            if !digest.json && !progress.suspend(|| print_digest(&run_digest))? {
                return Ok(true);
            }
            digests.push(run_digest);
        }
    }
    drop(progress);
    if digest.json {
        output::print_json(&digests)?;
    }
    Ok(true)
}

fn compute_digest(lab: &str, plan: &Arc<Plan>, seed: u32) -> RunDigest {
    let recording = Simulation::new(Arc::clone(plan), Seed(u64::from(seed))).run();
    RunDigest { lab: lab.to_owned(), seed, digest: recording.digest().to_string() }
}

fn print_digest(line: &RunDigest) -> Result<bool, Issues> {
    let RunDigest { lab, seed, digest } = line;
    output::print(&output::sanitize(&format!("{lab} {seed} {digest}\n")))
}
