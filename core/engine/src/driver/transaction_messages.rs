//! Conversations: the messages that nodes exchange for one distributed transaction, such as a saga.

use netsplit_base::random::RandomKey;
use netsplit_machines::transactions::saga::Phase;

/// Message bookkeeping for one distributed transaction.
///
/// The simulation keeps it outside all processes, so it survives crashes. The messages inherit the random key and the tracing decision of
/// the call that started the transaction.
#[derive(Clone, Copy, Debug)]
pub struct TransactionMessages {
    /// The key from which the messages' random numbers derive, inherited from the call that started the transaction.
    pub random_key: RandomKey,
    /// True if the transaction's messages are recorded in the trace.
    pub traced: bool,
    /// Number of messages sent so far, as `[to participants, from participants]`.
    pub letters: [u32; 2],
    /// The latest command: its step, and true for an action or false for a compensation.
    last_command: Option<(u32, bool)>,
    /// The attempt number, from 1, of the command sent most recently in this transaction; 0 before the first command.
    pub attempt: u16,
    /// The furthest saga phase that a replicated orchestrator has recorded, encoded as a number that increases with each phase.
    furthest_phase: u16,
}

impl TransactionMessages {
    /// Creates the state of a transaction that has sent no messages yet. The messages' random numbers derive from the key `random_key`.
    pub fn new(random_key: RandomKey, traced: bool) -> Self {
        Self {
            random_key,
            traced,
            letters: [0; 2],
            last_command: None,
            attempt: 0,
            furthest_phase: 0,
        }
    }

    /// Records a saga's phase. Returns true if the phase is later than every phase recorded before.
    pub(crate) fn advance_phase(&mut self, phase: Phase) -> bool {
        let phase_rank = match phase {
            Phase::Acting { step } => step as u16 + 1,
            Phase::Compensating { left } => u16::MAX - left as u16,
            Phase::Ended(_) => u16::MAX,
        };
        let is_later = phase_rank > self.furthest_phase;
        self.furthest_phase = self.furthest_phase.max(phase_rank);
        is_later
    }

    /// Counts one attempt to send a step's command: its action if `forward` is true, otherwise its compensation.
    ///
    /// Returns the attempt number, which restarts at 1 when `step` or `forward` changes.
    pub(crate) fn count_order(&mut self, step: u32, forward: bool) -> u16 {
        let is_retry = self.last_command.replace((step, forward)) == Some((step, forward));
        self.attempt = if is_retry { self.attempt.saturating_add(1) } else { 1 };
        self.attempt
    }
}
