//! Draws the mechanism figures. Each is laid out for the size that it is given, and its text grows with that size.
//!
//! Every family describes itself in one visual language: cards, wires and tokens (`flow`, `cluster`), or lanes on a time axis (`lanes`).

mod canvas;
mod card;
mod clearance;
mod cluster;
mod columns;
mod flow;
mod gate;
mod keys;
mod lanes;
mod logs;
mod rows;
mod symbols;
mod targets;
mod text;

use netsplit_model::figures::{Body, Figure};
use netsplit_model::internal::drawing::{self, Style};

use crate::scene::Scene;
use canvas::Canvas;

/// The smallest width and height, in pixels, for which figures are laid out.
pub const SMALLEST: (f64, f64) = (320.0, 220.0);

/// Width beside the callout that the page uses for stepping to other requests.
const STEPPER_WIDTH: f64 = 100.0;

/// Draws a figure into a box of this size, or of [`SMALLEST`] if that is larger.
pub fn draw(figure: &Figure, width: f64, height: f64) -> Scene {
    paint(figure, width, height).0
}

/// Like [`draw`], but adds a button over each process and connection. Each button's `data-part` attribute names its target, such as
/// `db/2` or `db/1->db/2`. The button over a message has a `data-message` attribute instead.
pub fn draw_interactive(figure: &Figure, width: f64, height: f64) -> Scene {
    let (mut scene, targets) = paint(figure, width, height);
    scene.interactive = true;
    scene.elements = targets.stack_layers(scene.elements);
    scene
}

fn paint(figure: &Figure, width: f64, height: f64) -> (Scene, targets::ClickTargets) {
    let drawing = drawing::of(figure);
    let mut canvas = Canvas::new(width.max(SMALLEST.0), height.max(SMALLEST.1));
    let area = canvas.reserve_callout_area(&drawing.callout);
    let (title, description) = (&figure.name.title, &figure.description);
    let (mut label, mut margin) = (format!("{title}. {description}"), 0.0);
    let mut ring = None;
    match &figure.body {
        Body::Request(trace) => {
            let (headline, reason) = (&trace.caption.headline, &trace.caption.reason);
            (label, margin) =
                (format!("{title}. {headline}. {reason} {description}"), STEPPER_WIDTH);
        }
        Body::Ring(state) => ring = Some(state),
        _ => {}
    }
    let mut subject = None;
    if drawing.is_cluster {
        cluster::draw(&mut canvas, drawing, area);
    } else if drawing.cards.is_empty() {
        lanes::draw(&mut canvas, drawing, area);
    } else {
        subject = flow::draw(&mut canvas, drawing, ring, area);
    }
    canvas.draw_callout(&drawing.callout, subject, margin);
    canvas.finish(label)
}

/// The names in a figure that have a colour, each with its CSS class, such as `("App 2", "f-text-bad")`. Longer names come first.
pub(crate) fn colored_names(figure: &Figure) -> Vec<(String, &'static str)> {
    let drawing = drawing::of(figure);
    let cards = drawing.cards.iter().map(|card| card.name.clone());
    let names = cards.chain(drawing.lanes.iter().map(|lane| lane.name.clone()));
    let colored = names.filter(|name| name.style != Style::Plain && !name.text.is_empty());
    let mut classes: Vec<_> =
        colored.map(|name| (name.text, text::color_class(name.style))).collect();
    netsplit_base::sort::by_key(&mut classes, |(name, _)| !name.len());
    classes
}
