//! Collects the results of running designs on many seeds.

use netsplit_analysis::experiment::lower_bounds::is_mean_lower_bound;
use netsplit_analysis::experiment::seeds::RunResults;
use netsplit_analysis::experiment::sweep::Threshold;
use netsplit_base::summary::Metric;

use crate::workers::pool::{Jobs, Task};
use crate::workers::sampler::{DesignVariant, RunId, Sampler, SamplerRequest, SamplerResponse};

/// The results of several designs on consecutive seeds, starting at 1.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Samples {
    designs: Vec<DesignVariant>,
    /// The runs not yet assigned to a worker, in reverse order.
    queued_runs: Vec<RunId>,
    /// Results, indexed by design and then by seed.
    results: Vec<Vec<Option<RunResults>>>,
    /// The validation error of each design, if any.
    validation_errors: Vec<Option<String>>,
    /// Number of runs that have ended.
    finished_runs: usize,
    /// The worker failure that stopped the task.
    worker_error: Option<String>,
    cancelled: bool,
    /// If true, only the first seed computes every metric; later seeds compute only [`Self::selected_metric`].
    is_for_one_metric: bool,
    /// Id of the metric that the user has selected.
    selected_metric_id: Option<String>,
}

impl Samples {
    /// Queues all designs on the first seed, then on the second, and so on.
    pub(crate) fn new(designs: Vec<DesignVariant>, seeds: u32) -> Self {
        let count = designs.len();
        let mut samples = Self {
            designs,
            results: vec![vec![None; seeds as usize]; count],
            validation_errors: vec![None; count],
            ..Self::default()
        };
        samples.queue_missing_runs();
        samples
    }

    /// Queues every run that has no result yet.
    fn queue_missing_runs(&mut self) {
        let seed_count = self.results.first().map_or(0, Vec::len) as u32;
        let designs = 0..self.design_count() as u32;
        let run_ids = (1..=seed_count)
            .flat_map(|seed| designs.clone().map(move |design| RunId { design, seed }));
        let is_missing = |run_id: &RunId| {
            self.results[run_id.design as usize][run_id.seed as usize - 1].is_none()
        };
        self.queued_runs = run_ids.rev().filter(is_missing).collect();
        self.finished_runs = self.total_runs() - self.queued_runs.len();
    }

    /// Makes the runs after the first seed compute only one metric: `metric_id`, or else the default of [`Self::selected_metric`].
    #[must_use]
    pub(crate) fn for_one_metric(self, metric_id: Option<String>) -> Self {
        Self { is_for_one_metric: true, selected_metric_id: metric_id, ..self }
    }

    /// Selects another metric. Runs that did not compute it, and runs in flight, are queued again.
    pub(crate) fn choose_metric(&mut self, id: &str) {
        self.selected_metric_id = Some(id.to_owned());
        for answers in self.results.iter_mut().flat_map(|seeds| seeds.iter_mut().skip(1)) {
            answers.take_if(|answers| answers.metrics.iter().all(|metric| metric.id != id));
        }
        self.queue_missing_runs();
    }

    /// The seed 1 result of the first design that has one. This result contains every metric.
    pub(crate) fn first_result(&self) -> Option<&RunResults> {
        self.results.iter().find_map(|seeds| seeds.first()?.as_ref())
    }

    /// The selected metric. Defaults to the first metric with an SLO, or else the first metric.
    pub(crate) fn selected_metric(&self) -> Option<&Metric> {
        let answers = self.first_result()?;
        let find = |predicate: &dyn Fn(&Metric) -> bool| {
            answers.metrics.iter().find(|metric| predicate(metric))
        };
        let selected_metric = find(&|metric| Some(&metric.id) == self.selected_metric_id.as_ref());
        let first_with_slo = || find(&|metric| !Threshold::on(&metric.id, answers).is_empty());
        selected_metric.or_else(first_with_slo).or(answers.metrics.first())
    }

    /// A metric as a chart names it, which says if some of its means are lower bounds.
    pub(crate) fn charted(&self, metric: &Metric) -> Metric {
        let mut metric = metric.clone();
        if is_mean_lower_bound(&metric.id, self.results.iter().flatten().flatten()) {
            metric.name += " (at least)";
        }
        metric
    }

    pub(crate) fn design_count(&self) -> usize {
        self.results.len()
    }

    /// Total number of runs.
    fn total_runs(&self) -> usize {
        self.results.iter().map(Vec::len).sum()
    }

    /// The validation error of a design.
    pub(crate) fn validation_error(&self, design: usize) -> Option<&str> {
        self.validation_errors.get(design)?.as_deref()
    }

    /// The results received so far for a design.
    pub(crate) fn results_for(&self, design: usize) -> impl Iterator<Item = &RunResults> {
        self.results[design].iter().flatten()
    }

    /// The number of runs that a resource limit truncated.
    pub(crate) fn truncated_count(&self) -> usize {
        let results = self.results.iter().flatten().flatten();
        results.filter(|answers| answers.is_truncated()).count()
    }

    /// Each design's results on the seeds that all designs have completed.
    pub(crate) fn paired_results(&self) -> Vec<Vec<RunResults>> {
        let seed_count = self.results.first().map_or(0, Vec::len);
        let is_complete =
            |seed: &usize| self.results.iter().all(|answers| answers[*seed].is_some());
        let complete_seeds: Vec<_> = (0..seed_count).filter(is_complete).collect();
        let paired_results = |answers: &Vec<Option<RunResults>>| {
            let results = complete_seeds.iter().filter_map(|seed| answers[*seed].clone());
            results.collect()
        };
        self.results.iter().map(paired_results).collect()
    }
}

