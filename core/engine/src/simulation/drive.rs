//! Invokes drivers and implements their runtime.

use std::rc::Rc;

use netsplit_base::luck::{Draw, DrawKey, Fortune, Purpose, Sampler};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::events::Sequences;
use netsplit_machines::traffic::InstanceSet;

use super::event::Event;
use super::run::Simulation;
use crate::driver::{Conversation, Driver, Errand, Job, Reach, Runtime, TaskId, TimerKey, Way};
use crate::letters::{Letter, Letters};
use crate::packet::{Body, Packet, Request};
use crate::payload::{Payload, SessionVersions};
use crate::protocols::saga::StepCall;
use crate::recording::{Annotation, Stepped};
use crate::vocabulary::{MessageKind, NO_REQUEST, Observed, Outcome, ReportName};

/// The runtime of one process's driver.
pub(super) struct Context<'a> {
    run: &'a mut Simulation,
    process: u32,
}

impl Simulation {
    /// Runs a closure on the driver of a process, if it has one.
    pub(super) fn drive(
        &mut self,
        process: u32,
        action: impl FnOnce(&mut dyn Driver, &mut Context<'_>),
    ) {
        let Some(mut driver) = self.processes.take_driver(process) else {
            return;
        };
        action(&mut *driver, &mut Context { run: self, process });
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
        let incarnation = self
            .processes
            .machine(process)
            .map_or(0, |machine| machine.life);
        self.drive(process, |driver, run| driver.recover(incarnation, run));
    }

    /// Crashes a process's driver and starts a new incarnation.
    pub(super) fn crash_driver(&mut self, process: u32) {
        if let Some(machine) = self.processes.machine(process) {
            machine.life += 1;
        }
        self.drive(process, |driver, run| driver.crash(run));
    }

    /// Completes a disk sync, unless the process has crashed since it began.
    pub(super) fn synced(&mut self, process: u32, incarnation: u32) {
        // A stale completion would mark the records of the new incarnation as durable too early.
        if self
            .processes
            .machine(process)
            .is_some_and(|machine| machine.life == incarnation)
        {
            self.drive(process, |driver, run| driver.synced(run));
        }
    }

    /// Delivers a timer to a driver, unless its process is down.
    pub(super) fn timer(&mut self, process: u32, key: TimerKey) {
        if self.faults.process(process).is_running() {
            self.drive(process, |driver, run| driver.timer(key, run));
        }
    }

    /// Passes a request to the driver after its service time.
    pub(super) fn act(&mut self, process: u32, task: TaskId, request: &Request) {
        if self.processes.machine(process).is_none() {
            return self.finish_task(task, Outcome::Error, 0);
        }
        self.drive(process, |driver, run| driver.act(task, request, run));
    }

    /// Passes a request to the driver, which forwards it to other nodes.
    pub(super) fn pass_on(&mut self, process: u32, task: TaskId, reach: Reach, request: &Request) {
        self.drive(process, |driver, run| {
            driver.pass_on(task, reach, request, run);
        });
    }

    /// Replaces the disk of a stopped process with an empty one.
    #[doc(hidden)]
    pub fn lose_disk(&mut self, process: u32) {
        self.drive(process, |driver, run| {
            driver.lose_disk();
            driver.crash(run);
        });
    }

    /// Notifies the running drivers of new settings.
    pub(super) fn notify_drivers_of_settings(&mut self) {
        for process in self.processes.ids() {
            // A process that is down must not send messages or start timers.
            if self.faults.process(process).is_running() {
                self.drive(process, |driver, run| driver.configured(run));
            }
        }
    }
}

impl Runtime for Context<'_> {
    fn local_now(&self) -> Instant {
        self.run.processes[self.process]
            .wall_clock
            .shows(self.run.now)
    }

    fn monotonic_now(&self) -> Instant {
        self.run.local_now(self.process)
    }

    fn letters(&mut self) -> &mut Letters {
        self.run.transport.payloads()
    }

    fn send(&mut self, to: u32, ordinal: u32, kind: MessageKind, letter: Letter) {
        let plan = self.run.shape.processes[self.process as usize];
        let Some(route) = self.run.shape.peer_routes[plan.node as usize] else {
            return self.run.transport.payloads().discard(letter);
        };
        let fortune = Fortune::of_request(plan.entity, to, ordinal);
        let link = self.run.shape.routes[route as usize].link(plan.replica, to);
        let entity = self.run.shape.entities[0];
        let traced = self.run.is_traced(entity, DrawKey::leg(fortune, 1, 0));
        self.run.recorder.attempt(self.run.now, route, true);
        self.run.send(Packet {
            fortune,
            link,
            request: NO_REQUEST,
            // The low 16 bits suffice to distinguish the messages in flight on one link.
            attempt: ordinal as u16,
            kind,
            traced,
            body: Body::Letter(letter),
        });
    }

