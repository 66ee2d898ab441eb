//! A heat strip, which shows a value such as utilisation over time.

use crate::geometry::Rect;
use crate::scene::{Element, Scene};

/// Number of shades.
const SHADES: f64 = 7.0;

/// Draws values from 0 to 1 over time as a heat strip. Intervals without data stay empty.
pub fn heat_strip(values: &[f64], width: f64, height: f64) -> Scene {
    let mut scene = Scene::new("p-heat", width, height);
    "Heat map over time; darker cells have larger values".clone_into(&mut scene.label);
    let cell_count = (width.max(1.0) as usize / 2).clamp(1, values.len().max(1));
    let cell_width = width / cell_count as f64;
    let shades: Vec<Option<u8>> =
        (0..cell_count).map(|cell| cell_shade(values, cell, cell_count)).collect();
    let mut start = 0;
    for run in shades.chunk_by(|a, b| a == b) {
        if let Some(level) = run[0] {
            let rect =
                Rect::new(start as f64 * cell_width, 0.0, run.len() as f64 * cell_width, height);
            scene.push(Element::rect(format!("p-heat-{level}"), rect, 0.0));
        }
        start += run.len();
    }
    scene
}

/// The shade of a cell, based on its largest value.
fn cell_shade(values: &[f64], cell: usize, cells: usize) -> Option<u8> {
    let (from, to) = (cell * values.len() / cells, (cell + 1) * values.len() / cells);
    let finite_values = values.get(from..to)?.iter().filter(|value| value.is_finite());
    let largest = finite_values.copied().reduce(f64::max)?;
    Some((largest.clamp(0.0, 1.0) * SHADES).ceil() as u8)
}
