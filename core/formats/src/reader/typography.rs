//! Undoes what chats and word processors do to code: typographic quotes, no-break spaces and zero-width spaces.

use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;

use super::Excerpt;
use crate::input::scenario_json;

const NO_BREAK_SPACES: [char; 3] = ['\u{a0}', '\u{2007}', '\u{202f}'];
const ZERO_WIDTH_SPACES: [char; 3] = ['\u{200b}', '\u{2060}', '\u{feff}'];
const DOUBLE_QUOTES: [char; 3] = ['“', '”', '„'];
const SINGLE_QUOTES: [char; 3] = ['‘', '’', '‚'];

pub(super) fn with_plain_indentation(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let rest = line.trim_start_matches(|letter| letter == ' ' || is_odd_space(letter));
        plain.extend([&with_plain_spaces(&line[..line.len() - rest.len()]), rest]);
    }
    plain
}

fn is_odd_space(letter: char) -> bool {
    NO_BREAK_SPACES.contains(&letter) || ZERO_WIDTH_SPACES.contains(&letter)
}

fn with_plain_spaces(text: &str) -> String {
    text.replace(NO_BREAK_SPACES, " ").replace(ZERO_WIDTH_SPACES, "")
}

/// The code with plain quotes and spaces, if that removes errors. A label may have these characters on purpose.
pub(super) fn repaired(code: Excerpt) -> Excerpt {
    if code.text.is_ascii() {
        return code;
    }
    let text: String =
        with_plain_spaces(&code.text).split_inclusive('\n').map(with_plain_quotes).collect();
    if text != code.text && progress(&text) > progress(&code.text) {
        Excerpt { text, ..code }
    } else {
        code
    }
}

/// The number of loading stages that a text passes, and then its lack of errors in the next.
fn progress(text: &str) -> (u8, std::cmp::Reverse<usize>) {
    let document = scenario_json(text).ok().and_then(|json| Document::parse(&json).ok());
    let (stage, issues) = match document.map(|document| (document.scenario(), document)) {
        None => (0, None),
        Some((Err(issues), _)) => (1, Some(issues)),
        Some((Ok(_), document)) => (2, runner::plan(&document).err()),
    };
    (stage, std::cmp::Reverse(issues.map_or(0, |issues| issues.0.len())))
}

/// Replaces the typographic quotes around a whole key or value. Those inside a value stay.
fn with_plain_quotes(line: &str) -> String {
    let mut plain = String::with_capacity(line.len());
    let mut open: Option<(char, [char; 3])> = None;
    let mut starts_value = true;
    for (at, letter) in line.char_indices() {
        let ends_value = || {
            let rest = line[at + letter.len_utf8()..].trim_start();
            rest.is_empty() || rest.starts_with([':', ',', ']', '}', '#'])
        };
        let mut pairs = [('"', DOUBLE_QUOTES), ('\'', SINGLE_QUOTES)].into_iter();
        let quote = pairs.find(|(straight, curly)| letter == *straight || curly.contains(&letter));
        let is_edge = match (open, quote) {
            (None, Some(_)) => starts_value,
            (Some(_), Some(_)) => open == quote && ends_value(),
            (_, None) => false,
        };
        if is_edge {
            open = open.xor(quote);
        }
        plain.push(quote.filter(|_| is_edge).map_or(letter, |(straight, _)| straight));
        starts_value = ":,[{-".contains(letter) || starts_value && letter == ' ';
    }
    plain
}
