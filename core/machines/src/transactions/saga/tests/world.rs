//! Simulates an orchestrator, participants, their disks and a network, with message loss, duplication, reordering and crashes.

use netsplit_base::random::{Draw, DrawKey, Entity, Purpose, Rng, Seed};
use netsplit_base::time::{Instant, Span};

use super::*;
use std::collections::BTreeMap;

/// The orchestrator's process number. The participants have the lower numbers.
pub(super) const ORCHESTRATOR: u32 = 3;
/// The opening balance of each participant's only account, whose ID equals the participant's number.
const OPENING_BALANCE: i64 = 1_000;

#[derive(Clone, Debug)]
enum Event {
    Ask(u32),
    Order { to: u32, order: SagaCommand<Command> },
    Arrive { to: u32, order: SagaCommand<Command> },
    Report(CommandReply),
    Hear(CommandReply),
    Written(Entry),
    Logged(Record<Command>),
    Timer(u64),
    SagaReply(u32, SagaOutcome),
}

/// An event, with the process and incarnation that it belongs to, if any.
type ScheduledEvent = (Option<(u32, u32)>, Event);

/// Rates of faults.
#[derive(Clone, Copy, Default)]
pub(super) struct FaultRates {
    /// The probability that a message is lost, and also that it is duplicated.
    pub(super) loss_and_duplication: f64,
    /// The probability that a process crashes and restarts after an event.
    pub(super) crashes: f64,
}

pub(super) struct World {
    rng: Rng,
    draws: u64,
    now: Instant,
    fault_rates: FaultRates,
    settings: SagaSettings,
    sagas: Vec<Arc<[Step<Command>]>>,
    orchestrator: Orchestrator<Command, u32>,
    orchestrator_log: Vec<Record<Command>>,
    participants: Vec<Participant>,
    participant_logs: Vec<Vec<Entry>>,
    incarnations: [u32; 4],
    /// For each saga, the ID of the event that represents its current timer.
    timer_event_ids: BTreeMap<u64, u64>,
    /// Pending events, ordered by time and then by event ID.
    events: BTreeMap<(Instant, u64), ScheduledEvent>,
    outcomes: BTreeMap<u32, SagaOutcome>,
    pub(super) event_count: u64,
}

impl World {
    pub(super) fn new(
        sagas: Vec<Arc<[Step<Command>]>>,
        settings: SagaSettings,
        fault_rates: FaultRates,
        seed: u64,
    ) -> Self {
        let mut world = Self {
            rng: Rng::new(Seed(seed)),
            draws: 0,
            now: Instant::ZERO,
            fault_rates,
            settings,
            orchestrator: Orchestrator::recover(settings, &[], &mut Vec::new()),
            orchestrator_log: Vec::new(),
            participants: (0..ORCHESTRATOR)
                .map(|account| Participant::recover(&[(account, OPENING_BALANCE)], &[]))
                .collect(),
            participant_logs: vec![Vec::new(); ORCHESTRATOR as usize],
            incarnations: [0; 4],
            timer_event_ids: BTreeMap::new(),
            events: BTreeMap::new(),
            outcomes: BTreeMap::new(),
            event_count: 0,
            sagas,
        };
        (0..world.sagas.len() as u32)
            .for_each(|saga| world.schedule(Span::from_millis(1), None, Event::Ask(saga)));
        world
    }

    /// Runs to the end, crashing the given process after each given event, then checks the invariants.
    pub(super) fn run(&mut self, crashes: &[(u64, u32)]) {
        while let Some(((event_time, event_id), (owner, event))) = self.events.pop_first() {
            self.now = event_time;
            if owner.is_some_and(|(process, incarnation)| {
                self.incarnations[process as usize] != incarnation
            }) {
                continue;
            }
            self.event_count += 1;
            assert!(self.event_count < 100_000, "it never ends");
            self.handle_event(event_id, event);
            for (event_count, process) in crashes {
                if *event_count == self.event_count {
                    self.crash(*process);
                }
            }
            let crash_draw = self.draw();
            if self.event_count < 2_000 && crash_draw.chance(self.fault_rates.crashes) {
                self.crash((crash_draw.second() * 4.0) as u32);
            }
        }
        self.check_invariants();
    }

    fn draw(&mut self) -> Draw {
        self.draws += 1;
        let key = DrawKey::ordinal(self.draws);
        self.rng.draw(Entity::named("world"), Purpose::Latency, key)
    }

    fn schedule(&mut self, delay: Span, owner: Option<u32>, event: Event) {
        self.draws += 1;
        let owner = owner.map(|process| (process, self.incarnations[process as usize]));
        self.events.insert((self.now + delay, self.draws), (owner, event));
    }

    fn transmit(&mut self, event: &Event) {
        let fault_draw = self.draw();
        let delivery_count =
            1 + u32::from(fault_draw.second() < self.fault_rates.loss_and_duplication)
                - u32::from(fault_draw.chance(self.fault_rates.loss_and_duplication));
        for _ in 0..delivery_count {
            let delay_ms = if self.fault_rates.loss_and_duplication > 0.0 {
                let draw = self.draw();
                draw.uniform() * draw.uniform() * draw.second() * 9_000.0
            } else {
                1.0
            };
            self.schedule(Span::from_millis(1).scaled(delay_ms), None, event.clone());
        }
    }

