//! The page names no pattern, parses no scenario, and is layered.

use super::imports::expand;
use super::tokens::strip;
use super::{Finding, Source};

/// Names of patterns: the page shows whatever is declared, and knows none of them.
const PATTERNS: [&str; 7] = [
    "raft", "paxos", "saga", "breaker", "bulkhead", "quorum", "outbox",
];

/// The page names no pattern: adding one changes nothing in `web/`.
pub(super) fn names_no_pattern(source: &Source) -> Vec<Finding> {
    source.scan(&source.tokens, |tokens| {
        let pattern = named_pattern(&tokens[0].text)?;
        Some(format!(
            "the page must not know `{pattern}`: show what core declares instead"
        ))
    })
}

/// Views and state read no scenario: they hold its text, and ask a worker.
pub(super) fn reads_no_scenario(source: &Source) -> Vec<Finding> {
    // In `browser`, a `Document` is the DOM's.
    let exempt = ["workers", "bin", "browser"].contains(&folder(source));
    if exempt || source.path.starts_with("web/src/app/tests") {
        return Vec::new();
    }
    let what = "the page must not read a scenario: ask the reader instead";
    source.scan(&source.tokens, |tokens| {
        tokens[0].text.contains("Document").then(|| what.into())
    })
}

/// The folders of `web/src`, from the top layer down.
const LAYERS: [&str; 14] = [
    "app",
    "workspace",
    "share",
    "embed",
    "simple",
    "studies",
    "lesson",
    "evidence",
    "controls",
    "playback",
    "store",
    "workers",
    "ui",
    "browser",
];

/// A folder imports only from the layers below it.
pub(super) fn imports_point_down(source: &Source) -> Vec<Finding> {
    let importer = folder(source);
    let above = &LAYERS[..LAYERS
        .iter()
        .position(|layer| *layer == importer)
        .unwrap_or(0)];
    source.scan(&source.tokens, |tokens| {
        let paths = expand(strip(tokens, &["crate", ":", ":"])?);
        let mut layers = paths.iter().filter_map(|path| path.first());
        let upper = layers.find(|layer| above.contains(layer))?;
        Some(format!(
            "`{importer}` must not import from `{upper}`: see web/src/lib.rs"
        ))
    })
}

fn folder(source: &Source) -> &str {
    source.path.split('/').nth(2).unwrap_or_default()
}

/// The first pattern that a text names, in the singular or plural, as a word or as part of an identifier.
fn named_pattern(text: &str) -> Option<&'static str> {
    words(text).iter().find_map(|word| {
        let is_named = |pattern: &&str| matches!(word.strip_prefix(pattern), Some("" | "s"));
        PATTERNS.into_iter().find(is_named)
    })
}

/// The words of a line in lower case, identifiers taken apart.
fn words(line: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut lower = false;
    for letter in line.chars() {
        let begins = !letter.is_alphabetic() || (lower && letter.is_uppercase());
        if begins {
            words.push(String::new());
        }
        if letter.is_alphabetic() {
            words
                .last_mut()
                .into_iter()
                .for_each(|word| word.extend(letter.to_lowercase()));
        }
        lower = letter.is_lowercase();
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_import_from_a_higher_layer_is_reported() {
        let store = |text| imports_point_down(&Source::new("web/src/store/a.rs", text));
        assert_eq!(
            store("use crate::ui::icon;\nuse crate::store::State;\n"),
            []
        );
        assert_eq!(store("use crate::lesson::story;\n").len(), 1);
        assert_eq!(store("use crate::{ui, lesson::story};").len(), 1);
    }

    #[test]
    fn a_pattern_name_in_the_page_is_reported() {
        let page = |text| names_no_pattern(&Source::new("web/src/a.rs", text));
        assert_eq!(page("let draft = usage(); // like a saga\n"), []);
        assert_eq!(page("let x = CircuitBreaker::new();\n").len(), 1);
        assert_eq!(page("html! { \"the Raft log\" }\n").len(), 1);
        assert_eq!(page("fn show_quorums() {}\n").len(), 1);
        assert_eq!(page("struct PaxosView;").len(), 1);
    }
}
