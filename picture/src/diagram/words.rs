//! The diagram's labels and its descriptions for screen readers.

use netsplit_base::frame::{Flight, Frame, ProcessFrame, RouteFrame};
use netsplit_base::topology::{NodeShape, RouteShape, Topology};
use netsplit_base::unit::Unit;

use crate::lettering::{name, shown};
use crate::number::{percent, plural, trimmed};

/// Aggregate status and load of a node's processes.
#[derive(Clone, Debug, Default)]
pub(super) struct NodeLoad {
    /// Number of replicas in the frame, excluding absent replicas, monitors, coordinators and spares.
    pub(super) replica_count: usize,
    /// Replicas that do not exist at the moment.
    pub(super) absent: usize,
    /// Processes in state `up`.
    pub(super) up: usize,
    /// Processes in state `paused`.
    pub(super) paused: usize,
    /// Processes that are running but degraded by a fault.
    pub(super) impaired: usize,
    /// Mean thread utilisation of the processes that are up.
    pub(super) utilisation: f64,
    /// Requests in service.
    pub(super) requests_in_service: u64,
    /// Queued requests.
    pub(super) queued_requests: u64,
    /// Outbound attempts per second; `None` before the first measurement.
    pub(super) outbound_rate: Option<f64>,
}

/// Load of a node that makes `rate` attempts per second.
pub(super) fn node_load(frame: &Frame, node: &NodeShape, rate: f64) -> NodeLoad {
    let start = (node.first as usize).min(frame.processes.len());
    let end = (start + node.replicas as usize).min(frame.processes.len());
    let processes = &frame.processes[start..end];
    let replicas = &processes[..processes.len().min(node.members() as usize)];
    let running_replicas = replicas.iter().filter(|process| process.status == "up");
    let total_utilisation: f64 =
        running_replicas.clone().map(|process| clamp_ratio(process.utilisation)).sum();
    let absent = replicas.iter().filter(|p| p.status == "absent").count();
    NodeLoad {
        replica_count: replicas.len() - absent,
        absent,
        up: running_replicas.clone().count(),
        impaired: processes.iter().filter(|p| !p.impairments.is_empty()).count(),
        paused: replicas.iter().filter(|p| p.status == "paused").count(),
        utilisation: total_utilisation / (running_replicas.count().max(1) as f64),
        requests_in_service: processes.iter().map(|p| u64::from(p.busy)).sum(),
        queued_requests: processes.iter().map(|p| u64::from(p.queued)).sum(),
        outbound_rate: has_rates(frame).then_some(rate),
    }
}

/// True once rates have been measured. At the start of a run, a rate of zero only means that there is no data yet.
pub(super) fn has_rates(frame: &Frame) -> bool {
    frame.at >= frame.window || frame.routes.iter().any(|route| route.rate > 0.0)
}

/// The outbound attempts per second of each node.
pub(super) fn outbound_rates(topology: &Topology, frame: &Frame) -> Vec<f64> {
    let mut rates = vec![0.0; topology.nodes.len()];
    for (route, call) in topology.routes.iter().zip(&frame.routes) {
        if let Some(rate) = rates.get_mut(route.from as usize) {
            *rate += non_negative(call.rate);
        }
    }
    rates
}

/// Clamps a ratio to the range 0 to 1.
pub(super) fn clamp_ratio(value: f64) -> f64 {
    if value.is_finite() { value.clamp(0.0, 1.0) } else { 0.0 }
}

/// Makes a value finite and non-negative.
pub(super) fn non_negative(value: f64) -> f64 {
    if value.is_finite() { value.max(0.0) } else { 0.0 }
}

/// Formats a rate per second compactly.
pub(super) fn format_rate(value: f64) -> String {
    let value = non_negative(value);
    match value {
        v if v >= 999_500.0 => format_scaled(v / 1e6, "M /s"),
        v if v >= 99_950.0 => format_scaled(v / 1e3, "k /s"),
        v => {
            let (number, unit) = Unit::PerSecond.parts(v);
            format!("{} {unit}", trimmed(&number))
        }
    }
}

