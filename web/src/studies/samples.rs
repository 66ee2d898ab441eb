//! Answers of designs on many seeds, as far as they have come.

use netsplit_core::experiment::seeds::Answers;
use netsplit_core::experiment::sweep::Limit;
use netsplit_core::summary::Metric;

use crate::workers::pool::Task;
use crate::workers::sampler::{Done, Draft, Order, Place};

/// Answers of several designs on the seeds from 1 on.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Samples {
    designs: Vec<Draft>,
    /// Runs that nobody does yet, the next one last.
    waiting: Vec<Place>,
    /// For each design, the answer on each seed.
    answers: Vec<Vec<Option<Answers>>>,
    /// Problem of each design, if it has one.
    refusals: Vec<Option<String>>,
    /// Number of runs that have ended.
    done: usize,
    /// Reason why no more runs will come.
    broken: Option<String>,
    /// True if nobody waited for the rest.
    cancelled: bool,
    /// True if only the first seed computes every metric, and the others only [`Self::metric`].
    is_for_one_metric: bool,
    /// Id of the metric that the user has selected.
    chosen: Option<String>,
}

impl Samples {
    /// Nothing yet, of designs on the seeds from 1 on: all designs run on the first seed, then all on the second.
    pub(crate) fn new(designs: Vec<Draft>, seeds: u32) -> Self {
        let count = designs.len();
        let mut samples = Self {
            designs,
            answers: vec![vec![None; seeds as usize]; count],
            refusals: vec![None; count],
            ..Self::default()
        };
        samples.queue_missing_runs();
        samples
    }

    /// Queues every run that has no answer.
    fn queue_missing_runs(&mut self) {
        let seeds = self.answers.first().map_or(0, Vec::len) as u32;
        let designs = 0..self.designs() as u32;
        let all =
            (1..=seeds).flat_map(|seed| designs.clone().map(move |design| Place { design, seed }));
        let is_missing =
            |place: &Place| self.answers[place.design as usize][place.seed as usize - 1].is_none();
        self.waiting = all.rev().filter(is_missing).collect();
        self.done = self.all() - self.waiting.len();
    }

    /// Limits the runs after the first seed to one metric: the given one, or the default of [`Self::metric`].
    #[must_use]
    pub(crate) fn for_one_metric(self, chosen: Option<String>) -> Self {
        Self {
            is_for_one_metric: true,
            chosen,
            ..self
        }
    }

    /// Selects another metric. Runs that did not compute it, and runs in flight, are queued again.
    pub(crate) fn choose_metric(&mut self, id: &str) {
        self.chosen = Some(id.to_owned());
        for answers in self
            .answers
            .iter_mut()
            .flat_map(|seeds| seeds.iter_mut().skip(1))
        {
            answers.take_if(|answers| answers.metrics.iter().all(|metric| metric.id != id));
        }
        self.queue_missing_runs();
    }

    /// The first design's answer on the first seed, among those that have arrived. It has every metric.
    pub(crate) fn first(&self) -> Option<&Answers> {
        self.answers
            .iter()
            .find_map(|seeds| seeds.first()?.as_ref())
    }

    /// The metric that was chosen; else the first with an objective, or the first of all.
    pub(crate) fn metric(&self) -> Option<&Metric> {
        let answers = self.first()?;
        let find =
            |wanted: &dyn Fn(&Metric) -> bool| answers.metrics.iter().find(|one| wanted(one));
        let chosen = find(&|metric| Some(&metric.id) == self.chosen.as_ref());
        let judged = || find(&|metric| !Limit::on(&metric.id, answers).is_empty());
        chosen.or_else(judged).or(answers.metrics.first())
    }

    /// Number of designs.
    pub(crate) fn designs(&self) -> usize {
        self.answers.len()
    }

    /// Number of runs in all.
    fn all(&self) -> usize {
        self.answers.iter().map(Vec::len).sum()
    }

    /// Problem of a design.
    pub(crate) fn refusal(&self, design: usize) -> Option<&str> {
        self.refusals.get(design)?.as_deref()
    }

    /// The answers of a design that have come.
    pub(crate) fn of(&self, design: usize) -> impl Iterator<Item = &Answers> {
        self.answers[design].iter().flatten()
    }

    /// Number of runs that reached a limit before their end.
    pub(crate) fn truncated(&self) -> usize {
        let all = self.answers.iter().flatten().flatten();
        all.filter(|answers| answers.is_truncated()).count()
    }

    /// The answers of each design on those seeds on which all designs have answered, so that they can be compared.
    pub(crate) fn in_step(&self) -> Vec<Vec<Answers>> {
        let seeds = self.answers.first().map_or(0, Vec::len);
        let complete = |seed: &usize| self.answers.iter().all(|answers| answers[*seed].is_some());
        let complete: Vec<_> = (0..seeds).filter(complete).collect();
        let kept = |answers: &Vec<Option<Answers>>| {
            let kept = complete.iter().filter_map(|seed| answers[*seed].clone());
            kept.collect()
        };
        self.answers.iter().map(kept).collect()
    }
}

