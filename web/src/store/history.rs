//! History of edits: undo and redo, one step for each gesture.

use std::cell::{Cell, RefCell};

use netsplit_session::session::Design;
use netsplit_session::session::StepScene;

use super::SourceText;
use super::position::LessonPosition;
use super::race::RaceSetup;
use super::trial::{Designs, Intent};
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

const MAX_UNDO_STEPS: usize = 200;

/// The lab or file from which the edited design was opened.
#[derive(Clone, Debug)]
pub(crate) struct DesignOrigin {
    pub(crate) lab: Option<String>,
    pub(crate) original: Shared<Design>,
    /// True if the design is saved. All snapshots share this flag and `version`, so undo changes neither.
    pub(crate) is_user_design: Cell<bool>,
    /// The id of the saved version that was opened.
    pub(crate) version: RefCell<Option<String>>,
    /// A unique number for each scenario that this page opens.
    pub(crate) serial_number: u32,
}

/// One entry of the undo history.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Snapshot {
    pub(crate) designs: Designs,
    /// The text of the author's design.
    pub(crate) source: Option<Shared<SourceText>>,
    pub(crate) seed: u32,
    pub(crate) lesson_position: LessonPosition,
    pub(crate) race: Shared<RaceSetup>,
    /// Snapshots share their origin, unless a scenario was opened as an undo step.
    pub(crate) origin: Shared<DesignOrigin>,
}

impl Snapshot {
    /// The design on the stage.
    pub(super) fn design(&self) -> &Shared<Design> {
        self.designs.shown()
    }

    /// A design that is not saved has nothing to lose, so a trial becomes part of it, unless a race or the map offers the way back.
    fn with_settled_trial(mut self) -> Self {
        let has_way_back = self.race.sets_design_aside() || self.designs.is_watching_cell();
        if !self.origin.is_user_design.get() && !has_way_back {
            self.designs.keep_trial();
        }
        self
    }

    /// Goes to a position with its design. Only a return to the start of the question, as by Reset, edits the author's design.
    pub(super) fn go_to(&mut self, position: LessonPosition, design: Shared<Design>) {
        let is_question =
            |position: &LessonPosition| matches!(position.step, Step::Introduction(_));
        if !is_question(&position) {
            self.designs.show(design, Intent::Trial);
        } else if self.origin.is_user_design.get() && !is_question(&self.lesson_position) {
            self.designs.discard_trial();
        } else {
            self.designs.show(design, Intent::Edit);
        }
        self.lesson_position = position;
    }

    /// True if `other` is another design, not another version of this one: it was opened separately, or pasted over the text. A single change of
    /// the text counts as such a paste if it replaces most nodes, or both a node and the title.
    pub(super) fn is_other_design(&self, other: &Self) -> bool {
        let nodes = &self.design().nodes;
        let other_nodes = &other.design().nodes;
        let replaces_design = || {
            let kept_count = nodes.iter().filter(|node| other_nodes.contains(node)).count();
            2 * kept_count < nodes.len().max(other_nodes.len())
                || nodes != other_nodes
                    && self.design().outline.title != other.design().outline.title
        };
        self.origin != other.origin || self.source != other.source && replaces_design()
    }

    /// Ends the race, unless an embed's author has set it.
    pub(super) fn end_race(&mut self) {
        if self.race.is_readers() || self.race.is_of_step() {
            self.race = Shared::default();
        }
    }

    /// Opens the race that the step asks for, unless a link or a block has set another.
    pub(super) fn start_step_race(&mut self) {
        let scene = StepScene::of_race(self.design(), self.lesson_position.step.step_index());
        if let Some(scene) = scene.filter(|_| !self.race.is_active()) {
            self.race = Shared::new(RaceSetup::for_step(scene));
        }
    }

    /// True if both have the same design and seed.
    pub(crate) fn is_same_run(&self, other: &Self) -> bool {
        **self.design() == **other.design() && self.seed == other.seed
    }
}

/// The current snapshot with the undo and redo stacks.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct UndoHistory {
    current: Snapshot,
    undo_stack: Vec<Snapshot>,
    redo_stack: Vec<Snapshot>,
    /// The name of the control that is being dragged. A whole drag is one undo step.
    gesture: Option<String>,
}

impl UndoHistory {
    pub(crate) fn new(design: Shared<Design>, seed: u32, origin: DesignOrigin) -> Self {
        Self {
            current: Snapshot {
                designs: Designs::of(design),
                source: None,
                race: Shared::default(),
                seed,
                lesson_position: LessonPosition::start(&origin.original),
                origin: Shared::new(origin),
            },
            undo_stack: Vec::new(),
            redo_stack: Vec::new(),
            gesture: None,
        }
    }

    pub(crate) fn current(&self) -> &Snapshot {
        &self.current
    }

    /// The current snapshot, for changes that add no undo step.
    pub(crate) fn current_mut(&mut self) -> &mut Snapshot {
        &mut self.current
    }

    /// The first snapshot since the current step was entered.
    pub(crate) fn step_start(&self) -> &Snapshot {
        let is_in_step = |snapshot: &&Snapshot| {
            snapshot.lesson_position.step == self.current.lesson_position.step
                && snapshot.origin == self.current.origin
        };
        self.undo_stack.iter().rev().take_while(is_in_step).last().unwrap_or(&self.current)
    }

    /// The snapshots that undo leads to, newest first.
    pub(super) fn earlier(&self) -> impl Iterator<Item = &Snapshot> {
        self.undo_stack.iter().rev()
    }

    pub(crate) fn can_undo(&self) -> bool {
        !self.undo_stack.is_empty()
    }

    pub(crate) fn can_redo(&self) -> bool {
        !self.redo_stack.is_empty()
    }

    /// Records a snapshot. Snapshots of the same gesture share one undo step.
    pub(crate) fn record_edit(&mut self, edit: Snapshot, gesture: Option<&str>) {
        let is_same_gesture = gesture.is_some() && self.gesture.as_deref() == gesture;
        if !is_same_gesture {
            self.undo_stack.push(self.current.clone());
            if self.undo_stack.len() > MAX_UNDO_STEPS {
                self.undo_stack.remove(0);
            }
        }
        self.gesture = gesture.map(ToOwned::to_owned);
        self.redo_stack.clear();
        self.replace(edit);
    }

    /// Replaces the current snapshot, without an undo step.
    pub(super) fn replace(&mut self, snapshot: Snapshot) {
        self.current = snapshot.with_settled_trial();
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
        if let Some(snapshot) = self.undo_stack.pop() {
            self.redo_stack.push(std::mem::replace(&mut self.current, snapshot));
        }
    }

    pub(crate) fn redo(&mut self) {
        self.end_gesture();
        if let Some(snapshot) = self.redo_stack.pop() {
            self.undo_stack.push(std::mem::replace(&mut self.current, snapshot));
        }
    }
}
