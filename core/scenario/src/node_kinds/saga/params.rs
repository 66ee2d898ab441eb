//! Parameters of saga orchestrators, participants and steps.

use netsplit_base::params::{Param, Ratio, choices, declare, one_entry};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_engine::protocols::saga::BalanceChange;

use crate::node_kinds::shared::node;

node! {
    /// A saga orchestrator or two-phase commit (2PC) coordinator. Each write starts a
    /// transaction, and a retry joins the same transaction. A read returns the number of open transactions.
    pub struct Orchestrator {
        /// The steps of each distributed transaction, in order. The steps `{"debit": node}` and `{"credit": node}` withdraw and
        /// deposit money at a participant node. The step `{"action": node}` runs at a participant node but moves no money. The step
        /// `{"call": node}` calls a service, and `{"transaction": name, "at": node}` runs a database transaction.
        steps: Vec<SagaStep>, @fixed;
        /// The distributed transaction protocol: a saga, or a variant of two-phase commit (2PC).
        protocol: Protocol = Protocol::Saga, @fixed;
        /// Runs all steps of a saga, and their compensations, in parallel instead of in sequence.
        at_once: bool = false, @fixed;
        /// Number of replicas of a saga orchestrator or 2PC coordinator. The replicas share a Raft log, so a new leader resumes all
        /// open transactions after a failover. Defaults to `copies`.
        replicas: Option<u32> = None, in 1.0..=7.0, @fixed;
        /// Number of orchestrator or coordinator replicas; an alias of `replicas`.
        copies: u32 = 1, in 1.0..=7.0, @fixed;
        /// The participant nodes that share the accounts, which are assigned by modulo hashing (two-phase commit only). If a transaction step names any node in `shards`, the step is routed to the shard that owns its account. In a sharded transaction, the
        /// request's key selects the account of the first step, and the other steps use random accounts.
        shards: Vec<String> = Vec::new(), @fixed;
        /// Amount of each debit or credit, in dollars.
        amount: u32 = 100, in 1.0..=1_000_000.0;
        /// Maximum number of times that the orchestrator sends a saga command or a 2PC prepare request to a participant. When the
        /// attempts run out, the orchestrator compensates the saga or aborts the transaction. If a saga step calls a service or a database, the call's retry policy applies instead of `attempts`.
        attempts: u32 = 5, in 1.0..=100.0;
        /// Maximum number of attempts at one compensating action before the orchestrator abandons the saga. Unlimited if omitted.
        compensations: Option<u32> = None, in 1.0..=1000.0;
        /// How long the orchestrator waits for the response to its first attempt at a transaction step. The step timeout doubles with each retry, and jitter lengthens each timeout by up to 50 %. A `timeout` or `deadline` on the orchestrator's call overrides the step timeout.
        timeout: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// Upper limit on the timeout for one attempt at a transaction step. The step timeout doubles with each retry (exponential backoff) until it reaches `max_timeout`.
        longest: Span = Span::from_millis(30_000), in 0.001..=3600.0;
        /// Saga deadline: the time after which the orchestrator rolls back an unfinished saga by compensation. By default, a saga has
        /// no deadline.
        limit: Option<Span> = None, in 0.001..=86_400.0;
        /// The orchestrator's processing time before each transaction starts.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time to flush the transaction log to disk.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        /// Each request occupies one orchestrator thread until its saga or transaction ends.
        threads: 256;
        connections;
        zone;
        price: 50.0;
    }
    advanced {
        /// Starts the compensations only after every running step has ended. Otherwise a compensation can overtake its step.
        wait_for_running_steps: bool = false, @fixed;
        /// Compensates a step whose outcome is unknown, as after a timeout. Turn it off for a workflow that registers a compensation
        /// only after its step has succeeded.
        compensate_unknown: bool = true, @fixed;
    }
}

node! {
    /// A service that stores account balances. It executes commands from a saga orchestrator or 2PC coordinator idempotently.
    pub struct Participant {
        /// Number of accounts that the participant holds. A request with key k operates on account k modulo `accounts`.
        accounts: u32 = 100, in 1.0..=100_000.0, @fixed;
        /// Initial balance of each account, in dollars. A debit that would overdraw the account is rejected.
        balance: u32 = 1_000_000, in 0.0..=1e9, @fixed;
        /// Percentage of transaction steps that the participant rejects even if the account has enough money.
        refuse: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// The participant's processing time per command, before the disk write.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
        /// A service to which the participant sends a write request before voting in two-phase commit (2PC). The participant votes to abort if its request to the `call` service fails. Aborting the transaction does not undo the participant's call to the
        /// service. A participant's `call` setting is not supported in sagas.
        call: Option<String> = None, @fixed;
        /// A remote store in which a saga or 2PC participant keeps its log, instead of on its local disk. The participant
        /// writes each step, vote and commit to the remote store, and reads them back after a crash. The participant retries a failed call to the remote store after a delay equal to the coordinator's `timeout`. Without a timeout, a call to a remote store whose host has failed
        /// waits forever.
        store: Option<String> = None, @fixed;
        /// Time that a transaction participant takes to flush its log to its local disk (fsync). A participant that keeps its log in a
        /// remote `store` ignores `fsync`.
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
        /// The service that performs this saga step, or a load balancer in front of that service.
        call: String, @fixed;
        /// The name of the service handler that performs this saga step. By default, the step runs the handler that matches the
        /// client's request type.
        endpoint: Option<String> = None, @fixed;
        /// The service that compensates (undoes) this saga step. If `compensate` is omitted, the step is not undone when the saga
        /// rolls back.
        compensate: Option<String> = None, @fixed;
        /// The handler in the `compensate` service that undoes this saga step. By default, the compensation runs the
        /// handler that matches the client's request type.
        compensate_endpoint: Option<String> = None, @fixed;
        /// Idempotent step: the callee uses idempotency keys to ignore a duplicate step, undo only the transactions that the step committed, and reject a step that arrives after its compensation.
        idempotent: bool = true, @fixed;
    }
}

