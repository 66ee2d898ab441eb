//! The resolved settings of saga orchestrators and participants.

use netsplit_base::random::Sampler;
use netsplit_base::time::Span;
use netsplit_machines::transactions::saga;

use super::calls::CallStep;
use super::orchestrator::OrchestratorDriver;
use super::participant::ParticipantDriver;
use crate::driver::{Driver, MachineSettings};
use crate::plan::Plan;

/// The resolved settings of a saga orchestrator.
#[derive(Clone, Debug)]
pub struct OrchestratorSettings {
    /// Index of the orchestrator's node, which forms the upper 32 bits of its saga ids.
    pub node: u16,
    /// The timeouts and retry limits of commands, and the undo policy.
    #[doc(alias = "timeouts")]
    pub machine: saga::SagaSettings,
    /// The saga timeout: a saga that is still running after this duration begins to compensate. `None` for no timeout.
    pub limit: Option<Span>,
    /// True if all steps run in parallel.
    pub at_once: bool,
    /// The steps that each saga executes, in order.
    pub steps: Vec<SagaStepPlan>,
    /// The amount of money that each step debits from or credits to a bank account held by its participant.
    pub amount: u32,
    /// For each step, its action and compensation calls; `None` if the step sends a command to a participant node instead.
    pub calls: Vec<Option<CallStep>>,
    /// Number of processes that replicate the orchestrator's log.
    pub replicas: u32,
}

/// One step of a saga.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SagaStepPlan {
    /// Index of the route (caller-to-callee edge) from the orchestrator to the step's participant.
    pub route: u16,
    /// Whether the step debits or credits a bank account held by its participant, or moves no money.
    pub moves: BalanceChange,
    /// Number of bank accounts that the participant holds. The step uses account `key % accounts`, where `key` is the request's data key.
    pub accounts: u32,
}

/// How a saga step changes the balance of a bank account held by its participant. Such steps model the parts of a money transfer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum BalanceChange {
    /// Withdraws the saga's transfer amount from a bank account at the participant.
    Debit,
    /// Deposits the saga's transfer amount into a bank account at the participant.
    Credit,
    /// Moves no money.
    Nothing,
}

impl BalanceChange {
    /// The step's keyword: `debit`, `credit` or `action`.
    pub fn word(self) -> &'static str {
        match self {
            Self::Debit => "debit",
            Self::Credit => "credit",
            Self::Nothing => "action",
        }
    }
}

impl SagaStepPlan {
    /// Builds the step's command, which debits or credits `amount` on the participant's bank account `key % accounts`. A step that moves
    /// no money credits 0.
    pub fn command(&self, key: u32, amount: u32) -> saga::Command {
        let account = key % self.accounts;
        match self.moves {
            BalanceChange::Debit => saga::Command::Debit { account, amount },
            BalanceChange::Credit => saga::Command::Credit { account, amount },
            BalanceChange::Nothing => saga::Command::Credit { account, amount: 0 },
        }
    }
}

/// The resolved settings of a saga participant.
#[derive(Clone, Debug)]
pub struct ParticipantSettings {
    /// Number of bank accounts that the participant holds, which saga steps debit and credit.
    pub accounts: u32,
    /// The opening balance of each of the participant's bank accounts, in dollars.
    pub balance: u32,
    /// The fraction of sagas that the participant rejects.
    pub refuse: f64,
    /// The service time of a command.
    pub work: Sampler,
    /// The store that keeps the participant's log; `None` for its own disk.
    pub remote_log: Option<RemoteLog>,
}

/// A store that keeps the log of a saga participant.
#[derive(Clone, Copy, Debug)]
pub struct RemoteLog {
    /// Index of the route (caller-to-callee edge) to the store.
    pub route: u16,
    /// The delay before a failed call to the store is retried.
    pub retry_delay: Span,
}

impl OrchestratorSettings {
    /// The action and compensation calls of a step; `None` if the step sends a command to a participant node instead.
    pub fn call(&self, step: u32) -> Option<CallStep> {
        self.calls.get(step as usize).copied().flatten()
    }

    /// The maximum time that all attempts of one action can take. A saga without progress for longer is stuck.
    pub fn action_timeout(&self) -> Span {
        let saga::SagaSettings { timeout, longest, attempts, .. } = self.machine;
        let attempt_timeout =
            |attempt: u32| (timeout * (1 << attempt.min(32))).min(longest).scaled(1.5);
        let total_timeout =
            (0..attempts).fold(Span::ZERO, |sum, attempt| sum + attempt_timeout(attempt));
        let steps = self.calls.iter().flatten();
        let targets = steps.flat_map(|step| [Some(step.action), step.compensation]);
        targets.filter_map(|target| target?.limit).fold(total_timeout, Span::max)
    }
}

impl MachineSettings for OrchestratorSettings {
    fn driver(&self, replica_index: u32, _: u32) -> Box<dyn Driver> {
        Box::new(OrchestratorDriver::new(self.clone(), replica_index))
    }

    /// True if any step is a call, because such a step is called again after a restart or failover.
    fn repeats(&self) -> bool {
        self.calls.iter().any(Option::is_some)
    }

    /// Counts one initial sync, six events per step (two messages, work, two syncs and a timer), and three events (two messages and a sync) to
    /// replicate each log record to each follower.
    fn expected_events(&self) -> f64 {
        let step_count = self.steps.len() as f64;
        1.0 + 6.0 * step_count + 3.0 * (step_count + 1.0) * f64::from(self.replicas - 1)
    }
}

impl ParticipantSettings {
    /// The initial state of the participant's bank accounts, as `(account index, opening balance)` pairs.
    pub fn opened(&self) -> Vec<(u32, i64)> {
        let accounts = 0..self.accounts;
        accounts.map(|account| (account, self.balance.into())).collect()
    }
}

impl MachineSettings for ParticipantSettings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(ParticipantDriver::new(self.clone()))
    }

    /// Returns zero, because the orchestrator's estimate already includes the participant's events.
    fn expected_events(&self) -> f64 {
        0.0
    }
}

impl Plan {
    /// The initial settings of a process, if it is a saga orchestrator.
    pub fn orchestrator(&self, process: u32) -> Option<&OrchestratorSettings> {
        let node = self.shape.processes[process as usize].node;
        self.settings[0].nodes[node as usize].machine_as()
    }

    /// Index of the participant process that receives the command of the saga step `order`.
    pub fn participant(&self, order: SagaStepPlan) -> u32 {
        let node = self.shape.routes[order.route as usize].to;
        self.shape.topology.nodes[node as usize].first
    }

    /// True if any node orchestrates sagas.
    pub fn has_sagas(&self) -> bool {
        self.nodes_with::<OrchestratorSettings>().next().is_some()
    }
}
