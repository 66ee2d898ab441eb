//! Counts the forged requests that were executed, and reports the first execution.

use netsplit_base::collections::SortedSet;
use netsplit_base::summary::{Evidence, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    CheckResult, DisplayPriority, EvaluationContext, MetricDefinition, Observer, VerdictDefinition,
    no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, Outcome, RequestKind};

/// Request types that are marked as `forged`.
pub(super) const FORGERY: Observer = Observer {
    metrics: &[MetricDefinition {
        id: "forgeries_accepted",
        name: "Forged requests accepted",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of forged requests that at least one service or store executed successfully, over the whole run. A forged request counts as executed even if its sender timed out before the response.",
        applies: |plan| !forged_types(plan).is_empty() || plan.wants("forgeries_accepted"),
        measure: |facts| Some(accepted_count(facts) as f64),
        note: no_note,
    }],
    verdicts: &[VerdictDefinition {
        id: "no-forgery",
        name: "Rejection of forged requests",
        applies: |plan| !forged_types(plan).is_empty() || plan.wants("no-forgery"),
        check,
    }],
    tells: &[log_line],
    ..Observer::NONE
};

fn forged_types(plan: &Plan) -> &[RequestKind] {
    let mut lists = plan.settings[0].nodes.iter().map(|node| &node.forged[..]);
    lists.find(|list| !list.is_empty()).unwrap_or_default()
}

/// Each execution of a forged request, with the request.
fn forged_executions<'a>(
    facts: &EvaluationContext<'a>,
) -> impl Iterator<Item = (&'a Observation, u32)> + use<'a> {
    let observations = facts.recording.observations.iter();
    observations.filter_map(|seen| match seen.what {
        Observed::Forged { request } => Some((seen, request)),
        _ => None,
    })
}

fn accepted_count(facts: &EvaluationContext<'_>) -> usize {
    let requests = forged_executions(facts).map(|(_, request)| request);
    requests.collect::<SortedSet<_>>().len()
}

/// A pass needs a rejection as unauthorised for each client and forged type: a request that merely failed proves nothing.
fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let types = forged_types(facts.plan);
    let request_kinds = facts.recording.kinds.iter();
    let requests = request_kinds.zip(&facts.recording.operations);
    let forged = requests.filter(|(kind, _)| types.contains(kind));
    let sent = forged.clone().count();
    let Some((execution, request)) = forged_executions(facts).next() else {
        let rejected =
            forged.clone().filter(|(_, request)| request.outcome == Some(Outcome::Unauthorized));
        let guarded: SortedSet<_> =
            rejected.clone().map(|(kind, request)| (*kind, request.client)).collect();
        let unproven =
            forged.filter(|(kind, request)| !guarded.contains(&(**kind, request.client))).count();
        let rejected = rejected.count();
        if rejected > 0 && unproven > 0 {
            return CheckResult::inconclusive(format!(
                "No forged request was executed, but {unproven} of {sent} took a route on which none was rejected with HTTP 401."
            ));
        }
        let message = format!(
            "No forged request was executed ({sent} sent, {rejected} rejected with HTTP 401)."
        );
        return CheckResult::checked(rejected, "rejected forged requests", message, None);
    };
    let evidence = Evidence {
        at: execution.at.as_secs(),
        requests: vec![request],
        processes: vec![execution.process],
        says: format!(
            "At {:.3} s, {} executed forged request {request} without authenticating its sender.",
            execution.at.as_secs(),
            facts.plan.process_label(execution.process),
        ),
    };
    let message = format!(
        "{} of {sent} forged requests were executed as if they were genuine.",
        accepted_count(facts)
    );
    CheckResult::failed(message, evidence)
}

fn log_line(_: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Forged { request } = observation.what else {
        return None;
    };
    Some((format!("executes forged request {request}"), true))
}
