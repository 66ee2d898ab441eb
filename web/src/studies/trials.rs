//! An experiment whose trials are run by samplers. The first of them also conducts it.

use std::collections::VecDeque;
use std::mem::take;

use netsplit_core::experiment::TrialNumber;

use crate::workers::experiment::{AHEAD, Brief, Report};
use crate::workers::pool::Task;
use crate::workers::protocol::Packed;
use crate::workers::sampler::{Done, Order};

/// An experiment in progress.
#[derive(Debug, Default)]
pub(crate) struct Trials {
    /// The last report of its conductor.
    pub report: Report,
    /// The experiment, until the conductor has got it.
    brief: Option<Brief>,
    /// Trials that nobody runs yet.
    waiting: VecDeque<(TrialNumber, Packed)>,
    /// Answers that the conductor has not got yet.
    answers: Vec<(TrialNumber, Packed)>,
    refusal: Option<String>,
    broken: Option<String>,
    cancelled: bool,
}

impl Trials {
    /// An experiment that has not begun.
    pub(crate) fn new(brief: Brief) -> Self {
        let report = Report {
            stage: "No run has finished yet".to_owned(),
            steps: (0, 1),
            ..Report::default()
        };
        Self {
            report,
            brief: Some(brief),
            ..Self::default()
        }
    }

    /// Why the experiment could not begin.
    pub(crate) fn refusal(&self) -> Option<&str> {
        self.refusal.as_deref()
    }

    /// News for the conductor. At least one trial is asked for, because it tells of a new round.
    fn news(&mut self) -> Option<Order> {
        if let Some(brief) = self.brief.take() {
            return Some(Order::Begin(Box::new(brief)));
        }
        let wanted = AHEAD.saturating_sub(self.waiting.len() as u32).max(1);
        (!self.answers.is_empty()).then(|| Order::Conduct(take(&mut self.answers), wanted))
    }

    fn hear(&mut self, mut report: Report) {
        // Trials of an earlier round no longer count.
        if let Some((latest, _)) = report.trials.last() {
            self.waiting
                .retain(|(number, _)| number.round == latest.round);
        }
        self.waiting.extend(take(&mut report.trials));
        self.report = report;
    }
}

impl Task for Trials {
    fn brief(&self) -> Order {
        Order::Plan(Vec::new())
    }

    fn next(&mut self, is_first: bool) -> Option<Order> {
        if is_first && let Some(news) = self.news() {
            return Some(news);
        }
        let (number, trial) = self.waiting.pop_front()?;
        Some(Order::Try(number, trial))
    }

    fn take(&mut self, done: Done) {
        match done {
            Done::Tried(number, result) => self.answers.push((number, result)),
            Done::Conducted(Ok(report)) => self.hear(*report),
            Done::Conducted(Err(refusal)) => self.refusal = Some(refusal),
            Done::Sample(_) => {}
        }
    }

    fn fail(&mut self, why: &str) {
        self.broken = Some(why.to_owned());
    }

    fn cancel(&mut self) {
        self.cancelled |= !self.is_over();
    }

    fn is_over(&self) -> bool {
        self.cancelled || self.broken.is_some() || self.refusal.is_some() || self.report.is_over
    }

    fn says(&self, current: bool) -> String {
        if let Some(refusal) = &self.refusal {
            return refusal.clone();
        }
        let stage = &self.report.stage;
        match &self.broken {
            Some(why) => format!("The simulation stopped: {why}. {stage}."),
            None if !current => {
                format!(
                    "The scenario has changed. These results are for the earlier design. {stage}."
                )
            }
            None if self.cancelled => format!("Cancelled. {stage}."),
            None => format!("{stage}."),
        }
    }

    fn runs(&self) -> (usize, usize) {
        let (done, all) = self.report.steps;
        (done as usize, all as usize)
    }
}

#[cfg(test)]
mod tests {
    use netsplit_core::session::WantedLink;

    use super::*;
    use crate::workers::experiment::Aim;
    use crate::workers::optimization::Over;
    use crate::workers::optimization::Request;
    use crate::workers::sampler::Sampler;

    const SCENARIO: &str = r#"{ "v": 1, "duration": "5s",
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store" } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "20/s" } } }"#;

    fn searched(want: &str, samplers: usize) -> Trials {
        conducted(SCENARIO, Aim::Failure(Some(want.to_owned())), samplers)
    }

    /// An experiment by so many samplers, of which the last ones answer first.
    fn conducted(scenario: &str, aim: Aim, samplers: usize) -> Trials {
        let link = WantedLink {
            lab: None,
            original: scenario.to_owned(),
            scenario: scenario.to_owned(),
            baseline: None,
        };
        let mut trials = Trials::new(Brief { link, seed: 1, aim });
        let mut samplers: Vec<_> = (0..samplers).map(|_| Sampler::default()).collect();
        while !trials.is_over() {
            let all = samplers.iter_mut().enumerate();
            let done = all.filter_map(|(place, sampler)| sampler.obey(trials.next(place == 0)?));
            let done: Vec<_> = done.collect();
            assert!(!done.is_empty(), "all wait for each other");
            done.into_iter().rev().for_each(|done| trials.take(done));
        }
        trials
    }

    #[test]
    fn any_number_of_samplers_finds_the_same() {
        let [one, four] = [1, 4].map(|samplers| searched("availability >= 99%", samplers).report);
        assert_eq!(one, four);
        assert_eq!(one.found.unwrap().faults.len(), 1);
    }

    #[test]
    fn any_number_of_samplers_finds_the_same_cheapest_design() {
        let scenario = r#"{ "v": 1, "duration": "2s",
            "nodes": { "users": { "kind": "client" },
                "app": { "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "40ms" }] } } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "50/s" } },
            "objectives": [{ "want": "p99 <= 400ms" }] }"#;
        let over = Over {
            name: "nodes.app.replicas".to_owned(),
            values: "1..12".to_owned(),
        };
        let aim = Aim::Cheapest(Request {
            over: vec![over],
            pass_percent: 100,
            minimize: "cost".to_owned(),
        });
        let [one, four] = [1, 4].map(|samplers| conducted(scenario, aim.clone(), samplers).report);
        assert_eq!(one, four);
        let outcome = one.optimum.unwrap().outcome;
        assert_eq!(outcome.designs.len(), 12);
        assert_eq!(outcome.winner.unwrap().passed, 40);
    }

    #[test]
    fn an_objective_that_no_run_decides_is_inconclusive() {
        let report = searched("event_p99 <= 1s", 2).report;
        assert!(
            report.stage.starts_with("Inconclusive: 1000 of 1000 runs"),
            "{}",
            report.stage
        );
        assert!(report.inconclusive[0].contains("event_p99 <= 1s is inconclusive"));
        assert!(
            report
                .space
                .iter()
                .any(|line| line.contains("individual instances of db"))
        );
    }

    #[test]
    fn an_aim_that_does_not_exist_is_refused_in_a_sentence() {
        assert!(searched("nonsense", 2).says(true).contains("nonsense"));
    }
}
