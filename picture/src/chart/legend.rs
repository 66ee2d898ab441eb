//! The title and legend of a standalone chart.

use netsplit_base::summary::{Chart, Line};

use super::{ChartOptions, color, trace, values_at};
use crate::geometry::Point;
use crate::scene::{Anchor, Element, Scene};
use crate::svg;
use crate::theme::Theme;
use crate::typography::{self, Face};

/// The left margin, and the gap between two legend entries.
const SPACING: f64 = 14.0;
/// The y coordinate of the title's baseline.
const TITLE_BASELINE: f64 = 22.0;
/// Height of a row of the legend.
const ROW_HEIGHT: f64 = 18.0;

/// A line of a legend.
pub struct LegendEntry {
    /// Its text.
    pub label: String,
    /// The index of its series, and that of its colour; `None` for a line that is no series.
    pub series: Option<(usize, usize)>,
}

/// Draws the title and legend of a chart, and returns them with their total height.
pub(super) fn draw_header(chart: &Chart, options: &ChartOptions<'_>) -> (Vec<Element>, f64) {
    let entry = |(index, label)| LegendEntry { label, series: Some((index, color(chart, index))) };
    header(&chart.title, entries(chart, options).into_iter().map(entry), options.width)
}

fn header(
    title: &str,
    entries: impl Iterator<Item = LegendEntry>,
    full_width: f64,
) -> (Vec<Element>, f64) {
    let available_width = full_width - 2.0 * SPACING;
    let title = typography::display_text(title, 80);
    let title = Face::Title.fit(&title, available_width).into_owned();
    let mut at = Point::new(SPACING, TITLE_BASELINE + ROW_HEIGHT);
    let start = Point::new(SPACING, TITLE_BASELINE);
    let mut elements = vec![Element::words("", Face::Title, start, Anchor::Start, title)];
    for LegendEntry { label, series } in entries {
        let label = if series.is_some() { label } else { format!("Dashed: {label}") };
        let label = Face::Small.fit(&label, available_width - 22.0).into_owned();
        let width = 22.0 + Face::Small.width(&label);
        if at.x > SPACING && at.x + width > full_width - SPACING {
            at = Point::new(SPACING, at.y + ROW_HEIGHT);
        }
        match series {
            Some((index, color)) => elements.extend(draw_entry(index, color, at, label)),
            None => elements.push(Element::words("", Face::Small, at, Anchor::Start, label)),
        }
        at.x += width + SPACING;
    }
    (elements, at.y)
}

/// An SVG file of an `svg` element of this size, below a title and a legend. Also returns the file's size.
pub fn titled(
    element: &str,
    (width, height): (f64, f64),
    title: &str,
    legend: Vec<LegendEntry>,
    theme: Theme,
) -> (String, (f64, f64)) {
    let (elements, top) = header(title, legend.into_iter(), width);
    let top = top + ROW_HEIGHT / 2.0;
    let scene = Scene { elements, label: title.to_owned(), ..Scene::new("", width, top + height) };
    let file = svg::standalone(&scene, theme);
    let start = file.rsplit_once("</svg>").map_or("", |(start, _)| start);
    (
        format!("{start}<g transform=\"translate(0 {top})\">{element}</g></svg>"),
        (width, top + height),
    )
}

/// The index and label of each visible series.
fn entries(chart: &Chart, options: &ChartOptions<'_>) -> Vec<(usize, String)> {
    let values = options.cursor.map(|cursor| values_at(chart, cursor));
    let value =
        |index: usize| values.as_ref().and_then(|values| values.get(index).copied().flatten());
    let labelled_series = |(index, line): (usize, &Line)| {
        let name = typography::name(&line.name);
        let label = match value(index) {
            Some(value) => format!("{name} {}", chart.unit.print(value)),
            None => name,
        };
        (index, label)
    };
    let series = chart.lines.iter().enumerate();
    series.filter(|(index, _)| !options.hidden.contains(index)).map(labelled_series).collect()
}

pub(super) fn draw_entry(index: usize, color: usize, at: Point, label: String) -> [Element; 3] {
    let class = format!("p-trace p-stroke-{color}");
    let middle = at.shifted(8.0, -4.0);
    let (from, to) = (middle.shifted(-8.0, 0.0), middle.shifted(8.0, 0.0));
    [
        Element::line(class, from, to),
        trace::marker(index, color, middle),
        Element::words("", Face::Small, at.shifted(22.0, 0.0), Anchor::Start, label),
    ]
}
