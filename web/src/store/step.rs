//! Changes that wait for the worker.

use netsplit_session::session::{Design, Intention, Reading};

use super::faults::{FaultList, PartSlider};
use super::{FieldInput, Ownership, State, Step, Topic};
use crate::ui::shared::Shared;

/// The changes that the worker has not applied yet.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Edits {
    /// Queued changes. The first is in flight.
    pub queue: Vec<Shared<PendingChange>>,
    /// Number of changes sent to the worker.
    pub sent: u32,
    /// Field values that are pending or were rejected.
    pub entries: Shared<Vec<FieldInput>>,
}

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
    /// Looks up the design that the try with this index describes, without running it.
    Approach(u32),
    /// Enters a step that describes this design, with an edit of the base design that leaves the step's target to the reader.
    Prepare(Step, Shared<Design>, Intention),
    Rerun,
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

    /// The control and the value that this change sets.
    pub(crate) fn setting(&self) -> Option<(&str, &str)> {
        match self {
            Self::Amend(Intention::Set(name, text), _) => Some((name, text)),
            _ => None,
        }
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
    /// The worker request for the first queued change. It must be sent whenever `Edits::sent` increases.
    pub fn pending_request(&self) -> Option<Reading> {
        let intention = match &**self.edits.queue.first()? {
            PendingChange::Amend(intention, _) => {
                self.resolve(intention).unwrap_or_else(|| intention.clone())
            }
            PendingChange::Write(_, Ok(json)) => Intention::Write(json.clone()),
            PendingChange::Approach(index) => Intention::Try(*index),
            PendingChange::Prepare(_, _, intention) => intention.clone(),
            _ => return None,
        };
        let base = &self.position().base;
        let (scenario, original) = match (&*self.edits.queue[0], &intention) {
            (PendingChange::Prepare(..), _) => (base, base),
            (_, Intention::Try(_)) => (self.design(), base),
            _ => (self.design(), &self.original),
        };
        Some(Reading::Amend {
            intention,
            scenario: scenario.text().to_owned(),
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

    /// The control and its last value, if all queued changes set that control.
    pub(crate) fn queued_value(&self) -> Option<(&str, &str)> {
        let changes = self
            .edits
            .queue
            .iter()
            .filter(|change| !matches!(***change, PendingChange::EndGesture));
        let mut settings = changes.map(|change| change.setting());
        let last = settings.next_back()??;
        settings
            .all(|other| other.is_some_and(|(name, _)| name == last.0))
            .then_some(last)
    }

    /// True while any change is queued.
    pub fn is_changing(&self) -> bool {
        !self.edits.queue.is_empty()
    }
}
