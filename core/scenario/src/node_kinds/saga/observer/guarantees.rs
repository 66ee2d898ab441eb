//! Saga guarantees: atomicity, conservation of money, and no stuck sagas.
//!
//! All three checks use durable state: the orchestrator's log and the lasting effect of each step. Money that a running saga has debited is in
//! transit. It counts as lost if the saga stops without crediting or refunding it.

use netsplit_base::summary::{CheckOutcome, Evidence};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::{OrchestratorSettings, ParticipantSettings};
use netsplit_engine::recording::Recording;
use netsplit_machines::transactions::saga::SagaOutcome;

use super::balance::Anomaly;
use super::effects::StepEffects;
use super::stalls::inconclusive_if_stalled;
use super::words::describe_anomaly;
use super::{AllSagas, Saga};
use crate::node_kinds::{ledger, two_phase};
use crate::violations;

pub(super) const VERDICTS: [VerdictDefinition; 3] = [
    VerdictDefinition {
        id: "all-or-compensated",
        name: "Saga atomicity",
        applies: Plan::has_sagas,
        check: |facts| {
            inconclusive_if_stalled(facts, all_or_compensated(facts, &facts.get::<AllSagas>().0))
        },
    },
    VerdictDefinition {
        id: "money-conserved",
        name: "Conservation of money",
        applies: |plan| {
            has_accounts(plan) || ledger::checks_money(plan) || two_phase::has_transfers(plan)
        },
        check: check_money_in_all_protocols,
    },
    VerdictDefinition {
        id: "nothing-stuck",
        name: "Saga termination",
        applies: Plan::has_sagas,
        check: |facts| {
            let sagas = facts.get::<AllSagas>();
            let stuck = sagas.0.iter().filter(|saga| is_stuck(facts.plan, facts.recording, saga));
            violations::report(facts, stuck.count());
            let result = nothing_stuck(facts.plan, facts.recording, &sagas.0);
            inconclusive_if_stalled(facts, result).of_final_state(facts)
        },
    },
];

/// Checks that every finished saga has the effects of all its steps, or of none.
pub fn all_or_compensated(facts: &EvaluationContext<'_>, sagas: &[Saga]) -> CheckResult {
    let mut effects = StepEffects::of(facts);
    let finished_sagas = sagas.iter().filter(|saga| !saga.is_under_way());
    let anomalies = finished_sagas.clone().filter_map(|saga| Some((saga, effects.anomaly(saga)?)));
    let (unchecked_sagas, violations): (Vec<_>, Vec<_>) =
        anomalies.partition(|(_, (anomaly, _))| matches!(anomaly, Anomaly::Unknown(_)));
    violations::report(facts, violations.len());
    if let Some(&(saga, anomaly)) = violations.first() {
        let summary = format!(
            "Some saga steps were neither applied once nor fully undone (sagas affected: {} of {}).",
            violations.len(),
            sagas.len()
        );
        return CheckResult::failed(
            summary,
            evidence(saga, describe_anomaly(facts.plan, &mut effects, saga, anomaly)),
        );
    }
    if let Some(&(saga, anomaly)) = unchecked_sagas.first() {
        return CheckResult::inconclusive(describe_anomaly(
            facts.plan,
            &mut effects,
            saga,
            anomaly,
        ));
    }
    let [completed, compensation_rate] = [SagaOutcome::Completed, SagaOutcome::Compensated]
        .map(|outcome| sagas.iter().filter(|saga| saga.outcome() == Some(outcome)).count());
    let summary = format!(
        "Sagas: {} started, {} finished ({completed} completed, {compensation_rate} compensated).",
        sagas.len(),
        completed + compensation_rate
    );
    CheckResult::checked(finished_sagas.count(), "finished sagas", summary, None)
}

pub(super) fn has_accounts(plan: &Plan) -> bool {
    plan.has_sagas() && plan.nodes_with::<ParticipantSettings>().next().is_some()
}

/// The worst result of orchestrated sagas, choreographed sagas and atomic commit.
fn check_money_in_all_protocols(facts: &EvaluationContext<'_>) -> CheckResult {
    let plan = facts.plan;
    let saga_result = has_accounts(plan)
        .then(|| inconclusive_if_stalled(facts, money_conserved(plan, &facts.get::<AllSagas>().0)));
    let ledger_result = ledger::checks_money(plan).then(|| ledger::money_conserved(facts));
    let two_phase_result =
        two_phase::has_transfers(plan).then(|| two_phase::check_money_conserved(facts));
    let results = saga_result.into_iter().chain(ledger_result).chain(two_phase_result);
    let worst_result = results
        .min_by_key(|result| (result.holds != CheckOutcome::No, result.holds == CheckOutcome::Yes));
    worst_result.unwrap_or_else(|| CheckResult::empty("finished sagas"))
}

