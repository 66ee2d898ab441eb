//! Runs the `netsplit` blocks of Markdown files and checks their expectations.

use netsplit_analysis::diagnosis::answer::default_caveats;
use netsplit_base::caveat::Caveat;
use netsplit_base::params::{Issues, unknown};
use netsplit_base::summary::{CheckOutcome, ObjectiveResult, Summary};
use netsplit_engine::plan::RunLimits;
use netsplit_formats::block::revision::{block_revisions, pinned_engine, with_engine};
use netsplit_formats::block::{Case, Resolved, page_truncation, run_case};
use netsplit_session::session::checks::outcome_word;
use rayon::prelude::*;
use serde::Serialize;

use super::format_notices;
use crate::arguments::{Claims, run_limits};
use crate::markdown::{DocumentText, LoadedBlock};
use crate::progress::Progress;
use crate::report::counted;
use crate::{markdown, output};

/// The number of seeds to test if `--seeds` is not given.
const DEFAULT_SEEDS: u32 = 5;

/// The result of one expectation, or of a block or step without expectations.
#[derive(Serialize)]
struct ExpectationReport<'a> {
    file: &'a str,
    line: usize,
    step: Option<usize>,
    /// The name of the design, if the block compares several.
    design: Option<&'a str>,
    says: String,
    holds: bool,
    outcome: CheckOutcome,
    seeds: usize,
    passed: usize,
    /// The first seed with this outcome.
    seed: u32,
    /// The value measured on `seed`.
    found: String,
    caveats: Vec<Caveat>,
}

/// Returns true if every expectation holds on every seed.
///
/// # Errors
/// The errors of all blocks, before any of them runs.
pub(super) fn check_documents(texts: &[DocumentText], claims: &Claims) -> Result<bool, Issues> {
    let markdown::LoadedDocuments { blocks, unchecked_locations: unchecked } =
        &markdown::load_blocks(texts)?;
    let seeds = claims.seeds.unwrap_or(DEFAULT_SEEDS);
    let limits = run_limits();
    let case_count = blocks.iter().map(|block| block.resolved.cases.len()).sum();
    let progress = Progress::bar("claims", case_count, "designs");
    let checked = blocks.par_iter().map(|block| {
        let check = |case| {
            progress.run_step(|| check_case(&block.file, &block.resolved, case, seeds, limits))
        };
        let reports: Vec<_> = block.resolved.cases.par_iter().flat_map_iter(check).collect();
        let has_failed = reports.iter().any(|report| !report.holds);
        (reports, revision_note(block, has_failed, seeds, limits))
    });
    let (results, notes): (Vec<_>, Vec<_>) = checked.unzip();
    drop(progress);
    let mut results: Vec<_> = results.into_iter().flatten().collect();
    results.extend(unchecked.iter().map(|(file, line)| unchecked_report(file, *line)));
    let passed_count = results.iter().filter(|report| report.holds).count();
    if claims.json {
        output::print_json(&results)?;
    } else {
        let lines: String = results.iter().map(format_expectation).collect();
        let checks = counted(results.len(), "check");
        let blocks = counted(blocks.len(), "block");
        output::print(&format!("{lines}{passed_count} of {checks} passed in {blocks}.\n"))?;
    }
    for note in notes.iter().flatten() {
        output::print_note(note);
    }
    Ok(passed_count == results.len())
}

/// Says how to pin an earlier revision of the lab, if a block without `e` fails or applies only to that revision. A failed block is rerun on each.
fn revision_note(
    block: &LoadedBlock,
    has_failed: bool,
    seeds: u32,
    limits: RunLimits,
) -> Option<String> {
    let revisions = block_revisions(&block.parsed);
    let lab = revisions.first().filter(|_| pinned_engine(&block.parsed).is_none())?.lab;
    let line = block.resolved.cases.first()?.line;
    let note = |text: String| format!("{}:{line}: the lab {lab} has changed, {text}", block.file);
    let advice = |outcome: &str, engine: u32| {
        note(format!(
            "and this block {outcome} an earlier revision. To pin that revision, add `e: {engine}` to the block."
        ))
    };
    if let Some(engine) = block.resolved.link.revision() {
        return Some(advice("applies only to", engine));
    }
    let mut failed_engine = None;
    for revision in revisions.iter().filter(|_| has_failed) {
        let Ok(earlier) = with_engine(&block.parsed, revision.engine).resolve("", &[]) else {
            continue;
        };
        let mut reports = earlier
            .cases
            .iter()
            .flat_map(|case| check_case(&block.file, &earlier, case, seeds, limits));
        if reports.all(|report| report.holds) {
            return Some(advice("passes on", revision.engine));
        }
        failed_engine.get_or_insert(revision.engine);
    }
    failed_engine.map(|engine| {
        note(format!(
            "but this block does not pass on the earlier revision that `e: {engine}` pins, either."
        ))
    })
}

