//! The calls in flight.

use std::collections::VecDeque;

use netsplit_base::collections::{SortedMap, UnorderedMap};
use netsplit_base::random::RandomKey;
use netsplit_base::time::Instant;
use netsplit_machines::transactions::two_phase;
use slotmap::{SecondaryMap, SlotMap};

use super::call::{Call, Caller, Permits, QueuedAttempt};
use super::process_index::ProcessIndex;
use super::tasks::Tasks;
use super::writes::WriteOrdinals;
use crate::driver::TaskId;
use crate::gate::GatePermit;
use crate::packet::{CallId, Request};
use crate::plan::{Op, Plan, Program};
use crate::recording::accesses::AccessId;
use crate::vocabulary::Outcome;

/// The result of a call that a driver made. It is queued until the driver's current step has returned.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OutboundResult {
    /// The calling process.
    pub(crate) process: u32,
    /// The correlation id that the driver chose for the call.
    pub(crate) correlation_id: u32,
    pub(crate) outcome: Outcome,
    pub(crate) value: u32,
}

/// All calls in flight, indexed by process and by the task that can cancel them.
#[derive(Clone)]
pub(crate) struct Calls {
    by_id: SlotMap<CallId, Call>,
    by_process: ProcessIndex<CallId>,
    /// The calls of each task on routes with `cancel`, including finished calls.
    cancellable: SortedMap<TaskId, Vec<CallId>>,
    /// Results that drivers have not received yet.
    undelivered_results: VecDeque<OutboundResult>,
    /// The lineage (retry identity) of each ended call whose request may still arrive. It is kept here because it does not fit in a packet.
    ended_lineages: UnorderedMap<CallId, RandomKey>,
    /// The route of each asynchronous call that has timed out, while its callee may still finish the work.
    pub(crate) timed_out: UnorderedMap<CallId, u16>,
    /// The connections that each task holds between its calls, with their routes. A crash leaves stale entries, which are never read.
    pub(crate) held_connections: SecondaryMap<TaskId, Vec<(u16, Permits)>>,
    /// The cache lookups that wait for another request's load, each with the end of that load's lease.
    pub(crate) extended_lookups: SortedMap<CallId, Instant>,
    pub(crate) write_ordinals: WriteOrdinals,
    /// The accesses of the two-phase commit branches that have not ended, by branch and node.
    pub(crate) open_branches: SortedMap<(two_phase::BranchId, u16), AccessId>,
    /// True if any handler has an `async` step or publishes events.
    pub(crate) has_async_steps: bool,
    may_repeat: bool,
    /// True if any link delivers packets twice.
    may_duplicate: bool,
}

impl Calls {
    pub(crate) fn new(plan: &Plan) -> Self {
        let mut profiles = plan.settings.iter().flat_map(|settings| &settings.profiles);
        let programs = plan.settings[0].nodes.iter().flat_map(|node| node.handlers.all());
        Self {
            by_id: SlotMap::with_key(),
            by_process: ProcessIndex::new(plan),
            cancellable: SortedMap::new(),
            held_connections: SecondaryMap::new(),
            extended_lookups: SortedMap::new(),
            write_ordinals: WriteOrdinals::new(plan),
            open_branches: SortedMap::new(),
            has_async_steps: programs.flat_map(Program::used_ops).any(|(op, usage)| {
                usage.is_async || matches!(op, Op::Async(_) | Op::Publish { .. })
            }),
            undelivered_results: VecDeque::new(),
            ended_lineages: UnorderedMap::default(),
            timed_out: UnorderedMap::default(),
            may_repeat: plan.settings.iter().any(|settings| settings.may_repeat()),
            may_duplicate: profiles.any(|profile| profile.duplicate > 0.0),
        }
    }

    #[inline(always)]
    pub(crate) fn insert(&mut self, call: Call) -> CallId {
        let process = call.process;
        let id = self.by_id.insert(call);
        self.by_process.add(process, id, &self.by_id);
        id
    }

    #[inline]
    pub(crate) fn get(&self, id: CallId) -> Option<&Call> {
        self.by_id.get(id)
    }

    #[inline]
    pub(crate) fn get_mut(&mut self, id: CallId) -> Option<&mut Call> {
        self.by_id.get_mut(id)
    }

    #[inline]
    pub(crate) fn remove(&mut self, id: CallId) -> Option<Call> {
        self.by_id.remove(id)
    }

