//! The run that the current one is compared with: a pinned baseline, or else the run before the last gesture.

use netsplit_base::frame::Frame;
use netsplit_base::internal::Caveat;
use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_model::link::LONGEST_NAME;
use netsplit_session::session::{Design, EditCommand, OpenedLink};

use super::change::PendingChange;
use super::message::{
    EditsMessage, Effects, ErrorsMessage, FiguresMessage, RunsMessage, ScreenMessage,
    SettingsMessage, effects,
};
use super::opening::view_param;
use super::race::Race;
use super::runs::Runs;
use super::settings::Settings;
use crate::ui::shared::Shared;

/// A run that others are compared with.
#[derive(Clone, PartialEq, Debug)]
pub struct Baseline {
    /// The run's number.
    pub run: u32,
    /// The run's results.
    pub summary: Shared<Summary>,
    /// The run's warnings and notices.
    pub caveats: Shared<Vec<Caveat>>,
    /// The frame at the cursor when the run was pinned.
    pub frame: Shared<Frame>,
    /// The run's scenario.
    pub design: Shared<Design>,
    /// The run's seed.
    pub seed: u32,
}

impl Baseline {
    /// Captures the displayed run, whose settings are `design` and `seed`; `None` if it is not the newest run.
    fn capture_displayed(runs: &Runs, design: &Shared<Design>, seed: u32) -> Option<Shared<Self>> {
        Some(Shared::new(Self {
            run: runs.is_current().then_some(runs.shown_id())?,
            caveats: runs.caveats().clone(),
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
    /// True if the run will be the pinned baseline; false if it will be the run before the last change.
    pub is_pinned: bool,
}

/// The link parameters that name A and B.
const NAME_PARAMS: [&str; 2] = ["name-a", "name-b"];

/// The runs that the current one is compared with.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Comparison {
    /// The pinned run, A.
    baseline: Option<Shared<Baseline>>,
    /// The user's names for A and B; empty if unnamed.
    run_names: Shared<[String; 2]>,
    /// The comparison run that the worker is simulating. The current settings run after it.
    pending_reference: Option<PendingReference>,
    /// The run that was shown when the last gesture began.
    run_before_gesture: Option<Shared<Baseline>>,
    /// The number of the last comparison run that was simulated in the background.
    fetched_run: Option<u32>,
}

pub(super) enum ComparisonMessage {
    Pin,
    /// Removes the baseline and the names of both runs.
    Unpin,
    Swap,
    /// Names run A (0) or B (1). An empty string clears the name.
    Name(usize, String),
    /// Makes the first design the baseline of the second.
    Compare(Shared<Design>, Shared<Design>),
    /// Simulates a comparison run in the background, unless its results are already available. A change to the settings cancels it.
    Fetch(PendingReference),
    /// The reader has completed a step. This edit of the base design gives the run to compare with.
    StepDone(EditCommand),
    Fetched(Result<(Shared<Summary>, Shared<Frame>), Issues>),
    /// Sent before new settings run. If the change starts a gesture, `gesture_start` holds the previous design and seed.
    SettingsChanged {
        gesture_start: Option<(Shared<Design>, u32)>,
    },
    ForgetEarlier,
}

fn run_name(text: &str) -> String {
    text.trim().chars().take(LONGEST_NAME).collect()
}

impl Comparison {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        let name = |param| run_name(view_param(link, param).unwrap_or_default());
        Self {
            run_names: Shared::new(NAME_PARAMS.map(name)),
            pending_reference: link.second.is_some().then(|| PendingReference {
                design: link.first.0.clone().into(),
                seed: link.first.1,
                is_pinned: view_param(link, "baseline").is_some(),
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
            ComparisonMessage::Pin => {
                self.pin(settings, runs);
                return effects![FiguresMessage::Reset];
            }
            ComparisonMessage::Unpin => (self.baseline, self.run_names) = (None, Shared::default()),
            ComparisonMessage::Swap => {
                if let Some(old_baseline) = self.baseline.clone() {
                    self.pin(settings, runs);
                    self.run_names.change().reverse();
                    return effects![SettingsMessage::Replace(
                        old_baseline.design.clone(),
                        old_baseline.seed
                    )];
                }
            }
            ComparisonMessage::Name(run, name) => self.run_names.change()[run] = run_name(&name),
            ComparisonMessage::Compare(a, b) => {
                self.run_names = Shared::default();
                return effects![
                    ScreenMessage::ShowDialog(None),
                    FiguresMessage::Reset,
                    SettingsMessage::Replace(b, settings.seed()),
                    ComparisonMessage::Fetch(PendingReference {
                        design: a,
                        seed: settings.seed(),
                        is_pinned: true
                    })
                ];
            }
            ComparisonMessage::StepDone(reference_edit) => {
                if self.baseline.is_none() && self.pending_reference.is_none() && !race.is_active()
                {
                    return effects![EditsMessage::Prepend(PendingChange::CompareWith(
                        reference_edit
                    ))];
                }
            }
            ComparisonMessage::Fetch(reference) => return self.request_reference(reference),
            ComparisonMessage::Fetched(result) => {
                return self.receive_reference(result, settings, runs);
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
        if let Some(run) = self.run_before_gesture.clone().filter(is_same) {
            self.store_reference(run, reference.is_pinned);
            return Effects::new();
        }
        (self.pending_reference, self.run_before_gesture) = (Some(reference), None);
        effects![RunsMessage::Start]
    }

    fn receive_reference(
        &mut self,
        result: Result<(Shared<Summary>, Shared<Frame>), Issues>,
        settings: &Settings,
        runs: &Runs,
    ) -> Effects {
        let run = runs.newest_id();
        // Queue the rerun instead of starting it, because a change in flight may have claimed the next run number.
        let mut effects = effects![EditsMessage::Enqueue(PendingChange::Rerun)];
        match (self.pending_reference.take(), result) {
            (Some(PendingReference { design, seed, is_pinned }), Ok((summary, frame))) => {
                if *design == **settings.design() && seed == settings.seed() {
                    effects = effects![RunsMessage::Completed(run, summary.clone(), frame.clone())];
                } else {
                    self.fetched_run = Some(run);
                }
                self.store_reference(
                    Shared::new(Baseline {
                        run,
                        summary,
                        caveats: runs.received_caveats().clone(),
                        frame,
                        design,
                        seed,
                    }),
                    is_pinned,
                );
            }
            (Some(PendingReference { is_pinned: true, .. }), Err(issues)) => {
                let problem = format!("The run to compare with is invalid: {issues}");
                effects.push(ErrorsMessage::Report(problem).into());
            }
            // Ignore a failure of an unpinned run: it is optional, and a step's other settings may be invalid without its main change.
            (None, _) | (_, Err(_)) => {}
        }
        effects
    }

    fn store_reference(&mut self, run: Shared<Baseline>, is_pinned: bool) {
        if is_pinned {
            self.baseline = Some(run);
        } else {
            self.run_before_gesture = Some(run);
        }
    }

    fn pin(&mut self, settings: &Settings, runs: &Runs) {
        self.baseline = Baseline::capture_displayed(runs, settings.design(), settings.seed())
            .or(self.baseline.take());
    }

    pub(crate) fn baseline(&self) -> Option<&Shared<Baseline>> {
        self.baseline.as_ref()
    }

    pub(crate) fn run_names(&self) -> &Shared<[String; 2]> {
        &self.run_names
    }

    pub(crate) fn pending_reference(&self) -> Option<&PendingReference> {
        self.pending_reference.as_ref()
    }

    /// True if a run is pinned, or is about to be.
    pub(super) fn is_pinned(&self) -> bool {
        self.baseline.is_some() || self.pending_reference().is_some_and(|run| run.is_pinned)
    }

    /// The scenario of the pinned baseline (A).
    pub(crate) fn pinned_design(&self) -> Option<Shared<Design>> {
        Some(self.baseline()?.design.clone())
    }

    /// The run that metrics, dashed lines and the explanation compare with: the pinned baseline, or else the run before the last gesture.
    pub(crate) fn reference_run(&self) -> Option<&Shared<Baseline>> {
        self.baseline().or(self.run_before_gesture.as_ref())
    }

    /// The run before the last change, if the reader has not seen it, as after opening a link.
    pub(crate) fn unseen_run(&self) -> Option<&Shared<Baseline>> {
        self.reference_run()
            .filter(|run| self.baseline.is_none() && self.fetched_run == Some(run.run))
    }
}
