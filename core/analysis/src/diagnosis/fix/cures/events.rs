//! Cures for lost, repeated, reordered and late events.

use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Piece;
use serde_json::{Value, json};

use super::part::{Alternatives, Node, Part, number, only_if, together};
use crate::diagnosis::fix::candidate::Change;

pub(super) fn for_topics(node: &Node<'_>, build: fn(&Part<'_>) -> Alternatives) -> Alternatives {
    together(node.children("topics").iter().map(build))
}

pub(super) fn clean_election(node: &Node<'_>) -> Alternatives {
    node.switch(
        "replicated.unclean",
        false,
        &sentence!["let only an in-sync replica become the leader of", node],
    )
}

pub(super) fn at_least_once(node: &Node<'_>) -> Alternatives {
    for_topics(node, |topic| {
        topic.switch(
            "acknowledge",
            "after",
            &sentence!["acknowledge the events of", topic, "only after processing them"],
        )
    })
}

pub(super) fn keep_events(node: &Node<'_>) -> Alternatives {
    for_topics(node, |topic| {
        topic.set(
            "retention",
            Value::Null,
            &sentence!["retain the events of", topic, "until they are consumed"],
        )
    })
}

pub(super) fn ordered_delivery(node: &Node<'_>) -> Alternatives {
    for_topics(node, |topic| {
        topic.switch(
            "delivery",
            "log",
            &sentence!["deliver the events of", topic, "in order, from a partitioned log"],
        )
    })
}

pub(super) fn cooperative_rebalance(node: &Node<'_>) -> Alternatives {
    for_topics(node, |topic| {
        topic.switch(
            "group.rebalance",
            "moved",
            &sentence!["rebalance the consumers of", topic, "cooperatively"],
        )
    })
}

pub(super) fn static_membership(node: &Node<'_>) -> Alternatives {
    for_topics(node, |topic| {
        topic.switch(
            "group.static_membership",
            true,
            &sentence!["give the consumers of", topic, "static membership"],
        )
    })
}

pub(super) fn short_session(node: &Node<'_>) -> Alternatives {
    for_topics(node, |topic| {
        topic.scale("group.session", &[0.25, 0.1], &|new| {
            sentence!["lower the session timeout of the consumers of", topic, "to", new]
        })
    })
}

/// Sets aside poison events, which can never succeed. During an outage, a limit on deliveries would only discard good events.
pub(super) fn dead_letter_queue(node: &Node<'_>) -> Alternatives {
    let mut deliveries = node.system.calls().filter(|call| call.from == node.index);
    if !node.system.has_poison()
        || deliveries.any(|call| node.context.route(call.route).reaches_fault())
    {
        return Vec::new();
    }
    for_topics(node, |topic| {
        let limit = |count: u64| {
            let text = sentence![
                "move a failing event of",
                topic,
                "to a dead-letter queue after delivery",
                number(count)
            ];
            only_if(
                topic.count("deliveries").is_none_or(|old| old > count),
                topic.set("deliveries", count, &text),
            )
        };
        [3, 1].map(limit).concat()
    })
}

pub(super) fn faster_polling(node: &Node<'_>) -> Alternatives {
    let polls = ["poll", "outbox.poll", "tells.poll"].map(|key| {
        node.scale(key, &[0.2, 0.02], &|new| sentence!["make", node, "poll every", new])
    });
    let pushes = for_topics(node, |topic| {
        topic.switch(
            "group.sends",
            "at once",
            &sentence!["push the events of", topic, "to their consumers"],
        )
    });
    together(polls.into_iter().chain([pushes]))
}

pub(super) fn confirmed_publish(node: &Node<'_>) -> Alternatives {
    together(node.descendants_with("publish").iter().map(|step| {
        step.switch(
            "confirmed",
            true,
            &sentence!["make", node, "wait until the broker confirms its event"],
        )
    }))
}

