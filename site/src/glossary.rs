//! The glossary: a static page, and the JSON file for the tooltips in labs.

use serde::Deserialize;

use netsplit_picture::svg::escape_html;

use crate::markup::{PageInfo, titled_page};

/// The glossary as JSON.
pub(crate) const GLOSSARY_JSON: &str = include_str!("../glossary.json");

const PAGE_INFO: PageInfo<'_> = PageInfo {
    folder: "glossary/",
    title: "Glossary",
    description: "Short definitions of distributed systems terms, each with a lab that demonstrates it.",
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
    let terms: Vec<Term> =
        serde_json::from_str(GLOSSARY_JSON).map_err(|cause| cause.to_string())?;
    let entries: String = terms.iter().map(render_entry).collect();
    Ok(titled_page(&PAGE_INFO, &format!("    <dl>\n{entries}    </dl>\n")))
}

fn render_entry(term: &Term) -> String {
    format!(
        "      <dt id=\"{}\">{}</dt><dd>{} <a href=\"../labs/{}/\">Open the lab</a></dd>\n",
        escape_html(&term.word.to_lowercase().replace(' ', "-")),
        escape_html(&term.word),
        escape_html(&term.says),
        escape_html(&term.lab),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_labs::presets;

    #[test]
    fn glossary_terms_are_sorted_and_link_to_labs() {
        let terms: Vec<Term> = serde_json::from_str(GLOSSARY_JSON).unwrap();
        let names: Vec<_> = terms.iter().map(|term| term.word.to_lowercase()).collect();
        assert!(names.is_sorted_by(|name, next| name < next), "{names:?}");
        for term in &terms {
            let mut labs = presets::all().iter();
            assert!(labs.any(|lab| lab.id == term.lab), "{}: {}", term.word, term.lab);
        }
        assert!(page().unwrap().contains("<dt id=\"two-phase-commit\">"));
    }
}
