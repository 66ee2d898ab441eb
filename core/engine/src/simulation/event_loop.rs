//! The event loop: it takes the next event, dispatches it and records the result.

use std::sync::Arc;

use netsplit_base::random::{Rng, Seed};
use netsplit_base::time::Instant;
use netsplit_machines::events::Sequences;

use super::event::{Event, ProbeStage, TimerList, TimerOwner};
use super::run::Simulation;
use super::state::attempt_timers::AttemptTimers;
use super::state::call::Caller;
use super::state::calls::Calls;
use super::state::clients::Clients;
use super::state::deployments::Deployments;
use super::state::faults::Faults;
use super::state::listings::Listings;
use super::state::policies::CallPolicies;
use super::state::processes::Processes;
use super::state::replica::Input;
use super::state::saga_steps::SagaSteps;
use super::state::tasks::Tasks;
use super::state::transport::Transport;
use super::{controllers, replicas};
use crate::kernel::{Class, Queue};
use crate::plan::Plan;
use crate::recording::{Budget, Level, Recorder, Recording, SagaEffects};

/// Whether a run has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Progress {
    /// The run has not reached its end yet; call [`Simulation::advance`] again.
    Running,
    /// The run has reached its planned end or a resource limit, or has no events left.
    Ended,
}

impl Simulation {
    /// Creates a simulation with a full recording.
    pub fn new(plan: Arc<Plan>, seed: Seed) -> Self {
        Self::at_level(plan, seed, Level::Full)
    }

    /// Creates a simulation that records at the given level of detail.
    pub fn at_level(plan: Arc<Plan>, seed: Seed, level: Level) -> Self {
        let shape = Arc::clone(&plan.shape);

        let luck = Rng::new(seed);
        let mut simulation = Self {
            settings: Arc::clone(&plan.settings[0]),
            rng: luck,
            initial_rng: luck,
            seed: Some(seed),
            now: Instant::ZERO,
            queue: Queue::new(),
            transport: Transport::new(&plan),
            faults: Faults::new(&plan),
            clients: Clients::new(&plan, luck),
            calls: Calls::new(&plan),
            attempt_timers: AttemptTimers::new(&plan),
            policies: CallPolicies::new(&plan),
            listings: Listings::new(&plan),
            deployments: Deployments::new(&plan),
            tasks: Tasks::new(&plan),
            processes: Processes::new(&plan),
            replica_effects: Vec::new(),
            event_sequences: Sequences::default(),
            saga_steps: SagaSteps::default(),
            recorder: Recorder::new(&plan, level),
            end: Instant::ZERO + plan.duration,
            event_count: 0,
            event_budget: plan.limits.events,
            next_memory_check: 0,
            truncated_by: None,
            shape,
            plan,
        };
        // Simultaneous events run in scheduling order, so reordering these calls changes digests.
        simulation.schedule_changes(Instant::ZERO);
        replicas::mark_absent_down(&mut simulation);
        controllers::start_autoscalers(&mut simulation);
        simulation.start_drivers();
        replicas::resume_initial(&mut simulation);
        simulation.start_clients();
        simulation
    }

    /// Limits the run to this number of events.
    #[must_use]
    pub fn with_budget(mut self, events: u64) -> Self {
        self.event_budget = events;
        self
    }

    /// Simulates up to the time `moment`, then derives all further random numbers from `seed`.
    ///
    /// Random values that were already drawn stay in effect, such as the arrival of a message in flight, the end of work in progress, a running timer,
    /// or a client's next request.
    #[doc(alias = "reseed")]
    #[must_use]
    pub fn with_luck_from(mut self, moment: Instant, seed: Seed) -> Self {
        self.run_before(moment);
        self.rng = Rng::new(seed);
        self.seed = None;
        self.clients.reseed(self.rng);
        self
    }

    /// Selects client requests, by id, for detailed tracing: the recording's `steps` will list their calls, attempts and work.
    #[must_use]
    pub fn following(mut self, requests: &[u32]) -> Self {
        self.recorder.follow(requests);
        self
    }

