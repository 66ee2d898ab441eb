//! Validates a scenario and compiles it to a plan.
//!
//! This is the last step that can reject a scenario; nothing fails after it.
//!
//! A failover monitor represents a quorum spread over its replicas' zones. A zone or region fault therefore affects the monitor only if the fault
//! covers a majority of those zones.

mod balancing;
mod calls;
mod chaos;
pub(crate) mod check;
pub mod deployments;
pub mod fault_label;
pub mod faults;
mod global;
pub(crate) mod hosts;
mod layout;
mod links;
mod message_times;
mod nodes;
mod policies;
mod set_ranges;
mod sets;
mod settings;
mod sliders;
pub(crate) mod slos;
pub(crate) mod split_pools;
pub(crate) mod target;
mod unused_policies;
pub(crate) mod unused_traffic;
mod zone_outages;

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::driver::Leadership;
use netsplit_engine::plan::{
    Assumptions, Catalogue, Plan, RunLimits, Settings, Shape, Source, Tracing,
};

use crate::node_kinds;
use crate::node_kinds::contract::Tables;
use crate::scenario::{Kind, Scenario};

/// A run with at most this many expected events is traced in full.
const FULL_TRACE_EVENTS: f64 = 400_000.0;

/// The maximum number of time bins in a run.
const MAX_BINS: u64 = 150;

/// Validates a scenario and compiles it to an executable plan. `catalogue` lists the metrics and built-in checks that SLOs may refer to.
///
/// # Errors
/// All validation errors, each with its path and the expected and found values.
pub fn plan(scenario: &Scenario, catalogue: &Catalogue) -> Result<Plan, Issues> {
    let shape = checked_shape(scenario)?;
    let mut tables = Tables::default();
    let mut settings = vec![Arc::new(settings::resolve(scenario, &shape, &mut tables)?)];
    let mut resolved_faults = faults::resolve(scenario, &shape, &mut settings, &mut tables)?;
    zone_outages::add_monitors(scenario, &shape, &mut resolved_faults.faults);
    let mut notices = [resolved_faults.notices, sliders::notices(scenario)].concat();
    for (name, node) in &scenario.nodes {
        let path = Path::root().child("nodes").child(name);
        notices.extend(
            node_kinds::of(node).notices(node_kinds::validation_site(scenario, name), &path),
        );
        notices.extend(nodes::ignored_zone_notice(node, &path));
    }
    notices.extend(links::empty_region_notices(scenario, &shape));
    let profiles = &settings[0].profiles;
    notices.extend(links::unused_datagram_settings(&scenario.network, profiles));
    notices.extend(balancing::notices(scenario));
    notices.extend(unused_policies::notices(scenario));
    notices.extend(unused_traffic::notices(scenario));
    notices.extend(links::unused_latency_notices(scenario, &shape));
    notices.extend(global::notices(scenario));
    let goals = slos::resolve(scenario, catalogue, &mut notices)?;
    let end = Instant::ZERO + scenario.duration;
    let expected = settings[0].expected(&shape, end);
    Ok(Plan {
        tracing: tracing_settings(scenario.duration, expected.events),
        expected,
        services: node_kinds::service::effects::resolve(scenario, &shape.topics),
        awaited_leaders: awaited_leaders(scenario, &shape, &settings[0]),
        shape: Arc::new(shape),
        settings,
        deployments: deployments::resolve(scenario, &resolved_faults.faults),
        faults: resolved_faults.faults,
        changes: resolved_faults.changes,
        duration: scenario.duration,
        window: (
            Instant::ZERO + scenario.warm_up.unwrap_or(Span::ZERO),
            Instant(end.0.saturating_sub(scenario.cool_down.0)),
        ),
        goals,
        bin: bin_width(scenario.duration),
        notices,
        missing_target: resolved_faults.missing_target,
        request_types: scenario.requests.keys().cloned().collect(),
        stale_costs: scenario
            .requests
            .values()
            .map(|request_type| request_type.stale_cost.0)
            .collect(),
        price: scenario.nodes.values().map(|node| node_kinds::of(node).monthly_cost()).sum(),
        limits: RunLimits::default(),
        assumptions: Assumptions::default(),
        source: Source::default(),
    })
}

/// Validates the nodes and calls, and lays out their processes and links.
pub(crate) fn checked_shape(scenario: &Scenario) -> Result<Shape, Issues> {
    let mut issues = Issues::default();
    check::check(scenario, &mut issues);
    check::check_calls(scenario, &mut issues);
    deployments::check(scenario, &mut issues);
    issues.or(())?;
    layout::build_shape(scenario)
}

/// The nodes that elect their first leader during the run, unless the scenario sets the warm-up itself.
fn awaited_leaders(scenario: &Scenario, shape: &Shape, settings: &Settings) -> Vec<u16> {
    let mut awaited = Vec::new();
    for (index, node) in scenario.nodes.values().enumerate() {
        let machine = settings.nodes[index].machine.as_ref();
        let elects = match machine.and_then(|machine| machine.leadership()) {
            Some(leadership) => leadership != Leadership::Appointed,
            None => {
                matches!(node.kind, Kind::Orchestrator(_))
                    && shape.topology.nodes[index].members() > 1
            }
        };
        if elects && scenario.warm_up.is_none() {
            awaited.push(index as u16);
        }
    }
    awaited
}

/// The width of a time bin: the smallest of 1, 2, 5, 10, 20... nanoseconds that divides the run into at most `MAX_BINS` bins.
fn bin_width(duration: Span) -> Span {
    let mut decade = 1;
    loop {
        for step in [1, 2, 5] {
            if duration.0.div_ceil(decade * step) <= MAX_BINS {
                return Span(decade * step);
            }
        }
        decade *= 10;
    }
}

fn tracing_settings(duration: Span, expected_events: f64) -> Tracing {
    if expected_events <= FULL_TRACE_EVENTS {
        return Tracing { share: 1.0, load_gap: Span::ZERO };
    }
    Tracing { share: FULL_TRACE_EVENTS / expected_events, load_gap: Span(duration.0 / 10_000) }
}
