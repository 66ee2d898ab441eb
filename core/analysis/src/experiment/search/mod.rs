//! Searches seeds and faults for a failure, then shrinks it. See [`Search`].

mod counterexample;
mod coverage;
mod liveness;
mod reorder;
mod shrink;
mod space;
mod tally;
#[cfg(test)]
mod tests;
mod timeouts;

pub use counterexample::{Counterexample, CounterexampleReport};
pub use coverage::{Coverage, TimeParameter};
pub use space::MAX_FAULTS;

use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::CheckOutcome;
use netsplit_labs::link::Link;
use netsplit_scenario::results::Precondition;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::part_slider::{PartSlider, fault_values};
use serde_json::Value;

use super::trial::{Experiment, Trial, TrialId, TrialResult};
use super::violated::checks_to_evaluate;
use super::{InconclusiveRuns, Probability};
use liveness::precondition_of;
use netsplit_scenario::runner::plan;
use reorder::ReorderBuffer;
use shrink::{Case, SHRINK_STRATEGIES, ShrinkConstraints};
use space::FaultSpace;
use tally::RunTally;

/// The maximum number of runs for shrinking.
const MAX_SHRINK_RUNS: u32 = 300;

/// The options of a [`Search`].
#[derive(Clone, PartialEq, Debug)]
pub struct SearchOptions {
    /// The maximum number of runs before shrinking, at least one.
    pub runs: u32,
    /// The minimum and maximum number of faults to add to a run.
    pub faults: (u32, u32),
    /// The SLO or verdict (built-in check) to find a violation of. Defaults to any check that the unchanged scenario does not fail.
    pub want: Option<String>,
}

/// Searches seeds and random faults for a run that fails a check, then shrinks it to a minimal failing scenario.
///
/// ```text
/// run              1   2   3   4  ...      each has its own seed and faults
///                  ok  ok  ok  failed
///                              |
/// faults                       3 -> 1          drop the faults that do not matter
/// remaining fault              5 s -> 200 ms   make it milder, shorter, later
/// ```
///
/// Drive it through [`Experiment`], then read [`Self::outcome`] and [`Self::finding`].
#[derive(Debug)]
pub struct Search {
    link: Link,
    bounds: SearchOptions,
    fault_space: FaultSpace,
    /// The scenario's faults before the search adds any.
    original_faults: Vec<Value>,
    /// The number of leading faults that shrinking must keep.
    fixed_fault_count: usize,
    checks: Vec<String>,
    /// The checks that a run must decide: [`SearchOptions::want`], or else the scenario's SLOs.
    required_checks: Vec<String>,
    /// True if the scenario violates one of its objectives without any change.
    fails_unchanged: bool,
    /// Objectives and verdicts that are violated without any change.
    violated_before: Vec<String>,
    reorder_buffer: ReorderBuffer,
    completed_runs: u32,
    run_counts: RunTally,
    stage: Stage,
}

#[derive(Debug)]
enum Stage {
    Searching,
    Shrinking(ShrinkState),
    Ended(Option<Counterexample>),
}

/// The state of shrinking a failing case.
#[derive(Debug)]
struct ShrinkState {
    faults_at_first: usize,
    smallest_case: Case,
    failed_check: String,
    /// Cases to try next.
    candidates: Vec<Case>,
    /// The cases that did not reproduce the failure.
    rejected_cases: Vec<Case>,
    strategy_index: usize,
    /// True if the current pass over the shrinking strategies has made progress.
    has_progressed: bool,
    run_count: u32,
}

impl Search {
    /// Starts a search from the scenario and seed in `link`.
    ///
    /// If the link refers to a lab (built-in example scenario), shrinking keeps the lab's original faults. Otherwise it may remove any fault.
    ///
    /// # Errors
    /// If the scenario is invalid, the requested check does not apply, or faults are required but have no target.
    pub fn new(link: Link, bounds: SearchOptions) -> Result<Self, Issues> {
        let plan = plan(&link.document)?;
        let checks = checks_to_evaluate(&plan, bounds.want.as_deref())?;
        let required_checks = match bounds.want {
            Some(_) => checks.clone(),
            None => plan.goals.iter().map(|(want, _)| want.clone()).collect(),
        };
        let fault_space = FaultSpace::new(&link.document, &*link.document.scenario()?, &plan);
        if fault_space.is_empty() && bounds.faults.0 > 0 {
            let problem = "this scenario has nothing to inject a fault into; set the number of faults to 0 to vary only the seed";
            return Err(Issue::whole(problem).into());
        }
        let fixed_fault_count =
            link.lab.as_ref().map_or(0, |_| document_faults(&link.original).len());
        Ok(Self {
            original_faults: document_faults(&link.document),
            fixed_fault_count,
            link,
            bounds,
            fault_space,
            checks,
            required_checks,
            fails_unchanged: false,
            violated_before: Vec::new(),
            reorder_buffer: ReorderBuffer::default(),
            completed_runs: 0,
            run_counts: RunTally::default(),
            stage: Stage::Searching,
        })
    }

