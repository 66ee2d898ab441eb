//! Quorum stores: a read, the write that it had to see, and the overlap of their quorums.
//!
//! Messages between replicas carry no request id, so quorums are reconstructed from message times. A read is shown only if
//! its reconstructed quorum explains the recorded result.

use netsplit_base::collections::SortedSet;
use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;
use netsplit_engine::vocabulary::{MessageKind, ReportName};
use netsplit_machines::replication::quorum::QuorumSettings;

use super::inversions::{self, Timestamp};
use super::operations::{self, Attempt, Read, VersionNumbers};
use super::sequence::QuorumDiagram;
use super::{
    Body, Lane, Replica, Replicas, Source, StoreReplicas, format_seconds, lag_state, settings_at,
};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{self, Drawing, Style};
use crate::figures::episode::Episode;
use crate::figures::example::Partner;
use crate::figures::history::{History, ProcessState};
use crate::figures::traffic::{Traffic, Transit};
use netsplit_scenario::stores::quorum::observer::under_replicated::stored_version;

/// A version that a replica stored. The field order sorts by key, replica and time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct StoredVersion {
    key: u32,
    replica: u32,
    pub at: Instant,
    timestamp: Timestamp,
    pub value: u32,
}

/// A coordinator's request to one replica, and the response. A coordinator that is the replica needs no messages.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Exchange {
    pub replica: u32,
    pub request: Option<Transit>,
    pub response: Option<Transit>,
    /// When the coordinator counted the response; `None` if the replica is not in the quorum.
    pub counted: Option<Instant>,
    /// The value that the replica returned to a read.
    pub value: u32,
}

/// A read with its exchanges, and those of the write that it had to see.
#[derive(Debug)]
pub(super) struct ReadExample {
    pub read: Read,
    pub readers: Vec<Exchange>,
    pub writers: Vec<Exchange>,
    /// The messages of a blocking write-back that are lost or that the read waits for, each request before its acknowledgement.
    pub write_back: Vec<Transit>,
}

/// The exchanges that make up a quorum.
pub(super) fn quorum_exchanges(exchanges: &[Exchange]) -> &[Exchange] {
    &exchanges[..exchanges.partition_point(|exchange| exchange.counted.is_some())]
}

/// Sorts exchanges by response time. Only the first `size` responses that arrive by `deadline` count towards the quorum.
fn close_quorum(exchanges: &mut [Exchange], size: u32, deadline: Instant) {
    sort::by_key(exchanges, |exchange| exchange.counted.unwrap_or(Instant::NEVER));
    for (exchange, rank) in exchanges.iter_mut().zip(0..) {
        exchange.counted = exchange.counted.filter(|at| rank < size && *at <= deadline);
    }
}

fn delivery_time(transit: Option<Transit>) -> Option<Instant> {
    transit.filter(|transit| transit.is_delivered).map(|transit| transit.arrives)
}

#[derive(Debug)]
pub(super) struct QuorumSource {
    quorums: QuorumSettings,
    pub store: StoreReplicas,
    pub versions: VersionNumbers,
    /// Timestamps ascend for each key and replica.
    stored_versions: Vec<StoredVersion>,
    examples: Vec<ReadExample>,
    traffic: Traffic,
    /// The reads, ordered by response time.
    pub reads: Vec<Read>,
    pub writes: Vec<Attempt>,
    /// The state history of each process.
    pub process_states: Vec<Vec<ProcessState>>,
}

