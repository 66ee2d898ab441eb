//! Active faults, and the conditions of processes and links that result from them.

use netsplit_base::random::{self};
use netsplit_base::sort;
use netsplit_base::time::Span;

use crate::kernel::{ActiveEffects, Conditions, Effect, LinkCondition, ProcessCondition};
use crate::plan::sliders::{independent_loss, slider_losses};
use crate::plan::{Change, Outages, Plan, Release, ResolvedTarget, Settings, Shape};
use crate::simulation::event::{Event, Outage};
use netsplit_base::status::Status;

/// Targets of an active fault.
#[derive(Clone, Debug)]
pub(crate) struct Targets {
    pub(crate) processes: Vec<u32>,
    pub(crate) links: Vec<u32>,
}

/// Sentinel fault index for a process that its supervisor stopped.
const SUPERVISOR_FAULT: u32 = u32::MAX;

/// Sentinel fault index for the effects of a deployment: an absent replica, or a release's added errors and slowdown.
const DEPLOYMENT_FAULT: u32 = u32::MAX - 1;

/// The active faults and their effects.
#[derive(Clone)]
pub(crate) struct Faults {
    /// The combined fault effects, derived from `effects` by [`Self::recompute_processes`] and [`Self::recompute_links`].
    conditions: Conditions,
    effects: ActiveEffects,
    /// The slowdowns of each process's disk.
    disk_effects: ActiveEffects,
    /// The error rates that single out replicas of a node.
    replica_errors: ActiveEffects,
    /// The packet loss of the sliders, by link.
    slider_losses: Vec<f64>,
    /// The targets of each fault while it is active.
    active_targets: Vec<Option<Targets>>,
    /// The number of paused processes.
    paused_count: u32,
    /// The events that arrived for each process while it was paused.
    held_events: Vec<Vec<Event>>,
    held_count: u64,
}

impl Faults {
    pub(crate) fn new(plan: &Plan) -> Self {
        let processes = plan.shape.processes.len();
        let links = plan.shape.link_profiles.len();
        Self {
            conditions: Conditions::usual(processes, links),
            effects: ActiveEffects::none(processes, links),
            disk_effects: ActiveEffects::none(processes, 0),
            replica_errors: ActiveEffects::none(processes, 0),
            slider_losses: slider_losses(plan),
            active_targets: vec![None; plan.faults.len()],
            paused_count: 0,
            held_events: vec![Vec::new(); processes],
            held_count: 0,
        }
    }

    /// Makes room for the faults of a plan that continues this run.
    pub(crate) fn adopt(&mut self, plan: &Plan) {
        self.active_targets.resize(plan.faults.len(), None);
    }

    #[inline]
    pub(crate) fn process_condition(&self, process: u32) -> &ProcessCondition {
        &self.conditions.processes[process as usize]
    }

    #[inline]
    pub(crate) fn link_condition(&self, link: u32) -> LinkCondition {
        self.conditions.links[link as usize]
    }

    /// The condition of a link; `None` for a loopback link.
    #[inline]
    pub(crate) fn find_link_condition(&self, link: u32) -> Option<LinkCondition> {
        self.conditions.links.get(link as usize).copied()
    }

    /// Ends the pause faults of a killed process, because a hang does not survive a restart.
    pub(crate) fn end_pauses(&mut self, process: u32) {
        self.effects.end_pauses(process);
    }

    /// Applies the effect of a fault to its targets.
    pub(crate) fn apply(&mut self, fault: u32, effect: Effect, targets: &Targets) {
        self.effects.begin(fault, effect, &targets.processes, &targets.links);
    }

    /// Applies a slowdown to the disks of a fault's targets.
    pub(crate) fn slow_disks(&mut self, fault: u32, effect: Effect, targets: &Targets) {
        self.disk_effects.begin(fault, effect, &targets.processes, &[]);
    }

    /// The duration of a disk sync that would take `duration` without faults.
    #[inline]
    pub(crate) fn sync_time(&self, process: u32, duration: Span) -> Span {
        let slowness = self.disk_effects.process(process).slowness;
        if slowness == 1.0 { duration } else { duration.scaled(slowness) }
    }

