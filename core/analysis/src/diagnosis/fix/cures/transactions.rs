//! Cures for repeated writes, sagas, atomic commits and locks.

use netsplit_base::time::Span;
use netsplit_scenario::sentence;
use serde_json::{Value, json};

use super::part::{Alternatives, Node, Part, only_if, together};
use super::retries::retry_conflicts;
use crate::diagnosis::fix::candidate::Change;

pub(super) fn idempotency_keys(node: &Node<'_>) -> Alternatives {
    let text = &sentence!["deduplicate writes at", node, "with idempotency keys"];
    let mut groups = ["idempotency", "replication.idempotency"].into_iter();
    if let Some(group) = groups.find(|group| node.has(group)) {
        let key = |name: &str| format!("{group}.{name}");
        let expires_soon = node.span(&key("lasts")) < Some(Span::from_millis(3_600_000));
        together([
            node.switch(
                &key("durable"),
                true,
                &sentence!["store the idempotency keys of", node, "atomically with their writes"],
            ),
            node.replace(
                &key("overlap"),
                ["ignore", "wait"],
                &sentence![
                    "make a retry at",
                    node,
                    "wait for the attempt with the same idempotency key"
                ],
            ),
            only_if(
                expires_soon,
                node.switch(
                    &key("lasts"),
                    "86400s",
                    &sentence!["keep the idempotency keys of", node, "for a day"],
                ),
            ),
        ])
    } else if node.get("kind") == "database" {
        node.set("idempotency", json!({}), text)
    } else if node.mode() != "single" {
        node.switch("idempotent", true, &sentence!["make the producers of", node, "idempotent"])
    } else if node.system.document.get(&format!("{}.replication", node.path)).is_some() {
        node.set("replication.idempotency", json!({}), text)
    } else {
        node.set_all(
            &[("replication.mode", json!("single")), ("replication.idempotency", json!({}))],
            text,
        )
    }
}

pub(super) fn idempotent_steps(node: &Node<'_>) -> Alternatives {
    together(node.children("steps").iter().map(|step| {
        let name = |keys: [&str; 2]| keys.into_iter().find_map(|key| step.get(key).as_str());
        let action = name(["endpoint", "transaction"]).unwrap_or("saga");
        let callee = name(["call", "at"]).unwrap_or(node.name);
        step.switch(
            "idempotent",
            true,
            &sentence![
                "make the",
                action.to_owned(),
                "step at",
                node.names().node_with_key(callee),
                "idempotent"
            ],
        )
    }))
}

pub(super) fn missing_compensations(node: &Node<'_>) -> Alternatives {
    let steps = node.children("steps");
    let changes = steps.iter().filter(|step| !step.has("compensate")).filter_map(compensation);
    together(changes.map(|change| vec![vec![change]]))
}

/// Compensates a step at a service with the undo that the service declares. If it declares no effects, a new undo does the same work as the step.
fn compensation(step: &Part<'_>) -> Option<Change> {
    let callee = step.context.part("nodes", step.get("call").as_str()?);
    let action = step.get("endpoint").as_str();
    let mut settings = vec![(format!("{}.compensate", step.path), json!(callee.name))];
    let endpoint = format!("{}.compensate_endpoint", step.path);
    if callee.has("effects") {
        let mut handlers = action.into_iter().chain(["write", "any"]);
        let handler =
            handlers.find(|name| !callee.get("handlers")[name].is_null()).unwrap_or("any");
        let undo = callee.get("effects")[handler].as_str().filter(|undo| *undo != "none")?;
        settings.push((endpoint, json!(undo)));
        let text = sentence!["compensate the step at", callee, "with", undo.to_owned()];
        return Some(Change::new(text, settings));
    }
    if let Some(action) = action {
        let undo = format!("cancel-{action}");
        let handlers = format!("{}.handlers", callee.path);
        let written = step.system.document.get(&handlers)?;
        let handler = written.get(&undo).or(written.get(action))?;
        settings.extend([(format!("{handlers}.{undo}"), handler.clone()), (endpoint, json!(undo))]);
    }
    Some(Change::new(sentence!["add a compensation to the step at", callee], settings))
}

