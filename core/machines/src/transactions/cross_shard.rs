//! Two-key transactions over stores that have no transactions. A coordinator, through which all requests pass, holds the locks and a redo
//! log.
//!
//! ```text
//! lock both --> read both --> decision on disk --> compare-and-set both, until each has answered --> reply, unlock
//!                   | one fails: nothing was done
//! restart --> lock what was decided and has not ended --> compare-and-set both
//! ```
//!
//! Keys are locked in ascending order, which prevents deadlocks. Single-key requests take a shared lock, so they never see a partial
//! transaction. Each write is a compare-and-set against the value read, so a repeated or delayed write cannot overwrite a newer one.
//!
//! Unlike the participants of [two-phase commit](super::two_phase), the stores do not vote. They must be linearizable. A transaction costs
//! two round trips and a disk write. If a store fails after the decision, both keys stay locked until it recovers.
//!
//! Sources: Das et al. 2010, "`G-Store`", section 4 (one owner locks and logs for a group of keys); Gray and Reuter 1992, "Transaction
//! Processing", chapter 10 (redo must be idempotent).

use std::collections::VecDeque;

use netsplit_base::collections::{SortedMap, SortedSet};

use super::locks::{LockMode, LockResult, Locks};

/// A two-key (cross-shard) transaction. A retry with the same request number and keys writes only once.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Pair {
    /// The client's request ID, which stays the same across retries.
    pub request: u32,
    /// The two distinct keys that the transaction accesses.
    pub keys: [u32; 2],
}

/// The operation that a request needs locks for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Work {
    /// An operation on this single key, which the caller executes once the lock is granted.
    Single(u32),
    /// An atomic read of two keys.
    Read(Pair),
    /// An atomic write of two keys.
    Write(Pair),
}

/// A record in the cross-shard transaction coordinator's redo log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record {
    /// The transaction committed. Carries the old values that its writes replace.
    Committed(Pair, [u32; 2]),
    /// Both writes of the transaction have completed.
    Ended(Pair),
}

/// One key's part of a two-key (cross-shard) transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Part {
    /// The transaction's ID at the coordinator, under which it holds its locks.
    pub ticket: u32,
    /// The key to read or write.
    pub key: u32,
}

/// An action that the [`CrossShardTransactions`] coordinator asks its caller to execute. `T` identifies a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Output<T> {
    /// The single-key request `T` has acquired its lock. Execute the request, then release the lock by passing the `u32` (the lock holder ID)
    /// to [`CrossShardTransactions::leave`].
    Admit(T, u32),
    /// Read a key, then call [`CrossShardTransactions::read`].
    Read(T, Part),
    /// Both keys were read, with these values.
    Found(Pair, [u32; 2]),
    /// Persist a record for the transaction with this ID (ticket). Once a `Committed` record is durable, call [`CrossShardTransactions::durable`].
    Persist(Record, u32),
    /// Write one key of a committed transaction by compare-and-set; the `u32` is the expected old value. Retry until the store responds, then
    /// call [`CrossShardTransactions::written`].
    Swap(Pair, Part, u32),
    /// Reply to a request: the first key's value for a read, `Some(0)` for a write, or `None` on failure.
    Reply(T, Option<u32>),
}

/// The coordinator of two-key (cross-shard) transactions. The [module documentation](self) describes the protocol.
#[derive(Clone, Debug)]
pub struct CrossShardTransactions<T> {
    locks: Locks,
    /// The requests in progress, by ticket (the ID under which a request holds its locks).
    open_requests: SortedMap<u32, OpenRequest<T>>,
    last_ticket: u32,
    /// The tickets of requests that can try to take their next lock.
    runnable_tickets: VecDeque<u32>,
    committed: SortedSet<Pair>,
}

#[derive(Clone, Copy, Debug)]
struct OpenRequest<T> {
    /// The client request to answer; `None` for a transaction that committed before a crash.
    request: Option<T>,
    work: Work,
    old_values: [u32; 2],
    /// True if one store has answered in this phase.
    is_half_done: bool,
}

