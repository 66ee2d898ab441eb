//! Builds one fix for all targets, a cure at a time.
//!
//! Each round tries the cures of one failing run. A candidate that passes there is graded. If none lasts, the next round adds to the candidate
//! that came closest, with the cures of the cause that remains.
//!
//! Free policies come first, nearest to the fault first. Replicas for an only instance come before a fallback, and higher limits and capacity last.
//! A target for which the fix has no node to spare gets a fix of its own.

use netsplit_scenario::cause::Family;
use netsplit_scenario::sentence::Sentence;

use super::blame::blame;
use super::cures::Class;
use super::leads::{candidates, with_safe_failover};
use super::side_effects::Objection;
use super::trials::{Grade, TestedFix, Trial, Trials};
use super::{Candidate, mitigation};
use crate::diagnosis::CauseChain;
use crate::diagnosis::goal::Target;
use crate::guidance::simulator::{Run, Sample};

/// The most cures that are combined for one target.
const MAX_ROUNDS: usize = 4;

/// Most searches end within this many candidates, so running ahead would waste a core.
const MIN_TRIES_TO_PREFETCH: usize = 4;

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
    /// The fix of the required targets, the same fix extended to the optional ones, and those of single targets.
    fixes: Vec<TestedFix>,
    /// One for each target.
    pub(super) notes: Vec<Notes>,
    pub(crate) tried_count: usize,
    /// The path of a trigger's strength or length.
    pub(super) trigger_setting: Option<String>,
}

/// What the search has learnt about one target, besides its fix.
#[derive(Default)]
pub(super) struct Notes {
    /// If it has no fix, the change that helps most.
    partial_fix: Option<Candidate>,
    /// If it has no fix, the first change that met it, and why that is none.
    pub(super) refused: Option<(Candidate, Sentence)>,
    /// The sentence on the user's setting that the reruns have shown to cause its failure.
    blame: Option<Sentence>,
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
        let blame = self.notes.get(index).and_then(|notes| notes.blame.as_ref());
        match (blame, chain) {
            (Some(blame), Some(chain)) => Some(chain.with_setting(blame)),
            (blame, chain) => blame.cloned().or(chain.map(|chain| chain.text.clone())),
        }
    }

    pub(crate) fn partial_fix_of(&self, index: usize) -> Option<&Candidate> {
        self.notes.get(index)?.partial_fix.as_ref()
    }
}

pub(crate) async fn search(trials: &Trials<'_>) -> SearchResult {
    let targets = &trials.goal.targets;
    let required_count = targets.partition_point(|target| !target.is_optional());
    let mut search = Search {
        trials,
        best: TestedFix::default(),
        tried: Vec::new(),
        probes: vec![Vec::new(); targets.len()],
        passing: vec![None; targets.len()],
        crowded: Vec::new(),
    };
    let mut result = SearchResult {
        fixes: vec![search.extend_to(required_count).await, search.extend_to(targets.len()).await],
        trigger_setting: trials.incident.slider_path(),
        ..SearchResult::default()
    };
    for index in 0..targets.len() {
        if result.fix_of(index).is_none() && search.crowded.contains(&index) {
            search.best = trials.unchanged();
            search.fix(&[index]).await;
            // One change for all is better than two.
            let is_met = |other: usize| search.best.marks[other].grade > Grade::Missed;
            let serves_all =
                (0..required_count).all(|other| is_met(other) || result.fix_of(other).is_none());
            result
                .fixes
                .insert(if serves_all { 0 } else { result.fixes.len() }, search.best.clone());
        }
    }
    for index in 0..targets.len() {
        let notes = search.notes(index, result.fix_of(index)).await;
        result.notes.push(notes);
    }
    SearchResult { tried_count: search.tried.len(), ..result }
}

