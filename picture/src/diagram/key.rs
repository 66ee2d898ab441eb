//! The diagram's legend.

use netsplit_base::frame::{Kind, ProcessFrame};

use super::{impairment, message, process};
use crate::geometry::Point;
use crate::lettering::Face;
use crate::scene::{Anchor, Element, Scene};

/// The row height and the width of the symbol column, in pixels.
const ROW_SIZE: (f64, f64) = (36.0, 46.0);

/// The width of the legend in pixels.
const WIDTH: f64 = 300.0;

type DrawSymbol = Box<dyn Fn(Point) -> Vec<Element>>;

/// Draws a legend of every diagram symbol, one per row.
pub fn key() -> Scene {
    let rows = rows();
    let mut scene = Scene::new("p-key", WIDTH, ROW_SIZE.0 * rows.len() as f64);
    let labels: Vec<_> = rows.iter().map(|(label, _)| *label).collect();
    scene.label = format!("Diagram legend: {}", labels.join("; "));
    for (index, (label, draw_symbol)) in rows.into_iter().enumerate() {
        let at = Point::new(ROW_SIZE.1 / 2.0, ROW_SIZE.0 * (index as f64 + 0.5));
        scene.elements.extend(draw_symbol(at));
        let at = Point::new(ROW_SIZE.1, at.y + 4.5);
        scene.push(Element::words("", Face::Detail, at, Anchor::Start, label));
    }
    scene
}

fn rows() -> Vec<(&'static str, DrawSymbol)> {
    let message = |kind: &'static str| -> DrawSymbol {
        Box::new(move |at| vec![message::message_marker(kind, at)])
    };
    let process = |status: &'static str, queued, utilisation| -> DrawSymbol {
        let state = ProcessFrame {
            status: status.to_owned(),
            queued,
            utilisation,
            ..ProcessFrame::default()
        };
        Box::new(move |at| process::draw_unnumbered(at, &state))
    };
    let impairment_icon =
        |kind| -> DrawSymbol { Box::new(move |at| impairment::draw_icon(kind, at)) };
    vec![
        ("read request in flight", message("read")),
        ("write request in flight", message("write")),
        ("retry or hedge in flight", message("retry")),
        ("successful response", message("success")),
        ("error response", message("failure")),
        ("running; the arc shows thread utilisation", process("up", 0, 0.4)),
        ("number of queued requests", process("up", 7, 1.0)),
        ("paused", process("paused", 0, 0.0)),
        ("crashed; connections are refused", process("crashed", 0, 0.0)),
        ("host down; requests time out", process("host down", 0, 0.0)),
        ("slowed down", impairment_icon(Kind::Slow)),
        ("returns errors", impairment_icon(Kind::Faulty)),
        ("clock skew", impairment_icon(Kind::Clock)),
        ("packet loss", impairment_icon(Kind::Lossy)),
        ("network partition", Box::new(impairment::partition_symbol)),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_symbol_stays_within_its_row() {
        let scene = key();
        let texts = scene.elements.iter().filter_map(Element::text);
        let label_count = texts.filter(|text| text.len() > 3).count();
        assert_eq!(label_count as f64 * ROW_SIZE.0, scene.height);
    }
}
