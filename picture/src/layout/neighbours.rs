//! Adjacency lists.

use crate::steps;

/// The neighbours of each item in compressed sparse row form, in edge order.
#[derive(Default)]
pub(super) struct Neighbours {
    /// The offset of each item's neighbours, followed by the total length.
    offsets: Vec<usize>,
    adjacent_items: Vec<usize>,
}

impl Neighbours {
    /// Builds the adjacency lists of `items` items from directed `(from, to)` pairs.
    pub(super) fn new(items: usize, pairs: impl Iterator<Item = (usize, usize)> + Clone) -> Self {
        let mut offsets = vec![0; items + 1];
        for (item, _) in pairs.clone() {
            offsets[item + 1] += 1;
        }
        for item in 0..items {
            offsets[item + 1] += offsets[item];
        }
        let mut next_slot = offsets.clone();
        let mut adjacent_items = vec![0; offsets[items]];
        for (item, partner) in pairs {
            adjacent_items[next_slot[item]] = partner;
            next_slot[item] += 1;
        }
        steps::record(items + 2 * adjacent_items.len());
        Self { offsets, adjacent_items }
    }

    /// The neighbours of an item.
    pub(super) fn of(&self, item: usize) -> &[usize] {
        let adjacent_items = &self.adjacent_items[self.offsets[item]..self.offsets[item + 1]];
        steps::record(adjacent_items.len() + 1);
        adjacent_items
    }

    /// The mean of `value` over an item's neighbours; `None` if it has none.
    pub(super) fn mean(&self, item: usize, value: impl Fn(usize) -> f64) -> Option<f64> {
        let adjacent_items = self.of(item);
        let sum: f64 = adjacent_items.iter().map(|partner| value(*partner)).sum();
        (!adjacent_items.is_empty()).then(|| sum / adjacent_items.len() as f64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn neighbours_keep_the_edge_order() {
        let pairs = [(2, 0), (0, 1), (2, 1), (0, 2)];
        let neighbours = Neighbours::new(4, pairs.iter().copied());
        assert_eq!(neighbours.of(0), [1, 2]);
        assert_eq!(neighbours.of(2), [0, 1]);
        assert!(neighbours.of(1).is_empty() && neighbours.of(3).is_empty());
        assert_eq!(neighbours.mean(2, |partner| partner as f64), Some(0.5));
        assert_eq!(neighbours.mean(3, |partner| partner as f64), None);
    }
}