/// Formats a count compactly.
pub(super) fn format_count(value: u64) -> String {
    match value {
        0..10_000 => Unit::Count.print(value as f64),
        10_000..1_000_000 => format_scaled(value as f64 / 1e3, "k"),
        _ => format_scaled(value as f64 / 1e6, "M"),
    }
}

/// Formats a count in at most four characters. Values above 999 are rounded down.
pub(super) fn format_short_count(value: u64) -> String {
    match value {
        0..1000 => value.to_string(),
        1000..1_000_000 => format!("{}k", value / 1000),
        _ => format!("{}M", value / 1_000_000),
    }
}

fn format_scaled(value: f64, unit: &str) -> String {
    let decimals = usize::from(value < 9.95);
    format!("{value:.decimals$}{unit}")
}

/// Alternative texts for a node's live metrics, from longest to shortest.
pub(super) fn live_metric_texts(node: &NodeShape, load: &NodeLoad) -> Vec<String> {
    if load.replica_count > 0 && load.up == 0 {
        let all_paused = load.paused == load.replica_count;
        return vec![if all_paused { "paused" } else { "down" }.to_owned()];
    }
    if node.kind == "client" {
        let rate = load.outbound_rate.map_or("\u{2013} /s".to_owned(), format_rate);
        return vec![format!("sends {rate}"), rate];
    }
    let busy = match node.concurrency {
        Some(_) => percent(load.utilisation),
        None => format_count(load.requests_in_service),
    };
    let waiting = format_count(load.queued_requests);
    match (node.concurrency, load.queued_requests) {
        (Some(_), 0) => vec![format!("{busy} busy")],
        (Some(_), _) => vec![
            format!("{busy} busy, {waiting} waiting"),
            format!("{busy}, {waiting} waiting"),
            format!("{waiting} waiting"),
        ],
        (None, 0) => vec![format!("{busy} in progress"), busy],
        (None, _) => vec![
            format!("{busy} in progress, {waiting} waiting"),
            format!("{busy}, {waiting} waiting"),
            format!("{waiting} waiting"),
        ],
    }
}

/// The accessible description of a node.
pub(super) fn describe_node(shape: &NodeShape, load: &NodeLoad) -> String {
    let mut parts = vec![display_name(shape)];
    parts.extend(Some(name(&shape.kind)).filter(|kind| !kind.is_empty()));
    let replicas = (shape.members() as usize).saturating_sub(load.absent);
    parts.push(plural(replicas, "replica"));
    let auxiliaries = &shape.auxiliaries;
    if auxiliaries.count > 0 {
        parts.push(plural(auxiliaries.count as usize, &auxiliaries.role));
    }
    parts.extend(live_metric_texts(shape, load).into_iter().next());
    if load.up < load.replica_count {
        parts.push(format!("{} of {} up", load.up, load.replica_count));
    }
    parts.join(", ")
}

/// A node's sanitised name, or its label if the name is empty.
pub(super) fn display_name(shape: &NodeShape) -> String {
    let names = [&shape.name, &shape.label];
    names
        .into_iter()
        .map(|text| name(text))
        .find(|text| !text.is_empty())
        .unwrap_or_else(|| "no name".to_owned())
}

/// The accessible description of a process.
pub(super) fn describe_process(topology: &Topology, index: u32, state: &ProcessFrame) -> String {
    let process_info = topology.processes.get(index as usize);
    let label = process_info.map_or_else(String::new, |shape| name(&shape.label));
    let mut parts = vec![label, state.status.clone()];
    if state.utilisation > 0.0 {
        parts.push(format!("{} busy", percent(clamp_ratio(state.utilisation))));
    } else if state.busy > 0 {
        parts.push(format!("{} in progress", state.busy));
    }
    if state.queued > 0 {
        parts.push(format!("{} waiting", state.queued));
    }
    parts.extend(state.mark.as_ref().map(|mark| name(&mark.says)));
    parts.extend(state.impairments.iter().map(|impairment| shown(&impairment.says, 80)));
    let zone = process_info.map_or_else(String::new, |shape| name(&shape.zone));
    if !zone.is_empty() {
        parts.push(format!("zone {zone}"));
    }
    parts.retain(|part| !part.is_empty());
    parts.join(", ")
}

