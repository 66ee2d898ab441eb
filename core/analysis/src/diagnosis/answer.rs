//! The diagnosis of one run: for each failed SLO, its trigger, its cause and a tested fix. Any of the three may be unknown.

use netsplit_base::internal::Caveat;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Plan, Slo};
use netsplit_engine::recording::Recording;
use netsplit_scenario::editing::change;
use netsplit_scenario::internal::cause::Cause;
use netsplit_scenario::internal::{
    default_notices, input_text, is_custom_design, standard_entry, standard_path, symptom_ids,
};
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use serde::ser::{Serialize, SerializeStruct, Serializer};
use serde_json::Value;

use super::check::Check;
use crate::diagnosis::fix::cures::{CandidateFix, Leads};
use crate::diagnosis::fix::mechanisms::mechanism_settings;
use crate::diagnosis::fix::search::FixSearch;
use crate::diagnosis::trigger::{TriggerSearch, Triggers};
use crate::experiment;
use crate::experiment::seeds::Design;
use crate::guidance::effect::MeasuredEffect;
use crate::guidance::simulator::{Job, Sample, Simulator};
use crate::internal::{CauseChain, Profile};

/// The most events that [`Diagnosis::of`] repeats with tracing.
pub const MAX_EVENTS_TO_TRACE: f64 = 1e6;

/// The number of seeds on which a fix must pass.
const FIX_SEEDS: u32 = 3;

/// The most reruns for triggers and fixes. The traced rerun and two trials of unset defaults bring the total to 20.
pub const MAX_EXPERIMENTS: u32 = 17;

/// The most events of those reruns together.
pub const EXPERIMENT_EVENT_BUDGET: f64 = 1e7;

/// The explanation of a run. It is empty for a healthy run.
#[derive(Debug, Default)]
pub struct Diagnosis {
    /// An answer for each failed SLO. If none failed, an answer with the cause of the worst symptom, if that is known.
    pub answers: Vec<Answer>,
    /// Notices about settings that the scenario left at their defaults.
    pub caveats: Vec<Caveat>,
    profile: Option<Profile>,
}

/// Why one result is bad, and what fixes it.
#[derive(Clone, Debug, Default)]
pub struct Answer {
    /// The failed SLO as written; `None` for the worst symptom of a run that fails no SLO.
    pub slo: Option<String>,
    /// The faults and load changes that the failure needs.
    pub triggers: Triggers,
    /// The measured mechanism, from its root to the user.
    pub cause: Option<CauseChain>,
    /// A change to the design that makes the SLO pass.
    pub fix: Option<Fix>,
    /// True if a budget ended the search while a part of the answer was unknown.
    pub stopped_early: bool,
}

/// A change that makes an SLO pass on three seeds, and worsens no other SLO or verdict.
#[derive(Clone, PartialEq, Debug, serde::Serialize)]
pub struct Fix {
    /// The change and its result, in sentences.
    pub text: String,
    /// A sentence on each metric whose mean over those seeds gets clearly worse.
    pub cost: Option<String>,
    /// The change as `PATH=VALUE` arguments of `--set`.
    pub set: Vec<String>,
}

impl Diagnosis {
    /// Measures the causes of the bad results of `run`, and repeats as much of it as that needs. `seed` must be the seed that produced `run`.
    pub fn of(run: &Run, seed: u32) -> Self {
        Self::tracing_at_most(run, seed, MAX_EVENTS_TO_TRACE, &|| false)
    }

