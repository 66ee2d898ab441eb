//! Invokes drivers and implements their runtime.

use std::sync::Arc;

use netsplit_base::random::{Draw, DrawKey, Purpose, RandomKey, Sampler};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::events::Sequences;
use netsplit_machines::traffic::InstanceSet;
use netsplit_machines::transactions::two_phase;

use super::event::Event;
use super::run::Simulation;
use crate::driver::operation_keys::OperationKeys;
use crate::driver::{
    Address, Callee, Driver, FanOut, Job, OutboundCall, Runtime, TaskId, TimerKey,
    TransactionMessages,
};
use crate::packet::{Body, Packet, Request};
use crate::payload::{Payload, SessionVersions};
use crate::payload_store::{PayloadHandle, PayloadStore};
use crate::protocols::saga::StepCall;
use crate::recording::accesses::BranchAccess;
use crate::recording::{Annotation, StepEvent};
use crate::vocabulary::{MessageKind, NO_REQUEST, Observed, Outcome, ReportName};

/// A sync that takes this long is a stall, as is any that a fault has slowed.
const DISK_STALL: Span = Span::from_millis(50);

/// The runtime of one process's driver.
pub(super) struct DriverRuntime<'a> {
    simulation: &'a mut Simulation,
    process: u32,
    /// See [`Runtime::set_random_key`].
    random_key: Option<RandomKey>,
}

impl Simulation {
    /// Runs a closure on the driver of a process, if it has one.
    pub(super) fn with_driver(
        &mut self,
        process: u32,
        action: impl FnOnce(&mut dyn Driver, &mut DriverRuntime<'_>),
    ) {
        let Some(mut driver) = self.processes.take_driver(process) else {
            return;
        };
        action(&mut *driver, &mut DriverRuntime { simulation: self, process, random_key: None });
        self.processes.put_driver(process, driver);
    }

    /// Starts the driver of every launched process.
    pub(super) fn start_drivers(&mut self) {
        for process in self.processes.ids() {
            if self.processes.replica(process).is_launched() {
                self.recover_driver(process);
            }
        }
    }

    /// Restores a process's driver from its disk.
    pub(super) fn recover_driver(&mut self, process: u32) {
        let incarnation = self.processes.driver_state(process).map_or(0, |machine| machine.life);
        self.with_driver(process, |driver, run| driver.recover(incarnation, run));
    }

    /// Crashes a process's driver and starts a new incarnation.
    pub(super) fn crash_driver(&mut self, process: u32) {
        if let Some(machine) = self.processes.driver_state(process) {
            machine.life += 1;
            machine.stalled_until = Instant::ZERO;
        }
        self.with_driver(process, |driver, run| driver.crash(run));
    }

    /// Completes a disk sync, unless the process has crashed since it began.
    pub(super) fn finish_sync(&mut self, process: u32, incarnation: u32) {
        // A stale completion would mark the records of the new incarnation as durable too early.
        if self.processes.driver_state(process).is_some_and(|machine| machine.life == incarnation) {
            self.with_driver(process, |driver, run| driver.synced(run));
        }
    }

    /// Delivers a timer to a driver, unless its process is down.
    pub(super) fn fire_driver_timer(&mut self, process: u32, key: TimerKey) {
        if self.faults.process_condition(process).is_running() {
            self.with_driver(process, |driver, run| driver.timer(key, run));
        }
    }

    /// Passes a request to the driver after its service time.
    pub(super) fn dispatch_to_driver(&mut self, process: u32, task: TaskId, request: &Request) {
        if self.processes.driver_state(process).is_none() {
            return self.finish_task(task, Outcome::Error, 0);
        }
        self.with_driver(process, |driver, run| driver.act(task, request, run));
    }

    /// Passes a request to the driver, which forwards it to other nodes.
    pub(super) fn forward_via_driver(
        &mut self,
        process: u32,
        task: TaskId,
        reach: FanOut,
        request: &Request,
    ) {
        self.with_driver(process, |driver, run| {
            driver.pass_on(task, reach, request, run);
        });
    }

    /// Replaces the disk of a stopped process with an empty one.
    pub fn lose_disk(&mut self, process: u32) {
        self.with_driver(process, |driver, run| {
            driver.lose_disk();
            driver.crash(run);
        });
    }

    /// Notifies the running drivers of new settings.
    pub(super) fn notify_drivers_of_settings(&mut self) {
        for process in self.processes.ids() {
            // A process that is down must not send messages or start timers.
            if self.faults.process_condition(process).is_running() {
                self.with_driver(process, |driver, run| driver.configured(run));
            }
        }
    }
}

impl Runtime for DriverRuntime<'_> {
    fn local_now(&self) -> Instant {
        self.simulation.processes[self.process].wall_clock.shows(self.simulation.now)
    }

