//! Shrinking strategies: fewer, milder, shorter and later faults, rounder start times, and the original seed.
//!
//! Faults are removed by delta debugging: Zeller and Hildebrandt 2002, "Simplifying and Isolating Failure-Inducing Input".

use netsplit_base::time::Span;
use serde_json::{Value, json};

use super::space::{Space, milder, span, with_field};

/// A test case: a seed and a list of faults.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Case {
    pub(super) seed: u32,
    /// The original faults, followed by the added faults.
    pub(super) faults: Vec<Value>,
}

/// The constraints on shrinking.
#[derive(Debug)]
pub(super) struct Limits<'a> {
    /// The preferred seed, from which the search started.
    pub(super) seed: u32,
    /// The number of leading faults that must not change.
    pub(super) spared: usize,
    pub(super) space: &'a Space,
}

/// A shrinking strategy, which returns candidate cases, smallest first.
type Strategy = fn(&Case, &Limits<'_>) -> Vec<Case>;

/// The shrinking strategies, in the order of their use.
pub(super) const STRATEGIES: [Strategy; 6] = [
    fewer_faults,
    first_seed,
    milder_faults,
    shorter_faults,
    later_starts,
    rounder_starts,
];

fn first_seed(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    let seed = limits.seed;
    let other = (case.seed != seed).then(|| Case {
        seed,
        ..case.clone()
    });
    other.into_iter().collect()
}

/// Removes all faults, then each half, each quarter and so on.
fn fewer_faults(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    let count = case.faults.len().saturating_sub(limits.spared);
    let mut cases = Vec::new();
    let mut length = count;
    while length > 0 {
        for from in (limits.spared..case.faults.len()).step_by(length) {
            let mut fewer = case.clone();
            let to = (from + length).min(case.faults.len());
            fewer.faults.drain(from..to);
            cases.push(fewer);
        }
        length /= 2;
    }
    cases
}

fn milder_faults(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    replace_each_fault(case, limits, milder)
}

fn shorter_faults(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    replace_each_fault(case, limits, |fault| limits.space.shorter(fault))
}

/// Delays a fault by all, half or a quarter of the available time, which leaves more of the run undisturbed.
fn later_starts(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    replace_each_fault(case, limits, |fault| {
        let (Some(at), latest) = (span(fault, "at"), limits.space.latest_start(fault)) else {
            return Vec::new();
        };
        let left = latest.0.saturating_sub(at.0);
        // A delay of at most an eighth of the latest start time is not worth a run.
        let is_worth_it = left > latest.0 / 8;
        let by = [1, 2, 4].into_iter().filter(|_| is_worth_it);
        by.map(|part| {
            with_field(
                fault,
                "at",
                json!(format_rounded_up(at + Span(left / part), 1)),
            )
        })
        .collect()
    })
}

/// Rounds a fault's start up to a multiple of 1 s, 100 ms or 10 ms.
fn rounder_starts(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    replace_each_fault(case, limits, |fault| {
        let Some(at) = span(fault, "at") else {
            return Vec::new();
        };
        let steps = [1000, 100, 10].into_iter();
        let steps = steps.take_while(|step| !at.0.is_multiple_of(Span::from_millis(*step).0));
        steps
            .map(|step| with_field(fault, "at", json!(format_rounded_up(at, step))))
            .collect()
    })
}

/// Formats a time, rounded up to a multiple of `millis` milliseconds.
fn format_rounded_up(time: Span, millis: u64) -> String {
    let step = Span::from_millis(millis);
    (step * time.0.div_ceil(step.0)).to_string()
}

/// The cases in which one fault is replaced.
fn replace_each_fault(
    case: &Case,
    limits: &Limits<'_>,
    smaller: impl Fn(&Value) -> Vec<Value>,
) -> Vec<Case> {
    let mut cases = Vec::new();
    for place in limits.spared..case.faults.len() {
        for fault in smaller(&case.faults[place]) {
            let mut changed = case.clone();
            changed.faults[place] = fault;
            cases.push(changed);
        }
    }
    cases
}