impl Jobs<Sampler> for Samples {
    fn setup_request(&self) -> Option<SamplerRequest> {
        Some(SamplerRequest::Plan(self.designs.clone()))
    }

    fn next(&mut self, _: usize) -> Option<SamplerRequest> {
        let run_id = self.queued_runs.pop()?;
        let metric = (self.is_for_one_metric && run_id.seed > 1).then(|| self.selected_metric());
        Some(SamplerRequest::Run(run_id, metric.flatten().map(|metric| metric.id.clone())))
    }

    fn take(&mut self, response: SamplerResponse) {
        let SamplerResponse::Sample(sample) = response else {
            return;
        };
        let design = sample.run_id.design as usize;
        let seed = sample.run_id.seed as usize;
        self.finished_runs += 1;
        match sample.answers {
            Ok(answers) => self.results[design][seed - 1] = Some(answers),
            Err(refusal) => self.validation_errors[design] = Some(refusal),
        }
    }

    fn fail(&mut self, reason: &str) {
        self.worker_error = Some(reason.to_owned());
    }
}

impl Task for Samples {
    fn cancel(&mut self) {
        self.cancelled |= !self.is_over();
    }

    fn is_over(&self) -> bool {
        self.cancelled || self.worker_error.is_some() || self.finished_runs == self.total_runs()
    }

    fn status(&self, is_current: bool) -> String {
        let total = self.total_runs();
        let noun = if total == 1 { "run" } else { "runs" };
        let progress = if self.finished_runs < total {
            format!(" after {} of {total} {noun}", self.finished_runs)
        } else {
            String::new()
        };
        match &self.worker_error {
            Some(why) => format!("The simulation stopped{progress}: {why}."),
            None if !is_current => {
                format!(
                    "The scenario has changed. These results are for the earlier design{progress}."
                )
            }
            None if self.cancelled => format!("Cancelled{progress}."),
            None if self.is_over() => format!("Finished {total} {noun}."),
            None => format!("{total} {noun} in progress."),
        }
    }

    fn runs(&self) -> (usize, usize) {
        (self.finished_runs, self.total_runs())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workers::sampler::Sample;

    fn variant() -> DesignVariant {
        DesignVariant {
            scenario: netsplit_scenario::scenario::scenario_text::ScenarioText::default(),
            set: Vec::new(),
        }
    }

    fn response(design: u32, seed: u32, refusal: Option<&str>) -> SamplerResponse {
        let answers = RunResults {
            warnings: Vec::new(),
            metrics: Vec::new(),
            holds: vec![(seed.to_string(), netsplit_base::summary::CheckOutcome::Yes)],
        };
        SamplerResponse::Sample(Box::new(Sample {
            run_id: RunId { design, seed },
            answers: refusal.map_or(Ok(answers), |refusal| Err(refusal.to_owned())),
        }))
    }

    #[test]
    fn designs_are_compared_on_the_seeds_that_all_have() {
        let mut samples = Samples::new(vec![variant(); 2], 3);
        for (design, seed) in [(0, 2), (1, 3), (0, 1), (1, 1)] {
            samples.take(response(design, seed, None));
        }
        let paired = samples.paired_results();
        assert_eq!(paired[0].len(), 1);
        assert_eq!(paired[0], paired[1]);
        assert_eq!(paired[0][0].holds[0].0, "1");
        assert_eq!(samples.results_for(0).count(), 2);
        assert!(samples.status(true).contains("in progress"));
        samples.cancel();
        assert!(samples.is_over());
        assert_eq!(samples.status(true), "Cancelled after 4 of 6 runs.");
        assert!(samples.status(false).contains("earlier design"));
    }

    /// Executes every queued run, and returns the number of runs.
    fn run_queued(samples: &mut Samples) -> usize {
        let mut sampler = Sampler::default();
        sampler.execute(samples.setup_request().unwrap());
        let mut runs = 0;
        while let Some(request) = samples.next(0) {
            samples.take(sampler.execute(request).unwrap());
            runs += 1;
        }
        assert!(samples.is_over());
        runs
    }

    #[test]
    fn a_sweep_computes_one_metric_and_repeats_runs_for_another() {
        let designs = vec![DesignVariant {
            scenario: (&netsplit_labs::presets::first().document()).into(),
            set: vec![("rate".to_owned(), "20/s".to_owned())],
        }];
        let values = |samples: &Samples, id: &str| -> Vec<_> {
            samples.results_for(0).map(|answers| answers.value(id)).collect()
        };
        let mut unfiltered = Samples::new(designs.clone(), 3);
        let mut sweep = Samples::new(designs, 3).for_one_metric(Some("p50".to_owned()));
        assert_eq!((run_queued(&mut unfiltered), run_queued(&mut sweep)), (3, 3));
        assert_eq!(values(&sweep, "p50"), values(&unfiltered, "p50"));
        assert_eq!(values(&sweep, "offered")[1..], [None, None]);
        sweep.choose_metric("offered");
        assert_eq!(run_queued(&mut sweep), 2);
        assert_eq!(values(&sweep, "offered"), values(&unfiltered, "offered"));
    }

    #[test]
    fn an_invalid_design_ends_with_an_error() {
        let mut samples = Samples::new(vec![variant()], 2);
        samples.take(response(0, 1, Some("rate: found \"fast\"")));
        samples.take(response(0, 2, Some("rate: found \"fast\"")));
        assert!(samples.is_over() && samples.results_for(0).next().is_none());
        assert_eq!(samples.validation_error(0), Some("rate: found \"fast\""));
        samples.cancel();
        assert!(!samples.cancelled, "there was nothing left to wait for");
    }
}
