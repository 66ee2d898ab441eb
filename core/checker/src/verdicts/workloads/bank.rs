//! The bank workload: every read of all accounts must show the same total and no negative balance.
//!
//! `read` returns a map from accounts to balances, and `transfer` is ignored. The expected total is the initial balance times the number
//! of accounts in the first read; without an initial balance it is the total of that read.

use netsplit_base::params::Issue;

use super::{
    Tree, WorkloadAnomaly, WorkloadOperation, WorkloadVerdict, invalid_value_error,
    unsupported_error,
};
use crate::history::workload::End;

pub(super) fn check(
    steps: &[WorkloadOperation],
    initial: Option<i64>,
) -> Result<WorkloadVerdict, Issue> {
    let mut total = None;
    let mut read_count = 0;
    let mut account_count = 0;
    let mut evidence = Vec::new();
    for step in steps {
        match (step.function.as_str(), step.end) {
            ("read", End::Done) => {}
            ("read" | "transfer", _) => continue,
            _ => return Err(unsupported_error(step, "read or transfer")),
        }
        read_count += 1;
        let balances = parse_balances(step)?;
        account_count = balances.len().max(account_count);
        let sum: i128 = balances.iter().copied().map(i128::from).sum();
        let expected = initial.map_or(sum, |balance| i128::from(balance) * balances.len() as i128);
        let (total, first_read) = *total.get_or_insert((expected, step));
        let line = step.line;
        if sum != total {
            let message = format!(
                "The read on line {line} returns a total balance of {sum}; the expected total is {total}."
            );
            let mut involved_steps = vec![first_read, step];
            involved_steps.dedup();
            evidence.push(WorkloadAnomaly::involving(&involved_steps, message));
        } else if let Some(negative_balance) = balances.iter().find(|balance| **balance < 0) {
            let message = format!(
                "The read on line {line} returns a negative balance of {negative_balance}."
            );
            evidence.push(WorkloadAnomaly::involving(&[step], message));
        }
    }
    let Some((total, _)) = total.filter(|_| account_count > 0) else {
        return Ok(WorkloadVerdict::inconclusive(
            "The history has no successful read of the account balances.",
        ));
    };
    if read_count == 1 && initial.is_none() && evidence.is_empty() {
        return Ok(WorkloadVerdict::inconclusive(
            "The total balance cannot be checked: only one read succeeded, and no initial balance was given.",
        ));
    }
    Ok(WorkloadVerdict::pass_or_fail(
        format!(
            "Every read returns a total balance of {total} and no negative balance ({} checked).",
            netsplit_base::params::counted(read_count, "read")
        ),
        format!(
            "{} of {read_count} reads returned a wrong total balance or a negative balance.",
            evidence.len()
        ),
        evidence,
    ))
}

fn parse_balances(step: &WorkloadOperation) -> Result<Vec<i64>, Issue> {
    let Tree::Map(accounts) = &step.told else {
        return Err(invalid_value_error(step, "a map from accounts to integers"));
    };
    let balances = accounts.iter().map(|(_, balance)| balance.number());
    balances
        .collect::<Option<_>>()
        .ok_or_else(|| invalid_value_error(step, "a map from accounts to integers"))
}
