//! Orchestrator: keeps the phase of each saga, and gives the next order.
//!
//! ```text
//! ACTING 0 --acted--> ACTING 1 --acted--> ... --acted--> COMPLETED
//!    |                   |  refused, or no answer to many attempts
//!    v                   v
//! COMPENSATING 0 <-- COMPENSATING 1 <-- ...        COMPENSATED when none is left
//! ```
//!
//! Joined steps are in progress together. Who of them has answered is not in the log: after a crash all are ordered again, which changes nothing.
//!
//! If compensations have a limit, a saga that reaches it is given up: it stays in its phase until a client begins it
//! again, a late report arrives, or the orchestrator restarts.

use netsplit_base::machine;
use netsplit_base::time::Span;

use super::{Key, Order, Report, SagaOutcome, SagaReply, Step};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

/// Settings of an orchestrator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SagaSettings {
    /// Wait for the answer to the first attempt; twice as long for each further one. Default: 1 s.
    pub timeout: Span,
    /// Longest wait. Default: 30 s.
    pub longest: Span,
    /// Attempts of an action before the saga is aborted, at least 1. Default: 5.
    pub attempts: u32,
    /// Attempts of a compensation before the saga is given up and left to an operator. Default: no limit, because a saga
    /// promises never to leave half a transfer behind.
    pub compensations: Option<u32>,
}

impl Default for SagaSettings {
    fn default() -> Self {
        Self {
            timeout: Span::from_millis(1_000),
            longest: Span::from_millis(30_000),
            attempts: 5,
            compensations: None,
        }
    }
}

/// Record of the log. A repetition of the last record has no effect.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record<C> {
    /// A saga begins; no order was given before.
    Begun {
        /// The saga.
        saga: u64,
        /// Its steps.
        steps: Arc<[Step<C>]>,
    },
    /// A step is done. The last one ends the saga.
    Done {
        /// The saga.
        saga: u64,
        /// The step.
        step: u32,
    },
    /// The saga is aborted.
    Aborted {
        /// The saga.
        saga: u64,
        /// Number of steps, the first ones, to compensate. Zero ends the saga.
        left: u32,
    },
    /// A step is compensated. The first one ends the saga.
    Compensated {
        /// The saga.
        saga: u64,
        /// The step.
        step: u32,
    },
}

impl<C> Record<C> {
    fn saga(&self) -> u64 {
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
    /// A client begins a saga. If the saga is known already, the client gets its outcome; if it was given up, it is retried.
    Begin {
        /// The request.
        request: T,
        /// Number of the saga, chosen by the client.
        saga: u64,
        /// Its steps, at least one.
        steps: Arc<[Step<C>]>,
    },
    /// A participant reports.
    Received(Report),
    /// The timer of a saga expires.
    TimedOut(u64),
    /// A saga has taken too long as a whole: it turns back if it is not done.
    Overdue(u64),
}

/// Output of an orchestrator.
pub type Output<C, T> = machine::Output<Order<C>, Record<C>, u64, T, SagaReply>;

/// Phase of a saga.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Phase {
    /// The steps before this one are done; this one is in progress, with those that are joined to it.
    Acting {
        /// The step.
        step: u32,
    },
    /// The first `left` steps are to be compensated; the compensation of the last of them is in progress, with those that it is joined to.
    Compensating {
        /// Number of these steps.
        left: u32,
    },
    /// The saga has ended.
    Ended(SagaOutcome),
}

/// State of a saga.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SagaState {
    /// Phase; `None` if the saga is unknown.
    pub phase: Option<Phase>,
    /// True if it was given up during its compensations.
    pub given_up: bool,
}

/// One saga.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Saga<C, T> {
    /// Durable, by the log: its steps.
    steps: Arc<[Step<C>]>,
    /// Durable, by the log: its phase.
    phase: Phase,
    /// Volatile: number of attempts of the present order; 0 if the saga was given up.
    attempt: u32,
    /// Volatile: steps in progress that have answered, while others have not.
    answered: BTreeSet<u32>,
    /// Volatile: requests that wait for the outcome.
    requests: Vec<T>,
}

