//! Counts the executions of steps that are not idempotent: there, every duplicate and every needless compensation changes the data.

use std::collections::BTreeMap;

use netsplit_engine::observer::{Facts, Judgement};
use netsplit_engine::vocabulary::{Observed, SagaChange};
use netsplit_machines::transactions::saga::{Effect, SagaOutcome};

use super::Saga;
use super::promises::{evidence, participant_label};

/// Fails if a finished saga has not applied such a step exactly once (completed), or as often as its compensation (compensated).
pub(super) fn miscounted(facts: &Facts<'_>, sagas: &[Saga]) -> Option<Judgement> {
    let counts = counts(facts);
    let mut wrong = sagas.iter().filter_map(|saga| {
        let expected = u32::from(saga.outcome()? == SagaOutcome::Completed);
        let mut steps = counts.range((saga.number, 0)..=(saga.number, u32::MAX));
        let (&(_, step), &count) =
            steps.find(|(_, (applied, compensated))| *applied != compensated + expected)?;
        Some((saga, step, count))
    });
    let (saga, step, (applied, compensated)) = wrong.next()?;
    let says = format!(
        "A non-idempotent saga step ran more than once, or was compensated without having run (sagas affected: {} of {}).",
        wrong.count() + 1,
        sagas.len()
    );
    let detail = format!(
        "The saga of request {} has finished, but step {} at {} was executed or compensated the wrong number of times (executions: {applied}, compensations: {compensated}).",
        saga.request(),
        step + 1,
        participant_label(facts.plan, saga, step)
    );
    Some(Judgement::failed(says, evidence(saga, detail)))
}

/// The number of actions and of compensations, by saga and step.
fn counts(facts: &Facts<'_>) -> BTreeMap<(u64, u32), (u32, u32)> {
    let mut counts: BTreeMap<_, (u32, u32)> = BTreeMap::new();
    for observation in &facts.recording.observations {
        let Observed::Saga {
            saga,
            change: SagaChange::Step { step, effect, .. },
        } = observation.what
        else {
            continue;
        };
        let node = &facts.plan.shape.topology.nodes[(saga >> 32) as usize];
        let call = facts
            .plan
            .orchestrator(node.first)
            .and_then(|own| own.call(step));
        if call.is_some_and(|call| !call.idempotent) {
            let count = counts.entry((saga, step)).or_default();
            count.0 += u32::from(effect == Effect::Acted);
            count.1 += u32::from(effect == Effect::Compensated);
        }
    }
    counts
}