    /// Starts or stops recording the steps of every request.
    pub fn follow_all(&mut self, is_on: bool) {
        self.recorder.follow_all(is_on);
    }

    /// Simulates up to `events` more events, and reports whether the run has ended.
    pub fn advance(&mut self, events: u32) -> Progress {
        self.advance_through(self.end, events)
    }

    /// Simulates all events before an instant.
    pub(super) fn run_before(&mut self, moment: Instant) {
        let Some(last) = moment.0.checked_sub(1) else { return };
        while self.advance_through(Instant(last).min(self.end), u32::MAX) == Progress::Running {}
    }

    #[inline(never)]
    fn advance_through(&mut self, last: Instant, events: u32) -> Progress {
        for _ in 0..events {
            let is_over_budget = self.exceeded_budget().is_some();
            if is_over_budget || self.queue.next_at().is_none_or(|next| next > last) {
                return Progress::Ended;
            }
            if let Some((at, event)) = self.queue.pop() {
                debug_assert!(at >= self.now, "simulated time runs backwards");
                self.now = at;
                self.event_count += 1;
                self.handle_event(event);
                // Work that the event unblocked belongs to this instant, so it runs before the clock moves.
                self.run_ready_work();
            }
        }
        Progress::Running
    }

    /// Simulates until the planned end of the run, or until the event or memory limit truncates it. Returns the recording.
    pub fn run(mut self) -> Recording {
        while self.advance(u32::MAX) == Progress::Running {}
        self.finish()
    }

    /// The fraction of the run's duration that has been simulated, from 0 to 1.
    pub fn progress(&self) -> f64 {
        self.now.as_secs() / self.end.as_secs()
    }

    /// Truncates the run because a wall-clock limit has expired. The point of truncation depends on the computer's speed, so the result is
    /// not reproducible.
    pub fn cut_short(&mut self) {
        self.truncated_by = Some(Budget::Time);
    }

    /// A copy of the recording so far, for replay; the run continues. Its totals leave out the work in flight.
    pub fn snapshot(&self) -> Recording {
        let recorder = self.recorder.clone();
        recorder.close(self.now, self.event_count, 0, Some(Budget::Time))
    }

    /// Returns the recording without simulating any more events.
    ///
    /// The recording ends at the planned end of the run, or at the current time if the run was truncated. To stop early, call
    /// [`Self::cut_short`] first.
    pub fn finish(mut self) -> Recording {
        let end = if self.truncated_by.is_some() { self.now } else { self.end };
        let mut in_flight = 0;
        for call in self.calls.values() {
            let is_attempt = !matches!(call.caller, Caller::Gate(_) | Caller::HealthCheck(_));
            for attempt in call.in_flight.attempts().filter(|_| is_attempt) {
                let caller = self.shape.load_balancer(call.process, call.route);
                self.recorder.close_attempt(call.route, caller, end - attempt.sent_at);
            }
            if let Caller::Client = call.caller {
                let (_, _, arrived) = self.recorder.sender_of(call.request());
                self.recorder.still_inside(end, call.process, arrived);
                in_flight += 1;
            }
        }
        for task in self.tasks.values().filter(|task| !task.is_background()) {
            if task.is_health_check() {
                self.recorder.discount_probe(end, task.process, task.arrived_at);
            } else {
                self.recorder.still_inside(end, task.process, task.arrived_at);
            }
        }
        self.record_final_cpu_usage(end);
        self.processes.record_open_work(end, &mut self.recorder);
        let mut unfinished = self.processes.collect_unfinished(&self.tasks, &self.faults);
        for call in self.calls.values().filter(|call| call.is_in_transit(end)) {
            unfinished.add_work(call.request(), self.processes[call.process].node);
        }
        Recording {
            seed: self.seed,
            unfinished,
            stored_commits: self.processes.stored_commits(),
            retried_writes: self.tasks.executions.into_retried(),
            sagas: SagaEffects {
                overtaken_steps: self.saga_steps.overtaken(),
                failed_compensations: self.saga_steps.failed_compensations(),
                handler_runs: self.saga_steps.handler_runs(),
                writes: self.saga_steps.writes(),
            },
            ..self.recorder.close(end, self.event_count, in_flight, self.truncated_by)
        }
    }

