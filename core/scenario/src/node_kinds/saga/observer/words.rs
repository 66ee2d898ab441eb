//! Describes the anomaly of a saga step.

use netsplit_engine::plan::Plan;
use netsplit_machines::transactions::saga::SagaOutcome;

use super::Saga;
use super::balance::{Anomaly, UnknownReason};
use super::effects::StepEffects;
use super::guarantees::participant_label;

pub(super) fn describe_anomaly(
    plan: &Plan,
    effects: &mut StepEffects<'_>,
    saga: &Saga,
    (anomaly, step): (Anomaly, u32),
) -> String {
    let outcome = match saga.outcome() {
        Some(SagaOutcome::Completed) => "completed",
        Some(SagaOutcome::Compensated) => "was rolled back",
        None => "was abandoned",
    };
    let sentence = format!(
        "The saga of request {} {outcome}, but step {} at {} {}.",
        saga.request(),
        step + 1,
        participant_label(plan, saga, step),
        problem(plan, saga, step, anomaly)
    );
    match effects.service_note(saga, step, anomaly) {
        Some(note) => format!("{sentence} {note}"),
        None => sentence,
    }
}

fn problem(plan: &Plan, saga: &Saga, step: u32, anomaly: Anomaly) -> String {
    let call = plan.orchestrator(saga.process).and_then(|settings| settings.call(step));
    let problem = match anomaly {
        Anomaly::Missing => "never took effect, or its write was lost",
        Anomaly::Duplicated => "took effect more than once",
        Anomaly::NotUndone if call.is_some_and(|call| call.compensation.is_none()) => {
            "was not undone, because it has no `compensate`"
        }
        Anomaly::NotUndone => "was not undone",
        Anomaly::Late => "took effect after its compensation, so it was not undone",
        Anomaly::Overcompensated => "was compensated more often than it took effect",
        Anomaly::Unknown(UnknownReason::Repeated) => {
            "has a compensation that makes the same change again. Give the step an inverse"
        }
        Anomaly::Unknown(UnknownReason::OtherDatabase) => {
            "is compensated in another database, so its commit remains. Check the data with `final_invariants`"
        }
        Anomaly::Unknown(UnknownReason::LostWrite) => {
            "wrote to a store that lost the write. Use a transaction, so that this check can follow it"
        }
        Anomaly::Unknown(UnknownReason::Event) => {
            "changes data through an event or a write-behind cache, which this check cannot follow. Check the data with `final_invariants`"
        }
        Anomaly::Unknown(UnknownReason::Undeclared(node)) => {
            let label = &plan.shape.topology.nodes[usize::from(node)].label;
            return if saga.outcome() == Some(SagaOutcome::Completed) {
                format!("made a call to {label} that ran more than once")
            } else if *label == participant_label(plan, saga, step) {
                "was not undone".to_owned()
            } else {
                format!("called {label}, whose effect is unknown")
            };
        }
        Anomaly::Unknown(UnknownReason::SkippedWrite) => {
            "succeeded without one of its writes. If the saga needs that write, let the step fail with it"
        }
        Anomaly::Unknown(UnknownReason::Unacknowledged) => {
            "made a write that its store may have applied without acknowledging it. Use a transaction, so that this check can follow it"
        }
        Anomaly::Unknown(UnknownReason::Nested) => {
            "commits through another orchestrator, and its compensation is no exact inverse. Check the data with `final_invariants`"
        }
        Anomaly::Unknown(UnknownReason::InFlight) => {
            "was still running at the end. To let it finish, add time to both `cool_down` and `duration`"
        }
        Anomaly::Unknown(UnknownReason::Partial) => {
            "had committed only some of its transactions. To check its compensation, give each transaction an inverse"
        }
    };
    problem.to_owned()
}
