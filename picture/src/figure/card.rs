//! Draws one card: its name and state above its content, and notes below. A low card has them side by side.

use netsplit_replay::figures::drawing::{Card, Content, Label, Row, Stop, Style, Token};

use super::canvas::{Canvas, Paint, Path};
use super::replicas;
use super::rows::{self, RowLayout};
use super::symbols::{self, SIDES};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// The width of the icon before a card's name, in ems.
pub(crate) const ICON_WIDTH_EMS: f64 = 1.4;

/// The largest radius of a marker among the dots of a queue, in ems.
const QUEUED_RADIUS: f64 = 0.72;

/// The parts of a card. They depend on its box and not on its state, so nothing jumps.
pub(super) struct CardLayout<'a> {
    pub card: &'a Card,
    pub rect: Rect,
    name_area: Rect,
    /// The room for labels beside the name, and the lines below the content.
    side_label_area: Rect,
    footer_lines: Vec<Rect>,
    pub body: Rect,
    rows: Vec<RowLayout>,
    radius: f64,
    is_vertical: bool,
}

/// The rectangles of a [`CardLayout`].
struct CardAreas {
    name: Rect,
    side_label_area: Rect,
    body: Rect,
    footer_lines: Vec<Rect>,
}

impl CardAreas {
    fn of(canvas: &Canvas, card: &Card, rect: Rect) -> Self {
        let em = canvas.em;
        let padding_x = (rect.width * 0.04).clamp(3.0, em * if card.is_small { 0.5 } else { 0.7 });
        // Captions reach both ends of their row, so they need more distance from the border than a name.
        let padding_x = padding_x.max(7.0 * f64::from(card.rows.iter().any(rows::has_captions)));
        let padding_y = (rect.height * 0.05).clamp(2.0, em * 0.5);
        let inner = Rect::around(
            rect.center(),
            rect.width - 2.0 * padding_x,
            rect.height - 2.0 * padding_y,
        );
        let text_width = canvas.name_font().width(&card.name.text) + 1.0;
        let width = text_width
            + em * ICON_WIDTH_EMS * f64::from(text_width + em * ICON_WIDTH_EMS <= inner.width);
        let side_label_area = Rect {
            x: inner.x + width + em * 0.4,
            width: inner.width - width - em * 0.4,
            height: em * 1.25,
            ..inner
        };
        let is_grouped = card.rows.first().is_some_and(|row| !row.zones.is_empty());
        let has_only_replicas = matches!(&card.rows[..], [row] if row.content == Content::Replicas);
        if (card.is_small || has_only_replicas && inner.height < em * 4.0)
            && inner.height > em * 2.4
        {
            return Self::small(em, card, inner, side_label_area);
        }
        if inner.height < em * 3.1 && inner.width > width + em * if is_grouped { 9.0 } else { 4.0 }
        {
            let label_width =
                side_label_area.width * 0.42 * f64::from(side_label_area.width > em * 13.0);
            let body =
                Rect { x: side_label_area.x, width: side_label_area.width - label_width, ..inner };
            return Self {
                name: Rect { width, ..inner },
                side_label_area: Rect { x: body.right() + 3.0, width: label_width - 3.0, ..inner },
                body,
                footer_lines: Vec::new(),
            };
        }
        Self::stacked(em, card, inner, side_label_area)
    }

    /// The name above the replicas, which share their line with a label.
    fn small(em: f64, card: &Card, inner: Rect, aside: Rect) -> Self {
        let name = Rect { height: aside.height, ..inner };
        let mut line = Rect { y: name.bottom(), height: inner.height - name.height, ..inner };
        let mut footer_lines = vec![aside];
        let zone_height = card.rows.first().map_or(0.0, |row| replicas::size(row).1 * em);
        if line.height > zone_height + aside.height * 0.8 {
            line.height -= aside.height;
            footer_lines.push(Rect { y: line.bottom(), height: aside.height, ..inner });
            footer_lines.reverse();
        }
        let width = match card.rows.first() {
            Some(row) if !row.zones.is_empty() => line.width,
            Some(row) if row.content == Content::Replicas => replicas::size(row).0.min(6.0) * em,
            _ => line.width * 0.45,
        };
        let body = Rect { width: width.min(line.width), ..line };
        let beside_body =
            Rect { x: body.right() + 2.0, width: line.width - body.width - 2.0, ..line };
        Self { name, side_label_area: beside_body, body, footer_lines }
    }

