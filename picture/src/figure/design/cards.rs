//! The card of a node in a design: its name, its role, and the faults that have no replica's row.

use netsplit_replay::figures::design::Involvement;
use netsplit_replay::figures::drawing::{Card, Drawing, Label, Style};

use super::notes::Notes;
use super::rows::{draw_step_number, row_paint, strike_out};
use crate::diagram::EXTERNAL;
use crate::figure::canvas::{Canvas, Paint, Path};
use crate::figure::cells;
use crate::figure::targets::add_tooltip;
use crate::figure::text::{Font, color_class};
use crate::geometry::{Point, Rect};
use crate::layout::Placement;
use crate::layout::design::{BADGE_WIDTH, CardContent, CardPlan, Density, DesignPlan};
use crate::scene::Anchor;

const CORNER: f64 = 10.0;
const PILL_CORNER: f64 = 20.0;

pub(super) struct CardPainter<'a> {
    pub card: &'a Card,
    pub content: CardContent<'a>,
    pub plan: &'a CardPlan,
    pub rect: Rect,
    pub density: Density,
}

/// A fault in its box.
struct StatusRow {
    style: Style,
    lines: Vec<String>,
    rect: Rect,
}

impl<'a> CardPainter<'a> {
    pub(super) fn new(
        drawing: &'a Drawing,
        placement: &Placement,
        plan: &'a DesignPlan,
        index: usize,
    ) -> Self {
        let card = &drawing.cards[index];
        let content = CardContent::new(card, plan.density, plan.has_bands);
        Self {
            card,
            content,
            plan: &plan.cards[index],
            rect: placement.cards[index],
            density: plan.density,
        }
    }

    /// A part of the plan on the sheet.
    pub(super) fn placed(&self, part: Rect) -> Rect {
        part.shifted(self.rect.x, self.rect.y)
    }

    /// Returns the bottom of the card, which its faults may have lowered.
    pub(super) fn draw(&self, canvas: &mut Canvas, notes: &mut Notes) -> f64 {
        let card = self.card;
        let statuses = self.status_rows(canvas, notes);
        let bottom = statuses
            .iter()
            .filter(|row| row.rect.center().y > self.rect.bottom() + 1.0)
            .map(|row| row.rect.bottom() + self.density.row_gap() + 2.0)
            .fold(self.rect.bottom(), f64::max);
        let rect = Rect { height: bottom - self.rect.y, ..self.rect };
        let corner = if card.design.is_external {
            PILL_CORNER.min(self.rect.height / 2.0)
        } else {
            CORNER.min(self.rect.height / 4.0)
        };
        canvas.draw_rect(Paint::Class(self.class()), rect, corner);
        canvas.taken.push(rect);
        canvas.targets.add_process((&card.id, &card.name.text), rect, corner);
        add_tooltip(&mut canvas.targets.processes, &card.name.text, &card.design.tooltip);
        if !card.design.close_up.is_empty() {
            let has_backlog = card.kind == "broker" && card.design.load.is_some();
            canvas.targets.add_close_up(
                &card.design.close_up,
                Point::new(rect.right() - 7.0, rect.y),
                has_backlog,
            );
        }
        self.draw_header(canvas);
        self.draw_load(canvas);
        self.draw_steps(canvas);
        for (cell, rect) in self.content.cells().iter().zip(&self.plan.cells) {
            cells::draw(canvas, cell, &card.name.text, self.placed(*rect));
        }
        self.draw_links(canvas, notes);
        self.draw_replicas(canvas);
        for StatusRow { style, lines, rect } in statuses {
            canvas.draw_rect(row_paint(style), rect, 6.0);
            canvas.draw_text_lines(
                self.emphasised(&lines, rect.width - 6.0),
                color_class(style),
                (rect, Anchor::Middle),
                &lines,
            );
        }
        bottom
    }

