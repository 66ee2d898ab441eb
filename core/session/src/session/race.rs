//! Chooses the metric that best distinguishes the designs in a race (a side-by-side comparison).

use netsplit_base::summary::{Metric, Polarity, Summary};
use netsplit_base::unit::Unit;

use super::checks::{Check, checks};

/// The smallest gap between ratios that is worth showing: half a percentage point.
const MIN_RATIO_GAP: f64 = 0.005;

/// The smallest gap for other metrics, relative to the larger value.
const MIN_RELATIVE_GAP: f64 = 0.1;

/// The first metric in which the runs clearly differ, if any.
///
/// Metrics are tried in this order: `preferred`, the metrics of SLOs whose outcomes differ, the metrics of other SLOs, availability, other ratios, p99
/// and the rest. A metric that has no better direction is considered only if it is preferred or has an SLO.
pub fn differing_metric<'a>(summaries: &[&'a Summary], preferred: &[String]) -> Option<&'a Metric> {
    let (first_run, other_runs) = summaries.split_first()?;
    let slos = checks(first_run, &[]);
    let other_slos: Vec<_> = other_runs.iter().flat_map(|summary| checks(summary, &[])).collect();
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
    let mut metrics = ids.into_iter().filter_map(|id| first_run.metric(id));
    metrics.find(|metric| {
        decisive_ids.contains(&metric.id.as_str()) || differs_noticeably(metric, summaries)
    })
}

/// True if the metric differs between the runs by more than the minimum gap. False if any run lacks the metric.
fn differs_noticeably(metric: &Metric, summaries: &[&Summary]) -> bool {
    let (mut min, mut max) = (f64::INFINITY, f64::NEG_INFINITY);
    for summary in summaries {
        let Some(value) = summary.metric(&metric.id).and_then(|metric| metric.value) else {
            return false;
        };
        (min, max) = (min.min(value), max.max(value));
    }
    let min_gap =
        if metric.unit == Unit::Share { MIN_RATIO_GAP } else { MIN_RELATIVE_GAP * max.abs() };
    max - min > min_gap
}

#[cfg(test)]
mod tests {
    use netsplit_analysis::experiment;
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
        experiment::summarise(&Document::from_value(scenario).unwrap(), 1).unwrap()
    }

    #[test]
    fn a_race_of_read_quorums_shows_stale_reads_unless_its_author_prefers_latency() {
        let [small_quorum, large_quorum] = [1, 3].map(summary_with_read_quorum);
        let chosen_metric = |preferred: &str| {
            differing_metric(&[&small_quorum, &large_quorum], &[preferred.to_owned()])
                .unwrap()
                .id
                .clone()
        };
        assert_eq!(chosen_metric("availability"), "stale_reads");
        assert_eq!(chosen_metric("p99"), "p99");
        assert_eq!(differing_metric(&[&small_quorum, &small_quorum], &[]), None);
    }
}
