//! Tests of Paxos alone, in memory: no kernel, no network, no clock.

mod exhaustive;
mod scripted;

use netsplit_base::time::Span;

use super::{Ballot, Effects, Parameters, Paxos, Proposal};
use crate::consensus::{Payload, StateMachine};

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

type Process = Paxos<u32, Journal, u32>;
type Outputs = Effects<u32, u64, u32>;

/// Parameters for these numbers of acceptors and of non-voting proposers.
fn parameters(acceptors: u32, proposers: u32) -> Parameters {
    Parameters {
        acceptors,
        processes: acceptors + proposers,
        backoff: Span::from_millis(20),
        timeout: Span::from_millis(500),
        batch: 1,
    }
}

/// Builds a proposal that contains a single command.
fn proposal(command: u32) -> Proposal<u32> {
    let stamp = None;
    Proposal {
        ballot: Ballot::default().next(command),
        commands: [Payload::Command { stamp, command }].into(),
    }
}

#[test]
fn a_process_is_clone_eq_hash_send_and_sync() {
    fn assert_traits<T: Clone + Eq + std::hash::Hash + Send + Sync>() {}
    assert_traits::<Process>();
    assert_traits::<super::PaxosMessage<u32>>();
}
