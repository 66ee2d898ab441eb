//! Request rates of entry points, corrected for sampling.

use super::graph::{EndpointId, Graph, group};
use super::statistics::Sorted;
use crate::system_import::traces::{VisitId, Visits};

/// A longer gap between traces separates two recordings, in nanoseconds, unless traces are that rare anyway.
const MIN_PAUSE: u64 = 60_000_000_000;

/// The rate that is assumed if all traces start at the same time, per second.
const ASSUMED_RATE: f64 = 1.0;

/// Maximum number of entry points of a model; rarer ones are left out.
const MAX_ENTRIES: usize = 100;

/// An endpoint that receives requests from outside.
#[derive(Debug)]
pub(crate) struct Entry {
    pub(crate) endpoint: EndpointId,
    pub(crate) roots: Vec<VisitId>,
    /// Requests per second.
    pub(crate) rate: f64,
}

#[derive(Debug)]
pub(crate) struct Load {
    /// The entry points, most frequent first.
    pub(crate) entries: Vec<Entry>,
    /// The number of entry points that were left out.
    pub(crate) omitted: usize,
    /// The number of pauses between recordings, which do not count towards the rates.
    pub(crate) pauses: usize,
    /// False if the traces do not span any time.
    pub(crate) is_measured: bool,
    /// True if some trace states its sampling probability.
    pub(crate) knows_sampling: bool,
}

/// The times between successive traces, without the pauses between recordings.
pub(super) fn gaps(mut starts: Vec<u64>) -> Vec<u64> {
    starts.sort_unstable();
    let mut gaps: Vec<_> = starts.windows(2).map(|pair| pair[1] - pair[0]).collect();
    let usual = Sorted::of(gaps.iter().copied()).quantile(0.5);
    gaps.retain(|gap| *gap <= MIN_PAUSE.max(usual.saturating_mul(30)));
    gaps
}

impl Load {
    /// `sampling` is the probability for traces that do not state one. `total` is the sum of the rates, if it is known.
    pub(crate) fn new(visits: &Visits, graph: &Graph, sampling: f64, total: Option<f64>) -> Self {
        let starts: Vec<_> = visits.roots().map(|(_, root)| root.start).collect();
        let (traces, gaps) = (starts.len(), gaps(starts));
        let seconds = gaps.iter().sum::<u64>() as f64 / 1e9;
        let is_measured = seconds > 0.0;
        let traced = if is_measured {
            gaps.len() as f64 / seconds
        } else {
            ASSUMED_RATE
        };
        let entry = |(endpoint, roots): (EndpointId, Vec<VisitId>)| {
            let weight = |root: &VisitId| 1.0 / visits[*root].sampling.map_or(sampling, f64::from);
            let requests: f64 = roots.iter().map(weight).sum();
            Entry {
                endpoint,
                roots,
                rate: traced * requests / traces as f64,
            }
        };
        let entries = group(visits.roots().map(|(id, _)| (id, graph.endpoint_of[id])));
        let mut entries: Vec<_> = entries.into_iter().map(entry).collect();
        let sum: f64 = entries.iter().map(|entry| entry.rate).sum();
        for entry in &mut entries {
            entry.rate *= total.map_or(1.0, |total| total / sum);
        }
        entries.sort_by(|left, right| right.rate.total_cmp(&left.rate));
        let omitted = entries.len().saturating_sub(MAX_ENTRIES);
        entries.truncate(MAX_ENTRIES);
        Self {
            entries,
            omitted,
            pauses: traces - 1 - gaps.len(),
            is_measured,
            knows_sampling: visits.roots().any(|(_, root)| root.sampling.is_some()),
        }
    }

    /// Requests per second at all entry points.
    pub(crate) fn rate(&self) -> f64 {
        self.entries.iter().map(|entry| entry.rate).sum()
    }
}
