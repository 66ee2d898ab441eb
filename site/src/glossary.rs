//! Words of the field, explained: a page to be read, and the file that the page of the labs takes them from.

use serde::Deserialize;

use crate::markup::{About, escaped, plain};

/// The glossary, as the page of the labs fetches it.
pub(crate) const TEXT: &str = include_str!("../glossary.json");

const ABOUT: About<'_> = About {
    folder: "glossary/",
    title: "Glossary",
    says: "Short definitions of distributed systems terms, each with a lab that demonstrates it.",
};

/// A word of the field.
#[derive(Deserialize)]
struct Term {
    word: String,
    says: String,
    lab: String,
}

/// The page.
///
/// # Errors
/// A sentence, if the glossary cannot be read.
pub(crate) fn page() -> Result<String, String> {
    let terms: Vec<Term> = serde_json::from_str(TEXT).map_err(|cause| cause.to_string())?;
    let entries: String = terms.iter().map(entry).collect();
    Ok(plain(&ABOUT, &format!("    <dl>\n{entries}    </dl>\n")))
}

fn entry(term: &Term) -> String {
    format!(
        "      <dt id=\"{}\">{}</dt><dd>{} <a href=\"../labs/{}/\">Open the lab</a></dd>\n",
        escaped(&term.word.to_lowercase().replace(' ', "-")),
        escaped(&term.word),
        escaped(&term.says),
        escaped(&term.lab),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_core::presets;

    #[test]
    fn every_word_has_its_place_and_a_lab() {
        let terms: Vec<Term> = serde_json::from_str(TEXT).unwrap();
        let names: Vec<_> = terms.iter().map(|term| term.word.to_lowercase()).collect();
        assert!(names.is_sorted_by(|one, next| one < next), "{names:?}");
        for term in &terms {
            let mut labs = presets::all().iter();
            assert!(
                labs.any(|lab| lab.id == term.lab),
                "{}: {}",
                term.word,
                term.lab
            );
        }
        assert!(page().unwrap().contains("<dt id=\"two-phase-commit\">"));
    }
}
