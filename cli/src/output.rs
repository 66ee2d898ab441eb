//! Output: results on the standard output, errors and notes on the standard error.

use std::io::{self, ErrorKind, IsTerminal, Write};

use netsplit_base::params::{Issue, Issues};
use netsplit_formats::input::update_source;
use netsplit_scenario::scenario::{Document, is_yaml, standardized};
use serde::Serialize;

use crate::embedded;

/// Prints text. Returns false if the reader has closed the pipe, as in `netsplit ... | head`.
///
/// # Errors
/// If the output cannot be written, such as to a full disk.
pub(crate) fn print(text: &str) -> Result<bool, Issues> {
    if embedded::with_streams(|streams| streams.captured_output.output.push_str(text)).is_some() {
        return Ok(true);
    }
    let mut out = io::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(false),
        Err(error) => Err(output_error(&error.to_string())),
    }
}

/// Prints a value as indented JSON.
///
/// # Errors
/// If the output cannot be written.
pub(crate) fn print_json(value: &impl Serialize) -> Result<bool, Issues> {
    let text =
        serde_json::to_string_pretty(value).map_err(|error| output_error(&error.to_string()))?;
    print(&(escape_json(&text) + "\n"))
}

/// Prints an edited scenario, preserving the comments and format of `original`. Without `original`, prints JSON with the standard key names.
///
/// # Errors
/// If the output cannot be written.
pub(crate) fn print_edited(
    original: Option<&crate::source::SourceText>,
    edited: &Document,
) -> Result<bool, Issues> {
    let mark = if original.is_some_and(|file| file.has_byte_order_mark) { "\u{feff}" } else { "" };
    match original.map(|file| update_source(&file.text, edited)) {
        // Print YAML unescaped, because an escape sequence would change the value of an unquoted string.
        Some(Ok(text)) if is_yaml(&text) && !io::stdout().is_terminal() => {
            print(&format!("{mark}{text}"))
        }
        Some(Ok(text)) => print(&format!("{mark}{}", escape_json(&text))),
        Some(Err(_)) => {
            print_note(
                "The scenario's text cannot be edited in place, so it is printed as JSON, without its comments.",
            );
            print_json(edited.value())
        }
        None => print_json(&standardized(edited.value())),
    }
}

/// Escapes terminal control characters in JSON text, without changing its value.
pub(crate) fn escape_json(json: &str) -> String {
    let escape = |character: char| match character {
        '\n' | '\r' | '\t' => character.to_string(),
        _ if is_unsafe_character(character) => format!("\\u{:04x}", u32::from(character)),
        _ => character.to_string(),
    };
    json.chars().map(escape).collect()
}

fn output_error(reason: &str) -> Issues {
    Issue::whole(format!("cannot write the output: {reason}")).into()
}

/// Prints issues on standard error, one per line.
pub(crate) fn print_issues(issues: &Issues) {
    print_note(&format_issues(issues));
}

/// The text that [`print_issues`] prints.
pub(crate) fn format_issues(issues: &Issues) -> String {
    let lines = issues.0.iter().map(|issue| sanitize_line(&issue.to_string()));
    lines.collect::<Vec<_>>().join("\n")
}

/// The advice that is printed for a truncated run.
pub(crate) const RAISE_LIMITS_ADVICE: &str =
    "Raise --max-memory or --max-events, or shorten the scenario's `duration`.";

/// Prints a note on standard error.
pub(crate) fn print_note(text: &str) {
    if embedded::with_streams(|streams| streams.captured_output.notes.push(sanitize(text)))
        .is_some()
    {
        return;
    }
    // A failure to write to standard error cannot be reported.
    let _ = writeln!(io::stderr(), "{}", sanitize(text));
}

/// Replaces characters that could control a terminal or spoof output with U+FFFD. Line breaks are kept.
pub(crate) fn sanitize(text: &str) -> String {
    text.replace(|character: char| character != '\n' && is_unsafe_character(character), "\u{fffd}")
}

/// Like [`sanitize`], but also replaces line breaks. Used for titles and names.
pub(crate) fn sanitize_line(text: &str) -> String {
    text.replace(is_unsafe_character, "\u{fffd}")
}

/// True for control characters, bidirectional text marks and line separators.
fn is_unsafe_character(character: char) -> bool {
    match character {
        ' '..='~' => false,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
            true
        }
        _ => character.is_control(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terminal_control_characters_are_replaced() {
        let title = "a\u{1b}[2J\nb\u{202e}c\u{2066}\u{200f}\u{2028}\u{85}\u{7f}";
        let expected = format!("a{0}[2J\nb{0}c{0}{0}{0}{0}{0}", '\u{fffd}');
        assert_eq!(sanitize(title), expected);
        assert_eq!(sanitize_line(title), expected.replace('\n', "\u{fffd}"));
        assert_eq!(sanitize_line("caf\u{e9} \u{5e9}\u{5dc}"), "caf\u{e9} \u{5e9}\u{5dc}");
    }

    #[test]
    fn escaped_json_is_the_same_value() {
        let value = serde_json::json!({ "title": "a\u{202e}b\u{9b}\n" });
        let text = escape_json(&value.to_string());
        assert_eq!(text, "{\"title\":\"a\\u202eb\\u009b\\n\"}");
        let parsed_value: serde_json::Value = serde_json::from_str(&text).unwrap();
        assert_eq!(parsed_value, value);
    }
}
