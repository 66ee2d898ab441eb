//! The diagram's legend.

use netsplit_replay::internal::drawing::{Label, Style, Wire};

use crate::curve::{Curve, s_curve};
use crate::figure::canvas::Canvas;
use crate::figure::wires::Strokes;
use crate::figure::{replicas, rows, symbols};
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
    Leader,
}

const ROWS: [(Symbol, &str); 12] = [
    (Symbol::Call, "call"),
    (Symbol::Event, "events to or from a broker"),
    (Symbol::Partition, "network partition"),
    (Symbol::Message(Style::Active), "request in flight"),
    (Symbol::Message(Style::Repeat), "retry or hedge in flight"),
    (Symbol::Message(Style::Network), "message of a protocol"),
    (Symbol::Message(Style::Good), "successful response"),
    (Symbol::Message(Style::Bad), "error response"),
    (Symbol::Replica(Style::Good), "healthy replica"),
    (Symbol::Leader, "leader"),
    (Symbol::Replica(Style::Waiting), "paused, slow or starting"),
    (Symbol::Replica(Style::Bad), "down, or returning errors"),
];

/// Draws a legend of every diagram symbol, one per row.
pub fn key() -> Scene {
    let mut canvas = Canvas::new(WIDTH, ROW_SIZE.0 * ROWS.len() as f64, 13.0);
    let mut strokes = Strokes::default();
    for ((symbol, text), row) in ROWS.into_iter().zip(0..) {
        let at = Point::new(ROW_SIZE.1 / 2.0, ROW_SIZE.0 * (f64::from(row) + 0.5));
        let chip = |style| Label { style, text: "1".to_owned() };
        match symbol {
            Symbol::Message(style) => symbols::draw_status_disc(&mut canvas, style, at, 7.0),
            Symbol::Replica(style) => {
                rows::draw_chip(&mut canvas, &chip(style), Rect::around(at, 17.0, 17.0));
            }
            Symbol::Leader => {
                replicas::draw_leader(
                    &mut canvas,
                    &chip(Style::Good),
                    Rect::around(at, 17.0, 17.0),
                );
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