    /// Only the card of an incident is tinted, and only while it lasts.
    fn class(&self) -> &'static str {
        let Card { design, status, is_down, .. } = self.card;
        let is_degraded = |label: &Label| label.style == Style::Waiting;
        let has_fault = design.conditions.iter().any(is_degraded)
            || design.replicas.is_empty() && is_degraded(status);
        match design.involvement {
            _ if *is_down && status.style == Style::Idle => "f-card is-harmless",
            _ if *is_down => "f-card is-down",
            _ if design.is_changed => "f-card is-changed",
            Involvement::Incident if has_fault => "f-card is-incident",
            Involvement::Incident | Involvement::OnPath if design.is_external => {
                "f-card is-on-path is-external"
            }
            Involvement::Incident | Involvement::OnPath => "f-card is-on-path",
            Involvement::None if design.is_external => "f-card is-design is-external",
            Involvement::None if design.is_compact => "f-card is-compact",
            Involvement::None => "f-card is-design",
        }
    }

    /// A bold font if the lines then fit.
    pub(super) fn emphasised(&self, lines: &[String], width: f64) -> Font {
        let bold = Font { is_bold: true, ..self.density.font() };
        Font { is_bold: bold.max_line_width(lines) <= width, ..bold }
    }

    fn draw_header(&self, canvas: &mut Canvas) {
        let card = self.card;
        let em = canvas.em;
        let title = self.placed(self.plan.title);
        let badge = Point::new(title.x + em * 0.65, title.center().y);
        let kind = if card.design.is_external { EXTERNAL } else { &card.kind };
        if let [step] = &card.design.steps[..] {
            draw_step_number(canvas, step, badge);
        } else if let Some(outline) = crate::diagram::scaled_outline(kind, badge, em / 12.0) {
            canvas.draw_path(Paint::Class("p-icon"), Path(outline));
        }
        let name =
            Rect { x: title.x + BADGE_WIDTH * em, width: title.width - BADGE_WIDTH * em, ..title };
        let has_failed = card.is_down && card.status.style != Style::Idle;
        let first_line = canvas.texts.len();
        let class = match self.content.is_muted() {
            _ if has_failed => color_class(Style::Bad),
            true => color_class(Style::Plain),
            false => "p-live",
        };
        canvas.draw_text_lines(
            self.content.name_font(),
            class,
            (name, Anchor::Start),
            &self.content.title_lines(title),
        );
        if card.is_down && card.design.replicas.is_empty() {
            strike_out(canvas, first_line, card.status.style);
        }
        let role = self.placed(self.plan.role);
        let lines = self.content.role_block(role.width).lines;
        // A value may be a character longer than the room that was reserved for it.
        let room = Rect { width: role.width + em, ..role };
        let place = if self.plan.role == self.plan.title {
            (role, Anchor::End)
        } else {
            (room, Anchor::Start)
        };
        let style = if card.design.has_new_role { Style::Active } else { Style::Plain };
        canvas.draw_text_lines(self.density.font(), color_class(style), place, &lines);
    }

    /// The card's faults, and then its load if that has room too. Faults without room become one note.
    fn status_rows(&self, canvas: &Canvas, notes: &mut Notes) -> Vec<StatusRow> {
        let mut labels = [self.card.design.conditions.clone(), self.displaced_states()].concat();
        let required = labels.len();
        let is_problem =
            |note: &&Label| matches!(note.style, Style::Bad | Style::Waiting | Style::Repeat);
        labels.extend(
            self.card.design.busy.iter().chain(self.card.notes.iter().find(is_problem)).cloned(),
        );
        for count in (required..=labels.len()).rev() {
            let rows = self.stack(&labels[..count]);
            if rows.iter().all(|row| self.has_room(canvas, row, count > required)) {
                return rows;
            }
        }
        let texts: Vec<_> = labels[..required].iter().map(|label| label.text.as_str()).collect();
        let style = labels[0].style;
        let text = notes.add(style, &self.card.name.text, &texts.join(", "));
        let mut rows = self.stack(&[Label { style, text }]);
        if !self.has_room(canvas, &rows[0], false) {
            let corner = Point::new(self.rect.right() - canvas.em * 1.6, self.rect.bottom());
            rows[0].rect = Rect::around(corner, canvas.em * 2.4, canvas.em * 1.1);
        }
        rows
    }

    /// Puts one label beside the name if it fits there, and the others in rows that lengthen the card.
    fn stack(&self, labels: &[Label]) -> Vec<StatusRow> {
        let density = self.density;
        let font = density.font();
        let padding = density.padding();
        let mut aside = self.plan.aside.map(|aside| self.placed(aside));
        let mut y = self.rect.bottom() - padding + density.row_gap();
        let row = |label: &Label| {
            let width = font.width(&label.text);
            if let Some(room) = aside.take_if(|room| width + padding <= room.width) {
                let rect =
                    Rect { width: room.width.min(width * 1.12 + 2.0 * padding), ..room }.grown(1.0);
                return StatusRow { style: label.style, lines: vec![label.text.clone()], rect };
            }
            let inner = self.rect.width - 2.0 * padding;
            let clauses = label.text.split_inclusive(|letter| letter == ',' && width > inner - 2.0);
            let lines: Vec<_> = clauses.flat_map(|clause| font.wrap(clause, inner - 2.0)).collect();
            let height = density.row_height() + font.line_height() * (lines.len() as f64 - 1.0);
            let rect = Rect::new(self.rect.x + padding, y, inner, height);
            y = rect.bottom() + density.row_gap();
            StatusRow { style: label.style, lines, rect }
        };
        labels.iter().map(row).collect()
    }

    /// True if the card can grow around a row without meeting anything but the wires that leave its bottom.
    fn has_room(&self, canvas: &Canvas, row: &StatusRow, must_fit_sheet: bool) -> bool {
        let bottom = row.rect.bottom() + self.density.row_gap() + 3.0;
        let growth = Rect {
            y: self.rect.bottom() + 0.5,
            height: bottom - self.rect.bottom() - 0.5,
            ..self.rect
        };
        let is_crossed = |ends: &[Point; 2]| {
            let is_exit =
                (ends[0].x - ends[1].x).abs() < 0.1 && ends[0].y.max(ends[1].y) >= bottom - 1.0;
            !is_exit && crate::figure::clearance::crosses(*ends, growth)
        };
        self.density.font().max_line_width(&row.lines) <= row.rect.width
            && (row.rect.bottom() < self.rect.bottom()
                || (!must_fit_sheet || bottom < canvas.sheet.height)
                    && !canvas.taken.iter().any(|other| other.overlaps(&growth))
                    && !canvas.segments.iter().any(is_crossed))
    }
}