    /// The name above the content, and up to three lines of notes below it.
    fn stacked(em: f64, card: &Card, inner: Rect, aside: Rect) -> Self {
        let line_height = aside.height;
        let wraps = aside.width < 0.0
            && card.name.text.contains(' ')
            && inner.height > line_height * 2.0 + em * 0.5;
        let name = Rect { height: if wraps { 2.0 * line_height } else { line_height }, ..inner };
        let spare_height = inner.height - name.height - em * 1.7 * card.rows.len() as f64;
        let is_tight = spare_height < line_height * 2.6 && inner.width > em * 8.0;
        let needs_line =
            card.rows.iter().any(rows::has_captions) && spare_height < line_height * 3.0;
        let is_divided = card.rows.iter().any(|row| row.content == Content::Compartment);
        let has_two_lines = !(is_tight || needs_line || is_divided)
            && (inner.width < em * 11.0 || spare_height > line_height * 4.0);
        let has_three_lines =
            has_two_lines && inner.width < em * 7.0 && spare_height > line_height * 4.2;
        let max_lines = 1.0 + f64::from(has_two_lines) + f64::from(has_three_lines);
        let lines = (spare_height / line_height).floor().clamp(0.0, max_lines);
        let body = Rect {
            y: name.bottom() + 1.0,
            height: inner.height - name.height - lines * line_height - 2.0,
            ..inner
        };
        let note = |index| Rect {
            y: body.bottom() + 1.0 + f64::from(index) * line_height,
            height: line_height,
            ..inner
        };
        Self {
            name,
            side_label_area: aside,
            body,
            footer_lines: (0..lines as u32).map(note).collect(),
        }
    }
}

/// The box of a row. In a vertical figure, compartments stand side by side like their callees.
fn row_box(canvas: &Canvas, all_rows: &[Row], area: Rect, index: usize) -> Rect {
    if let [first, rest @ ..] = all_rows
        && first.content == Content::Replicas
    {
        let height = if rest.is_empty() {
            area.height
        } else {
            (replicas::size(first).1 * canvas.em).min(area.height / 2.0)
        };
        let below = Rect { y: area.y + height, height: area.height - height, ..area };
        return index
            .checked_sub(1)
            .map_or(Rect { height, ..area }, |index| row_box(canvas, rest, below, index));
    }
    let is_stacked = |row: &&Row| !canvas.is_vertical || row.content != Content::Compartment;
    let stacked = all_rows.iter().take_while(is_stacked).count();
    let pitch = area.height / all_rows.len().min(stacked + 1) as f64;
    let gap = (pitch * 0.1).min(canvas.em * 0.5);
    let mut rect = Rect {
        y: area.y + index.min(stacked) as f64 * pitch + gap / 2.0,
        height: (pitch - gap).max(0.0),
        ..area
    };
    if index >= stacked {
        let weight =
            |rows: &[Row]| rows.iter().map(|row| 1.0 + f64::from(row.queue_scale > 0)).sum::<f64>();
        let unit = (area.width + gap) / weight(&all_rows[stacked..]);
        rect.x += unit * weight(&all_rows[stacked..index]);
        rect.width = unit * weight(&all_rows[index..=index]) - gap;
    }
    rect
}

