//! Exports a run as trace events. Client requests, store calls and faults become spans, and load becomes counters.
//!
//! Source: Google, "Trace Event Format".

use netsplit_base::time::Instant;
use netsplit_engine::recording::TraceEvent;
use netsplit_scenario::runner::Run;
use serde_json::{Value, json};

/// The trace as JSON.
pub(super) fn trace_json(run: &Run) -> String {
    let mut events: Vec<Value> = track_name_events(run).collect();
    events.extend(request_spans(run).flatten());
    events.extend(store_call_spans(run).flatten());
    events.extend(load_counters(run));
    events.extend(fault_events(run));
    json!({ "displayTimeUnit": "ms", "traceEvents": events }).to_string()
}

/// A timestamp in microseconds, the format's time unit.
fn micros(at: Instant) -> f64 {
    at.0 as f64 / 1e3
}

/// The track number of a node. The first track shows faults.
fn track_id(node: usize) -> usize {
    node + 1
}

fn track_name_events(run: &Run) -> impl Iterator<Item = Value> {
    let nodes = run.summary.topology.nodes.iter().enumerate();
    let rows = nodes.map(|(index, node)| (track_id(index), node.label.as_str()));
    std::iter::once((0, "Faults")).chain(rows).map(|(row, name)| json!({ "ph": "M", "name": "process_name", "pid": row, "args": { "name": name } }))
}

/// The begin and end events of a span that may overlap others.
fn span_events(
    node: usize,
    category: &str,
    id: usize,
    name: &str,
    (from, to): (Instant, Instant),
    end: Instant,
) -> [Value; 2] {
    let event = |phase: &str, at: Instant| json!({ "ph": phase, "cat": category, "id": id, "pid": track_id(node), "tid": 0, "name": name, "ts": micros(at) });
    [event("b", from), event("e", to.min(end))]
}

fn request_spans(run: &Run) -> impl Iterator<Item = [Value; 2]> {
    let requests = run.recording.operations.iter().enumerate();
    requests.map(|(number, request)| {
        let outcome = request.outcome.map_or("in flight", |outcome| outcome.word());
        let name = format!("{} {} {outcome}", request.kind.word(), request.key);
        span_events(
            request.client.into(),
            "request",
            number,
            &name,
            (request.arrived, request.completed),
            run.recording.end,
        )
    })
}

fn store_call_spans(run: &Run) -> impl Iterator<Item = [Value; 2]> {
    let calls = run.recording.store_calls.iter().enumerate();
    calls.map(|(number, call)| {
        let name = format!("{} {} for request {}", call.kind.word(), call.key, call.request);
        span_events(
            call.store.into(),
            "call",
            number,
            &name,
            (call.invoked, call.completed),
            run.recording.end,
        )
    })
}

/// Returns counter events for each process's active and queued requests.
fn load_counters(run: &Run) -> impl Iterator<Item = Value> {
    let topology = &run.summary.topology;
    run.recording.entries.iter().filter_map(|entry| {
        let TraceEvent::Load { process, busy, queued } = entry.what else {
            return None;
        };
        let process = &topology.processes[process as usize];
        Some(json!({
            "ph": "C", "pid": track_id(process.node as usize), "name": process.label, "ts": micros(entry.at), "args": { "busy": busy, "queued": queued }
        }))
    })
}

fn fault_events(run: &Run) -> impl Iterator<Item = Value> {
    let faults = run.summary.faults.iter().filter(|fault| fault.is_ever_active());
    faults.map(|fault| json!({ "ph": "X", "pid": 0, "tid": fault.origin, "name": fault.label, "ts": fault.from * 1e6, "dur": (fault.to - fault.from) * 1e6 }))
}
