//! A minimal YAML writer that supports comments.
//!
//! An export needs comments to name the source of each value, so it does not use a YAML crate.
//! The same tree can be written as JSON, with the comments returned separately.

use serde_json::Value;

/// A YAML node.
pub(super) enum Yaml {
    /// A scalar or inline JSON, written on one line.
    Plain(Value),
    /// A block sequence of maps.
    List(Vec<Map>),
    /// A block mapping.
    Map(Map),
}

/// A mapping that keeps insertion order.
#[derive(Default)]
pub(super) struct Map(Vec<Entry>);

struct Entry {
    key: String,
    value: Yaml,
    /// The comment on the value. An empty string means no comment.
    comment: String,
}

/// Strings that YAML 1.1 parses as booleans or null.
const RESERVED_WORDS: [&str; 9] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"];

impl Map {
    /// Adds an entry, unless its value is empty.
    pub(super) fn with(self, key: &str, value: impl Into<Yaml>) -> Self {
        self.with_comment(key, value, "")
    }

    /// Adds an entry with a comment, unless its value is empty.
    pub(super) fn with_comment(mut self, key: &str, value: impl Into<Yaml>, comment: &str) -> Self {
        let value = value.into();
        if !value.is_empty() {
            self.0.push(Entry { key: key.to_owned(), value, comment: comment.to_owned() });
        }
        self
    }

    /// Appends the entries of `other`.
    pub(super) fn with_entries(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The map as YAML text.
    pub(super) fn yaml_text(&self) -> String {
        let lines = self.lines().into_iter();
        lines.map(|line| line + "\n").collect()
    }

    /// The map as JSON, which has no comments.
    pub(super) fn json_value(&self) -> Value {
        let entries = self.0.iter();
        let entries = entries.map(|entry| (entry.key.clone(), entry.value.json_value()));
        Value::Object(entries.collect())
    }

    /// The comments, each with the path of its value.
    pub(super) fn comments(&self, path: &str) -> Vec<String> {
        let entry_comments = |entry: &Entry| {
            let path = format!("{path}{}", entry.key);
            let comment = (!entry.comment.is_empty()).then(|| format!("{path}: {}", entry.comment));
            let maps = match &entry.value {
                Yaml::Plain(_) => &[],
                Yaml::List(maps) => maps.as_slice(),
                Yaml::Map(map) => std::slice::from_ref(map),
            };
            let nested_comments = maps.iter().map(|map| map.comments(&format!("{path}.")));
            comment.into_iter().chain(nested_comments.flatten()).collect::<Vec<_>>()
        };
        self.0.iter().flat_map(entry_comments).collect()
    }

    fn lines(&self) -> Vec<String> {
        self.0.iter().flat_map(Entry::lines).collect()
    }
}

impl Entry {
    fn lines(&self) -> Vec<String> {
        let key = inline_value(&Value::from(self.key.as_str()));
        let (value, nested_lines) = match &self.value {
            Yaml::Plain(value) => (format!(" {}", inline_value(value)), Vec::new()),
            Yaml::List(maps) => (String::new(), maps.iter().flat_map(list_item).collect()),
            Yaml::Map(map) => (String::new(), indented(&map.lines(), "  ")),
        };
        let comment = match self.comment.as_str() {
            "" => String::new(),
            comment => format!("  # {comment}"),
        };
        let mut lines = vec![format!("{key}:{value}{comment}")];
        lines.extend(nested_lines);
        lines
    }
}

/// Formats a map as a list item.
fn list_item(map: &Map) -> Vec<String> {
    indented(&map.lines(), "- ")
}

/// Prefixes the first line with `first_prefix`, and indents the other lines by two spaces.
fn indented(lines: &[String], first_prefix: &str) -> Vec<String> {
    let lines = lines.iter().enumerate();
    let indent = |(index, line)| format!("{}{line}", if index == 0 { first_prefix } else { "  " });
    lines.map(indent).collect()
}

/// Formats a value on one line, and omits the quotes if YAML does not need them.
fn inline_value(value: &Value) -> String {
    match value {
        Value::String(text) if is_safe_unquoted(text) => text.clone(),
        _ => value.to_string(),
    }
}

/// True if every YAML parser reads the text as a string without quotes: a word, or a duration such as `0.25s`.
fn is_safe_unquoted(text: &str) -> bool {
    let is_safe_char = |letter: char| letter.is_ascii_alphanumeric() || "-_./,".contains(letter);
    let is_word = text.starts_with(|letter: char| letter.is_ascii_alphabetic());
    let is_duration =
        text.starts_with(|letter: char| letter.is_ascii_digit()) && text.ends_with('s');
    text.chars().all(is_safe_char) && (is_duration || is_word && !RESERVED_WORDS.contains(&text))
}

impl Yaml {
    fn is_empty(&self) -> bool {
        match self {
            Self::Plain(value) => value.is_null(),
            Self::List(maps) => maps.is_empty(),
            Self::Map(map) => map.is_empty(),
        }
    }

    fn json_value(&self) -> Value {
        match self {
            Self::Plain(value) => value.clone(),
            Self::List(maps) => maps.iter().map(Map::json_value).collect(),
            Self::Map(map) => map.json_value(),
        }
    }
}

impl<T: Into<Value>> From<T> for Yaml {
    fn from(value: T) -> Self {
        Self::Plain(value.into())
    }
}

impl From<Map> for Yaml {
    fn from(map: Map) -> Self {
        Self::Map(map)
    }
}

impl FromIterator<Map> for Yaml {
    fn from_iter<T: IntoIterator<Item = Map>>(maps: T) -> Self {
        Self::List(maps.into_iter().collect())
    }
}
