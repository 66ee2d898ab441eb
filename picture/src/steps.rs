//! Counts layout steps in tests, to measure cost without depending on timing.

#[cfg(test)]
use std::cell::Cell;

#[cfg(test)]
thread_local! {
    static STEP_COUNT: Cell<usize> = const { Cell::new(0) };
}

/// Counts steps; does nothing outside tests.
#[inline]
pub(crate) fn record(steps: usize) {
    #[cfg(test)]
    STEP_COUNT.set(STEP_COUNT.get() + steps);
    #[cfg(not(test))]
    let _ = steps;
}

/// The number of layout steps that a closure takes.
#[cfg(test)]
pub(crate) fn measure(action: impl FnOnce()) -> usize {
    let before = STEP_COUNT.get();
    action();
    STEP_COUNT.get() - before
}
