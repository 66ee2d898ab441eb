//! The saga orchestrator and its log.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::machine;

use super::undo::StepState;
use super::{
    CommandReply, IdempotencyKey, SagaCommand, SagaOutcome, SagaReply, SagaSettings, Step,
};
use std::ops::Range;
use std::sync::Arc;

/// A record in the orchestrator's write-ahead log. Replaying a saga's latest record twice has no further effect.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record<C> {
    /// The saga started. This is logged before its first command is sent.
    Begun {
        /// The saga ID.
        saga: u64,
        /// The saga's steps, in execution order.
        steps: Arc<[Step<C>]>,
    },
    /// All steps up to and including `step` succeeded. If `step` is the last one, the saga has completed.
    Done {
        /// The saga ID.
        saga: u64,
        /// Zero-based index of the last step that succeeded.
        step: u32,
    },
    /// The saga was aborted, and compensation starts.
    Aborted {
        /// The saga ID.
        saga: u64,
        /// Number of steps to compensate: those with indices `0..left`. If it is zero, the saga has ended.
        left: u32,
    },
    /// Step `step` and all later executed steps have been compensated. If `step` is 0, the saga has ended.
    ///
    /// Before the saga's `Aborted` record, it says only that this one parallel step needs no compensation.
    Compensated {
        /// The saga ID.
        saga: u64,
        /// Zero-based index of the earliest step compensated so far.
        step: u32,
    },
}

impl<C> Record<C> {
    fn saga_id(&self) -> u64 {
        match self {
            Self::Begun { saga, .. }
            | Self::Done { saga, .. }
            | Self::Aborted { saga, .. }
            | Self::Compensated { saga, .. } => *saga,
        }
    }
}

/// Input of an orchestrator. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<C, T> {
    /// Starts a saga. If the ID is already known, the client receives that saga's outcome instead, and compensation resumes if it had run out
    /// of attempts.
    Begin {
        /// Identifier of the client request, repeated in the reply.
        request: T,
        /// The saga ID. The client chooses it, and reuses it when retrying.
        saga: u64,
        /// The saga's steps in execution order; at least one.
        steps: Arc<[Step<C>]>,
    },
    /// A participant's reply arrives.
    Received(CommandReply),
    /// The retry timer of the saga with this ID expires.
    TimedOut(u64),
    /// The overall deadline of the saga with this ID expires. The saga is aborted unless it is already compensating or has ended.
    Overdue(u64),
}

/// An action that a saga [`Orchestrator`] asks its caller to execute. `C` is the command type, `T` identifies a request,
/// and timers are keyed by saga ID.
pub type Output<C, T> = machine::Output<SagaCommand<C>, Record<C>, u64, T, SagaReply>;

/// A saga's progress: executing actions, compensating, or ended.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Phase {
    /// Executing `step` and any steps parallel to it. All earlier steps have succeeded.
    Acting {
        /// Zero-based index of the step being executed.
        step: u32,
    },
    /// Compensating step `left - 1` and any steps parallel to it. Earlier steps follow in reverse order.
    Compensating {
        /// Number of steps still to compensate.
        left: u32,
    },
    /// The saga has ended.
    Ended(SagaOutcome),
}

/// A saga's current phase, and whether the orchestrator has given up retrying a compensation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SagaState {
    /// The saga's current phase; `None` if the orchestrator does not know the saga ID.
    pub phase: Option<Phase>,
    /// True if the saga was abandoned because a compensation ran out of attempts.
    pub given_up: bool,
}

/// The orchestrator's state for one saga.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Saga<C, T> {
    /// Durable: the steps, in execution order.
    steps: Arc<[Step<C>]>,
    /// Durable: the phase, rebuilt from the log on recovery.
    phase: Phase,
    /// Volatile: attempts of the current command; 0 if the saga was abandoned.
    attempt: u32,
    /// The state of each step whose action has ended, until the saga ends. Only `Rejected` is durable, for parallel steps.
    step_states: SortedMap<u32, StepState>,
    /// Volatile: the parallel steps whose compensation has been acknowledged.
    undone_steps: SortedSet<u32>,
    /// True once a step has failed or the deadline has passed.
    must_abort: bool,
    /// Volatile: requests that wait for the outcome.
    waiting_requests: Vec<T>,
}

