//! Validates handlers: size limits, unknown callees, and compare-and-set without a preceding read.

use std::cell::LazyCell;

use std::collections::BTreeMap;

use netsplit_base::params::{Issues, Path, Ratio, join_names, shorten, unknown};
use netsplit_engine::plan::Notice;

use super::effects;
use super::params::Service;
use crate::node_kinds::OPERATIONS;
use crate::node_kinds::compile::status_outcome;
use crate::node_kinds::contract::NodeContext;
use crate::node_kinds::endpoints;
use crate::scenario::Step;

/// The maximum number of steps in a handler, and of calls in a step.
const MAX_STEPS: usize = 1000;

/// The maximum number of transactional publishes per handler.
const MAX_TRANSACTIONAL_PUBLISHES: usize = 4;

/// The maximum nesting depth of steps.
const MAX_DEPTH: usize = 16;

/// The maximum number of steps that one request may execute in a handler, with loops unrolled.
const MAX_EXECUTIONS: u64 = 10_000;

/// True if the step itself calls `callee`, ignoring nested steps.
pub(super) fn calls_directly(step: &Step, callee: &str) -> bool {
    let is_wrapper = matches!(step, Step::Cached(_) | Step::Locked(_));
    !is_wrapper && step.own_callees().iter().any(|name| name == callee)
}

/// Validates the handlers of a service.
pub(super) fn check(service: &Service, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
    // In a scenario with endpoints, a handler without a caller gets a notice instead.
    let has_endpoints = LazyCell::new(|| !endpoints::names(site.scenario).is_empty());
    for (operation, steps) in &service.handlers {
        let path = path.child("handlers").child(operation);
        let types = site.scenario.requests.keys().map(String::as_str);
        // The topics are listed lazily, because listing them visits every node.
        let topics = std::iter::once_with(|| site.topics()).flatten();
        let valid_names = OPERATIONS.into_iter().chain(types).chain(topics);
        if !valid_names.clone().any(|name| name == operation)
            && !effects::is_undo(service, operation)
            && !*has_endpoints
        {
            let problem = unknown("handler name", operation, valid_names);
            let rule =
                "a handler is named after an operation, request type, topic or called `endpoint`";
            issues.add(&path, format!("{problem} ({rule})"));
        }
        if steps.iter().any(|step| step.depth() > MAX_DEPTH) {
            issues.add(
                &path,
                format!(
                    "expected steps nested at most {MAX_DEPTH} levels deep, found deeper nesting"
                ),
            );
            continue;
        }
        let max_steps = max_executed_steps(steps, false);
        if max_steps > MAX_EXECUTIONS
            && steps
                .iter()
                .flat_map(Step::with_descendants)
                .any(|step| matches!(step, Step::Repeat(_)))
        {
            let problem = format!(
                "expected at most {MAX_EXECUTIONS} steps per request, counting every loop iteration, found {max_steps}; lower `repeat`"
            );
            issues.add(&path, problem);
        }
        let all_steps = steps.iter().flat_map(Step::with_descendants);
        let nesting_steps =
            all_steps.clone().filter(|step| is_fork(step) || matches!(step, Step::Branch(_)));
        check_length(all_steps.count(), "steps", &path, issues);
        check_length(
            nesting_steps.map(|step| step.bodies().len()).sum(),
            "step lists",
            &path,
            issues,
        );
        check_transactional(site, operation, steps, &path, issues);
        check_steps(site, steps, None, &path, issues);
    }
}

/// Reports handlers that no request can reach.
pub(super) fn notices(service: &Service, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
    // Both lists are computed lazily, because finding the endpoints walks every step of the scenario.
    let called_endpoints = LazyCell::new(|| endpoints::names(site.scenario));
    let topics = LazyCell::new(|| site.topics());
    let unused_handlers = service.handlers.keys().filter(|name| {
        !(OPERATIONS.contains(&name.as_str())
            || topics.contains(&name.as_str())
            || site.scenario.requests.contains_key(*name)
            || called_endpoints.is_empty()
            || called_endpoints.contains(name))
    });
    let notice = |name: &String| {
        let problem = "no call names this endpoint, so the handler never runs".to_owned();
        let advice = "set a call's `endpoint` to this handler's name, or remove the handler";
        Notice::new(&path.child("handlers").child(name), problem, advice)
    };
    unused_handlers.map(notice).collect()
}

