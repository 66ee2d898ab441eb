//! Detects runs whose results depend on a variant of Raft that is not enabled.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::RaftSettings;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{Observed, Outcome, ReplicaRole, Verb};
use netsplit_engine::write_values::first_value;
use netsplit_machines::consensus::raft::ReadMode;

/// With an election timeout of at least this length, sticky followers add about a second or more to a failover.
const LONG_TIMEOUT: Span = Span::from_millis(500);

/// The settings of a Raft store. Returns `None` in a lab, because labs deliberately use the protocol as published.
fn raft_settings(plan: &Plan, node: usize) -> Option<&RaftSettings> {
    plan.settings[0].nodes[node].machine_as().filter(|_| !plan.source.is_lab)
}

/// True if a store with a long election timeout has failed over without sticky followers or commit announcements.
pub(crate) fn fails_over_as_in_paper(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let processes = plan.shape.topology.nodes[node].processes();
    let mut elections = recording.observations.iter().filter(|observation| {
        processes.contains(&observation.process)
            && matches!(observation.what, Observed::Became { role: ReplicaRole::Leader, .. })
    });
    raft_settings(plan, node).is_some_and(|RaftSettings { parameters, .. }| {
        parameters.election_min >= LONG_TIMEOUT
            && !parameters.sticky_followers
            && !parameters.announce_commits
    }) && elections.nth(1).is_some()
}

/// True if a follower read has missed a write that was acknowledged less than a heartbeat earlier.
pub(crate) fn reads_before_heartbeat(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let Some(RaftSettings { parameters, .. }) = raft_settings(plan, node) else {
        return false;
    };
    if parameters.announce_commits
        || !matches!(parameters.read_mode, ReadMode::Any | ReadMode::Causal)
    {
        return false;
    }
    let mut last_writes = SortedMap::new();
    let calls = recording.store_calls.iter();
    let mut calls = calls
        .filter(|call| usize::from(call.store) == node && call.outcome == Some(Outcome::Success));
    calls.any(|call| {
        if call.kind != Verb::Read {
            last_writes.insert(call.key, call);
            return false;
        }
        last_writes.get(&call.key).is_some_and(|write| {
            (first_value(call.value), call.value) < (first_value(write.value), write.value)
                && (write.completed..write.completed + parameters.heartbeat).contains(&call.invoked)
        })
    })
}

/// True if the seed decides which region has the leader.
pub(crate) fn has_random_leader_region(plan: &Plan, _: &Recording, node: usize) -> bool {
    let topology = &plan.shape.topology;
    let region = |process: u32| topology.processes[process as usize].zone.split('/').next();
    let store = &topology.nodes[node];
    raft_settings(plan, node).is_some_and(|settings| settings.first_leader.is_none())
        && store.processes().any(|process| region(process) != region(store.first))
}
