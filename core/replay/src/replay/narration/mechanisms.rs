//! Narrates the key events of mechanisms such as elections, circuit breakers and rollouts, reusing the text of the event log.

use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{DeploymentChange, LeaseChange, Observed, ReplicaRole};
use netsplit_machines::detection::MemberStatus;
use netsplit_machines::events::{GroupChange, SourceChange};

use super::{NO_CUE, NarratedEvent, is_sampled};
use netsplit_scenario::evaluation;

/// The number of topics.
const TOPIC_COUNT: usize = 8;

/// The maximum number of timeline cues per topic. The earliest events are chosen.
const CUES_PER_TOPIC: usize = 4;

/// An election that takes more than this fraction of the run needs no slow motion.
const MAX_ELECTION_FRACTION: f64 = 0.1;

/// The topic index of a notable observation. Each topic is sampled separately, so that a frequent topic does not hide a rare one.
fn topic_index(observed: &Observed) -> Option<usize> {
    Some(match observed {
        Observed::Became { role: ReplicaRole::Leader | ReplicaRole::Candidate, .. } => 0,
        Observed::Breaker { .. } => 1,
        Observed::Deployment(
            DeploymentChange::Scaled { .. }
            | DeploymentChange::Checked { .. }
            | DeploymentChange::Completed { .. },
        ) => 2,
        Observed::Health { .. } | Observed::Ejected { .. } | Observed::Killed(_) => 3,
        Observed::Thinks { opinion: MemberStatus::Failed | MemberStatus::Up, .. } => 4,
        Observed::Lease { change: LeaseChange::Expired, .. } | Observed::Outdated { .. } => 5,
        Observed::Startup(_) => 6,
        Observed::Settled
        | Observed::Installed { .. }
        | Observed::Truncated { .. }
        | Observed::Source(SourceChange::Replayed { .. } | SourceChange::Rebuilt { .. })
        | Observed::Group { change: GroupChange::Rebalances, .. } => 7,
        _ => return None,
    })
}

pub(super) fn add_events(events: &mut Vec<NarratedEvent>, facts: &EvaluationContext<'_>) {
    let mut observations_by_topic = [const { Vec::new() }; TOPIC_COUNT];
    for observation in &facts.recording.observations {
        if let Some(topic) = topic_index(&observation.what).filter(|_| observation.at.0 > 0) {
            observations_by_topic[topic].push(observation);
        }
    }
    for observations in &observations_by_topic {
        add_topic(events, facts, observations);
    }
}

fn add_topic(
    events: &mut Vec<NarratedEvent>,
    facts: &EvaluationContext<'_>,
    observations: &[&Observation],
) {
    let duration = facts.plan.duration.as_secs();
    let times: Vec<_> = observations.iter().map(|observation| observation.at.as_secs()).collect();
    let mut ranks = 0..CUES_PER_TOPIC;
    let mut covered_until = facts.window().0.as_secs();
    for index in (0..observations.len()).filter(|index| is_sampled(&times, *index, duration)) {
        let Some(text) = describe_observation(facts, observations[index]) else {
            continue;
        };
        let mut event = NarratedEvent::new(times[index], NO_CUE, text);
        if event.at > covered_until {
            let end = election_end(facts, &observations[index..]);
            let end = end.filter(|end| end - event.at < MAX_ELECTION_FRACTION * duration);
            event.until = end.unwrap_or(event.at);
            event.cue_rank = ranks.next().unwrap_or(NO_CUE);
            covered_until = event.until + super::MIN_CUE_DISTANCE * duration;
        }
        events.push(event);
    }
}

/// The time at which a leader is next elected in the store that `observations[0]` belongs to.
fn election_end(facts: &EvaluationContext<'_>, observations: &[&Observation]) -> Option<f64> {
    let node =
        |observation: &Observation| facts.plan.shape.processes[observation.process as usize].node;
    let election = observations.iter().find(|observation| {
        matches!(observation.what, Observed::Became { role, .. } if role == ReplicaRole::Leader)
            && node(observation) == node(observations[0])
    });
    election.map(|observation| observation.at.as_secs())
}

fn describe_observation(
    facts: &EvaluationContext<'_>,
    observation: &Observation,
) -> Option<String> {
    let mut formatters = evaluation::all().flat_map(|observer| observer.tells);
    let (text, _) = formatters.find_map(|formatter| formatter(facts, observation))?;
    let topology = &facts.plan.shape.topology;
    let process = &topology.processes[observation.process as usize];
    Some(match observation.what {
        Observed::Deployment(_) => {
            format!("{}: {text}", topology.nodes[process.node as usize].label)
        }
        Observed::Breaker { .. } => format!("{}: {text}", process.label),
        _ => format!("{} {text}", process.label),
    })
}
