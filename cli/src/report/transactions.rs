//! Notes on sagas and two-phase commit.

use std::collections::BTreeMap;

use netsplit_core::experiment::Run;
use netsplit_core::internal::cause::Harm;
use netsplit_core::observer::Facts;
use netsplit_core::params::counted;
use netsplit_core::summary::{Holds, Summary};
use netsplit_core::time::Span;
use netsplit_core::topology::NodeShape;
use netsplit_core::transactions::saga::Phase;
use netsplit_core::unit::Unit;
use netsplit_core::vocabulary::{Observed, SagaChange};
use serde_json::Value;

use super::notes::value;

/// Explains why a transaction waits for an unresponsive participant instead of failing.
pub(super) fn resend_note(
    summary: &Summary,
    node: &NodeShape,
    effective: &Value,
) -> Option<String> {
    let (topology, settings) = (&summary.topology, &effective["nodes"][&node.name]);
    let (timeout, attempts) = (settings["timeout"].as_str()?, settings["attempts"].as_u64()?);
    let routes = topology.routes.iter().zip(&summary.routes);
    let retried_callees: Vec<_> = routes
        .filter(|(route, totals)| {
            topology.nodes[route.from as usize].name == node.name
                && totals.attempts > totals.originals
        })
        .map(|(route, _)| &topology.nodes[route.to as usize])
        .collect();
    let has_resent = retried_callees.iter().any(|callee| callee.kind == "participant");
    if !has_resent && node.kind == "orchestrator" && !retried_callees.is_empty() {
        return Some(format!(
            "The backoff of {} before it repeats a compensation doubles each time, and gets up to 50 % of jitter. The retries of a step follow its call's `retry`.",
            node.name
        ));
    }
    has_resent.then(|| format!("{} resends to a participant that is unreachable, slow or waiting for a lock, with exponential backoff from `timeout: {timeout}`: each wait doubles, and gets up to 50 % of jitter. It gives up on a step or vote only after `attempts: {attempts}`, so a request can wait beyond the end of a fault. A crashed participant sends no refusal, so attempts to reach it time out.", node.name))
}

/// Explains why transactions can stay slow after participants were in doubt for longer than a coordinator's timeout.
pub(super) fn lock_backlog_note(summary: &Summary, effective: &Value) -> Option<String> {
    let coordinator = summary.topology.nodes.iter().find(|node| node.kind == "orchestrator")?;
    let timeout: Span = effective["nodes"][&coordinator.name]["timeout"].as_str()?.parse().ok()?;
    let longest = value(summary, "in_doubt").filter(|seconds| *seconds > timeout.as_secs())?;
    Some(format!(
        "A prepared transaction holds its locks until it learns the decision, here for up to {}. Transactions on the same accounts wait, and hold their other locks meanwhile, so the backlog can outlast a fault. See `accounts` and `max_timeout`.",
        Unit::Seconds.print(longest)
    ))
}

pub(super) fn abandoned_sagas_note(run: &Run) -> Option<String> {
    run.summary.verdict("nothing-stuck").filter(|verdict| verdict.holds == Holds::No)?;
    let count = Harm::AbandonedSagas.parts(&Facts::new(&run.plan, &run.recording)).len();
    (count > 0).then(|| format!(
        "{} used up `max_compensation_attempts`. The orchestrator waits out the last attempt's timeout, then abandons the saga and sends no further compensation, not even for earlier steps. \
         An abandoned saga never ends, so `saga_p99` counts its age, which grows with `duration`.",
        counted(count, "saga")
    ))
}

/// Counts the steps at services and databases that outlast their orchestrator's timeout.
pub(super) fn step_timeout_note(run: &Run, node: &NodeShape, effective: &Value) -> Option<String> {
    let settings = &effective["nodes"][&node.name];
    let timeout: Span =
        settings["timeout"].as_str().filter(|_| node.kind == "orchestrator")?.parse().ok()?;
    let is_unbounded_call = |step: usize| {
        let callee = ["call", "at"].iter().find_map(|key| settings["steps"][step][key].as_str());
        callee.is_some_and(|name| {
            let call = &effective["calls"][format!("{}->{name}", node.name)];
            call["timeout"].is_null() && call["deadline"].is_null()
        })
    };
    let (mut start_times, mut late_count) = (BTreeMap::new(), 0);
    for observation in Facts::new(&run.plan, &run.recording).observations_of(node) {
        if let Observed::Saga { saga, change: SagaChange::Phase(phase) } = observation.what {
            late_count += usize::from(
                start_times.remove(&saga).is_some_and(|start| observation.at - start >= timeout),
            );
            if matches!(phase, Phase::Acting { step } if is_unbounded_call(step as usize)) {
                start_times.insert(saga, observation.at);
            }
        }
    }
    (late_count > 0).then(|| format!(
        "{} outlasted `nodes.{}.timeout: {timeout}`. With jitter, the orchestrator waits between {timeout} and {} before it compensates, so a late step can still succeed. \
         The call keeps running, so Routes and `wasted` show no timeout. For an exact limit, set the call's `timeout`.",
        counted(late_count, "saga step"),
        node.name,
        timeout.scaled(1.5)
    ))
}
