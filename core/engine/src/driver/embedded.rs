//! A store's driver that runs inside another driver, which uses it as a replicated log.

use std::collections::VecDeque;

use netsplit_base::random::{Draw, DrawKey, Purpose, RandomKey, Sampler};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::events::Sequences;
use netsplit_machines::traffic::InstanceSet;
use netsplit_machines::transactions::two_phase;
use slotmap::{Key, KeyData};

use super::{Address, Driver, Job, OutboundCall, Runtime, TaskId, TimerKey, TransactionMessages};
use crate::packet::{Packet, Request};
use crate::payload::Payload;
use crate::payload_store::{PayloadHandle, PayloadStore};
use crate::protocols::saga::StepCall;
use crate::recording::accesses::BranchAccess;
use crate::vocabulary::{MessageKind, Observed, Outcome, ReportName};

/// An offset added to the embedded store's timer numbers, so that they cannot collide with the outer driver's timers.
const TIMER_OFFSET: u32 = 1 << 16;

/// The slot map version that marks the task ids of internal requests. No run reuses a slot often enough to reach this version.
const INTERNAL_TASK_VERSION: u64 = 0xffff_ffff << 32;

/// The store's reply to a request.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct StoreReply {
    /// The id of the task (request in progress) that this reply answers.
    pub task: TaskId,
    /// How the request ended.
    pub outcome: Outcome,
    /// The value that was read or, in a redirect, the leader hint.
    pub value: u32,
}

/// A key-value store that another [`Driver`] (the outer driver) runs inside its own process, to store its state.
///
/// The store uses the process's network, disk and timers as usual. Its replies go to the outer driver instead of to callers, so the outer
/// driver needs no knowledge of the replication protocol.
#[derive(Clone)]
pub struct EmbeddedStore {
    driver: Box<dyn Driver>,
    replies: VecDeque<StoreReply>,
    /// The highest log position that the store has reported for an internal request.
    log_position: u32,
    /// The number of internal requests so far.
    request_count: u32,
}

impl EmbeddedStore {
    /// Embeds the driver of a store.
    pub fn new(driver: Box<dyn Driver>) -> Self {
        Self { driver, replies: VecDeque::new(), log_position: 0, request_count: 0 }
    }

    /// The embedded store's driver, for read-only queries. Use [`Self::drive`] for methods that need a [`Runtime`].
    pub fn driver(&self) -> &dyn Driver {
        &*self.driver
    }

    /// Mutable access to the store's driver.
    pub fn driver_mut(&mut self) -> &mut dyn Driver {
        &mut *self.driver
    }

    /// Allocates a task id and a sequence number for an internal request: one that the enclosing driver, not a remote caller, sends to the store.
    pub fn internal_task(&mut self) -> (TaskId, u32) {
        self.request_count += 1;
        let key_data = KeyData::from_ffi(INTERNAL_TASK_VERSION | u64::from(self.request_count));
        (key_data.into(), self.request_count)
    }

    /// Calls `act` with the store's driver and a runtime that queues the store's replies for [`Self::next_reply`].
    ///
    /// `label` translates the `(key, value)` of each appended log entry into the pair that the run's recording shows.
    pub fn drive(
        &mut self,
        run: &mut dyn Runtime,
        label: &dyn Fn(u32, u32) -> (u32, u32),
        act: impl FnOnce(&mut dyn Driver, &mut dyn Runtime),
    ) {
        let mut store_runtime = InnerRuntime {
            outer: run,
            replies: &mut self.replies,
            log_position: &mut self.log_position,
            label,
        };
        act(&mut *self.driver, &mut store_runtime);
    }

    /// Removes and returns the store's next pending reply, if any.
    pub fn next_reply(&mut self) -> Option<StoreReply> {
        self.replies.pop_front()
    }

    /// The log position that a session must reach to see all acknowledged internal writes; 0 if the store has no sessions.
    pub fn position(&self) -> u32 {
        self.log_position
    }

    /// Converts the key of an expired timer to the key that the embedded store set; `None` if the timer belongs to the outer driver.
    pub fn timer_key(key: TimerKey) -> Option<TimerKey> {
        let timer = key.timer.checked_sub(TIMER_OFFSET)?;
        Some(TimerKey { timer, ..key })
    }
}

fn is_internal(task: TaskId) -> bool {
    task.data().as_ffi() & INTERNAL_TASK_VERSION == INTERNAL_TASK_VERSION
}

fn outer_key(key: TimerKey) -> TimerKey {
    let timer = key.timer + TIMER_OFFSET;
    TimerKey { timer, ..key }
}

/// The [`Runtime`] given to the embedded store. It intercepts replies and forwards most other calls to the outer runtime.
struct InnerRuntime<'a> {
    outer: &'a mut dyn Runtime,
    replies: &'a mut VecDeque<StoreReply>,
    log_position: &'a mut u32,
    label: &'a dyn Fn(u32, u32) -> (u32, u32),
}

