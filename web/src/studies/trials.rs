//! Distributes an experiment's trials over samplers (workers that run simulations). The first sampler also coordinates the experiment.

use std::collections::VecDeque;
use std::mem::take;

use netsplit_analysis::experiment::TrialId;

use crate::workers::experiment::{ExperimentSpec, Report, TRIAL_BACKLOG};
use crate::workers::pool::{Jobs, Task};
use crate::workers::protocol::Packed;
use crate::workers::sampler::{Sampler, SamplerRequest, SamplerResponse};

/// Chooses an experiment's trials and collects their results.
#[derive(Debug, Default)]
pub(crate) struct Trials {
    /// The coordinator's latest progress report.
    pub report: Report,
    /// The specification, until it is sent to the coordinator.
    spec: Option<ExperimentSpec>,
    /// The trials not yet assigned to a sampler.
    queued: VecDeque<(TrialId, Packed)>,
    /// Results not yet sent to the coordinator.
    unsent_results: Vec<(TrialId, Packed)>,
    start_error: Option<String>,
    worker_error: Option<String>,
    cancelled: bool,
}

impl Trials {
    /// An experiment that has not begun.
    pub(crate) fn new(spec: ExperimentSpec) -> Self {
        let report = Report {
            stage: "No run has finished yet".to_owned(),
            steps: (0, 1),
            ..Report::default()
        };
        Self { report, spec: Some(spec), ..Self::default() }
    }

    /// Why the experiment could not begin.
    pub(crate) fn start_error(&self) -> Option<&str> {
        self.start_error.as_deref()
    }

    /// Builds the next request to the coordinator. It always asks for at least one trial, because the trial's number shows whether a new round has
    /// started.
    fn coordinator_request(&mut self) -> Option<SamplerRequest> {
        if let Some(spec) = self.spec.take() {
            return Some(SamplerRequest::Begin(Box::new(spec)));
        }
        let trial_count = TRIAL_BACKLOG.saturating_sub(self.queued.len() as u32).max(1);
        (!self.unsent_results.is_empty())
            .then(|| SamplerRequest::Advance(take(&mut self.unsent_results), trial_count))
    }

    fn receive_report(&mut self, mut report: Report) {
        // Discard queued trials from earlier rounds.
        if let Some((latest, _)) = report.trials.last() {
            self.queued.retain(|(number, _)| number.round == latest.round);
        }
        self.queued.extend(take(&mut report.trials));
        self.report = report;
    }
}

impl Jobs<Sampler> for Trials {
    fn setup_request(&self) -> Option<SamplerRequest> {
        Some(SamplerRequest::Plan(Vec::new()))
    }

    fn next(&mut self, worker: usize) -> Option<SamplerRequest> {
        if worker == 0
            && let Some(coordinator_request) = self.coordinator_request()
        {
            return Some(coordinator_request);
        }
        let (number, trial) = self.queued.pop_front()?;
        Some(SamplerRequest::Trial(number, trial))
    }

    fn take(&mut self, response: SamplerResponse) {
        match response {
            SamplerResponse::Trial(number, result) => self.unsent_results.push((number, result)),
            SamplerResponse::Progress(Ok(report)) => self.receive_report(*report),
            SamplerResponse::Progress(Err(refusal)) => self.start_error = Some(refusal),
            SamplerResponse::Sample(_) | SamplerResponse::Search(_) => {}
        }
    }

    fn fail(&mut self, reason: &str) {
        self.worker_error = Some(reason.to_owned());
    }
}

impl Task for Trials {
    fn cancel(&mut self) {
        self.cancelled |= !self.is_over();
    }

    fn is_over(&self) -> bool {
        self.cancelled
            || self.worker_error.is_some()
            || self.start_error.is_some()
            || self.report.is_over
    }

