//! The resolved settings of a database.

use std::sync::Arc;

use netsplit_base::collections::SortedSet;
use netsplit_base::random::Sampler;
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::{ConsistencyLevel, Driver, Leadership, MachineSettings};
use netsplit_engine::packet::{Request, TransactionCall};
use netsplit_engine::payload::Payload;
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::RequestKind;
use netsplit_machines::transactions::database::{Expression, Formula, Isolation, Statement};

use super::driver::DatabaseDriver;
use super::params::{self, Database};
use crate::node_kinds::contract::Resolver;
use crate::node_kinds::two_phase::branch::Coordinators;
use crate::scenario::Replication;
use crate::stores;
use crate::stores::{Durability, Idempotency};

/// The resolved settings of a database.
#[derive(Clone, Debug)]
pub(super) struct Settings {
    /// The index of the database's node.
    pub(super) node: u16,
    /// The number of processes that store data.
    pub(super) replicas: u32,
    pub(super) storage: Storage,
    pub(super) isolation: Isolation,
    pub(super) deadlock_timeout: Span,
    /// Names of the columns.
    pub(super) columns: Vec<String>,
    /// The initial values of a row.
    pub(super) initial_row: Vec<i64>,
    pub(super) row_count: u32,
    /// The statements of each transaction, by index.
    pub(super) transactions: Vec<Vec<TimedStatement>>,
    pub(super) invariants: Vec<Formula>,
    /// Conditions that rows should meet at the end.
    pub(super) at_rest: Vec<Formula>,
    /// True if transactions with a stale fencing token are aborted.
    pub(super) fencing: bool,
    /// The service times of plain requests, if the driver simulates them. Otherwise the node's handlers do.
    pub(super) plain_times: Option<PlainServiceTimes>,
    pub(super) idempotency: Option<Idempotency>,
    pub(super) outbox: Option<OutboxSettings>,
    /// True if observers compare the database's rows with published events.
    pub(super) observes_rows: bool,
    /// The orchestrators that call the database, by route.
    pub(super) coordinators: Coordinators,
}

/// When a log record is acknowledged.
#[derive(Clone, Debug)]
pub(super) enum Storage {
    /// After the fsync.
    Disk,
    /// Before the fsync.
    Memory,
    /// When this store acknowledges it.
    Replicated(Arc<dyn MachineSettings>),
}

/// Service times of plain requests.
#[derive(Clone, Debug)]
pub(super) struct PlainServiceTimes {
    pub(super) read: Sampler,
    pub(super) write: Sampler,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct OutboxSettings {
    topic: RequestKind,
    pub(super) poll_interval: Span,
    /// The number of events between checkpoints, if the outbox uses change data capture (CDC).
    pub(super) events_per_checkpoint: Option<u32>,
    pub(super) relay_count: u16,
}

/// The nodes whose rows observers compare with published events.
pub(in crate::node_kinds) fn nodes_with_rows(plan: &Plan) -> impl Iterator<Item = &NodeShape> {
    let nodes = plan.nodes_with::<Settings>();
    nodes.filter_map(|(node, settings)| settings.observes_rows.then_some(node))
}

/// The nodes that have an outbox, each with the topic that it publishes to.
pub(in crate::node_kinds) fn outboxes(
    plan: &Plan,
) -> impl Iterator<Item = (&NodeShape, RequestKind)> {
    let nodes = plan.nodes_with::<Settings>();
    nodes.filter_map(|(node, settings)| Some((node, settings.outbox?.topic)))
}

/// The databases that have transactions.
pub(super) fn transactional_databases(
    plan: &Plan,
) -> impl Iterator<Item = (&NodeShape, &Settings)> {
    let nodes = plan.nodes_with::<Settings>();
    nodes.filter(|(_, settings)| !settings.transactions.is_empty())
}

fn storage(node: &Database, store: Option<Arc<dyn MachineSettings>>) -> Storage {
    match (store, &node.replication) {
        (Some(store), _) => Storage::Replicated(store),
        (None, Replication::Single(single)) if single.durability == Durability::Memory => {
            Storage::Memory
        }
        (None, _) => Storage::Disk,
    }
}

/// A statement, and the time that it takes.
#[derive(Clone, Debug)]
pub(super) struct TimedStatement {
    pub(super) statement: Statement,
    pub(super) service_time: Sampler,
}

impl Settings {
    /// Resolves a database's parameters. Column names have already been validated.
    pub(super) fn new(
        resolver: &Resolver<'_>,
        node: &Database,
        store: Option<Arc<dyn MachineSettings>>,
        observes_rows: bool,
    ) -> Self {
        let columns: Vec<_> = node.values.keys().map(String::as_str).collect();
        let timed_statement = |statement: &params::Statement| {
            let time = match statement {
                params::Statement::Work(think_time) => &think_time.work,
                params::Statement::Read(_)
                | params::Statement::Require(_)
                | params::Statement::Write(_) => &node.statement,
            };
            Some(TimedStatement {
                statement: resolve_statement(statement, &columns)?,
                service_time: time.sampler(),
            })
        };
        let transactions = node.transactions.values();
        let formulas = |conditions: &[params::Condition]| {
            let conditions = conditions.iter();
            let formulas = conditions.filter_map(|condition| formula(&condition.0, &columns));
            formulas.collect()
        };
        Self {
            node: resolver.node,
            replicas: stores::of(&node.replication).replicas(),
            storage: storage(node, store),
            deadlock_timeout: node.deadlock_timeout,
            plain_times: (!node.transactions.is_empty()).then(|| PlainServiceTimes {
                read: node.read.sampler(),
                write: node.write.sampler(),
            }),
            idempotency: node.idempotency_keys().cloned(),
            outbox: node.outbox.as_ref().map(|outbox| OutboxSettings {
                topic: resolver.shape.topic(&outbox.publish),
                poll_interval: outbox.poll,
                events_per_checkpoint: outbox.capture.as_ref().map(|capture| capture.checkpoint),
                relay_count: outbox
                    .relays
                    .filter(|_| outbox.capture.is_none())
                    .map_or(1, |count| count as u16),
            }),
            observes_rows,
            coordinators: Coordinators::new(resolver),
            isolation: match node.isolation {
                params::Isolation::ReadCommitted => Isolation::ReadCommitted,
                params::Isolation::Snapshot => Isolation::Snapshot,
                params::Isolation::Serializable => Isolation::Serializable,
                params::Isolation::SerializableSnapshot => Isolation::SerializableSnapshot,
            },
            initial_row: node.values.values().copied().map(i64::from).collect(),
            row_count: node.rows,
            transactions: transactions
                .map(|statements| statements.iter().filter_map(timed_statement).collect())
                .collect(),
            invariants: formulas(&node.rules),
            at_rest: formulas(&node.at_rest),
            fencing: node.fencing,
            columns: node.values.keys().cloned().collect(),
        }
    }

