//! Decompresses a gzip file, and stops early if it is a decompression bomb.

use std::io::{self, BufRead, Read, Take};

use flate2::bufread::MultiGzDecoder;

/// The first bytes of a gzip file.
pub(super) const MAGIC: [u8; 2] = [0x1f, 0x8b];

/// The maximum allowed compression ratio. Real traces contain random ids and compress by a factor of only 7 to 25.
const MAX_RATIO: u64 = 200;

/// The decompressed size in bytes up to which the compression ratio is not checked.
const UNCHECKED_BYTES: u64 = 8_000_000;

pub(super) struct BoundedGzipReader<R> {
    /// `Take` counts the compressed bytes.
    decoder: MultiGzDecoder<Take<R>>,
    decompressed_bytes: u64,
}

impl<R: BufRead> BoundedGzipReader<R> {
    pub(super) fn new(input: R) -> Self {
        Self { decoder: MultiGzDecoder::new(input.take(u64::MAX)), decompressed_bytes: 0 }
    }
}

impl<R: BufRead> Read for BoundedGzipReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let compressed_bytes = u64::MAX - self.decoder.get_ref().limit();
        if self.decompressed_bytes > UNCHECKED_BYTES.max(MAX_RATIO * compressed_bytes) {
            return Err(io::Error::other(format!(
                "expected a compression ratio of at most {MAX_RATIO}, found {}, as in a gzip bomb; decompress the file first if it is genuine",
                self.decompressed_bytes.div_ceil(compressed_bytes.max(1))
            )));
        }
        let length = self.decoder.read(buffer)?;
        self.decompressed_bytes += length as u64;
        Ok(length)
    }
}
