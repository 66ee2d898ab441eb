//! What the runs of a screen have produced so far.

use netsplit_base::summary::Summary;
use netsplit_replay::figures::Figure;
use netsplit_scenario::sentence::Sentence;

use super::weak_points::WeakPointResults;
use crate::finding::clip::Clip;
use crate::finding::{Finding, FindingOptions};
use crate::race::differences::Difference;
use crate::race::trade_off::TradeOff;
use crate::session::curves::Point;
use crate::session::simple_view::default_metrics;

/// How far the runs of the current settings are.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Progress {
    /// They are being simulated, so the results belong to earlier settings.
    #[default]
    Running,
    /// They were stopped.
    Aborted,
    /// They are complete. Any finding belongs to earlier runs or to another subject.
    Simulated,
    /// They have their finding too.
    Explained,
}

/// What the runs of a screen have produced so far.
#[derive(Debug, Default)]
pub struct Results<'a> {
    /// How far they are.
    pub progress: Progress,
    /// The results of the design on screen.
    pub summary: Option<&'a Summary>,
    /// The run at the position of the slider that is moving, if its curve has that.
    pub point: Option<&'a Point>,
    /// The run before the last change.
    pub earlier: Option<EarlierRun<'a>>,
    /// The designs that run side by side.
    pub race: Option<Race<'a>>,
    /// The step's latest finding, with its options.
    pub finding: Option<(&'a FindingOptions, &'a Finding)>,
    /// A provisional explanation of the last change, based on one seed. It is shown until the finding arrives.
    pub draft: Option<&'a Sentence>,
    /// The ids of the metrics to show by default, the headline first.
    pub metrics: Vec<String>,
    /// The figure that a custom design has opened with.
    pub suggested_figure: Option<&'a str>,
    /// The loop, once it is known.
    pub clip: Option<&'a Clip>,
    /// The time on screen, in seconds.
    pub cursor: f64,
    /// True during playback.
    pub is_playing: bool,
    /// The figure at that time.
    pub figure: Option<&'a Figure>,
    /// The story's cue at that time.
    pub cue: Option<&'a (f64, String)>,
    /// The weak points of the design.
    pub weak_points: WeakPointResults<'a>,
}

/// The run before the last change.
#[derive(Clone, Copy, Debug)]
pub struct EarlierRun<'a> {
    /// Its results.
    pub summary: &'a Summary,
    /// True if it differs from the run on screen only by its seed.
    pub has_same_design: bool,
}

/// True if a change has left the results as they were, as a new label or SLO does. An own design then shows no comparison.
pub fn has_same_results(before: &Summary, after: &Summary) -> bool {
    let cost = |summary: &Summary| summary.metric("cost").map(|metric| metric.value);
    before.events == after.events
        && before.routes == after.routes
        && before.latencies == after.latencies
        && before.nodes == after.nodes
        && cost(before) == cost(after)
}

/// Who has opened a race.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RaceKind {
    /// The reader, or the sender of a link.
    Readers,
    /// A step of the lesson.
    Step,
    /// The author of an embed.
    Authors,
}

/// The designs that run side by side.
#[derive(Debug)]
pub struct Race<'a> {
    /// Who has opened the race.
    pub kind: RaceKind,
    /// The name of each side, and its results unless it has none.
    pub sides: Vec<(&'a str, Option<&'a Summary>)>,
    /// The settings in which they differ.
    pub differences: &'a [Difference],
    /// The ids of the metrics that tell them apart.
    pub metrics: &'a [String],
    /// The statement of a fix, while the sides are as the search has tested them.
    pub fix: Option<&'a str>,
    /// What each side wins over several seeds, once that is measured.
    pub trade_off: Option<&'a TradeOff>,
}

impl<'a> Results<'a> {
    /// True if the results belong to the current settings.
    pub(super) fn is_current(&self) -> bool {
        matches!(self.progress, Progress::Simulated | Progress::Explained)
    }

    /// The point that stands in for a run that has not arrived, if it has all of these metrics.
    pub(super) fn preview(&self, numbers: &[String]) -> Option<Point> {
        let point =
            self.point.filter(|_| self.progress == Progress::Running && self.race.is_none())?;
        numbers.iter().all(|id| point.metric(id).is_some()).then(|| point.clone())
    }

    /// The results of each side of a race, or else of the one run.
    pub(super) fn summaries(&self) -> Vec<&'a Summary> {
        match &self.race {
            Some(race) => race.sides.iter().filter_map(|(_, summary)| *summary).collect(),
            None => Vec::from_iter(self.summary),
        }
    }

    /// Orders the numbers of a single run so that each default number keeps its place, whichever of them a finding puts first.
    pub(super) fn in_usual_places(&self, mut ids: Vec<String>) -> Vec<String> {
        let single_run = self.summary.filter(|_| self.race.is_none());
        let Some((summary, (options, _))) = single_run.zip(self.finding) else { return ids };
        for (place, metric) in default_metrics(summary, &options.metrics).iter().enumerate() {
            let index = ids.iter().position(|id| *id == metric.id);
            if let Some(index) = index.filter(|_| place < ids.len()) {
                ids.swap(place, index);
            }
        }
        ids
    }

    /// The reason why the run cannot be compared with the earlier one.
    pub(super) fn incomparable_reason(&self) -> Option<&'static str> {
        let earlier = self.earlier?;
        if earlier.summary.truncated.is_some() || self.summary?.truncated.is_some() {
            return Some("A run was cut short, so the two runs cannot be compared.");
        }
        earlier
            .has_same_design
            .then_some("Only the random seed has changed, so any difference is chance.")
    }

    /// True if a finding with these options compares the run with the earlier one. A check, a caption and an opening are about one run.
    pub fn are_compared(&self, options: &FindingOptions) -> bool {
        let subject = &options.subject;
        let is_about_one_run =
            subject.check().is_some() || subject.is_written() && options.step.is_none();
        self.earlier.is_some() && self.incomparable_reason().is_none() && !is_about_one_run
    }
}
