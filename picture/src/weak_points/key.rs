//! The lines below the map: the zones and regions, which have no card, and the meaning of each sign and of the bar.

use netsplit_replay::figures::weak_points::{CellState, WeakPointMap};

use crate::figure::canvas::Canvas;
use crate::figure::cells;
use crate::figure::text::Font;
use crate::geometry::{Point, Rect};
use crate::layout::design::cells::{CELL_HEIGHT, cell_width};
use crate::scene::Anchor;

const FONT: Font = Font { size: 13.0, is_bold: false };
const MARGIN: f64 = 6.0;
const GAP: f64 = 6.0;
const ITEM_GAP: f64 = 14.0;
const CELL_PADDING: f64 = 14.0;

/// The place of the next item in lines that wrap.
struct Flow {
    at: Point,
    width: f64,
}

impl Flow {
    fn break_line(&mut self) {
        if self.at.x > MARGIN {
            self.at = Point::new(MARGIN, self.at.y + CELL_HEIGHT + GAP);
        }
    }

    /// Starts an item, on a new line if it does not fit.
    fn start_item(&mut self, width: f64) {
        self.at.x += ITEM_GAP * f64::from(self.at.x > MARGIN);
        if self.at.x + width > self.width {
            self.break_line();
        }
    }

    fn take(&mut self, width: f64) -> Rect {
        let rect = Rect::new(self.at.x, self.at.y, width, CELL_HEIGHT);
        self.at.x += width + GAP;
        rect
    }

    fn write(&mut self, canvas: &mut Canvas, (font, class): (Font, &str), text: &str) {
        let rect = self.take(font.width(text));
        canvas.draw_text_lines(font, class, (rect, Anchor::Start), &[text.to_owned()]);
    }
}

/// Draws the lines from `top` on, and returns their bottom.
pub(super) fn draw(canvas: &mut Canvas, map: &WeakPointMap, top: f64, has_zones: bool) -> f64 {
    let mut flow = Flow { at: Point::new(MARGIN, top + GAP), width: canvas.sheet.width };
    let bold = Font { is_bold: true, ..FONT };
    let mut zones: Vec<_> = map.rows.iter().filter(|row| has_zones && row.node.is_none()).collect();
    netsplit_base::sort::by_key(&mut zones, |row| row.label.clone());
    for row in zones {
        let widths = row.cells.iter().map(|cell| cell_width(cell, CELL_PADDING) + GAP);
        flow.start_item(bold.width(&row.label) + widths.sum::<f64>());
        flow.write(canvas, (bold, "p-live"), &row.label);
        for cell in &row.cells {
            cells::draw(canvas, cell, &row.label, flow.take(cell_width(cell, CELL_PADDING)));
        }
    }
    flow.break_line();
    let untested = map.cells().map(|cell| cell.state).find(|state| *state == CellState::Untested);
    let states = [CellState::Harmless, CellState::Slower, CellState::Failing, CellState::Spreading];
    for state in states.into_iter().chain(untested) {
        flow.start_item(CELL_HEIGHT + GAP + FONT.width(state.meaning()));
        cells::draw_chip(canvas, state, state.sign(), flow.take(CELL_HEIGHT));
        flow.write(canvas, (FONT, "f-text"), state.meaning());
    }
    flow.start_item(2.0 * CELL_HEIGHT + GAP + FONT.width(cells::BAR_MEANING));
    let sample = flow.take(2.0 * CELL_HEIGHT);
    cells::draw_chip(canvas, CellState::Failing, "", sample);
    cells::draw_bar(canvas, 50, false, sample);
    flow.write(canvas, (FONT, "f-text"), cells::BAR_MEANING);
    flow.at.y + CELL_HEIGHT + 2.0
}
