//! The content of a card: queues and threads as dots, and chips for outcomes, replicas and log entries.

use netsplit_replay::figures::drawing::{Card, Content, Label, Row, Style};

use super::canvas::{Canvas, Paint, Path};
use super::{symbols, text};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// The maximum number of dots in a grid, and their minimum spacing in pixels. Beyond these, a dot represents several items.
const MAX_DOTS: u32 = 240;
const MIN_PITCH: f64 = 6.5;

/// The minimum spacing at which a free slot is a ring, and the width of that ring, in pixels.
const MIN_RING_PITCH: f64 = 10.0;
const RING_WIDTH: f64 = 1.25;

/// The height of the names above a queue and its slots, in ems.
pub(crate) const CAPTION_HEIGHT_EMS: f64 = 1.2;

pub(crate) fn has_captions(row: &Row) -> bool {
    row.captions.iter().any(|caption| !caption.text.is_empty())
}

/// Equal cells that fill a box column by column.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Grid {
    first_center: Point,
    pub pitch: f64,
    pub rows: u32,
    /// The number of cells; 0 if the box is too small.
    pub count: u32,
}

impl Grid {
    /// The largest cells, up to `pitch`, of which `count` fit.
    pub(super) fn new(rect: Rect, count: u32, mut pitch: f64) -> Self {
        let count = count.min(MAX_DOTS);
        let fitting =
            |pitch: f64| [rect.width, rect.height].map(|side| (side / pitch + 0.01) as u32);
        pitch = pitch.min(rect.height).min(rect.width).max(MIN_PITCH);
        while pitch > MIN_PITCH && fitting(pitch).iter().product::<u32>() < count {
            pitch = (pitch * 0.95).max(MIN_PITCH);
        }
        let [columns, rows] = fitting(pitch);
        let count = count.min(columns * rows);
        let rows = count.div_ceil(columns.max(1)).max(1);
        let size = [count.div_ceil(rows), rows].map(|cells| (f64::from(cells) - 1.0) * pitch);
        let first = rect.center().shifted(-size[0] / 2.0, -size[1] / 2.0);
        Self { first_center: first, pitch, rows, count }
    }

    pub(super) fn cell_center(&self, index: u32) -> Point {
        self.first_center.shifted(
            f64::from(index / self.rows) * self.pitch,
            f64::from(index % self.rows) * self.pitch,
        )
    }

    /// The number of cells that represent `part` of `whole` items. A non-zero part gets at least one.
    fn scaled_cell_count(&self, part: u32, whole: u32) -> u32 {
        (u64::from(part) * u64::from(self.count))
            .div_ceil(whole.max(self.count).max(1).into())
            .min(self.count.into()) as u32
    }

    /// By cell: the style of its dot, for runs of items out of `whole`.
    fn cell_styles(&self, runs: &[(u32, Style)], whole: u32) -> Vec<Option<Style>> {
        let mut sum = 0;
        let mut cells = Vec::new();
        for &(count, style) in runs {
            sum += count;
            cells.resize(self.scaled_cell_count(sum, whole) as usize, Some(style));
        }
        cells.resize(self.count as usize, None);
        cells
    }

    fn draw_used_cells(&self, canvas: &mut Canvas, cells: &[Option<Style>]) {
        let mut drawn = Vec::new();
        for &style in cells.iter().flatten() {
            if !drawn.contains(&style) {
                drawn.push(style);
                let path = self.reserve_dots(canvas, cells, Some(style));
                canvas.stroke(Paint::Line(style), path, self.dot_size());
            }
        }
    }

    /// Draws rings where they fit, because a pale dot looks like the grey of wasted work.
    fn draw_free_cells(&self, canvas: &mut Canvas, cells: &[Option<Style>]) {
        let path = self.reserve_dots(canvas, cells, None);
        if self.pitch < MIN_RING_PITCH {
            return canvas.stroke(Paint::Class("f-free"), path, self.dot_size());
        }
        canvas.stroke(Paint::Line(Style::Plain), path.clone(), self.dot_size());
        canvas.stroke(Paint::Class("f-symbol"), path, self.dot_size() - 2.0 * RING_WIDTH);
    }

    fn dot_size(&self) -> f64 {
        self.pitch.abs() * 0.78
    }

