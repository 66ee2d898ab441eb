//! Leader-follower stores: each replica's log against the leader's, and the entries that a failover drops.

use netsplit_base::collections::SortedSet;
use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{Observed, ReplicaRole};
use netsplit_machines::replication::leader_follower::{AckMode, LeaderFollowerSettings};

use super::operations::{Read, VersionNumbers};
use super::{
    Body, Log, Replica, Replicas, Source, StoreReplicas, format_seconds, lag_state, settings_at,
};
use crate::figures::appends::AppendHistory;
use crate::figures::causes::effect_with_cause;
use crate::figures::consensus::token_in_flight;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Content, Drawing, Label, Row, Style, Token};
use crate::figures::episode::Episode;
use crate::figures::system::SystemSource;
use netsplit_scenario::cause::{Cause, Harm};

/// The log entries that are drawn, and how many of them a failover may have dropped.
const VISIBLE_ENTRIES: u32 = 8;
const MAX_DROPPED_SHOWN: u32 = 6;

/// Consecutive entries of one term. Logs are linked lists of segments; segment 0 is the empty log.
#[derive(Clone, Copy, Default, Debug)]
struct Segment {
    term: u32,
    /// The log index before the segment's first entry.
    preceding_index: u32,
    previous: usize,
}

/// The state of a replica from an instant on.
#[derive(Clone, Copy, Default, Debug)]
struct ReplicaState {
    at: Instant,
    log_length: u32,
    segment: usize,
    is_leader: bool,
}

#[derive(Debug)]
pub(super) struct LeaderFollowerSource {
    store: StoreReplicas,
    segments: Vec<Segment>,
    histories: Vec<Vec<ReplicaState>>,
    /// Each new leader, with the start of its term.
    leaders: Vec<(Instant, u32)>,
    versions: VersionNumbers,
    stale_reads: Vec<Read>,
    appends: AppendHistory,
    system: SystemSource,
}

impl LeaderFollowerSource {
    pub(super) fn new(plan: &Plan, recording: &Recording, store: StoreReplicas) -> Self {
        let mut index = Self {
            store,
            segments: vec![Segment::default()],
            histories: vec![vec![ReplicaState::default()]; store.replica_count as usize],
            leaders: Vec::new(),
            versions: VersionNumbers::new(recording, store.node),
            stale_reads: Vec::new(),
            appends: AppendHistory::new(plan, recording, store.replicas()),
            system: SystemSource::new(plan, recording, Some(store.node as usize), &[]),
        };
        for observation in store.observations(recording) {
            index.observe(
                observation.at,
                observation.process - store.first_process,
                observation.what,
            );
        }
        for read in store.reads(plan, recording) {
            let has_expired =
                |last: &Read| read.attempt.replied - last.attempt.replied > store.example_duration;
            if read.is_stale && index.stale_reads.last().is_none_or(has_expired) {
                index.stale_reads.push(read);
            }
        }
        index
    }

    fn observe(&mut self, at: Instant, replica: u32, what: Observed) {
        let mut state = self.state_at(replica, at);
        match what {
            Observed::Became { role, .. } => {
                state.is_leader = role == ReplicaRole::Leader;
                if state.is_leader && self.leaders.last().is_none_or(|last| last.1 != replica) {
                    self.leaders.push((at, replica));
                }
            }
            Observed::Appended { index, term, .. } => {
                if state.segment == 0 || self.segments[state.segment].term != term {
                    let after = state.log_length;
                    let previous = state.segment;
                    state.segment = self.segments.len();
                    self.segments.push(Segment { term, preceding_index: after, previous });
                }
                state.log_length = index;
            }
            Observed::Truncated { after } | Observed::Crashed { after } => {
                (state.log_length, state.segment) = (after, self.segment_of(state.segment, after));
            }
            _ => return,
        }
        self.histories[replica as usize].push(ReplicaState { at, ..state });
    }

    fn history_until(&self, replica: u32, at: Instant) -> &[ReplicaState] {
        let history = &self.histories[replica as usize];
        &history[..history.partition_point(|state| state.at <= at)]
    }

