//! Keeps a figure from reporting the success of an operation that violates a check.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_base::time::Instant;

use crate::figures::cursor::{Cursor, playback_second};
use crate::figures::drawing::{Drawing, Style};

/// The request that completes the counterexample of a failed check.
#[derive(Debug)]
pub(super) struct Violation {
    request: u32,
    at: Instant,
    /// The name of the check.
    check: String,
}

impl Violation {
    pub(super) fn all(summary: &Summary) -> Vec<Self> {
        let failed = summary.verdicts.iter().filter(|verdict| verdict.holds == CheckOutcome::No);
        let violations = failed.filter_map(|verdict| {
            let evidence = verdict.evidence.as_ref()?;
            let (request, at) = (*evidence.requests.last()?, Instant::from_secs(evidence.at));
            Some(Self { request, at, check: verdict.name.clone() })
        });
        violations.collect()
    }
}

/// Replaces a green callout once the followed request has violated a check. A figure of the whole run does so for one playback second.
pub(in crate::figures) fn overrule_success(cursor: &Cursor<'_>, drawing: &mut Drawing) {
    let operation = drawing.focus.filter(|_| drawing.time_map.is_some());
    let request = operation.or(cursor.focus).and_then(|focus| focus.request);
    let is_shown = |violation: &&Violation| {
        let Some(record) = cursor.recording.operations.get(violation.request as usize) else {
            return false;
        };
        Some(violation.request) == request
            && violation.at.min(record.completed) <= cursor.at
            && (operation.is_some() || cursor.at < violation.at + playback_second(cursor.plan))
    };
    if drawing.callout.style == Style::Good
        && let Some(violation) =
            cursor.causes.and_then(|index| index.violations.iter().find(is_shown))
    {
        let text = format!("This request violates \u{201c}{}\u{201d}", violation.check);
        drawing.set_callout(Style::Bad.label(text), None, cursor.plan);
    }
}
