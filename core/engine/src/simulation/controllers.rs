//! Passes faults, timers and metrics to the deployment controllers (`state::controller`) and executes their effects.

use std::sync::Arc;

use netsplit_base::time::Span;
use netsplit_machines::traffic::RolloutSettings;

use super::event::{ControllerTimer, DeploymentEvent, Event};
use super::replicas;
use super::run::Simulation;
use super::state::controller::{Context, Controller, Effect, Input};
use super::state::replica;
use crate::plan::{Plan, Rollout};
use crate::vocabulary::{Observed, Outcome, ReportName};

/// Schedules the first step of each autoscaler.
pub(super) fn start_autoscalers(run: &mut Simulation) {
    for index in 0..run.plan.deployments.len() {
        if let Some(settings) = run.plan.deployments[index].autoscale {
            schedule_timer(run, index as u32, settings.period, ControllerTimer::Autoscale);
        }
    }
}

/// Converts a scaling or release fault to `(controller index, controller input)`; `None` for any other fault.
pub(super) fn input_for_fault(plan: &Plan, fault: u32) -> Option<(u32, Input<'static>)> {
    (0..).zip(&plan.deployments).find_map(|(index, deployment)| {
        if let Some((_, replicas)) = deployment.scales.iter().find(|(trigger, _)| *trigger == fault)
        {
            return Some((index, Input::Scale(*replicas)));
        }
        let (version, release) =
            (1..).zip(&deployment.releases).find(|(_, release)| release.fault == fault)?;
        let settings = release.settings;
        let boot = release.boot;
        Some((index, Input::Release { version, settings, boot }))
    })
}

/// Starts a controller for the rollout of a target that is not a whole service.
pub(super) fn start_target_rollout(run: &mut Simulation, rollout: Rollout, target: &[u32]) {
    let mut processes = run.plan.settings[0].without_monitors(&run.shape, target);
    processes.retain(|process| run.processes.replica(*process).is_live());
    let mut controller = Controller::new(&processes, None);
    if rollout.is_serial && processes.len() > 1 {
        controller.restart_serially();
    }
    let index = run.deployments.add(controller, &run.plan);
    let release = Input::Release {
        version: 1,
        settings: RolloutSettings::in_place(rollout.serve),
        boot: rollout.boot,
    };
    step(run, index, release);
}

/// Passes an expired timer to its controller or replica.
#[inline(never)]
pub(super) fn on_timer(run: &mut Simulation, event: DeploymentEvent) {
    match event {
        DeploymentEvent::Replica(process, timer) => {
            replicas::step(run, process, replica::Input::Timer(timer));
        }
        DeploymentEvent::Controller(index, timer) => match timer {
            ControllerTimer::Reconcile => step(run, index, Input::Reconcile),
            ControllerTimer::Analyse(version) => step(run, index, Input::Analyse(version)),
            ControllerTimer::Autoscale => sample_autoscaler_metric(run, index),
        },
    }
}

/// Runs one step of a controller.
pub(super) fn step(run: &mut Simulation, index: u32, input: Input<'_>) {
    let first_effect = run.deployments.effects.len();
    let mut context = Context {
        now: run.now,
        replicas: &run.processes.replicas,
        faults: &run.faults,
        effects: &mut run.deployments.effects,
    };
    run.deployments.controllers[index as usize].step(input, &mut context);
    for position in first_effect..run.deployments.effects.len() {
        execute_effect(run, index, run.deployments.effects[position]);
    }
    run.deployments.effects.truncate(first_effect);
}

fn execute_effect(run: &mut Simulation, index: u32, effect: Effect) {
    match effect {
        Effect::Command(process, input) => {
            if let replica::Input::Create { version, .. } = input
                && !run.plan.deployments[index as usize].releases.is_empty()
            {
                let report = (ReportName::Version, u64::from(version) + 1);
                run.recorder.report(run.now, process, &[report]);
            }
            replicas::step(run, process, input);
        }
        Effect::Schedule(wait, timer) => schedule_timer(run, index, wait, timer),
        Effect::Observe(change) => {
            let node = run.plan.deployments[index as usize].node;
            let first_process = run.shape.topology.nodes[node as usize].first;
            run.recorder.observe(run.now, first_process, Observed::Deployment(change));
        }
        Effect::Retire => run.deployments.stop_notifying(index),
    }
}

fn schedule_timer(run: &mut Simulation, index: u32, delay: Span, timer: ControllerTimer) {
    let event = DeploymentEvent::Controller(index, timer);
    run.schedule(run.now + delay, Event::Deployment(event));
}

/// Measures the metric of an autoscaler, and schedules the next sample.
fn sample_autoscaler_metric(run: &mut Simulation, index: u32) {
    let plan = Arc::clone(&run.plan);
    let deployment = &plan.deployments[index as usize];
    let Some(period) = deployment.autoscale.map(|settings| settings.period) else {
        return;
    };
    if let Some(target) = deployment.target_lag {
        if let Some(lag) = run.processes.consumer_lag(deployment.node, &run.shape, &run.faults) {
            step(run, index, Input::Lag(lag as f64 / f64::from(target)));
        }
    } else {
        let node = &run.settings.nodes[deployment.node as usize];
        let threads = node.pool.slots.map_or(f64::INFINITY, f64::from);
        let requested_cpu_secs = node.cpu.map_or(threads, |cpu| cpu.request) * period.as_secs();
        let processes = plan.shape.topology.nodes[deployment.node as usize].processes();
        let cpu_times: &Vec<_> = &processes.map(|process| run.cpu_time(process)).collect();
        step(run, index, Input::Usage { totals: cpu_times, requested: requested_cpu_secs });
    }
    schedule_timer(run, index, period, ControllerTimer::Autoscale);
}

impl Simulation {
    /// Counts a finished attempt towards a rollout's error-rate analysis. Outcomes are taken at the caller, so they include timeouts and refused
    /// connections.
    #[inline(never)]
    pub(super) fn record_rollout_outcome(&mut self, route: u16, callee: u32, outcome: Outcome) {
        let node = self.shape.routes[route as usize].to;
        let process = self.shape.topology.nodes[node as usize].first + callee;
        if let Some(&controller) = self.deployments.watchers(process).first()
            && let Some(version) = self.processes.replica(process).serving_version()
        {
            self.deployments.controllers[controller as usize]
                .record_attempt(version, !outcome.is_sound());
        }
    }
}
