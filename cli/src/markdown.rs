//! Finds the `netsplit` code fences of a Markdown document.

use std::path::Path;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

const LANGUAGE: &str = "netsplit";

/// Directives of `MyST` whose content is code. The content of the others is Markdown.
const CODE_DIRECTIVES: [&str; 5] = ["code", "code-block", "code-cell", "sourcecode", "raw"];

/// Each level of nested directives is parsed again, so their depth is limited.
const MAX_DEPTH: usize = 16;

/// The `netsplit` fences of a document.
#[derive(Default, Debug)]
pub(crate) struct Fences {
    /// The line of each opening fence, counted from 1, and the text below it.
    pub(crate) blocks: Vec<(usize, String)>,
    /// Lines that look like a block, but are HTML or indented code. Some site generators run them.
    pub(crate) skipped: Vec<usize>,
}

/// True if a file name has a Markdown extension.
pub(crate) fn is_markdown(name: &str) -> bool {
    let extension = Path::new(name).extension().unwrap_or_default();
    let known = ["md", "markdown", "mdx", "qmd"];
    known.iter().any(|one| extension.eq_ignore_ascii_case(one))
}

impl Fences {
    /// Reads a document, including its lists, quotes, footnotes, admonitions and directives.
    pub(crate) fn of(document: &str) -> Self {
        let mut fences = Self::default();
        fences.scan(&to_commonmark(document), 1, 0);
        fences
    }

    fn scan(&mut self, text: &str, first_line: usize, depth: usize) {
        let breaks: Vec<_> = text.match_indices('\n').map(|(at, _)| at).collect();
        let mut events = Parser::new_ext(text, Options::ENABLE_FOOTNOTES).into_offset_iter();
        while let Some((event, range)) = events.next() {
            let line = first_line + breaks.partition_point(|at| *at < range.start);
            match event {
                Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                    let mut body = String::new();
                    while let Some((Event::Text(part), _)) = events.next() {
                        body.push_str(&part);
                    }
                    match content(&info) {
                        Content::Block => self.blocks.push((line, without_options(&body))),
                        Content::Markdown if depth < MAX_DEPTH => {
                            self.scan(&body, line + 1, depth + 1);
                        }
                        Content::Markdown => self.skip(&body, line + 1),
                        Content::Code => {}
                    }
                }
                Event::Start(Tag::CodeBlock(_) | Tag::HtmlBlock) => self.skip(&text[range], line),
                _ => {}
            }
        }
    }

    fn skip(&mut self, text: &str, first_line: usize) {
        if text.trim_start().starts_with("<!--") {
            return;
        }
        let has_expectations = text.contains("expect");
        for (line, text) in (first_line..).zip(text.lines()) {
            let is_element = has_expectations && text.contains("<netsplit-lab");
            if is_element || opens_block(text, '`') || opens_block(text, '~') {
                self.skipped.push(line);
            }
        }
    }
}

#[derive(PartialEq)]
enum Content {
    Block,
    Markdown,
    Code,
}

/// Classifies a fence by its info string: `netsplit title="x"`, `{.netsplit}`, `{code-block} netsplit`, `{note}`.
fn content(info: &str) -> Content {
    let words = info.split([' ', '\t', ',', '{', '}']);
    let mut words = words.filter(|word| !word.is_empty());
    let first = words.next().unwrap_or_default();
    let is_directive = info.starts_with('{') && !first.starts_with('.');
    let is_code = is_directive && CODE_DIRECTIVES.contains(&first);
    let language = if is_code {
        words.next()
    } else {
        Some(first.trim_start_matches('.'))
    };
    if language == Some(LANGUAGE) {
        Content::Block
    } else if is_directive && !is_code {
        Content::Markdown
    } else {
        Content::Code
    }
}

fn opens_block(line: &str, marker: char) -> bool {
    let line = line.trim();
    let info = line.trim_start_matches(marker);
    line.len() - info.len() >= 3 && content(info.trim()) == Content::Block
}

/// Blanks the options that start a directive, such as `:caption: Retries`.
fn without_options(body: &str) -> String {
    let options = body
        .lines()
        .take_while(|line| line.starts_with(':'))
        .count();
    let mut text = "\n".repeat(options);
    text.extend(body.split_inclusive('\n').skip(options));
    text
}

/// Rewrites two extensions line by line. An admonition or tab of `MkDocs` becomes a list item, whose content is also indented by
/// four spaces. A block between the colon fences of `MyST` gets tildes.
fn to_commonmark(document: &str) -> String {
    const CONTAINERS: [&str; 6] = ["!!! ", "??? ", "???+ ", "=== \"", "===! \"", "===+ \""];
    let (mut text, mut in_colons) = (String::new(), false);
    for line in document.lines() {
        let (indentation, rest) = line.split_at(line.len() - line.trim_start().len());
        text.push_str(indentation);
        if opens_block(rest, ':') || in_colons && rest.starts_with(":::") {
            in_colons = !in_colons;
            text.extend(["~~~", rest.trim_start_matches(':')]);
        } else if CONTAINERS.iter().any(|start| rest.starts_with(start)) {
            text.extend(["-   ", rest]);
        } else {
            text.push_str(rest);
        }
        text.push('\n');
    }
    text
}