    /// Returns the dots of the cells with a style, and keeps labels off their columns.
    fn reserve_dots(
        &self,
        canvas: &mut Canvas,
        cells: &[Option<Style>],
        style: Option<Style>,
    ) -> Path {
        let mut path = Path::default();
        let mut range = None;
        for (index, _) in (0_u32..).zip(cells).filter(|(_, cell)| **cell == style) {
            path.add_dot(self.cell_center(index));
            range = Some((range.map_or(index, |(start, _)| start), index + 1));
        }
        if let Some((start, end)) = range {
            let corners = [start - start % self.rows, end.next_multiple_of(self.rows) - 1];
            let [first, last] =
                corners.map(|index| Rect::around(self.cell_center(index), 0.0, 0.0));
            canvas.contents.push(first.united(last).grown(self.pitch.abs() / 2.0));
        }
        path
    }
}

/// Moves a dot of each marker's style into the marker's cell. Otherwise one request would seem to hold two threads.
fn move_dots_under_markers(cells: &mut [Option<Style>], markers: &[(usize, Style)]) {
    let mut covered = Vec::new();
    for &(cell, style) in markers {
        // A thread does not show that its request is a retry.
        let style = if style == Style::Repeat { Style::Active } else { style };
        let is_spare = |index: &usize| cells[*index] == Some(style) && !covered.contains(index);
        let dot = (0..cells.len()).chain([cell]).rfind(is_spare);
        if let Some(dot) = dot.filter(|_| !covered.contains(&cell)) {
            cells.swap(cell, dot);
            covered.push(cell);
        }
    }
}

/// The layout of a row's queue and slots.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct RowLayout {
    pub rect: Rect,
    /// The row with its captions and walls.
    outer: Rect,
    /// The height of the captions; 0 if there is no room for them.
    caption_height: f64,
    /// The queue's background; empty if the row has no queue.
    queue_background: Rect,
    /// The queue's cells. The first is at the right, beside the slots.
    queue: Grid,
    pub slots: Grid,
}

impl RowLayout {
    pub(super) fn new(canvas: &Canvas, row: &Row, outer: Rect) -> Self {
        let inner = outer.grown(
            -(canvas.em * 0.25).min(outer.height / 4.0)
                * f64::from(row.content == Content::Compartment),
        );
        let line_height = canvas.em * CAPTION_HEIGHT_EMS;
        let caption_height = line_height
            * f64::from(has_captions(row) && inner.height >= line_height + canvas.em * 0.8);
        let rect =
            Rect { y: inner.y + caption_height, height: inner.height - caption_height, ..inner };
        Self { outer, caption_height, ..Self::for_dots(canvas, row, rect) }
    }

    /// Writes each caption just above its dots, or else at its end of the row.
    pub(super) fn draw_captions(&self, canvas: &mut Canvas, row: &Row) {
        let slots = self.slots;
        let middle = self.rect.center().y;
        let height = self.queue_background.height.max(slots.pitch * f64::from(slots.rows));
        let line = Rect {
            y: middle - height / 2.0 - self.caption_height,
            height: self.caption_height,
            ..self.rect
        };
        let starts = [
            (self.queue_background.x + 2.0, Anchor::Start),
            (slots.first_center.x - slots.pitch * 0.4, Anchor::End),
        ];
        for (caption, (x, anchor)) in row.captions.iter().zip(starts).rev() {
            let above = Rect { x, width: line.right() - x, ..line };
            if !caption.text.is_empty()
                && (canvas.try_draw_label(caption, (above, Anchor::Start))
                    || canvas.try_draw_label(caption, (line, anchor)))
            {
                canvas.pad_last_label();
            }
        }
    }