struct Search<'a> {
    trials: &'a Trials<'a>,
    best: TestedFix,
    tried: Vec<Candidate>,
    /// For each target, the harmless candidates with the gaps that they leave.
    probes: Vec<Vec<(f64, Candidate)>>,
    /// For each target, the first candidate that met it.
    passing: Vec<Option<Candidate>>,
    /// The targets for which a candidate did not fit beside the fix of another target.
    crowded: Vec<usize>,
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
    async fn notes(&self, index: usize, fix: Option<&TestedFix>) -> Notes {
        let trials = self.trials;
        let (target, trial) =
            (&trials.goal.targets[index], trials.unchanged().marks[index].weakness);
        let mut notes = Notes::default();
        if fix.is_none() {
            let probes = self.probes[index].clone();
            notes.partial_fix = mitigation::best(trials, target, trial, probes).await;
        }
        // Only a goal without known triggers is explained.
        if trials.goal.triggers.is_none() {
            if let Some(passing) = self.passing[index].as_ref().filter(|_| fix.is_none()) {
                let reason = trials.refusal(index, passing).await;
                notes.refused = reason.map(|reason| (passing.clone(), reason));
            }
            notes.blame = blame(trials, index, fix, notes.partial_fix.as_ref(), &self.tried).await;
        }
        notes
    }

    /// Adds to the best fix, so that it meets as many of the first `count` targets as possible.
    async fn extend_to(&mut self, count: usize) -> TestedFix {
        let trials = self.trials;
        let added = self.best.marks.len()..count;
        if added.is_empty() {
            return self.best.clone();
        }
        self.best.marks.extend(&trials.unchanged().marks[added.clone()]);
        if !self.best.candidate.steps.is_empty()
            && let Some(tested) = trials.test(&self.best.candidate, count).await
        {
            self.best = tested;
        }
        self.fix(&added.collect::<Vec<_>>()).await;
        self.best.clone()
    }

    /// Improves the best fix for the targets with these indices.
    async fn fix(&mut self, indices: &[usize]) {
        // Guarantees come first, because they change what the other targets need.
        let (correctness, others): (Vec<usize>, Vec<usize>) = indices
            .iter()
            .partition(|index| self.trials.goal.targets[**index].check.is_about_data());
        for (max_class, enough) in PASSES {
            for index in correctness.iter().chain(&others) {
                if self.best.marks[*index].grade < enough {
                    let old = self.best.candidate.clone();
                    self.improve(*index, max_class).await;
                    // A needless step would take a node from the next target.
                    if self.best.candidate != old {
                        self.prune().await;
                    }
                }
            }
        }
        for index in others {
            self.correct_own_setting(index).await;
        }
        self.protect_writes().await;
    }

    /// A design with an SLO against lost writes gets no earlier failover that could lose them.
    async fn protect_writes(&mut self) -> Option<()> {
        let goals = &self.trials.failing.plan.goals;
        goals.iter().find(|(_, goal)| Family::of(goal.id()) == Family::DataLoss)?;
        let safe = with_safe_failover(self.trials, &self.best.candidate)?;
        let tested = self.trials.test(&safe, self.best.marks.len()).await?;
        self.best = self.keeps_grades(&tested, Grade::AsWritten).then_some(tested)?;
        Some(())
    }

    /// A machine hides a setting that prolongs the harm, until the next incident. So a fix that adds one first lowers the setting that helps most.
    async fn correct_own_setting(&mut self, index: usize) -> Option<()> {
        let (trials, best) = (self.trials, &self.best.candidate);
        let trial = trials.unchanged().marks[index].weakness;
        let whole_gap = trials.goal.targets[index].gap(&trials.run_with(&[], trial).await?.runs[0]);
        let helpful = self.probes[index].iter().filter(|(gap, candidate)| {
            *gap <= PROGRESS_RATIO * whole_gap
                && matches!(&candidate.steps[..], [step] if step.lowers_own_setting())
        });
        let (_, retuning) = helpful.min_by(|a, b| a.0.total_cmp(&b.0))?;
        let is_new = retuning.paths().all(|path| best.paths().all(|known| known != path));
        let both = retuning
            .and(best)
            .filter(|_| is_new && best.adds_machines() && trials.incident.has_trigger())?;
        let both = Some(both).filter(|it| it.nodes().len() <= trials.restraint.max_nodes)?;
        let tested = trials.test(&both, self.best.marks.len()).await?;
        self.best = self.keeps_grades(&tested, Grade::Robust).then_some(tested)?;
        Some(())
    }

    async fn improve(&mut self, index: usize, max_class: Class) {
        let climb = Climb { index, max_class };
        let mut attempt = Attempt {
            candidate: self.best.candidate.clone(),
            trial: self.best.marks[index].weakness,
        };
        for _ in 0..MAX_ROUNDS {
            let had_fix = self.best.marks[index].grade > Grade::Missed;
            let next = Box::pin(self.round(&climb, &attempt)).await;
            // A fix that passes as written gets one more cure to make it last.
            match next.filter(|_| !had_fix && self.best.marks[index].grade < Grade::Lasting) {
                Some(next) => attempt = next,
                None => return,
            }
        }
    }

    /// Tries each cure on top of `attempt`, keeps any better fix, and returns the attempt that came closest.
    async fn round(&mut self, climb: &Climb, attempt: &Attempt) -> Option<Attempt> {
        let trials = self.trials;
        let trial = attempt.trial;
        let target = &trials.goal.targets[climb.index];
        trials.reruns.can_continue().then_some(())?;
        let sample = trials.run(&attempt.candidate, trial).await?;
        let broken = trials.broken_checks(&sample, trial).await;
        let side_effect = broken.into_iter().next().map(Target::of);
        // The work that a guarantee damages may have a cure of its own too.
        let damaged = match trials.added_harm(&attempt.candidate, &sample, trial).await {
            Some(Objection::Damages(Some(id), _)) => {
                Some((id, trials.run_with(&[], trial).await?.runs[0].metric_or_zero(id)))
            }
            _ => None,
        };
        let excess =
            |run: &Run| damaged.map_or(0.0, |(id, old)| (run.metric_or_zero(id) - old).max(0.0));
        let side_effect = side_effect.or(damaged.map(|(id, _)| Target::harm(id, &excess)));
        let problem = side_effect.as_ref().unwrap_or(target);
        let old_gap = problem.gap(&sample.runs[0]).max(f64::MIN_POSITIVE);
        let bottleneck = trials.goal.bottleneck.filter(|_| attempt.candidate.steps.is_empty());
        let mut closest: Option<(f64, Attempt)> = None;
        let mut harmful: Option<&Candidate> = None;
        let additions = candidates(trials, &problem.check, &sample, bottleneck);
        for (position, addition) in additions.iter().enumerate() {
            let is_more_of_harm = harmful.is_some_and(|last| last.paths().eq(addition.paths()));
            if is_more_of_harm || !self.is_worth_trying(climb, addition) {
                continue;
            }
            self.prefetch(climb, attempt, &additions[position..]).await;
            let candidate = self.combine(attempt, addition, climb.index).await;
            let Some(candidate) = candidate.filter(|it| !trials.restraint.outlasts_caller(it))
            else {
                continue;
            };
            let Some(probe) = self.probe(&candidate, climb.index, trial).await else {
                continue;
            };
            let mut ratio = trials.gap(problem, &candidate, &probe, trial).await / old_gap;
            let mut next = Attempt { candidate, trial };
            let is_guarantee = addition.class() == Class::Guarantee;
            self.record(&next, climb.index).await;
            let broken = trials.broken_checks(&probe, trial).await;
            if trials.added_harm(&next.candidate, &probe, trial).await.is_some()
                || broken.iter().any(|check| check.name != problem.check.name)
            {
                // The side effect of a guarantee may have a cure of its own.
                ratio = if is_guarantee && ratio <= 0.0 { PROGRESS_RATIO } else { ratio.max(1.0) };
            } else if ratio <= 0.0 {
                let Some(weakness) = self.grade(&next.candidate, climb.index).await else {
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

    /// Once the search is a long one, the next additions will probably be needed too.
    async fn prefetch(&self, climb: &Climb, attempt: &Attempt, additions: &[Candidate]) {
        let restraint = &self.trials.restraint;
        if self.tried.len() >= MIN_TRIES_TO_PREFETCH {
            let wanted = additions.iter().filter(|it| self.is_worth_trying(climb, it));
            let combined = wanted.filter_map(|it| attempt.candidate.and(it)).filter(|it| {
                it.nodes().len() <= restraint.max_nodes && !restraint.outlasts_caller(it)
            });
            self.trials.prefetch(combined, attempt.trial).await;
        }
    }

    /// Adds as much of `addition` as the limit on nodes allows, nearest to the fault first. A guarantee may be needed anywhere, so reruns choose its nodes.
    async fn combine(
        &mut self,
        attempt: &Attempt,
        addition: &Candidate,
        index: usize,
    ) -> Option<Candidate> {
        let trials = self.trials;
        let (base, target) = (&attempt.candidate, &trials.goal.targets[index]);
        let fits = |candidate: &Candidate| candidate.nodes().len() <= trials.restraint.max_nodes;
        let whole = base.and(addition);
        if whole.as_ref().is_some_and(fits) {
            return whole;
        }
        self.crowded.extend((!self.best.candidate.steps.is_empty()).then_some(index));
        let whole = whole?;
        let is_guarantee = addition.class() == Class::Guarantee;
        if is_guarantee {
            trials.meets(target, &whole, attempt.trial).await.then_some(())?;
            self.passing[index].get_or_insert(whole);
        }
        let mut nodes = addition.nodes();
        nodes.retain(|node| !base.nodes().contains(node));
        nodes.sort_by_key(|node| trials.distances.of(node));
        let mut kept = addition.clone();
        for node in nodes.into_iter().rev() {
            let fewer = kept.sparing(node);
            let candidate = base.and(&fewer).filter(|_| !fewer.steps.is_empty())?;
            if !is_guarantee || trials.meets(target, &candidate, attempt.trial).await {
                if fits(&candidate) {
                    return Some(candidate);
                }
                kept = fewer;
            }
        }
        None
    }

    /// Notes how close a candidate comes to the target at `index`, in case that gets no fix.
    async fn record(&mut self, attempt: &Attempt, index: usize) {
        let trials = self.trials;
        let (target, candidate) = (&trials.goal.targets[index], &attempt.candidate);
        let trial = Trial::as_written(target.failing_seed(&trials.failing));
        let is_known = self.probes[index].iter().any(|(_, known)| known == candidate);
        if attempt.trial != trial || is_known || self.best.marks[index].grade > Grade::Missed {
            return;
        }
        let Some(after) = trials.run(candidate, trial).await else { return };
        let gap = target.gap(&after.runs[0]);
        if gap <= 0.0 {
            self.passing[index].get_or_insert_with(|| candidate.clone());
        }
        if trials.objection(target, candidate, &after, trial).await.is_none() {
            self.probes[index].push((gap, candidate.clone()));
        } else if let Some(safe) = with_safe_failover(trials, candidate) {
            self.probes[index]
                .extend(trials.clean_gap(target, &safe, trial).await.map(|gap| (gap, safe)));
        }
    }

    fn is_worth_trying(&self, climb: &Climb, addition: &Candidate) -> bool {
        let max_class = match self.best.marks[climb.index].grade {
            Grade::Robust => return false,
            // A second instance would only dodge the fault that a free policy already contains.
            Grade::AsWritten
                if addition.moves_fault() && self.best.candidate.class() <= Class::Policy =>
            {
                return false;
            }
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
    async fn probe(&mut self, candidate: &Candidate, index: usize, trial: Trial) -> Option<Sample> {
        let sample = self.trials.run(candidate, trial).await?;
        if !self.tried.contains(candidate) {
            self.tried.push(candidate.clone());
        }
        let best = self.best.marks[index];
        let may_be_better = best.grade == Grade::Missed
            || self.meets(candidate, index, trial).await
                && self.meets(candidate, index, best.weakness).await;
        may_be_better.then_some(sample)
    }

    async fn meets(&self, candidate: &Candidate, index: usize, trial: Trial) -> bool {
        self.trials.meets(&self.trials.goal.targets[index], candidate, trial).await
    }

    /// Keeps a candidate that is better for the target at `index`, and returns its weakness; `None` if it gives up another target.
    async fn grade(&mut self, candidate: &Candidate, index: usize) -> Option<Trial> {
        let tested = self.trials.test(candidate, self.best.marks.len()).await?;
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
    async fn prune(&mut self) {
        let mut index = self.best.candidate.steps.len();
        while index > 0 {
            index -= 1;
            let Some(fewer) = self.best.candidate.without(index) else { continue };
            if !self.still_passes(&fewer).await {
                continue;
            }
            let tested = self.trials.test(&fewer, self.best.marks.len()).await;
            if let Some(tested) = tested.filter(|tested| self.keeps_grades(tested, Grade::Robust)) {
                // The safeguards of a retry go with it.
                if self.best.candidate.adds_retries() && !tested.candidate.adds_retries() {
                    index = tested.candidate.steps.len();
                }
                self.best = tested;
            }
        }
    }

    /// True if a candidate meets each target that the best fix meets, in the trial that the design first missed.
    async fn still_passes(&self, candidate: &Candidate) -> bool {
        let firsts = self.trials.unchanged().marks;
        for (index, (mark, first)) in self.best.marks.iter().zip(firsts).enumerate() {
            if mark.grade > Grade::Missed && !self.meets(candidate, index, first.weakness).await {
                return false;
            }
        }
        true
    }
}
