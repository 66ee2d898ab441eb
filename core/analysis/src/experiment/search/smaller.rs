//! Shrinking strategies: fewer, milder, shorter and later faults, rounder start times, and the original seed.
//!
//! Faults are removed by delta debugging: Zeller and Hildebrandt 2002, "Simplifying and Isolating Failure-Inducing Input".

use netsplit_base::time::Span;
use serde_json::{Value, json};

use super::space::{Space, milder, span, with};

/// A test case: a seed and a list of faults.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Case {
    pub(super) seed: u32,
    /// All of its faults.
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
type Way = fn(&Case, &Limits<'_>) -> Vec<Case>;

/// The shrinking strategies, in the order of their use.
pub(super) const WAYS: [Way; 6] = [fewer, first_seed, milder_ones, shorter_ones, later, rounder];

fn first_seed(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    let seed = limits.seed;
    let other = (case.seed != seed).then(|| Case {
        seed,
        ..case.clone()
    });
    other.into_iter().collect()
}

/// Removes all faults, then each half, each quarter and so on.
fn fewer(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    let count = case.faults.len().saturating_sub(limits.spared);
    let mut all = Vec::new();
    let mut length = count;
    while length > 0 {
        for from in (limits.spared..case.faults.len()).step_by(length) {
            let mut fewer = case.clone();
            let to = (from + length).min(case.faults.len());
            fewer.faults.drain(from..to);
            all.push(fewer);
        }
        length /= 2;
    }
    all
}

fn milder_ones(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    each(case, limits, milder)
}

fn shorter_ones(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    each(case, limits, |fault| limits.space.shorter(fault))
}

/// Delays a fault by all, half or a quarter of the available time, which leaves more of the run undisturbed.
fn later(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    each(case, limits, |fault| {
        let (Some(at), latest) = (span(fault, "at"), limits.space.latest(fault)) else {
            return Vec::new();
        };
        let left = latest.0.saturating_sub(at.0);
        // What is nearly as late already is left alone.
        let is_worth_it = left > latest.0 / 8;
        let by = [1, 2, 4].into_iter().filter(|_| is_worth_it);
        by.map(|part| with(fault, "at", json!(whole(at + Span(left / part), 1))))
            .collect()
    })
}

/// Rounds a fault's start up to a multiple of 1 s, 100 ms or 10 ms.
fn rounder(case: &Case, limits: &Limits<'_>) -> Vec<Case> {
    each(case, limits, |fault| {
        let Some(at) = span(fault, "at") else {
            return Vec::new();
        };
        let steps = [1000, 100, 10].into_iter();
        let steps = steps.take_while(|step| !at.0.is_multiple_of(Span::from_millis(*step).0));
        steps
            .map(|step| with(fault, "at", json!(whole(at, step))))
            .collect()
    })
}

/// Formats a time, rounded up to a multiple of `millis` milliseconds.
fn whole(time: Span, millis: u64) -> String {
    let step = Span::from_millis(millis);
    (step * time.0.div_ceil(step.0)).to_string()
}

/// The cases in which one fault is replaced.
fn each(case: &Case, limits: &Limits<'_>, smaller: impl Fn(&Value) -> Vec<Value>) -> Vec<Case> {
    let mut all = Vec::new();
    for place in limits.spared..case.faults.len() {
        for fault in smaller(&case.faults[place]) {
            let mut changed = case.clone();
            changed.faults[place] = fault;
            all.push(changed);
        }
    }
    all
}
