//! Decodes bytes to text. Every input passes through this step.

use std::io::{self, ErrorKind, Read};

use encoding_rs::{DecoderResult, UTF_8};

use super::InputError;

/// Bytes read from the source at a time.
const CHUNK_BYTES: u64 = 64 * 1024;

/// Magic numbers of formats that users may mistake for text, each with its error message.
const SIGNATURES: [(&[u8], &str); 9] = [
    (b"\x1f\x8b", "a gzip archive; decompress it first"),
    (b"\x28\xb5\x2f\xfd", "a zstd archive; decompress it first"),
    (b"PK\x03\x04", "a ZIP archive or a workbook; extract it, or save it as CSV"),
    (b"\xfd7zXZ\0", "an xz archive; decompress it first"),
    (b"BZh9", "a bzip2 archive; decompress it first"),
    (b"JEPSEN\0", "a binary Jepsen test file; use its history.edn"),
    (b"\xd0\xcf\x11\xe0", "an Office document; save it as CSV"),
    (b"\xff\xfe\0\0", "UTF-32; save it as UTF-8"),
    (b"\0\0\xfe\xff", "UTF-32; save it as UTF-8"),
];

/// Decodes a stream to UTF-8 with `\n` line ends and no byte order mark, in constant memory.
///
/// It reads UTF-8, or the UTF-16 that a byte order mark declares. Other bytes are ambiguous, and fail with [`ErrorKind::InvalidData`] and an
/// [`InputError`] that gives the position and the cause.
pub struct Decoder<R> {
    source: R,
    state: encoding_rs::Decoder,
    is_at_start: bool,
    output: DecodedText,
    /// Bytes of the output that the caller has already read.
    read_offset: usize,
    /// The stream's final result, or `None` until the stream ends.
    final_result: Option<Result<(), InputError>>,
}

impl<R: Read> Decoder<R> {
    /// Creates a decoder that reads from `reader`. The reader does not need to be buffered.
    pub fn new(reader: R) -> Self {
        Self {
            source: reader,
            state: UTF_8.new_decoder(),
            is_at_start: true,
            output: DecodedText::default(),
            read_offset: 0,
            final_result: None,
        }
    }

    /// Replaces the output with the next chunk of the source.
    fn refill(&mut self) -> io::Result<()> {
        let mut chunk = Vec::new();
        let is_last =
            (self.source.by_ref().take(CHUNK_BYTES).read_to_end(&mut chunk)? as u64) < CHUNK_BYTES;
        self.output.text.clear();
        self.read_offset = 0;
        if let Err(found) = self.decode_chunk(&chunk, is_last) {
            let line = self.output.line + 1;
            let column = self.output.column + 1;
            let problem = format!(
                "expected UTF-8 or UTF-16 text at line {line}, column {column}, found {found}"
            );
            self.final_result = Some(Err(problem.into()));
        } else if is_last {
            self.final_result = Some(Ok(()));
        }
        Ok(())
    }

    /// An error describes the invalid input.
    fn decode_chunk(&mut self, chunk: &[u8], is_last: bool) -> Result<(), String> {
        if std::mem::take(&mut self.is_at_start)
            && let Some((_, kind)) = SIGNATURES.iter().find(|(magic, _)| chunk.starts_with(magic))
        {
            return Err((*kind).to_owned());
        }
        let capacity = self.state.max_utf8_buffer_length_without_replacement(chunk.len());
        let mut text = String::with_capacity(capacity.expect("a chunk is small"));
        let (result, read) =
            self.state.decode_to_string_without_replacement(chunk, &mut text, is_last);
        self.output.push(&text)?;
        let DecoderResult::Malformed(length, read_after) = result else {
            return Ok(());
        };
        // The sequence may have begun in the chunk before.
        let start = read.checked_sub(usize::from(length + read_after));
        let found = match start.filter(|_| self.state.encoding() == UTF_8) {
            Some(start) => format!("the byte 0x{:02X} of another encoding", chunk[start]),
            None => format!("a damaged or truncated {} character", self.state.encoding().name()),
        };
        Err(format!("{found}; save it as UTF-8"))
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.read_offset == self.output.text.len() {
            match &self.final_result {
                None => self.refill()?,
                Some(Ok(())) => return Ok(0),
                Some(Err(refusal)) => {
                    return Err(io::Error::new(ErrorKind::InvalidData, refusal.clone()));
                }
            }
        }
        let length = (&self.output.text.as_bytes()[self.read_offset..]).read(buffer)?;
        self.read_offset += length;
        Ok(length)
    }
}

