//! Finds the work that holds the threads of a process or the connections of a route, and what it waits for.
//!
//! A [`Place`] stands for its resource here: a process for its threads, and a call for its connection pool.

use std::ops::Range;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::vocabulary::Outcome;
use netsplit_replay::figures::request::latency_category::LatencyCategory;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place, Witness, Work};
use netsplit_scenario::policies::pool_capacity;

use super::call_tree::{Call, CallTree, Task};
use super::change::most_common;
use super::critical_path::{TracedRun, calling_task};
use super::links::{MAX_DEPTH, is_ordinary, slowdown};

/// A callee is full if an attempt spends this fraction of its time in the callee's queue.
const MIN_QUEUED_RATIO: f64 = 0.05;

/// This fraction of a resource counts as all of it, since a thread that is freed passes through other work.
const NEARLY_ALL: f64 = 0.85;

/// Holders are named if there are at most this many kinds of them, without those below the minimum share.
const MAX_NAMED_KINDS: usize = 2;
const MIN_NAMED_SHARE: f64 = 0.1;

/// The holders of the threads or the connections of a cause.
#[derive(Clone, Debug)]
pub(super) struct Holding {
    pub(super) cause: Cause,
    /// Their request types and topics; empty if they are of many kinds, or of the only one.
    pub(super) work: Vec<Work>,
    /// False if they hold only most of the resource.
    pub(super) is_whole: bool,
}

/// The task that holds a thread, or the call that holds a connection.
struct Holder<'a> {
    journey: &'a CallTree,
    task: Option<&'a Task>,
    /// The call that the holder waits for.
    call: Option<&'a Call>,
}

/// The call that a task waits for at an instant.
fn open_call<'a>(journey: &'a CallTree, task: &Task, at: Instant) -> Option<&'a Call> {
    task.last_call(journey, at).filter(|call| at < call.to)
}

/// A call and those that it waits for at an instant, each with the task that serves it.
fn open_calls<'a>(
    journey: &'a CallTree,
    call: Option<&'a Call>,
    at: Instant,
) -> impl Iterator<Item = (&'a Call, Option<&'a Task>)> {
    let with_task = move |call: &'a Call| {
        let task = call.attempt_before(at).and_then(|attempt| Some(&journey.tasks[attempt.task?]));
        (call, task.filter(|task| (task.entered..task.left).contains(&at)))
    };
    std::iter::successors(call.map(with_task), move |(_, task)| {
        open_call(journey, (*task)?, at).map(with_task)
    })
}

/// The interval during which a traced task holds a thread.
#[derive(Clone)]
pub(super) struct ThreadHold {
    period: Range<Instant>,
    request: u32,
    /// Its index in the request's tree.
    task: usize,
}

