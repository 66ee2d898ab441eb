//! A 2PC participant: it holds accounts, each locked by one transaction from prepare to the decision.
//!
//! ```text
//!                    account is free           decision
//! Prepare --> WAITING ---------> PREPARED ---------------> done, or forgotten
//!                | Abort            | decision times out: Ask, repeatedly
//!                v                  | crash: recovers as PREPARED, and reacquires its locks
//!            forgotten
//! ```
//!
//! In 3PC it also learns that all participants voted yes (PRECOMMITTED), and need not block: see [`termination`].

mod termination;

pub use termination::{PeerMessage, PeerWord};

use netsplit_base::machine;

use super::{Answer, Decision, Key, Order, Patience, Peers};
use crate::transactions::saga::Command;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use termination::{Claim, Stance};

/// Part of a transaction at a participant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Branch {
    /// Its key.
    pub key: Key,
    /// Its coordinator.
    pub coordinator: u32,
    /// The command.
    pub command: Command,
    /// The participants of the transaction, if they may turn to each other.
    pub peers: Option<Peers>,
}

impl Branch {
    /// The owner of the lock on its account: the transaction, and the life of the coordinator that began it.
    fn holder(&self) -> (u64, u32) {
        (self.key.transaction, self.key.life)
    }
}

/// State of a part.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Turn {
    /// It is promised: it may be committed or aborted, and nobody here knows which.
    Prepared,
    /// It is done.
    Committed,
    /// It is forgotten.
    Aborted,
    /// It is promised, and everybody else has promised too.
    PreCommitted,
}

/// Record that a participant persists.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BranchRecord {
    /// The part.
    pub branch: Branch,
    /// Its new state.
    pub turn: Turn,
}

/// Input of a participant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ParticipantInput {
    /// The coordinator orders something.
    Received {
        /// The coordinator.
        from: u32,
        /// The order.
        order: Order<Command>,
        /// False if a reason outside of this machine speaks against it, such as a blocked customer.
        willing: bool,
    },
    /// Another participant of the same transaction says something.
    Heard(PeerMessage),
    /// A part has been in doubt for long.
    TimedOut(Key),
}

/// Message of a participant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ParticipantMessage {
    /// To a coordinator.
    Answer(Answer),
    /// To another participant, which is known by its part of the transaction.
    Peer(PeerMessage),
}

/// Output of a participant, which has no clients.
pub type ParticipantOutput = machine::Output<ParticipantMessage, BranchRecord, Key, (), ()>;

/// A part that is promised.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Doubt {
    branch: Branch,
    /// Durable, by the log: everybody has promised.
    ready: bool,
    /// Volatile: what is done when the decision does not come.
    stance: Stance,
    /// Volatile: the last claim to decide in place of the coordinator.
    claim: Claim,
}

impl Turn {
    /// The state of a part that is promised: everybody else has promised too if it is ready.
    fn promised(ready: bool) -> Self {
        if ready {
            Self::PreCommitted
        } else {
            Self::Prepared
        }
    }
}

/// A lock on an account.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Lock {
    /// The transaction that holds it, and the life of its coordinator.
    holder: (u64, u32),
    /// Its parts that are promised.
    promised: BTreeSet<Key>,
    /// Others that need the account, with their willingness.
    waiting: VecDeque<(Branch, bool)>,
}

/// State of a participant.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Participant {
    patience: Patience,
    /// Durable, by the log: balance of each account.
    balances: BTreeMap<u32, i64>,
    /// By the log: parts that are promised.
    prepared: BTreeMap<Key, Doubt>,
    /// Durable, by the log: parts that are done.
    done: BTreeMap<Key, Branch>,
    /// Durable, by the log: parts that were forgotten, where others may ask for them.
    forgotten: BTreeSet<Key>,
    /// Follows from what is promised, but for those that wait.
    locks: BTreeMap<u32, Lock>,
    /// Volatile: the account that each part waits for.
    waiting: BTreeMap<Key, u32>,
    /// Sum of all balances.
    total: i64,
}

