//! Draws processes: their status by colour and shape, their utilisation and their queue length.
//!
//! ```text
//! up: number, arc of work    paused: two bars    crashed: cross    host down: cross, dashed outline
//! ```

use std::f64::consts::TAU;

use netsplit_base::frame::ProcessFrame;
use netsplit_base::panel::Tone;

use super::icon::icon;
use super::{SelectablePart, View, impairment, sign, words};
use crate::geometry::{Point, Rect};
use crate::layout::{CELL_SIZE, Form, NodeBox, PROCESS_RADIUS, ProcessPosition};
use crate::lettering::Face;
use crate::number::print;
use crate::scene::{Anchor, Element, Group};

/// Draws every process that has a position in the layout.
pub(super) fn draw_processes(view: &View<'_>) -> Vec<Element> {
    let boxes = view.layout.boxes.iter();
    boxes
        .flat_map(|node| node.crowd.seats.iter().map(move |position| (node, position)))
        .map(|(node, position)| draw_process(view, node, position))
        .collect()
}

fn draw_process(view: &View<'_>, node: &NodeBox, position: &ProcessPosition) -> Element {
    let form = node.crowd.form;
    let default_state = ProcessFrame::default();
    let state = view.frame.processes.get(position.process as usize);
    let state = state.unwrap_or(&default_state);
    let mut children = match form {
        Form::Circles if node.crowd.lone().is_some() => draw_single_process(view, position, state),
        Form::Circles => draw_numbered_circle(position, state),
        Form::Cells | Form::Bar => draw_cell(position, state),
    };
    if view.marks.evidence_processes.contains(&position.process) {
        children.insert(0, evidence_highlight(form, position.center));
    }
    let part = SelectablePart {
        class: status_class(&state.status),
        data_attribute: ("data-process", position.process.to_string()),
        label: words::describe_process(view.topology, position.process, state),
        selected: view.marks.is_process_selected(position.process),
        // Dozens of tab stops would hinder keyboard navigation, so cells are reached through their node.
        is_tab_stop: form == Form::Circles,
    };
    view.selectable_group(part, children)
}

fn status_class(status: &str) -> &'static str {
    match status {
        "up" => "p-process is-up",
        "paused" => "p-process is-paused",
        "crashed" => "p-process is-crashed",
        "host down" => "p-process is-host-down",
        "absent" => "p-process is-absent",
        _ => "p-process",
    }
}

fn is_down(state: &ProcessFrame) -> bool {
    matches!(state.status.as_str(), "crashed" | "host down" | "absent")
}

/// Draws a node's only process, with the node's icon instead of a number.
fn draw_single_process(
    view: &View<'_>,
    position: &ProcessPosition,
    state: &ProcessFrame,
) -> Vec<Element> {
    let mut elements = draw_utilisation_disc(position.center, state);
    let kind = view.kind_of(position.process);
    let symbol = status_glyph(state, position.center, 4.8).or_else(|| icon(kind, position.center));
    elements.push(symbol.unwrap_or_else(|| number_label(position, 4.0)));
    elements.extend(queue_badge(position.center, state));
    elements.extend(draw_badge(position, state));
    elements.extend(impairment_icon(position.center, state));
    elements
}

/// The impairment icon, at the lower left of a process.
fn impairment_icon(center: Point, state: &ProcessFrame) -> Vec<Element> {
    let at = center.shifted(2.0 - PROCESS_RADIUS, PROCESS_RADIUS - 2.0);
    impairment::draw_first_icon(&state.impairments, at)
}

/// Draws a small process symbol with the given status, for the legend.
pub(super) fn legend_symbol(status: &str, at: Point) -> Vec<Element> {
    let state = ProcessFrame { status: status.to_owned(), ..ProcessFrame::default() };
    let mut group = Group::of(vec![Element::circle("p-body", at, 6.5)]);
    group.children.extend(status_glyph(&state, at, 2.6));
    vec![Element::group(status_class(status), group)]
}

fn draw_numbered_circle(position: &ProcessPosition, state: &ProcessFrame) -> Vec<Element> {
    let center = position.center;
    let mut elements = draw_utilisation_disc(center, state);
    match status_glyph(state, center.shifted(0.0, -5.5), 3.5) {
        Some(glyph) => {
            elements.push(glyph);
            elements.push(number_label(position, 10.0));
        }
        None => elements.push(number_label(position, 4.0)),
    }
    elements.extend(queue_badge(center, state));
    elements.extend(draw_badge(position, state));
    elements.extend(impairment_icon(center, state));
    elements
}

/// The badge of a process, below its circle. Long badges alternate between below and above.
fn draw_badge(position: &ProcessPosition, state: &ProcessFrame) -> Vec<Element> {
    let Some(mark) = &state.mark else {
        return Vec::new();
    };
    let is_above = position.number.is_multiple_of(2)
        && mark.tone == Tone::Plain
        && sign::badge_width(mark) > 2.0 * PROCESS_RADIUS + 8.0;
    let dy = if is_above { -PROCESS_RADIUS } else { PROCESS_RADIUS };
    // The first process is near the left edge of its box, so a long badge is shifted to the right.
    let dx = f64::from(position.number == 1)
        * (sign::badge_width(mark) / 2.0 - PROCESS_RADIUS - 12.0).max(0.0);
    sign::sign(mark, position.center.shifted(dx, dy))
}