/// Validates transactional publishes. The handler must consume an event from the same broker, and may publish at most `MAX_TRANSACTIONAL_PUBLISHES`
/// events.
fn check_transactional(
    site: NodeContext<'_>,
    operation: &str,
    steps: &[Step],
    path: &Path,
    issues: &mut Issues,
) {
    let events = steps.iter().flat_map(Step::with_descendants).filter_map(|step| match step {
        Step::Publish(publish) if publish.transactional => Some(publish),
        _ => None,
    });
    let events: Vec<_> = events.collect();
    if events.len() > MAX_TRANSACTIONAL_PUBLISHES {
        let count = events.len();
        let problem = format!(
            "expected at most {MAX_TRANSACTIONAL_PUBLISHES} transactional `publish` steps in one handler, found {count}"
        );
        issues.add(path, problem);
    }
    for event in events {
        let topics = site.topics_of(&event.to);
        if !topics.contains(&operation) {
            let broker = shorten(&event.to);
            let topics = join_names(topics);
            let problem = format!(
                "expected a transactional publish to {broker} to be in a handler for one of that broker's topics ({topics}), found it in another handler; move the `publish` step"
            );
            issues.add(path, problem);
        }
    }
}

fn check_length(count: usize, noun: &str, path: &Path, issues: &mut Issues) {
    if count > MAX_STEPS {
        issues.add(path, format!("expected at most {MAX_STEPS} {noun}, found {count}"));
    }
}

/// Reports unknown callees, reads of nodes that are not stores, and invalid compare-and-set steps. `previous_step` is the step that precedes `steps`.
fn check_steps<'a>(
    site: NodeContext<'_>,
    steps: &'a [Step],
    mut previous_step: Option<&'a Step>,
    path: &Path,
    issues: &mut Issues,
) {
    for (index, step) in steps.iter().enumerate() {
        let path = path.child(&index.to_string());
        for (field, steps) in step.bodies() {
            // Fallbacks and forks do not directly follow the previous step.
            let is_detached = field == "else" || is_fork(step);
            let path = field.split('.').fold(path.clone(), |path, part| path.child(part));
            check_steps(site, steps, previous_step.filter(|_| !is_detached), &path, issues);
        }
        check_step(site, step, previous_step, &path, issues);
        let keeps_value = matches!(
            step,
            Step::Work(_)
                | Step::Wait(_)
                | Step::CorrelatedWork(_)
                | Step::CorrelatedWait(_)
                | Step::Fail(_)
                | Step::Poison(_)
        );
        if !keeps_value {
            previous_step = Some(step);
        }
    }
}

/// Checks one step without the steps within it.
fn check_step(
    site: NodeContext<'_>,
    step: &Step,
    previous_step: Option<&Step>,
    path: &Path,
    issues: &mut Issues,
) {
    let check_callees = |issues: &mut Issues| {
        let callees: Vec<_> = step.own_callees().iter().map(String::as_str).collect();
        check_length(callees.len(), "calls", path, issues);
        site.check_calls(&callees, path, issues);
    };
    let nested_steps = || step.within().flat_map(Step::with_descendants);
    match step {
        Step::Work(_)
        | Step::Wait(_)
        | Step::CorrelatedWork(_)
        | Step::CorrelatedWait(_)
        | Step::Try(_) => {}
        Step::Call(_) | Step::Parallel(_) | Step::Async(_) | Step::FanOut(_) => {
            check_callees(issues);
        }
        Step::Endpoint(call) => endpoints::check_call(site, call, path, issues),
        Step::Cached(cached) => check_cache(site, &cached.cached, &path.child("cached"), issues),
        Step::Locked(locked) => {
            check_locks(site, &locked.locked, &path.child("locked"), issues);
            if nested_steps().any(|step| matches!(step, Step::Locked(_))) {
                let problem = "nested locks are not supported; take one lock at a time";
                issues.add(&path.child("do"), problem);
            }
        }
        Step::Transaction(step) => {
            let database = site.database_behind(&step.at);
            site.check_transaction(database, ("transaction", &step.transaction), path, issues);
        }
        Step::Publish(publish) => site.check_event(&publish.publish, &publish.to, path, issues),
        Step::Fail(rates) => check_failure_rates(rates, &path.child("fail"), issues),
        Step::Poison(ratio) => {
            if !(0.0..=1.0).contains(&ratio.0) {
                let problem = format!("expected 0% to 100%, found {ratio}");
                issues.add(&path.child("poison"), problem);
            }
        }
        Step::Read(store) => {
            check_callees(issues);
            check_store(site, store, &path.child("read"), issues);
        }
        Step::CompareAndSet(store) => {
            check_callees(issues);
            let path = path.child("compare_and_set");
            check_preceding_read(previous_step, store, &path, issues);
            check_supports_cas(site, store, &path, issues);
        }
        Step::Branch(arms) => {
            if arms.iter().all(|arm| arm.weight == 0.0) {
                let problem = "expected at least one branch with a weight above 0, found none";
                issues.add(&path.child("branch"), problem);
            }
        }
        Step::Repeat(_) | Step::ParallelSteps(_) | Step::AsyncSteps(_) => {
            if nested_steps()
                .any(|step| matches!(step, Step::Publish(publish) if publish.transactional))
            {
                let problem = "expected no transactional publish inside `repeat`, `parallel` or `async`, found one; move the `publish` step out of that block";
                issues.add(path, problem);
            }
        }
    }
}

