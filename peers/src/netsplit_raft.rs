//! The benchmark workload for Netsplit's Raft: it replicates and counts 16-byte entries.

use netsplit_machines::consensus::{ClientCommand, StateMachine};
use netsplit_machines::consensus::raft::Parameters;

use super::raft_group::Group;

/// The payload of a log entry.
type Command = [u8; 16];

/// A state machine that counts applied commands.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Count(u64);

impl StateMachine<Command> for Count {
    type Query = ();
    type Reply = ();

    fn apply(&mut self, _: &Command) {
        self.0 += 1;
    }

    fn query(&self, (): &()) {}

    fn size(&self) -> u64 {
        1
    }
}

/// Creates a group of `count` replicas. With `batch`, entries proposed while others are in flight are sent together.
pub(crate) fn group(count: u32, batch: bool) -> Group<Command, Count> {
    let mut parameters = Parameters::default();
    if batch {
        parameters.in_flight = 1;
    }
    Group::new(count, parameters)
}

/// Replicates `entries` entries, and asserts that they were applied.
pub(crate) fn replicate(group: &mut Group<Command, Count>, entries: u64, in_flight: u64) {
    group.replicate(entries, in_flight, |_| ClientCommand::Execute {
        stamp: None,
        command: [7; 16],
    });
    assert_eq!(group.answered(), entries);
    assert!(group.states().all(|state| *state == Count(entries)));
}
