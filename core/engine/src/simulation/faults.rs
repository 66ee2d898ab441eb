//! Starts and ends faults: recomputes the conditions of their targets and applies the changes.

use std::sync::Arc;

use netsplit_base::time::Instant;

use super::event::Event;
use super::run::Simulation;
use super::state::faults::Targets;
use super::state::replica::Input;
use super::state::transport::DeliverySink;
use super::{controllers, replicas};
use crate::kernel::{Class, Effect, ProcessCondition};
use crate::plan::sliders::independent_loss;
use crate::plan::{Change, FaultSchedule};
use crate::recording::TraceEvent;
use crate::vocabulary::Observed;

impl Simulation {
    /// Schedules the plan's faults and settings changes from an instant on.
    pub(super) fn schedule_changes(&mut self, from: Instant) {
        for (at, change) in self.plan.changes.iter().filter(|(at, _)| *at >= from) {
            self.queue.schedule(*at, Class::Fault, Event::Change(*change));
        }
    }

    /// Applies a scheduled change.
    pub(super) fn apply_change(&mut self, change: Change) {
        match change {
            Change::Begin(fault) => self.begin_fault(fault),
            Change::End(fault) => self.end_fault(fault),
            Change::Settings(fault, settings) => self.apply_settings(fault, settings),
        }
    }

    fn begin_fault(&mut self, fault: u32) {
        self.record_fault(fault, true);
        if let Some((index, input)) = controllers::input_for_fault(&self.plan, fault) {
            return controllers::step(self, index, input);
        }
        let targets = self.resolve_targets(fault);
        let planned_fault = &self.plan.faults[fault as usize];
        if let Some(schedule) = planned_fault.turns {
            match schedule {
                FaultSchedule::Outages(_) => self.begin_outages(fault, &targets.processes),
                FaultSchedule::Rollout(settings) => {
                    controllers::start_target_rollout(self, settings, &targets.processes);
                }
            }
        } else if let Some(effect @ Effect::Slow(_)) = planned_fault.effect
            && planned_fault.hits_disk
        {
            self.faults.slow_disks(fault, effect, &targets);
        } else if independent_loss(planned_fault).is_some() {
            self.recompute_conditions(&[], &targets.links);
        } else if let Some(effect) = planned_fault.effect {
            let wipes_disks = planned_fault.wipes_disk();
            self.faults.apply(fault, effect, &targets);
            if let Effect::Errors(_) = effect {
                self.faults.fail_peers(fault, effect, &targets.processes, &self.shape);
            }
            self.recompute_conditions(&targets.processes, &targets.links);
            if effect == Effect::Flush {
                self.flush_drivers(&targets.processes);
            } else if wipes_disks {
                self.wipe_disks(&targets.processes);
            }
        }
        self.faults.activate(fault, targets);
    }

    /// Erases the disks of stopped processes. The observation tells the checks of every store mode that nothing has survived.
    fn wipe_disks(&mut self, processes: &[u32]) {
        for &process in processes {
            if self.settings.has_erasable_disk(&self.shape, process) {
                self.lose_disk(process);
                self.recorder.observe(self.now, process, Observed::Crashed { after: 0 });
            }
        }
    }

    fn flush_drivers(&mut self, processes: &[u32]) {
        for process in processes {
            self.with_driver(*process, |driver, _| driver.flush());
        }
    }

    /// Empties the in-process caches of a process that starts or stops, including their pending loads.
    fn flush_in_process_caches(&mut self, process: u32) {
        let shape = Arc::clone(&self.shape);
        let owner = shape.processes[process as usize];
        let routes = shape.routes_of[owner.node as usize].iter();
        for route in routes.filter(|route| shape.is_in_process(**route)) {
            let node = shape.routes[*route as usize].to;
            let cache = shape.topology.nodes[node as usize].first + owner.replica;
            self.drop_tasks_of(cache, false);
            self.with_driver(cache, |driver, run| driver.crash(run));
        }
    }

    fn end_fault(&mut self, fault: u32) {
        self.record_fault(fault, false);
        if let Some(targets) = self.faults.end(fault) {
            self.recompute_conditions(&targets.processes, &targets.links);
        }
    }