impl<'a> CardLayout<'a> {
    pub(super) fn new(canvas: &Canvas, card: &'a Card, rect: Rect) -> Self {
        let em = canvas.em;
        let CardAreas { name, side_label_area: mut aside, body, footer_lines: foot } =
            CardAreas::of(canvas, card, rect);
        // Replicas stand beside the name if that leaves room for a label, and the other rows get their height.
        let replica_row = card.rows.first().filter(|row| {
            row.content == Content::Replicas && row.zones.is_empty() && card.rows.len() > 1
        });
        let chip_width = replica_row
            .map(|row| replicas::size(row).0 * em)
            .filter(|width| width + 5.0 * em < aside.width && body.y > aside.y);
        let chips =
            chip_width.map(|width| Rect { width, ..aside }.grown(em * 0.12).shifted(em * 0.2, 0.0));
        if let Some(chips) = chips {
            aside = Rect { x: chips.right(), width: aside.right() - chips.right(), ..aside };
        }
        let indent = card
            .rows
            .iter()
            .map(|row| canvas.label_font(Style::Plain).width(&row.label))
            .fold(0.0, f64::max);
        let indent = if indent > 0.0 { indent.min(body.width * 0.45) + em * 0.4 } else { 0.0 };
        let area = Rect { x: body.x + indent, width: body.width - indent, ..body };
        let skipped = usize::from(chips.is_some());
        let row = |(index, row): (usize, _)| {
            let in_body = index
                .checked_sub(skipped)
                .map(|index| row_box(canvas, &card.rows[skipped..], area, index));
            RowLayout::new(canvas, row, in_body.or(chips).unwrap_or(area))
        };
        Self {
            rows: card.rows.iter().enumerate().map(row).collect(),
            radius: canvas.token_radius(),
            is_vertical: canvas.is_vertical,
            card,
            rect,
            name_area: name,
            side_label_area: aside,
            footer_lines: foot,
            body,
        }
    }

    /// The row in which a request is drawn: the row of its callee, or else the last row that all callees share.
    fn row_at(&self, stop: Stop, callee: Option<u32>) -> Option<(&Row, &RowLayout)> {
        let rows = || self.card.rows.iter().zip(&self.rows);
        let is_queued = matches!(stop, Stop::QueueTail | Stop::QueueHead);
        let chosen = rows().find(|(row, _)| {
            let is_inside =
                stop != Stop::Entrance && !(is_queued && row.content == Content::Compartment);
            is_inside && callee.is_some_and(|callee| row.callees.contains(&callee))
        });
        chosen.or_else(|| rows().rfind(|(row, _)| row.callees.is_empty()))
    }

    /// The radius of a request at a stop. It shrinks to the size of its thread, unless the figure follows it.
    pub(super) fn marker_radius(&self, canvas: &Canvas, stop: Stop, token: &Token) -> f64 {
        let queued = QUEUED_RADIUS * canvas.em;
        let radius = match (stop, self.row_at(stop, token.callee)) {
            (Stop::QueueTail | Stop::QueueHead, _) => queued,
            (Stop::Middle, Some((_, places))) if places.slots.count > 0 => {
                (places.slots.pitch * 0.45).max(queued * f64::from(token.is_followed))
            }
            _ => self.radius,
        };
        radius.min(self.radius)
    }

