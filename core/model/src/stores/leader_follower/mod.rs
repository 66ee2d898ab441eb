//! Mode `leader-follower`: one replica takes all writes, see [`netsplit_machines::replication::leader_follower`].

pub(super) mod observer;
pub mod params;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::Span;
use netsplit_base::topology::Auxiliaries;
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::replication::leader_follower::{self, LeaderFollowerSettings};
use serde_json::json;

use crate::node_kinds::contract::{Promise, Weakness};
use crate::stores::StoreMode;
use params::{Acknowledge, LeaderFollower, Reads};

impl StoreMode for LeaderFollower {
    fn replicas(&self) -> u32 {
        self.replicas
    }

    fn auxiliaries(&self) -> Auxiliaries {
        Auxiliaries {
            role: "monitor".to_owned(),
            count: 1,
            take_calls: false,
        }
    }

    fn has_failover_monitor(&self) -> bool {
        true
    }

    fn lag(&self) -> Option<Span> {
        Some(self.lag)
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
            let problem = format!("found it where `reads` is {reads}, allowed is bounded");
            issues.add(&path.child("versions"), problem);
        }
        let (timeout, heartbeat) = (self.timeout, self.heartbeat);
        if timeout < heartbeat + heartbeat {
            issues.add(
                &path.child("timeout"),
                format!("found {timeout}, allowed is twice the heartbeat of {heartbeat} or more"),
            );
        }
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        let stale = (self.reads != Reads::Leader).then(|| {
            let why = match self.reads {
                Reads::Leader | Reads::Any => "any replica answers reads with what it has so far, which may be less than was confirmed",
                Reads::OwnWrites | Reads::Causal => "any replica answers reads with what it has so far: users see what they have seen before, and not all that others have written",
                Reads::Bounded => "replicas answer reads although they know that they are behind, if only by so much",
            };
            let fix = [("replication.reads", json!("leader"))];
            Weakness::new(Promise::Fresh, why, &fix)
        });
        let lossy = self.acknowledge == Acknowledge::Async || !self.fencing;
        let lost = lossy.then(|| {
            let why = "a failover may lose writes that were confirmed: those that no follower had yet, or that an old leader still took";
            let fix = [
                ("replication.acknowledge", json!("semi-sync")),
                ("replication.fencing", json!(true)),
            ];
            Weakness::new(Promise::Kept, why, &fix)
        });
        stale.into_iter().chain(lost).collect()
    }

    fn machine(&self) -> Arc<dyn MachineSettings> {
        Arc::new(LeaderFollowerSettings {
            replicas: self.replicas,
            acknowledge: match self.acknowledge {
                Acknowledge::Async => leader_follower::Acknowledge::Async,
                Acknowledge::SemiSync => leader_follower::Acknowledge::SemiSync,
                Acknowledge::Sync => leader_follower::Acknowledge::Sync,
            },
            lag: self.lag,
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
