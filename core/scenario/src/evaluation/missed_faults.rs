//! Faults whose targets did not exist while they were active, because an autoscaler or a rollout had not created them or had removed them.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::plan::{Notice, Plan, PlannedFault};
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{DeploymentChange, Observed};

/// Returns a warning for each fault whose target instances did not exist while the fault was active. Returns no warnings for a
/// truncated run.
///
/// A `chaos` entry gets one warning, and only if all of its random faults missed.
pub fn missed_faults(plan: &Plan, recording: &Recording) -> Vec<Notice> {
    if plan.deployments.is_empty() || recording.truncated.is_some() {
        return Vec::new();
    }
    let absences = absent_periods(plan, recording);
    let is_absent = |fault: &PlannedFault, process: &u32| {
        let periods = absences.get(process).map_or(&[][..], Vec::as_slice);
        let started = periods.partition_point(|(from, _)| *from <= fault.from);
        periods[..started].last().is_some_and(|(_, to)| fault.to <= *to)
    };
    let misses_all_targets = |fault: &PlannedFault| {
        let has_fixed_targets = fault.dynamic_target.is_none() && !fault.processes.is_empty();
        let mut targets = fault.processes.iter();
        fault.effect.is_some()
            && has_fixed_targets
            && targets.all(|process| is_absent(fault, process))
    };
    let faults = plan.faults.chunk_by(|fault, next| fault.origin == next.origin);
    let missed = faults.filter(|parts| parts.iter().all(misses_all_targets));
    let notice = |parts: &[PlannedFault]| {
        let problem = "no target of the fault existed while it was active, so it had no effect";
        let advice = "target an instance that always exists, or the whole node";
        Notice::new(&parts[0].path, problem.to_owned(), advice)
    };
    missed.map(notice).collect()
}

/// The periods in which each process did not exist, in time order.
fn absent_periods(plan: &Plan, recording: &Recording) -> SortedMap<u32, Vec<(Instant, Instant)>> {
    let from_start = |process| (process, vec![(Instant::ZERO, Instant::NEVER)]);
    let mut absences: SortedMap<_, _> = plan.absent_processes().map(from_start).collect();
    for observation in &recording.observations {
        match observation.what {
            Observed::Deployment(DeploymentChange::Created { .. }) => {
                if let Some((_, to)) = absences.entry(observation.process).or_default().last_mut() {
                    *to = observation.at;
                }
            }
            Observed::Deployment(DeploymentChange::Removed { .. }) => {
                let periods = absences.entry(observation.process).or_default();
                periods.push((observation.at, Instant::NEVER));
            }
            _ => {}
        }
    }
    absences
}
