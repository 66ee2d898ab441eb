//! Downsamples a long list evenly, by priority.

/// Keeps at most `limit` items, in their original order.
///
/// Lower ranks take priority. A rank that does not fit is sampled at regular intervals, which preserves the relative density over time.
pub(super) fn downsample_evenly<T>(
    elements: Vec<T>,
    limit: usize,
    rank: impl Fn(&T) -> SamplingRank,
) -> Vec<T> {
    let mut counts = [0; RANK_COUNT];
    for element in &elements {
        counts[rank(element) as usize] += 1;
    }
    let mut remaining_quota = limit;
    let quotas = counts.map(|count: usize| {
        let quota = count.min(remaining_quota);
        remaining_quota -= quota;
        quota
    });
    let mut visited_counts = [0; RANK_COUNT];
    let mut should_keep = |element: &T| {
        let rank = rank(element) as usize;
        let index = visited_counts[rank];
        visited_counts[rank] += 1;
        kept_count(index + 1, quotas[rank], counts[rank])
            > kept_count(index, quotas[rank], counts[rank])
    };
    elements.into_iter().filter(|element| should_keep(element)).collect()
}

/// The number of items kept among the first `prefix_len`, when `quota` of `total` items are kept.
fn kept_count(prefix_len: usize, quota: usize, total: usize) -> u64 {
    prefix_len as u64 * quota as u64 / total.max(1) as u64
}

/// Number of ranks.
const RANK_COUNT: usize = 3;

/// An item's sampling priority, highest first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SamplingRank {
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
    fn rank(number: &u32) -> SamplingRank {
        match number {
            500 | 501 => SamplingRank::Wanted,
            n if n % 100 == 7 => SamplingRank::Rare,
            _ => SamplingRank::Common,
        }
    }

    #[test]
    fn the_sample_covers_the_list_evenly() {
        let sample = downsample_evenly((0..1000).collect(), 112, rank);
        assert_eq!(sample.len(), 112);
        assert!(sample.is_sorted());
        for decile in 0..10 {
            let in_decile = sample.iter().filter(|number| **number / 100 == decile);
            let expected = if decile == 5 { 13 } else { 11 };
            assert!(in_decile.count().abs_diff(expected) <= 1, "part {decile}");
        }
    }

    #[test]
    fn low_priority_items_are_dropped_first() {
        assert_eq!(downsample_evenly((0..1000).collect(), 2, rank), [500, 501]);
        let sample = downsample_evenly((0..1000).collect(), 12, rank);
        assert!(sample.iter().all(|number| rank(number) != SamplingRank::Common));
        assert_eq!(downsample_evenly(vec![1, 2, 3], 3, rank), [1, 2, 3]);
        assert_eq!(downsample_evenly(Vec::new(), 3, rank), [0; 0]);
        assert_eq!(downsample_evenly(vec![1, 2, 3], 0, rank), [0; 0]);
    }
}