    fn monotonic_now(&self) -> Instant {
        self.simulation.local_now(self.process)
    }

    fn letters(&mut self) -> &mut PayloadStore {
        self.simulation.transport.payloads()
    }

    fn send(&mut self, to: u32, ordinal: u32, kind: MessageKind, letter: PayloadHandle) {
        let process_info = self.simulation.shape.processes[self.process as usize];
        let Some(route) = self.simulation.shape.peer_routes[process_info.node as usize] else {
            return self.simulation.transport.payloads().discard(letter);
        };
        let stream_key = self
            .random_key
            .unwrap_or_else(|| RandomKey::of_request(process_info.entity, to, ordinal));
        let link = self.simulation.shape.routes[route as usize].link(process_info.replica, to);
        let entity = self.simulation.shape.entities[0];
        let traced = self.simulation.is_traced(entity, DrawKey::leg(stream_key, 1, 0));
        self.simulation.recorder.attempt(self.simulation.now, route, true);
        self.simulation.send(Packet {
            random_key: stream_key,
            link,
            request: NO_REQUEST,
            // The low 16 bits suffice to distinguish the messages in flight on one link.
            attempt: ordinal as u16,
            kind,
            traced,
            body: Body::Letter(letter),
        });
    }

    fn converse(
        &mut self,
        conversation: u64,
        address: Address,
        kind: MessageKind,
        letter: PayloadHandle,
    ) {
        let shape = &self.simulation.shape;
        let callee = shape.routes[address.route as usize].to as usize;
        let sender = shape.processes[self.process as usize].replica;
        let (first_replica, last_replica) = match (shape.traits[callee].is_store, address.back) {
            (false, _) => (0, 0),
            (true, true) => (sender, sender),
            (true, false) => (0, shape.topology.nodes[callee].members() - 1),
        };
        for replica in first_replica..=last_replica {
            let transport = &mut self.simulation.transport;
            let letter = if replica == last_replica {
                Some(letter)
            } else {
                transport.payloads().copy(letter)
            };
            let packet = letter.and_then(|letter| {
                transport.conversation_packet(conversation, (address, replica), kind, letter)
            });
            if let Some(packet) = packet {
                self.simulation.send(packet);
            }
        }
    }

    fn conversation(&mut self, conversation: u64) -> Option<&mut TransactionMessages> {
        self.simulation.transport.conversation(conversation)
    }

    fn begin_conversation(&mut self, conversation: u64, random_key: RandomKey, traced: bool) {
        self.simulation.transport.begin_conversation(
            conversation,
            TransactionMessages::new(random_key, traced),
            Some(OperationKeys::new(random_key)),
        );
    }

    fn begin_own_conversation(&mut self, conversation: u64) {
        let entity = self.simulation.shape.processes[self.process as usize].entity;
        let stream_key = RandomKey::of_request(entity, NO_REQUEST, 0);
        let traced = self.simulation.is_traced(entity, DrawKey::leg(stream_key, 0, 0));
        let messages = TransactionMessages::new(stream_key, traced);
        self.simulation.transport.begin_conversation(conversation, messages, None);
    }

    fn set_random_key(&mut self, key: Option<RandomKey>) {
        self.random_key = key;
    }

    fn transaction_key(&mut self, transaction: u64, step: u32, stage: u8) -> Option<RandomKey> {
        let node = self.simulation.processes[self.process].node;
        let entity = self.simulation.shape.entities[node as usize];
        let keys = self.simulation.transport.transaction_keys(transaction)?;
        Some(keys.next_attempt(entity, u64::from(step) << 8 | u64::from(stage)))
    }

    fn reply(&mut self, task: TaskId, outcome: Outcome, value: u32) {
        self.simulation.on_driver_reply(task, outcome, value);
    }

    fn reply_with_instances(&mut self, task: TaskId, instances: InstanceSet) {
        let handle = self.simulation.policies.endpoint_lists.intern(Arc::new(instances));
        self.simulation.on_driver_reply(task, Outcome::Success, handle);
    }

    fn note_seen(&mut self, task: TaskId, position: u32) {
        self.simulation.tasks.advance_session(task, position);
    }

    fn note_version(&mut self, task: TaskId, version: u64) {
        self.simulation.attach_version(self.process, task, version);
    }

    fn version_seen(&self, task: TaskId) -> u64 {
        self.simulation.session_version(self.process, task)
    }

    fn sequences(&mut self) -> &mut Sequences {
        &mut self.simulation.event_sequences
    }

    fn callees(&self, route: u16) -> Vec<Callee> {
        self.simulation.callees(self.process, route)
    }

    fn balance(&mut self, route: u16, request: &Request, excluded: &[u32]) -> u32 {
        self.simulation.balance(self.process, route, request, excluded)
    }

