//! The finding of a screen: the run that it is compared with, the metric, and the cause with its witness.
//!
//! The finding determines the headline metric, the sentence, the figure, the figure's example and the playback loop, both on the page and in posters.
//!
//! | module | job |
//! |---|---|
//! | `subjects` | lists the metrics and verdicts that the author cares about |
//! | `search` | selects the cause among those that the analysis has measured |
//! | `mechanisms` | maps a cause to its figure and its setting |
//! | `witness` | picks the occurrence that the figure shows best |
//! | `clip` | turns it into a loop with a speed |
//! | `example` | keeps that occurrence when a setting changes |
//! | `page` | keeps the time range of a page of an introduction |
//! | `action` | follows the operation that the reader's fault hits |
//! | `outcome` | says what happened to that operation |
//! | `statement` | pairs the text with the number and the cause that it speaks of |
//! | `opening` | diagnoses a custom design, as `netsplit run` does |

pub(crate) mod action;
pub(crate) mod clip;
mod example;
mod mechanisms;
pub(crate) mod opening;
pub(crate) mod outcome;
mod page;
mod search;
pub(crate) mod statement;
pub(crate) mod subjects;
mod witness;

use std::sync::Arc;

use netsplit_analysis::internal::{Change, ChangeStudy, Detail, Profile, RunStore, Scope};
use netsplit_base::internal::Caveat;
use netsplit_base::params::Issues;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_model::internal::{ACTED, IN_STEP, View, read_acted};
use netsplit_model::link::Link;
use netsplit_replay::internal::{Example, Focus, Highlight, set_highlight};
use netsplit_scenario::editing::changed;
use netsplit_scenario::internal::{Lesson, ResolvedPage, is_lab};
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use serde::{Deserialize, Serialize};

use crate::session::Design;
use crate::session::simple_view::default_metrics;
use clip::Clip;
use opening::{DiagnosedRun, Diagnosing, ShownDiagnosis};
use search::FindingSearch;
use statement::StatementTopic;

/// The choices of the author and the reader, which a finding respects.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct FindingOptions {
    /// The index of the story's step.
    pub step: Option<u32>,
    /// The index of the page of the introduction.
    pub page: Option<u32>,
    /// True if the screen shows the lab's opening statement.
    pub is_opening: bool,
    /// The ids of the preferred metrics. The screen has the first two that the run measures.
    pub metrics: Vec<String>,
    /// The figure, if it is not the step's or the story's.
    pub figure: Option<String>,
    /// The time range to play, in seconds.
    pub window: Option<(f64, f64)>,
    /// The time of the reader's last fault in seconds, and the request that was drawn then.
    pub fault: Option<(f64, Option<Focus>)>,
    /// The metric or verdict of the failed check whose witness the reader has asked for.
    pub check: Option<String>,
    /// True if the screen shows the step's answer or the page's caption, so that no sentence needs other seeds.
    pub is_answered: bool,
    /// The example to keep. No witness is searched then.
    pub example: Option<Example>,
    /// True if the reader has asked to see the harm that the statement speaks of.
    pub wants_harm: bool,
}

impl FindingOptions {
    /// The lesson keys of the step, or else of a lab's opening.
    pub(crate) fn lesson(&self, document: &Document) -> Option<Lesson> {
        let is_question = self.page.is_none() && is_lab(document);
        match self.step {
            Some(index) => Some(Lesson::of(document, index as usize)),
            None => is_question.then(|| Lesson::of_opening(document)),
        }
    }

    /// The page of the introduction.
    pub fn written_page(&self, document: &Document) -> Option<ResolvedPage> {
        self.page.and_then(|index| ResolvedPage::all(document).into_iter().nth(index as usize))
    }

    /// The choices that a link makes.
    pub fn of(link: &Link) -> Self {
        let step = link.shown("step").or(link.shown(IN_STEP));
        Self {
            step: step.and_then(|number| number.parse::<u32>().ok()?.checked_sub(1)),
            page: View::read(&link.view).page_index(),
            is_opening: false,
            metrics: link
                .shown("tiles")
                .into_iter()
                .flat_map(|ids| ids.split(','))
                .map(str::to_owned)
                .collect(),
            figure: link.shown("figure").map(str::to_owned),
            window: link.window(),
            fault: link.shown(ACTED).and_then(read_acted),
            check: None,
            is_answered: false,
            example: link.shown("example").and_then(Example::parse),
            wants_harm: false,
        }
    }
}

/// The main result that a screen presents: its metrics, explanation, figure and playback loop.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Finding {
    /// The ids of the metrics to show, the headline first.
    pub metrics: Vec<String>,
    /// The statement; empty if a single run has nothing to explain.
    pub says: String,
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
    /// The path of the setting at the place of the cause.
    pub setting: Option<String>,
    /// Notices about default settings that the document omits and on which the run's causes depend.
    pub defaults: Vec<Caveat>,
    /// The diagnosis of a custom design that fails an SLO or, unless it is compared, has another symptom. It takes the place of `says`.
    pub diagnosis: Option<ShownDiagnosis>,
    /// True if the statement speaks of a harm that the loop does not show, although the figure could.
    pub hides_harm: bool,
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

