//! Further keys of the mode `leader-follower`.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path, declare};
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::plan::data_access::ReadsFromFollowers;
use netsplit_engine::plan::{Settings, Shape};
use netsplit_engine::protocols::StrictLeaderFollower;
use netsplit_machines::replication::leader_follower::{Acknowledge, LeaderFollowerSettings, Reads};

use crate::node_kinds::contract::Site;
use crate::scenario::Scenario;
use crate::scenario::extension::Extension;

declare! {
    /// The operations that depend on followers.
    pub(crate) struct FollowerOptions {
        /// The minimum number of replicas, including the leader, that store a write before `sync` or `semi-sync` replication
        /// acknowledges it. With 2, commits block while no standby is reachable, as with PostgreSQL's `synchronous_standby_names`.
        min_in_sync_replicas: u32 = 1, in 1.0..=9.0, @fixed;
        /// Whether callers also send reads to the leader when followers may serve them. Turn it off to read from replicas only, as
        /// through a reader endpoint.
        leader_reads: bool = true;
    }
}

/// Adds a node's `min_in_sync_replicas` to the settings of its store, if its mode has that key.
pub(crate) fn with_min_in_sync(
    machine: Arc<dyn MachineSettings>,
    site: Site<'_>,
) -> Arc<dyn MachineSettings> {
    let Some(settings) = machine.as_any().downcast_ref() else {
        return machine;
    };
    let owner = format!("nodes.{}.replication", site.name);
    let options: FollowerOptions = site.scenario.extension(&owner);
    Arc::new(StrictLeaderFollower::new(
        *settings,
        options.min_in_sync_replicas,
    ))
}

impl FollowerOptions {
    fn check(&self, mode: &LeaderFollowerSettings, path: &Path) -> Result<(), Issues> {
        let (min, replicas) = (self.min_in_sync_replicas, mode.replicas);
        let mut issues = Issues::default();
        if min > replicas {
            let problem =
                format!("expected at most the number of replicas ({replicas}), found {min}");
            issues.add(&path.child("min_in_sync_replicas"), problem);
        } else if min > 1 && mode.acknowledge == Acknowledge::Async {
            let problem = format!(
                "expected 1 with asynchronous replication, found {min}; set `acknowledge` to sync or semi-sync"
            );
            issues.add(&path.child("min_in_sync_replicas"), problem);
        }
        if !self.leader_reads && (mode.reads == Reads::Leader || replicas == 1) {
            issues.add(&path.child("leader_reads"), "expected a follower that serves reads, found none; set `reads` to any and `replicas` to 2 or more");
        }
        issues.or(())
    }
}

impl Extension for FollowerOptions {
    const OWNER: &'static [&'static str] = &[
        "nodes",
        "*",
        "kind=store|database",
        "replication",
        "mode=leader-follower",
    ];

    fn apply(
        self,
        owner: &str,
        _: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        let node = shape.node(owner.split('.').nth(1).unwrap_or_default());
        for (route, own) in shape.routes.iter().enumerate() {
            if !self.leader_reads && Some(own.to) == node {
                settings.routes[route].binds = true;
                settings
                    .route_extensions_mut(route)
                    .insert(ReadsFromFollowers);
            }
        }
        let mode = node.and_then(|node| settings.nodes[usize::from(node)].machine_as());
        mode.map_or(Ok(()), |mode| self.check(mode, &Path::root().child(owner)))
    }
}
