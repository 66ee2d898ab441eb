//! The bank workload: every read of all accounts must show the same total and no negative balance.
//!
//! `read` returns a map from accounts to balances, and `transfer` is ignored. The expected total is the initial balance times the number
//! of accounts in the first read; without an initial balance it is the total of that read.

use netsplit_base::params::Issue;

use super::{Fault, Judgement, Step, Tree, invalid_value_error, unsupported_error};
use crate::history::workload::End;

pub(super) fn check(steps: &[Step], initial: Option<i64>) -> Result<Judgement, Issue> {
    let mut total = None;
    let (mut reads, mut accounts, mut evidence) = (0, 0, Vec::new());
    for step in steps {
        match (step.function.as_str(), step.end) {
            ("read", End::Done) => {}
            ("read" | "transfer", _) => continue,
            _ => return Err(unsupported_error(step, "read or transfer")),
        }
        reads += 1;
        let balances = balances(step)?;
        accounts = balances.len().max(accounts);
        let sum: i128 = balances.iter().copied().map(i128::from).sum();
        let expected = initial.map_or(sum, |balance| i128::from(balance) * balances.len() as i128);
        let (total, first) = *total.get_or_insert((expected, step));
        let line = step.line;
        if sum != total {
            let says = format!(
                "The read on line {line} returns a total balance of {sum}; the expected total is {total}."
            );
            let mut shown = vec![first, step];
            shown.dedup();
            evidence.push(Fault::involving(&shown, says));
        } else if let Some(low) = balances.iter().find(|balance| **balance < 0) {
            let says = format!("The read on line {line} returns a negative balance of {low}.");
            evidence.push(Fault::involving(&[step], says));
        }
    }
    let Some((total, _)) = total.filter(|_| accounts > 0) else {
        return Ok(Judgement::undecided(
            "The history has no successful read of the account balances.",
        ));
    };
    if reads == 1 && initial.is_none() && evidence.is_empty() {
        return Ok(Judgement::undecided(
            "The total balance cannot be checked: only one read succeeded, and no initial balance was given.",
        ));
    }
    Ok(Judgement::of(
        format!(
            "Every read returns a total balance of {total} and no negative balance ({} checked).",
            crate::verdicts::counted(reads, "read")
        ),
        format!(
            "{} of {reads} reads returned a wrong total balance or a negative balance.",
            evidence.len()
        ),
        evidence,
    ))
}

fn balances(step: &Step) -> Result<Vec<i64>, Issue> {
    let Tree::Map(accounts) = &step.told else {
        return Err(invalid_value_error(step, "a map from accounts to integers"));
    };
    let balances = accounts.iter().map(|(_, balance)| balance.number());
    balances
        .collect::<Option<_>>()
        .ok_or_else(|| invalid_value_error(step, "a map from accounts to integers"))
}
