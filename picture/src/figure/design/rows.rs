//! The rows within a design's card: saga steps, replicas, and the links between those.

use netsplit_replay::figures::design::{Presence, Replica, StepRow};
use netsplit_replay::figures::drawing::{Label, Style};

use super::cards::CardPainter;
use super::notes::Notes;
use crate::figure::canvas::{Canvas, Paint, Path};
use crate::figure::text::{Font, color_class};
use crate::figure::wires::curve_path;
use crate::geometry::{Point, Rect};
use crate::layout::Track;
use crate::scene::Anchor;

const CORNER: f64 = 6.0;
const ABSENT: Paint = Paint::Class("f-row is-missing");

pub(crate) fn row_paint(style: Style) -> Paint {
    Paint::Class(match style {
        Style::Waiting => "f-row is-busy",
        Style::Bad => "f-row is-bad",
        _ => "f-row",
    })
}

pub(super) fn draw_step_number(canvas: &mut Canvas, step: &StepRow, center: Point) {
    canvas.draw_circle(Paint::Class("p-knob"), center, canvas.em * 0.7);
    let font = Font { size: 12.0, is_bold: step.number < 10 };
    canvas.draw_text(
        font,
        "f-text-inverse",
        (center, Anchor::Middle),
        canvas.em * 2.0,
        &step.number.to_string(),
    );
}

/// Strikes out the lines of text from the index `first` on.
pub(crate) fn strike_out(canvas: &mut Canvas, first: usize, style: Style) {
    let mut path = Path::default();
    for text in &canvas.texts[first..] {
        path.add_polyline(
            &[text.x - 2.0, text.right() + 2.0].map(|x| Point::new(x, text.center().y)),
        );
    }
    canvas.stroke(Paint::Line(style), path, 1.5);
}

