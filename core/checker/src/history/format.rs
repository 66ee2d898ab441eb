//! Detects the format of a history file and parses it.

use netsplit_base::params::{Issue, shorten};

use super::entry::Entry;
use super::error::error_at_line;
use super::event::HistoryEvent;
use super::fields::Fields;
use super::keys::{self, Keys};
use super::operation::{History, WriteOrder};
use super::options::ReadOptions;
use super::{edn_maps, jepsen_log, json, pairing};

/// Maximum size of a history file in bytes, which bounds memory use.
pub const LARGEST: usize = 100_000_000;

/// A parsed history, with the properties detected while parsing.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReadHistory {
    /// The parsed operation history.
    pub history: History,
    /// Where the file stores each operation's key; never [`Keys::Detect`].
    pub keys: Keys,
    /// True if some operation's argument is a list of lists, which suggests a history of transactions.
    pub has_nested_lists: bool,
}

/// Reads a history with the default options.
///
/// # Errors
/// Returns the first parse error, with its line.
pub fn read(bytes: &[u8]) -> Result<History, Issue> {
    read_with(bytes, &ReadOptions::default()).map(|parsed| parsed.history)
}

/// Reads a history with options.
///
/// # Errors
/// Returns the first parse error, with its line.
pub fn read_with(bytes: &[u8], options: &ReadOptions) -> Result<ReadHistory, Issue> {
    let text = decode_text(bytes)?;
    let entries = match detect_format(text)? {
        Format::Json => json::entries(text, options, Entry::parse)?,
        Format::EdnMaps => edn_maps::parse_entries(text, options, Entry::parse)?,
        Format::JepsenLog => jepsen_log::entries(text, options, Entry::parse)?,
    };
    build_history(entries, options)
}

/// Parses the history's `end-to-end` events (client requests). If it has none, parses its store operations.
pub(crate) fn read_sessions(bytes: &[u8], options: &ReadOptions) -> Result<ReadHistory, Issue> {
    let events = optional_field_values(bytes, "end-to-end", Fields::parse_end_to_end)?;
    if events.is_empty() {
        return read_with(bytes, options);
    }
    build_history(events.into_iter().map(Entry::Event).collect(), options)
}

/// The order of writes that a history declares.
pub(crate) fn read_write_order(bytes: &[u8]) -> Result<WriteOrder, Issue> {
    let declared_orders = optional_field_values(bytes, "write-order", Fields::parse_write_order)?;
    Ok(declared_orders.first().copied().unwrap_or(WriteOrder::Causal))
}

