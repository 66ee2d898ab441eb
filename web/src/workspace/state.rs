//! Changes of the diagram and of the text, and what became of the last one.

use netsplit_core::editor::Edit;
use netsplit_core::figures::DIAGRAM;
use netsplit_core::params::{Issue, Issues};
use netsplit_core::scenario::is_yaml;
use netsplit_core::session::{Design, Intention};

use crate::store::{Selection, State, TEXT};
use crate::ui::shared::Shared;

impl State {
    /// Opens or closes the editor.
    pub(crate) fn edit_design(&mut self, open: bool) {
        self.editing = open.then(Shared::default);
        self.draft = None;
        self.chosen_figure = Some(DIAGRAM.to_owned());
    }

    /// Selects what is new in the diagram, and says what has gone.
    pub(crate) fn redesigned(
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

    pub(crate) fn write(&mut self, text: String) {
        let draft = self.draft.get_or_insert_default().change();
        draft.text.clone_from(&text);
        draft.is_converting = is_yaml(&text);
        if !draft.is_converting {
            draft.json = None;
            self.intend(Intention::Write(text));
        }
    }

    /// Runs converted YAML, unless the text has changed since.
    pub(crate) fn converted(&mut self, yaml: &str, json: Result<String, String>) {
        let Some(draft) = self.draft.as_mut().filter(|draft| draft.text == yaml) else {
            return;
        };
        let draft = draft.change();
        draft.is_converting = false;
        match json {
            Ok(json) => {
                draft.json = Some(json.clone());
                self.intend(Intention::Write(json));
            }
            Err(problem) => draft.issues = Issue::whole(problem).into(),
        }
    }

    pub(crate) fn written(&mut self, design: Shared<Design>) {
        self.mark_draft(Issues::default());
        self.edit(design, self.seed(), Some(TEXT));
    }

    pub(crate) fn mark_draft(&mut self, issues: Issues) {
        if let Some(draft) = &mut self.draft {
            draft.change().issues = issues;
        }
    }

    /// A text that cannot be run stays, so that it can be mended; any other is now written as the page writes it.
    pub(crate) fn settle(&mut self) {
        self.history.settle();
        if self.is_preview() {
            self.ask_again();
        }
        let goes_on = self.steps.iter().any(|step| step.gesture() == Some(TEXT));
        self.draft
            .take_if(|draft| !goes_on && !draft.is_converting && draft.issues.0.is_empty());
    }
}
