//! Tries the passes of an own design on further seeds, where one run may be lucky.
//!
//! | SLO | outcome |
//! |---|---|
//! | a guarantee | fails if it fails on any seed |
//! | a ratio of requests, on a small sample | is judged on the requests of all seeds together |
//! | a number near its bound, or in a run with busy queues | is judged on its mean over the seeds, because slow requests come in bursts |
//! | a number, where an election picks a leader | is inconclusive if the seeds disagree |

mod bursts;

use std::sync::Arc;

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::random::Seed;
use netsplit_base::summary::{CheckOutcome, ObjectiveResult, Sample, Summary, Verdict};
use netsplit_base::unit::Unit;
use netsplit_engine::driver::Leadership;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Plan, PlannedFault, Slo};
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_scenario::assumptions::{custom_document, is_cost};
use netsplit_scenario::cause::Harm;
use netsplit_scenario::evaluation::accounting::is_accounting;
use netsplit_scenario::evaluation::recordings::Effort;
use netsplit_scenario::evaluation::{self, confidence};
use netsplit_scenario::results::Declaration;
use netsplit_scenario::runner::{self, Run, measured_objective, objective_of};
use serde::{Deserialize, Serialize};

use crate::judge::seeds::MAX_SEEDS;
use bursts::Bursts;

/// The events of all further seeds. A larger run still gets one. Every machine thus gives the same answer.
const EVENT_BUDGET: u64 = 3_000_000;

/// The most further seeds for a run with this many events.
pub(crate) fn further_seeds(events: u64) -> u32 {
    further_seeds_of(MAX_SEEDS, events)
}

fn further_seeds_of(seeds: usize, events: u64) -> u32 {
    (EVENT_BUDGET / events.max(1)).clamp(1, seeds as u64 - 1) as u32
}

/// Why an SLO needs further seeds.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Reason {
    Guarantee,
    Election,
    /// The SLO limits a number that varies with the seed. It has the requests of the seeds so far, if it limits their ratio.
    Chance(Option<Sample>),
}

/// An SLO that one run cannot settle.
struct Question {
    index: usize,
    reason: Reason,
    /// Its values on the seeds so far, if one run's requests are no independent draws.
    bursts: Option<Bursts>,
    /// Its result on the first seed.
    result: ObjectiveResult,
    /// The first further seed on which it fails, with the result there.
    failure: Option<Failure>,
}

struct Failure {
    seed: u32,
    says: String,
    value: Option<f64>,
}

/// The results that further seeds have settled.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct SeedFindings {
    /// Each with its index and its warning.
    slos: Vec<(usize, ObjectiveResult, Option<Caveat>)>,
    /// The verdicts that another seed has refuted.
    verdicts: Vec<Verdict>,
}

/// The runs on further seeds, computed in slices so that a drag can preempt them.
pub struct SeedCheck {
    plan: Arc<Plan>,
    first_seed: u32,
    sample_interval: Option<u32>,
    /// The number of further seeds that have been tried, and their limit.
    tried: u32,
    max_tries: u32,
    /// The events of those seeds.
    events: u64,
    questions: Vec<Question>,
    /// The guarantees among the verdicts that have held so far. Those that are no SLO are checked on the seeds that an SLO needs.
    kept: Vec<Verdict>,
    refuted: Vec<Verdict>,
    simulation: Option<Box<Simulation>>,
}

impl SeedCheck {
    /// Starts the check of a run; `None` if it has nothing to settle, as for a lab.
    pub fn new(plan: &Arc<Plan>, summary: &Summary, seed: u32) -> Option<Self> {
        custom_document(plan).filter(|_| summary.truncated.is_none())?;
        let question = |(index, result): (usize, &ObjectiveResult)| {
            let goal = &plan.goals[index].1;
            let bursts = Bursts::suspected(plan, summary, goal, result);
            let reason = reason(plan, summary, (goal, result), bursts.is_some())?;
            Some(Question { index, reason, bursts, result: result.clone(), failure: None })
        };
        let mut kept = summary.verdicts.clone();
        kept.retain(|verdict| verdict.holds == CheckOutcome::Yes && is_guarantee(&verdict.id));
        let questions: Vec<_> =
            summary.objectives.iter().enumerate().filter_map(question).collect();
        let is_busy = questions.iter().any(|it| it.bursts.as_ref().is_some_and(|it| it.is_busy));
        let seeds = if is_busy { bursts::BUSY_SEEDS } else { MAX_SEEDS };
        let check = Self {
            plan: Arc::clone(plan),
            first_seed: seed,
            sample_interval: None,
            tried: 0,
            events: 0,
            max_tries: further_seeds_of(seeds, summary.events),
            questions,
            kept,
            refuted: Vec::new(),
            simulation: None,
        };
        check.needs_seed().then_some(check)
    }

