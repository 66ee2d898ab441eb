//! A table of promises and accepted values at one instant, with a row per process and a column per recent log entry.

use netsplit_base::collections::SortedMap;
use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{BallotId, DecreeChange, DecreeValue, Observed};
use netsplit_machines::consensus::paxos::Parameters;

use super::decrees::Decrees;
use super::log_lines::{describe_ballot, describe_value};

/// The number of most recent log entries to show.
const MAX_DECREES: u32 = 8;

/// The number of recent observations to scan, which is enough for the columns shown.
const SCAN_LIMIT: usize = 4096;

#[derive(Debug)]
struct PaxosTable {
    node: u32,
    decrees: Decrees,
}

/// A process's state in one decree: its latest ballot, its latest accepted value, and whether it has learned the result.
#[derive(Clone, Copy, Default)]
struct ProcessState {
    ballot: Option<BallotId>,
    accepted: Option<(BallotId, DecreeValue)>,
    has_learned: bool,
}

/// The state table of a node, if it is a leaderless Paxos store.
pub(super) fn build_table(
    plan: &Plan,
    recording: &Recording,
    node: u32,
) -> Option<Box<dyn NodeTable>> {
    let settings = plan.settings[0].nodes.get(node as usize)?;
    let acceptors = settings.machine_as::<Parameters>()?.acceptors;
    let node_info = &plan.shape.topology.nodes[node as usize];
    let mut decrees = Decrees::new(node_info.first, acceptors);
    let observations = recording.observations.iter();
    let observations =
        observations.filter(|observation| node_info.processes().contains(&observation.process));
    observations.for_each(|observation| decrees.take(observation));
    Some(Box::new(PaxosTable { node, decrees }))
}

impl NodeTable for PaxosTable {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let parts = self.process_states(moment);
        let last_decree = parts.keys().map(|(decree, _)| *decree).max().unwrap_or(0);
        let columns = last_decree.saturating_sub(MAX_DECREES - 1).max(1)..=last_decree;
        let header_cells = columns.clone().map(|decree| Cell {
            text: decree.to_string(),
            says: format!("slot {decree}"),
            ..Cell::default()
        });
        let mut rows =
            vec![StateTableRow { label: "slot".to_owned(), cells: header_cells.collect() }];
        let node_info = &moment.plan.shape.topology.nodes[self.node as usize];
        rows.extend(node_info.processes().map(|process| {
            StateTableRow {
                label: moment.name(process).to_owned(),
                cells: columns
                    .clone()
                    .map(|decree| {
                        let process_state = parts.get(&(decree, process)).copied();
                        self.cell(moment, decree, process_state.unwrap_or_default())
                    })
                    .collect(),
            }
        }));
        StateTable {
            title: "Log slots".to_owned(),
            help: "Each row is a Paxos process, and each column is a log slot. Each cell shows the value that the Paxos acceptor accepted or, in parentheses, the ballot number that it promised. A green cell holds the chosen value, and an amber cell belongs to a slot with no chosen value yet."
                .to_owned(),
            rows,
        }
    }
}

impl PaxosTable {
    fn process_states(&self, moment: &RunSnapshot<'_>) -> SortedMap<(u32, u32), ProcessState> {
        let node_info = &moment.plan.shape.topology.nodes[self.node as usize];
        let observations = &moment.recording.observations;
        let past_count = observations.partition_point(|observation| observation.at <= moment.at);
        let newest_first = observations[..past_count].iter().rev();
        let store_observations =
            newest_first.filter(|observation| node_info.processes().contains(&observation.process));
        let mut process_states = SortedMap::<_, ProcessState>::new();
        for observation in store_observations.take(SCAN_LIMIT) {
            let Observed::Decree { decree, ballot, change } = observation.what else {
                continue;
            };
            let process_state = process_states.entry((decree, observation.process)).or_default();
            match change {
                DecreeChange::Begun | DecreeChange::Promised => {
                    process_state.ballot.get_or_insert(ballot);
                }
                DecreeChange::Accepted(value) => {
                    process_state.accepted.get_or_insert((ballot, value));
                }
                DecreeChange::Learned(_) => process_state.has_learned = true,
            }
        }
        process_states
    }

    fn cell(&self, moment: &RunSnapshot<'_>, decree: u32, part: ProcessState) -> Cell {
        let ballot_name = |ballot| describe_ballot(moment.plan, self.decrees.first_process, ballot);
        let chosen = self.decrees.get(decree).and_then(|instance| instance.chosen.as_ref());
        let chosen = chosen.filter(|chosen| chosen.at <= moment.at);
        let promise_text = part.ballot.map(|ballot| format!("promised {}", ballot_name(ballot)));
        let accept_text = part.accepted.map(|(ballot, value)| {
            format!("accepted {} in {}", describe_value(value), ballot_name(ballot))
        });
        let learn_text = part.has_learned.then(|| "learned the chosen value".to_owned());
        let clauses: Vec<_> =
            [promise_text, accept_text, learn_text].into_iter().flatten().collect();
        if clauses.is_empty() {
            return Cell::default();
        }
        let value = part.accepted.map(|(_, value)| value);
        let text = match (value, part.ballot) {
            (Some(value), _) if value.writes > 0 => value.writes.to_string(),
            (None, Some(ballot)) => format!("({})", ballot.round()),
            (Some(_), _) | (None, None) => "\u{b7}".to_owned(),
        };
        let tone = match (chosen, value) {
            (None, _) => Tone::Busy,
            (Some(chosen), Some(value)) if chosen.value == value => Tone::Good,
            (Some(_), _) => Tone::Plain,
        };
        Cell {
            text,
            says: format!("slot {decree}: {}", clauses.join(", ")),
            group: value.map_or(0, |value| value.proposed.0),
            tone,
        }
    }
}
