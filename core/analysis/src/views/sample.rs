//! Downsamples a long list evenly, by priority.

/// Keeps at most `room` items, in their original order.
///
/// Lower ranks take priority. A rank that does not fit is sampled at regular intervals, which preserves the relative density over time.
pub(super) fn evenly<T>(elements: Vec<T>, room: usize, rank: impl Fn(&T) -> Rank) -> Vec<T> {
    let mut counts = [0; RANKS];
    for element in &elements {
        counts[rank(element) as usize] += 1;
    }
    let mut left = room;
    let rooms = counts.map(|count: usize| {
        let room = count.min(left);
        left -= room;
        room
    });
    let mut seen = [0; RANKS];
    let mut kept = |element: &T| {
        let rank = rank(element) as usize;
        let place = seen[rank];
        seen[rank] += 1;
        kept_count(place + 1, rooms[rank], counts[rank])
            > kept_count(place, rooms[rank], counts[rank])
    };
    elements
        .into_iter()
        .filter(|element| kept(element))
        .collect()
}

/// The number of items kept among the first `first`, when `room` of `total` items are kept.
fn kept_count(first: usize, room: usize, total: usize) -> u64 {
    first as u64 * room as u64 / total.max(1) as u64
}

/// Number of ranks.
const RANKS: usize = 3;

/// An item's sampling priority, highest first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Rank {
    /// Items related to the selection.
    Wanted,
    /// Rare, significant items.
    Rare,
    /// Everything else.
    Common,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[expect(
        clippy::trivially_copy_pass_by_ref,
        reason = "ranks are asked of whatever is listed, by reference"
    )]
    fn rank(number: &u32) -> Rank {
        match number {
            500 | 501 => Rank::Wanted,
            n if n % 100 == 7 => Rank::Rare,
            _ => Rank::Common,
        }
    }

    #[test]
    fn the_sample_covers_the_list_evenly() {
        let kept = evenly((0..1000).collect(), 112, rank);
        assert_eq!(kept.len(), 112);
        assert!(kept.is_sorted());
        for part in 0..10 {
            let in_part = kept.iter().filter(|number| **number / 100 == part);
            let expected = if part == 5 { 13 } else { 11 };
            assert!(in_part.count().abs_diff(expected) <= 1, "part {part}");
        }
    }

    #[test]
    fn lower_ranks_go_first() {
        assert_eq!(evenly((0..1000).collect(), 2, rank), [500, 501]);
        let few = evenly((0..1000).collect(), 12, rank);
        assert!(few.iter().all(|number| rank(number) != Rank::Common));
        assert_eq!(evenly(vec![1, 2, 3], 3, rank), [1, 2, 3]);
        assert!(evenly(Vec::new(), 3, rank).is_empty());
        assert!(evenly(vec![1, 2, 3], 0, rank).is_empty());
    }
}
