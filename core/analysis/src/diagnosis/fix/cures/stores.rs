//! Cures for slow or unavailable replicated stores.

use netsplit_base::params::Kind;
use netsplit_base::time::Span;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};
use serde_json::json;

use super::part::{Alternatives, Node, number, only_if, round_up, together};

pub(super) fn pre_vote(node: &Node<'_>) -> Alternatives {
    node.switch("replication.pre_vote", true, &sentence!["turn on pre-vote at", node])
}

pub(super) fn sticky_leader(node: &Node<'_>) -> Alternatives {
    let stickiness = node.switch(
        "replication.ignore_candidates",
        true,
        &sentence!["make the replicas of", node, "ignore candidates while their leader is alive"],
    );
    together([pre_vote(node), check_quorum(node), stickiness])
}

pub(super) fn check_quorum(node: &Node<'_>) -> Alternatives {
    node.switch(
        "replication.check_quorum",
        true,
        &sentence!["make the leader of", node, "step down when it loses its quorum (check-quorum)"],
    )
}

pub(super) fn election_jitter(node: &Node<'_>) -> Alternatives {
    let timeout = node.span("replication.election_timeout").unwrap_or(Span(0));
    let spread = |spread: Span| {
        let text =
            sentence!["randomize the election timeouts of", node, "over", Quantity::exact(spread)];
        let is_wider = node.span("replication.election_spread").is_some_and(|old| old < spread);
        only_if(is_wider, node.set("replication.election_spread", spread.to_string(), &text))
    };
    [round_up(timeout.as_secs() / 3.0), timeout].map(spread).concat()
}

pub(super) fn fast_failover(node: &Node<'_>) -> Alternatives {
    let (key, label) = match node.mode() {
        "raft" | "multi-paxos" => ("replication.election_timeout", "election timeout"),
        "leader-follower" => ("replication.timeout", "failover timeout"),
        _ => ("replicated.timeout", "failover timeout"),
    };
    let Some(old) = node.span(key) else {
        return Vec::new();
    };
    let shorten = |factor: f64| {
        let timeout = round_up(factor * old.as_secs())
            .max(Span::from_secs(node.usual_range(key, Kind::Time)[0]));
        let mut settings = vec![(key, json!(timeout.to_string()))];
        let mut clauses = vec![sentence!["the", label, "of", node, "to", Quantity::exact(timeout)]];
        let heartbeat = round_up(timeout.as_secs() / 5.0);
        for (key, label, max) in [
            ("replication.election_spread", "spread", timeout),
            ("replication.heartbeat", "heartbeat interval", heartbeat),
            ("replicated.heartbeat", "heartbeat interval", heartbeat),
        ] {
            if node.span(key) > Some(max) {
                settings.push((key, json!(max.to_string())));
                clauses.push(sentence!["its", label, "to", Quantity::exact(max)]);
            }
        }
        only_if(
            timeout < old,
            node.set_all(&settings, &sentence!["lower", Sentence::list(&clauses, "and")]),
        )
    };
    [0.15, 0.04].map(shorten).concat()
}

pub(super) fn slower_elections(node: &Node<'_>) -> Alternatives {
    let failover = node.scale("replication.timeout", &[4.0], &|new| {
        sentence!["raise the failover timeout of", node, "to", new]
    });
    together([
        node.scale("replication.election_timeout", &[4.0, 10.0], &|new| {
            sentence!["raise the election timeout of", node, "to", new]
        }),
        node.scale("replication.election_spread", &[4.0, 10.0], &|new| {
            sentence!["randomize the election timeouts of", node, "over", new]
        }),
        only_if(node.mode() == "leader-follower", failover),
    ])
}

pub(super) fn heartbeats(node: &Node<'_>) -> Alternatives {
    node.scale("replication.heartbeat", &[0.25, 0.1], &|new| {
        sentence!["send the heartbeats of", node, "every", new]
    })
}

pub(super) fn announce_commits(node: &Node<'_>) -> Alternatives {
    node.switch(
        "replication.announce_commits",
        true,
        &sentence!["make the leader of", node, "announce each commit at once"],
    )
}

pub(super) fn single_proposer(node: &Node<'_>) -> Alternatives {
    node.switch(
        "replication.proposers",
        1,
        &sentence!["send all writes to", node, "through one proposer"],
    )
}

