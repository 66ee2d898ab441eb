//! The notice of a pass that depends on a failed cache lookup counting as a miss. Many cache clients raise an error instead.

use std::sync::Arc;

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::collections::SortedSet;
use netsplit_base::params::join_names;
use netsplit_base::summary::{CheckOutcome, Metric};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Slo;
use netsplit_engine::recording::accesses::accesses;
use netsplit_engine::recording::{ClientRequest, Level};
use netsplit_engine::simulation::Simulation;
use netsplit_engine::vocabulary::{Outcome, Verb};
use serde_json::Value;

use super::{objective, plan};
use crate::assumptions::custom_document;
use crate::cause::Family;
use crate::evaluation::measure;
use crate::results::Declaration;

/// A run with more events than this is not repeated.
const MAX_EVENTS: u64 = 2_000_000;

/// Repeats the run with `on_error: fail` in the steps that leave it unset, and names the first SLO on failures that is met, and then fails.
pub(super) fn notice(facts: &EvaluationContext<'_>, metrics: &[Metric]) -> Option<Caveat> {
    let document = custom_document(facts.plan)?;
    let is_on_failures =
        |id: &str| Declaration::of(id).is_some_and(|it| it.family == Family::Failures);
    let is_met = |goal| objective("", goal, metrics, &[]).holds == CheckOutcome::Yes;
    let passed = facts.plan.goals.iter().filter_map(|(want, goal)| match goal {
        Slo::Metric { id, .. } if is_on_failures(id) && is_met(goal) => {
            Some((want, goal, id.as_str()))
        }
        Slo::Metric { .. } | Slo::Verdict(_) => None,
    });
    let ids: Vec<_> = passed.clone().map(|(.., id)| id).collect();
    let is_whole = facts.recording.truncated.is_none();
    let seed = facts
        .recording
        .seed
        .filter(|_| is_whole && !ids.is_empty() && facts.recording.events <= MAX_EVENTS)?;
    let nodes = &facts.plan.shape.topology.nodes;
    let caches = forgiven_caches(facts);
    let names: Vec<_> =
        caches.iter().map(|cache| nodes[usize::from(*cache)].name.as_str()).collect();
    names.first()?;
    let mut steps = Vec::new();
    let inheritance = document.inheritance();
    find_unset_steps(&inheritance.json()["nodes"], "nodes", &names, &mut steps);
    steps.retain(|(path, cache)| is_looked_up(facts, path, cache));
    let (first_step, _) = steps.first()?;
    let mut strict = document.clone();
    for (path, _) in &steps {
        strict.set(&format!("{path}.on_error"), "fail".into()).ok()?;
    }
    let strict = Arc::new(plan(&strict).ok()?);
    let recording = Simulation::at_level(Arc::clone(&strict), seed, Level::Totals).run();
    let metrics = measure(&EvaluationContext::new(&strict, &recording), Some(&ids));
    let failure = passed
        .map(|(want, goal, _)| objective(want, goal, &metrics, &[]))
        .find(|result| recording.truncated.is_none() && result.holds == CheckOutcome::No)?;
    let unset = nodes.iter().filter(|node| steps.iter().any(|(_, cache)| *cache == node.name));
    Some(CaveatCode::AssumedSafeguard.with(format!(
        "`{}` is met only because a failed lookup in {} counts as a miss. With a cache client that raises an error instead, it fails: {} Set `{first_step}.on_error` to `fail` to test that, or to `load`.",
        failure.want,
        join_names(unset.map(|node| node.label.as_str())),
        failure.says
    )))
}

/// The caches at which a lookup of a successful request has failed.
fn forgiven_caches(facts: &EvaluationContext<'_>) -> SortedSet<u16> {
    let traits = &facts.plan.shape.traits;
    let mut caches = SortedSet::new();
    if !traits.iter().any(|node| node.is_aside) {
        return caches;
    }
    for call in accesses(facts.recording).map(|access| access.call) {
        if traits[usize::from(call.store)].is_aside
            && call.kind == Verb::Read
            && call.outcome.is_some_and(Outcome::is_failure)
            && facts
                .recording
                .operations
                .get(call.request as usize)
                .is_some_and(ClientRequest::is_success)
        {
            caches.insert(call.store);
        }
    }
    caches
}

/// Collects the path and the cache of each `cached` step that uses one of `caches` and has no `on_error`.
fn find_unset_steps<'a>(
    value: &'a Value,
    path: &str,
    caches: &[&str],
    steps: &mut Vec<(String, &'a str)>,
) {
    let cache = value["cached"].as_str().filter(|cache| caches.contains(cache));
    steps.extend(
        cache.filter(|_| value["on_error"].is_null()).map(|cache| (path.to_owned(), cache)),
    );
    for (key, child) in value.as_object().into_iter().flatten() {
        find_unset_steps(child, &format!("{path}.{key}"), caches, steps);
    }
    for (index, child) in value.as_array().into_iter().flatten().enumerate() {
        find_unset_steps(child, &format!("{path}.{index}"), caches, steps);
    }
}

/// True if the node of the step at `path` has called `cache`.
fn is_looked_up(facts: &EvaluationContext<'_>, path: &str, cache: &str) -> bool {
    let shape = &facts.plan.shape;
    let name = |node: u16| shape.topology.nodes[usize::from(node)].name.as_str();
    shape.routes.iter().zip(&facts.recording.routes).any(|(route, series)| {
        series.was_used()
            && name(route.to) == cache
            && path.split('.').nth(1) == Some(name(route.from))
    })
}
