//! Splits the measured requests by the faults that were active when they started.

use std::collections::BTreeSet;

use netsplit_core::experiment::Run;
use netsplit_core::internal::cause::Harm;
use netsplit_core::observer::Facts;
use netsplit_core::recording::ClientRequest;
use netsplit_core::unit::Unit;

use super::value;
use crate::table::Table;

/// The maximum number of rows. The last row covers all later periods.
const MAX_ROWS: usize = 12;

/// The harms of single requests, with their column headings.
const HARM_COLUMNS: [(Harm, &str); 9] = [
    (Harm::StaleReads, "stale read"),
    (Harm::StaleResponses, "stale response"),
    (Harm::LostWrites, "write lost"),
    (Harm::Duplicates, "duplicated"),
    (Harm::LostEvents, "event lost"),
    (Harm::RepeatedEvents, "event repeated"),
    (Harm::Fallbacks, "fallback"),
    (Harm::Compensations, "compensated"),
    (Harm::CommitAborts, "aborted"),
];

/// A row for each period between the starts and ends of faults, or for each third of a run that fails without them.
/// Empty if there is only one period, or if requests were sampled.
pub(super) fn format_periods(run: &Run) -> String {
    let ((start, end), faults) = (run.summary.window, &run.summary.faults);
    let mut bounds: Vec<_> = faults.iter().flat_map(|fault| [fault.from, fault.to]).collect();
    bounds.retain(|time| start < *time && *time < end);
    let requests = Facts::new(&run.plan, &run.recording).measured();
    // Without a fault, thirds show whether failures are steady, or belong to the start or to a growing queue.
    if bounds.is_empty() && value(&run.summary, "availability").is_some_and(|ratio| ratio < 1.0) {
        bounds.extend([1.0, 2.0].map(|third| start + (end - start) * third / 3.0));
    }
    if bounds.is_empty() || requests.is_empty() || run.recording.sampled > 0 {
        return String::new();
    }
    bounds.push(start);
    bounds.sort_by(f64::total_cmp);
    bounds.dedup();
    bounds.truncate(MAX_ROWS);
    bounds.push(end);
    let count_before =
        |time: f64| requests.partition_point(|request| request.arrived.as_secs() < time);
    let harms = harmed_start_times(run);
    let mut heading = vec!["", "requests", "failed"];
    heading.extend(harms.iter().map(|(name, _)| *name));
    let mut table = Table::new(1..heading.len() + 2);
    heading.extend(["mean", "slowest", "failures", "faults"]);
    table.add_row(&heading);
    for (&from, &to) in bounds.iter().zip(&bounds[1..]) {
        let active = faults.iter().filter(|fault| fault.from.max(from) < fault.to.min(to));
        let labels: Vec<_> = active.map(|fault| fault.label.as_str()).collect();
        let mut cells = vec![time_range(from, to)];
        cells.extend(statistics(run, &requests[count_before(from)..count_before(to)]));
        let harm_counts = harms.iter().map(|(_, times)| {
            let count = times.iter().filter(|time| (from..to).contains(*time)).count();
            Unit::Count.print(count as f64)
        });
        cells.splice(3..3, harm_counts);
        cells.push(match labels.len() {
            0 => "-".to_owned(),
            1..=3 => labels.join("; "),
            count => format!("{count} faults"),
        });
        table.add_row(&cells.iter().map(String::as_str).collect::<Vec<_>>());
    }
    table.text()
}

/// The heading of each harm that occurred, with the start times of the requests that it affected.
fn harmed_start_times(run: &Run) -> Vec<(&'static str, Vec<f64>)> {
    let (facts, mut columns) = (Facts::new(&run.plan, &run.recording), Vec::new());
    for (harm, heading) in HARM_COLUMNS {
        if harm.metric().and_then(|id| value(&run.summary, id)) > Some(0.0) {
            let ids: BTreeSet<_> =
                harm.parts(&facts).iter().filter_map(|part| part.witness.request).collect();
            let requests = ids.iter().filter_map(|id| run.recording.operations.get(*id as usize));
            let times: Vec<_> = requests.map(|request| request.arrived.as_secs()).collect();
            columns.extend((!times.is_empty()).then_some((heading, times)));
        }
    }
    columns
}

fn time_range(from: f64, to: f64) -> String {
    let digits = (2..=9_usize)
        .find(|&digits| format!("{from:.digits$}") != format!("{to:.digits$}"))
        .unwrap_or(2);
    format!("{from:.digits$} to {to:.digits$} s")
}

/// The numbers of requests and failures, the mean and the maximum latency, and the time range in which the failed requests started.
fn statistics(run: &Run, requests: &[ClientRequest]) -> [String; 5] {
    let latencies =
        requests.iter().map(|request| request.latency_until(run.recording.end).as_secs());
    let slowest = latencies.clone().reduce(f64::max);
    let mean = slowest.map(|_| latencies.sum::<f64>() / requests.len() as f64);
    let failed =
        requests.iter().filter(|request| request.outcome.is_some() && !request.is_success());
    let failure_times: Vec<_> = failed.map(|request| request.arrived.as_secs()).collect();
    let failure_count = Unit::Count.print(failure_times.len() as f64);
    [
        Some(Unit::Count.print(requests.len() as f64)),
        Some(match requests.iter().filter(|request| request.outcome.is_none()).count() {
            0 => failure_count,
            count => format!("{failure_count} (+{count} unfinished)"),
        }),
        mean.map(|seconds| Unit::Seconds.print(seconds)),
        slowest.map(|seconds| Unit::Seconds.print(seconds)),
        failure_times
            .first()
            .zip(failure_times.last())
            .map(|(first, last)| time_range(*first, *last)),
    ]
    .map(|cell| cell.unwrap_or_else(|| "-".to_owned()))
}
