//! The failure that a search found, and its report.

use netsplit_base::params::{Issue, Issues};
use netsplit_base::sort;
use netsplit_base::summary::Summary;
use netsplit_engine::plan::Slo;
use netsplit_labs::link::Link;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{Fault, Scenario};
use serde::Serialize;

use super::{document_faults, with_faults};
use netsplit_scenario::runner::{catalogue, objective, summarise};

/// A counterexample: a failing scenario, shrunk as far as the search could.
#[derive(Clone, PartialEq, Debug)]
pub struct Counterexample {
    /// The SLO or verdict (built-in check) that failed.
    pub want: String,
    /// The failing scenario and its seed, as a shareable link.
    pub link: Link,
    /// The number of faults at the start of the fault list that come from the original lab and are exempt from shrinking.
    pub spared: usize,
    /// The number of faults before shrinking, excluding those counted in `spared`.
    pub faults_at_first: usize,
    /// The number of runs spent on shrinking.
    pub runs: u32,
}

/// A human-readable report of a [`Counterexample`].
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct CounterexampleReport {
    /// The SLO or verdict (built-in check) that failed.
    pub violated: String,
    /// The result of the failed check, as a sentence.
    pub says: String,
    /// A description of the specific violation that the check found; `None` if there is none or `says` already includes it.
    pub evidence: Option<String>,
    /// The check's result in a control run with the same seed but without `faults`; `None` if `faults` is empty.
    pub without: Option<String>,
    /// The simulated time of the violation, or else the midpoint of the first fault, in seconds.
    pub at: f64,
    /// The faults needed to reproduce the failure, one sentence each.
    pub faults: Vec<String>,
    /// Seed of the run.
    pub seed: u32,
    /// Playground link that opens the failing run at the time of the violation.
    pub link: String,
}

impl Counterexample {
    /// Runs the failing scenario again, and builds its report.
    ///
    /// # Errors
    /// If the scenario is invalid, which never happens for the result of a search.
    pub fn tell(&self) -> Result<CounterexampleReport, Issues> {
        let scenario = self.link.document.scenario()?;
        let summary = summarise(&self.link.document, self.link.seed)?;
        let verdict = summary.verdict(&self.want);
        let evidence = verdict.and_then(|verdict| verdict.evidence.as_ref());
        let at = evidence
            .map_or_else(|| self.first_fault_midpoint(&summary, &scenario), |evidence| evidence.at);
        // Round up to a whole millisecond, so that the link opens just after the violation.
        let at = (at * 1e3).ceil() / 1e3;
        let says = self.describe_result(&summary)?;
        let evidence = evidence.map(|evidence| evidence.says.clone());
        let evidence_parameter =
            evidence.is_some().then(|| ("proof".to_owned(), self.want.clone()));
        let link = Link {
            at: Some(at),
            view: evidence_parameter.into_iter().collect(),
            ..self.link.clone()
        };
        Ok(CounterexampleReport {
            violated: self.want.clone(),
            evidence: evidence.filter(|evidence| !says.contains(evidence)),
            says,
            without: self.result_without_faults()?,
            at,
            faults: self.faults(),
            seed: self.link.seed,
            link: link.address(),
        })
    }

    fn describe_result(&self, summary: &Summary) -> Result<String, Issues> {
        let goal = Slo::parse(&self.want, &catalogue()).map_err(Issue::whole)?;
        Ok(objective(&self.want, &goal, &summary.metrics, &summary.verdicts).says)
    }

    /// Reruns the check without the faults that reproduce the failure. The result shows whether the check was already close to failing.
    fn result_without_faults(&self) -> Result<Option<String>, Issues> {
        let faults = document_faults(&self.link.document);
        if faults.len() <= self.spared {
            return Ok(None);
        }
        let mut document = with_faults(&self.link.document, &faults[..self.spared]);
        crate::experiment::drop_dangling_items(&mut document);
        let summary = summarise(&document, self.link.seed)?;
        self.describe_result(&summary).map(Some)
    }

    /// The midpoint of the first fault needed to reproduce the failure. A failed SLO has no timestamp of its own, so the report uses this time.
    fn first_fault_midpoint(&self, summary: &Summary, scenario: &Scenario) -> f64 {
        let spans = summary.faults.iter();
        let added_faults = spans.filter(|span| span.origin as usize >= self.spared);
        let earliest_fault = added_faults.min_by(|left, right| left.from.total_cmp(&right.from));
        earliest_fault
            .map_or_else(|| scenario.first_moment(), |span| f64::midpoint(span.from, span.to))
    }

    /// The simulated time, in seconds, halfway through the earliest fault needed to reproduce the failure; `None` if there is no such fault.
    /// For a fault without a duration, its start time.
    pub fn moment(&self) -> Option<f64> {
        let scenario = self.link.document.scenario().ok()?;
        let faults = self.needed_faults(&scenario);
        let earliest_fault = faults.min_by_key(|fault| fault.at())?;
        let duration = earliest_fault.lasts().unwrap_or_default();
        Some(earliest_fault.at().as_secs() + duration.as_secs() / 2.0)
    }

    /// The faults needed to reproduce the failure, one sentence each, in order of start time.
    pub fn faults(&self) -> Vec<String> {
        // The scenario has already run, so it parses.
        let scenario = self.link.document.scenario();
        let scenario = scenario.as_deref().ok().into_iter();
        let added_faults = scenario.flat_map(|scenario| self.needed_faults(scenario));
        let mut added_faults: Vec<_> = added_faults.collect();
        sort::by_key(&mut added_faults, |fault| fault.at());
        added_faults.into_iter().map(Fault::sentence).collect()
    }

    fn needed_faults<'a>(&self, scenario: &'a Scenario) -> impl Iterator<Item = &'a Fault> {
        let faults = scenario.faults.iter().enumerate();
        let faults = faults.filter(|(index, _)| PartSlider::at(scenario, *index).is_none());
        faults.map(|(_, fault)| fault).skip(self.spared)
    }
}
