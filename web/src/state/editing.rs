//! Changes of the diagram and of the text, and what became of the last one.

use netsplit_core::editor::Edit;
use netsplit_core::figures::DIAGRAM;
use netsplit_core::params::Issues;
use netsplit_core::session::{Design, Intention};

use super::{Selection, State};
use crate::shared::Shared;

/// Name of the gesture of typing the scenario: until the text is left, all of it is one step of undo. No control is called so.
pub(super) const TEXT: &str = "";

/// The scenario as a person types it.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Typed {
    /// The text.
    pub text: String,
    /// Reasons why it cannot be run.
    pub issues: Issues,
}

impl State {
    /// Opens or closes the editor.
    pub(super) fn edit_design(&mut self, open: bool) {
        self.editing = open.then(Shared::default);
        self.draft = None;
        self.chosen_figure = Some(DIAGRAM.to_owned());
    }

    /// Selects what is new in the diagram, and says what has gone.
    pub(super) fn redesigned(
        &mut self,
        intention: &Intention,
        new: Option<String>,
        dropped: &[String],
    ) {
        if let Some(new) = new {
            self.selection = Some(Selection::Node(new));
        } else if let Intention::Edit(Edit::Remove(_)) = intention {
            self.selection = None;
        }
        let told = || {
            format!(
                "Also removed: {}. Undo restores everything.",
                dropped.join(", ")
            )
        };
        let told = (!dropped.is_empty()).then(told);
        if let Some(editing) = &mut self.editing {
            *editing = Shared::new(told.into_iter().collect());
        }
    }

    pub(super) fn write(&mut self, text: String) {
        let draft = self.draft.get_or_insert_default();
        draft.change().text.clone_from(&text);
        self.intend(Intention::Write(text));
    }

    pub(super) fn written(&mut self, design: Shared<Design>) {
        self.mark_draft(Issues::default());
        self.edit(design, self.seed(), Some(TEXT));
    }

    pub(super) fn mark_draft(&mut self, issues: Issues) {
        if let Some(draft) = &mut self.draft {
            draft.change().issues = issues;
        }
    }

    /// A text that cannot be run stays, so that it can be mended; any other is now written as the page writes it.
    pub(super) fn settle(&mut self) {
        self.history.settle();
        let goes_on = self.steps.iter().any(|step| step.gesture() == Some(TEXT));
        self.draft
            .take_if(|draft| !goes_on && draft.issues.0.is_empty());
    }
}
