//! Leader-follower stores: each replica's log against the leader's, and the entries that a failover drops.

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Facts, Moment};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{Observed, ReplicaRole, Status};
use netsplit_machines::replication::leader_follower::{Acknowledge, LeaderFollowerSettings};

use super::operations::{self, Read, Versions};
use super::{Body, Log, Replica, Replicas, Source, Store, lag_state, seconds, settings_at};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Content, Drawing, Label, Row, Style};
use crate::figures::episode::Episode;
use crate::figures::system::System;
use netsplit_scenario::internal::cause::Harm;
use netsplit_scenario::internal::counted;

/// The log entries that are drawn, and how many of them a failover may have dropped.
const ENTRIES: u32 = 12;
const DROPPED: u32 = 9;

/// Consecutive entries of one term. Logs are linked lists of segments; segment 0 is the empty log.
#[derive(Clone, Copy, Default, Debug)]
struct Segment {
    term: u32,
    /// The log index before the segment's first entry.
    after: u32,
    previous: usize,
}

/// The state of a replica from an instant on.
#[derive(Clone, Copy, Default, Debug)]
struct State {
    at: Instant,
    length: u32,
    segment: usize,
    leads: bool,
    /// The position in the replica's history since which its log has only grown.
    grows_from: usize,
}

#[derive(Debug)]
pub(super) struct Index {
    store: Store,
    segments: Vec<Segment>,
    histories: Vec<Vec<State>>,
    /// Each new leader, with the start of its term.
    leaders: Vec<(Instant, u32)>,
    versions: Versions,
    stale_reads: Vec<Read>,
    /// False if every entry that a failover drops was unacknowledged.
    loses_writes: bool,
    system: System,
}

impl Index {
    pub(super) fn new(plan: &Plan, recording: &Recording, store: Store) -> Self {
        let mut index = Self {
            store,
            segments: vec![Segment::default()],
            histories: vec![vec![State::default()]; store.count as usize],
            leaders: Vec::new(),
            versions: Versions::new(recording, store),
            stale_reads: Vec::new(),
            loses_writes: false,
            system: System::new(plan, recording, Some(store.node as usize), &[]),
        };
        for seen in store.observations(recording) {
            index.observe(seen.at, seen.process - store.first, seen.what);
        }
        // The rest of an unfinished run is unknown.
        index.loses_writes = index.leaders.len() > 1
            && (recording.seed().is_none()
                || !Harm::LostWrites
                    .parts(&Facts::new(plan, recording))
                    .is_empty());
        for read in operations::reads(
            &operations::attempts(plan, recording, store),
            &index.versions,
        ) {
            let is_due = |last: &Read| read.attempt.replied - last.attempt.replied > store.hold;
            if read.is_stale && index.stale_reads.last().is_none_or(is_due) {
                index.stale_reads.push(read);
            }
        }
        index
    }

    fn observe(&mut self, at: Instant, replica: u32, what: Observed) {
        let mut state = self.state(replica, at);
        match what {
            Observed::Became { role, .. } => {
                state.leads = role == ReplicaRole::Leader;
                if state.leads && self.leaders.last().is_none_or(|last| last.1 != replica) {
                    self.leaders.push((at, replica));
                }
            }
            Observed::Appended { index, term, .. } => {
                if state.segment == 0 || self.segments[state.segment].term != term {
                    let (after, previous) = (state.length, state.segment);
                    state.segment = self.segments.len();
                    self.segments.push(Segment {
                        term,
                        after,
                        previous,
                    });
                }
                state.length = index;
            }
            Observed::Truncated { after } | Observed::Crashed { after } => {
                (state.length, state.segment) = (after, self.segment_of(state.segment, after));
                state.grows_from = self.histories[replica as usize].len();
            }
            _ => return,
        }
        self.histories[replica as usize].push(State { at, ..state });
    }

    fn history(&self, replica: u32, at: Instant) -> &[State] {
        let history = &self.histories[replica as usize];
        &history[..history.partition_point(|state| state.at <= at)]
    }

    fn state(&self, replica: u32, at: Instant) -> State {
        self.history(replica, at)
            .last()
            .copied()
            .unwrap_or_default()
    }

    /// The segment of a log that holds this index.
    fn segment_of(&self, mut segment: usize, index: u32) -> usize {
        while segment > 0 && self.segments[segment].after >= index {
            segment = self.segments[segment].previous;
        }
        segment
    }

    /// The length of the common prefix of two logs.
    fn matched(&self, logs: [State; 2]) -> u32 {
        let mut index = logs[0].length.min(logs[1].length);
        while index > 0 {
            let [left, right] = logs.map(|log| self.segments[self.segment_of(log.segment, index)]);
            if left.term == right.term {
                break;
            }
            index = left.after.max(right.after);
        }
        index
    }

