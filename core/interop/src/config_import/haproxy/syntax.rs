//! The syntax of HAProxy files: one directive per line, quoted words, comments and conditional blocks.

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::input::InputError;

use crate::config_import::directive::{Directive, LocatedDirective, Position};

/// Keywords whose first argument is part of the directive's name.
const PREFIX_KEYWORDS: [&str; 8] = [
    "no",
    "option",
    "timeout",
    "http-request",
    "http-response",
    "http-check",
    "tcp-check",
    "tcp-request",
];

/// Parses the text into directives. Only the `.if` line and the first branch of each conditional block are kept.
pub(super) fn parse(text: &str) -> Result<Vec<Directive>, InputError> {
    let mut directives = Vec::new();
    // `skip_depth` is the nesting depth of the conditional block whose later branches are being skipped.
    let mut open_blocks = Vec::new();
    let mut skip_depth = None;
    for (index, line) in text.lines().enumerate() {
        let Some(directive) = parse_directive(line, index + 1)? else {
            continue;
        };
        match directive.name.as_str() {
            ".elif" | ".else" | ".endif" if open_blocks.is_empty() => {
                return Err(directive.position.syntax_error("a preceding .if", "none"));
            }
            ".elif" | ".else" => skip_depth = skip_depth.or(Some(open_blocks.len())),
            ".endif" => {
                skip_depth = skip_depth.filter(|depth| *depth < open_blocks.len());
                open_blocks.pop();
            }
            name => {
                open_blocks.extend((name == ".if").then_some(directive.position));
                directives.extend(skip_depth.is_none().then_some(directive));
            }
        }
    }
    match open_blocks.pop() {
        Some(position) => Err(position.syntax_error("a matching .endif", "the end of the file")),
        None => Ok(directives),
    }
}

fn parse_directive(text: &str, line: usize) -> Result<Option<Directive>, InputError> {
    let mut words = split_words(text, line)?.into_iter();
    let Some(mut name) = words.next() else {
        return Ok(None);
    };
    while (name.rsplit(' ').next()).is_some_and(|last_word| PREFIX_KEYWORDS.contains(&last_word))
        && let Some(next_word) = words.next()
    {
        name.push(' ');
        name.push_str(&next_word);
    }
    let column = text.chars().take_while(|c| c.is_whitespace()).count() + 1;
    let mut directive = Directive::new(name, Position { line, column });
    directive.args = words.collect();
    Ok(Some(directive))
}

fn split_words(text: &str, line: usize) -> Result<Vec<String>, InputError> {
    let mut words = Vec::new();
    let mut word = None::<String>;
    // The open quote and its column.
    let mut open_quote = None;
    let mut chars = text.chars().zip(1..);
    while let Some((character, column)) = chars.next() {
        match (character, open_quote) {
            ('#', None) => break,
            (_, None) if character.is_whitespace() => words.extend(word.take()),
            ('"' | '\'', None) => {
                open_quote = Some((character, column));
                word.get_or_insert_default();
            }
            (_, Some((opening_quote, _))) if character == opening_quote => open_quote = None,
            ('\\', None | Some(('"', _))) => {
                let escaped = chars.next().map(|(escaped, _)| escaped);
                word.get_or_insert_default().extend(escaped);
            }
            _ => word.get_or_insert_default().push(character),
        }
    }
    if let Some((_, column)) = open_quote {
        return Err(
            Position { line, column }.syntax_error("a closing quote", "the end of the line")
        );
    }
    words.extend(word);
    Ok(words.into_iter().map(expand_default).collect())
}

/// Replaces an environment variable that has a default, such as `${RETRIES-3}`, with that default. Other words are unchanged.
fn expand_default(word: String) -> String {
    let variable = word.strip_prefix("${").and_then(|rest| rest.strip_suffix('}'));
    let default = variable.and_then(|inner| inner.split_once('-'));
    let default = default.map(|(_, default)| default.to_owned());
    default.unwrap_or(word)
}

/// Parses a duration. HAProxy 2.6 ignores any text after the unit, so `15min` is 15 minutes and `1m30s` is one minute.
pub(super) fn read_duration(statement: LocatedDirective<'_>, text: &str) -> Option<Span> {
    let suffix = text.trim_start_matches(|c: char| c.is_ascii_digit());
    let mut units = ["us", "ms", "s", "m", "h", "d"].into_iter();
    let ignored_suffix =
        units.find_map(|unit| suffix.strip_prefix(unit)).filter(|_| suffix != text);
    let parsed_part = &text[..text.len() - ignored_suffix.map_or(0, str::len)];
    if parsed_part != text {
        let text = shorten(text);
        let parsed_part = shorten(parsed_part);
        statement.add_note(&format!(
            "{text} is read as {parsed_part}, because HAProxy 2.6 ignores the characters after the unit"
        ));
    }
    statement.read_duration(parsed_part)
}
