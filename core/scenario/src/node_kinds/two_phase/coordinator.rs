//! The driver of a 2PC coordinator: it turns requests into commands to participants.

use std::sync::Arc;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::machine::Output;
use netsplit_engine::driver::{Address, Driver, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::PreparedTransaction;
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::protocols::saga::commands::PendingCommands;
use netsplit_engine::protocols::saga::keyed_timers::KeyedTimers;
use netsplit_engine::protocols::saga::log::{Archive, LogEvent, TransactionLog};
use netsplit_engine::recording::accesses::BranchAccess;
use netsplit_engine::vocabulary::{CommitmentChange, MessageKind, Observed, Outcome, ReportName};
use netsplit_machines::transactions::saga::Command;
use netsplit_machines::transactions::two_phase::{
    BranchId, Coordinator, CoordinatorInput, CoordinatorOutput, CoordinatorRecord,
    CoordinatorRequest, Decision, ParticipantReply, Phase,
};

use super::settings::CoordinatorSettings;

type MachineOutput = CoordinatorOutput<Command, TaskId>;

/// A coordinator, its disk, and its timers.
#[derive(Clone)]
pub(super) struct CoordinatorDriver {
    settings: CoordinatorSettings,
    machine: Coordinator<Command, TaskId>,
    /// The coordinator's replica number.
    replica_number: u32,
    log: TransactionLog<CoordinatorRecord<Command>, MachineOutput>,
    archive: Archive<CoordinatorRecord<Command>>,
    /// The incarnation or Raft term in which the coordinator last recovered.
    incarnation: u32,
    timers: KeyedTimers<u64>,
    /// The requests that await a response.
    pending_requests: SortedSet<TaskId>,
    in_flight_commands: PendingCommands<BranchId>,
    under_way: SortedSet<u64>,
    /// The route to each key's shard, keyed by the route to the shard router.
    shard_directories: SortedMap<u16, Vec<u16>>,
}

/// Records the shard of each branch of a new transaction.
fn observe_routes(transaction: u64, parts: &[(u32, Command)], run: &mut dyn Runtime) {
    for (part, (route, _)) in (0..).zip(parts) {
        let route = *route as u16;
        let change = CommitmentChange::Routed { part, route };
        run.observe(Observed::Commitment { transaction, change });
    }
}

/// Converts a command for a database participant. The account of a database step is the key of the client's request.
fn database_command(
    order: CoordinatorRequest<Command>,
    transaction: u32,
) -> CoordinatorRequest<PreparedTransaction> {
    match order {
        CoordinatorRequest::Prepare { key, command, peers } => {
            let command = PreparedTransaction { transaction, key: command.change().0 };
            CoordinatorRequest::Prepare { key, command, peers }
        }
        CoordinatorRequest::Commit(key) => CoordinatorRequest::Commit(key),
        CoordinatorRequest::Abort(key) => CoordinatorRequest::Abort(key),
        CoordinatorRequest::PreCommit(key) => CoordinatorRequest::PreCommit(key),
        CoordinatorRequest::Inquire(key) => CoordinatorRequest::Inquire(key),
    }
}

impl CoordinatorDriver {
    /// Creates the driver of process `number`.
    pub(super) fn new(settings: CoordinatorSettings, number: u32) -> Self {
        let log = TransactionLog::new(number, settings.replicas, |record, run| match *record {
            CoordinatorRecord::Begun { transaction, .. } => run.transaction_key(transaction, 0, 0),
            CoordinatorRecord::Committed { transaction, .. } => {
                run.transaction_key(transaction, 0, 1)
            }
            CoordinatorRecord::Ended { transaction } => run.transaction_key(transaction, 0, 2),
        });
        let timer = log.first_free_timer();
        Self {
            replica_number: number,
            incarnation: 0,
            log,
            archive: Archive::default(),
            pending_requests: SortedSet::new(),
            machine: Coordinator::recover(settings.timeouts, 0, &[], &mut Vec::new()),
            settings,
            timers: KeyedTimers::new(timer),
            in_flight_commands: PendingCommands::default(),
            under_way: SortedSet::new(),
            shard_directories: SortedMap::new(),
        }
    }

    /// Passes an input for a transaction to the state machine and executes its outputs.
    fn step(
        &mut self,
        transaction: u64,
        input: CoordinatorInput<Command, TaskId>,
        run: &mut dyn Runtime,
    ) {
        let old_phase = self.machine.phase(transaction);
        let mut outputs = Vec::new();
        if old_phase.is_none()
            && let Some(records) = self.archive.get(transaction)
        {
            // A transaction that has ended only repeats its decision.
            Coordinator::recover(self.settings.timeouts, self.incarnation, &records, &mut outputs)
                .step(input, &mut outputs);
            return self.execute_outputs(outputs, None, run);
        }
        self.machine.configure(self.settings.timeouts);
        self.machine.step(input, &mut outputs);
        let new_phase = self.machine.phase(transaction);
        let changed_phase = new_phase.filter(|_| old_phase != new_phase);
        let mut observation =
            changed_phase.and_then(|phase| self.phase_observation(transaction, phase, run));
        if !outputs.iter().any(|output| matches!(output, Output::Persist(_)))
            && let Some(phase_change) = observation.take()
        {
            run.observe(phase_change);
        }
        self.execute_outputs(outputs, observation, run);
    }

    /// The observation for a transaction's new phase, if any.
    fn phase_observation(
        &mut self,
        transaction: u64,
        (incarnation, phase): (u32, Phase),
        run: &mut dyn Runtime,
    ) -> Option<Observed> {
        self.track_in_flight(transaction, phase);
        let change = match phase {
            Phase::Voting => CommitmentChange::Begun { life: incarnation as u16 },
            Phase::Committing => CommitmentChange::Decided(Decision::Committed),
            Phase::Ended(Decision::Aborted) => {
                for part in 0..self.settings.parts.len() as u32 {
                    let branch = BranchId { transaction, life: incarnation, part };
                    run.note_branch(branch, BranchAccess::Aborted);
                }
                CommitmentChange::Decided(Decision::Aborted)
            }
            Phase::Ended(Decision::Committed) => {
                let message_counts =
                    run.conversation(transaction).map(|conversation| conversation.letters);
                let messages = message_counts.map_or(0, |counts| counts.iter().sum());
                CommitmentChange::Ended { messages }
            }
            Phase::PreCommitting | Phase::Asking => return None,
        };
        Some(Observed::Commitment { transaction, change })
    }

    /// Notes whether a transaction is in flight.
    fn track_in_flight(&mut self, transaction: u64, phase: Phase) {
        match phase {
            Phase::Voting | Phase::PreCommitting | Phase::Committing | Phase::Asking => {
                self.under_way.insert(transaction)
            }
            Phase::Ended(_) => self.under_way.remove(&transaction),
        };
    }

    fn execute_outputs(
        &mut self,
        outputs: Vec<MachineOutput>,
        observation: Option<Observed>,
        run: &mut dyn Runtime,
    ) {
        for output in self.log.append(outputs, observation, run) {
            self.execute_output(&output, run);
        }
        self.log.begin_sync(run);
        run.report(&[(ReportName::Transactions, self.under_way.len() as u64)]);
    }

    fn execute_output(&mut self, output: &MachineOutput, run: &mut dyn Runtime) {
        match *output {
            Output::Send { to, message } => self.send_command(to as u16, message, run),
            Output::SetTimer { timer, min, max } => {
                let key = self.timers.set(timer);
                run.set_timer(key, min, max);
            }
            Output::CancelTimer(transaction) => self.timers.cancel(transaction),
            Output::Reply { request, answer } => {
                let outcome = match answer {
                    Decision::Committed => Outcome::Success,
                    Decision::Aborted => Outcome::Aborted,
                };
                self.pending_requests.remove(&request);
                run.reply(request, outcome, 0);
            }
            Output::Persist(_) => {}
        }
    }

    fn send_command(
        &mut self,
        route: u16,
        command: CoordinatorRequest<Command>,
        run: &mut dyn Runtime,
    ) {
        let key = command.key();
        let is_retry = self.in_flight_commands.end(key, Outcome::Timeout, run);
        let kind = match command {
            CoordinatorRequest::Prepare { .. } => MessageKind::Prepare,
            CoordinatorRequest::Commit(_) => MessageKind::Commit,
            CoordinatorRequest::Abort(_) => MessageKind::Abort,
            CoordinatorRequest::PreCommit(_) => MessageKind::PreCommit,
            CoordinatorRequest::Inquire(_) => MessageKind::Inquiry,
        };
        // Under presumed abort, participants do not acknowledge an abort.
        if kind != MessageKind::Abort {
            self.in_flight_commands.start(key, route, !is_retry, run);
        }
        let address = Address { route, back: false, caller: self.replica_number };
        let payload = match self.settings.transactions.get(key.part as usize) {
            Some(&Some(transaction)) => {
                let command = database_command(command, transaction);
                if let CoordinatorRequest::Prepare { key: branch, command, .. } = command {
                    // The step may name a router, whose history has the write too.
                    for route in [self.settings.parts[branch.part as usize].route, route] {
                        let change =
                            BranchAccess::Prepared { route, key: command.key, transaction };
                        run.note_branch(branch, change);
                    }
                }
                run.letters().post(command)
            }
            Some(None) | None => run.letters().post(command),
        };
        run.converse(key.transaction, address, kind, payload);
    }
}

/// Recovery and failover.
impl CoordinatorDriver {
    /// Resumes the transactions in the log. All others are presumed aborted.
    fn resume_from_log(
        &mut self,
        incarnation: u32,
        new_records: Vec<CoordinatorRecord<Command>>,
        run: &mut dyn Runtime,
    ) {
        let log = self.archive.catch_up(new_records, |record| match record {
            CoordinatorRecord::Begun { transaction, .. }
            | CoordinatorRecord::Committed { transaction, .. }
            | CoordinatorRecord::Ended { transaction } => *transaction,
        });
        self.incarnation = incarnation;
        let mut outputs = Vec::new();
        self.machine =
            Coordinator::recover(self.settings.timeouts, incarnation, &log, &mut outputs);
        let phases: Vec<_> = self.machine.phases().collect();
        for (transaction, _, phase) in phases {
            self.track_in_flight(transaction, phase);
            if self.log.is_replicated() {
                // The leader that logged the commit may have crashed before it reported the decision.
                let change = CommitmentChange::Decided(Decision::Committed);
                run.observe(Observed::Commitment { transaction, change });
            }
        }
        self.archive.unfinished.clone_from(&self.under_way);
        self.execute_outputs(outputs, None, run);
    }

    /// Acts on leadership changes, and on outputs whose records are durable.
    fn follow_log(&mut self, run: &mut dyn Runtime) {
        while let Some(event) = self.log.next_event(&mut self.archive.cursor, run) {
            match event {
                LogEvent::Leading(incarnation, records) => {
                    self.resume_from_log(incarnation, records, run);
                }
                LogEvent::Deposed => self.step_down(run),
                LogEvent::Durable(observation) => run.observe(observation),
                LogEvent::Ready(output) => self.execute_output(&output, run),
            }
        }
    }

    /// Fails the open requests after losing leadership. Their outcomes are unknown.
    fn step_down(&mut self, run: &mut dyn Runtime) {
        for request in std::mem::take(&mut self.pending_requests) {
            run.reply(request, Outcome::Deposed, 0);
        }
        self.clear_volatile_state(run);
    }

    /// Drops all volatile state.
    fn clear_volatile_state(&mut self, run: &mut dyn Runtime) {
        self.timers.clear();
        self.under_way.clear();
        self.pending_requests.clear();
        self.in_flight_commands.clear(run);
        run.report(&[(ReportName::Transactions, 0)]);
    }
}

impl Driver for CoordinatorDriver {
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        for router in &self.settings.routers {
            let directory = self.shard_directories.entry(router.route);
            directory.or_insert_with(|| router.routes_by_key(run));
        }
        self.log.recover(incarnation, run);
        self.follow_log(run);
    }

    /// A write starts a transaction; a read returns the number of open transactions.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if let Some(leader) = self.log.redirect() {
            return run.reply(task, Outcome::NotLeader, leader);
        }
        if !request.verb.mutates() {
            let open_count = self.under_way.len() as u32;
            return run.reply(task, Outcome::Success, open_count);
        }
        let Some(parts) = self.settings.branches_of(request, &self.shard_directories) else {
            return run.reply(task, Outcome::NotFound, 0);
        };
        let transaction = u64::from(self.settings.node) << 32 | u64::from(request.request);
        run.begin_conversation(transaction, request.random_key, request.traced);
        self.pending_requests.insert(task);
        let is_new =
            self.machine.phase(transaction).is_none() && self.archive.get(transaction).is_none();
        let begin = CoordinatorInput::Begin {
            request: task,
            transaction,
            parts: Arc::clone(&parts),
            phases: self.settings.phases,
        };
        self.step(transaction, begin, run);
        if is_new && self.settings.is_sharded() {
            observe_routes(transaction, &parts, run);
        }
        self.follow_log(run);
    }

    /// Handles a message from a participant, or from another replica of the log.
    fn receive(
        &mut self,
        from: u32,
        packet: &Packet,
        payload: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        let Some(answer) = run.letters().open::<ParticipantReply>(payload) else {
            self.log.receive(from, packet, payload, run);
            return self.follow_log(run);
        };
        if self.log.redirect().is_some() {
            return;
        }
        let key = answer.key();
        match answer {
            ParticipantReply::Yes(_) | ParticipantReply::Done(_) | ParticipantReply::Ready(_) => {
                self.in_flight_commands.end(key, Outcome::Success, run)
            }
            ParticipantReply::No(_) => self.in_flight_commands.end(key, Outcome::Error, run),
            ParticipantReply::Ask(_) => false,
        };
        if matches!(answer, ParticipantReply::Done(_)) {
            run.note_branch(key, BranchAccess::Committed);
        }
        if matches!(answer, ParticipantReply::No(_)) {
            // One vote against the transaction ends the wait for the other votes.
            for (part, _) in (0..).zip(self.settings.parts.iter()) {
                self.in_flight_commands.end(BranchId { part, ..key }, Outcome::Cancelled, run);
            }
        }
        let from = u32::from(run.route_of(packet));
        self.step(key.transaction, CoordinatorInput::Received { from, answer }, run);
        self.follow_log(run);
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if !self.log.timer(key, run)
            && let Some(transaction) = self.timers.ran_out(key)
        {
            self.step(transaction, CoordinatorInput::TimedOut(transaction), run);
        }
        self.follow_log(run);
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        self.log.synced(run);
        self.follow_log(run);
    }

    fn crash(&mut self, run: &mut dyn Runtime) {
        self.log.crash(run);
        self.clear_volatile_state(run);
    }

    fn lose_disk(&mut self) {
        self.log.lose_disk();
        self.archive = Archive::default();
    }

    fn records(&self) -> u64 {
        self.log.records()
    }

    fn deregister(&mut self, run: &mut dyn Runtime) {
        self.log.hand_over(run);
        self.follow_log(run);
    }

    fn must_hand_over(&self) -> Option<bool> {
        self.log.must_hand_over()
    }

    fn leads(&self) -> Option<u64> {
        self.log.leads()
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<CoordinatorSettings>() {
            self.settings = settings.clone();
        }
    }
}
