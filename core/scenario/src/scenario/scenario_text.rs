//! A scenario as it travels between the page and its workers.

use std::sync::Arc;

use netsplit_base::params::Issues;
use serde::{Deserialize, Serialize};

use super::Document;
use super::built_in::{as_lab, is_lab};

/// An unparsed scenario with its origin.
#[derive(Clone, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ScenarioText {
    /// The scenario as JSON.
    pub json: Arc<str>,
    /// True for a built-in lab, with no changes but those that it offers.
    pub is_lab: bool,
}

impl PartialEq for ScenarioText {
    fn eq(&self, other: &Self) -> bool {
        // `Arc<str>` would compare the bytes even of one allocation.
        self.is_lab == other.is_lab
            && (Arc::ptr_eq(&self.json, &other.json) || self.json == other.json)
    }
}

impl ScenarioText {
    /// Parses the scenario.
    ///
    /// # Errors
    /// Those of [`Document::parse`].
    pub fn parse(&self) -> Result<Document, Issues> {
        let document = Document::parse(&self.json)?;
        Ok(if self.is_lab { as_lab(document) } else { document })
    }
}

impl From<&Document> for ScenarioText {
    fn from(document: &Document) -> Self {
        Self { json: document.text().into(), is_lab: is_lab(document) }
    }
}
