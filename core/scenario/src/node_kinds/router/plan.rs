//! Validates and plans a router.

use std::sync::Arc;

use netsplit_base::collections::collect_map;
use netsplit_base::params::{Issues, Path, shorten, unknown};
use netsplit_base::topology::Subtitle;
use netsplit_base::unit::Unit;
use netsplit_engine::driver::FanOut;
use netsplit_engine::plan::{Capabilities, NodeSettings, Op, Program};
use netsplit_engine::vocabulary::MessageKind;

use super::params::{Partitioning, Router};
use super::settings::{RouterSettings, region};
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::scenario::RequestOperation;

/// The maximum number of shards of a router.
const MAX_SHARDS: usize = 50;

impl NodeKind for Router {
    fn traits(&self) -> Capabilities {
        Capabilities {
            is_store: true,
            is_router: true,
            keeps_writes: true,
            pairs_keys: !self.pairs.is_empty(),
            cannot_compare: Some("routers do not support compare-and-set; call a store directly"),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(self.replicas, self.zones(), self.price)
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        let strategy = match self.by {
            Partitioning::Modulo => "modulo hashing",
            Partitioning::Ring => "hash ring",
            Partitioning::Range => "key ranges",
            Partitioning::Region => "regional ring",
        };
        // The number of shards in use can change during the run.
        let prefix = if self.active_shard_count() < self.shards.len() { "up to " } else { "" };
        let shards = Unit::counted(self.shards.len() as u32, "shard");
        Subtitle::new(processes, &[&format!("{prefix}{shards}"), strategy])
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        &[MessageKind::Prepare, MessageKind::Acknowledge, MessageKind::Commit]
    }

    fn shards(&self) -> &[String] {
        &self.shards
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        self.check_transactions(site, path, issues);
        self.check_shards(site, &path.child("shards"), issues);
        self.check_ranges(path, issues);
        self.check_replicas(path, issues);
        for (field, types) in [("everywhere", &self.everywhere), ("neighbours", &self.neighbours)] {
            check_types(site, types, &path.child(field), issues);
            check_read_only(site, types, &path.child(field), issues);
            self.check_not_transactional(field, types, &path.child("pairs"), issues);
        }
        if !self.pairs.is_empty() {
            check_types(site, &self.pairs, &path.child("pairs"), issues);
            self.check_key_distance(path, issues);
            self.check_supports_cas(site, &path.child("shards"), issues);
        }
        if self.by == Partitioning::Region && issues.is_empty() && !self.has_local_shard(site) {
            let home_region = shorten(self.region());
            let problem = format!(
                "expected at least one active shard in the router's region, {home_region}, found none"
            );
            issues.add(&path.child("by"), problem);
        }
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let settings = RouterSettings::new(resolver.shape, resolver.node, self);
        let forwarding_program = |reach| {
            let routes = settings.routes.clone();
            Program::of(vec![Op::Pass { routes, reach }])
        };
        let scatter_gathers = self.everywhere.iter().map(|name| (name, FanOut::All));
        let scan_reach = if self.by == Partitioning::Range { FanOut::One } else { FanOut::All };
        let range_scans = self.neighbours.iter().map(|name| (name, scan_reach));
        let transactions = self.pairs.iter().map(|name| (name, FanOut::Two));
        let types = scatter_gathers.chain(range_scans).chain(transactions);
        let types = types.map(|(name, reach)| (resolver.kind_of(name), forwarding_program(reach)));
        Ok(NodeSettings {
            handlers: NodeSettings::handled_by(&forwarding_program(FanOut::One))
                .with_types(collect_map(types)),
            machine: Some(Arc::new(settings.clone())),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

impl Router {
    /// The number of active shards, which are a prefix of `shards`.
    pub(super) fn active_shard_count(&self) -> usize {
        match self.active {
            Some(active) => active as usize,
            None if self.has_split_points() => self.borders.len() + 1,
            None => self.shards.len(),
        }
    }

    /// The region of the router's first replica.
    fn region(&self) -> &str {
        region(&self.zones()[0])
    }

    fn check_replicas(&self, path: &Path, issues: &mut Issues) {
        let replicas = self.replicas;
        if replicas > 1 && !self.pairs.is_empty() {
            let problem = format!(
                "expected 1 router replica, found {replicas}; `cross_shard_transactions` need a single router to lock both keys"
            );
            issues.add(&path.child("replicas"), problem);
        }
        let mut regions = self.zones().iter().map(|zone| region(zone));
        if self.by == Partitioning::Region
            && let Some(other) = regions.find(|other| *other != self.region())
        {
            let home = shorten(self.region());
            let other = shorten(other);
            let problem = format!(
                "expected all zones of a geo-partitioning router to be in one region, found {home} and {other}; use one router per region"
            );
            issues.add(&path.child("zones"), problem);
        }
    }

    fn has_split_points(&self) -> bool {
        self.by == Partitioning::Range && !self.borders.is_empty()
    }

    fn check_shards(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let shard_count = self.shards.len();
        if shard_count == 0 || shard_count > MAX_SHARDS {
            issues.add(path, format!("expected 1 to {MAX_SHARDS} stores, found {shard_count}"));
        }
        let names: Vec<_> = self.shards.iter().map(String::as_str).collect();
        site.check_calls(&names, path, issues);
        for (index, name) in names.iter().enumerate() {
            let path = path.child(&index.to_string());
            let traits = site.traits_of(name);
            if traits.is_some_and(|traits| !traits.is_store) {
                let name = shorten(name);
                issues.add(
                    &path,
                    format!("expected a store, found {name}, which is another kind of node"),
                );
            }
            if names[..index].contains(name) {
                issues
                    .add(&path, format!("expected each shard once, found {} twice", shorten(name)));
            }
        }
    }

    fn check_ranges(&self, path: &Path, issues: &mut Issues) {
        let shards = self.shards.len();
        let active_shards = self.active_shard_count();
        if active_shards > shards {
            let problem = format!(
                "expected 1 to {shards} active shards (the length of `shards`), found {active_shards}"
            );
            issues.add(&path.child("active"), problem);
        }
        if !self.has_split_points() {
            return;
        }
        let path = path.child("borders");
        let split_points = self.borders.len();
        if split_points + 1 != active_shards {
            let problem = format!(
                "expected one split point fewer than the number of active shards ({active_shards}), found {split_points}"
            );
            issues.add(&path, problem);
        }
        let bounds = [0].iter().chain(&self.borders).chain([&self.keys]);
        if !bounds.is_sorted_by(|previous, next| previous < next) {
            let keys = self.keys;
            issues.add(
                &path,
                format!("expected ascending split points between 0 and {keys}, found a value that is out of order or out of range"),
            );
        }
    }

    fn check_not_transactional(
        &self,
        field: &str,
        types: &[String],
        path: &Path,
        issues: &mut Issues,
    ) {
        for name in types.iter().filter(|name| self.pairs.contains(name)) {
            let name = shorten(name);
            issues.add(
                path,
                format!("expected each request type in only one list, found {name} both here and in `{field}`; remove it from one of the two lists"),
            );
        }
    }

    fn check_key_distance(&self, path: &Path, issues: &mut Issues) {
        let max = self.keys - 1;
        if max == 0 {
            issues.add(
                &path.child("keys"),
                "expected at least 2 keys for `cross_shard_transactions`, found 1",
            );
        } else if let Some(distance) = self.distance.filter(|distance| *distance > max) {
            let problem = format!(
                "expected a key distance from 1 to {max} (less than `keys`), found {distance}"
            );
            issues.add(&path.child("distance"), problem);
        }
    }

    fn check_supports_cas(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        for (index, name) in self.shards.iter().enumerate() {
            if site.traits_of(name).is_some_and(|traits| traits.cannot_compare.is_some()) {
                let problem = format!(
                    "expected a store that supports compare-and-set, which `cross_shard_transactions` need, found {}; use mode `single` or `raft`",
                    shorten(name)
                );
                issues.add(&path.child(&index.to_string()), problem);
            }
        }
    }

    fn has_local_shard(&self, site: NodeContext<'_>) -> bool {
        let home_region = self.region();
        let mut shards = self.shards.iter().take(self.active_shard_count());
        shards.any(|name| {
            let zones = site.zones_of(name);
            !zones.is_empty() && zones.iter().all(|zone| region(zone) == home_region)
        })
    }
}

/// Reports unknown request types.
fn check_types(site: NodeContext<'_>, names: &[String], path: &Path, issues: &mut Issues) {
    let types = &site.scenario.requests;
    for name in names.iter().filter(|name| !types.contains_key(*name)) {
        issues.add(path, unknown("request type", name, types.keys().map(String::as_str)));
    }
}

/// Reports request types that write, since scatter-gather supports only reads.
fn check_read_only(site: NodeContext<'_>, names: &[String], path: &Path, issues: &mut Issues) {
    let types = &site.scenario.requests;
    let is_write = |name: &&String| {
        types.get(*name).is_some_and(|request_type| request_type.does != RequestOperation::Read)
    };
    for name in names.iter().filter(is_write) {
        let type_name = shorten(name);
        issues.add(
            path,
            format!("expected a request type that only reads, found {type_name}, which writes"),
        );
    }
}
