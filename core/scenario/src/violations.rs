//! The size of a failed check: the number of its violations.

use std::cell::{Cell, RefCell};

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::Verdict;
use netsplit_engine::observer::{Derived, EvaluationContext, VerdictDefinition};

/// The checks that have run, so that a verdict and its count share one.
#[derive(Default)]
struct Checks {
    finished: RefCell<SortedMap<&'static str, (Verdict, usize)>>,
    /// The violations that the running check has reported.
    reported: Cell<usize>,
}

impl Derived for Checks {
    fn of(_: &EvaluationContext<'_>) -> Self {
        Self::default()
    }
}

/// Adds to the violations of the running check.
pub(crate) fn report(facts: &EvaluationContext<'_>, count: usize) {
    let checks = facts.get::<Checks>();
    checks.reported.set(checks.reported.get() + count);
}

/// The verdict of a check and the number of its violations; `None` if it does not apply.
pub(crate) fn check(
    facts: &EvaluationContext<'_>,
    definition: &VerdictDefinition,
) -> Option<(Verdict, usize)> {
    let checks = facts.get::<Checks>();
    let known = checks.finished.borrow().get(&definition.id).cloned();
    known.or_else(|| {
        checks.reported.set(0);
        let result = (definition.of(facts)?, checks.reported.get());
        checks.finished.borrow_mut().insert(definition.id, result.clone());
        Some(result)
    })
}