    fn apply_settings(&mut self, fault: u32, settings: u32) {
        self.settings = Arc::clone(&self.plan.settings[settings as usize]);
        self.record_fault(fault, true);
        self.faults.configure(&self.shape, &self.settings);
        self.processes.configure(&self.settings);
        self.policies.reconfigure(&self.settings);
        self.configure_cpus();
        self.notify_drivers_of_settings();
        self.start_queued_tasks();
        self.notify_brokers();
    }

    fn record_fault(&mut self, fault: u32, begins: bool) {
        self.recorder.trace(self.now, TraceEvent::Fault { fault, begins });
    }

    /// Resolves the targets of a starting fault. Leader targets depend on the current leader.
    fn resolve_targets(&mut self, fault: u32) -> Targets {
        let plan = Arc::clone(&self.plan);
        let planned_fault = &plan.faults[fault as usize];
        let mut targets = Targets {
            processes: planned_fault.processes.clone(),
            links: planned_fault.links.clone(),
        };
        if let Some(target) = &planned_fault.dynamic_target {
            let leader_of = |store: u16| {
                let replicas = self.shape.topology.nodes[store as usize].processes();
                self.processes.leader(replicas, &self.faults)
            };
            let resolved_target = target.resolve(&self.shape, fault, leader_of);
            targets.processes.extend(&resolved_target.processes);
            targets.links.extend(&resolved_target.links);
            self.recorder.resolve_target(resolved_target);
        }
        targets
    }

    /// Starts queued tasks, in case new settings have added threads.
    fn start_queued_tasks(&mut self) {
        for process in self.processes.ids() {
            let is_paused = self.faults.process_condition(process).stands_still();
            if !is_paused && !self.shape.is_client(self.processes[process].node) {
                self.assign_free_threads(process);
            }
        }
    }

    /// Recomputes the conditions of processes and links, and applies the differences.
    pub(super) fn recompute_conditions(&mut self, processes: &[u32], links: &[u32]) {
        let condition_changes = self.faults.recompute_processes(processes);
        let healed_links = self.faults.recompute_links(links, &self.shape, &self.settings);
        for (process, old, new) in condition_changes {
            let replica = self.processes.replica(process);
            let node = &self.settings.nodes[self.processes[process].node as usize];
            let status = replica.status(&new, node);
            if replica.status(&old, node) != status && replica.is_launched() {
                self.recorder.status(self.now, process, status);
            }
            self.apply_condition_change(process, old, new);
        }
        let mut out = DeliverySink::new(self.now, &mut self.queue, &mut self.recorder);
        self.transport.release_held(&healed_links, &self.settings, &mut out);
        self.notify_brokers();
    }

    fn apply_condition_change(
        &mut self,
        process: u32,
        old: ProcessCondition,
        new: ProcessCondition,
    ) {
        self.apply_to_cpu(process, &new);
        if old.is_running() != new.is_running() {
            self.flush_in_process_caches(process);
        }
        match (old.is_running(), new.is_running()) {
            (true, false) => self.crash_process(process, !new.host_down),
            (false, true) => {
                self.processes[process].up_since = self.now;
                self.recover_driver(process);
                replicas::step(self, process, Input::Started);
            }
            (true, true) | (false, false) => {}
        }
        if (old.clock_offset, old.clock_rate) != (new.clock_offset, new.clock_rate) {
            let clock_step = new.clock_offset.saturating_sub(old.clock_offset);
            self.processes[process].wall_clock.adjust(self.now, clock_step, new.clock_rate);
        }
        if old.clock_rate != new.clock_rate {
            self.change_clock_rate(process, new.clock_rate);
        }
        match (old.stands_still(), new.stands_still()) {
            (false, true) => self.faults.count_pause(),
            (true, false) => self.resume_process(process),
            (true, true) | (false, false) => {}
        }
    }

    /// Releases the held events of a paused process that has resumed or crashed.
    fn resume_process(&mut self, process: u32) {
        for event in self.faults.resume(process) {
            self.schedule(self.now, event);
        }
        if !self.shape.is_client(self.processes[process].node) {
            self.assign_free_threads(process);
        }
    }

    /// Crashes a process, dropping its volatile state.
    fn crash_process(&mut self, process: u32, host_is_up: bool) {
        self.drop_tasks_of(process, host_is_up);
        self.drop_calls_of(process);
        self.crash_driver(process);
        self.drop_connections_of(process, host_is_up);
        replicas::step(self, process, Input::Exited);
        // Drop the buffered packets last, because the steps above may send more, and a crashed process must not retransmit them.
        self.transport.drop_held_by(process);
    }
}
