//! The one line that a screen's chart shows, with an own design's SLO.

use netsplit_base::sort;
use netsplit_base::summary::{Chart, Line, Metric, Polarity, Summary};
use netsplit_base::unit::Unit;
use netsplit_scenario::cause::Family;

use super::{Lesson, Results};
use crate::finding::statement::StatementTopic;
use crate::session::metric_groups::series_of;

/// A latency takes a logarithmic scale if its peak exceeds the bound by this factor.
const LOGARITHMIC_FACTOR: f64 = 10.0;

/// An incident has clearly moved a line whose worst value exceeds the usual one by this factor. A p99 over one second doubles by chance.
const CLEAR_FACTOR: f64 = 3.0;

/// A line is not named after a metric that exceeds all its values by this factor. A moving average stays below a peak.
const MAX_METRIC_TO_PEAK_RATIO: f64 = 1.25;

/// A ratio of successes that stays above this value shows no event.
const HEALTHY_RATIO: f64 = 0.99;

/// The charts that show how metrics without a line come about: concurrent writes, for example, are lost where replicas diverge.
const MECHANISM_CHARTS: [(&str, &[&str]); 6] = [
    ("differing", &["conflicts", "conflicts_found", "writes_lost", "updates_lost", "items_back"]),
    ("in_doubt", &["left_in_doubt", "locked"]),
    ("stuck_sagas", &["stuck_sagas"]),
    ("backlog", &["order_p99"]),
    ("connections", &["connections_most", "connections_refused"]),
    ("serving", &["serving", "longest_start"]),
];

/// A line of a run, as a chart.
#[derive(Clone, PartialEq, Debug)]
pub struct Plot {
    /// The name of what the line measures.
    pub title: String,
    /// The SLO, if it bounds this line.
    pub bound: Option<Bound>,
    /// The direction in which the line improves.
    pub better: Polarity,
    /// False for the line of a related metric, as when a recovery time is plotted as availability.
    pub(super) is_own_line: bool,
    chart: String,
    line: String,
}

/// The threshold of an SLO.
#[derive(Clone, PartialEq, Debug)]
pub struct Bound {
    /// In the unit of the line.
    pub value: f64,
    /// True if higher values fail.
    pub is_upper: bool,
    /// Such as `SLO ≤ 300 ms`.
    pub label: String,
}

impl Bound {
    /// True if a value lies on the failing side.
    pub fn is_broken_by(&self, value: f64) -> bool {
        if self.is_upper { value > self.value } else { value < self.value }
    }
}

impl Plot {
    /// The line of a metric or verdict, or else that of a related metric.
    pub(super) fn of(summary: &Summary, id: &str, bound: Option<&Bound>) -> Option<Self> {
        let (metric, chart, line) = series_of(summary, id)?;
        // A count covers the whole run, so only a backlog can be read off its line.
        let is_level = metric.unit != Unit::Count || Family::of(&metric.id) == Family::Backlog;
        let plots_metric = chart.unit == metric.unit && is_level;
        let is_own_line = plots_metric && metric.id == id;
        Some(Self {
            title: if plots_metric { &metric.name } else { &chart.title }.clone(),
            bound: bound.filter(|_| is_own_line).cloned(),
            better: match &*chart.id {
                _ if plots_metric => metric.better,
                "availability" => Polarity::Higher,
                _ => Polarity::Lower,
            },
            is_own_line,
            chart: chart.id.clone(),
            line: line.name.clone(),
        })
    }

    /// The chart of a screen without a scorecard: the first line of its numbers on which something happens, that of the `stated` number first.
    /// An unrelated or flat line would suggest that all is well, so a screen about wrong or lost data may have no chart.
    pub(super) fn of_numbers(
        numbers: &[String],
        stated: Option<&StatementTopic>,
        lesson: &Lesson<'_>,
        results: &Results<'_>,
    ) -> Option<Self> {
        let mut runs = results.summaries();
        runs.extend(results.earlier.map(|run| run.summary));
        let summary = *runs.first()?;
        let stated = stated.and_then(|topic| topic.metric.as_ref());
        let ids = stated.filter(|id| numbers.contains(id)).into_iter().chain(numbers);
        let mut metrics = ids.filter_map(|id| summary.metric(id));
        if lesson.page().is_some() {
            // An introduction has explained only its own numbers.
            let metric = metrics.find(|metric| metric.line.is_some())?;
            return Self::of_number(summary, metric);
        }
        let is_about_data = metrics.clone().any(|metric| is_of_data(&metric.id));
        let plots = metrics.filter_map(|metric| Some((metric, Self::of_number(summary, metric)?)));
        let is_eventful = |plot: &Self| runs.iter().any(|run| !plot.is_flat(run));
        let may_be_flat = |(metric, plot): &(&Metric, Self)| {
            plot.is_own_line && (!is_about_data || is_of_data(&metric.id))
        };
        let outranks_first = |plot: &Self| runs.iter().any(|run| plot.has_clear_event(run));
        let first = plots.clone().next().filter(|(_, plot)| is_eventful(plot));
        let found = first.or_else(|| plots.clone().find(|(_, plot)| outranks_first(plot)));
        found.or_else(|| plots.clone().find(may_be_flat)).map(|(_, plot)| plot).or_else(|| {
            let plot = Self::of(summary, "availability", None).filter(|_| !is_about_data);
            plot.filter(|plot| numbers.is_empty() || is_eventful(plot))
        })
    }