/// Implements methods by calling the outer runtime.
macro_rules! forward {
    (mut: $($name:ident($($argument:ident: $type:ty),*) $(-> $result:ty)?;)*) => {
        $(fn $name(&mut self, $($argument: $type),*) $(-> $result)? {
            self.outer.$name($($argument),*)
        })*
    };
    (shared: $($name:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => {
        $(fn $name(&self, $($argument: $type),*) -> $result {
            self.outer.$name($($argument),*)
        })*
    };
}

impl Runtime for InnerRuntime<'_> {
    fn reply(&mut self, task: TaskId, outcome: Outcome, value: u32) {
        self.replies.push_back(StoreReply { task, outcome, value });
    }

    fn note_seen(&mut self, task: TaskId, position: u32) {
        if is_internal(task) {
            *self.log_position = position;
        } else {
            self.outer.note_seen(task, position);
        }
    }

    /// Releases the task's thread, unless the request is internal or the store has already answered it.
    fn park(&mut self, task: TaskId) {
        if !is_internal(task) && self.replies.iter().all(|reply| reply.task != task) {
            self.outer.park(task);
        }
    }

    fn set_timer(&mut self, key: TimerKey, min: Span, max: Span) {
        self.outer.set_timer(outer_key(key), min, max);
    }

    fn wake_after(&mut self, span: Span, key: TimerKey) {
        self.outer.wake_after(span, outer_key(key));
    }

    fn observe(&mut self, mut observation: Observed) {
        if let Observed::Appended { key, value, .. } = &mut observation {
            (*key, *value) = (self.label)(*key, *value);
        }
        self.outer.observe(observation);
    }

    /// Omits the key count, because the embedded store's keys are internal.
    fn report(&mut self, parts: &[(ReportName, u64)]) {
        for parts in parts.split(|(name, _)| *name == ReportName::Keys) {
            self.outer.report(parts);
        }
    }

    forward! {
        mut:
        letters() -> &mut PayloadStore;
        send(to: u32, ordinal: u32, kind: MessageKind, letter: PayloadHandle);
        converse(conversation: u64, way: Address, kind: MessageKind, letter: PayloadHandle);
        conversation(conversation: u64) -> Option<&mut TransactionMessages>;
        begin_conversation(conversation: u64, random_key: RandomKey, traced: bool);
        begin_own_conversation(conversation: u64);
        set_random_key(key: Option<RandomKey>);
        transaction_key(transaction: u64, step: u32, stage: u8) -> Option<RandomKey>;
        reply_with_instances(task: TaskId, instances: InstanceSet);
        note_version(task: TaskId, version: u64);
        sequences() -> &mut Sequences;
        call(call: &OutboundCall, payload: Option<Payload>);
        call_step(number: u32, call: &StepCall);
        check_saga_transaction(task: TaskId, request: &Request, timeline: u32) -> Option<Outcome>;
        note_commit(request: &Request, commit: u32, is_lost: bool);
        note_read(request: &Request, value: u32);
        note_miss(task: TaskId);
        note_branch(branch: two_phase::BranchId, change: BranchAccess);
        note_timeline(timeline: u32);
        start(program: u16, request: &Request);
        start_job(number: u32, job: Job) -> bool;
        sync();
        balance(route: u16, request: &Request, excluded: &[u32]) -> u32;
        extend_lookup(task: TaskId, wait: Span);
        attempt(route: u16, original: bool);
        attempt_ended(route: u16, outcome: Outcome);
        entered();
        left(arrived: Instant);
        note_load();
        note_deduplicated(task: TaskId);
        note_work(task: TaskId, request: u32, duration: Span);
        note_worked(task: TaskId, duration: Span);
    }

    forward! {
        shared:
        local_now() -> Instant;
        monotonic_now() -> Instant;
        defers_fsync() -> bool;
        flushes_periodically() -> bool;
        version_seen(task: TaskId) -> u64;
        job_threads(job: Job) -> u32;
        callees(route: u16) -> Vec<super::Callee>;
        is_disk_stalled() -> bool;
        now() -> Instant;
        work(key: DrawKey, sampler: &Sampler) -> Span;
        errs(key: DrawKey) -> bool;
        fails_peer_request(packet: &Packet) -> bool;
        fails_candidacy(timeout: TimerKey) -> bool;
        draw(purpose: Purpose, key: DrawKey) -> Draw;
        lasting_draw(purpose: Purpose, key: DrawKey) -> Draw;
        shared_draw(purpose: Purpose, key: DrawKey) -> Draw;
        callee_draw(route: u16, purpose: Purpose, key: DrawKey) -> Draw;
        saga_step(request: &Request) -> Option<StepCall>;
        route_of(packet: &Packet) -> u16;
    }
}