impl QuorumSource {
    pub(super) fn new(plan: &Plan, recording: &Recording, store: StoreReplicas) -> Self {
        let quorums = plan.quorum_store(store.node as usize).copied().unwrap_or_default();
        let mut stored = Vec::new();
        for seen in store.observations(recording) {
            if let Some((key, (timestamp, coordinator, value))) = stored_version(seen)
                && seen.what.is_readable(&quorums)
            {
                stored.push(StoredVersion {
                    key,
                    replica: seen.process - store.first_process,
                    at: seen.at,
                    timestamp: (timestamp, coordinator),
                    value,
                });
            } else if let Observed::Crashed { .. } = seen.what {
                // The replica's disk is erased, so its keys return to their initial version.
                let replica = seen.process - store.first_process;
                let copies = stored.iter().filter(|copy: &&StoredVersion| copy.replica == replica);
                let keys: SortedSet<_> = copies.map(|copy| copy.key).collect();
                let erased =
                    |&key| StoredVersion { key, replica, at: seen.at, timestamp: (0, 0), value: 0 };
                stored.extend(keys.iter().map(erased));
            }
        }
        sort::ascending(&mut stored);
        stored.dedup_by(|next, last| {
            (next.key, next.replica) == (last.key, last.replica)
                && next.timestamp <= last.timestamp
                && next.value != 0
        });
        let versions = VersionNumbers::new(recording, store.node);
        let mut attempts = operations::replied_attempts(plan, recording, store);
        let mut reads = operations::traced_reads(&attempts, (plan, recording), store);
        attempts.retain(|attempt| attempt.call.kind.mutates());
        let mut timestamps: Vec<_> =
            stored.iter().map(|copy| (copy.key, copy.value, copy.timestamp)).collect();
        sort::ascending(&mut timestamps);
        inversions::mark(&mut reads, &attempts, |key, value| {
            let found = timestamps
                .get(timestamps.partition_point(|copy| (copy.0, copy.1) < (key, value)))?;
            ((found.0, found.1) == (key, value)).then_some(found.2)
        });
        let mut index = Self {
            store,
            quorums,
            versions,
            stored_versions: stored,
            examples: Vec::new(),
            traffic: Traffic::new(plan, recording, &store.processes(plan)),
            reads,
            writes: attempts,
            process_states: History::of(plan, recording).process_states,
        };
        // A stale or failed read replaces an ordinary one at once.
        let is_notable = |read: &Read| read.is_stale || !read.attempt.succeeded;
        for &read in &index.reads {
            let should_replace = index.examples.last().is_none_or(|last| {
                let age = read.attempt.replied - last.read.attempt.replied;
                age > store.example_duration || is_notable(&read) && !is_notable(&last.read)
            });
            if should_replace && let Some(example) = index.example(plan, read) {
                index.examples.push(example);
            }
        }
        index
    }

    pub(super) fn history(&self, key: u32, replica: u32) -> &[StoredVersion] {
        let start = |replica| {
            self.stored_versions
                .partition_point(|version| (version.key, version.replica) < (key, replica))
        };
        &self.stored_versions[start(replica)..start(replica + 1)]
    }

    pub(super) fn version_at(&self, key: u32, replica: u32, at: Instant) -> Option<&StoredVersion> {
        let history = self.history(key, replica);
        history[..history.partition_point(|version| version.at <= at)].last()
    }

    /// True for a node of the ring that does not store a key.
    pub(super) fn is_non_replica(&self, node: u32, key: u32) -> bool {
        let ring = self.quorums.ring();
        ring.is_sharded() && !ring.stores(node, key)
    }

    /// The replicas that a read may have gone to, each with the earliest time of its request.
    fn contacted_replicas(&self, read: &Attempt) -> Vec<(u32, Instant)> {
        let request_time = |replica| {
            let peer = self.store.first_process + replica;
            let routing = self.quorums.variants.read_routing;
            let Some(routing) = routing.filter(|_| peer != read.process) else {
                return Some((replica, read.received));
            };
            let retry = routing.speculate_after.map(|delay| read.received + delay);
            let mut times = std::iter::once(read.received).chain(retry);
            Some((
                replica,
                times.find(|at| {
                    self.traffic
                        .first_sent([read.process, peer], &[MessageKind::Read], (*at, *at))
                        .is_some()
                })?,
            ))
        };
        (0..self.store.replica_count)
            .filter(|node| !self.is_non_replica(*node, read.call.key))
            .filter_map(request_time)
            .collect()
    }

