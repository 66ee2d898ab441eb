//! The 2PC and 3PC coordinator.

use netsplit_base::collections::SortedMap;
use netsplit_base::machine;

use super::transaction::{Phase, Transaction};
use super::{CommitProtocol, CoordinatorRequest, Decision, ParticipantReply, Timeouts};
use std::sync::Arc;

/// Record of the coordinator's log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum CoordinatorRecord<C> {
    /// The coordinator decided to commit the transaction.
    Committed {
        /// The transaction ID.
        transaction: u64,
        /// The coordinator's incarnation number when it started the transaction. The number increases with each restart.
        life: u32,
        /// The transaction's branches, as `(participant, command)` pairs.
        parts: Arc<[(u32, C)]>,
    },
    /// All participants acknowledged the commit, or a 3PC transaction aborted.
    Ended {
        /// The transaction ID.
        transaction: u64,
    },
    /// A 3PC transaction started.
    Begun {
        /// The transaction ID.
        transaction: u64,
        /// The coordinator's incarnation number when it started the transaction. The number increases with each restart.
        life: u32,
        /// The transaction's branches, as `(participant, command)` pairs.
        parts: Arc<[(u32, C)]>,
    },
}

/// Input of a coordinator. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum CoordinatorInput<C, T> {
    /// A client starts a transaction. For a known ID, the client receives the existing transaction's outcome.
    Begin {
        /// Identifier of the client request, repeated in the reply.
        request: T,
        /// The transaction ID. The client chooses it, and reuses it when retrying.
        transaction: u64,
        /// The transaction's branches, as `(participant, command)` pairs. Must not be empty.
        parts: Arc<[(u32, C)]>,
        /// The commit protocol.
        phases: CommitProtocol,
    },
    /// A participant's message arrives.
    Received {
        /// ID of the sending participant.
        from: u32,
        /// The participant's vote, acknowledgement or inquiry.
        answer: ParticipantReply,
    },
    /// The timer of the transaction with this ID expires.
    TimedOut(u64),
}

/// An action that a [`Coordinator`] asks its caller to execute. `C` is the command type, `T` identifies a request, and
/// timers are keyed by transaction ID.
pub type CoordinatorOutput<C, T> =
    machine::Output<CoordinatorRequest<C>, CoordinatorRecord<C>, u64, T, Decision>;

/// A transaction coordinator. It collects votes, decides, and resends a commit until every participant has acknowledged it.
///
/// ```text
/// VOTING --all yes--> COMMITTING --all done--> ENDED
///    |  a participant votes no, or a vote times out
///    v
/// ABORTED
/// ```
///
/// 3PC adds PRECOMMITTING after the vote, until all participants acknowledge or time out. Participants can then decide on their own, so a
/// restarted coordinator cannot presume abort. It queries them instead (ASKING).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Coordinator<C, T> {
    timeouts: Timeouts,
    incarnation: u32,
    /// The known transactions by ID. Committed and 3PC transactions are durable; all others are volatile.
    transactions: SortedMap<u64, Transaction<C, T>>,
}

impl<C: Clone, T> Coordinator<C, T> {
    /// Starts the coordinator from its log, resends unacknowledged commits, and queries undecided 3PC transactions. `life` is the
    /// incarnation number, which must increase with each start.
    pub fn recover(
        timeouts: Timeouts,
        life: u32,
        log: &[CoordinatorRecord<C>],
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) -> Self {
        let mut transactions = SortedMap::new();
        for record in log {
            match record {
                CoordinatorRecord::Begun { transaction, life, parts } => {
                    let parts = Arc::clone(parts);
                    let state =
                        Transaction::new(*life, parts, CommitProtocol::Three, Phase::Asking);
                    transactions.insert(*transaction, state);
                }
                CoordinatorRecord::Committed { transaction, life, parts } => {
                    let parts = Arc::clone(parts);
                    // After the decision, all protocols behave alike.
                    let state =
                        Transaction::new(*life, parts, CommitProtocol::Two, Phase::Committing);
                    transactions.insert(*transaction, state);
                }
                CoordinatorRecord::Ended { transaction } => {
                    if let Some(state) = transactions.get_mut(transaction) {
                        state.replay_ended();
                    }
                }
            }
        }
        for (id, transaction) in &mut transactions {
            match transaction.phase {
                Phase::Committing | Phase::Asking => {
                    transaction.send_phase_requests(*id, timeouts, out);
                }
                Phase::Voting | Phase::PreCommitting | Phase::Ended(_) => {}
            }
        }
        Self { timeouts, incarnation: life, transactions }
    }

    /// Handles one input, and appends the resulting outputs to `out`.
    pub fn step(&mut self, input: CoordinatorInput<C, T>, out: &mut Vec<CoordinatorOutput<C, T>>) {
        match input {
            CoordinatorInput::Begin { request, transaction, parts, phases } => {
                self.begin(request, transaction, (parts, phases), out);
            }
            CoordinatorInput::Received { from, answer } => self.handle_response(from, answer, out),
            CoordinatorInput::TimedOut(transaction) => self.handle_timeout(transaction, out),
        }
    }

    /// Returns `(incarnation, phase)` for a transaction, or `None` if its ID is unknown. The incarnation number identifies the coordinator run
    /// that started the transaction.
    pub fn phase(&self, transaction: u64) -> Option<(u32, Phase)> {
        let state = self.transactions.get(&transaction)?;
        Some((state.incarnation, state.phase))
    }

