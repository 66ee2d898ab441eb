//! Request rates of entry points, corrected for sampling.

use super::graph::{EndpointId, Graph, group_visits};
use super::statistics::SortedSamples;
use crate::system_import::traces::{VisitId, Visits};

/// A gap between traces that exceeds this many nanoseconds is a pause between recordings, unless such gaps are typical for the traces.
const MIN_PAUSE: u64 = 60_000_000_000;

/// The request rate, per second, that is assumed if all traces start at the same time.
const ASSUMED_RATE: f64 = 1.0;

/// Maximum number of entry points of a model; rarer ones are left out.
const MAX_ENTRIES: usize = 100;

/// An endpoint that receives requests from outside.
#[derive(Debug)]
pub(crate) struct EntryPoint {
    pub(crate) endpoint: EndpointId,
    pub(crate) roots: Vec<VisitId>,
    /// Requests per second.
    pub(crate) rate: f64,
}

#[derive(Debug)]
pub(crate) struct Load {
    /// The entry points, most frequent first.
    pub(crate) entry_points: Vec<EntryPoint>,
    /// The number of entry points that were left out.
    pub(crate) omitted_entry_count: usize,
    /// The number of pauses between recordings, which do not count towards the rates.
    pub(crate) pause_count: usize,
    /// False if the traces do not span any time.
    pub(crate) is_measured: bool,
    /// True if some trace states its sampling probability.
    pub(crate) knows_sampling: bool,
}

/// The times between successive traces, without the pauses between recordings.
pub(super) fn interarrival_times(mut starts: Vec<u64>) -> Vec<u64> {
    starts.sort_unstable();
    let mut gaps: Vec<_> = starts.windows(2).map(|pair| pair[1] - pair[0]).collect();
    let median_gap = SortedSamples::of(gaps.iter().copied()).quantile(0.5);
    gaps.retain(|gap| *gap <= MIN_PAUSE.max(median_gap.saturating_mul(30)));
    gaps
}

impl Load {
    /// Estimates the rate of each entry point. `sampling` is the sampling probability of traces that do not state one. `total_rate`, if known, is the
    /// sum of all rates.
    pub(crate) fn new(
        visits: &Visits,
        graph: &Graph,
        sampling: f64,
        total_rate: Option<f64>,
    ) -> Self {
        let starts: Vec<_> = visits.roots().map(|(_, root)| root.start).collect();
        let trace_count = starts.len();
        let gaps = interarrival_times(starts);
        let seconds = gaps.iter().sum::<u64>() as f64 / 1e9;
        let is_measured = seconds > 0.0;
        let trace_rate = if is_measured { gaps.len() as f64 / seconds } else { ASSUMED_RATE };
        let entry = |(endpoint, roots): (EndpointId, Vec<VisitId>)| {
            let weight = |root: &VisitId| {
                1.0 / visits[*root].sampling_probability.map_or(sampling, f64::from)
            };
            let requests: f64 = roots.iter().map(weight).sum();
            EntryPoint { endpoint, roots, rate: trace_rate * requests / trace_count as f64 }
        };
        let entries = group_visits(visits.roots().map(|(id, _)| (id, graph.endpoint_of[id])));
        let mut entries: Vec<_> = entries.into_iter().map(entry).collect();
        let estimated_total: f64 = entries.iter().map(|entry| entry.rate).sum();
        for entry in &mut entries {
            entry.rate *= total_rate.map_or(1.0, |total| total / estimated_total);
        }
        entries.sort_by(|left, right| right.rate.total_cmp(&left.rate));
        let omitted = entries.len().saturating_sub(MAX_ENTRIES);
        entries.truncate(MAX_ENTRIES);
        Self {
            entry_points: entries,
            omitted_entry_count: omitted,
            pause_count: trace_count - 1 - gaps.len(),
            is_measured,
            knows_sampling: visits.roots().any(|(_, root)| root.sampling_probability.is_some()),
        }
    }

    /// Requests per second at all entry points.
    pub(crate) fn total_rate(&self) -> f64 {
        self.entry_points.iter().map(|entry| entry.rate).sum()
    }
}
