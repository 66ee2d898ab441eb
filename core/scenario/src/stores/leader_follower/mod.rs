//! Mode `leader-follower`: one replica takes all writes, see [`netsplit_machines::replication::leader_follower`].

pub(super) mod observer;
pub mod params;

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::Span;
use netsplit_base::topology::Auxiliaries;
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::replication::leader_follower::{self, LeaderFollowerSettings};
use serde_json::json;

use crate::node_kinds::contract::{Guarantee, Weakness};
use crate::scenario::phrase::{Phrase, Role};
use crate::stores::{ASYNC_LAG, ReplicaWork, StoreMode};
use params::{Acknowledge, LeaderFollower, Reads};

impl LeaderFollower {
    /// The written lag, or the default of the replication mode. A leader that waits for its followers sends each entry at once.
    fn effective_lag(&self) -> Span {
        self.lag.unwrap_or(match self.acknowledge {
            Acknowledge::Async => ASYNC_LAG,
            Acknowledge::SemiSync | Acknowledge::Sync => Span::ZERO,
        })
    }

    /// Reports keys that need followers which the store lacks, or does not use.
    fn check_followers(&self, path: &Path, issues: &mut Issues) {
        let (min, replicas) = (self.min_in_sync_replicas, self.replicas);
        if min > replicas {
            let problem =
                format!("expected at most the number of replicas ({replicas}), found {min}");
            issues.add(&path.child("min_in_sync_replicas"), problem);
        } else if min > 1 && self.acknowledge == Acknowledge::Async {
            let problem = format!(
                "expected 1 with asynchronous replication, found {min}; set `acknowledge` to sync or semi-sync"
            );
            issues.add(&path.child("min_in_sync_replicas"), problem);
        }
        if !self.leader_reads && (self.reads == Reads::Leader || replicas == 1) {
            issues.add(&path.child("leader_reads"), "expected a follower that serves reads, found none; set `reads` to any and `replicas` to 2 or more");
        }
    }
}

impl StoreMode for LeaderFollower {
    fn role(&self) -> Role {
        let mode = self.acknowledge.word();
        let mut facts =
            vec![Phrase::new(&format!("{mode} replication")).or_short(Phrase::new(mode))];
        match self.reads {
            params::Reads::Leader => {}
            params::Reads::Any => facts.push(Phrase::new("replica reads")),
            reads @ (params::Reads::OwnWrites | params::Reads::Causal | params::Reads::Bounded) => {
                facts.push(Phrase::new(&format!("{} reads", reads.word())));
            }
        }
        facts.extend(self.fencing.then(|| Phrase::new("fencing")));
        Role::of(facts).with_ranks("primary", "replica")
    }

    fn replicas(&self) -> u32 {
        self.replicas
    }

    fn auxiliaries(&self) -> Auxiliaries {
        Auxiliaries { role: "monitor".to_owned(), count: 1, take_calls: false }
    }

    fn has_failover_monitor(&self) -> bool {
        true
    }

    fn lag(&self) -> Option<Span> {
        Some(self.effective_lag())
    }

    fn replica_work(&self) -> ReplicaWork {
        ReplicaWork::Apply
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[
            MessageKind::Heartbeat,
            MessageKind::Entries,
            MessageKind::Acknowledge,
            MessageKind::Mismatch,
            MessageKind::Inquiry,
        ]
    }

    fn spreads_reads(&self) -> bool {
        self.reads != Reads::Leader
    }

    fn check(&self, path: &Path, issues: &mut Issues) {
        if self.versions.is_some() && self.reads != Reads::Bounded {
            let reads = self.reads.word();
            let problem = format!(
                "expected `reads` to be bounded when `versions` is set, found {reads}; set `reads` to bounded or remove `versions`"
            );
            issues.add(&path.child("versions"), problem);
        }
        let timeout = self.timeout;
        let heartbeat = self.heartbeat;
        if timeout < heartbeat + heartbeat {
            issues.add(
                &path.child("timeout"),
                format!(
                    "expected a failover timeout of at least twice the heartbeat interval of {heartbeat}, found {timeout}"
                ),
            );
        }
        self.check_followers(path, issues);
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        let stale_reads = (self.reads != Reads::Leader).then(|| {
            let reason = match self.reads {
                Reads::Leader | Reads::Any => "followers serve reads, so a read can miss an acknowledged write",
                Reads::OwnWrites | Reads::Causal => "followers serve reads with session guarantees only, so a read can miss other users' writes",
                Reads::Bounded => "followers serve reads that may be stale, up to the staleness bound",
            };
            let fix = [("replication.reads", json!("leader"))];
            Weakness::new(Guarantee::Fresh, reason, &fix)
        });
        let can_lose_writes = self.acknowledge == Acknowledge::Async || !self.fencing;
        let lost_writes = can_lose_writes.then(|| {
            let reason = "a failover can lose acknowledged writes that no follower had received, or that the old leader accepted during a split brain";
            let fix = [
                ("replication.acknowledge", json!("semi-sync")),
                ("replication.fencing", json!(true)),
            ];
            Weakness::new(Guarantee::Kept, reason, &fix)
        });
        stale_reads.into_iter().chain(lost_writes).collect()
    }

    fn machine(&self, _: &[String]) -> Arc<dyn MachineSettings> {
        Arc::new(LeaderFollowerSettings {
            replicas: self.replicas,
            acknowledge: match self.acknowledge {
                Acknowledge::Async => leader_follower::AckMode::Async,
                Acknowledge::SemiSync => leader_follower::AckMode::SemiSync,
                Acknowledge::Sync => leader_follower::AckMode::Sync,
            },
            min_in_sync: self.min_in_sync_replicas,
            lag: self.effective_lag(),
            reads: match self.reads {
                Reads::Leader => leader_follower::Reads::Leader,
                Reads::Any => leader_follower::Reads::Any,
                Reads::OwnWrites => leader_follower::Reads::OwnWrites,
                Reads::Causal => leader_follower::Reads::Causal,
                Reads::Bounded => leader_follower::Reads::Bounded,
            },
            wait: self.wait,
            bound: self.bound,
            versions: self.versions,
            heartbeat: self.heartbeat,
            timeout: self.timeout,
            fencing: self.fencing,
        })
    }
}
