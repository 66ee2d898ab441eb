//! The consensus figure: the replicas of a Raft, Multi-Paxos or Paxos store, their messages, the last election and their logs.

mod ballots;
mod cluster;
mod elections;
mod leaders;
mod network;
mod pace;
mod policies;
mod proposal;
mod sequence;
mod stale_reads;

use std::ops::Range;

use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::RaftSettings;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::consensus::{multi_paxos, paxos};
use serde::{Deserialize, Serialize};

use super::{Body, FigureFamily, Source, Subject};
pub(super) use network::token_in_flight;

pub(super) const FAMILY: FigureFamily =
    FigureFamily { id_prefix: "consensus", subjects, build_source };

/// The maximum number of messages in flight that a figure holds.
const MAX_MESSAGES: usize = 40;

/// The data of the consensus figure: the roles, terms, votes and logs of a cluster at one instant.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Consensus {
    /// The caption that explains the cluster's state at this instant.
    pub caption: Caption,
    /// The cluster's members: one per process of the replicated store.
    pub members: Vec<Member>,
    /// The messages in flight between members.
    pub messages: Vec<Message>,
    /// Pairs of members that a network partition separates.
    pub partitioned: Vec<(u32, u32)>,
    /// The events of the latest election or, for Paxos, of the latest ballots.
    pub timeline: Timeline,
    /// True if the figure should show the election timeline rather than the logs, as during or just after an election.
    pub is_voting: bool,
    /// The log index of the first entry in [`Member::log`]; 0 if the protocol has no leader-based log.
    pub first_index: u32,
    /// The log index to keep in view: the first conflict, or else the highest commit index.
    pub focus_index: u32,
}

/// The caption of a figure, which explains the state shown.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Caption {
    /// What is happening, in a few words.
    pub headline: String,
    /// The explanation, in one or two sentences.
    pub reason: String,
    /// The severity, which selects the colour.
    pub tone: Tone,
}

/// A replica, acceptor or proposer.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Member {
    /// The process name as used in fault targets, such as `db/1`.
    pub id: String,
    /// The display label, such as `Database 1`.
    pub name: String,
    /// The member's protocol role as display text, or `down`.
    pub role: String,
    /// The member's current term or ballot, as display text.
    pub term: String,
    /// The display style: `Good` for a leader, `Busy` for a candidate, `Bad` for a member that is down.
    pub tone: Tone,
    /// True if the member is only a Paxos proposer, and not an acceptor.
    pub is_proposer: bool,
    /// The remaining fraction of the member's election timeout, from 0 to 1; `None` if no election timer is running.
    ///
    /// If the timer is later reset instead of firing, the fraction is relative to the maximum election timeout.
    pub timer: Option<f64>,
    /// Display text for the member's action in the election, such as `voted for Database 2`.
    pub vote: String,
    /// The log entries, starting at [`Consensus::first_index`]. Each is its term and a display style that marks it as
    /// committed, pending or conflicting.
    pub log: Vec<(u32, Tone)>,
    /// The index of the member's last log entry.
    pub last_index: u32,
    /// The member's commit index.
    pub commit_index: u32,
    /// The last log index covered by the latest snapshot that the member installed from a leader, if any.
    pub snapshot_index: Option<u32>,
}

/// A message in flight.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Message {
    /// The sender's index in [`Consensus::members`].
    pub from: u32,
    /// The receiver's index in [`Consensus::members`].
    pub to: u32,
    /// The message's progress from sender (0) to receiver (1).
    pub progress: f64,
    /// The protocol's name for this message type.
    pub label: String,
    /// The display style: `Good` for a granted vote, `Bad` for a rejection.
    pub tone: Tone,
}

/// The events of an election or of Paxos ballots, with one row per cluster member.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Timeline {
    /// The timeline's subject and duration.
    pub title: String,
    /// The events up to the instant shown.
    pub events: Vec<Event>,
}

/// An event on an election timeline: a timeout, the start of a ballot, or the arrival of a request at a member.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Event {
    /// The index in [`Consensus::members`] of the member at which the event occurred.
    pub row: u32,
    /// The event's position on the time axis, from 0 to 1.
    pub x: f64,
    /// The `(row, x)` of the event that caused this one, if any.
    pub cause: Option<(u32, f64)>,
    /// A short description of the event.
    pub label: String,
    /// The severity, which selects the colour.
    pub tone: Tone,
}

impl Caption {
    pub(super) fn new(tone: Tone, headline: String, reason: String) -> Self {
        Self { headline, reason, tone }
    }

    pub(super) fn description(&self) -> String {
        format!("{}. {}", self.headline, self.reason)
    }
}

