//! A database in a plan.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path, listed, shorten};
use netsplit_engine::plan::{NodeSettings, Op, Program, Traits};
use netsplit_machines::transactions::database::{Expression, Formula};

use super::params::{Condition, Database, Statement};
use super::settings::Settings;
use crate::node_kinds::contract::{Hosting, NodeKind, Resolver, Site, pool};
use crate::scenario::Accepts;

/// The most columns, transactions, rules, and statements of a transaction.
const MOST: usize = 100;

impl NodeKind for Database {
    fn traits(&self) -> Traits {
        Traits {
            keeps_writes: true,
            refuses_calls: Some(
                "a database only executes transactions; use the step {\"transaction\": name, \"at\": database}",
            ),
            ..Traits::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::one(&self.zone, self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        Some(self.concurrency)
    }

    fn accepts(&self) -> Option<&Accepts> {
        self.connections.as_ref()
    }

    fn detail(&self, _: &str) -> String {
        format!("database, {}", self.isolation.word())
    }

    fn transactions(&self) -> Vec<&str> {
        self.transactions.keys().map(String::as_str).collect()
    }

    fn check(&self, _: Site<'_>, path: &Path, issues: &mut Issues) {
        check_columns(self, &path.child("values"), issues);
        let path_of_all = path.child("transactions");
        check_length(
            self.transactions.len(),
            "transactions",
            &path_of_all,
            issues,
        );
        for (name, statements) in &self.transactions {
            let path = path_of_all.child(name);
            check_length(statements.len(), "statements", &path, issues);
            for (index, statement) in statements.iter().enumerate() {
                check_statement(self, statement, &path.child(&index.to_string()), issues);
            }
        }
        check_conditions(self, &self.rules, &path.child("rules"), issues);
        check_conditions(self, &self.at_rest, &path.child("at_rest"), issues);
    }

    fn settings(&self, _: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        Ok(NodeSettings {
            pool: pool(self.concurrency, self.queue, &self.queueing),
            handlers: NodeSettings::handled_by(&Program::of(vec![Op::Act])),
            machine: Some(Arc::new(Settings::new(self))),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

fn check_length(found: usize, what: &str, path: &Path, issues: &mut Issues) {
    if found > MOST {
        issues.add(
            path,
            format!("expected at most {MOST} {what}, found {found}"),
        );
    }
}

fn check_conditions(
    database: &Database,
    conditions: &[Condition],
    path: &Path,
    issues: &mut Issues,
) {
    check_length(conditions.len(), "conditions", path, issues);
    for (index, condition) in conditions.iter().enumerate() {
        let path = path.child(&index.to_string());
        if check_expression(database, &condition.0, &path, issues) == Some(0) {
            issues.add(&path, "expected an invariant that the initial values satisfy, found one that they violate");
        }
    }
}

fn check_columns(database: &Database, path: &Path, issues: &mut Issues) {
    let found = database.values.len();
    if !(1..=MOST).contains(&found) {
        issues.add(path, format!("expected 1 to {MOST} columns, found {found}"));
    }
    for name in database.values.keys() {
        // As a sum that is a name and nothing else reads it.
        let read = Expression::sum(name);
        if !read.is_ok_and(|read| read.names() == [name.as_str()]) {
            issues.add(
                &path.child(name),
                "expected a column name of letters, digits and _ that starts with a letter",
            );
        }
    }
}

fn check_statement(database: &Database, statement: &Statement, path: &Path, issues: &mut Issues) {
    match statement {
        Statement::Read(names) => check_names(database, names, &path.child("read"), issues),
        Statement::Require(condition) => {
            check_expression(database, &condition.0, &path.child("require"), issues);
        }
        Statement::Write(sets) => {
            let path = path.child("write");
            for (name, sum) in sets {
                let path = path.child(name);
                check_names(database, std::slice::from_ref(name), &path, issues);
                check_expression(database, &sum.0, &path, issues);
            }
        }
        Statement::Work(_) => {}
    }
}

fn check_names(database: &Database, names: &[String], path: &Path, issues: &mut Issues) {
    let unknown = names
        .iter()
        .filter(|name| !database.values.contains_key(*name));
    for name in unknown {
        let known = listed(database.values.keys().map(String::as_str));
        let name = shorten(name);
        issues.add(
            path,
            format!("expected a column ({known}), found \"{name}\""),
        );
    }
}

/// Reports names that are no columns, and numbers that do not fit. Returns the value in a row as it is at the start.
fn check_expression(
    database: &Database,
    expression: &Expression,
    path: &Path,
    issues: &mut Issues,
) -> Option<i64> {
    check_names(database, expression.names(), path, issues);
    let columns: Vec<_> = database.values.keys().map(String::as_str).collect();
    let start: Vec<_> = database.values.values().collect();
    let formula = Formula::new(expression.clone(), &columns).ok()?;
    let value = formula.evaluate(|column| i64::from(*start[column as usize]));
    if value.is_none() {
        let text = shorten(expression.text());
        issues.add(
            path,
            format!(
                "expected an expression that fits in 64 bits, found \"{text}\", which overflows with the initial values"
            ),
        );
    }
    value
}
