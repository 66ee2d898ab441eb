//! The live values of a database.

use std::any::Any;
use std::sync::Arc;

use netsplit_base::luck::Sampler;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_machines::transactions::database::{Expression, Formula, Isolation, Statement};

use super::driver::DatabaseDriver;
use super::params::{self, Database};

/// The live values of a database.
#[derive(Clone, Debug)]
pub(super) struct Settings {
    pub(super) isolation: Isolation,
    /// Names of the columns.
    pub(super) columns: Vec<String>,
    /// A row at the start.
    pub(super) start: Vec<i64>,
    pub(super) rows: u32,
    /// By the numbers that callers name them by.
    pub(super) transactions: Vec<Vec<Planned>>,
    pub(super) rules: Vec<Formula>,
    /// Conditions that rows should meet at the end.
    pub(super) at_rest: Vec<Formula>,
    /// True if transactions under outdated locks are aborted.
    pub(super) fencing: bool,
}

/// A statement, and the time that it takes.
#[derive(Clone, Debug)]
pub(super) struct Planned {
    pub(super) statement: Statement,
    pub(super) time: Sampler,
}

impl Settings {
    /// Every name is a column, or the scenario would have been refused.
    pub(super) fn new(node: &Database) -> Self {
        let columns: Vec<_> = node.values.keys().map(String::as_str).collect();
        let planned = |statement: &params::Statement| {
            let time = match statement {
                params::Statement::Work(own) => &own.work,
                params::Statement::Read(_)
                | params::Statement::Require(_)
                | params::Statement::Write(_) => &node.statement,
            };
            Some(Planned {
                statement: resolve(statement, &columns)?,
                time: time.sampler(),
            })
        };
        let transactions = node.transactions.values();
        let formulas = |conditions: &[params::Condition]| {
            let conditions = conditions.iter();
            let formulas = conditions.filter_map(|condition| formula(&condition.0, &columns));
            formulas.collect()
        };
        Self {
            isolation: match node.isolation {
                params::Isolation::ReadCommitted => Isolation::ReadCommitted,
                params::Isolation::Snapshot => Isolation::Snapshot,
                params::Isolation::Serializable => Isolation::Serializable,
                params::Isolation::SerializableSnapshot => Isolation::SerializableSnapshot,
            },
            start: node.values.values().copied().map(i64::from).collect(),
            rows: node.rows,
            transactions: transactions
                .map(|statements| statements.iter().filter_map(planned).collect())
                .collect(),
            rules: formulas(&node.rules),
            at_rest: formulas(&node.at_rest),
            fencing: node.fencing,
            columns: node.values.keys().cloned().collect(),
        }
    }
}

impl Settings {
    /// An item by its column, and by its row if there are several.
    pub(super) fn name_of(&self, item: u32) -> String {
        let columns = self.columns.len() as u32;
        let column = &self.columns[(item % columns) as usize];
        match self.rows {
            1 => column.clone(),
            _ => format!("{column} of row {}", item / columns),
        }
    }
}

fn formula(expression: &Expression, columns: &[&str]) -> Option<Formula> {
    Formula::new(expression.clone(), columns).ok()
}

fn resolve(statement: &params::Statement, columns: &[&str]) -> Option<Statement> {
    let place = |name: &String| {
        let place = columns.iter().position(|column| column == name);
        place.map(|place| place as u32)
    };
    Some(match statement {
        params::Statement::Read(names) => Statement::Read(names.iter().filter_map(place).collect()),
        params::Statement::Require(condition) => {
            Statement::Require(formula(&condition.0, columns)?)
        }
        params::Statement::Write(sets) => {
            let sets = sets.iter();
            let sets = sets.map(|(name, sum)| Some((place(name)?, formula(&sum.0, columns)?)));
            Statement::Write(sets.collect::<Option<_>>()?)
        }
        params::Statement::Work(_) => Statement::Work,
    })
}

impl MachineSettings for Settings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(DatabaseDriver::new(Arc::new(self.clone())))
    }

    /// Each statement ends, and the log is synced.
    fn expected_events(&self) -> f64 {
        let longest = self.transactions.iter().map(Vec::len).max();
        longest.unwrap_or_default() as f64 + 1.0
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}
