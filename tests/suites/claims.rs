//! Tests that the claims of each lab hold over many seeds.
//!
//! By default, each claim is tested on its first few seeds; `NETSPLIT_SEEDS=100` tests all its seeds. `NETSPLIT_LAB=quorum` tests only the claims of
//! that lab.

use netsplit_analysis::experiment::{ClaimGroup, ClaimResult, ClaimRun, claim_results};
use netsplit_base::summary::CheckOutcome;
use netsplit_labs::presets::{self, Preset};
use netsplit_scenario::scenario::Claim;
use rayon::prelude::*;

/// The number of seeds per claim, unless `NETSPLIT_SEEDS` overrides it.
const DEFAULT_SEEDS: u32 = 10;

/// By default, a claim that holds on this many initial seeds passes without running the rest.
const SCREENING_SEEDS: u32 = 2;

/// Returns all labs, or only the lab that `NETSPLIT_LAB` names.
pub(super) fn selected_labs() -> Vec<Preset> {
    let selected_id = std::env::var("NETSPLIT_LAB").ok();
    let is_selected = |preset: &&Preset| selected_id.as_ref().is_none_or(|id| *id == preset.id);
    let labs: Vec<_> = presets::all().iter().filter(is_selected).copied().collect();
    assert!(!labs.is_empty(), "there is no lab {selected_id:?}");
    labs
}

/// Formats the result of a claim as one line, which is returned as `Err` if the claim failed.
fn result_line(preset: &Preset, result: &ClaimResult) -> Result<String, String> {
    let result_line = format!(
        "{}: {:.0} % of {} seeds (needed: {:.0} %): {}",
        preset.id,
        result.share * 100.0,
        result.seeds,
        result.needed * 100.0,
        result.says
    );
    if result.holds { Ok(result_line) } else { Err(result_line) }
}

/// Runs a group on the seeds up to `screening_seeds`. Runs the remaining seeds only if a result contradicts a claim.
fn run_claim_group(group: &ClaimGroup, claims: &[Claim], screening_seeds: u32) -> Vec<ClaimRun> {
    let early_seeds = group.seeds().filter(|seed| *seed <= screening_seeds);
    let mut runs: Vec<_> = early_seeds.flat_map(|seed| group.run(seed)).collect();
    let matches_claim = |run: &ClaimRun| match claims[run.claim].violates {
        Some(_) => run.holds == CheckOutcome::No,
        None => run.holds == CheckOutcome::Yes,
    };
    if !runs.iter().all(matches_claim) {
        let remaining_seeds = group.seeds().filter(|seed| *seed > screening_seeds);
        runs.extend(remaining_seeds.flat_map(|seed| group.run(seed)));
    }
    runs
}

#[test]
fn every_lab_has_a_claim_about_its_fix() {
    let claims_no_improvement = |preset: &&Preset| {
        let scenario = preset.document().scenario().expect("a preset");
        scenario.claims.iter().all(|claim| claim.improves.is_empty())
    };
    let incomplete_labs: Vec<_> =
        presets::all().iter().filter(claims_no_improvement).map(|preset| preset.id).collect();
    assert!(incomplete_labs.is_empty(), "{incomplete_labs:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_claim_of_every_preset_holds_over_its_seeds() {
    let labs = selected_labs();
    let max_seeds = netsplit_tests::seeds(DEFAULT_SEEDS);
    let screening_seeds = if max_seeds > DEFAULT_SEEDS { max_seeds } else { SCREENING_SEEDS };
    let mut groups = Vec::new();
    for (lab, preset) in labs.iter().enumerate() {
        let document = preset.document();
        let lab_groups = ClaimGroup::all(&document, |claim| claim.seeds.min(max_seeds))
            .unwrap_or_else(|issues| panic!("{}: {issues}", preset.id));
        let scenario = document.scenario().expect("a preset");
        groups.extend(lab_groups.into_iter().map(|group| (lab, scenario.clone(), group)));
    }
    let runs: Vec<(usize, ClaimRun)> = groups
        .par_iter()
        .flat_map_iter(|(lab, scenario, group)| {
            let runs = run_claim_group(group, &scenario.claims, screening_seeds);
            runs.into_iter().map(|run| (*lab, run))
        })
        .collect();
    let results = labs.iter().enumerate().flat_map(|(lab, preset)| {
        let lab_runs = runs.iter().filter(|(run_lab, _)| *run_lab == lab);
        let lab_runs: Vec<_> = lab_runs.map(|(_, run)| *run).collect();
        let claims = &preset.document().scenario().expect("a preset").claims;
        let results = claim_results(claims, &lab_runs);
        results.into_iter().map(|result| result_line(preset, &result)).collect::<Vec<_>>()
    });
    let results: Vec<_> = results.collect();
    for result_line in &results {
        println!("{}", result_line.as_ref().unwrap_or_else(|failed| failed));
    }
    let failures: Vec<_> = results.into_iter().filter_map(Result::err).collect();
    assert!(failures.is_empty(), "claims that do not hold:\n{}", failures.join("\n"));
}
