//! The simulation: takes the next event, lets the node that it concerns act, and takes down what happened.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use netsplit_base::luck::{Fortune, Luck, Seed};
use netsplit_base::time::Instant;
use netsplit_machines::events::Sequences;
use netsplit_machines::traffic::{Gaps, LoadBalancer, Policy, Pool};
use slotmap::SlotMap;

use super::call::{Call, Caller, Cancelling, ErrandEnd, Learned, Versions};
use super::client::User;
use super::connections::Connections;
use super::drive::Machine;
use super::event::Event;
use super::faults::Hit;
use super::inside::Inside;
use super::rollout::Rolling;
use super::startup::Startup;
use super::task::Task;
use super::timers::Timers;
use crate::driver::{Conversation, TaskId};
use crate::gate::{GATES, Gate};
use crate::kernel::{ActiveEffects, Class, Clock, Conditions, Network, Queue};
use crate::letters::Letters;
use crate::packet::CallId;
use crate::plan::{Plan, Settings, Shape};
use crate::recording::{Budget, Level, Recorder, Recording};

/// A run in progress.
pub struct Simulation {
    pub(super) plan: Arc<Plan>,
    pub(super) shape: Arc<Shape>,
    pub(super) settings: Arc<Settings>,
    pub(super) luck: Luck,
    /// The luck with which the run began.
    pub(super) first_luck: Luck,
    pub(super) now: Instant,
    pub(super) queue: Queue<Event>,
    pub(super) network: Network<Event>,
    pub(super) conditions: Conditions,
    /// The effects that make the conditions.
    pub(super) effects: ActiveEffects,
    /// Processes that stand still: only if there are any is each event looked at for whom it concerns.
    pub(super) standing_still: u32,
    /// Targets of each fault while it is active.
    pub(super) active: Vec<Option<Hit>>,
    pub(super) processes: Vec<Process>,
    /// Records on the disks of all processes.
    pub(super) records: u64,
    /// Events that wait at processes that stand still.
    pub(super) held: u64,
    /// The gaps between the arrivals of each client node.
    pub(super) gaps: Vec<Gaps>,
    /// Requests in flight of each client node.
    pub(super) open_requests: Vec<u32>,
    /// The users of each closed loop.
    pub(super) users: Vec<Vec<User>>,
    /// Versions of keys that they have seen, if any store goes by them.
    pub(super) versions: Option<Versions>,
    /// Sequence numbers of events, if anybody goes by them.
    pub(super) sequences: Sequences,
    pub(super) load_balancers: Vec<LoadBalancer>,
    /// The gates of each calling process of each route, made when they are first asked; places as in `load_balancers`.
    pub(super) gates: Vec<[Option<Box<dyn Gate>>; GATES]>,
    /// Knowledge of each from its attempts; places as in `load_balancers`.
    pub(super) learned: Vec<Learned>,
    pub(super) calls: SlotMap<CallId, Call>,
    pub(super) tasks: SlotMap<TaskId, Task>,
    /// The calls of each process.
    pub(super) calls_of: Inside<CallId>,
    /// The tasks of each process.
    pub(super) tasks_of: Inside<TaskId>,
    /// True if callees say when they begin to work on an attempt, because another one is tied to it.
    pub(super) ties: bool,
    /// True if something may be done twice: a call is retried or hedged.
    pub(super) repeats: bool,
    /// Writes that were carried out where they have their effect, if any may be repeated.
    pub(super) executed: BTreeSet<Fortune>,
    /// Tasks and calls that may be cancelled.
    pub(super) cancelling: Cancelling,
    /// Letters on their way.
    pub(super) letters: Letters,
    /// Notes on conversations, by number.
    pub(super) conversations: BTreeMap<u64, Conversation>,
    /// Tasks that were given a slot and have not begun.
    pub(super) ready: VecDeque<TaskId>,
    /// Ends of calls that machines have made and have not heard of.
    pub(super) errands: VecDeque<ErrandEnd>,
    /// Rolling updates that are under way, by the number of the fault.
    pub(super) rollouts: BTreeMap<u32, Rolling>,
    pub(super) recorder: Recorder,
    end: Instant,
    pub(super) events: u64,
    pub(super) budget: u64,
    pub(super) truncated: Option<Budget>,
}

