//! A table of a coordinator's transactions, with a cell for each branch.

use std::cmp::Reverse;

use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_machines::transactions::two_phase::{BranchState, Decision};

use super::coordinator_settings;
use super::fold::{BranchSnapshot, Transaction, transactions};

/// The maximum number of transactions shown.
const MAX_ROWS: usize = 10;

/// The transactions of a coordinator.
#[derive(Debug)]
struct TransactionTable {
    process: u32,
}

/// The transactions of a node, if it is a coordinator.
pub(super) fn node_table(plan: &Plan, _: &Recording, node: u32) -> Option<Box<dyn NodeTable>> {
    let process = plan.shape.topology.nodes.get(node as usize)?.first;
    coordinator_settings(plan, process)?;
    Some(Box::new(TransactionTable { process }))
}

impl NodeTable for TransactionTable {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let mut own_transactions = transactions(moment.plan, moment.recording, moment.at);
        let node = |process: u32| moment.plan.shape.processes[process as usize].node;
        own_transactions.retain(|transaction| node(transaction.process) == node(self.process));
        // In-doubt transactions come first, oldest on top; the others follow, newest on top.
        sort::by_key(&mut own_transactions, |transaction| {
            let in_doubt = is_in_doubt(transaction);
            let sort_key =
                if in_doubt { transaction.begun.0 } else { u64::MAX - transaction.begun.0 };
            (Reverse(in_doubt), sort_key)
        });
        own_transactions.truncate(MAX_ROWS);
        StateTable {
            title: "Transactions".to_owned(),
            help: "Each row is a transaction, and each cell is a participant: P = prepared and locked, R = pre-committed (3PC), C = committed, A = aborted, L = lost by the participant's store. The table lists in-doubt transactions first, oldest at the top, and then the most recent transactions."
                .to_owned(),
            rows: own_transactions.iter().map(|transaction| row(moment, transaction)).collect(),
        }
    }
}

fn is_in_doubt(transaction: &Transaction) -> bool {
    let mut doubts = transaction.doubts();
    doubts.any(|doubt| doubt.until == Instant::NEVER)
}

fn row(moment: &RunSnapshot<'_>, transaction: &Transaction) -> StateTableRow {
    let parts = (0..).zip(&transaction.parts);
    let cells = parts.map(|(index, part)| branch_cell(moment, index, part));
    StateTableRow {
        label: format!("request {}", transaction.request()),
        cells: cells.chain([decision_cell(transaction)]).collect(),
    }
}

fn branch_cell(moment: &RunSnapshot<'_>, index: u32, part: &BranchSnapshot) -> Cell {
    let participant = moment.name(part.participant);
    let format_time = |at: Instant| format!("{:.3} s", at.as_secs());
    let (text, status, tone) = match (part.end, part.ready.or(part.promised)) {
        (Some((BranchState::Committed, when)), _) => {
            ("C", format!("committed at {}", format_time(when)), Tone::Good)
        }
        (
            Some((BranchState::Aborted | BranchState::Prepared | BranchState::PreCommitted, when)),
            _,
        ) => ("A", format!("aborted at {}", format_time(when)), Tone::Plain),
        (None, Some(when)) if part.ready.is_some() => (
            "R",
            format!("pre-committed at {}: all participants voted yes", format_time(when)),
            Tone::Busy,
        ),
        (None, Some(when)) => {
            ("P", format!("prepared at {}; its account is locked", format_time(when)), Tone::Busy)
        }
        (None, None) if part.lost.is_some() => ("L", "lost by its store".to_owned(), Tone::Bad),
        (None, None) => ("", "not prepared".to_owned(), Tone::Plain),
    };
    Cell {
        text: text.to_owned(),
        says: format!("part {} at {participant}: {status}", index + 1),
        group: index,
        tone,
    }
}

fn decision_cell(transaction: &Transaction) -> Cell {
    let (text, description, tone) = match transaction.decision {
        Some(Decision::Committed) => ("committed", "the coordinator decided to commit", Tone::Good),
        Some(Decision::Aborted) => ("aborted", "the coordinator decided to abort", Tone::Plain),
        None => ("open", "not decided", Tone::Busy),
    };
    Cell { text: text.to_owned(), says: description.to_owned(), group: u32::MAX, tone }
}
