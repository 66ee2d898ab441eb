//! The sampler: a worker that runs the designs and trials of studies and the jobs of searches, and returns only their results.
//! It runs in the tools binary; the page uses only the message types.

use netsplit_analysis::experiment::TrialId;
use netsplit_analysis::experiment::seeds::{Design, RunResults};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use super::experiment::{Coordinator, ExperimentSpec, Job, Report, TRIAL_BACKLOG};
use super::protocol::{Packed, pack};
use super::search::{SearchRequest, SearchResponse, SearchWorker};
use super::server;

/// A scenario with settings that override some of its values.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DesignVariant {
    /// The scenario.
    pub scenario: ScenarioText,
    /// The overrides, as (name, value text) pairs.
    pub set: Vec<(String, String)>,
}

/// A message to a sampler.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum SamplerRequest {
    /// The designs that later requests refer to.
    Plan(Vec<DesignVariant>),
    /// Runs one design. With a metric id, computes only that metric and those of the SLOs.
    Run(RunId, Option<String>),
    /// A trial of an experiment.
    Trial(TrialId, Packed),
    /// Makes this sampler the coordinator of an experiment.
    Begin(Box<ExperimentSpec>),
    /// Trial results for the coordinator, and the number of new trials requested.
    Advance(Vec<(TrialId, Packed)>, u32),
    /// A step of a search for a fix.
    Search(SearchRequest),
}

/// A message from a sampler.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum SamplerResponse {
    /// The result of running a design.
    Sample(Box<Sample>),
    /// The result of a trial.
    Trial(TrialId, Packed),
    /// The experiment's progress, or the error that prevented it from starting.
    Progress(Result<Box<Report>, String>),
    /// A step of a search for a fix.
    Search(SearchResponse),
}

/// Identifies a run by design and seed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct RunId {
    /// Index of the design.
    pub design: u32,
    /// Seed of the run.
    pub seed: u32,
}

/// The outcome of a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Sample {
    /// The run.
    pub run_id: RunId,
    /// The results, or the design's validation error.
    pub answers: Result<RunResults, String>,
}

/// The entry point of the worker.
pub fn start_sampler() {
    let mut sampler = Sampler::default();
    server::serve(move |request| sampler.execute(request));
}

/// The state that a sampler keeps between requests.
#[derive(Default)]
pub struct Sampler {
    designs: Vec<Result<Design, String>>,
    coordinator: Option<Coordinator>,
    search: SearchWorker,
}

impl Sampler {
    /// Executes a request; `None` if it has no response.
    pub fn execute(&mut self, request: SamplerRequest) -> Option<SamplerResponse> {
        Some(match request {
            SamplerRequest::Plan(variants) => {
                self.designs = variants.iter().map(plan_design).collect();
                return None;
            }
            SamplerRequest::Run(run_id, metric) => SamplerResponse::Sample(Box::new(run_sample(
                &self.designs,
                run_id,
                metric.as_deref(),
            ))),
            SamplerRequest::Trial(number, trial) => {
                SamplerResponse::Trial(number, trial.unpack::<Job>()?.run())
            }
            SamplerRequest::Begin(spec) => SamplerResponse::Progress(self.start_experiment(&spec)),
            SamplerRequest::Advance(answers, wanted) => {
                SamplerResponse::Progress(Ok(self.coordinator.as_mut()?.advance(answers, wanted)))
            }
            SamplerRequest::Search(request) => {
                SamplerResponse::Search(self.search.execute(request, post_progress)?)
            }
        })
    }

    fn start_experiment(&mut self, spec: &ExperimentSpec) -> Result<Box<Report>, String> {
        let coordinator = Coordinator::new(spec).map_err(|issues| issues.to_string())?;
        Ok(self.coordinator.insert(coordinator).advance(Vec::new(), TRIAL_BACKLOG))
    }
}

fn post_progress(response: SearchResponse) {
    server::post("progress", &pack(&SamplerResponse::Search(response)), &js_sys::Array::new());
}

fn plan_design(variant: &DesignVariant) -> Result<Design, String> {
    let design = variant.scenario.parse();
    let design = design.and_then(|document| Design::with(&document, &variant.set));
    design.map_err(|issues| issues.to_string())
}

fn run_sample(designs: &[Result<Design, String>], run_id: RunId, metric: Option<&str>) -> Sample {
    let answers = match designs.get(run_id.design as usize) {
        Some(Ok(design)) => Ok(match metric {
            Some(id) => design.run_for(run_id.seed, &[id]),
            None => design.run(run_id.seed),
        }),
        Some(Err(refusal)) => Err(refusal.clone()),
        None => Err("the worker did not receive this design".to_owned()),
    };
    Sample { run_id, answers }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_returns_results_or_an_error() {
        let variant = |value: &str| DesignVariant {
            scenario: (&netsplit_labs::presets::first().document()).into(),
            set: vec![("rate".to_owned(), value.to_owned())],
        };
        let designs: Vec<_> = [variant("200/s"), variant("fast")].iter().map(plan_design).collect();
        let result_of = |design| run_sample(&designs, RunId { design, seed: 1 }, None).answers;
        assert!(result_of(0).unwrap().value("offered").is_some_and(|rate| rate > 150.0));
        assert!(result_of(1).unwrap_err().contains("fast"));
    }
}
