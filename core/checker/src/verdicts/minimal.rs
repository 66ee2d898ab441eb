//! Finds a minimal set of contradictory operations.
//!
//! Removing an operation from the evidence makes it indeterminate, which can only allow more orders. Violations are therefore monotone, and
//! bisection finds a minimal set (Junker 2004, QUICKXPLAIN).

/// A checker that tests subsets of a history.
pub(super) trait Oracle {
    /// True if `needed` and `rest` together are a violation, whatever the outcomes of the other operations.
    fn is_violation(&mut self, needed: &[usize], rest: &[usize]) -> bool;

    /// True if the step budget has run out.
    fn is_exhausted(&self) -> bool;
}

/// Finds the smallest index in `low..=high` for which `is_violation` is true. The predicate must be monotone, and true at `high`.
///
/// Uses exponential search, because the result is usually near `low`.
pub(super) fn first_index_where(
    mut low: usize,
    mut high: usize,
    mut is_violation: impl FnMut(usize) -> bool,
) -> usize {
    let mut step = 1;
    while low < high {
        let middle = (low + step - 1).min(low.midpoint(high));
        if is_violation(middle) {
            high = middle;
        } else {
            (low, step) = (middle + 1, step * 2);
        }
    }
    low
}

/// A minimal violating subset of `candidates`, plus `last`. Earlier candidates are removed first.
pub(super) fn violating_subset(
    oracle: &mut impl Oracle,
    last: usize,
    candidates: &[usize],
) -> Vec<usize> {
    let mut needed = vec![last];
    let mut rest = candidates;
    // Invariant: `needed` and `rest` together are a violation. If the budget runs out, all of `rest` is kept.
    while let Some(removable_len) = removable_len(oracle, &needed, rest) {
        let end = if oracle.is_exhausted() { rest.len() } else { removable_len + 1 };
        needed.extend(&rest[removable_len..end]);
        rest = &rest[end..];
    }
    needed
}

/// The length of the longest prefix of `rest` that can be removed while keeping the violation; `None` if all of `rest` can be removed.
fn removable_len(oracle: &mut impl Oracle, needed: &[usize], rest: &[usize]) -> Option<usize> {
    if oracle.is_violation(needed, &[]) {
        return None;
    }
    let (mut low, mut high) = (0, rest.len().checked_sub(1)?);
    while low < high {
        let middle = (low + high).div_ceil(2);
        if oracle.is_violation(needed, &rest[middle..]) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    Some(low)
}
