//! History checkers: linearizability, weaker consistency models, transaction isolation and Jepsen workloads.
//!
//! [`checker::check`] parses a history file and selects the checker for it.

pub use netsplit_checker::verdicts::*;

use netsplit_base::summary::Verdict;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

/// IDs of the correctness checks that existed in the first release.
#[doc(hidden)]
#[deprecated = "use `evaluation::verdicts`, which lists all"]
pub const IDS: [&str; 11] = [
    "linearizable",
    "election-safety",
    "log-matching",
    "leader-completeness",
    "state-machine-safety",
    "all-or-compensated",
    "money-conserved",
    "nothing-stuck",
    "breaker-legal",
    "conservation",
    "littles-law",
];

#[doc(hidden)]
#[deprecated = "use `evaluation::check`"]
pub fn verdicts(plan: &Plan, recording: &Recording) -> Vec<Verdict> {
    netsplit_model::evaluation::check(&EvaluationContext::new(plan, recording))
}
