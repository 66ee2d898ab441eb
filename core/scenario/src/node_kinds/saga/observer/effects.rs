//! Compares the lasting effect of each saga step with the outcome of its saga.
//!
//! | the step | its effect |
//! |---|---|
//! | reaches database transactions | the commits that the databases still have at the end of the run |
//! | writes to a store, or to a service further down | the accesses of those writes |
//! | is a command to a participant | the participant's durable log |
//! | calls a service without transactions | the executions of its handlers |

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_engine::internal::{repeats, transaction_index};
use netsplit_engine::observer::{EvaluationContext, IN_TRANSIT};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::BalanceChange;
use netsplit_engine::protocols::saga::pairing::{Pairing, Pairings, Procedure, Scope, Undo};
use netsplit_engine::recording::SagaWrite;
use netsplit_engine::vocabulary::{Observed, RequestKind, SagaChange};
use netsplit_machines::transactions::saga::{Effect, IdempotencyKey, SagaOutcome};

use super::plain_writes::PlainWrites;
use super::untracked::{LostWrites, UntrackedEffects};
use super::{Saga, SagaStep};
use crate::cause::{Cause, Mechanism};
use crate::node_kinds::database::{surviving_commits, transactions_commute};

/// A way in which a step contradicts the outcome of its saga.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Anomaly {
    /// The saga completed without the step's effect.
    Missing,
    /// The step took effect more than once.
    Duplicated,
    /// The saga was rolled back or abandoned, and the step's effect remains.
    NotUndone,
    /// The action took effect after its compensation, which therefore did not undo it.
    Late,
    /// The compensation undid more than the step had done.
    Overcompensated,
    /// The step cannot be checked.
    Unknown(UnknownReason),
}

/// The reason why a step cannot be checked.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum UnknownReason {
    /// The compensation makes the same change as the action, which is right only for a toggle or an audit record.
    Repeated,
    /// The compensation and the action write to different databases.
    OtherDatabase,
    /// A store has lost a plain write of the step. A retry may have written it again.
    LostWrite,
    /// The action or the compensation changes data through an event.
    Event,
    /// The action committed in part, and the compensation has no exact inverse of that part.
    Partial,
    /// A call further down ran twice, or after the compensation, and may have changed data.
    Downstream,
    /// The action is still running at the end of the run.
    InFlight,
}

/// The effects of all saga steps in a run.
pub(super) struct StepEffects<'a> {
    facts: &'a EvaluationContext<'a>,
    pairings: Pairings,
    /// The untracked effects, cached by orchestrator process, step and request type.
    untracked_cache: SortedMap<(u32, u32, RequestKind), UntrackedEffects>,
    surviving_commits: SortedSet<(u16, u32)>,
    executions: SortedMap<IdempotencyKey, ExecutionCounts>,
    plain_writes: PlainWrites,
}

/// How often the action and the compensation of a call have run to their end.
#[derive(Clone, Copy, Default)]
struct ExecutionCounts {
    actions: usize,
    compensations: usize,
    /// True if the action ended after the last compensation.
    is_late: bool,
    is_rejected: bool,
}

impl ExecutionCounts {
    /// Checks a rolled-back action without transactions, whose compensation took effect `undo_count` times.
    fn check(self, undo_count: usize) -> Option<Anomaly> {
        check_balance(self.actions, undo_count).or(self.is_late.then_some(Anomaly::Late))
    }
}

