//! The cost of an incident needs a second run, without faults. The worker skips that run to keep up with a drag, so the page adds the cost when it shows it.

use netsplit_base::summary::{Metric, Summary};
use netsplit_scenario::evaluation::incident::is_incident_metric;

use super::race::{Seeded, Variant};
use super::{Section, State};
use crate::ui::shared::Shared;

/// A screen has at most the page's own run and four sides of a race.
const MAX_RUNS: usize = 5;

/// The latest summaries that lacked the cost, each with a copy that has it.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Incidents(Vec<[Shared<Summary>; 2]>);

impl Incidents {
    pub(super) fn add(&mut self, summary: Shared<Summary>, measured: &[Metric]) {
        let mut complete = summary.clone();
        for metric in &mut complete.change().metrics {
            if let Some(found) = measured.iter().find(|found| found.id == metric.id) {
                metric.clone_from(found);
            }
        }
        self.0.insert(0, [summary, complete]);
        self.0.truncate(MAX_RUNS);
    }

    /// The summary with the cost of an incident, once that is measured.
    pub(crate) fn complete<'a>(&'a self, summary: &'a Shared<Summary>) -> &'a Shared<Summary> {
        self.0.iter().find(|[partial, _]| partial == summary).map_or(summary, |[_, full]| full)
    }

    fn lacks(&self, summary: &Shared<Summary>) -> bool {
        let cost = summary.metrics.iter().find(|metric| is_incident_metric(&metric.id));
        cost.is_some_and(|cost| cost.value.is_none())
            && summary.truncated.is_none()
            && self.complete(summary) == summary
    }
}

impl State {
    /// A run whose incident metrics are on screen, but not measured yet.
    pub(crate) fn unmeasured_incident(&self) -> Option<(Shared<Summary>, Seeded)> {
        let is_pinned = self.shown_metrics().iter().any(|metric| is_incident_metric(&metric.id));
        let is_shown = is_pinned || self.layout.section() == Some(Section::Metrics);
        if !is_shown || !self.is_settled() {
            return None;
        }
        let sides = self.race.variants().iter().filter_map(Variant::run).filter(|_| is_pinned);
        let others = sides.map(|run| &**run).chain(self.comparison_run());
        let (summary, design, seed) =
            std::iter::once((self.runs.summary()?, self.design(), self.seed()))
                .chain(others.map(|run| (&run.summary, &run.design, run.seed)))
                .find(|(summary, ..)| self.runs.incidents().lacks(summary))?;
        Some((summary.clone(), (design.clone(), seed)))
    }
}
