//! Combines the SLOs and verdicts of a run into one list with display names.

use netsplit_base::caveat::CaveatCode;
use netsplit_base::params::counted;
use netsplit_base::result_names::{COMPARISON_SIGNS, names_verdict, result_id, result_names};
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Evidence, Metric, Summary, Verdict};
use netsplit_scenario::cause::Harm;
use netsplit_scenario::evaluation::accounting::is_accounting;

use crate::screen::check_line::Topics;

/// The number of characters that a line of failed checks has room for.
const MAX_HEADLINE_LENGTH: usize = 44;

/// An SLO or a verdict.
#[derive(Clone, Debug)]
pub struct Check<'a> {
    /// The text of the SLO, or the id of the verdict.
    pub id: &'a str,
    /// True if the scenario lists this check as an SLO.
    pub is_slo: bool,
    /// The display name: the verdict's name, or the SLO's bound, as in `Latency p99 ≤ 250ms`.
    pub name: String,
    /// The text to show if the check fails: `Latency p99 above 250ms`.
    pub failure: String,
    /// Whether the check passed, failed or was inconclusive.
    pub holds: CheckOutcome,
    /// The reason for the outcome.
    pub says: &'a str,
    /// The violation, if the verdict has found one.
    pub evidence: Option<&'a Evidence>,
    /// True while the run meets the SLO, and further seeds have yet to confirm it.
    pub is_pending: bool,
    /// Another seed on which the SLO fails, if the run meets it.
    pub failing_seed: Option<u32>,
}

/// Lists the SLOs, then the other verdicts. A self-check of the simulator is listed only if it fails or leaves an SLO inconclusive.
pub fn checks(summary: &Summary) -> Vec<Check<'_>> {
    let mut checks = Vec::new();
    for slo in &summary.objectives {
        let verdict = summary.verdicts.iter().find(|verdict| names_verdict(&slo.want, &verdict.id));
        let (name, failure) =
            verdict.map_or_else(|| bound_labels(&slo.want, summary), verdict_labels);
        checks.push(Check {
            id: &slo.want,
            is_slo: true,
            name,
            failure,
            holds: slo.holds,
            says: &slo.says,
            evidence: verdict.and_then(|verdict| verdict.evidence.as_ref()),
            is_pending: summary.has_warning(&slo.want, CaveatCode::Pending),
            failing_seed: slo.failing_seed,
        });
    }
    for verdict in &summary.verdicts {
        if !checks.iter().any(|slo| slo.is_slo && names_verdict(slo.id, &verdict.id)) {
            let (name, failure) = verdict_labels(verdict);
            checks.push(Check {
                id: &verdict.id,
                is_slo: false,
                name,
                failure,
                holds: verdict.holds,
                says: &verdict.says,
                evidence: verdict.evidence.as_ref(),
                is_pending: false,
                failing_seed: None,
            });
        }
    }
    checks.retain(|check| {
        !is_accounting(check.id)
            || check.holds == CheckOutcome::No
            || check.is_slo && check.holds == CheckOutcome::Undecided
    });
    checks
}

impl Check<'_> {
    /// The outcome line of a run whose checks have no [worst](Self::worst).
    pub(crate) const ALL_PASSED: &'static str = "All checks passed";

    /// The worst of the checks that have not passed, and the outcome line. A failure among the `topics` is named first.
    pub fn worst<'c>(
        mut checks: Vec<&'c Self>,
        topics: &Topics,
        summary: &Summary,
    ) -> Option<(&'c Self, String)> {
        checks.retain(|check| !topics.is_unasked(check));
        sort::by_key(&mut checks, |check| {
            let ids = [Some(check.subject()), Harm::metric_of_verdict(check.subject())];
            topics.of_answer.iter().all(|id| !ids.contains(&Some(id)))
        });
        let find_outcome = |holds| checks.iter().find(|check| check.holds == holds);
        let worst =
            find_outcome(CheckOutcome::No).or_else(|| find_outcome(CheckOutcome::Undecided))?;
        Some((worst, topics.check_line(&checks, worst, summary)))
    }

    /// True if the check has failed, and it bounds the metric or the metric counts its violations.
    pub fn fails_on(&self, metric: &Metric) -> bool {
        let counts_violations =
            Harm::metric_of_verdict(self.subject()) == Some(&metric.id) && metric.value > Some(0.0);
        (self.subject() == metric.id || counts_violations) && self.holds == CheckOutcome::No
    }

    /// The id of the metric that this SLO bounds, or the id of the verdict.
    pub fn subject(&self) -> &str {
        let name = split_slo(self.id).0;
        result_id(name, result_names().map(|(_, id)| id)).unwrap_or(name)
    }

    /// True if the check has passed.
    pub fn has_passed(&self) -> bool {
        self.holds == CheckOutcome::Yes
    }

    /// The failure of this check, and the number of the others.
    pub(crate) fn with_more_failures(&self, count: usize) -> String {
        format!("{}, and {}", self.failure, counted(count, "more failure"))
    }

    /// Names the failed checks, or the first of them if they do not all fit on a line. `None` if none has failed.
    pub(crate) fn failure_headline(checks: &[&Self], summary: &Summary) -> Option<String> {
        let mut failed = checks.to_vec();
        failed.retain(|check| check.holds == CheckOutcome::No);
        let (first, others) = failed.split_first()?;
        let name = |check: &Self| {
            summary.metric(check.subject()).map_or(&check.name, |metric| &metric.name).clone()
        };
        let both = match others {
            [] => return Some(first.failure.clone()),
            [second] if second.subject() != first.subject() => {
                Some(format!("{} and {} checks fail", name(first), name(second)))
            }
            _ => None,
        };
        let both = both.filter(|text| text.chars().count() <= MAX_HEADLINE_LENGTH);
        Some(both.unwrap_or_else(|| first.with_more_failures(others.len())))
    }

    /// The outcome in words.
    pub fn outcome(&self) -> &'static str {
        if self.is_pending { "pending" } else { outcome_word(self.holds) }
    }
}

