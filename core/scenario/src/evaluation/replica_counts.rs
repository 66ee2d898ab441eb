//! The number of replicas over time, for nodes under a deployment controller.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::Capacity;
use netsplit_engine::vocabulary::{DeploymentChange, Observed};

/// A count that changes in steps: each value with the time from which it applies, starting at time zero.
#[derive(Clone, Debug)]
pub(super) struct StepSeries(Vec<(Instant, u32)>);

impl StepSeries {
    fn new(initial: u32) -> Self {
        Self(vec![(Instant::ZERO, initial)])
    }

    pub(super) fn last(&self) -> u32 {
        self.0.last().map_or(0, |(_, count)| *count)
    }

    fn add(&mut self, at: Instant, change: i32) {
        self.0.push((at, self.last().saturating_add_signed(change)));
    }

    pub(super) fn at(&self, time: Instant) -> u32 {
        self.0[self.0.partition_point(|(at, _)| *at <= time) - 1].1
    }

    /// The non-empty parts of a time range, each with its count.
    pub(super) fn segments(
        &self,
        (from, to): (Instant, Instant),
    ) -> impl Iterator<Item = ((Instant, Instant), u32)> {
        let steps = &self.0[self.0.partition_point(|(at, _)| *at <= from) - 1..];
        let ends = steps.iter().skip(1).map(|(at, _)| *at).chain([to]);
        let segments = steps.iter().zip(ends);
        segments
            .take_while(move |((start, _), _)| *start < to)
            .map(move |((start, count), end)| ((from.max(*start), end.min(to)), *count))
            .filter(|((start, end), _)| start < end)
    }

    /// The time-weighted mean; for an empty range, the count at that time.
    pub(super) fn mean(&self, (from, to): (Instant, Instant)) -> f64 {
        if from >= to {
            return self.at(from).into();
        }
        let areas = self.segments((from, to));
        let areas =
            areas.map(|((start, end), count)| u128::from((end - start).0) * u128::from(count));
        areas.sum::<u128>() as f64 / (to - from).0 as f64
    }
}

/// The replica counts of one deployment, including starting and terminating replicas.
pub(super) struct DeploymentCounts {
    pub(super) all: StepSeries,
    /// The replicas that run any version but the initial one.
    pub(super) new_version: StepSeries,
}

/// The counts of every deployment, by node.
pub(super) struct ReplicaCounts(pub(super) SortedMap<u16, DeploymentCounts>);

impl Derived for ReplicaCounts {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let initial_counts = facts.plan.deployments.iter().map(|deployment| {
            let all = StepSeries::new(deployment.replicas);
            let updated = StepSeries::new(0);
            (deployment.node, DeploymentCounts { all, new_version: updated })
        });
        let mut nodes: SortedMap<_, _> = initial_counts.collect();
        if nodes.is_empty() {
            return Self(nodes);
        }
        let mut is_updated = vec![false; facts.plan.shape.processes.len()];
        for observation in &facts.recording.observations {
            let process = observation.process as usize;
            let change = match observation.what {
                Observed::Deployment(DeploymentChange::Created { version }) => {
                    is_updated[process] = version > 0;
                    1
                }
                Observed::Deployment(DeploymentChange::Removed { .. }) => -1,
                _ => continue,
            };
            if let Some(counts) = nodes.get_mut(&facts.plan.shape.processes[process].node) {
                counts.all.add(observation.at, change);
                if is_updated[process] {
                    counts.new_version.add(observation.at, change);
                }
            }
        }
        Self(nodes)
    }
}

/// The utilisation of a node's existing replicas in a time range. `slot_area` is their busy time in thread-nanoseconds.
pub(super) fn utilisation(
    facts: &EvaluationContext<'_>,
    (node, capacity): (usize, &Capacity),
    slot_area: f64,
    range: (Instant, Instant),
) -> Option<f64> {
    let replica_counts = facts.get::<ReplicaCounts>();
    let Some(counts) = replica_counts.0.get(&(node as u16)) else {
        let node_info = &facts.plan.shape.topology.nodes[node];
        // The coordinators of a quorum store take the calls, but its replicas do the work.
        let processes = match facts.plan.quorum_store(node) {
            Some(_) => node_info.member_processes().len(),
            None => node_info.endpoints().len(),
        };
        return capacity.utilisation(slot_area, processes, range);
    };
    let parts = counts.all.segments(range);
    let areas = parts.map(|(part, count)| capacity.available(part) * f64::from(count));
    let available: f64 = areas.sum();
    (available > 0.0).then(|| (slot_area / available).min(1.0))
}

/// The monthly price of the replicas that exist, averaged over the measured window.
pub(super) fn mean_monthly_price(facts: &EvaluationContext<'_>) -> f64 {
    let replica_counts = facts.get::<ReplicaCounts>();
    let deployments = facts.plan.deployments.iter().zip(replica_counts.0.values());
    deployments.fold(facts.plan.price, |price, (deployment, counts)| {
        price
            + deployment.price * (counts.all.mean(facts.window()) - f64::from(deployment.replicas))
    })
}
