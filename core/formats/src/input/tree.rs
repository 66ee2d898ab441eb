//! Parses YAML into a tree with source positions. The expansion of aliases and merge keys is limited, because a few lines of aliases could otherwise
//! exhaust memory.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::rc::Rc;

use netsplit_base::collections::collect_map;
use netsplit_base::params::shorten;
use serde_json::{Map, Value};
use yaml_rust2::parser::{Event, Parser, Tag};
use yaml_rust2::scanner::{Marker, ScanError, TScalarStyle};

/// Maximum nesting of lists and maps, with aliases expanded.
pub(super) const MAX_DEPTH: usize = 60;

/// Maximum number of keys and values that all aliases of a file expand to.
const MAX_ALIASED_VALUES: usize = 100_000;

/// Maximum bytes of text that all aliases of a file expand to.
const MAX_ALIASED_BYTES: usize = 2_000_000;

const COLON_TAB: &str = ":\t";
const COLON_SPACE_TAB: &str = ": \t";

/// A line and a column, both counted from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Position {
    pub(super) line: usize,
    pub(super) column: usize,
}

impl From<Marker> for Position {
    fn from(marker: Marker) -> Self {
        let line = marker.line();
        let column = marker.col() + 1;
        Self { line, column }
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}", self.line, self.column)
    }
}

/// A YAML value. An alias shares its content with its anchor.
#[derive(Clone)]
pub(super) struct Node {
    pub(super) position: Position,
    pub(super) content: Rc<Content>,
    size: ExpandedSize,
    tag: Option<MergeTag>,
}

/// The tags with which a Compose file replaces or removes a value of an earlier file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MergeTag {
    Override,
    Reset,
}

impl MergeTag {
    fn of(tag: Option<&Tag>) -> Option<Self> {
        match tag?.suffix.as_str() {
            "override" => Some(Self::Override),
            "reset" => Some(Self::Reset),
            _ => None,
        }
    }
}

pub(super) enum Content {
    /// The scalar's text, and true if it is plain (unquoted and without a string tag).
    Scalar(String, bool),
    List(Vec<Node>),
    /// The map's entries in source order.
    Map(Vec<Entry>),
}

#[derive(Clone)]
pub(super) struct Entry {
    pub(super) key: String,
    pub(super) position: Position,
    pub(super) value: Node,
}

/// The size of a value with its aliases expanded.
#[derive(Clone, Copy, Default)]
struct ExpandedSize {
    values: usize,
    bytes: usize,
    depth: usize,
}

impl ExpandedSize {
    fn add(&mut self, other: Self) {
        self.values += other.values;
        self.bytes += other.bytes;
        self.depth = self.depth.max(other.depth);
    }
}

impl Node {
    pub(super) fn to_value(&self) -> Value {
        match &*self.content {
            Content::Scalar(text, true) => parse_plain_scalar(text),
            Content::Scalar(text, false) => Value::from(text.as_str()),
            Content::List(items) => items.iter().map(Self::to_value).collect(),
            Content::Map(entries) => {
                let to_pair = |entry: &Entry| (entry.key.clone(), entry.value.to_value());
                let is_kept = |entry: &&Entry| entry.value.tag != Some(MergeTag::Reset);
                Value::Object(collect_map(entries.iter().filter(is_kept).map(to_pair)))
            }
        }
    }

    /// Returns a mask of nested maps with `true` wherever a value has a [`MergeTag`], or null if no value has a tag.
    pub(super) fn merge_tag_mask(&self) -> Value {
        if self.tag.is_some() {
            return Value::Bool(true);
        }
        let Content::Map(entries) = &*self.content else {
            return Value::Null;
        };
        let mask: Map<_, _> = collect_map(
            entries
                .iter()
                .map(|entry| (entry.key.clone(), entry.value.merge_tag_mask()))
                .filter(|(_, child_mask)| !child_mask.is_null()),
        );
        if mask.is_empty() { Value::Null } else { Value::Object(mask) }
    }
}

/// Parses an unquoted scalar as null, a boolean, a number or a string.
fn parse_plain_scalar(text: &str) -> Value {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" => Value::Bool(true),
        "false" | "False" | "FALSE" => Value::Bool(false),
        _ => parse_number(text).unwrap_or_else(|| Value::from(text)),
    }
}

/// Parses a JSON number, also accepting `+1` and `.5`. `010` stays text, because YAML 1.1 reads it as 8 and YAML 1.2 as 10.
fn parse_number(text: &str) -> Option<Value> {
    let number = match text.as_bytes() {
        [b'+', b'0'..=b'9', ..] => text[1..].parse(),
        [b'.', b'0'..=b'9', ..] => format!("0{text}").parse(),
        [b'-' | b'0'..=b'9', ..] => text.parse(),
        _ => return None,
    };
    number.ok().map(Value::Number)
}

/// A list or map that is still being parsed. A map's children alternate between keys and values.
struct OpenCollection {
    position: Position,
    anchor: usize,
    tag: Option<MergeTag>,
    children: Vec<Node>,
}

