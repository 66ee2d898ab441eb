//! The replicas figure: versions, quorums, conflicts and lag of a quorum, leader-follower or multi-leader store.
//!
//! Operations last only milliseconds, so the figure's data keeps one example operation for a while. The drawing follows the cursor.

mod conflict;
mod inversions;
mod leader_follower;
mod multi_leader;
mod operations;
mod quorum;
mod sequence;
mod timestamps;

use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::summary::Evidence;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::replication::leader_follower::LeaderFollowerSettings;
use netsplit_machines::replication::multi_leader::{Data, MultiLeaderSettings};
use netsplit_machines::replication::quorum::QuorumSettings;
use netsplit_scenario::scenario::fault_sentence::MESSAGE_LOSS;

use super::axis::Axis;
use super::consensus::{partitioned_pairs, time_fraction};
use super::drawing::{self, Bar, Style};
use super::{Body, FigureFamily, Source, Subject};
use netsplit_engine::kernel::Effect;

/// The maximum number of in-flight messages to draw.
const MAX_MESSAGES: usize = 40;

/// The maximum number of versions that a sentence of evidence names.
const MAX_NAMED_VERSIONS: usize = 4;

pub(super) const FAMILY: FigureFamily =
    FigureFamily { id_prefix: "replicas", subjects, build_source };

/// The data of the replication figure: the versions, quorums and lag of a store's replicas at one instant.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Replicas {
    /// A heading that states the replication settings and what they imply.
    pub heading: String,
    /// The data key whose versions the figure shows on each replica.
    pub key: u32,
    /// The replicas, followed by any spares.
    pub replicas: Vec<Replica>,
    /// The writes in flight, each as `(sender index, receiver index, progress from 0 to 1)`.
    pub messages: Vec<(u32, u32, f64)>,
    /// Pairs of replicas that a network partition separates, the lower index first.
    pub partitions: Vec<(u32, u32)>,
    /// The annotation rows drawn below the replicas, such as the read and write quorums, the most important first.
    pub lanes: Vec<Lane>,
    /// Replicas that belong to both the write quorum and the read quorum.
    pub overlap: Vec<u32>,
    /// The log of each replica; empty unless the store has a leader.
    pub logs: Vec<Log>,
    /// A caption that describes the outcome of the operations shown.
    pub caption: String,
    /// The severity of `caption`, which selects its colour.
    pub tone: Tone,
}

/// The state of one replica in the replication figure.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Replica {
    /// The process name as used in fault targets, such as `db/1`.
    pub id: String,
    /// The replica's display label.
    pub name: String,
    /// The replica's availability zone; empty if all replicas are in the same zone.
    pub zone: String,
    /// False while the replica is crashed or paused.
    pub is_up: bool,
    /// `(text, detail)` pairs that show the replica's role or its versions of the key, with a detail such as a vector clock.
    /// Multiple versions are concurrent siblings.
    pub values: Vec<(String, String)>,
    /// A short description of the replica's lag or failure.
    pub state: String,
    /// The severity of `state`, which selects its colour.
    pub tone: Tone,
}

/// An annotation row of the replication figure, with at most one cell per replica. It shows a quorum, two concurrent writes, or another key.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Lane {
    /// The row's short label.
    pub label: String,
    /// A second line of the label, shown in wide layouts.
    pub detail: String,
    /// The `(replica index, text, display style)` of each cell.
    pub cells: Vec<(u32, String, Tone)>,
}

/// The log of a replica, compared with the leader's.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Log {
    /// The index of the replica's last log entry.
    pub length: u32,
    /// The highest index up to which the replica's log matches the leader's.
    pub matched: u32,
    /// The number of entries in the leader's log that the replica lacks.
    pub missing: u32,
}

/// The settings of a node at an instant, if they are of this type.
pub(super) fn settings_at<M: MachineSettings>(plan: &Plan, node: u32, at: Instant) -> Option<&M> {
    netsplit_engine::plan::timetable::settings_at(plan, at).nodes[node as usize].machine_as()
}

fn subjects(plan: &Plan) -> Vec<Subject> {
    Subject::of_nodes(plan, &|node| {
        let settings = &plan.settings[0].nodes[node as usize];
        let is_replicated = settings.machine_as::<QuorumSettings>().is_some()
            || settings.machine_as::<MultiLeaderSettings>().is_some()
            || settings.machine_as::<LeaderFollowerSettings>().is_some();
        is_replicated.then_some("Replication")
    })
}

