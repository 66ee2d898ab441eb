//! Lists the lasting effects of each saga step, and settles their [balance](super::balance) against the outcome of the saga.
//!
//! | the step | its commits and undos |
//! |---|---|
//! | reaches database transactions | the commits that the databases still have at the end of the run |
//! | writes to a store | the accesses of those writes |
//! | runs a [pair of handlers](super::handler_pairs) | the runs of those handlers |
//! | starts an inner saga or two-phase commit | the changes that it has committed |
//! | is a command to a participant | the participant's durable log |
//! | only reads data | none; unknown at a named endpoint or a third party without `effects` |
//! | calls a service without transactions or `effects` | the executions of its handlers |

mod services;

use netsplit_base::collections::SortedMap;
use netsplit_engine::observer::{EvaluationContext, IN_TRANSIT};
use netsplit_engine::protocols::saga::pairing::Pairings;
use netsplit_engine::protocols::saga::{BalanceChange, CallStep};
use netsplit_engine::vocabulary::RequestKind;
use netsplit_machines::transactions::saga::{Effect, IdempotencyKey, SagaOutcome};

use super::balance::{Anomaly, Balance, Entry, UnknownReason, settle};
use super::commits::{Commits, PlainWrites, transactions_of};
use super::handler_counts::HandlerCounts;
use super::handler_pairs::{Handler, HandlerPairs};
use super::nested;
use super::required_writes::RequiredWrite;
use super::transactions::StepTransactions;
use super::untracked::UntrackedEffects;
use super::{Saga, SagaStep};
use crate::cause::{Cause, Mechanism};
use crate::stores::duplicates::has_version;
use crate::stores::holds_data;
use crate::stores::losses::LostWrites;

/// The effects of all saga steps in a run.
pub(super) struct StepEffects<'a> {
    facts: &'a EvaluationContext<'a>,
    commits: Commits,
    pairings: Pairings,
    /// The untracked effects, cached by orchestrator process, step and request type.
    untracked_cache: SortedMap<(u32, u32, RequestKind), UntrackedEffects>,
    /// The pairs of handlers, cached by orchestrator process and request type.
    pair_cache: SortedMap<(u32, RequestKind), HandlerPairs<'a>>,
}

impl<'a> StepEffects<'a> {
    pub(super) fn of(facts: &'a EvaluationContext<'a>) -> Self {
        Self {
            facts,
            commits: Commits::of(facts),
            pairings: Pairings::default(),
            untracked_cache: SortedMap::new(),
            pair_cache: SortedMap::new(),
        }
    }

    /// The anomaly of a finished or abandoned saga, and its step. A definite anomaly takes precedence over `Unknown`.
    pub(super) fn anomaly(&mut self, saga: &Saga) -> Option<(Anomaly, u32)> {
        let steps = 0..saga.steps.len() as u32;
        steps.filter_map(|step| Some((self.check(saga, step)?, step))).min()
    }

    /// The cause of a saga's anomaly, if it is known.
    pub(super) fn cause(&mut self, saga: &Saga) -> Option<Cause> {
        let (anomaly, step) = self.anomaly(saga)?;
        let orchestrator = self.facts.plan.orchestrator(saga.process)?;
        let executions = self.commits.executions(IdempotencyKey { saga: saga.number, step });
        let Some(call) = orchestrator.call(step) else {
            let is_left = anomaly == Anomaly::NotUndone
                && matches!(saga.steps[step as usize].effect, Some((Effect::Acted, _)))
                && executions.undos == 0;
            let route = orchestrator.steps.get(step as usize)?.route;
            return is_left.then(|| Mechanism::UncompensatedStep.on(route));
        };
        let is_repeated = !call.idempotent && executions.commits > 1;
        let mechanism = match (anomaly, saga.steps[step as usize].effect) {
            (Anomaly::Missing | Anomaly::Unknown(_), _) => return None,
            (Anomaly::Duplicated, _) => Mechanism::RepeatedStep,
            (Anomaly::NotUndone, _) if is_repeated => Mechanism::RepeatedStep,
            (Anomaly::NotUndone, Some((Effect::Refused, _))) => Mechanism::RejectedStep,
            (Anomaly::NotUndone, _) => Mechanism::UncompensatedStep,
            (Anomaly::Late, _) => Mechanism::LateStep,
            (Anomaly::Overcompensated, _) => Mechanism::ExtraCompensation,
        };
        Some(mechanism.on(call.action.route))
    }

    /// A sentence on the services behind the anomaly of a step: what they ran, or the `effects` that they lack.
    pub(super) fn service_note(
        &mut self,
        saga: &Saga,
        step: u32,
        anomaly: Anomaly,
    ) -> Option<String> {
        self.called_step(saga, step)?.service_note(anomaly)
    }

