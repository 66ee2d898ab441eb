//! End-to-end saga tests: crashes at every instant, client retries, and abandoned sagas.

use std::sync::Arc;

use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_machines::transactions::saga;
use netsplit_replay::replay::Replay;
use netsplit_scenario::node_kinds::saga::observer::{Saga, sagas};
use netsplit_scenario::runner::{Run, run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{assert_verdicts_pass, verdict};

const VERDICTS: [&str; 3] = ["all-or-compensated", "money-conserved", "nothing-stuck"];

/// Runs transfers from A to B at `rate`, with constant delays.
fn run_transfers(rate: &str, changes: &[(&str, Value)]) -> Run {
    let participant = json!({ "kind": "participant", "accounts": 3, "balance": 10_000, "work": "3ms", "fsync": "2ms" });
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "6s", "cool_down": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "transfer": {
                "kind": "orchestrator", "steps": [{ "debit": "a" }, { "credit": "b" }],
                "attempts": 3, "timeout": "50ms", "longest": "200ms", "fsync": "2ms"
            },
            "a": participant, "b": participant
        },
        "calls": { "users->transfer": { "timeout": "3s" } },
        "network": { "latency": "1ms" },
        "workload": { "users": {
            "loop": "open", "to": "transfer", "rate": rate, "arrivals": "constant", "mix": { "reads": "0%", "keys": 3 }
        } }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    run(&document, 1).unwrap()
}

fn sagas_of(run: &Run) -> Vec<Saga> {
    sagas(&run.plan, &run.recording, Instant::NEVER)
}

#[test]
fn a_hundred_dollars_go_from_a_to_b() {
    let run = run_transfers("2/s", &[]);
    assert_verdicts_pass(&run, "quiet");
    let finished_sagas = sagas_of(&run);
    let request_count = run.recording.operations.len() as u64;
    assert_eq!(finished_sagas.len() as u64, request_count - run.recording.in_flight);
    for saga in &finished_sagas {
        let amounts: Vec<_> = saga.steps.iter().map(|step| step.moved).collect();
        assert_eq!(amounts, [-100, 100]);
        let duration = saga.progress - saga.begun;
        // Each of the two commands costs two messages, its work, an fsync, and an fsync of the saga log.
        assert_eq!(duration.0, 2 * (1 + 3 + 2 + 1 + 2) * 1_000_000);
    }
}

#[test]
fn parallel_steps_take_as_long_as_one_step() {
    for rejection_rate in ["0%", "100%"] {
        let changes =
            [("nodes.transfer.at_once", json!(true)), ("nodes.b.refuse", json!(rejection_rate))];
        let run = run_transfers("2/s", &changes);
        assert_verdicts_pass(&run, rejection_rate);
        for saga in sagas_of(&run) {
            let duration = saga.progress - saga.begun;
            // A command costs two messages, its work, an fsync, and an fsync of the saga log. Compensation costs the same again.
            let rounds = if rejection_rate == "0%" { 1 } else { 2 };
            assert_eq!(duration.0, rounds * (1 + 3 + 2 + 1 + 2) * 1_000_000);
        }
    }
}

#[test]
fn a_booking_saga_without_money_is_all_or_nothing() {
    let steps = json!([{ "action": "a" }, { "action": "b" }, { "action": "a" }]);
    for (rejection_rate, outcome) in [("0%", Outcome::Success), ("100%", Outcome::Compensated)] {
        let changes =
            [("nodes.transfer.steps", steps.clone()), ("nodes.b.refuse", json!(rejection_rate))];
        let run = run_transfers("2/s", &changes);
        assert_verdicts_pass(&run, rejection_rate);
        let outcomes = run.recording.operations.iter().filter_map(|request| request.outcome);
        assert!(outcomes.clone().all(|actual| actual == outcome) && outcomes.count() > 5);
        let mut steps = sagas_of(&run).into_iter().flat_map(|saga| saga.steps);
        assert!(steps.all(|step| step.moved == 0));
    }
}

#[test]
fn a_saga_that_times_out_compensates() {
    let slowdown =
        json!([{ "fault": "slow", "at": "3s", "lasts": "2s", "target": "b", "factor": 100 }]);
    for (limit, outcome) in
        [(json!(null), Outcome::Success), (json!("200ms"), Outcome::Compensated)]
    {
        let changes = [
            ("faults", slowdown.clone()),
            ("nodes.transfer.timeout", json!("1s")),
            ("nodes.transfer.longest", json!("1s")),
            ("nodes.transfer.limit", limit.clone()),
        ];
        let run = run_transfers("1/s", &changes);
        assert_verdicts_pass(&run, "slow");
        let operations = run.recording.operations.iter();
        let affected_requests =
            operations.filter(|request| (3.1..4.5).contains(&request.arrived.as_secs()));
        let outcomes: Vec<_> = affected_requests.filter_map(|request| request.outcome).collect();
        assert_ne!(outcomes, [] as [netsplit_engine::vocabulary::Outcome; 0]);
        assert!(outcomes.iter().all(|actual| *actual == outcome), "{limit}: {outcomes:?}");
    }
}

