//! The process of a participant: orders in, work, disk, reports out.

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;
use netsplit_machines::transactions::saga::{
    Command, Entry, Order, Participant, ParticipantOutput, Report,
};

use super::commands::{InService, Sender, accepts};
use super::settings::ParticipantSettings;
use super::waiting::{Waiting, next_output, part};
use crate::driver::{Driver, MachineSettings, Runtime, TaskId, TimerKey, begin_sync};
use crate::kernel::Disk;
use crate::letters::Letter;
use crate::packet::{Packet, Request};
use crate::vocabulary::{MessageKind, Observed, Outcome, ReportName, SagaChange};

/// A participant, its disk, and the orders that it works on.
pub(super) struct ParticipantDriver {
    settings: ParticipantSettings,
    machine: Participant,
    disk: Disk<Entry, Waiting<ParticipantOutput>>,
    /// Sum of all accounts, in dollars.
    total: i64,
    working: InService<(Sender, Order<Command>)>,
}

impl ParticipantDriver {
    pub(super) fn new(settings: ParticipantSettings) -> Self {
        Self {
            settings,
            machine: Participant::default(),
            disk: Disk::default(),
            total: 0,
            working: InService::default(),
        }
    }

    fn step(&mut self, from: Sender, order: Order<Command>, run: &mut dyn Runtime) {
        let key = order.key();
        let willing = accepts(key.saga, key.step, self.settings.refuse, run);
        let before = self.machine.effect(key);
        let mut doing = Vec::new();
        self.machine
            .step(from.address(), order, willing, &mut doing);
        let entry = doing.iter().find_map(|output| match output {
            Output::Persist(entry) => Some(*entry),
            Output::Send { .. }
            | Output::SetTimer { .. }
            | Output::CancelTimer(())
            | Output::Reply { .. } => None,
        });
        self.total += entry.map_or(0, |entry| entry.change);
        // Whatever moves money is news: the verdicts must not take it on trust that a repeated order moves none.
        let mut news = entry
            .filter(|entry| before != Some(entry.effect) || entry.change != 0)
            .map(|entry| Observed::Saga {
                saga: key.saga,
                change: SagaChange::Step {
                    step: key.step,
                    effect: entry.effect,
                    change: entry.change as i32,
                },
            });
        for output in part(&mut self.disk, doing, |_| news.take()) {
            perform(&output, run);
        }
        begin_sync(&mut self.disk, run);
        self.report(run);
    }

    fn report(&self, run: &mut dyn Runtime) {
        run.report(&[(ReportName::Balance, self.total.cast_unsigned())]);
    }
}

/// Sends a report.
fn perform(output: &ParticipantOutput, run: &mut dyn Runtime) {
    if let Output::Send { to, message } = *output {
        let kind = match message {
            Report::Acted(_) => MessageKind::Acted,
            Report::Refused(_) => MessageKind::Refused,
            Report::Compensated(_) => MessageKind::Compensated,
        };
        Sender::at(to).reply(message.key().saga, kind, message, run);
    }
}

impl Driver for ParticipantDriver {
    /// Its accounts are as they were opened, and then as the log says.
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        self.machine = Participant::recover(&self.settings.opened(), self.disk.durable());
        self.total = self.machine.total();
        self.report(run);
    }

    /// It takes orders, not requests.
    fn act(&mut self, task: TaskId, _: &Request, run: &mut dyn Runtime) {
        run.reply(task, Outcome::Error, 0);
    }

    /// An order: it works on it.
    fn receive(&mut self, process: u32, packet: &Packet, letter: Letter, run: &mut dyn Runtime) {
        if let Some(order) = run.letters().open::<Order<Command>>(letter)
            && let Some(from) = Sender::of(process, packet, run)
        {
            self.working
                .start((from, order), packet, &self.settings.work, run);
        }
    }

    /// The work on an order is done: the machine acts on it. One that was lost in a crash is not there any more.
    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if let Some((from, order)) = self.working.finish(key.setting, run) {
            self.step(from, order, run);
        }
    }

    /// The effects that waited for the disk take place.
    fn synced(&mut self, run: &mut dyn Runtime) {
        self.disk.end_sync();
        while let Some(output) = next_output(&mut self.disk, run) {
            perform(&output, run);
        }
        begin_sync(&mut self.disk, run);
    }

    /// The orders that it worked on are gone; its disk keeps what it has.
    fn crash(&mut self, run: &mut dyn Runtime) {
        self.disk.crash();
        self.working.crash(run);
    }

    fn lose_disk(&mut self) {
        self.disk = Disk::default();
    }

    fn records(&self) -> u64 {
        self.disk.records()
    }

    fn leads(&self) -> Option<u64> {
        Some(0)
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.as_any().downcast_ref::<ParticipantSettings>() {
            self.settings = settings.clone();
        }
    }

    fn under_way(&self) -> Vec<Instant> {
        self.working.arrivals()
    }
}
