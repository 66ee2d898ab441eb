//! Finds pairs of concurrent transactions and describes their reads and writes, for the request figure.

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_machines::transactions::database::Abort;

use super::fold::{EndedTransaction, Transactions};
use super::rules;
use super::{Settings, transactional_databases};

/// The number of neighbouring transactions, in commit order, that are searched for a conflict. The limit keeps the search linear.
const SEARCH_WINDOW: usize = 32;

/// Two concurrent transactions on one row.
#[derive(Clone, Copy, Debug)]
pub struct Race {
    /// How the transactions interfered.
    pub kind: RaceKind,
    /// The time of the race.
    pub at: Instant,
    /// The request that committed second, or was aborted.
    pub request: u32,
    /// The request of the other transaction.
    pub rival: u32,
}

/// The ways in which two transactions interfere.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RaceKind {
    /// Both transactions wrote this item, and the later one had not seen the earlier write.
    LostUpdate(u32),
    /// Each transaction read an item that the other wrote.
    WriteSkew,
    /// The database aborted one transaction because of the other.
    Conflict,
    /// Each transaction waited for a lock of the other.
    Deadlock,
    /// A commit violated an invariant. `rival` then equals `request`.
    Violation,
}

/// A transaction that has ended.
#[derive(Clone, Debug)]
pub struct Access {
    /// The end time.
    pub at: Instant,
    /// The index of the process that ran the transaction.
    pub process: u32,
    /// The values read, as text: `checking = 100, savings = 0`.
    pub reads: String,
    /// The values written, in the same form.
    pub writes: String,
    /// The reason for the abort; `None` for a commit.
    pub abort: Option<Abort>,
    /// The invariant that the commit violated.
    pub violates: Option<String>,
}

/// Lost updates, write skews, and the aborts that prevent them.
pub fn races(facts: &EvaluationContext<'_>) -> Vec<Race> {
    let transactions = facts.get::<Transactions>();
    let mut races = Vec::new();
    for ((_, settings), history) in transactional_databases(facts.plan).zip(&transactions.0) {
        races.extend(rules::find_violations(settings, history).iter().map(|breach| Race {
            kind: RaceKind::Violation,
            at: breach.transaction.at,
            request: breach.transaction.request,
            rival: breach.transaction.request,
        }));
        for (index, transaction) in history.iter().enumerate() {
            let mut predecessors = history[..index].iter().rev().take(SEARCH_WINDOW);
            let mut successors = history[index..].iter().take(SEARCH_WINDOW);
            let contends =
                |other: &&EndedTransaction| contends(facts, settings, transaction, other);
            let conflict = match transaction.end {
                Ok(1..) => {
                    predecessors.find_map(|other| Some((other, anomaly(other, transaction)?)))
                }
                Err(Abort::Conflict) => {
                    predecessors.chain(successors).find(contends).zip(Some(RaceKind::Conflict))
                }
                Err(Abort::Deadlock) => successors.find(contends).zip(Some(RaceKind::Deadlock)),
                _ => None,
            };
            races.extend(conflict.map(|(rival, kind)| Race {
                kind,
                at: transaction.at,
                request: transaction.request,
                rival: rival.request,
            }));
        }
    }
    races
}

fn anomaly(first: &EndedTransaction, second: &EndedTransaction) -> Option<RaceKind> {
    if first.is_lost || first.request == second.request {
        return None;
    }
    missed_items(second, first).next()?;
    if let Some(item) =
        missed_items(second, first).find(|item| written_value(second, *item).is_some())
    {
        return Some(RaceKind::LostUpdate(item));
    }
    let mut writes = first.writes.iter();
    let is_disjoint = writes.all(|(item, _)| written_value(second, *item).is_none());
    (is_disjoint && missed_items(first, second).next().is_some()).then_some(RaceKind::WriteSkew)
}

/// The items that `reader` read without seeing the write of `writer`.
fn missed_items(reader: &EndedTransaction, writer: &EndedTransaction) -> impl Iterator<Item = u32> {
    let reads = reader.reads.iter();
    reads
        .filter(|(item, read_commit)| {
            Some(*read_commit) < writer.commit() && written_value(writer, *item).is_some()
        })
        .map(|(item, _)| *item)
}

fn written_value(transaction: &EndedTransaction, item: u32) -> Option<i64> {
    let write = transaction.writes.iter().find(|(candidate, _)| *candidate == item);
    write.map(|(_, value)| *value)
}

/// True if `other` wrote the row of an aborted transaction, and their requests overlapped.
fn contends(
    facts: &EvaluationContext<'_>,
    settings: &Settings,
    aborted: &EndedTransaction,
    other: &EndedTransaction,
) -> bool {
    let operation = |transaction: &EndedTransaction| {
        facts.recording.operations.get(transaction.request as usize)
    };
    let (Some(victim), Some(rival)) = (operation(aborted), operation(other)) else {
        return false;
    };
    let row = other.writes.first().map(|(item, _)| item / settings.columns.len() as u32);
    row == Some(victim.key % settings.row_count)
        && aborted.request != other.request
        && victim.arrived < other.at
        && rival.arrived < aborted.at
}

/// The transactions of a request. If a transaction wrote the item `focus`, only that item is listed for it.
pub fn accesses(facts: &EvaluationContext<'_>, request: u32, focus: Option<u32>) -> Vec<Access> {
    let transactions = facts.get::<Transactions>();
    let mut accesses = Vec::new();
    for ((_, settings), history) in transactional_databases(facts.plan).zip(&transactions.0) {
        let breaches = rules::find_violations(settings, history);
        let column = |item: u32| item as usize % settings.columns.len();
        let version = |&(item, commit): &(u32, u32)| {
            if commit == 0 {
                return Some((item, settings.initial_row[column(item)]));
            }
            let writer = history.iter().find(|other| other.commit() == Some(commit))?;
            Some((item, written_value(writer, item)?))
        };
        for transaction in history.iter().filter(|transaction| transaction.request == request) {
            let focus = focus.filter(|item| written_value(transaction, *item).is_some());
            let format_values = |values: &mut dyn Iterator<Item = (u32, i64)>| {
                let values = values.filter(|(item, _)| focus.is_none_or(|focus| focus == *item));
                let format_item =
                    |(item, value)| format!("{} = {value}", settings.columns[column(item)]);
                values.map(format_item).collect::<Vec<_>>().join(", ")
            };
            let breach = breaches.iter().find(|breach| breach.transaction == transaction);
            accesses.push(Access {
                at: transaction.at,
                process: transaction.process,
                reads: format_values(&mut transaction.reads.iter().filter_map(version)),
                writes: format_values(&mut transaction.writes.iter().copied()),
                abort: transaction.end.err(),
                violates: breach.map(|breach| breach.condition.text().to_owned()),
            });
        }
    }
    accesses
}
