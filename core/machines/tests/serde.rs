//! Tests of the `serde` feature.

use netsplit_base::machine::Output;
use netsplit_machines::consensus::key_value::{Command, CommandResult, KeyValue};
use netsplit_machines::consensus::{CommandId, Sessions, multi_paxos, paxos, raft};
use netsplit_machines::replication::{in_sync, leader_follower, multi_leader, quorum};
use netsplit_machines::transactions::{saga, two_phase};
use serde::{Serialize, de::DeserializeOwned};
use std::sync::Arc;

/// The output of a protocol whose messages, records and replies are all serializable.
trait Serializable {
    const CHECK: () = ();
}

impl<M, P, T, R, V> Serializable for Output<M, P, T, R, V> where
    (M, P, V): Serialize + DeserializeOwned
{
}

const _: &[()] = &[
    raft::Effect::<Command, KeyValue, ()>::CHECK,
    paxos::Effect::<Command, CommandResult, ()>::CHECK,
    multi_paxos::Effect::<Command, CommandResult, ()>::CHECK,
    in_sync::Output::<(), String>::CHECK,
    leader_follower::Output::<()>::CHECK,
    multi_leader::Output::<()>::CHECK,
    quorum::Output::<()>::CHECK,
    saga::Output::<saga::Command, ()>::CHECK,
    saga::ParticipantOutput::CHECK,
    two_phase::CoordinatorOutput::<saga::Command, ()>::CHECK,
    two_phase::ParticipantOutput::CHECK,
];

#[test]
fn a_decoded_snapshot_is_equal_and_still_deduplicates_retries() {
    let stamp = |session| Some(CommandId { session, sequence: 1, unanswered: 1 });
    let create_command = Command::CompareAndSet { key: 1, expected: None, value: 5 };
    let mut state = Sessions::default();
    for session in [u64::MAX, 0, 1, 4, 1 << 63] {
        state.apply(stamp(session), &create_command);
    }
    let snapshot = raft::Snapshot::<Command, KeyValue> {
        last: raft::Position { term: 2, index: 9 },
        configuration: Some((3, raft::Configuration::of(raft::Members::first(3)))),
        state,
    };
    let durable = raft::Durable::restored(&[raft::Record {
        term: 2,
        voted_for: Some(1),
        suffix: None,
        snapshot: Some(Arc::new(snapshot)),
    }]);
    let decoded: [raft::Durable<Command, KeyValue>; 2] = [
        serde_json::from_slice(&serde_json::to_vec(&durable).unwrap()).unwrap(),
        postcard::from_bytes(&postcard::to_vec(&durable).unwrap()).unwrap(),
    ];
    for copy in decoded {
        assert_eq!(copy, durable);
        let mut state = copy.snapshot.unwrap().state.clone();
        assert_eq!(state.apply(stamp(u64::MAX), &create_command), Some(CommandResult::Written));
        assert_eq!(state.apply(stamp(2), &create_command), Some(CommandResult::Differs(Some(5))));
    }
}
