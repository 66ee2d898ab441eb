//! Atomicity of sagas under crashes, message loss and duplication.

use super::world::{FaultRates, ORCHESTRATOR, World};
use super::*;

/// Builds two debits and a credit at three participants, in sequence or in parallel. The step `rejected_step`, if any, will be rejected.
fn three_steps(rejected_step: Option<u32>, parallel: bool) -> Arc<[Step<Command>]> {
    let commands = [debit(0, 100), debit(1, 5), credit(2, 105)];
    let step = |(index, command): (u32, Command)| {
        // Debiting an account that does not exist forces a rejection. The account number modulo three still identifies the participant.
        let command = if rejected_step == Some(index) { debit(index + 3, 1) } else { command };
        Step { joined: parallel && index > 0, ..command.at(index) }
    };
    (0..).zip(commands).map(step).collect()
}

/// Crashes each process after each event, and combines that crash with a second crash of the orchestrator at every later point.
#[test]
fn sagas_stay_atomic_at_every_crash_point() {
    let cases =
        [None, Some(0), Some(1), Some(2)].map(|rejected| [(rejected, false), (rejected, true)]);
    for (rejected_step, parallel) in cases.concat() {
        let world = || {
            World::new(
                vec![three_steps(rejected_step, parallel)],
                SagaSettings::default(),
                FaultRates::default(),
                1,
            )
        };
        let mut fault_free = world();
        fault_free.run(&[]);
        let expected =
            if rejected_step.is_none() { SagaOutcome::Completed } else { SagaOutcome::Compensated };
        assert_eq!(fault_free.outcome(0), expected);
        assert!(fault_free.event_count > 10);
        for first_crash in 1..=fault_free.event_count {
            for process in 0..=ORCHESTRATOR {
                for second_crash in first_crash..=fault_free.event_count + 4 {
                    let mut world = world();
                    world.run(&[(first_crash, process), (second_crash, ORCHESTRATOR)]);
                    assert_eq!(
                        world.outcome(0),
                        expected,
                        "crashes after {first_crash} and {second_crash}"
                    );
                }
            }
        }
    }
}

#[test]
fn sagas_stay_atomic_under_loss_duplication_and_crashes() {
    let mut outcome_counts = [0, 0];
    for seed in 0..150 {
        let rejected_step = |number: usize| [None, Some(2), None, Some(1)][number % 4];
        let sagas = (0..8).map(|number| three_steps(rejected_step(number), number > 3));
        let undo = UndoPolicy { waits_for_steps: seed % 2 == 0, ..UndoPolicy::default() };
        let settings = SagaSettings { attempts: 2, undo, ..SagaSettings::default() };
        let fault_rates = FaultRates { loss_and_duplication: 0.2, crashes: 0.02 };
        let mut world = World::new(sagas.collect(), settings, fault_rates, seed);
        world.run(&[]);
        (0..8).for_each(|saga| outcome_counts[world.outcome(saga) as usize] += 1);
    }
    assert!(outcome_counts.iter().all(|count| *count > 100), "{outcome_counts:?}");
}
