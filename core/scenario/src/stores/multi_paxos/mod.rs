//! Mode `multi-paxos`: a stable leader with flexible quorums, see [`netsplit_machines::consensus::multi_paxos`].

pub mod params;

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::consensus::multi_paxos::Parameters;
use netsplit_machines::consensus::quorum::majority;
use serde_json::json;

use crate::node_kinds::contract::{Guarantee, Weakness};
use crate::scenario::phrase::{Phrase, Role};
use crate::stores::{StoreMode, even_replica_weakness};
use params::{MultiPaxos, Reads};

impl MultiPaxos {
    /// Sizes of the election quorum and of the commit quorum.
    fn quorum_sizes(&self) -> (u32, u32) {
        let majority = majority(self.replicas.into()) as u32;
        let commit = self.commit_quorum.unwrap_or(majority);
        let min_election_quorum = (self.replicas + 1).saturating_sub(commit).max(1);
        (self.election_quorum.unwrap_or(min_election_quorum), commit)
    }
}

impl StoreMode for MultiPaxos {
    fn role(&self) -> Role {
        Role::of(vec![Phrase::new("Multi-Paxos")]).with_ranks("leader", "follower")
    }

    fn replicas(&self) -> u32 {
        self.replicas
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[
            MessageKind::Prepare,
            MessageKind::Promise,
            MessageKind::Accept,
            MessageKind::Accepted,
            MessageKind::Heartbeat,
            MessageKind::Mismatch,
            MessageKind::Overtaken,
        ]
    }

    /// Each call is a client session in the log, so its retries are deduplicated.
    fn remembers_requests(&self) -> bool {
        true
    }

    fn spreads_reads(&self) -> bool {
        self.reads == Reads::Causal
    }

    /// An even replica count is not a weakness with flexible quorums.
    fn weaknesses(&self) -> Vec<Weakness> {
        let stale_reads = (self.reads == Reads::Causal).then(|| {
            let reason = "causal reads reflect a client's own session, but can miss recent writes by other clients";
            let fix = [("replication.reads", json!("leader"))];
            Weakness::new(Guarantee::Fresh, reason, &fix)
        });
        let uses_majorities = self.commit_quorum.is_none() && self.election_quorum.is_none();
        let wasted_replica = even_replica_weakness(self.replicas).filter(|_| uses_majorities);
        stale_reads.into_iter().chain(wasted_replica).collect()
    }

    /// Reports quorums that exceed the replica count or do not intersect.
    fn check(&self, path: &Path, issues: &mut Issues) {
        let replicas = self.replicas;
        let (election, commit) = self.quorum_sizes();
        for (name, size) in [("commit_quorum", commit), ("election_quorum", election)] {
            if size > replicas {
                let expectation =
                    format!("expected a quorum size of 1 to {replicas} (the number of replicas)");
                issues.add(&path.child(name), format!("{expectation}, found {size}"));
            }
        }
        if election + commit <= replicas {
            let min = replicas + 1 - commit;
            issues.add(
                &path.child("election_quorum"),
                format!(
                    "expected an election quorum of at least {min}, found {election}; every election quorum must overlap every commit quorum ({commit} of {replicas} replicas)"
                ),
            );
        }
    }

    fn machine(&self, _: &[String]) -> Arc<dyn MachineSettings> {
        let (election_quorum, commit_quorum) = self.quorum_sizes();
        Arc::new(Parameters {
            replicas: self.replicas,
            election_quorum,
            commit_quorum,
            election_min: self.election_timeout,
            election_max: self.election_timeout + self.election_spread,
            heartbeat: self.heartbeat,
            batch: self.batch,
            follower_reads: self.reads == Reads::Causal,
        })
    }
}
