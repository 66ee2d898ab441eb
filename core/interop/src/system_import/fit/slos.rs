//! Generates SLOs that the recorded system meets with some margin.

use super::scenario::TraceFit;
use super::statistics::{SortedSamples, rounded_span};
use crate::system_import::traces::VisitId;

/// The availability that is assumed for a recording without errors, in per cent.
const DEFAULT_AVAILABILITY: f64 = 99.0;

/// The lowest availability target that is generated, in per cent.
const MIN_AVAILABILITY: f64 = 95.0;

/// Maximum number of entry points that get an SLO of their own.
const MAX_ENTRIES: usize = 5;

impl TraceFit<'_> {
    pub(super) fn slos(self, latencies: &SortedSamples) -> Vec<String> {
        let overall_target = self.availability_slo();
        let entries = self.load.entry_points.iter().take(MAX_ENTRIES);
        let entry_slos = entries.filter(|_| overall_target.is_none()).filter_map(|entry| {
            let name = &self.graph.endpoints[entry.endpoint].id;
            let target = self.availability_target(&entry.roots)?;
            Some(format!("availability of {name} >= {target}%"))
        });
        let mut slos: Vec<_> = entry_slos.collect();
        if slos.is_empty() {
            let target = overall_target.unwrap_or(DEFAULT_AVAILABILITY);
            slos.push(format!("availability >= {target}%"));
        }
        let p99_limit = rounded_span(latencies.quantile(0.99).saturating_mul(2).max(1_000_000));
        slos.push(format!("p99 <= {p99_limit}"));
        slos
    }

    /// The availability target for all requests, in per cent; `None` if too many recorded requests failed.
    pub(crate) fn availability_slo(self) -> Option<f64> {
        self.availability_target(&self.visits.roots().map(|(id, _)| id).collect::<Vec<_>>())
    }

    fn availability_target(self, roots: &[VisitId]) -> Option<f64> {
        let error_count = roots.iter().filter(|id| self.visits[**id].is_error).count();
        let target =
            (DEFAULT_AVAILABILITY - 200.0 * error_count as f64 / roots.len() as f64).floor();
        (target >= MIN_AVAILABILITY).then_some(target)
    }
}
