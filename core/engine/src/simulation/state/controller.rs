//! The deployment controller, which scales a set of replicas and rolls out new versions. It takes an [`Input`] and returns [`Effect`]s.
//!
//! ```text
//! `set` fault, autoscaler --> desired count --+
//! `rollout` fault, analysis --> version ------+--> reconcile --> create, terminate or replace replicas
//! a replica becomes ready, unready or exits --+
//! ```
//!
//! The controller of a service owns its replicas, like a Deployment. Any other rollout target, such as a store or a zone, gets a
//! controller whose replicas keep their identity, like a `StatefulSet`. A controller runs outside the simulated hosts, so no fault
//! affects it.

use std::cmp::Reverse;

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_machines::traffic::{
    Autoscaler, Deployment, Pod, ReplicaCounts, RolloutSettings, ScalingDecision,
};

use super::faults::Faults;
use super::replica::{self, Replica};
use crate::plan::DeploymentPlan;
use crate::simulation::event::ControllerTimer;
use crate::vocabulary::DeploymentChange;

/// An input of a [`Controller`].
#[derive(Clone, Copy)]
pub(crate) enum Input<'a> {
    /// Sets the desired number of replicas.
    Scale(u32),
    /// Starts a rollout. `boot` is the delay before each new replica's process starts.
    Release {
        version: u32,
        settings: RolloutSettings,
        boot: Span,
    },
    /// The phase or readiness of a replica has changed.
    ReplicaChanged,
    Reconcile,
    /// Checks the error rate of a version, unless a later release has superseded it.
    Analyse(u32),
    /// A sample for the autoscaler: each replica's cumulative CPU time, and the CPU seconds that a replica requests per period.
    Usage {
        totals: &'a [Span],
        requested: f64,
    },
    /// A sample for the autoscaler: the consumer lag, as a multiple of the target lag per replica.
    Lag(f64),
}

/// An action for the simulator.
#[derive(Clone, Copy)]
pub(crate) enum Effect {
    /// Passes an input to the replica of a process.
    Command(u32, replica::Input),
    Schedule(Span, ControllerTimer),
    Observe(DeploymentChange),
    /// The controller has no further work.
    Retire,
}

/// The environment of a controller during one step, and the buffer for its effects.
pub(crate) struct Context<'a> {
    pub(crate) now: Instant,
    /// All replicas, indexed by process.
    pub(crate) replicas: &'a [Replica],
    pub(crate) faults: &'a Faults,
    pub(crate) effects: &'a mut Vec<Effect>,
}

#[derive(Clone)]
struct Member {
    process: u32,
    /// The member's version, in this controller's numbering.
    version: u32,
    /// The member's cumulative CPU time at the autoscaler's last step.
    cpu_time: Span,
}

/// A rollout that restarts one replica at a time, regardless of the other replicas' health.
#[derive(Clone)]
struct SerialRestart {
    /// The process that is restarting.
    current: Option<u32>,
}

#[derive(Clone)]
pub(crate) struct Controller {
    serial_restart: Option<SerialRestart>,
    members: Vec<Member>,
    /// True if the controller creates and removes replicas; false if it only replaces them in place.
    is_owner: bool,
    deployment: Deployment,
    autoscaler: Option<Autoscaler>,
    /// Boot time of the replicas that the latest rollout creates.
    boot_time: Span,
    /// True if the latest rollout starts a replica only after its predecessor has exited.
    is_in_place: bool,
    /// True while a reconciliation is scheduled.
    is_dirty: bool,
}

impl Controller {
    /// Creates a controller for `processes`. With a deployment plan, it can also create and remove them.
    pub(crate) fn new(processes: &[u32], plan: Option<&DeploymentPlan>) -> Self {
        let member = |&process: &u32| Member { process, version: 0, cpu_time: Span::ZERO };
        Self {
            serial_restart: None,
            members: processes.iter().map(member).collect(),
            is_owner: plan.is_some(),
            deployment: Deployment::new(plan.map_or(0, |plan| plan.replicas)),
            autoscaler: plan.and_then(|plan| plan.autoscale).map(Autoscaler::new),
            boot_time: Span::ZERO,
            is_in_place: false,
            is_dirty: false,
        }
    }

    pub(crate) fn restart_serially(&mut self) {
        self.serial_restart = Some(SerialRestart { current: None });
    }

    pub(crate) fn processes(&self) -> impl Iterator<Item = u32> {
        self.members.iter().map(|member| member.process)
    }

    /// Counts a finished attempt for the analysis of a rollout.
    pub(crate) fn record_attempt(&mut self, version: u32, failed: bool) {
        self.deployment.record(version, failed);
    }

