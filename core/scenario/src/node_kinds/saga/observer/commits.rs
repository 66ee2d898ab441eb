//! Indexes the commits of a run by the saga step that caused them.

use netsplit_base::collections::{SortedMap, SortedSet, UnorderedMap};
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::accesses::accesses;
use netsplit_engine::recording::{Recording, SagaWrite};
use netsplit_engine::vocabulary::{Observed, Outcome, SagaChange};
use netsplit_machines::transactions::saga::{Effect, IdempotencyKey};

use super::balance::Balance;
use crate::node_kinds::database::surviving_commits;
use crate::stores::duplicates::counts_by_request;
use crate::stores::holds_data;

pub(super) struct Commits {
    /// The node and number of each transaction commit that survives the run.
    pub(super) surviving: SortedSet<(u16, u32)>,
    executions: UnorderedMap<IdempotencyKey, Balance>,
    rejected: SortedSet<IdempotencyKey>,
    plain_writes: SortedMap<(IdempotencyKey, u16), PlainWrites>,
}

/// The writes of one step to one node, outside any transaction.
#[derive(Clone, Copy, Default)]
pub(super) struct PlainWrites {
    /// The time at which the action's last write took effect.
    pub(super) committed: Option<Instant>,
    /// The time at which the compensation's last write took effect.
    pub(super) undone: Option<Instant>,
    pub(super) is_repeated: bool,
    /// True if a write has no response at the end of the run.
    pub(super) is_open: bool,
    /// Whether a call of the `[action, compensation]` has succeeded. A service that calls others records no time of its own.
    pub(super) has_succeeded: [bool; 2],
}

impl PlainWrites {
    /// A plain write replaces the value, so one undo balances any number of earlier writes, or none.
    pub(super) fn balance(self) -> Balance {
        let both = self.committed.zip(self.undone);
        Balance {
            commits: self.committed.is_some().into(),
            undos: both.is_some().into(),
            is_late: both.is_some_and(|(committed, undone)| undone < committed),
            is_repeated: self.is_repeated,
        }
    }
}

impl Commits {
    pub(super) fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut executions: UnorderedMap<_, Balance> = UnorderedMap::default();
        let mut rejected = SortedSet::new();
        for observation in &facts.recording.observations {
            if let Observed::Saga { saga, change } = observation.what
                && let SagaChange::Step { step, effect, change: 0 } = change
            {
                let key = IdempotencyKey { saga, step };
                if effect == Effect::Refused {
                    rejected.insert(key);
                    continue;
                }
                let balance = executions.entry(key).or_default();
                balance.commits += usize::from(effect == Effect::Acted);
                balance.undos += usize::from(effect == Effect::Compensated);
                balance.is_late = effect == Effect::Acted && balance.undos > 0;
            }
        }
        let plain_writes = index_plain_writes(facts);
        Self { surviving: surviving_commits(facts), executions, rejected, plain_writes }
    }

    /// How often the handlers of a step's action and compensation have run to their end.
    pub(super) fn executions(&self, key: IdempotencyKey) -> Balance {
        self.executions.get(&key).copied().unwrap_or_default()
    }

    pub(super) fn is_rejected(&self, key: IdempotencyKey) -> bool {
        self.rejected.contains(&key)
    }

    /// The plain writes of a step, by node.
    pub(super) fn plain_writes(
        &self,
        key: IdempotencyKey,
    ) -> impl Iterator<Item = (u16, PlainWrites)> {
        let nodes = self.plain_writes.range((key, 0)..=(key, u16::MAX));
        nodes.map(|(&(_, node), writes)| (node, *writes))
    }

    /// True if a write of the step's compensation took effect at a store or service.
    pub(super) fn has_plain_undo(&self, key: IdempotencyKey) -> bool {
        self.plain_writes(key).any(|(_, writes)| writes.undone.is_some())
    }

    /// True if the step's action, or its compensation, has committed a transaction or written to a store.
    pub(super) fn has_changed_data(
        &self,
        facts: &EvaluationContext<'_>,
        key: IdempotencyKey,
        compensates: bool,
    ) -> bool {
        let has_committed = |write: &SagaWrite| {
            write.compensates == compensates
                && write.commits.iter().any(|commit| self.surviving.contains(commit))
        };
        let has_written = |(node, writes): (u16, PlainWrites)| {
            let at = if compensates { writes.undone } else { writes.committed };
            at.is_some() && holds_data(facts.plan, node)
        };
        transactions_of(facts.recording, key).iter().any(has_committed)
            || self.plain_writes(key).any(has_written)
    }
}

/// The transactions that a step has called.
pub(super) fn transactions_of(recording: &Recording, key: IdempotencyKey) -> &[SagaWrite] {
    let writes = &recording.sagas.writes;
    let rest = &writes[writes.partition_point(|write| write.step < key)..];
    &rest[..rest.partition_point(|write| write.step == key)]
}

fn index_plain_writes(
    facts: &EvaluationContext<'_>,
) -> SortedMap<(IdempotencyKey, u16), PlainWrites> {
    let mut index: SortedMap<_, PlainWrites> = SortedMap::new();
    // The retries of a write share its value, and only the first of them changes the data.
    let mut first_commits = SortedMap::new();
    for access in accesses(facts.recording) {
        let Some(step) = access.step else {
            continue;
        };
        let place = (step.key, access.call.store);
        let writes = index.entry(place).or_default();
        writes.is_open |= access.call.outcome.is_none();
        writes.has_succeeded[usize::from(step.compensates)] |=
            access.call.outcome.is_some_and(Outcome::is_success);
        if let Some(at) = step.committed {
            let write = (place, step.compensates, access.call.value);
            let first = first_commits.entry(write).or_insert(at);
            *first = at.min(*first);
        }
    }
    if index.is_empty() {
        return index;
    }
    let duplicates = counts_by_request(facts);
    for (&((key, node), compensates, _), &at) in &first_commits {
        let writes = index.entry((key, node)).or_default();
        writes.is_repeated = duplicates.get(&(node, key.saga as u32)) > Some(&0);
        let last = if compensates { &mut writes.undone } else { &mut writes.committed };
        *last = Some(at).max(*last);
    }
    index
}
