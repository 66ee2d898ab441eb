//! Builds the report's notes on what an import assumed and which data it omitted.

use std::collections::BTreeSet;

use netsplit_base::params::{counted, join_names};
use netsplit_base::unit::Unit;
use serde_json::{Value, json};

use super::draft::ScenarioDraft;
use super::fit::graph::{Endpoint, Node};
use super::fit::queueing::Resource;
use super::fit::scenario::TraceFit;
use super::fit::shape::MAX_ITERATIONS;
use super::traces::{Role, SpanForest, Vocabulary};

const CAPACITY_NOTE: &str = "Capacity cannot be estimated from traces recorded at a single request rate. Thread counts are assumed, not measured, so a pass well above the recorded load is inconclusive unless each service has a measured CPU usage (`kubectl top pods`) and a CPU limit. To estimate thread counts, add traces recorded at a different load.";

const POLICIES_NOTE: &str = "Traces show a timeout or retry policy only where it took effect; other calls are simulated without one. The model assumes that a request fails when one of its calls fails, unless the traces show otherwise.";

const CACHES_NOTE: &str = "While a cache is down, an endpoint is assumed to take its cache-miss path if the traces show one (lookup, load, write), and otherwise to fail.";

const REDACTION_NOTE: &str = "Span names may contain user data, so uncommon words are redacted as `hidden` in the scenario and in this report, unless they appear in a route template (`http.route`) or service name.";

/// Notes on the capacity that the traces reveal.
fn capacity_notes(fit: TraceFit<'_>) -> Vec<String> {
    let Some(lowest_rate) = fit.capacity.lowest_rate else {
        return vec![CAPACITY_NOTE.to_owned()];
    };
    let format_rate = |rate: f64| Unit::PerSecond.print(rate);
    let higher_rates = fit.capacity.higher_levels.iter().map(|level| format_rate(level.rate));
    let higher_rates = higher_rates.collect::<Vec<_>>().join(" and ");
    let mut notes = vec![format!(
        "Capacity is estimated from how latency grows as the request rate rises from {0} to {higher_rates}. The scenario runs at {0}; results beyond the highest recorded rate are extrapolated.",
        format_rate(lowest_rate)
    )];
    let describe_limit = |node: &Node| {
        let resource = match node.capacity_limit?.resource {
            Resource::Threads(threads) => counted(threads, "thread"),
            Resource::Cpu(share) => format!("1 core for {:.0}% of its self time", 100.0 * share),
        };
        Some(format!("{} ({resource})", node.label))
    };
    let limits: Vec<_> = fit.graph.nodes.iter().filter_map(describe_limit).collect();
    if !limits.is_empty() {
        notes.push(format!("Estimated capacity limits per replica: {}.", limits.join(", ")));
    }
    let unlimited_nodes = fit.graph.nodes.iter().filter(|node| node.capacity_limit.is_none());
    let unlimited_names = join_names(unlimited_nodes.map(|node| node.label.as_str()));
    if !unlimited_names.is_empty() {
        notes.push(format!(
            "The traces show no capacity limit for {unlimited_names}. The thread counts of services with no observed capacity limit are assumed, so results above the recorded load may be optimistic."
        ));
    }
    notes
}

pub(super) fn story(traces: u64, fit: TraceFit<'_>) -> Value {
    let claim = format!(
        "This model was fitted to {}. Drag the sliders or inject a fault to see when the system fails.",
        counted(traces, "trace")
    );
    let mut caveats = capacity_notes(fit);
    caveats.push(POLICIES_NOTE.to_owned());
    json!({ "claim": claim, "not_modelled": caveats })
}

pub(super) fn for_trace_fit(
    forest: &SpanForest,
    fit: TraceFit<'_>,
    draft: &ScenarioDraft,
    sampling: Option<f64>,
) -> Vec<String> {
    let mut notes = capacity_notes(fit);
    notes.push(POLICIES_NOTE.to_owned());
    let mut note_if = |condition: bool, note: String| notes.extend(condition.then_some(note));
    note_if(
        !fit.load.is_measured,
        "All traces start at the same instant, so the request rate is assumed.".to_owned(),
    );
    note_if(
        fit.load.is_measured && !fit.load.knows_sampling && sampling.is_none(),
        "The traces state no sampling probability, so the request rate is calculated as if every request was traced. If the traces were sampled, pass the probability with --sampling.".to_owned(),
    );
    note_if(
        fit.load.knows_sampling && sampling.is_some(),
        "--sampling applies only to traces that do not state their own sampling probability."
            .to_owned(),
    );
    note_if(
        fit.availability_slo().is_none(),
        "Over 2 % of the traced requests failed, and the assumed SLOs are not lowered to allow that. They cover the availability of the frequent, healthy entry points only; if there are none, the model fails an SLO of 99 %. Set `slos` to your own.".to_owned(),
    );
    let assumed_roots = counted(forest.assumed_roots, "trace");
    note_if(
        forest.assumed_roots > 0,
        format!(
            "The top server span is assumed to be the entry point in {assumed_roots} without a root span. Its caller, such as a browser, proxy or load generator, propagated the trace context but exported no span."
        ),
    );
    let unnamed_spans = counted(forest.unnamed_span_count, "span");
    note_if(
        forest.unnamed_span_count > 0,
        format!(
            "Found {unnamed_spans} without a service name, which the model assigns to the service `unknown`. Set `service.name` in the tracer; export Zipkin traces as v2, not v1."
        ),
    );
    notes.extend(fit.graph.idle_timeout.map(|idle| format!(
        "After an idle period of {}, calls take longer to reach their callee. This may be connection set-up, which is not simulated, so the model may underestimate the effect of network delays. If you know the idle timeout, set `connections.idle` on the calls.",
        Unit::Seconds.print(idle as f64 / 1e9)
    )));
    notes.extend(failure_handling_notes(fit));
    notes.extend(redaction_note(fit));
    notes.extend(omission_notes(forest, fit, draft));
    notes
}