    fn for_dots(canvas: &Canvas, row: &Row, rect: Rect) -> Self {
        let pitch = canvas.token_radius() * 2.25;
        let mut layout = Self { rect, ..Self::default() };
        let mut slots = rect;
        if row.queue_scale > 0 {
            let share = if row.places > 40 { 0.55 } else { 0.45 };
            let preferred_grid =
                Grid::new(Rect { width: rect.width * share, ..rect }, row.places, pitch);
            // Even a few slots leave room for their caption.
            let caption_width = (canvas.em * 4.8).min(rect.width * 0.55)
                * f64::from(row.places > 0 && has_captions(row));
            let width = (preferred_grid.pitch
                * f64::from(preferred_grid.count.div_ceil(preferred_grid.rows))
                + 0.5)
                .max(caption_width);
            slots = Rect { x: rect.right() - width, width, ..rect };
            layout.queue_background = Rect { width: rect.width - width - canvas.em * 0.5, ..rect };
            layout.queue = Grid::new(
                layout.queue_background.grown(-2.0),
                row.queue_scale,
                preferred_grid.pitch.max(pitch * 0.5).min(pitch * 0.75),
            );
            if row.queue_scale > layout.queue.count {
                layout.queue.count = layout.queue.rows
                    * ((layout.queue_background.width - 4.0) / layout.queue.pitch) as u32;
            }
            let height = f64::from(layout.queue.rows) * layout.queue.pitch;
            layout.queue.first_center =
                Point::new(layout.queue_background.right() - 2.0, rect.center().y + height / 2.0)
                    .shifted(-layout.queue.pitch / 2.0, -layout.queue.pitch / 2.0);
            layout.queue_background = Rect::around(
                layout.queue_background.center(),
                layout.queue_background.width,
                (height + 6.0).max(pitch).min(rect.height),
            );
            // A full queue fills its tray.
            let columns = layout.queue.count.div_ceil(layout.queue.rows);
            let width = (f64::from(columns) * layout.queue.pitch + 4.0)
                .max(canvas.em * 3.6)
                .min(layout.queue_background.width);
            (layout.queue_background.x, layout.queue_background.width) =
                (layout.queue_background.right() - width, width);
            layout.queue.pitch = -layout.queue.pitch;
        }
        layout.slots = Grid::new(slots, row.places, pitch);
        layout
    }

    /// The position of a request at the head or the tail of the queue.
    pub(super) fn queue_position(
        &self,
        row: &Row,
        (radius, serial): (f64, u32),
        is_head: bool,
    ) -> Point {
        let spread = (self.queue_background.height / 2.0 - radius * 1.3).max(0.0);
        let y = self.rect.center().y + spread * (f64::from(serial % 3) - 1.0);
        if row.queue_scale == 0 {
            return Point::new(self.rect.x + radius, y);
        }
        let queued_cells = self.queue.scaled_cell_count(queue_length(row), full_queue_length(row));
        let tail = self.queue.cell_center(queued_cells * u32::from(!is_head)).x;
        Point::new(
            tail.max(self.queue_background.x + radius).min(self.queue_background.right() - radius),
            y,
        )
    }
}

fn queue_length(row: &Row) -> u32 {
    row.queue.iter().map(|run| run.0).sum()
}

/// The length that would fill the tray. It grows with the queue, so that a queue of a tenth of the peak fills a third.
fn full_queue_length(row: &Row) -> u32 {
    (f64::from(queue_length(row)) * f64::from(row.queue_scale)).sqrt() as u32
}

/// Draws a row. `markers` has the slot and the style of each request that is drawn on top of it.
pub(super) fn draw(
    canvas: &mut Canvas,
    card: &Card,
    row: &Row,
    places: &RowLayout,
    markers: &[(usize, Style)],
    longest_log: usize,
) {
    let rect = places.rect;
    match row.content {
        Content::Work | Content::Pool | Content::Compartment => {
            if row.content == Content::Compartment {
                canvas.draw_rect(Paint::Class("p-ground"), places.outer, canvas.em * 0.4);
                canvas.draw_rect(Paint::Line(row.captions[1].style), places.outer, canvas.em * 0.4);
            }
            if row.queue_scale > 0 {
                canvas.draw_rect(Paint::Class("f-tray"), places.queue_background, canvas.em * 0.5);
                let cells = places.queue.cell_styles(&row.queue, full_queue_length(row));
                places.queue.draw_used_cells(canvas, &cells);
            } else if row.places == 0 {
                canvas.stroke(
                    Paint::Class("f-wire"),
                    Path::polyline(&[rect.x, rect.right()].map(|x| Point::new(x, rect.center().y))),
                    canvas.em * 0.4,
                );
            }
            let mut cells = places.slots.cell_styles(&row.slots, row.places);
            move_dots_under_markers(&mut cells, markers);
            places.slots.draw_used_cells(canvas, &cells);
            if row.content != Content::Work {
                places.slots.draw_free_cells(canvas, &cells);
            }
        }
        Content::Outcomes => draw_outcomes(canvas, row, rect),
        Content::Replicas => super::replicas::draw(canvas, card, row, rect),
        Content::Log if !row.terms.is_empty() => {
            super::logs::draw_in_card(canvas, row, rect, longest_log);
        }
        Content::Log => draw_log(canvas, &row.chips, rect),
        Content::Value => {
            let width =
                (canvas.label_font(Style::Plain).width("served v000") + canvas.em).min(rect.width);
            let rect = Rect::around(rect.center(), width, rect.height.min(canvas.em * 2.0));
            canvas.contents.push(rect);
            for label in &row.chips {
                draw_chip(canvas, label, rect);
            }
        }
        Content::Keys => {}
    }
}

