//! The settings that each mechanism rests on, at the place of its cause.

use super::symptom::Symptom;
use super::{Context, Finding, capacity};
use crate::cause::{Cause, Delay, Family, Place};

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
            (shape.routes[index].to, shape.topology.routes[index].name.as_str())
        }
    };
    // Every latency has a largest part, and weak consistency may be intended, so other harms need a failed SLO.
    let is_decisive = if cause.mechanism.is_queueing() {
        capacity::lacks_threads(context, node)
    } else if cause.mechanism.delay() == Some(Delay::Connection) {
        matches!(cause.place, Place::Call(route) if capacity::lacks_connections(context, route) == Some(true))
    } else {
        symptom.is_violation || symptom.family == Family::Failures
    };
    if !is_decisive {
        return None;
    }
    let mut unset_paths = Vec::new();
    for (path, can_decide) in (context.settings_of)(cause.mechanism, context.node_name(node), call)
    {
        if can_decide {
            unset_paths.push(context.path_if_unset(path)?);
        }
    }
    let path = unset_paths
        .into_iter()
        .find(|path| context.effective_value(path).is_some_and(|value| !value.is_null()))?;
    Some(Finding {
        evidence: clause.to_owned(),
        // A key of an omitted object cannot be added alone.
        path: context.path_if_unset(path.rsplit_once('.')?.0.to_owned()).unwrap_or(path),
        suggested_value: None,
    })
}