    fn state_at(&self, replica: u32, at: Instant) -> ReplicaState {
        self.history_until(replica, at).last().copied().unwrap_or_default()
    }

    /// The segment of a log that holds this index.
    fn segment_of(&self, mut segment: usize, index: u32) -> usize {
        while segment > 0 && self.segments[segment].preceding_index >= index {
            segment = self.segments[segment].previous;
        }
        segment
    }

    /// The length of the common prefix of two logs.
    fn common_prefix_length(&self, logs: [ReplicaState; 2]) -> u32 {
        let mut index = logs[0].log_length.min(logs[1].log_length);
        while index > 0 {
            let [left, right] = logs.map(|log| self.segments[self.segment_of(log.segment, index)]);
            if left.term == right.term {
                break;
            }
            index = left.preceding_index.max(right.preceding_index);
        }
        index
    }

    fn replica_and_log(&self, replica: u32, leader: u32, at: Instant) -> (Replica, Log) {
        let follower = self.state_at(replica, at);
        let leader_state = self.state_at(leader, at);
        let matched = self.common_prefix_length([follower, leader_state]);
        let first_missing = self
            .appends
            .latest_append(self.store.first_process + leader, matched + 1, at)
            .filter(|_| matched < leader_state.log_length);
        let lag = first_missing.map(|entry| Unit::Seconds.print((at - entry.at).as_secs()));
        let (role, (state, tone)) = match (replica == leader, follower.is_leader) {
            (true, _) => ("leader", ("takes writes".to_owned(), Tone::Plain)),
            (false, true) => ("old leader", ("split brain".to_owned(), Tone::Bad)),
            (false, false) => ("follower", lag_state(lag)),
        };
        let replica = Replica {
            values: vec![(role.to_owned(), String::new())],
            state,
            tone,
            ..Replica::default()
        };
        let missing = leader_state.log_length - matched;
        (replica, Log { length: follower.log_length, matched, missing })
    }

    /// The cause, if an entry holds an acknowledged write that the run loses.
    fn lost_write_cause(
        &self,
        cursor: &Cursor<'_>,
        process: u32,
        index: u32,
        at: Instant,
    ) -> Option<Cause> {
        let request = self.appends.latest_append(process, index, at)?.request?;
        cursor.cause_at_store(Harm::LostWrites, request, self.store.first_process)
    }

    /// The note and the callout for the entries of a process that the new leader lacks.
    fn dropped_labels(&self, cursor: &Cursor<'_>, process: u32, log: &Log) -> (Label, Label) {
        let moment = cursor.sampled_moment();
        // A retried write has several entries.
        let mut counted_requests = SortedSet::new();
        let is_first_entry = |index: &u32| {
            let entry = self.appends.latest_append(process, *index, moment.at);
            counted_requests.insert(entry.and_then(|entry| entry.request))
        };
        let losses: Vec<_> = (log.matched + 1..=log.length)
            .filter(is_first_entry)
            .filter_map(|index| self.lost_write_cause(cursor, process, index, moment.at))
            .collect();
        if losses.is_empty() {
            let entries = Unit::counted(log.length - log.matched, "entry");
            // Only the measured causes show which writes are lost.
            let callout = match cursor.causes {
                Some(_) => Style::Good.label("The failover loses no acknowledged write"),
                None => Style::Plain.label(format!("The new leader lacks {entries}")),
            };
            return (Style::Idle.label(format!("{entries} to discard")), callout);
        }
        let lost = format!("{} lost", Unit::counted(losses.len() as u32, "write"));
        (
            Style::Bad.label(&lost),
            Style::Bad.label(effect_with_cause(moment.plan, &lost, losses.first().copied())),
        )
    }

