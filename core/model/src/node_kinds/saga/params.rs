//! Sagas in a diagram: orchestrators, the participants that they order about, and the steps in between.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, Share, choices, declare, one_entry};
use netsplit_base::time::Span;
pub use netsplit_engine::protocols::saga::Moves;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Moves an amount of money step by step, and compensates the steps that are done where one fails.
    ///
    /// A write is such a saga, under the number of the client's request: asked again, the same saga answers. A
    /// read asks how many sagas are under way, and is answered from memory.
    pub struct Orchestrator {
        /// Steps of a saga, in order: `{"debit": node}` takes the amount, `{"credit": node}` gives it, `{"action": node}` does something that
        /// moves no money.
        steps: Vec<SagaStep>, @fixed;
        /// How all of them happen or none: compensated where one fails, or promised by all before any is done.
        protocol: Protocol = Protocol::Saga, @fixed;
        /// All steps of a saga are ordered at once, and compensated at once where one fails, instead of one after the other.
        at_once: bool = false, @fixed;
        /// Processes of a coordinator of two-phase commit, which agree on its log by Raft: if the one that leads is gone, the next knows what was
        /// decided.
        copies: u32 = 1, in 1.0..=7.0, @fixed;
        /// Participants among which the accounts are divided, by the remainder of their numbers, for two-phase commit. A step that names one of
        /// them goes to the one that has its account: the key of the request for the first step, any account for the others.
        shards: Vec<String> = Vec::new(), @fixed;
        /// Amount that each step takes or gives, in dollars.
        amount: u32 = 100, in 1.0..=1_000_000.0;
        /// Attempts of an action before the saga turns back.
        attempts: u32 = 5, in 1.0..=100.0;
        /// Attempts of a compensation before the saga is given up and left to a person; without limit if left out.
        compensations: Option<u32> = None, in 1.0..=1000.0;
        /// Wait for the answer to the first attempt; twice as long for each further one, and up to half more.
        timeout: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// The longest such wait.
        longest: Span = Span::from_millis(30_000), in 0.001..=3600.0;
        /// Time from the beginning of a saga until it turns back, however far it is; without limit if left out.
        limit: Option<Span> = None, in 0.001..=86_400.0;
        /// Requests that it works on at once; one holds its slot until its saga has ended.
        concurrency: u32 = 256, in 1.0..=100_000.0;
        /// Requests that may wait for a slot; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Time of work for a request, before its saga begins.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time the disk takes to make the log of the sagas durable.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Zone the orchestrator is in, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price of the process a month.
        price: Money = Money(50.0), in 0.0..=1e6;
    }
}

declare! {
    /// Keeps accounts and carries out the orders of orchestrators, each once.
    pub struct Participant {
        /// Number of accounts. The key of a request, modulo this, is its account.
        accounts: u32 = 100, in 1.0..=100_000.0, @fixed;
        /// Balance of each account at the start, in dollars. A debit without cover is refused.
        balance: u32 = 1_000_000, in 0.0..=1e9, @fixed;
        /// Share of the sagas whose action it refuses though the account would allow it.
        refuse: Share = Share(0.0), in 0.0..=1.0;
        /// Time of work for an order, before what it does is made durable.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Service that it calls after that work, with a write, before it promises: if the call fails, it votes no. An abort does not undo what
        /// the service did. Not for sagas.
        call: Option<String> = None, @fixed;
        /// Store that keeps its log in the place of its disk. Promises and commits wait for the store, and after a restart it knows only what the
        /// store returns. A call that fails is made again after the timeout of the coordinator; one without a timeout of its own waits for
        /// ever for a host that was down. Not for sagas.
        store: Option<String> = None, @fixed;
        /// Time the disk takes to make what was done durable, unless it has a store.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Zone the participant is in, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price of the process a month.
        price: Money = Money(100.0), in 0.0..=1e6;
    }
}

choices! {
    /// How all steps happen or none.
    pub enum Protocol {
        /// One step after the other; where one fails, those before it are compensated.
        Saga = "saga",
        /// All participants promise their steps and lock the accounts, then all carry them out (two-phase commit).
        TwoPhase = "two-phase",
        /// The same with a phase in between, in which all hear that everybody has promised: if the coordinator is gone, they settle it among
        /// themselves (three-phase commit).
        ThreePhase = "three-phase",
        /// Two-phase commit in which a participant in doubt also asks the others, who may have heard the decision (cooperative termination).
        Cooperative = "cooperative",
    }
}

impl Protocol {
    /// True if participants talk to each other.
    pub fn has_peers(self) -> bool {
        matches!(self, Self::ThreePhase | Self::Cooperative)
    }
}

/// One step of a saga. Debit and credit are the compensation of each other.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SagaStep {
    /// Takes the amount from an account of this participant.
    Debit(String),
    /// Gives the amount to an account of this participant.
    Credit(String),
    /// Has something done at this participant that moves no money, such as a reservation. Its compensation undoes that.
    Action(String),
}

impl SagaStep {
    /// The participant that the step is ordered from.
    pub fn participant(&self) -> &str {
        match self {
            Self::Debit(name) | Self::Credit(name) | Self::Action(name) => name,
        }
    }

    /// Its effect on the account.
    pub fn moves(&self) -> Moves {
        match self {
            Self::Debit(_) => Moves::Debit,
            Self::Credit(_) => Moves::Credit,
            Self::Action(_) => Moves::Nothing,
        }
    }
}

one_entry! {
    SagaStep {
        Debit(String) = "debit": "node",
        Credit(String) = "credit": "node",
        Action(String) = "action": "node",
    }
}
