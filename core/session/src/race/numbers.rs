//! Chooses the metrics that best distinguish the designs in a race (a side-by-side comparison).

use netsplit_analysis::distinct::distinct;
use netsplit_analysis::judge::{Grade, Measure};
use netsplit_base::summary::{Metric, Polarity, Summary};
use netsplit_base::unit::Unit;
use netsplit_scenario::cause::Family;

use crate::finding::subjects::worst_run;
use crate::session::checks::{Check, checks};
use crate::session::simple_view::default_metrics;

/// The text in place of a result that a design lacks.
pub const DOES_NOT_APPLY: &str = "does not apply";

/// The metrics of every design that a trade-off may be about.
pub(super) const GENERAL_METRICS: [&str; 6] =
    ["availability", "p99_success", "p50_success", "cost", "fallbacks", "amplification"];

/// The metrics of what a protocol leaves behind and its alternative does not, each with its words.
pub(super) const PROTOCOL_PRICES: [(&str, &str); 2] =
    [("in_doubt", "transactions in doubt"), ("money_in_transit", "money in transit")];

/// The ids of the metrics that every side shows: the first that differs, and then the other side of the trade-off. That is the price of each side's
/// protocol, or else a metric that another side wins, or else one of another family.
pub fn race_metrics(summaries: &[&Summary], preferred: &[String]) -> Vec<String> {
    let differing = differing_metrics(summaries, preferred);
    let mut ids = Vec::from_iter(differing.first().map(|metric| metric.id.as_str()));
    for (id, _) in PROTOCOL_PRICES {
        let count = summaries.iter().filter(|summary| summary.metric(id).is_some()).count();
        ids.extend((0 < count && count < summaries.len()).then_some(id));
    }
    if let [headline] = ids[..] {
        let loser = |id: &str| worst_run(summaries.iter().copied(), Some(&id.to_owned()));
        let others = differing.iter().filter(|metric| {
            (preferred.contains(&metric.id) || is_key_metric(&metric.id))
                && Family::of(&metric.id) != Family::of(headline)
        });
        let mut others = others.map(|metric| metric.id.as_str());
        ids.extend(others.clone().find(|id| loser(id) != loser(headline)).or(others.next()));
    }
    let count = ids.len().max(2);
    let defaults = summaries.iter().flat_map(|summary| default_metrics(summary, preferred));
    ids.extend(defaults.map(|metric| metric.id.as_str()));
    distinct(ids).into_iter().take(count).map(str::to_owned).collect()
}

/// True for a metric that matters in any design.
fn is_key_metric(id: &str) -> bool {
    GENERAL_METRICS.contains(&id) || Family::of(id).is_about_data()
}

/// The metrics in which the runs clearly differ.
///
/// Metrics are tried in this order: `preferred`, the metrics of SLOs whose outcomes differ, the metrics of other SLOs, availability, other ratios, p99
/// and the rest. A metric that has no better direction is considered only if it is preferred or has an SLO.
fn differing_metrics<'a>(summaries: &[&'a Summary], preferred: &[String]) -> Vec<&'a Metric> {
    let Some((first_run, other_runs)) = summaries.split_first() else {
        return Vec::new();
    };
    let slos = checks(first_run);
    let other_slos: Vec<_> = other_runs.iter().flat_map(|summary| checks(summary)).collect();
    let outcome_differs = |slo: &&Check<'_>| {
        other_slos.iter().any(|other| other.id == slo.id && other.holds != slo.holds)
    };
    let decisive_ids: Vec<_> = slos.iter().filter(outcome_differs).map(Check::subject).collect();
    let directional_metrics =
        first_run.metrics.iter().filter(|metric| metric.better != Polarity::Neither);
    let ratio_metrics = directional_metrics.clone().filter(|metric| metric.unit == Unit::Share);
    let mut ids: Vec<_> = preferred.iter().map(String::as_str).collect();
    ids.extend(&decisive_ids);
    ids.extend(slos.iter().map(Check::subject));
    ids.push("availability");
    ids.extend(ratio_metrics.map(|metric| metric.id.as_str()));
    ids.push("p99");
    ids.extend(directional_metrics.map(|metric| metric.id.as_str()));
    let metrics = ids.into_iter().filter_map(|id| first_run.metric(id));
    let differing = metrics.filter(|metric| {
        decisive_ids.contains(&metric.id.as_str()) || differs_noticeably(metric, summaries)
    });
    differing.collect()
}

/// True if the metric clearly differs between the runs. False if any run lacks the metric.
fn differs_noticeably(metric: &Metric, summaries: &[&Summary]) -> bool {
    let (mut min, mut max) = (f64::INFINITY, f64::NEG_INFINITY);
    for summary in summaries {
        let Some(value) = summary.metric(&metric.id).and_then(|metric| metric.value) else {
            return false;
        };
        (min, max) = (min.min(value), max.max(value));
    }
    differs_clearly(metric, [min, max])
}

/// True if the judge finds a clear difference between two values of a metric.
pub fn differs_clearly(metric: &Metric, values: [f64; 2]) -> bool {
    Measure::of(metric).delta(values).is_some_and(|delta| delta.grade >= Grade::Clear)
}

#[cfg(test)]
mod tests {
    use netsplit_scenario::runner;
    use netsplit_scenario::scenario::Document;
    use serde_json::json;

    use super::*;

    fn summary_with_read_quorum(read_quorum: u32) -> Summary {
        let replication =
            json!({ "mode": "quorum", "replicas": 3, "read": read_quorum, "write": 1 });
        let scenario = json!({
            "v": 1, "duration": "5s",
            "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": replication } },
            "network": { "links": { "db->db": { "latency": "40ms" } } },
            "workload": { "users": { "loop": "open", "to": "db", "rate": "50/s", "mix": { "reads": "60%", "keys": 3 } } },
        });
        runner::summarise(&Document::from_value(scenario).unwrap(), 1).unwrap()
    }

    #[test]
    fn a_race_of_read_quorums_shows_stale_reads_unless_its_author_prefers_latency() {
        let [small_quorum, large_quorum] = [1, 3].map(summary_with_read_quorum);
        let chosen_metric = |preferred: &str| {
            differing_metrics(&[&small_quorum, &large_quorum], &[preferred.to_owned()])[0]
                .id
                .clone()
        };
        assert_eq!(chosen_metric("availability"), "stale_reads");
        assert_eq!(chosen_metric("p99"), "p99");
        assert_eq!(differing_metrics(&[&small_quorum, &small_quorum], &[]), Vec::<&Metric>::new());
    }
}