#[derive(Default)]
struct Builder {
    open_collections: Vec<OpenCollection>,
    anchors: BTreeMap<usize, Node>,
    aliased_size: ExpandedSize,
    documents: Vec<Node>,
}

/// Parses all YAML documents in `text`.
///
/// # Errors
/// A sentence with the line and column, if the text is not YAML or exceeds a limit.
pub(super) fn parse(text: &str) -> Result<Vec<Node>, String> {
    // The parser rejects a tab directly after a colon, so insert a space before the tab and remove it from the parsed scalars.
    let is_padded = text.contains(COLON_TAB) && !text.contains(COLON_SPACE_TAB);
    let padded_text = is_padded.then(|| text.replace(COLON_TAB, COLON_SPACE_TAB));
    let text = padded_text.as_deref().unwrap_or(text);
    let mut parser = Parser::new_from_str(text);
    let mut builder = Builder::default();
    loop {
        let (mut event, marker) =
            parser.next_token().map_err(|error| syntax_error(text, &error))?;
        match &mut event {
            Event::StreamEnd => return Ok(builder.documents),
            Event::Scalar(text, ..) if is_padded => {
                *text = text.replace(COLON_SPACE_TAB, COLON_TAB);
            }
            _ => {}
        }
        builder.handle_event(event, marker.into())?;
    }
}

/// Builds the message for a parser error. It searches nearby lines for invisible characters, which the parser may misplace or fail to name.
fn syntax_error(text: &str, error: &ScanError) -> String {
    let reported_position = Position::from(*error.marker());
    let find_cause = |(index, line): (usize, &str)| {
        let rest = line.trim_start_matches(' ');
        let (offset, cause) = if rest.starts_with("```") {
            (line.len() - rest.len(), "expected a key or a value, found a Markdown code fence")
        } else if rest.starts_with('\t') && error.info().contains("tab") {
            (line.len() - rest.len(), "expected spaces as indentation, found a tab")
        } else if error.info().starts_with("':' must be followed") {
            (line.find(COLON_TAB)? + 1, "expected a space after the colon, found a tab")
        } else {
            (line.find(":\u{a0}")? + 1, "expected a space after the colon, found a no-break space")
        };
        let (line, column) = (index + 1, line[..offset].chars().count() + 1);
        Some((cause, Position { line, column }))
    };
    let mut nearby_lines =
        text.lines().enumerate().skip(reported_position.line.saturating_sub(2)).take(3);
    let (cause, position) = nearby_lines
        .find_map(find_cause)
        .or_else(|| find_unquoted_text(text, reported_position.line))
        .or_else(|| find_missing_colon(text, error))
        .unwrap_or((error.info(), reported_position));
    format!("invalid YAML: {cause} at {position}")
}

/// Detects unquoted prose on `line` that YAML misreads as syntax, such as leading Markdown markup or a colon in a step's `text`.
fn find_unquoted_text(text: &str, line: usize) -> Option<(&'static str, Position)> {
    let line_text = text.lines().nth(line.checked_sub(1)?)?;
    let (key, value) = line_text.split_once(": ").or_else(|| line_text.split_once("- "))?;
    let value = value.trim_start();
    let is_prose = ["text", "title", "caption"].iter().any(|name| key.ends_with(name));
    let starts_with_markup = value.starts_with("**")
        || value.starts_with('`')
        || value.starts_with('[') && value.contains("](");
    let has_syntax = value.starts_with(['*', '[', '>', '|', '!', '&', '@', '%', '-'])
        || value.contains(": ") && !key.contains('{');
    let column = line_text.chars().count() - value.chars().count() + 1;
    let cause = "expected quotes around text that starts with a mark or contains \": \", as in \"**One** replica\"; found unquoted text";
    (starts_with_markup || is_prose && has_syntax && !value.starts_with(['"', '\'']))
        .then_some((cause, Position { line, column }))
}

/// Locates a key that lacks its colon. The parser reports this error only at the next token, which may be several lines later.
fn find_missing_colon(text: &str, error: &ScanError) -> Option<(&'static str, Position)> {
    if !error.info().starts_with("simple key") {
        return None;
    }
    let code_lines = text.lines().map(|line| line.split('#').next().unwrap_or_default().trim_end());
    let lacks_colon = |line: &str| !(line.is_empty() || line.contains(": ") || line.ends_with(':'));
    let preceding_lines = (1..=error.marker().line()).zip(code_lines);
    let (line, key) = preceding_lines.filter(|(_, line)| lacks_colon(line)).last()?;
    let column = key.chars().count() + 1;
    let cause = "expected a colon and a space after the key, found the end of the line";
    Some((cause, Position { line, column }))
}

