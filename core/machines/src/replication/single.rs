//! An unreplicated store.

use netsplit_base::collections::SortedMap;

/// A write-ahead log (WAL) record: one write to one key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Record {
    /// The key being written.
    pub key: u32,
    /// New value of the key.
    pub value: u32,
}

/// Input of the store. `T` identifies a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Input<T> {
    /// Read request.
    Read {
        /// Identifier of the client request, repeated in the reply.
        request: T,
        /// The key to read.
        key: u32,
    },
    /// Write request.
    Write {
        /// Identifier of the client request, repeated in the reply.
        request: T,
        /// The key and value to write.
        record: Record,
    },
    /// Request to write if the key has the expected value.
    CompareAndSet {
        /// Identifier of the client request, repeated in the reply.
        request: T,
        /// Expected value; `None` expects that the key has no value.
        expected: Option<u32>,
        /// The record to write if the value matches.
        record: Record,
    },
    /// Reports completed disk writes: the first `records` records persisted since startup are now durable.
    Synced {
        /// Cumulative number of records that have become durable since the process started.
        records: u64,
    },
}

/// An action that a [`SingleNode`] store asks its caller to execute. `T` identifies a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Output<T> {
    /// Append a record to the log.
    Persist(Record),
    /// An fsync barrier: the caller must delay the outputs that follow until every record so far is durable.
    Sync,
    /// Send a response to a client.
    Reply {
        /// Identifier of the request being answered.
        request: T,
        /// The result of a read, write or compare-and-set.
        answer: SingleReply,
    },
}

/// The result of a read, write or compare-and-set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum SingleReply {
    /// Value that was read; `None` if the key has no value.
    Value(Option<u32>),
    /// The write or compare-and-set succeeded.
    Written,
    /// The compare-and-set failed, because the key's value differs from the expected one.
    Differs,
}

/// A single-node key-value store with a write-ahead log (WAL).
///
/// ```text
/// durable:  write ----> Persist, Sync, Reply      the reply leaves when the disk has the record
///           read  ----> Reply                     or Sync, Reply if the key has a write that the disk
///                                                 does not have yet: no answer may be undone by a crash
/// memory:   write ----> Reply, Persist            a crash loses acknowledged writes that are not yet on disk
///           read  ----> Reply
/// both:     compare-and-set is a write if the key has the expected value, else answered like a read
/// crash     memory is gone; recover() reads the log
/// ```
///
/// Use it where one machine is enough. Each write costs an fsync, which concurrent writes share (group commit), and all data is unavailable
/// while the process is down.
///
/// Source: Gray and Reuter 1992, "Transaction Processing", chapter 9.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct SingleNode {
    /// Volatile: the values, as of the last write.
    values: SortedMap<u32, u32>,
    /// Volatile: the number of each key's latest unsynced record.
    unsynced_records: SortedMap<u32, u64>,
    /// Volatile: the number of records issued since the process started.
    record_count: u64,
    /// Volatile: the number of records that have become durable since the process started.
    synced_records: u64,
}

impl SingleNode {
    /// Rebuilds the store after a crash by replaying its write-ahead log.
    pub fn recover(log: &[Record]) -> Self {
        let values = log.iter().map(|record| (record.key, record.value)).collect();
        Self { values, ..Self::default() }
    }

    /// Handles one input, and appends the resulting outputs to `out`. If `durable` is true, a reply waits until the data
    /// it depends on is on disk.
    pub fn step<T>(&mut self, durable: bool, input: Input<T>, out: &mut Vec<Output<T>>) {
        match input {
            Input::Read { request, key } => self.read(durable, request, key, out),
            Input::Write { request, record } => self.write(durable, request, record, out),
            Input::CompareAndSet { request, expected, record } => {
                if self.values.get(&record.key).copied() == expected {
                    self.write(durable, request, record, out);
                } else {
                    self.reply_when_durable(
                        durable,
                        request,
                        record.key,
                        SingleReply::Differs,
                        out,
                    );
                }
            }
            Input::Synced { records } => self.note_synced(records),
        }
    }

    fn read<T>(&mut self, durable: bool, request: T, key: u32, out: &mut Vec<Output<T>>) {
        let answer = SingleReply::Value(self.values.get(&key).copied());
        self.reply_when_durable(durable, request, key, answer, out);
    }

    /// Sends a reply that depends on a key's value. If `durable`, the reply waits until that value is on disk.
    fn reply_when_durable<T>(
        &self,
        durable: bool,
        request: T,
        key: u32,
        answer: SingleReply,
        out: &mut Vec<Output<T>>,
    ) {
        if durable && self.unsynced_records.contains_key(&key) {
            out.push(Output::Sync);
        }
        out.push(Output::Reply { request, answer });
    }

    fn write<T>(&mut self, durable: bool, request: T, record: Record, out: &mut Vec<Output<T>>) {
        self.values.insert(record.key, record.value);
        self.record_count += 1;
        self.unsynced_records.insert(record.key, self.record_count);
        let reply = Output::Reply { request, answer: SingleReply::Written };
        if durable {
            out.extend([Output::Persist(record), Output::Sync, reply]);
        } else {
            out.extend([reply, Output::Persist(record)]);
        }
    }

