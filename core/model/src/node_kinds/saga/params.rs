//! Sagas in a diagram: orchestrators, the participants that they order about, and the steps in between.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Share, choices, declare, one_entry};
use netsplit_base::time::Span;
pub use netsplit_engine::protocols::saga::Moves;

use crate::node_kinds::shared::node;

node! {
    /// A saga orchestrator or two-phase commit (2PC) coordinator. Each write starts a
    /// transaction, and a retry joins the same transaction. A read returns the number of open transactions.
    pub struct Orchestrator {
        /// The steps of each transaction, in order: `{"debit": node}` withdraws the amount, `{"credit": node}` deposits it, and
        /// `{"action": node}` moves no money; these three name a participant. `{"call": node}` calls a service, and
        /// `{"transaction": name, "at": node}` runs a database transaction.
        steps: Vec<SagaStep>, @fixed;
        /// The distributed transaction protocol: a saga, or a variant of two-phase commit (2PC).
        protocol: Protocol = Protocol::Saga, @fixed;
        /// Runs all steps of a saga, and their compensations, in parallel instead of in sequence.
        at_once: bool = false, @fixed;
        /// Number of replicas of a saga orchestrator or 2PC coordinator. The replicas share a Raft log, so a new leader
        /// continues every transaction. The default is `copies`.
        replicas: Option<u32> = None, in 1.0..=7.0, @fixed;
        /// Number of orchestrator or coordinator replicas; an alias of `replicas`.
        copies: u32 = 1, in 1.0..=7.0, @fixed;
        /// Participants across which the accounts are sharded by modulo hashing (2PC only). A step that names any of these
        /// shards is routed to the shard that owns the step's account. The request's key selects the account of the first step,
        /// and later steps use random accounts.
        shards: Vec<String> = Vec::new(), @fixed;
        /// Amount of each debit or credit, in dollars.
        amount: u32 = 100, in 1.0..=1_000_000.0;
        /// Maximum number of attempts per command to a participant, or per 2PC prepare request, before the transaction is
        /// compensated or aborted. Saga steps at a service or database use the call's retry policy instead.
        attempts: u32 = 5, in 1.0..=100.0;
        /// Maximum number of attempts per compensation before the saga is abandoned. The default is unlimited.
        compensations: Option<u32> = None, in 1.0..=1000.0;
        /// Timeout of the first attempt at a step. The timeout doubles with each retry, and up to 50 % jitter is added.
        /// A call's own timeout or deadline takes precedence.
        timeout: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// Maximum timeout of an attempt at a step. The timeout doubles with each retry until it reaches this value.
        longest: Span = Span::from_millis(30_000), in 0.001..=3600.0;
        /// Saga deadline: the time after which an unfinished saga is compensated. The default is no deadline.
        limit: Option<Span> = None, in 0.001..=86_400.0;
        /// The orchestrator's processing time before each transaction starts.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time to flush the transaction log to disk.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        /// A request holds its thread until its transaction ends.
        threads: 256;
        connections;
        zone;
        price: 50.0;
    }
}

node! {
    /// A service that stores account balances. It executes commands from a saga orchestrator or 2PC coordinator idempotently.
    pub struct Participant {
        /// Number of accounts. A request's key modulo this number selects its account.
        accounts: u32 = 100, in 1.0..=100_000.0, @fixed;
        /// Initial balance of each account, in dollars. A debit that would overdraw the account is rejected.
        balance: u32 = 1_000_000, in 0.0..=1e9, @fixed;
        /// Percentage of steps that the participant rejects, regardless of the account balance.
        refuse: Share = Share(0.0), in 0.0..=1.0;
        /// The participant's processing time per command, before the disk write.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
        /// A service to which the participant sends a write request before voting. If the call fails, the participant votes no.
        /// An abort does not undo the call. Not supported for sagas.
        call: Option<String> = None, @fixed;
        /// A remote store that holds the participant's log, in place of the local disk. Votes and commits wait for the store,
        /// and recovery reads from it. A failed call to the store is retried after the coordinator's timeout. If the call has
        /// no timeout of its own and the store's host has failed, the call waits forever. Not supported for sagas.
        store: Option<String> = None, @fixed;
        /// Time to flush the participant's log to its local disk. Ignored if `store` is set.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        zone;
        price: 100.0;
    }
}

