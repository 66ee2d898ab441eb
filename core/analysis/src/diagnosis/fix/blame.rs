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
pub(super) fn blame(
    trials: &Trials<'_>,
    index: usize,
    fix: Option<&TestedFix>,
    partial_fix: Option<&Candidate>,
    tried: &[Candidate],
) -> Option<Sentence> {
    let trial = trials.unchanged().marks[index].weakness;
    fix.and_then(|fix| in_fix(trials, index, fix, trial))
        .or_else(|| beside_fix(trials, index, trial, tried))
        .or_else(|| in_partial_fix(trials, index, partial_fix?, trial))
}

/// True if the design `with` is better than `without` on the first seeds on which that misses the target.
///
/// Any change shifts the timing of a run, so on one seed it may merely have changed who wins an election.
fn holds_on_seeds(
    trials: &Trials<'_>,
    index: usize,
    designs: [&Candidate; 2],
    first: Trial,
) -> bool {
    let target = &trials.goal.targets[index];
    let gains = (0..MAX_SEEDS).filter_map(|offset| {
        let trial = Trial::as_written(first.seed.wrapping_add(offset));
        let without = trials.run(designs[0], trial).filter(|it| target.gap(&it.runs[0]) > 0.0)?;
        let with = &trials.run(designs[1], trial)?.runs[0];
        Some(target.gap(with) <= 0.0 || target.check.is_clearly_better(with, &without.runs[0]))
    });
    let gains: Vec<_> = gains.take(MIN_SEEDS + 1).collect();
    gains.len() >= MIN_SEEDS && !gains.contains(&false)
}

fn in_fix(trials: &Trials<'_>, index: usize, fix: &TestedFix, trial: Trial) -> Option<Sentence> {
    let blames = fix.candidate.steps.iter().enumerate().filter_map(|(position, step)| {
        let sentence = retune::words::blame(trials, step)?;
        let rest = fix.candidate.without(position).unwrap_or_default();
        holds_on_seeds(trials, index, [&rest, &fix.candidate], trial).then_some(sentence)
    });
    let blames = distinct(blames);
    // If it takes more changes than these, no single setting is the mistake.
    let max_count = if fix.marks[index].grade >= Grade::Lasting { 2 } else { 1 };
    blames.first().filter(|_| blames.len() <= max_count).cloned()
}

/// A setting of the measured mechanism is at fault if its retuning alone helps most.
fn in_partial_fix(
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
    holds_on_seeds(trials, index, [&Candidate::default(), candidate], trial).then_some(sentence)
}

/// A wrong setting can pass too, so this one must belong to the measured mechanism, or fail without any fault, and its new value must last.
fn beside_fix(
    trials: &Trials<'_>,
    index: usize,
    trial: Trial,
    tried: &[Candidate],
) -> Option<Sentence> {
    let target = &trials.goal.targets[index];
    let failing = trials.run(&Candidate::default(), trial)?;
    candidates(trials, &target.check, &failing, None).iter().find_map(|candidate| {
        let step = candidate.steps.first()?;
        let is_suspect = step.retuning()?.is_relevant || !trials.restraint.is_healthy;
        let sentence = is_suspect.then(|| retune::words::blame(trials, step))??;
        let passes = (tried.contains(candidate) || trials.reruns.can_afford(1, 1.0))
            && trials.meets(target, candidate, trial);
        let tested = passes.then(|| trials.test(candidate, index + 1))??;
        (tested.marks[index].grade >= Grade::Lasting
            && holds_on_seeds(trials, index, [&Candidate::default(), candidate], trial))
        .then_some(sentence)
    })
}
