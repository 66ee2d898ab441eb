//! Objectives and verdicts that describe the state after recovery.
//!
//! A replica that is still down at the end of a run cannot have converged, however good the design is. A search therefore evaluates liveness checks
//! only in runs whose added faults leave time to recover. All other checks, including safety verdicts, apply to every run.

use netsplit_base::time::Span;
use netsplit_engine::plan::Slo;
use netsplit_scenario::runner::catalogue;
use serde_json::Value;

use super::space::time_field;

/// Verdicts and metrics that measure recovery from a fault. They do not apply to a run without faults.
const RECOVERY_CHECKS: [&str; 4] = ["recovers", "convergence", "drained", "recovery"];

/// Verdicts and metrics of the state at the end of a run.
const FINAL_STATE_CHECKS: [&str; 13] = [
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

/// The precondition that a run must meet before an SLO or verdict can be checked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Precondition {
    /// The check applies to every run.
    Nothing,
    /// The run must have time to recover from the added faults.
    Recovery,
    /// The run must have at least one fault, and time to recover.
    FaultAndRecovery,
}

impl Precondition {
    /// The precondition for checking the named SLO or verdict.
    pub(super) fn for_check(want: &str) -> Self {
        match Slo::parse(want, &catalogue()) {
            Ok(Slo::Metric { id, .. } | Slo::Verdict(id))
                if RECOVERY_CHECKS.contains(&id.as_str()) =>
            {
                Self::FaultAndRecovery
            }
            Ok(Slo::Metric { id, .. } | Slo::Verdict(id))
                if FINAL_STATE_CHECKS.contains(&id.as_str()) =>
            {
                Self::Recovery
            }
            Ok(_) | Err(_) => Self::Nothing,
        }
    }

    /// True if a run with `faults` meets the precondition. The `original` faults were chosen by the scenario's author, so they are assumed to leave
    /// time to recover.
    pub(super) fn is_met(self, faults: &[Value], original: &[Value], duration: Span) -> bool {
        let mut added_faults = faults.iter().filter(|fault| !original.contains(fault));
        let can_recover = added_faults.all(|fault| leaves_recovery_time(fault, duration));
        match self {
            Self::Nothing => true,
            Self::Recovery => can_recover,
            Self::FaultAndRecovery => can_recover && !faults.is_empty(),
        }
    }
}

/// True if the run continues after the end of a fault for at least as long as the fault lasted.
fn leaves_recovery_time(fault: &Value, duration: Span) -> bool {
    let at = time_field(fault, "at").unwrap_or_default();
    match time_field(fault, "lasts") {
        Some(fault_duration) => at + fault_duration * 2 <= duration,
        None => matches!(fault["fault"].as_str(), Some("flush" | "restart" | "rollout" | "set")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_listed_name_is_a_verdict_or_a_metric() {
        let catalogue = catalogue();
        for name in RECOVERY_CHECKS.iter().chain(&FINAL_STATE_CHECKS) {
            let is_metric = catalogue.metrics.iter().any(|(id, _)| id == name);
            assert!(is_metric || catalogue.verdicts.contains(name), "{name}");
        }
    }
}
