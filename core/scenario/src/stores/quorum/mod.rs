//! Mode `quorum`: replicas without a leader, see [`netsplit_machines::replication::quorum`].

pub(crate) mod limits;
pub mod observer;
pub mod params;
pub(crate) mod variants;

use std::sync::Arc;

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Issues, Path, shorten};
use netsplit_base::topology::Auxiliaries;
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::replication::quorum::{QuorumSettings, Regions, Ring};
use serde_json::json;

use crate::node_kinds::contract::{Guarantee, Weakness};
use crate::scenario::phrase::{Phrase, Role};
use crate::stores::ReplicaWork;
use crate::stores::{StoreMode, even_replica_warning, majority};
use params::Quorum;

/// The maximum number of processes whose regions the protocol can track.
const MAX_PROCESSES: u32 = 18;

impl StoreMode for Quorum {
    fn role(&self) -> Role {
        let name = match (self.local, self.spares) {
            (true, _) => "local quorum",
            (false, 0) => "quorum",
            (false, _) => "sloppy quorum",
        };
        let sizes = format!("N {} \u{b7} R {} \u{b7} W {}", self.replicas, self.read, self.write);
        Role::of(vec![Phrase::new(name), Phrase::new(&sizes)])
    }

    fn replicas(&self) -> u32 {
        self.replicas
    }

    fn nodes(&self) -> u32 {
        self.nodes.unwrap_or(0).max(self.replicas)
    }

    fn auxiliaries(&self) -> Auxiliaries {
        if self.spares > 0 {
            return Auxiliaries { role: "spare".to_owned(), count: self.spares, take_calls: false };
        }
        Auxiliaries { role: "coordinator".to_owned(), count: self.coordinators, take_calls: true }
    }

    fn replica_work(&self) -> ReplicaWork {
        ReplicaWork::Serve
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[
            MessageKind::Write,
            MessageKind::Acknowledge,
            MessageKind::Read,
            MessageKind::Value,
            MessageKind::Hint,
            MessageKind::Digest,
        ]
    }

    fn cannot_compare(&self) -> Option<&'static str> {
        Some(
            "quorum stores do not support compare-and-set, because ordering concurrent writes needs consensus; use mode `single` or `raft`",
        )
    }

    /// Reports quorums that exceed the replica count.
    fn check(&self, path: &Path, issues: &mut Issues) {
        let replicas = self.replicas;
        for (name, quorum) in [("write", self.write), ("read", self.read)] {
            if quorum > replicas {
                issues.add(
                    &path.child(name),
                    format!("expected a value from 1 to {replicas} (the number of replicas), found {quorum}"),
                );
            }
        }
        let spares = self.spares;
        let coordinators = self.coordinators;
        if spares > 0 && coordinators > 0 {
            issues.add(
                &path.child("spares"),
                format!("expected either spare nodes or dedicated coordinators, found both (`spares` is {spares}, `coordinators` is {coordinators}); set one of them to 0"),
            );
        }
        self.check_variants(path, issues);
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        [self.stale_read_weakness(), self.ordering_weakness(), self.redundancy_weakness()]
            .into_iter()
            .flatten()
            .collect()
    }

    fn check_zones(&self, zones: &[String], path: &Path, issues: &mut Issues) {
        self.check_regions(Ring::new(self.replicas, self.replicas), zones, path, issues);
        if self.nodes() > self.replicas && issues.is_empty() {
            self.check_regions(Ring::new(self.nodes(), self.replicas), zones, path, issues);
        }
    }

    fn machine(&self, zones: &[String]) -> Arc<dyn MachineSettings> {
        Arc::new(QuorumSettings {
            replicas: self.replicas,
            write: self.write,
            read: self.read,
            read_repair: self.read_repair,
            write_back: self.write_back,
            read_before_write: self.read_before_write,
            sessions: self.sessions || self.dependencies,
            dependencies: self.dependencies,
            timeout: self.timeout,
            spares: self.spares,
            replica_timeout: self.patience,
            handoff: self.handoff,
            anti_entropy: self.anti_entropy,
            regions: process_regions(if self.local { zones } else { &[] }),
            variants: self.variants(zones),
        })
    }
}