    fn converse(&mut self, conversation: u64, address: Way, kind: MessageKind, letter: Letter) {
        let shape = &self.run.shape;
        let callee = shape.routes[address.route as usize].to as usize;
        let sender = shape.processes[self.process as usize].replica;
        let (first_replica, last_replica) = match (shape.traits[callee].is_store, address.back) {
            (false, _) => (0, 0),
            (true, true) => (sender, sender),
            (true, false) => (0, shape.topology.nodes[callee].members() - 1),
        };
        for replica in first_replica..=last_replica {
            let transport = &mut self.run.transport;
            let letter = if replica == last_replica {
                Some(letter)
            } else {
                transport.payloads().copy(letter)
            };
            let packet = letter.and_then(|letter| {
                transport.conversation_packet(conversation, (address, replica), kind, letter)
            });
            if let Some(packet) = packet {
                self.run.send(packet);
            }
        }
    }

    fn conversation(&mut self, conversation: u64) -> Option<&mut Conversation> {
        self.run.transport.conversation(conversation)
    }

    fn begin_conversation(&mut self, conversation: u64, fortune: Fortune, traced: bool) {
        self.run
            .transport
            .begin_conversation(conversation, fortune, traced);
    }

    fn begin_own_conversation(&mut self, conversation: u64) {
        let entity = self.run.shape.processes[self.process as usize].entity;
        let fortune = Fortune::of_request(entity, NO_REQUEST, 0);
        let traced = self.run.is_traced(entity, DrawKey::leg(fortune, 0, 0));
        self.begin_conversation(conversation, fortune, traced);
    }

    fn reply(&mut self, task: TaskId, outcome: Outcome, value: u32) {
        self.run.replied(task, outcome, value);
    }

    fn reply_with_instances(&mut self, task: TaskId, instances: InstanceSet) {
        let handle = self.run.policies.lists.intern(Rc::new(instances));
        self.run.replied(task, Outcome::Success, handle);
    }

    fn note_seen(&mut self, task: TaskId, position: u32) {
        self.run.tasks.advance_session(task, position);
    }

    fn note_version(&mut self, task: TaskId, version: u64) {
        self.run.note_version(self.process, task, version);
    }

    fn version_seen(&self, task: TaskId) -> u64 {
        self.run.version_seen(self.process, task)
    }

    fn sequences(&mut self) -> &mut Sequences {
        &mut self.run.sequences
    }

    fn park(&mut self, task: TaskId) {
        self.run.park(task);
    }

    fn call(&mut self, errand: &Errand) {
        self.run.start_outbound_call(self.process, errand, None);
    }

    fn call_with(&mut self, errand: &Errand, payload: Payload, endpoint: u16) {
        self.run
            .start_outbound_call(self.process, errand, Some((payload, endpoint)));
    }

    fn call_step(&mut self, number: u32, call: &StepCall) {
        self.run.start_step_call(self.process, number, call);
    }

    fn saga_step(&self, request: &Request) -> Option<StepCall> {
        self.run.saga_steps.call(request.call)
    }

    fn check_saga_transaction(
        &mut self,
        task: TaskId,
        request: &Request,
        timeline: u32,
    ) -> Option<Outcome> {
        let run = &mut *self.run;
        let primary = (run.processes[self.process].node, timeline);
        let kind = run.recorder.kind_of(request.request);
        run.saga_steps
            .begin_transaction((request.call, task), primary, (&run.plan, kind))
    }

    fn note_commit(&mut self, request: &Request, commit: u32, is_lost: bool) {
        let node = self.run.processes[self.process].node;
        if is_lost {
            self.run.saga_steps.lose_commit(request.call);
        } else {
            self.run.saga_steps.commit(request.call, node, commit);
        }
    }

    fn note_timeline(&mut self, timeline: u32) {
        let node = self.run.processes[self.process].node;
        self.run.saga_steps.start_timeline(node, timeline);
    }

    fn start(&mut self, program: u16, request: &Request) {
        self.start_with(program, request, request.edited_payload());
    }

    fn start_with(&mut self, program: u16, request: &Request, payload: Payload) {
        let request = Request {
            versions: SessionVersions::NONE,
            ..request.with_payload(payload)
        };
        self.run.start_background(self.process, program, request);
    }

    fn job_threads(&self, job: Job) -> u32 {
        self.run.job_threads(self.process, job)
    }