    pub(super) fn example(&self, plan: &Plan, read: Read) -> Option<ReadExample> {
        let traffic = &self.traffic;
        let Attempt { call, process, received, replied, succeeded } = read.attempt;
        let settings: &QuorumSettings = settings_at(plan, self.store.node, received)?;
        let contacted = self.contacted_replicas(&read.attempt);
        if contacted.len() < settings.read as usize {
            return None;
        }
        let mut readers = Vec::new();
        for (replica, requested_at) in contacted {
            let peer = self.store.first_process + replica;
            let mut exchange = Exchange { replica, counted: Some(received), ..Exchange::default() };
            if peer != process {
                exchange.request = traffic.first_sent(
                    [process, peer],
                    &[MessageKind::Read],
                    (requested_at, replied),
                );
                exchange.response = delivery_time(exchange.request).and_then(|at| {
                    traffic.first_sent([peer, process], &[MessageKind::Value], (at, replied))
                });
                exchange.counted = delivery_time(exchange.response);
            }
            let held = self.version_at(
                call.key,
                replica,
                exchange.response.map_or(received, |response| response.sent),
            );
            readers.push(Exchange { value: held.map_or(0, |held| held.value), ..exchange });
        }
        close_quorum(&mut readers, settings.read, replied);
        let is_complete = quorum_exchanges(&readers).len() == settings.read as usize;
        let has_result = quorum_exchanges(&readers).iter().any(|reader| reader.value == call.value);
        if is_complete != succeeded || succeeded && !has_result {
            return None;
        }
        let quorum_time = quorum_exchanges(&readers).last().and_then(|last| last.counted);
        let write_back_start =
            quorum_time.filter(|at| settings.write_back && succeeded && *at < replied);
        Some(ReadExample {
            read,
            readers,
            writers: self.write_exchanges(plan, &read.preceding_write?)?,
            write_back: write_back_start
                .map_or_else(Vec::new, |start| self.write_back(&read.attempt, start)),
        })
    }

    /// See [`ReadExample::write_back`]. The coordinator sends it at `start`, when it has its read quorum.
    fn write_back(&self, read: &Attempt, start: Instant) -> Vec<Transit> {
        let mut transits = Vec::new();
        for peer in self.store.replicas() {
            let request = self.traffic.first_sent(
                [read.process, peer],
                &[MessageKind::Write],
                (start, start),
            );
            let ack = delivery_time(request).and_then(|at| {
                self.traffic.first_sent(
                    [peer, read.process],
                    &[MessageKind::Acknowledge],
                    (at, read.replied),
                )
            });
            if ack.or(request).is_some_and(|last| last.is_lost)
                || ack.is_some_and(|ack| ack.arrives <= read.replied)
            {
                transits.extend(request.into_iter().chain(ack));
            }
        }
        transits
    }

