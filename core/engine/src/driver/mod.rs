//! The contract between the simulation and a driver: the stateful part of a process, such as a store or an orchestrator.
//!
//! ```text
//! request, after its service time --> act      --+
//! message from a process -----------> receive    |            send, reply, timers, sync,
//! timer, sync ----------------------> timer ...  +-> Runtime: observe, report, draw
//! crash, recovery, new settings ----> crash ...--+
//! ```
//!
//! A driver owns the state machines and the disk of one process, and interacts with the simulation only through [`Runtime`]. It cannot see the kernel,
//! other processes, or how its observations are used. The simulation in turn does not depend on any node kind.
//!
//! Replication protocols share one driver, [`Replica`], which handles their messages, timers and disk. A message from a replica to itself
//! bypasses the network.

mod backlog;
mod checkpoint;
mod embedded;
pub mod operation_keys;
pub mod raft;
pub(crate) mod relay;
mod replica;
pub mod replicated_log;
mod settings;
mod timers;
mod transaction_messages;

use slotmap::new_key_type;

pub use backlog::{Incoming, Job};
pub use checkpoint::Checkpoint;
pub use embedded::{EmbeddedStore, StoreReply};
pub use relay::group::RelayGroup;
pub use relay::{Outgoing, Relay};
pub use replica::{Effect, Protocol, Replica};
pub use settings::{ConsistencyLevel, Leadership, MachineSettings};
pub use timers::Timers;
pub use transaction_messages::TransactionMessages;

use netsplit_base::random::{Draw, DrawKey, Purpose, RandomKey, Sampler};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::events::Sequences;
use netsplit_machines::traffic::InstanceSet;
use netsplit_machines::transactions::two_phase;

use crate::kernel::Disk;
use crate::packet::{CallId, Packet, Request};
use crate::payload::Payload;
use crate::payload_store::{PayloadHandle, PayloadStore};
use crate::protocols::saga::StepCall;
use crate::recording::accesses::BranchAccess;
use crate::vocabulary::{MessageKind, Observed, Outcome, ReportName, Verb};

new_key_type! {
    /// The id of a task, which is a request that a process is handling.
    pub struct TaskId;
}

/// Identifies a timer and its generation, so that a driver can ignore the expiry of a timer that it has since reset.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimerKey {
    /// Identifies the timer among those of its driver.
    pub timer: u32,
    /// The generation, which changes each time the timer is set.
    pub setting: u32,
}

/// An operation that a request handler performs on the cache held by its own process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CacheOperation {
    /// Gets the key's value, if it is cached.
    #[doc(alias = "get")]
    Recall,
    /// Stores a value for the key.
    #[doc(alias = "put")]
    Keep,
    /// Invalidates the key.
    #[doc(alias = "invalidate")]
    Drop,
}

/// The fan-out of a routed request: the shards that it is forwarded to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FanOut {
    /// The shard that owns the key.
    One,
    /// The shards that own the key and a second key, in a cross-shard transaction.
    Two,
    /// Every shard (scatter-gather).
    All,
}

/// An outbound call from a driver to another node.
#[derive(Clone, Copy, Debug)]
pub struct OutboundCall {
    /// A correlation id, which is passed to [`Driver::called`] when the call ends.
    pub number: u32,
    /// Index of the route (caller-to-callee edge) on which the call is made.
    pub route: u16,
    /// The task (request in progress) that waits for the call, if any. The call inherits the task's deadline and random-number key.
    pub task: Option<TaskId>,
    /// For a call with no `task`, such as a saga step: the id of the client request on whose behalf the call writes.
    pub writer: Option<u32>,
    /// The kind of operation, such as a read or a write.
    pub verb: Verb,
    /// The data key that is read or written.
    pub key: u32,
    /// The value that is written, or that a compare-and-set expects; 0 if none. Other content is encoded as in [`Request::value`].
    pub value: u32,
}

/// An instance at the end of a route.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Callee {
    /// True if it is running and ready, and no network partition separates it from the caller.
    pub is_connected: bool,
    /// When it last started.
    pub up_since: Instant,
    /// Its threads; `None` if they are unlimited.
    pub threads: Option<u32>,
    /// The requests that it has not answered; `None` while it is paused, because more may wait in its socket.
    pub requests: Option<u32>,
}

