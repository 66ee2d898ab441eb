//! Searches seeds and faults for a failure, then shrinks it. See [`Search`].

mod coverage;
mod finding;
mod liveness;
mod reorder;
mod shrink;
mod space;
mod tally;
#[cfg(test)]
mod tests;
mod timeouts;

pub use coverage::{Coverage, TimeParameter};
pub use finding::{Finding, Told};
pub use space::MOST_FAULTS;

use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::Holds;
use netsplit_model::link::Link;
use netsplit_model::scenario::Document;
use serde_json::Value;

use super::trial::{Experiment, Trial, TrialNumber, TrialResult};
use super::violated::checks_to_evaluate;
use super::{Chance, InconclusiveRuns, plan};
use liveness::Needs;
use reorder::ReorderBuffer;
use shrink::{Case, Limits, STRATEGIES};
use space::Space;
use tally::Tally;

/// The maximum number of runs for shrinking.
const MAX_SHRINK_RUNS: u32 = 300;

/// The options of a [`Search`].
#[doc(alias = "SearchOptions")]
#[derive(Clone, PartialEq, Debug)]
pub struct Bounds {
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
    bounds: Bounds,
    space: Space,
    /// The scenario's faults before the search adds any.
    original_faults: Vec<Value>,
    /// The number of leading faults that shrinking must keep.
    spared: usize,
    wants: Vec<String>,
    /// The checks that a run must decide: [`Bounds::want`], or else the scenario's SLOs.
    required: Vec<String>,
    /// True if the scenario violates one of its objectives without any change.
    fails_unchanged: bool,
    /// Objectives and verdicts that are violated without any change.
    violated_before: Vec<String>,
    reorder: ReorderBuffer,
    tried: u32,
    tally: Tally,
    stage: Stage,
}

#[derive(Debug)]
enum Stage {
    Searching,
    Shrinking(Shrinking),
    Ended(Option<Finding>),
}

/// The state of shrinking a failing case.
#[derive(Debug)]
struct Shrinking {
    faults_at_first: usize,
    smallest: Case,
    want: String,
    /// Cases to try next.
    next: Vec<Case>,
    /// The cases that did not reproduce the failure.
    refuted: Vec<Case>,
    strategy: usize,
    /// True if the current pass over the shrinking strategies has made progress.
    has_progressed: bool,
    runs: u32,
}

impl Search {
    /// Starts a search from the scenario and seed in `link`.
    ///
    /// If the link refers to a lab (built-in example scenario), shrinking keeps the lab's original faults. Otherwise it may remove any fault.
    ///
    /// # Errors
    /// If the scenario is invalid, the requested check does not apply, or faults are required but have no target.
    pub fn new(link: Link, bounds: Bounds) -> Result<Self, Issues> {
        let plan = plan(&link.document)?;
        let wants = checks_to_evaluate(&plan, bounds.want.as_deref())?;
        let required = match bounds.want {
            Some(_) => wants.clone(),
            None => plan.goals.iter().map(|(want, _)| want.clone()).collect(),
        };
        let space = Space::new(&link.document, &*link.document.scenario()?, &plan);
        if space.is_empty() && bounds.faults.0 > 0 {
            let problem = "this scenario has nothing to inject a fault into; set the number of faults to 0 to vary only the seed";
            return Err(Issue::whole(problem).into());
        }
        let spared = link
            .lab
            .as_ref()
            .map_or(0, |_| faults(&link.original).len());
        Ok(Self {
            original_faults: faults(&link.document),
            spared,
            link,
            bounds,
            space,
            wants,
            required,
            fails_unchanged: false,
            violated_before: Vec::new(),
            reorder: ReorderBuffer::default(),
            tried: 0,
            tally: Tally::default(),
            stage: Stage::Searching,
        })
    }

    /// True while the search is shrinking a failure.
    pub fn shrinks(&self) -> bool {
        matches!(self.stage, Stage::Shrinking(_))
    }

    /// The shrunk failure, if the search is over and found one.
    pub fn finding(&self) -> Option<&Finding> {
        match &self.stage {
            Stage::Ended(finding) => finding.as_ref(),
            Stage::Searching | Stage::Shrinking(_) => None,
        }
    }

