//! The extension keys of the mode `quorum`: validation and settings.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::internal::QuorumStore;
use netsplit_engine::plan::Notice;
use netsplit_machines::replication::quorum::{QuorumVariants, ReadRouting, Ring};

use super::{MAX_PROCESSES, process_regions};
use crate::node_kinds::contract::NodeContext;
use crate::scenario::Replication;
use crate::scenario::extension::NodeKeys;
use crate::scenario::needs::is_variable;

/// Adds a node's quorum variants to its store's settings, if the store uses quorums.
pub(crate) fn with_quorum_variants(
    machine: Arc<dyn MachineSettings>,
    site: NodeContext<'_>,
) -> Arc<dyn MachineSettings> {
    let Some(&settings) = machine.as_any().downcast_ref() else {
        return machine;
    };
    let keys = NodeKeys::of(site.scenario, site.name).leaderless;
    let mut routing = ReadRouting::new(keys.down_after);
    routing.speculate_after = keys.speculate_after;
    routing.regions = process_regions(site.zones_of(site.name));
    let mut variants = QuorumVariants::default();
    variants.nodes = keys.nodes;
    variants.read_routing = (!keys.read_all_replicas).then_some(routing);
    variants.coordinator_hints = keys.coordinator_hints;
    variants.fail_fast_after = keys.fail_fast.then_some(keys.down_after);
    Arc::new(QuorumStore { settings, variants })
}

/// Reports variants that conflict with the other keys of the `replication` at `path`.
pub(crate) fn check_quorum_variants(
    replication: &Replication,
    site: NodeContext<'_>,
    path: &Path,
    issues: &mut Issues,
) {
    let Replication::Quorum(mode) = replication else {
        return;
    };
    let keys = NodeKeys::of(site.scenario, site.name).leaderless;
    for (key, is_set) in [
        ("nodes", keys.nodes.is_some()),
        ("read_all_replicas", !keys.read_all_replicas),
        ("coordinator_hints", keys.coordinator_hints),
        ("fail_fast", keys.fail_fast),
    ] {
        if is_set && mode.spares > 0 {
            let problem = format!(
                "expected a strict quorum, found a sloppy quorum (`spares` is {}); remove `spares` or `{key}`",
                mode.spares
            );
            issues.add(&path.child(key), problem);
        }
    }
    let (min, max) = (mode.replicas, MAX_PROCESSES - mode.coordinators);
    let nodes = keys.nodes.unwrap_or(min);
    if !(min..=max).contains(&nodes) {
        let problem =
            format!("expected from {min} (the number of replicas) to {max} nodes, found {nodes}");
        issues.add(&path.child("nodes"), problem);
    } else if nodes > min && issues.0.is_empty() {
        mode.check_regions(Ring::new(nodes, min), site.zones_of(site.name), path, issues);
    }
}

/// Warns about read routing settings that have no effect because of the quorum size or the timeout. `path` is the node's path.
pub(crate) fn unused_read_routing(
    replication: &Replication,
    site: NodeContext<'_>,
    path: &Path,
) -> Option<Notice> {
    let Replication::Quorum(mode) = replication else {
        return None;
    };
    let keys = NodeKeys::of(site.scenario, site.name).leaderless;
    let path = path.child("replication");
    let is_fixed =
        |key| !is_variable(site.scenario, &[&format!("nodes.{}.replication.{key}", site.name)]);
    let (key, reason, advice) = if keys.read_all_replicas {
        return None;
    } else if mode.read == mode.replicas && is_fixed("read") && is_fixed("replicas") {
        (
            "read_all_replicas",
            "the read quorum needs every replica",
            "lower `read`, or remove this setting",
        )
    } else if keys.speculate_after >= Some(mode.timeout) && is_fixed("timeout") {
        ("speculate_after", "the read times out first", "set it below `timeout`")
    } else {
        return None;
    };
    let problem = format!("has no effect, because {reason}");
    Some(Notice::new(&path.child(key), problem, advice))
}
