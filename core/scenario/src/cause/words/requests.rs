//! The callouts with which figures state why requests fail or read stale data.

use netsplit_engine::vocabulary::Outcome;

use super::{Delay, Harm, Mechanism, predicate, victims};

/// A short sentence for a cause, with the placeholders of [`locate`](super::locate); `None` if the mechanism is unknown.
pub fn callout(harm: Harm, mechanism: Mechanism) -> Option<String> {
    let effect = match (harm, mechanism) {
        (Harm::Fallbacks, _) => "requests get a fallback",
        (Harm::Failures, Mechanism::TimedOut(_)) => "requests time out",
        (Harm::Failures, _) => "requests fail",
        _ => "reads are stale",
    };
    if let Some(condition) = condition_phrase(mechanism) {
        return Some(format!("{condition}, so {effect}"));
    }
    let (victims, consequence) = victims(harm);
    let victims = netsplit_base::params::capital(victims);
    Some(format!(
        "{victims} {consequence}{}",
        predicate(harm, mechanism)?
    ))
}

/// The state behind a mechanism, where that is shorter or plainer than its predicate.
fn condition_phrase(mechanism: Mechanism) -> Option<&'static str> {
    Some(match mechanism {
        Mechanism::Down | Mechanism::Crashed | Mechanism::TimedOut(Delay::Downtime) => "* is down",
        Mechanism::TimedOut(Delay::Pause) => "* is paused",
        Mechanism::Killed => "Liveness probes restart *",
        Mechanism::TimedOut(Delay::Work) => "# is too slow",
        Mechanism::TimedOut(Delay::Partition) => "The network is partitioned",
        Mechanism::TimedOut(Delay::Retransmission) => "The network loses packets",
        Mechanism::Minority | Mechanism::IsolatedReplica => "A partition cuts off *",
        Mechanism::NoLeader(_) | Mechanism::TimedOut(Delay::Leaderless(_)) => {
            "@ has no working leader"
        }
        Mechanism::ReplicaDown | Mechanism::TimedOut(Delay::NoQuorum) => "@ lacks a quorum",
        Mechanism::Replaying => "@ is replaying events",
        Mechanism::Failed(Outcome::Rejected) => "@'s queue sheds load",
        Mechanism::Failed(Outcome::BreakerOpen) => "Calls to @ stop at the breaker",
        Mechanism::Failed(Outcome::BulkheadFull) => "The bulkhead for @ is full",
        Mechanism::Failed(Outcome::Error) => "# returns errors",
        Mechanism::DisjointQuorums => "Quorums do not overlap",
        Mechanism::LaggingReplica | Mechanism::LaggingProjection => "* lags",
        Mechanism::OlderTimestamp => "Clocks are skewed",
        _ => return None,
    })
}
