//! The undo rule, for every outcome of three steps, every order of their replies and every crash point.

use super::*;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Outcome {
    Done,
    Rejected,
    Unknown,
}

#[derive(Debug)]
struct Case {
    outcomes: [Outcome; 3],
    /// The steps in the order in which they reply, if several are running.
    order: [u32; 3],
    is_parallel: bool,
    undo: UndoPolicy,
    /// The number of replies after which the orchestrator restarts.
    crash_after: usize,
}

impl Case {
    fn settings(&self) -> SagaSettings {
        SagaSettings { undo: self.undo, ..SagaSettings::default() }
    }

    /// Runs the saga. Returns for each step whether it was started, whether it replied before the abort, and whether it was compensated.
    fn run(&self) -> [[bool; 3]; 3] {
        let step = |index| Step { joined: self.is_parallel && index > 0, ..debit(0, 1).at(index) };
        let mut orchestrator = Orchestrator::recover(self.settings(), &[], &mut Vec::new());
        let mut log = Vec::new();
        let mut out = Vec::new();
        let [mut started, mut replied, mut compensated] = [[false; 3]; 3];
        orchestrator.step(
            Input::Begin { request: 'a', saga: 7, steps: (0..3).map(step).collect() },
            &mut out,
        );
        for replies in 0.. {
            for output in std::mem::take(&mut out) {
                match output {
                    Output::Persist(record) => log.push(record),
                    Output::Send { to, message: SagaCommand::Act { .. } } => {
                        started[to as usize] = true;
                    }
                    Output::Send { to, .. } => compensated[to as usize] = true,
                    Output::SetTimer { .. } | Output::CancelTimer(_) | Output::Reply { .. } => {}
                }
            }
            if replies == self.crash_after {
                orchestrator = Orchestrator::recover(self.settings(), &log, &mut out);
            }
            let mut reports = self.order.iter().flat_map(|step| {
                [CommandReply::Acted(key(*step)), CommandReply::Compensated(key(*step))]
            });
            let Some(report) = reports.find(|report| orchestrator.awaits(*report)) else {
                break;
            };
            let key = report.key();
            replied[key.step as usize] |= report == CommandReply::Acted(key);
            match (report, self.outcomes[key.step as usize]) {
                (CommandReply::Acted(_), Outcome::Unknown) => orchestrator.fail_step(key, &mut out),
                (CommandReply::Acted(_), Outcome::Rejected) => {
                    orchestrator.step(Input::Received(CommandReply::Refused(key)), &mut out);
                }
                (other, _) => orchestrator.step(Input::Received(other), &mut out),
            }
        }
        assert!(matches!(orchestrator.state(7).phase, Some(Phase::Ended(_))), "{self:?}");
        [started, replied, compensated]
    }

    fn check(&self) {
        let [started, replied, compensated] = self.run();
        let aborts = self.outcomes != [Outcome::Done; 3];
        for step in 0..3 {
            assert!(replied[step] || !started[step] || !self.undo.waits_for_steps, "{self:?}");
            let expected = match if replied[step] { self.outcomes[step] } else { Outcome::Unknown }
            {
                Outcome::Done => aborts,
                Outcome::Rejected => false,
                Outcome::Unknown => started[step] && self.undo.compensates_unknown,
            };
            assert_eq!(compensated[step], expected, "step {step} of {self:?}");
        }
    }
}

#[test]
fn a_step_is_compensated_by_its_state_in_every_run() {
    let orders = [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]];
    for number in 0..27 {
        let outcome =
            |place: usize| [Outcome::Done, Outcome::Rejected, Outcome::Unknown][number / place % 3];
        for (order, choices) in
            orders.into_iter().flat_map(|order| (0..8).map(move |bits| (order, bits)))
        {
            let undo = UndoPolicy {
                waits_for_steps: choices & 1 == 1,
                compensates_unknown: choices & 2 == 2,
            };
            for crash_after in 0..7 {
                Case {
                    outcomes: [1, 3, 9].map(outcome),
                    order,
                    is_parallel: choices > 3,
                    undo,
                    crash_after,
                }
                .check();
            }
        }
    }
}

#[test]
fn a_late_rejection_ends_the_compensation_of_a_running_step() {
    let mut orchestrator = orchestrator();
    let steps = [debit(0, 1).at(0), Step { joined: true, ..debit(0, 1).at(1) }].into();
    step_orchestrator(&mut orchestrator, Input::Begin { request: 'a', saga: 7, steps });
    for step in [0, 1] {
        step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Refused(key(step))));
    }
    assert_eq!(orchestrator.state(7).phase, Some(Phase::Ended(SagaOutcome::Compensated)));
}