/// A saga orchestrator. It logs each saga's progress, and sends its actions and compensations to the participants.
///
/// ```text
/// ACTING 0 --acted--> ACTING 1 --acted--> ... --acted--> COMPLETED
///    |                   |  rejected, or out of attempts
///    v                   v
/// COMPENSATING 0 <-- COMPENSATING 1 <-- ...        COMPENSATED when none is left
/// ```
///
/// The numbers are step indices. Steps marked `joined` run in parallel, and only their rejections are logged. After a crash every other
/// parallel step is sent again, which is safe because steps are idempotent.
///
/// A saga whose compensation runs out of attempts is abandoned. It stays in its phase until a client retries it, a late reply arrives, or
/// the orchestrator restarts.
///
/// # Example
///
/// A rejected payment cancels the reservation before it. `examples/saga.rs` resumes a saga after a crash.
///
/// ```
/// use netsplit_machines::transactions::saga::{Input, IdempotencyKey, Orchestrator, SagaCommand, Output, CommandReply, SagaSettings, Step};
///
/// let steps = [
///     Step { participant: 0, action: "reserve", compensation: "cancel", joined: false },
///     Step { participant: 1, action: "charge", compensation: "refund", joined: false },
/// ];
/// let key = |step| IdempotencyKey { saga: 7, step };
/// let mut out = Vec::new();
/// let mut orchestrator = Orchestrator::recover(SagaSettings::default(), &[], &mut out);
/// orchestrator.step(Input::Begin { request: (), saga: 7, steps: steps.into() }, &mut out);
/// orchestrator.step(Input::Received(CommandReply::Acted(key(0))), &mut out);
/// orchestrator.step(Input::Received(CommandReply::Refused(key(1))), &mut out);
///
/// let message = SagaCommand::Compensate { key: key(0), command: "cancel" };
/// assert!(out.contains(&Output::Send { to: 0, message }));
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Orchestrator<C, T> {
    settings: SagaSettings,
    sagas: SortedMap<u64, Saga<C, T>>,
}

impl<C: Clone, T> Orchestrator<C, T> {
    /// Starts the orchestrator from its log, and outputs the commands that resume unfinished sagas.
    pub fn recover(settings: SagaSettings, log: &[Record<C>], out: &mut Vec<Output<C, T>>) -> Self {
        let sagas = SortedMap::new();
        let mut orchestrator = Self { settings, sagas };
        for record in log {
            orchestrator.replay(record);
        }
        for (id, saga) in &mut orchestrator.sagas {
            match saga.phase {
                Phase::Acting { .. } | Phase::Compensating { .. } => {
                    saga.run_phase(*id, settings, out);
                }
                Phase::Ended(_) => {}
            }
        }
        orchestrator
    }

    /// Handles one input, and appends the resulting outputs to `out`.
    pub fn step(&mut self, input: Input<C, T>, out: &mut Vec<Output<C, T>>) {
        match input {
            Input::Begin { request, saga, steps } => self.begin(request, saga, steps, out),
            Input::Received(report) => self.handle_report(report, out),
            Input::TimedOut(saga) => self.handle_timeout(saga, out),
            Input::Overdue(id) => {
                if let Some(saga) = self.sagas.get_mut(&id) {
                    saga.must_abort = true;
                    saga.end_actions(id, self.settings, out);
                }
            }
        }
    }

    /// Reports that a step's action has failed without a rejection, so that its outcome is unknown. The saga aborts.
    pub fn fail_step(&mut self, key: IdempotencyKey, out: &mut Vec<Output<C, T>>) {
        if let Some(saga) = self.sagas.get_mut(&key.saga)
            && saga.awaits(CommandReply::Acted(key))
        {
            saga.set_state(key.step, StepState::Unknown);
            saga.end_actions(key.saga, self.settings, out);
        }
    }

