//! The driver that replication protocols share.

use std::collections::VecDeque;
use std::ops::Range;

use netsplit_base::machine::Output;
use netsplit_base::random::RandomKey;
use netsplit_base::time::Instant;

use super::backlog::{Backlog, Incoming, JobResult};
use super::operation_keys::{RoundTrip, RoundTripKeys, request_key, with_random_key};
use super::{Driver, MachineSettings, Runtime, TaskId, TimerKey, begin_sync};
use crate::kernel::Disk;
use crate::packet::{Packet, Request};
use crate::payload_store::PayloadHandle;
use crate::vocabulary::{MessageKind, Outcome};

/// An output of the state machine of protocol `P`.
pub type Effect<P> = Output<
    <P as Protocol>::Message,
    <P as Protocol>::Record,
    <P as Protocol>::Timer,
    TaskId,
    <P as Protocol>::Reply,
>;

/// Adapts a replication or consensus state machine, so that [`Replica`] can run it.
pub trait Protocol: Clone + Send + Sync + 'static {
    /// Messages between replicas.
    type Message: Clone + Send + Sync + 'static;
    /// Records on the disk.
    type Record: Clone + Send + Sync;
    /// The state machine's timers.
    type Timer: Clone + Send + Sync;
    /// Replies to requests.
    type Reply: Clone + Send + Sync;
    /// The state machine's inputs.
    type Input;

    /// True if the state machine only measures durations, and so gets the monotonic clock instead of the wall clock.
    const USES_MONOTONIC_CLOCK: bool = false;

    /// True if a leader's stalled disk blocks all its messages and replies, heartbeats included, as in etcd's Raft loop.
    const BLOCKS_ON_DISK: bool = false;

    /// Restores the state machine from the durable records in `log`, and appends its outputs to `outputs`. `incarnation` is the number of crashes so far.
    fn recover(&mut self, incarnation: u32, log: &[Self::Record], outputs: &mut Vec<Effect<Self>>);

    /// Handles an input at local time `now`, and appends the outputs to `outputs`.
    fn step(&mut self, now: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>);

    /// Handles a crash. `log` holds the records that survive it.
    fn stop(&mut self, log: &[Self::Record], run: &mut dyn Runtime);

    /// Forgets what it has cached about the disk, which has been replaced with an empty one.
    fn lose_disk(&mut self) {}

    /// Handles a crash that has lost records after they were reported as durable. It gets the surviving records, and [`Self::stop`] follows.
    fn lose_records(&mut self, _: &[Self::Record], _: &mut dyn Runtime) {}

    /// False for a failover monitor, whose records survive a crash whatever the store's durability.
    fn stores_data(&self) -> bool {
        true
    }

    /// Converts a request to an input. `seen` is the newest version of the key that this store has [returned](Self::shown) to the user.
    ///
    /// # Errors
    /// The outcome to respond with at once, if the protocol does not support the request.
    fn requested(task: TaskId, request: &Request, seen: u64) -> Result<Self::Input, Outcome>;

    /// Converts a message from replica `from` to an input.
    fn received(from: u32, message: Self::Message) -> Self::Input;

    /// Decides which thread pool work an incoming message costs before it is delivered to the state machine.
    fn incoming(&mut self, message: Self::Message, _: &dyn Runtime) -> Incoming<Self::Message> {
        Incoming::Free(message)
    }

    /// The 0-based indices of the log entries that this follower is ready to apply but has not applied yet. Empty if the protocol does
    /// not model the cost of applying entries.
    fn unapplied(&self) -> Range<u64> {
        0..0
    }

    /// Allows a follower to apply only the first `entries` entries of its log.
    fn limit_apply(&mut self, _entries: u64, _: &mut Vec<Effect<Self>>) {}

    /// True if the request releases its thread while it waits for the state machine's reply.
    ///
    /// Waiting requests could otherwise occupy the threads that are needed for the replication work on which they depend.
    fn frees_thread(&self, _: &Request) -> bool {
        false
    }

    /// Creates the input that reports a completed disk sync. `records` counts the records made durable since the last restart; `new`
    /// counts those of this sync alone.
    fn synced(&mut self, records: u64, new: u64) -> Self::Input;

    /// The input for an expired timer; `None` if the timer has since been reset.
    fn expired(&mut self, key: TimerKey) -> Option<Self::Input>;

    /// If this input starts an election, the output that waits for the next election timeout instead.
    fn postpone_election(&self, _: &Self::Input) -> Option<Effect<Self>> {
        None
    }

    /// Returns a new key for `timer` and invalidates its earlier keys. Called whenever the state machine sets or cancels the timer.
    fn setting(&mut self, timer: Self::Timer) -> TimerKey;

    /// The kind of a message, for the trace.
    fn kind(message: &Self::Message) -> MessageKind;

    /// The round trip of a message that serves one operation; `None` for heartbeats, elections and batches.
    fn round_trip(_: &Self::Message) -> Option<RoundTrip> {
        None
    }

    /// True if the operation with this number may still start round trips.
    fn is_in_flight(&self, _operation: u64) -> bool {
        false
    }

    /// Supplies the random key of the request that the next input carries.
    fn set_request_key(&mut self, _: RandomKey) {}

    /// Converts a reply to the caller's outcome and value. The value is 0 if there is none.
    fn outcome(reply: &Self::Reply) -> (Outcome, u32);

    /// The log position that the session's reads must reflect after this reply; 0 for no requirement.
    fn seen(&self, _: &Self::Reply) -> u32 {
        0
    }

    /// The version of the key that a reply returns to the user; 0 if versions are not tracked. Newer versions have higher numbers, and
    /// the user's later requests carry the number.
    fn shown(&self, _: &Self::Reply) -> u64 {
        0
    }

    /// The term in which this replica is the leader, or `None`.
    fn leads(&self) -> Option<u64>;

    /// See [`Driver::must_hand_over`].
    fn must_hand_over(&self) -> Option<bool> {
        None
    }

    /// Starts or retries the handover before a planned shutdown, and appends the outputs.
    fn hand_over(&mut self, _: &mut Vec<Effect<Self>>) {}

    /// Applies new settings during a run.
    fn configure(&mut self, _: &dyn MachineSettings) {}

    /// The input that notifies the state machine of new settings, if it needs one.
    fn configured(&mut self) -> Option<Self::Input> {
        None
    }

    /// Records observations right after a step, before its outputs are executed.
    fn observe_step(&mut self, _: &mut dyn Runtime) {}

    /// Records observations for a record that is appended to the disk.
    fn observe_record(&mut self, _: &Self::Record, _: &mut dyn Runtime) {}

    /// Records observations after more records have become durable.
    fn observe_durable(&mut self, _: &[Self::Record], _: &mut dyn Runtime) {}

    /// Records the replica's state values after a step, for display in the UI's inspector panel.
    fn report(&mut self, run: &mut dyn Runtime);
}

