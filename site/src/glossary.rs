//! The glossary: a static page, and the JSON file for the tooltips in labs.

use serde::Deserialize;

use crate::markup::{PageInfo, escaped, plain};

/// The glossary as JSON.
pub(crate) const TEXT: &str = include_str!("../glossary.json");

const PAGE_INFO: PageInfo<'_> = PageInfo {
    folder: "glossary/",
    title: "Glossary",
    says: "Short definitions of distributed systems terms, each with a lab that demonstrates it.",
};

/// A glossary entry.
#[derive(Deserialize)]
struct Term {
    word: String,
    says: String,
    lab: String,
}

/// Renders the glossary page.
///
/// # Errors
/// If the glossary cannot be read.
pub(crate) fn page() -> Result<String, String> {
    let terms: Vec<Term> = serde_json::from_str(TEXT).map_err(|cause| cause.to_string())?;
    let entries: String = terms.iter().map(entry).collect();
    Ok(plain(
        &PAGE_INFO,
        &format!("    <dl>\n{entries}    </dl>\n"),
    ))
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
    fn glossary_terms_are_sorted_and_link_to_labs() {
        let terms: Vec<Term> = serde_json::from_str(TEXT).unwrap();
        let names: Vec<_> = terms.iter().map(|term| term.word.to_lowercase()).collect();
        assert!(names.is_sorted_by(|name, next| name < next), "{names:?}");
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