impl<'a> StepEffects<'a> {
    pub(super) fn of(facts: &'a EvaluationContext<'a>) -> Self {
        let mut executions: SortedMap<_, ExecutionCounts> = SortedMap::new();
        for observation in &facts.recording.observations {
            if let Observed::Saga { saga, change } = observation.what
                && let SagaChange::Step { step, effect, change: 0 } = change
            {
                let count = executions.entry(IdempotencyKey { saga, step }).or_default();
                count.actions += usize::from(effect == Effect::Acted);
                count.compensations += usize::from(effect == Effect::Compensated);
                count.is_rejected |= effect == Effect::Refused;
                if effect != Effect::Refused {
                    count.is_late = effect == Effect::Acted && count.compensations > 0;
                }
            }
        }
        Self {
            facts,
            pairings: Pairings::default(),
            untracked_cache: SortedMap::new(),
            surviving_commits: surviving_commits(facts),
            executions,
            plain_writes: PlainWrites::of(facts),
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
        let executions = self.executions.get(&IdempotencyKey { saga: saga.number, step });
        let Some(call) = orchestrator.call(step) else {
            let is_left = anomaly == Anomaly::NotUndone
                && matches!(saga.steps[step as usize].effect, Some((Effect::Acted, _)))
                && executions.is_none_or(|count| count.compensations == 0);
            let route = orchestrator.steps.get(step as usize)?.route;
            return is_left.then(|| Mechanism::UncompensatedStep.on(route));
        };
        let is_repeated = !call.idempotent && executions.is_some_and(|count| count.actions > 1);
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

    fn check(&mut self, saga: &Saga, step: u32) -> Option<Anomaly> {
        let plain_anomaly = self.plain_writes.check(self.facts, saga, step);
        let tracked_anomaly = self.check_tracked(saga, step).into_iter().chain(plain_anomaly).min();
        let Some(call) =
            self.facts.plan.orchestrator(saga.process).and_then(|settings| settings.call(step))
        else {
            return tracked_anomaly;
        };
        let kind =
            self.facts.recording.kinds.get(saga.request() as usize).copied().unwrap_or_default();
        let recording = self.facts.recording;
        // The action may also be on the network, after its call has timed out.
        let is_running =
            recording.unfinished.has(saga.request()) || saga.progress + IN_TRANSIT > recording.end;
        let is_in_flight = is_running && self.is_unexecuted(saga, step);
        let untracked = self.untracked_cache.entry((saga.process, step, kind));
        let untracked =
            untracked.or_insert_with(|| UntrackedEffects::of(self.facts.plan, call, kind));
        let effect = saga.steps[step as usize].effect.map(|(effect, _)| effect);
        // An event may perform the action or compensation that is missing from the tracked commits.
        let undone_by_event = untracked.undoes_by_event && effect == Some(Effect::Compensated);
        let acted_by_event = untracked.acts_by_event && effect.is_some();
        let is_lost =
            |store: &u16| self.facts.get::<LostWrites>().0.contains(&(*store, saga.request()));
        let unknown_due_to_event = Some(Anomaly::Unknown(UnknownReason::Event));
        match tracked_anomaly {
            Some(Anomaly::Overcompensated) if is_in_flight => (saga.begun < self.facts.window().1)
                .then_some(Anomaly::Unknown(UnknownReason::InFlight)),
            Some(Anomaly::NotUndone) if undone_by_event => unknown_due_to_event,
            Some(Anomaly::Overcompensated) if acted_by_event => unknown_due_to_event,
            None if acted_by_event || undone_by_event => unknown_due_to_event,
            None => untracked
                .stores
                .iter()
                .any(is_lost)
                .then_some(Anomaly::Unknown(UnknownReason::LostWrite)),
            Some(_) => tracked_anomaly,
        }
    }

    /// True if a step's action has not run to its end, and it was compensated at most once.
    fn is_unexecuted(&self, saga: &Saga, step: u32) -> bool {
        let executions = self.executions.get(&IdempotencyKey { saga: saga.number, step });
        executions.is_none_or(|count| {
            count.actions == 0 && !count.is_rejected && count.compensations <= 1
        })
    }

    fn check_tracked(&mut self, saga: &Saga, step: u32) -> Option<Anomaly> {
        let is_completed = saga.outcome() == Some(SagaOutcome::Completed);
        let state_anomaly = check_state(&saga.steps[step as usize], is_completed);
        let orchestrator = self.facts.plan.orchestrator(saga.process);
        let Some(call) = orchestrator.and_then(|settings| settings.call(step)) else {
            return state_anomaly;
        };
        let key = IdempotencyKey { saga: saga.number, step };
        let executions = self.executions.get(&key).copied().unwrap_or_default();
        let kind = self.facts.recording.kinds.get(saga.request() as usize).copied();
        let saga_writes = self.facts.recording.saga_writes();
        let remaining_writes =
            &saga_writes[saga_writes.partition_point(|write| write.step < key)..];
        let data = StepTransactions {
            pairing: self.pairings.get(self.facts.plan, key, kind.unwrap_or_default()),
            writes: &remaining_writes
                [..remaining_writes.partition_point(|write| write.step == key)],
            surviving_commits: &self.surviving_commits,
            executions,
        };
        let action_writes = !data.pairing.actions.is_empty();
        if is_completed && action_writes {
            let is_pending = self.facts.recording.unfinished.has(saga.request());
            state_anomaly.or(data.check_completed(is_pending))
        } else if !is_completed && (action_writes || !data.pairing.compensations.is_empty()) {
            let late_anomaly =
                || data.commits_after_compensation(self.facts.plan).then_some(Anomaly::Late);
            data.check_rolled_back()
                .into_iter()
                .chain(late_anomaly())
                .min()
                .or_else(|| data.unverifiable_reason(self.facts.plan).map(Anomaly::Unknown))
        } else if call.idempotent {
            state_anomaly
        } else if is_completed {
            state_anomaly.or((executions.actions > 1).then_some(Anomaly::Duplicated))
        } else {
            executions.check(executions.compensations)
        }
    }
}

/// Checks the last recorded effect of a step, and the money that it has moved.
fn check_state(step: &SagaStep, is_completed: bool) -> Option<Anomaly> {
    let is_applied = matches!(step.effect, Some((Effect::Acted, _)));
    if is_completed {
        let has_moved = step.moves == BalanceChange::Nothing || step.moved != 0;
        (!is_applied || !has_moved).then_some(Anomaly::Missing)
    } else if step.moved != 0 && (step.moved > 0) == (step.moves == BalanceChange::Debit) {
        Some(Anomaly::Overcompensated)
    } else {
        (is_applied || step.moved != 0).then_some(Anomaly::NotUndone)
    }
}

fn check_balance(action_count: usize, undo_count: usize) -> Option<Anomaly> {
    let anomaly =
        if action_count > undo_count { Anomaly::NotUndone } else { Anomaly::Overcompensated };
    (action_count != undo_count).then_some(anomaly)
}

/// The transactions of one step.
struct StepTransactions<'a> {
    pairing: &'a Pairing,
    writes: &'a [SagaWrite],
    surviving_commits: &'a SortedSet<(u16, u32)>,
    executions: ExecutionCounts,
}

impl StepTransactions<'_> {
    fn surviving_count(&self, write: &SagaWrite) -> usize {
        let commits = write.commits.iter();
        commits.filter(|commit| self.surviving_commits.contains(commit)).count()
    }