fn is_fork(step: &Step) -> bool {
    matches!(step, Step::Repeat(_) | Step::ParallelSteps(_) | Step::AsyncSteps(_))
}

/// The maximum number of steps that one request executes. In a loop, each call of a step counts.
fn max_executed_steps(steps: &[Step], is_repeated: bool) -> u64 {
    let per_step = steps.iter().map(|step| {
        let is_in_loop = is_repeated || matches!(step, Step::Repeat(_));
        let bodies = step.bodies().into_iter();
        let body_step_counts =
            bodies.map(|(_, steps)| max_executed_steps(steps, is_in_loop).max(1));
        match step {
            Step::Repeat(repeat) => {
                body_step_counts.sum::<u64>().saturating_mul(repeat.repeat.into()).max(1)
            }
            Step::Branch(_) => body_step_counts.max().unwrap_or(1),
            Step::FanOut(fan_out) if is_repeated => fan_out.calls.into(),
            _ if is_repeated => {
                body_step_counts.fold(step.own_callees().len() as u64, u64::saturating_add).max(1)
            }
            _ => body_step_counts.fold(0, u64::saturating_add).max(1),
        }
    });
    per_step.fold(0, u64::saturating_add)
}

/// Reports unknown statuses, and probabilities that add up to more than 100 %.
fn check_failure_rates(rates: &BTreeMap<String, Ratio>, path: &Path, issues: &mut Issues) {
    for status in rates.keys() {
        if status_outcome(status).is_none() {
            issues.add(
                &path.child(status),
                format!(
                    "expected an HTTP error status from 400 to 599, found \"{}\"",
                    shorten(status)
                ),
            );
        }
    }
    let total: f64 = rates.values().map(|rate| rate.0).sum();
    if total > 1.0 {
        issues.add(
            path,
            format!("expected failure rates that add up to at most 100%, found {}", Ratio(total)),
        );
    }
}

fn check_locks(site: NodeContext<'_>, name: &str, path: &Path, issues: &mut Issues) {
    match site.traits_of(name) {
        None => site.check_calls(&[name], path, issues),
        Some(traits) if traits.grants_locks => {}
        Some(_) => {
            let name = shorten(name);
            issues.add(
                path,
                format!("expected a lock service (a node of kind `locks`), found {name}"),
            );
        }
    }
}

fn check_cache(site: NodeContext<'_>, name: &str, path: &Path, issues: &mut Issues) {
    site.check_calls(&[name], path, issues);
    if let Some(node) = site.scenario.nodes.get(name)
        && !site.traits_of(name).is_some_and(|traits| traits.is_aside)
    {
        let name = shorten(name);
        let kind = node.kind.word();
        let problem =
            format!("expected a cache without a backing `store`, found {name} (kind {kind})");
        issues.add(path, problem);
    }
}

fn check_store(site: NodeContext<'_>, name: &str, path: &Path, issues: &mut Issues) {
    // An unknown node is reported when the call is checked.
    if let Some(node) = site.scenario.nodes.get(name)
        && !site.traits_of(name).is_some_and(|traits| traits.is_store)
    {
        issues.add(path, format!("expected a store, found {name} (kind {})", node.kind.word()));
    }
}

/// Checks that a compare-and-set directly follows a read of the same store, which supplies the expected value.
fn check_preceding_read(
    previous_step: Option<&Step>,
    store: &str,
    path: &Path,
    issues: &mut Issues,
) {
    let is_read =
        previous_step.is_some_and(|step| matches!(step, Step::Read(read) if read == store));
    if !is_read {
        let store = shorten(store);
        issues.add(
            path,
            format!(
                "expected a read before this compare-and-set, found none; add {{\"read\": \"{store}\"}} before it, with only work steps in between"
            ),
        );
    }
}

fn check_supports_cas(site: NodeContext<'_>, name: &str, path: &Path, issues: &mut Issues) {
    check_store(site, name, path, issues);
    let traits = site.traits_of(name);
    if let Some(reason) = traits.and_then(|traits| traits.cannot_compare) {
        issues.add(path, reason);
    }
}
