//! Checks that the web page's code mentions no specific pattern, parses no scenario, and respects its layers.

use super::imports::expand_use_tree;
use super::tokens::strip_prefix;
use super::{Finding, SourceFile};

/// Pattern names that must not appear in the web page's code, which renders only what the core declares.
const PATTERNS: [&str; 7] = ["raft", "paxos", "saga", "breaker", "bulkhead", "quorum", "outbox"];

/// Reports pattern names in the web page's code. Adding a pattern must not require changes in `web/`.
pub(super) fn check_pattern_names(source: &SourceFile) -> Vec<Finding> {
    source.scan(&source.tokens, |tokens| {
        let pattern = find_pattern_name(&tokens[0].text)?;
        Some(format!("the page must not refer to `{pattern}`: use the core's declarations instead"))
    })
}

/// Reports views and state that parse a scenario. They must hold only its text and leave parsing to a worker.
pub(super) fn check_scenario_parsing(source: &SourceFile) -> Vec<Finding> {
    // In the `browser` folder, `Document` refers to the DOM type.
    let is_exempt = ["workers", "bin", "browser"].contains(&layer_folder(source));
    if is_exempt || source.path.starts_with("web/src/app/tests") {
        return Vec::new();
    }
    let message = "the page must not read a scenario: ask the reader instead";
    source
        .scan(&source.tokens, |tokens| tokens[0].text.contains("Document").then(|| message.into()))
}

/// The folders of `web/src`, from the top layer down.
const LAYERS: [&str; 15] = [
    "app",
    "explore",
    "workspace",
    "share",
    "embed",
    "simple",
    "studies",
    "lesson",
    "evidence",
    "playback",
    "controls",
    "store",
    "workers",
    "ui",
    "browser",
];

/// Reports imports from a higher layer.
pub(super) fn imports_point_down(source: &SourceFile) -> Vec<Finding> {
    let importer = layer_folder(source);
    let higher_layers = &LAYERS[..LAYERS.iter().position(|layer| *layer == importer).unwrap_or(0)];
    source.scan(&source.tokens, |tokens| {
        let paths = expand_use_tree(strip_prefix(tokens, &["crate", ":", ":"])?);
        let mut layers = paths.iter().filter_map(|path| path.first());
        let higher_layer = layers.find(|layer| higher_layers.contains(layer))?;
        Some(format!("`{importer}` must not import from `{higher_layer}`: see web/src/lib.rs"))
    })
}

fn layer_folder(source: &SourceFile) -> &str {
    source.path.split('/').nth(2).unwrap_or_default()
}

/// The first pattern that a text names, in the singular or plural, as a word or as part of an identifier.
fn find_pattern_name(text: &str) -> Option<&'static str> {
    split_words(text).iter().find_map(|word| {
        let is_named = |pattern: &&str| matches!(word.strip_prefix(pattern), Some("" | "s"));
        PATTERNS.into_iter().find(is_named)
    })
}

/// Splits a line into lower-case words, also splitting snake-case and camel-case identifiers.
fn split_words(line: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut after_lowercase = false;
    for letter in line.chars() {
        let starts_word = !letter.is_alphabetic() || (after_lowercase && letter.is_uppercase());
        if starts_word {
            words.push(String::new());
        }
        if letter.is_alphabetic() {
            words.last_mut().into_iter().for_each(|word| word.extend(letter.to_lowercase()));
        }
        after_lowercase = letter.is_lowercase();
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_import_from_a_higher_layer_is_reported() {
        let check_store = |text| imports_point_down(&SourceFile::new("web/src/store/a.rs", text));
        assert_eq!(check_store("use crate::ui::icon;\nuse crate::store::State;\n"), []);
        assert_eq!(check_store("use crate::lesson::story;\n").len(), 1);
        assert_eq!(check_store("use crate::{ui, lesson::story};").len(), 1);
    }

    #[test]
    fn a_pattern_name_in_the_page_is_reported() {
        let check_page = |text| check_pattern_names(&SourceFile::new("web/src/a.rs", text));
        assert_eq!(check_page("let draft = usage(); // like a saga\n"), []);
        assert_eq!(check_page("let x = CircuitBreaker::new();\n").len(), 1);
        assert_eq!(check_page("html! { \"the Raft log\" }\n").len(), 1);
        assert_eq!(check_page("fn show_quorums() {}\n").len(), 1);
        assert_eq!(check_page("struct PaxosView;").len(), 1);
    }
}