    pub(crate) fn len(&self) -> usize {
        self.by_id.len()
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &Call> {
        self.by_id.values()
    }

    /// Prepares for the faults of a plan that continues this run.
    pub(crate) fn adopt(&mut self, plan: &Plan) {
        self.by_process = ProcessIndex::of(plan, &self.by_id, |call| call.process);
    }

    /// Returns the calls of a crashed process, in key order, and clears its index.
    pub(crate) fn take_ids_of(&mut self, process: u32) -> Vec<CallId> {
        self.by_process.take(process, &self.by_id)
    }

    /// Finds the in-flight attempts from `process` to one callee instance, by scanning all calls.
    pub(crate) fn attempts_to(&self, process: u32, route: u16, callee: u32) -> Vec<(CallId, u16)> {
        let mut matching_attempts = Vec::new();
        for (id, call) in
            self.by_id.iter().filter(|(_, call)| (call.process, call.route) == (process, route))
        {
            let attempts = call.in_flight.attempts().filter(|attempt| attempt.callee == callee);
            matching_attempts.extend(attempts.map(|attempt| (id, attempt.number)));
        }
        matching_attempts
    }

    /// True if any route retries or hedges.
    #[inline]
    pub(crate) fn may_repeat(&self) -> bool {
        self.may_repeat
    }

    /// True if a request may arrive more than once, through a retry or network duplication.
    #[inline]
    pub(crate) fn may_arrive_twice(&self) -> bool {
        self.may_repeat || self.may_duplicate
    }

    /// The random key that all attempts of a request's operation share.
    #[inline]
    pub(crate) fn lineage_of(&self, request: &Request) -> RandomKey {
        if !self.may_repeat {
            return request.random_key;
        }
        let lineage = self.by_id.get(request.call).map(Call::lineage);
        let lineage = lineage.or_else(|| self.ended_lineages.get(&request.call).copied());
        lineage.unwrap_or(request.random_key)
    }

    /// Keeps the lineage (retry identity) of a removed call, unless its only request is known to have arrived.
    #[inline]
    pub(crate) fn keep_lineage(&mut self, id: CallId, call: &Call, outcome: Outcome) {
        let has_arrived = call.attempt == 1 && outcome.is_settled() && !self.may_duplicate;
        if call.attempt > 0 && !has_arrived && call.lineage() != call.context.stream_key {
            self.ended_lineages.insert(id, call.lineage());
        }
    }

    pub(crate) fn ended_lineage_count(&self) -> u64 {
        self.ended_lineages.len() as u64
    }

    /// True if the caller still waits for the attempt that sent this request.
    #[inline]
    pub(crate) fn is_awaited(&self, request: &Request) -> bool {
        self.by_id.get(request.call).is_some_and(|call| call.has_attempt_in_flight(request.attempt))
    }

    /// True if a call is part of asynchronous work, which never counts as wasted.
    pub(crate) fn is_detached(&self, call: CallId, tasks: &Tasks) -> bool {
        let mut next_call = Some(call);
        while let Some(call) = next_call.and_then(|id| self.by_id.get(id)) {
            next_call = match call.caller {
                Caller::Detached
                | Caller::Gate(_)
                | Caller::HealthCheck(_)
                | Caller::Lookup { .. }
                | Caller::Machine { task: None, .. } => {
                    return true;
                }
                Caller::Client => None,
                Caller::Task { task, .. } | Caller::Machine { task: Some(task), .. } => {
                    match tasks.get(task) {
                        Some(task) if task.is_detached() || task.request.is_probe() => return true,
                        task => task.map(|task| task.request.call),
                    }
                }
            };
        }
        false
    }

    /// Registers a call that is cancelled together with its task.
    pub(crate) fn track_cancellable(&mut self, task: TaskId, id: CallId) {
        self.cancellable.entry(task).or_default().push(id);
    }

    #[inline]
    pub(crate) fn forget_cancellable(&mut self, task: TaskId) {
        if !self.cancellable.is_empty() {
            self.cancellable.remove(&task);
        }
    }

    pub(crate) fn take_cancellable(&mut self, task: TaskId) -> Vec<CallId> {
        self.cancellable.remove(&task).unwrap_or_default()
    }

    /// Takes the cancellable calls of a task and detaches them, so that ending them cannot resume the task.
    pub(crate) fn detach_from(&mut self, task: TaskId) -> Vec<CallId> {
        let calls = self.take_cancellable(task);
        for id in &calls {
            if let Some(call) = self.by_id.get_mut(*id) {
                call.caller = Caller::Detached;
            }
        }
        calls
    }

    /// Marks a call's next attempt as queued at the admission policy with index `gate`.
    pub(crate) fn wait_at_gate(
        &mut self,
        id: CallId,
        gate: usize,
        tickets: Permits,
    ) -> Option<&Call> {
        let call = self.by_id.get_mut(id)?;
        let gate = gate as u8;
        call.at_gate = Some(QueuedAttempt { gate, tickets });
        Some(call)
    }

    /// Gives a queued call its admission permit. Returns false if the call is no longer queued.
    pub(crate) fn grant_ticket(&mut self, id: CallId, gate: usize, ticket: GatePermit) -> bool {
        let Some(queued_attempt) = self.by_id.get_mut(id).and_then(|call| call.at_gate.as_mut())
        else {
            return false;
        };
        queued_attempt.tickets.set(gate, ticket);
        true
    }

    /// Of a call's tied attempts, keeps only the attempt that the callee has started. Returns a copy of the call that holds the other attempts, if
    /// any.
    pub(crate) fn keep_started_attempt(&mut self, id: CallId, attempt: u16) -> Option<Call> {
        let call = self.by_id.get_mut(id)?;
        let in_flight = call.in_flight.start_and_take_others(attempt)?;
        let mut other_attempts = *call;
        other_attempts.in_flight = in_flight;
        call.at_gate = None;
        other_attempts.is_pending().then_some(other_attempts)
    }

    pub(crate) fn push_result(&mut self, result: OutboundResult) {
        self.undelivered_results.push_back(result);
    }

    #[inline]
    pub(crate) fn pop_result(&mut self) -> Option<OutboundResult> {
        self.undelivered_results.pop_front()
    }
}