    /// The surviving commits of each selected transaction of the action, or of the compensation.
    fn commit_counts(
        &self,
        compensates: bool,
        select: impl Fn(&Procedure) -> bool,
    ) -> impl Iterator<Item = usize> {
        let writes = self.writes.iter();
        let selected_writes = writes
            .filter(move |write| write.compensates == compensates && select(&write.procedure));
        selected_writes.map(|write| self.surviving_count(write))
    }

    /// True if a transaction of the action committed after a compensating one, and their order affects the row.
    fn commits_after_compensation(&self, plan: &Plan) -> bool {
        let last_commits = |compensates: bool| {
            let writes = self.writes.iter();
            let writes = writes.filter(move |write| write.compensates == compensates);
            writes.filter_map(|write| {
                let mut commits = write.commits.iter();
                let last_commit =
                    commits.rfind(|commit| self.surviving_commits.contains(commit))?;
                Some((*last_commit, transaction_index(write)))
            })
        };
        last_commits(false).any(|((node, commit), action)| {
            let database = &plan.settings[0].nodes[usize::from(node)];
            let conflicts = last_commits(true).filter(|(undo_commit, undo)| {
                undo_commit.0 == node && !transactions_commute(database, action, *undo)
            });
            let last_undo = conflicts.map(|((_, undo_commit), _)| undo_commit).max();
            last_undo.is_some_and(|undo_commit| undo_commit < commit)
        })
    }