pub(super) fn majority_quorums(node: &Node<'_>) -> Alternatives {
    let replicas = node.count("replication.replicas").unwrap_or(1);
    let waits_for_more = QUORUMS.iter().any(|key| node.count(key) > Some(replicas / 2 + 1));
    [
        only_if(waits_for_more, majorities(node, replicas)),
        node.replace(
            "replication.acknowledge",
            ["sync", "semi-sync"],
            &sentence!["make", node, "wait for one follower instead of all (semi-sync)"],
        ),
        only_if(
            node.count("replicated.minimum") > Some(2),
            node.set(
                "replicated.minimum",
                2,
                &sentence!["require only 2 in-sync replicas at", node],
            ),
        ),
    ]
    .concat()
}

pub(super) fn voters(node: &Node<'_>) -> Alternatives {
    let next_odd = |key: &str| node.count(key).map_or(3, |old| (old + 1) | 1);
    let brokers = next_odd("replicated.replicas");
    [
        only_if(
            node.has("replication.replicas"),
            majorities(node, next_odd("replication.replicas")),
        ),
        node.switch(
            "replicated.replicas",
            brokers,
            &sentence!["run", number(brokers), "replicas of", node],
        ),
    ]
    .concat()
}

const QUORUMS: [&str; 4] = [
    "replication.read",
    "replication.write",
    "replication.commit_quorum",
    "replication.election_quorum",
];

/// Gives a store this many replicas, and makes each of its quorums a majority of them.
pub(super) fn majorities(node: &Node<'_>, replicas: u64) -> Alternatives {
    let majority = replicas / 2 + 1;
    let quorums =
        QUORUMS.into_iter().filter(|key| node.count(key).is_some_and(|size| size != majority));
    let mut settings: Vec<_> = quorums.map(|key| (key, json!(majority))).collect();
    if node.count("replication.replicas") == Some(replicas) {
        return node.set_all(
            &settings,
            &sentence![
                "use majority quorums at",
                node,
                ":",
                number(majority),
                "of",
                number(replicas),
                "replicas"
            ],
        );
    }
    let suffix = (!settings.is_empty()).then(|| sentence![", with quorums of", number(majority)]);
    settings.insert(0, ("replication.replicas", json!(replicas)));
    node.set_all(&settings, &sentence!["run", number(replicas), "replicas of", node, suffix])
}

pub(super) fn speculative_reads(node: &Node<'_>) -> Alternatives {
    let delay = round_up(node.context.latency_limit(&|_| true).unwrap_or(0.1) / 5.0);
    let text =
        sentence!["send a slow read of", node, "to one more replica after", Quantity::exact(delay)];
    only_if(
        node.get("replication.read_all_replicas") == false,
        node.set("replication.speculate_after", delay.to_string(), &text),
    )
}

pub(super) fn pipelining(node: &Node<'_>) -> Alternatives {
    let raise = |key: &str, text: &Sentence| {
        only_if(node.count(key) < Some(64), node.switch(key, 64, text))
    };
    together([
        raise(
            "replication.batch",
            &sentence!["replicate the log of", node, "in batches of up to 64 entries"],
        ),
        raise(
            "replication.in_flight",
            &sentence!["pipeline up to 64 batches to each follower of", node],
        ),
    ])
}

pub(super) fn lease_reads(node: &Node<'_>) -> Alternatives {
    node.replace(
        "replication.reads",
        ["read-index", "lease"],
        &sentence![
            "serve the reads of",
            node,
            "under a leader lease, which relies on bounded clock drift"
        ],
    )
}

pub(super) fn consistent_hashing(node: &Node<'_>) -> Alternatives {
    let has_few_points = node.get("by") == "ring" && node.count("points") < Some(100);
    let hashing = ["modulo", "range"].map(|old| {
        node.replace(
            "by",
            [old, "ring"],
            &sentence!["place the keys of", node, "by consistent hashing"],
        )
    });
    [
        hashing.concat(),
        only_if(
            has_few_points,
            node.set("points", 100, &sentence!["give each shard of", node, "100 virtual nodes"]),
        ),
    ]
    .concat()
}