    /// The exchanges of a write; `None` if they do not explain its outcome.
    pub(super) fn write_exchanges(&self, plan: &Plan, write: &Attempt) -> Option<Vec<Exchange>> {
        const WRITES: [MessageKind; 2] = [MessageKind::Write, MessageKind::Hint];
        let Attempt { call, process, received, replied, succeeded } = *write;
        let write_quorum = settings_at::<QuorumSettings>(plan, self.store.node, received)?.write;
        let stored_version = |replica| {
            let history = self.history(call.key, replica);
            let later = history[history.partition_point(|version| version.at < received)..].iter();
            later
                .take_while(|version| version.at <= replied)
                .find(|version| version.value == call.value)
        };
        let timestamp =
            (0..self.store.replica_count).find_map(stored_version).map(|version| version.timestamp);
        // A coordinator may read before it writes, so the write starts when the first message that delivered the value was sent.
        let departure = |replica| {
            let ends = [process, self.store.first_process + replica];
            Some(
                self.traffic
                    .last_arrived(ends, &WRITES, (received, stored_version(replica)?.at))?
                    .sent,
            )
        };
        let start = (0..self.store.replica_count).filter_map(departure).min().unwrap_or(received);
        let mut writers = Vec::new();
        for replica in 0..self.store.replica_count {
            let history = self.history(call.key, replica);
            let peer = self.store.first_process + replica;
            let stored =
                history.get(history.partition_point(|version| Some(version.timestamp) < timestamp));
            if stored.is_none() && self.is_non_replica(replica, call.key) {
                continue;
            }
            let mut exchange = Exchange {
                replica,
                counted: stored.map(|stored| stored.at.max(start)),
                ..Exchange::default()
            };
            if peer != process {
                exchange.request =
                    self.traffic.first_sent([process, peer], &WRITES, (start, replied));
                exchange.response = delivery_time(exchange.request).zip(exchange.counted).and_then(
                    |(arrived, stored)| {
                        self.traffic.first_sent(
                            [peer, process],
                            &[MessageKind::Acknowledge],
                            (arrived.max(stored), replied),
                        )
                    },
                );
                exchange.counted = delivery_time(exchange.response);
            }
            writers.push(exchange);
        }
        close_quorum(&mut writers, write_quorum, replied);
        ((quorum_exchanges(&writers).len() == write_quorum as usize) == succeeded)
            .then_some(writers)
    }

    fn replica_states(&self, key: u32, members: u32, moment: &RunSnapshot<'_>) -> Vec<Replica> {
        let at = moment.at;
        let replica = |replica| {
            if self.is_non_replica(replica, key) {
                return Replica { state: "other keys".to_owned(), ..Replica::default() };
            }
            if replica >= members {
                let hints = moment.report(self.store.first_process + replica, ReportName::Hints);
                let hints = Unit::counted(hints.unwrap_or(0) as u32, "hint");
                return Replica {
                    values: vec![(hints, String::new())],
                    state: "spare".to_owned(),
                    ..Replica::default()
                };
            }
            let held = self.version_at(key, replica, at);
            // The first time at which another replica stored a newer version.
            let newer = (0..self.store.replica_count).filter_map(|other| {
                let history = self.history(key, other);
                let is_old = |version: &StoredVersion| {
                    held.is_some_and(|held| version.timestamp <= held.timestamp)
                };
                Some(history.get(history.partition_point(is_old))?.at)
            });
            let since = newer.min().filter(|since| *since <= at);
            let lag = since.map(|since| Unit::Seconds.print((at - since).as_secs()));
            let (state, tone) = lag_state(lag);
            let name = self.versions.version_label(key, held.map_or(0, |held| held.value));
            let value = held.map(|held| format!("= {}", held.value));
            Replica {
                values: vec![(name, value.unwrap_or_default())],
                state,
                tone,
                ..Replica::default()
            }
        };
        (0..self.store.replica_count).map(replica).collect()
    }

    fn add_explanation(&self, example: &ReadExample, size: u32, figure: &mut Replicas) {
        let read = &example.read;
        let readers = quorum_exchanges(&example.readers);
        let writers = quorum_exchanges(&example.writers);
        let Attempt { call, replied, succeeded, .. } = read.attempt;
        let write = read.preceding_write.unwrap_or(read.attempt);
        let name = |value| self.versions.version_label(call.key, value);
        let written = name(write.call.value);
        let returned = name(call.value);
        let is_reader =
            |replica: &u32| succeeded && readers.iter().any(|reader| reader.replica == *replica);
        figure.overlap = writers.iter().map(|writer| writer.replica).filter(is_reader).collect();
        let overlaps = !figure.overlap.is_empty();
        (figure.caption, figure.tone) = if succeeded {
            describe_read_outcome(read.is_stale, overlaps, &written, &returned)
        } else {
            let responses = readers.len();
            (
                format!(
                    "Read failed: only {responses} of the {size} replicas in the read quorum responded."
                ),
                Tone::Bad,
            )
        };
        let tone = if figure.tone == Tone::Bad { Tone::Bad } else { Tone::Plain };
        figure.lanes = vec![
            Lane {
                label: "Write quorum".to_owned(),
                detail: format!("acked at {}", format_seconds(write.replied)),
                cells: writers
                    .iter()
                    .map(|writer| (writer.replica, written.clone(), Tone::Plain))
                    .collect(),
            },
            Lane {
                label: "Read quorum".to_owned(),
                detail: format!("at {}", format_seconds(replied)),
                cells: readers
                    .iter()
                    .map(|reader| (reader.replica, name(reader.value), tone))
                    .collect(),
            },
        ];
    }
}

