//! The driver of a saga participant: it executes a command, logs the result and replies.

use netsplit_base::machine::Output;
use netsplit_base::time::{Instant, Span};
use netsplit_machines::transactions::saga::{
    Command, CommandReply, Effect, Entry, Participant, ParticipantOutput, SagaCommand,
};

use super::commands::{InService, Sender, accepts};
use super::settings::ParticipantSettings;
use super::stored::{AGAIN, Completed, StoredLog};
use super::waiting::{DeferredEffect, next_output, split_outputs};
use crate::driver::operation_keys::with_random_key;
use crate::driver::{Driver, MachineSettings, Runtime, TaskId, TimerKey};
use crate::kernel::Disk;
use crate::packet::{Packet, Request};
use crate::payload_store::PayloadHandle;
use crate::vocabulary::{MessageKind, Observed, Outcome, ReportName, SagaChange};

/// The driver of one saga participant process, with its disk and in-progress commands.
#[derive(Clone)]
pub(super) struct ParticipantDriver {
    settings: ParticipantSettings,
    machine: Participant,
    disk: Disk<Entry, DeferredEffect<ParticipantOutput>>,
    /// The log in a remote store, if one is configured, and the retry delay for calls to that store.
    remote_log: Option<(StoredLog, Span)>,
    /// True while recovery reads the log from the remote store.
    is_recovering: bool,
    /// The total balance of the participant's bank accounts, in dollars.
    total_balance: i64,
    in_service: InService<(Sender, SagaCommand<Command>)>,
}

impl ParticipantDriver {
    pub(super) fn new(settings: ParticipantSettings) -> Self {
        Self {
            remote_log: settings.remote_log.map(|log| (StoredLog::new(log.route), log.retry_delay)),
            settings,
            machine: Participant::default(),
            disk: Disk::default(),
            is_recovering: false,
            total_balance: 0,
            in_service: InService::default(),
        }
    }

    fn execute_command(
        &mut self,
        from: Sender,
        command: SagaCommand<Command>,
        run: &mut dyn Runtime,
    ) {
        debug_assert!(!self.is_recovering, "a command runs before the log is replayed");
        let key = command.key();
        let is_accepted = accepts(key.saga, key.step, self.settings.refuse, run);
        let previous_effect = self.machine.effect(key);
        let mut outputs = Vec::new();
        self.machine.step(from.address(), command, is_accepted, &mut outputs);
        let entry = outputs.iter().find_map(|output| match output {
            Output::Persist(entry) => Some(*entry),
            Output::Send { .. }
            | Output::SetTimer { .. }
            | Output::CancelTimer(())
            | Output::Reply { .. } => None,
        });
        self.total_balance += entry.map_or(0, |entry| entry.change);
        // Record every balance change, so that the verdicts can check that a duplicate command changes nothing.
        let mut observation = entry
            .filter(|entry| previous_effect != Some(entry.effect) || entry.change != 0)
            .map(to_observation);
        for output in split_outputs(&mut self.disk, outputs, |_| observation.take()) {
            send_report(&output, run);
        }
        self.start_sync(run);
        self.report_balance(run);
    }

    /// Starts making the new records durable, unless a sync is in progress.
    fn start_sync(&mut self, run: &mut dyn Runtime) {
        if self.disk.begin_sync() {
            let Entry { key, effect, .. } = self.disk.fresh()[0];
            let random_key = run.transaction_key(key.saga, key.step, effect as u8);
            with_random_key(run, random_key, |run| match &mut self.remote_log {
                Some((log, _)) => log.write(&self.disk, key.saga as u32, run),
                None => run.sync(),
            });
        }
    }

    /// Rebuilds the account balances from the log. If the remote store has lost an entry, its change is recorded as reverted.
    fn replay(&mut self, run: &mut dyn Runtime) {
        let durable_entries = self.disk.durable();
        let store_entries = self.remote_log.as_mut().map(|(log, _)| log.returned(durable_entries));
        let (kept_entries, lost_entries) =
            store_entries.as_ref().map_or((durable_entries, &[][..]), |(kept, lost)| (kept, lost));
        self.machine = Participant::recover(&self.settings.opened(), kept_entries);
        for entry in lost_entries {
            run.observe(to_observation(Entry {
                effect: self.machine.effect(entry.key).unwrap_or(Effect::Refused),
                change: -entry.change,
                ..*entry
            }));
        }
        (self.total_balance, self.is_recovering) = (self.machine.total(), false);
        self.report_balance(run);
    }

