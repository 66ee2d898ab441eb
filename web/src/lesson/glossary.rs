//! Glossary tooltips, shown on hover, focus or tap.

use std::ops::Range;

use js_sys::futures::spawn_local;
use netsplit_base::sort;
use serde::Deserialize;
use yew::prelude::*;

use crate::browser::{address, download};
use crate::ui::shared::Shared;

/// A glossary entry.
#[derive(Clone, PartialEq, Debug, Deserialize)]
pub(crate) struct Term {
    word: String,
    /// Alternative forms, such as plurals.
    #[serde(default)]
    also: Vec<String>,
    says: String,
}

/// Fetches the glossary of the site. If that fails, the texts can be read without it.
pub(crate) fn fetch(on_loaded: impl FnOnce(Vec<Term>) + 'static) {
    spawn_local(async move {
        let text = download::read(&format!("{}glossary/terms.json", address::base())).await;
        let text = text.ok().flatten().unwrap_or_default();
        on_loaded(serde_json::from_str(&text).unwrap_or_default());
    });
}

#[derive(Properties, PartialEq)]
pub(crate) struct ExplainedProps {
    pub text: String,
    pub place: &'static str,
    pub glossary: Shared<Vec<Term>>,
    /// The names that have a colour in the figure, each with its class. Longer names come first.
    #[prop_or_default]
    pub names: Vec<(String, &'static str)>,
}

/// Text with tooltips. As a component, it searches the glossary only when the text changes.
#[component]
pub(crate) fn Explained(props: &ExplainedProps) -> Html {
    super::inline::draw(&props.text, |text| explained(text, props))
}

/// Adds a tooltip to the first occurrence of each term. `place` is a unique prefix for element ids.
fn explained(text: &str, props: &ExplainedProps) -> Html {
    let (id_prefix, glossary) = (props.place, &props.glossary);
    let mut parts = Vec::new();
    let mut end = 0;
    for (from, to, index) in first_occurrences(text, glossary) {
        let (id, term) = (format!("{id_prefix}-{index}"), &glossary[index]);
        parts.push(colored(&text[end..from], &props.names));
        parts.push(html! {
            <span class="term">
                <button type="button" aria-describedby={id.clone()}>{ &text[from..to] }</button>
                <span class="tip" role="tooltip" {id}><b>{ &term.word }</b>{ " " }{ &term.says }</span>
            </span>
        });
        end = to;
    }
    parts.push(colored(&text[end..], &props.names));
    parts.into_iter().collect()
}

/// Gives each name the colour that it has in the figure. A short name, such as `A`, must have its case too.
fn colored(text: &str, names: &[(String, &'static str)]) -> Html {
    let lower = text.to_ascii_lowercase();
    let find = |(name, class): &(String, &'static str)| {
        let wanted = name.to_ascii_lowercase();
        let mut places = lower
            .match_indices(&wanted)
            .map(|(from, _)| from..from + name.len());
        let is_it = |at: &Range<usize>| {
            is_whole_word(&lower, at.start, at.end)
                && (name.len() > 2 || text[at.clone()] == **name)
        };
        Some((places.find(is_it)?, *class))
    };
    match names.iter().find_map(find) {
        Some((at, class)) => html! {
            <>{ colored(&text[..at.start], names) }<span {class}>{ &text[at.clone()] }</span>{ colored(&text[at.end..], names) }</>
        },
        None => html! { { text } },
    }
}

/// The start, end and glossary index of each term's first occurrence.
fn first_occurrences(text: &str, glossary: &[Term]) -> Vec<(usize, usize, usize)> {
    let lower = text.to_ascii_lowercase();
    let first = |(index, term): (usize, &Term)| {
        let forms = term.also.iter().chain([&term.word]);
        let found = forms.filter_map(|form| {
            let form = form.to_ascii_lowercase();
            let mut places = lower.match_indices(&form);
            let (from, _) =
                places.find(|(from, _)| is_whole_word(&lower, *from, from + form.len()))?;
            Some((from, from + form.len(), index))
        });
        // Prefer the longest match at the same position.
        found.min_by_key(|(from, to, _)| (*from, usize::MAX - to))
    };
    let mut found: Vec<_> = glossary.iter().enumerate().filter_map(first).collect();
    sort::by_key(&mut found, |(from, to, _)| (*from, usize::MAX - to));
    let mut end = 0;
    found.retain(|(from, to, _)| {
        let is_free = *from >= end;
        if is_free {
            end = *to;
        }
        is_free
    });
    found
}

/// True if the range starts and ends at word boundaries.
fn is_whole_word(text: &str, from: usize, to: usize) -> bool {
    let is_letter = |letter: Option<&u8>| letter.is_some_and(u8::is_ascii_alphanumeric);
    let bytes = text.as_bytes();
    !is_letter(from.checked_sub(1).and_then(|before| bytes.get(before)))
        && !is_letter(bytes.get(to))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn term(term: &str, also: &[&str]) -> Term {
        Term {
            word: term.to_owned(),
            also: also.iter().map(|form| (*form).to_owned()).collect(),
            says: String::new(),
        }
    }

    #[test]
    fn only_the_first_whole_word_match_gets_a_tooltip() {
        let glossary = [
            term("hint", &["hints"]),
            term("mesh", &["meshes"]),
            term("sloppy mesh", &[]),
        ];
        let text = "Meshwork: a sloppy mesh keeps Hints. A mesh needs no hint.";
        let found = first_occurrences(text, &glossary);
        let words: Vec<_> = found
            .iter()
            .map(|(from, to, _)| &text[*from..*to])
            .collect();
        assert_eq!(words, ["sloppy mesh", "Hints"]);
        assert_eq!(first_occurrences("Nothing of the kind.", &glossary), []);
    }
}
