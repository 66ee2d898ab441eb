//! Decodes bytes to text. Every input passes through this step.

use std::io::{self, ErrorKind, Read};

use super::InputError;

/// Bytes read from the source at a time.
const CHUNK_BYTES: u64 = 64 * 1024;

/// The number of leading bytes inspected to detect UTF-16 without a byte order mark.
const DETECTION_BYTES: usize = 512;

/// The maximum number of consecutive non-ASCII bytes accepted as Windows-1252. A longer run suggests another script and code page.
const MAX_NON_ASCII_RUN: usize = 3;

/// Windows-1252 from 0x80 to 0x9F, with NUL for unassigned bytes. All other bytes are their own code points.
const WINDOWS_1252: [char; 32] = [
    '€', '\0', '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', '\0', 'Ž', '\0', '\0', '‘',
    '’', '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', '\0', 'ž', 'Ÿ',
];

/// Magic numbers of formats that users may mistake for text, each with its error message.
const SIGNATURES: [(&[u8], &str); 9] = [
    (b"\x1f\x8b", "a gzip archive; decompress it first"),
    (b"\x28\xb5\x2f\xfd", "a zstd archive; decompress it first"),
    (b"PK\x03\x04", "a ZIP archive or a workbook; extract it, or save it as CSV"),
    (b"\xfd7zXZ\0", "an xz archive; decompress it first"),
    (b"BZh9", "a bzip2 archive; decompress it first"),
    (b"JEPSEN\0", "a binary Jepsen test file; use its history.edn"),
    (b"\xd0\xcf\x11\xe0", "an Office document; save it as CSV"),
    (b"\xff\xfe\0\0", "UTF-32; save the file as UTF-8"),
    (b"\0\0\xfe\xff", "UTF-32; save the file as UTF-8"),
];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Encoding {
    /// The input has been ASCII so far. The first non-ASCII byte decides between UTF-8 and Windows-1252.
    Ascii,
    Utf8,
    Windows1252,
    Utf16 {
        big_endian: bool,
    },
}