    /// The display name of an item: its column, and its row if there are several rows.
    pub(super) fn item_name(&self, item: u32) -> String {
        let columns = self.columns.len() as u32;
        let column = &self.columns[(item % columns) as usize];
        match self.row_count {
            1 => column.clone(),
            _ => format!("{column} of row {}", item / columns),
        }
    }
}

fn formula(expression: &Expression, columns: &[&str]) -> Option<Formula> {
    Formula::new(expression.clone(), columns).ok()
}

fn resolve_statement(statement: &params::Statement, columns: &[&str]) -> Option<Statement> {
    let column_index = |name: &String| {
        let index = columns.iter().position(|column| column == name);
        index.map(|index| index as u32)
    };
    Some(match statement {
        params::Statement::Read(names) => {
            Statement::Read(names.iter().filter_map(column_index).collect())
        }
        params::Statement::Require(condition) => {
            Statement::Require(formula(&condition.0, columns)?)
        }
        params::Statement::Write(assignments) => {
            let assignments = assignments.iter();
            let assignments = assignments
                .map(|(name, sum)| Some((column_index(name)?, formula(&sum.0, columns)?)));
            Statement::Write(assignments.collect::<Option<_>>()?)
        }
        params::Statement::Work(_) => Statement::Work,
    })
}

impl Settings {
    /// Applies the writes of `transactions` to the initial row. Returns the resulting row and the written columns.
    pub(super) fn dry_run(&self, transactions: &[u32]) -> (Vec<i64>, SortedSet<usize>) {
        let mut row = self.initial_row.clone();
        let mut written_columns = SortedSet::new();
        let indices = transactions.iter();
        let procedures = indices.filter_map(|index| self.transactions.get(*index as usize));
        for step in procedures.flatten() {
            let Statement::Write(assignments) = &step.statement else {
                continue;
            };
            let old_row = row.clone();
            for (column, formula) in assignments {
                let value = formula.evaluate(|column| old_row[column as usize]);
                row[*column as usize] = value.unwrap_or(i64::MAX);
                written_columns.insert(*column as usize);
            }
        }
        (row, written_columns)
    }
}

impl MachineSettings for Settings {
    fn driver(&self, number: u32, processes: u32) -> Box<dyn Driver> {
        Box::new(DatabaseDriver::new(self.clone(), number, processes))
    }

    /// One event per statement, plus the fsync or replication. Observed rows add an outbox poll and an fsync.
    fn expected_events(&self) -> f64 {
        let max_statements = self.transactions.iter().map(Vec::len).max();
        let log_events = self.embedded().map_or(1.0, MachineSettings::expected_events);
        max_statements.unwrap_or_default() as f64
            + log_events
            + if self.observes_rows { log_events + 1.0 } else { 0.0 }
    }

    fn decode_write(&self, value: u32) -> Payload {
        let command = TransactionCall::of(value);
        if (command.transaction as usize) < self.transactions.len() {
            Payload::Transaction(command)
        } else {
            Payload::Value(value)
        }
    }

    fn column_changes(&self, transaction: u32) -> Vec<(u32, i64)> {
        let (row, written_columns) = self.dry_run(&[transaction]);
        let change =
            |column: usize| (column as u32, row[column].wrapping_sub(self.initial_row[column]));
        written_columns.into_iter().map(change).collect()
    }

    fn fences(&self) -> bool {
        self.fencing
    }

    fn changes_data(&self, write: &Request) -> bool {
        let Payload::Transaction(command) = write.payload() else {
            return true;
        };
        let statements = self.transactions.get(command.transaction as usize);
        statements.is_some_and(|statements| {
            statements.iter().any(|step| matches!(step.statement, Statement::Write(_)))
        })
    }

    fn repeats(&self) -> bool {
        self.outbox.is_some()
    }

    fn leadership(&self) -> Option<Leadership> {
        self.embedded()?.leadership()
    }

    fn read_promise(&self) -> ConsistencyLevel {
        self.embedded().map_or_default(MachineSettings::read_promise)
    }

    fn term(&self) -> &'static str {
        self.embedded().map_or("term", MachineSettings::term)
    }

    fn embedded(&self) -> Option<&dyn MachineSettings> {
        match &self.storage {
            Storage::Disk | Storage::Memory => None,
            Storage::Replicated(store) => Some(&**store),
        }
    }
}