fn unchecked_report(file: &str, line: usize) -> ExpectationReport<'_> {
    ExpectationReport {
        file,
        line,
        step: None,
        design: None,
        says: "this looks like a block with an `expect`, but was not checked".to_owned(),
        holds: false,
        outcome: CheckOutcome::Undecided,
        seeds: 0,
        passed: 0,
        seed: 0,
        found: "Write it as an unindented ```netsplit fence. If no page runs it, put <!-- netsplit: example --> above it.".to_owned(),
        caveats: Vec::new(),
    }
}

/// Runs a block or step on consecutive seeds, starting with the seed that the published block uses.
fn check_case<'a>(
    file: &'a str,
    block: &Resolved,
    case: &'a Case,
    seeds: u32,
    limits: RunLimits,
) -> Vec<ExpectationReport<'a>> {
    let variant = block.variants.iter().find(|variant| Some(&variant.name) == case.design.as_ref());
    let first_seed = variant.and_then(|variant| variant.seed).unwrap_or(block.link.seed);
    let first_run = run_case(case, first_seed, limits);
    let mut notices: Vec<_> = first_run.summary.run_notices().cloned().collect();
    notices.extend(default_caveats(&first_run, first_seed));
    let first_summary = first_run.summary;
    notices.extend(page_truncation(case, first_seed, &first_summary));
    let check_all = |summary: &Summary| -> Vec<_> {
        case.expectations.iter().map(|expectation| expectation.check(summary)).collect()
    };
    let mut runs = vec![check_all(&first_summary)];
    if !case.expectations.is_empty() {
        let run_seed =
            |offset| check_all(&run_case(case, first_seed.wrapping_add(offset), limits).summary);
        runs.par_extend((1..seeds).into_par_iter().map(run_seed));
    }
    let combine_seeds = |line, results: Vec<&ObjectiveResult>| {
        let worst_index = worst_result_index(&results);
        ExpectationReport {
            file,
            line,
            step: case.step,
            design: case.design.as_deref(),
            says: results[worst_index].want.clone(),
            holds: results[worst_index].holds == CheckOutcome::Yes,
            outcome: results[worst_index].holds,
            seeds: results.len(),
            passed: results.iter().filter(|result| result.holds == CheckOutcome::Yes).count(),
            seed: first_seed.wrapping_add(worst_index as u32),
            found: results[worst_index].says.clone(),
            caveats: Vec::new(),
        }
    };
    let completion_check =
        check_completion(&first_summary, block.link.shown("chart").filter(|_| case.step.is_none()));
    let lists_completion =
        case.expectations.is_empty() || completion_check.holds != CheckOutcome::Yes;
    let completed = lists_completion.then(|| combine_seeds(case.line, vec![&completion_check]));
    let expectations = case.expectations.iter().enumerate();
    let reports = expectations.map(|(index, expectation)| {
        combine_seeds(expectation.line, runs.iter().map(|run| &run[index]).collect())
    });
    let mut checks: Vec<_> = completed.into_iter().chain(reports).collect();
    checks[0].caveats = notices;
    checks
}

/// The index of the first failed result, or else of the first inconclusive result, or else 0.
fn worst_result_index(results: &[&ObjectiveResult]) -> usize {
    let index_of = |holds| results.iter().position(|result| result.holds == holds);
    index_of(CheckOutcome::No).or(index_of(CheckOutcome::Undecided)).unwrap_or(0)
}

/// Checks that the run was not truncated and produced the chart that the block names.
fn check_completion(summary: &Summary, chart: Option<&str>) -> ObjectiveResult {
    let chart_ids = || summary.charts.iter().map(|chart| chart.id.as_str());
    let missing_chart = chart.filter(|id| chart_ids().all(|chart_id| chart_id != *id));
    let (holds, says) = match (&summary.truncated, missing_chart) {
        (Some(reason), _) => (CheckOutcome::Undecided, reason.clone()),
        (None, Some(id)) => (CheckOutcome::No, unknown("chart", id, chart_ids())),
        (None, None) => (CheckOutcome::Yes, String::new()),
    };
    ObjectiveResult::new("runs without errors", holds, says)
}

fn format_expectation(report: &ExpectationReport<'_>) -> String {
    let ExpectationReport { file, line, says, passed, seed, found, .. } = report;
    let step = report.step.map_or_else(String::new, |step| format!("step {step}: "));
    let design_prefix = report.design.map_or_else(String::new, |name| format!("{name}: "));
    let outcome = outcome_word(report.outcome);
    let seeds = counted(report.seeds, "seed");
    let detail = if report.holds {
        format!(" ({seeds})")
    } else if report.seeds == 0 {
        format!(". {found}")
    } else {
        format!(" (true on {passed} of {seeds}). Seed {seed}: {found}")
    };
    output::sanitize_line(&format!("{file}:{line}: {outcome}: {step}{design_prefix}{says}{detail}"))
        + "\n"
        + &format_notices(&report.caveats)
}
