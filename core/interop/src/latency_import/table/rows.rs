//! Streams the rows of a table.

use std::io::{Chain, Read, Take};

use csv::{ReaderBuilder, StringRecord, Terminator};

use crate::latency_import::stream::{MAX_BYTES, line_too_long_error};
use netsplit_formats::input::InputError;

/// A pseudo-delimiter for single-column tables: a control character that does not occur in text.
pub(super) const SINGLE_COLUMN: u8 = 0x1f;

/// A pseudo-delimiter for two or more spaces, which separate aligned cells that may contain single spaces.
pub(super) const MULTI_SPACE_DELIMITER: u8 = 0x1e;

/// A pseudo-delimiter for the vertical box-drawing characters.
pub(super) const BOX_DRAWING_DELIMITER: u8 = 0x1d;

/// Whether spaces separate the cells. A missing cell then shifts all later cells of its row.
pub(super) fn is_space_delimiter(delimiter: u8) -> bool {
    delimiter == b' ' || delimiter == MULTI_SPACE_DELIMITER
}

fn is_border_char(letter: char) -> bool {
    letter.is_whitespace() || matches!(letter, '-' | '=' | ':' | '+' | '\u{2500}'..='\u{257f}')
}

/// Reads rows of bounded size.
pub(super) struct RowReader<R> {
    reader: csv::Reader<Take<Chain<R, &'static [u8]>>>,
    record: StringRecord,
    delimiter: u8,
}

impl<R: Read> RowReader<R> {
    pub(super) fn new(input: R, delimiter: u8) -> Self {
        // Append a newline, so that every row (including the last) ends on the line before the reader's position.
        let input = input.chain(&b"\n"[..]).take(0);
        let mut builder = ReaderBuilder::new();
        builder.has_headers(false).flexible(true).delimiter(delimiter);
        Self {
            reader: builder.terminator(Terminator::Any(b'\n')).from_reader(input),
            record: StringRecord::new(),
            delimiter,
        }
    }

    /// Returns the line number and trimmed cells of the next row. Skips blank rows and borders such as `---|---`.
    pub(super) fn next_row(&mut self) -> Result<Option<(u64, Vec<&str>)>, InputError> {
        let start_line = loop {
            let line_number = self.reader.position().line();
            self.reader.get_mut().set_limit(MAX_BYTES as u64 + 1);
            let read_result = self.reader.read_record(&mut self.record);
            if self.reader.get_ref().limit() == 0 {
                return Err(line_too_long_error(line_number));
            }
            if !read_result
                .map_err(|error| format!("line {line_number}: cannot read the input: {error}"))?
            {
                return Ok(None);
            }
            if !self.record.as_slice().chars().all(is_border_char) {
                break line_number;
            }
        };
        if self.has_unclosed_quote() {
            return Err(format!(
                "line {start_line}: expected a closing quote, found the end of the file"
            )
            .into());
        }
        let line = self.record.as_slice();
        let mut cells: Vec<_> = match self.delimiter {
            MULTI_SPACE_DELIMITER => line.split("  ").collect(),
            BOX_DRAWING_DELIMITER => line.split(['│', '┃', '║']).collect(),
            _ => self.record.iter().collect(),
        };
        for cell in &mut cells {
            *cell = cell.trim().trim_matches(['"', '*', '`']);
        }
        if is_space_delimiter(self.delimiter) {
            cells.retain(|cell| !cell.is_empty());
        }
        Ok(Some((self.reader.position().line() - 1, cells)))
    }

    /// Whether the row has an unclosed quote, which swallows the newline appended to the input.
    fn has_unclosed_quote(&self) -> bool {
        let (_, unread_newline) = self.reader.get_ref().get_ref().get_ref();
        unread_newline.is_empty() && self.record.as_slice().ends_with('\n')
    }
}