crate::cloning::cloneable!(pub Driver: CloneDriver);

/// The stateful part of a process, such as a store or an orchestrator.
///
/// The simulation passes it requests, messages, timers and crashes, and it acts through a [`Runtime`]. See the [module
/// documentation](self).
pub trait Driver: CloneDriver {
    /// Restores the driver from its disk when the process starts or restarts. `incarnation` is the number of crashes so far.
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime);

    /// Called on the copy of a driver in a cloned simulation. It must take its [`PayloadStore::shared`] storage again, from that clone.
    fn reattach(&mut self, _node: u16, _: &mut PayloadStore) {}

    /// Called when the process serves requests again after a restart: right after [`Driver::recover`], or once its startup probe has passed.
    fn ready(&mut self, _: &mut dyn Runtime) {}

    /// Called when a graceful shutdown starts. The process still accepts requests.
    fn deregister(&mut self, _: &mut dyn Runtime) {}

    /// True while the process has a role in its replica group that it must hand over before a planned shutdown, such as leadership.
    /// [`Driver::deregister`] is then called repeatedly. `None` if the driver has no handover, so that a rollout stops it at once.
    fn must_hand_over(&self) -> Option<bool> {
        None
    }

    /// Called when a graceful shutdown has drained the process; [`Driver::crash`] follows at once.
    fn exit(&mut self, _: &mut dyn Runtime) {}

    /// Handles a request once its service time has elapsed. The driver responds with [`Runtime::reply`], now or later.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime);

    /// Handles a caller's cancellation of an attempt. The driver may have responded already, or may never have seen the request.
    fn cancelled(&mut self, _call: CallId, _attempt: u16, _: &mut dyn Runtime) {}

    /// Runs a cache operation (get, put or invalidate) for a request handler. The handler resumes when the driver calls [`Runtime::reply`].
    fn consult(&mut self, task: TaskId, _: CacheOperation, _: &Request, run: &mut dyn Runtime) {
        run.reply(task, Outcome::Error, 0);
    }

    /// Like [`Driver::act`], for a request that the process forwards to other nodes.
    fn pass_on(&mut self, task: TaskId, _: FanOut, request: &Request, run: &mut dyn Runtime) {
        self.act(task, request, run);
    }

    /// Handles the result of a call made with [`Runtime::call`]. `_number` is the call's correlation id, [`OutboundCall::number`].
    fn called(&mut self, _number: u32, _: Outcome, _value: u32, _: &mut dyn Runtime) {}

    /// Handles the result of a background handler started with [`Runtime::start`]. The value is that of the handler's last response, or 0.
    fn finished(
        &mut self,
        _program: u16,
        _: &Request,
        _: Outcome,
        _value: u32,
        _: &mut dyn Runtime,
    ) {
    }

    /// Called when a job queued by [`Runtime::start_job`] ends. `done` is false if load shedding dropped the job from the queue.
    fn job_ended(&mut self, _number: u32, _done: bool, _: &mut dyn Runtime) {}

    /// Drops all cached data.
    fn flush(&mut self) {}

    /// Handles a protocol message. `from` is the sender's index within its node.
    fn receive(&mut self, from: u32, packet: &Packet, letter: PayloadHandle, run: &mut dyn Runtime);

    /// Handles an expired timer. The timer may be stale: reset, cancelled, or set before a crash.
    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime);

    /// Handles the completion of the disk sync that [`Runtime::sync`] started.
    fn synced(&mut self, run: &mut dyn Runtime);

    /// Discards all volatile state, because the process has crashed.
    fn crash(&mut self, run: &mut dyn Runtime);

    /// Replaces the process's disk with an empty one, losing all durable state.
    fn lose_disk(&mut self);

    /// Number of records on the process's disk.
    fn records(&self) -> u64;

    /// The term in which this process is the leader; `None` (the default) if it does not lead. An unreplicated store returns `Some(0)`.
    fn leads(&self) -> Option<u64> {
        None
    }

    /// For a call that delivers or publishes one event of a batch, returns `(has_previous, has_next)`: whether the batch has an event before
    /// and after it.
    fn batch_neighbours(&self, _route: u16, _key: u32, _value: u32) -> (bool, bool) {
        (false, false)
    }

    /// Like `batch_neighbours`, for a driver that needs the request of the background handler that makes the call.
    fn publish_neighbours(&self, _: &Request) -> Option<(bool, bool)> {
        None
    }

    /// The index of the callee instance that a call must go to; `None` leaves the choice to load balancing.
    fn callee(&self, _route: u16, _key: u32, _value: u32) -> Option<u32> {
        None
    }

    /// Tells a node with queues that a consumer may have connected, disconnected or finished a job that had timed out.
    fn callees_changed(&mut self, _: &mut dyn Runtime) {}

    /// Applies new settings of the driver's node during a run.
    fn configure(&mut self, _: &dyn MachineSettings) {}

    /// Lets the driver react once new settings are in effect.
    fn configured(&mut self, _: &mut dyn Runtime) {}

    /// Arrival times of the in-flight operations that hold no thread, as counted by [`Runtime::entered`].
    #[doc(alias = "in_flight")]
    fn under_way(&self) -> Vec<Instant> {
        Vec::new()
    }

    /// The ids of the client requests for which the driver still has deferred work, such as unpublished outbox events.
    fn deferred_requests(&self) -> Vec<u32> {
        Vec::new()
    }

    /// The events that this process stores, as `(route index, event number)` pairs. A broker returns its undelivered events; a
    /// projection (read model) returns those that it has applied.
    fn stored_events(&self) -> Vec<(u16, u32)> {
        Vec::new()
    }

    /// The commits in the newest primary's log, as `(key, value, commit number)`. Only a replicated database that has failed over returns them.
    fn stored_commits(&self) -> Option<Vec<(u32, u32, u32)>> {
        None
    }

    /// The number of events that the subscriber on a route (caller-to-callee edge) has yet to process. Only a broker returns a value.
    fn consumer_lag(&self, _route: u16) -> Option<u64> {
        None
    }

    /// True while the driver restores its state after a restart.
    fn is_recovering(&self) -> bool {
        false
    }
}

