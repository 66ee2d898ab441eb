//! Runs the `netsplit` blocks of Markdown files and checks their expectations.

use std::path::Path;

use netsplit_core::block::{Block, BlockError, Case, Resolved, Source};
use netsplit_core::internal::{Caveats, pooled_warnings, run_case};
use netsplit_core::params::{Issue, Issues, unknown};
use netsplit_core::presets;
use netsplit_core::scenario::RunLimits;
use netsplit_core::summary::{Holds, ObjectiveResult, Summary};
use rayon::prelude::*;
use serde::Serialize;

use super::{outcome_word, warning_lines};
use crate::arguments::{Claims, run_limits};
use crate::markdown::Fences;
use crate::progress::Progress;
use crate::report::counted;
use crate::{output, source};

/// The number of seeds without `--seeds`.
const SEEDS: u32 = 5;

/// The result of one expectation, or of a block or step that has none.
#[derive(Serialize)]
struct Checked<'a> {
    file: &'a str,
    line: usize,
    step: Option<usize>,
    says: String,
    holds: bool,
    outcome: Holds,
    seeds: usize,
    passed: usize,
    /// The first seed with this outcome.
    seed: u32,
    /// The measurement on that seed.
    found: String,
    /// From the runs of all seeds together.
    warnings: Vec<String>,
}

/// Returns true if every expectation holds on every seed.
///
/// # Errors
/// The errors of all blocks, before any of them runs.
pub(super) fn check(claims: &Claims) -> Result<bool, Issues> {
    let blocks = read_all(&claims.sources)?;
    let seeds = claims.seeds.unwrap_or(SEEDS);
    let cases = blocks
        .iter()
        .flat_map(|(file, block)| block.cases.iter().map(move |case| (*file, block, case)));
    let cases: Vec<_> = cases.collect();
    let (progress, limits) = (
        Progress::bar("claims", cases.len(), "designs"),
        run_limits(),
    );
    let run = |&(file, block, case)| progress.step(|| check_case(file, block, case, seeds, limits));
    let all: Vec<_> = cases.par_iter().flat_map_iter(run).collect();
    drop(progress);
    let passed = all.iter().filter(|checked| checked.holds).count();
    if claims.json {
        output::print_json(&all)?;
    } else {
        let lines: String = all.iter().map(line).collect();
        let (checks, blocks) = (counted(all.len(), "check"), counted(blocks.len(), "block"));
        output::print(&format!(
            "{lines}{passed} of {checks} passed in {blocks}.\n"
        ))?;
    }
    Ok(passed == all.len())
}

fn read_all(files: &[String]) -> Result<Vec<(&str, Resolved)>, Issues> {
    let (mut blocks, mut issues) = (Vec::new(), Issues::default());
    for file in files {
        let fences = Fences::of(&read(Path::new(file))?);
        for line in fences.skipped {
            output::note(&format!(
                "{file}:{line}: this block is not checked, because Markdown reads it as HTML or indented code. Use an unindented code fence after a blank line."
            ));
        }
        for (line, text) in fences.blocks {
            // With the blank lines, every position in the block is a position in the file.
            match resolve(file, &("\n".repeat(line) + &text)) {
                Ok(block) => blocks.push((file.as_str(), block)),
                Err(errors) => issues.0.extend(errors.into_iter().map(|error| Issue {
                    path: format!("{file}:{}", error.line),
                    problem: error.message,
                })),
            }
        }
    }
    if blocks.is_empty() && issues.is_empty() {
        let files = netsplit_core::params::listed(files.iter().map(String::as_str));
        return Err(Issue::whole(format!(
            "expected a ```netsplit block in {files}, found none"
        ))
        .into());
    }
    issues.or(blocks)
}

fn resolve(file: &str, text: &str) -> Result<Resolved, Vec<BlockError>> {
    let block = Block::parse(text)?;
    let source = match block.source() {
        Source::Lab(id) => presets::named(id).map(|lab| lab.text.to_owned()),
        Source::File(path) if path.contains("://") || path.starts_with('/') => Err(Issue::whole(
            format!("expected a path relative to this file, found {path}"),
        )
        .into()),
        Source::File(path) => read(&Path::new(file).with_file_name(path)),
        _ => Ok(String::new()),
    };
    block.resolve(&source.map_err(|issues| block.source_error(issues.to_string()))?)
}

fn read(path: &Path) -> Result<String, Issues> {
    source::file_text(&path.to_string_lossy())
}

/// Runs a block or step on consecutive seeds, starting with the seed that readers see.
fn check_case<'a>(
    file: &'a str,
    block: &Resolved,
    case: &Case,
    seeds: u32,
    limits: RunLimits,
) -> Vec<Checked<'a>> {
    let (first, caveats) = run_case(case, block.link.seed, limits);
    let results = |summary: &Summary| -> Vec<_> {
        case.expectations
            .iter()
            .map(|one| one.check(summary))
            .collect()
    };
    let mut runs = vec![(results(&first), caveats)];
    if !case.expectations.is_empty() {
        let run = |offset| {
            let (summary, caveats) = run_case(case, block.link.seed.wrapping_add(offset), limits);
            (results(&summary), caveats)
        };
        runs.par_extend((1..seeds).into_par_iter().map(run));
    }
    let combine = |line, results: Vec<&ObjectiveResult>, caveats: Vec<&Caveats>| {
        let find = |holds| results.iter().position(|result| result.holds == holds);
        let worst = find(Holds::No).or(find(Holds::Undecided)).unwrap_or(0);
        Checked {
            file,
            line,
            step: case.step,
            says: results[worst].want.clone(),
            holds: results[worst].holds == Holds::Yes,
            outcome: results[worst].holds,
            seeds: results.len(),
            passed: results.iter().filter(|one| one.holds == Holds::Yes).count(),
            seed: block.link.seed.wrapping_add(worst as u32),
            found: results[worst].says.clone(),
            warnings: match results[worst].holds {
                Holds::Yes => pooled_warnings(&caveats),
                Holds::No | Holds::Undecided => Vec::new(),
            },
        }
    };
    let ran = completion(
        &first,
        block.link.shown("chart").filter(|_| case.step.is_none()),
    );
    let is_listed = case.expectations.is_empty() || ran.holds != Holds::Yes;
    let ran = is_listed.then(|| combine(case.line, vec![&ran], Vec::new()));
    let expected = case.expectations.iter().enumerate();
    let expected = expected.map(|(index, one)| {
        let own = runs.iter().map(|run| (&run.0[index], &run.1[index]));
        let (results, caveats) = own.unzip();
        combine(one.line, results, caveats)
    });
    ran.into_iter().chain(expected).collect()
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

fn line(checked: &Checked<'_>) -> String {
    let Checked {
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
    let (word, seeds) = (
        outcome_word(checked.outcome),
        counted(checked.seeds, "seed"),
    );
    let detail = if checked.holds {
        format!("({seeds})")
    } else {
        format!("(true on {passed} of {seeds}). Seed {seed}: {found}")
    };
    output::one_line(&format!("{file}:{line}: {word}: {step}{says} {detail}"))
        + "\n"
        + &warning_lines(&checked.warnings)
}
