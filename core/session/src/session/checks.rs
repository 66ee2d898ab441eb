//! The SLOs and verdicts of a run in one list, with the names that readers see.

use netsplit_base::internal::{
    COMPARISON_SIGNS, names_verdict, result_id, result_names, slo_warnings,
};
use netsplit_base::summary::{Evidence, Holds, Summary};
use netsplit_model::internal::is_accounting;

/// An SLO or a verdict.
#[derive(Clone, Debug)]
pub struct Check<'a> {
    /// The text of the SLO, or the id of the verdict.
    pub id: &'a str,
    /// True if the scenario lists it as an SLO.
    pub is_slo: bool,
    /// The name of its verdict, or its bound: `Latency p99 ≤ 250ms`.
    pub name: String,
    /// The outcome.
    pub holds: Holds,
    /// The reason for the outcome.
    pub says: &'a str,
    /// The violation, if the verdict has found one.
    pub evidence: Option<&'a Evidence>,
    /// The reasons why the pass of an SLO may mislead.
    pub warnings: Vec<&'a str>,
}

/// The SLOs, then the other verdicts. A self-check is listed only if it fails, or leaves an SLO inconclusive.
pub fn checks(summary: &Summary) -> Vec<Check<'_>> {
    let mut checks = Vec::new();
    for slo in &summary.objectives {
        let verdict = summary
            .verdicts
            .iter()
            .find(|verdict| names_verdict(&slo.want, &verdict.id));
        checks.push(Check {
            id: &slo.want,
            is_slo: true,
            name: verdict.map_or_else(
                || bound_name(&slo.want, summary),
                |verdict| verdict.name.clone(),
            ),
            holds: slo.holds,
            says: &slo.says,
            evidence: verdict.and_then(|verdict| verdict.evidence.as_ref()),
            warnings: slo_warnings(summary, &slo.want).collect(),
        });
    }
    for verdict in &summary.verdicts {
        if !checks
            .iter()
            .any(|slo| slo.is_slo && names_verdict(slo.id, &verdict.id))
        {
            checks.push(Check {
                id: &verdict.id,
                is_slo: false,
                name: verdict.name.clone(),
                holds: verdict.holds,
                says: &verdict.says,
                evidence: verdict.evidence.as_ref(),
                warnings: Vec::new(),
            });
        }
    }
    checks.retain(|check| {
        !is_accounting(check.id)
            || check.holds == Holds::No
            || check.is_slo && check.holds == Holds::Undecided
    });
    checks
}

impl Check<'_> {
    /// The id of the metric that an SLO bounds; the id of a verdict.
    pub fn subject(&self) -> &str {
        let name = split(self.id).0;
        result_id(name, result_names().map(|(_, id)| id)).unwrap_or(name)
    }

    /// True if it passed without a warning. Only such a check is shown in green.
    pub fn is_plain_pass(&self) -> bool {
        self.holds == Holds::Yes && self.warnings.is_empty()
    }

    /// The outcome in words.
    pub fn outcome(&self) -> &'static str {
        if self.warnings.is_empty() {
            outcome_word(self.holds)
        } else {
            "passed with a warning"
        }
    }
}

/// The metric and the bound of an SLO.
fn split(want: &str) -> (&str, &str) {
    let (id, bound) = want.split_at(want.find(COMPARISON_SIGNS).unwrap_or(want.len()));
    (id.trim(), bound)
}

fn bound_name(want: &str, summary: &Summary) -> String {
    let (id, bound) = split(want);
    let known = result_id(id, summary.metrics.iter().map(|metric| metric.id.as_str()));
    let name = summary
        .metric(known.unwrap_or(id))
        .map_or(id, |metric| &metric.name);
    let bound = bound.replace(">=", "\u{2265}").replace("<=", "\u{2264}");
    format!("{name} {bound}").trim_end().to_owned()
}

/// The word for an outcome.
pub fn outcome_word(holds: Holds) -> &'static str {
    match holds {
        Holds::Yes => "passed",
        Holds::No => "failed",
        Holds::Undecided => "inconclusive",
    }
}

#[cfg(test)]
mod tests {
    use netsplit_analysis::experiment;
    use netsplit_model::scenario::Document;
    use serde_json::json;

    use super::super::curves::Point;
    use super::*;

    /// The results of 500 successful requests.
    fn summary(slo: &str) -> Summary {
        let scenario = json!({
            "v": 1, "duration": "6s",
            "nodes": { "users": { "kind": "client" }, "app": { "kind": "service" } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s" } },
            "slos": [{ "want": slo }],
        });
        experiment::summarise(&Document::from_value(scenario).unwrap(), 1).unwrap()
    }

    #[test]
    fn a_pass_with_a_warning_is_not_green() {
        for (slo, outcome, is_green) in [
            ("availability >= 99%", "passed", true),
            ("availability >= 99.99%", "passed with a warning", false),
        ] {
            let summary = summary(slo);
            let (check, point) = (&checks(&summary)[0], Point::of(&summary));
            assert_eq!((check.holds, check.outcome()), (Holds::Yes, outcome));
            assert_eq!((check.is_plain_pass(), point.passes), (is_green, is_green));
            assert!(point.failed.is_empty());
        }
    }
}