    fn note_synced(&mut self, records: u64) {
        self.synced_records = self.synced_records.max(records);
        let synced = self.synced_records;
        self.unsynced_records.retain(|_, record| *record > synced);
    }

    /// Number of keys that have a value.
    pub fn keys(&self) -> u64 {
        self.values.len() as u64
    }

    /// Number of records that are not durable yet.
    pub fn unsynced(&self) -> u64 {
        self.record_count - self.synced_records
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RECORD: Record = Record { key: 7, value: 42 };

    fn step(store: &mut SingleNode, durable: bool, input: Input<char>) -> Vec<Output<char>> {
        let mut out = Vec::new();
        store.step(durable, input, &mut out);
        out
    }

    #[test]
    fn a_durable_write_is_confirmed_after_the_disk_has_it() {
        let mut store = SingleNode::default();
        let out = step(&mut store, true, Input::Write { request: 'w', record: RECORD });
        let reply = Output::Reply { request: 'w', answer: SingleReply::Written };
        assert_eq!(out, [Output::Persist(RECORD), Output::Sync, reply]);
    }

    #[test]
    fn a_read_returns_only_durable_values() {
        let mut store = SingleNode::default();
        step(&mut store, true, Input::Write { request: 'w', record: RECORD });
        let reply = Output::Reply { request: 'r', answer: SingleReply::Value(Some(42)) };
        let read = Input::Read { request: 'r', key: 7 };
        assert_eq!(step(&mut store, true, read), [Output::Sync, reply]);
        step(&mut store, true, Input::Synced { records: 1 });
        assert_eq!(step(&mut store, true, read), [reply]);
        assert_eq!(store.unsynced(), 0);
    }

    #[test]
    fn records_become_durable_in_write_order() {
        let mut store = SingleNode::default();
        for key in [7, 8, 9] {
            let record = Record { key, value: 42 };
            let request = 'w';
            step(&mut store, true, Input::Write { request, record });
        }
        assert_eq!((store.keys(), store.unsynced()), (3, 3));
        step(&mut store, true, Input::Synced { records: 2 });
        assert_eq!((store.keys(), store.unsynced()), (3, 1));
        for (key, needs_sync) in [(7, false), (8, false), (9, true)] {
            let request = 'r';
            let out = step(&mut store, true, Input::Read { request, key });
            assert_eq!(out.first() == Some(&Output::Sync), needs_sync, "key {key}");
        }
    }

    #[test]
    fn a_non_durable_write_is_acknowledged_early_and_lost_in_a_crash() {
        let mut store = SingleNode::default();
        let out = step(&mut store, false, Input::Write { request: 'w', record: RECORD });
        assert_eq!(
            out,
            [Output::Reply { request: 'w', answer: SingleReply::Written }, Output::Persist(RECORD)]
        );
        let mut recovered = SingleNode::recover(&[]);
        let outputs = step(&mut recovered, false, Input::Read { request: 'r', key: 7 });
        assert_eq!(outputs, [Output::Reply { request: 'r', answer: SingleReply::Value(None) }]);
    }

    #[test]
    fn recovery_takes_the_last_record_of_a_key() {
        let mut store = SingleNode::recover(&[RECORD, Record { key: 7, value: 43 }]);
        let outputs = step(&mut store, true, Input::Read { request: 'r', key: 7 });
        assert_eq!(outputs, [Output::Reply { request: 'r', answer: SingleReply::Value(Some(43)) }]);
    }

    fn compare_and_set(expected: Option<u32>, value: u32) -> Input<char> {
        Input::CompareAndSet { request: 'c', expected, record: Record { key: 7, value } }
    }

    fn reply(answer: SingleReply) -> Output<char> {
        Output::Reply { request: 'c', answer }
    }

    #[test]
    fn compare_and_set_writes_only_if_the_value_matches() {
        let mut store = SingleNode::default();
        let outputs = step(&mut store, true, compare_and_set(Some(1), 42));
        assert_eq!(outputs, [reply(SingleReply::Differs)]);
        let write_outputs = [Output::Persist(RECORD), Output::Sync, reply(SingleReply::Written)];
        assert_eq!(step(&mut store, true, compare_and_set(None, 42)), write_outputs);
        // A failed compare-and-set also waits, because a crash must not undo the value that it saw.
        let outputs = step(&mut store, true, compare_and_set(None, 43));
        assert_eq!(outputs, [Output::Sync, reply(SingleReply::Differs)]);
        step(&mut store, true, Input::Synced { records: 1 });
        let outputs = step(&mut store, true, compare_and_set(None, 43));
        assert_eq!(outputs, [reply(SingleReply::Differs)]);
        let overwrite_outputs = step(&mut store, true, compare_and_set(Some(42), 43));
        assert_eq!(overwrite_outputs.last(), Some(&reply(SingleReply::Written)));
    }
}
