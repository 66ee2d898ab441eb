//! The group under which the page lists a metric, and the chart that the metric opens.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::{Chart, Line, Metric, Summary};
use netsplit_scenario::cause::Family;
use netsplit_scenario::evaluation::metric_series::is_metric_series;
use netsplit_scenario::results::Declaration;

/// The declarations are ordered by subject. Each entry names the first metric of a range of them, and the group of that range.
const RANGES: &[(&str, &str)] = &[
    ("availability", "Requests"),
    ("p50", "Latency"),
    ("amplification", "Retries"),
    ("offered", "Requests"),
    ("mean", "Latency"),
    ("fallbacks", "Requests"),
    ("peak", "Retries"),
    ("messages", "Load"),
    ("wasted", "Retries"),
    ("unfinished", "Load"),
    ("error_budget", "Error budget"),
    ("stale_reads", "Staleness"),
    ("store_peak", "Load"),
    ("cost", "Cost"),
    ("peak_replicas", "Scaling and rollouts"),
    ("writes_lost", "Correctness"),
    ("leaderless", "Leaders and consensus"),
    ("lacking", "Replication"),
    ("sagas_compensated", "Transactions"),
    ("hit_ratio", "Caches"),
    ("aborts", "Transactions"),
    ("lock_wait", "Locks"),
    ("busiest_shard", "Shards"),
    ("in_doubt", "Transactions"),
    ("event_p99", "Messaging"),
    ("order_p99", "Transactions"),
    ("replay_time", "Event sourcing"),
    ("serving", "Instances"),
    ("detection", "Failure detection"),
    ("connections_tried", "Connections"),
    ("recovery", "Requests"),
    ("duplicates", "Retries"),
    ("marked_down", "Failure detection"),
    ("forgeries_accepted", "Correctness"),
];

/// The title of a metric's group.
pub fn metric_group(id: &str) -> &'static str {
    if split_metric_id(id).1.is_some() {
        return "By request type";
    }
    let mut ranges = RANGES.iter().peekable();
    let mut group = "";
    for declaration in Declaration::all() {
        if let Some((_, title)) = ranges.next_if(|(first, _)| *first == declaration.id) {
            group = title;
        }
        if declaration.id == id {
            return group;
        }
    }
    "Other"
}

/// True if a chart has anything to plot.
pub fn has_values(chart: &Chart) -> bool {
    chart.lines.iter().flat_map(|line| &line.values).any(|value| !value.is_nan())
}

/// The chart with a metric's time series, or else with that of a metric of the same symptom.
pub fn chart_of<'a>(summary: &'a Summary, id: &str) -> Option<&'a Chart> {
    series_of(summary, id).map(|(_, chart, _)| chart)
}

/// Like [`chart_of`], with the line and the metric that it belongs to.
pub(crate) fn series_of<'a>(
    summary: &'a Summary,
    id: &str,
) -> Option<(&'a Metric, &'a Chart, &'a Line)> {
    let related_id = match Family::of(id) {
        Family::Latency => Some("p99"),
        Family::Failures | Family::Resilience | Family::Leaderless => Some("availability"),
        Family::Backlog => Some("backlog"),
        Family::DataLoss | Family::WrongData | Family::Other => {
            Declaration::of(id).and_then(|declaration| declaration.restated_metric)
        }
    };
    let overall = split_metric_id(id).0;
    [id, overall, overall.trim_end_matches("_success")].into_iter().chain(related_id).find_map(
        |id| {
            let metric = summary.metric(id)?;
            let (chart, line) = line_named_after(summary, metric).or(summary.line_of(metric))?;
            has_values(chart).then_some((metric, chart, line))
        },
    )
}

/// The line that a user's design has for a metric of its SLOs, request types or events.
fn line_named_after<'a>(summary: &'a Summary, metric: &Metric) -> Option<(&'a Chart, &'a Line)> {
    let mut charts = summary.charts.iter().filter(|chart| is_metric_series(&chart.id));
    charts.find_map(|chart| Some((chart, chart.lines.iter().find(|line| line.name == metric.id)?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ranges_follow_the_order_of_the_declarations() {
        let mut declarations = Declaration::all();
        for (first, _) in RANGES {
            assert!(declarations.any(|declaration| declaration.id == *first), "{first}");
        }
        assert_eq!(["p999", "burn_rate"].map(metric_group), ["Latency", "Error budget"]);
    }
}