impl Builder {
    fn handle_event(&mut self, event: Event, position: Position) -> Result<(), String> {
        match event {
            Event::Alias(anchor) => self.expand_alias(anchor, position)?,
            Event::Scalar(text, style, anchor, tag) => {
                let is_string = |tag: &Tag| tag.suffix == "str";
                let is_plain = style == TScalarStyle::Plain && !tag.as_ref().is_some_and(is_string);
                let size = ExpandedSize { values: 1, bytes: text.len(), depth: 0 };
                let content = Rc::new(Content::Scalar(text, is_plain));
                self.add_node(
                    Node { position, content, size, tag: MergeTag::of(tag.as_ref()) },
                    anchor,
                );
            }
            Event::SequenceStart(anchor, tag) | Event::MappingStart(anchor, tag) => {
                self.check_depth(1, position)?;
                self.open_collections.push(OpenCollection {
                    position,
                    anchor,
                    tag: MergeTag::of(tag.as_ref()),
                    children: Vec::new(),
                });
            }
            Event::SequenceEnd => self.close_collection(|items| Ok(Content::List(items)))?,
            Event::MappingEnd => {
                self.close_collection(|children| build_entries(&children).map(Content::Map))?;
            }
            Event::Nothing
            | Event::StreamStart
            | Event::StreamEnd
            | Event::DocumentStart
            | Event::DocumentEnd => {}
        }
        Ok(())
    }

    fn check_depth(&self, depth: usize, position: Position) -> Result<(), String> {
        if self.open_collections.len() + depth > MAX_DEPTH {
            return Err(format!("{} at {position}", too_deep_message()));
        }
        Ok(())
    }

    fn expand_alias(&mut self, anchor: usize, position: Position) -> Result<(), String> {
        let Some(node) = self.anchors.get(&anchor).cloned() else {
            return Err(format!(
                "the YAML alias at {position} is recursive: it refers to the anchor that contains it"
            ));
        };
        self.check_depth(node.size.depth, position)?;
        self.aliased_size.add(node.size);
        if self.aliased_size.values > MAX_ALIASED_VALUES
            || self.aliased_size.bytes > MAX_ALIASED_BYTES
        {
            return Err(format!(
                "the YAML aliases expand too much at {position}: they may produce at most {MAX_ALIASED_VALUES} values and {MAX_ALIASED_BYTES} bytes"
            ));
        }
        self.add_node(Node { position, ..node }, 0);
        Ok(())
    }

    fn close_collection(
        &mut self,
        build_content: fn(Vec<Node>) -> Result<Content, String>,
    ) -> Result<(), String> {
        let Some(collection) = self.open_collections.pop() else {
            return Ok(());
        };
        let mut size = ExpandedSize { values: 1, ..ExpandedSize::default() };
        for child in &collection.children {
            size.add(child.size);
        }
        size.depth += 1;
        // The parser marks a block map at its first colon, which follows its first key.
        let first_child_position =
            collection.children.first().map_or(collection.position, |child| child.position);
        let position = collection.position.min(first_child_position);
        let content = Rc::new(build_content(collection.children)?);
        self.add_node(Node { position, content, size, tag: collection.tag }, collection.anchor);
        Ok(())
    }

    /// Adds a complete value to its parent. An `anchor` of 0 means that the value has no anchor.
    fn add_node(&mut self, node: Node, anchor: usize) {
        if anchor != 0 {
            self.anchors.insert(anchor, node.clone());
        }
        match self.open_collections.last_mut() {
            Some(parent) => parent.children.push(node),
            None => self.documents.push(node),
        }
    }
}

pub(super) fn too_deep_message() -> String {
    format!("nesting is too deep: at most {MAX_DEPTH} levels are allowed")
}

/// Builds a map's entries. The map's own keys override merged keys (`<<`), and an earlier merged map overrides a later one.
fn build_entries(children: &[Node]) -> Result<Vec<Entry>, String> {
    let mut entries = Vec::new();
    let mut merged_maps = Vec::new();
    let mut keys = BTreeSet::new();
    for pair in children.as_chunks::<2>().0 {
        let position = pair[0].position;
        let value = &pair[1];
        let Content::Scalar(key, is_plain) = &*pair[0].content else {
            return Err(format!(
                "a list or a map is used as a key at {position}; if the file is a template, render it first"
            ));
        };
        if *is_plain && key == "<<" {
            match &*value.content {
                Content::List(maps) => merged_maps.extend(maps),
                _ => merged_maps.push(value),
            }
        } else if keys.insert(key.as_str()) {
            let key = key.clone();
            let value = value.clone();
            entries.push(Entry { key, position, value });
        } else {
            let key = shorten(key);
            return Err(format!("duplicate key `{key}` at {position}"));
        }
    }
    for map in merged_maps {
        let Content::Map(inherited) = &*map.content else {
            return Err(format!(
                "the YAML merge key (<<) needs a map, but the value at {} is not a map",
                map.position
            ));
        };
        let new_entries = inherited.iter().filter(|entry| keys.insert(entry.key.as_str()));
        entries.extend(new_entries.cloned());
    }
    Ok(entries)
}
