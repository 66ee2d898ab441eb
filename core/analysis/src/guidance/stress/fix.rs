//! The goal of a fix for a stress test finding: the SLOs that it breaks, and any other harm against the baseline.

use netsplit_scenario::cause::Family;

use super::Finding;
use super::harm::{ComparisonMode, Degradation};
use crate::diagnosis::diagnose;
use crate::diagnosis::failure::Failure;
use crate::diagnosis::goal::{Goal, Target};
use crate::diagnosis::reruns::{Budget, Reruns};
use crate::guidance::simulator::{Run, Sample, Simulator};
use crate::guidance::{Assessment, Rating, assess};

/// The fraction of the baseline's goodput that a fix must keep. The fault lasts only a third of the run, so a larger drop means that the fix also
/// hurts outside the fault.
const MIN_GOODPUT_RATIO: f64 = 0.55;

/// The budget of one finding, in runs. A scenario with short runs gets at least `MIN_EVENT_BUDGET` events.
const RUN_BUDGET: f64 = 30.0;
const MIN_EVENT_BUDGET: f64 = 5e5;

impl Finding {
    /// Searches for a fix for this weakness by simulating candidate changes.
    ///
    /// Returns `(fix, true)` if the fix removes the degradation except for a brief failover, or `(fix, false)` for the best partial fix, whose
    /// warning describes the remaining problem. Returns `None` if no change helped.
    pub fn fix(&self, simulator: &Simulator<'_>) -> Option<(Assessment, bool)> {
        let baseline = simulator.run_all_seeds(&self.baseline).ok()?;
        let sample = simulator.run_all_seeds(&self.document).ok()?;
        let compare = |comparison, run: &Run| Degradation::of(comparison, &baseline, run);
        // A fix that adds a replica turns the outage into a partial fault, so tolerate the loss of in-flight requests.
        let comparison = match self.comparison {
            ComparisonMode::Outage
                if compare(ComparisonMode::Fault, sample.runs.first()?).is_degraded() =>
            {
                ComparisonMode::Fault
            }
            unchanged => unchanged,
        };
        let [normal_goodput, fault_goodput] =
            [&baseline, &sample].map(|sample| sample.runs[0].metric_or_zero("goodput"));
        let min_goodput = (MIN_GOODPUT_RATIO * normal_goodput).min(0.9 * fault_goodput);
        let degradation_score = |run: &Run| {
            let degradation = compare(comparison, run);
            if run.truncated.is_some() || run.metric_or_zero("goodput") < min_goodput {
                f64::MAX
            } else {
                degradation.severity + 0.01 * degradation.inconclusive_slos.len() as f64
            }
        };
        let (mut fix, mut passes) =
            self.search([&baseline, &sample], &degradation_score, simulator)?;
        if !passes {
            let fixed_sample =
                simulator.run_all_seeds(&fix.advice.mend(&self.document).ok()?).ok()?;
            let remaining_slos = fixed_sample
                .runs
                .iter()
                .map(|run| compare(comparison, run).violated_slos)
                .find(|broken| !broken.is_empty());
            // No number of replicas avoids the election after the loss of a leader.
            let runs = &fixed_sample.runs;
            passes = runs.iter().zip(&baseline.runs).any(|(fixed, healthy)| {
                fixed.metric_or_zero("leaderless") > healthy.metric_or_zero("leaderless")
            }) && runs.iter().zip(&sample.runs).all(|(fixed, unfixed)| {
                compare(comparison, fixed).is_remnant_of(&compare(comparison, unfixed))
            });
            let remainder = if passes {
                "a failover still interrupts requests briefly"
            } else {
                "some harm remains"
            };
            let shortfall = remaining_slos.map_or_else(
                || remainder.to_owned(),
                |slos| format!("the design still does not pass {}", slos.join(", ")),
            );
            let warnings: Vec<_> = [shortfall].into_iter().chain(fix.warning).collect();
            fix.warning = Some(warnings.join("; "));
        }
        Some((fix, passes))
    }

    /// The best fix, and whether it brings `harm` to 0 on every seed.
    fn search(
        &self,
        [baseline, sample]: [&Sample; 2],
        harm: &dyn Fn(&Run) -> f64,
        simulator: &Simulator<'_>,
    ) -> Option<(Assessment, bool)> {
        let plan = &sample.plan;
        let slos: Vec<_> = (0..plan.goals.len())
            .filter(|index| self.broken.contains(&plan.goals[*index].0))
            .collect();
        let mut targets: Vec<_> =
            slos.iter().map(|index| Target::slo_as_assumed(plan, *index)).collect();
        targets.push(Target::harm(harmed_metric(&baseline.runs[0], &sample.runs[0]), harm));
        let last_fault = self.document.scenario().ok()?.faults.len().checked_sub(1);
        let injected = last_fault.filter(|_| self.comparison != ComparisonMode::Load);
        let goal = Goal {
            targets,
            triggers: Some(injected.iter().map(|index| format!("faults.{index}")).collect()),
            bottleneck: self.resource,
        };
        let events = (RUN_BUDGET * sample.runs[0].events as f64).max(MIN_EVENT_BUDGET);
        let reruns =
            Reruns::new(simulator, Budget::of(events.min(simulator.event_budget())), sample);
        let search = diagnose(&goal, sample, &reruns).search;
        let (rule, path, problem) = match slos.first().map(|index| Failure::of_slo(sample, *index))
        {
            Some(Failure { rule, path, problem, .. }) => (rule, path, problem),
            None => ("harm", String::new(), self.title.clone()),
        };
        let Some(tested) = (0..=slos.len()).find_map(|index| search.fix_of(index)) else {
            let partial = (0..=slos.len()).rev().find_map(|index| search.partial_fix_of(index))?;
            let fix = assess(
                &self.document,
                &partial.advice(&self.document, rule, &path, &problem),
                simulator,
            );
            return (fix.rating != Rating::Harmful).then_some((fix, false));
        };
        let advice = tested.candidate.advice(&self.document, rule, &path, &problem);
        let mut fix = tested.assess(&self.document, &advice, simulator);
        let passes = search.fix_of(slos.len()).is_some();
        if let Some((_, difference)) = fix.trials.first_mut()
            && passes
            && difference.better.is_empty()
        {
            difference.better.push("the harm ends".to_owned());
        }
        Some((fix, passes))
    }
}

/// The metric whose cause is that of a run's harm.
fn harmed_metric<'a>(before: &Run, after: &'a Run) -> &'a str {
    let mut ids = after.metrics.iter().map(|metric| metric.id.as_str());
    let has_doubled = |id: &str| after.metric_or_zero(id) > 2.0 * before.metric_or_zero(id);
    if after.metric_or_zero("availability") < before.metric_or_zero("availability") {
        "availability"
    } else if let Some(loss) = ids.find(|id| Family::of(id) == Family::DataLoss && has_doubled(id))
    {
        loss
    } else if has_doubled("backlog") {
        "backlog"
    } else {
        "p99"
    }
}