fn build_source(plan: &Plan, recording: &Recording, subject: &Subject) -> Box<dyn Source> {
    let node = &plan.shape.topology.nodes[subject.index as usize];
    let node_settings = &plan.settings[0].nodes[subject.index as usize];
    let quorums = node_settings.machine_as::<QuorumSettings>();
    let store = StoreReplicas {
        node: subject.index,
        first_process: node.first,
        replica_count: node.members() + quorums.map_or(0, |settings| settings.spares),
        example_duration: Span(plan.duration.0 / 20),
    };
    if quorums.is_some() {
        Box::new(quorum::QuorumSource::new(plan, recording, store))
    } else if let Some(settings) = node_settings.machine_as() {
        Box::new(multi_leader::MultiLeaderSource::new(plan, recording, store, *settings))
    } else {
        Box::new(leader_follower::LeaderFollowerSource::new(plan, recording, store))
    }
}

/// A successful read of a replicated store.
#[derive(Debug)]
pub(super) struct VersionRead {
    pub request: u32,
    pub at: Instant,
    /// The process that served the read.
    pub process: u32,
    pub key: u32,
    /// The version that was read, from 1; 0 if the key had no value.
    pub version: u32,
    pub is_stale: bool,
}

/// True for a replicated store, whose values the figures number as versions.
fn has_versions(plan: &Plan, node: usize) -> bool {
    let multi_leader = plan.settings[0].nodes[node].machine_as::<MultiLeaderSettings>();
    plan.shape.traits[node].is_store
        && plan.shape.topology.nodes[node].members() > 1
        && multi_leader.is_none_or(|settings| settings.data == Data::Register)
}

/// A sentence, with its leading space, that names the versions which the figures show for the values in the evidence about a store.
pub(crate) fn version_note(
    evidence: &Evidence,
    plan: &Plan,
    recording: &Recording,
) -> Option<String> {
    let node = plan.shape.topology.processes[*evidence.processes.first()? as usize].node;
    if !has_versions(plan, node as usize) {
        return None;
    }
    let versions = operations::VersionNumbers::new(recording, node);
    let mut names = Vec::new();
    for call in recording.store_calls.iter().filter(|call| u32::from(call.store) == node) {
        if names.len() < MAX_NAMED_VERSIONS
            && call.value > 0
            && call.kind.mutates()
            && evidence.requests.contains(&call.request)
        {
            let version = versions.version_label(call.key, call.value);
            names.push(format!("value {} as {version}", call.value));
            names.dedup();
        }
    }
    (!names.is_empty()).then(|| format!(" Figures show {}.", names.join(", ")))
}

/// The traced reads of all replicated stores, in the order of their requests.
pub(super) fn versions_read(plan: &Plan, recording: &Recording) -> Vec<VersionRead> {
    let mut version_reads = Vec::new();
    for (index, node) in plan.shape.topology.nodes.iter().enumerate() {
        if has_versions(plan, index) {
            let store = StoreReplicas {
                node: index as u32,
                first_process: node.first,
                replica_count: node.members(),
                example_duration: Span::ZERO,
            };
            let versions = operations::VersionNumbers::new(recording, store.node);
            for read in store.reads(plan, recording) {
                let call = read.attempt.call;
                if read.attempt.succeeded {
                    version_reads.push(VersionRead {
                        request: call.request,
                        at: read.attempt.replied,
                        process: read.attempt.process,
                        key: call.key,
                        version: versions.version_number(call.key, call.value),
                        is_stale: read.is_stale,
                    });
                }
            }
        }
    }
    netsplit_base::sort::by_key(&mut version_reads, |read| read.request);
    version_reads
}

/// The processes of a store that hold data.
#[derive(Clone, Copy, Debug)]
struct StoreReplicas {
    node: u32,
    first_process: u32,
    replica_count: u32,
    /// How long an example stays visible.
    example_duration: Span,
}

impl StoreReplicas {
    /// All processes of the node, including those without data.
    fn processes(self, plan: &Plan) -> std::ops::Range<u32> {
        plan.shape.topology.nodes[self.node as usize].processes()
    }

    /// The processes that hold data.
    fn replicas(self) -> std::ops::Range<u32> {
        self.first_process..self.first_process + self.replica_count
    }