/// The services that the simulation offers a [`Driver`]: messages, timers, disk syncs, random draws and recording.
pub trait Runtime {
    /// The current time on the host's wall clock, including skew and drift.
    fn local_now(&self) -> Instant;

    /// The current time on the host's monotonic clock, which drifts but never steps. Use it to measure durations.
    fn monotonic_now(&self) -> Instant;

    /// The storage for the payloads of in-flight protocol messages.
    fn letters(&mut self) -> &mut PayloadStore;

    /// Sends a protocol message to replica `to` of the same node. `ordinal` is a sequence number, from which the message's random numbers derive.
    fn send(&mut self, to: u32, ordinal: u32, kind: MessageKind, letter: PayloadHandle);

    /// Sends a message of a distributed transaction ([`TransactionMessages`]) to another node. A message to a replicated store goes to all its replicas.
    fn converse(
        &mut self,
        conversation: u64,
        way: Address,
        kind: MessageKind,
        letter: PayloadHandle,
    );

    /// The message bookkeeping of the distributed transaction with this id; `None` if the transaction has not started.
    fn conversation(&mut self, conversation: u64) -> Option<&mut TransactionMessages>;

    /// Starts the message bookkeeping ([`TransactionMessages`]) for a request's distributed transaction. Does nothing if the id is already in use.
    fn begin_conversation(&mut self, conversation: u64, random_key: RandomKey, traced: bool);

    /// Like [`Runtime::begin_conversation`], for messages that no request caused. Their random numbers derive from the process's name.
    fn begin_own_conversation(&mut self, conversation: u64);

    /// Makes messages to replicas, syncs, jobs and background calls draw by this key, instead of by their sequence numbers.
    fn set_random_key(&mut self, key: Option<RandomKey>);

    /// The random key for this node's next attempt at one stage of a transaction's step, such as logging its vote.
    fn transaction_key(&mut self, transaction: u64, step: u32, stage: u8) -> Option<RandomKey>;

    /// Sends the response to a request.
    fn reply(&mut self, task: TaskId, outcome: Outcome, value: u32);

    /// Responds to a service discovery lookup with a set of instances. The response's value is a handle to that set.
    fn reply_with_instances(&mut self, task: TaskId, instances: InstanceSet);

    /// Attaches a log position to the response to `task`, as a session token. Later reads of the session must reflect the log up to that position.
    fn note_seen(&mut self, task: TaskId, position: u32);