impl Participant {
    /// The participant at its start, from its accounts as opened and the records of its log. It asks what has become of all that it has
    /// promised.
    pub fn recover(
        patience: Patience,
        opened: &[(u32, i64)],
        log: &[BranchRecord],
        out: &mut Vec<ParticipantOutput>,
    ) -> Self {
        let mut participant = Self {
            patience,
            balances: opened.iter().copied().collect(),
            total: opened.iter().map(|(_, balance)| balance).sum(),
            ..Self::default()
        };
        for record in log {
            participant.apply(*record);
        }
        let in_doubt: Vec<_> = participant.prepared.keys().copied().collect();
        for key in in_doubt {
            participant.ask(key, out);
        }
        participant
    }

    /// Takes an input and appends the outputs.
    pub fn step(&mut self, input: ParticipantInput, out: &mut Vec<ParticipantOutput>) {
        match input {
            ParticipantInput::Received {
                from,
                order,
                willing,
            } => match order {
                Order::Prepare {
                    key,
                    command,
                    peers,
                } => {
                    let branch = Branch {
                        key,
                        coordinator: from,
                        command,
                        peers,
                    };
                    self.prepare(branch, willing, out);
                }
                Order::Commit(key) => self.commit(from, key, out),
                Order::Abort(key) => self.abort(key, out),
                Order::PreCommit(key) => self.pre_commit(from, key, out),
                Order::Inquire(key) => self.inform(from, key, out),
            },
            ParticipantInput::Heard(message) => self.hear(message, out),
            ParticipantInput::TimedOut(key) => self.time_out(key, out),
        }
    }

    /// Changes the patience from the next wait on.
    pub fn configure(&mut self, patience: Patience) {
        self.patience = patience;
    }

    /// Balance of an account, if it exists.
    pub fn balance(&self, account: u32) -> Option<i64> {
        self.balances.get(&account).copied()
    }

    /// Sum of all balances.
    pub fn total(&self) -> i64 {
        self.total
    }

