//! Parses JSON histories: a sequence of objects, usually one per line, or one array.
//!
//! ```text
//! {"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 3, "time": 120}
//! {"process": 0, "type": "ok",     "f": "write", "key": "x", "value": 3, "time": 250}
//! ```
//!
//! | field | meaning | allowed |
//! |---|---|---|
//! | `process` | the client: does one thing at a time | a number or a text; lines of `"nemesis"` are ignored |
//! | `type` | invocation or completion | `invoke`; `ok`: it happened; `fail`: it did not; `info`: indeterminate |
//! | `f` | the operation | `read` or `get`, `write` or `put`, `cas`, `append` |
//! | `key` | of which register, optional | anything; without it there is one register, or `value` holds the key too (see `keys`) |
//! | `value` | written, appended, or returned by an `ok` read; of a `cas` the pair expected, new | anything; `null` is nil |
//! | `time` | moment, optional: counts if every line has it | nanoseconds, a whole number |
//! | `index` | place in the order, optional: counts if every line has it, and before `time` | a whole number, each once |
//! | `error` | reason of a failure, optional | anything; see `completion` |
//!
//! Other fields are ignored. The `record` module handles records of whole operations. Numbers are compared exactly, as decimals of any length. JSON
//! has only one number type, so `1`, `1.0` and `10e-1` are equal.

use std::fmt;

use netsplit_base::params::{Issue, shorten};
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::error::error_at_line;
use super::fields::Fields;
use super::form::Form;
use super::number::Decimal;
use super::options::ReadOptions;

/// The maximum nesting depth, as in the EDN parser.
const MAX_DEPTH: u32 = 64;

/// Parses the text, and converts each object with `convert`.
pub(super) fn entries<'o, T>(
    text: &str,
    options: &'o ReadOptions,
    convert: fn(Fields<'o>) -> Result<Option<T>, Issue>,
) -> Result<Vec<T>, Issue> {
    let objects =
        if text.trim_start().starts_with('[') { split_array(text)? } else { split_stream(text)? };
    let mut line_counter = LineCounter { text, offset: 0, line: 1 };
    let mut entries = Vec::new();
    for object in objects {
        let line = line_counter.line_of(object.get());
        entries.extend(convert(parse_fields(line, object.get(), options)?)?);
    }
    Ok(entries)
}

fn split_array(text: &str) -> Result<Vec<&RawValue>, Issue> {
    serde_json::from_str(text).map_err(|error| {
        let line = error.line() as u32;
        let found = text.lines().nth(error.line().saturating_sub(1));
        syntax_error(line, found.unwrap_or_default(), "a complete JSON array", &error)
    })
}

/// Splits concatenated JSON values.
fn split_stream(text: &str) -> Result<Vec<&RawValue>, Issue> {
    let mut values = serde_json::Deserializer::from_str(text).into_iter();
    let mut raw_values = Vec::new();
    loop {
        let offset = values.byte_offset();
        match values.next() {
            None => return Ok(raw_values),
            Some(Ok(value)) => raw_values.push(value),
            Some(Err(error)) => {
                let value_start = text.len() - text[offset..].trim_start().len();
                let mut line_counter = LineCounter { text, offset: 0, line: 1 };
                let line = line_counter.line_at(value_start);
                let found = text[value_start..].lines().next().unwrap_or_default();
                return Err(syntax_error(line, found, "a complete JSON object", &error));
            }
        }
    }
}

/// Maps byte offsets to line numbers. Offsets must be queried in ascending order.
struct LineCounter<'a> {
    text: &'a str,
    offset: usize,
    line: u32,
}

impl LineCounter<'_> {
    /// The line on which a part of the text begins.
    fn line_of(&mut self, part: &str) -> u32 {
        self.line_at(part.as_ptr() as usize - self.text.as_ptr() as usize)
    }

    fn line_at(&mut self, offset: usize) -> u32 {
        let skipped_bytes = &self.text.as_bytes()[self.offset..offset];
        self.line += skipped_bytes.split(|byte| *byte == b'\n').count() as u32 - 1;
        self.offset = offset;
        self.line
    }
}

fn syntax_error(line: u32, found: &str, expected: &str, error: &serde_json::Error) -> Issue {
    let error = error.to_string();
    let reason = error.split(" at line ").next().unwrap_or_default();
    error_at_line(
        line,
        format!("expected {expected}, found \"{}\" ({reason})", shorten(found.trim())),
    )
}

fn parse_fields<'o>(line: u32, text: &str, options: &'o ReadOptions) -> Result<Fields<'o>, Issue> {
    let to_issue = |error| syntax_error(line, text, "a JSON object", &error);
    let object: RawObject<'_> = serde_json::from_str(text).map_err(to_issue)?;
    let mut fields = Fields::new(line, options);
    for (name, value) in object.0 {
        if fields.is_recognised(&name) {
            fields.set_by_name(&name, parse_form(line, value.get())?)?;
        }
    }
    Ok(fields)
}

