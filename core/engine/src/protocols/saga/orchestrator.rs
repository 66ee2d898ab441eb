//! The driver of a saga orchestrator: it turns requests into commands to participants.

use std::collections::VecDeque;
use std::sync::Arc;

use netsplit_base::collections::SortedSet;
use netsplit_base::machine::Output;
use netsplit_base::time::Span;
use netsplit_machines::transactions::saga::{
    self, Command, CommandReply, IdempotencyKey, Input, Orchestrator, Phase, Record, SagaCommand,
    SagaReply, SagaSettings, Step,
};

use super::calls::{CallStep, PendingCalls, StepCall, is_rejection};
use super::commands::PendingCommands;
use super::keyed_timers::KeyedTimers;
use super::log::{Archive, LogEvent, TransactionLog};
use super::settings::{OrchestratorSettings, SagaStepPlan};
use crate::driver::{Address, Driver, MachineSettings, Runtime, TaskId, TimerKey};
use crate::packet::{Packet, Request};
use crate::payload_store::PayloadHandle;
use crate::vocabulary::{MessageKind, Observed, Outcome, ReportName, SagaChange};

type SagaOutput = saga::Output<Command, TaskId>;

/// The timers of a saga.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Timeout {
    /// The timeout of the saga's commands in flight.
    Commands(u64),
    /// The timeout of the whole saga.
    Saga(u64),
}

/// The driver of one saga orchestrator process, with its log and timers.
#[derive(Clone)]
pub(super) struct OrchestratorDriver {
    settings: OrchestratorSettings,
    /// The upper 32 bits of this orchestrator's saga ids; the lower 32 are the client request.
    id_prefix: u32,
    machine: Orchestrator<Command, TaskId>,
    /// This process's index among the replicas of the orchestrator.
    replica_index: u32,
    log: TransactionLog<Record<Command>, SagaOutput>,
    archive: Archive<Record<Command>>,
    /// The requests that are waiting for their saga to finish.
    waiting_requests: SortedSet<TaskId>,
    calls: PendingCalls,
    /// Steps without a compensation, which count as compensated once the current outputs are handled.
    skipped_compensations: VecDeque<IdempotencyKey>,
    timers: KeyedTimers<Timeout>,
    pending_commands: PendingCommands<IdempotencyKey>,
    in_progress: SortedSet<u64>,
}

/// The steps of the saga that a request with this key starts.
fn saga_steps(settings: &OrchestratorSettings, key: u32) -> Arc<[Step<Command>]> {
    let amount = settings.amount;
    let steps = settings.steps.iter().enumerate();
    let step = |(index, step_plan): (usize, &SagaStepPlan)| Step {
        joined: settings.at_once && index > 0,
        ..step_plan.command(key, amount).at(u32::from(step_plan.route))
    };
    steps.map(step).collect()
}

impl OrchestratorDriver {
    pub(super) fn new(settings: OrchestratorSettings, number: u32) -> Self {
        let log = TransactionLog::new(number, settings.replicas, |record, run| match *record {
            Record::Begun { saga, .. } => run.transaction_key(saga, 0, 0),
            Record::Done { saga, step } => run.transaction_key(saga, step, 1),
            Record::Aborted { saga, .. } => run.transaction_key(saga, 0, 2),
            Record::Compensated { saga, step } => run.transaction_key(saga, step, 3),
        });
        let timer = log.first_free_timer();
        Self {
            id_prefix: u32::from(settings.node),
            machine: Orchestrator::recover(SagaSettings::default(), &[], &mut Vec::new()),
            replica_index: number,
            log,
            archive: Archive::default(),
            settings,
            waiting_requests: SortedSet::new(),
            calls: PendingCalls::default(),
            skipped_compensations: VecDeque::new(),
            timers: KeyedTimers::new(timer),
            pending_commands: PendingCommands::default(),
            in_progress: SortedSet::new(),
        }
    }

    /// Derives the saga id from the client request, so that a retry joins the same saga regardless of its call path.
    fn saga_id(&self, request: u32) -> u64 {
        u64::from(self.id_prefix) << 32 | u64::from(request)
    }

    /// Tracks whether a saga is in flight.
    fn track_phase(&mut self, saga: u64, phase: Option<Phase>) {
        match phase {
            Some(Phase::Acting { .. } | Phase::Compensating { .. }) => {
                self.in_progress.insert(saga);
            }
            Some(Phase::Ended(_)) | None => {
                self.in_progress.remove(&saga);
            }
        }
    }

    /// Restarts the command timer of a saga.
    fn restart_command_timer(
        &mut self,
        saga: u64,
        (min, max): (Span, Span),
        run: &mut dyn Runtime,
    ) {
        self.calls.overdue_sagas.remove(&saga);
        run.set_timer(self.timers.set(Timeout::Commands(saga)), min, max);
    }

