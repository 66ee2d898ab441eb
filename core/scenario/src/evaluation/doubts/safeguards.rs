//! Safeguards that the model has built in, in a run that relies on them. A real system without the safeguard has a bug that the run cannot show.
//!
//! A lab lists its own simplifications instead.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::result_names::split_metric_id;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Plan, Slo};

use crate::assumptions::custom_document;
use crate::node_kinds::{self, topics};
use crate::scenario::{Kind, Scenario};

pub(super) fn doubt(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Caveat> {
    let document = custom_document(facts.plan)?;
    let text = match split_metric_id(goal.id()).0 {
        "no-event-twice" | "events_twice" | "exactly-once" if !topics::absorbs_repeats(facts) => {
            single_relay(facts.plan, &*document.scenario().ok()?)
        }
        "events_repeated" => single_relay(facts.plan, &*document.scenario().ok()?),
        "all-or-compensated" | "torn_sagas" => retried_compensation(facts),
        "serializable" | "anomalies" => unrelated_reads(facts),
        _ => None,
    };
    text.map(|text| CaveatCode::AssumedSafeguard.with(text))
}

pub(super) fn notices(facts: &EvaluationContext<'_>) -> Vec<Caveat> {
    let Some(scenario) = custom_document(facts.plan).and_then(|it| it.scenario().ok()) else {
        return Vec::new();
    };
    let texts = [single_relay(facts.plan, &scenario), retried_compensation(facts)];
    texts.into_iter().flatten().map(|text| CaveatCode::AssumedSafeguard.with(text)).collect()
}

fn node_name(plan: &Plan, node: u16) -> &str {
    &plan.shape.topology.nodes[usize::from(node)].name
}

fn single_relay(plan: &Plan, scenario: &Scenario) -> Option<String> {
    (0..).zip(&plan.settings[0].nodes).find_map(|(node, settings)| {
        node_kinds::polling_relays(settings)?;
        let name = node_name(plan, node);
        let outbox = match &scenario.nodes[name].kind {
            Kind::Database(database) => &database.outbox,
            Kind::Table(table) => &table.outbox,
            _ => return None,
        };
        if outbox.as_ref()?.relays.is_some() {
            return None;
        }
        let (writer, replicas) = replicated_writer(plan, scenario, node)?;
        Some(format!(
            "One relay is assumed for the outbox of {name}. If each replica of {writer} polls it without claiming rows, events are published twice. Set `nodes.{name}.outbox.relays` to {replicas} to test that, or to 1."
        ))
    })
}

/// The name and size of a service with several replicas that writes to a database, directly or through a router.
fn replicated_writer<'a>(
    plan: &'a Plan,
    scenario: &Scenario,
    database: u16,
) -> Option<(&'a str, u32)> {
    let routes = &plan.shape.routes;
    let is_entrance = |node: u16| {
        node == database
            || plan.shape.traits[usize::from(node)].is_router
                && routes.iter().any(|route| (route.from, route.to) == (node, database))
    };
    routes.iter().filter(|route| is_entrance(route.to)).find_map(|route| {
        let name = node_name(plan, route.from);
        let caller = scenario.nodes.get(name)?;
        let Kind::Service(service) = &caller.kind else {
            return None;
        };
        let replicas = service.autoscale.as_ref().map_or(service.replicas, |scaler| scaler.max);
        let site = node_kinds::validation_site(scenario, name);
        (replicas > 1 && node_kinds::of(caller).writes_to(site, node_name(plan, route.to)))
            .then_some((name, replicas))
    })
}

fn retried_compensation(facts: &EvaluationContext<'_>) -> Option<String> {
    let plan = facts.plan;
    let steps = &facts.recording.sagas.overtaken_steps;
    let first = steps.first()?;
    let orchestrator = &plan.shape.topology.nodes[(first.saga >> 32) as usize];
    let undo = plan.orchestrator(orchestrator.first)?.call(first.step)?.compensation?;
    Some(format!(
        "A compensation at {} overtook its step, was rejected, and was retried until the step had arrived (steps: {}). A real compensation that finds nothing to undo and reports success leaves the step applied. To rule that out, make the step `idempotent`.",
        node_name(plan, plan.shape.routes[usize::from(undo.route)].to),
        steps.len()
    ))
}

fn unrelated_reads(facts: &EvaluationContext<'_>) -> Option<String> {
    let [first, second] = node_kinds::split_read(facts)?.map(|node| node_name(facts.plan, node));
    Some(format!(
        "`serializable` treats one request's reads of {first} and {second} as unrelated transactions, so it does not see their read skew: such a request may find another request's write in only one of the two. To rule that out, read both in one two-phase commit."
    ))
}
