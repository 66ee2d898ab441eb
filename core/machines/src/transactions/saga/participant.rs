//! A saga participant that holds accounts.

use netsplit_base::collections::SortedMap;
use netsplit_base::machine;

use super::{CommandReply, IdempotencyKey, SagaCommand, Step};
use std::sync::Arc;

/// A command for the built-in participant, which models a bank: a debit or a credit on one account.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Command {
    /// Withdraws money from an account.
    Debit {
        /// ID of the account to debit.
        account: u32,
        /// The amount to subtract from the balance.
        amount: u32,
    },
    /// Deposits money into an account.
    Credit {
        /// ID of the account to credit.
        account: u32,
        /// The amount to add to the balance.
        amount: u32,
    },
}

impl Command {
    /// The command that undoes this one: a credit for a debit, and vice versa.
    #[must_use]
    pub fn inverse(self) -> Self {
        match self {
            Self::Debit { account, amount } => Self::Credit { account, amount },
            Self::Credit { account, amount } => Self::Debit { account, amount },
        }
    }

    /// Creates a saga step that runs this command on `participant`, with the inverse command as its compensation.
    pub fn at(self, participant: u32) -> Step<Self> {
        Step { participant, action: self, compensation: self.inverse(), joined: false }
    }

    /// The command's effect as `(account ID, balance change)`. The change is negative for a debit.
    pub fn change(self) -> (u32, i64) {
        match self {
            Self::Debit { account, amount } => (account, -i64::from(amount)),
            Self::Credit { account, amount } => (account, i64::from(amount)),
        }
    }
}

/// The two steps of a money transfer. `from` and `to` are `(participant, account)` pairs.
pub fn transfer(from: (u32, u32), to: (u32, u32), amount: u32) -> Arc<[Step<Command>]> {
    let debit = Command::Debit { account: from.1, amount };
    let credit = Command::Credit { account: to.1, amount };
    Arc::new([debit.at(from.0), credit.at(to.0)])
}

/// The outcome that a participant has recorded for a step.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Effect {
    /// The step's action was executed.
    Acted,
    /// The step's action was rejected, and will never be executed.
    Refused,
    /// The step is compensated: its action was undone, or was never executed.
    Compensated,
}

/// A saga participant's log record: the outcome of one command and its balance change.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Entry {
    /// The command's idempotency key.
    pub key: IdempotencyKey,
    /// The outcome of the step.
    pub effect: Effect,
    /// ID of the account that the command targets.
    pub account: u32,
    /// The change to the balance; 0 if the command had no effect, as for a duplicate.
    pub change: i64,
}

/// An action that a saga [`Participant`] asks its caller to execute: persist a record, or reply to the orchestrator.
pub type ParticipantOutput = machine::Output<CommandReply, Entry, (), (), ()>;

/// A saga participant that holds account balances. It executes each command at most once, despite duplicates and reordering.
///
/// ```text
/// recorded effect    Act                  Compensate
/// none               execute or reject    record it, so that a late action is rejected
/// acted              repeat the reply     undo the action
/// refused            repeat the reply     reply Compensated
/// compensated        reject               repeat the reply
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Participant {
    /// Durable: balance of each account.
    balances: SortedMap<u32, i64>,
    /// Durable: the outcome of each step.
    effects: SortedMap<IdempotencyKey, Effect>,
}

impl Participant {
    /// Starts a participant by replaying `log`. `opened` lists its bank accounts as `(account ID, initial balance)` pairs.
    pub fn recover(opened: &[(u32, i64)], log: &[Entry]) -> Self {
        let mut participant =
            Self { balances: opened.iter().copied().collect(), effects: SortedMap::new() };
        for entry in log {
            participant.apply(*entry);
        }
        participant
    }

    /// Handles a command from the orchestrator, and appends the outputs.
    ///
    /// Pass `willing = false` to reject an action for a business reason, such as a blocked customer. It has no effect on a duplicate, which
    /// receives the recorded outcome.
    pub fn step(
        &mut self,
        from: u32,
        order: SagaCommand<Command>,
        willing: bool,
        out: &mut Vec<ParticipantOutput>,
    ) {
        let (key, entry) = match order {
            SagaCommand::Act { key, command } => (key, self.action_entry(key, command, willing)),
            SagaCommand::Compensate { key, command } => {
                (key, self.compensation_entry(key, command))
            }
        };
        debug_assert!(
            self.effect(key).is_none_or(
                |recorded| entry.effect == recorded || entry.effect == Effect::Compensated
            ),
            "only a compensation changes a recorded outcome"
        );
        self.apply(entry);
        let message = match order {
            SagaCommand::Act { .. } if entry.effect == Effect::Acted => CommandReply::Acted(key),
            SagaCommand::Act { .. } => CommandReply::Refused(key),
            SagaCommand::Compensate { .. } => CommandReply::Compensated(key),
        };
        // A repeated reply also waits for the disk, because the first record may not be durable yet.
        let send = ParticipantOutput::Send { to: from, message };
        out.extend([ParticipantOutput::Persist(entry), send]);
    }

    /// The balance of the bank account with ID `account`; `None` if this participant has no such account.
    pub fn balance(&self, account: u32) -> Option<i64> {
        self.balances.get(&account).copied()
    }

    /// The sum of the balances of all bank accounts that this participant stores.
    pub fn total(&self) -> i64 {
        self.balances.values().sum()
    }

    /// The recorded outcome of a step, or `None` if no command for it has arrived.
    pub fn effect(&self, key: IdempotencyKey) -> Option<Effect> {
        self.effects.get(&key).copied()
    }

    fn action_entry(&self, key: IdempotencyKey, command: Command, accepts_action: bool) -> Entry {
        let (account, change) = command.change();
        let entry = |effect, change| Entry { key, effect, account, change };
        match self.effect(key) {
            // The orchestrator may already have acted on the first outcome, so a retry must not be evaluated again.
            Some(effect) => entry(effect, 0),
            None if accepts_action && self.can_apply(account, change) => {
                entry(Effect::Acted, change)
            }
            None => entry(Effect::Refused, 0),
        }
    }

    fn compensation_entry(&self, key: IdempotencyKey, command: Command) -> Entry {
        let (account, change) = command.change();
        let change = match self.effect(key) {
            Some(Effect::Acted) => change,
            Some(Effect::Refused | Effect::Compensated) | None => 0,
        };
        // Record the compensation even if the action never arrived. The action may still be in flight, and must then be rejected, because nothing
        // would undo it later.
        let effect = Effect::Compensated;
        Entry { key, effect, account, change }
    }

    /// True if an action is possible: the account exists and covers a debit.
    fn can_apply(&self, account: u32, change: i64) -> bool {
        let balance = self.balance(account);
        balance.is_some_and(|balance| change >= 0 || balance + change >= 0)
    }

    fn apply(&mut self, entry: Entry) {
        if entry.change != 0 {
            *self.balances.entry(entry.account).or_default() += entry.change;
        }
        self.effects.insert(entry.key, entry.effect);
    }
}
