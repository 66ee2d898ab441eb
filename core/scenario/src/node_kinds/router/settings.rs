//! The resolved settings of a router.

use netsplit_base::params::{Bytes, Rate};
use netsplit_base::random::{Draw, DrawKey, Purpose};
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{Plan, Shape};
use netsplit_machines::traffic::Placement;

use super::driver::RouterDriver;
use super::params::{Partitioning, Router};

/// The resolved settings of a router.
#[derive(Clone, PartialEq, Debug)]
pub struct RouterSettings {
    /// The route to each shard.
    pub routes: Vec<u16>,
    /// The indices of the active shards.
    pub in_use: Vec<u16>,
    /// Number of keys.
    pub keys: u32,
    /// The interval between the starts of two key migrations.
    pub(super) migration_interval: Span,
    /// Time to send the data of one key.
    pub(super) key_transfer_time: Span,
    /// Distance between the keys of a transaction, if there are transactions.
    key_distance: Option<u32>,
    /// How keys are assigned to shards.
    pub by: Partitioning,
    /// The number of virtual nodes of each shard.
    pub points: u32,
    load_bound: Option<f64>,
    split_points: Vec<u32>,
}

impl RouterSettings {
    /// Resolves the settings of the router at `node_index`.
    pub fn new(shape: &Shape, node_index: u16, node: &Router) -> Self {
        let shards = node.shards.iter();
        let routes: Vec<_> = shards.filter_map(|shard| shape.route(node_index, shard)).collect();
        let allows_any_region = node.by != Partitioning::Region;
        let Rate(migration_rate) = node.pace;
        let transfer_time = |Bytes(rate)| Span::from_secs(node.key_size.0 as f64 / rate as f64);
        let gets_keys = |route: &u16| allows_any_region || is_within_region(shape, *route);
        let active_shards = (0..).zip(&routes).take(node.active_shard_count());
        Self {
            in_use: active_shards
                .filter(|(_, route)| gets_keys(route))
                .map(|(index, _)| index)
                .collect(),
            routes,
            keys: node.keys,
            migration_interval: Span::from_secs(1.0 / migration_rate),
            key_transfer_time: node.bandwidth.map_or(Span::ZERO, transfer_time),
            key_distance: (!node.pairs.is_empty()).then(|| node.distance.unwrap_or(node.keys / 2)),
            by: node.by,
            points: node.points,
            load_bound: node.bound,
            split_points: node.borders.clone(),
        }
    }

    /// The second key of a transaction on `key`; `None` without transactions or if `key` is out of range.
    pub(super) fn second_key(&self, key: u32) -> Option<u32> {
        let distance = self.key_distance.filter(|_| key < self.keys)?;
        Some((key + distance) % self.keys)
    }

    /// The salt of a router's ring, from the random draws that its replicas share.
    pub(crate) fn salt(draw: impl FnOnce(Purpose, DrawKey) -> Draw) -> u64 {
        u64::from(draw(Purpose::Placement, DrawKey::ordinal(0)).below(u32::MAX))
    }

    /// The shard of each key. `salt` determines the positions on the hash ring.
    pub fn places(&self, salt: u64) -> Vec<u16> {
        let placement = match self.by {
            Partitioning::Modulo => Placement::Modulo,
            Partitioning::Range => Placement::Ranges(self.split_points.clone()),
            Partitioning::Ring | Partitioning::Region => {
                Placement::Ring { points: self.points, bound: self.load_bound, salt }
            }
        };
        placement.places(self.keys, &self.in_use)
    }

    /// The node of the shard with this index.
    pub fn shard<'a>(&self, plan: &'a Plan, index: u16) -> &'a NodeShape {
        let route = &plan.shape.routes[self.routes[index as usize] as usize];
        &plan.shape.topology.nodes[route.to as usize]
    }
}

/// True if all processes at both ends of a route are in one region.
pub(super) fn is_within_region(shape: &Shape, route: u16) -> bool {
    let route = &shape.routes[route as usize];
    let [from, to] = [route.from, route.to].map(|node| &shape.topology.nodes[node as usize]);
    let mut processes = from.processes().chain(to.processes());
    let region = |process: u32| region(&shape.topology.processes[process as usize].zone);
    let caller_region = region(from.first);
    processes.all(|process| region(process) == caller_region)
}

/// The region of a zone that is written `region/zone`.
pub(super) fn region(zone: &str) -> &str {
    zone.split('/').next().unwrap_or_default()
}

impl MachineSettings for RouterSettings {
    fn driver(&self, number: u32, replicas: u32) -> Box<dyn Driver> {
        Box::new(RouterDriver::new(self.clone(), number, replicas))
    }

    /// Zero, because a router only forwards requests.
    fn expected_events(&self) -> f64 {
        0.0
    }
}
