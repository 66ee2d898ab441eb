//! Cures that give a store a guarantee of consistency or durability.

use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::part::{Alternatives, Node, Route, number, only_if, together};
use super::retries::retry_once;
use super::stores::majorities;

pub(super) fn overlapping_quorums(node: &Node<'_>) -> Alternatives {
    let replicas = node.count("replication.replicas").unwrap_or(1);
    let majority = replicas / 2 + 1;
    let size = |key: &str| node.count(key).unwrap_or(majority);
    let write = size("replication.write");
    if size("replication.commit_quorum") + size("replication.election_quorum") <= replicas {
        return majorities(node, replicas);
    }
    let is_disjoint = size("replication.read") + write <= replicas;
    // A read quorum of all replicas would not survive a failure.
    let write = write.max(majority);
    let read = (replicas + 1).saturating_sub(write).max(size("replication.read"));
    let text = sentence![
        "make the quorums of",
        node,
        "overlap: read",
        number(read),
        "and write",
        number(write),
        "of",
        number(replicas),
        "replicas"
    ];
    only_if(
        is_disjoint,
        node.set_all(
            &[("replication.read", read.into()), ("replication.write", write.into())],
            &text,
        ),
    )
}

pub(super) fn strict_quorum(node: &Node<'_>) -> Alternatives {
    together([
        node.switch(
            "replication.spares",
            0,
            &sentence!["use strict quorums at", node, ", without spare nodes"],
        ),
        node.switch(
            "replication.local",
            false,
            &sentence!["count the quorums of", node, "across all regions"],
        ),
    ])
}

pub(super) fn write_back(node: &Node<'_>) -> Alternatives {
    node.switch(
        "replication.write_back",
        true,
        &sentence!["make reads of", node, "repair a quorum before they return"],
    )
}

pub(super) fn ordered_writes(node: &Node<'_>) -> Alternatives {
    together([
        node.switch(
            "replication.read_before_write",
            true,
            &sentence!["order the writes of", node, "by version instead of by clock"],
        ),
        node.switch(
            "replication.hybrid_clock",
            true,
            &sentence!["order the writes of", node, "with hybrid logical clocks"],
        ),
    ])
}

/// Sessions help only the checks that concern one user's view.
pub(super) fn session_reads(node: &Node<'_>) -> Alternatives {
    let reads = |mode: &str, text: &Sentence| {
        ["any", "own-writes"]
            .map(|old| node.replace("replication.reads", [old, mode], text))
            .concat()
    };
    let is_about_sessions = [
        "read-your-writes",
        "monotonic-reads",
        "monotonic-writes",
        "writes-follow-reads",
        "causal-reads",
    ]
    .contains(&node.context.result);
    let own_writes = reads(
        "read-your-writes",
        &sentence!["serve each read of", node, "from a replica that has the user's own writes"],
    );
    let alternatives = [
        only_if(
            node.mode() == "leader-follower" && node.context.result == "read-your-writes",
            own_writes,
        ),
        reads(
            "causal",
            &sentence![
                "serve each read of",
                node,
                "from a replica that has all that the user has seen"
            ],
        ),
        node.switch(
            "replication.sessions",
            true,
            &sentence!["turn on session guarantees at", node],
        ),
    ];
    only_if(is_about_sessions, alternatives.concat())
}

pub(super) fn leader_reads(node: &Node<'_>) -> Alternatives {
    if node.mode() == "raft" {
        node.set(
            "replication.reads",
            "read-index",
            &sentence!["confirm each read of", node, "with a quorum (ReadIndex)"],
        )
    } else {
        let mut settings = vec![("replication.reads", "leader".into())];
        settings.extend(spares_leader(node).then(|| (LEADER_READS, true.into())));
        let text = sentence!["read from the leader of", node];
        only_if(node.has("replication.reads"), node.set_all(&settings, &text))
    }
}

const LEADER_READS: &str = "replication.leader_reads";

fn spares_leader(node: &Node<'_>) -> bool {
    node.get(LEADER_READS) == false
}

/// Lets reads go to the leader, if they go only to followers, and fail over to it.
pub(super) fn leader_as_reader(route: &Route<'_>) -> Alternatives {
    let store = route.callee();
    let reads =
        store.set(LEADER_READS, true, &sentence!["let the leader of", store, "serve reads too"]);
    only_if(spares_leader(&store), together([reads, retry_once(route)]))
}

pub(super) fn causal_order(node: &Node<'_>) -> Alternatives {
    together([
        node.switch(
            "replication.causal",
            true,
            &sentence!["deliver the writes of", node, "in causal order"],
        ),
        node.switch(
            "replication.dependencies",
            true,
            &sentence!["track the causal dependencies of each write to", node],
        ),
    ])
}

pub(super) fn leader_lease(node: &Node<'_>) -> Alternatives {
    node.switch(
        "replication.fencing",
        true,
        &sentence!["fence the old leader of", node, "with a lease"],
    )
}

pub(super) fn replicated_acks(node: &Node<'_>) -> Alternatives {
    together([
        node.replace(
            "replication.acknowledge",
            ["async", "semi-sync"],
            &sentence!["acknowledge a write to", node, "only once a follower has it (semi-sync)"],
        ),
        node.switch(
            "replicated.acknowledge",
            "all",
            &sentence!["acknowledge an event at", node, "only once all in-sync replicas have it"],
        ),
        only_if(
            node.count("replicated.minimum") == Some(1),
            node.set("replicated.minimum", 2, &sentence!["require 2 in-sync replicas at", node]),
        ),
    ])
}

pub(super) fn sync_replication(node: &Node<'_>) -> Alternatives {
    node.switch(
        "replication.acknowledge",
        "sync",
        &sentence!["replicate the writes of", node, "synchronously"],
    )
}

pub(super) fn keep_conflicts(node: &Node<'_>) -> Alternatives {
    if node.get("replication.data") == "register" {
        node.switch(
            "replication.conflicts",
            "siblings",
            &sentence!["keep concurrent writes to", node, "as siblings"],
        )
    } else {
        node.switch(
            "replication.conflicts",
            "crdt",
            &sentence!["merge concurrent writes to", node, "with a CRDT"],
        )
    }
}

pub(super) fn durability(node: &Node<'_>) -> Alternatives {
    together([
        node.switch(
            "replication.durability",
            "fsync",
            &sentence!["make", node, "sync each write to disk before it acknowledges it"],
        ),
        node.switch("keeps", "disk", &sentence!["keep the data of", node, "on disk"]),
    ])
}

pub(super) fn anti_entropy(node: &Node<'_>) -> Alternatives {
    only_if(
        node.mode() == "quorum",
        node.add(
            "replication.anti_entropy",
            "1s",
            &sentence!["run anti-entropy between the replicas of", node, "once a second"],
        ),
    )
}

pub(super) fn joint_consensus(node: &Node<'_>) -> Alternatives {
    node.replace(
        "replication.transition",
        ["direct", "joint"],
        &sentence!["change the members of", node, "by joint consensus"],
    )
}

pub(super) fn geo_partitioning(node: &Node<'_>) -> Alternatives {
    node.switch("by", "region", &sentence!["partition the keys of", node, "by region"])
}
