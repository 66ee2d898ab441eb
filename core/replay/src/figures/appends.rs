//! The entries that the replicas of a store appended to their logs, and the path of one write through them.

use std::ops::Range;

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{MessageKind, Observed};
use netsplit_engine::write_values::writer_of;

use super::consensus::message_label;
use super::cursor::Focus;
use super::drawing::Message;
use super::traffic::{Traffic, Transit};

const APPEND_KINDS: [MessageKind; 2] = [MessageKind::Entries, MessageKind::Accept];
const ACK_KINDS: [MessageKind; 2] = [MessageKind::Acknowledge, MessageKind::Accepted];

/// One replica's copy of a log entry.
#[derive(Clone, Copy, Debug)]
pub(super) struct Append {
    pub index: u32,
    pub term: u32,
    pub at: Instant,
    pub process: u32,
    /// The client request; `None` for an entry without a write.
    pub request: Option<u32>,
}

#[derive(Debug)]
pub(super) struct AppendHistory {
    processes: Range<u32>,
    /// The copies at each log index, in order of time.
    by_index: Vec<Vec<Append>>,
    /// For each replica, the time and new value of each change to its applied index.
    applied_index_history: Vec<Vec<(Instant, u32)>>,
    /// The first entry that each truncation removed, with the time of the truncation.
    pub overwritten: Vec<Append>,
    /// True if a client sends a write, or a log holds one.
    pub has_writes: bool,
    pub traffic: Traffic,
}

/// A write on its way from the client to the logs, and back.
pub(super) struct WritePath {
    pub request: u32,
    pub focus: Option<Focus>,
    /// The leader's copy.
    pub entry: Append,
    /// When that leader applied the entry; [`Instant::NEVER`] if it did not.
    pub committed: Instant,
    /// The write's messages, in the order of sending.
    pub transits: Vec<Transit>,
}

impl AppendHistory {
    pub(super) fn new(plan: &Plan, recording: &Recording, processes: Range<u32>) -> Self {
        let mut appends = Self {
            by_index: Vec::new(),
            applied_index_history: vec![Vec::new(); processes.len()],
            overwritten: Vec::new(),
            has_writes: recording.operations.iter().any(|request| request.kind.mutates()),
            traffic: Traffic::new(plan, recording, &processes),
            processes,
        };
        for observation in &recording.observations {
            let at = observation.at;
            let process = observation.process;
            match observation.what {
                _ if !appends.processes.contains(&process) => {}
                Observed::Appended { index, term, value, .. } => {
                    let by_index = &mut appends.by_index;
                    let request = writer_of(value);
                    appends.has_writes |= request.is_some();
                    by_index.resize(by_index.len().max(index as usize + 1), Vec::new());
                    by_index[index as usize].push(Append { index, term, at, process, request });
                }
                Observed::Applied { index } => {
                    appends.applied_index_history[(process - appends.processes.start) as usize]
                        .push((at, index));
                }
                Observed::Truncated { after } => {
                    let removed = appends.latest_append(process, after + 1, at);
                    appends.overwritten.extend(removed.map(|entry| Append { at, ..entry }));
                }
                // A follower makes room for a snapshot, which may well hold the same entries.
                Observed::Installed { .. } => {
                    appends.overwritten.pop_if(|entry| (entry.process, entry.at) == (process, at));
                }
                _ => {}
            }
        }
        appends
    }

    fn appends_at_index(&self, index: u32) -> &[Append] {
        self.by_index.get(index as usize).map_or(&[], Vec::as_slice)
    }

    /// The last entry that a process has appended at an index. Its log may have become shorter since.
    pub(super) fn latest_append(&self, process: u32, index: u32, at: Instant) -> Option<Append> {
        let mut copies = self.appends_at_index(index).iter();
        copies.rfind(|copy| copy.process == process && copy.at <= at).copied()
    }

    /// The path of a request's write. If retries have appended it several times, this is the latest entry by `at`, or else the first.
    pub(super) fn write_path(
        &self,
        recording: &Recording,
        request: u32,
        at: Instant,
    ) -> Option<WritePath> {
        let originals = self
            .by_index
            .iter()
            .filter_map(|copies| copies.iter().find(|copy| copy.request == Some(request)));
        let entry = *originals.min_by_key(|entry| (entry.at > at, entry.at.0.abs_diff(at.0)))?;
        let applied = &self.applied_index_history[(entry.process - self.processes.start) as usize];
        let mut later = applied[applied.partition_point(|(time, _)| *time < entry.at)..].iter();
        let commit_time = later.find(|(_, index)| *index >= entry.index).map(|(time, _)| *time);
        let is_kept = |time: &Instant| {
            self.latest_append(entry.process, entry.index, *time)
                .is_some_and(|kept| kept.term == entry.term)
        };
        let mut path = WritePath {
            request,
            focus: Focus::request(recording, request),
            entry,
            committed: commit_time.filter(is_kept).unwrap_or(Instant::NEVER),
            transits: self.traffic.request_transits(recording, request),
        };
        for follower in self.processes.clone().filter(|process| *process != entry.process) {
            self.add_replication(&mut path, follower);
        }
        sort::by_key(&mut path.transits, |transit| transit.sent);
        Some(path)
    }

    /// Adds the message that brought the entry to a follower, a first attempt that was lost, and the acknowledgement.
    fn add_replication(&self, path: &mut WritePath, follower: u32) {
        let entry = path.entry;
        let traffic = &self.traffic;
        let outward = [entry.process, follower];
        let back = [follower, entry.process];
        let mut copies = self.appends_at_index(entry.index).iter();
        let follower_append =
            copies.find(|copy| (copy.process, copy.term) == (follower, entry.term));
        let first_attempt = traffic.first_sent(
            outward,
            &APPEND_KINDS,
            (entry.at, follower_append.map_or(path.committed, |copy| copy.at)),
        );
        path.transits.extend(first_attempt.filter(|first| first.is_lost));
        if let Some(copy) = follower_append
            && let Some(append) = traffic.last_arrived(outward, &APPEND_KINDS, (entry.at, copy.at))
        {
            let last_ack = traffic.last_arrived(back, &ACK_KINDS, (copy.at, path.committed));
            let committing_ack = last_ack.filter(|ack| ack.arrives == path.committed);
            path.transits.push(append);
            path.transits.extend(committing_ack.or(traffic.first_sent(
                back,
                &ACK_KINDS,
                (copy.at, Instant::NEVER),
            )));
        }
    }
}

impl WritePath {
    /// One of the write's messages, with its meaning for the write.
    pub(super) fn message(&self, plan: &Plan, transit: &Transit) -> Message {
        let meaning = match transit.kind {
            MessageKind::Write => return transit.message(plan, "write", self.focus),
            MessageKind::Success => "It confirms the write.".to_owned(),
            kind if APPEND_KINDS.contains(&kind) => {
                format!("It carries the write, which is log entry {}.", self.entry.index)
            }
            kind if !ACK_KINDS.contains(&kind) => String::new(),
            _ if transit.arrives == self.committed => {
                "It completes the quorum, so the write commits.".to_owned()
            }
            _ => "The follower has stored the write.".to_owned(),
        };
        let name = message_label(transit.kind).0;
        transit.message(plan, name, self.focus).meaning(meaning)
    }

    pub(super) fn messages(&self, plan: &Plan) -> Vec<Message> {
        self.transits.iter().map(|transit| self.message(plan, transit)).collect()
    }
}
