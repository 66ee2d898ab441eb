//! States the result of the search: what a change is, what it achieves and what it costs, or why a passing change is refused.

use netsplit_base::params::Field;
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::plan::Slo;
use netsplit_scenario::editing::change;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::typed::input_text;
use netsplit_scenario::scenario::{standard_entry, standard_path};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Piece, Sentence};
use serde::Serializer;
use serde_json::Value;

use super::Candidate;
use super::candidate::Step;
use super::cures::Cure;
use super::leads::spare;
use super::search::SearchResult;
use super::side_effects::costs;
use super::trials::{Grade, Mark, TestedFix, Trials};
use crate::diagnosis::check::Check;
use crate::distinct::distinct;
use crate::experiment::seeds::Design;
use crate::guidance::advisor::Advice;
use crate::guidance::assessment::{Assessment, Rating, assess};
use crate::guidance::simulator::{Run, Sample, Simulator, without_lesson};

const MAX_NAME_LENGTH: usize = 40;

const ONE_PASSES: &str = "the SLO passes";
const ALL_PASS: &str = "these SLOs pass";

/// The same for SLOs that stay inconclusive, because a part of the scenario is untested.
const MET: [&str; 2] = ["the SLO is met", "these SLOs are met"];

/// On the page, a longer description gives way to the change's name.
const MAX_DESCRIPTION_LENGTH: usize = 140;

/// A tested change of the design that worsens no other SLO or verdict. The SLOs of a run share one change where they can.
#[derive(Clone, PartialEq, Debug, serde::Serialize)]
pub struct Fix {
    /// The change and its result.
    #[serde(serialize_with = "as_text")]
    pub text: Sentence,
    /// The added machines, and each result that gets clearly worse.
    #[serde(serialize_with = "as_optional_text")]
    pub cost: Option<Sentence>,
    /// The change as `PATH=VALUE` arguments of `--set`.
    pub set: Vec<String>,
    /// The text for a reader who has just read the same change for another SLO.
    #[serde(skip)]
    pub repeated_text: Sentence,
    /// The variant of `text` for an answer that covers several SLOs.
    #[serde(skip)]
    pub shared_text: Sentence,
    /// A short name for the changed design.
    #[serde(skip)]
    pub name: String,
    /// The change, its result and its main cost, for the page.
    #[serde(skip)]
    pub statement: Sentence,
    /// The path of a trigger's strength or length, or the name of its slider.
    #[serde(skip)]
    pub trigger_setting: Option<String>,
}

fn as_text<S: Serializer>(sentence: &Sentence, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(sentence)
}

#[expect(clippy::ref_option, reason = "Serde passes a reference to the field")]
fn as_optional_text<S: Serializer>(
    sentence: &Option<Sentence>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serde::Serialize::serialize(&sentence.as_ref().map(Sentence::to_string), serializer)
}

/// What the search offers for one SLO.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum Remedy {
    /// No search has run.
    #[default]
    Unknown,
    /// A change that makes the SLO pass on three seeds.
    Fix(Fix),
    /// No change passes, and this one helps most.
    Mitigation(Fix),
    /// The statement that nothing helps, and why any change that passes is refused.
    Nothing(Sentence),
}

impl Remedy {
    /// The change, if it makes the SLO pass.
    pub fn fix(&self) -> Option<&Fix> {
        if let Self::Fix(fix) = self { Some(fix) } else { None }
    }

    /// The change, if it only helps.
    pub fn mitigation(&self) -> Option<&Fix> {
        if let Self::Mitigation(change) = self { Some(change) } else { None }
    }

    /// The change that is offered, whether it passes or only helps.
    pub fn change(&self) -> Option<&Fix> {
        self.fix().or(self.mitigation())
    }

    /// The sentences after `Fix:`.
    pub fn text(&self) -> Option<&Sentence> {
        match self {
            Self::Unknown => None,
            Self::Fix(change) | Self::Mitigation(change) => Some(&change.text),
            Self::Nothing(text) => Some(text),
        }
    }

    /// Omits what the reader has just read for another SLO.
    pub fn shorten(&mut self) {
        if let Self::Fix(change) | Self::Mitigation(change) = self {
            change.text = change.repeated_text.clone();
            change.cost = None;
            change.set.clear();
        }
    }

    /// Switches a fix's text to the variant for several SLOs.
    pub fn share(&mut self) {
        if let Self::Fix(fix) = self {
            fix.text = fix.shared_text.clone();
        }
    }

