//! Renders the inline Markdown of step text: bold, italics, code and http(s) links. Any other markup is shown literally.
//!
//! A Markdown library is not used, because it would add more to the download size than the whole `lesson` module.

use yew::prelude::*;

#[derive(PartialEq, Debug)]
enum Span<'a> {
    Text(&'a str),
    Code(&'a str),
    Bold(&'a str),
    Italic(&'a str),
    Link { text: &'a str, address: &'a str },
}

/// Renders the markup in `text`. If there is no markup, calls `draw_plain` instead.
pub(crate) fn draw(text: &str, draw_plain: impl FnOnce(&str) -> Html) -> Html {
    match parse_spans(text).as_slice() {
        [] | [Span::Text(_)] if !text.contains('\\') => draw_plain(text),
        _ => draw_spans(text, 0),
    }
}

fn draw_spans(text: &str, depth: u32) -> Html {
    const MAX_DEPTH: u32 = 3;
    if depth > MAX_DEPTH {
        return html! { { text } };
    }
    let draw = |span| match span {
        Span::Text(text) => html! { { text } },
        Span::Code(text) => html! { <code>{ text }</code> },
        Span::Bold(text) => html! { <strong>{ draw_spans(text, depth + 1) }</strong> },
        Span::Italic(text) => html! { <em>{ draw_spans(text, depth + 1) }</em> },
        Span::Link { text, address } => {
            html! { <a href={address.to_owned()} target="_blank" rel="noopener noreferrer">{ draw_spans(text, depth + 1) }</a> }
        }
    };
    parse_spans(text).into_iter().map(draw).collect()
}

fn parse_spans(text: &str) -> Vec<Span<'_>> {
    let mut parsed = Vec::new();
    let mut start = 0;
    let mut at = 0;
    while let Some(offset) = text[at..].find(['*', '_', '`', '[', '\\']) {
        at += offset;
        let follows_word = text[..at].ends_with(continues_word);
        if let Some((span, length)) = parse_leading_span(&text[at..], follows_word) {
            parsed.extend((start < at).then(|| Span::Text(&text[start..at])));
            parsed.push(span);
            start = at + length;
        }
        at = start.max(at + 1);
    }
    parsed.extend((start < text.len()).then(|| Span::Text(&text[start..])));
    parsed
}

/// True for Thai, Lao, Chinese, Japanese and Korean, in which no space separates emphasis from the text around it.
fn is_unspaced_script(letter: char) -> bool {
    matches!(letter, '\u{e00}'..='\u{eff}' | '\u{2e80}'..)
}

fn continues_word(letter: char) -> bool {
    letter.is_alphanumeric() && !is_unspaced_script(letter)
}

/// Parses the span at the start of `text`, and returns it with its length in bytes. Delimiters inside a word, as in `hit_ratio` or `2*3*4`, are
/// literal text.
fn parse_leading_span(text: &str, follows_word: bool) -> Option<(Span<'_>, usize)> {
    if let Some(rest) = text.strip_prefix('\\') {
        return rest.starts_with(['*', '_', '`', '[', '\\']).then(|| (Span::Text(&rest[..1]), 2));
    }
    if let Some(rest) = text.strip_prefix('`') {
        let (code, _) = rest.split_once('`').filter(|(code, _)| !code.is_empty())?;
        return Some((Span::Code(code), code.len() + 2));
    }
    if let Some(rest) = text.strip_prefix('[') {
        let (text, rest) = rest.split_once(']')?;
        let address = parse_link_url(rest.strip_prefix('(')?)?;
        return Some((Span::Link { text, address }, text.len() + address.len() + 4));
    }
    let delimiter_len = text.bytes().take(2).take_while(|mark| *mark == text.as_bytes()[0]).count();
    let (delimiter, rest) = text.split_at(delimiter_len);
    if follows_word && !rest.starts_with(is_unspaced_script)
        || rest.starts_with(char::is_whitespace)
    {
        return None;
    }
    let closes_span = |end: &usize| {
        let inner = &rest[..*end];
        let after = &rest[*end..];
        let is_closing_delimiter = after.strip_prefix(delimiter).is_some_and(|after| {
            (!after.starts_with(continues_word) || inner.ends_with(is_unspaced_script))
                && !after.starts_with(&delimiter[..1])
        });
        // The delimiters of a nested span come in pairs.
        is_closing_delimiter
            && !inner.ends_with(char::is_whitespace)
            && (delimiter.starts_with('_') || inner.matches('*').count().is_multiple_of(2))
    };
    let end = rest
        .match_indices(&delimiter[..1])
        .map(|(end, _)| end)
        .filter(|end| *end > 0)
        .take(20)
        .find(closes_span)?;
    let span = if delimiter_len == 2 { Span::Bold } else { Span::Italic };
    Some((span(&rest[..end]), end + 2 * delimiter_len))
}

/// Parses a link's URL up to the closing parenthesis. The URL may contain balanced parentheses, as Wikipedia URLs do.
fn parse_link_url(text: &str) -> Option<&str> {
    if !text.starts_with("https://") && !text.starts_with("http://") {
        return None;
    }
    let mut depth = 0;
    let end = text.find(|letter: char| {
        depth += i32::from(letter == '(') - i32::from(letter == ')');
        depth < 0 || letter.is_whitespace()
    })?;
    text[end..].starts_with(')').then(|| &text[..end])
}

#[cfg(test)]
mod tests {
    use super::Span::{Bold, Code, Italic, Link, Text};
    use super::*;

    #[test]
    fn markup_is_found() {
        assert_eq!(
            parse_spans("**a *b***, _é_ `*x*`"),
            [Bold("a *b*"), Text(", "), Italic("é"), Text(" "), Code("*x*")]
        );
        assert_eq!(parse_spans("これは**重要**です"), [Text("これは"), Bold("重要"), Text("です")]);
        assert_eq!(
            parse_spans("Netsplit**の票**3つ"),
            [Text("Netsplit"), Bold("の票"), Text("3つ")]
        );
        assert_eq!(parse_spans("*a **b** c*"), [Italic("a **b** c")]);
        assert_eq!(
            parse_spans("[A](https://a.org/B_(c))."),
            [Link { text: "A", address: "https://a.org/B_(c)" }, Text(".")]
        );
        assert_eq!(parse_spans("\\*a*"), [Text("*"), Text("a*")]);
    }

    #[test]
    fn everything_else_stays_text() {
        for text in [
            "hit_ratio and warm_up",
            "2*3*4",
            "a * b * c",
            "[a](javascript:alert(1))",
            "[a](//a.org)",
            "<b>a</b> `",
            "**",
            "[a](https://a b)",
        ] {
            assert_eq!(parse_spans(text), [Text(text)]);
        }
    }
}
