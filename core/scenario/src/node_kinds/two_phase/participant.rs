//! The driver of a 2PC participant: it executes and logs commands, replies, and exchanges messages with its peers.

use std::collections::VecDeque;

use netsplit_base::collections::SortedSet;
use netsplit_base::machine::Output;
use netsplit_base::time::Instant;
use netsplit_engine::driver::operation_keys::with_random_key;
use netsplit_engine::driver::{Driver, MachineSettings, OutboundCall, Runtime, TaskId, TimerKey};
use netsplit_engine::kernel::Disk;
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::protocols::saga::commands::{InService, Sender, accepts};
use netsplit_engine::protocols::saga::keyed_timers::KeyedTimers;
use netsplit_engine::protocols::saga::stored::{AGAIN, Completed, StoredLog};
use netsplit_engine::protocols::saga::waiting::{DeferredEffect, next_output, split_outputs};
use netsplit_engine::vocabulary::{MessageKind, Outcome, ReportName, Verb, written_by};
use netsplit_machines::transactions::saga::Command;
use netsplit_machines::transactions::two_phase::{
    BranchId, BranchRecord, CoordinatorRequest, Decision, Participant, ParticipantInput,
    ParticipantMessage, ParticipantOutput, PeerMessage, TerminationMessage,
};

use super::branch::{loss_observation, state_observation};
use super::settings::ParticipantSettings;

/// The stage in the random key of a call to the participant's service. A log record has its branch's state as its stage.
const SERVICE_CALL_STAGE: u8 = u8::MAX;

/// The timer number for inquiries about branches in doubt. Timer 0 ends a service time.
const INQUIRY_TIMER: u32 = 1;

/// A participant, its disk, and its commands in progress.
#[derive(Clone)]
pub(super) struct ParticipantDriver {
    settings: ParticipantSettings,
    machine: Participant,
    disk: Disk<BranchRecord, DeferredEffect<ParticipantOutput>>,
    /// The participant's log, if a remote store holds it.
    remote_log: Option<StoredLog>,
    /// True while recovery reads the log from the remote store.
    is_reading: bool,
    /// The inquiry timers of the branches in doubt.
    inquiry_timers: KeyedTimers<BranchId>,
    commands_in_progress: InService<(Sender, CoordinatorRequest<Command>)>,
    /// Messages between two branches of a transaction at this participant.
    loopback: VecDeque<PeerMessage>,
}

/// Returns the records that a remote store has kept. Reports each branch that lost a record, followed by the branch's remaining states.
fn surviving_records(
    (kept_records, lost_records): (Vec<BranchRecord>, Vec<BranchRecord>),
    run: &mut dyn Runtime,
) -> Vec<BranchRecord> {
    let damaged_branches: SortedSet<_> =
        lost_records.iter().map(|record| record.branch.key).collect();
    for branch in &damaged_branches {
        run.observe(loss_observation(*branch));
    }
    for record in kept_records.iter().filter(|record| damaged_branches.contains(&record.branch.key))
    {
        run.observe(state_observation(record.branch.key, record.turn));
    }
    kept_records
}

impl ParticipantDriver {
    pub(super) fn new(settings: ParticipantSettings) -> Self {
        Self {
            remote_log: settings.store_route.map(StoredLog::new),
            is_reading: false,
            settings,
            machine: Participant::default(),
            disk: Disk::default(),
            inquiry_timers: KeyedTimers::new(INQUIRY_TIMER),
            commands_in_progress: InService::default(),
            loopback: VecDeque::new(),
        }
    }

    /// Rebuilds the accounts from the log, and locks the prepared branches again.
    fn replay_log(&mut self, run: &mut dyn Runtime) {
        let opening_balances = self.settings.base.opened();
        let mut outputs = Vec::new();
        let log = self.disk.durable();
        let remote_records = self
            .remote_log
            .as_mut()
            .map(|remote_log| surviving_records(remote_log.returned(log), run));
        let log = remote_records.as_deref().unwrap_or(log);
        self.machine =
            Participant::recover(self.settings.timeouts, &opening_balances, log, &mut outputs);
        self.is_reading = false;
        self.execute_outputs(outputs, run);
        self.drain_loopback(run);
    }

