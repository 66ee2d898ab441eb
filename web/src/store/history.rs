//! History of edits: undo and redo, one step for each gesture.

use netsplit_core::session::Design;

use super::{Ownership, SourceText, TEXT};
use crate::ui::shared::Shared;

/// Steps that can be taken back; older ones are forgotten.
const KEPT: usize = 200;

/// The lab or file that an edit descends from.
#[derive(Clone, Debug)]
pub(crate) struct Origin {
    pub(crate) lab: Option<String>,
    pub(crate) original: Shared<Design>,
    pub(crate) ownership: Option<Ownership>,
    /// Differs for each scenario that this page opens.
    pub(crate) number: u32,
}

/// A design, its seed, and what was tried.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Edit {
    /// Design that is run.
    pub(crate) design: Shared<Design>,
    pub(crate) source: Option<Shared<SourceText>>,
    /// Seed of the run.
    pub(crate) seed: u32,
    /// Places of the tries that were done.
    pub(crate) done: Vec<u32>,
    /// It differs between steps only after an undoable opening.
    pub(crate) origin: Shared<Origin>,
}

impl Edit {
    /// True if both run the same.
    pub(crate) fn runs_as(&self, other: &Self) -> bool {
        *self.design == *other.design && self.seed == other.seed
    }
}

/// The present edit between those before it and those that were taken back.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct History {
    now: Edit,
    past: Vec<Edit>,
    future: Vec<Edit>,
    /// The control that is being dragged: all of a drag is one step.
    gesture: Option<String>,
}

impl History {
    pub(crate) fn new(design: Shared<Design>, seed: u32, origin: Origin) -> Self {
        Self {
            now: Edit {
                design,
                source: None,
                seed,
                done: Vec::new(),
                origin: Shared::new(origin),
            },
            past: Vec::new(),
            future: Vec::new(),
            gesture: None,
        }
    }

    pub(crate) fn now(&self) -> &Edit {
        &self.now
    }

    /// The current edit, to be changed without an undo step.
    pub(crate) fn now_mut(&mut self) -> &mut Edit {
        &mut self.now
    }

    pub(crate) fn is_typing(&self) -> bool {
        self.gesture.as_deref() == Some(TEXT)
    }

    pub(crate) fn can_undo(&self) -> bool {
        !self.past.is_empty()
    }

    pub(crate) fn can_redo(&self) -> bool {
        !self.future.is_empty()
    }

    /// Another edit; part of the step before if it belongs to the same gesture.
    pub(crate) fn edit(&mut self, edit: Edit, gesture: Option<&str>) {
        let continues = gesture.is_some() && self.gesture.as_deref() == gesture;
        if !continues {
            self.past.push(self.now.clone());
            if self.past.len() > KEPT {
                self.past.remove(0);
            }
        }
        self.gesture = gesture.map(ToOwned::to_owned);
        self.future.clear();
        self.now = edit;
    }

    pub(crate) fn is_dragging(&self) -> bool {
        self.gesture.is_some()
    }

    /// The gesture is over: what comes next is a step of its own.
    pub(crate) fn settle(&mut self) {
        self.gesture = None;
    }

    /// One step back; true if there was one.
    pub(crate) fn undo(&mut self) -> bool {
        self.settle();
        let Some(edit) = self.past.pop() else {
            return false;
        };
        self.future.push(std::mem::replace(&mut self.now, edit));
        true
    }

    /// One step forward again; true if there was one.
    pub(crate) fn redo(&mut self) -> bool {
        self.settle();
        let Some(edit) = self.future.pop() else {
            return false;
        };
        self.past.push(std::mem::replace(&mut self.now, edit));
        true
    }
}