    fn check(&mut self, saga: &Saga, step: u32) -> Option<Anomaly> {
        let is_completed = saga.outcome() == Some(SagaOutcome::Completed);
        match self.called_step(saga, step) {
            Some(step) => step.anomaly(),
            None => logged_balance(&saga.steps[step as usize], is_completed).anomaly(is_completed),
        }
    }

    /// `None` for a command to a participant.
    fn called_step<'s>(&'s mut self, saga: &'s Saga, step: u32) -> Option<CalledStep<'s>> {
        let facts = self.facts;
        let orchestrator = facts.plan.orchestrator(saga.process)?;
        let call = orchestrator.call(step)?;
        let key = IdempotencyKey { saga: saga.number, step };
        let kind = facts.recording.kinds.get(saga.request() as usize).copied().unwrap_or_default();
        let pairs = (self.pair_cache.entry((saga.process, kind)))
            .or_insert_with(|| HandlerPairs::of(facts.plan, &orchestrator.calls, kind));
        let untracked = (self.untracked_cache.entry((saga.process, step, kind)))
            .or_insert_with(|| UntrackedEffects::of(facts.plan, call, kind, &pairs.pairs));
        Some(CalledStep {
            facts,
            commits: &self.commits,
            untracked,
            transactions: StepTransactions {
                pairing: self.pairings.get(facts.plan, key, kind),
                writes: transactions_of(facts.recording, key),
                surviving_commits: &self.commits.surviving,
                executions: self.commits.executions(key),
            },
            pairs,
            handlers: HandlerCounts::of(facts, &self.commits, pairs, (saga, kind)),
            saga,
            state: &saga.steps[step as usize],
            key,
            kind,
            call,
            is_completed: saga.outcome() == Some(SagaOutcome::Completed),
        })
    }
}

/// The balance of a step's last recorded effect, and of the money that it has moved.
fn logged_balance(step: &SagaStep, is_completed: bool) -> Balance {
    let is_applied = matches!(step.effect, Some((Effect::Acted, _)));
    if is_completed {
        let has_moved = step.moves == BalanceChange::Nothing || step.moved != 0;
        Balance::new((is_applied && has_moved).into(), 0)
    } else if step.moved != 0 && (step.moved > 0) == (step.moves == BalanceChange::Debit) {
        Balance::new(0, 1)
    } else {
        Balance::new((is_applied || step.moved != 0).into(), 0)
    }
}

/// A step of one saga that calls a service or a database.
struct CalledStep<'a> {
    facts: &'a EvaluationContext<'a>,
    commits: &'a Commits,
    untracked: &'a UntrackedEffects,
    transactions: StepTransactions<'a>,
    pairs: &'a HandlerPairs<'a>,
    handlers: HandlerCounts<'a>,
    saga: &'a Saga,
    state: &'a SagaStep,
    key: IdempotencyKey,
    kind: RequestKind,
    call: CallStep,
    is_completed: bool,
}

