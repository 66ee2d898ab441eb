//! Notices of defaults that decide a result.
//!
//! The main measured cause of each [`Symptom`] selects the settings that it rests on (`settings`). Where the right value follows from
//! the run, as for elections and placement, the notice gives it.

mod calls;
mod capacity;
mod elections;
mod placement;
mod settings;
mod symptom;

use netsplit_base::internal::{Caveat, CaveatCode};
use netsplit_base::params::Field;
use netsplit_base::summary::Summary;
use netsplit_engine::observer::Facts;
use serde_json::Value;

use crate::assumptions::document_of;
use crate::cause::{Cause, Factor};
use crate::scenario::aliases::standard::standard_path;
use crate::scenario::document::value_at;
use crate::scenario::typed::input_text;
use crate::scenario::{Document, Scenario};
pub(super) use elections::first_election_end;
use symptom::Symptom;

/// The main cause of a metric or verdict by its id, with its contributing factor and the clause that states both.
type MainCauseLookup<'a> = &'a dyn Fn(&str) -> Option<(Cause, Option<Factor>, String)>;

/// A default that accounts for a symptom.
struct Finding {
    /// The measurement, as a clause.
    evidence: String,
    /// The canonical path of the key.
    path: String,
    /// The value to add; `None` if only the user knows it.
    suggested_value: Option<String>,
}

/// A run with its document.
struct Context<'a> {
    facts: &'a Facts<'a>,
    document: &'a Document,
    scenario: &'a Scenario,
}

impl Context<'_> {
    /// Returns the path if the document omits it.
    fn path_if_unset(&self, path: String) -> Option<String> {
        value_at(self.document.value(), &path)
            .is_none()
            .then_some(path)
    }

    /// The value in effect at a path, written or not.
    fn effective_value(&self, path: &str) -> Option<Value> {
        value_at(&self.scenario.write(), path).cloned()
    }

    fn node_name(&self, node: u16) -> &str {
        &self.facts.plan.shape.topology.nodes[usize::from(node)].name
    }

    /// `None` if the scenario has no such key.
    fn describe(&self, finding: &Finding) -> Option<String> {
        let (path, evidence) = (standard_path(&finding.path), &finding.evidence);
        let (location, key) = match path.rsplit_once('.') {
            Some((parent, key)) => (format!("`{parent}`"), key),
            None => ("the scenario".to_owned(), path.as_str()),
        };
        Some(if let Some(value) = &finding.suggested_value {
            format!("{evidence}, and `{key}` is not set. Add `{key}: {value}` to {location}.")
        } else {
            let default = input_text(&self.effective_value(&finding.path)?);
            format!(
                "{evidence}, and `{key}` is not set. Add your system's value to {location}; the default is `{key}: {default}`."
            )
        })
    }
}

/// The unwritten default behind a symptom. Elections and deliveries are timed in the recording itself, and need no trace.
fn default_behind_symptom(
    context: &Context<'_>,
    symptom: &Symptom<'_>,
    main_cause: MainCauseLookup<'_>,
) -> Option<Finding> {
    elections::first_election_finding(context, symptom)
        .or_else(|| elections::timer_finding(context, symptom))
        .or_else(|| capacity::low_topic_parallelism(context, symptom))
        .or_else(|| {
            let (cause, factor, clause) = main_cause(&symptom.id)?;
            placement::default_behind_cause(context, symptom, cause.mechanism, &clause)
                .or_else(|| calls::default_behind_factor(context, symptom, cause, factor?, &clause))
                .or_else(|| settings::of_cause(context, symptom, cause, &clause))
        })
}

/// The ids of the metrics and verdicts that need an explanation.
pub fn symptom_ids(facts: &Facts<'_>, summary: &Summary) -> Vec<String> {
    Symptom::all(facts, summary)
        .into_iter()
        .map(|symptom| symptom.id)
        .collect()
}

/// The notices of a run, at most one for each key.
pub fn default_notices(
    facts: &Facts<'_>,
    summary: &Summary,
    main_cause: MainCauseLookup<'_>,
) -> Vec<Caveat> {
    let (mut caveats, mut paths) = (Vec::new(), Vec::new());
    if let Some(document) = document_of(facts.plan)
        && let Ok(scenario) = &document.scenario()
    {
        let context = Context {
            facts,
            document,
            scenario,
        };
        for symptom in Symptom::all(facts, summary) {
            if let Some(finding) = default_behind_symptom(&context, &symptom, main_cause)
                && !paths.contains(&finding.path)
                && let Some(text) = context.describe(&finding)
            {
                caveats.push(CaveatCode::UnsetDefault.with(text));
                paths.push(finding.path);
            }
        }
    }
    caveats
}
