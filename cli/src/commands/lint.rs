//! `lint`: checks a scenario, explains its failed SLOs and verdicts, and lists advice by measured benefit.

use std::sync::OnceLock;

use netsplit_analysis::executor::block_on;
use netsplit_analysis::guidance::advisor::{self, Advice};
use netsplit_analysis::guidance::{Assessment, Failure, FixReport, Rating, Simulator};
use netsplit_analysis::{experiment, guidance};
use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::{Issues, counted};
use netsplit_engine::plan::{Notice, Plan};
use netsplit_interop::products;
use netsplit_scenario::runner::caveats::notice_text;
use netsplit_scenario::scenario::{Document, standard_path};
use netsplit_session::session::checks::outcome_word;
use serde_json::{Value, json};

use super::study::{LintJobs, assumption_caveats, print_run_caveats};
use crate::arguments::Lint;
use crate::cores::AllCores;
use crate::progress::Progress;
use crate::report::write_answer;
use crate::terminal::{Terminal, Tone};
use crate::{output, source};

/// The budget of simulated events for measuring one piece of advice.
const MEASUREMENT_EVENT_BUDGET: f64 = 2e7;

/// The budget of simulated events for finding a fix for one failure.
const SEARCH_EVENT_BUDGET: f64 = 4e7;

/// Prints a report on a scenario, or the scenario with safe fixes applied. The return value does not depend on the simulation results.
///
/// # Errors
/// If the scenario is invalid.
pub(super) fn lint(lint: &Lint) -> Result<bool, Issues> {
    let (link, original) = source::open_with_text(&lint.source)?;
    let mut document = link.document;
    products::apply_settings(&mut document, &lint.set)?;
    let assumptions = assumption_caveats(&advisor::assumptions(&document)?);
    let (plan, notices) = experiment::lint(&document)?;
    let is_clean = notices.is_empty() && (!lint.strict || advisor::advise(&document)?.is_empty());
    let seeds =
        lint.seeds.unwrap_or_else(|| guidance::affordable_seeds(&plan, MEASUREMENT_EVENT_BUDGET));
    let progress = Progress::counter("measuring advice", "runs");
    let jobs = LintJobs { cores: AllCores(&progress), baseline_caveats: OnceLock::new() };
    let simulator = Simulator::new(seeds, SEARCH_EVENT_BUDGET, &jobs);
    let skip_reason = (seeds == 0).then_some(match lint.seeds {
        Some(_) => "The simulation was not run (--seeds 0)",
        None => "The simulation was skipped because this scenario is slow to simulate (use --seeds N to run it)",
    });
    if lint.fix {
        let fix_result = block_on(guidance::fix(&document, &simulator))?;
        progress.clear();
        print_fixed(lint, original.as_ref(), &fix_result.document, skip_reason)?;
        fix_notes(&fix_result)
            .chain(assumptions.iter().map(ToString::to_string))
            .for_each(|note| output::print_note(&note));
        return Ok(is_clean);
    }
    let failures = block_on(guidance::diagnose(&document, &simulator))?;
    let print = |text: &str| progress.suspend(|| output::print(&output::sanitize(text)));
    let run_notices = jobs.baseline_caveats.get().cloned().unwrap_or_default();
    if lint.json {
        print_run_caveats(&plan, &run_notices);
    } else {
        print(&notices_or_summary(&plan, &notices, &failures, skip_reason))?;
        print(
            &(caveat_section("Assumptions", &assumptions)
                + &caveat_section("Notices", &run_notices)),
        )?;
        let failures: String = failures.iter().map(failure_text).collect();
        progress.suspend(|| output::print(&failures))?;
    }
    let advice_groups = measure_advice(&document, lint.all, &simulator, &progress)?;
    progress.clear();
    if lint.json {
        output::print_json(&findings_json(&notices, &failures, &advice_groups, &assumptions))?;
    } else {
        print(&advice_section(&advice_groups, lint.all, seeds))?;
    }
    Ok(is_clean)
}

/// Prints the scenario after `--fix`, with a note if no fix could be tested.
fn print_fixed(
    lint: &Lint,
    original: Option<&source::SourceText>,
    document: &Document,
    skip_reason: Option<&str>,
) -> Result<(), Issues> {
    if lint.json {
        output::print_json(document.value())?;
    } else {
        output::print_edited(original, document)?;
    }
    if let Some(skip_reason) = skip_reason {
        output::print_note(&format!(
            "No fix was applied to the scenario. {skip_reason}, so no fix could be tested for regressions."
        ));
    }
    Ok(())
}