/// A process of a node.
pub(super) struct Process {
    pub(super) node: u16,
    pub(super) pool: Pool<TaskId>,
    /// Time at which it came up.
    pub(super) up_since: Instant,
    /// Requests that wait for others beside the slots.
    pub(super) parked: u32,
    /// Events that reached it while it stood still.
    pub(super) held: Vec<Event>,
    /// The machine that it runs beside its slots, if any.
    pub(super) machine: Option<Machine>,
    /// The clock of its host.
    pub(super) clock: Clock,
    /// Its timers, if the rate of that clock may change.
    pub(super) timers: Option<Timers>,
    /// Connections that others hold to it.
    pub(super) connections: Connections,
    /// How its starts went.
    pub(super) startup: Startup,
}

/// One load balancer for each calling process of each route. Only a callee's sole caller starts at the first process, since it
/// cannot fall into lockstep with another.
fn load_balancers(shape: &Shape) -> Vec<LoadBalancer> {
    let mut callers = vec![0; shape.traits.len()];
    for route in shape.routes.iter().filter(|route| route.from != route.to) {
        callers[route.to as usize] += shape.replicas(route.from);
    }
    let of_routes = shape.routes.iter().flat_map(|route| {
        let mut balancer = LoadBalancer::new(route.endpoints.0..route.endpoints.1);
        if callers[route.to as usize] > 1 {
            balancer = balancer.with_random_start();
        }
        std::iter::repeat_n(balancer, shape.replicas(route.from) as usize)
    });
    of_routes.collect()
}

/// How far a run is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Progress {
    /// There is more to come.
    Running,
    /// It has ended.
    Ended,
}

impl Simulation {
    /// A run of that plan, at its start, recorded in full.
    pub fn new(plan: Arc<Plan>, seed: Seed) -> Self {
        Self::at_level(plan, seed, Level::Full)
    }

    /// A run of that plan, at its start.
    pub fn at_level(plan: Arc<Plan>, seed: Seed, level: Level) -> Self {
        let shape = Arc::clone(&plan.shape);
        let processes = shape.processes.iter().map(|process| Process {
            node: process.node,
            pool: Pool::default(),
            up_since: Instant::ZERO,
            parked: 0,
            held: Vec::new(),
            machine: Machine::of(&plan, process),
            clock: Clock::default(),
            timers: None,
            connections: Connections::default(),
            startup: Startup::default(),
        });
        let luck = Luck::new(seed);
        let links = shape.topology.links.iter();
        let gaps = shape.entities.iter().map(|entity| Gaps::new(luck, *entity));
        let mut simulation = Self {
            settings: Arc::clone(&plan.settings[0]),
            luck,
            first_luck: luck,
            now: Instant::ZERO,
            queue: Queue::new(),
            network: Network::new(links.map(|link| link.from).collect()),
            conditions: Conditions::usual(shape.processes.len(), shape.link_profiles.len()),
            effects: ActiveEffects::none(shape.processes.len(), shape.link_profiles.len()),
            standing_still: 0,
            active: vec![None; plan.faults.len()],
            processes: processes.collect(),
            records: 0,
            held: 0,
            gaps: gaps.collect(),
            open_requests: vec![0; shape.traits.len()],
            users: vec![Vec::new(); shape.traits.len()],
            versions: Versions::of_plan(&plan),
            sequences: Sequences::default(),
            load_balancers: load_balancers(&shape),
            gates: shape.load_balancers().map(|_| Default::default()).collect(),
            learned: shape.load_balancers().map(|_| Learned::default()).collect(),
            ties: plan.settings.iter().any(|settings| settings.may_tie()),
            repeats: plan.settings.iter().any(|settings| settings.may_repeat()),
            executed: BTreeSet::new(),
            cancelling: Cancelling::default(),
            calls: SlotMap::with_key(),
            tasks: SlotMap::with_key(),
            calls_of: Inside::new(&plan),
            tasks_of: Inside::new(&plan),
            letters: Letters::default(),
            conversations: BTreeMap::new(),
            ready: VecDeque::new(),
            errands: VecDeque::new(),
            rollouts: BTreeMap::new(),
            recorder: Recorder::new(&plan, level),
            end: Instant::ZERO + plan.duration,
            events: 0,
            budget: plan.limits.events,
            truncated: None,
            shape,
            plan,
        };
        simulation.place_callees();
        simulation.start_timers();
        simulation.schedule_changes();
        simulation.start_machines();
        simulation.resume_processes();
        simulation.start_clients();
        simulation
    }

