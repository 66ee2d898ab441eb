//! The contract between the simulation and a driver: the stateful part of a process, such as a store or an orchestrator.
//!
//! ```text
//! request, after its service time --> act      --+
//! message from a process -----------> receive    |            send, reply, timers, sync,
//! timer, sync ----------------------> timer ...  +-> Runtime: observe, report, draw
//! crash, recovery, new settings ----> crash ...--+
//! ```
//!
//! A driver owns the state machines and the disk of one process, and can use only [`Runtime`]. It does not know the kernel, other
//! processes, or how its observations are used. In return, the simulation knows no node kind.
//!
//! Replication protocols share one driver, [`Replica`], which handles their messages, timers and disk. A message from a replica to itself
//! bypasses the network.

mod backlog;
mod checkpoint;
mod conversation;
mod embedded;
pub mod raft;
mod relay;
mod replica;
#[doc(hidden)]
pub mod replicated_log;
mod timers;

use std::any::Any;
use std::fmt::Debug;

use slotmap::new_key_type;

pub use backlog::{Incoming, Job};
#[doc(hidden)]
pub use checkpoint::Checkpoint;
pub use conversation::Conversation;
#[doc(hidden)]
pub use embedded::{EmbeddedStore, StoreReply};
pub use relay::{Outgoing, Relay};
pub use replica::{Effect, Protocol, Replica};
pub use timers::Timers;

use netsplit_base::luck::{Draw, DrawKey, Fortune, Purpose, Sampler};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::events::Sequences;
use netsplit_machines::traffic::InstanceSet;

use crate::kernel::Disk;
use crate::letters::{Letter, Letters};
use crate::packet::{Packet, Request};
use crate::payload::Payload;
use crate::protocols::saga::StepCall;
use crate::vocabulary::{MessageKind, Observed, Outcome, ReportName, Verb};

new_key_type! {
    /// The id of a task: a request inside a process.
    pub struct TaskId;
}

/// Identifies a timer and its generation, so that a driver can ignore the expiry of a timer that it has since reset.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimerKey {
    /// Number of the timer.
    pub timer: u32,
    /// The generation, which changes each time the timer is set.
    pub setting: u32,
}

/// A cache operation that a handler runs on its own process's driver.
#[doc(alias = "CacheOperation")]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Deed {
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
#[doc(alias = "FanOut")]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reach {
    /// The shard that owns the key.
    One,
    /// The shards that own the key and a second key, in a cross-shard transaction.
    Two,
    /// Every shard (scatter-gather).
    All,
}

/// An outbound call from a driver to another node.
#[doc(alias = "OutboundCall")]
#[derive(Clone, Copy, Debug)]
pub struct Errand {
    /// A correlation id, which is passed to [`Driver::called`] when the call ends.
    pub number: u32,
    /// The route.
    pub route: u16,
    /// The task that waits for the call, if any. The call inherits its random key and its deadline.
    pub task: Option<TaskId>,
    /// For a compare-and-set without a task: the client request whose value is written.
    pub writer: Option<u32>,
    /// The operation.
    pub verb: Verb,
    /// The key.
    pub key: u32,
    /// The value that is written, or that a compare-and-set expects; 0 if none. Other content is encoded as in [`Request::value`].
    pub value: u32,
}

/// The stateful part of a process, such as a store or an orchestrator.
///
/// The simulation passes it requests, messages, timers and crashes, and it acts through a [`Runtime`]. See the [module
/// documentation](self).
pub trait Driver {
    /// Restores the driver from its disk when the process starts or restarts. `life` is the number of crashes so far.
    fn recover(&mut self, life: u32, run: &mut dyn Runtime);

    /// The process serves requests again after a restart: right after [`Driver::recover`], or once its startup probe has passed.
    fn ready(&mut self, _: &mut dyn Runtime) {}

    /// A graceful shutdown starts. The process still accepts requests.
    fn deregister(&mut self, _: &mut dyn Runtime) {}

    /// A graceful shutdown has drained the process; [`Driver::crash`] follows at once.
    fn exit(&mut self, _: &mut dyn Runtime) {}

    /// Handles a request after its service time. The driver may reply now or later.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime);

    /// Runs a cache operation for a handler, which resumes when the driver replies.
    fn consult(&mut self, task: TaskId, _: Deed, _: &Request, run: &mut dyn Runtime) {
        run.reply(task, Outcome::Error, 0);
    }

    /// As [`Driver::act`], for a request that the process forwards to other nodes.
    fn pass_on(&mut self, task: TaskId, _: Reach, request: &Request, run: &mut dyn Runtime) {
        self.act(task, request, run);
    }

    /// Handles the result of a call made with [`Runtime::call`].
    fn called(&mut self, _number: u32, _: Outcome, _value: u32, _: &mut dyn Runtime) {}

