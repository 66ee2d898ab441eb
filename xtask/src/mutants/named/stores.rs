//! Named mutants of replicated, partitioned and transactional stores.
//!
//! A quorum replica that responds with data that is not yet durable is not listed, because other replicas mask that mistake in
//! public runs. The unit test `a_replica_responds_only_with_durable_versions` covers it.

use super::KillingTest::{Claims, Figures, FinalData, Promises};
use super::Mutant;

pub(super) static MUTANTS: &[Mutant] = &[
    Mutant {
        name: "Multi-Paxos applies a deposed leader's entry after those of its successor",
        file: "machines/src/consensus/multi_paxos/candidate.rs",
        original: "Some(entry.proposed) < newest",
        replacement: "false",
        killed_by: FinalData,
    },
    Mutant {
        name: "W + R <= N counts as strong: a read asks one replica fewer",
        file: "machines/src/replication/quorum/coordinator.rs",
        original: "self.count_towards_quorum(self.reported_versions.keys()) >= self.settings.read",
        replacement: "self.count_towards_quorum(self.reported_versions.keys()) + 1 >= self.settings.read",
        killed_by: Claims("quorum"),
    },
    Mutant {
        name: "a read shows a write that is under way, and does not write it back",
        file: "machines/src/replication/quorum/coordinator.rs",
        original: "!self.has_write_quorum()",
        replacement: "false",
        killed_by: Claims("quorum"),
    },
    Mutant {
        name: "a crash takes the hints of a spare",
        file: "machines/src/replication/quorum/hints.rs",
        original: "copies.store_if_newer((home, key), copy)",
        replacement: "false",
        killed_by: Claims("quorum"),
    },
    Mutant {
        name: "a coordinator forgets what its user has seen",
        file: "machines/src/replication/quorum/coordinator.rs",
        original: "operation.newest_timestamp() >= operation.session_timestamp",
        replacement: "true",
        killed_by: Promises("quorum, sessions"),
    },
    Mutant {
        name: "any read of a follower counts as fresh",
        file: "machines/src/replication/leader_follower/reads.rs",
        original: "self.follower_reads.meets_staleness_bound(now, self.settings.bound)",
        replacement: "true",
        killed_by: Promises("followers, bounded"),
    },
    Mutant {
        name: "a follower answers before it has what its user has seen",
        file: "machines/src/replication/leader_follower/reads.rs",
        original: "seen <= self.readable_index()",
        replacement: "true",
        killed_by: Promises("followers, causal"),
    },
    Mutant {
        name: "a leader goes on when its lease is over",
        file: "machines/src/replication/leader_follower/follower.rs",
        original: "now >= self.lease",
        replacement: "false",
        killed_by: Promises("followers, sync"),
    },
    Mutant {
        name: "a merge that does not commute: what comes last wins",
        file: "machines/src/replication/multi_leader/versions.rs",
        original: "self.writes.pop_first()",
        replacement: "{
            let other = self.writes.iter().find(|(_, sibling)| sibling.dot != write.dot);
            let other = other.map(|(place, _)| *place);
            other.and_then(|place| self.writes.remove_entry(&place))
        }",
        killed_by: Claims("vector-clocks"),
    },
    Mutant {
        name: "a write replaces siblings that its writer has not seen",
        file: "machines/src/replication/multi_leader/versions.rs",
        original: "!write.replaces.covers(sibling.dot)",
        replacement: "false",
        killed_by: Claims("vector-clocks"),
    },
    Mutant {
        name: "a removal takes away additions that it has not seen",
        file: "machines/src/replication/multi_leader/content.rs",
        original: "tags.observed_by_removals.join(&write.after)",
        replacement: "tags.observed_by_removals.join(&tags.last_additions)",
        killed_by: Claims("shopping-cart"),
    },
    Mutant {
        name: "a leader runs ahead of followers that still answer",
        file: "machines/src/replication/leader_follower/leader.rs",
        original: "progress.reads_until.is_some()",
        replacement: "false",
        killed_by: Promises("followers, versions"),
    },
    Mutant {
        name: "an effect is shown before its cause",
        file: "machines/src/replication/multi_leader/mod.rs",
        original: "self.visible_writes.includes(&write.after)",
        replacement: "true",
        killed_by: Claims("vector-clocks"),
    },
    Mutant {
        name: "a snapshot of the wrong version",
        file: "machines/src/transactions/database/mod.rs",
        original: "self.versions.visible_at(item, state.snapshot)",
        replacement: "self.versions.visible_at(item, state.snapshot.saturating_sub(1))",
        killed_by: Claims("serializable-transfer"),
    },
    Mutant {
        name: "two conflicting writers both commit",
        file: "machines/src/transactions/database/mod.rs",
        original: "!state.writes.keys().any(has_newer_version)",
        replacement: "true",
        killed_by: Figures("transactions"),
    },
    Mutant {
        name: "a serializable snapshot lets a pivot pass",
        file: "machines/src/transactions/database/certifier.rs",
        original: "(has_incoming_rw || concurrent_writes.iter().any(|write| write.has_rw_dependency))",
        replacement: "false",
        killed_by: Claims("serializable-transfer"),
    },
    Mutant {
        name: "deadlock detection is disabled",
        file: "machines/src/transactions/locks.rs",
        original: "self.closes_cycle(transaction, item)",
        replacement: "false",
        killed_by: Claims("serializable-transfer"),
    },
    Mutant {
        name: "a lock without a lease: only its owner can end it",
        file: "scenario/src/node_kinds/locks/driver.rs",
        original: "self.end_lease(key.setting, LeaseChange::Expired, run)",
        replacement: "()",
        killed_by: Claims("double-spend"),
    },
    Mutant {
        name: "a stale fencing token is accepted",
        file: "machines/src/transactions/leases.rs",
        original: "*newest > token",
        replacement: "false",
        killed_by: Claims("double-spend"),
    },
    Mutant {
        name: "a moved key is served by both shards",
        file: "machines/src/traffic/directory.rs",
        original: "active_key.is_migrating = true",
        replacement: "()",
        killed_by: Claims("partitioning"),
    },
    Mutant {
        name: "a transaction across two shards shares its locks",
        file: "machines/src/transactions/cross_shard.rs",
        original: "LockMode::Exclusive",
        replacement: "LockMode::Shared",
        killed_by: Claims("sharding"),
    },
    Mutant {
        name: "a ring remaps all keys when a shard joins",
        file: "machines/src/traffic/placement.rs",
        original: "Ring::new(shards, *points, *salt)",
        replacement: "Ring::new(shards, *points, *salt + shard_count)",
        killed_by: Figures("partitions"),
    },
];