/// State of an orchestrator.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Orchestrator<C, T> {
    settings: SagaSettings,
    sagas: BTreeMap<u64, Saga<C, T>>,
}

impl<C: Clone, T> Orchestrator<C, T> {
    /// The orchestrator at its start, from the records of its log; appends the orders that continue each unfinished saga.
    pub fn recover(settings: SagaSettings, log: &[Record<C>], out: &mut Vec<Output<C, T>>) -> Self {
        let sagas = BTreeMap::new();
        let mut orchestrator = Self { settings, sagas };
        for record in log {
            orchestrator.replay(record);
        }
        for (id, saga) in &mut orchestrator.sagas {
            match saga.phase {
                Phase::Acting { .. } | Phase::Compensating { .. } => {
                    saga.proceed(*id, settings, out);
                }
                Phase::Ended(_) => {}
            }
        }
        orchestrator
    }

    /// Takes an input and appends the outputs.
    pub fn step(&mut self, input: Input<C, T>, out: &mut Vec<Output<C, T>>) {
        match input {
            Input::Begin {
                request,
                saga,
                steps,
            } => self.begin(request, saga, steps, out),
            Input::Received(report) => self.report(report, out),
            Input::TimedOut(saga) => self.time_out(saga, out),
            Input::Overdue(saga) => self.turn_back(saga, out),
        }
    }

    /// Phase of each saga, by its number.
    pub fn phases(&self) -> impl Iterator<Item = (u64, Phase)> + '_ {
        self.sagas.iter().map(|(id, saga)| (*id, saga.phase))
    }

    /// State of a saga.
    pub fn state(&self, saga: u64) -> SagaState {
        let saga = self.sagas.get(&saga);
        SagaState {
            phase: saga.map(|saga| saga.phase),
            given_up: saga.is_some_and(|saga| saga.attempt == 0),
        }
    }

    /// True if a report answers an order that was given and not answered yet.
    pub fn awaits(&self, report: Report) -> bool {
        let saga = self.sagas.get(&report.key().saga);
        saga.is_some_and(|saga| saga.awaits(report))
    }

    /// The steps of a saga.
    pub fn steps(&self, saga: u64) -> Option<&[Step<C>]> {
        self.sagas.get(&saga).map(|saga| &*saga.steps)
    }

    /// Changes the settings from the next order on.
    pub fn configure(&mut self, settings: SagaSettings) {
        self.settings = settings;
    }

    fn replay(&mut self, record: &Record<C>) {
        if let Record::Begun { saga, steps } = record {
            let begin = || Saga::new(Arc::clone(steps));
            self.sagas.entry(*saga).or_insert_with(begin);
        }
        if let Some(saga) = self.sagas.get_mut(&record.saga()) {
            saga.apply(record);
        }
    }

    fn begin(&mut self, request: T, id: u64, steps: Arc<[Step<C>]>, out: &mut Vec<Output<C, T>>) {
        let settings = self.settings;
        if let Some(saga) = self.sagas.get_mut(&id) {
            saga.join(id, request, settings, out);
            return;
        }
        let mut saga = Saga::new(steps);
        saga.requests.push(request);
        saga.enter(saga.last_record(id), settings, out);
        self.sagas.insert(id, saga);
    }

    fn report(&mut self, report: Report, out: &mut Vec<Output<C, T>>) {
        let Key { saga: id, step } = report.key();
        // A report about an unknown saga answers an order that was never given. Others are late, or repeated.
        let Some(saga) = self.sagas.get_mut(&id).filter(|saga| saga.awaits(report)) else {
            return;
        };
        let steps = saga.in_progress();
        saga.answered.insert(step);
        let is_last = saga.answered.len() == steps.len();
        let record = match report {
            Report::Acted(_) if is_last => Record::Done {
                saga: id,
                step: steps.end - 1,
            },
            Report::Compensated(_) if is_last => Record::Compensated {
                saga: id,
                step: steps.start,
            },
            Report::Acted(_) | Report::Compensated(_) => return,
            // Of those that are joined to it nobody knows what they have done.
            Report::Refused(_) => Record::Aborted {
                saga: id,
                left: if steps.len() == 1 { step } else { steps.end },
            },
        };
        saga.enter(record, self.settings, out);
    }

    /// Nobody knows what the steps in progress have done, so they are compensated too.
    fn turn_back(&mut self, id: u64, out: &mut Vec<Output<C, T>>) {
        if let Some(saga) = self.sagas.get_mut(&id)
            && let Phase::Acting { .. } = saga.phase
        {
            let left = saga.in_progress().end;
            saga.enter(Record::Aborted { saga: id, left }, self.settings, out);
        }
    }

    fn time_out(&mut self, id: u64, out: &mut Vec<Output<C, T>>) {
        let Some(saga) = self.sagas.get_mut(&id) else {
            return;
        };
        match saga.phase {
            Phase::Acting { .. } if saga.attempt >= self.settings.attempts => {
                self.turn_back(id, out);
            }
            Phase::Compensating { .. } if self.settings.gives_up_after(saga.attempt) => {
                saga.give_up(id, out);
            }
            Phase::Acting { .. } | Phase::Compensating { .. } => {
                saga.repeat(id, self.settings, out);
            }
            Phase::Ended(_) => {}
        }
    }
}