    /// States the result of the search for the target at `index`. Its cause may say that `lone_node` has no standby.
    pub(in crate::diagnosis) async fn of(
        search: &SearchResult,
        (trials, index): (&Trials<'_>, usize),
        lone_node: Option<u16>,
        document: &Document,
    ) -> Self {
        let check = &trials.goal.targets[index].check;
        let partial_fix = search.partial_fix_of(index);
        let refused = search.notes[index].refused.as_ref();
        let refused = refused.filter(|(change, _)| partial_fix.is_none_or(|it| !it.equals(change)));
        let refusal = refused.map(|(change, reason)| {
            sentence![
                if partial_fix.is_some() { "another change" } else { "one change" },
                "passes, but",
                reason,
                ":",
                Sentence::list(&change.clauses(), ", and")
            ]
            .stop()
        });
        let nothing = "nothing that was tried meets the SLO";
        let failure = sentence![nothing, refused.map(|_| "safely")].stop();
        let fix = search.fix_of(index);
        let mut stated = fix
            .map(|it| &it.candidate)
            .into_iter()
            .chain(partial_fix)
            .chain(refused.map(|(it, _)| it));
        let lone_node = lone_node.filter(|_| !stated.any(Candidate::adds_spare));
        let spare = spare_result(trials, index, lone_node).await;
        // The changes that are not recommended come last.
        let others = sentence![refusal, spare];
        let state = async |candidate, verdict| {
            let mut change = Fix::of(candidate, check, verdict, document, trials).await?;
            change.text.push(&others);
            change.shared_text.push(&others);
            Some(Fix { trigger_setting: search.trigger_setting.clone(), ..change })
        };
        if let Some(fix) = fix
            && let Some(fix) = state(&fix.candidate, Ok(fix.marks[index])).await
        {
            Self::Fix(fix)
        } else if let Some(candidate) = partial_fix
            && let Some(mitigation) = state(candidate, Err(&failure)).await
        {
            Self::Mitigation(mitigation)
        } else {
            Self::Nothing(sentence![failure, others])
        }
    }
}

/// What a standby or a second instance of a node would achieve for the target at `index`.
async fn spare_result(trials: &Trials<'_>, index: usize, node: Option<u16>) -> Option<Sentence> {
    let (node, target) = (node?, &trials.goal.targets[index]);
    let trial = trials.unchanged().marks[index].weakness;
    let candidate = spare(trials, &target.check, node)?;
    let after = trials.run(&candidate, trial).await?;
    let is_store = after.plan.shape.traits[usize::from(node)].is_store;
    let noun = if is_store { "with a standby alone," } else { "with more instances alone," };
    let objection = trials.objection(target, &candidate, &after, trial).await;
    let price = objection.map(|it| sentence![", at the price of", it.words()]);
    Some(sentence![noun, target.check.result_clause(&after.runs[0]), price].stop())
}

impl Fix {
    /// Describes a change with its mark, or with the statement that nothing passes; `None` if `--set` would refuse it.
    async fn of(
        candidate: &Candidate,
        check: &Check,
        verdict: Result<Mark, &Sentence>,
        document: &Document,
        trials: &Trials<'_>,
    ) -> Option<Self> {
        let simulator = trials.reruns.simulator;
        let before = simulator.run_all_seeds(&without_lesson(document)).await.ok()?;
        let after = simulator.run_all_seeds(&candidate.apply_to(&before.document)?).await.ok()?;
        let settings = set_arguments(candidate, [&before.document, &after.document])?;
        Design::with(document, &settings).ok()?;
        let clause = sentence!["then", check.result_clause(&after.runs[0])];
        let name = short_name(candidate);
        let costs = [Vec::from_iter(trials.cost_in_table(candidate).await), costs(&before, &after)]
            .concat();
        let change = sentence![candidate.description(), candidate.fault_note()];
        let short_change = short_description(candidate, &name, Names(&after.plan.shape.topology));
        let main_cost = costs
            .first()
            .cloned()
            .unwrap_or_else(|| "no other main result gets clearly worse".into());
        let [text, shared_text, repeated_text, statement] = match verdict {
            Ok(mark) => {
                let is_untested = check.is_untested(&after.runs[0]);
                let verbs = if is_untested { MET } else { [ONE_PASSES, ALL_PASS] };
                let [result, shared_result] = verbs.map(|passes| {
                    sentence![clause, pass_clause(check, passes, mark, &before)].stop()
                });
                [
                    sentence![change, result],
                    sentence![change, shared_result],
                    sentence!["the same change", Piece::Stop, result],
                    sentence![short_change, clause.stop(), main_cost],
                ]
            }
            Err(failure) => {
                let result = sentence![clause, partial_pass_clause(check, &after)].stop();
                let helps = "what helps most:";
                let text = sentence![failure, helps, change, result];
                [
                    text.clone(),
                    text,
                    sentence![failure, "the same change helps most", Piece::Stop, result],
                    sentence![failure, helps, short_change, result, costs.first()],
                ]
            }
        };
        Some(Self {
            text,
            cost: cost(check, costs, &after),
            set: settings.iter().map(|(path, value)| format!("{path}={value}")).collect(),
            repeated_text,
            shared_text,
            name,
            statement: statement.stop(),
            trigger_setting: None,
        })
    }
}

/// The change for the page, which has room for about two lines.
fn short_description(candidate: &Candidate, name: &str, names: Names<'_>) -> Sentence {
    let mut description = candidate.description();
    if description.nominal_length() > MAX_DESCRIPTION_LENGTH {
        let nodes = candidate.nodes().into_iter().map(|node| sentence![names.node_with_key(node)]);
        let nodes: Vec<_> = nodes.collect();
        let place = (!nodes.is_empty()).then(|| sentence!["for", Sentence::list(&nodes, "and")]);
        let has_fallback =
            candidate.applies(Cure::Fallback) || candidate.applies(Cure::OwnFallback);
        let condition = has_fallback.then_some(", if the response is optional");
        description = sentence![name.to_owned(), place, condition].stop();
    }
    sentence![description, candidate.fault_note()]
}

impl TestedFix {
    /// Measures the effect of `advice`, which states this fix.
    pub(crate) async fn assess(
        &self,
        document: &Document,
        advice: &Advice,
        simulator: &Simulator<'_>,
    ) -> Assessment {
        let mut assessment = assess(document, advice, simulator).await;
        // The rating weighs totals, in which a rare anomaly or endpoint may count for less than the cost of its cure.
        if assessment.rating == Rating::Harmful {
            let worse =
                assessment.trials.first().map(|(_, difference)| difference.worse.join(", "));
            assessment.rating = Rating::TradeOff;
            assessment.warning = worse.map(|worse| format!("it is a trade-off: {worse}"));
        }
        if let Some(phrase) = self.marks.iter().copied().find_map(limit_phrase) {
            let other = assessment.warning.map_or_default(|warning| warning + "; ");
            assessment.warning = Some(format!("{other}it is not enough {phrase}"));
        }
        assessment
    }
}

/// The condition under which a fix no longer passes.
fn limit_phrase(mark: Mark) -> Option<&'static str> {
    mark.weakness.severity.condition().filter(|_| mark.grade > Grade::Missed)
}

