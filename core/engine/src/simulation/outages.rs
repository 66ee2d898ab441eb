//! Random outages: each process fails and recovers independently.
//!
//! ```text
//!       Exp(MTTF)         Exp(MTTR)
//! up -------------> down -----------> up ...      up for MTTF / (MTTF + MTTR) of the time
//! ```
//!
//! Each duration's random number depends only on the process and its failure count, so nothing else in the run affects the outage schedule.

use netsplit_base::random::{DrawKey, Purpose, Rng, Seed};
use netsplit_base::time::Span;

use super::event::{Event, Outage};
use super::run::Simulation;
use crate::kernel::Class;
use crate::plan::{FaultSchedule, Outages, Plan};

impl Simulation {
    /// Schedules the first random outage of each target process.
    pub(super) fn begin_outages(&mut self, fault: u32, processes: &[u32]) {
        for process in processes {
            self.schedule_outage(Outage { fault, process: *process, number: 0 });
        }
    }

    /// Starts or ends a random outage of a process.
    pub(super) fn toggle_outage(&mut self, outage: Outage) {
        if !self.faults.apply_outage(outage, &self.plan) {
            return;
        }
        self.recompute_conditions(&[outage.process], &[]);
        self.schedule_outage(Outage { number: outage.number + 1, ..outage });
    }

    fn schedule_outage(&mut self, outage: Outage) {
        if let Some(FaultSchedule::Outages(outages)) = self.plan.faults[outage.fault as usize].turns
        {
            let at = self.now + transition_delay(&self.plan, self.rng, outage, outages);
            self.queue.schedule(at, Class::Fault, Event::Outage(outage));
        }
    }
}

/// Samples the time from a process's previous failure or repair until the transition `outage`.
fn transition_delay(plan: &Plan, rng: Rng, outage: Outage, outages: Outages) -> Span {
    let entity = plan.shape.processes[outage.process as usize].entity;
    let key = DrawKey::ordinal(u64::from(outages.place) << 32 | u64::from(outage.number));
    outage.sample_delay(outages, rng.draw(entity, Purpose::Outage, key).uniform())
}

/// The total downtime, in seconds, that a fault's random outages cause within the measurement window. It is summed over the fault's fixed targets.
pub fn measured_downtime(plan: &Plan, seed: Seed, fault: u32, outages: Outages) -> f64 {
    let planned_fault = &plan.faults[fault as usize];
    let rng = Rng::new(seed);
    let end = planned_fault.to.min(plan.window.1);
    let mut downtime_secs = 0.0;
    for &process in &planned_fault.processes {
        let mut now = planned_fault.from;
        let mut number = 0;
        while now < end {
            let outage = Outage { fault, process, number };
            let next_transition = now + transition_delay(plan, rng, outage, outages);
            if !outage.is_failure() {
                downtime_secs += next_transition.min(end).since(now.max(plan.window.0)).as_secs();
            }
            (now, number) = (next_transition, number + 1);
        }
    }
    downtime_secs
}
