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
//! Other fields are ignored. Records of whole operations are in `record`. Numbers are compared exactly, as decimals of any length;
//! JSON has one kind of number, so `1`, `1.0` and `10e-1` are equal.

use std::fmt;

use netsplit_base::params::{Issue, shorten};
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::error::at_line;
use super::fields::Fields;
use super::form::Form;
use super::number::Decimal;
use super::options::ReadOptions;

/// Deeper nesting of a value is refused, as in EDN.
const DEEPEST: u32 = 64;

/// Parses the text, and converts each object with `of`.
pub(super) fn entries<'o, T>(
    text: &str,
    options: &'o ReadOptions,
    of: fn(Fields<'o>) -> Result<Option<T>, Issue>,
) -> Result<Vec<T>, Issue> {
    let objects = if text.trim_start().starts_with('[') {
        array(text)?
    } else {
        stream(text)?
    };
    let mut lines = Lines {
        text,
        at: 0,
        line: 1,
    };
    let mut entries = Vec::new();
    for object in objects {
        let line = lines.line_of(object.get());
        entries.extend(of(fields(line, object.get(), options)?)?);
    }
    Ok(entries)
}

fn array(text: &str) -> Result<Vec<&RawValue>, Issue> {
    serde_json::from_str(text).map_err(|error| {
        let line = error.line() as u32;
        let found = text.lines().nth(error.line().saturating_sub(1));
        refused(
            line,
            found.unwrap_or_default(),
            "a complete JSON array",
            &error,
        )
    })
}

/// All values of a text, one after another.
fn stream(text: &str) -> Result<Vec<&RawValue>, Issue> {
    let mut values = serde_json::Deserializer::from_str(text).into_iter();
    let mut read = Vec::new();
    loop {
        let at = values.byte_offset();
        match values.next() {
            None => return Ok(read),
            Some(Ok(value)) => read.push(value),
            Some(Err(error)) => {
                let begin = text.len() - text[at..].trim_start().len();
                let mut lines = Lines {
                    text,
                    at: 0,
                    line: 1,
                };
                let line = lines.line_at(begin);
                let found = text[begin..].lines().next().unwrap_or_default();
                return Err(refused(line, found, "a complete JSON object", &error));
            }
        }
    }
}

/// Counts the lines of a text; positions must be asked for in ascending order.
struct Lines<'a> {
    text: &'a str,
    at: usize,
    line: u32,
}

impl Lines<'_> {
    /// The line on which a part of the text begins.
    fn line_of(&mut self, part: &str) -> u32 {
        self.line_at(part.as_ptr() as usize - self.text.as_ptr() as usize)
    }

    fn line_at(&mut self, offset: usize) -> u32 {
        let between = &self.text.as_bytes()[self.at..offset];
        self.line += between.split(|byte| *byte == b'\n').count() as u32 - 1;
        self.at = offset;
        self.line
    }
}

fn refused(line: u32, found: &str, allowed: &str, error: &serde_json::Error) -> Issue {
    let error = error.to_string();
    let why = error.split(" at line ").next().unwrap_or_default();
    at_line(
        line,
        format!(
            "expected {allowed}, found \"{}\" ({why})",
            shorten(found.trim())
        ),
    )
}

fn fields<'o>(line: u32, text: &str, options: &'o ReadOptions) -> Result<Fields<'o>, Issue> {
    let wrong = |error| refused(line, text, "a JSON object", &error);
    let object: Object<'_> = serde_json::from_str(text).map_err(wrong)?;
    let mut fields = Fields::new(line, options);
    for (name, value) in object.0 {
        if fields.has(&name) {
            fields.put(&name, form(line, value.get())?)?;
        }
    }
    Ok(fields)
}

/// An object whose values are not read yet, with its fields in the order of the text.
struct Object<'a>(Vec<(String, &'a RawValue)>);

impl<'de> Deserialize<'de> for Object<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ObjectVisitor)
    }
}

struct ObjectVisitor;

