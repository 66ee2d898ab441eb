//! Lost acknowledged writes. Each pattern that can lose writes supplies its own detector.

use netsplit_base::collections::SortedSet;
use netsplit_base::sort;
use netsplit_base::summary::{Evidence, Polarity};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::kernel::Effect;
use netsplit_engine::observer::{
    CheckResult, Derived, DisplayPriority, EvaluationContext, Loss, MetricDefinition, Observer,
    VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::accesses::accesses;
use netsplit_engine::vocabulary::{NO_REQUEST, Observed};
use netsplit_engine::write_values::ordinal_of;
use netsplit_machines::replication::quorum::QuorumSettings;

use super::stores::scope::{self, UnstoredWrites};
use super::stores::stale_causes::QuorumVersions;
use crate::cause::{Mechanism, Part};
use crate::censoring::is_worst_case;
use crate::node_kinds::{self, unconfirmed_flushes};
use crate::stores::losses::{StoreLosses, unreplicated_stores};
use crate::stores::parts::{OutrankedWrites, lost_updates, resurrected_items};
use crate::stores::wipes::Wipes;
use crate::stores::{is_acknowledged_write, stranded_writes};

/// The observer of lost writes, for all patterns.
pub(super) const LOSSES: Observer = Observer {
    metrics: &[MetricDefinition {
        id: "writes_lost",
        name: "Lost writes",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Number of acknowledged writes that are missing at the end of the run. Use the number of lost writes to check whether a design meets its recovery point objective (RPO), the maximum acceptable data loss.",
        applies: may_lose_writes,
        measure: |facts| {
            let at_risk = if is_worst_case(facts) { uncertain_write_count(facts) } else { 0 };
            Some((facts.get::<AllLosses>().0.len() + at_risk) as f64)
        },
        note: no_note,
    }],
    verdicts: &[VerdictDefinition {
        id: "nothing-lost",
        name: "Durability of acknowledged writes",
        applies: may_lose_writes,
        check,
    }],
    ..Observer::NONE
};

/// True if any part of the scenario can lose an acknowledged write.
fn may_lose_writes(plan: &Plan) -> bool {
    let mut losses = super::all().flat_map(|observer| observer.losses);
    let is_wanted = plan.wants("nothing-lost") || plan.wants("writes_lost");
    losses.any(|detector| (detector.applies)(plan))
        || unreplicated_stores(plan).any(|(node, _)| {
            plan.shape.traits[node].is_store
                && (is_wanted || plan.settings[0].nodes[node].flush_interval.is_some())
        })
}

/// The reason why a store may have lost writes that no detector can identify.
fn undetectable_losses(facts: &EvaluationContext<'_>) -> Option<&'static str> {
    if facts.get::<Wipes>().hit_paxos_store(facts.plan) {
        Some(
            "A disk of a Paxos store was erased, and its lost writes cannot be identified. Use `linearizable`.",
        )
    } else if !lost_updates(facts).is_empty() || !resurrected_items(facts).is_empty() {
        Some(
            "A store of counters or sets has undone updates, which this check does not cover. Use `updates-kept`.",
        )
    } else {
        None
    }
}

/// Every loss of a run, in the order in which they happened.
struct AllLosses(Vec<Loss>);

impl Derived for AllLosses {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        // If any node makes the check apply, the losses of all nodes count.
        let mut losses = facts.get::<StoreLosses>().0.clone();
        let other_loss_sources = node_kinds::OBSERVERS.iter().flat_map(|observer| observer.losses);
        losses.extend(other_loss_sources.flat_map(|detector| (detector.find)(facts)));
        losses.extend_from_slice(&facts.get::<UnstoredWrites>().lost);
        sort::by_key(&mut losses, |loss| (loss.at, loss.value));
        Self(losses)
    }
}

/// The number of acknowledged writes to unreplicated stores that are down at the end of the run.
fn writes_on_lost_hosts(facts: &EvaluationContext<'_>) -> usize {
    let stores = unreplicated_stores(facts.plan);
    let down_stores = stores.filter(|(_, node)| facts.recording.unfinished.is_unready(node.first));
    let calls = down_stores.flat_map(|(index, _)| facts.calls_of(index));
    calls.filter(|call| is_acknowledged_write(call)).count()
}

/// The number of acknowledged writes that are lost unless a replica returns.
fn stranded_write_count(facts: &EvaluationContext<'_>) -> usize {
    stranded_writes(facts) + writes_on_lost_hosts(facts)
}

fn uncertain_write_count(facts: &EvaluationContext<'_>) -> usize {
    stranded_write_count(facts) + facts.get::<UnstoredWrites>().unconfirmed
}

/// The node of each acknowledged write, unless it is a cache-aside cache or a service.
fn acknowledging_nodes<'a>(facts: &EvaluationContext<'a>) -> impl Iterator<Item = u16> + use<'a> {
    let traits = &facts.plan.shape.traits;
    let writes = accesses(facts.recording).filter(|access| is_acknowledged_write(&access.call));
    writes.map(|access| access.call.store).filter(|node| traits[usize::from(*node)].keeps_writes)
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let losses = facts.get::<AllLosses>();
    let Some(first_loss) = losses.0.first() else {
        let stranded = stranded_write_count(facts);
        if stranded > 0 {
            return CheckResult::inconclusive(format!(
                "Some acknowledged writes exist only on replicas that are down or unreachable at the end of the run (writes: {stranded}). The writes are lost unless those replicas return."
            ));
        }
        if let unconfirmed @ 1.. = facts.get::<UnstoredWrites>().unconfirmed {
            return CheckResult::inconclusive(format!(
                "Some writes succeeded for their clients, but no store confirmed them (writes: {unconfirmed}). Wait for the store's response, or retry the call until it succeeds."
            ));
        }
        if let Some(reason) = undetectable_losses(facts) {
            return CheckResult::inconclusive(reason.to_owned());
        }
        let message = "No acknowledged write was lost.".to_owned();
        let count = acknowledging_nodes(facts).count();
        let judgement = CheckResult::checked(count, "acknowledged writes", message, None);
        return scope::covering(judgement, facts, acknowledging_nodes(facts))
            .unless_unfinished(unconfirmed_flushes(facts), "write-behind flushes");
    };
    let name = facts.plan.process_label(first_loss.process);
    let write = match (first_loss.request(), ordinal_of(first_loss.value)) {
        (Some(request), ordinal @ 1..) => format!("Write {} of request #{request}", ordinal + 1),
        _ => format!("The write of value {}", first_loss.value),
    };
    let (key, at) = (first_loss.key, first_loss.at.as_secs());
    let message = if facts.get::<UnstoredWrites>().lost.contains(first_loss) {
        format!(
            "{write} to key {key} succeeded for its client at {at:.3} s, but {name} never stored it."
        )
    } else {
        format!(
            "{write} to key {key} was acknowledged, but was lost at {at:.3} s: the write is missing from {name}."
        )
    };
    let summary = match losses.0.len() {
        1 => message.clone(),
        count => format!("{count} writes were lost. {message}"),
    };
    let evidence = Evidence {
        at: first_loss.at.as_secs(),
        requests: losses.0.iter().filter_map(Loss::request).take(20).collect(),
        processes: vec![first_loss.process],
        says: message,
    };
    CheckResult::failed(summary, evidence)
}

