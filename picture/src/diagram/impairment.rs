//! Icons for degraded processes and calls, and the legend of active faults.
//!
//! ```text
//! slow: hourglass    errors: exclamation mark    wrong clock: hands    lost messages: a broken line
//! ```

use netsplit_base::frame::{Impairment, Kind};

use super::{View, message, words};
use crate::geometry::{Point, Rect};
use crate::layout::Form;
use crate::lettering::Face;
use crate::number::print;
use crate::scene::{Anchor, Element};

/// Width and height of an icon.
const ICON_SIZE: f64 = 14.0;
/// Space between two entries of the legend.
const LEGEND_GAP: f64 = 14.0;

/// The icon of the first impairment, if any.
pub(super) fn draw_first_icon(impairments: &[Impairment], center: Point) -> Vec<Element> {
    let first = impairments.first();
    first.map_or_else(Vec::new, |impairment| draw_icon(impairment.kind, center))
}

/// The icon of an impairment kind.
pub(super) fn draw_icon(kind: Kind, center: Point) -> Vec<Element> {
    vec![background(center), glyph(kind, center)]
}

/// A dot that replaces the icon where space is short.
pub(super) fn draw_dot(impairments: &[Impairment], center: Point) -> Option<Element> {
    (!impairments.is_empty()).then(|| Element::circle("p-impaired", center, 3.0))
}

fn background(center: Point) -> Element {
    Element::rect("p-impaired", Rect::around(center, ICON_SIZE, ICON_SIZE), 4.0)
}

fn glyph(kind: Kind, center: Point) -> Element {
    let (dx, dy, strokes) = match kind {
        Kind::Slow => (-3.0, -4.0, "h6l-6 8h6Z"),
        Kind::Faulty => (0.0, -4.0, "v4.6m0 2.6v.6"),
        Kind::Clock => (0.0, -3.6, "v4l2.6 1.8"),
        Kind::Lossy => (-4.6, 0.0, "h2.4m1 0h2.4m1 0h2.4"),
    };
    let (x, y) = (print(center.x + dx), print(center.y + dy));
    Element::path("p-impairment", format!("M{x} {y}{strokes}"))
}

fn label(kind: Kind) -> &'static str {
    match kind {
        Kind::Slow => "slow",
        Kind::Faulty => "errors",
        Kind::Clock => "clock skew",
        Kind::Lossy => "packet loss",
    }
}

/// The legend of the visible fault icons, at the lower left. Empty without faults.
pub(super) fn draw_legend(view: &View<'_>) -> Vec<Element> {
    let mut at = Point::new(10.0, view.layout.height - 5.0);
    // Leave room at the lower right for the note about omitted messages.
    let reserved_width = message::sampling_note(view).map_or(10.0, |_| 200.0);
    let max_x = view.layout.width - reserved_width;
    let mut elements = Vec::new();
    let entries = legend_entries(view).into_iter().map(|(text, sample)| (text.to_owned(), sample));
    for (text, sample) in entries.chain(badge_legend_entry(view)) {
        let entry_width = ICON_SIZE + 4.0 + Face::Detail.width(&text);
        if at.x + entry_width > max_x {
            break;
        }
        elements.extend(sample(at.shifted(ICON_SIZE / 2.0, -4.0)));
        let start = at.shifted(ICON_SIZE + 4.0, 0.0);
        let caption = Element::words("p-faint", Face::Detail, start, Anchor::Start, text);
        elements.push(caption);
        at.x += entry_width + LEGEND_GAP;
    }
    elements
}

type DrawSymbol = Box<dyn Fn(Point) -> Vec<Element>>;

/// The legend entry for the first process cell that has a badge.
fn badge_legend_entry(view: &View<'_>) -> Option<(String, DrawSymbol)> {
    let cell_nodes = view.layout.boxes.iter().filter(|node| node.crowd.form == Form::Cells);
    let mut positions = cell_nodes.flat_map(|node| &node.crowd.seats);
    let mark = positions
        .find_map(|position| view.frame.processes.get(position.process as usize)?.mark.as_ref())?;
    let draw_symbol = |at| vec![Element::rect("p-marked", Rect::around(at, 11.0, 11.0), 2.0)];
    Some((super::sign::badge_text(mark), Box::new(draw_symbol)))
}

fn legend_entries(view: &View<'_>) -> Vec<(&'static str, DrawSymbol)> {
    let mut entries: Vec<(&'static str, DrawSymbol)> = Vec::new();
    for (status, text) in [("paused", "paused"), ("crashed", "crashed"), ("host down", "host down")]
    {
        if view.frame.processes.iter().any(|process| process.status == status) {
            entries.push((text, Box::new(move |at| super::process::legend_symbol(status, at))));
        }
    }
    let process_impairments = view.frame.processes.iter().flat_map(|process| &process.impairments);
    let route_impairments = view.frame.routes.iter().flat_map(|route| &route.impairments);
    let kinds = process_impairments.chain(route_impairments).map(|impairment| impairment.kind);
    let mut is_present = [false; 4];
    for kind in kinds {
        is_present[kind as usize] = true;
    }
    for kind in [Kind::Slow, Kind::Faulty, Kind::Clock, Kind::Lossy] {
        if is_present[kind as usize] {
            entries.push((label(kind), Box::new(move |at| draw_icon(kind, at))));
        }
    }
    if view.frame.routes.iter().any(|route| words::clamp_ratio(route.cut) > 0.0) {
        entries.push(("network partition", Box::new(partition_symbol)));
    }
    entries
}

/// Two strokes across a line: the symbol of a network partition.
pub(super) fn partition_symbol(at: Point) -> Vec<Element> {
    let stroke = |dx: f64| Element::line("p-break", at.shifted(dx, -5.0), at.shifted(dx, 5.0));
    vec![stroke(-2.5), stroke(2.5)]
}
