//! The disks that faults have erased, and the harms that are due to them.
//!
//! The crash of a replica that acknowledges from memory counts too, because it erases the end of its log.

use netsplit_base::collections::SortedSet;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::driver::Leadership;
use netsplit_engine::observer::{Derived, EvaluationContext, Loss, LossDefinition, Observer};
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::plan::{Plan, PlannedFault};
use netsplit_engine::vocabulary::{NO_REQUEST, Observed};
use netsplit_machines::consensus::paxos;
use netsplit_machines::replication::leader_follower::{AckMode, LeaderFollowerSettings};
use netsplit_machines::replication::multi_leader::MultiLeaderSettings;

use crate::cause::{Mechanism, Part};

/// Makes the check for lost writes apply once a disk can be erased. The detector of each mode finds the losses.
pub(super) const WIPES: Observer = Observer {
    losses: &[LossDefinition { applies: can_lose_logged_writes, find: |_| Vec::new() }],
    ..Observer::NONE
};

/// True if a disk can be erased outside a Paxos store, whose observations do not identify writes.
fn can_lose_logged_writes(plan: &Plan) -> bool {
    let is_paxos =
        |process: &u32| is_paxos_store(plan, plan.shape.processes[*process as usize].node.into());
    let mut wipes = plan.faults.iter().filter(|fault| fault.wipes_disk());
    wipes.any(|fault| !fault.processes.iter().all(is_paxos))
        || deferring_nodes(plan).any(|node| !is_paxos_store(plan, node))
}

/// The nodes whose replicas acknowledge a record before its fsync.
fn deferring_nodes(plan: &Plan) -> impl Iterator<Item = usize> {
    let nodes = plan.settings[0].nodes.iter().enumerate();
    nodes.filter_map(|(node, settings)| settings.defers_fsync.then_some(node))
}

fn is_paxos_store(plan: &Plan, node: usize) -> bool {
    plan.settings[0].nodes[node].machine_as::<paxos::Parameters>().is_some()
}

/// Each erased disk as `(node, time, process)`, sorted, and the nodes that have lost a whole disk.
pub(crate) struct Wipes(Vec<(usize, Instant, u32)>, SortedSet<usize>);

impl Derived for Wipes {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let plan = facts.plan;
        let recording = facts.recording;
        let is_wipe = |fault: &PlannedFault| fault.from <= recording.end && fault.wipes_disk();
        let fixed = plan.faults.iter().map(|fault| (fault, &fault.processes));
        let resolved = (recording.resolved_targets.iter())
            .map(|target| (&plan.faults[target.fault as usize], &target.processes));
        let mut wipes = Vec::new();
        for (fault, processes) in fixed.chain(resolved).filter(|(fault, _)| is_wipe(fault)) {
            for &process in processes {
                if plan.settings[0].has_erasable_disk(&plan.shape, process) {
                    let node = usize::from(plan.shape.processes[process as usize].node);
                    wipes.push((node, fault.from, process));
                }
            }
        }
        let emptied_nodes = wipes.iter().map(|wipe| wipe.0).collect();
        for node in deferring_nodes(plan) {
            let observations = facts.observations_of(&plan.shape.topology.nodes[node]);
            let crashes = observations.filter(|seen| matches!(seen.what, Observed::Crashed { .. }));
            wipes.extend(crashes.map(|seen| (node, seen.at, seen.process)));
        }
        sort::ascending(&mut wipes);
        Self(wipes, emptied_nodes)
    }
}

impl Wipes {
    pub(crate) fn hit_paxos_store(&self, plan: &Plan) -> bool {
        self.0.iter().any(|(node, ..)| is_paxos_store(plan, *node))
    }

    /// How the replicas of a node have lost records.
    pub(crate) fn mechanism(&self, node: usize) -> Mechanism {
        if self.1.contains(&node) { Mechanism::EmptyDisk } else { Mechanism::Unflushed }
    }

    /// The processes of a node whose disks were erased in a closed time range, in time order.
    pub(crate) fn between(
        &self,
        node: usize,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = u32> {
        let later = &self.0[self.0.partition_point(|wipe| (wipe.0, wipe.1) < (node, from))..];
        later.iter().take_while(move |wipe| (wipe.0, wipe.1) <= (node, to)).map(|wipe| wipe.2)
    }

    /// True if a store would have kept a lost write without its erased disks.
    pub(crate) fn explain_loss(
        &self,
        facts: &EvaluationContext<'_>,
        node: usize,
        loss: &Loss,
    ) -> bool {
        let settings = &settings_at(facts.plan, loss.at).nodes[node];
        let request = loss.request().and_then(|id| facts.recording.operations.get(id as usize));
        let from = match settings.machine.as_ref().and_then(|machine| machine.leadership()) {
            None => loss.at,
            Some(Leadership::Appointed) => request.map_or(loss.at, |request| request.arrived),
            Some(Leadership::ByMajority | Leadership::ByQuorum(_)) => Instant::ZERO,
        };
        // An asynchronous failover also loses writes when every disk survives.
        let is_async = (settings.machine_as::<LeaderFollowerSettings>())
            .is_some_and(|mode| mode.acknowledge == AckMode::Async);
        self.between(node, from, loss.at).any(|process| !is_async || process == loss.process)
    }

    /// True if a disk was erased between a write and a read that missed it, in a store whose replicas do not lag.
    pub(crate) fn explain_miss(&self, plan: &Plan, node: usize, [from, to]: [Instant; 2]) -> bool {
        let settings = &plan.settings[0].nodes[node];
        self.between(node, from, to).next().is_some()
            && settings.machine.as_ref().is_some_and(|machine| machine.leadership().is_none())
            && settings.machine_as::<MultiLeaderSettings>().is_none()
    }
}

/// The first safety violation of each consensus group, if it follows the loss of a disk.
pub(crate) fn broken_agreements(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let wipes = facts.get::<Wipes>();
    if wipes.0.is_empty() {
        return Vec::new();
    }
    let mut violations = super::leadership::first_violations(facts);
    violations.extend(super::paxos::observer::first_violations(facts));
    let part = |(process, at): (u32, Instant)| {
        let node = usize::from(facts.plan.shape.processes[process as usize].node);
        let wiped = wipes.between(node, Instant::ZERO, at).last()?;
        Some(wipes.mechanism(node).at(wiped).hits(NO_REQUEST, at))
    };
    violations.into_iter().filter_map(part).collect()
}
