//! Finds the `netsplit` code fences that `CommonMark`, `MkDocs` and `MyST` agree on.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

use super::{Content as Found, Embed, LANGUAGE};

/// Directives of `MyST` whose content is code. The content of the others is Markdown.
const CODE_DIRECTIVES: [&str; 4] = ["code", "code-block", "code-cell", "sourcecode"];

/// Each level of nested directives is parsed again, so their depth is limited.
const MAX_DEPTH: usize = 16;

/// The code fences of a document.
#[derive(Default)]
pub(super) struct Fences {
    pub(super) blocks: Vec<Embed>,
    /// The lines of the blocks and of code in other languages, counted from 1.
    pub(super) lines: Vec<Range<usize>>,
}

impl Fences {
    /// Reads a document, including its lists, quotes, footnotes, admonitions and directives.
    pub(super) fn of(document: &str) -> Self {
        let mut fences = Self::default();
        fences.scan(&to_commonmark(document), 1, 0);
        fences
    }

    fn scan(&mut self, text: &str, first_line: usize, depth: usize) {
        let breaks: Vec<_> = text.match_indices('\n').map(|(at, _)| at).collect();
        let line_at = |offset| first_line + breaks.partition_point(|at| *at < offset);
        let mut events = Parser::new_ext(text, Options::ENABLE_FOOTNOTES).into_offset_iter();
        while let Some((event, range)) = events.next() {
            let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) = event else {
                continue;
            };
            let mut body = String::new();
            while let Some((Event::Text(part), _)) = events.next() {
                body.push_str(&part);
            }
            let (line, last) = (line_at(range.start), line_at(range.end - 1));
            match content(&info) {
                Content::Block => {
                    let content = Found::Text(without_options(&body));
                    self.blocks.push(Embed { line, content });
                }
                Content::Markdown if depth < MAX_DEPTH => {
                    self.scan(&body, line + 1, depth + 1);
                    continue;
                }
                Content::Code if is_quotation(&text[range], &body) => {}
                _ => continue,
            }
            self.lines.push(line..last + 1);
        }
    }
}

/// False if a fence may be the closing line of a construct that `CommonMark` does not know. Such a fence is unclosed, or ends at the next block.
fn is_quotation(fence: &str, body: &str) -> bool {
    let fence = fence.trim();
    let marker = fence.chars().next().unwrap_or('`');
    let marks = &fence[..fence.len() - fence.trim_start_matches(marker).len()];
    let reopens = body
        .lines()
        .any(|line| line.trim_start().starts_with(marks));
    fence[marks.len()..].ends_with(marks) && !reopens
}

#[derive(PartialEq)]
enum Content {
    Block,
    Markdown,
    Code,
}

/// Classifies a fence by its info string: `netsplit title="x"`, `{ #id .netsplit }`, `{code-block} netsplit`, `{note}`.
fn content(info: &str) -> Content {
    let words = info.split([' ', '\t', ',', ':', '{', '}']);
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    let first = words.first().copied().unwrap_or_default();
    let is_directive = info.starts_with('{') && !first.starts_with(['.', '#']);
    let is_code = is_directive && CODE_DIRECTIVES.contains(&first);
    let language = words.get(usize::from(is_code)).copied().unwrap_or_default();
    let is_class =
        |word: &&str| matches!(word.strip_prefix('.'), Some(LANGUAGE | "language-netsplit"));
    if language.eq_ignore_ascii_case(LANGUAGE) || words.iter().any(is_class) {
        Content::Block
    } else if is_directive && !is_code || first == "mdx-code-block" {
        Content::Markdown
    } else {
        Content::Code
    }
}

/// Splits a line that opens a `netsplit` fence into its container marks, its fence and its info string.
pub(super) fn opening(line: &str) -> Option<(&str, &str, &str)> {
    let start = ["```", "~~~", ":::"]
        .iter()
        .filter_map(|marks| line.find(marks))
        .min()?;
    let (prefix, rest) = line.split_at(start);
    let info = rest.trim_start_matches(rest.chars().next()?);
    let is_container =
        |character: char| character.is_ascii_digit() || " \t>-*+:~.)".contains(character);
    let is_block = prefix.chars().all(is_container) && content(info.trim()) == Content::Block;
    is_block.then(|| (prefix, &rest[..rest.len() - info.len()], info))
}

/// Blanks the options that start a directive: lines such as `:caption: Retries`, or YAML between two `---` lines.
pub(super) fn without_options(body: &str) -> String {
    let mut options = body
        .lines()
        .take_while(|line| line.starts_with(':'))
        .count();
    if body.starts_with("---\n")
        && let Some(end) = body.lines().skip(1).position(|line| line == "---")
        && body
            .lines()
            .skip(end + 2)
            .any(|line| !line.trim().is_empty())
    {
        options = end + 2;
    }
    let mut text = "\n".repeat(options);
    text.extend(body.split_inclusive('\n').skip(options));
    text
}

/// Rewrites extensions line by line. A definition, and an admonition or tab of `MkDocs`, become list items whose content has the
/// same indentation. A block between the colon fences of `MyST` gets tildes.
fn to_commonmark(document: &str) -> String {
    const CONTAINERS: [&str; 6] = ["!!! ", "??? ", "???+ ", "=== \"", "===! \"", "===+ \""];
    let (mut text, mut in_colons) = (String::new(), false);
    for line in document.lines() {
        let (indentation, rest) = line.split_at(line.len() - line.trim_start().len());
        if let Some((prefix, marks, info)) = opening(line) {
            in_colons = marks.starts_with(':');
            let prefix = prefix.replace([':', '~'], "-");
            text.extend([prefix.as_str(), if in_colons { "~~~" } else { marks }, info]);
        } else if in_colons && line.trim_start_matches([' ', '\t', '>']).starts_with(":::") {
            in_colons = false;
            text.push_str(&line.replace(':', "~"));
        } else if CONTAINERS.iter().any(|start| rest.starts_with(start)) {
            text.extend([indentation, "-   ", rest]);
        } else {
            text.push_str(line);
        }
        text.push('\n');
    }
    text
}
