//! A heat map of a metric over two settings. Larger values are darker, and cells that fail an SLO are crossed out.

use netsplit_analysis::experiment::seeds::Estimate;
use netsplit_analysis::experiment::sweep::Threshold;
use netsplit_base::unit::Unit;

use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element, Group, Scene};
use crate::typography::{Face, name};

/// Space for the row labels, to the left of the cells.
const LEFT_MARGIN: f64 = 64.0;
/// Space for the column labels, below the cells.
const BOTTOM_MARGIN: f64 = 20.0;
/// Number of shades, limited so that cell labels stay legible.
const SHADES: f64 = 4.0;

/// Heat map data: a metric's mean for each combination of two settings.
#[derive(Clone, Copy, Debug)]
pub struct Map<'a> {
    /// Name of the metric.
    pub metric: &'a str,
    /// The metric's unit.
    pub unit: Unit,
    /// The column labels, from left to right.
    pub across: &'a [String],
    /// The row labels, from bottom to top.
    pub up: &'a [String],
    /// The metric's mean for each cell, row by row from the bottom; `None` where it is unknown.
    pub means: &'a [Option<Estimate>],
    /// The SLO thresholds of the metric.
    pub limits: &'a [Threshold],
    /// The `(column, row)` position of the scenario's current settings in the grid, where known.
    pub here: (Option<f64>, Option<f64>),
}

/// Draws a heat map with selectable cells.
pub fn map(data: &Map<'_>, width: f64, height: f64) -> Scene {
    let mut scene = Scene::new("p-chart", width, height);
    scene.label = format!("{} at each pair of values", name(data.metric));
    scene.interactive = true;
    let columns = data.across.len().max(1);
    let rows = data.up.len().max(1);
    let cell_size = (
        (width - LEFT_MARGIN).max(1.0) / columns as f64,
        (height - BOTTOM_MARGIN).max(1.0) / rows as f64,
    );
    let corner = |column: usize, row: usize| {
        let rows_above = (rows - 1 - row) as f64;
        Point::new(LEFT_MARGIN + column as f64 * cell_size.0, rows_above * cell_size.1)
    };
    scene.elements.extend(axis_labels(data, cell_size, corner));
    let darkness = shade_scale(data);
    for (index, mean) in data.means.iter().enumerate() {
        let column = index % columns;
        let row = index / columns;
        let at = corner(column, row);
        let bounds = Rect::new(at.x + 1.0, at.y + 1.0, cell_size.0 - 2.0, cell_size.1 - 2.0);
        let shade = mean.map(|mean| darkness(mean.mean));
        scene.push(cell_button(data, (column, row), bounds, *mean, shade));
    }
    scene
}

/// The row and column labels.
fn axis_labels(
    data: &Map<'_>,
    cell_size: (f64, f64),
    corner: impl Fn(usize, usize) -> Point,
) -> Vec<Element> {
    let label = |at, anchor, text: &str, width| {
        let text = Face::Small.fit(&name(text), width).into_owned();
        Element::words("p-faint", Face::Small, at, anchor, text)
    };
    let column_labels = data.across.iter().enumerate().map(|(column, value)| {
        let at = corner(column, 0);
        let label_position = Point::new(at.x + cell_size.0 / 2.0, at.y + cell_size.1 + 15.0);
        label(label_position, Anchor::Middle, value, cell_size.0 - 4.0)
    });
    let row_labels = data.up.iter().enumerate().map(|(row, value)| {
        let at = Point::new(LEFT_MARGIN - 8.0, corner(0, row).y + cell_size.1 / 2.0 + 4.0);
        label(at, Anchor::End, value, LEFT_MARGIN - 10.0)
    });
    column_labels.chain(row_labels).collect()
}

/// Maps a value to its shade, relative to all the means.
fn shade_scale(data: &Map<'_>) -> impl Fn(f64) -> u8 + use<> {
    let means = data.means.iter().flatten().map(|mean| mean.mean);
    let (min, max) = means.fold((f64::INFINITY, f64::NEG_INFINITY), |(min, max), mean| {
        (min.min(mean), max.max(mean))
    });
    move |mean| {
        let range = max - min;
        let fraction = if range > 0.0 { (mean - min) / range } else { 0.0 };
        (fraction * SHADES).round() as u8
    }
}

fn cell_button(
    data: &Map<'_>,
    (column, row): (usize, usize),
    bounds: Rect,
    mean: Option<Estimate>,
    level: Option<u8>,
) -> Element {
    let column_value = &data.across[column];
    let row_value = &data.up[row];
    let print = |mean: Estimate| data.unit.print(mean.mean);
    let mean_text = mean.map_or_else(|| "not measured yet".to_owned(), print);
    let fails_slo =
        mean.is_some_and(|mean| data.limits.iter().any(|limit| !limit.holds(mean.mean)));
    let verdict = if fails_slo { ", an SLO failed" } else { "" };
    let description = format!("{column_value} and {row_value}: {mean_text}{verdict}");
    let is_current = data.here == (Some(column as f64), Some(row as f64));
    let mut children = vec![Element::rect(format!("p-heat-{}", level.unwrap_or(0)), bounds, 3.0)];
    if fails_slo {
        let (from, to) =
            (Point::new(bounds.x, bounds.bottom()), Point::new(bounds.right(), bounds.y));
        children.push(Element::line("p-mark", from, to));
    }
    if let Some(mean) = mean {
        let text = Face::Small.fit(&print(mean), bounds.width - 4.0).into_owned();
        let middle =
            Point::new(bounds.x + bounds.width / 2.0, bounds.y + bounds.height / 2.0 + 4.0);
        children.push(Element::words("p-over", Face::Small, middle, Anchor::Middle, text));
    }
    children.push(Element::rect("p-touch", bounds, 3.0));
    let group = Group {
        data: Some(("data-value", format!("{column_value}|{row_value}"))),
        role: Some("button"),
        label: Some(description.clone()),
        tabindex: Some(if is_current || column + row == 0 { 0 } else { -1 }),
        pressed: Some(is_current),
        children,
        ..Group::default()
    };
    let key = format!("{column}|{row}");
    Element::group("p-press", group).keyed(&key).titled(description)
}
