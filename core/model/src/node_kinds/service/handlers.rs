//! Checks of handlers: steps without end, calls that lead nowhere, writes without a read before them.

use std::collections::BTreeMap;

use netsplit_base::params::{Issues, Path, Share, listed, shorten};
use netsplit_engine::plan::STATUSES;

use super::params::Service;
use crate::node_kinds::contract::Site;
use crate::scenario::{Step, Transaction};

/// Operations that every service knows.
const OPERATIONS: [&str; 3] = ["read", "write", "any"];

/// The most steps of a handler, and calls of a step.
const STEPS: usize = 1000;

/// The most events that go with one acknowledgement.
const ENCLOSED: usize = 4;

/// The deepest that steps may be nested.
const DEPTH: usize = 8;

/// A step and all steps within it.
pub(super) fn flat(step: &Step) -> Vec<&Step> {
    let mut all = vec![step];
    all.extend(step.within().flat_map(flat));
    all
}

/// True if this step itself, not one within it, calls that node.
pub(super) fn calls(step: &Step, callee: &str) -> bool {
    let holds_others = matches!(step, Step::Try(_) | Step::Cached(_) | Step::Locked(_));
    !holds_others && step.callees().contains(&callee)
}

/// Reports what is wrong with the handlers of a service.
pub(super) fn check(service: &Service, site: Site<'_>, path: &Path, issues: &mut Issues) {
    for (operation, steps) in &service.handlers {
        let path = path.child("handlers").child(operation);
        let types = site.scenario.requests.keys().map(String::as_str);
        let known = OPERATIONS.into_iter().chain(types).chain(site.topics());
        if !known.clone().any(|known| known == operation) {
            let known = listed(known);
            issues.add(
                &path,
                format!(
                    "expected an operation, request type or topic ({known}), found \"{}\"",
                    shorten(operation)
                ),
            );
        }
        if steps.iter().any(|step| step.depth() > DEPTH) {
            issues.add(
                &path,
                format!("expected steps nested at most {DEPTH} levels deep, found deeper nesting"),
            );
        }
        check_length(steps.iter().flat_map(flat).count(), "steps", &path, issues);
        check_transactional(site, operation, steps, &path, issues);
        check_steps(site, steps, None, &path, issues);
    }
}

/// Events go with the acknowledgement of another one: there must be one, from the same broker, and it has room for a few.
fn check_transactional(
    site: Site<'_>,
    operation: &str,
    steps: &[Step],
    path: &Path,
    issues: &mut Issues,
) {
    let events = steps.iter().flat_map(flat).filter_map(|step| match step {
        Step::Publish(own) if own.transactional => Some(own),
        _ => None,
    });
    let events: Vec<_> = events.collect();
    if events.len() > ENCLOSED {
        let found = events.len();
        let problem = format!("expected at most {ENCLOSED} transactional events, found {found}");
        issues.add(path, problem);
    }
    for event in events {
        let topics = site.topics_of(&event.to);
        if !topics.contains(&operation) {
            let (to, topics) = (shorten(&event.to), listed(topics));
            let problem = format!(
                "expected a transactional publish to {to} only in the handler of one of its topics ({topics}), found one in another handler"
            );
            issues.add(path, problem);
        }
    }
}

fn check_length(found: usize, what: &str, path: &Path, issues: &mut Issues) {
    if found > STEPS {
        issues.add(
            path,
            format!("expected at most {STEPS} {what}, found {found}"),
        );
    }
}

