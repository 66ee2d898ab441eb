//! The driver of a service registry.

use std::convert::Infallible;
use std::ops::Range;

use netsplit_base::time::Span;
use netsplit_engine::driver::{Driver, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{Observed, Outcome, ReportName};
use netsplit_machines::detection::{FixedTimeout, HeartbeatMonitor, MemberStatus, Output, TimerId};
use netsplit_machines::traffic::InstanceSet;

use super::plan::Settings;

/// The driver of a service registry.
#[derive(Clone)]
pub(super) struct RegistryDriver {
    /// The node index and processes of each service that registers here.
    services: Vec<(u32, Range<u32>)>,
    /// All processes that register here.
    processes: Vec<u32>,
    /// The heartbeat monitor, indexed like `processes`.
    heartbeat_monitor: HeartbeatMonitor<FixedTimeout>,
    /// The incarnation: the number of crashes so far.
    life: u32,
}

/// Number of low bits of a timer number that hold its purpose. The higher bits hold the incarnation.
const PURPOSE_BITS: u32 = 16;

impl RegistryDriver {
    pub(super) fn new(settings: &Settings) -> Self {
        let services = settings.services.clone();
        let processes: Vec<_> =
            services.iter().flat_map(|(_, processes)| processes.clone()).collect();
        let mut heartbeat_monitor =
            HeartbeatMonitor::new(Span::ZERO, settings.ttl, processes.len() as u32);
        for process in &settings.initially_absent {
            if let Ok(index) = processes.binary_search(process) {
                heartbeat_monitor.left::<Infallible>(index as u32, &mut Vec::new());
            }
        }
        Self { heartbeat_monitor, services, processes, life: 0 }
    }

    /// The registered instances of a service, by replica number.
    fn registered_instances(&self, service: u32) -> InstanceSet {
        let entry = self.services.iter().find(|&&(node, _)| node == service);
        let instances = entry.map_or(0..0, |(_, processes)| processes.clone()).zip(0..);
        let listed_instances = instances.filter(|(process, _)| self.is_listed(*process));
        listed_instances.map(|(_, index)| index).collect()
    }

    fn is_listed(&self, process: u32) -> bool {
        let index = self.processes.binary_search(&process);
        index.is_ok_and(|index| self.heartbeat_monitor.opinion(index as u32) == MemberStatus::Up)
    }

    fn execute_outputs(&mut self, outputs: Vec<Output<Infallible>>, run: &mut dyn Runtime) {
        for output in outputs {
            match output {
                Output::Wake { wake, min, max } => {
                    let key = TimerKey {
                        timer: self.life << PURPOSE_BITS | wake.reason,
                        setting: wake.setting,
                    };
                    run.set_timer(key, min, max);
                }
                Output::Thinks { of, opinion } => {
                    let process = self.processes[of as usize];
                    run.observe(Observed::Thinks { of: process, opinion });
                    self.report_listed_count(run);
                }
                Output::Send { message, .. } => match message {},
            }
        }
    }

    fn report_listed_count(&self, run: &mut dyn Runtime) {
        let listed_processes = self.processes.iter().filter(|process| self.is_listed(**process));
        run.report(&[(ReportName::Listed, listed_processes.count() as u64)]);
    }
}

impl Driver for RegistryDriver {
    /// Registrations survive a crash, and their TTLs restart.
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        self.life = incarnation;
        let mut outputs = Vec::new();
        let indices = 0..self.processes.len() as u32;
        self.heartbeat_monitor.go_on(run.monotonic_now(), indices, &mut outputs);
        self.execute_outputs(outputs, run);
        self.report_listed_count(run);
    }

    /// A write is a heartbeat or a deregistration, and its key identifies the process. A read looks up the instances of a service, and its key
    /// identifies the service.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if !request.verb.mutates() {
            return run.reply_with_instances(task, self.registered_instances(request.key));
        }
        run.reply(task, Outcome::Success, 0);
        if let Ok(index) = self.processes.binary_search(&request.key) {
            let mut outputs = Vec::new();
            if request.payload() == Payload::Leave {
                self.heartbeat_monitor.left(index as u32, &mut outputs);
            } else {
                self.heartbeat_monitor.heard(run.monotonic_now(), index as u32, &mut outputs);
            }
            self.execute_outputs(outputs, run);
        }
    }

    fn receive(&mut self, _: u32, _: &Packet, _: PayloadHandle, _: &mut dyn Runtime) {}

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        // Ignore timers from before a crash.
        if key.timer >> PURPOSE_BITS == self.life {
            let wake =
                TimerId { reason: key.timer & ((1 << PURPOSE_BITS) - 1), setting: key.setting };
            let mut outputs = Vec::new();
            self.heartbeat_monitor.woken(run.monotonic_now(), wake, &mut outputs);
            self.execute_outputs(outputs, run);
        }
    }

    fn synced(&mut self, _: &mut dyn Runtime) {}

    /// Starts a new incarnation, which invalidates the running timers.
    fn crash(&mut self, _: &mut dyn Runtime) {
        self.life += 1;
    }

    fn lose_disk(&mut self) {}

    fn records(&self) -> u64 {
        0
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<Settings>() {
            self.heartbeat_monitor.configure(Span::ZERO, settings.ttl);
        }
    }
}
