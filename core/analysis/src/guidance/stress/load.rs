//! Raises the load until the system degrades, and identifies the saturated resource.

use netsplit_base::unit::Unit;

use super::harm::Degradation;
use super::{
    ExperimentOutcome, Finding, NotTested, Weakness, classify, experiments, run_first_seed,
};
use crate::guidance::advisor::resources::{Bottleneck, bottleneck};
use crate::guidance::simulator::{Sample, Simulator};

/// The load is doubled up to this factor.
const MAX_LOAD_FACTOR: f64 = 64.0;

/// The number of bisection steps between the last passing load and the first failing load.
const BISECTION_STEPS: usize = 3;

/// A load counts as light if it is at most this fraction of the saturating load.
const LIGHT_LOAD_RATIO: f64 = 0.25;

/// A design is shedding load if its availability is below `SHEDDING_AVAILABILITY` while a resource reaches `FULL_UTILISATION`.
const SHEDDING_AVAILABILITY: f64 = 0.95;
const FULL_UTILISATION: f64 = 0.9;

/// Returns the outcome at the lowest load that degrades the system, or else at the highest load tried.
pub(super) fn find_breaking_load(
    baseline: &Sample,
    simulator: &Simulator<'_>,
) -> Option<ExperimentOutcome> {
    let search = LoadSearch { baseline, simulator };
    if let Some(outcome) = search.existing_overload() {
        return Some(outcome);
    }
    let (mut low, mut high) = (1.0, 2.0);
    let (mut outcome, mut sample) = search.run_at_load(high)?;
    while !matches!(outcome, ExperimentOutcome::Harmed(_)) {
        let is_affordable = 2.0 * sample.runs[0].events as f64 <= simulator.event_budget();
        let can_double = is_affordable && high < MAX_LOAD_FACTOR && !sample.is_truncated();
        let Some(next_result) = can_double.then(|| search.run_at_load(2.0 * high)).flatten() else {
            return Some(match outcome {
                ExperimentOutcome::Survived(..) => ExperimentOutcome::Survived(
                    format!("The load is up to {high} times higher"),
                    None,
                ),
                other => other,
            });
        };
        (low, high, (outcome, sample)) = (high, 2.0 * high, next_result);
    }
    for _ in 0..BISECTION_STEPS {
        // An assumed limit is not worth locating precisely.
        if search
            .find_bottleneck(&sample, high)
            .is_some_and(|bottleneck| bottleneck.assumed_value_path.is_some())
        {
            break;
        }
        let middle = f64::midpoint(low, high);
        match search.run_at_load(middle)? {
            worse @ (ExperimentOutcome::Harmed(_), _) => {
                (high, (outcome, sample)) = (middle, worse);
            }
            _ => low = middle,
        }
    }
    Some(match outcome {
        ExperimentOutcome::Harmed(finding) => search.explain_bottleneck(*finding, &sample, high),
        other => other,
    })
}

struct LoadSearch<'a> {
    baseline: &'a Sample,
    simulator: &'a Simulator<'a>,
}

impl LoadSearch<'_> {
    fn run_at_load(&self, factor: f64) -> Option<(ExperimentOutcome, Sample)> {
        let experiment = experiments::load_experiment(self.baseline, factor)?;
        let sample = run_first_seed(&experiment.document, self.simulator)?;
        Some((classify(experiment, self.baseline, &sample), sample))
    }

    /// Detects a design that is overloaded at its configured load, using a lightly loaded run as the baseline.
    fn existing_overload(&self) -> Option<ExperimentOutcome> {
        let run = &self.baseline.runs[0];
        // A bounded queue sheds load instead of growing.
        let sheds_load = || {
            run.metric_or_zero("availability") < SHEDDING_AVAILABILITY
                && (self.find_bottleneck(self.baseline, 1.0))
                    .is_some_and(|bottleneck| bottleneck.utilisation >= FULL_UTILISATION)
        };
        if run.measurements.whole_window.backlog.is_none() && !sheds_load() {
            return None;
        }
        let (_, light_sample) = self.run_at_load(LIGHT_LOAD_RATIO)?;
        let mut experiment = experiments::load_experiment(self.baseline, 1.0)?;
        "The present load is too high".clone_into(&mut experiment.title);
        let mut degradation = Degradation::of(experiment.comparison, &light_sample, run);
        degradation
            .evidence
            .push("The baseline of this finding is a quarter of the present load.".to_owned());
        let finding = degradation
            .is_degraded()
            .then(|| Finding::new(experiment, degradation, &light_sample, self.baseline))?;
        Some(self.explain_bottleneck(finding, self.baseline, 1.0))
    }

    fn find_bottleneck(&self, sample: &Sample, factor: f64) -> Option<Bottleneck> {
        if factor * LIGHT_LOAD_RATIO >= 1.0 {
            bottleneck(sample, self.baseline, factor)
        } else {
            bottleneck(sample, &self.run_at_load(LIGHT_LOAD_RATIO)?.1, factor / LIGHT_LOAD_RATIO)
        }
    }

    fn explain_bottleneck(
        &self,
        mut finding: Finding,
        sample: &Sample,
        factor: f64,
    ) -> ExperimentOutcome {
        finding.load = Some(factor);
        let capacity_caveat = &sample.plan.assumptions.capacity;
        let not_tested = |reason| {
            ExperimentOutcome::NotTested(NotTested {
                weakness: Weakness::Bottleneck,
                title: "The load rises".to_owned(),
                reason,
            })
        };
        let Some(bottleneck) = self.find_bottleneck(sample, factor) else {
            if let Some(reason) = capacity_caveat {
                return not_tested(reason.clone());
            }
            let hint = "The limiting resource was not identified. Open the run to look for lock contention, a rate limit or an SLO with little margin.";
            finding.evidence.push(hint.to_owned());
            return ExperimentOutcome::Harmed(Box::new(finding));
        };
        let name = &bottleneck.description;
        if let Some(path) = &bottleneck.assumed_value_path {
            return not_tested(format!(
                "The real capacity is unknown. In the model, {name} is saturated at {factor} times the load, but `{path}` was assumed, not measured. Set that value, or pass `kubectl top pods` output to `netsplit model`."
            ));
        }
        let utilisation = Unit::Share.print(bottleneck.utilisation);
        let sentence = format!("The bottleneck is {name}, at up to {utilisation} utilisation.");
        finding.evidence.insert(0, sentence);
        finding.evidence.extend(
            capacity_caveat
                .iter()
                .map(|reason| format!("Another resource may saturate earlier. {reason}")),
        );
        (finding.target, finding.resource) = (bottleneck.target, Some(bottleneck.resource));
        ExperimentOutcome::Harmed(Box::new(finding))
    }
}