/// The [`Driver`] of one replica of a [`Protocol`].
///
/// It sends messages, runs timers, and holds back the outputs that follow a `Persist` until the disk has synced.
#[derive(Clone)]
pub struct Replica<P: Protocol> {
    /// The protocol's state machine.
    pub protocol: P,
    /// The replica's disk. It also holds the outputs that are waiting for earlier records to become durable.
    pub(crate) disk: Disk<P::Record, Vec<Effect<P>>>,
    /// The real progress of the syncs, if the replica acknowledges records from memory. `disk` then syncs in no time.
    background_disk: Option<Disk<(), ()>>,
    /// The replica's index among the processes of its node.
    index: u32,
    /// Number of records reported to the state machine as durable since the last restart.
    reported_durable: u64,
    /// The number of messages sent so far.
    sent_count: u32,
    /// Output buffer, reused between steps.
    output_buffer: Vec<Effect<P>>,
    /// Messages from the replica to itself, delivered after the outputs that precede them.
    loopback: VecDeque<(P::Message, Option<RandomKey>)>,
    random_keys: RoundTripKeys,
    backlog: Backlog<P::Message>,
}

impl<P: Protocol> Replica<P> {
    /// Creates a replica with an empty disk. `number` is the replica's index within its node.
    pub fn new(number: u32, protocol: P) -> Self {
        Self {
            protocol,
            disk: Disk::default(),
            background_disk: None,
            index: number,
            reported_durable: 0,
            sent_count: 0,
            output_buffer: Vec::new(),
            loopback: VecDeque::new(),
            random_keys: RoundTripKeys::default(),
            backlog: Backlog::default(),
        }
    }

