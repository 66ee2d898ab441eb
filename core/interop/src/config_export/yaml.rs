//! YAML with comments, as far as configuration needs it.
//!
//! It is written here and not by a crate, because comments are half of an export: they say where each value comes from. The same
//! tree becomes JSON, with its comments beside it.

use serde_json::Value;

/// A value.
pub(super) enum Yaml {
    /// A number, a text, or JSON, which is YAML too: all on one line.
    Plain(Value),
    /// Maps, one below the other.
    List(Vec<Map>),
    /// Entries, one below the other.
    Map(Map),
}

/// Entries in their order.
#[derive(Default)]
pub(super) struct Map(Vec<Entry>);

struct Entry {
    key: String,
    value: Yaml,
    /// Comment on the value; none if empty.
    why: String,
}

/// Texts that old readers take for something else.
const WORDS: [&str; 9] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"];

impl Map {
    /// Adds an entry, unless its value is empty.
    pub(super) fn with(self, key: &str, value: impl Into<Yaml>) -> Self {
        self.because(key, value, "")
    }

    /// Adds an entry with a comment, unless its value is empty.
    pub(super) fn because(mut self, key: &str, value: impl Into<Yaml>, why: &str) -> Self {
        let value = value.into();
        if !value.is_empty() {
            self.0.push(Entry {
                key: key.to_owned(),
                value,
                why: why.to_owned(),
            });
        }
        self
    }

    /// The entries of both.
    pub(super) fn and(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    /// True if there are no entries.
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The map as text.
    pub(super) fn text(&self) -> String {
        let lines = self.lines().into_iter();
        lines.map(|line| line + "\n").collect()
    }

    /// The map as JSON, which has no comments.
    pub(super) fn json(&self) -> Value {
        let entries = self.0.iter();
        let entries = entries.map(|entry| (entry.key.clone(), entry.value.json()));
        Value::Object(entries.collect())
    }

    /// The comments, each with the path of its value.
    pub(super) fn comments(&self, path: &str) -> Vec<String> {
        let below = |entry: &Entry| {
            let path = format!("{path}{}", entry.key);
            let own = (!entry.why.is_empty()).then(|| format!("{path}: {}", entry.why));
            let maps = match &entry.value {
                Yaml::Plain(_) => &[],
                Yaml::List(maps) => maps.as_slice(),
                Yaml::Map(map) => std::slice::from_ref(map),
            };
            let inner = maps.iter().map(|map| map.comments(&format!("{path}.")));
            own.into_iter().chain(inner.flatten()).collect::<Vec<_>>()
        };
        self.0.iter().flat_map(below).collect()
    }

    fn lines(&self) -> Vec<String> {
        self.0.iter().flat_map(Entry::lines).collect()
    }
}

impl Entry {
    fn lines(&self) -> Vec<String> {
        let key = plain(&Value::from(self.key.as_str()));
        let (value, below) = match &self.value {
            Yaml::Plain(value) => (format!(" {}", plain(value)), Vec::new()),
            Yaml::List(maps) => (String::new(), maps.iter().flat_map(item).collect()),
            Yaml::Map(map) => (String::new(), indented(&map.lines(), "  ")),
        };
        let why = match self.why.as_str() {
            "" => String::new(),
            why => format!("  # {why}"),
        };
        let mut lines = vec![format!("{key}:{value}{why}")];
        lines.extend(below);
        lines
    }
}

/// The lines of an item of a list.
fn item(map: &Map) -> Vec<String> {
    indented(&map.lines(), "- ")
}

/// The lines, the first behind this and the others below it.
fn indented(lines: &[String], first: &str) -> Vec<String> {
    let lines = lines.iter().enumerate();
    let indent = |(place, line)| format!("{}{line}", if place == 0 { first } else { "  " });
    lines.map(indent).collect()
}

/// A value on one line, without quotes where it needs none.
fn plain(value: &Value) -> String {
    match value {
        Value::String(text) if is_plain(text) => text.clone(),
        _ => value.to_string(),
    }
}

/// True if every reader takes the text for a text: a word, or a time such as `0.25s`, since no number ends like that.
fn is_plain(text: &str) -> bool {
    let is_harmless = |letter: char| letter.is_ascii_alphanumeric() || "-_./,".contains(letter);
    let is_word = text.starts_with(|letter: char| letter.is_ascii_alphabetic());
    let is_time = text.starts_with(|letter: char| letter.is_ascii_digit()) && text.ends_with('s');
    text.chars().all(is_harmless) && (is_time || is_word && !WORDS.contains(&text))
}

impl Yaml {
    fn is_empty(&self) -> bool {
        match self {
            Self::Plain(value) => value.is_null(),
            Self::List(maps) => maps.is_empty(),
            Self::Map(map) => map.is_empty(),
        }
    }

    fn json(&self) -> Value {
        match self {
            Self::Plain(value) => value.clone(),
            Self::List(maps) => maps.iter().map(Map::json).collect(),
            Self::Map(map) => map.json(),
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
