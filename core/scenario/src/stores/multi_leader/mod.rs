//! Mode `multi-leader`: every replica takes writes, see [`netsplit_machines::replication::multi_leader`].

pub(super) mod observer;
pub mod params;

pub(crate) use observer::{has_counters_or_sets, merged_away_count};

use std::sync::Arc;

use netsplit_base::params::{Issues, Path, join_names};
use netsplit_base::time::Span;
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::replication::multi_leader::{self, MultiLeaderSettings};
use serde_json::json;

use crate::node_kinds::contract::{Guarantee, Weakness};
use crate::scenario::phrase::{Phrase, Role};
use crate::stores::ReplicaWork;
use crate::stores::StoreMode;
use params::{Conflicts, Data, MultiLeader};

impl StoreMode for MultiLeader {
    fn role(&self) -> Role {
        Role::of(vec![Phrase::new("multi-leader")])
    }

    fn replicas(&self) -> u32 {
        self.replicas
    }

    fn lag(&self) -> Option<Span> {
        Some(self.lag)
    }

    fn replica_work(&self) -> ReplicaWork {
        ReplicaWork::Apply
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[MessageKind::Entries, MessageKind::Digest]
    }

    fn cannot_compare(&self) -> Option<&'static str> {
        Some(
            "multi-leader stores do not support compare-and-set, because another replica can accept a concurrent write; use mode `single`, `raft` or `leader-follower`",
        )
    }

    fn check(&self, path: &Path, issues: &mut Issues) {
        let strategies = self.data.supported_strategies();
        if !strategies.contains(&self.conflicts) {
            let strategy = self.conflicts.word();
            let data = self.data.word();
            let strategy_list = join_names(strategies.map(Conflicts::word));
            let problem = format!("expected one of {strategy_list} for a {data}, found {strategy}");
            issues.add(&path.child("conflicts"), problem);
        }
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        // Stale reads are inherent in this mode, so the fix switches to Raft.
        let odd_replicas = (self.replicas | 1).max(3);
        let raft_fix = [("replication", json!({ "mode": "raft", "replicas": odd_replicas }))];
        let reason = "each replica serves reads locally, so a read can miss recent writes from other replicas";
        let stale_reads = Weakness::new(Guarantee::Fresh, reason, &raft_fix);
        let can_lose_writes = matches!(self.conflicts, Conflicts::LastWriteWins | Conflicts::Merge);
        let lost_writes = can_lose_writes.then(|| {
            let reason = "conflict resolution can silently discard one of two concurrent writes";
            let safe_strategy = match self.data {
                Data::Register => Conflicts::Siblings,
                Data::Counter | Data::Set => Conflicts::Crdt,
            };
            let fix = [("replication.conflicts", json!(safe_strategy.word()))];
            Weakness::new(Guarantee::Kept, reason, &fix)
        });
        [stale_reads].into_iter().chain(lost_writes).collect()
    }

    fn machine(&self, _: &[String]) -> Arc<dyn MachineSettings> {
        Arc::new(MultiLeaderSettings {
            replicas: self.replicas,
            data: match self.data {
                Data::Register => multi_leader::Data::Register,
                Data::Counter => multi_leader::Data::Counter,
                Data::Set => multi_leader::Data::Set,
            },
            conflicts: match self.conflicts {
                Conflicts::LastWriteWins => multi_leader::Conflicts::LastWriteWins,
                Conflicts::Siblings | Conflicts::Merge => multi_leader::Conflicts::Siblings,
                Conflicts::Crdt => multi_leader::Conflicts::Crdt,
                Conflicts::Union => multi_leader::Conflicts::Union,
            },
            hybrid_clock: self.hybrid_clock,
            causal: self.causal,
            sessions: self.sessions || self.dependencies,
            dependencies: self.dependencies,
            wait: self.wait,
            lag: self.lag,
            exchange: self.exchange,
        })
    }
}
