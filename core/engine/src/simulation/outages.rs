//! Random outages: each process fails and recovers independently.
//!
//! ```text
//!       Exp(MTTF)         Exp(MTTR)
//! up -------------> down -----------> up ...      up for MTTF / (MTTF + MTTR) of the time
//! ```
//!
//! Each duration is drawn by process and failure count, so the outage schedule is independent of everything else in the run.

use netsplit_base::luck::{DrawKey, Luck, Purpose, Seed};
use netsplit_base::time::Span;

use super::event::{Event, Outage};
use super::run::Simulation;
use crate::kernel::Class;
use crate::plan::{Outages, Plan, Turns};

impl Simulation {
    /// Schedules the first random outage of each target process.
    pub(super) fn begin_outages(&mut self, fault: u32, processes: &[u32]) {
        for process in processes {
            self.schedule_outage(Outage {
                fault,
                process: *process,
                number: 0,
            });
        }
    }

    /// Starts or ends a random outage of a process.
    pub(super) fn toggle_outage(&mut self, outage: Outage) {
        if !self.faults.apply_outage(outage, &self.plan) {
            return;
        }
        self.recompute_conditions(&[outage.process], &[]);
        self.schedule_outage(Outage {
            number: outage.number + 1,
            ..outage
        });
    }

    fn schedule_outage(&mut self, outage: Outage) {
        if let Some(Turns::Outages(outages)) = self.plan.faults[outage.fault as usize].turns {
            let at = self.now + delay(&self.plan, self.luck, outage, outages);
            self.queue.schedule(at, Class::Fault, Event::Outage(outage));
        }
    }
}

/// The time from a process's previous failure or repair to this one.
fn delay(plan: &Plan, luck: Luck, outage: Outage, outages: Outages) -> Span {
    let entity = plan.shape.processes[outage.process as usize].entity;
    let key = DrawKey::ordinal(u64::from(outages.place) << 32 | u64::from(outage.number));
    outage.after(outages, luck.draw(entity, Purpose::Outage, key).uniform())
}

/// The seconds of the measurement window for which the `outages` of a fault take its fixed targets down, summed over the targets.
pub fn measured_downtime(plan: &Plan, seed: Seed, fault: u32, outages: Outages) -> f64 {
    let (planned, luck) = (&plan.faults[fault as usize], Luck::new(seed));
    let (end, mut seconds) = (planned.to.min(plan.window.1), 0.0);
    for &process in &planned.processes {
        let (mut now, mut number) = (planned.from, 0);
        while now < end {
            let outage = Outage {
                fault,
                process,
                number,
            };
            let next = now + delay(plan, luck, outage, outages);
            if !outage.is_failure() {
                seconds += next.min(end).since(now.max(plan.window.0)).as_secs();
            }
            (now, number) = (next, number + 1);
        }
    }
    seconds
}
