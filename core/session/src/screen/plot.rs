//! The one line that an own design's chart shows, with its SLO.

use netsplit_base::sort;
use netsplit_base::summary::{Chart, Line, Polarity, Summary};
use netsplit_base::unit::Unit;
use netsplit_scenario::internal::cause::Family;

use crate::session::metric_groups::series_of;

/// A latency takes a logarithmic scale if its peak exceeds the bound by this factor.
const LOGARITHMIC_FACTOR: f64 = 10.0;

/// An incident has clearly moved a line whose worst value exceeds the usual one by this factor. A p99 over one second doubles by chance.
const CLEAR_FACTOR: f64 = 3.0;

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