    /// Makes the targets of an `errors` fault fail their peers' requests too, unless it hits their whole node.
    pub(crate) fn fail_peers(
        &mut self,
        fault: u32,
        effect: Effect,
        targets: &[u32],
        shape: &Shape,
    ) {
        let mut targets = targets.to_vec();
        sort::ascending(&mut targets);
        targets.dedup();
        let node_of = |process: &u32| usize::from(shape.processes[*process as usize].node);
        for replicas in targets.chunk_by(|left, right| node_of(left) == node_of(right)) {
            let mut members = shape.topology.nodes[node_of(&replicas[0])].member_processes();
            if !members.all(|member| replicas.binary_search(&member).is_ok()) {
                self.replica_errors.begin(fault, effect, replicas, &[]);
            }
        }
    }

    /// The part of a process's injected error rate that the other replicas of its node do not share.
    #[inline]
    pub(crate) fn replica_error_rate(&self, process: u32) -> f64 {
        if self.process_condition(process).errors > 0.0 {
            self.replica_errors.process(process).errors
        } else {
            0.0
        }
    }

    /// Marks a fault as active until [`Self::end`].
    pub(crate) fn activate(&mut self, fault: u32, targets: Targets) {
        self.active_targets[fault as usize] = Some(targets);
    }

    /// Removes the effect of a fault. Returns its targets if it was active.
    pub(crate) fn end(&mut self, fault: u32) -> Option<Targets> {
        let targets = self.active_targets[fault as usize].take()?;
        self.effects.end(fault, &targets.processes, &targets.links);
        self.disk_effects.end(fault, &targets.processes, &[]);
        self.replica_errors.end(fault, &targets.processes, &[]);
        Some(targets)
    }

    /// Takes a process down or brings it back. Returns false if the fault has ended.
    pub(crate) fn apply_outage(&mut self, outage: Outage, plan: &Plan) -> bool {
        let fault = outage.fault as usize;
        let (Some(_), Some(effect)) = (&self.active_targets[fault], plan.faults[fault].effect)
        else {
            return false;
        };
        let process = [outage.process];
        if outage.is_failure() {
            self.effects.begin(outage.fault, effect, &process, &[]);
        } else {
            self.effects.end(outage.fault, &process, &[]);
        }
        true
    }

    /// Stops a process on behalf of its supervisor.
    pub(crate) fn stop_process(&mut self, process: u32) {
        self.effects.begin(SUPERVISOR_FAULT, Effect::Crash, &[process], &[]);
    }

    /// Restarts a process that its supervisor stopped. Other faults may keep it down.
    pub(crate) fn start_process(&mut self, process: u32) {
        self.effects.end(SUPERVISOR_FAULT, &[process], &[]);
    }

    /// Keeps the process of a replica down while the replica does not exist.
    pub(crate) fn remove_process(&mut self, process: u32) {
        self.effects.begin(DEPLOYMENT_FAULT, Effect::Crash, &[process], &[]);
    }

    /// Lets a new replica's process run. It gets its release's error rate and slowdown, and does not inherit any restart backoff.
    pub(crate) fn add_process(&mut self, process: u32, release: Option<&Release>) {
        self.start_process(process);
        self.effects.end(DEPLOYMENT_FAULT, &[process], &[]);
        if let Some(release) = release {
            for effect in [Effect::Errors(release.errors), Effect::Slow(release.slowdown)] {
                self.effects.begin(DEPLOYMENT_FAULT, effect, &[process], &[]);
            }
        }
    }

    /// Recomputes the conditions of processes. Returns the old and the new condition of each, sorted by process.
    pub(crate) fn recompute_processes(
        &mut self,
        processes: &[u32],
    ) -> Vec<(u32, ProcessCondition, ProcessCondition)> {
        let changes = processes.iter().map(|process| {
            let new_condition = self.effects.process(*process);
            let condition = &mut self.conditions.processes[*process as usize];
            (*process, std::mem::replace(condition, new_condition), new_condition)
        });
        let mut changes: Vec<_> = changes.collect();
        sort::by_key(&mut changes, |(process, ..)| *process);
        changes
    }

    /// Recomputes the fault state of the given links, and returns the links whose partition has healed.
    pub(crate) fn recompute_links(
        &mut self,
        links: &[u32],
        shape: &Shape,
        settings: &Settings,
    ) -> Vec<u32> {
        let mut healed_links = Vec::new();
        for link in links {
            let index = *link as usize;
            let mut new = self.effects.link(*link);
            new.add_independent_loss(own_loss(shape, settings, index), self.slider_losses[index]);
            let old = std::mem::replace(&mut self.conditions.links[index], new);
            if old.cut && !new.cut {
                healed_links.push(*link);
            }
        }
        healed_links
    }