    fn report_balance(&self, run: &mut dyn Runtime) {
        run.report(&[(ReportName::Balance, self.total_balance.cast_unsigned())]);
    }
}

fn to_observation(entry: Entry) -> Observed {
    Observed::Saga {
        saga: entry.key.saga,
        change: SagaChange::Step {
            step: entry.key.step,
            effect: entry.effect,
            change: entry.change as i32,
        },
    }
}

/// Reports a command's result to the orchestrator.
fn send_report(output: &ParticipantOutput, run: &mut dyn Runtime) {
    if let Output::Send { to, message } = *output {
        let kind = match message {
            CommandReply::Acted(_) => MessageKind::Acted,
            CommandReply::Refused(_) => MessageKind::Refused,
            CommandReply::Compensated(_) => MessageKind::Compensated,
        };
        Sender::at(to).reply(message.key().saga, kind, message, run);
    }
}

impl Driver for ParticipantDriver {
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        self.is_recovering = self.remote_log.as_mut().is_some_and(|(log, _)| log.read(run));
        if !self.is_recovering {
            self.replay(run);
        }
    }

    /// Fails the request: a participant accepts only commands.
    fn act(&mut self, task: TaskId, _: &Request, run: &mut dyn Runtime) {
        run.reply(task, Outcome::Error, 0);
    }

    /// Starts processing a command, which executes once its service time has elapsed.
    fn receive(
        &mut self,
        process: u32,
        packet: &Packet,
        letter: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        // During recovery a duplicate cannot be recognised, so commands are dropped. The orchestrator retries them.
        if let Some(command) = run.letters().open::<SagaCommand<Command>>(letter)
            && !self.is_recovering
            && let Some(from) = Sender::of(process, packet, run)
        {
            self.in_service.start((from, command), packet, &self.settings.work, run);
        }
    }

    /// Retries a store call, or executes a command after its service time unless a crash has dropped it.
    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if let (AGAIN, Some((log, _))) = (key.timer, &mut self.remote_log) {
            log.call_again(key.setting, run);
        } else if let Some((from, command)) = self.in_service.finish(key.setting, run) {
            self.execute_command(from, command, run);
        }
    }

    /// Handles the result of a log read or write at the remote store.
    fn called(&mut self, call_id: u32, outcome: Outcome, value: u32, run: &mut dyn Runtime) {
        let remote_log = self.remote_log.as_mut();
        match remote_log
            .and_then(|(log, retry_delay)| log.called(call_id, (outcome, value), *retry_delay, run))
        {
            Some(Completed::Write) => self.synced(run),
            Some(Completed::Reading) => self.replay(run),
            None => {}
        }
    }

    /// Executes the outputs that waited for the sync.
    fn synced(&mut self, run: &mut dyn Runtime) {
        self.disk.end_sync();
        while let Some(output) = next_output(&mut self.disk, run) {
            send_report(&output, run);
        }
        self.start_sync(run);
    }

    /// Drops the commands in progress and the unsynced records.
    fn crash(&mut self, run: &mut dyn Runtime) {
        self.disk.crash();
        if let Some((log, _)) = &mut self.remote_log {
            log.crash();
        }
        self.in_service.crash(run);
    }

    fn lose_disk(&mut self) {
        if self.remote_log.is_none() {
            self.disk = Disk::default();
        }
    }

    fn records(&self) -> u64 {
        self.disk.records()
    }

    fn leads(&self) -> Option<u64> {
        Some(0)
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<ParticipantSettings>() {
            self.settings = settings.clone();
            if let Some(((_, delay), log)) = self.remote_log.as_mut().zip(settings.remote_log) {
                *delay = log.retry_delay;
            }
        }
    }

    fn under_way(&self) -> Vec<Instant> {
        self.in_service.arrivals()
    }
}