    fn wait_for_disk(&mut self, held_outputs: Vec<Effect<P>>) {
        if !held_outputs.is_empty() {
            let ready_outputs = self.disk.wait(held_outputs);
            debug_assert!(ready_outputs.is_none(), "a record is durable before its sync");
        }
    }

    /// Handles an input, then any messages that the replica sends to itself.
    pub fn step(&mut self, input: P::Input, run: &mut dyn Runtime) {
        let now = if P::USES_MONOTONIC_CLOCK { run.monotonic_now() } else { run.local_now() };
        let mut next_input = Some(input);
        while let Some(input) = next_input {
            let mut outputs = std::mem::take(&mut self.output_buffer);
            self.protocol.step(now, input, &mut outputs);
            self.execute_outputs(&mut outputs, run);
            self.output_buffer = outputs;
            next_input = None;
            while next_input.is_none()
                && let Some((message, key)) = self.loopback.pop_front()
            {
                next_input = self.admit_message(self.index, message, key, run);
            }
        }
        if self.backlog.start_entries(self.protocol.unapplied(), run) {
            self.apply_entries(run);
        }
    }

    /// Converts a message to a state machine input. Returns `None` if the message must first wait for work in the thread pool.
    fn admit_message(
        &mut self,
        from: u32,
        message: P::Message,
        key: Option<RandomKey>,
        run: &mut dyn Runtime,
    ) -> Option<P::Input> {
        let trip = P::round_trip(&message);
        if let Some((trip, key)) = trip.zip(key) {
            self.random_keys.receive(from, trip, key);
        }
        let incoming = self.protocol.incoming(message, run);
        let message =
            with_random_key(run, trip.and(key), |run| self.backlog.receive(from, incoming, run))?;
        Some(P::received(from, message))
    }

    /// Applies the log entries whose thread pool jobs have finished, and starts jobs for the following entries.
    fn apply_entries(&mut self, run: &mut dyn Runtime) {
        let mut outputs = std::mem::take(&mut self.output_buffer);
        self.protocol.limit_apply(self.backlog.apply_limit(), &mut outputs);
        self.execute_outputs(&mut outputs, run);
        self.output_buffer = outputs;
        if self.backlog.start_entries(self.protocol.unapplied(), run) {
            self.apply_entries(run);
        }
    }

