//! The page is generic: it names no pattern and parses no scenario.

use super::{Finding, Source};

/// Names of patterns: the page shows whatever is declared, and knows none of them.
const PATTERNS: [&str; 7] = [
    "raft", "paxos", "saga", "breaker", "bulkhead", "quorum", "outbox",
];

/// The page names no pattern: adding one changes nothing in `web/`.
pub(super) fn names_no_pattern(source: &Source) -> Vec<Finding> {
    let lines = source.spoken.lines().enumerate();
    let named = lines.filter_map(|(index, line)| {
        let pattern = PATTERNS.into_iter().find(|pattern| names(line, pattern))?;
        let what = format!("the page must not know `{pattern}`: show what core declares instead");
        Some(source.finding(index + 1, what))
    });
    named.collect()
}

/// Views and state read no scenario: they hold its text, and ask a worker.
pub(super) fn reads_no_scenario(source: &Source) -> Vec<Finding> {
    if source.path.starts_with("web/src/state/tests") {
        return Vec::new();
    }
    let lines = source.spoken.lines().enumerate();
    let reading = lines.filter(|(_, line)| line.contains("Document"));
    let what = "the page must not read a scenario: ask the reader instead";
    reading
        .map(|(index, _)| source.finding(index + 1, what.to_owned()))
        .collect()
}

/// True if a line has this word, or its plural, as a word or as part of an identifier.
fn names(line: &str, pattern: &str) -> bool {
    words(line)
        .iter()
        .any(|word| word.strip_suffix('s').unwrap_or(word) == pattern)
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
    fn the_page_knows_no_pattern() {
        let page = |text| names_no_pattern(&Source::new("web/src/a.rs", text));
        assert_eq!(page("let draft = usage(); // like a saga\n"), []);
        assert_eq!(page("let x = CircuitBreaker::new();\n").len(), 1);
        assert_eq!(page("html! { \"the Raft log\" }\n").len(), 1);
        assert_eq!(page("fn show_quorums() {}\n").len(), 1);
    }
}
