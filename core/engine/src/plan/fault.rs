//! Faults, resolved: when each begins and ends, what it does and whom it hits.

use netsplit_base::params::Path;
use netsplit_base::time::{Instant, Span};

use super::dynamic_target::DynamicTarget;
use crate::kernel::Effect;

/// A fault that hits processes or links for a time.
#[derive(Clone, PartialEq, Debug)]
pub struct PlannedFault {
    /// Its place in the scenario, or that of the chaos that it is a part of.
    pub origin: u32,
    /// Its path in the scenario, by its name if it has one: `faults.outage`.
    pub path: Path,
    /// Its effect, in a few words.
    pub label: String,
    /// Start time; [`Instant::NEVER`] if it is disabled.
    pub from: Instant,
    /// End time; [`Instant::NEVER`] if it lasts.
    pub to: Instant,
    /// For a `set`: the time at which a later `set` replaces its value, or `from` if it only restores the initial value. Otherwise
    /// [`Instant::NEVER`].
    pub replaced: Instant,
    /// Its effect; `None` for a `set`, which changes settings instead.
    pub effect: Option<Effect>,
    /// Processes that it hits.
    pub processes: Vec<u32>,
    /// Links that it hits.
    pub links: Vec<u32>,
    /// Its target, if that is known only when it begins.
    pub dynamic_target: Option<DynamicTarget>,
    /// How its effect comes and goes for each process on its own, if it does.
    pub turns: Option<Turns>,
}

/// How a fault hits processes in turn.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Turns {
    /// Each at random.
    Outages(Outages),
    /// One after the other.
    Rollout(Rollout),
}

/// A rolling update.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Rollout {
    /// Number of processes that have to serve at any time.
    pub serve: u32,
    /// Time that one takes to come back.
    pub boot: Span,
}

/// Mean times for which the processes that a fault hits are up and down in turn.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Outages {
    /// Mean time to failure.
    pub mttf: Span,
    /// Mean time to repair.
    pub mttr: Span,
    /// Its number among the scenario's faults of this kind: several on one process have luck of their own.
    pub place: u32,
}

impl PlannedFault {
    /// True if it changes anything: a clock that is set right, work that takes as long as ever, and a target that is
    /// gone do not. Where a target is known only when the fault begins, what was found says the rest.
    pub fn does_something(&self) -> bool {
        let Some(effect) = self.effect else {
            return self.from != Instant::NEVER;
        };
        let is_aimed = !self.processes.is_empty() || !self.links.is_empty();
        effect.has_magnitude() && (is_aimed || self.dynamic_target.is_some())
    }
}

/// A change at a moment of the run.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// The fault of that index begins.
    Begin(u32),
    /// The fault of that index ends.
    End(u32),
    /// The fault of the first index brings the settings of the second.
    Settings(u32, u32),
}
