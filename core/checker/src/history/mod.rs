//! Operation histories, the input of the consistency checkers: the data model and the parsers for history files.
//!
//! ```text
//!   client 0   |--- write 3 ---|        |---- read -> 3 ----|
//!   client 1          |------ compare-and-set 3 -> 4 ......          outcome unknown
//!            invocation      completion
//! ```
//!
//! A history comes from a simulation or from a file. [`read`] detects the file format from the content.
//!
//! | format | looks like | read by |
//! |---|---|---|
//! | JSON, one object per line or one array | `{"process":0,"type":"invoke","f":"write","value":3}` | `json` |
//! | EDN operation maps, one after another or in a vector or list | `{:process 0, :type :invoke, :f :write, :value 3}` | `edn_maps` |
//! | lines of a jepsen.log | `INFO  jepsen.util - 0 :invoke :write 3` | `jepsen_log` |
//! | records of whole operations, in JSON or EDN | `{"client":0,"input":{"op":"put","value":3},"call":1,"output":{},"return":2}` | `record` |
//!
//! Except in records, an operation is two events of one process: an invocation, then a completion of type `ok` (it took effect),
//! `fail` (it did not) or `info` (indeterminate). A process has one operation in flight at a time; an operation that never completes
//! is indeterminate too. A completion whose key or value differs from its invocation is an error.
//!
//! The modules form layers. Each imports only from its own row and the rows above, without cycles.
//!
//! | layer | modules |
//! |---|---|
//! | data model and errors | `operation`, `error` |
//! | syntax | `number`, `form` (a parsed EDN or JSON value), `edn` |
//! | events | `event`, `completion` (outcomes), `order` (event order), `keys` (key location), `options` |
//! | entries | `fields` (raw fields), `record`, `entry` (an event or a record) |
//! | file formats | `json`, `edn_maps`, `jepsen_log`, `literal` (one value on a command line) |
//! | histories | `pairing` (events to operations), `format` (format detection), [`workload`] (sets, counters, queues, transactions) |
//!
//! Source: Herlihy and Wing 1990, "Linearizability", section 2; jepsen.history.

mod completion;
mod edn;
mod edn_maps;
mod entry;
mod error;
mod event;
mod fields;
mod form;
mod format;
mod jepsen_log;
mod json;
mod keys;
mod literal;
mod number;
mod operation;
mod options;
mod order;
mod pairing;
mod record;
#[cfg(test)]
mod tests;
pub mod workload;

pub use format::{LARGEST, ReadHistory, read, read_with};
pub(crate) use format::{read_sessions, read_write_order};
pub use keys::Keys;
pub(crate) use operation::WriteOrder;
pub use operation::{Call, Clock, Completion, History, Operation, Timestamp, Value, decimals};
pub use options::ReadOptions;