declare! {
    /// A saga step or 2PC participant that runs a named database transaction.
    pub struct DatabaseStep {
        /// The name of the database transaction that performs the step.
        transaction: String, @fixed;
        /// The database that runs the transaction. `at` may also name a shard router whose shards are databases.
        at: String, @fixed;
        /// The compensating transaction that undoes this saga step in the same database (sagas only). If `compensate` is omitted, the
        /// step is not undone when the saga rolls back.
        compensate: Option<String> = None, @fixed;
        /// Idempotent step (sagas only): the database uses idempotency keys to ignore a duplicate step, skip the compensation of a step that never committed, and reject a step that arrives after its compensation.
        idempotent: bool = true, @fixed;
    }
}

impl Eq for ServiceStep {}

impl Eq for DatabaseStep {}

impl Orchestrator {
    /// False for a commit protocol, whose messages take no call policies.
    pub(crate) fn is_saga(&self) -> bool {
        self.protocol == Protocol::Saga
    }

    /// All nodes that may receive this orchestrator's commands.
    pub(crate) fn participants(&self) -> impl Iterator<Item = &str> {
        let step_participants = self.steps.iter().map(SagaStep::participant);
        step_participants.chain(self.shards.iter().map(String::as_str))
    }

    /// The number of replicas.
    pub(crate) fn replica_count(&self) -> u32 {
        self.replicas.unwrap_or(self.copies)
    }
}

choices! {
    /// The protocol that makes the steps atomic.
    pub enum Protocol {
        /// Saga: each step commits as a local transaction. If a saga step fails, compensating actions undo the earlier steps.
        Saga = "saga",
        /// Two-phase commit (2PC): all participants lock their accounts and vote, and then all commit or abort.
        TwoPhase = "two-phase",
        /// Three-phase commit (3PC): a pre-commit phase lets the participants reach a decision even if the coordinator has
        /// failed.
        ThreePhase = "three-phase",
        /// Two-phase commit (2PC) with cooperative termination: an in-doubt participant also asks the other participants for the coordinator's decision.
        Cooperative = "cooperative",
    }
}

impl Protocol {
    /// True if participants exchange messages directly with each other in this protocol.
    pub(crate) fn has_peers(self) -> bool {
        matches!(self, Self::ThreePhase | Self::Cooperative)
    }
}

/// One step of a saga, such as the debit or credit of a money transfer. A debit is compensated by a credit, and vice versa.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SagaStep {
    /// Debits the transfer amount from an account at the named participant.
    Debit(String),
    /// Credits the transfer amount to an account at the named participant.
    Credit(String),
    /// Runs a non-monetary action, such as a reservation, at the named participant. Compensation undoes the action.
    Action(String),
    /// Calls a service.
    Call(ServiceStep),
    /// Runs a transaction of a database.
    Transaction(DatabaseStep),
}

impl SagaStep {
    /// The service that compensates the step, if there is one.
    pub(crate) fn compensator(&self) -> Option<&str> {
        match self {
            Self::Call(step) => step.compensate.as_deref(),
            Self::Debit(_) | Self::Credit(_) | Self::Action(_) | Self::Transaction(_) => None,
        }
    }

    /// The node that performs the step.
    pub fn participant(&self) -> &str {
        match self {
            Self::Debit(name) | Self::Credit(name) | Self::Action(name) => name,
            Self::Call(step) => &step.call,
            Self::Transaction(step) => &step.at,
        }
    }

    /// The step's role in the money transfer that the saga models: a debit, a credit, or neither.
    pub fn moves(&self) -> BalanceChange {
        match self {
            Self::Debit(_) => BalanceChange::Debit,
            Self::Credit(_) => BalanceChange::Credit,
            Self::Action(_) | Self::Call(_) | Self::Transaction(_) => BalanceChange::Nothing,
        }
    }
}

one_entry! {
    SagaStep {
        [Call(ServiceStep) = "call": "{\"call\": \"service\", \"compensate\": \"service\"}"]
        [Transaction(DatabaseStep) = "transaction": "{\"transaction\": \"name\", \"at\": \"database\"}"]
        /// Debits the amount from an account of this participant.
        Debit(String) = "debit": "node",
        /// Credits the amount to an account of this participant.
        Credit(String) = "credit": "node",
        /// Runs a step that moves no money, such as a reservation, at this participant.
        Action(String) = "action": "node",
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        match self {
            Self::Call(step) => step.find(path),
            Self::Transaction(step) => step.find(path),
            Self::Debit(_) | Self::Credit(_) | Self::Action(_) => None,
        }
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        match self {
            Self::Call(step) => step.list(prefix, into),
            Self::Transaction(step) => step.list(prefix, into),
            Self::Debit(_) | Self::Credit(_) | Self::Action(_) => {}
        }
    }
}
