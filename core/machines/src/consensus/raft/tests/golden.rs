//! Golden traces: every message of an election, a replication and the repair of a conflict.

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::super::super::{ClientCommand, Payload};
use super::super::{
    AppendEntries, Appended, Content, Durable, Entry, Input, Members, Parameters, Position,
    RaftMessage, Timer,
};
use super::{Journal, Replica, TestEffect, TestInput};
use std::fmt::Write as _;

/// Three replicas with instant, in-order message delivery and instant syncs.
struct ScriptedCluster {
    replicas: Vec<Replica>,
    /// Messages in flight.
    in_transit: Vec<(u32, u32, RaftMessage<u32, Journal>)>,
    trace: String,
}

/// Formats log entries as `term:content`, separated by spaces.
fn format_entries<'a>(entries: impl Iterator<Item = &'a Entry<u32>>) -> String {
    let format_entry = |entry: &Entry<u32>| match &entry.content {
        Content::Payload(Payload::Noop) => format!("{}:noop", entry.term),
        Content::Payload(Payload::Command { command, .. }) => format!("{}:{command}", entry.term),
        Content::Configuration(config) => {
            let member_ids = |members: Members| members.iter().map(|member| member.to_string());
            let [old, new] = [config.outgoing, config.members]
                .map(|members| member_ids(members).collect::<String>());
            let separator = if old.is_empty() { "" } else { "+" };
            format!("{}:members {old}{separator}{new}", entry.term)
        }
    };
    entries.map(format_entry).collect::<Vec<_>>().join(" ")
}

fn format_position(Position { term, index }: Position) -> String {
    format!("{index} (term {term})")
}

fn describe(message: &RaftMessage<u32, Journal>) -> String {
    match message {
        RaftMessage::PreVote { term, last_log } => {
            format!("PreVote after term {term}, log ends at {}", format_position(*last_log))
        }
        RaftMessage::PreVoteReply { term, granted, .. } => {
            format!("PreVoteReply term {term}, granted {granted}")
        }
        RaftMessage::LeadershipTransfer { term, is_successor } => {
            format!("LeadershipTransfer term {term}, successor {is_successor}")
        }
        RaftMessage::RequestVote { term, last_log } => {
            format!("RequestVote term {term}, log ends at {}", format_position(*last_log))
        }
        RaftMessage::RequestVoteReply { term, granted } => {
            format!("RequestVoteReply term {term}, granted {granted}")
        }
        RaftMessage::AppendEntries(AppendEntries {
            term,
            previous,
            entries: new,
            leader_commit,
            ..
        }) => format!(
            "AppendEntries term {term}, after {}, [{}], commit {leader_commit}",
            format_position(*previous),
            format_entries(new.iter())
        ),
        RaftMessage::AppendEntriesReply { term, appended, .. } => {
            let appended = match appended {
                Appended::Matched { index } => format!("matched {index}"),
                Appended::Conflict { term, first, .. } => {
                    format!("conflict, term {term:?} from {first}")
                }
                Appended::Stale => "stale".into(),
            };
            format!("AppendEntriesReply term {term}, {appended}")
        }
        RaftMessage::InstallSnapshot { term, snapshot, .. } => {
            format!("InstallSnapshot term {term}, up to {}", format_position(snapshot.last))
        }
    }
}

impl ScriptedCluster {
    fn new(parameters: Parameters, disks: [Durable<u32, Journal>; 3]) -> Self {
        let replica =
            |(me, disk)| Replica::recover(me, Members::first(3), parameters, disk, &mut Vec::new());
        Self {
            replicas: (0..).zip(disks).map(replica).collect(),
            in_transit: Vec::new(),
            trace: String::new(),
        }
    }

    fn feed_input(&mut self, to: u32, input: TestInput) {
        let mut out = Vec::new();
        self.replicas[to as usize].step(Instant::ZERO, input, &mut out);
        let is_persist = |effect: &&TestEffect| matches!(effect, Output::Persist(_));
        let records = out.iter().filter(is_persist).count() as u64;
        for effect in out {
            match effect {
                Output::Send { to: receiver, message } => {
                    self.in_transit.push((to, receiver, message));
                }
                Output::Reply { request, answer } => {
                    writeln!(self.trace, "{to} -> client {request}: {answer:?}").unwrap();
                }
                Output::Persist(_) | Output::SetTimer { .. } | Output::CancelTimer(_) => {}
            }
        }
        if records > 0 {
            self.feed_input(to, Input::Persisted { records });
        }
    }

    /// Adds `heading` to the trace, passes an input to a replica, and delivers the resulting messages to the `reachable` replicas.
    fn run_step(&mut self, heading: &str, to: u32, input: TestInput, reachable: &[u32]) {
        writeln!(self.trace, "{heading}").unwrap();
        self.feed_input(to, input);
        while !self.in_transit.is_empty() {
            let (from, to, message) = self.in_transit.remove(0);
            if reachable.contains(&to) {
                writeln!(self.trace, "{from} -> {to}: {}", describe(&message)).unwrap();
                self.feed_input(to, Input::Received { from, message });
            }
        }
    }