    /// Attaches the key's version to a task's response. Later requests of the same user carry that version.
    fn note_version(&mut self, task: TaskId, version: u64);

    /// The newest version of the key that this node has returned to the task's user; 0 if none.
    fn version_seen(&self, task: TaskId) -> u64;

    /// The simulation-wide table of the sequence numbers of published events, from which consumers restore the order of events.
    fn sequences(&mut self) -> &mut Sequences;

    /// The state of each instance at the end of a route, as this process finds it.
    fn callees(&self, route: u16) -> Vec<Callee>;

    /// Picks an instance for a request by the route's load balancing. `excluded` is in ascending order, and leaves at least one.
    fn balance(&mut self, route: u16, request: &Request, excluded: &[u32]) -> u32;

    /// Keeps the caller of a cache-aside lookup waiting for up to `wait`, before the timeout of its attempt starts again.
    fn extend_lookup(&mut self, task: TaskId, wait: Span);

    /// True while a disk sync is in progress that takes abnormally long.
    fn is_disk_stalled(&self) -> bool;

    /// Releases the thread of a waiting task. The task continues without a thread.
    fn park(&mut self, task: TaskId);

    /// Calls another node, applying the configured call policies such as timeouts and retries. [`Driver::called`] receives the result,
    /// unless the process crashes first.
    ///
    /// The call sends `payload`, if there is one. Otherwise, if it has the same verb and value as its task's request, it forwards that
    /// request's payload and API endpoint. In all other cases, the verb and the callee determine how the value is decoded.
    fn call(&mut self, call: &OutboundCall, payload: Option<Payload>);

    /// Like [`Runtime::call`], for the action or compensation of a saga step. The transactions that the call runs are attributed to that step.
    fn call_step(&mut self, number: u32, call: &StepCall);

    /// The saga step or compensation that a request executes, if any. It can be looked up even after the orchestrator has stopped waiting.
    fn saga_step(&self, request: &Request) -> Option<StepCall>;

    /// Checks idempotency before a database primary runs a saga step's transaction. Returns `None` to run the transaction, or
    /// `Some(outcome)` to skip it and respond with that outcome.
    ///
    /// `timeline` is the primary's leadership epoch.
    fn check_saga_transaction(
        &mut self,
        task: TaskId,
        request: &Request,
        timeline: u32,
    ) -> Option<Outcome>;

    /// Reports that a request's database commit has become visible or, if `is_lost`, has been lost.
    fn note_commit(&mut self, request: &Request, commit: u32, is_lost: bool);

    /// Reports the value that a read-only transaction has seen, if its response carries none.
    fn note_read(&mut self, request: &Request, value: u32);

    /// Reports that a cache has no entry for a task's read.
    fn note_miss(&mut self, task: TaskId);

    /// Reports a change of a database branch of a two-phase commit.
    fn note_branch(&mut self, branch: two_phase::BranchId, change: BranchAccess);

    /// Reports that a new primary has started a timeline (leadership epoch). Transactions on other timelines can no longer commit.
    fn note_timeline(&mut self, timeline: u32);

    /// Runs the node's background handler with index `program` for an internal request. [`Driver::finished`] receives the result.
    ///
    /// The program is not part of the user's session.
    fn start(&mut self, program: u16, request: &Request);

    /// The number of jobs of the given kind that the process can run concurrently.
    ///
    /// The sentinel 0 means that such jobs take no time, so the driver need not call [`Runtime::start_job`].
    fn job_threads(&self, job: Job) -> u32;

    /// Queues a job on the process's thread pool. Returns false if the queue is full.
    ///
    /// [`Driver::job_ended`] follows, unless the process crashes first. `number` must be unique, because the job's random numbers derive from it.
    fn start_job(&mut self, number: u32, job: Job) -> bool;

    /// Starts a timer whose duration is drawn between `min` and `max`, on the local clock.
    fn set_timer(&mut self, key: TimerKey, min: Span, max: Span);

    /// Starts a timer that expires after exactly `span` of simulation time, regardless of clock drift.
    fn wake_after(&mut self, span: Span, key: TimerKey);

    /// Starts a disk sync. [`Driver::synced`] follows, unless the process crashes first.
    fn sync(&mut self);

    /// True if the node's replicas acknowledge a record before its fsync.
    fn defers_fsync(&self) -> bool;