    /// Executes the state machine's outputs. Sends and replies that follow a `Persist` are held until the disk has synced.
    fn execute_outputs(&mut self, outputs: &mut Vec<Effect<P>>, run: &mut dyn Runtime) {
        self.protocol.observe_step(run);
        let is_blocked = P::BLOCKS_ON_DISK
            && self.background_disk.is_none()
            && self.protocol.leads().is_some()
            && run.is_disk_stalled();
        let mut held_outputs: Option<Vec<Effect<P>>> = is_blocked.then(Vec::new);
        for effect in outputs.drain(..) {
            match effect {
                Output::Persist(record) => {
                    // Queue the held outputs before appending, so that they do not also wait for this record.
                    let earlier_outputs = held_outputs.replace(Vec::new());
                    self.wait_for_disk(earlier_outputs.unwrap_or_default());
                    self.protocol.observe_record(&record, run);
                    self.disk.append(record);
                    if let Some(disk) = &mut self.background_disk {
                        disk.append(());
                    }
                }
                Output::SetTimer { timer, min, max } => {
                    let key = self.protocol.setting(timer);
                    run.set_timer(key, min, max);
                }
                Output::CancelTimer(timer) => {
                    // The expiry stays in the event queue; a new generation makes it stale.
                    self.protocol.setting(timer);
                }
                // A vote or acknowledgement must not leave before its record is durable. After a crash, the replica could otherwise
                // vote twice in a term, or lack a write that a quorum has counted.
                Output::Send { .. } | Output::Reply { .. } => match &mut held_outputs {
                    Some(waiting) => {
                        if let Output::Send { to, message } = &effect
                            && let Some(trip) = P::round_trip(message)
                        {
                            self.random_keys.hold(*to, trip);
                        }
                        waiting.push(effect);
                    }
                    None => self.send_output(effect, run),
                },
            }
        }
        self.wait_for_disk(held_outputs.unwrap_or_default());
        self.protocol.report(run);
        self.start_sync(run);
    }

    /// Syncs the new records. A replica that acknowledges from memory proceeds as if that sync had ended.
    fn start_sync(&mut self, run: &mut dyn Runtime) {
        if !self.disk.begin_sync() {
            return;
        }
        let key = self.random_keys.next_sync.take();
        if let Some(disk) = &mut self.background_disk {
            begin_sync(disk, run);
            self.finish_sync(run);
        } else {
            with_random_key(run, key, |run| run.sync());
        }
    }

    /// Releases the outputs that waited for the sync, and notifies the state machine.
    fn finish_sync(&mut self, run: &mut dyn Runtime) {
        let records = self.disk.end_sync();
        let previously_reported = std::mem::replace(&mut self.reported_durable, records);
        let sync_input = self.protocol.synced(records, records - previously_reported);
        // The checks must see a record become durable before any reply that depends on it.
        self.protocol.observe_durable(self.disk.durable(), run);
        while let Some(ready_outputs) = self.disk.next_ready() {
            for effect in ready_outputs {
                self.send_output(effect, run);
            }
        }
        self.step(sync_input, run);
    }

    /// Drops the acknowledged records whose sync a crash has prevented.
    fn lose_deferred_records(&mut self, run: &mut dyn Runtime) {
        let Some(disk) = &mut self.background_disk else {
            return;
        };
        disk.crash();
        if self.protocol.stores_data() && disk.records() < self.disk.records() {
            self.disk.crash_at(disk.durable().len());
            self.protocol.lose_records(self.disk.durable(), run);
        }
    }

    /// Executes a send or a reply whose records are durable.
    fn send_output(&mut self, effect: Effect<P>, run: &mut dyn Runtime) {
        debug_assert!(matches!(effect, Output::Send { .. } | Output::Reply { .. }));
        match effect {
            Output::Send { to, message } => {
                let kind = P::kind(&message);
                let key =
                    P::round_trip(&message).and_then(|trip| self.random_keys.send(to, kind, trip));
                if to == self.index {
                    return self.loopback.push_back((message, key));
                }
                self.sent_count += 1;
                let payload_handle = run.letters().post(message);
                with_random_key(run, key, |run| {
                    run.send(to, self.sent_count, kind, payload_handle);
                });
            }
            Output::Reply { request, answer } => {
                let (outcome, value) = P::outcome(&answer);
                let session_position = self.protocol.seen(&answer);
                let key_version = self.protocol.shown(&answer);
                // The session state is attached first, because the reply ends the task.
                if session_position > 0 {
                    run.note_seen(request, session_position);
                }
                if key_version > 0 {
                    run.note_version(request, key_version);
                }
                run.reply(request, outcome, value);
            }
            Output::Persist(_) | Output::SetTimer { .. } | Output::CancelTimer(_) => {}
        }
    }
}

