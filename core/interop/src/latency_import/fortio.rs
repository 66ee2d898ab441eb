//! Reads Fortio's text and JSON reports. Both state latencies in seconds.

use serde_json::Value as Json;

use super::percentiles::Series;
use super::values::{RawLatency, SECOND, percent_to_probability};

/// The name of the histogram of all requests, in a text report and in a JSON report respectively.
pub(super) const MAIN_HISTOGRAM_NAMES: [&str; 2] =
    ["Aggregated Function Time", "DurationHistogram"];

/// A percentile (0 to 100) and its latency in seconds.
type Point = (f64, f64);

pub(super) fn is_marker(line: &str) -> bool {
    line.trim_start().starts_with(MAIN_HISTOGRAM_NAMES[0])
}

/// Reads each `NAME : count 9 avg .. min 0.006 max 0.05 ..` line with the buckets and target percentiles below it.
pub(super) fn parse_text_report(lines: &[&str]) -> Vec<Series> {
    let parse_histogram = |(index, line): (usize, &&str)| {
        let (name, statistics) =
            line.split_once(" : count ").filter(|_| !line.starts_with(['>', '#']))?;
        let statistic = |key: &str| statistics.split_once(key)?.1.split(' ').next()?.parse().ok();
        let rows = lines[index + 1..].iter().take_while(|row| row.starts_with(['>', '#']));
        let target_percentiles = rows.clone().filter_map(|row| {
            let (percent, latency) = row.strip_prefix("# target ")?.split_once("% ")?;
            percent.parse().ok().zip(latency.parse().ok())
        });
        let buckets = rows.filter_map(|row| {
            let mut cells = row.split_once('<')?.1.trim_start_matches('=').split(',');
            let upper_bound = cells.next()?.trim().parse().ok()?;
            Some((cells.nth(1)?.trim().parse().ok()?, upper_bound))
        });
        build_series(
            name,
            (statistic(" min ")?, statistic(" max ")?),
            target_percentiles.collect(),
            buckets.collect(),
        )
        .map(|series| series.with_mean(statistic(" avg ").and_then(RawLatency::unitless)))
    };
    lines.iter().enumerate().filter_map(parse_histogram).collect()
}

/// Reads the duration histograms of a JSON report.
pub(super) fn parse_json_report(report: &Json) -> Vec<Series> {
    let parse_histogram = |name: &&str| {
        let histogram = &report[*name];
        let points = |list_key: &str, percent_key: &str, latency_key: &str| {
            let rows = histogram[list_key].as_array().into_iter().flatten();
            rows.filter_map(|row| row[percent_key].as_f64().zip(row[latency_key].as_f64()))
                .collect()
        };
        let range = histogram["Min"].as_f64().zip(histogram["Max"].as_f64())?;
        build_series(
            name,
            range,
            points("Percentiles", "Percentile", "Value"),
            points("Data", "Percent", "End"),
        )
        .map(|series| series.with_mean(histogram["Avg"].as_f64().and_then(RawLatency::unitless)))
    };
    let names = [MAIN_HISTOGRAM_NAMES[1], "ErrorsDurationHistogram", "ConnectionStats"];
    names.iter().filter_map(parse_histogram).collect()
}

/// Builds a series from the target percentiles, plus the buckets below the lowest target. Fortio rounds printed values, so they are clamped to
/// `min..=max`.
fn build_series(
    name: &str,
    (min, max): (f64, f64),
    targets: Vec<Point>,
    mut buckets: Vec<Point>,
) -> Option<Series> {
    targets.first().or(buckets.first())?;
    buckets.dedup_by_key(|bucket| bucket.0);
    let lowest_target = targets
        .iter()
        .fold((100.0, max), |low, &(percent, latency)| (percent.min(low.0), latency.min(low.1)));
    buckets.retain(|&(percent, latency)| percent < lowest_target.0 && latency <= lowest_target.1);
    let interior_points =
        buckets.into_iter().chain(targets).filter(|&(percent, _)| 0.0 < percent && percent < 100.0);
    let values =
        interior_points.chain([(0.0, min), (100.0, max)]).filter_map(|(percent, latency)| {
            percent_to_probability(percent).zip(RawLatency::unitless(latency.max(min).min(max)))
        });
    Some(Series::new(name, values.collect(), Some(SECOND)))
}