    fn extend_lookup(&mut self, task: TaskId, wait: Span) {
        let run = &mut *self.simulation;
        if run.shape.traits[usize::from(run.processes[self.process].node)].is_aside
            && let Some(task) = run.tasks.get(task)
            && run.calls.get(task.request.call).is_some()
        {
            run.calls.extended_lookups.insert(task.request.call, run.now + wait);
        }
    }

    fn is_disk_stalled(&self) -> bool {
        let state = self.simulation.processes[self.process].driver_state.as_ref();
        state.is_some_and(|state| self.simulation.now < state.stalled_until)
    }

    fn park(&mut self, task: TaskId) {
        self.simulation.park(task);
    }

    fn call(&mut self, call: &OutboundCall, payload: Option<Payload>) {
        self.simulation.start_outbound_call(self.process, call, payload, self.random_key);
    }

    fn call_step(&mut self, number: u32, call: &StepCall) {
        self.simulation.start_step_call(self.process, number, call);
    }

    fn saga_step(&self, request: &Request) -> Option<StepCall> {
        self.simulation.saga_steps.step_of(request.call)
    }

    fn check_saga_transaction(
        &mut self,
        task: TaskId,
        request: &Request,
        timeline: u32,
    ) -> Option<Outcome> {
        let run = &mut *self.simulation;
        let primary = (run.processes[self.process].node, timeline);
        let kind = run.recorder.kind_of(request.request);
        run.saga_steps.begin_transaction((request.call, task), primary, (&run.plan, kind))
    }

    fn note_commit(&mut self, request: &Request, commit: u32, is_lost: bool) {
        let node = self.simulation.processes[self.process].node;
        if is_lost {
            self.simulation.saga_steps.lose_commit(request.call);
        } else {
            self.simulation.saga_steps.record_commit(request.call, node, commit);
        }
    }

    fn note_read(&mut self, request: &Request, value: u32) {
        if let Some(access) = self.simulation.calls.get(request.call).and_then(|call| call.access) {
            self.simulation.recorder.record_read(access, value);
        }
    }

    fn note_miss(&mut self, task: TaskId) {
        let simulation = &mut *self.simulation;
        let call =
            simulation.tasks.get(task).and_then(|task| simulation.calls.get(task.request.call));
        if let Some(access) = call.and_then(|call| call.access) {
            simulation.recorder.access_details(access).is_miss = true;
        }
    }

    fn note_branch(&mut self, branch: two_phase::BranchId, change: BranchAccess) {
        self.simulation.record_branch(branch, change);
    }

    fn note_timeline(&mut self, timeline: u32) {
        let node = self.simulation.processes[self.process].node;
        self.simulation.saga_steps.start_timeline(node, timeline);
    }

    fn start(&mut self, program: u16, request: &Request) {
        let request =
            Request { versions: SessionVersions::NONE, ..request.with_payload(request.payload()) };
        self.simulation.start_background(self.process, program, request);
    }

    fn job_threads(&self, job: Job) -> u32 {
        self.simulation.job_threads(self.process, job)
    }

    fn start_job(&mut self, number: u32, job: Job) -> bool {
        self.simulation.start_job(self.process, number, job, self.random_key)
    }

    fn set_timer(&mut self, key: TimerKey, min: Span, max: Span) {
        let timer_ordinal = u64::from(key.timer) << 32 | u64::from(key.setting);
        let fraction = self.draw(Purpose::Timer, DrawKey::ordinal(timer_ordinal)).uniform();
        let delay = min + (max - min).scaled(fraction);
        let process = self.process;
        self.simulation.schedule_on_local_clock(process, delay, Event::Timer { process, key });
    }

    fn wake_after(&mut self, span: Span, key: TimerKey) {
        let at = self.simulation.now + span;
        let process = self.process;
        self.simulation.schedule(at, Event::Timer { process, key });
    }

    fn sync(&mut self) {
        let process = self.process;
        let Some(machine) = self.simulation.processes.driver_state(process) else {
            return;
        };
        machine.sync_count += 1;
        let life = machine.life;
        let key = DrawKey::ordinal(self.random_key.map_or(machine.sync_count, RandomKey::as_u64));
        let draw = self.draw(Purpose::Fsync, key);
        let node = self.simulation.processes[process].node;
        let settings = &self.simulation.settings.nodes[node as usize];
        if let Some(interval) = settings.flush_interval {
            let due = Instant((self.simulation.now.0 + 1).next_multiple_of(interval.0));
            self.simulation.schedule(due, Event::Synced { process, life });
        } else if let Some(fsync) = &settings.fsync {
            let usual = fsync.sample(draw);
            let duration = self.simulation.faults.sync_time(process, usual);
            let completes_at = self.simulation.now + duration;
            if (duration > usual || duration >= DISK_STALL)
                && let Some(machine) = self.simulation.processes.driver_state(process)
            {
                machine.stalled_until = completes_at;
            }
            self.simulation.schedule(completes_at, Event::Synced { process, life });
        }
    }

