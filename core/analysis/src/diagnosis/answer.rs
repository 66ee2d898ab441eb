//! The diagnosis of one run: for each failed SLO, its trigger, its cause and a tested fix. Any of the three may be unknown.

use std::rc::Rc;

use netsplit_base::caveat::Caveat;
use netsplit_base::summary::Summary;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_scenario::assumptions::custom_document;
use netsplit_scenario::cause::{Cause, Harm};
use netsplit_scenario::editing::change;
use netsplit_scenario::evaluation::defaults::{default_notices, symptom_ids};
use netsplit_scenario::evaluation::recordings::Recordings;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::Sentence;
use serde::ser::{Serialize, SerializeStruct, Serializer};

use super::check::Check;
use super::fix::mechanisms::mechanism_settings;
use super::fix::words::Remedy;
use super::goal::Goal;
use super::reruns::{Budget, Reruns};
use super::review::Review;
use super::sliced::RunDiagnosis;
use super::trigger::{ClearedFaults, Triggers};
use super::{Findings, diagnose};
use crate::diagnosis::{CauseChain, Profile};
use crate::executor::{Executor, Serial, block_on};
use crate::guidance::simulator::Simulator;
use netsplit_scenario::runner;

/// The most events that [`Diagnosis::of`] repeats with tracing.
pub const MAX_EVENTS_TO_TRACE: f64 = 1e6;

/// The number of seeds on which a fix must pass.
const FIX_SEEDS: u32 = 3;

/// The budget of the reruns for triggers and a fix, in events.
pub const EXPERIMENT_EVENT_BUDGET: f64 = 1e7;