    /// Like [`Self::of`], but leaves the causes unknown if they need more than `max_events` events, or once `is_cancelled` returns true.
    pub fn tracing_at_most(
        run: &Run,
        seed: u32,
        max_events: f64,
        is_cancelled: &dyn Fn() -> bool,
    ) -> Self {
        let facts = EvaluationContext::new(&run.plan, &run.recording);
        let symptoms = symptom_ids(&facts, &run.summary);
        let has_symptoms = !symptoms.is_empty();
        let profile = has_symptoms
            .then(|| Profile::of_results(run, seed, &symptoms, max_events, is_cancelled))
            .flatten();
        let answer = |index: usize| {
            let check = Check::of_slo(&run.plan, index);
            Answer {
                cause: profile.as_ref().and_then(|profile| profile.explain(check.id())),
                slo: Some(check.name),
                stopped_early: has_symptoms && profile.is_none(),
                ..Answer::default()
            }
        };
        let mut answers: Vec<_> = failed_slos(&run.summary).map(answer).collect();
        if answers.is_empty() {
            let cause = symptoms.iter().find_map(|id| profile.as_ref()?.explain(id));
            answers.extend(cause.map(|cause| Answer { cause: Some(cause), ..Answer::default() }));
        }
        let caveats = if has_symptoms {
            default_notices(
                &facts,
                &run.summary,
                &|id| profile.as_ref()?.diagnose(id),
                replan,
                mechanism_settings,
            )
        } else {
            Vec::new()
        };
        Self { answers, caveats, profile }
    }

    /// The cause of a check that failed, or of the worst symptom if the check is inconclusive.
    pub(super) fn cause_of(
        &self,
        check: &Check,
        summary: &Summary,
        cleared: &[u32],
    ) -> Option<CauseChain> {
        if check.outcome(summary) == Some(CheckOutcome::No) {
            self.profile.as_ref()?.explain_without(check.id(), cleared)
        } else {
            self.answers.first()?.cause.clone()
        }
    }

    /// Finds the triggers and a fix of each failed SLO by experiment. `run` must be the run of `document` that was diagnosed.
    ///
    /// `run_jobs` executes the reruns. The search also ends once `is_cancelled` returns true.
    pub fn experiment(
        &mut self,
        document: &Document,
        (run, seed): (&Run, u32),
        run_jobs: &dyn Fn(&[Job]) -> Vec<Summary>,
        is_cancelled: &dyn Fn() -> bool,
    ) {
        let checks = failed_slos(&run.summary).map(|index| Check::of_slo(&run.plan, index));
        let mut failures: Vec<_> = checks.zip(&mut self.answers).collect();
        if failures.is_empty() || run.summary.truncated.is_some() || run.recording.sampled > 0 {
            return;
        }
        let simulator = Simulator::new(FIX_SEEDS, EXPERIMENT_EVENT_BUDGET, run_jobs).repeating(
            document,
            (run, seed),
            MAX_EXPERIMENTS,
            is_cancelled,
        );
        let rerun = |document: &Document, seed| simulator.summary(document, seed);
        for (check, answer) in &mut failures {
            let search =
                TriggerSearch { check, document, summary: &run.summary, seed, rerun: &rerun };
            match search.run() {
                Some(triggers) => {
                    let profile = self.profile.as_ref();
                    answer.cause = profile
                        .and_then(|profile| profile.explain_without(check.id(), &triggers.cleared));
                    answer.triggers = triggers;
                }
                None => answer.stopped_early = true,
            }
        }
        let baseline = simulator.run_all_seeds(document).ok();
        let mut known_fixes = Vec::new();
        for (check, answer) in failures {
            if let Some(baseline) = baseline.as_ref().filter(|sample| !sample.is_truncated()) {
                let leads = Leads::new(&run.plan, answer.causes(), &answer.triggers);
                let result = FixSearch::new(&check, baseline, leads, &simulator).run(&known_fixes);
                let change = result.best_fix.filter(|_| result.passes);
                answer.fix = change
                    .as_ref()
                    .and_then(|change| Fix::of(change, &check, baseline, &simulator));
                known_fixes.extend(change);
            }
            answer.stopped_early |= answer.fix.is_none() && simulator.is_exhausted();
        }
    }
}

fn failed_slos(summary: &Summary) -> impl Iterator<Item = usize> {
    (0..summary.objectives.len())
        .filter(|index| summary.objectives[*index].holds == CheckOutcome::No)
}

impl Answer {
    fn causes(&self) -> &[Cause] {
        self.cause.as_ref().map_or(&[], |chain| &chain.causes)
    }

