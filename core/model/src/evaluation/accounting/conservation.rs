//! Each request ends exactly once, or is in flight when the run ends: none is lost, none answered twice.

use netsplit_base::summary::{Evidence, Holds};
use netsplit_engine::observer::{Facts, Judgement};
use netsplit_engine::recording::{ClientRequest, Recording};

/// Checks a recording.
pub(super) fn check(facts: &Facts<'_>) -> Judgement {
    judge(facts.recording)
}

fn judge(recording: &Recording) -> Judgement {
    let operations = &recording.operations;
    let unended = operations
        .iter()
        .filter(|operation| operation.outcome.is_none())
        .count() as u64;
    let twice = first(operations, |operation| operation.endings > 1);
    let vanished = unended != recording.in_flight;
    let evidence = match twice {
        Some(request) => Some(evidence(recording, request, "completed more than once")),
        None if vanished => first(operations, |operation| operation.outcome.is_none())
            .map(|request| evidence(recording, request, "never completed and is not in flight")),
        None => None,
    };
    let violated = twice.is_some() || vanished;
    let ended = operations.len() as u64 - unended;
    let says = if violated {
        format!(
            "The request counts are inconsistent: {} sent, {ended} completed, {} in flight at the end.",
            operations.len(),
            recording.in_flight
        )
    } else {
        format!(
            "Every request completed exactly once or was still in flight at the end ({} sent, {unended} in flight).",
            operations.len()
        )
    };
    if violated {
        // No request is the evidence if more are in flight than were sent.
        let holds = Holds::No;
        return Judgement {
            holds,
            says,
            evidence,
        };
    }
    Judgement::checked(operations.len(), "requests", says, None)
}

fn first(operations: &[ClientRequest], wanted: impl Fn(&ClientRequest) -> bool) -> Option<u32> {
    operations
        .iter()
        .position(wanted)
        .map(|request| request as u32)
}

fn evidence(recording: &Recording, request: u32, problem: &str) -> Evidence {
    let operation = &recording.operations[request as usize];
    Evidence {
        at: operation.arrived.as_secs(),
        requests: vec![request],
        processes: Vec::new(),
        says: format!(
            "Request {request}, sent at {}, {problem}.",
            operation.arrived
        ),
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::time::Instant;
    use netsplit_engine::vocabulary::{Outcome, Verb};

    use super::*;

    fn recording(endings: &[u8], in_flight: u64) -> Recording {
        let operation = |endings: &u8| ClientRequest {
            arrived: Instant(1),
            completed: if *endings > 0 {
                Instant(2)
            } else {
                Instant::NEVER
            },
            client: 0,
            user: 0,
            kind: Verb::Read,
            key: 0,
            value: 0,
            outcome: (*endings > 0).then_some(Outcome::Success),
            endings: *endings,
        };
        Recording {
            operations: endings.iter().map(operation).collect(),
            in_flight,
            ..Recording::default()
        }
    }

    #[test]
    fn once_or_in_flight_is_fine() {
        let verdict = judge(&recording(&[1, 1, 0], 1));
        assert_eq!(verdict.holds, Holds::Yes);
        assert_eq!(
            verdict.says,
            "Every request completed exactly once or was still in flight at the end (3 sent, 1 in flight)."
        );
        assert!(verdict.evidence.is_none());
    }

    #[test]
    fn twice_is_a_violation() {
        let verdict = judge(&recording(&[1, 1, 2], 0));
        assert_eq!(verdict.holds, Holds::No);
        let evidence = verdict.evidence.unwrap();
        assert_eq!(evidence.requests, [2]);
        assert!(evidence.says.ends_with("completed more than once."));
    }

    #[test]
    fn to_vanish_is_a_violation() {
        let verdict = judge(&recording(&[1, 1, 0, 0, 1], 1));
        assert_eq!(verdict.holds, Holds::No);
        assert_eq!(
            verdict.says,
            "The request counts are inconsistent: 5 sent, 3 completed, 1 in flight at the end."
        );
        let evidence = verdict.evidence.unwrap();
        assert_eq!(evidence.requests, [2]);
        assert!(evidence.says.contains("never completed"));
    }

    #[test]
    fn more_in_flight_than_were_sent_is_a_violation_that_no_request_shows() {
        let verdict = judge(&recording(&[1, 1], 1));
        assert_eq!((verdict.holds, verdict.evidence), (Holds::No, None));
    }
}
