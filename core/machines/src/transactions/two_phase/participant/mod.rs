//! The 2PC and 3PC participant.

mod termination;

pub use termination::{PeerMessage, TerminationMessage};

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::machine;

use super::{BranchId, CoordinatorRequest, Decision, ParticipantReply, Peers, Timeouts};
use crate::transactions::saga::Command;
use std::collections::VecDeque;
use termination::{BackupBallot, TimeoutAction};

/// A transaction branch: one participant's part of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Branch {
    /// ID of the transaction branch (this participant's part of the transaction).
    pub key: BranchId,
    /// ID of the transaction's coordinator.
    pub coordinator: u32,
    /// The command that the participant applies if the transaction commits.
    pub command: Command,
    /// The information needed to resolve the transaction with other participants if the coordinator fails; `None` in plain 2PC.
    pub peers: Option<Peers>,
}

impl Branch {
    /// The lock owner: the transaction ID and the coordinator incarnation.
    fn lock_owner(&self) -> (u64, u32) {
        (self.key.transaction, self.key.life)
    }
}

/// The state of a transaction branch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum BranchState {
    /// The participant voted yes, and is in doubt until it learns the decision.
    Prepared,
    /// The branch committed.
    Committed,
    /// The branch rolled back.
    Aborted,
    /// The branch is prepared, and all participants are known to have voted yes (3PC only).
    PreCommitted,
}

/// A participant's log record: a state change of one transaction branch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct BranchRecord {
    /// The transaction branch whose state changed.
    pub branch: Branch,
    /// The branch's new state.
    pub turn: BranchState,
}

/// An input to a two- or three-phase commit [`Participant`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ParticipantInput {
    /// A request from the coordinator arrives.
    Received {
        /// ID of the sending coordinator.
        from: u32,
        /// The coordinator's request, such as prepare, commit or abort.
        order: CoordinatorRequest<Command>,
        /// False to vote no for a business reason, such as a blocked customer.
        willing: bool,
    },
    /// A termination protocol message from another participant arrives.
    Heard(PeerMessage),
    /// The participant timed out waiting for the commit or abort decision on this prepared transaction branch.
    TimedOut(BranchId),
}

/// A message that a participant sends to the coordinator or to another participant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ParticipantMessage {
    /// A vote, acknowledgement or inquiry, sent to the coordinator.
    Answer(ParticipantReply),
    /// A termination protocol message to another participant, addressed by its branch index.
    Peer(PeerMessage),
}

/// An action that a [`Participant`] asks its caller to execute: send a message, persist a record, or set or cancel a branch's timer.
pub type ParticipantOutput = machine::Output<ParticipantMessage, BranchRecord, BranchId, (), ()>;

/// A prepared, in-doubt branch.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct PreparedBranch {
    branch: Branch,
    /// Durable: true if the branch is pre-committed.
    is_pre_committed: bool,
    /// Volatile: the action to take when the decision times out.
    on_timeout: TimeoutAction,
    /// Volatile: the highest ballot of a backup coordinator.
    ballot: BackupBallot,
}

impl BranchState {
    /// `PreCommitted` if `ready`, otherwise `Prepared`.
    fn in_doubt_state(ready: bool) -> Self {
        if ready { Self::PreCommitted } else { Self::Prepared }
    }
}

/// A lock on an account.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Lock {
    /// The holder's transaction ID and coordinator incarnation.
    holder: (u64, u32),
    /// The holder's prepared branches.
    prepared_branches: SortedSet<BranchId>,
    /// The branches queued for the lock, each with its `willing` flag (false if the branch must vote no).
    waiters: VecDeque<(Branch, bool)>,
}

/// A 2PC participant that models a bank. A transaction debits or credits an account, which stays locked from prepare until commit or abort.
///
/// ```text
///                    account is free           decision
/// Prepare --> WAITING ---------> PREPARED ---------------> COMMITTED or ABORTED
///                | Abort            | decision times out: Ask, repeatedly
///                v                  | crash: recovers as PREPARED, and reacquires its locks
///             ABORTED
/// ```
///
/// In 3PC it also learns that all participants voted yes (PRECOMMITTED), and need not block: see [`TerminationMessage`].
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Participant {
    timeouts: Timeouts,
    /// Durable: balance of each account.
    balances: SortedMap<u32, i64>,
    /// Durable: the prepared branches.
    prepared: SortedMap<BranchId, PreparedBranch>,
    /// Durable: the committed branches.
    committed: SortedMap<BranchId, Branch>,
    /// Durable: the aborted branches that peers may ask about.
    aborted: SortedSet<BranchId>,
    /// The locks by account. On recovery, holders are rebuilt from the prepared branches, and wait queues are lost.
    locks: SortedMap<u32, Lock>,
    /// Volatile: the account whose lock each queued branch waits for.
    awaited_accounts: SortedMap<BranchId, u32>,
    /// Sum of all balances.
    total_balance: i64,
}

