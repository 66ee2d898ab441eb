//! Crossing reduction by the barycentre heuristic and sifting, from several starting orders.
//!
//! The trees that hang off a graph are ordered after the rest of it, so that a new leaf reorders nothing.

use netsplit_base::sort;

/// The maximum number of starting orders, and of sweeps over the columns from each.
pub(super) const MAX_STARTS: usize = 24;
const MAX_SWEEPS: usize = 8;

/// The number of starting orders times the number of items stays below this.
const START_BUDGET: usize = 2400;

/// The number of positions by which sifting moves an item at most.
const MAX_SIFT: usize = 10;

/// An order that a new leaf could change must save this many crossings.
pub(super) const MIN_SAVING: usize = 3;

/// A part of a node, or a passage that lets a call cross a column.
#[derive(Clone, Debug, Default)]
pub(super) struct Item {
    pub column: usize,
    /// An item never leaves its band.
    pub band: usize,
    /// The author's row. The items that have one keep their order.
    pub row: Option<f64>,
    /// The items that it is linked to in the previous column, and in the next.
    pub neighbours: [Vec<usize>; 2],
}

struct Ordering<'a> {
    items: &'a [Item],
    columns: Vec<Vec<usize>>,
    /// By item: its index in its column.
    positions: Vec<usize>,
}

/// The number of crossings, and the items of each column in order.
type Order = (usize, Vec<Vec<usize>>);

/// Orders the items, from at most `starts` starting orders. Their own order is kept unless another has fewer crossings.
pub(super) fn reduce_crossings(items: &[Item], starts: usize) -> Order {
    let is_in_tree = tree_items(items);
    let core: Vec<_> = (0..items.len()).filter(|item| !is_in_tree[*item]).collect();
    let in_core = |item: &usize| {
        let neighbours = items[*item]
            .neighbours
            .each_ref()
            .map(|side| side.iter().filter_map(|other| core.binary_search(other).ok()).collect());
        Item { neighbours, ..items[*item] }
    };
    let (_, core_columns) = search(&core.iter().map(in_core).collect::<Vec<_>>(), starts);
    let mut ordering = Ordering::new(items);
    for column in 0..ordering.columns.len() {
        let fixed = core_columns.get(column).into_iter().flatten().map(|item| core[*item]);
        ordering.insert_trees(column, &fixed.collect::<Vec<_>>(), &is_in_tree);
    }
    let stable = (ordering.crossings(), ordering.columns);
    if stable.0 < MIN_SAVING || core.len() == items.len() {
        return stable;
    }
    Some(search(items, starts)).filter(|free| free.0 + MIN_SAVING <= stable.0).unwrap_or(stable)
}

/// By item: true if it has one link to the column before, no row, and only such items after it.
fn tree_items(items: &[Item]) -> Vec<bool> {
    let mut last_first: Vec<_> = (0..items.len()).collect();
    sort::by_key(&mut last_first, |item| !items[*item].column);
    let mut is_in_tree = vec![false; items.len()];
    for index in last_first {
        let Item { row, neighbours: [before, after], .. } = &items[index];
        is_in_tree[index] = row.is_none()
            && !before.is_empty()
            && before.iter().all(|other| *other == before[0])
            && after.iter().all(|next| is_in_tree[*next]);
    }
    is_in_tree
}

/// The order with the fewest crossings that the sweeps find.
fn search(items: &[Item], starts: usize) -> Order {
    let mut ordering = Ordering::new(items);
    let mut best = (usize::MAX, Vec::new());
    for start in 0..(START_BUDGET / items.len().max(1)).clamp(1, starts) {
        for column in 0..ordering.columns.len() {
            ordering.sort(column, &|_, item| if start == 0 { item } else { shuffled(item, start) });
        }
        for sweep in start..=start + MAX_SWEEPS {
            let crossings = ordering.crossings();
            if crossings < best.0 {
                best = (crossings, ordering.columns.clone());
            }
            if crossings == 0 {
                return best;
            }
            ordering.sweep(sweep % 2, sweep < start + MAX_SWEEPS / 2);
        }
    }
    best
}

