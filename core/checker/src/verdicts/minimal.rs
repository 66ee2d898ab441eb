//! The operations that contradict one another, and no more.
//!
//! To leave an operation out of the evidence is to forget its outcome, which only ever allows more. So what contradicts itself after that
//! did so before, and a set from which nothing more can be forgotten is found by bisection: Junker 2004, the algorithm QUICKXPLAIN.

/// Something that knows if operations contradict one another.
pub(super) trait Oracle {
    /// True if operations contradict one another, whatever the outcome of all others was: those that are needed, and the rest.
    fn is_violation(&mut self, needed: &[usize], rest: &[usize]) -> bool;

    /// True if it has no more answers.
    fn is_exhausted(&self) -> bool;
}

/// The first number from `low` to `high` that is a violation, if every number behind it is one too, and `high` is.
///
/// Mostly it is not many more than `low`, so the steps double before they halve.
pub(super) fn first(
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

/// The candidates that cannot be spared, and the last operation itself. Those that should be spared stand first.
pub(super) fn needed(oracle: &mut impl Oracle, last: usize, candidates: &[usize]) -> Vec<usize> {
    let mut needed = vec![last];
    let mut rest = candidates;
    // The needed ones, with the rest, are a violation all along; with no answers left, the rest stays.
    while let Some(spare) = spare(oracle, &needed, rest) {
        let end = if oracle.is_exhausted() {
            rest.len()
        } else {
            spare + 1
        };
        needed.extend(&rest[spare..end]);
        rest = &rest[end..];
    }
    needed
}

/// Largest number of operations at the beginning of `rest` that can be spared; `None` if all can.
fn spare(oracle: &mut impl Oracle, needed: &[usize], rest: &[usize]) -> Option<usize> {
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
