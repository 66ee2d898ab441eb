//! Checks `improves` claims: a paired comparison with a baseline, which also detects regressions that `price` does not list.

use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_base::summary::{CheckOutcome, Metric, Polarity, Verdict};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Level;
use netsplit_scenario::editing::changed;
use netsplit_scenario::evaluation;
use netsplit_scenario::evaluation::fault_free::skip_fault_free_run;
use netsplit_scenario::evaluation::incident::is_incident_metric;
use netsplit_scenario::scenario::{Claim, Document};

use netsplit_scenario::runner::{plan, record};

/// The metrics that are checked for regressions in every scenario, in addition to those in `story.tiles`.
const HEADLINE_METRICS: [&str; 3] = ["availability", "goodput", "p99"];

/// The relative change beyond which a metric has regressed.
const REGRESSION_TOLERANCE: f64 = 0.1;

/// The regression tolerance for availability. The general tolerance of 10 % would hide an outage.
const AVAILABILITY_TOLERANCE: f64 = 0.01;

/// The metrics and verdicts of one run.
pub(super) struct RunResults {
    pub(super) metrics: Vec<Metric>,
    pub(super) verdicts: Vec<Verdict>,
    is_truncated: bool,
}

impl RunResults {
    pub(super) fn evaluate(facts: &EvaluationContext<'_>, compares_incident: bool) -> Self {
        if !compares_incident {
            skip_fault_free_run(facts);
        }
        Self {
            metrics: evaluation::measure(facts, None),
            verdicts: evaluation::check(facts, &|_| true),
            is_truncated: facts.recording.truncated.is_some(),
        }
    }

    fn metric(&self, id: &str) -> Option<&Metric> {
        self.metrics.iter().find(|metric| metric.id == id)
    }

    fn metric_value(&self, id: &str) -> Option<f64> {
        self.metric(id)?.value
    }

    fn verdict(&self, id: &str) -> Option<CheckOutcome> {
        let verdict = self.verdicts.iter().find(|verdict| verdict.id == id);
        verdict.map(|verdict| verdict.holds)
    }
}

/// The `improves` statement of a claim.
#[derive(Clone, Debug)]
pub(super) struct Improvement {
    baseline: Arc<Plan>,
    improved_ids: Vec<String>,
    /// Headline metrics that must not get clearly worse.
    guardrail_metrics: Vec<String>,
}

impl Improvement {
    pub(super) fn new(lab: &Document, claim: &Claim) -> Result<Self, Issues> {
        let mut guardrail_metrics = lab.scenario()?.story.tiles.clone();
        guardrail_metrics.extend(HEADLINE_METRICS.map(str::to_owned));
        guardrail_metrics.sort();
        guardrail_metrics.dedup();
        guardrail_metrics.retain(|id| !claim.price.contains(id) && !claim.improves.contains(id));
        Ok(Self {
            baseline: Arc::new(plan(&changed(lab, &claim.than)?)?),
            improved_ids: claim.improves.clone(),
            guardrail_metrics,
        })
    }

    /// Compares a run of the changed design with the baseline's run on the same seed.
    pub(super) fn check_against_baseline(&self, after: &RunResults, seed: u32) -> CheckOutcome {
        let before = self.run_baseline(seed);
        if before.is_truncated || after.is_truncated {
            CheckOutcome::Undecided
        } else if self.comparison_failures(&before, after).is_empty() {
            CheckOutcome::Yes
        } else {
            CheckOutcome::No
        }
    }

    /// The reasons why the statement is false on a seed.
    pub(super) fn failure_reasons(&self, after: &RunResults, seed: u32) -> Vec<String> {
        self.comparison_failures(&self.run_baseline(seed), after)
    }

    /// True if the statement depends on the cost of an incident.
    pub(super) fn needs_incident_cost(&self) -> bool {
        self.improved_ids.iter().chain(&self.guardrail_metrics).any(|id| is_incident_metric(id))
    }

    fn run_baseline(&self, seed: u32) -> RunResults {
        let recording = record(&self.baseline, seed, Level::Totals);
        RunResults::evaluate(
            &EvaluationContext::new(&self.baseline, &recording),
            self.needs_incident_cost(),
        )
    }

