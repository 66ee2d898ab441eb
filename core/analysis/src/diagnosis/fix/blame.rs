//! Names the one setting of the user's that the reruns show to be at fault, whichever cure wins.

use netsplit_scenario::sentence::Sentence;

use super::Candidate;
use super::cures::Class;
use super::leads::candidates;
use super::retune;
use super::trials::{Grade, TestedFix, Trial, Trials};
use crate::diagnosis::cause::change::Blame;
use crate::distinct::distinct;

/// Blames a setting that `fix` has to change for the target at `index`, or another whose retuning is enough, or else a policy without which the target
/// is met. `tried` are the candidates that have already run.
pub(super) fn blame(
    trials: &Trials<'_>,
    index: usize,
    fix: Option<&TestedFix>,
    partial_fix: Option<&Candidate>,
    tried: &[Candidate],
) -> Option<Blame> {
    let target = &trials.goal.targets[index];
    let trial = trials.unchanged().marks[index].weakness;
    let is_last_resort = fix.is_none_or(|fix| fix.candidate.class() > Class::Redundancy);
    let blame = fix.and_then(|fix| in_fix(trials, index, fix, trial));
    blame
        .or_else(|| beside_fix(trials, index, trial, tried))
        .or_else(|| in_partial_fix(trials, partial_fix?))
        .map(Blame::Value)
        .or_else(|| {
            (is_last_resort && !target.check.is_about_data())
                .then(|| retune::removal::blame(trials, target, trial).map(Blame::Presence))?
        })
}

fn in_fix(trials: &Trials<'_>, index: usize, fix: &TestedFix, trial: Trial) -> Option<Sentence> {
    let target = &trials.goal.targets[index];
    let blames = fix.candidate.steps.iter().enumerate().filter_map(|(position, step)| {
        let sentence = retune::words::blame(trials, step)?;
        let rest = fix.candidate.without(position);
        rest.is_none_or(|rest| !trials.meets(target, &rest, trial)).then_some(sentence)
    });
    let blames = distinct(blames);
    // If it takes more changes than these, no single setting is the mistake.
    let max_count = if fix.marks[index].grade >= Grade::Lasting { 2 } else { 1 };
    blames.first().filter(|_| blames.len() <= max_count).cloned()
}

/// A setting of the measured mechanism is at fault if its retuning alone helps most.
fn in_partial_fix(trials: &Trials<'_>, candidate: &Candidate) -> Option<Sentence> {
    let [step] = &candidate.steps[..] else { return None };
    (step.retuning()?.is_relevant && candidate.class() == Class::Policy)
        .then(|| retune::words::blame(trials, step))?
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
        (tested.marks[index].grade >= Grade::Lasting).then_some(sentence)
    })
}
