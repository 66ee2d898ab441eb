//! Shrinking strategies: fewer, milder, shorter and later faults, rounder start times, and the original seed.
//!
//! Faults are removed by delta debugging: Zeller and Hildebrandt 2002, "Simplifying and Isolating Failure-Inducing Input".

use netsplit_base::time::Span;
use serde_json::{Value, json};

use super::space::{FaultSpace, milder_variants, time_field, with_field};

/// A test case: a seed and a list of faults.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Case {
    pub(super) seed: u32,
    /// The original faults, followed by the added faults.
    pub(super) faults: Vec<Value>,
}

/// The constraints on shrinking.
#[derive(Debug)]
pub(super) struct ShrinkConstraints<'a> {
    /// The preferred seed, from which the search started.
    pub(super) preferred_seed: u32,
    /// The number of leading faults that must not change.
    pub(super) fixed_fault_count: usize,
    pub(super) fault_space: &'a FaultSpace,
}

/// A shrinking strategy, which returns candidate cases, smallest first.
type ShrinkStrategy = fn(&Case, &ShrinkConstraints<'_>) -> Vec<Case>;

/// The shrinking strategies, in the order of their use.
pub(super) const SHRINK_STRATEGIES: [ShrinkStrategy; 6] =
    [fewer_faults, original_seed, milder_faults, shorter_faults, later_starts, rounded_start_times];

fn original_seed(case: &Case, limits: &ShrinkConstraints<'_>) -> Vec<Case> {
    let seed = limits.preferred_seed;
    let reseeded_case = (case.seed != seed).then(|| Case { seed, ..case.clone() });
    reseeded_case.into_iter().collect()
}

/// Removes all faults, then each half, each quarter and so on.
fn fewer_faults(case: &Case, limits: &ShrinkConstraints<'_>) -> Vec<Case> {
    let removable_count = case.faults.len().saturating_sub(limits.fixed_fault_count);
    let mut cases = Vec::new();
    let mut chunk_size = removable_count;
    while chunk_size > 0 {
        for from in (limits.fixed_fault_count..case.faults.len()).step_by(chunk_size) {
            let mut smaller_case = case.clone();
            let chunk_end = (from + chunk_size).min(case.faults.len());
            smaller_case.faults.drain(from..chunk_end);
            cases.push(smaller_case);
        }
        chunk_size /= 2;
    }
    cases
}

fn milder_faults(case: &Case, limits: &ShrinkConstraints<'_>) -> Vec<Case> {
    replace_each_fault(case, limits, milder_variants)
}

fn shorter_faults(case: &Case, limits: &ShrinkConstraints<'_>) -> Vec<Case> {
    replace_each_fault(case, limits, |fault| limits.fault_space.shorter_variants(fault))
}

/// Delays a fault by all, half or a quarter of the available time, which leaves more of the run undisturbed.
fn later_starts(case: &Case, limits: &ShrinkConstraints<'_>) -> Vec<Case> {
    replace_each_fault(case, limits, |fault| {
        let (Some(at), latest) = (time_field(fault, "at"), limits.fault_space.latest_start(fault))
        else {
            return Vec::new();
        };
        let max_delay = latest.0.saturating_sub(at.0);
        // Skip the fault if it can move by no more than an eighth of its latest start time, since such a small delay is not worth a run.
        let is_worth_delaying = max_delay > latest.0 / 8;
        let divisors = [1, 2, 4].into_iter().filter(|_| is_worth_delaying);
        divisors
            .map(|divisor| {
                with_field(fault, "at", json!(format_rounded_up(at + Span(max_delay / divisor), 1)))
            })
            .collect()
    })
}

/// Rounds a fault's start up to a multiple of 1 s, 100 ms or 10 ms.
fn rounded_start_times(case: &Case, limits: &ShrinkConstraints<'_>) -> Vec<Case> {
    replace_each_fault(case, limits, |fault| {
        let Some(at) = time_field(fault, "at") else {
            return Vec::new();
        };
        let steps = [1000, 100, 10].into_iter();
        let steps = steps.take_while(|step| !at.0.is_multiple_of(Span::from_millis(*step).0));
        steps.map(|step| with_field(fault, "at", json!(format_rounded_up(at, step)))).collect()
    })
}

/// Formats a time, rounded up to a multiple of `millis` milliseconds.
fn format_rounded_up(time: Span, millis: u64) -> String {
    let step = Span::from_millis(millis);
    (step * time.0.div_ceil(step.0)).to_string()
}

/// Returns one case for each way of replacing a single fault with a smaller variant.
fn replace_each_fault(
    case: &Case,
    limits: &ShrinkConstraints<'_>,
    smaller_variants: impl Fn(&Value) -> Vec<Value>,
) -> Vec<Case> {
    let mut cases = Vec::new();
    for index in limits.fixed_fault_count..case.faults.len() {
        for fault in smaller_variants(&case.faults[index]) {
            let mut candidate = case.clone();
            candidate.faults[index] = fault;
            cases.push(candidate);
        }
    }
    cases
}
