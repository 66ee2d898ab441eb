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
    /// A request inside a process.
    pub struct TaskId;
}

/// One setting of a timer. A driver tells by the two numbers which timer it is, and whether it was set anew since.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimerKey {
    /// Number of the timer.
    pub timer: u32,
    /// Number of the setting.
    pub setting: u32,
}

/// Something that a handler asks of its own process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Deed {
    /// The value of the key, if it is there.
    Recall,
    /// To keep a value of the key.
    Keep,
    /// To drop the value of the key.
    Drop,
}

/// The extent of a request that a process passes on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reach {
    /// The node that has its key.
    One,
    /// The nodes that have its key and a second one, in a transaction.
    Two,
    /// Every node.
    All,
}

/// A call that a driver makes itself, to another node.
#[derive(Clone, Copy, Debug)]
pub struct Errand {
    /// The number by which [`Driver::called`] tells the end of it.
    pub number: u32,
    /// The route.
    pub route: u16,
    /// The request that waits for it, if one does: the call shares its luck and its deadline.
    pub task: Option<TaskId>,
    /// The client's request whose value is written, where neither a task nor `value` tells: for a compare-and-set.
    pub writer: Option<u32>,
    /// The operation.
    pub verb: Verb,
    /// The key.
    pub key: u32,
    /// The value that is written, or that a compare-and-set expects; 0 if none. Other content is encoded as in [`Request::value`].
    pub value: u32,
}

/// A machine that a process runs beside its slots.
pub trait Driver {
    /// The process is up, for the first time or again: the driver starts from what its disk has. `life` counts the crashes so far.
    fn recover(&mut self, life: u32, run: &mut dyn Runtime);

    /// The process serves requests again after a restart: right after [`Driver::recover`], or once its startup probe has passed.
    fn ready(&mut self, _: &mut dyn Runtime) {}

    /// A graceful shutdown starts. The process still accepts requests.
    fn deregister(&mut self, _: &mut dyn Runtime) {}

    /// A graceful shutdown has drained the process; [`Driver::crash`] follows at once.
    fn exit(&mut self, _: &mut dyn Runtime) {}

    /// The work of a request is done: the driver acts on it, and replies now or later.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime);

    /// A handler asks for something in the middle of a request, and goes on with the reply.
    fn consult(&mut self, task: TaskId, _: Deed, _: &Request, run: &mut dyn Runtime) {
        run.reply(task, Outcome::Error, 0);
    }

    /// As [`Driver::act`], for a request that the process passes on to other nodes.
    fn pass_on(&mut self, task: TaskId, _: Reach, request: &Request, run: &mut dyn Runtime) {
        self.act(task, request, run);
    }

    /// A call has ended that [`Runtime::call`] began.
    fn called(&mut self, _number: u32, _: Outcome, _value: u32, _: &mut dyn Runtime) {}

    /// A program that [`Runtime::start`] began has ended, with the value that its last answer brought; 0 if none.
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

    /// All that it keeps in memory to be faster is dropped.
    fn flush(&mut self) {}

    /// A letter arrives from a process, to be opened: `from` is its number among those of its node.
    fn receive(&mut self, from: u32, packet: &Packet, letter: Letter, run: &mut dyn Runtime);

    /// A timer has run out, and the process is there. It may have been set anew or cancelled since, or by an earlier life.
    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime);

    /// The sync of the disk has ended that [`Runtime::sync`] began.
    fn synced(&mut self, run: &mut dyn Runtime);

    /// The process is gone: only what is durable is left.
    fn crash(&mut self, run: &mut dyn Runtime);

    /// The disk is replaced by an empty one.
    fn lose_disk(&mut self);

    /// Records on its disk.
    fn records(&self) -> u64;

    /// The term that it leads, if it leads: a process that is alone leads itself.
    fn leads(&self) -> Option<u64> {
        None
    }

    /// For a call that delivers an event: whether its batch has an earlier event, and whether it has a later one.
    #[doc(hidden)]
    fn batch_neighbours(&self, _route: u16, _key: u32, _value: u32) -> (bool, bool) {
        (false, false)
    }

    /// The process of a callee that a call is for, by its number, where that is not for the balance of the call to choose.
    fn callee(&self, _route: u16, _key: u32, _value: u32) -> Option<u32> {
        None
    }

    /// Takes other settings in the middle of a run: those of its own node.
    fn configure(&mut self, _: &dyn MachineSettings) {}

    /// Other settings hold from now on, and it may act on them.
    fn configured(&mut self, _: &mut dyn Runtime) {}

    /// Arrival times of the work that it has under way beside the slots.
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

    /// True while it restores its state after a restart.
    fn is_recovering(&self) -> bool {
        false
    }
}