    fn defers_fsync(&self) -> bool {
        let node = self.simulation.processes[self.process].node;
        self.simulation.settings.nodes[usize::from(node)].defers_fsync
    }

    fn flushes_periodically(&self) -> bool {
        let node = self.simulation.processes[self.process].node;
        self.simulation.settings.nodes[usize::from(node)].flush_interval.is_some()
    }

    fn observe(&mut self, observation: Observed) {
        self.simulation.recorder.observe(self.simulation.now, self.process, observation);
    }

    fn report(&mut self, parts: &[(ReportName, u64)]) {
        self.simulation.recorder.report(self.simulation.now, self.process, parts);
    }

    fn attempt(&mut self, route: u16, original: bool) {
        self.simulation.recorder.attempt(self.simulation.now, route, original);
    }

    fn attempt_ended(&mut self, route: u16, outcome: Outcome) {
        self.simulation.recorder.attempt_ended(self.simulation.now, route, outcome);
    }

    fn entered(&mut self) {
        if let Some(machine) = self.simulation.processes.driver_state(self.process) {
            machine.active_work_items += 1;
        }
        self.simulation.recorder.entered(self.process);
    }

    fn left(&mut self, arrived: Instant) {
        if let Some(machine) = self.simulation.processes.driver_state(self.process) {
            machine.active_work_items -= 1;
        }
        self.simulation.recorder.left(self.simulation.now, self.process, arrived);
    }

    fn note_load(&mut self) {
        self.simulation.record_load(self.process);
    }

    fn now(&self) -> Instant {
        self.simulation.now
    }

    fn work(&self, key: DrawKey, sampler: &Sampler) -> Span {
        self.simulation.sample_service_time(self.process, key, sampler)
    }

    fn note_work(&mut self, task: TaskId, request: u32, duration: Span) {
        let now = self.simulation.now;
        let until = self.simulation.now + duration;
        let step = StepEvent::Works { task, until };
        self.simulation.recorder.step(now, request, step);
    }

    fn note_worked(&mut self, task: TaskId, duration: Span) {
        self.simulation.record_work(task, duration);
    }

    fn note_deduplicated(&mut self, task: TaskId) {
        if self.simulation.recorder.has_detailed_traces() {
            let annotation = Annotation::Deduplicated(task);
            self.simulation.recorder.annotate(self.simulation.now, annotation);
        }
    }

    fn errs(&self, key: DrawKey) -> bool {
        self.simulation.should_fail(self.process, key)
    }

    /// A failover monitor only probes whether the process runs, so it misses a gray failure.
    fn fails_peer_request(&self, packet: &Packet) -> bool {
        let run = &*self.simulation;
        let rate = run.faults.replica_error_rate(self.process);
        let is_probe = || {
            let sender = run.shape.topology.links[packet.link as usize].from;
            run.settings.nodes[usize::from(run.processes[self.process].node)].lifecycle.monitor
                == Some(sender)
        };
        rate > 0.0
            && !is_probe()
            && self.draw(Purpose::Error, DrawKey::leg(packet.random_key, 0, 0)).chance(rate)
    }

    fn fails_candidacy(&self, timeout: TimerKey) -> bool {
        let rate = self.simulation.faults.replica_error_rate(self.process);
        self.draw(Purpose::Error, DrawKey::ordinal(timeout.setting.into())).chance(rate)
    }

    fn draw(&self, purpose: Purpose, key: DrawKey) -> Draw {
        let entity = self.simulation.shape.processes[self.process as usize].entity;
        self.simulation.rng.draw(entity, purpose, key)
    }

    fn lasting_draw(&self, purpose: Purpose, key: DrawKey) -> Draw {
        let entity = self.simulation.shape.processes[self.process as usize].entity;
        self.simulation.initial_rng.draw(entity, purpose, key)
    }

    fn shared_draw(&self, purpose: Purpose, key: DrawKey) -> Draw {
        let first_process =
            self.process - self.simulation.shape.processes[self.process as usize].replica;
        let entity = self.simulation.shape.processes[first_process as usize].entity;
        self.simulation.initial_rng.draw(entity, purpose, key)
    }

    fn callee_draw(&self, route: u16, purpose: Purpose, key: DrawKey) -> Draw {
        let shape = &self.simulation.shape;
        let first_process = shape.topology.nodes[shape.routes[route as usize].to as usize].first;
        let entity = shape.processes[first_process as usize].entity;
        self.simulation.initial_rng.draw(entity, purpose, key)
    }

    fn route_of(&self, packet: &Packet) -> u16 {
        self.simulation.route_of(packet.link)
    }
}