    /// The ID and current phase of every known saga, in ID order.
    pub fn phases(&self) -> impl Iterator<Item = (u64, Phase)> + '_ {
        self.sagas.iter().map(|(id, saga)| (*id, saga.phase))
    }

    /// A saga's current phase, and whether the orchestrator has given up retrying a compensation.
    pub fn state(&self, saga: u64) -> SagaState {
        let saga = self.sagas.get(&saga);
        SagaState {
            phase: saga.map(|saga| saga.phase),
            given_up: saga.is_some_and(|saga| saga.attempt == 0),
        }
    }

    /// True if `report` replies to an outstanding command.
    pub fn awaits(&self, report: CommandReply) -> bool {
        let saga = self.sagas.get(&report.key().saga);
        saga.is_some_and(|saga| saga.awaits(report))
    }

    /// The steps of the saga with ID `saga`, in execution order; `None` if the ID is unknown.
    pub fn steps(&self, saga: u64) -> Option<&[Step<C>]> {
        self.sagas.get(&saga).map(|saga| &*saga.steps)
    }

    /// Removes an ended saga to free its memory, and returns its outcome. Returns `None`, and removes nothing, for any other saga.
    ///
    /// Call it only once the saga's last record is durable and its client can no longer retry: [`Input::Begin`] would start it again.
    /// Also delete all its records from the log, or [`Self::recover`] restores it.
    pub fn remove_ended(&mut self, saga: u64) -> Option<SagaOutcome> {
        let Phase::Ended(outcome) = self.sagas.get(&saga)?.phase else {
            return None;
        };
        self.sagas.remove(&saga);
        Some(outcome)
    }

    /// Replaces the settings; running timers are unaffected.
    pub fn configure(&mut self, settings: SagaSettings) {
        self.settings = settings;
    }

    fn replay(&mut self, record: &Record<C>) {
        if let Record::Begun { saga, steps } = record {
            let new_saga = || Saga::new(Arc::clone(steps));
            self.sagas.entry(*saga).or_insert_with(new_saga);
        }
        if let Some(saga) = self.sagas.get_mut(&record.saga_id()) {
            saga.apply(record);
        }
    }

    fn begin(&mut self, request: T, id: u64, steps: Arc<[Step<C>]>, out: &mut Vec<Output<C, T>>) {
        let settings = self.settings;
        if let Some(saga) = self.sagas.get_mut(&id) {
            saga.attach_request(id, request, settings, out);
            return;
        }
        let mut saga = Saga::new(steps);
        saga.waiting_requests.push(request);
        saga.log_and_proceed(saga.phase_record(id), settings, out);
        self.sagas.insert(id, saga);
    }

    fn handle_report(&mut self, report: CommandReply, out: &mut Vec<Output<C, T>>) {
        let IdempotencyKey { saga: id, step } = report.key();
        // Ignore late and duplicate replies, and those for unknown sagas.
        let Some(saga) = self.sagas.get_mut(&id).filter(|saga| saga.awaits(report)) else {
            return;
        };
        let was_acting = matches!(saga.phase, Phase::Acting { .. });
        match report {
            CommandReply::Acted(_) => saga.set_state(step, StepState::Done),
            CommandReply::Refused(_) => saga.set_state(step, StepState::Rejected),
            CommandReply::Compensated(_) => {
                saga.undone_steps.insert(step);
            }
        }
        if was_acting {
            saga.end_actions(id, self.settings, out);
            // A rejection must survive a crash while the saga waits for the other steps.
            if matches!((report, saga.phase), (CommandReply::Refused(_), Phase::Acting { .. })) {
                out.push(Output::Persist(Record::Compensated { saga: id, step }));
            }
        } else if saga.outstanding_steps().next().is_none() {
            let record = Record::Compensated { saga: id, step: saga.active_steps().start };
            saga.log_and_proceed(record, self.settings, out);
        }
    }

    fn handle_timeout(&mut self, id: u64, out: &mut Vec<Output<C, T>>) {
        let Some(saga) = self.sagas.get_mut(&id) else {
            return;
        };
        match saga.phase {
            Phase::Acting { .. } if saga.attempt >= self.settings.attempts => {
                for step in saga.outstanding_steps().collect::<Vec<_>>() {
                    saga.set_state(step, StepState::Unknown);
                }
                saga.end_actions(id, self.settings, out);
            }
            Phase::Compensating { .. } if self.settings.gives_up_after(saga.attempt) => {
                saga.abandon(id, out);
            }
            Phase::Acting { .. } | Phase::Compensating { .. } => {
                saga.resend(id, self.settings, out);
            }
            Phase::Ended(_) => {}
        }
    }
}

impl<C: Clone, T> Saga<C, T> {
    fn new(steps: Arc<[Step<C>]>) -> Self {
        let phase = if steps.is_empty() {
            Phase::Ended(SagaOutcome::Completed)
        } else {
            Phase::Acting { step: 0 }
        };
        Self {
            steps,
            phase,
            attempt: 1,
            step_states: SortedMap::new(),
            undone_steps: SortedSet::new(),
            must_abort: false,
            waiting_requests: Vec::new(),
        }
    }