    /// Starts making new records durable, unless a sync is in progress.
    fn start_sync(&mut self, run: &mut dyn Runtime) {
        if self.disk.begin_sync() {
            let record = &self.disk.fresh()[0];
            let branch = record.branch.key;
            let random_key =
                run.transaction_key(branch.transaction, branch.part, record.turn as u8);
            with_random_key(run, random_key, |run| match &mut self.remote_log {
                Some(remote_log) => remote_log.write(&self.disk, branch.transaction as u32, run),
                None => run.sync(),
            });
        }
    }

    /// Continues a command after its service time, by calling the participant's service if it has one.
    fn finish_work(&mut self, number: u32, run: &mut dyn Runtime) {
        match (self.settings.service_route, self.commands_in_progress.get(number)) {
            (Some(route), Some((_, CoordinatorRequest::Prepare { key, command, .. }))) => {
                let call = OutboundCall {
                    number,
                    route,
                    task: None,
                    writer: None,
                    verb: Verb::Write,
                    key: command.change().0,
                    value: written_by(key.transaction as u32),
                };
                let random_key = run.transaction_key(key.transaction, key.part, SERVICE_CALL_STAGE);
                with_random_key(run, random_key, |run| {
                    run.call(&call, Some(Payload::Value(call.value)));
                });
            }
            _ => self.vote(number, true, run),
        }
    }

    /// Votes on a command whose work has finished. A command that was lost in a crash gets no vote.
    fn vote(&mut self, number: u32, work_succeeded: bool, run: &mut dyn Runtime) {
        if let Some((from, command)) = self.commands_in_progress.finish(number, run) {
            self.handle_command(from, command, work_succeeded, run);
        }
    }

    fn handle_command(
        &mut self,
        from: Sender,
        order: CoordinatorRequest<Command>,
        work_succeeded: bool,
        run: &mut dyn Runtime,
    ) {
        let key = order.key();
        let can_commit =
            work_succeeded && accepts(key.transaction, key.part, self.settings.base.refuse, run);
        let from = from.address();
        let input = ParticipantInput::Received { from, order, willing: can_commit };
        self.step(input, run);
    }

    fn step(&mut self, input: ParticipantInput, run: &mut dyn Runtime) {
        let mut outputs = Vec::new();
        self.machine.configure(self.settings.timeouts);
        self.machine.step(input, &mut outputs);
        self.execute_outputs(outputs, run);
        self.drain_loopback(run);
    }

    fn drain_loopback(&mut self, run: &mut dyn Runtime) {
        while let Some(message) = self.loopback.pop_front() {
            let mut outputs = Vec::new();
            self.machine.step(ParticipantInput::Heard(message), &mut outputs);
            self.execute_outputs(outputs, run);
        }
    }

    fn execute_outputs(&mut self, outputs: Vec<ParticipantOutput>, run: &mut dyn Runtime) {
        let observation_of =
            |record: &BranchRecord| Some(state_observation(record.branch.key, record.turn));
        for output in split_outputs(&mut self.disk, outputs, observation_of) {
            self.execute_output(&output, run);
        }
        self.start_sync(run);
        run.report(&[
            (ReportName::Balance, self.machine.total().cast_unsigned()),
            (ReportName::InDoubt, self.machine.in_doubt().len() as u64),
        ]);
    }

    fn execute_output(&mut self, output: &ParticipantOutput, run: &mut dyn Runtime) {
        match *output {
            Output::Send { to, message } => match message {
                ParticipantMessage::Answer(answer) => {
                    self.settings.coordinators.send_response(Sender::at(to), answer, run);
                }
                ParticipantMessage::Peer(message) => self.send_to_peer(message, run),
            },
            Output::SetTimer { timer, min, max } => {
                let key = self.inquiry_timers.set(timer);
                run.set_timer(key, min, max);
            }
            Output::CancelTimer(key) => self.inquiry_timers.cancel(key),
            Output::Persist(_) | Output::Reply { .. } => {}
        }
    }

