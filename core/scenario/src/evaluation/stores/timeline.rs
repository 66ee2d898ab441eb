//! A timeline that shows when each consistency guarantee was first violated.
//!
//! ```text
//! Linearizable                |======|----------   broken at 5.2 s
//! Users see their own writes  |==========|------   broken at 6.0 s
//! Nobody reads backwards      |=================
//! ```
//!
//! A guarantee covers the whole run, so it stays failed after its first violation.

use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::{
    CheckResult, EvaluationContext, TimelineDefinition, VerdictDefinition,
};

use super::{VERDICTS, has_guarantees};

/// The timeline of guarantees, shown if an objective or a store names any.
pub(super) const GUARANTEE_TIMELINE: TimelineDefinition = TimelineDefinition {
    applies: has_guarantees,
    find: |facts| {
        let verdicts = VERDICTS.iter().filter(|verdict| (verdict.applies)(facts.plan));
        vec![StateTimeline {
            id: "guarantees".to_owned(),
            title: "Consistency guarantees".to_owned(),
            definition: "Each bar shows how long a consistency guarantee held, up to the first request that violated it. A guarantee whose check was inconclusive has no bar.".to_owned(),
            rows: verdicts.map(|verdict| row(facts, verdict)).collect(),
        }]
    },
};

fn row(facts: &EvaluationContext<'_>, verdict: &VerdictDefinition) -> StateTimelineRow {
    let end = facts.recording.end.as_secs();
    StateTimelineRow { label: verdict.name.to_owned(), spans: spans(&(verdict.check)(facts), end) }
}

/// The time before the first violation, and the time after it.
fn spans(judgement: &CheckResult, end: f64) -> Vec<StateTimelineSpan> {
    let violated_at = match judgement.holds {
        CheckOutcome::Yes => end,
        CheckOutcome::No => judgement.evidence.as_ref().map_or(0.0, |evidence| evidence.at),
        CheckOutcome::Undecided => return Vec::new(),
    };
    let before_violation = (0.0, violated_at, "held".to_owned(), Tone::Good);
    let after_violation = (violated_at, end, format!("violated at {violated_at:.3} s"), Tone::Bad);
    let spans = [before_violation, after_violation].into_iter().filter(|(from, to, ..)| from < to);
    let spans = spans.map(|(from, to, says, tone)| StateTimelineSpan { from, to, says, tone });
    spans.collect()
}