    fn handle_event(&mut self, event_id: u64, event: Event) {
        match event {
            Event::Ask(saga) => self.send_request(saga),
            Event::Order { to, order } => self.transmit(&Event::Arrive { to, order }),
            Event::Arrive { to, order } => self.deliver_command(to, order),
            Event::Report(report) => self.transmit(&Event::Hear(report)),
            Event::Hear(report) => self.step_orchestrator(Input::Received(report)),
            Event::Written(entry) => {
                let owner = entry.account as usize % self.participant_logs.len();
                self.participant_logs[owner].push(entry);
            }
            Event::Logged(record) => self.orchestrator_log.push(record),
            Event::Timer(saga) if self.timer_event_ids.get(&saga) == Some(&event_id) => {
                self.step_orchestrator(Input::TimedOut(saga));
            }
            Event::Timer(_) => {}
            Event::SagaReply(saga, outcome) => {
                let previous_outcome = self.outcomes.insert(saga, outcome);
                assert!(previous_outcome.is_none_or(|previous| previous == outcome), "two answers");
            }
        }
    }

    /// Sends a client request and schedules its retry, unless the request has been answered.
    fn send_request(&mut self, request: u32) {
        if !self.outcomes.contains_key(&request) {
            let saga = u64::from(request);
            let steps = Arc::clone(&self.sagas[request as usize]);
            self.step_orchestrator(Input::Begin { request, saga, steps });
            self.schedule(Span::from_millis(10_000), None, Event::Ask(request));
        }
    }

    fn step_orchestrator(&mut self, input: Input<Command, u32>) {
        let mut out = Vec::new();
        self.orchestrator.step(input, &mut out);
        self.execute_outputs(out);
    }

    fn execute_outputs(&mut self, out: Vec<Output<Command, u32>>) {
        let owner = Some(ORCHESTRATOR);
        let mut wait = Span::ZERO;
        for output in out {
            match output {
                Output::Send { to, message: order } => {
                    self.schedule(wait, owner, Event::Order { to, order });
                }
                Output::Persist(record) => {
                    wait = Span::from_millis(2);
                    self.schedule(wait, owner, Event::Logged(record));
                }
                Output::SetTimer { timer, min, max } => {
                    let timer_delay = min + (max - min).scaled(self.draw().uniform());
                    self.schedule(timer_delay, owner, Event::Timer(timer));
                    self.timer_event_ids.insert(timer, self.draws);
                }
                Output::CancelTimer(timer) => {
                    self.timer_event_ids.remove(&timer);
                }
                Output::Reply { request, answer } => match answer {
                    SagaReply::Ended(outcome) => {
                        self.schedule(wait, owner, Event::SagaReply(request, outcome));
                    }
                    SagaReply::GivenUp => panic!("compensations have no limit here"),
                },
            }
        }
    }

    fn deliver_command(&mut self, to: u32, order: SagaCommand<Command>) {
        let mut out = Vec::new();
        self.participants[to as usize].step(ORCHESTRATOR, order, true, &mut out);
        let mut wait = Span::ZERO;
        for output in out {
            match output {
                ParticipantOutput::Persist(entry) => {
                    wait = Span::from_millis(2);
                    self.schedule(wait, Some(to), Event::Written(entry));
                }
                ParticipantOutput::Send { message, .. } => {
                    self.schedule(wait, Some(to), Event::Report(message));
                }
                ParticipantOutput::SetTimer { .. }
                | ParticipantOutput::CancelTimer(())
                | ParticipantOutput::Reply { .. } => panic!("a participant only answers"),
            }
        }
    }

    /// Discards a process's volatile state, and restarts the process immediately.
    fn crash(&mut self, process: u32) {
        self.incarnations[process as usize] += 1;
        if process == ORCHESTRATOR {
            let mut out = Vec::new();
            self.orchestrator =
                Orchestrator::recover(self.settings, &self.orchestrator_log, &mut out);
            self.execute_outputs(out);
        } else {
            let log = &self.participant_logs[process as usize];
            self.participants[process as usize] =
                Participant::recover(&[(process, OPENING_BALANCE)], log);
        }
    }

    pub(super) fn outcome(&self, saga: u32) -> SagaOutcome {
        self.outcomes[&saga]
    }

    /// Checks that nothing is stuck, every saga is atomic, and money is conserved.
    fn check_invariants(&self) {
        let total: i64 = self.participants.iter().map(Participant::total).sum();
        assert_eq!(total, OPENING_BALANCE * i64::from(ORCHESTRATOR), "money is conserved");
        for (id, phase) in self.orchestrator.phases() {
            let outcome = self.outcomes[&(id as u32)];
            assert_eq!(phase, Phase::Ended(outcome), "saga {id} is over, as its client was told");
            let steps = (0..).zip(self.sagas[id as usize].iter());
            let effect = |(step, definition): (u32, &Step<Command>)| {
                self.participants[definition.participant as usize]
                    .effect(IdempotencyKey { saga: id, step })
            };
            let effects: Vec<_> = steps.map(effect).collect();
            assert!(outcome.agrees_with(effects.clone()), "saga {id}: {outcome:?}, {effects:?}");
        }
        assert_eq!(self.outcomes.len(), self.sagas.len(), "every client was told");
    }
}