impl Participant {
    /// Starts a participant by replaying `log`, and requests the decision for every transaction that is prepared but undecided (in doubt).
    ///
    /// `opened` lists the participant's bank accounts as `(account ID, initial balance)` pairs.
    pub fn recover(
        timeouts: Timeouts,
        opened: &[(u32, i64)],
        log: &[BranchRecord],
        out: &mut Vec<ParticipantOutput>,
    ) -> Self {
        let mut participant = Self {
            timeouts,
            balances: opened.iter().copied().collect(),
            total_balance: opened.iter().map(|(_, balance)| balance).sum(),
            ..Self::default()
        };
        for record in log {
            participant.apply(*record);
        }
        let in_doubt: Vec<_> = participant.prepared.keys().copied().collect();
        for key in in_doubt {
            participant.request_decision(key, out);
        }
        participant
    }

    /// Handles one input, and appends the resulting outputs to `out`.
    pub fn step(&mut self, input: ParticipantInput, out: &mut Vec<ParticipantOutput>) {
        match input {
            ParticipantInput::Received { from, order, willing } => match order {
                CoordinatorRequest::Prepare { key, command, peers } => {
                    let branch = Branch { key, coordinator: from, command, peers };
                    self.prepare(branch, willing, out);
                }
                CoordinatorRequest::Commit(key) => self.commit(from, key, out),
                CoordinatorRequest::Abort(key) => self.abort(key, out),
                CoordinatorRequest::PreCommit(key) => self.pre_commit(from, key, out),
                CoordinatorRequest::Inquire(key) => self.report_state(from, key, out),
            },
            ParticipantInput::Heard(message) => self.handle_peer_message(message, out),
            ParticipantInput::TimedOut(key) => self.handle_timeout(key, out),
        }
    }

    /// Sets the timeouts; running timers are unaffected.
    pub fn configure(&mut self, timeouts: Timeouts) {
        self.timeouts = timeouts;
    }

    /// The balance of the bank account with ID `account`; `None` if this participant has no such account.
    pub fn balance(&self, account: u32) -> Option<i64> {
        self.balances.get(&account).copied()
    }

    /// The sum of the balances of all bank accounts that this participant stores.
    pub fn total(&self) -> i64 {
        self.total_balance
    }

