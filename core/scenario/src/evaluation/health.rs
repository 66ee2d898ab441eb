//! Metrics, a chart and log lines for health checks and for readiness and liveness probes.

use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, EvaluationContext, MetricDefinition, Observer, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{HealthChange, Observed};

pub(super) const HEALTH: Observer = Observer {
    metrics: &METRICS,
    charts: &[ChartDefinition {
        id: "in_rotation",
        title: "Replicas that pass their readiness probe",
        unit: Unit::Count,
        applies: has_readiness,
        lines: ready_replicas,
    }],
    tells: &[log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "marked_down",
        name: "Instances marked down",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of times that health checks took an instance out of load balancing, over the whole run. If several callers mark the same instance unhealthy, the removal is counted once per caller.",
        applies: has_health_checks,
        measure: |facts| Some(count_changes(facts, HealthChange::MarkedDown)),
        note: no_note,
    },
    MetricDefinition {
        id: "readiness_failures",
        name: "Readiness failures",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of times that a replica stopped receiving traffic because it failed its readiness probe, over the whole run.",
        applies: has_readiness,
        measure: |facts| Some(count_changes(facts, HealthChange::NotReady)),
        note: no_note,
    },
    MetricDefinition {
        id: "liveness_restarts",
        name: "Liveness restarts",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of restarts caused by failed liveness probes, over the whole run.",
        applies: has_liveness,
        measure: |facts| Some(count_changes(facts, HealthChange::Killed)),
        note: no_note,
    },
];

fn has_health_checks(plan: &Plan) -> bool {
    let mut routes = plan.settings[0].routes.iter();
    routes.any(|route| route.health_check.is_some())
}

fn has_readiness(plan: &Plan) -> bool {
    let mut nodes = plan.settings[0].nodes.iter();
    nodes.any(|node| node.readiness.is_some())
}

fn has_liveness(plan: &Plan) -> bool {
    let mut nodes = plan.settings[0].nodes.iter();
    nodes.any(|node| node.liveness.is_some())
}

fn changes<'a>(
    facts: &EvaluationContext<'a>,
) -> impl Iterator<Item = (&'a Observation, HealthChange)> + use<'a> {
    let observations = facts.recording.observations.iter();
    observations.filter_map(|seen| match seen.what {
        Observed::Health { change, .. } => Some((seen, change)),
        _ => None,
    })
}

fn count_changes(facts: &EvaluationContext<'_>, wanted: HealthChange) -> f64 {
    let matching = changes(facts).filter(|(_, change)| *change == wanted);
    matching.count() as f64
}

fn ready_replicas(facts: &EvaluationContext<'_>) -> Vec<Line> {
    facts.levels(changes(facts).filter_map(|(seen, change)| match change {
        HealthChange::Ready => Some((seen, 1)),
        HealthChange::NotReady | HealthChange::Exited => Some((seen, 0)),
        HealthChange::MarkedDown
        | HealthChange::MarkedUp
        | HealthChange::Killed
        | HealthChange::MissedPoll => None,
    }))
}

fn log_line(facts: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Health { of, change } = observation.what else {
        return None;
    };
    let instance = facts.plan.process_label(of);
    let text = match change {
        HealthChange::Ready if observation.at == Instant::ZERO => return None,
        HealthChange::MarkedDown => format!("marks {instance} down after failed health checks"),
        HealthChange::MissedPoll => {
            format!("removes {instance} from its consumer group after a missed poll interval")
        }
        HealthChange::MarkedUp => format!("marks {instance} up after passed health checks"),
        HealthChange::Ready
        | HealthChange::NotReady
        | HealthChange::Exited
        | HealthChange::Killed => change.word().to_owned(),
    };
    let is_good = matches!(change, HealthChange::Ready | HealthChange::MarkedUp);
    Some((text, !is_good))
}
