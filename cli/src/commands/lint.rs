//! `lint`: checks a scenario, explains its failed SLOs and verdicts, and lists advice by measured benefit.

use netsplit_core::experiment;
use netsplit_core::guidance::advisor::{self, Advice};
use netsplit_core::guidance::{self, Assessment, Failure, Fixed, Job, Rating, Simulator};
use netsplit_core::internal::{Caveat, CaveatCode, notice_text, standard_path};
use netsplit_core::params::Issues;
use netsplit_core::params::counted;
use netsplit_core::plan::{Notice, Plan};
use netsplit_core::products;
use netsplit_core::scenario::Document;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::study::{assumption_caveats, note_run, run_caveats};
use crate::arguments::Lint;
use crate::progress::Progress;
use crate::{output, source};

/// The budget of simulated events for measuring one piece of advice.
const MEASUREMENT_EVENTS: f64 = 2e7;

/// The budget of simulated events for finding the fix of one failure.
const SEARCH_EVENTS: f64 = 4e7;

/// Reports on a scenario, or prints it with safe fixes. The result does not depend on what was measured.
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
    let seeds = lint
        .seeds
        .unwrap_or_else(|| guidance::affordable(&plan, MEASUREMENT_EVENTS));
    let progress = Progress::counter("measuring advice", "runs");
    let run = |jobs: &[Job]| {
        jobs.par_iter()
            .map(|job| progress.step(|| job.run()))
            .collect()
    };
    let simulator = Simulator::new(seeds, SEARCH_EVENTS, &run);
    let not_run = (seeds == 0).then_some(match lint.seeds {
        Some(_) => "The simulation was not run (--seeds 0)",
        None => "The simulation was skipped because this scenario is slow to simulate (use --seeds N to run it)",
    });
    if lint.fix {
        let fixed = guidance::fix(&document, &simulator)?;
        progress.clear();
        if lint.json {
            output::print_json(fixed.document.value())?;
        } else {
            output::print_edited(original.as_deref(), &fixed.document)?;
        }
        if let Some(not_run) = not_run {
            output::note(&format!(
                "No fix was applied to the scenario. {not_run}, so no fix could be tested for regressions."
            ));
        }
        fix_notes(&fixed)
            .chain(assumptions.iter().map(ToString::to_string))
            .for_each(|note| output::note(&note));
        return Ok(is_clean);
    }
    let failures = guidance::diagnose(&document, &simulator)?;
    let print = |text: &str| progress.suspend(|| output::print(&output::sanitize(text)));
    let measured = if seeds == 0 {
        Vec::new()
    } else {
        progress.suspend(|| run_caveats(&plan))
    };
    if lint.json {
        note_run(&plan, &measured);
    } else {
        print(&headline(&plan, &notices, &failures, not_run))?;
        print(&(section("Assumptions", &assumptions) + &section("Notices", &measured)))?;
        print(&failures.iter().map(failure_text).collect::<String>())?;
    }
    let groups = measure(&document, lint.all, &simulator, &progress)?;
    progress.clear();
    if lint.json {
        output::print_json(&all_json(&notices, &failures, &groups, &assumptions))?;
    } else if !groups.is_empty() {
        let order = if seeds == 0 {
            "not measured"
        } else {
            "by measured benefit"
        };
        let advice: String = groups.iter().map(advice_text).collect();
        print(&format!("\nAdvice, {order}:\n{advice}"))?;
    }
    Ok(is_clean)
}

/// A measured finding, and the unmeasured findings that it stands for.
type Group = (Assessment, Vec<Advice>);

/// Measures the advice and sorts it by benefit.
fn measure(
    document: &Document,
    is_ungrouped: bool,
    simulator: &Simulator<'_>,
    progress: &Progress,
) -> Result<Vec<Group>, Issues> {
    let groups = if is_ungrouped {
        let advice = advisor::advise(document)?.into_iter();
        advice.map(|advice| (advice, Vec::new())).collect()
    } else {
        advisor::grouped(document)?
    };
    let mut measured = Vec::new();
    for (first, alike) in groups {
        progress.announce(&format!("Found: {} [{}]", first.path, first.rule));
        measured.push((guidance::assess(document, &first, simulator), alike));
    }
    measured.sort_by(|(left, _), (right, _)| left.order(right));
    Ok(measured)
}

fn all_json(
    notices: &[Notice],
    failures: &[Failure],
    groups: &[Group],
    assumptions: &[Caveat],
) -> Value {
    let mut entries: Vec<_> = notices
        .iter()
        .map(|notice| with_code(json!(notice), CaveatCode::Setting))
        .collect();
    entries.extend(failures.iter().map(failure_json));
    for (first, alike) in groups {
        entries.push(advice_json(first));
        entries.extend(
            alike
                .iter()
                .map(|advice| advice_json(&Assessment::unmeasured(advice))),
        );
    }
    for Caveat { code, text, .. } in assumptions {
        let entry = without_fix(
            "assumption",
            "provenance",
            text,
            Some("Supply the real values"),
        );
        entries.push(with_code(entry, *code));
    }
    entries.into()
}

fn with_code(mut entry: Value, code: CaveatCode) -> Value {
    entry["code"] = json!(code);
    entry
}

/// A titled list of caveats; empty if there are none.
fn section(title: &str, caveats: &[Caveat]) -> String {
    if caveats.is_empty() {
        return String::new();
    }
    let lines: Vec<_> = caveats.iter().map(ToString::to_string).collect();
    format!("\n{title}:\n  {}\n", lines.join("\n  "))
}