/// The explanation of a run. It is empty for a healthy run.
#[derive(Debug, Default)]
pub struct Diagnosis {
    /// An answer for each failed SLO. If none failed, an answer with the cause of the worst symptom, if that is known.
    pub answers: Vec<Answer>,
    /// Notices about settings that the scenario left at their defaults.
    pub caveats: Vec<Caveat>,
    /// The impact of the incidents.
    pub review: Review,
    /// The runs without faults that the evaluation of the run has simulated. The reruns take them from here.
    pub recordings: Recordings,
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
    /// The text of the cause: the settings that the reruns have shown to be at fault, and then that mechanism.
    pub cause_text: Option<Sentence>,
    /// A change to the design that makes the SLO pass, or else helps most.
    pub remedy: Remedy,
    /// True if a budget ended the search while a part of the answer was unknown.
    pub stopped_early: bool,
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
            let cause = profile.as_ref().and_then(|profile| profile.explain(check.id()));
            Answer {
                slo: Some(check.name),
                stopped_early: has_symptoms && profile.is_none(),
                ..Answer::of_cause(cause)
            }
        };
        let mut answers: Vec<_> = failed_slos(&run.summary).map(answer).collect();
        if answers.is_empty() {
            let cause = symptoms.iter().find_map(|id| profile.as_ref()?.explain(id));
            answers.extend(cause.map(|cause| Answer::of_cause(Some(cause))));
        }
        let caveats = if has_symptoms {
            notices(&facts, &run.summary, profile.as_ref(), &ClearedFaults::default())
        } else {
            Vec::new()
        };
        Self { answers, caveats, profile, ..Self::default() }
    }

    /// Finds the triggers of each failed SLO in [`Self::answers`], and one fix, by experiment. `run` must be the run of `document` that was diagnosed.
    ///
    /// `executor` executes the reruns. The search also ends once `is_cancelled` returns true.
    pub async fn experiment(
        &mut self,
        document: &Document,
        (run, seed): (&Run, u32),
        executor: &dyn Executor,
        is_cancelled: &dyn Fn() -> bool,
    ) {
        let simulator =
            Simulator::new(FIX_SEEDS, EXPERIMENT_EVENT_BUDGET, executor).reusing(&self.recordings);
        self.experiment_with(document, (run, seed), simulator, is_cancelled).await;
    }

    /// Like [`Self::experiment`], but first fills in [`Self::review`]. Both share their reruns.
    pub async fn review_and_experiment(
        &mut self,
        document: &Document,
        (run, seed): (&Run, u32),
        executor: &dyn Executor,
        is_cancelled: &dyn Fn() -> bool,
    ) {
        let simulator =
            Simulator::new(FIX_SEEDS, EXPERIMENT_EVENT_BUDGET, executor).reusing(&self.recordings);
        let budget = Budget { is_cancelled, ..Budget::of(EXPERIMENT_EVENT_BUDGET) };
        self.review = Review::with(run, seed, &Reruns::new(&simulator, budget, 0)).await;
        self.experiment_with(document, (run, seed), simulator, is_cancelled).await;
    }

    /// The least that a report needs: the notices about defaults, and the Impact.
    pub fn minimal(run: &Run, seed: u32, recordings: &Recordings) -> Self {
        let simulator = Simulator::new(1, EXPERIMENT_EVENT_BUDGET, &Serial).reusing(recordings);
        let reruns = Reruns::new(&simulator, Budget::of(EXPERIMENT_EVENT_BUDGET), 0);
        let review = block_on(Review::with(run, seed, &reruns));
        Self { caveats: default_caveats(run, seed), review, ..Self::default() }
    }

    async fn experiment_with(
        &mut self,
        document: &Document,
        (run, seed): (&Run, u32),
        mut simulator: Simulator<'_>,
        is_cancelled: &dyn Fn() -> bool,
    ) {
        let checks = failed_slos(&run.summary).map(|index| Check::of_slo(&run.plan, index));
        let has_answer = |check: &Check| {
            self.answers.iter().any(|answer| answer.slo.as_ref() == Some(&check.name))
        };
        let goal = Goal::passing(checks.filter(has_answer));
        if goal.targets.is_empty() || run.summary.truncated.is_some() || run.recording.sampled > 0 {
            return;
        }
        let failing = simulator.start_from(document, run, seed);
        let budget = Budget {
            events: EXPERIMENT_EVENT_BUDGET,
            traced_events: MAX_EVENTS_TO_TRACE,
            is_cancelled,
        };
        let reruns = Reruns::new(&simulator, budget, run.summary.events);
        let profile = self.profile.take().map(Rc::new);
        reruns.add_profile(&failing, profile.clone());
        let findings = diagnose(&goal, &failing, &reruns).await;
        let mut cleared = ClearedFaults::default();
        let mut has_new_cause = false;
        for (index, answer) in self.answers.iter_mut().enumerate().take(goal.targets.len()) {
            let old_causes = answer.causes().to_vec();
            answer.explain(&findings, index, document).await;
            answer.stopped_early |= findings.explanations[index].triggers.is_none()
                || answer.remedy.fix().is_none() && reruns.is_exhausted();
            let id = goal.targets[index].check.id().to_owned();
            cleared.0.push((id, answer.triggers.cleared.clone()));
            has_new_cause |= answer.causes() != old_causes;
        }
        if has_new_cause {
            let facts = EvaluationContext::new(&run.plan, &run.recording);
            self.caveats = notices(&facts, &run.summary, profile.as_deref(), &cleared);
        }
    }
}

fn failed_slos(summary: &Summary) -> impl Iterator<Item = usize> {
    (0..summary.objectives.len()).filter(|index| summary.objectives[*index].fails_in_run())
}

impl Answer {
    fn of_cause(cause: Option<CauseChain>) -> Self {
        Self {
            cause_text: cause.as_ref().map(|chain| chain.text.clone()),
            cause,
            ..Self::default()
        }
    }

