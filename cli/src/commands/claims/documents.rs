//! Runs the `netsplit` blocks of Markdown files and checks their expectations.

use netsplit_core::block::{Case, Resolved};
use netsplit_core::internal::{Caveats, Diagnosis, page_truncation, run_case};
use netsplit_core::params::{Issues, unknown};
use netsplit_core::scenario::RunLimits;
use netsplit_core::summary::{Holds, ObjectiveResult, Summary};
use rayon::prelude::*;
use serde::Serialize;

use super::{ClaimCaveats, outcome_word};
use crate::arguments::{Claims, run_limits};
use crate::progress::Progress;
use crate::report::counted;
use crate::{markdown, output};

/// The number of seeds without `--seeds`.
const DEFAULT_SEEDS: u32 = 5;

/// The result of one expectation, or of a block or step that has none.
#[derive(Serialize)]
struct ExpectationReport<'a> {
    file: &'a str,
    line: usize,
    step: Option<usize>,
    /// The name of the design, if the block compares several.
    design: Option<&'a str>,
    says: String,
    holds: bool,
    outcome: Holds,
    seeds: usize,
    passed: usize,
    /// The first seed with this outcome.
    seed: u32,
    /// The measurement on that seed.
    found: String,
    #[serde(flatten)]
    caveats: ClaimCaveats,
}

/// Returns true if every expectation holds on every seed.
///
/// # Errors
/// The errors of all blocks, before any of them runs.
pub(super) fn check(claims: &Claims) -> Result<bool, Issues> {
    let markdown::Document { blocks, unchecked } = &markdown::load(&claims.sources)?;
    let seeds = claims.seeds.unwrap_or(DEFAULT_SEEDS);
    let cases = blocks.iter().flat_map(|block| {
        block
            .resolved
            .cases
            .iter()
            .map(move |case| (block.file.as_str(), &block.resolved, case))
    });
    let cases: Vec<_> = cases.collect();
    let (progress, limits) = (
        Progress::bar("claims", cases.len(), "designs"),
        run_limits(),
    );
    let run = |&(file, block, case)| progress.step(|| check_case(file, block, case, seeds, limits));
    let mut results: Vec<_> = cases.par_iter().flat_map_iter(run).collect();
    drop(progress);
    results.extend(
        unchecked
            .iter()
            .map(|(file, line)| not_checked(file, *line)),
    );
    let passed = results.iter().filter(|checked| checked.holds).count();
    if claims.json {
        output::print_json(&results)?;
    } else {
        let lines: String = results.iter().map(line).collect();
        let (checks, blocks) = (
            counted(results.len(), "check"),
            counted(blocks.len(), "block"),
        );
        output::print(&format!(
            "{lines}{passed} of {checks} passed in {blocks}.\n"
        ))?;
    }
    Ok(passed == results.len())
}

fn not_checked(file: &str, line: usize) -> ExpectationReport<'_> {
    ExpectationReport {
        file,
        line,
        step: None,
        design: None,
        says: "this looks like a block with an `expect`, but was not checked".to_owned(),
        holds: false,
        outcome: Holds::Undecided,
        seeds: 0,
        passed: 0,
        seed: 0,
        found: "Write it as an unindented ```netsplit fence. If no page runs it, put <!-- netsplit: example --> above it.".to_owned(),
        caveats: ClaimCaveats::default(),
    }
}

/// Runs a block or step on consecutive seeds, starting with the seed that readers see.
fn check_case<'a>(
    file: &'a str,
    block: &Resolved,
    case: &'a Case,
    seeds: u32,
    limits: RunLimits,
) -> Vec<ExpectationReport<'a>> {
    let (first, mut notices, caveats) = run_case(case, block.link.seed, limits);
    notices.retain(|caveat| caveat.slo.is_none());
    notices.extend(Diagnosis::of(&first, block.link.seed).caveats);
    let first = first.summary;
    notices.extend(page_truncation(case, block.link.seed, &first));
    let results = |summary: &Summary| -> Vec<_> {
        case.expectations
            .iter()
            .map(|expectation| expectation.check(summary))
            .collect()
    };
    let mut runs = vec![(results(&first), caveats)];
    if !case.expectations.is_empty() {
        let run = |offset| {
            let (run, _, caveats) = run_case(case, block.link.seed.wrapping_add(offset), limits);
            (results(&run.summary), caveats)
        };
        runs.par_extend((1..seeds).into_par_iter().map(run));
    }
    let combine = |line, results: Vec<&ObjectiveResult>, caveats: Vec<&Caveats>| {
        let find = |holds| results.iter().position(|result| result.holds == holds);
        let worst = find(Holds::No).or(find(Holds::Undecided)).unwrap_or(0);
        ExpectationReport {
            file,
            line,
            step: case.step,
            design: case.design.as_deref(),
            says: results[worst].want.clone(),
            holds: results[worst].holds == Holds::Yes,
            outcome: results[worst].holds,
            seeds: results.len(),
            passed: results
                .iter()
                .filter(|result| result.holds == Holds::Yes)
                .count(),
            seed: block.link.seed.wrapping_add(worst as u32),
            found: results[worst].says.clone(),
            caveats: match results[worst].holds {
                Holds::Yes => ClaimCaveats::of_pass(&results[worst].want, &caveats),
                Holds::No | Holds::Undecided => ClaimCaveats::default(),
            },
        }
    };
    let completed = completion(
        &first,
        block.link.shown("chart").filter(|_| case.step.is_none()),
    );
    let is_listed = case.expectations.is_empty() || completed.holds != Holds::Yes;
    let completed = is_listed.then(|| combine(case.line, vec![&completed], Vec::new()));
    let expected = case.expectations.iter().enumerate();
    let expected = expected.map(|(index, expectation)| {
        let seed_results = runs.iter().map(|run| (&run.0[index], &run.1[index]));
        let (results, caveats) = seed_results.unzip();
        combine(expectation.line, results, caveats)
    });
    let mut checks: Vec<_> = completed.into_iter().chain(expected).collect();
    for notice in notices {
        checks[0].caveats.add_notice(notice);
    }
    checks
}

/// Every block must run to its end and have the chart that it names.
fn completion(summary: &Summary, chart: Option<&str>) -> ObjectiveResult {
    let charts = || summary.charts.iter().map(|chart| chart.id.as_str());
    let missing = chart.filter(|id| charts().all(|known| known != *id));
    let (holds, says) = match (&summary.truncated, missing) {
        (Some(reason), _) => (Holds::Undecided, reason.clone()),
        (None, Some(id)) => (Holds::No, unknown("chart", id, charts())),
        (None, None) => (Holds::Yes, String::new()),
    };
    let want = "runs without errors".to_owned();
    ObjectiveResult { want, holds, says }
}

fn line(checked: &ExpectationReport<'_>) -> String {
    let ExpectationReport {
        file,
        line,
        says,
        passed,
        seed,
        found,
        ..
    } = checked;
    let step = checked
        .step
        .map_or_else(String::new, |step| format!("step {step}: "));
    let design = checked
        .design
        .map_or_else(String::new, |name| format!("{name}: "));
    let (word, seeds) = (
        outcome_word(checked.outcome),
        counted(checked.seeds, "seed"),
    );
    let detail = if checked.holds {
        format!(" ({seeds})")
    } else if checked.seeds == 0 {
        format!(". {found}")
    } else {
        format!(" (true on {passed} of {seeds}). Seed {seed}: {found}")
    };
    output::one_line(&format!(
        "{file}:{line}: {word}: {step}{design}{says}{detail}"
    )) + "\n"
        + &checked.caveats.lines()
}
