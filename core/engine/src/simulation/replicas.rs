//! Passes inputs to the replica state machines (`state::replica`) and executes their effects.

use std::sync::Arc;

use super::controllers;
use super::event::{Event, ProbeId};
use super::run::Simulation;
use super::state::controller;
use super::state::listings::Unlisted;
use super::state::replica::{Context, Effect, Input};
use crate::driver::Driver;
use crate::kernel::Class;
use crate::packet::Packet;
use crate::vocabulary::CrashCause;

/// Marks the replicas that do not exist yet as down, before the run begins.
pub(super) fn mark_absent_down(run: &mut Simulation) {
    let plan = Arc::clone(&run.plan);
    for process in plan.absent_processes() {
        run.faults.remove_process(process);
        for (_, _, condition) in run.faults.recompute_processes(&[process]) {
            run.apply_to_cpu(process, &condition);
        }
        run.set_listed(process, Unlisted::Absent, false);
        // Skip incarnation 0, in which a driver assumes that it was already running before the run began.
        if let Some(machine) = run.processes.driver_state(process) {
            machine.life = 1;
        }
    }
}

/// Resumes the replicas that were up before the run began.
pub(super) fn resume_initial(run: &mut Simulation) {
    for process in run.processes.ids() {
        if run.processes.replica(process).is_launched() {
            let connected = run.prewarm_pools(process);
            step(run, process, Input::Resume { connected });
        }
    }
}

/// Runs a startup probe.
#[inline(never)]
pub(super) fn probe_startup(run: &mut Simulation, process: u32, starts: u32) {
    let connected = run.has_required_connections(process);
    step(run, process, Input::StartupProbe { starts, connected });
}

/// Runs one step of a replica.
#[inline(never)]
pub(super) fn step(run: &mut Simulation, process: u32, input: Input) {
    let (running, queued, parked) = run.tasks.load_counts(process);
    let process_plan = run.shape.processes[process as usize];
    let first_effect = run.replica_effects.len();
    let refused = run.processes.refuses_connections(process);
    let mut context = Context {
        now: run.now,
        node: &run.settings.nodes[process_plan.node as usize],
        condition: run.faults.process_condition(process),
        up_since: run.processes[process].up_since,
        active_requests: running + queued + parked,
        must_hand_over: run.processes.driver(process).and_then(Driver::must_hand_over),
        rng: run.rng,
        entity: process_plan.entity,
        effects: &mut run.replica_effects,
    };
    run.processes.replicas[process as usize].step(input, &mut context);
    for index in first_effect..run.replica_effects.len() {
        execute_effect(run, process, run.replica_effects[index]);
    }
    let is_relisted =
        run.replica_effects.drain(first_effect..).any(|it| matches!(it, Effect::Publish));
    if is_relisted || refused != run.processes.refuses_connections(process) {
        run.notify_brokers();
    }
}

fn execute_effect(run: &mut Simulation, process: u32, effect: Effect) {
    match effect {
        Effect::Schedule(wait, event) => run.schedule(run.now + wait, event),
        Effect::Observe(what) => run.recorder.observe(run.now, process, what),
        Effect::Status(status) => run.recorder.status(run.now, process, status),
        Effect::Publish => {
            for (reason, applies) in run.processes.replica(process).published_reasons() {
                run.set_listed(process, reason, !applies);
            }
        }
        Effect::Launch => launch(run, process),
        Effect::Remove => {
            run.faults.remove_process(process);
            run.recompute_conditions(&[process], &[]);
        }
        Effect::Start => {
            run.faults.start_process(process);
            run.recompute_conditions(&[process], &[]);
        }
        Effect::Stop => {
            run.faults.stop_process(process);
            run.recompute_conditions(&[process], &[]);
        }
        Effect::EndPauses => run.faults.end_pauses(process),
        Effect::Initialise => {
            run.close_lost_connections(process);
            run.start_health_checks(process);
        }
        Effect::OpenConnections => run.start_pools(process),
        Effect::CloseConnections => run.drop_connections_of(process, true),
        Effect::Register => run.with_driver(process, |driver, run| driver.ready(run)),
        Effect::Deregister => run.with_driver(process, |driver, run| driver.deregister(run)),
        Effect::LeaveGroup => run.with_driver(process, |driver, run| driver.exit(run)),
        Effect::SendProbe(id, endpoint) => {
            let request = id.request(run.shape.processes[process as usize].entity);
            run.accept_health_check(process, request, endpoint);
        }
        Effect::NotifyControllers => {
            for position in 0..run.deployments.watchers(process).len() {
                let index = run.deployments.watchers(process)[position];
                controllers::step(run, index, controller::Input::ReplicaChanged);
            }
        }
    }
}

fn launch(run: &mut Simulation, process: u32) {
    let deployment = run.plan.deployment_of(run.processes[process].node);
    let release_index = run.processes.replica(process).version().checked_sub(1);
    let release = deployment
        .zip(release_index)
        .map(|(deployment, index)| &deployment.releases[index as usize]);
    run.faults.add_process(process, release);
    run.recompute_conditions(&[process], &[]);
    let condition = run.faults.process_condition(process);
    if !condition.is_running() {
        run.recorder.status(run.now, process, condition.status());
    }
}

impl Simulation {
    /// Crashes a process at this instant, once the current event has been handled.
    pub(super) fn schedule_crash(&mut self, process: u32, cause: CrashCause) {
        let starts = self.processes.replica(process).start_stop_count();
        let crash = Event::Crash { process, starts, cause };
        self.queue.schedule(self.now, Class::Fault, crash);
    }

    /// Handles the response to an HTTP probe. The result is deferred to an event, so that a process is never killed in the middle of finishing a task.
    #[cold]
    pub(super) fn receive_probe_response(&mut self, packet: Packet) {
        if let Some(result) = ProbeId::result_event(&packet, &self.processes.replicas) {
            self.schedule(self.now, result);
        }
    }
}
