//! Pairs of concurrent transactions, and their reads and writes in words, for the request figure.

use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;
use netsplit_machines::transactions::database::Abort;

use super::fold::{Ended, Transactions};
use super::rules;
use super::{Settings, transactional};

/// A rival is sought among this many neighbours in commit order, which keeps the search linear.
const NEIGHBOURS: usize = 32;

/// Two concurrent transactions on one row.
#[derive(Clone, Copy, Debug)]
pub struct Race {
    pub kind: RaceKind,
    pub at: Instant,
    /// The request that committed second, or was aborted.
    pub request: u32,
    pub rival: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RaceKind {
    /// Both wrote this item, and the second had not seen the first write.
    LostUpdate(u32),
    WriteSkew,
    Conflict,
    Deadlock,
    /// A commit violated an invariant. The request is its own rival.
    Violation,
}

/// A transaction that has ended.
#[derive(Clone, Debug)]
pub struct Access {
    pub at: Instant,
    pub process: u32,
    /// The values read, as text: `checking = 100, savings = 0`.
    pub reads: String,
    pub writes: String,
    pub abort: Option<Abort>,
    /// The invariant that its commit violated.
    pub violates: Option<String>,
}

/// Lost updates, write skews, and the aborts that prevent them.
pub fn races(facts: &Facts<'_>) -> Vec<Race> {
    let transactions = facts.get::<Transactions>();
    let mut races = Vec::new();
    for ((_, settings), ended) in transactional(facts.plan).zip(&transactions.0) {
        races.extend(rules::breaches(settings, ended).iter().map(|breach| Race {
            kind: RaceKind::Violation,
            at: breach.ended.at,
            request: breach.ended.request,
            rival: breach.ended.request,
        }));
        for (index, transaction) in ended.iter().enumerate() {
            let mut before = ended[..index].iter().rev().take(NEIGHBOURS);
            let mut after = ended[index..].iter().take(NEIGHBOURS);
            let contends = |other: &&Ended| contends(facts, settings, transaction, other);
            let conflict = match transaction.end {
                Ok(1..) => before.find_map(|other| Some((other, anomaly(other, transaction)?))),
                Err(Abort::Conflict) => before
                    .chain(after)
                    .find(contends)
                    .zip(Some(RaceKind::Conflict)),
                Err(Abort::Deadlock) => after.find(contends).zip(Some(RaceKind::Deadlock)),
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

fn anomaly(first: &Ended, second: &Ended) -> Option<RaceKind> {
    if first.is_lost || first.request == second.request {
        return None;
    }
    missed(second, first).next()?;
    if let Some(item) = missed(second, first).find(|item| written(second, *item).is_some()) {
        return Some(RaceKind::LostUpdate(item));
    }
    let mut writes = first.writes.iter();
    let is_disjoint = writes.all(|(item, _)| written(second, *item).is_none());
    (is_disjoint && missed(first, second).next().is_some()).then_some(RaceKind::WriteSkew)
}

/// The items that one transaction read without seeing the write of another.
fn missed(reader: &Ended, writer: &Ended) -> impl Iterator<Item = u32> {
    let reads = reader.reads.iter();
    reads
        .filter(|(item, observation)| {
            Some(*observation) < writer.commit() && written(writer, *item).is_some()
        })
        .map(|(item, _)| *item)
}

fn written(transaction: &Ended, item: u32) -> Option<i64> {
    let write = transaction
        .writes
        .iter()
        .find(|(written, _)| *written == item);
    write.map(|(_, value)| *value)
}

/// True if `other` wrote the row of an aborted transaction, and their requests overlapped.
fn contends(facts: &Facts<'_>, settings: &Settings, aborted: &Ended, other: &Ended) -> bool {
    let operation =
        |transaction: &Ended| facts.recording.operations.get(transaction.request as usize);
    let (Some(victim), Some(rival)) = (operation(aborted), operation(other)) else {
        return false;
    };
    let row = other
        .writes
        .first()
        .map(|(item, _)| item / settings.columns.len() as u32);
    row == Some(victim.key % settings.rows)
        && aborted.request != other.request
        && victim.arrived < other.at
        && rival.arrived < aborted.at
}

/// The transactions of a request. One that wrote the item `focus` is reduced to that item.
pub fn accesses(facts: &Facts<'_>, request: u32, focus: Option<u32>) -> Vec<Access> {
    let transactions = facts.get::<Transactions>();
    let mut accesses = Vec::new();
    for ((_, settings), ended) in transactional(facts.plan).zip(&transactions.0) {
        let breaches = rules::breaches(settings, ended);
        let column = |item: u32| item as usize % settings.columns.len();
        let version = |&(item, commit): &(u32, u32)| {
            if commit == 0 {
                return Some((item, settings.start[column(item)]));
            }
            let writer = ended.iter().find(|other| other.commit() == Some(commit))?;
            Some((item, written(writer, item)?))
        };
        for transaction in ended
            .iter()
            .filter(|transaction| transaction.request == request)
        {
            let focus = focus.filter(|item| written(transaction, *item).is_some());
            let list = |values: &mut dyn Iterator<Item = (u32, i64)>| {
                let values = values.filter(|(item, _)| focus.is_none_or(|focus| focus == *item));
                let print = |(item, value)| format!("{} = {value}", settings.columns[column(item)]);
                values.map(print).collect::<Vec<_>>().join(", ")
            };
            let breach = breaches.iter().find(|breach| breach.ended == transaction);
            accesses.push(Access {
                at: transaction.at,
                process: transaction.process,
                reads: list(&mut transaction.reads.iter().filter_map(version)),
                writes: list(&mut transaction.writes.iter().copied()),
                abort: transaction.end.err(),
                violates: breach.map(|breach| breach.condition.text().to_owned()),
            });
        }
    }
    accesses
}