/// Splits the text of an SLO into its metric id and its bound.
fn split_slo(slo: &str) -> (&str, &str) {
    let (id, bound) = slo.split_at(slo.find(COMPARISON_SIGNS).unwrap_or(slo.len()));
    (id.trim(), bound)
}

/// The display name and failure text of a verdict.
fn verdict_labels(verdict: &Verdict) -> (String, String) {
    (verdict.name.clone(), format!("{} fails", verdict.name))
}

/// The display name and failure text of an SLO that bounds a metric.
fn bound_labels(slo: &str, summary: &Summary) -> (String, String) {
    let (id, bound) = split_slo(slo);
    let metric_id = result_id(id, summary.metrics.iter().map(|metric| metric.id.as_str()));
    let name = summary.metric(metric_id.unwrap_or(id)).map_or(id, |metric| &metric.name);
    let bound = bound.replace(">=", "\u{2265}").replace("<=", "\u{2264}");
    let limit = bound.trim_start_matches(COMPARISON_SIGNS).trim();
    let is_zero = !limit.contains(|digit| ('1'..='9').contains(&digit));
    let relation = match bound.chars().next() {
        Some('\u{2264}') if is_zero => return (format!("{name} {bound}"), name.to_owned()),
        Some('\u{2264}') => "above",
        Some('\u{2265}') => "below",
        Some('<') => "at least",
        Some('>') => "at most",
        _ => return (name.to_owned(), format!("{name} fails")),
    };
    (format!("{name} {bound}"), format!("{name} {relation} {limit}"))
}

/// The word for an outcome.
pub fn outcome_word(holds: CheckOutcome) -> &'static str {
    match holds {
        CheckOutcome::Yes => "passed",
        CheckOutcome::No => "failed",
        CheckOutcome::Undecided => "inconclusive",
    }
}

#[cfg(test)]
mod tests {
    use netsplit_scenario::scenario::Document;
    use serde_json::json;

    use super::super::curves::evaluate_document;
    use super::*;

    /// The results of a run with about 500 successful requests and this SLO.
    fn run_with_slo(slo: &str) -> Summary {
        let scenario = json!({
            "v": 1, "duration": "6s",
            "nodes": { "users": { "kind": "client" }, "app": { "kind": "service" } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s" } },
            "slos": [{ "want": slo }],
        });
        evaluate_document(&Document::from_value(scenario).unwrap(), 1).unwrap()
    }

    #[test]
    fn failure_text_negates_the_slo_bound() {
        for (slo, failure) in [
            ("availability >= 99%", "Availability below 99%"),
            ("availability > 99%", "Availability at most 99%"),
            ("p99 <= 0.5s", "p99 latency above 0.5s"),
            ("p99 < 20ms", "p99 latency at least 20ms"),
            ("wasted <= 0%", "Wasted work"),
        ] {
            assert_eq!(checks(&run_with_slo(slo))[0].failure, failure);
        }
    }

    #[test]
    fn a_failed_check_is_named_however_many_fail() {
        let runs = ["availability <= 5%", "p99 <= 1us", "p50 <= 1us"].map(run_with_slo);
        let failed = runs.each_ref().map(|summary| checks(summary).remove(0));
        let headline = |count| Check::failure_headline(&failed.each_ref()[..count], &runs[0]);
        assert_eq!(headline(0), None);
        assert_eq!(headline(1).unwrap(), "Availability above 5%");
        assert_eq!(headline(2).unwrap(), "Availability and p99 latency checks fail");
        assert_eq!(headline(3).unwrap(), "Availability above 5%, and 2 more failures");
    }
}
