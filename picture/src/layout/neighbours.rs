//! Adjacency lists.

use crate::steps;

/// The neighbours of each item in compressed sparse row form, in edge order.
#[derive(Default)]
pub(super) struct Neighbours {
    /// The offset of each item's neighbours, followed by the total length.
    starts: Vec<usize>,
    partners: Vec<usize>,
}

impl Neighbours {
    /// Builds the adjacency lists of `items` items from directed `(from, to)` pairs.
    pub(super) fn new(items: usize, pairs: impl Iterator<Item = (usize, usize)> + Clone) -> Self {
        let mut starts = vec![0; items + 1];
        for (item, _) in pairs.clone() {
            starts[item + 1] += 1;
        }
        for item in 0..items {
            starts[item + 1] += starts[item];
        }
        let mut next_slot = starts.clone();
        let mut partners = vec![0; starts[items]];
        for (item, partner) in pairs {
            partners[next_slot[item]] = partner;
            next_slot[item] += 1;
        }
        steps::count(items + 2 * partners.len());
        Self { starts, partners }
    }

    /// The neighbours of an item.
    pub(super) fn of(&self, item: usize) -> &[usize] {
        let partners = &self.partners[self.starts[item]..self.starts[item + 1]];
        steps::count(partners.len() + 1);
        partners
    }

    /// The mean of `value` over an item's neighbours; `None` if it has none.
    pub(super) fn mean(&self, item: usize, value: impl Fn(usize) -> f64) -> Option<f64> {
        let partners = self.of(item);
        let sum: f64 = partners.iter().map(|partner| value(*partner)).sum();
        (!partners.is_empty()).then(|| sum / partners.len() as f64)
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
