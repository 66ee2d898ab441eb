//! Assumes SLOs that leave the recorded system a margin.

use super::scenario::Fit;
use super::statistics::{Sorted, rounded};
use crate::system_import::traces::VisitId;

/// The availability that is assumed for a recording without errors, in per cent.
const AVAILABILITY: f64 = 99.0;

/// No lower availability is assumed as an SLO, in per cent.
const MIN_AVAILABILITY: f64 = 95.0;

/// Maximum number of entry points that get an SLO of their own.
const MAX_ENTRIES: usize = 5;

impl Fit<'_> {
    pub(super) fn slos(self, latencies: &Sorted) -> Vec<String> {
        let overall = self.availability_slo();
        let entries = self.load.entries.iter().take(MAX_ENTRIES);
        let healthy = entries.filter(|_| overall.is_none()).filter_map(|entry| {
            let name = &self.graph.endpoints[entry.endpoint].id;
            let target = self.target(&entry.roots)?;
            Some(format!("availability of {name} >= {target}%"))
        });
        let mut slos: Vec<_> = healthy.collect();
        if slos.is_empty() {
            let target = overall.unwrap_or(AVAILABILITY);
            slos.push(format!("availability >= {target}%"));
        }
        let slowest = rounded(latencies.quantile(0.99).saturating_mul(2).max(1_000_000));
        slos.push(format!("p99 <= {slowest}"));
        slos
    }

    /// The target for all requests in per cent; `None` if too many of them failed.
    pub(crate) fn availability_slo(self) -> Option<f64> {
        self.target(&self.visits.roots().map(|(id, _)| id).collect::<Vec<_>>())
    }

    fn target(self, roots: &[VisitId]) -> Option<f64> {
        let failed = roots.iter().filter(|id| self.visits[**id].is_error).count();
        let target = (AVAILABILITY - 200.0 * failed as f64 / roots.len() as f64).floor();
        (target >= MIN_AVAILABILITY).then_some(target)
    }
}
