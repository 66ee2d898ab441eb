//! The reader's place in a lesson, and the text that is written for it.

use netsplit_analysis::distinct::distinct;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_labs::subject::Subject;
use netsplit_labs::view::{Pictures, View};

use super::scorecard::Scorecard;
use super::{Race, RaceKind, Results, Statement};
use crate::finding::subjects::{highlighted_ids, opening_metrics};
use crate::finding::{FindingOptions, ScorecardFocus};
use crate::session::checks::{Check, checks};
use crate::session::design::is_lab_design;
use crate::session::introduction::Page;
use crate::session::simple_view::{opening_statement, simple_figure};
use crate::session::steps::StepScene;
use crate::session::{Design, LabStep};

/// A step of a story.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Step {
    /// The page with this index in `introduction.pages`.
    Page(u32),
    /// The question, or else the part of `story.claim` with this index.
    Introduction(u32),
    /// The suggested experiment with this index in `story.tries`.
    Try(u32),
}

impl Step {
    /// The step's index in `story.tries`; `None` for the introduction.
    pub fn step_index(self) -> Option<u32> {
        if let Self::Try(index) = self { Some(index) } else { None }
    }

    /// The index of the page of the introduction.
    pub fn page_index(self) -> Option<u32> {
        if let Self::Page(index) = self { Some(index) } else { None }
    }
}

/// What surrounds the stage.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Venue {
    /// The page, or an embed of one of its screens.
    Lesson,
    /// A block with steps, whose author may ask the reader to predict a result.
    Quiz,
    /// The workspace, which shows no lesson.
    Editor,
}

/// The reader's place in the lesson of a design.
#[derive(Clone, Copy, Debug)]
pub struct Lesson<'a> {
    /// The design on screen.
    pub design: &'a Design,
    /// The current step.
    pub step: Step,
    /// The pages of the introduction.
    pub pages: &'a [Page],
    /// The design that the step's text describes.
    pub described: &'a Design,
    /// The design at the start of a step that leaves its main change to the reader.
    pub prepared: Option<&'a Design>,
    /// True if the run has the seed that the texts describe.
    pub has_story_seed: bool,
    /// True if the step came in a link whose sender had changed the design that the step describes.
    pub is_shared_change: bool,
    /// The unchanged lab, if the design was opened as one.
    pub lab: Option<&'a Design>,
    /// True if the reader has edited the design in the workspace, or has saved it.
    pub is_readers: bool,
    /// What surrounds the stage.
    pub venue: Venue,
}

