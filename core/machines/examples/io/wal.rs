//! A write-ahead log with one JSON record per line. A production log would add checksums and delete compacted segments.

use serde::{Serialize, de::DeserializeOwned};
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

pub(crate) struct Wal(File);

impl Wal {
    /// Opens or creates a log, and returns its records.
    pub(crate) fn open<R: DeserializeOwned>(
        folder: &Path,
        node: u32,
    ) -> io::Result<(Self, Vec<R>)> {
        let mut options = File::options();
        options.read(true).write(true).create(true).truncate(false);
        let mut file = options.open(folder.join(format!("{node}.wal")))?;
        // A new file survives a power failure only if its directory entry does.
        #[cfg(unix)]
        File::open(folder)?.sync_all()?;

        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        // A line without a newline is a torn write, which was never acknowledged.
        let last_newline = bytes.iter().rposition(|byte| *byte == b'\n');
        bytes.truncate(last_newline.map_or(0, |index| index + 1));
        file.set_len(bytes.len() as u64)?;
        file.seek(SeekFrom::End(0))?;
        // The previous process may have died between its last write and the sync.
        file.sync_data()?;
        let records = serde_json::Deserializer::from_slice(&bytes).into_iter();
        Ok((Self(file), records.collect::<Result<_, _>>()?))
    }

    /// Appends a record and blocks until it is durable. If the driver executes outputs in order, no message is sent before the records it depends on
    /// are on disk.
    pub(crate) fn append(&mut self, record: &impl Serialize) -> io::Result<()> {
        let line = serde_json::to_string(record)? + "\n";
        self.0.write_all(line.as_bytes())?;
        self.0.sync_data()
    }
}