/// The environment of a driver.
pub trait Runtime {
    /// The clock of the process's host.
    fn local_now(&self) -> Instant;

    /// Letters on their way: where messages are posted and opened.
    fn letters(&mut self) -> &mut Letters;

    /// Sends a letter to another process of the same node, by its number.
    fn send(&mut self, to: u32, ordinal: u32, kind: MessageKind, letter: Letter);

    /// Sends a letter that belongs to a conversation on a route between two nodes. A letter to a replicated store goes to all its
    /// replicas, and the answer leaves from the replica that sends it.
    fn converse(&mut self, conversation: u64, way: Way, kind: MessageKind, letter: Letter);

    /// Notes kept outside of all processes on a conversation, if it was begun.
    fn conversation(&mut self, conversation: u64) -> Option<&mut Conversation>;

    /// Begins a conversation on behalf of a request, unless it was begun before.
    fn begin_conversation(&mut self, conversation: u64, fortune: Fortune, traced: bool);

    /// Begins a conversation on behalf of nobody, unless it was begun before: its luck is that of the process.
    fn begin_own_conversation(&mut self, conversation: u64);

    /// Answers a request.
    fn reply(&mut self, task: TaskId, outcome: Outcome, value: u32);

    /// Answers a discovery lookup. The response carries a handle to the list.
    fn reply_with_instances(&mut self, task: TaskId, _: InstanceSet) {
        self.reply(task, Outcome::Error, 0);
    }

    /// Notes for the answer to a request which position in a log later reads of its session must include.
    fn note_seen(&mut self, task: TaskId, position: u32);

    /// Notes for the answer to a request which version of the key it shows: later requests of the same user say so.
    fn note_version(&mut self, task: TaskId, version: u64);

    /// The newest version of the key that this node has shown to the user of a request; 0 if none.
    fn version_seen(&self, task: TaskId) -> u64;

    /// The sequence numbers that events carry: packets have no room for them.
    fn sequences(&mut self) -> &mut Sequences;

    /// Frees the slot of a request that waits for others; it goes on without one.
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

    /// Runs one of the node's background programs for a request that nobody has sent; [`Driver::finished`] tells the end of it.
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

    /// Starts a timer: it runs out after a time drawn from a range of the local clock's time.
    fn set_timer(&mut self, key: TimerKey, min: Span, max: Span);

    /// Starts a timer that runs out after exactly so long.
    fn wake_after(&mut self, span: Span, key: TimerKey);

    /// Begins a sync of the disk: [`Driver::synced`] follows unless the process crashes before.
    fn sync(&mut self);

    /// Notes what verdicts and views need exactly.
    fn observe(&mut self, what: Observed);

    /// Notes parts of the state, for the inspector.
    fn report(&mut self, parts: &[(ReportName, u64)]);

    /// Counts an attempt on a route that the driver makes itself. `original`: neither a retry nor caused by one.
    fn attempt(&mut self, route: u16, original: bool);

    /// Counts the end of such an attempt.
    fn attempt_ended(&mut self, route: u16, outcome: Outcome);

    /// Counts a piece of work that begins beside the slots.
    fn entered(&mut self);

    /// Counts the end of such a piece of work, which arrived then.
    fn left(&mut self, arrived: Instant);

    /// Notes the load after pieces of work began or ended.
    fn note_load(&mut self);

    /// The present moment, by which [`Runtime::left`] measures.
    fn now(&self) -> Instant;

