//! Draws a gate (a circuit breaker, limit or pool): a bar across its wire, and beside it as much of its name, states and gauges as the wires leave room for.

use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::{Gate, Label, Style};

use super::canvas::{Canvas, Paint, Path};
use super::text;
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// Heights in ems: of a line of text, of a state, and of a gauge.
const LINE_HEIGHT: f64 = 1.3;
const STATE_HEIGHT: f64 = 1.7;
const GAUGE_HEIGHT: f64 = 2.0;

/// A form of a gate's heading: the lines of its name, above its states.
#[derive(Clone, Copy)]
struct Heading<'a> {
    name: &'a [String],
    states: &'a [Label],
    states_per_line: usize,
}

struct Painter<'a> {
    gate: &'a Gate,
    center: Point,
    /// Half the length of the bar.
    bar_half_length: f64,
    /// The width that is available on each side.
    available_width: f64,
}

/// Draws gates, given each wire's midpoint and length between the cards. Gates that reject calls are labelled first.
pub(super) fn draw(canvas: &mut Canvas, gates: &[(Prominence, (&Gate, Point, f64))]) {
    for &(prominence, placed) in gates {
        canvas.draw_mark(prominence, |canvas| Painter::new(canvas, placed).draw_bar(canvas));
    }
    for is_rejecting in [true, false] {
        for &(prominence, placed @ (gate, ..)) in gates {
            if (gate.style == Style::Bad) == is_rejecting && !gate.name.is_empty() {
                canvas.draw_mark(prominence, |canvas| {
                    Painter::new(canvas, placed).draw_labels(canvas);
                });
            }
        }
    }
}

impl<'a> Painter<'a> {
    fn new(canvas: &Canvas, (gate, center, length): (&'a Gate, Point, f64)) -> Self {
        let em = canvas.em;
        let is_vertical = canvas.is_vertical;
        let bar_half_length = canvas.token_radius() * if is_vertical { 1.2 } else { 1.7 };
        let available_width = if is_vertical {
            canvas.sheet.width / 2.0 - bar_half_length - em * 0.3 - 2.0
        } else {
            length - em * 0.5
        };
        Self { gate, center, bar_half_length, available_width }
    }

    /// The bar is shut while the gate rejects calls.
    fn draw_bar(&self, canvas: &mut Canvas) {
        let (style, opening) = match self.gate.style {
            Style::Bad => (Style::Bad, 0.0),
            Style::Waiting => (Style::Waiting, 0.35),
            Style::Plain => (Style::Idle, 0.7),
            style => (style, 0.7),
        };
        let em = canvas.em;
        let mut path = Path::default();
        let at = |part: f64| {
            if canvas.is_vertical {
                self.center.shifted(part * self.bar_half_length * 0.75, 0.0)
            } else {
                self.center.shifted(0.0, part * self.bar_half_length)
            }
        };
        for side in [-1.0, 1.0] {
            path.add_polyline(&[at(side * opening), at(side)]);
        }
        let bounds = Rect::around(at(-1.0), 2.0, 2.0).united(Rect::around(at(1.0), 2.0, 2.0));
        canvas.taken.push(bounds);
        canvas.stroke(Paint::Line(style), path, em * 0.45);
    }

    /// A free box on one side of the bar, with no wire between them. The side -1 is above, or left in a vertical figure.
    fn find_free_box(&self, canvas: &Canvas, size: Point, side: f64) -> Option<Rect> {
        let em = canvas.em;
        let offset = |across: f64, along: f64| {
            if canvas.is_vertical {
                self.center.shifted(side * (self.bar_half_length + em * 0.3 + across), along * 0.4)
            } else {
                self.center.shifted(along, side * (self.bar_half_length + em * 0.6 + across))
            }
        };
        let depth = if canvas.is_vertical { size.x } else { size.y };
        let dot = |across| Rect::around(offset(across, 0.0), 0.0, 0.0);
        let distances = [0.0, em, 2.0 * em, 3.0 * em].into_iter();
        let reachable = distances.take_while(|across| {
            size.x <= self.available_width && !canvas.is_crossed(dot(0.0).united(dot(*across)))
        });
        let centers = reachable.flat_map(|across| {
            [0.0, -1.5, 1.5, -3.0, 3.0].map(|along| offset(across + depth / 2.0, along * em))
        });
        centers
            .map(|center| Rect::around(center, size.x, size.y))
            .find(|rect| canvas.is_free(*rect, ""))
    }

    /// The boxes of a heading and of the gauges: on opposite sides of the wire, or else one above the other. `room` holds the free box
    /// for the gauges on the sides 1 and -1.
    fn find_free_boxes(
        &self,
        canvas: &Canvas,
        heading: Point,
        room: [Option<Rect>; 2],
    ) -> Option<[Rect; 2]> {
        let sides =
            [1.0, -1.0].into_iter().zip(room).filter_map(|(side, rect)| Some((side, rect?)));
        let opposite = |(side, gauges): (f64, Rect)| {
            Some([self.find_free_box(canvas, heading, -side)?, gauges])
        };
        let stacked = |(side, gauges): (f64, Rect)| {
            let size = Point::new(heading.x.max(gauges.width), heading.y + gauges.height);
            let rect = self.find_free_box(canvas, size, side)?;
            Some([
                Rect { height: heading.y, ..rect },
                Rect { y: rect.y + heading.y, height: gauges.height, ..rect },
            ])
        };
        sides.clone().find_map(opposite).or_else(|| sides.rev().find_map(stacked))
    }

    /// Draws the fullest form that no wire crosses. Only the smallest forms may hide a wire.
    fn draw_labels(&self, canvas: &mut Canvas) {
        let gate = self.gate;
        let name = canvas.label_font(Style::Plain).wrap(&gate.name, self.available_width);
        let current = gate.states.iter().position(|state| state.style != Style::Idle);
        let row = Heading { name: &name, states: &gate.states, states_per_line: 3 };
        let stack = Heading { states_per_line: 1, ..row };
        let short =
            Heading { states: current.map_or(&[], |index| &gate.states[index..=index]), ..row };
        let nameless = Heading { name: &[], ..short };
        let gauges = Point::new(
            self.available_width.min(canvas.em * 9.5),
            canvas.em * GAUGE_HEIGHT * gate.gauges.len() as f64,
        );
        let room = [1.0, -1.0].map(|side| self.find_free_box(canvas, gauges, side));
        let with_gauges = |canvas: &mut Canvas, heading: Heading<'_>| {
            let boxes = self.find_free_boxes(canvas, heading.size(canvas), room);
            boxes
                .inspect(|[above, below]| {
                    heading.draw(canvas, *above);
                    self.draw_gauges(canvas, Rect::around(below.center(), gauges.x, gauges.y));
                })
                .is_some()
        };
        let alone = |canvas: &mut Canvas, heading: Heading<'_>| {
            let size = heading.size(canvas);
            let rect =
                [-1.0, 1.0].into_iter().find_map(|side| self.find_free_box(canvas, size, side));
            rect.filter(|_| size.y > 0.0).inspect(|rect| heading.draw(canvas, *rect)).is_some()
        };
        let is_drawn = [row, stack, short].into_iter().any(|heading| with_gauges(canvas, heading))
            || [row, short].into_iter().any(|heading| alone(canvas, heading))
            || with_gauges(canvas, nameless);
        if !is_drawn {
            canvas.place_label_over_lines(None, &mut |canvas| {
                alone(canvas, short) || alone(canvas, nameless)
            });
        }
    }

    fn draw_gauges(&self, canvas: &mut Canvas, rect: Rect) {
        let em = canvas.em;
        for ((label, level), row) in self.gate.gauges.iter().zip(0..) {
            let line = Rect {
                height: em * LINE_HEIGHT,
                ..rect.shifted(0.0, f64::from(row) * em * GAUGE_HEIGHT)
            };
            if canvas.try_draw_label(label, (line, Anchor::Middle)) {
                let track = Rect::new(line.x + em * 0.5, line.bottom(), rect.width - em, em * 0.36);
                canvas.draw_rect(Paint::Class("f-tray"), track, em * 0.18);
                let filled = Rect { width: track.width * level.clamp(0.0, 1.0), ..track };
                canvas.draw_rect(Paint::Solid(label.style), filled, em * 0.18);
            }
        }
        canvas.taken.push(rect);
    }
}

