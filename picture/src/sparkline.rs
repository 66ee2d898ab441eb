//! Sparklines: small charts of a metric over the run, without axes.

use crate::chart::YScale;
use crate::chart::downsampled_path;
use crate::geometry::{Point, Rect};
use crate::scene::{Element, Scene};
use crate::spans;
use netsplit_base::unit::Unit;

/// Padding for the stroke width.
const PADDING: f64 = 2.0;

/// Draws a sparkline. The cursor and faults are given as fractions of the run, from 0 to 1.
pub fn draw(
    values: &[f64],
    width: f64,
    height: f64,
    cursor_share: Option<f64>,
    faults: &[(f64, f64)],
) -> Scene {
    let mut scene = Scene::new("p-sparkline", width, height);
    "Trend over the run".clone_into(&mut scene.label);
    let y_range = (PADDING, height - PADDING);
    let x = |fraction: f64| PADDING + (width - 2.0 * PADDING) * fraction.clamp(0.0, 1.0);
    for (_, from, to) in spans::ranges_to_shade(faults) {
        let rect = Rect::new(x(from), 0.0, (x(to) - x(from)).max(1.0), height);
        scene.push(Element::rect("p-span", rect, 0.0));
    }
    let scale = YScale::covering(Unit::Times, values.iter().copied(), false, y_range);
    let point = |bin: usize, value: f64| {
        let fraction = bin as f64 / (values.len() as f64 - 1.0).max(1.0);
        Point::new(x(fraction), scale.y(value))
    };
    let path_data = downsampled_path(values, 2 * width.max(8.0) as usize, point);
    scene.push(Element::path("p-trace p-stroke-1", path_data));
    if let Some(fraction) = cursor_share.filter(|fraction| (0.0..=1.0).contains(fraction)) {
        let (top, bottom) = (Point::new(x(fraction), 0.0), Point::new(x(fraction), height));
        scene.push(Element::line("p-cursor", top, bottom).keyed("cursor"));
    }
    scene
}