    fn send_to_peer(&mut self, message: PeerMessage, run: &mut dyn Runtime) {
        let coordinator = (message.key.transaction >> 32) as u16;
        let peers = self.settings.peer_addresses.get(&coordinator);
        let Some(address) = peers.and_then(|peers| peers.get(message.key.part as usize)) else {
            return;
        };
        let Some(address) = address else {
            return self.loopback.push_back(message);
        };
        let kind = match message.word {
            TerminationMessage::Follow { ready: true, .. } => MessageKind::PreCommit,
            TerminationMessage::Follow { ready: false, .. } => MessageKind::Prepare,
            TerminationMessage::Follows => MessageKind::Acknowledge,
            TerminationMessage::Decided(Decision::Committed) => MessageKind::Commit,
            TerminationMessage::Decided(Decision::Aborted) => MessageKind::Abort,
            TerminationMessage::Asks => MessageKind::Inquiry,
        };
        let payload = run.letters().post(message);
        run.converse(message.key.transaction, *address, kind, payload);
    }
}

impl Driver for ParticipantDriver {
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        self.is_reading = self.remote_log.as_mut().is_some_and(|remote_log| remote_log.read(run));
        if !self.is_reading {
            self.replay_log(run);
        }
    }

    /// Fails the request: a participant accepts only commands.
    fn act(&mut self, task: TaskId, _: &Request, run: &mut dyn Runtime) {
        run.reply(task, Outcome::Error, 0);
    }

    /// Handles a command or a peer message. Only a prepare takes service time.
    fn receive(
        &mut self,
        process: u32,
        packet: &Packet,
        payload: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        if self.is_reading {
            return run.letters().discard(payload);
        }
        if let Some(message) = run.letters().open::<PeerMessage>(payload) {
            return self.step(ParticipantInput::Heard(message), run);
        }
        let Some(command) = run.letters().open::<CoordinatorRequest<Command>>(payload) else {
            return;
        };
        let Some(from) = Sender::of(process, packet, run) else {
            return;
        };
        match command {
            CoordinatorRequest::Commit(_)
            | CoordinatorRequest::Abort(_)
            | CoordinatorRequest::PreCommit(_)
            | CoordinatorRequest::Inquire(_) => {
                self.handle_command(from, command, true, run);
            }
            CoordinatorRequest::Prepare { .. } => {
                let work = &self.settings.base.work;
                self.commands_in_progress.start((from, command), packet, work, run);
            }
        }
    }

    /// Handles an inquiry timer, a store retry or the end of a service time.
    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if key.timer == INQUIRY_TIMER {
            if let Some(key) = self.inquiry_timers.ran_out(key) {
                self.step(ParticipantInput::TimedOut(key), run);
            }
        } else if let (AGAIN, Some(remote_log)) = (key.timer, &mut self.remote_log) {
            remote_log.call_again(key.setting, run);
        } else {
            self.finish_work(key.setting, run);
        }
    }

    /// Handles the result of a call to the participant's service or store.
    fn called(&mut self, number: u32, outcome: Outcome, value: u32, run: &mut dyn Runtime) {
        if self.commands_in_progress.get(number).is_some() {
            return self.vote(number, outcome.is_success(), run);
        }
        let log = self.remote_log.as_mut();
        let retry_delay = self.settings.timeouts.timeout;
        match log
            .and_then(|remote_log| remote_log.called(number, (outcome, value), retry_delay, run))
        {
            Some(Completed::Write) => self.synced(run),
            Some(Completed::Reading) => self.replay_log(run),
            Some(_) | None => {}
        }
    }

    /// Executes the outputs that waited for the sync.
    fn synced(&mut self, run: &mut dyn Runtime) {
        self.disk.end_sync();
        while let Some(output) = next_output(&mut self.disk, run) {
            self.execute_output(&output, run);
        }
        self.start_sync(run);
        self.drain_loopback(run);
    }

    /// Drops the commands in progress and the unsynced records.
    fn crash(&mut self, run: &mut dyn Runtime) {
        self.disk.crash();
        self.remote_log.iter_mut().for_each(StoredLog::crash);
        self.loopback.clear();
        self.inquiry_timers.clear();
        self.commands_in_progress.crash(run);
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
        }
    }

    fn under_way(&self) -> Vec<Instant> {
        self.commands_in_progress.arrivals()
    }
}