    fn start_job(&mut self, number: u32, job: Job) -> bool {
        self.run.start_job(self.process, number, job)
    }

    fn set_timer(&mut self, key: TimerKey, min: Span, max: Span) {
        let timer_ordinal = u64::from(key.timer) << 32 | u64::from(key.setting);
        let fraction = self
            .draw(Purpose::Timer, DrawKey::ordinal(timer_ordinal))
            .uniform();
        let delay = min + (max - min).scaled(fraction);
        let process = self.process;
        self.run
            .schedule_locally(process, delay, Event::Timer { process, key });
    }

    fn wake_after(&mut self, span: Span, key: TimerKey) {
        let (at, process) = (self.run.now + span, self.process);
        self.run.schedule(at, Event::Timer { process, key });
    }

    fn sync(&mut self) {
        let process = self.process;
        let Some(machine) = self.run.processes.machine(process) else {
            return;
        };
        machine.syncs += 1;
        let (life, key) = (machine.life, DrawKey::ordinal(machine.syncs));
        let draw = self.draw(Purpose::Fsync, key);
        let node = self.run.processes[process].node;
        if let Some(fsync) = &self.run.settings.nodes[node as usize].fsync {
            let duration = fsync.sample(draw);
            self.run.recorder.note_sync(node, duration);
            let completes_at = self.run.now + duration;
            self.run
                .schedule(completes_at, Event::Synced { process, life });
        }
    }

    fn observe(&mut self, observation: Observed) {
        self.run
            .recorder
            .observe(self.run.now, self.process, observation);
    }

    fn report(&mut self, parts: &[(ReportName, u64)]) {
        self.run.recorder.report(self.run.now, self.process, parts);
    }

    fn attempt(&mut self, route: u16, original: bool) {
        self.run.recorder.attempt(self.run.now, route, original);
    }

    fn attempt_ended(&mut self, route: u16, outcome: Outcome) {
        self.run
            .recorder
            .attempt_ended(self.run.now, route, outcome);
    }

    fn entered(&mut self) {
        if let Some(machine) = self.run.processes.machine(self.process) {
            machine.working += 1;
        }
        self.run.recorder.entered(self.process);
    }

    fn left(&mut self, arrived: Instant) {
        if let Some(machine) = self.run.processes.machine(self.process) {
            machine.working -= 1;
        }
        self.run.recorder.left(self.run.now, self.process, arrived);
    }

    fn note_load(&mut self) {
        self.run.note_load(self.process);
    }

    fn now(&self) -> Instant {
        self.run.now
    }

    fn work(&self, key: DrawKey, sampler: &Sampler) -> Span {
        self.run.sample_service_time(self.process, key, sampler)
    }

    fn note_work(&mut self, task: TaskId, request: u32, duration: Span) {
        let (now, until) = (self.run.now, self.run.now + duration);
        let step = Stepped::Works { task, until };
        self.run.recorder.step(now, request, step);
    }

    fn note_worked(&mut self, task: TaskId, duration: Span) {
        self.run.count_work(task, duration);
    }

    fn note_deduplicated(&mut self, task: TaskId) {
        if self.run.recorder.follows_any() {
            let annotation = Annotation::Deduplicated(task);
            self.run.recorder.annotate(self.run.now, annotation);
        }
    }

    fn errs(&self, key: DrawKey) -> bool {
        self.run.errs(self.process, key)
    }

    fn draw(&self, purpose: Purpose, key: DrawKey) -> Draw {
        let entity = self.run.shape.processes[self.process as usize].entity;
        self.run.luck.draw(entity, purpose, key)
    }

    fn lasting_draw(&self, purpose: Purpose, key: DrawKey) -> Draw {
        let entity = self.run.shape.processes[self.process as usize].entity;
        self.run.initial_rng.draw(entity, purpose, key)
    }

    fn shared_draw(&self, purpose: Purpose, key: DrawKey) -> Draw {
        let first_process = self.process - self.run.shape.processes[self.process as usize].replica;
        let entity = self.run.shape.processes[first_process as usize].entity;
        self.run.initial_rng.draw(entity, purpose, key)
    }

    fn callee_draw(&self, route: u16, purpose: Purpose, key: DrawKey) -> Draw {
        let shape = &self.run.shape;
        let first_process = shape.topology.nodes[shape.routes[route as usize].to as usize].first;
        let entity = shape.processes[first_process as usize].entity;
        self.run.initial_rng.draw(entity, purpose, key)
    }

    fn route_of(&self, packet: &Packet) -> u16 {
        self.run.route_of(packet.link)
    }
}
