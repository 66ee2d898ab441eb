//! Default limits that a run has reached.

use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::Outcome;

use super::symptom::{Family, Symptom};
use super::{Context, Finding};
use crate::node_kinds::{self, longest_wait};

/// The partitions of a log are unevenly loaded, so a subscription is saturated from this ratio of its limit.
const SATURATED: f64 = 0.7;

/// The outcomes of admission control, each with the key of a call or callee that sets its limit.
const LIMITS: [(Outcome, &str); 5] = [
    (Outcome::TooManyRequests, "limit.rate"),
    (Outcome::TooManyRequests, "limit.limit"),
    (Outcome::BulkheadFull, "bulkhead.permits"),
    (Outcome::NoConnection, "connections.size"),
    (Outcome::BreakerOpen, "breaker.open"),
];

/// Finds a default limit whose rejections explain most of a call's failures and most failed requests.
pub(super) fn rejections(context: &Context<'_>, symptom: &Symptom<'_>) -> Option<Finding> {
    let (shape, recording) = (&context.facts.plan.shape, context.facts.recording);
    let failed = symptom.requests.len() as u64 * recording.times();
    if symptom.family != Family::Failures || failed == 0 {
        return None;
    }
    recording
        .routes
        .iter()
        .enumerate()
        .find_map(|(route, series)| {
            let (call, callee) = (
                &shape.topology.routes[route].name,
                context.name(shape.routes[route].to),
            );
            // A fallback hides the rejections from the clients.
            context.unset(format!("calls.{call}.fallback"))?;
            let failures =
                series.outcomes.iter().sum::<u64>() - series.outcomes[Outcome::Success as usize];
            LIMITS.iter().find_map(|(outcome, key)| {
                let count = Some(series.outcomes[*outcome as usize])
                    .filter(|count| 2 * count > failed.max(failures))?;
                let mut paths = [
                    format!("calls.{call}.{key}"),
                    format!("nodes.{callee}.{key}"),
                ]
                .into_iter();
                let mut path = context.unset(paths.find(|path| context.value(path).is_some())?)?;
                // A key of an omitted object cannot be added alone.
                path = context
                    .unset(path.rsplit_once('.')?.0.to_owned())
                    .unwrap_or(path);
                Some(Finding {
                    evidence: format!("{count} attempts on {call} ended as \"{}\"", outcome.word()),
                    path,
                    value: None,
                })
            })
        })
}

/// A topic that keeps fewer events in flight than its subscriber has threads.
pub(super) fn events_in_flight(context: &Context<'_>, symptom: &Symptom<'_>) -> Option<Finding> {
    if symptom.family != Family::Backlog {
        return None;
    }
    let (plan, wait) = (context.facts.plan, longest_wait(context.facts)?);
    let route = plan.shape.routes[usize::from(wait.route)];
    let (broker, subscriber) = (context.name(route.from), context.name(route.to));
    let [source, sink] =
        [broker, subscriber].map(|name| node_kinds::of(&context.scenario.nodes[name]));
    let threads = sink.concurrency()? * sink.hosting().processes();
    let is_disturbed = plan
        .faults
        .iter()
        .any(|fault| fault.effect.is_some() && fault.from < wait.to && wait.from < fault.to);
    let mut topics = source.topics();
    topics.retain(|topic| {
        !is_disturbed
            && source
                .subscribers(topic)
                .iter()
                .any(|name| name == subscriber)
    });
    topics.iter().find_map(|topic| {
        let path = context.unset(format!("nodes.{broker}.topics.{topic}.parallel"))?;
        let limit = context.value(&path)?.as_f64()?;
        (wait.in_flight >= SATURATED * limit && f64::from(threads) > limit.max(wait.in_flight + 0.5)).then(|| Finding {
            evidence: format!(
                "Events waited up to {} for delivery: the topic keeps at most {limit} events in flight for the {threads} threads of {subscriber}",
                Unit::Seconds.print((wait.to - wait.from).as_secs())
            ),
            path,
            value: Some(threads.min(10_000).to_string()),
        })
    })
}

/// A node whose queue delays or rejects requests, although no fault, CPU limit or queue of a callee holds its threads.
pub(super) fn threads(context: &Context<'_>, symptom: &Symptom<'_>) -> Option<Finding> {
    let (shape, recording) = (&context.facts.plan.shape, context.facts.recording);
    if context
        .facts
        .plan
        .faults
        .iter()
        .any(|fault| fault.effect.is_some() && fault.does_something())
    {
        return None;
    }
    (0_u16..)
        .zip(&recording.windows)
        .find_map(|(node, window)| {
            let (name, mut rejected) = (context.name(node), 0);
            let limit = shape.topology.nodes[usize::from(node)].concurrency?;
            let busy = window.slot_area as f64 / 1e9 / context.facts.seconds();
            if window.queue_max == 0
                || busy < 0.5 * f64::from(limit)
                || recording.cpus.contains_key(&node)
            {
                return None;
            }
            for (route, series) in shape.routes.iter().zip(&recording.routes) {
                if route.to == node {
                    rejected += series.outcomes[Outcome::Rejected as usize];
                } else if route.from == node
                    && 4 * recording.windows[usize::from(route.to)].queue_area > window.slot_area
                {
                    return None;
                }
            }
            let wait = window.queue_area as f64 / 1e9 / window.left.max(1) as f64;
            let failed = symptom.requests.len() as u64 * recording.times();
            let evidence =
                if symptom.family == Family::Failures && (1..2 * rejected).contains(&failed) {
                    format!("The full queue of {name} rejected {rejected} attempts")
                } else if symptom.is_explained_by(wait) {
                    format!(
                        "Up to {} requests queued for a thread of {name}",
                        window.queue_max
                    )
                } else {
                    return None;
                };
            Some(Finding {
                evidence,
                path: context.unset(format!("nodes.{name}.concurrency"))?,
                value: None,
            })
        })
}
