//! The syntax of HAProxy files: one directive per line, quoted words, comments and conditional blocks.

use netsplit_base::params::shorten;
use netsplit_base::time::Span;

use crate::config_import::directive::{Directive, Located, Position};
use crate::input::Refusal;

/// Keywords whose first argument is part of the directive's name.
const PREFIXES: [&str; 8] = [
    "no",
    "option",
    "timeout",
    "http-request",
    "http-response",
    "http-check",
    "tcp-check",
    "tcp-request",
];

/// The directives of a text. Of each conditional block, only the `.if` line and the first branch are kept.
pub(super) fn parse(text: &str) -> Result<Vec<Directive>, Refusal> {
    let mut directives = Vec::new();
    // The open conditional blocks, and the number of them that was open when skipping began.
    let (mut open, mut skipped_from) = (Vec::new(), None);
    for (index, line) in text.lines().enumerate() {
        let Some(directive) = directive(line, index + 1)? else {
            continue;
        };
        match directive.name.as_str() {
            ".elif" | ".else" | ".endif" if open.is_empty() => {
                return Err(directive.position.refuse("a preceding .if", "none"));
            }
            ".elif" | ".else" => skipped_from = skipped_from.or(Some(open.len())),
            ".endif" => {
                skipped_from = skipped_from.filter(|depth| *depth < open.len());
                open.pop();
            }
            name => {
                open.extend((name == ".if").then_some(directive.position));
                directives.extend(skipped_from.is_none().then_some(directive));
            }
        }
    }
    match open.pop() {
        Some(position) => Err(position.refuse("a matching .endif", "the end of the file")),
        None => Ok(directives),
    }
}

fn directive(text: &str, line: usize) -> Result<Option<Directive>, Refusal> {
    let mut words = words(text, line)?.into_iter();
    let Some(mut name) = words.next() else {
        return Ok(None);
    };
    while (name.rsplit(' ').next()).is_some_and(|last| PREFIXES.contains(&last))
        && let Some(next) = words.next()
    {
        name.push(' ');
        name.push_str(&next);
    }
    let column = text.chars().take_while(|c| c.is_whitespace()).count() + 1;
    let mut directive = Directive::new(name, Position { line, column });
    directive.args = words.collect();
    Ok(Some(directive))
}

fn words(text: &str, line: usize) -> Result<Vec<String>, Refusal> {
    let (mut words, mut word) = (Vec::new(), None::<String>);
    // The open quote and its column.
    let mut quote = None;
    let mut chars = text.chars().zip(1..);
    while let Some((next, column)) = chars.next() {
        match (next, quote) {
            ('#', None) => break,
            (_, None) if next.is_whitespace() => words.extend(word.take()),
            ('"' | '\'', None) => {
                quote = Some((next, column));
                word.get_or_insert_default();
            }
            (_, Some((open, _))) if next == open => quote = None,
            ('\\', None | Some(('"', _))) => {
                let escaped = chars.next().map(|(escaped, _)| escaped);
                word.get_or_insert_default().extend(escaped);
            }
            _ => word.get_or_insert_default().push(next),
        }
    }
    if let Some((_, column)) = quote {
        return Err(Position { line, column }.refuse("a closing quote", "the end of the line"));
    }
    words.extend(word);
    Ok(words.into_iter().map(with_default).collect())
}

/// The default of an environment variable that has one, such as `${RETRIES-3}`, or else the word itself.
fn with_default(word: String) -> String {
    let variable = word
        .strip_prefix("${")
        .and_then(|rest| rest.strip_suffix('}'));
    let default = variable.and_then(|inner| inner.split_once('-'));
    let default = default.map(|(_, default)| default.to_owned());
    default.unwrap_or(word)
}

/// A time. HAProxy 2.6 ignores whatever follows the unit, so `15min` is 15 minutes and `1m30s` is one minute.
pub(super) fn time(at: Located<'_>, text: &str) -> Option<Span> {
    let suffix = text.trim_start_matches(|c: char| c.is_ascii_digit());
    let mut units = ["us", "ms", "s", "m", "h", "d"].into_iter();
    let rest = units
        .find_map(|unit| suffix.strip_prefix(unit))
        .filter(|_| suffix != text);
    let read = &text[..text.len() - rest.map_or(0, str::len)];
    if read != text {
        let (text, read) = (shorten(text), shorten(read));
        at.note(&format!(
            "{text} is read as {read}, because HAProxy 2.6 ignores the characters after the unit"
        ));
    }
    at.time(read)
}
