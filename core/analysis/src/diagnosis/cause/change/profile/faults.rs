//! Finds the faults that a cause blames.

use netsplit_engine::kernel::Effect;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Vacancy, Witness};

use super::Profile;

/// A state that a design can also have by itself is due to faults if they cover this fraction of its occurrences, and less than that of the run.
const MIN_COVERED_RATIO: f64 = 0.95;
const MAX_DURATION_RATIO: f64 = 0.8;

/// True if a mechanism is the state that an effect brings about.
pub(in crate::diagnosis::cause) fn results_from(mechanism: Mechanism, effect: Effect) -> bool {
    use Mechanism as M;
    match (mechanism, mechanism.delay()) {
        _ if mechanism.lacks_replicas() => effect.stops() || effect == Effect::Pause,
        (M::Down | M::Crashed | M::EmptyDisk | M::NoInstance, _) | (_, Some(Delay::Downtime)) => {
            effect.stops()
        }
        (_, Some(Delay::Pause)) => effect == Effect::Pause,
        (M::Minority | M::IsolatedReplica | M::PartitionedWrite, _)
        | (
            _,
            Some(
                Delay::Partition
                | Delay::LostMessage
                | Delay::Leaderless(Vacancy::Partitioned | Vacancy::DeafLeader),
            ),
        ) => effect == Effect::Cut,
        (M::OlderTimestamp, _) => matches!(effect, Effect::Clock { .. }),
        (M::Failed(Outcome::Error), _) => matches!(effect, Effect::Errors(_)),
        (_, Some(Delay::Retransmission)) => matches!(effect, Effect::Loss { .. }),
        (_, Some(Delay::Network)) => matches!(effect, Effect::Latency(_)),
        _ => false,
    }
}

impl Profile {
    /// The indices of the scenario's faults whose effect at the node of a cause is that cause.
    pub(in crate::diagnosis::cause) fn faults_behind(
        &self,
        cause: Cause,
        witnesses: &[Witness],
    ) -> Vec<u32> {
        let shape = &self.plan.shape;
        let node = cause.place.node(shape);
        let is_here = |process: &u32| shape.processes[*process as usize].node == node;
        let hits = |processes: &[u32], links: &[u32]| {
            let mut links = links.iter().map(|link| &shape.topology.links[*link as usize]);
            processes.iter().any(is_here)
                || links.any(|link| is_here(&link.from) || is_here(&link.to))
        };
        let mut faults = Vec::new();
        for (index, fault) in (0..).zip(&self.plan.faults) {
            let mut resolved = self.resolved_targets.iter().filter(|target| target.fault == index);
            if fault.from < fault.to
                && fault.effect.is_some_and(|effect| results_from(cause.mechanism, effect))
                && (hits(&fault.processes, &fault.links)
                    || resolved.any(|target| hits(&target.processes, &target.links)))
            {
                faults.push(fault);
            }
        }
        let covered = witnesses.iter().filter(|witness| {
            faults.iter().any(|fault| (fault.from..fault.to).contains(&witness.at))
        });
        let covered_ratio = covered.count() as f64 / witnesses.len() as f64;
        let (from, to) = self.plan.window;
        let duration: f64 =
            faults.iter().map(|fault| fault.to.min(to).since(fault.from.max(from)).as_secs()).sum();
        let may_be_inherent = faults.iter().any(|fault| {
            matches!(
                fault.effect,
                Some(Effect::Errors(_) | Effect::Loss { .. } | Effect::Latency(_))
            )
        });
        let is_due = if may_be_inherent {
            covered_ratio >= MIN_COVERED_RATIO
                && duration < MAX_DURATION_RATIO * to.since(from).as_secs()
        } else {
            covered_ratio > 0.0
        };
        faults.iter().filter(|_| is_due).map(|fault| fault.origin).collect()
    }

    /// True if a cause blames faults, and all of them are `cleared`.
    pub(in crate::diagnosis::cause) fn is_cleared(
        &self,
        cause: Cause,
        witnesses: &[Witness],
        cleared: &[u32],
    ) -> bool {
        let faults =
            if cleared.is_empty() { Vec::new() } else { self.faults_behind(cause, witnesses) };
        !faults.is_empty() && faults.iter().all(|fault| cleared.contains(fault))
    }
}
