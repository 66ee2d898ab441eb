//! A chronological text summary of a run.

use netsplit_base::sort;
use netsplit_base::summary::{Metric, Polarity, Summary};

/// The notable events of a run as `(seconds, sentence)` pairs in time order: faults, violations found by checks, and the
/// worst availability and p99 latency.
pub fn notable_events(summary: &Summary) -> Vec<(f64, String)> {
    let faults = summary.faults.iter().filter(|fault| fault.is_ever_active());
    let fault_events = faults.flat_map(|fault| {
        let end_event = (fault.to < summary.duration)
            .then(|| (fault.to, format!("Fault ended: {}.", fault.label)));
        [Some((fault.from, format!("{}.", fault.label))), end_event]
    });
    let violations = summary.verdicts.iter().filter_map(|verdict| {
        let evidence = verdict.evidence.as_ref()?;
        let description = evidence.says.trim_end_matches('.');
        Some((evidence.at, format!("Failed: {}. {description}.", verdict.name)))
    });
    let worst_values =
        ["availability", "p99"].map(|id| describe_worst_value(summary, summary.metric(id)?));
    let mut events: Vec<_> = fault_events.chain(worst_values).flatten().chain(violations).collect();
    sort::by(&mut events, |(left, _), (right, _)| left.total_cmp(right));
    events
}

/// The time and description of a metric's worst value; `None` if the metric is constant.
fn describe_worst_value(summary: &Summary, metric: &Metric) -> Option<(f64, String)> {
    let (chart, line) = summary.line_of(metric)?;
    let sign = if metric.better == Polarity::Higher { -1.0 } else { 1.0 };
    let values = line.values.iter().enumerate().filter(|(_, value)| !value.is_nan());
    let (index, value) = values.clone().max_by(|(left_index, left), (right_index, right)| {
        let order = (sign * *left).total_cmp(&(sign * *right));
        // Ties go to the earliest value.
        order.then(right_index.cmp(left_index))
    })?;
    let has_variation = values.clone().any(|(_, other)| other != value);
    let name = &metric.name;
    let value = chart.unit.print(*value);
    let seconds = (index as f64 * chart.bin).min(summary.duration);
    has_variation.then(|| (seconds, format!("{name} reaches its worst value: {value}.")))
}
