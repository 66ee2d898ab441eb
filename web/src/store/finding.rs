//! The finding (the automatic explanation) of the run on screen. The worker computes it, and it determines the page's metrics, sentence, figure and
//! playback loop.

use netsplit_base::internal::Caveat;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_replay::internal::Example;
use netsplit_session::internal::{
    Finding, FindingKey, FindingOptions, FindingRequest, ShownDiagnosis, opening_metrics, worst_run,
};

use super::message::{Effects, PlaybackMessage, effects};
use super::race::Variant;
use super::settings::Settings;
use super::{Baseline, State};
use crate::ui::shared::Shared;

type KeyedFinding = Shared<(FindingKey, Finding)>;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Findings {
    /// The most recent finding from the worker. During a drag, only its sentence is shown.
    latest: Option<KeyedFinding>,
    /// The finding whose metrics and playback loop are on screen.
    displayed: Option<KeyedFinding>,
    /// The step's first finding. Its metrics, figure and slider stay after the reader fixes the failure.
    first_of_step: Option<KeyedFinding>,
}

pub(super) enum FindingsMessage {
    Received(KeyedFinding),
    /// Puts the latest finding on screen.
    Adopt {
        moves_cursor: bool,
    },
    /// Discards the findings, which may no longer apply to the design.
    Forget,
}

impl Findings {
    pub(super) fn update(&mut self, message: FindingsMessage, settings: &Settings) -> Effects {
        match message {
            FindingsMessage::Received(answer) => self.latest = Some(answer),
            FindingsMessage::Forget => (self.displayed, self.first_of_step) = (None, None),
            FindingsMessage::Adopt { moves_cursor } => {
                self.displayed.clone_from(&self.latest);
                if self.first_of_step(settings).is_none() {
                    self.first_of_step.clone_from(&self.latest);
                }
                if let Some(answer) = &self.latest {
                    return effects![PlaybackMessage::Loop {
                        clip: answer.1.clip.clone(),
                        moves_cursor
                    }];
                }
            }
        }
        Effects::new()
    }

    fn first_of_step(&self, settings: &Settings) -> Option<&KeyedFinding> {
        self.first_of_step.as_ref().filter(|answer| is_for_current_step(answer, settings))
    }

    /// The example that the step's first finding has chosen by itself.
    pub(super) fn opening_example(&self) -> Option<Example> {
        let (key, finding) = self.first_of_step.as_deref()?;
        finding.clip.example().filter(|_| key.brief.example.is_none())
    }

    /// The figure that the finding chose for a custom design.
    pub(super) fn suggested_figure(&self, settings: &Settings) -> Option<&str> {
        let (key, finding) = &**self.first_of_step(settings)?;
        (key.brief.figure.is_none() && settings.lab().is_none()).then_some(&finding.figure)
    }

    /// The path of the setting closest to the cause, for a design without controls.
    pub(super) fn cause_setting_path(&self, settings: &Settings) -> Option<&String> {
        self.first_of_step(settings)?
            .1
            .setting
            .as_ref()
            .filter(|_| settings.design().controls.is_empty())
    }

    /// True if the design opened with a diagnosis. It stays true after a fix, so that the layout does not change.
    pub(crate) fn opened_with_symptoms(&self, state: &State) -> bool {
        let settings = &state.settings;
        settings.lab().is_none()
            && !is_narrated(state)
            && self.first_of_step(settings).is_some_and(|answer| answer.1.diagnosis.is_some())
    }

    /// The diagnosis of this run, once its finding has arrived.
    pub(crate) fn diagnosis_of(&self, run: u32) -> Option<&ShownDiagnosis> {
        let (key, finding) = self.latest.as_deref()?;
        finding.diagnosis.as_ref().filter(|_| key.run == run && key.variant.is_none())
    }

    /// True once a finding for this run has arrived.
    pub(crate) fn has_finding_for(&self, run: u32) -> bool {
        self.latest.as_ref().is_some_and(|answer| answer.0.run == run)
    }

