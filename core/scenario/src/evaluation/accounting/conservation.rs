//! Each request ends exactly once, or is in flight when the run ends: none is lost, none answered twice.

use netsplit_base::summary::{CheckOutcome, Evidence};
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::recording::{ClientRequest, Recording};

/// Checks a recording.
pub(super) fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    check_counts(facts.recording)
}

/// Checks that every request is counted once, as finished or unfinished.
pub fn check_counts(recording: &Recording) -> CheckResult {
    let operations = &recording.operations;
    let unfinished =
        operations.iter().filter(|operation| operation.outcome.is_none()).count() as u64;
    let first_duplicate = find_request(operations, |operation| operation.endings > 1);
    let counts_differ = unfinished != recording.in_flight;
    let evidence = match first_duplicate {
        Some(request) => Some(request_evidence(recording, request, "completed more than once")),
        None if counts_differ => find_request(operations, |operation| operation.outcome.is_none())
            .map(|request| {
                request_evidence(recording, request, "never completed and is not in flight")
            }),
        None => None,
    };
    let violated = first_duplicate.is_some() || counts_differ;
    let ended = operations.len() as u64 - unfinished;
    let message = if violated {
        format!(
            "The request counts are inconsistent: {} sent, {ended} completed, {} in flight at the end.",
            operations.len(),
            recording.in_flight
        )
    } else {
        format!(
            "Every request completed exactly once or was still in flight at the end ({} sent, {unfinished} in flight).",
            operations.len()
        )
    };
    if violated {
        // If more requests are in flight than were sent, no single request can serve as evidence.
        let holds = CheckOutcome::No;
        return CheckResult { holds, says: message, evidence };
    }
    CheckResult::checked(operations.len(), "requests", message, None)
}

fn find_request(
    operations: &[ClientRequest],
    predicate: impl Fn(&ClientRequest) -> bool,
) -> Option<u32> {
    operations.iter().position(predicate).map(|request| request as u32)
}

fn request_evidence(recording: &Recording, request: u32, problem: &str) -> Evidence {
    let operation = &recording.operations[request as usize];
    Evidence {
        at: operation.arrived.as_secs(),
        requests: vec![request],
        processes: Vec::new(),
        says: format!("Request {request}, sent at {}, {problem}.", operation.arrived),
    }
}