/// Collects the values of an optional field. Skips parsing if the field's name never occurs in the text.
fn optional_field_values<T>(
    bytes: &[u8],
    field: &str,
    convert: fn(Fields<'static>) -> Result<Option<T>, Issue>,
) -> Result<Vec<T>, Issue> {
    let text = decode_text(bytes)?;
    if !text.contains(field) || matches!(detect_format(text)?, Format::JepsenLog) {
        return Ok(Vec::new());
    }
    parse_events(bytes, convert)
}

/// Parser options for workload histories, whose checkers extract keys and values themselves.
static WORKLOAD_OPTIONS: ReadOptions = ReadOptions { keys: Keys::Detect, read_value: None };

/// Parses a history, and converts the fields of each event with `convert`.
///
/// # Errors
/// Returns the first parse error, with its line.
pub(super) fn parse_events<T>(
    bytes: &[u8],
    convert: fn(Fields<'static>) -> Result<Option<T>, Issue>,
) -> Result<Vec<T>, Issue> {
    let text = decode_text(bytes)?;
    match detect_format(text)? {
        Format::Json => json::entries(text, &WORKLOAD_OPTIONS, convert),
        Format::EdnMaps => edn_maps::parse_entries(text, &WORKLOAD_OPTIONS, convert),
        Format::JepsenLog => jepsen_log::entries(text, &WORKLOAD_OPTIONS, convert),
    }
}

fn build_history(entries: Vec<Entry>, options: &ReadOptions) -> Result<ReadHistory, Issue> {
    let mut events = Vec::new();
    let mut records = Vec::new();
    for entry in entries {
        let (line, is_mixed) = match &entry {
            Entry::Event(event) => (event.line, !records.is_empty()),
            Entry::Record(record) => (record.invocation.line, !events.is_empty()),
        };
        if is_mixed {
            let problem = "the history mixes two formats; use either separate invocation and completion events, or one record per operation";
            return Err(error_at_line(line, problem));
        }
        match entry {
            Entry::Event(event) => events.push(event),
            Entry::Record(record) => records.push(record),
        }
    }
    if let Some(first_record) = records.first() {
        let keys = keys::record_key_location(first_record.invocation.line, options.keys)?;
        if keys == Keys::None {
            for record in &mut records {
                record.invocation.key = None;
            }
        }
        let history = pairing::history_of_records(records)?;
        return Ok(ReadHistory { history, keys, has_nested_lists: false });
    }
    if events.is_empty() {
        return Err(Issue::whole(
            "the history has no operations; it needs at least one invocation",
        ));
    }
    let keys = keys::assign_keys(&mut events, options.keys)?;
    let has_nested_lists = events.iter().any(HistoryEvent::has_nested_argument);
    let history = pairing::history_of_events(events)?;
    Ok(ReadHistory { history, keys, has_nested_lists })
}

/// The magic numbers of binary file formats, each with the format's name.
const BINARY_SIGNATURES: [(&[u8], &str); 8] = [
    (b"\x1f\x8b", "a gzip file"),
    (b"\x28\xb5\x2f\xfd", "a Zstandard file"),
    (b"\xfd7zXZ\0", "an xz file"),
    (b"BZh", "a bzip2 file"),
    (b"PK\x03\x04", "a ZIP archive"),
    (b"JEPSEN", "a binary Jepsen test file"),
    (b"\xff\xfe", "UTF-16 text"),
    (b"\xfe\xff", "UTF-16 text"),
];

fn decode_text(bytes: &[u8]) -> Result<&str, Issue> {
    if bytes.len() > LARGEST {
        return Err(Issue::whole(format!(
            "expected a history of at most {LARGEST} bytes, found {}",
            bytes.len()
        )));
    }
    if let Some((_, name)) =
        BINARY_SIGNATURES.iter().find(|(signature, _)| bytes.starts_with(signature))
    {
        return Err(error_at_line(1, format!("expected UTF-8 text, found {name}")));
    }
    let text = std::str::from_utf8(bytes).map_err(|problem| invalid_utf8_error(bytes, problem))?;
    Ok(text.strip_prefix('\u{feff}').unwrap_or(text))
}

/// The syntax of a history file.
#[derive(Clone, Copy)]
enum Format {
    Json,
    EdnMaps,
    JepsenLog,
}

/// Detects the format from the first characters after any whitespace and comments.
fn detect_format(text: &str) -> Result<Format, Issue> {
    let (line, start) = skip_leading_comments(text);
    let mut leading_chars = start.chars().filter(|c| !c.is_whitespace());
    match (leading_chars.next(), leading_chars.next(), leading_chars.next()) {
        (None, ..) => {
            Err(Issue::whole(format!("expected {EXPECTED_FORMATS}, found an empty history")))
        }
        (Some('{'), Some('"'), _) | (Some('['), Some('{'), Some('"')) => Ok(Format::Json),
        (Some('{' | '[' | '(' | '#' | '^'), ..) => Ok(Format::EdnMaps),
        _ if jepsen_log::has_operation_line(text) => Ok(Format::JepsenLog),
        _ => Err(error_at_line(
            line,
            format!(
                "expected {EXPECTED_FORMATS}, found \"{}\"",
                shorten(start.lines().next().unwrap_or_default())
            ),
        )),
    }
}

const EXPECTED_FORMATS: &str = "JSON objects, EDN operation maps or lines of a jepsen.log";

/// Skips leading blank lines and comments. Returns the next line's number and the remaining text.
fn skip_leading_comments(text: &str) -> (u32, &str) {
    let mut line = 1;
    let mut rest = text;
    loop {
        let (current_line, later_lines) = rest.split_once('\n').unwrap_or((rest, ""));
        let content = current_line.trim_start();
        if !content.is_empty() && !content.starts_with(';') || later_lines.is_empty() {
            let rest = rest.trim_start();
            return (line, if rest.starts_with(';') { "" } else { rest });
        }
        (line, rest) = (line + 1, later_lines);
    }
}

fn invalid_utf8_error(bytes: &[u8], problem: std::str::Utf8Error) -> Issue {
    let valid_lines = bytes[..problem.valid_up_to()].split(|byte| *byte == b'\n');
    error_at_line(valid_lines.count() as u32, "the history is not valid UTF-8 text")
}
