//! Draws the mechanism figures. Each is laid out for the size that it is given, so its text is never scaled.

mod canvas;
mod consensus;
mod labels;
mod log;
mod log_grid;
mod queue;
mod replicas;
mod request;
mod ring;
mod targets;
mod transaction;

use netsplit_model::figures::{Body, Figure};

use crate::scene::Scene;
use canvas::Canvas;

/// The smallest width and height, in pixels, for which figures are laid out.
pub const SMALLEST: (f64, f64) = (320.0, 220.0);

/// Draws a figure into a box of this size, or of [`SMALLEST`] if that is larger.
pub fn draw(figure: &Figure, width: f64, height: f64) -> Scene {
    paint(figure, width, height).0
}

/// Like [`draw`], but adds a button over each process and connection. Each button's `data-part` attribute names its target, such as
/// `db/2` or `db/1->db/2`.
pub fn draw_interactive(figure: &Figure, width: f64, height: f64) -> Scene {
    let (mut scene, targets) = paint(figure, width, height);
    scene.interactive = true;
    scene.elements = targets.layers(scene.elements);
    scene
}

fn paint(figure: &Figure, width: f64, height: f64) -> (Scene, targets::Targets) {
    let mut canvas = Canvas::new(width.max(SMALLEST.0), height.max(SMALLEST.1));
    match &figure.body {
        Body::Consensus(state) => consensus::draw(&mut canvas, state),
        Body::Replicas(state) => replicas::draw(&mut canvas, state),
        Body::Ring(state) => ring::draw(&mut canvas, state),
        Body::Log(state) => log::draw(&mut canvas, state, &figure.name),
        Body::Transaction(state) => transaction::draw(&mut canvas, state),
        Body::Queue(state) => queue::draw(&mut canvas, state),
        Body::Request(state) => request::draw(&mut canvas, state),
        _ => {}
    }
    let (title, description) = (&figure.name.title, &figure.description);
    canvas.finish(match &figure.body {
        Body::Request(trace) => {
            let (headline, reason) = (&trace.caption.headline, &trace.caption.reason);
            format!("{title}. {headline}. {reason} {description}")
        }
        _ => format!("{title}. {description}"),
    })
}
