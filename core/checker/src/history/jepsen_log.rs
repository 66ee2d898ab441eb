//! Parses the operation lines of a jepsen.log.
//!
//! ```text
//! INFO  jepsen.util - 0   :invoke :read   nil
//! 2026-01-28 20:06:12,345 INFO  jepsen.util - 0   :ok     :read   3
//! INFO  jepsen.util - 4   :info   :cas    :timed-out
//! INFO  jepsen.util - 5   :fail   :cas    [1 2]   [:temporarily-unavailable "not a leader"]
//! ```
//!
//! An operation line has a process, a type (`:invoke`, `:ok`, `:fail` or `:info`), a function, a value and an optional free-text error. Other lines
//! are ignored. Operations are ordered by line, because the timestamps are too coarse. Source: jepsen.util/log-op.

use netsplit_base::params::Issue;

use super::edn::{self, Reader};
use super::error::error_at_line;
use super::fields::{Field, Fields};
use super::form::Form;
use super::options::ReadOptions;

/// The event types that mark an operation line.
const EVENT_TYPES: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];

/// True if the text has an operation line.
pub(super) fn has_operation_line(text: &str) -> bool {
    text.lines().any(|line| split_operation_line(line).is_some())
}

/// Parses the log, and converts each operation line with `convert`.
pub(super) fn entries<'o, T>(
    text: &str,
    options: &'o ReadOptions,
    convert: fn(Fields<'o>) -> Result<Option<T>, Issue>,
) -> Result<Vec<T>, Issue> {
    let mut entries = Vec::new();
    for (index, line) in text.lines().enumerate() {
        if let Some((process, rest)) = split_operation_line(line)
            && !process.starts_with(':')
        {
            entries.extend(convert(parse_fields(index as u32 + 1, process, rest, options)?)?);
        }
    }
    Ok(entries)
}

/// Splits an operation line into its process and the rest, which starts with the event type.
fn split_operation_line(line: &str) -> Option<(&str, &str)> {
    let mut process = "";
    for word in line.split_whitespace() {
        if EVENT_TYPES.contains(&word) && is_process(process) {
            let offset = word.as_ptr() as usize - line.as_ptr() as usize;
            return Some((process, &line[offset..]));
        }
        process = word;
    }
    None
}

fn is_process(word: &str) -> bool {
    word == ":nemesis" || (!word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit()))
}

fn parse_fields<'o>(
    line: u32,
    process: &str,
    rest: &str,
    options: &'o ReadOptions,
) -> Result<Fields<'o>, Issue> {
    if options.read_value.is_some() {
        let problem = "--read-value needs a JSON or EDN history, because jepsen.log lines have no named fields";
        return Err(error_at_line(line, problem));
    }
    let mut reader = Reader::at_line(rest, line);
    let mut fields = Fields::new(line, options);
    fields.set(Field::Process, Some(Form::Text(process.to_owned())))?;
    let kind = reader.next_form()?;
    let may_have_error = matches!(kind.as_ref().and_then(Form::name), Some("fail" | "info"));
    fields.set(Field::Type, kind)?;
    fields.set(Field::Function, reader.next_form()?)?;
    let value_text = reader.rest();
    match reader.next_form() {
        Ok(value) => {
            fields.set(Field::Value, value)?;
            fields.set(Field::Error, parse_error_field(reader.rest()))?;
        }
        // An unparsable exception may replace the value.
        Err(_) if may_have_error => fields.set(Field::Error, parse_error_field(value_text))?,
        Err(issue) => return Err(issue),
    }
    Ok(fields)
}

/// Parses an error as EDN, or else keeps it as a string.
fn parse_error_field(text: &str) -> Option<Form> {
    let text = text.trim();
    let form = edn::parse_single_form(text).ok().flatten();
    let as_text = || (!text.is_empty()).then(|| Form::Text(text.to_owned()));
    form.or_else(as_text)
}
