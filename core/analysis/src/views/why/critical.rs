//! The critical path of a request. Walking back from its end, each instant is attributed to the activity that the request waited for.
//!
//! ```text
//! app    |-work-|-----------------------|-work-|
//! db            ~~|--queue--|--work--|~~
//! mail          ~~|-work-|~~                       not on the path: db took longer
//! ```
//!
//! The segments neither overlap nor leave gaps, so they add up to the latency.

use std::collections::BTreeMap;

use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, Step};
use netsplit_engine::vocabulary::{Outcome, Status};

use super::journey::{Attempt, Call, Journey, Outage, Task, journeys, outages};
use super::{Place, Spent};

/// A segment of a critical path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Piece {
    pub(super) spent: Spent,
    pub(super) place: Place,
    pub(super) time: Span,
}

/// The traced requests of a run.
pub(super) struct Followed<'a> {
    pub(super) plan: &'a Plan,
    pub(super) recording: &'a Recording,
    journeys: BTreeMap<u32, Journey>,
    outages: Vec<Vec<Outage>>,
}

impl<'a> Followed<'a> {
    /// Builds the request traces from a rerun's `steps`. `recording` is the original run.
    pub(super) fn new(plan: &'a Plan, recording: &'a Recording, steps: &[Step]) -> Self {
        Self {
            plan,
            recording,
            journeys: journeys(&plan.shape, steps, recording.end),
            outages: outages(plan, recording),
        }
    }

    /// The trace of a request, if it was traced.
    pub(super) fn journey(&self, request: u32) -> Option<&Journey> {
        self.journeys.get(&request)
    }

    /// A request's intended send time and its completion time, capped at the end of the run.
    pub(super) fn span(&self, request: u32) -> (Instant, Instant) {
        let request = &self.recording.operations[request as usize];
        (request.arrived, request.completed.min(self.recording.end))
    }

    /// The segments of a request's critical path, unordered.
    pub(super) fn pieces(&self, request: u32) -> Vec<Piece> {
        let Some(journey) = self.journey(request) else {
            return Vec::new();
        };
        let mut path = self.path(journey);
        if let Some(call) = journey.calls.first() {
            let client = self.plan.shape.routes[call.route as usize].from;
            let client = self.plan.shape.topology.nodes[client as usize].first;
            let (from, to) = self.span(request);
            path.call(call, client, from, to);
        }
        path.pieces
    }

    /// The critical path of one attempt, from its send time until `to`.
    pub(super) fn attempt_pieces(
        &self,
        journey: &Journey,
        call: &Call,
        attempt: &Attempt,
        to: Instant,
    ) -> Vec<Piece> {
        let shape = &self.plan.shape;
        let caller = shape.topology.nodes[shape.routes[call.route as usize].from as usize].first;
        let mut path = self.path(journey);
        path.attempt(call, attempt, caller, (attempt.sent, to));
        path.pieces
    }

    /// The critical path of a task while it held its thread.
    pub(super) fn thread_pieces(&self, journey: &Journey, task: &Task) -> Vec<Piece> {
        let mut path = self.path(journey);
        let mut task = task.clone();
        task.entered = task.begun;
        path.task(&task, task.left);
        path.pieces
    }

    /// The time that a process was down or paused between `from` and `to`.
    pub(super) fn downtime(&self, process: u32, from: Instant, to: Instant) -> Span {
        let outages = self.outages[process as usize].iter();
        Span(
            outages
                .map(|outage| (outage.to.min(to) - outage.from.max(from)).0)
                .sum(),
        )
    }

    fn path<'b>(&'b self, journey: &'b Journey) -> Path<'b> {
        Path {
            journey,
            outages: &self.outages,
            pieces: Vec::new(),
        }
    }
}

struct Path<'a> {
    journey: &'a Journey,
    outages: &'a [Vec<Outage>],
    pieces: Vec<Piece>,
}