    /// Takes the trigger, the cause and the fix of the target at `index`.
    pub(super) async fn explain(
        &mut self,
        findings: &Findings<'_>,
        index: usize,
        document: &Document,
    ) {
        let Findings { explanations, search, trials } = findings;
        let explanation = &explanations[index];
        let lone_node = explanation.cause.as_ref().and_then(|chain| chain.lone_node);
        self.remedy = match trials {
            Some(trials) => {
                Box::pin(Remedy::of(search, (trials, index), lone_node, document)).await
            }
            None => Remedy::default(),
        };
        self.triggers = explanation.triggers.clone().unwrap_or_default();
        self.cause_text = search.cause_text(index, explanation.cause.as_ref());
        self.cause.clone_from(&explanation.cause);
    }

    fn causes(&self) -> &[Cause] {
        self.cause.as_ref().map_or(&[], |chain| &chain.causes)
    }

    /// The label and the text of each known part, in the order in which every format prints them.
    pub fn parts(&self) -> Vec<(&'static str, Sentence)> {
        let cost = self.remedy.change().and_then(|change| change.cost.as_ref());
        let parts = [
            ("Trigger", self.triggers.text.clone()),
            ("Cause", self.cause_text.clone()),
            ("Fix", self.remedy.text().cloned()),
            ("Cost", cost.cloned()),
        ];
        parts.into_iter().filter_map(|(label, text)| Some((label, text?))).collect()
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
            [self, other].map(|answer| answer.remedy.change().map(|change| &change.set));
        let wrong_data =
            |answer: &Self| answer.cause.as_ref()?.harm.filter(|it| *it < Harm::Failures);
        // Work that suffers because other work holds its threads has a cause of its own.
        let is_held_up = |answer: &Self| answer.cause.as_ref().is_some_and(CauseChain::has_holders);
        self.triggers.paths == other.triggers.paths
            && (is_held_up(self) || !is_held_up(other))
            && wrong_data(self) == wrong_data(other)
            && root(self) == root(other)
            && settings == other_settings
            && self.remedy.fix().is_some() == other.remedy.fix().is_some()
    }
}

impl Serialize for Answer {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_struct("Answer", 8)?;
        fields.serialize_field("slo", &self.slo)?;
        fields.serialize_field("triggers", &self.triggers.paths)?;
        fields.serialize_field("trigger", &self.triggers.text.as_ref().map(Sentence::to_string))?;
        fields.serialize_field("cause", &self.cause_text.as_ref().map(Sentence::to_string))?;
        let no_fix = self.remedy.text().filter(|_| self.remedy.fix().is_none());
        fields.serialize_field("fix", &self.remedy.fix())?;
        fields.serialize_field("no_fix", &no_fix.map(ToString::to_string))?;
        fields.serialize_field("mitigation", &self.remedy.mitigation())?;
        fields.serialize_field("stopped_early", &self.stopped_early)?;
        fields.end()
    }
}

/// The notices about default settings that contribute to a run's bad results. A lab has none, because its defaults are deliberate.
pub fn default_caveats(run: &Run, seed: u32) -> Vec<Caveat> {
    if custom_document(&run.plan).is_some() { Diagnosis::of(run, seed).caveats } else { Vec::new() }
}

/// Like [`default_caveats`], for a run that has been traced. No notice blames a fault that `diagnosis` has cleared.
pub fn unset_defaults(
    profile: &Profile,
    recording: &Recording,
    diagnosis: Option<&RunDiagnosis>,
) -> Vec<Caveat> {
    let none = ClearedFaults::default();
    let cleared = diagnosis.map_or(&none, |diagnosis| &diagnosis.cleared);
    notices(
        &EvaluationContext::new(profile.plan(), recording),
        profile.summary(),
        Some(profile),
        cleared,
    )
}

fn notices(
    facts: &EvaluationContext<'_>,
    summary: &Summary,
    profile: Option<&Profile>,
    cleared: &ClearedFaults,
) -> Vec<Caveat> {
    default_notices(
        facts,
        summary,
        &|id| profile?.diagnose(id, cleared.of(id)),
        replan,
        mechanism_settings,
    )
}

fn replan(document: &Document, setting: (String, String)) -> Option<Plan> {
    let mut document = document.clone();
    change(&mut document, &[setting]).ok()?;
    runner::plan(&document).ok()
}
