//! The state of etcd's nodes, as far as a script's output shows it.

use std::collections::BTreeMap;

use super::super::super::super::Payload;
use super::super::super::{Configuration, Content, Entry, Index, Members, Role, Term};
use super::super::Replica;
use super::interpreter::Interpreter;
use super::{command_of, numbers};

#[derive(Default)]
struct Node {
    role_and_term: Option<(Role, Term)>,
    commit_index: Option<Index>,
    /// The end of the log. All configuration entries are alike.
    entries: BTreeMap<Index, Entry<u32>>,
    /// An index that the leader knows this node to have.
    match_index: Option<Index>,
    voters: Option<Members>,
}

#[derive(Default)]
pub(super) struct Expected {
    nodes: BTreeMap<u64, Node>,
    /// True while etcd prints nothing, so that a command makes the known state obsolete.
    is_muted: bool,
}

fn role_of(word: &str) -> Role {
    match word.to_lowercase().trim_start_matches("state") {
        "follower" => Role::Follower,
        "pre-candidate" | "precandidate" => Role::PreCandidate,
        "candidate" => Role::Candidate,
        "leader" => Role::Leader,
        other => panic!("{other} is no role"),
    }
}

fn without_members(entry: &Entry<u32>) -> Entry<u32> {
    let content = match &entry.content {
        Content::Configuration(_) => Content::Configuration(Configuration::default()),
        payload @ Content::Payload(_) => payload.clone(),
    };
    Entry { term: entry.term, content }
}

impl Expected {
    /// Reads the output of a command.
    pub(super) fn read(&mut self, command: &[&str], output: &str) {
        if let ["log-level", level] = command {
            self.is_muted = *level == "none";
        } else if self.is_muted || command.contains(&"log-level=none") {
            self.nodes.clear();
        }
        let mut current = command.get(1).and_then(|word| word.parse().ok()).unwrap_or(0);
        let mut lists_entries = command[0] == "raft-log";
        for line in output.lines() {
            let words: Vec<_> = line.split_whitespace().collect();
            let values = numbers(line);
            match words[..] {
                [">", ..] => current = values[0],
                [_, kind, ref text @ ..] if kind.starts_with("Entry") && lists_entries => {
                    self.node(current).append(values[0], values[1], kind, text);
                    continue;
                }
                ["HardState", ..] => self.node(current).commit_index = values.last().copied(),
                ["Snapshot", ..] => self.node(current).entries.clear(),
                ["INFO", _, "became", role, ..] => {
                    self.node(values[0]).role_and_term = Some((role_of(role), values[1]));
                }
                ["INFO", _, "switched", ..] => {
                    let voters = numbers(line.split("learners").next().unwrap());
                    let voters = voters[1..].iter().map(|id| *id as u32 - 1).collect();
                    self.node(values[0]).voters = Some(voters);
                }
                [_, role, ..] if command[0] == "raft-state" => {
                    self.node(values[0]).role_and_term = Some((role_of(role), values[1]));
                }
                [_, ..] if command[0] == "status" => {
                    self.node(values[0]).match_index = Some(values[1]);
                }
                [..] => {}
            }
            lists_entries = words == ["Entries:"];
        }
    }

    fn node(&mut self, id: u64) -> &mut Node {
        self.nodes.entry(id).or_default()
    }

    /// Returns the number of values compared, or the first difference. Removed members are skipped, because our leader does not tell them.
    pub(super) fn compare(&self, group: &Interpreter) -> Result<usize, String> {
        let mut compared = 0;
        for (id, node) in &self.nodes {
            if let Some(replica) = group.member(*id) {
                compared += node.compare(replica).map_err(|what| format!("node {id}: {what}"))?;
            }
        }
        Ok(compared)
    }
}

impl Node {
    fn append(&mut self, term: Term, index: Index, kind: &str, text: &[&str]) {
        let content = match (kind, text) {
            ("EntryNormal", ["\"\""]) => Content::Payload(Payload::Noop),
            ("EntryNormal", _) => {
                Content::Payload(Payload::Command { stamp: None, command: command_of(text[0]) })
            }
            (_other_kind, _) => Content::Configuration(Configuration::default()),
        };
        self.entries.split_off(&index);
        self.entries.insert(index, Entry { term, content });
    }

    fn compare(&self, replica: &Replica) -> Result<usize, String> {
        fn same<T: PartialEq + std::fmt::Debug>(
            etcd: Option<T>,
            ours: &T,
        ) -> Result<usize, String> {
            match etcd {
                Some(value) if value != *ours => Err(format!("expected {value:?}, found {ours:?}")),
                Some(_) | None => Ok(usize::from(etcd.is_some())),
            }
        }
        let log = replica.log();
        let last_index = replica.log().last().index;
        let mut compared = same(self.role_and_term, &(replica.role(), replica.term()))?
            + same(self.commit_index, &replica.commit_index())?
            + same(self.voters, &replica.configuration().voters())?
            + same(self.entries.keys().last().copied(), &last_index)?
            + same(self.match_index.map(|index| index.max(last_index)), &last_index)?;
        for (index, entry) in log.iter() {
            compared += same(self.entries.get(&index).cloned(), &without_members(entry))?;
        }
        Ok(compared)
    }
}