    /// True if a sync happens only at the next multiple of an interval.
    fn flushes_periodically(&self) -> bool;

    /// Records a protocol event for correctness checks and views. Trace sampling does not apply to these events.
    fn observe(&mut self, observation: Observed);

    /// Records named state values, such as the current term, for display in the UI's inspector panel.
    fn report(&mut self, parts: &[(ReportName, u64)]);

    /// Adds one attempt to the statistics of a route (caller-to-callee edge). Use it for attempts that bypass [`Runtime::call`].
    ///
    /// `original` is true if the attempt is neither a retry nor caused by one.
    fn attempt(&mut self, route: u16, original: bool);

    /// Records the outcome of an attempt counted with [`Runtime::attempt`].
    fn attempt_ended(&mut self, route: u16, outcome: Outcome);

    /// Adds an operation that holds no thread to the process's in-flight count. Call [`Runtime::left`] when the operation ends.
    fn entered(&mut self);

    /// Removes an operation from the process's in-flight count. `arrived` is the time at which [`Runtime::entered`] added the operation.
    fn left(&mut self, arrived: Instant);

    /// Records the process's load. Call it after [`Runtime::entered`] or [`Runtime::left`].
    fn note_load(&mut self);

    /// The current simulation time, without clock skew. Use it for the arrival time passed to [`Runtime::left`].
    fn now(&self) -> Instant;

    /// Samples a service time from `sampler` and scales it by the process's current slowdown. `key` selects the random number.
    fn work(&self, key: DrawKey, sampler: &Sampler) -> Span;

    /// Records that the driver works on a request for `duration`, so that a latency breakdown does not count it as waiting.
    fn note_work(&mut self, task: TaskId, request: u32, duration: Span);

    /// Adds completed work to the node's processing time. The work counts as wasted if the task's caller has given up.
    fn note_worked(&mut self, task: TaskId, duration: Span);

    /// Records that a write was skipped as a duplicate of an earlier idempotency key, so that the request's diagram can show it.
    fn note_deduplicated(&mut self, task: TaskId);

    /// Decides at random whether an operation fails, given the node's error rate and any injected errors. `key` selects the random number.
    fn errs(&self, key: DrawKey) -> bool;

    /// Decides at random whether this replica fails the request of another replica, which `packet` carries.
    fn fails_peer_request(&self, packet: &Packet) -> bool;

    /// Decides at random whether this replica fails to start the election for which `timeout` has expired.
    fn fails_candidacy(&self, timeout: TimerKey) -> bool;

    /// A deterministic random number, derived from the seed, this process, `purpose` and `key`.
    fn draw(&self, purpose: Purpose, key: DrawKey) -> Draw;

    /// Like [`Runtime::draw`], but unaffected by reseeding. Use it for values that are recomputed and must never change.
    fn lasting_draw(&self, purpose: Purpose, key: DrawKey) -> Draw;

    /// A [`Runtime::lasting_draw`] that is the same for all processes of the node.
    fn shared_draw(&self, purpose: Purpose, key: DrawKey) -> Draw;

    /// Returns the random number that another node gets from [`Runtime::shared_draw`]. That node is the target of the outgoing edge with
    /// index `route`.
    fn callee_draw(&self, route: u16, purpose: Purpose, key: DrawKey) -> Draw;

    /// Index of the route (caller-to-callee edge) on which a packet arrived.
    fn route_of(&self, packet: &Packet) -> u16;
}

/// Starts a disk sync if there are unsynced records and no sync is in progress.
pub fn begin_sync<R, W>(disk: &mut Disk<R, W>, run: &mut dyn Runtime) {
    if disk.begin_sync() {
        run.sync();
    }
}

/// Completes a disk sync, like [`Disk::end_sync`]. A periodic flush also covers the records that were appended while it was due.
pub fn end_sync<R, W>(disk: &mut Disk<R, W>, run: &dyn Runtime) -> u64 {
    if run.flushes_periodically() {
        disk.end_sync();
        disk.begin_sync();
    }
    disk.end_sync()
}

/// The address of a message between two nodes: the call-graph edge that it travels on, its direction, and the process at the calling end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Address {
    /// Index of the route (caller-to-callee edge).
    pub route: u16,
    /// True for a reply, from the callee to the caller.
    pub back: bool,
    /// Index of the calling process within its node.
    pub caller: u32,
}