impl<'a> Lesson<'a> {
    /// The current page of the introduction.
    pub fn page(&self) -> Option<&'a Page> {
        self.pages.get(self.step.page_index()? as usize)
    }

    pub(super) fn current_step(&self) -> Option<&'a LabStep> {
        self.design.outline.tries.get(self.step.step_index()? as usize)
    }

    /// True if the settings and the seed are those that the step describes.
    pub fn is_described_run(&self) -> bool {
        self.design == self.described && self.has_story_seed && !self.is_shared_change
    }

    /// True for an own design, whose screen follows from its SLOs. A step or a page of a lesson has its own numbers.
    pub fn shows_scorecard(&self) -> bool {
        let is_own = self.is_readers || self.lab.is_none() && !is_lab_design(self.design);
        self.design.locks().is_none()
            && match self.venue {
                Venue::Editor => true,
                Venue::Lesson => is_own && matches!(self.step, Step::Introduction(_)),
                Venue::Quiz => false,
            }
    }

    pub(super) fn scorecard(&self, view: &View, results: &Results<'_>) -> Option<Scorecard> {
        let summary = results.summary.filter(|_| self.shows_scorecard() && results.race.is_none());
        Some(Scorecard::of(view, self.design, summary?))
    }

    /// The ids of the metrics and verdicts that the step is about.
    pub fn topics(&self) -> Vec<String> {
        highlighted_ids(&self.design.outline, self.step.step_index())
    }

    /// The ids of the metrics that the page of the introduction, the step, the story and the SLOs prefer.
    pub fn preferred_metrics(&self, summary: &Summary) -> Vec<String> {
        let of_page = self.page().map_or_else(Vec::new, |page| page.tiles.clone());
        [of_page, opening_metrics(&self.design.outline, self.step.step_index(), summary)].concat()
    }

    /// The id or family of the figure that the author has chosen. The finding of a custom design may have `suggested` one.
    pub fn figure<'b>(&self, suggested: Option<&'b str>) -> &'b str
    where
        'a: 'b,
    {
        let of_step = self.current_step().and_then(|step| step.figure.as_deref());
        let written = of_step.or_else(|| self.page()?.figure.as_deref());
        written.or(suggested).unwrap_or(simple_figure(self.design))
    }

    /// The step's answer. It stays folded in any race but the step's own, and while the reader is to predict the outcome of a check.
    pub(super) fn unfolded_answer(&self, results: &Results<'_>) -> Option<&'a str> {
        let step = self.current_step()?;
        let has_own_race = StepScene::of_race(self.design, self.step.step_index()).is_some();
        let is_foreign = |race: &Race<'_>| !has_own_race || race.kind == RaceKind::Readers;
        let is_prediction = results.summary.is_some_and(|summary| {
            checks(summary).iter().any(|check| self.is_decided_after(summary, check, 0.0))
        });
        let is_folded = is_prediction || results.race.as_ref().is_some_and(is_foreign);
        (!step.answer.is_empty() && !is_folded && self.venue != Venue::Editor)
            .then_some(&step.answer)
    }

    /// True if a step of a quiz has a time, and the check is decided only after that time and after `now`.
    pub fn is_decided_after(&self, summary: &Summary, check: &Check<'_>, now: f64) -> bool {
        let start =
            self.current_step().and_then(|step| step.at).filter(|_| self.venue == Venue::Quiz);
        start.is_some_and(|at| decision_time(summary, check) > Some(at.max(now)))
    }

    /// The text that is written for this run. A caption and an opening also describe one figure and its loop.
    pub(super) fn text(&self, view: &View, results: &Results<'_>) -> Option<Statement> {
        let has_own_picture = view.figure.as_deref().is_none_or(|id| id == self.figure(None))
            && matches!(view.pictures, Pictures::Figure | Pictures::Both)
            && view.window().is_none()
            && results.race.is_none()
            && self.venue != Venue::Editor;
        let opening = opening_statement(self.design);
        match self.step {
            _ if !self.is_described_run() || view.subject.check().is_some() => None,
            Step::Try(_) => Some(Statement::Answer(self.unfolded_answer(results)?.to_owned())),
            Step::Page(_) if has_own_picture => Some(Statement::Caption(self.page()?.text.clone())),
            Step::Introduction(0) if has_own_picture && self.lab == Some(self.design) => {
                (!opening.is_empty()).then(|| Statement::Opening(opening.to_owned()))
            }
            Step::Page(_) | Step::Introduction(_) => None,
        }
    }

    /// The subject of the screen. A text claims the run that it is written for; without one, the default is the diagnosis.
    pub fn subject(&self, view: &View, results: &Results<'_>) -> Subject {
        match (self.text(view, results), &view.subject) {
            (Some(Statement::Answer(_)), Subject::Example(kept)) => Subject::Written(Some(*kept)),
            (Some(_), _) => Subject::Written(None),
            (None, Subject::Written(_)) => Subject::Diagnosis,
            (None, subject) => subject.clone(),
        }
    }

    /// The options of the screen's finding. Only an own design has its metrics yet.
    pub fn options(&self, view: &View, results: &Results<'_>) -> FindingOptions {
        let scorecard = self.scorecard(view, results);
        FindingOptions {
            step: self.step.step_index(),
            page: self.step.page_index(),
            subject: self.subject(view, results),
            metrics: distinct(scorecard.iter().flat_map(Scorecard::metrics)),
            scorecard: scorecard.map(|card| ScorecardFocus { failed_slo: card.failed_slo }),
            figure: view.figure.clone(),
            window: view.window(),
        }
    }
}

/// A check is decided at its violation, or else at the first fault.
fn decision_time(summary: &Summary, check: &Check<'_>) -> Option<f64> {
    let faults = summary.faults.iter().filter(|fault| fault.is_ever_active());
    let first_fault = || faults.map(|fault| fault.from).reduce(f64::min);
    // Ignore evidence near the end of the run, which belongs to a verdict on the final state, such as recovery.
    let violation = check
        .evidence
        .filter(|evidence| check.holds == CheckOutcome::No && evidence.at < 0.9 * summary.duration);
    violation.map(|evidence| evidence.at).or_else(first_fault)
}
