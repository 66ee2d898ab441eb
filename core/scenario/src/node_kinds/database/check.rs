//! Validation of a database.

use netsplit_base::params::{Issues, Path, shorten, unknown};
use netsplit_machines::transactions::database::{Expression, Formula};

use super::params::{Condition, Database, Statement};
use crate::scenario::Replication;

/// The maximum number of columns, transactions, rules, and statements of a transaction.
const MAX_ITEMS: usize = 100;

pub(super) fn check(database: &Database, path: &Path, issues: &mut Issues) {
    check_replication(database, path, issues);
    check_columns(database, &path.child("values"), issues);
    let transactions_path = path.child("transactions");
    check_length(database.transactions.len(), "transactions", &transactions_path, issues);
    for (name, statements) in &database.transactions {
        let path = transactions_path.child(name);
        check_length(statements.len(), "statements", &path, issues);
        for (index, statement) in statements.iter().enumerate() {
            check_statement(database, statement, &path.child(&index.to_string()), issues);
        }
    }
    check_conditions(database, &database.rules, &path.child("rules"), issues);
    check_conditions(database, &database.at_rest, &path.child("at_rest"), issues);
}

/// Reports options that the replication mode cannot support, and settings that are given twice.
fn check_replication(database: &Database, path: &Path, issues: &mut Issues) {
    let reason = match &database.replication {
        Replication::Single(single) => {
            if single.idempotency.is_some() && database.idempotency.is_some() {
                let problem = "expected `idempotency` in one place, found it both on the database and in `replication`; remove one of the two settings";
                issues.add(&path.child("idempotency"), problem);
            }
            return;
        }
        Replication::LeaderFollower(_) | Replication::Raft(_) | Replication::MultiPaxos(_) => {
            return;
        }
        Replication::Quorum(_) | Replication::Paxos(_) => {
            "it has no leader to hold locks and order commits"
        }
        Replication::MultiLeader(_) => {
            "its leaders commit independently, so there is no single commit order"
        }
    };
    if let Some(option) = database.option_with_wal() {
        let problem = format!(
            "expected mode single, leader-follower, raft or multi-paxos with `{option}`, found {}; {reason}",
            database.replication.word()
        );
        issues.add(&path.child("replication").child("mode"), problem);
    }
}

fn check_length(count: usize, noun: &str, path: &Path, issues: &mut Issues) {
    if count > MAX_ITEMS {
        issues.add(path, format!("expected at most {MAX_ITEMS} {noun}, found {count}"));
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
            issues.add(&path, "expected an invariant that the initial values satisfy, found one that they violate; change the invariant or `values`");
        }
    }
}

fn check_columns(database: &Database, path: &Path, issues: &mut Issues) {
    let column_count = database.values.len();
    if column_count > MAX_ITEMS || column_count == 0 && !database.transactions.is_empty() {
        issues.add(path, format!("expected 1 to {MAX_ITEMS} columns, found {column_count}"));
    }
    for name in database.values.keys() {
        // A column name is valid if it parses as an expression of only that name.
        let parse_result = Expression::sum(name);
        if !parse_result.is_ok_and(|expression| expression.names() == [name.as_str()]) {
            issues.add(
                &path.child(name),
                "expected a column name that starts with a letter and contains only letters, digits and underscores",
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
        Statement::Write(assignments) => {
            let path = path.child("write");
            for (name, sum) in assignments {
                let path = path.child(name);
                check_names(database, std::slice::from_ref(name), &path, issues);
                check_expression(database, &sum.0, &path, issues);
            }
        }
        Statement::Work(_) => {}
    }
}

fn check_names(database: &Database, names: &[String], path: &Path, issues: &mut Issues) {
    let undeclared = names.iter().filter(|name| !database.values.contains_key(*name));
    for name in undeclared {
        issues.add(path, unknown("column", name, database.values.keys().map(String::as_str)));
    }
}

/// Reports unknown columns and integer overflow. Returns the expression's value in the initial row.
fn check_expression(
    database: &Database,
    expression: &Expression,
    path: &Path,
    issues: &mut Issues,
) -> Option<i64> {
    check_names(database, expression.names(), path, issues);
    let columns: Vec<_> = database.values.keys().map(String::as_str).collect();
    let initial_values: Vec<_> = database.values.values().collect();
    let formula = Formula::new(expression.clone(), &columns).ok()?;
    let value = formula.evaluate(|column| i64::from(*initial_values[column as usize]));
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
