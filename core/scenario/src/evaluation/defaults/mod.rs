//! Notices of defaults that decide a result.
//!
//! The main measured cause of each `Symptom` selects the settings that it rests on (`settings`). Where the right value follows from
//! the run, as for elections and placement, the notice gives it. Advice on a call policy must pass a `trial`.

mod calls;
mod capacity;
mod elections;
mod placement;
mod settings;
mod symptom;
mod trial;

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::Field;
use netsplit_base::summary::{NodeSummary, Summary};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Distance, Plan, PlannedFault};
use serde_json::Value;

use crate::assumptions::custom_document;
use crate::cause::{Cause, Delay, Factor, Family, Mechanism};
use crate::scenario::aliases::standard::standard_path;
use crate::scenario::document::value_at;
use crate::scenario::products::Inheritance;
use crate::scenario::typed::input_text;
use crate::scenario::{Document, Scenario};
pub(crate) use elections::first_election_end;
use symptom::Symptom;

/// The main cause of a metric or verdict by its id, with its contributing factor and the clause that states both.
type MainCauseLookup<'a> = &'a dyn Fn(&str) -> Option<(Cause, Option<Factor>, String)>;

/// Plans a document with one more setting, given as a path and a value.
type Replan = fn(&Document, (String, String)) -> Option<Plan>;

/// The paths of a mechanism's settings at a node and a call, each with true if its default can decide a result.
type SettingsLookup = fn(Mechanism, &str, &str) -> Vec<(String, bool)>;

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
    facts: &'a EvaluationContext<'a>,
    document: &'a Document,
    /// The default of a product counts as written.
    inheritance: Inheritance<'a>,
    scenario: &'a Scenario,
    replan: Replan,
    settings_of: SettingsLookup,
}

impl Context<'_> {
    /// Returns the path if the document omits it.
    fn path_if_unset(&self, path: String) -> Option<String> {
        self.written_value(&path).is_none().then_some(path)
    }

    fn written_value(&self, path: &str) -> Option<&Value> {
        value_at(self.inheritance.json(), path)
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
        let path = standard_path(&finding.path);
        let evidence = &finding.evidence;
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

/// The unwritten defaults that may be behind a symptom, the most specific first, each with true if it needs a trial.
fn candidates(
    context: &Context<'_>,
    symptom: &Symptom<'_>,
    main_cause: MainCauseLookup<'_>,
) -> Vec<(Option<Finding>, bool)> {
    // Elections are timed in the recording itself, and need no trace.
    let recorded = elections::timer_finding(context, symptom);
    let Some((cause, factor, clause)) = main_cause(&symptom.id) else {
        return vec![(recorded, false)];
    };
    let policy = factor
        .and_then(|factor| calls::default_behind_factor(context, symptom, cause, factor, &clause));
    let has_advice = policy.as_ref().is_some_and(|finding| finding.suggested_value.is_some());
    // More threads would only wait for the same pool, permit or lock.
    let is_limited_elsewhere = matches!(factor, Some(Factor::HeldThreads(holder)) if matches!(holder.mechanism.delay(), Some(Delay::Connection | Delay::Admission | Delay::Lock)));
    vec![
        (
            recorded.or_else(|| {
                placement::default_behind_cause(context, symptom, cause.mechanism, &clause)
            }),
            false,
        ),
        (policy, has_advice),
        (calls::hedge_budget(context, symptom, cause, &clause), true),
        (calls::slow_failure_detection(context, cause, &clause), true),
        (
            settings::of_cause(context, symptom, cause, &clause).filter(|_| !is_limited_elsewhere),
            false,
        ),
    ]
}

/// A p99 above this multiple of the median is a tail that needs an explanation.
const LONG_TAIL_FACTOR: f64 = 10.0;

/// True if the latency is plain service and network time: no long tail, fault, other region, connection pool or default thread limit adds to it.
fn has_plain_latency(facts: &EvaluationContext<'_>, summary: &Summary) -> bool {
    let plan = facts.plan;
    let value = |id| summary.metric(id).and_then(|metric| metric.value);
    let queues_by_default = |node: &NodeSummary| {
        node.queue_max > 0
            && custom_document(plan).is_some_and(|document| {
                document.value()["nodes"][&node.node]["concurrency"].is_null()
            })
    };
    !(value("p99") > value("p50").map(|median| LONG_TAIL_FACTOR * median)
        || plan.faults.iter().any(PlannedFault::does_something)
        || plan.shape.link_profiles.iter().any(|profile| {
            matches!(plan.shape.distances[usize::from(*profile)].1, Distance::Wide(..))
        })
        || plan.settings[0].routes.iter().any(|route| route.has_pool)
        || summary.nodes.iter().any(queues_by_default))
}

/// The ids of the metrics and verdicts that need an explanation. A plain latency needs one only if it fails an SLO.
pub fn symptom_ids(facts: &EvaluationContext<'_>, summary: &Summary) -> Vec<String> {
    Symptom::all(facts, summary)
        .into_iter()
        .filter(|symptom| {
            symptom.is_violation
                || symptom.family != Family::Latency
                || !has_plain_latency(facts, summary)
        })
        .map(|symptom| symptom.id)
        .collect()
}

/// The most reruns that test advice on call policies.
const MAX_TRIALS: u32 = 2;

/// The notices of a run, at most one for each key.
pub fn default_notices(
    facts: &EvaluationContext<'_>,
    summary: &Summary,
    main_cause: MainCauseLookup<'_>,
    replan: Replan,
    settings_of: SettingsLookup,
) -> Vec<Caveat> {
    let mut caveats = Vec::new();
    let mut reported = Vec::new();
    let mut rejected = Vec::new();
    if let Some(document) = custom_document(facts.plan)
        && let Ok(scenario) = &document.scenario()
    {
        let context = Context {
            facts,
            document,
            inheritance: document.inheritance(),
            scenario,
            replan,
            settings_of,
        };
        let symptoms = Symptom::all(facts, summary);
        let mut trials = 0..MAX_TRIALS;
        for symptom in &symptoms {
            for (finding, needs_trial) in candidates(&context, symptom, main_cause) {
                let Some(finding) = finding.filter(|finding| !rejected.contains(&finding.path))
                else {
                    continue;
                };
                if !reported.contains(&finding.path)
                    && let Some(mut text) = context.describe(&finding)
                {
                    if needs_trial {
                        if trials.next().is_none() {
                            continue;
                        }
                        let Some(result) =
                            trial::improvement(&context, &finding, summary, &symptoms)
                        else {
                            rejected.push(finding.path);
                            continue;
                        };
                        text = format!("{text} With that line, {result}.");
                    }
                    caveats.push(CaveatCode::UnsetDefault.with(text));
                    reported.push(finding.path);
                }
                break;
            }
        }
    }
    caveats
}