/// False for a message that only answers a request or announces its result.
fn is_request(kind: MessageKind) -> bool {
    use MessageKind as K;
    !matches!(
        kind,
        K::Acknowledge
            | K::Mismatch
            | K::Value
            | K::Granted
            | K::Denied
            | K::Promise
            | K::Accepted
            | K::Overtaken
            | K::Decided
            | K::Commit
    )
}

impl<P: Protocol> Driver for Replica<P> {
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        if run.defers_fsync() {
            self.background_disk.get_or_insert_default();
        }
        let mut outputs = Vec::new();
        // Recover from synced records only. Including unsynced records would hide a missing `Persist` in the protocol.
        self.protocol.recover(incarnation, self.disk.durable(), &mut outputs);
        self.protocol.limit_apply(self.backlog.apply_limit(), &mut outputs);
        self.execute_outputs(&mut outputs, run);
    }

    fn deregister(&mut self, run: &mut dyn Runtime) {
        let mut outputs = Vec::new();
        self.protocol.hand_over(&mut outputs);
        self.execute_outputs(&mut outputs, run);
    }

    fn must_hand_over(&self) -> Option<bool> {
        self.protocol.must_hand_over()
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        let key = request_key(request, 0);
        self.protocol.set_request_key(key);
        self.random_keys.forget_finished(|operation| self.protocol.is_in_flight(operation));
        self.random_keys.new_operation = Some(key);
        match P::requested(task, request, run.version_seen(task)) {
            Ok(input) => self.step(input, run),
            Err(outcome) => run.reply(task, outcome, 0),
        }
        self.random_keys.new_operation = None;
        if self.protocol.frees_thread(request) {
            run.park(task);
        }
    }

    fn receive(
        &mut self,
        from: u32,
        packet: &Packet,
        letter: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        // The protocols have no error response, so the sender of a failed request repeats it or times out.
        if let Some(message) = run.letters().open(letter)
            && !(is_request(packet.kind) && run.fails_peer_request(packet))
            && let Some(input) = self.admit_message(from, message, Some(packet.random_key), run)
        {
            self.step(input, run);
        }
    }

    fn job_ended(&mut self, number: u32, done: bool, run: &mut dyn Runtime) {
        match self.backlog.finish_job(number, done, run) {
            Some(JobResult::Message(from, message)) => self.step(P::received(from, message), run),
            Some(JobResult::Entries) => self.apply_entries(run),
            None => {}
        }
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        let Some(input) = self.protocol.expired(key) else {
            return;
        };
        match self.protocol.postpone_election(&input) {
            Some(timer) if run.fails_candidacy(key) => self.execute_outputs(&mut vec![timer], run),
            _ => self.step(input, run),
        }
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        let Some(disk) = &mut self.background_disk else {
            return self.finish_sync(run);
        };
        super::end_sync(disk, run);
        begin_sync(disk, run);
    }

    fn crash(&mut self, run: &mut dyn Runtime) {
        // Held outputs are dropped with their unsynced records, so a lost record is never acknowledged.
        self.disk.crash();
        self.lose_deferred_records(run);
        self.reported_durable = 0;
        self.backlog.crash();
        self.random_keys = RoundTripKeys::default();
        self.protocol.stop(self.disk.durable(), run);
    }

    fn lose_disk(&mut self) {
        self.disk = Disk::default();
        self.background_disk = None;
        self.backlog.lose_disk();
        self.protocol.lose_disk();
    }

    fn records(&self) -> u64 {
        self.disk.records()
    }

    fn leads(&self) -> Option<u64> {
        self.protocol.leads()
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        self.protocol.configure(settings);
    }

    fn configured(&mut self, run: &mut dyn Runtime) {
        if let Some(input) = self.protocol.configured() {
            self.step(input, run);
        }
    }
}
