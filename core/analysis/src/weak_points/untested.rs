//! The reasons why the run of an incident proves nothing.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_scenario::scenario::{Document, Provenance};
use serde::{Deserialize, Serialize};

use super::incident::{FailureMode, Incident, Part};
use crate::guidance::advisor::UNTRACED_CONSUMERS;

/// Why a cell has no result.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Untested {
    /// The part cannot fail in this way.
    Impossible,
    /// The part has no traffic during the incident.
    Idle,
    /// No request succeeds even without the incident.
    AlreadyDown,
    /// The run reached a limit.
    Truncated,
    /// An SLO that the calm run decides is inconclusive.
    InconclusiveSlo,
    /// The importer made the node up.
    Placeholder,
    /// The importer guessed the node's work.
    AssumedWork,
    /// The importer saw no path for a cache's misses.
    AssumedMissPath,
    /// The importer guessed a capacity or a role.
    AssumedModel,
}

impl Untested {
    /// The reason in a few words.
    pub fn words(self) -> &'static str {
        match self {
            Self::Impossible => "cannot happen",
            Self::Idle => "not tested: no traffic",
            Self::AlreadyDown => "not tested: already down",
            Self::Truncated => "not tested: truncated",
            Self::InconclusiveSlo => "not tested: inconclusive",
            Self::Placeholder | Self::AssumedWork | Self::AssumedMissPath | Self::AssumedModel => {
                "not tested: assumed"
            }
        }
    }

    /// The reason, and what would settle it.
    pub fn advice(self) -> &'static str {
        match self {
            Self::Impossible => "This kind of part cannot fail in this way.",
            Self::Idle => {
                "No simulated request reaches the part during the failure. Add the calls to it, or raise the duration if they are rare."
            }
            Self::AlreadyDown => "No request succeeds even without a failure.",
            Self::Truncated => {
                "The run was truncated. Shorten the duration or lower the request rate."
            }
            Self::InconclusiveSlo => "An SLO is inconclusive in this run. Open the run to see why.",
            Self::Placeholder => {
                "The traces show no consumer, so this node is a placeholder. Import the consumers' traces."
            }
            Self::AssumedWork => "The service time is assumed. Import traces to measure it.",
            Self::AssumedMissPath => {
                "The model sends no misses of a failed cache to the database. Use a `cached` step to test this."
            }
            Self::AssumedModel => {
                "The result depends on an assumed capacity or role. Supply the real values."
            }
        }
    }

    /// True if the run may have done any harm. For the other reasons it showed none, but does not prove much.
    pub(super) fn hides_harm(self) -> bool {
        matches!(self, Self::Impossible | Self::AlreadyDown | Self::Truncated)
    }

    /// The reason not to run an incident at all.
    pub(super) fn before_run(
        incident: &Incident,
        design: &Document,
        calm: &Summary,
    ) -> Option<Self> {
        let mut routes = calm.topology.routes.iter().zip(&calm.routes);
        let has_traffic = routes.any(|(route, totals)| {
            (totals.attempts > 0 || totals.messages > Some(0))
                && [route.from, route.to].iter().any(|end| incident.nodes.contains(&(*end as u16)))
        });
        let Part::Node(key) = &incident.key.part else {
            return (!has_traffic).then_some(Self::Idle);
        };
        let is_guessed = provenance(design, key) == Some(Provenance::Assumed)
            && design.is_assumed(&format!("nodes.{key}.handlers"));
        if !has_traffic {
            Some(Self::Idle)
        } else if is_guessed && key == UNTRACED_CONSUMERS {
            Some(Self::Placeholder)
        } else {
            (is_guessed && incident.key.failure == FailureMode::Slow).then_some(Self::AssumedWork)
        }
    }

    /// The reason not to trust a run without harm.
    pub(super) fn after_run(
        incident: &Incident,
        design: &Document,
        (plan, recording): (&Plan, &Recording),
        [run, calm]: [&Summary; 2],
    ) -> Option<Self> {
        let lacks_miss_path = |node: &u16| {
            let key = &plan.shape.topology.nodes[usize::from(*node)].name;
            plan.shape.traits[usize::from(*node)].is_aside
                && provenance(design, key) == Some(Provenance::Measured)
                && !design.value()["nodes"].to_string().contains(&format!(r#""cached":"{key}""#))
        };
        let is_in_doubt = run.objectives.iter().zip(&calm.objectives).any(|(slo, usual)| {
            slo.holds == CheckOutcome::Undecided && usual.holds == CheckOutcome::Yes
        });
        if calm.metric("availability").is_some_and(|it| it.value.unwrap_or(0.0) == 0.0) {
            Some(Self::AlreadyDown)
        } else if !is_reached(incident, plan, recording) {
            Some(Self::Idle)
        } else if incident.key.failure != FailureMode::Slow
            && incident.nodes.iter().any(lacks_miss_path)
        {
            Some(Self::AssumedMissPath)
        } else if plan.assumptions.capacity.is_some() || plan.assumptions.roles.is_some() {
            Some(Self::AssumedModel)
        } else {
            is_in_doubt.then_some(Self::InconclusiveSlo)
        }
    }
}

fn provenance(design: &Document, node: &str) -> Option<Provenance> {
    design.import_provenance(&format!("nodes.{node}"))
}

/// True if another node calls the part, or is called by it, during the incident.
fn is_reached(incident: &Incident, plan: &Plan, recording: &Recording) -> bool {
    let width = recording.bin.0.max(1);
    let [skipped, count] = [incident.timing.start, incident.timing.length].map(|it| it.0 / width);
    plan.shape.routes.iter().zip(&recording.routes).any(|(route, series)| {
        let mut bins = series.attempts.iter().skip(skipped as usize).take(count as usize + 1);
        route.from != route.to
            && (incident.nodes.contains(&route.from) || incident.nodes.contains(&route.to))
            && bins.any(|attempts| *attempts > 0)
    })
}
