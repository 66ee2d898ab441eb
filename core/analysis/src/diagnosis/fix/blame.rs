//! Names the one setting of the user's that the reruns show to be at fault, whichever cure wins.

use netsplit_scenario::sentence::Sentence;

use super::Candidate;
use super::cures::Class;
use super::leads::candidates;
use super::retune;
use super::trials::{Grade, TestedFix, Trial, Trials};
use crate::distinct::distinct;

/// The number of seeds on which a setting is tested, and the number of those on which it must matter.
const MAX_SEEDS: u32 = 6;
const MIN_SEEDS: usize = 2;

/// Blames a setting that `fix` has to change for the target at `index`, or another whose retuning is enough. `tried` are the candidates that have
/// already run.
pub(super) async fn blame(
    trials: &Trials<'_>,
    index: usize,
    fix: Option<&TestedFix>,
    partial_fix: Option<&Candidate>,
    tried: &[Candidate],
) -> Option<Sentence> {
    let trial = trials.unchanged().marks[index].weakness;
    if let Some(fix) = fix
        && let Some(sentence) = in_fix(trials, index, fix, trial).await
    {
        return Some(sentence);
    }
    match beside_fix(trials, index, trial, tried).await {
        None => in_partial_fix(trials, index, partial_fix?, trial).await,
        sentence => sentence,
    }
}

/// True if the design `with` is better than `without` on the first seeds on which that misses the target.
///
/// Any change shifts the timing of a run, so on one seed it may merely have changed who wins an election.
async fn holds_on_seeds(
    trials: &Trials<'_>,
    index: usize,
    designs: [&Candidate; 2],
    first: Trial,
) -> bool {
    let target = &trials.goal.targets[index];
    let mut gains = Vec::new();
    for offset in 0..MAX_SEEDS {
        let trial = Trial::as_written(first.seed.wrapping_add(offset));
        if gains.len() <= MIN_SEEDS
            && let Some(without) = trials.run(designs[0], trial).await
            && target.gap(&without.runs[0]) > 0.0
            && let Some(with) = trials.run(designs[1], trial).await
        {
            let [with, without] = [&with.runs[0], &without.runs[0]];
            gains.push(target.gap(with) <= 0.0 || target.check.is_clearly_better(with, without));
        }
    }
    gains.len() >= MIN_SEEDS && !gains.contains(&false)
}

async fn in_fix(
    trials: &Trials<'_>,
    index: usize,
    fix: &TestedFix,
    trial: Trial,
) -> Option<Sentence> {
    let mut blames = Vec::new();
    for (position, step) in fix.candidate.steps.iter().enumerate() {
        let Some(sentence) = retune::words::blame(trials, step) else { continue };
        let rest = fix.candidate.without(position).unwrap_or_default();
        if holds_on_seeds(trials, index, [&rest, &fix.candidate], trial).await {
            blames.push(sentence);
        }
    }
    let blames = distinct(blames);
    // If it takes more changes than these, no single setting is the mistake.
    let max_count = if fix.marks[index].grade >= Grade::Lasting { 2 } else { 1 };
    blames.first().filter(|_| blames.len() <= max_count).cloned()
}

/// A setting of the measured mechanism is at fault if its retuning alone helps most.
async fn in_partial_fix(
    trials: &Trials<'_>,
    index: usize,
    candidate: &Candidate,
    trial: Trial,
) -> Option<Sentence> {
    // A guarantee only makes the retuning safe.
    let [step, safeguards @ ..] = &candidate.steps[..] else { return None };
    (*safeguards == candidate.guarantees().steps).then_some(())?;
    let is_suspect = step.retuning()?.is_relevant && candidate.class() == Class::Policy;
    let sentence = is_suspect.then(|| retune::words::blame(trials, step))??;
    holds_on_seeds(trials, index, [&Candidate::default(), candidate], trial)
        .await
        .then_some(sentence)
}

/// A wrong setting can pass too, so this one must belong to the measured mechanism, or fail without any fault, and its new value must last.
async fn beside_fix(
    trials: &Trials<'_>,
    index: usize,
    trial: Trial,
    tried: &[Candidate],
) -> Option<Sentence> {
    let target = &trials.goal.targets[index];
    let failing = trials.run_unchanged(trial).await?;
    let suspicion = |candidate: &Candidate| {
        let step = candidate.steps.first()?;
        let is_suspect = step.retuning()?.is_relevant || !trials.restraint.is_healthy;
        is_suspect.then(|| retune::words::blame(trials, step))?
    };
    for candidate in &candidates(trials, &target.check, &failing, None) {
        if let Some(sentence) = suspicion(candidate)
            && (tried.contains(candidate) || trials.reruns.can_afford(1, 1.0))
            && trials.meets(target, candidate, trial).await
            && let Some(tested) = trials.test(candidate, index + 1).await
            && tested.marks[index].grade >= Grade::Lasting
            && holds_on_seeds(trials, index, [&Candidate::default(), candidate], trial).await
        {
            return Some(sentence);
        }
    }
    None
}
