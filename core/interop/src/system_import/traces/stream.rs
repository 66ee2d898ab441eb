//! Reads JSON of any size through a small window.
//!
//! `serde_json` parses a string several times faster than a reader. So the caller walks the outer lists and objects, and
//! `serde_json` parses each small value inside them, such as a span, from the window.

use std::io::{self, Read};

use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::error::Category;

/// Minimum number of bytes by which the window advances.
const CHUNK_BYTES: usize = 256 * 1024;

/// Maximum number of bytes between two spans. It stops a gzip bomb early.
const MAX_BYTES_WITHOUT_SPAN: u64 = 16_000_000;

/// Maximum nesting of the lists and objects that the caller walks.
const MAX_DEPTH: u32 = 128;

/// A line and a column in bytes, both counted from 0.
#[derive(Clone, Copy, Default)]
struct Position(u64, u64);

impl Position {
    fn after(self, text: &str) -> Self {
        let mut lines = text.split('\n');
        let last_line_length = lines.next_back().unwrap_or_default().len() as u64;
        match lines.count() as u64 {
            0 => Self(self.0, self.1 + last_line_length),
            line_breaks => Self(self.0 + line_breaks, last_line_length),
        }
    }

    fn format_error(self, problem: &str) -> String {
        format!("line {}, column {}: {problem}", self.0 + 1, self.1)
    }
}

pub(super) struct JsonStream<R> {
    input: R,
    is_exhausted: bool,
    window: String,
    /// The position of the window in the file.
    window_start: Position,
    /// The number of bytes of the window that are consumed.
    offset: usize,
    /// The bytes after the window: the start of a number or character that may be incomplete.
    pending_bytes: Vec<u8>,
    /// The number of bytes that were read since the last span.
    bytes_since_span: u64,
    depth: u32,
}

impl<R: Read> JsonStream<R> {
    /// The input must be UTF-8.
    pub(super) fn new(input: R) -> Self {
        Self {
            input,
            is_exhausted: false,
            window: String::new(),
            window_start: Position::default(),
            offset: 0,
            pending_bytes: Vec::new(),
            bytes_since_span: 0,
            depth: 0,
        }
    }

    /// Drops the consumed text and reads more. The window at least doubles, so that a long value is parsed only a few times.
    fn refill_window(&mut self) -> Result<(), String> {
        if self.bytes_since_span > MAX_BYTES_WITHOUT_SPAN {
            return Err(format!(
                "expected a trace span, found {} MB of JSON without one; check that the file contains traces",
                MAX_BYTES_WITHOUT_SPAN / 1_000_000
            ));
        }
        self.window_start = self.position();
        self.window.drain(..std::mem::take(&mut self.offset));
        let chunk_size = CHUNK_BYTES.max(self.window.len() + self.pending_bytes.len());
        let mut chunk = self.input.by_ref().take(chunk_size as u64);
        let length = chunk.read_to_end(&mut self.pending_bytes);
        let length = length.map_err(|error| read_error(&error))?;
        self.bytes_since_span += length as u64;
        self.is_exhausted = length < chunk_size;
        let is_safe_boundary = |byte: &u8| {
            self.is_exhausted || (byte.is_ascii() && !b"0123456789.eE+-".contains(byte))
        };
        let end =
            (self.pending_bytes.iter().rposition(is_safe_boundary)).map_or(0, |last| last + 1);
        let text = str::from_utf8(&self.pending_bytes[..end]);
        self.window += text.map_err(|error| read_error(&io::Error::other(error)))?;
        self.pending_bytes.drain(..end);
        Ok(())
    }

    fn position(&self) -> Position {
        self.window_start.after(&self.window[..self.offset])
    }

    /// Call this after adding a span. Resets the count of bytes read since the last span, and adds the current position to any error.
    pub(super) fn finish_span(&mut self, result: Result<(), String>) -> Result<(), String> {
        self.bytes_since_span = (self.window.len() - self.offset) as u64;
        result.map_err(|problem| self.position().format_error(&problem))
    }

    /// The next byte that is not white space; `None` at the end of the file.
    pub(super) fn peek(&mut self) -> Result<Option<u8>, String> {
        loop {
            match self.window.as_bytes().get(self.offset) {
                Some(b' ' | b'\n' | b'\t' | b'\r') => self.offset += 1,
                None if !self.is_exhausted => self.refill_window()?,
                next => return Ok(next.copied()),
            }
        }
    }

