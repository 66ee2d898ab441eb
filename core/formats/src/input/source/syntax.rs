//! A syntax tree with byte ranges, shared by YAML and JSON.

use std::collections::BTreeMap;
use std::ops::Range;

use jsonc_parser::common::Ranged;
use jsonc_parser::{CollectOptions, CommentCollectionStrategy, ParseOptions, ast};
use netsplit_scenario::scenario::is_yaml;
use yaml_parser::{SyntaxElement, SyntaxKind as Yaml, SyntaxNode};

use crate::input::tree::{self, Content};

/// A parsed text without a byte order mark.
pub(super) struct Source<'a> {
    pub(super) text: &'a str,
    /// The text with each comment byte replaced by a space.
    pub(super) without_comments: String,
    pub(super) root: Node,
    /// Every alias in source order, as the offset of its anchor and its own range.
    pub(super) aliases: Vec<(usize, Range<usize>)>,
}

pub(super) struct Node {
    pub(super) kind: Kind,
    /// The value's byte range, excluding its anchor, tag and trailing comments. The range is empty if the value is omitted.
    pub(super) range: Range<usize>,
    pub(super) entries: Vec<Entry>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// A value that can only be replaced as a whole.
    Scalar,
    Alias,
    /// A map or a list in brackets.
    Flow,
    /// An indented map or list.
    Block,
}

/// A map entry or a list item.
pub(super) struct Entry {
    pub(super) key: Option<Key>,
    /// The range from the start of the entry to the end of its colon, dash, anchor or tag.
    pub(super) head: Range<usize>,
    pub(super) tag: Option<Range<usize>>,
    pub(super) value: Node,
}

pub(super) struct Key {
    pub(super) name: String,
    pub(super) range: Range<usize>,
}

impl Node {
    fn leaf(kind: Kind, range: Range<usize>) -> Self {
        let entries = Vec::new();
        Self { kind, range, entries }
    }

    pub(super) fn is_map(&self) -> bool {
        self.entries.first().is_some_and(|entry| entry.key.is_some())
    }

    pub(super) fn key_index(&self, name: &str) -> Option<usize> {
        self.entries.iter().position(|entry| entry.name() == Some(name))
    }
}

impl Entry {
    pub(super) fn name(&self) -> Option<&str> {
        self.key.as_ref().map(|key| key.name.as_str())
    }

    pub(super) fn range(&self) -> Range<usize> {
        self.head.start..self.value.range.end
    }
}

impl<'a> Source<'a> {
    /// Parses `text`. The scenario reader must already have accepted it, which bounds its size and depth.
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        if is_yaml(text) { Self::parse_yaml(text) } else { Self::parse_json(text) }
    }

    fn parse_json(text: &'a str) -> Option<Self> {
        let collect_options =
            CollectOptions { comments: CommentCollectionStrategy::AsTokens, tokens: true };
        let parsed =
            jsonc_parser::parse_to_ast(text, &collect_options, &ParseOptions::default()).ok()?;
        let tokens = parsed.tokens.iter().flatten().map(json_range);
        let comments = tokens.filter(|range| text[range.clone()].starts_with('/'));
        Some(Self {
            text,
            without_comments: blank_comments(text, comments),
            root: json_node(&parsed.value?),
            aliases: Vec::new(),
        })
    }

    fn parse_yaml(text: &'a str) -> Option<Self> {
        let tree = yaml_parser::parse(text).ok()?;
        let ranges_of_kind = |kind| {
            let elements = tree.descendants_with_tokens();
            elements
                .filter(move |element| element.kind() == kind)
                .map(|element| yaml_range(&element))
        };
        let mut anchors = BTreeMap::new();
        let mut aliases = Vec::new();
        for element in tree.descendants_with_tokens() {
            let range = yaml_range(&element);
            let name = || &text[range.start + 1..range.end];
            match element.kind() {
                Yaml::ANCHOR_PROPERTY => _ = anchors.insert(name(), range.start),
                Yaml::ALIAS => aliases.extend(anchors.get(name()).map(|at| (*at, range.clone()))),
                _ => {}
            }
        }
        let is_map = |node: &SyntaxNode| matches!(node.kind(), Yaml::BLOCK_MAP | Yaml::FLOW_MAP);
        Some(Self {
            text,
            without_comments: blank_comments(text, ranges_of_kind(Yaml::COMMENT)),
            root: yaml_node(&tree.descendants().find(is_map)?.into()),
            aliases,
        })
    }

    /// Returns the aliases that start within `range`.
    pub(super) fn aliases_in(&self, range: &Range<usize>) -> &[(usize, Range<usize>)] {
        let count_before = |at| self.aliases.partition_point(|(_, alias)| alias.start < at);
        &self.aliases[count_before(range.start)..count_before(range.end)]
    }

    pub(super) fn line_start(&self, offset: usize) -> usize {
        self.without_comments[..offset].rfind('\n').map_or(0, |end| end + 1)
    }

    /// The offset of the next line break.
    pub(super) fn line_end(&self, offset: usize) -> usize {
        let length = self.without_comments[offset..].find(['\r', '\n']);
        length.map_or(self.without_comments.len(), |length| offset + length)
    }

    pub(super) fn column(&self, offset: usize) -> usize {
        offset - self.line_start(offset)
    }

    /// The leading white space of the line that contains an offset.
    pub(super) fn indentation(&self, offset: usize) -> &'a str {
        let line = &self.text[self.line_start(offset)..];
        &line[..line.len() - line.trim_start_matches([' ', '\t']).len()]
    }

    pub(super) fn starts_line(&self, offset: usize) -> bool {
        self.without_comments[self.line_start(offset)..offset].trim().is_empty()
    }

    pub(super) fn ends_line(&self, offset: usize) -> bool {
        self.without_comments[offset..self.line_end(offset)].trim().is_empty()
    }

    /// True for a collection whose entries start below its key or bracket.
    pub(super) fn is_expanded(&self, node: &Node) -> bool {
        let first_entry = node.entries.first();
        node.kind == Kind::Block
            || first_entry.is_some_and(|first| self.starts_line(first.head.start))
    }
}

