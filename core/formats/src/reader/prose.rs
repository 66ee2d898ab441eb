//! Finds scenarios in a text without code fences, such as an answer that was selected in a chat.

use super::Excerpt;
use super::lines::{
    has_key, is_blank_or_comment, is_meant_as_scenario, is_scenario_line, is_sentence, key_of,
    starts_as_scenario,
};

fn is_first(line: &str) -> bool {
    line.starts_with('{') || key_of(line).is_some()
}

fn is_code(line: &str) -> bool {
    is_blank_or_comment(line)
        || line.starts_with([' ', '\t', '-', '{', '}', ']'])
        || key_of(line).is_some()
}

/// The text with blank lines in place of its front matter.
pub(super) fn without_front_matter(text: &str) -> String {
    let matter = text.strip_prefix("---\n").and_then(|rest| rest.split_once("\n---\n"));
    match matter
        .filter(|(matter, _)| !has_key(matter, "v") && !matter.lines().any(is_scenario_line))
    {
        Some((matter, rest)) if !rest.trim().is_empty() => {
            "\n".repeat(matter.split('\n').count() + 2) + rest
        }
        _ => text.to_owned(),
    }
}

/// The scenarios between the sentences. A text without a line of code has none.
pub(super) fn scenarios(text: &str) -> Vec<Excerpt> {
    let lines: Vec<_> = text.split_inclusive('\n').collect();
    let first = if starts_as_scenario(text) {
        lines.iter().position(|line| *line != "\n")
    } else {
        lines.iter().position(|line| is_first(line))
    };
    let Some(first) = first else { return Vec::new() };
    let mut parts = Vec::new();
    let mut start = first;
    while start < lines.len() {
        let length = lines[start..].iter().take_while(|line| is_code(line)).count();
        let rest = &lines[start + length..];
        let prose = &rest[..rest.iter().take_while(|line| !is_first(line)).count()];
        // Any doubtful line stays, so that the parser reports it.
        let end = if length > 0 && is_prose(prose, prose.len() < rest.len()) {
            start + length
        } else {
            lines.len()
        };
        parts.push(Excerpt { text: lines[start..end].concat(), lines_before: start });
        start = end + prose.len();
    }
    let is_whole =
        |part: &Excerpt| is_meant_as_scenario(&part.text) && has_key(&part.text, "workload");
    if parts.len() > 1 && !parts.iter().any(is_whole) {
        return vec![Excerpt { text: lines[first..].concat(), lines_before: first }];
    }
    parts
}

/// True if these lines are certainly no part of the code above them. Before more code, they must end as a sentence does, unlike a comment that lacks its sign.
fn is_prose(lines: &[&str], precedes_code: bool) -> bool {
    let is_break = |line: &&str| line.starts_with("```") || is_sentence(line);
    let mut leading = lines.iter().take_while(|line| !is_break(line));
    let is_finished = |line: &&str| is_break(line) && line.trim_end().ends_with(['.', ':', '`']);
    lines.iter().any(is_break)
        && (!precedes_code || lines.iter().any(is_finished))
        && leading.all(|line| {
            !line.contains(['{', '[']) && key_of(line.trim_start_matches([' ', '-'])).is_none()
        })
}