    fn assert_trace(&self, expected_trace: &str) {
        let lines = expected_trace.lines().map(str::trim).filter(|line| !line.is_empty());
        let expected: Vec<&str> = lines.collect();
        let actual: Vec<&str> = self.trace.lines().collect();
        assert_eq!(actual, expected, "\n{}", self.trace);
    }
}

fn write_request(value: u32) -> TestInput {
    let command = ClientCommand::Execute { stamp: None, command: value };
    let request = u64::from(value);
    Input::Request { request, command }
}

fn disk_with_log(term: u64, terms: &[u64]) -> Durable<u32, Journal> {
    let mut disk = Durable { term, ..Durable::default() };
    for (term, command) in terms.iter().zip(1..) {
        disk.log.push(Entry {
            term: *term,
            content: Content::Payload(Payload::Command { stamp: None, command }),
        });
    }
    disk
}

#[test]
fn election_and_replication_match_the_golden_trace() {
    let mut cluster = ScriptedCluster::new(Parameters::default(), Default::default());
    cluster.run_step("0 times out", 0, Input::Timer(Timer::Election), &[0, 1, 2]);
    cluster.run_step("a client asks, and 2 hears nothing", 0, write_request(42), &[0, 1]);
    cluster.run_step("a heartbeat", 0, Input::Timer(Timer::Heartbeat), &[0, 1, 2]);
    cluster.assert_trace(
        "
        0 times out
        0 -> 1: RequestVote term 1, log ends at 0 (term 0)
        0 -> 2: RequestVote term 1, log ends at 0 (term 0)
        1 -> 0: RequestVoteReply term 1, granted true
        2 -> 0: RequestVoteReply term 1, granted true
        0 -> 1: AppendEntries term 1, after 0 (term 0), [1:noop], commit 0
        0 -> 2: AppendEntries term 1, after 0 (term 0), [1:noop], commit 0
        1 -> 0: AppendEntriesReply term 1, matched 1
        2 -> 0: AppendEntriesReply term 1, matched 1
        a client asks, and 2 hears nothing
        0 -> 1: AppendEntries term 1, after 1 (term 1), [1:42], commit 1
        1 -> 0: AppendEntriesReply term 1, matched 2
        0 -> client 42: Done(1)
        a heartbeat
        0 -> 1: AppendEntries term 1, after 2 (term 1), [], commit 2
        0 -> 2: AppendEntries term 1, after 2 (term 1), [], commit 2
        1 -> 0: AppendEntriesReply term 1, matched 2
        2 -> 0: AppendEntriesReply term 1, conflict, term None from 2
        0 -> 2: AppendEntries term 1, after 1 (term 1), [1:42], commit 2
        2 -> 0: AppendEntriesReply term 1, matched 2
        ",
    );
}

#[test]
fn pre_vote_matches_the_golden_trace() {
    let parameters = Parameters { pre_vote: true, ..Parameters::default() };
    let mut cluster = ScriptedCluster::new(parameters, Default::default());
    cluster.run_step("0 times out", 0, Input::Timer(Timer::Election), &[0, 1]);
    cluster.assert_trace(
        "
        0 times out
        0 -> 1: PreVote after term 0, log ends at 0 (term 0)
        1 -> 0: PreVoteReply term 0, granted true
        0 -> 1: RequestVote term 1, log ends at 0 (term 0)
        1 -> 0: RequestVoteReply term 1, granted true
        0 -> 1: AppendEntries term 1, after 0 (term 0), [1:noop], commit 0
        1 -> 0: AppendEntriesReply term 1, matched 1
        ",
    );
}

#[test]
fn log_repair_matches_the_golden_trace() {
    // As in figure 7 of the Raft paper, the follower's log ends with entries that the leader of term 2 never committed.
    let divergent_disk = disk_with_log(2, &[1, 1, 2, 2, 2]);
    let mut cluster = ScriptedCluster::new(
        Parameters::default(),
        [disk_with_log(3, &[1, 1, 3, 3]), divergent_disk, disk_with_log(3, &[1, 1, 3, 3])],
    );
    cluster.run_step("0 times out", 0, Input::Timer(Timer::Election), &[0, 1, 2]);
    assert_eq!(cluster.replicas[0].log(), cluster.replicas[1].log());
    cluster.assert_trace(
        "
        0 times out
        0 -> 1: RequestVote term 4, log ends at 4 (term 3)
        0 -> 2: RequestVote term 4, log ends at 4 (term 3)
        1 -> 0: RequestVoteReply term 4, granted true
        2 -> 0: RequestVoteReply term 4, granted true
        0 -> 1: AppendEntries term 4, after 4 (term 3), [4:noop], commit 0
        0 -> 2: AppendEntries term 4, after 4 (term 3), [4:noop], commit 0
        1 -> 0: AppendEntriesReply term 4, conflict, term Some(2) from 3
        2 -> 0: AppendEntriesReply term 4, matched 5
        0 -> 1: AppendEntries term 4, after 2 (term 1), [3:3 3:4 4:noop], commit 0
        1 -> 0: AppendEntriesReply term 4, matched 5
        ",
    );
}