impl CardPainter<'_> {
    pub(super) fn draw_steps(&self, canvas: &mut Canvas) {
        let design = &self.card.design;
        for (step, row) in design.steps.iter().zip(&self.plan.steps) {
            let row = self.placed(*row);
            let (paint, class) = match (step.has_undo, step.is_changed) {
                (_, true) => (Paint::Class("f-row is-changed"), color_class(Style::Active)),
                (true, false) => (row_paint(Style::Plain), "p-live"),
                (false, false) => (ABSENT, "p-live"),
            };
            canvas.draw_rect(paint, row, CORNER);
            if design.steps.len() > 1 {
                draw_step_number(canvas, step, Point::new(row.x + canvas.em * 1.1, row.center().y));
            }
            let text = row.shifted(self.density.padding() + self.content.step_indent(), 0.0);
            let lines = self.content.step_block(step, row.width).lines;
            let font = if step.has_undo {
                self.density.font()
            } else {
                self.emphasised(&lines, row.right() - text.x - 3.0)
            };
            canvas.draw_text_lines(font, class, (text, Anchor::Start), &lines);
        }
    }

    /// The room for the two texts of a replica's row.
    fn text_room(&self, row: &Rect) -> f64 {
        row.width - 2.2 * self.density.padding()
    }

    /// The rank and place of a replica.
    fn detail(&self, replica: &Replica) -> String {
        let ranks = &self.card.design.ranks;
        let rank = match replica.leads {
            Some(true) if ranks[0].is_empty() => "leader",
            Some(leads) => &ranks[usize::from(!leads)],
            None => "",
        };
        self.content.replica_detail(replica, rank)
    }

    /// The text at the right of a row if it has room for the replica's state. A leader keeps its rank, and so may need another row.
    fn stated(&self, replica: &Replica, row: &Rect) -> Option<String> {
        let font = self.density.font();
        let state = Some(&replica.state.text).filter(|text| !text.is_empty())?;
        let detail = self.detail(replica);
        let both = (!detail.is_empty()).then(|| format!("{detail} \u{b7} {state}"));
        let alone = (replica.leads != Some(true)).then(|| state.clone());
        both.into_iter()
            .chain(alone)
            .find(|text| font.width(&replica.short_name) + font.width(text) <= self.text_room(row))
    }

    /// The states of the replicas and links that have no room at their own part.
    pub(super) fn displaced_states(&self) -> Vec<Label> {
        let design = &self.card.design;
        let rows = design.replicas.iter().zip(&self.plan.replicas);
        let crowded = rows.filter(|(replica, row)| {
            !replica.state.text.is_empty() && self.stated(replica, row).is_none()
        });
        let crowded: Vec<_> = crowded.map(|(replica, _)| replica).collect();
        let states = crowded.chunk_by(|replica, next| replica.state == next.state).map(|group| {
            let Replica { short_name, state, .. } = group[0];
            let subject = match group.len() {
                1 => format!("{short_name}:"),
                count if count == design.replicas.len() => "all:".to_owned(),
                count => format!("{count} of {}:", design.replicas.len()),
            };
            Label { text: format!("{subject} {}", state.text), ..*state }
        });
        let undrawn = design
            .links
            .iter()
            .skip(self.plan.links.len())
            .filter(|link| !link.condition.is_empty());
        let links = undrawn.map(|link| {
            let [from, to] = link.ends.map(|end| &design.replicas[end as usize].short_name);
            Label {
                style: Style::Waiting,
                text: format!("{from} \u{2194} {to}: {}", link.condition),
            }
        });
        states.chain(links).collect()
    }

    pub(super) fn draw_replicas(&self, canvas: &mut Canvas) {
        let font = self.density.font();
        let rows = self.card.design.replicas.iter().zip(&self.plan.replicas);
        let fits = |replica: &Replica, row: &Rect, text: &str| {
            font.width(&replica.name) + font.width(text) <= self.text_room(row)
        };
        let has_names = rows.clone().all(|(replica, row)| {
            fits(replica, row, &self.stated(replica, row).unwrap_or_else(|| self.detail(replica)))
        });
        for (replica, row) in rows {
            let row = self.placed(*row);
            let is_absent = replica.presence == Presence::Absent;
            let style = if is_absent { Style::Idle } else { replica.state.style };
            canvas.draw_rect(
                if is_absent { ABSENT } else { row_paint(style) },
                row,
                CORNER.min(row.height / 4.0),
            );
            if !is_absent {
                canvas.targets.add_replica(replica.id.clone(), replica.name.clone(), row);
            }
            let class = if style == Style::Plain { "p-live" } else { color_class(style) };
            let mut name = (&replica.short_name, (row.center(), Anchor::Middle));
            if !self.card.design.is_crowded {
                let state = self.stated(replica, &row);
                let text = [state.clone().unwrap_or_else(|| self.detail(replica))];
                let inner = Rect::around(
                    row.center(),
                    row.width - 1.6 * self.density.padding(),
                    row.height,
                );
                let shown = if has_names { &replica.name } else { &replica.short_name };
                name = (shown, (Point::new(inner.x, row.center().y), Anchor::Start));
                let room = self.text_room(&row) - font.width(shown);
                let (font, style) = if state.is_some() {
                    (self.emphasised(&text, room), style)
                } else {
                    (font, Style::Plain)
                };
                canvas.draw_text(
                    font,
                    color_class(style),
                    (Point::new(inner.right(), row.center().y), Anchor::End),
                    room,
                    &text[0],
                );
            } else if replica.leads == Some(true) {
                canvas.draw_rect(Paint::Line(Style::Good), row.grown(1.0), CORNER);
            }
            let first_line = canvas.texts.len();
            if row.height >= font.size {
                canvas.draw_text(font, class, name.1, row.width, name.0);
            }
            if replica.presence == Presence::Down {
                strike_out(canvas, first_line, style);
            }
        }
    }

    pub(super) fn draw_links(&self, canvas: &mut Canvas, notes: &mut Notes) {
        let design = &self.card.design;
        let font = self.density.font();
        for (link, (corners, label)) in design.links.iter().zip(&self.plan.links) {
            let corners: Vec<_> =
                corners.iter().map(|corner| corner.shifted(self.rect.x, self.rect.y)).collect();
            let path = curve_path(&Track::through(&corners).curve);
            let paint = match link.condition.is_empty() {
                _ if link.is_cut => Paint::Class("f-cut"),
                true => Paint::Line(Style::Network),
                false => Paint::Line(Style::Waiting),
            };
            canvas.stroke(paint, path.clone(), 2.0);
            let [from, to] = link.ends.map(|end| &design.replicas[end as usize]);
            let label = self.placed(*label);
            canvas.targets.add_connection((&from.id, &from.name), (&to.id, &to.name), path.0);
            canvas.targets.add_connection_label((&from.id, &from.name), (&to.id, &to.name), label);
            canvas.targets.raise_last_connection();
            let mut condition = [link.condition.clone()];
            if font.max_line_width(&condition) > label.width {
                condition = [notes.add(
                    Style::Waiting,
                    &format!("{} \u{2194} {}", from.name, to.name),
                    &link.condition,
                )];
            }
            let is_below = corners.iter().all(|corner| corner.y < label.y);
            let anchor = if is_below { Anchor::Middle } else { Anchor::Start };
            let line = Rect { height: label.height / 2.0, ..label };
            let first = if is_below || !link.condition.is_empty() { line } else { label };
            let (style, text) = if link.is_cut {
                (Style::Bad, "partition")
            } else {
                (Style::Network, link.latency.as_str())
            };
            canvas.draw_text_lines(font, color_class(style), (first, anchor), &[text.to_owned()]);
            canvas.draw_text_lines(
                self.emphasised(&condition, label.width),
                color_class(Style::Waiting),
                (line.shifted(0.0, line.height), anchor),
                &condition,
            );
        }
    }
}