    #[inline]
    pub(super) fn schedule(&mut self, at: Instant, event: Event) {
        debug_assert!(at >= self.now, "an event is scheduled in the past");
        self.queue.schedule(at, Class::Normal, event);
    }

    #[inline(always)]
    fn handle_event(&mut self, event: Event) {
        // A paused process loses nothing: it handles its messages and timers late, as after a GC pause.
        if self.faults.any_paused() && self.hold_if_paused(event) {
            return;
        }
        match event {
            Event::Arrival { client, ordinal } => self.on_open_loop_arrival(client, ordinal),
            Event::Thought { client, user, ordinal } => {
                self.send_client_request(client, user, ordinal);
            }
            Event::Resend(packet) => self.send(packet),
            Event::Deliver(packet) => self.deliver(packet),
            Event::Worked(task) => self.finish_instruction(task),
            Event::WakeCpu { process } => self.wake_cpu(process),
            Event::CpuDeadline(task) => self.on_cpu_deadline(task),
            Event::WaitedForAll { task, place } => self.gather_timed_out(task, place),
            Event::TimedOut { call, attempt } => self.time_out_attempt(call, attempt),
            Event::Retry { call } => self.start_attempt(call),
            Event::Hedge { call, attempt } => self.send_hedge(call, attempt),
            Event::FailedFast { call, outcome } => self.on_fast_failure(call, outcome),
            Event::Admitted { call } => self.resume_admitted(call),
            Event::WaitedEnough { call, attempt } => self.admission_timed_out(call, attempt),
            Event::Synced { process, life } => self.finish_sync(process, life),
            Event::Timer { process, key } => self.fire_driver_timer(process, key),
            Event::Local { process, number, version } => {
                if let Some(event) = self.expire_local_timer(process, number, version) {
                    self.handle_timer(event);
                }
            }
            Event::WakeGate { process, route, gate, number } => {
                self.wake_gate((process, route), gate, number);
            }
            Event::HealthCheck(check, number) => self.send_health_check(check, number),
            Event::Booted { process, starts } => {
                replicas::step(self, process, Input::Booted { starts });
            }
            Event::Probe { process, starts } => replicas::probe_startup(self, process, starts),
            Event::Kubelet(id, stage) => replicas::step(self, id.process, Input::Probe(id, stage)),
            Event::Restart { process, starts } => {
                replicas::step(self, process, Input::Restart { starts });
            }
            Event::Crash { process, starts, cause } => {
                replicas::step(self, process, Input::Crash { starts, cause });
            }
            Event::Deployment(event) => controllers::on_timer(self, event),
            Event::FirstTimer(list) => self.handle_first_timer(list),
            Event::Change(change) => self.apply_change(change),
            Event::Outage(outage) => self.toggle_outage(outage),
        }
    }

    /// Holds an event for a paused process. Returns false if the event can be handled now.
    #[cold]
    fn hold_if_paused(&mut self, event: Event) -> bool {
        let paused_process = self.process_of(&event).filter(|&process| {
            self.faults.process_condition(process).stands_still() || self.is_throttled(process)
        });
        if let Some(process) = paused_process {
            self.faults.hold_event(process, event);
        }
        paused_process.is_some()
    }

    fn handle_first_timer(&mut self, TimerList(owner): TimerList) {
        let list = match owner {
            TimerOwner::Attempts(list) => list,
            TimerOwner::Segment(id) => return self.retransmit(id),
            TimerOwner::LostPacket { link, id } => return self.retransmit_exclusive(link, id),
        };
        // All callers on a route share the list. Only the expired timer is held, so one paused caller cannot delay the others.
        if let Some(event) = self.pop_first_timer(list)
            && !(self.faults.any_paused() && self.hold_if_paused(event))
        {
            self.handle_timer(event);
        }
    }

