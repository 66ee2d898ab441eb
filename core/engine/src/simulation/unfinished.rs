//! Collects the work that is unfinished when a run ends.

use super::run::Simulation;
use crate::recording::Unfinished;

impl Simulation {
    pub(super) fn unfinished(&self) -> Unfinished {
        let mut unfinished = Unfinished::default();
        for task in self.tasks.values() {
            let node = self.processes[task.process as usize].node;
            unfinished.add_work(task.request.request, node);
        }
        for (index, process) in self.processes.iter().enumerate() {
            let machine = process.machine.as_ref();
            let driver = machine.and_then(|machine| machine.driver.as_ref());
            for request in driver.iter().flat_map(|driver| driver.deferred_requests()) {
                unfinished.add_work(request, process.node);
            }
            if !self.faults.process(index as u32).is_running()
                || driver.is_some_and(|driver| driver.is_recovering())
            {
                unfinished.add_unready(index as u32);
            }
        }
        unfinished
    }
}