    /// Handles an input, and appends the resulting effects to the context.
    pub(crate) fn step(&mut self, input: Input<'_>, cx: &mut Context<'_>) {
        match input {
            Input::Scale(to) => self.scale(to, cx),
            Input::Release { version, settings, boot } => {
                self.deployment.release(version, settings);
                (self.boot_time, self.is_in_place) = (boot, settings.waits_for_exit);
                self.record_change(DeploymentChange::Released { version }, cx);
                self.reconcile_later(cx);
            }
            Input::ReplicaChanged => self.reconcile_later(cx),
            Input::Reconcile => self.reconcile(cx),
            Input::Analyse(version) if version == self.deployment.target() => {
                self.analyse_rollout(cx);
            }
            Input::Analyse(_) => {}
            Input::Usage { totals, requested } => {
                let pods = self.sample_pods(totals, requested, cx);
                let replica_count = self.deployment.desired();
                let autoscaler = self.autoscaler.as_mut();
                let decision =
                    autoscaler.map(|autoscaler| autoscaler.step(cx.now, replica_count, &pods));
                self.autoscale(decision, cx);
            }
            Input::Lag(demand) => {
                let autoscaler = self.autoscaler.as_mut();
                let replica_count = self.deployment.desired();
                let decision = autoscaler
                    .map(|autoscaler| autoscaler.step_external(cx.now, replica_count, demand));
                self.autoscale(decision, cx);
            }
        }
    }

    fn record_change(&self, change: DeploymentChange, cx: &mut Context<'_>) {
        if self.is_owner {
            cx.effects.push(Effect::Observe(change));
        }
    }

    fn scale(&mut self, to: u32, cx: &mut Context<'_>) {
        let from = self.deployment.desired();
        if from != to {
            self.deployment.scale(to);
            self.record_change(DeploymentChange::Scaled { from, to }, cx);
            self.reconcile_later(cx);
        }
    }

    /// Schedules a reconciliation as a separate event, because the simulator may still be updating processes.
    fn reconcile_later(&mut self, cx: &mut Context<'_>) {
        if !std::mem::replace(&mut self.is_dirty, true) {
            cx.effects.push(Effect::Schedule(Span::ZERO, ControllerTimer::Reconcile));
        }
    }

    fn count_replicas(&self, replicas: &[Replica]) -> ReplicaCounts {
        let mut census = ReplicaCounts::default();
        for member in &self.members {
            let replica = &replicas[member.process as usize];
            if !replica.is_live() {
                census.terminating += u32::from(!replica.is_absent());
            } else if member.version == self.deployment.target() {
                census.new += 1;
                census.new_ready += u32::from(replica.is_ready());
            } else {
                census.old += 1;
            }
        }
        census
    }

    fn reconcile(&mut self, cx: &mut Context<'_>) {
        self.is_dirty = false;
        let census = self.count_replicas(cx.replicas);
        if !self.is_owner {
            if census.old == 0 {
                return cx.effects.push(Effect::Retire);
            }
            if let Some(SerialRestart { current }) = self.serial_restart {
                if current.is_none_or(|process| cx.replicas[process as usize].is_ready()) {
                    self.restart_next(cx);
                }
                return;
            }
            self.deployment.scale(census.new + census.old);
        }
        let adjustment = self.deployment.reconcile(census);
        let version = self.deployment.target();
        if adjustment.starts_analysis {
            self.schedule_analysis(cx);
        }
        if adjustment.is_complete {
            self.record_change(DeploymentChange::Completed { version }, cx);
        }
        self.switch_traffic(cx);
        self.stop_replicas(-adjustment.new, true, cx);
        self.stop_replicas(-adjustment.old, false, cx);
        self.create_replicas([adjustment.new, adjustment.old], cx);
    }

    /// Restarts the highest-indexed replica that still runs the old version. If that replica is not ready, the rollout does not wait for it.
    fn restart_next(&mut self, cx: &mut Context<'_>) {
        let target = self.deployment.target();
        let Some(member) = self.members.iter_mut().rfind(|member| member.version != target) else {
            return;
        };
        member.version = target;
        let process = member.process;
        let current = cx.replicas[process as usize].is_ready().then_some(process);
        self.serial_restart = Some(SerialRestart { current });
        let input = replica::Input::Replace { boot: self.boot_time };
        cx.effects.push(Effect::Command(process, input));
        self.reconcile_later(cx);
    }

