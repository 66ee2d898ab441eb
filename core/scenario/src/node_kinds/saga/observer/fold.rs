//! The durable state of sagas at one instant, from the logs of the orchestrator and the participants.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::{BalanceChange, SagaStepPlan};
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{Observed, SagaChange};
use netsplit_machines::transactions::saga::{Effect, Phase, SagaOutcome};

/// The durable state of a saga at one instant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Saga {
    /// The saga's id.
    pub number: u64,
    /// The process index of the saga's orchestrator.
    pub process: u32,
    /// Start time.
    pub begun: Instant,
    /// The phase that the orchestrator has logged.
    pub phase: Phase,
    /// The time of the saga's last progress, or of its abandonment.
    pub progress: Instant,
    /// True if the orchestrator abandoned the saga before its compensations finished.
    pub given_up: bool,
    /// True if all steps run in parallel.
    pub at_once: bool,
    /// The state of each step.
    pub steps: Vec<SagaStep>,
}

/// The durable state of a saga step at one instant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SagaStep {
    /// The index of the process that executes the step.
    pub participant: u32,
    /// The step's role in the money transfer that the saga models: a debit, a credit, or neither.
    pub moves: BalanceChange,
    /// The step's effect and its time, if it has had one.
    pub effect: Option<(Effect, Instant)>,
    /// The net amount, in dollars, by which this step has so far changed the balance of the participant's bank account.
    pub moved: i64,
}

impl Saga {
    /// The time from its start to its end, or else to `end`.
    pub(super) fn duration(&self, end: Instant) -> Span {
        self.outcome().map_or(end, |_| self.progress).since(self.begun)
    }

    /// The id of the client request that started the saga.
    pub fn request(&self) -> u32 {
        self.number as u32
    }

    /// The outcome; `None` if the saga has not ended.
    pub fn outcome(&self) -> Option<SagaOutcome> {
        match self.phase {
            Phase::Ended(outcome) => Some(outcome),
            Phase::Acting { .. } | Phase::Compensating { .. } => None,
        }
    }

    /// True if the saga has neither ended nor been abandoned.
    pub(crate) fn is_under_way(&self) -> bool {
        self.outcome().is_none() && !self.given_up
    }

    /// The sum of the saga's credits minus its debits so far, in dollars. A saga models a money transfer, so the sum is negative while
    /// money is in transit.
    pub fn moved(&self) -> i64 {
        self.steps.iter().map(|step| step.moved).sum()
    }

    /// True if the saga is waiting for the action or compensation of the step with index `step`, according to its durable state.
    pub fn awaits(&self, step: u32) -> bool {
        let effect = self.steps.get(step as usize).map(|step| step.effect);
        let effect = effect.flatten().map(|(effect, _)| effect);
        match self.phase {
            Phase::Acting { .. } if self.at_once => effect.is_none(),
            Phase::Compensating { left } if self.at_once => {
                step < left && !matches!(effect, Some(Effect::Compensated | Effect::Refused))
            }
            Phase::Acting { step: current_step } => step == current_step,
            Phase::Compensating { left } => step + 1 == left,
            Phase::Ended(_) => false,
        }
    }

    /// The index of the first step whose action or compensation the saga is waiting for, if any.
    pub fn waits_for(&self) -> Option<u32> {
        (0..self.steps.len() as u32).find(|step| self.awaits(*step))
    }

    fn begin(plan: &Plan, at: Instant, process: u32, number: u64) -> Self {
        let orchestrator = plan.orchestrator(process);
        let steps = orchestrator.map_or(&[][..], |settings| &settings.steps);
        let step = |command: &SagaStepPlan| SagaStep {
            participant: plan.participant(*command),
            moves: command.moves,
            effect: None,
            moved: 0,
        };
        Self {
            number,
            process,
            begun: at,
            phase: Phase::Acting { step: 0 },
            progress: at,
            given_up: false,
            at_once: orchestrator.is_some_and(|settings| settings.at_once),
            steps: steps.iter().map(step).collect(),
        }
    }

    fn record_change(&mut self, at: Instant, change: SagaChange) {
        match change {
            SagaChange::Phase(phase) => {
                (self.phase, self.progress, self.given_up) = (phase, at, false);
            }
            // A deposed leader may give up a saga that its successor has ended.
            SagaChange::GivenUp if self.outcome().is_some() => {}
            SagaChange::GivenUp => (self.progress, self.given_up) = (at, true),
            SagaChange::Step { step, effect, change } => {
                if let Some(step) = self.steps.get_mut(step as usize) {
                    step.effect = Some((effect, at));
                    step.moved += i64::from(change);
                }
            }
        }
    }
}

/// Every saga that had started by `until`, ordered by id.
pub fn sagas(plan: &Plan, recording: &Recording, until: Instant) -> Vec<Saga> {
    let mut sagas = SortedMap::new();
    let observations = &recording.observations;
    let past_count = observations.partition_point(|observation| observation.at <= until);
    for Observation { at, process, what } in observations[..past_count].iter().copied() {
        if let Observed::Saga { saga, change } = what {
            // A saga's first observation comes from its orchestrator, which logs before it sends any command.
            let begin = || Saga::begin(plan, at, process, saga);
            sagas.entry(saga).or_insert_with(begin).record_change(at, change);
        }
    }
    sagas.into_values().collect()
}
