//! A cell of the weak points, and its button. The cards, the list and the table all draw it.

use netsplit_replay::figures::weak_points::{CellState, MapCell};

use super::canvas::{Canvas, Paint};
use super::text::Font;
use crate::geometry::Rect;
use crate::layout::design::cells::CELL_FONT;
use crate::scene::{Anchor, Element, Group};

const CORNER: f64 = 6.0;
const BAR_HEIGHT: f64 = 3.0;

/// What the length of a bar stands for.
pub(crate) const BAR_MEANING: &str = "share of all requests that fail or stall";

/// The classes of a cell's ground and of its text.
pub(crate) fn classes(state: CellState) -> (&'static str, &'static str) {
    match state {
        CellState::Running => ("f-cell is-running", "f-text-idle"),
        CellState::Harmless => ("f-cell", "f-text-idle"),
        CellState::Untested => ("f-cell is-running", "f-text"),
        CellState::Slower => ("f-cell is-slower", "f-text-busy"),
        CellState::Failing => ("f-cell is-failing", "f-text-bad"),
        CellState::Spreading => ("f-cell is-spreading", "f-text-inverse"),
    }
}

/// Draws a text on the ground of a state.
pub(crate) fn draw_chip(canvas: &mut Canvas, state: CellState, text: &str, rect: Rect) {
    let (ground, ink) = classes(state);
    let font = Font { is_bold: state == CellState::Spreading, ..CELL_FONT };
    canvas.draw_rect(Paint::Class(ground), rect, CORNER);
    canvas.draw_text(font, ink, (rect.center(), Anchor::Middle), f64::INFINITY, text);
}

/// Draws a cell of the part with this label as its sign and its failure.
pub(crate) fn draw(canvas: &mut Canvas, cell: &MapCell, part: &str, rect: Rect) {
    let text = format!("{} {}", cell.state.sign(), cell.failure);
    draw_chip(canvas, cell.state, text.trim_start(), rect);
    draw_bar(canvas, cell.percentage, cell.state == CellState::Spreading, rect);
    finish(canvas, cell, part, rect);
}

/// Draws a percentage as a bar along the bottom of a cell. The smallest is a dot.
pub(crate) fn draw_bar(canvas: &mut Canvas, percentage: u8, is_on_solid: bool, cell: Rect) {
    if percentage > 0 {
        let length = (cell.width - 8.0) * f64::from(percentage) / 100.0;
        let top = cell.bottom() - BAR_HEIGHT - 1.0;
        let bar = Rect::new(cell.x + 4.0, top, length.max(BAR_HEIGHT), BAR_HEIGHT);
        let class = if is_on_solid { "p-ground" } else { "f-share" };
        canvas.draw_rect(Paint::Class(class), bar, BAR_HEIGHT / 2.0);
    }
}

/// Adds the marks of a cell whose content is drawn, and its button.
pub(crate) fn finish(canvas: &mut Canvas, cell: &MapCell, part: &str, rect: Rect) {
    if cell.is_outdated {
        canvas.push_text(Element::rect("f-veil", rect, CORNER));
    }
    if cell.is_changed {
        canvas.draw_rect(Paint::Class("f-outline"), rect, CORNER);
    }
    if cell.is_selected {
        canvas.draw_rect(Paint::Class("f-outline is-selected"), rect.grown(2.0), CORNER + 2.0);
    }
    let button = Group {
        data: Some(("data-cell", cell.id.clone())),
        role: Some("button"),
        tabindex: Some(-i32::from(!cell.is_selected)),
        ..Group::of(vec![Element::rect("f-target", rect, CORNER)])
    };
    let title = describe(cell, part);
    canvas.targets.cells.push(Element::group("p-press", button).keyed(&cell.id).titled(title));
}

/// Such as `Redis, hang: Track stalls`.
pub(crate) fn describe(cell: &MapCell, part: &str) -> String {
    let result = if cell.harm.is_empty() { cell.state.meaning() } else { &cell.harm };
    let remark = match cell.state {
        _ if cell.is_outdated => " (pending)".to_owned(),
        CellState::Spreading => format!(" ({})", cell.state.meaning()),
        _ => String::new(),
    };
    format!("{part}, {}: {result}{remark}", cell.failure)
}
