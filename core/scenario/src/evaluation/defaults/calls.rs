//! Defaults of call policies that contribute to a main cause.

use netsplit_base::time::Span;

use super::symptom::Symptom;
use super::{Context, Finding, settings};
use crate::cause::{Cause, Delay, Factor, Family, Mechanism, Place};

/// The timeout to suggest if no caller's timeout bounds it.
const FALLBACK_TIMEOUT: Span = Span::from_millis(1_000);

/// The default behind a factor of a symptom's main cause.
pub(super) fn default_behind_factor(
    context: &Context<'_>,
    symptom: &Symptom<'_>,
    cause: Cause,
    factor: Factor,
    clause: &str,
) -> Option<Finding> {
    let shape = &context.facts.plan.shape;
    let calls = &context.facts.plan.settings[0].routes;
    let path_if_unset = |route: usize, key: &str| {
        context.path_if_unset(format!("calls.{}.{key}", shape.topology.routes[route].name))
    };
    let routes_to = |node: u16| {
        (0..shape.routes.len()).filter(move |route| {
            shape.routes[*route].to == node && shape.routes[*route].from != node
        })
    };
    let (path, value) = match factor {
        Factor::HeldThreads(holder) if holder.mechanism.is_stall() => {
            let node = cause.place.node(shape);
            let route = routes_to(holder.place.node(shape)).find(|route| {
                (shape.routes[*route].from == node || holder.place == Place::Call(*route as u16))
                    && calls[*route].timeout.is_none()
            })?;
            path_if_unset(route, "deadline")?;
            let timeout = routes_to(node).filter_map(|route| calls[route].timeout).min();
            (path_if_unset(route, "timeout")?, timeout.unwrap_or(FALLBACK_TIMEOUT).to_string())
        }
        Factor::HeldThreads(holder) if holder.mechanism.delay() == Some(Delay::Connection) => {
            return settings::of_cause(context, symptom, holder, clause);
        }
        Factor::RevisitedHost(route) => {
            (path_if_unset(route.into(), "retry.host")?, "untried".to_owned())
        }
        // The other mechanisms break linearizability without a duplicate.
        Factor::DuplicateWrite(node)
            if symptom.is_violation
                && (matches!(
                    cause.mechanism,
                    Mechanism::Overwritten | Mechanism::OlderTimestamp | Mechanism::DelayedWrite
                ) || cause.mechanism.delay().is_some()) =>
        {
            let route = routes_to(node).find(|route| calls[*route].retry.attempts > 1)?;
            (path_if_unset(route, "retry.idempotent_only")?, "true".to_owned())
        }
        _ => return None,
    };
    Some(Finding { evidence: clause.to_owned(), path, suggested_value: Some(value) })
}

/// The default budget of a hedged call, if requests fail or are slow because of a wait. A call to the node of the cause takes precedence.
pub(super) fn hedge_budget(
    context: &Context<'_>,
    symptom: &Symptom<'_>,
    cause: Cause,
    clause: &str,
) -> Option<Finding> {
    let plan = context.facts.plan;
    cause
        .mechanism
        .delay()
        .filter(|_| matches!(symptom.family, Family::Failures | Family::Latency))?;
    let calls = plan.settings[0].routes.iter().zip(&plan.shape.topology.routes);
    let (hedge, route) = calls
        .filter_map(|(call, route)| Some((call.hedge?, route)))
        .max_by_key(|(_, route)| route.to == u32::from(cause.place.node(&plan.shape)))?;
    Some(Finding {
        evidence: format!(
            "{clause}. The hedge budget covers only {} % of the last 10 s of calls, beyond which a slow call gets no hedge",
            hedge.budget / 10
        ),
        path: context.path_if_unset(format!("calls.{}.hedge.budget", route.name))?,
        suggested_value: Some("100%".to_owned()),
    })
}

/// A default that keeps requests going to a replica that does not respond: a health check's threshold, or quorum reads without speculative retries.
pub(super) fn slow_failure_detection(
    context: &Context<'_>,
    cause: Cause,
    clause: &str,
) -> Option<Finding> {
    let shape = &context.facts.plan.shape;
    let node = cause.place.node(shape);
    let (detail, path, value) = if cause.mechanism.delay() == Some(Delay::NoQuorum) {
        let replication = format!("nodes.{}.replication", context.node_name(node));
        context
            .written_value(&format!("{replication}.read_all_replicas"))
            .filter(|value| value.as_bool() == Some(false))?;
        (
            "A read contacts only as many replicas as its quorum needs",
            replication + ".speculate_after",
            "10ms",
        )
    } else if cause.mechanism == Mechanism::Down || cause.mechanism.is_stall() {
        let routes = shape.topology.routes.iter().filter(|route| route.to == u32::from(node));
        let check = routes
            .map(|route| format!("calls.{}.health_check", route.name))
            .find(|path| context.written_value(path).is_some())?;
        ("A health check removes a replica only after `fall` failed probes", check + ".fall", "1")
    } else {
        return None;
    };
    Some(Finding {
        evidence: format!("{clause}. {detail}"),
        path: context.path_if_unset(path)?,
        suggested_value: Some(value.to_owned()),
    })
}