/// A pseudorandom sort key that is the same on every platform.
fn shuffled(item: usize, start: usize) -> usize {
    let product = ((item * MAX_STARTS + start) as u32).wrapping_mul(0x9e37_79b9);
    ((product ^ product >> 15).wrapping_mul(0x85eb_ca6b) >> 8) as usize
}

impl<'a> Ordering<'a> {
    fn new(items: &'a [Item]) -> Self {
        let count = items.iter().map(|item| item.column + 1).max().unwrap_or(0);
        let mut columns = vec![Vec::new(); count];
        for (index, item) in items.iter().enumerate() {
            columns[item.column].push(index);
        }
        Self { items, columns, positions: vec![0; items.len()] }
    }

    /// Orders a column whose `core` items have their order. The items of trees go between them, in the order of their parents.
    fn insert_trees(&mut self, column: usize, core: &[usize], is_in_tree: &[bool]) {
        let parents = column.checked_sub(1).map_or(&[][..], |before| &self.columns[before]);
        let core_count = parents.iter().filter(|parent| !is_in_tree[**parent]).count();
        let mut keys = Vec::new();
        let mut passed = 0;
        for &parent in parents {
            let is_core = usize::from(!is_in_tree[parent]);
            let mut children = self.items[parent].neighbours[1].clone();
            children.retain(|child| is_in_tree[*child]);
            if !children.is_empty() {
                let gap = self.best_gap(parent, core, 2 * passed + is_core < core_count);
                keys.extend(children.iter().map(|child| (2 * gap, self.positions[parent], *child)));
            }
            passed += is_core;
        }
        keys.extend(core.iter().enumerate().map(|(index, item)| (2 * index + 1, 0, *item)));
        sort::ascending(&mut keys);
        for (position, (.., item)) in keys.into_iter().enumerate() {
            self.positions[item] = position;
        }
        self.sort(column, &|ordering, item| ordering.positions[item]);
    }

    /// The number of `core` items before the place at which a link from `parent` crosses the fewest of theirs.
    fn best_gap(&self, parent: usize, core: &[usize], prefers_start: bool) -> usize {
        let mut best = (0, 0);
        let mut crossings = 0;
        for (index, item) in core.iter().enumerate() {
            let sources = self.items[*item].neighbours[0].iter();
            let sides = sources.map(|source| self.positions[*source].cmp(&self.positions[parent]));
            crossings += sides.map(|side| side as isize).sum::<isize>();
            if crossings < best.0 || crossings == best.0 && !prefers_start {
                best = (crossings, index + 1);
            }
        }
        best.1
    }

    fn sort(&mut self, column: usize, key: &dyn Fn(&Self, usize) -> usize) {
        let keys = self.columns[column].iter().map(|item| (key(self, *item), *item));
        let mut keyed: Vec<_> = keys.collect();
        sort::by_key(&mut keyed, |(key, item)| (self.items[*item].band, *key));
        let mut placed: Vec<_> = keyed.iter().map(|(_, item)| *item).collect();
        placed.retain(|item| self.items[*item].row.is_some());
        sort::by_key(&mut placed, |item| {
            (self.items[*item].band, self.items[*item].row.map(|row| (row * 1e3) as i64), *item)
        });
        let mut placed = placed.into_iter();
        for (position, (_, item)) in keyed.into_iter().enumerate() {
            let item = self.items[item].row.and_then(|_| placed.next()).unwrap_or(item);
            self.columns[column][position] = item;
            self.positions[item] = position;
        }
    }

    /// Sifts the items of each column. With `sorts`, the columns are first sorted by the mean position of their neighbours on one side.
    fn sweep(&mut self, side: usize, sorts: bool) {
        const SCALE: usize = 1024;
        let count = self.columns.len();
        let columns = (0..count).map(|step| if side == 0 { step } else { count - 1 - step });
        for column in columns.clone().filter(|_| sorts) {
            self.sort(column, &|ordering, item| {
                let neighbours = &ordering.items[item].neighbours[side];
                let sum: usize = neighbours.iter().map(|other| ordering.positions[*other]).sum();
                (sum * SCALE)
                    .checked_div(neighbours.len())
                    .unwrap_or(ordering.positions[item] * SCALE)
            });
        }
        // Moves that save nothing lead out of a local minimum, and the way back keeps what they gain.
        for (column, moves_on_ties) in columns
            .clone()
            .map(|column| (column, !sorts))
            .chain(columns.rev().map(|column| (column, false)))
        {
            for item in self.columns[column].clone() {
                self.sift(column, item, moves_on_ties);
            }
        }
    }

