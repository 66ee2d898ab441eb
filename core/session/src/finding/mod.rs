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
//! | `opening` | diagnoses a custom design, as `netsplit run` does |

pub(crate) mod clip;
mod mechanisms;
pub(crate) mod opening;
mod search;
pub(crate) mod subjects;
mod witness;

use std::sync::Arc;

use netsplit_analysis::experiment::Run;
use netsplit_analysis::internal::{Change, ChangeStudy, Profile, Scope};
use netsplit_base::internal::Caveat;
use netsplit_base::params::Issues;
use netsplit_engine::recording::Recording;
use netsplit_model::internal::{ACTED, Focus, IN_STEP, Lesson, read_acted};
use netsplit_model::link::Link;
use netsplit_model::replay::Replay;
use netsplit_model::scenario::{Document, changed};
use serde::{Deserialize, Serialize};

use crate::session::Design;
use crate::session::simple_view::default_metrics;
use clip::Clip;
use search::FindingSearch;

/// The choices of the author and the reader, which a finding respects.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Brief {
    /// The index of the story's step.
    pub step: Option<u32>,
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
}

impl Brief {
    /// The choices that a link makes.
    pub fn of(link: &Link) -> Self {
        let step = link.shown("step").or(link.shown(IN_STEP));
        Self {
            step: step.and_then(|number| number.parse::<u32>().ok()?.checked_sub(1)),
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
        }
    }
}

/// The main result that a screen presents: its metrics, explanation, figure and playback loop.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Finding {
    /// The ids of the metrics to show, the headline first.
    pub metrics: Vec<String>,
    /// The explanation in one sentence; empty if a single run has nothing to explain.
    pub says: String,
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
    /// True if a design without a lesson fails an SLO or has another symptom, so that its diagnosis takes the place of `says`.
    pub has_symptoms: bool,
    /// The playback loop.
    pub clip: Clip,
}

impl Finding {
    /// The finding of a finished run of `document`, on its own.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn of(document: &Document, run: &Run, brief: &Brief) -> Result<Self, Issues> {
        Finder::default().find(document, run, None, brief)
    }
}

/// The design that the step with this index of `base` is compared with, if it has a control.
pub fn step_comparison(base: &Document, index: u32) -> Option<Document> {
    let scenario = base.scenario().ok()?;
    let step = scenario.story.tries.0.get(index as usize)?;
    changed(base, &Lesson::of(base, index as usize).comparison(step)?).ok()
}

/// Computes findings incrementally, and caches the runs of recent designs for later findings.
#[derive(Default)]
pub struct Finder {
    study: ChangeStudy,
}

/// The inputs of the finding that a [`Finder`] is computing.
pub(crate) struct FindingInputs {
    document: Document,
    design: Arc<Design>,
    brief: Brief,
    is_comparison: bool,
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
        brief: &Brief,
    ) -> Result<Finding, Issues> {
        let seed = run.recording.seed().unwrap_or_default().0 as u32;
        let mut brief = brief.clone();
        if brief.metrics.is_empty() {
            let outline = crate::session::Outline::of(&*document.scenario()?);
            brief.metrics = subjects::opening_metrics(&outline, brief.step, &run.summary);
        }
        let inputs =
            self.start_finding((document, seed), before.map(|before| (before, seed)), brief)?;
        let replay = Replay::new(Arc::clone(&run.plan), Arc::clone(&run.recording));
        let recording_for_side = |side: usize| {
            (side == usize::from(before.is_some())).then(|| Arc::clone(&run.recording))
        };
        loop {
            if let Some(finding) = self.advance(&inputs, u32::MAX, &replay, &recording_for_side) {
                return Ok(finding);
            }
        }
    }

    /// Starts computing the finding for a design and a seed.
    pub(crate) fn start_finding(
        &mut self,
        run: (&Document, u32),
        before: Option<(&Document, u32)>,
        brief: Brief,
    ) -> Result<FindingInputs, Issues> {
        let ((first, first_seed), (document, seed)) = (before.unwrap_or(run), run);
        self.study.ask([first, document], Scope::Runs([first_seed, seed]), &[])?;
        Ok(FindingInputs {
            design: Design::of(document, String::new(), document)?,
            document: document.clone(),
            brief,
            is_comparison: before.is_some(),
        })
    }

    /// Simulates up to `events` events. `recorded` may supply the recording of the first or only run (0), or of the second (1).
    pub(crate) fn advance(
        &mut self,
        question: &FindingInputs,
        events: u32,
        replay: &Replay,
        recorded: &dyn Fn(usize) -> Option<Arc<Recording>>,
    ) -> Option<Finding> {
        let shown_side = usize::from(question.is_comparison);
        let is_complete = replay.recording().truncated.is_none() && replay.recording().sampled == 0;
        if is_complete && self.study.shown_profile(shown_side).is_none() {
            self.study.trace(shown_side, events, recorded);
            return None;
        }
        if let Some(profile) = self.study.shown_profile(shown_side).filter(|_| is_complete) {
            profile.annotate(replay);
        }
        let summary = self.study.shown_profile(shown_side).map(Profile::summary);
        let mut metrics = question.brief.metrics.clone();
        if let Some(summary) = summary {
            metrics =
                default_metrics(summary, &metrics).iter().map(|metric| metric.id.clone()).collect();
        }
        self.study.focus.clone_from(&metrics);
        self.study.topics =
            subjects::highlighted_ids(&question.design.outline, question.brief.step);
        self.study.taught_cause = question
            .brief
            .step
            .and_then(|index| Lesson::of(&question.document, index as usize).cause);
        let change = if question.is_comparison {
            self.study.advance(events, recorded)?
        } else {
            Change::default()
        };
        let profiles = [0, shown_side].map(|side| self.study.shown_profile(side));
        Some(
            FindingSearch::new(question, replay, profiles, metrics.first())
                .build_finding(change, metrics),
        )
    }
}
