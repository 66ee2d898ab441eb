//! The weak points with one row for each part, the worst first: a table with words, or a list of signs.

use netsplit_analysis::distinct::distinct;
use netsplit_replay::figures::weak_points::{CellState, MapCell, MapRow, WeakPointMap};

use crate::figure::canvas::{Canvas, Paint};
use crate::figure::cells;
use crate::figure::text::Font;
use crate::geometry::Rect;
use crate::scene::Anchor;

const FONT: Font = Font { size: 13.0, is_bold: false };
const BOLD: Font = Font { size: 13.0, is_bold: true };
const MARGIN: f64 = 6.0;
const GAP: f64 = 4.0;
const PADDING: f64 = 8.0;

/// The room of a table cell's sign. Next to a number, it would read as "times" or "about".
const INDENT: f64 = 26.0;

/// A wider sheet has the table in its middle.
const MAX_TABLE_WIDTH: f64 = 1100.0;

/// The size of a list's cell, which a finger can hit, and their number on a line.
const LIST_CELL: (f64, f64) = (62.0, 36.0);
const LIST_COLUMNS: usize = 3;

fn text_height(lines: &[String]) -> f64 {
    FONT.line_height() * lines.len() as f64
}

/// Returns the bottom of the list.
pub(super) fn draw_list(canvas: &mut Canvas, map: &WeakPointMap) -> f64 {
    let (width, height) = LIST_CELL;
    let left = canvas.sheet.width - MARGIN - (width + GAP) * LIST_COLUMNS as f64 + GAP;
    let mut y = GAP;
    for row in &map.rows {
        let room = left - MARGIN - PADDING;
        let name = BOLD.wrap(&row.label, room);
        let rect = Rect::new(MARGIN, y, room, height.max(text_height(&name)));
        canvas.draw_text_lines(BOLD, "p-live", (rect, Anchor::Start), &name);
        for line in row.cells.chunks(LIST_COLUMNS) {
            for (cell, column) in line.iter().zip(0..) {
                let x = left + (width + GAP) * f64::from(column);
                cells::draw(canvas, cell, &row.label, Rect::new(x, y, width, height));
            }
            y += height + GAP;
        }
        y = y.max(rect.bottom() + GAP) + GAP;
    }
    y
}

/// The heading and the horizontal extent of each column of cells.
type Columns = Vec<(&'static str, Rect)>;

/// A column that few parts have is half as wide.
fn columns(map: &WeakPointMap, area: Rect) -> Columns {
    let mut by_length: Vec<_> = map.rows.iter().collect();
    netsplit_base::sort::by_key(&mut by_length, |row| !row.cells.len());
    let headings = distinct(by_length.iter().flat_map(|row| &row.cells).map(|cell| cell.column));
    let weight = |heading: &str| {
        let count = map.cells().filter(|cell| cell.column == heading).count();
        if 2 * count < map.rows.len() { 0.7 } else { 1.0 }
    };
    let total: f64 = headings.iter().map(|heading| weight(heading)).sum();
    let mut x = area.x;
    let column = |heading| {
        let width = area.width * weight(heading) / total;
        x += width;
        (heading, Rect { x: x - width + GAP, width: width - GAP, ..area })
    };
    headings.into_iter().map(column).collect()
}

/// Returns the bottom of the table and its notes.
pub(super) fn draw_table(canvas: &mut Canvas, map: &WeakPointMap) -> f64 {
    let width = (canvas.sheet.width - 2.0 * MARGIN).min(MAX_TABLE_WIDTH);
    let left = (canvas.sheet.width - width) / 2.0;
    let longest = map.rows.iter().map(|row| BOLD.width(&row.label)).fold(0.0, f64::max);
    let names = Rect::new(left, 0.0, (longest + 1.0).min(width * 0.24), 26.0);
    let start = names.right() + PADDING;
    let columns = columns(map, Rect { x: start, width: left + width - start, ..names });
    for (heading, column) in &columns {
        let place = (column.shifted(INDENT, 0.0), Anchor::Start);
        canvas.draw_text_lines(FONT, "f-text", place, &[(*heading).to_owned()]);
    }
    let mut y = names.bottom();
    for row in &map.rows {
        y += draw_row(canvas, row, Rect { y, ..names }, &columns) + GAP;
    }
    let bars = map.cells().any(|cell| cell.percentage > 0);
    let bars = bars.then(|| format!("A bar shows the {}.", cells::BAR_MEANING));
    for note in map.notes.iter().chain(&bars) {
        let lines = paragraph(note, width);
        let rect = Rect::new(left, y + PADDING, width, text_height(&lines));
        canvas.draw_text_lines(FONT, "f-text", (rect, Anchor::Start), &lines);
        y = rect.bottom();
    }
    y + GAP
}

/// Returns the height of the row.
fn draw_row(canvas: &mut Canvas, row: &MapRow, names: Rect, columns: &Columns) -> f64 {
    let name = BOLD.wrap(&row.label, names.width);
    let content = |cell: &MapCell| {
        let (_, column) = columns.iter().find(|(heading, _)| *heading == cell.column)?;
        Some((*column, paragraph(&cell.harm, column.width - INDENT - GAP)))
    };
    let contents: Vec<_> = row.cells.iter().filter_map(content).collect();
    let heights = contents.iter().map(|(_, lines)| text_height(lines));
    let height = (heights.fold(text_height(&name), f64::max) + 1.4 * PADDING).round();
    canvas.draw_text_lines(BOLD, "p-live", (Rect { height, ..names }, Anchor::Start), &name);
    for (cell, (column, lines)) in row.cells.iter().zip(contents) {
        let rect = Rect { y: names.y, height, ..column };
        // A whole column of solid cells would be hard to read, so a solid edge stands for that colour.
        let (ground, ink) = cells::classes(cell.state.min(CellState::Failing));
        canvas.draw_rect(Paint::Class(ground), rect, 6.0);
        if cell.state == CellState::Spreading {
            canvas.draw_rect(
                Paint::Class(cells::classes(cell.state).0),
                Rect { width: 4.0, ..rect },
                2.0,
            );
        }
        let sign = Rect { width: INDENT, ..rect };
        canvas.draw_text(BOLD, ink, (sign.center(), Anchor::Middle), INDENT, cell.state.sign());
        canvas.draw_text_lines(FONT, ink, (rect.shifted(INDENT, 0.0), Anchor::Start), &lines);
        cells::draw_bar(canvas, cell.percentage, false, rect);
        cells::finish(canvas, cell, &row.label, rect);
    }
    height
}

/// Breaks a text of any length into lines, each short enough for a label.
fn paragraph(text: &str, width: f64) -> Vec<String> {
    const MAX_LINE_LENGTH: usize = 120;
    let mut lines: Vec<String> = Vec::new();
    for word in text.split(' ') {
        let longer = lines.last().map(|line| format!("{line} {word}"));
        let fits = |line: &String| line.len() <= MAX_LINE_LENGTH && FONT.width(line) <= width;
        match longer.filter(fits).zip(lines.last_mut()) {
            Some((longer, line)) => *line = longer,
            None => lines.push(word.to_owned()),
        }
    }
    lines
}
