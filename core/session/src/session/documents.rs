//! A cache of parsed scenarios, because the page sends the same texts repeatedly.

use std::cell::RefCell;
use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_engine::plan::Plan;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::scenario_text::ScenarioText;

use netsplit_scenario::scenario::Document;

/// The cache size: the original, baseline A, and the scenario before and after a change.
const CAPACITY: usize = 4;

/// A cache of recently parsed scenario documents, keyed by their text.
#[derive(Default, Debug)]
pub struct Documents(RefCell<Vec<Entry>>);

#[derive(Debug)]
struct Entry {
    text: ScenarioText,
    document: Arc<Document>,
    /// The plan that validation produced. It is kept until a run consumes it.
    plan: Option<Arc<Plan>>,
}

impl Documents {
    /// Parses a scenario text, or returns the cached document.
    ///
    /// # Errors
    /// Those of [`Document::parse`].
    pub fn read(&self, text: &str) -> Result<Arc<Document>, Issues> {
        self.parse(&ScenarioText { json: text.into(), is_lab: false })
    }

    pub(crate) fn parse(&self, text: &ScenarioText) -> Result<Arc<Document>, Issues> {
        let mut entries = self.0.borrow_mut();
        let newest_entry = match entries.iter().position(|entry| entry.text == *text) {
            Some(index) => entries.remove(index),
            None => Entry { text: text.clone(), document: Arc::new(text.parse()?), plan: None },
        };
        entries.insert(0, newest_entry);
        entries.truncate(CAPACITY);
        Ok(Arc::clone(&entries[0].document))
    }

    /// Caches an edited document and its plan under `text`, so that a later read does not repeat validation and planning.
    pub(super) fn cache_edited(
        &self,
        text: &ScenarioText,
        document: Document,
        plan: Option<Arc<Plan>>,
    ) -> Result<Arc<Document>, Issues> {
        // The page will send the text back, and a float may not round-trip through it. In that case, the parsed text takes precedence.
        let reparsed = self.parse(text)?;
        if *reparsed != document {
            return Ok(reparsed);
        }
        let newest_entry = &mut self.0.borrow_mut()[0];
        (newest_entry.document, newest_entry.plan) = (Arc::new(document), plan);
        Ok(Arc::clone(&newest_entry.document))
    }

    /// Plans a scenario text, or takes its cached plan.
    pub(super) fn plan(&self, text: &ScenarioText) -> Result<Arc<Plan>, Issues> {
        let document = self.parse(text)?;
        let cached_plan = self.0.borrow_mut()[0].plan.take();
        cached_plan.map_or_else(|| runner::plan(&document).map(Arc::new), Ok)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_document_is_evicted() {
        let documents = Documents::default();
        let read = |title| documents.read(&format!(r#"{{"v":1,"title":"{title}"}}"#)).unwrap();
        let used = read(0);
        let unused = read(1);
        for title in 2..10 {
            assert_ne!(read(title), used);
            assert!(Arc::ptr_eq(&read(0), &used));
        }
        assert!(!Arc::ptr_eq(&read(1), &unused));
    }
}
