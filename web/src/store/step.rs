//! Changes that wait for the worker.

use netsplit_core::params::Issues;
use netsplit_core::session::{Intention, Reading};

use super::faults::{FaultList, PartSlider};
use super::{State, Topic};

/// Something that a person does with the settings.
#[derive(Debug)]
pub(crate) enum Step {
    /// An intention, which the worker carries out.
    Ask(Intention, Manner),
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
    /// Name of the gesture that it is a part of.
    pub(crate) fn gesture(&self) -> Option<&str> {
        match self {
            Self::Ask(Intention::Set(name, _), Manner::Continued) => Some(name),
            Self::Ask(Intention::Write(_), _) => Some(TEXT),
            _ => None,
        }
    }
}

/// Name of the gesture of typing the scenario: until the text is left, all of it is one step of undo. No control is called so.
pub(crate) const TEXT: &str = "";

/// The scenario as a person types it.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Typed {
    /// The text.
    pub text: String,
    /// The text as JSON, if it is YAML and has been converted.
    pub json: Option<String>,
    /// True while the text waits for its conversion from YAML.
    pub(crate) is_converting: bool,
    /// Reasons why it cannot be run.
    pub issues: Issues,
}

impl State {
    /// The question that the steps wait for; it is another one whenever [`Self::asked`] grows.
    pub fn question(&self) -> Option<Reading> {
        let Step::Ask(intention, _) = &**self.steps.first()? else {
            return None;
        };
        Some(Reading::Amend {
            intention: self.resolve(intention).unwrap_or_else(|| intention.clone()),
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
