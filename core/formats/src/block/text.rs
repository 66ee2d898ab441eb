//! The text of a block, and errors with their positions in it.

use std::fmt;

use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::scenario::{position_of, read_json, strict_json};
use serde_json::Value;

use crate::input::scenario_json;

/// An error in a `netsplit` Markdown block, with its position.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct BlockError {
    /// The line in the block's text, counted from 1.
    pub line: usize,
    /// The column, counted from 1 after the block's own indentation.
    pub column: usize,
    /// The error message, which names the key, the expected value and the value found.
    pub message: String,
}

impl fmt::Display for BlockError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

impl std::error::Error for BlockError {}

/// Maps the key paths in a block to source positions.
#[derive(Clone, Debug)]
pub(super) struct SourceMap {
    /// The block as JSON with source positions.
    json: String,
    /// The first non-blank line, where errors about the block as a whole are reported.
    first_line: usize,
}

impl SourceMap {
    pub(super) fn parse(text: &str) -> Result<(Self, Value), Vec<BlockError>> {
        let text = dedent(text.trim_start_matches('\u{feff}'));
        let blank_lines = text.lines().take_while(|line| line.is_empty()).count();
        let first_line = (blank_lines + 1).min(text.lines().count().max(1));
        let to_errors = |message: String| vec![syntax_error(message, first_line)];
        let json = match text.trim() {
            "" => "{}".to_owned(),
            _ => scenario_json(&text).map_err(|refusal| to_errors(refusal.problem))?,
        };
        let value = read_json(strict_json(&json).as_bytes());
        let value = value.map_err(|issues| to_errors(issues.to_string()))?;
        Ok((Self { json, first_line }, value))
    }

    /// The line and column of the key or list item at a path.
    pub(super) fn position(&self, path: &str) -> (usize, usize) {
        position_of(&self.json, path).max((self.first_line, 1))
    }

    /// Like [`Self::position`], for a key that may contain dots.
    pub(super) fn key_position(&self, parent: &str, key: &str) -> (usize, usize) {
        let dotless_key = key.replace('.', "_");
        let [quoted, replacement] = [key, &dotless_key].map(|key| Value::from(key).to_string());
        let json = self.json.replace(&quoted, &replacement);
        position_of(&json, &format!("{parent}.{dotless_key}")).max(self.position(parent))
    }

    /// The position of an issue. The keys of `set` and of a compared design may contain dots.
    fn issue_position(&self, path: &str) -> (usize, usize) {
        let design_name_len = path.strip_prefix("compare.").and_then(|rest| rest.find('.'));
        let parent_end = design_name_len.map(|at| at + "compare.".len());
        match parent_end.or(path.find("set.").map(|at| at + "set".len())) {
            Some(end) => self.key_position(&path[..end], &path[end + 1..]),
            None => self.position(path),
        }
    }

    pub(super) fn locate_issues(&self, issues: &Issues) -> Vec<BlockError> {
        let locate = |issue: &Issue| {
            let (line, column) = self.issue_position(&issue.path);
            BlockError { line, column, message: issue.to_string() }
        };
        issues.0.iter().map(locate).collect()
    }
}

/// Builds an error from a YAML or JSON parser message, taking the line and column from the message text.
fn syntax_error(message: String, first_line: usize) -> BlockError {
    let number_after = |word: &str| {
        message.rmatch_indices(word).find_map(|(at, _)| {
            let mut numbers = message[at + word.len()..].split(|c: char| !c.is_ascii_digit());
            numbers.next()?.parse::<usize>().ok()
        })
    };
    BlockError {
        line: number_after("line ").unwrap_or(0).max(first_line),
        column: number_after("column ").unwrap_or(1),
        message,
    }
}

/// Removes the indentation that all lines share. HTML is often indented with tabs, which YAML forbids.
pub(super) fn dedent(text: &str) -> String {
    let indentation = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let is_blank = |line: &str| indentation(line) == line.len();
    let non_blank_lines = text.lines().filter(|line| !is_blank(line));
    let common_indent = non_blank_lines.map(indentation).min().unwrap_or(0);
    let lines = text.lines();
    let lines = lines.map(|line| if is_blank(line) { "" } else { &line[common_indent..] });
    lines.flat_map(|line| [line, "\n"]).collect()
}
