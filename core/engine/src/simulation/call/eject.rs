//! Outlier detection: callee instances that keep failing are ejected for a time.

use crate::simulation::run::Simulation;
use crate::vocabulary::{Observed, Outcome};

impl Simulation {
    /// Reports an attempt's outcome to outlier detection.
    pub(super) fn record_health(&mut self, caller: (u32, u16, u32), callee: u32, outcome: Outcome) {
        let (process, route, _) = caller;
        let now = self.local_now(process);
        let is_healthy = !self.settings.routes[route as usize].eject_on.contain(outcome);
        let ejection_duration = self
            .policies
            .outlier_detector((&self.settings, &self.listings), process, route)
            .and_then(|detector| detector.ended(now, callee, is_healthy));
        if let Some(lasts) = ejection_duration {
            let node = self.shape.routes[route as usize].to;
            let callee = self.shape.topology.nodes[node as usize].first + callee;
            let observation = Observed::Ejected { callee, lasts };
            self.recorder.observe(self.now, process, observation);
        }
    }
}
