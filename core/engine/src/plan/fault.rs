//! Resolved faults: their times, effects and targets.

use netsplit_base::params::Path;
use netsplit_base::time::{Instant, Span};

use super::dynamic_target::DynamicTarget;
use super::fault_label::FaultLabel;
use crate::kernel::Effect;

/// A fault with its times and targets resolved.
#[derive(Clone, PartialEq, Debug)]
pub struct PlannedFault {
    /// Index of the fault in the scenario, or of the `chaos` fault that generated it.
    pub origin: u32,
    /// The fault's path in the scenario, by name if it has one: `faults.outage`.
    pub path: Path,
    /// A short description of the fault.
    pub label: FaultLabel,
    /// Start time; [`Instant::NEVER`] if it is disabled.
    pub from: Instant,
    /// End time; [`Instant::NEVER`] if the fault is permanent.
    pub to: Instant,
    /// The time at which a later `set` fault (settings change) overrides this one.
    ///
    /// Equals `from` if this fault only restores the initial value. [`Instant::NEVER`] if it is never overridden or is not a `set` fault.
    pub replaced: Instant,
    /// The fault's effect; `None` for a `set`, which changes settings instead.
    pub effect: Option<Effect>,
    /// Indices of the affected processes.
    pub processes: Vec<u32>,
    /// Indices of the affected network links.
    pub links: Vec<u32>,
    /// The part of the target that is resolved only when the fault starts, such as a leader.
    pub dynamic_target: Option<DynamicTarget>,
    /// For random outages and rolling updates, the schedule by which individual processes stop and restart; `None` for other faults.
    pub turns: Option<FaultSchedule>,
    /// True if the fault hits the disks of its targets: a crash or restart erases them, and a slowdown applies only to them.
    pub hits_disk: bool,
    /// True if the fault is the slider of a part. A slider belongs to the system, and is no incident.
    pub is_slider: bool,
}

/// The schedule by which a fault takes individual processes down.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum FaultSchedule {
    /// Each process fails and recovers independently, at random.
    Outages(Outages),
    /// The processes restart in a rolling update.
    Rollout(Rollout),
}

/// A rolling update.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Rollout {
    /// The minimum number of processes that must keep serving.
    pub serve: u32,
    /// The time that a process takes to restart.
    pub boot: Span,
    /// True if the processes restart one at a time.
    pub is_serial: bool,
}

/// Random outages: each target process alternates between up and down with these mean times.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Outages {
    /// Mean time to failure.
    pub mttf: Span,
    /// Mean time to repair.
    pub mttr: Span,
    /// Index among the scenario's random-outage faults, so that several such faults on one process use independent random numbers.
    pub place: u32,
}

impl PlannedFault {
    /// False if the fault has no target or is a no-op, such as a slowdown by a factor of 1. For a `set` fault, false if it is disabled.
    ///
    /// A dynamic target counts as a target here, although it may resolve to nothing during the run.
    pub fn does_something(&self) -> bool {
        let Some(effect) = self.effect else {
            return self.from != Instant::NEVER;
        };
        let has_target = !self.processes.is_empty() || !self.links.is_empty();
        effect.has_magnitude() && (has_target || self.dynamic_target.is_some())
    }

    /// True if the fault erases the disks of its targets.
    pub fn wipes_disk(&self) -> bool {
        self.hits_disk && self.effect.is_some_and(Effect::stops)
    }
}

/// A scheduled change: a fault starts or ends, or new settings apply.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// The fault with this index starts.
    Begin(u32),
    /// The fault with this index ends.
    End(u32),
    /// A `set` fault applies new settings: the index of the fault, and the index of the settings.
    Settings(u32, u32),
}