/// A finding that is being computed in slices.
pub(crate) struct FindingJob {
    inputs: FindingInputs,
    study: ChangeStudy,
    diagnosing: Diagnosing,
}

/// The inputs of a finding.
pub(crate) struct FindingInputs {
    document: Document,
    design: Arc<Design>,
    brief: FindingOptions,
    is_comparison: bool,
    /// The design and the seed before the last change.
    before: Option<(Document, u32)>,
}

impl FindingInputs {
    /// True for a custom design, unless it passes its SLOs and the screen explains a change.
    fn needs_diagnosis(&self, summary: &Summary) -> bool {
        !is_lab(&self.document) && (!self.is_comparison || summary.outcome() == CheckOutcome::No)
    }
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
        let seed = run.recording.seed().unwrap_or_default().0 as u32;
        let mut brief = brief.clone();
        if brief.metrics.is_empty() {
            let outline = crate::session::Outline::of(&*document.scenario()?);
            brief.metrics = brief.written_page(document).map_or_else(Vec::new, |page| page.tiles);
            brief.metrics.extend(subjects::opening_metrics(&outline, brief.step, &run.summary));
        }
        let before = before.map(|before| (before, seed));
        let mut job = FindingJob::new((document, seed), before, brief, &mut self.store)?;
        self.store.insert(job.study.shown_run(1), Arc::clone(&run.recording));
        loop {
            if let Some(finding) = job.advance(u32::MAX, &mut self.store) {
                return Ok(finding);
            }
        }
    }
}

impl FindingJob {
    /// Starts computing the finding for a design and a seed, and pins that run in the store.
    pub(crate) fn new(
        run: (&Document, u32),
        before: Option<(&Document, u32)>,
        brief: FindingOptions,
        store: &mut RunStore,
    ) -> Result<Self, Issues> {
        let (first, first_seed) = before.unwrap_or(run);
        let (document, seed) = run;
        let design = Design::of(document, String::new(), document)?;
        let mut study =
            ChangeStudy::new([first, document], Scope::Runs([first_seed, seed]), store)?;
        study.topics = subjects::highlighted_ids(&design.outline, brief.step);
        study.taught_cause =
            brief.step.and_then(|index| Lesson::of(document, index as usize).cause);
        store.pin(&study.shown_run(1).key);
        let is_comparison = before.is_some();
        let before = before.map(|(document, seed)| (document.clone(), seed));
        let inputs =
            FindingInputs { document: document.clone(), design, brief, is_comparison, before };
        Ok(Self { inputs, study, diagnosing: Diagnosing::NotStarted })
    }

    /// Simulates up to `events` events, and returns the finding once it is complete.
    pub(crate) fn advance(&mut self, events: u32, store: &mut RunStore) -> Option<Finding> {
        let Self { inputs, study, diagnosing } = self;
        let shown_side = usize::from(inputs.is_comparison);
        let shown = store.advance(study.shown_run(1), Detail::Recording, events)?;
        let recording = &shown.recorded.as_ref()?.recording;
        let is_complete = recording.truncated.is_none() && recording.sampled == 0;
        let run = (&inputs.document, study.shown_run(1).key.seed);
        if inputs.needs_diagnosis(&shown.summary.as_ref()?.0)
            && !diagnosing.advance(run, shown, events)
        {
            return None;
        }
        if is_complete && !study.trace(shown_side, events, store) {
            return None;
        }
        if study.focus.is_empty() {
            let preferred = &inputs.brief.metrics;
            study.focus = match study.shown_profile(shown_side).map(Profile::summary) {
                Some(summary) => default_metrics(summary, preferred)
                    .iter()
                    .map(|metric| metric.id.clone())
                    .collect(),
                None => preferred.clone(),
            };
        }
        let is_on_message = study.shown_profile(shown_side).is_some_and(|profile| {
            action::is_on_message(&inputs.document, &inputs.brief, profile.summary())
        });
        let change = if !inputs.is_comparison {
            Change::default()
        } else if inputs.brief.is_answered || is_on_message {
            study.trace(0, events, store).then(|| study.unconfirmed_change().unwrap_or_default())?
        } else {
            study.advance(events, store)?
        };
        let shown = store.peek(&study.shown_run(1).key, Detail::Recording)?;
        let replay = shown.recorded.as_ref()?.replay();
        let profiles = [0, shown_side].map(|side| study.shown_profile(side));
        if let Some(profile) = profiles[1].filter(|_| is_complete) {
            profile.annotate(replay);
        }
        let diagnosed = DiagnosedRun::of(shown);
        if let Some(run) = diagnosed {
            set_highlight(replay, &run.shown().highlight);
        }
        let search = FindingSearch::new(inputs, replay, profiles, study.focus.first())
            .with_diagnosis(diagnosed);
        let finding = search.build_finding(&change, study.focus.clone(), store);
        // In a few steps of the labs, a chance difference on one seed hides the cause that the step teaches.
        if inputs.brief.is_answered
            && inputs.brief.step.is_some()
            && is_lab(&inputs.document)
            && finding.cause != study.taught_cause
        {
            inputs.brief.is_answered = false;
            inputs.brief.example = None;
            return None;
        }
        Some(finding)
    }
}