    /// IDs of the in-doubt transaction branches: this participant has voted yes on them, but has not learned the decision.
    pub fn in_doubt(&self) -> impl ExactSizeIterator<Item = BranchId> + '_ {
        self.prepared.keys().copied()
    }

    /// True if the branch has committed.
    pub fn is_done(&self, key: BranchId) -> bool {
        self.committed.contains_key(&key)
    }

    /// Votes on a branch, or queues it until its account is unlocked.
    fn prepare(&mut self, branch: Branch, willing: bool, out: &mut Vec<ParticipantOutput>) {
        let Branch { key, command, .. } = branch;
        // A delayed `Prepare` must not reopen a decided branch.
        match self.decision(key) {
            Some(Decision::Committed) => return,
            Some(Decision::Aborted) => {
                return out
                    .push(coordinator_response(branch.coordinator, ParticipantReply::No(key)));
            }
            None => {}
        }
        let (account, _) = command.change();
        match self.locks.get_mut(&account) {
            Some(lock) if lock.holder != branch.lock_owner() => {
                if self.awaited_accounts.insert(key, account).is_none() {
                    lock.waiters.push_back((branch, willing));
                }
            }
            Some(_) | None => self.vote(branch, willing, out),
        }
    }

    fn vote(&mut self, branch: Branch, willing: bool, out: &mut Vec<ParticipantOutput>) {
        let Branch { key, coordinator, .. } = branch;
        debug_assert!(
            self.locks
                .get(&branch.command.change().0)
                .is_none_or(|lock| lock.holder == branch.lock_owner()),
            "a branch never votes while another transaction locks its account"
        );
        let prior_vote = self.prepared.get(&key).map(|prepared| prepared.is_pre_committed);
        // A yes vote cannot be withdrawn, even by a crash: the coordinator may already have committed on it.
        if prior_vote.is_some() || willing && self.has_funds_for(branch.command) {
            // Persist again for a duplicate, because the first record may not be durable yet.
            let branch_state = BranchState::in_doubt_state(prior_vote.unwrap_or_default());
            self.persist(branch, branch_state, out);
            out.push(coordinator_response(coordinator, ParticipantReply::Yes(key)));
        } else {
            return out.push(coordinator_response(coordinator, ParticipantReply::No(key)));
        }
        if prior_vote.is_none() {
            self.set_decision_timer(key, out);
        }
    }

    /// True if the account exists, and its balance covers this command and all prepared debits.
    fn has_funds_for(&self, command: Command) -> bool {
        let (account, change) = command.change();
        let lock = self.locks.get(&account);
        let prepared_keys = lock.into_iter().flat_map(|lock| &lock.prepared_branches);
        let debits = prepared_keys.filter_map(|key| {
            let prepared = self.prepared.get(key)?;
            Some(prepared.branch.command.change().1.min(0))
        });
        let total_debit = debits.sum::<i64>() + change.min(0);
        self.balance(account).is_some_and(|balance| total_debit == 0 || balance + total_debit >= 0)
    }

    fn commit(&mut self, from: u32, key: BranchId, out: &mut Vec<ParticipantOutput>) {
        let prepared_branch = self.prepared.get(&key).map(|prepared| prepared.branch);
        let Some(branch) = prepared_branch.or_else(|| self.committed.get(&key).copied()) else {
            // The participants may have aborted without the coordinator.
            if self.aborted.contains(&key) {
                out.push(coordinator_response(from, ParticipantReply::No(key)));
            }
            return;
        };
        out.push(machine::Output::CancelTimer(key));
        // Persist again for a duplicate, because the first record may not be durable yet.
        self.persist(branch, BranchState::Committed, out);
        out.push(coordinator_response(from, ParticipantReply::Done(key)));
        self.pass_lock_on(branch, out);
    }

    fn abort(&mut self, key: BranchId, out: &mut Vec<ParticipantOutput>) {
        if let Some(branch) = self.prepared.get(&key).map(|prepared| prepared.branch) {
            out.push(machine::Output::CancelTimer(key));
            self.persist(branch, BranchState::Aborted, out);
            self.pass_lock_on(branch, out);
            return;
        }
        let account = self.awaited_accounts.remove(&key);
        if let Some(lock) = account.and_then(|account| self.locks.get_mut(&account)) {
            lock.waiters.retain(|(branch, _)| branch.key != key);
        }
    }

    fn set_decision_timer(&self, key: BranchId, out: &mut Vec<ParticipantOutput>) {
        if let Some(prepared) = self.prepared.get(&key) {
            let (min, max) = prepared.on_timeout.delay_range(self.timeouts);
            out.push(machine::Output::SetTimer { timer: key, min, max });
        }
    }

    /// Passes a finished branch's account lock to the next waiting transaction, if the lock is now free.
    fn pass_lock_on(&mut self, finished_branch: Branch, out: &mut Vec<ParticipantOutput>) {
        let (account, _) = finished_branch.command.change();
        while let Some(lock) = self.locks.get_mut(&account)
            && lock.prepared_branches.is_empty()
        {
            let Some(next_holder) = lock.waiters.front().map(|(next, _)| next.lock_owner()) else {
                self.locks.remove(&account);
                return;
            };
            lock.holder = next_holder;
            let queue = std::mem::take(&mut lock.waiters);
            let (granted_branches, still_waiting) = queue
                .into_iter()
                .partition::<VecDeque<_>, _>(|(branch, _)| branch.lock_owner() == next_holder);
            lock.waiters = still_waiting;
            for (branch, willing) in granted_branches {
                self.awaited_accounts.remove(&branch.key);
                self.vote(branch, willing, out);
            }
        }
    }

    fn persist(&mut self, branch: Branch, turn: BranchState, out: &mut Vec<ParticipantOutput>) {
        let record = BranchRecord { branch, turn };
        self.apply(record);
        out.push(machine::Output::Persist(record));
    }

    /// Applies a record, both live and on recovery.
    fn apply(&mut self, BranchRecord { branch, turn }: BranchRecord) {
        let key = branch.key;
        let (account, change) = branch.command.change();
        match turn {
            BranchState::Prepared | BranchState::PreCommitted => {
                let prepared = self.prepared.entry(key).or_insert_with(|| PreparedBranch {
                    branch,
                    is_pre_committed: false,
                    on_timeout: TimeoutAction::initial(&branch),
                    ballot: BackupBallot::default(),
                });
                prepared.is_pre_committed = turn == BranchState::PreCommitted;
                // The lock is held until the decision, so that no other transaction spends the funds that the vote relies on.
                let lock = self.locks.entry(account).or_insert_with(|| Lock {
                    holder: branch.lock_owner(),
                    prepared_branches: SortedSet::new(),
                    waiters: VecDeque::new(),
                });
                lock.prepared_branches.insert(key);
            }
            BranchState::Committed | BranchState::Aborted => {
                self.prepared.remove(&key);
                if let Some(lock) = self.locks.get_mut(&account) {
                    lock.prepared_branches.remove(&key);
                    if lock.prepared_branches.is_empty() && lock.waiters.is_empty() {
                        self.locks.remove(&account);
                    }
                }
                if turn == BranchState::Aborted && branch.peers.is_some() {
                    self.aborted.insert(key);
                }
                // A resent commit is logged again, but must change the balance only once.
                if turn == BranchState::Committed && self.committed.insert(key, branch).is_none() {
                    *self.balances.entry(account).or_default() += change;
                    self.total_balance += change;
                }
            }
        }
    }
}

/// Builds the output that sends `answer` to the coordinator `to`.
fn coordinator_response(to: u32, answer: ParticipantReply) -> ParticipantOutput {
    machine::Output::Send { to, message: ParticipantMessage::Answer(answer) }
}
