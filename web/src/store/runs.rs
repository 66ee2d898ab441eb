//! The runs that the page has requested, and the results that it shows.

use netsplit_analysis::diagnosis::review::{Impact, Review};
use netsplit_analysis::experiment::other_seeds::SeedFindings;
use netsplit_base::frame::Frame;
use netsplit_base::params::Issues;
use netsplit_base::summary::{Metric, Summary};
use netsplit_base::topology::Topology;
use netsplit_replay::figures::Figure;
use netsplit_session::session::EarlyFrame;

use super::incidents::Incidents;
use super::message::{
    Effects, ErrorsMessage, LessonMessage, PanelMessage, PlaybackMessage, effects,
};
use crate::ui::shared::Shared;
use crate::workers::session::RunResult;

/// A scenario with more events than this cannot keep up with a drag.
const HEAVY_RUN_EVENTS: u64 = 500_000;

/// The requested and displayed runs. Runs are numbered from 1, and 0 means no run.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Runs {
    /// The run of the current settings.
    newest_id: u32,
    /// The run whose results are shown.
    shown_id: u32,
    /// The first run of this lab. Responses about earlier runs belong to another lab.
    first_id: u32,
    /// The last run whose log, state tables, operations or messages have arrived.
    details_run_id: u32,
    /// The picture of a run that is still in progress.
    early_picture: Option<Shared<EarlyPicture>>,
    /// Results of the run that is shown.
    summary: Option<Shared<Summary>>,
    incidents: Incidents,
    /// What the incidents of the run that is shown did, once it has been reviewed.
    impact: Option<Shared<Impact>>,
    /// State of the system at the cursor, in the run that is shown.
    frame: Option<Shared<Frame>>,
    /// Validation errors of the current settings.
    issues: Shared<Issues>,
    /// The message of the simulation worker's failure, until the next run starts.
    failure: Option<String>,
}

/// An [`EarlyFrame`] whose parts the views can share.
#[derive(Debug)]
pub(super) struct EarlyPicture {
    pub run: u32,
    pub topology: Topology,
    pub frame: Shared<Frame>,
    pub figure: Option<Shared<Figure>>,
}

pub(super) enum RunsMessage {
    /// Requests a run of the current settings.
    Start,
    /// All runs before the newest belong to another scenario.
    ScenarioReplaced,
    EarlyFrame(Box<EarlyFrame>),
    Completed(RunResult),
    Incident(Shared<Summary>, Vec<Metric>),
    /// The review of the run with this number has arrived.
    Reviewed(u32, Box<Review>),
    /// Further seeds have settled the passes of the run with this number.
    Settled(u32, SeedFindings),
    /// The settings are invalid. The previous run stays on screen, and the worker can still be queried about it.
    Refused(Issues),
    WorkerFailed(String),
    ShowFrame(Shared<Frame>),
    /// A log, state table or other detail of this run has arrived. After a cached result, details are delayed until the worker has rebuilt the
    /// recording.
    DetailsArrived(u32),
}

impl Runs {
    pub(super) fn starting_at(first: u32) -> Self {
        Self { newest_id: first, first_id: first, ..Self::default() }
    }

    pub(super) fn update(&mut self, message: RunsMessage) -> Effects {
        match message {
            RunsMessage::Start => {
                self.newest_id += 1;
                return Vec::from_iter(
                    self.failure.take().map(|reason| ErrorsMessage::Retract(reason).into()),
                );
            }
            RunsMessage::ScenarioReplaced => self.first_id = self.newest_id,
            RunsMessage::EarlyFrame(early) => {
                self.early_picture = Some(Shared::new(EarlyPicture {
                    run: early.run,
                    topology: early.topology,
                    frame: Shared::new(early.frame),
                    figure: early.figure.map(Shared::new),
                }));
            }
            RunsMessage::Completed(result) => return self.show_results(result),
            RunsMessage::Incident(summary, metrics) => self.incidents.add(summary, &metrics),
            RunsMessage::Reviewed(run, review) if run == self.shown_id => {
                self.impact = review.impact.map(Shared::new);
            }
            RunsMessage::Settled(run, findings) if run == self.shown_id => {
                if let Some(summary) = &mut self.summary {
                    findings.amend(summary.change());
                }
            }
            RunsMessage::Reviewed(..) | RunsMessage::Settled(..) => {}
            RunsMessage::Refused(issues) => self.issues = Shared::new(issues),
            RunsMessage::WorkerFailed(reason) => {
                self.failure = Some(reason.clone());
                return effects![PlaybackMessage::Stop, ErrorsMessage::Report(reason)];
            }
            RunsMessage::ShowFrame(frame) => self.frame = Some(frame),
            RunsMessage::DetailsArrived(run) => self.details_run_id = run,
        }
        Effects::new()
    }

    fn show_results(&mut self, RunResult { run, summary, frame }: RunResult) -> Effects {
        let at = frame.at;
        let duration = summary.duration;
        self.impact = None;
        let previous = self.summary.replace(summary);
        (self.shown_id, self.frame, self.issues) = (run, Some(frame), Shared::default());
        effects![
            PlaybackMessage::RunArrived { at, duration },
            PanelMessage::RunArrived { previous },
            LessonMessage::RunArrived,
            PanelMessage::OpenPending
        ]
    }

    pub(crate) fn impact(&self) -> Option<&Impact> {
        self.impact.as_deref()
    }

    pub(crate) fn newest_id(&self) -> u32 {
        self.newest_id
    }

    pub(crate) fn shown_id(&self) -> u32 {
        self.shown_id
    }

    pub(crate) fn first_id(&self) -> u32 {
        self.first_id
    }

    /// The number of events in the run that is shown.
    pub(crate) fn event_count(&self) -> u64 {
        self.summary.as_ref().map_or(0, |summary| summary.events)
    }

    pub(crate) fn summary(&self) -> Option<&Shared<Summary>> {
        self.summary.as_ref()
    }

    pub(crate) fn incidents(&self) -> &Incidents {
        &self.incidents
    }

    pub(crate) fn frame(&self) -> Option<&Shared<Frame>> {
        self.frame.as_ref()
    }

    pub(crate) fn issues(&self) -> &Issues {
        &self.issues
    }

    pub(crate) fn is_broken(&self) -> bool {
        self.failure.is_some()
    }

    /// True if the displayed results belong to the current settings.
    pub(crate) fn is_current(&self) -> bool {
        self.shown_id == self.newest_id && self.issues.0.is_empty()
    }

    /// True if Stop or a worker failure has ended the run of the current settings, so that any results belong to an earlier run.
    pub(crate) fn is_aborted(&self) -> bool {
        self.is_broken() && self.shown_id != self.newest_id
    }

    pub(crate) fn is_heavy(&self) -> bool {
        self.event_count() > HEAVY_RUN_EVENTS
    }

    pub(super) fn has_details(&self) -> bool {
        self.details_run_id == self.shown_id
    }

    /// The picture of a run in progress that is newer than the results.
    pub(super) fn early_picture(&self) -> Option<&EarlyPicture> {
        self.early_picture
            .as_deref()
            .filter(|early| early.run > self.shown_id && early.run >= self.first_id)
    }
}