    /// The entries of a process up to index `end`. Each shows the request that wrote it.
    fn log_row(&self, cursor: &Cursor<'_>, process: u32, log: &Log, end: u32, at: Instant) -> Row {
        let mut row = Row { content: Content::Log, ..Row::default() };
        for index in (end.saturating_sub(VISIBLE_ENTRIES) + 1..).take(VISIBLE_ENTRIES as usize) {
            let entry =
                self.appends.latest_append(process, index, at).filter(|_| index <= log.length);
            let style = match self.lost_write_cause(cursor, process, index, at) {
                _ if index <= log.matched => Style::Good,
                Some(_) => Style::Bad,
                None => Style::Waiting,
            };
            row.terms.push(entry.map_or(0, |entry| entry.term));
            row.chips.push(match entry.map(|entry| entry.request) {
                None => Label::default(),
                Some(_) if index == end && end < log.length => {
                    style.label(format!("+{}", log.length - end + 1))
                }
                Some(Some(request)) => style.label(format!("#{request}")),
                Some(None) => style.label("\u{b7}"),
            });
        }
        row
    }

    fn caption(
        &self,
        moment: &RunSnapshot<'_>,
        leaders: &[(Instant, u32)],
        logs: &[Log],
    ) -> (String, Tone) {
        let name = |replica| moment.name(self.store.first_process + replica);
        let leader = leaders.last().map_or(0, |last| last.1);
        if moment.status(self.store.first_process + leader) != Status::Up {
            let text = "The leader is down: writes fail until the leader recovers or a follower is promoted.";
            return (text.to_owned(), Tone::Bad);
        }
        let shown = self.stale_reads.partition_point(|read| read.attempt.replied <= moment.at);
        if let Some(Read { attempt, preceding_write: Some(write), .. }) =
            self.stale_reads[..shown].last()
            && moment.at - attempt.replied <= self.store.example_duration * 2
            && logs.iter().all(|log| log.length == log.matched)
        {
            let key = attempt.call.key;
            let [old, new] = [attempt, write]
                .map(|operation| self.versions.version_label(key, operation.call.value));
            let replica = moment.name(attempt.process);
            let text = format!(
                "Stale read: {replica} returned {old} for key {key} after {new} was acknowledged."
            );
            return (text, Tone::Bad);
        }
        if let [.., (_, old), (since, new)] = *leaders {
            let logs = [old, new].map(|replica| self.state_at(replica, since));
            // Only asynchronous replication acknowledges entries that no follower has.
            let settings =
                settings_at::<LeaderFollowerSettings>(moment.plan, self.store.node, since);
            let is_async = settings.is_some_and(|settings| settings.acknowledge == AckMode::Async);
            let loss_tone = if is_async { Tone::Bad } else { Tone::Busy };
            let (text, tone) = match logs[0].log_length - self.common_prefix_length(logs) {
                0 => ("with all entries".to_owned(), Tone::Good),
                1 => ("without the last entry".to_owned(), loss_tone),
                count => (format!("without the last {count} entries"), loss_tone),
            };
            let since = format_seconds(since);
            let new = name(new);
            return (
                format!(
                    "Failover at {since}: {new} took over as leader {text} of the old leader's log."
                ),
                tone,
            );
        }
        let text = match logs.iter().map(|log| log.missing).max() {
            Some(max_lag @ 1..) => format!(
                "The slowest follower is {} behind the leader.",
                Unit::counted(max_lag, "entry")
            ),
            _ => "Every replica has the leader's whole log.".to_owned(),
        };
        (text, Tone::Plain)
    }

    /// Adds the messages that carry the followed write between the replicas.
    fn add_replication(&self, cursor: &Cursor<'_>, drawing: &mut Drawing) {
        let Some(path) = cursor
            .focused_request()
            .and_then(|id| self.appends.write_path(cursor.recording, id, cursor.at))
        else {
            return;
        };
        let replicas = self.store.replicas();
        for transit in &path.transits {
            let [from, to] = transit.ends.map(|process| {
                self.system.graph.vertex_of(process).filter(|_| replicas.contains(&process))
            });
            let token = from.zip(to).and_then(|cards| {
                token_in_flight(
                    &drawing.wires,
                    cards.into(),
                    (transit.sent, transit.arrives),
                    cursor.at,
                )
            });
            if let Some(token) = token {
                let name = transit.kind.word();
                drawing.tokens.push(Token {
                    serial: u32::MAX - token.place,
                    label: Style::Active.label(name),
                    message: Some(transit.message(cursor.plan, name, path.focus)),
                    ..token
                });
            }
        }
    }
}

