//! Finds the `netsplit` blocks in a Markdown or HTML document.
//!
//! Each pass blanks the text that it has parsed, keeping the line breaks. The last pass reports any remaining text that looks like a block.

mod commonmark;
mod element;
mod load;
mod unchecked;

use std::ops::Range;
use std::path::Path;

pub(crate) use load::read_relative;

use commonmark::{Fences, parse_opening_fence, without_options};
pub(crate) use load::{DocumentText, LoadedBlock, LoadedDocuments, load_blocks};

const FENCE_LANGUAGE: &str = "netsplit";

/// A comment with this text marks the block-like text below it as an example that is not checked.
const EXAMPLE_MARKER: &str = "netsplit: example";

/// A block in a document, or text that looks like a block.
struct Embed {
    /// The 1-based number of the line just above the block's text.
    line: usize,
    content: Content,
}

enum Content {
    Text(String),
    /// The `src` attribute of an element, and whether other attributes override the block's settings.
    File(String, bool),
    /// A block that a page may run but the CLI cannot read. True if it has an `expect`.
    Unknown(bool),
}

/// True if a file name has the extension of a document.
pub(crate) fn is_markdown(name: &str) -> bool {
    has_extension(name, &["md", "markdown", "mdx", "qmd", "html"])
}

fn has_extension(name: &str, extensions: &[&str]) -> bool {
    let extension = Path::new(name).extension().unwrap_or_default();
    extensions.iter().any(|candidate| extension.eq_ignore_ascii_case(candidate))
}

fn find_embeds(name: &str, document: &str) -> Vec<Embed> {
    let is_mdx = has_extension(name, &["mdx"]);
    let Fences { mut blocks, line_ranges: lines } = Fences::parse(document);
    let mut unparsed_lines: Vec<_> = document.lines().map(without_code_spans).collect();
    for range in lines {
        unparsed_lines.iter_mut().take(range.end - 1).skip(range.start - 1).for_each(String::clear);
    }
    let mut rest = unparsed_lines.join("\n");
    let examples = example_lines(&rest, document);
    let comment_delimiters = [("<!--", "-->"), ("{/*", "*/}")];
    for (open, close) in &comment_delimiters[..=usize::from(is_mdx)] {
        for comment in delimited_ranges(&rest, open, close) {
            let comment_lines = line_at(&rest, comment.start)..line_at(&rest, comment.end);
            blocks.retain(|block| !comment_lines.contains(&block.line));
            blank_range(&mut rest, comment);
        }
    }
    let mut other_embeds = extract_delimited_blocks(&mut rest, is_mdx);
    other_embeds.extend(element::extract_embeds(&mut rest));
    other_embeds.extend(unchecked::find_unchecked_blocks(&rest, &examples));
    blocks.extend(other_embeds.into_iter().filter(|embed| !examples.contains(&embed.line)));
    blocks.sort_by_key(|block| block.line);
    blocks
}

/// Returns the number of the first non-blank line after each example marker.
fn example_lines(rest: &str, document: &str) -> Vec<usize> {
    let markers = (1..).zip(rest.lines()).filter(|(_, line)| line.contains(EXAMPLE_MARKER));
    let next_text_line = |(marker_line, _)| {
        (1..).zip(document.lines()).skip(marker_line).find(|(_, line)| !line.trim().is_empty())
    };
    markers.filter_map(next_text_line).map(|(line, _)| line).collect()
}

/// Blanks inline code that could be mistaken for a block or a comment. JSX template literals are kept.
fn without_code_spans(line: &str) -> String {
    if line.contains("={") || line.contains("{`") || line.contains("```") {
        return line.to_owned();
    }
    let mut line = line.to_owned();
    for delimiter in ["``", "`"] {
        for span in delimited_ranges(&line, delimiter, delimiter) {
            // Keep other inline code, because it may be part of a step's text.
            if line[span.clone()].contains(FENCE_LANGUAGE) || line[span.clone()].contains("<!--") {
                blank_range(&mut line, span);
            }
        }
    }
    line
}

/// The ranges from each `open` to the next `close`, including both delimiters.
fn delimited_ranges(text: &str, open: &str, close: &str) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let mut end = 0;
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
fn blank_range(text: &mut String, range: Range<usize>) {
    let to_space = |byte| if byte == b'\n' { '\n' } else { ' ' };
    let spaces: String = text[range.clone()].bytes().map(to_space).collect();
    text.replace_range(range, &spaces);
}

/// Reads the fences that only some site generators support, and the `highlight` tags of Hugo and Jekyll.
fn extract_delimited_blocks(rest: &mut String, is_mdx: bool) -> Vec<Embed> {
    let mut lines: Vec<_> = rest.lines().collect();
    let mut embeds = Vec::new();
    for index in 0..lines.len() {
        let Some(close) = closing_delimiter(lines[index], is_mdx) else {
            continue;
        };
        let lines_below = &lines[index + 1..];
        let Some(length) = lines_below.iter().position(|line| line.contains(close)) else {
            continue;
        };
        let is_quoted = lines[index].trim_start().starts_with('>');
        let body = lines_below[..length]
            .iter()
            .map(|line| if is_quoted { line.trim_start().trim_start_matches('>') } else { line });
        let body: String = body.flat_map(|line| [line, "\n"]).collect();
        embeds.push(Embed { line: index + 1, content: Content::Text(without_options(&body)) });
        lines[index..=index + length + 1].fill("");
    }
    *rest = lines.join("\n");
    embeds
}

/// If the line opens a block, returns the closing delimiter. An indented fence is literal code, except in MDX.
fn closing_delimiter(line: &str, is_mdx: bool) -> Option<&str> {
    if let Some((prefix, delimiter, _)) = parse_opening_fence(line) {
        let is_indented_code = prefix.trim_matches([' ', '\t', '>']).is_empty()
            && (prefix.ends_with("    ") || prefix.contains('\t'));
        return (is_mdx || !is_indented_code).then_some(delimiter);
    }
    let mut words =
        line.split([' ', '\t', '"', '{', '}', '<', '>', '%', '-']).filter(|word| !word.is_empty());
    let is_tag = words.next() == Some("highlight") && words.next() == Some(FENCE_LANGUAGE);
    let tag_pairs = [("{{", "/highlight"), ("{%", "endhighlight")];
    let tag_pair = tag_pairs.iter().find(|(open, _)| is_tag && line.trim_start().starts_with(open));
    tag_pair.map(|(_, close)| *close)
}
