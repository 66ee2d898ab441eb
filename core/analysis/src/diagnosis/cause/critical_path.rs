//! The critical path of a request. Walking back from its end, each instant is attributed to the activity that the request waited for.
//!
//! ```text
//! app    |-work-|-----------------------|-work-|
//! db            ~~|--queue--|--work--|~~
//! mail          ~~|-work-|~~                       not on the path: db took longer
//! ```
//!
//! The segments neither overlap nor leave gaps, so they add up to the latency.

use std::cell::OnceCell;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::status::Status;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Annotation, Recording, Step};
use netsplit_engine::simulation::lineage::Lineage;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place};

use super::call_tree::{Attempt, Call, CallTree, Task, call_trees};
use super::conditions::RunConditions;
use super::deliveries::Delivery;
use super::holders::ThreadHold;
use super::index::ObservationIndex;
use super::lag::LogGrowth;
use netsplit_replay::figures::request::latency_category::LatencyCategory;

/// A segment of a critical path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Segment {
    pub(super) delay: Delay,
    pub(super) place: Place,
    pub(super) duration: Span,
}

/// The traced requests of a run.
pub(super) struct TracedRun<'a> {
    pub(super) plan: &'a Plan,
    pub(super) recording: &'a Recording,
    pub(super) request_traces: SortedMap<u32, CallTree>,
    pub(super) conditions: RunConditions<'a>,
    pub(super) observation_index: ObservationIndex<'a>,
    pub(super) lineage: Lineage,
    pub(super) log_growth: LogGrowth,
    /// By process: its periods of CPU throttling.
    throttled_periods: Vec<Vec<(Instant, Instant)>>,
    /// The request and route of each retry that a limit has denied.
    pub(super) denied_retries: SortedSet<(u32, u16)>,
    pub(super) deliveries: OnceCell<Vec<Delivery>>,
    pub(super) thread_holds: OnceCell<Vec<Vec<ThreadHold>>>,
}

impl<'a> TracedRun<'a> {
    /// Builds the request traces from a rerun's `steps`. `recording` is the original run.
    pub(super) fn new(plan: &'a Plan, recording: &'a Recording, steps: &[Step]) -> Self {
        Self {
            plan,
            recording,
            request_traces: call_trees(&plan.shape, steps, recording.end),
            conditions: RunConditions::of(plan, recording),
            observation_index: ObservationIndex::of(plan, recording),
            lineage: Lineage::default(),
            log_growth: LogGrowth::of(plan, recording),
            throttled_periods: vec![Vec::new(); plan.shape.processes.len()],
            denied_retries: SortedSet::new(),
            deliveries: OnceCell::new(),
            thread_holds: OnceCell::new(),
        }
    }

    /// Adds the rerun's lineage and annotations, without which waits inside a process stay unknown.
    pub(super) fn with_lineage(
        mut self,
        lineage: Lineage,
        annotations: &[(Instant, Annotation)],
    ) -> Self {
        for &(at, annotation) in annotations {
            if let Annotation::Throttled(process, is_throttled) = annotation {
                let periods = &mut self.throttled_periods[process as usize];
                if let Some((_, end)) = periods.last_mut() {
                    *end = at.min(*end);
                }
                periods.extend(is_throttled.then_some((at, Instant::NEVER)));
            } else if let Annotation::RetryDenied(request, route) = annotation {
                self.denied_retries.insert((request, route));
            }
        }
        Self { lineage, ..self }
    }

    pub(super) fn first_caller(&self, route: u16) -> u32 {
        let shape = &self.plan.shape;
        shape.topology.nodes[usize::from(shape.routes[usize::from(route)].from)].first
    }

    /// The process that made a call.
    pub(super) fn caller_of(&self, journey: &CallTree, call: &Call) -> u32 {
        calling_task(journey, call).map_or(self.first_caller(call.route), |task| task.process)
    }

    /// The activity that takes most of the time at one node or on one route, and the place of its longest segment.
    pub(super) fn dominant_delay(&self, segments: &[Segment]) -> Option<(Delay, Place)> {
        let key = |segment: &Segment| (segment.delay, segment.place.of_node(&self.plan.shape));
        let mut times = SortedMap::<_, u64>::new();
        for segment in segments {
            *times.entry(key(segment)).or_default() += segment.duration.0;
        }
        let (largest, _) = times.into_iter().max_by_key(|(_, time)| *time)?;
        let longest = segments
            .iter()
            .filter(|segment| key(segment) == largest)
            .max_by_key(|segment| segment.duration)?;
        Some((longest.delay, longest.place))
    }