/// Reports calls that lead nowhere, reads of what is no store, and writes of what was not read or cannot be compared.
/// `before` is the step before the first one.
fn check_steps<'a>(
    site: Site<'_>,
    steps: &'a [Step],
    mut before: Option<&'a Step>,
    path: &Path,
    issues: &mut Issues,
) {
    for (index, step) in steps.iter().enumerate() {
        let path = path.child(&index.to_string());
        if let Step::Try(guarded) = step {
            check_steps(site, &guarded.r#try.0, before, &path.child("try"), issues);
            check_steps(site, &guarded.r#else.0, None, &path.child("else"), issues);
        } else if let Step::Cached(cached) = step {
            check_steps(site, &cached.load.0, before, &path.child("load"), issues);
            check_cache(site, &cached.cached, &path.child("cached"), issues);
        } else if let Step::Locked(locked) = step {
            check_steps(site, &locked.r#do.0, before, &path.child("do"), issues);
            check_locks(site, &locked.locked, &path.child("locked"), issues);
            let mut inner = locked.r#do.0.iter().flat_map(flat);
            if inner.any(|step| matches!(step, Step::Locked(_))) {
                issues.add(
                    &path.child("do"),
                    "nested locks are not supported; take one lock at a time",
                );
            }
        } else if let Step::Transaction(own) = step {
            check_transaction(site, own, &path, issues);
        } else {
            let callees = step.callees();
            check_length(callees.len(), "calls", &path, issues);
            if let Step::Publish(event) = step {
                site.check_event(&event.publish, &event.to, &path, issues);
            } else {
                site.check_calls(&callees, &path, issues);
            }
        }
        match step {
            Step::Work(_) => continue,
            Step::Fail(shares) => {
                check_failures(shares, &path.child("fail"), issues);
                continue;
            }
            Step::Read(store) => {
                check_store(site, store, &path.child("read"), issues);
            }
            Step::CompareAndSet(store) => {
                let path = path.child("compare_and_set");
                check_read(before, store, &path, issues);
                check_compares(site, store, &path, issues);
            }
            Step::Call(_)
            | Step::Parallel(_)
            | Step::Async(_)
            | Step::Try(_)
            | Step::Cached(_)
            | Step::Transaction(_)
            | Step::Locked(_)
            | Step::Publish(_)
            | Step::FanOut(_) => {}
        }
        before = Some(step);
    }
}

/// Reports statuses that are none, and shares that are more than all together.
fn check_failures(shares: &BTreeMap<String, Share>, path: &Path, issues: &mut Issues) {
    for status in shares.keys() {
        if !STATUSES.iter().any(|(known, _)| known == status) {
            let known = listed(STATUSES.iter().map(|(known, _)| *known));
            issues.add(
                &path.child(status),
                format!(
                    "expected a supported HTTP status ({known}), found \"{}\"",
                    shorten(status)
                ),
            );
        }
    }
    let all: f64 = shares.values().map(|share| share.0).sum();
    if all > 1.0 {
        issues.add(
            path,
            format!(
                "expected failure rates that add up to at most 100%, found {}",
                Share(all)
            ),
        );
    }
}

/// Reports a transaction that its database does not know.
fn check_transaction(site: Site<'_>, step: &Transaction, path: &Path, issues: &mut Issues) {
    let Some(known) = site.transactions_of(&step.at) else {
        return site.check_calls(&[&step.at], &path.child("at"), issues);
    };
    if known.contains(&step.transaction.as_str()) {
        return;
    }
    let (name, at) = (shorten(&step.transaction), shorten(&step.at));
    let problem = if known.is_empty() {
        format!("expected a database with transactions, found {at}, which has none")
    } else {
        let known = listed(known);
        format!("expected a transaction of {at} ({known}), found \"{name}\"")
    };
    issues.add(&path.child("transaction"), problem);
}

fn check_locks(site: Site<'_>, name: &str, path: &Path, issues: &mut Issues) {
    match site.traits_of(name) {
        None => site.check_calls(&[name], path, issues),
        Some(traits) if traits.grants_locks => {}
        Some(_) => {
            let name = shorten(name);
            issues.add(path, format!("expected a node of kind locks, found {name}"));
        }
    }
}

fn check_cache(site: Site<'_>, name: &str, path: &Path, issues: &mut Issues) {
    site.check_calls(&[name], path, issues);
    if let Some(node) = site.scenario.nodes.get(name)
        && !site.traits_of(name).is_some_and(|traits| traits.is_aside)
    {
        let (name, kind) = (shorten(name), node.kind.word());
        let problem =
            format!("expected a cache without a backing `store`, found {name} (kind {kind})");
        issues.add(path, problem);
    }
}

fn check_store(site: Site<'_>, name: &str, path: &Path, issues: &mut Issues) {
    // One that is not there is reported with the call.
    if let Some(node) = site.scenario.nodes.get(name)
        && !site.traits_of(name).is_some_and(|traits| traits.is_store)
    {
        issues.add(
            path,
            format!("expected a store, found {name} (kind {})", node.kind.word()),
        );
    }
}

/// Checks that the handler has read from the store just before: it compares with that value.
fn check_read(before: Option<&Step>, store: &str, path: &Path, issues: &mut Issues) {
    let is_read = before.is_some_and(|step| matches!(step, Step::Read(read) if read == store));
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

fn check_compares(site: Site<'_>, name: &str, path: &Path, issues: &mut Issues) {
    check_store(site, name, path, issues);
    let traits = site.traits_of(name);
    if let Some(why) = traits.and_then(|traits| traits.cannot_compare) {
        issues.add(path, why);
    }
}
