//! Coordinator: collects votes, decides, and tells the decision until everybody has heard it.
//!
//! ```text
//! VOTING --all yes--> COMMITTING --all done--> ENDED
//!    |  a no, or no vote in time
//!    v
//! ABORTED
//! ```
//!
//! With three phases it is PRECOMMITTING in between, until all are ready or have crashed. Its participants may have settled a
//! transaction while it was gone, so it may not presume anything, and is ASKING them.

use netsplit_base::machine;

use super::transaction::{Phase, Transaction};
use super::{Answer, Decision, Order, Patience, Phases};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Record of the coordinator's log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum CoordinatorRecord<C> {
    /// A transaction is committed.
    Committed {
        /// The transaction.
        transaction: u64,
        /// The life that began it.
        life: u32,
        /// Its parts: the participant of each, and what it does.
        parts: Arc<[(u32, C)]>,
    },
    /// Everybody has heard of it, or it was aborted.
    Ended {
        /// The transaction.
        transaction: u64,
    },
    /// A transaction of three phases begins.
    Begun {
        /// The transaction.
        transaction: u64,
        /// The life that begins it.
        life: u32,
        /// Its parts: the participant of each, and what it does.
        parts: Arc<[(u32, C)]>,
    },
}

/// Input of a coordinator. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum CoordinatorInput<C, T> {
    /// A client begins a transaction. If it was begun before, the client gets its outcome.
    Begin {
        /// The request.
        request: T,
        /// Number of the transaction, chosen by the client.
        transaction: u64,
        /// Its parts, at least one: the participant of each, and what it does.
        parts: Arc<[(u32, C)]>,
        /// Phases that it takes.
        phases: Phases,
    },
    /// A participant answers, or asks.
    Received {
        /// The participant.
        from: u32,
        /// The answer.
        answer: Answer,
    },
    /// The timer of a transaction expires.
    TimedOut(u64),
}

/// Output of a coordinator.
pub type CoordinatorOutput<C, T> =
    machine::Output<Order<C>, CoordinatorRecord<C>, u64, T, Decision>;

/// State of a coordinator.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Coordinator<C, T> {
    patience: Patience,
    life: u32,
    /// Durable, by the log: those that are committed, and those of three phases. Volatile: all others.
    transactions: BTreeMap<u64, Transaction<C, T>>,
}

impl<C: Clone, T> Coordinator<C, T> {
    /// The coordinator at its start, from the records of its log; tells all decisions of which somebody may not have heard. `life`
    /// counts its starts.
    pub fn recover(
        patience: Patience,
        life: u32,
        log: &[CoordinatorRecord<C>],
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) -> Self {
        let mut transactions = BTreeMap::new();
        for record in log {
            match record {
                CoordinatorRecord::Begun {
                    transaction,
                    life,
                    parts,
                } => {
                    let parts = Arc::clone(parts);
                    let begun = Transaction::new(*life, parts, Phases::Three, Phase::Asking);
                    transactions.insert(*transaction, begun);
                }
                CoordinatorRecord::Committed {
                    transaction,
                    life,
                    parts,
                } => {
                    let parts = Arc::clone(parts);
                    // How many phases it took does not matter any more.
                    let decided = Transaction::new(*life, parts, Phases::Two, Phase::Committing);
                    transactions.insert(*transaction, decided);
                }
                CoordinatorRecord::Ended { transaction } => {
                    if let Some(own) = transactions.get_mut(transaction) {
                        own.end();
                    }
                }
            }
        }
        for (id, transaction) in &mut transactions {
            match transaction.phase {
                Phase::Committing | Phase::Asking => transaction.tell(*id, patience, out),
                Phase::Voting | Phase::PreCommitting | Phase::Ended(_) => {}
            }
        }
        Self {
            patience,
            life,
            transactions,
        }
    }

    /// Takes an input and appends the outputs.
    pub fn step(&mut self, input: CoordinatorInput<C, T>, out: &mut Vec<CoordinatorOutput<C, T>>) {
        match input {
            CoordinatorInput::Begin {
                request,
                transaction,
                parts,
                phases,
            } => self.begin(request, transaction, (parts, phases), out),
            CoordinatorInput::Received { from, answer } => self.hear(from, answer, out),
            CoordinatorInput::TimedOut(transaction) => self.time_out(transaction, out),
        }
    }

