//! The finding of a screen: the run that it is compared with, the metric, and the cause with its witness.
//!
//! The finding is the measured part of a screen: the sentence, the figure, its example and its loop. [`crate::screen`] decides what is shown.
//!
//! | module | job |
//! |---|---|
//! | `job` | gets the runs that a finding needs |
//! | `subjects` | lists the metrics and verdicts that the author cares about |
//! | `search` | selects the cause among those that the analysis has measured |
//! | `mechanisms` | maps a cause to its figure and its setting |
//! | `witness` | picks the occurrence that the figure shows best |
//! | `clip` | turns it into a loop with a speed |
//! | `example` | keeps that occurrence when a setting changes, and offers a more telling one |
//! | `endings` | compares how an operation ends in two runs |
//! | `page` | keeps the time range of a page of an introduction |
//! | `change` | names the setting that the reader has changed, or tells the reader's fault as an event |
//! | `action` | follows the operation that the reader's fault hits |
//! | `outcome` | says what happened to that operation |
//! | `statement` | pairs the text with the number and the cause that it speaks of |
//! | `opening` | diagnoses a custom design, as `netsplit run` does |
//! | `impact` | measures what the incidents of a custom design did |

pub mod action;
mod change;
pub mod clip;
mod endings;
mod example;
pub(crate) mod impact;
mod job;
mod mechanisms;
pub mod opening;
pub mod outcome;
mod page;
mod search;
pub mod statement;
pub mod subjects;
mod witness;

use std::sync::Arc;

use netsplit_analysis::diagnosis::Profile;
use netsplit_analysis::experiment::store::{Detail, PlannedRun, RunKey, RunStore};
use netsplit_base::caveat::Caveat;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_labs::subject::Subject;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::example::Example;
use netsplit_scenario::editing::changed;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::is_lab;
use netsplit_scenario::scenario::introduction::ResolvedPage;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

use crate::session::Design;
use crate::session::simple_view::default_metrics;
use change::ReadersChange;
use clip::Clip;
pub(crate) use job::FindingJob;
use opening::ShownDiagnosis;
use statement::StatementTopic;

/// The choices of the author and the reader, which a finding respects.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FindingOptions {
    /// The index of the story's step.
    pub step: Option<u32>,
    /// The index of the page of the introduction.
    pub page: Option<u32>,
    /// What the screen is about, as [`crate::screen::Lesson::subject`] has resolved it.
    pub subject: Subject,
    /// The ids of the preferred metrics. The screen has the first two that the run measures.
    pub metrics: Vec<String>,
    /// What an own design's screen asks for. It shows all of `metrics`.
    pub scorecard: Option<ScorecardFocus>,
    /// The figure, if it is not the step's or the story's.
    pub figure: Option<String>,
    /// The time range to play, in seconds.
    pub window: Option<(f64, f64)>,
}

/// The selection among the tiles of an own design.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ScorecardFocus {
    /// The id of the metric or verdict of the selected SLO, if that has failed.
    pub failed_slo: Option<String>,
}

impl Default for FindingOptions {
    fn default() -> Self {
        Self::about(Subject::Diagnosis)
    }
}

impl FindingOptions {
    /// No choice but the subject.
    pub fn about(subject: Subject) -> Self {
        Self {
            step: None,
            page: None,
            subject,
            metrics: Vec::new(),
            scorecard: None,
            figure: None,
            window: None,
        }
    }

    /// The id of the metric or verdict of an own design's selected SLO, if that has failed.
    pub(crate) fn failed_slo(&self) -> Option<&str> {
        self.scorecard.as_ref()?.failed_slo.as_deref()
    }

    /// True if the loop follows the reader's fault or check, or the author's time range.
    fn leaves_lesson(&self) -> bool {
        matches!(self.subject, Subject::Action(..) | Subject::Check(_)) || self.window.is_some()
    }

    /// The lesson keys of the step, or else of a lab's opening.
    pub(crate) fn lesson(&self, document: &Document) -> Option<Lesson> {
        let is_question = self.page.is_none() && is_lab(document);
        match self.step {
            Some(index) => Some(Lesson::of(document, index as usize)),
            None => is_question.then(|| Lesson::of_opening(document)),
        }
    }

    /// The page of the introduction.
    fn written_page(&self, document: &Document) -> Option<ResolvedPage> {
        self.page.and_then(|index| ResolvedPage::all(document).into_iter().nth(index as usize))
    }
}

/// The main result that a screen presents: its metrics, explanation, figure and playback loop.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Finding {
    /// The ids of the metrics to show, the headline first.
    pub metrics: Vec<String>,
    /// The statement; empty if a single run has nothing to explain.
    pub says: Sentence,
    /// What `says` speaks of.
    pub topic: StatementTopic,
    /// Whether the run is better than the one that it is compared with.
    pub is_better: Option<bool>,
    /// The name of the mechanism whose witness the loop shows.
    pub cause: Option<String>,
    /// True if the witness suffered from the cause only in the other run.
    pub is_cure: bool,
    /// The id or family of the figure.
    pub figure: String,
    /// The path of the setting at the place of the cause, or else that of the incident's strength or duration.
    pub setting: Option<String>,
    /// Notices about default settings that the document omits and on which the run's causes depend.
    pub defaults: Vec<Caveat>,
    /// The diagnosis of a custom design that fails an SLO or, unless it is compared, has another symptom. It takes the place of `says`.
    pub diagnosis: Option<ShownDiagnosis>,
    /// The Impact of an own design's incidents, unless the screen is about a change or a failed SLO.
    pub impact: Option<Sentence>,
    /// An example of the harm that the statement speaks of, if the kept example does not show it.
    pub harm_example: Option<Example>,
    /// The first operation that the last change has affected, if it has left the kept example as it was.
    pub changed_example: Option<Example>,
    /// The playback loop.
    pub clip: Clip,
}