    /// Handles the result of a program run with [`Runtime::start`]. The value is that of its last response, or 0.
    fn finished(
        &mut self,
        _program: u16,
        _: &Request,
        _: Outcome,
        _value: u32,
        _: &mut dyn Runtime,
    ) {
    }

    /// A job that [`Runtime::start_job`] queued has ended. `done` is false if load shedding dropped it from the queue.
    fn job_ended(&mut self, _number: u32, _done: bool, _: &mut dyn Runtime) {}

    /// Drops all cached data.
    fn flush(&mut self) {}

    /// Handles a protocol message. `from` is the sender's index within its node.
    fn receive(&mut self, from: u32, packet: &Packet, letter: Letter, run: &mut dyn Runtime);

    /// Handles an expired timer. The timer may be stale: reset, cancelled, or set before a crash.
    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime);

    /// Handles the completion of the disk sync that [`Runtime::sync`] started.
    fn synced(&mut self, run: &mut dyn Runtime);

    /// Discards all volatile state, because the process has crashed.
    fn crash(&mut self, run: &mut dyn Runtime);

    /// The disk is replaced by an empty one.
    fn lose_disk(&mut self);

    /// Number of records on the process's disk.
    fn records(&self) -> u64;

    /// The term in which this process is the leader, or `None`. An unreplicated process counts as a leader.
    fn leads(&self) -> Option<u64> {
        None
    }

    /// For a call that delivers an event: whether its batch has an earlier event, and whether it has a later one.
    #[doc(hidden)]
    fn batch_neighbours(&self, _route: u16, _key: u32, _value: u32) -> (bool, bool) {
        (false, false)
    }

    /// The index of the callee instance that a call must go to; `None` leaves the choice to load balancing.
    fn callee(&self, _route: u16, _key: u32, _value: u32) -> Option<u32> {
        None
    }

    /// Applies new settings of the driver's node during a run.
    fn configure(&mut self, _: &dyn MachineSettings) {}

    /// Lets the driver react once new settings are in effect.
    fn configured(&mut self, _: &mut dyn Runtime) {}

    /// Arrival times of the driver's in-flight work that holds no thread.
    #[doc(alias = "in_flight")]
    fn under_way(&self) -> Vec<Instant> {
        Vec::new()
    }

    /// Client requests for which it has stored work to do later, such as the events in an outbox.
    fn deferred_requests(&self) -> Vec<u32> {
        Vec::new()
    }

    /// The events in its storage, each as a route and an event number: those that a broker has yet to deliver, or that a projection
    /// has applied.
    #[doc(hidden)]
    fn stored_events(&self) -> Vec<(u16, u32)> {
        Vec::new()
    }

    /// For a broker: the number of events that the subscriber on a route has yet to process.
    #[doc(hidden)]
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
    /// The clock of the process's host.
    fn local_now(&self) -> Instant;

    /// The storage for the payloads of in-flight protocol messages.
    fn letters(&mut self) -> &mut Letters;

    /// Sends a protocol message to the process with index `to` in the same node.
    fn send(&mut self, to: u32, ordinal: u32, kind: MessageKind, letter: Letter);

    /// Sends a message of a [`Conversation`] to another node. A message to a replicated store goes to all its replicas, and a reply leaves
    /// from the replica that sends it.
    fn converse(&mut self, conversation: u64, way: Way, kind: MessageKind, letter: Letter);

    /// The state of a conversation; `None` if it has not started.
    fn conversation(&mut self, conversation: u64) -> Option<&mut Conversation>;

    /// Starts a conversation for a request. Does nothing if it has already started.
    fn begin_conversation(&mut self, conversation: u64, fortune: Fortune, traced: bool);

    /// Starts a conversation that belongs to no request, with the process's own random key. Does nothing if it has already started.
    fn begin_own_conversation(&mut self, conversation: u64);

    /// Sends the response to a request.
    fn reply(&mut self, task: TaskId, outcome: Outcome, value: u32);

    /// Answers a discovery lookup. The response carries a handle to the list.
    fn reply_with_instances(&mut self, task: TaskId, _: InstanceSet) {
        self.reply(task, Outcome::Error, 0);
    }

    /// Attaches a log position to a task's response. Later reads of the same session must include that position.
    fn note_seen(&mut self, task: TaskId, position: u32);

    /// Attaches the key's version to a task's response. Later requests of the same user carry that version.
    fn note_version(&mut self, task: TaskId, version: u64);

    /// The newest version of the key that this node has returned to the task's user; 0 if none.
    fn version_seen(&self, task: TaskId) -> u64;

    /// The sequence numbers of events, which are stored here because packets have no room for them.
    fn sequences(&mut self) -> &mut Sequences;

    /// Releases the thread of a waiting task. The task continues without a thread.
    fn park(&mut self, task: TaskId);

    /// Calls another node, with the policies of that call. [`Driver::called`] follows, unless the process crashes before.
    ///
    /// A call with the verb and value of its task's request forwards that request's payload and endpoint. Any other value is decoded by
    /// the verb and the callee: a write to a database with transactions is an [`Order`](crate::packet::Order).
    fn call(&mut self, errand: &Errand);

    /// As [`Runtime::call`], with a payload in place of the value, to a named endpoint of the callee (0 for none).
    fn call_with(&mut self, errand: &Errand, payload: Payload, _endpoint: u16) {
        let (_, value) = payload.split();
        self.call(&Errand { value, ..*errand });
    }

    /// As [`Runtime::call`], for a step of a saga. The callee's side records what it executes.
    #[doc(hidden)]
    fn call_step(&mut self, number: u32, call: &StepCall) {
        self.call_with(&call.errand(number), call.payload(), call.target.endpoint);
    }

    /// The saga step or compensation that a request executes, if any. The result stays available after the call has ended.
    #[doc(hidden)]
    fn saga_step(&self, _: &Request) -> Option<StepCall> {
        None
    }

    /// A primary on this timeline of its log is about to run a transaction. Returns the response instead if the transaction belongs to
    /// an idempotent saga step and must not run.
    #[doc(hidden)]
    fn check_saga_transaction(
        &mut self,
        _: TaskId,
        _: &Request,
        _timeline: u32,
    ) -> Option<Outcome> {
        None
    }

    /// Reports that the commit with this number, made for a request, has become visible or was lost.
    #[doc(hidden)]
    fn note_commit(&mut self, _: &Request, _commit: u32, _is_lost: bool) {}

    /// Reports that a new primary has started this timeline. Transactions on other timelines can no longer commit.
    #[doc(hidden)]
    fn note_timeline(&mut self, _timeline: u32) {}

    /// Runs one of the node's background programs for an internal request. [`Driver::finished`] receives the result.
    ///
    /// The value of a write is decoded by its callee, as for [`Runtime::call`]. The program is not part of the user's session.
    fn start(&mut self, program: u16, request: &Request);

    /// As [`Runtime::start`], with a payload in place of the request's value.
    fn start_with(&mut self, program: u16, request: &Request, payload: Payload) {
        self.start(program, &request.with_payload(payload));
    }

    /// The number of jobs of a kind that the process can run at once; 0 if such jobs take no time, and need not be started.
    fn job_threads(&self, _: Job) -> u32 {
        0
    }

    /// Queues a job for a thread of the process, like a request. [`Driver::job_ended`] follows, unless the process crashes first.
    /// `number` must be new: it keys the job's random draws. Returns false if the queue is full.
    fn start_job(&mut self, _number: u32, _: Job) -> bool {
        false
    }

    /// Starts a timer whose duration is drawn between `min` and `max`, on the local clock.
    fn set_timer(&mut self, key: TimerKey, min: Span, max: Span);

    /// Starts a timer that expires after exactly `span` of simulation time, regardless of clock drift.
    fn wake_after(&mut self, span: Span, key: TimerKey);

    /// Starts a disk sync. [`Driver::synced`] follows, unless the process crashes first.
    fn sync(&mut self);

    /// Records an observation for verdicts and views. Observations are exact, unlike the sampled trace.
    fn observe(&mut self, what: Observed);

    /// Reports state values for the inspector.
    fn report(&mut self, parts: &[(ReportName, u64)]);

    /// Counts an attempt on a route that the driver makes itself. `original`: neither a retry nor caused by one.
    fn attempt(&mut self, route: u16, original: bool);

    /// Records the outcome of an attempt counted with [`Runtime::attempt`].
    fn attempt_ended(&mut self, route: u16, outcome: Outcome);

    /// Counts the arrival of work that holds no thread.
    fn entered(&mut self);

    /// Counts the completion of work that [`Runtime::entered`] counted at time `arrived`.
    fn left(&mut self, arrived: Instant);

    /// Records the process's load. Call it after [`Runtime::entered`] or [`Runtime::left`].
    fn note_load(&mut self);

    /// The simulation time, without clock skew. [`Runtime::left`] measures with it.
    fn now(&self) -> Instant;

    /// Draws a service time, including the process's current slowdown.
    fn work(&self, key: DrawKey, sampler: &Sampler) -> Span;

    /// Records that the driver works on a request for `duration`, so that a latency breakdown does not count it as waiting.
    fn note_work(&mut self, _task: TaskId, _request: u32, _duration: Span) {}

    /// Notes for the request figure that a write is not executed, because its idempotency key is known.
    #[doc(hidden)]
    fn note_deduplicated(&mut self, _task: TaskId) {}

    /// True if an injected error fails the operation with this draw key.
    fn errs(&self, key: DrawKey) -> bool;

    /// A random draw for this process.
    fn draw(&self, purpose: Purpose, key: DrawKey) -> Draw;

    /// Like [`Runtime::draw`], but unaffected by reseeding. Use it for values that are recomputed and must never change.
    fn lasting_draw(&self, purpose: Purpose, key: DrawKey) -> Draw;

    /// A [`Runtime::lasting_draw`] that is the same for all processes of the node.
    fn shared_draw(&self, purpose: Purpose, key: DrawKey) -> Draw {
        self.lasting_draw(purpose, key)
    }

    /// The [`Runtime::shared_draw`] of the callee of a route.
    #[doc(hidden)]
    fn callee_draw(&self, _route: u16, purpose: Purpose, key: DrawKey) -> Draw {
        self.shared_draw(purpose, key)
    }

    /// The route on which a packet arrived.
    fn route_of(&self, packet: &Packet) -> u16;
}

