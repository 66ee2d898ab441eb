//! The replicas within a card: a chip for each, in the colour of its health, and a box around those of each zone.

use netsplit_replay::figures::drawing::{Card, Label, Row, Style};

use super::canvas::{Canvas, Paint, Path};
use super::rows::{Grid, draw_chip};
use super::text::color_class;
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;
use crate::typography::{Face, display_text};

/// The distance between chips, the height of a line of zones, and the width at which it wraps, in ems.
const CHIP_PITCH: f64 = 1.55;
const ZONE_PITCH: f64 = 1.85;
const MAX_WIDTH: f64 = 11.5;

/// With more replicas than this, chips have no numbers.
const MAX_NUMBERED: usize = 12;

fn zone_name(zone: &Label) -> String {
    display_text(&zone.text, 12)
}

/// The box of each zone when they wrap at `width`, in ems.
fn zone_boxes(row: &Row, width: f64) -> Vec<Rect> {
    let mut corner = Point::default();
    let boxes = row.zones.iter().map(|(zone, count)| {
        let length = Face::Detail.width(&zone_name(zone)) / Face::Detail.size()
            + 0.55
            + CHIP_PITCH * f64::from(*count);
        if corner.x > 0.0 && corner.x + length > width {
            corner = Point::new(0.0, corner.y + ZONE_PITCH);
        }
        corner.x += length + 0.25;
        Rect::new(corner.x - length - 0.25, corner.y, length, ZONE_PITCH - 0.2)
    });
    boxes.collect()
}

/// The width and height that a row of replicas wants, in ems.
pub(crate) fn size(row: &Row) -> (f64, f64) {
    let bounds = zone_boxes(row, MAX_WIDTH).into_iter().reduce(Rect::united);
    let count = row.chips.len() as f64;
    bounds.map_or((CHIP_PITCH * count.min(10.0), ZONE_PITCH), |bounds| {
        (bounds.width, bounds.height + 0.2)
    })
}

pub(super) fn draw(canvas: &mut Canvas, card: &Card, row: &Row, rect: Rect) {
    let count = row.chips.len();
    let cells = draw_zones(canvas, row, rect).unwrap_or_else(|| {
        let pitch = canvas.em * if card.is_small || card.rows.len() > 1 { CHIP_PITCH } else { 1.9 };
        let grid = Grid::new(rect, count.min(100) as u32, pitch);
        let columns = grid.count.div_ceil(grid.rows);
        let indent = grid.cell_center(0).x - grid.pitch / 2.0 - rect.x;
        let center = |index: u32| {
            grid.cell_center(index % columns * grid.rows + index / columns).shifted(-indent, 0.0)
        };
        (0..grid.count)
            .map(|index| Rect::around(center(index), grid.pitch * 0.88, grid.pitch * 0.88))
            .collect()
    });
    let mut crosses = Path::default();
    for (position, cell) in cells.iter().enumerate() {
        let index = position * count / cells.len();
        let chip = &row.chips[index];
        canvas.taken.push(*cell);
        if count > MAX_NUMBERED {
            canvas.draw_rect(Paint::Tint(chip.style), *cell, cell.width * 0.2);
            if chip.style == Style::Bad {
                crosses.add_cross(cell.center(), cell.width * 0.24);
            }
        } else if row.leader == Some(index as u32) {
            draw_leader(canvas, chip, *cell);
        } else {
            // A monitor or a coordinator has room only for its letter.
            let letter = chip.text.trim_end_matches(|digit: char| digit.is_ascii_digit());
            let text = if letter.is_empty() { &chip.text } else { letter };
            draw_chip(canvas, &Label { text: text.to_owned(), ..*chip }, *cell);
        }
        if count == 1 {
            canvas.targets.add_replica(card.id.clone(), card.name.text.clone(), *cell);
        } else if count == cells.len() {
            canvas.targets.add_replica(
                format!("{}/{}", card.id, chip.text),
                format!("{} {}", card.name.text, chip.text),
                *cell,
            );
        }
    }
    canvas.stroke(Paint::Line(Style::Bad), crosses, 1.5);
}

/// A leader is filled, as in the figure of a cluster.
pub(crate) fn draw_leader(canvas: &mut Canvas, chip: &Label, cell: Rect) {
    let font = canvas.label_font(Style::Plain);
    canvas.draw_rect(Paint::Solid(chip.style), cell, cell.width * 0.2);
    if font.size <= cell.height {
        canvas.draw_text(
            font,
            "f-text-inverse",
            (cell.center(), Anchor::Middle),
            cell.width,
            &chip.text,
        );
    }
}

/// Draws the zones and returns the box of each chip; `None` if they do not fit.
fn draw_zones(canvas: &mut Canvas, row: &Row, rect: Rect) -> Option<Vec<Rect>> {
    let em = canvas.em;
    let boxes = zone_boxes(row, rect.width / em + 0.05);
    let bounds = boxes.iter().copied().reduce(Rect::united)?;
    if bounds.width * em > rect.width + 1.0 || bounds.height * em > rect.height + em * 0.4 {
        return None;
    }
    let top = rect.center().y - bounds.height * em / 2.0;
    let mut cells = Vec::new();
    for ((zone, count), frame) in row.zones.iter().zip(boxes) {
        let frame = Rect::new(
            rect.x + frame.x * em,
            top + frame.y * em,
            frame.width * em,
            frame.height * em,
        );
        canvas.draw_rect(super::places::zone_paint(zone), frame, em * 0.4);
        canvas.taken.push(frame);
        let start = (Point::new(frame.x + em * 0.3, frame.center().y), Anchor::Start);
        canvas.draw_text(
            canvas.label_font(Style::Plain),
            color_class(zone.style),
            start,
            frame.width,
            &zone_name(zone),
        );
        cells.extend((0..*count).rev().map(|index| {
            let x = frame.right() - em * (0.1 + CHIP_PITCH * (f64::from(index) + 0.5));
            Rect::around(Point::new(x, frame.center().y), em * 1.36, em * 1.3)
        }));
    }
    Some(cells)
}
