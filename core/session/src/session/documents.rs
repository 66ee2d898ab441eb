//! A cache of parsed scenarios, because the page sends the same texts repeatedly.

use std::cell::RefCell;
use std::sync::Arc;

use netsplit_analysis::experiment;
use netsplit_base::params::Issues;
use netsplit_engine::plan::Plan;
use netsplit_model::scenario::Document;

/// The cache size: the original, baseline A, and the scenario before and after a change.
const CAPACITY: usize = 4;

/// A cache of recently parsed scenario documents, keyed by their text.
#[derive(Default, Debug)]
pub struct Documents(RefCell<Vec<Entry>>);

#[derive(Debug)]
struct Entry {
    text: String,
    document: Arc<Document>,
    /// The plan from its validation, until a run takes it.
    plan: Option<Arc<Plan>>,
}

impl Documents {
    /// Parses a scenario text, or returns the cached document.
    ///
    /// # Errors
    /// Those of [`Document::parse`].
    pub fn read(&self, text: &str) -> Result<Arc<Document>, Issues> {
        let mut kept = self.0.borrow_mut();
        let latest = match kept.iter().position(|entry| entry.text == text) {
            Some(index) => kept.remove(index),
            None => Entry {
                text: text.to_owned(),
                document: Arc::new(Document::parse(text)?),
                plan: None,
            },
        };
        kept.insert(0, latest);
        kept.truncate(CAPACITY);
        Ok(Arc::clone(&kept[0].document))
    }

    /// Reads `text`, the text of a changed document, without repeating the validation and planning of that document.
    pub(super) fn keep(
        &self,
        text: &str,
        document: Document,
        plan: Option<Arc<Plan>>,
    ) -> Result<Arc<Document>, Issues> {
        // The page hands the text back, and a float may read back differently.
        let read = self.read(text)?;
        if *read != document {
            return Ok(read);
        }
        let latest = &mut self.0.borrow_mut()[0];
        (latest.document, latest.plan) = (Arc::new(document), plan);
        Ok(Arc::clone(&latest.document))
    }

    /// The plan of a text.
    pub(super) fn plan(&self, text: &str) -> Result<Arc<Plan>, Issues> {
        let document = self.read(text)?;
        let kept = self.0.borrow_mut()[0].plan.take();
        kept.map_or_else(|| experiment::plan(&document).map(Arc::new), Ok)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_document_is_evicted() {
        let documents = Documents::default();
        let read = |title| {
            documents
                .read(&format!(r#"{{"v":1,"title":"{title}"}}"#))
                .unwrap()
        };
        let (used, unused) = (read(0), read(1));
        for title in 2..10 {
            assert_ne!(read(title), used);
            assert!(Arc::ptr_eq(&read(0), &used));
        }
        assert!(!Arc::ptr_eq(&read(1), &unused));
    }
}