    /// The current step's most recent finding, which may be that of an earlier run.
    pub(super) fn latest_of_step(&self, settings: &Settings) -> Option<&(FindingKey, Finding)> {
        Some(&**self.latest.as_ref().filter(|answer| is_for_current_step(answer, settings))?)
    }

    /// The finding for these runs, once it has arrived.
    pub(crate) fn for_runs(
        &self,
        before: Option<u32>,
        run: u32,
        settings: &Settings,
    ) -> Option<&Finding> {
        let (key, finding) = self.latest_of_step(settings)?;
        ((key.before, key.run) == (before, run)).then_some(finding)
    }
}

fn is_for_current_step(answer: &KeyedFinding, settings: &Settings) -> bool {
    answer.0.brief.step == settings.step_index() && answer.0.brief.page == settings.page_index()
}

/// The caveats of a run on screen: those about unset defaults, once the run's finding has arrived, and then `evaluated`.
pub(crate) fn caveats(state: &State, evaluated: &[Caveat]) -> Vec<Caveat> {
    let latest = state.findings.latest.as_deref();
    let current_finding =
        latest.filter(|(key, _)| key.run == state.runs.shown_id() && key.variant.is_none());
    let mut caveats =
        current_finding.map_or_else(Vec::new, |(_, finding)| finding.defaults.clone());
    caveats.extend_from_slice(evaluated);
    caveats
}

/// True if the figure lacks the harm that the statement speaks of.
pub(crate) fn hides_harm(state: &State) -> bool {
    let displayed = state.findings.displayed.as_deref();
    displayed
        .is_some_and(|(key, finding)| finding.hides_harm && wanted_key(state).as_ref() == Some(key))
}

/// True for a block with steps, whose author has written its sentences.
fn is_narrated(state: &State) -> bool {
    state.view.is_embed() && !state.outline().tries.is_empty()
}

/// True if a custom design misses an SLO.
pub(crate) fn misses_own_slo(state: &State) -> bool {
    let summary = state.runs.summary().filter(|_| state.settings.is_own_design());
    summary
        .is_some_and(|summary| summary.objectives.iter().any(|slo| slo.holds == CheckOutcome::No))
}

/// True if the sentence is the diagnosis of the run on screen: when a custom design opens, and after an edit of its diagram or text that leaves an SLO
/// failing. A control and a challenge get the explanation of their change instead.
pub(crate) fn shows_diagnosis(state: &State) -> bool {
    let State { findings, runs, settings, .. } = state;
    let has_symptoms = findings.latest.as_deref().is_some_and(|(key, finding)| {
        key.run == runs.shown_id()
            && key.variant.is_none()
            && key.brief.check.is_none()
            && finding.diagnosis.is_some()
    });
    let is_drawing =
        state.workspace.is_open() && misses_own_slo(state) && state.sliders.last_moved().is_none();
    has_symptoms
        && settings.is_own_design()
        && !is_narrated(state)
        && runs.is_current()
        && !state.edits.is_busy()
        && (comparison_run(state).is_none() || is_drawing)
}

/// The run to compare with, unless it is the run on screen or a race is active.
pub(crate) fn comparison_run(state: &State) -> Option<&Baseline> {
    let reference = state.comparison.reference_run()?;
    (reference.run != state.runs.shown_id() && !state.race.is_active()).then_some(reference)
}

/// The sentence that replaces the comparison if either run was truncated, or if only the seed differs.
pub(crate) fn incomparable_reason(state: &State) -> Option<&'static str> {
    let reference = comparison_run(state)?;
    if reference.summary.truncated.is_some() || state.runs.summary()?.truncated.is_some() {
        Some("A run was cut short, so the two runs cannot be compared.")
    } else if reference.seed != state.seed() && *reference.design == **state.design() {
        Some("Only the random seed has changed, so any difference is chance.")
    } else {
        None
    }
}

/// The ids of the metrics that were shown when the current step began.
fn initial_metrics(state: &State) -> Vec<String> {
    if let Some(answer) = state.findings.first_of_step(&state.settings) {
        return answer.0.brief.metrics.clone();
    }
    // Prefer the comparison run, so that a link to a repaired design shows the SLO that failed before the repair.
    let reference_summary = comparison_run(state).map(|reference| &reference.summary);
    reference_summary
        .or(state.runs.summary())
        .map_or_else(Vec::new, |summary| preferred_metrics(state, summary))
}