    /// The group of parallel steps that contains `step`.
    fn parallel_group(&self, step: u32) -> Range<u32> {
        let is_joined = |step: u32| self.steps.get(step as usize).is_some_and(|step| step.joined);
        let group_start = (1..=step).rev().find(|step| !is_joined(*step));
        let step_count = self.steps.len() as u32;
        let group_end = (step + 1..=step_count).find(|step| !is_joined(*step));
        group_start.unwrap_or(0)..group_end.unwrap_or(step + 1)
    }

    /// The steps in progress.
    fn active_steps(&self) -> Range<u32> {
        match self.phase {
            Phase::Acting { step } => self.parallel_group(step),
            Phase::Compensating { left } => self.parallel_group(left - 1).start..left,
            Phase::Ended(_) => 0..0,
        }
    }

    /// The state of a step that has been started.
    fn state_of(&self, step: u32) -> StepState {
        self.step_states.get(&step).copied().unwrap_or(StepState::Running)
    }

    fn set_state(&mut self, step: u32, state: StepState) {
        self.must_abort |= state != StepState::Done;
        self.step_states.insert(step, state);
    }

    /// The steps whose action or compensation has had no reply.
    fn outstanding_steps(&self) -> impl Iterator<Item = u32> {
        self.active_steps().filter(|step| match self.phase {
            Phase::Acting { .. } => self.state_of(*step) == StepState::Running,
            Phase::Compensating { .. } | Phase::Ended(_) => {
                self.state_of(*step) != StepState::Rejected && !self.undone_steps.contains(step)
            }
        })
    }

    /// True if `report` replies to an outstanding command. A late rejection makes a running step's compensation unnecessary.
    fn awaits(&self, report: CommandReply) -> bool {
        let step = report.key().step;
        let matches_phase = match (self.phase, report) {
            (Phase::Acting { .. }, CommandReply::Acted(_) | CommandReply::Refused(_))
            | (Phase::Compensating { .. }, CommandReply::Compensated(_)) => true,
            (Phase::Compensating { .. }, CommandReply::Refused(_)) => {
                self.step_states.get(&step) == Some(&StepState::Running)
            }
            (Phase::Acting { .. }, CommandReply::Compensated(_))
            | (Phase::Compensating { .. }, CommandReply::Acted(_))
            | (Phase::Ended(_), _) => false,
        };
        matches_phase && self.outstanding_steps().any(|outstanding| outstanding == step)
    }

    /// Goes on to the next steps or aborts, unless the saga must wait for an action.
    fn end_actions(&mut self, id: u64, settings: SagaSettings, out: &mut Vec<Output<C, T>>) {
        let must_wait = !self.must_abort || settings.undo.waits_for_steps;
        if !matches!(self.phase, Phase::Acting { .. })
            || must_wait && self.outstanding_steps().next().is_some()
        {
            return;
        }
        let steps = self.active_steps();
        if !self.must_abort {
            let record = Record::Done { saga: id, step: steps.end - 1 };
            return self.log_and_proceed(record, settings, out);
        }
        let last_undone =
            steps.clone().rfind(|step| settings.undo.compensates(self.state_of(*step)));
        let left = last_undone.map_or(steps.start, |step| step + 1);
        for step in steps.start..left {
            let mut state = self.state_of(step);
            if !settings.undo.compensates(state) {
                state = StepState::Rejected;
                out.push(Output::Persist(Record::Compensated { saga: id, step }));
            }
            self.set_state(step, state);
        }
        self.log_and_proceed(Record::Aborted { saga: id, left }, settings, out);
    }

    /// Applies and persists a record, then sends the commands or replies of the resulting phase.
    fn log_and_proceed(
        &mut self,
        record: Record<C>,
        settings: SagaSettings,
        out: &mut Vec<Output<C, T>>,
    ) {
        debug_assert!(
            match record {
                Record::Begun { .. } => true,
                Record::Done { .. } | Record::Aborted { .. } =>
                    matches!(self.phase, Phase::Acting { .. }),
                Record::Compensated { .. } => matches!(self.phase, Phase::Compensating { .. }),
            },
            "an aborted saga never resumes its actions, and an outcome is final"
        );
        let id = record.saga_id();
        self.apply(&record);
        self.attempt = 1;
        self.undone_steps.clear();
        // Log before sending. Otherwise recovery could miss a step that needs compensation, or resume a saga that is partly undone.
        out.push(Output::Persist(record));
        self.run_phase(id, settings, out);
    }

