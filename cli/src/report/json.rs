//! A run as JSON, in base units: seconds, ratios from 0 to 1, and dollars.

use std::collections::BTreeMap;

use netsplit_analysis::diagnosis::answer::Answer;
use netsplit_analysis::diagnosis::review::{Impact, MeasuredHarm};
use netsplit_base::caveat::Caveat;
use netsplit_base::summary::{
    Evidence, NodeSummary, ObjectiveResult, RouteSummary, Summary, Verdict,
};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::Damage;
use serde::Serialize;
use serde_json::{Value, json};

use super::Report;

/// Structure of a run as JSON.
#[derive(Serialize)]
pub(crate) struct RunJson<'a> {
    summary: BTreeMap<&'a str, Option<f64>>,
    /// The ids of the metrics in `summary` that are lower bounds.
    at_least: Vec<&'a str>,
    nodes: &'a [NodeSummary],
    routes: Vec<Value>,
    curves: BTreeMap<&'a str, &'a [(f64, f64)]>,
    verdicts: Vec<Value>,
    objectives: Vec<SloJson<'a>>,
    notices: &'a [String],
    caveats: &'a [Caveat],
    diagnosis: &'a [Answer],
    impact: Option<Value>,
    digest: String,
    truncated: Option<&'a str>,
    events: u64,
    seed: u32,
    engine: &'a str,
}

/// The result of an SLO, with the reason if the run meets it and it has not passed.
#[derive(Serialize)]
struct SloJson<'a> {
    #[serde(flatten)]
    result: &'a ObjectiveResult,
    warnings: Vec<&'a str>,
}

impl<'a> SloJson<'a> {
    fn new(report: &'a Report, result: &'a ObjectiveResult) -> Self {
        let warning = report.summary.warning(&result.want).map(|warning| warning.text.as_str());
        Self { result, warnings: Vec::from_iter(warning) }
    }
}

/// Converts a run's report to its JSON structure.
pub(crate) fn run_json(report: &Report) -> RunJson<'_> {
    let summary = &report.summary;
    let slo_json = |result| SloJson::new(report, result);
    RunJson {
        summary: summary.metrics.iter().map(|metric| (metric.id.as_str(), metric.value)).collect(),
        at_least: summary
            .metrics
            .iter()
            .filter(|metric| metric.is_lower_bound)
            .map(|metric| metric.id.as_str())
            .collect(),
        nodes: &summary.nodes,
        routes: summary.routes.iter().map(route_json).collect(),
        curves: summary
            .curves
            .iter()
            .map(|curve| (curve.id.as_str(), curve.points.as_slice()))
            .collect(),
        verdicts: verdicts_json(summary),
        objectives: summary.objectives.iter().map(slo_json).collect(),
        notices: &summary.notices,
        caveats: &summary.caveats,
        diagnosis: &report.answers,
        impact: report.impact.as_ref().map(impact_json),
        digest: report.digest.to_string(),
        truncated: summary.truncated.as_deref(),
        events: summary.events,
        seed: report.seed,
        engine: &summary.engine,
    }
}

/// One harm of an incident.
pub(crate) fn harm_json(harm: &MeasuredHarm) -> Value {
    let mut fields = json!({ "harm": harm.damage, "metric": harm.metric });
    match &harm.victim {
        Victim::Requests(name) => fields["request_type"] = json!(name),
        Victim::Topic(name) => fields["topic"] = json!(name),
        Victim::AsyncCalls(from, to) => fields["call"] = json!(format!("{from}->{to}")),
        Victim::Other => {}
    }
    if harm.damage != Damage::Slow {
        fields["count"] = harm.count.into();
    }
    if let Some([value, usual]) = harm.values {
        fields["value"] = value.into();
        fields["usual"] = usual.into();
        fields["sent"] = json!([harm.from, harm.until]);
    }
    fields
}

fn impact_json(impact: &Impact) -> Value {
    json!({
        "text": impact.text.to_string(),
        "incidents": impact.incidents,
        "periods": impact.periods,
        "harms": impact.harms.iter().map(harm_json).collect::<Vec<_>>(),
    })
}

/// Converts a route to JSON, with its outcome counts keyed by name.
///
/// A route between peers also has a `messages` field. Its messages are no attempts.
fn route_json(route: &RouteSummary) -> Value {
    let outcome_names = Outcome::ALL.map(Outcome::word);
    let outcomes: BTreeMap<_, _> = outcome_names.into_iter().zip(&route.outcomes).collect();
    let mut fields = json!({
        "route": route.route,
        "attempts": route.attempts,
        "originals": route.originals,
        "outcomes": outcomes,
    });
    if let Some(messages) = route.messages {
        fields["messages"] = messages.into();
    }
    fields
}

fn verdicts_json(summary: &Summary) -> Vec<Value> {
    let verdict_json = |verdict: &Verdict| {
        let evidence = verdict.evidence.as_ref();
        json!({
            "id": verdict.id,
            "name": verdict.name,
            "holds": verdict.holds,
            "says": verdict.says,
            "evidence": evidence.map(|evidence| evidence_json(summary, evidence)),
        })
    };
    summary.verdicts.iter().map(verdict_json).collect()
}

fn evidence_json(summary: &Summary, evidence: &Evidence) -> Value {
    json!({
        "at": evidence.at,
        "requests": evidence.requests,
        "processes": super::tables::process_names(summary, evidence),
        "says": evidence.says,
    })
}
