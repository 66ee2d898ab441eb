//! Parameters of a database.

use std::collections::BTreeMap;

use netsplit_base::params::{ExcludedKeys, Field, Issues, Kind, Path, choices, declare, one_entry};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_machines::transactions::database::Expression;
use serde_json::{Value, json};

use crate::node_kinds::shared::node;
use crate::node_kinds::table::params::Outbox;
use crate::scenario::{Replication, defaults};
use crate::stores::Idempotency;

/// The keys of `replication` that only a key-value store supports.
const STORE_ONLY: ExcludedKeys = ExcludedKeys {
    keys: &[
        "follower_requests",
        "nodes",
        "read_all_replicas",
        "speculate_after",
        "down_after",
        "fail_fast",
        "coordinator_hints",
    ],
    owner: "the `replication` of a node of kind store",
};

node! {
    /// A database. It serves key-value reads and writes, with any combination of replication, transactions, idempotency keys and an
    /// outbox. Each transaction operates on one row of integer columns.
    pub struct Database {
        /// How the database is replicated, with the same modes and settings as a key-value store. Transactions, idempotency keys and
        /// an outbox need the replication mode `single`, `leader-follower`, `raft` or `multi-paxos`.
        replication: Replication = Replication::Single(defaults()), @fixed, without STORE_ONLY;
        /// The columns of each database row, with their initial integer values.
        values: BTreeMap<String, u32> = BTreeMap::new(), @fixed;
        /// Number of rows in the database. A request with key k operates on row k modulo `rows`.
        rows: u32 = 1, in 1.0..=100_000.0, @fixed;
        /// The transactions that the database can run, each defined by a name and a list of statements.
        transactions: BTreeMap<String, Vec<Statement>> = BTreeMap::new(), @fixed;
        /// Transaction isolation level.
        isolation: Isolation = Isolation::Serializable, @fixed;
        /// How long a transaction waits for a lock before it checks for a deadlock. With a timeout of 0, deadlocks are detected
        /// immediately. In PostgreSQL, `deadlock_timeout` defaults to 1 s.
        deadlock_timeout: Span = Span::ZERO, in 0.0..=3600.0;
        /// Invariants that every row must satisfy after each commit, such as `a + b >= 0`. The simulator reports invariant violations,
        /// but the database does not prevent them.
        rules: Vec<Condition> = Vec::new(), @fixed;
        /// Invariants that every row must satisfy at the end of the run. Use end-of-run invariants for operations that span several transactions, such as sagas, whose intermediate states may violate an invariant. A row's end-of-run invariants are not checked if a request for it is still in flight when the
        /// run ends.
        at_rest: Vec<Condition> = Vec::new(), @fixed;
        /// Fencing tokens: the database aborts a transaction whose caller has lost its distributed lock to another caller.
        fencing: bool = false;
        /// Idempotency keys, which deduplicate retried writes and transactions. Without idempotency keys, the database executes every
        /// retry again.
        idempotency: Option<Idempotency> = None, @fixed;
        /// Transactional outbox: the database stores an event with every commit, and the primary replica then publishes the event to a broker.
        /// Without an outbox, the database publishes no events.
        outbox: Option<Outbox> = None, @fixed;
        /// Service time of a key-value read outside a transaction.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Service time of a key-value write outside a transaction, excluding the fsync.
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time that a follower takes to apply a replicated write or commit. Defaults to `write`.
        apply: Option<Distribution> = None;
        /// Service time of one statement in a transaction.
        statement: Distribution = Distribution::Constant(Span(200_000));
        /// Time to flush writes to disk (fsync). Writes that arrive during one fsync are flushed together by the next fsync (group
        /// commit).
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        /// A transaction occupies its database thread even while it waits for a lock.
        threads: 100;
        connections;
        /// The failover monitor promotes a follower when the leader fails; by default, the monitor itself fails only if a majority of the replicas' zones fail.
        zone;
        price: 200.0;
    }
}

choices! {
    /// Transaction isolation level.
    pub enum Isolation {
        /// Read committed: a read sees the latest committed value, and a write blocks while another transaction has an uncommitted write to the same value.
        ReadCommitted = "read-committed",
        /// Snapshot isolation: a transaction reads from a snapshot of the database taken when the transaction starts. First updater wins: if two concurrent transactions write the same value, the second waits and aborts when the first commits.
        Snapshot = "snapshot",
        /// Serializable isolation by two-phase locking (2PL): a transaction holds its read and write locks until it commits. The
        /// database resolves a deadlock by aborting one transaction.
        Serializable = "serializable",
        /// Serializable snapshot isolation (SSI): reads take no locks, and the database aborts any transaction that could cause a
        /// serialization anomaly.
        SerializableSnapshot = "serializable-snapshot",
    }
}

/// A statement of a transaction.
#[derive(Clone, PartialEq, Debug)]
pub enum Statement {
    /// Reads the named columns. A column that is not read explicitly is read when a statement first uses it.
    Read(Vec<String>),
    /// Rolls back the transaction unless the condition is true.
    Require(Condition),
    /// Sets each column to the value of its expression.
    Write(BTreeMap<String, RowExpression>),
    /// Time that the application spends between statements while the transaction stays open.
    Work(OpenWork),
}

declare! {
    /// Time that the application spends between statements while the transaction stays open.
    pub struct OpenWork {
        /// Time that the application spends between statements while the transaction stays open.
        work: Distribution;
    }
}

one_entry! {
    Statement {
        [Work(OpenWork) = "work": "{\"work\": time}"]
        /// Reads these columns. Other columns are read on first use.
        Read(Vec<String>) = "read": "[columns]",
        /// Rolls back the transaction unless this condition is true.
        Require(Condition) = "require": "condition",
        /// Sets each column to the value of its expression.
        Write(BTreeMap<String, RowExpression>) = "write": "{column: sum}",
    }

    fn find(&self, path: &[&str]) -> Option<netsplit_base::params::Param> {
        match self {
            Self::Work(work) => work.find(path),
            Self::Read(_) | Self::Require(_) | Self::Write(_) => None,
        }
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, netsplit_base::params::Param)>) {
        if let Self::Work(work) = self {
            work.list(prefix, into);
        }
    }
}

/// A condition over the columns of a row.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Condition(pub Expression);

/// An arithmetic expression over the columns of a row, such as `stock - 1`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RowExpression(pub Expression);

/// Implements `Field` for an expression type that is parsed from text.
macro_rules! expression {
    ($type:ident, $read:path, $example:literal) => {
        impl Field for $type {
            const KIND: Kind = Kind::Text;

            fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
                let text = String::read(value, path, issues)?;
                let read = $read(&text);
                read.map(Self)
                    .map_err(|problem| issues.add(path, problem))
                    .ok()
            }

            fn write(&self) -> Value {
                Value::from(self.0.text())
            }

            fn schema() -> Value {
                json!({ "type": "string", "examples": [$example] })
            }
        }
    };
}

expression!(Condition, Expression::condition, "a + b >= 100");
expression!(RowExpression, Expression::sum, "a - 100");
