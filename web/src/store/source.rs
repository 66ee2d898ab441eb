//! The text that the user wrote.
//!
//! Sliders and the canvas change only the design. The text on screen is the last typed text, patched to match the design
//! (`input::update_source`), so the two cannot diverge and undo needs no text edits.

use netsplit_base::params::Issues;
use serde_json::{Value, json};

use super::{PendingChange, State};
use crate::ui::shared::Shared;

/// A scenario as it was typed, or read from a file.
#[derive(PartialEq, Debug)]
pub struct SourceText {
    /// YAML or JSON, with its comments.
    pub text: String,
    /// The errors of a draft; the design is then the last valid one.
    pub issues: Issues,
    /// The text before the draft; `text` itself if that is valid.
    pub last_valid: Option<String>,
}

/// Marks the scenario that was just opened as the user's own design.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Ownership {
    /// Its text, if it has one.
    pub text: Option<String>,
    /// The id of the saved version that it came from.
    pub version: Option<String>,
    /// True to show it in the workspace.
    pub opens_workspace: bool,
}

impl Ownership {
    /// A new design that opens in the workspace.
    pub(crate) fn in_workspace() -> Self {
        Self {
            opens_workspace: true,
            ..Self::default()
        }
    }
}

impl State {
    /// The last typed text, and whether it is a draft: invalid, or not checked yet.
    pub(crate) fn source(&self) -> Option<(&str, bool)> {
        let unchecked = self
            .edits
            .queue
            .iter()
            .rev()
            .find_map(|step| match &**step {
                PendingChange::Write(text, _) => Some((text.as_str(), true)),
                _ => None,
            });
        let checked = self.history.now().source.as_ref();
        unchecked.or_else(|| Some((checked?.text.as_str(), self.invalid_draft().is_some())))
    }

    /// The design as a `Content` of `web/workspace/versions.js`.
    pub(crate) fn content(&self) -> Value {
        let draft = self
            .source()
            .and_then(|(text, is_draft)| is_draft.then_some(text));
        json!({ "title": self.outline.title, "scenario": self.design().text(), "text": self.valid_text(), "draft": draft })
    }

    pub(crate) fn valid_text(&self) -> Option<&str> {
        self.history.now().source.as_ref()?.last_valid.as_deref()
    }

    pub(crate) fn invalid_draft(&self) -> Option<&Shared<SourceText>> {
        let source = self.history.now().source.as_ref();
        source.filter(|source| !source.issues.0.is_empty())
    }

    /// The errors of the draft, or else those of the settings.
    pub(crate) fn errors(&self) -> &Issues {
        self.invalid_draft()
            .map_or(&self.errors.issues, |draft| &draft.issues)
    }

    /// True if the results belong to an earlier design, because the current text or settings are invalid.
    pub(crate) fn is_stale(&self) -> bool {
        !self.errors().0.is_empty()
    }
}