    /// The activity that takes most of the time of a call until `end`.
    pub(super) fn wait_cause(
        &self,
        journey: &CallTree,
        call: &Call,
        caller: u32,
        end: Instant,
    ) -> Option<Cause> {
        let mut path = self.path_builder(journey);
        path.add_call(call, caller, call.from, end);
        let (delay, place) = self.dominant_delay(&path.segments)?;
        Some(Cause { mechanism: Mechanism::Spent(delay), place })
    }

    /// The trace of a request, if it was traced.
    pub(super) fn request_trace(&self, request: u32) -> Option<&CallTree> {
        self.request_traces.get(&request)
    }

    /// A request's intended send time and its completion time, capped at the end of the run.
    pub(super) fn request_time_range(&self, request: u32) -> (Instant, Instant) {
        let request = &self.recording.operations[request as usize];
        (request.arrived, request.completed.min(self.recording.end))
    }

    /// The segments of a request's critical path, unordered.
    pub(super) fn critical_path(&self, request: u32) -> Vec<Segment> {
        let Some(journey) = self.request_trace(request) else {
            return Vec::new();
        };
        let mut path = self.path_builder(journey);
        if let Some(call) = journey.calls.first() {
            let client = self.first_caller(call.route);
            let (from, to) = self.request_time_range(request);
            path.add_call(call, client, from, to);
        }
        path.segments
    }

    /// The critical path of one attempt, from its send time until `to`.
    pub(super) fn attempt_segments(
        &self,
        journey: &CallTree,
        call: &Call,
        attempt: &Attempt,
        to: Instant,
    ) -> Vec<Segment> {
        let mut path = self.path_builder(journey);
        path.add_attempt(call, attempt, self.caller_of(journey, call), (attempt.sent, to));
        path.segments
    }

    /// The critical path of a task while it held its thread, up to `end`.
    pub(super) fn thread_segments(
        &self,
        journey: &CallTree,
        task: &Task,
        end: Instant,
    ) -> Vec<Segment> {
        self.thread_segments_within(journey, task, end, usize::MAX)
    }

    /// Like [`Self::thread_segments`]. The time in calls that are nested deeper than `depth` has no known cause.
    pub(super) fn thread_segments_within(
        &self,
        journey: &CallTree,
        task: &Task,
        end: Instant,
        depth: usize,
    ) -> Vec<Segment> {
        let mut path = CriticalPathBuilder { depth_left: depth, ..self.path_builder(journey) };
        let mut task = task.clone();
        task.entered = task.begun;
        path.add_task(&task, task.left.min(end));
        path.segments
    }

    /// The time that a process was down or paused between `from` and `to`.
    pub(super) fn downtime(&self, process: u32, from: Instant, to: Instant) -> Span {
        let outages = self.conditions.outages[process as usize].iter();
        Span(outages.map(|outage| (outage.to.min(to) - outage.from.max(from)).0).sum())
    }

    /// When the process of a task crashed, if it did before the task was done.
    pub(super) fn crash_time(&self, task: &Task, before: Instant) -> Option<Instant> {
        let mut outages = self.conditions.outages[task.process as usize].iter();
        let crash = outages.find(|outage| {
            outage.status != Status::Paused && outage.from >= task.entered && outage.from < before
        });
        crash.map(|outage| outage.from)
    }

    pub(super) fn path_builder<'b>(&'b self, journey: &'b CallTree) -> CriticalPathBuilder<'b> {
        CriticalPathBuilder {
            trace: journey,
            run: self,
            segments: Vec::new(),
            depth_left: usize::MAX,
        }
    }
}

/// The task that waits for a call.
pub(super) fn calling_task<'t>(journey: &'t CallTree, call: &Call) -> Option<&'t Task> {
    let is_call = |index: &usize| std::ptr::eq(&raw const journey.calls[*index], call);
    journey.tasks.iter().find(|task| task.calls.iter().any(is_call))
}

/// A critical path under construction.
pub(super) struct CriticalPathBuilder<'a> {
    pub(super) trace: &'a CallTree,
    pub(super) run: &'a TracedRun<'a>,
    pub(super) segments: Vec<Segment>,
    /// The number of nested tasks that the path may still enter.
    depth_left: usize,
}