impl SagaSettings {
    fn gives_up_after(self, attempt: u32) -> bool {
        self.compensations.is_some_and(|limit| attempt >= limit)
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
            answered: BTreeSet::new(),
            requests: Vec::new(),
        }
    }

    /// The steps whose orders are given at the same time as that of one of them.
    fn joined_to(&self, step: u32) -> Range<u32> {
        let is_joined = |step: u32| self.steps.get(step as usize).is_some_and(|own| own.joined);
        let first = (1..=step).rev().find(|step| !is_joined(*step));
        let all = self.steps.len() as u32;
        let next = (step + 1..=all).find(|step| !is_joined(*step));
        first.unwrap_or(0)..next.unwrap_or(step + 1)
    }

    /// The steps in progress.
    fn in_progress(&self) -> Range<u32> {
        match self.phase {
            Phase::Acting { step } => self.joined_to(step),
            Phase::Compensating { left } => self.joined_to(left - 1).start..left,
            Phase::Ended(_) => 0..0,
        }
    }

    /// True if a report answers an order that is given and not answered.
    fn awaits(&self, report: Report) -> bool {
        let is_answer = match (self.phase, report) {
            (Phase::Acting { .. }, Report::Acted(_) | Report::Refused(_))
            | (Phase::Compensating { .. }, Report::Compensated(_)) => true,
            (Phase::Acting { .. }, Report::Compensated(_))
            | (Phase::Compensating { .. }, Report::Acted(_) | Report::Refused(_))
            | (Phase::Ended(_), _) => false,
        };
        let step = report.key().step;
        is_answer && self.in_progress().contains(&step) && !self.answered.contains(&step)
    }

    /// Persists a record, and continues from there.
    fn enter(&mut self, record: Record<C>, settings: SagaSettings, out: &mut Vec<Output<C, T>>) {
        let id = record.saga();
        self.apply(&record);
        self.attempt = 1;
        self.answered.clear();
        out.push(Output::Persist(record));
        self.proceed(id, settings, out);
    }

    /// Applies a record to the phase of its saga, both live and on recovery.
    fn apply(&mut self, record: &Record<C>) {
        match record {
            Record::Begun { .. } => {}
            Record::Done { step, .. } if *step + 1 == self.steps.len() as u32 => {
                self.phase = Phase::Ended(SagaOutcome::Completed);
            }
            Record::Done { step, .. } => self.phase = Phase::Acting { step: step + 1 },
            Record::Aborted { left, .. } | Record::Compensated { step: left, .. } => {
                self.phase = match left {
                    0 => Phase::Ended(SagaOutcome::Compensated),
                    1.. => Phase::Compensating { left: *left },
                };
            }
        }
    }

    /// Gives the orders of the present phase that are not answered, or the answer to the client.
    fn proceed(&mut self, id: u64, settings: SagaSettings, out: &mut Vec<Output<C, T>>) {
        match self.phase {
            Phase::Acting { .. } | Phase::Compensating { .. } => {
                let steps = self.in_progress();
                let steps = steps.filter(|step| !self.answered.contains(step));
                out.extend(steps.map(|step| self.order(Key { saga: id, step })));
                out.push(self.timer(id, settings));
            }
            Phase::Ended(outcome) => {
                out.push(Output::CancelTimer(id));
                self.answer(SagaReply::Ended(outcome), out);
            }
        }
    }

    /// The order for a step in progress.
    fn order(&self, key: Key) -> Output<C, T> {
        let step = &self.steps[key.step as usize];
        let message = if let Phase::Acting { .. } = self.phase {
            let command = step.action.clone();
            Order::Act { key, command }
        } else {
            let command = step.compensation.clone();
            Order::Compensate { key, command }
        };
        let to = step.participant;
        Output::Send { to, message }
    }

    fn answer(&mut self, answer: SagaReply, out: &mut Vec<Output<C, T>>) {
        let requests = self.requests.drain(..);
        out.extend(requests.map(|request| Output::Reply { request, answer }));
    }

    /// Gives the saga up.
    fn give_up(&mut self, id: u64, out: &mut Vec<Output<C, T>>) {
        self.attempt = 0;
        out.push(Output::CancelTimer(id));
        self.answer(SagaReply::GivenUp, out);
    }

    /// Repeats what was not answered. Only outputs after a `Persist` in the same step wait for the disk, and the record of the
    /// order may not be durable yet, so it is persisted again.
    fn repeat(&mut self, id: u64, settings: SagaSettings, out: &mut Vec<Output<C, T>>) {
        self.attempt += 1;
        out.push(Output::Persist(self.last_record(id)));
        self.proceed(id, settings, out);
    }

    /// One more request waits for the outcome.
    fn join(&mut self, id: u64, request: T, settings: SagaSettings, out: &mut Vec<Output<C, T>>) {
        self.requests.push(request);
        match self.phase {
            Phase::Compensating { .. } if self.attempt == 0 => self.repeat(id, settings, out),
            Phase::Acting { .. } | Phase::Compensating { .. } => {}
            Phase::Ended(_) => {
                out.push(Output::Persist(self.last_record(id)));
                self.proceed(id, settings, out);
            }
        }
    }

    /// A record that yields the present phase of the saga.
    fn last_record(&self, saga: u64) -> Record<C> {
        let done = match self.phase {
            Phase::Acting { step } => step,
            Phase::Ended(SagaOutcome::Completed) => self.steps.len() as u32,
            Phase::Compensating { left } => return Record::Aborted { saga, left },
            Phase::Ended(SagaOutcome::Compensated) => return Record::Aborted { saga, left: 0 },
        };
        match done.checked_sub(1) {
            Some(step) => Record::Done { saga, step },
            None => Record::Begun {
                saga,
                steps: Arc::clone(&self.steps),
            },
        }
    }

    /// Doubled with each attempt, with a jitter of up to half, so that sagas do not retry together.
    fn timer(&self, id: u64, settings: SagaSettings) -> Output<C, T> {
        let doublings = (self.attempt - 1).min(32);
        let min = (settings.timeout * (1 << doublings)).min(settings.longest);
        let max = min.scaled(1.5);
        Output::SetTimer {
            timer: id,
            min,
            max,
        }
    }
}
