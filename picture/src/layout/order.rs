//! Crossing reduction by the barycentre heuristic, keeping the best order found.

use netsplit_base::sort;

use super::grid::Grid;
use super::neighbours::Neighbours;
use crate::steps;

/// The number of sweeps over the layers in each direction.
const SWEEPS: usize = 8;

/// Orders each layer to reduce edge crossings.
pub(super) fn reduce_crossings(grid: &mut Grid) {
    let links = Links::of(grid);
    let mut positions = positions_in_layers(grid);
    let mut best = (links.total_crossings(&positions), layer_orders(grid));
    for sweep in 0..2 * SWEEPS {
        let count = grid.layers.len();
        for step in 0..count {
            let is_downward = sweep % 2 == 0;
            let layer = if is_downward { step } else { count - 1 - step };
            let neighbours = if is_downward { &links.above } else { &links.below };
            sort_by_barycenter(grid, layer, neighbours, &mut positions);
        }
        let crossing_count = links.total_crossings(&positions);
        if crossing_count < best.0 {
            best = (crossing_count, layer_orders(grid));
        }
    }
    for (layer, items) in grid.layers.iter_mut().zip(best.1) {
        layer.items = items;
    }
}

fn layer_orders(grid: &Grid) -> Vec<Vec<usize>> {
    grid.layers.iter().map(|layer| layer.items.clone()).collect()
}

/// The index of each item in its layer.
fn positions_in_layers(grid: &Grid) -> Vec<usize> {
    let mut positions = vec![0; grid.items.len()];
    for layer in &grid.layers {
        record_positions(&layer.items, &mut positions);
    }
    positions
}

fn record_positions(layer: &[usize], positions: &mut [usize]) {
    for (position, item) in layer.iter().enumerate() {
        positions[*item] = position;
    }
}

/// Sorts a layer by the mean index of each item's neighbours in the previous or next layer.
fn sort_by_barycenter(
    grid: &mut Grid,
    layer: usize,
    neighbours: &Neighbours,
    positions: &mut [usize],
) {
    let position_of = |item: usize| positions[item] as f64;
    let key = |item: usize| neighbours.mean(item, position_of).unwrap_or(position_of(item));
    let items = grid.layers[layer].items.iter();
    let mut keyed_items: Vec<(f64, usize)> = items.map(|item| (key(*item), *item)).collect();
    sort::by(&mut keyed_items, |a, b| a.0.total_cmp(&b.0));
    let mut sorted: Vec<usize> = keyed_items.into_iter().map(|(_, item)| item).collect();
    enforce_row_order(grid, &mut sorted);
    record_positions(&sorted, positions);
    steps::record(sorted.len());
    grid.layers[layer].items = sorted;
}

/// Reorders the items that have explicit rows among themselves, by row.
fn enforce_row_order(grid: &Grid, sorted: &mut [usize]) {
    let slots: Vec<usize> =
        (0..sorted.len()).filter(|slot| grid.items[sorted[*slot]].row.is_some()).collect();
    let mut items_with_rows: Vec<usize> = slots.iter().map(|slot| sorted[*slot]).collect();
    let row = |item: &usize| grid.items[*item].row.unwrap_or_default();
    sort::by(&mut items_with_rows, |a, b| row(a).total_cmp(&row(b)).then(a.cmp(b)));
    for (slot, item) in slots.into_iter().zip(items_with_rows) {
        sorted[slot] = item;
    }
}

/// The connections between neighbouring layers.
struct Links {
    /// Each item's neighbours in the previous layer.
    above: Neighbours,
    /// Each item's neighbours in the next layer.
    below: Neighbours,
    /// The connections that start in each layer.
    outgoing_by_layer: Vec<Vec<(usize, usize)>>,
}

impl Links {
    fn of(grid: &Grid) -> Self {
        let links = grid.links.iter();
        let mut outgoing_by_layer = vec![Vec::new(); grid.layers.len()];
        for link in links.clone() {
            outgoing_by_layer[grid.items[link.0].layer].push(*link);
        }
        Self {
            above: Neighbours::new(grid.items.len(), links.clone().map(|(a, b)| (*b, *a))),
            below: Neighbours::new(grid.items.len(), links.copied()),
            outgoing_by_layer,
        }
    }

    /// The number of pairs of connections that cross.
    fn total_crossings(&self, positions: &[usize]) -> usize {
        let layers = self.outgoing_by_layer.iter();
        layers.map(|links| count_crossings(links, positions)).sum()
    }
}

/// Counts the edge crossings between two layers. Two edges cross if their endpoints are in opposite order.
///
/// Barth, Jünger and Mutzel, "Simple and Efficient Bilayer Cross Counting", 2002.
fn count_crossings(links: &[(usize, usize)], positions: &[usize]) -> usize {
    let ends = links.iter().map(|(a, b)| (positions[*a], positions[*b]));
    let mut ends: Vec<(usize, usize)> = ends.collect();
    sort::ascending(&mut ends);
    let max_position = ends.iter().map(|end| end.1).max().unwrap_or(0);
    let mut seen_ends = FenwickTree::with_size(max_position + 1);
    let mut crossing_count = 0;
    for (earlier_edges, (_, end)) in ends.into_iter().enumerate() {
        crossing_count += earlier_edges - seen_ends.count_up_to(end);
        seen_ends.add(end);
    }
    crossing_count
}

/// A binary indexed tree of prefix counts (Fenwick 1994).
struct FenwickTree {
    counts: Vec<usize>,
}

impl FenwickTree {
    fn with_size(size: usize) -> Self {
        Self { counts: vec![0; size + 1] }
    }

    fn add(&mut self, number: usize) {
        let mut index = number + 1;
        while let Some(count) = self.counts.get_mut(index) {
            *count += 1;
            index += index & index.wrapping_neg();
            steps::record(1);
        }
    }

    fn count_up_to(&self, number: usize) -> usize {
        let mut index = number + 1;
        let mut sum = 0;
        while index > 0 {
            sum += self.counts[index];
            index &= index - 1;
            steps::record(1);
        }
        sum
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crossings_are_pairs_in_opposite_order() {
        let identity_order: Vec<usize> = (0..8).collect();
        assert_eq!(count_crossings(&[(0, 4), (1, 5), (2, 6)], &identity_order), 0);
        assert_eq!(count_crossings(&[(0, 6), (1, 5), (2, 4)], &identity_order), 3);
        // Connections with a common end do not cross.
        assert_eq!(count_crossings(&[(0, 6), (0, 4), (1, 6), (2, 6)], &identity_order), 0);
        assert_eq!(count_crossings(&[(0, 7), (0, 5), (1, 4), (1, 6)], &identity_order), 3);
        assert_eq!(count_crossings(&[], &identity_order), 0);
    }
}
