//! Objectives and verdicts that describe the state after recovery.
//!
//! A replica that is still down at the end of a run has not converged, and that says nothing about the design. A search checks these
//! only in runs whose added faults leave time to recover. All others, safety verdicts among them, are checked in every run.

use netsplit_base::time::Span;
use netsplit_engine::plan::Goal;
use serde_json::Value;

use super::space::span;
use crate::experiment::catalogue;

/// Verdicts and metrics that measure the recovery from a fault, so that a run without faults has nothing to check.
const AFTER_A_FAULT: [&str; 4] = ["recovers", "convergence", "drained", "recovery"];

/// Verdicts and metrics of the state at the end of a run.
const AT_THE_END: [&str; 13] = [
    "adds-up",
    "complete",
    "converges",
    "no-crash-loop",
    "nobody-in-doubt",
    "nothing-stuck",
    "orders-whole",
    "projections-whole",
    "rows-and-events",
    "lacking",
    "orders_torn",
    "phantoms",
    "rows_untold",
];

/// The runs in which an objective or a verdict can be checked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Needs {
    /// All runs.
    Nothing,
    /// Runs with time to recover from the added faults.
    Recovery,
    /// Runs with at least one fault, and time to recover.
    FaultAndRecovery,
}

impl Needs {
    /// The precondition for checking the named SLO or verdict.
    pub(super) fn of(want: &str) -> Self {
        match Goal::parse(want, &catalogue()) {
            Ok(Goal::Metric { id, .. } | Goal::Verdict(id))
                if AFTER_A_FAULT.contains(&id.as_str()) =>
            {
                Self::FaultAndRecovery
            }
            Ok(Goal::Metric { id, .. } | Goal::Verdict(id))
                if AT_THE_END.contains(&id.as_str()) =>
            {
                Self::Recovery
            }
            Ok(_) | Err(_) => Self::Nothing,
        }
    }

    /// True if a run with these faults meets the precondition. The scenario's `original` faults are its author's choice, and always do.
    pub(super) fn is_met(self, faults: &[Value], original: &[Value], duration: Span) -> bool {
        let mut added = faults.iter().filter(|fault| !original.contains(fault));
        let recovers = added.all(|fault| leaves_time(fault, duration));
        match self {
            Self::Nothing => true,
            Self::Recovery => recovers,
            Self::FaultAndRecovery => recovers && !faults.is_empty(),
        }
    }
}

/// True if the run continues after the end of a fault for at least as long as the fault lasted.
fn leaves_time(fault: &Value, duration: Span) -> bool {
    let at = span(fault, "at").unwrap_or_default();
    match span(fault, "lasts") {
        Some(lasts) => at + lasts * 2 <= duration,
        None => matches!(
            fault["fault"].as_str(),
            Some("flush" | "restart" | "rollout" | "set")
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_listed_name_is_a_verdict_or_a_metric() {
        let catalogue = catalogue();
        for name in AFTER_A_FAULT.iter().chain(&AT_THE_END) {
            let is_metric = catalogue.metrics.iter().any(|(id, _)| id == name);
            assert!(is_metric || catalogue.verdicts.contains(name), "{name}");
        }
    }
}
