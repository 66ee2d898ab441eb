//! The input, with a bounded prefix for format detection.

use std::io::{self, BufRead, Cursor, Read};

use netsplit_formats::input::InputError;

/// Maximum size of a line, of a table row, and of a format that is not streamed.
pub(super) const MAX_BYTES: usize = 2_000_000;

/// An input whose start has been read ahead.
pub(super) struct Input<'a> {
    /// The complete lines among the first [`MAX_BYTES`], without terminal colours.
    preview_text: String,
    /// The bytes that were read ahead.
    read_ahead_bytes: Vec<u8>,
    is_complete: bool,
    rest: &'a mut dyn BufRead,
}

impl<'a> Input<'a> {
    pub(super) fn open(rest: &'a mut dyn BufRead) -> Result<Self, InputError> {
        let mut prefix = Vec::new();
        let mut prefix_reader = Read::take(&mut *rest, MAX_BYTES as u64 + 1);
        prefix_reader.read_to_end(&mut prefix).map_err(|error| read_error(&error))?;
        let is_complete = prefix.len() <= MAX_BYTES;
        let end = if is_complete {
            prefix.len()
        } else {
            let last_newline = prefix.iter().rposition(|byte| *byte == b'\n');
            last_newline.ok_or_else(|| line_too_long_error(1))?
        };
        let head = str::from_utf8(&prefix[..end]).map_err(|error| {
            let offset = error.valid_up_to();
            format!("expected UTF-8 text, found invalid bytes at offset {offset}")
        })?;
        Ok(Self {
            preview_text: strip_ansi_escapes(head),
            read_ahead_bytes: prefix,
            is_complete,
            rest,
        })
    }

    pub(super) fn preview_text(&self) -> &str {
        &self.preview_text
    }

    /// The whole text, for a format that is not streamed.
    pub(super) fn whole_text(&self, format: &str) -> Result<&str, InputError> {
        if self.is_complete {
            return Ok(&self.preview_text);
        }
        Err(format!("the input is too large: at most {MAX_BYTES} bytes are allowed for {format}")
            .into())
    }

    /// A reader for the whole input, including the bytes that were read ahead.
    pub(super) fn into_reader(self) -> impl BufRead + 'a {
        Cursor::new(self.read_ahead_bytes).chain(self.rest)
    }

    /// Calls `visit` with the number and trimmed text of each non-blank line.
    pub(super) fn for_each_line(
        self,
        mut visit: impl FnMut(u64, &str) -> Result<(), InputError>,
    ) -> Result<(), InputError> {
        let mut reader = self.into_reader();
        let mut line = String::new();
        let mut line_number = 0;
        loop {
            line.clear();
            line_number += 1;
            let bytes_read = (&mut reader).take(MAX_BYTES as u64 + 1).read_line(&mut line);
            match bytes_read.map_err(|error| read_error(&error))? {
                0 => return Ok(()),
                length if length > MAX_BYTES => return Err(line_too_long_error(line_number)),
                _ if line.trim().is_empty() => {}
                _ => visit(line_number, line.trim())?,
            }
        }
    }
}

pub(super) fn line_too_long_error(line: u64) -> InputError {
    format!("line {line}: the line is too long: at most {MAX_BYTES} bytes are allowed").into()
}

pub(super) fn read_error(error: &io::Error) -> InputError {
    format!("cannot read the input: {error}").into()
}

/// Removes ANSI escape sequences, which remain in reports captured from a terminal.
fn strip_ansi_escapes(text: &str) -> String {
    let mut pieces = text.split("\u{1b}[");
    let leading_text = pieces.next();
    let rest = pieces.filter_map(|piece| piece.split_once(|c: char| c.is_ascii_alphabetic()));
    leading_text.into_iter().chain(rest.map(|(_, text)| text)).collect()
}
