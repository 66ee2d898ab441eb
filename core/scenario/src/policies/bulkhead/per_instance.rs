//! A bulkhead with a limit for each instance of the callee, like HAProxy's `maxconn` and nginx's `max_conns`.
//!
//! The bulkhead picks the instance itself, so a frozen instance ties up only its own permits. An attempt waits in the shared queue until any instance
//! has a free permit. If the attempt can use only one instance, it waits in that instance's queue.

use std::collections::VecDeque;

use netsplit_engine::gate::{Admission, Assignment, Caller, Gate, GatePermit, GateSettings};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::BulkheadSettings;

/// The ticket of an attempt that has no usable instance, and so fails after admission. All other tickets are instance numbers.
const UNASSIGNED: GatePermit = GatePermit(u32::MAX - 1);

#[derive(Clone)]
pub(super) struct InstanceGate {
    total: BulkheadSettings,
    instance_permits: Vec<u32>,
    sticky: bool,
    instances: Vec<Instance>,
    /// The calls that wait for any instance.
    shared_queue: VecDeque<CallId>,
    /// The calls that have been given a permit after waiting.
    admitted_calls: VecDeque<(CallId, GatePermit)>,
}

#[derive(Clone, Default)]
struct Instance {
    in_flight: u32,
    queue: VecDeque<CallId>,
}

impl InstanceGate {
    pub(super) fn new(settings: &super::Settings) -> Self {
        Self {
            total: settings.total,
            instance_permits: settings.instance_permits.clone(),
            sticky: settings.sticky,
            instances: Vec::new(),
            shared_queue: VecDeque::new(),
            admitted_calls: VecDeque::new(),
        }
    }

    fn is_saturated(&self, instance: u32) -> bool {
        let limits = &self.instance_permits;
        let index = instance as usize;
        let limit = limits[index.min(limits.len() - 1)];
        limit > 0 && self.instances[index].in_flight >= limit
    }

    fn assign(&self, call: CallId, run: &mut dyn Caller) -> Assignment {
        let loads =
            self.instances.iter().map(|instance| instance.in_flight + instance.queue.len() as u32);
        if loads.sum::<u32>() >= self.total.permits {
            return Assignment::Saturated;
        }
        let is_skipped = |instance: &u32| !self.sticky && self.is_saturated(*instance);
        let skipped_instances: Vec<_> = run.instances().filter(is_skipped).collect();
        run.assign(call, &skipped_instances, self.total.queue > 0)
    }

    /// Takes a permit, or returns the queue to wait in.
    fn acquire(&mut self, assignment: Assignment) -> Result<GatePermit, &mut VecDeque<CallId>> {
        match assignment {
            Assignment::Unavailable => Ok(UNASSIGNED),
            Assignment::Saturated => Err(&mut self.shared_queue),
            Assignment::Instance(instance) if self.is_saturated(instance) => {
                Err(&mut self.instances[instance as usize].queue)
            }
            Assignment::Instance(instance) => {
                self.instances[instance as usize].in_flight += 1;
                Ok(GatePermit(instance))
            }
        }
    }

    fn dispatch_shared(&mut self, run: &mut dyn Caller) {
        while let Some(&call) = self.shared_queue.front() {
            let assignment = self.assign(call, run);
            if assignment == Assignment::Saturated {
                return;
            }
            self.shared_queue.pop_front();
            match self.acquire(assignment) {
                Ok(ticket) => self.admitted_calls.push_back((call, ticket)),
                Err(queue) => queue.push_back(call),
            }
        }
    }
}

impl Gate for InstanceGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        if let Some(super::Settings { total, .. }) = settings.downcast() {
            self.total = *total;
        }
    }

    fn admit(&mut self, call: CallId, run: &mut dyn Caller) -> Admission {
        self.instances.resize_with(run.instances().end as usize, Instance::default);
        let total = self.total;
        let assignment = self.assign(call, run);
        match self.acquire(assignment) {
            Ok(ticket) => Admission::Passes(ticket),
            Err(queue) if queue.len() < total.queue as usize => {
                queue.push_back(call);
                Admission::Waits(total.wait)
            }
            Err(_) => Admission::Refused(Outcome::BulkheadFull),
        }
    }

    fn ended(&mut self, ticket: GatePermit, _: Outcome, run: &mut dyn Caller) {
        if let Some(instance) = self.instances.get_mut(ticket.0 as usize) {
            match instance.queue.pop_front() {
                Some(call) => self.admitted_calls.push_back((call, ticket)),
                None => instance.in_flight -= 1,
            }
        }
        self.dispatch_shared(run);
    }

    fn next(&mut self) -> Option<(CallId, GatePermit)> {
        self.admitted_calls.pop_front()
    }

    fn give_up(&mut self, call: CallId) -> Option<Outcome> {
        let instance_queues = self.instances.iter_mut().map(|instance| &mut instance.queue);
        let mut queues: Vec<_> = instance_queues.chain([&mut self.shared_queue]).collect();
        // A call that times out is nearly always first in its queue, so this search takes constant time.
        let max_length = queues.iter().map(|queue| queue.len()).max()?;
        (0..max_length).find_map(|index| {
            let queue = queues.iter_mut().find(|queue| queue.get(index) == Some(&call))?;
            queue.remove(index).map(|_| Outcome::BulkheadFull)
        })
    }

    fn bound_to(&self, ticket: GatePermit) -> Option<u32> {
        (ticket != UNASSIGNED).then_some(ticket.0)
    }
}
