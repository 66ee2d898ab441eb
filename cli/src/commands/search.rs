//! `search`: finds a failure and shrinks it.

use std::path::Path;

use netsplit_analysis::experiment::search::{
    Counterexample, CounterexampleReport, Search, SearchOptions,
};
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use serde_json::{Value, json};

use crate::output::{self, sanitize, sanitize_line};
use crate::progress::Progress;
use crate::trials::run_experiment;
use crate::{arguments, files, source};

/// Searches for a failure and prints the result.
///
/// # Errors
/// If the scenario is invalid, or the file cannot be written.
pub(super) fn search(args: &arguments::Search) -> Result<CheckOutcome, Issues> {
    files::check_outputs(&args.selection.source, &[("--save", args.save.as_deref())])?;
    let link = args.selection.load()?;
    super::study::print_caveats(&link.document);
    let title = link.document.scenario()?.title.clone();
    let bounds = SearchOptions { runs: args.runs, faults: args.faults, want: args.want.clone() };
    let progress = Progress::bar("searching", args.runs as usize, "runs");
    let search = run_experiment(Search::new(link, bounds)?, args.jobs, |search| {
        show_progress(search, &progress);
    });
    let explanation =
        progress.finish_after(|| search.finding().map(Counterexample::tell).transpose())?;
    let to_save = search.finding().zip(args.save.as_deref());
    let save_result =
        to_save.map_or(Ok(String::new()), |(finding, file)| save_failing_scenario(finding, file));
    if args.json {
        output::print_json(&to_json(&search, explanation.as_ref()))?;
    } else {
        let text = match (search.finding(), &explanation) {
            (Some(finding), Some(explanation)) => finding_text(&search, finding, explanation),
            _ => no_finding_text(&search),
        };
        let save_note = save_result.as_deref().unwrap_or_default();
        output::print(&sanitize(&format!("{}\n\n{text}{save_note}", sanitize_line(&title))))?;
    }
    save_result.map(|_| search.outcome())
}

/// Writes the failing scenario, and returns a line with the shell command that runs it.
fn save_failing_scenario(finding: &Counterexample, file: &Path) -> Result<String, Issues> {
    files::write(file, &(finding.link.document.pretty() + "\n"))?;
    let name = file.to_string_lossy();
    // Pass the file on standard input if `run` would mistake its name for a flag, a lab or a link.
    let redirect = if name.starts_with('-') || !source::is_file(&name) { "- < " } else { "" };
    let name = shlex::try_quote(&name).unwrap_or_default();
    let seed = finding.link.seed;
    Ok(format!("\nSaved: netsplit run {redirect}{name} --seed {seed}\n"))
}

fn show_progress(search: &Search, progress: &Progress) {
    match search.wants() {
        [want] if search.shrinks() => {
            progress.switch_to_spinner(&format!("shrinking a violation of {want}"));
        }
        _ => progress.set_position(search.tried() as usize),
    }
}

fn to_json(search: &Search, explanation: Option<&CounterexampleReport>) -> Value {
    let coverage = search.coverage();
    let mut fault_space = json!(coverage);
    fault_space["says"] = json!(coverage.lines());
    let checks = search.wants().iter();
    let pass_counts = checks.map(|check| (check.clone(), json!(search.passed_for(check))));
    json!({
        "found": explanation,
        "runs": search.tried(),
        "at_most": search.bound().map(|bound| bound.interval().1),
        "searched": search.wants(),
        "violated_before": search.violated_before(),
        "holds": search.outcome(),
        "passed": search.passed(),
        "passed_for": Value::Object(pass_counts.collect()),
        "inconclusive": search.inconclusive(),
        "space": fault_space,
    })
}

/// Formats the report of a search that found no failure: the outcome, the upper bound on the failure rate, and the faults tested.
fn no_finding_text(search: &Search) -> String {
    let (headline, passed_heading) = match search.outcome() {
        CheckOutcome::Yes => ("No failure was found.", "Passed"),
        CheckOutcome::No => (
            "Failed: the scenario fails an SLO even without injected faults. The search found no other failure.",
            "Passed where checked",
        ),
        CheckOutcome::Undecided => (
            "Inconclusive: the search found no failure, but some runs could not be checked.",
            "Passed where checked",
        ),
    };
    let bound = match search.bound() {
        Some(bound) if search.outcome() == CheckOutcome::No => {
            format!("Other violations in {bound}\n")
        }
        Some(bound) => format!("Violations in {bound}\n"),
        None => "The failure rate cannot be estimated, because no run passed.\n".to_owned(),
    };
    let unchecked_note = match search.tried() - search.passed() - search.inconclusive().runs {
        0 => String::new(),
        runs => format!(
            "Not counted: {} of {} runs, in which an SLO could not be checked. An SLO cannot be checked if the run produced no data for it; a recovery SLO also needs an injected fault and enough time after the fault to observe recovery.\n",
            format_count(runs),
            format_count(search.tried())
        ),
    };
    let mut passed_checks = Vec::new();
    let mut never_checked = Vec::new();
    for check in search.wants() {
        match search.passed_for(check) {
            0 => never_checked.push(check.clone()),
            runs if runs == search.tried() => passed_checks.push(check.clone()),
            runs => passed_checks.push(format!(
                "{check} (passed in {} of {} runs; the other runs could not check it)",
                format_count(runs),
                format_count(search.tried())
            )),
        }
    }
    [
        format!("{headline}\n{bound}{unchecked_note}"),
        inconclusive_text(search),
        format_section(passed_heading, &passed_checks),
        format_section("Checks that no run could evaluate", &never_checked),
        already_failing_text(search),
        format_section(
            "Fault space searched (other faults were not tested)",
            &search.coverage().lines(),
        ),
    ]
    .concat()
}

