//! Tests of `node_kinds::saga::observer::guarantees`.

use netsplit_base::time::Instant;
use netsplit_machines::transactions::saga::{Effect, Phase};
use netsplit_scenario::node_kinds::saga::observer::guarantees::{
    all_or_compensated, dollars, money_conserved, nothing_stuck,
};
use netsplit_scenario::node_kinds::saga::observer::{Saga, SagaStep};

use Effect::{Acted, Compensated, Refused};
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::BalanceChange;
use netsplit_engine::recording::Recording;
use netsplit_machines::transactions::saga::SagaOutcome;
use netsplit_scenario::scenario::Document;

const COMPLETED: Phase = Phase::Ended(SagaOutcome::Completed);
const COMPENSATED: Phase = Phase::Ended(SagaOutcome::Compensated);

/// A plan for transfers from A (process 0) to B (process 1). The orchestrator is process 2.
fn transfer_plan() -> Plan {
    let participant =
        serde_json::json!({ "kind": "participant", "accounts": 3, "balance": 10_000 });
    let scenario_json = serde_json::json!({
        "v": 1,
        "nodes": {
            "a": participant, "b": participant,
            "transfer": {
                "kind": "orchestrator", "steps": [{ "debit": "a" }, { "credit": "b" }],
                "attempts": 3, "timeout": "50ms", "longest": "200ms"
            },
            "users": { "kind": "client" }
        },
        "workload": { "users": { "loop": "open", "to": "transfer", "rate": "1/s" } }
    });
    netsplit_scenario::runner::plan(&Document::from_value(scenario_json).unwrap()).unwrap()
}

fn atomicity_verdict(sagas: &[Saga]) -> CheckResult {
    all_or_compensated(&EvaluationContext::new(&transfer_plan(), &Recording::default()), sagas)
}

fn at(millis: u64) -> Instant {
    Instant(millis * 1_000_000)
}

/// Builds a saga for request 7 that reached `phase` at 1 s.
fn saga(phase: Phase, effects: [Option<Effect>; 2]) -> Saga {
    let step = |(participant, effect): (u32, Option<Effect>)| SagaStep {
        participant,
        moves: if participant == 0 { BalanceChange::Debit } else { BalanceChange::Credit },
        effect: effect.map(|effect| (effect, at(1_000))),
        moved: match (effect, participant) {
            (Some(Acted), 0) => -100,
            (Some(Acted), _) => 100,
            (Some(Refused | Compensated) | None, _) => 0,
        },
    };
    Saga {
        number: 7,
        process: 2,
        begun: at(900),
        phase,
        progress: at(1_000),
        given_up: false,
        at_once: false,
        steps: (0..).zip(effects).map(step).collect(),
    }
}

fn abandoned(saga: Saga) -> Saga {
    let given_up = true;
    Saga { given_up, ..saga }
}

/// A saga that has debited A but has not yet credited B.
fn debited_saga() -> Saga {
    saga(Phase::Acting { step: 1 }, [Some(Acted), None])
}

fn compensating_saga() -> Saga {
    saga(Phase::Compensating { left: 1 }, [Some(Acted), Some(Refused)])
}

#[test]
fn a_finished_saga_must_be_atomic() {
    for (saga, expected) in [
        (saga(COMPLETED, [Some(Acted), Some(Acted)]), CheckOutcome::Yes),
        (saga(COMPLETED, [Some(Acted), None]), CheckOutcome::No),
        (saga(COMPENSATED, [Some(Compensated), Some(Refused)]), CheckOutcome::Yes),
        (saga(COMPENSATED, [Some(Acted), Some(Refused)]), CheckOutcome::No),
        (debited_saga(), CheckOutcome::Undecided),
        (abandoned(compensating_saga()), CheckOutcome::No),
        (
            abandoned(saga(Phase::Compensating { left: 1 }, [None, Some(Refused)])),
            CheckOutcome::Yes,
        ),
    ] {
        let verdict = atomicity_verdict(std::slice::from_ref(&saga));
        assert_eq!(verdict.holds, expected, "{saga:?}");
    }
}

#[test]
fn outcomes_are_counted_and_leftover_effects_are_reported() {
    let completed_saga = saga(COMPLETED, [Some(Acted), Some(Acted)]);
    let compensated_saga = saga(COMPENSATED, [Some(Compensated), Some(Refused)]);
    let sagas = [completed_saga.clone(), completed_saga, compensated_saga, debited_saga()];
    let verdict = atomicity_verdict(&sagas);
    assert_eq!(verdict.says, "Sagas: 4 started, 3 finished (2 completed, 1 compensated).");
    let evidence = atomicity_verdict(&[abandoned(compensating_saga())]).evidence;
    let evidence = evidence.expect("what is wrong is shown");
    assert_eq!((evidence.requests, evidence.processes), (vec![7], vec![2, 0]));
    assert_eq!(
        evidence.says,
        "The saga of request 7 was abandoned, but step 1 at a was not undone."
    );
}

#[test]
fn money_in_flight_is_conserved_but_abandoned_money_is_lost() {
    let completed_saga = saga(COMPLETED, [Some(Acted); 2]);
    let verdict = money_conserved(&transfer_plan(), &[completed_saga, debited_saga()]);
    assert_eq!(verdict.holds, CheckOutcome::Yes);
    assert_eq!(
        verdict.says,
        "The accounts held $60,000 at the start and $59,900 at the end, and unfinished sagas are still transferring $100."
    );
    let verdict = money_conserved(&transfer_plan(), &[abandoned(compensating_saga())]);
    assert_eq!(verdict.holds, CheckOutcome::No);
    assert_eq!(
        verdict.says,
        "The accounts held $60,000 at the start and $59,900 at the end, and unfinished sagas are still transferring $0: $100 is unaccounted for."
    );
}

#[test]
fn a_saga_is_stuck_when_it_waits_for_longer_than_all_attempts_take() {
    // The limit is 1.5 times the sum of 50, 100 and 200 ms.
    for (saga, end, expected) in [
        (debited_saga(), 1_525, CheckOutcome::Undecided),
        (debited_saga(), 1_526, CheckOutcome::No),
        (abandoned(compensating_saga()), 1_001, CheckOutcome::No),
        (saga(COMPLETED, [Some(Acted); 2]), 9_000, CheckOutcome::Yes),
    ] {
        let recording = Recording { end: at(end), ..Recording::default() };
        let verdict = nothing_stuck(&transfer_plan(), &recording, std::slice::from_ref(&saga));
        assert_eq!(verdict.holds, expected, "{saga:?} at {end} ms");
    }
}

#[test]
fn a_negative_amount_has_its_minus_before_the_dollar_sign() {
    assert_eq!([-5, 0, 5].map(dollars), ["-$5", "$0", "$5"]);
}