/// Draws a process without its number, for the legend.
pub(super) fn draw_unnumbered(center: Point, state: &ProcessFrame) -> Vec<Element> {
    let mut elements = draw_utilisation_disc(center, state);
    elements.extend(status_glyph(state, center, 4.0));
    elements.extend(queue_badge(center, state));
    vec![Element::group(status_class(&state.status), Group::of(elements))]
}

/// The circle of a process, with its utilisation arc.
fn draw_utilisation_disc(center: Point, state: &ProcessFrame) -> Vec<Element> {
    let mut elements = vec![Element::circle("p-body", center, PROCESS_RADIUS)];
    let utilisation = words::clamp_ratio(state.utilisation);
    if utilisation > 0.0 && !is_down(state) {
        elements.push(Element::path("p-work", arc_path(center, PROCESS_RADIUS, utilisation)));
    }
    elements
}

fn number_label(position: &ProcessPosition, y_offset: f64) -> Element {
    let at = position.center.shifted(0.0, y_offset);
    Element::words("p-number", Face::Digit, at, Anchor::Middle, position.number.to_string())
}

/// The symbol of a status other than `up`.
fn status_glyph(state: &ProcessFrame, center: Point, radius: f64) -> Option<Element> {
    let at = |dx: f64, dy: f64| {
        let point = center.shifted(dx * radius, dy * radius);
        format!("{} {}", print(point.x), print(point.y))
    };
    let path_data = match state.status.as_str() {
        "paused" => {
            format!("M{}L{}M{}L{}", at(-0.6, -1.0), at(-0.6, 1.0), at(0.6, -1.0), at(0.6, 1.0))
        }
        "crashed" | "host down" => {
            format!("M{}L{}M{}L{}", at(-1.0, -1.0), at(1.0, 1.0), at(1.0, -1.0), at(-1.0, 1.0))
        }
        _ => return None,
    };
    Some(Element::path("p-glyph", path_data))
}

/// A clockwise arc from the top, over a fraction of the circle.
fn arc_path(center: Point, radius: f64, fraction: f64) -> String {
    let point_at = |turns: f64| {
        let angle = turns * TAU;
        let point = center.shifted(radius * libm::sin(angle), -radius * libm::cos(angle));
        format!("{} {}", print(point.x), print(point.y))
    };
    let radius = print(radius);
    // An SVG arc that ends at its start is not drawn, so a full circle needs two arcs.
    let half = (fraction / 2.0).min(0.5);
    format!(
        "M{}A{radius} {radius} 0 0 1 {}A{radius} {radius} 0 0 1 {}",
        point_at(0.0),
        point_at(half),
        point_at(fraction)
    )
}

/// The length of the queue, at the upper right of a circle.
fn queue_badge(center: Point, state: &ProcessFrame) -> Vec<Element> {
    if state.queued == 0 {
        return Vec::new();
    }
    let text = words::format_short_count(u64::from(state.queued));
    let center = center.shifted(PROCESS_RADIUS - 3.0, 2.0 - PROCESS_RADIUS);
    let width = (Face::Digit.width(&text) + 5.0).max(14.0);
    let rect = Rect::around(center, width, 14.0);
    vec![
        Element::rect("p-badge", rect, 7.0),
        Element::words("p-queue", Face::Digit, center.shifted(0.0, 4.2), Anchor::Middle, text),
    ]
}

fn draw_cell(position: &ProcessPosition, state: &ProcessFrame) -> Vec<Element> {
    let rect = Rect::around(position.center, CELL_SIZE, CELL_SIZE);
    let mut elements = vec![Element::rect("p-body p-cell", rect, 3.0)];
    let height = CELL_SIZE * words::clamp_ratio(state.utilisation);
    if height > 0.0 && !is_down(state) {
        let fill = Rect::new(rect.x, rect.bottom() - height, CELL_SIZE, height);
        elements.push(Element::rect("p-fill", fill, 3.0));
    }
    let glyph = status_glyph(state, position.center, 4.0);
    elements.push(glyph.unwrap_or_else(|| number_label(position, 4.2)));
    // A cell is too small for the badge's text, so it gets an outline that the legend explains.
    elements.extend(state.mark.as_ref().map(|_| Element::rect("p-marked", rect, 3.0)));
    if state.queued > 0 {
        let corner = Point::new(rect.right() - 1.5, rect.y + 1.5);
        elements.push(Element::circle("p-badge", corner, 3.0));
    }
    let corner = Point::new(rect.x + 1.5, rect.bottom() - 1.5);
    elements.extend(impairment::draw_dot(&state.impairments, corner));
    elements
}

fn evidence_highlight(form: Form, center: Point) -> Element {
    match form {
        Form::Circles => Element::circle("p-evidence", center, PROCESS_RADIUS + 4.5),
        Form::Cells | Form::Bar => {
            let side = CELL_SIZE + 5.0;
            Element::rect("p-evidence", Rect::around(center, side, side), 5.0)
        }
    }
}