    /// Moves an item to the nearby position with the fewest crossings.
    fn sift(&mut self, column: usize, item: usize, moves_on_ties: bool) {
        let from = self.positions[item];
        let (before, after) = self.columns[column].split_at(from);
        let mut best = (0, from);
        for (others, sign) in [
            (&mut before.iter().rev() as &mut dyn Iterator<Item = &usize>, -1),
            (&mut after[1..].iter(), 1),
        ] {
            let mut saved = 0;
            for other in others.take(MAX_SIFT).take_while(|other| self.may_swap(item, **other)) {
                saved += sign * self.saving(item, *other);
                if saved > best.0 || moves_on_ties && saved == best.0 {
                    best = (saved, self.positions[*other]);
                }
            }
        }
        self.columns[column].remove(from);
        self.columns[column].insert(best.1, item);
        for position in from.min(best.1)..=from.max(best.1) {
            self.positions[self.columns[column][position]] = position;
        }
    }

    fn may_swap(&self, first: usize, second: usize) -> bool {
        let [first, second] = [first, second].map(|item| &self.items[item]);
        first.band == second.band && first.row.and(second.row).is_none()
    }

    /// The crossings that are saved if `first` stands after `second` instead of before it.
    fn saving(&self, first: usize, second: usize) -> isize {
        let mut saving = 0;
        for (first_ends, second_ends) in
            self.items[first].neighbours.iter().zip(&self.items[second].neighbours)
        {
            for end in first_ends {
                saving += second_ends
                    .iter()
                    .map(|other| self.positions[*end].cmp(&self.positions[*other]) as isize)
                    .sum::<isize>();
            }
        }
        saving
    }

    /// The number of pairs of links whose ends are in opposite order.
    fn crossings(&self) -> usize {
        let mut count = 0;
        for column in &self.columns {
            let mut earlier_ends = Vec::new();
            for item in column {
                let ends = self.items[*item].neighbours[1].iter().map(|end| self.positions[*end]);
                for end in ends.clone() {
                    count +=
                        earlier_ends.len() - earlier_ends.partition_point(|other| *other <= end);
                }
                for end in ends {
                    earlier_ends.insert(earlier_ends.partition_point(|other| *other <= end), end);
                }
            }
        }
        count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two columns of four items each.
    fn two_columns(links: &[(usize, usize)]) -> Vec<Item> {
        let mut items: Vec<_> =
            (0..8).map(|index| Item { column: index / 4, ..Item::default() }).collect();
        for &(from, to) in links {
            items[from].neighbours[1].push(to);
            items[to].neighbours[0].push(from);
        }
        items
    }

    #[test]
    fn crossings_are_pairs_in_opposite_order() {
        let crossings = |links: &[(usize, usize)]| {
            let columns = vec![vec![0, 1, 2, 3], vec![4, 5, 6, 7]];
            Ordering {
                items: &two_columns(links),
                columns,
                positions: vec![0, 1, 2, 3, 0, 1, 2, 3],
            }
            .crossings()
        };
        assert_eq!(crossings(&[(0, 4), (1, 5), (2, 6)]), 0);
        assert_eq!(crossings(&[(0, 6), (1, 5), (2, 4)]), 3);
        // Links with a common end do not cross.
        assert_eq!(crossings(&[(0, 6), (0, 4), (1, 6), (2, 6)]), 0);
        assert_eq!(crossings(&[(0, 7), (0, 5), (1, 4), (1, 6)]), 3);
    }

    #[test]
    fn the_authors_rows_outrank_crossings() {
        let mut items = two_columns(&[(0, 5), (1, 4)]);
        for index in [0, 1, 4, 5] {
            items[index].row = Some(index as f64);
        }
        let columns = reduce_crossings(&items, MAX_STARTS).1.concat();
        let placed: Vec<_> =
            columns.into_iter().filter(|item| items[*item].row.is_some()).collect();
        assert_eq!(placed, [0, 1, 4, 5]);
    }
}