/// Draws a status disc for each outcome that fits.
fn draw_outcomes(canvas: &mut Canvas, row: &Row, rect: Rect) {
    let pitch = (canvas.token_radius() * 1.5).min(rect.height);
    let count = ((rect.width - canvas.token_radius() * 0.6) / pitch) as usize;
    let width = pitch * row.chips.len().min(count) as f64;
    canvas.taken.push(Rect::new(rect.x, rect.center().y - pitch / 2.0, width, pitch));
    for (chip, index) in row.chips.iter().take(count).zip(0..) {
        let x = rect.x + (f64::from(index) + 0.5) * pitch;
        symbols::draw_status_disc(canvas, chip.style, Point::new(x, rect.center().y), pitch * 0.43);
    }
}

/// A square with a text, or with a cross if it is bad and has no room for its text.
pub(crate) fn draw_chip(canvas: &mut Canvas, label: &Label, rect: Rect) {
    let font = canvas.label_font(Style::Plain);
    let radius = rect.height.min(rect.width) * 0.2;
    if label.text.is_empty() {
        return canvas.draw_rect(Paint::Dashed(Style::Idle), rect, radius);
    }
    canvas.draw_rect(Paint::Tint(label.style), rect, radius);
    let mut path = Path::default();
    if font.width(&label.text) <= rect.width - 1.0 && font.size <= rect.height {
        canvas.draw_text(
            font,
            text::color_class(label.style),
            (rect.center(), Anchor::Middle),
            rect.width,
            &label.text,
        );
        path.add_polyline(&[
            Point::new(rect.x + 2.0, rect.bottom() - 2.0),
            Point::new(rect.right() - 2.0, rect.y + 2.0),
        ]);
    } else {
        path.add_cross(rect.center(), radius * 1.2);
    }
    if label.style == Style::Bad {
        canvas.stroke(Paint::Line(Style::Bad), path, 1.5);
    }
}

/// Draws the last entries that fit, on several lines if the box is tall enough.
fn draw_log(canvas: &mut Canvas, chips: &[Label], rect: Rect) {
    let font = canvas.label_font(Style::Plain);
    let entry_width = font.width("000") + canvas.em * 0.55;
    let columns = ((rect.width / entry_width) as usize).max(1);
    let height = (canvas.em * 2.1).min(rect.height + 2.0);
    let rows = if columns < 8 { ((rect.height / height) as usize).clamp(1, 4) } else { 1 };
    let visible_entries = &chips[chips.len().saturating_sub(columns * rows)..];
    let width =
        (rect.width / columns.min(visible_entries.len().max(6)) as f64).min(entry_width * 1.4);
    let top = rect.center().y - height * visible_entries.len().div_ceil(columns) as f64 / 2.0;
    for (index, entry) in visible_entries.iter().enumerate() {
        let cell = Rect::new(
            rect.x + (index % columns) as f64 * width,
            top + (index / columns) as f64 * height,
            width,
            height,
        );
        canvas.taken.push(cell);
        // The last three digits tell neighbours apart.
        let text =
            entry.text.get(entry.text.len().saturating_sub(3)..).unwrap_or_default().to_owned();
        draw_chip(
            canvas,
            &Label { style: entry.style, text },
            cell.grown(-(height * 0.07).min(2.0)),
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_marker_covers_the_dot_of_its_own_thread() {
        let [busy, wasted] = [Style::Active, Style::Idle].map(Some);
        for (markers, expected) in [
            (&[(3, Style::Active)][..], [wasted, busy, None, busy]),
            (&[(1, Style::Active)], [wasted, busy, busy, None]),
            (&[(0, Style::Repeat)], [busy, busy, wasted, None]),
            (&[(2, Style::Active), (3, Style::Active)], [wasted, None, busy, busy]),
            (&[(3, Style::Idle), (3, Style::Active)], [None, busy, busy, wasted]),
        ] {
            let mut cells = [wasted, busy, busy, None];
            move_dots_under_markers(&mut cells, markers);
            assert_eq!(cells, expected, "{markers:?}");
        }
    }
}
