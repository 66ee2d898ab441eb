//! Parameters of a database.

use std::collections::BTreeMap;

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Field, Issues, Kind, Money, Path, choices, declare, one_entry};
use netsplit_base::time::Span;
use netsplit_machines::transactions::database::Expression;
use serde_json::{Value, json};

use crate::scenario::{Accepts, Queueing, defaults};

declare! {
    /// Keeps rows of whole numbers and carries out transactions on them, each on one row.
    pub struct Database {
        /// The columns of a row, each with its whole number at the start.
        values: BTreeMap<String, u32>, @fixed;
        /// Number of rows. The key of a request, modulo this, is its row.
        rows: u32 = 1, in 1.0..=100_000.0, @fixed;
        /// The transactions that callers may ask for, by name, each statement by statement.
        transactions: BTreeMap<String, Vec<Statement>>, @fixed;
        /// How far transactions are kept from noticing each other.
        isolation: Isolation = Isolation::Serializable, @fixed;
        /// Conditions that each row should meet after every commit, such as `a + b >= 0`. They are judged, not enforced.
        rules: Vec<Condition> = Vec::new(), @fixed;
        /// Conditions that each row should meet at the end of the run, where several transactions belong together. Rows whose last request has
        /// not ended are left out.
        at_rest: Vec<Condition> = Vec::new(), @fixed;
        /// Aborts transactions that come under a lock that somebody else has got since, by their tokens (fencing).
        fencing: bool = false;
        /// Time of work for a statement.
        statement: Distribution = Distribution::Constant(Span(200_000));
        /// Time the disk takes to make commits durable.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Transactions that it works on at once; one that waits for a lock holds its place.
        concurrency: u32 = 100, in 1.0..=100_000.0;
        /// Requests that may wait for a place; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Limits the connections to one process, and says what each costs; without limit, and free, if left out.
        connections: Option<Accepts> = None;
        /// Zone of its host, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price a month.
        price: Money = Money(200.0), in 0.0..=1e6;
    }
}

choices! {
    /// How far transactions are kept from noticing each other.
    pub enum Isolation {
        /// A read sees what was committed last; writers of the same wait for each other.
        ReadCommitted = "read-committed",
        /// All reads see the moment at which the transaction began; of two that write the same, the second to commit is aborted.
        Snapshot = "snapshot",
        /// As if they ran one after the other: reads and writes hold locks until the end, and a deadlock aborts one.
        Serializable = "serializable",
        /// As if they ran one after the other, without waiting: snapshots, and a transaction that may close a circle of reads and writes is aborted.
        SerializableSnapshot = "serializable-snapshot",
    }
}

/// A statement of a transaction.
#[derive(Clone, PartialEq, Debug)]
pub enum Statement {
    /// Reads columns. Others are read where their value is first needed.
    Read(Vec<String>),
    /// Declines the transaction unless this holds.
    Require(Condition),
    /// Writes columns, each by its sum.
    Write(BTreeMap<String, Sum>),
    /// Time that passes while the transaction is open.
    Work(OpenWork),
}

declare! {
    /// Time that passes while the transaction is open.
    pub struct OpenWork {
        /// Time that passes while the transaction is open, such as that of a caller who computes.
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
