//! Joins vertically adjacent boxes of one layer with straight lines, on wide screens.

use super::Direction;
use super::grid::Grid;

/// Layers with more items are not reordered.
const MAX_REORDERED: usize = 12;

/// Joins each box to the one below it if either calls the other. Boxes without explicit rows are reordered to make them adjacent.
pub(super) fn stack(grid: &mut Grid, calls: &[(usize, usize)]) {
    if grid.direction == Direction::Down {
        return;
    }
    let mut within = vec![Vec::new(); grid.layers.len()];
    for (from, to) in calls {
        if grid.items[*from].layer == grid.items[*to].layer {
            within[grid.items[*from].layer].push((*from, *to));
        }
    }
    for (layer, calls) in grid.layers.iter_mut().zip(&within) {
        if calls.is_empty() || layer.items.len() > MAX_REORDERED {
            continue;
        }
        while !grid.placed
            && let Some(better) = improved_order(&layer.items, calls)
        {
            layer.items = better;
        }
        for pair in layer.items.windows(2) {
            grid.items[pair[0]].below = (score(pair, calls) > 0).then_some(pair[1]);
        }
    }
}

/// An order with a higher score that differs by moving one item, if there is one.
fn improved_order(order: &[usize], calls: &[(usize, usize)]) -> Option<Vec<usize>> {
    let (count, before) = (order.len(), score(order, calls));
    let moved = |number: usize| {
        let mut order = order.to_vec();
        let item = order.remove(number / count);
        order.insert(number % count, item);
        order
    };
    (0..count * count)
        .map(moved)
        .find(|order| score(order, calls) > before)
}

/// Scores an order: 3 for each downward call between adjacent items, and 2 for each upward one.
fn score(order: &[usize], calls: &[(usize, usize)]) -> usize {
    let is_call = |from, to| usize::from(calls.contains(&(from, to)));
    let pairs = order.windows(2);
    pairs
        .map(|pair| 3 * is_call(pair[0], pair[1]) + 2 * is_call(pair[1], pair[0]))
        .sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn callers_are_moved_above_their_callees() {
        let calls = [(0, 2), (1, 3)];
        let orders = std::iter::successors(Some(vec![0, 1, 2, 3]), |order| {
            improved_order(order, &calls)
        });
        let last = orders.last().unwrap();
        assert!(last == [0, 2, 1, 3] || last == [1, 3, 0, 2], "{last:?}");
    }
}