impl Work {
    /// The keys in locking order, and the lock mode.
    fn required_locks(self) -> ([u32; 2], LockMode) {
        match self {
            Self::Single(key) => ([key; 2], LockMode::Shared),
            Self::Read(pair) | Self::Write(pair) => {
                let [first, second] = pair.keys;
                ([first.min(second), first.max(second)], LockMode::Exclusive)
            }
        }
    }
}

impl<T> OpenRequest<T> {
    /// Counts a store's response. Returns true once both stores have responded in this phase.
    fn count_response(&mut self) -> bool {
        self.is_half_done = !self.is_half_done;
        !self.is_half_done
    }
}

impl<T> Default for CrossShardTransactions<T> {
    fn default() -> Self {
        Self {
            locks: Locks::default(),
            open_requests: SortedMap::new(),
            last_ticket: 0,
            runnable_tickets: VecDeque::new(),
            committed: SortedSet::new(),
        }
    }
}

impl<T: Copy> CrossShardTransactions<T> {
    /// Starts the coordinator from its log, and redoes committed transactions that did not finish.
    pub fn recover(log: &[Record], out: &mut Vec<Output<T>>) -> Self {
        let mut pairs = Self::default();
        let mut unfinished = SortedMap::new();
        for record in log {
            match *record {
                Record::Committed(pair, old_values) => {
                    pairs.committed.insert(pair);
                    unfinished.insert(pair, old_values)
                }
                Record::Ended(pair) => unfinished.remove(&pair),
            };
        }
        for (pair, old_values) in unfinished {
            pairs.enqueue(None, Work::Write(pair), old_values);
        }
        pairs.acquire_pending_locks(out);
        pairs
    }

    /// Starts a request, which proceeds once it holds its locks.
    pub fn begin(&mut self, request: T, work: Work, out: &mut Vec<Output<T>>) {
        self.enqueue(Some(request), work, [0; 2]);
        self.acquire_pending_locks(out);
    }

    /// Releases the lock of a completed single-key request.
    pub fn leave(&mut self, ticket: u32, out: &mut Vec<Output<T>>) {
        self.release(ticket);
        self.acquire_pending_locks(out);
    }

    /// Reports the result of a read. `None` means that it failed, which aborts the transaction.
    pub fn read(&mut self, part: Part, value: Option<u32>, out: &mut Vec<Output<T>>) {
        match value {
            Some(value) => self.record_read(part, value, out),
            None => self.release_and_reply(part.ticket, None, out),
        }
        self.acquire_pending_locks(out);
    }

    /// Reports that the commit record is durable, which starts both writes.
    pub fn durable(&self, ticket: u32, out: &mut Vec<Output<T>>) {
        if let Some(state) = self.open_requests.get(&ticket)
            && let Work::Write(pair) = state.work
        {
            let parts = pair.keys.into_iter().zip(state.old_values);
            out.extend(
                parts.map(|(key, old_value)| Output::Swap(pair, Part { ticket, key }, old_value)),
            );
        }
    }

    /// Reports that one of a transaction's two writes has completed.
    pub fn written(&mut self, ticket: u32, out: &mut Vec<Output<T>>) {
        if let Some(state) = self.open_requests.get_mut(&ticket)
            && let Work::Write(pair) = state.work
            && state.count_response()
        {
            out.push(Output::Persist(Record::Ended(pair), ticket));
            self.release_and_reply(ticket, Some(0), out);
            self.acquire_pending_locks(out);
        }
    }

    fn enqueue(&mut self, request: Option<T>, work: Work, old_values: [u32; 2]) {
        self.last_ticket += 1;
        let state = OpenRequest { request, work, old_values, is_half_done: false };
        self.open_requests.insert(self.last_ticket, state);
        self.runnable_tickets.push_back(self.last_ticket);
    }

    fn acquire_pending_locks(&mut self, out: &mut Vec<Output<T>>) {
        while let Some(ticket) = self.runnable_tickets.pop_front() {
            let (keys, mode) = self.open_requests[&ticket].work.required_locks();
            let is_granted = |key| self.locks.acquire(ticket, key, mode) == LockResult::Granted;
            if keys.into_iter().all(is_granted) {
                self.execute_locked(ticket, out);
            }
        }
    }