impl Source for LeaderFollowerSource {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let settings =
            settings_at::<LeaderFollowerSettings>(moment.plan, self.store.node, moment.at);
        let heading = match settings.map(|settings| settings.acknowledge) {
            Some(AckMode::Sync) => "Synchronous: writes wait for all live followers",
            Some(AckMode::SemiSync) => "Semi-synchronous: writes wait for one follower",
            _ => "Asynchronous: writes wait for no follower",
        };
        let leaders =
            &self.leaders[..self.leaders.partition_point(|&(elected, _)| elected <= moment.at)];
        let leader = leaders.last().map_or(0, |last| last.1);
        let mut figure = Replicas { heading: heading.to_owned(), ..Replicas::default() };
        for replica in 0..self.store.replica_count {
            let (replica, log) = self.replica_and_log(replica, leader, moment.at);
            figure.replicas.push(replica);
            figure.logs.push(log);
        }
        (figure.caption, figure.tone) = self.caption(moment, leaders, &figure.logs);
        self.store.finish_figure(moment, figure)
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.system.episode_of(run, focus)
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let mut drawing = self.system.drawing(moment);
        let at = moment.sampled_moment().at;
        let leader =
            self.leaders.iter().rfind(|&&(elected, _)| elected <= at).map_or(0, |last| last.1);
        let replicas: Vec<_> = (0..self.store.replica_count)
            .map(|replica| self.replica_and_log(replica, leader, at))
            .collect();
        let diverged = replicas.iter().map(|(_, log)| log).find(|log| log.length > log.matched);
        let has_lease = settings_at::<LeaderFollowerSettings>(moment.plan, self.store.node, at)
            .is_some_and(|settings| settings.fencing);
        let is_leader_up = moment.status(self.store.first_process + leader) == Status::Up;
        let end = diverged
            .map_or(replicas[leader as usize].1.length, |log| log.matched + MAX_DROPPED_SHOWN);
        for ((replica, log), process) in replicas.iter().zip(self.store.first_process..) {
            let vertex = self.system.graph.vertex_of(process);
            let Some(card) = self
                .system
                .card_mut(&mut drawing, process)
                .filter(|card| card.id == crate::figures::process_id(moment, process))
            else {
                continue;
            };
            card.rows.retain(|row| row.queue_scale > 0);
            card.rows.insert(0, self.log_row(moment, process, log, end, at));
            let number = process - self.store.first_process;
            card.tag = match (number == leader, self.state_at(number, at).is_leader) {
                (_, true) if card.is_down => Style::Plain.label("was leader"),
                (true, true) => Style::Good.label("leader"),
                (false, true) => Style::Bad.label("old leader"),
                (true, false) if has_lease && card.is_cut_off && !card.is_down => {
                    Style::Waiting.label("lease expired")
                }
                (true, false) => Style::Waiting.label("not leading"),
                (false, false) => Style::Plain.label("follower"),
            };
            if log.length > log.matched {
                let (note, callout) = self.dropped_labels(moment, process, log);
                card.notes = vec![note];
                let cause = (log.matched + 1..=log.length)
                    .find_map(|index| self.lost_write_cause(moment, process, index, at));
                drawing.set_callout(callout, cause, moment.plan);
                drawing.subject = vertex;
            } else if log.missing > 0 && !is_leader_up {
                card.notes.push(
                    Style::Waiting.label(format!("lacks {}", Unit::counted(log.missing, "entry"))),
                );
            } else if replica.tone == Tone::Busy {
                card.notes.push(Style::Waiting.label(&replica.state));
            }
        }
        if !moment.is_playing {
            self.add_replication(moment, &mut drawing);
        }
        drawing
    }
}