    /// The label and the text of each known part, in the order in which every format prints them.
    pub fn parts(&self) -> Vec<(&'static str, &str)> {
        let parts = [
            ("Trigger", self.triggers.text.as_ref()),
            ("Cause", self.cause.as_ref().map(|chain| &chain.text)),
            ("Fix", self.fix.as_ref().map(|fix| &fix.text)),
            ("Cost", self.fix.as_ref().and_then(|fix| fix.cost.as_ref())),
        ];
        parts.into_iter().filter_map(|(label, text)| Some((label, text?.as_str()))).collect()
    }

    /// True if both SLOs fail for one reason and have the same fix, so that one answer serves both.
    pub fn covers(&self, other: &Self) -> bool {
        let root = |answer: &Self| {
            answer
                .causes()
                .first()
                .map(|root| (root.place, root.mechanism.delay().ok_or(root.mechanism)))
        };
        let [settings, other_settings] =
            [self, other].map(|answer| answer.fix.as_ref().map(|fix| &fix.set));
        self.triggers.paths == other.triggers.paths
            && root(self) == root(other)
            && settings == other_settings
    }
}

impl Serialize for Answer {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_struct("Answer", 6)?;
        fields.serialize_field("slo", &self.slo)?;
        fields.serialize_field("triggers", &self.triggers.paths)?;
        fields.serialize_field("trigger", &self.triggers.text)?;
        fields.serialize_field("cause", &self.cause.as_ref().map(|chain| &chain.text))?;
        fields.serialize_field("fix", &self.fix)?;
        fields.serialize_field("stopped_early", &self.stopped_early)?;
        fields.end()
    }
}

impl Fix {
    /// Describes a change that has passed on all seeds; `None` if `--set` would refuse it.
    fn of(
        candidate: &CandidateFix,
        check: &Check,
        baseline: &Sample,
        simulator: &Simulator<'_>,
    ) -> Option<Self> {
        let fixed = simulator.run_all_seeds(&candidate.apply_to(&baseline.document)?).ok()?;
        let settings =
            set_arguments([&baseline.document, &fixed.document], &candidate.change.settings);
        Design::with(&baseline.document, &settings).ok()?;
        let result = match check.goal {
            Slo::Metric { .. } => format!("{}, and the SLO", check.result_clause(&fixed.runs[0])),
            Slo::Verdict(_) => check.name.clone(),
        };
        let costs = MeasuredEffect::from_samples(baseline, &fixed, &[]).costs;
        Some(Self {
            text: format!(
                "{}. Then {result} passes on {FIX_SEEDS} of {FIX_SEEDS} seeds.",
                candidate.change.description
            ),
            cost: (!costs.is_empty()).then(|| costs.join(" ")),
            set: settings.iter().map(|(path, value)| format!("{path}={value}")).collect(),
        })
    }
}

/// The settings in standard terms, without those that change nothing or that a later one overwrites.
fn set_arguments(
    [original, fixed]: [&Document; 2],
    settings: &[(String, Value)],
) -> Vec<(String, String)> {
    let mut arguments: Vec<(String, String)> = Vec::new();
    for (path, value) in settings.iter().filter(|(path, _)| original.get(path) != fixed.get(path)) {
        let (_, value) = standard_entry(fixed.value(), path, value);
        let path = standard_path(path);
        arguments.retain(|(earlier_path, _)| *earlier_path != path);
        arguments.push((path, input_text(&value)));
    }
    arguments
}

/// The notices about default settings that contribute to a run's bad results. A lab has none, because its defaults are deliberate.
pub fn default_caveats(run: &Run, seed: u32) -> Vec<Caveat> {
    if is_custom_design(&run.plan) { Diagnosis::of(run, seed).caveats } else { Vec::new() }
}

/// Like [`default_caveats`], for a run that has been traced.
pub fn unset_defaults(profile: &Profile, recording: &Recording) -> Vec<Caveat> {
    default_notices(
        &EvaluationContext::new(profile.plan(), recording),
        profile.summary(),
        &|id| profile.diagnose(id),
        replan,
        mechanism_settings,
    )
}

fn replan(document: &Document, setting: (String, String)) -> Option<Plan> {
    let mut document = document.clone();
    change(&mut document, &[setting]).ok()?;
    experiment::plan(&document).ok()
}
