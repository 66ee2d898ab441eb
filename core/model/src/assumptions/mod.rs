//! The guesses that a result depends on: assumed capacity, invented SLOs, placeholder prices and a failed fit.
//!
//! They are read from the [`Document`] and travel in its [`Plan`], so every command that evaluates a run qualifies it in the same way.

mod capacity;

use std::sync::Arc;

use netsplit_base::params::listed;
use netsplit_base::summary::{Holds, Metric, ObjectiveResult, Summary};
use netsplit_engine::plan::{Goal, Plan};

use crate::node_kinds;
use crate::runner::objective;
use crate::scenario::recorded::Fit;
use crate::scenario::{Document, Scenario};

const FAILED_FIT: &str = "This model failed its fit: it does not match the traces that it was built from, so its results may be wrong. See the fit report of `netsplit model`.";

/// Warnings about guessed inputs that a scenario's results depend on, such as default prices. Each warning is display text
/// that says how to replace the guess.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Assumptions {
    /// A warning that the imported scenario did not match the traces it was fitted to; `None` if no mismatch is recorded.
    pub fit: Option<String>,
    /// A warning that a node whose capacity the importer guessed receives clearly more load than in the imported traces.
    ///
    /// If this is `Some`, metric SLOs that would otherwise pass are reported as inconclusive.
    pub capacity: Option<String>,
    /// A warning that lists the SLOs chosen by the importer rather than by the user, if any.
    pub slos: Option<String>,
    /// A warning that the cost estimate uses default prices; `None` if it uses none.
    pub prices: Option<String>,
    assumed_slos: Vec<String>,
    /// A lab describes no real system, so its cost metrics keep their names.
    is_lab: bool,
}

impl Assumptions {
    /// The assumptions recorded in `plan`. All fields are `None` if the plan was not built from a `Document`.
    pub fn of(plan: &Plan) -> &Self {
        static NONE: Assumptions = Assumptions {
            fit: None,
            capacity: None,
            slos: None,
            prices: None,
            assumed_slos: Vec::new(),
            is_lab: false,
        };
        let settings = plan.settings.first().filter(|own| !own.nodes.is_empty());
        let own = settings.and_then(|own| own.node_extensions(0).get());
        own.unwrap_or(&NONE)
    }

    /// True if the SLO with the text `want` was chosen by the importer rather than by the user.
    pub fn is_assumed_slo(&self, want: &str) -> bool {
        self.assumed_slos.iter().any(|own| own == want)
    }

    /// The warnings to show with any SLO result. For a cost result, also show [`Self::prices`].
    pub fn caveats(&self) -> Vec<String> {
        let all = [&self.fit, &self.capacity, &self.slos];
        all.into_iter().flatten().cloned().collect()
    }

    /// Makes a pass on assumed capacity inconclusive, and marks an assumed SLO.
    pub(crate) fn qualify(&self, goal: &Goal, result: &mut ObjectiveResult) {
        if self.prevents_pass(goal) && result.holds == Holds::Yes {
            result.holds = Holds::Undecided;
            result.says = format!("The result depends on assumed capacity: {}", result.says);
        }
        if self.is_assumed_slo(&result.want) {
            result.says += " This SLO is assumed; replace it with your own.";
        }
    }

    fn prevents_pass(&self, goal: &Goal) -> bool {
        self.capacity.is_some() && matches!(goal, Goal::Metric { id, .. } if id != "cost")
    }

    /// Marks the costs that include placeholders. The mark is in the name, which every table, tile and chart shows.
    pub(crate) fn mark_costs(&self, metrics: &mut [Metric]) {
        if self.prices.is_none() || self.is_lab {
            return;
        }
        for metric in metrics.iter_mut().filter(|metric| is_cost(&metric.id)) {
            metric.name += " (placeholder prices)";
            metric.note.clone_from(&self.prices);
        }
    }
}

/// True if the metric with this id is computed from the prices of nodes.
pub fn is_cost(id: &str) -> bool {
    matches!(id, "cost" | "cost_per_million")
}

/// True if `run` met the SLO `plan.goals[index]`, which is inconclusive only because of [`Assumptions::capacity`].
pub fn is_unconfirmed_pass(plan: &Plan, run: &Summary, index: usize) -> bool {
    let has_successes = || run.metric("availability").and_then(|own| own.value) > Some(0.0);
    plan.goals.get(index).is_some_and(|(want, goal)| {
        Assumptions::of(plan).prevents_pass(goal)
            && run.truncated.is_none()
            && has_successes()
            && objective(want, goal, &run.metrics, &run.verdicts).holds == Holds::Yes
    })
}

/// Stores a document's assumptions in its plan. `Plan` is exhaustive, so they are an extension of its first node.
pub(crate) fn attach(document: &Document, scenario: &Scenario, plan: &mut Plan) {
    let mut own = Assumptions {
        prices: prices(document, scenario),
        is_lab: scenario.id.is_some(),
        ..Assumptions::default()
    };
    if document.has_provenance() || document.value().get("recorded").is_some() {
        let recorded = document.recorded();
        own.fit = (recorded.fit == Some(Fit::Failed)).then(|| FAILED_FIT.to_owned());
        own.capacity = capacity::caveat(document, scenario, &recorded, plan);
        own.assumed_slos = document.assumed_slos();
        own.slos = (!own.assumed_slos.is_empty()).then(|| {
            let wants = own.assumed_slos.join(", ");
            format!("These SLOs are assumed, because the importer chose them: {wants}. Set your own in `objectives`.")
        });
    }
    if !scenario.nodes.is_empty() {
        Arc::make_mut(&mut plan.settings[0])
            .node_extensions_mut(0)
            .insert(own);
    }
}

fn prices(document: &Document, scenario: &Scenario) -> Option<String> {
    let mut names = Vec::new();
    for (name, node) in &scenario.nodes {
        let is_guess = document.value()["nodes"][name]["price"].is_null();
        if is_guess && node_kinds::of(node).monthly_cost() > 0.0 {
            names.push(name.as_str());
        }
    }
    let first = *names.first()?;
    Some(format!(
        "The cost uses placeholder prices for {}. Set each node's monthly price, such as `nodes.{first}.price`.",
        listed(names)
    ))
}
