//! Checks the plain writes of a saga step, which have no commit number: those to stores, and those to services further down.
//!
//! A call to a service may be a charge or a mere lookup, so a fault there makes the check inconclusive instead of failing it.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::internal::accesses;
use netsplit_engine::observer::EvaluationContext;
use netsplit_machines::transactions::saga::{Effect, IdempotencyKey, SagaOutcome};

use super::Saga;
use super::effects::{Anomaly, UnknownReason};
use crate::stores::duplicates::counts_by_request;

/// The time at which each write first took effect, by step, node, whether it compensates, and value.
type Commits = SortedMap<(IdempotencyKey, u16, bool, u32), Instant>;

pub(super) struct PlainWrites {
    commits: Commits,
    /// The number of duplicate writes, by node and request.
    duplicates: SortedMap<(u16, u32), u32>,
}

impl PlainWrites {
    pub(super) fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut commits = Commits::new();
        for access in accesses(facts.recording) {
            if let Some(step) = access.step
                && let Some(at) = step.committed
            {
                let write = (step.key, access.call.store, step.compensates, access.call.value);
                let first = commits.entry(write).or_insert(at);
                *first = at.min(*first);
            }
        }
        let duplicates =
            if commits.is_empty() { SortedMap::new() } else { counts_by_request(facts) };
        Self { commits, duplicates }
    }

    pub(super) fn check(
        &self,
        facts: &EvaluationContext<'_>,
        saga: &Saga,
        step: u32,
    ) -> Option<Anomaly> {
        let key = IdempotencyKey { saga: saga.number, step };
        let writes = self.commits.range((key, 0, false, 0)..=(key, u16::MAX, true, u32::MAX));
        let is_rolled_back = saga.outcome() != Some(SagaOutcome::Completed);
        let effect = saga.steps[step as usize].effect;
        let check_write =
            |(&(_, node, compensates, _), &at): (&(IdempotencyKey, u16, bool, u32), &Instant)| {
                let undos = self.commits.range((key, node, true, 0)..=(key, node, true, u32::MAX));
                let is_store = !facts.plan.shape.traits[usize::from(node)].takes_events;
                let is_repeated = self.duplicates.get(&(node, saga.request())) > Some(&0);
                let anomaly = match (undos.map(|(_, at)| *at).max(), effect) {
                    _ if is_repeated => Anomaly::Duplicated,
                    _ if compensates || !is_rolled_back => return None,
                    (Some(undone_at), _) if undone_at < at => Anomaly::Late,
                    (None, Some((Effect::Compensated, undone_at))) if undone_at < at => {
                        return Some(Anomaly::Unknown(UnknownReason::Downstream));
                    }
                    (None, Some((Effect::Refused, _))) if is_store => Anomaly::NotUndone,
                    _ => return None,
                };
                Some(if is_store { anomaly } else { Anomaly::Unknown(UnknownReason::Downstream) })
            };
        writes.filter_map(check_write).min()
    }
}