/// Decodes a whole file, as [`Decoder`] does.
///
/// # Errors
/// If the bytes are not text in a supported encoding.
pub fn decode(bytes: &[u8]) -> Result<String, InputError> {
    let mut text = String::with_capacity(bytes.len());
    match Decoder::new(bytes).read_to_string(&mut text) {
        Ok(_) => Ok(text),
        Err(error) => Err(error.to_string().into()),
    }
}

/// True if a file starts with a byte order mark.
pub fn has_byte_order_mark(bytes: &[u8]) -> bool {
    encoding_rs::Encoding::for_bom(bytes).is_some()
}

/// Decodes the first bytes of any file, for recognising its format. Invalid bytes become replacement characters.
///
/// The page calls this, and `encoding_rs` would add the tables of all its encodings to the first download: 0.15 MB with gzip.
pub(crate) fn lossy_text(head: &[u8]) -> String {
    match head {
        [0xFF, 0xFE, text @ ..] => String::from_utf16le_lossy(text),
        [0xFE, 0xFF, text @ ..] => String::from_utf16be_lossy(text),
        [0xEF, 0xBB, 0xBF, text @ ..] | text => String::from_utf8_lossy(text).into_owned(),
    }
}

/// Decoded text, and the position of its end in the file.
#[derive(Default, Debug)]
struct DecodedText {
    text: String,
    /// The current line. Lines and columns are counted from 0.
    line: u64,
    column: u64,
    after_carriage_return: bool,
}

impl DecodedText {
    /// Appends text with its line ends normalised.
    fn push(&mut self, mut text: &str) -> Result<(), &'static str> {
        while !text.is_empty() {
            if self.column == 0 {
                // Concatenated files have a byte order mark at the start of a later line.
                text = text.trim_start_matches('\u{feff}');
            }
            let end = text.bytes().position(|byte| matches!(byte, b'\0' | b'\n' | b'\r'));
            let (line, rest) = text.split_at(end.unwrap_or(text.len()));
            self.text.push_str(line);
            self.column += line.chars().count() as u64;
            self.after_carriage_return &= line.is_empty();
            match rest.bytes().next() {
                None => break,
                Some(0) => {
                    return Err(
                        "a NUL byte, as in a binary file or in UTF-16 without a byte order mark; save it as UTF-8",
                    );
                }
                Some(b'\n') if self.after_carriage_return => {}
                Some(_) => {
                    self.text.push('\n');
                    (self.line, self.column) = (self.line + 1, 0);
                }
            }
            self.after_carriage_return = rest.starts_with('\r');
            text = &rest[1..];
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn every_encoding_and_line_end_gives_the_same_text() {
        // Chunk boundaries fall inside characters, surrogate pairs and line ends.
        let expected = "µ🙂\n".repeat(30_000);
        for line_end in ["\n", "\r\n", "\r"] {
            let unmarked = expected.replace('\n', line_end);
            let marked = format!("\u{feff}{unmarked}");
            let [little, big] =
                [u16::to_le_bytes, u16::to_be_bytes].map(|order| utf16(&marked, order));
            for bytes in [unmarked.as_bytes(), marked.as_bytes(), &little, &big] {
                assert!(decode(bytes).unwrap() == expected, "{line_end:?}");
            }
        }
    }

    #[test]
    fn concatenated_files_lose_every_byte_order_mark() {
        assert_eq!(decode("\u{feff}a\r\n\r\n\u{feff}b\n".as_bytes()).unwrap(), "a\n\nb\n");
        assert_eq!(decode(b"").unwrap(), "");
    }

    #[test]
    fn invalid_bytes_are_rejected_with_position_and_cause() {
        let cases: [(&[u8], &str); 8] = [
            (b"\xc2\xb5s\r\nab\xb5s", "line 2, column 3, found the byte 0xB5 of another encoding"),
            // "Płatności" in Windows-1250.
            (
                b"P\xb3atno\x9cci",
                "column 2, found the byte 0xB3 of another encoding; save it as UTF-8",
            ),
            (b"a\0b\0", "UTF-16 without a byte order mark; save it as UTF-8"),
            (b"abcdef\0", "line 1, column 7, found a NUL byte"),
            (b"\x1f\x8b\x08", "gzip"),
            (b"\xff\xfe\0\0a\0\0\0", "UTF-32"),
            (b"\xff\xfea\0b", "column 2, found a damaged or truncated UTF-16LE character"),
            (b"\xff\xfe\x00\xd8a\0", "column 1, found a damaged or truncated UTF-16LE"),
        ];
        for (bytes, expected) in cases {
            let problem = decode(bytes).unwrap_err().problem;
            assert!(problem.contains(expected), "{problem}");
        }
    }
}