    /// Settles the summary of a finished run. If `is_cancelled` ends the first further seed, its passes stay pending.
    pub fn settle(run: &mut Run, seed: u32, is_cancelled: &dyn Fn() -> bool) {
        const EVENTS_PER_SLICE: u32 = 100_000;
        let Some(mut check) = Self::new(&run.plan, &run.summary, seed) else { return };
        check.sample_interval = Some(run.recording.sampled).filter(|interval| *interval > 0);
        while !is_cancelled() && check.advance(EVENTS_PER_SLICE) == Progress::Running {}
        check.findings().amend(&mut run.summary);
    }

    /// Simulates up to `events` events.
    pub fn advance(&mut self, events: u32) -> Progress {
        let seed = self.first_seed.wrapping_add(self.tried + 1);
        let mut simulation = self.simulation.take().unwrap_or_else(|| self.start(seed));
        if simulation.advance(events) == Progress::Running {
            self.simulation = Some(simulation);
            return Progress::Running;
        }
        let recording = simulation.finish();
        if recording.truncated.is_some() {
            self.max_tries = self.tried;
            return Progress::Ended;
        }
        self.tried += 1;
        self.events += recording.events;
        self.read(&recording, seed);
        if self.needs_seed() { Progress::Running } else { Progress::Ended }
    }

    /// True if an SLO is certain to fail. Seeds that disagree on an election only leave theirs inconclusive.
    pub(crate) fn has_refuted_slo(&self) -> bool {
        self.questions.iter().any(|it| it.is_refuted() && it.reason != Reason::Election)
    }

    /// The simulations so far.
    pub(crate) fn effort(&self) -> Effort {
        Effort { simulations: self.tried.into(), events: self.events }
    }

    /// The findings of the seeds so far. Before the first, every pass is pending.
    pub fn findings(&self) -> SeedFindings {
        let settle = |question: &Question| {
            let mut result = question.result.clone();
            let has_passed = result.holds == CheckOutcome::Yes;
            let conclusion = question.conclusion(self);
            let failure = question.failure.as_ref().filter(|_| conclusion.is_some());
            result.failing_seed = failure.map(|it| it.seed);
            result.failing_value = failure.and_then(|it| it.value);
            let warning = match conclusion {
                Some((CheckOutcome::No, doubt)) => {
                    (result.holds, result.says) = (CheckOutcome::No, doubt.text.clone());
                    Some(Caveat { slo: Some(result.want.clone()), ..doubt })
                }
                _ if !has_passed => return None,
                other => other.map(|(_, doubt)| result.doubt(doubt)),
            };
            Some((question.index, result, warning))
        };
        let slos = self.questions.iter().filter_map(settle).collect();
        SeedFindings { slos, verdicts: self.refuted.clone() }
    }

    fn start(&self, seed: u32) -> Box<Simulation> {
        Box::new(match self.sample_interval {
            Some(_) => runner::simulation(&self.plan, seed, self.sample_interval),
            None => Simulation::at_level(Arc::clone(&self.plan), Seed(seed.into()), Level::Totals),
        })
    }

    fn needs_seed(&self) -> bool {
        let has_only_verdicts =
            self.plan.goals.is_empty() && !self.kept.is_empty() && has_fault(&self.plan);
        self.tried < self.max_tries
            && (has_only_verdicts || self.questions.iter().any(Question::is_open))
    }

