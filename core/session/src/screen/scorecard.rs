//! The tiles and the chart of an own design. They follow from the design, its run and the reader's selection, never from earlier edits.

use netsplit_base::result_names::COMPARISON_SIGNS;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::plan::{Comparison, Slo};
use netsplit_labs::view::View;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::runner::catalogue;

use super::plot::{Bound, Plot, most_moved};
use crate::session::Design;
use crate::session::checks::{Check, checks};
use crate::session::simple_view::default_metrics;

/// The results of an own design, as its screen shows them.
#[derive(Clone, PartialEq, Debug)]
pub struct Scorecard {
    /// One for each SLO, in the order written, and then the pinned numbers.
    pub tiles: Vec<Tile>,
    /// The subject of the selected tile; `None` if the chart shows a metric that has no tile.
    pub selected: Option<String>,
    /// The chart, unless the run has no time series.
    pub plot: Option<Plot>,
    /// The subject of the selected tile, if its SLO has failed in this run.
    pub(super) failed_slo: Option<String>,
    /// The result of that SLO, if it fails only on another seed.
    pub(super) refutation: Option<String>,
}

/// One SLO or pinned number.
#[derive(Clone, PartialEq, Debug)]
pub struct Tile {
    /// The id of its metric or verdict.
    pub subject: String,
    /// The id of the metric whose value it shows. A verdict without a count or a time shows its outcome instead.
    pub metric: Option<String>,
    /// `None` for a pinned number.
    pub slo: Option<TileSlo>,
}

/// The SLO of a tile.
#[derive(Clone, PartialEq, Debug)]
pub struct TileSlo {
    /// Its index among the design's SLOs.
    pub index: usize,
    /// The text below the value, such as `SLO ≤ 300 ms`.
    pub label: String,
    is_failed: bool,
    /// The result of an SLO that fails only on another seed.
    refutation: Option<String>,
    bound: Option<Bound>,
}

impl Tile {
    fn of_slo(index: usize, check: &Check<'_>, goal: Slo, summary: &Summary) -> Self {
        let (subject, metric, label, bound) = match goal {
            Slo::Verdict(id) => {
                let has_value = |id: &&str| summary.metric(id).is_some_and(|it| it.value.is_some());
                let time = (id == "recovers").then_some("recovery");
                let metric =
                    Harm::metric_of_verdict(&id).or(time).filter(has_value).map(str::to_owned);
                let label = if metric.is_some() { check.name.clone() } else { "SLO".to_owned() };
                (id, metric, label, None)
            }
            Slo::Metric { id, comparison, bound: value } => {
                let (name, threshold) = split_bound(check.id);
                // An SLO on the error rate stands below the availability.
                let name = if check.subject() == id { "SLO" } else { name.trim() };
                let label = format!("{name} {}", typeset_bound(threshold));
                let is_upper = comparison == Comparison::AtMost;
                let bound = Bound { value, is_upper, label: label.clone() };
                (id.clone(), summary.metric(&id).map(|_| id), label, Some(bound))
            }
        };
        let is_failed = check.holds == CheckOutcome::No;
        let refutation = check.failing_seed.filter(|_| is_failed).map(|_| check.says.to_owned());
        Self { subject, metric, slo: Some(TileSlo { index, label, is_failed, refutation, bound }) }
    }

    /// Its SLO among the `checks` of a run.
    pub fn check<'a>(&self, summary: &Summary, checks: &'a [Check<'a>]) -> Option<&'a Check<'a>> {
        let slo = summary.objectives.get(self.slo.as_ref()?.index)?;
        checks.iter().find(|check| check.id == slo.want)
    }

    /// True if its SLO has failed.
    pub fn is_failed(&self) -> bool {
        self.slo.as_ref().is_some_and(|slo| slo.is_failed)
    }

    fn plot(&self, summary: &Summary) -> Option<Plot> {
        let bound = self.slo.as_ref().and_then(|slo| slo.bound.as_ref());
        Plot::of(summary, self.metric.as_ref().unwrap_or(&self.subject), bound)
    }
}