impl Task for Samples {
    fn brief(&self) -> Order {
        Order::Plan(self.designs.clone())
    }

    fn next(&mut self, _: bool) -> Option<Order> {
        let place = self.waiting.pop()?;
        let metric = (self.is_for_one_metric && place.seed > 1).then(|| self.metric());
        Some(Order::Run(
            place,
            metric.flatten().map(|metric| metric.id.clone()),
        ))
    }

    fn take(&mut self, done: Done) {
        let Done::Sample(sample) = done else {
            return;
        };
        let (design, seed) = (sample.place.design as usize, sample.place.seed as usize);
        self.done += 1;
        match sample.answers {
            Ok(answers) => self.answers[design][seed - 1] = Some(answers),
            Err(refusal) => self.refusals[design] = Some(refusal),
        }
    }

    fn fail(&mut self, why: &str) {
        self.broken = Some(why.to_owned());
    }

    fn cancel(&mut self) {
        self.cancelled |= !self.is_over();
    }

    fn is_over(&self) -> bool {
        self.cancelled || self.broken.is_some() || self.done == self.all()
    }

    fn says(&self, current: bool) -> String {
        let all = self.all();
        let runs = if all == 1 { "run" } else { "runs" };
        let ended = if self.done < all {
            format!(" after {} of {all} {runs}", self.done)
        } else {
            String::new()
        };
        match &self.broken {
            Some(why) => format!("The simulation stopped{ended}: {why}."),
            None if !current => {
                format!(
                    "The scenario has changed. These results are for the earlier design{ended}."
                )
            }
            None if self.cancelled => format!("Cancelled{ended}."),
            None if self.is_over() => format!("Finished {all} {runs}."),
            None => format!("{all} {runs} in progress."),
        }
    }

    fn runs(&self) -> (usize, usize) {
        (self.done, self.all())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workers::sampler::Sample;
    use crate::workers::sampler::Sampler;

    fn draft() -> Draft {
        Draft {
            scenario: String::new(),
            set: Vec::new(),
        }
    }

    fn news(design: u32, seed: u32, refusal: Option<&str>) -> Done {
        let answers = Answers {
            metrics: Vec::new(),
            holds: vec![(seed.to_string(), netsplit_core::summary::Holds::Yes)],
        };
        Done::Sample(Box::new(Sample {
            place: Place { design, seed },
            answers: refusal.map_or(Ok(answers), |refusal| Err(refusal.to_owned())),
        }))
    }

    #[test]
    fn designs_are_compared_on_the_seeds_that_all_have() {
        let mut samples = Samples::new(vec![draft(); 2], 3);
        for (design, seed) in [(0, 2), (1, 3), (0, 1), (1, 1)] {
            samples.take(news(design, seed, None));
        }
        let in_step = samples.in_step();
        assert_eq!(in_step[0].len(), 1);
        assert_eq!(in_step[0], in_step[1]);
        assert_eq!(in_step[0][0].holds[0].0, "1");
        assert_eq!(samples.of(0).count(), 2);
        assert!(samples.says(true).contains("in progress"));
        samples.cancel();
        assert!(samples.is_over());
        assert_eq!(samples.says(true), "Cancelled after 4 of 6 runs.");
        assert!(samples.says(false).contains("earlier design"));
    }

    /// Runs all that is queued, and returns the number of runs.
    fn complete(samples: &mut Samples) -> usize {
        let mut sampler = Sampler::default();
        sampler.obey(samples.brief());
        let mut runs = 0;
        while let Some(order) = samples.next(true) {
            samples.take(sampler.obey(order).unwrap());
            runs += 1;
        }
        assert!(samples.is_over());
        runs
    }

    #[test]
    fn a_sweep_computes_one_metric_and_repeats_runs_for_another() {
        let designs = vec![Draft {
            scenario: netsplit_core::presets::first().document().text(),
            set: vec![("rate".to_owned(), "20/s".to_owned())],
        }];
        let values = |samples: &Samples, id: &str| -> Vec<_> {
            samples.of(0).map(|answers| answers.value(id)).collect()
        };
        let mut all = Samples::new(designs.clone(), 3);
        let mut sweep = Samples::new(designs, 3).for_one_metric(Some("p50".to_owned()));
        assert_eq!((complete(&mut all), complete(&mut sweep)), (3, 3));
        assert_eq!(values(&sweep, "p50"), values(&all, "p50"));
        assert_eq!(values(&sweep, "offered")[1..], [None, None]);
        sweep.choose_metric("offered");
        assert_eq!(complete(&mut sweep), 2);
        assert_eq!(values(&sweep, "offered"), values(&all, "offered"));
    }

    #[test]
    fn a_refused_design_has_its_sentence_and_ends() {
        let mut samples = Samples::new(vec![draft()], 2);
        samples.take(news(0, 1, Some("rate: found \"fast\"")));
        samples.take(news(0, 2, Some("rate: found \"fast\"")));
        assert!(samples.is_over() && samples.of(0).next().is_none());
        assert_eq!(samples.refusal(0), Some("rate: found \"fast\""));
        samples.cancel();
        assert!(!samples.cancelled, "there was nothing left to wait for");
    }
}
