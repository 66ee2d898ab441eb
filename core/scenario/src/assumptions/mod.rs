//! The assumptions that a result depends on: assumed capacity and roles, SLOs chosen by an importer, placeholder prices and a failed model fit.
//!
//! Assumptions are read from the [`Document`] and stored in its [`Plan`], so every command that evaluates a run reports the same caveats.

mod capacity;
mod roles;

use std::sync::Arc;

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::join_names;
use netsplit_base::summary::Metric;
use netsplit_engine::plan::Assumptions;
use netsplit_engine::plan::{Plan, Slo, Source};

use crate::node_kinds;
use crate::results::Declaration;
use crate::scenario::built_in::is_lab;
use crate::scenario::part_slider::{PartSlider, fault_values};
use crate::scenario::recorded::Fit;
use crate::scenario::{Document, Scenario, StepTarget};

const FAILED_FIT_WARNING: &str = "This model failed its fit: it does not match the traces that it was built from. See the fit report of `netsplit model`, correct the model, and remove `recorded.fit`.";

/// The assumption that keeps an SLO from passing.
pub(crate) fn doubt(assumptions: &Assumptions, goal: &Slo) -> Option<Caveat> {
    let capacity = assumptions.capacity.as_ref().map(|_| "The result depends on assumed capacity.");
    let of_metrics = assumptions.fit.as_deref().or(capacity);
    let text = of_metrics.filter(|_| matches!(goal, Slo::Metric { .. }));
    text.or(assumptions.roles.as_deref()).map(|text| CaveatCode::Assumption.with(text.to_owned()))
}

/// Labels the cost metrics that use placeholder prices. The label goes in the metric's name, which every table, tile and chart shows.
pub(crate) fn mark_placeholder_costs(plan: &Plan, metrics: &mut [Metric]) {
    let prices = &plan.assumptions.prices;
    // A lab describes no real system, so its cost metrics keep their names.
    if prices.is_none() || plan.source.is_lab {
        return;
    }
    for metric in metrics.iter_mut().filter(|metric| is_cost(&metric.id)) {
        metric.name += " (placeholder prices)";
        metric.note.clone_from(prices);
    }
}

/// True if the metric with this id is computed from the prices of nodes.
pub fn is_cost(id: &str) -> bool {
    Declaration::of(id).is_some_and(|result| result.is_priced)
}

/// Returns the document that `plan` was built from. Returns `None` for a lab, whose defaults are deliberate, and for a plan built in code.
pub fn custom_document(plan: &Plan) -> Option<&Document> {
    source_document(plan).filter(|_| !plan.source.is_lab)
}

fn source_document(plan: &Plan) -> Option<&Document> {
    plan.source.document.as_deref()?.downcast_ref()
}

/// The sliders of single parts that are above zero, with their values.
pub fn raised_sliders(plan: &Plan) -> Vec<(PartSlider, f64)> {
    source_document(plan).map(fault_values).map_or_default(PartSlider::raised)
}

/// Stores a document and its assumptions in its plan.
pub(crate) fn attach_to_plan(document: &Document, scenario: &Scenario, plan: &mut Plan) {
    let prices = placeholder_price_caveat(document, scenario);
    let mut assumptions = Assumptions { prices, ..Assumptions::default() };
    if document.is_imported() {
        let recorded = document.recorded_section();
        assumptions.fit =
            (recorded.fit == Some(Fit::Failed)).then(|| FAILED_FIT_WARNING.to_owned());
        assumptions.capacity = capacity::caveat(document, scenario, &recorded, plan);
        assumptions.roles = roles::caveat(document, scenario, &recorded, plan);
        let slos = document.assumed_slos();
        assumptions.slos = (!slos.is_empty()).then(|| {
            let slo_list = slos.join(", ");
            format!("These SLOs are assumed: {slo_list}. Set your own in `slos`.")
        });
        assumptions.assumed_slos = slos;
    }
    let mut shown_metrics = scenario.story.tiles.clone();
    for shown in scenario.story.tries.0.iter().flat_map(|step| &step.shows) {
        if let StepTarget::Metric(id) = shown {
            shown_metrics.push(id.clone());
        }
    }
    plan.assumptions = assumptions;
    plan.source = Source {
        is_lab: is_lab(document),
        document: Some(Arc::new(document.clone())),
        shown_metrics,
    };
}

fn placeholder_price_caveat(document: &Document, scenario: &Scenario) -> Option<String> {
    let mut unpriced_nodes = Vec::new();
    for (name, node) in &scenario.nodes {
        let lacks_price = document.value()["nodes"][name]["price"].is_null();
        if lacks_price && node_kinds::of(node).monthly_cost() > 0.0 {
            unpriced_nodes.push(name.as_str());
        }
    }
    let first_name = *unpriced_nodes.first()?;
    Some(format!(
        "The cost uses placeholder prices for {}. Set each node's monthly price, such as `nodes.{first_name}.price`.",
        join_names(unpriced_nodes)
    ))
}