    fn status(&self, is_current: bool) -> String {
        if let Some(refusal) = &self.start_error {
            return refusal.clone();
        }
        let stage = &self.report.stage;
        match &self.worker_error {
            Some(why) => format!("The simulation stopped: {why}. {stage}."),
            None if !is_current => {
                format!(
                    "The scenario has changed. These results are for the earlier design. {stage}."
                )
            }
            None if self.cancelled => format!("Cancelled. {stage}."),
            None => format!("{stage}."),
        }
    }

    fn runs(&self) -> (usize, usize) {
        let (done, total) = self.report.steps;
        (done as usize, total as usize)
    }
}

#[cfg(test)]
mod tests {
    use netsplit_scenario::scenario::scenario_text::ScenarioText;
    use netsplit_session::session::message::LinkedDesigns;

    use super::*;
    use crate::workers::experiment::ExperimentKind;
    use crate::workers::optimization::Over;
    use crate::workers::optimization::Request;

    const SCENARIO: &str = r#"{ "v": 1, "duration": "5s",
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store" } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "20/s" } } }"#;

    fn run_search(check: &str, samplers: usize) -> Trials {
        run_experiment(SCENARIO, ExperimentKind::Failure(Some(check.to_owned())), samplers)
    }

    /// Runs an experiment on `samplers` samplers, delivering their responses in reverse order.
    fn run_experiment(scenario: &str, kind: ExperimentKind, samplers: usize) -> Trials {
        let link = LinkedDesigns {
            lab: None,
            original: ScenarioText { json: scenario.into(), is_lab: false },
            scenario: ScenarioText { json: scenario.into(), is_lab: false },
            baseline: None,
        };
        let mut trials = Trials::new(ExperimentSpec { link, seed: 1, kind });
        let mut samplers: Vec<_> = (0..samplers).map(|_| Sampler::default()).collect();
        while !trials.is_over() {
            let workers = samplers.iter_mut().enumerate();
            let responses =
                workers.filter_map(|(index, sampler)| sampler.execute(trials.next(index)?));
            let responses: Vec<_> = responses.collect();
            assert!(!responses.is_empty(), "all wait for each other");
            responses.into_iter().rev().for_each(|response| trials.take(response));
        }
        trials
    }

    #[test]
    fn a_search_result_is_independent_of_the_worker_count() {
        let [serial, parallel] =
            [1, 4].map(|samplers| run_search("availability >= 99%", samplers).report);
        assert_eq!(serial, parallel);
        assert_eq!(serial.found.unwrap().faults.len(), 1);
    }

    #[test]
    fn any_number_of_samplers_finds_the_same_cheapest_design() {
        let scenario = r#"{ "v": 1, "duration": "2s",
            "nodes": { "users": { "kind": "client" },
                "app": { "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "40ms" }] } } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "50/s" } },
            "objectives": [{ "want": "p99 <= 400ms" }] }"#;
        let over = Over { name: "nodes.app.replicas".to_owned(), values: "1..12".to_owned() };
        let kind = ExperimentKind::Cheapest(Request {
            over: vec![over],
            pass_percent: 100,
            minimize: "cost".to_owned(),
        });
        let [serial, parallel] =
            [1, 4].map(|samplers| run_experiment(scenario, kind.clone(), samplers).report);
        assert_eq!(serial, parallel);
        let outcome = serial.optimum.unwrap().outcome;
        assert_eq!(outcome.designs.len(), 12);
        assert_eq!(outcome.winner.unwrap().passed, 40);
    }

    #[test]
    fn an_objective_that_no_run_decides_is_inconclusive() {
        let report = run_search("event_p99 <= 1s", 2).report;
        assert!(report.stage.starts_with("Inconclusive: 1000 of 1000 runs"), "{}", report.stage);
        assert!(report.inconclusive[0].contains("event_p99 <= 1s is inconclusive"));
        assert!(report.space.iter().any(|line| line.contains("individual instances of db")));
    }

    #[test]
    fn an_unknown_check_is_reported() {
        assert!(run_search("nonsense", 2).status(true).contains("nonsense"));
    }
}
