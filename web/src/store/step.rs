//! Changes that wait for the worker.

use netsplit_session::session::{Intention, Reading};

use super::faults::{FaultList, PartSlider};
use super::{Ownership, State, Step, Topic};

/// A queued change to the settings.
#[derive(Debug)]
pub(crate) enum PendingChange {
    /// A change that the worker applies.
    Amend(Intention, HistoryMode),
    /// The typed text, with its JSON or its syntax error.
    Write(String, Result<String, String>),
    SetOwnership(Ownership),
    /// The end of a gesture.
    EndGesture,
    Seed(u32),
    Reset,
    /// A step of the story that has no settings.
    Step(Step),
    Undo,
    Redo,
    Swap,
    Study(Option<Topic>),
}

/// How a change affects the undo history or the browser history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HistoryMode {
    /// Adds an entry.
    Push,
    /// Reuses the current entry, as during a drag or after Back.
    Replace,
    /// Opens a scenario as one undo step, keeping the earlier history.
    Undoable,
}

impl PendingChange {
    pub(crate) fn opens(&self) -> bool {
        matches!(
            self,
            Self::Amend(Intention::Open(_), _) | Self::SetOwnership(_)
        )
    }

    /// Name of the gesture that this change belongs to.
    pub(crate) fn gesture(&self) -> Option<&str> {
        match self {
            Self::Amend(Intention::Set(name, _), HistoryMode::Replace) => Some(name),
            Self::Write(..) => Some(TYPING_GESTURE),
            _ => None,
        }
    }
}

/// The gesture name for editing the scenario text. It cannot collide with a control's name.
pub(crate) const TYPING_GESTURE: &str = "";

impl State {
    /// The worker request for the first queued change. It must be sent whenever [`Self::amend_count`] increases.
    pub fn pending_request(&self) -> Option<Reading> {
        let intention = match &**self.queue.first()? {
            PendingChange::Amend(intention, _) => {
                self.resolve(intention).unwrap_or_else(|| intention.clone())
            }
            PendingChange::Write(_, Ok(json)) => Intention::Write(json.clone()),
            _ => return None,
        };
        let original = match intention {
            Intention::Try(_) => &self.position().base,
            _ => &self.original,
        };
        Some(Reading::Amend {
            intention,
            scenario: self.design().text().to_owned(),
            original: original.text().to_owned(),
            seed: self.seed(),
        })
    }

    /// The intention that the worker gets for the slider of a node or call.
    pub(crate) fn resolve(&self, intention: &Intention) -> Option<Intention> {
        let Intention::Set(name, text) = intention else {
            return None;
        };
        let (slider, part) = PartSlider::named(name)?;
        Some(slider.intention(part, text, &FaultList::of(self.design())))
    }

    /// True while any change is queued.
    pub fn is_changing(&self) -> bool {
        !self.queue.is_empty()
    }
}
