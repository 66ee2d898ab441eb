//! Builds one fix for all targets, a cure at a time.
//!
//! Each round tries the cures of one failing run. A candidate that passes there is graded. If none lasts, the next round adds to the candidate
//! that came closest, with the cures of the cause that remains.

use super::Candidate;
use super::cures::Class;
use super::harder::Severity;
use super::leads::candidates;
use super::retune;
use super::trials::{Grade, TestedFix, Trial, Trials};
use crate::diagnosis::goal::Target;
use crate::distinct::distinct;
use crate::guidance::simulator::Sample;
use crate::internal::CauseChain;
use netsplit_scenario::internal::sentence::Sentence;

/// The most cures that are combined for one target.
const MAX_ROUNDS: usize = 4;

/// A candidate is worth adding to if it leaves at most this fraction of the gap. If it leaves more than the second, more of the same is not tried.
const PROGRESS_RATIO: f64 = 0.75;
const HARM_RATIO: f64 = 1.03;

/// The passes of the search: the last class of cures that each may use, and the grade that makes it needless.
/// So nothing is raised or scaled if a policy meets the target.
const PASSES: [(Class, Grade); 3] = [
    (Class::Redundancy, Grade::Lasting),
    (Class::Degradation, Grade::Lasting),
    (Class::Capacity, Grade::AsWritten),
];

#[derive(Default)]
pub(crate) struct SearchResult {
    /// The fix of the required targets, and the same fix extended to the optional ones.
    fixes: [TestedFix; 2],
    /// The candidates that came closest, each with the index of its target.
    partial_fixes: Vec<(usize, Candidate)>,
    /// For each target, the sentences on the user's settings that the reruns have shown to cause its failure.
    blames: Vec<Option<String>>,
    pub(crate) tried_count: usize,
    /// The path of a trigger's strength or length.
    pub(super) trigger_setting: Option<String>,
}

impl SearchResult {
    /// The fix, if it meets the target at `index` on every seed.
    pub(crate) fn fix_of(&self, index: usize) -> Option<&TestedFix> {
        self.fixes
            .iter()
            .find(|fix| fix.marks.get(index).is_some_and(|mark| mark.grade > Grade::Missed))
    }

    /// The cause of the target at `index`: the settings that are to blame, and then the measured chain.
    pub(crate) fn cause_text(&self, index: usize, chain: Option<&CauseChain>) -> Option<Sentence> {
        let blame = self.blames.get(index).and_then(Option::as_deref);
        match (blame.map(|text| Sentence::from(text.trim_end_matches('.').to_owned())), chain) {
            (Some(blame), Some(chain)) => Some(chain.with_setting(&blame)),
            (blame, chain) => blame.map(Sentence::stop).or(chain.map(|chain| chain.text.clone())),
        }
    }

    pub(crate) fn partial_fix_of(&self, index: usize) -> Option<&Candidate> {
        self.partial_fixes
            .iter()
            .rfind(|(target, _)| *target == index)
            .map(|(_, candidate)| candidate)
    }
}

pub(crate) fn search(trials: &Trials<'_>) -> SearchResult {
    let targets = &trials.goal.targets;
    let required_count = targets.partition_point(|target| !target.is_optional());
    let mut search =
        Search { trials, best: TestedFix::default(), tried: Vec::new(), partial_fixes: Vec::new() };
    let fixes = [required_count, targets.len()].map(|count| search.extend_to(count));
    // Only a goal without known triggers is explained.
    let explained = (0..targets.len()).filter(|_| trials.goal.triggers.is_none());
    SearchResult {
        blames: explained
            .map(|index| search.blame(&fixes[usize::from(index >= required_count)], index))
            .collect(),
        fixes,
        partial_fixes: search.partial_fixes,
        tried_count: search.tried.len(),
        trigger_setting: trials.incident.slider_path(),
    }
}

struct Search<'a> {
    trials: &'a Trials<'a>,
    best: TestedFix,
    tried: Vec<Candidate>,
    partial_fixes: Vec<(usize, Candidate)>,
}

/// A candidate, and a trial that it does not pass yet.
struct Attempt {
    candidate: Candidate,
    trial: Trial,
}

/// The work on one target in one pass.
struct Climb {
    index: usize,
    max_class: Class,
}

