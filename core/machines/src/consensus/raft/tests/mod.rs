//! Tests of Raft alone, in memory: no kernel, no network, no clock.

mod cluster;
mod etcd_scripts;
mod exhaustive;
mod forwarding;
mod golden;
mod invariants;
mod lease;
mod membership;
mod random;
mod reads;
mod scripted;
mod snapshots;
mod transfer;
mod transitions;
mod variants;

use netsplit_base::time::{Instant, Span};

use super::super::{ClientCommand, StateMachine};
use super::{Effect, Effects, Input, Parameters, Raft};

/// A state machine that records which commands were applied, in which order and how often.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Journal(Vec<u32>);

impl StateMachine<u32> for Journal {
    type Query = ();
    /// Length of the journal.
    type Reply = u64;

    fn apply(&mut self, command: &u32) -> u64 {
        self.0.push(*command);
        self.query(&())
    }

    fn query(&self, (): &()) -> u64 {
        self.0.len() as u64
    }

    /// Returns zero, so that the state size never postpones a snapshot.
    fn size(&self) -> u64 {
        0
    }
}

type Replica = Raft<u32, Journal, u64>;
type TestInput = Input<u32, Journal, u64>;
type TestEffect = Effect<u32, Journal, u64>;

/// The parameters as they are, and with each optional Raft feature in turn.
fn variants(parameters: Parameters) -> [Parameters; 5] {
    [
        parameters,
        Parameters { lease: Some(Span::from_millis(100)), ..parameters },
        Parameters { sticky_followers: true, ..parameters },
        Parameters { announce_commits: true, ..parameters },
        Parameters { ignore_candidates: true, ..parameters },
    ]
}

/// A write request.
fn write_request(command: u32) -> TestInput {
    let request = command.into();
    let command = ClientCommand::Execute { stamp: None, command };
    Input::Request { request, command }
}

/// Passes an input to a replica at time zero, and returns the outputs.
fn step(replica: &mut Replica, input: TestInput) -> Effects<u32, Journal, u64> {
    let mut out = Vec::new();
    replica.step(Instant::ZERO, input, &mut out);
    out
}

#[test]
fn a_replica_is_clone_eq_hash_send_and_sync() {
    fn assert_traits<T: Clone + Eq + std::hash::Hash + Send + Sync>() {}
    assert_traits::<Replica>();
    assert_traits::<super::RaftMessage<u32, Journal>>();
}