#[test]
fn guarantees_hold_for_a_crash_of_any_node_at_any_time() {
    for rejection_rate in ["0%", "100%"] {
        for target in ["transfer", "a", "b"] {
            // The only saga begins at 1 s and takes less than 30 ms.
            for crash_ms in 995..1030 {
                let crash = json!([{ "fault": "crash", "at": format!("{crash_ms}.3ms"), "lasts": "120ms", "target": target }]);
                let changes = [("nodes.b.refuse", json!(rejection_rate)), ("faults", crash)];
                let run = run_transfers("1/s", &changes);
                let case = format!("{target} crashes at {crash_ms} ms, B refuses {rejection_rate}");
                assert_verdicts_pass(&run, &case);
                let all_sagas = sagas_of(&run);
                assert!(
                    all_sagas.iter().all(|saga| saga.outcome().is_some()),
                    "{case}: {all_sagas:?}"
                );
            }
        }
    }
}

#[test]
fn a_retried_request_starts_only_one_saga() {
    let retry = json!({ "timeout": "40ms", "retry": { "attempts": 20, "backoff": "exponential", "base": "20ms", "cap": "200ms" } });
    let faults = json!([
        { "fault": "crash", "at": "1s", "lasts": "1s", "target": "transfer" },
        { "fault": "pause", "at": "3s", "lasts": "300ms", "target": "b" }
    ]);
    let run = run_transfers("20/s", &[("calls.users->transfer", retry), ("faults", faults)]);
    assert_verdicts_pass(&run, "repeated");
    let route_summaries = &run.summary.routes;
    let transfer_route = route_summaries.iter().find(|route| route.route == "users->transfer");
    assert!(transfer_route.unwrap().attempts > transfer_route.unwrap().originals + 20);
    let all_sagas = sagas_of(&run);
    let requests = &run.recording.operations;
    assert!(all_sagas.len() <= requests.len());
    for saga in all_sagas {
        let amounts: Vec<_> = saga.steps.iter().map(|step| step.moved.abs()).collect();
        assert!(amounts.iter().all(|amount| *amount <= 100), "{amounts:?}");
        let client_outcome = requests[saga.request() as usize].outcome;
        if client_outcome == Some(Outcome::Success) {
            assert_eq!(saga.outcome(), Some(saga::SagaOutcome::Completed));
        }
    }
}

#[test]
fn a_debit_with_insufficient_funds_is_rejected() {
    let run = run_transfers("10/s", &[("nodes.a.balance", json!(200))]);
    assert_verdicts_pass(&run, "no cover");
    let completed_count = sagas_of(&run)
        .iter()
        .filter(|saga| saga.outcome() == Some(saga::SagaOutcome::Completed))
        .count();
    assert_eq!(completed_count, 6, "two from each of three accounts");
    let requests = run.recording.operations.iter();
    let compensated = requests.filter(|operation| operation.outcome == Some(Outcome::Compensated));
    assert!(compensated.count() > 40);
}

#[test]
fn a_dead_participant_blocks_a_saga_and_giving_up_loses_money() {
    let crash = json!([{ "fault": "crash", "at": "1s", "target": "b" }]);
    let blocked_run = run_transfers("10/s", &[("faults", crash.clone())]);
    let results = VERDICTS.map(|id| verdict(&blocked_run, id).holds);
    assert_eq!(results, [CheckOutcome::Undecided, CheckOutcome::Undecided, CheckOutcome::No]);
    let compensation_limit = ("nodes.transfer.compensations", json!(2));
    let abandoned_run = run_transfers("10/s", &[("faults", crash), compensation_limit]);
    let results = VERDICTS.map(|id| verdict(&abandoned_run, id).holds);
    assert_eq!(results, [CheckOutcome::No, CheckOutcome::No, CheckOutcome::No]);
    let verdicts = abandoned_run.summary.verdicts.iter();
    let saga_verdicts = verdicts.filter(|verdict| VERDICTS.contains(&verdict.id.as_str()));
    for evidence in saga_verdicts.map(|verdict| verdict.evidence.as_ref().unwrap()) {
        assert_eq!(evidence.processes.len(), 2, "{}", evidence.says);
        assert!(evidence.at > 1.0);
    }
}

#[test]
fn a_read_returns_the_number_of_sagas_in_flight() {
    let mix = ("workload.users.mix.reads", json!("50%"));
    let pause = json!([{ "fault": "pause", "at": "1s", "target": "b" }]);
    let run = run_transfers("20/s", &[mix, ("faults", pause)]);
    let reads = run.recording.operations.iter();
    let reads = reads.filter(|operation| operation.value > 0 && operation.is_success());
    let responses: Vec<_> = reads
        .filter(|operation| operation.kind == Verb::Read)
        .map(|operation| operation.value)
        .collect();
    assert!(responses.len() > 20 && responses.is_sorted(), "{responses:?}");
}

#[test]
fn state_tables_show_each_step() {
    let crash = json!([{ "fault": "crash", "at": "1s", "target": "b" }]);
    let run = run_transfers("2/s", &[("faults", crash)]);
    let node_index = |name: &str| {
        let mut nodes = run.plan.shape.topology.nodes.iter();
        nodes.position(|node| node.name == name).unwrap() as u32
    };
    let replay = Replay::new(Arc::clone(&run.plan), Arc::clone(&run.recording));
    let state_tables = replay.state_tables(Instant(3_100_000_000), node_index("transfer"));
    let rows = &state_tables[0].rows;
    assert!(rows.len() <= 10);
    let cell_texts =
        |row: usize| -> Vec<_> { rows[row].cells.iter().map(|cell| &*cell.text).collect() };
    assert_eq!(cell_texts(0), ["A", "\u{2026}", "compensating"]);
    assert_eq!(cell_texts(rows.len() - 1), ["A", "A", "completed"]);
    assert_eq!(
        replay.state_tables(Instant(3_100_000_000), node_index("a")),
        [] as [netsplit_base::panel::StateTable; 0]
    );
}