    /// Starts the saga timeout, if one is set. It restarts after a crash of the orchestrator.
    fn start_saga_timeout(&mut self, saga: u64, run: &mut dyn Runtime) {
        if let Some(limit) = self.settings.limit {
            run.set_timer(self.timers.set(Timeout::Saga(saga)), limit, limit);
        }
    }

    fn cancel_timer(&mut self, saga: u64) {
        self.calls.overdue_sagas.remove(&saga);
        self.timers.cancel(Timeout::Commands(saga));
    }

    /// Passes an input for a saga to the state machine and executes its outputs.
    fn step(&mut self, saga: u64, input: Input<Command, TaskId>, run: &mut dyn Runtime) {
        self.drive(saga, run, |machine, outputs| machine.step(input, outputs));
    }

    /// Reports an action that has failed. Unlike a rejected one, it may have taken effect.
    fn fail_step(&mut self, key: IdempotencyKey, run: &mut dyn Runtime) {
        self.drive(key.saga, run, |machine, outputs| machine.fail_step(key, outputs));
    }

    fn drive(
        &mut self,
        saga: u64,
        run: &mut dyn Runtime,
        action: impl FnOnce(&mut Orchestrator<Command, TaskId>, &mut Vec<SagaOutput>),
    ) {
        debug_assert!(self.log.redirect().is_none(), "a follower advances a saga");
        let old_state = self.machine.state(saga);
        let mut outputs = Vec::new();
        if old_state.phase.is_none()
            && let Some(records) = self.archive.get(saga)
        {
            // A retry of a finished saga must get the logged outcome, and must not run the steps again.
            let mut machine = Orchestrator::recover(self.settings.machine, &records, &mut outputs);
            action(&mut machine, &mut outputs);
            return self.execute_outputs(outputs, None, run);
        }
        self.machine.configure(self.settings.machine);
        action(&mut self.machine, &mut outputs);
        let new_state = self.machine.state(saga);
        let has_new_phase = old_state.phase != new_state.phase;
        if has_new_phase {
            self.track_phase(saga, new_state.phase);
        }
        let to_observation = |change| Observed::Saga { saga, change };
        let phase_change = new_state.phase.filter(|_| has_new_phase).map(SagaChange::Phase);
        self.execute_outputs(outputs, phase_change.map(to_observation), run);
        if !old_state.given_up && new_state.given_up {
            run.observe(to_observation(SagaChange::GivenUp));
        }
    }

    fn execute_outputs(
        &mut self,
        outputs: Vec<SagaOutput>,
        observation: Option<Observed>,
        run: &mut dyn Runtime,
    ) {
        // Write-ahead logging: a command waits for its record, so recovery knows every step that may need compensation.
        for output in self.log.append(outputs, observation, run) {
            self.execute_output(&output, run);
        }
        self.log.begin_sync(run);
        self.report_active_sagas(run);
    }

    fn execute_output(&mut self, output: &SagaOutput, run: &mut dyn Runtime) {
        match *output {
            Output::Send { to, message } => match self.settings.call(message.key().step) {
                Some(step) => self.start_step_call(step, message, run),
                None => self.send_command(to as u16, message, run),
            },
            Output::SetTimer { timer, min, max } => {
                self.restart_command_timer(timer, (min, max), run);
            }
            Output::CancelTimer(saga) => {
                self.cancel_timer(saga);
                // No compensation has replaced the actions that were still running.
                if !self.settings.machine.undo.compensates_unknown {
                    self.time_out_commands(saga, run);
                }
            }
            Output::Reply { request, answer } => {
                let outcome = match answer {
                    SagaReply::Ended(saga::SagaOutcome::Completed) => Outcome::Success,
                    SagaReply::Ended(saga::SagaOutcome::Compensated) => Outcome::Compensated,
                    SagaReply::GivenUp => Outcome::Error,
                };
                self.waiting_requests.remove(&request);
                run.reply(request, outcome, 0);
            }
            Output::Persist(_) => {}
        }
    }

    fn send_command(&mut self, route: u16, command: SagaCommand<Command>, run: &mut dyn Runtime) {
        let key = command.key();
        let saga = command.key().saga;
        self.pending_commands.end(key, Outcome::Timeout, run);
        let (is_action, kind) = match command {
            SagaCommand::Act { .. } => (true, MessageKind::Act),
            SagaCommand::Compensate { .. } => (false, MessageKind::Compensate),
        };
        let attempt =
            run.conversation(saga).map(|saga| saga.count_order(command.key().step, is_action));
        self.pending_commands.start(key, route, attempt == Some(1), run);
        let address = Address { route, back: false, caller: self.replica_index };
        let payload_handle = run.letters().post(command);
        run.converse(saga, address, kind, payload_handle);
    }

