//! The interface between an experiment and the caller that executes its runs.

use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_engine::recording::Level;
use netsplit_engine::simulation::Simulation;
use netsplit_scenario::scenario::Document;
use serde::{Deserialize, Serialize};

use super::Inconclusive;
use super::violated::evaluate_checks;
use netsplit_scenario::runner::plan;

/// A run that an [`Experiment`] requests, with the checks to evaluate.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Trial {
    /// The scenario.
    #[serde(with = "text")]
    pub document: Document,
    /// The random seed of the run.
    pub seed: u32,
    /// An optional change of seed during the run.
    pub other_luck: Option<Reseed>,
    /// The SLOs and verdicts (built-in checks) to evaluate.
    pub wants: Vec<String>,
}

/// Serialises a document as its text and origin.
pub(super) mod text {
    use netsplit_scenario::scenario::Document;
    use netsplit_scenario::scenario::scenario_text::ScenarioText;
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub(crate) fn serialize<S: Serializer>(
        document: &Document,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        ScenarioText::from(document).serialize(serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Document, D::Error> {
        ScenarioText::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

/// A reseeding: the run switches to another seed at an instant.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Reseed {
    /// The instant at which the new seed takes over.
    pub from: Instant,
    /// Selects the new seed. Numbering starts at 1, and each number gives a different seed.
    pub number: u32,
}

/// The id of a trial, which the caller returns with its result.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct TrialId {
    /// The round (batch of trials) that the trial belongs to.
    pub round: u32,
    /// The trial's index within its round.
    pub place: u32,
}

/// The result of a trial. A check passed only if it is not in `violated`, and no entry of `inconclusive` applies to it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TrialResult {
    /// The SLOs and verdicts (built-in checks) that failed.
    pub violated: Vec<String>,
    /// The reasons why the whole run, or individual checks, neither passed nor failed.
    pub inconclusive: Vec<Inconclusive>,
}

impl TrialResult {
    /// The outcome of the SLO or verdict (built-in check) named `want`.
    pub fn holds(&self, want: &str) -> CheckOutcome {
        let applies_to_check =
            |reason: &Inconclusive| reason.want.as_deref().is_none_or(|check| check == want);
        if self.violated.iter().any(|violated| violated == want) {
            CheckOutcome::No
        } else if self.inconclusive.iter().any(applies_to_check) {
            CheckOutcome::Undecided
        } else {
            CheckOutcome::Yes
        }
    }
}

/// A sans-IO experiment, which chooses its next runs from the results so far.
///
/// ```text
/// experiment -- next_trial --> trial -- evaluate, anywhere --> result -- record --> experiment
/// ```
///
/// The caller supplies threads and time limits. The order in which results arrive does not affect the outcome.
pub trait Experiment {
    /// The next run; `None` if the experiment is over, or must wait for the results of trials in flight.
    fn next_trial(&mut self) -> Option<(TrialId, Trial)>;

    /// Records the result of [`Trial::evaluate`], which distinguishes inconclusive checks from passed checks.
    fn record(&mut self, number: TrialId, result: TrialResult);

    /// True if no further result can change the outcome.
    fn is_over(&self) -> bool;
}

impl Trial {
    /// Runs the trial, and reports which checks failed and which are inconclusive.
    pub fn evaluate(&self) -> TrialResult {
        let plan = match plan(&self.document) {
            Ok(plan) => Arc::new(plan),
            Err(issues) => {
                return TrialResult {
                    violated: Vec::new(),
                    inconclusive: vec![Inconclusive::invalid(&issues)],
                };
            }
        };
        let seed = u64::from(self.seed);
        let mut simulation = Simulation::at_level(Arc::clone(&plan), Seed(seed), Level::Totals);
        if let Some(Reseed { from, number }) = self.other_luck {
            // Ordinary seeds have 32 bits, so this seed cannot collide with any of them.
            simulation = simulation.with_luck_from(from, Seed(u64::from(number) << 32 | seed));
        }
        evaluate_checks(&plan, &simulation.run(), &self.wants)
    }
}
