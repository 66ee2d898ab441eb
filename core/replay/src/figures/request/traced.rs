//! A traced request, and the queries that its rows and its caption share.

use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::Outcome;

use super::LatencyCategory;
use super::call_tree::{Attempt, Call, CallTree, Outage, Task};
use super::notes::{Note, NoteKind};

/// Everything that is known about one request.
pub(super) struct TracedRequest<'a> {
    pub(super) plan: &'a Plan,
    pub(super) request_id: u32,
    pub(super) operation: &'a ClientRequest,
    /// The name of the request type; empty if there is none.
    pub(super) type_name: &'a str,
    pub(super) call_tree: CallTree,
    pub(super) notes: Vec<Note>,
    pub(super) outages: &'a [Vec<Outage>],
    /// The process, start and end of each throttled time range.
    pub(super) throttled_ranges: &'a [(u32, Instant, Instant)],
    /// The end of the trace.
    pub(super) trace_end: Instant,
}

impl TracedRequest<'_> {
    pub(super) fn node_of(&self, process: u32) -> usize {
        usize::from(self.plan.shape.processes[process as usize].node)
    }

    pub(super) fn task(&self, attempt: &Attempt) -> Option<&Task> {
        attempt.task.map(|task| &self.call_tree.tasks[task])
    }

    /// The attempts of all calls that the client waited for.
    pub(super) fn awaited_attempts(&self) -> Vec<(&Call, &Attempt)> {
        let mut calls: Vec<_> = self.call_tree.calls.first().into_iter().collect();
        let mut attempts = Vec::new();
        while let Some(call) = calls.pop() {
            for attempt in &call.attempts {
                attempts.push((call, attempt));
                let child_calls = self.task(attempt).map_or(&[][..], |task| &task.calls);
                for child in child_calls.iter().rev() {
                    calls.push(&self.call_tree.calls[*child]);
                }
            }
        }
        attempts
    }

    /// The time range from the start of an attempt until the callee responded or, without a response, until the caller stopped waiting.
    pub(super) fn service_range(&self, attempt: &Attempt) -> (Instant, Instant) {
        let responded_at = self.task(attempt).map(|task| task.left);
        let responded_at = responded_at.filter(|left| *left != Instant::NEVER);
        (attempt.sent, responded_at.unwrap_or(attempt.over).min(self.trace_end))
    }

    /// The intervals that an attempt spent in the network and in its callee, excluding nested calls, outages and throttling.
    pub(super) fn phases(&self, attempt: &Attempt) -> Vec<(Instant, Instant, LatencyCategory)> {
        let Some(task) = self.task(attempt) else {
            return Vec::new();
        };
        let mut phases = self.call_tree.phases(task);
        // The trace does not say what a task was doing when it ended.
        phases.retain(|(_, to, spent)| *to != Instant::NEVER || *spent == LatencyCategory::Queue);
        for phase in &mut phases {
            phase.1 = phase.1.min(self.service_range(attempt).1);
        }
        phases.push((attempt.sent, task.entered, LatencyCategory::Travel));
        if task.response.is_some_and(|(outcome, _)| Some(outcome) == attempt.outcome) {
            // A paused caller receives the response late. That delay does not count as network time.
            let caller_stalled_at =
                task.caller.and_then(|caller| self.stall_start(caller, attempt.over));
            phases.push((
                task.left,
                caller_stalled_at.unwrap_or(attempt.over),
                LatencyCategory::Travel,
            ));
        }
        let mut stalls = self.throttled_during(attempt);
        stalls.extend(
            self.first_outage(task.process, self.service_range(attempt))
                .map(|outage| (outage.from, outage.to)),
        );
        netsplit_base::sort::by_key(&mut stalls, |(from, _)| *from);
        for (mut from, to, spent) in std::mem::take(&mut phases) {
            for &(stop, resume) in &stalls {
                phases.push((from, to.min(stop), spent));
                from = from.max(resume);
            }
            phases.push((from, to, spent));
        }
        phases.retain(|(from, to, _)| from < to);
        phases
    }

    /// The first outage of a process within a time range, clipped to that range.
    pub(super) fn first_outage(
        &self,
        process: u32,
        (from, to): (Instant, Instant),
    ) -> Option<Outage> {
        let mut outages = self.outages[process as usize].iter();
        let outage = outages.find(|outage| outage.from < to && from < outage.to)?;
        Some(Outage { from: outage.from.max(from), to: outage.to.min(to), ..*outage })
    }

    /// If a pause or throttling period of `process` ends at `until`, returns when it began.
    fn stall_start(&self, process: u32, until: Instant) -> Option<Instant> {
        let outage = self.outages[process as usize].iter().find(|outage| outage.to == until);
        let throttle = self
            .throttled_ranges
            .iter()
            .find(|&&(throttled, _, end)| (throttled, end) == (process, until));
        outage.map(|outage| outage.from).or(throttle.map(|&(_, start, _)| start))
    }

    /// The time ranges in which the callee of an attempt was throttled.
    pub(super) fn throttled_during(&self, attempt: &Attempt) -> Vec<(Instant, Instant)> {
        let (from, to) = self.service_range(attempt);
        let throttles =
            self.throttled_ranges.iter().filter(|&&(process, _, _)| Some(process) == attempt.to);
        throttles
            .map(|&(_, start, end)| (start.max(from), end.min(to)))
            .filter(|(from, to)| from < to)
            .collect()
    }

    /// The fencing token, if the task granted a lock.
    pub(super) fn granted_token(&self, task: &Task) -> Option<u32> {
        let Some((Outcome::Success, token @ 1..)) = task.response else {
            return None;
        };
        self.plan.shape.traits[self.node_of(task.process)].grants_locks.then_some(token)
    }

    /// True if `task` caused the effect in `note`. An effect is attributed to the task in the same process that responds next.
    pub(super) fn is_effect_of(&self, note: &Note, task: &Task) -> bool {
        let covers = |task: &Task| {
            task.process == note.process
                && !task.is_deduplicated
                && (task.entered..=task.left).contains(&note.at)
        };
        let mut others = self.call_tree.tasks.iter();
        !matches!(note.kind, NoteKind::Packet(..) | NoteKind::LeaseEnded(_))
            && covers(task)
            && !others.any(|other| covers(other) && other.left < task.left)
    }

    /// The notes of an outbox write: the commit, and the event that the database later published for it.
    pub(super) fn outbox_notes(&self) -> Option<(&Note, &Note)> {
        let published = self.notes.iter().find(|note| matches!(note.kind, NoteKind::Published))?;
        let is_relayed_commit = |note: &&Note| {
            let endpoints = (self.node_of(note.process), self.node_of(published.process));
            let mut routes = self
                .call_tree
                .background()
                .map(|call| &self.plan.shape.routes[usize::from(call.route)]);
            matches!(note.kind, NoteKind::Stored | NoteKind::Transaction(_))
                && note.at < published.at
                && routes.any(|route| (usize::from(route.from), usize::from(route.to)) == endpoints)
        };
        Some((self.notes.iter().rfind(is_relayed_commit)?, published))
    }
}
