//! Reads `<netsplit-lab>` elements, as `web/element/attributes.js` does.

use super::{Content, Embed, blank_range, delimited_ranges, line_at, unchecked};

const OPEN_TAG: &str = "<netsplit-lab";
const CLOSE_TAG: &str = "</netsplit-lab>";

/// Attributes that do not override the block's simulation settings.
#[rustfmt::skip]
const NEUTRAL_ATTRIBUTES: &[&str] = &[
    "source", "src", "id", "class", "className", "style", "title", "height", "phone-height", "max-height", "hide", "theme", "autoplay", "controls",
    "tiles", "view", "chart", "figure", "t", "from", "to",
];

/// Reads the elements that contain or refer to a block, and replaces them with spaces in `rest`.
pub(super) fn extract_embeds(rest: &mut String) -> Vec<Embed> {
    let mut embeds = Vec::new();
    let tag_offsets: Vec<_> = rest.match_indices(OPEN_TAG).map(|(at, _)| at).collect();
    for (index, &start) in tag_offsets.iter().enumerate() {
        let text = &rest[start..tag_offsets.get(index + 1).copied().unwrap_or(rest.len())];
        let Some((attributes, tag_length)) = parse_attributes(&text[OPEN_TAG.len()..]) else {
            continue;
        };
        let inner = &text[OPEN_TAG.len() + tag_length..];
        let inner = inner.find(CLOSE_TAG).map_or("", |end| &inner[..end]);
        let attribute =
            |name: &str| attributes.iter().find(|&&(key, _)| key == name).map(|&(_, value)| value);
        let is_neutral = |name: &str| {
            NEUTRAL_ATTRIBUTES.contains(&name)
                || name.starts_with("data-")
                || name.starts_with("aria-")
        };
        let has_overrides = attributes.iter().any(|(name, _)| !is_neutral(name));
        let line = line_at(rest, start);
        let end = start + OPEN_TAG.len() + tag_length + inner.len();
        let content = if attribute("lab").or(attribute("link")).is_some() {
            continue;
        } else if let Some(path) = attribute("src") {
            Content::File(unescape_html(path), has_overrides)
        } else if let Some((block, is_raw)) =
            attribute("source").map(|source| (source, false)).or(find_block(inner))
        {
            let offset = block.as_ptr().addr() - text.as_ptr().addr();
            let block = if is_raw { block.to_owned() } else { unescape_html(block) };
            if has_overrides {
                Content::Unknown(block.lines().any(unchecked::has_expect))
            } else {
                // The block may start on the tag's line or below it. Pad it so that line numbers match the file.
                let lines_before = line_at(text, offset) - 1;
                Content::Text(match lines_before.checked_sub(1) {
                    Some(blank_lines) => "\n".repeat(blank_lines) + &block,
                    None => block.strip_prefix('\n').unwrap_or(&block).to_owned(),
                })
            }
        } else {
            continue;
        };
        embeds.push(Embed { line, content });
        blank_range(rest, start..end);
    }
    embeds
}

/// Parses a start tag after its name, and returns the attributes and the length consumed. Returns `None` if the tag contains a template or JSX
/// expression.
fn parse_attributes(tag: &str) -> Option<(Vec<(&str, &str)>, usize)> {
    let mut pairs = Vec::new();
    let mut rest = tag;
    loop {
        rest = rest.trim_start_matches([' ', '\t', '\n', '/']);
        if let Some(after) = rest.strip_prefix('>') {
            return Some((pairs, tag.len() - after.len()));
        }
        let (name, after) = rest.split_at(rest.find([' ', '\t', '\n', '=', '>'])?);
        let (value, after) = match after.strip_prefix('=') {
            Some(value) if value.starts_with(['"', '\'']) => value[1..].split_once(&value[..1])?,
            Some(value) => value.split_at(value.find([' ', '\t', '\n', '>'])?),
            None => ("", after),
        };
        let is_expression = name.starts_with(['{', ':'])
            || rest[name.len()..].starts_with("={")
            || value.starts_with("{{");
        if is_expression {
            return None;
        }
        pairs.push((name, value));
        rest = after;
    }
}

/// Finds the block in an element's content. The flag is true for raw text, in which HTML character references are not decoded.
fn find_block(inner: &str) -> Option<(&str, bool)> {
    for (open, close) in [("<script", "</script>"), ("<code", "</code>"), ("<pre", "</pre>")] {
        if let Some(range) = delimited_ranges(inner, open, close).pop() {
            let (_, text) = inner[range.start..range.end - close.len()].split_once('>')?;
            let is_expression = text.trim_start().starts_with("{`") || text.contains("<span");
            return (!is_expression).then_some((text, open == "<script"));
        }
    }
    let has_tag = inner
        .split('<')
        .skip(1)
        .any(|tag| tag.starts_with(|first: char| first.is_ascii_alphabetic()));
    let has_key = inner.lines().any(|line| {
        let line = line.trim_start();
        line.starts_with("{\"")
            || line == "{"
            || ["lab:", "src:", "nodes:"].iter().any(|key| line.starts_with(key))
    });
    (has_key && !has_tag && !inner.contains("{`")).then_some((inner, false))
}

fn unescape_html(html: &str) -> String {
    let entities = [
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&quot;", "\""),
        ("&#34;", "\""),
        ("&#39;", "'"),
        ("&#10;", "\n"),
        ("&amp;", "&"),
    ];
    entities
        .iter()
        .fold(html.to_owned(), |text, (reference, character)| text.replace(reference, character))
}