    /// Keeps traffic away from the idle set of a blue-green deployment.
    fn switch_traffic(&self, cx: &mut Context<'_>) {
        for member in self.members.iter().filter(|_| self.is_owner) {
            let replica = &cx.replicas[member.process as usize];
            let is_idle = !self.deployment.is_active(member.version);
            if replica.is_live() && replica.is_idle() != is_idle {
                let input = replica::Input::SetIdle(is_idle);
                cx.effects.push(Effect::Command(member.process, input));
            }
        }
    }

    /// Stops up to `count` replicas of the new or the old version. Unready replicas go first, then the newest, then the highest-indexed.
    fn stop_replicas(&mut self, count: i64, is_new_version: bool, cx: &mut Context<'_>) {
        if count <= 0 {
            return;
        }
        let target = self.deployment.target();
        let replicas = cx.replicas;
        let replica = |index: usize| &replicas[self.members[index].process as usize];
        let mut candidates: Vec<_> = (0..self.members.len()).collect();
        candidates.retain(|&index| {
            replica(index).is_live() && (self.members[index].version == target) == is_new_version
        });
        sort::by_key(&mut candidates, |&index| {
            let candidate = replica(index);
            (candidate.is_ready(), Reverse((candidate.created_at(), index)))
        });
        for index in candidates.into_iter().take(count as usize) {
            let member = &mut self.members[index];
            let input = if self.is_owner {
                replica::Input::Terminate
            } else {
                member.version = target;
                replica::Input::Replace { boot: self.boot_time }
            };
            cx.effects.push(Effect::Command(member.process, input));
        }
        self.reconcile_later(cx);
    }

    /// Creates `[new version, old version]` replicas. Prefers processes whose host is up and that have left the callers' endpoint lists.
    fn create_replicas(&mut self, counts: [i64; 2], cx: &mut Context<'_>) {
        let [new_count, old_count] = counts.map(|count| count.max(0) as usize);
        if new_count + old_count == 0 {
            return;
        }
        let process = |index: usize| self.members[index].process;
        let mut absent_members: Vec<_> = (0..self.members.len()).collect();
        absent_members.retain(|&index| cx.replicas[process(index) as usize].is_absent());
        sort::by_key(&mut absent_members, |&index| {
            let is_listed = cx.replicas[process(index) as usize].is_listed();
            (cx.faults.process_condition(process(index)).host_down, is_listed, index)
        });
        let is_rolling = self.deployment.is_rolling();
        let is_delay_expected = self.is_dirty || is_rolling && self.is_in_place;
        if absent_members.len() < new_count + old_count && !is_delay_expected {
            self.record_change(DeploymentChange::Postponed, cx);
        }
        let boot = if is_rolling { self.boot_time } else { Span::ZERO };
        for (position, index) in absent_members.into_iter().take(new_count + old_count).enumerate()
        {
            let version = if position < new_count {
                self.deployment.target()
            } else {
                self.deployment.stable()
            };
            let member = &mut self.members[index];
            member.version = version;
            let set_idle = replica::Input::SetIdle(!self.deployment.is_active(version));
            for input in [replica::Input::Create { version, boot }, set_idle] {
                cx.effects.push(Effect::Command(member.process, input));
            }
        }
    }

    /// The live replicas, with their usage since the last sample.
    fn sample_pods(&mut self, totals: &[Span], requested_secs: f64, cx: &Context<'_>) -> Vec<Pod> {
        let mut pods = Vec::new();
        for (member, &total) in self.members.iter_mut().zip(totals) {
            let cpu_used = total - std::mem::replace(&mut member.cpu_time, total);
            let replica = &cx.replicas[member.process as usize];
            if replica.is_live() {
                pods.push(replica.autoscaler_view(cx.now, cpu_used.as_secs() / requested_secs));
            }
        }
        pods
    }

    fn autoscale(&mut self, decision: Option<ScalingDecision>, cx: &mut Context<'_>) {
        let Some(decision) = decision else {
            return;
        };
        if let Some(percent) = decision.utilisation {
            self.record_change(DeploymentChange::Measured { percent }, cx);
        }
        self.scale(decision.replicas, cx);
    }

    fn schedule_analysis(&self, cx: &mut Context<'_>) {
        if let Some(analysis) = self.deployment.analysis() {
            let timer = ControllerTimer::Analyse(self.deployment.target());
            cx.effects.push(Effect::Schedule(analysis.interval, timer));
        }
    }

    fn analyse_rollout(&mut self, cx: &mut Context<'_>) {
        let check = self.deployment.check();
        self.schedule_analysis(cx);
        if let Some(check) = check {
            let change = DeploymentChange::Checked {
                requests: check.requests,
                failures: check.failures,
                passed: check.passed,
            };
            self.record_change(change, cx);
            self.reconcile_later(cx);
        }
    }
}