    /// Callers that ever turn to the nearest learn who that is.
    fn place_callees(&mut self) {
        for route in 0..self.shape.routes.len() as u16 {
            let mut settings = self.plan.settings.iter();
            let policy = |settings: &Arc<Settings>| settings.routes[route as usize].policy;
            if settings.any(|settings| policy(settings) == Policy::Nearest) {
                let from = self.shape.routes[route as usize].from;
                for caller in 0..self.shape.replicas(from) {
                    let first = self.shape.routes[route as usize].first_load_balancer;
                    let distances = self.shape.distances(route, caller);
                    self.load_balancers[(first + caller) as usize].place(&distances);
                }
            }
        }
    }

    /// The same run, but it ends after so many events at the latest.
    #[must_use]
    pub fn with_budget(mut self, events: u64) -> Self {
        self.budget = events;
        self
    }

    /// The same run up to a moment, and other luck from then on.
    ///
    /// An earlier draw belongs to the past, even if it shows later: the arrival of a message that is under way, the end of a piece
    /// of work that has begun, a timer that runs, the next request of a client.
    #[must_use]
    pub fn with_luck_from(mut self, moment: Instant, seed: Seed) -> Self {
        while self.queue.next_at().is_some_and(|next| next < moment)
            && self.advance(1) == Progress::Running
        {}
        self.luck = Luck::new(seed);
        for gaps in &mut self.gaps {
            gaps.go_on_with(self.luck);
        }
        self
    }

    /// The same run, but each step of these requests is taken down.
    #[must_use]
    pub fn following(mut self, requests: &[u32]) -> Self {
        self.recorder.follow(requests);
        self
    }

    /// Simulates up to so many events.
    pub fn advance(&mut self, events: u32) -> Progress {
        for _ in 0..events {
            let is_over = self.over_budget().is_some();
            if is_over || self.queue.next_at().is_none_or(|next| next > self.end) {
                return Progress::Ended;
            }
            if let Some((at, event)) = self.queue.pop() {
                self.now = at;
                self.events += 1;
                self.handle(event);
                self.begin_ready();
            }
        }
        Progress::Running
    }

    /// Simulates to the end and returns what was observed.
    pub fn run(mut self) -> Recording {
        while self.advance(u32::MAX) == Progress::Running {}
        self.finish()
    }

    /// Share of the run's time that has passed, from 0 to 1.
    pub fn progress(&self) -> f64 {
        self.now.as_secs() / self.end.as_secs()
    }

    /// Ends the run where it is, because the time for it is over. Where that is depends on the machine,
    /// so such a run is not the same everywhere.
    pub fn cut_short(&mut self) {
        self.truncated = Some(Budget::Time);
    }

    /// Ends the run where it is and returns what was observed.
    pub fn finish(mut self) -> Recording {
        let end = if self.truncated.is_some() {
            self.now
        } else {
            self.end
        };
        let mut in_flight = 0;
        for call in self.calls.values() {
            if let Caller::Client = call.caller {
                let (_, _, arrived) = self.recorder.sender_of(call.request());
                self.recorder.still_inside(end, call.process, arrived);
                in_flight += 1;
            }
        }
        for task in self.tasks.values().filter(|task| !task.is_background()) {
            self.recorder.still_inside(end, task.process, task.arrived);
        }
        self.work_still_inside(end);
        let unfinished = self.unfinished();
        Recording {
            unfinished,
            ..self
                .recorder
                .close(end, self.events, in_flight, self.truncated)
        }
    }

    #[inline]
    pub(super) fn schedule(&mut self, at: Instant, event: Event) {
        self.queue.schedule(at, Class::Normal, event);
    }

