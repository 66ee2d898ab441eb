//! Routers in front of databases: a `transaction` step runs on the shard that owns its key.

use netsplit_base::params::{Issues, Path, shorten};

use super::params::Router;
use crate::node_kinds::contract::NodeContext;
use crate::scenario::{FaultKind, Kind};

/// The fields that decide which shard owns a key.
const PLACEMENT_FIELDS: [&str; 5] = ["active", "by", "points", "bound", "borders"];

impl Router {
    /// Reports the settings that a router does not support when it forwards transactions.
    pub(super) fn check_transactions(
        &self,
        site: NodeContext<'_>,
        path: &Path,
        issues: &mut Issues,
    ) {
        let in_saga = site.scenario.nodes.values().any(|node| {
            matches!(&node.kind, Kind::Orchestrator(orchestrator) if orchestrator.steps.iter().any(|step| step.is_transaction_at(site.name)))
        });
        let is_called = in_saga || site.steps_calling().0 > 0;
        let Some(first_shard) = self.shards.first().filter(|_| is_called) else {
            return;
        };
        let transactions_of = |shard: &str| {
            let kind = site.kind_of(shard)?;
            let names = kind.transactions().into_iter();
            let transactions = names.map(|name| (name, kind.is_read_only(name)));
            Some(transactions.collect::<Vec<_>>())
        };
        for (index, shard) in self.shards.iter().enumerate() {
            if transactions_of(shard)
                .is_some_and(|transactions| Some(transactions) != transactions_of(first_shard))
            {
                let first_shard = shorten(first_shard);
                let shard = shorten(shard);
                let problem = format!(
                    "expected a database with the same transactions as {first_shard}, found different transactions in {shard}; declare the same transactions on every shard"
                );
                issues.add(&path.child("shards").child(&index.to_string()), problem);
            }
        }
        if !self.pairs.is_empty() {
            let problem = "expected no `cross_shard_transactions` on a router that forwards database transactions, found some; for cross-shard transactions, use an orchestrator with two-phase commit";
            issues.add(&path.child("pairs"), problem);
        }
        let prefix = format!("nodes.{}.", site.name);
        for (index, fault) in site.scenario.faults.iter().enumerate() {
            if let FaultKind::Set(set) = &fault.kind
                && let Some(field) = set.path.strip_prefix(&prefix)
                && PLACEMENT_FIELDS.iter().any(|name| field.starts_with(name))
            {
                let problem = format!(
                    "expected no resharding during the run, found a change of `{}`; a router that forwards database transactions cannot migrate rows between shards",
                    shorten(field)
                );
                issues.add(&fault.path(index), problem);
            }
        }
    }
}