    /// The ID, coordinator incarnation and phase of every known transaction.
    pub fn phases(&self) -> impl Iterator<Item = (u64, u32, Phase)> + '_ {
        let entries = self.transactions.iter();
        entries.map(|(id, state)| (*id, state.incarnation, state.phase))
    }

    /// Sets the timeouts; running timers are unaffected.
    pub fn configure(&mut self, timeouts: Timeouts) {
        self.timeouts = timeouts;
    }

    fn begin(
        &mut self,
        request: T,
        id: u64,
        (parts, phases): (Arc<[(u32, C)]>, CommitProtocol),
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        if let Some(transaction) = self.transactions.get_mut(&id) {
            transaction.waiting_requests.push(request);
            transaction.reply_if_decided(id, out);
            return;
        }
        let mut transaction = Transaction::new(self.incarnation, parts, phases, Phase::Voting);
        transaction.waiting_requests.push(request);
        // 3PC participants can commit without the coordinator, so recovery must know not to presume abort.
        if phases == CommitProtocol::Three {
            out.push(machine::Output::Persist(transaction.begin_record(id)));
        }
        transaction.send_phase_requests(id, self.timeouts, out);
        self.transactions.insert(id, transaction);
    }

    fn handle_response(
        &mut self,
        from: u32,
        answer: ParticipantReply,
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        let key = answer.key();
        if key.life > self.incarnation {
            // The transaction belongs to a newer incarnation of the coordinator.
            return;
        }
        // A vote counts only in its own incarnation: an attempt from before a crash may already have been presumed aborted.
        let entry = self.transactions.get_mut(&key.transaction);
        let Some(transaction) = entry.filter(|transaction| transaction.incarnation == key.life)
        else {
            // Presumed abort: a transaction that is not in the log was aborted.
            return presume_abort(from, answer, out);
        };
        match transaction.phase {
            Phase::Voting => match answer {
                ParticipantReply::Yes(_) => transaction.count_vote(key, self.timeouts, out),
                ParticipantReply::No(_) => transaction.abort(key.transaction, out),
                // The participant receives the decision once it is made.
                ParticipantReply::Ask(_)
                | ParticipantReply::Done(_)
                | ParticipantReply::Ready(_) => {}
            },
            Phase::PreCommitting => match answer {
                ParticipantReply::Ready(_) => {
                    transaction.count_pre_commit_ack(key, self.timeouts, out);
                }
                // The participants timed out and decided without the coordinator.
                ParticipantReply::Done(_) => {
                    transaction.commit(key.transaction, self.timeouts, out);
                }
                ParticipantReply::No(_) => transaction.abort(key.transaction, out),
                ParticipantReply::Ask(_) | ParticipantReply::Yes(_) => {}
            },
            Phase::Asking => match answer {
                ParticipantReply::Done(_) => {
                    transaction.commit(key.transaction, self.timeouts, out);
                }
                ParticipantReply::No(_) => transaction.abort(key.transaction, out),
                ParticipantReply::Ask(_) => transaction.count_in_doubt(key, out),
                ParticipantReply::Yes(_) | ParticipantReply::Ready(_) => {}
            },
            Phase::Committing => match answer {
                // A partitioned 3PC participant may have aborted, and resending cannot change that.
                ParticipantReply::Done(_) | ParticipantReply::No(_) => {
                    transaction.count_commit_ack(key, out);
                }
                ParticipantReply::Ask(_) | ParticipantReply::Yes(_) => {
                    transaction.repeat_commit(from, key, out);
                }
                ParticipantReply::Ready(_) => {}
            },
            Phase::Ended(Decision::Committed) => match answer {
                ParticipantReply::Ask(_) | ParticipantReply::Yes(_) => {
                    transaction.repeat_commit(from, key, out);
                }
                ParticipantReply::No(_)
                | ParticipantReply::Done(_)
                | ParticipantReply::Ready(_) => {}
            },
            Phase::Ended(Decision::Aborted) => presume_abort(from, answer, out),
        }
    }

    fn handle_timeout(&mut self, id: u64, out: &mut Vec<CoordinatorOutput<C, T>>) {
        let Some(transaction) = self.transactions.get_mut(&id) else {
            return;
        };
        match transaction.phase {
            Phase::Voting if transaction.attempt >= self.timeouts.attempts => {
                transaction.abort(id, out);
            }
            Phase::Committing => {
                // Persist again, because only outputs after a `Persist` in the same step wait for the disk.
                out.push(machine::Output::Persist(transaction.commit_record(id)));
                transaction.send_phase_requests(id, self.timeouts, out);
            }
            Phase::Voting | Phase::Asking => {
                transaction.send_phase_requests(id, self.timeouts, out);
            }
            // 3PC assumes that an unresponsive participant has crashed, and will inquire after it restarts.
            Phase::PreCommitting => transaction.commit(id, self.timeouts, out),
            Phase::Ended(_) => {}
        }
    }
}

/// Tells a prepared participant to abort a transaction that did not commit.
fn presume_abort<C, T>(
    from: u32,
    answer: ParticipantReply,
    out: &mut Vec<CoordinatorOutput<C, T>>,
) {
    match answer {
        ParticipantReply::Yes(key) | ParticipantReply::Ask(key) | ParticipantReply::Ready(key) => {
            out.push(machine::Output::Send { to: from, message: CoordinatorRequest::Abort(key) });
        }
        ParticipantReply::No(_) | ParticipantReply::Done(_) => {}
    }
}