    /// Parts that are in doubt.
    pub fn in_doubt(&self) -> impl ExactSizeIterator<Item = Key> + '_ {
        self.prepared.keys().copied()
    }

    /// True if a part is done.
    pub fn is_done(&self, key: Key) -> bool {
        self.done.contains_key(&key)
    }

    /// Promises a part, waits for its account, or refuses it.
    fn prepare(&mut self, branch: Branch, willing: bool, out: &mut Vec<ParticipantOutput>) {
        let Branch { key, command, .. } = branch;
        match self.decision(key) {
            Some(Decision::Committed) => return,
            Some(Decision::Aborted) => {
                return out.push(answer(branch.coordinator, Answer::No(key)));
            }
            None => {}
        }
        let (account, _) = command.change();
        match self.locks.get_mut(&account) {
            Some(lock) if lock.holder != branch.holder() => {
                if self.waiting.insert(key, account).is_none() {
                    lock.waiting.push_back((branch, willing));
                }
            }
            Some(_) | None => self.vote(branch, willing, out),
        }
    }

    fn vote(&mut self, branch: Branch, willing: bool, out: &mut Vec<ParticipantOutput>) {
        let Branch {
            key, coordinator, ..
        } = branch;
        let promised = self.prepared.get(&key).map(|doubt| doubt.ready);
        if promised.is_some() || willing && self.covers(branch.command) {
            // Once more, if it was promised before: the first record may not be on disk yet.
            let turn = Turn::promised(promised.unwrap_or_default());
            self.persist(branch, turn, out);
            out.push(answer(coordinator, Answer::Yes(key)));
        } else {
            return out.push(answer(coordinator, Answer::No(key)));
        }
        if promised.is_none() {
            self.wait(key, out);
        }
    }

    /// True if the account exists and covers a debit, whatever else is promised on it.
    fn covers(&self, command: Command) -> bool {
        let (account, change) = command.change();
        let lock = self.locks.get(&account);
        let promised = lock.into_iter().flat_map(|lock| &lock.promised);
        let debits = promised.filter_map(|key| {
            let doubt = self.prepared.get(key)?;
            Some(doubt.branch.command.change().1.min(0))
        });
        let least = debits.sum::<i64>() + change.min(0);
        self.balance(account)
            .is_some_and(|balance| least == 0 || balance + least >= 0)
    }

    fn commit(&mut self, from: u32, key: Key, out: &mut Vec<ParticipantOutput>) {
        let promised = self.prepared.get(&key).map(|doubt| doubt.branch);
        let Some(branch) = promised.or_else(|| self.done.get(&key).copied()) else {
            // It was settled without the coordinator, and otherwise.
            if self.forgotten.contains(&key) {
                out.push(answer(from, Answer::No(key)));
            }
            return;
        };
        out.push(machine::Output::CancelTimer(key));
        // Once more, if it was done before: the first record may not be on disk yet.
        self.persist(branch, Turn::Committed, out);
        out.push(answer(from, Answer::Done(key)));
        self.go_on(branch, out);
    }

    fn abort(&mut self, key: Key, out: &mut Vec<ParticipantOutput>) {
        if let Some(branch) = self.prepared.get(&key).map(|doubt| doubt.branch) {
            out.push(machine::Output::CancelTimer(key));
            self.persist(branch, Turn::Aborted, out);
            self.go_on(branch, out);
            return;
        }
        let account = self.waiting.remove(&key);
        if let Some(lock) = account.and_then(|account| self.locks.get_mut(&account)) {
            lock.waiting.retain(|(branch, _)| branch.key != key);
        }
    }

    fn wait(&self, key: Key, out: &mut Vec<ParticipantOutput>) {
        if let Some(doubt) = self.prepared.get(&key) {
            let (min, max) = doubt.stance.wait(self.patience);
            out.push(machine::Output::SetTimer {
                timer: key,
                min,
                max,
            });
        }
    }

    /// The next transaction in line gets the account of a part that is over, if it is free now.
    fn go_on(&mut self, over: Branch, out: &mut Vec<ParticipantOutput>) {
        let (account, _) = over.command.change();
        while let Some(lock) = self.locks.get_mut(&account)
            && lock.promised.is_empty()
        {
            let Some(next) = lock.waiting.front().map(|(next, _)| next.holder()) else {
                self.locks.remove(&account);
                return;
            };
            lock.holder = next;
            let waiting = std::mem::take(&mut lock.waiting);
            let (own, others) = waiting
                .into_iter()
                .partition::<VecDeque<_>, _>(|(branch, _)| branch.holder() == next);
            lock.waiting = others;
            for (branch, willing) in own {
                self.waiting.remove(&branch.key);
                self.vote(branch, willing, out);
            }
        }
    }

    fn persist(&mut self, branch: Branch, turn: Turn, out: &mut Vec<ParticipantOutput>) {
        let record = BranchRecord { branch, turn };
        self.apply(record);
        out.push(machine::Output::Persist(record));
    }

    /// Applies a record, both live and on recovery.
    fn apply(&mut self, BranchRecord { branch, turn }: BranchRecord) {
        let key = branch.key;
        let (account, change) = branch.command.change();
        match turn {
            Turn::Prepared | Turn::PreCommitted => {
                let doubt = self.prepared.entry(key).or_insert_with(|| Doubt {
                    branch,
                    ready: false,
                    stance: Stance::of(&branch),
                    claim: Claim::default(),
                });
                doubt.ready = turn == Turn::PreCommitted;
                let lock = self.locks.entry(account).or_insert_with(|| Lock {
                    holder: branch.holder(),
                    promised: BTreeSet::new(),
                    waiting: VecDeque::new(),
                });
                lock.promised.insert(key);
            }
            Turn::Committed | Turn::Aborted => {
                self.prepared.remove(&key);
                if let Some(lock) = self.locks.get_mut(&account) {
                    lock.promised.remove(&key);
                    if lock.promised.is_empty() && lock.waiting.is_empty() {
                        self.locks.remove(&account);
                    }
                }
                if turn == Turn::Aborted && branch.peers.is_some() {
                    self.forgotten.insert(key);
                }
                if turn == Turn::Committed && self.done.insert(key, branch).is_none() {
                    *self.balances.entry(account).or_default() += change;
                    self.total += change;
                }
            }
        }
    }
}

/// An answer to a coordinator.
fn answer(to: u32, answer: Answer) -> ParticipantOutput {
    machine::Output::Send {
        to,
        message: ParticipantMessage::Answer(answer),
    }
}