pub(super) fn compensate_unknown(node: &Node<'_>) -> Alternatives {
    node.switch(
        "compensate_unknown",
        true,
        &sentence!["make", node, "also compensate a step whose outcome is unknown"],
    )
}

pub(super) fn await_steps(node: &Node<'_>) -> Alternatives {
    let can_overtake = node.get("at_once") == true || node.has("limit");
    only_if(
        can_overtake,
        node.switch(
            "wait_for_running_steps",
            true,
            &sentence!["make", node, "wait for its running steps before it compensates"],
        ),
    )
}

pub(super) fn persistent_compensation(node: &Node<'_>) -> Alternatives {
    node.set(
        "compensations",
        Value::Null,
        &sentence!["make", node, "retry each compensation until it succeeds"],
    )
}

pub(super) fn blocking_commit(node: &Node<'_>) -> Alternatives {
    node.replace(
        "protocol",
        ["three-phase", "two-phase"],
        &sentence!["use two-phase commit at", node, ", so that no participant decides alone"],
    )
}

pub(super) fn step_timeout(node: &Node<'_>) -> Alternatives {
    only_if(
        node.has("steps"),
        node.scale("timeout", &[0.25], &|new| {
            sentence!["lower the step timeout of", node, "to", new]
        }),
    )
}

pub(super) fn isolation(node: &Node<'_>) -> Alternatives {
    let is_weak = node.get("isolation") == "read-committed" || node.get("isolation") == "snapshot";
    let levels = [
        node.replace(
            "isolation",
            ["read-committed", "snapshot"],
            &sentence!["run the transactions of", node, "under snapshot isolation"],
        ),
        node.set(
            "isolation",
            "serializable",
            &sentence!["make the transactions of", node, "serializable"],
        ),
        serializable_snapshots(node),
    ];
    only_if(is_weak, with_conflict_retries(node, levels.concat()))
}

pub(super) fn optimistic_locking(node: &Node<'_>) -> Alternatives {
    only_if(
        node.get("isolation") == "serializable",
        with_conflict_retries(node, serializable_snapshots(node)),
    )
}

fn serializable_snapshots(node: &Node<'_>) -> Alternatives {
    node.set(
        "isolation",
        "serializable-snapshot",
        &sentence!["run the transactions of", node, "under serializable snapshot isolation"],
    )
}

/// A stricter isolation level aborts transactions, which the callers then have to retry.
fn with_conflict_retries(node: &Node<'_>, levels: Alternatives) -> Alternatives {
    let retries = node
        .system
        .calls_to(node.index)
        .map(|call| retry_conflicts(&node.context.route(call.route)));
    together([levels].into_iter().chain(retries))
}

pub(super) fn deadlock_detection(node: &Node<'_>) -> Alternatives {
    node.switch("deadlock_timeout", "0s", &sentence!["make", node, "detect deadlocks at once"])
}

pub(super) fn fencing(node: &Node<'_>) -> Alternatives {
    let has_locks = node.system.plan.shape.traits.iter().any(|traits| traits.grants_locks);
    only_if(
        has_locks,
        node.switch("fencing", true, &sentence!["make", node, "check fencing tokens"]),
    )
}

pub(super) fn shorter_lease(node: &Node<'_>) -> Alternatives {
    only_if(
        node.get("kind") == "locks",
        node.scale("lease", &[0.25, 0.1], &|new| {
            sentence!["shorten the lease of", node, "to", new]
        }),
    )
}

pub(super) fn longer_lease(node: &Node<'_>) -> Alternatives {
    only_if(
        node.get("kind") == "locks",
        node.scale("lease", &[5.0], &|new| sentence!["raise the lease of", node, "to", new]),
    )
}