/// The seeds on which a fix passes, and its limit. A pass is evidence only on a seed on which the check did not pass before.
fn pass_clause(check: &Check, passes: &'static str, mark: Mark, before: &Sample) -> Sentence {
    let total = before.runs.len();
    let failed = before.runs.iter().filter(|run| check.outcome(run) == Some(CheckOutcome::No));
    // The seeds of a failure are known only for this check.
    let (passes, seeds) = match failed.count() {
        count if count == total => (passes, format!("on {total} of {total} seeds")),
        1 => (ONE_PASSES, format!("on this seed, the only one of {total} on which it failed")),
        count => (ONE_PASSES, format!("on the {count} of {total} seeds on which it failed")),
    };
    let passes = matches!(check.goal, Slo::Metric { .. }).then(|| sentence![", and", passes]);
    sentence![passes, seeds, limit_phrase(mark).map(|phrase| sentence![", but not", phrase])]
}

/// Explains why a change is no fix although its first run passes.
fn partial_pass_clause(check: &Check, after: &Sample) -> Option<String> {
    let passes = |run: &Run| check.outcome(run) == Some(CheckOutcome::Yes);
    let count = after.runs.iter().filter(|run| passes(run)).count();
    passes(&after.runs[0])
        .then(|| format!(", but the SLO passes on only {count} of {} seeds", after.runs.len()))
}

fn cost(check: &Check, mut costs: Vec<Sentence>, after: &Sample) -> Option<Sentence> {
    let mut slos = after.runs.iter().flat_map(|run| &run.objectives);
    let is_within_slos =
        after.plan.goals.len() > 1 && slos.all(|slo| slo.holds == CheckOutcome::Yes);
    if check.is_about_data() && is_within_slos && !costs.is_empty() {
        costs.push(sentence!["every SLO still passes"].stop());
    }
    (!costs.is_empty()).then(|| costs.into_iter().collect())
}

fn short_name(candidate: &Candidate) -> String {
    let names = distinct(candidate.steps.iter().map(Step::name));
    let all = names.join(" + ");
    if all.len() <= MAX_NAME_LENGTH { all } else { format!("{} and more", names[0]) }
}

/// The settings in standard terms, without those that `--set` does not need.
pub(super) fn set_arguments(
    candidate: &Candidate,
    [original, fixed]: [&Document; 2],
) -> Option<Vec<(String, String)>> {
    let argument = |(path, value): &(String, Value)| {
        let (_, value) = standard_entry(fixed.value(), path, value);
        (standard_path(path), if value.is_null() { "none".to_owned() } else { input_text(&value) })
    };
    let apply = |arguments: &[(String, String)]| {
        let mut design = original.clone();
        change(&mut design, arguments).ok()?;
        Some(design.scenario().ok()?.write())
    };
    let mut arguments: Vec<_> = candidate.settings(original).iter().map(argument).collect();
    let result = apply(&arguments)?;
    for index in (0..arguments.len()).rev() {
        let argument = arguments.remove(index);
        if apply(&arguments).as_ref() != Some(&result) {
            arguments.insert(index, argument);
        }
    }
    Some(arguments)
}
