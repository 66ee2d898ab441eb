//! The input, with a bounded prefix for format detection.

use std::io::{self, BufRead, Cursor, Read};

use crate::input::Refusal;

/// Maximum size of a line, of a table row, and of a format that is not streamed.
pub(super) const MAX_BYTES: usize = 2_000_000;

/// An input whose start has been read ahead.
pub(super) struct Input<'a> {
    /// The complete lines among the first [`MAX_BYTES`], without terminal colours.
    head: String,
    /// The bytes that were read ahead.
    prefix: Vec<u8>,
    is_complete: bool,
    rest: &'a mut dyn BufRead,
}

impl<'a> Input<'a> {
    pub(super) fn open(rest: &'a mut dyn BufRead) -> Result<Self, Refusal> {
        let mut prefix = Vec::new();
        let mut start = Read::take(&mut *rest, MAX_BYTES as u64 + 1);
        start
            .read_to_end(&mut prefix)
            .map_err(|error| unreadable(&error))?;
        let is_complete = prefix.len() <= MAX_BYTES;
        if prefix.starts_with("\u{feff}".as_bytes()) {
            prefix.drain(..3);
        }
        let end = if is_complete {
            prefix.len()
        } else {
            let last = prefix.iter().rposition(|byte| *byte == b'\n');
            last.ok_or_else(|| too_long(1))?
        };
        let head = str::from_utf8(&prefix[..end]).map_err(|error| {
            let at = error.valid_up_to();
            format!("expected UTF-8 text, found invalid bytes at offset {at}")
        })?;
        Ok(Self {
            head: without_colours(head),
            prefix,
            is_complete,
            rest,
        })
    }

    pub(super) fn head(&self) -> &str {
        &self.head
    }

    /// The whole text, for a format that is not streamed.
    pub(super) fn whole(&self, format: &str) -> Result<&str, Refusal> {
        if self.is_complete {
            return Ok(&self.head);
        }
        Err(
            format!("the input is too large: at most {MAX_BYTES} bytes are allowed for {format}")
                .into(),
        )
    }

    /// All bytes from the start.
    pub(super) fn into_reader(self) -> impl BufRead + 'a {
        Cursor::new(self.prefix).chain(self.rest)
    }

    /// Visits every line that is not blank, trimmed, with its number.
    pub(super) fn for_each_line(
        self,
        mut visit: impl FnMut(u64, &str) -> Result<(), Refusal>,
    ) -> Result<(), Refusal> {
        let (mut reader, mut line, mut number) = (self.into_reader(), String::new(), 0);
        loop {
            line.clear();
            number += 1;
            let read = (&mut reader)
                .take(MAX_BYTES as u64 + 1)
                .read_line(&mut line);
            match read.map_err(|error| unreadable(&error))? {
                0 => return Ok(()),
                length if length > MAX_BYTES => return Err(too_long(number)),
                _ if line.trim().is_empty() => {}
                _ => visit(number, line.trim())?,
            }
        }
    }
}

pub(super) fn too_long(line: u64) -> Refusal {
    format!("line {line}: the line is too long: at most {MAX_BYTES} bytes are allowed").into()
}

pub(super) fn unreadable(error: &io::Error) -> Refusal {
    format!("cannot read the input: {error}").into()
}

/// Removes ANSI escape sequences, which remain in reports captured from a terminal.
fn without_colours(text: &str) -> String {
    let mut pieces = text.split("\u{1b}[");
    let first = pieces.next();
    let rest = pieces.filter_map(|piece| piece.split_once(|c: char| c.is_ascii_alphabetic()));
    first
        .into_iter()
        .chain(rest.map(|(_, text)| text))
        .collect()
}
