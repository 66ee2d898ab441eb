//! Coordinate assignment: moves each item as close to its neighbours as the layer's order and gaps allow.
//!
//! For one layer this is a least-squares problem with order and distance constraints, which the pool-adjacent-violators algorithm solves
//! exactly (Ayer et al. 1955).

use super::grid::Grid;
use super::neighbours::Neighbours;
use crate::steps;

/// Number of passes over all layers.
const SWEEPS: usize = 24;

/// Assigns each item its centre within its layer.
pub(super) fn align(grid: &mut Grid) {
    let max_length = max_layer_length(grid);
    let pitch = row_spacing(grid);
    let bounds = if grid.has_explicit_positions {
        (f64::NEG_INFINITY, f64::INFINITY)
    } else {
        (-max_length / 2.0, max_length / 2.0)
    };
    let undirected_links = grid.links.iter().flat_map(|(a, b)| [(*a, *b), (*b, *a)]);
    let neighbours = Neighbours::new(grid.items.len(), undirected_links);
    for layer in 0..grid.layers.len() {
        place_layer(grid, layer, bounds, |_, _| 0.0);
    }
    for sweep in 0..SWEEPS {
        for step in 0..grid.layers.len() {
            let last = grid.layers.len() - 1;
            let layer = if sweep % 2 == 0 { step } else { last - step };
            place_layer(grid, layer, bounds, |grid, item| {
                target_center(grid, &neighbours, item, pitch)
            });
        }
    }
}

/// The length of the longest layer when its items are packed with minimum gaps.
pub(super) fn max_layer_length(grid: &Grid) -> f64 {
    (0..grid.layers.len()).map(|layer| pack_layer(grid, layer).1).fold(0.0, f64::max)
}

/// The distance between adjacent rows, used when the scenario assigns nodes to rows.
fn row_spacing(grid: &Grid) -> f64 {
    let boxes = grid.items.iter().filter(|item| item.is_box);
    let tallest = boxes.map(|item| item.cross_size).fold(0.0, f64::max);
    tallest + grid.gaps.between_boxes
}

/// The target centre of an item: the centre of its assigned row, or else the mean centre of its neighbours.
fn target_center(grid: &Grid, neighbours: &Neighbours, item: usize, pitch: f64) -> f64 {
    if let (true, Some(row)) = (grid.has_explicit_positions, grid.items[item].row) {
        return row * pitch;
    }
    let mean = neighbours.mean(item, |neighbour| grid.items[neighbour].cross_center);
    mean.unwrap_or(grid.items[item].cross_center)
}

/// Packs a layer tightly, starting at 0. Returns the centre of each item and the total length.
fn pack_layer(grid: &Grid, layer: usize) -> (Vec<f64>, f64) {
    let items = &grid.layers[layer].items;
    steps::record(items.len());
    let mut centers = Vec::with_capacity(items.len());
    let mut end: f64 = 0.0;
    for (index, item) in items.iter().enumerate() {
        let vertex = &grid.items[*item];
        if index > 0 {
            let above = &grid.items[items[index - 1]];
            end += if above.stacked_below.is_some() {
                grid.gaps.between_stacked_boxes
            } else if vertex.is_box && above.is_box {
                grid.gaps.between_boxes
            } else {
                grid.gaps.beside_passage
            };
        }
        centers.push(end + vertex.cross_size / 2.0);
        end += vertex.cross_size;
    }
    (centers, end)
}

/// Moves a layer's items as close to their targets as the gaps and bounds allow.
fn place_layer(
    grid: &mut Grid,
    layer: usize,
    bounds: (f64, f64),
    target: impl Fn(&Grid, usize) -> f64,
) {
    let (packed_centers, length) = pack_layer(grid, layer);
    let items = grid.layers[layer].items.clone();
    let targets: Vec<f64> = items
        .iter()
        .zip(&packed_centers)
        .map(|(item, center)| target(grid, *item) - center)
        .collect();
    let shift_range = (bounds.0, (bounds.1 - length).max(bounds.0));
    for ((item, center), shift) in
        items.iter().zip(&packed_centers).zip(isotonic_regression(&targets))
    {
        grid.items[*item].cross_center = center + shift.clamp(shift_range.0, shift_range.1);
    }
}

/// Isotonic regression: the non-decreasing sequence that is closest to the targets.
fn isotonic_regression(targets: &[f64]) -> Vec<f64> {
    let mut pools: Vec<(f64, usize)> = Vec::new();
    for target in targets {
        let mut pool = (*target, 1);
        while let Some(previous) = pools.pop_if(|previous| previous.0 > pool.0) {
            let count = previous.1 + pool.1;
            let sum = previous.0 * previous.1 as f64 + pool.0 * pool.1 as f64;
            pool = (sum / count as f64, count);
        }
        pools.push(pool);
    }
    pools.into_iter().flat_map(|(value, count)| std::iter::repeat_n(value, count)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decreasing_targets_are_pooled() {
        assert_eq!(isotonic_regression(&[1.0, 3.0, 2.0, 4.0]), [1.0, 2.5, 2.5, 4.0]);
        assert_eq!(isotonic_regression(&[3.0, 2.0, 1.0]), [2.0, 2.0, 2.0]);
        assert!(isotonic_regression(&[]).is_empty());
    }
}
