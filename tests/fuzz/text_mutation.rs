//! Line and word mutations that preserve most of a text file's structure.

use crate::choices::Choices;
use crate::mutation;

/// Tokens that are special in at least one format, and boundary numbers.
const SPECIAL_TOKENS: [&str; 36] = [
    "",
    "0",
    "1",
    "-1",
    "100",
    "0.999999999",
    "1,5",
    "1e308",
    "1e-320",
    "4294967296",
    "18446744073709551616",
    "NaN",
    "+Inf",
    "0s",
    "1ns",
    "9999999h",
    "PT0S",
    "µs",
    "null",
    "true",
    "default",
    "[]",
    "{}",
    "&a x",
    "*a",
    "<<",
    "!!str",
    "|",
    "'",
    "\"",
    "/*",
    "//",
    "\t",
    "\r",
    "\n---\n",
    "${x}",
];

/// The text with a few lines or words changed.
pub(crate) fn mutate_text(text: &str, choices: &mut Choices<'_>) -> String {
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    for _ in 0..choices.next_below(6) {
        if lines.is_empty() {
            break;
        }
        let index = choices.next_below(lines.len());
        let other = choices.next_below(lines.len());
        match choices.next_below(8) {
            0 => drop(lines.remove(index)),
            1 => lines.insert(index, lines[other].clone()),
            2 => lines.swap(index, other),
            3 => lines[index].insert_str(0, "  "),
            _ => lines[index] = with_word_replaced(&lines[index], choices),
        }
    }
    let text = lines.join("\n");
    if choices.once_in(4) { mutation::garbled(&text, choices) } else { text }
}

fn with_word_replaced(line: &str, choices: &mut Choices<'_>) -> String {
    let is_separator = |c: char| !c.is_alphanumeric() && c != '.' && c != '_';
    let mut parts: Vec<String> = line.split_inclusive(is_separator).map(str::to_owned).collect();
    let word_indices: Vec<usize> =
        (0..parts.len()).filter(|index| !parts[*index].starts_with(is_separator)).collect();
    if !word_indices.is_empty() {
        let part = &mut parts[*choices.pick(&word_indices)];
        let end = part.trim_end_matches(is_separator).len();
        let word: &str = choices.pick::<&str>(&SPECIAL_TOKENS);
        part.replace_range(..end, word);
    }
    parts.concat()
}