    /// The line of a metric, of its mechanism, or of a related metric.
    fn of_number(summary: &Summary, metric: &Metric) -> Option<Self> {
        Self::of_mechanism(summary, &metric.id).or_else(|| {
            let mut plot = Self::of(summary, &metric.id, None)?;
            let (chart, line) = plot.series(summary)?;
            let reaches = |value: &f64| Some(value * MAX_METRIC_TO_PEAK_RATIO) >= metric.value;
            if plot.is_own_line && (chart.lines.len() == 1 || !line.values.iter().any(reaches)) {
                plot.title.clone_from(&chart.title);
            }
            Some(plot)
        })
    }

    fn of_mechanism(summary: &Summary, id: &str) -> Option<Self> {
        let (chart, _) = MECHANISM_CHARTS.iter().find(|(_, ids)| ids.contains(&id))?;
        let chart = summary.charts.iter().find(|other| other.id == *chart)?;
        Some(Self {
            title: chart.title.clone(),
            bound: None,
            better: Polarity::Lower,
            is_own_line: false,
            chart: chart.id.clone(),
            line: chart.lines.first()?.name.clone(),
        })
    }

    /// True unless the line is flat, or is a latency that varies only by chance.
    fn has_clear_event(&self, summary: &Summary) -> bool {
        match self.series(summary) {
            Some((chart, _)) if chart.unit == Unit::Seconds => {
                self.movement(summary) > Some(CLEAR_FACTOR)
            }
            _ => !self.is_flat(summary),
        }
    }

    /// True if nothing happens on the line in this run.
    pub fn is_flat(&self, summary: &Summary) -> bool {
        self.series(summary).is_none_or(|(chart, line)| {
            let values = line.values.iter().copied().filter(|value| !value.is_nan());
            let lowest = values.clone().fold(f64::INFINITY, f64::min);
            match (chart.unit, self.better) {
                (Unit::Share, Polarity::Higher) => lowest >= HEALTHY_RATIO,
                _ => lowest >= values.fold(f64::NEG_INFINITY, f64::max),
            }
        })
    }

    /// The line in a run, which may be the run before the last change.
    pub fn series<'a>(&self, summary: &'a Summary) -> Option<(&'a Chart, &'a Line)> {
        let chart = summary.charts.iter().find(|chart| chart.id == self.chart)?;
        Some((chart, chart.lines.iter().find(|line| line.name == self.line)?))
    }

    /// True if a linear scale would press the bound against the time axis.
    pub fn is_logarithmic(&self, summary: &Summary) -> bool {
        self.bound.as_ref().zip(self.series(summary)).is_some_and(|(bound, (chart, line))| {
            let limit = LOGARITHMIC_FACTOR * bound.value;
            chart.unit == Unit::Seconds && limit > 0.0 && line.values.iter().any(|at| *at > limit)
        })
    }

    /// The factor between the line's worst value and its median outside the faults.
    fn movement(&self, summary: &Summary) -> Option<f64> {
        let (chart, line) = self.series(summary)?;
        let (is_inverted, floor) = match chart.unit {
            Unit::Share => (self.better == Polarity::Higher, 0.01),
            Unit::Seconds => (false, 0.01),
            Unit::Count => (false, 2.0),
            Unit::PerSecond | Unit::Times | Unit::Dollars => return None,
        };
        let samples = (0u32..).zip(&line.values).filter(|(_, value)| !value.is_nan());
        let harms = samples.map(|(bin, value)| {
            (f64::from(bin) * chart.bin, floor + if is_inverted { 1.0 - value } else { *value })
        });
        let is_calm = |(at, _): &(f64, f64)| {
            let is_brief = |from: f64, to: f64| from > 0.0 || to < summary.duration;
            let mut spans = summary.faults.iter().map(|fault| (fault.from, fault.to));
            !spans.any(|(from, to)| is_brief(from, to) && (from..to).contains(at))
        };
        let mut usual: Vec<_> = harms.clone().filter(is_calm).map(|(_, harm)| harm).collect();
        sort::by(&mut usual, f64::total_cmp);
        Some(harms.map(|(_, harm)| harm).fold(0.0, f64::max) / usual.get(usual.len() / 2)?)
    }
}

fn is_of_data(id: &str) -> bool {
    matches!(Family::of(id), Family::DataLoss | Family::WrongData)
}

/// The plot whose line moves most, if any moves clearly. The first wins a tie.
pub(super) fn most_moved<T>(
    plots: impl Iterator<Item = (T, Plot)>,
    summary: &Summary,
) -> Option<(T, Plot)> {
    let mut most = (CLEAR_FACTOR, None);
    for (owner, plot) in plots {
        if let Some(factor) = plot.movement(summary).filter(|factor| *factor > most.0) {
            most = (factor, Some((owner, plot)));
        }
    }
    most.1
}
