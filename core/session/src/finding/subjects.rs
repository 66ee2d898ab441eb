//! The metrics and verdicts that the author of a design cares about.

use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Polarity, Summary};
use netsplit_scenario::cause::Harm;
use netsplit_scenario::scenario::StepTarget;

use crate::session::Outline;
use crate::session::checks::{Check, checks};

/// The ids that a step highlights.
pub(crate) fn highlighted_ids(outline: &Outline, step: Option<u32>) -> Vec<String> {
    let step = step.and_then(|index| outline.tries.get(index as usize));
    let ids = step.into_iter().flat_map(|step| &step.shows).filter_map(|shown| match shown {
        StepTarget::Metric(id) | StepTarget::Verdict(id) => Some(id.clone()),
        StepTarget::Tab(_) | StepTarget::Select(_) => None,
    });
    ids.collect()
}

/// The SLOs, the failing ones first.
pub(super) fn slos_failing_first(summary: &Summary) -> Vec<Check<'_>> {
    let mut slos = checks(summary);
    slos.retain(|check| check.is_slo);
    sort::by_key(&mut slos, |check| check.holds != CheckOutcome::No);
    slos
}

/// The ids of a screen's preferred metrics, taken from the step, then the story, then the SLOs. A run may not measure all of these metrics.
pub fn opening_metrics(outline: &Outline, step: Option<u32>, summary: &Summary) -> Vec<String> {
    let mut preferred_ids = highlighted_ids(outline, step);
    preferred_ids.extend_from_slice(&outline.tiles);
    preferred_ids.extend(
        slos_failing_first(summary)
            .iter()
            .map(|slo| Harm::metric_of_verdict(slo.subject()).unwrap_or(slo.subject()).to_owned()),
    );
    preferred_ids
}

/// The index of the design of a race whose headline metric is worst. Its finding drives all pictures.
pub fn worst_run<'a>(
    summaries: impl Iterator<Item = &'a Summary>,
    headline: Option<&String>,
) -> usize {
    let score = |(index, summary): (usize, &Summary)| {
        let metric = summary.metric(headline?)?;
        Some((
            index,
            if metric.better == Polarity::Higher { metric.value? } else { -metric.value? },
        ))
    };
    let worst =
        summaries.enumerate().filter_map(score).min_by(|left, right| left.1.total_cmp(&right.1));
    worst.map_or(0, |(index, _)| index)
}
