//! Draws replicated logs. An entry has the colour of its term, and a dashed outline until it is committed.

use netsplit_replay::figures::drawing::{Card, Label, LogTable, Row, Style};

use super::canvas::{Canvas, Layer, Paint, Path};
use super::text;
use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element};

/// The number of term colours in the style sheet.
const TERM_COLOURS: u32 = 5;

fn draw_entry(canvas: &mut Canvas, rect: Rect, (style, term): (Style, u32), text: &str) {
    let corner_radius = (rect.height * 0.2).round();
    let state = match style {
        Style::Plain => return canvas.draw_rect(Paint::Class("f-slot"), rect, corner_radius),
        Style::Waiting => " is-pending",
        Style::Bad => " is-lost",
        _ => "",
    };
    let [x, y, width, height] = [rect.x, rect.y, rect.width, rect.height].map(f64::round);
    let class = format!("f-term-{} f-entry{state}", term % TERM_COLOURS);
    canvas.push(Element::rect(class, Rect::new(x, y, width, height), corner_radius));
    let font = canvas.label_font(Style::Plain);
    if font.size <= rect.height + 1.0 {
        let class = if style == Style::Bad { text::color_class(style) } else { "p-live" };
        canvas.draw_text(font, class, (rect.center(), Anchor::Middle), rect.width, text);
    }
    if style == Style::Bad {
        let corner = Point::new(rect.right() - 2.0, rect.y + 1.0);
        let radius = canvas.em * 0.36;
        super::symbols::draw_status_disc(canvas, style, corner, radius);
    }
}

/// Draws a log inside a card. If its entries do not fit on one line, they wrap, and the oldest are left out.
pub(super) fn draw_in_card(canvas: &mut Canvas, row: &Row, rect: Rect, longest_log: usize) {
    let font = canvas.label_font(Style::Plain);
    let count = row.chips.len().max(1);
    let is_tight = rect.width < font.width("#0000") * 3.0;
    let widest = if is_tight { "0000" } else { "#0000" };
    let columns = ((rect.width / (font.width(widest) + canvas.em * 0.28)) as usize).clamp(1, count);
    let lines = ((rect.height / (canvas.em * 1.25)) as usize).clamp(1, count.div_ceil(columns));
    let (width, height) =
        (rect.width / columns as f64, (rect.height / lines as f64).min(canvas.em * 2.2));
    let top = rect.center().y - height * lines as f64 / 2.0;
    let visible_entries = row
        .chips
        .iter()
        .zip(&row.terms)
        .skip(longest_log.saturating_sub(columns * lines))
        .take(columns * lines);
    for (index, (chip, term)) in visible_entries.enumerate() {
        let cell = Rect::new(
            rect.x + (index % columns) as f64 * width,
            top + (index / columns) as f64 * height,
            width,
            height,
        );
        canvas.taken.push(cell);
        let text =
            chip.text.strip_prefix('#').filter(|_| is_tight || chip.text.len() > widest.len());
        draw_entry(
            canvas,
            cell.grown(-canvas.em * 0.13),
            (chip.style, *term),
            text.unwrap_or(&chip.text),
        );
    }
}

/// The number of positions up to the last entry of any card's log. A card with room for fewer shows the last of those.
pub(super) fn longest_log(cards: &[Card]) -> usize {
    let rows = cards.iter().flat_map(|card| &card.rows);
    rows.filter(|row| !row.terms.is_empty())
        .filter_map(|row| row.chips.iter().rposition(|chip| !chip.text.is_empty()))
        .max()
        .map_or(0, |last| last + 1)
}

/// The geometry of a table of logs.
struct Grid {
    /// The cells, without the names and the indexes.
    rect: Rect,
    columns: u32,
    row_height: f64,
}

impl Grid {
    fn column_rect(&self, column: u32) -> Rect {
        let width = self.rect.width / f64::from(self.columns);
        Rect { x: self.rect.x + f64::from(column) * width, width, ..self.rect }
    }
}

/// Draws the logs of a cluster's servers below their indexes.
pub(super) fn draw_table(canvas: &mut Canvas, servers: &[Card], table: &LogTable, area: Rect) {
    let em = canvas.em;
    let count = servers.len() as f64;
    let line_height = (area.height / (count + 3.0))
        .clamp(em * 1.2, em * if canvas.is_narrow() { 1.3 } else { 1.9 });
    let has_legend = area.height >= (count + 2.0) * em * 1.25;
    let has_footer = area.height >= (count + 3.0) * em * 1.4;
    let margins = line_height * (1.0 + f64::from(has_legend) + f64::from(has_footer));
    let pitch = ((area.height - margins) / count).min(em * 3.6);
    let top = area.center().y - f64::midpoint(pitch * count, margins)
        + line_height * f64::from(has_legend);
    let name_widths = servers.iter().map(|card| canvas.name_font().width(&card.name.text));
    let name_width = name_widths.fold(0.0, f64::max) + em * 0.5;
    let has_names = name_width <= area.width * 0.22;
    let gutter = if has_names { name_width.max(em * 3.7) } else { em * 3.7 };
    let grid = Grid {
        rect: Rect::new(
            area.x + gutter,
            top + line_height,
            area.width - gutter - 2.0,
            pitch * count,
        ),
        columns: servers[0].rows[0].chips.len() as u32,
        row_height: pitch,
    };
    draw_indexes(canvas, table, &grid, Rect::new(area.x, top, gutter, line_height));
    for (card, number) in servers.iter().zip(1..) {
        let y = grid.rect.y + f64::from(number - 1) * pitch;
        canvas.draw_mark(card.prominence, |canvas| {
            if pitch >= em {
                let text = if has_names { card.name.text.clone() } else { format!("Log {number}") };
                let name = Label { style: card.name.style, text };
                canvas.draw_name(&name, (Rect::new(area.x, y, gutter, pitch), Anchor::Start));
            }
            draw_server_log(canvas, card, &grid, y + pitch / 2.0);
        });
    }
    if has_legend {
        let heading = Rect::new(area.x, top - line_height, area.width, line_height);
        draw_legend(canvas, servers, table, heading, has_footer);
    }
}

