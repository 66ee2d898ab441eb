//! Narrates lasting changes of load, latency, queue length and consumer lag.

use netsplit_base::summary::{Chart, Line, Summary};

use super::NarratedEvent;

/// A change counts if it lasts for this fraction of the run.
const MIN_CHANGE_DURATION: f64 = 0.06;

/// The maximum number of lines of one chart that are narrated.
const MAX_LINES: usize = 3;

/// A quantity whose changes are narrated.
struct Trend {
    subject: String,
    /// The minimum factor of change that is narrated.
    min_factor: f64,
    /// Smaller values are raised to this floor.
    floor: f64,
}

fn trend(chart: &Chart, line: &Line) -> Option<Trend> {
    let (subject, factor, floor) = match (chart.id.as_str(), line.name.as_str()) {
        ("answers", "offered") => ("The request rate".to_owned(), 2.0, 5.0),
        ("latency", "p50") => ("Median latency, including failures,".to_owned(), 3.0, 0.005),
        ("queue", node) => (format!("The queue length at {node}"), 5.0, 2.0),
        ("backlog", "all") => ("Consumer lag".to_owned(), 5.0, 4.0),
        ("backlog", name) => (format!("Consumer lag ({name})"), 5.0, 4.0),
        _ => return None,
    };
    Some(Trend { subject, min_factor: factor, floor })
}

pub(super) fn add(events: &mut Vec<NarratedEvent>, summary: &Summary) {
    for chart in &summary.charts {
        let lines = chart.lines.iter();
        let events_by_line =
            lines.filter_map(|line| Some(change_events(chart, line, &trend(chart, line)?)));
        for changes in events_by_line.filter(|changes| !changes.is_empty()).take(MAX_LINES) {
            events.extend(changes);
        }
    }
}

fn change_events(chart: &Chart, line: &Line, trend: &Trend) -> Vec<NarratedEvent> {
    let min_bins = (line.values.len() as f64 * MIN_CHANGE_DURATION) as usize + 1;
    // Skip the initial values, which cover less than a whole window.
    let first_full_bin = chart.place(chart.window).unwrap_or(0);
    let mut events = Vec::new();
    let mut level = None;
    for (index, upcoming_values) in line.values.windows(min_bins).enumerate().skip(first_full_bin) {
        if upcoming_values.iter().any(|value| value.is_nan()) {
            continue;
        }
        let mean = (upcoming_values.iter().sum::<f64>() / min_bins as f64).max(trend.floor);
        let previous_level = *level.get_or_insert(mean);
        let ratios = || upcoming_values.iter().map(|value| value.max(trend.floor) / previous_level);
        let verb = if ratios().all(|ratio| ratio >= trend.min_factor) {
            "risen"
        } else if ratios().all(|ratio| ratio * trend.min_factor <= 1.0) {
            "fallen"
        } else {
            continue;
        };
        level = Some(mean);
        let value = chart.unit.print(upcoming_values[0]);
        let text = format!("{} has {verb} to {value}", trend.subject);
        let rank = 2 * events.len() + 2;
        events.push(NarratedEvent::new(index as f64 * chart.bin, rank, text));
    }
    events
}