impl CalledStep<'_> {
    fn anomaly(&self) -> Option<Anomaly> {
        let mut entries =
            if self.is_completed { self.completed_entries() } else { self.rolled_back_entries() };
        for (node, writes) in self.commits.plain_writes(self.key) {
            entries.extend(if holds_data(self.facts.plan, node) {
                self.store_entry(node, writes)
            } else {
                self.service_entry(node, writes)
            });
        }
        entries.extend(self.reading_entry());
        // An event may perform the action or compensation that is missing from the balance.
        let executions = self.transactions.executions;
        let undone_by_event = self.untracked.undoes_by_event
            && matches!(self.state.effect, Some((Effect::Compensated, _)));
        let acted_by_event = self.untracked.acts_by_event && self.may_have_started();
        entries.extend((acted_by_event || undone_by_event).then_some(Err(UnknownReason::Event)));
        // The action may also be on the network, after its call has timed out.
        let is_unexecuted =
            executions.commits == 0 && executions.undos <= 1 && !self.commits.is_rejected(self.key);
        let anomalies = settle(&entries, self.is_completed).into_iter().chain(self.pair_anomaly());
        let reason = match anomalies.min()? {
            Anomaly::Overcompensated if is_unexecuted && self.is_running() => {
                UnknownReason::InFlight
            }
            Anomaly::NotUndone if undone_by_event => UnknownReason::Event,
            Anomaly::Overcompensated if acted_by_event => UnknownReason::Event,
            Anomaly::Unknown(reason) => reason,
            anomaly => return Some(anomaly),
        };
        // A saga of the cool-down need not finish.
        (reason != UnknownReason::InFlight || self.saga.begun < self.facts.window().1)
            .then_some(Anomaly::Unknown(reason))
    }

    /// False if the saga stopped at an earlier step. A step that failed with an unknown outcome has no recorded effect.
    fn may_have_started(&self) -> bool {
        let acted = |step| self.commits.executions(IdempotencyKey { step, ..self.key }).commits > 0;
        let succeeded = |step: u32| {
            let state = &self.saga.steps[step as usize];
            let moved_money = state.moves != BalanceChange::Nothing
                && matches!(state.effect, Some((Effect::Acted | Effect::Compensated, _)));
            moved_money || acted(step)
        };
        self.state.effect.is_some() || self.saga.at_once || (0..self.key.step).all(succeeded)
    }

    fn is_running(&self) -> bool {
        self.is_unfinished() || self.saga.progress + IN_TRANSIT > self.facts.recording.end
    }

    fn is_unfinished(&self) -> bool {
        self.facts.recording.unfinished.has(self.saga.request())
    }

    fn completed_entries(&self) -> Vec<Entry> {
        let mut entries = vec![Ok(logged_balance(self.state, true))];
        if !self.transactions.pairing.actions.is_empty() {
            entries.extend(self.transactions.completed(self.is_unfinished()));
        } else if !self.call.idempotent && self.is_own_effect() {
            entries.push(Ok(Balance { undos: 0, ..self.transactions.executions }));
        }
        if !self.commits.has_changed_data(self.facts, self.key, false) {
            entries.extend(nested::completed(self.facts, self.key, self.untracked));
        }
        if self.untracked.required_writes.iter().any(|write| self.lacks(*write)) {
            let is_running = self.is_running();
            entries.push(Err(if is_running {
                UnknownReason::InFlight
            } else {
                UnknownReason::SkippedWrite
            }));
        }
        entries
    }

    fn lacks(&self, write: RequiredWrite) -> bool {
        match write {
            RequiredWrite::Transaction { node, index } => self.transactions.lacks(node, index),
            RequiredWrite::Handler { node, endpoint } => {
                Handler::at(self.facts.plan, (node, endpoint), self.kind).is_some_and(|handler| {
                    self.pairs.is_effect(handler)
                        && self.handlers.calls(self.key.step, handler, false) == 0
                })
            }
            RequiredWrite::Plain(store) => {
                let mut nodes = self.commits.plain_writes(self.key);
                !nodes.any(|(node, writes)| node == store && writes.committed.is_some())
            }
        }
    }

    fn rolled_back_entries(&self) -> Vec<Entry> {
        let pairing = self.transactions.pairing;
        if let Some(entry) = nested::rolled_back(self.facts, self.commits, self.key, self.untracked)
        {
            vec![entry]
        } else if !pairing.actions.is_empty() || !pairing.compensations.is_empty() {
            self.transactions.rolled_back(self.facts.plan)
        } else if !self.is_own_effect() {
            Vec::new()
        } else if self.repeats_action() {
            vec![Err(UnknownReason::Repeated)]
        } else if let Some(node) = self.possible_lookup() {
            let has_run = self.transactions.executions.commits > 0;
            Vec::from_iter(has_run.then_some(Err(UnknownReason::Undeclared(node))))
        } else if self.call.idempotent {
            vec![Ok(logged_balance(self.state, false))]
        } else {
            vec![Ok(self.transactions.executions)]
        }
    }

    /// True if the compensation has run the named endpoint of the action again.
    fn repeats_action(&self) -> bool {
        self.call.action.endpoint != 0
            && self.call.compensation == Some(self.call.action)
            && matches!(self.state.effect, Some((Effect::Compensated, _)))
    }

    /// The entry of the plain writes to one store; `None` if the step completed by writing elsewhere, as a fallback does.
    fn store_entry(&self, node: u16, writes: PlainWrites) -> Option<Entry> {
        let request = self.saga.request();
        let balance = writes.balance();
        let wrote_elsewhere =
            |compensates| self.commits.has_changed_data(self.facts, self.key, compensates);
        let is_untouched = writes.committed.is_none() && writes.undone.is_none();
        let reason = match balance.anomaly(self.is_completed) {
            Some(Anomaly::Missing) if wrote_elsewhere(false) => return None,
            Some(Anomaly::Missing | Anomaly::NotUndone) if writes.is_open && self.is_running() => {
                UnknownReason::InFlight
            }
            Some(Anomaly::NotUndone) if wrote_elsewhere(true) => UnknownReason::OtherDatabase,
            _ if is_untouched && has_version(self.facts, node, request) => {
                UnknownReason::Unacknowledged
            }
            None if self.facts.get::<LostWrites>().0.contains(&(node, request)) => {
                UnknownReason::LostWrite
            }
            _ => return Some(Ok(balance)),
        };
        Some(Err(reason))
    }
}
