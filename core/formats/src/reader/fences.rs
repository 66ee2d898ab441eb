//! Finds the code blocks of a Markdown text or a chat message.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};

use super::Excerpt;
use super::lines::{has_key, key_of};

const FENCE: &str = "```";

pub(super) struct CodeBlock {
    pub code: Excerpt,
    /// The first word after the opening fence, in lower case.
    pub language: String,
    /// The indexes of its lines, with those of the fences.
    pub lines: Range<usize>,
    /// True if the text ends before the closing fence.
    pub is_cut_off: bool,
}

/// Reads Markdown. If that leaves a fence open or finds no nodes, reads the fences as team chats do: anywhere in a line.
pub(super) fn code_blocks(text: &str) -> Vec<CodeBlock> {
    let is_usable = |blocks: &[CodeBlock]| {
        blocks.iter().all(|block| !block.is_cut_off)
            && blocks.iter().any(|block| has_key(&block.code.text, "nodes"))
    };
    let markdown = parse(text.split_inclusive('\n').enumerate());
    let has_trailing_fence = |block: &CodeBlock| block.code.text.contains(FENCE);
    if is_usable(&markdown) && !markdown.iter().any(has_trailing_fence) {
        return markdown;
    }
    let lines = text.split_inclusive('\n').enumerate();
    let chat =
        parse(lines.flat_map(|(index, line)| split_at_fence(line).map(move |part| (index, part))));
    let gains = is_usable(&chat) && (!is_usable(&markdown) || chat.len() > markdown.len());
    let closes =
        markdown.iter().any(|block| block.is_cut_off) && chat.iter().all(|block| !block.is_cut_off);
    if gains || closes { chat } else { markdown }
}

/// Gives a fence that follows other text a line of its own.
fn split_at_fence(line: &str) -> impl Iterator<Item = &str> {
    let is_prefix = |before: &str| before.chars().all(|letter| " \t>".contains(letter));
    let at =
        line.find(FENCE).filter(|at| !is_prefix(&line[..*at]) && line.matches(FENCE).count() == 1);
    let (before, fence) = line.split_at(at.unwrap_or(0));
    let rest = fence.trim_start_matches('`');
    let is_closing = at.is_some() && rest.starts_with([' ', '.', ',']) && !is_code(rest.trim());
    let (fence, after) = fence.split_at(fence.len() - if is_closing { rest.len() } else { 0 });
    [before, fence, after].into_iter().filter(|part| !part.is_empty())
}

/// Parses lines, each with its index in the input.
fn parse<'a>(lines: impl Iterator<Item = (usize, &'a str)>) -> Vec<CodeBlock> {
    let (mut text, mut starts) = (String::new(), Vec::new());
    for (index, line) in lines {
        starts.push((text.len(), index));
        text.extend([line.trim_end_matches('\n'), "\n"]);
    }
    let line_at = |offset| starts[starts.partition_point(|(start, _)| *start <= offset) - 1].1;
    let mut blocks = Vec::new();
    let mut events = Parser::new(&text).into_offset_iter();
    while let Some((event, range)) = events.next() {
        let (info, mut code, mut is_cut_off) = match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                (info, String::new(), true)
            }
            Event::Code(code) if text[range.clone()].starts_with(FENCE) => {
                ("".into(), code.to_string(), false)
            }
            _ => continue,
        };
        let lines = line_at(range.start)..line_at(range.end - 1) + 1;
        let mut lines_before = lines.start;
        if is_cut_off {
            let mut end = range.start + text[range.clone()].find('\n').unwrap_or(range.len());
            while let Some((Event::Text(part), range)) = events.next() {
                code.push_str(&part);
                end = range.end;
            }
            is_cut_off = text[end..].chars().all(|letter| letter.is_whitespace() || letter == '>');
            // A team chat has no language, and starts the code directly after the fence.
            if is_code(&info) {
                code = format!("{info}\n{code}");
            } else {
                lines_before += 1;
            }
        }
        let language = info.split_whitespace().next().filter(|_| !is_code(&info));
        let language = language.unwrap_or_default().to_ascii_lowercase();
        blocks.push(CodeBlock {
            code: Excerpt { text: code, lines_before },
            language,
            lines,
            is_cut_off,
        });
    }
    blocks
}

/// True for the first line of a scenario, and false for a language such as `yaml:shop.yaml` or `{.yaml}`.
fn is_code(info: &str) -> bool {
    let is_entry = key_of(info).is_some_and(|key| !["yaml", "yml", "json"].contains(&key));
    is_entry && (info.ends_with(':') || info.contains(": "))
        || info == "{"
        || info.starts_with("{\"")
}
