//! Draws a gate (a circuit breaker, limit or pool): a bar across its wire, with the name and states on one side, and counts and timers on the other.

use netsplit_model::internal::drawing::{Gate, Label, Style};

use super::canvas::{Canvas, Paint, Path};
use super::text::{self, Font};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// Heights in ems: of a line of text, of a state, and of a gauge.
const LINE_HEIGHT: f64 = 1.3;
const STATE_HEIGHT: f64 = 1.7;
const GAUGE_HEIGHT: f64 = 2.0;

struct Painter<'a> {
    canvas: &'a mut Canvas,
    gate: &'a Gate,
    center: Point,
    /// Half the length of the bar.
    bar_half_length: f64,
    /// The width that is available on each side.
    available_width: f64,
}

/// Draws gates, given each wire's midpoint and length between the cards. Gates that reject calls are labelled first.
pub(super) fn draw(canvas: &mut Canvas, gates: &[(&Gate, Point, f64)]) {
    for placed in gates {
        Painter::new(canvas, *placed).draw_bar();
    }
    for is_rejecting in [true, false] {
        for placed @ (gate, ..) in gates {
            if (gate.style == Style::Bad) == is_rejecting && !gate.name.is_empty() {
                let mut painter = Painter::new(canvas, *placed);
                let heading = painter.draw_heading();
                painter.draw_gauges(heading);
            }
        }
    }
}