/// The lost writes, each at the first process of its node. A kind of node has one detector, which finds one mechanism.
pub(super) fn attribute_lost_writes(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let plan = facts.plan;
    let shape = &facts.plan.shape;
    let unstored: SortedSet<_> =
        facts.get::<UnstoredWrites>().lost.iter().map(|loss| (loss.value, loss.process)).collect();
    let part = |loss: &Loss| {
        let node = usize::from(shape.processes[loss.process as usize].node);
        let first_process = shape.topology.nodes[node].first;
        let mechanism = if unstored.contains(&(loss.value, loss.process)) {
            Mechanism::Unknown
        } else if facts.get::<Wipes>().explain_loss(facts, node, loss) {
            facts.get::<Wipes>().mechanism(node)
        } else if plan.settings[0].nodes[node].machine_as::<QuorumSettings>().is_some() {
            facts.get::<QuorumVersions>().loss_cause(facts, node, loss)
        } else if shape.traits[node].is_cache || shape.topology.nodes[node].members() == 1 {
            Mechanism::Unflushed
        } else if plan.led_stores().any(|(store, _)| store.first == first_process) {
            Mechanism::UnreplicatedTail
        } else if facts.get::<OutrankedWrites>().0.contains(&loss.value)
            && has_clock_fault(plan, node, loss.at)
        {
            Mechanism::OlderTimestamp
        } else if facts.get::<DiscardedValues>().0.contains(&loss.value) {
            Mechanism::Overwritten
        } else {
            Mechanism::Unknown
        };
        mechanism.at(first_process).hits(loss.request().unwrap_or(NO_REQUEST), loss.at)
    };
    let mut parts: Vec<_> = facts.get::<AllLosses>().0.iter().map(part).collect();
    if is_worst_case(facts) {
        let at_risk = Mechanism::Unknown.at(0).hits(NO_REQUEST, facts.recording.end);
        parts.extend(std::iter::repeat_n(at_risk, uncertain_write_count(facts)));
    }
    parts
}

/// True if a clock of a store has been wrong by `at`. Without that, only a delayed retry makes an earlier write win.
pub(super) fn has_clock_fault(plan: &Plan, store: usize, at: Instant) -> bool {
    let processes = plan.shape.topology.nodes[store].processes();
    plan.faults.iter().any(|fault| {
        matches!(fault.effect, Some(Effect::Clock { .. }))
            && fault.does_something()
            && fault.from < at
            && fault.processes.iter().any(|process| processes.contains(process))
    })
}

/// The values that conflict resolution has discarded at any replica.
struct DiscardedValues(SortedSet<u32>);

impl Derived for DiscardedValues {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let observations = facts.recording.observations.iter();
        let values = observations.filter_map(|seen| match seen.what {
            Observed::Replaced { value, .. } | Observed::Merged { value, counts: false, .. } => {
                Some(value)
            }
            _ => None,
        });
        Self(values.collect())
    }
}