/// A JSON object with unparsed values, in source order.
struct RawObject<'a>(Vec<(String, &'a RawValue)>);

impl<'de> Deserialize<'de> for RawObject<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ObjectVisitor)
    }
}

struct ObjectVisitor;

impl<'de> Visitor<'de> for ObjectVisitor {
    type Value = RawObject<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<RawObject<'de>, A::Error> {
        let mut fields = Vec::new();
        while let Some(field) = map.next_entry()? {
            fields.push(field);
        }
        Ok(RawObject(fields))
    }
}

/// Converts valid JSON text to a [`Form`].
fn parse_form(line: u32, text: &str) -> Result<Form, Issue> {
    Reader { line, rest: text }.parse_value(0)
}

/// A single-pass JSON parser. It keeps the digits of numbers, which `f64` and `i64` could round.
struct Reader<'a> {
    line: u32,
    rest: &'a str,
}

impl<'a> Reader<'a> {
    fn parse_value(&mut self, depth: u32) -> Result<Form, Issue> {
        if depth > MAX_DEPTH {
            let problem = format!("the JSON is nested more than {MAX_DEPTH} levels deep");
            return Err(error_at_line(self.line, problem));
        }
        match self.peek_after_whitespace() {
            Some(b'[') => self.parse_array(depth),
            Some(b'{') => self.parse_object(depth),
            Some(b'"') => self.parse_string().map(Form::Text),
            Some(b'n') => {
                self.take_token();
                Ok(Form::Nil)
            }
            Some(b't' | b'f') => Ok(Form::Literal(self.take_token().to_owned())),
            _ => parse_number(self.line, self.take_token()),
        }
    }

    fn parse_array(&mut self, depth: u32) -> Result<Form, Issue> {
        let mut items = Vec::new();
        while self.advance_to_item(b']') {
            items.push(self.parse_value(depth + 1)?);
        }
        Ok(Form::List(items))
    }

    fn parse_object(&mut self, depth: u32) -> Result<Form, Issue> {
        let mut pairs = Vec::new();
        while self.advance_to_item(b'}') {
            let name = Form::Text(self.parse_string()?);
            self.peek_after_whitespace();
            self.take(":".len());
            pairs.push((name, self.parse_value(depth + 1)?));
        }
        Form::map(pairs).map_err(|name| duplicate_key_error(self.line, &name))
    }

    /// Consumes an opening bracket or a comma. At the end of the collection, consumes the closing bracket and returns false.
    fn advance_to_item(&mut self, closing_bracket: u8) -> bool {
        let is_closed = self.peek_after_whitespace() == Some(closing_bracket);
        self.take(1);
        if !is_closed && self.peek_after_whitespace() == Some(closing_bracket) {
            self.take(1);
            return false;
        }
        !is_closed
    }

    /// Skips whitespace and returns the next byte without consuming it.
    fn peek_after_whitespace(&mut self) -> Option<u8> {
        self.rest = self.rest.trim_ascii_start();
        self.rest.as_bytes().first().copied()
    }

    fn take(&mut self, length: usize) -> &'a str {
        let (prefix, rest) = self.rest.split_at(length.min(self.rest.len()));
        self.rest = rest;
        prefix
    }

    /// Consumes a number or a literal such as `null`.
    fn take_token(&mut self) -> &'a str {
        let is_delimiter =
            |byte: u8| matches!(byte, b',' | b']' | b'}') || byte.is_ascii_whitespace();
        let length = self.rest.bytes().position(is_delimiter);
        self.take(length.unwrap_or(self.rest.len()))
    }

    /// Consumes a quoted string.
    fn parse_string(&mut self) -> Result<String, Issue> {
        let mut is_escaped = false;
        let is_closing_quote = |byte: u8| {
            let is_end = byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            is_end
        };
        let length = self.rest.bytes().skip(1).position(is_closing_quote);
        let text = self.take(length.map_or(self.rest.len(), |length| length + 2));
        serde_json::from_str(text)
            .map_err(|error| syntax_error(self.line, text, "a JSON value", &error))
    }
}

fn parse_number(line: u32, text: &str) -> Result<Form, Issue> {
    if let Ok(integer) = text.parse() {
        return Ok(Form::Int(integer));
    }
    let number = Decimal::parse(text).map(|number| Form::number(number.to_string()));
    number.ok_or_else(|| {
        let problem = format!("the exponent of the number {} is too large", shorten(text));
        error_at_line(line, problem)
    })
}

fn duplicate_key_error(line: u32, name: &Form) -> Issue {
    let name = shorten(&name.to_string());
    error_at_line(line, format!("the key {name} appears twice in one JSON object; remove one"))
}

/// Parses text that contains exactly one JSON value.
pub(super) fn parse_single_form(text: &str) -> Option<Form> {
    let value: &RawValue = serde_json::from_str(text).ok()?;
    parse_form(1, value.get()).ok()
}
