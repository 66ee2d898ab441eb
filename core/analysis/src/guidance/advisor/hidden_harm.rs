//! Finds problems that a stress test's request results do not reveal: writes that fail silently, and health probes that would fail only in a longer
//! outage.

use netsplit_base::time::Span;
use netsplit_engine::plan::MixSettings;
use netsplit_scenario::evaluation::backlog::async_routes;
use netsplit_scenario::scenario::Document;

use super::steps;
use super::system::{Call, System, parse_parameter};

/// Keeps the routes on which a failed call loses data, even if its request succeeds.
pub(in crate::guidance) fn retain_data_loss_routes(document: &Document, routes: &mut Vec<u16>) {
    let Ok(system) = System::new(document) else {
        return;
    };
    let background_routes = async_routes(&system.plan);
    // Without request types, the write ratio is only a default and cannot be trusted.
    let nodes = system.plan.settings[0].nodes.iter();
    let mut workloads = nodes.filter_map(|node| node.workload.as_ref());
    let has_request_types = workloads.all(|workload| matches!(workload.mix, MixSettings::Types(_)));
    let targets_store = |call: &Call<'_>| {
        let traits = system.traits(call.to);
        traits.keeps_writes && !traits.grants_locks
    };
    routes.retain(|route| {
        let call = system.call(*route);
        if system.traits(call.to).calls_later {
            system.traits(call.from).takes_events
        } else if background_routes.contains(route) {
            system.call_tree(&call).any(|downstream| targets_store(&downstream))
                || has_request_types && system.may_write(&call)
        } else {
            (targets_store(&call) || has_request_types && call.settings.fallback)
                && system.has_side_effects(&call)
        }
    });
}

/// Finds a health probe that calls one of `nodes` and takes longer than `outage` to reach its failure threshold. Returns the probe's description and
/// that duration.
pub(in crate::guidance) fn find_slow_probe(
    document: &Document,
    nodes: &[u16],
    outage: Span,
) -> Option<(String, Span)> {
    let system = System::new(document).ok()?;
    let check = |node: u16, kind: &str| {
        let probe = &system.parameters(node)[kind];
        let handler = system.handlers(node)?.get(probe["endpoint"].as_str()?)?;
        let callees = steps::awaited_calls(handler);
        let is_probed = |call: &Call<'_>| {
            let callee = &system.node(call.to).name;
            call.from == node && callees.iter().any(|(name, _)| name == callee)
        };
        let mut calls = system.calls().filter(is_probed);
        let is_affected = calls
            .any(|call| system.call_tree(&call).any(|downstream| nodes.contains(&downstream.to)));
        let time_to_fail =
            parse_parameter::<Span>(&probe["period"])? * (probe["failures"].as_u64()? + 1);
        let name = format!("{kind} probe of {}", system.node(node).name);
        (is_affected && time_to_fail > outage).then_some((name, time_to_fail))
    };
    let mut probed_nodes = system.nodes();
    probed_nodes.find_map(|(node, ..)| check(node, "readiness").or_else(|| check(node, "liveness")))
}
