//! Finds the blocks of a document.
//!
//! Each pass blanks the text that it has understood, and keeps the line breaks. The last pass reports what still looks like a block.

mod commonmark;
mod element;
mod load;
mod unchecked;

use std::ops::Range;
use std::path::Path;

use commonmark::{Fences, opening, without_options};
pub(crate) use load::{Document, LoadedBlock, load};

const LANGUAGE: &str = "netsplit";

/// A comment with this text marks the lookalike below it as an example.
const EXAMPLE: &str = "netsplit: example";

/// A block in a document, or text that looks like a block.
struct Embed {
    /// The line before the block's first, counted from 1.
    line: usize,
    content: Content,
}

enum Content {
    Text(String),
    /// The `src` attribute of an element, and whether other attributes change its run.
    File(String, bool),
    /// A block that a page may run but the CLI cannot read. True if it has an `expect`.
    Unknown(bool),
}

/// True if a file name has the extension of a document.
pub(crate) fn is_markdown(name: &str) -> bool {
    has_extension(name, &["md", "markdown", "mdx", "qmd", "html"])
}

fn has_extension(name: &str, known: &[&str]) -> bool {
    let extension = Path::new(name).extension().unwrap_or_default();
    known
        .iter()
        .any(|candidate| extension.eq_ignore_ascii_case(candidate))
}

fn find(name: &str, document: &str) -> Vec<Embed> {
    let is_mdx = has_extension(name, &["mdx"]);
    let Fences { mut blocks, lines } = Fences::of(document);
    let mut rest: Vec<_> = document.lines().map(without_code_spans).collect();
    for range in lines {
        rest.iter_mut()
            .take(range.end - 1)
            .skip(range.start - 1)
            .for_each(String::clear);
    }
    let mut rest = rest.join("\n");
    let examples = examples(&rest, document);
    let comments = [("<!--", "-->"), ("{/*", "*/}")];
    for (open, close) in &comments[..=usize::from(is_mdx)] {
        for comment in between(&rest, open, close) {
            let lines = line_at(&rest, comment.start)..line_at(&rest, comment.end);
            blocks.retain(|block| !lines.contains(&block.line));
            blank(&mut rest, comment);
        }
    }
    let mut others = delimited(&mut rest, is_mdx);
    others.extend(element::read(&mut rest));
    others.extend(unchecked::find(&rest, &examples));
    blocks.extend(
        others
            .into_iter()
            .filter(|embed| !examples.contains(&embed.line)),
    );
    blocks.sort_by_key(|block| block.line);
    blocks
}

/// The first line of text after each example mark.
fn examples(rest: &str, document: &str) -> Vec<usize> {
    let marks = (1..)
        .zip(rest.lines())
        .filter(|(_, line)| line.contains(EXAMPLE));
    let next = |(mark, _)| {
        (1..)
            .zip(document.lines())
            .skip(mark)
            .find(|(_, line)| !line.trim().is_empty())
    };
    marks.filter_map(next).map(|(line, _)| line).collect()
}

/// Removes inline code. A template literal of JSX is no inline code.
fn without_code_spans(line: &str) -> String {
    if line.contains("={") || line.contains("{`") || line.contains("```") {
        return line.to_owned();
    }
    let mut line = line.to_owned();
    for marks in ["``", "`"] {
        for span in between(&line, marks, marks) {
            // The text of a step may have inline code, in which a page finds no block.
            if line[span.clone()].contains(LANGUAGE) || line[span.clone()].contains("<!--") {
                blank(&mut line, span);
            }
        }
    }
    line
}

/// The ranges from each `open` to the next `close`, including both delimiters.
fn between(text: &str, open: &str, close: &str) -> Vec<Range<usize>> {
    let (mut ranges, mut end) = (Vec::new(), 0);
    while let Some(start) = text[end..].find(open).map(|at| end + at)
        && let Some(length) = text[start + open.len()..].find(close)
    {
        end = start + open.len() + length + close.len();
        ranges.push(start..end);
    }
    ranges
}

fn line_at(text: &str, offset: usize) -> usize {
    text[..offset].matches('\n').count() + 1
}

/// Replaces a range with spaces, preserving byte offsets and line numbers.
fn blank(text: &mut String, range: Range<usize>) {
    let space = |byte| if byte == b'\n' { '\n' } else { ' ' };
    let spaces: String = text[range.clone()].bytes().map(space).collect();
    text.replace_range(range, &spaces);
}

/// Reads the fences that only some generators know, and the `highlight` tags of Hugo and Jekyll.
fn delimited(rest: &mut String, is_mdx: bool) -> Vec<Embed> {
    let mut lines: Vec<_> = rest.lines().collect();
    let mut embeds = Vec::new();
    for index in 0..lines.len() {
        let Some(close) = closing_text(lines[index], is_mdx) else {
            continue;
        };
        let below = &lines[index + 1..];
        let Some(length) = below.iter().position(|line| line.contains(close)) else {
            continue;
        };
        let is_quoted = lines[index].trim_start().starts_with('>');
        let body = below[..length].iter().map(|line| {
            if is_quoted {
                line.trim_start().trim_start_matches('>')
            } else {
                line
            }
        });
        let body: String = body.flat_map(|line| [line, "\n"]).collect();
        embeds.push(Embed {
            line: index + 1,
            content: Content::Text(without_options(&body)),
        });
        lines[index..=index + length + 1].fill("");
    }
    *rest = lines.join("\n");
    embeds
}

/// The text that closes the block that a line opens. Only MDX has no indented code.
fn closing_text(line: &str, is_mdx: bool) -> Option<&str> {
    if let Some((prefix, marks, _)) = opening(line) {
        let is_code = prefix.trim_matches([' ', '\t', '>']).is_empty()
            && (prefix.ends_with("    ") || prefix.contains('\t'));
        return (is_mdx || !is_code).then_some(marks);
    }
    let mut words = line
        .split([' ', '\t', '"', '{', '}', '<', '>', '%', '-'])
        .filter(|word| !word.is_empty());
    let is_tag = words.next() == Some("highlight") && words.next() == Some(LANGUAGE);
    let closing = [("{{", "/highlight"), ("{%", "endhighlight")];
    let closing = closing
        .iter()
        .find(|(open, _)| is_tag && line.trim_start().starts_with(open));
    closing.map(|(_, close)| *close)
}
