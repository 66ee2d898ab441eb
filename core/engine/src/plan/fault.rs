//! Resolved faults: their times, effects and targets.

use netsplit_base::params::Path;
use netsplit_base::time::{Instant, Span};

use super::dynamic_target::DynamicTarget;
use crate::kernel::Effect;

/// A fault with its times and targets resolved.
#[derive(Clone, PartialEq, Debug)]
pub struct PlannedFault {
    /// Index of the fault in the scenario, or of the `chaos` fault that generated it.
    pub origin: u32,
    /// The fault's path in the scenario, by name if it has one: `faults.outage`.
    pub path: Path,
    /// A short description of the fault.
    pub label: String,
    /// Start time; [`Instant::NEVER`] if it is disabled.
    pub from: Instant,
    /// End time; [`Instant::NEVER`] if the fault is permanent.
    pub to: Instant,
    /// For a `set` fault (a settings change): when a later `set` overrides it, or `from` if it only restores the initial value.
    /// Otherwise [`Instant::NEVER`].
    pub replaced: Instant,
    /// The fault's effect; `None` for a `set`, which changes settings instead.
    pub effect: Option<Effect>,
    /// Indices of the affected processes.
    pub processes: Vec<u32>,
    /// Indices of the affected network links.
    pub links: Vec<u32>,
    /// The part of the target that is resolved only when the fault starts, such as a leader.
    pub dynamic_target: Option<DynamicTarget>,
    /// The schedule of a fault that takes its processes down and up individually.
    pub turns: Option<Turns>,
}

/// The schedule by which a fault takes individual processes down.
#[doc(alias = "FaultSchedule")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Turns {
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
    /// False if the fault cannot change anything, because its effect is neutral or its target is empty. For a dynamic target, also check
    /// the resolved target.
    pub fn does_something(&self) -> bool {
        let Some(effect) = self.effect else {
            return self.from != Instant::NEVER;
        };
        let is_aimed = !self.processes.is_empty() || !self.links.is_empty();
        effect.has_magnitude() && (is_aimed || self.dynamic_target.is_some())
    }
}

/// A scheduled change: a fault starts or ends, or new settings apply.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// The fault of that index begins.
    Begin(u32),
    /// The fault of that index ends.
    End(u32),
    /// A `set` fault applies new settings: the index of the fault, and the index of the settings.
    Settings(u32, u32),
}