impl Finding {
    /// What the pictures of the run take from its diagnosis.
    pub fn highlight(&self) -> &Highlight {
        self.diagnosis.as_ref().map_or(Highlight::NONE, |diagnosis| &diagnosis.highlight)
    }

    /// The finding of a finished run of `document`, on its own.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn of(document: &Document, run: &Run, brief: &FindingOptions) -> Result<Self, Issues> {
        Finder::default().find(document, run, None, brief)
    }
}

/// The design that the step with this index of `base` is compared with, if it has a control.
pub fn step_comparison(base: &Document, index: u32) -> Option<Document> {
    let scenario = base.scenario().ok()?;
    let step = scenario.story.tries.0.get(index as usize)?;
    changed(base, &Lesson::of(base, index as usize).comparison(step)?).ok()
}

/// Computes findings, and keeps recent runs for later findings.
pub struct Finder {
    store: RunStore,
}

impl Default for Finder {
    fn default() -> Self {
        Self { store: RunStore::for_studies() }
    }
}

/// The inputs of a finding.
pub(crate) struct FindingInputs {
    document: Document,
    design: Arc<Design>,
    brief: FindingOptions,
    /// The design and the seed before the last change.
    before: Option<(Document, u32)>,
    /// That change, once the run is known. It is `None` for several changes.
    change: Option<ReadersChange>,
}

impl FindingInputs {
    fn is_comparison(&self) -> bool {
        self.before.is_some()
    }

    /// True for a custom design, unless it passes its SLOs and the screen explains a change.
    fn needs_diagnosis(&self, summary: &Summary) -> bool {
        !is_lab(&self.document) && (!self.is_comparison() || summary.outcome() == CheckOutcome::No)
    }

    fn needs_impact(&self) -> bool {
        let is_passing = self.brief.scorecard.is_some() && self.brief.failed_slo().is_none();
        is_passing && !self.is_comparison() && !is_lab(&self.document)
    }

    /// The ids of the metrics on screen, the headline first.
    fn shown_metrics(&self, summary: Option<&Summary>) -> Vec<String> {
        let mut preferred = self.brief.metrics.clone();
        sort::by_key(&mut preferred, |id| Some(id.as_str()) != self.brief.failed_slo());
        match summary.filter(|_| self.brief.scorecard.is_none() || preferred.is_empty()) {
            Some(summary) => {
                default_metrics(summary, &preferred).iter().map(|it| it.id.clone()).collect()
            }
            None => preferred,
        }
    }
}

fn seed_of(run: &Run) -> u32 {
    run.recording.seed.unwrap_or_default().0 as u32
}

impl Finder {
    /// Computes a finding in one call. `before` is the design to compare with, on the same seed.
    ///
    /// # Errors
    /// If a document is invalid.
    pub fn find(
        &mut self,
        document: &Document,
        run: &Run,
        before: Option<&Document>,
        brief: &FindingOptions,
    ) -> Result<Finding, Issues> {
        self.find_since(document, run, before.map(|before| (before, seed_of(run))), brief)
    }

    /// Adds a finished run of `document`, so that no finding simulates it again.
    pub fn add(&mut self, document: &Document, run: &Run) {
        let key = RunKey::of(document, seed_of(run));
        self.store
            .insert(&PlannedRun { key, plan: Arc::clone(&run.plan) }, Arc::clone(&run.recording));
    }

    /// The causes of a run, if a finding has measured them.
    pub fn profile(&self, document: &Document, seed: u32) -> Option<Arc<Profile>> {
        self.store.peek(&RunKey::of(document, seed), Detail::Profile)?.profile.clone()
    }

    /// Like [`Self::find`], for an earlier run with its own seed.
    ///
    /// # Errors
    /// If a document is invalid.
    pub fn find_since(
        &mut self,
        document: &Document,
        run: &Run,
        before: Option<(&Document, u32)>,
        brief: &FindingOptions,
    ) -> Result<Finding, Issues> {
        let mut brief = brief.clone();
        if brief.metrics.is_empty() {
            let outline = crate::session::Outline::of(&*document.scenario()?);
            brief.metrics = brief.written_page(document).map_or_else(Vec::new, |page| page.tiles);
            brief.metrics.extend(subjects::opening_metrics(&outline, brief.step, &run.summary));
        }
        let job = FindingJob::new((document, seed_of(run)), before, brief, &mut self.store)?;
        self.store.insert(&job.shown_run, Arc::clone(&run.recording));
        let finding = job.task.complete(&mut self.store);
        finding.ok_or_else(|| Issue::whole("the run is no longer stored".to_owned()).into())
    }
}
