//! The reasons why a run that meets an SLO does not show that the design does. Each makes the SLO inconclusive, and says what would settle it.
//!
//! | module | the run |
//! |---|---|
//! | `unexercised`, `idle_nodes` | did not test a fault, a node or a transaction |
//! | `failures` | is fast only because work fails |
//! | `steady_state` | has a growing backlog, or a stalled closed loop |
//! | `guarantees` | has a race, or settings that cannot give the guarantee |
//! | `safeguards` | relies on a safeguard that a real system may lack |

mod failures;
mod guarantees;
mod idle_nodes;
mod safeguards;
mod steady_state;
mod unexercised;

pub(crate) use failures::with_unexcused_failures;
pub use unexercised::excuse_missed_faults;
pub(crate) use unexercised::{missed_fault_paths, unmeasured_faults};

use netsplit_base::caveat::Caveat;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Slo;

use super::accounting::is_accounting;
use crate::assumptions::{self, is_cost};

/// The first reason to doubt an SLO that the run meets.
pub(crate) fn of_slo(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Caveat> {
    if is_cost(goal.id()) || is_accounting(goal.id()) || facts.recording.truncated.is_some() {
        return None;
    }
    unexercised::doubt(facts, goal)
        .or_else(|| failures::doubt(facts, goal))
        .or_else(|| steady_state::doubt(facts, goal))
        .or_else(|| guarantees::doubt(facts, goal))
        .or_else(|| safeguards::doubt(facts, goal))
        .or_else(|| assumptions::doubt(&facts.plan.assumptions, goal))
}

/// The findings that concern a whole run, whichever SLOs it has.
pub(crate) fn of_run(facts: &EvaluationContext<'_>) -> Vec<Caveat> {
    if facts.recording.truncated.is_some() {
        return Vec::new();
    }
    let mut caveats = unexercised::notices(facts);
    caveats.extend(steady_state::notice(facts));
    caveats.extend(safeguards::notices(facts));
    caveats
}