impl Scorecard {
    /// The scorecard of a run of `design`.
    pub fn of(view: &View, design: &Design, summary: &Summary) -> Self {
        let mut tiles = tiles(view.tiles.as_deref(), design, summary);
        let is_kept = |tile: &Tile| !view.is_embed || !view.omitted_slos.contains(&tile.subject);
        let failed = || tiles.iter().filter(|tile| tile.is_failed());
        let is_chosen = |tile: &&Tile| view.tile.as_ref() == Some(&tile.subject);
        let chosen = || tiles.iter().filter(is_chosen);
        let selected = chosen()
            .find(|tile| tile.is_failed())
            .or_else(|| chosen().next())
            .or_else(|| failed().find(|tile| is_kept(tile)))
            .or_else(|| failed().next());
        let (selected, plot) = match selected {
            Some(tile) => (Some(tile), tile.plot(summary)),
            None => default_plot(&tiles, summary),
        };
        let plot = plot.or_else(|| Plot::of(summary, "availability", None));
        let subject = |tile: &Tile| tile.subject.clone();
        let refutation = selected.and_then(|tile| tile.slo.as_ref()?.refutation.clone());
        let failed_slo =
            selected.filter(|tile| tile.is_failed() && refutation.is_none()).map(subject);
        let selected = selected.map(subject);
        // An empty list of numbers is an author's wish to show none.
        let shows_none = view.tiles.as_ref().is_some_and(Vec::is_empty);
        tiles.retain(|tile| is_kept(tile) && (!shows_none || !view.omitted_slos.is_empty()));
        Self { tiles, selected, plot, failed_slo, refutation }
    }

    /// True if the tile is the selected one, or another SLO on its metric.
    pub fn is_selected(&self, tile: &Tile) -> bool {
        self.selected.as_ref() == Some(&tile.subject)
    }

    /// The ids of the tiles' metrics.
    pub(super) fn metrics(&self) -> impl Iterator<Item = String> {
        self.tiles.iter().filter_map(|tile| tile.metric.clone())
    }
}

fn tiles(chosen: Option<&[String]>, design: &Design, summary: &Summary) -> Vec<Tile> {
    let (catalogue, checks) = (catalogue(), checks(summary));
    let slos = summary.objectives.iter().enumerate().filter_map(|(index, slo)| {
        let check = checks.iter().find(|check| check.id == slo.want)?;
        Some(Tile::of_slo(index, check, Slo::parse(&slo.want, &catalogue).ok()?, summary))
    });
    let mut tiles: Vec<_> = slos.collect();
    let pinned = match chosen {
        None if tiles.is_empty() => default_metrics(summary, &design.outline.tiles),
        _ => {
            let ids = chosen.unwrap_or(&design.outline.tiles).iter();
            ids.filter_map(|id| summary.metric(id)).collect()
        }
    };
    for id in pinned.into_iter().map(|metric| &metric.id) {
        if tiles.iter().all(|tile| tile.metric.as_ref() != Some(id)) {
            tiles.push(Tile { subject: id.clone(), metric: Some(id.clone()), slo: None });
        }
    }
    tiles
}

/// The tile that the incident moves most, or else any metric that it clearly moves, or else the first tile.
fn default_plot<'a>(tiles: &'a [Tile], summary: &Summary) -> (Option<&'a Tile>, Option<Plot>) {
    let of_tiles = || tiles.iter().filter_map(|tile| Some((Some(tile), tile.plot(summary)?)));
    let ids = ["availability", "fallbacks", "p99", "event_p99"].into_iter();
    let others = ids.filter_map(|id| Some((None, Plot::of(summary, id, None)?)));
    let found = most_moved(of_tiles().filter(|(_, plot)| plot.is_own_line), summary)
        .or_else(|| most_moved(others, summary))
        .or_else(|| of_tiles().next());
    found.map_or((None, None), |(tile, plot)| (tile, Some(plot)))
}

/// Splits an SLO before its comparison sign.
pub fn split_bound(slo: &str) -> (&str, &str) {
    slo.split_at(slo.find(COMPARISON_SIGNS).unwrap_or(slo.len()))
}

/// The sign, number and unit of a bound such as `>= 99%`.
pub fn bound_parts(bound: &str) -> [&str; 3] {
    let rest = bound.trim_start_matches(COMPARISON_SIGNS);
    let value = rest.trim();
    let unit = value.trim_start_matches(|digit: char| digit.is_ascii_digit() || digit == '.');
    [&bound[..bound.len() - rest.len()], &value[..value.len() - unit.len()], unit]
}

fn typeset_bound(bound: &str) -> String {
    let [sign, number, unit] = bound_parts(bound);
    let gap = if unit.starts_with('/') || number.is_empty() { "" } else { " " };
    let sign = sign.replace(">=", "\u{2265}").replace("<=", "\u{2264}");
    format!("{sign} {number}{gap}{}", unit.trim()).trim_end().to_owned()
}

#[cfg(test)]
mod tests;
