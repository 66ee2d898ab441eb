//! The extension keys of the mode `leader-follower`: validation and settings.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::plan::NodeSettings;
use netsplit_engine::protocols::StrictLeaderFollower;
use netsplit_machines::replication::leader_follower::{AckMode, LeaderFollowerSettings, Reads};

use crate::node_kinds::contract::NodeContext;
use crate::scenario::extension::NodeKeys;

/// Adds a node's `min_in_sync_replicas` to the settings of its store, if its mode has that key.
pub(crate) fn with_min_in_sync(
    machine: Arc<dyn MachineSettings>,
    site: NodeContext<'_>,
) -> Arc<dyn MachineSettings> {
    let Some(settings) = machine.as_any().downcast_ref() else {
        return machine;
    };
    let options = NodeKeys::of(site.scenario, site.name).followers;
    Arc::new(StrictLeaderFollower::new(*settings, options.min_in_sync_replicas))
}

/// Reports extension keys that conflict with the node's replication settings.
pub(crate) fn check_followers(
    keys: &NodeKeys,
    node: &NodeSettings,
    path: &Path,
    issues: &mut Issues,
) {
    let Some(mode) = node.machine_as::<LeaderFollowerSettings>() else {
        return;
    };
    let options = &keys.followers;
    let path = path.child("replication");
    let min = options.min_in_sync_replicas;
    let replicas = mode.replicas;
    if min > replicas {
        let problem = format!("expected at most the number of replicas ({replicas}), found {min}");
        issues.add(&path.child("min_in_sync_replicas"), problem);
    } else if min > 1 && mode.acknowledge == AckMode::Async {
        let problem = format!(
            "expected 1 with asynchronous replication, found {min}; set `acknowledge` to sync or semi-sync"
        );
        issues.add(&path.child("min_in_sync_replicas"), problem);
    }
    if !options.leader_reads && (mode.reads == Reads::Leader || replicas == 1) {
        issues.add(&path.child("leader_reads"), "expected a follower that serves reads, found none; set `reads` to any and `replicas` to 2 or more");
    }
}
