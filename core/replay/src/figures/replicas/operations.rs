//! The reads and writes of a store: their versions, the process that served them, and which reads were stale.

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, StoreCall, TraceEvent};
use netsplit_engine::vocabulary::{MessageKind, Outcome, Verb};
use netsplit_scenario::evaluation::stores::stale_causes::stale_reads;

use super::StoreReplicas;

/// One attempt of a call, as the process that served it saw it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Attempt {
    pub(super) call: StoreCall,
    pub(super) process: u32,
    pub(super) received: Instant,
    pub(super) replied: Instant,
    pub(super) succeeded: bool,
}

/// A read, and the last write of its key that was acknowledged before it began.
#[derive(Clone, Copy, Debug)]
pub(super) struct Read {
    pub(super) attempt: Attempt,
    pub(super) preceding_write: Option<Attempt>,
    pub(super) is_stale: bool,
    /// In a read inversion, the earlier read that returned a newer version. `preceding_write` is then the write of that version.
    pub(super) first_of_inversion: Option<Attempt>,
}

/// Numbers the writes of each key from 1, in the order of their requests.
#[derive(Debug)]
pub(super) struct VersionNumbers(Vec<(u32, u32)>);

impl VersionNumbers {
    pub(super) fn new(recording: &Recording, node: u32) -> Self {
        let mut writes = Vec::new();
        for call in &recording.store_calls {
            if u32::from(call.store) == node && call.kind.mutates() {
                writes.push((call.key, call.value));
            }
        }
        sort::ascending(&mut writes);
        writes.dedup();
        Self(writes)
    }

    fn position(&self, key: u32, value: u32) -> usize {
        self.0.partition_point(|write| *write < (key, value))
    }

    /// `v3` for the value of the third write.
    pub(super) fn version_label(&self, key: u32, value: u32) -> String {
        if value == 0 {
            return "no value".to_owned();
        }
        format!("v{}", self.version_number(key, value))
    }

    /// 3 for the value of the third write, and 0 for no value.
    pub(super) fn version_number(&self, key: u32, value: u32) -> u32 {
        (self.position(key, value) - self.position(key, 0)) as u32 + u32::from(value > 0)
    }
}

fn is_success(call: &StoreCall) -> bool {
    call.outcome == Some(Outcome::Success)
}

/// The traced attempts that got a reply, in the order of the replies.
pub(super) fn replied_attempts(
    plan: &Plan,
    recording: &Recording,
    store: StoreReplicas,
) -> Vec<Attempt> {
    let topology = &plan.shape.topology;
    let is_store_process = |process: u32| topology.processes[process as usize].node == store.node;
    let store_calls = recording.store_calls.iter();
    let mut calls = store_calls.filter(|call| u32::from(call.store) == store.node).peekable();
    let mut in_flight: Vec<Option<Attempt>> = vec![None; recording.operations.len()];
    let mut answered = Vec::new();
    for entry in &recording.entries {
        while let Some(call) = calls.next_if(|call| call.invoked <= entry.at) {
            if let Some(slot) = in_flight.get_mut(call.request as usize) {
                *slot = Some(Attempt {
                    call: *call,
                    process: u32::MAX,
                    received: Instant::NEVER,
                    replied: Instant::NEVER,
                    succeeded: false,
                });
            }
        }
        let (TraceEvent::Received { link, request, kind, .. }
        | TraceEvent::Sent { link, request, kind, .. }) = entry.what
        else {
            continue;
        };
        let Some(Some(attempt)) = in_flight.get_mut(request as usize) else {
            continue;
        };
        let link = &topology.links[link as usize];
        if matches!(entry.what, TraceEvent::Received { .. }) {
            if is_store_process(link.to) && matches!(kind, MessageKind::Read | MessageKind::Write) {
                (attempt.process, attempt.received) = (link.to, entry.at);
            }
        } else if kind.is_response() && link.from == attempt.process {
            (attempt.replied, attempt.succeeded) = (entry.at, kind == MessageKind::Success);
            // The result of a reply that never reached its caller is not recorded.
            if !attempt.succeeded || is_success(&attempt.call) {
                answered.push(*attempt);
            }
        }
    }
    answered
}

/// The traced reads, in the order of their replies.
pub(super) fn traced_reads(
    attempts: &[Attempt],
    (plan, recording): (&Plan, &Recording),
    store: StoreReplicas,
) -> Vec<Read> {
    let stale = stale_reads(&EvaluationContext::new(plan, recording), store.node as usize);
    // By key and time of acknowledgement: the write that began last among those acknowledged so far.
    let mut writes: Vec<(u32, Instant, u32)> = (0..)
        .zip(attempts)
        .filter(|(_, attempt)| attempt.succeeded && attempt.call.kind.mutates())
        .map(|(index, attempt)| (attempt.call.key, attempt.call.completed, index))
        .collect();
    sort::ascending(&mut writes);
    for next in 1..writes.len() {
        let [before, current] =
            [next - 1, next].map(|place| &attempts[writes[place].2 as usize].call);
        if before.key == current.key && before.invoked > current.invoked {
            writes[next].2 = writes[next - 1].2;
        }
    }
    let reads = attempts.iter().filter(|attempt| attempt.call.kind == Verb::Read);
    let reads = reads.map(|attempt| {
        let call = &attempt.call;
        let end = writes.partition_point(|&(key, acknowledged, _)| {
            (key, acknowledged) < (call.key, call.invoked)
        });
        let write = writes[..end].last().filter(|&&(key, _, _)| key == call.key);
        let write = write.map(|&(_, _, index)| attempts[index as usize]);
        let is_older = stale.binary_search(&(call.request, call.completed)).is_ok();
        Read {
            attempt: *attempt,
            preceding_write: write,
            is_stale: attempt.succeeded && is_older,
            first_of_inversion: None,
        }
    });
    reads.collect()
}
