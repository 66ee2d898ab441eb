//! What "My designs" stores of the page's state.

use netsplit_scenario::scenario::UNTITLED;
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

    /// Tells apart the designs of this tab: the number of the opened scenario, and that of the paste which has replaced its text.
    pub(crate) fn identity(self) -> [u32; 2] {
        let origin = self.settings.origin();
        let paste = self.settings.version().paste;
        [origin.serial_number, paste.saturating_sub(origin.was_replaced_unsaved.get().into())]
    }

    /// The design as a `Content` of `web/workspace/versions.js`.
    pub(crate) fn json(self) -> Value {
        let draft = self.text().and_then(|(text, is_draft)| is_draft.then_some(text));
        let design = self.settings.authored();
        let name = self.settings.origin().name.borrow();
        let is_untitled = ["", UNTITLED].contains(&design.outline.title.as_str());
        let has_name = is_untitled && !name.is_empty() && self.settings.version().paste == 0;
        let title = if has_name { &name } else { &design.outline.title };
        json!({ "title": title, "scenario": design.json(), "text": self.settings.valid_text(), "draft": draft })
    }
}
