//! Mode `multi-leader`: every replica takes writes, see [`crate::replication::multi_leader`].

mod driver;
pub(super) mod observer;
pub mod params;
#[cfg(test)]
mod tests;

use std::any::Any;
use std::sync::Arc;

use serde_json::json;

use crate::driver::{Driver, MachineSettings, ReadPromise, Replica};
use crate::params::{Issues, Path, listed};
use crate::plan::{Promise, Weakness};
use crate::replication::multi_leader::{self, MultiLeaderSettings};
use crate::stores::StoreMode;
use crate::time::Span;
use crate::vocabulary::MessageKind;
use driver::MultiLeaderReplica;
use params::{Conflicts, Data, MultiLeader};

impl StoreMode for MultiLeader {
    fn replicas(&self) -> u32 {
        self.replicas
    }

    fn lag(&self) -> Option<Span> {
        Some(self.lag)
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[MessageKind::Entries, MessageKind::Digest]
    }

    fn cannot_compare(&self) -> Option<&'static str> {
        Some(
            "found a store of mode multi-leader, allowed are single, raft and leader-follower: another replica may take a write of \
             the key at the same time",
        )
    }

    fn check(&self, path: &Path, issues: &mut Issues) {
        let allowed = self.data.resolutions();
        if !allowed.contains(&self.conflicts) {
            let (found, data) = (self.conflicts.word(), self.data.word());
            let allowed = listed(allowed.map(Conflicts::word));
            let problem = format!(
                "found {found}, which cannot merge a {data}; allowed for this `data` are {allowed}"
            );
            issues.add(&path.child("conflicts"), problem);
        }
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        // No parameter of this mode mends the first: it is its price.
        let odd = (self.replicas | 1).max(3);
        let other = [("replication", json!({ "mode": "raft", "replicas": odd }))];
        let why = "a read sees what its own replica has so far: writes elsewhere come later";
        let late = Weakness::new(Promise::Fresh, why, &other);
        let loses = matches!(self.conflicts, Conflicts::LastWriteWins | Conflicts::Merge);
        let lost = loses.then(|| {
            let why =
                "of two writes that have not seen each other one is dropped, and nobody is told";
            let keeps = match self.data {
                Data::Register => Conflicts::Siblings,
                Data::Counter | Data::Set => Conflicts::Crdt,
            };
            let fix = [("replication.conflicts", json!(keeps.word()))];
            Weakness::new(Promise::Kept, why, &fix)
        });
        [late].into_iter().chain(lost).collect()
    }

    fn machine(&self) -> Arc<dyn MachineSettings> {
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

impl MachineSettings for MultiLeaderSettings {
    fn driver(&self, number: u32, _: u32) -> Box<dyn Driver> {
        Box::new(Replica::new(number, MultiLeaderReplica::new(number, *self)))
    }

    /// A sync and perhaps a timer; for each other replica the write and its sync.
    fn expected_events(&self) -> f64 {
        2.0 + 2.0 * f64::from(self.replicas - 1)
    }

    fn read_promise(&self) -> ReadPromise {
        if self.dependencies {
            ReadPromise::Dependencies
        } else if self.sessions {
            ReadPromise::Session
        } else {
            ReadPromise::Unsaid
        }
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}