/// Starts a disk sync if there are unsynced records and no sync is in progress.
pub fn begin_sync<R, W>(disk: &mut Disk<R, W>, run: &mut dyn Runtime) {
    if disk.begin_sync() {
        run.sync();
    }
}

/// The address of a message between two nodes: its route, direction and calling process.
#[doc(alias = "Address")]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Way {
    /// Index of the route.
    pub route: u16,
    /// True for a reply, from the callee to the caller.
    pub back: bool,
    /// Index of the calling process within its node.
    pub caller: u32,
}

/// The condition that a process must meet to count as its node's leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Leadership {
    /// The leader must reach a majority of the replicas, itself included.
    ByMajority,
    /// The leader must reach this many replicas, itself included.
    ByQuorum(u32),
    /// The leader is appointed and needs no quorum.
    Appointed,
}

/// The read consistency level of a store whose replicas may lag behind acknowledged writes.
#[doc(alias = "ConsistencyLevel")]
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ReadPromise {
    /// No guarantee beyond that of the replication mode.
    #[default]
    Unsaid,
    /// Read-your-writes: users see their own writes.
    OwnWrites,
    /// Read-your-writes and monotonic reads.
    Session,
    /// Causal consistency through dependency tracking: writes carry the versions that they depend on.
    Dependencies,
    /// Causal consistency through positions in a single log.
    Causal,
    /// Bounded staleness: reads lag by at most this time and, if given, this many versions of a key.
    Within(Span, Option<u32>),
}