/// Explains the result of a successful read.
fn describe_read_outcome(
    is_stale: bool,
    overlaps: bool,
    written: &str,
    returned: &str,
) -> (String, Tone) {
    match (is_stale, overlaps) {
        (true, false) => (
            format!(
                "Stale read: the quorums do not overlap, so the read returned {returned} and missed {written}."
            ),
            Tone::Bad,
        ),
        (true, true) => (
            format!(
                "Stale read: the quorums overlap, but last write wins picked {returned}, whose timestamp is higher even though {written} was written later."
            ),
            Tone::Bad,
        ),
        (false, false) => (
            format!(
                "The read and write quorums do not overlap, but the write replicated before the read, so the read returned {returned}."
            ),
            Tone::Busy,
        ),
        (false, true) => (
            format!(
                "The quorums overlap, so the read cannot miss {written}: it returned {returned}."
            ),
            Tone::Good,
        ),
    }
}

impl Source for QuorumSource {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let settings = settings_at::<QuorumSettings>(moment.plan, self.store.node, moment.at);
        let settings = settings.copied().unwrap_or_default();
        let QuorumSettings { replicas, write, read, .. } = settings;
        let rule = if read + write <= replicas {
            "R + W ≤ N: read and write quorums are not guaranteed to overlap"
        } else if settings.spares > 0 {
            "sloppy quorums may not overlap"
        } else {
            "R + W > N, quorums always overlap"
        };
        let shown =
            self.examples.partition_point(|example| example.read.attempt.replied <= moment.at);
        let example = self.examples[..shown].last();
        let first_key = self.stored_versions.first().map_or(0, |version| version.key);
        let key = example.map_or(first_key, |example| example.read.attempt.call.key);
        let mut figure = Replicas {
            heading: format!("N={replicas} W={write} R={read}: {rule}"),
            key,
            replicas: self.replica_states(key, self.quorums.ring().nodes(), moment),
            caption: "So far, no recorded request has read a key after it was written.".to_owned(),
            ..Replicas::default()
        };
        if let Some(example) = example {
            self.add_explanation(example, read, &mut figure);
        }
        self.store.finish_figure(moment, figure)
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.example_episode(run, focus, None)
    }

    fn example_episode(
        &self,
        (plan, _): (&Plan, &Recording),
        focus: Focus,
        partner: Option<Partner>,
    ) -> Option<Episode> {
        let sequence = QuorumDiagram::for_focus(self, plan, focus, partner)?;
        Some(Episode { clutter: sequence.is_overtaken().into(), ..sequence.axis().episode(focus)? })
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let mut drawing = Drawing {
            callout: Style::Plain.label("No write yet"),
            lanes: vec![drawing::Lane::new("", "Write")],
            ..Drawing::default()
        };
        drawing.lanes.extend(
            (0..self.store.replica_count).map(|replica| self.store.lane(moment.plan, replica)),
        );
        drawing.lanes.push(drawing::Lane::new("", "Read"));
        let focused = moment
            .focus
            .and_then(|focus| QuorumDiagram::for_focus(self, moment.plan, focus, moment.partner()));
        if let Some(sequence) =
            focused.or_else(|| QuorumDiagram::at(self, moment.plan, moment.example_time()))
        {
            sequence.draw(moment, &mut drawing);
        }
        drawing
    }
}