    /// Phase of a transaction, and the life that began it; `None` if it is unknown.
    pub fn phase(&self, transaction: u64) -> Option<(u32, Phase)> {
        let own = self.transactions.get(&transaction)?;
        Some((own.life, own.phase))
    }

    /// Every transaction that is known, with the life that began it and its phase.
    pub fn phases(&self) -> impl Iterator<Item = (u64, u32, Phase)> + '_ {
        let all = self.transactions.iter();
        all.map(|(id, own)| (*id, own.life, own.phase))
    }

    /// Changes the patience from the next message on.
    pub fn configure(&mut self, patience: Patience) {
        self.patience = patience;
    }

    fn begin(
        &mut self,
        request: T,
        id: u64,
        (parts, phases): (Arc<[(u32, C)]>, Phases),
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        if let Some(own) = self.transactions.get_mut(&id) {
            own.requests.push(request);
            own.answer_again(id, out);
            return;
        }
        let mut own = Transaction::new(self.life, parts, phases, Phase::Voting);
        own.requests.push(request);
        if phases == Phases::Three {
            out.push(machine::Output::Persist(own.begun(id)));
        }
        own.tell(id, self.patience, out);
        self.transactions.insert(id, own);
    }

    fn hear(&mut self, from: u32, answer: Answer, out: &mut Vec<CoordinatorOutput<C, T>>) {
        let key = answer.key();
        if key.life > self.life {
            // Another process has taken its place, and knows better.
            return;
        }
        let known = self.transactions.get_mut(&key.transaction);
        let Some(own) = known.filter(|own| own.life == key.life) else {
            // What the log does not know was aborted.
            return presume_abort(from, answer, out);
        };
        match own.phase {
            Phase::Voting => match answer {
                Answer::Yes(_) => own.count_vote(key, self.patience, out),
                Answer::No(_) => own.abort(key.transaction, out),
                // It will hear the decision when there is one.
                Answer::Ask(_) | Answer::Done(_) | Answer::Ready(_) => {}
            },
            Phase::PreCommitting => match answer {
                Answer::Ready(_) => own.count_ready(key, self.patience, out),
                // They took the coordinator for gone.
                Answer::Done(_) => own.commit(key.transaction, self.patience, out),
                Answer::No(_) => own.abort(key.transaction, out),
                Answer::Ask(_) | Answer::Yes(_) => {}
            },
            Phase::Asking => match answer {
                Answer::Done(_) => own.commit(key.transaction, self.patience, out),
                Answer::No(_) => own.abort(key.transaction, out),
                Answer::Ask(_) => own.count_clueless(key, out),
                Answer::Yes(_) | Answer::Ready(_) => {}
            },
            Phase::Committing => match answer {
                // Who was cut off may have settled it otherwise: nothing that is said now changes that.
                Answer::Done(_) | Answer::No(_) => own.count_done(key, out),
                Answer::Ask(_) | Answer::Yes(_) => own.repeat_commit(from, key, out),
                Answer::Ready(_) => {}
            },
            Phase::Ended(Decision::Committed) => match answer {
                Answer::Ask(_) | Answer::Yes(_) => own.repeat_commit(from, key, out),
                Answer::No(_) | Answer::Done(_) | Answer::Ready(_) => {}
            },
            Phase::Ended(Decision::Aborted) => presume_abort(from, answer, out),
        }
    }

    fn time_out(&mut self, id: u64, out: &mut Vec<CoordinatorOutput<C, T>>) {
        let Some(own) = self.transactions.get_mut(&id) else {
            return;
        };
        match own.phase {
            Phase::Voting if own.attempt >= self.patience.attempts => own.abort(id, out),
            Phase::Committing => {
                // Only what follows a record in the same step waits for the disk.
                out.push(machine::Output::Persist(own.committed(id)));
                own.tell(id, self.patience, out);
            }
            Phase::Voting | Phase::Asking => own.tell(id, self.patience, out),
            // Who is not ready has crashed, and will ask.
            Phase::PreCommitting => own.commit(id, self.patience, out),
            Phase::Ended(_) => {}
        }
    }
}

/// Answers a participant that has promised something for a transaction that is not committed.
fn presume_abort<C, T>(from: u32, answer: Answer, out: &mut Vec<CoordinatorOutput<C, T>>) {
    match answer {
        Answer::Yes(key) | Answer::Ask(key) | Answer::Ready(key) => {
            out.push(machine::Output::Send {
                to: from,
                message: Order::Abort(key),
            });
        }
        Answer::No(_) | Answer::Done(_) => {}
    }
}
