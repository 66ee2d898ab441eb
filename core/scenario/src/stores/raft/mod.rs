//! Mode `raft`: a log that a majority agrees on, see [`netsplit_machines::consensus::raft`].

pub(super) mod majorities;
pub(super) mod observer;
pub mod params;
pub(crate) mod variants;

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::RaftSettings;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::consensus::raft::{
    Forwarding, Members, Parameters, ReadMode, Reconfiguration,
};
use serde_json::json;

use crate::node_kinds::contract::{Guarantee, Weakness};
use crate::scenario::phrase::{Phrase, Role};
use crate::stores::{StoreMode, even_replica_weakness};
use params::{Change, FollowerRequests, Raft, Reads};

impl Raft {
    /// The members, by index.
    fn members(&self) -> Members {
        if self.members.is_empty() {
            return Members::first(self.replicas);
        }
        self.members.iter().map(|number| *number as u32).collect()
    }
}

impl StoreMode for Raft {
    fn role(&self) -> Role {
        Role::of(vec![Phrase::new("Raft")]).with_ranks("leader", "follower")
    }

    fn replicas(&self) -> u32 {
        self.replicas
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[
            MessageKind::PreVote,
            MessageKind::Vote,
            MessageKind::Granted,
            MessageKind::Denied,
            MessageKind::Heartbeat,
            MessageKind::Entries,
            MessageKind::Acknowledge,
            MessageKind::Mismatch,
            MessageKind::Snapshot,
            MessageKind::Read,
            MessageKind::Write,
            MessageKind::Value,
        ]
    }

    /// Each call is a client session in the log, so its retries are deduplicated.
    fn remembers_requests(&self) -> bool {
        true
    }

    fn spreads_reads(&self) -> bool {
        matches!(self.reads, Reads::Any | Reads::Causal)
    }

    fn forwards_requests(&self) -> bool {
        self.follower_requests != FollowerRequests::Redirect
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        let stale_reason = match self.reads {
            Reads::LeaderLocal => {
                Some("the leader serves reads locally, so a deposed leader can return stale values")
            }
            Reads::ReadIndex | Reads::Lease => None,
            Reads::Any => {
                Some("any replica serves reads, so a lagging replica can return stale values")
            }
            Reads::Causal => Some(
                "causal reads reflect a client's own session, but can miss recent writes by other clients",
            ),
        };
        let stale_reads = stale_reason.map(|reason| {
            let fix = [("replication.reads", json!("read-index"))];
            Weakness::new(Guarantee::Fresh, reason, &fix)
        });
        // With an explicit member list, adding a replica adds no voter.
        let all_vote = self.members.is_empty();
        let wasted_replica = even_replica_weakness(self.replicas).filter(|_| all_vote);
        stale_reads.into_iter().chain(wasted_replica).collect()
    }

    fn check(&self, path: &Path, issues: &mut Issues) {
        let mut seen_members = Members::default();
        for number in &self.members {
            let replica = *number as u32;
            let expectation = if replica >= self.replicas {
                format!("a replica number from 1 to {}", self.replicas)
            } else if seen_members.contains(replica) {
                "each replica number only once".to_owned()
            } else {
                seen_members = seen_members.with(replica);
                continue;
            };
            let problem = format!("expected {expectation}, found {}", number.word());
            issues.add(&path.child("members"), problem);
        }
        if let Some(number) = self.first_leader.filter(|number| *number > self.replicas) {
            let problem =
                format!("expected a replica number from 1 to {}, found {number}", self.replicas);
            issues.add(&path.child("first_leader"), problem);
        }
    }

    fn machine(&self, _: &[String]) -> Arc<dyn MachineSettings> {
        let parameters = Parameters {
            election_min: self.election_timeout,
            election_max: self.election_timeout + self.election_spread,
            heartbeat: self.heartbeat,
            pre_vote: self.pre_vote,
            check_quorum: self.check_quorum,
            max_batch: self.batch,
            in_flight: self.in_flight,
            read_mode: match self.reads {
                Reads::LeaderLocal => ReadMode::LeaderLocal,
                Reads::ReadIndex | Reads::Lease => ReadMode::ReadIndex,
                Reads::Any => ReadMode::Any,
                Reads::Causal => ReadMode::Causal,
            },
            members: Some(self.members()),
            transition: match self.transition {
                Change::Joint => Reconfiguration::Joint,
                Change::OneByOne => Reconfiguration::OneByOne,
                Change::Direct => Reconfiguration::Direct,
            },
            own_entry_first: true,
            learners: self.learners,
            snapshot_after: self.snapshot_after,
            lease: (self.reads == Reads::Lease)
                .then(|| self.election_timeout.scaled(1.0 / self.drift_bound)),
            sticky_followers: self.sticky_followers,
            announce_commits: self.announce_commits,
            ignore_candidates: self.ignore_candidates,
        };
        Arc::new(RaftSettings {
            parameters,
            forwarding: match self.follower_requests {
                FollowerRequests::Redirect => Forwarding::Redirect,
                FollowerRequests::Proxy => Forwarding::Proxy,
                FollowerRequests::Forward => Forwarding::Apply,
            },
            first_leader: self.first_leader.map(|number| number - 1),
        })
    }
}

/// The stores that Raft replicates.
fn raft_groups(plan: &Plan) -> impl Iterator<Item = &NodeShape> {
    plan.nodes_with::<RaftSettings>().map(|(node, _)| node)
}
