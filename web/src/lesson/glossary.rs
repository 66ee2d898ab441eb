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

/// Fetches the site's glossary. If the fetch fails, the glossary is empty and texts have no tooltips.
pub(crate) fn fetch(on_loaded: impl FnOnce(Vec<Term>) + 'static) {
    spawn_local(async move {
        let text = download::fetch_text(&format!("{}glossary/terms.json", address::base())).await;
        let text = text.ok().flatten().unwrap_or_default();
        on_loaded(serde_json::from_str(&text).unwrap_or_default());
    });
}

#[derive(Properties, PartialEq)]
pub(crate) struct ExplainedProps {
    pub text: String,
    pub place: &'static str,
    pub glossary: Shared<Vec<Term>>,
    /// The names that are coloured in the figure, each with its CSS class. Longer names come first.
    #[prop_or_default]
    pub names: Vec<(String, &'static str)>,
}

/// Text with glossary tooltips. It is a component so that the glossary is searched only when the props change.
#[component]
pub(crate) fn Explained(props: &ExplainedProps) -> Html {
    super::inline::draw(&props.text, |text| with_tooltips(text, props))
}

/// Adds a tooltip to the first occurrence of each term. `place` is a unique prefix for element ids.
fn with_tooltips(text: &str, props: &ExplainedProps) -> Html {
    let id_prefix = props.place;
    let glossary = &props.glossary;
    let mut parts = Vec::new();
    let mut end = 0;
    for (from, to, index) in first_occurrences(text, glossary) {
        let id = format!("{id_prefix}-{index}");
        let term = &glossary[index];
        // A line may break beside any button, so punctuation stays inside the term.
        let before = text[end..from].trim_end_matches('(');
        let start = end + before.len();
        end = text.len() - text[to..].trim_start_matches([')', ',', '.', ':', ';', '\'']).len();
        parts.push(color_names(before, &props.names));
        parts.push(html! {
            <span class="term">
                { &text[start..from] }
                <button type="button" aria-describedby={id.clone()}>{ &text[from..to] }</button>
                { &text[to..end] }
                <span class="tip" role="tooltip" {id}><b>{ &term.word }</b>{ " " }{ &term.says }</span>
            </span>
        });
    }
    parts.push(color_names(&text[end..], &props.names));
    parts.into_iter().collect()
}

/// Finds a node's name. A single word must match in case, because "events" or "payment" is also an ordinary noun; "service B" is not.
fn find_name(text: &str, name: &str) -> Option<Range<usize>> {
    let lowercase_text = text.to_ascii_lowercase();
    let lowercase_name = name.to_ascii_lowercase();
    let mut ranges =
        lowercase_text.match_indices(&lowercase_name).map(|(from, _)| from..from + name.len());
    let last_word = name.rsplit(' ').next()?;
    ranges.find(|range| {
        is_whole_word(text, range.start, range.end) && text[range.clone()].ends_with(last_word)
    })
}

/// Gives each name the colour that it has in the figure.
fn color_names(text: &str, names: &[(String, &'static str)]) -> Html {
    let find = |(name, class): &(String, &'static str)| Some((find_name(text, name)?, *class));
    match names.iter().find_map(find) {
        Some((range, class)) => html! {
            <>{ color_names(&text[..range.start], names) }<span {class}>{ &text[range.clone()] }</span>{ color_names(&text[range.end..], names) }</>
        },
        None => keep_units(text),
    }
}

/// Keeps each number on one line with its unit.
fn keep_units(text: &str) -> Html {
    match find_quantity(text) {
        Some(range) => html! {
            <>{ &text[..range.start] }<span class="quantity">{ &text[range.clone()] }</span>{ keep_units(&text[range.end..]) }</>
        },
        None => html! { { text } },
    }
}

/// Finds a number that a space and a unit follow.
fn find_quantity(text: &str) -> Option<Range<usize>> {
    text.match_indices(' ').find_map(|(space, _)| {
        let start = text[..space].trim_end_matches(|next: char| next.is_ascii_digit()).len();
        let unit = ["%", "ms", "s"].into_iter().find(|unit| text[space + 1..].starts_with(unit))?;
        let end = space + 1 + unit.len();
        (start < space && !text[end..].starts_with(char::is_alphanumeric)).then_some(start..end)
    })
}

/// The start, end and glossary index of each term's first occurrence.
fn first_occurrences(text: &str, glossary: &[Term]) -> Vec<(usize, usize, usize)> {
    let lowercase_text = text.to_ascii_lowercase();
    let first_match = |(index, term): (usize, &Term)| {
        let forms = term.also.iter().chain([&term.word]);
        let form_matches = forms.filter_map(|form| {
            let form = form.to_ascii_lowercase();
            let mut candidates = lowercase_text.match_indices(&form);
            let (from, _) = candidates
                .find(|(from, _)| is_whole_word(&lowercase_text, *from, from + form.len()))?;
            Some((from, from + form.len(), index))
        });
        // Prefer the longest match at the same position.
        form_matches.min_by_key(|(from, to, _)| (*from, usize::MAX - to))
    };
    let mut occurrences: Vec<_> = glossary.iter().enumerate().filter_map(first_match).collect();
    sort::by_key(&mut occurrences, |(from, to, _)| (*from, usize::MAX - to));
    let mut end = 0;
    occurrences.retain(|(from, to, _)| {
        let is_disjoint = *from >= end;
        if is_disjoint {
            end = *to;
        }
        is_disjoint
    });
    occurrences
}

/// True if the range starts and ends at word boundaries.
fn is_whole_word(text: &str, from: usize, to: usize) -> bool {
    let is_word_byte = |byte: Option<&u8>| byte.is_some_and(u8::is_ascii_alphanumeric);
    let bytes = text.as_bytes();
    !is_word_byte(from.checked_sub(1).and_then(|before| bytes.get(before)))
        && !is_word_byte(bytes.get(to))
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
    fn an_ordinary_noun_is_not_a_name() {
        assert_eq!(find_name("Where do the events wait?", "Events"), None);
        assert_eq!(find_name("Do events reach Events?", "Events"), Some(16..22));
        assert_eq!(find_name("Crash service B.", "Service B"), Some(6..15));
        assert_eq!(find_name("Give the service a queue.", "Service A"), None);
    }

    #[test]
    fn a_quantity_is_a_number_with_a_unit() {
        assert_eq!(find_quantity("from 52 % to 20 %"), Some(5..9));
        assert_eq!(find_quantity("3 servers wait 150 ms."), Some(15..21));
        assert_eq!(find_quantity("the % sign"), None);
    }

    #[test]
    fn only_the_first_whole_word_match_gets_a_tooltip() {
        let glossary =
            [term("hint", &["hints"]), term("mesh", &["meshes"]), term("sloppy mesh", &[])];
        let text = "Meshwork: a sloppy mesh keeps Hints. A mesh needs no hint.";
        let occurrences = first_occurrences(text, &glossary);
        let words: Vec<_> = occurrences.iter().map(|(from, to, _)| &text[*from..*to]).collect();
        assert_eq!(words, ["sloppy mesh", "Hints"]);
        assert_eq!(first_occurrences("Nothing of the kind.", &glossary), []);
    }
}
