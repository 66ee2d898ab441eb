//! The author's design, which only an edit changes.

use std::cell::{Cell, RefCell};

use netsplit_session::session::Design;

use super::SourceText;
use super::position::LessonPosition;
use super::race::Seeded;
use crate::ui::shared::Shared;

/// The lab or file from which the edited design was opened.
#[derive(Clone, Debug)]
pub(crate) struct DesignOrigin {
    pub(crate) lab: Option<String>,
    pub(crate) original: Shared<Design>,
    /// True if the design is saved. All versions share this flag and the next four fields, so undo changes none of them.
    pub(crate) is_user_design: Cell<bool>,
    /// The id of the saved version that was opened.
    pub(crate) version: RefCell<Option<String>>,
    /// Its name in My designs while it has no title, such as that of its file.
    pub(super) name: RefCell<String>,
    /// The number of other designs that have been pasted over the text.
    pub(super) paste_count: Cell<u32>,
    /// True if the first paste has replaced a design that was never saved, and so has taken its place.
    pub(super) was_replaced_unsaved: Cell<bool>,
    /// A unique number for each scenario that this page opens.
    pub(crate) serial_number: u32,
}

/// One entry of the design's undo history.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Version {
    pub run: Seeded,
    pub source: Option<Shared<SourceText>>,
    /// The question of its story, from which the steps start.
    pub question: LessonPosition,
    /// Versions share their origin, unless a scenario was opened as an undo step.
    pub origin: Shared<DesignOrigin>,
    /// The number of the paste that this version continues, or 0. Each is a design of its own in My designs.
    pub paste: u32,
}

impl Version {
    pub(super) fn is_other_design(&self, other: &Self) -> bool {
        self.origin != other.origin || self.paste != other.paste
    }

    /// True if a change of the text to `design` is no edit of this design: it replaces most nodes, or both a node and the title.
    pub(super) fn is_replaced_by(&self, design: &Design) -> bool {
        let Design { nodes, outline, .. } = &*self.run.0;
        let kept_count = nodes.iter().filter(|node| design.nodes.contains(node)).count();
        2 * kept_count < nodes.len().max(design.nodes.len())
            || *nodes != design.nodes && outline.title != design.outline.title
    }

    /// Lets Reset and an author's steps start from the design as it is now. The steps of a lab describe that lab.
    pub(super) fn restart_story(&mut self) {
        let origin = &self.origin;
        if origin.lab.is_none() || self.run.0.outline.tries != origin.original.outline.tries {
            self.question = LessonPosition::start(&self.run.0);
        }
    }
}
