//! Simulates the model, and compares the latency of each entry point with the traces.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::{Issue, Issues, Rate};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

use super::graph::group_visits;
use super::load::EntryPoint;
use super::replicas;
use super::scenario::{MAX_REPLICAS, TraceFit};
use super::statistics::SortedSamples;
use crate::system_import::report::{EntryFit, QuantileFit};
use crate::system_import::traces::{Visit, Visits, Vocabulary};

/// The target number of visits to simulate. The resulting request count is then clamped to a minimum and a maximum.
const VISIT_BUDGET: f64 = 200_000.0;

/// The number of points of each distribution in the report.
const CURVE_POINTS: u32 = 50;

/// The fit of each entry point at the scenario's rate, and then at each higher load level.
pub(crate) fn entry_point_fits(
    fit: TraceFit<'_>,
    document: &Document,
) -> Result<Vec<EntryFit>, Issues> {
    let mut entries = compare_at_level(fit, document, fit.visits, 1.0)?;
    let Some(lowest_rate) = fit.capacity.lowest_rate else {
        return Ok(entries);
    };
    let label_with_rate = |entries: &mut [EntryFit], rate: f64| {
        for entry in entries {
            entry.name = format!("{} at {}", entry.name, Unit::PerSecond.print(rate));
        }
    };
    label_with_rate(&mut entries, lowest_rate);
    for level in &fit.capacity.higher_levels {
        let load_factor = level.rate / lowest_rate;
        let mut scaled_document = with_scaled_rates(document, load_factor)?;
        set_replicas(&mut scaled_document, fit, &level.visits)?;
        let mut level_entries =
            compare_at_level(fit, &scaled_document, &level.visits, load_factor)?;
        label_with_rate(&mut level_entries, level.rate);
        entries.extend(level_entries);
    }
    Ok(entries)
}

/// Returns the scenario with every workload rate multiplied by `factor`.
fn with_scaled_rates(document: &Document, factor: f64) -> Result<Document, Issues> {
    let mut scaled_document = document.clone();
    let workloads = document.value()["workload"].as_object().into_iter();
    for (client, workload) in workloads.flatten() {
        if let Some(Ok(Rate(rate))) = workload["rate"].as_str().map(str::parse::<Rate>) {
            let rate = json!(Rate((rate * factor).min(1e6)).to_string());
            scaled_document.set(&format!("workload.{client}.rate"), rate)?;
        }
    }
    Ok(scaled_document)
}

/// Sets each service's replica count to the count observed in `visits`, unless the manifests determine it.
fn set_replicas(document: &mut Document, fit: TraceFit<'_>, visits: &Visits) -> Result<(), Issues> {
    let mut visits_by_node =
        group_visits(visits.iter().map(|(id, visit)| (id, (visit.node, visit.role))));
    for endpoint in &fit.graph.endpoints {
        let node = &fit.graph.nodes[endpoint.node];
        let visit = &fit.visits[endpoint.visits[0]];
        let node_visits = visits_by_node.remove(&(visit.node, visit.role)).unwrap_or_default();
        let replica_count = replicas::peak_instance_count(&node_visits, visits).min(MAX_REPLICAS);
        let settings = &document.value()["nodes"][&node.id];
        if replica_count > 0
            && settings["replicas"] == node.instance_count
            && settings["autoscale"].is_null()
        {
            document.set(&format!("nodes.{}.replicas", node.id), json!(replica_count))?;
        }
    }
    Ok(())
}

/// Compares a simulation of the scenario with the `visits` recorded at one load level. That level's rate is `factor` times the lowest rate.
fn compare_at_level(
    fit: TraceFit<'_>,
    document: &Document,
    visits: &Visits,
    factor: f64,
) -> Result<Vec<EntryFit>, Issues> {
    // Simulating 50 requests per trace makes the simulation's sampling error negligible compared with that of the traces.
    let max_requests = (50 * visits.roots().count()).clamp(1000, 10_000) as f64;
    let requests = (VISIT_BUDGET / fit.visits_per_request()).clamp(20.0, max_requests);
    let mut latencies_by_type =
        simulate_latencies(document, requests / (factor * fit.load.total_rate()))?;
    let operation = |root: &Visit| (root.node, root.operation);
    let roots = group_visits(visits.roots().map(|(id, root)| (id, operation(root))));
    let entry = |entry: &EntryPoint| {
        let endpoint = &fit.graph.endpoints[entry.endpoint];
        let operations: BTreeSet<_> =
            (entry.roots.iter()).map(|root| operation(&fit.visits[*root])).collect();
        let entry_visits = operations.iter().filter_map(|operation| roots.get(operation)).flatten();
        let durations: Vec<_> = entry_visits.map(|root| visits[*root].duration).collect();
        let traces = durations.len() as u64;
        let observed = SortedSamples::of(durations);
        let simulated = latencies_by_type.remove(&endpoint.id).map(SortedSamples::of);
        let seconds = |nanos: u64| nanos as f64 / 1e9;
        let quantile = |probability| QuantileFit {
            probability,
            observed: seconds(observed.quantile(probability)),
            interval: observed.confidence_interval(probability).map(seconds),
            simulated: simulated.as_ref().map(|latencies| seconds(latencies.quantile(probability))),
        };
        let mut name = format!("{} {}", fit.graph.nodes[endpoint.node].label, endpoint.label);
        // Redaction can make two names identical, so append the unique endpoint id.
        if endpoint.label.contains(Vocabulary::HIDDEN) {
            name = format!("{name} as {}", endpoint.id);
        }
        EntryFit {
            name,
            request_type: endpoint.id.clone(),
            traces,
            rate: entry.rate * factor,
            quantiles: [0.5, 0.95, 0.99].map(quantile),
            curve: (1..CURVE_POINTS)
                .map(|point| quantile(f64::from(point) / f64::from(CURVE_POINTS)))
                .collect(),
        }
    };
    let entries = fit.load.entry_points.iter().map(entry);
    Ok(entries.filter(|entry| entry.traces > 0).collect())
}

/// Simulates about `seconds` of measured time, and returns the latencies of each request type.
fn simulate_latencies(
    document: &Document,
    seconds: f64,
) -> Result<BTreeMap<String, Vec<u64>>, Issues> {
    let scenario = document.scenario()?;
    let mut document = document.clone();
    let duration = (seconds.min(70_000.0) + scenario.cool_down.as_secs()).ceil();
    document.set("duration", json!(format!("{duration}s")))?;
    let run = runner::run(&document, 1)?;
    if let Some(cause) = &run.summary.truncated {
        return Err(Issue::whole(format!(
            "the fitted model is too large to simulate for the fit report. {cause}"
        ))
        .into());
    }
    let facts = EvaluationContext::new(&run.plan, &run.recording);
    let types = scenario.requests.keys();
    let types: Vec<_> = types.collect();
    let (from, to) = facts.window();
    let mut latencies: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (request, kind) in run.recording.operations.iter().zip(&run.recording.kinds) {
        let name = usize::from(kind.0).checked_sub(1).and_then(|index| types.get(index));
        if let Some(name) = name.filter(|_| (from..to).contains(&request.arrived)) {
            let latency =
                request.latency_until(netsplit_base::time::Instant((duration * 1e9) as u64));
            latencies.entry((*name).clone()).or_default().push(latency.0);
        }
    }
    Ok(latencies)
}
