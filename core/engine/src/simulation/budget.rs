//! Enforces a run's limits on event count and memory.
//!
//! Memory is estimated from item counts and fixed sizes, so a run is truncated at the same event on every platform. A test checks that the
//! sizes are upper bounds.

use super::run::Simulation;
use super::state::call::Call;
use crate::plan::Capabilities;
use crate::recording::Budget;

/// Number of events between memory checks. It is small, because one event may start a thousand calls.
const MEMORY_CHECK_INTERVAL: u64 = 256;

/// Bytes per task, including its queue entry.
const TASK_BYTES: u64 = 144;
/// Bytes per call in flight.
const CALL_BYTES: u64 = 224;
/// Bytes per lineage (retry identity) of an ended call, including map overhead.
const LINEAGE_BYTES: u64 = 32;
/// Bytes per event that is scheduled, or held at a paused process.
const EVENT_BYTES: u64 = 72;
/// Bytes per message that a stream keeps for retransmission.
const HELD_PACKET_BYTES: u64 = 88;
/// Bytes per protocol message. Most are far smaller, but some carry many log entries.
const MESSAGE_BYTES: u64 = 1000;
/// Bytes per call of a saga step, with the history of that step.
const STEP_CALL_BYTES: u64 = 300;
/// Bytes per disk record, including the in-memory state built from it.
const RECORD_BYTES: u64 = 200;
/// Bytes per session version vector, with its index entry.
const VERSION_VECTOR_BYTES: u64 = 320;
/// Bytes per payload that carries a version vector, with its index entry.
const VERSIONED_PAYLOAD_BYTES: u64 = 40;

impl Simulation {
    /// Number of protocol messages that are in flight or held at a link.
    pub fn payloads_in_flight(&self) -> u64 {
        self.transport.payload_count()
    }

    /// Returns the resource limit that the run has exceeded, if any. Memory is checked at fixed event counts, to keep runs deterministic.
    pub(super) fn exceeded_budget(&mut self) -> Option<Budget> {
        if self.event_count >= self.event_budget {
            self.truncated_by = Some(Budget::Events);
        } else if self.event_count >= self.next_memory_check {
            self.next_memory_check = (self.event_count + 1).next_multiple_of(MEMORY_CHECK_INTERVAL);
            if self.recorder.has_old_kinds() {
                self.recorder.forget_kinds(self.oldest_request());
            }
            if self.memory() > self.plan.limits.memory.0 {
                self.truncated_by = Some(Budget::Memory);
            }
        }
        self.truncated_by
    }

    /// The lowest id of a client request that may still cause work. Returns 0 if deferred work or buffered messages make that id unknown.
    #[cold]
    fn oldest_request(&self) -> u32 {
        let can_defer_work = |traits: &Capabilities| traits.calls_later || traits.takes_events;
        if self.shape.traits.iter().any(can_defer_work)
            || !self.saga_steps.is_empty()
            || self.faults.held_count() + self.transport.held_count() > 0
        {
            return 0;
        }
        let task_requests = self.tasks.values().map(|task| task.request.request);
        let call_requests = self.calls.values().map(Call::request);
        task_requests.chain(call_requests).min().unwrap_or(u32::MAX)
    }

    /// The estimated memory of the run so far, in bytes.
    pub fn memory(&self) -> u64 {
        let (vectors, payloads) = self.clients.versions.interned_counts();
        self.recorder.memory()
            + vectors * VERSION_VECTOR_BYTES
            + payloads * VERSIONED_PAYLOAD_BYTES
            + self.tasks.len() as u64 * TASK_BYTES
            + self.calls.len() as u64 * CALL_BYTES
            + self.calls.write_ordinals.memory_bytes()
            + self.saga_steps.len() * STEP_CALL_BYTES
            + self.calls.ended_lineage_count() * LINEAGE_BYTES
            + (self.queue.len() as u64
                + self.attempt_timers.unqueued_count()
                + self.faults.held_count())
                * EVENT_BYTES
            + self.transport.held_count() * HELD_PACKET_BYTES
            + self.transport.payload_count() * MESSAGE_BYTES
            + self.processes.disk_records() * RECORD_BYTES
    }
}

#[cfg(test)]
mod tests {

    use netsplit_machines::consensus::key_value::{Command, KeyValue};
    use netsplit_machines::consensus::raft::RaftMessage;

    use super::*;
    use crate::driver::TaskId;

    use crate::simulation::event::Event;
    use crate::simulation::state::task::Task;

    /// The size of one slot map entry.
    const fn slot_bytes<T>() -> u64 {
        size_of::<T>() as u64 + 8
    }

    #[test]
    fn memory_estimates_cover_the_actual_sizes() {
        let task_id_bytes = size_of::<TaskId>() as u64;
        let queue_key_bytes = 16;
        for (name, estimate, actual) in [
            ("task", TASK_BYTES, slot_bytes::<Task>() + task_id_bytes),
            ("call", CALL_BYTES, slot_bytes::<Call>()),
            ("event", EVENT_BYTES, size_of::<Event>() as u64 + queue_key_bytes),
            ("held message", HELD_PACKET_BYTES, size_of::<Event>() as u64 + queue_key_bytes),
            ("message", MESSAGE_BYTES, slot_bytes::<RaftMessage<Command, KeyValue>>()),
        ] {
            assert!(actual <= estimate, "{name}: {actual}, counted as {estimate}");
        }
    }
}