    fn time_out_commands(&mut self, saga: u64, run: &mut dyn Runtime) {
        let key = |step| IdempotencyKey { saga, step };
        self.pending_commands.time_out(key(0)..=key(u32::MAX), run);
    }

    fn report_active_sagas(&self, run: &mut dyn Runtime) {
        run.report(&[(ReportName::Sagas, self.in_progress.len() as u64)]);
    }
}

/// Saga steps that call a service or a database.
impl OrchestratorDriver {
    fn start_step_call(
        &mut self,
        step: CallStep,
        order: SagaCommand<Command>,
        run: &mut dyn Runtime,
    ) {
        let (key, command, compensates) = match order {
            SagaCommand::Act { key, command } => (key, command, false),
            SagaCommand::Compensate { key, command } => (key, command, true),
        };
        let target = match (compensates, step.compensation) {
            (false, _) => step.action,
            (true, Some(target)) => target,
            (true, None) => return self.skipped_compensations.push_back(key),
        };
        // Do not duplicate a call that is still in flight, unless it is a compensation that has no timeout.
        let is_same_call = |call: &StepCall| (call.key, call.compensates) == (key, compensates);
        if (!compensates || target.limit.is_some())
            && self.calls.of_saga(key.saga).any(is_same_call)
        {
            return;
        }
        let call = StepCall { key, step, target, compensates, request_key: command.change().0 };
        // The saga may have moved on while this output waited for the log.
        if self.machine.awaits(call.success_report()) {
            run.call_step(self.calls.start(call), &call);
        }
    }

    /// Handles a saga's command timeout. A call that has its own timeout may finish first. An action without a timeout is treated as failed.
    fn on_command_timeout(&mut self, saga: u64, run: &mut dyn Runtime) {
        let mut must_wait = false;
        let mut failed_steps = Vec::new();
        for call in self.calls.of_saga(saga) {
            if self.machine.awaits(call.success_report()) {
                must_wait |= call.target.limit.is_some();
                failed_steps
                    .extend((call.target.limit.is_none() && !call.compensates).then_some(call.key));
            }
        }
        if must_wait && failed_steps.is_empty() {
            self.calls.overdue_sagas.insert(saga);
            return;
        }
        self.time_out_commands(saga, run);
        if failed_steps.is_empty() {
            return self.step(saga, Input::TimedOut(saga), run);
        }
        for key in failed_steps {
            self.fail_step(key, run);
        }
        // The saga may wait for its other steps.
        if let Some(Phase::Acting { .. }) = self.machine.state(saga).phase {
            self.on_command_timeout(saga, run);
        }
    }
}

/// Recovery and failover.
impl OrchestratorDriver {
    /// Acts on leadership changes, and on outputs whose records are durable.
    fn handle_log_events(&mut self, run: &mut dyn Runtime) {
        loop {
            match self.log.next_event(&mut self.archive.cursor, run) {
                Some(LogEvent::Leading(_, records)) => self.resume_sagas(records, run),
                Some(LogEvent::Deposed) => {
                    // The next leader may still complete these sagas, so their outcome is unknown, not failed.
                    for request in std::mem::take(&mut self.waiting_requests) {
                        run.reply(request, Outcome::Deposed, 0);
                    }
                    self.drop_volatile_state(run);
                }
                Some(LogEvent::Durable(observation)) if self.log.is_replicated() => {
                    observe_once(observation, run);
                }
                Some(LogEvent::Durable(observation)) => run.observe(observation),
                Some(LogEvent::Ready(output)) => self.execute_output(&output, run),
                None => {
                    let Some(key) = self.skipped_compensations.pop_front() else {
                        return;
                    };
                    self.step(key.saga, Input::Received(CommandReply::Compensated(key)), run);
                }
            }
        }
    }

    /// Resumes every unfinished saga from its last log record.
    fn resume_sagas(&mut self, new_records: Vec<Record<Command>>, run: &mut dyn Runtime) {
        let records = self.archive.catch_up(new_records, |record| match record {
            Record::Begun { saga, .. }
            | Record::Done { saga, .. }
            | Record::Aborted { saga, .. }
            | Record::Compensated { saga, .. } => *saga,
        });
        let mut outputs = Vec::new();
        self.machine = Orchestrator::recover(self.settings.machine, &records, &mut outputs);
        let phases: Vec<_> = self.machine.phases().collect();
        for (saga, phase) in phases {
            self.track_phase(saga, Some(phase));
            if matches!(phase, Phase::Acting { .. }) {
                self.start_saga_timeout(saga, run);
            }
            // The previous leader may have crashed before it learned that this record was committed.
            let change = SagaChange::Phase(phase);
            if self.log.is_replicated() {
                observe_once(Observed::Saga { saga, change }, run);
            }
        }
        self.archive.unfinished.clone_from(&self.in_progress);
        self.execute_outputs(outputs, None, run);
    }

