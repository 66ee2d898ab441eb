//! The metrics that count the violations of a check.

use netsplit_base::summary::{CheckOutcome, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, VerdictDefinition, no_note,
};

use crate::violations::{COUNTS, Count, check};

pub(super) const VIOLATIONS: Observer = Observer {
    metrics: &[
        metric::<0>(),
        metric::<1>(),
        metric::<2>(),
        metric::<3>(),
        metric::<4>(),
        metric::<5>(),
        metric::<6>(),
        metric::<7>(),
        metric::<8>(),
        metric::<9>(),
        metric::<10>(),
        metric::<11>(),
        metric::<12>(),
    ],
    ..Observer::NONE
};

const fn metric<const INDEX: usize>() -> MetricDefinition {
    MetricDefinition {
        id: COUNTS[INDEX].id,
        name: COUNTS[INDEX].name,
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: COUNTS[INDEX].text,
        applies: |plan| COUNTS[INDEX].definition().is_some_and(|verdict| (verdict.applies)(plan)),
        measure: |facts| COUNTS[INDEX].measure(facts),
        note: no_note,
    }
}

impl Count {
    fn definition(&self) -> Option<&'static VerdictDefinition> {
        super::verdicts().find(|verdict| verdict.id == self.verdict)
    }

    /// An inconclusive check has no count, so that an SLO on it cannot pass.
    fn measure(&self, facts: &EvaluationContext<'_>) -> Option<f64> {
        let (verdict, count) = check(facts, self.definition()?)?;
        (verdict.holds != CheckOutcome::Undecided).then_some(count as f64)
    }
}
