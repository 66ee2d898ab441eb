//! History of edits: undo and redo, one step for each gesture.

use std::cell::{Cell, RefCell};

use netsplit_session::session::Design;

use super::SourceText;
use super::change::TYPING_GESTURE;
use super::position::Position;
use crate::ui::shared::Shared;

const MAX_UNDO_STEPS: usize = 200;

/// The lab or file from which the edited design was opened.
#[derive(Clone, Debug)]
pub(crate) struct Origin {
    pub(crate) lab: Option<String>,
    pub(crate) original: Shared<Design>,
    /// True if the design is saved. All snapshots share this flag and `version`, so undo changes neither.
    pub(crate) is_user_design: Cell<bool>,
    /// The id of the saved version that was opened.
    pub(crate) version: RefCell<Option<String>>,
    /// A unique number for each scenario that this page opens.
    pub(crate) number: u32,
}

/// One entry of the undo history.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Snapshot {
    pub(crate) design: Shared<Design>,
    pub(crate) source: Option<Shared<SourceText>>,
    pub(crate) seed: u32,
    pub(crate) position: Position,
    /// Snapshots share their origin, unless a scenario was opened as an undo step.
    pub(crate) origin: Shared<Origin>,
}

impl Snapshot {
    /// True if both have the same design and seed.
    pub(crate) fn runs_as(&self, other: &Self) -> bool {
        *self.design == *other.design && self.seed == other.seed
    }
}

/// The current snapshot with the undo and redo stacks.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct History {
    now: Snapshot,
    past: Vec<Snapshot>,
    future: Vec<Snapshot>,
    /// The name of the control that is being dragged. A whole drag is one undo step.
    gesture: Option<String>,
}

impl History {
    pub(crate) fn new(design: Shared<Design>, seed: u32, origin: Origin) -> Self {
        Self {
            now: Snapshot {
                design,
                source: None,
                seed,
                position: Position::start(&origin.original),
                origin: Shared::new(origin),
            },
            past: Vec::new(),
            future: Vec::new(),
            gesture: None,
        }
    }

    pub(crate) fn now(&self) -> &Snapshot {
        &self.now
    }

    /// The current snapshot, for changes that add no undo step.
    pub(crate) fn now_mut(&mut self) -> &mut Snapshot {
        &mut self.now
    }

    /// The first snapshot since the current step was entered.
    pub(crate) fn step_start(&self) -> &Snapshot {
        let is_in_step = |snapshot: &&Snapshot| {
            snapshot.position.step == self.now.position.step && snapshot.origin == self.now.origin
        };
        self.past
            .iter()
            .rev()
            .take_while(is_in_step)
            .last()
            .unwrap_or(&self.now)
    }

    pub(crate) fn is_typing(&self) -> bool {
        self.gesture.as_deref() == Some(TYPING_GESTURE)
    }

    pub(crate) fn can_undo(&self) -> bool {
        !self.past.is_empty()
    }

    pub(crate) fn can_redo(&self) -> bool {
        !self.future.is_empty()
    }

    /// Records a snapshot. Snapshots of the same gesture share one undo step.
    pub(crate) fn edit(&mut self, edit: Snapshot, gesture: Option<&str>) {
        let is_same_gesture = gesture.is_some() && self.gesture.as_deref() == gesture;
        if !is_same_gesture {
            self.past.push(self.now.clone());
            if self.past.len() > MAX_UNDO_STEPS {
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

    /// Makes the next edit start a new undo step.
    pub(crate) fn end_gesture(&mut self) {
        self.gesture = None;
    }

    pub(crate) fn undo(&mut self) {
        self.end_gesture();
        if let Some(snapshot) = self.past.pop() {
            self.future.push(std::mem::replace(&mut self.now, snapshot));
        }
    }

    pub(crate) fn redo(&mut self) {
        self.end_gesture();
        if let Some(snapshot) = self.future.pop() {
            self.past.push(std::mem::replace(&mut self.now, snapshot));
        }
    }
}