fn blank_comments(text: &str, comments: impl Iterator<Item = Range<usize>>) -> String {
    let mut code = text.to_owned();
    for range in comments {
        code.replace_range(range.clone(), &" ".repeat(range.len()));
    }
    code
}

fn json_range(node: &impl Ranged) -> Range<usize> {
    node.start()..node.end()
}

fn json_node(value: &ast::Value<'_>) -> Node {
    let make_entry = |key, start, value: &ast::Value<'_>| Entry {
        key,
        head: start..value.start(),
        tag: None,
        value: json_node(value),
    };
    let property = |property: &ast::ObjectProp<'_>| {
        let name = property.name.as_str().to_owned();
        let range = json_range(&property.name);
        make_entry(Some(Key { name, range }), property.start(), &property.value)
    };
    let item = |item: &ast::Value<'_>| make_entry(None, item.start(), item);
    let (kind, entries) = match value {
        ast::Value::Object(map) => (Kind::Flow, map.properties.iter().map(property).collect()),
        ast::Value::Array(list) => (Kind::Flow, list.elements.iter().map(item).collect()),
        _ => (Kind::Scalar, Vec::new()),
    };
    let range = json_range(value);
    Node { kind, range, entries }
}

fn yaml_range(element: &SyntaxElement) -> Range<usize> {
    element.text_range().into()
}

/// The children of an element, without white space, comments and wrapper nodes.
fn significant_children(element: &SyntaxElement) -> Vec<SyntaxElement> {
    let node = element.as_node().into_iter();
    node.flat_map(SyntaxNode::children_with_tokens)
        .flat_map(|child| match child.kind() {
            Yaml::WHITESPACE | Yaml::COMMENT => Vec::new(),
            Yaml::BLOCK
            | Yaml::BLOCK_MAP_VALUE
            | Yaml::FLOW
            | Yaml::FLOW_MAP_ENTRIES
            | Yaml::FLOW_MAP_VALUE
            | Yaml::FLOW_SEQ_ENTRIES
            | Yaml::PROPERTIES => significant_children(&child),
            _ => vec![child],
        })
        .collect()
}

fn yaml_node(element: &SyntaxElement) -> Node {
    let mut range = yaml_range(element);
    let kind = match element.kind() {
        Yaml::BLOCK_MAP | Yaml::BLOCK_SEQ => Kind::Block,
        Yaml::FLOW_MAP | Yaml::FLOW_SEQ => Kind::Flow,
        Yaml::ALIAS => return Node::leaf(Kind::Alias, range),
        _ => return Node::leaf(Kind::Scalar, range),
    };
    let parts = significant_children(element);
    let nodes = parts.iter().filter(|part| part.as_node().is_some());
    let entries: Vec<_> = nodes.map(yaml_entry).collect();
    if let (Kind::Block, Some(last)) = (kind, entries.last()) {
        range.end = last.value.range.end;
    }
    Node { kind, range, entries }
}

fn yaml_entry(element: &SyntaxElement) -> Entry {
    let start = yaml_range(element).start;
    let mut key = None;
    let mut head = start..start;
    let mut tag = None;
    let mut value = None;
    for part in significant_children(element) {
        match part.kind() {
            Yaml::BLOCK_MAP_KEY | Yaml::FLOW_MAP_KEY => key = yaml_key(&part),
            Yaml::TAG_PROPERTY => tag = Some(yaml_range(&part)),
            Yaml::COLON | Yaml::MINUS | Yaml::ANCHOR_PROPERTY => {}
            _ => {
                value = Some(yaml_node(&part));
                break;
            }
        }
        head.end = yaml_range(&part).end;
    }
    let value = value.unwrap_or_else(|| Node::leaf(Kind::Scalar, head.end..head.end));
    Entry { key, head, tag, value }
}

fn yaml_key(element: &SyntaxElement) -> Option<Key> {
    let scalar = significant_children(element).pop()?;
    let mut name = scalar.to_string();
    let range = yaml_range(&scalar);
    if scalar.kind() != Yaml::PLAIN_SCALAR
        && let Content::Scalar(unquoted, _) = &*tree::parse(&name).ok()?.first()?.content
    {
        name.clone_from(unquoted);
    }
    Some(Key { name, range })
}
