//! The result of a correctness check. Its constructors report a pass only if at least one case was examined.

use netsplit_base::summary::{CheckOutcome, Evidence};
use netsplit_base::time::Span;

use super::EvaluationContext;

/// The grace period at the end of a run: an unanswered message younger than this counts as in flight, not as lost.
pub const IN_TRANSIT: Span = Span::from_millis(1_000);

/// The result of a correctness check on a run.
#[derive(Clone, PartialEq, Debug)]
pub struct CheckResult {
    /// Whether the check passed, failed or was inconclusive.
    pub holds: CheckOutcome,
    /// One sentence on what was checked and found.
    pub says: String,
    /// The counterexample that shows the violation; `None` unless the check failed.
    pub evidence: Option<Evidence>,
}

impl CheckResult {
    /// The result of checking `count` cases: failed if there is a `violation`, inconclusive if `count` is 0, and otherwise passed.
    ///
    /// `cases` is a plural noun phrase that names them, such as "committed transactions".
    pub fn checked(count: usize, cases: &str, says: String, violation: Option<Evidence>) -> Self {
        match violation {
            Some(evidence) => Self::failed(says, evidence),
            None if count == 0 => Self::empty(cases),
            None => Self { holds: CheckOutcome::Yes, says, evidence: None },
        }
    }

    /// A failed check, with its explanation (`says`) and counterexample (`evidence`).
    pub fn failed(says: String, evidence: Evidence) -> Self {
        Self { holds: CheckOutcome::No, says, evidence: Some(evidence) }
    }

    /// An inconclusive result: the check neither passed nor failed. `says` gives the reason.
    pub fn inconclusive(says: String) -> Self {
        Self { holds: CheckOutcome::Undecided, says, evidence: None }
    }

    /// An inconclusive result for a run with nothing to check. `cases` names the missing items, such as "committed transactions".
    pub fn empty(cases: &str) -> Self {
        Self::inconclusive(format!("Nothing to check: this run has no {cases}."))
    }

    /// Makes the result inconclusive if `count`, the number of cases still unfinished at the end of the run, is not 0. A failure stays a failure.
    #[must_use]
    pub fn unless_unfinished(self, count: usize, cases: &str) -> Self {
        if count == 0 || self.holds == CheckOutcome::No {
            return self;
        }
        Self::inconclusive(format!(
            "No violation was found, but the check is inconclusive because the run ended with a backlog (unfinished {cases}: {count}). To let the backlog drain, lower the load or add time to both `cool_down` and `duration`."
        ))
    }

    /// Makes the result inconclusive if the run was truncated. Use it for checks of the final state.
    #[must_use]
    pub fn of_final_state(self, facts: &EvaluationContext<'_>) -> Self {
        match facts.recording.truncated {
            Some(_) => Self::inconclusive(format!(
                "The run was truncated at {:.3} s, so its final state is unknown.",
                facts.recording.end.as_secs()
            )),
            None => self,
        }
    }

    /// Turns a pass into an inconclusive result if the run was truncated. A failure stays a failure.
    #[must_use]
    pub(super) fn unless_truncated(self, facts: &EvaluationContext<'_>) -> Self {
        if self.holds != CheckOutcome::Yes || facts.recording.truncated.is_none() {
            return self;
        }
        Self::inconclusive(format!(
            "The run was truncated at {:.3} s, and no violation had occurred by then.",
            facts.recording.end.as_secs()
        ))
    }
}