/// The ids of the metrics that the page of the introduction, the step and the story prefer.
pub(super) fn preferred_metrics(state: &State, summary: &Summary) -> Vec<String> {
    let mut ids = state.settings.page().map_or_else(Vec::new, |page| page.tiles.clone());
    ids.extend(opening_metrics(state.outline(), state.settings.step_index(), summary));
    ids
}

/// The ids of the metrics to show by default, starting with the headline metric.
pub(super) fn default_metric_ids(state: &State) -> Vec<String> {
    let adopted = state.findings.displayed.as_ref();
    let adopted = adopted.filter(|answer| is_for_current_step(answer, &state.settings));
    adopted.map_or_else(|| initial_metrics(state), |answer| answer.1.metrics.clone())
}

/// The key of the finding that the page needs, once its runs are complete. In a race, the finding is for the design with the worst headline metric.
pub(crate) fn wanted_key(state: &State) -> Option<FindingKey> {
    let State { findings, race, runs, settings, .. } = state;
    let reference = comparison_run(state).filter(|_| incomparable_reason(state).is_none());
    let is_final = state.is_settled() && !race.is_pending(settings);
    if !is_final {
        return None;
    }
    let mut run = runs.shown_id();
    let mut variant = None;
    let mut metrics = state.view.options().tiles.clone().unwrap_or_else(|| initial_metrics(state));
    if race.is_active() {
        let results: Vec<_> = race.variants().iter().map(Variant::run).collect::<Option<_>>()?;
        metrics = state.shown_metrics().iter().map(|metric| metric.id.clone()).collect();
        let index = worst_run(results.iter().map(|run| &*run.summary), metrics.first());
        (run, variant) = (results[index].run, Some(index as u32));
    }
    let constraints = state.playback.finding_constraints(settings.lesson_position().step);
    let keeps_figure = constraints.check.is_some()
        || findings.first_of_step(settings).is_some_and(|answer| answer.0.run != run);
    let figure =
        state.figures.chosen_id().or(findings.suggested_figure(settings).filter(|_| keeps_figure));
    let is_answered = state.stated_answer().is_some() || state.unchanged_page().is_some();
    let is_opening = state.opening_text().is_some();
    let brief = FindingOptions {
        metrics,
        figure: figure.map(str::to_owned),
        is_answered,
        is_opening,
        ..constraints
    };
    Some(FindingKey { run, before: reference.map(|baseline| baseline.run), variant, brief })
}

/// True while the worker explains a change of a light design, which other work would only delay.
pub(crate) fn is_awaited(state: &State) -> bool {
    comparison_run(state).is_some()
        && !state.findings.has_finding_for(state.runs.shown_id())
        && !state.runs.is_heavy()
        && wanted_key(state).is_some()
}

/// The request for a finding of the page's own run.
pub(crate) fn request(state: &State, key: FindingKey) -> FindingRequest {
    FindingRequest {
        run: (state.design().text().to_owned(), state.seed()),
        before: key
            .before
            .and(comparison_run(state))
            .map(|reference| (reference.design.text().to_owned(), reference.seed)),
        key,
    }
}

/// The message to send to the findings after an action, if any. No finding is adopted during a drag, because that could change the layout.
pub(super) fn follow_up_message(state: &State) -> Option<FindingsMessage> {
    let findings = &state.findings;
    if state.workspace.is_open() {
        return findings.first_of_step.is_some().then_some(FindingsMessage::Forget);
    }
    let is_new = findings.latest != findings.displayed || state.playback.is_loop_provisional();
    let (key, _) =
        &**findings.latest.as_ref().filter(|_| is_new && !state.settings.is_dragging())?;
    let moves_cursor = state.view.is_embed() || !state.is_inspecting();
    (wanted_key(state)? == *key).then_some(FindingsMessage::Adopt { moves_cursor })
}
