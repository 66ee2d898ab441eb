//! Parameters of a database.

use std::collections::BTreeMap;

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Field, Issues, Kind, Path, choices, declare, one_entry};
use netsplit_base::time::Span;
use netsplit_machines::transactions::database::Expression;
use serde_json::{Value, json};

use crate::node_kinds::shared::node;
use crate::node_kinds::table::params::Outbox;
use crate::scenario::{Replication, defaults};
use crate::stores::Idempotency;

node! {
    /// A database. It serves key-value reads and writes, with any combination of replication, transactions, idempotency keys and an
    /// outbox. Each transaction operates on one row of integer columns.
    pub struct Database {
        /// The replication mode and its settings, as for a store. Transactions, idempotency keys and an outbox need a single-leader
        /// mode.
        replication: Replication = Replication::Single(defaults()), @fixed;
        /// The columns that transactions operate on, each with its initial integer value.
        values: BTreeMap<String, u32> = BTreeMap::new(), @fixed;
        /// Number of rows in the database. A request's key modulo this number selects its row.
        rows: u32 = 1, in 1.0..=100_000.0, @fixed;
        /// The available transactions, by name, each as a list of statements.
        transactions: BTreeMap<String, Vec<Statement>> = BTreeMap::new(), @fixed;
        /// Transaction isolation level.
        isolation: Isolation = Isolation::Serializable, @fixed;
        /// How long a transaction waits for a lock before it checks for a deadlock. With 0, deadlocks are detected immediately.
        /// PostgreSQL's default is 1 s.
        deadlock_timeout: Span = Span::ZERO, in 0.0..=3600.0;
        /// Invariants that every row must satisfy after each commit, such as `a + b >= 0`. Violations are reported, but the
        /// database does not prevent them.
        rules: Vec<Condition> = Vec::new(), @fixed;
        /// Invariants that every row must satisfy at the end of the run. Use them to check operations that span several
        /// transactions. Rows with an unfinished request are skipped.
        at_rest: Vec<Condition> = Vec::new(), @fixed;
        /// Fencing tokens: the database aborts a transaction if its distributed lock has since been granted to another holder.
        fencing: bool = false;
        /// Idempotency keys, which deduplicate retried writes and transactions. If omitted, every attempt is executed.
        idempotency: Option<Idempotency> = None, @fixed;
        /// Transactional outbox: every commit includes an event, which the primary then publishes. If omitted, the database publishes
        /// no events.
        outbox: Option<Outbox> = None, @fixed;
        /// Service time of a key-value read outside a transaction.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Service time of a key-value write outside a transaction, excluding the fsync.
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Service time of applying a replicated write or commit on a follower. Defaults to `write`.
        apply: Option<Distribution> = None;
        /// Service time of one statement in a transaction.
        statement: Distribution = Distribution::Constant(Span(200_000));
        /// Duration of an fsync. Writes that arrive during an fsync are batched into the next fsync (group commit).
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        /// A transaction that waits for a lock keeps its thread.
        threads: 100;
        connections;
        /// Zones also determine the placement of the failover monitor, as they do for a store.
        zone;
        price: 200.0;
    }
}

choices! {
    /// Transaction isolation level.
    pub enum Isolation {
        /// Read committed: a read sees the latest committed value, and writers of the same value block each other.
        ReadCommitted = "read-committed",
        /// Snapshot isolation: reads see the state at the start of the transaction. A second writer of a value waits for the first, and
        /// is aborted if the first commits.
        Snapshot = "snapshot",
        /// Serializable, using two-phase locking (2PL): read and write locks are held until commit, and a deadlock aborts one
        /// transaction.
        Serializable = "serializable",
        /// Serializable snapshot isolation (SSI): reads take no locks, and a transaction that could complete a dependency cycle is
        /// aborted.
        SerializableSnapshot = "serializable-snapshot",
    }
}

/// A statement of a transaction.
#[derive(Clone, PartialEq, Debug)]
pub enum Statement {
    /// Reads columns. Other columns are read on first use.
    Read(Vec<String>),
    /// Rolls back the transaction unless the condition is true.
    Require(Condition),
    /// Sets each column to the value of its expression.
    Write(BTreeMap<String, Sum>),
    /// Time spent with the transaction open, such as application think time.
    Work(OpenWork),
}

declare! {
    /// Time spent with the transaction open, such as application think time.
    pub struct OpenWork {
        /// Time spent with the transaction open, such as application think time.
        work: Distribution;
    }
}

one_entry! {
    Statement {
        [Work(OpenWork) = "work": "{\"work\": time}"]
        Read(Vec<String>) = "read": "[columns]",
        Require(Condition) = "require": "condition",
        Write(BTreeMap<String, Sum>) = "write": "{column: sum}",
    }

    fn find(&self, path: &[&str]) -> Option<netsplit_base::params::Param> {
        match self {
            Self::Work(own) => own.find(path),
            Self::Read(_) | Self::Require(_) | Self::Write(_) => None,
        }
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, netsplit_base::params::Param)>) {
        if let Self::Work(own) = self {
            own.list(prefix, into);
        }
    }
}

/// A condition over the columns of a row.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Condition(pub Expression);

/// A sum over the columns of a row.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Sum(pub Expression);

/// Makes a type of expressions a field, read from text.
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
expression!(Sum, Expression::sum, "a - 100");
