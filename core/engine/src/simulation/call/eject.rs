//! Outlier ejection: single processes of a callee that keep failing are left out for a time.

use crate::simulation::run::Simulation;
use crate::vocabulary::{Observed, Outcome};

impl Simulation {
    /// The processes of the callee that a caller passes over: the one at which its last attempt failed, those left out, and those that it does not know.
    pub(super) fn passed_over(&mut self, process: u32, route: u16, last: Option<u32>) -> Vec<u32> {
        let now = self.local_now(process);
        let unlisted = self.unlisted(process, route);
        let mut all = unlisted.clone();
        let out = self.policies.ejection(&self.settings, process, route);
        for left_out in out.map_or(&[][..], |own| own.out(now)).iter().chain(&last) {
            if let Err(place) = all.binary_search(left_out) {
                all.insert(place, *left_out);
            }
        }
        let endpoints = self.shape.routes[route as usize].endpoints;
        let count = (endpoints.1 - endpoints.0) as usize;
        if all.len() >= count {
            // Rather once more to the last one than to one that is left out.
            all.retain(|process| Some(*process) != last || unlisted.contains(process));
        }
        // And rather to one that is left out than to one that is not there.
        if all.len() >= count { unlisted } else { all }
    }

    /// An attempt at a process of the callee has ended.
    pub(super) fn note_health(&mut self, caller: (u32, u16, u32), callee: u32, outcome: Outcome) {
        let (process, route, _) = caller;
        let now = self.local_now(process);
        // Whoever does not lead is well.
        let is_well = outcome.is_sound() || outcome == Outcome::NotLeader;
        let lasts = self
            .policies
            .ejection(&self.settings, process, route)
            .and_then(|own| own.ended(now, callee, is_well));
        if let Some(lasts) = lasts {
            let node = self.shape.routes[route as usize].to;
            let callee = self.shape.topology.nodes[node as usize].first + callee;
            let what = Observed::Ejected { callee, lasts };
            self.recorder.observe(self.now, process, what);
        }
    }
}
