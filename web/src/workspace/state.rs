//! State transitions for diagram and text edits.

use netsplit_base::params::Issues;
use netsplit_model::figures::DIAGRAM;
use netsplit_session::editor::Edit;
use netsplit_session::internal::NAMED;
use netsplit_session::session::{Amended, Design, Intention};

use crate::store::{
    Action, Ownership, PendingChange, Selection, SourceText, State, TYPING_GESTURE, history,
};
use crate::ui::shared::Shared;

const DRAFT_FIRST: &str =
    "The change was not applied, because the text has an error. Fix the text, or undo it.";

impl State {
    /// Opens or closes the editor.
    pub(crate) fn edit_design(&mut self, open: bool) {
        self.workspace.editing = open.then(Shared::default);
        self.figures.chosen = Some(DIAGRAM.to_owned());
    }

    /// Selects the added node, and reports any dependent items that were removed.
    pub(crate) fn finish_edit(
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
        let message = || {
            format!(
                "Also removed: {}. Undo restores everything.",
                dropped.join(", ")
            )
        };
        let message = (!dropped.is_empty()).then(message);
        if let Some(editing) = &mut self.workspace.editing {
            *editing = Shared::new(message.into_iter().collect());
        }
    }

    /// Records the key that a node got from its first name, in the undo step of that name. The selection and the changes that wait
    /// still have the old key: the click that ended the edit may have made one.
    pub(crate) fn follow_key(&mut self, setting: &str, design: Shared<Design>, new: Option<&str>) {
        let Some((old, new)) = setting.split('.').nth(1).zip(new) else {
            return;
        };
        self.edit(design, self.seed(), setting.strip_suffix(NAMED));
        let rename = |name: &mut String| {
            let ends: Vec<_> = name
                .split("->")
                .map(|end| if end == old { new } else { end })
                .collect();
            *name = ends.join("->");
        };
        match &mut self.selection {
            Some(Selection::Node(name) | Selection::Call(name)) => rename(name),
            other => drop(other.take_if(|own| own.node_or_call() == old)),
        }
        for change in &mut self.edits.queue {
            let PendingChange::Amend(intention, mode) = &**change else {
                continue;
            };
            let (mut intention, mode) = (intention.clone(), *mode);
            match &mut intention {
                Intention::Edit(
                    Edit::Add { at: Some(name), .. }
                    | Edit::Duplicate(name)
                    | Edit::Remove(name)
                    | Edit::Zone { node: name, .. },
                ) => rename(name),
                Intention::Edit(Edit::Connect { from, to }) => {
                    [from, to].into_iter().for_each(rename);
                }
                Intention::Set(name, _) => {
                    *name = name.replacen(&format!(".{old}."), &format!(".{new}."), 1);
                }
                _ => {}
            }
            *change = Shared::new(PendingChange::Amend(intention, mode));
        }
    }

    /// Records typed text. An invalid draft keeps the last valid design.
    pub(crate) fn record_text(&mut self, text: &str, checked: Amended) {
        let (design, issues) = match checked {
            Amended::Changed(design) => (design.into(), Issues::default()),
            Amended::Refused(issues) => (self.design().clone(), issues),
            _ => return,
        };
        let is_valid = issues.0.is_empty();
        // Undo returns from an error to the last valid text.
        if !is_valid && self.invalid_draft().is_none() {
            self.history.end_gesture();
        }
        let last_valid = is_valid
            .then_some(text)
            .or(self.valid_text())
            .map(str::to_owned);
        let text = text.to_owned();
        let edit = history::Snapshot {
            design,
            source: Some(Shared::new(SourceText {
                text,
                issues,
                last_valid,
            })),
            ..self.history.now().clone()
        };
        edit.origin.is_own.set(true);
        self.workspace.shows_text = true;
        self.take(edit, Some(TYPING_GESTURE));
        if is_valid {
            self.errors
                .problems
                .change()
                .retain(|problem| problem != DRAFT_FIRST);
        }
    }

    pub(crate) fn checkpoint_before(&mut self, action: &Action) {
        let replaces_design = matches!(
            action,
            Action::Reset
                | Action::Step(_)
                | Action::Approach(_)
                | Action::Swap
                | Action::Compare(..)
        );
        let is_first_undo = matches!(action, Action::Undo) && !self.can_redo();
        self.workspace.checkpoints += u32::from(replaces_design || is_first_undo);
    }

    /// Refuses a change that the draft would overwrite once it is fixed.
    pub(crate) fn protect_draft(&mut self) {
        (self.dialog, self.workspace.shows_text) = (None, true);
        self.edit_design(true);
        if !self
            .errors
            .problems
            .iter()
            .any(|problem| problem == DRAFT_FIRST)
        {
            self.errors.problems.change().push(DRAFT_FIRST.to_owned());
        }
    }

    pub(crate) fn own(&mut self, ownership: &Ownership) {
        let now = self.history.now_mut();
        let source = |text| SourceText {
            text,
            issues: Issues::default(),
            last_valid: ownership.text.clone(),
        };
        now.source = ownership.text.clone().map(source).map(Shared::new);
        now.origin.is_own.set(true);
        now.origin.version.replace(ownership.version.clone());
        if ownership.opens_workspace {
            self.edit_design(true);
        }
    }

    /// True if the design belongs in "My designs". Opening a link or moving a lab's sliders saves nothing.
    pub(crate) fn is_own_design(&self) -> bool {
        self.history.now().origin.is_own.get() || self.source().is_some()
    }
}