    /// Combines the sliders' packet loss with the links' own loss in new settings.
    pub(crate) fn configure(&mut self, shape: &Shape, settings: &Settings) {
        let links = (0..).zip(&self.slider_losses).filter(|(_, loss)| **loss > 0.0);
        let links: Vec<u32> = links.map(|(link, _)| link).collect();
        self.recompute_links(&links, shape, settings);
    }

    /// True if any process is paused. Otherwise the event loop skips the check for held events.
    #[inline]
    pub(crate) fn any_paused(&self) -> bool {
        self.paused_count > 0
    }

    pub(crate) fn count_pause(&mut self) {
        self.paused_count += 1;
    }

    /// Keeps an event until its process resumes.
    #[inline]
    pub(crate) fn hold_event(&mut self, process: u32, event: Event) {
        self.held_events[process as usize].push(event);
        self.held_count += 1;
    }

    /// Ends the pause of a process and returns its held events.
    pub(crate) fn resume(&mut self, process: u32) -> Vec<Event> {
        self.paused_count -= 1;
        let held_events = std::mem::take(&mut self.held_events[process as usize]);
        self.held_count -= held_events.len() as u64;
        held_events
    }

    pub(crate) fn held_count(&self) -> u64 {
        self.held_count
    }
}

/// The packet loss that the network settings give a link.
fn own_loss(shape: &Shape, settings: &Settings, link: usize) -> f64 {
    settings.profiles[usize::from(shape.link_profiles[link])].loss
}

impl ProcessCondition {
    /// The process [`Status`] that results from these fault effects.
    pub fn status(&self) -> Status {
        match (self.host_down, self.crashed, self.paused) {
            (true, _, _) => Status::HostDown,
            (false, true, _) => Status::Crashed,
            (false, false, true) => Status::Paused,
            (false, false, false) => Status::Up,
        }
    }
}

impl Plan {
    /// The combined effect of the active faults on every process and link, given the fault targets that were resolved during the run.
    ///
    /// Random outages and rollouts are excluded, because their state is known only during the run.
    pub fn conditions(
        &self,
        is_active: impl Fn(usize) -> bool,
        resolved_targets: &[ResolvedTarget],
    ) -> Conditions {
        let mut conditions =
            Conditions::usual(self.shape.processes.len(), self.shape.link_profiles.len());
        let mut has_slider_loss = false;
        for (index, fault) in self.faults.iter().enumerate() {
            if independent_loss(fault).is_some() {
                has_slider_loss |= is_active(index);
                continue;
            }
            let continuous_effect = fault.effect.filter(|_| fault.turns.is_none());
            if let (true, Some(effect)) = (is_active(index), continuous_effect) {
                conditions.add(effect, &fault.processes, &fault.links);
                for target in
                    resolved_targets.iter().filter(|target| target.fault as usize == index)
                {
                    conditions.add(effect, &target.processes, &target.links);
                }
            }
        }
        if has_slider_loss {
            self.add_slider_losses(&is_active, &mut conditions);
        }
        conditions
    }

    fn add_slider_losses(&self, is_active: &dyn Fn(usize) -> bool, conditions: &mut Conditions) {
        let version = self.changes.iter().rev().find_map(|(_, change)| match *change {
            Change::Settings(fault, version) => is_active(fault as usize).then_some(version),
            Change::Begin(_) | Change::End(_) => None,
        });
        let settings = &self.settings[version.unwrap_or(0) as usize];
        for (link, added) in slider_losses(self).into_iter().enumerate() {
            let link_loss = own_loss(&self.shape, settings, link);
            conditions.links[link].add_independent_loss(link_loss, added);
        }
    }
}

impl Outage {
    pub(crate) fn is_failure(self) -> bool {
        self.number.is_multiple_of(2)
    }

    /// Samples the exponentially distributed time until the process next fails or recovers.
    pub(crate) fn sample_delay(self, outages: Outages, uniform: f64) -> Span {
        let mean = if self.is_failure() { outages.mttf } else { outages.mttr };
        mean.scaled(-random::ln(uniform))
    }
}