    /// The point of a stop. The serial number of a request selects its thread, and its callee selects the row.
    pub(super) fn stop_position(&self, stop: Stop, serial: u32, callee: Option<u32>) -> Point {
        let rect = self.rect;
        let center = self.rect.center();
        let last = self.row_at(stop, callee);
        // Wires meet the middle of a card, unless they continue through a row.
        let is_bare = |row: &Row| row.content == Content::Work && row.places + row.queue_scale == 0;
        let y = last
            .filter(|(row, _)| !row.callees.is_empty() || is_bare(row))
            .map_or(center.y, |(_, places)| places.rect.center().y);
        match (stop, last) {
            (Stop::Entrance, _) if self.is_vertical => Point::new(center.x, rect.y),
            (Stop::Exit, Some((row, places)))
                if self.is_vertical && row.content == Content::Compartment =>
            {
                Point::new(places.rect.center().x, rect.bottom())
            }
            (Stop::Exit, _) if self.is_vertical => Point::new(center.x, rect.bottom()),
            (Stop::Exit, _) => Point::new(rect.right(), y),
            (Stop::QueueTail | Stop::QueueHead, Some((row, places))) => {
                places.queue_position(row, (self.radius, serial), stop == Stop::QueueHead)
            }
            (Stop::Middle, Some((_, places))) if places.slots.count > 0 => {
                places.slots.cell_center(serial % places.slots.count)
            }
            // A request would hide the chips, or seem to belong to one callee's row.
            (Stop::Middle, _) if last.is_none_or(|(row, _)| !row.chips.is_empty()) => {
                self.stop_position(Stop::Entrance, serial, None)
            }
            (Stop::Middle, _) => Point::new(self.body.center().x, y),
            _ => Point::new(rect.x, y),
        }
    }

    fn is_down(&self) -> bool {
        self.card.is_down
    }

    /// True for a replica that does not currently exist.
    pub(super) fn is_absent(&self) -> bool {
        self.card.status == Label { style: Style::Idle, text: String::new() }
    }

    fn keeps_content(&self) -> bool {
        !self.is_down()
            || self.card.rows.iter().any(|row| {
                row.content == Content::Replicas
                    || row.content == Content::Log && row.chips.len() > 6
            })
    }

    /// Draws the name, after the icon of its node kind if both fit.
    fn draw_title(&self, canvas: &mut Canvas) {
        let em = canvas.em;
        let mut rect = self.name_area;
        let font = canvas.label_font(Style::Plain);
        let lines = font.wrap(&self.card.name.text, rect.width - em * ICON_WIDTH_EMS);
        let fits = font.max_line_width(&lines) + em * ICON_WIDTH_EMS <= rect.width
            && font.line_height() * lines.len() as f64 <= rect.height + 2.0
            || self.card.is_small;
        let center = Point::new(rect.x + em * 0.55, rect.center().y);
        if let Some(outline) =
            crate::diagram::scaled_outline(&self.card.kind, center, em / 11.5).filter(|_| fits)
        {
            canvas.draw_path(Paint::Class("p-icon"), Path(outline));
            canvas.taken.push(Rect::around(center, em, em));
            (rect.x, rect.width) = (rect.x + em * ICON_WIDTH_EMS, rect.width - em * ICON_WIDTH_EMS);
        }
        canvas.draw_name(&self.card.name, (rect, Anchor::Start));
    }

    /// The slot and the style of each token that is at a thread of this row, or moves to or from it.
    fn slot_markers(&self, row: &Row, tokens: &[&Token]) -> Vec<(usize, Style)> {
        let marker = |token: &&Token| {
            let (own_row, places) = self.row_at(Stop::Middle, token.callee)?;
            let slot = token.serial.checked_rem(places.slots.count)?;
            (std::ptr::eq(own_row, row) && token.way.contains(&Stop::Middle))
                .then_some((slot as usize, token.label.style))
        };
        tokens.iter().filter_map(marker).collect()
    }

    /// Draws the box, the name and the content. `tokens` are the requests in this card.
    pub(super) fn draw(&self, canvas: &mut Canvas, tokens: &[&Token], longest_log: usize) {
        let card = self.card;
        let corner = (canvas.em * 0.75).min(self.rect.height / 3.0);
        if self.is_absent() {
            return canvas.draw_rect(Paint::Class("f-absent"), self.rect, corner);
        }
        let class = match card.status.style {
            Style::Idle if self.is_down() => "f-card is-harmless",
            _ if self.is_down() => "f-card is-down",
            Style::Bad => "f-card is-bad",
            Style::Waiting => "f-card is-busy",
            _ => "f-card",
        };
        canvas.draw_rect(Paint::Class(class), self.rect, corner);
        canvas.targets.add_process((&card.id, &card.name.text), self.rect, corner);
        self.draw_title(canvas);
        if let Some(remaining) = card.timer.filter(|_| !self.is_down()) {
            let radius = (self.body.height * 0.36).min(canvas.em);
            symbols::draw_timer(
                canvas,
                Point::new(self.body.right() - radius * 1.4, self.body.center().y),
                radius,
                remaining,
            );
        }
        for (row, places) in card.rows.iter().zip(&self.rows).filter(|_| self.keeps_content()) {
            rows::draw(canvas, card, row, places, &self.slot_markers(row, tokens), longest_log);
            let label =
                Rect { x: self.body.x, width: places.rect.x - self.body.x - 2.0, ..places.rect };
            canvas.try_draw_label(
                &Label { style: Style::Plain, text: row.label.clone() },
                (label, Anchor::Start),
            );
        }
    }

