//! Scenarios that were read last. A page sends their texts again and again.

use std::cell::RefCell;
use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_model::scenario::Document;

/// The original, A, and the scenario before and after a change.
const KEPT: usize = 4;

/// The documents of the last few texts, the latest first.
#[derive(Default, Debug)]
pub struct Documents(RefCell<Vec<(String, Arc<Document>)>>);

impl Documents {
    /// The document of a text, which is parsed only if it is none of the last.
    ///
    /// # Errors
    /// Those of [`Document::parse`].
    pub fn read(&self, text: &str) -> Result<Arc<Document>, Issues> {
        let mut kept = self.0.borrow_mut();
        let latest = match kept.iter().position(|(known, _)| known == text) {
            Some(place) => kept.remove(place),
            None => (text.to_owned(), Arc::new(Document::parse(text)?)),
        };
        kept.insert(0, latest);
        kept.truncate(KEPT);
        Ok(Arc::clone(&kept[0].1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_document_in_use_stays_and_others_go() {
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
