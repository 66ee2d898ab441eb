//! "Find the cheapest": the page's request, and the optimizer that runs in the coordinator.

use netsplit_analysis::experiment::TrialId;
use netsplit_analysis::experiment::optimize::{DesignResult, Optimizer, Options, Outcome, Phase};
use netsplit_analysis::experiment::space::{Axis, Space};
use netsplit_base::params::{Issue, Issues};
use netsplit_labs::link::Link;
use serde::{Deserialize, Serialize};

use super::experiment::{Job, Report, Reporting};
use super::protocol::Packed;

/// A parameter to vary, as in `--over NAME=VALUES`.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Over {
    /// A control name or a parameter path.
    pub name: String,
    /// A list or range of values, as the user typed it.
    pub values: String,
}

impl Over {
    /// The argument of `--over`.
    pub fn argument(&self) -> String {
        format!("{}={}", self.name.trim(), self.values.trim())
    }

    /// Parses the name and values as the CLI parses `--over`.
    ///
    /// # Errors
    /// If the values cannot be parsed. The error names the argument.
    pub fn axis(&self) -> Result<Axis, Issue> {
        let path = self.argument();
        Axis::parse(&path).map_err(|problem| Issue::new(path, problem))
    }
}

/// The arguments of `netsplit optimize` that the page offers.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The parameters to vary.
    pub over: Vec<Over>,
    /// Percentage of runs that must pass.
    pub pass_percent: u32,
    /// The metric to minimize.
    pub minimize: String,
}

/// The result of a finished optimization.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Optimum {
    /// The optimizer's result.
    pub outcome: Outcome,
    /// The SLOs that designs had to meet.
    pub slos: Vec<String>,
    /// For each varied parameter, the label of its control, or else its path.
    pub labels: Vec<String>,
}

impl Optimum {
    /// Formats a design's settings with their labels, such as `Attempts=2`.
    pub fn label(&self, design: &DesignResult) -> String {
        let settings = self.labels.iter().zip(&design.settings);
        let settings = settings.map(|(label, (_, value))| format!("{label}={value}"));
        settings.collect::<Vec<_>>().join(", ")
    }
}

/// An optimization in progress.
pub struct Optimization {
    optimizer: Optimizer,
    design_count: u32,
    slos: Vec<String>,
    labels: Vec<String>,
}

impl Optimization {
    pub(crate) fn new(link: &Link, request: Request) -> Result<Self, Issues> {
        let axes: Result<_, _> = request.over.iter().map(Over::axis).collect();
        let space = Space::for_optimizer(axes?)?;
        let mut options = Options::default();
        options.first_seed = link.seed;
        options.pass_rate = f64::from(request.pass_percent) / 100.0;
        options.minimize = request.minimize;
        let scenario = link.document.scenario()?;
        let slos = scenario.objectives.iter();
        let label = |Axis { name, .. }: &Axis| {
            let mut controls = scenario.controls.iter();
            let control = controls.find(|control| {
                control.name == *name
                    || control.also.is_empty() && control.path.as_ref() == Some(name)
            });
            control.map_or(name, |control| &control.label).clone()
        };
        Ok(Self {
            labels: space.axes().iter().map(label).collect(),
            design_count: space.size(),
            optimizer: Optimizer::new(&link.document, space, options)?,
            slos: slos.map(|slo| slo.want.clone()).collect(),
        })
    }
}

impl Reporting for Optimization {
    fn next_job(&mut self) -> Option<(TrialId, Job)> {
        let (number, trial) = self.optimizer.next_trial()?;
        Some((number, Job::Measure(trial)))
    }

    fn accept(&mut self, number: TrialId, result: &Packed) {
        if let Some(measurement) = result.unpack() {
            self.optimizer.record(number, measurement);
        }
    }

    fn report(&self) -> Report {
        let runs = self.optimizer.runs();
        let is_over = self.optimizer.is_over();
        let stage = match self.optimizer.phase() {
            _ if is_over => format!("Finished. Designs: {}, runs: {runs}", self.design_count),
            Phase::Screening => {
                "Screening the cheapest designs, using the same random seeds for each design"
                    .to_owned()
            }
            Phase::Confirmation => "Confirming the best design on fresh seeds".to_owned(),
            _ => format!("Running each design once ({} in all)", self.design_count),
        };
        let optimum = || Optimum {
            outcome: self.optimizer.outcome(),
            slos: self.slos.clone(),
            labels: self.labels.clone(),
        };
        Report {
            stage,
            steps: (runs, self.optimizer.expected_runs()),
            is_over,
            optimum: is_over.then(optimum),
            ..Report::default()
        }
    }
}
