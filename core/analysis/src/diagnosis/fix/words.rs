//! States a tested fix: what it changes, what it achieves and what it costs.

use netsplit_base::params::Field;
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::plan::Slo;
use netsplit_scenario::internal::{input_text, standard_entry, standard_path, value_at};
use netsplit_scenario::scenario::Document;

use super::Candidate;
use super::candidate::Step;
use super::harder::Severity;
use super::search::SearchResult;
use super::statement::statement;
use super::trials::{Grade, Mark, TestedFix};
use crate::diagnosis::check::Check;
use crate::distinct::distinct;
use crate::experiment::seeds::Design;
use crate::guidance::advisor::Advice;
use crate::guidance::assessment::{Assessment, Rating, assess};
use crate::guidance::effect::MeasuredEffect;
use crate::guidance::simulator::{Sample, Simulator, without_lesson};

const MAX_NAME_LENGTH: usize = 40;

/// A change that makes an SLO pass on three seeds, and worsens no other SLO or verdict. All SLOs of a run share one change.
#[derive(Clone, PartialEq, Debug, serde::Serialize)]
pub struct Fix {
    /// The change and its result, in sentences.
    pub text: String,
    /// A sentence on each metric whose mean over those seeds gets clearly worse.
    pub cost: Option<String>,
    /// The change as `PATH=VALUE` arguments of `--set`.
    pub set: Vec<String>,
    /// The sentences of `text` that give the result.
    #[serde(skip)]
    pub result: String,
    /// A short name for the fixed design.
    #[serde(skip)]
    pub name: String,
    /// The change, its result and its main cost, with the labels of the diagram.
    #[serde(skip)]
    pub statement: String,
    /// The path of a trigger's strength or length, or the name of its slider.
    #[serde(skip)]
    pub trigger_setting: Option<String>,
}

impl Fix {
    /// Describes the fix of `check`, the target at `index`; `None` if there is none, or if `--set` would refuse it.
    pub(in crate::diagnosis) fn of(
        search: &SearchResult,
        (index, check): (usize, &Check),
        document: &Document,
        simulator: &Simulator<'_>,
    ) -> Option<Self> {
        let TestedFix { candidate, marks } = search.fix_of(index)?;
        let before = simulator.run_all_seeds(&without_lesson(document)).ok()?;
        let after = simulator.run_all_seeds(&candidate.apply_to(&before.document)?).ok()?;
        let settings = set_arguments(candidate, [&before.document, &after.document])?;
        Design::with(document, &settings).ok()?;
        let clause = check.result_clause(&after.runs[0]).clause();
        let passes =
            if matches!(check.goal, Slo::Metric { .. }) { ", and the SLO passes" } else { "" };
        let limit = limit_phrase(marks[index]).map(|phrase| format!(", but not {phrase}"));
        let result = format!(
            "Then {clause}{passes} {}{}.",
            seeds_phrase(check, &before),
            limit.unwrap_or_default()
        );
        let description = candidate.description();
        let name = short_name(candidate);
        let costs = MeasuredEffect::from_samples(&before, &after, &[]).costs;
        let runs = [&before, &after];
        let statement =
            statement(candidate, &name, &clause, costs.first().map(String::as_str), runs);
        Some(Self {
            text: format!("{description}. {result}"),
            cost: cost(check, costs, &after),
            set: settings.iter().map(|(path, value)| format!("{path}={value}")).collect(),
            result,
            name,
            statement,
            trigger_setting: search.trigger_setting.clone(),
        })
    }
}

impl TestedFix {
    /// Measures the effect of `advice`, which states this fix.
    pub(crate) fn assess(
        &self,
        document: &Document,
        advice: &Advice,
        simulator: &Simulator<'_>,
    ) -> Assessment {
        let mut assessment = assess(document, advice, simulator);
        // The rating weighs totals, in which a rare anomaly or endpoint may count for less than the cost of its cure.
        if assessment.rating == Rating::Harmful {
            let worse =
                assessment.trials.first().map(|(_, difference)| difference.worse.join(", "));
            assessment.rating = Rating::TradeOff;
            assessment.warning = worse.map(|worse| format!("it is a trade-off: {worse}"));
        }
        if let Some(phrase) = self.marks.iter().copied().find_map(limit_phrase) {
            let other = assessment.warning.map(|warning| warning + "; ").unwrap_or_default();
            assessment.warning = Some(format!("{other}it is not enough {phrase}"));
        }
        assessment
    }
}

/// The condition under which a fix no longer passes.
fn limit_phrase(mark: Mark) -> Option<&'static str> {
    match (mark.grade, mark.weakness.severity) {
        (Grade::Missed, _) | (_, Severity::AsWritten) => None,
        (_, Severity::Longer) => Some("if the trigger lasts three times as long"),
        (_, Severity::Stronger) => Some("if the trigger is three times as strong"),
    }
}

/// A pass is evidence only on a seed on which the check did not pass before.
fn seeds_phrase(check: &Check, before: &Sample) -> String {
    let total = before.runs.len();
    let failed = before.runs.iter().filter(|run| check.outcome(run) == Some(CheckOutcome::No));
    match failed.count() {
        count if count == total => format!("on {total} of {total} seeds"),
        1 => format!("on this seed, the only one of {total} on which it failed"),
        count => format!("on the {count} of {total} seeds on which it failed"),
    }
}

fn cost(check: &Check, mut costs: Vec<String>, after: &Sample) -> Option<String> {
    let mut slos = after.runs.iter().flat_map(|run| &run.objectives);
    let is_within_slos =
        after.plan.goals.len() > 1 && slos.all(|slo| slo.holds == CheckOutcome::Yes);
    if check.is_about_data() && is_within_slos && !costs.is_empty() {
        costs.push("Every SLO still passes.".to_owned());
    }
    (!costs.is_empty()).then(|| costs.join(" "))
}

fn short_name(candidate: &Candidate) -> String {
    let names = distinct(candidate.steps.iter().map(Step::name));
    let all = names.join(" + ");
    if all.len() <= MAX_NAME_LENGTH { all } else { format!("{} and more", names[0]) }
}

/// The settings in standard terms, without those that change nothing.
fn set_arguments(
    candidate: &Candidate,
    [original, fixed]: [&Document; 2],
) -> Option<Vec<(String, String)>> {
    let old = original.scenario().ok()?.write();
    let new = fixed.scenario().ok()?.write();
    let mut settings = candidate.settings(original);
    settings.retain(|(path, _)| value_at(&old, path) != value_at(&new, path));
    let arguments = settings.iter().map(|(path, value)| {
        let (_, value) = standard_entry(fixed.value(), path, value);
        (standard_path(path), if value.is_null() { "none".to_owned() } else { input_text(&value) })
    });
    Some(arguments.collect())
}