/// The inferred timeouts, retries and optional dependencies.
fn failure_handling_notes(fit: TraceFit<'_>) -> Vec<String> {
    let graph = fit.graph;
    let failures = &fit.graph.failure_handling;
    let link_label = |&(from, to): &(usize, usize)| {
        format!("{} -> {}", graph.nodes[from].label, graph.nodes[to].label)
    };
    let policies = failures.policies.iter();
    let timeouts = policies.clone().filter_map(|(pair, policy)| {
        let timeout = Unit::Seconds.print(policy.timeout? as f64 / 1e9);
        Some(format!("{} ({timeout})", link_label(pair)))
    });
    let retries = policies.filter_map(|(pair, policy)| {
        let retry = policy.retry?;
        let qualifier = if retry.is_limit { "" } else { "at least " };
        Some(format!("{} ({qualifier}{} attempts)", link_label(pair), retry.max_attempts))
    });
    let optional_calls = failures.optional_dependencies.iter();
    let optional_calls =
        optional_calls.map(|(endpoint, to)| link_label(&(graph.endpoints[*endpoint].node, *to)));
    let lists: [(_, BTreeSet<_>); 4] = [
        ("Timeouts inferred from the traces", timeouts.collect()),
        ("Retries inferred from the traces", retries.collect()),
        (
            "These calls are optional at the endpoints that succeeded without them",
            optional_calls.collect(),
        ),
        (
            "Some failures of these calls are simulated as successes of the same duration, because no timeout, retry or fallback reproduces their effect; the caller keeps its recorded error rate",
            failures.absorbed_failure_links.iter().map(link_label).collect(),
        ),
    ];
    let lists = lists.into_iter().filter(|(_, links)| !links.is_empty());
    let notes =
        lists.map(|(title, links)| format!("{title}: {}.", Vec::from_iter(links).join(", ")));
    let has_cache = graph.nodes.iter().any(|node| node.role == Role::Cache);
    notes.chain(has_cache.then(|| CACHES_NOTE.to_owned())).collect()
}

/// The note that explains redacted names.
fn redaction_note(fit: TraceFit<'_>) -> Option<String> {
    let is_redacted = |endpoint: &Endpoint| {
        let has_handlers = fit.graph.nodes[endpoint.node].role != Role::Cache;
        has_handlers && endpoint.id.contains(Vocabulary::HIDDEN)
    };
    let has_redactions = fit.graph.endpoints.iter().any(is_redacted);
    has_redactions.then(|| REDACTION_NOTE.to_owned())
}

fn omission_notes(forest: &SpanForest, fit: TraceFit<'_>, draft: &ScenarioDraft) -> Vec<String> {
    let mut notes = Vec::new();
    let mut note_if = |condition: bool, note: String| notes.extend(condition.then_some(note));
    let orphans = counted(forest.orphan_count, "span");
    let duplicate_spans = counted(forest.duplicate_count, "span");
    note_if(
        forest.orphan_count > 0,
        format!(
            "Skipped {orphans} with a missing parent span, and all descendant spans. If a call is missing from a trace, its duration counts as the caller's self time (time outside child spans)."
        ),
    );
    note_if(
        forest.duplicate_count > 0,
        format!("Merged {duplicate_spans} that appeared more than once in the trace files."),
    );
    let pauses = counted(fit.load.pause_count, "pause");
    note_if(
        fit.load.pause_count > 0,
        format!("The request rate excludes {pauses} of over a minute without traces."),
    );
    let omitted_entries = counted(fit.load.omitted_entry_count, "rare entry point");
    note_if(
        fit.load.omitted_entry_count > 0,
        format!(
            "Omitted {omitted_entries}; the model keeps only the {} most frequent entry points.",
            fit.load.entry_points.len()
        ),
    );
    note_if(
        fit.visits.0.iter().any(|visit| visit.callees.len() > MAX_ITERATIONS),
        format!(
            "An imported loop is limited to {MAX_ITERATIONS} calls. If a loop has more calls than the limit, the duration of the extra calls counts as the caller's self time."
        ),
    );
    let skipped_traces = counted(fit.capacity.omitted_trace_count, "trace");
    note_if(
        fit.capacity.omitted_trace_count > 0,
        format!(
            "Skipped {skipped_traces} from recordings that are too short to measure a request rate."
        ),
    );
    let nodes = fit.graph.nodes.iter();
    let rare_nodes = nodes.filter(|node| draft.scenario["nodes"].get(&node.id).is_none());
    let rare_names = join_names(rare_nodes.map(|node| node.label.as_str()));
    note_if(
        !rare_names.is_empty(),
        format!(
            "These nodes are not simulated, because the traces contain too few calls to them: {rare_names}."
        ),
    );
    let peers = forest.spans.iter().filter(|span| span.peer.role == Role::Telemetry);
    let telemetry: BTreeSet<_> = peers.map(|span| &forest.names[span.peer.name]).collect();
    let telemetry = join_names(telemetry);
    note_if(!telemetry.is_empty(), format!("Telemetry calls are not simulated: {telemetry}."));
    notes
}