/// A measured finding, and the similar findings that were not measured separately.
type AdviceGroup = (Assessment, Vec<Advice>);

/// Measures the advice and sorts it by benefit.
fn measure_advice(
    document: &Document,
    is_ungrouped: bool,
    simulator: &Simulator<'_>,
    progress: &Progress,
) -> Result<Vec<AdviceGroup>, Issues> {
    let groups = if is_ungrouped {
        let advice = advisor::advise(document)?.into_iter();
        advice.map(|advice| (advice, Vec::new())).collect()
    } else {
        advisor::group_by_rule(document)?
    };
    let mut measured_groups = Vec::new();
    for (representative, similar) in groups {
        progress
            .print_above_bar(&format!("Found: {} [{}]", representative.path, representative.rule));
        measured_groups
            .push((block_on(guidance::assess(document, &representative, simulator)), similar));
    }
    measured_groups.sort_by(|(left, _), (right, _)| left.order(right));
    Ok(measured_groups)
}

fn findings_json(
    notices: &[Notice],
    failures: &[Failure],
    groups: &[AdviceGroup],
    assumptions: &[Caveat],
) -> Value {
    let mut entries: Vec<_> =
        notices.iter().map(|notice| with_code(json!(notice), CaveatCode::Setting)).collect();
    entries.extend(failures.iter().map(failure_json));
    for (assessment, similar) in groups {
        entries.push(advice_json(assessment));
        entries.extend(similar.iter().map(|advice| advice_json(&Assessment::unmeasured(advice))));
    }
    for Caveat { code, text, .. } in assumptions {
        let entry =
            entry_without_fix("assumption", "provenance", text, Some("Supply the real values"));
        entries.push(with_code(entry, *code));
    }
    entries.into()
}

fn with_code(mut entry: Value, code: CaveatCode) -> Value {
    entry["code"] = json!(code);
    entry
}

/// A titled list of caveats; empty if there are none.
fn caveat_section(title: &str, caveats: &[Caveat]) -> String {
    if caveats.is_empty() {
        return String::new();
    }
    let lines: Vec<_> = caveats.iter().map(ToString::to_string).collect();
    format!("\n{title}:\n  {}\n", lines.join("\n  "))
}

/// Builds a JSON entry with the same fields as an advice entry, and an empty `fix`.
fn entry_without_fix(rule: &str, path: &str, problem: &str, remedy: Option<&str>) -> Value {
    json!({
        "rule": rule, "path": path, "problem": problem, "remedy": remedy, "fix": [],
        "lab": "", "source": "", "differences": [], "rating": null, "benefit": 0.0, "warning": null,
    })
}

/// Formats the notices, or a one-line summary if there are none. The summary reports success only if the scenario ran and passed every check.
fn notices_or_summary(
    plan: &Plan,
    notices: &[Notice],
    failures: &[Failure],
    skip_reason: Option<&str>,
) -> String {
    if !notices.is_empty() {
        let format_notice = |notice: &Notice| {
            let text = format!("{}; {}", notice_text(notice), notice.advice);
            CaveatCode::Setting.with(text).to_string() + "\n"
        };
        return notices.iter().map(format_notice).collect();
    }
    let topology = &plan.shape.topology;
    let size_summary = format!(
        "{}, {}, {}",
        counted(topology.nodes.len(), "node"),
        counted(topology.routes.len(), "call"),
        counted(netsplit_engine::plan::sliders::injected_faults(plan).count(), "fault"),
    );
    match (skip_reason, failures.len()) {
        (Some(why), _) => format!(
            "This scenario is valid: {size_summary}. {why}, so the scenario's SLOs and verdicts were not checked.\n"
        ),
        (None, 0) => format!("This scenario is valid and passes its checks: {size_summary}.\n"),
        (None, count) => format!(
            "This scenario is valid ({size_summary}), but does not pass {}.\n",
            counted(count, "check")
        ),
    }
}

/// Formats a failed check as `run` does.
fn failure_text(failure: &Failure) -> String {
    let mut out = Terminal::for_stdout();
    out.verbatim("\n");
    let outcome = format!("{}  ", outcome_word(failure.holds));
    out.paragraph("  ", Tone::of(failure.holds), &outcome, &format!("{}.", failure.problem));
    write_answer(&mut out, &failure.answer);
    if let Some(reason) =
        failure.no_cure.as_ref().filter(|_| failure.answer.remedy.text().is_none())
    {
        out.paragraph("    ", Tone::Plain, "", &format!("{reason}."));
    }
    out.finish().trim_end().to_owned() + "\n"
}