/// Writes the log indexes to the right of `corner`, and highlights the marked one.
fn draw_indexes(canvas: &mut Canvas, table: &LogTable, grid: &Grid, corner: Rect) {
    let font = canvas.label_font(Style::Plain);
    let y = corner.center().y;
    canvas.draw_text(
        font,
        "p-faint",
        (Point::new(corner.x, y), Anchor::Start),
        corner.width,
        "index",
    );
    let width = font.width(&(table.first + grid.columns).to_string());
    let stride = ((width + 3.0) / grid.column_rect(0).width).ceil().max(1.0) as u32;
    for column in 0..grid.columns {
        let index = table.first + column;
        let rect = grid.column_rect(column);
        if column.is_multiple_of(stride) {
            canvas.draw_text(
                font,
                "p-faint",
                (Point::new(rect.center().x, y), Anchor::Middle),
                width + 2.0,
                &index.to_string(),
            );
        }
        if let Some((_, copies)) = table.marked.as_ref().filter(|(marked, _)| *marked == index) {
            let frame = rect.united(Rect { y: corner.y, ..rect });
            let layer = std::mem::replace(&mut canvas.layer, Layer::Wires);
            canvas.draw_rect(Paint::Class("f-band"), frame, canvas.em * 0.4);
            canvas.layer = layer;
            let foot = [frame.x + 2.0, frame.right() - 2.0].map(|x| Point::new(x, frame.bottom()));
            canvas.stroke(Paint::Line(copies.style), Path::polyline(&foot), canvas.em * 0.16);
            canvas.try_label_beside(copies, frame, &[(0.0, 1.0)]);
        }
    }
}

/// Draws the entries of a server. Its note takes the place of missing entries, or else stands below.
fn draw_server_log(canvas: &mut Canvas, card: &Card, grid: &Grid, y: f64) {
    let row = &card.rows[0];
    let note = &card.notes[2];
    let em = canvas.em;
    let height = (grid.row_height * 0.84).min(em * 1.9);
    let cell = |column| {
        Rect::around(
            Point::new(grid.column_rect(column).center().x, y),
            grid.column_rect(0).width - em * 0.3,
            height,
        )
    };
    let filled = row.chips.iter().filter(|chip| chip.style != Style::Plain).count() as u32;
    let rest = Rect { width: grid.rect.right() - cell(filled).x - em * 0.4, ..cell(filled) }
        .shifted(em * 0.4, 0.0);
    let is_inline =
        !note.text.is_empty() && canvas.try_draw_label(note, (rest.grown(1.0), Anchor::Start));
    for ((chip, term), column) in
        row.chips.iter().zip(&row.terms).zip(0..if is_inline { filled } else { grid.columns })
    {
        draw_entry(canvas, cell(column), (chip.style, *term), &chip.text);
    }
    if !is_inline {
        let below = Rect { y: y + height / 2.0, height: grid.row_height - height, ..grid.rect };
        canvas.try_draw_label(note, (below, Anchor::Start));
    }
}

/// Draws the legend for entry numbers and, if there is room, for outlines. Without a footer, the marked entry's replica count replaces the outline
/// legend.
fn draw_legend(
    canvas: &mut Canvas,
    servers: &[Card],
    table: &LogTable,
    area: Rect,
    has_footer: bool,
) {
    let font = canvas.label_font(Style::Plain);
    let em = canvas.em;
    let y = area.center().y;
    let title = format!("Logs by {}", table.epoch);
    canvas.draw_text(font, "f-text", (Point::new(area.x, y), Anchor::Start), area.width, &title);
    if let Some((index, copies)) = table.marked.as_ref().filter(|_| !has_footer) {
        let end = Point::new(area.right(), y);
        let text = format!("entry {index} {}", copies.text);
        let room = area.width - font.width(&title) - em;
        return canvas.draw_text(
            font,
            text::color_class(copies.style),
            (end, Anchor::End),
            room,
            &text,
        );
    }
    let chips = servers.iter().flat_map(|card| &card.rows[0].chips);
    let has_style = |style| chips.clone().any(|chip| chip.style == style);
    let conflicting = has_style(Style::Bad).then_some((Style::Bad, "conflicting"));
    let pending = (conflicting.is_none() || has_style(Style::Waiting))
        .then_some((Style::Waiting, "uncommitted"));
    let mut right = area.right();
    for (style, word) in
        [conflicting, pending, Some((Style::Good, "committed"))].into_iter().flatten()
    {
        let x = right - font.width(word) - em * 1.5;
        if x > area.x + font.width(&title) + em * 0.5 {
            draw_entry(canvas, Rect::new(x, y - em * 0.45, em, em * 0.9), (style, 0), "");
            canvas.draw_text(
                font,
                "p-faint",
                (Point::new(x + em * 1.4, y), Anchor::Start),
                area.width,
                word,
            );
        }
        right = x - em * 0.8;
    }
}