    #[expect(
        clippy::inline_always,
        reason = "in the one place that takes events, so that they are read where they were kept"
    )]
    #[inline(always)]
    fn handle(&mut self, event: Event) {
        if self.standing_still > 0
            && let Some(process) = self.process_of(&event)
            && self.conditions.processes[process as usize].stands_still()
        {
            self.processes[process as usize].held.push(event);
            self.held += 1;
            return;
        }
        match event {
            Event::Arrival { client, ordinal } => self.open_arrival(client, ordinal),
            Event::Thought {
                client,
                user,
                ordinal,
            } => self.invoke(client, user, ordinal),
            Event::Resend(packet) => self.send(packet),
            Event::Deliver(packet) => self.deliver(packet),
            Event::Worked(task) => self.worked(task),
            Event::WaitedForAll { task, place } => self.waited_for_all(task, place),
            Event::TimedOut { call, attempt } => self.timed_out(call, attempt),
            Event::Retry { call } => self.attempt(call),
            Event::Hedge { call, attempt } => self.hedge(call, attempt),
            Event::FailedFast { call, outcome } => self.failed_fast(call, outcome),
            Event::Admitted { call } => self.admitted(call),
            Event::WaitedEnough { call, attempt } => self.waited_enough(call, attempt),
            Event::Synced { process, life } => self.synced(process, life),
            Event::Timer { process, key } => self.timer(process, key),
            Event::Local {
                process,
                number,
                version,
            } => {
                if let Some(event) = self.ran_out(process, number, version) {
                    self.handle_local(event);
                }
            }
            Event::WakeGate {
                process,
                route,
                gate,
                number,
            } => self.wake_gate((process, route), gate, number),
            Event::Booted { process, starts } => self.booted(process, starts),
            Event::Probe { process, starts } => self.probe(process, starts),
            Event::Restart { process, starts } => self.restart(process, starts),
            Event::RollOn { fault } => self.roll_on(fault),
            Event::Change(change) => self.change(change),
            Event::Outage(outage) => self.fail_or_return(outage),
        }
    }

    /// Handles a timer that has run out. Apart from the loop that takes events, because such timers are rare.
    fn handle_local(&mut self, event: Event) {
        match event {
            Event::TimedOut { call, attempt } => self.timed_out(call, attempt),
            Event::Retry { call } => self.attempt(call),
            Event::WaitedEnough { call, attempt } => self.waited_enough(call, attempt),
            Event::Hedge { call, attempt } => self.hedge(call, attempt),
            Event::Admitted { call } => self.admitted(call),
            Event::WaitedForAll { task, place } => self.waited_for_all(task, place),
            Event::Timer { process, key } => self.timer(process, key),
            Event::WakeGate {
                process,
                route,
                gate,
                number,
            } => self.wake_gate((process, route), gate, number),
            other => debug_assert!(false, "{other:?} runs by no clock of a host"),
        }
    }

    /// The process that acts on an event, if one does.
    #[inline]
    fn process_of(&self, event: &Event) -> Option<u32> {
        match event {
            Event::Deliver(packet) => Some(self.receiver(packet.link)),
            Event::Worked(task) | Event::WaitedForAll { task, .. } => {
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
            | Event::Probe { .. }
            | Event::Restart { .. }
            | Event::RollOn { .. }
            | Event::Change(_)
            | Event::Outage(_) => None,
        }
    }

    /// Lets tasks begin that were given a slot, and machines hear of their calls. In a loop, not by recursion: each may free a slot
    /// at once.
    fn begin_ready(&mut self) {
        loop {
            while let Some(task) = self.ready.pop_front() {
                self.advance_task(task);
            }
            let Some(end) = self.errands.pop_front() else {
                return;
            };
            self.tell_of_errand(end);
        }
    }

    /// The time on the clock of a process's host.
    pub(super) fn local_now(&self, process: u32) -> Instant {
        self.processes[process as usize].clock.shows(self.now)
    }

    /// Takes down the load of a process after it changed.
    pub(super) fn note_load(&mut self, process: u32) {
        let own = &self.processes[process as usize];
        let working = own.machine.as_ref().map_or(0, |machine| machine.working);
        let (slots, queued) = (own.pool.busy(), own.pool.queued());
        let busy = slots + own.parked + working;
        self.recorder
            .load_with_slots(self.now, process, busy, queued, slots);
    }
}
