//! The run that the current one is compared with: the run before the last gesture.

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_labs::view::View;
use netsplit_session::session::{Design, EditCommand, OpenedLink};

use super::change::PendingChange;
use super::message::{EditsMessage, Effects, RunsMessage, effects};
use super::race::Race;
use super::runs::Runs;
use super::settings::Settings;
use crate::ui::shared::Shared;
use crate::workers::session::RunResult;

/// A run that others are compared with.
#[derive(Clone, PartialEq, Debug)]
pub struct Baseline {
    /// The run's number.
    pub run: u32,
    /// The run's results.
    pub summary: Shared<Summary>,
    /// The frame at the cursor when the run was captured.
    pub frame: Shared<Frame>,
    /// The run's scenario.
    pub design: Shared<Design>,
    /// The run's seed.
    pub seed: u32,
}

impl Baseline {
    pub(crate) fn of(result: RunResult, design: Shared<Design>, seed: u32) -> Shared<Self> {
        let RunResult { run, summary, frame } = result;
        Shared::new(Self { run, summary, frame, design, seed })
    }

    /// Captures the displayed run, whose settings are `design` and `seed`; `None` if it is not the newest run.
    fn capture_displayed(runs: &Runs, design: &Shared<Design>, seed: u32) -> Option<Shared<Self>> {
        Some(Shared::new(Self {
            run: runs.is_current().then_some(runs.shown_id())?,
            summary: runs.summary()?.clone(),
            frame: runs.frame()?.clone(),
            design: design.clone(),
            seed,
        }))
    }
}

/// The settings of a comparison run that has not been simulated yet.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct PendingReference {
    pub design: Shared<Design>,
    pub seed: u32,
}

/// The run that the current one is compared with.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Comparison {
    /// The comparison run that the worker is simulating. The current settings run after it.
    pending_reference: Option<PendingReference>,
    /// The run that was shown when the last gesture began.
    run_before_gesture: Option<Shared<Baseline>>,
}

pub(super) enum ComparisonMessage {
    /// Simulates a comparison run in the background, unless its results are already available. A change to the settings cancels it.
    Fetch(PendingReference),
    /// The reader has completed a step. This edit of the base design gives the run to compare with.
    StepDone(EditCommand),
    Fetched(Option<RunResult>),
    /// Sent before new settings run. If the change starts a gesture, `gesture_start` holds the previous design and seed.
    SettingsChanged {
        gesture_start: Option<(Shared<Design>, u32)>,
    },
    ForgetEarlier,
}

impl Comparison {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        let has_earlier_run = link.second.is_some() && View::read(&link.view).baseline.is_none();
        Self {
            pending_reference: has_earlier_run.then(|| PendingReference {
                design: link.first.0.clone().into(),
                seed: link.first.1,
            }),
            ..Self::default()
        }
    }

    pub(super) fn update(
        &mut self,
        message: ComparisonMessage,
        settings: &Settings,
        runs: &Runs,
        race: &Race,
    ) -> Effects {
        match message {
            ComparisonMessage::StepDone(reference_edit) => {
                if self.pending_reference.is_none() && !race.is_active() {
                    return effects![EditsMessage::Prepend(PendingChange::CompareWith(
                        reference_edit
                    ))];
                }
            }
            ComparisonMessage::Fetch(reference) => return self.request_reference(reference),
            ComparisonMessage::Fetched(result) => {
                return self.receive_reference(result, settings);
            }
            ComparisonMessage::SettingsChanged { gesture_start } => {
                self.pending_reference = None;
                if let Some((design, seed)) = gesture_start {
                    self.run_before_gesture = Baseline::capture_displayed(runs, &design, seed)
                        .or(self.run_before_gesture.take());
                }
            }
            ComparisonMessage::ForgetEarlier => self.run_before_gesture = None,
        }
        Effects::new()
    }

    fn request_reference(&mut self, reference: PendingReference) -> Effects {
        let is_same =
            |run: &Shared<Baseline>| *run.design == *reference.design && run.seed == reference.seed;
        if self.run_before_gesture.as_ref().is_some_and(is_same) {
            return Effects::new();
        }
        (self.pending_reference, self.run_before_gesture) = (Some(reference), None);
        effects![RunsMessage::Start]
    }

    fn receive_reference(&mut self, result: Option<RunResult>, settings: &Settings) -> Effects {
        // Queue the rerun instead of starting it, because a change in flight may have claimed the next run number.
        let mut effects = effects![EditsMessage::Enqueue(PendingChange::Rerun)];
        // A failure is ignored: the run is optional, and a step's other settings may be invalid without its main change.
        if let Some((PendingReference { design, seed }, result)) =
            self.pending_reference.take().zip(result)
        {
            if *design == **settings.design() && seed == settings.seed() {
                effects = effects![RunsMessage::Completed(result.clone())];
            }
            self.run_before_gesture = Some(Baseline::of(result, design, seed));
        }
        effects
    }

    pub(crate) fn pending_reference(&self) -> Option<&PendingReference> {
        self.pending_reference.as_ref()
    }

    /// True for a pending comparison run, which is stored for the comparison and never drawn.
    pub(super) fn is_fetching(&self, run: u32, runs: &Runs) -> bool {
        self.pending_reference.is_some() && run == runs.newest_id()
    }

    /// The run that metrics, dashed lines and the explanation compare with.
    pub(crate) fn reference_run(&self) -> Option<&Shared<Baseline>> {
        self.run_before_gesture.as_ref()
    }
}