    /// Applies a record to the phase of its saga, both live and on recovery.
    fn apply(&mut self, record: &Record<C>) {
        match record {
            Record::Begun { .. } => {}
            Record::Done { step, .. } if *step + 1 == self.steps.len() as u32 => {
                self.phase = Phase::Ended(SagaOutcome::Completed);
            }
            Record::Done { step, .. } => self.phase = Phase::Acting { step: step + 1 },
            Record::Compensated { step, .. } if matches!(self.phase, Phase::Acting { .. }) => {
                self.set_state(*step, StepState::Rejected);
            }
            Record::Aborted { left, .. } | Record::Compensated { step: left, .. } => {
                self.phase = match left {
                    0 => Phase::Ended(SagaOutcome::Compensated),
                    1.. => Phase::Compensating { left: *left },
                };
            }
        }
        if let Phase::Ended(_) = self.phase {
            self.step_states = SortedMap::new();
        }
    }

    /// Sends the outstanding commands of the current phase, or replies to the clients if the saga has ended.
    fn run_phase(&mut self, id: u64, settings: SagaSettings, out: &mut Vec<Output<C, T>>) {
        match self.phase {
            Phase::Acting { .. } | Phase::Compensating { .. } => {
                let steps = self.outstanding_steps();
                out.extend(steps.map(|step| self.command_for(IdempotencyKey { saga: id, step })));
                out.push(self.retry_timer(id, settings));
            }
            Phase::Ended(outcome) => {
                out.push(Output::CancelTimer(id));
                self.reply_to_clients(SagaReply::Ended(outcome), out);
            }
        }
    }

    /// The command for a step in progress.
    fn command_for(&self, key: IdempotencyKey) -> Output<C, T> {
        let step = &self.steps[key.step as usize];
        let message = if let Phase::Acting { .. } = self.phase {
            let command = step.action.clone();
            SagaCommand::Act { key, command }
        } else {
            let command = step.compensation.clone();
            SagaCommand::Compensate { key, command }
        };
        let to = step.participant;
        Output::Send { to, message }
    }

    fn reply_to_clients(&mut self, answer: SagaReply, out: &mut Vec<Output<C, T>>) {
        let requests = self.waiting_requests.drain(..);
        out.extend(requests.map(|request| Output::Reply { request, answer }));
    }

    /// Abandons the saga.
    fn abandon(&mut self, id: u64, out: &mut Vec<Output<C, T>>) {
        self.attempt = 0;
        out.push(Output::CancelTimer(id));
        self.reply_to_clients(SagaReply::GivenUp, out);
    }

    /// Resends outstanding commands. Their record may not be durable yet, and only outputs after a `Persist` in the same step wait for the
    /// disk, so the record is persisted again.
    fn resend(&mut self, id: u64, settings: SagaSettings, out: &mut Vec<Output<C, T>>) {
        self.attempt += 1;
        out.push(Output::Persist(self.phase_record(id)));
        self.run_phase(id, settings, out);
    }

    /// Attaches a retried request to the saga, and resumes the saga if it was abandoned.
    fn attach_request(
        &mut self,
        id: u64,
        request: T,
        settings: SagaSettings,
        out: &mut Vec<Output<C, T>>,
    ) {
        self.waiting_requests.push(request);
        match self.phase {
            Phase::Compensating { .. } if self.attempt == 0 => self.resend(id, settings, out),
            Phase::Acting { .. } | Phase::Compensating { .. } => {}
            Phase::Ended(_) => {
                out.push(Output::Persist(self.phase_record(id)));
                self.run_phase(id, settings, out);
            }
        }
    }

    /// Builds a log record whose replay restores the saga's current phase.
    fn phase_record(&self, saga: u64) -> Record<C> {
        let completed_steps = match self.phase {
            Phase::Acting { step } => step,
            Phase::Ended(SagaOutcome::Completed) => self.steps.len() as u32,
            Phase::Compensating { left } => return Record::Aborted { saga, left },
            Phase::Ended(SagaOutcome::Compensated) => return Record::Aborted { saga, left: 0 },
        };
        match completed_steps.checked_sub(1) {
            Some(step) => Record::Done { saga, step },
            None => Record::Begun { saga, steps: Arc::clone(&self.steps) },
        }
    }

    /// The retry timer: exponential backoff with up to 50% jitter.
    fn retry_timer(&self, id: u64, settings: SagaSettings) -> Output<C, T> {
        let doublings = (self.attempt - 1).min(32);
        let min = (settings.timeout * (1 << doublings)).min(settings.longest);
        let max = min.scaled(1.5);
        Output::SetTimer { timer: id, min, max }
    }
}
