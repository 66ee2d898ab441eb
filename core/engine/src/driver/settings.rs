//! The settings of a node's driver, and what they tell the simulation about the node.

use std::any::Any;
use std::fmt;

use netsplit_base::time::Span;

use super::Driver;
use crate::packet::Request;
use crate::payload::Payload;

/// The condition that a process must meet to count as its node's leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Leadership {
    /// The leader must reach a majority of the replicas, itself included.
    ByMajority,
    /// The leader must reach this many replicas, itself included.
    ByQuorum(u32),
    /// The leader is appointed and needs no quorum.
    Appointed,
}

/// The read consistency level of a store whose replicas may lag behind acknowledged writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ConsistencyLevel {
    /// No additional read guarantee: reads are only as consistent as the store's replication protocol makes them.
    #[default]
    Unsaid,
    /// Read-your-writes: users see their own writes.
    OwnWrites,
    /// Read-your-writes and monotonic reads.
    Session,
    /// Causal consistency through dependency tracking: writes carry the versions that they depend on.
    Dependencies,
    /// Causal consistency through positions in a single log.
    Causal,
    /// Bounded staleness: reads lag by at most this time and, if given, this many versions of a key.
    Within(Span, Option<u32>),
}

/// The configuration and factory of a node's [`Driver`] (its stateful part). The settings may be replaced during a run.
pub trait MachineSettings: Any + Send + Sync {
    /// Creates the driver of one process. `number` is the process's index within its node, and `processes` is the node's process count.
    fn driver(&self, number: u32, processes: u32) -> Box<dyn Driver>;

    /// The estimated number of simulation events that the node's drivers cause per request, such as replication messages and disk syncs.
    fn expected_events(&self) -> f64;

    /// True if the driver may cause an operation to execute more than once.
    fn repeats(&self) -> bool {
        false
    }

    /// True if the node deduplicates the retries of one call but treats a new call as a new write, as Raft's client sessions do.
    fn deduplicates_attempts(&self) -> bool {
        false
    }

    /// False if the write request changes no stored value, so that a repeat does not count as a duplicate write.
    fn changes_data(&self, _write: &Request) -> bool {
        true
    }

    /// The condition for leading the node; `None` if the node has no leader.
    fn leadership(&self) -> Option<Leadership> {
        None
    }

    /// The node's read consistency level.
    fn read_promise(&self) -> ConsistencyLevel {
        ConsistencyLevel::Unsaid
    }

    /// The protocol's name for a leadership epoch: `term` or `ballot`.
    fn term(&self) -> &'static str {
        "term"
    }

    /// The settings of the store embedded in this driver, if any. The metrics and checks of that store's replication mode then apply to the node.
    fn embedded(&self) -> Option<&dyn MachineSettings> {
        None
    }

    /// Decodes the raw `value` of a write sent to this node with [`Runtime::call`](super::Runtime::call) into a typed payload.
    fn decode_write(&self, value: u32) -> Payload {
        Payload::Value(value)
    }

    /// The columns that a database transaction writes, as `(column index, delta)` pairs sorted by column.
    ///
    /// The delta is the amount by which the transaction changes the column, when run on a row that still has its initial values.
    fn column_changes(&self, _transaction: u32) -> Vec<(u32, i64)> {
        Vec::new()
    }

    /// True if the node rejects transactions with an outdated fencing token.
    fn fences(&self) -> bool {
        false
    }
}

/// A supertrait would put the formatting code of every implementation into the page's download.
impl fmt::Debug for dyn MachineSettings {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("MachineSettings").finish_non_exhaustive()
    }
}

impl dyn MachineSettings {
    /// The settings, if they have type `S`. The bound rejects a type that no plan can hold.
    pub fn downcast<S: MachineSettings>(&self) -> Option<&S> {
        (self as &dyn Any).downcast_ref()
    }
}
