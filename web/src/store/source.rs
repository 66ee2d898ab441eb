//! The text that the user wrote.
//!
//! Sliders and the canvas change only the design. The text on screen is the last typed text, patched to match the design
//! (`input::update_source`), so the two cannot diverge and undo needs no text edits.

use netsplit_base::params::Issues;

/// A scenario as it was typed, or read from a file.
#[derive(PartialEq, Debug)]
pub struct SourceText {
    /// YAML or JSON, with its comments.
    pub text: String,
    /// The errors in `text`. If there are any, the page keeps the last valid design.
    pub issues: Issues,
    /// The most recent valid text, which is `text` itself if it has no errors.
    pub last_valid: Option<String>,
}

impl SourceText {
    pub(super) fn valid(text: String) -> Self {
        Self { last_valid: Some(text.clone()), text, issues: Issues::default() }
    }
}

/// Marks the scenario that was just opened as the user's own design.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Ownership {
    /// The design's source text, if any.
    pub text: Option<String>,
    /// The id of the saved version from which the design was opened.
    pub version: Option<String>,
    /// The design's name in My designs while it has no title.
    pub name: String,
    /// True to open the design in the workspace.
    pub opens_workspace: bool,
    /// The trial that a reload has interrupted.
    pub(crate) trial: Option<super::mode::Trial>,
}

impl Ownership {
    /// A new design that opens in the workspace.
    pub(crate) fn in_workspace() -> Self {
        Self { opens_workspace: true, ..Self::default() }
    }
}
