//! The keys in which Cassandra and its relatives differ from the Dynamo paper: validation and settings.

use netsplit_base::params::{Issues, Path};
use netsplit_engine::plan::Notice;
use netsplit_machines::replication::quorum::{QuorumVariants, ReadRouting};

use super::params::Quorum;
use super::{MAX_PROCESSES, process_regions};
use crate::node_kinds::contract::NodeContext;
use crate::scenario::Replication;
use crate::scenario::needs::is_variable;

impl Quorum {
    pub(super) fn variants(&self, zones: &[String]) -> QuorumVariants {
        let routing = ReadRouting {
            down_after: self.down_after,
            speculate_after: self.speculate_after,
            regions: process_regions(zones),
        };
        QuorumVariants {
            nodes: self.nodes,
            read_routing: (!self.read_all_replicas).then_some(routing),
            coordinator_hints: self.coordinator_hints,
            fail_fast_after: self.fail_fast.then_some(self.down_after),
        }
    }

    /// Reports variants that conflict with the other keys of the `replication` at `path`.
    pub(super) fn check_variants(&self, path: &Path, issues: &mut Issues) {
        for (key, is_set) in [
            ("nodes", self.nodes.is_some()),
            ("read_all_replicas", !self.read_all_replicas),
            ("coordinator_hints", self.coordinator_hints),
            ("fail_fast", self.fail_fast),
        ] {
            if is_set && self.spares > 0 {
                let problem = format!(
                    "expected a strict quorum, found a sloppy quorum (`spares` is {}); remove `spares` or `{key}`",
                    self.spares
                );
                issues.add(&path.child(key), problem);
            }
        }
        let (min, max) = (self.replicas, MAX_PROCESSES - self.coordinators);
        if let Some(nodes) = self.nodes.filter(|nodes| !(min..=max).contains(nodes)) {
            let problem = format!(
                "expected from {min} (the number of replicas) to {max} nodes, found {nodes}"
            );
            issues.add(&path.child("nodes"), problem);
        }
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
    let path = path.child("replication");
    let is_fixed =
        |key| !is_variable(site.scenario, &[&format!("nodes.{}.replication.{key}", site.name)]);
    let (key, reason, advice) = if mode.read_all_replicas {
        return None;
    } else if mode.read == mode.replicas && is_fixed("read") && is_fixed("replicas") {
        (
            "read_all_replicas",
            "the read quorum needs every replica",
            "lower `read`, or remove this setting",
        )
    } else if mode.speculate_after >= Some(mode.timeout) && is_fixed("timeout") {
        ("speculate_after", "the read times out first", "set it below `timeout`")
    } else {
        return None;
    };
    let problem = format!("has no effect, because {reason}");
    Some(Notice::new(&path.child(key), problem, advice))
}
