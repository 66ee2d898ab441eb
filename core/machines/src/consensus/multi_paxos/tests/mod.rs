//! Tests of Multi-Paxos alone, in memory: no kernel, no network, no clock.

mod exhaustive;
mod scripted;

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::{Effects, Input, MultiPaxos, Parameters, Record};
use crate::consensus::{ClientCommand, StateMachine};
use std::collections::VecDeque;

/// A state machine that records which commands were applied.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Journal(Vec<u32>);

impl StateMachine<u32> for Journal {
    type Query = ();
    type Reply = u64;

    fn apply(&mut self, command: &u32) -> u64 {
        self.0.push(*command);
        self.query(&())
    }

    fn query(&self, (): &()) -> u64 {
        self.size()
    }

    fn size(&self) -> u64 {
        self.0.len() as u64
    }
}

type Replica = MultiPaxos<u32, Journal, u32>;
type TestInput = Input<u32, (), u32>;
type Outputs = Effects<u32, u64, u32>;

/// Parameters for a group of this size with these quorums.
fn parameters(replicas: u32, election_quorum: u32, commit_quorum: u32) -> Parameters {
    Parameters {
        replicas,
        election_quorum,
        commit_quorum,
        election_min: Span::from_millis(150),
        election_max: Span::from_millis(300),
        heartbeat: Span::from_millis(50),
        batch: 64,
        follower_reads: false,
    }
}

fn write_request(command: u32) -> TestInput {
    Input::Request { request: command, command: ClientCommand::Execute { stamp: None, command } }
}

/// A replica and its disk. Outputs after a `Persist` wait for the sync.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Host {
    replica: Replica,
    records: Vec<Record<u32>>,
    /// Unsynced records, each with the outputs that wait for it.
    unsynced_writes: VecDeque<(Record<u32>, Outputs)>,
}

impl Host {
    fn new(me: u32, parameters: Parameters) -> Self {
        Self {
            replica: Replica::recover(me, parameters, &[], &mut Vec::new()),
            records: Vec::new(),
            unsynced_writes: VecDeque::new(),
        }
    }

    /// Handles an input. Returns the outputs that need no sync.
    fn feed_input(&mut self, input: TestInput) -> Outputs {
        let mut out = Vec::new();
        self.replica.step(input, &mut out);
        self.defer_until_synced(out)
    }

    fn defer_until_synced(&mut self, out: Outputs) -> Outputs {
        let mut ready_outputs = Vec::new();
        let mut awaits_sync = false;
        for effect in out {
            match effect {
                Output::Persist(record) => {
                    self.unsynced_writes.push_back((record, Vec::new()));
                    awaits_sync = true;
                }
                Output::SetTimer { .. } | Output::CancelTimer(_) => {}
                Output::Send { .. } | Output::Reply { .. } if awaits_sync => {
                    self.unsynced_writes.back_mut().unwrap().1.push(effect);
                }
                Output::Send { .. } | Output::Reply { .. } => ready_outputs.push(effect),
            }
        }
        ready_outputs
    }

    /// Syncs the oldest record. Returns the outputs that waited for it.
    fn sync(&mut self) -> Outputs {
        let Some((record, deferred_outputs)) = self.unsynced_writes.pop_front() else {
            return Vec::new();
        };
        self.records.push(record);
        let mut out = self.defer_until_synced(deferred_outputs);
        out.extend(self.feed_input(Input::Persisted { records: 1 }));
        out
    }

    /// Crashes the replica and recovers it from its disk.
    fn crash_and_recover(&mut self, me: u32, parameters: Parameters) {
        self.unsynced_writes.clear();
        self.replica = Replica::recover(me, parameters, &self.records, &mut Vec::new());
    }
}

#[test]
fn a_replica_is_clone_eq_hash_send_and_sync() {
    fn assert_traits<T: Clone + Eq + std::hash::Hash + Send + Sync>() {}
    assert_traits::<Replica>();
    assert_traits::<super::MultiPaxosMessage<u32>>();
}