    fn comparison_failures(&self, before: &RunResults, after: &RunResults) -> Vec<String> {
        let improves = self.improved_ids.iter();
        let unimproved = improves.filter(|id| !is_better(id, before, after));
        let guarded = self.guardrail_metrics.iter();
        let regressions = guarded.filter(|id| is_clearly_worse(id, before, after));
        let describe =
            |id: &str, problem: &str| match (before.metric_value(id), after.metric_value(id)) {
                (Some(from), Some(to)) => {
                    format!("{id} {problem}: {from:.4} before, {to:.4} after")
                }
                _ => format!("{id} {problem}"),
            };
        let unimproved = unimproved.map(|id| describe(id, "does not improve"));
        let regressions = regressions.map(|id| {
            describe(id, "gets worse, but the claim does not list it as a trade-off in `price`")
        });
        unimproved.chain(regressions).collect()
    }
}

/// The baseline's value of a metric, and the gain over it, which is negative if the metric got worse.
fn baseline_and_gain(id: &str, before: &RunResults, after: &RunResults) -> Option<(f64, f64)> {
    let (from, to) = (before.metric_value(id)?, after.metric_value(id)?);
    match after.metric(id)?.better {
        Polarity::Higher => Some((from, to - from)),
        Polarity::Lower => Some((from, from - to)),
        Polarity::Neither => None,
    }
}

fn is_better(id: &str, before: &RunResults, after: &RunResults) -> bool {
    let is_fixed = before.verdict(id) == Some(CheckOutcome::No)
        && after.verdict(id) == Some(CheckOutcome::Yes);
    is_fixed || baseline_and_gain(id, before, after).is_some_and(|(_, gain)| gain > 0.0)
}

fn is_clearly_worse(id: &str, before: &RunResults, after: &RunResults) -> bool {
    let tolerance =
        if id == "availability" { AVAILABILITY_TOLERANCE } else { REGRESSION_TOLERANCE };
    baseline_and_gain(id, before, after).is_some_and(|(from, gain)| -gain > tolerance * from.abs())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::experiment::ClaimGroup;

    /// Builds the groups for `claim`, in a scenario whose service responds in 10 ms and fails half of its requests.
    fn claim_groups(claim: &Value) -> Result<Vec<ClaimGroup>, Issues> {
        let scenario = json!({
            "v": 1,
            "duration": "10s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "concurrency": 100, "handlers": { "any": [{ "work": "10ms" }] } }
            },
            "global": { "errors": "50%" },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "50/s" } },
            "claims": [claim]
        });
        let document = Document::from_value(scenario)?;
        plan(&document)?;
        ClaimGroup::all(&document, |_| 1)
    }

    fn claim_outcome(claim: &Value) -> CheckOutcome {
        claim_groups(claim).unwrap()[0].run(1)[0].holds
    }

    #[test]
    fn an_improvement_must_declare_its_regressions() {
        let retries = json!({ "calls.users->app.retry": { "attempts": 3 } });
        let mut claim = json!({ "says": "a", "set": retries, "improves": ["availability"] });
        assert_eq!(claim_outcome(&claim), CheckOutcome::No);
        let group = &claim_groups(&claim).unwrap()[0];
        let reasons = group.shortfalls(&group.run(1)[0]);
        assert!(reasons[0].starts_with("p99 gets worse"), "{reasons:?}");
        claim["price"] = json!(["p99"]);
        assert_eq!(claim_outcome(&claim), CheckOutcome::Yes);
    }

    #[test]
    fn an_improvement_is_relative_to_its_baseline() {
        let mut claim = json!({ "says": "a", "improves": ["availability"] });
        assert_eq!(claim_outcome(&claim), CheckOutcome::No);
        claim["than"] = json!({ "global.errors": "90%" });
        assert_eq!(claim_outcome(&claim), CheckOutcome::Yes);
    }

    #[test]
    fn a_malformed_comparison_is_refused() {
        let error_message = |claim| claim_groups(&claim).unwrap_err().to_string();
        assert!(error_message(json!({ "says": "a", "improves": ["p98"] })).contains("found p98"));
        let two_statements = json!({ "says": "a", "improves": ["p99"], "holds": "conservation" });
        assert!(error_message(two_statements).contains("found several"));
        let unused_price = json!({ "says": "a", "holds": "conservation", "price": ["p99"] });
        assert!(error_message(unused_price).contains("expected `improves`"));
    }
}