/// Names of the caller and the callee.
pub(super) fn endpoint_names(topology: &Topology, route: &RouteShape) -> (String, String) {
    let node_name = |index: u32| {
        let node_info = topology.nodes.get(index as usize);
        node_info.map_or_else(String::new, display_name)
    };
    (node_name(route.from), node_name(route.to))
}

/// The accessible description of a route.
pub(super) fn describe_route(
    topology: &Topology,
    shape: &RouteShape,
    state: &RouteFrame,
) -> String {
    let (from, to) = endpoint_names(topology, shape);
    let mut parts = vec![format!("{from} calls {to}"), format_rate(state.rate)];
    parts.extend(failure_text(state).map(|percentage| format!("{percentage} of attempts failed")));
    parts.extend(partition_text(state).map(|status| format!("links {status}")));
    parts.extend(state.mark.as_ref().map(|mark| name(&mark.says)));
    parts.extend(state.impairments.iter().map(|impairment| shown(&impairment.says, 80)));
    parts.join(", ")
}

/// The failure percentage as text, if any attempt failed.
pub(super) fn failure_text(state: &RouteFrame) -> Option<String> {
    (clamp_ratio(state.failed) > 0.0).then(|| percent(clamp_ratio(state.failed)))
}

/// The text `partitioned`, with a percentage if only some of the route's links are affected; `None` if none is.
pub(super) fn partition_text(state: &RouteFrame) -> Option<String> {
    match clamp_ratio(state.cut) {
        c if c <= 0.0 => None,
        c if c >= 1.0 => Some("partitioned".to_owned()),
        c => Some(format!("{} partitioned", percent(c))),
    }
}

/// The accessible description of a message.
pub(super) fn describe_message(topology: &Topology, flight: &Flight) -> String {
    let link = topology.links.get(flight.link as usize);
    let process_name = |index: Option<u32>| {
        let process = index.and_then(|index| topology.processes.get(index as usize));
        process.map_or_else(String::new, |shape| name(&shape.label))
    };
    let from = process_name(link.map(|link| link.from));
    let to = process_name(link.map(|link| link.to));
    let kind = name(&flight.kind);
    // Heartbeats and other protocol messages belong to no request.
    if flight.request == u32::MAX {
        return format!("{kind} from {from} to {to}");
    }
    let (request, attempt) = (flight.request, flight.attempt);
    format!("{kind} from {from} to {to}, request #{request}, attempt {attempt}")
}

fn format_process_count(count: usize) -> String {
    let noun = if count == 1 { "process" } else { "processes" };
    format!("{count} {noun}")
}

/// A one-paragraph text alternative to the diagram of a frame, for screen readers.
pub fn describe(topology: &Topology, frame: &Frame) -> String {
    let mut sentences = vec![format!(
        "At {} s: {}, {}, {} in flight.",
        trimmed(&format!("{:.3}", non_negative(frame.at))),
        plural(topology.nodes.len(), "node"),
        format_process_count(topology.processes.len()),
        plural(frame.messages.len(), "message"),
    )];
    for (shape, rate) in topology.nodes.iter().zip(outbound_rates(topology, frame)) {
        sentences.push(format!("{}.", describe_node(shape, &node_load(frame, shape, rate))));
    }
    for (shape, state) in topology.routes.iter().zip(&frame.routes) {
        sentences.push(format!("{}.", describe_route(topology, shape, state)));
    }
    sentences.join(" ")
}
