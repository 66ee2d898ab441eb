//! Validation errors, each with its path, what was expected and what was found.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The dotted path of a value in a JSON document, such as `nodes.app.concurrency`.
#[derive(Clone, PartialEq, Eq, Hash, Default, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Path {
    text: String,
}

/// A validation error and its location.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Issue {
    /// Dotted path of the value; empty for the whole document.
    pub path: String,
    /// The error message: what was expected and what was found.
    pub problem: String,
    /// If the value's key is unknown, the keys that its object declares.
    #[serde(skip)]
    pub valid_keys: Option<Vec<&'static str>>,
}

/// The validation errors found in a document.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
pub struct Issues(pub Vec<Issue>);

/// Maximum number of errors that are kept; further errors are dropped.
const MAX_ISSUES: usize = 20;

impl Path {
    /// The empty path, which refers to the whole document.
    pub fn root() -> Self {
        Self::default()
    }

    /// Returns this path with the segment `name` appended.
    #[must_use]
    pub fn child(&self, name: &str) -> Self {
        let name = shorten(name);
        let text = if self.text.is_empty() { name } else { [self.text.as_str(), &name].join(".") };
        Self { text }
    }

    /// The path as text.
    pub fn as_str(&self) -> &str {
        &self.text
    }
}

impl Issues {
    /// Records a validation error at `path`. Errors after the first 20 are dropped.
    pub fn add(&mut self, path: &Path, problem: impl Into<String>) {
        if self.0.len() < MAX_ISSUES {
            self.0.push(Issue::new(path.as_str(), problem));
        }
    }

    /// The remaining capacity: how many more errors [`add`](Self::add) records before it reaches the limit of 20.
    pub fn room(&self) -> usize {
        MAX_ISSUES.saturating_sub(self.0.len())
    }

    /// True if there are no issues.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns `value` if there are no issues.
    ///
    /// # Errors
    /// These issues, if there are any.
    pub fn or<T>(self, value: T) -> Result<T, Self> {
        if self.is_empty() { Ok(value) } else { Err(self) }
    }
}

impl From<Issue> for Issues {
    fn from(issue: Issue) -> Self {
        Self(vec![issue])
    }
}

impl Issue {
    /// Creates a validation error at a dotted path.
    pub fn new(path: impl Into<String>, problem: impl Into<String>) -> Self {
        Self { path: path.into(), problem: problem.into(), valid_keys: None }
    }

    /// Creates a validation error with an empty path, which applies to the whole document.
    pub fn whole(problem: impl Into<String>) -> Self {
        Self::new("", problem)
    }
}

impl fmt::Display for Issue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.path.is_empty() {
            f.write_str(&self.problem)
        } else {
            write!(f, "{}: {}", self.path, self.problem)
        }
    }
}

impl fmt::Display for Issues {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, issue) in self.0.iter().enumerate() {
            if index > 0 {
                f.write_str("\n")?;
            }
            issue.fmt(f)?;
        }
        Ok(())
    }
}

impl std::error::Error for Issue {}

impl std::error::Error for Issues {}

/// Joins names with commas for a message. Names after the first 20 are summarised as "and 5 more".
pub fn join_names<'a>(names: impl IntoIterator<Item = &'a str>) -> String {
    const MAX_LISTED: usize = 20;
    let mut names: Vec<_> = names.into_iter().map(shorten).collect();
    let omitted_count = names.len().saturating_sub(MAX_LISTED);
    names.truncate(MAX_LISTED);
    let names = names.join(", ");
    if omitted_count == 0 { names } else { format!("{names} and {omitted_count} more") }
}

/// Formats a count with a singular or plural noun: `1 row`, `2 retries`, `3 processes`.
pub fn counted(count: impl fmt::Display, noun: &str) -> String {
    let count = count.to_string();
    match noun.strip_suffix("ry") {
        _ if count == "1" => format!("1 {noun}"),
        Some(stem) => format!("{count} {stem}ries"),
        None if noun.ends_with('s') => format!("{count} {noun}es"),
        None => format!("{count} {noun}s"),
    }
}

/// Returns `text` with its first character in upper case.
pub fn capitalize(text: &str) -> String {
    let mut chars = text.chars();
    let initial = chars.next().into_iter().flat_map(char::to_uppercase);
    initial.chain(chars).collect()
}

/// Sanitises untrusted text for an error message: replaces control characters, and truncates after 60 characters with `...`.
pub fn shorten(text: &str) -> String {
    const MAX_CHARS: usize = 60;
    let is_printable_ascii = |c: u8| (b' '..=b'~').contains(&c);
    if text.len() <= MAX_CHARS && text.bytes().all(is_printable_ascii) {
        return text.to_owned();
    }
    let sanitised_text: String =
        text.chars().map(|c| if c.is_control() { '\u{fffd}' } else { c }).take(MAX_CHARS).collect();
    if text.chars().nth(MAX_CHARS).is_some() {
        format!("{sanitised_text}...")
    } else {
        sanitised_text
    }
}
/// Looks up `input` among the `(name, value)` pairs in `allowed`.
///
/// # Errors
/// If `input` is none of the names. The message lists them.
pub fn choose<T: Copy>(input: &str, allowed: &[(&str, T)]) -> Result<T, String> {
    let names: Vec<&str> = allowed.iter().map(|(name, _)| *name).collect();
    let matching_entry = allowed.iter().find(|(name, _)| *name == input);
    matching_entry
        .map(|(_, value)| *value)
        .ok_or_else(|| format!("expected {}, found \"{}\"", names.join(" or "), shorten(input)))
}