    /// Candidate positions for a label, in order of preference. For a note, the lines below the content come first.
    fn label_places(&self, is_note: bool) -> Vec<(Rect, Anchor)> {
        let lines = &self.footer_lines;
        let mut places: Vec<_> = lines.iter().map(|line| (*line, Anchor::Start)).collect();
        let pairs = lines.windows(2).filter(|pair| pair[0].y < pair[1].y);
        places.extend(pairs.map(|pair| (pair[0].united(pair[1]), Anchor::Start)));
        places.extend(lines.iter().map(|line| (line.grown(1.0), Anchor::End)));
        places.insert(if is_note { places.len() } else { 0 }, (self.side_label_area, Anchor::End));
        let aside = self.side_label_area;
        let indent = aside.height * 0.6;
        places.push((
            Rect { x: aside.x + indent, width: aside.width - indent, ..aside },
            Anchor::Start,
        ));
        places
    }

    /// Draws either the styled labels or the plain ones. An urgent label that does not fit is written beside the card, well away from the other `cards`.
    pub(super) fn draw_labels(&self, canvas: &mut Canvas, is_important: bool, cards: &[Rect]) {
        let card = self.card;
        if self.is_absent() {
            return;
        }
        for (row, places) in card.rows.iter().zip(&self.rows) {
            if (row.content == Content::Compartment) == is_important && self.keeps_content() {
                places.draw_captions(canvas, row);
            }
        }
        // The dots of a queue say enough about it.
        let may_overflow = |label: &Label| {
            label.style != Style::Network
                && card.rows.iter().all(|row| row.queue.iter().all(|run| run.0 == 0))
        };
        let labels = [&card.status].into_iter().chain(&card.notes).chain([&card.tag]);
        for (index, label) in labels.enumerate() {
            if label.text.is_empty() || (label.style != Style::Plain) != is_important {
                continue;
            }
            let mut places = self.label_places((1..=card.notes.len()).contains(&index));
            if index == 0 && !self.keeps_content() {
                places.insert(0, (self.body.grown(2.0), Anchor::Middle));
            }
            let mut write = |label: &Label| {
                !label.text.is_empty()
                    && places.iter().any(|place| canvas.try_draw_label(label, *place))
            };
            let is_tag = index > card.notes.len();
            if write(label)
                || is_tag && write(&Label { style: Style::Plain, text: card.protocol.clone() })
            {
                canvas.pad_last_label();
            } else if is_important && (index == 0 || index == 1 && may_overflow(label)) {
                self.draw_label_outside(canvas, label, cards);
            }
        }
    }

    fn draw_label_outside(&self, canvas: &mut Canvas, label: &Label, cards: &[Rect]) {
        let others =
            cards.iter().filter(|other| **other != self.rect && other.width * other.height > 0.0);
        let others: Vec<_> = others.map(|other| other.grown(3.0)).collect();
        let sides = [SIDES[1], SIDES[0], SIDES[2], SIDES[3]];
        canvas.draw_avoiding(&others, &|canvas| {
            canvas.place_label_over_lines(None, &mut |canvas| {
                canvas.try_label_beside(label, self.rect, &sides)
            });
        });
    }
}
