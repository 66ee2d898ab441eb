//! The cells of a card in the map of weak points.

use netsplit_replay::figures::weak_points::MapCell;

use super::density::Density;
use crate::figure::text::Font;
use crate::geometry::Rect;

pub(crate) const CELL_FONT: Font = Font { size: 12.0, is_bold: false };

/// The least height that a pointer can hit, in pixels.
pub(crate) const CELL_HEIGHT: f64 = 24.0;

/// The width at which a cell has room for any sign, in a bold font.
pub(crate) fn cell_width(cell: &MapCell, padding: f64) -> f64 {
    Font { is_bold: true, ..CELL_FONT }.width(&format!("! {}", cell.failure)) + padding
}

/// The cells of each line. The narrowest cards have one on a line.
fn lines(cells: &[MapCell], density: Density) -> std::slice::Chunks<'_, MapCell> {
    let max = if density < Density::Compact { 3 } else { 1 };
    cells.chunks(cells.len().div_ceil(cells.len().div_ceil(max).max(1)).max(1))
}

fn line_width(line: &[MapCell], density: Density) -> f64 {
    let gap = density.row_gap();
    line.iter().map(|cell| cell_width(cell, density.padding()) + gap).sum::<f64>() - gap
}

pub(super) fn natural_width(cells: &[MapCell], density: Density) -> f64 {
    lines(cells, density).map(|line| line_width(line, density)).fold(0.0, f64::max)
}

/// The box of each cell. They fill the width of `above`, and start below it.
pub(super) fn place(cells: &[MapCell], density: Density, above: Rect) -> Vec<Rect> {
    let gap = density.row_gap();
    let (mut boxes, mut y) = (Vec::new(), above.bottom() + gap);
    for line in lines(cells, density) {
        let spare = (above.width - line_width(line, density)) / line.len() as f64;
        let mut x = above.x;
        for cell in line {
            let width = cell_width(cell, density.padding()) + spare;
            boxes.push(Rect::new(x, y, width, CELL_HEIGHT));
            x += width + gap;
        }
        y += CELL_HEIGHT + gap;
    }
    boxes
}
