//! The limitations of stress test experiments, such as nodes without traffic and values assumed during import.

use netsplit_scenario::scenario::Provenance;

use super::Weakness;
use super::experiments::Experiment;
use crate::guidance::advisor::UNTRACED_CONSUMERS;
use crate::guidance::advisor::hidden_harm::find_slow_probe;
use crate::guidance::measurements::window_thirds;
use crate::guidance::simulator::Sample;

/// Returns the reason to skip an experiment, if it is known in advance to be inconclusive.
pub(super) fn skip_reason(experiment: &Experiment, baseline: &Sample) -> Option<&'static str> {
    if !has_traffic(experiment, baseline) {
        return Some(
            "No simulated request reaches the target. Add the calls to it, or import traces that show them. If they are rare, raise the duration.",
        );
    }
    if experiment.target == UNTRACED_CONSUMERS && has_assumed_handlers(experiment, baseline) {
        return Some(
            "The traces show no consumer, so this node is a placeholder. Import the consumers' traces.",
        );
    }
    (experiment.weakness == Weakness::SlowDependency && has_assumed_handlers(experiment, baseline))
        .then_some("The service time is assumed. Import traces to measure it.")
}

/// True if a node that the experiment hits has any traffic in the baseline.
fn has_traffic(experiment: &Experiment, baseline: &Sample) -> bool {
    let mut routes = baseline.plan.shape.routes.iter().zip(&baseline.runs[0].routes);
    routes.any(|(route, totals)| {
        (totals.attempts > 0 || totals.messages > Some(0))
            && [route.from, route.to].iter().any(|end| experiment.target_nodes.contains(end))
    })
}

/// Returns the reason why an experiment that showed no degradation is still inconclusive, if there is one.
pub(super) fn inconclusive_reason(
    experiment: &Experiment,
    baseline: &Sample,
    sample: &Sample,
) -> Option<String> {
    let loads = &baseline.runs[0].measurements.node_loads;
    let is_reached = |node: &u16| loads.get(usize::from(*node)).is_some_and(|load| load.is_reached);
    let is_traced_cache = |node: &u16| {
        baseline.plan.shape.traits[usize::from(*node)].is_aside
            && node_provenance(baseline, *node) == Some(Provenance::Measured)
            && !has_miss_path(baseline, *node)
    };
    let mut nodes = experiment.target_nodes.iter();
    let reason = match experiment.weakness {
        Weakness::Bottleneck => None,
        _ if !nodes.clone().any(is_reached) => {
            Some("No simulated request reaches the target during the fault. Raise the duration or the request rate.")
        }
        Weakness::SlowDependency => None,
        _ => nodes.any(is_traced_cache).then_some(
            "The model assumes that callers ignore a failed cache, and sends no extra misses to the database. Use a `cached` step to test this.",
        ),
    };
    let assumptions = &sample.plan.assumptions;
    let guess = || assumptions.capacity.as_ref().or(assumptions.roles.as_ref()).cloned();
    let reason = reason.map(str::to_owned);
    reason.or_else(|| slow_probe_caveat(experiment, baseline)).or_else(guess)
}

/// Describes a health probe that calls the target but cannot reach its failure threshold before the fault ends.
fn slow_probe_caveat(experiment: &Experiment, baseline: &Sample) -> Option<String> {
    if experiment.comparison != super::ComparisonMode::Outage {
        return None;
    }
    let [_, middle, _] = window_thirds(&baseline.plan);
    let (probe, time) =
        find_slow_probe(&baseline.document, &experiment.target_nodes, middle.end - middle.start)?;
    Some(format!(
        "The {probe} calls the target, and needs an outage of {time} to reach its failure threshold. Raise the duration to at least {}.",
        time * 4
    ))
}