    /// The number of runs so far, excluding shrinking.
    pub fn tried(&self) -> u32 {
        self.tried
    }

    /// The SLOs and verdicts (built-in checks) that the search tries to violate.
    pub fn wants(&self) -> &[String] {
        &self.wants
    }

    /// The checks that the unchanged scenario already fails, which the search ignores.
    pub fn violated_before(&self) -> &[String] {
        &self.violated_before
    }

    /// The overall outcome of the search.
    ///
    /// It is failed if a counterexample was found or the unchanged scenario violates an SLO. It is passed if the search is
    /// over, some runs passed and none was inconclusive. Otherwise it is inconclusive.
    pub fn outcome(&self) -> Holds {
        if self.finding().is_some() || self.fails_unchanged {
            Holds::No
        } else if self.is_over() && self.tally.passed > 0 && self.tally.inconclusive.runs == 0 {
            Holds::Yes
        } else {
            Holds::Undecided
        }
    }

    /// The number of runs that passed every required check, ignoring [`Self::violated_before`].
    pub fn passed(&self) -> u32 {
        self.tally.passed
    }

    /// The number of runs in which the SLO or verdict (built-in check) named `want` passed.
    pub fn passed_for(&self, want: &str) -> u32 {
        self.tally.checked.get(want).copied().unwrap_or_default()
    }

    /// The runs that were truncated, had an invalid scenario, or left a requested check undecided.
    pub fn inconclusive(&self) -> &InconclusiveRuns {
        &self.tally.inconclusive
    }

    /// The estimated probability of a violation, given that none was observed. Use [`Chance::interval`] for its upper confidence bound. `None`
    /// if no run passed or a violation was found.
    pub fn bound(&self) -> Option<Chance> {
        let runs = self.tally.passed;
        (runs > 0 && !self.shrinks() && self.finding().is_none())
            .then_some(Chance { times: 0, runs })
    }

    /// Describes the faults that this search can inject.
    pub fn coverage(&self) -> Coverage {
        let wants = self
            .wants
            .iter()
            .filter(|want| Needs::of(want) != Needs::Nothing);
        Coverage {
            faults: self.bounds.faults,
            after_recovery: wants.cloned().collect(),
            ..self.space.coverage()
        }
    }

    /// The objectives and verdicts that can be checked in a case.
    fn applicable_checks(&self, case: &Case) -> Vec<String> {
        let applies = |want: &&String| {
            Needs::of(want).is_met(&case.faults, &self.original_faults, self.space.duration)
        };
        self.wants.iter().filter(applies).cloned().collect()
    }

    /// The case for a run index. Run 0 is the unchanged scenario; later runs use successive seeds and cycle through the fault counts.
    fn case(&self, run_index: u32) -> Case {
        let (min, max) = self.bounds.faults;
        let fault_count = match run_index.checked_sub(1) {
            Some(index) => min + index % (max.saturating_sub(min) + 1),
            None => 0,
        };
        Case {
            seed: self.link.seed.wrapping_add(run_index),
            faults: [
                self.original_faults.clone(),
                self.space.draw(run_index, fault_count),
            ]
            .concat(),
        }
    }

    fn document(&self, case: &Case) -> Document {
        let mut document = self.link.document.clone();
        let faults = if case.faults.is_empty() {
            Value::Null
        } else {
            Value::Array(case.faults.clone())
        };
        // Cannot fail: a scenario is a JSON object.
        let _ = document.set("faults", faults);
        if !case.faults.starts_with(&self.original_faults) {
            // A control or a claim may name a fault that shrinking has removed.
            super::drop_leftovers(&mut document);
        }
        document
    }

    fn record_search_run(
        &mut self,
        run_index: u32,
        first_violation: Option<String>,
        result: TrialResult,
    ) {
        self.tried = run_index + 1;
        let case = self.case(run_index);
        match first_violation {
            Some(_) if run_index == 0 && self.bounds.want.is_none() => {
                let violated = &result.violated;
                self.fails_unchanged = self.required.iter().any(|want| violated.contains(want));
                self.wants.retain(|want| !violated.contains(want));
                self.required.retain(|want| !violated.contains(want));
                self.violated_before.clone_from(violated);
            }
            Some(want) => return self.shrink(case, want),
            None => {}
        }
        self.tally
            .add(result, &self.applicable_checks(&case), &self.required);
        if self.tried >= self.bounds.runs || self.wants.is_empty() {
            self.stage = Stage::Ended(None);
        }
    }

