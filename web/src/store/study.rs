//! Studies: analyses that need many runs.

use netsplit_analysis::experiment::RequestGoal;
use netsplit_session::session::Design;
use netsplit_session::session::message::LinkedDesigns;

use super::panel::Panel;
use super::race::Race;
use super::runs::Runs;
use super::settings::Settings;
use crate::ui::shared::Shared;
use crate::workers::optimization::Request;

/// The kind of study, with its parameters.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Topic {
    /// Runs the design, and the baseline if any, on many seeds.
    Check,
    /// Measures the effect of one control over a range of values.
    Sweep(Range),
    /// Measures the combined effect of two named controls over their ranges.
    Map([String; 2]),
    /// Searches seeds and faults for a violation of this check; `None` for any passing check.
    Search(Option<String>),
    /// Finds when the violation of this check became inevitable.
    Inevitable(String),
    /// The cheapest design that meets the SLOs; `None` until the form is submitted.
    Cheapest(Option<Request>),
}

/// The parameters of a sweep.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Range {
    /// The name of the control to sweep; `None` for the first slider.
    pub control: Option<String>,
    /// The bounds as typed. They default to the slider's bounds.
    pub ends: [Option<String>; 2],
    /// The number of seeds for each value; `None` for [`SEEDS`].
    pub seeds: Option<u32>,
}

/// Default number of seeds per sweep value.
pub const SEEDS: u32 = 6;

impl Range {
    /// The number of seeds to run for each value.
    pub fn seeds(&self) -> u32 {
        self.seeds.unwrap_or(SEEDS)
    }
}

/// A study, with the scenarios at the time it started.
#[derive(Clone, PartialEq, Debug)]
pub struct Study {
    /// The kind of study.
    pub topic: Topic,
    /// A sequence number that distinguishes repetitions.
    pub number: u32,
    /// The scenario.
    pub design: Shared<Design>,
    /// The scenario of the other side, in a race.
    pub baseline: Option<Shared<Design>>,
    /// The names of `baseline` and `design`.
    pub names: [String; 2],
    /// The link to the scenario.
    pub(crate) link: LinkedDesigns,
    pub(crate) seed: u32,
    /// SLOs and verdicts that the run violates.
    pub violated: Vec<String>,
    /// The time range in which the failure arose, in seconds, if known.
    pub shown: Option<[f64; 2]>,
}

/// The study that is open.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Studies {
    current: Option<Shared<Study>>,
}

pub(super) enum StudiesMessage {
    /// Starts a study of the current settings.
    Start(Box<Topic>),
    Close,
}

impl Studies {
    pub(super) fn update(
        &mut self,
        message: StudiesMessage,
        settings: &Settings,
        runs: &Runs,
        race: &Race,
        panel: &Panel,
    ) {
        let violated = runs.summary().into_iter().flat_map(|summary| summary.violated());
        self.current = match message {
            StudiesMessage::Close => None,
            StudiesMessage::Start(topic) => Some(Shared::new(Study {
                shown: topic.time_range(runs, panel),
                topic: *topic,
                number: self.current().map_or(0, |study| study.number) + 1,
                design: settings.design().clone(),
                baseline: race.rival_design(),
                names: [race.rival(), race.edited()]
                    .map(|side| side.map_or("This design", |side| &side.name).to_owned()),
                link: settings.link_request(),
                seed: settings.seed(),
                violated: violated.map(str::to_owned).collect(),
            })),
        };
    }

    pub(crate) fn current(&self) -> Option<&Shared<Study>> {
        self.current.as_ref()
    }
}

impl Topic {
    /// The time range of the failure under study: a request's lifetime, or the time from the start of the run to a verdict's evidence.
    fn time_range(&self, runs: &Runs, panel: &Panel) -> Option<[f64; 2]> {
        let Self::Inevitable(check) = self else {
            return None;
        };
        if let Some(Ok(goal)) = RequestGoal::parse(check) {
            let mut traces = panel.breakdown(runs.shown_id())?.latency.shown.iter();
            let trace = traces.find(|trace| trace.request == goal.request)?;
            return Some([trace.from, trace.to]);
        }
        Some([0.0, runs.summary()?.verdict(check)?.evidence.as_ref()?.at])
    }
}