declare! {
    /// A saga step that calls a service, with the policies of that call.
    pub struct ServiceStep {
        /// The service that performs the step, or a load balancer in front of it.
        call: String, @fixed;
        /// The service's handler that performs the step. By default it is the handler for the client's request.
        endpoint: Option<String> = None, @fixed;
        /// The service that compensates (undoes) the step. If omitted, the step has no compensation.
        compensate: Option<String> = None, @fixed;
        /// The handler that runs the compensation, in the service that `compensate` names. By default it is the handler for the
        /// client's request.
        compensate_endpoint: Option<String> = None, @fixed;
        /// Idempotent step: the callee records each step's idempotency key: it applies a duplicate once, skips the compensation of a step that it
        /// never started, and rejects a step that arrives after its compensation.
        idempotent: bool = true, @fixed;
    }
}

declare! {
    /// A saga step or 2PC participant that runs a named database transaction.
    pub struct DatabaseStep {
        /// The name of the database transaction that performs the step.
        transaction: String, @fixed;
        /// The database that runs the transaction. A saga step may also name a router in front of databases.
        at: String, @fixed;
        /// The compensating transaction, in the same database (sagas only). If omitted, the step has no compensation.
        compensate: Option<String> = None, @fixed;
        /// Idempotent step: the transaction records the step's idempotency key (sagas only): a duplicate is applied once, the compensation of a step
        /// that never committed is skipped, and a step that arrives after its compensation is rejected.
        idempotent: bool = true, @fixed;
    }
}

impl Eq for ServiceStep {}

impl Eq for DatabaseStep {}

impl Orchestrator {
    /// The number of replicas.
    pub(crate) fn processes(&self) -> u32 {
        self.replicas.unwrap_or(self.copies)
    }
}

choices! {
    /// The protocol that makes the steps atomic.
    pub enum Protocol {
        /// Saga: each step commits locally. If a step fails, the earlier steps are compensated.
        Saga = "saga",
        /// Two-phase commit (2PC): all participants lock their accounts and vote, and then all commit or abort.
        TwoPhase = "two-phase",
        /// Three-phase commit (3PC): a pre-commit phase lets the participants reach a decision even if the coordinator has
        /// failed.
        ThreePhase = "three-phase",
        /// 2PC with cooperative termination: a participant that has voted yes and is waiting for the decision (in doubt) also
        /// asks the other participants for it.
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
    /// Calls a service.
    Call(ServiceStep),
    /// Runs a transaction of a database.
    Transaction(DatabaseStep),
}

impl SagaStep {
    /// The node that performs the step.
    pub fn participant(&self) -> &str {
        match self {
            Self::Debit(name) | Self::Credit(name) | Self::Action(name) => name,
            Self::Call(step) => &step.call,
            Self::Transaction(step) => &step.at,
        }
    }

    /// Its effect on the account.
    pub fn moves(&self) -> Moves {
        match self {
            Self::Debit(_) => Moves::Debit,
            Self::Credit(_) => Moves::Credit,
            Self::Action(_) | Self::Call(_) | Self::Transaction(_) => Moves::Nothing,
        }
    }
}

one_entry! {
    SagaStep {
        [Call(ServiceStep) = "call": "{\"call\": \"service\", \"compensate\": \"service\"}"]
        [Transaction(DatabaseStep) = "transaction": "{\"transaction\": \"name\", \"at\": \"database\"}"]
        Debit(String) = "debit": "node",
        Credit(String) = "credit": "node",
        Action(String) = "action": "node",
    }
}
