//! The diagram's legend.

use netsplit_replay::figures::drawing::{Style, Wire};

use crate::curve::{Curve, s_curve};
use crate::figure::canvas::Canvas;
use crate::figure::design::rows::{row_paint, strike_out};
use crate::figure::symbols;
use crate::figure::text::color_class;
use crate::figure::wires::Strokes;
use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Scene};

/// The row height and the width of the symbol column, in pixels.
const ROW_SIZE: (f64, f64) = (28.0, 46.0);

/// The width of the legend in pixels.
const WIDTH: f64 = 300.0;

#[derive(Clone, Copy)]
enum Symbol {
    Call,
    Event,
    Partition,
    Message(Style),
    Replica(Style),
}

const ROWS: [(Symbol, &str); 11] = [
    (Symbol::Call, "call"),
    (Symbol::Event, "events to or from a broker"),
    (Symbol::Partition, "network partition"),
    (Symbol::Message(Style::Active), "request in flight"),
    (Symbol::Message(Style::Repeat), "retry or hedge in flight"),
    (Symbol::Message(Style::Network), "message of a protocol"),
    (Symbol::Message(Style::Good), "successful response"),
    (Symbol::Message(Style::Bad), "error response"),
    (Symbol::Replica(Style::Plain), "healthy replica"),
    (Symbol::Replica(Style::Waiting), "degraded: errors, slow or paused"),
    (Symbol::Replica(Style::Bad), "down"),
];

/// Draws a legend of every diagram symbol, one per row.
pub fn key() -> Scene {
    let mut canvas = Canvas::new(WIDTH, ROW_SIZE.0 * ROWS.len() as f64, 13.0);
    let mut strokes = Strokes::default();
    for ((symbol, text), row) in ROWS.into_iter().zip(0..) {
        let at = Point::new(ROW_SIZE.1 / 2.0, ROW_SIZE.0 * (f64::from(row) + 0.5));
        match symbol {
            Symbol::Message(style) => symbols::draw_status_disc(&mut canvas, style, at, 7.0),
            Symbol::Replica(style) => {
                canvas.draw_rect(row_paint(style), Rect::around(at, 32.0, 20.0), 5.0);
                let line = canvas.texts.len();
                canvas.draw_text(
                    canvas.label_font(Style::Plain),
                    color_class(style),
                    (at, Anchor::Middle),
                    32.0,
                    "1",
                );
                if style == Style::Bad {
                    strike_out(&mut canvas, line, style);
                }
            }
            Symbol::Call | Symbol::Event | Symbol::Partition => {
                let wire = Wire {
                    is_event: matches!(symbol, Symbol::Event),
                    is_cut: matches!(symbol, Symbol::Partition),
                    ..Wire::default()
                };
                let curve =
                    Curve::new(vec![s_curve(at.shifted(-18.0, 0.0), at.shifted(16.0, 0.0))]);
                strokes.add(&wire, &curve, (canvas.em, 2.0), true);
            }
        }
        let start = (Point::new(ROW_SIZE.1, at.y), Anchor::Start);
        canvas.draw_text(
            canvas.label_font(Style::Plain),
            "f-text",
            start,
            WIDTH - ROW_SIZE.1,
            text,
        );
    }
    strokes.draw(&mut canvas);
    canvas.finish(format!("Diagram legend: {}", ROWS.map(|(_, text)| text).join("; "))).0
}