    fn replica(&self, replica: u32, leader: u32, at: Instant) -> (Replica, Log) {
        let (follower, head) = (self.state(replica, at), self.state(leader, at));
        let matched = self.matched([follower, head]);
        let growth = &self.history(leader, at)[head.grows_from..];
        let first_missing = growth.get(growth.partition_point(|state| state.length <= matched));
        let lag = first_missing.map(|state| Unit::Seconds.print((at - state.at).as_secs()));
        let (role, (state, tone)) = match (replica == leader, follower.leads) {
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
        let missing = head.length - matched;
        (
            replica,
            Log {
                length: follower.length,
                matched,
                missing,
            },
        )
    }

    /// The note and the callout for entries that the new leader lacks.
    fn dropped(&self, count: u32) -> (Label, Label) {
        let writes = counted(count, "write", "writes");
        if self.loses_writes {
            (
                Style::Bad.says(format!("{writes} lost")),
                Style::Bad.says(format!("The new leader lacks {writes}")),
            )
        } else {
            (
                Style::Idle.says(format!("{count} unacknowledged")),
                Style::Good.says("The new leader has every acknowledged write"),
            )
        }
    }

    fn caption(
        &self,
        moment: &Moment<'_>,
        leaders: &[(Instant, u32)],
        logs: &[Log],
    ) -> (String, Tone) {
        let name = |replica| moment.name(self.store.first + replica);
        let leader = leaders.last().map_or(0, |last| last.1);
        if moment.status(self.store.first + leader) != Status::Up {
            let text = "The leader is down: writes fail until the leader recovers or a follower is promoted.";
            return (text.to_owned(), Tone::Bad);
        }
        let shown = self
            .stale_reads
            .partition_point(|read| read.attempt.replied <= moment.at);
        if let Some(Read {
            attempt,
            write: Some(write),
            ..
        }) = self.stale_reads[..shown].last()
            && moment.at - attempt.replied <= self.store.hold * 2
            && logs.iter().all(|log| log.length == log.matched)
        {
            let key = attempt.call.key;
            let [old, new] =
                [attempt, write].map(|operation| self.versions.name(key, operation.call.value));
            let replica = moment.name(attempt.process);
            let text = format!(
                "Stale read: {replica} returned {old} for key {key} after {new} was acknowledged."
            );
            return (text, Tone::Bad);
        }
        if let [.., (_, old), (since, new)] = *leaders {
            let logs = [old, new].map(|replica| self.state(replica, since));
            // Only asynchronous replication acknowledges entries that no follower has.
            let settings =
                settings_at::<LeaderFollowerSettings>(moment.plan, self.store.node, since);
            let is_async =
                settings.is_some_and(|settings| settings.acknowledge == Acknowledge::Async);
            let loss = if is_async { Tone::Bad } else { Tone::Busy };
            let (text, tone) = match logs[0].length - self.matched(logs) {
                0 => ("with all entries".to_owned(), Tone::Good),
                1 => ("without the last entry".to_owned(), loss),
                count => (format!("without the last {count} entries"), loss),
            };
            let (since, new) = (seconds(since), name(new));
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
                counted(max_lag, "entry", "entries")
            ),
            _ => "Every replica has the leader's whole log.".to_owned(),
        };
        (text, Tone::Plain)
    }
}

impl Source for Index {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let settings =
            settings_at::<LeaderFollowerSettings>(moment.plan, self.store.node, moment.at);
        let heading = match settings.map(|settings| settings.acknowledge) {
            Some(Acknowledge::Sync) => "Synchronous: writes wait for all live followers",
            Some(Acknowledge::SemiSync) => "Semi-synchronous: writes wait for one follower",
            _ => "Asynchronous: writes wait for no follower",
        };
        let leaders = &self.leaders[..self
            .leaders
            .partition_point(|&(elected, _)| elected <= moment.at)];
        let leader = leaders.last().map_or(0, |last| last.1);
        let mut figure = Replicas {
            heading: heading.to_owned(),
            ..Replicas::default()
        };
        for replica in 0..self.store.count {
            let (replica, log) = self.replica(replica, leader, moment.at);
            figure.replicas.push(replica);
            figure.logs.push(log);
        }
        (figure.caption, figure.tone) = self.caption(moment, leaders, &figure.logs);
        self.store.finish(moment, figure)
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.system.episode_of(run, focus)
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let (mut drawing, at) = (self.system.drawing(moment), moment.steady().at);
        let leader = self
            .leaders
            .iter()
            .rfind(|&&(elected, _)| elected <= at)
            .map_or(0, |last| last.1);
        let replicas: Vec<_> = (0..self.store.count)
            .map(|replica| self.replica(replica, leader, at))
            .collect();
        let diverged = replicas
            .iter()
            .map(|(_, log)| log)
            .find(|log| log.length > log.matched);
        let dropped = self.dropped(0).0.style;
        let end = diverged.map_or(replicas[leader as usize].1.length, |log| {
            log.length.min(log.matched + DROPPED)
        });
        for ((replica, log), process) in replicas.iter().zip(self.store.first..) {
            let vertex = self.system.graph.vertex_of(process);
            let Some(card) = self
                .system
                .card(&mut drawing, process)
                .filter(|card| card.id == crate::figures::process_id(moment, process))
            else {
                continue;
            };
            let chip = |index: u32| match index {
                _ if index <= log.matched => Style::Active.says(index.to_string()),
                _ if index == end && end < log.length => {
                    dropped.says(format!("+{}", (log.length - end + 1).min(99)))
                }
                _ if index <= log.length => dropped.says(index.to_string()),
                _ => Label::default(),
            };
            let chips = (end.saturating_sub(ENTRIES) + 1..=end).map(chip).collect();
            card.rows.retain(|row| row.queue_scale > 0);
            card.rows.insert(
                0,
                Row {
                    content: Content::Log,
                    chips,
                    ..Row::default()
                },
            );
            let role = &replica.values[0].0;
            card.tag = if role == "leader" {
                Style::Good
            } else {
                Style::Plain
            }
            .says(role);
            if log.length > log.matched {
                let (note, callout) = self.dropped(log.length - log.matched);
                card.notes = vec![note];
                (drawing.callout, drawing.subject) = (callout, vertex);
            } else if replica.tone == Tone::Busy {
                card.notes.push(Style::Waiting.says(&replica.state));
            }
        }
        drawing
    }
}
