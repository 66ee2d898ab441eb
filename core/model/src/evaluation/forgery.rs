//! Forged requests: how many were executed, and where first.

use netsplit_base::internal::SortedSet;
use netsplit_base::summary::{Better, Evidence};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Facts, Judgement, MetricDefinition, Observer, Shown, VerdictDefinition, no_note,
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
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Number of forged requests that at least one service or store executed successfully, over the whole run. A forged request counts as executed even if its sender timed out before the response.",
        applies: |plan| !forged_types(plan).is_empty() || plan.wants("forgeries_accepted"),
        measure: |facts| Some(accepted(facts) as f64),
        note: no_note,
    }],
    verdicts: &[VerdictDefinition {
        id: "no-forgery",
        name: "Rejection of forged requests",
        applies: |plan| !forged_types(plan).is_empty() || plan.wants("no-forgery"),
        check,
    }],
    tells: &[tell],
    ..Observer::NONE
};

fn forged_types(plan: &Plan) -> &[RequestKind] {
    let mut lists = plan.settings[0].nodes.iter().map(|node| &node.forged[..]);
    lists.find(|list| !list.is_empty()).unwrap_or_default()
}

/// Each execution of a forged request, with the request.
fn executions<'a>(facts: &Facts<'a>) -> impl Iterator<Item = (&'a Observation, u32)> + use<'a> {
    let all = facts.recording.observations.iter();
    all.filter_map(|seen| match seen.what {
        Observed::Forged { request } => Some((seen, request)),
        _ => None,
    })
}

fn accepted(facts: &Facts<'_>) -> usize {
    let requests = executions(facts).map(|(_, request)| request);
    requests.collect::<SortedSet<_>>().len()
}

/// A pass needs a forged request that was rejected as unauthorised: one that merely failed proves nothing.
fn check(facts: &Facts<'_>) -> Judgement {
    let types = forged_types(facts.plan);
    let requests = facts.recording.kinds.iter();
    let requests = requests.zip(&facts.recording.operations);
    let forged = requests.filter(|(kind, _)| types.contains(kind));
    let sent = forged.clone().count();
    let Some((seen, request)) = executions(facts).next() else {
        let rejected = forged.filter(|(_, own)| own.outcome == Some(Outcome::Unauthorized));
        let rejected = rejected.count();
        let says = format!(
            "No forged request was executed ({sent} sent, {rejected} rejected with HTTP 401)."
        );
        return Judgement::checked(rejected, "rejected forged requests", says, None);
    };
    let evidence = Evidence {
        at: seen.at.as_secs(),
        requests: vec![request],
        processes: vec![seen.process],
        says: format!(
            "At {:.3} s, {} executed forged request {request} without authenticating its sender.",
            seen.at.as_secs(),
            facts.plan.process_label(seen.process),
        ),
    };
    let says = format!(
        "{} of {sent} forged requests were executed as if they were genuine.",
        accepted(facts)
    );
    Judgement::failed(says, evidence)
}

fn tell(_: &Facts<'_>, seen: &Observation) -> Option<(String, bool)> {
    let Observed::Forged { request } = seen.what else {
        return None;
    };
    Some((format!("executes forged request {request}"), true))
}

#[cfg(test)]
mod tests {
    use netsplit_base::summary::Holds;
    use serde_json::{Value, json};

    use super::*;
    use crate::runner::measured::{value, verdict};
    use crate::runner::{self, Run};
    use crate::scenario::Document;

    /// Ten genuine and five forged writes pass a load balancer and a service on their way to a store. Each hop takes 1 ms.
    fn run(changes: &[(&str, Value)]) -> Run {
        let client = |requests: u32, kind: &str| json!({ "loop": "closed", "to": "lb", "users": 1, "requests": requests, "mix": { "requests": [kind] } });
        let mut document = Document::from_value(json!({
            "v": 1, "duration": "5s",
            "requests": { "pay": { "does": "write" }, "theft": { "does": "write", "forged": true } },
            "nodes": {
                "users": { "kind": "client" },
                "thief": { "kind": "client" },
                "lb": { "kind": "balancer" },
                "app": { "kind": "service", "handlers": { "any": [{ "work": "10ms" }, { "call": "db" }] } },
                "db": { "kind": "store" }
            },
            "calls": { "thief->lb": { "timeout": "1s" }, "lb->app": {} },
            "network": { "latency": "1ms" },
            "workload": { "users": client(10, "pay"), "thief": client(5, "theft") }
        }))
        .unwrap();
        for (path, value) in changes {
            document.set(path, value.clone()).unwrap();
        }
        runner::run(&document, 1).unwrap()
    }

    #[test]
    fn a_trusting_service_executes_forged_writes_even_if_their_sender_times_out() {
        for timeout in ["1s", "5ms"] {
            let run = run(&[("calls.thief->lb.timeout", json!(timeout))]);
            assert_eq!(value(&run, "forgeries_accepted"), 5.0);
            assert_eq!(run.recording.store_calls.len(), 15);
            let verdict = verdict(&run, "no-forgery");
            assert_eq!(verdict.holds, Holds::No);
            let request = verdict.evidence.as_ref().unwrap().requests[0];
            assert_eq!(run.recording.kinds[request as usize], RequestKind(2));
        }
    }

    #[test]
    fn authentication_rejects_only_forged_requests_and_costs_its_work() {
        let run = run(&[("nodes.app.authenticate", json!({ "work": "3ms" }))]);
        assert_eq!(value(&run, "forgeries_accepted"), 0.0);
        assert_eq!(verdict(&run, "no-forgery").holds, Holds::Yes);
        assert_eq!(run.recording.store_calls.len(), 10);
        assert_eq!(run.ended(Outcome::Unauthorized), 5);
        assert_eq!(value(&run, "availability of pay"), 1.0);
        let added = value(&run, "p50 of pay") - value(&self::run(&[]), "p50 of pay");
        assert!((added - 0.003).abs() < 2e-4, "{added}");
    }

    #[test]
    fn forged_requests_that_merely_fail_are_no_pass() {
        let run = run(&[("global", json!({ "errors": "100%" }))]);
        assert_eq!(verdict(&run, "no-forgery").holds, Holds::Undecided);
    }
}
