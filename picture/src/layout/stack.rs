//! Joins vertically adjacent boxes of one layer with straight lines, on wide screens.

use super::Direction;
use super::grid::Grid;

/// The maximum number of items in a layer that may be reordered.
const MAX_ITEMS_TO_REORDER: usize = 12;

/// Joins each box to the one below it if either calls the other. Boxes without explicit rows are reordered to make them adjacent.
pub(super) fn stack_connected_boxes(grid: &mut Grid, calls: &[(usize, usize)]) {
    if grid.direction == Direction::Down {
        return;
    }
    let mut same_layer_calls = vec![Vec::new(); grid.layers.len()];
    for (from, to) in calls {
        if grid.items[*from].layer == grid.items[*to].layer {
            same_layer_calls[grid.items[*from].layer].push((*from, *to));
        }
    }
    for (layer, calls) in grid.layers.iter_mut().zip(&same_layer_calls) {
        if calls.is_empty() || layer.items.len() > MAX_ITEMS_TO_REORDER {
            continue;
        }
        while !grid.has_explicit_positions
            && let Some(better_order) = improved_order(&layer.items, calls)
        {
            layer.items = better_order;
        }
        for pair in layer.items.windows(2) {
            grid.items[pair[0]].stacked_below =
                (adjacency_score(pair, calls) > 0).then_some(pair[1]);
        }
    }
}

/// An order with a higher score that differs by moving one item, if there is one.
fn improved_order(order: &[usize], calls: &[(usize, usize)]) -> Option<Vec<usize>> {
    let (count, current_score) = (order.len(), adjacency_score(order, calls));
    let apply_move = |move_index: usize| {
        let mut order = order.to_vec();
        let item = order.remove(move_index / count);
        order.insert(move_index % count, item);
        order
    };
    (0..count * count).map(apply_move).find(|order| adjacency_score(order, calls) > current_score)
}

/// Scores an order: 3 for each downward call between adjacent items, and 2 for each upward one.
fn adjacency_score(order: &[usize], calls: &[(usize, usize)]) -> usize {
    let is_call = |from, to| usize::from(calls.contains(&(from, to)));
    let pairs = order.windows(2);
    pairs.map(|pair| 3 * is_call(pair[0], pair[1]) + 2 * is_call(pair[1], pair[0])).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn callers_are_moved_above_their_callees() {
        let calls = [(0, 2), (1, 3)];
        let orders =
            std::iter::successors(Some(vec![0, 1, 2, 3]), |order| improved_order(order, &calls));
        let final_order = orders.last().unwrap();
        assert!(final_order == [0, 2, 1, 3] || final_order == [1, 3, 0, 2], "{final_order:?}");
    }
}