    /// True while the search is shrinking a failure.
    pub fn shrinks(&self) -> bool {
        matches!(self.stage, Stage::Shrinking(_))
    }

    /// The shrunk failure, if the search is over and found one.
    pub fn finding(&self) -> Option<&Counterexample> {
        match &self.stage {
            Stage::Ended(finding) => finding.as_ref(),
            Stage::Searching | Stage::Shrinking(_) => None,
        }
    }

    /// The number of runs so far, excluding shrinking.
    pub fn tried(&self) -> u32 {
        self.completed_runs
    }

    /// The SLOs and verdicts (built-in checks) that the search tries to violate.
    pub fn wants(&self) -> &[String] {
        &self.checks
    }

    /// The checks that the unchanged scenario already fails, which the search ignores.
    pub fn violated_before(&self) -> &[String] {
        &self.violated_before
    }

    /// The overall outcome of the search.
    ///
    /// It is failed if a counterexample was found or the unchanged scenario violates an SLO. It is passed if the search is
    /// over, some runs passed and none was inconclusive. Otherwise it is inconclusive.
    pub fn outcome(&self) -> CheckOutcome {
        if self.finding().is_some() || self.fails_unchanged {
            CheckOutcome::No
        } else if self.is_over()
            && self.run_counts.passed_runs > 0
            && self.run_counts.inconclusive.runs == 0
        {
            CheckOutcome::Yes
        } else {
            CheckOutcome::Undecided
        }
    }

    /// The number of runs that passed every required check, ignoring [`Self::violated_before`].
    pub fn passed(&self) -> u32 {
        self.run_counts.passed_runs
    }

    /// The number of runs in which the SLO or verdict (built-in check) named `want` passed.
    pub fn passed_for(&self, want: &str) -> u32 {
        self.run_counts.passes_by_check.get(want).copied().unwrap_or_default()
    }

    /// The runs that were truncated, had an invalid scenario, or left a requested check undecided.
    pub fn inconclusive(&self) -> &InconclusiveRuns {
        &self.run_counts.inconclusive
    }

    /// The estimated probability of a violation, given that none was observed. Use [`Probability::interval`] for its upper confidence bound. `None`
    /// if no run passed or a violation was found.
    pub fn bound(&self) -> Option<Probability> {
        let passed_runs = self.run_counts.passed_runs;
        (passed_runs > 0 && !self.shrinks() && self.finding().is_none())
            .then_some(Probability { times: 0, runs: passed_runs })
    }

    /// Describes the faults that this search can inject.
    pub fn coverage(&self) -> Coverage {
        let conditional_checks =
            self.checks.iter().filter(|want| precondition_of(want) != Precondition::Nothing);
        Coverage {
            faults: self.bounds.faults,
            after_recovery: conditional_checks.cloned().collect(),
            ..self.fault_space.coverage()
        }
    }

    /// The objectives and verdicts that can be checked in a case.
    fn applicable_checks(&self, case: &Case) -> Vec<String> {
        let applies = |want: &&String| {
            liveness::is_met(
                precondition_of(want),
                &case.faults,
                &self.original_faults,
                self.fault_space.run_duration,
            )
        };
        self.checks.iter().filter(applies).cloned().collect()
    }

    /// The case for a run index. Run 0 is the unchanged scenario; later runs use successive seeds and cycle through the fault counts.
    fn case_for_run(&self, run_index: u32) -> Case {
        let (min, max) = self.bounds.faults;
        let fault_count = match run_index.checked_sub(1) {
            Some(index) => min + index % (max.saturating_sub(min) + 1),
            None => 0,
        };
        Case {
            seed: self.link.seed.wrapping_add(run_index),
            faults: [
                self.original_faults.clone(),
                self.fault_space.draw_faults(run_index, fault_count),
            ]
            .concat(),
        }
    }

    fn case_document(&self, case: &Case) -> Document {
        let mut document = with_faults(&self.link.document, &case.faults);
        if !case.faults.starts_with(&self.original_faults) {
            // A control or a claim may name a fault that shrinking has removed.
            super::drop_dangling_items(&mut document);
        }
        document
    }

    fn record_search_run(
        &mut self,
        run_index: u32,
        first_violation: Option<String>,
        result: TrialResult,
    ) {
        self.completed_runs = run_index + 1;
        let case = self.case_for_run(run_index);
        match first_violation {
            Some(_) if run_index == 0 && self.bounds.want.is_none() => {
                let violated = &result.violated;
                self.fails_unchanged =
                    self.required_checks.iter().any(|want| violated.contains(want));
                self.checks.retain(|want| !violated.contains(want));
                self.required_checks.retain(|want| !violated.contains(want));
                self.violated_before.clone_from(violated);
            }
            Some(want) => return self.start_shrinking(case, want),
            None => {}
        }
        self.run_counts.record_run(result, &self.applicable_checks(&case), &self.required_checks);
        if self.completed_runs >= self.bounds.runs || self.checks.is_empty() {
            self.stage = Stage::Ended(None);
        }
    }