impl TracedRun<'_> {
    /// By node, in the order of the requests.
    fn thread_holds(&self) -> &[Vec<ThreadHold>] {
        self.thread_holds.get_or_init(|| {
            let shape = &self.plan.shape;
            let mut by_node = vec![Vec::new(); shape.topology.nodes.len()];
            for CallTree { request, tasks, .. } in self.request_traces.values() {
                for (index, task) in tasks.iter().enumerate() {
                    let node = usize::from(shape.processes[task.process as usize].node);
                    let period = task.begun..task.left;
                    by_node[node].push(ThreadHold { period, request: *request, task: index });
                }
            }
            by_node
        })
    }

    /// The traced holders of a resource at an instant. A process stands for its whole node.
    fn holders(&self, resource: Place, at: Instant) -> Vec<Holder<'_>> {
        let mut holders = Vec::new();
        match resource {
            Place::Call(route) => {
                let attempts = self.sent_attempts(route);
                let open = attempts.filter(|(.., it)| (it.sent..it.over).contains(&at));
                holders.extend(open.map(|(journey, call, _)| Holder {
                    journey,
                    task: None,
                    call: Some(call),
                }));
            }
            Place::Process(process) => {
                let node = usize::from(self.plan.shape.processes[process as usize].node);
                let held = self.thread_holds()[node].iter().filter(|it| it.period.contains(&at));
                for hold in held {
                    let journey = &self.request_traces[&hold.request];
                    let task = &journey.tasks[hold.task];
                    if self.crash_time(task, at).is_none() {
                        let call = open_call(journey, task, at);
                        holders.push(Holder { journey, task: Some(task), call });
                    }
                }
            }
        }
        holders
    }

    /// True if a running process has no free thread around an instant.
    fn is_full(&self, process: u32, at: Instant) -> bool {
        let node = usize::from(self.plan.shape.processes[process as usize].node);
        let bin = self.recording.bin;
        let load = self.recording.processes[process as usize].bins.get((at.0 / bin.0) as usize);
        let threads = settings_at(self.plan, at).nodes[node].pool.slots;
        load.zip(threads).is_some_and(|(load, threads)| {
            load.slot_area >= bin.scaled(NEARLY_ALL * f64::from(threads)).0
        }) && self.conditions.outage_at(process, at).is_none()
    }

    /// True if a chain of calls leads from a node back to it.
    fn calls_itself(&self, node: u16) -> bool {
        let shape = &self.plan.shape;
        let mut is_reached = vec![false; shape.topology.nodes.len()];
        let mut pending = vec![node];
        while let Some(caller) = pending.pop() {
            let routes = shape.routes_of[usize::from(caller)].iter();
            let callees = routes.map(|route| shape.routes[usize::from(*route)].to);
            pending.extend(
                callees.filter(|to| !std::mem::replace(&mut is_reached[usize::from(*to)], true)),
            );
        }
        is_reached[usize::from(node)]
    }

    /// The cause of a deadlock, if the holders of a resource wait only for that resource, or for others whose holders do.
    fn wait_cycle(&self, resource: Place, at: Instant) -> Option<Cause> {
        let shape = &self.plan.shape;
        self.calls_itself(resource.node(shape)).then_some(())?;
        let mut resources = vec![resource.of_node(shape)];
        let mut closing_routes = Vec::new();
        let mut visited = 0;
        while let Some(resource) = resources.get(visited) {
            let holders = self.holders(*resource, at);
            let mut blocked = 0;
            for holder in &holders {
                let awaited = match open_calls(holder.journey, holder.call, at).last() {
                    Some((call, Some(task))) if at < task.begun => {
                        (call.route, Place::Process(task.process).of_node(shape))
                    }
                    Some((call, None))
                        if call
                            .wait_before(at)
                            .is_some_and(|it| it.spent == LatencyCategory::Gate) =>
                    {
                        (call.route, Place::Call(call.route))
                    }
                    _ => continue,
                };
                blocked += 1;
                closing_routes.extend((awaited.1 == resources[0]).then_some(awaited.0));
                resources.extend((!resources.contains(&awaited.1)).then_some(awaited.1));
            }
            if f64::from(blocked) <= NEARLY_ALL * holders.len() as f64 {
                return None;
            }
            visited += 1;
        }
        Some(Mechanism::WaitCycle.on(most_common(closing_routes.into_iter())?.0))
    }

    /// The reasons why an attempt holds a connection or a permit of a route at an instant, the nearest first.
    pub(super) fn connection_holder(
        &self,
        route: u16,
        at: Instant,
        depth: u32,
    ) -> Option<Vec<Cause>> {
        let holders = self.holders(Place::Call(route), at);
        // A call also waits while a connection opens.
        let untraced_factor = self.recording.operations.len() / self.request_traces.len();
        let capacity = pool_capacity(&settings_at(self.plan, at).routes[usize::from(route)]);
        let is_full = capacity.is_some_and(|size| holders.len() * untraced_factor >= size as usize);
        let mut chain = Vec::from_iter(is_full.then(|| Mechanism::HeldConnections.on(route)));
        if let Some(cycle) = is_full.then(|| self.wait_cycle(Place::Call(route), at)).flatten() {
            chain.push(cycle);
            return Some(chain);
        }
        let Holder { journey, call, .. } = holders.first()?;
        let attempt = (*call)?.attempts.iter().rfind(|attempt| attempt.sent <= at)?;
        let end = end_or(attempt.over, at);
        let segments = self.attempt_segments(journey, (*call)?, attempt, end);
        let (delay, place) = self.dominant_delay(&segments)?;
        let mut cause = Cause { mechanism: Mechanism::Spent(delay), place };
        // More connections would only lengthen the queue of a full callee.
        let queue = segments.iter().find(|segment| {
            segment.delay == Delay::Queue
                && segment.duration > end.since(attempt.sent).scaled(MIN_QUEUED_RATIO)
        });
        if let Some(queue) = queue.filter(|_| is_ordinary(cause)) {
            cause = Cause { mechanism: Mechanism::Spent(Delay::Queue), place: queue.place };
        }
        // An ordinary call in flight is no cause.
        chain.extend(Some(self.chain(journey, cause, depth)).into_iter().flat_map(|roots| {
            match roots[..] {
                [only] if is_ordinary(only) && slowdown(self.plan, only, at).is_none() => {
                    Vec::new()
                }
                _ => roots,
            }
        }));
        Some(chain)
    }

    /// What one of the tasks does that hold the threads of a process while a request waits for one, or is turned away.
    pub(super) fn thread_holder(
        &self,
        waiter: &CallTree,
        process: u32,
        depth: u32,
    ) -> Option<Vec<Cause>> {
        let attempts = waiter.calls.iter().flat_map(|call| &call.attempts);
        let waits = attempts.filter(|attempt| attempt.to == Some(process)).map(|attempt| {
            let end = attempt.over.min(self.recording.end);
            let task = attempt.task.map(|task| &waiter.tasks[task]);
            task.map_or((attempt.sent, end), |task| (task.entered, task.begun.min(end)))
        });
        let (from, to) = waits.max_by_key(|(from, to)| to.since(*from))?;
        let at = from + to.since(from).scaled(0.5);
        let mut holders = self.holders(Place::Process(process), at);
        holders.retain(|holder| holder.task.is_some_and(|task| task.process == process));
        // Each waiter looks at another thread, so that together they sample all threads.
        let holder = &holders[(waiter.request as usize).checked_rem(holders.len())?];
        Some(self.holder_chain(holder.journey, holder.task?, [at, to], depth))
    }

    /// The reasons why a task holds its thread at an instant, the nearest first. If it never ends, it counts until `until`.
    fn holder_chain(
        &self,
        journey: &CallTree,
        task: &Task,
        [at, until]: [Instant; 2],
        depth: u32,
    ) -> Vec<Cause> {
        let end = end_or(task.left, until);
        let duration = |call: &Call| call.to.min(end).since(call.from).0;
        let calls = task.calls.iter().map(|call| &journey.calls[*call]);
        if let Some(call) = calls.clone().max_by_key(|call| duration(call))
            && 2 * calls.filter(|other| other.route == call.route).map(duration).sum::<u64>()
                > end.since(task.begun).0
        {
            let mut chain = vec![Mechanism::HeldThreads.on(call.route)];
            let mut callees = open_calls(journey, Some(call), at)
                .filter_map(|(_, task)| task.filter(|_| depth < MAX_DEPTH));
            if let Some(cycle) = self.wait_cycle(Place::Process(task.process), at) {
                chain.push(cycle);
            } else if let Some(callee) =
                callees.find(|it| it.begun <= at && self.is_full(it.process, at))
            {
                // The other holders queue at that callee, so all of them tell the same chain.
                chain.push(Mechanism::Spent(Delay::Queue).at(callee.process));
                chain.extend(self.holder_chain(journey, callee, [at, until], depth + 1));
            } else if let Some(cause) =
                self.wait_cause(journey, call, task.process, end_or(call.to, end))
            {
                chain.extend(self.chain(journey, cause, depth));
            }
            return chain;
        }
        let activity = self.dominant_delay(&self.thread_segments(journey, task, end));
        let activity =
            activity.map(|(delay, place)| Cause { mechanism: Mechanism::Spent(delay), place });
        let mut chain = activity.map_or_else(Vec::new, |cause| self.chain(journey, cause, depth));
        chain.retain(|cause| Some(*cause) != activity || !is_ordinary(*cause));
        chain.insert(0, Mechanism::BusyThreads.at(task.process));
        let retried = journey.calls.iter().find(|call| {
            call.attempts.windows(2).any(|pair| {
                pair[0].outcome != Some(Outcome::NotLeader)
                    && pair[0].over <= pair[1].sent
                    && pair[1]
                        .task
                        .is_some_and(|index| std::ptr::eq(&raw const journey.tasks[index], task))
            })
        });
        chain.extend(retried.map(|call| Mechanism::RetryLoad.on(call.route)));
        chain
    }

    /// The holders of a subscriber's threads, if most of these events find them all taken, and its `bottleneck` does not say so.
    pub(super) fn full_subscriber(
        &self,
        route: u16,
        bottleneck: Cause,
        witnesses: &[Witness],
    ) -> Option<Holding> {
        let shape = &self.plan.shape;
        let node = &shape.topology.nodes[usize::from(Place::Call(route).node(shape))];
        let is_full =
            |witness: &&Witness| node.member_processes().all(|it| self.is_full(it, witness.at));
        (2 * witnesses.iter().filter(is_full).count() > witnesses.len()
            && bottleneck.mechanism.delay() != Some(Delay::Queue))
        .then(|| self.holding(Mechanism::BusyThreads.at(node.first), witnesses))
    }

    /// The holders of the resource of a cause while its witnesses wait. Other causes have none.
    pub(super) fn holding(&self, cause: Cause, witnesses: &[Witness]) -> Holding {
        let (resource, route) = match (cause.mechanism, cause.place) {
            (Mechanism::HeldThreads, Place::Call(route)) => {
                (Place::Process(self.first_caller(route)), Some(route))
            }
            (Mechanism::BusyThreads | Mechanism::HeldConnections, place) => (place, None),
            _ => return Holding { cause, work: Vec::new(), is_whole: true },
        };
        let mut counts = SortedMap::<_, f64>::new();
        let mut total = 0.0;
        for witness in witnesses {
            let end = witness.request.map_or(witness.at, |id| self.request_time_range(id).1);
            let at = witness.at + end.since(witness.at).scaled(0.5);
            let mut holders = self.holders(resource, at);
            holders.retain(|holder| holder.task.is_none_or(|task| self.is_full(task.process, at)));
            total += holders.len() as f64;
            holders.retain(|holder| route.is_none() || holder.call.map(|call| call.route) == route);
            for holder in holders {
                *counts.entry(self.work_of(&holder)).or_default() += 1.0;
            }
        }
        let mut held: f64 = counts.values().sum();
        let major = counts.into_iter().filter(|(_, count)| *count >= MIN_NAMED_SHARE * held);
        let major: Vec<_> = major.filter_map(|(work, count)| Some((work?, count))).collect();
        let named: f64 = major.iter().map(|(_, count)| count).sum();
        let mut work = Vec::new();
        if major.len() <= MAX_NAMED_KINDS && named >= NEARLY_ALL * held {
            (work, held) = (major.into_iter().map(|(work, _)| work).collect(), named);
        }
        Holding { cause, work, is_whole: held >= NEARLY_ALL * total }
    }

    /// The topic of the event that a holder handles, or else its request type if the design has several.
    fn work_of(&self, holder: &Holder<'_>) -> Option<Work> {
        let Holder { journey, task, call } = *holder;
        let served_call = |task: &Task| {
            let is_task = |index: usize| std::ptr::eq(&raw const journey.tasks[index], task);
            journey
                .calls
                .iter()
                .find(|call| call.attempts.iter().filter_map(|it| it.task).any(is_task))
        };
        let outer = |call: &&Call| served_call(calling_task(journey, call)?);
        let origin = std::iter::successors(task.map_or(call, served_call), outer).last()?;
        let mut deliveries = self.deliveries_on(origin.route);
        let delivery = deliveries.find(|delivery| {
            delivery.request == journey.request
                && delivery
                    .attempt_times
                    .is_some_and(|(first, last)| (first..=last).contains(&origin.from))
        });
        if let Some(delivery) = delivery {
            return Some(Work::Events(self.plan.shape.topic_name(delivery.topic).to_string()));
        }
        let types = &self.plan.request_types;
        let index = usize::from(self.recording.kinds.get(journey.request as usize)?.0);
        types.get(index.checked_sub(1)?).filter(|_| types.len() > 1).cloned().map(Work::Requests)
    }
}

/// The end of an activity, or `otherwise` if the trace does not show it.
fn end_or(end: Instant, otherwise: Instant) -> Instant {
    if end == Instant::NEVER { otherwise } else { end }
}