impl<'a> Painter<'a> {
    fn new(canvas: &'a mut Canvas, (gate, center, length): (&'a Gate, Point, f64)) -> Self {
        let em = canvas.em;
        let is_vertical = canvas.is_vertical;
        let bar_half_length = canvas.token_radius() * if is_vertical { 1.2 } else { 1.7 };
        let available_width = if is_vertical {
            canvas.sheet.width / 2.0 - bar_half_length - em * 0.3 - 2.0
        } else {
            length - em * 0.5
        };
        Self { canvas, gate, center, bar_half_length, available_width }
    }

    /// The bar is shut while the gate rejects calls.
    fn draw_bar(&mut self) {
        let (style, opening) = match self.gate.style {
            Style::Bad => (Style::Bad, 0.0),
            Style::Waiting => (Style::Waiting, 0.35),
            Style::Plain => (Style::Idle, 0.7),
            style => (style, 0.7),
        };
        let em = self.canvas.em;
        let mut path = Path::default();
        let at = |part: f64| {
            if self.canvas.is_vertical {
                self.center.shifted(part * self.bar_half_length * 0.75, 0.0)
            } else {
                self.center.shifted(0.0, part * self.bar_half_length)
            }
        };
        for side in [-1.0, 1.0] {
            path.add_polyline(&[at(side * opening), at(side)]);
        }
        let bounds = Rect::around(at(-1.0), 2.0, 2.0).united(Rect::around(at(1.0), 2.0, 2.0));
        self.canvas.taken.push(bounds);
        self.canvas.stroke(Paint::Line(style), path, em * 0.45);
    }

    /// A free box on the preferred side of the wire, or else on the other. The side -1 is above, or left in a vertical figure.
    fn find_free_box(&self, width: f64, height: f64, side: f64) -> Option<Rect> {
        let em = self.canvas.em;
        let boxes = [side, -side].map(|side| {
            let center = if self.canvas.is_vertical {
                self.center.shifted(side * (self.bar_half_length + em * 0.3 + width / 2.0), 0.0)
            } else {
                self.center.shifted(0.0, side * (self.bar_half_length + em * 0.6 + height / 2.0))
            };
            Rect::around(center, width, height)
        });
        boxes
            .into_iter()
            .find(|rect| width <= self.available_width && self.canvas.is_free(*rect, ""))
    }

    /// Draws the name above the states. Depending on the space, the states form a row or a stack, or only the current state is shown.
    fn draw_heading(&mut self) -> Option<Rect> {
        let em = self.canvas.em;
        let font = self.canvas.label_font(Style::Plain);
        let gate = self.gate;
        let padding = em * if self.canvas.is_vertical { 0.7 } else { 1.4 };
        let width_of = |state: &Label| font.width(&state.text) + padding;
        let current = gate.states.iter().position(|state| state.style != Style::Idle);
        let current = current.map_or(&[][..], |index| &gate.states[index..=index]);
        let name = font.wrap(&gate.name, self.available_width);
        let name_height = em * LINE_HEIGHT * name.len() as f64;
        for (states, per_line, top) in [
            (&gate.states[..], 3, name_height),
            (&gate.states[..], 1, name_height),
            (current, 1, name_height),
            (current, 1, 0.0),
        ] {
            let lines =
                states.chunks(per_line).map(|line| (line, line.iter().map(width_of).sum::<f64>()));
            let width = lines
                .clone()
                .map(|(_, width)| width)
                .fold(font.max_line_width(&name) * f64::from(top > 0.0), f64::max);
            let Some(rect) =
                self.find_free_box(width, top + em * STATE_HEIGHT * lines.len() as f64, -1.0)
            else {
                continue;
            };
            if top > 0.0 {
                self.canvas.draw_text_lines(
                    font,
                    "f-text",
                    (Rect { height: top, ..rect }, Anchor::Middle),
                    &name,
                );
            }
            for ((line, width), row) in lines.zip(0..) {
                let mut cell = Rect::new(
                    rect.center().x - width / 2.0,
                    rect.y + top + f64::from(row) * em * STATE_HEIGHT,
                    0.0,
                    em * STATE_HEIGHT,
                );
                for state in line {
                    (cell.x, cell.width) = (cell.right(), width_of(state));
                    self.draw_state(font, state, cell.grown(-em * 0.1));
                }
            }
            self.canvas.taken.push(rect);
            return Some(rect);
        }
        None
    }

    fn draw_state(&mut self, font: Font, state: &Label, rect: Rect) {
        let (paint, class) = match state.style {
            Style::Idle => (Paint::Class("f-tray"), text::color_class(Style::Idle)),
            // White text would be illegible on the amber of shapes.
            Style::Waiting => (Paint::Class("f-text-busy"), "f-text-inverse"),
            style => (Paint::Solid(style), "f-text-inverse"),
        };
        self.canvas.draw_rect(paint, rect, rect.height * 0.3);
        self.canvas.draw_text(
            font,
            class,
            (rect.center(), Anchor::Middle),
            rect.width,
            &state.text,
        );
    }

    /// Draws the gauges across the wire from the heading, or else beyond the heading.
    fn draw_gauges(&mut self, heading: Option<Rect>) {
        let em = self.canvas.em;
        let gauges = &self.gate.gauges;
        let width = self.available_width.min(em * 9.5);
        let height = em * GAUGE_HEIGHT * gauges.len() as f64;
        let fallback_box = heading.map(|heading| {
            let side = (heading.center().y - self.center.y).signum();
            let distance = f64::midpoint(heading.height, height) + 1.0;
            Rect::around(heading.center().shifted(0.0, side * distance), width, height)
        });
        let fallback_box = fallback_box.filter(|rect| self.canvas.is_free(*rect, ""));
        let Some(rect) = self.find_free_box(width, height, 1.0).or(fallback_box) else {
            return;
        };
        for ((label, level), row) in gauges.iter().zip(0..) {
            let line = Rect {
                height: em * LINE_HEIGHT,
                ..rect.shifted(0.0, f64::from(row) * em * GAUGE_HEIGHT)
            };
            if self.canvas.try_draw_label(label, (line, Anchor::Middle)) {
                let track = Rect::new(line.x + em * 0.5, line.bottom(), width - em, em * 0.36);
                self.canvas.draw_rect(Paint::Class("f-tray"), track, em * 0.18);
                let filled = Rect { width: track.width * level.clamp(0.0, 1.0), ..track };
                self.canvas.draw_rect(Paint::Solid(label.style), filled, em * 0.18);
            }
        }
        self.canvas.taken.push(rect);
    }
}