/// The region of each process.
fn process_regions(zones: &[String]) -> Regions {
    Regions::of((0..MAX_PROCESSES).map(|process| region_of(zones, process)))
}

/// The region of a process. Zones are assigned round robin.
fn region_of(zones: &[String], process: u32) -> &str {
    let zone = zones.get(process as usize % zones.len().max(1));
    let region = zone.and_then(|zone| zone.split_once('/'));
    region.map_or("", |(region, _)| region)
}

impl Quorum {
    /// If quorums are local, checks that each region has enough replicas of every key to form a quorum.
    fn check_regions(&self, ring: Ring, zones: &[String], path: &Path, issues: &mut Issues) {
        let processes = 0..ring.nodes() + self.coordinators;
        let regions: SortedSet<_> = processes.map(|process| region_of(zones, process)).collect();
        let scope = if ring.is_sharded() { " that some keys have" } else { "" };
        for region in regions.into_iter().filter(|_| self.local) {
            let is_local = |node: &u32| region_of(zones, *node) == region;
            let counts = (0..ring.nodes())
                .map(|owner| ring.replicas_of_range(owner).filter(is_local).count());
            let min_local_replicas = counts.min().unwrap_or(0) as u32;
            for (name, quorum) in [("write", self.write), ("read", self.read)] {
                if quorum > min_local_replicas {
                    let problem = format!(
                        "expected a local quorum of 1 to {min_local_replicas} (the number of replicas{scope} in {}), found {quorum}",
                        shorten(region)
                    );
                    issues.add(&path.child(name), problem);
                }
            }
        }
    }

    fn stale_read_weakness(&self) -> Option<Weakness> {
        let n = self.replicas;
        let w = self.write;
        let r = self.read;
        if self.spares > 0 && w + r > n {
            let reason = "sloppy quorums count spare nodes in place of unreachable replicas, so a read quorum can miss the latest write";
            let fix = [("replication.spares", json!(0))];
            return Some(Weakness::new(Guarantee::Fresh, reason, &fix));
        }
        if self.local {
            let reason = "a local quorum can miss writes that another region has just acknowledged";
            let fix = [("replication.local", json!(false))];
            return Some(Weakness::new(Guarantee::Fresh, reason, &fix));
        }
        (w + r <= n).then(|| {
            let reason = format!(
                "W + R = {} does not exceed N = {n}, so a read quorum of {r} can miss the latest write",
                w + r
            );
            // Avoid a read quorum of all replicas, which one failure would block.
            let write_quorum = w.max(majority(n));
            let fix = [
                ("replication.write", json!(write_quorum)),
                ("replication.read", json!(n + 1 - write_quorum)),
            ];
            Weakness::new(Guarantee::Fresh, reason, &fix)
        })
    }

    /// Overlapping quorums alone are not linearizable while a write is in flight, or if clocks are skewed (Attiya, Bar-Noy and Dolev 1995).
    fn ordering_weakness(&self) -> Option<Weakness> {
        (!self.write_back || !self.read_before_write).then(|| {
            let reason = "during a write, one read can return the new value and a later read the old value; clock skew can also reorder writes";
            let fix = [
                ("replication.write_back", json!(true)),
                ("replication.read_before_write", json!(true)),
            ];
            Weakness::new(Guarantee::InOrder, reason, &fix)
        })
    }

    fn redundancy_weakness(&self) -> Option<Weakness> {
        let n = self.replicas;
        let largest_quorum = self.write.max(self.read);
        let problem = if n > 1 && largest_quorum == n {
            Some(format!(
                "a quorum needs {largest_quorum} of {n} replicas, so a single failure makes it unavailable"
            ))
        } else {
            even_replica_warning(n).filter(|_| largest_quorum == majority(n))
        };
        problem.map(|reason| {
            let odd_replicas = n + 1 - n % 2;
            let fix = [
                ("replication.replicas", json!(odd_replicas)),
                ("replication.write", json!(majority(odd_replicas))),
                ("replication.read", json!(majority(odd_replicas))),
            ];
            Weakness::new(Guarantee::Spare, reason, &fix)
        })
    }
}