/// Checks that the sagas neither create nor destroy money.
pub fn money_conserved(plan: &Plan, sagas: &[Saga]) -> CheckResult {
    let opening_balance: i64 = plan
        .nodes_with::<ParticipantSettings>()
        .map(|(_, participant)| i64::from(participant.accounts) * i64::from(participant.balance))
        .sum();
    let (running_sagas, finished_sagas): (Vec<_>, Vec<_>) =
        sagas.iter().partition(|saga| saga.is_under_way());
    let sum = |sagas: &[&Saga]| sagas.iter().map(|saga| saga.moved()).sum::<i64>();
    let running_net = sum(&running_sagas);
    let finished_net = sum(&finished_sagas);
    // Money that one saga creates does not make up for money that another loses.
    let unaccounted = finished_sagas.iter().map(|saga| saga.moved().abs()).sum();
    let first_unbalanced = finished_sagas.iter().find(|saga| saga.moved() != 0);
    let balance_text = format!(
        "The accounts held {} at the start and {} at the end, and unfinished sagas are still transferring {}",
        dollars(opening_balance),
        dollars(opening_balance + running_net + finished_net),
        dollars(-running_net)
    );
    let summary = match first_unbalanced {
        None => format!("{balance_text}."),
        Some(_) => format!("{balance_text}: {} is unaccounted for.", dollars(unaccounted)),
    };
    let evidence = first_unbalanced.map(|saga| {
        let description = format!(
            "The saga of request {} has stopped, leaving {} unaccounted for.",
            saga.request(),
            dollars(-saga.moved())
        );
        evidence(saga, description)
    });
    CheckResult::checked(finished_sagas.len(), "finished sagas", summary, evidence)
}

/// Formats an amount in dollars.
pub fn dollars(amount: i64) -> String {
    let sign = if amount < 0 { "-" } else { "" };
    let digits = Unit::Count.print(amount.unsigned_abs() as f64);
    format!("{sign}${digits}")
}

pub(super) fn is_stuck(plan: &Plan, recording: &Recording, saga: &Saga) -> bool {
    let orchestrator = plan.orchestrator(saga.process);
    let max_step_time = orchestrator.map_or(Span::ZERO, OrchestratorSettings::action_timeout);
    saga.given_up || saga.is_under_way() && saga.progress + max_step_time < recording.end
}

/// Checks that no saga is stuck at the end of the run.
pub fn nothing_stuck(plan: &Plan, recording: &Recording, sagas: &[Saga]) -> CheckResult {
    let stuck_sagas: Vec<_> = sagas.iter().filter(|saga| is_stuck(plan, recording, saga)).collect();
    let in_flight = sagas.iter().filter(|saga| saga.is_under_way()).count();
    let summary = match stuck_sagas.len() {
        0 => format!(
            "No saga was abandoned, and none stalled for longer than the maximum duration of one step, including retries (started: {}, still in flight: {in_flight}).",
            sagas.len()
        ),
        count => format!(
            "Stuck sagas: {count} of {}. A saga counts as stuck if it was abandoned, or if it made no progress for longer than the maximum duration of one step, including retries.",
            sagas.len()
        ),
    };
    let evidence = stuck_sagas.first().map(|saga| {
        let participant = saga.waits_for().map_or_else(String::new, |step| {
            participant_label(plan, saga, step)
        });
        let request = saga.request();
        let since = saga.progress.as_secs();
        let description = if saga.given_up {
            format!("The saga of request {request} was abandoned at {since:.3} s: {participant} had not acknowledged the compensation command.")
        } else {
            format!("The saga of request {request} has been waiting for {participant} since {since:.3} s.")
        };
        evidence(saga, description)
    });
    CheckResult::checked(sagas.len() - in_flight, "finished sagas", summary, evidence)
}

pub(super) fn participant_label(plan: &Plan, saga: &Saga, step: u32) -> String {
    let process = saga.steps[step as usize].participant;
    let node = plan.shape.processes[process as usize].node;
    plan.shape.topology.nodes[node as usize].label.clone()
}

fn evidence(saga: &Saga, description: String) -> Evidence {
    let awaited_step = saga.waits_for();
    let participant = |step: u32| saga.steps.get(step as usize).map(|step| step.participant);
    Evidence {
        at: saga.progress.as_secs(),
        requests: vec![saga.request()],
        processes: std::iter::once(saga.process)
            .chain(awaited_step.and_then(participant))
            .collect(),
        says: description,
    }
}
