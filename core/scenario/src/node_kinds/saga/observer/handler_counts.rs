//! Enters the [pairs of handlers](super::handler_pairs) of a saga into the balance of its steps, like commits and undos.

use netsplit_base::collections::SortedSet;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::protocols::saga::footprint::Footprint;
use netsplit_engine::recording::HandlerRun;
use netsplit_engine::vocabulary::RequestKind;

use super::Saga;
use super::balance::{Anomaly, Balance};
use super::commits::Commits;
use super::handler_pairs::{Handler, HandlerPairs, Pair};
use netsplit_machines::transactions::saga::IdempotencyKey;

/// The orchestrator, step, node and endpoint of each handler that one execution of an action has called several times.
struct RepeatedCalls(SortedSet<(u32, u32, u16, u16)>);

impl Derived for RepeatedCalls {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let runs = facts.recording.sagas.handler_runs.iter();
        let later_calls = runs.filter(|run| !run.compensates && run.occurrence > 0);
        Self(later_calls.map(call_site).collect())
    }
}

fn call_site(run: &HandlerRun) -> (u32, u32, u16, u16) {
    ((run.step.saga >> 32) as u32, run.step.step, run.node, run.endpoint)
}

/// The runs of handlers for one saga.
pub(super) struct HandlerCounts<'a> {
    facts: &'a EvaluationContext<'a>,
    commits: &'a Commits,
    pairs: &'a HandlerPairs<'a>,
    saga: &'a Saga,
    kind: RequestKind,
    runs: &'a [HandlerRun],
}

/// The runs of one pair for one step.
#[derive(Default)]
struct StepCount {
    balance: Balance,
    /// The undos that the step could not avoid, and that therefore have no effect.
    blind_undos: usize,
    /// The time of the last run, and whether it was an undo.
    last: Option<(Instant, bool)>,
}

impl<'a> HandlerCounts<'a> {
    pub(super) fn of(
        facts: &'a EvaluationContext<'a>,
        commits: &'a Commits,
        pairs: &'a HandlerPairs<'a>,
        (saga, kind): (&'a Saga, RequestKind),
    ) -> Self {
        let all = &facts.recording.sagas.handler_runs;
        let rest = &all[all.partition_point(|run| run.step.saga < saga.number)..];
        let runs = &rest[..rest.partition_point(|run| run.step.saga == saga.number)];
        Self { facts, commits, pairs, saga, kind, runs }
    }

    fn runs_of(&self, step: u32) -> impl Iterator<Item = (&'a HandlerRun, Handler<'a>)> {
        let runs = self.runs.iter().filter(move |run| run.step.step == step);
        runs.filter_map(|run| {
            Some((run, Handler::at(self.facts.plan, (run.node, run.endpoint), self.kind)?))
        })
    }

    /// The number of distinct calls that have run a handler for a step's action, or for its compensation.
    pub(super) fn calls(&self, step: u32, handler: Handler<'_>, compensates: bool) -> u32 {
        let runs = self.runs_of(step);
        let of_step =
            runs.filter(|(run, other)| *other == handler && run.compensates == compensates);
        of_step.map(|(run, _)| run.occurrence + 1).max().unwrap_or(0)
    }

    /// True if a step has run a handler that has an effect.
    pub(super) fn has_effect(&self, step: u32) -> bool {
        self.runs_of(step).any(|(run, handler)| !run.compensates && self.pairs.is_effect(handler))
    }

    /// Whether a run is an undo of a pair; `None` if it is no part of the pair. A handler that is both an effect and an undo, like the credit of a
    /// transfer, is an undo only in a compensation.
    fn is_undo(&self, pair: &Pair<'_>, run: &HandlerRun, handler: Handler<'_>) -> Option<bool> {
        let is_undo = if self.pairs.is_effect(handler) && self.pairs.is_undo(handler) {
            run.compensates
        } else {
            pair.undos.contains(&handler.name)
        };
        let names = if is_undo { &pair.undos } else { &pair.effects };
        (handler.node == pair.node && names.contains(&handler.name)).then_some(is_undo)
    }

    fn count(&self, pair: &Pair<'_>, step: u32) -> StepCount {
        let plan = self.facts.plan;
        let call = plan.orchestrator(self.saga.process).and_then(|settings| settings.call(step));
        let is_idempotent = call.is_some_and(|call| call.idempotent);
        let mut count = StepCount::default();
        let mut calls = SortedSet::new();
        let mut may_be_partial = false;
        for (run, handler) in self.runs_of(step) {
            let Some(is_undo) = self.is_undo(pair, run, handler) else {
                continue;
            };
            let is_retry = !calls.insert((run.compensates, run.endpoint, run.occurrence));
            // A transaction commits the step's idempotency key.
            let footprint = || Footprint::of_handler(plan, (run.node, run.endpoint), self.kind);
            if is_retry && is_idempotent && !footprint().procedures.is_empty() {
                continue;
            }
            count.balance.commits += usize::from(!is_undo);
            count.balance.undos += usize::from(is_undo);
            count.balance.is_repeated |= is_retry && !is_undo;
            count.last = Some((run.at, is_undo));
            may_be_partial |=
                !is_undo && self.facts.get::<RepeatedCalls>().0.contains(&call_site(run));
        }
        let Balance { commits, undos, .. } = count.balance;
        count.balance.is_late = undos > 0 && count.last.is_some_and(|(_, is_undo)| !is_undo);
        let key = IdempotencyKey { saga: self.saga.number, step };
        let is_interrupted = self.commits.executions(key).commits == 0;
        if is_idempotent && is_interrupted && (commits == 0 || may_be_partial) {
            count.blind_undos = undos.saturating_sub(commits);
        }
        count
    }

    /// The balance of a pair over all steps of a saga that has not completed. One step's compensation may undo the effect of another.
    pub(super) fn total(&self, pair: &Pair<'_>) -> Balance {
        let (mut total, mut blind_undos, mut last) = (Balance::default(), 0, None);
        for count in (0..self.saga.steps.len() as u32).map(|step| self.count(pair, step)) {
            total.commits += count.balance.commits;
            total.undos += count.balance.undos;
            total.is_repeated |= count.balance.is_repeated;
            blind_undos += count.blind_undos;
            last = last.max(count.last);
        }
        total.is_late = total.undos > 0 && last.is_some_and(|(_, is_undo)| !is_undo);
        total.undos -= blind_undos.min(total.undos.saturating_sub(total.commits));
        total.is_repeated &= total.commits > total.undos;
        total
    }

    /// The anomaly of a pair, if this step has a part in it.
    pub(super) fn anomaly(
        &self,
        pair: &Pair<'_>,
        step: u32,
        is_completed: bool,
    ) -> Option<Anomaly> {
        let of_step = self.count(pair, step);
        if is_completed {
            return of_step.balance.is_repeated.then_some(Anomaly::Duplicated);
        }
        let undos = of_step.balance.undos - of_step.blind_undos;
        Balance { undos, is_repeated: false, ..of_step.balance }.anomaly(false)?;
        self.total(pair).anomaly(false)
    }

    /// The anomaly of each way to choose one effect and one undo.
    pub(super) fn candidate_anomalies(
        &self,
        ambiguous: &Pair<'_>,
        step: u32,
        is_completed: bool,
    ) -> Vec<Option<Anomaly>> {
        let mut anomalies = Vec::new();
        for effect in &ambiguous.effects {
            for undo in &ambiguous.undos {
                let pair = Pair { node: ambiguous.node, effects: vec![effect], undos: vec![undo] };
                anomalies.push(self.anomaly(&pair, step, is_completed));
            }
        }
        anomalies
    }
}