    fn shrink(&mut self, case: Case, want: String) {
        self.wants = vec![want.clone()];
        self.stage = Stage::Shrinking(Shrinking {
            faults_at_first: case.faults.len() - self.spared,
            smallest: case,
            want,
            next: Vec::new(),
            refuted: Vec::new(),
            strategy: 0,
            has_progressed: false,
            runs: 0,
        });
        self.plan_shrink_round();
    }

    /// Records whether a smaller case reproduced the failure.
    fn record_shrink_run(&mut self, case_index: u32, reproduces: bool) {
        let Stage::Shrinking(shrinking) = &mut self.stage else {
            return;
        };
        shrinking.runs += 1;
        let case = shrinking.next[case_index as usize].clone();
        if reproduces {
            shrinking.smallest = case;
            shrinking.has_progressed = true;
        } else {
            shrinking.refuted.push(case);
        }
        let is_last = case_index as usize + 1 == shrinking.next.len();
        if shrinking.runs == MAX_SHRINK_RUNS {
            self.end();
        } else if reproduces || is_last {
            self.plan_shrink_round();
        }
    }

    /// Chooses the next smaller cases. It exhausts each strategy in turn, and ends after a pass without progress.
    fn plan_shrink_round(&mut self) {
        let Stage::Shrinking(shrinking) = &mut self.stage else {
            return;
        };
        let limits = Limits {
            seed: self.link.seed,
            spared: self.spared,
            space: &self.space,
        };
        self.reorder.restart();
        loop {
            if shrinking.strategy == STRATEGIES.len() {
                if !std::mem::take(&mut shrinking.has_progressed) {
                    return self.end();
                }
                shrinking.strategy = 0;
            }
            let mut candidates = STRATEGIES[shrinking.strategy](&shrinking.smallest, &limits);
            candidates.retain(|case| !shrinking.refuted.contains(case));
            shrinking.next = candidates;
            if !shrinking.next.is_empty() {
                return;
            }
            shrinking.strategy += 1;
        }
    }

    fn end(&mut self) {
        if let Stage::Shrinking(shrinking) = &self.stage {
            let finding = Finding {
                want: shrinking.want.clone(),
                link: Link {
                    document: self.document(&shrinking.smallest),
                    seed: shrinking.smallest.seed,
                    ..self.link.clone()
                },
                spared: self.spared,
                faults_at_first: shrinking.faults_at_first,
                runs: shrinking.runs,
            };
            self.stage = Stage::Ended(Some(finding));
        }
    }
}

impl Experiment for Search {
    fn next_trial(&mut self) -> Option<(TrialNumber, Trial)> {
        let (number, case) = match &self.stage {
            Stage::Searching => {
                let number = self.reorder.issue(self.bounds.runs.max(1))?;
                (number, self.case(number.place))
            }
            Stage::Shrinking(shrinking) => {
                let number = self.reorder.issue(shrinking.next.len() as u32)?;
                (number, shrinking.next[number.place as usize].clone())
            }
            Stage::Ended(_) => return None,
        };
        let trial = Trial {
            document: self.document(&case),
            seed: case.seed,
            other_luck: None,
            wants: self.applicable_checks(&case),
        };
        Some((number, trial))
    }

    fn answer(&mut self, number: TrialNumber, violated: Vec<String>) {
        self.record(number, TrialResult::conclusive(violated));
    }

    fn record(&mut self, number: TrialNumber, result: TrialResult) {
        self.reorder.insert(number, result);
        while let Some((index, result)) = self.reorder.take() {
            let first_violation = self
                .wants
                .iter()
                .find(|want| result.violated.contains(want));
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

fn faults(document: &Document) -> Vec<Value> {
    let faults = document.get("faults").and_then(Value::as_array);
    faults.cloned().unwrap_or_default()
}