    /// Consumes the next byte if it is `byte`.
    fn consume_if(&mut self, byte: u8) -> Result<bool, String> {
        let is_next = self.peek()? == Some(byte);
        self.offset += usize::from(is_next);
        Ok(is_next)
    }

    /// Builds the error for an unexpected next character.
    pub(super) fn unexpected_char_error(&self, expected: &str) -> String {
        let Position(line, column) = self.position();
        match self.window[self.offset..].chars().next() {
            Some(found) => Position(line, column + 1)
                .format_error(&format!("expected {expected}, found {found:?}")),
            None => self.truncation_error(),
        }
    }

    fn truncation_error(&self) -> String {
        let end = self.window_start.after(&self.window);
        end.format_error("expected more JSON, found the end of the file; the file is truncated, so export it again")
    }

    /// Parses the next value as a whole.
    pub(super) fn read_value<T: DeserializeOwned>(&mut self) -> Result<T, String> {
        self.parse()?
    }

    /// Like [`Self::read_value`], but skips a value of another type and keeps the first such error in `mismatch`.
    pub(super) fn read_value_or_default<T: DeserializeOwned + Default>(
        &mut self,
        mismatch: &mut Option<String>,
    ) -> Result<T, String> {
        self.parse()?.or_else(|problem| {
            mismatch.get_or_insert(problem);
            self.read_value::<IgnoredAny>().map(|_| T::default())
        })
    }

    /// Parses the next value. The inner error means that the JSON has a type other than `T`; the value is then not consumed.
    fn parse<T: DeserializeOwned>(&mut self) -> Result<Result<T, String>, String> {
        loop {
            let rest = &self.window[self.offset..];
            let mut values = serde_json::Deserializer::from_str(rest).into_iter();
            match values.next() {
                Some(Ok(value)) => {
                    self.offset += values.byte_offset();
                    return Ok(Ok(value));
                }
                Some(Err(error)) if error.is_data() => return Ok(Err(self.describe_error(&error))),
                Some(Err(error)) if !error.is_eof() => {
                    let Some(repaired) = without_lone_surrogates(rest) else {
                        return Err(self.describe_error(&error));
                    };
                    self.window.replace_range(self.offset.., &repaired);
                }
                _ if self.is_exhausted => return Err(self.truncation_error()),
                _ => self.refill_window()?,
            }
        }
    }

    fn describe_error(&self, error: &serde_json::Error) -> String {
        let line = error.line();
        let column = error.column();
        let text = error.to_string();
        let cause = text.strip_suffix(&format!(" at line {line} column {column}"));
        let mut cause: String = cause.unwrap_or(&text).chars().take(200).collect();
        if error.classify() == Category::Syntax {
            cause = format!("expected JSON, found a syntax error ({cause})");
        }
        let start = self.position();
        let position = match line as u64 {
            0 | 1 => Position(start.0, start.1 + column as u64),
            line => Position(start.0 + line - 1, column as u64),
        };
        position.format_error(&cause)
    }

    /// Calls `element` for each element of a list; the callback must consume the element. `null` counts as an empty list.
    pub(super) fn for_each_element(
        &mut self,
        expected: &str,
        element: impl FnMut(&mut Self) -> Result<(), String>,
    ) -> Result<(), String> {
        match self.peek()? {
            Some(b'[') => self.read_bracketed_items(b']', element),
            Some(b'n') => self.read_value::<IgnoredAny>().map(drop),
            _ => Err(self.unexpected_char_error(expected)),
        }
    }

    /// Calls `entry` with each key of the object that starts at the next byte. The callback must consume the key's value.
    pub(super) fn for_each_entry<K: DeserializeOwned>(
        &mut self,
        mut entry: impl FnMut(&mut Self, K) -> Result<(), String>,
    ) -> Result<(), String> {
        self.read_bracketed_items(b'}', |json| {
            if json.peek()? != Some(b'"') {
                return Err(json.unexpected_char_error("a JSON key in double quotes"));
            }
            let key = json.read_value()?;
            if !json.consume_if(b':')? {
                return Err(json.unexpected_char_error("':' after a JSON key"));
            }
            entry(json, key)
        })
    }