impl Path<'_> {
    fn add(&mut self, spent: Spent, place: Place, from: Instant, to: Instant) {
        if from < to {
            let time = to - from;
            self.pieces.push(Piece { spent, place, time });
        }
    }

    /// Adds a wait at a process. Time during which the process was down or paused counts as downtime instead.
    fn wait_at(&mut self, spent: Spent, process: u32, from: Instant, to: Instant) {
        let (place, mut since) = (Place::Process(process), from);
        for outage in &self.outages[process as usize] {
            let (begins, ends) = (outage.from.max(since), outage.to.min(to));
            if begins < ends {
                self.add(spent, place, since, begins);
                self.add(Spent::Standstill, place, begins, ends);
                since = ends;
            }
        }
        self.add(spent, place, since, to);
    }

    /// Adds a message's network time. Time spent waiting for a paused receiver counts as the receiver's downtime.
    fn travel(&mut self, route: u16, receiver: u32, from: Instant, to: Instant) {
        let mut outages = self.outages[receiver as usize].iter();
        let kept = outages.find(|outage| outage.to == to && outage.status == Status::Paused);
        let arrives = kept.map_or(to, |outage| outage.from.clamp(from, to));
        self.add(Spent::Travel, Place::Call(route), from, arrives);
        self.add(Spent::Standstill, Place::Process(receiver), arrives, to);
    }

    /// Adds a call up to `to`: the awaited attempt, and the attempts and waits before it.
    fn call(&mut self, call: &Call, caller: u32, from: Instant, to: Instant) {
        let last = call.awaited(to);
        let sent = last.map_or(to, |attempt| attempt.sent.max(from));
        if let Some(attempt) = last {
            self.attempt(call, attempt, caller, (sent, to));
        }
        self.in_vain(call, from, sent);
    }

    /// Adds the waits and the attempts that did not produce the response.
    fn in_vain(&mut self, call: &Call, from: Instant, to: Instant) {
        let (by_call, mut until) = (Place::Call(call.route), to);
        while from < until {
            let (wait, attempt) = (call.wait_before(until), call.attempt_before(until));
            debug_assert!(
                wait.is_some() || attempt.is_some(),
                "a call waits for nothing"
            );
            let (spent, place, since) = match (wait, attempt) {
                (Some(wait), _) => (wait.spent, by_call, wait.from),
                (None, Some(Attempt { sent, to, .. })) => {
                    (Spent::InVain, to.map_or(by_call, Place::Process), *sent)
                }
                (None, None) => (Spent::Gate, by_call, from),
            };
            self.add(spent, place, since.max(from), until);
            until = since;
        }
    }

    fn attempt(
        &mut self,
        call: &Call,
        attempt: &Attempt,
        caller: u32,
        (from, to): (Instant, Instant),
    ) {
        let (route, place) = (call.route, attempt.to.map(Place::Process));
        let place = place.unwrap_or(Place::Call(route));
        let task = attempt.task.map(|place| &self.journey.tasks[place]);
        let is_answered = attempt.over <= to && attempt.outcome != Some(Outcome::Timeout);
        match task.filter(|task| task.entered <= to) {
            Some(task) => {
                let left = task.left.min(to);
                self.travel(route, task.process, from, task.entered);
                if let Some(crash) = self.crash(task, left) {
                    self.task(task, crash);
                    self.add(Spent::Standstill, place, crash, to);
                } else {
                    self.task(task, left);
                    self.travel(route, caller, left, to);
                }
            }
            // It was refused at once.
            None if is_answered => self.travel(route, caller, from, to),
            None => self.add(Spent::InVain, place, from, to),
        }
    }

    /// When the process of a task crashed, if it did before the task was done.
    fn crash(&self, task: &Task, before: Instant) -> Option<Instant> {
        let mut outages = self.outages[task.process as usize].iter();
        let crash = outages.find(|outage| {
            outage.status != Status::Paused && outage.from >= task.entered && outage.from < before
        });
        crash.map(|outage| outage.from)
    }

    /// Adds a task by walking back from its response, always through the work or call that ended last.
    fn task(&mut self, task: &Task, to: Instant) {
        let (process, begun) = (task.process, task.begun.min(to));
        let mut until = to;
        while begun < until {
            let work = task.last_work(until);
            let call = task.last_call(self.journey, until);
            let worked = work.map_or(begun, |(_, ended)| ended.min(until));
            let called = call.map_or(begun, |call| call.to.min(until));
            let ended = worked.max(called).max(begun);
            self.wait_at(Spent::Inside, process, ended, until);
            until = match (work, call) {
                (Some((began, _)), _) if worked == ended => {
                    self.add(
                        Spent::Work,
                        Place::Process(process),
                        began.max(begun),
                        ended,
                    );
                    began
                }
                (_, Some(call)) if called == ended => {
                    let began = call.from.max(begun);
                    // It went on without the answer, unless it was waited for no longer itself.
                    if call.to > ended && (ended < to || task.left <= to) {
                        self.in_vain(call, began, ended);
                    } else {
                        self.call(call, process, began, ended);
                    }
                    began
                }
                _ => begun,
            };
        }
        self.wait_at(Spent::Queue, process, task.entered, begun);
    }
}
