//! Finds `netsplit` code fences in `CommonMark`, `MkDocs` and `MyST` documents.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

use super::{Content as Found, Embed, FENCE_LANGUAGE};

/// The `MyST` directives that contain code. All other directives contain Markdown.
const CODE_DIRECTIVES: [&str; 4] = ["code", "code-block", "code-cell", "sourcecode"];

/// The maximum nesting depth of directives, which is limited because each level is parsed again.
const MAX_DEPTH: usize = 16;

/// The code fences of a document.
#[derive(Default)]
pub(super) struct Fences {
    pub(super) blocks: Vec<Embed>,
    /// The 1-based line ranges of `netsplit` blocks and of code blocks in other languages.
    pub(super) line_ranges: Vec<Range<usize>>,
}

impl Fences {
    /// Reads a document, including its lists, quotes, footnotes, admonitions and directives.
    pub(super) fn parse(document: &str) -> Self {
        let mut fences = Self::default();
        fences.scan(&to_commonmark(document), 1, 0);
        fences
    }

    fn scan(&mut self, text: &str, first_line: usize, depth: usize) {
        let newline_offsets: Vec<_> = text.match_indices('\n').map(|(at, _)| at).collect();
        let line_at = |offset| first_line + newline_offsets.partition_point(|at| *at < offset);
        let mut events = Parser::new_ext(text, Options::ENABLE_FOOTNOTES).into_offset_iter();
        while let Some((event, range)) = events.next() {
            let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) = event else {
                continue;
            };
            let mut body = String::new();
            while let Some((Event::Text(part), _)) = events.next() {
                body.push_str(&part);
            }
            let line = line_at(range.start);
            let last_line = line_at(range.end - 1);
            match classify_fence(&info) {
                FenceKind::Block => {
                    let content = Found::Text(without_options(&body));
                    self.blocks.push(Embed { line, content });
                }
                FenceKind::Markdown if depth < MAX_DEPTH => {
                    self.scan(&body, line + 1, depth + 1);
                    continue;
                }
                FenceKind::Code if is_closed_fence(&text[range], &body) => {}
                _ => continue,
            }
            self.line_ranges.push(line..last_line + 1);
        }
    }
}

/// True if the fence is a properly closed code block. A fence that is unclosed, or that runs into the next block, may instead be the closing line of
/// an extension unknown to `CommonMark`.
fn is_closed_fence(fence: &str, body: &str) -> bool {
    let fence = fence.trim();
    let marker = fence.chars().next().unwrap_or('`');
    let delimiter = &fence[..fence.len() - fence.trim_start_matches(marker).len()];
    let has_inner_fence = body.lines().any(|line| line.trim_start().starts_with(delimiter));
    fence[delimiter.len()..].ends_with(delimiter) && !has_inner_fence
}

#[derive(PartialEq)]
enum FenceKind {
    Block,
    Markdown,
    Code,
}

/// Classifies a fence by its info string: `netsplit title="x"`, `{ #id .netsplit }`, `{code-block} netsplit`, `{note}`.
fn classify_fence(info: &str) -> FenceKind {
    let words = info.split([' ', '\t', ',', ':', '{', '}']);
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    let first_word = words.first().copied().unwrap_or_default();
    let is_directive = info.starts_with('{') && !first_word.starts_with(['.', '#']);
    let is_code = is_directive && CODE_DIRECTIVES.contains(&first_word);
    let language = words.get(usize::from(is_code)).copied().unwrap_or_default();
    let is_class =
        |word: &&str| matches!(word.strip_prefix('.'), Some(FENCE_LANGUAGE | "language-netsplit"));
    if language.eq_ignore_ascii_case(FENCE_LANGUAGE) || words.iter().any(is_class) {
        FenceKind::Block
    } else if is_directive && !is_code || first_word == "mdx-code-block" {
        FenceKind::Markdown
    } else {
        FenceKind::Code
    }
}

/// Splits the opening line of a `netsplit` fence into its list or quote prefix, its delimiter and its info string.
pub(super) fn parse_opening_fence(line: &str) -> Option<(&str, &str, &str)> {
    let start = ["```", "~~~", ":::"].iter().filter_map(|delimiter| line.find(delimiter)).min()?;
    let (prefix, rest) = line.split_at(start);
    let info = rest.trim_start_matches(rest.chars().next()?);
    let is_prefix_char =
        |character: char| character.is_ascii_digit() || " \t>-*+:~.)".contains(character);
    let is_block =
        prefix.chars().all(is_prefix_char) && classify_fence(info.trim()) == FenceKind::Block;
    is_block.then(|| (prefix, &rest[..rest.len() - info.len()], info))
}

/// Blanks the options that start a directive: lines such as `:caption: Retries`, or YAML between two `---` lines.
pub(super) fn without_options(body: &str) -> String {
    let mut option_lines = body.lines().take_while(|line| line.starts_with(':')).count();
    if body.starts_with("---\n")
        && let Some(end) = body.lines().skip(1).position(|line| line == "---")
        && body.lines().skip(end + 2).any(|line| !line.trim().is_empty())
    {
        option_lines = end + 2;
    }
    let mut text = "\n".repeat(option_lines);
    text.extend(body.split_inclusive('\n').skip(option_lines));
    text
}

/// Rewrites Markdown extensions as `CommonMark`, line by line. Definitions and `MkDocs` admonitions and tabs become list items with the same content
/// indentation. `MyST` colon fences become tilde fences.
fn to_commonmark(document: &str) -> String {
    const CONTAINER_PREFIXES: [&str; 6] = ["!!! ", "??? ", "???+ ", "=== \"", "===! \"", "===+ \""];
    let mut text = String::new();
    let mut in_colon_fence = false;
    for line in document.lines() {
        let (indentation, rest) = line.split_at(line.len() - line.trim_start().len());
        if let Some((prefix, delimiter, info)) = parse_opening_fence(line) {
            in_colon_fence = delimiter.starts_with(':');
            let prefix = prefix.replace([':', '~'], "-");
            text.extend([prefix.as_str(), if in_colon_fence { "~~~" } else { delimiter }, info]);
        } else if in_colon_fence && line.trim_start_matches([' ', '\t', '>']).starts_with(":::") {
            in_colon_fence = false;
            text.push_str(&line.replace(':', "~"));
        } else if CONTAINER_PREFIXES.iter().any(|start| rest.starts_with(start)) {
            text.extend([indentation, "-   ", rest]);
        } else {
            text.push_str(line);
        }
        text.push('\n');
    }
    text
}
