//! The lessons of the labs hold over many seeds.
//!
//! On a change each claim is tested on its first seeds; `NETSPLIT_SEEDS=100` tests all of them. `NETSPLIT_LAB=quorum` tests the
//! claims of that lab only.

use netsplit_core::experiment::{ClaimGroup, ClaimResult, ClaimRun, claim_results};
use netsplit_core::presets::{self, Preset};
use netsplit_core::scenario::Claim;
use netsplit_core::summary::Holds;
use rayon::prelude::*;

/// Seeds for each claim, unless the environment says otherwise.
const DEFAULT_SEEDS: u32 = 10;

/// Seeds that settle a claim in the default tests, if it agrees with all of them.
const SCREENING_SEEDS: u32 = 2;

/// The labs that are tested: all, unless the environment names one.
pub(super) fn labs() -> Vec<Preset> {
    let only = std::env::var("NETSPLIT_LAB").ok();
    let wanted = |preset: &&Preset| only.as_ref().is_none_or(|id| *id == preset.id);
    let labs: Vec<_> = presets::all().iter().filter(wanted).copied().collect();
    assert!(!labs.is_empty(), "there is no lab {only:?}");
    labs
}

/// The verdict on a claim, as a line; an error if it does not hold.
fn line(preset: &Preset, result: &ClaimResult) -> Result<String, String> {
    let line = format!(
        "{}: {:.0} % of {} seeds (needed: {:.0} %): {}",
        preset.id,
        result.share * 100.0,
        result.seeds,
        result.needed * 100.0,
        result.says
    );
    if result.holds { Ok(line) } else { Err(line) }
}

/// Runs a group on its `first` seeds, and on the rest too if any claim disagrees with any of those.
fn run(group: &ClaimGroup, claims: &[Claim], first: u32) -> Vec<ClaimRun> {
    let early = group.seeds().filter(|seed| *seed <= first);
    let mut runs: Vec<_> = early.flat_map(|seed| group.run(seed)).collect();
    let agrees = |run: &ClaimRun| match claims[run.claim].violates {
        Some(_) => run.holds == Holds::No,
        None => run.holds == Holds::Yes,
    };
    if !runs.iter().all(agrees) {
        let late = group.seeds().filter(|seed| *seed > first);
        runs.extend(late.flat_map(|seed| group.run(seed)));
    }
    runs
}

#[test]
fn every_lab_claims_what_its_cure_improves() {
    let has_none = |preset: &&Preset| {
        let scenario = preset.document().scenario().expect("a preset");
        scenario
            .claims
            .iter()
            .all(|claim| claim.improves.is_empty())
    };
    let without: Vec<_> = presets::all()
        .iter()
        .filter(has_none)
        .map(|preset| preset.id)
        .collect();
    assert!(without.is_empty(), "{without:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_claim_of_every_preset_holds_over_its_seeds() {
    let (labs, max_seeds) = (labs(), netsplit_tests::seeds(DEFAULT_SEEDS));
    let first = if max_seeds > DEFAULT_SEEDS {
        max_seeds
    } else {
        SCREENING_SEEDS
    };
    let mut groups = Vec::new();
    for (lab, preset) in labs.iter().enumerate() {
        let document = preset.document();
        let lab_groups = ClaimGroup::all(&document, |claim| claim.seeds.min(max_seeds))
            .unwrap_or_else(|issues| panic!("{}: {issues}", preset.id));
        let scenario = document.scenario().expect("a preset");
        groups.extend(
            lab_groups
                .into_iter()
                .map(|group| (lab, scenario.clone(), group)),
        );
    }
    let runs: Vec<(usize, ClaimRun)> = groups
        .par_iter()
        .flat_map_iter(|(lab, scenario, group)| {
            let runs = run(group, &scenario.claims, first);
            runs.into_iter().map(|run| (*lab, run))
        })
        .collect();
    let results = labs.iter().enumerate().flat_map(|(lab, preset)| {
        let lab_runs = runs.iter().filter(|(run_lab, _)| *run_lab == lab);
        let lab_runs: Vec<_> = lab_runs.map(|(_, run)| *run).collect();
        let claims = &preset.document().scenario().expect("a preset").claims;
        let results = claim_results(claims, &lab_runs);
        results
            .into_iter()
            .map(|result| line(preset, &result))
            .collect::<Vec<_>>()
    });
    let results: Vec<_> = results.collect();
    for line in &results {
        println!("{}", line.as_ref().unwrap_or_else(|failed| failed));
    }
    let failed: Vec<_> = results.into_iter().filter_map(Result::err).collect();
    assert!(
        failed.is_empty(),
        "claims that do not hold:\n{}",
        failed.join("\n")
    );
}