    fn start_shrinking(&mut self, case: Case, want: String) {
        self.checks = vec![want.clone()];
        self.stage = Stage::Shrinking(ShrinkState {
            faults_at_first: case.faults.len() - self.fixed_fault_count,
            smallest_case: case,
            failed_check: want,
            candidates: Vec::new(),
            rejected_cases: Vec::new(),
            strategy_index: 0,
            has_progressed: false,
            run_count: 0,
        });
        self.plan_shrink_round();
    }

    /// Records whether a smaller case reproduced the failure.
    fn record_shrink_run(&mut self, case_index: u32, reproduces: bool) {
        let Stage::Shrinking(shrinking) = &mut self.stage else {
            return;
        };
        shrinking.run_count += 1;
        let case = shrinking.candidates[case_index as usize].clone();
        if reproduces {
            shrinking.smallest_case = case;
            shrinking.has_progressed = true;
        } else {
            shrinking.rejected_cases.push(case);
        }
        let is_last = case_index as usize + 1 == shrinking.candidates.len();
        if shrinking.run_count == MAX_SHRINK_RUNS {
            self.finish_shrinking();
        } else if reproduces || is_last {
            self.plan_shrink_round();
        }
    }

    /// Chooses the next smaller cases. It exhausts each strategy in turn, and ends after a pass without progress.
    fn plan_shrink_round(&mut self) {
        let Stage::Shrinking(shrinking) = &mut self.stage else {
            return;
        };
        let constraints = ShrinkConstraints {
            preferred_seed: self.link.seed,
            fixed_fault_count: self.fixed_fault_count,
            fault_space: &self.fault_space,
        };
        self.reorder_buffer.start_round();
        loop {
            if shrinking.strategy_index == SHRINK_STRATEGIES.len() {
                if !std::mem::take(&mut shrinking.has_progressed) {
                    return self.finish_shrinking();
                }
                shrinking.strategy_index = 0;
            }
            let mut candidates =
                SHRINK_STRATEGIES[shrinking.strategy_index](&shrinking.smallest_case, &constraints);
            candidates.retain(|case| !shrinking.rejected_cases.contains(case));
            shrinking.candidates = candidates;
            if !shrinking.candidates.is_empty() {
                return;
            }
            shrinking.strategy_index += 1;
        }
    }

    fn finish_shrinking(&mut self) {
        if let Stage::Shrinking(shrinking) = &self.stage {
            let finding = Counterexample {
                want: shrinking.failed_check.clone(),
                link: Link {
                    document: self.case_document(&shrinking.smallest_case),
                    seed: shrinking.smallest_case.seed,
                    ..self.link.clone()
                },
                spared: self.fixed_fault_count,
                faults_at_first: shrinking.faults_at_first,
                runs: shrinking.run_count,
            };
            self.stage = Stage::Ended(Some(finding));
        }
    }
}

impl Experiment for Search {
    fn next_trial(&mut self) -> Option<(TrialId, Trial)> {
        let (number, case) = match &self.stage {
            Stage::Searching => {
                let trial_number =
                    self.reorder_buffer.issue_trial_number(self.bounds.runs.max(1))?;
                (trial_number, self.case_for_run(trial_number.place))
            }
            Stage::Shrinking(shrinking) => {
                let trial_number =
                    self.reorder_buffer.issue_trial_number(shrinking.candidates.len() as u32)?;
                (trial_number, shrinking.candidates[trial_number.place as usize].clone())
            }
            Stage::Ended(_) => return None,
        };
        let trial = Trial {
            document: self.case_document(&case),
            seed: case.seed,
            other_luck: None,
            wants: self.applicable_checks(&case),
        };
        Some((number, trial))
    }

    fn record(&mut self, number: TrialId, result: TrialResult) {
        self.reorder_buffer.insert(number, result);
        while let Some((index, result)) = self.reorder_buffer.pop_in_order() {
            let first_violation = self.checks.iter().find(|want| result.violated.contains(want));
            let first_violation = first_violation.cloned();
            match &mut self.stage {
                Stage::Searching => self.record_search_run(index, first_violation, result),
                Stage::Shrinking(_) => self.record_shrink_run(index, first_violation.is_some()),
                Stage::Ended(_) => return,
            }
        }
    }

    fn is_over(&self) -> bool {
        matches!(self.stage, Stage::Ended(_))
    }
}

/// The faults of a document. The sliders of parts belong to the system, so the search leaves them alone.
fn document_faults(document: &Document) -> Vec<Value> {
    fault_values(document).iter().filter(|fault| !is_slider(fault)).cloned().collect()
}

fn is_slider(fault: &Value) -> bool {
    PartSlider::of_fault(fault).is_some()
}

/// A copy of the document with these faults, followed by its sliders.
fn with_faults(document: &Document, faults: &[Value]) -> Document {
    let sliders = fault_values(document).iter().filter(|fault| is_slider(fault));
    let faults: Vec<_> = faults.iter().chain(sliders).cloned().collect();
    let mut document = document.clone();
    // Cannot fail: a scenario is a JSON object.
    let _ = document.set("faults", if faults.is_empty() { Value::Null } else { faults.into() });
    document
}
