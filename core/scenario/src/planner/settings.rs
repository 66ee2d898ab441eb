//! Resolves every value that may change in the middle of a run.

use netsplit_base::params::{Issues, Path};
use netsplit_engine::internal::{PlanOptions, RouteOptions};
use netsplit_engine::plan::{Settings, Shape};

use super::{balancing, deployments, global, links, message_times, nodes, policies};
use crate::node_kinds::contract::Tables;
use crate::node_kinds::{self};
use crate::scenario::Scenario;
use crate::scenario::extension::{FaultKeys, NodeKeys};
use crate::stores;

/// Resolves a scenario's settings. `shape` must have been built from the same scenario.
///
/// # Errors
/// If a value cannot be resolved, such as too large a number of keys.
pub(super) fn resolve(
    scenario: &Scenario,
    shape: &Shape,
    tables: &mut Tables,
) -> Result<Settings, Issues> {
    let types = scenario.requests.values();
    let priorities = types.map(|request_type| request_type.priority as u8);
    let topics = shape.topics.iter().map(|_| 0);
    let mut settings = Settings {
        priorities: [0].into_iter().chain(priorities).chain(topics).collect(),
        nodes: nodes::resolve(&*global::with_load_factor(scenario)?, shape, tables)?,
        routes: Vec::new(),
        profiles: links::profiles(scenario, shape),
        message_times: Vec::new(),
    };
    let services = node_kinds::service::effects::resolve(scenario, &shape.topics);
    let mut options = PlanOptions { services, ..PlanOptions::default() };
    let mut issues = Issues::default();
    let mut leader_reads = Vec::new();
    for (node, name) in (0..).zip(scenario.nodes.keys()) {
        let keys = NodeKeys::of(scenario, name);
        let path = Path::root().child("nodes").child(name);
        options.lifecycles.push(node_kinds::resolve_lifecycle(
            scenario,
            shape,
            node,
            &keys,
            &mut issues,
        ));
        stores::check_followers(&keys, &settings.nodes[usize::from(node)], &path, &mut issues);
        let replicas = shape.topology.nodes[usize::from(node)].members();
        stores::check_first_leader(&keys, replicas, &path, &mut issues);
        if keys.disks.durability == stores::Durability::Memory {
            options.deferred_fsync_nodes.push(node);
        }
        leader_reads.push(keys.followers.leader_reads);
    }
    for (route, plan) in shape.topology.routes.iter().zip(&shape.routes) {
        let name = &route.name;
        let call = balancing::effective_call(scenario, &route.name);
        policies::check_extension_keys(scenario, name, &call, &mut issues);
        let route_options = RouteOptions {
            waits_for_deadline: call.keys.retry.wait_for_deadline,
            shuts_down_sessions: call.keys.health_check.shutdown_sessions,
            bulkhead_counts_calls: call.keys.permits.counts_calls(),
            holds_connection: call.keys.connections.hold,
            reads_from_followers: !leader_reads[usize::from(plan.to)],
        };
        let mut route = policies::resolve(scenario, shape, name, call);
        route.binds |= route_options.reads_from_followers;
        settings.routes.push(route);
        settings.message_times.push(message_times::resolve(scenario, name));
        options.routes.push(route_options);
    }
    let faults = 0..scenario.faults.len() as u32;
    options.serial_rollouts =
        faults.clone().filter(|fault| deployments::is_serial(scenario, *fault as usize)).collect();
    options.disk_faults =
        faults.filter(|fault| FaultKeys::hits_disk(scenario, *fault as usize)).collect();
    options.store(&mut settings);
    issues.or(settings)
}