pub(super) fn transactional_publish(node: &Node<'_>) -> Alternatives {
    let mut consumers = node.children("handlers");
    let is_subscriber =
        node.system.calls_to(node.index).any(|call| node.system.traits(call.from).calls_later);
    let topics = &node.system.plan.shape.topics;
    consumers.retain(|handler| {
        is_subscriber && (handler.name == "any" || topics.iter().any(|topic| topic == handler.name))
    });
    let text =
        sentence!["make", node, "publish its output and acknowledge its input in one transaction"];
    let steps = consumers.iter().flat_map(|handler| handler.descendants_with("publish"));
    together(steps.map(|step| step.switch("transactional", true, &text)))
}

pub(super) fn outbox(node: &Node<'_>) -> Alternatives {
    let handlers = node.system.document.value()["nodes"][node.name]["handlers"].as_object();
    let changes = handlers
        .into_iter()
        .flatten()
        .filter_map(|(name, steps)| replace_dual_write(node, name, steps.as_array()?));
    together(changes.map(|change| vec![vec![change]]))
}

/// Moves a handler's `publish` step into the outbox of the database that the handler writes.
fn replace_dual_write(node: &Node<'_>, handler: &str, steps: &[Value]) -> Option<Change> {
    let mut steps = steps.to_vec();
    let publish = steps.remove(steps.iter().position(|step| step["publish"].is_string())?);
    let topic = publish["publish"].as_str()?;
    let broker = publish["to"].as_str()?;
    let mut callees = steps.iter().filter_map(|step| step["call"].as_str().or(step["at"].as_str()));
    let database = callees.rfind(|name| {
        let callee = &node.system.expanded_json["nodes"][name];
        (callee["kind"] == "table" || callee["kind"] == "database") && callee["outbox"].is_null()
    })?;
    let mut settings = vec![
        (format!("nodes.{database}.outbox"), json!({ "publish": topic, "to": broker })),
        (format!("{}.handlers.{handler}", node.path), json!(steps)),
    ];
    // The planner rejects the policies of a call that no longer exists.
    let policies = format!("calls.{}->{broker}", node.name);
    let publish_count =
        node.descendants_with("publish").iter().filter(|step| step.get("to") == broker).count();
    if publish_count == 1 && node.system.document.get(&policies).is_some() {
        settings.push((policies, Value::Null));
    }
    let description = sentence![
        "publish",
        Piece::Topic(topic.to_owned()),
        "from a transactional outbox in",
        node.names().node_with_key(database),
        ", instead of from",
        node
    ];
    Some(Change::new(description, settings))
}

pub(super) fn single_relay(node: &Node<'_>) -> Alternatives {
    let text = &sentence![
        "run one relay for the outbox of",
        node,
        ", or make its relays claim their rows"
    ];
    only_if(node.count("outbox.relays") > Some(1), node.set("outbox.relays", 1, text))
}

pub(super) fn checked_events(node: &Node<'_>) -> Alternatives {
    [
        node.replace(
            "rule",
            ["trust", "deduplicate"],
            &sentence!["make", node, "skip the events that it has already applied"],
        ),
        node.switch(
            "rule",
            "sequence",
            &sentence!["make", node, "apply the events of an order once, and in sequence"],
        ),
        node.switch(
            "rule",
            "state",
            &sentence!["make", node, "check each event against the state of its order"],
        ),
    ]
    .concat()
}

pub(super) fn fresh_snapshots(node: &Node<'_>) -> Alternatives {
    node.switch(
        "trusts",
        "same-code",
        &sentence!["make", node, "discard the snapshots that other code has written"],
    )
}

pub(super) fn snapshots(node: &Node<'_>) -> Alternatives {
    let first = only_if(
        node.has("replay"),
        node.add("snapshots", 100, &sentence!["take a snapshot of", node, "every 100 events"]),
    );
    [
        first,
        node.scale("snapshots", &[0.1], &|new| {
            sentence!["take a snapshot of", node, "every", new, "events"]
        }),
    ]
    .concat()
}
