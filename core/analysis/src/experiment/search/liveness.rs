//! Objectives and verdicts that describe the state after recovery.
//!
//! A replica that is still down at the end of a run cannot have converged, however good the design is. A search therefore evaluates liveness checks
//! only in runs whose added faults leave time to recover. All other checks, including safety verdicts, apply to every run.

use netsplit_base::time::Span;
use netsplit_engine::plan::Slo;
use netsplit_scenario::results::{Declaration, Precondition};
use netsplit_scenario::runner::catalogue;
use serde_json::Value;

use super::space::time_field;

/// The precondition for checking the named SLO or verdict.
pub(super) fn precondition_of(want: &str) -> Precondition {
    let Ok(Slo::Metric { id, .. } | Slo::Verdict(id)) = Slo::parse(want, &catalogue()) else {
        return Precondition::Nothing;
    };
    Declaration::of(&id).map_or(Precondition::Nothing, |result| result.precondition)
}

/// True if a run with `faults` meets the precondition. The `original` faults were chosen by the scenario's author, so they are assumed to leave
/// time to recover.
pub(super) fn is_met(
    precondition: Precondition,
    faults: &[Value],
    original: &[Value],
    duration: Span,
) -> bool {
    let mut added_faults = faults.iter().filter(|fault| !original.contains(fault));
    let can_recover = added_faults.all(|fault| leaves_recovery_time(fault, duration));
    match precondition {
        Precondition::Nothing => true,
        Precondition::Recovery => can_recover,
        Precondition::FaultAndRecovery => can_recover && !faults.is_empty(),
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