/// Lists the inconclusive runs, grouped by reason.
fn inconclusive_text(search: &Search) -> String {
    let total = format_count(search.tried());
    let runs = format_count(search.inconclusive().runs);
    let heading = format!("Inconclusive runs, which do not count as passing: {runs} of {total}");
    format_section(&heading, &search.inconclusive().lines())
}

fn finding_text(
    search: &Search,
    finding: &Counterexample,
    explanation: &CounterexampleReport,
) -> String {
    let evidence = explanation.evidence.as_ref();
    let evidence = evidence.map(|evidence| format!("  {}\n", sanitize_line(evidence)));
    format!(
        "Failed: {}\n  {}\n{}\n{}\n{}Link to the evidence (opens in the playground and in any command)\n  {}\n{}{}",
        explanation.violated,
        sanitize_line(&explanation.says),
        evidence.unwrap_or_default(),
        cause_text(search, finding, explanation),
        fault_free_text(explanation) + &search_effort_text(search, finding),
        explanation.link,
        inconclusive_text(search),
        already_failing_text(search),
    )
}

/// Describes the cause of the failure: the injected faults, or the seed alone.
fn cause_text(
    search: &Search,
    finding: &Counterexample,
    explanation: &CounterexampleReport,
) -> String {
    let seed = explanation.seed;
    let own_faults_note = match finding.spared {
        0 => "",
        _ => ", in addition to the scenario's own faults",
    };
    let is_first_run = search.tried() == 1;
    match explanation.faults.len() {
        0 if is_first_run => format!("The unchanged scenario fails on seed {seed}.\n"),
        0 => format!("The scenario fails on seed {seed} without injected faults.\n"),
        1 => format!(
            "One injected fault reproduces the failure on seed {seed}{own_faults_note}\n{}",
            indented_lines(&explanation.faults)
        ),
        count => format!(
            "Together, {count} injected faults reproduce the failure on seed {seed}{own_faults_note}\n{}",
            indented_lines(&explanation.faults)
        ),
    }
}

/// Describes the same measurement without the faults, which shows the design's margin.
fn fault_free_text(explanation: &CounterexampleReport) -> String {
    let baseline = explanation.without.as_ref();
    let fault_phrase = if explanation.faults.len() == 1 { "this fault" } else { "these faults" };
    let text =
        baseline.map(|result| format!("Without {fault_phrase}\n  {}\n\n", sanitize_line(result)));
    text.unwrap_or_default()
}

/// States how many runs it took to find the failure and to shrink it.
fn search_effort_text(search: &Search, finding: &Counterexample) -> String {
    if search.tried() == 1 && finding.runs == 0 {
        return String::new();
    }
    let faults_phrase = match finding.faults_at_first {
        0 => "without injected faults".to_owned(),
        1 => "with one fault".to_owned(),
        count => format!("with {count} faults"),
    };
    let run_number = format_count(search.tried());
    let shrink_note = match finding.runs {
        0 => String::new(),
        runs => format!("; shrinking took {}", crate::report::counted(runs as usize, "more run")),
    };
    format!("Found in run {run_number}, {faults_phrase}{shrink_note}.\n\n")
}

/// Lists the SLOs and verdicts that the search skipped because they already fail.
fn already_failing_text(search: &Search) -> String {
    let heading = "Checks skipped because the unchanged scenario already fails them (to include one, use --for NAME)";
    format_section(heading, search.violated_before())
}

/// Formats entries under a heading; empty if there are none.
fn format_section(heading: &str, entries: &[String]) -> String {
    if entries.is_empty() {
        return String::new();
    }
    format!("\n{heading}\n{}", indented_lines(entries))
}

fn format_count(number: u32) -> String {
    Unit::Count.print(f64::from(number))
}

fn indented_lines(entries: &[String]) -> String {
    let lines = entries.iter().map(|line| format!("  {}\n", sanitize_line(line)));
    lines.collect()
}
