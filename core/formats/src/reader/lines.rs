//! Tells the lines of a scenario from prose, without parsing them.

/// A line with this many words, and a capital first, is a sentence and not a misspelt key.
const SENTENCE_WORDS: usize = 4;

/// The keys by which a part of a scenario is recognised outside a code block.
const SECTION_KEYS: [&str; 10] = [
    "nodes",
    "calls",
    "workload",
    "faults",
    "fault",
    "slos",
    "objectives",
    "network",
    "requests",
    "handlers",
];

pub(super) const QUOTES: [char; 7] = ['"', '\'', '“', '”', '„', '‘', '’'];

/// The key of a line such as `nodes:` or `"v": 1`.
pub(super) fn key_of(line: &str) -> Option<&str> {
    let (key, rest) = line.split_once(':')?;
    let key = key.trim_matches(QUOTES);
    let is_key = key.chars().all(|letter| letter.is_ascii_lowercase() || letter == '_');
    (is_key && !key.is_empty() && !rest.starts_with('/')).then_some(key)
}

pub(super) fn is_blank_or_comment(line: &str) -> bool {
    matches!(line.trim(), "" | "---")
        || ["#", "//"].iter().any(|mark| line.trim_start().starts_with(mark))
}

pub(super) fn first_line(text: &str) -> &str {
    text.lines().find(|line| !is_blank_or_comment(line)).unwrap_or_default().trim_start()
}

pub(super) fn starts_as_scenario(text: &str) -> bool {
    let line = first_line(text);
    line.starts_with(['{', '/', '%']) || key_of(line).is_some()
}

pub(super) fn is_sentence(line: &str) -> bool {
    line.starts_with(char::is_uppercase)
        && !line.contains(['{', '['])
        && (line.split_whitespace().count() >= SENTENCE_WORDS
            || line.trim_end().ends_with(['.', '!', '?']) && !line.contains(':'))
}

/// The text after each occurrence of a key, at any depth.
fn values_of<'a>(text: &'a str, key: &'a str) -> impl Iterator<Item = &'a str> {
    text.match_indices(key).filter_map(move |(at, _)| {
        let is_in_word =
            text[..at].ends_with(|letter: char| letter.is_alphanumeric() || letter == '_');
        text[at + key.len()..].trim_start_matches(QUOTES).strip_prefix(':').filter(|_| !is_in_word)
    })
}

pub(super) fn has_key(text: &str, key: &str) -> bool {
    values_of(text, key).next().is_some()
}

/// True if a text was written as a scenario, however faulty it is.
pub(super) fn is_meant_as_scenario(text: &str) -> bool {
    let is_version =
        |value: &str| value.trim_start().starts_with(|digit: char| digit.is_ascii_digit());
    let starts_with_version = key_of(first_line(text).trim_start_matches(['{', ' '])) == Some("v");
    starts_with_version || values_of(text, "v").any(is_version) && has_key(text, "nodes")
}

/// True for a line that only a scenario would have, such as `faults:` or `- { fault: crash }`.
pub(super) fn is_scenario_line(line: &str) -> bool {
    let line = line.trim_start_matches([' ', '\t', '>', '-', '{']);
    let Some((key, value)) = line.split_once(':') else { return false };
    let value = value.trim();
    let is_structured = value.starts_with(['{', '[']) || !value.contains(' ');
    key_of(line).is_some_and(|key| key == "fault" || SECTION_KEYS.contains(&key) && is_structured)
        || key.contains("->") && value.starts_with('{')
}

/// True for a list item that bounds a metric, such as `- p99 <= 1s`.
pub(super) fn is_slo_item(line: &str) -> bool {
    line.starts_with("- ") && line.replace("->", "").contains(['<', '>'])
}

/// True for a line that starts a fault, or a list of faults or SLOs. A sentence about one does not.
pub(super) fn starts_test(line: &str) -> bool {
    let has_braces = line.contains('{');
    let is_list = |value: &str| matches!(value.trim().chars().next(), None | Some('[' | '{' | '#'));
    let is_kind = |value: &str| {
        has_braces || value.split('#').next().unwrap_or_default().split_whitespace().count() == 1
    };
    ["faults", "slos", "objectives"].iter().any(|key| values_of(line, key).any(is_list))
        || values_of(line, "fault").any(is_kind)
}
