//! Chooses the change that helps most with a target that no fix meets.

use super::Candidate;
use super::leads::with_safe_failover;
use super::trials::{Trial, Trials};
use crate::diagnosis::goal::Target;

/// A change helps if it leaves at most this fraction of the gap.
const MAX_REMAINING_RATIO: f64 = 0.8;

/// An earlier or smaller change is as good if it leaves no more than this further fraction of the gap.
const TOLERANCE: f64 = 0.1;

/// The most changes that are rerun on the other seeds.
const MAX_CONFIRMATIONS: usize = 3;

/// The best of `probes` that also helps on the other seeds, and does no harm. Each comes with its gap in `trial`, in the order of the search.
pub(super) async fn best(
    trials: &Trials<'_>,
    target: &Target<'_>,
    trial: Trial,
    mut probes: Vec<(f64, Candidate)>,
) -> Option<Candidate> {
    let whole_gap = target.gap(&trials.run_unchanged(trial).await?.runs[0]);
    probes.retain(|(gap, _)| *gap <= MAX_REMAINING_RATIO * whole_gap);
    for _ in 0..MAX_CONFIRMATIONS {
        let least = probes.iter().map(|(gap, _)| *gap).reduce(f64::min)?;
        let limit = (least + TOLERANCE * whole_gap).min(MAX_REMAINING_RATIO * whole_gap);
        let (_, mut candidate) = probes.remove(probes.iter().position(|(gap, _)| *gap <= limit)?);
        for index in (0..candidate.steps.len()).rev() {
            if let Some(fewer) = candidate.without(index)
                && trials.clean_gap(target, &fewer, trial).await.is_some_and(|gap| gap <= limit)
            {
                candidate = fewer;
            }
        }
        let safe = with_safe_failover(trials, &candidate).unwrap_or_else(|| candidate.clone());
        if helps_on_every_seed(trials, target, &safe).await {
            return Some(safe);
        }
        probes.retain(|(_, other)| !candidate.steps.iter().all(|step| other.steps.contains(step)));
    }
    None
}

/// It must gain more than it costs. False also for a change that passes on every seed: the search has rejected it for another reason.
async fn helps_on_every_seed(
    trials: &Trials<'_>,
    target: &Target<'_>,
    candidate: &Candidate,
) -> bool {
    let Some([before, after]) = trials.run_if_sound(candidate).await else {
        return false;
    };
    let pairs = before.runs.iter().zip(&after.runs);
    let net_gain: f64 = pairs.map(|(old, new)| new.against(old).net_gain()).sum();
    let mut still_fails = false;
    for run in &before.runs {
        let gap = trials.clean_gap(target, candidate, Trial::as_written(run.seed)).await;
        still_fails |= gap > Some(0.0);
        if !gap.is_some_and(|gap| gap <= 0.0 || gap < target.gap(run)) {
            return false;
        }
    }
    still_fails && net_gain >= 0.0
}