    /// Dispatches a timer that was kept outside the event queue: in an attempt timer list, or on a drifting clock.
    fn handle_timer(&mut self, event: Event) {
        match event {
            Event::TimedOut { call, attempt } => self.time_out_attempt(call, attempt),
            Event::Retry { call } => self.start_attempt(call),
            Event::WaitedEnough { call, attempt } => self.admission_timed_out(call, attempt),
            Event::Hedge { call, attempt } => self.send_hedge(call, attempt),
            Event::Admitted { call } => self.resume_admitted(call),
            Event::WaitedForAll { task, place } => self.gather_timed_out(task, place),
            Event::Timer { process, key } => self.fire_driver_timer(process, key),
            Event::WakeGate { process, route, gate, number } => {
                self.wake_gate((process, route), gate, number);
            }
            Event::HealthCheck(check, number) => self.send_health_check(check, number),
            _ => unreachable!("only timers use a host's clock"),
        }
    }

    /// The process that handles an event, if any.
    #[inline]
    pub(super) fn process_of(&self, event: &Event) -> Option<u32> {
        match event {
            // The host's kernel answers TCP checks and handshakes even while the process is paused.
            Event::Deliver(packet)
                if self.is_tcp_check(packet) || self.is_tcp_handshake(packet) =>
            {
                None
            }
            Event::Deliver(packet) => Some(self.receiver(packet.link)),
            Event::HealthCheck(check, _) => Some(check.process),
            Event::Kubelet(id, stage) => (*stage == ProbeStage::Arrived).then_some(id.process),
            Event::Worked(task) | Event::CpuDeadline(task) | Event::WaitedForAll { task, .. } => {
                self.tasks.get(*task).map(|task| task.process)
            }
            Event::TimedOut { call, .. }
            | Event::Retry { call }
            | Event::Hedge { call, .. }
            | Event::FailedFast { call, .. }
            | Event::Admitted { call }
            | Event::WaitedEnough { call, .. } => self.calls.get(*call).map(|call| call.process),
            Event::Synced { process, .. }
            | Event::Timer { process, .. }
            | Event::WakeGate { process, .. }
            | Event::Booted { process, .. }
            | Event::Local { process, .. } => Some(*process),
            Event::Arrival { .. }
            | Event::Thought { .. }
            | Event::Resend(_)
            | Event::WakeCpu { .. }
            | Event::Crash { .. }
            | Event::Probe { .. }
            | Event::Restart { .. }
            | Event::Deployment(_)
            | Event::FirstTimer(_)
            | Event::Change(_)
            | Event::Outage(_) => None,
        }
    }

    /// Runs ready tasks and delivers call results to drivers. It loops instead of recursing, since each task may free a thread for the
    /// next.
    fn run_ready_work(&mut self) {
        loop {
            while let Some(task) = self.tasks.pop_ready() {
                self.advance_task(task);
            }
            // Drivers are not re-entrant, so a call result waits here until the step that made the call has returned.
            let Some(result) = self.calls.pop_result() else {
                return;
            };
            self.deliver_outbound_result(result);
        }
    }

    /// The time on the monotonic clock of a process's host.
    pub(super) fn local_now(&self, process: u32) -> Instant {
        self.processes.local_now(process, self.now)
    }

    /// Records the load of a process after it changed.
    pub(super) fn record_load(&mut self, process: u32) {
        let state = &self.processes[process];
        let driver_operations =
            state.driver_state.as_ref().map_or(0, |machine| machine.active_work_items);
        let (busy_threads, queued, parked) = self.tasks.load_counts(process);
        let busy = busy_threads + parked + driver_operations;
        self.recorder.record_thread_load(self.now, process, busy, queued, busy_threads);
    }
}