    /// Duration of a piece of work here and now.
    fn work(&self, key: DrawKey, sampler: &Sampler) -> Span;

    /// Notes that the driver works on a request for so long from now, so that explanations do not take that time for a wait.
    fn note_work(&mut self, _task: TaskId, _request: u32, _duration: Span) {}

    /// Notes for the request figure that a write is not executed, because its idempotency key is known.
    #[doc(hidden)]
    fn note_deduplicated(&mut self, _task: TaskId) {}

    /// True if a fault makes the process fail at what has this key.
    fn errs(&self, key: DrawKey) -> bool;

    /// A draw of the process's own luck.
    fn draw(&self, purpose: Purpose, key: DrawKey) -> Draw;

    /// The same for what never changes and is asked for again: other luck from some moment on leaves it as it was.
    fn lasting_draw(&self, purpose: Purpose, key: DrawKey) -> Draw;

    /// A lasting draw that is the same for all processes of the node: that of its first process.
    fn shared_draw(&self, purpose: Purpose, key: DrawKey) -> Draw {
        self.lasting_draw(purpose, key)
    }

    /// The [`Runtime::shared_draw`] of the callee of a route.
    #[doc(hidden)]
    fn callee_draw(&self, _route: u16, purpose: Purpose, key: DrawKey) -> Draw {
        self.shared_draw(purpose, key)
    }

    /// The route that a packet came by.
    fn route_of(&self, packet: &Packet) -> u16;
}

/// Begins a sync of a driver's disk if there is something to sync and none runs.
pub fn begin_sync<R, W>(disk: &mut Disk<R, W>, run: &mut dyn Runtime) {
    if disk.begin_sync() {
        run.sync();
    }
}

/// The way of a letter between two nodes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Way {
    /// Index of the route.
    pub route: u16,
    /// True if it goes back, from the callee to the caller.
    pub back: bool,
    /// Number of the caller's process that it comes from, or goes back to.
    pub caller: u32,
}

/// Condition under which one process leads the others of its node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Leadership {
    /// It exchanges messages with a majority, itself included.
    ByMajority,
    /// It exchanges messages with so many, itself included.
    ByQuorum(u32),
    /// It was appointed.
    Appointed,
}

/// Promise of a store to those who read it, where not all of its processes know all that is confirmed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ReadPromise {
    /// None beyond what its replication brings.
    #[default]
    Unsaid,
    /// Users see their own writes.
    OwnWrites,
    /// Users see their own writes, and never less than before.
    Session,
    /// The same, and no effect without its cause: writes carry the versions that they depend on.
    Dependencies,
    /// The same, by positions in one log.
    Causal,
    /// Nobody misses a write that was confirmed so long ago, nor more than so many versions of a key.
    Within(Span, Option<u32>),
}

/// The live values of what a process runs beside its slots.
pub trait MachineSettings: Any + Debug + Send + Sync {
    /// The driver of the process of that number among so many.
    fn driver(&self, number: u32, processes: u32) -> Box<dyn Driver>;

    /// About how many events one request causes after its work, within the node and between its processes.
    fn expected_events(&self) -> f64;

    /// True if it may have the same done more than once.
    fn repeats(&self) -> bool {
        false
    }

    /// True if it executes the attempts of one call only once, but takes another call for a new write, as Raft's client sessions do.
    fn deduplicates_attempts(&self) -> bool {
        false
    }

    /// False if a write request changes no stored value, so that repeating it is no duplicate write.
    fn changes_data(&self, _write: &Request) -> bool {
        true
    }

    /// Conditions under which one of the processes leads the others, if one does.
    fn leadership(&self) -> Option<Leadership> {
        None
    }

    /// Its promise to those who read it.
    fn read_promise(&self) -> ReadPromise {
        ReadPromise::Unsaid
    }

    /// Its word for the time of a leader, which has a number: a term, or a ballot.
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

    /// True if it rejects transactions with an outdated fencing token.
    #[doc(hidden)]
    fn fences(&self) -> bool {
        false
    }

    /// The same as any value, to be asked for its type.
    fn as_any(&self) -> &dyn Any;
}