    /// Executes a request that holds all its locks.
    fn execute_locked(&mut self, ticket: u32, out: &mut Vec<Output<T>>) {
        let state = self.open_requests[&ticket];
        let Some(request) = state.request else {
            return self.durable(ticket, out);
        };
        match state.work {
            Work::Single(_) => out.push(Output::Admit(request, ticket)),
            Work::Write(pair) if self.committed.contains(&pair) => {
                self.release_and_reply(ticket, Some(0), out);
            }
            Work::Read(pair) | Work::Write(pair) => {
                out.extend(pair.keys.map(|key| Output::Read(request, Part { ticket, key })));
            }
        }
    }

    /// Records the value of a read, unless the other read has failed.
    fn record_read(&mut self, Part { ticket, key }: Part, value: u32, out: &mut Vec<Output<T>>) {
        if let Some(state) = self.open_requests.get_mut(&ticket)
            && let Work::Read(pair) | Work::Write(pair) = state.work
        {
            state.old_values[usize::from(key == pair.keys[1])] = value;
            if state.count_response() {
                out.push(Output::Found(pair, state.old_values));
                self.decide(ticket, out);
            }
        }
    }

    fn decide(&mut self, ticket: u32, out: &mut Vec<Output<T>>) {
        let OpenRequest { work, old_values: found, .. } = self.open_requests[&ticket];
        let Work::Write(pair) = work else {
            return self.release_and_reply(ticket, Some(found[0]), out);
        };
        self.committed.insert(pair);
        out.push(Output::Persist(Record::Committed(pair, found), ticket));
    }

    fn release_and_reply(&mut self, ticket: u32, answer: Option<u32>, out: &mut Vec<Output<T>>) {
        let request = self.release(ticket);
        out.extend(request.map(|request| Output::Reply(request, answer)));
    }

    fn release(&mut self, ticket: u32) -> Option<T> {
        self.runnable_tickets.extend(self.locks.release_all(ticket));
        self.open_requests.remove(&ticket)?.request
    }
}

#[cfg(test)]
mod tests {
    use super::Output::{Admit, Found, Persist, Read, Reply, Swap};
    use super::*;

    const PAIR: Pair = Pair { request: 9, keys: [5, 2] };
    const COMMIT_RECORD: Record = Record::Committed(PAIR, [50, 20]);
    const PARTS: [Part; 2] = [Part { ticket: 1, key: 5 }, Part { ticket: 1, key: 2 }];

    #[test]
    fn nothing_is_written_before_the_decision_is_durable() {
        let mut pairs = CrossShardTransactions::default();
        let out = &mut Vec::new();
        pairs.begin('a', Work::Write(PAIR), out);
        pairs.read(PARTS[1], Some(20), out);
        pairs.read(PARTS[0], Some(50), out);
        assert_eq!(out[..2], PARTS.map(|part| Read('a', part)));
        assert_eq!(out[2..], [Found(PAIR, [50, 20]), Persist(COMMIT_RECORD, 1)]);
    }

    #[test]
    fn a_read_that_fails_frees_both_keys() {
        let mut pairs = CrossShardTransactions::default();
        let out = &mut Vec::new();
        pairs.begin('a', Work::Write(PAIR), out);
        pairs.begin('b', Work::Single(2), out);
        pairs.read(PARTS[0], None, out);
        pairs.read(PARTS[1], Some(20), out);
        assert_eq!(out[2..], [Reply('a', None), Admit('b', 2)]);
    }

    #[test]
    fn recovery_redoes_committed_transactions_once_before_new_requests() {
        let out = &mut Vec::new();
        let mut pairs = CrossShardTransactions::recover(&[COMMIT_RECORD], out);
        pairs.begin('a', Work::Write(PAIR), out);
        pairs.begin('b', Work::Single(2), out);
        pairs.written(1, out);
        assert_eq!(*out, [Swap(PAIR, PARTS[0], 50), Swap(PAIR, PARTS[1], 20)]);
        pairs.written(1, out);
        let end_record = Record::Ended(PAIR);
        CrossShardTransactions::recover(&[COMMIT_RECORD, end_record], out);
        assert_eq!(out[2..], [Persist(end_record, 1), Reply('a', Some(0)), Admit('b', 3)]);
    }
}