/// Formats the advice. Unless `shows_all`, it only counts advice that its trials show to be useless or harmful.
fn advice_section(groups: &[AdviceGroup], shows_all: bool, seeds: u32) -> String {
    let (shown, omitted): (Vec<_>, Vec<_>) = groups.iter().partition(|(assessment, _)| {
        shows_all || !matches!(assessment.rating, Rating::Neutral | Rating::Harmful)
    });
    let mut text: String = shown.into_iter().map(advice_text).collect();
    if !text.is_empty() {
        let order = if seeds == 0 { "not measured" } else { "by measured benefit" };
        text = format!("\nAdvice, {order}:\n{text}");
    }
    if !omitted.is_empty() {
        let count = counted(omitted.len(), "suggestion");
        text = format!("{text}\n--all prints {count} that did not help in trials.\n");
    }
    text
}

fn advice_text((assessment, similar): &AdviceGroup) -> String {
    let Advice { rule, path, problem, .. } = &assessment.advice;
    let mut lines = change_lines(assessment);
    if !similar.is_empty() {
        let paths: Vec<_> = similar.iter().map(|advice| advice.path.as_str()).collect();
        lines.push(format!("Also found at {}. Use --all for the details.", paths.join(", ")));
    }
    let path = standard_path(path);
    let lines = lines.join("\n  ");
    format!("\n{path} [{rule}]: {problem}.\n  {lines}\n")
}

fn change_lines(assessment: &Assessment) -> Vec<String> {
    let Advice { remedy, lab, .. } = &assessment.advice;
    let mut lines = vec![format!("{remedy}.")];
    match (assessment.rating, &assessment.warning) {
        (Rating::Unmeasured, _) | (_, None) => {}
        (Rating::Harmful, Some(why)) => lines.push(format!("Not recommended: {why}.")),
        (_, Some(why)) => lines.push(format!("Caution: {why}.")),
    }
    lines.extend(assessment.trials.iter().map(|(_, difference)| format!("{difference}.")));
    lines.extend((!lab.is_empty()).then(|| format!("Related lab: {lab}")));
    lines
}

fn fix_notes(fixed: &FixReport) -> impl Iterator<Item = String> {
    let describe =
        |Advice { path, rule, remedy, .. }: &Advice| format!("{path} [{rule}]: {remedy}.");
    let applied_notes = fixed.applied.iter().map(move |assessment| {
        let trial_lines =
            assessment.trials.iter().map(|(_, difference)| format!("\n  {difference}."));
        format!("Applied {}{}", describe(&assessment.advice), trial_lines.collect::<String>())
    });
    let skipped_notes = fixed.skipped.iter().map(move |assessment| {
        let reason = assessment.warning.as_deref().unwrap_or_default();
        format!("Skipped {}\n  Reason: {reason}.", describe(&assessment.advice))
    });
    let failure_notes = fixed.failures.iter().map(|failure| {
        let no_fix_reason = failure.no_cure.iter().map(|sentence| format!("\n  {sentence}."));
        format!(
            "Not passed: {} \"{}\".{}",
            failure.path,
            failure.check,
            no_fix_reason.collect::<String>()
        )
    });
    applied_notes.chain(skipped_notes).chain(failure_notes)
}

fn advice_json(assessment: &Assessment) -> Value {
    let mut value = json!(assessment.advice);
    let trials = assessment.trials.iter();
    value["differences"] = trials.map(|(_, difference)| json!(difference)).collect();
    value["rating"] = json!(assessment.rating);
    value["benefit"] = json!(assessment.benefit);
    value["warning"] = json!(assessment.warning);
    value
}

/// Converts a failure to JSON with all the fields of an advice entry, so that programs can parse both alike. `fix` is empty if no fix was found.
fn failure_json(failure: &Failure) -> Value {
    let Failure { rule, path, problem, .. } = failure;
    let unfixed_entry = || entry_without_fix(rule, path, problem, failure.no_cure.as_deref());
    let mut value = failure.cure.as_ref().map_or_else(unfixed_entry, advice_json);
    value["check"] = json!(failure.check);
    value["holds"] = json!(failure.holds);
    value["trigger"] = json!(failure.trigger());
    value["causes"] = json!(failure.causes());
    value["mitigation"] = json!(failure.mitigation.as_ref().map(advice_json));
    value
}
