//! Cures that give a store a guarantee of consistency or durability.

use super::part::{Alternatives, Node, only_if, together};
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
    let text = format!(
        "Make the quorums of {{}} overlap: read {read} and write {write} of {replicas} replicas"
    );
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
        node.switch("replication.spares", 0, "Use strict quorums at {}, without spare nodes"),
        node.switch("replication.local", false, "Count the quorums of {} across all regions"),
    ])
}

pub(super) fn write_back(node: &Node<'_>) -> Alternatives {
    node.switch(
        "replication.write_back",
        true,
        "Make reads of {} repair a quorum before they return",
    )
}

pub(super) fn ordered_writes(node: &Node<'_>) -> Alternatives {
    together([
        node.switch(
            "replication.read_before_write",
            true,
            "Order the writes of {} by version instead of by clock",
        ),
        node.switch(
            "replication.hybrid_clock",
            true,
            "Order the writes of {} with hybrid logical clocks",
        ),
    ])
}

/// Sessions help only the checks that concern one user's view.
pub(super) fn session_reads(node: &Node<'_>) -> Alternatives {
    let reads = |mode: &str, text: &str| {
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
        "Serve each read of {} from a replica that has the user's own writes",
    );
    let alternatives = [
        only_if(
            node.mode() == "leader-follower" && node.context.result == "read-your-writes",
            own_writes,
        ),
        reads("causal", "Serve each read of {} from a replica that has all that the user has seen"),
        node.switch("replication.sessions", true, "Turn on session guarantees at {}"),
    ];
    only_if(is_about_sessions, alternatives.concat())
}

pub(super) fn leader_reads(node: &Node<'_>) -> Alternatives {
    if node.mode() == "raft" {
        node.set(
            "replication.reads",
            "read-index",
            "Confirm each read of {} with a quorum (ReadIndex)",
        )
    } else {
        node.switch("replication.reads", "leader", "Read from the leader of {}")
    }
}

pub(super) fn causal_order(node: &Node<'_>) -> Alternatives {
    together([
        node.switch("replication.causal", true, "Deliver the writes of {} in causal order"),
        node.switch(
            "replication.dependencies",
            true,
            "Track the causal dependencies of each write to {}",
        ),
    ])
}

pub(super) fn leader_lease(node: &Node<'_>) -> Alternatives {
    node.switch("replication.fencing", true, "Fence the old leader of {} with a lease")
}

pub(super) fn replicated_acks(node: &Node<'_>) -> Alternatives {
    together([
        node.replace(
            "replication.acknowledge",
            ["async", "semi-sync"],
            "Acknowledge a write to {} only once a follower has it (semi-sync)",
        ),
        node.switch(
            "replicated.acknowledge",
            "all",
            "Acknowledge an event at {} only once all in-sync replicas have it",
        ),
        only_if(
            node.count("replicated.minimum") == Some(1),
            node.set("replicated.minimum", 2, "Require 2 in-sync replicas at {}"),
        ),
    ])
}

pub(super) fn sync_replication(node: &Node<'_>) -> Alternatives {
    node.switch("replication.acknowledge", "sync", "Replicate the writes of {} synchronously")
}

pub(super) fn keep_conflicts(node: &Node<'_>) -> Alternatives {
    if node.get("replication.data") == "register" {
        node.switch("replication.conflicts", "siblings", "Keep concurrent writes to {} as siblings")
    } else {
        node.switch("replication.conflicts", "crdt", "Merge concurrent writes to {} with a CRDT")
    }
}

pub(super) fn durability(node: &Node<'_>) -> Alternatives {
    together([
        node.switch(
            "replication.durability",
            "fsync",
            "Make {} sync each write to disk before it acknowledges it",
        ),
        node.switch("keeps", "disk", "Keep the data of {} on disk"),
    ])
}

pub(super) fn anti_entropy(node: &Node<'_>) -> Alternatives {
    only_if(
        node.mode() == "quorum",
        node.add(
            "replication.anti_entropy",
            "1s",
            "Run anti-entropy between the replicas of {} once a second",
        ),
    )
}

pub(super) fn joint_consensus(node: &Node<'_>) -> Alternatives {
    node.replace(
        "replication.transition",
        ["direct", "joint"],
        "Change the members of {} by joint consensus",
    )
}

pub(super) fn geo_partitioning(node: &Node<'_>) -> Alternatives {
    node.switch("by", "region", "Partition the keys of {} by region")
}