    /// Drops all volatile state.
    fn drop_volatile_state(&mut self, run: &mut dyn Runtime) {
        self.timers.clear();
        self.in_progress.clear();
        self.waiting_requests.clear();
        self.calls.clear();
        self.skipped_compensations.clear();
        self.pending_commands.clear(run);
        self.report_active_sagas(run);
    }
}

/// Records a saga's phase, unless a replica has already recorded the same phase or a later phase.
fn observe_once(observation: Observed, run: &mut dyn Runtime) {
    if let Observed::Saga { saga, change: SagaChange::Phase(phase) } = observation
        && run.conversation(saga).is_some_and(|conversation| conversation.advance_phase(phase))
    {
        run.observe(observation);
    }
}

impl Driver for OrchestratorDriver {
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        self.log.recover(incarnation, run);
        self.handle_log_events(run);
    }

    /// A write starts a saga; a read returns the number of sagas in progress.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if let Some(leader) = self.log.redirect() {
            return run.reply(task, Outcome::NotLeader, leader);
        }
        if !request.verb.mutates() {
            let in_progress = self.in_progress.len() as u32;
            return run.reply(task, Outcome::Success, in_progress);
        }
        let saga = self.saga_id(request.request);
        run.begin_conversation(saga, request.random_key, request.traced);
        if self.machine.state(saga).phase.is_none() && self.archive.get(saga).is_none() {
            self.start_saga_timeout(saga, run);
        }
        let begin_input =
            Input::Begin { request: task, saga, steps: saga_steps(&self.settings, request.key) };
        self.waiting_requests.insert(task);
        self.step(saga, begin_input, run);
        self.handle_log_events(run);
    }

    /// Handles the result of a step's call, after all retries.
    fn called(&mut self, call_id: u32, outcome: Outcome, _: u32, run: &mut dyn Runtime) {
        let Some(call) = self.calls.finish(call_id) else {
            return;
        };
        let saga = call.key.saga;
        if outcome.is_success() {
            self.step(saga, Input::Received(call.success_report()), run);
        } else if !call.compensates && is_rejection(outcome) {
            self.step(saga, Input::Received(CommandReply::Refused(call.key)), run);
        } else if !call.compensates && self.machine.awaits(call.success_report()) {
            self.fail_step(call.key, run);
        }
        if self.calls.overdue_sagas.remove(&saga) {
            self.on_command_timeout(saga, run);
        }
        self.handle_log_events(run);
    }

    /// Handles a participant's report, or a log message from another replica.
    fn receive(
        &mut self,
        from: u32,
        packet: &Packet,
        letter: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        let Some(report) = run.letters().open::<CommandReply>(letter) else {
            self.log.receive(from, packet, letter, run);
            return self.handle_log_events(run);
        };
        // A follower ignores reports, because its state is stale. The leader will resend the command and receive its own report.
        if self.log.redirect().is_some() {
            return;
        }
        let key = report.key();
        let is_awaited = self.machine.awaits(report);
        self.step(key.saga, Input::Received(report), run);
        // A late or duplicate report matches no outstanding command.
        if is_awaited {
            let outcome = match report {
                CommandReply::Acted(_) | CommandReply::Compensated(_) => Outcome::Success,
                CommandReply::Refused(_) => Outcome::Error,
            };
            self.pending_commands.end(key, outcome, run);
        }
        self.handle_log_events(run);
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if self.log.timer(key, run) {
            return self.handle_log_events(run);
        }
        match self.timers.ran_out(key) {
            Some(Timeout::Saga(saga)) => self.step(saga, Input::Overdue(saga), run),
            Some(Timeout::Commands(saga)) => self.on_command_timeout(saga, run),
            None => {}
        }
        self.handle_log_events(run);
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        self.log.synced(run);
        self.handle_log_events(run);
    }

    fn crash(&mut self, run: &mut dyn Runtime) {
        self.log.crash(run);
        self.drop_volatile_state(run);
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
        self.handle_log_events(run);
    }

    fn must_hand_over(&self) -> Option<bool> {
        self.log.must_hand_over()
    }

    fn leads(&self) -> Option<u64> {
        self.log.leads()
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<OrchestratorSettings>() {
            self.settings = settings.clone();
        }
    }
}