impl Search<'_> {
    /// Adds to the best fix, so that it meets as many of the first `count` targets as possible.
    fn extend_to(&mut self, count: usize) -> TestedFix {
        let trials = self.trials;
        let added = self.best.marks.len()..count;
        if added.is_empty() {
            return self.best.clone();
        }
        self.best.marks.extend(&trials.unchanged().marks[added.clone()]);
        if !self.best.candidate.steps.is_empty()
            && let Some(tested) = trials.test(&self.best.candidate, count)
        {
            self.best = tested;
        }
        // Guarantees come first, because they change what the other targets need.
        let (correctness, others): (Vec<_>, Vec<_>) =
            added.partition(|index| trials.goal.targets[*index].check.is_about_data());
        for (max_class, enough) in PASSES {
            for index in correctness.iter().chain(&others) {
                if self.best.marks[*index].grade < enough {
                    self.improve(*index, max_class);
                }
            }
        }
        self.prune();
        self.best.clone()
    }

    /// Blames the settings that a fix has to change for the target at `index`, or else a policy without which the target is met.
    fn blame(&self, fix: &TestedFix, index: usize) -> Option<String> {
        let trials = self.trials;
        let target = &trials.goal.targets[index];
        let trial = trials.unchanged().marks[index].weakness;
        let is_fixed = fix.marks[index].grade > Grade::Missed;
        let steps = fix.candidate.steps.iter().enumerate().filter(|_| is_fixed);
        let blames = steps.filter_map(|(position, step)| {
            let sentence = retune::words::blame(trials, step)?;
            let rest = fix.candidate.without(position);
            rest.is_none_or(|rest| !self.meets(&rest, index, trial)).then_some(sentence)
        });
        let blames = distinct(blames);
        // If it takes more changes than these, no single setting is the mistake.
        let max_count = if fix.marks[index].grade >= Grade::Lasting { 2 } else { 1 };
        if (1..=max_count).contains(&blames.len()) {
            return Some(blames.join(" "));
        }
        let is_last_resort = !is_fixed || fix.candidate.class() > Class::Redundancy;
        (is_last_resort && !target.check.is_about_data())
            .then(|| retune::removal::blame(trials, target, trial))?
    }

    fn improve(&mut self, index: usize, max_class: Class) {
        let climb = Climb { index, max_class };
        let mut attempt = Attempt {
            candidate: self.best.candidate.clone(),
            trial: self.best.marks[index].weakness,
        };
        for _ in 0..MAX_ROUNDS {
            let had_fix = self.best.marks[index].grade > Grade::Missed;
            let next = self.round(&climb, &attempt);
            // A fix that passes as written gets one more cure to make it last.
            match next.filter(|_| !had_fix && self.best.marks[index].grade < Grade::Lasting) {
                Some(next) => attempt = next,
                None => return,
            }
            if attempt.trial.severity == Severity::AsWritten {
                self.partial_fixes.push((index, attempt.candidate.clone()));
            }
        }
    }

    /// Tries each cure on top of `attempt`, keeps any better fix, and returns the attempt that came closest.
    fn round(&mut self, climb: &Climb, attempt: &Attempt) -> Option<Attempt> {
        let trials = self.trials;
        let trial = attempt.trial;
        let target = &trials.goal.targets[climb.index];
        let sample =
            trials.reruns.can_continue().then(|| trials.run(&attempt.candidate, trial))??;
        let side_effect = trials.broken_checks(&sample, trial).into_iter().next().map(Target::of);
        let problem = side_effect.as_ref().unwrap_or(target);
        let old_gap = problem.gap(&sample.runs[0]).max(f64::MIN_POSITIVE);
        let bottleneck = trials.goal.bottleneck.filter(|_| attempt.candidate.steps.is_empty());
        let mut closest: Option<(f64, Attempt)> = None;
        let mut harmful: Option<Candidate> = None;
        for addition in candidates(trials, &problem.check, &sample, bottleneck) {
            let is_more_of_harm =
                harmful.as_ref().is_some_and(|last| last.paths().eq(addition.paths()));
            if is_more_of_harm || !self.is_worth_trying(climb, &addition) {
                continue;
            }
            let Some(candidate) = attempt.candidate.and(&addition) else {
                continue;
            };
            let Some(probe) = self.probe(&candidate, climb.index, trial) else {
                continue;
            };
            let mut ratio = trials.gap(problem, &candidate, &probe, trial) / old_gap;
            let mut next = Attempt { candidate, trial };
            let is_guarantee = addition.class() == Class::Guarantee;
            if trials
                .broken_checks(&probe, trial)
                .iter()
                .any(|check| check.name != problem.check.name)
            {
                // The side effect of a guarantee may have a cure of its own.
                ratio = if is_guarantee && ratio <= 0.0 { PROGRESS_RATIO } else { ratio.max(1.0) };
            } else if ratio <= 0.0 {
                let Some(weakness) = self.grade(&next.candidate, climb.index) else {
                    continue;
                };
                next.trial = weakness;
            }
            // The next value of a retuned setting may lie in the other direction.
            let is_retuning = addition.steps.iter().any(|step| step.retuning().is_some());
            if ratio > HARM_RATIO && addition.class() == Class::Policy && !is_retuning {
                harmful = Some(addition);
            }
            // A later candidate is a less conventional or a larger change, so it has to be clearly better.
            if closest
                .as_ref()
                .map_or(ratio <= PROGRESS_RATIO, |(best, _)| ratio < PROGRESS_RATIO * best)
            {
                closest = Some((ratio, next));
            }
        }
        closest.map(|(_, attempt)| attempt)
    }

    fn is_worth_trying(&self, climb: &Climb, addition: &Candidate) -> bool {
        let max_class = match self.best.marks[climb.index].grade {
            Grade::Robust => return false,
            // Capacity that lasts may still grow, but is not traded for another kind.
            Grade::Lasting
                if addition.class() == Class::Capacity
                    && !self.best.candidate.paths().eq(addition.paths()) =>
            {
                return false;
            }
            Grade::Lasting => self.best.candidate.class().max(Class::Policy),
            Grade::Missed | Grade::AsWritten => climb.max_class,
        };
        addition.class() <= max_class && self.trials.reruns.can_continue()
    }

    /// Runs a candidate; `None` if it is invalid, or cannot beat the best fix of the target at `index`.
    fn probe(&mut self, candidate: &Candidate, index: usize, trial: Trial) -> Option<Sample> {
        let sample = self.trials.run(candidate, trial)?;
        if !self.tried.contains(candidate) {
            self.tried.push(candidate.clone());
        }
        let best = self.best.marks[index];
        let may_be_better = best.grade == Grade::Missed
            || self.meets(candidate, index, trial) && self.meets(candidate, index, best.weakness);
        may_be_better.then_some(sample)
    }

    fn meets(&self, candidate: &Candidate, index: usize, trial: Trial) -> bool {
        let target = &self.trials.goal.targets[index];
        self.trials.run(candidate, trial).is_some_and(|sample| target.gap(&sample.runs[0]) <= 0.0)
    }

    /// Keeps a candidate that is better for the target at `index`, and returns its weakness; `None` if it gives up another target.
    fn grade(&mut self, candidate: &Candidate, index: usize) -> Option<Trial> {
        let tested = self.trials.test(candidate, self.best.marks.len())?;
        let mark = tested.marks[index];
        if mark.grade > self.best.marks[index].grade {
            self.best = self.keeps_grades(&tested, Grade::Lasting).then_some(tested)?;
        }
        Some(mark.weakness)
    }

    /// True if no grade of the best fix drops, except down to `enough`.
    fn keeps_grades(&self, tested: &TestedFix, enough: Grade) -> bool {
        tested
            .marks
            .iter()
            .zip(&self.best.marks)
            .all(|(new, old)| new.grade >= old.grade.min(enough))
    }

    /// Drops each step that the fix does not need, the last first.
    fn prune(&mut self) {
        let mut index = self.best.candidate.steps.len();
        let unchanged = self.trials.unchanged();
        while index > 0 {
            index -= 1;
            let still_passes = |fewer: &Candidate| {
                let mut marks = self.best.marks.iter().zip(&unchanged.marks).enumerate();
                marks.all(|(target, (mark, first))| {
                    mark.grade == Grade::Missed || self.meets(fewer, target, first.weakness)
                })
            };
            let fewer = self.best.candidate.without(index).filter(still_passes);
            let tested = fewer.and_then(|fewer| self.trials.test(&fewer, self.best.marks.len()));
            if let Some(tested) = tested.filter(|tested| self.keeps_grades(tested, Grade::Robust)) {
                // The safeguards of a retry go with it.
                if self.best.candidate.adds_retries() && !tested.candidate.adds_retries() {
                    index = tested.candidate.steps.len();
                }
                self.best = tested;
            }
        }
    }
}
