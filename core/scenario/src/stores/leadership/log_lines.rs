//! Log lines for the role changes of replicas, and the leader's badge.

use netsplit_base::panel::{Badge, Mark, Tone};
use netsplit_base::status::Status;
use netsplit_engine::observer::{EvaluationContext, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{Observed, ReplicaRole, ReportName};

/// The badge of a leader.
pub(super) fn leader_badge(moment: &RunSnapshot<'_>, process: u32) -> Option<Mark> {
    let is_leader = moment.report(process, ReportName::Role) == Some(ReplicaRole::Leader as u64);
    let term = moment.report(process, ReportName::Term).unwrap_or_default();
    (is_leader && moment.status(process) == Status::Up).then(|| Mark {
        badges: vec![Badge::Leader],
        says: format!("leader of {} {term}", epoch_name(moment.plan, process)),
        tone: Tone::Good,
    })
}

/// The store's name for a leadership epoch: `term` or `ballot`.
pub(super) fn epoch_name(plan: &Plan, process: u32) -> &'static str {
    let node = plan.shape.processes[process as usize].node;
    let machine = plan.settings[0].nodes[node as usize].machine.as_ref();
    machine.map_or("term", |machine| machine.term())
}

/// The log line for a role change, a truncation or an installed snapshot.
pub(super) fn log_line(
    facts: &EvaluationContext<'_>,
    observation: &Observation,
) -> Option<(String, bool)> {
    match observation.what {
        Observed::Became { role, term } => {
            let term_name = epoch_name(facts.plan, observation.process);
            let term = format!("{term_name} {term}");
            Some(describe_role(facts.recording, observation, role, &term))
        }
        Observed::Truncated { after } => {
            Some((format!("truncates its log after index {after}"), false))
        }
        Observed::Installed { .. } => Some((observation.what.says()?, false)),
        _ => None,
    }
}

fn describe_role(
    recording: &Recording,
    observation: &Observation,
    role: ReplicaRole,
    term: &str,
) -> (String, bool) {
    match role {
        ReplicaRole::Leader => (format!("becomes leader of {term}"), false),
        ReplicaRole::Candidate => (format!("starts an election in {term}"), false),
        ReplicaRole::PreCandidate => (format!("starts a pre-vote in {term}"), false),
        ReplicaRole::Follower if was_leader(recording, observation) => {
            (format!("steps down to follower in {term}"), true)
        }
        ReplicaRole::Follower => (format!("is a follower in {term}"), false),
    }
}

/// True if the observed process was the leader just before the observation.
fn was_leader(recording: &Recording, observation: &Observation) -> bool {
    let observations = &recording.observations;
    let past_count = observations.partition_point(|other| other.at < observation.at);
    let earlier_observations = observations[..past_count].iter().rev();
    let mut same_process =
        earlier_observations.filter(|other| other.process == observation.process);
    let last_role_was_leader = same_process.find_map(|other| match other.what {
        Observed::Became { role, .. } => Some(role == ReplicaRole::Leader),
        Observed::Crashed { .. } => Some(false),
        _ => None,
    });
    last_role_was_leader == Some(true)
}