    fn read(&mut self, recording: &Recording, seed: u32) {
        let facts = EvaluationContext::new(&self.plan, recording);
        let open = || self.questions.iter().filter(|question| question.is_open());
        let ids: Vec<_> = open().map(|question| self.plan.goals[question.index].1.id()).collect();
        let metrics = evaluation::measure(&facts, Some(&ids));
        let is_asked = |id: &str| ids.contains(&id) || self.kept.iter().any(|it| it.id == id);
        let verdicts = evaluation::check(&facts, &is_asked);
        for question in self.questions.iter_mut().filter(|question| question.is_open()) {
            let (want, goal) = &self.plan.goals[question.index];
            let result = match &mut question.reason {
                Reason::Chance(pooled) => {
                    let (result, _) = objective_of(&facts, want, goal, &metrics, &verdicts);
                    if let (Some(pooled), Some(sample)) = (pooled, result.sample) {
                        pooled.requests += sample.requests;
                        pooled.misses += sample.misses;
                    }
                    if let Some(bursts) = &mut question.bursts {
                        bursts.add(goal, &result, &metrics);
                    }
                    result
                }
                Reason::Guarantee | Reason::Election => {
                    measured_objective(&facts, want, goal, &metrics, &verdicts)
                }
            };
            if result.holds == CheckOutcome::No {
                let id = Harm::metric_of_verdict(goal.id()).unwrap_or(goal.id());
                let value = evaluation::measure(&facts, Some(&[id]))
                    .iter()
                    .find(|it| it.id == id)
                    .and_then(|it| it.value);
                question.failure.get_or_insert(Failure { seed, says: result.says, value });
            }
        }
        for verdict in verdicts.into_iter().filter(|verdict| verdict.holds == CheckOutcome::No) {
            self.kept.retain(|kept| kept.id != verdict.id);
            // The evidence belongs to another run.
            let says = failure_text(seed, &verdict.says);
            self.refuted.push(Verdict { says, evidence: None, ..verdict });
        }
    }
}

impl Question {
    /// True if no further seed can make the SLO pass.
    fn is_refuted(&self) -> bool {
        self.failure.is_some()
            && match self.reason {
                Reason::Guarantee | Reason::Election => true,
                Reason::Chance(_) => self.bursts.as_ref().is_some_and(Bursts::is_refuted),
            }
    }

    fn is_open(&self) -> bool {
        match self.reason {
            _ if self.is_refuted() => false,
            Reason::Guarantee | Reason::Election => true,
            Reason::Chance(pooled) => {
                pooled.is_some_and(|pooled| !is_confirmed(pooled))
                    || self.bursts.as_ref().is_some_and(Bursts::needs_seed)
            }
        }
    }

    /// The outcome and its reason after the seeds so far, unless they leave the result as it is.
    fn conclusion(&self, check: &SeedCheck) -> Option<(CheckOutcome, Caveat)> {
        let (tried, plan) = (check.tried, &*check.plan);
        let failure = self.failure.as_ref().map(|it| failure_text(it.seed, &it.says));
        let (holds, code, text) = match self.reason {
            _ if check.max_tries == 0 => (
                CheckOutcome::Undecided,
                CaveatCode::OtherSeeds,
                "One run may be lucky, and that of the next seed was truncated. Lower `duration`."
                    .to_owned(),
            ),
            _ if tried == 0 => (
                CheckOutcome::Undecided,
                CaveatCode::Pending,
                "One run may be lucky, and no further seed has finished yet.".to_owned(),
            ),
            Reason::Guarantee => (CheckOutcome::No, CaveatCode::OtherSeeds, failure?),
            Reason::Election => (
                CheckOutcome::Undecided,
                CaveatCode::OtherSeeds,
                format!("An election decides this number, and the seeds disagree. {}", failure?),
            ),
            Reason::Chance(Some(pooled)) if !pooled.is_met() => {
                let [misses, requests] =
                    [pooled.misses, pooled.requests].map(|count| Unit::Count.print(count as f64));
                let holds =
                    if failure.is_some() { CheckOutcome::No } else { CheckOutcome::Undecided };
                let failure = failure.map_or_default(|text| format!(" {text}"));
                let seeds = tried + 1;
                let text =
                    format!("On {seeds} seeds, {misses} of {requests} requests miss it.{failure}");
                (holds, CaveatCode::OtherSeeds, text)
            }
            Reason::Chance(pooled) => {
                let doubt =
                    self.bursts.as_ref().zip(failure).and_then(|(it, text)| it.doubt(&text));
                if let Some((holds, text)) = doubt {
                    (holds, CaveatCode::OtherSeeds, text)
                } else {
                    let text = too_few(pooled?, tried + 1, plan)?;
                    (CheckOutcome::Undecided, CaveatCode::SmallSample, text)
                }
            }
        };
        Some((holds, code.with(text)))
    }
}

