//! What "My designs" stores of the page's state.

use serde_json::{Value, json};

use super::State;
use super::edits::PendingEdits;
use super::settings::Settings;

/// A read-only view of the author's design and its text.
#[derive(Clone, Copy)]
pub(crate) struct SavedContent<'a> {
    settings: &'a Settings,
    edits: &'a PendingEdits,
}

impl<'a> SavedContent<'a> {
    pub(crate) fn of(state: &'a State) -> Self {
        Self { settings: &state.settings, edits: &state.edits }
    }

    /// True if the design belongs in "My designs". Opening a link or moving its sliders saves nothing.
    pub(crate) fn is_stored(self) -> bool {
        self.settings.is_saved() || self.text().is_some()
    }

    /// The last typed text, and whether it is a draft: invalid, or not checked yet.
    pub(crate) fn text(self) -> Option<(&'a str, bool)> {
        Some(match self.edits.unchecked_text() {
            Some(text) => (text, true),
            None => (&self.settings.source()?.text, self.settings.invalid_draft().is_some()),
        })
    }

    /// The design as a `Content` of `web/workspace/versions.js`.
    pub(crate) fn json(self) -> Value {
        let draft = self.text().and_then(|(text, is_draft)| is_draft.then_some(text));
        let design = self.settings.designs().authored();
        json!({ "title": design.outline.title, "scenario": design.json(), "text": self.settings.valid_text(), "draft": draft })
    }
}
