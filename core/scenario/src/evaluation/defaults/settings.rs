//! The settings that each mechanism rests on, at the place of its cause.

use netsplit_base::params::capital;
use netsplit_engine::vocabulary::Outcome;

use super::symptom::{Family, Symptom};
use super::{Context, Finding, capacity};
use crate::cause::{Cause, Delay, Mechanism, Place};

/// The paths of a mechanism's settings, in which `@` is the node and `^` is the call. A node or call may have only some of them.
#[rustfmt::skip]
fn paths(mechanism: Mechanism) -> &'static str {
    use Mechanism as M;
    match (mechanism, mechanism.delay()) {
        (M::Failed(Outcome::Rejected), _) | (_, Some(Delay::Queue)) => "@.concurrency",
        (M::Failed(Outcome::TooManyRequests), _) => "^.limit.rate ^.limit.limit @.limit.rate @.limit.limit",
        (M::Failed(Outcome::BulkheadFull), _) => "^.bulkhead.permits",
        (M::Failed(Outcome::BreakerOpen), _) => "^.breaker.open",
        (M::Failed(Outcome::NoConnection), _) => "^.connections.size",
        (_, Some(Delay::Admission)) => "^.bulkhead.permits ^.limit.rate",
        (_, Some(Delay::Work)) => "@.handlers @.work @.read @.write @.transactions",
        (_, Some(Delay::Disk)) => "@.fsync",
        (_, Some(Delay::Backoff)) => "^.retry.base ^.retry.cap",
        (_, Some(Delay::Preempted)) => "@.replication.backoff",
        (M::Spent(Delay::Timer), _) => "@.timeout @.replication.timeout",
        (M::StaleHolder | M::SlowHolder, _) | (_, Some(Delay::LeaseExpiry)) => "@.lease",
        (M::LaggingProjection, _) | (_, Some(Delay::ProjectionLag)) => "@.poll",
        (M::DisjointQuorums, _) => "@.replication.read @.replication.write",
        (M::PartialWrite, _) => "@.replication.write_back",
        (M::OlderTimestamp, _) => "@.replication.read_before_write @.replication.hybrid_clock",
        (M::UnreplicatedTail, _) => "@.replication.acknowledge",
        (M::DeposedLeader, _) => "@.replication.fencing",
        (M::Overwritten, _) => "@.replication.conflicts",
        (M::LostUpdate | M::WriteSkew, _) => "@.isolation",
        (M::CachedCopy, _) => "@.ttl @.hit_ratio",
        _ => "",
    }
}

/// The first setting of a symptom's main cause, if the document writes none of them.
pub(super) fn of_cause(
    context: &Context<'_>,
    symptom: &Symptom<'_>,
    cause: Cause,
    clause: &str,
) -> Option<Finding> {
    let shape = &context.facts.plan.shape;
    let (node, call) = match cause.place {
        Place::Process(process) => (shape.processes[process as usize].node, ""),
        Place::Call(route) => {
            let index = usize::from(route);
            (
                shape.routes[index].to,
                shape.topology.routes[index].name.as_str(),
            )
        }
    };
    let is_queue = cause.mechanism.delay() == Some(Delay::Queue)
        || cause.mechanism == Mechanism::Failed(Outcome::Rejected);
    // Every latency has a largest part, and weak consistency may be intended, so other harms need a failed SLO.
    let is_decisive = if is_queue {
        capacity::lacks_threads(context, node)
    } else {
        symptom.is_violation || symptom.family == Family::Failures
    };
    if !is_decisive {
        return None;
    }
    let mut unset = Vec::new();
    for pattern in paths(cause.mechanism).split_terminator(' ') {
        let path = pattern
            .replace('@', &format!("nodes.{}", context.name(node)))
            .replace('^', &format!("calls.{call}"));
        unset.push(context.unset(path)?);
    }
    let path = unset
        .into_iter()
        .find(|path| context.value(path).is_some_and(|value| !value.is_null()))?;
    Some(Finding {
        evidence: capital(clause),
        // A key of an omitted object cannot be added alone.
        path: context
            .unset(path.rsplit_once('.')?.0.to_owned())
            .unwrap_or(path),
        value: None,
    })
}