impl SeedFindings {
    /// Replaces the results of the first seed, or the pending ones.
    pub fn amend(&self, summary: &mut Summary) {
        for (index, result, warning) in &self.slos {
            summary.edit_caveats(|caveats| {
                caveats.retain(|caveat| !caveat.is_about(Some(&result.want)));
                caveats.extend(warning.clone());
            });
            summary.objectives[*index].clone_from(result);
        }
        for verdict in &mut summary.verdicts {
            if let Some(refuted) = self.verdicts.iter().find(|refuted| refuted.id == verdict.id) {
                verdict.clone_from(refuted);
            }
        }
    }
}

/// A guarantee that the run meets is tried even if it is in doubt, because a failure says more.
fn reason(
    plan: &Plan,
    summary: &Summary,
    (goal, result): (&Slo, &ObjectiveResult),
    has_bursts: bool,
) -> Option<Reason> {
    let has_passed = result.holds == CheckOutcome::Yes;
    let is_absolute = match (goal, result.sample) {
        (_, Some(sample)) => sample.allowed_miss_ratio <= 0.0,
        (_, None) => is_guarantee(goal.id()),
    };
    if is_absolute {
        let codes = [CaveatCode::WeakSettings, CaveatCode::OutsideScope, CaveatCode::NotExercised];
        let is_doubted = codes.into_iter().any(|code| summary.has_warning(&result.want, code));
        return (has_passed || is_doubted).then_some(Reason::Guarantee);
    }
    if !has_passed || matches!(goal, Slo::Verdict(_)) || is_cost(goal.id()) {
        return None;
    }
    if has_decisive_election(plan) {
        return Some(Reason::Election);
    }
    let is_small = result.sample.is_some_and(|sample| !is_confirmed(sample));
    (is_small || has_bursts).then_some(Reason::Chance(result.sample))
}

fn is_guarantee(id: &str) -> bool {
    Declaration::of(id).is_some_and(Declaration::checks_correctness) && !is_accounting(id)
}

fn has_fault(plan: &Plan) -> bool {
    plan.faults.iter().any(PlannedFault::does_something)
}

/// True if a fault may force an election, or the first one may end in either of several regions.
fn has_decisive_election(plan: &Plan) -> bool {
    let processes = &plan.shape.topology.processes;
    let region = |process: u32| processes[process as usize].zone.split('/').next();
    let mut elected = plan.led_stores().filter(|(_, rule)| *rule != Leadership::Appointed);
    elected.any(|(store, _)| {
        let hits_store = |fault: &PlannedFault| {
            fault.does_something()
                && (fault.dynamic_target.is_some()
                    || !fault.links.is_empty()
                    || fault.processes.iter().any(|process| store.processes().contains(process)))
        };
        plan.faults.iter().any(hits_store)
            || store.processes().any(|process| region(process) != region(store.first))
    })
}

/// True if the sample shows with 95 % confidence that the ratio of misses is allowed.
fn is_confirmed(Sample { requests, misses, allowed_miss_ratio }: Sample) -> bool {
    requests == 0
        || allowed_miss_ratio >= 1.0
        || confidence::excludes(requests, misses, allowed_miss_ratio)
}

/// The advice for a sample that is so small that the SLO would not allow it one miss.
fn too_few(pooled: Sample, seeds: u32, plan: &Plan) -> Option<String> {
    let allowed_misses = pooled.allowed_miss_ratio * pooled.requests as f64;
    (allowed_misses < 1.0 - 1e-9).then(|| {
        // A fifth more covers the variation in the number of arrivals.
        let seconds = (1.2 * plan.duration.as_secs() / allowed_misses / 10.0).ceil() * 10.0;
        format!(
            "This SLO allows one miss in {} requests, and {seeds} seeds have only {}. Set `duration: {seconds}s`, or send more requests.",
            Unit::Count.print(1.0 / pooled.allowed_miss_ratio),
            Unit::Count.print(pooled.requests as f64)
        )
    })
}

fn failure_text(seed: u32, says: &str) -> String {
    format!("It fails on seed {seed}: {says}")
}
