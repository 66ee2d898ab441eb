//! Measures a fix on paired seeds: first on the scenario as written, then with a fault that exposes the mistake.
//!
//! [`crate::judge`] decides which differences are significant.

use netsplit_base::params::Issues;
use netsplit_engine::plan::Plan;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::Quantity;
use netsplit_scenario::{runner, sentence};
use serde::{Deserialize, Serialize};

use super::advisor::Advice;
use super::regressions::MeasuredEffect;
use crate::weak_points::{incident_of, without_incidents};

/// A design before and after a fix, optionally with the same fault added to both.
#[derive(Clone, Debug)]
pub struct FixTrial {
    fault_description: Option<String>,
    /// The scenario before the fix (index 0) and after it (index 1).
    pub scenarios: [Document; 2],
}

/// The metrics that a fix improves or worsens, from simulating the scenario with and without the fix.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Difference {
    /// A description of the extra fault injected for this comparison; `None` if no fault was added.
    pub condition: Option<String>,
    /// Number of seeds on which the scenario was simulated with and without the fix.
    pub seeds: u32,
    /// A description of each metric that the fix improves, such as `p99 latency 41 ms instead of 2.1 s`.
    pub better: Vec<String>,
    /// A description of each metric that the fix worsens.
    pub worse: Vec<String>,
}

/// The number of seeds, at most 10, on which a fix can be measured within a budget of `events`. Each seed needs up to four runs.
pub fn affordable_seeds(plan: &Plan, events: f64) -> u32 {
    const MAX_SEEDS: f64 = 10.0;
    (events / 4.0 / plan.expected.events.max(1.0)).min(MAX_SEEDS) as u32
}

impl FixTrial {
    fn new(scenarios: [Document; 2]) -> Result<Self, Issues> {
        for scenario in &scenarios {
            runner::plan(scenario)?;
        }
        Ok(Self { fault_description: None, scenarios })
    }

    /// Creates a trial of the scenario without and with the advised fix.
    pub(super) fn for_advice(document: &Document, advice: &Advice) -> Result<Self, Issues> {
        Self::new([document.clone(), advice.mend(document)?])
    }

    /// This trial under the incident of the table of weak points that exposes the mistake; `None` if there is none.
    pub(super) fn with_fault(&self, advice: &Advice) -> Option<Self> {
        let key = advice.exposing_cell.as_ref()?;
        let [before, after] = self.scenarios.each_ref().map(|it| without_incidents(it).ok());
        let designs = [before?, after?];
        // The incident also outlasts a timer that the fix adds.
        let incidents = designs.iter().filter_map(|design| incident_of(design, key));
        let timing = incidents.map(|it| it.timing).max_by_key(|timing| timing.length)?;
        let mut incident = incident_of(&designs[0], key)?;
        incident.timing = timing;
        let mut trial = Self::new(designs.map(|design| incident.scenario(&design))).ok()?;
        let length = Quantity::exact(incident.timing.length);
        trial.fault_description = Some(sentence![incident.condition(), "for", length].clause());
        Some(trial)
    }

    /// Describes an effect that was measured in this trial.
    pub(super) fn describe_effect(&self, effect: &MeasuredEffect, seeds: u32) -> Difference {
        Difference {
            condition: self.fault_description.clone(),
            seeds,
            better: effect.improvements.clone(),
            worse: effect.all_regressions.clone(),
        }
    }
}

impl std::fmt::Display for Difference {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.condition {
            Some(condition) => write!(formatter, "If {condition}: ")?,
            None => write!(formatter, "As configured: ")?,
        }
        let better = self.better.join(", ");
        let worse = self.worse.join(", ");
        match (better.as_str(), worse.as_str()) {
            ("", "") => match self.seeds {
                1 => write!(formatter, "no difference found on this seed"),
                seeds => write!(formatter, "no difference found on these {seeds} seeds"),
            },
            (better, "") => write!(formatter, "{better}"),
            ("", worse) => write!(formatter, "no improvement; worse: {worse}"),
            (better, worse) => write!(formatter, "{better}; trade-off: {worse}"),
        }
    }
}