impl<'de> Visitor<'de> for ObjectVisitor {
    type Value = Object<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Object<'de>, A::Error> {
        let mut fields = Vec::new();
        while let Some(field) = map.next_entry()? {
            fields.push(field);
        }
        Ok(Object(fields))
    }
}

/// The form of a value whose text is known to be JSON.
fn form(line: u32, text: &str) -> Result<Form, Issue> {
    Reader { line, rest: text }.form(0)
}

/// Reads the form of a value in one pass. Numbers are read from their text, since floats and 64 bits would round them.
struct Reader<'a> {
    line: u32,
    rest: &'a str,
}

impl<'a> Reader<'a> {
    fn form(&mut self, depth: u32) -> Result<Form, Issue> {
        if depth > DEEPEST {
            let problem = format!("the JSON is nested more than {DEEPEST} levels deep");
            return Err(at_line(self.line, problem));
        }
        match self.next() {
            Some(b'[') => self.list(depth),
            Some(b'{') => self.object(depth),
            Some(b'"') => self.text().map(Form::Text),
            Some(b'n') => {
                self.word();
                Ok(Form::Nil)
            }
            Some(b't' | b'f') => Ok(Form::Literal(self.word().to_owned())),
            _ => number(self.line, self.word()),
        }
    }

    fn list(&mut self, depth: u32) -> Result<Form, Issue> {
        let mut items = Vec::new();
        while self.goes_on(b']') {
            items.push(self.form(depth + 1)?);
        }
        Ok(Form::List(items))
    }

    fn object(&mut self, depth: u32) -> Result<Form, Issue> {
        let mut pairs = Vec::new();
        while self.goes_on(b'}') {
            let name = Form::Text(self.text()?);
            self.next();
            self.take(":".len());
            pairs.push((name, self.form(depth + 1)?));
        }
        Form::map(pairs).map_err(|name| twice(self.line, &name))
    }

    /// Consumes an opening bracket or a comma. At the end of the collection, consumes the closing bracket and returns false.
    fn goes_on(&mut self, end: u8) -> bool {
        let is_over = self.next() == Some(end);
        self.take(1);
        if !is_over && self.next() == Some(end) {
            self.take(1);
            return false;
        }
        !is_over
    }

    /// The first byte after white space.
    fn next(&mut self) -> Option<u8> {
        self.rest = self.rest.trim_ascii_start();
        self.rest.as_bytes().first().copied()
    }

    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length.min(self.rest.len()));
        self.rest = rest;
        taken
    }

    /// Takes a number, or a word such as `null`.
    fn word(&mut self) -> &'a str {
        let ends = |byte: u8| matches!(byte, b',' | b']' | b'}') || byte.is_ascii_whitespace();
        let length = self.rest.bytes().position(ends);
        self.take(length.unwrap_or(self.rest.len()))
    }

    /// Takes a text with its quotes.
    fn text(&mut self) -> Result<String, Issue> {
        let mut is_escaped = false;
        let ends = |byte: u8| {
            let ends = byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            ends
        };
        let length = self.rest.bytes().skip(1).position(ends);
        let text = self.take(length.map_or(self.rest.len(), |length| length + 2));
        serde_json::from_str(text).map_err(|error| refused(self.line, text, "a JSON value", &error))
    }
}

fn number(line: u32, text: &str) -> Result<Form, Issue> {
    if let Ok(whole) = text.parse() {
        return Ok(Form::Int(whole));
    }
    let number = Decimal::parse(text).map(|number| Form::number(number.to_string()));
    number.ok_or_else(|| {
        let problem = format!("the exponent of the number {} is too large", shorten(text));
        at_line(line, problem)
    })
}

fn twice(line: u32, name: &Form) -> Issue {
    let name = shorten(&name.to_string());
    at_line(
        line,
        format!("the key {name} appears twice in one JSON object; remove one"),
    )
}

/// The form of a text that is one JSON value.
pub(super) fn only_form(text: &str) -> Option<Form> {
    let value: &RawValue = serde_json::from_str(text).ok()?;
    form(1, value.get()).ok()
}