    /// Consumes an opening bracket, items with commas between them, and the bracket `close`.
    fn read_bracketed_items(
        &mut self,
        close: u8,
        mut item: impl FnMut(&mut Self) -> Result<(), String>,
    ) -> Result<(), String> {
        if self.depth == MAX_DEPTH {
            return Err(
                self.unexpected_char_error(&format!("JSON nested at most {MAX_DEPTH} deep"))
            );
        }
        (self.offset, self.depth) = (self.offset + 1, self.depth + 1);
        let mut is_first = true;
        while !self.consume_if(close)? {
            if !is_first && !self.consume_if(b',')? {
                let expected = format!("',' or '{}' after a JSON value", char::from(close));
                return Err(self.unexpected_char_error(&expected));
            }
            item(self)?;
            is_first = false;
        }
        self.depth -= 1;
        Ok(())
    }
}

/// Replaces each unpaired surrogate escape in JSON text with U+FFFD. Returns `None` if there are none. Tracers produce such escapes when they truncate
/// UTF-16 text, and `serde_json` rejects them. A high surrogate at the end of the text is kept, because its pair may follow.
fn without_lone_surrogates(text: &str) -> Option<String> {
    const ESCAPE_LENGTH: usize = r"\u0000".len();
    let code_unit_at = |offset: usize| {
        let digits = text.get(offset..offset + ESCAPE_LENGTH)?.strip_prefix(r"\u")?;
        u16::from_str_radix(digits, 16).ok()
    };
    let mut repaired = None::<String>;
    let mut resume_at = 0;
    for (index, _) in text.match_indices('\\') {
        if index < resume_at {
            continue;
        }
        resume_at = index + 2;
        let may_continue = || {
            let rest = &text[index + ESCAPE_LENGTH..];
            rest.len() < ESCAPE_LENGTH && (rest.starts_with(r"\u") || r"\u".starts_with(rest))
        };
        match (code_unit_at(index), code_unit_at(index + ESCAPE_LENGTH)) {
            (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => resume_at = index + 2 * ESCAPE_LENGTH,
            (Some(0xd800..=0xdbff), _) if may_continue() => {}
            (Some(0xd800..=0xdfff), _) => {
                let repaired = repaired.get_or_insert_with(|| text.to_owned());
                repaired.replace_range(index..index + ESCAPE_LENGTH, r"\ufffd");
            }
            _ => {}
        }
    }
    repaired
}

/// The message for an error in reading or decompressing a file.
pub(crate) fn read_error(error: &io::Error) -> String {
    let cause = error.to_string();
    if cause.starts_with("expected ") {
        return cause;
    }
    format!("expected a complete file, found a damaged or truncated one ({cause})")
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    fn parse_elements(text: &str) -> Result<Vec<Value>, String> {
        let mut elements = Vec::new();
        let element =
            |json: &mut JsonStream<_>| json.read_value().map(|value| elements.push(value));
        JsonStream::new(text.as_bytes()).for_each_element("a list", element)?;
        Ok(elements)
    }

    #[test]
    fn the_window_may_end_inside_any_token() {
        let tokens = r#"-12.5e+3, true, null, "é🙂\u00e9\"", {"a": [1.5, false]}, 7]"#;
        for split_offset in 0..tokens.len() {
            let text = format!("[{}{tokens}", " ".repeat(CHUNK_BYTES - 1 - split_offset));
            let expected: Vec<Value> = serde_json::from_str(&text).unwrap();
            assert_eq!(parse_elements(&text), Ok(expected), "{split_offset}");
        }
    }

    #[test]
    fn an_unpaired_surrogate_becomes_a_replacement_character() {
        let tokens = r#""a\ud83d", "\ude42\ud83d\n", "\\ud83d", "\ud83d\ud83d\ude42"]"#;
        let expected = ["a\u{fffd}", "\u{fffd}\u{fffd}\n", r"\ud83d", "\u{fffd}🙂"];
        for split_offset in 0..tokens.len() {
            let text = format!("[{}{tokens}", " ".repeat(CHUNK_BYTES - 1 - split_offset));
            assert_eq!(parse_elements(&text).unwrap(), expected, "{split_offset}");
        }
    }

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn an_error_has_the_position_that_serde_json_gives() {
        for filler in ["1,\n", "1, "] {
            for end in ["1 2]", "{\"a\": ?}]", "{\n \"a\" 1}]", "1,]", "{\"a\""] {
                let text = format!("[{}{end}", filler.repeat(CHUNK_BYTES / 2));
                let error = serde_json::from_str::<Value>(&text).unwrap_err();
                let expected_prefix =
                    format!("line {}, column {}: expected", error.line(), error.column());
                let problem = parse_elements(&text).unwrap_err();
                assert!(problem.starts_with(&expected_prefix), "{problem}, not {expected_prefix}");
            }
        }
    }
}
