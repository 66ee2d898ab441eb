//! Notices of defaults that decide a result.
//!
//! Each rule pairs a key that the document omits with a measurement of the mechanism that the key controls. It applies only if that
//! mechanism accounts for a [`Symptom`].

mod capacity;
mod elections;
mod placement;
mod symptom;

use netsplit_base::params::Field;
use netsplit_base::summary::{Metric, ObjectiveResult};
use netsplit_engine::observer::Facts;
use serde_json::Value;

use super::caveat::{Caveat, CaveatCode};
use crate::assumptions::document_of;
use crate::scenario::aliases::standard::standard_path;
use crate::scenario::document::get;
use crate::scenario::typed::typed;
use crate::scenario::{Document, Scenario};
pub(super) use elections::start_up;
use symptom::Symptom;

type Rule = fn(&Context<'_>, &Symptom<'_>) -> Option<Finding>;

/// The first rule that applies explains a symptom.
const RULES: [Rule; 8] = [
    elections::first_election,
    elections::timers,
    capacity::rejections,
    capacity::events_in_flight,
    placement::unplaced_nodes,
    placement::remote_instances,
    capacity::threads,
    placement::region_latency,
];

/// A default that accounts for a symptom.
struct Finding {
    /// The measurement, as a clause.
    evidence: String,
    /// The canonical path of the key.
    path: String,
    /// The value to add; `None` if only the user knows it.
    value: Option<String>,
}

/// A run with its document.
struct Context<'a> {
    facts: &'a Facts<'a>,
    document: &'a Document,
    scenario: &'a Scenario,
}

impl Context<'_> {
    /// Returns the path if the document omits it.
    fn unset(&self, path: String) -> Option<String> {
        get(self.document.value(), &path).is_none().then_some(path)
    }

    /// The value in effect at a path, written or not.
    fn value(&self, path: &str) -> Option<Value> {
        get(&self.scenario.write(), path).cloned()
    }

    fn name(&self, node: u16) -> &str {
        &self.facts.plan.shape.topology.nodes[usize::from(node)].name
    }

    /// `None` if the scenario has no such key.
    fn describe(&self, finding: &Finding) -> Option<String> {
        let (path, evidence) = (standard_path(&finding.path), &finding.evidence);
        let (location, key) = match path.rsplit_once('.') {
            Some((parent, key)) => (format!("`{parent}`"), key),
            None => ("the scenario".to_owned(), path.as_str()),
        };
        Some(if let Some(value) = &finding.value {
            format!("{evidence}, and `{key}` is not set. Add `{key}: {value}` to {location}.")
        } else {
            let default = typed(&self.value(&finding.path)?);
            format!(
                "{evidence}, and `{key}` is not set. Add your system's value to {location}; the default is `{key}: {default}`."
            )
        })
    }
}

/// The notices of a run, at most one for each key.
pub(crate) fn of_run(
    facts: &Facts<'_>,
    metrics: &[Metric],
    results: &[ObjectiveResult],
) -> Vec<Caveat> {
    let (mut caveats, mut paths) = (Vec::new(), Vec::new());
    if let Some(document) = document_of(facts.plan)
        && let Ok(scenario) = &document.scenario()
        && facts.recording.truncated.is_none()
    {
        let context = Context {
            facts,
            document,
            scenario,
        };
        for symptom in Symptom::all(facts, metrics, results) {
            let explanation = RULES.iter().find_map(|rule| {
                let finding = rule(&context, &symptom)?;
                Some((context.describe(&finding)?, finding.path))
            });
            if let Some((text, path)) = explanation.filter(|(_, path)| !paths.contains(path)) {
                caveats.push(CaveatCode::UnsetDefault.with(text));
                paths.push(path);
            }
        }
    }
    caveats
}
