//! Changes that wait for the worker.

use netsplit_core::session::{Intention, Reading};

use super::faults::{FaultList, PartSlider};
use super::{Ownership, State, Topic};

/// Something that a person does with the settings.
#[derive(Debug)]
pub(crate) enum Step {
    /// An intention, which the worker carries out.
    Ask(Intention, Manner),
    /// The typed text, with its JSON or its syntax error.
    Write(String, Result<String, String>),
    Own(Ownership),
    /// The end of a gesture.
    Settle,
    Seed(u32),
    Reset,
    Undo,
    Redo,
    Swap,
    Study(Option<Topic>),
}

/// The place of an intention in the history, be it that of undo or that of the browser.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Manner {
    /// It gets an entry of its own.
    Own,
    /// It belongs to one that is there: a drag goes on, or Back has led to a link.
    Continued,
    /// It opens a scenario as one step of undo, and keeps the steps before it.
    Undoable,
}

impl Step {
    pub(crate) fn opens(&self) -> bool {
        matches!(self, Self::Ask(Intention::Open(_), _) | Self::Own(_))
    }

    /// Name of the gesture that it is a part of.
    pub(crate) fn gesture(&self) -> Option<&str> {
        match self {
            Self::Ask(Intention::Set(name, _), Manner::Continued) => Some(name),
            Self::Write(..) => Some(TEXT),
            _ => None,
        }
    }
}

/// Name of the gesture of typing the scenario: until the text is left, all of it is one step of undo. No control is called so.
pub(crate) const TEXT: &str = "";

impl State {
    /// The question that the steps wait for; it is another one whenever [`Self::asked`] grows.
    pub fn question(&self) -> Option<Reading> {
        let intention = match &**self.steps.first()? {
            Step::Ask(intention, _) => self.resolve(intention).unwrap_or_else(|| intention.clone()),
            Step::Write(_, Ok(json)) => Intention::Write(json.clone()),
            _ => return None,
        };
        Some(Reading::Amend {
            intention,
            scenario: self.design().text().to_owned(),
            original: self.original.text().to_owned(),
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

    /// True while a step has not been taken yet.
    pub fn is_changing(&self) -> bool {
        !self.steps.is_empty()
    }
}