/// The settings of a node's [`Driver`], which also create it. They may be replaced during a run.
pub trait MachineSettings: Any + Debug + Send + Sync {
    /// Creates the driver of process `number` in a node with `processes` processes.
    fn driver(&self, number: u32, processes: u32) -> Box<dyn Driver>;

    /// An estimate of the simulation events that one request causes inside the node, after its service time.
    fn expected_events(&self) -> f64;

    /// True if the driver may cause an operation to execute more than once.
    fn repeats(&self) -> bool {
        false
    }

    /// True if the node deduplicates the retries of one call but treats a new call as a new write, as Raft's client sessions do.
    fn deduplicates_attempts(&self) -> bool {
        false
    }

    /// False if a write request changes no stored value, so that repeating it is no duplicate write.
    fn changes_data(&self, _write: &Request) -> bool {
        true
    }

    /// The condition for leading the node; `None` if the node has no leader.
    fn leadership(&self) -> Option<Leadership> {
        None
    }

    /// The node's read consistency level.
    fn read_promise(&self) -> ReadPromise {
        ReadPromise::Unsaid
    }

    /// The protocol's name for a leadership epoch: `term` or `ballot`.
    fn term(&self) -> &'static str {
        "term"
    }

    /// The settings of the store that it embeds, if any. Observers of that store's mode then apply to the node.
    fn embedded(&self) -> Option<&dyn MachineSettings> {
        None
    }

    /// The payload of a write that a driver sends to this node with [`Runtime::call`], which gives only a value.
    fn decode_write(&self, value: u32) -> Payload {
        Payload::Value(value)
    }

    /// The columns that one of its transactions writes, in ascending order, each with the amount that it adds to a new row.
    #[doc(hidden)]
    fn column_changes(&self, _transaction: u32) -> Vec<(u32, i64)> {
        Vec::new()
    }

    /// True if the node rejects transactions with an outdated fencing token.
    #[doc(hidden)]
    fn fences(&self) -> bool {
        false
    }

    /// The settings as [`Any`], for downcasting.
    fn as_any(&self) -> &dyn Any;
}
