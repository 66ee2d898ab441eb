//! A segment tree that finds the minimum of a changing array.
//!
//! ```text
//!              1                 each node has the smaller of the two below it
//!          2       1
//!        4   2   3   1           the numbers, in their order
//! ```
//!
//! Updates and searches take logarithmic time.

/// An array of numbers, stored as the leaves of a minimum tree.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct MinTree {
    /// The root is node 1, and node n has the children 2n and 2n + 1.
    /// The second half holds the numbers, padded to a power of two with the maximum value.
    nodes: Vec<u32>,
}

impl MinTree {
    /// Builds the tree over `numbers`, which must not be empty.
    pub(super) fn build(numbers: &[u32]) -> Self {
        let leaf_count = numbers.len().next_power_of_two();
        let mut nodes = vec![u32::MAX; 2 * leaf_count];
        nodes[leaf_count..leaf_count + numbers.len()].copy_from_slice(numbers);
        for node in (1..leaf_count).rev() {
            nodes[node] = nodes[2 * node].min(nodes[2 * node + 1]);
        }
        Self { nodes }
    }

    /// Updates the number at index `index`. Not inlined, because the caller is on every request's path and few policies need this.
    #[inline(never)]
    pub(super) fn set(&mut self, index: u32, number: u32) {
        let mut node = self.leaf_count() + index as usize;
        self.nodes[node] = number;
        while node > 1 {
            node /= 2;
            self.nodes[node] = self.nodes[2 * node].min(self.nodes[2 * node + 1]);
        }
    }

    /// The index of the minimum. Ties go to the first index from `start`, wrapping around.
    pub(super) fn next_min_index(&self, start: u32) -> u32 {
        let smallest = self.nodes[1];
        self.first_at_most(start, smallest)
            .or_else(|| self.first_at_most(0, smallest))
            .unwrap_or(start)
    }

    fn leaf_count(&self) -> usize {
        self.nodes.len() / 2
    }

    /// The first index at or after `start` whose number is at most `limit`.
    fn first_at_most(&self, start: u32, limit: u32) -> Option<u32> {
        let mut node = self.leaf_count() + start as usize;
        while self.nodes[node] > limit {
            // Move to the next subtree on the right: climb while the node is a right child (odd), then step to its sibling.
            while node % 2 == 1 {
                node /= 2;
            }
            if node == 0 {
                return None;
            }
            node += 1;
        }
        while node < self.leaf_count() {
            node *= 2;
            if self.nodes[node] > limit {
                node += 1;
            }
        }
        Some((node - self.leaf_count()) as u32)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ties_for_the_minimum_are_broken_round_robin() {
        let mut minima = MinTree::build(&[4, 2, 3, 2, 7]);
        assert_eq!([0, 2, 4].map(|start| minima.next_min_index(start)), [1, 3, 1]);
        minima.set(1, 9);
        assert_eq!(minima.next_min_index(0), 3);
        minima.set(4, 0);
        assert_eq!(minima.next_min_index(0), 4);
        assert_eq!(MinTree::build(&[5]).next_min_index(0), 0);
    }
}