/// Decodes a stream to UTF-8 with `\n` line ends and no byte order mark, in constant memory.
///
/// It reads UTF-8, and UTF-16 with or without a byte order mark. Text whose non-ASCII bytes are all isolated and not UTF-8 is read
/// as Windows-1252. Anything else fails with [`ErrorKind::InvalidData`] and a [`InputError`] that gives the position and the cause.
#[derive(Debug)]
pub struct Decoder<R> {
    source: R,
    /// The detected encoding, or `None` before the first read.
    encoding: Option<Encoding>,
    /// Bytes that were read and not yet decoded.
    pending: Vec<u8>,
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
            encoding: None,
            pending: Vec::new(),
            output: DecodedText::default(),
            read_offset: 0,
            final_result: None,
        }
    }

    /// Replaces the output with the next chunk of the source.
    fn refill(&mut self) -> io::Result<()> {
        let mut chunk = self.source.by_ref().take(CHUNK_BYTES);
        let is_last = (chunk.read_to_end(&mut self.pending)? as u64) < CHUNK_BYTES;
        self.output.text.clear();
        self.read_offset = 0;
        if let Err(found) = self.decode_pending(is_last) {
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

    /// Decodes the pending bytes, except for a trailing character that the next chunk may complete. An error describes the invalid input.
    fn decode_pending(&mut self, is_last: bool) -> Result<(), String> {
        let mut encoding = match self.encoding {
            Some(encoding) => encoding,
            None => detect_encoding(&self.pending)?,
        };
        let mut rest = self.pending.as_slice();
        let held_back_bytes = if is_last { 0 } else { 3 };
        while rest.len() > held_back_bytes {
            let length = match encoding {
                Encoding::Utf16 { big_endian } => self.output.push_utf16(rest, big_endian)?,
                _ if rest[0].is_ascii() => self.output.push_ascii(rest)?,
                _ => self.output.push_non_ascii(rest, &mut encoding)?,
            };
            rest = &rest[length..];
        }
        self.pending = rest.to_vec();
        self.encoding = Some(encoding);
        Ok(())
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
        let length = (&self.output.text[self.read_offset..]).read(buffer)?;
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

/// Detects the encoding from the first bytes of a file.
fn detect_encoding(start: &[u8]) -> Result<Encoding, String> {
    if let Some((_, kind)) = SIGNATURES.iter().find(|(magic, _)| start.starts_with(magic)) {
        return Err((*kind).to_owned());
    }
    // In UTF-16, every ASCII character has a zero byte on the same side.
    let units = || start[..start.len().min(DETECTION_BYTES)].chunks_exact(2);
    let count_ascii =
        |high: usize| units().filter(|unit| unit[high] == 0 && unit[1 - high] != 0).count();
    // Text in a non-Latin script has fewer ASCII characters. It is accepted if nearly all zero bytes are on one side.
    let is_utf16 = |high: usize| {
        let this_side = count_ascii(high);
        let other_side = count_ascii(1 - high);
        let total = units().len();
        2 * this_side > total || (4 * this_side >= total && this_side >= 8 * (other_side + 1))
    };
    Ok(match start {
        [0xff, 0xfe, ..] => Encoding::Utf16 { big_endian: false },
        [0xfe, 0xff, ..] => Encoding::Utf16 { big_endian: true },
        _ if is_utf16(1) => Encoding::Utf16 { big_endian: false },
        _ if is_utf16(0) => Encoding::Utf16 { big_endian: true },
        _ => Encoding::Ascii,
    })
}

/// Decoded text, and the position of its end in the file. Each `push_*` method returns the number of bytes it consumed.
#[derive(Default, Debug)]
struct DecodedText {
    text: Vec<u8>,
    /// The current line. Lines and columns are counted from 0.
    line: u64,
    column: u64,
    after_carriage_return: bool,
    /// Consecutive non-ASCII bytes that were read as Windows-1252.
    non_ascii_run: usize,
}

impl DecodedText {
    fn push(&mut self, character: char) -> Result<(), String> {
        match character {
            '\0' => return Err("a NUL byte, as in a binary file".to_owned()),
            // Concatenated files have a byte order mark at the start of a later line.
            '\u{feff}' if self.column == 0 => {}
            '\n' if self.after_carriage_return => {}
            '\n' | '\r' => {
                self.text.push(b'\n');
                (self.line, self.column) = (self.line + 1, 0);
            }
            _ => {
                let mut buffer = [0; 4];
                self.text.extend_from_slice(character.encode_utf8(&mut buffer).as_bytes());
                self.column += 1;
            }
        }
        self.after_carriage_return = character == '\r';
        Ok(())
    }

    /// Copies a run of printable ASCII, or else one control character.
    fn push_ascii(&mut self, bytes: &[u8]) -> Result<usize, String> {
        self.non_ascii_run = 0;
        let mut length = 0;
        while length < bytes.len() && matches!(bytes[length], b' '..=b'~') {
            length += 1;
        }
        if length == 0 {
            return self.push(char::from(bytes[0])).map(|()| 1);
        }
        self.text.extend_from_slice(&bytes[..length]);
        self.column += length as u64;
        self.after_carriage_return = false;
        Ok(length)
    }

    fn push_non_ascii(&mut self, bytes: &[u8], encoding: &mut Encoding) -> Result<usize, String> {
        let byte = bytes[0];
        let chunk = bytes[..bytes.len().min(4)].utf8_chunks().next();
        let invalid_byte_error =
            |cause: &str| format!("the byte 0x{byte:02X}{cause}; save the file as UTF-8");
        match (chunk.and_then(|chunk| chunk.valid().chars().next()), *encoding) {
            (Some(_), Encoding::Windows1252) | (None, Encoding::Utf8) => {
                Err(invalid_byte_error(" in a mix of UTF-8 and another encoding"))
            }
            (Some(character), _) => {
                *encoding = Encoding::Utf8;
                self.push(character).map(|()| character.len_utf8())
            }
            (None, _) => {
                let table_entry = WINDOWS_1252.get(usize::from(byte - 0x80));
                let character = table_entry.copied().unwrap_or(char::from(byte));
                self.non_ascii_run += 1;
                if character == '\0' || self.non_ascii_run > MAX_NON_ASCII_RUN {
                    return Err(invalid_byte_error(" of an unknown encoding"));
                }
                *encoding = Encoding::Windows1252;
                self.push(character).map(|()| 1)
            }
        }
    }

    fn push_utf16(&mut self, bytes: &[u8], big_endian: bool) -> Result<usize, String> {
        let to_code_unit = if big_endian { u16::from_be_bytes } else { u16::from_le_bytes };
        let units = bytes.chunks_exact(2).map(|pair| to_code_unit([pair[0], pair[1]]));
        match char::decode_utf16(units).next() {
            Some(Ok(character)) => self.push(character).map(|()| 2 * character.len_utf16()),
            Some(Err(_)) => Err("an unpaired UTF-16 surrogate".to_owned()),
            None => Err("half a UTF-16 character; the file is truncated".to_owned()),
        }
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
            for bom in ["", "\u{feff}"] {
                let text = format!("{bom}{}", expected.replace('\n', line_end));
                let utf16_encodings =
                    [u16::to_le_bytes, u16::to_be_bytes].map(|order| utf16(&text, order));
                for bytes in [text.as_bytes(), &utf16_encodings[0], &utf16_encodings[1]] {
                    assert!(decode(bytes).unwrap() == expected, "{line_end:?} {bom:?}");
                }
            }
        }
    }

    #[test]
    fn isolated_bytes_are_windows_1252() {
        let text = decode(b"Gr\xf6\xdfe (\xb5s) \x96 5 \x80").unwrap();
        assert_eq!(text, "Größe (µs) – 5 €");
        assert_eq!(decode(b"").unwrap(), "");
    }

    #[test]
    fn invalid_bytes_are_rejected_with_position_and_cause() {
        let cases: [(&[u8], &str); 8] = [
            (b"\xc2\xb5s\r\nab\xb5s", "line 2, column 3, found the byte 0xB5 in a mix"),
            (b"\xb5s \xc2\xb5s", "line 1, column 4, found the byte 0xC2 in a mix"),
            (b"\xe2\xf0\xe5\xec\xff", "the byte 0xEC of an unknown encoding"),
            (b"abcdef\0", "line 1, column 7, found a NUL byte"),
            (b"\x1f\x8b\x08", "gzip"),
            (b"\xff\xfe\0\0a\0\0\0", "UTF-32"),
            (b"\xff\xfea\0b", "column 2, found half a UTF-16 character"),
            (b"\xff\xfe\x00\xd8a\0", "unpaired"),
        ];
        for (bytes, expected) in cases {
            let problem = decode(bytes).unwrap_err().problem;
            assert!(problem.contains(expected), "{problem}");
        }
    }
}