    /// The traced reads of the store, in the order of their replies.
    fn reads(self, plan: &Plan, recording: &Recording) -> Vec<operations::Read> {
        operations::traced_reads(
            &operations::replied_attempts(plan, recording, self),
            (plan, recording),
            self,
        )
    }

    /// The index of a process among the replicas.
    fn replica_index(self, process: u32) -> Option<u32> {
        let replica = process.wrapping_sub(self.first_process);
        (replica < self.replica_count).then_some(replica)
    }

    fn lane(self, plan: &Plan, replica: u32) -> drawing::Lane {
        let process = &plan.shape.topology.processes[(self.first_process + replica) as usize];
        drawing::Lane::new(&process.name, &process.label)
    }

    /// The network partitions in a time range, between the replicas that are drawn.
    fn partition_bands(
        self,
        plan: &Plan,
        is_drawn: &dyn Fn(u32) -> bool,
        axis: &Axis,
        (from, to): (Instant, Instant),
    ) -> Vec<Bar> {
        let is_inside = |link: &u32| {
            let link = &plan.shape.topology.links[*link as usize];
            self.replica_index(link.from).is_some_and(is_drawn)
                && self.replica_index(link.to).is_some_and(is_drawn)
        };
        let partition_faults = plan.faults.iter().filter(|fault| {
            matches!(fault.effect, Some(Effect::Cut))
                && fault.to.since(fault.from) > MESSAGE_LOSS
                && fault.from < to
                && from < fault.to
                && fault.links.iter().any(is_inside)
        });
        partition_faults
            .map(|fault| {
                Style::Idle
                    .label("network partition")
                    .bar_over(axis.x_at(fault.from), axis.x_at(fault.to))
            })
            .collect()
    }

    /// The observations of the replicas, in order.
    fn observations(self, recording: &Recording) -> Vec<&Observation> {
        let observations = recording.observations.iter();
        observations.filter(|seen| self.replica_index(seen.process).is_some()).collect()
    }

    /// Adds the parts that all modes share: names, failures, partitions and messages.
    fn finish_figure(self, moment: &RunSnapshot<'_>, mut figure: Replicas) -> (Body, String) {
        let topology = &moment.plan.shape.topology;
        let processes =
            &topology.processes[self.first_process as usize..][..self.replica_count as usize];
        let spans_zones = processes.iter().any(|process| process.zone != processes[0].zone);
        let mut text = format!("{}. {}", figure.heading, figure.caption);
        for ((process, shape), replica) in
            (self.first_process..).zip(processes).zip(&mut figure.replicas)
        {
            let status = moment.status(process);
            replica.id.clone_from(&shape.name);
            replica.name.clone_from(&shape.label);
            replica.is_up = status == Status::Up;
            if spans_zones {
                replica.zone.clone_from(&shape.zone);
            }
            if !replica.is_up {
                (replica.state, replica.tone) = (status.word().to_owned(), Tone::Bad);
                text = format!("{text} {}: {}.", replica.name, replica.state);
            }
        }
        let ends = |link: usize| {
            let link = &topology.links[link];
            self.replica_index(link.from).zip(self.replica_index(link.to))
        };
        figure.partitions = partitioned_pairs(moment, &self.replicas());
        if !figure.partitions.is_empty() {
            text += " A network partition separates some of the replicas.";
        }
        for flight in &moment.state.flights {
            let kinds = [MessageKind::Write, MessageKind::Entries, MessageKind::Hint];
            if let Some((from, to)) = ends(flight.link as usize)
                && kinds.contains(&flight.kind)
                && flight.arrives > moment.at
                && figure.messages.len() < MAX_MESSAGES
                && !moment.conditions.links[flight.link as usize].cut
            {
                let progress = time_fraction(flight.sent, flight.arrives, moment.at);
                figure.messages.push((from, to, progress));
            }
        }
        (Body::Replicas(figure), text)
    }
}

/// The state and tone of a replica that lags by this much, if at all.
fn lag_state(lag: Option<String>) -> (String, Tone) {
    match lag {
        Some(lag) => (format!("{lag} behind"), Tone::Busy),
        None => ("up to date".to_owned(), Tone::Good),
    }
}

fn format_seconds(at: Instant) -> String {
    format!("{:.2} s", at.as_secs())
}
