//! The rule of saga atomicity: each effect of a step remains once if its saga completed, and not at all if it did not.

use std::cmp::Ordering;

/// A way in which a step contradicts the outcome of its saga.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Anomaly {
    /// The saga completed without the step's effect.
    Missing,
    /// The step took effect more than once.
    Duplicated,
    /// The saga was rolled back or abandoned, and the step's effect remains.
    NotUndone,
    /// The action took effect after its compensation, which therefore did not undo it.
    Late,
    /// The compensation undid more than the step had done.
    Overcompensated,
    /// The step cannot be checked.
    Unknown(UnknownReason),
}

/// The reason why a step cannot be checked.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum UnknownReason {
    /// The compensation makes the same change as the action, which is right only for a toggle or an audit record.
    Repeated,
    /// The compensation and the action write to different databases.
    OtherDatabase,
    /// A store has lost a plain write of the step. A retry may have written it again.
    LostWrite,
    /// The action or the compensation changes data through an event or a write-behind cache.
    Event,
    /// The action committed in part, and the compensation has no exact inverse of that part.
    Partial,
    /// A call to this service may have had an effect. It ran twice, after the compensation, or without any undo.
    Undeclared(u16),
    /// The action succeeded without one of its writes, which may be optional.
    SkippedWrite,
    /// A replicated store may have applied a write that it did not acknowledge.
    Unacknowledged,
    /// An inner saga or two-phase commit took part, and the compensation is no exact inverse of the action.
    Nested,
    /// The action or the compensation is still running at the end of the run.
    InFlight,
}

/// The commits and undos of one effect of a step.
#[derive(Clone, Copy, Default)]
pub(super) struct Balance {
    pub(super) commits: usize,
    pub(super) undos: usize,
    /// True if a commit followed the last undo, and their order matters.
    pub(super) is_late: bool,
    /// True if a retry has applied a write again.
    pub(super) is_repeated: bool,
}

/// The balance of an effect, or the reason why it has none.
pub(super) type Entry = Result<Balance, UnknownReason>;

impl Balance {
    pub(super) fn new(commits: usize, undos: usize) -> Self {
        Self { commits, undos, ..Self::default() }
    }

    pub(super) fn anomaly(self, is_completed: bool) -> Option<Anomaly> {
        match (self.commits.cmp(&(self.undos + usize::from(is_completed))), is_completed) {
            _ if self.is_repeated => Some(Anomaly::Duplicated),
            (Ordering::Less, true) => Some(Anomaly::Missing),
            (Ordering::Greater, true) => Some(Anomaly::Duplicated),
            (Ordering::Greater, false) => Some(Anomaly::NotUndone),
            (Ordering::Less, false) => Some(Anomaly::Overcompensated),
            (Ordering::Equal, _) => (self.is_late && !is_completed).then_some(Anomaly::Late),
        }
    }
}

/// The worst anomaly of a step's effects; `None` only if all of them balance.
pub(super) fn settle(entries: &[Entry], is_completed: bool) -> Option<Anomaly> {
    let anomalies = entries.iter().filter_map(|entry| match *entry {
        Ok(balance) => balance.anomaly(is_completed),
        Err(reason) => Some(Anomaly::Unknown(reason)),
    });
    anomalies.min()
}