impl Heading<'_> {
    fn name_height(self, canvas: &Canvas) -> f64 {
        canvas.em * LINE_HEIGHT * self.name.len() as f64
    }

    fn size(self, canvas: &Canvas) -> Point {
        let lines = self.states.chunks(self.states_per_line);
        let height = self.name_height(canvas) + canvas.em * STATE_HEIGHT * lines.len() as f64;
        let name_width = canvas.label_font(Style::Plain).max_line_width(self.name);
        Point::new(lines.map(|line| states_width(canvas, line)).fold(name_width, f64::max), height)
    }

    fn draw(self, canvas: &mut Canvas, rect: Rect) {
        let em = canvas.em;
        let name = Rect { height: self.name_height(canvas), ..rect };
        canvas.draw_text_lines(
            canvas.label_font(Style::Plain),
            "f-text",
            (name, Anchor::Middle),
            self.name,
        );
        for (line, row) in self.states.chunks(self.states_per_line).zip(0..) {
            let x = rect.center().x - states_width(canvas, line) / 2.0;
            let mut cell = Rect::new(
                x,
                name.bottom() + f64::from(row) * em * STATE_HEIGHT,
                0.0,
                em * STATE_HEIGHT,
            );
            for state in line.chunks(1) {
                cell.x = cell.right();
                cell.width = states_width(canvas, state);
                draw_state(canvas, &state[0], cell.grown(-em * 0.1));
            }
        }
        canvas.taken.push(rect);
    }
}

fn states_width(canvas: &Canvas, states: &[Label]) -> f64 {
    let padding = canvas.em * if canvas.is_vertical { 0.7 } else { 1.4 };
    states.iter().map(|state| canvas.label_font(Style::Plain).width(&state.text) + padding).sum()
}

fn draw_state(canvas: &mut Canvas, state: &Label, rect: Rect) {
    let (paint, class) = match state.style {
        Style::Idle => (Paint::Class("f-tray"), text::color_class(Style::Idle)),
        // White text would be illegible on the amber of shapes.
        Style::Waiting => (Paint::Class("f-text-busy"), "f-text-inverse"),
        style => (Paint::Solid(style), "f-text-inverse"),
    };
    canvas.draw_rect(paint, rect, rect.height * 0.3);
    canvas.draw_text(
        canvas.label_font(Style::Plain),
        class,
        (rect.center(), Anchor::Middle),
        rect.width,
        &state.text,
    );
}
