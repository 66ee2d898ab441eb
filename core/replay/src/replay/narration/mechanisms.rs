//! Narrates the turning points of mechanisms, such as elections, circuit breakers and rollouts, in the words of the log.

use netsplit_engine::observer::Facts;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{DeploymentChange, LeaseChange, Observed, ReplicaRole};
use netsplit_machines::detection::Opinion;
use netsplit_machines::events::{GroupChange, SourceChange};

use super::{Event, NO_CUE, is_sampled};
use netsplit_scenario::evaluation;

/// The number of topics.
const TOPICS: usize = 8;

/// Only this many events of a topic, the earliest, can become timeline cues.
const CUES_PER_TOPIC: usize = 4;

/// An election that takes more than this fraction of the run needs no slow motion.
const MAX_ELECTION: f64 = 0.1;

/// The topic of a notable observation. Topics are sampled apart, so that a frequent one does not hide a rare one.
fn topic(what: &Observed) -> Option<usize> {
    Some(match what {
        Observed::Became {
            role: ReplicaRole::Leader | ReplicaRole::Candidate,
            ..
        } => 0,
        Observed::Breaker { .. } => 1,
        Observed::Deployment(
            DeploymentChange::Scaled { .. }
            | DeploymentChange::Checked { .. }
            | DeploymentChange::Completed { .. },
        ) => 2,
        Observed::Health { .. } | Observed::Ejected { .. } | Observed::Killed(_) => 3,
        Observed::Thinks {
            opinion: Opinion::Failed | Opinion::Up,
            ..
        } => 4,
        Observed::Lease {
            change: LeaseChange::Expired,
            ..
        }
        | Observed::Outdated { .. } => 5,
        Observed::Startup(_) => 6,
        Observed::Settled
        | Observed::Installed { .. }
        | Observed::Truncated { .. }
        | Observed::Source(SourceChange::Replayed { .. } | SourceChange::Rebuilt { .. })
        | Observed::Group {
            change: GroupChange::Rebalances,
            ..
        } => 7,
        _ => return None,
    })
}

pub(super) fn add(events: &mut Vec<Event>, facts: &Facts<'_>) {
    let mut topics = [const { Vec::new() }; TOPICS];
    for seen in &facts.recording.observations {
        if let Some(topic) = topic(&seen.what).filter(|_| seen.at.0 > 0) {
            topics[topic].push(seen);
        }
    }
    for observations in &topics {
        add_topic(events, facts, observations);
    }
}

fn add_topic(events: &mut Vec<Event>, facts: &Facts<'_>, observations: &[&Observation]) {
    let duration = facts.plan.duration.as_secs();
    let times: Vec<_> = observations.iter().map(|seen| seen.at.as_secs()).collect();
    let mut ranks = 0..CUES_PER_TOPIC;
    let mut covered = facts.window().0.as_secs();
    for index in (0..observations.len()).filter(|index| is_sampled(&times, *index, duration)) {
        let Some(text) = sentence(facts, observations[index]) else {
            continue;
        };
        let mut event = Event::new(times[index], NO_CUE, text);
        if event.at > covered {
            let end = election_end(facts, &observations[index..]);
            let end = end.filter(|end| end - event.at < MAX_ELECTION * duration);
            event.until = end.unwrap_or(event.at);
            event.rank = ranks.next().unwrap_or(NO_CUE);
            covered = event.until + super::MIN_CUE_DISTANCE * duration;
        }
        events.push(event);
    }
}

/// The time at which the store of the first observation next gets a leader.
fn election_end(facts: &Facts<'_>, from: &[&Observation]) -> Option<f64> {
    let node = |seen: &Observation| facts.plan.shape.processes[seen.process as usize].node;
    let elected = from.iter().find(|seen| {
        matches!(seen.what, Observed::Became { role, .. } if role == ReplicaRole::Leader)
            && node(seen) == node(from[0])
    });
    elected.map(|seen| seen.at.as_secs())
}

fn sentence(facts: &Facts<'_>, seen: &Observation) -> Option<String> {
    let mut tells = evaluation::all().flat_map(|observer| observer.tells);
    let (text, _) = tells.find_map(|tell| tell(facts, seen))?;
    let topology = &facts.plan.shape.topology;
    let process = &topology.processes[seen.process as usize];
    Some(match seen.what {
        Observed::Deployment(_) => {
            format!("{}: {text}", topology.nodes[process.node as usize].label)
        }
        Observed::Breaker { .. } => format!("{}: {text}", process.label),
        _ => format!("{} {text}", process.label),
    })
}
