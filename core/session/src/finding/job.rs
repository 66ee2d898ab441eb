//! Gets the runs that a finding needs, in slices.

use std::cell::Cell;
use std::rc::Rc;

use netsplit_analysis::diagnosis::{Change, ChangeStudy, Profile, Scope};
use netsplit_analysis::executor::{Slices, Task, yield_now};
use netsplit_analysis::experiment::store::{Detail, PlannedRun, RunStore};
use netsplit_base::params::Issues;
use netsplit_labs::subject::Subject;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::is_lab;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_scenario::sentence::Sentence;

use super::change::ReadersChange;
use super::opening::{DiagnosedRun, diagnose, recorded};
use super::search::FindingSearch;
use super::{Finding, FindingInputs, FindingOptions, action, impact, subjects};
use crate::session::Design;

/// A finding that is being computed.
pub(crate) struct FindingJob {
    pub task: Task<Option<Finding>>,
    pub shown_run: PlannedRun,
    /// The runs on further seeds that may have to confirm the change, each with its side.
    pub further_runs: Vec<(usize, PlannedRun)>,
    /// The sentence on an obvious effect, as soon as the first seed shows it.
    pub draft: Rc<Cell<Option<Sentence>>>,
}

impl FindingJob {
    /// Prepares the finding for a design and a seed, and pins that run in the store.
    pub(crate) fn new(
        run: (&Document, u32),
        before: Option<(&Document, u32)>,
        brief: FindingOptions,
        store: &mut RunStore,
    ) -> Result<Self, Issues> {
        let (first, first_seed) = before.unwrap_or(run);
        let (document, seed) = run;
        let design = Design::of(document, document)?;
        let mut study =
            ChangeStudy::new([first, document], Scope::Runs([first_seed, seed]), store)?;
        study.topics = subjects::highlighted_ids(&design.outline, brief.step);
        study.taught_cause =
            brief.step.and_then(|index| Lesson::of(document, index as usize).cause);
        let shown_run = study.shown_run(1).clone();
        store.pin(&shown_run.key);
        let may_need_seeds = before.is_some() && !brief.subject.is_written();
        let further_runs = study.further_runs().filter(|_| may_need_seeds).collect();
        let before = before.map(|(document, seed)| (document.clone(), seed));
        let is_about_change = brief.subject.check().is_none() && brief.subject.fault().is_none();
        let inputs =
            FindingInputs { document: document.clone(), design, brief, before, change: None };
        let draft = Rc::new(Cell::new(None));
        let has_draft = may_need_seeds && is_about_change && !is_lab(document);
        let outbox = has_draft.then(|| Rc::clone(&draft));
        let task =
            Task::new(async move |slices| Inquiry { inputs, study, slices, outbox }.find().await);
        Ok(Self { task, shown_run, further_runs, draft })
    }
}

struct Inquiry<'a> {
    inputs: FindingInputs,
    study: ChangeStudy,
    slices: &'a Slices,
    /// The place for the draft, while one is due.
    outbox: Option<Rc<Cell<Option<Sentence>>>>,
}

impl Inquiry<'_> {
    async fn find(mut self) -> Option<Finding> {
        self.measure().await?;
        // A written text needs no sentence, so no other seed has to confirm the change.
        let mut confirms_change = !self.inputs.brief.subject.is_written();
        loop {
            let change = self.change(confirms_change).await;
            self.slices.fetch(self.study.shown_run(1), Detail::Recording).await;
            let finding = self.conclude(&change)?;
            let FindingInputs { brief, document, .. } = &mut self.inputs;
            // In a few steps of the labs, a chance difference on one seed hides the cause that the step teaches.
            let misses_lesson = brief.step.is_some()
                && is_lab(document)
                && finding.cause != self.study.taught_cause;
            if confirms_change || !misses_lesson {
                return Some(finding);
            }
            confirms_change = true;
            brief.subject = Subject::Written(None);
        }
    }

    fn shown_side(&self) -> usize {
        usize::from(self.inputs.is_comparison())
    }

    /// Diagnoses, reviews and traces the run on screen, as far as the finding needs.
    async fn measure(&mut self) -> Option<()> {
        let Self { inputs, study, slices, .. } = self;
        let planned = study.shown_run(1).clone();
        let run = recorded(&planned, slices).await?;
        if let Some(name) = &study.sole_change {
            inputs.change = ReadersChange::of(inputs, name, (&planned.plan, &run.recording));
            study.opening = inputs.change.as_ref().map(|change| change.opening.clone());
        }
        // Otherwise one rerun serves both the diagnosis and the change.
        if self.outbox.is_some() && self.slices.store().trace(&planned.key).is_some() {
            self.trace(&run).await;
        }
        if self.inputs.needs_diagnosis(&run.summary) {
            diagnose(&run, &self.inputs.document, &planned.key, self.slices).await;
        }
        if self.inputs.needs_impact() {
            impact::review(&planned, self.slices).await;
        }
        self.trace(&run).await;
        Some(())
    }

    /// Measures the causes of the run on screen, and drafts the sentence if that is due.
    async fn trace(&mut self, run: &Run) {
        let shown_side = self.shown_side();
        let Self { inputs, study, slices, outbox } = self;
        if run.recording.truncated.is_none() && run.recording.sampled == 0 {
            study.trace(shown_side, slices).await;
        }
        study.focus = inputs.shown_metrics(study.shown_profile(shown_side).map(Profile::summary));
        if let Some(outbox) = outbox.take() {
            study.trace(0, slices).await;
            outbox.set(study.obvious_change().map(|change| change.says));
            yield_now().await;
        }
    }

    async fn change(&mut self, is_confirmed: bool) -> Change {
        let Self { inputs, study, slices, .. } = self;
        if !inputs.is_comparison() {
            return Change::default();
        }
        let is_on_message = study.shown_profile(1).is_some_and(|profile| {
            action::is_on_message(&inputs.document, &inputs.brief, profile.summary())
        });
        if is_confirmed && !is_on_message {
            return study.statement(slices).await;
        }
        study.trace(0, slices).await;
        study.unconfirmed_change().unwrap_or_default()
    }

    fn conclude(&self, change: &Change) -> Option<Finding> {
        let Self { inputs, study, slices, .. } = self;
        let store = slices.store();
        let shown = store.peek(&study.shown_run(1).key, Detail::Recording)?;
        let recorded = shown.recorded.as_ref()?;
        let (recording, replay) = (&recorded.recording, recorded.replay());
        let is_complete = recording.truncated.is_none() && recording.sampled == 0;
        let profiles = [0, self.shown_side()].map(|side| study.shown_profile(side));
        if let Some(profile) = profiles[1].filter(|_| is_complete) {
            profile.annotate(replay);
        }
        let diagnosed = DiagnosedRun::of(shown, inputs.brief.failed_slo());
        if let Some(run) = diagnosed {
            replay.set_highlight(&run.shown().highlight);
        }
        let search = FindingSearch::new(inputs, replay, profiles, study.focus.first())
            .with_diagnosis(diagnosed);
        let mut finding = search.build_finding(change, study.focus.clone(), &store);
        finding.impact = impact::text_of(shown).filter(|_| inputs.needs_impact());
        Some(finding)
    }
}
