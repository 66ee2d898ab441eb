//! Symbols for requests and their outcomes. Each style has a symbol, so no meaning relies on colour alone.

use netsplit_replay::figures::drawing::{Label, Style};

use super::canvas::{Canvas, Paint, Path};
use crate::geometry::{Point, Rect};

/// Above, below, right and left, and then the corners.
pub(super) const SIDES: [(f64, f64); 8] = [
    (0.0, -1.0),
    (0.0, 1.0),
    (1.0, 0.0),
    (-1.0, 0.0),
    (-1.0, -1.0),
    (-1.0, 1.0),
    (1.0, -1.0),
    (1.0, 1.0),
];

/// A disc with the symbol of its style: a tick, a cross, a clock, a dash or a tilde.
pub(crate) fn draw_status_disc(canvas: &mut Canvas, style: Style, center: Point, radius: f64) {
    canvas.draw_circle(Paint::Solid(style), center, radius);
    let at = |x: f64, y: f64| center.shifted(x * radius, y * radius);
    let mut path = Path::default();
    match style {
        Style::Good => path.add_polyline(&[at(-0.42, 0.04), at(-0.12, 0.34), at(0.44, -0.3)]),
        Style::Bad => path.add_cross(center, radius * 0.34),
        Style::Waiting => path.add_polyline(&[at(0.0, -0.52), at(0.0, 0.06), at(0.38, 0.28)]),
        Style::Degraded => {
            path.add_polyline(&[at(-0.5, 0.14), at(-0.2, -0.18), at(0.2, 0.18), at(0.5, -0.14)]);
        }
        Style::Idle => path.add_polyline(&[at(-0.4, 0.0), at(0.4, 0.0)]),
        _ => {}
    }
    canvas.stroke(Paint::Class("f-symbol"), path, radius * 0.2);
}

/// A ring that shows the remaining part of a timer.
pub(super) fn draw_timer(canvas: &mut Canvas, center: Point, radius: f64, remaining: f64) {
    let mut path = Path::default();
    path.add_arc(center, radius, 1.0 - remaining.clamp(0.0, 1.0), 1.0);
    canvas.stroke(Paint::Line(Style::Waiting), path, canvas.em * 0.24);
}

/// The centre and radius of a disc that covers no text. It shrinks as it nears a text, and then steps aside.
pub(super) fn disc_avoiding_text(canvas: &Canvas, center: Point, radius: f64) -> (Point, f64) {
    let min_radius = radius * 0.65;
    let places = (0..24).flat_map(|step| {
        let distance = f64::from(step) * canvas.em / 6.0;
        SIDES[..4].iter().map(move |(dx, dy)| center.shifted(dx * distance, dy * distance))
    });
    let room =
        |at: Point| canvas.texts.iter().map(|text| text.distance(at) - 2.0).fold(radius, f64::min);
    places
        .map(|at| (at, room(at)))
        .find(|(_, room)| *room >= min_radius)
        .unwrap_or((center, min_radius))
}

/// Draws a network partition along a line.
pub(crate) fn wall(canvas: &mut Canvas, points: &[Point]) {
    let mut zigzag = Vec::new();
    for pair in points.windows(2) {
        canvas.reserve_line([pair[0], pair[1]]);
        let length = pair[0].distance(pair[1]).max(1.0);
        let steps = (length / (canvas.em * 0.7)).ceil();
        let (dx, dy) = ((pair[1].y - pair[0].y) / length, (pair[0].x - pair[1].x) / length);
        for step in 0..=steps as u32 {
            let side = canvas.em * if zigzag.len() % 2 == 0 { 0.2 } else { -0.2 };
            zigzag.push(
                pair[0].towards(pair[1], f64::from(step) / steps).shifted(dx * side, dy * side),
            );
        }
        zigzag.pop();
    }
    canvas.stroke(Paint::Line(Style::Bad), Path::polyline(&zigzag), canvas.em * 0.18);
}

/// Names a network partition at the first of these points that has room.
pub(super) fn label_partition(canvas: &mut Canvas, points: &[Point]) {
    let text = if canvas.is_narrow() { "partition" } else { "network partition" };
    let label = Label { style: Style::Bad, text: text.to_owned() };
    let size = canvas.em * 0.6;
    canvas.place_label_over_lines(None, &mut |canvas| {
        points
            .iter()
            .any(|at| canvas.try_label_beside(&label, Rect::around(*at, size, size), &SIDES))
    });
}

/// An ease-in-out curve for a progress from 0 to 1.
pub(super) fn ease_in_out(progress: f64) -> f64 {
    let progress = progress.clamp(0.0, 1.0);
    progress * 0.6 + 0.4 * progress * progress * (3.0 - 2.0 * progress)
}