impl CriticalPathBuilder<'_> {
    pub(super) fn add_segment(&mut self, delay: Delay, place: Place, from: Instant, to: Instant) {
        if from < to {
            let duration = to - from;
            self.segments.push(Segment { delay, place, duration });
        }
    }

    /// The periods of CPU throttling that overlap a time range, clipped to it.
    fn throttled_periods(
        &self,
        process: u32,
        from: Instant,
        to: Instant,
    ) -> Vec<(Instant, Instant)> {
        let periods = &self.run.throttled_periods[process as usize];
        let later = periods[periods.partition_point(|(_, end)| *end <= from)..].iter();
        later
            .take_while(|(start, _)| *start < to)
            .map(|(start, end)| (from.max(*start), to.min(*end)))
            .collect()
    }

    fn add_work(&mut self, process: u32, mut from: Instant, to: Instant) {
        let place = Place::Process(process);
        for (start, end) in self.throttled_periods(process, from, to) {
            self.add_segment(Delay::Work, place, from, start);
            self.add_segment(Delay::Throttled, place, start, end);
            from = end;
        }
        self.add_segment(Delay::Work, place, from, to);
    }

    /// Adds a message's network time. The wait for a paused or throttled receiver counts at the receiver.
    fn add_transit(&mut self, link: u32, from: Instant, to: Instant) {
        let circumstances = &self.run.conditions;
        let ends = &self.run.plan.shape.topology.links[link as usize];
        let mut outages = circumstances.outages[ends.to as usize].iter();
        let pause = outages.find(|outage| outage.to == to && outage.status == Status::Paused);
        let (receiver_delay, arrival) =
            match (pause, self.throttled_periods(ends.to, from, to).last()) {
                (Some(outage), _) => (Delay::Pause, outage.from.clamp(from, to)),
                (None, Some(&(start, end))) if end == to => (Delay::Throttled, start),
                (None, _) => (Delay::Pause, to),
            };
        self.add_segment(
            circumstances.classify_transit(link, from, arrival),
            Place::Call(ends.route as u16),
            from,
            arrival,
        );
        self.add_segment(receiver_delay, Place::Process(ends.to), arrival, to);
    }

    /// Classifies an attempt that has not reached its callee by `to`.
    fn classify_undelivered(
        &self,
        route: u16,
        [caller, callee]: [u32; 2],
        attempt: &Attempt,
        to: Instant,
    ) -> (Delay, Place) {
        let circumstances = &self.run.conditions;
        let transit = circumstances.classify_transit(
            circumstances.request_link(route, caller, callee),
            attempt.sent,
            to,
        );
        match circumstances
            .outage_at(callee, attempt.sent)
            .or_else(|| circumstances.outage_at(callee, to))
        {
            // Without a quorum, a running replica would not respond either.
            Some(outage) => {
                let stall = circumstances.stall_at(callee, attempt.sent);
                let stall = stall.filter(|stall| Mechanism::Spent(*stall).lacks_replicas());
                (stall.unwrap_or(outage), Place::Process(callee))
            }
            None if transit == Delay::Network && attempt.task.is_none() => {
                (Delay::FailedAttempt, Place::Process(callee))
            }
            None => (transit, Place::Call(route)),
        }
    }

    /// Adds a call up to `to`: the awaited attempt, and the attempts and waits before it.
    pub(super) fn add_call(&mut self, call: &Call, caller: u32, from: Instant, to: Instant) {
        let awaited_attempt = call.awaited(to);
        let sent = awaited_attempt.map_or(to, |attempt| attempt.sent.max(from));
        if let Some(attempt) = awaited_attempt {
            self.add_attempt(call, attempt, caller, (sent, to));
        }
        self.add_unsuccessful_attempts(call, caller, from, sent);
    }

    /// Adds the waits and the attempts that did not produce the response.
    fn add_unsuccessful_attempts(&mut self, call: &Call, caller: u32, from: Instant, to: Instant) {
        let shape = &self.run.plan.shape;
        let circumstances = &self.run.conditions;
        let store =
            shape.topology.nodes[usize::from(shape.routes[usize::from(call.route)].to)].first;
        let call_place = Place::Call(call.route);
        let mut until = to;
        while from < until {
            let wait = call.wait_before(until);
            let attempt = call.attempt_before(until);
            debug_assert!(wait.is_some() || attempt.is_some(), "a call waits for nothing");
            let (delay, place, since) = match (wait, attempt) {
                (Some(wait), _) if wait.spent == LatencyCategory::Backoff => {
                    (Delay::Backoff, call_place, wait.from)
                }
                (Some(wait), _) => {
                    (Delay::before_attempt(self.run.plan, call.route, from), call_place, wait.from)
                }
                (None, Some(&Attempt { sent, to: Some(callee), .. }))
                    if circumstances.is_partitioned(
                        circumstances.request_link(call.route, caller, callee),
                        sent,
                        sent,
                    ) =>
                {
                    (Delay::Partition, call_place, sent)
                }
                (None, Some(Attempt { sent, to, over, .. })) => (
                    if until < *over && call.attempts.iter().any(|hedge| hedge.sent == until) {
                        Delay::HedgeDelay
                    } else {
                        Delay::FailedAttempt
                    },
                    to.map_or(call_place, Place::Process),
                    *sent,
                ),
                (None, None) => {
                    (Delay::before_attempt(self.run.plan, call.route, from), call_place, from)
                }
            };
            self.add_unless_stalled(store, (delay, place), since.max(from), until);
            until = since;
        }
    }

    fn add_attempt(
        &mut self,
        call: &Call,
        attempt: &Attempt,
        caller: u32,
        (from, to): (Instant, Instant),
    ) {
        let Some(callee) = attempt.to else {
            return self.add_segment(Delay::FailedAttempt, Place::Call(call.route), from, to);
        };
        let link = self.run.conditions.request_link(call.route, caller, callee);
        let task = attempt.task.map(|place| &self.trace.tasks[place]);
        let is_answered = attempt.over <= to && attempt.outcome != Some(Outcome::Timeout);
        match task.filter(|task| task.entered <= to) {
            Some(task) => {
                let task_end = task.left.min(to);
                self.add_transit(link, from, task.entered);
                if let Some(crash) = self.run.crash_time(task, task_end) {
                    self.add_task(task, crash);
                    self.add_segment(Delay::Downtime, Place::Process(callee), crash, to);
                } else {
                    self.add_task(task, task_end);
                    self.add_transit(link ^ 1, task_end, to);
                }
            }
            // The callee refused the attempt without starting a task.
            None if is_answered => {
                let midpoint = from + (to - from).scaled(0.5);
                self.add_transit(link, from, midpoint);
                self.add_transit(link ^ 1, midpoint, to);
            }
            None => {
                let (delay, place) =
                    self.classify_undelivered(call.route, [caller, callee], attempt, to);
                self.add_segment(delay, place, from, to);
            }
        }
    }

    /// Adds a task by walking back from its response, always through the work or call that ended last.
    fn add_task(&mut self, task: &Task, to: Instant) {
        let process = task.process;
        let Some(depth_left) = self.depth_left.checked_sub(1) else {
            return self.add_segment(Delay::Unknown, Place::Process(process), task.entered, to);
        };
        self.depth_left = depth_left;
        let begun = task.begun.min(to);
        let mut until = to;
        while begun < until {
            let work = task.last_work(until);
            let call = task.last_call(self.trace, until);
            let work_end = work.map_or(begun, |(_, ended)| ended.min(until));
            let call_end = call.map_or(begun, |call| call.to.min(until));
            let last_activity_end = work_end.max(call_end).max(begun);
            self.add_blocked_time(task, last_activity_end, until);
            until = match (work, call) {
                (Some((began, _)), _) if work_end == last_activity_end => {
                    self.add_work(process, began.max(begun), last_activity_end);
                    began
                }
                (_, Some(call)) if call_end == last_activity_end => {
                    let call_start = call.from.max(begun);
                    // The task moved on without this response, unless the path ends while the task is still waiting.
                    if call.to > last_activity_end && (last_activity_end < to || task.left <= to) {
                        self.add_unsuccessful_attempts(
                            call,
                            process,
                            call_start,
                            last_activity_end,
                        );
                    } else {
                        self.add_call(call, process, call_start, last_activity_end);
                    }
                    call_start
                }
                _ => begun,
            };
        }
        self.depth_left += 1;
        self.add_wait(process, (Delay::Queue, Place::Process(process)), task.entered, begun);
    }

    /// Adds a period in which a task neither works nor calls.
    pub(super) fn add_blocked_time(&mut self, task: &Task, from: Instant, to: Instant) {
        if from >= to {
            return;
        }
        let next_work_start = task.works.iter().map(|work| work.0).find(|start| *start >= to);
        // Between its statements, a transaction waits only for locks.
        if next_work_start.is_some()
            && task.last_work(to).is_some()
            && self.run.is_transactional(task.process)
        {
            return self.add_wait(
                task.process,
                (Delay::Lock, Place::Process(task.process)),
                from,
                to,
            );
        }
        let next_call_start =
            task.calls.iter().map(|call| self.trace.calls[*call].from).find(|start| *start >= to);
        let end = next_work_start.into_iter().chain(next_call_start).fold(task.left, Instant::min);
        self.add_internal_wait(task.process, (from, to), end);
    }
}
