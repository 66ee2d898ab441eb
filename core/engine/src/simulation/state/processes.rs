//! All processes of a run, and their drivers.

use std::ops::{Index, IndexMut, Range};

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;

use super::faults::Faults;
use super::process::{DriverState, Process};
use super::replica::Replica;
use super::tasks::Tasks;
use crate::driver::Driver;
use crate::payload_store::PayloadStore;
use crate::plan::{Plan, Settings, Shape};
use crate::recording::{Recorder, Unfinished};

/// The processes, indexed by their number.
#[derive(Clone)]
pub(crate) struct Processes {
    by_id: Vec<Process>,
    /// The lifecycle of each process.
    pub(crate) replicas: Vec<Replica>,
    /// Total number of records on all disks.
    disk_records: u64,
}

impl Processes {
    pub(crate) fn new(plan: &Plan) -> Self {
        let ids = 0..plan.shape.processes.len() as u32;
        let epoch = plan.clock_epoch();
        Self {
            by_id: ids.clone().map(|id| Process::new(plan, id, epoch)).collect(),
            replicas: ids.map(|id| Replica::new(plan, id)).collect(),
            disk_records: 0,
        }
    }

    /// See [`Driver::reattach`].
    pub(crate) fn reattach_drivers(&mut self, storage: &mut PayloadStore) {
        for process in &mut self.by_id {
            if let Some(DriverState { driver: Some(driver), .. }) = &mut process.driver_state {
                driver.reattach(process.node, storage);
            }
        }
    }

    pub(crate) fn ids(&self) -> Range<u32> {
        0..self.by_id.len() as u32
    }

    pub(crate) fn disk_records(&self) -> u64 {
        self.disk_records
    }

    /// The time on the monotonic clock of a process's host.
    #[inline]
    pub(crate) fn local_now(&self, process: u32, now: Instant) -> Instant {
        self[process].monotonic_clock.shows(now)
    }

    #[inline]
    pub(crate) fn replica(&self, process: u32) -> &Replica {
        &self.replicas[process as usize]
    }

    /// True if a process runs but is not ready.
    #[inline]
    pub(crate) fn is_starting(&self, process: u32) -> bool {
        self.replica(process).is_starting()
    }

    /// True if a process runs but does not listen, because it is starting or draining.
    #[inline]
    pub(crate) fn refuses_connections(&self, process: u32) -> bool {
        self.replica(process).refuses_connections()
    }

    #[inline]
    pub(crate) fn driver_state(&mut self, process: u32) -> Option<&mut DriverState> {
        self[process].driver_state.as_mut()
    }

    pub(crate) fn driver(&self, process: u32) -> Option<&dyn Driver> {
        self[process].driver_state.as_ref()?.driver.as_deref()
    }

    /// Temporarily removes a process's driver so that it can run a step. Restore it with [`Self::put_driver`].
    #[inline]
    pub(crate) fn take_driver(&mut self, process: u32) -> Option<Box<dyn Driver>> {
        self.driver_state(process)?.driver.take()
    }

    /// Restores a driver after a step, and updates the total count of disk records.
    #[inline]
    pub(crate) fn put_driver(&mut self, process: u32, driver: Box<dyn Driver>) {
        if let Some(machine) = &mut self.by_id[process as usize].driver_state {
            self.disk_records -= machine.disk_records;
            machine.disk_records = driver.records();
            self.disk_records += machine.disk_records;
            machine.driver = Some(driver);
        }
    }

    /// Passes new settings to the drivers.
    pub(crate) fn configure(&mut self, settings: &Settings) {
        for process in &mut self.by_id {
            let settings = &settings.nodes[process.node as usize];
            let driver = process.driver_state.as_mut().and_then(|machine| machine.driver.as_mut());
            if let (Some(driver), Some(machine)) = (driver, &settings.machine) {
                driver.configure(&**machine);
            }
        }
    }

    /// The replica that the caller's driver picks for a call, if any.
    pub(crate) fn driver_chosen_callee(
        &self,
        process: u32,
        route: u16,
        key: u32,
        value: u32,
    ) -> Option<u32> {
        self.driver(process)?.callee(route, key, value)
    }

    /// The running process among `replicas` that leads the latest term.
    pub(crate) fn leader(
        &self,
        replicas: impl Iterator<Item = u32>,
        faults: &Faults,
    ) -> Option<u32> {
        let running_replicas =
            replicas.filter(|process| faults.process_condition(*process).is_running());
        let leaders =
            running_replicas.filter_map(|process| Some((self.driver(process)?.leads()?, process)));
        leaders.max().map(|(_, process)| process)
    }

    /// The total consumer lag of a node over all its brokers; `None` if any broker has no leader to report the lag.
    pub(crate) fn consumer_lag(&self, node: u16, shape: &Shape, faults: &Faults) -> Option<u64> {
        let mut total_lag = 0;
        for (route, route_plan) in (0..).zip(&shape.routes).filter(|(_, route)| route.to == node) {
            let callers = shape.topology.nodes[route_plan.from as usize].processes();
            let lag = |process| self.driver(process)?.consumer_lag(route);
            if lag(callers.start).is_some() {
                total_lag += lag(self.leader(callers, faults)?)?;
            }
        }
        Some(total_lag)
    }

    /// Records the work that drivers have in progress when the run ends.
    pub(crate) fn record_open_work(&self, end: Instant, recorder: &mut Recorder) {
        for process in self.ids() {
            for arrived in self.driver(process).map_or_else(Vec::new, Driver::under_way) {
                recorder.still_inside(end, process, arrived);
            }
        }
    }

    /// Collects the unfinished work and the processes that are not ready when the run ends.
    pub(crate) fn collect_unfinished(&self, tasks: &Tasks, faults: &Faults) -> Unfinished {
        let mut unfinished = Unfinished::default();
        for task in tasks.values() {
            unfinished.add_work(task.request.request, self[task.process].node);
        }
        for process in self.ids() {
            let driver = self.driver(process);
            for request in driver.into_iter().flat_map(Driver::deferred_requests) {
                unfinished.add_work(request, self[process].node);
            }
            unfinished.add_events(process, driver.map_or_else(Vec::new, Driver::stored_events));
            if !faults.process_condition(process).is_running()
                || driver.is_some_and(Driver::is_recovering)
            {
                unfinished.add_unready(process);
            }
        }
        unfinished
    }

    /// The commits that each node stores when the run ends, from the first of its drivers that reports them.
    pub(crate) fn stored_commits(&self) -> SortedMap<u16, Vec<(u32, u32, u32)>> {
        let mut by_node = SortedMap::new();
        for process in self.ids() {
            let node = self[process].node;
            if !by_node.contains_key(&node) {
                let commits = self.driver(process).and_then(Driver::stored_commits);
                by_node.extend(commits.map(|commits| (node, commits)));
            }
        }
        by_node
    }
}

impl Index<u32> for Processes {
    type Output = Process;

    #[inline]
    fn index(&self, process: u32) -> &Process {
        &self.by_id[process as usize]
    }
}

impl IndexMut<u32> for Processes {
    #[inline]
    fn index_mut(&mut self, process: u32) -> &mut Process {
        &mut self.by_id[process as usize]
    }
}