/// An entry with every field of advice, and an empty `fix`.
fn without_fix(rule: &str, path: &str, problem: &str, remedy: Option<&str>) -> Value {
    json!({
        "rule": rule, "path": path, "problem": problem, "remedy": remedy, "fix": [],
        "lab": "", "source": "", "differences": [], "rating": null, "benefit": 0.0, "warning": null,
    })
}

/// The notices, or one line on the scenario. It is called fine only if it ran and passed every check.
fn headline(
    plan: &Plan,
    notices: &[Notice],
    failures: &[Failure],
    not_run: Option<&str>,
) -> String {
    if !notices.is_empty() {
        let line = |notice: &Notice| {
            let text = format!("{}; {}", notice_text(notice), notice.advice);
            CaveatCode::Setting.with(text).to_string() + "\n"
        };
        return notices.iter().map(line).collect();
    }
    let topology = &plan.shape.topology;
    let size = format!(
        "{}, {}, {}",
        counted(topology.nodes.len(), "node"),
        counted(topology.routes.len(), "call"),
        counted(plan.faults.len(), "fault"),
    );
    match (not_run, failures.len()) {
        (Some(why), _) => format!(
            "This scenario is valid: {size}. {why}, so the scenario's SLOs and verdicts were not checked.\n"
        ),
        (None, 0) => format!("This scenario is valid and passes its checks: {size}.\n"),
        (None, count) => format!(
            "This scenario is valid ({size}), but does not pass {}.\n",
            counted(count, "check")
        ),
    }
}

fn failure_text(failure: &Failure) -> String {
    let Failure {
        rule,
        path,
        problem,
        ..
    } = failure;
    let mut lines: Vec<_> = failure
        .causes
        .iter()
        .map(|cause| format!("Cause: {cause}."))
        .collect();
    lines.extend(
        failure
            .no_cure
            .iter()
            .map(|sentence| format!("{sentence}.")),
    );
    lines.extend(
        failure
            .cure
            .iter()
            .flat_map(|cure| change_lines("Fix: ", cure)),
    );
    lines.extend(
        failure
            .mitigation
            .iter()
            .flat_map(|closest| change_lines("Best partial fix: ", closest)),
    );
    let path = standard_path(path);
    format!("\n{path} [{rule}]: {problem}.\n  {}\n", lines.join("\n  "))
}

fn advice_text((assessment, alike): &Group) -> String {
    let Advice {
        rule,
        path,
        problem,
        ..
    } = &assessment.advice;
    let mut lines = change_lines("", assessment);
    if !alike.is_empty() {
        let paths: Vec<_> = alike.iter().map(|advice| advice.path.as_str()).collect();
        lines.push(format!(
            "Also found at {}. Use --all for the details.",
            paths.join(", ")
        ));
    }
    let (path, lines) = (standard_path(path), lines.join("\n  "));
    format!("\n{path} [{rule}]: {problem}.\n  {lines}\n")
}

pub(super) fn change_lines(label: &str, assessment: &Assessment) -> Vec<String> {
    let Advice { remedy, lab, .. } = &assessment.advice;
    let mut lines = vec![format!("{label}{remedy}.")];
    match (assessment.rating, &assessment.warning) {
        (Rating::Unmeasured, _) | (_, None) => {}
        (Rating::Harmful, Some(why)) => lines.push(format!("Not recommended: {why}.")),
        (_, Some(why)) => lines.push(format!("Caution: {why}.")),
    }
    lines.extend(
        assessment
            .trials
            .iter()
            .map(|(_, difference)| format!("{difference}.")),
    );
    lines.extend((!lab.is_empty()).then(|| format!("Related lab: {lab}")));
    lines
}

fn fix_notes(fixed: &Fixed) -> impl Iterator<Item = String> {
    let named = |Advice {
                     path, rule, remedy, ..
                 }: &Advice| format!("{path} [{rule}]: {remedy}.");
    let applied = fixed.applied.iter().map(move |assessment| {
        let trials = assessment
            .trials
            .iter()
            .map(|(_, difference)| format!("\n  {difference}."));
        format!(
            "Applied {}{}",
            named(&assessment.advice),
            trials.collect::<String>()
        )
    });
    let skipped = fixed.skipped.iter().map(move |assessment| {
        let why = assessment.warning.as_deref().unwrap_or_default();
        format!("Skipped {}\n  Reason: {why}.", named(&assessment.advice))
    });
    let failures = fixed.failures.iter().map(|failure| {
        let no_cure = failure
            .no_cure
            .iter()
            .map(|sentence| format!("\n  {sentence}."));
        format!(
            "Not passed: {} \"{}\".{}",
            failure.path,
            failure.check,
            no_cure.collect::<String>()
        )
    });
    applied.chain(skipped).chain(failures)
}

pub(super) fn advice_json(assessment: &Assessment) -> Value {
    let mut value = json!(assessment.advice);
    let trials = assessment.trials.iter();
    value["differences"] = trials.map(|(_, difference)| json!(difference)).collect();
    value["rating"] = json!(assessment.rating);
    value["benefit"] = json!(assessment.benefit);
    value["warning"] = json!(assessment.warning);
    value
}

/// A failure has every field of advice, so programs that read advice can read it. Without a cure its `fix` is empty.
fn failure_json(failure: &Failure) -> Value {
    let Failure {
        rule,
        path,
        problem,
        ..
    } = failure;
    let without_cure = || without_fix(rule, path, problem, failure.no_cure.as_deref());
    let mut value = failure.cure.as_ref().map_or_else(without_cure, advice_json);
    value["check"] = json!(failure.check);
    value["holds"] = json!(failure.holds);
    value["causes"] = json!(failure.causes);
    value["mitigation"] = json!(failure.mitigation.as_ref().map(advice_json));
    value
}