/// True if a `cached` step defines a miss path for this cache.
fn has_miss_path(baseline: &Sample, cache: u16) -> bool {
    let name = &baseline.plan.shape.topology.nodes[usize::from(cache)].name;
    let nodes = baseline.document.value()["nodes"].to_string();
    nodes.contains(&format!(r#""cached":"{name}""#))
}

fn node_provenance(baseline: &Sample, node: u16) -> Option<Provenance> {
    let name = &baseline.plan.shape.topology.nodes[usize::from(node)].name;
    baseline.document.import_provenance(&format!("nodes.{name}"))
}

/// True if the target's handlers were assumed during import, rather than measured.
fn has_assumed_handlers(experiment: &Experiment, baseline: &Sample) -> bool {
    let handlers = format!("nodes.{}.handlers", experiment.target);
    let mut nodes = experiment.target_nodes.iter();
    nodes.any(|node| node_provenance(baseline, *node) == Some(Provenance::Assumed))
        && baseline.document.is_assumed(&handlers)
}

/// True if all servers are in one zone.
pub(super) fn has_one_zone(baseline: &Sample) -> bool {
    super::experiments::servers_by_zone(&baseline.plan).len() == 1
}

/// Describes the assumptions on which an experiment's finding depends.
pub(super) fn for_finding(experiment: &Experiment, baseline: &Sample) -> Vec<String> {
    let name = &experiment.target;
    let document = &baseline.document;
    let shape = &baseline.plan.shape;
    let mut assumptions = Vec::new();
    match experiment.weakness {
        Weakness::Zone if has_one_zone(baseline) => {
            return vec!["The scenario has servers in only this zone. If the real system spans several, set `zones` on its nodes.".to_owned()];
        }
        Weakness::SinglePointOfFailure => {
            let mut fields = ["replicas", "replication", "replicated", "autoscale"].into_iter();
            if fields.all(|field| document.is_assumed(&format!("nodes.{name}.{field}"))) {
                assumptions.push(format!("the replica count of {name}"));
            }
        }
        _ => {}
    }
    let mut routes = shape.routes.iter().zip(&shape.topology.routes);
    let is_handling_assumed = routes.any(|(route, route_shape)| {
        let is_internal = !shape.traits[usize::from(route.from)].sends;
        experiment.target_nodes.contains(&route.to)
            && (is_internal || baseline.plan.initial_processes(route.to).len() > 1)
            && document.is_assumed(&format!("calls.{}.fallback", route_shape.name))
    });
    if is_handling_assumed && experiment.weakness != Weakness::SlowDependency {
        assumptions.push("how callers handle the failure".to_owned());
    }
    let sentence = format!("Assumed, not measured: {}.", assumptions.join(", and "));
    Vec::from_iter((!assumptions.is_empty()).then_some(sentence))
}

/// Describes the side effect of a fault that the design survived.
pub(super) fn describe_side_effect(
    experiment: &Experiment,
    baseline: &Sample,
    sample: &Sample,
) -> Option<String> {
    let [before, after] = [baseline, sample].map(|sample| &sample.runs[0]);
    let failure_count = |sample: &Sample| {
        let endpoints = sample.runs[0].measurements.middle_third.endpoints.iter();
        endpoints.map(|endpoint| endpoint.failure_count).sum::<u32>()
    };
    let effect = if experiment.weakness == Weakness::Bottleneck {
        return None;
    } else if after.metric_or_zero("fallbacks") > 1.5 * before.metric_or_zero("fallbacks") {
        "some responses are degraded by a fallback".to_owned()
    } else if experiment.comparison == super::ComparisonMode::Outage {
        "the work of that node is skipped or delayed".to_owned()
    } else {
        let extra_failures = failure_count(sample).saturating_sub(failure_count(baseline));
        (extra_failures > 0)
            .then(|| format!("the number of failed requests rises by {extra_failures}"))?
    };
    Some(format!("\"{}\" counts as no harm, but {effect}.", experiment.title))
}

/// The assumptions and gaps of the whole stress test, as sentences.
pub(super) fn for_baseline(baseline: &Sample) -> Vec<String> {
    let mut notes = baseline.plan.assumptions.caveats();
    let document = &baseline.document;
    let topology = &baseline.plan.shape.topology;
    let mut routes = topology.routes.iter();
    if routes.any(|route| document.is_assumed(&format!("calls.{}.timeout", route.name))) {
        notes.push("Where the imported files show no timeout, retry or fallback, the model assumes that there is none. Set the real policies under `calls`.".to_owned());
    }
    let mut clients = topology.nodes.iter().filter(|node| node.kind == "client");
    if clients.any(|client| {
        let rate_path = format!("workload.{}.rate", client.name);
        document.get(&rate_path).is_some() && document.is_assumed(&rate_path)
    }) {
        notes.push("The request rate is assumed. Set the real rate under `workload`.".to_owned());
    }
    notes
}