    /// The reason why a committed transaction's compensations cannot be expected to undo it, if there is such a transaction.
    fn unverifiable_reason(&self, plan: &Plan) -> Option<UnknownReason> {
        let committed_actions = self
            .writes
            .iter()
            .filter(|write| !write.compensates && self.surviving_count(write) > 0);
        committed_actions.map(|write| write.procedure).find_map(|action| {
            let compensations = self.pairing.compensations.keys();
            let mut local_undos = compensations.filter(|undo| undo.node == action.node).peekable();
            if local_undos.peek().is_none() {
                return Some(UnknownReason::OtherDatabase);
            }
            let mut matching_undos = local_undos.filter(|undo| {
                let undo = &self.pairing.compensations[undo];
                undo.scope != Scope::Auxiliary && undo.actions.contains(&action)
            });
            matching_undos
                .any(|undo| repeats(plan, *undo, action))
                .then_some(UnknownReason::Repeated)
        })
    }

    fn has_lost_write(&self) -> bool {
        let mut writes = self.writes.iter();
        writes.any(|write| !write.commits.is_empty() && self.surviving_count(write) == 0)
    }

    /// Checks a step of a completed saga. `is_pending` is true if an asynchronous transaction may still commit.
    fn check_completed(&self, is_pending: bool) -> Option<Anomaly> {
        match self.commit_counts(false, |_| true).max()? {
            2.. => Some(Anomaly::Duplicated),
            0 if !is_pending => Some(Anomaly::Missing),
            _ => self.has_lost_write().then_some(Anomaly::Missing),
        }
    }

    fn check_rolled_back(&self) -> Option<Anomaly> {
        let compensations = self.pairing.compensations.iter();
        let required_undos = compensations.filter(|(_, undo)| undo.scope != Scope::Auxiliary);
        let has_no_undo = |action: &Procedure| {
            !required_undos.clone().any(|(_, undo)| undo.actions.contains(action))
        };
        if self.commit_counts(false, has_no_undo).any(|count| count > 0) {
            return Some(Anomaly::NotUndone);
        }
        required_undos.filter_map(|(compensation, undo)| self.check_undo(*compensation, undo)).min()
    }

    fn check_undo(&self, procedure: Procedure, undo: &Undo) -> Option<Anomaly> {
        let action_commits = self.commit_counts(false, |action| undo.actions.contains(action));
        if undo.scope == Scope::Commit {
            let is_equivalent = |compensation: &Procedure| {
                self.pairing.compensations.get(compensation) == Some(undo)
            };
            return check_balance(
                action_commits.sum(),
                self.commit_counts(true, is_equivalent).sum(),
            );
        }
        let undo_count =
            self.commit_counts(true, |compensation| *compensation == procedure).max().unwrap_or(0);
        if undo.actions.is_empty() {
            return self.executions.check(undo_count);
        }
        let action_commits: Vec<_> = action_commits.collect();
        let is_interrupted =
            self.executions.actions == 0 && action_commits.len() < undo.actions.len();
        let is_partial = is_interrupted || action_commits.iter().any(|count| *count != undo_count);
        let imbalance = check_balance(action_commits.into_iter().max().unwrap_or(0), undo_count);
        imbalance
            .or((undo_count > 0 && is_partial).then_some(Anomaly::Unknown(UnknownReason::Partial)))
    }
}
