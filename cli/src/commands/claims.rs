//! `claims`: tests the claims of labs and of Markdown documents over many seeds.

mod caveats;
mod documents;
mod inputs;

use netsplit_analysis::experiment::{ClaimGroup, ClaimResult, ClaimRun, claim_results, run_claims};
use netsplit_base::caveat::Caveat;
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_labs::link::Link;
use netsplit_scenario::scenario::Document;
use netsplit_session::session::checks::outcome_word;
use rayon::prelude::*;
use serde::Serialize;

use crate::arguments::Claims;
use crate::output;
use crate::progress::Progress;
use caveats::format_notices;
use inputs::Inputs;

/// The result of one claim, as it is printed.
#[derive(Serialize)]
struct ClaimReport {
    lab: String,
    says: String,
    holds: bool,
    outcome: CheckOutcome,
    share: f64,
    needed: f64,
    seeds: u32,
    undecided: u32,
    default_seed_agrees: bool,
    caveats: Vec<Caveat>,
}

/// Tests claims. Returns true if all hold.
///
/// # Errors
/// If a lab, or a setting or objective of a claim, cannot be read.
pub(super) fn check_claims(claims: &Claims) -> Result<bool, Issues> {
    match inputs::load(&claims.sources)? {
        Inputs::Documents(texts) => documents::check_documents(&texts, claims),
        Inputs::Labs(labs) => check_labs(labs, claims),
    }
}

fn check_labs(labs: Vec<(String, Link)>, claims: &Claims) -> Result<bool, Issues> {
    let mut reports: Vec<ClaimReport> = Vec::new();
    for (lab, link) in labs {
        let results = test_claims(&lab, &link.document, claims.seeds)?;
        let first_report_index = reports.len();
        reports.extend(
            results.into_iter().map(|(result, caveats)| claim_report(&lab, result, caveats)),
        );
        if !claims.json {
            let claim_lines: String =
                reports[first_report_index..].iter().map(format_claim).collect();
            let text = lab_heading(&lab, reports.len() - first_report_index) + &claim_lines;
            if !output::print(&output::sanitize(&text))? {
                break;
            }
        }
    }
    if reports.iter().any(|report| report.undecided > 0) {
        output::print_note(
            "A run is inconclusive if it was truncated or produced no data for the claim. Repeat the run with `netsplit run` to see the reason.",
        );
    }
    if claims.json {
        output::print_json(&reports)?;
    }
    Ok(reports.iter().all(|report| report.holds))
}

fn lab_heading(lab: &str, claim_count: usize) -> String {
    match claim_count {
        0 => format!("{} has no claims\n", output::sanitize_line(lab)),
        _ => format!("{}\n", output::sanitize_line(lab)),
    }
}

/// Runs every group of claims on every seed in parallel, without keeping the recordings. Returns each claim's result and caveats. A notice that
/// several claims share is listed only under the first of them.
fn test_claims(
    lab: &str,
    document: &Document,
    seeds: Option<u32>,
) -> Result<Vec<(ClaimResult, Vec<Caveat>)>, Issues> {
    let groups = ClaimGroup::all(document, |claim| seeds.unwrap_or(claim.seeds))?;
    let tasks: Vec<_> =
        groups.iter().flat_map(|group| group.seeds().map(move |seed| (group, seed))).collect();
    let progress = Progress::bar(lab, tasks.len(), "runs");
    let run_task =
        |(group, seed): &(&ClaimGroup, u32)| progress.run_step(|| run_claims(group, *seed));
    let outcomes: Vec<_> = tasks.par_iter().map(run_task).collect();
    drop(progress);
    let runs: Vec<_> = outcomes.iter().flat_map(|(runs, _)| runs).copied().collect();
    let claims = &document.scenario()?.claims;
    let results = claim_results(claims, &runs);
    for (claim, result) in results.iter().enumerate().filter(|(_, result)| !result.holds) {
        let is_failure = |run: &&ClaimRun| run.claim == claim && run.holds == CheckOutcome::No;
        let Some(run) = runs.iter().find(is_failure) else {
            continue;
        };
        for reason in groups.iter().flat_map(|group| group.shortfalls(run)) {
            output::print_note(&format!("{} On seed {}, {reason}.", result.says, run.seed));
        }
    }
    let mut shown_notices = Vec::new();
    let attach_caveats = |(index, result): (usize, ClaimResult)| {
        let of_claim = outcomes.iter().filter(|(runs, _)| runs.iter().any(|it| it.claim == index));
        let mut claim_caveats = Vec::new();
        for notice in of_claim.flat_map(|(_, caveats)| caveats) {
            if !shown_notices.contains(&notice) {
                shown_notices.push(notice);
                claim_caveats.push(notice.clone());
            }
        }
        (result, claim_caveats)
    };
    Ok(results.into_iter().enumerate().map(attach_caveats).collect())
}

fn claim_report(lab: &str, result: ClaimResult, caveats: Vec<Caveat>) -> ClaimReport {
    ClaimReport {
        caveats,
        lab: lab.to_owned(),
        outcome: result.outcome(),
        says: result.says,
        holds: result.holds,
        share: result.share,
        needed: result.needed,
        seeds: result.seeds,
        undecided: result.undecided,
        default_seed_agrees: result.default_seed_agrees,
    }
}

fn format_claim(report: &ClaimReport) -> String {
    let outcome = outcome_word(report.outcome);
    let pass_rate = Unit::Share.print(report.share);
    let seeds_text = crate::report::counted(report.seeds as usize, "seed");
    format!(
        "  {outcome}  {pass_rate} of {seeds_text}{}  {}\n{}",
        failure_reason(report),
        output::sanitize_line(&report.says),
        format_notices(&report.caveats)
    )
}

/// Explains why a claim failed.
fn failure_reason(report: &ClaimReport) -> String {
    let mut reasons = Vec::new();
    if report.share < report.needed {
        reasons.push(format!("needs {}", Unit::Share.print(report.needed)));
    }
    if report.undecided > 0 {
        reasons.push(format!("inconclusive on {}", report.undecided));
    }
    if !report.default_seed_agrees && !report.holds {
        reasons.push("not on seed 1".to_owned());
    }
    if reasons.is_empty() { String::new() } else { format!(" ({})", reasons.join(", ")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_claim_gives_its_reason() {
        let result = ClaimResult {
            says: "It holds.".to_owned(),
            share: 0.5,
            needed: 0.95,
            holds: false,
            default_seed_agrees: false,
            seeds: 10,
            undecided: 2,
        };
        assert_eq!(
            format_claim(&claim_report("start", result, Vec::new())),
            "  failed  50.0 % of 10 seeds (needs 95.00 %, inconclusive on 2, not on seed 1)  It holds.\n"
        );
    }
}