impl Consensus {
    /// Adds the state of the network and the processes, and describes the figure.
    fn finish_figure(mut self, moment: &RunSnapshot<'_>, processes: &Range<u32>) -> (Body, String) {
        for flight in &moment.state.flights {
            let ends = link_endpoints(moment.plan, processes, flight.link);
            let is_shown = flight.arrives > moment.at && self.messages.len() < MAX_MESSAGES;
            if let Some((from, to)) = ends.filter(|_| is_shown) {
                let (label, tone) = message_label(flight.kind);
                self.messages.push(Message {
                    from,
                    to,
                    progress: time_fraction(flight.sent, flight.arrives, moment.at),
                    label: label.to_owned(),
                    tone,
                });
            }
        }
        self.partitioned = partitioned_pairs(moment, processes);
        for (member, process) in self.members.iter_mut().zip(processes.clone()) {
            member.id = super::process_id(moment, process);
            moment.name(process).clone_into(&mut member.name);
            if let Some(status) = outage_label(moment.status(process)) {
                status.clone_into(&mut member.role);
                (member.tone, member.timer) = (Tone::Bad, None);
            }
        }
        let description = self.caption.description();
        (Body::Consensus(self), description)
    }
}

fn subjects(plan: &Plan) -> Vec<Subject> {
    Subject::of_nodes(plan, &|node| {
        let settings = &plan.settings[0].nodes[node as usize];
        (settings.machine_as::<RaftSettings>().map(|_| "Raft"))
            .or(settings.machine_as::<paxos::Parameters>().map(|_| "Paxos"))
            .or(settings.machine_as::<multi_paxos::Parameters>().map(|_| "Multi-Paxos"))
    })
}

fn build_source(plan: &Plan, recording: &Recording, subject: &Subject) -> Box<dyn Source> {
    let node = subject.index as usize;
    let processes = plan.shape.topology.nodes[node].processes();
    match plan.settings[0].nodes[node].machine_as::<paxos::Parameters>() {
        Some(settings) => {
            Box::new(ballots::BallotHistory::new(plan, recording, processes, settings))
        }
        None => Box::new(leaders::LeadershipHistory::new(plan, recording, node)),
    }
}

/// The sender and receiver of a link between two different processes of the store, counted from its first process.
fn link_endpoints(plan: &Plan, processes: &Range<u32>, link: u32) -> Option<(u32, u32)> {
    let link = &plan.shape.topology.links[link as usize];
    let is_inside = processes.contains(&link.from) && processes.contains(&link.to);
    (is_inside && link.from != link.to)
        .then(|| (link.from - processes.start, link.to - processes.start))
}

/// The pairs of a store's processes that a network partition separates, counted from its first process, the lower first.
pub(super) fn partitioned_pairs(
    moment: &RunSnapshot<'_>,
    processes: &Range<u32>,
) -> Vec<(u32, u32)> {
    let mut pairs = Vec::new();
    for (link, _) in (0..).zip(&moment.conditions.links).filter(|(_, condition)| condition.cut) {
        let pair = link_endpoints(moment.plan, processes, link)
            .map(|(from, to)| (from.min(to), from.max(to)));
        pairs.extend(pair.filter(|pair| !pairs.contains(pair)));
    }
    pairs
}

/// The name and tone of a message.
pub(super) fn message_label(kind: MessageKind) -> (&'static str, Tone) {
    match kind {
        MessageKind::PreVote => ("PreVote", Tone::Busy),
        MessageKind::Vote => ("RequestVote", Tone::Busy),
        MessageKind::Prepare => ("prepare", Tone::Busy),
        MessageKind::Granted => ("vote", Tone::Good),
        MessageKind::Promise => ("promise", Tone::Good),
        MessageKind::Denied => ("vote denied", Tone::Bad),
        MessageKind::Mismatch | MessageKind::Overtaken => ("reject", Tone::Bad),
        MessageKind::Entries => ("AppendEntries", Tone::Plain),
        MessageKind::Snapshot => ("InstallSnapshot", Tone::Busy),
        MessageKind::Acknowledge => ("ack", Tone::Plain),
        other => (other.word(), Tone::Plain),
    }
}

/// The status label of a process that is not running.
pub(super) fn outage_label(status: Status) -> Option<&'static str> {
    match status {
        Status::Up | Status::Starting | Status::Terminating => None,
        Status::Paused => Some("paused"),
        Status::Crashed | Status::HostDown | Status::Absent => Some("down"),
    }
}

/// The position of an instant in a time range, from 0 to 1.
pub(super) fn time_fraction(from: Instant, to: Instant, at: Instant) -> f64 {
    (at.since(from).0 as f64 / to.since(from).0.max(1) as f64).min(1.0)
}

/// Joins names as `A`, `A and B`, or `A, B and C`.
pub(super) fn join_names(names: &[String]) -> String {
    match names {
        [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
        _ => names.concat(),
    }
}

/// The time between two instants, as text.
pub(super) fn format_elapsed(from: Instant, to: Instant) -> String {
    match to.since(from).as_millis() {
        millis @ ..10.0 => format!("{millis:.1} ms"),
        millis @ ..1000.0 => format!("{millis:.0} ms"),
        millis => format!("{:.1} s", millis / 1000.0),
    }
}
