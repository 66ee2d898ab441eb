//! The format of validation files: published results, and the scenarios that reproduce them.

use std::collections::BTreeMap;

use netsplit_base::params::{Field, Issue, Issues, Path, declare};
use netsplit_engine::plan::RunLimits;
use netsplit_labs::link::Link;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use serde_json::Value;

use super::{Measure, Quantity, Row, Statistic, Tolerance};
use netsplit_scenario::runner;

declare! {
    /// A group of reference results and the scenarios that reproduce them.
    pub struct Topic {
        /// Title.
        title: String;
        /// An introduction to the results.
        about: String = String::new();
        /// The scenarios, keyed by the name that references use.
        scenarios: BTreeMap<String, Value>;
        /// The reference results.
        references: Vec<Reference>;
    }
}

declare! {
    /// A published model or experiment: a scenario to run several times, and the expected results.
    pub struct Reference {
        /// The model with its parameters.
        name: String;
        /// The paper and section, or a description of the closed-form solution.
        source: String;
        /// The name of the scenario to run.
        scenario: String;
        /// Values to set in the scenario, by path.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// A parameter to vary across runs.
        sweep: Option<Sweep> = None;
        /// The number of runs; seeds start at 1.
        runs: u32 = 10, in 1.0..=10_000.0;
        /// Measurements and their expected values.
        figures: Vec<Figure>;
    }
}

declare! {
    /// A parameter sweep: the range is split into equal intervals, and each run uses the midpoint of one interval.
    pub struct Sweep {
        /// Path of the value, which must be a number with or without a unit.
        path: String;
        /// Beginning of the range.
        from: Value;
        /// End of the range.
        to: Value;
    }
}

declare! {
    /// Measurements and their expected values.
    pub struct Figure {
        /// Name.
        name: String;
        /// The quantity to measure in each run.
        measure: Measure;
        /// The statistic that aggregates the runs.
        statistic: Statistic = Statistic::Mean;
        /// The value that the source reports.
        expected: Quantity;
        /// The allowed deviation from the expected value.
        tolerance: Tolerance = Tolerance::Errors(4.0);
    }
}

impl Topic {
    /// Parses a validation topic (a group of reference results and their scenarios) from JSON.
    ///
    /// # Errors
    /// Every validation error, with its path.
    pub fn parse(text: &str) -> Result<Self, Issues> {
        let value = serde_json::from_str(text)
            .map_err(|error| Issue::whole(format!("invalid JSON: {error}")))?;
        let mut issues = Issues::default();
        let topic = Self::read(&value, &Path::root(), &mut issues);
        topic.filter(|_| issues.is_empty()).ok_or(issues)
    }

    /// The scenario that reproduces `reference` (a published result) in run number `run`, starting at 1.
    ///
    /// # Errors
    /// If the reference names an unknown scenario, or has an invalid setting.
    pub fn document(&self, reference: &Reference, run: u32) -> Result<Document, Issues> {
        let Some(scenario) = self.scenarios.get(&reference.scenario) else {
            let names: Vec<_> = self.scenarios.keys().map(String::as_str).collect();
            let found = netsplit_base::params::shorten(&reference.scenario);
            let known_names = netsplit_base::params::join_names(names);
            let problem = format!("expected one of {known_names}, found \"{found}\"");
            return Err(reference.issue("scenario", &problem).into());
        };
        let mut document = Document::from_value(scenario.clone())?;
        document.set("title", Value::from(reference.name.as_str()))?;
        document.set("story.claim", Value::from(reference.description()))?;
        document.set("story.source", Value::from(reference.source.as_str()))?;
        for (path, value) in &reference.set {
            document.set(path, value.clone())?;
        }
        if let Some(sweep) = &reference.sweep {
            let value = reference.sweep_value(sweep, &document, run)?;
            document.set(&sweep.path, value)?;
        }
        Ok(document)
    }

    /// Simulates one run, and returns one measured value for each of the reference's expected values (`figures`).
    ///
    /// # Errors
    /// If the scenario is refused, or lacks a measurement.
    pub fn sample(&self, reference: &Reference, run: u32) -> Result<Vec<f64>, Issues> {
        self.sample_within(reference, run, RunLimits::default())
    }

    /// Like [`Self::sample`], with the given run limits.
    ///
    /// # Errors
    /// If the scenario is refused, or lacks a measurement.
    pub fn sample_within(
        &self,
        reference: &Reference,
        run: u32,
        limits: RunLimits,
    ) -> Result<Vec<f64>, Issues> {
        let document = self.document(reference, run)?.with_limits(limits);
        let finished_run = runner::run(&document, run)?;
        if let Some(problem) = &finished_run.summary.truncated {
            return Err(reference.issue("scenario", problem).into());
        }
        let figures = reference.figures.iter();
        Ok(figures
            .map(|figure| reference.measure_figure(figure, &finished_run))
            .collect::<Result<_, _>>()?)
    }

    /// A relative playground link to the first run of a reference.
    ///
    /// # Errors
    /// If the reference names an unknown scenario, or has an invalid setting.
    pub fn link(&self, reference: &Reference) -> Result<String, Issues> {
        Ok(Link::to(self.document(reference, 1)?).address())
    }
}

impl Reference {
    /// Compares each measured quantity with its expected value. `samples` has one entry per run, with one value per quantity.
    ///
    /// # Panics
    /// If `samples` is empty, or a run does not have one sample per figure.
    pub fn rows(&self, samples: &[Vec<f64>]) -> Vec<Row> {
        let row = |(index, figure): (usize, &Figure)| {
            let samples: Vec<_> = samples.iter().map(|run| run[index]).collect();
            Row::new(self, figure, &samples)
        };
        self.figures.iter().enumerate().map(row).collect()
    }

    /// The display title of a measured quantity: `<reference name>: <figure name>`.
    pub fn title(&self, figure: &Figure) -> String {
        format!("{}: {}", self.name, figure.name)
    }

    fn measure_figure(&self, figure: &Figure, run: &Run) -> Result<f64, Issue> {
        let result = figure.measure.read(run);
        result.map_err(|problem| self.issue(&figure.name, &problem))
    }

    /// A sentence with the expected results, shown when a run is opened in the playground.
    fn description(&self) -> String {
        let figures = self.figures.iter();
        let figures = figures.map(|figure| format!("{} {}", figure.name, figure.expected));
        let figures: Vec<_> = figures.collect();
        format!(
            "This run is one of {} runs that validate the simulator against a published result or a formula. The expected results across those runs are: {}.",
            self.runs,
            figures.join(", ")
        )
    }

    fn sweep_value(&self, sweep: &Sweep, document: &Document, run: u32) -> Result<Value, Issues> {
        let parts: Vec<_> = sweep.path.split('.').collect();
        let kind = document.scenario()?.find(&parts).map(|param| param.kind);
        let value = kind.and_then(|kind| {
            let (from, to) = (kind.magnitude(&sweep.from)?, kind.magnitude(&sweep.to)?);
            let fraction = (f64::from(run) - 0.5) / f64::from(self.runs);
            Some(kind.value(from + (to - from) * fraction))
        });
        let problem = "cannot sweep this parameter: the path must name a numeric parameter, and `from` and `to` must use its unit";
        Ok(value.ok_or_else(|| self.issue("sweep", problem))?)
    }

    fn issue(&self, part: &str, problem: &str) -> Issue {
        Issue::new(format!("{}: {part}", self.name), problem)
    }
}
